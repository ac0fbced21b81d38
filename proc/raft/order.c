/*
 * Orders: see order.h.  http may have been taken over: the ticket says what the client may do.
 */
#include "proc/raft/order.h"

#include <string.h>

#include "common/log.h"
#include "proc/raft/consensus.h"
#include "proc/raft/raft.h"
#include "proc/raft/senders.h"
#include "proc/raft/serve.h"
#include "proto/command.h"
#include "proto/entry.h"
#include "proto/perm.h"

#define S 1000000000ULL
/* Between two offers: who has it keeps it as long as they come, who was busy begins with the next. */
#define OFFER_NS (S / 10)
#define ANSWER_NS (5 * S) /* without a word he is not waited for */
#define HOPE_NS (10 * S) /* that there will be a majority */
#define GRACE_NS (10 * S) /* for who is about to have it, above twice the majority's time */
#define STEPS_PER_PAGE 65536UL /* that a script may take: its length is no limit */

static const char not_ready[] = "store not ready";

static bool
leads(const struct raft *raft)
{
	return (raft->leader == identity_id(&raft->identity));
}

static bool
is_remote(const struct loading *loading)
{
	return (loading->origin.worker == ORIGIN_NODE);
}

static void
end(struct raft *raft)
{
	raft->loading.state = LOADING_NOTHING;
}

/* ---- a client's wish ---- */

/* Whether a member runs a program that would take the entry without its database. */
static bool
has_old_member(const struct raft *raft)
{
	size_t i;

	for (i = 0; i < LINKS_MAX; i++)
		if (raft->links[i].member && raft->links[i].formats == 1)
			return (true);
	return (false);
}

/* Why no database can come now, or NULL. */
static const char *
find_obstacle(struct raft *raft, enum ipc_order what)
{
	struct core_status status;

	consensus_tick(raft);
	core_status(raft->core, &status);
	if (status.role != CORE_LEADER && what == ORDER_BOOT)
		return ("not leader");
	if (core_members(raft->core)->count > 1 && what == ORDER_BOOT)
		return ("not single-node");
	if (status.role != CORE_LEADER || !raft->state.ready)
		return (not_ready);
	if (has_old_member(raft))
		return ("a node of the cluster has an older version: upgrade it first");
	return (raft->loading.state != LOADING_NOTHING ? ORDER_BUSY_TEXT : NULL);
}

static bool
is_possible(struct raft *raft, const struct origin *origin, enum ipc_order what)
{
	const char *obstacle = find_obstacle(raft, what);

	if (obstacle == not_ready && what == ORDER_LOAD)
		serve_refuse(raft, origin, REFUSED_NOT_READY, obstacle);
	else if (obstacle != NULL)
		serve_refuse(raft, origin, REFUSED_BUSY, obstacle);
	return (obstacle == NULL);
}

/* A client of this node may send it. */
static void
receive(struct raft *raft)
{
	struct loading *loading = &raft->loading;
	struct msg_ordered ordered = { loading->what, loading->origin.worker,
		loading->origin.incarnation, loading->origin.request };

	if (raft->place.claim.open) {
		/* The client may know already that it is applied. */
		loading->state = LOADING_WAITS;
		if (raft->place.claim.index > raft->wanted)
			raft->wanted = raft->place.claim.index;
	} else if (place_make(raft)) {
		loading->state = LOADING_COMES;
		place_order(raft, &ordered);
	} else {
		serve_refuse(raft, &loading->origin, REFUSED_BUSY, ORDER_BUSY_TEXT);
		end(raft);
	}
}

