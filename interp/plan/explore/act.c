#include "plan/explore/step.h"

#include <string.h>

/* An action can have these outcomes:
 * - The action succeeds.
 * - The action fails and changes nothing.
 * - The action ends with an outcome that its definition declares.
 * - The action gives no answer. It may or may not have changed the cluster. The function `done` of the action then decides whether the
 *   action has succeeded. */

static const struct val *outputs_of(struct machine *m, const struct item *it, const struct val *predicted) {
    return cluster_val(m->set, outputs_predicted(m->scratch, it, predicted));
}

struct collect {
    struct machine *m;
    struct item *it;
    struct act_end *ends;
    size_t n, cap;
};

static void add(struct collect *c, struct act_end e) {
    const bool reads = machine_reads(c->m, c->it->fan->step) || c->it->fan->step->noutputs || c->it->fan->step->verify;
    if (c->it->fan->step->until && e.end == OUT_UNKNOWN) /* the step tries again until its time is over */
        e.end = OUT_FAILED;
    if (!reads || e.end != OUT_OK)
        e.outputs = NULL;
    const bool has_answer = c->it->fan->step->kind == STEP_COMMAND || step_is_request(c->it->fan->step);
    if (e.end != OUT_OK && has_answer && machine_reads(c->m, c->it->fan->step))
        e.outputs = outputs_of(c->m, c->it, NULL);
    for (size_t i = 0; i < c->n; i++)
        if (c->ends[i].to == e.to && c->ends[i].end == e.end && c->ends[i].outputs == e.outputs)
            return; /* an earlier outcome in the list leads to the same state */
    *arena_push(c->m->arena, c->ends, c->n, c->cap) = e;
}

/* Determines an unknown outcome. Calls the action's function `done` to check whether the action has succeeded in the state c. */
static enum outcome ask_done(struct machine *m, const struct item *it, const struct cluster *c, const struct val **ret_outputs) {
    const struct def *d = it->fan->step->def;
    *ret_outputs = NULL;
    if (!d || !d->fn[FN_DONE])
        return OUT_UNKNOWN;
    const struct evaluator then = machine_evaluator(m, it->begun), now = machine_evaluator(m, c);
    struct evaluated r = eval_before(&then, d, it->with);
    const enum outcome end = r.ok ? eval_done(&now, d, it->with, r.value, &r) : OUT_UNKNOWN;
    if (r.value)
        *ret_outputs = outputs_of(m, it, r.value);
    return end;
}

static const char *how_of(struct machine *m, const struct def *d, const char *outcome) {
    const char *text = val_get_str(val_get(d->decl, "outcome_texts"), outcome, NULL);
    return text ? text : arena_printf(m->arena, "ends with the outcome '%s'", outcome);
}

/* Returns the state after an outcome of the action. If `outcome` is NULL, the action succeeds. Returns NULL if the outcome is impossible in the current
 * state, or if the function for the outcome raised an error. If the state cannot be predicted, adds the step to left_out. In that case, returns the current
 * state if the action succeeds, and NULL for other outcomes. */
static const struct cluster *apply(struct machine *m, const struct item *it, const char *outcome, const struct val **ret_outputs,
                                   enum outcome *ret_end) {
    const struct def *d = it->fan->step->def;
    struct model *model = model_branch(m->at->model);
    const char *ends = NULL;
    *ret_outputs = NULL;
    struct err *errs = err_new(m->scratch);
    const bool ok = model_apply(model, d, outcome, it->with, m->scratch, ret_outputs, &ends, errs);
    if (!ok && plan_is_unpredictable(errs, it->with)) {
        model_free(model);
        map_put(m->left_out, it->path, m);
        *ret_end = OUT_OK;
        return outcome ? NULL : m->at;
    }
    if (!ok)
        (void)model_apply(model, d, outcome, it->with, m->scratch, ret_outputs, &ends, m->err); /* runs the function again, to report its errors in m->err */
    if (!ok || (ends && !strcmp(ends, "impossible"))) {
        model_free(model);
        return NULL;
    }
    *ret_end = !outcome || (ends && !strcmp(ends, "ok")) ? OUT_OK : ends && !strcmp(ends, "unknown") ? OUT_UNKNOWN : OUT_FAILED;
    return cluster_intern(m->set, model);
}

