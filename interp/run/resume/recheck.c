#include "run/engine_internal.h"

#include "plan/fixes.h"
#include "plan/warnings.h"
#include "run/ask/internal.h"
#include "run/observe/internal.h"
#include "run/resume/internal.h"
#include "run/resume/rest.h"
#include "steps/guard.h"

/* After a break, quorate checks the preconditions of each unfinished runbook and group again. After its first change, it can have
 * made its own preconditions false. So quorate then checks only those with `lasting`. */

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

static void stop(struct exec *x, const char *name, const struct plan_check *failed, bool may_be_own_work) {
    struct arena *a = x->scratch;
    const char *verdict = failed->untold ? "cannot be checked now" : "no longer holds";
    x->unmet = val_copy(x->arena, failed_checks_val(a, failed, 1));
    run_stop_for(x, "precondition", arena_printf(a, "a precondition of %s %s: %s", name, verdict,
                                                 with_period(a, failed->message)), may_be_own_work ? "preconditions" : NULL,
                                                 false);
}

static bool needs_only_lasting(const struct exec *x, struct progress made, enum recheck_cause cause) {
    if (made.has_changed || cause == RECHECK_SLEEP)
        return true;
    return made.may_have_changed && (cause == RECHECK_BREAK || names_has(x->run->waived, "preconditions"));
}

static bool is_open_group(const struct item *it) {
    return it->fan && it->fan->step->npre && it->status == ITEM_INSIDE && !it->rescuing && !fan_is_cleanup(it->fan);
}

static void recheck_group(struct exec *x, struct item *it, struct progress made, enum recheck_cause cause) {
    const bool only_lasting = needs_only_lasting(x, made, cause);
    const struct plan_check result = live_check_preconditions(live_of(x, it), only_lasting);
    if (!result.held)
        stop(x, arena_printf(x->scratch, "'%s'", it->path), &result,
             made.may_have_changed && !only_lasting && live_check_preconditions(live_of(x, it), true).held);
}

static void recheck(struct exec *x, const struct item *it, struct progress made, bool only_warns, enum recheck_cause cause) {
    struct arena *a = x->scratch;
    const struct runbook *rb = it->rb;
    const struct scope scope = eval_scope(&x->ev, origin_of_runbook(it));
    const bool only_lasting = needs_only_lasting(x, made, cause);
    struct val *warnings = val_map_new(a);
    for (size_t i = 0; made.has_work_left && !x->run->stopping && i < rb->nrequires + rb->npre; i++) {
        const struct check *c = i < rb->nrequires ? &rb->requires[i] : &rb->pre[i - rb->nrequires];
        if (only_lasting && !c->is_lasting)
            continue;
        const struct plan_check result = plan_check_leniently(a, x->spec->ld, c, &scope);
        if (!result.held && only_warns && c->is_lasting)
            val_map_set(a, warnings, result.message, val_at(failed_checks_val(a, &result, 1), 0));
        else if (!result.held)
            stop(x, rb->name, &result, made.may_have_changed && !c->is_lasting);
    }
    if (made.has_work_left && !made.has_changed)
        warnings_collect(a, x->spec->ld, rb, &scope, warnings);
    note_warnings(x, warnings);
}

void recheck_parts(struct exec *x, const struct item *home, struct map *set) {
    const struct runbook *rb = home->rb;
    for (size_t i = 0; i < rb->npre; i++)
        parts_of_expr(x->spec->ld, rb, rb->pre[i].expr, set);
    for (struct map_iter i = map_iter(x->run->items); map_next(&i);)
        if (is_open_group(i.value) && ((struct item *)i.value)->fan->step->in == rb)
            readings_of_preconditions(live_of(x, i.value), set);
    for (size_t i = 0; i < rb->nrequires; i++) {
        const struct val *needs = rb->requires[i].capability ? val_get(rb->requires[i].capability->decl, "needs") : NULL;
        for (const struct part *p = rb->parts; p && p < rb->parts + rb->nparts; p++)
            if (names_has(needs, p->name))
                map_put(set, p->name, (void *)(uintptr_t)p);
    }
}

void recheck_preconditions(struct exec *x, enum recheck_cause cause) {
    const struct run *r = x->run;
    if (r->undoing)
        return;
    struct map *all = find_progress(x);
    const struct progress whole = *progress_of(x->scratch, all, &r->root);
    recheck(x, &r->root, whole, whole.is_irreversible, cause);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        if (is_open_group(it) && !r->stopping && progress_of(x->scratch, all, it)->has_work_left)
            recheck_group(x, it, *progress_of(x->scratch, all, it), cause);
        if (!it->rb || it->status != ITEM_INSIDE || it->rescuing)
            continue;
        observe_restore(live_of(x, it));
        recheck(x, it, *progress_of(x->scratch, all, it), whole.is_irreversible, cause);
    }
}

void recheck_warn_of_runbook(struct exec *x) {
    struct arena *a = x->scratch;
    const struct runbook *rb = x->run->rb;
    if (x->run->stopping || rb->is_shipped || !run_has_loss_left(x->run))
        return;
    const struct scope scope = eval_scope(&x->ev, origin_of_runbook(&x->run->root));
    struct val *warnings = val_map_new(a);
    for (const struct check *c = rb->pre; c && c < rb->pre + rb->npre; c++) {
        struct plan_check now = plan_check_leniently(a, x->spec->ld, c, &scope);
        if (now.held || c->is_warning || c->is_lasting)
            continue;
        now.message = runbook_check_warning(a, &now);
        val_map_set(a, warnings, now.message, val_at(failed_checks_val(a, &now, 1), 0));
    }
    note_warnings(x, warnings);
}
