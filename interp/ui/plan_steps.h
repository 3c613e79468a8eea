/* plan_steps.h: builds the numbered steps of the short plan. The short plan omits steps that change nothing, short optional waits, and alternatives that
 * destroy nothing. Similar items of a list become one step. */
#ifndef UI_PLAN_STEPS_H
#define UI_PLAN_STEPS_H

#include "plan/plan.h"

struct plan_step {
    const struct plan_line *line; /* the first plan line of the step */
    const char *text;             /* a sentence such as "Let node2 and node3 join as a manager" */
    const char *destroys;         /* the data that the step destroys or can destroy, or NULL */
    const char *no_return;        /* the first part of the state that cannot be restored after this step, "" if the action names no part, or NULL */
    const char *option;           /* the input that sets the timeout of a wait, such as "grace=2m", or NULL */
    bool unsure;                  /* quorate decides only during the run whether this step runs */
    bool late;                    /* the step belongs to a runbook that quorate plans again when the run reaches this runbook */
    bool spare;                   /* the step runs only if another step fails, so it has no number */
    bool attests;                 /* the step may need an attestation. quorate decides this only during the run */
    size_t number;                /* from 1, or 0 if `spare` is set */
};

size_t plan_steps(struct arena *a, const struct plan *p, struct plan_step **ret);
/* Returns the step that contains the step instance at this path, or NULL. */
const struct plan_step *plan_step_of(const struct plan_step *steps, size_t n, const char *path);
/* Whether the step is `unsure` and can change this part of the state. */
bool plan_step_may_change(const struct plan_step *s, const char *part);

#endif
