#define _GNU_SOURCE /* memmem */
#include "cmd/new/machine_facts.h"

#include "base/base64.h"
#include "value/json.h"

#include <arpa/inet.h>
#include <string.h>

static const int64_t command_ms = 15 * 1000;

struct command {
    struct arena *arena;
    const char *output;
    bool has_ended;
};

static void on_end(void *ud, const struct shell_result *r) {
    struct command *command = ud;
    command->has_ended = true;
    if (!r->process.error && !r->process.exit_status && r->process.out.data)
        command->output = arena_strdup(command->arena, r->process.out.data);
}

/* Returns the output of a command on the engine's machine, or NULL. A socket can be forwarded from another machine, so the shell
 * must have the engine's host name. */
static const char *run(struct app *c, const char *engine, const struct val *info, const char *script, const char *argument) {
    if (shells_kind(c->task_world.shells, engine) == SHELL_NONE)
        return NULL;
    const char *checked = arena_printf(c->arena, "PATH=$PATH:/usr/sbin:/sbin; [ \"$(uname -n)\" = \"$0\" ] && %s", script);
    const char *const argv[] = {"sh", "-c", checked, val_get_str(info, "Name", ""), argument, NULL};
    struct command *command = arena_new_of(c->arena, struct command);
    command->arena = c->arena;
    const struct process_spec process = {.argv = argv, .timeout_ms = command_ms, .ud = command};
    shell_start(c->task_world.shells, &(struct shell_spec){.node = engine, .process = process, .done = on_end});
    while (!command->has_ended && loop_once(c->loop)) {
    }
    return command->output;
}

/* The files are described at read_stored_members in stdlib/swarm/functions/read_engine_files.lua. */
const struct val *machine_complete_info(struct app *c, const char *engine, const struct val *info) {
    struct arena *a = c->arena;
    const struct val *swarm = val_get(info, "Swarm"), *stored = NULL;
    if (strcmp(val_get_str(swarm, "LocalNodeState", ""), "locked") != 0)
        return info;
    const char *root = val_get_str(info, "DockerRootDir", "");
    const char *state = run(c, engine, info, "cat \"$1/swarm/state.json\"", root);
    const char *pem = run(c, engine, info, "grep -v '^-----' \"$1/swarm/certificates/swarm-node.crt\" | tr -d '\\n'", root);
    size_t len;
    const char *certificate = pem ? base64_decode(a, pem, strlen(pem), &len) : NULL;
    if (!certificate || !state || !json_parse(a, "state.json", state, strlen(state), &stored, err_new(a)))
        return info;
    struct val *managers = val_list_new(a);
    const char *own = NULL;
    for (size_t i = 0; val_is(stored, VAL_LIST) && i < val_len(stored); i++) {
        const char *id = val_get_str(val_at(stored, i), "node_id", "");
        struct val *manager = val_map_new(a);
        val_map_set(a, manager, "NodeID", val_str(a, id));
        val_map_set(a, manager, "Addr", val_str(a, val_get_str(val_at(stored, i), "addr", "")));
        val_list_add(a, managers, manager);
        if (*id && memmem(certificate, len, id, strlen(id)))
            own = id;
    }
    if (!own)
        return info;
    swarm = val_map_with(a, val_map_with(a, swarm, "NodeID", val_str(a, own)), "RemoteManagers", managers);
    return val_map_with(a, info, "Swarm", swarm);
}

/* See is_public in stdlib/common/lib/address.lua. */
static bool is_public(const char *address) {
    struct in_addr v4;
    if (inet_pton(AF_INET, address, &v4) != 1)
        return false;
    const uint32_t n = ntohl(v4.s_addr);
    return n >> 24 != 10 && n >> 20 != 0xac1 && n >> 16 != 0xc0a8 && n >> 22 != 0x191;
}

/* `ip route get` prints "local ADDRESS …" for an address of the machine, and otherwise "… src SOURCE …" (ip-route(8)). */
const char *machine_present_address(struct app *c, const char *engine, const struct val *info, const char *address) {
    const char *route = run(c, engine, info, "ip route get \"$1\"", address), *src = route ? strstr(route, " src ") : NULL;
    if (route && !strncmp(route, "local ", strlen("local ")))
        return address;
    if (!src)
        return NULL;
    src += strlen(" src ");
    const char *source = arena_strndup(c->arena, src, strspn(src, "0123456789abcdef.:"));
    return !*source ? NULL : is_public(address) && !is_public(source) ? address : source;
}
