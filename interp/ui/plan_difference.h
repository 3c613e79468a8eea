/* plan_difference.h: how the steps of a plan differ from the steps of the same runbook at another commit. */
#ifndef UI_PLAN_DIFFERENCE_H
#define UI_PLAN_DIFFERENCE_H

#include "plan/plan.h"
#include "ui/style.h"

struct changed_line {
    char sign; /* '-': only at the other commit. '+': only now. ' ': the step or the loop to which the next lines belong */
    const char *text;
};

struct plan_difference {
    const char *rev, *commit; /* rev: as the user typed it */
    const char *problem;      /* why the other commit has no plan, or NULL. All steps are then new */
    struct changed_line *lines;
    size_t nlines, cap;
};

/* Sets the lines. Also compares the inputs and the limits of the steps, which the short plan does not show. then: NULL if there
 * is no plan. */
void plan_difference_find(struct arena *a, const struct plan *then, const struct plan *now, struct plan_difference *d);
/* Returns one sentence about the result, without the name of the commit. */
const char *plan_difference_summary(struct arena *a, const struct plan_difference *d);
/* Appends the lines in the format of diff. Omits the end of a long list. */
void plan_difference_lines(const struct plan_difference *d, size_t indent, struct style s, struct buf *out);
void plan_difference_print(const struct plan_difference *d, struct style s, struct buf *out);
const struct val *plan_difference_val(struct arena *a, const struct plan_difference *d);

#endif
