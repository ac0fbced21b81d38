/*
 * Becoming a member: this node's way into a cluster, and, on the leader, that of others.
 */
#ifndef PROC_RAFT_JOIN_H
#define PROC_RAFT_JOIN_H

#include <stdbool.h>
#include <stdint.h>

#include "proc/frame/frame.h"
#include "proto/peer.h"

#define NEWCOMERS_MAX 16

struct raft;
struct greeting;

/* This node's way: the list of -join, round after round. */
struct join {
	bool active;
	bool joined; /* that was said */
	bool open_said; /* and that anybody may join here */
	unsigned item; /* of the list */
	unsigned round;
	unsigned hops; /* from one node to the leader that it named */
	uint64_t next; /* when to go on */
	uint32_t link; /* the attempt under way, 0: none */
	char address[PEER_NAME_MAX]; /* of it */
	char listed[PEER_NAME_MAX]; /* by which it was begun */
	bool elsewhere; /* `address` was named by another node */
	/* Who may connect before this node has the members' list. */
	uint64_t sponsor;
	uint8_t sponsor_key[PEER_KEY_SIZE];
	uint8_t sponsor_cluster[PEER_CLUSTER_SIZE];
};

/* One who asked the leader to be taken. */
struct newcomer {
	uint32_t link; /* where he waits for an answer; 0: this place is free */
	struct peer_member member;
	uint64_t deadline;
	bool changed; /* the members, for him */
};

/* The node's log is open: joins, if it is to. */
void join_start(struct raft *);
/* Whether this node is on its way in, and not yet what it asked to be. */
bool join_is_pending(struct raft *);
/* Goes over the list once, for bootstrap.c. */
void join_round(struct raft *);
/* Goes on with what is due; returns when there is more to do. */
uint64_t join_turn(struct raft *);
/* The node that was dialled is who it says: it is asked now. */
void join_proven(struct raft *, struct greeting *);
/* A connection for a join has ended, ours or a newcomer's. */
void join_failed(struct raft *, uint32_t link, const char *reason);

void join_on_newcomer(void *, struct chan *, const union msg *, int);
void join_on_joined(void *, struct chan *, const union msg *, int);

#endif
