#include "run/engine_internal.h"

#include "base/exits.h"
#include "run/interrupt.h"
#include "run/observe/change.h"
#include "run/observe/internal.h"
#include "run/receipts.h"
#include "run/resume/internal.h"
#include "run/temporary.h"
#include "steps/guard.h"
#include "steps/rules.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>

/* ---- pending events ---- */

struct pending_event *pending_event_new(struct exec *x, struct live *l, void (*handle)(struct exec *, struct pending_event *)) {
    (void)x;
    struct arena *a = arena_new();
    struct pending_event *h = arena_new_of(a, struct pending_event);
    *h = (struct pending_event){.arena = a, .handle = handle, .live = l};
    return h;
}

void add_pending(struct exec *x, struct pending_event *h) {
    if (!x->inbox_end) { /* exec_run has ended, but the loop still runs */
        arena_free(h->arena);
        return;
    }
    *x->inbox_end = h;
    x->inbox_end = &h->next;
    loop_wake(x->spec->loop);
}

static void inbox_handle(struct exec *x) {
    while (x->inbox) {
        struct pending_event *h = x->inbox;
        x->inbox = h->next;
        if (!x->inbox)
            x->inbox_end = &x->inbox;
        h->handle(x, h);
        arena_free(h->arena);
    }
}

int64_t now_ms(const struct exec *x) {
    return loop_now(x->spec->loop);
}

/* ---- the events and commands of a turn ---- */

struct val *event_data(struct exec *x) {
    return val_map_new(x->scratch);
}

void field_str(struct exec *x, struct val *m, const char *key, const char *s) {
    if (s)
        val_map_set(x->scratch, m, key, val_str(x->scratch, s));
}

void record_event(struct exec *x, enum event_type type, const char *path, int attempt, const struct val *data) {
    struct clock *c = loop_clock(x->spec->loop);
    const struct event *e = event_new(x->arena, type, c->wall_ms(c), path ? arena_strdup(x->arena, path) : NULL, attempt,
                                      data ? val_copy(x->arena, data) : NULL);
    bool ok = run_apply(x->run, e, x->err);
    assert(ok); /* the executor creates only events that are valid in the current state */
    attested_follow(x, e);
    *mem_push(x->batch, x->nbatch, x->capbatch) = e;
}

struct val *note_data(struct exec *x, const char *kind, const char *text) {
    struct val *d = event_data(x);
    field_str(x, d, "text", text);
    field_str(x, d, "kind", kind);
    return d;
}

void live_note(struct live *l, const char *text) {
    struct val *d = event_data(l->x);
    field_str(l->x, d, "text", text);
    record_event(l->x, EV_NOTE, l->item->path, 0, d);
}

void after_commit(struct live *l, void (*go)(struct live *l, void *arg), void *arg) {
    struct exec *x = l->x;
    *mem_push(x->commands, x->ncommands, x->capcommands) = (struct command){.go = go, .live = l, .arg = arg};
}

void after_any_commit(struct live *l, void (*go)(struct live *l, void *arg), void *arg) {
    if (l->x->broken) {
        go(l, arg);
        return;
    }
    after_commit(l, go, arg);
    l->x->commands[l->x->ncommands - 1].is_awaited = true;
}

struct live *live_of(struct exec *x, struct item *it) {
    struct live *l = map_get(x->lives, it->path);
    if (!l || l->item != it) { /* a setup or always step that runs again has a new item */
        l = arena_new_of(x->arena, struct live);
        *l = (struct live){.x = x, .item = it};
        map_put(x->lives, it->path, l);
    }
    return l;
}

static void timer_handle(struct exec *x, struct pending_event *h) {
    struct live *l = h->live;
    live_fn *next = l->next;
    l->next = NULL;
    if (next && !x->broken) /* after the journal has failed, `next` could record an attempt whose action never begins */
        next(l);
}

static void timer_fired(void *ud) {
    struct live *l = ud;
    l->timer = 0;
    add_pending(l->x, pending_event_new(l->x, l, timer_handle));
}

static void timer_go(struct live *l, void *arg) {
    l->timer = loop_timer(l->x->spec->loop, *(int64_t *)arg, timer_fired, l);
}

