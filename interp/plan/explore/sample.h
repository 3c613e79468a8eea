/* sample.h: makes a large state small before the exploration. Only the exploration uses this header.
 *
 * No rule can tell most services of a large cluster apart, and the same holds for its workers. So it is enough to explore a few
 * of each kind. A family offers this with the func PART.sample(state, inputs, targets, attested, after). `targets` maps each text
 * in the inputs of the plan's steps to the ID of the first step with this text. `attested` is the set of the names that the
 * operator has attested. `after` is the part as the plan predicts it at its end. The func returns nil, or a map with these keys:
 *   - state: the smaller part
 *   - left_out: the names that the smaller part lacks, as a set. The exploration removes them from all lists in the inputs
 *     and `vars` of the runbook. The keys of maps stay */
#ifndef PLAN_EXPLORE_SAMPLE_H
#define PLAN_EXPLORE_SAMPLE_H

#include "plan/explore/explore.h"

struct sample {
    struct model *state; /* the caller frees it */
    const struct val *inputs, *vars;
};

/* Returns a copy of the state, the inputs and the vars of spec. If `may_reduce` is set, leaves out what the families allow.
 * err gets their errors. */
struct sample sample_take(struct arena *a, const struct explore_spec *spec, bool may_reduce, struct err *err);

#endif
