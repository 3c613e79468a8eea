#include "model.h"

#include "base/clock.h"
#include "base/map.h"
#include "session/prepare/prepare.h"
#include "session/session.h"
#include "store/none.h"
#include "value/json.h"

#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* Compares the plan of a random runbook with two rehearsals:
 * - Without failures, a step begins if and only if the plan predicts this, and the run ends in the predicted state.
 * - With random failures, the rehearsal can break a rule only if the exploration has found that the rule can be broken. */

struct calm {
    struct screen screen;
    struct arena *arena;
    struct map *begun; /* the paths of the steps that began */
    const struct runner *model;
    bool broken;       /* the rule w.most was broken */
};

/* Whether the actions have taken effect more often than the rule w.most allows. */
static bool is_broken(struct arena *a, const struct runner *r) {
    const struct val *w = NULL;
    int64_t n = 0;
    if (!model_get(runner_world_model(r), "w", a, &w, err_new(a)))
        return false;
    const struct val *cells = val_get(w, "cells");
    for (size_t i = 0; i < val_len(cells); i++)
        n += *cells->map.pairs[i].key == 'c' ? cells->map.pairs[i].val->integer : 0;
    return n > val_get_int(cells, "most", n);
}

static void watch(struct screen *s, const struct event *e, const struct run *r) {
    struct calm *c = (struct calm *)s;
    (void)r;
    if (e->type == EV_STARTED)
        map_put(c->begun, arena_strdup(c->arena, e->path), c);
    if (e->type == EV_ACTED)
        c->broken |= is_broken(c->arena, c->model);
}

struct yes {
    struct asker asker;
    struct loop *loop;
    struct arena *arena;
};

struct answer {
    answer_fn *done;
    void *ud;
};

static void answer_due(void *ud) {
    const struct answer *a = ud;
    a->done(a->ud, true, ANSWER_YES);
}

static void ask(struct asker *k, const struct question *q, answer_fn *done, void *ud) {
    const struct yes *y = (const struct yes *)k;
    struct answer *a = arena_new_of(y->arena, struct answer);
    (void)q;
    *a = (struct answer){done, ud};
    loop_timer(y->loop, 0, answer_due, a);
}

/* Returns the state before the run. Each event has already happened with a probability of 80 %. */
static const struct val *world_val(struct arena *a, struct shared *sh, const struct made *m) {
    struct val *cells = val_map_new(a), *w = val_map_new(a), *state = val_map_new(a);
    sh->ncells = 0;
    world_reset(sh, m);
    for (int i = 0; i < sh->ncells; i++)
        val_map_set(a, cells, sh->cells[i].name, val_int(a, *sh->cells[i].name == 'e' ? sh->cells[i].at >= 0 : sh->cells[i].n));
    uint64_t r = mix(m->seed ^ 0x6d6f7374u);
    val_map_set(a, cells, "c_setup", val_int(a, 0));
    val_map_set(a, cells, "c_always", val_int(a, 0));
    val_map_set(a, cells, "most", val_int(a, 1 + below(&r, 8)));
    val_map_set(a, w, "cells", cells);
    val_map_set(a, state, "w", w);
    return state;
}

static bool is_to_begin(const struct plan_line *l) {
    return l->will == WILL_RUN || l->will == WILL_WAIT || l->will == WILL_TIME_OUT;
}

/* Whether the plan cannot predict how a wait, a `verify` or a postcondition ends. An action without an `effect` makes this prediction impossible, because the
 * action may change any fact. So does an action that the run may or may not reach. The plan then assumes a success, but the
 * rehearsal evaluates the condition. */
static bool is_open(const struct plan *p) {
    bool blind = false, checked = false;
    for (size_t i = 0; i < p->nlines; i++) {
        const struct plan_line *l = &p->lines[i];
        const struct step *st = l->step;
        if ((l->will == WILL_WAIT && l->known == KNOWN_UNKNOWN && !l->holds) || (st->kind == STEP_RUNBOOK && st->sub->npost && !step_is_modelled(st)))
            return true;
        blind |= st->kind == STEP_ACTION && (l->will == WILL_MAYBE || (!st->def->fn[FN_EFFECT] && l->will == WILL_RUN));
        checked |= st->verify || (st->kind == STEP_RUNBOOK && st->sub->npost);
    }
    return blind && checked;
}

