#include "lua/model/model_priv.h"

/* Writes the changes of a draft into its original. The time depends on the number of changes, and not on the size of the state.
 * So a plan can predict thousands of effects on a large state. */

enum { deepest = 64 };

/* Replaces the value on top of the stack by data that shares no table with the state. The key must be below the value. */
static void detach(lua_State *L) {
    (void)walk_check(L, (struct walk_known){0});
    if (lua_istable(L, -1)) {
        walk_clone(L, -1, false, false);
        lua_replace(L, -2);
    }
}

/* Whether the value on top of the stack is a draft of the table that `original` has under the key below this value. */
static bool is_in_place(lua_State *L, int original) {
    const int value = lua_gettop(L);
    if (!is_draft(L, value))
        return false;
    lua_pushvalue(L, value - 1);
    lua_rawget(L, original);
    (void)draft_unpack(L, value);
    const bool same = lua_rawequal(L, value + 1, value + 2);
    lua_settop(L, value);
    return same;
}

/* Appends the table, the key and the value of each change to the array at `edits`, which has *n entries. Changes no original,
 * because other drafts can still refer to it, and because an error must leave the state as it is. */
static void collect(lua_State *L, int draft, int edits, lua_Integer *n, int depth) {
    if (depth > deepest)
        luaL_error(L, "the state is nested deeper than %d levels, or contains itself", deepest);
    luaL_checkstack(L, 12, "a table is nested too deeply");
    const int original = lua_gettop(L) + 1;
    const lua_Integer first = *n;
    const bool has_changes = draft_unpack(L, draft);
    for (lua_pushnil(L); has_changes && draft_next_change(L, original + 1); lua_pop(L, 1)) {
        if (is_in_place(L, original)) {
            collect(L, lua_gettop(L), edits, n, depth + 1);
            continue;
        }
        if (!lua_isnil(L, -1))
            detach(L);
        const int values[] = {original, lua_gettop(L) - 1, lua_gettop(L)};
        for (size_t i = 0; i < 3; i++) {
            lua_pushvalue(L, values[i]);
            lua_rawseti(L, edits, ++*n);
        }
    }
    if (*n > first)
        parts_forget(L, original);
    lua_settop(L, original - 1);
}

void model_commit(lua_State *L, struct model *m) {
    const int draft = lua_gettop(L);
    lua_Integer n = 0;
    m->plain = m->fresh = false;
    if (!is_draft(L, draft)) { /* the script has turned the whole draft into a table */
        detach(L);
        lua_rawseti(L, LUA_REGISTRYINDEX, m->ref);
        return;
    }
    lua_newtable(L);
    collect(L, draft, draft + 1, &n, 0);
    sandbox_of(L)->trusted++; /* a limit must not leave half of the changes */
    for (lua_Integer i = 1; i <= n; i += 3) {
        for (lua_Integer k = i; k < i + 3; k++)
            lua_rawgeti(L, draft + 1, k);
        lua_rawset(L, -3);
        lua_pop(L, 1);
    }
    sandbox_of(L)->trusted--;
    lua_settop(L, draft - 1);
}

bool model_replace(lua_State *L, struct model *m, const char *part) {
    const int value = lua_gettop(L);
    if (!lua_istable(L, value) && !view_raw(L, value))
        return false;
    model_push_on(L, m);
    draft_push(L, lua_gettop(L));
    lua_pushvalue(L, value);
    lua_setfield(L, -2, part);
    model_commit(L, m);
    return true;
}
