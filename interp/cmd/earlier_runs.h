/* earlier_runs.h: a new run would take the half-changed state of an unfinished one for the old state. */
#ifndef CMD_EARLIER_RUNS_H
#define CMD_EARLIER_RUNS_H

#include "session/advice/unfinished.h"
#include "session/prepare/prepare.h"

/* Adds a warning with the unfinished runs of the runbook to this plan, and to each later plan of the command. Returns the newest
 * of these runs; its `id` is NULL if there is none. */
struct unfinished earlier_runs_warn(struct app *c, const struct prepared *p);
/* Asks a person on a terminal whether to resume this run instead. Returns true with the exit status if no new run may begin. */
bool earlier_runs_offer(struct app *c, const struct prepared *p, const struct unfinished *u, int *ret_status);

#endif
