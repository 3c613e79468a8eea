#include "skip_time.h"

#include <stdatomic.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static atomic_int skipped;

/* Replaces the C library's clock_gettime for the whole process, including shared libraries. */
int clock_gettime(clockid_t id, struct timespec *t) {
    const int rc = (int)syscall(SYS_clock_gettime, id, t);
    if (!rc && (id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_RAW || id == CLOCK_MONOTONIC_COARSE || id == CLOCK_BOOTTIME))
        t->tv_sec += atomic_load(&skipped);
    return rc;
}

void skip_seconds(int seconds) {
    atomic_fetch_add(&skipped, seconds);
}

static void on_end(void *ud) {
    (void)ud;
}

void turn_briefly(struct loop *l) {
    const uint64_t end = loop_timer(l, 1, on_end, NULL);
    loop_once(l);
    loop_timer_stop(l, end);
}
