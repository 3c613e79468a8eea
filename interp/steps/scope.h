/* scope.h: the values that an expression can read in the tree of steps: `inputs`, `item`, `index` and `steps`. */
#ifndef STEPS_SCOPE_H
#define STEPS_SCOPE_H

#include "steps/tree.h"

/* The position of an expression in the tree. */
struct origin {
    const struct item *item;  /* the innermost item around the expression */
    const struct fan *fan;    /* the step that has the expression. NULL: the expression belongs to the runbook itself */
    const struct runbook *in; /* the runbook in which the expression is written */
};
/* The origin for `if`, for_each and try_each. These keys cannot read the items of their own step. */
struct origin origin_of_fan(const struct fan *f);
/* The origin for all other keys of a step. */
struct origin origin_of_item(const struct item *it);
/* The origin for preconditions, postconditions and probes. home: the root item or a runbook step. */
struct origin origin_of_runbook(const struct item *home);

/* Returns the item that has the `inputs`: the root item, or the step that uses the runbook. */
const struct item *origin_home(struct origin o);
/* Returns the item to which `item` and `index` refer, or NULL. */
const struct item *origin_element(struct origin o);
/* Returns the step to which steps.ID refers, or NULL. `verify`, `outputs`, rescue steps and undo steps read only one item of their own step.
 * For these references, *ret_item is that item. For other references, *ret_item is NULL. */
const struct fan *origin_find(struct origin o, const char *id, const struct item **ret_item);
/* Returns the value of steps.ID, or NULL. */
const struct val *origin_step_value(struct arena *a, struct origin o, const char *id);

/* These functions return the result of an item with this outcome, or of a finished step, in the form that expressions read. */
const struct val *item_value(struct arena *a, const struct item *it, enum outcome outcome);
const struct val *fan_value(struct arena *a, const struct fan *f);
/* Stores a result that expressions read in place of the item (fan.results). */
void item_set_value(struct arena *a, const struct item *it, const struct val *result);

#endif
