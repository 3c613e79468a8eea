#include "run/observe/change.h"

#include "run/observe/internal.h"
#include "runbook/reading.h"

#include <string.h>

/* Updates some items of a reading. The journal gets only the changed items, so that its size does not grow with the square of the
 * items. */
static void take_items(struct exec *x, const struct pending_event *h) {
    const struct val *old = map_get(x->run->state, h->part->name);
    struct val *d = event_data(x), *items = event_data(x);
    for (size_t i = 0; i < val_len(h->value); i++) {
        const struct val_pair *p = &h->value->map.pairs[i];
        if (!val_get(old, p->key) || !val_equal(val_get(old, p->key), p->val))
            val_map_set(x->scratch, items, p->key, p->val);
    }
    if (!val_len(items))
        return;
    field_str(x, d, "part", h->part->name);
    val_map_set(x->scratch, d, "value", items);
    val_map_set(x->scratch, d, "partial", val_bool(x->scratch, true));
    record_event(x, EV_OBSERVED, NULL, 0, d);
    model_set(x->spec->state, h->part->name, map_get(x->run->state, h->part->name));
}

static struct asked asked_of(const struct exec *x, const struct pending_event *h) {
    return (struct asked){.order = h->order, .at = now_ms(x), .began = h->began, .turn = x->turn,
                          .home = h->home, .part = h->part};
}

/* Updates the state with the answer of a probe, unless the answer to a later request has already arrived. */
static void take(struct exec *x, const struct pending_event *h) {
    const char *part = h->part->name;
    if (h->partial && h->yes) {
        take_items(x, h);
        return;
    }
    struct asked *newest = map_get(x->asked, part);
    if (!newest) {
        newest = arena_new_of(x->arena, struct asked);
        map_put(x->asked, part, newest);
    }
    if (h->order < newest->order)
        return;
    *newest = asked_of(x, h);
    const struct val *v = h->yes ? h->value : val_unobserved(x->scratch, h->text ? h->text : "the probe failed");
    const struct val *old = map_get(x->run->state, part);
    if (h->part->cluster)
        v = cluster_refresh(h->part->cluster, v, old, x->scratch);
    if (old && val_equal(old, v))
        return;
    record_part(x, part, v);
    model_set(x->spec->state, part, v);
}

struct own_answer {
    struct asked asked;
    const struct val *value;
};

static void keep_answer(struct exec *x, const struct pending_event *h) {
    struct live *l = h->live;
    const struct val *v = h->yes ? h->value : val_unobserved(x->scratch, h->text ? h->text : "the probe failed");
    const struct val *shared = map_get(x->run->state, h->part->name);
    struct own_answer *own = arena_new_of(x->arena, struct own_answer);
    own->asked = asked_of(x, h);
    own->value = !v || (shared && val_equal(shared, v)) ? shared : val_copy(x->arena, v);
    l->answers = l->answers ? l->answers : map_new(x->arena);
    map_put(l->answers, h->part->name, own);
}

void observe_restore(struct live *l) {
    struct exec *x = l->x;
    if (!l->answers)
        return;
    for (struct map_iter it = map_iter(l->answers); map_next(&it);) {
        const struct own_answer *own = it.value;
        struct asked *newest = map_get(x->asked, it.key);
        if (!newest || newest->home == own->asked.home || !own->value)
            continue;
        *newest = own->asked;
        if (!val_equal(map_get(x->run->state, it.key), own->value))
            record_part(x, it.key, own->value);
        model_set(x->spec->state, it.key, own->value);
    }
}

static void answered_handle(struct exec *x, struct pending_event *h) {
    struct live *l = h->live;
    if (x->run->ended)
        return; /* an interrupt has ended the last look */
    take(x, h);
    if (part_has_inputs(h->part) && !h->partial)
        keep_answer(x, h);
    if (l->bind)
        bind_observed(l->bind, h->part, map_get(x->run->state, h->part->name));
    if (--l->probes)
        return;
    live_fn *next = l->next;
    l->next = NULL;
    observe_restore(l);
    if (next && !x->broken)
        next(l);
}

