#include "value/json.h"

#include "base/utf8.h"

#include <inttypes.h>
#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- reading ---- */

/* widen_integers replaces an integer by an object with only this key. The value is [NUMBER, TEXT]. jansson checks the syntax of NUMBER. */
static const char wide_key[] = "$quorate.integer";

bool json_is_integer_text(const char *s) {
    s += *s == '-';
    return *s >= '1' && *s <= '9' && !s[strspn(s, "0123456789")];
}

/* is_widened is true if jansson has parsed j from the output of widen_integers. */
static const struct val *from_json(struct arena *a, const json_t *j, bool is_widened) {
    switch (json_typeof(j)) {
    case JSON_NULL:
        return val_null();
    case JSON_TRUE:
    case JSON_FALSE:
        return val_bool(a, json_is_true(j));
    case JSON_INTEGER:
        return val_int(a, json_integer_value(j));
    case JSON_REAL: {
        const double d = json_real_value(j);
        return d == floor(d) && fabs(d) < 0x1p53 ? val_int(a, (int64_t)d) : val_double(a, d);
    }
    case JSON_STRING:
        return val_strn(a, json_string_value(j), json_string_length(j));
    case JSON_ARRAY: {
        struct val *list = val_list_new(a);
        for (size_t i = 0; i < json_array_size(j); i++)
            val_list_add(a, list, from_json(a, json_array_get(j, i), is_widened));
        return list;
    }
    case JSON_OBJECT: {
        const json_t *wide = is_widened ? json_object_get(j, wide_key) : NULL;
        const char *digits = wide ? json_string_value(json_array_get(wide, 1)) : NULL;
        if (digits && json_is_integer_text(digits))
            return val_digits(a, digits); /* a double would round the number */
        struct val *map = val_map_new(a);
        const char *key;
        json_t *value;
        json_object_foreach((json_t *)(uintptr_t)j, key, value) val_map_set(a, map, key, from_json(a, value, is_widened));
        return map;
    }
    }
    return val_null();
}

/* jansson rejects integers that do not fit into int64_t, but accepts the same numbers with a fraction
 * (https://github.com/akheron/jansson/blob/master/doc/conformance.rst). This function copies text to out and replaces each of these integers by an object (see
 * wide_key), so that no digit is lost. quorate assumes that servers can send these integers, for example as Raft IDs. */
static void widen_integers(const char *text, size_t len, struct buf *out) {
    bool in_string = false;
    for (size_t i = 0; i < len;) {
        size_t n = 1;
        if (in_string && text[i] == '\\' && i + 1 < len) {
            n = 2;
        } else if (text[i] == '"') {
            in_string = !in_string;
        } else if (!in_string && strchr("-0123456789", text[i]) && text[i]) {
            while (i + n < len && text[i + n] && strchr("0123456789.eE+-", text[i + n]))
                n++;
        }
        char digits[400];
        bool is_wide = false;
        if (n > 18 && n < sizeof digits) {
            memcpy(digits, text + i, n);
            digits[n] = 0;
            errno = 0;
            const long long as_integer = strtoll(digits, NULL, 10);
            is_wide = !digits[strcspn(digits, ".eE")] && (as_integer == LLONG_MAX || as_integer == LLONG_MIN) && errno == ERANGE;
        }
        if (is_wide)
            buf_printf(out, "{\"%s\":[%s.0,\"%s\"]}", wide_key, digits, digits);
        else
            buf_add(out, text + i, n);
        i += n;
    }
}

/* If memory runs out, jansson can leave out a character of a text without reporting an error (lex_save in
 * https://github.com/akheron/jansson/blob/master/src/load.c). With mem_alloc, the process ends instead. */
__attribute__((constructor)) static void end_without_memory(void) {
    json_set_alloc_funcs(mem_alloc, free);
}

static json_t *load(const char *text, size_t len, bool *ret_widened, json_error_t *ret) {
    /* jansson 2.14 limits the depth to 2048 (JSON_PARSER_MAX_DEPTH in jansson_config.h). JSON strings can contain NUL (RFC 8259 section 7) */
    const size_t flags = JSON_DECODE_ANY | JSON_ALLOW_NUL;
    json_t *j = json_loadb(text, len, flags, ret);
    *ret_widened = !j && json_error_code(ret) == json_error_numeric_overflow;
    if (*ret_widened) {
        json_error_t ignored; /* the caller reports the error of the original text */
        struct buf wide = BUF_INIT;
        widen_integers(text, len, &wide);
        j = json_loadb(wide.data, wide.len, flags, &ignored);
        buf_done(&wide);
    }
    return j;
}

