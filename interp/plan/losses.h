/* losses.h: an action names what it destroys in `losses`, and what it brings back in `restores`. Both identify a thing by an ID,
 * which can contain the inputs of the action. So plans, runs and reports can find the later step that restores a loss. If
 * the lost value is known, the ID ends with its checksum. So only a step with the same value restores the loss. */
#ifndef PLAN_LOSSES_H
#define PLAN_LOSSES_H

#include "plan/plan.h"

/* Returns the first later line that is expected to restore the loss, or NULL. loss: an entry from step_losses, or NULL.
 * *index is a cache for this plan, and is NULL before the first call. */
const struct plan_line *plan_find_restorer(struct arena *a, const struct plan *p, struct map **index, const struct plan_line *l,
                                           const struct val *loss);
/* Returns the losses of a step as a list of {text, id}, or NULL if no loss has an ID. state: the state before the step. */
const struct val *step_losses(struct arena *a, const struct step *st, const struct model *state, const struct val *with);
/* Returns the IDs of the things that a step with these inputs restores, or NULL. */
const struct val *step_restores(struct arena *a, const struct step *st, const struct val *with);
/* Notes in `restored` (ID → position) that a step has restored these IDs. Later steps have higher positions. */
void losses_mark_restored(struct arena *a, struct val *restored, const struct val *ids, int64_t position);
/* Returns the text of the losses that no step after `position` has restored, or NULL if none remains. Returns `all` if no loss
 * was restored. */
const char *losses_remaining(struct arena *a, const struct val *losses, const char *all, const struct val *restored,
                             int64_t position);

/* In a rehearsal, an output that no effect predicts has this prefix and its name as its value. */
#define REHEARSED_PREFIX "rehearsed-"
/* Returns the output `later_loss` of a step that has only accepted a loss, or `otherwise` if it is unknown or has a secret. */
const char *later_loss_text(const struct val *outputs, const char *otherwise);

/* Whether a step that can run without a failure destroys or discards something, or is a point of no return. */
bool plan_has_loss(const struct plan *p);
/* Whether the step loses data for ever, so that its approval needs the name of the site. */
bool line_is_permanent(const struct plan_line *l);
/* Whether an approval before the first step covers this line: the step needs no failure or change to run. A question that the
 * site has written stays at its place, and so does that of its losses, apart from the first change. */
bool line_is_approved_early(const struct plan *p, const struct plan_line *l);
/* Whether the line is a shipped `manual` step that only asks for a decision, and will certainly ask. */
bool line_is_early_decision(const struct plan *p, const struct plan_line *l);

#endif
