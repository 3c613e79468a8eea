#include "ui/screens.h"

#include "base/exits.h"
#include "plan/fixes.h"
#include "value/suggest.h"

#include <string.h>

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

static void add_line(struct buf *out, const char *where, const char *advice, const char *command) {
    buf_adds(out, where);
    buf_add_visible(out, advice, strlen(advice));
    buf_addc(out, ' ');
    buf_add_visible(out, command, strlen(command));
    buf_addc(out, '\n');
}

static void print_fixes(struct arena *a, const struct val *fixes, struct buf *out) {
    for (size_t i = 0; i < val_len(fixes); i++) {
        const char *advice = fix_advice(a, val_at(fixes, i));
        add_line(out, "", advice ? advice : "to plan the remaining work:", fix_command(a, val_at(fixes, i)));
    }
}

void next_print(const struct run *r, struct buf *out) {
    const bool real = val_get_bool(r->started, "real", true);
    const char *id = real ? r->id : "last", *where = real ? "" : "in a real run, ";
    if (!r->ended || r->outcome == OUT_OK || r->outcome == OUT_UNDONE)
        return;
    struct arena *a = arena_new();
    print_fixes(a, fixes_of_checks(a, r->checks), out);
    if (run_can_go_on(r->exit_status))
        add_line(out, where, arena_printf(a, "to continue the %s%s:", r->undoing ? "rollback" : "run", needs_answer(r) ? ", on a terminal" : ""),
                 suggest(a, "resume", id, NULL));
    else if (r->undo_bad)
        add_line(out, where, "to continue the rollback, after you have removed the cause:", suggest(a, "undo", id, NULL));
    else if (r->exit_status == EXIT_MOVED)
        add_line(out, where, "to check the cluster before you make a new plan:", suggest(a, "diagnose", NULL, NULL));
    else if (run_can_retry(r))
        add_line(out, where, arena_printf(a, "to repeat the %s step%s, after you have removed the cause:", r->outcome == OUT_REFUSED ? "refused" : "failed",
                                          run_rescue_failed(r) ? " of the rescue" : ""), suggest(a, "resume", id, "--retry"));
    if (!r->undoing && run_undo_next(r))
        add_line(out, where, "to roll back the run:", suggest(a, "undo", id, NULL));
    arena_free(a);
}
