#include "task/rights.h"

#include "task/mock.h"

#include <string.h>

/* The functions of ctx, with the texts that `quorate doc` prints. */

static const struct host {
    struct task_help help;
    lua_CFunction fn;
} hosts[] = {
    {{"ctx.docker", "(node)", "returns the engine of a node, with the functions get, post, delete and attach", TASK_READ}, host_docker},
    {{"ctx.carry_lock", "(node)",
      "call it while an engine is stopped, if it will start with another data root. The run then sets its lock there again",
      TASK_CHANGE}, host_carry_lock},
    {{"engine:get", "(path[, {timeout = seconds, newest_api = true, to = FILE}])",
      "sends a read request to the engine and returns an answer. `to` (only in actions) writes the body to a file. The default timeout is 30 seconds, and "
      "1 hour with a file. `newest_api` uses the engine's own newest API version, so that a Spec can be written back without losing fields",
      TASK_READ}, host_engine_get},
    {{"engine:post", "(path[, body[, {timeout = seconds, newest_api = true, file = FILE}]])",
      "sends a request that changes something. If the body is a table, it is sent as JSON. `file` sends a tar archive instead of a body. "
      "`timeout` and `newest_api` are the same as in engine:get", TASK_CHANGE}, host_engine_post},
    {{"engine:delete", "(path[, {timeout = seconds, newest_api = true}])",
      "sends a request that removes something. `timeout` and `newest_api` are the same as in engine:get", TASK_CHANGE}, host_engine_delete},
    {{"engine:attach", "(container[, {start, stdin = FILE, stdin_text, stdout = FILE, timeout}])",
      "connects to the input and output of a container until the container ends. `start` also starts the container. The input is the file `stdin` or the text "
      "`stdin_text`. `stdout` writes the output to a file. The default timeout is 1 hour. "
      "Returns {ok, status, stdout, stderr, bytes, sha256, message, failure}. For the container's exit status, use POST …/wait. "
      "A script cannot use `stdout` if it is longer than 1 MiB, because quorate then marks it as unobserved. `stderr` has at most the last 256 KiB",
      TASK_CHANGE}, host_engine_attach},
    {{"ctx.http", "{url, method, headers, body, timeout, ca, cert, key, insecure, user, password, certificate, reads, raw, proxy, "
      "connect = \"HOST:PORT\"}",
      "sends a request and returns an answer. The default method is GET, and the default timeout is 30 seconds. If the body is a table, it is sent as JSON. "
      "Probes can only use GET, HEAD, and POST with `reads = true`, which promises that the request changes nothing. "
      "`ca` is a file with the only trusted certificates. `cert` and `key` are the files of a client certificate. `insecure` accepts any certificate. `user` and `password` are for basic "
      "authentication. `connect` replaces the host and port in the URL for the connection. "
      "`proxy` is as in host.http, but hooks cannot use it. "
      "With `certificate = true`, the answer has the server's certificate. With `raw = true`, it also has `text`, the body before decoding",
      TASK_READ}, host_http},
    {{"ctx.exec", "{argv, on, stdin, stdin_file, stdout = FILE, env, cwd, become, timeout, reads}",
      "runs a command on the operator's machine, or on the node `on`. The input is the text `stdin` or the file `stdin_file`. `env` adds variables to the "
      "environment. Secrets may be in `stdin` and `env`. `become` is true or a user, for sudo. The default timeout is 600 "
      "seconds. "
      "Returns {ok, status, stdout, stderr, message, failure, cause, sent}. `sent` is false if the command has certainly not "
      "started, and `start_error` is then the reason. "
      "`failure` is connect, become, start, timeout, signal or file. After a failed ssh login, `cause` is resolve, "
      "unreachable, refused, host_key, login, silent (no answer through a jump host) or "
      "other. If stdout goes to a file, the result has {bytes, sha256} instead of the text. "
      "A script cannot use an output of more than 4 MiB, because quorate marks it as unobserved. "
      "`reads = true` promises that the command changes nothing. Probes can use only such commands, and Ctrl-C can still stop "
      "an action after them",
      TASK_READ}, host_exec},
    {{"ctx.read", "(node, path[, max])",
      "returns the text of a file on a node, or nil and the reason. The file can have at most `max` bytes (default: 1 MiB)", TASK_READ}, host_read},
    {{"ctx.list", "(node, path)", "returns the sorted names in a folder on a node, or nil and the reason", TASK_READ}, host_list},
    {{"ctx.disk", "(node, path)", "returns {total, free} of the file system with this path, in bytes, or nil and the reason. "
      "If it counts its inodes, the result also has total_inodes and free_inodes", TASK_READ}, host_disk},
    {{"ctx.size", "(node, path)", "returns the size of a file on a node in bytes, or nil and the reason", TASK_READ}, host_size},
    {{"ctx.files", "(path)", "returns the sorted names in a folder on the operator's machine, or nil and the reason", TASK_READ}, host_files},
    {{"ctx.stat", "(path)", "returns {size, modified, kind, mode} of a file on the operator's machine, or nil and the reason", TASK_READ}, host_stat},
    {{"ctx.text", "(path[, max])",
      "returns the text of a file on the operator's machine, or nil and the reason. The file can have at most `max` bytes (default: 1 MiB)", TASK_READ}, host_text},
    {{"ctx.sha256", "(path)", "returns the SHA-256 checksum of a file on the operator's machine, or nil and the reason", TASK_READ}, host_sha256},
    {{"ctx.archive", "(path[, {members = names}])",
      "reads a tar, tar.gz or zip archive to its end and returns {ok, message, format, entries, bytes, first, names, members}. In the result, `members` has "
      "the texts of the files that the option `members` names",
      TASK_READ}, host_archive},
    {{"ctx.write", "(path, text)",
      "writes a file on the operator's machine atomically, so other programs never see a partial file. Returns true, or nil and the reason",
      TASK_CHANGE}, host_write},
    {{"ctx.rename", "(from, to)", "renames a file on the operator's machine and syncs its folder", TASK_CHANGE}, host_rename},
    {{"ctx.remove", "(path)", "removes a file on the operator's machine, if it exists", TASK_CHANGE}, host_remove},
    {{"ctx.temporary", "(path)",
      "removes a file on the operator's machine now, and again when the action ends, also after a failure, a timeout or "
      "Ctrl-C. To keep the file, rename it",
      TASK_CHANGE}, host_temporary},
    {{"ctx.mkdir", "(path)", "creates a folder on the operator's machine, if it does not exist", TASK_CHANGE}, host_mkdir},
    {{"ctx.decrypt_pkcs8", "(der, password)",
      "decrypts a private key in the format PKCS #8 (PBES2 with PBKDF2), and returns the plain key in DER. After a failure, "
      "returns nil, the reason, and whether the password is wrong",
      TASK_READ}, host_decrypt_pkcs8},
    {{"ctx.open_secretbox", "(box, nonce, key)",
      "decrypts a secretbox of NaCl, and returns its content. After a failure, returns nil, the reason, and whether the key is "
      "wrong",
      TASK_READ}, host_open_secretbox},
    {{"ctx.crc32c", "(text[, crc])", "returns the CRC-32C of a text. `crc` is the result for the bytes before this text",
      TASK_READ}, host_crc32c},
    {{"ctx.sleep", "(seconds)", "waits for this number of seconds", TASK_READ}, host_sleep},
    {{"ctx.now", "()", "returns the time in milliseconds since 1970", TASK_READ}, host_now},
    {{"ctx.remember", "(value)",
      "stores a value in the journal. If the outcome of the step is unknown and it begins again, ctx.run.remembered has the value",
      TASK_CHANGE}, host_remember},
    {{"ctx.log", "(text)", "in an action, writes a line to the journal. In a probe, works like print. -v shows both",
      TASK_READ}, host_log},
    {{"ctx.secret", "(text)",
      "returns the text as a secret. From now on, quorate prints the text as ***. Returns nil and the reason if quorate cannot hide the text",
      TASK_READ}, host_secret},
    {{"ctx.progress", "(text)", "shows the progress of the script", TASK_READ}, host_progress},
    {{"ctx.all", "{name = function, …}",
      "runs all functions at the same time, waits for all of them, and returns {name = result, …}. Fails if one of them fails", TASK_READ}, host_all},
    {{"ctx.fail", "(message[, {unknown = true, outputs}])",
      "ends the task with the outcome failed. With `unknown`, the outcome is unknown, because a change may have happened. "
      "Otherwise later steps can read `outputs`", TASK_READ}, host_fail},
    {{"ctx.nodes", "", "{name = {name, address, labels, shell}}: the nodes of the site", TASK_READ}, NULL},
    {{"ctx.site", "",
      "the site, with the same fields as in expressions. The settings of a family also have its secrets and TLS settings: "
      "quorate doc family. `clusters` has `system` and `with` of each cluster, without secrets. `backups` is the key of the "
      "site file", TASK_READ}, NULL},
    {{"ctx.run", "",
      "the run, with the same fields as in expressions. In actions, it also has step, attempt, accepted (the rules of "
      "--accept-risk), secret (the step's key), timeout in seconds if the step has one, and since. since is the time "
      "(as of ctx.now) at which the step began, also if a crash or Ctrl-C came in between. It begins anew with a retry, and "
      "if a setup around the step has run again",
      TASK_READ}, NULL},
};
enum { nhosts = sizeof hosts / sizeof *hosts };