static void compare_steps(struct shared *sh, struct calm *c, const struct plan *p) {
    struct map *lines = map_new(c->arena);
    for (size_t i = 0; i < p->nlines; i++) {
        const struct plan_line *l = &p->lines[i];
        if (l->will == WILL_EACH)
            continue;
        map_put(lines, l->path, (void *)(uintptr_t)l);
        if (l->will != WILL_MAYBE && is_to_begin(l) != (map_get(c->begun, l->path) != NULL))
            fault_found(sh, "the plan says '%s' about %s, but it %s%s%s", will_name(l->will), l->path, is_to_begin(l) ? "did not begin" : "began", l->why ? ". The plan's reason: " : "",
                        l->why ? l->why : "");
    }
    for (struct map_iter i = map_iter(c->begun); map_next(&i);)
        if (!map_get(lines, i.key))
            fault_found(sh, "%s began, but the plan does not show it", i.key);
}

static void compare_states(struct shared *sh, struct calm *c, const struct plan *p, struct runner *r, struct err *err) {
    const struct val *now = NULL;
    for (size_t i = 0; i < p->nlines; i++)
        if (p->lines[i].will == WILL_MAYBE)
            return; /* the plan does not predict what these steps change */
    if (!model_get(runner_world_model(r), "w", c->arena, &now, err))
        return;
    struct buf planned = BUF_INIT, seen = BUF_INIT;
    json_print(val_get(p->after, "w"), JSON_COMPACT, &planned);
    json_print(now, JSON_COMPACT, &seen);
    if (strcmp(planned.data, seen.data) != 0)
        fault_found(sh, "the plan predicts the state %s, but it is %s", planned.data, seen.data);
    buf_done(&planned);
    buf_done(&seen);
}

/* A plan, and one rehearsal of it. */
struct rehearsed {
    struct calm calm;
    struct prepared p;
    struct runner *runner;
};

static bool rehearse(struct app *c, struct arena *a, const struct made *m, const struct val *state, struct injections *injected, struct rehearsed *ret, struct err *err) {
    struct clock_virtual *clock = arena_new_of(a, struct clock_virtual);
    clock_virtual_init(clock, 1767225600000 /* 2026-01-01 */, 1);
    struct loop *loop = loop_new(&clock->base);
    struct runner *runner = runner_world(a, loop, c->sandbox, state);
    struct val *attested = val_list_new(a);
    val_list_add(a, attested, val_str(a, "nobody")); /* see w.sure */
    const struct runbook *rb;
    const struct val *site = site_seen(a, c->site, site_nodes_val(c->site, a));
    const struct val *run = val_map_with(a, run_seen(a, attested, true), "id", val_str(a, "calm"));
    *ret = (struct rehearsed){.calm = {.screen.event = watch, .arena = a, .begun = map_new(a)}, .runner = runner};
    if (!runbook_load(&c->loader, "x/t", mark_none(), &rb, err) || !inject_check(injected, rb, c->lib, err))
        return false;
    runner_world_inject(runner, injected, attested);
    const struct prepare_spec prepare = {.ld = &c->loader, .runner = runner, .rb = rb, .given = val_map_new(a), .site = site, .run = run, .limits = {.events = -1, .max_states = 2000}};
    if (!prepare_plan(a, &prepare, &ret->p, err) || !prepare_explore(a, &prepare, &ret->p, &ret->p.explored, err))
        return false;
    ret->calm.model = runner;
    struct yes yes = {.asker.ask = ask, .loop = loop, .arena = a};
    struct screen *screens[] = {&ret->calm.screen, NULL};
    const struct exec_spec spec = {.ld = &c->loader, .loop = loop, .store = store_none(a, loop), .runner = runner, .asker = &yes.asker, .screens = screens,
                                   .run_id = "calm", .plan = ret->p.plan, .state = ret->p.state, .site = site, .run = run, .about = val_map_new(a),
                                   .parallel = m->parallel};
    (void)exec_run(a, &spec, err);
    return true;
}

