#include "plan/wording/wording_priv.h"

#include "runbook/vars.h"

/* Makes the lines for the steps inside a step that the prediction does not enter. */

/* Returns the value that a used runbook gets for an input, or NULL if only the run knows it. */
static const struct val *find_input(const struct writer *w, const struct step *st, const struct input *in) {
    const struct tmpl *given = tmpl_at(st->with, in->name);
    const struct val *value = given ? writer_evaluate(w, given) : val_null();
    if (!value || input_is_open(value) || (st->with && tmpl_expr(st->with)))
        return NULL;
    if (val_is_null(value) && in->def)
        value = tmpl_is_const(in->def) ? tmpl_source(in->def) : NULL;
    if (val_is_null(value))
        return value;
    return input_convert(w->arena, in, w->ld->site, value, in->mark, &value, err_new(w->arena)) ? value : NULL;
}

/* Returns the writer for the steps of the runbook that st uses. */
static struct writer enter_runbook(struct writer outer, const struct step *st) {
    struct arena *a = outer.arena;
    struct val *inputs = val_map_new(a), *vars = val_map_new(a), *unsettled = val_map_new(a);
    struct writer w = {.arena = a, .sandbox = outer.sandbox, .ld = outer.ld, .is_unexpected = true,
                       .spare_inputs = outer.spare_inputs, .unsettled = unsettled};
    w.scope = (struct scope){.lib = outer.scope.lib, .site = outer.scope.site, .run = outer.scope.run, .inputs = inputs};
    outer.has_state = false;
    for (const struct input *in = st->sub->inputs; in && in < st->sub->inputs + st->sub->ninputs; in++) {
        const struct val *value = find_input(&outer, st, in);
        const char *name = arena_printf(a, "inputs.%s", in->name);
        val_map_set(a, inputs, in->name, value ? value : val_unknown(a, name));
        if (val_get(outer.unsettled, "item"))
            val_map_set(a, unsettled, name, val_bool(a, false));
    }
    w.scope.names = vars_add_name(a, NULL, vars);
    writer_add_vars(&w, st->sub->vars);
    return w;
}

/* The title and the losses describe a shipped runbook, and its contract limits it (run/contract.h). */
void writer_add_runbook(struct writer w, struct wording *top, size_t *cap, struct plan_line owner) {
    const struct step *st = owner.step;
    if (!st->sub || files_has_embedded(w.ld->files, st->sub->src))
        return;
    owner.step = st->sub->root;
    owner.is_shipped = false;
    writer_add_inside(enter_runbook(w, st), top, cap, owner);
}

void writer_add_inside(struct writer w, struct wording *top, size_t *cap, struct plan_line owner) {
    writer_add_runbook(w, top, cap, owner);
    const struct step *st = owner.step;
    for (size_t i = 0; i < st->nchildren + st->nrescue; i++) {
        struct writer inner = w;
        inner.has_state = false;
        inner.is_inside = true;
        const bool is_rescue = i >= st->nchildren;
        const struct step *child = is_rescue ? st->rescue[i - st->nchildren] : st->children[i];
        const bool is_fallback = is_rescue || (i && st->kind == STEP_FIRST_OF);
        const bool is_spare = is_fallback || (owner.will != WILL_NOT && owner.will != WILL_MAYBE);
        struct plan_line l = {.path = path_step(w.arena, owner.path, child),
                              .step = child,
                              .depth = owner.depth + 1,
                              .late = owner.late,
                              .is_in_change = owner.is_in_change || child->change,
                              .will = is_spare ? WILL_ELSE : owner.will,
                              .unsure = owner.will == WILL_MAYBE,
                              .is_shipped = owner.is_shipped,
                              .known = owner.known};
        l.wording = writer_make_line(&inner, &l, false);
        if (!l.wording)
            continue;
        *arena_push(w.arena, top->inside, top->ninside, *cap) = l;
        writer_add_inside(inner, top, cap, l);
    }
}
