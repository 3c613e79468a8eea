#include "run/runner.h"

#include "base/map.h"
#include "plan/losses.h"
#include "plan/plan.h"
#include "run/simulated/mock.h"
#include "run/simulated/mock_readings.h"
#include "run/simulated/mock_state.h"
#include "runbook/probe_schema.h"

#include <stdlib.h>
#include <string.h>

/* The durations of a probe and of an action in a rehearsal, in virtual time. */
static const int64_t probe_ms = 50, act_ms = 1000;

struct world {
    struct runner runner;
    struct arena *arena;
    struct model *model;
    struct map *acts; /* path → struct act *. For a finished action, the value is the address of this struct */
    struct map *judged; /* the clusters whose `state` and `risks` are in the model */
    struct injections *injections; /* or NULL */
    struct mocks *mocks;           /* or NULL */
    struct reading_mocks *readings; /* NULL unless this is a test */
    const struct val *attested;    /* attested members that are not in the model yet, or NULL */
    void (*on_reading)(void *ud, const struct probe_call *call); /* or NULL */
    void *on_reading_ud;
    bool fail_probe;               /* the probe step that begins now must fail */
};

struct probe {
    struct world *world;
    struct probe_call call;
    bool fails;
};

static const char *first_error(const struct err *e) {
    return e->first ? e->first->message : "it failed";
}

/* Finds a string where the schema expects a number or a boolean. For example, Lua treats the string "false" as true (https://lua.org/pil/2.2.html). Returns the
 * path of the string and the reason, or NULL. Other differences from the schema are allowed, because a world file needs only the facts that its runbooks
 * read. */
static const char *find_quoted(struct arena *a, const struct val *schema, const struct val *v) {
    if (!schema || val_unobserved_why(v) || val_unknown_provider(v))
        return NULL;
    if (v->kind == VAL_STRING) {
        const char *type = val_get_str(schema, "type", "");
        return !strcmp(type, "boolean")                               ? " must be true or false, without quotes"
               : !strcmp(type, "integer") || !strcmp(type, "number") ? " must be a number, without quotes"
                                                                      : NULL;
    }
    for (size_t i = 0; i < val_len(v); i++) {
        const struct val_pair *pair = v->kind == VAL_MAP ? &v->map.pairs[i] : NULL;
        const char *why = pair ? find_quoted(a, probe_schema_below(schema, pair->key), pair->val) : find_quoted(a, val_get(schema, "of"), val_at(v, i));
        if (why)
            return pair ? arena_printf(a, ".%s%s", pair->key, why) : arena_printf(a, "[%zu]%s", i + 1, why);
    }
    return NULL;
}

static void probe_due(void *ud) {
    struct probe *p = ud;
    struct arena *a = arena_new();
    struct err *errs = err_new(a);
    if (p->call.reading && p->world->on_reading)
        p->world->on_reading(p->world->on_reading_ud, &p->call);
    if (p->call.part && !p->call.cluster && p->world->readings)
        reading_mocks_read(p->world->readings, p->world->model, &p->call);
    const char *part = p->call.part && model_has(p->world->model, p->call.part) ? p->call.part : p->call.def->family;
    const struct val *v = NULL;
    const char *quoted;
    if (p->call.cluster && model_get(p->world->model, part, a, &v, errs) && v) /* a test can set the role of a member */
        model_set(p->world->model, part, cluster_refresh(p->call.cluster, v, NULL, a));
    if (p->call.cluster && p->call.cluster->state && !map_get(p->world->judged, part)) {
        map_put(p->world->judged, p->call.cluster->name, p->world);
        mock_state_read(p->call.cluster, mocks_written(p->world->mocks), p->world->model);
    }
    if (!p->fails && p->call.step && mocks_has(p->world->mocks, p->call.path))
        v = mocks_run_probe(p->world->mocks, a, &p->call);
    if (p->fails)
        p->call.done(p->call.ud, false, NULL, "rehearsed: the probe fails");
    else if (!(p->call.step && v) && !model_get(p->world->model, part, a, &v, errs))
        p->call.done(p->call.ud, false, NULL, first_error(errs));
    else if (!v && p->call.reading && p->world->readings)
        p->call.done(p->call.ud, false, NULL, arena_printf(a, "the test has no mock of state.%s", p->call.part));
    else if (!v)
        p->call.done(p->call.ud, false, NULL, arena_printf(a, "the world file of this rehearsal has no state.%s%s", part,
                     p->world->readings && p->call.def->own ? ", and the test has no mock of the probe" : ""));
    else if (val_unobserved_why(v))
        p->call.done(p->call.ud, false, NULL, val_unobserved_why(v));
    else if ((quoted = find_quoted(a, val_get(p->call.def->decl, "schema"), v)))
        p->call.done(p->call.ud, false, NULL, arena_printf(a, "in the world file, state.%s%s", part, quoted));
    else
        p->call.done(p->call.ud, true, v, NULL);
    arena_free(a);
    free(p);
}

