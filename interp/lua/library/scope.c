#include "lua/library/library_priv.h"

#include "lua/alias.h"
#include "lua/lval.h"

#include <string.h>

/* The names of an expression's scope, such as `inputs` and `steps`. */

static int steps_newindex(lua_State *L) {
    return luaL_error(L, "the results of steps cannot be changed");
}

static const struct val *read_step(lua_State *L, const char *id) {
    struct sandbox *b = sandbox_of(L);
    const struct val *v = b->scope && b->scope->step ? b->scope->step(b->scope->ud, b->scope_arena, id) : NULL;
    if (!v)
        luaL_error(L, "the result of the step '%s' cannot be read here", id);
    return v;
}

/* Whether the expression reads the list steps.ID.items only to count it, or in the form items[…]. */
static bool reads_single_items(const struct expr *e, const char *id) {
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        const bool is_step = !strcmp(r->names[0], "steps") && (r->n == 1 || !strcmp(r->names[1], id));
        const bool is_counted = is_step && !e->alias && r->at && !strncmp(e->text + r->at - 1, "#steps", 6) && !r->call;
        const bool is_whole_list = r->n == 3 && !strcmp(r->names[2], "items") && !r->dynamic && !is_counted;
        if (!strcmp(r->names[0], "_ENV") || (is_step && (r->n < 3 || is_whole_list)))
            return false;
    }
    return !e->hides_names;
}

/* Stands for steps.ID.items, and converts only the item that is read. Otherwise each item of a loop would convert the outputs of
 * all items of an earlier loop. The user values are the ID, and the items so far. */
static int items_index(lua_State *L) {
    int is_integer = 0;
    opaque_raise(L, 2);
    const lua_Integer i = lua_type(L, 2) == LUA_TNUMBER ? lua_tointegerx(L, 2, &is_integer) : 0;
    if (!is_integer || i < 1)
        return 0;
    lua_getiuservalue(L, 1, 1);
    lua_getiuservalue(L, 1, 2);
    if (lua_rawgeti(L, 4, i) == LUA_TNIL) {
        lval_push(L, val_at(val_get(read_step(L, lua_tostring(L, 3)), "items"), (size_t)i - 1));
        lua_pushvalue(L, -1);
        lua_rawseti(L, 4, i);
    }
    view_read(L);
    return 1;
}

static int items_len(lua_State *L) {
    lua_getiuservalue(L, 1, 1);
    lua_pushinteger(L, (lua_Integer)val_len(val_get(read_step(L, lua_tostring(L, -1)), "items")));
    return 1;
}

static void push_step(lua_State *L, const char *id, bool wants_single_items) {
    const struct val *v = read_step(L, id);
    if (!wants_single_items || !val_is(val_get(v, "items"), VAL_LIST)) {
        lval_push(L, v);
        return;
    }
    lval_push(L, val_map_with(sandbox_of(L)->scope_arena, v, "items", val_bool(sandbox_of(L)->scope_arena, true)));
    lua_newuserdatauv(L, 0, 2);
    lua_pushstring(L, id);
    lua_setiuservalue(L, -2, 1);
    lua_newtable(L);
    lua_setiuservalue(L, -2, 2);
    luaL_setmetatable(L, "quorate.items");
    lua_setfield(L, -2, "items");
}

static int steps_index(lua_State *L) {
    struct sandbox *b = sandbox_of(L);
    const char *id = luaL_checkstring(L, 2);
    if (!b->scope || !b->scope->step)
        return luaL_error(L, "'steps' cannot be read here");
    const bool wants_single_items = b->expr && reads_single_items(b->expr, id);
    lua_settop(L, 2);
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->scope_names);
    lua_pushfstring(L, wants_single_items ? "steps.%s[]" : "steps.%s", id);
    lua_pushvalue(L, -1);
    if (lua_rawget(L, 3) != LUA_TNIL)
        return 1;
    lua_pop(L, 1);
    push_step(L, id, wants_single_items);
    view_read(L);
    lua_pushvalue(L, -1);
    lua_insert(L, 4);
    lua_rawset(L, 3);
    return 1;
}

static void push_lasting_value(lua_State *L, const struct val *v) {
    struct sandbox *b = sandbox_of(L);
    if (!b->lasting) {
        lua_newtable(L);
        b->lasting = luaL_ref(L, LUA_REGISTRYINDEX);
    }
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->lasting);
    if (lua_rawgetp(L, -1, v) == LUA_TNIL) {
        lua_pop(L, 1);
        lval_push(L, v);
        lua_pushvalue(L, -1);
        lua_rawsetp(L, -3, v);
    }
    lua_replace(L, -2);
}

