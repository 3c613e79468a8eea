#include "runbook/load.h"

#include <string.h>

/* The steps of one list. A step can only need steps of the same list. */
struct list {
    struct step **steps;
    size_t n;
    struct map *by_id;
};

/* ---- needs ---- */

static void unknown_need(struct loading *ld, const struct list *l, const struct step *st, const struct val *need) {
    const char **names = arena_array(ld->arena, const char *, l->n + 1);
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++)
        if (l->steps[i] != st)
            names[n++] = l->steps[i]->id;
    const char *id = val_cstr(need);
    struct diag *d = err_add(ld->err, need->mark, "unknown-step", "'%s' cannot need '%s'. 'needs' accepts only other steps of the same list",
                             st->id, id ? id : "?");
    diag_accepted(ld->err, d, id ? id : "", names, n);
}

static void read_need(struct loading *ld, const struct list *l, struct step *st, const struct val *need) {
    const char *id = val_cstr(need);
    struct step *s = id ? map_get(l->by_id, id) : NULL;
    bool broken = false;
    if (id && !s)
        (void)step_find(ld, st->parent, id, &broken);
    if (broken)
        return;
    if (!s || s == st) {
        unknown_need(ld, l, st, need);
        return;
    }
    for (size_t i = 0; i < st->nneeds; i++)
        if (st->needs[i] == s)
            return;
    st->needs[st->nneeds++] = s;
}

static void read_needs(struct loading *ld, const struct list *l, struct step *st, const struct val *v) {
    st->needs = arena_array(ld->arena, struct step *, val_len(v) + 1);
    if (val_is(v, VAL_STRING))
        read_need(ld, l, st, v);
    for (size_t i = 0; i < val_len(v); i++)
        read_need(ld, l, st, val_at(v, i));
}

static void need_previous(struct loading *ld, struct step *st, struct step *previous) {
    st->needs = arena_array(ld->arena, struct step *, 1);
    st->needs[st->nneeds++] = previous;
}

static void find_users(struct loading *ld, const struct list *l) {
    for (size_t i = 0; i < l->n; i++)
        for (size_t k = 0; k < l->steps[i]->nneeds; k++)
            l->steps[i]->needs[k]->nusers++;
    for (size_t i = 0; i < l->n; i++) {
        l->steps[i]->users = arena_array(ld->arena, struct step *, l->steps[i]->nusers + 1);
        l->steps[i]->nusers = 0;
    }
    for (size_t i = 0; i < l->n; i++)
        for (size_t k = 0; k < l->steps[i]->nneeds; k++) {
            struct step *need = l->steps[i]->needs[k];
            need->users[need->nusers++] = l->steps[i];
        }
}

/* ---- cycles ---- */

/* Returns a step from the `needs` of st. Skips the steps that find_cycle has removed. left[i]: the number of remaining needs of the step with the index i. */
static struct step *needed_and_left(const struct step *st, const size_t *left) {
    for (size_t i = 0; i < st->nneeds; i++)
        if (left[st->needs[i]->index])
            return st->needs[i];
    return NULL;
}

static void tell_cycle(struct loading *ld, struct step *start, const size_t *left) {
    const uint32_t stamp = ++ld->stamp;
    struct step *st = start;
    while (ld->seen[st->index] != stamp) {
        ld->seen[st->index] = stamp;
        st = needed_and_left(st, left);
    }
    const struct step *first = st;
    struct buf b = BUF_INIT;
    do {
        buf_printf(&b, "%s -> ", st->id);
        st = needed_and_left(st, left);
    } while (st != first);
    buf_adds(&b, first->id);
    err_add(ld->err, first->mark, "cycle", "these steps need each other, so none of them can start: %s", b.data);
    buf_done(&b);
}

/* Repeatedly removes the steps that have no remaining needs. If any steps remain, their dependencies contain a cycle. */
static void find_cycle(struct loading *ld, const struct list *l, size_t *left) {
    struct step **free = arena_array(ld->arena, struct step *, l->n + 1);
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++) {
        left[l->steps[i]->index] = l->steps[i]->nneeds;
        if (!l->steps[i]->nneeds)
            free[n++] = l->steps[i];
    }
    for (size_t i = 0; i < n; i++)
        for (size_t k = 0; k < free[i]->nusers; k++)
            if (!--left[free[i]->users[k]->index])
                free[n++] = free[i]->users[k];
    for (size_t i = 0; n < l->n && i < l->n; i++)
        if (left[l->steps[i]->index]) {
            tell_cycle(ld, l->steps[i], left);
            return;
        }
}

/* ---- every list ---- */

/* Steps of first_of have no `needs`, because each alternative starts only after the alternative before it has failed or was skipped. */
static void no_needs(struct loading *ld, struct step *st, const struct val *needs) {
    st->needs = arena_array(ld->arena, struct step *, 1);
    if (needs)
        err_add(ld->err, needs->mark, "needs-of-alternative",
                "'%s' cannot have 'needs', because the steps of 'first_of' are always tried in order", st->id);
}

static void children_load(struct loading *ld, struct step *st, size_t *left);

static void list_load(struct loading *ld, struct step **steps, size_t n, bool alternatives, size_t *left) {
    struct list l = {.steps = steps, .n = n, .by_id = map_new(ld->arena)};
    for (size_t i = n; i--;) /* if several steps have the same ID, `needs` refers to the first of them. step.c has reported the error */
        map_put(l.by_id, steps[i]->id, steps[i]);
    for (size_t i = 0; i < n; i++) {
        struct step *st = steps[i];
        const struct val *needs = val_get(st->doc, "needs");
        if (alternatives)
            no_needs(ld, st, needs);
        else if (needs)
            read_needs(ld, &l, st, needs);
        else if (i)
            need_previous(ld, st, steps[i - 1]);
        children_load(ld, st, left);
        list_load(ld, st->rescue, st->nrescue, false, left);
        list_load(ld, st->undo, st->nundo, false, left);
    }
    find_users(ld, &l);
    find_cycle(ld, &l, left);
}

static void children_load(struct loading *ld, struct step *st, size_t *left) {
    if (!st->nchildren)
        return;
    list_load(ld, st->children, st->nsetup, false, left);
    list_load(ld, st->children + st->nsetup, st->nchildren - st->nsetup - st->nalways, st->kind == STEP_FIRST_OF, left);
    list_load(ld, st->children + st->nchildren - st->nalways, st->nalways, false, left);
}

void graph_load(struct loading *ld) {
    ld->seen = arena_array(ld->arena, uint32_t, ld->rb->nall + 1);
    ld->stack = arena_array(ld->arena, const struct step *, ld->rb->nall + 1);
    children_load(ld, ld->rb->root, arena_array(ld->arena, size_t, ld->rb->nall + 1));
}
