/* timers.h: the timers of a loop. Only loop.c uses this header.
 *
 * They are not timers of libuv, because a virtual clock must control them. */
#ifndef IO_TIMERS_H
#define IO_TIMERS_H

#include "io/loop.h"

struct timer {
    int64_t due;
    uint64_t id;
    loop_fn *fn;
    void *ud;
};

struct timers {
    struct timer *heap; /* sorted by time, and then by the order of their start */
    uint32_t *place;    /* for each slot, the index in the heap. Undefined for free slots */
    uint32_t *vacant;   /* free slots */
    size_t n, cap, nvacant;
    uint64_t started;   /* number of timers started so far */
};

/* Returns the ID, which is never 0. */
uint64_t timers_add(struct timers *all, int64_t due, loop_fn *fn, void *ud);
/* Ignores the ID 0, and the ID of a timer that has ended. */
void timers_remove(struct timers *all, uint64_t id);
/* Removes the earliest timer if it is due. `last` is an earlier value of `started`: a timer that was added since then stays. */
bool timers_take(struct timers *all, int64_t now, uint64_t last, struct timer *ret);
void timers_free(struct timers *all);

#endif
