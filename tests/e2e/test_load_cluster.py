"""A database file loaded by a cluster of several nodes: all come to have it, or none."""

import contextlib
import http.client
import json
import os
import random
import signal
import threading
import time

import pytest

from cluster import LIMIT, Clients, Cluster, write
from conftest import Node, basic, wait_for
from test_load_file import make_file, names, send, spoil

NEW = [["new", 3000]]
NAMES = "SELECT name, count(*) FROM t GROUP BY 1 ORDER BY 1"
ROUNDS = int(os.environ.get("RQLITED_ROUNDS", "12"))
LENGTH = 0.3  # of a load here, in seconds
SEED = int(os.environ.get("RQLITED_SEED", random.randrange(1 << 30)))


@pytest.fixture
def cluster():
    made = Cluster(3)
    write(made.nodes, "CREATE TABLE t(n INTEGER PRIMARY KEY, name, x)")
    write(made.nodes, "INSERT INTO t(name) VALUES('old'), ('old'), ('old')")
    made.wait_equal(NAMES, [["old", 3]])
    yield made
    made.close()


@pytest.mark.parametrize("leads", [True, False], ids=["leader", "follower"])
def test_all_have_it(cluster, tmp_path, leads):
    leader = cluster.leader()
    asked = leader if leads else next(n for n in cluster.nodes if n is not leader)
    answer = send(asked, "/db/load", make_file(tmp_path / "f", 3000))
    assert (answer.status, answer.body) == (200, b'{"results":[]}')
    assert names(asked) == NEW
    cluster.wait_equal(NAMES, NEW)
    for node in cluster.nodes:
        node.execute("INSERT INTO t(name) VALUES('later')")
    after = [["later", 3], *NEW]
    cluster.wait_equal(NAMES, after)
    assert not any("getting the leader's database" in node.log for node in cluster.nodes)


@pytest.mark.parametrize("leads", [True, False], ids=["leader", "follower"])
def test_bad_file(cluster, tmp_path, leads):
    """It harms nobody, and the next one comes in."""
    leader = cluster.leader()
    asked = leader if leads else next(n for n in cluster.nodes if n is not leader)
    body = make_file(tmp_path / "f", 3000)
    for kind in ("noise", "cut"):
        answer = send(asked, "/db/load", spoil(body, kind))
        assert answer.status == 400 and answer.text.startswith("invalid SQLite data: "), answer.text
    for node in cluster.nodes:
        assert names(node) == [["old", 3]]
    assert send(asked, "/db/load", body).status == 200
    cluster.wait_equal(NAMES, NEW)


def test_a_slow_member_is_waited_for(cluster, tmp_path):
    """Left behind, it would need a snapshot and a restart, which its own clients would notice."""
    leader = cluster.leader()
    slow = next(n for n in cluster.nodes if n is not leader)
    body, writer = make_file(tmp_path / "f", 3000), slow.workers()["sql"]
    os.kill(writer, signal.SIGSTOP)
    pause = threading.Timer(2.5, os.kill, (writer, signal.SIGCONT))
    pause.start()
    assert send(leader, "/db/load", body).status == 200
    pause.join()
    cluster.wait_equal(NAMES, NEW)
    assert slow.workers()["sql"] == writer


def test_who_was_away(cluster, tmp_path):
    """He can't apply the entry: he gets the database. And where most are away nothing is loaded."""
    leader = cluster.leader()
    away, other = [n for n in cluster.nodes if n is not leader]
    away.kill()
    assert send(other, "/db/load", make_file(tmp_path / "f", 3000)).status == 200
    leader.execute("INSERT INTO t(name) VALUES('later')")
    away.start()
    cluster.wait_equal(NAMES, [["later", 1], *NEW])
    away.wait_log("getting the leader's database as of entry")
    for node in (away, other):
        node.kill()
    answer = send(leader, "/db/load", make_file(tmp_path / "f", 5000))
    assert answer.status == 503, answer.text
    for node in (away, other):
        node.start()
    cluster.wait_equal(NAMES, [["later", 1], *NEW])


