#include "ui/plan/difference.h"

#include "base/redact.h"
#include "plan/fixes.h"
#include "plan/record/record.h"
#include "plan/wording/wording.h"
#include "runbook/step/keys.h"
#include "ui/plan/tree.h"
#include "ui/terminal/para.h"
#include "value/redacted.h"
#include "value/yaml.h"

#include <string.h>

enum {
    long_line = 200,      /* in bytes */
    most_cells = 1 << 22, /* the size of the table for the longest common subsequence */
    most_lines = 200,
};

/* ---- a plan as lines ---- */

struct line {
    const char *text, *key; /* lines are equal if their keys are equal */
    size_t owner;           /* the index + 1 of the line of the step or the loop around this line, or 0 */
    bool is_written;
};

struct listing {
    struct arena *arena;
    struct line *lines;
    size_t n, cap;
};

static void add_line(struct listing *l, size_t depth, const char *id, const char *text, size_t owner) {
    const char *indented = arena_printf(l->arena, "%*s%s", (int)(2 * depth), "", text);
    *arena_push(l->arena, l->lines, l->n,
                l->cap) = (struct line){.text = indented, .key = arena_printf(l->arena, "%s\n%s", id, indented), .owner = owner};
}

/* Splits a long text, such as a list of items. The words alone decide where a line ends, so one new item changes only one line.
 * Returns the index + 1 of the first line. */
static size_t add_text(struct listing *l, size_t depth, const char *id, const char *text, size_t owner) {
    const size_t first = l->n + 1, len = strlen(text);
    size_t from = 0;
    uint32_t hash = 0;
    for (size_t i = 0; len > long_line && i < len; i++) {
        if (text[i] == ' ' && i && text[i - 1] == ',' && hash >> 29 == 0) {
            add_line(l, depth + (from ? 2 : 0), id, arena_strndup(l->arena, text + from, i - from), from ? first : owner);
            from = i + 1;
        }
        hash = text[i] == ' ' ? 0 : (hash + (unsigned char)text[i]) * 2654435761u;
    }
    add_line(l, depth + (from ? 2 : 0), id, text + from, from ? first : owner);
    return first;
}

static void add_rows(struct listing *l, const struct plan_row *first, size_t depth, size_t owner) {
    for (const struct plan_row *row = first; row; row = row->next) {
        const char *id = row_own_id(row) ? row_own_id(row) : ""; /* a generated ID changes if a step is inserted */
        struct buf head = BUF_INIT;
        size_t i = 0;
        buf_printf(&head, "%s%s", id, *id ? ":" : "");
        for (; i < row->ntexts && row->texts[i].role < TEXT_DETAIL; i++) {
            const enum text_role role = row->texts[i].role;
            const bool is_sentence = role >= TEXT_CAUTION || (role == TEXT_COMMAND && row->line && row->line->step->title);
            buf_printf(&head, "%s%s", !head.len ? "" : is_sentence ? " | " : " ", row_text_join(l->arena, &row->texts[i]));
        }
        const size_t own = add_text(l, depth, "", head.data, owner);
        buf_done(&head);
        for (; i < row->ntexts; i++)
            add_text(l, depth + 2, id, row_text_join(l->arena, &row->texts[i]), own);
        add_rows(l, row->inside, depth + 1, own);
    }
}

static struct listing list_plan(struct arena *a, const struct plan *p) {
    struct listing l = {.arena = a};
    const struct plan_check *failed = p && p->refused ? first_failed_check(p->pre, p->npre) : NULL;
    if (failed)
        add_text(&l, 0, "", arena_printf(a, "REFUSED: %s", failed->message), 0);
    else if (p)
        add_rows(&l, plan_tree_make(a, p, TREE_FULL)->first, 0, 0);
    return l;
}

/* ---- the sources of a plan as lines ---- */

