#include "runbook/site/health.h"

#include "lua/library/family.h"
#include "runbook/load.h"
#include "runbook/reading.h"

#include <string.h>

const struct field health_fields[] = {
    {"http", F_MAP, false, "a request to the application. The entry holds if the status is accepted", NULL, NULL},
    {"command", F_LIST | F_TEMPLATE, false, "a program instead of the request. The entry holds if it succeeds", NULL, NULL},
    {"shell", F_STRING, false, "a script for sh -e instead of the program", NULL, NULL},
    {"script", F_STRING, false, "a script in a file beside this file instead of the program", NULL, NULL},
    {"check", F_EXPR, false, "a further condition, true for any text or number. It reads stdout, stderr, body, status or value",
     NULL, NULL},
    {"parse", F_EXPR, false, "computes `value` for `check`", NULL, NULL},
    {"needs", F_LIST, false, "the layers whose outages quorate repairs first (default: all clusters and families)", NULL, NULL},
    {"repair", F_STRING | F_LIST, false, "the runbook that quorate repair runs once, after the entry has failed for 30s. Of a "
                                         "list, the first that applies", NULL, NULL},
    {"for_each", F_LIST | F_TEMPLATE, false, "as in a reading. The entry must hold for each `item`", NULL, NULL},
    {"on", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"become", F_BOOL | F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"env", F_MAP | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"cwd", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"stdin", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"inputs", F_MAP, false, "inputs with `from` or `default`, as in a runbook, for example a token", NULL, NULL},
    {"timeout", F_DURATION, false, "the time limit (default 15s)", NULL, NULL},
    {"parallel", F_INT, false, "how many items are asked at the same time (default 16)", NULL, NULL},
    {0},
};

void health_declare(struct library *lib, const struct site *site, struct err *err) {
    const struct val *all = val_get(site->doc, "health");
    for (size_t i = 0; val_is(all, VAL_MAP) && i < val_len(all); i++) {
        const struct val_pair *p = &all->map.pairs[i];
        const bool is_cluster = val_get(val_get(site->doc, "clusters"), p->key) != NULL;
        if (is_cluster || !strcmp(p->key, "attested") || !library_add_copy(lib, HEALTH_FAMILY, p->key))
            diag_hint(err, err_add(err, p->mark, "bad-name", "%s the name '%s', so an entry of 'health' cannot have it",
                                   is_cluster ? "a cluster has" : "quorate uses", p->key),
                      "choose another name, such as %s_app", p->key);
    }
}

static void read_entry(struct loader *l, const struct val_pair *p, const struct val *site_val, struct site_cluster *c,
                       struct err *err) {
    struct arena *a = l->arena;
    struct runbook *rb = arena_new_of(a, struct runbook);
    struct loading ld = {.ld = l, .arena = a, .rb = rb, .err = err, .name = p->key, .ids = map_new(a), .advised = map_new(a),
                         .asked = c};
    struct val *own_name = val_list_new(a), *description = val_map_new(a);
    const struct val *items = val_get(p->val, "for_each");
    val_list_add(a, own_name, val_str(a, p->key));
    *rb = (struct runbook){.name = arena_printf(a, "the entry %s of 'health'", p->key), .src = l->site->src, .doc = p->val};
    *c = (struct site_cluster){.name = p->key, .ld = l, .asking = rb, .site_val = site_val, .unreached = map_new(a),
                               .members = items ? items : own_name, .description = description, .is_health_entry = true};
    c->alias.name = c->name;
    name_check(&ld, p->mark, p->key, "the name of an entry");
    if (!schema_check(p->val, health_fields, NULL, rb->name, err))
        return;
    if (!reading_is_meant(p->val)) {
        diag_hint(err, err_add(err, p->mark, "no-form", "%s needs 'http', 'command', 'shell' or 'script'", rb->name),
                  "for example: %s: { http: { url: \"https://example.org/health\" } }", p->key);
        return;
    }
    if (!cluster_read_asking(&ld, c, p))
        return;
    c->facts = arena_array(a, struct cluster_fact, 2);
    cluster_add_fact(&ld, c, "parse", val_get(p->val, "parse"));
    cluster_add_fact(&ld, c, "check", val_get(p->val, "check"));
    if (val_get(p->val, "check"))
        val_map_set(a, description, "check", val_as_text(a, val_get(p->val, "check")));
    const struct val *repair = val_get(p->val, "repair");
    for (size_t i = 0; i < val_len(repair); i++)
        if (!val_cstr(val_at(repair, i)))
            err_add(err, val_at(repair, i)->mark, "wrong-type", "each item of 'repair' must be the name of a runbook");
    if (repair)
        val_map_set(a, description, "repair", repair);
    c->probe = library_get(l->lib, arena_printf(a, "%s.answer", p->key), DEF_PROBE, p->mark, err);
}

/* Returns the entries, each with its `needs`. */
static const struct val *with_default_needs(struct loader *ld, const struct val *all) {
    const struct def *const *families;
    struct val *layers = val_list_new(ld->arena), *entries = val_map_new(ld->arena);
    for (size_t i = 0, n = family_all(ld->lib, &families, NULL); i < n; i++)
        if (layer_exists(ld->lib, families[i]->family) && !val_get(all, families[i]->family))
            val_list_add(ld->arena, layers, val_str(ld->arena, families[i]->family));
    for (const struct val_pair *p = all->map.pairs; p < all->map.pairs + val_len(all); p++)
        val_map_set(ld->arena, entries, p->key,
                    val_get(p->val, "needs") ? p->val : val_map_with(ld->arena, p->val, "needs", layers));
    return entries;
}

/* An application that does not work must never be a reason for the repair of a cluster, or delay it. */
static void check_clusters_need_none(const struct site *site, struct err *err) {
    const struct val *clusters = val_get(site->doc, "clusters");
    for (size_t i = 0; i < val_len(clusters); i++) {
        const struct val *needs = val_get(clusters->map.pairs[i].val, "needs");
        for (size_t k = 0; k < val_len(needs); k++)
            if (val_cstr(val_at(needs, k)) && val_get(val_get(site->doc, "health"), val_cstr(val_at(needs, k))))
                err_add(err, val_at(needs, k)->mark, "unknown-name",
                        "the cluster %s cannot need %s, which is an entry of 'health'",
                        clusters->map.pairs[i].key, val_cstr(val_at(needs, k)));
    }
}

bool health_load(struct loader *ld, struct site *site, const struct val *site_val, struct err *err) {
    const struct val *all = val_get(site->doc, "health");
    const size_t errors = err->nerrors;
    site->health = arena_array(ld->arena, struct site_cluster, val_len(all) + 1);
    for (size_t i = 0; i < val_len(all); i++)
        read_entry(ld, &all->map.pairs[i], site_val, &site->health[i], err);
    check_clusters_need_none(site, err);
    if (err->nerrors == errors && val_len(all))
        clusters_order(ld, with_default_needs(ld, all), err);
    site->nhealth = err->nerrors == errors ? val_len(all) : 0;
    return err->nerrors == errors;
}

struct site_cluster *site_layer(const struct site *site, const char *name) {
    for (size_t i = 0; site && name && i < site->nhealth; i++)
        if (!strcmp(site->health[i].name, name))
            return &site->health[i];
    return site_cluster(site, name);
}

bool is_health_entry(const struct site *site, const char *name) {
    return site_layer(site, name) && !site_cluster(site, name);
}
