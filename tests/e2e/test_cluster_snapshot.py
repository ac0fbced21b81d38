"""A node whose log can't be filled from the leader's gets the database first."""

import os
import re
import signal
import threading
import time

import pytest
from cluster import Clients, Cluster, write
from conftest import metric, wait_for
from wires import Wires

FLAGS = ["-raft-snap", "50", "-raft-snap-int", "100ms", "-disk-scale"]
SUM = "SELECT count(*), sum(length(v)) FROM t"


def fill(nodes, count):
    for _ in range(count):
        write(nodes, "INSERT INTO t(v) VALUES(hex(randomblob(2000)))")


def restores(node):
    store = node.get("/debug/vars").json["store"]
    return store["num_restores"], store["num_restores_start_skipped"]


def write_on(node, clients):
    while not clients.done.is_set():
        write([node], "INSERT INTO t(v) VALUES(hex(randomblob(2000)))")


def join_slowly(wires, cluster):
    """A thread that has one more node join."""
    wires.pause = 0.2
    joining = threading.Thread(target=cluster.add_behind, args=(wires,))
    joining.start()
    return joining


@pytest.fixture
def wires():
    made = Wires()
    yield made
    made.close()


@pytest.fixture
def cluster(request):
    made = Cluster(1, *FLAGS, getattr(request, "param", "1024"))
    write(made.nodes, "CREATE TABLE t(id INTEGER PRIMARY KEY, v)")
    fill(made.nodes, 300)
    yield made
    made.close()


def test_who_joins_late_gets_the_database(cluster):
    first = cluster.nodes[0]
    late = cluster.add()
    cluster.wait_equal(SUM, first.query(SUM))
    late.wait_log("getting the leader's database as of entry")
    assert restores(late) == (1, 0)
    # What comes after it, and its own start, are as of any other.
    for _ in range(2):
        fill([late], 20)
        cluster.wait_equal(SUM, first.query(SUM, "linearizable"))
        late.kill()
        late.start()
    assert restores(late) == (0, 1)
    assert late.query("SELECT max(id) FROM t", "linearizable") == first.query("SELECT max(id) FROM t")


def test_to_start_anew_with_it_is_no_failure(cluster):
    """Alerts go by these counters, and five failures in a minute end a node."""
    late = cluster.add()
    assert restores(late) == (1, 0)
    restarts = re.findall(r"^rqlited_(?:node|worker)_restarts_total\S* (\d+)", late.get("/metrics").text, re.M)
    assert set(restarts) == {"0"}
    assert "exited with status" not in late.log


def test_all_of_a_larger_one_comes(cluster):
    """Each row is another one, and each page has a piece of one."""
    first = cluster.nodes[0]
    write([first], "CREATE TABLE large AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) "
                   "SELECT i, randomblob(3000) b FROM n")
    rows = first.query("SELECT i, hex(b) FROM large")
    late = cluster.add()
    assert late.query("SELECT i, hex(b) FROM large") == rows and len(rows) == 5000
    assert restores(late) == (1, 0)


def test_a_newcomer_has_time_for_the_database(wires, cluster):
    """He has no list of members yet, and keeps his leader all the same; he does not ask to join again and again."""
    first = cluster.nodes[0]
    wires.pause = 0.2
    late = cluster.add_behind(wires)
    cluster.wait_equal(SUM, first.query(SUM))
    assert late.log.count("getting the leader's database as of entry") == 1
    assert first.log.count("already member of cluster") <= 3


@pytest.mark.parametrize("cluster", ["64"], indirect=True)  # the WAL may grow for seconds until it ends a transfer
def test_what_is_written_meanwhile_comes_through_the_log(cluster):
    """Also while he starts anew with the database: else he would need another one, and so on."""
    first = cluster.nodes[0]
    clients = Clients(16, lambda i: write_on(first, clients))
    with clients:
        late = cluster.add()
    cluster.wait_equal(SUM, first.query(SUM, "linearizable"))
    assert late.log.count("getting the leader's database as of entry") == 1


def test_a_wal_that_ends_long_reads_does_not_end_it(wires, cluster):
    first = cluster.nodes[0]
    joining = join_slowly(wires, cluster)
    wait_for(lambda: "sending the database" in first.log, 20)
    sizes = [metric(first, "wal_bytes")]
    while sizes[-1] < 300 * 1024:
        fill([first], 1)
        sizes.append(metric(first, "wal_bytes"))
    assert (metric(first, "wal_pressure"), metric(first, "wal_full")) == (1, 0)
    time.sleep(1.2)  # older than that are the reads that it ends
    wires.pause = 0
    joining.join()
    cluster.wait_equal(SUM, first.query(SUM))
    assert cluster.nodes[1].log.count("getting the leader's database as of entry") == 1


