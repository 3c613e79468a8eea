/* Much can change during a long sleep, and the run keeps its lock meanwhile. */
#include "plan/review/review_priv.h"

#include "base/clock.h"
#include "plan/record/record.h"
#include "steps/rules.h"

static const int64_t hour_ms = 3600 * 1000;

/* Returns 0 for any other step, and if only a run knows the time. */
static int64_t measure_sleep(const struct review *r, const struct step *st) {
    if (!step_is_sleep(st))
        return 0;
    struct scope scope = sample_scope(r, st->in);
    sample_enter(r, &scope, st->in, st);
    return duration_or(val_cstr(sample_value(r, &scope, tmpl_at(st->with, "duration"))), 0);
}

static bool has_lasting(const struct check *all, size_t n) {
    bool found = false;
    for (size_t i = 0; i < n; i++)
        found |= all[i].is_lasting;
    return found;
}

/* Whether a precondition can stop the run after this sleep. */
static bool is_watched(const struct step *sleep) {
    bool found = has_lasting(sleep->in->pre, sleep->in->npre);
    for (const struct step *group = sleep->parent; group; group = group->parent)
        found |= has_lasting(group->pre, group->npre);
    return found;
}

void review_sleep_before_loss(const struct review *r, const struct runbook *rb) {
    const struct step *sleep = NULL;
    for (struct step *const *at = rb->all; !r->is_for_plan && at < rb->all + rb->nall; at++) {
        const struct step *st = *at;
        if (st->npre || st->approve || st->cond || st->unless || step_is_check(st))
            sleep = NULL;
        if (sleep && st->destroys) {
            struct diag *d = err_advise(r->err, sleep->mark, "not-lasting", "after this sleep, '%s' destroys data, and no check "
                                                                            "can stop it", st->id);
            diag_hint(r->err, d, "give '%s' a precondition, or give the runbook one with lasting: true", st->id);
            sleep = NULL;
        }
        if (measure_sleep(r, st) > LONG_SLEEP_MS && !is_watched(st))
            sleep = st;
    }
}

static const struct step *find_sleep_of_hours(const struct review *r, const struct runbook *rb) {
    for (struct step *const *st = rb->all; st < rb->all + rb->nall; st++)
        if (measure_sleep(r, *st) > hour_ms || ((*st)->sub && find_sleep_of_hours(r, (*st)->sub)))
            return *st;
    return NULL;
}

void review_sleep_with_lock(const struct review *r, const struct runbook *rb) {
    const struct step *st = rb->lock || rb->helper ? NULL : find_sleep_of_hours(r, rb);
    if (st && !files_has_embedded(r->ld->files, rb->src))
        diag_hint(r->err, err_advise(r->err, st->mark, "long-lock", "this step sleeps for over an hour, and the run holds the "
                                                                    "site's lock meanwhile. No repair can begin"),
                  "give the runbook its own lock: NAME");
}
