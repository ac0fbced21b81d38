"""A node that needs the leader's database, killed before each flush and each change of a name: it comes back whole.

The steps are those of raft and of sql (tests/storage/faulty.c), up to the installation and in the start that follows it.
RQLITED_FULL=1 tries every one; else one of each kind.
"""

import contextlib
import http.client
import itertools
import random
import shutil

import pytest

from cluster import LIMIT, Cluster
from conftest import PROGRAM, wait_for
from test_cluster_snapshot import FLAGS, fill
from test_faults import FULL, SEED, STRUCK, plan, programs  # noqa: F401

ROWS = "SELECT id, v FROM t"
STEPS = {"raft": 17, "sql": 30}  # about so many there are, as timing has it,
STEPS_MIN = 8  # and so many always


def stand_still(folder, role, anew, step):
    """Has the worker do so in its first life, or in the one with the new database."""
    planned = plan(folder, role, "step", step, 0)
    if anew:
        planned.rename(planned.with_suffix(".next"))
        plan(folder, role, "none", 0, 0)


def reaches_its_step(node, rows):
    """Else it has come to have these rows."""
    def has_all():
        with contextlib.suppress(OSError, http.client.HTTPException, LookupError, ValueError):
            return node.post("/db/query?level=none", [ROWS], timeout=1).json["results"][0]["values"] == rows
        return False

    node.launch()
    wait_for(lambda: STRUCK in node.log or has_all(), LIMIT, "a step or the database")
    return STRUCK in node.log


def kill_there(folder, empty):
    """Whether the planned step was reached. A new cluster each time: a leader keeps its log after a snapshot."""
    with contextlib.closing(Cluster(1, *FLAGS, "1024")) as cluster:
        leader, victim = cluster.nodes[0], cluster.add("-raft-non-voter")
        victim.execute("CREATE TABLE t(id INTEGER PRIMARY KEY, v)")
        victim.kill()
        if empty:
            shutil.rmtree(victim.data)
        fill([leader], 150)
        victim.program = str(folder / "cmd/rqlited/rqlited")
        reached = reaches_its_step(victim, leader.query(ROWS))
        victim.kill()
        victim.program = PROGRAM
        victim.launch()
        fill([leader], 1)
        cluster.wait_equal(ROWS, leader.query(ROWS))
        assert victim.query("PRAGMA integrity_check") == [["ok"]]
        leader.wait_log("sending the database")
        assert "had another result" not in leader.log + victim.log
        return reached


@pytest.mark.parametrize("empty", [False, True], ids=["behind", "empty"])
@pytest.mark.parametrize("anew", [False, True], ids=["installing", "starting"])
@pytest.mark.parametrize("role", ["raft", "sql"])
def test_killed_at_a_step(programs, role, anew, empty):  # noqa: F811
    for step in itertools.count(1) if FULL else [random.Random(SEED).randint(1, STEPS[role])]:
        print("RQLITED_SEED=%d, step %d" % (SEED, step))
        stand_still(programs[role], role, anew, step)
        if not kill_there(programs[role], empty):
            assert step > STEPS_MIN
            break
