/* next.h: the commands that the user can run after a failed, incomplete or interrupted run. */
#ifndef UI_RUN_NEXT_H
#define UI_RUN_NEXT_H

#include "run/events/run.h"

/* Returns a list of {advice, command}: the fixes of the checks that ended the run, then the commands that continue or roll back
 * the run. */
struct val *next_commands(struct arena *a, const struct run *r);
void next_add(struct arena *a, struct val *commands, const char *advice, const char *command);
/* Appends one line for each result of next_commands. */
void next_print(const struct run *r, struct buf *out);

#endif
