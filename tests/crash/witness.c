/* The simulated cluster, which survives the process, and a count of its actions. */
#include "crash.h"

#include <string.h>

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

int *witness_count(struct witness *w, const char *path) {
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
        ++*witness_count(k->w, k->call.path);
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

struct witness *witness_new(const struct trial *x) {
    struct witness *w = arena_new_of(x->arena, struct witness);
    *w = (struct witness){.runner = {.ops = &witness_ops, .loop = x->loop}, .inner = x->runner, .arena = x->arena,
                          .done = map_new(x->arena)};
    return w;
}

const struct val *witness_state(const struct trial *x, struct arena *a, const struct witness *w) {
    struct val *m = val_map_new(a);
    for (size_t i = 0; i < val_len(val_get(x->world, "state")); i++) {
        const char *part = val_get(x->world, "state")->map.pairs[i].key;
        const struct val *v = NULL;
        if (model_get(runner_world_model(w->inner), part, a, &v, err_new(a)) && v)
            val_map_set(a, m, part, v);
    }
    return m;
}
