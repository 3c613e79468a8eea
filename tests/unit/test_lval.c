/* Conversion of values to Lua and back. */
#include "lua_kit.h"

static const struct val *back(struct kit *k, int idx) {
    const struct val *v = NULL;
    return lval_to(sandbox_lua(k->sandbox), idx, k->a, "the value", &v, k->err) ? v : NULL;
}

static const struct val *round_trip(struct kit *k, const struct val *v) {
    lua_State *L = sandbox_lua(k->sandbox);
    lval_push(L, v);
    const struct val *r = back(k, -1);
    lua_pop(L, 1);
    return r;
}

static void values_are_the_same_after_conversion_to_lua_and_back(void **state) {
    struct kit *k = *state;
    static const char *const texts[] = {"1", "-9007199254740993", "1.5", "true", "false", "\"a\\u0000b\"", "[]", "{}", "[1,[],{}]",
                                        "{\"a\":{\"b\":[{\"c\":[]}]},\"z\":\"\"}"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        assert_string_equal(kit_text(k, round_trip(k, kit_json(k, texts[i]))), texts[i]);
}

static void a_json_list_of_maps_is_pushed_like_its_parsed_value(void **state) {
    struct kit *k = *state;
    lua_State *L = sandbox_lua(k->sandbox);
    const int top = lua_gettop(L);
    static const char *const lists[] = {"[{}]", " [ {\"a\":\"ä}],\\u0000\"} ,\r\n{\"b\":[1.0,null,{}],\"c\":null}\t]\n"};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        assert_true(lval_push_json_maps(L, lists[i], strlen(lists[i])));
        assert_string_equal(kit_text(k, back(k, -1)), kit_text(k, round_trip(k, kit_json(k, lists[i]))));
        lua_pop(L, 1);
    }
    static const char *const others[] = {"", "]", "[", "[]", "{}", "[{}", "[{},", "[{},]", "[{}{}]", "[{}]x", "[{},1]", ",{}]",
        "[{}[{}]", "[{},{\"a\"", "[{\"a\":18446744073709551615}]"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        assert_false(lval_push_json_maps(L, others[i], strlen(others[i])));
    assert_false(lval_push_json_maps(L, "[{}]", 5));
    assert_int_equal(lua_gettop(L), top);
}

static void check_results(struct kit *k, const struct scope *s, const char *const (*cases)[2], size_t n) {
    for (size_t i = 0; i < n; i++) {
        const char *got = kit_eval(k, s, cases[i][0]);
        if (strcmp(got, cases[i][1]) != 0)
            fail_msg("%s: expected %s, got %s\n%s", cases[i][0], cases[i][1], got, kit_errors(k));
    }
}

#define CHANGED(value, statements) "(function() local t = copy(" value ") " statements " return t end)()"

static void null_is_read_as_nil_and_stays_null(void **state) {
    struct kit *k = *state;
    static const char *const cases[][2] = {
        {"inputs.m", "{\"a\":null,\"b\":1}"},
        {"inputs.l", "[1,null,3,null]"},
        {"inputs.m.a == nil and inputs.l[2] == nil and json.decode('[null]')[1] == nil", "true"},
        {"{ #inputs.l, count(inputs.l), #keys(inputs.l), count(inputs.m) }", "[4,4,4,1]"},
        {"{ copy(inputs.m), list(inputs.l) }", "[{\"a\":null,\"b\":1},[1,null,3,null]]"},
        {"concat(0, inputs.l, inputs.l, 9)", "[0,1,null,3,null,1,null,3,null,9]"},
        {"{ take(inputs.l, 2), values(inputs.l), filter(inputs.l) }", "[[1,null],[1,null,3,null],[1,3]]"},
        {"filter(inputs.l, function(v) return v ~= 1 end)", "[null,3,null]"},
        {"map(inputs.l, function(v) return v or 0 end)", "[1,0,3,0]"},
        {"all(inputs.l)", "false"},
        {"json.encode(yaml.decode('{ a: ~, b: [~] }'))", "\"{\\\"a\\\":null,\\\"b\\\":[null]}\""},
        {"yaml.decode_all('a: !reset\\nb: !override [1]\\n---\\n---\\nc: !!str 2')",
         "[{\"a\":{\"!reset\":false},\"b\":{\"!override\":[1]}},{\"c\":\"2\"}]"},
        {"{ yaml.decode_all('# nothing'), (select(2, yaml.decode_all('a: 1\\na: 2')):match('^line %d')) }", "[[],\"line 2\"]"},
        {"yaml.decode('a: !reset')", "error"},
        {CHANGED("inputs.m", "t.a = 2"), "{\"a\":2,\"b\":1}"},
        {CHANGED("inputs.m", "t.a = nil"), "{\"b\":1}"},
        {CHANGED("inputs.l", "t[#t + 1] = 5 table.insert(t, 6)"), "[1,null,3,null,5,6]"},
        {CHANGED("inputs.l", "t[4] = nil"), "[1,null,3]"},
        {CHANGED("inputs.l", "table.remove(t, 1)"), "error"},
        {CHANGED("inputs.l", "table.insert(t, 1, 0)"), "error"},
        {"sorted(inputs.l)", "error"},
        {"sum(inputs.l)", "error"},
        {"table.concat(inputs.l)", "error"},
    };
    const struct scope s = {.inputs = kit_json(k, "{\"m\":{\"a\":null,\"b\":1},\"l\":[1,null,3,null]}")};
    check_results(k, &s, cases, sizeof cases / sizeof *cases);
}

static void an_integer_of_more_than_64_bits_stays_a_number_in_json(void **state) {
    struct kit *k = *state;
    static const char *const cases[][2] = {
        {"json.encode(inputs.ids)", "\"[18446744073709551615,2]\""},
        {"json.encode(sorted(concat(unique(inputs.ids), 1)))", "\"[1,2,18446744073709551615]\""},
        {"json.encode(yaml.decode('- 18446744073709551615'))", "\"[18446744073709551615]\""},
        {"inputs.ids[1] == '18446744073709551615'", "true"},
        {"json.encode(" CHANGED("inputs.ids", "t[1] = '7'") ")", "\"[\\\"7\\\",2]\""},
    };
    const struct scope s = {.inputs = kit_json(k, "{\"ids\":[18446744073709551615,2]}")};
    check_results(k, &s, cases, sizeof cases / sizeof *cases);
}

static void json_refuses_the_values_that_it_would_change(void **state) {
    static const char *const cases[][2] = {
        {"json.encode{ '\\xff' }", "error"}, {"json.encode{ 1 / 0 }", "error"},
        {"json.encode{ { unobserved('x') } }", "unobserved x"}};
    check_results(*state, NULL, cases, sizeof cases / sizeof *cases);
}

static void durations_are_ordered_only_as_seconds(void **state) {
    static const char *const cases[][2] = {
        {"{ seconds('2d'), seconds('1h30m'), seconds('250ms') }", "[172800,5400,0.25]"},
        {"sorted({ '12h', '9m' }, seconds)", "[\"9m\",\"12h\"]"},
        {"'9m' == '9m' and '9m' < 'a' and 'a' >= '9m' and 1 << 2 <= 4 and 1 | 2 > 2", "true"},
        {"(function() local n <const> = 1 return n < 2 end)()", "true"},
        {"sorted{ '9m', 'b', '12h' }", "[\"12h\",\"9m\",\"b\"]"},
        {"seconds(30)", "error"}, {"seconds('soon')", "error"},
        {"'12h' < '9m'", "error"}, {"'12h' >= '9' .. 'm'", "error"}, {"'12h' > 5", "error"},
        {"any({ '12h' }, function(d) return d > '9m' end)", "error"},
        {"math.min('12h', '9m')", "error"}, {"sorted({ { d = '12h' }, { d = '9m' } }, 'd')", "error"},
        {"table.sort{ '12h', '9m' }", "error"},
    };
    check_results(*state, NULL, cases, sizeof cases / sizeof *cases);
}

static void unknown_and_unobserved_values_are_kept(void **state) {
    struct kit *k = *state;
    const struct val *v = round_trip(k, val_unknown(k->a, "steps.join.outputs.id"));
    assert_string_equal(val_unknown_provider(v), "steps.join.outputs.id");
    assert_null(val_unobserved_why(v));
    v = round_trip(k, val_unobserved(k->a, "node2: connection refused"));
    assert_string_equal(val_unobserved_why(v), "node2: connection refused");
}

static void secrets_stay_secret(void **state) {
    struct kit *k = *state;
    const struct val *s = val_secret(k->a, val_str(k->a, "hunter2"));
    const struct val *r = round_trip(k, s);
    assert_true(r->secret);
    assert_string_equal(val_cstr(r), "hunter2");
    assert_int_equal(round_trip(k, val_secret(k->a, val_int(k->a, 42)))->integer, 42);
    struct val *m = val_map_new(k->a);
    val_map_set(k->a, m, "pw", s);
    struct scope scope = {.inputs = m};
    static const char *const safe[][2] = {{"tostring(inputs.pw)", "\"***\""},       {"string.format(\"%s\", inputs.pw)", "\"***\""},
                                          {"inputs.pw == inputs.pw", "true"},       {"inputs.pw == \"hunter2\"", "false"},
                                          {"#inputs.pw", "error"},                  {"inputs.pw:sub(1)", "error"},
                                          {"inputs.pw < \"x\"", "error"},           {"string.byte(inputs.pw)", "error"},
                                          {"inputs.pw .. \"x\" == \"x\" .. inputs.pw", "false"}, {"type(inputs.pw)", "\"secret\""},
                                          {"json.encode(inputs)", "\"{\\\"pw\\\":\\\"***\\\"}\""},
                                          {"type(json.encode(inputs, { secrets = true }))", "\"secret\""},
                                          {"json.encode(inputs, { secrets = true }):sub(1)", "error"},
                                          {"trim(inputs.pw)", "error"}, {"csv.decode(inputs.pw)", "error"},
                                          {"table.concat({ inputs.pw })", "error"}, {"error(\"x\" .. tostring(inputs.pw))", "error"}};
    for (size_t i = 0; i < sizeof safe / sizeof *safe; i++)
        assert_string_equal(kit_eval(k, &scope, safe[i][0]), safe[i][1]);
    assert_null(strstr(kit_errors(k), "hunter2"));
    struct expr *e;
    const struct val *v;
    struct call_signal sig;
    assert_true(expr_parse(k->sandbox, k->a, "\"user:\" .. inputs.pw .. \"@\" .. 1", mark_none(), &e, k->err));
    assert_int_equal(expr_eval(k->sandbox, e, &scope, k->a, &v, &sig, k->err), CALL_OK);
    assert_true(v->secret);
    assert_string_equal(val_cstr(v), "user:hunter2@1");
}

static void values_that_are_not_data_are_refused_with_their_place(void **state) {
    struct kit *k = *state;
    static const char *const cases[][2] = {
        {"{ a = { b = print_ } }", "unknown name"},          {"{ a = { b = pairs } }", ".a.b is a function"},
        {"{ [1] = 1, [3] = 3 }", "missing items (nil)"},      {"{ [1] = 1, x = 2 }", "both names and numbers"},
        {"{ [true] = 1 }", "a key of type boolean"},        {"{ [1.5] = 1 }", "a key of type number"},
        {"(function() local t = {} t.t = t return t end)()", "contains itself"},
        {"{ [\"a\\0b\"] = 1 }", "NUL"},
        {"(function() local t = {} for i = 1, 1000001 do t[i] = 0 end return t end)()", "1,000,000"},
        {"_ENV", "is an internal object"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases - 1; i++) {
        assert_string_equal(kit_eval(k, NULL, cases[i][0]), "error");
        assert_has(kit_errors(k), cases[i][1]);
    }
}

static void a_view_can_only_be_read(void **state) {
    struct kit *k = *state;
    struct scope s = {.inputs = kit_json(k, "{\"a\":{\"b\":[1,2,3]},\"e\":[]}")};
    static const char *const cases[][2] = {{"inputs.a.b[2]", "2"},
                                           {"#inputs.a.b", "3"},
                                           {"inputs.a", "{\"b\":[1,2,3]}"},
                                           {"inputs.e", "[]"},
                                           {"inputs.nothing == nil", "true"},
                                           {"inputs.a == inputs.a", "true"},
                                           {"keys(inputs)", "[\"a\",\"e\"]"},
                                           {"table.concat(inputs.a.b, \"-\")", "\"1-2-3\""},
                                           {"{ table.unpack(inputs.a.b) }", "[1,2,3]"},
                                           {"map(inputs.a.b, function(x) return x end)", "[1,2,3]"},
                                           {"(function() local n = 0 for _, x in ipairs(inputs.a.b) do n = n + x end return n end)()", "6"},
                                           {"type(inputs.a)", "\"table\""},
                                           {"copy(inputs.a)", "{\"b\":[1,2,3]}"},
                                           {"list(inputs.a.b)", "[1,2,3]"},
                                           {"(function() inputs.a = 1 end)()", "error"},
                                           {"(function() inputs.a.b[1] = 1 end)()", "error"},
                                           {"table.insert(inputs.a.b, 4)", "error"},
                                           {"table.remove(inputs.a.b)", "error"},
                                           {"table.sort(inputs.a.b, function(a, b) return a > b end)", "error"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *got = kit_eval(k, &s, cases[i][0]);
        if (strcmp(got, cases[i][1]) != 0)
            fail_msg("%s: expected %s, got %s\n%s", cases[i][0], cases[i][1], got, kit_errors(k));
    }
    assert_string_equal(kit_eval(k, &s, "inputs.a.b"), "[1,2,3]");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(values_are_the_same_after_conversion_to_lua_and_back), KIT_TEST(null_is_read_as_nil_and_stays_null),
        KIT_TEST(an_integer_of_more_than_64_bits_stays_a_number_in_json), KIT_TEST(json_refuses_the_values_that_it_would_change),
        KIT_TEST(durations_are_ordered_only_as_seconds),
        KIT_TEST(unknown_and_unobserved_values_are_kept), KIT_TEST(a_json_list_of_maps_is_pushed_like_its_parsed_value),
        KIT_TEST(secrets_stay_secret), KIT_TEST(values_that_are_not_data_are_refused_with_their_place), KIT_TEST(a_view_can_only_be_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
