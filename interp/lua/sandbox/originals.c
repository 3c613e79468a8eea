#include "lua/sandbox/sandbox_priv.h"

#include "lua/lval.h"

#include <string.h>

/* Lua cannot store null, the spelling of a number, or the fact that a text is an integer of more than 64 bits. A table with such
 * entries gets its own metatable, which keeps their originals. Scripts see nil, the number and the text. Most tables have no such
 * entry, and no such metatable.
 *
 * An original is `true` for null, and otherwise {value, spelling}. It counts only while the entry has this value. */

/* Keys in the metatable. Only lists have `length`, which is their length at the last count. */
static const char originals, length;

/* Pushes the originals of the raw table at idx, or returns false. */
static bool push_originals(lua_State *L, int idx) {
    if (!lua_getmetatable(L, idx))
        return false;
    const bool has = lua_topointer(L, -1) != sandbox_of(L)->mt_list;
    if (has && lua_rawgetp(L, -1, &originals) == LUA_TTABLE) {
        lua_remove(L, -2);
        return true;
    }
    lua_pop(L, 1 + has);
    return false;
}

bool originals_has(lua_State *L, int idx) {
    const bool has = push_originals(L, idx);
    lua_pop(L, has);
    return has;
}

bool originals_is_list(lua_State *L, int idx) {
    if (!lua_getmetatable(L, idx))
        return false;
    const bool is_list = lua_rawgetp(L, -1, &length) != LUA_TNIL;
    lua_pop(L, 2);
    return is_list;
}

/* `set` is the stack index of the originals. */
static bool has_item(lua_State *L, int idx, int set, lua_Integer i) {
    const bool has_value = lua_rawgeti(L, idx, i) != LUA_TNIL, is_null = lua_rawgeti(L, set, i) == LUA_TBOOLEAN;
    lua_pop(L, 2);
    return has_value || is_null;
}

lua_Integer lval_length(lua_State *L, int idx) {
    if (!originals_is_list(L, idx))
        return (lua_Integer)lua_rawlen(L, idx);
    idx = lua_absindex(L, idx);
    luaL_checkstack(L, 5, NULL);
    lua_getmetatable(L, idx);
    lua_rawgetp(L, -1, &originals);
    const int set = lua_gettop(L);
    lua_rawgetp(L, set - 1, &length);
    lua_Integer n = lua_tointeger(L, -1);
    while (n && !has_item(L, idx, set, n))
        n--;
    while (has_item(L, idx, set, n + 1))
        n++;
    lua_pushinteger(L, n);
    lua_rawsetp(L, set - 1, &length);
    lua_pop(L, 3);
    return n;
}

static int count_items(lua_State *L) {
    lua_pushinteger(L, lval_length(L, 1));
    return 1;
}

/* Lua calls this function for a key without a value. So an assignment replaces a null, and nil removes it. */
static int assign(lua_State *L) {
    push_originals(L, 1);
    lua_pushvalue(L, 2);
    lua_pushnil(L);
    lua_rawset(L, -3);
    lua_settop(L, 3);
    lua_rawset(L, 1);
    return 0;
}

void originals_mark_list(lua_State *L, int idx) {
    if (originals_is_list(L, idx))
        return;
    lua_getmetatable(L, idx);
    lua_pushinteger(L, 0);
    lua_rawsetp(L, -2, &length);
    lua_pushcfunction(L, count_items);
    lua_setfield(L, -2, "__len");
    lua_pop(L, 1);
}

/* Stack: key, original. Pops both. */
static void keep(lua_State *L, int idx) {
    luaL_checkstack(L, 5, NULL);
    if (!push_originals(L, idx)) {
        const bool is_list = sandbox_has_mt(L, idx, sandbox_of(L)->mt_list);
        lua_newtable(L);
        lua_createtable(L, 0, 4);
        lua_pushvalue(L, -2);
        lua_rawsetp(L, -2, &originals);
        lua_pushcfunction(L, assign);
        lua_setfield(L, -2, "__newindex");
        lua_setmetatable(L, idx);
        if (is_list)
            originals_mark_list(L, idx);
    }
    lua_insert(L, -3);
    lua_rawset(L, -3);
    lua_pop(L, 1);
}

void originals_store(lua_State *L, int idx, const struct val *v) {
    const char *spelling = v->is_digits ? v->string.s : val_is_number(v) ? v->written : NULL;
    if (v->kind == VAL_NULL || (spelling && !lua_isuserdata(L, -1))) {
        idx = lua_absindex(L, idx);
        luaL_checkstack(L, 4, NULL);
        lua_pushvalue(L, -2);
        if (spelling) {
            lua_createtable(L, 2, 0);
            lua_pushvalue(L, -3);
            lua_rawseti(L, -2, 1);
            lua_pushstring(L, spelling);
            lua_rawseti(L, -2, 2);
        } else {
            lua_pushboolean(L, true);
        }
        keep(L, idx);
    }
    lua_rawset(L, idx);
}

void originals_copy(lua_State *L, int from, int to) {
    luaL_checkstack(L, 5, NULL);
    if (!push_originals(L, from))
        return;
    for (lua_pushnil(L); lua_next(L, -2);) {
        lua_pushvalue(L, -2);
        lua_insert(L, -2);
        keep(L, to);
    }
    lua_pop(L, 1);
}

const char *originals_spelling(lua_State *L, int idx, int key) {
    const int top = lua_gettop(L);
    const char *spelling = NULL;
    luaL_checkstack(L, 5, NULL);
    if (!push_originals(L, idx))
        return NULL;
    lua_pushvalue(L, key);
    if (lua_rawget(L, -2) == LUA_TTABLE) {
        lua_rawgeti(L, top + 2, 1);
        lua_pushvalue(L, key);
        lua_rawget(L, idx);
        if (draft_is_same(L, -1, -2) && lua_rawgeti(L, top + 2, 2))
            spelling = lua_tostring(L, -1);
    }
    lua_settop(L, top);
    return spelling;
}

bool originals_next_null(lua_State *L, int idx) {
    luaL_checkstack(L, 4, NULL);
    if (!push_originals(L, idx)) {
        lua_pop(L, 1);
        return false;
    }
    lua_insert(L, -2);
    while (lua_next(L, -2)) {
        lua_pushvalue(L, -2);
        const bool is_null = lua_rawget(L, idx) == LUA_TNIL && lua_isboolean(L, -2);
        lua_pop(L, 2);
        if (is_null) {
            lua_remove(L, -2);
            return true;
        }
    }
    lua_pop(L, 1);
    return false;
}

/* ---- for the helper functions ---- */

/* Replaces a view by its table. Returns whether the argument has originals. */
static bool open_argument(lua_State *L, int idx) {
    if (view_raw(L, idx))
        lua_replace(L, idx);
    return lua_istable(L, idx) && originals_has(L, idx);
}

int originals_check(lua_State *L) {
    lua_pushboolean(L, open_argument(L, 1));
    return 1;
}

int originals_append(lua_State *L) {
    lua_settop(L, 4);
    open_argument(L, 2);
    lua_pushinteger(L, lval_length(L, 1) + 1);
    push_originals(L, 2);
    lua_pushvalue(L, 5);
    lua_pushvalue(L, 3);
    if (lua_rawget(L, 6) != LUA_TNIL)
        keep(L, 1);
    lua_pushvalue(L, 4);
    lua_rawseti(L, 1, lua_tointeger(L, 5));
    return 0;
}
