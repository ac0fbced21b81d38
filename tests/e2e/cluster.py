"""Several nodes that are one cluster, for the end-to-end tests."""

import contextlib
import http.client
import json
import threading

from conftest import Node, free_port, wait_for
from wires import Wires

LIMIT = 60
PATIENT = ["-join-interval", "200ms", "-join-attempts", "25"]  # others may have no leader for a while


class Cluster:
    """Nodes named "1", "2", ...: the first began the cluster, the others joined it."""

    def __init__(self, count=3, *flags):
        self.flags = list(flags)
        self.nodes = []
        for _ in range(count):
            self.add()

    def launch(self, *flags, **more):
        """One more node, which is to join through the first."""
        node = Node("-node-id", str(len(self.nodes) + 1), *PATIENT, *self.flags, *flags, **more)
        if self.nodes:
            node.flags += ["-join", "127.0.0.1:%d" % self.nodes[0].raft_port]
        self.nodes.append(node)
        return node.launch()

    def add(self, *flags, **more):
        """One more member."""
        return self.launch(*flags, **more).wait_ready()

    def add_behind(self, wires, prepare=lambda node: None):
        """One more, whom the others reach by way of these only."""
        node = Node("-node-id", str(len(self.nodes) + 1), *PATIENT, *self.flags)
        prepare(node)
        node.advertised = wires.lead(node.raft_port)
        node.flags += ["-raft-adv-addr", "127.0.0.1:%d" % node.advertised]
        if self.nodes:
            node.flags += ["-join", "127.0.0.1:%d" % getattr(self.nodes[0], "advertised", self.nodes[0].raft_port)]
        self.nodes.append(node)
        return node.start()

    def close(self):
        for node in self.nodes:
            node.close()

    def leader(self, among=None):
        """The node that all of these say is the leader, and that says so itself."""
        nodes, found = among or self.nodes, []

        def agreed():
            found.clear()
            with contextlib.suppress(OSError, http.client.HTTPException, KeyError, ValueError):
                names = {status(n)["store"]["leader"]["node_id"] for n in nodes}
                found.extend(n for n in nodes if names == {n.flags[1]} and state(n) == "Leader")
            return len(found) == 1

        wait_for(agreed, LIMIT, "agreement on a leader")
        return found[0]

    def have_lead(self, node):
        """Asked again if need be: who leads may be changing."""
        def leads():
            now = self.leader()
            if now is not node:
                now.post("/leader?wait", {"id": node.flags[1]})
            return now is node

        wait_for(leads, LIMIT, "another leader")

    def wait_equal(self, sql, rows, among=None):
        """All of these come to have the same answer of their own databases, maybe by getting another one."""
        def equals(node):
            # Who has not got the log yet may lack the table.
            with contextlib.suppress(OSError, http.client.HTTPException, AssertionError):
                return node.query(sql) == rows
            return False

        for node in among or self.nodes:
            wait_for(lambda node=node: equals(node), LIMIT, "%s: %r" % (sql, rows))


@contextlib.contextmanager
def behind_wires():
    """Three nodes who reach each other by way of wires only, and a table t(x)."""
    wires, cluster = Wires(), Cluster(0)
    try:
        for _ in range(3):
            cluster.add_behind(wires)
        write(cluster.nodes, "CREATE TABLE t(x)")
        yield wires, cluster
    finally:
        wires.cut.clear()
        cluster.close()
        wires.close()


def guarded(directory):
    """Flags of nodes on which only bob, whose password is secret1, may read and write."""
    users = directory / "users.json"
    users.write_text(json.dumps([{"username": "bob", "password": "secret1", "perms": ["all"]},
                                 {"username": "*", "perms": ["status", "ready"]}]))
    users.chmod(0o600)
    return ["-auth", str(users), "-join-as", "bob"]


def move(node):
    """To other ports, as if they were another machine's."""
    node.port, node.raft_port = free_port(), free_port()
    node.address = "127.0.0.1:%d" % node.port


def restart(nodes):
    """All at the same time: none is ready alone."""
    for node in nodes:
        node.launch()
    for node in nodes:
        node.wait_ready()


class Clients:
    """Threads that ask until the `with` they are in ends."""

    def __init__(self, count, ask):
        self.done = threading.Event()
        self.threads = [threading.Thread(target=ask, args=(i,)) for i in range(count)]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.done.set()
        for thread in self.threads:
            thread.join()


def status(node):
    return node.get("/status").json


def state(node):
    return status(node)["store"]["raft"]["state"]


def write(nodes, statement):
    """Has one of the nodes take a write, whoever leads at the moment; it is known to be applied once."""
    result = []

    def written():
        for node in nodes:
            with contextlib.suppress(OSError, http.client.HTTPException):
                answer = node.post("/db/execute", [statement])
                if answer.status == 200 and "error" not in answer.json:
                    result.append(answer.json)
                    return True
        return False

    wait_for(written, LIMIT, "a write")
    return result[0]
