#include "cmd/new/inventory.h"

#include "base/map.h"
#include "cmd/new/inventory_ssh.h"
#include "value/file.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { max_depth = 100 };

struct group {
    const char *name;
    const struct val *vars;
    struct group **parents;
    size_t nparents, cap;
    int depth;        /* the length of the longest path from the group `all`. -1: not computed yet */
    size_t last_host; /* the number of the last host for which the group was collected, from 1 */
};

struct host {
    struct group **groups;
    size_t ngroups, cap;
};

struct reader {
    struct arena *arena;
    struct err *err;
    const struct val *hostvars;
    const char *folder;
    struct map *groups, *hosts;
    struct map *warnings; /* text → list of host names */
};

/* ---- groups ---- */

static struct group *group_named(struct reader *r, const char *name) {
    struct group *g = map_get(r->groups, name);
    if (!g) {
        g = arena_new_of(r->arena, struct group);
        *g = (struct group){.name = name, .depth = strcmp(name, "all") ? -1 : 0};
        map_put(r->groups, name, g);
    }
    return g;
}

static struct host *host_named(struct reader *r, const char *name) {
    if (!map_get(r->hosts, name))
        map_put(r->hosts, name, arena_new_of(r->arena, struct host));
    return map_get(r->hosts, name);
}

/* Ansible marks texts from untrusted sources as {"__ansible_unsafe": TEXT}. */
static const struct val *unwrapped(const struct val *v) {
    return val_get(v, "__ansible_unsafe") ? val_get(v, "__ansible_unsafe") : v;
}

static bool is_names(const struct val *list) {
    for (size_t i = 0; val_is(list, VAL_LIST) && i < val_len(list); i++)
        if (!val_cstr(unwrapped(val_at(list, i))))
            return false;
    return !list || val_is(list, VAL_LIST);
}

static bool read_group(struct reader *r, const struct val_pair *p) {
    const struct val *hosts = val_is(p->val, VAL_LIST) ? p->val : val_get(p->val, "hosts");
    const struct val *children = val_get(p->val, "children");
    if (!is_names(hosts) || !is_names(children) || !(hosts || val_is(p->val, VAL_MAP))) {
        err_add(r->err, mark_none(), "bad-inventory", "the group '%s' does not have lists of names under 'hosts' and 'children'",
                p->key);
        return false;
    }
    struct group *g = group_named(r, p->key);
    g->vars = val_get(p->val, "vars");
    for (size_t i = 0; i < val_len(hosts); i++) {
        struct host *h = host_named(r, val_cstr(unwrapped(val_at(hosts, i))));
        *arena_push(r->arena, h->groups, h->ngroups, h->cap) = g;
    }
    for (size_t i = 0; i < val_len(children); i++) {
        struct group *child = group_named(r, val_cstr(unwrapped(val_at(children, i))));
        *arena_push(r->arena, child->parents, child->nparents, child->cap) = g;
    }
    return true;
}

static bool set_depth(struct reader *r, struct group *g, int level) {
    int depth = 1;
    if (g->depth >= 0)
        return true;
    if (level > max_depth) {
        err_add(r->err, mark_none(), "bad-inventory", "the group '%s' contains itself, or is more than %d levels deep", g->name,
                max_depth);
        return false;
    }
    for (size_t i = 0; i < g->nparents; i++) {
        if (!set_depth(r, g->parents[i], level + 1))
            return false;
        depth = g->parents[i]->depth >= depth ? g->parents[i]->depth + 1 : depth;
    }
    g->depth = depth;
    return true;
}

/* Ansible merges the variables of groups by depth, then by priority, then by name. The last group wins ("How variables are
 * merged" in https://docs.ansible.com/ansible/latest/inventory_guide/intro_inventory.html). */
static int by_precedence(const void *a, const void *b) {
    const struct group *x = *(struct group *const *)a, *y = *(struct group *const *)b;
    const int64_t px = val_get_int(x->vars, "ansible_group_priority", 1), py = val_get_int(y->vars, "ansible_group_priority", 1);
    return x->depth != y->depth ? x->depth - y->depth : px != py ? (px > py) - (px < py) : strcmp(x->name, y->name);
}

/* Adds the groups around the host's groups, removes duplicates, and sorts the groups by precedence. */
static void complete_groups(struct reader *r, struct host *h, size_t number) {
    struct host all = {0};
    *arena_push(r->arena, h->groups, h->ngroups, h->cap) = group_named(r, "all");
    for (size_t i = 0; i < h->ngroups; i++) { /* the list grows during the loop */
        struct group *g = h->groups[i];
        if (g->last_host == number)
            continue;
        g->last_host = number;
        *arena_push(r->arena, all.groups, all.ngroups, all.cap) = g;
        for (size_t k = 0; k < g->nparents; k++)
            *arena_push(r->arena, h->groups, h->ngroups, h->cap) = g->parents[k];
    }
    *h = all;
    if (h->ngroups)
        qsort(h->groups, h->ngroups, sizeof *h->groups, by_precedence);
}

