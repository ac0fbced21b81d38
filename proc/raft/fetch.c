/*
 * See fetch.h.
 */
#include "proc/raft/fetch.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "common/log.h"
#include "proc/raft/disk/members.h"
#include "proc/raft/greet.h"
#include "proc/raft/raft.h"

#define S 1000000000ULL
#define PATIENCE_NS (60 * S) /* without a sign of life */
#define RETRY_NS (2 * S)
#define RESUME_NS (10 * S) /* without a link */

/* What is written is done with: whoever sends faster than the disk takes it waits. */
static void
fetch(struct raft *raft)
{
	struct taking *taking = &raft->taking;
	struct peer_message message = { .type = PEER_FETCH,
		.from = identity_id(&raft->identity),
		.to = taking->from,
		.index = taking->index };

	taking->since = raft_now_ns();
	if (taking->next > taking->unwritten)
		message.round = taking->next - taking->unwritten;
	link_send(raft, &message);
	raft->proc.more = true; /* it is flushed in a turn */
}

static void
fail(struct raft *raft, const char *why)
{
	if (raft->taking.from == 0)
		return;
	log_as("snapshot", "the leader's database did not come: %s", why);
	raft->taking.from = 0;
	core_snapshot_failed(raft->core);
}

/* The next one would meet the same. */
static void
fail_here(struct raft *raft)
{
	fail(raft, "it can't be written, or is damaged");
	raft->taking.retry = raft_now_ns() + RETRY_NS;
}

void
fetch_offered(struct raft *raft, uint64_t from, uint64_t index, uint64_t term)
{
	/* It is offered with each heartbeat. */
	if (raft_now_ns() < raft->taking.retry) {
		core_snapshot_failed(raft->core);
		return;
	}
	log_as("snapshot", "getting the leader's database as of entry %llu",
	    (unsigned long long)index);
	/* What was begun before may still be answered by sql. */
	raft->taking = (struct taking){ .take = raft->taking.take + 1,
		.from = from,
		.index = index,
		.term = term,
		.unwritten = raft->taking.unwritten };
	fetch(raft);
}

bool
fetch_on_part(struct raft *raft, struct link *link, const struct peer_message *message)
{
	struct chan *sql = proc_sibling(&raft->proc, ROLE_SQL, 0);
	struct taking *taking = &raft->taking;
	struct msg_snapshot_part part = { .first = message->round == 0 };

	if (taking->from != link->id || message->index != taking->index || taking->complete)
		return (true);
	if ((message->flags & PEER_REFUSED) == 0 && message->round < taking->next)
		return (true); /* it was asked for twice */
	if ((message->flags & PEER_REFUSED) != 0 || message->round != taking->next || sql == NULL) {
		fail(raft, "it is not there any more");
		return (true);
	}
	taking->complete = (message->flags & PEER_LAST) != 0;
	if (message->count != (taking->complete ? 2 : 1) ||
	    message->entries[0].len > SNAPSHOT_PART_MAX ||
	    (taking->complete && message->entries[1].len != sizeof(taking->at)))
		return (false);
	if (taking->complete)
		memcpy(&taking->at, message->entries[1].data, sizeof(taking->at));
	taking->next++;
	part.part = (struct ipc_bytes){ message->entries[0].data, message->entries[0].len };
	msg_snapshot_part_send(sql, &part, -1);
	taking->unwritten++;
	return (true);
}

/* Who the members are must be known when the node starts with the database. */
static void
finish(struct raft *raft, struct chan *sql)
{
	static struct members members;
	struct taking *taking = &raft->taking;

	members.base = taking->index;
	members.configuration = *core_snapshot_members(raft->core);
	if (taking->at.index != taking->index || taking->at.term != taking->term)
		fail(raft, "it is of another entry");
	else if (members_write(raft->dir, MEMBERS_SNAPSHOT, raft->identity.instance, &members) ==
		     -1 ||
		 differ_expect(raft, &taking->at) == -1)
		fail(raft, strerror(errno));
	else
		msg_snapshot_end_send(sql, &taking->at, -1);
}

void
fetch_on_taken(void *state, struct chan *chan, const union msg *msg, int fd)
{
	struct raft *raft = state;
	struct taking *taking = &raft->taking;

	if (taking->unwritten > 0)
		taking->unwritten--;
	if (taking->from == 0)
		return;
	if (!msg->snapshot_taken.good)
		fail_here(raft);
	else if (taking->complete && taking->unwritten == 0)
		finish(raft, chan);
	else if (!taking->complete && !taking->lost && taking->next > taking->unwritten)
		fetch(raft);
}

/* ---- on a connection of its own ---- */

bool
fetch_awaits(const struct raft *raft, const struct hello *hello)
{
	const struct taking *taking = &raft->taking;

	return (taking->from == hello->from && taking->index == hello->snapshot && !taking->apart &&
		!taking->complete);
}

void
fetch_connected(struct raft *raft, const struct greeting *greeting, int fd)
{
	struct taking *taking = &raft->taking;
	struct chan *sql = proc_sibling(&raft->proc, ROLE_SQL, 0);
	struct seal seal = greet_seal(greeting, true);
	struct msg_snapshot_take take = { taking->take, taking->index, taking->next,
		{ seal.key, sizeof(seal.key) } };

	if (!fetch_awaits(raft, &greeting->theirs) || sql == NULL) {
		(void)close(fd);
		return;
	}
	taking->apart = true;
	taking->lost = false;
	msg_snapshot_take_send(sql, &take, fd);
}

/* All of it, or what there was until the connection broke; or it is of no use. */
void
fetch_on_came(void *state, struct chan *chan, const union msg *msg, int fd)
{
	const struct msg_snapshot_came *came = &msg->snapshot_came;
	struct raft *raft = state;
	struct taking *taking = &raft->taking;

	if (taking->from == 0 || taking->take != came->take)
		return;
	taking->apart = false;
	taking->next = came->parts;
	taking->since = raft_now_ns();
	if (came->how == CAME_IN_PART) {
		taking->lost = true;
		raft->proc.more = true;
	} else if (came->how != CAME_WHOLE || came->at.len != sizeof(taking->at)) {
		fail_here(raft);
	} else {
		memcpy(&taking->at, came->at.data, sizeof(taking->at));
		taking->complete = true;
		finish(raft, chan);
	}
}

/* ---- the leader, and time ---- */

void
fetch_peer_gone(struct raft *raft, uint64_t peer)
{
	struct taking *taking = &raft->taking;

	if ((peer != 0 && taking->from != peer) || taking->complete || taking->apart)
		return;
	taking->lost = true;
	taking->since = raft_now_ns();
}

/* Goes on with the next link, or by the same one if the leader still is one. */
uint64_t
fetch_turn(struct raft *raft)
{
	struct taking *taking = &raft->taking;
	const struct link *link = link_find(raft, taking->from);
	uint64_t due = taking->since + (taking->lost ? RESUME_NS : PATIENCE_NS);

	if (taking->from == 0 || taking->complete)
		return (UINT64_MAX);
	if (raft->leader != 0 && raft->leader != taking->from) {
		fail(raft, "another node leads");
	} else if (taking->apart) {
		return (UINT64_MAX); /* who reads there has a patience of his own */
	} else if (raft_now_ns() > due) {
		fail(raft, "the leader is silent");
	} else if (taking->lost && link != NULL && link->fd != -1) {
		taking->lost = false;
		fetch(raft);
	}
	return (due);
}
