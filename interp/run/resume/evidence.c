/* A break ends old evidence. Before the next change, the checks that have passed since the last change must hold again. They run
 * beside the tree of steps, so their steps keep their outcomes and their outputs. */
#include "run/resume/rest.h"

#include "run/engine_internal.h"
#include "run/observe/internal.h"
#include "run/resume/internal.h"
#include "runbook/reading.h"
#include "steps/guard.h"
#include "steps/rules.h"

#include <string.h>

enum { longest_try_ms = 10000 };

/* ---- which checks ---- */

static const struct step *whole_of(const struct step *st) {
    return st->parent && st->parent->wrapped == st ? st->parent : st;
}

static bool is_repeatable_until(const struct item *it) {
    const struct step *st = it->fan->step, *whole = whole_of(st);
    const char *method = step_is_request(st) ? val_get_str(it->with, "method", "GET") : "GET";
    return st->until && !st->destroys && !st->nundo && !whole->nundo && !st->has_effect && !whole->change && !st->approve &&
           !whole->approve && val_get_bool(whole->doc, "repeatable", true) && (!strcmp(method, "GET") || !strcmp(method, "HEAD"));
}

static bool is_change(const struct item *it) {
    const struct step *st = it->fan->step;
    return step_may_change(st) || (step_is_act(st) && st->until && !is_repeatable_until(it));
}

/* A person may have done a manual step without a word. */
static bool has_begun(const struct item *it) {
    return it->attempt || (it->fan->step->kind == STEP_ASK && it->question);
}

bool run_is_repeatable(const struct run *r) {
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (!has_begun(it) || val_get(it->outputs, "later_loss"))
            continue;
        const struct step *st = it->fan->step, *whole = whole_of(st);
        const bool is_harmless = item_keeps_state(it) && (st->kind == STEP_ASK || val_get_bool(whole->doc, "repeatable", false));
        if (item_may_have_changed(it) || whole->nundo || (is_change(it) && !is_harmless))
            return false;
    }
    return true;
}

/* Returns the open group whose setup or cleanup has the item, or NULL. These steps run again after a break. So a check
 * inside this group does not count them as changes. */
static const struct item *guard_of(const struct item *it) {
    for (const struct fan *f = it->fan; f; f = f->owner->fan)
        if (f->step->role != ROLE_WORK && f->owner->status != ITEM_OVER)
            return f->owner;
    return NULL;
}

static bool is_within(const struct fan *f, const struct item *group) {
    return f->owner == group || item_is_inside(f->owner, group);
}

struct last_change {
    const struct item *guard; /* see guard_of */
    size_t at;                /* the index of the event that has ended it */
};

/* The check before a loss guards each attempt and each item of it. */
static bool is_open_loss(const struct item *it) {
    bool has_loss = false;
    for (const struct fan *f = it->fan; f; f = f->owner->fan)
        has_loss |= f->step->destroys && (f->status != FAN_OVER || outcome_is_bad(f->outcome));
    return has_loss && (it->status != ITEM_OVER || outcome_is_bad(it->outcome) || it->fan->step->destroys);
}

/* Returns one entry for each guard. */
static struct map *find_last_changes(struct arena *a, const struct run *r, bool counts_open_losses) {
    struct map *all = map_new(a);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value, *guard = guard_of(it);
        if (!has_begun(it) || !is_change(it) || (!counts_open_losses && is_open_loss(it)))
            continue;
        struct last_change *last = map_get(all, guard ? guard->path : " ");
        if (!last)
            map_put(all, guard ? guard->path : " ", last = arena_new_of(a, struct last_change));
        *last = (struct last_change){guard, !it->done_at ? SIZE_MAX : it->done_at > last->at ? it->done_at : last->at};
    }
    return all;
}

static bool is_after_changes(const struct map *changes, const struct fan *f, size_t at) {
    for (struct map_iter i = map_iter(changes); map_next(&i);)
        if (((const struct last_change *)i.value)->at >= at && !is_within(f, ((const struct last_change *)i.value)->guard))
            return false;
    return true;
}

/* Whether the run has relied on the step. */
static bool is_relied_on(const struct fan *f) {
    for (; f; f = f->owner->fan)
        if (f->step->continue_on_failure || f->list != f->owner->fans || f->step->role == ROLE_ALWAYS ||
            (f->step->role == ROLE_SETUP && f->owner->cleaning))
            return false;
    return true;
}

size_t run_passed_checks(struct arena *a, const struct run *r, struct passed_check **ret) {
    const struct map *changes = find_last_changes(a, r, false), *all_changes = find_last_changes(a, r, true);
    size_t n = 0, cap = 0;
    *ret = NULL;
    for (struct map_iter i = map_iter(r->fans); map_next(&i);) {
        const struct fan *f = i.value;
        const bool is_guard = step_is_fail(f->step) && f->cause && !strcmp(f->cause, "if") && f->status == FAN_OVER;
        for (size_t k = 0; k < (is_guard ? 1 : f->nitems) && is_relied_on(f); k++) {
            const struct item *it = is_guard ? NULL : &f->items[k];
            const size_t at = it ? it->done_at : f->skipped_at;
            const struct passed_check c = {f, it, is_after_changes(changes, f, at), !is_after_changes(all_changes, f, at)};
            const bool has_passed = !it || (it->status == ITEM_OVER && it->outcome == OUT_OK && !it->rescuing && !it->claimed &&
                                            (f->step->kind == STEP_WAIT || is_repeatable_until(it)));
            if (has_passed && (c.is_recent || f->owner->status != ITEM_OVER) && !names_has(r->waived, passed_check_path(&c)))
                *arena_push(a, *ret, n, cap) = c;
        }
    }
    return n;
}

