/*
 * The checker: see checker.h.  Its input is hostile.
 *
 * SQLite reads the file as a database in memory, which the kernel maps piece by piece: so
 * it opens none, and a database of any size passes through little memory.
 */
#include "proc/sql/load/checker.h"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sqlite3.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/counters.h"
#include "common/crc32c.h"
#include "common/file.h"
#include "common/limits.h"
#include "common/log.h"
#include "common/utf8.h"
#include "common/writeout.h"
#include "proc/sql/connection.h"
#include "proc/sql/damage.h"
#include "proc/sql/extensions.h"
#include "proc/sql/load/load.h"
#include "proc/sql/load/parts.h"
#include "proc/sql/store/pagesums.h"

#define PIECE (128 * KIB) /* a multiple of every page's size; the socket takes the next meanwhile */
#define STEPS_PER_LOOK 100000 /* opcodes between two looks whether the client is still there */
#define HEAD_SIZE 100 /* of a database's file, all its fields are there */
#define MODE_AT 18 /* two bytes of it: 1 for a journal, 2 for a WAL */
#define SCRIPT_PAGE 4096
#define SCRIPT_MAX 4000000000U /* its length has 32 bits */

static const struct sandbox check_sandbox = {
	.role = "check",
	.promises = "stdio",
	.sets = SANDBOX_STDIO | SANDBOX_FILES_HELD,
	.open_max = 16,
	.writes_files = true,
};

struct intake {
	int stream, sums;
	struct writeout out; /* what came, the last word too */
	uint32_t page_size; /* 0: no head has come */
	struct pagesums crcs;
	struct checker_verdict *verdict;
};

static int
judge(struct intake *in, enum checker_result result, const char *text)
{
	size_t i;

	in->verdict->result = result;
	(void)snprintf(in->verdict->text, sizeof(in->verdict->text), "%.*s",
	    (int)sizeof(in->verdict->text) - 1, text);
	for (i = 0; in->verdict->text[i] != '\0'; i++)
		if (in->verdict->text[i] == '\n')
			in->verdict->text[i] = ' ';
	return (-1);
}

static int
fail(struct intake *in, int error)
{
	return (judge(in, CHECKER_FAILED,
	    error == ENOSPC || error == EDQUOT || error == EFBIG ? LOAD_FULL : strerror(error)));
}

/* ---- taking it in ---- */

/* Fewer than asked: the stream has ended. */
static size_t
read_piece(int fd, uint8_t *piece)
{
	size_t len = 0;
	ssize_t n = 1;

	while (len < PIECE && n != 0) {
		n = read(fd, piece + len, PIECE - len);
		if (n == -1 && errno != EINTR)
			break;
		len += n > 0 ? (size_t)n : 0;
	}
	return (len);
}

/* The head says how large pages are; in the file the mode is that of a journal until it is judged. */
static int
take_head(struct intake *in, const uint8_t *piece, size_t len)
{
	uint32_t size = (uint32_t)piece[16] << 8 | piece[17];

	if (len < 13 || memcmp(piece, "SQLite format", 13) != 0) {
		in->verdict->script = true;
		in->page_size = SCRIPT_PAGE;
		return (0);
	}
	if (size == 1)
		size = 65536;
	if (len < HEAD_SIZE || memcmp(piece, "SQLite format 3", 16) != 0 || size < 512 ||
	    (size & (size - 1)) != 0 || piece[MODE_AT] < 1 || piece[MODE_AT] > 2 ||
	    piece[MODE_AT + 1] < 1 || piece[MODE_AT + 1] > 2)
		return (judge(in, CHECKER_BAD, "file is not a database"));
	in->page_size = size;
	return (0);
}

static void
set_mode(uint8_t *piece, uint8_t mode)
{
	piece[MODE_AT] = piece[MODE_AT + 1] = mode;
}

static int
write_mode(struct intake *in, uint8_t mode)
{
	const uint8_t bytes[2] = { mode, mode };

	return (pwrite(in->out.file, bytes, sizeof(bytes), MODE_AT) == (ssize_t)sizeof(bytes)
		    ? 0
		    : fail(in, errno));
}

