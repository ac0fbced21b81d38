/*
 * Wiring: the slice of the configuration each role gets, as named settings and
 * open descriptors, and one socketpair for each pair of roles that have a
 * message for each other (proto/ipc_list.h).
 */
#include <sys/socket.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sqlite3.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cmd/rqlited/extensions.h"
#include "cmd/rqlited/master.h"
#include "common/log.h"
#include "proc/frame/frame.h"

static void
tell(struct worker *worker, const char *name, const char *value)
{
	struct msg_conf conf = { ipc_text(name), ipc_text(value) };

	msg_conf_send(&worker->chan, &conf, -1);
}

static void
tell_number(struct worker *worker, const char *name, int64_t value)
{
	char text[32];

	(void)snprintf(text, sizeof(text), "%" PRId64, value);
	tell(worker, name, text);
}

static void
tell_bool(struct worker *worker, const char *name, bool value)
{
	tell(worker, name, value ? "true" : "false");
}

static int
duplicate(int fd)
{
	int copy = fcntl(fd, F_DUPFD_CLOEXEC, PROC_FD_LOWEST);

	if (copy == -1)
		fatal("dup");
	return (copy);
}

/* A description of its own that can only be read, of a file that may have no name. */
static int
reopen_readonly(int fd)
{
	char path[64];
	int copy;

	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	copy = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (copy == -1)
		fatal("open %s", path);
	return (copy);
}

static void
hand(struct worker *worker, enum ipc_file kind, enum role of, unsigned number, int fd)
{
	struct msg_conf_file file = { (uint8_t)kind, (uint8_t)of, (uint8_t)number };

	msg_conf_file_send(&worker->chan, &file, fd);
}

static void
tell_place(const struct master *master, struct worker *worker)
{
	const char *directory = data_directory(master, worker->role);

	tell(worker, "sandbox", master->flags->sandbox);
	if (directory != NULL)
		tell(worker, "directory", directory);
	tell_number(worker, "master", getpid());
	if (master->root) {
		tell_number(worker, "uid", data_uid(worker->role));
		tell_number(worker, "gid", data_gid(worker->role));
	}
}

/* http has no SQLite to ask. */
static void
tell_sqlite(struct worker *worker)
{
	char list[IPC_TEXT_MAX] = "";
	const char *option;
	size_t len = 0;
	int i;

	for (i = 0; (option = sqlite3_compileoption_get(i)) != NULL &&
		    len + strlen(option) + 2 < sizeof(list);
	     i++)
		len += (size_t)snprintf(
		    list + len, sizeof(list) - len, "%s%s", i > 0 ? " " : "", option);
	tell(worker, "sqlite-version", sqlite3_libversion());
	tell(worker, "sqlite-options", list);
}

/* Another worker's page, to look at. */
static void
hand_counters(struct worker *worker, const struct worker *other)
{
	hand(worker, FILE_COUNTERS, other->role, other->number, reopen_readonly(other->counters));
}

/* Those that it shares with workers of the other role; a reader writes. */
static void
hand_windows(struct master *master, struct worker *worker)
{
	bool reads = worker->role == ROLE_READ;
	size_t i;

	for (i = 0; i < master->nworkers; i++) {
		const struct worker *other = &master->workers[i];

		if (reads && other->role == ROLE_HTTP)
			hand(worker, FILE_WINDOW, ROLE_HTTP, other->number,
			    duplicate(master->windows[worker->number][other->number]));
		else if (!reads && other->role == ROLE_READ)
			hand(worker, FILE_WINDOW, ROLE_READ, other->number,
			    reopen_readonly(master->windows[other->number][worker->number]));
	}
}