static void
ask_leader(struct raft *raft, const struct origin *origin, const struct msg_order *order)
{
	struct loading *loading = &raft->loading;
	struct peer_entry entries[2] = { { .term = 1,
					     .type = PEER_ENTRY_NOOP,
					     .data = order->ticket.data,
					     .len = (uint32_t)order->ticket.len },
		{ .term = 1,
		    .type = PEER_ENTRY_LOAD,
		    .data = (const uint8_t *)&order->flags,
		    .len = sizeof(order->flags) } };
	struct peer_message message = { .type = PEER_PROPOSE,
		.from = identity_id(&raft->identity),
		.to = raft->leader,
		.entries = entries,
		.count = 2 };

	if (loading->state != LOADING_NOTHING) {
		serve_refuse(raft, origin, REFUSED_BUSY, ORDER_BUSY_TEXT);
		return;
	}
	loading->state = LOADING_ASKS;
	loading->origin = *origin;
	loading->what = ORDER_LOAD;
	message.round = loading->serial = (loading->serial + 1) | LOADING_SERIAL;
	link_send(raft, &message);
}

static void
begin(struct raft *raft, const struct origin *origin, enum ipc_order what, uint32_t flags)
{
	struct loading *loading = &raft->loading;

	if (!is_possible(raft, origin, what))
		return;
	loading->origin = *origin;
	loading->what = (uint8_t)what;
	loading->flags = flags & (COMMAND_TIMINGS | COMMAND_PRETTY);
	loading->state = LOADING_COMES;
	if (is_remote(loading))
		forward_proposed(raft, origin, 0, 0);
	else
		receive(raft);
}

void
order_on_order(void *state, struct chan *chan, const union msg *msg, int fd)
{
	struct raft *raft = state;
	const struct msg_order *order = &msg->order;
	struct origin origin = proc_origin(chan, order->request);
	struct chan *sql = proc_sibling(&raft->proc, ROLE_SQL, 0);
	struct msg_ordered ordered = { order->what, origin.worker, origin.incarnation,
		origin.request };
	bool loads = order->what == ORDER_LOAD || order->what == ORDER_BOOT;

	if (order->what > ORDER_REAP)
		fatalx("http %u gave an order that is not its own", chan->number);
	if (order->what == ORDER_LOAD && forward_is_due(raft)) {
		ask_leader(raft, &origin, order);
		return;
	}
	if (!serve_grants(raft, &origin, &order->ticket, loads ? PERM_LOAD : PERM_SNAPSHOT))
		return;
	if (raft->core == NULL || sql == NULL)
		serve_refuse(raft, &origin, REFUSED_NOT_OPEN, "store not open");
	else if (loads)
		begin(raft, &origin, (enum ipc_order)order->what, order->flags);
	else
		msg_ordered_send(sql, &ordered, -1);
}

/* ---- between the client's node and the leader ---- */

void
order_asked(struct raft *raft, const struct origin *origin, const struct ipc_bytes *ticket,
    const struct peer_entry *entry)
{
	uint32_t flags = 0;

	if (entry->len == sizeof(flags))
		memcpy(&flags, entry->data, sizeof(flags));
	if (serve_grants(raft, origin, ticket, PERM_LOAD))
		begin(raft, origin, ORDER_LOAD, flags);
}

void
order_answered(struct raft *raft, const struct peer_message *message, enum ipc_refused reason)
{
	struct loading *loading = &raft->loading;
	struct ipc_bytes text = { 0 };

	if (loading->state == LOADING_NOTHING || message->from != raft->leader ||
	    message->round != loading->serial)
		return;
	if ((message->flags & PEER_REFUSED) != 0) {
		if (message->count > 0)
			text =
			    (struct ipc_bytes){ message->entries[0].data, message->entries[0].len };
		serve_refuse(raft, &loading->origin, reason, raft_text(&text));
		end(raft);
	} else if (message->index == 0 && loading->state == LOADING_ASKS) {
		receive(raft);
	} else if (message->index > 0) {
		/* The entry comes later on the same link, and finds its sender. */
		senders_note(raft, &loading->origin, message->index, message->term);
		if (message->index > raft->newest)
			raft->newest = message->index;
		end(raft);
	}
}

static void
say(struct raft *raft, uint64_t to, const struct entry_database *what, enum place_has has)
{
	struct peer_entry entry = { .term = 1,
		.type = PEER_ENTRY_NOOP,
		.data = (const uint8_t *)what,
		.len = sizeof(*what) };
	struct peer_message message = { .type = PEER_OFFER_REPLY,
		.from = identity_id(&raft->identity),
		.to = to,
		.hint = has,
		.entries = &entry,
		.count = 1 };

	link_send(raft, &message);
}

