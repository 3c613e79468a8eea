/* Rehearses random plans with random failures and events. Each rehearsal must be one of the possible runs that naive.c finds.
 * QUORATE_SEED chooses the first plan, QUORATE_PLANS sets the number of plans. */
#include "explore_kit.h"
#include "naive_kit.h"

#include "base/clock.h"
#include "run/exec.h"
#include "store/none.h"

#include <stdio.h>

/* ---- a runner that records each change of state.demo, with its cause ---- */

struct tracer {
    struct runner runner, *world;
    struct arena *arena;
    struct naive_path path;
    struct naive_world last;
};

static struct naive_world world_now(const struct tracer *t) {
    const struct val *demo = NULL;
    struct naive_world w = {.word = WORD_NONE};
    assert_true(model_get(runner_world_model(t->world), "demo", t->arena, &demo, err_new(t->arena)));
    for (int i = 0; i < NAIVE_NUMBERS; i++)
        w.n[i] = (int)val_get_int(demo, naive_vars[i], 0);
    while (strcmp(val_get_str(demo, "word", ""), naive_words[w.word]) != 0)
        w.word++;
    return w;
}

static int number_of(const struct step *st) {
    return atoi(st->id + 1);
}

static void trace(struct tracer *t, int step, struct naive_world w) {
    if (!memcmp(&w, &t->last, sizeof w))
        return;
    assert_true(t->path.nchanges < NAIVE_ITEMS);
    t->path.changes[t->path.nchanges++] = (struct naive_change){.step = step, .w = w};
    t->last = w;
}

struct act {
    struct tracer *tracer;
    struct act_call call;
};

static void acted(void *ud, enum outcome outcome, const struct val *outputs, const char *message) {
    const struct act *act = ud;
    trace(act->tracer, number_of(act->call.step), world_now(act->tracer));
    act->call.done(act->call.ud, outcome, outputs, message);
}

static void trace_act(struct runner *r, const struct act_call *call) {
    struct tracer *t = (struct tracer *)r;
    struct act *act = arena_new_of(t->arena, struct act);
    *act = (struct act){.tracer = t, .call = *call};
    struct act_call inner = *call;
    inner.done = acted;
    inner.ud = act;
    t->world->ops->act(t->world, &inner);
}

static void trace_probe(struct runner *r, const struct probe_call *call) {
    struct tracer *t = (struct tracer *)r;
    t->world->ops->probe(t->world, call);
}

static void trace_begun(struct runner *r, const char *path, const struct step *st, int attempt) {
    struct tracer *t = (struct tracer *)r;
    t->world->ops->begun(t->world, path, st, attempt);
    const struct naive_world now = world_now(t);
    for (int i = 0; i < NAIVE_NUMBERS; i++) /* several events can happen before one step. Each demo.drift adds 1 to one number */
        for (struct naive_world w = t->last; w.n[i] < now.n[i];) {
            w.n[i]++;
            trace(t, -1, w);
        }
    trace(t, -1, now);
}

static void trace_waited(struct runner *r, const char *path, const struct step *st, const struct val *effect) {
    struct tracer *t = (struct tracer *)r;
    t->world->ops->waited(t->world, path, st, effect);
    trace(t, number_of(st), world_now(t));
}

static void trace_cancel(struct runner *r, const char *path) {
    struct tracer *t = (struct tracer *)r;
    t->world->ops->cancel(t->world, path);
}

static const struct runner_ops tracing = {.probe = trace_probe, .act = trace_act, .begun = trace_begun, .waited = trace_waited, .cancel = trace_cancel};

/* ---- the end of the run ---- */

struct ending {
    struct screen screen;
    struct naive_path *path;
    bool stopped;
};

static void watch(struct screen *s, const struct event *e, const struct run *r) {
    static const enum end ends[] = {[OUT_NONE] = END_NONE, [OUT_OK] = END_OK, [OUT_FAILED] = END_FAILED, [OUT_UNKNOWN] = END_UNKNOWN, [OUT_SKIPPED] = END_SKIPPED};
    struct ending *end = (struct ending *)s;
    if (e->type != EV_RUN_ENDED)
        return;
    end->stopped = r->stopping;
    for (size_t i = 0; i < r->root.nfans; i++)
        end->path->ends[i] = ends[r->root.fans[i].outcome];
}

/* ---- one rehearsal ---- */

/* Injects failures and lost answers into actions, and timeouts into waits. Also injects p->events events. An event happens only if it is possible when its step
 * begins. */