/* ---- variables ---- */

static void warn(struct reader *r, const char *host, const char *text) {
    if (!map_get(r->warnings, text))
        map_put(r->warnings, text, val_list_new(r->arena));
    val_list_add(r->arena, map_get(r->warnings, text), val_str(r->arena, host));
}

static const struct val *variable(const struct reader *r, const char *host, const char *name) {
    const struct host *h = map_get(r->hosts, host);
    const struct val *v = val_get(val_get(r->hostvars, host), name);
    for (size_t i = h->ngroups; !v && i-- > 0;) /* with --export, the variables stay in their groups */
        v = val_get(h->groups[i]->vars, name);
    return val_is_null(v) ? NULL : unwrapped(v);
}

/* Returns the text of a variable, or NULL. preferred: another name of the variable, which Ansible reads first; or NULL. */
static const char *text_of(struct reader *r, const char *host, const char *preferred, const char *name) {
    if (preferred && variable(r, host, preferred))
        name = preferred;
    const struct val *v = variable(r, host, name);
    const char *text = v ? val_cstr(val_as_text(r->arena, v)) : NULL;
    if (v && (!text || strstr(text, "{{") || strstr(text, "{%"))) {
        warn(r, host, arena_printf(r->arena, "%s is a template or is encrypted, so quorate has left it out. Add it by hand",
                                   name));
        return NULL;
    }
    return text && *text ? text : NULL;
}

static bool is_true(const char *text) {
    static const char *const words[] = {"true", "yes", "on", "y", "t", "1"};
    for (size_t i = 0; text && i < sizeof words / sizeof *words; i++)
        if (!strcasecmp(text, words[i]))
            return true;
    return false;
}

/* ---- nodes ---- */

/* Returns the options for ssh, each with a space after it. The variables and their order are those of Ansible 2.10
 * (https://docs.ansible.com/ansible/2.10/collections/ansible/builtin/ssh_connection.html). */
static const char *options_of(struct reader *r, const char *host) {
    static const char *const lists[] = {"ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"};
    static const char *const others[] = {"ansible_ssh_executable", "ansible_ssh_timeout", "ansible_timeout",
        "ansible_ssh_pkcs11_provider", "ansible_paramiko_proxy_command", "ansible_private_key", "ansible_ssh_private_key"};
    struct arena *a = r->arena;
    const char *all = "";
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        const char *text = text_of(r, host, NULL, lists[i]);
        const struct inventory_options options = inventory_ssh_options(a, text ? text : "", r->folder);
        if (options.is_invalid)
            warn(r, host, arena_printf(a, "%s is not a list of ssh options, so quorate has left it out", lists[i]));
        if (*options.dropped)
            warn(r, host, arena_printf(a, "quorate has left out these options of %s:%s", lists[i], options.dropped));
        all = arena_printf(a, "%s%s", all, options.kept);
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (variable(r, host, others[i]))
            warn(r, host, arena_printf(a, "quorate has left out %s. If ssh needs it, add an option under 'ssh'", others[i]));
    const char *checking = text_of(r, host, "ansible_ssh_host_key_checking", "ansible_host_key_checking");
    if (checking && !is_true(checking))
        warn(r, host, "quorate has left out ansible_host_key_checking, so ssh must know the key of the host");
    return all;
}

static const struct val *ssh_of(struct reader *r, const char *name, const char *host) {
    struct arena *a = r->arena;
    const char *user = text_of(r, name, "ansible_ssh_user", "ansible_user");
    const char *port = text_of(r, name, "ansible_ssh_port", "ansible_port");
    const char *key = text_of(r, name, "ansible_ssh_private_key_file", "ansible_private_key_file");
    const char *options = options_of(r, name);
    if (variable(r, name, "ansible_password") || variable(r, name, "ansible_ssh_pass") ||
        variable(r, name, "ansible_ssh_password"))
        warn(r, name, "quorate logs in only with a key or an ssh agent, so it has left out the password");
    if (!port && !key && !*options)
        return user ? val_printf(a, "%s@%s", user, host) : val_str(a, host);
    struct val *ssh = val_map_new(a);
    val_map_set_text(a, ssh, "host", arena_printf(a, "%s%s", options, host));
    val_map_set_text(a, ssh, "user", user);
    if (port)
        val_map_set(a, ssh, "port", strlen(port) < 6 && !port[strspn(port, "0123456789")] ? val_int(a, strtol(port, NULL, 10))
                                                                                         : val_str(a, port));
    val_map_set_text(a, ssh, "key", key && *key != '~' ? path_join(a, r->folder, key) : key);
    return ssh;
}

