#include "ui/plan/nodes.h"

#include "steps/change.h"

#include <string.h>

const char *row_own_id(const struct plan_row *row) {
    const struct step *st = row->line ? row->line->step : NULL;
    return st ? val_get_str(st->parent && st->parent->wrapped == st ? st->parent->doc : st->doc, "id", NULL) : NULL;
}

const struct plan_row *plan_tree_find(const struct plan_tree *t, const char *path) {
    const struct node *n = map_get(t->nodes, path);
    return n && n->kind == NODE_ROW ? n->first_row : NULL;
}

const struct plan_row *plan_tree_find_loop(const struct plan_tree *t, const char *path) {
    const struct node *n = map_get(t->nodes, path);
    return n && n->kind == NODE_LOOP && n->first_row && !n->first_row->is_hidden && !n->first_row->spare ? n->first_row : NULL;
}

struct change {
    const char *part;
    bool is_found;
};

static void note_change(void *ud, const struct step *st) {
    struct change *c = ud;
    const size_t len = strlen(c->part);
    for (size_t i = 0; i < st->neffects; i++)
        c->is_found |= !strncmp(st->effects[i].path, c->part, len) && strchr(".", st->effects[i].path[len]);
    c->is_found |= st->kind == STEP_ACTION && def_changes(st->def, c->part);
    c->is_found |= st->change && def_changes(st->change->model, c->part);
}

bool plan_tree_may_change(const struct plan_tree *t, const char *part) {
    struct change c = {.part = part};
    for (size_t i = 0; i < t->nrows; i++)
        if (t->rows[i]->unsure)
            each_hidden_step(t->rows[i]->line->step, note_change, &c);
    return c.is_found;
}
