#include "session/checks/machines.h"

#include "docker/endpoint.h"
#include "io/process.h"
#include "io/ssh/settings.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { most_at_once = 16, timeout_ms = 5000 };

struct lookups {
    struct app *app;
    size_t pending;
};

/* One call of `ssh -G`, which prints the settings for a host after all aliases are resolved (ssh(1)). */
struct lookup {
    struct lookups *all;
    const char *host;    /* as it is written */
    const char *socket;  /* for an engine; NULL for the key `ssh` */
    struct val *machine;
    struct val *engines;
};

static const char *without_user(const char *destination) {
    return strrchr(destination, '@') ? strrchr(destination, '@') + 1 : destination;
}

static const char *hosts_of_jumps(struct arena *a, const char *jumps) {
    const char *hosts = "";
    for (char *rest = arena_strdup(a, jumps); rest;)
        hosts = arena_printf(a, "%s%s%s", hosts, *hosts ? "," : "", without_user(strsep(&rest, ",")));
    return hosts;
}

static struct val *list_of(struct arena *a, const char *text) {
    struct val *list = val_list_new(a);
    val_list_add(a, list, val_str(a, text));
    return list;
}

/* The URLs of one engine have different ports for ssh and TLS. But on this machine, a port can be a tunnel. */
static const struct val *describe_engine(struct arena *a, const char *host, const char *port, const char *socket) {
    const bool is_here = !strcmp(host, "localhost") || !strncmp(host, "127.", 4) || !strcmp(host, "::1");
    const bool is_usual = !strcmp(socket, "/var/run/docker.sock") || !strcmp(socket, "/run/docker.sock");
    return val_str(a, arena_printf(a, "%s%s%s%s", host, is_here ? ":" : "", is_here ? port : "", is_usual ? "" : socket));
}

static const char *find_setting(struct arena *a, const char *settings, const char *name, const char *otherwise) {
    const char *key = arena_printf(a, "\n%s ", name), *found = strstr(settings, key);
    return found ? arena_strndup(a, found + strlen(key), strcspn(found + strlen(key), "\r\n")) : otherwise;
}

static void on_settings(void *ud, const struct process_result *r) {
    const struct lookup *l = ud;
    struct arena *a = l->all->app->arena;
    const char *settings = arena_printf(a, "\n%s", r->out.len ? r->out.data : "");
    const char *host = find_setting(a, settings, "hostname", NULL), *port = find_setting(a, settings, "port", "22");
    const char *jump = find_setting(a, settings, "proxyjump", NULL);
    l->all->pending--;
    if (!host) {
        val_map_set(a, l->machine, "unresolved", val_bool(a, true));
        return;
    }
    if (l->socket) {
        val_list_add(a, l->engines, describe_engine(a, host, port, l->socket));
        return;
    }
    val_map_set(a, l->machine, "ssh", list_of(a, strcmp(port, "22") ? arena_printf(a, "%s port %s", host, port) : host));
    if (jump)
        val_map_set(a, l->machine, "jump", list_of(a, hosts_of_jumps(a, jump)));
}

static void wait_for_lookups(struct lookups *all, size_t most) {
    while (all->pending > most && loop_once(all->app->loop)) {
    }
}

/* words: options, the host and NULL. */
static void look_up(struct lookup spec, const char *const *words) {
    struct arena *a = spec.all->app->arena;
    struct lookup *l = arena_new_of(a, struct lookup);
    const char *const *argv = ssh_settings_argv(a, words);
    *l = spec;
    for (; *words; words++)
        l->host = *words;
    struct val *names = list_of(a, without_user(l->host));
    val_list_add_all(a, names, val_get(l->machine, "names"));
    val_map_set(a, l->machine, "names", names);
    wait_for_lookups(l->all, most_at_once - 1);
    l->all->pending++;
    process_start(l->all->app->loop,
                  &(struct process_spec){.argv = argv, .timeout_ms = timeout_ms, .grace_ms = 1, .done = on_settings, .ud = l});
}

