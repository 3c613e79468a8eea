#include "world.h"

#include <stdlib.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const int64_t begin_ms = 1767225600000; /* 2026-01-01 */

int cell_find(struct shared *sh, const char *name) {
    for (int i = 0; i < sh->ncells; i++)
        if (!strcmp(sh->cells[i].name, name))
            return i;
    return -1;
}

static struct world *world_of(struct runner *r) {
    return WORLD_OF(r, runner);
}

struct act *world_last_act(struct shared *sh, const char *path) {
    for (int i = sh->nacts; i-- > 0;)
        if (!strcmp(sh->acts[i].path, path))
            return &sh->acts[i];
    return NULL;
}

/* ---- actions ---- */

static void land(struct world *w, struct act *act) {
    struct cell *c = &w->sh->cells[act->cell];
    if (w->m->steps[act->step].kind == PUT)
        c->n = 1;
    else
        c->n++;
    act->landed = true;
    w->sh->last_landing = act->lands;
}

static enum fault fault_of(const struct world *w, const struct act *act, int nth) {
    uint64_t h = w->sh->seed;
    for (const char *p = act->path; *p; p++)
        h = mix(h ^ (uint64_t)*p);
    h = mix(h ^ (uint64_t)nth);
    if (below(&h, 100) >= w->sh->fault_percent || nth > 3)
        return F_NONE;
    const enum kind kind = w->m->steps[act->step].kind;
    const bool can_tell = kind <= SURE || kind == BLIND, predicted = kind <= PUT;
    static const enum fault all[] = {F_LATE, F_FAILED, F_FAILED, F_HALF, F_LOST, F_LOST, F_LOST_BEFORE, F_LOST_BEFORE, F_LOST_LATE, F_LIE, F_SLOW, F_SLOW_LOST};
    const enum fault f = all[below(&h, sizeof all / sizeof *all)];
    if (((f == F_LATE || f == F_LIE) && !predicted) || (f == F_LIE && !w->sh->lies))
        return F_FAILED;
    return f == F_LOST_LATE && !can_tell ? F_LOST : f;
}

static void times_of(struct world *w, struct act *act, int64_t timeout_ms) {
    act->begun = world_now(w);
    act->tells = act->begun + 100 + below(&w->r, 4000);
    if (act->fault == F_SLOW || act->fault == F_SLOW_LOST)
        act->tells = act->begun + 4000 + below(&w->r, 20000);
    act->lands = act->tells;
    if (act->fault == F_FAILED || act->fault == F_LOST_BEFORE || act->fault == F_LIE || act->fault == F_SLOW_LOST)
        act->lands = -1;
    if (act->fault == F_LATE)
        act->lands = act->tells + 1 + below(&w->r, 8000);
    if (act->fault == F_LOST_LATE)
        act->lands = act->tells + 1 + below(&w->r, 25000);
    if (timeout_ms && act->tells > act->begun + timeout_ms) {
        const enum kind kind = w->m->steps[act->step].kind;
        const bool can_tell = kind <= SURE || kind == BLIND;
        act->tells = act->begun + timeout_ms;
        if (act->lands >= 0 && !can_tell) /* quorate asks the operator about this action, so the effect must not appear after the timeout */
            act->lands = below(&w->r, 2) ? act->tells : -1;
    }
}

struct due {
    struct world *w;
    struct act *act;
    struct act_call call;
    bool unknown; /* the timeout ends the action */
};

static void land_due(void *ud) {
    const struct due *d = ud;
    if (d->act->landed || d->act->lands < 0)
        return;
    land(d->w, d->act);
    world_point(d->w, "after an effect, before its report");
}

static const enum told tells[] = {[F_NONE] = TOLD_OK, [F_LATE] = TOLD_OK, [F_FAILED] = TOLD_FAILED, [F_HALF] = TOLD_FAILED, [F_LOST] = TOLD_UNKNOWN,
                                  [F_LOST_BEFORE] = TOLD_UNKNOWN, [F_LOST_LATE] = TOLD_UNKNOWN, [F_LIE] = TOLD_OK, [F_SLOW] = TOLD_OK, [F_SLOW_LOST] = TOLD_OK};
