/* out.h: the only functions of quorate that write to standard output and standard error. All functions except out_record mask the registered secrets (see
 * base/redact.h).
 *
 * Pass each text in one call. These functions cannot mask a secret that is split over two calls. */
#ifndef UI_TERMINAL_OUT_H
#define UI_TERMINAL_OUT_H

#include "value/val.h"

#include <stdio.h>

void out_add(FILE *to, const char *text, size_t len);
void out_adds(FILE *to, const char *text);
void out_buf(FILE *to, const struct buf *b);
/* Prints one line. Prints line ends only at the beginning and the end of fmt. All other line ends become visible characters, so that a file name or a
 * title cannot begin a new line. */
void out_printf(FILE *to, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Prints v as JSON, with a line end. Masks secrets in each value before it formats the JSON, so that the JSON stays valid. flags: see json_print. */
void out_json(FILE *to, const struct val *v, unsigned flags);
/* Prints the text unchanged. The caller must already have masked the secrets in the text. */
void out_record(FILE *to, const char *json, size_t len);
/* Declares that standard output is text for people, which can be a CI log. Like on standard error, the functions above then break
 * each text that a CI runner would read as a command, such as ::error:: at the beginning of a line. Data, such as JSON and YAML,
 * must not be changed in this way. */
void out_guard_stdout(void);

#endif
