#include "cmd/new/new_clusters.h"

#include "runbook/load.h"
#include "runbook/site/health.h"
#include "runbook/site/system.h"
#include "session/discovery.h"
#include "ui/plan/screen.h"
#include "ui/terminal/out.h"
#include "ui/terminal/para.h"
#include "value/yaml_edit.h"
#include "value/yaml_print.h"

#include <ctype.h>
#include <string.h>

/* ---- names ---- */

static const char *make_identifier(struct arena *a, const char *text) {
    char *name = arena_strdup(a, text);
    for (char *s = name; *s; s++)
        *s = isalnum((unsigned char)*s) ? *s : '_';
    return name;
}

static bool is_free(struct app *c, const char *name, const struct val *entries) {
    struct loading trial = {.arena = c->arena, .err = err_new(c->arena)};
    name_check(&trial, mark_none(), name, "the name of a cluster");
    return !trial.err->nerrors && !val_get(entries, name) && !site_layer(c->site, name) &&
           !system_named(&c->loader, name) && cluster_declare(c->lib, name);
}

static const char *choose_name(struct app *c, const struct val *cluster, const struct val *entries) {
    struct arena *a = c->arena;
    const char *own = make_identifier(a, val_get_str(cluster, "name", ""));
    const char *member = make_identifier(a, val_get_str(cluster, "member", ""));
    const bool is_taken = val_get(entries, own) || site_layer(c->site, own);
    const char *name = is_taken ? arena_printf(a, "%s_%s", own, member) : own;
    for (int n = 1; !is_free(c, name, entries); n++)
        name = n == 1 ? arena_printf(a, "my_%s", own) : arena_printf(a, "my_%s_%d", own, n);
    return name;
}

static const struct val *list_members(struct arena *a, const struct val *cluster) {
    struct val *alone = val_list_new(a);
    val_list_add(a, alone, val_get(cluster, "member"));
    return val_get(cluster, "members") ? val_get(cluster, "members") : alone;
}

static void add_entry(struct app *c, struct val *entries, const struct val *cluster, const struct val *members,
                      const struct val *shared) {
    struct arena *a = c->arena;
    struct val *entry = val_map_new(a), *with = val_map_new(a);
    val_map_set_all(a, with, shared);
    val_map_set_all(a, with, val_get(cluster, "with"));
    val_map_set_text(a, entry, "system", discovery_system(c));
    val_map_set(a, entry, "members", val_get(cluster, "members") ? val_get(cluster, "members") : members);
    if (val_get(cluster, "needs") && (!c->site || site_has_engines(c->site)))
        val_map_set(a, entry, "needs", val_get(cluster, "needs"));
    val_map_set(a, entry, "with", with);
    val_map_set(a, entries, choose_name(c, cluster, entries), entry);
}

/* ---- a new site ---- */

static struct endpoint endpoint_of(struct arena *a, const struct machine *m) {
    struct endpoint e = {0};
    const char *why;
    (void)endpoint_parse(a, m->way, &e, &why);
    return e;
}

static const char *describe_login(struct arena *a, const struct machine *m) {
    const struct endpoint e = endpoint_of(a, m);
    const char *line = "ssh";
    if (e.kind != ENDPOINT_SSH)
        return "";
    for (const char *const *word = endpoint_ssh_words(a, &e, NULL); *word; word++)
        line = arena_printf(a, "%s %s", line, arena_shell_word(a, *word));
    return line;
}

static struct machine *machine_named(const struct machines *all, const char *name) {
    size_t i = 0;
    while (strcmp(all->items[i]->name, name) != 0)
        i++;
    return all->items[i];
}

struct new_clusters new_clusters_find(struct search *s) {
    struct app *c = s->c;
    struct arena *a = c->arena;
    struct discovery_place *places = arena_array(a, struct discovery_place, s->all.n + 1);
    size_t n = 0;
    for (struct machine **m = s->all.items; m < s->all.items + s->all.n; m++)
        if ((*m)->way && (*m)->host && shells_kind(c->task_world.shells, (*m)->engine) != SHELL_NONE)
            places[n++] = (struct discovery_place){.node = (*m)->name, .shell = (*m)->engine, .host = (*m)->host,
                                                   .socket = endpoint_of(a, *m).path};
    struct new_clusters result = {.found = discovery_run(c, places, n)};
    const struct val *clusters = val_get(result.found, "clusters");
    struct val *logins = val_map_new(a), *entries = val_map_new(a);
    for (size_t i = 0; i < val_len(clusters); i++) {
        const struct val *members = list_members(a, val_at(clusters, i));
        for (size_t k = 0; k < val_len(members); k++) {
            const struct machine *m = machine_named(&s->all, val_cstr(val_at(members, k)));
            val_map_set_text(a, logins, m->name, describe_login(a, m));
        }
    }
    const bool is_swarm = !search_is_outside_swarm(s);
    result.setup = val_len(logins) ? discovery_describe_setup(c, val_get(result.found, "needs"), logins, is_swarm) : NULL;
    for (size_t i = 0; result.setup && i < val_len(clusters); i++) {
        struct machine *m = machine_named(&s->all, val_get_str(val_at(clusters, i), "member", ""));
        const char *group = val_get_str(result.setup, "group", "");
        if (val_len(logins) > 1)
            group = arena_printf(a, "%s_%s", group, make_identifier(a, m->name));
        if (!val_get(val_at(clusters, i), "members"))
            m->group = group;
        add_entry(c, entries, val_at(clusters, i), val_printf(a, "${{ site.groups.%s }}", group), val_get(result.setup, "with"));
    }
    result.entries = entries;
    return result;
}

