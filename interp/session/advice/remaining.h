/* remaining.h: names the fault that a cluster still has after a complete run, such as the fenced leader after a failover. */
#ifndef SESSION_ADVICE_REMAINING_H
#define SESSION_ADVICE_REMAINING_H

#include "session/advice/vet.h"

/* Whether the runbook changes members, so that its run keeps the state of their cluster up to date. */
bool remaining_is_known(const struct runbook *rb);
/* Prints the first fault in the state and the next command, or nothing. */
void remaining_print(struct app *c, struct vetter *v, const struct model *state);

#endif
