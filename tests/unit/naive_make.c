#include "naive_make.h"

#include "base/buf.h"

/* ---- random plans ---- */

struct gen {
    uint64_t seed;
    struct naive_plan *p;
    bool loose; /* most steps need no other step, so even a few steps can run in many orders */
};

uint64_t naive_random(uint64_t *seed) { /* splitmix64 */
    uint64_t z = *seed += 0x9e3779b97f4a7c15u;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9u;
    z = (z ^ z >> 27) * 0x94d049bb133111ebu;
    return z ^ z >> 31;
}

static unsigned pick(struct gen *g, unsigned n) {
    return (unsigned)(naive_random(&g->seed) % n);
}

static bool one_in(struct gen *g, unsigned n) {
    return !pick(g, n);
}

static struct naive_expr gen_state_test(struct gen *g) {
    if (one_in(g, 4))
        return (struct naive_expr){TEST_WORD, NAIVE_X, (int)pick(g, 4)};
    return (struct naive_expr){(enum naive_test)(TEST_EQ + pick(g, 3)), (enum naive_var)pick(g, NAIVE_NUMBERS), (int)pick(g, 4)};
}

static struct naive_value gen_value(struct gen *g, bool items) {
    if (items && one_in(g, 2))
        return (struct naive_value){VALUE_ITEM, NAIVE_X, 0};
    if (one_in(g, 3))
        return (struct naive_value){VALUE_VAR, (enum naive_var)pick(g, NAIVE_NUMBERS), (int)pick(g, 2)};
    return (struct naive_value){VALUE_CONST, NAIVE_X, 1 + (int)pick(g, 3)};
}

static void gen_effect(struct gen *g, struct naive_step *st, bool items) {
    st->effect = true;
    st->effect_word = one_in(g, 5);
    st->word = (enum naive_word)pick(g, 4);
    st->effect_var = (enum naive_var)pick(g, NAIVE_NUMBERS);
    st->effect_value = gen_value(g, items);
}

/* The indexes of all steps that must end before this step begins, as bits. */
static unsigned ancestors(const struct naive_list *l, int place) {
    unsigned all = l->steps[place]->own_needs ? l->steps[place]->needs : place ? 1u << (place - 1) : 0;
    for (int i = 0; i < place; i++)
        if (all >> i & 1)
            all |= ancestors(l, i);
    return all;
}

/* Whether a later step can always read the output of this step. The step must be a command that is never skipped, and its failure must stop the run. */
static bool has_output(const struct naive_step *st) {
    return st->kind == NAIVE_COMMAND && !st->cond.test && !st->unless.test && !st->go_on && !st->nitems && !st->rescue.n;
}

static void gen_cond(struct gen *g, struct naive_list *l, int place) {
    struct naive_step *st = l->steps[place];
    const unsigned seen = ancestors(l, place);
    st->cond = gen_state_test(g);
    for (int i = 0; i < place; i++) {
        const struct naive_step *other = l->steps[i];
        if (!(seen >> i & 1) || !one_in(g, 2))
            continue;
        if (has_output(other))
            st->cond = (struct naive_expr){TEST_UNKNOWN, NAIVE_X, i};
        else if (!other->nitems)
            st->cond = (struct naive_expr){one_in(g, 3) ? TEST_SKIPPED : TEST_FAILED, NAIVE_X, i};
    }
}

static void gen_list(struct gen *g, struct naive_list *l, int most, int depth, bool items, bool alternatives);

