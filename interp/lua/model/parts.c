#include "lua/model/model_priv.h"

#include "lua/lval.h"

#include <assert.h>
#include <string.h>

/* Models that share tables. quorate does not hash a table again if the hash of the table is known. */

struct model *model_branch(const struct model *m) {
    struct model *n = mem_alloc(sizeof *n);
    assert(m->ref);
    sandbox_tidy(m->sandbox);
    n->sandbox = m->sandbox;
    n->from = m;
    return n;
}

struct with {
    struct model *to;
    const struct model *from;
    const char *part;
    const struct val *v;
};

static int do_with(lua_State *L) {
    const struct with *j = lua_touserdata(L, 1);
    lua_newtable(L);
    const int to = lua_gettop(L);
    model_push_on(L, j->from);
    for (lua_pushnil(L); lua_next(L, to + 1);)
        walk_set_entry(L, to);
    lua_settop(L, to);
    lua_pushstring(L, j->part);
    lval_push(L, j->v);
    lua_rawset(L, to);
    j->to->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    return 0;
}

struct model *model_with(const struct model *m, const char *part, const struct val *v) {
    struct model *n = mem_alloc(sizeof *n);
    assert(m->ref);
    sandbox_tidy(m->sandbox);
    n->sandbox = m->sandbox;
    struct with j = {.to = n, .from = m, .part = part, .v = v};
    model_trusted(m->sandbox, do_with, &j);
    return n;
}

struct model *model_take(lua_State *L, const struct model *from, const char *part) {
    if (!lua_istable(L, -1) && !view_raw(L, -1))
        return NULL;
    const int value = lua_gettop(L);
    model_push_on(L, from);
    draft_push(L, value + 1);
    lua_pushvalue(L, value);
    lua_setfield(L, -2, part);
    const struct walk_hash hash = walk_check(L, from->known);
    const int ref = luaL_ref(L, LUA_REGISTRYINDEX);
    struct model *n = mem_alloc(sizeof *n); /* allocated last, because a Lua error after the allocation would leak the memory */
    *n = (struct model){.sandbox = from->sandbox, .from = from, .ref = ref, .hash = hash, .fresh = true};
    return n;
}

struct looking {
    const struct model *m;
    const char *part;
    bool is_observed;
};

static int do_look(lua_State *L) {
    struct looking *j = lua_touserdata(L, 1);
    bool unobserved = false;
    model_push_on(L, j->m);
    lua_pushstring(L, j->part);
    j->is_observed = lua_rawget(L, -2) != LUA_TNIL && !(opaque_text(L, -1, &unobserved) && unobserved);
    return 0;
}

bool model_is_observed(const struct model *m, const char *part) {
    struct looking j = {.m = m, .part = part};
    model_trusted(m->sandbox, do_look, &j);
    return j.is_observed;
}

/* --- hashes --- */

struct hashing {
    struct model *m;
    struct walk_known known;
};

static int do_hash(lua_State *L) {
    const struct hashing *j = lua_touserdata(L, 1);
    model_push_on(L, j->m);
    j->m->hash = walk_hash(L, -1, j->known);
    return 0;
}

void model_hash_known(const struct model *m, const struct table *known, uint64_t ret[2]) {
    struct model *own = (struct model *)(uintptr_t)m;
    struct hashing j = {.m = own, .known = {.hashes = (struct table *)(uintptr_t)known, .arena = known == m->known.hashes ? m->known.arena : NULL}};
    if (!m->fresh)
        model_trusted(m->sandbox, do_hash, &j);
    own->fresh = false;
    own->plain = !m->hash.opaque;
    memcpy(ret, m->hash.h, sizeof m->hash.h);
}

void model_hash(const struct model *m, uint64_t ret[2]) {
    model_hash_known(m, NULL, ret);
}

/* --- cached results of `once` --- */

/* The table `kept` has an entry for each part of a kept model. The entry is false if the part contains a secret, an unknown value or an unobserved value.
 * Otherwise, the entry is true. When `once` first looks for a result, the entry becomes a table. This table has the boolean at [1], and maps each function to
 * its result. */
static int do_keep(lua_State *L) {
    const struct model *m = lua_touserdata(L, 1);
    lua_rawgeti(L, LUA_REGISTRYINDEX, m->sandbox->kept);
    model_push_on(L, m);
    for (lua_pushnil(L); lua_next(L, 3); lua_pop(L, 1)) {
        if (!lua_istable(L, -1))
            continue;
        lua_pushvalue(L, -1);
        if (lua_rawget(L, 2) == LUA_TNIL) {
            const bool plain = m->plain || !walk_hash(L, -2, m->known).opaque;
            lua_pushvalue(L, -2);
            lua_pushboolean(L, plain); /* no results yet */
            lua_rawset(L, 2);
        }
        lua_pop(L, 1);
    }
    return 0;
}

void model_keep(struct model *m, struct table *known, struct arena *a) {
    m->known = (struct walk_known){.hashes = known, .arena = a};
    model_trusted(m->sandbox, do_keep, m);
}

