#include "ui/plan/nodes.h"

#include "runbook/script.h"
#include "ui/plan/screen.h"

#include <string.h>

enum { most_script_lines = 5, most_block_lines = 40, most_repeated_bytes = 60 };

bool add_place(struct arena *a, struct phrase *p, const struct wording *w) {
    static const char *const words[][2] = {{"on", " on "}, {"become", " as "}, {"cwd", " in "}};
    const size_t before = p->n;
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        const struct phrase *value = wording_input(w, words[i][0]);
        if (value)
            phrase_add_text(a, p, words[i][1]);
        phrase_append(a, p, value, true);
    }
    return p->n > before;
}

/* ---- scripts and other texts with several lines ---- */

void say_block(struct tree_builder *b, struct instance *in, const char *name, const struct val *text) {
    phrase_add_value(b->arena, say(b->arena, in, TEXT_VERBATIM, NULL), name, text);
    in->sayings[in->nsayings - 1].most_lines = most_block_lines;
}

void say_text_input(struct tree_builder *b, struct instance *in, const char *name) {
    struct arena *a = b->arena;
    const struct val *known = val_get(in->line->with, name);
    const struct phrase *value = wording_input(in->line->wording, name);
    const char *line_end = val_cstr(known) && !known->secret ? strchr(val_cstr(known), '\n') : NULL;
    if (b->form == TREE_DOCUMENT && value) {
        say_value(b, in, name, value);
    } else if (b->form != TREE_FULL && line_end && line_end[1]) {
        say(a, in, TEXT_DETAIL, arena_printf(a, "%s:", name));
        say_block(b, in, name, known);
    } else if (value) {
        phrase_append(a, say(a, in, TEXT_DETAIL, arena_printf(a, "%s: ", name)), value, true);
    }
}

static size_t count_lines(const char *text) {
    size_t n = 0;
    for (const char *s = text; *s; s += *s == '\n', n++)
        s += strcspn(s, "\n");
    return n;
}

bool script_is_long(const struct step *st) {
    return st->script && count_lines(st->script) > most_script_lines;
}

const char *script_reference(struct arena *a, const struct step *st) {
    const struct mark at = val_get(st->doc, "shell") ? val_get(st->doc, "shell")->mark : st->mark;
    const char *path = at.src ? at.src->name : "?", *file = strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
    return st->script_file ? arena_printf(a, "script %s", st->script_file->name)
                           : arena_printf(a, "script at %s:%u", file, at.line);
}

/* ---- the environment ---- */

/* The variables of one group, which the short form shows only at the first step that gets them. */
struct environment {
    const struct step *group;
    struct val *words; /* the text in the first row */
    struct plan_row **rows;
    size_t nrows, cap;
};

/* Returns the group from which the step inherits the variable, or NULL. */
static const struct step *find_setter(const struct step *st, const char *name) {
    for (const struct step *s = st; s; s = s->parent) {
        const struct tmpl *env = tmpl_at(s->context, "env");
        const bool is_group = s->kind == STEP_GROUP || s->kind == STEP_FIRST_OF;
        if (env && (s == st || is_group) && (tmpl_at(env, name) || tmpl_expr(env)))
            return s == st ? NULL : s;
    }
    return NULL;
}

static bool is_variable_name(const struct piece *p) {
    return p->kind == PIECE_TEXT && p->name;
}

/* Returns the saying for the variables of a group, or for the step's own variables. first: the first of these sayings. */
static struct phrase *find_environment(struct tree_builder *b, struct instance *in, size_t first, const struct step *group) {
    for (size_t i = first; i < in->nsayings; i++)
        if (in->sayings[i].group == group)
            return &in->sayings[i].phrase;
    const bool is_first = b->form == TREE_DOCUMENT; /* its reader must set the variables before the command */
    struct phrase *p = is_first ? say(b->arena, in, TEXT_NOTE, "Environment: ") : say(b->arena, in, TEXT_DETAIL, "env: ");
    in->sayings[in->nsayings - 1].group = group;
    in->sayings[in->nsayings - 1].variables_at = p->n;
    return p;
}

/* is_named: the last saying names a script whose text is not shown. It gets the step's own variables. Those without a known
 * value only connect the script with earlier steps. */
