#include "lua/sandbox/sandbox_priv.h"

#include "lua/lval.h"

#include <stdlib.h>
#include <string.h>

/* Iteration in sorted order. The order of Lua's own `next` is not specified (https://www.lua.org/manual/5.4/manual.html#pdf-next), so the same plan
 * could look different in another process. */

struct sort_key {
    int rank; /* order of the types: numbers, strings, booleans, unknown or unobserved values */
    double number;
    const char *s;
    size_t len;
    lua_Integer at; /* position in the unsorted array, or on the stack */
};

static int compare(const void *pa, const void *pb) {
    const struct sort_key *a = pa, *b = pb;
    if (a->rank != b->rank)
        return a->rank < b->rank ? -1 : 1;
    if (a->rank == 0)
        return a->number < b->number ? -1 : a->number > b->number;
    size_t n = a->len < b->len ? a->len : b->len;
    int c = memcmp(a->s, b->s, n);
    return c ? c : a->len < b->len ? -1 : a->len > b->len;
}

static void read_key(lua_State *L, int idx, struct sort_key *k) {
    switch (lua_type(L, idx)) {
    case LUA_TNUMBER:
        k->rank = 0;
        k->number = (double)lua_tonumber(L, idx);
        k->s = "";
        return;
    case LUA_TSTRING:
        k->rank = 1;
        k->s = lua_tolstring(L, idx, &k->len);
        return;
    case LUA_TBOOLEAN:
        k->rank = 2;
        k->s = "";
        k->len = (size_t)lua_toboolean(L, idx);
        return;
    default:
        k->rank = 3;
        k->s = opaque_text(L, idx, NULL);
        if (!k->s)
            luaL_error(L, "this table has a key of type %s, but keys must be numbers, strings or booleans", view_type(L, idx));
        k->len = strlen(k->s);
    }
}

/* ordered_key: instructions that are charged for sorting a key. passed_key: bytes that are charged for skipping a key. */
enum { ordered_key = 4, passed_key = 32 };

enum { few = 48 };

/* Sorts the keys of a small table on the stack. Returns false and pushes nothing if the table has more than `few` keys. */
static bool order_few(lua_State *L, int idx) {
    struct sort_key keys[few];
    int n = 0;
    size_t text = 0;
    luaL_checkstack(L, few + 6, NULL);
    const int base = lua_gettop(L);
    for (lua_pushnil(L); lua_next(L, idx);) {
        if (n == few) {
            lua_settop(L, base);
            return false;
        }
        lua_pop(L, 1);
        struct sort_key k = {.at = base + ++n};
        read_key(L, -1, &k);
        text += k.len;
        int at = n - 1;
        for (; at > 0 && compare(&k, &keys[at - 1]) < 0; at--)
            keys[at] = keys[at - 1];
        keys[at] = k;
        lua_pushvalue(L, -1); /* one copy of the key stays on the stack, and lua_next continues with the other copy */
    }
    sandbox_charge(L, (size_t)n * ordered_key, text);
    lua_createtable(L, n, 0);
    for (int i = 0; i < n; i++) {
        lua_pushvalue(L, (int)keys[i].at);
        lua_rawseti(L, -2, i + 1);
    }
    if (n)
        lua_replace(L, base + 1);
    lua_settop(L, base + 1);
    return true;
}

void order_keys(lua_State *L, int idx) {
    idx = lua_absindex(L, idx);
    luaL_checkstack(L, 6, NULL);
    if (order_few(L, idx))
        return;
    lua_Integer n = 0;
    size_t text = 0;
    bool sorted = true;
    struct sort_key last = {0};
    lua_newtable(L);
    int raw = lua_gettop(L);
    for (lua_pushnil(L); lua_next(L, idx);) {
        struct sort_key k = {.at = ++n};
        lua_pop(L, 1);
        read_key(L, -1, &k);
        text += k.len;
        sorted = sorted && (n == 1 || compare(&last, &k) < 0);
        last = k;
        lua_pushvalue(L, -1);
        lua_rawseti(L, raw, n);
    }
    sandbox_charge(L, (size_t)n * ordered_key, text);
    if (sorted)
        return;
    struct sort_key *keys = lua_newuserdatauv(L, sizeof *keys * (size_t)n, 0);
    memset(keys, 0, sizeof *keys * (size_t)n);
    for (lua_Integer i = 0; i < n; i++) {
        lua_rawgeti(L, raw, i + 1);
        keys[i].at = i + 1;
        read_key(L, -1, &keys[i]); /* the array still refers to the string, so the string stays valid */
        lua_pop(L, 1);
    }
    qsort(keys, (size_t)n, sizeof *keys, compare);
    for (lua_Integer left = n; left > 1; left /= 2) /* a sort needs n log n comparisons */
        sandbox_of(L)->work += (uint64_t)n * passed_key;
    lua_createtable(L, (int)n, 0);
    for (lua_Integer i = 0; i < n; i++) {
        lua_rawgeti(L, raw, keys[i].at);
        lua_rawseti(L, -2, i + 1);
    }
    lua_replace(L, raw);
    lua_settop(L, raw);
}

