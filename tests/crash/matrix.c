/* The crash matrix. It uses the runbooks' test cases that have no `fail` and no `happen`. Each case runs once undisturbed, and then once for each append to its
 * journal. The test kills the process at that append in one of several ways (enum way). It then resumes the run or rolls it back, on the same simulated
 * cluster. A resumed run must end like the undisturbed run: with the same exit status, the same state of the cluster, and the same number of successful
 * actions. If the runbook has undo steps, the test also rolls back each run after its end, and kills the process during this rollback, too.
 * A kill is a longjmp out of exec_run(). The simulated cluster survives the kill, but the actions that were running never report an outcome.
 * With QUORATE_FEW=1, each runbook gets only one kill for each combination of `enum way` and record type. */
#include "tester/test.h"

#include "base/clock.h"
#include "base/redact.h"
#include "run/events/record.h"
#include "run/observe/compare.h"
#include "run/resume/rest.h"
#include "session/prepare/prepare.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* BEFORE: the appended records are lost. AFTER: the appended records are durable, but the next actions have not begun. TWICE: like AFTER, and the resumed run
 * is killed again a few appends later. BACK: like AFTER, and the run is rolled back instead of resumed. */
enum way { BEFORE, AFTER, TWICE, BACK, ways };
static const char *const way_names[] = {"before the record was stored", "after the record was stored", "twice", "and then undone"};

/* ---- an in-memory journal that kills the process at a chosen append ---- */

struct mortal {
    struct store store;
    struct loop *loop;
    struct arena *arena;
    const char **texts;
    size_t n, appends;
    const char **types; /* for each append, the types of its records, as " TYPE TYPE " */
    size_t kill_at; /* number of the append that kills the process, from 1; 0: none */
    enum way way;
    jmp_buf death;
};

struct told {
    struct mortal *m;
    store_done *done;
    void *ud;
};

static void append_due(void *ud) {
    struct told *t = ud;
    if (t->m->kill_at && t->m->appends == t->m->kill_at) {
        t->m->kill_at = 0;
        longjmp(t->m->death, 1);
    }
    t->done(t->ud, true, NULL);
}

/* Returns the list of n texts, with capacity for one more text. The capacity doubles when n is a power of two. */
static const char **grown(struct arena *a, const char **list, size_t n) {
    if (n & (n - 1))
        return list;
    const char **more = arena_array(a, const char *, n ? 2 * n : 1);
    if (n)
        memcpy(more, list, n * sizeof *more);
    return more;
}

static const char *types_of(struct arena *a, const char *const *json, size_t n) {
    const char *types = " ";
    for (size_t i = 0; i < n; i++) {
        const char *at = strstr(json[i], "\"type\":\"");
        if (at)
            types = arena_printf(a, "%s%.*s ", types, (int)strcspn(at + 8, "\""), at + 8);
    }
    return types;
}

static void mortal_append(struct store *s, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud) {
    (void)run_id;
    struct mortal *m = (struct mortal *)s;
    m->types = grown(m->arena, m->types, m->appends);
    m->types[m->appends++] = types_of(m->arena, json, n);
    if (m->kill_at == m->appends && m->way == BEFORE) {
        m->kill_at = 0;
        longjmp(m->death, 1);
    }
    for (size_t i = 0; i < n; i++) {
        m->texts = grown(m->arena, m->texts, m->n);
        m->texts[m->n++] = arena_strdup(m->arena, json[i]);
    }
    struct told *t = arena_new_of(m->arena, struct told);
    *t = (struct told){m, done, ud};
    loop_timer(m->loop, 0, append_due, t);
}

static bool mortal_create(struct store *s, const char *run_id, struct err *err) {
    (void)s, (void)run_id, (void)err;
    return true;
}

/* ---- the simulated cluster, which survives the process, and a count of its actions ---- */

struct witness {
    struct runner runner;
    struct runner *inner;
    struct arena *arena;
    struct map *done; /* path of a step → int *: how often its action has succeeded */
};

struct watched {
    struct witness *w;
    struct act_call call;
    bool counts; /* the call runs a command, or an action that changes the cluster and does not declare `on_unknown: again` */
};

