/* reread.h: the values, lists and conditions of a line that the run reads again after a change. No effect predicts this change,
 * so the run can get other results than the plan. The same holds for the assumed result of a step that may fail. */
#ifndef PLAN_PREDICT_REREAD_H
#define PLAN_PREDICT_REREAD_H

#include "plan/plan.h"

struct reread {
    const struct expr *condition, *exception; /* `if` and `unless`; or NULL */
    const char *list_part, *value_part; /* the part of the state that the list or a value reads, such as "state.disk"; or NULL */
    const struct val *values;           /* a list of the values in the plan, without duplicates; or NULL */
    const struct val *guesses, *guessed_list; /* expression → its value in the plan, if it reads an assumed result; or NULL */
    bool is_expected;                   /* a result comes from the `effect` of an earlier step, and is not the present one */
};

/* Whether the step has `if`, `unless`, `wait_for`, `until` or `verify`. */
bool step_has_condition(const struct step *st);

#endif
