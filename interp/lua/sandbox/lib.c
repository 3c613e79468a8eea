#include "lua/sandbox/sandbox_priv.h"

#include "lua/lval.h"
#include "lua/sandbox/print.h"

#include <lualib.h>
#include <string.h>

/* The names that scripts can use. From Lua's base library, scripts get only the functions in the table `base`. */

static int f_type(lua_State *L) {
    luaL_checkany(L, 1);
    lua_pushstring(L, view_type(L, 1));
    return 1;
}

static int f_tostring(lua_State *L) {
    luaL_checkany(L, 1);
    opaque_raise(L, 1);
    lval_text(L, 1);
    return 1;
}

/* seen(t, key): returns t[key], or nil and the reason if this value could not be observed. Without `seen`, reading an unobserved value ends the
 * expression. Reading an unknown value always ends the expression, even with `seen`. */
static int f_seen(lua_State *L) {
    bool unobserved;
    lua_settop(L, 2);
    if (opaque_text(L, 1, &unobserved)) /* the table itself is missing, so this ends the expression like t[key] */
        lua_gettable(L, 1);
    if (!view_raw(L, 1)) {
        luaL_checktype(L, 1, LUA_TTABLE);
        lua_pushvalue(L, 1);
    }
    lua_pushvalue(L, 2);
    if (is_draft(L, -2))
        lua_gettable(L, -2);
    else
        lua_rawget(L, -2);
    const char *why = opaque_text(L, -1, &unobserved);
    if (why && unobserved) {
        lua_pushnil(L);
        lua_pushstring(L, why);
        return 2;
    }
    if (lua_istable(L, 1) && lua_istable(L, -1)) /* the script may have changed its own table since the last view of it */
        parts_forget_all(L);
    view_read(L);
    return 1;
}

static int f_unobserved(lua_State *L) {
    opaque_push(L, true, luaL_optstring(L, 1, "no reason given"));
    return 1;
}

/* --- random numbers: each call of a script starts with the same seed, so that runs are repeatable --- */

static uint64_t next_random(struct sandbox *b) {
    uint64_t x = b->rng ? b->rng : 1;
    x ^= x << 13;
    x ^= x >> 7;
    x ^= x << 17;
    b->rng = x;
    return x * 0x2545f4914f6cdd1du;
}

static int f_random(lua_State *L) {
    uint64_t r = next_random(sandbox_of(L));
    if (lua_gettop(L) == 0) {
        lua_pushnumber(L, (lua_Number)(r >> 11) * 0x1p-53);
        return 1;
    }
    lua_Integer lo = lua_gettop(L) > 1 ? luaL_checkinteger(L, 1) : 1, hi = luaL_checkinteger(L, lua_gettop(L) > 1 ? 2 : 1);
    if (lo > hi)
        return luaL_error(L, "math.random: the interval is empty");
    uint64_t span = (uint64_t)hi - (uint64_t)lo + 1;
    lua_pushinteger(L, (lua_Integer)((uint64_t)lo + (span ? r % span : r)));
    return 1;
}

/* --- guards for standard functions that could run for a very long time. Upvalue 1 is the original function --- */

static int call_own(lua_State *L) {
    lua_pushvalue(L, lua_upvalueindex(1));
    lua_insert(L, 1);
    lua_call(L, lua_gettop(L) - 1, LUA_MULTRET);
    return lua_gettop(L);
}

/* Lua's functions read null as nil, so they would lose it. */
static void refuse_nulls(lua_State *L, const char *name) {
    const int top = lua_gettop(L);
    if (!top || !lua_istable(L, 1) || !originals_is_list(L, 1))
        return;
    lua_pushnil(L);
    if (originals_next_null(L, 1))
        luaL_error(L, "%s cannot move the items of a list that contains null. Use filter or concat", name);
}

static int f_table_insert(lua_State *L) {
    if (lua_gettop(L) > 2)
        refuse_nulls(L, "table.insert");
    return lua_tocfunction(L, lua_upvalueindex(1))(L);
}

static int f_table_remove(lua_State *L) {
    refuse_nulls(L, "table.remove");
    return lua_tocfunction(L, lua_upvalueindex(1))(L);
}

/* Limits the range, because table.move copies every position in the range, even if the value is nil (Lua 5.4 Reference Manual, table.move). */
static int f_table_move(lua_State *L) {
    refuse_nulls(L, "table.move");
    lua_Integer from = luaL_checkinteger(L, 2), to = luaL_checkinteger(L, 3);
    if (to >= from && (lua_Unsigned)to - (lua_Unsigned)from > 1000000)
        return luaL_error(L, "table.move: the range is too large. The limit is about 1,000,000 values");
    return call_own(L);
}

/* upvalue 1: the comparison function of the script, or nil */
static int f_before(lua_State *L) {
    sandbox_charge(L, 1, (size_t)lua_rawlen(L, 1) + (size_t)lua_rawlen(L, 2));
    if (!lua_isnil(L, lua_upvalueindex(1)))
        return call_own(L);
    lua_pushboolean(L, lua_compare(L, 1, 2, LUA_OPLT));
    return 1;
}

/* Sorting a million references to two long texts could take days, so each comparison charges for the length of the texts. The sandbox already counts the
 * instructions of a comparison function that is written in Lua. */
