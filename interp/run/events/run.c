#include "run/events/fold.h"

#include "base/exits.h"
#include "run/contract.h"
#include "run/receipts.h"

#include <assert.h>
#include <string.h>

struct run *run_new(struct arena *a, const char *id, const struct runbook *rb) {
    struct run *r = arena_new_of(a, struct run);
    *r = (struct run){.arena = a, .id = id, .rb = rb, .fans = map_new(a), .items = map_new(a), .state = map_new(a), .agenda.arena = a,
                      .step_checks = map_new(a), .trails = map_new(a), .receipt_places = map_new(a),
                      .ended_in_rollback = map_new(a), .begun_work = map_new(a), .undo_choices = val_map_new(a),
                      .unsent_attempts = val_map_new(a),
                      .abandoned = map_new(a),
                      .first_state = map_new(a), .masked_step_vars = map_new(a), .masked_runbook_vars = map_new(a)};
    r->root = (struct item){.path = "", .rb = rb};
    return r;
}

struct item *run_item(const struct run *r, const char *path) {
    return path && *path ? map_get(r->items, path) : (struct item *)&r->root;
}

struct fan *run_fan(const struct run *r, const char *path) {
    return path ? map_get(r->fans, path) : NULL;
}

/* ---- fans and items ---- */

void fold_name_fans(struct run *r, struct item *owner) {
    for (struct fan *f = owner->fans; f < owner->fans + owner->nfans; f++) {
        f->path = path_step(r->arena, owner->path, f->step);
        map_put(r->fans, f->path, f);
    }
}

void fold_unbegun(struct run *r, struct fan *f) {
    if (f->status == FAN_OPEN && fan_gave_up(f))
        fan_check_items(&r->agenda, f);
}

/* ---- events: one function for each type ---- */

static bool misfit(struct err *err, const struct event *e, const char *why) {
    err_add(err, mark_none(), "journal-misfit", "the record '%s' of '%s' does not fit the run: %s", event_infos[e->type].name,
            e->path ? e->path : "the run", why);
    return false;
}

#define EXPECT(cond, why)                                                                                                              \
    do {                                                                                                                               \
        if (!(cond))                                                                                                                   \
            return misfit(err, e, why);                                                                                                \
    } while (0)

/* Returns the variables in the event. If they have masked secrets, adds them to `masked`. */
static const struct val *take_vars(struct run *r, const struct event *e, struct item *it, struct map *masked) {
    const struct val *vars = val_is(val_get(e->data, "vars"), VAL_MAP) ? val_get(e->data, "vars") : NULL;
    struct masked_vars *m = vars && (e->masked || map_get(masked, it->path)) ? arena_new_of(r->arena, struct masked_vars) : NULL;
    if (m && e->masked) {
        *m = (struct masked_vars){.item = it, .recorded = vars, .state = it->fan ? map_new(r->arena) : r->first_state};
        for (struct map_iter i = map_iter(r->state); map_next(&i);)
            map_put(m->state, i.key, i.value);
    }
    if (m)
        map_put(masked, it->path, m);
    return vars;
}

static bool on_run_started(struct run *r, const struct event *e, struct err *err) {
    EXPECT(!r->started, "the run has started already");
    r->started = e->data;
    r->approved = record_of_event(r->arena, e->data, r->rb);
    r->approved.lines = record_merge(r->arena, val_get(e->data, "planned"), val_get(e->data, "shown"));
    r->uses = r->approved.uses;
    r->root.inputs = val_get(e->data, "inputs");
    r->root.runbook_vars = take_vars(r, e, &r->root, r->masked_runbook_vars);
    r->attested = val_get(e->data, "attested");
    r->discarded = val_get(e->data, "discarded");
    r->root.started_at = e->at;
    item_enter(&r->agenda, &r->root);
    fold_name_fans(r, &r->root);
    fold_guard_entered(r, &r->root);
    return true;
}

