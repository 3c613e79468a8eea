/* schema.h: tables that describe the fields of a map. quorate uses the same table for checks, documentation and the JSON Schema.
 *
 * A table is a const array that ends with {0}. schema_check reports unknown keys, missing keys and invalid values, each with its position. For an unknown key,
 * the error lists the accepted names and suggests the most similar name. */
#ifndef VALUE_SCHEMA_H
#define VALUE_SCHEMA_H

#include "value/val.h"

/* The types that a field accepts. A field can have several types. */
enum field_kind {
    F_STRING = 1,
    F_INT = 2,
    F_NUMBER = 4,
    F_BOOL = 8,
    F_LIST = 16,
    F_MAP = 32,
    F_DURATION = 64, /* a string such as "30s" */
    F_EXPR = 128,    /* a string that is a Lua expression, or a boolean literal */
    F_TEMPLATE = 256, /* also accepts a string with ${{ … }} */
    F_ANY = 512,
    F_NULL = 1024,
    F_LATER = 2048, /* schema_check ignores `of`, because the code that reads the field checks the content */
    F_NAMED = 4096, /* for F_MAP: the user chooses the keys, and `of` describes each value. Only for schema_json */
};

struct field {
    const char *key;
    unsigned kind; /* one or more of enum field_kind */
    bool required;
    const char *text;            /* help text */
    const struct field *of;      /* for F_MAP: the fields of the map. For F_LIST: the fields of each item, which must be a map */
    const char *const *oneof;    /* for F_STRING: the accepted words, and NULL at the end */
};

/* Maps a key that users know from other tools to quorate's key, as in {"when", "if"}. A table of aliases ends with {0}. */
struct field_alias {
    const char *word, *ours;
};

/* Returns the field with this key, or NULL. */
const struct field *field_named(const struct field *fields, const char *key);
/* Checks v against the table. `what` is the name of v in messages, such as "a step". The codes of the errors are unknown-key, missing-key,
 * wrong-type, unknown-word and bad-duration. */
bool schema_check(const struct val *v, const struct field *fields, const struct field_alias *aliases, const char *what, struct err *err);
/* Appends the accepted types, such as "a string or a list". */
void field_kind_text(unsigned kind, struct buf *out);
/* Returns the JSON Schema (draft 2020-12) of a table. */
const struct val *schema_json(struct arena *a, const struct field *fields);

#endif
