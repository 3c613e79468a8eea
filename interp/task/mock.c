#include "task/mock.h"

#include "lua/library/rights.h"
#include "task/rights.h"

#include <string.h>

struct mock_answer mock_take(struct op *op, const char *node, const char *call) {
    const struct task_mock *mock = op->co->task->spec.world->mock;
    struct mock_answer answer = {0};
    if (!mock->answer(mock->ud, op->arena, node, call, &answer))
        luaL_error(op->co->L, "the test has no answer for this call");
    return answer;
}

int mock_end(struct op *op) {
    const int n = op->kind->push(op->co->L, op);
    op_free(op);
    return n;
}

int mock_request(struct op *op, const char *node, const char *call, struct answer *ret) {
    const struct mock_answer given = mock_take(op, node, call);
    struct http_result r = {.status = (long)val_get_int(given.given, "status", 200), .body = given.text, .len = given.len,
                            .sent = true};
    const char *error = val_get_str(given.given, "error", NULL);
    if (val_get_bool(given.given, "unreachable", false))
        r = (struct http_result){.failure = HTTP_CONNECT, .is_unreachable = true, .message = "the machine gives no answer"};
    else if (error)
        r = (struct http_result){.failure = HTTP_CONNECT, .is_port_closed = true, .message = error};
    answer_take(ret, op, &r);
    return mock_end(op);
}

static const struct {
    const char *name;
    bool has_node;
} file_functions[] = {{"ctx.read", true},  {"ctx.list", true},    {"ctx.disk", true},
                      {"ctx.size", true},  {"ctx.files", false},  {"ctx.stat", false},
                      {"ctx.text", false}, {"ctx.sha256", false}, {"ctx.archive", false}};
enum { nfile_functions = sizeof file_functions / sizeof *file_functions };

static size_t find_file_function(const char *name) {
    size_t i = 0;
    while (i < nfile_functions && strcmp(file_functions[i].name, name) != 0)
        i++;
    return i;
}

bool mock_is_file_function(const char *name) {
    return find_file_function(name) < nfile_functions;
}

/* A test resolves no paths. So it refuses only a path that is certainly outside of the folders in the runbook's permissions. */
static void check_permission(lua_State *L, struct op *op, const char *name, const char *path) {
    static const char kind[] = "file.read:";
    const char *wanted = arena_printf(op->arena, "%s%s", kind, path);
    const struct val *lists[2];
    right_lists(op->co->task, lists);
    for (size_t i = 0; i < val_len(lists[0]); i++) {
        const char *word = val_cstr(val_at(lists[0], i));
        if (word && !strncmp(word, kind, strlen(kind)) && (word[strlen(kind)] != '/' || *path != '/' || strstr(path, "..")))
            return;
    }
    right_need(L, name, wanted);
}

int mock_file_function(lua_State *L, const char *name) {
    static const struct op_kind at_once = {0};
    struct op *op = op_new(L, &at_once, sizeof *op);
    const char *node = file_functions[find_file_function(name)].has_node ? arg_node(L, 1, op->arena, name) : NULL;
    const char *path = arg_text(L, node ? 2 : 1, op->arena, "the path").s;
    if (node && *path != '/')
        return luaL_error(L, "%s: the path '%s' must begin with '/'", name, path);
    check_permission(L, op, name, path);
    const struct val *given = mock_take(op, node, arena_printf(op->arena, "%s %s", name, path)).given;
    const struct val *value = val_get(given, "value");
    if (value) {
        lval_push(L, value);
    } else {
        lua_pushnil(L);
        lua_pushstring(L, val_get_str(given, "error", "the test gives no 'value'"));
    }
    op_free(op);
    return value ? 1 : 2;
}