static const struct val *with_name(struct arena *a, const struct val *names, const char *name) {
    struct val *all = val_list_add_all(a, val_list_new(a), names);
    val_list_add(a, all, val_str(a, name));
    return all;
}

static bool on_resumed(struct run *r, const struct event *e, struct err *err) {
    const struct val *more = val_get(e->data, "approved");
    const struct record added = record_of_event(r->arena, more, r->rb);
    const struct val *uses = record_of_event(r->arena, e->data, r->rb).uses;
    if (added.uses)
        r->approved = (struct record){val_map_overlay(r->arena, r->approved.lines, val_get(more, "planned")), added.uses,
                                      val_map_overlay(r->arena, r->approved.feeds, added.feeds)};
    r->uses = uses ? uses : r->uses;
    if (val_get_str(e->data, "waived", NULL))
        r->waived = with_name(r->arena, r->waived, val_get_str(e->data, "waived", NULL));
    r->waivable = r->unattested = r->undiscarded = NULL;
    return fold_resumed(r, e, err);
}

static bool on_observed(struct run *r, const struct event *e, struct err *err) {
    const char *part = val_get_str(e->data, "part", NULL);
    EXPECT(part, "the part is missing");
    const struct val *v = val_get(e->data, "value");
    if (val_get_bool(e->data, "partial", false))
        v = val_map_overlay(r->arena, map_get(r->state, part), v);
    map_put(r->state, part, (void *)(uintptr_t)(v ? v : val_null()));
    if (!map_get(r->first_state, part))
        map_put(r->first_state, part, map_get(r->state, part));
    if (val_get(e->data, "memory"))
        r->memory = val_map_with(r->arena, r->memory ? r->memory : val_map_new(r->arena), part, val_get(e->data, "memory"));
    return true;
}

static bool on_opened(struct run *r, const struct event *e, struct err *err) {
    struct fan *f = run_fan(r, e->path);
    EXPECT(f && fan_is_due(f), "the step is not waiting to start");
    const struct val *items = val_get(e->data, "items");
    EXPECT(!f->step->for_each || (val_is(items, VAL_LIST) && val_len(items)), "the items are missing");
    EXPECT(f->step->for_each || !items, "the step has no list");
    fan_open(&r->agenda, f, items, SIZE_MAX);
    f->masked = e->masked;
    const char *const *paths = f->step->for_each ? path_items(r->arena, f->path, items) : &f->path;
    for (size_t i = 0; i < f->count; i++) {
        f->items[f->nitems++] = fan_make_item(f, i, paths[i]);
        const struct item *earlier = map_get(r->items, paths[i]); /* setup and always steps, and a rescued group, can run again */
        f->items[i].attempt = earlier ? earlier->attempt : 0;
        f->items[i].done_at = earlier && earlier->fan->step->role == ROLE_WORK ? earlier->done_at : 0;
        map_put(r->items, f->items[i].path, &f->items[i]);
    }
    return true;
}

static bool on_skipped(struct run *r, const struct event *e, struct err *err) {
    struct fan *f = run_fan(r, e->path);
    if (!f && val_get_bool(e->data, "blocked", false)) /* it has not begun, so an edit can remove it */
        return true;
    EXPECT(f && f->status == FAN_WAITING, "the step is not waiting to start");
    f->blocked = val_get_bool(e->data, "blocked", false);
    f->why = val_get_str(e->data, "why", NULL);
    f->cause = val_get_str(e->data, "cause", NULL);
    f->skipped_at = r->events;
    fan_end(&r->agenda, f, OUT_SKIPPED);
    return true;
}

