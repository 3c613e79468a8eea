#include "io/loop.h"

#include "base/arena.h"
#include "io/timers.h"

#include <assert.h>
#include <fcntl.h>
#include <signal.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#include <uv.h>

enum { longest_wait_ms = 2000, longest_gap_ms = 10000 }; /* a loop that waits must not look suspended */

struct work {
    uv_work_t req;
    struct loop *loop;
    loop_fn *work, *done;
    void *ud;
    struct work *next, *prev;
};

struct sig {
    uv_signal_t handle;
    loop_signal_fn *fn;
    void *ud;
    struct sig *next;
};

struct loop {
    uv_loop_t uv;
    uv_async_t wake;
    uv_timer_t alarm;      /* fires when the earliest timer is due. Unused with a virtual clock */
    struct clock *clock;
    bool is_virtual;
    struct timers timers;
    size_t holds;          /* number of loop_hold calls without loop_release */
    size_t works;
    struct work *pending;
    struct sig *signals;
    bool was_told_to_end;
    struct loop_guest *guests;
    struct loop_child *children;
    bool hears_children;   /* the handler for SIGCHLD is installed */
    bool has_worked;       /* the worker threads exist */
    bool closing;
    int64_t awake_mono, awake_wall; /* the last call of loop_suspensions */
    size_t gaps;
    size_t ran;            /* number of callbacks and wake-ups (loop_wake) since the start of loop_once */
};

/* ---- creating and freeing the loop ---- */

static void look_at_children(struct loop *l);

static void on_wake(uv_async_t *h) {
    struct loop *l = h->data;
    l->ran++;
    look_at_children(l);
}

/* libuv before 1.45 runs its timers before it waits (uv_run in src/unix/core.c). If the alarm fires before the wait, libuv could wait forever. uv_stop prevents
 * the wait. */
static void on_alarm(uv_timer_t *h) {
    uv_stop(h->loop);
}

static void *alloc_many(size_t n, size_t size) {
    size_t bytes;
    if (ckd_mul(&bytes, n, size))
        mem_none();
    return mem_alloc(bytes);
}

/* libuv gets its memory from mem_alloc, which ends the process with a message if memory runs out. So libuv never reports this error. */
__attribute__((constructor)) static void end_without_memory(void) {
    uv_replace_allocator(mem_alloc, mem_realloc, alloc_many, free);
}

[[noreturn]] static void no_means(void) {
    mem_die("quorate cannot open more files or start more threads: check the limits with ulimit -n and ulimit -u\n"
            "      = the journal shows what each run has done. To continue a run: quorate runs, then quorate resume RUN");
}

static void on_abort(int signo) {
    (void)signo;
    no_means();
}

/* libuv aborts without a message if it cannot create its first pipe or its threads (src/unix/signal.c and src/threadpool.c in libuv 1.44). Between
 * guard_begin and guard_end, no_means prints a message first. */
static void guard_begin(struct sigaction *ret_was) {
    sigaction(SIGABRT, &(struct sigaction){.sa_handler = on_abort}, ret_was);
}

static void guard_end(const struct sigaction *was) {
    sigaction(SIGABRT, was, NULL);
}

static volatile sig_atomic_t continuations;

static void on_continue(int signo) {
    (void)signo;
    continuations++;
}

/* A frozen or sleeping machine sends no SIGCONT, and its monotonic clock can stop (clock_gettime(2)). */
size_t loop_suspensions(struct loop *l) {
    if (l->is_virtual)
        return 0;
    const int64_t mono = loop_now(l), wall = l->clock->wall_ms(l->clock);
    l->gaps += l->awake_wall && (mono - l->awake_mono > longest_gap_ms || wall - l->awake_wall > longest_gap_ms);
    l->awake_mono = mono;
    l->awake_wall = wall;
    return l->gaps + (size_t)continuations;
}

