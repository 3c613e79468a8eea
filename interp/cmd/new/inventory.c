#include "cmd/new/inventory.h"

#include "base/map.h"
#include "cmd/new/group_vars.h"
#include "cmd/new/inventory_ssh.h"
#include "value/file.h"
#include "value/yaml_edit.h"

#include <arpa/inet.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { max_depth = 100, max_site_mib = 4 /* as in runbook/site/site.c */ };

struct group {
    const char *name;
    const struct val *vars; /* only those for connections and for `become` */
    const struct val *filed; /* the variables in its files below group_vars. NULL: unknown */
    int64_t priority;
    struct group **parents;
    size_t nparents, cap;
    int depth;        /* the length of the longest path from the group `all`. -1: not computed yet */
    size_t last_host; /* the number of the last host for which the group was collected, from 1 */
    size_t last_queued; /* the same for the last host that has reached it through a child */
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
    bool is_export;       /* ansible-inventory has written the JSON. An inventory script knows no group_vars */
    struct map *groups, *hosts;
    struct map *used;     /* has the variables that quorate has read for the present host */
    struct map *warnings; /* text → list of host names */
};

/* ---- groups ---- */

static struct group *group_named(struct reader *r, const char *name) {
    struct group *g = map_get(r->groups, name);
    if (!g) {
        g = arena_new_of(r->arena, struct group);
        *g = (struct group){.name = name, .priority = 1, .depth = strcmp(name, "all") ? -1 : 0};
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

/* The variables of the plugins for connections and for `become` in Ansible 2.14 and community.general, and the removed
 * ansible_sudo. The patterns leave out facts, such as ansible_user_id and ansible_ssh_host_key_rsa_public. */
static bool is_connection_variable(const char *name) {
    static const char *const patterns[] = {
        "connection*", "host", "host_key_checking", "port", "user", "password", "private_key*", "timeout", "pipelining",
        "control_path*", "shell_*", "ssh_*", "sshpass_*", "scp_*", "sftp_*", "paramiko_*", "libssh_*", "winrm_*", "psrp_*",
        "docker_*", "become*", "sudo*", "su", "su_*", "doas_*", "dzdo_*", "ksu_*", "machinectl_*", "pbrun_*", "pfexec_*",
        "pmrun_*", "runas_*", "run0_*", "sesu_*"};
    if (strncmp(name, "ansible_", strlen("ansible_")) != 0 || !fnmatch("ansible_ssh_host_key_*_public*", name, 0))
        return false;
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
        if (!fnmatch(patterns[i], name + strlen("ansible_"), 0))
            return true;
    return false;
}

static const struct val *connection_variables(struct arena *a, const struct val *all) {
    struct val *some = val_map_new(a);
    for (size_t i = 0; val_is(all, VAL_MAP) && i < val_len(all); i++)
        if (is_connection_variable(all->map.pairs[i].key))
            val_map_set(a, some, all->map.pairs[i].key, all->map.pairs[i].val);
    return some;
}

static int64_t read_priority(const struct val *v) {
    if (val_cstr(v))
        return strtoll(val_cstr(v), NULL, 10);
    return val_is(v, VAL_INT) ? v->integer : 1;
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
    g->vars = connection_variables(r->arena, val_get(p->val, "vars"));
    g->priority = read_priority(val_get(val_get(p->val, "vars"), "ansible_group_priority"));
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

/* Whether the exported value can come from this value of a file. Ansible reads YAML 1.1, and exports encrypted texts as maps. */
static bool is_exported_as(const struct val *filed, const struct val *exported) {
    return exported && (filed->kind != unwrapped(exported)->kind || val_equal(filed, unwrapped(exported)));
}

/* An export merges the variables of a group from the inventory and from group_vars, so only this folder shows where each comes
 * from. The folder belongs to the export if it has some of its variables, and no others. */
static void read_group_files(struct reader *r, const struct val *inventory, const char *folder) {
    bool has_some = false, has_others = false;
    for (struct map_iter i = map_iter(r->groups); map_next(&i);) {
        struct group *g = i.value;
        const struct val *exported = val_get(val_get(inventory, g->name), "vars");
        g->filed = group_vars_read(r->arena, folder, g->name);
        for (size_t k = 0; k < val_len(g->filed); k++) {
            const struct val_pair *p = &g->filed->map.pairs[k];
            has_some = true;
            has_others |= is_connection_variable(p->key) ? !is_exported_as(p->val, val_get(exported, p->key))
                                                         : !val_pair(exported, p->key);
        }
    }
    for (struct map_iter i = map_iter(r->groups); map_next(&i);) {
        struct group *g = i.value;
        const struct val *priority = val_get(g->filed, "ansible_group_priority");
        if (!has_some || has_others)
            g->filed = NULL;
        else if (priority && read_priority(priority) == g->priority)
            g->priority = 1; /* Ansible sorts the groups before it reads these files */
    }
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
    const int64_t px = x->priority, py = y->priority;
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
            if (g->parents[k]->last_queued != number) {
                g->parents[k]->last_queued = number;
                *arena_push(r->arena, h->groups, h->ngroups, h->cap) = g->parents[k];
            }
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

/* With --export, the variables stay in their groups. Each file in group_vars overrides each group of the inventory itself, so
 * group_vars/all overrides [web:vars] ("Understanding variable precedence" in
 * https://docs.ansible.com/ansible/latest/playbook_guide/playbooks_variables.html; seen on Ansible 2.14.18). */
static const struct val *group_variable(struct reader *r, const char *host, const char *name) {
    const struct host *h = map_get(r->hosts, host);
    const struct group *winner = NULL, *rival = NULL;
    for (size_t i = 0; i < h->ngroups; i++) {
        const struct group *g = h->groups[i];
        const bool is_filed = val_pair(g->filed, name), is_overridden = winner && val_pair(winner->filed, name) && g->filed;
        if (val_pair(g->vars, name) && (is_filed || !is_overridden))
            winner = g;
    }
    for (size_t i = 0; r->is_export && winner && !val_pair(winner->filed, name) && i < h->ngroups; i++) {
        const struct group *g = h->groups[i];
        const bool can_be_filed = g->filed ? val_pair(g->filed, name) != NULL : val_pair(g->vars, name) != NULL;
        if (can_be_filed && !val_equal(val_get(g->vars, name), val_get(winner->vars, name)))
            rival = g;
    }
    if (rival && !map_get(r->used, name))
        warn(r, host, arena_printf(r->arena, "quorate has taken %s from the group %s. Ansible can take it from %s, if group_vars "
                                   "sets it there. To be sure, convert the inventory without --export", name, winner->name,
                                   rival->name));
    return winner ? val_get(winner->vars, name) : NULL;
}

static const struct val *variable(struct reader *r, const char *host, const char *name) {
    const struct val *v = val_get(val_get(r->hostvars, host), name);
    v = v ? v : group_variable(r, host, name);
    map_put(r->used, name, r->used);
    return val_is_null(v) ? NULL : unwrapped(v);
}

/* Returns the last of the names that has a value, or else the first. Ansible merges each name by itself, and then takes the last
 * one of a plugin's list (_loop_entries in lib/ansible/config/manager.py of 2.14). So an old name in a group overrides a new name
 * of the host. The arguments can be NULL, apart from the first name. */
static const char *last_name(struct reader *r, const char *host, const char *first, const char *second, const char *third) {
    const char *const names[] = {first, second, third};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        first = names[i] && variable(r, host, names[i]) ? names[i] : first;
    return first;
}

/* Returns the text of a variable, or NULL. */
static const char *text_of(struct reader *r, const char *host, const char *name) {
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

/* Returns the options for ssh. The variables and their order are those of _build_command in Ansible 2.14
 * (lib/ansible/plugins/connection/ssh.py). ssh takes the first value of an option, and only ansible_ssh_args comes before the
 * user and the port. */
static struct inventory_options options_of(struct reader *r, const char *host) {
    static const char *const lists[] = {"ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"};
    struct arena *a = r->arena;
    struct inventory_options all = {0};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        const char *text = text_of(r, host, lists[i]);
        const struct inventory_options options = inventory_ssh_options(a, text ? text : "", r->folder);
        if (options.is_invalid)
            warn(r, host, arena_printf(a, "%s is not a list of ssh options, so quorate has left it out", lists[i]));
        if (*options.dropped)
            warn(r, host, arena_printf(a, "quorate has left out these options of %s:%s", lists[i], options.dropped));
        if (i)
            all.kept = arena_printf(a, "%s%s", all.kept, options.kept);
        else
            all = options;
    }
    const char *name = last_name(r, host, "ansible_host_key_checking", "ansible_ssh_host_key_checking", NULL);
    const char *checking = text_of(r, host, name);
    if (checking && !is_true(checking))
        warn(r, host, arena_printf(a, "quorate has left out %s, so ssh must know the key of the host", name));
    return all;
}

/* Returns the name of the variable with this ending that counts for a connection over ssh. */
static const char *ssh_variable(struct reader *r, const char *host, bool is_paramiko, const char *ending) {
    return last_name(r, host, arena_printf(r->arena, "ansible_%s", ending), arena_printf(r->arena, "ansible_ssh_%s", ending),
                     is_paramiko ? arena_printf(r->arena, "ansible_paramiko_%s", ending) : NULL);
}

static const struct val *ssh_of(struct reader *r, const char *name, const char *host, bool is_paramiko) {
    struct arena *a = r->arena;
    const char *user = text_of(r, name, ssh_variable(r, name, is_paramiko, "user"));
    const char *port = text_of(r, name, ssh_variable(r, name, is_paramiko, "port"));
    const char *key = text_of(r, name, ssh_variable(r, name, is_paramiko, "private_key_file"));
    const char *password = last_name(r, name, "ansible_password", "ansible_ssh_pass", "ansible_ssh_password");
    const struct inventory_options options = options_of(r, name);
    if (variable(r, name, password))
        warn(r, name, arena_printf(a, "quorate logs in only with a key or an ssh agent, so it has left out %s", password));
    user = options.has_user && !is_paramiko ? NULL : user;
    port = options.has_port && !is_paramiko ? NULL : port;
    if (!port && !key && !*options.kept)
        return user ? val_printf(a, "%s@%s", user, host) : val_str(a, host);
    struct val *ssh = val_map_new(a);
    val_map_set_text(a, ssh, "host", arena_printf(a, "%s%s", options.kept, host));
    val_map_set_text(a, ssh, "user", user);
    if (port)
        val_map_set(a, ssh, "port", strlen(port) < 6 && !port[strspn(port, "0123456789")] ? val_int(a, strtol(port, NULL, 10))
                                                                                         : val_str(a, port));
    val_map_set_text(a, ssh, "key", key && *key != '~' ? path_join(a, r->folder, key) : key);
    return ssh;
}

/* Whether the variable is not set, or names sudo. */
static bool means_sudo(struct reader *r, const char *host, const char *name) {
    const char *text = text_of(r, host, name);
    const bool is_sudo = text && (!strcmp(text, "sudo") || !fnmatch("ansible.*.sudo", text, 0) || !fnmatch("/*/sudo", text, 0));
    if (!is_sudo && variable(r, host, name))
        warn(r, host, arena_printf(r->arena, "quorate changes the user only with sudo, but %s names another program. "
                                             "Steps run as the user who logs in", name));
    return is_sudo || !variable(r, host, name);
}

static void add_become(struct reader *r, const char *name, struct val *node) {
    if (!is_true(text_of(r, name, "ansible_become")) || !means_sudo(r, name, "ansible_become_method") ||
        !means_sudo(r, name, last_name(r, name, "ansible_become_exe", "ansible_sudo_exe", NULL)))
        return;
    const char *of_user = last_name(r, name, "ansible_become_user", "ansible_sudo_user", NULL), *user = text_of(r, name, of_user);
    const char *password = last_name(r, name, "ansible_become_password", "ansible_become_pass", "ansible_sudo_pass");
    if (user || !variable(r, name, of_user)) /* never use root in place of an unknown user */
        val_map_set(r->arena, node, "become", user && strcmp(user, "root") ? val_str(r->arena, user) : val_bool(r->arena, true));
    if (variable(r, name, password))
        warn(r, name, arena_printf(r->arena, "quorate has left out %s. Add its source to the site: sudo: { password: { from: "
                                             "prompt } }", password));
}

static void warn_about_unused(struct reader *r, const char *host, const struct val *vars) {
    for (size_t i = 0; i < val_len(vars); i++) {
        const char *name = vars->map.pairs[i].key;
        const char *advice = strstr(name, "_ssh_") ? ". If ssh needs it, add an option under 'ssh'" : "";
        if (!strcmp(name, "ansible_become_user") || !strcmp(name, "ansible_sudo_user"))
            advice = ". If steps need this user, give them or the node 'become'";
        if (!map_get(r->used, name) && variable(r, host, name))
            warn(r, host, arena_printf(r->arena, "quorate has left out %s%s", name, advice));
    }
}

static bool is_ssh(const char *connection) {
    const char *dot = strrchr(connection, '.'), *name = dot ? dot + 1 : connection;
    return !strcmp(name, "ssh") || !strcmp(name, "smart") || !strcmp(name, "paramiko") || !strcmp(name, "paramiko_ssh");
}

static const struct val *node_of(struct reader *r, const char *name, const struct host *h) {
    struct arena *a = r->arena;
    struct val *node = val_map_new(a), *groups = val_list_new(a);
    const char *connection = text_of(r, name, "ansible_connection");
    const bool is_paramiko = connection && strstr(connection, "paramiko");
    const char *of_host = ssh_variable(r, name, is_paramiko, "host");
    const char *host = variable(r, name, of_host) ? text_of(r, name, of_host) : name;
    struct in6_addr ignored;
    if (connection && !is_ssh(connection))
        warn(r, name, arena_printf(a, "the connection is %s and not ssh, so steps cannot run commands on this node", connection));
    else if (host)
        val_map_set(a, node, "ssh", ssh_of(r, name, host, is_paramiko));
    if (host && (inet_pton(AF_INET, host, &ignored) == 1 || inet_pton(AF_INET6, host, &ignored) == 1))
        val_map_set_text(a, node, "address", host);
    for (size_t i = 0; i < h->ngroups; i++)
        if (strcmp(h->groups[i]->name, "all") && strcmp(h->groups[i]->name, "ungrouped"))
            val_list_add(a, groups, val_str(a, h->groups[i]->name));
    if (val_len(groups))
        val_map_set(a, node, "groups", groups);
    add_become(r, name, node);
    warn_about_unused(r, name, connection_variables(a, val_get(r->hostvars, name)));
    for (size_t i = 0; i < h->ngroups; i++)
        warn_about_unused(r, name, h->groups[i]->vars);
    return node;
}

static void add_warnings(const struct reader *r) {
    for (struct map_iter i = map_iter(r->warnings); map_next(&i);) {
        const struct val *hosts = i.value;
        const char *more = val_len(hosts) > 1 ? arena_printf(r->arena, " and %zu more", val_len(hosts) - 1) : "";
        err_warn(r->err, mark_none(), "inventory", "%s%s: %s", val_cstr(val_at(hosts, 0)), more, i.key);
    }
}

/* Each node repeats the groups and the options that it inherits, so a short inventory can give a huge site. */
static size_t printed_size(struct arena *a, const char *name, const struct val *node) {
    struct buf text = BUF_INIT;
    yaml_print_entries(val_map_with(a, NULL, name, node), "  ", "\n", &text);
    const size_t size = text.len;
    buf_done(&text);
    return size;
}

const struct val *inventory_nodes(struct arena *a, const struct val *inventory, const char *folder, const char *file,
                                  struct err *err) {
    struct reader r = {.arena = a, .err = err, .hostvars = val_get(val_get(inventory, "_meta"), "hostvars"), .folder = folder,
                       .groups = map_new(a), .hosts = map_new(a), .warnings = map_new(a)};
    for (size_t i = 0; val_is(inventory, VAL_MAP) && i < val_len(inventory); i++)
        if (strcmp(inventory->map.pairs[i].key, "_meta") && !read_group(&r, &inventory->map.pairs[i]))
            return NULL;
    const char *group_vars = group_vars_find(a, file);
    r.is_export = r.hostvars && names_has(val_get(val_get(inventory, "all"), "children"), "ungrouped");
    if (r.is_export && group_vars)
        read_group_files(&r, inventory, group_vars);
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
    size_t size = 0;
    for (struct map_iter i = map_iter(r.hosts); map_next(&i);) {
        r.used = map_new(a);
        complete_groups(&r, i.value, val_len(nodes) + 1);
        const struct val *node = node_of(&r, i.key, i.value);
        size += printed_size(a, i.key, node);
        if (size > (size_t)max_site_mib << 20) {
            struct diag *d = err_add(err, mark_none(), "too-large", "a site can have at most %d MiB, and only %zu of these %zu "
                                     "hosts fit into it", max_site_mib, val_len(nodes), map_count(r.hosts));
            diag_hint(err, d, "make a site for each part of the inventory, with only the hosts and groups of its runbooks");
            return NULL;
        }
        val_map_set(a, nodes, i.key, node);
    }
    add_warnings(&r);
    return nodes;
}
