/* postconditions.h: gives false postconditions a short time to become true. Only files in run/ include this header. */
#ifndef RUN_OBSERVE_POSTCONDITIONS_H
#define RUN_OBSERVE_POSTCONDITIONS_H

#include "run/engine_internal.h"

/* Probes the state of a runbook, and then calls `judge`, which must check the postconditions. l: a runbook step, or the root
 * item. While a postcondition that reads the state is false, repeats the probes for a short time first. */
void postconditions_await(struct live *l, live_fn *judge);
/* Like postconditions_await, but probes only once. */
void postconditions_look(struct live *l, live_fn *judge);

#endif