static void say_environment(struct tree_builder *b, struct instance *in, const struct phrase *env, bool is_named) {
    struct arena *a = b->arena;
    const size_t first = in->nsayings;
    const char *opening = ", with ";
    for (struct piece *p = env->pieces, *end; p < env->pieces + env->n; p = end) {
        for (end = p + 1; end < env->pieces + env->n && !is_variable_name(end);)
            end++;
        const struct phrase variable = {.pieces = p, .n = (size_t)(end - p)};
        const struct step *group = is_variable_name(p) && b->form == TREE_SHORT ? find_setter(in->line->step, p->name) : NULL;
        if (group || !is_named) {
            phrase_append(a, find_environment(b, in, first, group), &variable, false);
        } else if (variable.n > 2 || end[-1].kind != PIECE_UNKNOWN) {
            phrase_add_text(a, &in->sayings[first - 1].phrase, opening);
            if (*opening)
                in->sayings[first - 1].variables_at = in->sayings[first - 1].phrase.n;
            phrase_append(a, &in->sayings[first - 1].phrase, &variable, false);
            opening = "";
        }
    }
}

bool environment_is_repeated(struct tree_builder *b, const struct node *n, size_t saying, struct plan_row *row) {
    struct arena *a = b->arena;
    const char **keys = arena_array(a, const char *, n->ninstances);
    struct environment *e = NULL;
    bool is_repeated = true;
    for (size_t i = 0; i < n->ninstances; i++) {
        const struct saying *s = &n->instances[i].sayings[saying];
        const struct turn *turn = n->instances[i].turn;
        while (turn && turn->loop->step->index > s->group->index && turn->loop->step->in == s->group->in)
            turn = turn->outer; /* a loop inside the group does not change the variables */
        keys[i] = arena_printf(a, "%p %p %s", (const void *)s->group, (const void *)turn, phrase_key(b, n, &s->phrase));
        struct environment *known = map_get(b->environments, keys[i]);
        is_repeated &= known && (!e || e == known);
        e = known;
    }
    if (!is_repeated) {
        map_put(b->environments, "", e = arena_new_of(a, struct environment));
        e->group = n->instances[0].sayings[saying].group;
        for (size_t i = 0; i < n->ninstances; i++)
            map_put(b->environments, keys[i], e);
        map_put(b->environments, arena_printf(a, "%p", (void *)e), e); /* a later row can take over all other keys */
    }
    *arena_push(a, e->rows, e->nrows, e->cap) = row;
    return is_repeated;
}

/* Returns a text that is equal only for equal variables. Returns "" unless each value is known, public and has one line. */
static const char *variables_key(struct arena *a, const struct phrase *p, size_t from) {
    struct buf b = BUF_INIT;
    bool is_known = true;
    for (const struct piece *x = p->pieces + from; is_known && x < p->pieces + p->n; x++) {
        const struct val *v = x->kind == PIECE_VALUE && !val_is_null(x->value) && !x->value->secret ? x->value : NULL;
        const char *text = x->kind == PIECE_TEXT ? x->text : val_cstr(v);
        if (is_variable_name(x))
            buf_printf(&b, "\n%s=", x->name);
        else if (text && !strchr(text, '\n'))
            buf_adds(&b, text);
        else if (v && !text && !val_is(v, VAL_LIST) && !val_is(v, VAL_MAP))
            val_show(v, &b, 0);
        else
            is_known = false;
    }
    const char *key = is_known && b.len ? arena_strdup(a, b.data) : "";
    buf_done(&b);
    return key;
}

const struct plan_row *environment_find_same(struct tree_builder *b, const struct node *n, size_t saying, struct plan_row *row) {
    struct arena *a = b->arena;
    const size_t from = n->instances[0].sayings[saying].variables_at;
    const char *key = from && b->form == TREE_SHORT ? variables_key(a, &n->instances[0].sayings[saying].phrase, from) : "";
    bool is_whole = true;
    if (strlen(key) <= most_repeated_bytes)
        return NULL;
    for (const struct instance *in = n->instances; in < n->instances + n->ninstances; in++) {
        if (strcmp(key, variables_key(a, &in->sayings[saying].phrase, from)) != 0)
            return NULL;
        is_whole &= !strcmp(key, variables_key(a, wording_input(in->line->wording, "env"), 0));
    }
    const struct plan_row *earlier = map_get(b->listed_variables, key);
    if (!earlier && is_whole)
        map_put(b->listed_variables, key, row);
    return earlier;
}

