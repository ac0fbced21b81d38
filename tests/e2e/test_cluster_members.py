"""Members leave, and come again."""

import contextlib
import json
import shutil
import time

import pytest
from cluster import Cluster, move, state, status, write
from conftest import Node, wait_for
from wires import Wires


REMOVED = "this node was removed from the cluster: to have it back, start it with -join"


@pytest.fixture
def cluster():
    made = Cluster(3)
    write(made.nodes, "CREATE TABLE t(x)")
    yield made
    made.close()


def remove(node, name):
    return node.request("DELETE", "/remove", json.dumps({"id": name}), {"Content-Type": "application/json"})


def members(node):
    return sorted(node.get("/nodes?nonvoters").json)


@pytest.mark.parametrize("by", ["leader", "follower"])
def test_removal(cluster, by):
    leader = cluster.leader()
    gone, other = [n for n in cluster.nodes if n is not leader]
    answer = remove(leader if by == "leader" else other, gone.flags[1])
    assert (answer.status, answer.body) == (200, b"")
    # It hears of it at once, and nothing comes of what it is asked.
    answer = gone.post("/db/execute", ["INSERT INTO t VALUES(0)"])
    assert (answer.status, answer.text) == (503, "leader not found\n")
    assert gone.get("/readyz").text == "[+]node ok\n[+]leader does not exist\n[+]this node was removed from the cluster"
    rest = [leader, other]
    for node in rest:
        assert members(node) == sorted(n.flags[1] for n in rest)
    write(rest, "INSERT INTO t VALUES(1)")
    other.kill()
    other.start()
    write(rest, "INSERT INTO t VALUES(2)")
    # What the others wrote, it does not have; it follows nobody, and does not disturb.
    wait_for(lambda: status(gone)["store"]["leader"]["node_id"] == "", 30, "no leader")
    gone.kill()
    gone.flags[gone.flags.index("-join") + 1 if "-join" in gone.flags else len(gone.flags):] = []
    gone.flags += ([] if "-join" in gone.flags else ["-join"]) + ["127.0.0.1:%d" % leader.raft_port]
    gone.start()
    cluster.wait_equal("SELECT x FROM t", [[1], [2]])


def counted(node):
    """Joins that were asked for, done, and needless; members that had to be changed for one."""
    found = node.get("/debug/vars").json
    return [found["cluster"]["num_join_req"],
            *[found["store"][name] for name in ("num_joins", "num_ignored_joins", "num_removed_before_joins")]]


def test_who_is_ready_has_his_vote():
    """Operators stop the next node then, and /nodes lists only voters."""
    with contextlib.closing(Wires()) as wires, contextlib.closing(Cluster(1)) as cluster:
        wires.pause = 0.1
        cluster.add_behind(wires)
        for node in cluster.nodes:
            assert sorted(node.get("/nodes").json) == ["1", "2"]


def test_joins_are_counted(cluster):
    first, second, third = cluster.nodes
    assert counted(first) == [2, 2, 0, 0]
    second.kill()
    second.start()
    wait_for(lambda: counted(first) == [3, 2, 1, 0], 20, "a needless join")
    first.wait_log("node 2 at 127.0.0.1:%d already member of cluster, ignoring join request" % second.raft_port)
    third.kill()
    move(third)
    third.start()
    wait_for(lambda: counted(first)[3] == 1, 20, "another address")
    first.wait_log("removed node 3 prior to rejoin with changed ID or address")


def test_another_takes_a_dead_members_address(cluster):
    gone = cluster.nodes[2]
    gone.kill()
    heir = Node("-node-id", "heir", "-join", "127.0.0.1:%d" % cluster.nodes[0].raft_port)
    heir.raft_port = gone.raft_port
    cluster.nodes.append(heir.start())
    assert members(heir) == ["1", "2", "heir"]
    cluster.nodes[0].wait_log("removed node 3 prior to rejoin with changed ID or address")
    write([heir], "INSERT INTO t VALUES(1)")


