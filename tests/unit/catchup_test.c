/*
 * A member that is far behind gets what it lacks from the leader's disk.  Clients wait while that is
 * read, so it is little at a time.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/scenario/world.h"

#define WINDOW (2 * PEER_ENTRIES_MAX) /* a follower takes whole messages */

static void
test_little_at_a_time(void **state)
{
	static struct world world;
	uint32_t i;

	world_init(&world, NULL);
	world.config.window = WINDOW;
	world_found(&world, 3);
	world_crash(&world, 3);
	world_expire(&world, 1);
	world_quiesce(&world);
	for (i = 0; i < 20 * PEER_ENTRIES_MAX; i++) {
		assert_int_equal(world_propose(&world, 1, "x"), CORE_OK);
		world_settle(&world, 1);
		world_quiesce(&world);
	}
	world_start(&world, 3);
	for (i = 0; i < 300; i++) {
		uint64_t before = world.nodes[3].last;

		world_pass(&world, 1);
		/* Three messages from the log, and what is in memory. */
		assert_in_range(world.nodes[3].last - before, 0, 3 * PEER_ENTRIES_MAX + WINDOW);
	}
	assert_int_equal(world.nodes[3].last, world.nodes[1].last);
	world_fini(&world);
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_little_at_a_time) };

	return (cmocka_run_group_tests(tests, NULL, NULL));
}
