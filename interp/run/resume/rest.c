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

struct model *replay_state(struct arena *a, const struct run *r, const struct plan *observed, const struct model *present) {
    struct model *state = model_clone(present);
    for (const struct part *p = r->rb->parts; p && p < r->rb->parts + r->rb->nparts; p++) {
        const struct val *now = val_get(observed->before, p->name);
        if (p->cluster && now)
            model_set(state, p->name, cluster_refresh(p->cluster, now, map_get(r->state, p->name), a));
    }
    return state;
}

void replay_prepare(struct arena *a, struct run *r, const struct plan *observed, struct plan_spec *spec) {
    r->root.inputs = observed->inputs;
    r->root.runbook_vars = bind_vars(observed->bind);
    hide_secrets(a, r);
    spec->run = add_decisions(a, add_decisions(a, spec->run, "attested", r->attested), "discarded", r->discarded);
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
            val_list_add(a, notes, val_printf(a, "Warning: %s", runbook_check_warning(a, &now)));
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
    struct model *state = replay_state(a, r, observed, spec.state);
    *plan = *observed;
    *ret = (struct rest){.plan = plan, .notes = val_list_new(a)};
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
    ret->scope = scope_of_rest(a, r);
    struct prediction *w = rollback_predict_begin(a, &spec, plan);
    rest_predict(w, &r->root);
    rollback_predict_end(w, &spec, plan);
    model_free(state);
    return true;
}
