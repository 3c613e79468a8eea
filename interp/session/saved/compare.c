#include "session/saved/replan.h"

#include "plan/record/record.h"
#include "session/prepare/prepare.h"
#include "session/saved/saved.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/json.h"
#include "value/suggest.h"

#include <string.h>

/* Compares a saved plan or an earlier plan of this process with a new plan, and prints the differences. */

enum { max_told = 10, max_told_after_upgrade = 6 };

/* then, now: the line in the old and in the new plan, such as "run  survivor: node1". NULL: this plan lacks the line. */
struct saved_change {
    const char *path, *then, *now;
};

static const struct val *schemas(struct app *c, const struct runbook *rb) {
    struct val *m = val_map_new(c->arena);
    for (size_t i = 0; i < rb->nparts; i++) {
        const struct val *s = rb->parts[i].probe ? val_get(rb->parts[i].probe->decl, "schema") : NULL;
        if (s)
            val_map_set(c->arena, m, rb->parts[i].name, s);
    }
    return m;
}

static void visible(struct buf *b, const char *s) {
    buf_add_visible(b, s, strlen(s));
}

static void tell_line(struct buf *b, char sign, const char *path, const char *text) {
    if (!text)
        return;
    buf_printf(b, "  %c ", sign);
    visible(b, path);
    for (size_t n = strlen(path); n < 28; n++)
        buf_addc(b, ' ');
    buf_addc(b, ' ');
    visible(b, text);
    buf_addc(b, '\n');
}

static void tell_rest(struct buf *b, size_t n, size_t told) {
    if (n > told)
        buf_printf(b, "  and %zu more\n", n - told);
}

static void tell_facts(struct buf *b, const struct saved_fact *facts, size_t n, size_t most) {
    size_t weighty = 0;
    while (weighty < n && !facts[weighty].evidence)
        weighty++;
    if (weighty) /* facts with `evidence` only inform the operator, so show them only if no other facts have changed */
        n = weighty;
    buf_adds(b, n ? "observed at planning time -> now:\n" : "no observed fact has changed\n");
    for (size_t i = 0; i < n && i < most; i++) {
        buf_adds(b, "  ");
        visible(b, facts[i].path);
        buf_adds(b, ": ");
        visible(b, facts[i].then ? facts[i].then : "(absent)");
        buf_adds(b, " -> ");
        visible(b, facts[i].now ? facts[i].now : "(absent)");
        buf_addc(b, '\n');
    }
    tell_rest(b, n, most);
}

static void print_json(struct app *c, const char *id, const struct saved_change *changes, size_t nchanges, const struct saved_fact *facts, size_t nfacts) {
    struct val *m = val_map_new(c->arena), *lines = val_list_new(c->arena), *list = val_list_new(c->arena);
    for (size_t i = 0; i < nchanges; i++) {
        struct val *one = val_map_new(c->arena);
        val_map_set_text(c->arena, one, "path", changes[i].path);
        val_map_set_text(c->arena, one, "then", changes[i].then);
        val_map_set_text(c->arena, one, "now", changes[i].now);
        val_list_add(c->arena, lines, one);
    }
    for (size_t i = 0; i < nfacts; i++) {
        struct val *one = val_map_new(c->arena);
        val_map_set_text(c->arena, one, "path", facts[i].path);
        val_map_set_text(c->arena, one, "then", facts[i].then);
        val_map_set_text(c->arena, one, "now", facts[i].now);
        val_map_set(c->arena, one, "evidence", val_bool(c->arena, facts[i].evidence));
        val_list_add(c->arena, list, one);
    }
    val_map_set_text(c->arena, m, "type", "moved");
    val_map_set_text(c->arena, m, "plan", id);
    val_map_set(c->arena, m, "lines", lines);
    val_map_set(c->arena, m, "facts", list);
    json_version(stdout);
    out_json(stdout, m, JSON_COMPACT);
}

/* Stores in *ret the reasons why the new plan is refused, and returns their number. The caller shows these reasons instead of changed lines, because a refused
 * plan has no lines. */
static size_t refusals(struct app *c, const struct plan *p, const struct saved_change **ret) {
    struct saved_change *out = arena_array(c->arena, struct saved_change, p->npre + 1);
    size_t n = 0;
    for (size_t i = 0; i < p->npre; i++)
        if (!p->pre[i].held)
            out[n++] = (struct saved_change){"precondition", NULL, p->pre[i].message};
    *ret = out;
    return n;
}