/* What this node has, or what it was to have and has not. */
static void
offer(struct raft *raft, uint64_t to, bool good)
{
	struct peer_entry entry = { .term = 1,
		.type = PEER_ENTRY_NOOP,
		.data = (const uint8_t *)&raft->place.what,
		.len = sizeof(raft->place.what) };
	struct peer_message message = { .type = PEER_OFFER,
		.flags = good ? 0 : PEER_REFUSED,
		.from = identity_id(&raft->identity),
		.to = to,
		.entries = &entry,
		.count = 1 };

	link_send(raft, &message);
}

/* ---- the leader has it ---- */

static void
spread(struct raft *raft)
{
	struct loading *loading = &raft->loading;
	uint64_t now = raft_now_ns();
	size_t i;

	loading->state = LOADING_SPREADS;
	loading->begun = now;
	loading->next = loading->enough = 0;
	for (i = 0; i < LINKS_MAX; i++) {
		raft->links[i].has = PLACE_HAS_SOON;
		raft->links[i].has_said = now;
	}
	raft->proc.more = true;
}

static void
offer_all(struct raft *raft)
{
	uint64_t now = raft_now_ns();
	size_t i;

	if (now < raft->loading.next)
		return;
	raft->loading.next = now + OFFER_NS;
	raft->place.until = now + ANSWER_NS;
	for (i = 0; i < LINKS_MAX; i++)
		if (raft->links[i].member)
			offer(raft, raft->links[i].id, true);
}

/* Whether a majority of those who vote has it; and whether others say that they are about to. */
static bool
has_majority(struct raft *raft, bool *more)
{
	const struct peer_configuration *members = core_members(raft->core);
	uint64_t now = raft_now_ns();
	uint32_t i, voters = 0, have = 0;

	*more = false;
	for (i = 0; i < members->count; i++) {
		const struct peer_member *member = &members->members[i];
		const struct link *link = link_find(raft, member->id);
		bool self = member->id == identity_id(&raft->identity);

		voters += member->suffrage == PEER_VOTER;
		if (self || (link != NULL && link->has == PLACE_HAS))
			have += member->suffrage == PEER_VOTER;
		else if (link != NULL && link->fd != -1 && link->has == PLACE_HAS_SOON)
			*more = *more || now - link->has_said < ANSWER_NS;
	}
	return (have > voters / 2);
}

static void
propose(struct raft *raft)
{
	struct entry_head head;
	struct serve_held held;
	uint64_t index = 0;

	raft->place.what.flags = raft->loading.flags;
	serve_stamp(raft, &head);
	head.database = true;
	head.vm_steps += raft->place.what.pages * STEPS_PER_PAGE;
	serve_hold(raft, &held, sizeof(raft->place.what));
	entry_encode(held.data, &head);
	memcpy(held.data + ENTRY_HEAD_SIZE, &raft->place.what, sizeof(raft->place.what));
	if (serve_entry(raft, &raft->loading.origin, &held, &index))
		place_name(raft, index);
	end(raft);
}

/* Who is far slower than others gets a snapshot later, which costs him a restart. */
static void
decide(struct raft *raft)
{
	struct loading *loading = &raft->loading;
	uint64_t now = raft_now_ns();
	bool more, majority = has_majority(raft, &more);

	if (majority && loading->enough == 0)
		loading->enough = now;
	if (majority &&
	    (!more || now - loading->enough > loading->enough - loading->begun + GRACE_NS)) {
		propose(raft);
	} else if (!majority && !more && now - loading->begun > HOPE_NS) {
		serve_refuse(raft, &loading->origin, REFUSED_BUSY,
		    "most nodes of the cluster can't be reached, or have too little space for the "
		    "database");
		end(raft);
	}
}

