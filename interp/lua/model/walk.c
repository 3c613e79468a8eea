#include "lua/sandbox/sandbox_priv.h"

#include "lua/lval.h"

#include <string.h>

/* Copies, checks and hashes whole tables without converting them to val. */

/* max_depth and max_nodes limit the tables of scripts. `deepest` limits the depth of states from files and probes, because the parsers of these states have
 * their own limits. */
enum { max_depth = 64, max_nodes = 1000000, deepest = 4000 };

void walk_set_entry(lua_State *L, int idx) {
    lua_pushvalue(L, -2);
    lua_insert(L, -2); /* stack: key, key, value */
    lua_rawset(L, idx);
}

/* --- copy --- */

static bool is_unobserved(lua_State *L, int idx) {
    bool unobserved = false;
    return opaque_text(L, idx, &unobserved) && unobserved;
}

static void clone(lua_State *L, int idx, bool reading, bool late, int depth);

/* Replaces the value on top of the stack by a copy. */
static void clone_value(lua_State *L, bool reading, bool late, int depth) {
    switch (lua_type(L, -1)) {
    case LUA_TTABLE:
        clone(L, lua_gettop(L), reading, late, depth + 1);
        lua_replace(L, -2);
        break;
    case LUA_TUSERDATA:
        if (view_raw(L, -1)) {
            clone(L, lua_gettop(L), true, false, depth + 1);
            lua_replace(L, -3);
            lua_pop(L, 1);
        } else if (reading && !is_unobserved(L, -1)) /* unobserved values stay unchanged, but unknown values raise their signal */
            opaque_raise(L, -1);
        break;
    default:
        break;
    }
}

/* Copies a table with at most most_pairs entries. Returns false if the table has more entries. First pushes all pairs, because creating the copy with its final
 * size is faster than growing the copy. */
enum { most_pairs = 16 };

static bool clone_few(lua_State *L, int idx, bool reading, bool late, int depth) {
    const int to = lua_gettop(L) + 1;
    int n = 0;
    luaL_checkstack(L, 2 * most_pairs + 8, "a table is nested too deeply");
    lua_pushnil(L); /* reserves the place of the copy on the stack */
    for (lua_pushnil(L); lua_next(L, idx); n++) {
        if (n == most_pairs) {
            lua_settop(L, to - 1);
            return false;
        }
        if (lua_type(L, -1) >= LUA_TTABLE)
            clone_value(L, reading, late, depth);
        lua_pushvalue(L, -2);
    }
    lua_createtable(L, 0, n);
    lua_replace(L, to);
    while (n--)
        lua_rawset(L, to);
    return true;
}

static void clone_many(lua_State *L, int idx, bool reading, bool late, int depth) {
    lua_createtable(L, (int)lua_rawlen(L, idx), 0);
    const int to = lua_gettop(L);
    for (lua_pushnil(L); lua_next(L, idx); walk_set_entry(L, to))
        clone_value(L, reading, late, depth);
}

static void clone_list(lua_State *L, int idx, bool reading, bool late, int depth) {
    const lua_Integer items = (lua_Integer)lua_rawlen(L, idx);
    lua_createtable(L, (int)items, 0);
    const int to = lua_gettop(L);
    for (lua_Integer i = 1; i <= items; i++) {
        if (lua_rawgeti(L, idx, i) >= LUA_TTABLE)
            clone_value(L, reading, late, depth);
        lua_rawseti(L, to, i);
    }
    lval_mark_list(L, to);
}

/* The copy is never a draft, because a draft needs its own metatable. */
static void clone_with_originals(lua_State *L, int idx, bool reading, bool late, int depth) {
    clone_many(L, idx, reading, late, depth);
    originals_copy(L, idx, lua_gettop(L));
    if (originals_is_list(L, idx))
        lval_mark_list(L, -1);
}

static void clone(lua_State *L, int idx, bool reading, bool late, int depth) {
    struct sandbox *b = sandbox_of(L);
    const int most = b->trusted ? deepest : max_depth;
    if (depth > most)
        luaL_error(L, "a table is nested deeper than %d levels, or contains itself", most);
    luaL_checkstack(L, 6, "a table is nested too deeply");
    if (!late)
        draft_expand(L, idx);
    if (sandbox_has_mt(L, idx, b->mt_list))
        clone_list(L, idx, reading, late, depth);
    else if (originals_has(L, idx))
        clone_with_originals(L, idx, reading, late, depth);
    else if (late && !lua_rawlen(L, idx))
        draft_push(L, idx);
    else if (lua_rawlen(L, idx) || !clone_few(L, idx, reading, late, depth))
        clone_many(L, idx, reading, late, depth);
}

void walk_clone(lua_State *L, int idx, bool reading, bool late) {
    clone(L, lua_absindex(L, idx), reading, late, 0);
}

/* --- hash --- */

/* Lua 5.4 stores each string of at most longest_interned bytes only once (LUAI_MAXSHORTLEN in the source code of Lua). So the hash uses the address of a
 * short string instead of its text. The hash stays valid as long as a state refers to the string. */
