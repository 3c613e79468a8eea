#include "runbook/site/clusters.h"

#include "lua/library/family.h"

struct ordering {
    struct loader *ld;
    const struct val *clusters;
    struct map *entered, *placed;
    struct err *err;
};

static void report_unknown(const struct ordering *o, const char *cluster, const struct val *need) {
    const struct def *const *families;
    const size_t nfamilies = family_all(o->ld->lib, &families, NULL);
    const char **names = arena_array(o->ld->arena, const char *, nfamilies + 1);
    const char *word = val_cstr(need) ? val_cstr(need) : val_kind_name(need->kind);
    size_t n = 0;
    for (size_t i = 0; i < nfamilies; i++)
        if (layer_exists(o->ld->lib, families[i]->family))
            names[n++] = families[i]->family;
    struct diag *d = err_add(o->err, need->mark, "unknown-name", "%s needs '%s', which is not a cluster or a family",
                             cluster, word);
    diag_accepted(o->err, d, word, names, n);
}

static void place(const struct ordering *o, const char *cluster) {
    struct library *lib = o->ld->lib;
    const struct val *needs = val_get(val_get(o->clusters, cluster), "needs");
    map_put(o->entered, cluster, lib);
    for (size_t i = 0; i < val_len(needs); i++) {
        const struct val *need = val_at(needs, i);
        if (!layer_exists(lib, val_cstr(need))) {
            report_unknown(o, cluster, need);
            continue;
        }
        const char *lowest = family_lowest(lib, family_get(lib, val_cstr(need), NULL))->family;
        if (!val_get(o->clusters, lowest) || map_get(o->placed, lowest))
            continue;
        if (!map_get(o->entered, lowest)) {
            place(o, lowest);
            continue;
        }
        struct diag *d = err_add(o->err, need->mark, "cycle", "%s needs %s, which depends on %s",
                                 cluster, val_cstr(need), cluster);
        diag_hint(o->err, d, "remove 'needs' from the cluster that must be repaired first");
    }
    map_put(o->placed, cluster, lib);
    layer_place(lib, cluster, needs);
}

void clusters_order(struct loader *ld, const struct val *clusters, struct err *err) {
    const struct ordering o = {ld, clusters, map_new(ld->arena), map_new(ld->arena), err};
    for (size_t i = 0; i < val_len(clusters); i++)
        if (!map_get(o.placed, clusters->map.pairs[i].key))
            place(&o, clusters->map.pairs[i].key);
}