static int f_table_sort(lua_State *L) {
    lua_settop(L, 2);
    if (lua_isnil(L, 2))
        duration_check_sort(L, 1);
    if (lua_isnil(L, 2) || lua_iscfunction(L, 2))
        lua_pushcclosure(L, f_before, 1);
    return call_own(L);
}

/* Charges for all texts in the arguments. If a function reads long texts but returns a short value, the allocator charges almost nothing. */
static int f_reading(lua_State *L) {
    size_t bytes = 0;
    for (int i = lua_gettop(L); i > 0; i--)
        if (lua_type(L, i) == LUA_TSTRING)
            bytes += lua_rawlen(L, i);
    sandbox_charge(L, 0, bytes);
    return call_own(L);
}

static int f_extreme(lua_State *L) {
    duration_check_arguments(L);
    return f_reading(L);
}

/* Replaces one function of a library. The table of the library is on top of the stack. */
static void guard(lua_State *L, const char *name, lua_CFunction by) {
    lua_getfield(L, -1, name);
    lua_pushcclosure(L, by, 1);
    lua_setfield(L, -2, name);
}

/* --- read-only libraries --- */

static int refuse_set(lua_State *L) {
    return luaL_error(L, "the libraries cannot be changed");
}

/* Replaces the table on top of the stack by an empty proxy table. The proxy reads its fields from the original table. */
static void freeze(lua_State *L) {
    lua_newtable(L);
    lua_createtable(L, 0, 3);
    lua_pushvalue(L, -3);
    lua_setfield(L, -2, "__index");
    lua_pushcfunction(L, refuse_set);
    lua_setfield(L, -2, "__newindex");
    lua_setmetatable(L, -2);
    lua_replace(L, -2);
}

static void take(lua_State *L, int from, int to, const char *const *names) {
    for (; *names; names++) {
        lua_getfield(L, from, *names);
        lua_setfield(L, to, *names);
    }
}

static void remove_fields(lua_State *L, const char *const *names) {
    for (; *names; names++) {
        lua_pushnil(L);
        lua_setfield(L, -2, *names);
    }
}

void sandbox_open_libs(struct sandbox *b, lua_State *L) {
    static const char *const base[] = {"assert", "error", "ipairs", "select", "tonumber", NULL};
    static const char *const no_math[] = {"randomseed", NULL};
    static const luaL_Reg own[] = {{"type", f_type}, {"tostring", f_tostring}, {"unobserved", f_unobserved}, {"seen", f_seen},
                                   {"print", print_arguments}, {0}};
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->globals);
    int g = lua_gettop(L);

    lua_pushcfunction(L, luaopen_base);
    lua_call(L, 0, 1);
    take(L, lua_gettop(L), g, base);
    for (lua_pushnil(L); lua_next(L, -2);) { /* empties Lua's own table of globals, so that scripts can use only the names in the table at g */
        lua_pop(L, 1);
        lua_pushvalue(L, -1);
        lua_pushnil(L);
        lua_rawset(L, -4);
    }
    lua_pop(L, 1);
    lua_pushvalue(L, g);
    luaL_setfuncs(L, own, 0);
    lua_pop(L, 1);

    /* Lua looks up the methods of strings in the table that luaopen_string returns (https://www.lua.org/manual/5.4/manual.html#6.4) */
    lua_pushcfunction(L, luaopen_string);
    lua_call(L, 0, 1);
    sandbox_open_strings(L, g);
    guard(L, "char", f_reading);
    freeze(L);
    lua_setfield(L, g, "string");

    lua_pushcfunction(L, luaopen_table);
    lua_call(L, 0, 1);
    guard(L, "insert", f_table_insert);
    guard(L, "remove", f_table_remove);
    guard(L, "move", f_table_move);
    guard(L, "sort", f_table_sort);
    freeze(L);
    lua_setfield(L, g, "table");

    lua_pushcfunction(L, luaopen_math);
    lua_call(L, 0, 1);
    remove_fields(L, no_math);
    lua_pushcfunction(L, f_random);
    lua_setfield(L, -2, "random");
    guard(L, "max", f_extreme);
    guard(L, "min", f_extreme);
    freeze(L);
    lua_setfield(L, g, "math");

    lua_pushcfunction(L, luaopen_utf8);
    lua_call(L, 0, 1);
    guard(L, "char", f_reading);
    guard(L, "len", f_reading);
    freeze(L);
    lua_setfield(L, g, "utf8");

    sandbox_open_order(L, g);
    parts_open(b, L, g);
    sandbox_open_data(L, g);
    sandbox_open_text(L, g);
    sandbox_open_durations(L, g);
    for (const char *const *name = (const char *const[]){"json", "yaml", "base64", "csv", NULL}; *name; name++) {
        lua_getfield(L, g, *name);
        freeze(L);
        lua_setfield(L, g, *name);
    }

    if (luaL_loadbufferx(L, sandbox_prelude, strlen(sandbox_prelude), "=quorate", "t") != LUA_OK)
        lua_error(L);
    lua_pushvalue(L, g);
    lua_setupvalue(L, -2, 1);
    lua_pushcfunction(L, order_sort_by);
    lua_pushcfunction(L, originals_check);
    lua_pushcfunction(L, originals_append);
    lua_call(L, 3, 0);
    lua_settop(L, g - 1);
}
