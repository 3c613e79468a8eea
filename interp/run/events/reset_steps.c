#include "run/events/fold.h"

#include "base/exits.h"
#include "steps/guard.h"

#include <string.h>

/* When a run is resumed, quorate resets some steps, so that these steps can continue or begin again. quorate resets steps with an unknown outcome,
 * and steps that were interrupted, not approved, or refused by their own preconditions. --retry also resets failed and refused
 * steps if item_can_retry allows it. --done and --skip reset the steps that they name. quorate also resets the groups around a
 * reset step, and the skipped steps that a reset step had blocked. */

static void inside_again(struct item *owner) {
    owner->inside_over = false;
    owner->inside_failed = false;
    for (size_t i = 0; i < owner->nfans && !item_has_alternatives(owner); i++)
        owner->inside_failed |= owner->fans[i].status == FAN_OVER && fan_blocks(&owner->fans[i]);
}

static void item_again(struct run *r, struct item *it, enum item_status status);

/* Continues the undo steps of an item. */
static void undo_again(struct run *r, struct item *it) {
    it->status = ITEM_INSIDE;
    it->undone = OUT_NONE;
    r->undo_now = it;
    r->undo_bad = NULL;
}

static void fan_again(struct run *r, struct fan *f, enum fan_status status);

/* An edit has put the waiting step `added` between a reset step and the steps that this one had blocked. */
static void pass_added(struct run *r, const struct fan *added) {
    for (size_t i = 0; i < added->step->nusers; i++) {
        struct fan *u = item_fan_of(added->owner, added->step->users[i]);
        if (u->status == FAN_OVER && u->blocked && !u->failed_need)
            fan_again(r, u, FAN_WAITING);
        else if (u->status == FAN_WAITING && u->step->nneeds == 1)
            pass_added(r, u);
    }
}

/* Updates step u after a step in its `needs` was reset. If u was skipped because of a failure, u is reset, too. If u was not skipped, u keeps its outcome. For
 * example, u has run if the needed step failed and `on_failure` allowed the failure. */
static void user_again(struct run *r, struct fan *u) {
    const struct item *owner = u->owner;
    u->waits++;
    u->failed_need = NULL;
    for (size_t i = 0; i < u->step->nneeds; i++) {
        const struct fan *need = item_fan_of(owner, u->step->needs[i]);
        if (need->status == FAN_OVER && fan_blocks_user(need, u))
            u->failed_need = need;
    }
    if (u->status == FAN_OVER && u->blocked)
        fan_again(r, u, FAN_WAITING);
    else if (u->status == FAN_WAITING)
        pass_added(r, u);
}

static void fan_again(struct run *r, struct fan *f, enum fan_status status) {
    struct item *owner = f->owner;
    f->status = status;
    f->outcome = OUT_NONE;
    f->blocked = false;
    f->why = NULL;
    if (f->winner && f->winner->status != ITEM_OVER)
        f->winner = NULL;
    owner->fans_over--;
    inside_again(owner);
    for (size_t i = 0; i < owner->nfans && item_has_alternatives(owner); i++)
        owner->fans[i].waits = &owner->fans[i] != f && owner->fans[i].status == FAN_WAITING; /* alternative_over decides which alternative begins next */
    for (size_t i = 0; i < f->step->nusers && !item_has_alternatives(owner); i++)
        user_again(r, item_fan_of(owner, f->step->users[i]));
    if (owner->undoing && owner->status == ITEM_OVER)
        undo_again(r, owner);
    else if (owner->fan && owner->status == ITEM_OVER && !(owner->for_undo && f->step->role != ROLE_WORK) && !(r->undoing && owner->outcome == OUT_OK))
        item_again(r, owner, ITEM_INSIDE); /* a rollback does not reset successful groups */
}

static void item_again(struct run *r, struct item *it, enum item_status status) {
    struct fan *f = it->fan;
    f->over--;
    f->ended[it->outcome]--;
    f->stoppers -= it->stops_loop;
    it->stops_loop = false;
    if (it->outcome == OUT_UNKNOWN)
        r->unknown--;
    it->status = status;
    it->ended_at = 0;
    it->cause = NULL;
    /* A failed item returns to ITEM_ACTED if the operator names the item with --done or --skip. */
    it->outcome = status != ITEM_ACTED ? OUT_NONE : it->outcome == OUT_FAILED ? OUT_FAILED : OUT_UNKNOWN;
    if (status == ITEM_ACTED)
        it->message = it->acted; /* drops the message of EV_ENDED */
    it->denied = false;
    if (status == ITEM_NEW) {
        it->inputs = NULL; /* the inputs of a runbook step are computed again, because the cluster may have changed */
        it->retries = 0;
        it->started_at = 0;
        it->approved = false;
    }
    if (f->status == FAN_OVER)
        fan_again(r, f, FAN_OPEN);
}

