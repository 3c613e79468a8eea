/* dialog.h: shares the terminal between the lines of a run and its questions. While a question is open, the terminal shows no
 * other question, and holds back the lines of other steps. */
#ifndef UI_RUN_DIALOG_H
#define UI_RUN_DIALOG_H

#include "run/exec.h"

#include <stdio.h>

/* Appends the text of a question, with all its lines and spaces, because the operator may copy commands from it. Each line after
 * the first has this indent. Appends no last line end. */
void dialog_add_text(struct buf *out, const char *text, size_t indent);

/* ---- for screens ---- */

/* Prints the text that a screen shows for an event, now or when its turn comes. Call this for each event, also without text. */
void dialog_event(FILE *out, const struct event *e, const struct run *r, const struct buf *text);
/* Closes all questions, and prints the lines that were held back. */
void dialog_end(void);

/* ---- for the asker ---- */

/* Tells the asker to drop its questions without an answer. r: keep those that a stopped run still needs. NULL: keep none. */
typedef void dialog_withdraw_fn(void *ud, const struct run *r);
/* fn is NULL if no question is waiting. */
void dialog_on_withdraw(dialog_withdraw_fn *fn, void *ud);
/* Prints the question of this step, unless it is on the screen already, and then the prompt. text: printed instead of the
 * screen's question; or NULL. */
void dialog_open(const char *path, const char *text, const char *prompt);
/* has_line_end: the cursor has left the line of the prompt. */
void dialog_close(bool has_line_end);

#endif