const char *passed_check_path(const struct passed_check *c) {
    return c->item ? c->item->path : c->fan->path;
}

const char *passed_check_title(const struct evaluator *ev, const struct passed_check *c) {
    if (!c->item && !c->fan->step->title)
        return arena_printf(ev->arena, "it fails if %s", c->fan->step->cond->text);
    const struct scope scope = eval_scope(ev, c->item ? origin_of_item(c->item) : origin_of_fan(c->fan));
    return step_title(ev->arena, ev->ld, c->fan->step, &scope, c->item ? c->item->with : NULL);
}

static const struct expr *condition_of(const struct passed_check *c) {
    return !c->item ? c->fan->step->cond : c->fan->step->until ? c->fan->step->until : c->fan->step->wait;
}

/* The recorded inputs are those that were approved. Only a secret has to come from the present ones. */
struct act_call passed_check_call(const struct evaluator *ev, const struct passed_check *c) {
    const struct val *with = c->item->with;
    if (with && input_is_open(with))
        with = eval_inputs(ev, origin_of_item(c->item)).value;
    return (struct act_call){.step = c->fan->step, .def = c->fan->step->def, .path = c->item->path, .attempt = 1, .reading = true,
                             .with = with && !input_is_open(with) ? with : NULL, .timeout_ms = longest_try_ms};
}

struct evaluated passed_check_judge(const struct evaluator *ev, const struct passed_check *c, const struct val *outputs) {
    if (!c->item) {
        struct evaluated r = eval_if(ev, origin_of_fan(c->fan));
        r.ok = r.status == CALL_OK && !r.ok;
        return r;
    }
    if (!c->fan->step->until)
        return eval_wait(ev, origin_of_item(c->item));
    const bool has_run = outputs && val_get_int(outputs, "status", -1) >= 0 && !val_get(outputs, "failure");
    return has_run ? eval_until(ev, origin_of_item(c->item), outputs) : (struct evaluated){.status = CALL_OK};
}

/* ---- in the executor ---- */

struct evidence {
    struct live live;           /* its item is the runbook whose parts it observes */
    bool has_begun;
    const struct item **homes;  /* the open runbooks that still need a look for their preconditions */
    size_t nhomes, homes_cap;
    bool needs_preconditions;
    struct passed_check *checks;
    size_t nchecks;             /* those that are left. The last one is in progress */
    int64_t deadline;           /* of this check; monotonic ms. 0: it has not been false yet */
    const struct val *outputs;
    const char *failure;        /* the message of the command of this check, if it has failed */
    struct item **waiting;
    size_t nwaiting, waiting_cap;
};

void evidence_note_break(struct exec *x, bool is_resumed) {
    x->has_break = true;
    if (!is_resumed)
        x->changed = x->order + 1;
    if (!x->evidence)
        x->evidence = arena_new_of(x->arena, struct evidence);
    x->evidence->needs_preconditions |= !is_resumed;
}

static void proceed(struct live *l);

static void judge(struct live *l) {
    struct exec *x = l->x;
    struct evidence *e = x->evidence;
    const struct passed_check *c = &e->checks[e->nchecks - 1];
    const struct origin at = c->item ? origin_of_item(c->item) : origin_of_fan(c->fan);
    const char *path = passed_check_path(c);
    if (passed_check_judge(&x->ev, c, e->outputs).ok) {
        e->nchecks--;
        e->deadline = 0;
        proceed(l);
        return;
    }
    const char *title = passed_check_title(&x->ev, c);
    if (e->failure && c->fan->step->until && !c->fan->step->secret)
        title = arena_printf(x->scratch, "%s (%s)", title, e->failure);
    const struct evaluated timeout = eval_timeout(&x->ev, at), every = eval_every(&x->ev, at);
    if (!e->deadline && c->item && !c->may_be_own && timeout.ok && every.ok) {
        e->deadline = now_ms(x) + timeout.value->integer;
        struct val *d = event_data(x);
        field_str(x, d, "text", arena_printf(x->scratch, "'%s' had passed before the break, and does not hold now. quorate waits "
                                                         "for it again: %s", path, title));
        record_event(x, EV_NOTE, NULL, 0, d);
    }
    const int64_t left = e->deadline - now_ms(x);
    if (e->deadline && left > 0)
        live_timer(l, every.ok && every.value->integer < left ? every.value->integer : left, proceed);
    else if (!x->run->stopping)
        run_stop_for(x, "precondition", arena_printf(x->scratch, "'%s' had passed before the break, and does not hold now: %s%s",
                                                     path, title, c->may_be_own ? ". The unfinished loss can be the reason" : ""),
                     path, false);
}

