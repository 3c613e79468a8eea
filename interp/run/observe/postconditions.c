#include "run/observe/postconditions.h"

#include "run/observe/internal.h"

/* A cluster keeps changing after the last step. For example, a node reconnects, and its tasks need a few seconds to start. */
enum { patience_s = 15 };
static const int64_t look_every_ms = 1000;

/* Whether a postcondition that reads the state, and is not `lasting`, is false. No other one can become true without a step. */
static bool can_become_true(struct live *l) {
    struct exec *x = l->x;
    const struct runbook *rb = l->item->rb;
    const struct scope sc = eval_scope(&x->ev, origin_of_runbook(l->item));
    struct plan_check *post;
    size_t n;
    if (!plan_checks(x->scratch, x->spec->ld, rb, true, &sc, KNOWN_PROBED, &post, &n, err_new(x->scratch)))
        return false;
    for (size_t i = 0; i < n; i++) {
        struct map *parts = map_new(x->scratch);
        parts_of_expr(x->spec->ld, rb, rb->post[i].expr, parts);
        if (!post[i].held && !rb->post[i].is_lasting && (map_count(parts) || rb->post[i].capability))
            return true;
    }
    return false;
}

static void look(struct live *l);

static void looked(struct live *l) {
    struct exec *x = l->x;
    /* a simulated cluster does not change by itself */
    if (!x->spec->runner->real || x->run->stopping || (l->announced && now_ms(x) >= l->deadline) || !can_become_true(l)) {
        l->judge(l);
        return;
    }
    if (!l->announced) {
        l->announced = true;
        l->deadline = now_ms(x) + (int64_t)patience_s * 1000;
        live_note(l, arena_printf(x->scratch, "not all postconditions hold yet. quorate keeps checking for up to %ds",
                                  patience_s));
    }
    live_timer(l, look_every_ms, look);
}

static void look(struct live *l) {
    struct map *parts = map_new(l->x->scratch);
    parts_of_postconditions(l->x, l->item->rb, parts);
    const bool is_first = !l->announced;
    observe(l, l->item, is_first && parts_are_new(l->x, l->item, parts, NULL) ? map_new(l->x->scratch) : parts, looked);
}

void postconditions_await(struct live *l, live_fn *judge) {
    l->judge = judge;
    l->announced = false;
    look(l);
}

void postconditions_look(struct live *l, live_fn *judge) {
    l->judge = judge;
    l->announced = true;
    l->deadline = now_ms(l->x);
    look(l);
}