static bool counts(const struct witness *w, const struct act_call *call) {
    if (call->step->repeatable || call->step->kind == STEP_ASK)
        return false;
    if (!call->def || !call->def->fn[FN_EFFECT] || !strcmp(val_get_str(call->def->decl, "on_unknown", ""), "again"))
        return !call->def;
    struct arena *a = arena_new();
    uint64_t before[2], after[2];
    struct model *m = model_clone(runner_world_model(w->inner));
    model_hash(m, before);
    const bool ok = model_apply(m, call->def, NULL, call->with, a, NULL, NULL, err_new(a));
    model_hash(m, after);
    model_free(m);
    arena_free(a);
    return !ok || memcmp(before, after, sizeof before) != 0;
}

static int *count_of(struct witness *w, const char *path) {
    int *n = map_get(w->done, path);
    if (!n) {
        n = arena_new_of(w->arena, int);
        map_put(w->done, arena_strdup(w->arena, path), n);
    }
    return n;
}

static void act_over(void *ud, enum outcome outcome, const struct val *outputs, const char *message) {
    const struct watched *k = ud;
    if (outcome == OUT_OK && k->counts)
        ++*count_of(k->w, k->call.path);
    if (outcome == OUT_OK)
        runner_world_succeeded(k->w->inner, k->call.path);
    k->call.done(k->call.ud, outcome, outputs, message);
}

static void witness_act(struct runner *r, const struct act_call *call) {
    struct witness *w = (struct witness *)r;
    struct watched *k = arena_new_of(w->arena, struct watched);
    *k = (struct watched){w, *call, counts(w, call)};
    struct act_call inner = *call;
    inner.done = act_over;
    inner.ud = k;
    w->inner->ops->act(w->inner, &inner);
}

static void witness_probe(struct runner *r, const struct probe_call *call) {
    struct witness *w = (struct witness *)r;
    w->inner->ops->probe(w->inner, call);
}

static void witness_begun(struct runner *r, const char *path, const struct step *st, int attempt) {
    struct witness *w = (struct witness *)r;
    w->inner->ops->begun(w->inner, path, st, attempt);
}

static void witness_waited(struct runner *r, const char *path, const struct step *st, const struct val *effect) {
    struct witness *w = (struct witness *)r;
    w->inner->ops->waited(w->inner, path, st, effect);
}

static void witness_cancel(struct runner *r, const char *path) {
    struct witness *w = (struct witness *)r;
    w->inner->ops->cancel(w->inner, path);
}

static bool witness_knows_outputs(struct runner *r, const char *path) {
    struct witness *w = (struct witness *)r;
    return w->inner->ops->knows_outputs(w->inner, path);
}

static bool witness_knows_reading(struct runner *r, const char *name) {
    struct witness *w = (struct witness *)r;
    return w->inner->ops->knows_reading(w->inner, name);
}

static bool witness_wait_continues(struct runner *r, const char *path, const struct expr *condition) {
    struct witness *w = (struct witness *)r;
    return w->inner->ops->wait_continues(w->inner, path, condition);
}

static const char *witness_change(struct runner *r, const struct step *st, const struct val *change, enum change_stage stage) {
    struct witness *w = (struct witness *)r;
    return w->inner->ops->change(w->inner, st, change, stage);
}

static const struct runner_ops witness_ops = {
    .probe = witness_probe, .act = witness_act, .begun = witness_begun, .waited = witness_waited, .cancel = witness_cancel,
    .knows_outputs = witness_knows_outputs, .knows_reading = witness_knows_reading, .wait_continues = witness_wait_continues,
    .change = witness_change};

/* Answers whether an interrupted action has happened. An operator would inspect the cluster, but this code reads the count of successful actions. */
struct knower {
    struct asker asker;
    struct asker *inner;
    struct witness *w;
    struct loop *loop;
};

struct answer {
    answer_fn *done;
    void *ud;
    bool yes;
};

static void answer_due(void *ud) {
    const struct answer *a = ud;
    a->done(a->ud, a->yes, a->yes ? "the world" : ANSWER_NO);
}

static void ask(struct asker *k, const struct question *q, answer_fn *done, void *ud) {
    struct knower *me = (struct knower *)k;
    if (!q->fact) {
        me->inner->ask(me->inner, q, done, ud);
        return;
    }
    struct answer *a = arena_new_of(me->w->arena, struct answer);
    *a = (struct answer){done, ud, *count_of(me->w, q->path) > 0};
    loop_timer(me->loop, 0, answer_due, a);
}

/* ---- one run, until its end or a kill ---- */