static struct naive_step *gen_step(struct gen *g, int depth, bool items, bool alternative) {
    struct naive_step *st = &g->p->steps[g->p->nsteps];
    *st = (struct naive_step){.id = g->p->nsteps++, .attempts = 1, .parallel = 1};
    static const enum naive_kind kinds[] = {NAIVE_ADD,     NAIVE_ADD,     NAIVE_ADD,  NAIVE_ADD,   NAIVE_RISK, NAIVE_ONCE,
                                            NAIVE_COMMAND, NAIVE_COMMAND, NAIVE_WAIT, NAIVE_GROUP, NAIVE_FIRST};
    st->kind = kinds[pick(g, depth < 2 ? 11 : 9)];
    st->member = st->kind == NAIVE_ADD && one_in(g, 2);
    if (!items && one_in(g, 6)) {
        st->nitems = 1 + (int)pick(g, one_in(g, 3) ? 3 : 2);
        for (int i = 0; i < st->nitems; i++)
            st->items[i] = i + 1 + (int)pick(g, 2);
        st->try_each = one_in(g, 2);
        st->parallel = st->try_each ? 1 : 1 + (int)pick(g, 2);
        st->max_failures = !st->try_each && one_in(g, 3);
        items = true;
    }
    st->to = (enum naive_var)pick(g, NAIVE_NUMBERS);
    st->by = gen_value(g, items);
    st->wait = gen_state_test(g);
    if ((st->kind == NAIVE_COMMAND || st->kind == NAIVE_WAIT) && !one_in(g, 3))
        gen_effect(g, st, items);
    if (one_in(g, 7))
        st->unless = gen_state_test(g);
    if (st->kind != NAIVE_WAIT && one_in(g, 7))
        st->verify = gen_state_test(g);
    if (st->kind <= NAIVE_COMMAND && one_in(g, 5))
        st->attempts = 2;
    st->go_on = !alternative && one_in(g, 5);
    if (st->kind == NAIVE_GROUP || st->kind == NAIVE_FIRST)
        gen_list(g, &st->inside, 2, depth + 1, items, st->kind == NAIVE_FIRST);
    if (depth < 2 && one_in(g, 7))
        gen_list(g, &st->rescue, 2, depth + 1, items, false);
    return st;
}

static void gen_list(struct gen *g, struct naive_list *l, int most, int depth, bool items, bool alternatives) {
    const int n = 1 + (int)pick(g, (unsigned)most);
    for (int i = 0; i < n && g->p->nsteps < NAIVE_STEPS - 4; i++) {
        struct naive_step *st = gen_step(g, depth, items, alternatives);
        l->steps[l->n++] = st;
        if (!alternatives && i && (g->loose ? !one_in(g, 3) : one_in(g, 3))) {
            st->own_needs = true;
            st->needs = g->loose ? 0 : pick(g, 1u << i);
        }
        if (!one_in(g, 3))
            continue;
        if (alternatives)
            st->cond = gen_state_test(g);
        else
            gen_cond(g, l, i);
    }
}

void naive_make(struct naive_plan *p, uint64_t seed, int events) {
    struct gen gen = {.seed = seed * 1000003, .p = p}, *g = &gen;
    *p = (struct naive_plan){.events = events};
    g->loose = one_in(g, 3);
    p->start = (struct naive_world){{(int)pick(g, 4), (int)pick(g, 2), (int)pick(g, 2)}, WORD_NONE};
    gen_list(g, &p->root, 4, 0, false, false);
}

/* ---- the text of the runbook ---- */

static void print_test(struct buf *b, const char *key, struct naive_expr e, const struct naive_list *l) {
    static const char *const ops[] = {[TEST_EQ] = "==", [TEST_GE] = ">=", [TEST_LT] = "<"};
    if (!e.test)
        return;
    buf_printf(b, ", %s: \"", key);
    if (e.test == TEST_WORD)
        buf_printf(b, "state.demo.word == '%s'", naive_words[e.k]);
    else if (e.test == TEST_UNKNOWN)
        buf_printf(b, "steps.s%d.outputs.stdout == 'yes'", l->steps[e.k]->id);
    else if (e.test == TEST_FAILED || e.test == TEST_SKIPPED)
        buf_printf(b, "steps.s%d.%s", l->steps[e.k]->id, e.test == TEST_FAILED ? "failed" : "skipped");
    else
        buf_printf(b, "state.demo.%s %s %d", naive_vars[e.var], ops[e.test], e.k);
    buf_adds(b, "\"");
}

