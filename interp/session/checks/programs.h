/* programs.h: finds the programs that the steps of a plan need on nodes. preflight.c sends the requests. */
#ifndef SESSION_CHECKS_PROGRAMS_H
#define SESSION_CHECKS_PROGRAMS_H

#include "plan/plan.h"

/* One command that looks for programs, for all steps with the same node, user and PATH. */
struct program_search {
    const struct plan_line *line; /* the first of these steps */
    const struct val *with;       /* the inputs of the command */
    struct val *programs;         /* keys: the names */
    const struct val *outputs;    /* the caller sets `outputs`, or else `failure` */
    const char *failure;
};

/* Whether a search for this name has one result for the whole node. name can be NULL. */
bool program_can_search(const char *name);
/* Returns the inputs of a command that looks for the keys of `programs`, with the node, the user and the PATH of `own`. */
const struct val *programs_search_inputs(struct arena *a, const struct val *own, const struct val *programs);
/* outputs: those of that command. */
bool program_is_missing(const struct val *outputs, const char *name);

/* Returns a map of struct program_search *. */
struct map *programs_to_search(struct arena *a, const struct plan *p);
/* Reports each missing program in p, and sets p->unchecked. */
void programs_report(struct arena *a, struct plan *p, const struct map *searches);

#endif
