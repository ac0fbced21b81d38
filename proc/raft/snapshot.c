/*
 * See snapshot.h.
 */
#include "proc/raft/snapshot.h"

#include <fcntl.h>
#include <unistd.h>

#include "common/log.h"
#include "proc/raft/consensus.h"
#include "proc/raft/greet.h"
#include "proc/raft/raft.h"
#include "proto/command.h"

#define SPOOL_NAME "spool"
#define MS 1000000ULL
#define S (1000 * MS)
#define HOLD_NS (250 * MS) /* writes wait for no longer */
#define RETRY_NS (2 * S)
#define REDIAL_NS (200 * MS)
#define PATIENCE_NS (60 * S) /* without a sign of life */
#define RESUME_NS (10 * S) /* without a link */

static struct peer_message
message_to(struct raft *raft, uint64_t to, enum peer_type type)
{
	return ((struct peer_message){
	    .type = (uint8_t)type, .from = identity_id(&raft->identity), .to = to });
}

static void
give_up(struct raft *raft, const char *why)
{
	struct giving *giving = &raft->giving;
	struct chan *reader = proc_sibling(&raft->proc, ROLE_READ, giving->reader);
	struct msg_cancel cancel = { giving->request };
	uint64_t peer = giving->peer;
	struct peer_message refusal = message_to(raft, peer, PEER_PART);

	if (giving->state == GIVING_NOTHING)
		return;
	/* Else he would wait for the rest, and take no other meanwhile. */
	if (why != NULL && giving->state >= GIVING_PARTS) {
		refusal.flags = PEER_REFUSED;
		refusal.index = giving->index;
		link_send(raft, &refusal);
	}
	if (why != NULL)
		log_as("snapshot", "the database was not sent to another node: %s", why);
	if (reader != NULL && giving->state >= GIVING_OPENING && !giving->complete)
		msg_cancel_send(reader, &cancel, -1);
	buf_fini(&giving->parts);
	if (why == NULL) {
		giving->given = giving->index;
		giving->given_at = raft_now_ns();
	}
	*giving = (struct giving){ .request = giving->request,
		.retry = raft_now_ns() + RETRY_NS,
		.given = giving->given,
		.given_at = giving->given_at };
	consensus_tick(raft);
	core_snapshot_sent(raft->core, peer, why == NULL);
	raft->proc.more = true;
}

void
snapshot_wanted(struct raft *raft, uint64_t peer)
{
	struct giving *giving = &raft->giving;
	const struct link *link = link_find(raft, peer);

	if (differ_is_silent(raft))
		return; /* there is nothing good to give */
	/* It is asked for with each heartbeat. */
	if (giving->state != GIVING_NOTHING || raft_now_ns() < giving->retry || link == NULL ||
	    link->fd == -1)
		return;
	giving->state = GIVING_QUIET;
	giving->peer = peer;
	giving->since = raft_now_ns();
	raft->wanted = raft->fed;
	raft->proc.more = true;
	log_as("snapshot", "sending the database to the node at %s, for its log can't be filled",
	    link->address);
}

bool
snapshot_holds(const struct raft *raft)
{
	return (raft->giving.state == GIVING_QUIET || raft->giving.state == GIVING_OPENING);
}

/* The other node starts anew when it has come, and asks for the rest only then. */
uint64_t
snapshot_keeps(const struct raft *raft)
{
	const struct giving *giving = &raft->giving;
	uint64_t index = UINT64_MAX;

	if (giving->given != 0 && raft_now_ns() - giving->given_at < PATIENCE_NS)
		index = giving->given;
	if (giving->state > GIVING_OPENING && giving->index < index)
		index = giving->index;
	return (index);
}

/* All is applied, and nothing is on its way: the database is at this entry, as a reader will see it. */
static void
open_image(struct raft *raft)
{
	struct giving *giving = &raft->giving;
	struct msg_query query = { .mode = QUERY_BACKUP, .last = true };
	struct buf command = BUF_INIT;
	struct chan *reader = NULL;
	unsigned i;

	/* The last one has the least to do. */
	for (i = 0; proc_sibling(&raft->proc, ROLE_READ, i) != NULL; i++)
		reader = proc_sibling(&raft->proc, ROLE_READ, i);
	if (reader == NULL) {
		give_up(raft, "no reader is there");
		return;
	}
	command_begin(&command, COMMAND_BACKUP, 0, 0);
	command_set_parameters(&command, command_add_statement(&command, "", 0), 0);
	command_set_statements(&command, 0, 1);
	giving->reader = reader->number;
	giving->state = GIVING_OPENING;
	giving->index = raft->applied;
	giving->term = raftlog_term(raft->log, raft->applied);
	giving->at = (struct msg_snapshot_end){ giving->term, raft->position.index,
		raft->position.chain, raft->position.rowid, raft->position.changes,
		raft->position.total, raft->position.settings };
	query.request = ++giving->request;
	query.command = (struct ipc_bytes){ buf_bytes(&command), buf_size(&command) };
	msg_query_send(reader, &query, -1);
	buf_fini(&command);
}

