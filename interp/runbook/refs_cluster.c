#include "runbook/load.h"
#include "runbook/site/clusters.h"

#include <string.h>

/* Binds and checks the name `cluster` in expressions. */

static const struct input *setting_of(const struct site_cluster *c, const struct expr_ref *r) {
    for (size_t i = 0; c && i < c->asking->ninputs; i++)
        if (ref_reads_setting(r, c->asking->inputs[i].name))
            return &c->asking->inputs[i];
    return NULL;
}

const struct input *refs_secret_setting(const struct loading *ld, const struct expr_ref *r) {
    const struct input *in = setting_of(ld->asked ? ld->asked : ld->rb->cluster, r);
    return in && input_is_secret(in) ? in : NULL;
}

static void check_setting(struct loading *ld, const struct site_cluster *c, const struct expr_ref *r) {
    if (!ref_reads_setting(r, NULL) || r->n < 3 || setting_of(c, r))
        return;
    const char **names = arena_array(ld->arena, const char *, c->asking->ninputs + 1);
    for (size_t i = 0; i < c->asking->ninputs; i++)
        names[i] = c->asking->inputs[i].name;
    struct diag *d = err_add(ld->err, r->marks[2], "unknown-input", "the cluster %s has no setting '%s'", c->name, r->names[2]);
    diag_keys(ld->err, d, r->names[2], names, c->asking->ninputs);
}

/* The keys of a cluster compute its state, so they cannot read this state. */
static void check_own_key(struct loading *ld, const struct expr_ref *r) {
    if (ref_reads_setting(r, NULL))
        check_setting(ld, ld->asked, r);
    else if (r->n < 2 || (strcmp(r->names[1], "name") != 0 && strcmp(r->names[1], "members") != 0))
        err_add(ld->err, r->mark, "unknown-name",
                "a cluster's keys can read only cluster.name, cluster.with and cluster.members");
}

bool refs_bind_cluster(struct loading *ld, const struct expr *e) {
    struct expr *own = (struct expr *)(uintptr_t)e; /* the runbook is still being read */
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        if (!ref_reads_alias(ld->ld->lib, r))
            continue;
        if (ld->asked) {
            check_own_key(ld, r);
            own->alias = &ld->asked->alias;
        } else if (loading_cluster(ld, r->mark)) {
            check_setting(ld, ld->rb->cluster, r);
        } else {
            return false;
        }
    }
    if (ld->has_chosen && ld->rb->cluster)
        expr_bind_cluster(ld->arena, ld->ld->lib, own, &ld->rb->cluster->alias, ld->is_in_system);
    return true;
}
