#include "run/ask/decision.h"

enum decision_kind decide(enum grade grade, bool has_terminal, bool has_yes) {
    if (has_yes && grade != GRADE_RISK)
        return DECISION_CONTINUE;
    if (has_terminal)
        return DECISION_ASK;
    return grade == GRADE_SAME ? DECISION_CONTINUE : DECISION_STOP;
}

/* The approval of a saved plan or of a repair covers only its commands. A rollback also needs the values of its run. */
enum grade grade_edit(const struct difference *d, bool is_reviewed, bool is_rollback) {
    return d->is_loss || d->machine || is_reviewed || (is_rollback && d->is_feed) ? GRADE_RISK : GRADE_APPROVAL;
}
