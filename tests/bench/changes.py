"""The bars of a cluster that changes: who leads, who is restarted, who joins; clients must not notice."""

import asyncio
import contextlib
import http.client
import os
import pathlib
import socket
import sqlite3
import statistics
import tempfile
import threading
import time

from harness import Options, bar, bar_pairs, scratch, servers
from cluster import Cluster, status  # harness says where it is
from clusters import Three

CLIENTS = 64


class Clients:
    """
    Each writes numbers of its own without a pause, over one connection at a time.

    When a node refuses the connection, or closed it before the request, they turn to the next, as
    libraries do by themselves.  Whatever else is no answer is a failed request.
    """

    def __init__(self, nodes, count=CLIENTS):
        self.ports, self.count = [node.port for node in nodes], count
        self.times, self.failed, self.done, self.written = [], [], False, set()
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_until_complete, args=(self.all(),))

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.done = True
        self.thread.join()
        self.loop.close()

    async def all(self):
        await asyncio.gather(*(self.client(i) for i in range(self.count)))

    async def client(self, i):
        port, streams, number = i, None, i
        while not self.done:
            number += self.count
            begin = time.perf_counter()
            for _ in range(100):
                try:
                    fresh = streams is None
                    streams = streams or await asyncio.open_connection("127.0.0.1", self.ports[port % len(self.ports)])
                    answer = await self.ask(*streams, number)
                except OSError as error:
                    answer = b"" if streams is None or not fresh else repr(error).encode()
                if answer == b"" and (streams is None or not fresh):
                    port, streams = port + (streams is None), None
                    continue
                break
            self.times.append((begin, time.perf_counter() - begin))
            if answer.startswith(b"HTTP/1.1 200") and b'"rows_affected":1' in answer:
                self.written.add(number)
            else:
                self.failed.append(answer.decode(errors="replace")[-200:] or "no answer")
            if streams and (not answer or b"onnection: close" in answer):
                streams[1].close()
                streams = None

    @staticmethod
    async def ask(reader, writer, number):
        """The answer; empty if there was none."""
        body = b'[["INSERT INTO w VALUES(?)",%d]]' % number
        writer.write(b"POST /db/execute HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
                     b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        try:
            head = await reader.readuntil(b"\r\n\r\n")
            size = int(head.lower().split(b"content-length:")[1].split(b"\r\n")[0])
            return head + await reader.readexactly(size)
        except asyncio.IncompleteReadError as error:
            return error.partial

    def slowest(self):
        return max(took for _, took in self.times)

    def p99(self, begin, end):
        return statistics.quantiles([took for at, took in self.times if begin <= at < end], n=100)[98]

    def lost(self, node):
        """What was acknowledged and is not there."""
        return len(self.written - {row[0] for row in node.query("SELECT x FROM w", "linearizable")})


def report(name, clients, node, slowest=None):
    note = "%d requests%s" % (len(clients.times), "; " + "; ".join(sorted(set(clients.failed))[:3]) if clients.failed else "")
    bar("cluster: %s, failed requests" % name, len(clients.failed), 0, "", note=note)
    bar("cluster: %s, lost writes" % name, clients.lost(node), 0, "")
    if slowest:
        bar("cluster: %s, the slowest request" % name, clients.slowest(), slowest, "s")


@contextlib.contextmanager
def three():
    """Three nodes, and a table for the clients."""
    with servers(Three()) as (made,):
        made.cluster.nodes[0].execute("CREATE TABLE w(x INTEGER PRIMARY KEY)")
        made.cluster.wait_equal("SELECT count(*) FROM w", [[0]])
        yield made.cluster
        made.leader.node = made.cluster.leader()


def cluster_stepdown():
    """Another node takes the lead ten times, and then the leader stops in order; clients of all nodes."""
    with three() as cluster:
        with Clients(cluster.nodes) as clients:
            for _ in range(10):
                time.sleep(0.5)
                assert cluster.leader().request("POST", "/leader?wait").status == 200
        report("stepdown", clients, cluster.nodes[0], 0.2)
        leader = cluster.leader()
        rest = [node for node in cluster.nodes if node is not leader]
        cluster.nodes[0].execute("DELETE FROM w")
        with Clients(cluster.nodes) as clients:
            time.sleep(1)
            leader.stop()
            time.sleep(1)
        report("orderly stop of the leader", clients, rest[0], 0.2)
        leader.start()


def cluster_rolling():
    """Each node is stopped in order and started again, with clients of all of them."""
    with three() as cluster:
        with Clients(cluster.nodes) as clients:
            for node in cluster.nodes:
                time.sleep(1)
                node.stop()
                node.start()
            time.sleep(1)
        report("rolling restart", clients, cluster.nodes[0])
        print("    the slowest request took %.3f s" % clients.slowest())


# --- a large database ---

def make_database(path, megabytes):
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as db:
        db.executescript("PRAGMA synchronous=off; PRAGMA journal_mode=off; BEGIN; CREATE TABLE w(x INTEGER PRIMARY KEY);"
                         "CREATE TABLE big(id INTEGER PRIMARY KEY, a, b)")
        db.execute("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i<?) "
                   "INSERT INTO big SELECT i, i * 7919 % 1000003, randomblob(960) FROM n", [megabytes * 1000])
        db.execute("COMMIT")


def copy(source, target):
    """Seconds that a program takes which does no more than it must: through a socket, to the disk, looked through."""
    begin = time.perf_counter()
    ours, theirs = socket.socketpair()

    def send():
        with open(source, "rb") as file, ours:
            ours.sendfile(file)

    sender = threading.Thread(target=send)
    sender.start()
    buffer = bytearray(1 << 20)
    with open(target, "wb", 0) as file, theirs:
        while n := theirs.recv_into(buffer):
            file.write(memoryview(buffer)[:n])
        os.fsync(file.fileno())
    sender.join()
    with contextlib.closing(sqlite3.connect(target)) as db:
        assert db.execute("PRAGMA quick_check").fetchall() == [("ok",)]
    return time.perf_counter() - begin


def votes(node):
    """It starts anew with the database."""
    with contextlib.suppress(OSError, http.client.HTTPException, KeyError, ValueError):
        return node.get("/readyz").status == 200 and status(node)["store"]["raft"]["voter"]
    return False


def join_one(big):
    """
    A node joins one that has this database, while clients write.  Their p99 before, beside a copy and
    meanwhile; then the seconds of the copy, and of joining.
    """
    cluster = Cluster(1)
    try:
        first = cluster.nodes[0]
        with open(big, "rb") as file:
            assert first.request("POST", "/boot", file, {"Content-Type": "application/octet-stream"}).status == 200
        with Clients(cluster.nodes) as clients:
            time.sleep(1)
            marks = [time.perf_counter()]
            time.sleep(8)
            marks.append(time.perf_counter())
            ceiling = copy(big, big.with_name("copy"))
            marks.append(time.perf_counter())
            node = cluster.launch()
            while not votes(node):
                assert time.perf_counter() < marks[-1] + 600 and node.process.poll() is None, node.log
                time.sleep(0.05)  # to ask costs it time, and the clients too: they are in this process
            marks.append(time.perf_counter())
        assert clients.failed == []
        return [clients.p99(*pair) for pair in zip(marks, marks[1:])] + [ceiling, marks[3] - marks[2]]
    finally:
        cluster.close()
        big.with_name("copy").unlink(missing_ok=True)  # to write over it would take the next one half a second


def cluster_join():
    """A node joins one that has 1 GB, while clients write: their p99, and how long it takes."""
    big = pathlib.Path(tempfile.mkdtemp(dir=scratch)) / "big"
    make_database(big, 100 if Options.quick else 1000)
    turns = [join_one(big) for _ in range(2 if Options.quick else 6)]
    normal, beside, joining, ceiling, took = zip(*turns)
    bar_pairs("cluster: a node joins, p99 of writes meanwhile", joining, normal, 2, "ms",
              note="%.1f ms beside the copy" % (statistics.median(beside) * 1000))
    bar_pairs("cluster: a node joins, against a copy", took, ceiling, 1.3, "s")