static bool
is_asked(const struct giving *giving, const struct chan *chan, uint64_t request)
{
	return (chan->role == ROLE_READ && chan->number == giving->reader &&
		request == giving->request && giving->state >= GIVING_OPENING);
}

/* ---- on a connection of its own ---- */

static void
dial(struct raft *raft)
{
	struct giving *giving = &raft->giving;
	const struct link *link = link_find(raft, giving->peer);

	giving->dialled = raft_now_ns();
	giving->due = 0;
	giving->dial = link != NULL ? greet_dial(raft, HELLO_SNAPSHOT, link->id, link->address) : 0;
	if (giving->dial == 0)
		giving->due = giving->dialled + REDIAL_NS;
}

/* Where the rest may wait for a slow node.  Without it, which a full disk may refuse, the WAL grows. */
static void
hand_spool(struct raft *raft, struct chan *reader)
{
	struct file_dir *dir = raft->dir;
	struct msg_spool spool = { raft->giving.request,
		(WAL_REFUSE + DISK_SPARE) / (uint64_t)raft->settings.disk_scale };
	int file = dir->ops->open(dir, SPOOL_NAME, O_RDWR | O_CREAT | O_TRUNC);

	if (file == -1 || dir->ops->unlink(dir, SPOOL_NAME) == -1)
		log_warn("raft/" SPOOL_NAME);
	if (file != -1)
		msg_spool_send(reader, &spool, file);
}

void
snapshot_connected(struct raft *raft, const struct greeting *greeting, int fd)
{
	struct giving *giving = &raft->giving;
	struct chan *reader = proc_sibling(&raft->proc, ROLE_READ, giving->reader);
	struct seal seal = greet_seal(greeting, true);
	struct msg_deliver deliver = { giving->request, giving->index, greeting->theirs.part,
		{ seal.key, sizeof(seal.key) },
		{ (const uint8_t *)&giving->at, sizeof(giving->at) } };

	if (giving->state < GIVING_PARTS || giving->dial != greeting->link ||
	    greeting->theirs.snapshot != giving->index || reader == NULL) {
		(void)close(fd);
		return;
	}
	if (!giving->delivers)
		hand_spool(raft, reader);
	giving->dial = 0;
	giving->delivers = true;
	giving->state = GIVING_PARTS;
	giving->since = raft_now_ns();
	msg_deliver_send(reader, &deliver, fd);
}

/* The other node may not have heard of the connection that was lost. */
static void
redial(struct raft *raft)
{
	raft->giving.due = raft->giving.dialled + REDIAL_NS;
	raft->proc.more = true;
}

void
snapshot_on_delivered(void *state, struct chan *chan, const union msg *msg, int fd)
{
	struct raft *raft = state;
	struct giving *giving = &raft->giving;

	if (!is_asked(giving, chan, msg->delivered.request))
		return;
	if (msg->delivered.how == CAME_IN_PART) {
		redial(raft);
		return;
	}
	giving->since = raft_now_ns();
	if (msg->delivered.how == CAME_WHOLE)
		giving->state = GIVING_DONE;
}

/* ---- over the link ---- */

/* The next one, if it is wanted and there: whole ones, but for the last. */
static void
send_part(struct raft *raft)
{
	struct giving *giving = &raft->giving;
	size_t size = buf_size(&giving->parts);
	bool last = giving->complete && size <= SNAPSHOT_PART_MAX;
	struct peer_entry entries[2] = { { .term = 1,
					     .type = PEER_ENTRY_NOOP,
					     .data = buf_bytes(&giving->parts),
					     .len = last ? (uint32_t)size : SNAPSHOT_PART_MAX },
		{ .term = 1,
		    .type = PEER_ENTRY_NOOP,
		    .data = (const uint8_t *)&giving->at,
		    .len = sizeof(giving->at) } };
	struct peer_message message = message_to(raft, giving->peer, PEER_PART);

	if (!giving->asked || (size < SNAPSHOT_PART_MAX && !giving->complete))
		return;
	message.round = giving->first;
	message.index = giving->index;
	message.entries = entries;
	message.flags = last ? PEER_LAST : 0;
	message.count = last ? 2 : 1;
	link_send(raft, &message);
	giving->since = raft_now_ns();
	giving->asked = false;
	if (last)
		giving->state = GIVING_DONE;
}