/* What is no whole page is the last word. */
static void
sum_pages(struct intake *in, const uint8_t *piece, size_t len)
{
	uint32_t page = (uint32_t)(in->out.size / in->page_size);
	size_t at;

	for (at = 0; at + in->page_size <= len; at += in->page_size)
		pagesums_set(&in->crcs, ++page, pagesums_crc(crc32c(0, piece + at, in->page_size)));
}

/* The stream's last word, which is no part of the file. */
static int
take_last_word(struct intake *in)
{
	uint64_t size = 0;

	if (in->out.size < sizeof(size) ||
	    pread(in->out.file, &size, sizeof(size), (off_t)(in->out.size - sizeof(size))) !=
		(ssize_t)sizeof(size) ||
	    size != in->out.size - sizeof(size))
		return (judge(in, CHECKER_LEFT, "the client has left"));
	if (size % in->page_size != 0 && !in->verdict->script)
		return (judge(in, CHECKER_BAD, "its last page is not whole"));
	in->out.size = size;
	return (ftruncate(in->out.file, (off_t)size) == -1 ? fail(in, errno) : 0);
}

static int
take_in(struct intake *in, uint8_t *piece)
{
	size_t len = PIECE;

	while (len == PIECE) {
		len = read_piece(in->stream, piece);
		if (in->page_size == 0 && take_head(in, piece, len) == -1)
			return (-1);
		if (!in->verdict->script && in->out.size == 0)
			set_mode(piece, 2);
		if (!in->verdict->script)
			sum_pages(in, piece, len);
		if (!in->verdict->script && in->out.size == 0)
			set_mode(piece, 1);
		if (writeout_add(&in->out, piece, len) == -1)
			return (fail(in, errno));
	}
	return (take_last_word(in));
}

/* The next bytes of another node's, which has whole pages, and no other mode than that of a WAL. */
static int
sum_part(struct intake *in, const uint8_t *bytes, size_t len)
{
	bool first = in->page_size == 0;

	if (first && len < HEAD_SIZE)
		return (judge(in, CHECKER_BAD, "file is not a database"));
	if (first && take_head(in, bytes, len) == -1)
		return (-1);
	if (first && (in->verdict->script || bytes[MODE_AT] != 2 || bytes[MODE_AT + 1] != 2))
		return (judge(in, CHECKER_BAD, "file is not a database"));
	if (len % in->page_size != 0)
		return (judge(in, CHECKER_BAD, "its last page is not whole"));
	sum_pages(in, bytes, len);
	return (0);
}

/* What came on an earlier connection. */
static int
sum_earlier(struct intake *in, size_t len)
{
	uint8_t *bytes;
	int result;

	/* fstat(2) is not allowed here. */
	if (lseek(in->out.file, 0, SEEK_END) < (off_t)len)
		return (judge(in, CHECKER_FAILED, "its first parts are not there"));
	bytes = mmap(NULL, len, PROT_READ, MAP_SHARED, in->out.file, 0);
	if (bytes == MAP_FAILED)
		return (fail(in, errno));
	result = sum_part(in, bytes, len);
	in->out.size = in->out.done = len;
	(void)munmap(bytes, len);
	return (result);
}

static int
take_part(struct intake *in, const struct peer_entry *data)
{
	if (sum_part(in, data->data, data->len) == -1)
		return (-1);
	return (writeout_add(&in->out, data->data, data->len) == -1 ? fail(in, errno) : 0);
}

/* The parts of another node's, who is not there any more when it is judged. */
static int
take_parts(struct intake *in, const struct checker_ask *ask)
{
	struct parts parts = { .stream = in->stream, .index = ask->index, .next = ask->part };
	struct peer_message part = { .flags = 0 };
	int result = 0;

	memcpy(parts.seal.key, ask->key, sizeof(parts.seal.key));
	if (ask->part > 0)
		result = sum_earlier(in, ask->part * SNAPSHOT_PART);
	in->verdict->parts = ask->part;
	while (result == 0 && (part.flags & PEER_LAST) == 0) {
		if (!parts_next(&parts, &part)) {
			result = judge(in, CHECKER_LEFT, "the connection is lost");
			break;
		}
		result = take_part(in, &part.entries[0]);
		in->verdict->parts = parts.next;
	}
	if (result == 0) {
		if (part.entries[1].len > 0)
			memcpy(in->verdict->at, part.entries[1].data, part.entries[1].len);
		in->verdict->at_len = part.entries[1].len;
		parts_end(&parts);
		in->stream = -1;
		result = write_mode(in, 1);
	}
	buf_fini(&parts.in);
	return (result);
}