static void world_probe(struct runner *r, const struct probe_call *call) {
    struct world *w = (struct world *)r;
    struct probe *p = mem_alloc(sizeof *p);
    *p = (struct probe){.world = w, .call = *call, .fails = !call->part && w->fail_probe};
    loop_timer(r->loop, probe_ms, probe_due, p);
}

struct act {
    struct world *world;
    struct act_call call;
    bool cancelled;
};

static bool effects(struct world *w, const struct val *effect, struct err *err) {
    bool ok = true;
    for (size_t i = 0; i < val_len(effect); i++)
        ok &= model_set_path(w->model, effect->map.pairs[i].key, effect->map.pairs[i].val, mark_none(), err);
    return ok;
}

/* Returns the outputs of a rehearsed action: the values that its effect predicts, true for other booleans, so that
 * conditions can read them, and "rehearsed-NAME" for all other outputs. */
static const struct val *outputs_of(struct arena *a, const struct def *d, const struct val *predicted) {
    struct val *out = val_map_new(a);
    const struct val *declared = val_get(d->decl, "outputs");
    for (size_t i = 0; i < val_len(declared); i++) {
        const char *name = declared->map.pairs[i].key;
        const struct val *v = val_get(predicted, name);
        const bool is_boolean = !strcmp(val_get_str(declared->map.pairs[i].val, "type", ""), "boolean");
        val_map_set(a, out, name, v ? v : is_boolean ? val_bool(a, true) : val_printf(a, REHEARSED_PREFIX "%s", name));
    }
    return out;
}

/* Returns the outputs of a command or a request that has printed nothing. Other steps have no outputs after a failure. */
static const struct val *empty_answer(struct arena *a, const struct act_call *c, bool has_failed) {
    const char *ignored;
    const int status = !has_failed ? 0 : c->def ? 500 : 1;
    if (c->def && !step_is_request(c->step))
        return NULL;
    struct val *out = val_map_new(a);
    val_map_set(a, out, c->def ? "body" : "stdout", val_str(a, ""));
    if (!c->def)
        val_map_set(a, out, "stderr", val_str(a, ""));
    val_map_set(a, out, "status", val_int(a, status));
    return c->def ? mock_outputs(a, c->step, out, NULL, &ignored) : out;
}

/* The outcome of an action, with its outputs and its message. */
struct end {
    enum outcome outcome;
    const struct val *outputs;
    const char *message;
};

static struct end go_well(struct world *w, const struct act_call *c, struct arena *a) {
    const char *tells = c->def ? NULL : command_tells(c->with);
    if (tells)
        return (struct end){.outcome = OUT_FAILED, .message = tells};
    struct err *errs = err_new(a);
    const struct val *predicted = NULL;
    const char *refusal = NULL;
    bool ok = true;
    if (c->def && c->def->fn[FN_EFFECT]) {
        struct model *m = model_clone(w->model);
        ok = model_effect(m, c->def, c->with, a, &predicted, &refusal, errs);
        model_free(refusal ? m : w->model);
        if (refusal)
            return (struct end){.outcome = OUT_FAILED, .message = arena_printf(a, "rehearsed: %s. The step changed nothing", refusal)};
        w->model = m;
    }
    if (ok && c->change && (refusal = change_apply(a, w->model, c->step, c->change, CHANGE_WORK)))
        return (struct end){.outcome = OUT_FAILED, .message = arena_printf(a, "rehearsed: %s. The step changed nothing", refusal)};
    if (!ok || !effects(w, c->effect, errs))
        return (struct end){.outcome = OUT_FAILED, .message = first_error(errs)};
    return (struct end){.outcome = OUT_OK, .outputs = c->def ? outputs_of(a, c->def, predicted) : empty_answer(a, c, false)};
}

