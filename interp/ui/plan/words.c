#include "ui/plan/words.h"

#include "base/quote.h"
#include "base/redact.h"
#include "plan/wording/glossary.h"

#include <string.h>

static void flush_quoted(struct word_writer *w) {
    if (w->unquoted.len)
        buf_adds(&w->word, quote_for_shell(w->arena, w->unquoted.data, !val_len(w->words)));
    buf_clear(&w->unquoted);
}

static void end_code(struct word_writer *w) {
    flush_quoted(w);
    if (!w->in_code)
        return;
    const size_t begin = w->code_begin;
    const char *code = w->word.len > begin ? arena_strdup(w->arena, w->word.data + begin) : "''";
    if (w->word.len > begin)
        w->word.data[w->word.len = begin] = 0;
    buf_adds(&w->word, mark_as_code(w->arena, code));
    w->in_code = false;
}

static void end_word(struct word_writer *w) {
    end_code(w);
    if (w->word.len || w->in_shell_word)
        val_list_add(w->arena, w->words, val_str(w->arena, w->word.len ? w->word.data : "''"));
    buf_clear(&w->word);
    w->in_shell_word = false;
}

void words_add_exact(struct word_writer *w, const char *text) {
    flush_quoted(w);
    buf_adds(&w->word, text);
}

void words_add_prose(struct word_writer *w, const char *text) {
    static const char blanks[] = " \t\r\n";
    end_code(w);
    for (const char *s = redact_str(w->arena, text); *s;) { /* mask secrets before the text is split */
        const size_t space = strspn(s, blanks), len = strcspn(s + space, blanks);
        if (space)
            end_word(w);
        buf_add(&w->word, s + space, len);
        s += space + len;
    }
}

void words_add_shown(struct word_writer *w, struct shown s, bool is_shell) {
    is_shell |= w->marks_code && !s.is_literal;
    w->in_shell_word |= is_shell;
    if (is_shell && w->marks_code && !w->in_code) {
        w->in_code = true;
        w->code_begin = w->word.len;
    }
    if (is_shell && s.is_literal)
        buf_adds(&w->unquoted, s.text);
    else
        (is_shell ? words_add_exact : words_add_prose)(w, s.text);
}

struct word_writer words_begin(struct arena *a) {
    return (struct word_writer){.arena = a, .words = val_list_new(a), .word = BUF_INIT, .unquoted = BUF_INIT};
}

void words_end(struct word_writer *w, struct plan_row *row, enum text_role role) {
    w->in_shell_word |= role == TEXT_SENTENCE && !val_len(w->words); /* each row has a sentence, even if its title is empty */
    end_word(w);
    buf_done(&w->word);
    buf_done(&w->unquoted);
    if (!val_len(w->words))
        return;
    size_t at = row->ntexts;
    (void)arena_push(w->arena, row->texts, row->ntexts, row->cap);
    for (; at && role < TEXT_DETAIL && row->texts[at - 1].role > role; at--)
        row->texts[at] = row->texts[at - 1];
    row->texts[at] = (struct row_text){role, w->words};
}

const char *row_text_join(struct arena *a, const struct row_text *text) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(text->words); i++)
        buf_printf(&b, "%s%s", i ? " " : "", val_cstr(val_at(text->words, i)));
    const char *joined = arena_strdup(a, b.data);
    buf_done(&b);
    return joined;
}

const char *row_text_for_items(struct arena *a, const struct plan_row *row, const struct row_text *text) {
    const char *joined = row_text_join(a, text);
    for (const struct plan_row *r = row; r; r = r->heading)
        for (const struct row_text *t = r->texts; t < r->texts + r->ntexts; t++)
            if (t->role == TEXT_SENTENCE && r->is_loop)
                joined = arena_printf(a, "%s (%s)", joined, row_text_join(a, t));
            else if (t->role == TEXT_DOUBT)
                joined = arena_printf(a, "%s %s", joined, row_text_join(a, t));
    return joined;
}
