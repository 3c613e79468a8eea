/* words.h: splits a text of a row into the words between which a line can break. Only pattern.c uses this header. */
#ifndef UI_PLAN_WORDS_H
#define UI_PLAN_WORDS_H

#include "ui/plan/tree.h"

struct word_writer {
    struct arena *arena;
    struct val *words;
    struct buf word;
    struct buf unquoted; /* the known text of a shell word since its last placeholder */
    bool in_shell_word;
    bool marks_code;     /* shell words and placeholders become code spans */
    bool in_code;        /* a code span has begun */
    size_t code_begin;   /* the position of this span in `word` */
};

/* The text of a piece for one turn. is_literal: the text is the value itself, not a description such as "<stdout of step 1>". */
struct shown {
    const char *text;
    bool is_literal;
};

struct word_writer words_begin(struct arena *a);
/* Adds text that is not split into words. */
void words_add_exact(struct word_writer *w, const char *text);
void words_add_prose(struct word_writer *w, const char *text);
void words_add_shown(struct word_writer *w, struct shown s, bool is_shell);
/* Adds the text to the row. */
void words_end(struct word_writer *w, struct plan_row *row, enum text_role role);

#endif