static int rank_of(int type) {
    return type == LUA_TNUMBER ? 1 : type == LUA_TSTRING ? 2 : type == LUA_TBOOLEAN ? 3 : 0;
}

/* Whether the key at position a must come before the key at position b. Argument 2 is the list of keys. */
static bool comes_before(lua_State *L, lua_Integer a, lua_Integer b) {
    const int first = rank_of(lua_rawgeti(L, 2, a)), second = rank_of(lua_rawgeti(L, 2, b));
    if ((!first || !second) && !lua_compare(L, -2, -1, LUA_OPEQ)) {
        lua_pushliteral(L, "sorted() can sort only numbers, strings and booleans");
        lua_error(L);
    }
    sandbox_charge(L, ordered_key, first == 2 ? lua_rawlen(L, -2) : 0);
    const bool before = first != second ? first < second : first == 3 ? lua_toboolean(L, -2) < lua_toboolean(L, -1) : first && lua_compare(L, -2, -1, LUA_OPLT);
    lua_pop(L, 2);
    return before;
}

/* Sorts the positions with merge sort. quorate cannot use qsort here, because a comparison can raise a Lua error. */
int order_sort_by(lua_State *L) {
    const size_t n = lua_rawlen(L, 1);
    duration_check_sort(L, 2);
    lua_Integer *from = lua_newuserdatauv(L, 2 * n * sizeof *from, 0), *to = from + n;
    for (size_t i = 0; i < n; i++)
        from[i] = (lua_Integer)i + 1;
    for (size_t width = 1; width < n; width *= 2) {
        for (size_t out = 0; out < n;) {
            const size_t middle = out + width < n ? out + width : n, end = middle + width < n ? middle + width : n;
            for (size_t a = out, b = middle; out < end; out++)
                to[out] = a == middle || (b < end && comes_before(L, from[b], from[a])) ? from[b++] : from[a++];
        }
        lua_Integer *merged = to;
        to = from;
        from = merged;
    }
    lua_createtable(L, (int)n, 0);
    for (size_t i = 0; i < n; i++) {
        lua_rawgeti(L, 1, from[i]);
        lua_rawseti(L, -2, (lua_Integer)i + 1);
    }
    lval_mark_list(L, -1);
    return 1;
}

/* Pushes the raw table of argument 1. Returns whether the argument is a view. */
static bool target(lua_State *L) {
    opaque_raise(L, 1);
    if (view_raw(L, 1))
        return true;
    if (!lua_istable(L, 1))
        luaL_typeerror(L, 1, "table");
    draft_expand(L, 1);
    lua_pushvalue(L, 1);
    return false;
}

/* Pushes a table with the keys of argument 1. */
static void target_keys(lua_State *L) {
    luaL_checkany(L, 1);
    if (!draft_push_keys(L, 1))
        target(L);
}

enum source_kind { FROM_TABLE, FROM_VIEW, FROM_DRAFT };

/* The iterator that pairs returns. Upvalues:
 *   - 1: the sorted keys
 *   - 2: the position in the keys
 *   - 3: the table
 *   - 4: enum source_kind */
static int step(lua_State *L) {
    lua_Integer i = lua_tointeger(L, lua_upvalueindex(2));
    const lua_Integer kind = lua_tointeger(L, lua_upvalueindex(4));
    for (;; lua_pop(L, 2)) {
        if (lua_rawgeti(L, lua_upvalueindex(1), ++i) == LUA_TNIL)
            return 1;
        lua_pushvalue(L, -1);
        if ((kind == FROM_DRAFT ? lua_gettable : lua_rawget)(L, lua_upvalueindex(3)) != LUA_TNIL)
            break; /* skip keys that were removed during the iteration */
    }
    lua_pushinteger(L, i);
    lua_replace(L, lua_upvalueindex(2));
    if (kind == FROM_VIEW)
        view_read(L);
    return 2;
}

/* The iterator for a list that can contain null. The value of such an item is nil. */
static int next_item(lua_State *L) {
    const lua_Integer i = luaL_checkinteger(L, 2);
    if (i >= luaL_len(L, 1))
        return 0;
    lua_pushinteger(L, i + 1);
    lua_geti(L, 1, i + 1);
    return 2;
}

/* Returns the number of items if argument 1 is a list with originals, otherwise -1. */
static lua_Integer length_with_nulls(lua_State *L) {
    const bool is_view = view_raw(L, 1);
    const int table = is_view ? lua_gettop(L) : 1;
    const lua_Integer n = lua_istable(L, table) && originals_is_list(L, table) ? lval_length(L, table) : -1;
    lua_pop(L, is_view);
    return n;
}