enum { longest_interned = 40 };

static uint64_t mix(uint64_t h) {
    h ^= h >> 32;
    h *= 0xd6e8feb86659fd93u;
    h ^= h >> 32;
    h *= 0xd6e8feb86659fd93u;
    return h ^ h >> 32;
}

/* Computes two hashes with different seeds. The tag makes the hashes of different types differ. */
static void hash_bytes(char tag, const void *data, size_t len, uint64_t h[2]) {
    const unsigned char *p = data;
    uint64_t a = 0x243f6a8885a308d3u ^ (unsigned char)tag ^ (uint64_t)len << 8, b = 0x13198a2e03707344u ^ a;
    for (; len >= 8; p += 8, len -= 8) {
        uint64_t w;
        memcpy(&w, p, 8);
        a = mix(a ^ w);
        b = mix(b + w) * 0x9e3779b97f4a7c15u;
    }
    uint64_t w = 0;
    memcpy(&w, p, len);
    h[0] = mix(a ^ w);
    h[1] = mix(mix(b + w) ^ 0xa4093822299f31d0u);
}

static struct walk_hash hash_word(uint64_t word, uint64_t seed) {
    return (struct walk_hash){.h = {mix(word ^ seed), word + seed}};
}

/* Hashes a value that is not a table. */
static struct walk_hash hash_scalar(lua_State *L, int idx, int type) {
    struct walk_hash r = {.opaque = 0};
    if (type == LUA_TSTRING) {
        size_t len;
        const char *s = lua_tolstring(L, idx, &len);
        if (len <= longest_interned)
            return hash_word((uint64_t)(uintptr_t)s, 0x243f6a8885a308d3u);
        hash_bytes('s', s, len, r.h);
    } else if (type == LUA_TBOOLEAN) {
        return hash_word((uint64_t)lua_toboolean(L, idx), 0x3f84d5b5b5470917u);
    } else if (type == LUA_TNUMBER) {
        int is;
        const lua_Integer i = lua_tointegerx(L, idx, &is);
        if (is) /* 1 and 1.0 are equal */
            return hash_word((uint64_t)i, 0x082efa98ec4e6c89u);
        const double d = (double)lua_tonumber(L, idx);
        hash_bytes('d', &d, sizeof d, r.h);
    } else {
        bool unobserved;
        const char *text = opaque_text(L, idx, &unobserved);
        hash_bytes(!text ? 'x' : unobserved ? 'o' : 'u', text ? text : "", text ? strlen(text) : 0, r.h);
        r.opaque = 1;
    }
    return r;
}

static const struct walk_hash empty_table = {.h = {0xbe5466cf34e90c6cu, 0xc0ac29b7c97c50ddu}};

/* The hash of a table is a sum over all entries. So the order of the entries does not matter, and an entry can be subtracted from the hash. `sign` is 1 to add
 * an entry, or -1 to subtract it. */
static inline void add_entry(struct walk_hash *sum, int sign, struct walk_hash key, struct walk_hash value) {
    for (int i = 0; i < 2; i++)
        sum->h[i] += (uint64_t)sign * mix(key.h[i] * 0x9e3779b97f4a7c15u + mix(value.h[i] + 0x452821e638d01377u));
    sum->opaque += (size_t)sign * (key.opaque + value.opaque);
    sum->entries += (size_t)sign;
}

static void add_nulls(lua_State *L, int idx, struct walk_hash *sum) {
    if (!originals_has(L, idx))
        return;
    for (lua_pushnil(L); originals_next_null(L, idx);)
        add_entry(sum, 1, hash_scalar(L, -1, lua_type(L, -1)), hash_word(0, 0x9216d5d98979fb1bu));
}

static struct walk_hash hash_table(lua_State *L, int idx, struct walk_known known, int depth);

static inline struct walk_hash hash_value(lua_State *L, int idx, struct walk_known known, int depth) {
    const int type = lua_type(L, idx);
    return type == LUA_TTABLE ? hash_table(L, lua_absindex(L, idx), known, depth + 1) : hash_scalar(L, idx, type);
}

static struct key address_key(lua_State *L, int idx) {
    const uint64_t address = (uint64_t)(uintptr_t)lua_topointer(L, idx);
    return (struct key){{mix(address), address}};
}

const struct walk_hash *walk_find(lua_State *L, int idx, struct walk_known known) {
    return known.hashes ? table_get(known.hashes, address_key(L, idx)) : NULL;
}

static struct walk_hash hash_table(lua_State *L, int idx, struct walk_known known, int depth) {
    const struct walk_hash *had = walk_find(L, idx, known);
    if (had)
        return *had;
    if (depth > deepest)
        luaL_error(L, "a table is nested deeper than %d levels, or contains itself", deepest);
    luaL_checkstack(L, 4, "a table is nested too deeply");
    struct walk_hash sum = empty_table;
    for (lua_pushnil(L); lua_next(L, idx); lua_pop(L, 1))
        add_entry(&sum, 1, hash_value(L, -2, known, depth), hash_value(L, -1, known, depth));
    add_nulls(L, idx, &sum);
    if (known.arena) {
        struct walk_hash *kept = arena_new_of(known.arena, struct walk_hash);
        *kept = sum;
        *table_slot(known.hashes, address_key(L, idx)) = kept;
    }
    return sum;
}

