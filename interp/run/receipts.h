/* receipts.h: the receipts of changing commands (io/shell/receipt.h) in the journal, and how a resumed run uses them. */
#ifndef RUN_RECEIPTS_H
#define RUN_RECEIPTS_H

#include "run/engine_internal.h"

/* What the journal says about the last attempt of an item. */
struct trail {
    const struct val **receipts; /* the data of its EV_RECEIPT. For a command, only the last one */
    size_t n, cap;
    bool is_promised; /* the command cannot have started without an EV_RECEIPT */
    bool may_run;     /* the attempt has ended, but one of its commands may still be running */
    const struct val *remembered; /* the last value of ctx.remember, until the outcome of the item is known; or NULL */
};

/* ---- fold_receipts.c ---- */

/* Call this after each event was applied. */
void fold_receipts(struct run *r, const struct event *e);
const struct trail *trail_of(const struct run *r, const struct item *it); /* never NULL */
/* Whether a resume needs a receipt. Then all folders of the run stay, because two nodes can be the same machine. */
bool run_needs_receipts(const struct run *r);

/* ---- receipts.c ---- */

/* Gives the call what it needs for receipts and for ctx.remember. Does nothing in a rehearsal. */
void receipts_prepare(struct live *l, struct act_call *call);
/* Whether a command of the present attempt may still be running, although the runner has reported an outcome. */
bool receipts_may_run(const struct live *l);
/* Call this after EV_ACTED. */
void receipts_release(struct live *l);
/* Continues an item that was in ITEM_ACTING when the run was resumed. Returns false if it has no receipt. Otherwise, a command
 * gets its own outcome. For an action, calls `next` after its commands have ended. */
bool receipts_take_up(struct live *l, live_fn *next);
/* Call this after the end of the run. Removes the folders that no resume will need, and runs the loop for this. */
void receipts_clean_up(struct exec *x);

#endif