bool parts_is_kept(lua_State *L, int idx) {
    const int top = lua_gettop(L);
    lua_pushvalue(L, idx);
    lua_rawgeti(L, LUA_REGISTRYINDEX, sandbox_of(L)->kept);
    lua_pushvalue(L, -2);
    bool plain = lua_rawget(L, -2) == LUA_TBOOLEAN && lua_toboolean(L, -1);
    if (lua_istable(L, -1)) {
        lua_rawgeti(L, -1, 1);
        plain = lua_toboolean(L, -1);
    }
    lua_settop(L, top);
    return plain;
}

/* Pushes the table of cached results for the part at idx. The part can be nil. Returns false and pushes nothing if results for this value cannot be cached. On
 * success, also replaces a view at idx by the table of the part. */
static bool remembered(lua_State *L, int idx) {
    struct sandbox *b = sandbox_of(L);
    const bool view = view_raw(L, idx);
    if (!view)
        lua_pushvalue(L, idx);
    const int part = lua_gettop(L);
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->kept);
    lua_pushvalue(L, part);
    int type = lua_isnil(L, part) ? LUA_TNIL : lua_rawget(L, -2);
    /* the tables inside a part of a kept model never change, so their results can be cached, too */
    const struct walk_hash *inner = type == LUA_TNIL && b->model ? walk_find(L, part, b->model->known) : NULL;
    bool plain = inner ? !inner->opaque : type == LUA_TBOOLEAN && lua_toboolean(L, -1);
    if (inner)
        type = LUA_TBOOLEAN;
    if (type == LUA_TTABLE) {
        lua_rawgeti(L, -1, 1);
        plain = lua_toboolean(L, -1);
        lua_pop(L, 1);
    } else if (type == LUA_TBOOLEAN) {
        lua_pop(L, 1);
        lua_createtable(L, 1, 2);
        lua_pushboolean(L, plain);
        lua_rawseti(L, -2, 1);
        lua_pushvalue(L, part);
        lua_pushvalue(L, -2);
        lua_rawset(L, -4);
    }
    if (type == LUA_TNIL || (view && !plain)) {
        lua_settop(L, part - 1);
        return false;
    }
    lua_replace(L, part + 1);
    lua_settop(L, part + 1);
    lua_insert(L, part);
    lua_replace(L, idx);
    return true;
}

static void push_weak_table(lua_State *L) {
    lua_newtable(L);
    lua_createtable(L, 0, 1);
    lua_pushliteral(L, "k");
    lua_setfield(L, -2, "__mode");
    lua_setmetatable(L, -2);
}

void parts_forget(lua_State *L, int idx) {
    if (!sandbox_of(L)->viewed)
        return;
    lua_rawgeti(L, LUA_REGISTRYINDEX, sandbox_of(L)->viewed);
    lua_pushvalue(L, idx);
    lua_pushnil(L);
    lua_rawset(L, -3);
    lua_pop(L, 1);
}

void parts_forget_all(lua_State *L) {
    struct sandbox *b = sandbox_of(L);
    if (b->viewed)
        luaL_unref(L, LUA_REGISTRYINDEX, b->viewed);
    b->viewed = 0;
}

/* Like `remembered`, for the tables of models that can change. Argument 1 must be a view, or a draft that was not used yet. A
 * draft is replaced by a view, so that the function cannot change it. */
static bool remembered_view(lua_State *L) {
    struct sandbox *b = sandbox_of(L);
    if (is_draft(L, 1) && !draft_unpack(L, 1)) {
        lval_push_view(L, 3);
        lua_replace(L, 1);
    }
    lua_settop(L, 2);
    if (!view_raw(L, 1))
        return false;
    if (!b->viewed) {
        push_weak_table(L);
        b->viewed = luaL_ref(L, LUA_REGISTRYINDEX);
    }
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->viewed);
    lua_pushvalue(L, 3);
    if (lua_rawget(L, 4) == LUA_TNIL) {
        lua_createtable(L, 0, 2);
        lua_pushvalue(L, 3);
        lua_pushvalue(L, -2);
        lua_rawset(L, 4);
    }
    lua_replace(L, 3);
    lua_settop(L, 3);
    return true;
}

/* once(part, fn): returns fn(part), and caches the result until the part changes. `once` does not cache nil, and does not cache
 * results for the tables that a script has built. */
static int f_once(lua_State *L) {
    lua_settop(L, 2);
    luaL_checktype(L, 2, LUA_TFUNCTION);
    const bool keep = remembered(L, 1) || remembered_view(L);
    if (keep) {
        lua_pushvalue(L, 2);
        if (lua_rawget(L, 3) != LUA_TNIL)
            return 1;
    }
    lua_pushvalue(L, 2);
    lua_pushvalue(L, 1);
    lua_call(L, 1, 1);
    if (keep && !lua_isnil(L, -1)) {
        lua_pushvalue(L, 2);
        lua_pushvalue(L, -2);
        lua_rawset(L, 3);
    }
    return 1;
}

void parts_open(struct sandbox *b, lua_State *L, int globals) {
    draft_open(b, L);
    push_weak_table(L);
    b->kept = luaL_ref(L, LUA_REGISTRYINDEX);
    lua_pushcfunction(L, f_once);
    lua_setfield(L, globals, "once");
}
