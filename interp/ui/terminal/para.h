/* para.h: wraps paragraphs between words at the width of the terminal, with a hanging indent. */
#ifndef UI_TERMINAL_PARA_H
#define UI_TERMINAL_PARA_H

#include "ui/terminal/style.h"

struct para {
    struct buf *out;
    struct style style;
    size_t hang;        /* indent of each line after the first, in columns */
    size_t column;      /* current width of the line, in columns */
    struct buf word;    /* the last word, which can still grow and is not on the line yet */
    size_t word_width;
    bool is_unwrapped;  /* the caller breaks the lines itself */
    bool gap, at_start; /* gap: a space comes before the word. at_start: no space is needed, because only an indent comes before the word */
};

void para_begin(struct para *p, struct buf *out, struct style s, size_t indent, size_t hang);
/* Adds text. Line ends in the text count as spaces, and control characters become visible, so text from other programs cannot begin a new line. A
 * word that is longer than a line is not split. */
void para_add(struct para *p, enum look look, const char *text);
/* Works like para_add, but keeps the line breaks inside the text. Each further line has the hanging indent, so the line cannot look like a new paragraph. */
void para_add_lines(struct para *p, enum look look, const char *text);
/* Adds text, such as a command, and never wraps this text at its spaces. */
void para_keep(struct para *p, enum look look, const char *text);
/* Continues at this column, or after a space if the line is already longer. */
void para_column(struct para *p, size_t column);
void para_end(struct para *p);

/* Reduces an indent so that a long word fits on the line, because the terminal would split the word. At least one column of the indent remains. If the
 * word cannot fit at all, returns the indent unchanged. */
size_t para_fit_indent(struct style s, size_t indent, size_t word_width);

/* Adds a whole paragraph in one text style. */
void para_line(struct buf *out, struct style s, size_t indent, size_t hang, enum look look, const char *text);

#endif