/* Ends the action with an outcome that it declares. */
static struct end go_otherwise(struct world *w, const struct act_call *c, struct injection *in, struct arena *a) {
    struct err *errs = err_new(a);
    const struct val *outputs = NULL;
    const char *ends = NULL;
    struct model *m = model_clone(w->model);
    const bool ok = model_apply(m, c->def, in->outcome, c->with, a, &outputs, &ends, errs);
    if (!ok || (ends && !strcmp(ends, "impossible"))) {
        model_free(m);
        in->problem = ok ? "this outcome cannot happen in this state" : arena_strdup(w->arena, first_error(errs));
        return (struct end){.outcome = OUT_FAILED, .message = arena_printf(a, "rehearsed: %s: %s", in->outcome, in->problem)};
    }
    model_free(w->model);
    w->model = m;
    if (ends && !strcmp(ends, "ok"))
        return (struct end){.outcome = OUT_OK, .outputs = outputs_of(a, c->def, outputs)};
    const char *text = val_get_str(val_get(c->def->decl, "outcome_texts"), in->outcome, in->outcome);
    return (struct end){.outcome = ends ? OUT_UNKNOWN : OUT_FAILED, .message = arena_printf(a, "rehearsed: %s", text)};
}

static struct end go_injected(struct world *w, const struct act_call *c, struct injection *in, struct arena *a) {
    in->done = true;
    if (!strcmp(in->outcome, "failed"))
        return (struct end){OUT_FAILED, empty_answer(a, c, true), "rehearsed: the step fails and changes nothing"};
    if (!strcmp(in->outcome, "lost-before"))
        return (struct end){.outcome = OUT_UNKNOWN, .message = "rehearsed: the step gives no answer"};
    if (strcmp(in->outcome, "lost"))
        return go_otherwise(w, c, in, a);
    struct end e = go_well(w, c, a);
    return e.outcome == OUT_OK ? (struct end){.outcome = OUT_UNKNOWN, .message = "rehearsed: the step gives no answer"} : e;
}

static struct end go_mocked(struct world *w, const struct act_call *c, struct arena *a) {
    const char *failure;
    const struct val *mock = mocks_next(w->mocks, a, c->step, c->path, c->with, &failure);
    if (failure)
        return (struct end){OUT_FAILED, mock, failure};
    struct end e = go_well(w, c, a);
    if (e.outcome == OUT_OK)
        e.outputs = mock_completed(a, c->step, mock, e.outputs);
    return e;
}

/* In a rehearsal, an action of an earlier process has always ended. The outcome is not known, so the executor settles the action (orphan_begin). */
static void follow_due(void *ud) {
    struct act *act = ud;
    act->call.done(act->call.ud, OUT_UNKNOWN, NULL, "rehearsed: the action is not running any more");
    map_put(act->world->acts, act->call.path, act->world);
    free(act);
}

static void act_due(void *ud) {
    struct act *act = ud;
    struct world *w = act->world;
    const struct act_call *c = &act->call;
    struct arena *a = arena_new();
    struct injection *in = act->cancelled ? NULL : inject_outcome(w->injections, c->path, c->attempt);
    const struct end e = act->cancelled ? (struct end){.outcome = OUT_UNKNOWN, .message = "cancelled"}
                         : in           ? go_injected(w, c, in, a)
                         : mocks_has(w->mocks, c->path) ? go_mocked(w, c, a) : go_well(w, c, a);
    c->done(c->ud, e.outcome, e.outputs, e.message);
    arena_free(a);
    map_put(w->acts, c->path, w);
    free(act);
}