const struct task_help *task_help(size_t i) {
    return i < nhosts ? &hosts[i].help : NULL;
}

static bool has_prefix(const char *s, const char *prefix) {
    return !strncmp(s, prefix, strlen(prefix));
}

static int return_all(lua_State *L, int status, lua_KContext k) {
    (void)status;
    (void)k;
    return lua_gettop(L);
}

/* Calls a function of the library with ctx as its first argument. Upvalues: the function and ctx. */
static int call_with_ctx(lua_State *L) {
    lua_pushvalue(L, lua_upvalueindex(1));
    lua_pushvalue(L, lua_upvalueindex(2));
    lua_rotate(L, 1, 2);
    lua_callk(L, lua_gettop(L) - 1, LUA_MULTRET, 0, return_all);
    return lua_gettop(L);
}

/* Pushes a former function of ctx that is now in the library. old_names.lua lists these functions. */
static bool push_moved_function(lua_State *L) {
    struct library *lib = lua_touserdata(L, lua_upvalueindex(1));
    const struct def *d = lib ? library_moved_function(lib, L, lua_pushfstring(L, "ctx.%s", lval_text(L, 2))) : NULL;
    if (!d)
        return false;
    lua_rawgeti(L, LUA_REGISTRYINDEX, d->fn[FN_CALL]);
    lua_pushvalue(L, 1);
    lua_pushcclosure(L, call_with_ctx, 2);
    return true;
}

