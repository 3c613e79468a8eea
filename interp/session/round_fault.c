#include "session/round.h"

#include "lua/library/family.h"
#include "runbook/reading.h"
#include "runbook/site/health.h"
#include "session/prepare/observe.h"
#include "session/secrets/secret.h"
#include "steps/rules.h"

#include <string.h>

/* Whether the run can observe this part with the probe that the diagnosis has used. */
static bool find_part(struct app *c, const struct runbook *rb, const struct val_pair *wanted, struct part *ret) {
    const struct site_cluster *cluster = site_layer(c->site, wanted->key);
    if (runbook_part(rb, wanted->key))
        *ret = *runbook_part(rb, wanted->key);
    else if (cluster)
        *ret = (struct part){.name = cluster->name, .probe = cluster->probe, .cluster = cluster};
    else if (!family_part(c, val_cstr(wanted->val), ret))
        return false;
    return !part_has_inputs(ret) && !strcmp(ret->name, wanted->key) && !strcmp(ret->probe->name, val_cstr(wanted->val));
}

static const struct val *probe(struct app *c, const struct part *part) {
    const struct val *with = NULL, *v;
    const char *why;
    if (!part->cluster)
        (void)def_values(c->arena, part->probe, c->site, NULL, mark_none(), &with, err_new(c->arena));
    return runner_probe_wait(c->runner, c->arena, part, with, &v, &why) ? v : val_unobserved(c->arena, why);
}

/* Returns part → probe for the clusters and families that the runbook reads or repairs. */
static const struct val *list_layers(struct app *c, const struct runbook *rb) {
    struct val *parts = val_map_new(c->arena);
    for (const struct part *p = rb->parts; runbook_can_lose(rb) && p && p < rb->parts + rb->nparts; p++)
        if (!p->reading && !part_has_inputs(p) && (site_cluster(c->site, p->name) || layer_exists(c->lib, p->name)))
            val_map_set_text(c->arena, parts, p->name, p->probe->name);
    for (size_t i = 0; runbook_can_lose(rb) && i < c->site->nclusters; i++) {
        const struct site_cluster *cluster = &c->site->clusters[i];
        const struct val *repair = val_get(val_get(val_get(c->site->doc, "clusters"), cluster->name), "repair");
        if (names_has(repair, rb->name) || (val_cstr(repair) && !strcmp(val_cstr(repair), rb->name)))
            val_map_set_text(c->arena, parts, cluster->name, cluster->probe->name);
    }
    return parts;
}

bool fault_observe(struct app *c, const struct runbook *rb, const struct val *fault, const struct val *values,
                   struct execution *e) {
    struct arena *a = c->arena;
    const struct val *wanted = fault ? val_get(fault, "parts") : list_layers(c, rb);
    struct runbook reader = {.name = rb->name, .src = rb->src, .doc = rb->doc, .nparts = val_len(wanted)};
    bool has_all = true;
    e->watch = NULL;
    reader.parts = arena_array(a, struct part, reader.nparts + 1);
    for (size_t i = 0; i < reader.nparts; i++) {
        if (!val_cstr(val_get(wanted, wanted->map.pairs[i].key)) || !find_part(c, rb, &wanted->map.pairs[i], &reader.parts[i]))
            return true;
        has_all &= val_get(values, reader.parts[i].name) != NULL;
    }
    if (!reader.nparts || (!has_all && !credentials_for(c, &reader)))
        return !reader.nparts;
    struct val *own = val_map_new(a);
    e->watch = arena_new_of(a, struct fault_watch);
    *e->watch = (struct fault_watch){.fault = fault, .parts = map_new(a), .values = own};
    for (struct part *p = reader.parts; p < reader.parts + reader.nparts; p++) {
        map_put(e->watch->parts, p->name, p);
        val_map_set(a, own, p->name, val_get(values, p->name) ? val_get(values, p->name) : probe(c, p));
    }
    return true;
}

int round_confirm_fault(struct app *c, const struct prepared *p, struct execution *e) {
    if (!fault_observe(c, p->rb, c->round ? c->round->fault : NULL, p->plan->before, e))
        return EXIT_INVALID;
    if (!c->round)
        return 0;
    if (c->interrupted)
        return interrupted_before(c);
    const char *why = e->watch && e->watch->fault ? fault_compare(c->arena, &c->loader, e->watch->fault, e->watch->values).text
                                                  : NULL;
    c->round->outdated.why = why ? arena_strdup(c->round->arena, why) : NULL;
    return why ? EXIT_MOVED : 0;
}

bool round_has_attested(const struct app *c, const struct val *machines) {
    bool has_all = c->round && c->round->is_attested;
    for (size_t i = 0; has_all && i < val_len(machines); i++)
        has_all = c->round->is_attested(c, machines->map.pairs[i].key);
    return has_all;
}