static bool is_cause_of(const struct item *it, const char *const *causes) {
    for (; *causes; causes++)
        if (it->cause && !strcmp(it->cause, *causes))
            return true;
    return false;
}

/* Returns the last alternative that a first_of has tried, or NULL. */
static const struct fan *last_tried(const struct item *first_of) {
    const struct fan *last = NULL;
    for (size_t i = 0; i < first_of->nfans; i++)
        if (first_of->fans[i].status == FAN_OVER && (first_of->fans[i].outcome != OUT_SKIPPED || first_of->fans[i].blocked))
            last = &first_of->fans[i];
    return last;
}

/* Whether the item belongs to a try_each that has tried a later item. */
static bool is_passed_by(const struct item *it) {
    const struct fan *f = it->fan;
    for (size_t i = (size_t)it->index; f && f->step->try_each && i < f->nitems; i++)
        if (f->items[i].status == ITEM_OVER && f->items[i].outcome != OUT_SKIPPED)
            return true;
    return false;
}

bool run_can_go_on(int exit_status) {
    return exit_status == EXIT_APPROVAL || exit_status == EXIT_UNKNOWN || exit_status == EXIT_LOCKED || exit_status == EXIT_JOURNAL ||
           exit_status == EXIT_INTERRUPTED;
}

bool run_end_can_go_on(const struct val *ended) {
    return run_can_go_on((int)val_get_int(ended, "exit", EXIT_JOURNAL)) || !strcmp(val_get_str(ended, "cause", ""), "precondition");
}

bool run_is_outdated(const struct run *r) {
    return r->stopping && r->cause && !strcmp(r->cause, "fault");
}

bool run_end_is_outdated(const struct val *ended) {
    return !strcmp(val_get_str(ended, "cause", ""), "fault");
}

const char *run_waiver(struct arena *a, const struct run *r) {
    return record_approval(a, r->rb->name, (struct record){0}, val_printf(a, "%s %zu", r->id, r->events), NULL);
}

bool run_lacks_precondition(const struct run *r) {
    return r->stopping && r->cause && !strcmp(r->cause, "precondition");
}

/* Whether this step is the reason why the run or its rollback failed. Returns false if another step has replaced this step, or if a group around this
 * step tolerates the failure. */
static bool is_reason(const struct fan *f) {
    for (; f; f = f->owner->fan) {
        if (f->status != FAN_OVER || f->list != f->owner->fans || !fan_blocks(f) ||
            (item_has_alternatives(f->owner) && last_tried(f->owner) != f) || is_passed_by(f->owner))
            return false;
        if (f->owner->undoing)
            return true;
    }
    return true;
}

/* Whether --retry applies to an item. For a group, --retry only checks `verify` and the postconditions again. So --retry does not apply to the group if a
 * step inside caused the failure. */
bool item_can_retry(const struct item *it) {
    /* A retry can succeed after these refusals, because the cluster may have changed. After a refusal with the cause "moved", the plan is out of date, so a
     * retry would be refused again. */
    static const char *const refusals[] = {"precondition", "rule", NULL};
    if (it->status != ITEM_OVER || (it->nfans && (it->inside_failed || it->rescuing || it->undoing || is_passed_by(it))))
        return false;
    return (it->outcome == OUT_FAILED ? !it->cause : !it->nfans && it->outcome == OUT_REFUSED && is_cause_of(it, refusals)) &&
           is_reason(it->fan);
}

bool run_undecided(const struct run *r, const struct fan *f) {
    return f->status == FAN_OVER && f->blocked && !f->failed_need && is_reason(f) && (!r->undoing || run_in_undo(f));
}

bool run_can_retry(const struct run *r) {
    bool can = false;
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        can |= item_can_retry(i.value);
    for (struct map_iter i = map_iter(r->fans); map_next(&i);)
        can |= run_undecided(r, i.value);
    return can;
}

