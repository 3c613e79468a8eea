#include "tester/test.h"

#include "plan/discard.h"
#include "plan/problems.h"
#include "run/simulated/mock.h"
#include "run/simulated/mock_probe.h"
#include "run/simulated/mock_readings.h"
#include "session/hook_output.h"
#include "store/none.h"

#include <string.h>

/* ---- recording the run, and answering its questions ---- */

struct watcher {
    struct screen screen;
    struct trial *trial;
};

static bool rolls_back(const struct trial *x) {
    const struct val *undo = test_value(x->f, x->kase, "undo");
    return undo && undo->boolean && !x->t->carry_out; /* carry_out has its own rollbacks */
}

static void watch(struct screen *s, const struct event *e, const struct run *r) {
    struct trial *x = ((struct watcher *)s)->trial;
    if (rolls_back(x) && !r->undoing)
        test_keep_event(x, e);
    coverage_event(x->f->coverage, r, e, x->injections);
    const struct item *it = e->type == EV_STARTED || e->type == EV_ACTED ? run_item(r, e->path) : NULL;
    if (e->type == EV_RUN_ENDED) {
        x->message = val_get_str(e->data, "message", "");
        x->checks = val_get(e->data, "checks");
    }
    if ((e->type == EV_ACTED || e->type == EV_ENDED) && outcome_of(val_get_str(e->data, "outcome", NULL)) == OUT_OK)
        runner_world_succeeded(x->runner, e->path);
    if (!it || !it->fan)
        return;
    transcript_event(x, e, it);
    if (e->type != EV_STARTED)
        return;
    test_step_started(x, e, it);
    if (x->nbegun == x->capbegun) {
        x->capbegun = x->capbegun ? 2 * x->capbegun : 64;
        const char **all = arena_array(x->arena, const char *, x->capbegun);
        if (x->nbegun)
            memcpy(all, x->begun, x->nbegun * sizeof *all);
        x->begun = all;
    }
    x->begun[x->nbegun++] = e->path;
}

struct answerer {
    struct asker asker;
    struct trial *trial;
    bool approve;
};

struct answer {
    answer_fn *done;
    void *ud;
    bool yes;
};

static void answer_due(void *ud) {
    const struct answer *an = ud;
    an->done(an->ud, an->yes, an->yes ? "the case" : "denied");
}

/* Answers a question of the run. `approve` in the test file is the answer to each request for approval. This function denies each request for an attestation,
 * because the case must list its attestations in `attest`. Answers arrive through the loop, like the answers of a user. */
static void answer(struct asker *k, const struct question *q, answer_fn *done, void *ud) {
    struct answerer *me = (struct answerer *)k;
    struct answer *an = arena_new_of(me->trial->arena, struct answer);
    *an = (struct answer){.done = done, .ud = ud, .yes = q->manual || (me->approve && !q->attest && !q->discard && !q->prompt)};
    loop_timer(me->trial->loop, 0, answer_due, an);
}

/* ---- running ---- */

static bool refused(struct trial *x, int status, const char *message) {
    x->refused = true;
    x->status = status;
    x->message = message;
    return true;
}

/* Whether the run cannot begin, because the plan is refused, or needs an attestation or a discard. Stores the reason in x. */
static bool refusal(struct trial *x) {
    const struct plan *p = x->prepared.plan;
    const char *why = plan_refusal(x->arena, p);
    if (p->refused)
        x->checks = failed_checks_val(x->arena, first_failed_check(p->pre, p->npre), 1);
    const struct plan_problem *failure = why ? plan_failure(x->arena, p) : NULL;
    if (failure && failure->line && failure->line->unmet)
        x->checks = failed_checks_val(x->arena, failure->line->unmet, 1);
    if (why)
        return refused(x, EXIT_REFUSED, why);
    if (!val_len(p->attests) && val_len(p->discards)) {
        x->status = EXIT_APPROVAL;
        x->message = "a discard is missing";
        for (size_t i = 0; i < val_len(p->discards); i++)
            x->message = arena_printf(x->arena, "%s%s %s", x->message, i ? ";" : ":", discards_text(x->arena, p->discards, i));
        return true;
    }
    if (!val_len(p->attests))
        return false;
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(p->attests); i++)
        buf_printf(&b, "%s%s", i ? ", " : "", p->attests->map.pairs[i].key);
    const char *names = arena_strdup(x->arena, b.data);
    buf_done(&b);
    x->status = EXIT_APPROVAL;
    x->message = arena_printf(x->arena, "an attestation is missing: %s", names);
    return true;
}

static void rehearse(struct trial *x) {
    struct arena *a = x->arena;
    struct err *err = err_new(a);
    struct store *store = store_none(a, x->loop);
    struct watcher watcher = {.screen = {.event = watch}, .trial = x};
    struct answerer answerer = {.asker = {.ask = answer}, .trial = x, .approve = true};
    const struct val *approve = test_value(x->f, x->kase, "approve");
    answerer.approve = !val_is(approve, VAL_BOOL) || approve->boolean;
    struct screen *screens[] = {&watcher.screen, NULL};
    const struct exec_spec spec = {.ld = &x->ld, .loop = x->loop, .store = store, .runner = x->runner, .asker = &answerer.asker, .screens = screens,
                                   .run_id = "test", .plan = x->prepared.plan, .state = x->prepared.state, .site = x->site, .run = x->run,
                                   .about = val_map_new(a), .parallel = 4, .answers = x->answers, .leaves_signals = true};
    x->status = x->t->carry_out ? x->t->carry_out(x, &spec, err) : exec_run(a, &spec, err);
    if (rolls_back(x) && !err->nerrors)
        test_undo(x, &spec, err);
    store->ops->close(store);
    test_faults_of(x, err);
    struct err *injected = err_new(a);
    if (!inject_judge(x->injections, injected))
        test_faults_of(x, injected);
}

