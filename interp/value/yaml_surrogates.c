#include "value/yaml_surrogates.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

enum { escape_len = 6, pair_len = 12, joined_len = 10, first_high = 0xd800, first_low = 0xdc00, nhalves = 0x400 };
enum { deepest = 1000 }; /* the time of libyaml's scanner grows with the square of the depth, and yaml_parse stops earlier */

/* Returns the number of the escape at s within the surrogates from `first`, or -1. */
static long read_half(const char *s, long first) {
    if (strncmp(s, "\\u", 2) != 0 || strspn(s + 2, "0123456789abcdefABCDEF") < 4)
        return -1;
    const long number = strtol((const char[]){s[2], s[3], s[4], s[5], 0}, NULL, 16) - first;
    return number >= 0 && number < nhalves ? number : -1;
}

static void join_pairs(char *from, const char *end) {
    char *to = from;
    while (from < end) {
        const long high = read_half(from, first_high), low = high < 0 ? -1 : read_half(from + escape_len, first_low);
        if (low >= 0) {
            char joined[32];
            snprintf(joined, sizeof joined, "\\U%08lX", 0x10000 + high * nhalves + low);
            memcpy(to, joined, joined_len);
            to += joined_len;
            from += pair_len;
            continue;
        }
        if (*from == '\\')
            *to++ = *from++;
        *to++ = *from++;
    }
    memset(to, ' ', (size_t)(from - to));
}

struct cursor {
    const char *at;
    size_t line, column; /* libyaml counts characters */
};

/* Moves the cursor forward to the mark. */
static const char *move_to(struct cursor *c, yaml_mark_t mark) {
    while (*c->at && (c->line < mark.line || c->column < mark.column)) {
        c->line += *c->at == '\n';
        c->column = *c->at == '\n' ? 0 : c->column + 1;
        do
            c->at++;
        while ((*c->at & 0xc0) == 0x80);
    }
    return c->at;
}

/* Only the scanner knows which quotes begin a scalar. So it first reads a copy in which all surrogates are other characters. */
const char *yaml_join_surrogates(struct arena *a, const char *text) {
    char *harmless = NULL;
    for (const char *s = text; (s = strstr(s, "\\u")); s++)
        if (read_half(s, first_high) >= 0 || read_half(s, first_low) >= 0) {
            harmless = harmless ? harmless : arena_strdup(a, text);
            harmless[s + 2 - text] = 'a';
        }
    if (!harmless)
        return text;
    char *joined = arena_strdup(a, text);
    struct cursor cursor = {.at = text};
    yaml_parser_t scanner;
    yaml_token_t token;
    if (!yaml_parser_initialize(&scanner))
        mem_none();
    yaml_parser_set_encoding(&scanner, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&scanner, (const unsigned char *)harmless, strlen(harmless));
    for (bool has_more = true; has_more && yaml_parser_scan(&scanner, &token); yaml_token_delete(&token)) {
        if (token.type == YAML_SCALAR_TOKEN && token.data.scalar.style == YAML_DOUBLE_QUOTED_SCALAR_STYLE) {
            char *start = joined + (move_to(&cursor, token.start_mark) - text);
            join_pairs(start, joined + (move_to(&cursor, token.end_mark) - text));
        }
        has_more = token.type != YAML_STREAM_END_TOKEN && scanner.flow_level <= deepest;
    }
    if (scanner.error == YAML_MEMORY_ERROR)
        mem_none();
    yaml_parser_delete(&scanner);
    return joined;
}
