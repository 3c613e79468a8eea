/* check_text.h: the message of a check that has no `message`. */
#ifndef PLAN_WORDING_CHECK_TEXT_H
#define PLAN_WORDING_CHECK_TEXT_H

#include "runbook/runbook.h"

/* Returns the condition. If it does not hold, adds the values that it has read. */
const char *check_describe(struct arena *a, struct loader *ld, const struct expr *e, const struct scope *scope, bool holds);

#endif
