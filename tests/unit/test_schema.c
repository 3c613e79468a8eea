/* Tables of fields: the accepted values, and the errors for invalid values. */
#include "value/json.h"
#include "value/schema.h"
#include "value/yaml.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static const char *const colours[] = {"red", "green", NULL};

static const struct field port_fields[] = {
    {"number", F_INT, true, "where it listens", NULL, NULL},
    {"open", F_BOOL, false, "whether anybody may come", NULL, NULL},
    {0},
};

static const struct field thing_fields[] = {
    {"name", F_STRING, true, "what it is called", NULL, NULL},
    {"count", F_INT, false, "how many", NULL, NULL},
    {"weight", F_NUMBER, false, "in kilograms", NULL, NULL},
    {"open", F_BOOL, false, "whether it is", NULL, NULL},
    {"colour", F_STRING, false, "of its surface", NULL, colours},
    {"paint", F_STRING | F_TEMPLATE, false, "the same, perhaps computed", NULL, colours},
    {"wait", F_DURATION, false, "before it", NULL, NULL},
    {"timeout", F_DURATION | F_TEMPLATE, false, "of it", NULL, NULL},
    {"size", F_NUMBER | F_DURATION, false, "either", NULL, NULL},
    {"if", F_EXPR, false, "whether at all", NULL, NULL},
    {"times", F_INT | F_TEMPLATE, false, "how often", NULL, NULL},
    {"tags", F_LIST | F_STRING, false, "words", NULL, NULL},
    {"port", F_MAP, false, "the only one", port_fields, NULL},
    {"ports", F_LIST, false, "all of them", port_fields, NULL},
    {"parts", F_LIST | F_LATER, false, "things in the thing", thing_fields, NULL},
    {"default", F_ANY, false, "whatever", NULL, NULL},
    {"nothing", F_NULL | F_STRING, false, "or a word", NULL, NULL},
    {0},
};

static const struct field_alias aliases[] = {{"when", "if"}, {"qty", "count"}, {0}};

/* Returns all errors in the text, or "". */
static char *told(const char *yaml) {
    struct arena *a = arena_new();
    struct err *err = err_new(a);
    const struct val *v = NULL;
    assert_true(yaml_parse(a, source_new(a, "t", yaml, strlen(yaml)), NULL, &v, err));
    const bool ok = schema_check(v, thing_fields, aliases, "a thing", err);
    assert_int_equal(ok, err->nerrors == 0);
    struct buf b = BUF_INIT;
    for (const struct diag *d = err->first; d; d = d->next) {
        buf_printf(&b, "%u:%u %s: %s\n", d->mark.line, d->mark.col, d->code, d->message);
        if (d->hint)
            buf_printf(&b, "  ? %s\n", d->hint);
        for (size_t i = 0; i < d->nnotes; i++)
            buf_printf(&b, "  = %s\n", d->notes[i]);
    }
    char *text = mem_strdup(b.data);
    buf_done(&b);
    arena_free(a);
    return text;
}

static void tells(const char *yaml, const char *wanted) {
    char *text = told(yaml);
    assert_string_equal(text, wanted);
    free(text);
}

static void tells_part(const char *yaml, const char *part) {
    char *text = told(yaml);
    if (!strstr(text, part))
        fail_msg("'%s' is not in:\n%s", part, text);
    free(text);
}

static void valid_values_are_accepted(void **state) {
    (void)state;
    static const char *const fine[] = {
        "{name: x}",
        "{name: x, count: 3, weight: 3, open: true, colour: red, wait: 30s, timeout: 1h30m, size: 5m}",
        "{name: x, weight: 1.5, size: 2.5, if: a == b, tags: one, nothing: ~}",
        "{name: x, if: true, tags: [one, 2], port: {number: 1}, ports: [{number: 1}, {number: 2, open: false}], nothing: word}",
        "{name: x, paint: \"${{ inputs.c }}\", timeout: \"${{ inputs.t }}\", times: \"${{ 1 + 1 }}\", parts: [1, {}, x], default: [{}]}",
        "{name: x, ports: [], port: {number: 0x10}, default: null}",
    };
    for (size_t i = 0; i < sizeof fine / sizeof *fine; i++)
        tells(fine[i], "");
}

