/* internal.h: how the executor continues an earlier run. Only files in run/ include this header. */
#ifndef RUN_RESUME_INTERNAL_H
#define RUN_RESUME_INTERNAL_H

#include "run/engine_internal.h"

/* ---- resume.c ---- */

/* Applies the recorded events and continues the steps that were running. Returns false after an error. */
bool resume_start(struct exec *x);
/* In a resumed run, settles an earlier action whose outcome is unknown (ITEM_ACTED). Returns false if the caller must check the state.
 * For this check, the caller uses the action's function `done`, the step's `verify`, or the condition of a wait_for. */
bool orphan_begin(struct live *l);
/* Ends the attempt of an item in ITEM_ACTING that has no command running and no outcome. The item can then begin again. */
void resume_unstarted(struct live *l, const char *why);
/* Call this after orphan_begin has returned false and the caller has checked the state. Do not call this function if the state shows that the action has
 * happened. not_done: the state shows that the action has not happened. If not_done is false, the outcome is still unknown, and `why` is the reason. */
void orphan_end(struct live *l, bool not_done, const char *why);

/* ---- recheck.c ---- */

enum recheck_cause {
    RECHECK_RESUME, /* an earlier process has run the finished steps */
    RECHECK_BREAK,
    RECHECK_SLEEP,  /* only the preconditions with `lasting` count */
};
/* Call this when the state was observed. Stops the run if a precondition no longer holds. */
void recheck_preconditions(struct exec *x, enum recheck_cause cause);
/* Warns of each other precondition of the main runbook that is false now, if a loss is left. */
void recheck_warn_of_runbook(struct exec *x);
/* Adds the parts that these checks read in the runbook of this item. */
void recheck_parts(struct exec *x, const struct item *home, struct map *set);

/* ---- evidence.c ---- */

/* Call this when the run is resumed, and after each answer of a person. */
void evidence_note_break(struct exec *x, bool is_resumed);
/* Call this after a sleep has ended. */
void evidence_note_sleep(struct live *l);
/* Call this before a step reads the state. A suspension is a break, and ends each look that has begun before it. */
void evidence_note_suspension(struct live *l);
/* Call this before a step begins. Returns true if the step is a change, and must wait until the old evidence was checked. */
bool evidence_holds_back(struct live *l);

#endif