static const struct val *normal(struct app *c, const struct val *v) {
    return saved_normal(c->arena, v, val_get_str(c->run_val, "id", PLAN_RUN_ID));
}

static const struct val *entries_of(struct app *c, const struct plan *p) {
    return saved_entries(c->arena, normal(c, saved_lines(c->arena, p)));
}

static struct differences compare(struct app *c, const struct val *then, const struct val *now) {
    const struct comparison_spec spec = {.then.lines = then, .now.lines = now, .attested = val_get(c->run_val, "attested")};
    return record_compare(c->arena, &spec);
}

/* Describes one side of a difference. value: its `then` or `now`. */
static const char *describe_side(struct arena *a, const struct difference *d, const struct val *entry, const struct val *value) {
    const char *detail = val_get_str(entry, "why", val_get_str(entry, "title", ""));
    if (d->kind == DIFFERS_LOSERS && !d->then)
        detail = arena_printf(a, "destroys %s", val_get_str(entry, "destroys", "nothing"));
    else if (d->kind >= DIFFERS_VALUE)
        detail = arena_printf(a, "%s%s %s", d->name ? d->name : "with", d->name ? ":" : "",
                              value ? saved_value_text(a, value) : "none");
    return entry ? arena_printf(a, "%-9s %s", val_get_str(entry, "will", "?"), detail) : NULL;
}

static size_t list_changes(struct app *c, const struct val *then, const struct val *now, const struct saved_change **ret) {
    struct arena *a = c->arena;
    const struct differences all = compare(c, then, now);
    struct saved_change *out = arena_array(a, struct saved_change, all.n + 1);
    for (size_t i = 0; i < all.n; i++) {
        const struct difference *d = &all.items[i];
        out[i] = (struct saved_change){d->path, describe_side(a, d, val_get(then, d->path), d->then),
                                       describe_side(a, d, val_get(now, d->path), d->now)};
        if (d->kind == DIFFERS_ORDER)
            out[i] = (struct saved_change){d->path, arena_printf(a, "runs after %s", d->name),
                                           arena_printf(a, "runs before %s", d->name)};
    }
    *ret = out;
    return all.n;
}

/* Returns the command that makes a plan like the saved plan. It leaves out secrets, which the plan does not contain. */
static const char *plan_again_command(struct app *c) {
    struct arena *a = c->arena;
    struct val *values = val_map_new(a), *out = val_list_new(a);
    const char *file = NULL;
    for (size_t i = 0; i < val_len(c->saved->inputs); i++) {
        const struct val_pair *p = &c->saved->inputs->map.pairs[i];
        const char *from = val_get_str(p->val, "from", "argument");
        if (!strncmp(from, "argument:", 9))
            val_map_set(a, values, p->key, val_printf(a, "@%s", from + 9));
        else if (!strncmp(from, "inputs:", 7) && *val_get_str(p->val, "value", "") == '@') /* --input would read a file */
            file = from + 7;
        else if (val_get(p->val, "value") && (!strcmp(from, "argument") || !strncmp(from, "inputs:", 7)))
            val_map_set(a, values, p->key, val_as_text(a, val_with_texts(a, val_get(p->val, "value"), val_get(p->val, "texts"))));
    }
    if (file) {
        val_list_add(a, out, val_str(a, "--inputs"));
        val_list_add(a, out, val_str(a, file));
    }
    for (size_t i = 0; i < val_len(val_get(c->saved->doc, "limit")); i++) {
        val_list_add(a, out, val_str(a, "--limit"));
        val_list_add(a, out, val_at(val_get(c->saved->doc, "limit"), i));
    }
    val_list_add(a, out, val_str(a, "--out"));
    val_list_add(a, out, val_str(a, "new.plan"));
    const struct val *inputs = fix_inputs(a, val_map_with(a, val_map_new(a), "inputs", values));
    return suggestion_text(a, (struct suggestion){"plan", c->argv[0], inputs, out});
}

static void tell_upgrade(const struct app *c, struct buf *b) {
    buf_printf(b, "quorate: the plan %s was made by quorate ", c->saved->id);
    visible(b, strcmp(c->saved->version, "0.1.0") ? c->saved->version : "0.1.0 or 0.2.0"); /* release 0.2.0 wrote "0.1.0" */
    buf_adds(b, ", and this is quorate " QUORATE_VERSION ".\n");
}