static const char *show(struct arena *a, const struct val *v) {
    struct buf b = BUF_INIT;
    val_show(v, &b, 0);
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

static void add_block(struct listing *l, size_t depth, const char *heading, const char *text, size_t owner) {
    const size_t own = add_text(l, depth, "", heading, owner);
    for (const char *s = redact_str(l->arena, text); *s; s += *s == '\n') {
        const size_t len = strcspn(s, "\n");
        add_line(l, depth + 1, heading, arena_strndup(l->arena, s, len), own);
        s += len;
    }
}

/* Adds one line for each value that is not a map, and for each map in a list. */
static void add_value(struct listing *l, size_t depth, const char *id, const char *path, const struct val *v, size_t owner) {
    struct arena *a = l->arena;
    if (val_is(v, VAL_MAP) && val_len(v)) {
        for (const struct val_pair *p = v->map.pairs; p < v->map.pairs + v->map.n; p++)
            add_value(l, depth, id, arena_printf(a, "%s.%s", path, p->key), p->val, owner);
    } else if (val_is(v, VAL_LIST) && val_is(val_at(v, 0), VAL_MAP)) {
        for (size_t i = 0; i < val_len(v); i++)
            add_value(l, depth, id, path, val_str(a, show(a, val_at(v, i))), owner);
    } else if (val_cstr(v) && strchr(val_cstr(v), '\n')) {
        add_block(l, depth, arena_printf(a, "%s:", path), val_cstr(v), owner);
    } else {
        add_text(l, depth, id, arena_printf(a, "%s: %s", path, show(a, v)), owner);
    }
}

static void add_document(struct listing *l, const char *heading, const struct val *doc, bool (*is_omitted)(const char *key)) {
    const size_t own = add_text(l, 0, "", heading, 0);
    for (size_t i = 0; val_is(doc, VAL_MAP) && i < val_len(doc); i++)
        if (!is_omitted || !is_omitted(doc->map.pairs[i].key))
            add_value(l, 1, heading, doc->map.pairs[i].key, doc->map.pairs[i].val, own);
}

static bool is_prose_or_steps(const char *key) {
    return !strcmp(key, "title") || !strcmp(key, "description") || !strcmp(key, "version") || !strcmp(key, "source") ||
           step_key_has_steps(key);
}

/* The steps show the inputs that matter for this runbook. */
static bool is_inputs(const char *key) {
    return !strcmp(key, "inputs");
}

static const char *address_of(struct arena *a, const void *p) {
    return arena_printf(a, "%p", p);
}

static void note_planned(struct arena *a, struct map *planned, const struct plan_line *lines, size_t n) {
    for (size_t i = 0; i < n; i++) {
        if (lines[i].wording) {
            map_put(planned, address_of(a, lines[i].step), planned);
            const bool hides_secret = lines[i].with && is_masked(record_value(a, lines[i].with));
            for (const struct step *st = lines[i].step; hides_secret && st; st = st->parent) /* a group can give the `env` */
                map_put(planned, address_of(a, st->doc), planned);
            note_planned(a, planned, lines[i].wording->inside, lines[i].wording->ninside);
        }
    }
}

/* The row of a planned step lacks only these keys. */
static bool is_in_row(const char *key) {
    static const char *const keys[] = {"if", "unless", "effect", "outputs", "programs", "vars", "every"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (!strcmp(key, keys[i]))
            return false;
    return true;
}

/* A row has *** for each secret, so only the written keys show which one it is. */
static bool is_shown_without_secret(const char *key) {
    return is_prose_or_steps(key) || !strcmp(key, "id") || !strcmp(key, "note");
}

static bool is_undo_step(const struct step *st) {
    for (; st->parent; st = st->parent)
        for (size_t i = 0; i < st->parent->nundo; i++)
            if (st->parent->undo[i] == st)
                return true;
    return false;
}

static void add_runbook(struct listing *l, const struct runbook *rb, struct map *planned) {
    struct arena *a = l->arena;
    if (map_get(planned, rb->src->name))
        return;
    map_put(planned, rb->src->name, planned);
    add_document(l, arena_printf(a, "the runbook %s", rb->name), rb->doc, is_prose_or_steps);
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        const bool has_row = map_get(planned, address_of(a, st)) || is_undo_step(st);
        const char *id = val_get_str(st->doc, "id", NULL); /* a generated ID changes if a step is inserted */
        const size_t before = l->n;
        add_document(l, arena_printf(a, "%s%s of %s%s", id ? "the step " : "a step", id ? id : "", rb->name,
                                     has_row ? "" : ", which this plan skips"),
                     st->doc, !has_row ? step_key_has_steps : map_get(planned, address_of(a, st->doc)) ? is_shown_without_secret
                                                                                                        : is_in_row);
        l->n = l->n == before + 1 ? before : l->n;
    }
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub)
            add_runbook(l, rb->all[i]->sub, planned);
}

static void add_site_and_texts(struct listing *l, const struct compared_plan *side, bool (*is_omitted)(const char *key)) {
    const struct val *site = NULL;
    if (side->site && yaml_parse(l->arena, side->site, NULL, &site, err_new(l->arena)))
        add_document(l, "the site", site, is_omitted);
    for (size_t i = 0; i < val_len(side->texts); i++)
        add_block(l, 0, side->texts->map.pairs[i].key, val_cstr(side->texts->map.pairs[i].val), 0);
}

static struct listing list_sources(struct arena *a, const struct compared_plan *side) {
    struct listing l = {.arena = a};
    struct map *planned = map_new(a);
    note_planned(a, planned, side->plan->lines, side->plan->nlines);
    add_runbook(&l, side->plan->rb, planned);
    add_site_and_texts(&l, side, is_inputs);
    return l;
}

