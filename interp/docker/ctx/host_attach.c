#include "task/rights.h"

#include "docker/attach.h"
#include "task/host_output.h"

#include <string.h>

static const int64_t default_timeout_ms = 3600 * 1000;

struct attaching {
    struct op op;
    struct attach_spec spec;
    struct attach *attach;
    struct answer answer;      /* the error of the connection, or the engine's answer if the engine rejected the request */
    struct buf out;            /* the first part of standard output. out.data is in the arena */
    const char *err;           /* the last part of standard error */
    size_t err_len;
    uint64_t bytes;
    char sha256[65];
    bool streamed;             /* quorate was connected to the container until the container closed its streams */
};

/* Writes the lines of a container to the log of the run. */
static void on_line(void *ud, bool is_err, const char *line, size_t len) {
    const struct attaching *at = ud;
    const struct task_spec *spec = &at->op.co->task->spec;
    (void)is_err;
    char text[4097]; /* docker/container_output.c limits each line to 4096 bytes (max_line) */
    while (len && line[len - 1] == '\r')
        len--;
    if (!spec->log || !len)
        return;
    memcpy(text, line, len);
    text[len] = 0;
    spec->log(spec->ud, text);
}

static void on_done(void *ud, const struct attach_result *r) {
    struct attaching *at = ud;
    struct arena *a = at->op.arena;
    at->attach = NULL;
    const struct http_result as_answer = {.failure = r->failure, .message = r->message, .status = r->status, .body = r->body, .len = r->body_len, .sent = r->started};
    answer_take(&at->answer, &at->op, &as_answer);
    at->streamed = r->failure == HTTP_OK && (r->status == 101 || r->status == 200);
    /* sending input to a container can also change something */
    at->op.touched = r->started || (at->spec.start && at->streamed) || r->status == 101 || r->status == 200;
    at->out = *r->out;
    at->out.data = arena_strndup(a, r->out->data, r->out->len);
    at->err = arena_strndup(a, r->err->data, r->err->len);
    at->err_len = r->err->len;
    at->bytes = r->bytes;
    memcpy(at->sha256, r->sha256, sizeof at->sha256);
    op_finished(&at->op);
}

static void attaching_start(struct op *op) {
    struct attaching *at = (struct attaching *)op;
    const struct task_world *w = op->co->task->spec.world;
    at->spec.line = on_line;
    at->spec.done = on_done;
    at->spec.ud = at;
    at->attach = attach_start(w->loop, w->engines, &at->spec);
}

static void attaching_cancel(struct op *op) {
    attach_cancel(((struct attaching *)op)->attach);
}

static int attaching_push(lua_State *L, struct op *op) {
    const struct attaching *at = (struct attaching *)op;
    if (at->streamed) { /* do not use answer_push, because status 101 means success here */
        lua_createtable(L, 0, 6);
        lua_pushboolean(L, true);
        lua_setfield(L, -2, "ok");
        lua_pushinteger(L, at->answer.r.status);
        lua_setfield(L, -2, "status");
    } else {
        answer_push(L, &at->answer, op);
    }
    if (!at->spec.output_file)
        output_set_field(L, op, "stdout", "the container", &at->out, 0);
    lua_pushlstring(L, at->err, at->err_len);
    lua_setfield(L, -2, "stderr");
    lua_pushinteger(L, (lua_Integer)at->bytes);
    lua_setfield(L, -2, "bytes");
    lua_pushstring(L, at->sha256);
    lua_setfield(L, -2, "sha256");
    return 1;
}

static const struct op_kind attaching_kind = {.start = attaching_start, .cancel = attaching_cancel, .push = attaching_push};

static struct text option(lua_State *L, struct arena *a, const char *name) {
    struct text t = {0};
    const char *what = lua_pushfstring(L, "engine:attach: %s", name);
    lua_getfield(L, 3, name);
    if (!lua_isnil(L, -1))
        t = arg_text(L, lua_gettop(L), a, what);
    lua_settop(L, 3);
    return t;
}

int host_engine_attach(lua_State *L) {
    static const char *const accepted[] = {"start", "stdin", "stdin_text", "stdout", "timeout"};
    const char *node = engine_node(L, "engine:attach");
    co_may_change(L, "engine:attach");
    right_need(L, "engine:attach", "docker.write");
    struct attaching *at = op_new(L, &attaching_kind, sizeof *at);
    struct arena *a = at->op.arena;
    lua_settop(L, 3);
    arg_options(L, 3, "engine:attach", accepted, sizeof accepted / sizeof *accepted);
    at->spec.node = arena_strdup(a, node);
    const struct text id = arg_text(L, 2, a, "the container");
    if (id.secret || !*id.s || id.s[strspn(id.s, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-")] || strlen(id.s) > 128)
        return luaL_error(L, "engine:attach: '%s' is not the ID or name of a container", id.secret ? "***" : id.s);
    at->spec.container = id.s;
    if (lua_istable(L, 3)) {
        lua_getfield(L, 3, "start");
        at->spec.start = lua_toboolean(L, -1);
        lua_settop(L, 3);
        const struct text file = option(L, a, "stdin"), input = option(L, a, "stdin_text"), out = option(L, a, "stdout");
        if (file.s && input.s)
            return luaL_error(L, "engine:attach: use only one of stdin (a file) and stdin_text (a text)");
        at->spec.input_file = file.s ? right_file(L, "engine:attach", &at->op, file.s, RIGHT_READ) : NULL;
        at->spec.input = input.s;
        at->spec.input_len = input.len;
        at->spec.output_file = out.s ? right_file(L, "engine:attach", &at->op, out.s, RIGHT_WRITE) : NULL;
    }
    at->spec.timeout_ms = arg_timeout(L, 3, "engine:attach", default_timeout_ms);
    at->op.changing = true;
    at->op.label = arena_printf(a, "%s container %s", at->spec.node, id.s);
    return op_wait(L, &at->op);
}