static void action_ends(struct collect *c) {
    struct machine *m = c->m;
    struct item *it = c->it;
    const struct def *d = it->fan->step->def;
    const struct val *outputs, *told;
    enum outcome end = OUT_OK;
    const size_t faults = m->err->nerrors;
    const struct cluster *done = d->fn[FN_EFFECT] ? apply(m, it, NULL, &outputs, &end) : m->at;
    if (!done && m->err->nerrors > faults)
        return;
    if (!d->fn[FN_EFFECT])
        outputs = NULL;
    if (done) { /* NULL: the effect reports that the action cannot succeed in this state */
        if (it->fan->step->neffects)
            done = machine_effects(m, it, done);
        add(c, (struct act_end){.outcome = "ok", .to = done, .end = OUT_OK, .outputs = outputs_of(m, it, outputs)});
    }
    add(c, (struct act_end){.outcome = "failed", .how = "fails", .to = m->at, .end = OUT_FAILED});
    for (size_t i = 0; i < d->noutcomes; i++) {
        const struct cluster *to = apply(m, it, d->outcomes[i].name, &outputs, &end);
        if (!to)
            continue;
        const struct val *out = end == OUT_OK ? outputs_of(m, it, outputs) : NULL;
        if (end == OUT_UNKNOWN)
            end = ask_done(m, it, to, &out);
        add(c, (struct act_end){.outcome = d->outcomes[i].name, .how = how_of(m, d, d->outcomes[i].name), .to = to, .end = end,
                                .outputs = out});
    }
    if (done) {
        end = ask_done(m, it, done, &told);
        add(c, (struct act_end){.outcome = "lost", .how = "gives no answer although it succeeded", .to = done, .end = end,
                                .outputs = told});
    }
    end = ask_done(m, it, m->at, &told);
    add(c, (struct act_end){.outcome = "lost-before", .how = "gives no answer and changes nothing", .to = m->at, .end = end,
                            .outputs = told});
}

static void command_ends(struct collect *c) {
    struct machine *m = c->m;
    const bool probe = c->it->fan->step->kind == STEP_PROBE;
    const struct cluster *done = probe ? m->at : machine_effects(m, c->it, m->at);
    add(c, (struct act_end){.outcome = "ok", .to = done, .end = OUT_OK, .outputs = outputs_of(m, c->it, NULL)});
    add(c, (struct act_end){.outcome = "failed", .how = "fails", .to = m->at, .end = OUT_FAILED});
    if (probe || c->it->fan->step->kind == STEP_ASK)
        return;
    add(c, (struct act_end){.outcome = "failed", .how = "reports a failure although it succeeded", .to = done, .end = OUT_FAILED});
    add(c, (struct act_end){.outcome = "lost", .how = "gives no answer although it succeeded", .to = done, .end = OUT_UNKNOWN});
    add(c, (struct act_end){.outcome = "lost-before", .how = "gives no answer and changes nothing", .to = m->at, .end = OUT_UNKNOWN});
}

const struct act_ends *machine_act_ends(struct machine *m, struct item *it) {
    const struct step *st = it->fan->step;
    struct key k = key_of("ends");
    key_add_ptr(&k, st);
    key_add_ptr(&k, it->path);
    key_add_ptr(&k, it->with);
    key_add_ptr(&k, m->at);
    key_add_ptr(&k, it->begun);
    struct act_ends *found = st->neffects ? NULL : table_get(m->memo, k);
    if (found)
        return found;
    struct collect c = {.m = m, .it = it};
    if (st->kind == STEP_ACTION)
        action_ends(&c);
    else
        command_ends(&c);
    found = arena_new_of(m->arena, struct act_ends);
    *found = (struct act_ends){.ends = c.ends, .n = c.n};
    if (!st->neffects)
        *table_slot(m->memo, k) = found;
    return found;
}

static struct model *apply_effects(struct machine *m, const struct item *it, const struct cluster *c) {
    const struct step *st = it->fan->step;
    const struct evaluator ev = machine_evaluator(m, m->at);
    const struct scope sc = eval_scope(&ev, origin_of_item(it));
    const char *part = st->neffects == 1 && model_has(c->model, st->effects[0].path) ? st->effects[0].path : NULL;
    const struct expr *whole = part && c == m->at ? tmpl_expr(st->effects[0].value) : NULL;
    struct model *model = whole ? expr_state(ev.ld->sandbox, whole, &sc, part, m->scratch, err_new(m->scratch)) : NULL; /* this call is faster, because it creates no struct val */
    if (model)
        return model;
    const struct val *values = eval_effects(&ev, origin_of_item(it)).value; /* the plan reports effects that cannot be evaluated */
    if (part && val_len(values))
        return model_with(c->model, part, val_get(values, part));
    model = model_clone(c->model);
    (void)effects_apply(model, st, values, m->err);
    return model;
}

const struct cluster *machine_effects(struct machine *m, const struct item *it, const struct cluster *c) {
    const struct step *st = it->fan->step;
    if (!st->neffects)
        return c;
    struct key k = key_of("effects");
    key_add_ptr(&k, st);
    key_add_ptr(&k, c);
    for (size_t i = 0; i < st->neffects; i++)
        key_add_key(&k, machine_eval_key(m, origin_of_item(it), NULL, st->effects[i].value));
    const struct cluster *found = table_get(m->memo, k);
    if (found)
        return found;
    found = cluster_intern(m->set, apply_effects(m, it, c));
    *table_slot(m->memo, k) = (void *)(uintptr_t)found;
    return found;
}