/* A failed cleanup still needs a retry. */
bool run_is_reverted(const struct run *r) {
    bool is_reverted = false;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (it->fan && it->fan->step->role == ROLE_ALWAYS && it->outcome == OUT_FAILED)
            return false;
        is_reverted |= it->outcome == OUT_OK && val_get_bool(it->outputs, "is_run_reverted", false);
    }
    return is_reverted;
}

bool run_rescue_failed(const struct run *r) {
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (item_can_retry(it) && it->fan->owner->rescuing)
            return true;
    }
    return false;
}

/* Returns the new status of an item that has ended. ITEM_OVER: the item does not change. */
static enum item_status becomes(const struct run *r, const struct item *it, const struct val *claimed, bool retry) {
    static const char *const stopped[] = {"interrupted", "approval", "unmet", NULL};
    if (it->nfans)
        return (retry && item_can_retry(it)) || (names_has(claimed, it->path) && run_can_claim(r, it)) ? ITEM_INSIDE : ITEM_OVER;
    if (it->outcome == OUT_UNKNOWN)
        return ITEM_ACTED;
    if (is_cause_of(it, stopped))
        return ITEM_NEW;
    if (names_has(claimed, it->path) && run_can_claim(r, it))
        return it->outcome == OUT_FAILED ? ITEM_ACTED : ITEM_NEW;
    return retry && item_can_retry(it) ? ITEM_NEW : ITEM_OVER;
}

/* Whether the status of an item has become irrelevant. The status becomes irrelevant when rescue or undo steps replace the item or a group around the item.
 * Items of successful undo steps are irrelevant, too. */
static bool is_history(const struct item *it) {
    for (; it->fan; it = it->fan->owner) {
        const struct item *owner = it->fan->owner;
        if (it->fan->list != owner->fans)
            return true;
        if (owner->undoing)
            return owner->undone == OUT_OK;
        if (owner->for_undo && it->fan->step->role != ROLE_WORK)
            return false;
    }
    return false;
}

/* If is_history is true for the item, call this to change an unknown outcome to "failed". The run has already reported the unknown outcome.
 * Without this change, every resumed run would report the outcome again. */
static void history_settled(struct run *r, struct item *it) {
    if (it->status != ITEM_OVER || it->outcome != OUT_UNKNOWN)
        return;
    it->outcome = OUT_FAILED;
    it->fan->ended[OUT_UNKNOWN]--;
    it->fan->ended[OUT_FAILED]++;
    r->unknown--;
}

static bool may_begin(const struct run *r, const struct item *it) {
    return it->status == ITEM_NEW && it->fan->status != FAN_OVER && (!r->undoing || run_in_undo(it->fan));
}

bool run_can_claim(const struct run *r, const struct item *it) {
    if (is_history(it) || (it->nfans && !item_can_retry(it)))
        return false;
    if (it->status == ITEM_OVER)
        return (it->outcome == OUT_FAILED || it->outcome == OUT_REFUSED) && (!r->undoing || run_in_undo(it->fan));
    return it->status != ITEM_NEW || may_begin(r, it);
}

