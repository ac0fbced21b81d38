/*
 * Joining: see join.h.  The leader takes nobody whom it has not reached under the address and with the
 * key that he gave; and nobody takes a living member's place.
 */
#include "proc/raft/join.h"

#include <stdio.h>
#include <string.h>

#include "common/log.h"
#include "proc/raft/change.h"
#include "proc/raft/consensus.h"
#include "proc/raft/greet.h"
#include "proc/raft/link.h"
#include "proc/raft/raft.h"
#include "proc/raft/serve.h"
#include "proto/perm.h"

#define S 1000000000ULL
#define HOPS_MAX 10
#define AGAIN_NS (S / 20) /* a newcomer for whom something is not yet ready */
#define ADMIT_NS (10 * S) /* for all of it */

/* ---- this node's way ---- */

static bool
is_member(struct raft *raft)
{
	return (peer_configuration_find(core_members(raft->core), identity_id(&raft->identity)) !=
		NULL);
}

bool
join_is_pending(struct raft *raft)
{
	const struct peer_member *self =
	    peer_configuration_find(core_members(raft->core), identity_id(&raft->identity));

	return (self != NULL ? self->suffrage == PEER_JOINING : raft->join.active);
}

void
join_start(struct raft *raft)
{
	if (raft->settings.bootstrap)
		return;
	if (raft->settings.expect > 0 || raft->settings.disco_mode[0] != '\0')
		bootstrap_start(raft);
	else
		raft->join.active = true;
}

void
join_round(struct raft *raft)
{
	raft->join.active = true;
	raft->join.next = 0;
}

/* The address to ask next, copied; false at the end of the list. */
static bool
next_address(struct raft *raft)
{
	struct join *join = &raft->join;
	const char *item = discover_list(raft);
	unsigned i;
	size_t len;

	if (join->elsewhere)
		return (true);
	for (i = 0; i < join->item && item != NULL; i++)
		item = (item = strchr(item, ',')) != NULL ? item + 1 : NULL;
	if (item == NULL)
		return (false);
	len = strcspn(item, ",");
	(void)snprintf(join->listed, sizeof(join->listed), "%.*s", (int)len, item);
	memcpy(join->address, join->listed, sizeof(join->address));
	return (true);
}

/* The list is through.  A member's node goes on all the same: it has a log to live by. */
static void
end_round(struct raft *raft)
{
	struct join *join = &raft->join;
	int64_t attempts = raft->settings.join_attempts;

	join->item = 0;
	if (raft->bootstrap.active) {
		join->active = false;
		bootstrap_not_joined(raft);
		return;
	}
	join->next = raft_now_ns() + (uint64_t)raft->settings.join_interval;
	/* The others count on one whom they have taken, whoever leads them now. */
	if (++join->round < (uint64_t)attempts || join->joined) {
		log_as("cluster-join", "failed to join cluster at [%s], sleeping %gs before retry",
		    discover_shown(raft), (double)raft->settings.join_interval / 1e9);
		return;
	}
	log_as("cluster-join", "failed to join cluster at [%s], after %d attempt(s)",
	    discover_shown(raft), (int)attempts);
	join->active = false;
	if (!is_member(raft))
		proc_fail(&raft->proc,
		    "clustering failure: failed to join cluster: failed to join cluster");
}

static void
go_on(struct raft *raft)
{
	struct join *join = &raft->join;

	if (!next_address(raft)) {
		end_round(raft);
		return;
	}
	if (strcmp(join->address, raft->settings.raft_adv_addr) == 0) {
		/* Who leads is made a replica by the next leader. */
		if (join->elsewhere && raft->settings.non_voter)
			(void)change_transfer(raft, 0);
		join->item++; /* a list for all nodes names this one, too */
		join->elsewhere = false;
		return;
	}
	join->link = greet_dial(raft, HELLO_JOIN, 0, join->address);
	if (join->link == 0)
		join->next = raft_now_ns() + AGAIN_NS;
}