struct matrix {
    uint64_t seed;     /* chooses the append of the second kill */
    size_t kill_at;
    enum way way;
    bool died;         /* the last run was killed */
    /* results of the undisturbed run of the case */
    int status;
    const struct val *state; /* final state of the simulated cluster: {part: value} */
    struct arena *arena;
    struct map *done;
    struct map *parsed; /* the text of a record → its event. Most records are the same in all runs of a case */
    size_t appends;
    const char **types;
    struct map *seen; /* with QUORATE_FEW: "WAY TYPE" of each record at which a run of this runbook was killed; otherwise NULL */
    /* totals */
    size_t points, cases, faults;
    /* The first difference between the last run and the undisturbed run, or NULL. The text is allocated in `arena`. This program does not check the `expect` of
     * the case, because `quorate test` checks it. */
    const char *fault;
};

__attribute__((format(printf, 2, 3))) static void fault(struct matrix *mx, const char *fmt, ...) {
    va_list ap;
    va_start(ap, fmt);
    if (!mx->fault)
        mx->fault = arena_vprintf(mx->arena, fmt, ap);
    va_end(ap);
}

static const struct screen_list {
    struct screen *none[1];
} no_screens = {{NULL}};

static uint64_t next_random(uint64_t *seed) { /* xorshift64 */
    *seed ^= *seed << 13;
    *seed ^= *seed >> 7;
    *seed ^= *seed << 17;
    return *seed;
}

/* Resumes or rolls back a run from its journal, like `quorate resume` and `quorate undo`. */
static int take_up(struct trial *x, const struct exec_spec *was, struct mortal *m, struct knower *knower, bool undo, struct err *err) {
    struct arena *a = x->arena;
    struct matrix *mx = x->t->ud;
    const struct event **events = arena_array(a, const struct event *, m->n + 1);
    for (size_t i = 0; i < m->n; i++) {
        struct event *e = map_get(mx->parsed, m->texts[i]);
        if (!e) {
            if (!event_parse(mx->arena, m->texts[i], strlen(m->texts[i]), &e, err))
                return 9;
            map_put(mx->parsed, arena_strdup(mx->arena, m->texts[i]), e);
        }
        events[i] = e;
    }
    loop_free(x->loop);
    x->loop = m->loop = knower->loop = loop_new(&x->clock.base);
    knower->w->runner.loop = knower->w->inner->loop = x->loop;
    if (!m->n) { /* an empty journal: start a new run */
        struct exec_spec spec = *was;
        spec.loop = x->loop;
        struct model *state = model_clone(x->prepared.state);
        spec.state = state;
        const int status = exec_run(a, &spec, err);
        model_free(state);
        return status;
    }
    const struct prepare_spec prepare = {.ld = &x->ld, .runner = &knower->w->runner, .rb = x->f->rb, .given = val_get(events[0]->data, "inputs"),
                                         .site = x->site, .run = x->run, .resumed = true};
    struct prepared p;
    if (!prepare_bind(a, &prepare, &p, err))
        return 9;
    struct val *choices = val_map_new(a); /* the undo steps of a half-done step need not fit its state */
    for (size_t i = 0; undo && i < m->n; i++)
        if (events[i]->type == EV_STARTED)
            val_map_set(a, choices, events[i]->path, val_map_with(a, val_map_new(a), "run", val_bool(a, false)));
    const struct resume resume = {.events = events, .n = m->n, .undo = undo, .undo_choices = choices};
    struct exec_spec spec = *was;
    spec.loop = x->loop;
    spec.plan = p.plan;
    spec.state = p.state;
    spec.resume = &resume;
    const struct plan_spec planning = {.ld = &x->ld, .bind = p.bind, .rb = p.rb, .state = p.state, .site = x->site,
                                       .run = x->run};
    struct rest rest;
    const bool has_plan = undo || rest_plan(a, spec.run_id, &planning, p.plan, resume, NULL, &rest, err);
    const int status = has_plan ? exec_run(a, &spec, err) : 9;
    model_free(p.state);
    return status;
}

static const struct val *state_of(const struct trial *x, struct arena *a, const struct witness *w) {
    struct val *m = val_map_new(a);
    for (size_t i = 0; i < val_len(val_get(x->world, "state")); i++) {
        const char *part = val_get(x->world, "state")->map.pairs[i].key;
        const struct val *v = NULL;
        if (model_get(runner_world_model(w->inner), part, a, &v, err_new(a)) && v)
            val_map_set(a, m, part, v);
    }
    return m;
}