struct loop *loop_new(struct clock *clock) {
    struct sigaction was;
    struct loop *l = mem_alloc(sizeof *l);
    l->clock = clock;
    l->is_virtual = clock != clock_system();
    signal(SIGPIPE, SIG_IGN); /* otherwise, SIGPIPE would end the process if the peer has closed the connection (write(2)) */
    sigaction(SIGCONT, &(struct sigaction){.sa_handler = on_continue, .sa_flags = SA_RESTART}, NULL);
    guard_begin(&was);
    if (uv_loop_init(&l->uv) || uv_async_init(&l->uv, &l->wake, on_wake))
        no_means();
    guard_end(&was);
    l->uv.data = l;
    l->wake.data = l;
    uv_unref((uv_handle_t *)&l->wake);
    uv_timer_init(&l->uv, &l->alarm);
    return l;
}

static void on_poll_closed(uv_handle_t *h);

static void close_handle(uv_handle_t *h, void *ud) {
    (void)ud;
    if (!uv_is_closing(h))
        uv_close(h, h->type == UV_POLL ? on_poll_closed : NULL);
}

void loop_free(struct loop *l) {
    l->closing = true;
    while (l->guests) {
        struct loop_guest *g = l->guests;
        loop_leave(l, g);
        g->gone(g->ud);
    }
    for (struct work *w = l->pending; w; w = w->next)
        uv_cancel((uv_req_t *)&w->req);
    uv_walk(&l->uv, close_handle, NULL);
    l->is_virtual = false;
    uv_run(&l->uv, UV_RUN_DEFAULT); /* finishes closing, and waits for work that is already running */
    uv_loop_close(&l->uv);
    while (l->signals) {
        struct sig *s = l->signals;
        l->signals = s->next;
        free(s);
    }
    timers_free(&l->timers);
    free(l);
}

struct clock *loop_clock(struct loop *l) {
    return l->clock;
}

int64_t loop_now(struct loop *l) {
    return l->clock->mono_ms(l->clock);
}

bool loop_is_virtual(const struct loop *l) {
    return l->is_virtual;
}

void loop_wake(struct loop *l) {
    uv_async_send(&l->wake);
}

void loop_hold(struct loop *l) {
    l->holds++;
}

void loop_release(struct loop *l) {
    assert(l->holds);
    l->holds--;
}

void loop_join(struct loop *l, struct loop_guest *g) {
    g->prev = NULL;
    g->next = l->guests;
    if (g->next)
        g->next->prev = g;
    l->guests = g;
}

void loop_leave(struct loop *l, struct loop_guest *g) {
    *(g->prev ? &g->prev->next : &l->guests) = g->next;
    if (g->next)
        g->next->prev = g->prev;
}

/* ---- timers ---- */

uint64_t loop_timer(struct loop *l, int64_t ms, loop_fn *fn, void *ud) {
    return timers_add(&l->timers, loop_now(l) + (ms > 0 ? ms : 0), fn, ud);
}

void loop_timer_stop(struct loop *l, uint64_t id) {
    timers_remove(&l->timers, id);
}

/* After a pause (Ctrl-Z, a blocked terminal, a busy machine), a timeout may have expired although the response arrived in time. So this function reads the
 * responses before the timers run. */
static void hear_first(struct loop *l) {
    enum { late_ms = 50, looks = 100 };
    if (l->is_virtual || !l->timers.n || loop_now(l) - l->timers.heap[0].due < late_ms)
        return;
    size_t ran = l->ran + 1;
    for (int i = 0; i < looks && l->ran != ran; i++) {
        ran = l->ran;
        uv_run(&l->uv, UV_RUN_NOWAIT);
    }
}

/* Runs the timers that are due now. A timer that a callback starts must wait for the next iteration of the loop. */
static void run_due(struct loop *l) {
    hear_first(l);
    const int64_t now = loop_now(l);
    const uint64_t last = l->timers.started;
    for (struct timer t; timers_take(&l->timers, now, last, &t);) {
        l->ran++;
        t.fn(t.ud);
    }
}

/* ---- work and signals ---- */

static void on_work(uv_work_t *req) {
    struct work *w = req->data;
    w->work(w->ud);
}

