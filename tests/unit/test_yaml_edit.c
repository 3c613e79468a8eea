/* yaml_add_entries adds entries to a map in a file, and keeps all other bytes. */
#include "lua_kit.h"

#include "value/yaml.h"
#include "value/yaml_edit.h"

/* Returns the text with the entry `n: {e: 1}` under `nodes`, or NULL. */
static const char *added(struct kit *k, const char *text) {
    const struct source *src = source_new(k->a, "site.yaml", text, strlen(text));
    const struct val *doc;
    struct buf b = BUF_INIT;
    assert_true(yaml_parse(k->a, src, NULL, &doc, err_new(k->a)));
    const bool ok = yaml_add_entries(k->a, src, doc, "nodes", kit_json(k, "{\"new\":{\"e\":1}}"), &b);
    const char *result = ok ? arena_strdup(k->a, b.data) : NULL;
    buf_done(&b);
    return result;
}

static void entries_follow_the_style_of_the_map(void **state) {
    static const char *const cases[][2] = {
        {"nodes:\n  a: {}", "nodes:\n  a: {}\n  new: { e: 1 }\n"},
        {"\xef\xbb\xbfnodes:\r\n    a:\r\n      x: 1 # one\r\n    # old\r\n\r\n# next\r\nz: 1\r\n",
         "\xef\xbb\xbfnodes:\r\n    a:\r\n      x: 1 # one\r\n    # old\r\n    new: { e: 1 }\r\n\r\n# next\r\nz: 1\r\n"},
        {"---\nnodes: &all\n  a: {}\n#  b: {}\n\n  c: {}\n...\n",
         "---\nnodes: &all\n  a: {}\n#  b: {}\n\n  c: {}\n  new: { e: 1 }\n...\n"},
        {"nodes: {}\n", "nodes: { \"new\": {\"e\":1}}\n"},
        {"nodes: { a: { x: \"}\\\"\", y: 'it''s }', z: it's } } # }\n",
         "nodes: { a: { x: \"}\\\"\", y: 'it''s }', z: it's }, \"new\": {\"e\":1} } # }\n"},
        {"{ \"nodes\": {\n    \"a\": {} # first\n  } }\n",
         "{ \"nodes\": {\n    \"a\": {}, # first\n    \"new\": {\"e\":1}\n  } }\n"},
        {"nodes: { a: {}, }\n", "nodes: { a: {}, \"new\": {\"e\":1} }\n"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_non_null(added(*state, cases[i][0]));
        assert_string_equal(added(*state, cases[i][0]), cases[i][1]);
    }
}

static void an_edit_that_would_change_other_values_is_refused(void **state) {
    assert_null(added(*state, "other: &shared { a: {} }\nnodes: *shared\n"));
    assert_null(added(*state, "nodes:\n  new: { e: 2 }\n"));
    assert_null(added(*state, "nodes: []\n"));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(entries_follow_the_style_of_the_map, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(an_edit_that_would_change_other_values_is_refused, kit_setup, kit_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