/* Lists a runbook or a step with all keys. The depth shows which steps are inside which. */
static void add_written(struct listing *l, size_t depth, const char *heading, const struct val *doc, size_t owner) {
    const size_t own = add_text(l, depth, "", heading, owner);
    for (size_t i = 0; val_is(doc, VAL_MAP) && i < val_len(doc); i++) {
        const struct val_pair *p = &doc->map.pairs[i];
        if (!step_key_has_steps(p->key)) {
            if (strcmp(p->key, "id") != 0)
                add_value(l, depth + 1, val_get_str(doc, "id", ""), p->key, p->val, own);
            continue;
        }
        const char *list = strcmp(p->key, "steps") ? arena_printf(l->arena, "%s: ", p->key) : "";
        for (size_t k = 0; k < val_len(p->val); k++) {
            const char *id = val_get_str(val_at(p->val, k), "id", NULL);
            const char *title = val_get_str(val_at(p->val, k), "title", NULL);
            const char *name = id ? id : title ? arena_printf(l->arena, "'%s'", title) : NULL;
            add_written(l, depth + 1, arena_printf(l->arena, "%s%s%s", list, name ? "the step " : "a step", name ? name : ""),
                        val_at(p->val, k), own);
        }
    }
}

static void add_written_runbooks(struct listing *l, const struct runbook *rb, struct map *listed) {
    if (map_get(listed, rb->src->name))
        return;
    map_put(listed, rb->src->name, listed);
    add_written(l, 0, arena_printf(l->arena, "the runbook %s", rb->name), rb->doc, 0);
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub)
            add_written_runbooks(l, rb->all[i]->sub, listed);
}

static struct listing list_written(struct arena *a, const struct compared_plan *side) {
    struct listing l = {.arena = a};
    if (side->plan)
        add_written_runbooks(&l, side->plan->rb, map_new(a));
    add_site_and_texts(&l, side, NULL);
    return l;
}

/* ---- the comparison ---- */

struct comparison {
    struct listing then, now;
    size_t *partners; /* for each line of `then`: the index + 1 of the equal line of `now`, or 0 */
    struct plan_difference *result;
};

static bool are_equal(const struct comparison *c, size_t i, size_t k) {
    return !strcmp(c->then.lines[i].key, c->now.lines[k].key);
}

/* Pairs the lines in a greedy way, which is fast but can report more changes than necessary. */
static void pair_quickly(struct arena *a, struct comparison *c, size_t from, size_t n, size_t m) {
    struct map *positions = map_new(a);
    for (size_t k = m; k-- > 0;)
        map_put(positions, c->now.lines[from + k].key, &c->now.lines[from + k]);
    for (size_t i = from, next = from; i < from + n && next < from + m; i++) {
        const struct line *found = are_equal(c, i, next) ? &c->now.lines[next] : map_get(positions, c->then.lines[i].key);
        if (found && found >= &c->now.lines[next])
            c->partners[i] = next = (size_t)(found - c->now.lines) + 1;
    }
}

/* Pairs n lines of `then` with m lines of `now`, both from the index `from`, as a longest common subsequence. */
static void pair_exactly(struct arena *a, struct comparison *c, size_t from, size_t n, size_t m) {
    const size_t width = m + 1;
    uint16_t *common = arena_array(a, uint16_t, (n + 1) * width);
    for (size_t i = n; i-- > 0;)
        for (size_t k = m; k-- > 0;) {
            const uint16_t below = common[(i + 1) * width + k], right = common[i * width + k + 1];
            common[i * width + k] = are_equal(c, from + i, from + k) ? (uint16_t)(common[(i + 1) * width + k + 1] + 1)
                                    : below > right                  ? below
                                                                     : right;
        }
    for (size_t i = 0, k = 0; i < n && k < m;)
        if (are_equal(c, from + i, from + k))
            c->partners[from + i++] = from + ++k;
        else if (common[(i + 1) * width + k] >= common[i * width + k + 1])
            i++;
        else
            k++;
}

static void pair_lines(struct arena *a, struct comparison *c) {
    size_t from = 0, n = c->then.n, m = c->now.n;
    for (; from < n && from < m && are_equal(c, from, from); from++)
        c->partners[from] = from + 1;
    for (; n > from && m > from && are_equal(c, n - 1, m - 1); m--)
        c->partners[--n] = m;
    ((n - from) * (m - from) > most_cells ? pair_quickly : pair_exactly)(a, c, from, n - from, m - from);
}

