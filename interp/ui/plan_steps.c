#include "ui/plan_steps.h"

#include "base/map.h"
#include "base/redact.h"

#include <ctype.h>
#include <string.h>

/* ---- the possible effects of a step, including its inner steps ---- */

typedef void see_fn(void *ud, const struct step *st);

static void each_inside(const struct step *st, see_fn *see, void *ud) {
    see(ud, st);
    for (size_t i = 0; i < st->nchildren; i++)
        each_inside(st->children[i], see, ud);
    for (size_t i = 0; i < st->nrescue; i++)
        each_inside(st->rescue[i], see, ud);
    for (size_t i = 0; st->sub && i < st->sub->root->nchildren; i++)
        each_inside(st->sub->root->children[i], see, ud);
}

struct inside {
    struct buf destroys;
    bool no_return, attests, changes;
    const struct val *parts; /* the parts of the state that the first action with `no_return` changes */
    const char *part;
};

static void see(void *ud, const struct step *st) {
    struct inside *in = ud;
    const size_t part = in->part ? strlen(in->part) : 0;
    for (size_t i = 0; part && i < st->neffects; i++)
        in->changes |= !strncmp(st->effects[i].path, in->part, part) && strchr(".", st->effects[i].path[part]);
    if (st->kind != STEP_ACTION)
        return;
    const char *text = val_get_str(st->def->decl, "destroys", NULL);
    if (text && !strstr(in->destroys.data, text))
        buf_printf(&in->destroys, "%s%s", in->destroys.len ? "; " : "", text);
    if (text && !in->no_return && val_get_bool(st->def->decl, "no_return", false)) {
        in->no_return = true;
        in->parts = val_get(st->def->decl, "changes");
    }
    in->attests |= st->def->fn[FN_ATTESTS] != 0;
    in->changes |= part && def_changes(st->def, in->part);
}

bool plan_step_may_change(const struct plan_step *s, const char *part) {
    struct inside in = {.destroys = BUF_INIT, .part = part};
    if (s->unsure)
        each_inside(s->line->step, see, &in);
    buf_done(&in.destroys);
    return in.changes;
}

/* ---- sentences ---- */

/* In a title, an unknown value appears as text in brackets. This text contains one of these phrases, and names the source of the value (see plan.c
 * and lua/tmpl.c). */
static const char *const sources[] = {"not known yet: ", ": not known, ", ": nothing)"};

/* Finds the brackets around `at`. Returns the opening bracket if `back` is set, or else the closing bracket. Returns NULL if `at` is not inside
 * brackets. text: the beginning of the text. */
static const char *bracket(const char *text, const char *at, bool back) {
    for (int depth = 1; back ? at > text : *at; at += back ? 0 : 1) {
        const char c = back ? *--at : *at;
        depth += (c == (back ? ')' : '(')) - (c == (back ? '(' : ')'));
        if (!depth)
            return at;
    }
    return NULL;
}

static const char *without_sources(struct arena *a, const char *text) {
    for (size_t i = 0; i < sizeof sources / sizeof *sources; i++)
        for (const char *at, *open, *close; (at = strstr(text, sources[i])) && (open = bracket(text, at, true)) && (close = bracket(text, at, false));)
            text = arena_printf(a, "%.*s(not known yet)%s", (int)(open - text), text, close + 1);
    return text;
}

static const char *words_of_id(struct arena *a, const char *id) {
    char *s = arena_strdup(a, id);
    for (char *c = s; *c; c++)
        if (*c == '_')
            *c = ' ';
    return s;
}

/* Removes the ID of a node from the text if the text also has its name. */
static const char *without_id(struct arena *a, const struct plan_line *l, const char *text) {
    const char *id = val_get_str(l->with, "node_id", ""), *name = val_get_str(l->with, "name", ""), *at = *id ? strstr(text, id) : NULL;
    if (!at || !*name || !strcmp(id, name) || !strstr(text, name))
        return text;
    const char *rest = at + strlen(id);
    return arena_printf(a, "%.*s%s", (int)(at - text), text, rest + strspn(rest, " "));
}

/* Returns the sentence for a plan line. If a wait has no title, the sentence names the ID of the step instead of the expression. */
static const char *sentence(struct arena *a, const struct plan_line *l) {
    const char *text = without_sources(a, redact_str(a, l->title)); /* mask secrets before the text is split into words */
    const size_t n = strlen(text);
    if (!l->step->title && l->step->kind == STEP_WAIT)
        return arena_printf(a, "wait for '%s'", words_of_id(a, l->step->id));
    if (*text == '(')
        return arena_printf(a, "do '%s' %s", words_of_id(a, l->step->id), text);
    if (!l->step->title && l->step->kind == STEP_COMMAND)
        return arena_printf(a, "run %s", text);
    return without_id(a, l, n && text[n - 1] == '.' ? arena_strndup(a, text, n - 1) : text);
}

/* A word without the punctuation around it. */
struct core {
    const char *at;
    size_t len;
};

