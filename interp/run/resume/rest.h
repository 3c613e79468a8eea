/* rest.h: what is left of a stopped run: its plan, its steps, and the checks on which it relies. */
#ifndef RUN_RESUME_REST_H
#define RUN_RESUME_REST_H

#include "run/exec.h"

/* ---- options.c ---- */

/* Replaces the names in re->done and re->skip by paths. Returns the fields of EV_RESUMED that follow from `re`, or NULL after an
 * error. */
const struct val *resume_choices(struct arena *a, const struct run *r, struct resume *re, struct err *err);
/* Call this after EV_RESUMED was applied. */
bool resume_check_claims(const struct run *r, const struct resume *re, struct err *err);

/* ---- rest.c ---- */

struct rest {
    const struct plan *plan;
    const struct val *scope; /* see comparison_spec */
    struct val *notes;       /* a list of sentences */
    bool needs_runner;       /* for its notes */
};

/* Plans the remaining steps on the present state. Returns false only if the options or the events do not fit the run.
 * observed: the result of prepare_bind. runner: repeats the earlier waits once; NULL: quorate runs no step. */
bool rest_plan(struct arena *a, const char *id, const struct plan_spec *spec, const struct plan *observed, struct resume re,
               struct runner *runner, struct rest *ret, struct err *err);
/* Makes a replayed run ready for a prediction: it gets the present inputs, and its masked secrets become unknown values.
 * spec->run gets the decisions that the journal has. */
void replay_prepare(struct arena *a, struct run *r, const struct plan *observed, struct plan_spec *spec);
/* Adds the step and all steps inside it to a scope. */
void scope_add(struct arena *a, const struct step *st, struct val *scope);
/* Whether a loss can still begin, also through --retry. Ignores cleanup, and steps that may have run already. */
bool run_has_loss_left(const struct run *r);

/* ---- evidence.c ---- */

/* A wait_for, an `until`, or a skipped `fail` that has let the run pass. */
struct passed_check {
    const struct fan *fan;
    const struct item *item; /* NULL for `fail` */
    bool is_recent;          /* no change has begun since. The others belong to groups that are still open */
    bool may_be_own;         /* an unfinished loss, which does not count as a change here, has begun since */
};

size_t run_passed_checks(struct arena *a, const struct run *r, struct passed_check **ret);
const char *passed_check_path(const struct passed_check *c);
const char *passed_check_title(const struct evaluator *ev, const struct passed_check *c);
/* Returns the call that repeats a step with `until` once, without its callbacks. `with` is NULL if an input is missing. */
struct act_call passed_check_call(const struct evaluator *ev, const struct passed_check *c);
/* outputs: of this call, or NULL. */
struct evaluated passed_check_judge(const struct evaluator *ev, const struct passed_check *c, const struct val *outputs);

/* Whether a new run can repeat all steps that have begun. Each of them only reads, or is repeatable with an empty `effect`. */
bool run_is_repeatable(const struct run *r);

#endif
