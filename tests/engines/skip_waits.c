#define _GNU_SOURCE /* RTLD_NEXT */
/* skip_waits.so: advances the clocks of a program, so that the program does not wait. LD_PRELOAD loads this object into a client of `play`.
 *
 * The program's loop waits in epoll for an event or its next timer. While a child process or a worker thread can still cause an event, the loop waits in real
 * time. Otherwise the next event can only come from `play`, which decides how far the clock jumps. QUORATE_PLAY_CLOCK is the path of the clock's socket. */
#include <dlfcn.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

static int player = -1;
static atomic_llong skipped_ms;
static thread_local const uv_loop_t *turning; /* the loop that runs on this thread, or NULL */

/* Replaces the function of the C library for the program and all its libraries. */
int clock_gettime(clockid_t id, struct timespec *t) {
    const int rc = (int)syscall(SYS_clock_gettime, id, t);
    if (rc || id == CLOCK_PROCESS_CPUTIME_ID || id == CLOCK_THREAD_CPUTIME_ID)
        return rc;
    const long long ms = atomic_load(&skipped_ms), ns = t->tv_nsec + ms % 1000 * 1000000;
    t->tv_sec += ms / 1000 + ns / 1000000000;
    t->tv_nsec = ns % 1000000000;
    return 0;
}

/* Asks `play` to advance the clock by at most `ms` milliseconds. Returns 0 if `play` does not answer. */
static int skip(long long ms) {
    char line[32];
    const int n = snprintf(line, sizeof line, "%lld\n", ms);
    if (player < 0 || send(player, line, (size_t)n, MSG_NOSIGNAL) != n)
        return 0;
    size_t len = 0;
    while (!len || line[len - 1] != '\n') {
        const ssize_t got = read(player, line + len, sizeof line - 1 - len);
        if (got <= 0)
            return 0;
        len += (size_t)got;
    }
    atomic_store(&skipped_ms, strtoll(line, NULL, 10));
    return 1;
}

__attribute__((constructor)) static void begin(void) {
    struct sockaddr_un addr = {.sun_family = AF_UNIX};
    const char *path = getenv("QUORATE_PLAY_CLOCK");
    unsetenv("LD_PRELOAD"); /* child processes use the real time */
    if (!path || strlen(path) >= sizeof addr.sun_path)
        return;
    memcpy(addr.sun_path, path, strlen(path) + 1);
    player = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (connect(player, (struct sockaddr *)&addr, sizeof addr) || !skip(0)) {
        close(player);
        player = -1;
    }
}

int uv_run(uv_loop_t *loop, uv_run_mode mode) {
    static int (*real)(uv_loop_t *, uv_run_mode);
    if (!real)
        *(void **)&real = dlsym(RTLD_NEXT, "uv_run");
    const uv_loop_t *before = turning;
    turning = loop;
    const int r = real(loop, mode);
    turning = before;
    return r;
}

static int others_are_at_work(void) {
    siginfo_t info;
    return turning->active_reqs.count || !waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT);
}

typedef int wait_fn(int, struct epoll_event *, int, int, const sigset_t *);

static int wait_briefly(wait_fn *real, int fd, struct epoll_event *events, int max, int timeout, const sigset_t *signals) {
    if (timeout <= 0 || !turning || player < 0)
        return real(fd, events, max, timeout, signals);
    const long long end = atomic_load(&skipped_ms) + timeout;
    for (;;) {
        const int n = real(fd, events, max, 0, signals);
        const long long left = end - atomic_load(&skipped_ms);
        if (n || left <= 0)
            return n;
        if (others_are_at_work() || !skip(left))
            return real(fd, events, max, (int)left, signals);
    }
}

int epoll_pwait(int fd, struct epoll_event *events, int max, int timeout, const sigset_t *signals) {
    static wait_fn *real;
    if (!real)
        *(void **)&real = dlsym(RTLD_NEXT, "epoll_pwait");
    return wait_briefly(real, fd, events, max, timeout, signals);
}

/* libuv 1.44 calls this function when it blocks no signals (uv__io_poll in src/unix/epoll.c). */
int epoll_wait(int fd, struct epoll_event *events, int max, int timeout) {
    return epoll_pwait(fd, events, max, timeout, NULL);
}
