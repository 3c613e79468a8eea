#include "ui/plan/screen_rows.h"

#include "ui/terminal/para.h"

#include <ctype.h>
#include <string.h>

enum { verb_width = 8, narrow = 60 /* on a terminal narrower than `narrow`, verbs have no separate column */ };

struct printer {
    struct arena *arena;
    struct style style;
    struct buf *out;
    struct para para;
    size_t column;    /* where the texts of the current row begin */
    const struct row_text *texts_end; /* of the current row */
    bool needs_stop;  /* the last sentence has no punctuation at its end */
    bool is_line_over; /* the next text begins a new line, because it would look like a part of a command */
};

static const char *word_at(const struct row_text *t, size_t i) {
    return val_cstr(val_at(t->words, i));
}

static size_t width_of(const char *word) {
    return style_columns(word, strlen(word));
}

static void begin_line(struct printer *p, size_t more_hang) {
    para_end(&p->para);
    para_begin(&p->para, p->out, p->style, p->column, p->column + more_hang);
    p->needs_stop = p->is_line_over = false;
}

static void add_word(struct printer *p, enum look look, const char *word) {
    para_add(&p->para, LOOK_PLAIN, " ");
    para_keep(&p->para, look, word);
}

/* Adds the words from the index `from`. Omits a period at the end, which only a following sentence needs. */
static void add_words(struct printer *p, enum look look, const struct row_text *t, size_t from) {
    const size_t n = val_len(t->words);
    for (size_t i = from; i < n; i++) {
        const char *word = word_at(t, i);
        const size_t len = strlen(word);
        const bool has_period = i + 1 == n && t->role != TEXT_DETAIL && word[len - 1] == '.' && len > 1 &&
                                !strchr("./", word[len - 2]);
        add_word(p, look, has_period ? arena_strndup(p->arena, word, len - 1) : word);
        p->needs_stop = has_period || !strchr("?!:", word[len - 1]);
    }
}

/* Returns a plain word in upper case if `loud` is set, or else in lower case. Does not change abbreviations and names with
 * digits. */
static const char *change_case(struct arena *a, const char *word, bool loud) {
    char *verb = arena_strdup(a, word);
    for (size_t i = 0; verb[i]; i++)
        if (!isalpha((unsigned char)verb[i]) || (i && !islower((unsigned char)verb[i])))
            return word;
    for (char *c = verb; *c; c++)
        *c = (char)(loud ? toupper((unsigned char)*c) : tolower((unsigned char)*c));
    return verb;
}

/* A broken line ends with a backslash, as in a shell. */
static void add_command(struct printer *p, const struct row_text *t) {
    const size_t backslash = 2, n = val_len(t->words);
    for (size_t i = 0; i < n; i++) {
        para_add(&p->para, LOOK_PLAIN, " ");
        if (i && p->para.column + 1 + width_of(word_at(t, i)) + (i + 1 < n ? backslash : 0) > style_width(p->style)) {
            p->para.is_unwrapped = true;
            para_keep(&p->para, LOOK_PLAIN, "\\");
            para_end(&p->para);
            para_begin(&p->para, p->out, p->style, p->column + 2, p->column + 2);
        }
        p->para.is_unwrapped = true;
        para_keep(&p->para, LOOK_PLAIN, word_at(t, i));
    }
    p->is_line_over = true;
}

static void add_remark(struct printer *p, enum look look, const struct row_text *t) {
    const char *text = row_text_join(p->arena, t);
    if (width_of(text) <= style_width(p->style) / 2)
        add_word(p, look, text);
    else
        add_words(p, look, t, 0);
    p->needs_stop = true;
}

/* is_titled: the step has its own title, so its command gets a separate line. */
static void add_text(struct printer *p, const struct row_text *t, bool is_titled) {
    const bool begins_command = t->role == TEXT_PLACE || (t->role == TEXT_COMMAND && t[-1].role != TEXT_PLACE);
    if (p->is_line_over || t->role >= TEXT_DETAIL || (begins_command && is_titled))
        begin_line(p, t->role == TEXT_DETAIL ? 2 : 0);
    switch (t->role) {
    case TEXT_COMMAND:
        if (begins_command && is_titled)
            add_word(p, LOOK_DIM, "$");
        add_command(p, t);
        break;
    case TEXT_REMARK:
    case TEXT_DOUBT:
        add_remark(p, t->role == TEXT_DOUBT ? LOOK_WARN : LOOK_PLAIN, t);
        break;
    case TEXT_VERBATIM:
        para_keep(&p->para, LOOK_PLAIN, arena_printf(p->arena, "|%s%s", *word_at(t, 0) ? " " : "", word_at(t, 0)));
        break;
    case TEXT_BASIS:
        para_keep(&p->para, LOOK_DIM, word_at(t, 0));
        break;
    case TEXT_CAUTION:
    case TEXT_LOSS:
    case TEXT_WARNING:
    case TEXT_NOTE:
        para_keep(&p->para, LOOK_PLAIN, p->needs_stop ? "." : "");
        add_words(p, t->role == TEXT_LOSS ? LOOK_BAD : t->role == TEXT_NOTE ? LOOK_PLAIN : LOOK_WARN, t, 0);
        break;
    case TEXT_PLACE:
        add_words(p, LOOK_PLAIN, t, 0);
        p->is_line_over = t + 1 == p->texts_end || t[1].role != TEXT_COMMAND;
        break;
    case TEXT_SENTENCE:
    case TEXT_DETAIL:
        add_words(p, LOOK_PLAIN, t, 0);
        break;
    }
}

