/* replan.h: makes the plan again after a run has taken the lock. Machines can return, and other runs can change the cluster, while quorate plans. */
#ifndef CMD_REPLAN_H
#define CMD_REPLAN_H

#include "cmd/cmd.h"

/* Returns 0 if the run can begin. *p is then the newest plan. Otherwise returns the exit status, and the reason was printed or is in c->err.
 * If the plan has changed, shows the new plan and asks for approval. --yes approves the new plan only if it destroys nothing more, has no new
 * command and needs no new attestation. A saved plan is never replaced. word: the runbook, as the user typed it. */
int replan(struct app *c, const char *word, struct prepared *p, struct execution *e);

/* ---- saved.c ---- */

/* Whether the runs of two plans would differ. If so, appends the observed facts that have changed. */
bool plans_differ(struct app *c, const struct prepared *then, const struct prepared *now, struct buf *facts);

/* ---- run.c ---- */

/* Returns 0 if the plan can be carried out. If the plan is refused, prints the reason and returns the exit status. */
int check_runnable(struct app *c, const struct plan *p, const char *word);

#endif