static void an_unknown_key_is_reported_with_the_nearest_name_and_all_names(void **state) {
    (void)state;
    tells("{name: x, cuont: 3}", "1:11 unknown-key: unknown key 'cuont' in a thing\n"
                                 "  ? did you mean 'count'?\n"
                                 "  = accepted: name, count, weight, open, colour, paint, wait, timeout, size, if, times, tags, port, ports, parts, default, nothing\n");
    tells("{name: x, port: {number: 1, opne: true}}", "1:29 unknown-key: unknown key 'opne' in 'port' of a thing\n"
                                                      "  ? did you mean 'open'?\n"
                                                      "  = accepted: number, open\n");
}

static void names_from_other_tools_get_a_hint(void **state) {
    (void)state;
    tells_part("{name: x, when: true}", "use 'if'");
    tells_part("{name: x, qty: 1}", "use 'count'");
}

static void a_wrong_type_is_reported_with_the_expected_and_the_actual_type(void **state) {
    (void)state;
    static const char *const pairs[][2] = {
        {"{name: 1}", "1:8 wrong-type: 'name' of a thing must be a string, not an integer\n"},
        {"{name: x, count: 1.5}", "1:18 wrong-type: 'count' of a thing must be an integer, not a number\n"},
        {"{name: x, tags: {}}", "1:17 wrong-type: 'tags' of a thing must be a string or a list, not a map\n"},
        {"{name: x, port: [1]}", "1:17 wrong-type: 'port' of a thing must be a map, not a list\n"},
        {"{name: x, if: 3}", "1:15 wrong-type: 'if' of a thing must be a Lua expression, not an integer\n"},
        {"{name: x, nothing: true}", "1:20 wrong-type: 'nothing' of a thing must be a string or null, not a boolean\n"},
        {"{name: x, times: three}", "1:18 wrong-type: 'times' of a thing must be an integer, not a string\n"},
        {"{name: x, ports: [a]}", "1:19 wrong-type: an item of 'ports' must be a map, not a string\n"},
        {"[name]", "1:1 wrong-type: a thing must be a map, not a list\n"},
    };
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++)
        tells(pairs[i][0], pairs[i][1]);
}

static void common_mistakes_get_a_hint(void **state) {
    (void)state;
    tells_part("{name: x, open: yes}", "write true or false");
    tells_part("{name: x, wait: 30}", "add a unit, such as 30s");
    tells("{name: x, wait: soon}", "1:17 bad-duration: 'soon' is not a duration\n  ? write a duration such as 500ms, 30s, 5m or 1h30m\n");
    tells_part("{name: x, size: big}", "bad-duration");
}

static void an_unknown_word_is_reported_with_the_accepted_words(void **state) {
    (void)state;
    tells("{name: x, colour: gren}", "1:19 unknown-word: 'colour' cannot be 'gren'\n  ? did you mean 'green'?\n  = accepted: red, green\n");
    tells_part("{name: x, colour: \"${{ c }}\"}", "unknown-word"); /* this field accepts no template */
}

static void a_missing_key_is_reported_with_its_description(void **state) {
    (void)state;
    tells("{count: 1}", "1:2 missing-key: a thing needs the key 'name'\n  = name: what it is called\n");
    tells("{}", "1:1 missing-key: a thing needs the key 'name'\n  = name: what it is called\n");
    tells("{name: x, ports: [{number: 1}, {open: true}]}", "1:33 missing-key: an item of 'ports' needs the key 'number'\n  = number: where it listens\n");
}

static void all_errors_are_reported_at_the_same_time(void **state) {
    (void)state;
    char *text = told("name: 1\nwhen: true\ncount: x\nport: {numbr: 1}\nports: [{}, {number: x}]\n");
    static const char *const lines[] = {"1:7 wrong-type", "2:1 unknown-key", "3:8 wrong-type", "4:8 unknown-key", "4:8 missing-key", "5:9 missing-key", "5:22 wrong-type"};
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++)
        assert_non_null(strstr(text, lines[i]));
    free(text);
}