static const enum outcome outcomes[] = {[TOLD_OK] = OUT_OK, [TOLD_FAILED] = OUT_FAILED, [TOLD_UNKNOWN] = OUT_UNKNOWN};

static void tell_due(void *ud) {
    struct due *d = ud;
    world_point(d->w, "before an action reports its outcome");
    if (d->act->told != TOLD_NOTHING)
        return;
    d->act->told = d->unknown || d->act->fault == F_SLOW_LOST ? TOLD_UNKNOWN : tells[d->act->fault];
    d->call.done(d->call.ud, outcomes[d->act->told], NULL, d->act->told == TOLD_OK ? NULL : "as the world would have it");
    world_point(d->w, "after an action has reported its outcome");
}

static void follow_due(void *ud) {
    const struct due *d = ud;
    world_point(d->w, "before the end of an action of an earlier life");
    d->call.done(d->call.ud, OUT_UNKNOWN, NULL, "nothing is going on any more");
}

static const char *cell_of(const struct act_call *call) {
    const char *name = call->def ? val_get_str(call->with, "cell", "?") : val_cstr(val_at(call->with, 1));
    return name ? name : "?";
}

static void at(struct world *w, int64_t when, loop_fn *fn, void *ud) {
    loop_timer(w->runner.loop, when > world_now(w) ? when - world_now(w) : 0, fn, ud);
}

static void begin_act(struct runner *r, const struct act_call *call) {
    struct world *w = world_of(r);
    struct shared *sh = w->sh;
    struct due *d = arena_new_of(w->arena, struct due);
    *d = (struct due){.w = w, .call = *call};
    world_point(w, "before an action begins");
    judge_act(w->judge, call->path, call->attempt, call->follow);
    if (call->follow) {
        const struct act *was = world_last_act(sh, call->path);
        at(w, was && was->lands > world_now(w) ? was->lands : 0, follow_due, d);
        return;
    }
    if (sh->nacts == MAX_ACTS)
        _exit(EXIT_ENDLESS);
    struct act *act = &sh->acts[sh->nacts];
    *act = (struct act){.step = atoi(call->step->id + 1), .attempt = call->attempt, .life = sh->life, .cell = cell_find(sh, cell_of(call)), .record = sh->acked};
    snprintf(act->path, sizeof act->path, "%s", call->path);
    int nth = 1;
    for (int i = 0; i < sh->nacts; i++)
        nth += !strcmp(sh->acts[i].path, act->path);
    if (act->cell < 0)
        fault_found(sh, "'%s' acts on the unknown cell %s", call->path, cell_of(call));
    act->fault = fault_of(w, act, nth);
    times_of(w, act, call->timeout_ms);
    sh->nacts++;
    d->act = act;
    d->unknown = call->timeout_ms && act->tells == act->begun + call->timeout_ms;
    world_point(w, "after an action has begun");
    if (act->lands >= 0)
        at(w, act->lands, land_due, d);
    at(w, act->tells, tell_due, d);
}

static void cancel(struct runner *r, const char *path) {
    struct world *w = world_of(r);
    struct act *act = world_last_act(w->sh, path);
    if (!act || act->life != w->sh->life || act->told != TOLD_NOTHING)
        return;
    act->fault = act->landed ? F_LOST : F_LOST_BEFORE;
    if (!act->landed)
        act->lands = -1; /* tell_due() still reports the outcome */
}

/* ---- probes ---- */

static const struct val *seen_now(const struct world *w, struct arena *a) {
    struct val *cells = val_map_new(a), *v = val_map_new(a);
    for (int i = 0; i < w->sh->ncells; i++) {
        const struct cell *c = &w->sh->cells[i];
        val_map_set(a, cells, c->name, val_int(a, *c->name == 'e' ? c->at >= 0 && c->at <= w->clock.wall : c->n));
    }
    val_map_set(a, v, "cells", cells);
    return v;
}