static int iterate_items(lua_State *L) {
    lua_pushcfunction(L, next_item);
    lua_pushvalue(L, 1);
    lua_pushinteger(L, 0);
    return 3;
}

/* upvalue 1: Lua's own ipairs, which stops at the first nil */
static int f_ipairs(lua_State *L) {
    return length_with_nulls(L) < 0 ? lua_tocfunction(L, lua_upvalueindex(1))(L) : iterate_items(L);
}

static int f_pairs(lua_State *L) {
    luaL_checkany(L, 1);
    if (length_with_nulls(L) >= 0)
        return iterate_items(L);
    const enum source_kind kind = draft_push_keys(L, 1) ? FROM_DRAFT : target(L) ? FROM_VIEW : FROM_TABLE;
    int table = lua_gettop(L);
    order_keys(L, table);
    lua_pushinteger(L, 0);
    lua_pushvalue(L, kind == FROM_DRAFT ? 1 : table);
    lua_pushinteger(L, kind);
    lua_pushcclosure(L, step, 4);
    return 1;
}

/* Returns the smallest key after the given key, and its value. Each call searches all keys, so scripts should use `next` only for `next(t) == nil`. */
static int f_next(lua_State *L) {
    lua_settop(L, 2);
    bool view = target(L);
    struct sort_key after = {0}, best = {0};
    bool first = lua_isnil(L, 2), found = false;
    size_t n = 0;
    if (!first)
        read_key(L, 2, &after);
    lua_pushnil(L); /* index 4: the smallest key that was found so far */
    for (lua_pushnil(L); lua_next(L, 3); n++) {
        struct sort_key k = {0};
        lua_pop(L, 1);
        read_key(L, -1, &k);
        if (!first && compare(&k, &after) <= 0)
            continue;
        if (found && compare(&k, &best) >= 0)
            continue;
        best = k;
        found = true;
        lua_pushvalue(L, -1);
        lua_replace(L, 4);
    }
    lua_settop(L, 4);
    sandbox_charge(L, 0, n * passed_key);
    if (!found)
        return 1;
    lua_pushvalue(L, 4);
    lua_rawget(L, 3);
    if (view)
        view_read(L);
    return 2;
}

/* keys(t): returns a sorted list of the keys of t. */
static int f_keys(lua_State *L) {
    const lua_Integer n = length_with_nulls(L);
    target_keys(L);
    order_keys(L, -1);
    for (lua_Integer i = 1; i <= n; i++) {
        lua_pushinteger(L, i);
        lua_rawseti(L, -2, i);
    }
    lval_mark_list(L, -1);
    return 1;
}

static int f_size(lua_State *L) {
    lua_Integer n = length_with_nulls(L);
    if (n >= 0) {
        lua_pushinteger(L, n);
        return 1;
    }
    target_keys(L);
    int table = lua_gettop(L);
    n = 0;
    for (lua_pushnil(L); lua_next(L, table); lua_pop(L, 1))
        n++;
    sandbox_charge(L, 0, (size_t)n * passed_key);
    lua_pushinteger(L, n);
    return 1;
}

static int f_is_list(lua_State *L) {
    target_keys(L);
    lua_pushboolean(L, lval_is_list(L, lua_gettop(L)));
    return 1;
}

static int f_list(lua_State *L) {
    if (lua_isnoneornil(L, 1)) {
        lua_settop(L, 0);
        lua_newtable(L);
    }
    if (!lua_istable(L, 1)) {
        target(L);
        walk_clone(L, lua_gettop(L), true, false);
        lua_replace(L, 1);
    }
    lua_settop(L, 1);
    draft_expand(L, 1);
    /* other metatables protect a library, ctx or an environment */
    if (!originals_has(L, 1) && lua_getmetatable(L, 1) && lua_topointer(L, -1) != sandbox_of(L)->mt_list)
        return luaL_error(L, "list: this table is protected, so it cannot become a list");
    lua_settop(L, 1);
    lval_mark_list(L, 1);
    return 1;
}

static int f_copy(lua_State *L) {
    luaL_checkany(L, 1);
    if (strcmp(view_type(L, 1), "table") != 0) {
        opaque_raise(L, 1);
        lua_settop(L, 1);
        return 1;
    }
    bool view = target(L);
    walk_clone(L, lua_gettop(L), view, (view && sandbox_of(L)->copies_late) || parts_is_kept(L, lua_gettop(L)));
    return 1;
}

void sandbox_open_order(lua_State *L, int globals) {
    static const luaL_Reg fns[] = {{"pairs", f_pairs}, {"next", f_next}, {"keys", f_keys}, {"size", f_size},
                                   {"is_list", f_is_list}, {"list", f_list}, {"copy", f_copy}, {0}};
    lua_pushvalue(L, globals);
    luaL_setfuncs(L, fns, 0);
    lua_getfield(L, -1, "ipairs");
    lua_pushcclosure(L, f_ipairs, 1);
    lua_setfield(L, -2, "ipairs");
    lua_pop(L, 1);
}
