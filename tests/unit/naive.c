#include "naive_state.h"

#include <stdlib.h>
#include <string.h>

const char *const naive_vars[] = {"x", "y", "z"}, *const naive_words[] = {"", "half", "never", "bad"};

static bool go(struct instances *p, struct now s);

static void broken(struct instances *p, enum naive_rule rule, int length) {
    int *known = &p->ret->length[rule];
    if (!*known || length < *known)
        *known = length;
}

/* Continues the search only if the change matches the next change of the path. */
static bool follow_path(struct instances *p, struct now s, bool changed) {
    const struct naive_change *next = &p->path->changes[s.at];
    if (changed && (s.at == p->path->nchanges || next->step != p->by || memcmp(&next->w, &s.w, sizeof s.w) != 0))
        return true;
    s.at += changed;
    return ++p->tried <= p->most && go(p, s);
}

/* Continues the search after a change, unless the change breaks a rule. */
static bool happened(struct instances *p, const struct now *from, struct now s, bool event) {
    const bool changed = memcmp(&s.w, &from->w, sizeof s.w) != 0;
    if (p->path)
        return follow_path(p, s, changed);
    s.length += changed;
    const bool cap = !event && s.w.n[NAIVE_X] > 3 && from->w.n[NAIVE_X] <= 3, bad = s.w.word == WORD_BAD && from->w.word != WORD_BAD;
    if (p->calm || !(cap || bad))
        return go(p, s);
    if (cap)
        broken(p, RULE_CAP, s.length);
    if (bad)
        broken(p, RULE_BAD_END, s.length);
    return ++p->ret->leaves <= p->most;
}

/* Continues the search after an action or a wait has ended with `end`. ok: `end` is the outcome that the plan predicts. */
static bool ends_so(struct instances *p, const struct now *from, const struct now *s, int item, struct naive_world w, enum end end, bool ok) {
    if (p->calm && !ok)
        return true;
    struct now t = *s;
    t.w = w;
    p->by = p->fans[p->items[item].fan].step->id;
    if (p->path && naive_has_others(p, s, item)) { /* other actions can end before the run has checked the result of this action */
        struct now later = t;
        later.item[item].status = ITEM_SETTLING;
        later.item[item].end = (unsigned char)end;
        if (!happened(p, from, later, false))
            return false;
    }
    naive_item_done(p, &t, item, end);
    return happened(p, from, t, false);
}

/* Continues the search after an action whose answer was lost. If possible, `done` determines from the state whether the action has happened. */
static bool no_answer(struct instances *p, const struct now *from, const struct now *s, int item, struct naive_world w) {
    const struct naive_step *st = p->fans[p->items[item].fan].step;
    enum end end = END_UNKNOWN;
    if (st->kind == NAIVE_ADD)
        end = w.n[st->to] == s->item[item].was + s->item[item].by ? END_OK : END_FAILED;
    if (st->kind == NAIVE_ONCE)
        end = w.n[NAIVE_X] == 1 ? END_OK : END_FAILED;
    /* A run can call `done` after a parallel action has changed the same number. The exploration calls `done` at once. */
    if (p->path && end != END_UNKNOWN && !ends_so(p, from, s, item, w, end == END_OK ? END_FAILED : END_OK, false))
        return false;
    return ends_so(p, from, s, item, w, end, false);
}

static void effect(const struct instances *p, const struct now *s, int item, struct naive_world *w) {
    const struct naive_step *st = p->fans[p->items[item].fan].step;
    if (st->effect && st->effect_word)
        w->word = st->word;
    else if (st->effect) /* a run evaluates the effect when the step begins */
        w->n[st->effect_var] = p->path ? s->item[item].by : naive_value_of(p, s, item, st->effect_value);
}