void live_timer(struct live *l, int64_t ms, live_fn *next) {
    int64_t *arg = arena_new_of(l->x->arena, int64_t);
    *arg = ms;
    l->next = next;
    after_commit(l, timer_go, arg);
}

bool left_behind(const struct exec *x, const struct fan *f) {
    return x->run->undoing && !run_in_undo(f);
}

bool closed(const struct exec *x, const struct fan *f) {
    return is_stopped(x, f) || left_behind(x, f) || fan_waits_for_setup(f);
}

void end_item(struct live *l, enum outcome outcome, const struct val *outputs, const char *message, const char *cause) {
    struct exec *x = l->x;
    struct item *it = l->item;
    const struct step *st = it->fan->step;
    const enum after after = left_behind(x, it->fan) ? AFTER_OVER : after_attempt(it, outcome, cause);
    const bool retry = after == AFTER_RETRY, rescue = after == AFTER_RESCUE;
    if (rescue && it->fans && is_stopped(x, it->fan))
        return; /* the steps inside may have failed only because they were interrupted. A resume checks the group again */
    struct val *d = event_data(x);
    field_str(x, d, "outcome", outcome_name(outcome));
    if (outputs)
        val_map_set(x->scratch, d, "outputs", outputs);
    field_str(x, d, "message", message);
    field_str(x, d, "cause", cause);
    if (l->checks)
        val_map_set(x->scratch, d, "checks", l->checks);
    if (l->timed_out)
        val_map_set(x->scratch, d, "timed_out", val_bool(x->scratch, true));
    if (outcome == OUT_REFUSED && refusal_stops_loop(it, cause))
        val_map_set(x->scratch, d, "stops_loop", val_bool(x->scratch, true));
    l->checks = NULL;
    l->timed_out = false;
    if (retry) {
        val_map_set(x->scratch, d, "retry", val_bool(x->scratch, true));
        val_map_set(x->scratch, d, "delay", val_int(x->scratch, retry_delay(st, it->retries)));
    } else if (rescue) {
        val_map_set(x->scratch, d, "rescue", val_bool(x->scratch, true));
    }
    change_record_end(l, outcome);
    slot_free(l);
    note_possible_change(l, outcome);
    l->outcome = OUT_NONE;
    record_event(x, EV_ENDED, it->path, it->attempt, d);
    if (outcome == OUT_OK && step_is_sleep(st))
        evidence_note_sleep(l);
}

/* ---- the turn ---- */

struct commit {
    struct exec *x;
    const struct event **events;
    size_t nevents;
    struct command *commands;
    size_t ncommands;
};

static void carry_out(struct commit *c) {
    struct exec *x = c->x;
    for (size_t i = 0; i < c->nevents; i++)
        for (struct screen **s = x->spec->screens; *s; s++)
            (*s)->event(*s, c->events[i], x->run);
    for (size_t i = 0; i < c->ncommands; i++)
        c->commands[i].go(c->commands[i].live, c->commands[i].arg);
    free(c->events);
    free(c->commands);
    free(c);
}

static void cancel_go(struct live *l, void *arg) {
    (void)arg;
    if (l->in_act)
        l->x->spec->runner->ops->cancel(l->x->spec->runner, l->item->path);
}

/* Cancels the actions after a second interrupt. After the journal has failed, turns carry out no commands (struct command), so this function cancels the
 * actions directly. */
static void cancel_unrecorded(struct exec *x) {
    for (struct map_iter it = map_iter(x->lives); x->interrupts > 1 && map_next(&it);)
        cancel_go(it.value, NULL);
}

static void committed(void *ud, bool ok, const char *message) {
    struct commit *c = ud;
    struct exec *x = c->x;
    x->committing = false;
    if (ok) {
        x->recorded += (int64_t)c->nevents;
        carry_out(c);
        loop_wake(x->spec->loop);
        return;
    }
    /* The actions, probes and timers of this turn do not begin. Running actions continue, and quorate writes their outcomes to the spool. */
    x->broken = true;
    struct diag *d = err_add(x->err, mark_none(), "journal", "%s", message);
    diag_note(x->err, d, "after this error, no step began, and quorate waited for the running actions");
    keep_unrecorded(x, c->events, c->nevents);
    never_begun(x, c->events, c->nevents);
    cancel_unrecorded(x);
    for (const struct command *k = c->commands; k < c->commands + c->ncommands; k++)
        if (k->is_awaited)
            k->go(k->live, k->arg);
    free(c->events);
    free(c->commands);
    free(c);
}

