/* record.h: the data about the plan and the runbook in the first record of a run. `quorate resume` reads this data from the journal. */
#ifndef RUN_EVENTS_RECORD_H
#define RUN_EVENTS_RECORD_H

#include "run/events/run.h"

/* Returns the lines of the plan: {path: {will, with, why, arrival}}, see struct plan_line. Omits unknown and secret values. */
const struct val *planned_record(struct arena *a, const struct plan *p);
/* Returns the lines of the plan from the result of planned_record. */
struct plan_line *planned_lines(struct arena *a, const struct val *record, size_t *ret_n);

/* Returns the accepted risks of the plan, for reports: {rule: how the rule can be broken}. Returns NULL if the plan has no accepted risks. */
const struct val *accepted_record(struct arena *a, const struct plan *p);
/* Returns the names of all rules that --accept-risk named. Some of these rules can be relevant only for runbooks that are planned during the run. */
const struct val *risks_record(struct arena *a, const char *const *rules);

#endif