/* http shows them, raft goes by them. */
static void
tell_shown(struct worker *worker, const struct flags *flags)
{
	tell_number(worker, "write-queue-batch-size", (int64_t)flags->write_queue_batch_size);
	tell_number(worker, "write-queue-capacity", (int64_t)flags->write_queue_capacity);
	tell_number(worker, "write-queue-timeout", flags->write_queue_timeout);
	tell_number(worker, "raft-reap-node-timeout", flags->raft_reap_node_timeout);
	tell_number(
	    worker, "raft-reap-read-only-node-timeout", flags->raft_reap_read_only_node_timeout);
}

static void
wire_http(struct master *master, struct worker *worker)
{
	const struct flags *flags = master->flags;
	size_t i;

	tell(worker, "http-addr", flags->http_addr);
	tell(worker, "http-adv-addr", flags->http_adv_addr);
	tell(worker, "raft-adv-addr", flags->raft_adv_addr);
	tell(worker, "node-id", flags->node_id);
	tell(worker, "data-dir", flags->data_dir);
	tell(worker, "extensions", master->extensions);
	tell(worker, "http-allow-origin", flags->http_allow_origin);
	tell(worker, "raft-log-level", flags->raft_log_level);
	tell_sqlite(worker);
	tell(worker, "http-cert", flags->http_cert);
	tell(worker, "http-key", flags->http_key);
	tell(worker, "http-ca-cert", flags->http_ca_cert);
	tell_bool(worker, "again", worker->restarts > 0 || master->restarted);
	tell_bool(worker, "node-tls", flags->node_cert[0] != '\0');
	tell_bool(worker, "http-verify-client", flags->http_verify_client);
	tell(worker, "http-verify-common-name", flags->http_verify_common_name);
	tell_bool(worker, "http2", flags->http2);
	tell_bool(worker, "auth", flags->auth[0] != '\0');
	tell_bool(worker, "fk", flags->fk);
	tell_bool(worker, "access-log", flags->access_log);
	tell_number(worker, "http-body-max", (int64_t)flags->http_body_max);
	tell_number(worker, "max-connections", flags->max_connections);
	tell_number(worker, "slow-query-time", flags->slow_query_time);
	tell_number(worker, "raft-snap", (int64_t)flags->raft_snap);
	tell_number(worker, "raft-snap-int", flags->raft_snap_int);
	tell_shown(worker, flags);
	tell_number(worker, "raft-heartbeat-timeout", flags->raft_heartbeat_timeout);
	tell_number(worker, "raft-election-timeout", flags->raft_election_timeout);
	tell_number(worker, "raft-leader-lease-timeout", flags->raft_leader_lease_timeout);
	tell_number(worker, "raft-commit-timeout", flags->raft_commit_timeout);
	listen_again(master->listener);
	hand(worker, FILE_LISTENER, ROLE_HTTP, 0, duplicate(master->listener));
	hand(worker, FILE_BOARD, ROLE_RAFT, 0, reopen_readonly(master->board));
	for (i = 0; i < master->nworkers; i++)
		if (&master->workers[i] != worker)
			hand_counters(worker, &master->workers[i]);
	hand_windows(master, worker);
}

/* Where other nodes send clients who want this one. */
static void
tell_api(const struct master *master, struct worker *worker)
{
	char url[300];

	(void)snprintf(url, sizeof(url), "http%s://%s",
	    master->flags->http_cert[0] != '\0' ? "s" : "", master->flags->http_adv_addr);
	tell(worker, "api", url);
}

static void
wire_node(struct master *master, struct worker *worker)
{
	const struct flags *flags = master->flags;

	tell_bool(worker, "auth", flags->auth[0] != '\0');
	tell(worker, "node-cert", flags->node_cert);
	tell(worker, "node-ca-cert", flags->node_ca_cert);
	tell_bool(worker, "node-no-verify", flags->node_no_verify);
	tell_bool(worker, "node-verify-client", flags->node_verify_client);
	tell(worker, "node-verify-common-name", flags->node_verify_common_name);
	tell(worker, "node-verify-server-name", flags->node_verify_server_name);
	listen_again(master->raft_listener);
	hand(worker, FILE_RAFT_LISTENER, ROLE_NODE, 0, duplicate(master->raft_listener));
}

