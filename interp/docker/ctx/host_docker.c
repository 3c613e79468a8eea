#include "task/rights.h"

#include "task/mock.h"

#include <string.h>

static const int64_t default_timeout_ms = 30 * 1000, file_timeout_ms = 3600 * 1000;

struct call {
    struct op op;
    struct engine_call spec;
    struct engine_request *request;
    struct answer answer;
};

static void on_answer(void *ud, const struct http_result *r) {
    struct call *c = ud;
    c->request = NULL;
    answer_take(&c->answer, &c->op, r);
    op_finished(&c->op);
}

static void call_start(struct op *op) {
    struct call *c = (struct call *)op;
    c->spec.done = on_answer;
    c->spec.ud = c;
    c->request = engines_call(op->co->task->spec.world->engines, &c->spec);
}

static void call_cancel(struct op *op) {
    engines_cancel(((struct call *)op)->request);
}

static int call_push(lua_State *L, struct op *op) {
    return answer_push(L, &((struct call *)op)->answer, op);
}

static const struct op_kind call_kind = {.start = call_start, .cancel = call_cancel, .push = call_push};

const char *engine_node(lua_State *L, const char *name) {
    if (lua_type(L, 1) != LUA_TUSERDATA || !luaL_testudata(L, 1, "quorate.engine"))
        luaL_error(L, "call %s with a colon on the result of ctx.docker(node)", name);
    lua_getiuservalue(L, 1, 1);
    lua_getiuservalue(L, 1, 2);
    require_own_ctx(L, name, lua_gettop(L));
    const char *node = lua_tostring(L, -2); /* the userdata of the engine keeps the string alive */
    lua_pop(L, 2);
    return node;
}

/* Reads an option that names a file on the operator's machine. Returns the path, or NULL. */
static const char *file_option(lua_State *L, struct op *op, int options, const char *key, const char *name, enum right_use use) {
    if (!key || !lua_istable(L, options))
        return NULL;
    lua_getfield(L, options, key);
    const char *path = NULL;
    if (!lua_isnil(L, -1)) {
        const char *what = lua_pushfstring(L, "%s: %s", name, key);
        path = arg_text(L, lua_gettop(L) - 1, op->arena, what).s;
        if (!*path)
            luaL_error(L, "%s is an empty path", what);
        path = right_file(L, name, op, path, use);
    }
    lua_settop(L, options);
    return path;
}

static bool flag_option(lua_State *L, int options, const char *key, const char *name) {
    if (!lua_istable(L, options))
        return false;
    const int type = lua_getfield(L, options, key);
    if (type != LUA_TNIL && type != LUA_TBOOLEAN)
        luaL_error(L, "%s: %s must be true or false, not a %s", name, key, luaL_typename(L, -1));
    const bool is_set = lua_toboolean(L, -1);
    lua_settop(L, options);
    return is_set;
}

/* Calls an engine. `body` and `options` are stack indices. `body` is 0 if the method has no body. `file` is the key of the option that contains a path, or
 * NULL. GET writes the body of the answer to the file at this path. POST sends the file as the body. */