enum { max_values = 4000000, least_value = 2 /* least_value: minimum length of a value in bytes, as in "1," */ };

/* Counts the values before the text is parsed, because two bytes of text can need 200 bytes of memory. For example, 60 MB of "[[],[],[], …" would
 * need 4 GB. */
static bool has_too_many(const char *text, size_t len) {
    size_t n = 1;
    bool in_string = false;
    for (size_t i = 0; i < len && len / least_value > max_values && n <= max_values; i++)
        if (in_string && text[i] == '\\')
            i++;
        else if (text[i] == '"')
            in_string = !in_string;
        else
            n += !in_string && (text[i] == ',' || text[i] == '[' || text[i] == '{');
    return n > max_values;
}

/* Whether the error comes from a limit of jansson. In this case, the text may be valid JSON. */
static bool is_beyond_limits(const json_error_t *e) {
    const enum json_error_code code = json_error_code(e);
    return code == json_error_stack_overflow || code == json_error_numeric_overflow || code == json_error_null_byte_in_key;
}

bool json_parse(struct arena *a, const char *name, const char *text, size_t len, const struct val **ret, struct err *err) {
    json_error_t e;
    if (len >= 3 && !memcmp(text, "\xef\xbb\xbf", 3)) { /* Windows programs write a byte order mark (RFC 8259 section 8.1) */
        text += 3;
        len -= 3;
    }
    if (has_too_many(text, len)) {
        err_add(err, mark_none(), "too-large", "this JSON has more than %d values (an empty list or map counts as 2)", (int)max_values);
        return false;
    }
    bool is_widened;
    json_t *j = load(text, len, &is_widened, &e);
    if (!j) {
        const struct source *src = source_new(err->arena, name, text, len);
        const size_t at = e.position > 0 && (size_t)e.position <= len ? (size_t)e.position - 1 : 0;
        err_add(err, len ? mark_at(src, at, 1) : mark_whole(src), "json-syntax", "%s: %s", is_beyond_limits(&e) ? "quorate cannot read this JSON" : "this is not JSON",
                len ? e.text : "the text is empty");
        return false;
    }
    *ret = from_json(a, j, is_widened);
    json_decref(j);
    return true;
}

const struct val *json_of_output(struct arena *a, const char *text, size_t len) {
    const struct val *v = NULL;
    if (!json_parse(a, "output", text, len, &v, err_new(a)) || !val_is_number(v))
        return v;
    const char *copy = arena_strndup(a, text, len), *number = copy + strcspn(copy, "-0123456789");
    return strpbrk(number, ".eE") ? val_with_texts(a, v, val_strn(a, number, strcspn(number, " \t\r\n"))) : v;
}

/* Skips white space (RFC 8259 section 2). Returns the next character, or NUL at the end of the text. */
static char peek(struct json_maps *m) {
    while (m->position < m->len && m->text[m->position] && strchr(" \t\r\n", m->text[m->position]))
        m->position++;
    return m->position < m->len ? m->text[m->position] : (char)0;
}

const struct val *json_next_map(struct arena *a, struct json_maps *m) {
    const bool is_first = m->position == 0;
    const char separator = peek(m);
    if (!is_first && separator == ']') {
        m->position++;
        m->is_complete = !peek(m) && m->position == m->len;
        return NULL;
    }
    if (separator != (is_first ? '[' : ',') || (is_first && has_too_many(m->text, m->len)))
        return NULL;
    m->position++;
    if (peek(m) != '{')
        return NULL;
    /* After a success, e.position is the number of bytes that jansson has read (see json_loads in its API reference). */
    json_error_t e;
    json_t *j = json_loadb(m->text + m->position, m->len - m->position, JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, &e);
    if (!j)
        return NULL;
    m->position += (size_t)e.position;
    const struct val *map = from_json(a, j, false);
    json_decref(j);
    return map;
}

/* ---- writing ---- */

static void print_string(const char *s, size_t len, struct buf *out) {
    static const char escapes[][2] = {{'"', '"'}, {'\\', '\\'}, {'\n', 'n'}, {'\r', 'r'}, {'\t', 't'}, {'\b', 'b'}, {'\f', 'f'}};
    buf_addc(out, '"');
    for (size_t i = 0; i < len;) {
        const size_t plain = utf8_plain_len(s + i, len - i);
        buf_add(out, s + i, plain);
        if ((i += plain) == len)
            break;
        uint32_t c;
        const size_t n = utf8_decode(s + i, len - i, &c);
        char escape = 0;
        for (size_t k = 0; k < sizeof escapes / sizeof *escapes; k++)
            if (escapes[k][0] == s[i])
                escape = escapes[k][1];
        if (!n)
            buf_adds(out, "\xef\xbf\xbd"); /* U+FFFD */
        else if (escape)
            buf_add(out, (const char[]){'\\', escape}, 2);
        else if (!utf8_hidden(s + i, len - i, c))
            buf_add(out, s + i, n);
        else if (c < 0x10000)
            buf_printf(out, "\\u%04x", c);
        else
            buf_printf(out, "\\u%04x\\u%04x", 0xd7c0 + (c >> 10), 0xdc00 + (c & 0x3ff));
        i += n ? n : 1;
    }
    buf_addc(out, '"');
}