static void world_act(struct runner *r, const struct act_call *call) {
    struct world *w = (struct world *)r;
    struct act *act = mem_alloc(sizeof *act);
    *act = (struct act){.world = w, .call = *call};
    map_put(w->acts, call->path, act);
    loop_timer(r->loop, act_ms, call->follow ? follow_due : act_due, act);
}

static void world_waited(struct runner *r, const char *path, const struct step *st, const struct val *effect) {
    (void)st;
    struct world *w = (struct world *)r;
    struct injection *in = inject_outcome(w->injections, path, 1);
    if (in) {
        in->done = true;
        in->problem = NULL;
    }
    if (in && !strcmp(in->outcome, "timeout"))
        return;
    struct arena *a = arena_new();
    (void)effects(w, effect, err_new(a)); /* an error needs no report here, because the wait then times out */
    arena_free(a);
}

/* ---- events of the cluster ---- */

static void attest(struct world *w) {
    struct arena *a = arena_new();
    model_set(w->model, "attested", names_as_set(a, w->attested));
    w->attested = NULL;
    arena_free(a);
}

/* Returns the requested choice of an event, or else the first choice. Returns val_null() for an event without choices. If the event or the choice is not
 * possible, returns NULL and sets *ret_why to the reason. */
static const struct val *choose(struct arena *a, const struct injection *in, const struct val *offered, const char **ret_why) {
    if (val_is(offered, VAL_BOOL) && offered->boolean && !in->choice)
        return val_null();
    if (!val_is(offered, VAL_LIST) || !val_len(offered)) {
        *ret_why = val_is(offered, VAL_BOOL) && offered->boolean ? "this event has no choices" : "this event cannot happen in this state";
        return NULL;
    }
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(offered); i++) {
        const char *text = inject_choice_text(a, val_at(offered, i));
        if (!in->choice || !strcmp(text, in->choice)) {
            buf_done(&b);
            return val_at(offered, i);
        }
        buf_printf(&b, "%s'%s'", i ? ", " : "", text);
    }
    *ret_why = arena_printf(a, "the event does not have this choice in this state. Accepted: %s", b.data);
    buf_done(&b);
    return NULL;
}

static const char *happens(struct world *w, struct injection *in, struct arena *a) {
    const struct def *d = in->event;
    struct err *errs = err_new(a);
    if (in->set) {
        in->done = true;
        return effects(w, in->set, errs) ? NULL : first_error(errs);
    }
    const struct val *needs = val_get(d->decl, "needs"), *offered = NULL;
    for (size_t i = 0; i < val_len(needs); i++)
        if (val_cstr(val_at(needs, i)) && !model_has(w->model, val_cstr(val_at(needs, i))))
            return arena_printf(a, "the world file of this rehearsal has no state.%s", val_cstr(val_at(needs, i)));
    struct call_signal sig = {0};
    const enum call_result r = model_call(w->model, d, FN_WHEN, NULL, 0, a, &offered, NULL, &sig, errs);
    if (r != CALL_OK)
        return r == CALL_ERROR ? first_error(errs) : arena_printf(a, "quorate cannot find out whether the event can happen: %s", sig.text);
    const char *why = NULL;
    const struct val *choice = choose(a, in, offered, &why);
    if (!choice)
        return why;
    if (!model_apply(w->model, d, NULL, val_is_null(choice) ? NULL : choice, a, NULL, NULL, errs))
        return first_error(errs);
    in->done = true;
    return NULL;
}

