/* loop.h: the event loop, for timers, signals, file descriptors, child processes, and work on other threads.
 *
 * Timers use the clock of the loop. With a virtual clock, the loop does not wait for timers. If nothing else is running, the clock jumps to the next
 * timer. Callbacks run only inside loop_once, except `gone` of struct loop_guest. Callbacks may start work, and start and stop timers, watches and
 * processes. */
#ifndef IO_LOOP_H
#define IO_LOOP_H

#include "base/clock.h"

#include <stdint.h>
#include <sys/types.h>

struct loop;

struct loop *loop_new(struct clock *clock); /* the caller owns the clock */
void loop_free(struct loop *l); /* stops everything on the loop, but waits for work that has begun. Calls no callbacks except `gone` of struct loop_guest */
struct clock *loop_clock(struct loop *l);
int64_t loop_now(struct loop *l);           /* the clock's monotonic time in milliseconds */
bool loop_is_virtual(const struct loop *l);
/* Returns a number that grows whenever the process was stopped, or has not run for 10 s. */
size_t loop_suspensions(struct loop *l);

/* Waits until at least one callback is due, and runs all callbacks that are due. Returns false if nothing is running (no timer, work, process, watch or
 * loop_hold), because the loop would wait forever. Signal handlers do not count as running. */
bool loop_once(struct loop *l);
/* Makes a waiting loop_once return. Can be called from any callback or thread. */
void loop_wake(struct loop *l);

typedef void loop_fn(void *ud);
/* Calls fn after ms milliseconds (0: in the next iteration of the loop). Returns an ID for loop_timer_stop. An ID is never 0 and is never reused. So it is safe
 * to stop a timer that has already fired. */
uint64_t loop_timer(struct loop *l, int64_t ms, loop_fn *fn, void *ud);
void loop_timer_stop(struct loop *l, uint64_t id);

/* Runs work(ud) on another thread, then done(ud) in the loop. */
void loop_work(struct loop *l, loop_fn *work, loop_fn *done, void *ud);

typedef void loop_signal_fn(void *ud, int signo);
void loop_signal(struct loop *l, int signo, loop_signal_fn *fn, void *ud); /* the handler stays active until loop_free */
/* Handles the signals that ask a program to end: SIGINT, SIGTERM and SIGHUP. If SIGHUP is ignored already, for example because of nohup, SIGHUP stays
 * ignored. */
void loop_signals_end(struct loop *l, loop_signal_fn *fn, void *ud);
/* Whether one of these signals has come. Call this just before loop_free: from now on, SIGINT and SIGTERM end the process. */
bool loop_was_told_to_end(struct loop *l);

/* Watches a file descriptor until loop_fd_stop. Until then, loop_once waits for events. The argument `events` of loop_fd_watch selects the events to wait for.
 * The callback receives the events that have occurred. */
enum loop_events { LOOP_READ = 1, LOOP_WRITE = 2 };
struct loop_fd;
typedef void loop_fd_fn(void *ud, unsigned events);
struct loop_fd *loop_fd_watch(struct loop *l, int fd, unsigned events, loop_fd_fn *fn, void *ud);
void loop_fd_change(struct loop_fd *f, unsigned events);
void loop_fd_stop(struct loop_fd *f); /* f may be NULL. The descriptor stays open, and the caller may close it immediately */

/* A child process. loop_once waits until the process exits, and then calls fn once. The caller must call waitpid afterwards. */
struct loop_child {
    pid_t pid;
    loop_fn *fn;
    void *ud;
    bool exited; /* only the loop uses this field and the following fields */
    struct loop_child *next, *prev;
};
void loop_child_watch(struct loop *l, struct loop_child *c);
void loop_child_stop(struct loop *l, struct loop_child *c); /* do not call this after fn was called */

/* An object that must not outlive the loop. loop_free calls `gone` for each object that still belongs to the loop. */
struct loop_guest {
    loop_fn *gone;
    void *ud;
    struct loop_guest *next, *prev;
};
void loop_join(struct loop *l, struct loop_guest *g);
void loop_leave(struct loop *l, struct loop_guest *g);

/* Makes loop_once wait even if no timer, work, process or watch is running, until loop_release. Call loop_release once for each loop_hold. */
void loop_hold(struct loop *l);
void loop_release(struct loop *l);

#endif