/* A rollback does not take back a promotion or a join. So its result depends on how far the run has come. */
static bool has_lasting_change(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++)
        if ((rb->all[i]->change && !rb->all[i]->nundo) || (rb->all[i]->sub && has_lasting_change(rb->all[i]->sub)))
            return true;
    return false;
}

static void judge(struct trial *x, struct matrix *mx, const struct mortal *m, const struct witness *w, int status, const struct err *err) {
    const struct val *state = state_of(x, mx->arena, w);
    struct changes diff = {0};
    if (status != mx->status)
        fault(mx, "the exit status is %d instead of %d: %s", status, mx->status, err->first ? err->first->message : m->n ? m->texts[m->n - 1] : "?");
    if (!val_equal(state, mx->state) && !(mx->way == BACK && has_lasting_change(x->f->rb))) {
        struct buf b = BUF_INIT;
        compare_changes(mx->arena, "state", NULL, mx->state, state, &diff);
        for (size_t i = 0; diff.n && i < diff.list->nkeys; i++)
            buf_printf(&b, ".%s", diff.list->keys[i]);
        fault(mx, "the cluster differs from the one of the undisturbed run in %zu values, such as %s", diff.n, b.data);
        buf_done(&b);
    }
    for (struct map_iter it = map_iter(w->done); mx->way == BACK && map_next(&it);)
        if (*(int *)it.value > 1)
            fault(mx, "'%s' has succeeded %d times", it.key, *(int *)it.value);
    if (mx->way == BACK)
        return; /* the run was rolled back before its end, so its later steps never began */
    for (struct map_iter it = map_iter(w->done); map_next(&it);) {
        const int *was = map_get(mx->done, it.key), now = *(int *)it.value;
        if (now != (was ? *was : 0))
            fault(mx, "'%s' has succeeded %d times instead of %d times", it.key, now, was ? *was : 0);
    }
    for (struct map_iter it = map_iter(mx->done); map_next(&it);)
        if (*(int *)it.value && !map_get(w->done, it.key))
            fault(mx, "'%s' has not run", it.key);
}

static bool can_be_undone(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->nundo || (rb->all[i]->sub && can_be_undone(rb->all[i]->sub)))
            return true;
    return false;
}

static int carry_out(struct trial *x, const struct exec_spec *spec, struct err *err) {
    static const struct store_ops ops = {.create = mortal_create, .append = mortal_append};
    struct matrix *mx = x->t->ud;
    struct witness w = {.runner = {.ops = &witness_ops, .loop = x->loop}, .inner = x->runner, .arena = x->arena, .done = map_new(x->arena)};
    struct mortal *m = arena_new_of(x->arena, struct mortal);
    *m = (struct mortal){.store = {.ops = &ops, .url = "memory"}, .loop = x->loop, .arena = x->arena, .kill_at = mx->kill_at, .way = mx->way};
    struct knower knower = {.asker = {.ask = ask}, .inner = spec->asker, .w = &w, .loop = x->loop};
    struct exec_spec *own = arena_new_of(x->arena, struct exec_spec);
    *own = *spec;
    own->store = &m->store;
    own->runner = &w.runner;
    own->asker = &knower.asker;
    own->screens = (struct screen **)(uintptr_t)no_screens.none;
    volatile int status = 0, deaths = 0;
    volatile bool ended = false;
    if (setjmp(m->death) && ++deaths == 1 && mx->way == TWICE)
        m->kill_at = m->appends + 1 + next_random(&mx->seed) % 6;
    if (!ended && !(deaths && mx->way == BACK))
        status = deaths ? take_up(x, own, m, &knower, false, err) : exec_run(x->arena, own, err);
    ended = true;
    if (can_be_undone(x->f->rb))
        status = take_up(x, own, m, &knower, true, err);
    mx->died = deaths > 0;
    if (!mx->kill_at) {
        mx->status = status;
        mx->appends = m->appends;
        mx->types = arena_array(mx->arena, const char *, m->appends + 1);
        for (size_t i = 0; i < m->appends; i++)
            mx->types[i] = arena_strdup(mx->arena, m->types[i]);
        mx->done = map_new(mx->arena);
        for (struct map_iter it = map_iter(w.done); map_next(&it);) {
            int *n = arena_new_of(mx->arena, int);
            *n = *(int *)it.value;
            map_put(mx->done, arena_strdup(mx->arena, it.key), n);
        }
        mx->state = state_of(x, mx->arena, &w);
    } else if (mx->died) {
        mx->points++;
        judge(x, mx, m, &w, status, err);
    }
    return status;
}

