/* val.h: the type of all values, such as YAML, JSON, Lua tables, responses from Docker, outputs of steps and records of the journal.
 *
 * Invariants:
 *   - A val does not change after it was built.
 *   - A val belongs to the arena from which it was allocated. A val may refer to values in another arena that lives longer.
 *   - Strings have a length and end with a NUL, but can also contain NUL bytes.
 *   - Maps keep the insertion order, and each key occurs once.
 *   - Copies keep the secret flag. A string that is made from a secret is secret.
 * quorate converts data between formats only through val, for example from YAML to Lua. */
#ifndef VALUE_VAL_H
#define VALUE_VAL_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/err.h"

#include <stdint.h>

enum val_kind { VAL_NULL, VAL_BOOL, VAL_INT, VAL_DOUBLE, VAL_STRING, VAL_LIST, VAL_MAP };

struct val_pair;

struct val {
    enum val_kind kind;
    bool secret;
    bool is_output; /* the secret comes from the outputs of a step with `secret`. Expressions can read it (expr_read_secrets) */
    bool is_digits; /* the string stands for an integer that does not fit into 64 bits. See JSON_WIDE */
    struct mark mark; /* the position in the source, or mark_none() */
    union {
        struct {
            union {
                bool boolean;
                int64_t integer;
                double number;
            };
            const char *written; /* the spelling in the source, such as 3.10, 007 or True. NULL if the source has the default spelling */
        };
        struct {
            const char *s;
            size_t len;
        } string;
        struct {
            const struct val **items;
            size_t n;
        } list;
        struct {
            struct val_pair *pairs;
            size_t n;
            const struct map *index; /* key → position in pairs + 1; NULL in small maps */
        } map;
    };
};

struct val_pair {
    const char *key;
    struct mark mark; /* position of the key */
    const struct val *val;
};

