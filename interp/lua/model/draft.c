#include "lua/sandbox/sandbox_priv.h"

/* A draft is a table with a metatable and at most two entries. The keys of these entries are the addresses of `original` and `changes`. Scripts cannot create
 * these keys. */
static const char original, changes;
/* The table of changes has the assigned values, and the copies of all tables that were read. In this table, the address of `removed` has two uses. As a value,
 * it represents nil. As a key, it shows that a script has added or removed an entry. */
static const char removed;

bool is_draft(lua_State *L, int idx) {
    return sandbox_has_mt(L, idx, sandbox_of(L)->mt_draft);
}

void draft_push(lua_State *L, int idx) {
    lua_createtable(L, 0, 2);
    lua_pushvalue(L, idx);
    lua_rawsetp(L, -2, &original);
    lua_rawgeti(L, LUA_REGISTRYINDEX, sandbox_of(L)->drafts);
    lua_setmetatable(L, -2);
}

bool draft_unpack(lua_State *L, int idx) {
    lua_rawgetp(L, idx, &original);
    return lua_rawgetp(L, idx, &changes) == LUA_TTABLE;
}

bool draft_next_change(lua_State *L, int idx) {
    for (; lua_next(L, idx); lua_pop(L, 1)) {
        if (lua_islightuserdata(L, -2))
            continue;
        if (lua_islightuserdata(L, -1)) {
            lua_pop(L, 1);
            lua_pushnil(L);
        }
        return true;
    }
    return false;
}

/* The table on top of the stack belongs to the original. Replaces this table by a copy that a script can change. */
static void copy_entry(lua_State *L) {
    struct sandbox *b = sandbox_of(L);
    b->trusted++; /* no script limit applies to this copy. After an error, sandbox_pcall restores the counter */
    walk_clone(L, -1, false, true);
    b->trusted--;
    lua_replace(L, -2);
}

void draft_expand(lua_State *L, int idx) {
    if (!is_draft(L, idx))
        return;
    idx = lua_absindex(L, idx);
    luaL_checkstack(L, 8, "a table is nested too deeply");
    const int from = lua_gettop(L) + 1;
    const bool changed = draft_unpack(L, idx);
    lua_pushnil(L);
    lua_rawsetp(L, idx, &original);
    lua_pushnil(L);
    lua_rawsetp(L, idx, &changes);
    lua_pushnil(L);
    lua_setmetatable(L, idx);
    sandbox_of(L)->trusted++;
    for (lua_pushnil(L); lua_next(L, from); walk_set_entry(L, idx))
        if (lua_istable(L, -1))
            copy_entry(L);
    for (lua_pushnil(L); changed && draft_next_change(L, from + 1);)
        walk_set_entry(L, idx);
    sandbox_of(L)->trusted--;
    lua_settop(L, from - 1);
}

bool draft_push_keys(lua_State *L, int idx) {
    if (!is_draft(L, idx))
        return false;
    const int top = lua_gettop(L);
    const bool same = !draft_unpack(L, idx) || lua_rawgetp(L, -1, &removed) == LUA_TNIL;
    lua_settop(L, top + same);
    return same;
}

/* In the metamethods, the draft is at index 1, and the key at index 2. */

/* Pushes the table of changes, or nil if the draft has no changes. May then push temporary values, and finally pushes the current value of the key. Returns the
 * type of the current value, or LUA_TNONE if this value is a table of the original. */
static int push_current(lua_State *L) {
    if (lua_rawgetp(L, 1, &changes) == LUA_TTABLE) {
        lua_pushvalue(L, 2);
        const int type = lua_rawget(L, -2);
        if (type == LUA_TLIGHTUSERDATA)
            lua_pushnil(L);
        if (type != LUA_TNIL)
            return type == LUA_TLIGHTUSERDATA ? LUA_TNIL : type;
    }
    lua_rawgetp(L, 1, &original);
    lua_pushvalue(L, 2);
    const int type = lua_rawget(L, -2);
    return type == LUA_TTABLE ? LUA_TNONE : type;
}

/* Stores the value on top of the stack as a change. `at` is the stack index of the table of changes. Creates this table if necessary. */
static void store_change(lua_State *L, int at) {
    if (lua_isnil(L, at)) {
        lua_createtable(L, 0, 4);
        lua_copy(L, -1, at);
        lua_rawsetp(L, 1, &changes);
    }
    lua_pushvalue(L, 2);
    lua_pushvalue(L, -2);
    lua_rawset(L, at);
}

static int draft_index(lua_State *L) {
    if (push_current(L) == LUA_TNONE) {
        copy_entry(L);
        store_change(L, 3);
    }
    return 1;
}

static int draft_newindex(lua_State *L) {
    if (lua_type(L, 2) != LUA_TSTRING) { /* a key that is not a string can make the table a list. A draft cannot be a list, because its length is always 0 */
        draft_expand(L, 1);
        lua_rawset(L, 1);
        return 0;
    }
    const int type = push_current(L);
    if (type != LUA_TNONE && draft_is_same(L, -1, 3))
        return 0;
    if (lua_isnil(L, 3))
        lua_pushlightuserdata(L, (void *)&removed);
    else
        lua_pushvalue(L, 3);
    store_change(L, 4);
    if (type == LUA_TNIL || lua_isnil(L, 3)) {
        lua_pushboolean(L, true);
        lua_rawsetp(L, 4, &removed);
    }
    return 0;
}

bool draft_is_same(lua_State *L, int a, int b) {
    return lua_rawequal(L, a, b) && lua_isinteger(L, a) == lua_isinteger(L, b);
}

void draft_open(struct sandbox *b, lua_State *L) {
    static const luaL_Reg draft[] = {{"__index", draft_index}, {"__newindex", draft_newindex}, {0}};
    sandbox_new_metatable(L, "quorate.draft", draft, &b->mt_draft);
    lua_pushnil(L);
    lua_setfield(L, -2, "__name"); /* error messages must show the type of a draft as "table" */
    b->drafts = luaL_ref(L, LUA_REGISTRYINDEX);
}
