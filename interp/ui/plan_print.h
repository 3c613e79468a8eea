/* plan_print.h: prints all details of a plan, as text (plan -v) or as JSON. */
#ifndef UI_PLAN_PRINT_H
#define UI_PLAN_PRINT_H

#include "plan/plan.h"
#include "ui/style.h"

/* Prints the inputs, the checks with their expressions, all plan lines, the images, and the result of the exploration. plan_screen.h prints the short
 * form. */
void plan_print_text(const struct plan *p, const struct site *site, struct style style, struct buf *out);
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