/* ---- all cases ---- */

static bool has_injections(const struct val *kase) {
    return val_len(val_get(kase, "fail")) || val_len(val_get(kase, "happen"));
}

static void tell(struct matrix *mx, const struct test_file *f, const struct test_result *r) {
    if (!mx->fault)
        return;
    printf("# %s: '%s', killed at append %zu of %zu, %s: %s\n", f->rb->name, r->name, mx->kill_at, mx->appends, way_names[mx->way], mx->fault);
    mx->faults++;
    mx->fault = NULL;
}

/* Whether the append has a record type that was not tested yet with the current mx->way. Always true without QUORATE_FEW. */
static bool is_new(struct matrix *mx, struct arena *a, size_t append) {
    bool new = !mx->seen;
    for (const char *t = mx->types[append - 1] + 1; mx->seen && *t; t += strcspn(t, " ") + 1) {
        const char *key = arena_printf(a, "%d %.*s", mx->way, (int)strcspn(t, " "), t);
        if (!map_get(mx->seen, key)) {
            map_put(mx->seen, key, mx);
            new = true;
        }
    }
    return new;
}

static void one_case(struct tester *t, struct matrix *mx, const struct test_file *f, const struct val *kase) {
    struct test_result r;
    mx->arena = arena_new();
    mx->parsed = map_new(mx->arena);
    mx->kill_at = 0;
    mx->appends = 0;
    test_run(t, f, kase, &r);
    const size_t appends = mx->appends, before = mx->points;
    for (mx->way = BEFORE; mx->way < ways; mx->way++)
        for (mx->kill_at = 1; mx->kill_at <= appends && (mx->way != BACK || can_be_undone(f->rb)); mx->kill_at++) {
            if (!is_new(mx, t->c->arena, mx->kill_at))
                continue;
            redact_wipe(); /* a new process knows no secret, and so need not search its first records */
            test_run(t, f, kase, &r);
            tell(mx, f, &r);
        }
    mx->cases += mx->points > before;
    arena_free(mx->arena);
}

int main(int argc, char **argv) {
    struct arena *a = arena_new();
    struct app c = {.arena = a, .err = err_new(a), .argc = argc - 1, .argv = argv + 1};
    setvbuf(stdout, NULL, _IOLBF, 0);
    const char *given = getenv("SEED");
    struct matrix mx = {.seed = given ? strtoull(given, NULL, 10) : (uint64_t)clock_system()->wall_ms(clock_system())};
    printf("# seed %llu; SEED=%llu repeats it\n", (unsigned long long)mx.seed, (unsigned long long)mx.seed);
    mx.seed |= 1; /* xorshift64 needs a seed other than 0 */
    struct tester t = {.c = &c, .carry_out = carry_out, .ud = &mx};
    if (!app_language(&c))
        return app_report(&c);
    t.runbooks = map_new(a);
    t.coverages = map_new(a);
    t.worlds = map_new(a);
    t.explored = map_new(a);
    if (!test_find(&t))
        return app_report(&c);
    for (size_t i = 0; i < t.nfiles; i++) {
        const size_t points = mx.points, faults = mx.faults;
        if (getenv("QUORATE_FEW"))
            mx.seen = map_new(a);
        for (size_t k = 0; k < val_len(t.files[i].cases); k++)
            if (!has_injections(val_at(t.files[i].cases, k)))
                one_case(&t, &mx, &t.files[i], val_at(t.files[i].cases, k));
        printf("%s - %s: killed at %zu points\n", mx.faults == faults ? "ok" : "not ok", t.files[i].rb->name, mx.points - points);
    }
    for (struct map_iter it = map_iter(t.explored); map_next(&it);)
        explored_free(it.value);
    printf("1..%zu\n# %zu points in %zu cases, %zu faults\n", t.nfiles, mx.points, mx.cases, mx.faults);
    app_close(&c);
    arena_free(a);
    return mx.faults ? 1 : 0;
}
