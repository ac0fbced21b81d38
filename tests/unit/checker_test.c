/*
 * What another node sends for a database and is none, or a part that the file can't have: the checker says so, and
 * lives.  Files of clients are tests/fuzz/upload_fuzz.c.
 */
#include <sys/mman.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <sqlite3.h>
#include <string.h>
#include <unistd.h>

#include "proc/sql/load/checker.h"
#include "proto/seal.h"

#define INDEX 7

/* One last part of these bytes, from `part` on. */
static enum checker_result
take(const void *bytes, uint32_t len, uint64_t part)
{
	struct checker_ask ask = { .index = INDEX, .part = part };
	struct checker_verdict verdict = { .result = CHECKER_GOOD };
	struct seal seal = { .number = 0 };
	struct peer_entry entries[2] = {
		{ .term = 1, .type = PEER_ENTRY_NOOP, .data = bytes, .len = len },
		{ .term = 1, .type = PEER_ENTRY_NOOP }
	};
	struct peer_message message = { .type = PEER_PART,
		.from = 1,
		.to = 1,
		.index = INDEX,
		.round = part,
		.flags = PEER_LAST,
		.entries = entries,
		.count = 2 };
	struct buf out = BUF_INIT;
	int fds[CHECKER_FDS], i;

	for (i = 0; i < CHECKER_FDS; i++)
		assert_int_not_equal(fds[i] = memfd_create("checker", 0), -1);
	seal_add(&seal, &out, &message);
	assert_int_equal(write(fds[0], buf_bytes(&out), buf_size(&out)), buf_size(&out));
	assert_int_equal(lseek(fds[0], 0, SEEK_SET), 0);
	checker_take(&ask, fds, &verdict);
	for (i = 0; i < CHECKER_FDS; i++)
		(void)close(fds[i]);
	buf_fini(&out);
	return (verdict.result);
}

static void
test_no_database(void **state)
{
	static const uint8_t head[4096 + 512] = "SQLite format 3\0\x10\0\2\2";

	assert_int_equal(take(NULL, 0, 0), CHECKER_BAD);
	assert_int_equal(take("x", 1, 0), CHECKER_BAD);
	assert_int_equal(take("SELECT 1", 8, 0), CHECKER_BAD);
	assert_int_equal(take(head, 20, 0), CHECKER_BAD);
	assert_int_equal(take(head, sizeof(head), 0), CHECKER_BAD);
}

/* Files in memory, as here and in fuzzing, are on a file system that tells no size. */
static void
test_a_database(void **state)
{
	sqlite3_int64 size;
	uint8_t *bytes;
	sqlite3 *db;

	assert_int_equal(sqlite3_open(":memory:", &db), SQLITE_OK);
	assert_int_equal(
	    sqlite3_exec(db, "CREATE TABLE t AS SELECT 1", NULL, NULL, NULL), SQLITE_OK);
	bytes = sqlite3_serialize(db, "main", &size, 0);
	bytes[18] = bytes[19] = 2; /* with a WAL */
	assert_int_equal(take(bytes, (uint32_t)size, 0), CHECKER_GOOD);
	bytes[size / 2] = 99; /* the kind of the table's page */
	assert_int_equal(take(bytes, (uint32_t)size, 0), CHECKER_BAD);
	sqlite3_free(bytes);
	(void)sqlite3_close(db);
}

static void
test_no_earlier_parts(void **state)
{
	assert_int_equal(take("x", 1, 3), CHECKER_FAILED);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_no_database),
		cmocka_unit_test(test_a_database),
		cmocka_unit_test(test_no_earlier_parts),
	};

	return (cmocka_run_group_tests(tests, NULL, NULL));
}