/* Writes a line, after the unchanged lines of its step and its loops. */
static void write_line(struct comparison *c, struct listing *side, size_t index, char sign) {
    struct line *l = &side->lines[index];
    if (side == &c->then && c->partners[index]) {
        write_line(c, &c->now, c->partners[index] - 1, sign);
        return;
    }
    if (l->is_written)
        return;
    if (l->owner)
        write_line(c, side, l->owner - 1, ' ');
    l->is_written = true;
    *arena_push(side->arena, c->result->lines, c->result->nlines, c->result->cap) = (struct changed_line){sign, l->text};
}

static void compare_listings(struct arena *a, struct listing then, struct listing now, struct plan_difference *d) {
    struct comparison c = {.then = then, .now = now, .result = d};
    c.partners = arena_array(a, size_t, c.then.n + 1);
    pair_lines(a, &c);
    for (size_t i = 0, k = 0; i < c.then.n || k < c.now.n;)
        if (i < c.then.n && !c.partners[i])
            write_line(&c, &c.then, i++, '-');
        else if (i == c.then.n || k + 1 < c.partners[i])
            write_line(&c, &c.now, k++, '+');
        else
            i++, k++;
}

void plan_difference_add_moves(struct arena *a, const struct plan *then, const struct plan *now, struct plan_difference *d) {
    if (!then || !now)
        return;
    const struct comparison_spec spec = {{.uses = record_uses(a, then->rb)}, {.uses = record_uses(a, now->rb)}, .rb = now->rb};
    const struct differences all = record_compare(a, &spec);
    for (size_t i = 0; i < all.n; i++)
        if (all.items[i].kind == DIFFERS_ORDER && !all.items[i].step)
            *arena_push(a, d->lines, d->nlines, d->cap) = (struct changed_line){'+', difference_text(a, &all.items[i])};
}

void plan_difference_find(struct arena *a, const struct compared_plan *then, const struct compared_plan *now,
                          struct plan_difference *d) {
    compare_listings(a, list_plan(a, then->plan), list_plan(a, now->plan), d);
    plan_difference_add_moves(a, then->plan, now->plan, d);
    d->has_other_steps = d->nlines > 0;
    if (then->plan)
        compare_listings(a, list_sources(a, then), list_sources(a, now), d);
}

void source_difference_find(struct arena *a, const struct compared_plan *then, const struct compared_plan *now,
                            struct plan_difference *d) {
    compare_listings(a, list_written(a, then), list_written(a, now), d);
}

/* ---- output ---- */

const char *plan_difference_summary(struct arena *a, const struct plan_difference *d) {
    if (d->problem)
        return arena_printf(a, "All steps are new, because that commit has no plan: %s", d->problem);
    if (!d->nlines)
        return "The steps are the same.";
    return arena_printf(a, "%s Lines with - are from that commit, and lines with + are new.",
                        d->has_other_steps ? "The steps differ." : "The runbook, its files or the site differ.");
}

void plan_difference_lines(const struct plan_difference *d, size_t indent, struct style s, struct buf *out) {
    for (size_t i = 0; i < d->nlines && i < most_lines; i++) {
        const char sign[] = {d->lines[i].sign, ' ', 0};
        const enum look look = *sign == '-' ? LOOK_BAD : *sign == '+' ? LOOK_GOOD : LOOK_PLAIN;
        buf_addrep(out, ' ', indent);
        style_add(out, s, look, sign, 0);
        style_add(out, s, look, d->lines[i].text, 0);
        buf_addc(out, '\n');
    }
    if (d->nlines > most_lines)
        buf_printf(out, "%*s... and %zu more lines (-o json lists them)\n", (int)indent, "", d->nlines - most_lines);
}

void plan_difference_print(const struct plan_difference *d, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    struct para p;
    buf_addc(out, '\n');
    para_begin(&p, out, s, 0, 2);
    para_add(&p, LOOK_BOLD, "COMPARED");
    para_add(&p, LOOK_PLAIN, arena_printf(a, " with %s (%.12s): %s", d->rev, d->commit, plan_difference_summary(a, d)));
    para_end(&p);
    plan_difference_lines(d, 2, s, out);
    arena_free(a);
}

const struct val *plan_difference_val(struct arena *a, const struct plan_difference *d) {
    struct val *m = val_map_new(a), *lines = val_list_new(a);
    for (size_t i = 0; i < d->nlines; i++)
        val_list_add(a, lines, val_printf(a, "%c %s", d->lines[i].sign, d->lines[i].text));
    val_map_set(a, m, "rev", val_str(a, d->rev));
    val_map_set(a, m, "commit", val_str(a, d->commit));
    val_map_set(a, m, "same", val_bool(a, !d->nlines && !d->problem));
    if (d->problem)
        val_map_set(a, m, "problem", val_str(a, d->problem));
    val_map_set(a, m, "lines", lines);
    return m;
}
