#include "lua/library/library_priv.h"

#include "lua/alias.h"
#include "lua/lval.h"

#include <string.h>

/* An environment has the names that Lua code can use. Files of the library have the safe globals, the constructors (action, probe, …), `library`,
 * `lib` and the families. Expressions have the safe globals, the names of their scope and the families. An environment is an empty table whose __index looks up
 * the names. So scripts cannot change an environment. */

/* --- constructors --- */

static int construct(lua_State *L) {
    int kind = (int)lua_tointeger(L, lua_upvalueindex(1));
    lua_settop(L, 1);
    if (kind == DEF_FUNC && lua_isfunction(L, 1)) { /* func(function … end) */
        lua_createtable(L, 0, 1);
        lua_insert(L, 1);
        lua_setfield(L, 1, "call");
    }
    if (!lua_istable(L, 1))
        return luaL_error(L, "%s: expected a table, got %s", def_kind_name((enum def_kind)kind), view_type(L, 1));
    int *p = lua_newuserdatauv(L, sizeof *p, 1);
    *p = kind;
    lua_pushvalue(L, 1);
    lua_setiuservalue(L, -2, 1);
    luaL_setmetatable(L, "quorate.def");
    return 1;
}

/* Implements the function `library`. For example, library "docker" returns the helpers from the lib.lua of the family `docker`. upvalue 1: enum
 * reader */
static int library_of(lua_State *L) {
    const struct sandbox *b = sandbox_of(L);
    const char *family = luaL_checkstring(L, 1);
    if (b->lib && library_push_lib(b->lib, L, family, (enum reader)lua_tointeger(L, lua_upvalueindex(1))))
        return 1;
    if (files_is_script(lua_pushfstring(L, "lib/%s", strchr(family, '/') ? strchr(family, '/') + 1 : family)))
        return luaL_error(L, "there is no script '%s'. The script FAMILY/NAME.sh is the file FAMILY/lib/NAME.sh", family);
    if (strchr(family, '/'))
        return luaL_error(L, "there are no helpers '%s'. The helpers FAMILY/NAME are in the file FAMILY/lib/NAME.lua", family);
    return luaL_error(L, b->lib && library_family(b->lib, family) ? "the family '%s' has no lib.lua" : "there is no family '%s'", family);
}

/* --- families --- */

/* Evaluates a capability or a finding as a condition. db.quorum() reads the state of the current scope, and db.quorum(s) reads the state s. */
static int call_condition(lua_State *L) {
    const struct def *d = lua_touserdata(L, lua_upvalueindex(1));
    struct sandbox *b = sandbox_of(L);
    /* the script has its own table, so `once` must not keep results for the view of it */
    const bool can_change = lua_istable(L, 1);
    if (can_change)
        parts_forget_all(L);
    if (lua_isnoneornil(L, 1)) {
        if (!b->model)
            return luaL_error(L, "%s needs a state here, as in %s(state)", d->name, d->name);
        lua_settop(L, 0);
        model_push_on(L, b->model);
    }
    lua_settop(L, 1);
    lua_rawgeti(L, LUA_REGISTRYINDEX, d->fn[d->kind == DEF_FINDING ? FN_WHEN : FN_HOLDS]);
    lval_push_view(L, 1);
    lua_pushstring(L, b->now);
    lua_call(L, 2, 1);
    if (can_change)
        parts_forget_all(L);
    opaque_raise(L, -1);
    if (d->kind == DEF_FINDING) {
        lua_pushboolean(L, lua_istable(L, -1) && (lua_pushnil(L), lua_next(L, -2)));
        return 1;
    }
    if (!lua_isboolean(L, -1) && !lua_isnil(L, -1))
        return luaL_error(L, "%s: 'holds' must return true, false or nil, but returned a %s", d->name, view_type(L, -1));
    lua_pushboolean(L, lua_toboolean(L, -1));
    return 1;
}

static int no_member(lua_State *L, struct library *lib, const char *family, const char *name) {
    const char *const *names;
    size_t n = library_names(lib, family, &names);
    const char *near = nearest_name(name, names, n);
    return near ? luaL_error(L, "unknown name '%s'; did you mean '%s'?", name, near) : luaL_error(L, "unknown name '%s'", name);
}

/* Looks up a member of a family. User values:
 *   - 1: the name of the family
 *   - 2: the members that were looked up before
 *   - 3: enum reader */