struct probing {
    struct world *w;
    struct probe_call call;
    struct arena *arena;
    const struct val *seen; /* the state when the probe began; NULL: answer with the state when the probe ends */
};

static void probe_due(void *ud) {
    struct probing *p = ud;
    struct shared *sh = p->w->sh;
    world_point(p->w, "before a probe answers");
    if (sh->fault_percent > 25 && !sh->lies && p->w->acts && below(&p->w->r, 50) == 0) {
        sh->probe_faults++;
        p->call.done(p->call.ud, false, NULL, "no engine answers");
    } else
        p->call.done(p->call.ud, true, p->seen ? p->seen : seen_now(p->w, p->arena), NULL);
    arena_free(p->arena);
    free(p);
}

static void probe(struct runner *r, const struct probe_call *call) {
    struct world *w = world_of(r);
    struct probing *p = mem_alloc(sizeof *p);
    *p = (struct probing){.w = w, .call = *call, .arena = arena_new()};
    p->seen = below(&w->r, 2) ? seen_now(w, p->arena) : NULL;
    loop_timer(r->loop, 1 + below(&w->r, 200), probe_due, p);
}

const struct runner_ops world_ops = {.probe = probe, .act = begin_act, .cancel = cancel};

/* ---- before and between lives ---- */

static void add_cell(struct shared *sh, const char *name, int n, int64_t when) {
    struct cell *c = &sh->cells[sh->ncells++];
    *c = (struct cell){.n = n, .at = when};
    snprintf(c->name, sizeof c->name, "%s", name);
}

void world_reset(struct shared *sh, const struct made *m) {
    uint64_t r = mix(sh->seed ^ 0x776f726c64u);
    char name[24];
    sh->now = begin_ms;
    add_cell(sh, "on", 1, 0);
    add_cell(sh, "off", 0, 0);
    for (int i = 0; i < m->nsteps; i++) {
        const int64_t when = below(&r, 5) ? begin_ms + below(&r, 400) * 1000 : -1;
        if (m->steps[i].kind == WAIT) {
            snprintf(name, sizeof name, "e%d", m->steps[i].event);
            add_cell(sh, name, 0, when);
        }
        if (m->steps[i].kind > LAST_ACT)
            continue;
        for (int k = 0; k < (made_each(m, i) ? MAX_ITEMS : 1); k++) {
            snprintf(name, sizeof name, made_each(m, i) ? "c%d_%c" : "c%d", i, 'a' + k);
            add_cell(sh, name, 0, 0);
        }
    }
}

/* Decides whether unfinished actions take effect after the end of their process. If quorate must ask the operator about an action, the action takes effect now
 * or never. So the operator's answer stays true. */
void world_died(struct shared *sh, const struct made *m) {
    uint64_t r = mix(sh->seed ^ (uint64_t)sh->life << 32);
    for (int i = 0; i < sh->nacts; i++) {
        struct act *act = &sh->acts[i];
        const enum kind kind = m->steps[act->step].kind;
        if (act->landed || act->lands < 0 || (act->told != TOLD_NOTHING && act->lands != act->tells))
            continue;
        const bool goes_on = below(&r, 2);
        if (!goes_on && act->lands > sh->now)
            act->lands = -1;
        else if (kind == ASK || kind == PEND || kind == COMMAND)
            act->lands = sh->now;
    }
    sh->now += below(&r, 3) ? below(&r, 10000) : below(&r, 300000);
}

void world_begin(struct world *w) {
    struct shared *sh = w->sh;
    for (int i = 0; i < sh->nacts; i++) {
        struct act *act = &sh->acts[i];
        if (act->landed || act->lands < 0)
            continue;
        if (act->lands <= sh->now) {
            land(w, act);
            continue;
        }
        struct due *d = arena_new_of(w->arena, struct due);
        *d = (struct due){.w = w, .act = act};
        at(w, act->lands, land_due, d);
    }
}
