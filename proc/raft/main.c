/*
 * The raft worker's life and its loop turn: everything that arrived is proposed to
 * the core, and becomes one batch that is written and flushed once, here in the
 * loop; then what it committed goes to sql in one write.  Batches grow by
 * themselves while the disk is busy; no delay is ever added on purpose.
 *
 *	main.c	     life cycle, the loop turn, the board
 *	start.c	     recovery: the log judged by what the database has; the core's birth
 *	serve.c	     requests of http become proposals and reads of the core
 *	upload.c     commands too long for one message
 *	tell.c	     what /status and /nodes learn from here
 *	queue.c      queued writes, which wait for company
 *	change.c     what is asked of the cluster: that a member goes, that another leads
 *	leave.c	     an orderly stop
 *	verdict.c    whether an entry that takes long counts
 *	differ.c     a database that is not as those of the others
 *	upkeep.c     VACUUM and PRAGMA optimize at intervals
 *	rescue.c     the members by an operator's word, when the quorum is lost
 *	reap.c	     members that are silent for too long; a node that was removed
 *	order.c	     what is asked of the store besides SQL: to take in a database (place.c), a snapshot
 *	consensus.c  what the core says is to be done: vote, log, answers
 *	feed.c	     entries and commits to sql, and what waits for them
 *	senders.c    who waits for the result of which entry
 *	link.c	     connections with other nodes: frames, and who is dialled when
 *	greet.c	     who is at the other end: hellos, proofs; vouch.c: who joined while this node was away
 *	forward.c    requests that came to a node which does not lead
 *	snapshot.c   the database for a node whose log can't be filled; fetch.c: such a node gets it
 *	join.c	     into a cluster, this node and, on the leader, others
 *	bootstrap.c  into one that has still to begin; discover.c: the list of others, from DNS
 *	core/	     consensus itself, without I/O
 *	claim.c	     which database a log entry names, and what follows
 *	entries.c    entries in memory; disk/: raftlog*.c, vote.c, members.c, identity.c
 */
#include <sys/socket.h>

#include <errno.h>
#include <event2/event.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/clock.h"
#include "common/log.h"
#include "common/sandbox.h"
#include "proc/frame/loop.h"
#include "proc/raft/change.h"
#include "proc/raft/consensus.h"
#include "proc/raft/feed.h"
#include "proc/raft/raft.h"
#include "proc/raft/order.h"
#include "proc/raft/serve.h"
#include "proc/raft/start.h"
#include "proc/raft/tell.h"

#define PREPARE_TURNS 16 /* under load, a piece of the spare segment every so many flushes */

static const struct sandbox raft_sandbox = {
	.role = "raft",
	.promises = "stdio rpath wpath cpath inet recvfd",
	.sets = SANDBOX_STDIO | SANDBOX_FILES | SANDBOX_ACCEPT,
	.paths = { { ".", "rwc" } },
	.open_max = 1024,
	.writes_files = true,
};

static const struct proc_setting settings[] = {
	{ "node-id", SETTING_TEXT, offsetof(struct raft, settings.node_id) },
	{ "raft-adv-addr", SETTING_TEXT, offsetof(struct raft, settings.raft_adv_addr) },
	{ "api", SETTING_TEXT, offsetof(struct raft, settings.api) },
	{ "sqlite-version", SETTING_TEXT, offsetof(struct raft, settings.sqlite) },
	{ "extensions", SETTING_TEXT, offsetof(struct raft, settings.extensions) },
	{ "join", SETTING_TEXT, offsetof(struct raft, settings.join) },
	{ "disco-mode", SETTING_TEXT, offsetof(struct raft, settings.disco_mode) },
	{ "disco-name", SETTING_TEXT, offsetof(struct raft, settings.disco_name) },
	{ "disco-service", SETTING_TEXT, offsetof(struct raft, settings.disco_service) },
	{ "disco-hosts", SETTING_TEXT, offsetof(struct raft, settings.disco_hosts) },
	{ "disco-port", SETTING_I64, offsetof(struct raft, settings.disco_port) },
	{ "join-attempts", SETTING_I64, offsetof(struct raft, settings.join_attempts) },
	{ "join-interval", SETTING_I64, offsetof(struct raft, settings.join_interval) },
	{ "bootstrap-expect", SETTING_I64, offsetof(struct raft, settings.expect) },
	{ "bootstrap-expect-timeout", SETTING_I64, offsetof(struct raft, settings.expect_ns) },
	{ "raft-non-voter", SETTING_BOOL, offsetof(struct raft, settings.non_voter) },
	{ "raft-shutdown-stepdown", SETTING_BOOL, offsetof(struct raft, settings.stepdown) },
	{ "raft-remove-shutdown", SETTING_BOOL, offsetof(struct raft, settings.ends) },
	{ "raft-reap-node-timeout", SETTING_I64, offsetof(struct raft, settings.reap_ns) },
	{ "raft-reap-read-only-node-timeout", SETTING_I64,
	    offsetof(struct raft, settings.reap_replica_ns) },
	{ "raft-cluster-remove-shutdown", SETTING_BOOL, offsetof(struct raft, settings.leaves) },
	{ "bootstrap", SETTING_BOOL, offsetof(struct raft, settings.bootstrap) },
	{ "revived", SETTING_BOOL, offsetof(struct raft, settings.revived) },
	{ "auth", SETTING_BOOL, offsetof(struct raft, settings.auth) },
	{ "raft-heartbeat-timeout", SETTING_I64, offsetof(struct raft, settings.heartbeat_ns) },
	{ "raft-leader-lease-timeout", SETTING_I64, offsetof(struct raft, settings.lease_ns) },
	{ "raft-snap", SETTING_I64, offsetof(struct raft, settings.snap) },
	{ "vm-steps-max", SETTING_I64, offsetof(struct raft, settings.vm_steps_max) },
	{ "disk-scale", SETTING_I64, offsetof(struct raft, settings.disk_scale) },
	{ "write-queue-batch-size", SETTING_I64, offsetof(struct raft, settings.queue_batch) },
	{ "write-queue-capacity", SETTING_I64, offsetof(struct raft, settings.queue_capacity) },
	{ "write-queue-timeout", SETTING_I64, offsetof(struct raft, settings.queue_timeout_ns) },
	{ "auto-vacuum-int", SETTING_I64,
	    offsetof(struct raft, settings.upkeep_ns[UPKEEP_VACUUM]) },
	{ "auto-optimize-int", SETTING_I64,
	    offsetof(struct raft, settings.upkeep_ns[UPKEEP_OPTIMIZE]) },
	{ "write-queue-tx", SETTING_BOOL, offsetof(struct raft, settings.queue_tx) },
};

