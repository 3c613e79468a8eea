/* style.h: adds colors to texts, and detects the width of the terminal. */
#ifndef UI_TERMINAL_STYLE_H
#define UI_TERMINAL_STYLE_H

#include "base/buf.h"

#include <stdio.h>

enum look { LOOK_PLAIN, LOOK_GOOD, LOOK_BAD, LOOK_WARN, LOOK_DIM, LOOK_BOLD };

/* The escape sequence for each text style, in the order of enum look. The last two entries are the sequence that resets the style, and NULL. out_add prints
 * no other escape sequences. */
extern const char *const style_codes[];

struct style {
    bool color;
    size_t width; /* columns of the terminal, or the value of COLUMNS if the output is not a terminal. 0: unknown */
};

/* mode: "always", "never" or "auto" (or NULL). "auto" uses colors on a terminal, unless NO_COLOR is set or TERM is missing or "dumb". */
struct style style_for(FILE *out, const char *mode);
/* Returns the maximum number of columns in a line: 80 if the width is unknown, and never less than 20. */
size_t style_width(struct style s);
/* Returns how many columns a UTF-8 text occupies. Each character counts as one column. */
size_t style_columns(const char *s, size_t len);
/* Appends text in the style `look` and makes its control characters visible. Adds spaces until the text has at least `width` columns. Returns the number of
 * columns without these spaces. */
size_t style_add(struct buf *b, struct style s, enum look look, const char *text, size_t width);

/* Works like style_add for a text with several lines, but without `width`. Lines after the first begin with `indent` spaces and ": ", as in
 * buf_add_lines. */
void style_add_lines(struct buf *b, struct style s, enum look look, const char *text, size_t indent);

#endif