static void
tell_disco(const struct master *master, struct worker *worker)
{
	tell(worker, "disco-mode", master->flags->disco_mode);
	tell(worker, "disco-name", master->disco.name);
	tell(worker, "disco-service", master->disco.service);
	tell(worker, "disco-hosts", master->disco.hosts);
	tell_number(worker, "disco-port", master->disco.port);
}

static void
wire_raft(struct master *master, struct worker *worker)
{
	const struct flags *flags = master->flags;

	tell(worker, "node-id", flags->node_id);
	tell(worker, "raft-adv-addr", flags->raft_adv_addr);
	tell_api(master, worker);
	tell(worker, "join", flags->join);
	tell_number(worker, "bootstrap-expect", (int64_t)flags->bootstrap_expect);
	tell_number(worker, "bootstrap-expect-timeout", flags->bootstrap_expect_timeout);
	tell_number(worker, "join-attempts", (int64_t)flags->join_attempts);
	tell_number(worker, "join-interval", flags->join_interval);
	tell_bool(worker, "raft-non-voter", flags->raft_non_voter);
	tell_bool(worker, "raft-shutdown-stepdown", flags->raft_shutdown_stepdown);
	tell_bool(worker, "raft-cluster-remove-shutdown", flags->raft_cluster_remove_shutdown);
	tell_bool(worker, "raft-remove-shutdown", flags->raft_remove_shutdown);
	tell_bool(worker, "bootstrap", flags->join[0] == '\0' && flags->disco_mode[0] == '\0');
	tell_bool(worker, "revived", master->linked);
	tell_disco(master, worker);
	tell_bool(worker, "auth", flags->auth[0] != '\0');
	tell_number(worker, "raft-heartbeat-timeout", flags->raft_heartbeat_timeout);
	tell_number(worker, "raft-leader-lease-timeout", flags->raft_leader_lease_timeout);
	tell_number(worker, "raft-snap", (int64_t)flags->raft_snap);
	tell_number(worker, "vm-steps-max", (int64_t)flags->vm_steps_max);
	tell_number(worker, "disk-scale", (int64_t)flags->disk_scale);
	tell_number(worker, "auto-vacuum-int", flags->auto_vacuum_int);
	tell_number(worker, "auto-optimize-int", flags->auto_optimize_int);
	tell(worker, "sqlite-version", sqlite3_libversion());
	tell(worker, "extensions", master->extensions);
	tell_shown(worker, flags);
	tell_bool(worker, "write-queue-tx", flags->write_queue_tx);
	tell(worker, "log-level", flags->raft_log_level);
	if (master->journal)
		tell(worker, "journal", "true");
	hand(worker, FILE_BOARD, ROLE_RAFT, 0, duplicate(master->board));
	hand(worker, FILE_LOCK, ROLE_RAFT, 0, duplicate(master->lock));
}

static void
wire_sql(struct master *master, struct worker *worker)
{
	const struct flags *flags = master->flags;
	bool seldom = flags->raft_snap_int == 0;
	size_t i;

	tell_bool(worker, "fk", flags->fk);
	tell(worker, "extensions", master->extensions);
	tell(worker, "extensions-folder", extensions_folder(master));
	tell_number(worker, "sql-value-max", (int64_t)flags->sql_value_max);
	if (worker->role == ROLE_READ) {
		tell_bool(worker, "auth", flags->auth[0] != '\0');
		tell_number(worker, "db-max-ro-conns", flags->db_max_ro_conns);
		for (i = 0; i < master->nworkers; i++)
			if (master->workers[i].role == ROLE_SQL)
				hand_counters(worker, &master->workers[i]);
		hand_windows(master, worker);
		return;
	}
	tell_number(worker, "raft-snap", (int64_t)flags->raft_snap);
	/* As rqlite: without an interval entries are counted at times, and the WAL is not looked at. */
	tell_number(worker, "raft-snap-wal-size", seldom ? 0 : (int64_t)flags->raft_snap_wal_size);
	tell_number(worker, "raft-snap-int", seldom ? FLAGS_S(120) : flags->raft_snap_int);
	tell_number(worker, "disk-scale", (int64_t)flags->disk_scale);
	hand(worker, FILE_LOCK, ROLE_SQL, 0, duplicate(master->lock));
}

