#include "run/fold.h"

/* Rolls a run back. The undo steps run for each successful step instance that has `undo`. quorate first undoes the instance that was completed last.
 * quorate does not undo an instance that was skipped, that failed, or that needed a rescue. But quorate undoes the successful steps inside these instances.
 * During a rollback, only undo steps begin. */

bool run_in_undo(const struct fan *f) {
    for (; f; f = f->owner->fan)
        if ((f->owner->undoing && f->list == f->owner->fans) || f->step->role == ROLE_ALWAYS ||
            (f->step->role == ROLE_SETUP && f->owner->for_undo))
            return true;
    return false;
}

static bool is_left(const struct item *it) {
    return it->fan && it->status == ITEM_OVER && it->outcome == OUT_OK && !it->rescuing && !it->undoing && it->fan->step->nundo &&
           !run_in_undo(it->fan);
}

struct item *run_undo_next(const struct run *r) {
    struct item *last = NULL;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        if (is_left(it) && (!last || it->done_at > last->done_at)) /* if a group and a step inside it have the same done_at, the group is undone first */
            last = it;
    }
    return last;
}

bool fold_undo(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    if (!r->undoing || r->undo_now || !it || !is_left(it)) {
        err_add(err, mark_none(), "journal-misfit",
                "the record 'step.undo' of '%s' does not fit the run: the step cannot be undone now",
                e->path ? e->path : "the run");
        return false;
    }
    it->undoing = true;
    r->undo_now = it;
    item_enter(&r->agenda, it);
    fold_name_fans(r, it);
    return true;
}

void fold_undone(struct run *r, struct item *it, enum outcome outcome) {
    it->status = ITEM_OVER;
    it->undone = outcome;
    r->undo_now = NULL;
    if (outcome != OUT_OK)
        r->undo_bad = it;
}