/* ---- judging it ---- */

static int
has_left(void *arg)
{
	const struct intake *in = arg;
	struct pollfd pfd = { in->stream, 0, 0 };

	return (poll(&pfd, 1, 0) == 1 && (pfd.revents & (POLLHUP | POLLERR)) != 0);
}

/* With the limits that the writer has, or it could not open the database later. */
static int
run_check(struct intake *in, sqlite3 *db, uint8_t *bytes)
{
	char damage[200] = "";
	int rc = sqlite3_deserialize(db, "main", bytes, (sqlite3_int64)in->out.size,
	    (sqlite3_int64)in->out.size, SQLITE_DESERIALIZE_READONLY);

	if (rc == SQLITE_OK)
		rc = connection_confine(db);
	sqlite3_progress_handler(db, STEPS_PER_LOOK, has_left, in);
	if (rc == SQLITE_OK)
		rc = damage_find(db, damage, sizeof(damage));
	if (rc == SQLITE_INTERRUPT)
		return (judge(in, CHECKER_LEFT, "the client has left"));
	if (damage[0] != '\0')
		return (judge(in, CHECKER_BAD, damage));
	if (rc != SQLITE_OK)
		return (judge(in, (rc & 0xff) == SQLITE_NOMEM ? CHECKER_FAILED : CHECKER_BAD,
		    sqlite3_errmsg(db)));
	return (0);
}

/*
 * Its pages are summed up, the last one as short as it is.  The database will grow by about as much,
 * in its WAL first.
 */
static int
check_script(struct intake *in, const uint8_t *bytes)
{
	const char *text = (const char *)bytes;
	size_t len = in->out.size, at, n;
	struct error error;
	uint32_t page = 0;

	if (in->out.size > SCRIPT_MAX)
		return (judge(in, CHECKER_BAD, "the script is longer than 4 GB: send it in parts"));
	if (utf8_open(&text, &len, true, &error) == -1)
		return (judge(in, CHECKER_BAD, error.text));
	if (!writeout_has_room(&in->out, 2 * in->out.size))
		return (fail(in, ENOSPC));
	for (at = 0; at < in->out.size; at += n) {
		n = in->out.size - at < SCRIPT_PAGE ? in->out.size - at : SCRIPT_PAGE;
		pagesums_set(&in->crcs, ++page, pagesums_crc(crc32c(0, bytes + at, n)));
	}
	return (0);
}

