/* guard.h: the meaning of `setup` and `always`.
 *
 * A guard is an item whose steps include setup or always steps. Its fans are in one list: first the setup steps, then the work,
 * then the always steps. The work begins after the setup has succeeded. The always steps begin when the caller calls
 * guard_clean. */
#ifndef STEPS_GUARD_H
#define STEPS_GUARD_H

#include "steps/tree.h"

/* Whether the guard around this step lets the step begin now. */
bool fan_is_released(const struct fan *f);
/* Whether the step is an always step, or is inside an always step. */
bool fan_is_cleanup(const struct fan *f);
/* Whether a guard at any depth around this step has to run its setup before the step can continue. */
bool fan_waits_for_setup(const struct fan *f);
/* Whether the end of `need` prevents `user` from beginning. An always step depends only on the steps that its `needs` names. */
bool fan_blocks_user(const struct fan *need, const struct fan *user);
/* Returns the guard whose always steps contain this step, or NULL. The search stays inside the step's runbook. */
const struct item *fan_cleaned_guard(const struct fan *f);

/* Whether all steps of a guard with this role have ended. */
bool guard_has_ended(const struct item *guard, enum step_role role);
/* Whether a step of a guard with this role has ended and did not succeed. */
bool guard_has_failed(const struct item *guard, enum step_role role);
/* Whether no more setup steps and no more work will begin. */
bool guard_work_is_over(const struct item *guard);
/* Whether the work is over, and the always steps have not begun. */
bool guard_is_due(const struct item *guard);
/* The value of `outcome` for a guard whose work is over. */
const char *guard_outcome(const struct item *guard);

/* Begins the always steps. outcome: the value that they read as `outcome`. NULL: the value is only known during the run. */
void guard_clean(struct agenda *g, struct item *guard, const char *outcome);
/* Call this after a step of a guard has ended, or after its setup has begun again. Begins the work, or ends the list of steps. */
void guard_continue(struct agenda *g, struct item *guard, enum step_role ended);

#endif
