/* discard.h: the members whose data a step gives up. The operator must name each of them with --discard. */
#ifndef PLAN_DISCARD_H
#define PLAN_DISCARD_H

#include "lua/library/library.h"
#include "lua/model/model.h"

/* Calls the `discards` of an action. discarded: the list run.discarded, or NULL. *ret: {member: evidence}, which can be empty.
 * Returns false after an error, which has the code "unobserved" if a fact is missing. */
bool discards_find(struct arena *a, const struct def *action, const struct model *state, const struct val *with,
                   const struct val *discarded, const struct val **ret, struct err *err);
/* Returns the entries of {member: evidence} that the list `discarded` lacks. */
const struct val *discards_missing(struct arena *a, const struct val *members, const struct val *discarded);
/* Returns the value for --discard: "db2,db3". */
const char *discards_word(struct arena *a, const struct val *members);
/* Returns "db2: EVIDENCE" for the entry i. */
const char *discards_text(struct arena *a, const struct val *members, size_t i);

#endif