static void world_begun(struct runner *r, const char *path, const struct step *st, int attempt) {
    struct world *w = (struct world *)r;
    if (w->attested && st->def && st->def->fn[FN_ATTESTS])
        attest(w);
    for (struct injection *in; (in = inject_event(w->injections, path, attempt));) {
        struct arena *a = arena_new();
        const char *why = happens(w, in, a);
        if (why)
            in->problem = arena_strdup(w->arena, why);
        arena_free(a);
    }
    w->fail_probe = false;
    if (st->kind != STEP_WAIT && st->kind != STEP_PROBE)
        return;
    struct injection *in = inject_outcome(w->injections, path, attempt);
    if (!in)
        return;
    w->fail_probe = st->kind == STEP_PROBE;
    if (strcmp(in->outcome, "timeout"))
        in->done = true;
    else if (!in->done)
        in->problem = "the condition was true when the wait began"; /* world_waited clears the problem if the condition is false */
}

static bool world_knows_outputs(struct runner *r, const char *path) {
    struct world *w = (struct world *)r;
    const struct injection *in = inject_outcome(w->injections, path, 1);
    return (in && !strcmp(in->outcome, "timeout")) || mocks_has(w->mocks, path);
}

static bool world_knows_reading(struct runner *r, const char *name) {
    const struct world *w = (struct world *)r;
    return w->readings && reading_mocks_has(w->readings, name);
}

/* A test states how its readings change, but a plain rehearsal cannot know this. */
static bool world_wait_continues(struct runner *r, const char *path, const struct expr *condition) {
    struct world *w = (struct world *)r;
    const struct injection *in = inject_outcome(w->injections, path, 1);
    if (in && !strcmp(in->outcome, "timeout"))
        return false;
    if (w->readings)
        reading_mocks_wait_continues(w->readings, w->model, path, condition);
    return !w->readings;
}

static const char *world_change(struct runner *r, const struct step *st, const struct val *change, enum change_stage stage) {
    struct world *w = (struct world *)r;
    if (w->attested && st->change->model->fn[FN_ATTESTS])
        attest(w);
    return change_apply(w->arena, w->model, st, change, stage);
}

static void world_cancel(struct runner *r, const char *path) {
    struct world *w = (struct world *)r;
    void *p = map_get(w->acts, path);
    if (p && p != w)
        ((struct act *)p)->cancelled = true;
}

static void world_close(struct runner *r) {
    struct world *w = (struct world *)r;
    model_free(w->model);
}

static const struct runner_ops ops = {
    .probe = world_probe, .act = world_act, .begun = world_begun, .waited = world_waited, .cancel = world_cancel, .close = world_close,
    .knows_outputs = world_knows_outputs, .knows_reading = world_knows_reading, .wait_continues = world_wait_continues,
    .change = world_change};

struct runner *runner_world(struct arena *a, struct loop *loop, struct sandbox *sandbox, const struct val *state) {
    struct world *w = arena_new_of(a, struct world);
    *w = (struct world){.runner = {.ops = &ops, .loop = loop}, .arena = a, .model = model_new(sandbox), .acts = map_new(a),
                        .judged = map_new(a)};
    for (size_t i = 0; i < val_len(state); i++)
        model_set(w->model, state->map.pairs[i].key, state->map.pairs[i].val);
    return &w->runner;
}

void runner_world_inject(struct runner *r, struct injections *injections, const struct val *attested) {
    struct world *w = (struct world *)r;
    w->injections = injections;
    w->attested = val_len(attested) ? attested : NULL;
}

void runner_world_mock(struct runner *r, struct mocks *mocks, struct reading_mocks *readings) {
    struct world *w = (struct world *)r;
    w->mocks = mocks;
    w->readings = readings;
    if (readings)
        reading_mocks_begin(readings, w->model);
}

void runner_world_watch(struct runner *r, void (*fn)(void *ud, const struct probe_call *call), void *ud) {
    struct world *w = (struct world *)r;
    w->on_reading = fn;
    w->on_reading_ud = ud;
}

void runner_world_succeeded(struct runner *r, const char *path) {
    struct world *w = (struct world *)r;
    reading_mocks_step_succeeded(w->readings, w->model, path);
}

bool runner_world_set(struct runner *r, const char *path, const struct val *v, struct mark at, struct err *err) {
    return model_set_path(((struct world *)r)->model, path, v, at, err);
}

const struct model *runner_world_model(const struct runner *r) {
    return ((const struct world *)r)->model;
}