static void commit(struct exec *x) {
    struct commit *c = mem_alloc(sizeof *c);
    *c = (struct commit){.x = x, .events = x->batch, .nevents = x->nbatch, .commands = x->commands, .ncommands = x->ncommands};
    x->batch = NULL;
    x->commands = NULL;
    x->nbatch = x->capbatch = x->ncommands = x->capcommands = 0;
    if (!c->nevents) {
        carry_out(c);
        return;
    }
    for (struct screen **s = x->spec->screens; *s; s++)
        for (size_t i = 0; (*s)->storing && i < c->nevents; i++)
            (*s)->storing(*s, c->events[i], x->run);
    x->committing = true;
    x->spec->store->ops->append(x->spec->store, x->run->id, printed(x->scratch, c->events, c->nevents), c->nevents, committed, c);
}

/* Whether the run must wait before it ends. The run waits for running actions, unsettled actions and unanswered probes. After a second interrupt, or after the
 * journal has failed, the run waits only for running actions. */
bool run_is_busy(const struct exec *x) {
    for (struct map_iter it = map_iter(x->lives); map_next(&it);) {
        const struct live *l = it.value;
        if (x->broken || x->interrupts > 1 ? l->in_act : l->in_act || l->acting || l->probes || l->item->status == ITEM_ACTED)
            return true;
    }
    return false;
}

/* Call this during a rollback. After all actions are settled, begins the undo steps of the next item. Returns whether the rollback has ended. */
static bool undone(struct exec *x) {
    struct run *r = x->run;
    bool waits = x->catching_up || run_is_busy(x);
    for (struct map_iter it = map_iter(x->lives); !waits && map_next(&it);)
        waits = ((const struct live *)it.value)->item->status == ITEM_ASKED;
    if (waits || r->stopping)
        return !waits && !r->undo_now;
    struct item *next = r->undo_now;
    if (guards_failed(r))
        next = NULL;
    else if (!next && !r->unknown && !r->undo_bad && !run_undo_unchosen(r))
        next = run_undo_next(r);
    if (guards_roll_back(x, next)) {
        advance(x);
        return false;
    }
    if (!next || r->undo_now)
        return !next;
    struct val *d = event_data(x);
    field_str(x, d, "title", live_title(live_of(x, next), next->with));
    record_event(x, EV_UNDO, next->path, 0, d);
    advance(x);
    return false;
}

static void turn(struct exec *x) {
    x->turn++;
    inbox_handle(x);
    if (x->broken) {
        keep_unrecorded(x, x->batch, x->nbatch);
        x->nbatch = 0;
        return;
    }
    advance(x);
    const struct item *root = &x->run->root;
    const bool steps_over = x->run->undoing ? undone(x) : root->inside_over || guard_pauses(x->run, root);
    const bool over = steps_over || (x->run->stopping && !run_is_busy(x) && !temporary_put_back(x));
    if (over && !guards_are_busy(x) && !x->finishing && !x->run->ended) {
        x->finishing = true;
        finish(x);
        advance(x);
    }
    commit(x);
    arena_free(x->scratch);
    x->scratch = x->ev.arena = arena_new();
}

/* ---- interrupts ---- */

void run_stop(struct exec *x, const char *why) {
    if (!x->run->stopping) {
        struct val *d = event_data(x);
        field_str(x, d, "why", why);
        record_event(x, EV_STOPPING, NULL, 0, d);
    }
    for (struct map_iter it = map_iter(x->lives); map_next(&it);) {
        struct live *l = it.value;
        const struct fan *f = l->item->status == ITEM_ACTING ? l->item->fan : NULL;
        if (f && (f->step->kind == STEP_WAIT || (f->step->until && l->next && !l->probes)) && is_stopped(x, f))
            wait_stop(l, x->interrupts ? "interrupted" : "the run was stopped");
    }
}