uint64_t
order_turn(struct raft *raft)
{
	struct loading *loading = &raft->loading;

	switch (loading->state) {
	case LOADING_WAITS:
		if (!raft->place.claim.open)
			receive(raft);
		return (UINT64_MAX);
	case LOADING_OFFERED:
		if (raft_now_ns() >= loading->next) {
			offer(raft, raft->leader, true);
			loading->next = raft_now_ns() + OFFER_NS;
			raft->place.until = loading->next + ANSWER_NS;
		}
		return (loading->next);
	case LOADING_SPREADS:
		offer_all(raft);
		decide(raft);
		return (loading->state == LOADING_SPREADS ? loading->next : UINT64_MAX);
	default:
		return (UINT64_MAX);
	}
}

/* ---- what happens ---- */

void
order_kept(struct raft *raft, uint64_t from)
{
	struct loading *loading = &raft->loading;

	if (from != 0 && !leads(raft)) {
		say(raft, from, &raft->place.what, PLACE_HAS);
	} else if (loading->state == LOADING_COMES && is_remote(loading) == (from != 0)) {
		if (leads(raft)) {
			spread(raft);
		} else {
			loading->state = LOADING_OFFERED;
			loading->next = 0;
			raft->proc.more = true;
		}
	}
}

void
order_spoilt(struct raft *raft, uint64_t from)
{
	struct loading *loading = &raft->loading;

	if (loading->state != LOADING_COMES || is_remote(loading) != (from != 0))
		return;
	if (from != 0)
		serve_refuse(raft, &loading->origin, REFUSED_BUSY,
		    "the leader could not take the database: its log says why");
	else if (!leads(raft))
		offer(raft, raft->leader, false);
	end(raft);
}

/* From the node whose client may load; or from the leader. */
static void
on_offer(struct raft *raft, const struct link *link, const struct peer_message *message,
    const struct entry_database *what)
{
	struct loading *loading = &raft->loading;
	enum place_has has;

	if (!leads(raft)) {
		if (link->id == raft->leader)
			say(raft, link->id, what, place_offer(raft, link->id, what));
		return;
	}
	if (loading->state != LOADING_COMES || !is_remote(loading) ||
	    loading->origin.incarnation != (uint32_t)link->id)
		return;
	if ((message->flags & PEER_REFUSED) != 0) {
		end(raft);
		return;
	}
	has = place_offer(raft, link->id, what);
	if (has == PLACE_HAS)
		spread(raft);
}

bool
order_receive(struct raft *raft, struct link *link, const struct peer_message *message)
{
	struct entry_database what;

	if (message->count != 1 || message->entries[0].len != sizeof(what))
		return (false);
	memcpy(&what, message->entries[0].data, sizeof(what));
	if (message->type == PEER_OFFER) {
		on_offer(raft, link, message, &what);
	} else if (raft->loading.state == LOADING_SPREADS && what.pages == raft->place.what.pages &&
		   what.sum == raft->place.what.sum && message->hint <= PLACE_HAS) {
		link->has = (uint8_t)message->hint;
		link->has_said = raft_now_ns();
	}
	return (true);
}

void
order_leader_lost(struct raft *raft)
{
	struct loading *loading = &raft->loading;

	if (loading->state == LOADING_NOTHING)
		return;
	if (loading->state == LOADING_ASKS)
		serve_refuse(raft, &loading->origin, REFUSED_NO_LEADER, "leader not found");
	else if (loading->state == LOADING_OFFERED)
		serve_refuse(raft, &loading->origin, REFUSED_LOST, "");
	else if (!is_remote(loading))
		serve_refuse(raft, &loading->origin, REFUSED_BUSY,
		    "leadership was lost: the database is not loaded");
	end(raft);
}

void
order_peer_gone(struct raft *raft, uint64_t peer)
{
	struct loading *loading = &raft->loading;

	if (peer == raft->leader)
		order_leader_lost(raft);
	else if (loading->state != LOADING_NOTHING && is_remote(loading) &&
		 loading->origin.incarnation == (uint32_t)peer)
		end(raft);
}
