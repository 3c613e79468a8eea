#include "task/host.h"

#include "base/redact.h"
#include "lua/sandbox/print.h"

/* The functions ctx.log, ctx.progress, ctx.secret and ctx.fail. */

static const char *words(lua_State *L) {
    return lval_text(L, 1); /* prints a secret as *** */
}

int host_log(lua_State *L) {
    const struct task_spec *s = &co_of(L)->task->spec;
    if (!s->log) /* a probe has no place in the journal */
        return print_arguments(L);
    s->log(s->ud, words(L));
    return 0;
}

int host_progress(lua_State *L) {
    const struct task_spec *s = &co_of(L)->task->spec;
    const char *text = words(L);
    if (s->progress)
        s->progress(s->ud, text);
    else if (s->log)
        s->log(s->ud, text);
    return 0;
}

/* Registers a text as a secret, so that quorate masks the text in all output. quorate rejects commands that contain a secret, so a hook could block commands by
 * registering ordinary words. For this reason, hooks use redact_add_limited, which rejects short words and limits the number of secrets. */
int host_secret(lua_State *L) {
    size_t len;
    const char *text = luaL_checklstring(L, 1, &len), *why;
    if (!(co_of(L)->task->spec.def->own ? redact_add_limited : redact_add)(text, len, &why)) {
        lua_pushnil(L);
        lua_pushstring(L, why);
        return 2;
    }
    struct arena *a = arena_new();
    lval_push(L, val_secret(a, val_strn(a, text, len)));
    arena_free(a);
    return 1;
}

int host_fail(lua_State *L) {
    static const char *const accepted[] = {"unknown", "outputs"};
    bool unknown = false;
    lua_settop(L, 2);
    arg_options(L, 2, "ctx.fail", accepted, 2);
    if (lua_istable(L, 2)) {
        if (lua_getfield(L, 2, "outputs") != LUA_TNIL) {
            luaL_checktype(L, -1, LUA_TTABLE);
            co_of(L)->outputs = arg_val(L, -1, co_of(L)->task->arena, "ctx.fail: outputs");
        }
        lua_getfield(L, 2, "unknown");
        unknown = lua_toboolean(L, -1);
    }
    return co_fail(L, lua_isnil(L, 1) ? "the script failed and gave no reason" : words(L), unknown);
}
