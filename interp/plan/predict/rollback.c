#include "plan/rollback.h"

#include "plan/predict/predict.h"
#include "plan/wording/reading_words.h"
#include "plan/wording/wording.h"
#include "steps/guard.h"

/* Continues the prediction in the tree of a real run. Its finished steps have their recorded results, and a step can be half
 * done. */

static void predict_due(struct prediction *w, struct frame f, struct item *owner, const enum step_role *role);

/* quorate has observed only the parts of the main runbook. A reading of another runbook can have the same name. */
static void forget_inner_parts(struct prediction *w, const struct item *it) {
    for (; it->fan; it = it->fan->owner)
        for (size_t i = 0; it->rb && !it->undoing && i < it->rb->nparts; i++) {
            const struct part *part = &it->rb->parts[i];
            if (!part->reading && model_has(w->ev.state, part->name))
                continue;
            model_set(w->ev.state, part->name, val_unknown(w->arena, arena_printf(w->arena, "state.%s", part->name)));
            part_taint(w, part->name, KNOWN_UNKNOWN);
        }
}

static struct result continue_group(struct prediction *w, struct frame f, struct item *it) {
    struct frame inner = f;
    inner.depth++;
    forget_inner_parts(w, it);
    (void)line_add(w, &f, WILL_RUN, f.known, NULL);
    predict_due(w, inner, it, NULL);
    if (guard_is_due(it)) {
        inner.outcome = guard_outcome(it);
        guard_clean(&w->agenda, it, NULL);
        predict_due(w, inner, it, NULL);
    }
    if (item_has_alternatives(it) && item_chosen_alternative(it))
        predict_else_inside(w, inner, it, item_chosen_alternative(it)->step->id);
    const struct result r = {inside_outcome(it), KNOWN_ASSUMED};
    it->outputs = val_unknown(w->arena, arena_printf(w->arena, "%s.outputs", it->path));
    doubt_note_result(w, it);
    return it->fan->step->nrescue && !it->rescuing ? predict_rescue(w, f, it, r) : r;
}

static struct result continue_item(struct prediction *w, struct frame f, struct item *it) {
    if (it->status == ITEM_INSIDE)
        return continue_group(w, f, it);
    if (it->fan->winner) {
        predict_else(w, &f, it->fan->winner->path);
        return (struct result){OUT_SKIPPED, f.known};
    }
    it->status = ITEM_NEW; /* an action with an unknown outcome can run again */
    it->retries = 0;
    return predict_item(w, &f, it);
}

static void continue_step(struct prediction *w, struct frame f, struct fan *fan) {
    doubt_note_step(w, fan);
    if (fan->step->for_each) {
        line_add(w, &f, WILL_EACH, f.known, NULL)->items = fan->count - fan->over;
        f.depth++;
    }
    for (struct item *it = fan->items; it < fan->items + fan->nitems && !predict_has_errors(w); it++) {
        if (it->status == ITEM_OVER)
            continue;
        f.at = origin_of_item(it);
        const struct result r = continue_item(w, f, it);
        if (fan->status == FAN_OPEN)
            predict_end_item(w, it, r);
    }
}

/* Replaces the lines of a step by its text in the runbook, with the values that can be computed. */
static void show_despite_error(struct prediction *w, const struct frame *f, struct fan *fan, size_t first_line) {
    const char *warning = arena_printf(w->arena, "'%s' is expected to fail: %s", fan->path, eval_error_text(w->arena, w->ev.err));
    val_map_set(w->arena, w->warnings, warning, val_null());
    w->ev.err = w->ev.invalid = err_new(w->arena);
    w->nlines = first_line;
    struct plan_line *l = line_add(w, f, WILL_NOT, KNOWN_UNKNOWN, NULL);
    for (size_t i = 0; l->wording && i <= l->wording->ninside; i++) {
        struct plan_line *shown = i ? &l->wording->inside[i - 1] : l;
        shown->unsure |= shown->will == WILL_NOT;
        shown->will = shown->will == WILL_NOT ? WILL_MAYBE : shown->will;
    }
    fan->result = val_unknown(w->arena, fan->path);
}

static struct fan *find_due(const struct item *owner, const enum step_role *role) {
    for (struct fan *fan = owner->fans; fan < owner->fans + owner->nfans; fan++)
        if ((!role || fan->step->role == *role) && (fan->status == FAN_OPEN || fan_is_due(fan)))
            return fan;
    return NULL;
}

/* role NULL: the steps with any role. */
static void predict_due(struct prediction *w, struct frame f, struct item *owner, const enum step_role *role) {
    for (struct fan *fan; (fan = find_due(owner, role));) {
        const size_t first_line = w->nlines;
        f.at = origin_of_fan(fan);
        f.untried = w->ev.state;
        if (fan->status == FAN_OPEN)
            continue_step(w, f, fan);
        else
            result_mark(w, fan->path, predict_step(w, f, fan));
        if (predict_has_errors(w))
            show_despite_error(w, &f, fan, first_line);
        if (fan->status != FAN_OVER)
            fan_end(&w->agenda, fan, OUT_OK);
        w->agenda.n = 0;
    }
}

void rollback_predict(struct prediction *w, struct item *owner, struct plan_section *section) {
    const struct frame f = {.outcome = section->role == ROLE_ALWAYS ? owner->cleanup_outcome : NULL};
    owner->cleanup_outcome = NULL; /* see predict_if */
    section->first = w->nlines;
    forget_inner_parts(w, owner);
    predict_due(w, f, owner, &section->role);
    section->end = w->nlines;
}

struct prediction *rollback_predict_begin(struct arena *a, const struct plan_spec *spec, struct plan *p) {
    struct prediction *w = arena_new_of(a, struct prediction);
    const struct evaluator ev = {.arena = a, .ld = spec->ld, .state = model_clone(spec->state), .site = spec->site,
                                 .run = spec->run, .predicts = true, .err = err_new(a)};
    p->warnings = val_map_new(a);
    p->limit = val_get(spec->run, "limit");
    const struct scope scope = bind_scope(spec->bind);
    p->readings = reading_words(a, spec->ld->sandbox, p->rb, &scope);
    *w = prediction_begin(&ev, spec, p);
    w->has_records = true;
    w->has_spare_change = true; /* quorate does not plan again after the approval, so each fact of the state can change */
    return w;
}

void rollback_predict_end(struct prediction *w, const struct plan_spec *spec, struct plan *p) {
    prediction_end(w, p);
    if (!plan_state_val(w->arena, w->ev.state, p->rb, &p->after, w->ev.err))
        p->after = val_map_new(w->arena);
    model_free(w->ev.state);
    plan_complete(w->arena, spec, p);
}
