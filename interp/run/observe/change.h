/* change.h: checks the members of a cluster before and after a step that changes them (steps/change.h). */
#ifndef RUN_OBSERVE_CHANGE_H
#define RUN_OBSERVE_CHANGE_H

#include "run/engine_internal.h"

/* Call this last before an attempt begins. Looks at the members, checks the rules, asks for attestations and approvals, and waits
 * until the loss of a leader has lasted long enough. Returns false if the attempt can begin now. Otherwise the item has ended,
 * or waits for an answer, or `again` is called later. with: the inputs of an act, or NULL. */
bool change_holds_back(struct live *l, const struct val *with, live_fn *again);
/* Checks the groups around the item again: before each action or command, and before any step after a resume. Leaves out the
 * groups that the item cleans up after. Like change_holds_back. */
bool change_holds_back_inside(struct live *l, live_fn *again);
/* The members for which the item is making the checks, or which its attempt changes; or NULL. */
const struct val *change_in_progress(const struct live *l);
/* Whether the item needs a new answer from each member of this cluster, even if a lost machine delays the look. */
bool change_asks_all(const struct live *l, const struct part *cluster);
/* Adds the members to the data of EV_STARTED, and records in the state that the change has begun. */
void change_record_start(struct live *l, struct val *data);
/* Call this after the steps inside a group have succeeded. A rehearsal then changes its simulated cluster. */
void change_rehearse(struct live *l);
/* Call this before EV_ENDED, unless the same item makes another attempt. */
void change_record_end(struct live *l, enum outcome outcome);
/* Call this instead if the attempt has certainly sent nothing, and the item can begin again. */
void change_record_unsent(struct live *l);
/* Call this when a rollback begins. Until then, an unfinished group can continue, so it keeps its facts. */
void change_forget_unsent_groups(struct exec *x);
/* No member leads between a demotion and the next promotion. So the operator approves a switchover before its demotion. */
bool change_begins_switchover(const struct live *l);
/* Call this while the result of the item's change is visible. Returns for how many more ms it must stay visible. */
int64_t change_confirmation_left(struct live *l);
/* Whether the state proves that an act with an unknown outcome has happened. */
bool change_is_proven(struct live *l);

#endif
