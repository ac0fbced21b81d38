/*
 * See incoming.h.
 */
#include "proc/sql/write/incoming.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/log.h"
#include "proc/sql/damage.h"
#include "proc/sql/load/checker.h"
#include "proc/sql/store/store.h"
#include "proc/sql/write/apply.h"
#include "proc/sql/write/writer.h"

#define ALL "0x7fffffffffff" /* as much of it as SQLite maps: a third of the time */

/* As SQLite would make it: the umask lets readers in.  The directory may be "/". */
static int
make_file(const char *directory, struct file_dir *dir)
{
	char path[4200];
	int file;

	if (dir->ops->unlink(dir, STORE_INCOMING_SUMS) == -1 && errno != ENOENT)
		return (-1);
	(void)snprintf(
	    path, sizeof(path), "%s/" STORE_INCOMING, strcmp(directory, "/") == 0 ? "" : directory);
	if (unlink(path) == -1 && errno != ENOENT)
		return (-1);
	if ((file = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0644)) != -1)
		close(file);
	return (file);
}

/* ---- on a connection of its own ---- */

static void
tell(struct sql *sql, uint64_t take, enum ipc_came how, const struct checker_verdict *verdict)
{
	struct chan *raft = proc_sibling(&sql->proc, ROLE_RAFT, 0);
	struct msg_snapshot_came came = { .take = take,
		.how = (uint8_t)how,
		.parts = verdict->parts,
		.at = { verdict->at, verdict->at_len } };

	/* What the file is may have broken who looked at it. */
	if (verdict->at_len > sizeof(verdict->at))
		came.at.len = 0;
	if (raft != NULL)
		msg_snapshot_came_send(raft, &came, -1);
}

static void
on_verdict(void *arg, const struct checker_verdict *verdict)
{
	struct sql *sql = arg;

	sql->incoming_good = verdict->result == CHECKER_GOOD;
	if (verdict->result == CHECKER_LEFT) {
		tell(sql, sql->incoming_take, CAME_IN_PART, verdict);
		return;
	}
	if (!sql->incoming_good)
		log_warnx("the database that the leader has sent: %s", verdict->text);
	tell(sql, sql->incoming_take, sql->incoming_good ? CAME_WHOLE : CAME_TO_NOTHING, verdict);
}

/* Has the checker take it in.  -1 with errno. */
static int
take_in(struct sql *sql, const struct msg_snapshot_take *take, int stream)
{
	struct checker_ask ask = { .index = take->index, .part = take->part };
	struct file_dir *dir = sql->dir;
	int file, sums, result = -1;

	memcpy(ask.key, take->key.data, sizeof(ask.key));
	if (take->part == 0 && make_file(sql->proc.place.directory, dir) == -1)
		return (-1);
	file = dir->ops->open(dir, STORE_INCOMING, O_RDWR);
	sums = dir->ops->open(dir, STORE_INCOMING_SUMS, O_RDWR | O_CREAT | O_TRUNC);
	if (file != -1 && sums != -1)
		result = load_take(&sql->load, &ask, (const int[]){ stream, file, sums });
	if (file != -1)
		dir->ops->close(dir, file);
	if (sums != -1)
		dir->ops->close(dir, sums);
	return (result);
}

void
incoming_on_take(void *state, struct chan *chan, const union msg *msg, int fd)
{
	const struct msg_snapshot_take *take = &msg->snapshot_take;
	const struct checker_verdict nothing = { .parts = take->part };
	struct sql *sql = state;

	if (take->key.len != SIPHASH_KEY_SIZE)
		fatalx("raft: no key");
	if (sql->load.taking) {
		/* He waits for another node, which leads no more, and will give that up. */
		tell(sql, take->take, CAME_IN_PART, &nothing);
	} else {
		sql->incoming_take = take->take;
		sql->incoming_good = false;
		sql->load.taken = on_verdict;
		sql->load.arg = sql;
		if (take_in(sql, take, fd) == -1) {
			log_warn("db/" STORE_INCOMING);
			tell(sql, take->take, CAME_TO_NOTHING, &nothing);
		}
	}
	(void)close(fd);
}

/* ---- part by part ---- */

static bool
incoming_add(const char *directory, struct file_dir *dir, off_t *size, bool first,
    const struct ipc_bytes *part)
{
	int file, result;

	if (first) {
		*size = 0;
		if (make_file(directory, dir) == -1) {
			log_warn("db/" STORE_INCOMING);
			return (false);
		}
	}
	file = dir->ops->open(dir, STORE_INCOMING, O_RDWR);
	result = file == -1 ? -1 : file_write(dir, file, part->data, part->len, *size);
	if (result == -1)
		log_warn("db/" STORE_INCOMING);
	else if (dir->ops->write_out != NULL)
		dir->ops->write_out(dir, file, *size, (off_t)part->len);
	if (file != -1)
		dir->ops->close(dir, file);
	*size += (off_t)part->len;
	return (result == 0);
}

static int
incoming_check(const char *directory, struct error *error)
{
	char uri[4200], text[200] = "";
	sqlite3 *db = NULL;
	int rc;

	/* As it is: without a WAL, or a lock that others might see.  The directory may be "/". */
	(void)snprintf(uri, sizeof(uri), "file:%s/" STORE_INCOMING "?immutable=1",
	    strcmp(directory, "/") == 0 ? "" : directory);
	rc = sqlite3_open_v2(
	    uri, &db, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, "unix");
	if (rc == SQLITE_OK)
		rc = sqlite3_exec(db, "PRAGMA mmap_size=" ALL, NULL, NULL, NULL);
	if (rc == SQLITE_OK)
		rc = damage_find(db, text, sizeof(text));
	(void)sqlite3_close(db);
	if (rc == SQLITE_OK && text[0] == '\0')
		return (0);
	return (error_set(error, "the database that the leader has sent is damaged: %s",
	    rc != SQLITE_OK ? sqlite3_errstr(rc) : text));
}

void
incoming_on_part(void *state, struct chan *chan, const union msg *msg, int fd)
{
	struct sql *sql = state;
	struct msg_snapshot_taken taken = { incoming_add(sql->proc.place.directory, sql->dir,
	    &sql->incoming, msg->snapshot_part.first, &msg->snapshot_part.part) };

	sql->incoming_good = false;
	msg_snapshot_taken_send(chan, &taken, -1);
}

/* The whole database is here.  Readers hold the old one open: the node starts anew with it. */
void
incoming_on_end(void *state, struct chan *chan, const union msg *msg, int fd)
{
	struct sql *sql = state;
	const struct msg_snapshot_end *end = &msg->snapshot_end;
	struct store_config config = { .path = sql->proc.place.directory,
		.dir = sql->dir,
		.scale = (uint64_t)sql->disk_scale };
	struct store_position at = { end->index, end->term, end->chain, (int64_t)end->rowid,
		(int64_t)end->changes, (int64_t)end->total, end->settings };
	struct msg_snapshot_taken taken = { false };
	struct error error;

	if (!sql->incoming_good && incoming_check(sql->proc.place.directory, &error) == -1) {
		log_warnx("%s", error.text);
		msg_snapshot_taken_send(chan, &taken, -1);
		return;
	}
	apply_free(sql->apply);
	store_close(sql->store);
	if (store_install(&config, &at, &error) == -1)
		fatalx("the leader's database can't be installed: %s", error.text);
	counter_add(sql->counters, COUNTER_RESTORES, 1);
	log_as("sql",
	    "the leader's database is installed as of entry %" PRIu64 ": starting anew with it",
	    end->index);
	exit(LOG_STATUS_INSTALLED);
}