static int unknown_member(lua_State *L) {
    if (push_moved_function(L))
        return 1;
    const char *names[nhosts];
    size_t n = 0;
    for (size_t i = 0; i < nhosts; i++)
        if (has_prefix(hosts[i].help.name, "ctx."))
            names[n++] = hosts[i].help.name + strlen("ctx.");
    const char *name = lval_text(L, 2);
    return luaL_error(L, "ctx has no '%s'%s", name, push_near(L, name, names, n));
}

static int read_only(lua_State *L) {
    return luaL_error(L, "a script cannot change ctx");
}

static void push_data(lua_State *L, const struct val *v) {
    if (val_is(v, VAL_MAP))
        lval_push(L, v);
    else
        lua_newtable(L);
}

void ctx_push_methods(lua_State *L) {
    lua_newtable(L);
    for (size_t i = 0; i < nhosts; i++)
        if (has_prefix(hosts[i].help.name, "engine:")) {
            lua_pushcfunction(L, hosts[i].fn);
            lua_setfield(L, -2, hosts[i].help.name + strlen("engine:"));
        }
}

/* Calls a function of ctx. Upvalues: the `struct host`, and the ctx that contains the function. */
static int call_host(lua_State *L) {
    const struct host *h = lua_touserdata(L, lua_upvalueindex(1));
    require_own_ctx(L, h->help.name, lua_upvalueindex(2));
    if (h->help.rights == TASK_CHANGE)
        co_may_change(L, h->help.name);
    if (co_of(L)->task->spec.world->mock && mock_is_file_function(h->help.name))
        return mock_file_function(L, h->help.name);
    return h->fn(L);
}

/* Functions of ctx use the permissions of the running task, so quorate rejects the ctx of another task. */
void require_own_ctx(lua_State *L, const char *name, int ctx) {
    lua_rawgeti(L, LUA_REGISTRYINDEX, co_of(L)->task->ctx);
    if (!lua_rawequal(L, -1, ctx))
        luaL_error(L, "%s: this ctx belongs to another task and works only there [right-not-granted]", name);
    lua_pop(L, 1);
}

void ctx_push(lua_State *L, struct task *t) {
    const struct task_world *w = t->spec.world;
    luaL_checkstack(L, 8, NULL);
    lua_newtable(L);
    lua_pushvalue(L, -1);
    t->ctx = luaL_ref(L, LUA_REGISTRYINDEX);
    for (size_t i = 0; i < nhosts; i++) {
        const struct task_help *h = &hosts[i].help;
        if (!hosts[i].fn || !has_prefix(h->name, "ctx."))
            continue;
        lua_pushlightuserdata(L, (void *)(uintptr_t)&hosts[i]);
        lua_pushvalue(L, -2);
        lua_pushcclosure(L, call_host, 2);
        lua_setfield(L, -2, h->name + strlen("ctx."));
    }
    push_data(L, w->nodes);
    lua_setfield(L, -2, "nodes");
    push_data(L, right_site(t));
    lua_setfield(L, -2, "site");
    push_data(L, w->run);
    if (t->spec.step) {
        lua_pushstring(L, t->spec.step);
        lua_setfield(L, -2, "step");
        lua_pushinteger(L, t->spec.attempt);
        lua_setfield(L, -2, "attempt");
        lua_pushboolean(L, t->spec.secret);
        lua_setfield(L, -2, "secret");
    }
    if (t->spec.memory.value) {
        lval_push(L, t->spec.memory.value);
        lua_setfield(L, -2, "remembered");
    }
    if (t->spec.since) {
        lua_pushinteger(L, t->spec.since);
        lua_setfield(L, -2, "since");
    }
    if (t->spec.step && t->spec.timeout_ms) {
        lua_pushnumber(L, (lua_Number)t->spec.timeout_ms / 1000);
        lua_setfield(L, -2, "timeout");
    }
    lua_setfield(L, -2, "run");
    lua_createtable(L, 0, 2);
    lua_pushlightuserdata(L, w->lib);
    lua_pushcclosure(L, unknown_member, 1);
    lua_setfield(L, -2, "__index");
    lua_pushcfunction(L, read_only);
    lua_setfield(L, -2, "__newindex");
    lua_setmetatable(L, -2);
}
