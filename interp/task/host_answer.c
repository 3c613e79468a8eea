#include "task/rights.h"

#include "base/redact.h"
#include "value/json.h"

#include <string.h>

static const size_t max_words = 2000; /* maximum number of bytes that a message takes from a plain-text answer */

void answer_take(struct answer *ans, struct op *op, const struct http_result *r) {
    struct arena *a = op->arena;
    ans->r = *r;
    ans->r.message = right_shown(op, arena_strdup(a, r->message ? r->message : ""));
    ans->r.body = arena_strndup(a, r->body ? r->body : "", r->len);
    ans->r.date = r->date ? arena_strdup(a, r->date) : NULL;
    ans->r.certificate = r->certificate ? arena_strdup(a, r->certificate) : NULL;
    ans->r.api_version = NULL;
    /* quorate assumes that a request changed nothing if the server rejected it with a 4xx status */
    op->touched = r->sent && !(r->failure == HTTP_OK && r->status >= 400 && r->status < 500);
}

/* Returns the error message of an answer. Docker sends {"message": …} (https://docs.docker.com/reference/api/engine/version/v1.57/schemas/ErrorResponse/),
 * and registries send {"errors": [{"message": …}]} (https://distribution.github.io/distribution/spec/api/#errors). */
static const char *words_of(struct arena *a, const struct answer *ans, const struct val *body) {
    const struct http_result *r = &ans->r;
    if (r->failure != HTTP_OK)
        return *r->message ? r->message : http_failure_name(r->failure);
    const char *s = val_get_str(body, "message", NULL);
    if (!s)
        s = val_get_str(val_at(val_get(body, "errors"), 0), "message", NULL);
    if (s)
        return s;
    size_t n = r->len < max_words ? r->len : max_words;
    while (n && (r->body[n - 1] == '\n' || r->body[n - 1] == '\r' || r->body[n - 1] == ' '))
        n--;
    return n ? arena_strndup(a, r->body, n) : arena_printf(a, "status %ld without a text", r->status);
}

/* Registers the join tokens and the unlock key in an engine's answer as secrets, so that quorate masks them from now on. */
static void know_tokens(lua_State *L, const struct val *body) {
    const struct val *join = val_get(body, "JoinTokens");
    const char *const tokens[] = {val_get_str(join, "Worker", ""), val_get_str(join, "Manager", ""), val_get_str(body, "UnlockKey", "")}, *why;
    for (size_t i = 0; i < sizeof tokens / sizeof *tokens; i++)
        if (*tokens[i] && !redact_add(tokens[i], strlen(tokens[i]), &why))
            luaL_error(L, "quorate cannot use a token from the engine: %s", why);
}

static const struct task_help fields[] = {
    {"ok", "", "true if the status is 2xx", TASK_READ},
    {"status", "", "the HTTP status, or nil if the answer is missing or incomplete", TASK_READ},
    {"body", "", "the decoded value if the answer is JSON, even with another Content-Type. Otherwise, the body as text", TASK_READ},
    {"message", "", "if ok is false: the error of the server or of the connection", TASK_READ},
    {"failure", "", "the kind of error, such as timeout, if the answer is missing or incomplete. Otherwise, nil", TASK_READ},
    {"unknown", "", "true if a failed request may have changed something: its answer is missing or incomplete, or its status is not 4xx", TASK_READ},
    {"sent", "", "false if no part of the request was sent", TASK_READ},
    {"refused", "", "true if the server's machine has rejected quorate without a status, for example in TLS or ssh",
     TASK_READ},
    {"closed", "", "true if the connection has failed because nothing listens on the port. For an engine: at none of its URLs",
     TASK_READ},
    {"unreachable", "", "true if no route leads to the machine, or the machine has not reacted to the connection", TASK_READ},
    {"date", "", "the Date header, or nil", TASK_READ},
    {"certificate", "", "the server's certificate as PEM, if the request asked for it", TASK_READ},
    {"elapsed", "", "seconds until the end of the answer, or until the error", TASK_READ},
    {"bytes", "", "the length of the file, if the answer was written to a file and is not empty", TASK_READ},
};

const struct task_help *task_answer_help(size_t i) {
    return i < sizeof fields / sizeof *fields ? &fields[i] : NULL;
}

int answer_push(lua_State *L, const struct answer *ans, struct op *op) {
    const struct http_result *r = &ans->r;
    struct arena *a = op->arena;
    const bool answered = r->failure == HTTP_OK, ok = answered && r->status >= 200 && r->status < 300;
    const struct val *body = NULL;
    lua_createtable(L, 0, 9);
    if (!ok || !lval_push_json_maps(L, r->body, r->len)) {
        if (!answered || !r->len || !json_parse(a, "answer", r->body, r->len, &body, err_new(a)))
            body = NULL;
        know_tokens(L, body);
        if (body)
            lval_push(L, body);
        else
            lua_pushlstring(L, r->body, answered ? r->len : 0);
    }
    lua_setfield(L, -2, "body");
    lua_pushboolean(L, ok);
    lua_setfield(L, -2, "ok");
    if (answered) {
        lua_pushinteger(L, r->status);
        lua_setfield(L, -2, "status");
    } else {
        lua_pushstring(L, http_failure_name(r->failure));
        lua_setfield(L, -2, "failure");
    }
    if (!ok) {
        lua_pushstring(L, words_of(a, ans, body));
        lua_setfield(L, -2, "message");
    }
    if (r->file_bytes) {
        lua_pushinteger(L, (lua_Integer)r->file_bytes);
        lua_setfield(L, -2, "bytes");
    }
    if (r->certificate) {
        lua_pushstring(L, r->certificate);
        lua_setfield(L, -2, "certificate");
    }
    if (r->date) {
        lua_pushstring(L, r->date);
        lua_setfield(L, -2, "date");
    }
    lua_pushboolean(L, answered || r->sent);
    lua_setfield(L, -2, "sent");
    lua_pushboolean(L, r->refused);
    lua_setfield(L, -2, "refused");
    lua_pushboolean(L, r->is_unreachable);
    lua_setfield(L, -2, "unreachable");
    lua_pushboolean(L, r->is_port_closed);
    lua_setfield(L, -2, "closed");
    lua_pushboolean(L, !ok && op->changing && op->touched);
    lua_setfield(L, -2, "unknown");
    lua_pushnumber(L, (lua_Number)r->elapsed_ms / 1000);
    lua_setfield(L, -2, "elapsed");
    return 1;
}