void
join_proven(struct raft *raft, struct greeting *greeting)
{
	struct chan *node = proc_sibling(&raft->proc, ROLE_NODE, 0);
	struct msg_join ask = { .link = greeting->link,
		.name = ipc_text(raft->settings.node_id),
		.voter = !raft->settings.non_voter };

	if (greeting->link != raft->join.link) {
		bootstrap_proven(raft, greeting);
		return;
	}
	raft->join.sponsor = greeting->theirs.from;
	memcpy(raft->join.sponsor_key, greeting->theirs.key, sizeof(raft->join.sponsor_key));
	memcpy(raft->join.sponsor_cluster, greeting->theirs.cluster,
	    sizeof(raft->join.sponsor_cluster));
	if (node != NULL)
		msg_join_send(node, &ask, -1);
}

static void
try_next(struct raft *raft, const char *reason)
{
	struct join *join = &raft->join;

	/* It would never be another: who typed the list is to know. */
	if (strcmp(reason, HELLO_IS_HTTP) == 0 && raft->settings.join[0] != '\0' &&
	    !is_member(raft))
		proc_fail(
		    &raft->proc, "clustering failure: join address %s %s", join->address, reason);
	if (!raft->bootstrap.active || bootstrap_is_news(raft, join->item, reason))
		log_as("cluster-join", "failed to join via node at %s: %s", join->address, reason);
	join->link = 0;
	join->elsewhere = false;
	join->hops = 0;
	join->item++;
	join->next = 0;
}

void
join_failed(struct raft *raft, uint32_t link, const char *reason)
{
	size_t i;

	for (i = 0; i < NEWCOMERS_MAX; i++)
		if (raft->newcomers[i].link == link)
			raft->newcomers[i].link = 0;
	if (raft->join.link == link)
		try_next(raft, reason);
	else
		bootstrap_failed(raft, link, reason);
}

static void
go_elsewhere(struct raft *raft, const struct ipc_bytes *address)
{
	struct join *join = &raft->join;

	if (address->len == 0 || address->len >= sizeof(join->address)) {
		try_next(raft, "no leader");
		return;
	}
	if (++join->hops > HOPS_MAX) {
		try_next(raft, "max redirects exceeded");
		return;
	}
	(void)snprintf(join->address, sizeof(join->address), "%s", raft_text(address));
	join->elsewhere = true;
	join->link = 0;
	join->next = 0;
}

/* The answer to this node; the connection is of no more use. */
void
join_on_joined(void *state, struct chan *chan, const union msg *msg, int fd)
{
	const struct msg_joined *joined = &msg->joined;
	struct raft *raft = state;
	struct greeting *greeting = greet_find(raft, joined->link);

	if (joined->link == 0 || joined->link != raft->join.link) {
		bootstrap_on_answer(raft, joined);
		return;
	}
	if (greeting != NULL)
		greet_forget(greeting);
	switch (joined->status) {
	case JOINED_GOOD:
		if (raft->bootstrap.active)
			bootstrap_joined(raft, raft->join.listed);
		else if (!raft->join.joined)
			log_as("rqlited", "successfully joined cluster at %s", raft->join.listed);
		raft->join.joined = true;
		raft->join.link = 0;
		raft->join.round = 0;
		/* Until the list of members is here, only this leader may bring it. */
		raft->join.active = !is_member(raft);
		raft->join.next = raft_now_ns() + (uint64_t)raft->settings.join_interval;
		break;
	case JOINED_ELSEWHERE:
		go_elsewhere(raft, &joined->text);
		break;
	default:
		try_next(raft, raft_text(&joined->text));
	}
}

/* ---- others, on the leader ---- */

static void
tell_joined(struct raft *raft, const struct newcomer *newcomer)
{
	const struct peer_member *member = &newcomer->member;

	counter_add(raft->counters, newcomer->changed ? COUNTER_JOINS : COUNTER_JOINS_IGNORED, 1);
	if (newcomer->changed)
		log_as("store", "node with ID %s, at %s, joined successfully as %s", member->name,
		    member->address, member->suffrage == PEER_VOTER ? "voter" : "non-voter");
	else
		log_as("store", "node %s at %s already member of cluster, ignoring join request",
		    member->name, member->address);
}