static bool explore_as_asked(struct trial *x, struct explore_limits *ret_limits, const char *const **ret_accepted, struct err *err) {
    const struct val *accept = test_value(x->f, x->kase, "accept"), *events = test_value(x->f, x->kase, "events");
    const char **names = arena_array(x->arena, const char *, val_len(accept) + 1);
    size_t n = 0;
    for (size_t i = 0; i < val_len(accept); i++) {
        const struct val *v = val_at(accept, i);
        if (!val_cstr(v))
            err_add(err, v->mark, "wrong-type", "'accept' needs names of rules");
        else if (library_get(x->t->c->lib, val_cstr(v), DEF_RULE, v->mark, err))
            names[n++] = val_cstr(v);
    }
    if (events && (events->integer < 0 || events->integer > 8))
        err_add(err, events->mark, "out-of-range", "'events' must be a number from 0 to 8");
    else if (events)
        ret_limits->events = events->integer ? (int)events->integer : -1;
    *ret_accepted = names;
    return !err->nerrors;
}

/* Returns a key for everything that determines the plan and its exploration. Cases with the same key share one exploration. */
static const char *plan_key(struct trial *x) {
    static const char *const keys[] = {"attest", "discard", "accept", "events", "set"};
    struct val *v = val_list_new(x->arena);
    char digest[33];
    val_list_add(x->arena, v, val_printf(x->arena, "%p", (const void *)x->f->rb));
    val_list_add(x->arena, v, x->world);
    val_list_add(x->arena, v, x->inputs);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const struct val *own = test_value(x->f, x->kase, keys[i]);
        val_list_add(x->arena, v, own ? own : val_null());
    }
    val_list_add(x->arena, v, val_get(x->f->doc, "set") && !val_get(x->kase, "world") ? val_get(x->f->doc, "set") : val_null());
    const struct val *mocks = trial_entries(x, "mock");
    for (const struct val_pair *p = mocks->map.pairs; p && p < mocks->map.pairs + val_len(mocks); p++)
        if (mock_reading(x->f->rb, p->key) || mock_cluster(x->ld.site, p->key))
            val_list_add(x->arena, v, val_map_with(x->arena, val_map_new(x->arena), p->key, p->val));
    val_digest(v, digest);
    return arena_strdup(x->arena, digest);
}

static bool explore_once(struct trial *x, const struct prepare_spec *spec, struct err *err) {
    struct prepared *p = &x->prepared;
    const char *key = plan_key(x);
    struct explored *e = map_get(x->t->explored, key);
    if (!e && !prepare_explore(x->t->c->arena, spec, p, &e, err))
        return false;
    if (e) {
        map_put(x->t->explored, key, e);
        p->plan = plan_with(x->arena, p->plan, e);
    }
    return true;
}

static bool run_it(struct trial *x) {
    struct err *err = err_new(x->arena);
    struct prepare_spec spec = {.ld = &x->ld, .runner = x->runner, .rb = x->f->rb, .given = x->inputs,
                                      .site = x->site, .run = x->run};
    if (!explore_as_asked(x, &spec.limits, &spec.accepted, err)) {
        test_faults_of(x, err); /* a mistake in the test file is never an expected refusal */
        return false;
    }
    if (!prepare_plan(x->arena, &spec, &x->prepared, err) || !explore_once(x, &spec, err)) {
        x->status = EXIT_INVALID;
        test_judge_error(x, err);
        return false;
    }
    coverage_plan(x->f->coverage, x->prepared.plan);
    if (!refusal(x) && strcmp(val_get_str(x->expect, "verdict", "safe"), "refused") != 0)
        rehearse(x);
    struct err *unused = err_new(x->arena);
    if (!reading_mocks_judge(x->readings, val_get(x->kase, "mock"), unused))
        test_faults_of(x, unused);
    return true;
}

void test_run(struct tester *t, const struct test_file *f, const struct val *kase, struct test_result *ret) {
    struct trial x = {.t = t, .f = f, .kase = kase, .expect = val_get(kase, "expect"), .arena = arena_new(), .message = "",
                      .transcript = BUF_INIT};
    const size_t errors = t->c->err->nerrors;
    *ret = (struct test_result){.file = f->name, .runbook = f->rb->name, .name = val_get_str(kase, "name", "?"), .line = kase->mark.line};
    if (t->c->opt.verbose)
        hook_output_show(t->c->arena, t->c->sandbox, arena_printf(t->c->arena, "%s: %s", f->name, ret->name));
    if (!trial_set_up(&x)) {
        test_fault(&x, "quorate cannot run the case. See the error%s", t->c->err->nerrors == errors + 1 ? "" : "s");
    } else {
        const int64_t began = loop_now(x.loop);
        if (run_it(&x))
            test_judge(&x);
        struct err *unanswered = err_new(x.arena);
        probe_mocks_judge(x.probes, val_get(kase, "mock"), x.nfaults > 0, unanswered);
        test_faults_of(&x, unanswered);
        ret->took_ms = loop_now(x.loop) - began;
        buf_printf(&x.transcript, "exit %d\n", x.status);
        transcript_judge(&x, ret->name, x.transcript.data);
        ret->transcript = t->c->opt.update ? arena_strdup(t->c->arena, x.transcript.data) : NULL;
    }
    ret->faults = x.faults;
    ret->nfaults = x.nfaults;
    clusters_use_nodes(f->site, NULL, x.arena);
    trial_tear_down(&x);
}
