/* Finds the steps that can still run. They come from the tree of the run, because a prediction can miss a step. */
#include "run/resume/rest.h"

#include "run/events/fold.h"
#include "steps/guard.h"
#include "steps/rules.h"

static void scope_add(struct arena *a, const struct step *st, const char *use, struct val *scope);

static void add_steps(struct arena *a, struct step *const *steps, size_t n, const char *owner, struct val *scope) {
    for (size_t i = 0; i < n; i++)
        scope_add(a, steps[i], path_step(a, owner, steps[i]), scope);
}

static void scope_add(struct arena *a, const struct step *st, const char *use, struct val *scope) {
    if (val_get(scope, use))
        return;
    val_map_set(a, scope, use, val_bool(a, true));
    add_steps(a, st->children, st->nchildren, use, scope);
    add_steps(a, st->rescue, st->nrescue, use, scope);
    add_steps(a, st->undo, st->nundo, use, scope);
    if (st->sub)
        add_steps(a, st->sub->root->children, st->sub->root->nchildren, use, scope);
}

static bool can_continue(const struct fan *f) {
    if (f->status == FAN_OVER && !fan_blocks(f))
        return false;
    for (; f; f = f->owner->fan)
        if (f->list != f->owner->fans || (f->owner->status == ITEM_OVER && !outcome_is_bad(f->owner->outcome)))
            return false;
    return true;
}

/* Whether an item of the step can still begin from its start. */
static bool has_item_left(const struct fan *f) {
    bool found = !f->nitems;
    for (size_t i = 0; !found && i < f->nitems; i++)
        found = f->items[i].status == ITEM_NEW || f->items[i].status == ITEM_ASKED || f->items[i].status == ITEM_RETRYING ||
                (f->items[i].status == ITEM_OVER && f->items[i].outcome != OUT_UNKNOWN && outcome_is_bad(f->items[i].outcome) &&
                 !f->items[i].nfans);
    return found;
}

/* The undo steps of a step that has succeeded keep their approval, because they belong to the values that it has used. */
const struct val *scope_of_rest(struct arena *a, const struct run *r) {
    struct val *whole = val_map_new(a), *scope = val_map_new(a), *undone = val_map_new(a);
    struct map *begun = map_new(a);
    struct passed_check *checks;
    for (size_t i = run_passed_checks(a, r, &checks); i-- > 0;)
        if (checks[i].runs || checks[i].is_recent)
            val_map_set(a, scope, path_use(a, checks[i].fan->path), val_bool(a, false));
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        const struct fan *f = i.value;
        const char *use = path_use(a, f->path);
        if (can_continue(f) && has_item_left(f))
            scope_add(a, f->step, use, whole);
        else if (can_continue(f))
            add_steps(a, f->step->rescue, f->step->nrescue, use, whole);
        if (can_continue(f))
            val_map_set(a, scope, use, val_bool(a, !f->nitems));
        if (f->ended[OUT_OK])
            add_steps(a, f->step->undo, f->step->nundo, use, undone);
        if (f->nitems)
            map_put(begun, use, begun);
    }
    for (const struct val_pair *p = whole->map.pairs; p && p < whole->map.pairs + val_len(whole); p++)
        if (!val_get(undone, p->key))
            val_map_set(a, scope, p->key, val_bool(a, !map_get(begun, p->key)));
    return scope;
}

const struct val *scope_of_rollback(struct arena *a, const struct plan *rollback) {
    struct val *scope = val_map_new(a);
    for (size_t i = 0; i < rollback->nlines; i++)
        scope_add(a, rollback->lines[i].step, path_use(a, rollback->lines[i].path), scope);
    return scope;
}

static bool contains_loss(const struct step *st) {
    bool found = st->role != ROLE_ALWAYS && (step_can_lose(st) || (st->sub && contains_loss(st->sub->root)));
    for (size_t i = 0; !found && st->role != ROLE_ALWAYS && i < st->nchildren + st->nrescue; i++)
        found = contains_loss(i < st->nchildren ? st->children[i] : st->rescue[i - st->nchildren]);
    return found;
}

bool run_has_loss_left(const struct run *r) {
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        const struct fan *f = i.value;
        if (!can_continue(f) || fan_is_cleanup(f) || !has_item_left(f))
            continue;
        for (const struct fan *around = f; around; around = around->owner->fan) /* a group can declare the loss of its steps */
            if (around == f ? contains_loss(f->step) : around->step->change && step_can_lose(around->step))
                return true;
    }
    return false;
}

static void list_steps(struct arena *a, const struct runbook *rb, const char *owner, const struct val *scope,
                       struct steps_left *to) {
    for (size_t i = 0; i < rb->nall; i++) {
        const char *use = step_use(a, owner, rb->all[i]);
        if (!scope || val_get(scope, use))
            *arena_push(a, to->items, to->n, to->cap) = (struct step_left){rb->all[i], use};
        if (rb->all[i]->sub)
            list_steps(a, rb->all[i]->sub, use, scope, to);
    }
}

struct steps_left scope_steps(struct arena *a, const struct runbook *rb, const struct val *scope) {
    struct steps_left all = {0};
    list_steps(a, rb, "", scope, &all);
    return all;
}