struct ask {
    struct exec *x;
    struct live *live;
    const struct part *part;
    const struct val *with;
    const struct item *home;
    bool partial;
    uint64_t order;
    int64_t began;
};

static void answered(void *ud, bool ok, const struct val *value, const char *message) {
    struct ask *q = ud;
    struct pending_event *h = pending_event_new(q->x, q->live, answered_handle);
    h->part = q->part;
    h->home = q->home;
    h->partial = q->partial;
    h->order = q->order;
    h->began = q->began;
    h->yes = ok;
    h->value = ok && value ? val_copy(h->arena, value) : NULL;
    h->text = message ? arena_strdup(h->arena, message) : NULL;
    add_pending(q->x, h);
}

static void ask_go(struct live *l, void *arg) {
    struct ask *q = arg;
    struct runner *r = l->x->spec->runner;
    q->order = ++l->x->order;
    q->began = now_ms(l->x);
    struct probe_call call = {.def = q->part->probe, .part = q->part->name, .hooks = q->part->hooks, .with = q->with, .done = answered,
                              .reading = q->part->reading, .cluster = q->part->cluster, .change = change_in_progress(l),
                              .asks_all = q->part->cluster && change_asks_all(l, q->part), .ud = q};
    r->ops->probe(r, &call);
}

static void ask_reading(struct ask *q) {
    struct exec *x = q->x;
    const struct scope scope = eval_scope(&x->ev, origin_of_runbook(q->home));
    const struct val *keys = readings_keys(q->live, q->home, q->part), *calls;
    struct call_signal sig = {0};
    struct err *errs = err_new(x->scratch);
    const enum call_result r = reading_calls(x->spec->ld, q->part, &scope, keys, x->scratch, &calls, &sig, errs);
    if (r != CALL_OK) {
        answered(q, false, NULL, r == CALL_ERROR ? eval_error_text(x->scratch, errs) : sig.text);
        return;
    }
    q->partial = keys != NULL;
    q->with = val_copy(x->arena, calls);
    after_commit(q->live, ask_go, q);
}

void observe(struct live *l, const struct item *home, struct map *set, live_fn *next) {
    struct exec *x = l->x;
    l->next = next;
    l->answers = NULL;
    l->probes = map_count(set);
    if (!l->probes) {
        l->next = NULL;
        next(l);
        return;
    }
    for (struct map_iter it = map_iter(set); map_next(&it);) {
        struct ask *q = arena_new_of(x->arena, struct ask);
        *q = (struct ask){.x = x, .live = l, .part = it.value, .home = home};
        if (q->part->reading) {
            ask_reading(q);
            continue;
        }
        if (q->part->cluster) {
            after_commit(l, ask_go, q);
            continue;
        }
        struct err *errs = err_new(x->scratch);
        struct evaluated with = eval_template(&x->ev, origin_of_runbook(home), NULL, q->part->with);
        if (!with.ok || !def_values(x->scratch, q->part->probe, x->spec->ld->site, with.value, q->part->mark, &with.value, errs)) {
            answered(q, false, NULL, with.ok ? eval_error_text(x->scratch, errs) : with.why); /* the part becomes unobserved, with the message as the reason */
            continue;
        }
        q->with = val_copy(x->arena, with.value);
        after_commit(l, ask_go, q);
    }
}

void observe_wants(struct live *l, const struct bind_want *wants, size_t n, live_fn *next) {
    l->next = next;
    l->probes = n;
    for (size_t i = 0; i < n; i++) {
        struct ask *q = arena_new_of(l->x->arena, struct ask);
        *q = (struct ask){.x = l->x, .live = l, .part = wants[i].part, .with = wants[i].with, .home = l->item};
        after_commit(l, ask_go, q);
    }
}