/* The other node has all before this part: the reader may send as much.  False: it can't go on there. */
static bool
go_to(struct raft *raft, uint64_t part)
{
	struct giving *giving = &raft->giving;
	struct chan *reader = proc_sibling(&raft->proc, ROLE_READ, giving->reader);
	struct msg_credit credit = { giving->request, SNAPSHOT_PART_MAX };

	if (part == giving->first + 1 && buf_size(&giving->parts) >= SNAPSHOT_PART_MAX) {
		buf_take(&giving->parts, SNAPSHOT_PART_MAX);
		buf_tidy(&giving->parts);
		giving->first = part;
		if (reader != NULL && !giving->complete)
			msg_credit_send(reader, &credit, -1);
	}
	giving->asked = part == giving->first;
	return (giving->asked);
}

void
snapshot_unconnected(struct raft *raft, uint32_t dialled)
{
	struct giving *giving = &raft->giving;

	if (dialled == 0 || giving->dial != dialled)
		return;
	giving->dial = 0;
	if (giving->delivers) {
		giving->due = giving->dialled + REDIAL_NS;
		return;
	}
	giving->by_link = true;
	(void)go_to(raft, 0);
	send_part(raft);
}

void
snapshot_on_result(void *state, struct chan *chan, const union msg *msg, int fd)
{
	const struct msg_result *result = &msg->result;
	struct raft *raft = state;
	struct giving *giving = &raft->giving;

	if (!is_asked(giving, chan, result->request))
		return;
	if (result->status != RESULT_PART && result->status != RESULT_DONE) {
		give_up(raft, raft_text(&result->error));
		return;
	}
	buf_add(&giving->parts, result->body.data, result->body.len);
	giving->complete = result->status == RESULT_DONE;
	if (giving->state == GIVING_OPENING) {
		giving->state = GIVING_PARTS;
		giving->since = raft_now_ns();
		raft->proc.more = true;
		consensus_tick(raft);
		if (!core_snapshot_offer(raft->core, giving->peer, giving->index, giving->term))
			give_up(raft, "it is not wanted any more");
	}
	send_part(raft);
}

/* ---- the other node, and time ---- */

void
snapshot_on_fetch(struct raft *raft, struct link *link, const struct peer_message *message)
{
	struct giving *giving = &raft->giving;
	struct peer_message refusal = message_to(raft, link->id, PEER_PART);
	bool asks = giving->peer == link->id && giving->state >= GIVING_PARTS;
	/* The reader has ended when all came, as he heard. */
	bool ended = giving->delivers && giving->state == GIVING_DONE;

	giving->since = asks ? raft_now_ns() : giving->since;
	if (asks && message->index == giving->index && !ended) {
		if (!giving->complete && !giving->by_link) {
			redial(raft);
			return;
		}
		if (go_to(raft, message->round)) {
			send_part(raft);
			return;
		}
	}
	if (asks)
		give_up(raft, "it has not got so far, or not installed it");
	refusal.flags = PEER_REFUSED;
	refusal.index = message->index;
	link_send(raft, &refusal);
}

void
snapshot_peer_gone(struct raft *raft, uint64_t peer)
{
	struct giving *giving = &raft->giving;

	if (peer != 0 && giving->peer != peer)
		return;
	if (peer != 0 && giving->state == GIVING_PARTS)
		giving->since = raft_now_ns() + RESUME_NS - PATIENCE_NS;
	else
		give_up(raft, giving->state == GIVING_DONE ? NULL : "the connection is lost");
}

void
snapshot_reader_gone(struct raft *raft, unsigned number)
{
	if (raft->giving.state >= GIVING_OPENING && !raft->giving.complete &&
	    raft->giving.reader == number)
		give_up(raft, "its reader is gone");
}

uint64_t
snapshot_turn(struct raft *raft)
{
	struct giving *giving = &raft->giving;
	uint64_t now = raft_now_ns(), due = giving->since + PATIENCE_NS;

	if (giving->state == GIVING_NOTHING)
		return (UINT64_MAX);
	if (giving->state == GIVING_QUIET && raft->applied == raft->fed)
		open_image(raft);
	if (snapshot_holds(raft)) {
		if (now - giving->since < HOLD_NS)
			return (giving->since + HOLD_NS);
		give_up(raft, "all readers, or the writer, are busy");
		return (UINT64_MAX);
	}
	if (now >= due) {
		give_up(raft, "it does not take it");
		return (UINT64_MAX);
	}
	if (giving->due != 0 && now >= giving->due)
		dial(raft);
	return (giving->due != 0 && giving->due < due ? giving->due : due);
}
