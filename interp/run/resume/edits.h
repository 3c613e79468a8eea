/* edits.h: finds the steps that were edited since a run began, and decides whether the run can continue with them. */
#ifndef RUN_RESUME_EDITS_H
#define RUN_RESUME_EDITS_H

#include "run/events/run.h"

/* Returns a hash for each step, also in the runbooks that rb uses. */
const struct val *steps_record(struct arena *a, const struct runbook *rb);
/* Returns the path of a step that has begun and is now different, or NULL. repeats: the failed steps can differ, because they
 * begin again or stay failed. */
const char *edits_find_begun(struct arena *a, const struct run *r, const struct files *files, bool repeats);
/* Returns the paths of the opened steps that differ from the last `steps` in the journal. */
const struct val *edits_paths(struct arena *a, const struct run *r);
/* Whether any step differs from these `steps`. */
bool edits_exist(struct arena *a, const struct run *r);
/* Whether the site has edited the step, or a step around it, since the plan was made. */
bool item_is_edited(struct arena *a, const struct run *r, const struct files *files, const struct item *it);
/* Returns path → text for the site's steps that --retry would repeat. */
const struct val *edits_failed_texts(struct arena *a, const struct run *r, const struct files *files);
/* Appends the changed lines of each failed step that was edited. */
void edits_print(struct arena *a, const struct run *r, struct buf *out);

#endif