def test_a_leader_that_was_away_is_asked_again(cluster):
    """Tools that know rqlite count the connections that had to be made anew."""
    leader = cluster.leader()
    rest = [n for n in cluster.nodes if n is not leader]
    leader.kill()
    write(rest, "INSERT INTO t VALUES(1)")
    leader.start()
    cluster.have_lead(leader)
    for node in rest:
        assert node.query("SELECT x FROM t", "strong") == [[1]]
        assert node.get("/debug/vars").json["cluster"]["num_client_force_new_conn"] == 1


def test_one_that_was_away_hears_of_its_removal(cluster):
    """And goes on saying so, though those who removed it may still want to tell it."""
    leader = cluster.leader()
    gone = next(n for n in cluster.nodes if n is not leader)
    gone.kill()
    assert remove(leader, gone.flags[1]).status == 200
    gone.flags = gone.flags[:2]
    gone.launch()
    wait_for(lambda: REMOVED in gone.log, 20, REMOVED)
    for _ in range(25):
        assert gone.get("/readyz").text.endswith("[+]this node was removed from the cluster")
        time.sleep(0.1)
    assert gone.log.count(REMOVED) == 1


def test_one_that_was_away_follows_who_joined_meanwhile(cluster):
    """He does not know him: the others say that he is a member."""
    away = cluster.nodes[2]
    away.kill()
    new = [cluster.add(), cluster.add()]
    assert cluster.nodes[0].post("/leader?wait", {"id": new[0].flags[1]}).status == 200
    write(new, "INSERT INTO t VALUES(1)")
    away.start()
    assert cluster.leader() is new[0]
    assert away.query("SELECT x FROM t", "linearizable") == [[1]]


def test_one_that_was_away_is_told_what_to_do_when_all_others_are_new(cluster):
    *old, away = cluster.nodes
    away.kill()
    new = [cluster.add(), cluster.add()]
    for node in old:
        cluster.wait_equal("SELECT x FROM t", [], new)
        wait_for(lambda: all(status(n)["store"]["raft"]["voter"] for n in new), 30)
        # Before it is killed: of four members with one away, three are needed to elect who removes it.
        assert remove(new[0], node.flags[1]).status == 200
        node.kill()
    away.launch()
    away.wait_log("no member that this node knows is there, but the node at 127.0.0.1:")
    away.kill()
    shutil.rmtree(away.data)
    away.flags[away.flags.index("-join") + 1] = "127.0.0.1:%d" % new[0].raft_port
    away.start()
    write(new, "INSERT INTO t VALUES(1)")
    assert away.query("SELECT x FROM t", "linearizable") == [[1]]


def test_the_leader_removes_itself(cluster):
    leader = cluster.leader()
    assert remove(leader, leader.flags[1]).status == 200
    rest = [n for n in cluster.nodes if n is not leader]
    write(rest, "INSERT INTO t VALUES(1)")
    assert state(leader) == "Follower"


def test_who_is_unknown_and_what_is_no_name(cluster):
    assert remove(cluster.nodes[1], "nobody").status == 200
    for body in (None, "", "{}", "[]", '{"id":1}', '{"id":"1","x":"2"}', '{"name":"1"}', "nonsense",
                 '{"id":"1\\u0000x"}', '{"id":"%s"}' % ("1" * 256)):
        answer = cluster.nodes[0].request("DELETE", "/remove", body, {"Content-Type": "application/json"})
        assert (answer.status, answer.body) == (400, b""), body


def test_the_last_voter_stays():
    alone = Cluster(1)
    try:
        answer = remove(alone.nodes[0], "1")
        assert (answer.status, answer.text) == (500, "need at least one voter in configuration: this is the last\n")
        write(alone.nodes, "CREATE TABLE t(x)")
    finally:
        alone.close()
