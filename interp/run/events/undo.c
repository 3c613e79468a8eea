#include "run/events/fold.h"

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

/* The undo that an action declares needs only the action's outputs. So it also works after a `verify` that does not hold. */
static bool has_only_failed_verify(const struct item *it) {
    const struct step *st = it->fan->step;
    return it->outcome == OUT_FAILED && st->verify && st->undo[0]->is_declared_undo && val_len(it->outputs) && !it->acted;
}

bool run_can_undo(const struct item *it) {
    return it->fan && it->status == ITEM_OVER && !it->rescuing && !it->undoing && it->fan->step->nundo &&
           !run_in_undo(it->fan) && (it->outcome == OUT_OK || has_only_failed_verify(it));
}

struct item *run_undo_next(const struct run *r) {
    struct item *last = NULL;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        if (run_can_undo(it) && (!last || it->done_at > last->done_at)) /* if a group and a step inside it have the same done_at, the group is undone first */
            last = it;
    }
    return last;
}

bool fold_undo(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    if (!r->undoing || r->undo_now || !it || !run_can_undo(it)) {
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

/* Whether the step, or a step around it, no longer matters. The steps around the undo steps belong to the run, not to its
 * rollback. */
static bool is_made_up_for(const struct fan *f, const struct item *it) {
    for (; f && run_in_undo(f); it = f->owner, f = it->fan) {
        const bool has_alternative = item_has_alternatives(f->owner) && item_chosen_alternative(f->owner) != f &&
                                     f->owner->inside_over && !f->owner->inside_failed;
        if (has_alternative || (it && ((f->winner && f->winner != it) || it->outcome == OUT_SKIPPED)))
            return true;
    }
    return false;
}

struct blame run_rollback_failure(const struct run *r) {
    for (struct map_iter i = map_iter(r->ended_in_rollback); map_next(&i);) {
        const struct item *it = run_item(r, i.key);
        const struct fan *f = run_fan(r, i.key);
        if (f && f->blocked && !f->failed_need && run_in_undo(f) && !is_made_up_for(f, NULL))
            return (struct blame){f->path, f->why};
        if (!it || !run_in_undo(it->fan) || !(outcome_is_bad(it->outcome) || it->rescuing) || is_made_up_for(it->fan, it))
            continue;
        const struct step *st = it->fan->step;
        if (st->kind == STEP_WAIT && st->neffects && st->continue_on_failure) /* such a wait only gives the cluster time */
            continue;
        return it->rescuing && it->failure ? (struct blame){it->path, it->failure} : item_blame(it);
    }
    return (struct blame){0};
}