static void on_work_done(uv_work_t *req, int status) {
    struct work *w = req->data;
    struct loop *l = w->loop;
    *(w->prev ? &w->prev->next : &l->pending) = w->next;
    if (w->next)
        w->next->prev = w->prev;
    l->works--;
    l->ran++;
    if (status != UV_ECANCELED && !l->closing)
        w->done(w->ud);
    free(w);
}

/* Guards only the first call of uv_queue_work, because libuv starts its threads in this call (https://docs.libuv.org/en/v1.x/threadpool.html). */
static void queue(struct loop *l, struct work *w) {
    struct sigaction was;
    if (!l->has_worked)
        guard_begin(&was);
    uv_queue_work(&l->uv, &w->req, on_work, on_work_done);
    if (!l->has_worked)
        guard_end(&was);
    l->has_worked = true;
}

void loop_work(struct loop *l, loop_fn *work, loop_fn *done, void *ud) {
    struct work *w = mem_alloc(sizeof *w);
    *w = (struct work){.loop = l, .work = work, .done = done, .ud = ud, .next = l->pending};
    w->req.data = w;
    if (l->pending)
        l->pending->prev = w;
    l->pending = w;
    l->works++;
    queue(l, w);
}

static void on_signal(uv_signal_t *h, int signo) {
    const struct sig *s = h->data;
    struct loop *l = h->loop->data;
    if (!s->fn) { /* the signal is SIGCHLD. look_at_children increments `ran` only for a watched process that has exited */
        look_at_children(l);
        return;
    }
    l->ran++;
    l->was_told_to_end |= signo == SIGINT || signo == SIGTERM || signo == SIGHUP;
    s->fn(s->ud, signo);
}

void loop_signal(struct loop *l, int signo, loop_signal_fn *fn, void *ud) {
    struct sig *s = mem_alloc(sizeof *s);
    *s = (struct sig){.fn = fn, .ud = ud, .next = l->signals};
    l->signals = s;
    uv_signal_init(&l->uv, &s->handle);
    s->handle.data = s;
    uv_unref((uv_handle_t *)&s->handle);
    uv_signal_start(&s->handle, on_signal, signo);
}

void loop_signals_end(struct loop *l, loop_signal_fn *fn, void *ud) {
    struct sigaction hangup;
    loop_signal(l, SIGINT, fn, ud);
    loop_signal(l, SIGTERM, fn, ud);
    if (sigaction(SIGHUP, NULL, &hangup) || hangup.sa_handler != SIG_IGN)
        loop_signal(l, SIGHUP, fn, ud);
}

static void set_flag(void *ud) {
    *(bool *)ud = true;
}