static int call_engine(lua_State *L, const char *name, const char *method, int body, int options, const char *file) {
    const char *const accepted[] = {"timeout", "newest_api", file};
    const char *node = engine_node(L, name);
    const bool changing = strcmp(method, "GET") != 0;
    if (changing)
        co_may_change(L, name);
    right_need(L, name, changing ? "docker.write" : "docker.read");
    struct call *c = op_new(L, &call_kind, sizeof *c);
    struct arena *a = c->op.arena;
    lua_settop(L, options);
    c->spec.node = arena_strdup(a, node);
    const struct text path = arg_text(L, 2, a, "the path");
    if (path.s[0] != '/' || strpbrk(path.s, " \r\n\t"))
        return luaL_error(L, "%s: the path '%s' must begin with '/' and must not contain spaces", name, path.secret ? "***" : path.s);
    c->spec.method = method;
    c->spec.path = path.s;
    if (body && lua_istable(L, body) && !strncmp(path.s, "/containers/create", 18)) { /* all users of the machine can see the command in the list of processes (ps(1)) */
        const struct val *v = arg_val(L, body, a, "the body");
        if (arg_tells(val_get(v, "Cmd")) || arg_tells(val_get(v, "Entrypoint")))
            return luaL_error(L, "%s: the container's command contains a secret, which every user of the machine could read. Pass the secret in Env or stdin",
                              name);
    }
    c->spec.body = body ? arg_body(L, body, a, "the body").s : NULL;
    lua_settop(L, options);
    arg_options(L, options, name, accepted, file ? 3 : 2);
    c->spec.newest_api = flag_option(L, options, "newest_api", name);
    const char *file_path = file_option(L, &c->op, options, file, name, changing ? RIGHT_READ : RIGHT_WRITE);
    if (file_path && !changing) {
        co_may_change(L, lua_pushfstring(L, "%s with '%s'", name, file));
        c->spec.to_file = file_path;
    } else if (file_path && c->spec.body) {
        return luaL_error(L, "%s: the option '%s' provides the body, so the body argument must be nil", name, file);
    } else {
        c->spec.body_file = file_path;
    }
    c->spec.timeout_ms = arg_timeout(L, options, name, file_path ? file_timeout_ms : default_timeout_ms);
    c->op.changing = changing;
    c->op.label = arena_printf(a, "%s %s %s", c->spec.node, method, path.secret ? "***" : path.s);
    if (c->op.co->task->spec.world->mock)
        return mock_request(&c->op, c->spec.node, c->op.label + strlen(c->spec.node) + 1, &c->answer);
    return op_wait(L, &c->op);
}

int host_engine_get(lua_State *L) {
    return call_engine(L, "engine:get", "GET", 0, 3, "to");
}

int host_engine_post(lua_State *L) {
    return call_engine(L, "engine:post", "POST", 3, 4, "file");
}

int host_engine_delete(lua_State *L) {
    return call_engine(L, "engine:delete", "DELETE", 0, 3, NULL);
}

static int no_method(lua_State *L) {
    static const char *const names[] = {"get", "post", "delete", "attach"};
    const char *name = lval_text(L, 2);
    return luaL_error(L, "an engine has no '%s'%s (its functions are get, post, delete and attach)", name, push_near(L, name, names, 4));
}

static void push_metatable(lua_State *L) {
    if (luaL_getmetatable(L, "quorate.engine") == LUA_TTABLE)
        return;
    lua_pop(L, 1);
    lua_newtable(L);
    ctx_push_methods(L);
    lua_createtable(L, 0, 1);
    lua_pushcfunction(L, no_method);
    lua_setfield(L, -2, "__index");
    lua_setmetatable(L, -2);
    lua_setfield(L, -2, "__index");
    lua_pushvalue(L, -1);
    lua_setfield(L, LUA_REGISTRYINDEX, "quorate.engine");
}

int host_docker(lua_State *L) {
    static const struct op_kind at_once = {0};
    struct op *op = op_new(L, &at_once, sizeof *op);
    const char *node = arg_node(L, 1, op->arena, "ctx.docker");
    lua_newuserdatauv(L, 0, 2);
    lua_pushstring(L, node);
    lua_setiuservalue(L, -2, 1);
    lua_rawgeti(L, LUA_REGISTRYINDEX, op->co->task->ctx);
    lua_setiuservalue(L, -2, 2);
    push_metatable(L);
    lua_setmetatable(L, -2);
    op_free(op);
    return 1;
}

int host_carry_lock(lua_State *L) {
    static const struct op_kind at_once = {0};
    co_may_change(L, "ctx.carry_lock");
    right_need(L, "ctx.carry_lock", "docker.write");
    struct op *op = op_new(L, &at_once, sizeof *op);
    const char *node = arg_node(L, 1, op->arena, "ctx.carry_lock");
    if (op->co->task->spec.world->lock)
        quorum_lock_carry(op->co->task->spec.world->lock, node);
    op_free(op);
    return 0;
}
