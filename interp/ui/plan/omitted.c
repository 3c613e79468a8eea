#include "ui/plan/nodes.h"

#include <string.h>

enum { most_skips = 8 }; /* sentences in the short form */

/* ---- items that a loop skips ---- */

struct skip {
    const struct node *loop;
    const char *why;    /* NULL: the item begins, but all its steps are skipped */
    bool may_run;
    struct map *known; /* the labels */
    const char **labels;
    size_t n, cap;
};

/* Returns "a/x" for the path "outer[a].inner[x]". */
static const char *label_path(struct arena *a, const char *path) {
    const char *label = NULL;
    for (const char *open; (open = strchr(path, '[')); path = open + 1)
        label = arena_printf(a, "%s%s%.*s", label ? label : "", label ? "/" : "", (int)strcspn(open + 1, "]"), open + 1);
    return label ? label : path;
}

static void add_skip(struct tree_builder *b, struct skip wanted, const char *label) {
    struct arena *a = b->arena;
    const char *key = arena_printf(a, "%p %d %s", (const void *)wanted.loop, wanted.may_run, wanted.why ? wanted.why : "");
    struct skip *s = map_get(b->skips, key);
    if (!s) {
        map_put(b->skips, key, s = arena_new_of(a, struct skip));
        *s = wanted;
        s->known = map_new(a);
    }
    if (!map_get(s->known, label))
        *arena_push(a, s->labels, s->n, s->cap) = label;
    map_put(s->known, label, s);
}

void skips_add(struct tree_builder *b, const struct node *loop, const struct plan_line *item, const char *why) {
    if (!item->is_shipped && b->form == TREE_SHORT)
        add_skip(b, (struct skip){.loop = loop, .why = why, .may_run = item->may_run}, label_path(b->arena, item->path));
}

void skips_add_omitted(struct tree_builder *b, const struct node *loop, const struct plan_line *l) {
    for (size_t i = 0; i < val_len(l->omitted); i++)
        add_skip(b, (struct skip){.loop = loop, .why = "outside --limit"}, val_cstr(val_at(l->omitted, i)));
}

const char *node_range(struct arena *a, const struct node *n) {
    if (!n->first_row || n->first_row == n->last_row)
        return node_reference(a, n);
    return arena_printf(a, "the steps %s-%s", n->first_row->number, n->last_row->number);
}

/* An inner loop has a node without rows for the turns in which its list is empty. */
static const char *name_loop(struct arena *a, const struct node *loop) {
    for (const struct node *n = loop->parent->first; n && !loop->first_row; n = n->next)
        loop = n->step == loop->step && n->first_row ? n : loop;
    return node_range(a, loop);
}

static const struct val *describe_skips(const struct tree_builder *b) {
    struct arena *a = b->arena;
    struct val *texts = val_list_new(a);
    size_t more = 0;
    for (struct map_iter i = map_iter(b->skips); map_next(&i);) {
        const struct skip *s = i.value;
        if (!s->why && !s->loop->is_shown) /* the loop may only read or wait */
            continue;
        if (b->form == TREE_SHORT && val_len(texts) >= most_skips) {
            more += s->n;
            continue;
        }
        val_list_add(a, texts,
                     val_printf(a, "Skipped in %s: %s (%s%s).", name_loop(a, s->loop), val_cstr(labels_text(b, s->labels, s->n)),
                                s->why ? s->why : "no step applies", s->may_run ? "; read again before the step" : ""));
    }
    if (more)
        val_list_add(a, texts, val_printf(a, "%zu more item%s skipped (plan -v lists them).", more, more == 1 ? " is" : "s are"));
    return texts;
}

/* ---- the verbose form ---- */