static bool on_asked(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    if (it && val_get(e->data, "output")) /* the step keeps its status and its outcome */
        return true;
    EXPECT(it && (it->status == ITEM_NEW || it->status == ITEM_ACTED), "the step cannot ask a question now");
    it->asked_after = it->status == ITEM_ACTED;
    it->status = ITEM_ASKED;
    r->unattested = val_get_str(e->data, "missing", NULL);
    r->undiscarded = val_get_str(e->data, "undiscarded", NULL);
    it->question = val_get_str(e->data, "question", "");
    it->destroys = val_get_str(e->data, "destroys", it->destroys);
    it->losses = val_get(e->data, "destroys") ? val_get(e->data, "losses") : it->losses;
    if (!it->asked_after && !val_get(e->data, "attest") && !val_get(e->data, "discard"))
        it->approval = val_get(e->data, "with");
    return true;
}

static bool on_answered(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    if (it && val_get(e->data, "output"))
        return true;
    EXPECT(it && it->status == ITEM_ASKED, "no question was asked");
    it->status = it->asked_after ? ITEM_ACTED : ITEM_NEW;
    const char *attest = val_get_str(e->data, "attest", NULL), *discard = val_get_str(e->data, "discard", NULL);
    const bool is_approval = !it->asked_after && !attest && !discard && it->fan->step->kind != STEP_ASK;
    r->unasked = is_approval && !strcmp(val_get_str(e->data, "how", ""), ANSWER_NOBODY) ? it : NULL;
    if (it->asked_after) {
        it->outcome = val_get_bool(e->data, "yes", false) ? OUT_OK : OUT_UNKNOWN;
        it->denied = val_get_bool(e->data, "no", false);
        it->orphan = it->outcome != OUT_OK;
        if (it->outcome == OUT_OK)
            it->message = "the operator answered that the action happened";
    } else if (!val_get_bool(e->data, "yes", false)) {
        it->denied = true;
        it->message = val_get_str(e->data, "how", "denied");
    } else if (attest) {
        r->attested = with_name(r->arena, r->attested, attest);
        r->unattested = NULL;
    } else if (discard) {
        r->discarded = with_name(r->arena, r->discarded, discard);
        r->undiscarded = NULL;
    } else {
        it->approved = true;
        it->answer = val_get(e->data, "value");
    }
    agenda_add(&r->agenda, NULL, it);
    if (it->status == ITEM_NEW)
        fold_unbegun(r, it->fan);
    return true;
}

static bool on_bound(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    EXPECT(it && it->rb && it->status == ITEM_NEW, "the step is not a runbook step, or it cannot start now");
    it->inputs = it->inputs_recorded = val_get(e->data, "inputs");
    it->runbook_vars = take_vars(r, e, it, r->masked_runbook_vars);
    it->masked |= e->masked;
    agenda_add(&r->agenda, NULL, it);
    return true;
}

static bool on_vars(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    EXPECT(it && it->fan && it->status == ITEM_NEW, "the step cannot start now");
    it->vars = take_vars(r, e, it, r->masked_step_vars);
    return true;
}

static bool on_started(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    EXPECT(it && it->fan && (it->status == ITEM_NEW || it->status == ITEM_RETRYING), "the step cannot start now");
    const struct step *st = it->fan->step;
    if (!it->attempt && val_get(r->unsent_attempts, it->path)) /* a new item has replaced the one with this path */
        val_map_set(r->arena, r->unsent_attempts, it->path, val_int(r->arena, 0));
    it->attempt = e->attempt;
    if (!it->started_at)
        it->started_at = e->at;
    if (!it->unfinished_since)
        it->unfinished_since = e->at;
    it->with = it->with_recorded = val_get(e->data, "with");
    it->before = val_get(e->data, "before");
    it->change = val_get(e->data, "change");
    it->masked |= e->masked;
    it->message = it->acted = NULL;
    it->orphan = it->claimed = false;
    it->done_at = 0;
    if (st->kind == STEP_GROUP || st->kind == STEP_RUNBOOK || st->kind == STEP_FIRST_OF) {
        item_enter(&r->agenda, it);
        fold_name_fans(r, it);
        fold_guard_entered(r, it);
    } else {
        it->status = ITEM_ACTING;
        r->acting++;
    }
    return true;
}

