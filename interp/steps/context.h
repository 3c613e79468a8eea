/* context.h: `on`, `become`, `env` and `cwd`, which a group passes down to the commands, scripts and files inside it. */
#ifndef STEPS_CONTEXT_H
#define STEPS_CONTEXT_H

#include "steps/keys.h"

/* Return the items whose `context` applies to an item, from the inside to the outside. NULL: there are no more items. */
const struct item *context_first(const struct item *it);
const struct item *context_next(const struct item *it, const struct item *inner);
/* Adds the context to the evaluated inputs of a command or an action. Each template is evaluated where it is written, so `item`
 * in the context of a group is the item of this group. */
struct evaluated context_apply(const struct evaluator *ev, struct origin o, struct evaluated inputs);

#endif
