#include "ui/plan/details.h"

#include "plan/explore/explore.h"
#include "steps/rules.h"
#include "ui/plan/screen.h"
#include "value/suggest.h"

#include <string.h>

/* ---- text ---- */

static void line(struct buf *out, struct style s, unsigned indent, enum look look, const char *text) {
    buf_addrep(out, ' ', indent);
    style_add(out, s, look, text, 0);
    buf_addc(out, '\n');
}

static void print_breach(const struct explore_breach *b, struct style s, struct buf *out) {
    struct buf t = BUF_INIT;
    buf_printf(&t, "%s %s: %s",
               b->accepted ? "Accepted risk" : b->finally ? "At the end, the plan can break the rule" : "The plan can break the rule",
               b->rule->name, b->message);
    line(out, s, 2, b->accepted ? LOOK_WARN : LOOK_BAD, t.data);
    buf_clear(&t);
    for (size_t i = 0; i < b->npath && !b->finally; i++)
        buf_printf(&t, "%s%s", i ? ", then " : "when ", b->path[i]);
    if (t.len)
        line(out, s, 4, LOOK_BOLD, t.data);
    buf_clear(&t);
    if (*b->before) {
        buf_printf(&t, "before  %s", b->before);
        line(out, s, 4, LOOK_PLAIN, t.data);
    }
    if (*b->before && !b->is_objection) {
        buf_clear(&t);
        buf_printf(&t, "after   %s", b->after);
        line(out, s, 4, LOOK_PLAIN, t.data);
    }
    buf_done(&t);
}

static bool same_place(const struct explore_fail *a, const struct explore_fail *b) {
    return !strcmp(a->picture, b->picture);
}

typedef bool same_fn(const struct explore_fail *a, const struct explore_fail *b);

static bool is_first(const struct explored *e, size_t at, same_fn *same) {
    size_t i = 0;
    while (i < at && !same(&e->fails[i], &e->fails[at]))
        i++;
    return i == at;
}

static bool same_end(const struct explore_fail *a, const struct explore_fail *b) {
    return same_place(a, b) && !strcmp(a->step, b->step);
}

/* Prints one line for a step, with all failures of the step that leave the cluster in the same state. */
static void print_hows(const struct explored *e, size_t at, struct style s, struct buf *out) {
    struct buf t = BUF_INIT;
    size_t n = 0, k = 0;
    for (size_t i = at; i < e->nfails; i++)
        n += same_end(&e->fails[at], &e->fails[i]);
    buf_adds(&t, e->fails[at].step);
    for (size_t i = at; i < e->nfails; i++)
        if (same_end(&e->fails[at], &e->fails[i])) {
            buf_printf(&t, "%s%s", !k ? " " : k + 1 < n ? ", " : ", or ", e->fails[i].how);
            k++;
        }
    line(out, s, 6, LOOK_PLAIN, t.data);
    buf_done(&t);
}

/* Prints the possible failures, grouped by the resulting state of the cluster. For each state, also prints the runbooks that apply. */
static void print_fails(struct arena *a, const struct explored *e, bool has_unknown_effects, struct style s, struct buf *out) {
    const char *unchanged = has_unknown_effects ? "as before, except for the effects that quorate does not know" : "as before";
    struct buf t = BUF_INIT;
    if (e->nfails) {
        line(out, s, 2, LOOK_PLAIN,
            arena_printf(a, "If a step fails, remove the cause and run `%s`. If its outcome is unknown, run `%s`.",
                suggest(a, "resume", "last", "--retry"), suggest(a, "resume", "last", NULL)));
        line(out, s, 2, LOOK_PLAIN, "A failure can leave the cluster like this:");
    }
    for (size_t at = 0; at < e->nfails; at++) {
        const struct explore_fail *f = &e->fails[at];
        if (!is_first(e, at, same_place))
            continue;
        line(out, s, 4, LOOK_BOLD, *f->picture ? f->picture : unchanged);
        for (size_t i = at; i < e->nfails; i++)
            if (same_place(f, &e->fails[i]) && is_first(e, i, same_end))
                print_hows(e, i, s, out);
        buf_clear(&t);
        for (size_t i = 0; i < f->nrunbooks; i++)
            buf_printf(&t, "%s%s", i ? ", " : "runbooks that apply: ", f->runbooks[i]);
        if (t.len)
            line(out, s, 6, LOOK_GOOD, t.data);
    }
    buf_done(&t);
}

static void print_number(struct buf *b, size_t n) {
    if (n >= 1000) {
        print_number(b, n / 1000);
        buf_printf(b, ",%03zu", n % 1000);
    } else {
        buf_printf(b, "%zu", n);
    }
}

bool line_has_unknown_effect(const struct plan_line *l) {
    const bool is_act = l->step->kind == STEP_ACTION || l->step->kind == STEP_COMMAND;
    const bool may_run = l->will != WILL_SKIP && l->will != WILL_ALREADY && !l->items;
    return may_run && (l->unpredicted || (!l->is_in_change && (is_act || l->will == WILL_ELSE || l->will == WILL_NOT) &&
                                          !step_is_modelled(l->step)));
}