/* Chooses random actions that fail or do not answer. */
static struct injections *disturb(struct arena *a, const struct made *m, struct err *err) {
    static const char *const ends[] = {"failed", "lost", "lost-before"};
    struct injections *l = injections_new(a);
    uint64_t r = mix(m->seed ^ 0x73746f726du);
    for (int i = 0; i < m->nsteps; i++)
        if (m->steps[i].kind <= LAST_ACT && made_has(m, i) && !made_in_undo(m, i) && below(&r, 3) == 0)
            (void)inject_add(l, false, arena_printf(a, below(&r, 2) ? "s%d#1" : "s%d", i), ends[below(&r, 3)], mark_none(), err);
    return l;
}

static void compare(struct app *c, struct shared *sh, const struct made *m, struct arena *a, struct err *err) {
    struct rehearsed calm, disturbed;
    const struct val *state = world_val(a, sh, m);
    if (!rehearse(c, a, m, state, injections_new(a), &calm, err))
        return;
    if (!is_open(calm.p.plan)) {
        compare_steps(sh, &calm.calm, calm.p.plan);
        compare_states(sh, &calm.calm, calm.p.plan, calm.runner, err);
    }
    if (!rehearse(c, a, m, state, disturb(a, m, err), &disturbed, err))
        return;
    const struct explored *e = disturbed.p.explored;
    if ((disturbed.calm.broken || calm.calm.broken) && e && !e->nbreaches && !e->limit)
        fault_found(sh, "a %srehearsal breaks the rule w.most, but the exploration found no way to this", calm.calm.broken ? "" : "disturbed ");
}

/* Chooses the properties of steps that only these trials use. */
static void vary(struct made *m) {
    uint64_t r = mix(m->seed ^ 0x63616c6du);
    for (int i = 0; i < m->nsteps; i++) {
        struct gstep *st = &m->steps[i];
        st->effect = st->kind == WAIT && below(&r, 3) == 0;
        st->own_runbook = st->kind == GROUP && !made_each(m, i) && below(&r, 2);
        st->post = below(&r, 3) ? T_NONE : below(&r, 2) ? T_ON : T_OFF;
        st->setup = below(&r, 8) == 0;
        st->always = below(&r, st->setup ? 2 : 8) == 0;
        st->reads =
            st->kind == COMMAND && st->place && !st->own_needs && (st->parent < 0 || m->steps[st->parent].kind != FIRST_OF);
    }
}

/* Runs one trial in a new process, because a loaded runbook stays in memory. */
static void trial(struct app *c, struct shared *sh, struct made *m, uint64_t seed, uint64_t dropped) {
    *sh->fault = 0;
    sh->seed = seed;
    make_runbook(m, seed, dropped);
    vary(m);
    fflush(stdout);
    const pid_t pid = fork();
    if (pid < 0)
        mem_die("no process can be started");
    if (!pid) {
        struct arena *a = arena_new();
        struct err *err = err_new(a);
        alarm(PATIENCE_S);
        made_load(c, a, m);
        compare(c, sh, m, a, err);
        for (const struct diag *d = err->first; d; d = d->next)
            if (d->severity == SEV_ERROR)
                fault_found(sh, "error: %s", d->message);
        _exit(0);
    }
    int status;
    while (waitpid(pid, &status, 0) < 0)
        ;
    if (!WIFEXITED(status) || WEXITSTATUS(status))
        fault_found(sh, "the process ended with the status %d", status);
}

bool calm_passes(struct app *c, struct shared *sh, struct made *m, uint64_t seed) {
    trial(c, sh, m, seed, 0);
    if (!*sh->fault)
        return true;
    printf("# seed %llu: %s\n", (unsigned long long)seed, sh->fault);
    uint64_t dropped = 0;
    for (int i = 0; i < m->nsteps; i++) {
        trial(c, sh, m, seed, dropped | 1ull << i);
        if (*sh->fault && !strstr(sh->fault, "error: "))
            dropped |= 1ull << i;
    }
    trial(c, sh, m, seed, dropped);
    struct buf text = BUF_INIT;
    make_text(m, &text);
    for (int i = 0; i < m->nsteps; i++)
        if (m->steps[i].own_runbook && made_has(m, i))
            make_own_text(m, i, &text);
    printf("# With fewer steps: %s\n", sh->fault);
    for (const char *s = text.data; *s; s += strcspn(s, "\n") + 1)
        printf("#   %.*s\n", (int)strcspn(s, "\n"), s);
    buf_done(&text);
    return false;
}