static void
answer(struct raft *raft, struct newcomer *newcomer, enum ipc_joined status, const char *text)
{
	struct chan *node = proc_sibling(&raft->proc, ROLE_NODE, 0);
	struct msg_admitted admitted = { newcomer->link, (uint8_t)status, ipc_text(text), { 0 } };
	struct greeting *greeting = greet_find(raft, newcomer->link);

	if (greeting != NULL)
		greet_forget(greeting);
	newcomer->link = 0;
	if (node != NULL)
		msg_admitted_send(node, &admitted, -1);
	if (status == JOINED_GOOD)
		tell_joined(raft, newcomer);
	else if (status != JOINED_ELSEWHERE)
		log_as("store", "node with ID %s, at %s, was refused: %s", newcomer->member.name,
		    newcomer->member.address, text);
}

static const char *
leader_address(struct raft *raft)
{
	struct core_status status;
	const struct link *link;

	core_status(raft->core, &status);
	link = status.leader != 0 ? link_find(raft, status.leader) : NULL;
	return (link != NULL ? link->address : "");
}

static bool
is_alive(struct raft *raft, uint64_t id)
{
	return (id == identity_id(&raft->identity) || link_is_alive(raft, link_find(raft, id)));
}

/* Whether a member lives where the list says. */
static bool
is_at_home(struct raft *raft, const struct peer_member *member)
{
	const struct link *link = link_find(raft, member->id);

	if (member->id == identity_id(&raft->identity))
		return (strcmp(raft->settings.raft_adv_addr, member->address) == 0);
	return (link != NULL && link->fd != -1 && strcmp(link->address, member->address) == 0);
}

/*
 * Another member that has this one's name or address; NULL if there is none.  Members may have
 * changed places: then who is not at home is none.
 */
static const struct peer_member *
find_rival(struct raft *raft, const struct peer_member *member)
{
	const struct peer_configuration *members = core_members(raft->core);
	bool known = peer_configuration_find(members, member->id) != NULL;
	uint32_t i;

	for (i = 0; i < members->count; i++) {
		const struct peer_member *other = &members->members[i];

		if (other->id == member->id)
			continue;
		if (strcmp(other->name, member->name) == 0 ||
		    (strcmp(other->address, member->address) == 0 &&
			(!known || is_at_home(raft, other))))
			return (other);
	}
	return (NULL);
}

static bool
is_same(const struct peer_member *a, const struct peer_member *b)
{
	return (strcmp(a->name, b->name) == 0 && strcmp(a->address, b->address) == 0 &&
		memcmp(a->key, b->key, sizeof(a->key)) == 0 &&
		(a->suffrage == PEER_LEARNER) == (b->suffrage == PEER_LEARNER));
}

/* What the list said of a member before it came back is on its way out. */
static void
tell_replaced(struct raft *raft, const struct peer_member *member)
{
	counter_add(raft->counters, COUNTER_MEMBERS_REPLACED, 1);
	log_as("store", "removed node %s prior to rejoin with changed ID or address", member->name);
}

static enum core_error
replace(struct raft *raft, const struct peer_member *member)
{
	struct peer_member known = *member; /* of the list that is about to change */
	uint64_t index;
	enum core_error error = core_member_remove(raft->core, known.id, &index);

	if (error == CORE_OK)
		tell_replaced(raft, &known);
	return (error);
}

/* Which cluster it is may be told, too. */
static enum core_error
update(struct raft *raft, const struct peer_member *member, const uint8_t *cluster)
{
	struct peer_member known = *peer_configuration_find(core_members(raft->core), member->id);
	uint64_t index;
	enum core_error error = core_member_update(raft->core, member, cluster, &index);

	if (error == CORE_OK && strcmp(known.address, member->address) != 0)
		tell_replaced(raft, &known);
	return (error);
}

/* The next change of members that he needs; CORE_OK when it is in the log. */
static enum core_error
change(struct raft *raft, const struct newcomer *newcomer, const struct peer_member *rival,
    const struct peer_member *known)
{
	const struct peer_member *member = &newcomer->member;
	uint64_t index;

	if (rival != NULL)
		return (replace(raft, rival));
	if (known == NULL)
		return (core_member_add(raft->core, member, &index));
	if ((known->suffrage == PEER_LEARNER) != (member->suffrage == PEER_LEARNER))
		return (member->suffrage == PEER_VOTER
			    ? core_member_promote(raft->core, known->id, &index)
			    : replace(raft, known));
	return (update(raft, member, NULL));
}

