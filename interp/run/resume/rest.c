/* Replays the run, applies the events with which the executor would resume it, and lets the prediction continue from there. */
#include "run/resume/rest.h"

#include "plan/rollback.h"
#include "run/events/fold.h"
#include "runbook/site/clusters.h"
#include "steps/guard.h"
#include "steps/rules.h"
#include "value/redacted.h"

/* ---- a replayed run ---- */

/* A condition on *** would give a wrong answer, so a masked text becomes an unknown value. The plan still prints the text. */
static const struct val *hide_masked(struct arena *a, const struct val *v) {
    if (!is_masked(v))
        return v;
    if (v->kind == VAL_STRING || has_masked_key(v))
        return val_unknown(a, v->kind == VAL_STRING ? val_cstr(v) : "***");
    return val_convert_each(a, v, hide_masked);
}

static void hide_secrets(struct arena *a, struct run *r) {
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        const struct val **values[] = {&it->inputs, &it->with, &it->before, &it->outputs};
        for (size_t k = 0; it->masked && k < sizeof values / sizeof *values; k++)
            *values[k] = hide_masked(a, *values[k]);
        if (it->fan->masked)
            it->item = hide_masked(a, it->item);
        if (map_get(r->masked_step_vars, it->path))
            it->vars = hide_masked(a, it->vars);
        if (map_get(r->masked_runbook_vars, it->path))
            it->runbook_vars = hide_masked(a, it->runbook_vars);
    }
}

/* Returns the value of `run` with the decisions that the journal has. */
static const struct val *add_decisions(struct arena *a, const struct val *run, const char *key, const struct val *recorded) {
    struct val *names = val_list_add_all(a, val_list_new(a), recorded);
    val_list_add_all(a, names, val_get(run, key));
    return val_len(recorded) ? val_map_with(a, run, key, names) : run;
}

void replay_prepare(struct arena *a, struct run *r, const struct plan *observed, struct plan_spec *spec) {
    r->root.inputs = observed->inputs;
    r->root.runbook_vars = bind_vars(observed->bind);
    hide_secrets(a, r);
    spec->run = add_decisions(a, add_decisions(a, spec->run, "attested", r->attested), "discarded", r->discarded);
}

/* ---- the steps that are left. They come from the tree, because a prediction can miss a step ---- */

static void add_steps(struct arena *a, struct step *const *steps, size_t n, const char *owner, struct val *scope) {
    for (size_t i = 0; i < n; i++)
        scope_add(a, steps[i], path_step(a, owner, steps[i]), scope);
}

void scope_add(struct arena *a, const struct step *st, const char *use, struct val *scope) {
    if (val_get(scope, use))
        return;
    val_map_set(a, scope, use, val_bool(a, true));
    add_steps(a, st->children, st->nchildren, use, scope);
    add_steps(a, st->rescue, st->nrescue, use, scope);
    add_steps(a, st->undo, st->nundo, use, scope);
    if (st->sub)
        add_steps(a, st->sub->root->children, st->sub->root->nchildren, use, scope);
}

static bool can_continue(const struct fan *f) {
    if (f->status == FAN_OVER && !fan_blocks(f))
        return false;
    for (; f; f = f->owner->fan)
        if (f->list != f->owner->fans || (f->owner->status == ITEM_OVER && !outcome_is_bad(f->owner->outcome)))
            return false;
    return true;
}

/* Whether an item of the step can still begin from its start. */
static bool has_item_left(const struct fan *f) {
    bool found = !f->nitems;
    for (size_t i = 0; !found && i < f->nitems; i++)
        found = f->items[i].status == ITEM_NEW || f->items[i].status == ITEM_ASKED || f->items[i].status == ITEM_RETRYING ||
                (f->items[i].status == ITEM_OVER && f->items[i].outcome != OUT_UNKNOWN && outcome_is_bad(f->items[i].outcome) &&
                 !f->items[i].nfans);
    return found;
}

/* The undo steps of a step that has succeeded keep their approval, because they belong to the values that it has used. */
static const struct val *find_scope(struct arena *a, const struct run *r) {
    struct val *whole = val_map_new(a), *scope = val_map_new(a), *undone = val_map_new(a);
    struct map *begun = map_new(a);
    struct passed_check *checks;
    for (size_t i = run_passed_checks(a, r, &checks); i-- > 0;)
        if (checks[i].runs || checks[i].is_recent)
            val_map_set(a, scope, path_use(a, checks[i].fan->path), val_bool(a, false));
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        const struct fan *f = i.value;
        const char *use = path_use(a, f->path);
        if (can_continue(f) && has_item_left(f))
            scope_add(a, f->step, use, whole);
        else if (can_continue(f))
            add_steps(a, f->step->rescue, f->step->nrescue, use, whole);
        if (can_continue(f))
            val_map_set(a, scope, use, val_bool(a, !f->nitems));
        if (f->ended[OUT_OK])
            add_steps(a, f->step->undo, f->step->nundo, use, undone);
        if (f->nitems)
            map_put(begun, use, begun);
    }
    for (const struct val_pair *p = whole->map.pairs; p && p < whole->map.pairs + val_len(whole); p++)
        if (!val_get(undone, p->key))
            val_map_set(a, scope, p->key, val_bool(a, !map_get(begun, p->key)));
    return scope;
}