/* Tries all ways in which an action can end. s: the state after the action has begun. */
static bool act_ends(struct instances *p, const struct now *from, const struct now *s, int item) {
    const struct naive_step *st = p->fans[p->items[item].fan].step;
    struct naive_world w = s->w, half = s->w, twice = s->w;
    if (st->kind == NAIVE_ONCE) { /* the action can succeed only if x is 0 */
        w.n[NAIVE_X] = 1;
        if (s->w.n[NAIVE_X] > 0)
            return ends_so(p, from, s, item, s->w, END_FAILED, true) && no_answer(p, from, s, item, s->w);
    } else if (st->kind == NAIVE_COMMAND)
        effect(p, s, item, &w);
    else
        w.n[st->to] += st->kind == NAIVE_ADD ? s->item[item].by : 1;
    if (!ends_so(p, from, s, item, w, END_OK, true) || !ends_so(p, from, s, item, s->w, END_FAILED, false) ||
        !no_answer(p, from, s, item, w) || !no_answer(p, from, s, item, s->w))
        return false;
    if (st->kind == NAIVE_COMMAND) /* a command can report a failure although it has done its work */
        return ends_so(p, from, s, item, w, END_FAILED, false);
    if (st->kind != NAIVE_RISK)
        return true;
    twice.n[st->to] += 2;
    half.word = WORD_HALF;
    if (!ends_so(p, from, s, item, twice, END_OK, false) || !ends_so(p, from, s, item, half, END_FAILED, false))
        return false;
    half.word = WORD_NEVER;
    return !s->w.n[NAIVE_Z] || ends_so(p, from, s, item, half, END_FAILED, false);
}

static bool wait_ends(struct instances *p, const struct now *s, int item) {
    const struct fan_of *f = &p->fans[p->items[item].fan];
    if (naive_holds(p, s, f->list, f->step->wait))
        return ends_so(p, s, s, item, s->w, END_OK, true);
    if (!f->step->effect || s->item[item].effected) /* no known effect can make the wait's condition true */
        return ends_so(p, s, s, item, s->w, END_FAILED, true);
    struct now t = *s;
    effect(p, s, item, &t.w);
    t.item[item].effected = true;
    p->by = f->step->id;
    const bool now = naive_holds(p, &t, f->list, f->step->wait);
    if ((!now || p->path) && !happened(p, s, t, false)) /* a run polls the condition, so a parallel action can make the condition false between two checks */
        return false;
    return (!now || ends_so(p, s, s, item, t.w, END_OK, true)) && ends_so(p, s, s, item, s->w, END_FAILED, false);
}

static bool act_begins(struct instances *p, const struct now *s, int item, bool alone) {
    const struct naive_step *st = p->fans[p->items[item].fan].step;
    struct now t = *s;
    if (st->cond.test && st->cond.test != TEST_UNKNOWN && !s->item[item].attempt && !naive_holds(p, s, p->fans[p->items[item].fan].list, st->cond)) {
        t.item[item].dropped = true;
        naive_item_ends(p, &t, item, END_SKIPPED);
        return happened(p, s, t, false);
    }
    if (st->unless.test && !s->item[item].attempt && naive_holds(p, s, p->fans[p->items[item].fan].list, st->unless)) {
        naive_item_ends(p, &t, item, END_SKIPPED);
        return happened(p, s, t, false);
    }
    t.item[item].status = ITEM_ACTING;
    if (st->kind == NAIVE_ADD) {
        if (!s->item[item].attempt) /* further attempts use the same value */
            t.item[item].by = naive_value_of(p, s, item, st->by);
        t.item[item].was = s->w.n[st->to];
    }
    if (st->kind == NAIVE_COMMAND && st->effect)
        t.item[item].by = naive_value_of(p, s, item, st->effect_value);
    return alone ? act_ends(p, s, &t, item) : happened(p, s, t, false);
}

static bool settled(struct instances *p, const struct now *s, int item) {
    struct now t = *s, undone = *s;
    const enum end end = (enum end)s->item[item].end;
    t.item[item].end = undone.item[item].end = END_NONE;
    naive_item_done(p, &t, item, end);
    if (end == END_OK) { /* a parallel action may have reverted the change, so the run treats the action as failed */
        naive_item_done(p, &undone, item, END_FAILED);
        if (!happened(p, s, undone, false))
            return false;
    }
    return happened(p, s, t, false);
}

static bool is_member(const struct instances *p, int item) {
    const struct naive_step *st = p->fans[p->items[item].fan].step;
    return st->kind == NAIVE_RISK || st->member;
}

