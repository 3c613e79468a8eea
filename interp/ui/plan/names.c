#include "ui/plan/nodes.h"

#include "plan/wording/document.h"

#include <string.h>

enum { longest_value = 60 }; /* in bytes */

/* Returns the shown step that steps.ID names in the conditions of n, or NULL. */
static const struct node *find_step(const struct node *n, const char *id) {
    for (const struct node *around = n; around; around = around->parent)
        for (const struct node *child = around->first; child; child = child->next)
            if (child->first_row && child->step->in == n->step->in && !strcmp(child->step->id, id))
                return child;
    return NULL;
}

static const char *explain_step(const struct tree_builder *b, const struct node *n, const char *id) {
    const struct node *step = find_step(n, id);
    return !step ? NULL : step->step == n->step ? "this step" : node_range(b->arena, step);
}

/* An expression calls the item of its innermost loop `item`, but the rows use this name for the outermost loop. */
static const char *explain_item(const struct tree_builder *b, const struct node *n) {
    const struct node *loop = n->parent;
    while (loop && loop->kind != NODE_LOOP)
        loop = loop->parent;
    if (!loop || (loop->placeholder && !strcmp(loop->placeholder, "item")))
        return NULL;
    if (loop->placeholder)
        return as_code(b, arena_printf(b->arena, "<%s>", loop->placeholder));
    for (size_t i = 0; loop->ninstances == 1 && !loop->instances->nspare && i < loop->instances->nturns; i++)
        if (loop->instances->turns[i].is_active)
            return loop->instances->turns[i].label;
    return NULL;
}

/* Returns the value of an input or a variable, if it is known and the same for all items. */
static const char *explain_value(const struct tree_builder *b, const struct node *n, const struct expr_ref *r) {
    const char *name = arena_printf(b->arena, "%s.%s", r->names[0], r->names[1]);
    const struct val *value = NULL;
    bool may_change = false;
    for (size_t i = 0; i < n->nconditional; i++) {
        const struct wording *w = n->conditional[i]->wording;
        if (!w)
            continue;
        const struct val *own = strcmp(r->names[0], "vars") ? w->runbook_inputs : w->vars;
        own = val_get(own, r->names[1]);
        if (!own || own->secret || plan_has_unknown(own) || (value && !val_equal(value, own)))
            return NULL;
        value = own;
        may_change |= val_get(n->conditional[i]->derived, name) != NULL;
    }
    if (!value)
        return NULL;
    struct buf text = BUF_INIT;
    val_show(value, &text, b->form == TREE_SHORT ? longest_value : 0);
    const char *shown = arena_printf(b->arena, "%s%s", may_change ? "now " : "", text.len ? text.data : "''");
    buf_done(&text);
    return shown;
}

/* names: a name such as "steps.check" → its meaning. */
static void explain_names(const struct tree_builder *b, const struct node *n, const struct expr *e, struct val *names) {
    for (const struct expr_ref *r = e ? e->refs : NULL; r && r < e->refs + e->nrefs; r++) {
        const char *root = r->names[0];
        const bool is_item = !strcmp(root, "item"), is_value = !strcmp(root, "inputs") || !strcmp(root, "vars");
        const char *meaning = is_item                  ? explain_item(b, n)
                              : r->n < 2               ? NULL
                              : !strcmp(root, "steps") ? explain_step(b, n, r->names[1])
                              : is_value               ? explain_value(b, n, r)
                                                       : NULL;
        if (meaning)
            val_map_set(b->arena, names, is_item ? root : arena_printf(b->arena, "%s.%s", root, r->names[1]),
                        val_str(b->arena, meaning));
    }
}

struct explaining {
    const struct tree_builder *b;
    const struct node *node;
    struct val *names;
};

/* A document also has expressions outside conditions. Their items have the names of the rows already. */
static void explain_steps(void *ud, const struct expr *e) {
    const struct explaining *x = ud;
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        const char *meaning = r->n > 1 && !strcmp(r->names[0], "steps") ? explain_step(x->b, x->node, r->names[1]) : NULL;
        if (meaning)
            val_map_set_text(x->b->arena, x->names, arena_printf(x->b->arena, "steps.%s", r->names[1]), meaning);
    }
}

static void explain_node(struct tree_builder *b, const struct node *n) {
    struct arena *a = b->arena;
    const struct step *st = n->step;
    struct val *names = val_map_new(a);
    explain_names(b, n, is_spare_by_condition(n) ? st->cond : n->condition, names);
    explain_names(b, n, n->exception, names);
    const struct expr *own[] = {st->wait_def ? NULL : st->wait, st->until, st->verify};
    for (size_t i = 0; n->kind == NODE_STEP && i < sizeof own / sizeof *own; i++)
        explain_names(b, n, own[i], names);
    if (b->form == TREE_DOCUMENT && n->kind == NODE_STEP)
        step_each_expr(st, explain_steps, &(struct explaining){b, n, names});
    if (!val_len(names))
        return;
    struct instance in = {0};
    struct phrase *p = say(a, &in, TEXT_DETAIL, "where");
    for (size_t i = 0; i < val_len(names); i++)
        phrase_add_text(a, p, arena_printf(a, "%s %s is %s", i ? "," : "", as_code(b, names->map.pairs[i].key),
                                           val_cstr(names->map.pairs[i].val)));
    pattern_write(b, &(struct node){.instances = &in, .ninstances = 1}, n->first_row);
}

void names_write(struct tree_builder *b, const struct node *n) {
    if (b->form == TREE_FULL)
        return;
    if ((n->nconditional || (b->form == TREE_DOCUMENT && n->nlines)) && n->first_row && !n->is_shipped)
        explain_node(b, n);
    for (const struct node *child = n->first; child; child = child->next)
        names_write(b, child);
}