static bool next_word(const char **text, struct core *ret) {
    const char *s = *text + strspn(*text, " ");
    size_t n = strcspn(s, " ");
    const bool found = n != 0;
    *text = s + n;
    while (n && ispunct((unsigned char)*s))
        s++, n--;
    while (n && ispunct((unsigned char)s[n - 1]))
        n--;
    *ret = (struct core){s, n};
    return found;
}

static bool same(struct core a, struct core b) {
    return a.len == b.len && !memcmp(a.at, b.at, a.len);
}

/* Whether the two sentences differ only in one word, which can occur several times. *ret_a is the word in sentence `a`, and *ret_b is the word in sentence
 * `b`. */
static bool differ_in_one(const char *a, const char *b, struct core *ret_a, struct core *ret_b) {
    struct core x, y, one = {0}, other = {0};
    for (int pass = 0; pass < 2; pass++) {
        const char *s = a, *t = b;
        for (;;) {
            const bool more = next_word(&s, &x), too = next_word(&t, &y);
            if (more != too)
                return false;
            if (!more)
                break;
            if (!one.len && !same(x, y))
                one = x, other = y;
            if (pass && !(same(x, one) ? same(y, other) : same(x, y)))
                return false;
        }
    }
    *ret_a = one;
    *ret_b = other;
    return one.len && other.len;
}

/* ---- similar steps ---- */

struct group {
    struct plan_step *step;
    const char *first;  /* the sentence of the first plan line */
    struct core thing;  /* the word of `first` that is different in the other lines */
    struct core *others;
    size_t n;
};

/* Whether two paths differ only inside their square brackets. If they do, both paths belong to items of the same list. */
static bool same_list(const char *a, const char *b) {
    while (*a && *a == *b) {
        if (*a == '[')
            a += strcspn(a, "]"), b += strcspn(b, "]");
        else
            a++, b++;
    }
    return !*a && !*b;
}

static bool join_group(struct arena *a, struct group *g, const struct plan_step *s, const char *text) {
    struct core thing, other;
    if (s->line->step != g->step->line->step || s->unsure != g->step->unsure || s->late != g->step->late || s->spare != g->step->spare || !same_list(s->line->path, g->step->line->path))
        return false;
    if (!strcmp(text, g->first))
        return true;
    if (!differ_in_one(g->first, text, &thing, &other) || (g->n && !same(thing, g->thing)))
        return false;
    struct core *others = arena_array(a, struct core, g->n + 1);
    if (g->n)
        memcpy(others, g->others, g->n * sizeof *others);
    others[g->n++] = other;
    g->others = others;
    g->thing = thing;
    return true;
}