/*
 * The files a role is to read: those in force, or those of a reload under way.  A
 * missing one is the role's to complain of.
 */
void
wire_files(struct master *master, struct worker *worker, bool next)
{
	size_t i;

	for (i = 0; i < WATCHED_MAX; i++) {
		const struct watched *watched = &master->watched[i];
		int file = next ? watched->next : watched->held;

		if (file != -1 && watched->to == worker->role)
			hand(worker, watched->kind, worker->role, worker->number,
			    reopen_readonly(file));
	}
}

/* One socketpair with each living peer it has a message for. */
static void
wire_siblings(struct master *master, struct worker *worker)
{
	size_t i;

	for (i = 0; i < master->nworkers; i++) {
		struct worker *other = &master->workers[i];
		struct msg_sibling here = { (uint8_t)other->role, (uint8_t)other->number,
			other->incarnation };
		struct msg_sibling there = { (uint8_t)worker->role, (uint8_t)worker->number,
			worker->incarnation };
		int pair[2];

		if (other == worker || other->state == WORKER_DEAD ||
		    !ipc_has_edge(worker->role, other->role))
			continue;
		if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) == -1)
			fatal("socketpair");
		msg_sibling_send(&worker->chan, &here, pair[0]);
		msg_sibling_send(&other->chan, &there, pair[1]);
		/* It must be there before the new worker can do anything: proc_hear(). */
		(void)chan_flush(&other->chan);
	}
}

/* Each verifier of tickets gets its own key, auth both; http none of them. */
static void
wire_keys(struct master *master, struct worker *worker)
{
	if (worker->role == ROLE_AUTH || worker->role == ROLE_RAFT)
		hand(
		    worker, FILE_TICKET_KEY, ROLE_RAFT, 0, reopen_readonly(master->ticket_keys[0]));
	if (worker->role == ROLE_AUTH || worker->role == ROLE_READ)
		hand(
		    worker, FILE_TICKET_KEY, ROLE_READ, 0, reopen_readonly(master->ticket_keys[1]));
	if (worker->role == ROLE_HTTP && master->flags->http_cert[0] != '\0')
		hand(worker, FILE_SESSION_KEY, ROLE_HTTP, 0, reopen_readonly(master->session_key));
}

void
wire_worker(struct master *master, struct worker *worker)
{
	struct msg_gathered gathered = { master->generation };

	tell_place(master, worker);
	switch (worker->role) {
	case ROLE_HTTP:
		wire_http(master, worker);
		break;
	case ROLE_RAFT:
		wire_raft(master, worker);
		break;
	case ROLE_SQL:
	case ROLE_READ:
		wire_sql(master, worker);
		break;
	case ROLE_AUTH:
		tell(worker, "auth", master->flags->auth);
		tell(worker, "join-as", master->flags->join_as);
		break;
	case ROLE_KEY:
		tell(worker, "http-key", master->flags->http_key);
		tell(worker, "node-key", master->flags->node_key);
		break;
	case ROLE_NODE:
		wire_node(master, worker);
		break;
	case ROLE_NAMES:
		break;
	case ROLE_MASTER:
	case ROLE__COUNT:
		fatalx("no such worker");
	}
	hand(worker, FILE_COUNTERS, worker->role, worker->number, duplicate(worker->counters));
	wire_keys(master, worker);
	wire_files(master, worker, false);
	wire_siblings(master, worker);
	msg_gathered_send(&worker->chan, &gathered, -1);
}