static void add_become(struct reader *r, const char *name, struct val *node) {
    if (!is_true(text_of(r, name, NULL, "ansible_become")))
        return;
    const char *method = text_of(r, name, NULL, "ansible_become_method"), *user = text_of(r, name, NULL, "ansible_become_user");
    if (method && strcmp(method, "sudo") && strcmp(method, "ansible.builtin.sudo"))
        warn(r, name, arena_printf(r->arena, "quorate changes the user only with sudo, not with %s", method));
    else if (user || !variable(r, name, "ansible_become_user")) /* never use root in place of an unknown user */
        val_map_set(r->arena, node, "become", user && strcmp(user, "root") ? val_str(r->arena, user) : val_bool(r->arena, true));
    if (variable(r, name, "ansible_become_password") || variable(r, name, "ansible_become_pass"))
        warn(r, name, "quorate needs sudo without a password, so it has left out the password");
}

static bool is_ssh(const char *connection) {
    const char *dot = strrchr(connection, '.'), *name = dot ? dot + 1 : connection;
    return !strcmp(name, "ssh") || !strcmp(name, "smart") || !strcmp(name, "paramiko") || !strcmp(name, "paramiko_ssh");
}

static const struct val *node_of(struct reader *r, const char *name, const struct host *h) {
    struct arena *a = r->arena;
    struct val *node = val_map_new(a), *groups = val_list_new(a);
    const char *connection = text_of(r, name, NULL, "ansible_connection");
    const char *host = text_of(r, name, "ansible_ssh_host", "ansible_host");
    const bool has_host = variable(r, name, "ansible_ssh_host") || variable(r, name, "ansible_host");
    struct in6_addr ignored;
    if (!has_host)
        host = name;
    if (connection && !is_ssh(connection))
        warn(r, name, arena_printf(a, "the connection is %s and not ssh, so steps cannot run commands on this node", connection));
    else if (host)
        val_map_set(a, node, "ssh", ssh_of(r, name, host));
    if (host && (inet_pton(AF_INET, host, &ignored) == 1 || inet_pton(AF_INET6, host, &ignored) == 1))
        val_map_set_text(a, node, "address", host);
    for (size_t i = 0; i < h->ngroups; i++)
        if (strcmp(h->groups[i]->name, "all") && strcmp(h->groups[i]->name, "ungrouped"))
            val_list_add(a, groups, val_str(a, h->groups[i]->name));
    if (val_len(groups))
        val_map_set(a, node, "groups", groups);
    add_become(r, name, node);
    return node;
}

static void add_warnings(const struct reader *r) {
    for (struct map_iter i = map_iter(r->warnings); map_next(&i);) {
        const struct val *hosts = i.value;
        const char *more = val_len(hosts) > 1 ? arena_printf(r->arena, " and %zu more", val_len(hosts) - 1) : "";
        err_warn(r->err, mark_none(), "inventory", "%s%s: %s", val_cstr(val_at(hosts, 0)), more, i.key);
    }
}

const struct val *inventory_nodes(struct arena *a, const struct val *inventory, const char *folder, struct err *err) {
    struct reader r = {.arena = a, .err = err, .hostvars = val_get(val_get(inventory, "_meta"), "hostvars"), .folder = folder,
                       .groups = map_new(a), .hosts = map_new(a), .warnings = map_new(a)};
    for (size_t i = 0; val_is(inventory, VAL_MAP) && i < val_len(inventory); i++)
        if (strcmp(inventory->map.pairs[i].key, "_meta") && !read_group(&r, &inventory->map.pairs[i]))
            return NULL;
    for (size_t i = 0; val_is(r.hostvars, VAL_MAP) && i < val_len(r.hostvars); i++)
        (void)host_named(&r, r.hostvars->map.pairs[i].key);
    for (struct map_iter i = map_iter(r.groups); map_next(&i);)
        if (!set_depth(&r, i.value, 0))
            return NULL;
    if (!map_count(r.hosts)) {
        err_add(err, mark_none(), "bad-inventory", "the inventory has no hosts");
        return NULL;
    }
    struct val *nodes = val_map_new(a);
    for (struct map_iter i = map_iter(r.hosts); map_next(&i);) {
        complete_groups(&r, i.value, val_len(nodes) + 1);
        val_map_set(a, nodes, i.key, node_of(&r, i.key, i.value));
    }
    add_warnings(&r);
    return nodes;
}
