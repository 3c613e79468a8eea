/* naive_make.h: random plans for naive.c, and their text as runbooks. */
#ifndef TESTS_NAIVE_MAKE_H
#define TESTS_NAIVE_MAKE_H

#include "naive.h"

#include "base/arena.h"

#include <stdint.h>

/* Returns a pseudo-random number and advances *seed. */
uint64_t naive_random(uint64_t *seed);
/* The same seed always gives the same plan. */
void naive_make(struct naive_plan *p, uint64_t seed, int events);
/* Returns the plan as the steps of a runbook, in YAML. */
const char *naive_text(struct arena *a, const struct naive_plan *p);

#endif