static const char *group_text(struct arena *a, const struct group *g) {
    struct buf b = BUF_INIT;
    const char *done = g->first, *s = g->first;
    if (!g->n)
        return g->first;
    for (struct core w; next_word(&s, &w);) {
        if (!same(w, g->thing))
            continue;
        buf_add(&b, done, (size_t)(w.at + w.len - done));
        for (size_t i = 0; i < g->n; i++) {
            buf_adds(&b, i + 1 < g->n ? ", " : " and ");
            buf_add(&b, g->others[i].at, g->others[i].len);
        }
        done = w.at + w.len;
    }
    buf_adds(&b, done);
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

/* ---- from plan lines to steps ---- */

/* Whether the inner steps of this line have plan lines, too. */
static bool has_lines_inside(const struct plan *p, const struct plan_line *l) {
    const bool holder = l->step->kind == STEP_GROUP || l->step->kind == STEP_FIRST_OF || l->step->kind == STEP_RUNBOOK;
    return holder && l + 1 < p->lines + p->nlines && l[1].depth > l->depth && l[1].will != WILL_ELSE;
}

/* Returns the name of the input in a text such as "${{ inputs.grace }}", or NULL if the text has another form. */
static const char *input_in(struct arena *a, const char *text) {
    static const char before[] = "${{ inputs.", after[] = " }}";
    const size_t n = strlen(text), around = sizeof before - 1 + sizeof after - 1;
    if (n <= around || strncmp(text, before, sizeof before - 1) != 0 || strcmp(text + n - (sizeof after - 1), after) != 0)
        return NULL;
    const char *name = arena_strndup(a, text + sizeof before - 1, n - around);
    return name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")] ? NULL : name;
}

/* Returns the input of the main runbook that sets the timeout of this wait, as "grace=2m", or NULL. If the wait is in a sub-runbook, traces the input through
 * the `with` of each step that uses the sub-runbook. */
static const char *wait_option(struct arena *a, const struct plan *p, const struct plan_line *l) {
    const char *name = l->timeout_ms ? input_in(a, val_get_str(l->step->doc, "timeout", "")) : NULL;
    const struct runbook *in = l->step->in;
    for (const struct plan_line *user = l; name && in != p->rb && user > p->lines;)
        if ((--user)->step->sub == in && user->depth < l->depth) {
            name = input_in(a, val_get_str(val_get(user->step->doc, "with"), name, ""));
            in = user->step->in;
        }
    const char *value = name && in == p->rb ? val_cstr(val_get(p->inputs, name)) : NULL;
    return value ? arena_printf(a, "%s=%s", name, value) : NULL;
}

/* Whether the short plan omits this wait. An omitted wait must declare an `effect` and have `on_failure: continue`. The timeout must be at
 * most 2 minutes, and must not come from an expression. */
static bool is_detail(const struct plan_line *l) {
    static const int64_t brief_ms = 2 * 60 * 1000;
    const struct step *st = l->step;
    return st->kind == STEP_WAIT && st->neffects && st->continue_on_failure && l->timeout_ms && l->timeout_ms <= brief_ms &&
           !strstr(val_get_str(st->doc, "timeout", ""), "${{");
}

static bool is_shown(const struct plan *p, const struct plan_line *l) {
    const bool nothing = l->will == WILL_SKIP || l->will == WILL_ALREADY || l->will == WILL_EACH || l->holds;
    return !nothing && l->step->kind != STEP_PROBE && !is_detail(l) && !has_lines_inside(p, l);
}

/* Whether the line belongs to a later item of a try_each, and an earlier item already has a plan line for the same step. */
static bool is_next_item(const struct plan *p, const struct plan_line *l) {
    const struct plan_line *o = p->lines;
    while (l->will == WILL_ELSE && o < l && (o->step != l->step || o->will == WILL_EACH || o->will == WILL_ELSE))
        o++;
    return l->will == WILL_ELSE && o < l;
}

/* Returns the first part of the state that cannot be restored after this action. Returns "" if the action names no part. Returns NULL if the action is
 * not a new point of no return. lost: the parts that cannot be restored after the earlier actions. */
static const char *part_lost(struct arena *a, const struct inside *in, struct map *lost) {
    const char *first = NULL;
    if (!in->no_return)
        return NULL;
    for (size_t i = 0; i < val_len(in->parts); i++) {
        const char *part = val_cstr(val_at(in->parts, i));
        if (part && !map_get(lost, part)) {
            first = first ? first : arena_strdup(a, part);
            map_put(lost, part, lost);
        }
    }
    if (val_len(in->parts) || map_count(lost))
        return first;
    map_put(lost, "", lost);
    return "";
}

static struct plan_step step_of(struct arena *a, const struct plan *p, const struct plan_line *l, struct map *lost) {
    struct inside in = {.destroys = BUF_INIT};
    const bool act = l->step->kind == STEP_ACTION || l->step->kind == STEP_COMMAND || l->step->kind == STEP_WAIT;
    if (act)
        see(&in, l->step); /* omit the rescue steps, which have separate plan lines */
    else
        each_inside(l->step, see, &in);
    const bool unsure = !l->late && (l->will == WILL_MAYBE || l->will == WILL_NOT), spare = l->will == WILL_ELSE;
    const struct plan_step s = {.line = l, .unsure = unsure, .late = l->late, .spare = spare, .no_return = spare ? NULL : part_lost(a, &in, lost),
                                .option = wait_option(a, p, l), .destroys = in.destroys.len ? arena_strdup(a, in.destroys.data) : NULL,
                                .attests = in.attests && (!act || l->will == WILL_NOT || l->will == WILL_ELSE)};
    buf_done(&in.destroys);
    return s;
}

size_t plan_steps(struct arena *a, const struct plan *p, struct plan_step **ret) {
    struct plan_step *steps = arena_array(a, struct plan_step, p->nlines + 1);
    struct group *groups = arena_array(a, struct group, p->nlines + 1);
    struct map *lost = map_new(a);
    size_t n = 0, number = 0, from = 0; /* from: index of the first step into which later lines can be merged */
    for (size_t i = 0; i < p->nlines; i++) {
        const struct plan_line *l = &p->lines[i];
        if (!is_shown(p, l) || is_next_item(p, l))
            continue;
        struct plan_step s = step_of(a, p, l, lost);
        const char *text = sentence(a, l);
        if (s.spare && !s.destroys)
            continue;
        if (s.no_return)
            from = n;
        size_t at = strchr(l->path, '[') ? from : n; /* only items of a list are merged into one step */
        while (at < n && !join_group(a, &groups[at], &s, text))
            at++;
        if (at < n)
            continue;
        s.number = s.spare ? 0 : ++number;
        steps[n] = s;
        groups[n] = (struct group){.step = &steps[n], .first = text};
        n++;
    }
    for (size_t i = 0; i < n; i++)
        steps[i].text = group_text(a, &groups[i]);
    *ret = steps;
    return n;
}

const struct plan_step *plan_step_of(const struct plan_step *steps, size_t n, const char *path) {
    for (size_t i = 0; i < n; i++)
        if (same_list(steps[i].line->path, path))
            return &steps[i];
    return NULL;
}