static void tell_same_after_upgrade(const struct app *c) {
    struct buf b = BUF_INIT;
    bool has_unchecked = false;
    for (size_t i = 0; i < val_len(c->saved->lines); i++) {
        const struct val *line = val_at(c->saved->lines, i);
        has_unchecked |= !strcmp(val_get_str(line, "will", ""), will_name(WILL_ELSE)) && !val_get(line, "spare");
    }
    tell_upgrade(c, &b);
    buf_adds(&b, "Planning again gives the same steps.");
    buf_adds(&b, has_unchecked ? " The plan lacks the inputs of its alternatives and rescue steps, "
                                 "so quorate cannot compare them.\n"
                               : "\n");
    out_buf(stderr, &b);
    buf_done(&b);
}

/* A new release observes more facts, so only the facts in both states can show a change of the cluster. */
static size_t keep_common(struct arena *a, const struct saved_fact **facts, size_t n) {
    struct saved_fact *common = arena_array(a, struct saved_fact, n + 1);
    size_t kept = 0;
    for (size_t i = 0; i < n; i++)
        if ((*facts)[i].then && (*facts)[i].now && !(*facts)[i].evidence)
            common[kept++] = (*facts)[i];
    *facts = common;
    return kept;
}

static int moved(struct app *c, const struct saved *then, const struct prepared *p) {
    const struct val *now = entries_of(c, p->plan), *lines = saved_entries(c->arena, then->lines);
    const struct saved_change *changes;
    const struct saved_fact *facts;
    const bool is_old = then == c->saved && saved_is_of_earlier_release(then);
    const size_t most = is_old ? max_told_after_upgrade : max_told;
    if (is_old)
        saved_upgrade(c->arena, p->plan, &lines, &now);
    const size_t nchanges = p->plan->refused ? refusals(c, p->plan, &changes) : list_changes(c, lines, now, &changes);
    if (!nchanges && is_old)
        tell_same_after_upgrade(c);
    if (!nchanges)
        return 0;
    size_t nfacts = saved_facts(c->arena, then->before, normal(c, p->plan->before), schemas(c, p->rb), &facts);
    if (is_old)
        nfacts = keep_common(c->arena, &facts, nfacts);
    if (prints_json(c))
        print_json(c, then->id, changes, nchanges, facts, nfacts);
    struct buf b = BUF_INIT;
    if (is_old)
        tell_upgrade(c, &b);
    buf_adds(&b, "quorate: the plan is refused, because a new plan would be different. Nothing was changed\ndifferences between the plan ");
    visible(&b, then->id ? then->id : "from");
    buf_adds(&b, then->id ? " of " : " ");
    visible(&b, then->id ? then->made : "before the lock was taken");
    buf_adds(&b, " (-) and a new plan (+):\n");
    for (size_t i = 0; i < nchanges && i < most; i++) {
        tell_line(&b, '-', changes[i].path, changes[i].then);
        tell_line(&b, '+', changes[i].path, changes[i].now);
    }
    tell_rest(&b, nchanges, most);
    tell_facts(&b, facts, nfacts, most);
    if (c->saved)
        buf_printf(&b, "To make a new plan: %s\n", plan_again_command(c));
    fflush(stdout);
    out_buf(stderr, &b);
    buf_done(&b);
    return EXIT_MOVED;
}

int saved_moved(struct app *c, const struct prepared *p) {
    return c->saved ? moved(c, c->saved, p) : 0;
}

int saved_moved_since(struct app *c, const struct prepared *then, const struct prepared *now) {
    const struct saved s = {.lines = normal(c, saved_lines(c->arena, then->plan)), .before = normal(c, then->plan->before)};
    return moved(c, &s, now);
}

struct differences plans_compare(struct app *c, const struct prepared *then, const struct prepared *now, struct buf *facts) {
    const struct differences all = compare(c, entries_of(c, then->plan), entries_of(c, now->plan));
    const struct saved_fact *list;
    if (all.n && facts) {
        const size_t n = saved_facts(c->arena, normal(c, then->plan->before), normal(c, now->plan->before), schemas(c, now->rb),
                                     &list);
        tell_facts(facts, list, n, max_told);
    }
    return all;
}
