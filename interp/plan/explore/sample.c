#include "plan/explore/sample.h"

static void add_targets(struct arena *a, struct val *targets, const struct val *v, const char *step) {
    if (val_cstr(v) && !v->secret && !val_get(targets, val_cstr(v)))
        val_map_set(a, targets, val_cstr(v), val_str(a, step));
    for (size_t i = 0; i < val_len(v); i++)
        add_targets(a, targets, val_is(v, VAL_LIST) ? val_at(v, i) : v->map.pairs[i].val, step);
}

/* Returns the result of PART.sample, or NULL. If the func cannot decide, for example because a fact was not observed, the
 * exploration uses the whole part. */
static const struct val *ask_family(struct arena *a, const struct explore_spec *spec, const char *part, struct err *err) {
    if (!model_has(spec->state, part) || !library_has(spec->ld->lib, arena_printf(a, "%s.sample", part)))
        return NULL;
    struct val *targets = val_map_new(a), *given = val_map_new(a);
    for (size_t i = 0; i < spec->plan->nlines; i++)
        add_targets(a, targets, spec->plan->lines[i].with, spec->plan->lines[i].step->id);
    val_map_set(a, given, "all", bind_inputs(spec->bind));
    val_map_set(a, given, "targets", targets);
    val_map_set(a, given, "attested", names_as_set(a, val_get(spec->run, "attested")));
    const struct val *after = val_get(spec->plan->after, part);
    val_map_set(a, given, "after", after ? after : val_null());
    const struct scope scope = {.lib = spec->ld->lib, .state = spec->state, .inputs = given};
    const char *text = arena_printf(a, "%s.sample(state, inputs.all, inputs.targets, inputs.attested, inputs.after)", part);
    struct call_signal sig = {0};
    struct expr *e;
    const struct val *r = NULL;
    const bool ok = expr_parse(spec->ld->sandbox, a, text, mark_none(), &e, err) &&
                    expr_eval(spec->ld->sandbox, e, &scope, a, &r, &sig, err) == CALL_OK;
    return ok && val_get(r, "state") ? r : NULL;
}

/* Returns v itself if none of its lists has such a name. */
static const struct val *without(struct arena *a, const struct val *v, const struct val *left_out) {
    if (!val_is(v, VAL_LIST) && !val_is(v, VAL_MAP))
        return v;
    const bool is_list = val_is(v, VAL_LIST);
    struct val *r = is_list ? val_list_new(a) : val_map_new(a);
    bool is_same = true;
    for (size_t i = 0; i < val_len(v); i++) {
        const struct val *old = is_list ? val_at(v, i) : v->map.pairs[i].val, *item = without(a, old, left_out);
        const bool is_dropped = is_list && val_cstr(old) && val_get(left_out, val_cstr(old));
        is_same &= !is_dropped && item == old;
        if (!is_list)
            val_map_set(a, r, v->map.pairs[i].key, item);
        else if (!is_dropped)
            val_list_add(a, r, item);
    }
    return is_same ? v : r;
}

struct sample sample_take(struct arena *a, const struct explore_spec *spec, bool may_reduce, struct err *err) {
    struct sample s = {.inputs = bind_inputs(spec->bind), .vars = bind_vars(spec->bind)};
    for (size_t i = 0; may_reduce && spec->plan && i < spec->rb->nparts; i++) {
        const char *part = spec->rb->parts[i].name;
        const struct val *r = ask_family(a, spec, part, err);
        if (!r)
            continue;
        struct model *sharing = model_with(s.state ? s.state : spec->state, part, val_get(r, "state"));
        model_free(s.state);
        s.state = model_clone(sharing);
        model_free(sharing);
        s.inputs = without(a, s.inputs, val_get(r, "left_out"));
        s.vars = without(a, s.vars, val_get(r, "left_out"));
    }
    if (!s.state)
        s.state = model_clone(spec->state);
    return s;
}
