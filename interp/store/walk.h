/* walk.h: visits the runs of a journal, the newest first. Only the IDs and the records of a few runs are in memory at a time. */
#ifndef STORE_WALK_H
#define STORE_WALK_H

#include "store/store.h"

struct run_walk {
    struct store *store;
    enum run_ends ends;
    struct err *err;
    /* run_walk_next sets these two. They are valid until its next call, and the caller can use the arena meanwhile. */
    const struct store_run *run;
    struct arena *arena;
    /* private */
    struct arena *list, *page;
    struct store_run *all;
    size_t n, next;
    bool has_failed;
};

/* Returns false after the last run, or after an error. */
bool run_walk_next(struct run_walk *w);
/* Frees the walk, also before its last run. Returns false if w->err has got an error. */
bool run_walk_end(struct run_walk *w);

#endif
