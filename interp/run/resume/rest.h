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
};

/* Plans the remaining steps on the present state. Returns false only if the options or the events do not fit the run.
 * observed: the result of prepare_bind. */
bool rest_plan(struct arena *a, const char *id, const struct plan_spec *spec, const struct plan *observed, struct resume re,
               struct rest *ret, struct err *err);
/* Makes a replayed run ready for a prediction: it gets the present inputs, and its masked secrets become unknown values.
 * spec->run gets the decisions that the journal has. */
void replay_prepare(struct arena *a, struct run *r, const struct plan *observed, struct plan_spec *spec);
/* Adds the step and all steps inside it to a scope. */
void scope_add(struct arena *a, const struct step *st, const char *use, struct val *scope);
/* Whether a loss can still begin, also through --retry. Ignores cleanup, and steps that may have run already. */
bool run_has_loss_left(const struct run *r);

/* ---- passed.c ---- */

/* A wait_for, an `until`, a skipped `fail`, a `verify` or a precondition that has let the run pass. */
struct passed_check {
    const struct fan *fan;
    const struct item *item;  /* NULL for `fail` */
    const struct expr *condition;
    const struct check *pre;  /* a precondition of the step or of its runbook; or NULL */
    bool is_verify;
    bool is_recent;           /* a wait or a guard after which no change has begun. It must hold again. The others only warn */
    bool may_be_own;          /* a failed attempt or an unfinished loss has begun since. They do not count as changes */
    bool runs;                /* its test needs the command of an `until` */
    bool is_planned;          /* the state of the main runbook is enough for its test, so the plan of a resume has the result */
    const char *path;
};

/* Without a loss left, the checks that only warn are the waits and guards of the open groups. */
size_t run_passed_checks(struct arena *a, const struct run *r, struct passed_check **ret);
struct origin passed_check_origin(const struct passed_check *c);
/* Returns a text that is the same for all items of a loop. */
const char *passed_check_key(struct arena *a, const struct passed_check *c);
/* Returns the sentence for a check that only warns. */
const char *passed_check_warning(const struct evaluator *ev, const struct passed_check *c, struct evaluated now);
const char *passed_check_title(const struct evaluator *ev, const struct passed_check *c);
/* Returns the call that repeats a step with `until` once, without its callbacks. `with` is NULL if an input is missing. */
struct act_call passed_check_call(const struct evaluator *ev, const struct passed_check *c);
/* outputs: of this call, or NULL. */
struct evaluated passed_check_judge(const struct evaluator *ev, const struct passed_check *c, const struct val *outputs);

bool item_is_change(const struct item *it);
/* Returns the open group whose setup or cleanup has the item, or NULL. */
const struct item *item_guard(const struct item *it);
bool fan_is_within(const struct fan *f, const struct item *group);
/* Whether a new run can repeat all steps that have begun. Each of them only reads, or is repeatable with an empty `effect`. */
bool run_is_repeatable(const struct run *r);

#endif
