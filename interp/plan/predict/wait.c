#include "plan/predict/predict.h"

#include "runbook/reading.h"

#include <string.h>

/* An effect such as { db: "${{ … }}" } replaces a whole part. For a large part, converting the result would take most of the
 * time. */
static void predict_wait_effects(struct prediction *w, const struct frame *f, struct plan_line *l) {
    const struct step_effect *e = l->step->effects;
    const struct expr *whole = l->step->neffects == 1 && model_has(w->ev.state, e->path) ? tmpl_expr(e->value) : NULL;
    const struct scope sc = eval_scope(&w->ev, f->at);
    if (whole && expr_edit(w->ev.ld->sandbox, whole, &sc, w->ev.state, e->path, w->arena))
        part_taint(w, e->path, KNOWN_ASSUMED);
    else
        predict_effects(w, l, eval_effects(&w->ev, f->at));
}

static bool names_part(const struct expr *e, const struct part *part) {
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++)
        if (!strcmp(r->names[0], "state") && (r->n == 1 || !strcmp(r->names[1], part->name)))
            return true;
    return false;
}

/* After a successful wait, the values that made its condition false are outdated. Later steps must not be planned with them. */
static void forget_awaited_parts(struct prediction *w, const struct step *st, const struct part *changed) {
    for (const struct part *part = st->in->parts; part && part < st->in->parts + st->in->nparts; part++)
        if (!part->reading && (part == changed || names_part(st->wait, part))) {
            model_set(w->ev.state, part->name, val_unknown(w->arena, arena_printf(w->arena, "state.%s", part->name)));
            part_taint(w, part->name, KNOWN_UNKNOWN);
        }
}

struct result predict_wait(struct prediction *w, const struct frame *f, struct item *it, int64_t timeout_ms) {
    const struct step *st = it->fan->step;
    const enum known known = known_worst(f->known, known_expr(w, f, st->wait));
    const size_t at = w->nlines;
    struct evaluated r = eval_wait(&w->ev, f->at);
    struct plan_line *l = line_add(w, f, WILL_WAIT, known, NULL);
    if (r.status == CALL_ERROR)
        return result_open;
    /* after a step without an effect, the readings from before the run say nothing about the condition */
    if (r.ok && (st->neffects || !w->ev.readings_assumed || !reading_in_expr(st->in, st->wait))) {
        l->why = "the condition is already true at this point";
        l->holds = true;
        return predict_success(w, f, it, at, known);
    }
    l->timeout_ms = timeout_ms;
    if (!st->neffects && reading_in_expr(st->in, st->wait)) {
        l->known = known_worst(l->known, KNOWN_ASSUMED);
        l->why = "assumed to succeed";
        predict_assume_readings(w, it);
        return predict_success(w, f, it, at, KNOWN_ASSUMED);
    }
    if (!st->neffects && (r.status != CALL_OK || known == KNOWN_UNKNOWN)) { /* the wait may succeed, so the plan continues */
        l->known = KNOWN_UNKNOWN;
        if (r.status == CALL_UNKNOWN)
            l->why = arena_printf(w->arena, "the condition depends on %s, which is only known during the run", r.detail);
        else if (r.status == CALL_UNOBSERVED)
            l->why = arena_printf(w->arena, "the condition reads a fact that could not be observed: %s", r.detail);
        else
            l->why = "the value of the condition is only known during the run";
        return result_open;
    }
    l->known = f->maybe ? KNOWN_UNKNOWN : KNOWN_ASSUMED;
    const bool is_needed = !st->neffects && !st->continue_on_failure; /* the timeout of an optional wait blocks no step */
    const struct part *changed = w->has_unknown_change && is_needed ? doubt_of(w, f->at, st->wait).part : NULL;
    if (changed) {
        l->why = "assumed to succeed, because an earlier step has no 'effect'";
        forget_awaited_parts(w, st, changed);
        predict_assume_readings(w, it);
        return predict_success(w, f, it, at, KNOWN_ASSUMED);
    }
    if (st->neffects) {
        l->why = "assumed to succeed";
        predict_wait_effects(w, f, l);
        if (known_expr(w, f, st->wait) == KNOWN_UNKNOWN || (r = eval_wait(&w->ev, f->at)).status != CALL_OK || r.ok)
            return predict_success(w, f, it, at, KNOWN_ASSUMED);
    }
    l->will = f->maybe ? WILL_MAYBE : WILL_TIME_OUT;
    l->why = st->neffects ? "assumed to time out: the condition is false even after the 'effect' of this step"
                          : "assumed to time out: nothing in this plan makes the condition true";
    return (struct result){OUT_FAILED, KNOWN_ASSUMED};
}