static int family_index(lua_State *L) {
    struct library *lib = sandbox_of(L)->lib;
    const char *member = luaL_checkstring(L, 2);
    lua_settop(L, 2);
    lua_getiuservalue(L, 1, 2); /* index 3: the members that were looked up before */
    lua_pushvalue(L, 2);
    if (lua_rawget(L, 3) != LUA_TNIL)
        return 1;
    lua_getiuservalue(L, 1, 1);
    lua_getiuservalue(L, 1, 3);
    const char *family = lua_tostring(L, -2);
    const enum reader reader = (enum reader)lua_tointeger(L, -1);
    const char *name = lua_pushfstring(L, "%s.%s", family, member);
    struct entry *e = library_entry(lib, name, reader);
    const struct def *rule = lib->running_rule;
    const bool is_alias = !e && rule && !strcmp(family, rule->alias); /* such as store.contains for the cluster db */
    if (is_alias)
        e = library_entry(lib, lua_pushfstring(L, "%s.%s", rule->cluster, member), reader);
    if (!e && library_has(lib, name))
        return luaL_error(L, "'%s' is defined in the site's library, but quorate's own files cannot use that library", name);
    if (!e)
        return no_member(L, lib, family, name);
    const struct def *d = entry_find(lib, L, e);
    if (d->kind == DEF_FUNC)
        lua_rawgeti(L, LUA_REGISTRYINDEX, d->fn[FN_CALL]);
    else if (d->kind == DEF_CAPABILITY || d->kind == DEF_FINDING) {
        lua_pushlightuserdata(L, (void *)d);
        lua_pushcclosure(L, call_condition, 1);
    } else
        return luaL_error(L, "'%s' is %s %s, but only functions, capabilities and findings can be called", name, def_kind_article(d->kind),
                          def_kind_name(d->kind));
    if (is_alias) /* the next call can be for another cluster */
        return 1;
    lua_pushvalue(L, 2);
    lua_pushvalue(L, -2);
    lua_rawset(L, 3);
    return 1;
}

static int family_newindex(lua_State *L) {
    return luaL_error(L, "the library cannot be changed");
}

static void push_family(lua_State *L, const char *name, enum reader reader) {
    struct sandbox *b = sandbox_of(L);
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->families);
    const char *key = lua_pushfstring(L, "%d%s", (int)reader, name);
    if (lua_getfield(L, -2, key) == LUA_TNIL) {
        lua_pop(L, 1);
        lua_newuserdatauv(L, 0, 3);
        lua_pushstring(L, name);
        lua_setiuservalue(L, -2, 1);
        lua_newtable(L);
        lua_setiuservalue(L, -2, 2);
        lua_pushinteger(L, reader);
        lua_setiuservalue(L, -2, 3);
        luaL_setmetatable(L, "quorate.family");
        lua_pushvalue(L, -1);
        lua_setfield(L, -4, key);
    }
    lua_replace(L, -3);
    lua_pop(L, 1);
}

/* --- environments --- */

/* This function reads the upvalues of env_index, so only env_index may call it. */
static int unknown_name(lua_State *L, const char *name) {
    struct sandbox *b = sandbox_of(L);
    const char *names[160];
    size_t n = 0;
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->globals);
    for (lua_pushnil(L); lua_next(L, -2); lua_pop(L, 1))
        if (n < 100)
            names[n++] = lua_tostring(L, -2);
    const char *scope[] = {"state", "inputs", "site", "run", "item", "index", "steps"};
    for (size_t i = 0; b->scope && i < 7; i++)
        names[n++] = scope[i];
    for (int kind = DEF_ACTION; kind <= DEF_FUNC && lua_toboolean(L, lua_upvalueindex(2)); kind++)
        names[n++] = def_kind_name((enum def_kind)kind);
    if (lua_toboolean(L, lua_upvalueindex(2)))
        names[n++] = "library";
    if (b->lib)
        for (struct map_iter it = map_iter(b->lib->families); n < 160 && map_next(&it);)
            names[n++] = it.key;
    const char *near = nearest_name(name, names, n);
    return near ? luaL_error(L, "unknown name '%s'; did you mean '%s'?", name, near) : luaL_error(L, "unknown name '%s'", name);
}

bool library_hides_global(const struct library *lib, const char *name) {
    static const char *const newer[] = {"concat", "csv", "lines", "print", "seconds", "split", "suggest", "sum", "to_map",
                                        "trim", "unique", "yaml"};
    for (size_t i = 0; lib && i < sizeof newer / sizeof *newer; i++)
        if (!strcmp(newer[i], name))
            return library_family(lib, name) != NULL;
    return false;
}