static void add_engines(struct lookups *all, const char *const *urls, const char *ssh_config, struct val *machine) {
    struct arena *a = all->app->arena;
    struct val *engines = val_list_new(a);
    char here[256] = "?";
    gethostname(here, sizeof here - 1);
    for (; urls && *urls; urls++) {
        struct endpoint e;
        const char *why;
        if (!endpoint_parse(a, *urls, &e, &why))
            continue;
        val_map_set(a, machine, "engine", engines);
        if (e.kind == ENDPOINT_SSH)
            look_up((struct lookup){.all = all, .socket = e.path, .machine = machine, .engines = engines},
                    endpoint_ssh_words(a, &e, ssh_config));
        else if (e.kind == ENDPOINT_TCP)
            val_list_add(a, engines, describe_engine(a, e.host, e.port, e.path));
        else
            val_list_add(a, engines, describe_engine(a, here, "", e.path));
    }
}

const struct val *machines_find(struct app *c) {
    struct arena *a = c->arena;
    struct lookups *all = arena_new_of(a, struct lookups);
    struct val *machines = val_map_new(a);
    all->app = c;
    for (const struct site_node *n = c->site->nodes; n < c->site->nodes + c->site->nnodes; n++) {
        struct val *machine = val_map_new(a);
        if (n->address)
            val_map_set(a, machine, "address", list_of(a, n->address));
        if (n->ssh)
            look_up((struct lookup){.all = all, .machine = machine}, n->ssh);
        add_engines(all, c->site->src ? n->engines : c->choice.endpoints, n->ssh_config, machine);
        if (n->ssh || val_len(machine))
            val_map_set(a, machines, n->name, machine);
    }
    wait_for_lookups(all, 0);
    return machines;
}

const struct val *machines_update(struct arena *a, const struct val *old, const struct val *newer) {
    struct val *all = val_map_new(a);
    const struct val *const records[] = {old, newer};
    for (size_t r = 0; r < 2; r++)
        for (size_t i = 0; val_is(records[r], VAL_MAP) && i < val_len(records[r]); i++) {
            const struct val_pair *node = &records[r]->map.pairs[i];
            const struct val *machine = val_get(all, node->key) ? val_get(all, node->key) : val_map_new(a);
            for (size_t k = 0; val_is(node->val, VAL_MAP) && k < val_len(node->val); k++)
                machine = val_map_with(a, machine, node->val->map.pairs[k].key, node->val->map.pairs[k].val);
            val_map_set(a, all, node->key, machine);
        }
    return all;
}

static bool have_common_entry(const struct val *then, const struct val *now) {
    for (size_t i = 0; i < val_len(now); i++)
        if (names_has(then, val_cstr(val_at(now, i))))
            return true;
    return false;
}

bool machines_compare(const struct val *then, const struct val *now, struct buf *out) {
    static const char *const kinds[][2] = {{"ssh", "ssh led to"}, {"jump", "ssh went through"}, {"engine", "the engine was"},
                                           {"address", "the address was"}, {"names", "the host was called"}};
    const size_t len = out->len;
    for (size_t i = 0; i < val_len(now); i++) {
        const struct val_pair *node = &now->map.pairs[i];
        /* Two aliases can lead to one machine, so the names count only if nothing better is known. */
        const bool needs_names = val_get(val_get(then, node->key), "unresolved") || val_get(node->val, "unresolved");
        for (size_t k = 0; k < sizeof kinds / sizeof *kinds; k++) {
            if (!needs_names && !strcmp(kinds[k][0], "names"))
                continue;
            const struct val *was = val_get(val_get(then, node->key), kinds[k][0]), *is = val_get(node->val, kinds[k][0]);
            if (val_cstr(val_at(was, 0)) && val_len(is) && !have_common_entry(was, is))
                buf_printf(out, "  %s: %s %s, now %s\n", node->key, kinds[k][1], val_cstr(val_at(was, 0)), val_cstr(val_at(is, 0)));
        }
    }
    return out->len > len;
}
