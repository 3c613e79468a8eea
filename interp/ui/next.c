#include "ui/screens.h"

#include "base/exits.h"

/* Prints the commands that the user can run after a failed or interrupted run. */

/* Whether quorate has asked the operator for the outcome of a step, and the outcome is still unknown. */
static bool needs_answer(const struct run *r) {
    for (struct map_iter it = map_iter(r->items); map_next(&it);) {
        const struct item *item = it.value;
        if (item->asked_after && item->outcome == OUT_UNKNOWN)
            return true;
    }
    return false;
}

void next_print(const struct run *r, struct buf *out) {
    const bool real = val_get_bool(r->started, "real", true);
    const char *id = real ? r->id : "last", *where = real ? "" : "in a real run, ";
    if (!r->ended || r->outcome == OUT_OK || r->outcome == OUT_UNDONE)
        return;
    if (run_can_go_on(r->exit_status))
        buf_printf(out, "%sto continue the %s%s: quorate resume %s\n", where, r->undoing ? "rollback" : "run", needs_answer(r) ? ", on a terminal" : "", id);
    else if (r->undo_bad)
        buf_printf(out, "%sto continue the rollback, after you have removed the cause: quorate undo %s\n", where, id);
    else if (r->exit_status == EXIT_MOVED)
        buf_printf(out, "%sto check the cluster before you make a new plan: quorate diagnose\n", where);
    else if (run_can_retry(r))
        buf_printf(out, "%sto repeat the %s step%s, after you have removed the cause: quorate resume %s --retry\n", where,
                   r->outcome == OUT_REFUSED ? "refused" : "failed", run_rescue_failed(r) ? " of the rescue" : "", id);
    if (!r->undoing && run_undo_next(r))
        buf_printf(out, "%sto roll back the run: quorate undo %s\n", where, id);
}