static void add_inputs(struct arena *a, const struct plan_line *l, struct buf *out) {
    const bool has_content = l->step->def && l->step->def->fn[FN_PREVIEW]; /* the row has it, unless it must stay hidden */
    struct val *shown = val_map_new(a);
    for (size_t i = 0; l->step->kind != STEP_COMMAND && val_is(l->with, VAL_MAP) && i < val_len(l->with); i++) {
        const struct val_pair *p = &l->with->map.pairs[i];
        if (!has_content || (strcmp(p->key, "content") && strcmp(p->key, "json")))
            val_map_set(a, shown, p->key, p->val);
    }
    if (!val_len(shown))
        return;
    buf_adds(out, " with ");
    val_show(shown, out, 0);
}

/* has_title: the row has no other text. */
static void add_basis(struct arena *a, struct plan_row *row, const struct plan_line *l, bool has_title) {
    static const char *const wills[] = {[WILL_RUN] = "run",       [WILL_SKIP] = "skip", [WILL_ALREADY] = "already",
                                        [WILL_MAYBE] = "perhaps", [WILL_NOT] = "not",   [WILL_WAIT] = "wait",
                                        [WILL_TIME_OUT] = "wait", [WILL_EACH] = "each", [WILL_ELSE] = "else"};
    struct buf b = BUF_INIT;
    buf_printf(&b, "%s: %s %s", known_name(l->known), wills[l->will], l->path);
    if (l->will == WILL_EACH)
        buf_printf(&b, ", %zu item%s", l->items, l->items == 1 ? "" : "s");
    else if (has_title && l->title && strcmp(l->title, l->step->id) != 0)
        buf_printf(&b, ": %s", l->title);
    if (l->why)
        buf_printf(&b, " (%s)", l->why);
    add_inputs(a, l, &b);
    struct val *words = val_list_new(a);
    val_list_add(a, words, val_str(a, b.data));
    *arena_push(a, row->texts, row->ntexts, row->cap) = (struct row_text){TEXT_BASIS, words};
    buf_done(&b);
}

static struct plan_row *make_row(struct tree_builder *b, const struct plan_line *l) {
    struct plan_row *row = arena_new_of(b->arena, struct plan_row);
    struct instance in = {.line = l};
    struct node alone = {.kind = NODE_ROW, .step = l->step, .instances = &in, .ninstances = 1};
    const bool only_reads = l->wording && (l->step->kind == STEP_WAIT || l->step->kind == STEP_PROBE);
    row->number = "-";
    if (only_reads) {
        row->line = l;
        say_line(b, &in);
        row->has_verb = in.sayings[0].phrase.n && in.sayings[0].phrase.pieces[0].kind == PIECE_TEXT;
    } else {
        add_basis(b->arena, row, l, true);
        if (l->wording && l->will != WILL_ELSE)
            say_settings(b, &in, l->step);
    }
    pattern_write(b, &alone, row);
    if (only_reads)
        add_basis(b->arena, row, l, false);
    return row;
}

/* The omitted rows that wait for the next numbered row. */
struct pending {
    struct plan_row *first, **end;
};

static void attach(struct pending *p, struct plan_row **to) {
    while (*to)
        to = &(*to)->next;
    *to = p->first;
    p->first = NULL;
    p->end = &p->first;
}

static void add_omitted(struct tree_builder *b, const struct node *n, struct pending *p) {
    const bool has_heading = n->kind == NODE_LOOP && n->placeholder;
    if (n->first_row && !has_heading)
        attach(p, &n->first_row->omitted);
    for (size_t i = 0; i < n->nomitted; i++) {
        *p->end = make_row(b, n->omitted[i]);
        p->end = &(*p->end)->next;
    }
    if (n->first_row && has_heading)
        attach(p, &n->first_row->omitted);
    for (size_t i = 0; n->kind == NODE_ROW && i < n->ninstances; i++)
        add_basis(b->arena, n->first_row, n->instances[i].line, false);
    for (const struct node *child = n->first; child; child = child->next)
        add_omitted(b, child, p);
}

void omitted_write(struct tree_builder *b, struct node *root) {
    struct pending p = {.end = &p.first};
    b->tree->skips = describe_skips(b);
    if (b->form != TREE_VERBOSE)
        return;
    add_omitted(b, root, &p);
    attach(&p, &b->tree->omitted);
}