static bool contains_loss(const struct step *st) {
    bool found = st->role != ROLE_ALWAYS && (step_can_lose(st) || (st->sub && contains_loss(st->sub->root)));
    for (size_t i = 0; !found && st->role != ROLE_ALWAYS && i < st->nchildren + st->nrescue; i++)
        found = contains_loss(i < st->nchildren ? st->children[i] : st->rescue[i - st->nchildren]);
    return found;
}

bool run_has_loss_left(const struct run *r) {
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        const struct fan *f = i.value;
        if (!can_continue(f) || fan_is_cleanup(f) || !has_item_left(f))
            continue;
        for (const struct fan *around = f; around; around = around->owner->fan) /* a group can declare the loss of its steps */
            if (around == f ? contains_loss(f->step) : around->step->change && step_can_lose(around->step))
                return true;
    }
    return false;
}

/* ---- the checks that have passed ---- */

/* Returns the state at the end of the run's last step, or NULL if a step has an unknown outcome. */
static struct model *restore_last_state(const struct run *r, const struct model *present) {
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        if (((const struct item *)i.value)->orphan)
            return NULL;
    struct model *state = model_clone(present);
    for (struct map_iter i = map_iter(r->state); map_next(&i);)
        if (!is_masked(i.value))
            model_set(state, i.key, i.value);
    return state;
}

/* last: evaluates on the result of restore_last_state. A shipped runbook expects that its steps end its earlier checks. */
static void note_checks(const struct evaluator *ev, const struct evaluator *last, const struct run *r, struct val *notes) {
    struct arena *a = ev->arena;
    struct passed_check *all;
    struct map *told = map_new(a);
    const size_t n = run_passed_checks(a, r, &all);
    for (const struct passed_check *c = all; c && c < all + n; c++) {
        const bool is_shipped = passed_check_origin(c).in->is_shipped;
        const struct evaluated now = c->is_planned ? passed_check_judge(ev, c, NULL) : (struct evaluated){.ok = true};
        const char *text = NULL;
        if (c->is_recent)
            text = arena_printf(a, "'%s' (%s) had passed%s. It must hold again before the next change.", c->path,
                                passed_check_title(ev, c), now.ok ? "" : ", and does not hold now");
        else if (!now.ok && (!is_shipped || (last->state && passed_check_judge(last, c, NULL).ok)))
            text = arena_printf(a, "Warning: %s", passed_check_warning(ev, c, now));
        else if (!is_shipped && !c->is_planned)
            text = arena_printf(a, "'%s' (%s) had passed. quorate tests it again before the next change, and warns if it does "
                                   "not hold.", c->path, passed_check_title(ev, c));
        if (text && (c->is_recent || !map_get(told, passed_check_key(a, c)))) {
            map_put(told, passed_check_key(a, c), told);
            val_list_add(a, notes, val_str(a, text));
        }
    }
}

/* The run checks them again, and also those of the open groups (recheck.c). */
static void note_preconditions(const struct evaluator *ev, const struct evaluator *last, const struct run *r, struct val *notes) {
    struct arena *a = ev->arena;
    const struct scope scope = eval_scope(ev, origin_of_runbook(&r->root));
    const struct scope last_scope = eval_scope(last->state ? last : ev, origin_of_runbook(&r->root));
    const bool is_shipped = r->rb->is_shipped, has_loss = run_has_loss_left(r);
    bool has_changed = false;
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        has_changed |= ((const struct item *)i.value)->attempt && step_may_change(((const struct item *)i.value)->fan->step);
    for (const struct check *c = r->rb->pre; c && c < r->rb->pre + r->rb->npre; c++) {
        const struct plan_check now = plan_check_leniently(a, ev->ld, c, &scope);
        if (now.held || c->is_warning)
            continue;
        if (c->is_lasting || !has_changed)
            val_list_add(a, notes, val_printf(a, "A precondition does not hold now: %s", now.message));
        else if (has_loss && (!is_shipped || plan_check_leniently(a, ev->ld, c, &last_scope).held))
            val_list_add(a, notes, val_printf(a, "Warning: a precondition had passed, and %s now: %s The steps of this run "
                                                 "can be the reason, so the run does not stop.",
                                              now.untold ? "cannot be checked" : "does not hold", with_period(a, now.message)));
    }
}

