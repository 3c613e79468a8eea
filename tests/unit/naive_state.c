#include "naive_state.h"

#include <stdlib.h>

int naive_lists(struct instances *p, const struct naive_list *l, int owner, int value, bool first_of) {
    if (!l->n)
        return -1;
    if (p->nlists == NAIVE_ITEMS || p->nfans + l->n > NAIVE_FANS) {
        p->too_many = true;
        return -1;
    }
    const int at = p->nlists++, first = p->nfans;
    p->lists[at] = (struct list){.owner = owner, .first = first, .n = l->n, .first_of = first_of};
    p->nfans += l->n;
    for (int i = 0; i < l->n && !p->too_many; i++) {
        const struct naive_step *st = l->steps[i];
        const int n = st->nitems ? st->nitems : 1;
        if (p->nitems + n > NAIVE_ITEMS) {
            p->too_many = true;
            break;
        }
        p->fans[first + i] = (struct fan_of){.step = st, .list = at, .place = i, .first = p->nitems, .n = n};
        p->nitems += n;
        for (int k = 0; k < n && !p->too_many; k++) {
            const int item = p->fans[first + i].first + k, v = st->nitems ? st->items[k] : value;
            p->items[item] = (struct item_of){.fan = first + i, .value = v};
            p->items[item].inside = naive_lists(p, &st->inside, item, v, st->kind == NAIVE_FIRST);
            p->items[item].rescue = naive_lists(p, &st->rescue, item, v, false);
        }
    }
    return at;
}

static bool is_bad(const struct instances *p, const struct now *s, int fan) {
    const int end = s->fan[fan].end;
    return s->fan[fan].blocked || end == END_UNKNOWN || (end == END_FAILED && !p->fans[fan].step->go_on);
}

int naive_value_of(const struct instances *p, const struct now *s, int item, struct naive_value v) {
    return v.kind == VALUE_CONST ? v.k : v.kind == VALUE_ITEM ? p->items[item].value : s->w.n[v.var] + v.k;
}

bool naive_holds(const struct instances *p, const struct now *s, int list, struct naive_expr e) {
    const int v = e.test == TEST_EQ || e.test == TEST_GE || e.test == TEST_LT ? s->w.n[e.var] : 0;
    switch (e.test) {
    case TEST_EQ:
        return v == e.k;
    case TEST_GE:
        return v >= e.k;
    case TEST_LT:
        return v < e.k;
    case TEST_WORD:
        return (int)s->w.word == e.k;
    case TEST_FAILED: {
        const int end = s->fan[p->lists[list].first + e.k].end;
        return end == END_FAILED || end == END_UNKNOWN;
    }
    case TEST_SKIPPED:
        return s->fan[p->lists[list].first + e.k].end == END_SKIPPED;
    case TEST_NONE:
    case TEST_UNKNOWN:
        break;
    }
    abort();
}

/* ---- the end of items, steps and lists ---- */

void naive_fan_ends(struct now *s, int fan, enum end end, bool blocked) {
    s->fan[fan].status = FAN_OVER;
    s->fan[fan].end = (unsigned char)end;
    s->fan[fan].blocked = blocked;
}

/* A list has ended when all its steps have ended, or when a first_of needs no further alternative. */
static bool list_over(const struct instances *p, const struct now *s, int list, enum end *ret) {
    const struct list *l = &p->lists[list];
    bool bad = false, unknown = false;
    for (int i = l->first; i < l->first + l->n; i++) {
        const struct fan_of *f = &p->fans[i];
        const bool opened = f->n && s->item[f->first].status == ITEM_OVER && !s->item[f->first].dropped;
        const bool already = s->fan[i].end == END_SKIPPED && opened; /* skipped because its `unless` holds */
        if (l->first_of && s->fan[i].status == FAN_OVER && (s->fan[i].end == END_OK || s->fan[i].end == END_UNKNOWN || already)) {
            *ret = already ? END_OK : s->fan[i].end;
            return true;
        }
        if (s->fan[i].status != FAN_OVER)
            return false;
        bad |= is_bad(p, s, i);
        unknown |= s->fan[i].end == END_UNKNOWN;
    }
    *ret = l->first_of ? END_FAILED : !bad ? END_OK : unknown ? END_UNKNOWN : END_FAILED;
    return true;
}

