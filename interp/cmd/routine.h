/* routine.h: one crash must not stop each later run from cron. */
#ifndef CMD_ROUTINE_H
#define CMD_ROUTINE_H

#include "session/prepare/prepare.h"
#include "session/session.h"

/* Rolls back the killed run of this routine runbook, if a rollback can only run its `always` steps and remove its locks. It first
 * waits for the commands of that run. After a failure, the lock of that run refuses the new one. The cleanup can change the
 * state, so *p is planned again. Returns false if this planning has an error. */
bool routine_replace_killed(struct app *c, struct prepared *p);

#endif