/* Whether the top-level steps have the outcomes that the path specifies. */
static bool ends_as(const struct instances *p, const struct now *s) {
    bool same = true;
    for (int i = 0; i < p->of->root.n; i++)
        same &= s->fan[i].end == p->path->ends[i];
    return same;
}

/* First calls naive_follow() until it makes no more changes. After that, tries each action and each wait that can come next. */
static bool go_on(struct instances *p, struct now s) {
    int ask = -1, active = 0, members = 0, waits = 0;
    while (naive_follow(p, &s, &ask))
        if (ask >= 0) {
            struct now no = s;
            naive_fan_ends(&no, ask, END_SKIPPED, false);
            s.fan[ask].status = FAN_OPEN;
            return go_on(p, no) && go_on(p, s);
        }
    for (int i = 0; i < p->nitems; i++)
        if (s.item[i].status == ITEM_OPEN) {
            struct now no = s;
            naive_item_verified(p, &no, i, END_FAILED);
            naive_item_verified(p, &s, i, END_OK);
            return (p->calm || go_on(p, no)) && go_on(p, s);
        }
    for (int i = 0; i < p->nitems; i++) {
        const bool acting = s.item[i].status == ITEM_ACTING || s.item[i].status == ITEM_SETTLING;
        active += s.item[i].status == ITEM_READY || acting || s.item[i].status == ITEM_WAITING;
        waits += s.item[i].status == ITEM_WAITING;
        members += acting && is_member(p, i);
    }
    if (!active && p->path) {
        p->found |= s.at == p->path->nchanges && ends_as(p, &s);
        return !p->found;
    }
    if (!active) {
        if (p->calm && s.w.n[NAIVE_Y] % 2 && !(p->of->start.n[NAIVE_Y] % 2))
            broken(p, RULE_EVEN, 1);
        return ++p->ret->leaves <= p->most;
    }
    for (int i = 0; i < p->nitems; i++) {
        bool within = true;
        if (s.item[i].status == ITEM_ACTING)
            within = act_ends(p, &s, &s, i);
        else if (s.item[i].status == ITEM_SETTLING)
            within = settled(p, &s, i);
        else if (s.item[i].status == ITEM_WAITING && (!p->calm || waits == active)) /* in an undisturbed run, actions end before waits */
            within = wait_ends(p, &s, i);
        else if (s.item[i].status == ITEM_READY && !(members && is_member(p, i)))
            within = act_begins(p, &s, i, active == 1 && !p->path); /* in a rehearsal, an event can happen after an action has begun */
        if (!within)
            return false;
    }
    return true;
}

static bool go(struct instances *p, struct now s) {
    if (!p->calm && s.events < p->of->events)
        for (int i = 0; i < 3; i++) {
            struct now t = s;
            t.events++;
            if (i == 2 && s.w.n[NAIVE_Z] == 1)
                t.w.word = WORD_BAD;
            else if (i < 2 && s.w.n[NAIVE_Z] > 1)
                t.w.n[i]++;
            else
                continue;
            p->by = -1;
            if (!happened(p, &s, t, true))
                return false;
        }
    return go_on(p, s);
}

bool naive_enumerate(const struct naive_plan *np, size_t most, struct naive_result *ret) {
    struct instances *p = calloc(1, sizeof *p);
    p->of = np;
    p->ret = ret;
    p->most = most;
    *ret = (struct naive_result){.leaves = 0};
    naive_lists(p, &np->root, -1, 0, false);
    bool within = !p->too_many;
    for (int calm = 0; calm < 2 && within; calm++) {
        p->calm = calm;
        within = go(p, (struct now){.w = np->start});
    }
    free(p);
    return within;
}

bool naive_contains(const struct naive_plan *np, const struct naive_path *path, size_t most, bool *ret) {
    struct instances *p = calloc(1, sizeof *p);
    struct naive_result none = {.leaves = 0};
    *p = (struct instances){.of = np, .ret = &none, .most = most, .path = path};
    naive_lists(p, &np->root, -1, 0, false);
    const bool within = !p->too_many && (go(p, (struct now){.w = np->start}) || p->found);
    *ret = p->found;
    free(p);
    return within;
}
