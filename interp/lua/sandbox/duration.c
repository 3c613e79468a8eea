#include "lua/sandbox/sandbox_priv.h"

#include "base/clock.h"

#include <string.h>

/* Durations are texts in Lua, and as a text, 9m is more than 12h. So scripts must not order two durations. */

static bool is_duration(lua_State *L, int idx) {
    size_t len;
    int64_t ms;
    const char *s = lua_type(L, idx) == LUA_TSTRING ? lua_tolstring(L, idx, &len) : NULL;
    return s && len < 64 && strlen(s) == len && duration_parse(s, &ms);
}

static int refuse(lua_State *L, const char *what, const char *example) {
    return luaL_error(L, "%s would order durations as texts, so that 9m is more than 12h. Use seconds, as in %s", what, example);
}

static int f_seconds(lua_State *L) {
    size_t len;
    int64_t ms;
    opaque_raise(L, 1);
    if (lua_type(L, 1) != LUA_TSTRING)
        return luaL_error(L, "seconds: expected a duration such as \"30s\" or \"2d\", got %s", view_type(L, 1));
    const char *s = lua_tolstring(L, 1, &len);
    sandbox_charge(L, 0, len);
    if (strlen(s) != len || !(duration_parse(s, &ms) || duration_parse_typed(s, &ms))) {
        const char *shown = len < 40 && !sandbox_of(L)->reads_secrets ? lua_pushfstring(L, "'%s'", s) : "the text";
        return luaL_error(L, "seconds: %s is not a duration such as 30s or 2d", shown);
    }
    if (ms % 1000)
        lua_pushnumber(L, (lua_Number)ms / 1000);
    else
        lua_pushinteger(L, ms / 1000);
    return 1;
}

void duration_check_arguments(lua_State *L) {
    int n = 0;
    for (int i = lua_gettop(L); i > 0; i--)
        n += is_duration(L, i);
    if (n > 1)
        refuse(L, "math.max or math.min", "math.max(seconds(A), seconds(B))");
}

/* The shipped library sorts names, and nodes can have names such as 1d and 2d. */
static bool is_called_by_shipped_file(lua_State *L) {
    lua_Debug frame;
    for (int level = 1; lua_getstack(L, level, &frame) && lua_getinfo(L, "S", &frame); level++)
        if (strcmp(frame.source, "=quorate") != 0 && strcmp(frame.what, "C") != 0)
            return !strncmp(frame.source, "@stdlib/", 8);
    return false;
}

void duration_check_sort(lua_State *L, int idx) {
    const lua_Integer n = lua_istable(L, idx) ? (lua_Integer)lua_rawlen(L, idx) : 0;
    bool are_durations = n > 1;
    for (lua_Integer i = 1; are_durations && i <= n; i++) {
        lua_rawgeti(L, idx, i);
        are_durations = is_duration(L, -1);
        lua_pop(L, 1);
    }
    if (are_durations && !is_called_by_shipped_file(L))
        refuse(L, "sorting", "sorted(LIST, seconds)");
}

/* ---- the operators < <= > >= ----
 *
 * Lua compares two texts without a metamethod. So an expression `A < B` is compiled as `A | GUARD < B`, in which | binds just
 * tighter than the comparison (https://www.lua.org/manual/5.4/manual.html#3.4.8). The result of | is A. If A is a duration, the
 * result is an object that holds A, so that the comparison calls a metamethod. */

static int hold_duration(lua_State *L) {
    lua_settop(L, 1);
    if (is_duration(L, 1)) {
        lua_newuserdatauv(L, 0, 1);
        lua_pushvalue(L, 1);
        lua_setiuservalue(L, -2, 1);
        luaL_setmetatable(L, "quorate.duration");
    }
    return 1;
}

static int compare(lua_State *L, int op) {
    for (int i = 1; i <= 2; i++)
        if (luaL_testudata(L, i, "quorate.duration")) {
            lua_getiuservalue(L, i, 1);
            lua_replace(L, i);
        }
    if (is_duration(L, 1) && is_duration(L, 2))
        return refuse(L, "the comparison", "seconds(A) < seconds(B)");
    if (lua_type(L, 1) == LUA_TNUMBER || lua_type(L, 2) == LUA_TNUMBER)
        return luaL_error(L, "a duration cannot be compared with a number. Use seconds, as in seconds(A) < 60");
    lua_pushboolean(L, lua_compare(L, 1, 2, op));
    return 1;
}

static int is_less(lua_State *L) {
    return compare(L, LUA_OPLT);
}

static int is_at_most(lua_State *L) {
    return compare(L, LUA_OPLE);
}

void duration_push_guard(lua_State *L) {
    lua_getfield(L, LUA_REGISTRYINDEX, "quorate.guard");
}

void sandbox_open_durations(lua_State *L, int globals) {
    static const luaL_Reg guard[] = {{"__bor", hold_duration}, {0}}, held[] = {{"__lt", is_less}, {"__le", is_at_most}, {0}};
    const void *unused;
    sandbox_new_metatable(L, "quorate.duration", held, &unused);
    lua_newuserdatauv(L, 0, 0);
    sandbox_new_metatable(L, "quorate.comparison", guard, &unused);
    lua_setmetatable(L, -2);
    lua_setfield(L, LUA_REGISTRYINDEX, "quorate.guard");
    lua_pop(L, 1);
    lua_pushcfunction(L, f_seconds);
    lua_setfield(L, globals, "seconds");
}
