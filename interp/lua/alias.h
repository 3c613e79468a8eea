/* alias.h: the name `cluster` in expressions.
 *
 * `cluster` stands for state.NAME. Binding rewrites the expression, so all code that follows references to the state needs no
 * special case. Only cluster.name and cluster.with stay, and get their values during the evaluation. */
#ifndef LUA_ALIAS_H
#define LUA_ALIAS_H

#include "lua/expr.h"

#define CLUSTER_ALIAS "cluster"

struct cluster_alias {
    const char *name;
    const struct val *with;    /* the settings. Their secrets arrive when a command needs the cluster */
    const struct val *members; /* a list of names */
};

/* Whether the reference begins with the alias. A site's own family or cluster with this name is older, so it wins. */
bool ref_reads_alias(struct library *lib, const struct expr_ref *r);
/* Whether the reference reads cluster.with, or this setting in it. name can be NULL. */
bool ref_reads_setting(const struct expr_ref *r, const char *name);
/* with_family: clusters.NAME then also means the function or capability of this cluster. */
void expr_bind_cluster(struct arena *a, struct library *lib, struct expr *e, const struct cluster_alias *c, bool with_family);
/* Replaces the alias at the beginning of a path below `state`, such as cluster.members.a. */
const char *alias_expand_path(struct arena *a, const struct cluster_alias *c, const char *path);
/* Returns {name, with, members}. `members` maps each name to an empty map. */
const struct val *alias_value(struct arena *a, const struct cluster_alias *c);

#endif
