#include "run/engine_internal.h"

#include "plan/fixes.h"
#include "plan/warnings.h"
#include "run/ask/internal.h"
#include "run/observe/internal.h"
#include "run/resume/internal.h"
#include "steps/guard.h"

/* A resume checks the preconditions of the run's runbook again, and those of each unfinished runbook inside it. After its first
 * change, a runbook can have made its own preconditions false. So quorate then checks only those with `lasting`. */

struct progress {
    bool has_changed;     /* an action or a command has begun */
    bool may_have_changed; /* a person has seen a manual step, or a command with `until` has begun */
    bool is_irreversible;
    bool has_work_left;   /* apart from cleanup */
};

static struct progress *progress_of(struct arena *a, struct map *all, const struct item *it) {
    struct progress *p = map_get(all, it->path);
    if (!p)
        map_put(all, it->path, p = arena_new_of(a, struct progress));
    return p;
}

static struct progress progress_of_fan(const struct fan *f) {
    const struct step *st = f->step;
    struct progress p = {.has_work_left = f->status == FAN_WAITING};
    for (const struct item *it = f->items; it && it < f->items + f->nitems; it++) {
        const bool has_begun = it->attempt > 0;
        p.may_have_changed |= has_begun && st->until;
        p.has_changed |= has_begun && !st->until && (st->kind == STEP_ACTION || st->kind == STEP_COMMAND);
        p.may_have_changed |= st->kind == STEP_ASK && !st->prompt && (has_begun || it->question || it->claimed);
        p.is_irreversible |= has_begun && step_is_irreversible(st);
        p.has_work_left |= it->status != ITEM_OVER && it->status != ITEM_INSIDE;
    }
    p.has_work_left &= !fan_is_cleanup(f) && f->status != FAN_OVER && f->list == f->owner->fans;
    return p;
}

/* Returns the path of an item → the struct progress of all steps inside it. */
static struct map *find_progress(struct exec *x) {
    struct map *all = map_new(x->scratch);
    for (struct map_iter i = map_iter(x->run->fans); map_next(&i);) {
        const struct progress own = progress_of_fan(i.value);
        for (const struct fan *f = i.value; f; f = f->owner->fan) {
            struct progress *p = progress_of(x->scratch, all, f->owner);
            p->has_changed |= own.has_changed;
            p->may_have_changed |= own.may_have_changed;
            p->is_irreversible |= own.is_irreversible;
            p->has_work_left |= own.has_work_left;
        }
    }
    return all;
}

static void stop(struct exec *x, const struct item *it, const struct plan_check *failed, bool may_be_own_work) {
    struct arena *a = x->scratch;
    const char *way = " If an earlier step has changed this on purpose, add --approve " APPROVAL_PRECONDITIONS;
    const char *verdict = failed->untold ? "cannot be checked now" : "no longer holds";
    struct val *d = event_data(x);
    field_str(x, d, "why", arena_printf(a, "a precondition of %s %s: %s%s", it->rb->name, verdict, with_period(a, failed->message),
                                        may_be_own_work ? way : ""));
    field_str(x, d, "cause", "precondition");
    x->unmet = val_copy(x->arena, failed_checks_val(a, failed, 1));
    record_event(x, EV_STOPPING, NULL, 0, d);
}

static void recheck(struct exec *x, const struct item *it, struct progress made, bool only_warns) {
    struct arena *a = x->scratch;
    const struct runbook *rb = it->rb;
    const struct scope scope = eval_scope(&x->ev, origin_of_runbook(it));
    const bool only_lasting = made.has_changed || (made.may_have_changed && x->spec->resume->trusts_earlier_steps);
    struct val *warnings = val_map_new(a);
    for (size_t i = 0; made.has_work_left && !x->run->stopping && i < rb->nrequires + rb->npre; i++) {
        const struct check *c = i < rb->nrequires ? &rb->requires[i] : &rb->pre[i - rb->nrequires];
        if (only_lasting && !c->is_lasting)
            continue;
        const struct plan_check result = plan_check_leniently(a, x->spec->ld, c, &scope);
        if (!result.held && only_warns && c->is_lasting)
            val_map_set(a, warnings, result.message, val_at(failed_checks_val(a, &result, 1), 0));
        else if (!result.held)
            stop(x, it, &result, made.may_have_changed && !c->is_lasting);
    }
    if (made.has_work_left && !made.has_changed)
        warnings_collect(a, x->spec->ld, rb, &scope, warnings);
    note_warnings(x, warnings);
}

void recheck_preconditions(struct exec *x) {
    const struct run *r = x->run;
    if (r->undoing)
        return;
    struct map *all = find_progress(x);
    const struct progress whole = *progress_of(x->scratch, all, &r->root);
    recheck(x, &r->root, whole, whole.is_irreversible);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        if (!it->rb || it->status != ITEM_INSIDE || it->rescuing)
            continue;
        observe_restore(live_of(x, it));
        recheck(x, it, *progress_of(x->scratch, all, it), whole.is_irreversible);
    }
}