def test_too_much_written_at_once_ends_it(wires, cluster):
    """It is begun anew, and the log says why."""
    first = cluster.nodes[0]
    write([first], "CREATE TABLE large AS SELECT randomblob(40000000)")
    joining = join_slowly(wires, cluster)
    wait_for(lambda: "sending the database" in first.log, 20)
    write([first], "INSERT INTO t(v) VALUES(randomblob(2000000))")
    first.wait_log("the database was not sent to another node: too much was written meanwhile")
    wires.pause = 0
    joining.join()
    cluster.wait_equal(SUM, first.query(SUM))


def test_a_slow_newcomer_does_not_keep_the_wal(wires, cluster):
    """What he has yet to get is copied, and sent from there; also over a second connection."""
    first = cluster.nodes[0]
    write([first], "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i<1000) "
                   "INSERT INTO t(v) SELECT randomblob(40000) FROM n")
    joining = join_slowly(wires, cluster)
    wait_for(lambda: "sending the database" in first.log, 20)
    wait_for(lambda: fill([first], 1) or metric(first, "wal_pressure") == 1, 20)
    wait_for(lambda: metric(first, "wal_pressure") == 0, 20)
    fill([first], 200)  # more than would end it
    assert joining.is_alive()
    wires.drop()
    wires.pause = 0
    joining.join()
    cluster.wait_equal(SUM, first.query(SUM))
    assert cluster.nodes[1].log.count("getting the leader's database as of entry") == 1


def test_a_lost_connection_costs_no_second_beginning(wires, cluster):
    first = cluster.nodes[0]
    joining = join_slowly(wires, cluster)
    wait_for(lambda: "sending the database" in first.log, 20)
    for _ in range(3):
        time.sleep(0.7)
        wires.drop()
    joining.join()
    cluster.wait_equal(SUM, first.query(SUM))
    assert cluster.nodes[1].log.count("getting the leader's database as of entry") == 1


def test_who_is_said_to_have_all_gets_another_one(wires, cluster):
    """Who sits between two nodes can say so, and cut the connection."""
    wires.forge = True
    late = cluster.add_behind(wires)
    assert not wires.forge
    assert late.query(SUM) == cluster.nodes[0].query(SUM)


def test_who_gets_a_part_only_gets_another_one(wires, cluster):
    first = cluster.nodes[0]
    joining = join_slowly(wires, cluster)
    wait_for(lambda: "getting the leader's database" in cluster.nodes[-1].log, 20)
    for pid in [pid for role, pid in first.workers().items() if role.startswith("read")]:
        os.kill(pid, signal.SIGKILL)
    joining.join(30)
    assert not joining.is_alive()
    cluster.wait_equal(SUM, first.query(SUM))


def test_a_frozen_leader_is_not_waited_for(wires, cluster):
    late = cluster.add_behind(wires)
    other = cluster.add()
    cluster.wait_equal(SUM, other.query(SUM))
    late.kill()
    # Who joins after these has them not in his log.
    fill([other], 100)
    frozen = cluster.add()
    assert other.post("/leader?wait", {"id": frozen.flags[1]}).status == 200
    wires.pause = 0.2
    starting = threading.Thread(target=late.start)
    starting.start()
    comes = late.dir / "data/db/db.new"
    wait_for(lambda: comes.exists() and comes.stat().st_size > 2 ** 18, 20)
    pids = [frozen.process.pid, *frozen.workers().values()]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        wires.pause = 0
        starting.join(30)
        assert not starting.is_alive()
        assert late.query(SUM, "linearizable") == other.query(SUM)
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def test_who_was_away_for_long_gets_the_database(cluster):
    others = [cluster.add(), cluster.add()]
    cluster.wait_equal(SUM, cluster.nodes[0].query(SUM))
    away = others[1]
    away.kill()
    rest = cluster.nodes[:2]
    fill(rest, 400)
    away.start()
    cluster.wait_equal(SUM, cluster.leader().query(SUM, "linearizable"))
    wait_for(lambda: "is installed as of entry" in away.log, 20)
    leader = cluster.leader()
    leader.kill()
    write([n for n in cluster.nodes if n is not leader], "INSERT INTO t(v) VALUES('after')")
