/* The dumps of shipped Lua files. */
#include "lua_kit.h"

#include "lua/library/library_priv.h"

static void another_text_at_the_same_address_does_not_get_the_dump(void **state) {
    (void)state;
    char text[] = "return 1";
    const struct source src = {.name = "a.lua", .text = text, .len = sizeof text - 1};
    lua_State *L = luaL_newstate();
    for (int load = 0; load < 6; load++) {
        const int number = 1 + load / 3;
        text[src.len - 1] = (char)('0' + number);
        assert_int_equal(compiled_load(L, &src, src.name, true), LUA_OK);
        assert_int_equal(lua_pcall(L, 0, 1, 0), LUA_OK);
        assert_int_equal(lua_tointeger(L, -1), number);
    }
    lua_close(L);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(another_text_at_the_same_address_does_not_get_the_dump)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
