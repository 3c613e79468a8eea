/* record.h: the data about the plan and the runbook in the first record of a run. `quorate resume` reads this data from the journal. */
#ifndef RUN_RECORD_H
#define RUN_RECORD_H

#include "run/run.h"

/* Returns the lines of the plan: {path: {will, with, why, arrival}}, see struct plan_line. Omits unknown and secret values. */
const struct val *planned_record(struct arena *a, const struct plan *p);
/* Returns the lines of the plan from the result of planned_record. */
struct plan_line *planned_lines(struct arena *a, const struct val *record, size_t *ret_n);

/* Returns the accepted risks of the plan, for reports: {rule: how the rule can be broken}. Returns NULL if the plan has no accepted risks. */
const struct val *accepted_record(struct arena *a, const struct plan *p);
/* Returns the names of all rules that --accept-risk named. Some of these rules can be relevant only for runbooks that are planned during the run. */
const struct val *risks_record(struct arena *a, const char *const *rules);

/* Returns a hash of each step of a runbook and its sub-runbooks (see val_digest): {"db/failover:drain": hash}. */
const struct val *steps_record(struct arena *a, const struct runbook *rb);
/* Whether the runbook still has the same text for each step that the run has begun or skipped. If the function returns false, *ret_which is the path of a step
 * that has changed or is missing in the record. */
bool steps_same(struct arena *a, const struct val *record, const struct run *r, const char **ret_which);

#endif