uint64_t
raft_now_ns(void)
{
	return ((uint64_t)clock_monotonic_ns());
}

const uint8_t *
raft_cluster(struct raft *raft)
{
	static const uint8_t none[PEER_CLUSTER_SIZE];
	const struct peer_configuration *members =
	    raft->core != NULL ? core_members(raft->core) : NULL;

	if (members != NULL && memcmp(members->cluster, none, sizeof(none)) != 0)
		return (members->cluster);
	return (raft->identity.cluster);
}

const char *
raft_text(const struct ipc_bytes *text)
{
	static char copy[1024];

	(void)snprintf(copy, sizeof(copy), "%.*s", (int)text->len, (const char *)text->data);
	return (copy);
}

static void
on_file(void *state, enum ipc_file kind, enum role role, unsigned number, int fd)
{
	struct raft *raft = state;

	switch (kind) {
	case FILE_BOARD:
		raft->board = board_map(fd, true);
		break;
	case FILE_COUNTERS:
		raft->counters = counters_map(fd, true);
		break;
	case FILE_LOCK:
		return; /* held while we live */
	case FILE_TICKET_KEY:
		if (pread(fd, raft->key.bytes, sizeof(raft->key.bytes), 0) !=
		    sizeof(raft->key.bytes))
			fatalx("no ticket key");
		break;
	default:
		fatalx("unexpected descriptor");
	}
	close(fd);
}

/*
 * Who leads, as the core knows him: by the members' names; us by the name we go by now.  A newcomer
 * names nobody, and so is not ready, before it has its vote: operators count on it from then on.
 */
static void
publish_leader(struct raft *raft, const struct core_status *status, bool ready)
{
	struct board_state *state = &raft->state;
	const struct peer_member *leader = NULL;
	const char *name = "", *address = "", *api = "";
	const struct link *link;

	if (status->role == CORE_LEADER && ready) {
		name = raft->settings.node_id;
		address = raft->settings.raft_adv_addr;
		api = raft->settings.api;
	} else if (status->role != CORE_LEADER && status->leader != 0 && !join_is_pending(raft)) {
		leader = peer_configuration_find(core_members(raft->core), status->leader);
	}
	if (leader != NULL) {
		name = leader->name;
		address = leader->address;
		link = link_find(raft, leader->id);
		api = link != NULL ? link->api : "";
	}
	(void)snprintf(state->leader_id, sizeof(state->leader_id), "%s", name);
	(void)snprintf(state->leader_addr, sizeof(state->leader_addr), "%s", address);
	(void)snprintf(state->leader_api, sizeof(state->leader_api), "%s", api);
}

