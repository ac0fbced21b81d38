/*
 * A large file that is written from its beginning to its end, beside others that flush.  Their flushes wait for
 * all that is in the disk's cache, so this one is flushed as it grows.  Others' space stays free.
 */
#ifndef COMMON_WRITEOUT_H
#define COMMON_WRITEOUT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct writeout {
	int file;
	uint64_t spare; /* bytes to leave free on the disk */
	uint64_t size; /* what comes goes behind them, */
	uint64_t done; /* and so many the disk was given */
};

/* Whether its disk would take so much more, as far as is known. */
bool writeout_has_room(const struct writeout *, uint64_t len);
/* 0; -1 with errno, which is ENOSPC where too little would stay free: the file is of no use then. */
int writeout_add(struct writeout *, const void *data, size_t len);

#endif
