#include "lua/model/model_priv.h"

#include "lua/lval.h"

#include <string.h>

/* Sets the value at a path of a model. */

struct job {
    struct model *to;
    const char *path;
    const struct val *v;
    struct mark at;
    struct err *err;
    bool ok;
};

/* Whether the value on top of the stack is a map. The first len bytes of j->path are the path of this value. */
static bool can_have_keys(lua_State *L, struct job *j, size_t len) {
    if (lua_istable(L, -1))
        return true;
    const char *why = opaque_text(L, -1, NULL);
    if (why)
        err_add(j->err, j->at, "unknown-path", "state.%s cannot be set, because '%.*s' is not known: %s", j->path, (int)len, j->path, why);
    else
        err_add(j->err, j->at, "unknown-path", "state.%s cannot be set: '%.*s' is not a map", j->path, (int)len, j->path);
    return false;
}

static bool step_into(lua_State *L, struct job *j, const char *name, const char *path) {
    lua_pushstring(L, name);
    if (lua_rawget(L, -2) == LUA_TNIL) {
        struct diag *d = err_add(j->err, j->at, "unknown-path", "state.%s cannot be set: '%s' does not exist", j->path, path);
        order_keys(L, -2);
        size_t n = lua_rawlen(L, -1), k = 0;
        const char **names = arena_array(j->err->arena, const char *, n);
        for (size_t i = 1; i <= n; i++, lua_pop(L, 1))
            if (lua_rawgeti(L, -1, (lua_Integer)i) == LUA_TSTRING)
                names[k++] = arena_strdup(j->err->arena, lua_tostring(L, -1));
        diag_accepted(j->err, d, name, names, k);
        return false;
    }
    return true;
}

static int do_set_path(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    struct arena *a = j->err->arena;
    model_push_on(L, j->to);
    const char *p = j->path, *dot;
    while ((dot = strchr(p, '.'))) {
        const char *name = arena_strndup(a, p, (size_t)(dot - p));
        if (!step_into(L, j, name, arena_strndup(a, j->path, (size_t)(dot - j->path))) || !can_have_keys(L, j, (size_t)(dot - j->path)))
            return 0;
        lua_remove(L, -2);
        p = dot + 1;
    }
    lua_pushstring(L, p);
    lval_push(L, j->v);
    if (originals_has(L, -3))
        lua_settable(L, -3); /* also removes a null */
    else
        lua_rawset(L, -3);
    parts_forget_all(L);
    model_push_on(L, j->to);
    j->to->hash = walk_check(L, (struct walk_known){0});
    j->to->fresh = true;
    j->ok = true;
    return 0;
}

bool model_set_path(struct model *m, const char *path, const struct val *v, struct mark at, struct err *err) {
    struct job j = {.to = m, .path = path, .v = v, .at = at, .err = err};
    m->plain = m->fresh = false;
    return sandbox_run(m->sandbox, m->sandbox->L, do_set_path, &j, err->arena, NULL, err) == CALL_OK && j.ok;
}