bool loop_was_told_to_end(struct loop *l) {
    bool is_over = false;
    signal(SIGINT, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
    loop_timer(l, 1, set_flag, &is_over);
    while (!is_over)
        (void)loop_once(l);
    return l->was_told_to_end;
}

/* ---- children ---- */

static bool has_exited(const struct loop_child *c) {
    siginfo_t info = {0};
    return waitid(P_PID, (id_t)c->pid, &info, WEXITED | WNOHANG | WNOWAIT) || info.si_pid;
}

/* Callbacks can start and stop other processes, so first mark all processes that have exited. */
static void look_at_children(struct loop *l) {
    for (struct loop_child *c = l->children; c; c = c->next)
        c->exited = has_exited(c);
    for (struct loop_child *c = l->children; c;) {
        if (!c->exited) {
            c = c->next;
            continue;
        }
        loop_child_stop(l, c);
        l->ran++;
        c->fn(c->ud);
        c = l->children;
    }
}

void loop_child_watch(struct loop *l, struct loop_child *c) {
    if (!l->hears_children)
        loop_signal(l, SIGCHLD, NULL, NULL);
    l->hears_children = true;
    c->exited = false;
    c->prev = NULL;
    c->next = l->children;
    if (c->next)
        c->next->prev = c;
    l->children = c;
    if (has_exited(c)) /* SIGCHLD may have arrived before the process was watched */
        loop_wake(l);
}

void loop_child_stop(struct loop *l, struct loop_child *c) {
    *(c->prev ? &c->prev->next : &l->children) = c->next;
    if (c->next)
        c->next->prev = c->prev;
}

/* ---- file descriptors ---- */

struct loop_fd {
    uv_poll_t handle;
    struct loop *loop;
    unsigned events;
    loop_fd_fn *fn;
    void *ud;
};

static int poll_events(unsigned events) {
    return (events & LOOP_READ ? UV_READABLE | UV_DISCONNECT : 0) | (events & LOOP_WRITE ? UV_WRITABLE : 0);
}

static void on_poll(uv_poll_t *h, int status, int events) {
    struct loop_fd *f = h->data;
    unsigned come = (events & (UV_READABLE | UV_DISCONNECT) ? LOOP_READ : 0) | (events & UV_WRITABLE ? LOOP_WRITE : 0);
    if (status < 0) { /* the caller sees the error when it reads or writes. libuv has stopped the watch (uv__poll_io in src/unix/poll.c), so restart it */
        come = LOOP_READ | LOOP_WRITE;
        loop_fd_change(f, f->events);
    }
    f->loop->ran++;
    f->fn(f->ud, come);
}

struct loop_fd *loop_fd_watch(struct loop *l, int fd, unsigned events, loop_fd_fn *fn, void *ud) {
    struct loop_fd *f = mem_alloc(sizeof *f);
    *f = (struct loop_fd){.loop = l, .fn = fn, .ud = ud};
    const int flags = fd == STDIN_FILENO ? fcntl(fd, F_GETFL) : -1;
    const int rc = uv_poll_init(&l->uv, &f->handle, fd);
    assert(!rc);
    if (flags >= 0) /* libuv has set O_NONBLOCK, which a terminal shares with standard output and with later questions */
        (void)fcntl(fd, F_SETFL, flags);
    f->handle.data = f;
    loop_fd_change(f, events);
    return f;
}

void loop_fd_change(struct loop_fd *f, unsigned events) {
    f->events = events;
    const int rc = uv_poll_start(&f->handle, poll_events(events), on_poll);
    assert(!rc);
}

static void on_poll_closed(uv_handle_t *h) {
    free(h->data);
}

void loop_fd_stop(struct loop_fd *f) {
    if (!f)
        return;
    uv_poll_stop(&f->handle);
    uv_close((uv_handle_t *)&f->handle, on_poll_closed);
}

/* ---- one iteration of the loop ---- */

static struct clock_virtual *virtual_clock(struct loop *l) {
    return (struct clock_virtual *)l->clock;
}

static void jump(struct loop *l) {
    struct clock_virtual *c = virtual_clock(l);
    const int64_t d = l->timers.heap[0].due - c->mono;
    if (d > 0) {
        c->mono += d;
        c->wall += d;
    }
}

bool loop_once(struct loop *l) {
    l->ran = 0;
    (void)loop_suspensions(l);
    uv_run(&l->uv, UV_RUN_NOWAIT);
    run_due(l);
    while (!l->ran) {
        const bool others = l->works || l->holds || l->children || uv_loop_alive(&l->uv);
        if (!others && !l->timers.n)
            return false;
        if (!others && l->is_virtual) {
            jump(l);
            run_due(l);
            continue;
        }
        if (!l->is_virtual) {
            const int64_t due = l->timers.n ? l->timers.heap[0].due - loop_now(l) : longest_wait_ms;
            const int64_t d = due < longest_wait_ms ? due : longest_wait_ms;
            (void)loop_suspensions(l);
            uv_update_time(&l->uv);
            uv_timer_start(&l->alarm, on_alarm, d > 0 ? (uint64_t)d : 0, 0);
        }
        /* libuv does not know about child processes and loop_hold. The active wake handle makes uv_run wait even if libuv has nothing else to do */
        uv_ref((uv_handle_t *)&l->wake);
        uv_run(&l->uv, UV_RUN_ONCE);
        uv_unref((uv_handle_t *)&l->wake);
        uv_timer_stop(&l->alarm);
        run_due(l);
    }
    return true;
}
