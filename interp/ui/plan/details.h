/* details.h: the sections that plan -v adds around the steps, and the plan as JSON. */
#ifndef UI_PLAN_DETAILS_H
#define UI_PLAN_DETAILS_H

#include "plan/plan.h"
#include "ui/terminal/style.h"

/* Prints the name of the runbook, the inputs and the preconditions. */
void plan_details_before(const struct plan *p, struct style style, struct buf *out);
/* Prints the images, the postconditions and the result of the exploration. */
void plan_details_after(const struct plan *p, struct style style, struct buf *out);
/* Returns {"type":"plan", …} with the plan's lines, checks and predicted state. */
const struct val *plan_val(struct arena *a, const struct plan *p, const struct site *site);

/* Whether the step can run and change something, and quorate does not know its effect. */
bool line_has_unknown_effect(const struct plan_line *l);

struct explored;
/* Prints the result of the exploration as text. */
void plan_explored_print(const struct plan *p, struct style style, struct buf *out);
/* Returns the result of the exploration for the JSON of the plan. */
const struct val *plan_explored_val(struct arena *a, const struct explored *e);

#endif
