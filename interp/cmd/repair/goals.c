#include "cmd/repair/repair.h"

#include "runbook/site/system.h"

#include <string.h>

/* A round of another layer can complete the goal of a run, as a restore of their data starts services. So each look judges the
 * missed postconditions again. One that needs more than the state stays missed. */

void goal_miss(struct repair *r, const struct task_of_round *task, const struct val *checks) {
    struct val *goal = val_map_new(r->arena);
    val_map_set_text(r->arena, goal, "runbook", task->runbook);
    val_map_set_text(r->arena, goal, "cluster", task->cluster);
    val_map_set(r->arena, goal, "checks", checks ? val_detach(r->arena, checks) : val_null());
    val_map_set(r->arena, r->goals, task->layer, goal);
}

static bool holds(struct app *c, const struct runbook *rb, const char *id, const struct model *state) {
    const struct scope scope = {.lib = c->lib, .state = state};
    for (const struct check *k = rb->post; id && k < rb->post + rb->npost; k++) {
        struct call_signal sig = {0};
        bool is_true = false;
        if (k->id && !strcmp(k->id, id))
            return expr_test(c->sandbox, k->expr, &scope, c->arena, &is_true, &sig, err_new(c->arena)) == CALL_OK && is_true;
    }
    return false;
}

static bool is_reached(struct app *c, const struct val *goal, const struct val *values) {
    const struct val *checks = val_get(goal, "checks");
    const struct runbook *rb;
    if (!val_len(checks) || !runbook_load_for(&c->loader, val_get_str(goal, "runbook", ""), val_get_str(goal, "cluster", NULL),
                                              &rb, err_new(c->arena)))
        return false;
    struct model *state = model_new(c->sandbox);
    for (const struct part *part = rb->parts; part < rb->parts + rb->nparts; part++)
        if (!part->reading && val_get(values, part->name))
            model_set(state, part->name, val_get(values, part->name));
    bool has_all = true;
    for (size_t i = 0; has_all && i < val_len(checks); i++)
        has_all = holds(c, rb, val_get_str(val_at(checks, i), "id", NULL), state);
    model_free(state);
    return has_all;
}

void goals_update(struct repair *r, struct app *c, const struct val *values) {
    for (size_t i = 0; i < val_len(r->goals); i++) {
        const struct val_pair *p = &r->goals->map.pairs[i];
        if (val_get_bool(r->incomplete, p->key, false) && is_reached(c, p->val, values))
            val_map_set(r->arena, r->incomplete, p->key, val_bool(r->arena, false));
    }
}
