/* rules.h: outcomes, and the properties of a step that follow from the runbook alone. */
#ifndef STEPS_RULES_H
#define STEPS_RULES_H

#include "runbook/runbook.h"

/* The outcome of an item, a step or a run. */
enum outcome { OUT_NONE, OUT_OK, OUT_FAILED, OUT_UNKNOWN, OUT_SKIPPED, OUT_REFUSED, OUT_UNDONE /* only for runs: the run was rolled back */ };
enum { step_outcomes = OUT_REFUSED + 1 };
bool outcome_is_bad(enum outcome o); /* failed, unknown or refused */

/* Returns the group that the loader has put around the step for some of its keys, or else the step. */
const struct step *step_whole(const struct step *st);
/* Whether the step or its action promises that it can begin from any state. */
bool step_repeats(const struct step *st);
/* Whether the step is an act: an action, a probe, a command, or the work of a person. */
bool step_is_act(const struct step *st);
bool step_is_fail(const struct step *st);
bool step_is_sleep(const struct step *st);
enum { LONG_SLEEP_MS = 60 * 1000 }; /* after a longer sleep, a run looks again before a loss */
/* Whether the step itself can change something. Waits, pauses and requests that only read cannot. */
bool step_may_change(const struct step *st);
/* Whether the step has an `until` whose command or request runs again after a break. with: its inputs, or NULL. */
bool step_tests_again(const struct step *st, const struct val *with);
/* The template of `command` or `with`, or NULL. */
const struct tmpl *step_inputs(const struct step *st);
/* The membership that the action changes, or NULL. Actions with the same membership never run at the same time. */
const char *step_membership(const struct step *st);
/* The action that makes the step a point of no return, or NULL. */
const struct def *step_no_return(const struct step *st);
/* Whether the step has such a definition, or has `destroys` and no undo steps. */
bool step_is_irreversible(const struct step *st);
bool step_can_lose(const struct step *st); /* without the steps inside it */
/* Whether a step of the runbook, or of a runbook that it uses, declares a loss. */
bool runbook_can_lose(const struct runbook *rb);
/* What the library says that the step destroys, or NULL. */
const char *step_declared_loss(const struct step *st);
/* Returns the delay in ms after a failed attempt. retries: the number of retries so far, which is 0 after the first attempt. */
int64_t retry_delay(const struct step *st, int retries);

/* Whether quorate checks `if` again just before each item begins. The second check is necessary because actions of other items and steps may have changed the
 * state. */
bool step_checks_again(const struct step *st);

/* Whether effects predict all changes of a step. If the prediction is incomplete, the predicted state cannot prove that the step's `verify` is false. */
bool step_is_modelled(const struct step *st);
/* Returns "rescue" or "undo" if the parent has the step under this key, otherwise NULL. */
const char *step_repair_key(const struct step *st);

#endif
