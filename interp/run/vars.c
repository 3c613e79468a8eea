#include "run/vars.h"

#include "run/observe/internal.h"
#include "run/secret/unmask.h"

bool vars_record(struct live *l) {
    struct exec *x = l->x;
    if (!l->item->fan->step->vars || l->item->vars)
        return true;
    const struct evaluated r = live_eval(l, eval_vars);
    if (!live_require(l, r))
        return false;
    struct val *d = event_data(x);
    val_map_set(x->scratch, d, "vars", r.value);
    record_event(x, EV_VARS, l->item->path, 0, d);
    return true;
}

/* ---- secrets ---- */

static const struct masked_vars *find_masked(const struct exec *x, struct origin owner) {
    const struct masked_vars *m = map_get(owner.fan ? x->run->masked_step_vars : x->run->masked_runbook_vars, owner.item->path);
    return m && m->item == owner.item && vars_values(owner) ? m : NULL;
}

static void set_var(struct exec *x, struct origin owner, const char *name, const struct val *v) {
    struct item *it = find_masked(x, owner)->item;
    *(owner.fan ? &it->vars : &it->runbook_vars) = val_map_with(x->arena, vars_values(owner), name, v);
}

void vars_forget_secrets(struct exec *x, struct origin owner) {
    const struct masked_vars *m = find_masked(x, owner);
    for (size_t i = 0; m && i < val_len(m->recorded); i++)
        set_var(x, owner, m->recorded->map.pairs[i].key, unmask_value(x, m->recorded->map.pairs[i].val, NULL));
}

/* Returns the parts that the template reads, as they were when the run computed the variable. */
static struct model *earlier_state(struct exec *x, const struct masked_vars *m, const struct runbook *rb, const struct tmpl *t) {
    struct model *state = model_new(x->spec->ld->sandbox);
    for (struct map_iter i = map_iter(parts_read_by(x, rb, t)); map_next(&i);)
        if (map_get(m->state, i.key))
            model_set(state, i.key, unmask_value(x, map_get(m->state, i.key), NULL));
    return state;
}

bool vars_restore_one(struct exec *x, struct origin owner, const char *name) {
    const struct masked_vars *m = find_masked(x, owner);
    const struct tmpl *t = tmpl_at(vars_template(owner), name);
    if (!m || !t || !val_get(m->recorded, name) || !has_unobserved(val_get(vars_values(owner), name)))
        return false;
    struct evaluator ev = x->ev;
    ev.state = earlier_state(x, m, owner.in, t);
    const struct evaluated now = eval_template(&ev, origin_of_var(x->scratch, owner, name), NULL, t);
    model_free(ev.state);
    if (!now.ok)
        return false;
    /* The masked texts can differ, because the earlier process has masked the secrets of later steps, too. */
    set_var(x, owner, name, unmask_fill(x->arena, unmask_value(x, val_get(m->recorded, name), now.value), now.value));
    return !has_unobserved(val_get(vars_values(owner), name));
}

bool vars_restore(struct exec *x, struct origin owner) {
    bool has_restored = false;
    for (size_t i = 0; i < vars_count(vars_template(owner)); i++)
        has_restored |= vars_restore_one(x, owner, vars_entry(vars_template(owner), i)->key);
    return has_restored;
}