/* Whether the expression reads the map `name` only in the form name.FIELD. */
static bool reads_only_fields(const struct expr *e, const char *name) {
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++)
        if (!strcmp(r->names[0], "_ENV") || (r->n == 1 && !strcmp(r->names[0], name)))
            return false;
    return !e->hides_names;
}

/* Converts only the fields that the running expression names. Otherwise each item of a loop over a long input would convert the
 * whole list, just to read another input. */
static void push_read_fields(lua_State *L, const char *name, const struct val *v) {
    const struct expr *e = sandbox_of(L)->expr;
    if (!e || v->kind != VAL_MAP || val_unknown_provider(v) || val_unobserved_why(v) || !reads_only_fields(e, name)) {
        lval_push(L, v);
        return;
    }
    lua_newtable(L);
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        if (strcmp(r->names[0], name) != 0)
            continue;
        const struct val *field = val_get(v, r->names[1]);
        if (lua_getfield(L, -1, r->names[1]) == LUA_TNIL && !val_is_null(field)) {
            lua_pushstring(L, r->names[1]);
            lval_push(L, field);
            originals_store(L, -4, field);
        }
        lua_pop(L, 1);
    }
}

bool expr_reads_family(struct library *lib, const struct expr *e, const char *family) {
    if (!lib || !e || !library_family(lib, family))
        return false;
    struct arena *a = arena_new();
    bool is_found = false;
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++)
        is_found |= r->n > 1 && !strcmp(r->names[0], family) && library_has(lib, arena_printf(a, "%s.%s", family, r->names[1]));
    arena_free(a);
    return is_found;
}

bool scope_push_name(lua_State *L, const char *name) {
    struct sandbox *b = sandbox_of(L);
    const struct scope *s = b->scope;
    static const char *const names[] = {"state", "inputs", "site", "run", "item", "index", "steps"};
    size_t i = 0;
    if (b->expr && b->expr->alias && !strcmp(name, CLUSTER_ALIAS) && !expr_reads_family(b->lib, b->expr, name)) {
        lval_push(L, alias_value(b->scope_arena, b->expr->alias));
        view_read(L);
        return true;
    }
    while (i < sizeof names / sizeof *names && strcmp(names[i], name) != 0)
        i++;
    if (i == sizeof names / sizeof *names) {
        const struct val *further = s ? val_get(s->names, name) : NULL;
        const bool is_vars = !strcmp(name, "vars"); /* a site can have a family with this name, which is older */
        if (!further || (is_vars && expr_reads_family(b->lib, b->expr, name)))
            return false;
        if (is_vars)
            push_read_fields(L, name, further);
        else
            lval_push(L, further);
        view_read(L);
        return true;
    }
    if (!s)
        luaL_error(L, "'%s' cannot be read here", name);
    lua_rawgeti(L, LUA_REGISTRYINDEX, b->scope_names);
    if (lua_getfield(L, -1, name) != LUA_TNIL) {
        lua_remove(L, -2);
        return true;
    }
    lua_pop(L, 1);
    const struct val *v[] = {NULL, s->inputs, s->site, s->run, s->item};
    if (i == 0 && s->state) {
        model_push_on(L, s->state);
        view_read(L);
    } else if (i == 5 && s->index > 0)
        lua_pushinteger(L, (lua_Integer)s->index);
    else if (i == 6) {
        lua_newuserdatauv(L, 0, 0);
        luaL_setmetatable(L, "quorate.steps");
    } else if (i >= 1 && i <= 4 && v[i]) {
        if (s->lasting && !b->reads_secrets)
            push_lasting_value(L, v[i]);
        else if (i == 4)
            lval_push(L, v[i]);
        else
            push_read_fields(L, name, v[i]);
        view_read(L);
    } else
        luaL_error(L, i == 4 || i == 5 ? "'%s' exists only inside a step with for_each or try_each"
                                       : "'%s' cannot be read here", name);
    lua_pushvalue(L, -1);
    lua_setfield(L, -3, name);
    lua_remove(L, -2);
    return true;
}

void scope_open(struct sandbox *b, lua_State *L) {
    static const luaL_Reg steps[] = {{"__index", steps_index}, {"__newindex", steps_newindex}, {0}};
    static const luaL_Reg items[] = {{"__index", items_index}, {"__len", items_len}, {"__newindex", steps_newindex}, {0}};
    const void *unused;
    sandbox_new_metatable(L, "quorate.items", items, &unused);
    sandbox_new_metatable(L, "quorate.steps", steps, &unused);
    lua_pop(L, 2);
    lua_newtable(L);
    b->scope_names = luaL_ref(L, LUA_REGISTRYINDEX);
}
