#include "lua/sandbox/sandbox_priv.h"

/* Lets work fail when memory runs out, without ending the process. The work runs in a protected call of Lua, and mem_none aborts the work by raising
 * a Lua error. Nested protected calls raise this error again (sandbox.c, model.c). */

static const char no_memory; /* the address of this variable is the error value, because raising the error must not allocate memory */

bool sandbox_without_memory(lua_State *L, int status) {
    return status == LUA_ERRMEM || (status == LUA_ERRRUN && lua_touserdata(L, -1) == &no_memory);
}

static void leave(void *ud) {
    struct sandbox *b = ud;
    lua_pushlightuserdata(b->L, (void *)(uintptr_t)&no_memory);
    lua_error(b->L);
}

struct attempt {
    void (*fn)(void *ud);
    void *ud;
};

static int attempt(lua_State *L) {
    const struct attempt *t = lua_touserdata(L, 1);
    t->fn(t->ud);
    return 0;
}

bool sandbox_try(struct sandbox *b, void (*fn)(void *ud), void *ud) {
    struct attempt t = {.fn = fn, .ud = ud};
    if (!lua_checkstack(b->L, 8))
        return false;
    const int top = lua_gettop(b->L), depth = b->depth, trusted = b->trusted, untidy = b->untidy;
    const struct model *model = b->model;
    const struct scope *scope = b->scope;
    const struct expr *expr = b->expr;
    struct arena *scope_arena = b->scope_arena;
    const struct mem_leave before = mem_on_none((struct mem_leave){.fn = leave, .ud = b});
    lua_pushcfunction(b->L, attempt);
    lua_pushlightuserdata(b->L, &t);
    const int status = lua_pcall(b->L, 1, 0, 0);
    (void)mem_on_none(before);
    if (status == LUA_OK)
        return true;
    if (!sandbox_without_memory(b->L, status))
        mem_die(lua_tostring(b->L, -1) ? lua_tostring(b->L, -1) : "internal error: a Lua error was not caught");
    lua_settop(b->L, top);
    b->depth = depth;
    b->trusted = trusted;
    b->model = model;
    b->scope = scope;
    b->expr = expr;
    b->scope_arena = scope_arena;
    while (b->untidy > untidy)
        sandbox_few_states(b);
    sandbox_count(b, true);
    return false;
}