/* Returns the IDs of the steps whose effect is not known, or NULL. */
static const char *name_unknown_effects(struct arena *a, const struct plan *p) {
    struct val *ids = val_map_new(a);
    for (size_t i = 0; i < p->nlines; i++)
        if (line_has_unknown_effect(&p->lines[i]))
            val_map_set(a, ids, p->lines[i].step->id, val_null());
    return val_len(ids) ? names_text(a, ids) : NULL;
}

static void print_verdict(struct arena *a, const struct plan *p, struct style s, struct buf *out) {
    const struct explored *e = p->explored;
    const char *unknown = name_unknown_effects(a, p);
    const bool is_partial = e->limit || unknown || e->nleft_out;
    struct buf t = BUF_INIT;
    if (e->limit) {
        buf_printf(&t, "incomplete: quorate reached the limit of %s, so it did not explore all possible failures", e->limit);
        line(out, s, 2, LOOK_WARN, t.data);
        buf_clear(&t);
    }
    print_number(&t, e->states);
    const char *safe = is_partial ? "no broken rule so far" : e->nbreaches ? "safe" : "all safe";
    buf_printf(&t, " states, %s for the declared outcomes and %d event%s%s", e->safe ? safe : "not safe", e->events, e->events == 1 ? "" : "s",
               e->safe && e->nbreaches ? ", except for the accepted risks" : "");
    line(out, s, 2, e->safe ? is_partial ? LOOK_WARN : LOOK_GOOD : LOOK_BAD, t.data);
    if (unknown)
        line(out, s, 2, LOOK_WARN, arena_printf(a, "not checked: quorate does not know the effect of %s", unknown));
    if (e->bounded)
        line(out, s, 2, LOOK_WARN, "bounded: some lists are only known during the run. quorate explored them with 0, 1 and 2 items");
    for (size_t i = 0; i < e->nleft_out; i++) {
        buf_clear(&t);
        buf_printf(&t, "left out: the effects of %s, which are only known during the run", e->left_out[i]);
        line(out, s, 2, LOOK_WARN, t.data);
    }
    buf_done(&t);
}

void plan_explored_print(const struct plan *p, struct style s, struct buf *out) {
    const struct explored *e = p->explored;
    struct arena *a = arena_new();
    buf_addc(out, '\n');
    style_add(out, s, LOOK_BOLD, "What can go wrong", 0);
    buf_addc(out, '\n');
    print_verdict(a, p, s, out);
    for (size_t i = 0; i < e->nbreaches; i++)
        print_breach(&e->breaches[i], s, out);
    if (!e->safe) /* separate the broken rules from the failures */
        buf_addc(out, '\n');
    print_fails(a, e, name_unknown_effects(a, p) != NULL, s, out);
    arena_free(a);
}

/* ---- JSON ---- */

static const struct val *texts(struct arena *a, const char *const *list, size_t n) {
    struct val *v = val_list_new(a);
    for (size_t i = 0; i < n; i++)
        val_list_add(a, v, val_str(a, list[i]));
    return v;
}

const struct val *plan_explored_val(struct arena *a, const struct explored *e) {
    struct val *m = val_map_new(a), *breaches = val_list_new(a), *fails = val_list_new(a);
    val_map_set(a, m, "safe", e->safe && e->limit ? val_null() : val_bool(a, e->safe)); /* null: unknown */
    val_map_set(a, m, "complete", val_bool(a, !e->limit));
    val_map_set(a, m, "states", val_int(a, (int64_t)e->states));
    val_map_set(a, m, "clusters", val_int(a, (int64_t)e->clusters));
    val_map_set(a, m, "events", val_int(a, e->events));
    val_map_set(a, m, "bounded", val_bool(a, e->bounded));
    val_map_set_text(a, m, "limit", e->limit);
    val_map_set(a, m, "left_out", texts(a, e->left_out, e->nleft_out));
    for (size_t i = 0; i < e->nbreaches; i++) {
        const struct explore_breach *b = &e->breaches[i];
        struct val *v = val_map_new(a);
        val_map_set_text(a, v, "rule", b->rule->name);
        val_map_set_text(a, v, "message", b->message);
        val_map_set(a, v, "finally", val_bool(a, b->finally));
        val_map_set(a, v, "accepted", val_bool(a, b->accepted));
        val_map_set_text(a, v, "step", b->step);
        val_map_set(a, v, "path", texts(a, b->path, b->npath));
        val_map_set_text(a, v, "before", b->before);
        val_map_set_text(a, v, "after", b->after);
        val_list_add(a, breaches, v);
    }
    for (size_t i = 0; i < e->nfails; i++) {
        const struct explore_fail *f = &e->fails[i];
        struct val *v = val_map_new(a);
        val_map_set_text(a, v, "step", f->step);
        val_map_set_text(a, v, "outcome", f->outcome);
        val_map_set_text(a, v, "how", f->how);
        val_map_set_text(a, v, "leaves", f->picture);
        val_map_set(a, v, "runbooks", texts(a, f->runbooks, f->nrunbooks));
        val_list_add(a, fails, v);
    }
    val_map_set(a, m, "breaches", breaches);
    val_map_set(a, m, "fails", fails);
    return m;
}