static void look(struct live *l) {
    const struct passed_check *c = &l->x->evidence->checks[l->x->evidence->nchecks - 1];
    struct map *parts = map_new(l->x->scratch);
    parts_of_expr(l->x->spec->ld, c->fan->step->in, condition_of(c), parts);
    l->item = (struct item *)(uintptr_t)origin_home(origin_of_fan(c->fan));
    observe(l, l->item, parts, judge);
}

static void tried_handle(struct exec *x, struct pending_event *h) {
    h->live->in_act = false;
    x->evidence->outputs = h->value ? val_copy(x->arena, h->value) : NULL;
    x->evidence->failure = h->text ? arena_strdup(x->arena, h->text) : NULL;
    if (!x->run->ended && !x->broken)
        look(h->live);
}

static void tried(void *ud, enum outcome outcome, const struct val *outputs, const char *message) {
    struct live *l = ud;
    struct pending_event *h = pending_event_new(l->x, l, tried_handle);
    h->text = outcome != OUT_OK && message ? arena_strdup(h->arena, message) : NULL;
    h->value = outputs ? val_copy(h->arena, outputs) : NULL;
    add_pending(l->x, h);
}

static void try_go(struct live *l, void *call) {
    l->in_act = true;
    l->x->spec->runner->ops->act(l->x->spec->runner, call);
}

static void try_again(struct live *l, const struct passed_check *c) {
    struct act_call *call = arena_new_of(l->x->arena, struct act_call);
    *call = passed_check_call(&l->x->ev, c);
    l->x->evidence->outputs = NULL;
    l->x->evidence->failure = NULL;
    if (!call->with) {
        judge(l);
        return;
    }
    call->with = val_copy(l->x->arena, call->with);
    call->log = act_ignore_line;
    call->done = tried;
    call->ud = l;
    after_commit(l, try_go, call);
}

static void proceed(struct live *l) {
    struct exec *x = l->x;
    struct evidence *e = x->evidence;
    if (x->run->stopping)
        return;
    if (e->nhomes) {
        struct map *parts = map_new(x->scratch);
        l->item = (struct item *)(uintptr_t)e->homes[--e->nhomes];
        recheck_parts(x, l->item, parts);
        observe(l, l->item, parts, proceed);
    } else if (e->needs_preconditions) {
        e->needs_preconditions = false;
        recheck_preconditions(x, false);
        proceed(l);
    } else if (e->nchecks && e->checks[e->nchecks - 1].fan->step->until) {
        try_again(l, &e->checks[e->nchecks - 1]);
    } else if (e->nchecks) {
        look(l);
    } else {
        x->evidence = NULL;
        for (size_t i = 0; i < e->nwaiting; i++) {
            live_of(x, e->waiting[i])->looked = false;
            agenda_add(&x->run->agenda, NULL, e->waiting[i]);
        }
    }
}

/* A rehearsal only assumes the results of commands and readings. */
static void collect(struct exec *x, struct evidence *e) {
    struct passed_check *all;
    for (size_t i = run_passed_checks(x->arena, x->run, &all), cap = 0; i-- > 0;) {
        const struct step *st = all[i].fan->step;
        if (all[i].is_recent && (x->spec->runner->real || !(st->until || reading_in_expr(st->in, condition_of(&all[i])))))
            *arena_push(x->arena, e->checks, e->nchecks, cap) = all[i];
    }
    for (struct map_iter i = map_iter(x->run->items); e->needs_preconditions && map_next(&i);)
        if (((const struct item *)i.value)->rb && ((const struct item *)i.value)->status == ITEM_INSIDE)
            *arena_push(x->arena, e->homes, e->nhomes, e->homes_cap) = i.value;
    if (e->needs_preconditions)
        *arena_push(x->arena, e->homes, e->nhomes, e->homes_cap) = &x->run->root;
}

bool evidence_holds_back(struct live *l) {
    struct exec *x = l->x;
    struct evidence *e = x->evidence;
    const bool is_done_by_hand = l->item->fan->step->kind == STEP_ASK && (l->item->question || l->item->claimed);
    if (!e || x->run->undoing || is_done_by_hand || fan_is_cleanup(l->item->fan) || !is_change(l->item))
        return false;
    if (!e->has_begun) {
        e->nchecks = e->nhomes = e->homes_cap = 0;
        collect(x, e);
    }
    for (size_t i = 0; guard_of(l->item) && i < e->nchecks; i++)
        if (is_within(e->checks[i].fan, guard_of(l->item))) /* the check needs this setup */
            return false;
    if (!e->has_begun && !e->nchecks && !e->nhomes) {
        x->evidence = NULL;
        return false;
    }
    *arena_push(x->arena, e->waiting, e->nwaiting, e->waiting_cap) = l->item;
    if (!e->has_begun) {
        e->has_begun = true;
        e->live = (struct live){.x = x, .item = &x->run->root};
        map_put(x->lives, "the old evidence", &e->live);
        proceed(&e->live);
    }
    return true;
}