/* ---- the plan ---- */

static void apply(struct arena *a, struct run *r, enum event_type type, const char *path, const char *outcome) {
    struct val *data = val_map_new(a);
    val_map_set_text(a, data, "outcome", outcome);
    (void)run_apply(r, event_new(a, type, 0, path && *path ? path : NULL, 0, data), err_new(a));
}

static void set_up_again(struct arena *a, struct run *r, struct val *notes) {
    for (size_t i = 0; i < r->nguards; i++) {
        struct item *guard = r->guards[i];
        if (!guard->reentered || !run_guard_is_current(guard))
            continue;
        const char *finished = NULL;
        for (const struct fan *f = guard->fans; f < guard->fans + guard->nfans; f++)
            if (f->step->role == ROLE_WORK && f->ended[OUT_OK])
                finished = arena_printf(a, "%s%s'%s'", finished ? finished : "", finished ? ", " : "", f->path);
        if (finished)
            val_list_add(a, notes, val_printf(a, "The cleanup of %s has %s since %s. quorate does not repeat finished steps, so "
                                                 "check that the steps above need nothing that the cleanup has removed.",
                                              guard->fan ? arena_printf(a, "'%s'", guard->path) : "the runbook",
                                              guard->cleaned ? "run" : "begun", finished));
        guard->cleaned = true;
        apply(a, r, EV_SETUP, guard->path, NULL);
    }
}

static void settle_claims(struct arena *a, struct run *r, const struct resume *re, struct val *notes) {
    for (size_t k = 0; k < 2; k++)
        for (const char *const *path = k ? re->skip : re->done; *path; path++) {
            struct item *it = run_item(r, *path);
            if (it && it->status == ITEM_ACTING)
                it->status = ITEM_ACTED;
            apply(a, r, it ? EV_ENDED : EV_SKIPPED, *path, k ? "skipped" : "ok");
            val_list_add(a, notes, val_printf(a, k ? "You skip '%s'." : "You have done '%s' by hand.", *path));
            const struct step *st = it ? it->fan->step : NULL;
            if (!k && st && (st->kind == STEP_COMMAND || st->kind == STEP_ACTION) && !st->verify && !st->change &&
                !(st->def && st->def->fn[FN_DONE]))
                val_list_add(a, notes, val_printf(a, "Warning: without 'verify', quorate cannot confirm this, and will stop. Use "
                                                     "--skip %s --because WHY instead of --done.", arena_shell_word(a, *path)));
        }
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (it->orphan && it->status != ITEM_OVER && step_may_change(it->fan->step))
            val_list_add(a, notes, val_printf(a, "'%s' had begun. quorate first checks its outcome, and does not repeat it if it "
                                                 "has succeeded.", it->path));
    }
}

bool rest_plan(struct arena *a, const char *id, const struct plan_spec *given, const struct plan *observed, struct resume re,
               struct rest *ret, struct err *err) {
    struct plan_spec spec = *given;
    struct run *r = run_new(a, id, spec.rb);
    for (size_t i = 0; i < re.n; i++)
        if (!run_apply(r, re.events[i], err))
            return false;
    const struct val *choices = resume_choices(a, r, &re, err);
    if (!choices || !run_apply(r, event_new(a, EV_RESUMED, 0, NULL, 0, choices), err) || !resume_check_claims(r, &re, err))
        return false;
    struct plan *plan = arena_new_of(a, struct plan);
    struct model *state = model_clone(spec.state);
    *plan = *observed;
    *ret = (struct rest){.plan = plan, .notes = val_list_new(a)};
    for (const struct part *p = spec.rb->parts; p && p < spec.rb->parts + spec.rb->nparts; p++)
        if (p->cluster && val_get(plan->before, p->name))
            model_set(state, p->name, cluster_refresh(p->cluster, val_get(plan->before, p->name), map_get(r->state, p->name), a));
    spec.state = state;
    replay_prepare(a, r, observed, &spec);
    const struct evaluator ev = {.arena = a, .ld = spec.ld, .state = state, .site = spec.site, .run = spec.run};
    settle_claims(a, r, &re, ret->notes);
    struct evaluator last = ev;
    last.state = restore_last_state(r, state);
    note_preconditions(&ev, &last, r, ret->notes);
    note_checks(&ev, &last, r, ret->notes);
    if (last.state)
        model_free(last.state);
    set_up_again(a, r, ret->notes);
    ret->scope = find_scope(a, r);
    struct prediction *w = rollback_predict_begin(a, &spec, plan);
    rest_predict(w, &r->root);
    rollback_predict_end(w, &spec, plan);
    model_free(state);
    return true;
}
