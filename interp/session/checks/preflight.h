/* preflight.h: asks the real machines what a plan cannot predict: whether `become` works, and what a step such as `copy` would
 * change. */
#ifndef SESSION_CHECKS_PREFLIGHT_H
#define SESSION_CHECKS_PREFLIGHT_H

#include "plan/plan.h"
#include "run/runner.h"

/* Returns the plan with the answers in its lines and in means_missing. Changes nothing on the machines. r: a live runner. */
const struct plan *preflight(struct arena *a, struct runner *r, struct shells *shells, const struct plan *p);

#endif
