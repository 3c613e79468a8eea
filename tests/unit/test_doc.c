#include "lua_kit.h"

#include "cmd/doc/doc.h"
#include "lua/sandbox/sandbox_priv.h"

/* `quorate doc expressions` must describe exactly the functions that exist. */

static const struct doc_function *documented(const char *name) {
    const struct doc_function *f = doc_functions;
    while (f->name && strcmp(f->name, name) != 0)
        f++;
    return f->name ? f : NULL;
}

static void documented_functions_are_the_existing_functions(void **state) {
    struct kit *k = *state;
    lua_State *L = sandbox_lua(k->sandbox);
    size_t n = 0, listed = 0;
    lua_rawgeti(L, LUA_REGISTRYINDEX, k->sandbox->globals);
    for (lua_pushnil(L); lua_next(L, -2); lua_pop(L, 1), n++)
        if (!documented(lua_tostring(L, -2)))
            fail_msg("%s is not documented", lua_tostring(L, -2));
    lua_pop(L, 1);
    while (doc_functions[listed].name)
        listed++;
    assert_int_equal(listed, n);
}

static void documented_examples_are_correct(void **state) {
    struct kit *k = *state;
    for (const struct doc_function *f = doc_functions; f->name; f++) {
        struct expr *e;
        struct call_signal sig = {0};
        bool holds = false;
        if (!f->example)
            continue;
        if (!expr_parse(k->sandbox, k->a, f->example, mark_none(), &e, k->err) ||
            expr_test(k->sandbox, e, &(struct scope){0}, k->a, &holds, &sig, k->err) != CALL_OK)
            fail_msg("%s: %s", f->example, k->err->first ? k->err->first->message : "no value");
        if (!holds)
            fail_msg("%s is not true", f->example);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(documented_functions_are_the_existing_functions, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(documented_examples_are_correct, kit_setup, kit_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
