#include "session/session.h"

#include "runbook/site/system.h"
#include "value/json.h"

/* Lets a world describe a cluster that no site has. As in the tests of a system, the cluster then has the system's name. */

static bool site_has_nodes(const struct site *site, const struct val *nodes) {
    for (size_t i = 0; i < val_len(nodes); i++)
        if (!val_get(val_get(site->doc, "nodes"), nodes->map.pairs[i].key))
            return false;
    return true;
}

static bool site_describes_world(struct app *c) {
    const struct val *clusters = c->site ? val_get(c->site->doc, "clusters") : NULL;
    const char *file = world_library_file(c);
    /* A copy of an example site has the cluster of a shipped world, but its own machines. */
    if (clusters && file && files_is_embedded(c->files, file) && !site_has_nodes(c->site, val_get(c->world, "nodes")))
        return false;
    for (size_t i = 0; val_is(clusters, VAL_MAP) && i < val_len(clusters); i++)
        if (val_get(val_get(c->world, "state"), clusters->map.pairs[i].key))
            return true;
    return false;
}

static const struct val *describe_cluster(struct arena *a, const char *system, const struct val *members, struct val *nodes) {
    struct val *cluster = val_map_new(a), *names = val_list_new(a);
    for (size_t i = 0; i < val_len(members); i++) {
        val_list_add(a, names, val_str(a, members->map.pairs[i].key));
        val_map_set(a, nodes, members->map.pairs[i].key, val_map_new(a));
    }
    val_map_set_text(a, cluster, "system", system);
    val_map_set(a, cluster, "members", names);
    return cluster;
}

bool world_adopt_clusters(struct app *c) {
    struct arena *a = c->arena;
    if (site_describes_world(c))
        return true;
    struct loader loader = {.arena = a, .files = c->files};
    const struct val *systems = system_names(&loader);
    struct val *doc = val_map_new(a), *nodes = val_map_new(a), *clusters = val_map_new(a);
    const char *adopted = NULL;
    for (size_t i = 0; i < val_len(systems); i++) {
        const char *system = val_cstr(val_at(systems, i)), *name = system_alias(a, system);
        const struct val *part = val_get(val_get(c->world, "state"), name), *members = val_get(part, "members");
        if (!val_get(part, "kind") || !val_is(members, VAL_MAP))
            continue;
        val_map_set(a, clusters, name, describe_cluster(a, system, members, nodes));
        adopted = system;
    }
    if (!adopted)
        return true;
    val_map_set_text(a, doc, "site", "world");
    val_map_set(a, doc, "nodes", nodes);
    val_map_set(a, doc, "clusters", clusters);
    struct buf text = BUF_INIT;
    json_print(doc, JSON_INDENT, &text);
    const bool ok = site_parse(a, source_new(a, "the clusters of the world", text.data, text.len), &c->site, c->err);
    buf_done(&text);
    c->site_text = NULL;
    if (ok)
        c->site->trial_system = system_named(&loader, adopted);
    return ok;
}