static void add_sentence(struct printer *p, const struct plan_row *row, bool is_titled) {
    const struct row_text *t = row->texts;
    if (t->role == TEXT_BASIS) {
        p->para.is_unwrapped = true;
        para_keep(&p->para, LOOK_DIM, word_at(t, 0));
        return;
    }
    if (!row->line || (is_titled && val_len(t->words) == 1)) {
        add_words(p, row->line ? LOOK_PLAIN : LOOK_BOLD, t, 0);
        return;
    }
    para_keep(&p->para, row->destroys ? LOOK_BAD : LOOK_BOLD,
              row->has_verb ? change_case(p->arena, word_at(t, 0), row->destroys) : word_at(t, 0));
    para_column(&p->para, p->column);
    add_words(p, LOOK_PLAIN, t, 1);
}

/* The numbers of the rows of one list end in the column `end`. */
static void print_row(struct printer *p, const struct plan_row *row, size_t end) {
    const bool is_wide = style_width(p->style) >= narrow,
               is_titled = !row->line || row->line->step->title || row->line->step->kind != STEP_COMMAND;
    const size_t indent = end - strlen(row->number);
    size_t i = 1;
    p->column = end + 1 + (is_wide && row->line ? verb_width + 1 : row->line ? 0 : 4);
    p->needs_stop = p->is_line_over = false;
    p->texts_end = row->texts + row->ntexts;
    para_begin(&p->para, p->out, p->style, indent, p->column);
    para_keep(&p->para, LOOK_PLAIN, row->number);
    para_add(&p->para, LOOK_PLAIN, " ");
    add_sentence(p, row, is_titled);
    if (is_titled && row->line) { /* the remarks and warnings belong to the title, so they come before the command */
        for (size_t k = 1; k < row->ntexts; k++)
            if (row->texts[k].role > TEXT_COMMAND && row->texts[k].role < TEXT_DETAIL)
                add_text(p, &row->texts[k], true);
    }
    for (; i < row->ntexts && row->texts[i].role < TEXT_DETAIL; i++)
        if (!is_titled || !row->line || row->texts[i].role <= TEXT_COMMAND)
            add_text(p, &row->texts[i], is_titled);
    const bool ends_with_question = row->line && row->line->step->approve;
    para_keep(&p->para, LOOK_PLAIN, row_has_visible_steps(row) && !ends_with_question ? ":" : "");
    for (; i < row->ntexts; i++)
        add_text(p, &row->texts[i], is_titled);
    para_end(&p->para);
}

/* part: the part of the state that cannot be restored after this line, or "" to print no part. is_safe: no earlier step can
 * destroy anything. */
static void print_no_return(const struct printer *p, const char *part, bool is_safe) {
    static const char hint[] = " (stopping above this line loses nothing)";
    enum { indent = 2, before = 10 };
    struct arena *a = p->arena;
    const size_t width = (style_width(p->style) < 80 ? style_width(p->style) : 80) - indent;
    char *name = arena_strdup(a, part);
    for (char *c = name; *c; c++)
        *c = (char)toupper((unsigned char)*c);
    const char *text = arena_printf(a, "NO WAY BACK %s%sFROM HERE", *name ? "FOR " : "",
                                    *name ? arena_printf(a, "%s ", name) : "");
    if (is_safe && before + 2 + strlen(text) + strlen(hint) < width)
        text = arena_printf(a, "%s%s", text, hint);
    const size_t n = strlen(text) + 2, left = width > n ? width - n : 0, first = left < 2 * before ? left / 2 : before;
    struct buf b = BUF_INIT;
    buf_addrep(&b, '-', first);
    buf_printf(&b, "%s%s%s", first ? " " : "", text, left > first ? " " : "");
    buf_addrep(&b, '-', left - first);
    buf_addrep(p->out, ' ', indent);
    style_add(p->out, p->style, LOOK_BAD, b.data, 0);
    buf_addc(p->out, '\n');
    buf_done(&b);
}

static void print_omitted(struct printer *p, const struct plan_row *first, size_t end) {
    for (const struct plan_row *row = first; row; row = row->next)
        print_row(p, row, end);
}

/* marks: the number of points of no return. *is_safe: see print_no_return. */
static void print_rows(struct printer *p, const struct plan_row *first, size_t indent, size_t marks, bool *is_safe) {
    const struct plan_row *last = first;
    while (last->next)
        last = last->next;
    const size_t end = indent + strlen(last->number);
    for (const struct plan_row *row = first; row; row = row->next) {
        print_omitted(p, row->omitted, end);
        if (row->no_return)
            print_no_return(p, marks > 1 ? row->no_return : "", *is_safe);
        if (!row->is_hidden)
            print_row(p, row, end);
        *is_safe &= !row->destroys && !row->unpredicted && !(row->line && val_get(row->line->change, "demotes"));
        if (row->inside)
            print_rows(p, row->inside, indent == 2 ? end + 3 : indent + 2, marks, is_safe);
    }
}

void plan_rows_print(struct arena *a, const struct plan_tree *t, bool is_whole, struct style s, struct buf *out) {
    struct printer p = {.arena = a, .style = s, .out = out};
    size_t marks = 0;
    bool is_safe = is_whole;
    for (const struct plan_row *row = t->first; row; row = row->next)
        marks += row->no_return != NULL;
    if (t->first)
        print_rows(&p, t->first, 2, marks, &is_safe);
    print_omitted(&p, t->omitted, 3);
    if (!t->first)
        para_line(out, s, 2, 2, LOOK_PLAIN, "The plan changes nothing.");
}