struct walk_hash walk_hash(lua_State *L, int idx, struct walk_known known) {
    return hash_value(L, idx, known, 0);
}

/* --- check that a state contains only data --- */

struct check {
    size_t nodes;
    struct walk_known known;
};

static bool check_value(lua_State *L, struct check *c, int depth, struct walk_hash *ret);

/* Replaces the draft on top of the stack by an ordinary table. If the draft has no changes, the result is the original table. The function then returns false
 * and does not compute the hash. */
static bool check_draft(lua_State *L, struct check *c, int depth, struct walk_hash *ret) {
    const int result = lua_gettop(L), from = result + 1;
    const bool has_changes = draft_unpack(L, result);
    bool copied = false;
    lua_copy(L, from, result);
    for (lua_pushnil(L); has_changes && draft_next_change(L, from + 1); lua_pop(L, 2)) {
        struct walk_hash value;
        const bool gone = lua_isnil(L, -1), hashed = !gone && check_value(L, c, depth + 1, &value);
        lua_pushvalue(L, -2);
        const bool existed = lua_rawget(L, from) != LUA_TNIL; /* stack: key, new value, old value */
        if (draft_is_same(L, -1, -2))
            continue;
        if (!copied) {
            *ret = walk_hash(L, from, c->known);
            lua_createtable(L, 0, (int)ret->entries + !existed);
            lua_replace(L, result);
            for (lua_pushnil(L); lua_next(L, from);)
                walk_set_entry(L, result);
            copied = true;
        }
        const struct walk_hash key = walk_hash(L, -3, c->known);
        if (existed)
            add_entry(ret, -1, key, walk_hash(L, -1, c->known));
        if (!gone)
            add_entry(ret, 1, key, hashed ? value : walk_hash(L, -2, c->known));
        lua_pushvalue(L, -3);
        lua_pushvalue(L, -3);
        lua_rawset(L, result);
    }
    lua_settop(L, result);
    return copied;
}

static struct walk_hash check_table(lua_State *L, struct check *c, int depth) {
    const int idx = lua_gettop(L);
    struct walk_hash sum = empty_table, value;
    for (lua_pushnil(L); lua_next(L, idx);) {
        const int key = lua_type(L, -2);
        const bool can_change = lua_type(L, -1) >= LUA_TTABLE;
        if (key != LUA_TSTRING && !lua_isinteger(L, -2) && !opaque_text(L, -2, NULL))
            luaL_error(L, "the state has a key of type %s, but keys must be strings or integers", view_type(L, -2));
        if (!check_value(L, c, depth + 1, &value))
            value = walk_hash(L, -1, c->known);
        add_entry(&sum, 1, hash_scalar(L, -2, key), value);
        if (can_change)
            walk_set_entry(L, idx); /* lua_next allows assignments to existing keys (https://www.lua.org/manual/5.4/manual.html#pdf-next) */
        else
            lua_pop(L, 1);
    }
    add_nulls(L, idx, &sum);
    return sum;
}

/* Checks the value on top of the stack, and replaces a draft or a read-only view by a table. The key must be below the value on the stack. Returns true if *ret
 * contains the hash (see check_draft). */
static bool check_value(lua_State *L, struct check *c, int depth, struct walk_hash *ret) {
    const int type = lua_type(L, -1);
    if (++c->nodes > max_nodes)
        luaL_error(L, "the state has more than %d values", max_nodes);
    if (type == LUA_TUSERDATA && view_raw(L, -1)) {
        walk_clone(L, -1, false, false);
        lua_replace(L, -3);
        lua_pop(L, 1);
    } else if (type != LUA_TTABLE) {
        if (type == LUA_TUSERDATA ? !strcmp(view_type(L, -1), "userdata") : type == LUA_TFUNCTION || type == LUA_TLIGHTUSERDATA || type == LUA_TTHREAD)
            luaL_error(L, "the state has %s %s at '%s'", type == LUA_TUSERDATA ? "an" : "a", type == LUA_TUSERDATA ? "internal object" : luaL_typename(L, -1),
                       lua_type(L, -2) == LUA_TSTRING ? lua_tostring(L, -2) : "[]");
        *ret = hash_scalar(L, -1, type);
        return true;
    }
    if (depth > max_depth)
        luaL_error(L, "the state is nested deeper than %d levels, or contains itself", max_depth);
    luaL_checkstack(L, 12, "a table is nested too deeply");
    if (is_draft(L, -1))
        return check_draft(L, c, depth, ret);
    *ret = check_table(L, c, depth);
    return true;
}

struct walk_hash walk_check(lua_State *L, struct walk_known known) {
    struct check c = {.known = known};
    struct walk_hash hash;
    return check_value(L, &c, 0, &hash) ? hash : walk_hash(L, -1, known);
}