/* Whether effects predict every change of the step. */
static bool is_modelled(const struct naive_step *st) {
    bool all = st->kind != NAIVE_COMMAND || st->effect;
    for (int i = 0; i < st->inside.n; i++) {
        const struct naive_step *in = st->inside.steps[i];
        all &= is_modelled(in);
        for (int k = 0; k < in->rescue.n; k++)
            all &= is_modelled(in->rescue.steps[k]);
    }
    return all;
}

void naive_item_verified(const struct instances *p, struct now *s, int item, enum end end) {
    const struct item_of *it = &p->items[item];
    const struct naive_step *st = p->fans[it->fan].step;
    if (end == END_FAILED && ++s->item[item].attempt < st->attempts) {
        s->item[item].status = ITEM_READY;
        return;
    }
    if (end == END_FAILED && it->rescue >= 0) {
        s->item[item].status = ITEM_RESCUING;
        return;
    }
    naive_item_ends(p, s, item, end);
}

bool naive_has_others(const struct instances *p, const struct now *s, int item) {
    bool others = false;
    for (int i = 0; i < p->nitems; i++) {
        const int status = s->item[i].status;
        others |= i != item && (status == ITEM_READY || status == ITEM_ACTING || status == ITEM_WAITING || status == ITEM_SETTLING);
    }
    return others;
}

void naive_item_done(const struct instances *p, struct now *s, int item, enum end end) {
    const struct fan_of *f = &p->fans[p->items[item].fan];
    if (end == END_OK && f->step->verify.test && !naive_holds(p, s, f->list, f->step->verify)) {
        if (!is_modelled(f->step)) {
            s->item[item].status = ITEM_OPEN; /* go_on() tries both results of `verify` */
            return;
        }
        end = END_FAILED;
    }
    naive_item_verified(p, s, item, end);
}

void naive_item_ends(const struct instances *p, struct now *s, int item, enum end end) {
    const int fan = p->items[item].fan;
    const struct fan_of *f = &p->fans[fan];
    s->item[item].status = ITEM_OVER;
    s->item[item].end = (unsigned char)end;
    int n[END_SKIPPED + 1] = {0}, busy = 0, over = 0, dropped = 0;
    for (int i = f->first; i < f->first + f->n; i++) {
        dropped += s->item[i].dropped;
        n[s->item[i].end]++;
        over += s->item[i].status == ITEM_OVER;
        busy += s->item[i].status != ITEM_OVER && s->item[i].status != ITEM_NEW && !(s->item[i].status == ITEM_READY && !s->item[i].attempt);
    }
    if (f->step->try_each) {
        if (end != END_FAILED && !s->item[item].dropped) /* END_SKIPPED: `unless` holds, so no other item is tried */
            naive_fan_ends(s, fan, end == END_SKIPPED ? END_OK : end, false);
        else if (over == f->n)
            naive_fan_ends(s, fan, dropped ? END_SKIPPED : END_FAILED, false);
        return;
    }
    const bool gave_up = n[END_FAILED] + n[END_UNKNOWN] > f->step->max_failures;
    if (gave_up ? busy > 0 : over < f->n)
        return;
    for (int i = f->first; i < f->first + f->n; i++)
        if (s->item[i].status == ITEM_READY)
            s->item[i].status = ITEM_NEW; /* the item was ready, but never began */
    if (!gave_up && f->n > 1 && n[END_SKIPPED] < f->n) /* max_failures tolerates the failed items */
        end = END_OK;
    else
        end = n[END_UNKNOWN] ? END_UNKNOWN : n[END_FAILED] ? END_FAILED : n[END_SKIPPED] == f->n ? END_SKIPPED : END_OK;
    naive_fan_ends(s, fan, end, false);
}

/* ---- changes that need no action, wait or event ---- */