/*
 * Whether the newcomer is in truth another than the living member he says to be: by his key, or
 * since that one was heard from another address.
 */
static bool
is_copy(struct raft *raft, const struct peer_member *known, const struct peer_member *member)
{
	const struct link *link = link_find(raft, member->id);

	return (is_alive(raft, known->id) &&
		(memcmp(known->key, member->key, sizeof(known->key)) != 0 || link == NULL ||
		    strcmp(link->address, member->address) != 0));
}

/* One step for one who waits; his answer, if there is one now. */
static void
admit(struct raft *raft, struct newcomer *newcomer)
{
	const struct peer_configuration *members = core_members(raft->core);
	const struct peer_member *known = peer_configuration_find(members, newcomer->member.id);
	const struct peer_member *rival = find_rival(raft, &newcomer->member);
	char text[2 * PEER_NAME_MAX + 128];
	enum core_error error;

	if (known != NULL && rival == NULL && is_same(known, &newcomer->member)) {
		if (members->index <= raft->commit)
			answer(raft, newcomer, JOINED_GOOD, "");
		return;
	}
	if (rival == NULL && known != NULL && is_copy(raft, known, &newcomer->member))
		rival = known;
	if (rival != NULL && is_alive(raft, rival->id)) {
		(void)snprintf(text, sizeof(text),
		    "a living member has its identity, node ID or address: ID %s, at %s",
		    rival->name, rival->address);
		answer(raft, newcomer, JOINED_REFUSED, text);
		return;
	}
	/* A stranger is called back first: link.c does it. */
	if (known == NULL && !is_alive(raft, newcomer->member.id)) {
		(void)link_know(
		    raft, newcomer->member.id, newcomer->member.key, newcomer->member.address);
		return;
	}
	error = change(raft, newcomer, rival, known);
	newcomer->changed = newcomer->changed || error == CORE_OK;
	if (error == CORE_NOT_LEADER)
		answer(raft, newcomer, JOINED_ELSEWHERE, leader_address(raft));
	else if (error == CORE_FULL || error == CORE_LAST_VOTER || error == CORE_DUPLICATE)
		answer(raft, newcomer, JOINED_REFUSED, core_error_text(error));
}

/* Why he can't be taken at all; NULL if he may. */
static const char *
find_objection(struct raft *raft, const struct msg_newcomer *ask)
{
	if (!serve_allows(raft, &ask->ticket, ask->voter ? PERM_JOIN : PERM_JOIN_READ_ONLY))
		return ("unauthorized");
	if (!raft->settings.auth && !raft->join.open_said)
		log_as("store", "there is no -auth: whoever reaches %s can join this cluster",
		    raft->settings.raft_adv_addr);
	raft->join.open_said = true;
	if (ask->name.len == 0 || ask->name.len >= PEER_NAME_MAX)
		return ("its node ID is not valid");
	return (NULL);
}

void
join_on_newcomer(void *state, struct chan *chan, const union msg *msg, int fd)
{
	const struct msg_newcomer *ask = &msg->newcomer;
	struct raft *raft = state;
	struct greeting *greeting = greet_find(raft, ask->link);
	struct newcomer *newcomer = NULL;
	struct peer_member *member;
	struct core_status status;
	const char *objection;
	size_t i;

	if (ask->link == 0 || greeting == NULL || greeting->purpose != HELLO_JOIN || greeting->ours)
		return;
	if (ask->pact.len > 0) {
		bootstrap_on_ask(raft, ask);
		return;
	}
	counter_add(raft->counters, COUNTER_JOIN_REQUESTS, 1);
	for (i = 0; newcomer == NULL && i < NEWCOMERS_MAX; i++)
		if (raft->newcomers[i].link == 0)
			newcomer = &raft->newcomers[i];
	if (newcomer == NULL)
		return; /* his patience ends, and he comes again */
	memset(newcomer, 0, sizeof(*newcomer));
	newcomer->link = ask->link;
	newcomer->deadline = raft_now_ns() + ADMIT_NS;
	member = &newcomer->member;
	member->id = greeting->theirs.from;
	member->suffrage = ask->voter ? PEER_VOTER : PEER_LEARNER;
	memcpy(member->key, greeting->theirs.key, sizeof(member->key));
	memcpy(member->address, greeting->theirs.address, sizeof(member->address));
	(void)snprintf(member->name, sizeof(member->name), "%s", raft_text(&ask->name));
	core_status(raft->core, &status);
	if (status.role != CORE_LEADER)
		answer(raft, newcomer, JOINED_ELSEWHERE, leader_address(raft));
	else if ((objection = find_objection(raft, ask)) != NULL)
		answer(raft, newcomer, JOINED_REFUSED, objection);
}