static int
check(struct intake *in)
{
	uint8_t *bytes = mmap(NULL, in->out.size, PROT_READ, MAP_SHARED, in->out.file, 0);
	sqlite3 *db = NULL;
	int result = -1;

	if (bytes == MAP_FAILED)
		return (fail(in, errno));
	if (in->verdict->script)
		result = check_script(in, bytes);
	else if (sqlite3_open_v2(":memory:", &db, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK)
		result = run_check(in, db, bytes);
	else
		(void)judge(in, CHECKER_FAILED, sqlite3_errmsg(db));
	(void)sqlite3_close(db);
	(void)munmap(bytes, in->out.size);
	return (result);
}

/* ---- its end ---- */

static int
finish(struct intake *in)
{
	size_t len = in->crcs.count * sizeof(*in->crcs.crcs);

	if (!in->verdict->script && write_mode(in, 2) == -1)
		return (-1);
	if (write(in->sums, in->crcs.crcs, len) != (ssize_t)len || fsync(in->out.file) == -1 ||
	    fsync(in->sums) == -1)
		return (fail(in, errno));
	in->verdict->pages = in->crcs.count;
	in->verdict->sum = in->crcs.sum;
	return (0);
}

void
checker_take(
    const struct checker_ask *ask, const int fds[CHECKER_FDS], struct checker_verdict *verdict)
{
	static uint8_t piece[PIECE];
	struct intake in = { .stream = fds[0],
		.sums = fds[2],
		.out = { .file = fds[1], .spare = ask->spare },
		.verdict = verdict };
	int taken = ask->index != 0 ? take_parts(&in, ask) : take_in(&in, piece);

	if (taken == 0 && check(&in) == 0)
		(void)finish(&in);
	pagesums_clear(&in.crcs);
}

/* ---- the process ---- */

union ancillary {
	struct cmsghdr head;
	uint8_t bytes[CMSG_SPACE(sizeof(int) * CHECKER_FDS)];
};

static bool
receive(int fd, struct checker_ask *ask, int fds[CHECKER_FDS])
{
	struct iovec iov = { ask, sizeof(*ask) };
	union ancillary more;
	struct msghdr msg = { .msg_iov = &iov,
		.msg_iovlen = 1,
		.msg_control = more.bytes,
		.msg_controllen = sizeof(more) };
	struct cmsghdr *head;

	if (recvmsg(fd, &msg, 0) != (ssize_t)sizeof(*ask) || (head = CMSG_FIRSTHDR(&msg)) == NULL ||
	    head->cmsg_type != SCM_RIGHTS || head->cmsg_len != CMSG_LEN(sizeof(int) * CHECKER_FDS))
		return (false);
	memcpy(fds, CMSG_DATA(head), sizeof(int) * CHECKER_FDS);
	return (true);
}

/* Until sql is gone. */
static void
serve(int fd)
{
	int fds[CHECKER_FDS], i;
	struct checker_ask ask;
	struct error error;

	/* The schema of what comes may use them. */
	if (extensions_register(&error) == -1)
		fatalx("%s", error.text);
	while (receive(fd, &ask, fds)) {
		struct checker_verdict verdict = { .result = CHECKER_GOOD };

		checker_take(&ask, fds, &verdict);
		for (i = 0; i < CHECKER_FDS; i++)
			(void)close(fds[i]);
		if (send(fd, &verdict, sizeof(verdict), MSG_NOSIGNAL) != (ssize_t)sizeof(verdict))
			break;
	}
	_exit(0);
}

/* All that sql holds is closed: what is left is the log and the socket. */
static void
live(int fd, struct sandbox_place place, pid_t parent, void *page)
{
	char report[256];

	if (dup2(fd, STDERR_FILENO + 1) == -1 || munmap(page, COUNTERS_PAGE_SIZE) == -1)
		fatal("checker");
	file_close_from(STDERR_FILENO + 2);
	place.master = parent;
	place.directory = NULL;
	(void)prctl(PR_SET_NAME, "rqlited-check");
	sandbox_enter(&check_sandbox, &place, report, sizeof(report));
	serve(STDERR_FILENO + 1);
}

int
checker_start(const struct sandbox_place *place, void *page)
{
	pid_t self = getpid(), pid;
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) == -1)
		fatal("socketpair");
	if ((pid = fork()) == -1)
		fatal("fork");
	if (pid == 0)
		live(pair[1], *place, self, page);
	(void)close(pair[1]);
	return (pair[0]);
}

int
checker_send(int fd, const struct checker_ask *ask, const int fds[CHECKER_FDS])
{
	struct checker_ask copy = *ask;
	struct iovec iov = { &copy, sizeof(copy) };
	union ancillary more = { 0 };
	struct msghdr msg = { .msg_iov = &iov,
		.msg_iovlen = 1,
		.msg_control = more.bytes,
		.msg_controllen = sizeof(more) };

	more.head.cmsg_level = SOL_SOCKET;
	more.head.cmsg_type = SCM_RIGHTS;
	more.head.cmsg_len = CMSG_LEN(sizeof(int) * CHECKER_FDS);
	memcpy(CMSG_DATA(&more.head), fds, sizeof(int) * CHECKER_FDS);
	return (sendmsg(fd, &msg, MSG_NOSIGNAL) == (ssize_t)sizeof(copy) ? 0 : -1);
}
