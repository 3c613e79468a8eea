/* world.h: shared by life.c (store, screen, operator, process) and world.c (actions, probes). */
#ifndef TESTS_MODEL_WORLD_H
#define TESTS_MODEL_WORLD_H

#include "model.h"

#include "base/clock.h"

struct world {
    struct runner runner;
    struct arena *arena;
    struct shared *sh;
    const struct made *m;
    struct judge *judge;
    struct clock_virtual clock;
    struct store store;
    struct asker asker;
    struct screen screen;
    uint64_t r; /* state of the random number generator of this life */
    bool acts;  /* planning has ended */
};

#define WORLD_OF(p, member) ((struct world *)(uintptr_t)((const char *)(p) - offsetof(struct world, member)))

/* A point at which the process can be killed or interrupted. `what` describes the point. */
void world_point(struct world *w, const char *what);
int64_t world_now(struct world *w);
/* The last action of a step instance, or NULL. */
struct act *world_last_act(struct shared *sh, const char *path);
/* Applies or schedules the effects of the unfinished actions of earlier lives. */
void world_begin(struct world *w);
extern const struct runner_ops world_ops;

#endif
