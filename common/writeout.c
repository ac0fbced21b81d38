/*
 * See writeout.h.
 */
#include "common/writeout.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "common/file.h"
#include "common/limits.h"

#define PIECE (512 * KIB) /* the disk begins with it while the next one comes */
#define UNFLUSHED (3 * MIB) /* at most; docs/performance.md says what other sizes do */

static int
give(struct writeout *out)
{
	if (out->size - out->done < PIECE)
		return (0);
#ifdef SYNC_FILE_RANGE_WRITE
	(void)sync_file_range(out->file, (off_t)out->done, PIECE, SYNC_FILE_RANGE_WRITE);
#endif
	out->done += PIECE;
	return (out->done % UNFLUSHED < PIECE ? fdatasync(out->file) : 0);
}

bool
writeout_has_room(const struct writeout *out, uint64_t len)
{
	int64_t space = file_free_space(out->file);

	return (space == -1 || (uint64_t)space >= out->spare + len);
}

int
writeout_add(struct writeout *out, const void *data, size_t len)
{
	const uint8_t *at = data;
	ssize_t n;

	errno = ENOSPC;
	if (!writeout_has_room(out, len))
		return (-1);
	for (; len > 0; at += n, len -= (size_t)n, out->size += (size_t)n)
		if ((n = pwrite(out->file, at, len, (off_t)out->size)) <= 0)
			return (-1);
	return (give(out));
}
