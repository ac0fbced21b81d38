/*
 * A large file is flushed as it grows, and a flush that fails is its end: the kernel tells of a lost
 * write once only, so the flush of the whole file would succeed.
 */
#include <sys/mman.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <errno.h>
#include <unistd.h>

#include "common/limits.h"
#include "common/writeout.h"

static const uint8_t piece[128 * KIB];
static off_t flushed;
static int flush_error;

/* In place of the C library's. */
int
fdatasync(int fd)
{
	flushed = lseek(fd, 0, SEEK_END);
	errno = flush_error;
	return (flush_error != 0 ? -1 : 0);
}

static void
test_little_is_unflushed(void **state)
{
	struct writeout out = { .file = memfd_create("writeout", 0) };

	while (out.size < 9 * MIB) {
		assert_int_equal(writeout_add(&out, piece, sizeof(piece)), 0);
		assert_int_equal(flushed, out.size - out.size % (3 * MIB));
	}
	(void)close(out.file);
}

static void
test_a_failed_flush_is_told(void **state)
{
	struct writeout out = { .file = memfd_create("writeout", 0) };

	flush_error = EIO;
	while (out.size < 3 * MIB - sizeof(piece))
		assert_int_equal(writeout_add(&out, piece, sizeof(piece)), 0);
	assert_int_equal(writeout_add(&out, piece, sizeof(piece)), -1);
	assert_int_equal(errno, EIO);
	(void)close(out.file);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_little_is_unflushed),
		cmocka_unit_test(test_a_failed_flush_is_told),
	};

	return (cmocka_run_group_tests(tests, NULL, NULL));
}