static void
admit_all(struct raft *raft, uint64_t now)
{
	struct newcomer *newcomer;
	const struct link *link;
	char text[PEER_NAME_MAX + 256];
	size_t i;

	for (i = 0; i < NEWCOMERS_MAX; i++) {
		newcomer = &raft->newcomers[i];
		if (newcomer->link == 0)
			continue;
		if (now < newcomer->deadline) {
			admit(raft, newcomer);
			continue;
		}
		link = link_find(raft, newcomer->member.id);
		(void)snprintf(text, sizeof(text), "it can not be reached at %s: %s",
		    newcomer->member.address, link != NULL ? link->error : "too many nodes");
		answer(raft, newcomer, JOINED_REFUSED,
		    is_alive(raft, newcomer->member.id) ? "no quorum agrees" : text);
	}
}

/* What the list should say of a member: of this node by its flags, of others by their hellos. */
static bool
find_correction(struct raft *raft, struct peer_member *member)
{
	struct peer_member before = *member;
	const struct link *link = link_find(raft, member->id);

	if (member->id == identity_id(&raft->identity)) {
		(void)snprintf(member->name, sizeof(member->name), "%s", raft->settings.node_id);
		(void)snprintf(
		    member->address, sizeof(member->address), "%s", raft->settings.raft_adv_addr);
		memcpy(member->key, raft->nodekey.public, sizeof(member->key));
	} else if (link != NULL && link->api[0] != '\0') {
		(void)snprintf(member->address, sizeof(member->address), "%s", link->address);
	}
	return (!is_same(&before, member));
}

/* The leader brings the list up to date, one change at a time. */
static void
correct(struct raft *raft)
{
	static const uint8_t none[PEER_CLUSTER_SIZE];
	const struct peer_configuration *members = core_members(raft->core);
	bool nameless = memcmp(members->cluster, none, sizeof(none)) == 0;
	struct peer_member member;
	struct core_status status;
	uint32_t i;

	core_status(raft->core, &status);
	if (status.role == CORE_LEADER && raft->commit < status.term_start)
		return; /* not yet */
	raft->incorrect = false;
	if (status.role != CORE_LEADER)
		return;
	for (i = 0; i < members->count; i++) {
		member = members->members[i];
		if ((!find_correction(raft, &member) && !nameless) ||
		    find_rival(raft, &member) != NULL)
			continue;
		/* The next one after this, or this one when it may be. */
		(void)update(raft, &member, raft_cluster(raft));
		return;
	}
}

uint64_t
join_turn(struct raft *raft)
{
	uint64_t now = raft_now_ns(), due = UINT64_MAX, bootstrap;
	struct join *join = &raft->join;
	size_t i;

	/* The members' list has come with the log; or comes behind the database. */
	if (join->joined && is_member(raft))
		join->active = false;
	if (join->joined && raft->taking.from != 0)
		join->next = now + (uint64_t)raft->settings.join_interval;
	bootstrap = bootstrap_turn(raft);
	if (join->active && join->link == 0 && now >= join->next)
		go_on(raft);
	if (join->active && join->link == 0)
		due = join->next > now ? join->next : now;
	if (raft->incorrect)
		correct(raft);
	admit_all(raft, now);
	for (i = 0; i < NEWCOMERS_MAX; i++)
		if (raft->newcomers[i].link != 0 && now + AGAIN_NS < due)
			due = now + AGAIN_NS;
	return (bootstrap < due ? bootstrap : due);
}
