/* fault.h: the fault for which a round of `repair` was approved, and whether a later state still has it.
 *
 * A fault is a value, because the first record of the run keeps it: {layer, finding, what, repairs, parts, members}. `repairs`
 * identifies it, because `what` and even the finding can change while the same member needs the same runbook. `parts` maps each
 * part that the finding reads to its probe. `members` is the situation of a cluster. */
#ifndef PLAN_FAULT_H
#define PLAN_FAULT_H

#include "plan/findings.h"

enum fault_change {
    FAULT_SAME,
    FAULT_UNOBSERVED, /* facts are missing, and no other fact shows a change */
    FAULT_CHANGED,
    FAULT_ENDED,
};

struct fault_verdict {
    enum fault_change change;
    const char *text; /* a sentence without a period. NULL for FAULT_SAME */
    bool has_start;   /* a member of a cluster has come back, has begun to lead, or has lost its fence */
    bool has_writes;  /* a stopped member has new writes */
};

/* values: part → value. probes: part → the name of its probe. Returns NULL if the finding's own parts do not show the fault. */
const struct val *fault_describe(struct arena *a, struct loader *ld, const struct finding *f, const struct val *values,
                                 const struct val *probes);
/* Returns the same fault as these values show it, or NULL if they do not show it. */
const struct val *fault_in(struct arena *a, struct loader *ld, const struct val *fault, const struct val *values);
/* Returns a sentence without a period if the part works again, or has a stopped member with newer data. Otherwise returns NULL.
 * then, now: part → value. explained: member → whether a step has started it; false: a step has stopped it. */
const char *fault_revival(struct arena *a, struct loader *ld, const char *part, const struct val *then, const struct val *now,
                          const struct val *explained);
/* Returns the fault for a comparison in which the stops of `explained` are no change. */
const struct val *fault_expect_stops(struct arena *a, const struct val *fault, const struct val *explained);
struct fault_verdict fault_compare(struct arena *a, struct loader *ld, const struct val *fault, const struct val *values);

#endif