void environment_keep(struct tree_builder *b, const struct val *words) {
    struct environment *newest = map_get(b->environments, "");
    newest->words = (struct val *)(uintptr_t)words;
}

/* Returns "2-4.1 and 6". A range contains no other command. */
static const char *name_rows(struct arena *a, const struct plan_tree *t, const struct environment *e) {
    struct val *ranges = val_map_new(a);
    const struct plan_row *first = NULL, *last = NULL;
    for (size_t i = 0, k = 0; i <= t->nrows; i++) {
        const struct plan_row *row = i < t->nrows ? t->rows[i] : NULL;
        if (k < e->nrows && row == e->rows[k]) {
            first = first ? first : row;
            last = e->rows[k++];
        } else if (first && (!row || (row->line && row->line->step->kind == STEP_COMMAND))) {
            const char *range = first == last ? first->number : arena_printf(a, "%s-%s", first->number, last->number);
            val_map_set(a, ranges, range, val_null());
            first = NULL;
        }
    }
    return names_text(a, ranges);
}

/* If the group has a row of its own, the variables belong there. */
static void move_to_heading(struct arena *a, const struct environment *e) {
    struct plan_row *row = e->rows[0], *heading = row->heading;
    if (!heading || !heading->line || heading->line->step != e->group)
        return;
    size_t at = 0;
    while (row->texts[at].words != e->words)
        at++;
    *arena_push(a, heading->texts, heading->ntexts, heading->cap) = row->texts[at];
    memmove(&row->texts[at], &row->texts[at + 1], (--row->ntexts - at) * sizeof *row->texts);
}

void environments_finish(struct tree_builder *b) {
    for (struct map_iter i = map_iter(b->environments); map_next(&i);) {
        struct environment *e = i.value;
        if (e->nrows > 1) {
            e->words->list.items[0] = val_printf(b->arena, "env of %s:", name_rows(b->arena, b->tree, e));
            move_to_heading(b->arena, e);
        }
        e->nrows = 0;
    }
}

/* ---- commands ---- */

/* The title or the name of the file says what a long script does. Without them, the first lines must do this.
 * Returns whether the lines are shown. */
static bool say_script(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const struct step *st = in->line->step;
    const bool is_cut = b->form == TREE_SHORT && script_is_long(st);
    const bool lists_files = b->form == TREE_FULL || b->form == TREE_DOCUMENT; /* each file once, after the steps */
    const bool has_lines = is_cut ? !st->title && !st->script_file : !lists_files || !st->script_file;
    const char *name = is_cut || st->script_file ? script_reference(a, st) : "this script";
    if (st->script_file && b->form == TREE_DOCUMENT)
        name = arena_printf(a, "the script %s", as_code(b, st->script_file->name));
    struct phrase *place = say(a, in, TEXT_PLACE, name);
    add_place(a, place, in->line->wording);
    if (!has_lines)
        return false;
    phrase_add_text(a, place, b->form == TREE_DOCUMENT ? "" : ":");
    say(a, in, TEXT_VERBATIM, st->script);
    in->sayings[in->nsayings - 1].most_lines = most_script_lines;
    return true;
}

static void say_stdin(struct tree_builder *b, struct instance *in) {
    const struct val *known = val_get(in->line->with, "stdin");
    const bool is_blank = val_cstr(known) && !known->secret && strspn(val_cstr(known), " \t\r\n") == known->string.len;
    const size_t first = in->nsayings;
    say_text_input(b, in, "stdin");
    for (size_t i = first; i < in->nsayings; i++)
        in->sayings[i].is_blank = is_blank && b->form == TREE_SHORT;
}

void say_command(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const struct wording *w = in->line->wording;
    struct phrase place = {0};
    bool is_named = false;
    if (in->line->step->script) {
        is_named = !say_script(b, in) && b->form == TREE_SHORT;
    } else {
        if (add_place(a, &place, w)) {
            phrase_add_text(a, &place, b->form == TREE_DOCUMENT ? "" : ":");
            *say(a, in, TEXT_PLACE, NULL) = place;
        }
        *say(a, in, TEXT_COMMAND, NULL) = w->command;
    }
    if (wording_input(w, "env"))
        say_environment(b, in, wording_input(w, "env"), is_named);
    say_stdin(b, in);
}