bool fold_resumed(struct run *r, const struct event *e, struct err *err) {
    (void)err;
    const struct val *claimed = val_get(e->data, "claimed");
    if (val_get(e->data, "attested"))
        r->attested = val_get(e->data, "attested");
    if (val_get(e->data, "discarded"))
        r->discarded = val_get(e->data, "discarded");
    r->ended = r->stopping = false;
    r->stop_why = r->cause = r->message = NULL;
    r->outcome = OUT_NONE;
    r->exit_status = 0;
    const bool undo = val_get_bool(e->data, "undo", false);
    const bool retry = val_get_bool(e->data, "retry", false) || (undo && r->undo_bad);
    r->undoing |= undo;
    val_map_set_all(r->arena, r->undo_choices, val_get(e->data, "undo_choices"));
    fold_guards_resuming(r, claimed);
    fold_restarts(r, val_get(e->data, "restarted"));
    struct again {
        struct item *item;
        enum item_status status;
    } *again = arena_array(r->arena, struct again, map_count(r->items) + 1);
    size_t n = 0;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        if (is_history(it)) {
            history_settled(r, it);
            continue;
        }
        if (it->status == ITEM_ASKED) {
            it->status = it->asked_after ? ITEM_ACTED : ITEM_NEW;
        } else if (it->status == ITEM_RETRYING && names_has(claimed, it->path)) {
            it->status = ITEM_ACTED; /* restores the status that the item had before the retry was recorded */
            it->outcome = OUT_FAILED;
            it->retries--;
        } else if (it->status == ITEM_NEW && it->denied) {
            it->denied = false; /* the run stopped before it recorded the refusal, so quorate asks the operator again */
        } else if (it->status == ITEM_NEW) {
            it->inputs = NULL;    /* compute the inputs again, because the runbook has not begun */
            it->approved = false; /* the approval was valid only for the earlier values */
        } else if (it->status == ITEM_ACTING && it->fan->step->kind == STEP_WAIT) {
            it->started_at = e->at; /* the wait begins again, with its whole timeout */
        } else if (it->status == ITEM_OVER) {
            const enum item_status s = becomes(r, it, claimed, retry);
            if (s == ITEM_ACTED || (s != ITEM_OVER && (r->undoing ? run_in_undo(it->fan) : !item_is_replaced(it))))
                again[n++] = (struct again){it, s};
        }
    }
    struct fan **undecided = arena_array(r->arena, struct fan *, map_count(r->fans) + 1);
    size_t nundecided = 0;
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        struct fan *f = i.value;
        f->claimed = names_has(claimed, f->path) && run_undecided(r, f);
        if (f->claimed || (retry && run_undecided(r, f)))
            undecided[nundecided++] = f;
    }
    for (size_t i = 0; i < n; i++) /* items are reset only here, because the loops above need the outcomes of all items */
        if (again[i].item->status == ITEM_OVER) /* an item with another status was already reset together with an item inside it */
            item_again(r, again[i].item, again[i].status);
    for (size_t i = 0; i < nundecided; i++)
        if (undecided[i]->status == FAN_OVER)
            fan_again(r, undecided[i], FAN_WAITING);
    for (struct map_iter i = map_iter(r->fans); map_next(&i);)
        if (((struct fan *)i.value)->list == ((struct fan *)i.value)->owner->fans)
            fold_unbegun(r, i.value);
    fold_guards_resumed(r);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        struct item *it = i.value;
        if (is_history(it))
            continue;
        it->orphan = it->status == ITEM_ACTED || it->status == ITEM_ACTING;
        const bool unverified = it->nfans && it->status == ITEM_INSIDE && it->inside_over && !it->inside_failed;
        it->claimed = (it->orphan || may_begin(r, it) || unverified) && names_has(claimed, it->path);
        const bool is_edited = names_has(val_get(e->data, "edited"), it->fan->path);
        if (it->status == ITEM_NEW && (!it->attempt || is_edited) && !it->claimed)
            it->vars = NULL; /* the step has never begun in this form, and the cluster may have changed */
    }
    return true;
}

/* Whether the executor must process an item after a resume. Items in ITEM_ACTING are not included, because resume.c handles them. closed: a rollback has begun,
 * and the item does not belong to an undo step. The executor processes a closed item only to end it, and only if the item has already begun. */
static bool to_look_at(const struct item *it, bool closed) {
    if (closed)
        return it->status == ITEM_ACTED || it->status == ITEM_RETRYING || (it->status == ITEM_INSIDE && it->inside_over);
    return it->status != ITEM_OVER && it->status != ITEM_ACTING;
}

void run_look_at_all(struct run *r) {
    r->agenda.n = 0;
    if (r->undo_now)
        agenda_add(&r->agenda, NULL, r->undo_now);
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        struct fan *f = i.value;
        const struct item *owner = f->owner;
        if (f->status == FAN_OVER || f->list != owner->fans || (owner->fan && !owner->undoing && !owner->for_undo && is_history(owner)))
            continue;
        const bool closed = r->undoing && !run_in_undo(f);
        f->begun = 0;
        for (size_t k = 0; k < f->nitems; k++)
            if (f->items[k].status != ITEM_NEW)
                f->begun = k + 1;
        if (!closed && (f->status == FAN_OPEN || !f->waits))
            agenda_add(&r->agenda, f, NULL);
        for (size_t k = 0; k < f->begun; k++)
            if (to_look_at(&f->items[k], closed))
                agenda_add(&r->agenda, NULL, &f->items[k]);
    }
}
