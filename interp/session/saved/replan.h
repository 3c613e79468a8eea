/* replan.h: makes the plan again after a run has acquired the lock. While quorate plans, machines can return and other runs can change the cluster. */
#ifndef SESSION_SAVED_REPLAN_H
#define SESSION_SAVED_REPLAN_H

#include "plan/record/record.h"
#include "session/prepare/prepare.h"
#include "session/session.h"

/* Returns 0 if the run can begin. *p is then the newest plan. Otherwise prints the reason or adds it to c->err, and returns the exit status. If the plan has
 * changed, shows the new plan and asks for approval. --yes does not approve a plan that destroys more data, has a new command or needs a new attestation. This
 * function never replaces a saved plan. word: the runbook, as the user typed it. */
int replan(struct app *c, const char *word, struct prepared *p, struct execution *e);

/* ---- discard.c ---- */

/* Asks on the terminal for the members in p->discards, and adds them to --discard. Returns 0 or the exit status. */
int discard_ask(struct app *c, const char *word, const struct plan *p, struct asker *asker);

/* ---- attest_ask.c ---- */

typedef void plan_show_fn(struct app *c, const struct prepared *p);
/* Asks on the terminal for the attestations and discards of the plan. After each answer, makes the plan again for the same state,
 * and shows it if its inputs or steps have changed. Returns 0 if the new plan *p can be carried out. Otherwise prints the reason
 * or adds it to c->err, and returns the exit status. */
int attest_ask(struct app *c, const char *word, struct prepared *p, struct asker *asker, plan_show_fn *show);

/* ---- approve.c ---- */

/* Calls `decide` for the terminal and the options of this command. */
enum decision_kind operator_decides(const struct app *c, enum grade grade);
/* Whether a person must approve the plan on the terminal before its first step. */
bool plan_needs_approval(const struct app *c, const struct plan *p);
/* Asks on the terminal for the decisions of the shipped steps, and then q. Adds the permanent losses and a lock on a minority to
 * q. After a yes, the run asks nothing about these again. Returns the last answer. */
const struct lock_waiting *plan_approve(struct app *c, const struct plan *p, struct asker *asker, struct question q);
/* Like lock_ask, but also prints the text of the question. */
const struct lock_waiting *question_put(struct app *c, struct asker *asker, const struct question *q);

/* ---- saved.c ---- */

bool saved_is_of_earlier_release(const struct saved *s);

/* ---- compare.c ---- */

/* If the plans differ, also appends the observed facts that have changed. facts can be NULL. */
struct differences plans_compare(struct app *c, const struct prepared *then, const struct prepared *now, struct buf *facts);

/* ---- execute.c ---- */

/* Returns 0 if the plan can be carried out. If the plan is refused, prints the reason and returns the exit status. */
int check_runnable(struct app *c, const struct plan *p, const char *word);

#endif