void run_stop_for(struct exec *x, const char *cause, const char *why, const char *waivable, bool may_be_own) {
    struct val *d = event_data(x);
    field_str(x, d, "why", why);
    field_str(x, d, "cause", cause);
    field_str(x, d, "waivable", waivable);
    if (may_be_own)
        val_map_set(x->scratch, d, "may_be_own", val_bool(x->scratch, true));
    record_event(x, EV_STOPPING, NULL, 0, d);
    run_stop(x, why);
}

static void interrupt_handle(struct exec *x, struct pending_event *h) {
    (void)h;
    if (x->verdict)
        finish_looked(x);
    if (x->run->ended)
        return;
    run_stop(x, "interrupted. Actions that have begun a change continue. Interrupt again to cancel them");
    for (struct map_iter it = map_iter(x->lives); map_next(&it);) {
        struct live *l = it.value;
        const bool settling = l->item->status == ITEM_ACTED && l->outcome == OUT_UNKNOWN;
        const bool asked = l->item->status == ITEM_ASKED && l->item->asked_after;
        if (x->interrupts > 1)
            after_commit(l, cancel_go, NULL);
        if (asked || (settling && x->interrupts > 1)) { /* stop waiting, and record the outcome as unknown */
            l->next = NULL;
            end_item(l, OUT_UNKNOWN, NULL, l->item->message, NULL);
        }
    }
}

/* When a terminal closes, quorate can receive SIGHUP twice. The shell sends one SIGHUP (bash(1), SIGNALS), and the kernel sends another SIGHUP when the shell
 * exits (exit(3), "Signals sent to other processes"). So quorate ignores a SIGHUP after another interrupt, because a second interrupt would cancel the
 * actions. */
static void interrupted(void *ud, int signo) {
    struct exec *x = ud;
    if (signo == SIGHUP && x->interrupts)
        return;
    x->interrupts++;
    interrupt_stop_actions(x); /* at once, because the next turn may have to wait for the journal */
    if (x->broken)
        cancel_unrecorded(x);
    else
        add_pending(x, pending_event_new(x, NULL, interrupt_handle));
}

/* ---- the run ---- */

static void exec_free(struct exec *x) {
    expr_read_secrets(x->spec->ld->sandbox, NULL, NULL);
    x->inbox_end = NULL;
    while (x->inbox) {
        struct pending_event *h = x->inbox;
        x->inbox = h->next;
        arena_free(h->arena);
    }
    free(x->batch);
    free(x->unkept);
    free(x->commands);
    free(x->queue);
    arena_free(x->scratch);
}

int exec_run(struct arena *a, const struct exec_spec *spec, struct err *err) {
    struct exec *x = arena_new_of(a, struct exec);
    *x = (struct exec){.arena = a, .scratch = arena_new(), .spec = spec, .err = err, .run = run_new(a, spec->run_id, spec->plan->rb),
                           .lives = map_new(a), .asked = map_new(a), .members = map_new(a),
                           .unwritable = map_new(a)};
    x->ev = (struct evaluator){.arena = x->scratch, .ld = spec->ld, .state = spec->state, .site = spec->site, .run = spec->run};
    x->inbox_end = &x->inbox;
    if (!spec->leaves_signals)
        loop_signals_end(spec->loop, interrupted, x);
    int status = EXIT_JOURNAL;
    if (spec->resume ? resume_start(x) : run_start(x)) {
        locked_started(x);
        turn(x);
        while (!(x->run->ended && !x->committing)) {
            if (x->broken && !run_is_busy(x))
                break;
            if (!loop_once(spec->loop)) {
                err_add(err, mark_none(), "internal", "internal error: the run is waiting, but nothing is pending");
                x->broken = true;
                break;
            }
            if (!x->committing && !x->run->ended) /* after the end of the run, late answers of probes are ignored */
                turn(x);
        }
        if (x->broken) {
            keep_unrecorded(x, x->batch, x->nbatch);
            tell_unkept(x);
        } else {
            status = x->run->exit_status;
            for (struct screen **s = spec->screens; *s; s++)
                if ((*s)->done)
                    (*s)->done(*s, x->run);
        }
    }
    locked_ended(x);
    if (x->run->ended && !x->broken && x->recorded > (spec->resume ? (int64_t)spec->resume->n : 0))
        receipts_clean_up(x);
    exec_free(x);
    return status;
}
