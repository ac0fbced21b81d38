/*
 * Files that clients load, as the checker takes them in: what it calls good is whole, and if it is a
 * database SQLite opens it.  The first byte says whether the size at the stream's end is right.
 */
#include <sys/mman.h>
#include <sys/stat.h>

#include <sqlite3.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "proc/sql/load/checker.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

#define SCRIPT_PAGE 4096
#define MODE_AT 18

static uint64_t
size_of(int file)
{
	struct stat status;

	if (fstat(file, &status) == -1)
		abort();
	return ((uint64_t)status.st_size);
}

static void
open_database(int file)
{
	sqlite3_int64 size = (sqlite3_int64)size_of(file);
	uint8_t *bytes = sqlite3_malloc64((sqlite3_uint64)size);
	sqlite3 *db;

	if (pread(file, bytes, (size_t)size, 0) != size || bytes[MODE_AT] != 2 ||
	    bytes[MODE_AT + 1] != 2)
		abort();
	bytes[MODE_AT] = bytes[MODE_AT + 1] = 1; /* in memory there is no WAL */
	if (sqlite3_open(":memory:", &db) != SQLITE_OK ||
	    sqlite3_deserialize(db, "main", bytes, size, size, SQLITE_DESERIALIZE_FREEONCLOSE) !=
		SQLITE_OK ||
	    sqlite3_exec(db, "SELECT count(*) FROM sqlite_schema", NULL, NULL, NULL) != SQLITE_OK)
		abort();
	(void)sqlite3_close(db);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct checker_verdict verdict = { .result = CHECKER_GOOD };
	struct checker_ask ask = { 0 };
	int fds[CHECKER_FDS], i;
	uint64_t size = len - 1;

	if (len < 1)
		return (0);
	for (i = 0; i < CHECKER_FDS; i++)
		if ((fds[i] = memfd_create("upload", 0)) == -1)
			abort();
	size += data[0] & 1;
	if (write(fds[0], data + 1, len - 1) != (ssize_t)len - 1 ||
	    write(fds[0], &size, sizeof(size)) != (ssize_t)sizeof(size) ||
	    lseek(fds[0], 0, SEEK_SET) == -1)
		abort();
	checker_take(&ask, fds, &verdict);
	if (verdict.result == CHECKER_GOOD) {
		if (size != len - 1 || size_of(fds[1]) != size ||
		    size_of(fds[2]) != verdict.pages * sizeof(uint32_t))
			abort();
		if (verdict.script && verdict.pages != (size + SCRIPT_PAGE - 1) / SCRIPT_PAGE)
			abort();
		if (!verdict.script)
			open_database(fds[1]);
	}
	for (i = 0; i < CHECKER_FDS; i++)
		(void)close(fds[i]);
	return (0);
}