static bool on_acted(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    EXPECT(it && it->status == ITEM_ACTING && e->attempt == it->attempt, "no action of this attempt is running");
    it->status = ITEM_ACTED;
    it->outcome = outcome_of(val_get_str(e->data, "outcome", NULL));
    EXPECT(it->outcome != OUT_NONE && it->outcome != OUT_UNDONE, "the outcome is missing or invalid");
    it->outputs = val_get(e->data, "outputs");
    it->masked |= e->masked;
    it->message = it->acted = val_get_str(e->data, "message", NULL);
    for (struct item *in = it; in && !run_in_undo(it->fan); in = in->fan ? in->fan->owner : NULL)
        in->done_at = in->rescuing ? in->done_at : r->events; /* the rescue steps are undone before the step itself */
    r->acting--;
    agenda_add(&r->agenda, NULL, it);
    return true;
}

static bool on_ended(struct run *r, const struct event *e, struct err *err) {
    struct item *it = run_item(r, e->path);
    enum outcome outcome = outcome_of(val_get_str(e->data, "outcome", NULL));
    EXPECT(it && it->fan && it->status != ITEM_OVER && it->status != ITEM_ACTING, "the step cannot end now");
    EXPECT(outcome != OUT_NONE && outcome != OUT_UNDONE, "the outcome is missing or invalid");
    it->message = val_get_str(e->data, "message", it->message);
    if (val_get_bool(e->data, "rescue", false))
        it->failure = it->message;
    if (val_get(e->data, "outputs"))
        it->outputs = val_get(e->data, "outputs");
    it->masked |= e->masked;
    it->ended_at = e->at;
    it->cause = val_get_str(e->data, "cause", NULL);
    if (val_get(e->data, "checks") || map_get(r->step_checks, it->path))
        map_put(
            r->step_checks, it->path, (void *)(uintptr_t)(val_get(e->data, "checks") ? val_get(e->data, "checks") : val_null()));
    if (it->cause && !strcmp(it->cause, "prediction"))
        r->cause = it->cause;
    if (val_get_bool(e->data, "again", false)) {
        if (it->cause && !strcmp(it->cause, "interrupted"))
            val_map_set(r->arena, r->unsent_attempts, it->path,
                        val_int(r->arena, val_get_int(r->unsent_attempts, it->path, 0) + 1));
        it->status = ITEM_NEW;
        it->outcome = OUT_NONE;
        it->orphan = it->denied = false;
        agenda_add(&r->agenda, NULL, it);
        fold_unbegun(r, it->fan);
        return true;
    }
    if (it->status == ITEM_ACTED && outcome != OUT_UNKNOWN && !(it->cause && !strcmp(it->cause, "unbegun")))
        fold_work_begun(r, it, outcome);
    if (outcome != OUT_UNKNOWN || val_get_bool(e->data, "retry", false))
        it->unfinished_since = 0;
    if (val_get_bool(e->data, "retry", false)) {
        item_end(&r->agenda, it, outcome, AFTER_RETRY);
        return true;
    }
    if (val_get_bool(e->data, "rescue", false)) {
        EXPECT(it->fan->step->nrescue && !it->rescuing, "the step has no rescue steps");
        item_end(&r->agenda, it, outcome, AFTER_RESCUE);
        fold_name_fans(r, it);
        return true;
    }
    if (it->undoing) {
        fold_undone(r, it, outcome);
        return true;
    }
    if (outcome == OUT_OK && !it->done_at)
        it->done_at = r->events;
    r->unknown += outcome == OUT_UNKNOWN;
    it->stops_loop = val_get_bool(e->data, "stops_loop", false); /* before format 1.4, the loop continued */
    item_end(&r->agenda, it, outcome, AFTER_OVER);
    return true;
}

static bool on_nothing(struct run *r, const struct event *e, struct err *err) {
    (void)r, (void)e, (void)err;
    return true;
}

