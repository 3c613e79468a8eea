/* cluster_state.h: the keys `state` and `risks` of a cluster.
 *
 * A runner reads `state` once, after its first look at the members, and evaluates `risks` once. Both results become keys of the
 * cluster's part of the state. So a runbook that reads them has no reading of its own, and no step repeats them. */
#ifndef RUNBOOK_SITE_CLUSTER_STATE_H
#define RUNBOOK_SITE_CLUSTER_STATE_H

#include "runbook/site/clusters.h"

struct cluster_reading {
    const char *name;
    struct part part;       /* its name is CLUSTER.state.NAME */
    const struct val *mock; /* the default answer in a rehearsal, or NULL */
};

struct cluster_risk {
    const char *id;
    const struct val *before; /* a list of member_change_keys, or NULL */
    bool is_optional;
    struct expr *cond;
    struct tmpl *message, *remedy; /* remedy can be NULL */
};

struct cluster_state {
    const struct runbook *rb; /* has the readings as its parts */
    struct cluster_reading *readings;
    struct cluster_risk *risks;
    size_t nreadings, nrisks;
    const struct val *site;  /* see cluster_state_use_site; or NULL */
    const struct val *known; /* the result of cluster_state_judge in a live runner, or NULL */
};

extern const struct field risk_fields[], cluster_mock_fields[];

/* Sets c->state if the cluster has one of the keys. Call this after the site has its clusters. written: the entry of the site. */
void cluster_state_load(struct site_cluster *c, const struct val *written, struct err *err);
/* Gives both keys the value of `site` that a runbook has, because a test can have its own nodes. NULL ends this. */
void cluster_state_use_site(const struct site *site, const struct val *site_val);
/* Returns the result of reading_calls for the members that have answered, or an unobserved value. */
const struct val *cluster_state_calls(struct arena *a, const struct site_cluster *c, const struct cluster_reading *r,
                                      const struct val *observed);
/* Returns {state, risks}. answers: the name of a reading → its value for the calls, or an unobserved value. */
const struct val *cluster_state_judge(struct arena *a, const struct site_cluster *c, const struct val *observed,
                                      const struct val *answers);
/* Returns the cluster with the result of cluster_state_judge. */
const struct val *cluster_state_add(struct arena *a, const struct val *observed, const struct val *judged);
/* The name that the reading would have in a runbook of the system, such as postgresql_readiness. */
const char *cluster_reading_old_name(struct arena *a, const struct site_cluster *c, const struct cluster_reading *r);

#endif
