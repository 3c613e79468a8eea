/* parts.h: the parts of the state that a step reads or changes. Each function adds them to a set: name → const struct part *. */
#ifndef RUNBOOK_PARTS_H
#define RUNBOOK_PARTS_H

#include "runbook/runbook.h"

/* The parts that the expression reads. */
void parts_of_expr(struct loader *ld, const struct runbook *rb, const struct expr *e, struct map *set);
/* The parts that the action declares in `changes`. */
void parts_of_changes(const struct runbook *rb, const struct def *d, struct map *set);
/* The parts that the step's own `effect` changes. */
void parts_of_effects(const struct runbook *rb, const struct step *st, struct map *set);
void parts_all(const struct runbook *rb, struct map *set);

#endif
