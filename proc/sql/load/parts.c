/*
 * See parts.h.
 */
#include "proc/sql/load/parts.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "common/limits.h"
#include "proto/ipc_fields_node.h"

#define PATIENCE_MS 10000 /* with a silent connection: the next one goes on where it ended */
/* As many frames as are proven together, and so little of the next that moving it costs nothing. */
#define HELD_MAX (SIPHASH_LANES * (SNAPSHOT_PART + KIB))

/* Waits for more of a frame.  One that is longer than all there is room for is no part. */
static bool
read_more(struct parts *parts)
{
	struct pollfd pfd = { parts->stream, POLLIN, 0 };
	size_t size = HELD_MAX - buf_size(&parts->in);
	uint8_t *room;
	ssize_t n;

	buf_compact(&parts->in);
	room = buf_reserve(&parts->in, size);
	while ((n = read(parts->stream, room, size)) == -1)
		if ((errno != EAGAIN && errno != EINTR) || poll(&pfd, 1, PATIENCE_MS) == 0)
			return (false);
	buf_advance(&parts->in, (size_t)n);
	return (n > 0);
}

/* Whether it is what was asked for. */
static bool
is_next(const struct parts *parts, const struct peer_message *message)
{
	bool last = (message->flags & PEER_LAST) != 0;

	return (message->type == PEER_PART && message->index == parts->index &&
		message->round == parts->next &&
		(last ? message->count == 2 && message->entries[0].len <= SNAPSHOT_PART &&
			    message->entries[1].len <= SNAPSHOT_AT_MAX
		      : message->count == 1 && message->entries[0].len == SNAPSHOT_PART));
}

bool
parts_next(struct parts *parts, struct peer_message *message)
{
	static struct peer_entry entries[PEER_ENTRIES_MAX];
	size_t size;

	buf_take(&parts->in, parts->taken);
	parts->taken = 0;
	while ((size = seal_frame_size(&parts->seal, &parts->in)) == 0)
		if (!read_more(parts))
			return (false);
	if (size == SIZE_MAX || !seal_open(&parts->seal, &parts->in, size, message, entries) ||
	    !is_next(parts, message))
		return (false);
	parts->taken = size;
	parts->next++;
	return (true);
}

void
parts_end(const struct parts *parts)
{
	/* If it does not come there, the other node asks again. */
	(void)!write(parts->stream, "", 1);
}
