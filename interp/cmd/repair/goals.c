#include "cmd/repair/repair.h"

#include "runbook/parts.h"
#include "runbook/site/system.h"

#include <string.h>

/* A round of another layer can complete the goal of a run, as a restore of their data starts services. So each look judges the
 * missed postconditions again. One that needs more than this look has read stays missed. */

void goal_miss(struct repair *r, const struct task_of_round *task, const struct val *checks) {
    struct val *goal = val_map_new(r->arena);
    val_map_set_text(r->arena, goal, "runbook", task->runbook);
    val_map_set_text(r->arena, goal, "cluster", task->cluster);
    val_map_set(r->arena, goal, "checks", checks ? val_detach(r->arena, checks) : val_null());
    val_map_set(r->arena, r->goals, task->layer, goal);
}

static bool holds(struct app *c, const struct runbook *rb, const struct expr *e, const struct val *values) {
    struct map *parts = map_new(c->arena);
    struct model *state = model_new(c->sandbox);
    bool is_read = true, is_true = false;
    parts_of_expr(&c->loader, rb, e, parts);
    for (const struct part *part = rb->parts; part < rb->parts + rb->nparts; part++)
        if (!part->reading && val_get(values, part->name))
            model_set(state, part->name, val_get(values, part->name));
        else if (map_get(parts, part->name))
            is_read = false;
    const struct scope scope = {.lib = c->lib, .state = state};
    struct call_signal sig = {};
    const bool ok = is_read && expr_test(c->sandbox, e, &scope, c->arena, &is_true, &sig, err_new(c->arena)) == CALL_OK;
    model_free(state);
    return ok && is_true;
}

static const struct check *find_postcondition(const struct runbook *rb, const char *id) {
    for (const struct check *k = rb->post; id && k < rb->post + rb->npost; k++)
        if (k->id && !strcmp(k->id, id))
            return k;
    return NULL;
}

static bool is_reached(struct app *c, const struct val *goal, const struct val *values) {
    const struct val *checks = val_get(goal, "checks");
    const struct runbook *rb;
    if (!val_len(checks) || !runbook_load_for(&c->loader, val_get_str(goal, "runbook", ""), val_get_str(goal, "cluster", NULL),
                                              &rb, err_new(c->arena)))
        return false;
    for (size_t i = 0; i < val_len(checks); i++) {
        const struct check *k = find_postcondition(rb, val_get_str(val_at(checks, i), "id", NULL));
        if (!k || !holds(c, rb, k->expr, values))
            return false;
    }
    return true;
}

void goals_update(struct repair *r, struct app *c, const struct val *values) {
    for (size_t i = 0; i < val_len(r->goals); i++) {
        const struct val_pair *p = &r->goals->map.pairs[i];
        if (val_get_bool(r->incomplete, p->key, false) && is_reached(c, p->val, values))
            val_map_set(r->arena, r->incomplete, p->key, val_bool(r->arena, false));
    }
}