/* Pushes a global, a constructor, `library` or `lib`. Returns false for other names. `name` is the stack index of the name. */
static bool push_lasting_name(lua_State *L, const char *family, bool library, enum reader reader, int name) {
    struct sandbox *b = sandbox_of(L);
    const char *text = lua_tostring(L, name);
    if (reader == READER_SITE && library_hides_global(b->lib, text))
        return false;
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->globals);
    lua_pushvalue(L, name);
    if (lua_rawget(L, -2) != LUA_TNIL)
        return true;
    if (library) {
        luaL_getmetatable(L, "quorate.def"); /* this table also contains the constructors, by name */
        lua_pushvalue(L, name);
        if (lua_rawget(L, -2) != LUA_TNIL)
            return true;
        if (!strcmp(text, "library")) {
            lua_pushinteger(L, reader);
            lua_pushcclosure(L, library_of, 1);
            return true;
        }
        if (family && !strcmp(text, "lib")) {
            if (b->lib && library_push_lib(b->lib, L, family, reader))
                return true;
            luaL_error(L, "the family '%s' has no lib.lua", family);
        }
    }
    return false;
}

/* Looks up a name. Upvalues:
 *   - 1: the family of the file, or nil
 *   - 2: whether the environment belongs to a file of the library
 *   - 3: the names that were looked up before. Lua searches this table before it calls env_index
 *   - 4: enum reader */
static int env_index(lua_State *L) {
    struct sandbox *b = sandbox_of(L);
    const bool library = lua_toboolean(L, lua_upvalueindex(2));
    lua_settop(L, 2);
    if (lua_type(L, 2) != LUA_TSTRING)
        return 0;
    const char *name = lua_tostring(L, 2);
    const enum reader reader = (enum reader)lua_tointeger(L, lua_upvalueindex(4));
    if (!push_lasting_name(L, lua_tostring(L, lua_upvalueindex(1)), library, reader, 2)) {
        if (!library && scope_push_name(L, name))
            return 1;
        if (!b->lib || !library_family(b->lib, name))
            return unknown_name(L, name);
        push_family(L, name, reader);
        if (!library && (!strcmp(name, "vars") || !strcmp(name, CLUSTER_ALIAS))) /* the next expression can mean its scope */
            return 1;
    }
    lua_pushvalue(L, 2);
    lua_pushvalue(L, -2);
    lua_rawset(L, lua_upvalueindex(3));
    return 1;
}

static int env_newindex(lua_State *L) {
    return luaL_error(L, "a script cannot set the global variable '%s'. Write 'local %s = …'", lval_text(L, 2), lval_text(L, 2));
}

static void push_env(lua_State *L, const char *family, bool library, enum reader reader) {
    lua_newtable(L);
    lua_createtable(L, 0, 2);
    lua_newtable(L); /* the names that were looked up before */
    lua_createtable(L, 0, 1);
    if (family)
        lua_pushstring(L, family);
    else
        lua_pushnil(L);
    lua_pushboolean(L, library);
    lua_pushvalue(L, -4);
    lua_pushinteger(L, reader);
    lua_pushcclosure(L, env_index, 4);
    lua_setfield(L, -2, "__index");
    lua_setmetatable(L, -2);
    lua_setfield(L, -2, "__index");
    lua_pushcfunction(L, env_newindex);
    lua_setfield(L, -2, "__newindex");
    lua_setmetatable(L, -2);
}

void env_push(lua_State *L, const char *family, enum reader reader) {
    luaL_checkstack(L, 10, NULL);
    push_env(L, family, true, reader);
}

void env_push_expression(lua_State *L, struct mark at) {
    const struct sandbox *b = sandbox_of(L);
    struct library *lib = b->lib;
    const bool shipped = lib && reader_at(lib, at) == READER_SHIPPED;
    if (shipped && !lib->shipped_env) {
        luaL_checkstack(L, 10, NULL);
        push_env(L, NULL, false, READER_SHIPPED);
        lib->shipped_env = luaL_ref(L, LUA_REGISTRYINDEX);
    }
    lua_rawgeti(L, LUA_REGISTRYINDEX, shipped ? lib->shipped_env : b->expr_env);
}

void env_open(struct sandbox *b, lua_State *L) {
    static const luaL_Reg family[] = {{"__index", family_index}, {"__newindex", family_newindex}, {0}};
    const void *unused;
    scope_open(b, L);
    sandbox_new_metatable(L, "quorate.family", family, &unused);
    sandbox_new_metatable(L, "quorate.def", NULL, &b->mt_def);
    for (int kind = DEF_ACTION; kind <= DEF_FUNC; kind++) {
        lua_pushinteger(L, kind);
        lua_pushcclosure(L, construct, 1);
        lua_setfield(L, -2, def_kind_name((enum def_kind)kind));
    }
    lua_pop(L, 2);
    lua_newtable(L);
    b->families = luaL_ref(L, LUA_REGISTRYINDEX);
    push_env(L, NULL, false, READER_SITE);
    b->expr_env = luaL_ref(L, LUA_REGISTRYINDEX);
}