static bool on_stopping(struct run *r, const struct event *e, struct err *err) {
    (void)err;
    r->stopping = true;
    r->may_be_own = val_get_bool(e->data, "may_be_own", false);
    /* before format 1.7, each stop for a fault could be waived */
    r->waivable = val_get_str(e->data, "waivable", strcmp(val_get_str(e->data, "cause", ""), "fault") ? NULL : "fault");
    r->stop_why = val_get_str(e->data, "why", "");
    if (val_get_str(e->data, "cause", NULL))
        r->cause = val_get_str(e->data, "cause", NULL);
    return true;
}

static bool on_note(struct run *r, const struct event *e, struct err *err) {
    (void)err;
    if (val_get(e->data, "planned"))
        r->approved.lines = val_map_overlay(r->arena, r->approved.lines, val_get(e->data, "planned"));
    if (val_get_str(e->data, "waived", NULL))
        r->waived = with_name(r->arena, r->waived, val_get_str(e->data, "waived", NULL));
    if (strcmp(val_get_str(e->data, "kind", ""), "warning") != 0)
        return true;
    if (!r->warnings)
        r->warnings = val_map_new(r->arena);
    val_map_set(r->arena, r->warnings, val_get_str(e->data, "message", ""), val_null());
    return true;
}

static bool on_run_ended(struct run *r, const struct event *e, struct err *err) {
    EXPECT(!r->ended, "the run has ended already");
    r->ended = true;
    r->outcome = outcome_of(val_get_str(e->data, "outcome", NULL));
    r->exit_status = (int)val_get_int(e->data, "exit", EXIT_JOURNAL);
    r->message = val_get_str(e->data, "message", "");
    r->checks = val_get(e->data, "checks");
    r->blamed = val_get_str(e->data, "step", NULL);
    r->root.ended_at = e->at;
    return true;
}

static bool (*const folds[EV_COUNT])(struct run *, const struct event *, struct err *) = {
    [EV_RUN_STARTED] = on_run_started, [EV_OBSERVED] = on_observed, [EV_OPENED] = on_opened,     [EV_SKIPPED] = on_skipped,
    [EV_ASKED] = on_asked,             [EV_ANSWERED] = on_answered, [EV_BOUND] = on_bound,       [EV_STARTED] = on_started,
    [EV_ACTED] = on_acted,             [EV_ENDED] = on_ended,       [EV_LOG] = on_nothing,       [EV_NOTE] = on_note,
    [EV_STOPPING] = on_stopping,       [EV_RUN_ENDED] = on_run_ended, [EV_LOCK] = on_nothing,      [EV_RESUMED] = on_resumed,
    [EV_UNDO] = fold_undo,             [EV_CLEANUP] = fold_cleanup, [EV_SETUP] = fold_setup,
    [EV_RECEIPT] = on_nothing,         [EV_REMEMBERED] = on_nothing, [EV_VARS] = on_vars,
    [EV_SOURCES] = on_nothing,
};

bool run_apply(struct run *r, const struct event *e, struct err *err) {
    EXPECT(e->type == EV_RUN_STARTED || r->started, "the run has not started");
    EXPECT(!r->ended || e->type == EV_RESUMED, "the run is over");
    if (!folds[e->type](r, e, err))
        return false;
    contract_apply(r, e);
    fold_receipts(r, e);
    if (r->undoing && (e->type == EV_ENDED || e->type == EV_SKIPPED))
        map_put(r->ended_in_rollback, e->path, r);
    r->events++;
    return true;
}

bool item_keeps_state(const struct item *it) {
    const struct step *st = it && it->fan ? it->fan->step : NULL;
    return st && !it->change && !st->change && !st->destroys && (st->sub || (st->has_effect && !st->neffects));
}

bool item_may_have_changed(const struct item *it) {
    const struct step *st = it->fan && it->attempt && !val_get(it->outputs, "later_loss") ? it->fan->step : NULL;
    return st && (st->change || st->destroys || step_may_change(st)) && !item_keeps_state(it);
}