/* Constructors. The constructors of strings copy the text. */
const struct val *val_null(void);
const struct val *val_bool(struct arena *a, bool b);
const struct val *val_int(struct arena *a, int64_t i);
const struct val *val_double(struct arena *a, double d);
const struct val *val_str(struct arena *a, const char *s);
const struct val *val_strn(struct arena *a, const char *s, size_t len);
const struct val *val_printf(struct arena *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Returns the number or boolean v with `text` as its original spelling. */
const struct val *val_written(struct arena *a, const struct val *v, const char *text);
/* Returns the string for an integer that does not fit into 64 bits. `digits` must be a number of JSON. */
const struct val *val_digits(struct arena *a, const char *digits);
/* Calls val_written for a number, and val_digits for a string. */
const struct val *val_spelled(struct arena *a, const struct val *v, const char *spelling);
/* Stores the text of a number or a boolean, ignoring its original spelling. */
enum { VAL_NUMBER_SIZE = 32 };
void val_default_text(const struct val *v, char ret[VAL_NUMBER_SIZE]);
/* Joins the lines of a string. Replaces each line break and the surrounding spaces by one space. Removes the spaces at the start and at the end of the joined
 * string. Returns other values unchanged. */
const struct val *val_one_line(struct arena *a, const struct val *v);
/* Returns the text of a number or a boolean as a string, and other values unchanged. A number keeps its original spelling. */
const struct val *val_as_text(struct arena *a, const struct val *v);
/* Returns v with strings in place of numbers that would lose their spelling, such as 3.10. quorate uses this function for the labels of nodes, for example. */
const struct val *val_keep_texts(struct arena *a, const struct val *v);
/* Like val_keep_texts, for the words of a command. Booleans such as False also become strings. For labels, use val_keep_texts instead, because the string
 * "False" is true in a condition. */
const struct val *val_keep_words(struct arena *a, const struct val *v);
/* Returns the spellings of the numbers in v that JSON does not keep, such as 3.10, 3.0 and val_digits. The result is a map
 * with the keys of v. For a list, the keys are the indexes.
 * Returns NULL if all numbers have their default spelling. */
const struct val *val_texts(struct arena *a, const struct val *v);
/* Returns v with the spellings that val_texts has returned. Ignores a spelling if v has no number at the same place. */
const struct val *val_with_texts(struct arena *a, const struct val *v, const struct val *texts);
/* Like val_texts and val_with_texts, for the strings that are not UTF-8. The texts are their bytes in base64. */
const struct val *val_bytes(struct arena *a, const struct val *v);
const struct val *val_with_bytes(struct arena *a, const struct val *v, const struct val *bytes);
/* Returns the same value with another position. */
const struct val *val_marked(struct arena *a, const struct val *v, struct mark m);
/* Returns a copy of v. The copy and everything in it have the secret flag. Also calls arena_wipe for the arena `a`. */
const struct val *val_secret(struct arena *a, const struct val *v);
/* Whether v or a value in it has the secret flag. */
bool val_has_secret(const struct val *v);
/* Like val_secret and val_has_secret, with the flag is_output. */
const struct val *val_secret_output(struct arena *a, const struct val *v);
bool val_has_secret_output(const struct val *v);
/* Copies v and everything in it to another arena. Positions still refer to the same source. */
const struct val *val_copy(struct arena *a, const struct val *v);
/* Like val_copy, without the positions. So the copy can outlive its source. */
const struct val *val_detach(struct arena *a, const struct val *v);

/* Builders. Create a list or map, add all values, and then use it as a val. Setting an existing key replaces the value, but does not change the order
 * of the keys. */
struct val *val_list_new(struct arena *a);
void val_list_add(struct arena *a, struct val *list, const struct val *v);
struct val *val_list_add_all(struct arena *a, struct val *list, const struct val *more); /* returns `list` */
struct val *val_map_new(struct arena *a);
void val_map_set(struct arena *a, struct val *map, const char *key, const struct val *v);
void val_map_set_text(struct arena *a, struct val *map, const char *key, const char *text); /* does nothing if text is NULL */
void val_map_set_marked(struct arena *a, struct val *map, const char *key, struct mark keymark, const struct val *v);
/* Sets each key of `more`, if this is a map. Returns `map`. */
struct val *val_map_set_all(struct arena *a, struct val *map, const struct val *more);
/* Returns a new map with the keys of both maps. Either can be NULL. */
struct val *val_map_overlay(struct arena *a, const struct val *under, const struct val *over);
/* Returns a copy of map with one key changed. Both maps share the other values. map can be NULL. */
const struct val *val_map_with(struct arena *a, const struct val *map, const char *key, const struct val *v);
/* Returns a copy of a map without these keys, and with its positions. keys: see strings_has. */
struct val *val_map_without(struct arena *a, const struct val *map, const char *const *keys);
/* Returns a new list or map with the result of `convert` for each value in v. Returns other values unchanged. */
const struct val *val_convert_each(struct arena *a, const struct val *v,
                                   const struct val *(*convert)(struct arena *a, const struct val *v));
/* Returns a copy in which `replace` has replaced each text, at any depth. The keys of maps stay. */
const struct val *val_replace_texts(struct arena *a, const struct val *v,
                                    const struct val *(*replace)(const void *ud, const char *text), const void *ud);

/* Readers. All readers treat a NULL pointer like the value null. */
const struct val *val_get(const struct val *map, const char *key);              /* NULL if `map` is not a map or does not have the key */
const struct val_pair *val_pair(const struct val *map, const char *key);
const struct val *val_at(const struct val *list, size_t i);                     /* NULL if `list` is not a list or has no item i */
size_t val_len(const struct val *v);                                            /* the length of a list or map. 0 for other values */
const char *val_cstr(const struct val *v);                                      /* NULL if v is not a string */
const char *val_get_str(const struct val *map, const char *key, const char *fallback);
int64_t val_get_int(const struct val *map, const char *key, int64_t fallback);
bool val_get_bool(const struct val *map, const char *key, bool fallback);
bool val_is(const struct val *v, enum val_kind kind);
bool val_is_number(const struct val *v);
bool val_is_utf8(const struct val *v); /* v must be a string */
bool val_is_null(const struct val *v); /* true for NULL and for the value null */

/* Compares two values and everything in them. The order of keys, the positions and the secret flags do not matter, and 1 equals 1.0. */
bool val_equal(const struct val *a, const struct val *b);
/* Stores a 128-bit hash of the value as 32 hex digits and a NUL. Equal values have equal hashes. */
void val_digest(const struct val *v, char ret_hex[33]);
const char *val_kind_name(enum val_kind k); /* for messages: "a string", "a list", … */
/* Appends the text of v for messages. Numbers keep their original spelling. Lists and maps are on one line, and secrets are ***. Only strings
 * inside lists and maps can have quotes. If the text has more than max bytes, val_show truncates the text to at most max bytes and appends "…". If max is 0,
 * there is no limit. val_show does not escape control characters, so the caller must print the text with buf_add_visible. */
void val_show(const struct val *v, struct buf *out, size_t max);

/* Whether a list of strings contains the name. */
bool names_has(const struct val *list, const char *name);
/* The same for an array that ends with NULL. The array can be NULL. */
bool strings_has(const char *const *array, const char *name);

#endif