/* Tells the board what the core and sql say. */
static void
publish(struct raft *raft)
{
	struct board_state *state = &raft->state;
	struct core_status status = { 0 };
	bool ready = false;

	/* A follower is ready when it knows its leader: the board shows both together. */
	if (raft->core != NULL) {
		core_status(raft->core, &status);
		/* Leadership and readiness show together: what was acknowledged before is applied. */
		ready = status.role == CORE_LEADER && raft->applied >= status.term_start &&
			raft->applied >= raft->flagged;
		publish_leader(raft, &status, ready);
	}
	state->open = raft->sql_open && !differ_is_silent(raft);
	state->ready = ready || (raft->sql_open && state->leader_id[0] != '\0');
	state->stalled = raft->stalled;
	state->full = raft->log_error != 0;
	state->tight = raft->room.refused != 0;
	state->voter = status.voter;
	state->electable = raft->core != NULL && !raft->reap.removed && link_has_majority(raft);
	state->followed = raft->core != NULL && core_members(raft->core) != NULL &&
			  core_members(raft->core)->count > 1;
	state->role = BOARD_FOLLOWER;
	if (status.role == CORE_LEADER)
		state->role = ready ? BOARD_LEADER : BOARD_CANDIDATE;
	if (raft->ended)
		state->role = BOARD_SHUTDOWN;
	state->removed = raft->reap.removed;
	state->differs = (uint8_t)differ_state(raft);
	state->term = status.term;
	state->commit = raft->commit;
	state->applied = raft->applied;
	state->last = raft->log != NULL ? raftlog_last(raft->log) : 0;
	state->generation = raft->proc.generation;
	state->lease_until = ready ? status.lease_until : 0;
	state->contact = ready ? raft_now_ns() : status.contact;
	board_publish(raft->board, state);
	raft->changed = false;
}

/*
 * When nothing waits, the next segment is made ready, a piece a turn; but not while
 * sql opens the database: what may be the disk's last space is needed there first.
 */
static void
prepare(struct raft *raft, bool busy)
{
	if (!raft->sql_open || (busy && ++raft->turns % PREPARE_TURNS != 0))
		return;
	if (raftlog_prepare(raft->log) && !busy)
		raft->proc.more = true;
}

static void
turn(void *state)
{
	struct raft *raft = state;
	bool busy = false;

	if (leave_turn(raft))
		return;
	if (raft->core != NULL) {
		feed_resume(raft);
		busy = raft->proposed > 0;
		consensus_run(raft);
	}
	if (raft->changed)
		publish(raft);
	proc_flush(&raft->proc); /* nobody is to wait for what comes next */
	prepare(raft, busy);
}

static void
on_sibling_gone(void *state, struct chan *chan)
{
	upload_sibling_gone(state, chan);
	if (chan->role == ROLE_READ)
		snapshot_reader_gone(state, chan->number);
	if (chan->role == ROLE_NODE)
		greet_node_gone(state);
	if (chan->role == ROLE_NAMES)
		discover_names_gone(state);
}

static void
on_reloaded(void *state, bool commit)
{
	struct raft *raft = state;

	raft->changed = true; /* the board tells of the generation */
}

static const struct proc_handler handlers[] = {
	{ MSG_EXECUTE, serve_on_execute },
	{ MSG_EXECUTE_BEGIN, upload_on_begin },
	{ MSG_EXECUTE_PART, upload_on_part },
	{ MSG_BARRIER, serve_on_barrier },
	{ MSG_ORDER, order_on_order },
	{ MSG_STREAM, place_on_stream },
	{ MSG_KEPT, place_on_kept },
	{ MSG_SPOILT, place_on_spoilt },
	{ MSG_READ_INDEX, serve_on_read_index },
	{ MSG_REMOVE, change_on_remove },
	{ MSG_STEPDOWN, change_on_stepdown },
	{ MSG_STATUS_ASK, tell_on_status_ask },
	{ MSG_PICKED, start_on_picked },
	{ MSG_OPENED, start_on_opened },
	{ MSG_APPLIED, feed_on_applied },
	{ MSG_STALLED, feed_on_stalled },
	{ MSG_BASE, feed_on_base },
	{ MSG_JUDGE, verdict_on_judge },
	{ MSG_RESULT, snapshot_on_result },
	{ MSG_DELIVERED, snapshot_on_delivered },
	{ MSG_SNAPSHOT_TAKEN, fetch_on_taken },
	{ MSG_SNAPSHOT_CAME, fetch_on_came },
	{ MSG_HEARD, greet_on_heard },
	{ MSG_UNHEARD, greet_on_unheard },
	{ MSG_LINK, greet_on_link },
	{ MSG_LEADER_ASK, greet_on_leader_ask },
	{ MSG_NEWCOMER, join_on_newcomer },
	{ MSG_JOINED, join_on_joined },
	{ MSG_LOOKED_UP, discover_on_looked_up },
};

int
main(void)
{
	static struct raft raft;
	static const struct proc_gather gather = { settings, sizeof(settings) / sizeof(settings[0]),
		on_file };
	static const struct proc_ops ops = { .turn = turn,
		.stop = leave_begin,
		.reloaded = on_reloaded,
		.sibling_new = start_on_sibling_new,
		.sibling_gone = on_sibling_gone };

	proc_hello(&raft.proc, ROLE_RAFT);
	proc_gather(&raft.proc, &gather, &raft);
	start_init(&raft);
	queue_init(&raft.queue);
	proc_loop_make(&raft.proc);
	proc_confine(&raft.proc, &raft_sandbox);
	publish(&raft);
	return (proc_run(&raft.proc, &ops, handlers, sizeof(handlers) / sizeof(handlers[0])));
}
