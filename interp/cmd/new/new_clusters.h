/* new_clusters.h: the clusters that `new site` finds on the machines (session/discovery.h), and the steps that they need. */
#ifndef CMD_NEW_NEW_CLUSTERS_H
#define CMD_NEW_NEW_CLUSTERS_H

#include "cmd/new/search.h"

struct new_clusters {
    const struct val *found;   /* the result of discovery_run, or NULL */
    const struct val *setup;   /* the result of discovery_describe_setup. NULL without a new cluster */
    const struct val *entries; /* for the key `clusters` */
};

/* For a new site. Gives the machines with a cluster their group. */
struct new_clusters new_clusters_find(struct search *s);
/* Appends the keys `settings` and `clusters`. */
void new_clusters_print(struct app *c, const struct new_clusters *n, struct buf *out);
/* Appends the new clusters, and what was left out. */
void new_clusters_describe(struct app *c, const struct new_clusters *n, struct buf *out);

/* For --update. The site must have a cluster of the system, whose shared settings the new ones get. */
struct new_clusters new_clusters_find_more(struct app *c);

#endif