void new_clusters_print(struct app *c, const struct new_clusters *n, struct buf *out) {
    if (!n->setup)
        return;
    buf_adds(out, "\nsettings:\n");
    yaml_print_entries(val_get(n->setup, "settings"), "  ", "\n", out);
    buf_addc(out, '\n');
    new_site_add_comment(out, "", val_get_str(n->setup, "comment", ""));
    yaml_print(val_map_with(c->arena, NULL, "clusters", n->entries), out);
}

static void add_sentences(struct app *c, const struct val *sentences, struct buf *out) {
    for (size_t i = 0; i < val_len(sentences); i++)
        para_line(out, c->style, 0, 2, LOOK_PLAIN, arena_printf(c->arena, "Left out on %s.", val_cstr(val_at(sentences, i))));
}

void new_clusters_describe(struct app *c, const struct new_clusters *n, struct buf *out) {
    const struct val *clusters = val_get(n->found, "clusters"), *unread = val_get(n->found, "unread");
    if (val_len(n->entries))
        buf_printf(out, "%zu new cluster%s of the system %s:\n", val_len(n->entries), val_len(n->entries) == 1 ? "" : "s",
                   discovery_system(c));
    for (size_t i = 0; i < val_len(n->entries); i++) {
        const char *name = n->entries->map.pairs[i].key, *own = val_get_str(val_at(clusters, i), "name", "");
        const char *origin = strcmp(name, own) ? arena_printf(c->arena, ", for %s", own) : "";
        const struct val *members = list_members(c->arena, val_at(clusters, i));
        struct val *names = val_map_new(c->arena);
        for (size_t k = 0; k < val_len(members); k++)
            val_map_set(c->arena, names, val_cstr(val_at(members, k)), val_null());
        para_line(out, c->style, 2, 4, LOOK_PLAIN,
                  arena_printf(c->arena, "%s%s on %s", name, origin, names_text(c->arena, names)));
    }
    add_sentences(c, val_get(n->found, "gaps"), out);
    add_sentences(c, val_get(n->found, "notes"), out);
    for (size_t i = 0; i < val_len(unread); i++)
        para_line(out, c->style, 0, 2, LOOK_PLAIN, arena_printf(c->arena, "quorate cannot look for applications on %s: %s",
                                                                unread->map.pairs[i].key, val_cstr(unread->map.pairs[i].val)));
}

/* ---- --update ---- */

/* Returns the first cluster of the system with this member, as the user has written it. member NULL: with any member. */
static const struct val *find_written(struct app *c, const char *member) {
    for (const struct site_cluster *s = c->site->clusters; s && s < c->site->clusters + c->site->nclusters; s++)
        if (s->system && !strcmp(s->system->name, discovery_system(c)) && (!member || names_has(s->members, member)))
            return val_get(val_get(c->site->doc, "clusters"), s->name);
    return NULL;
}

struct new_clusters new_clusters_find_more(struct app *c) {
    struct arena *a = c->arena;
    struct val *nodes = val_list_new(a), *entries = val_map_new(a);
    for (const struct site_node *n = c->site->nodes; n < c->site->nodes + c->site->nnodes; n++)
        if (shells_kind(c->task_world.shells, n->name) != SHELL_NONE)
            val_list_add(a, nodes, val_str(a, n->name));
    const struct val *found = discovery_run_in_site(c, nodes), *clusters = val_get(found, "clusters");
    for (size_t i = 0; i < val_len(clusters); i++) {
        const struct val *member = val_get(val_at(clusters, i), "member"), *neighbour = find_written(c, val_cstr(member));
        const struct val *written = val_get(neighbour ? neighbour : find_written(c, NULL), "with");
        const struct val *names = val_get(found, "shared");
        const struct val *own = list_members(a, val_at(clusters, i));
        struct val *shared = val_map_new(a);
        for (size_t k = 0; k < val_len(names); k++)
            if (val_get(written, val_cstr(val_at(names, k))))
                val_map_set(a, shared, val_cstr(val_at(names, k)), val_get(written, val_cstr(val_at(names, k))));
        add_entry(c, entries, val_at(clusters, i), neighbour ? val_get(neighbour, "members") : own, shared);
    }
    return (struct new_clusters){.found = found, .entries = entries};
}