static void line(struct buf *out, unsigned flags, int depth) {
    if (!(flags & JSON_INDENT))
        return;
    buf_addc(out, '\n');
    buf_addrep(out, ' ', 2 * (size_t)depth);
}

static int by_key(const void *a, const void *b) {
    return strcmp((*(const struct val_pair *const *)a)->key, (*(const struct val_pair *const *)b)->key);
}

static void print(const struct val *v, unsigned flags, int depth, struct buf *out);

static void print_map(const struct val *v, unsigned flags, int depth, struct buf *out) {
    const size_t n = v->map.n;
    const struct val_pair **pairs = mem_alloc((n + 1) * sizeof *pairs);
    for (size_t i = 0; i < n; i++)
        pairs[i] = &v->map.pairs[i];
    if (flags & JSON_SORTED)
        qsort(pairs, n, sizeof *pairs, by_key);
    buf_addc(out, '{');
    for (size_t i = 0; i < n; i++) {
        buf_adds(out, i ? "," : "");
        line(out, flags, depth + 1);
        print_string(pairs[i]->key, strlen(pairs[i]->key), out);
        buf_adds(out, flags & JSON_INDENT ? ": " : ":");
        print(pairs[i]->val, flags, depth + 1, out);
    }
    if (n)
        line(out, flags, depth);
    buf_addc(out, '}');
    free(pairs);
}

static void print_number(double d, struct buf *out) {
    if (!isfinite(d)) {
        buf_adds(out, "null"); /* JSON has no NaN and no infinity (RFC 8259 section 6) */
        return;
    }
    char s[40];
    /* With 17 digits, strtod always returns the original number (DBL_DECIMAL_DIG in C11). Fewer digits are easier to read, so try 15 and 16 first. */
    for (int digits = 15; digits <= 17; digits++) {
        snprintf(s, sizeof s, "%.*g", digits, d);
        if (strtod(s, NULL) == d)
            break;
    }
    buf_adds(out, s);
    if (!s[strcspn(s, ".e")])
        buf_adds(out, ".0");
}

static void print(const struct val *v, unsigned flags, int depth, struct buf *out) {
    if (v && v->secret && !(flags & JSON_SHOW_SECRETS)) {
        buf_adds(out, "\"***\"");
        return;
    }
    switch (v ? v->kind : VAL_NULL) {
    case VAL_NULL:
        buf_adds(out, "null");
        break;
    case VAL_BOOL:
        buf_adds(out, v->boolean ? "true" : "false");
        break;
    case VAL_INT:
        buf_printf(out, "%" PRId64, v->integer);
        break;
    case VAL_DOUBLE:
        print_number(v->number, out);
        break;
    case VAL_STRING:
        if (v->is_digits && flags & JSON_WIDE)
            buf_adds(out, v->string.s);
        else
            print_string(v->string.s, v->string.len, out);
        break;
    case VAL_LIST:
        buf_addc(out, '[');
        for (size_t i = 0; i < v->list.n; i++) {
            buf_adds(out, i ? "," : "");
            line(out, flags, depth + 1);
            print(v->list.items[i], flags, depth + 1, out);
        }
        if (v->list.n)
            line(out, flags, depth);
        buf_addc(out, ']');
        break;
    case VAL_MAP:
        print_map(v, flags, depth, out);
        break;
    }
}

const char *json_unfit(const struct val *v) {
    if (v->kind == VAL_DOUBLE && !isfinite(v->number))
        return "has a number that is infinite or NaN, which JSON cannot express";
    if (v->kind == VAL_STRING && !val_is_utf8(v))
        return "has bytes that are not UTF-8, which JSON cannot express. Use base64.encode";
    const char *why = NULL;
    for (size_t i = 0; !why && i < val_len(v); i++)
        why = json_unfit(v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i]);
    return why;
}

void json_print(const struct val *v, unsigned flags, struct buf *out) {
    print(v, flags, 0, out);
}