static bool list_is_on(const struct instances *p, const struct now *s, int list) {
    const int owner = p->lists[list].owner;
    if (owner < 0)
        return true;
    return s->item[owner].status == (p->items[owner].inside == list ? ITEM_INSIDE : ITEM_RESCUING);
}

static bool turn_has_come(const struct instances *p, const struct now *s, int fan, bool *ret_blocked) {
    const struct fan_of *f = &p->fans[fan];
    const struct list *l = &p->lists[f->list];
    *ret_blocked = false;
    for (int i = 0; i < l->n; i++) {
        const bool needs = l->first_of ? i < f->place : f->step->own_needs ? f->step->needs >> i & 1 : i == f->place - 1;
        if (!needs)
            continue;
        if (s->fan[l->first + i].status != FAN_OVER)
            return false;
        *ret_blocked |= !l->first_of && is_bad(p, s, l->first + i);
    }
    return true;
}

static bool is_act(const struct naive_step *st) {
    return st->kind <= NAIVE_COMMAND;
}

/* Starts an item. An action only becomes ready here, and can begin later. The action's `unless` is checked when the action begins. */
static void item_turn(const struct instances *p, struct now *s, int item) {
    const struct item_of *it = &p->items[item];
    const struct fan_of *f = &p->fans[it->fan];
    const struct naive_step *st = f->step;
    if (is_act(st))
        s->item[item].status = ITEM_READY;
    else if (st->unless.test && naive_holds(p, s, f->list, st->unless))
        naive_item_ends(p, s, item, END_SKIPPED);
    else if (st->kind == NAIVE_GROUP || st->kind == NAIVE_FIRST)
        s->item[item].status = ITEM_INSIDE;
    else if (!p->path && naive_holds(p, s, f->list, st->wait)) /* in a rehearsal, an event can happen after a wait has begun */
        naive_item_done(p, s, item, END_OK);
    else {
        s->item[item].status = ITEM_WAITING;
        s->item[item].by = naive_value_of(p, s, item, st->effect_value);
    }
}

/* Returns the next item that may begin in an open fan, or -1. */
static int next_item(const struct instances *p, const struct now *s, int fan) {
    const struct fan_of *f = &p->fans[fan];
    int busy = 0, failed = 0;
    for (int i = f->first; i < f->first + f->n && !f->step->try_each; i++)
        failed += s->item[i].end == END_FAILED || s->item[i].end == END_UNKNOWN;
    if (failed > f->step->max_failures)
        return -1;
    for (int i = f->first; i < f->first + f->n; i++) {
        if (s->item[i].status == ITEM_NEW)
            return busy < f->step->parallel ? i : -1;
        busy += s->item[i].status != ITEM_OVER;
    }
    return -1;
}

bool naive_follow(const struct instances *p, struct now *s, int *ret_ask) {
    for (int i = 0; i < p->nlists; i++) {
        enum end end;
        if (p->lists[i].owner >= 0 && list_is_on(p, s, i) && list_over(p, s, i, &end)) {
            if (p->items[p->lists[i].owner].inside == i)
                naive_item_done(p, s, p->lists[i].owner, end);
            else
                naive_item_ends(p, s, p->lists[i].owner, end);
            return true;
        }
    }
    for (int i = 0; i < p->nfans; i++) {
        const struct fan_of *f = &p->fans[i];
        bool blocked;
        if (!list_is_on(p, s, f->list))
            continue;
        if (s->fan[i].status == FAN_WAITS && turn_has_come(p, s, i, &blocked)) {
            if (blocked)
                naive_fan_ends(s, i, END_SKIPPED, true);
            else if (f->step->cond.test == TEST_UNKNOWN)
                *ret_ask = i;
            else if (f->step->cond.test && !naive_holds(p, s, f->list, f->step->cond))
                naive_fan_ends(s, i, END_SKIPPED, false);
            else
                s->fan[i].status = FAN_OPEN;
            return true;
        }
        const int next = s->fan[i].status == FAN_OPEN ? next_item(p, s, i) : -1;
        if (next >= 0) {
            item_turn(p, s, next);
            return true;
        }
    }
    return false;
}