static struct injections *disturb(struct arena *a, const struct naive_plan *p, const struct runbook *rb, struct library *lib, uint64_t seed, struct err *err) {
    static const char *const ends[] = {"failed", "lost", "lost-before", "half", "twice", "never"};
    struct injections *l = injections_new(a);
    for (int i = 0; i < p->nsteps; i++) {
        const enum naive_kind kind = p->steps[i].kind;
        const uint64_t r = naive_random(&seed);
        if (r % 3 || kind > NAIVE_WAIT)
            continue;
        const char *end = kind == NAIVE_WAIT ? "timeout" : ends[r / 3 % (kind == NAIVE_RISK ? 6 : 3)];
        (void)inject_add(l, false, arena_printf(a, r / 64 % 2 ? "s%d#1" : "s%d", i), end, mark_none(), err);
    }
    for (int i = 0; i < p->events; i++) {
        static const char *const events[] = {"demo.spoil", "demo.drift=x", "demo.drift=y"};
        const uint64_t r = naive_random(&seed);
        const struct naive_step *st = &p->steps[r % (uint64_t)p->nsteps];
        if (st->kind <= NAIVE_WAIT)
            (void)inject_add(l, true, arena_printf(a, "s%d", st->id), events[r / 64 % 3], mark_none(), err);
    }
    return inject_check(l, rb, lib, err) ? l : NULL;
}

static void not_found(uint64_t seed, const struct naive_plan *p, const struct naive_path *path, struct kit *k) {
    fprintf(stderr, "%sx=%d y=%d z=%d\n", naive_text(k->a, p), p->start.n[0], p->start.n[1], p->start.n[2]);
    for (int i = 0; i < path->nchanges; i++) {
        const struct naive_change *c = &path->changes[i];
        fprintf(stderr, "s%d: x=%d y=%d z=%d %s\n", c->step, c->w.n[0], c->w.n[1], c->w.n[2], naive_words[c->w.word]);
    }
    for (int i = 0; i < p->root.n; i++)
        fprintf(stderr, "s%d ends with %d\n", p->root.steps[i]->id, (int)path->ends[i]);
    fail_msg("naive.c does not find the way of this rehearsal: QUORATE_SEED=%llu QUORATE_PLANS=1", (unsigned long long)seed);
}

enum trial { TRIAL_SAME, TRIAL_STOPPED, TRIAL_TOO_LARGE };

static enum trial rehearse(struct kit *k, const struct naive_plan *p, uint64_t seed) {
    struct loader *ld;
    struct clock_virtual clock;
    clock_virtual_init(&clock, 1767225600000 /* 2026-01-01 */, 1);
    struct loop *loop = loop_new(&clock.base);
    const struct runbook *rb = naive_load(k, p, &ld);
    const struct val *state = kit_json(k, arena_printf(k->a, "{\"demo\":%s}", naive_demo(k->a, p))), *run = kit_json(k, "{\"id\":\"t\",\"attested\":[]}");
    struct tracer t = {.runner = {.ops = &tracing, .loop = loop}, .arena = k->a, .last = p->start, .world = runner_world(k->a, loop, k->sandbox, state)};
    struct model *m = model_new(k->sandbox);
    model_set(m, "demo", val_get(state, "demo"));
    const struct plan_spec ps = {.ld = ld, .bind = kit_bind(k, ld, rb, m, run), .rb = rb, .state = m, .run = run};
    const struct plan *plan = NULL;
    struct injections *l = disturb(k->a, p, rb, k->lib, seed, k->err);
    if (!l || !plan_make(k->a, &ps, &plan, k->err))
        fail_msg("%s", kit_errors(k));
    runner_world_inject(t.world, l, NULL);
    struct ending end = {.screen.event = watch, .path = &t.path};
    struct screen *screens[] = {&end.screen, NULL};
    const struct exec_spec spec = {.ld = ld, .loop = loop, .store = store_none(k->a, loop), .runner = &t.runner, .screens = screens, .run_id = "t", .plan = plan,
                                   .state = m, .run = run, .about = val_map_new(k->a), .parallel = 8};
    (void)exec_run(k->a, &spec, k->err);
    if (k->err->nerrors)
        fail_msg("%s", kit_errors(k));
    model_free(m);
    t.world->ops->close(t.world);
    loop_free(loop);
    bool found;
    if (end.stopped)
        return TRIAL_STOPPED;
    if (!naive_contains(p, &t.path, 200000, &found))
        return TRIAL_TOO_LARGE;
    if (!found)
        not_found(seed, p, &t.path, k);
    return TRIAL_SAME;
}

/* Each plan has its own seed, so QUORATE_SEED=N QUORATE_PLANS=1 repeats the plan. */
static void each_disturbed_rehearsal_takes_a_way_that_a_simple_recursion_finds(void **state) {
    (void)state;
    const uint64_t first = naive_setting("QUORATE_SEED", 1), wanted = naive_setting("QUORATE_PLANS", getenv("QUORATE_FEW") ? 50 : 500);
    int n[3] = {0};
    for (uint64_t seed = first; seed < first + wanted; seed++) {
        struct naive_plan p;
        void *k;
        naive_make(&p, seed, (int)(seed % 3));
        kit_setup(&k);
        n[rehearse(k, &p, seed)]++;
        kit_teardown(&k);
    }
    print_message("%d rehearsals found, %d stopped early, %d too large\n", n[TRIAL_SAME], n[TRIAL_STOPPED], n[TRIAL_TOO_LARGE]);
    assert_true(n[TRIAL_SAME] > 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_disturbed_rehearsal_takes_a_way_that_a_simple_recursion_finds)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
