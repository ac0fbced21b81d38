/*
 * The checker: a process that sql forks before it has anything to lose.  It takes in a
 * database that a client sends, or another node, and judges it.  Who made that file may have
 * made it to break SQLite, so the checker has no right but to what it is handed: the
 * stream it comes on, the file it goes to, and one for the sums of its pages.
 *
 * On the stream comes the database, and then its size in 8 bytes: so what broke off is not
 * taken for whole.  The file is flushed when it is called good, and is in WAL mode.
 *
 * What does not begin as a SQLite file is a script of SQL.  It must be UTF-8.
 *
 * Another node's comes in parts (parts.h).
 */
#ifndef PROC_SQL_LOAD_CHECKER_H
#define PROC_SQL_LOAD_CHECKER_H

#include <stdint.h>

#include "common/sandbox.h"
#include "common/siphash.h"
#include "proto/ipc_fields_node.h"

enum checker_result {
	CHECKER_GOOD,
	CHECKER_BAD, /* the file is, the text says why */
	CHECKER_FAILED, /* the machine did: no space, say */
	CHECKER_LEFT, /* the client did, or the connection with the other node is lost */
};

/* With it come the descriptors: stream, file, sums. */
struct checker_ask {
	uint64_t spare; /* bytes to leave free on the disk */
	/* Of another node: */
	uint64_t index; /* as of this log entry; 0: it is a client's */
	uint64_t part; /* that comes first: the file has those before */
	uint8_t key[SIPHASH_KEY_SIZE]; /* of the frames */
};

struct checker_verdict {
	uint32_t result; /* enum checker_result */
	uint32_t pages;
	uint32_t script; /* it is none, but SQL */
	uint64_t sum; /* over the CRCs of its pages: store/pagesums.h */
	uint64_t parts; /* of another node's that the file has */
	uint8_t at[SNAPSHOT_AT_MAX]; /* that came with the last one */
	uint32_t at_len;
	char text[240];
};

#define CHECKER_FDS 3

/* What it does with one; the verdict is CHECKER_GOOD before. */
void checker_take(const struct checker_ask *, const int fds[CHECKER_FDS], struct checker_verdict *);

/* Forks it: its socket.  `page`: the counters that are mapped here, and not there. */
int checker_start(const struct sandbox_place *, void *page);
/* Hands it one database to take in; the descriptors stay the caller's.  -1: it is dead. */
int checker_send(int fd, const struct checker_ask *, const int fds[CHECKER_FDS]);

#endif