def test_permissions(tmp_path):
    """The leader says who may load, whichever node is asked."""
    (tmp_path / "users").write_text(json.dumps([{"username": "boss", "password": "x", "perms": ["all"]},
                                                {"username": "other", "password": "x", "perms": ["execute", "query"]}]))
    (tmp_path / "users").chmod(0o600)
    cluster = Cluster(0, "-auth", str(tmp_path / "users"), "-join-as", "boss")
    try:
        for _ in range(2):
            node = Node("-node-id", str(len(cluster.nodes) + 1), "-join-interval", "200ms", *cluster.flags)
            if cluster.nodes:
                node.flags += ["-join", "127.0.0.1:%d" % cluster.nodes[0].raft_port]
            node.user = "boss:x"
            cluster.nodes.append(node.start())
        for node in cluster.nodes:
            for body in (make_file(tmp_path / "f", 3000), "CREATE TABLE IF NOT EXISTS u(x)"):
                assert send(node, "/db/load", body, headers=basic("other:x")).status == 401
                answer = send(node, "/db/load", body, headers=basic("boss:x"))
                assert answer.status == 200 and "error" not in answer.text, answer.text
    finally:
        cluster.close()


class Writers(Clients):
    """Clients of all nodes, who write until they are told to end."""

    def __init__(self, nodes, count):
        super().__init__(count, self.write)
        self.nodes, self.failures, self.written = nodes, [], []

    def write(self, i):
        while not self.done.is_set():
            try:
                answer = self.nodes[i % len(self.nodes)].post("/db/execute?timeout=3s", ["INSERT INTO t(name) VALUES('writer')"])
            except (OSError, http.client.HTTPException):
                time.sleep(0.02)
                continue
            if answer.status == 200 and "error" in (answer.json.get("results") or [{}])[0]:
                self.failures.append(answer.text)
            self.written.append(time.monotonic())


def loaded(node):
    """Which load's rows there are, by a linearizable read."""
    found = []

    def answers():
        with contextlib.suppress(OSError, http.client.HTTPException, AssertionError):
            found[:] = [node.query("SELECT name, count(*) FROM t WHERE name <> 'writer' GROUP BY 1", "linearizable")]
        return bool(found)

    wait_for(answers, LIMIT)
    return found[0]


def test_killed_at_any_moment(cluster, tmp_path):
    """Under writers: what was acknowledged is there, what was refused is not, and all have the same."""
    print("RQLITED_SEED=%d" % SEED)
    dice, outcomes = random.Random(SEED), {}
    bodies = [make_file(tmp_path / str(i), 4000, 500, "load %d" % i) for i in range(2)]
    now = [["old", 3]]
    with Writers(cluster.nodes, 12) as writers:
        for i in range(ROUNDS):
            asked, victim = dice.choice(cluster.nodes), dice.choice(cluster.nodes)
            wanted, answers = [["load %d" % (i % 2), 4000]], []

            def load():
                with contextlib.suppress(OSError, http.client.HTTPException):
                    answers.append(send(asked, "/db/load", bodies[i % 2]))

            thread = threading.Thread(target=load)
            thread.start()
            time.sleep(dice.uniform(0, LENGTH))
            victim.kill()
            thread.join()
            victim.launch()
            cluster.leader()
            found = loaded(victim)
            answer = answers[0].text if answers else "lost"
            if answer == '{"results":[]}':
                assert found == wanted
            elif answers and answers[0].status == 503:
                assert found == now, answer
            else:
                assert found in (now, wanted), answer
            outcomes[answer] = outcomes.get(answer, 0) + 1
            now = found
    print(outcomes)
    assert not writers.failures, writers.failures[:3]
    cluster.wait_equal("SELECT count(*) > 0 FROM t", [[1]])
    rows = cluster.leader().query("SELECT name, count(*), sum(n) FROM t GROUP BY 1", "linearizable")
    cluster.wait_equal("SELECT name, count(*), sum(n) FROM t GROUP BY 1", rows)
    assert not any("had another result" in node.log for node in cluster.nodes)