static void print_value(struct buf *b, struct naive_value v) {
    if (v.kind == VALUE_CONST)
        buf_printf(b, "%d", v.k);
    else if (v.kind == VALUE_ITEM)
        buf_adds(b, "\"${{ item }}\"");
    else
        buf_printf(b, "\"${{ state.demo.%s + %d }}\"", naive_vars[v.var], v.k);
}

static void print_list(struct buf *b, const struct naive_list *l, int indent);

static void print_step(struct buf *b, const struct naive_list *l, int place, int indent) {
    const struct naive_step *st = l->steps[place];
    buf_printf(b, "{ id: s%d", st->id);
    if (st->kind == NAIVE_ADD) {
        buf_printf(b, ", uses: demo.%s, with: { to: %s, by: ", st->member ? "join" : "add", naive_vars[st->to]);
        print_value(b, st->by);
        buf_adds(b, " }");
    } else if (st->kind == NAIVE_RISK) {
        buf_printf(b, ", uses: demo.risk, with: { to: %s }", naive_vars[st->to]);
    } else if (st->kind == NAIVE_ONCE) {
        buf_adds(b, ", uses: demo.once");
    } else if (st->kind == NAIVE_COMMAND) {
        buf_adds(b, ", command: [x]");
    } else if (st->kind == NAIVE_WAIT) {
        print_test(b, "wait_for", st->wait, l);
    }
    if (st->effect && st->effect_word) {
        buf_printf(b, ", effect: { demo.word: '%s' }", naive_words[st->word]);
    } else if (st->effect) {
        buf_printf(b, ", effect: { demo.%s: ", naive_vars[st->effect_var]);
        print_value(b, st->effect_value);
        buf_adds(b, " }");
    }
    print_test(b, "if", st->cond, l);
    print_test(b, "unless", st->unless, l);
    print_test(b, "verify", st->verify, l);
    for (int i = 0; i < st->nitems; i++)
        buf_printf(b, "%s%d%s", i ? ", " : st->try_each ? ", try_each: [" : ", for_each: [", st->items[i], i + 1 < st->nitems ? "" : "]");
    if (st->max_failures)
        buf_printf(b, ", max_failures: %d", st->max_failures);
    if (st->parallel > 1)
        buf_printf(b, ", parallel: %d", st->parallel);
    if (st->attempts > 1)
        buf_printf(b, ", retry: { attempts: %d, delay: 1s }", st->attempts);
    if (st->go_on)
        buf_adds(b, ", on_failure: continue");
    if (st->own_needs) {
        const char *between = ", needs: [";
        if (!st->needs)
            buf_adds(b, between);
        for (int i = 0; i < place; i++)
            if (st->needs >> i & 1) {
                buf_printf(b, "%ss%d", between, l->steps[i]->id);
                between = ", ";
            }
        buf_adds(b, "]");
    }
    if (st->inside.n) {
        buf_printf(b, ", %s: [", st->kind == NAIVE_GROUP ? "steps" : "first_of");
        print_list(b, &st->inside, indent + 4);
        buf_adds(b, " ]");
    }
    if (st->rescue.n) {
        buf_adds(b, ", rescue: [");
        print_list(b, &st->rescue, indent + 4);
        buf_adds(b, " ]");
    }
    buf_adds(b, " }");
}

static void print_list(struct buf *b, const struct naive_list *l, int indent) {
    for (int i = 0; i < l->n; i++) {
        buf_printf(b, "%s\n%*s", i ? "," : "", indent, "");
        print_step(b, l, i, indent);
    }
}

const char *naive_text(struct arena *a, const struct naive_plan *p) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "steps:\n");
    for (int i = 0; i < p->root.n; i++) {
        buf_adds(&b, "  - ");
        print_step(&b, &p->root, i, 4);
        buf_adds(&b, "\n");
    }
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}