static void types_have_names_in_messages(void **state) {
    (void)state;
    static const struct {
        unsigned kind;
        const char *text;
    } kinds[] = {
        {F_STRING | F_LIST, "a string or a list"}, {F_ANY, "any value"}, {F_BOOL, "true or false"}, {F_DURATION, "a duration such as 30s or 5m"},
        {F_TEMPLATE, "a ${{ … }} expression"},
    };
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct buf b = BUF_INIT;
        field_kind_text(kinds[i].kind, &b);
        assert_string_equal(b.data, kinds[i].text);
        buf_done(&b);
    }
}

/* ---- JSON Schema ---- */

static void is_json(const struct val *v, const char *wanted) {
    struct buf b = BUF_INIT;
    json_print(v, JSON_COMPACT, &b);
    assert_string_equal(b.data, wanted);
    buf_done(&b);
}

static void the_json_schema_has_the_same_fields(void **state) {
    (void)state;
    struct arena *a = arena_new();
    const struct val *s = schema_json(a, thing_fields), *p = val_get(s, "properties");
    assert_string_equal(val_get_str(s, "$schema", ""), "https://json-schema.org/draft/2020-12/schema");
    is_json(val_get(s, "required"), "[\"name\"]");
    is_json(val_get(s, "additionalProperties"), "false");
    is_json(val_get(p, "name"), "{\"description\":\"what it is called\",\"type\":\"string\"}");
    is_json(val_get(p, "colour"), "{\"description\":\"of its surface\",\"type\":\"string\",\"enum\":[\"red\",\"green\"]}");
    is_json(val_get(p, "paint"), "{\"description\":\"the same, perhaps computed\",\"type\":\"string\"}");
    is_json(val_get(p, "if"), "{\"description\":\"whether at all\",\"type\":[\"string\",\"boolean\"]}");
    is_json(val_get(p, "times"), "{\"description\":\"how often\",\"type\":[\"integer\",\"string\"]}");
    is_json(val_get(p, "default"), "{\"description\":\"whatever\"}");
    is_json(val_get(p, "nothing"), "{\"description\":\"or a word\",\"type\":[\"string\",\"null\"]}");
    arena_free(a);
}

static void nested_tables_are_written_once(void **state) {
    (void)state;
    struct arena *a = arena_new();
    const struct val *s = schema_json(a, thing_fields), *p = val_get(s, "properties"), *defs = val_get(s, "$defs");
    is_json(val_get(p, "port"), "{\"description\":\"the only one\",\"$ref\":\"#/$defs/t1\"}");
    is_json(val_get(val_get(p, "ports"), "items"), "{\"$ref\":\"#/$defs/t1\"}");
    is_json(val_get(val_get(p, "parts"), "items"), "{\"$ref\":\"#/$defs/t2\"}");
    assert_int_equal(val_len(defs), 2);
    is_json(val_get(val_get(val_get(val_get(defs, "t2"), "properties"), "parts"), "items"), "{\"$ref\":\"#/$defs/t2\"}"); /* a table that refers to itself */
    is_json(val_get(val_get(defs, "t1"), "required"), "[\"number\"]");
    arena_free(a);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(valid_values_are_accepted),
        cmocka_unit_test(an_unknown_key_is_reported_with_the_nearest_name_and_all_names),
        cmocka_unit_test(names_from_other_tools_get_a_hint),
        cmocka_unit_test(a_wrong_type_is_reported_with_the_expected_and_the_actual_type),
        cmocka_unit_test(common_mistakes_get_a_hint),
        cmocka_unit_test(an_unknown_word_is_reported_with_the_accepted_words),
        cmocka_unit_test(a_missing_key_is_reported_with_its_description),
        cmocka_unit_test(all_errors_are_reported_at_the_same_time),
        cmocka_unit_test(types_have_names_in_messages),
        cmocka_unit_test(the_json_schema_has_the_same_fields),
        cmocka_unit_test(nested_tables_are_written_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
