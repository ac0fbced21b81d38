/*
 * Log lines on standard error: `[module] YYYY/MM/DD HH:MM:SS text`, local time.
 * A line is one write(2), so lines of several processes do not mix.  For systemd's journal,
 * which has the time, a priority stands in its place: `<4>[module] text`.
 *
 * fatal() and log_warn() add strerror(errno), fatalx() and log_warnx() do not.
 * Never log a secret, an SQL parameter or a body.
 */
#ifndef COMMON_LOG_H
#define COMMON_LOG_H

#include <stdbool.h>
#include <stdnoreturn.h>

enum log_level { LOG_ERROR, LOG_WARN, LOG_INFO, LOG_DEBUG };

/* `module` is what stands in brackets; it is borrowed for good. */
void log_init(const char *module, enum log_level);
/*
 * From now on localtime(3) is UTC's, for whom that is part of results; lines keep the
 * zone of before, with its offset of this moment.
 */
void log_keep_zone(void);
/*
 * How long a line waits for somebody to read standard error before it is lost; -1, as
 * long as write(2) does.  Who writes into a pipe that does not block needs none.
 */
void log_set_patience(int ms);
/* Writes for the journal if standard error is its; returns whether it is. */
bool log_find_journal(void);
/* The same where that is known already. */
void log_use_journal(void);
/* Whether somebody reads standard error, or does within ms. */
bool log_is_read(int ms);
/* ERROR, WARN, INFO, DEBUG in any case; also OFF and TRACE, the nearest of them; else INFO. */
void log_set_level(const char *name);

void log_warn(const char *, ...) __attribute__((format(printf, 1, 2)));
void log_warnx(const char *, ...) __attribute__((format(printf, 1, 2)));
void log_info(const char *, ...) __attribute__((format(printf, 1, 2)));
/* A line under another module's name, whatever the level: the lines operators grep for. */
void log_as(const char *module, const char *, ...) __attribute__((format(printf, 2, 3)));
/* The same of what ends the node, or was asked for and is refused. */
void log_error_as(const char *module, const char *, ...) __attribute__((format(printf, 2, 3)));
/*
 * Warns of an open file of secrets that others than its owner and group may read.  Who is
 * confined may not look; then it was said at start.
 */
void log_loose_mode(int fd, const char *path);
/* Logs and exits with status 1: the machine failed, or an invariant of ours. */
noreturn void fatal(const char *, ...) __attribute__((format(printf, 1, 2)));
noreturn void fatalx(const char *, ...) __attribute__((format(printf, 1, 2)));
/*
 * fatal() for a flush that failed, with a status of its own: what the disk holds then
 * nobody can tell, so the master does not start the node again.
 */
#define LOG_STATUS_SYNC 74 /* EX_IOERR of sysexits.h */
noreturn void fatal_sync(const char *, ...) __attribute__((format(printf, 1, 2)));
/* The status of sql when it has installed the leader's database: no failure, the node starts anew. */
#define LOG_STATUS_INSTALLED 75

#endif
