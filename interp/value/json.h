/* json.h: converts JSON text to val and back. Numbers without a fraction, such as 5, 5.0 and 5e3, become integers.
 * An integer that does not fit into 64 bits becomes a string with its digits (val_digits), so that it is never rounded. */
#ifndef VALUE_JSON_H
#define VALUE_JSON_H

#include "value/val.h"

/* `name` is the name of the text in messages, such as "the engine's answer". If a key occurs twice, json_parse uses the last value. Accepts at most 4,000,000
 * values, and counts an empty list or map as 2. */
bool json_parse(struct arena *a, const char *name, const char *text, size_t len, const struct val **ret, struct err *err);
/* Returns the value of a program's output, or NULL if it is not JSON. A lone number keeps its spelling, because an output such as
 * 3.10 or 12e4 is often a version or an ID. */
const struct val *json_of_output(struct arena *a, const char *text, size_t len);

/* Reads a JSON list of maps one map at a time, so that only one map is in memory. Start with {.text = …, .len = …}. */
struct json_maps {
    const char *text;
    size_t len, position;
    bool is_complete; /* the list and the text have ended after the last map */
};
/* Returns the next map, or NULL. If the result is NULL and is_complete is false, the text is anything else, and only json_parse
 * can read it or report its error. */
const struct val *json_next_map(struct arena *a, struct json_maps *maps);

enum json_flags { JSON_COMPACT = 0, JSON_INDENT = 1, JSON_SORTED = 2, JSON_SHOW_SECRETS = 4, JSON_WIDE = 8 };
/* Appends v as JSON. Secrets become "***" unless JSON_SHOW_SECRETS is set. Invalid UTF-8 becomes U+FFFD.
 * An integer of more than 64 bits is a number only with JSON_WIDE, because readers such as jq 1.6 would round it. */
void json_print(const struct val *v, unsigned flags, struct buf *out);
/* Returns the end of a sentence about v if json_print would change a value in it, otherwise NULL. */
const char *json_unfit(const struct val *v);
/* Whether the text is an integer other than 0 in the syntax of JSON. */
bool json_is_integer_text(const char *s);

#endif
