/* decision.h: who must answer for a plan or a step. `run`, `resume`, `undo` and `repair` use the same table:
 *
 *   against what was approved   terminal   --yes       neither
 *   GRADE_SAME                  asks       continues   continues
 *   GRADE_APPROVAL              asks       continues   stops
 *   GRADE_RISK                  asks       stops       stops
 *
 * A terminal also asks if --yes does not answer. --approve answers each grade, because it names what was read. */
#ifndef RUN_ASK_DECISION_H
#define RUN_ASK_DECISION_H

#include "plan/record/record.h"

enum grade {
    GRADE_SAME = -1,
    GRADE_APPROVAL, /* a step with a question, or an edit that affects no loss */
    GRADE_RISK,     /* a new or larger loss, an edit that affects a loss, or another machine, folder or target */
};
enum decision_kind { DECISION_CONTINUE, DECISION_ASK, DECISION_STOP };

enum decision_kind decide(enum grade grade, bool has_terminal, bool has_yes);
/* Returns the grade of an edit. is_reviewed: the run has a saved plan, or belongs to `repair`. */
enum grade grade_edit(const struct difference *d, bool is_reviewed, bool is_rollback);

#endif
