#include "run/fault_watch.h"
#include "run/observe/change.h"
#include "run/receipts.h"
#include "run/resume/rest.h"
#include "run/resume/sources.h"
#include "run/secret/secret.h"

#include "run/ask/internal.h"
#include "run/observe/internal.h"
#include "run/resume/internal.h"
#include "run/secret/unmask.h"
#include "run/temporary.h"
#include "value/redacted.h"

#include <string.h>

/* Resumes a run. quorate first applies the recorded events. If an action was running, quorate waits for its commands (receipts.h), and
 * settles the action before its step continues. If the action
 * has a function `follow`, `follow` waits until the earlier action has ended. The field `on_unknown` of the action selects how quorate settles an unknown
 * outcome. `check` calls the function `done`, `again` repeats the action, and `ask` asks the operator. The default is `check` if the action has `done`,
 * otherwise `ask`. */

static bool fold(struct exec *x) {
    const struct resume *re = x->spec->resume;
    for (size_t i = 0; i < re->n; i++) {
        if (!run_apply(x->run, re->events[i], x->err)) {
            struct diag *d = x->err->last;
            diag_note(x->err, d, "record %zu of the run %s", i + 1, x->run->id);
            diag_hint(x->err, d, "the journal was changed, or the run used another version of the runbook");
            return false;
        }
        attested_follow(x, re->events[i]);
    }
    return true;
}

static void observed_now(struct exec *x) {
    const struct runbook *rb = x->run->rb;
    for (size_t i = 0; i < rb->nparts; i++) {
        const struct val *v = val_get(x->spec->plan->before, rb->parts[i].name), *old = map_get(x->run->state, rb->parts[i].name);
        if (v && rb->parts[i].cluster) {
            v = cluster_refresh(rb->parts[i].cluster, v, old, x->scratch);
            model_set(x->spec->state, rb->parts[i].name, v);
        }
        if (!v || (old && val_equal(old, v)))
            continue;
        record_part(x, rb->parts[i].name, v);
    }
}

/* ---- an action that was running ---- */

/* Whether a rollback needs the outcome of an item. The outcome is needed if the item, or a group around the item, has undo steps. */
static bool undo_depends(const struct item *it) {
    for (; it->fan; it = it->fan->owner)
        if (it->fan->step->nundo)
            return true;
    return false;
}

static const char *on_unknown(const struct live *l) {
    const struct step *st = l->item->fan->step;
    if (st->kind == STEP_PROBE || st->kind == STEP_ASK)
        return "again";
    const char *otherwise = st->change || (st->def && st->def->fn[FN_DONE]) ? "check" : "ask";
    const char *how = st->repeatable ? "again" : st->def ? val_get_str(st->def->decl, "on_unknown", otherwise) : otherwise;
    const bool matters = left_behind(l->x, l->item->fan) && undo_depends(l->item); /* a rollback never repeats an action, but may need its outcome */
    return matters && !strcmp(how, "again") ? otherwise : how;
}

static void record_unknown(struct live *l, const char *message) {
    struct val *d = event_data(l->x);
    field_str(l->x, d, "outcome", outcome_name(OUT_UNKNOWN));
    field_str(l->x, d, "message", message);
    if (receipts_may_run(l))
        val_map_set(l->x->scratch, d, "running", val_bool(l->x->scratch, true));
    record_event(l->x, EV_ACTED, l->item->path, l->item->attempt, d);
}

static void broke_off(struct live *l) {
    record_unknown(l, "quorate ended while the step was running");
}

static void follow_or_break_off(struct live *l) {
    const struct def *def = l->item->fan->step->def;
    if (!l->item->claimed && def && def->fn[FN_FOLLOW])
        follow_act(l);
    else
        broke_off(l);
}

static void take_up(struct live *l) {
    const struct step *st = l->item->fan->step;
    if (st->kind == STEP_WAIT) {
        if (closed(l->x, l->item->fan))
            wait_stop(l, "the run is rolled back");
        else
            wait_start(l);
        return;
    }
    slot_hold(l);
    const char *repeated = l->x->spec->resume->repeated;
    if (l->item->claimed || (repeated && !strcmp(repeated, l->item->path)) || !receipts_take_up(l, follow_or_break_off))
        follow_or_break_off(l);
}

static void repeat_or_leave(struct live *l, const char *why, bool is_unbegun) {
    struct exec *x = l->x;
    if (left_behind(x, l->item->fan)) { /* a group around this item can still succeed, and is then undone */
        end_item(l, OUT_FAILED, NULL, why, is_unbegun ? "unbegun" : NULL);
        return;
    }
    struct val *d = event_data(x);
    field_str(x, d, "outcome", outcome_name(OUT_UNKNOWN));
    val_map_set(x->scratch, d, "again", val_bool(x->scratch, true));
    field_str(x, d, "message", why);
    change_record_end(l, OUT_FAILED);
    slot_free(l);
    l->outcome = OUT_NONE;
    l->looked = false;
    record_event(x, EV_ENDED, l->item->path, l->item->attempt, d);
}

/* A script that has not had its result can still have done a part of its work. */
static void again(struct live *l, const char *why) {
    repeat_or_leave(l, why, !l->item->fan->step->script);
}

void resume_unstarted(struct live *l, const char *why) {
    record_unknown(l, why);
    if (l->item->fan->step->kind == STEP_COMMAND) /* its receipt is the proof */
        change_record_unsent(l);
    repeat_or_leave(l, why, true);
}

/* Only the operator can decide that a step runs again while its command may still be running. */
static bool may_repeat(const struct live *l) {
    return !trail_of(l->x->run, l->item)->may_run;
}

/* Whether `undo --approve` or `--skip` makes the outcome needless. For a loss, --approve can mean only the point of no return. */
static bool can_choose_undo(const struct live *l) {
    const struct step *st = l->item->fan->step;
    return left_behind(l->x, l->item->fan) && st->kind == STEP_COMMAND && st->nundo && !st->destroys && !st->change &&
           may_repeat(l);
}

static void leave_open(struct live *l, const char *why) {
    struct exec *x = l->x;
    const char *path = arena_shell_word(x->scratch, l->item->path);
    const struct step *st = l->item->fan->step;
    const bool can_show = (st->def && st->def->fn[FN_DONE]) || st->verify || st->change;
    const char *what = l->item->claimed ? arena_printf(x->scratch, "quorate does not accept --done %s: %s", path, why)
                       : can_show       ? arena_printf(x->scratch, "%s. If the action happened, resume the run with --done %s", why, path)
                                        : arena_printf(x->scratch, "%s. Check this yourself, then resume the run on a terminal and answer yes or no", why);
    if (can_choose_undo(l))
        what = arena_printf(x->scratch, "%s. If its undo steps are safe in any case, run undo with --approve %s", what, path);
    end_item(l, l->item->outcome == OUT_FAILED ? OUT_FAILED : OUT_UNKNOWN, NULL,
             arena_printf(x->scratch, "%s. To skip this step permanently: --skip %s --because WHY", what, path), NULL);
}

bool orphan_begin(struct live *l) {
    const struct item *it = l->item;
    const char *how = on_unknown(l);
    const bool can_tell = it->fan->step->def && it->fan->step->def->fn[FN_DONE];
    if (it->claimed && !can_tell && (it->fan->step->verify || it->fan->step->wait || it->change)) {
        l->outcome = OUT_OK; /* settling still checks `verify` or the wait's condition */
        l->message = "done by hand, and the state confirms the result";
        return false;
    }
    if (it->claimed) {
        if (!can_tell)
            leave_open(l, "the step has no `verify`, so quorate cannot check its result");
        return !can_tell;
    }
    if (it->denied) {
        again(l, "the operator answered that the action did not happen");
        return true;
    }
    if (!strcmp(how, "again") && may_repeat(l)) {
        again(l, left_behind(l->x, it->fan) ? "the outcome is unknown, but no undo step depends on this step"
                                            : "the outcome is unknown, but the step can be repeated without harm");
        return true;
    }
    if (!l->asked && (can_tell || it->change) && strcmp(how, "ask") != 0)
        return false;
    orphan_end(l, false, l->message ? l->message : "quorate ended while the step was running");
    return true;
}

void orphan_end(struct live *l, bool not_done, const char *why) {
    struct exec *x = l->x;
    if (l->item->claimed) {
        leave_open(l, not_done ? "the state shows that the step was not done" : why ? why : "the state does not show whether the step was done");
        return;
    }
    if (not_done && may_repeat(l)) {
        again(l, "the state shows that the action did not happen");
        return;
    }
    if (can_choose_undo(l) && val_get(val_get(x->run->undo_choices, l->item->path), "how")) {
        repeat_or_leave(l, "the outcome is unknown, and the operator has chosen whether its undo steps run", false);
        return;
    }
    if (l->asked) {
        leave_open(l, "quorate cannot find out whether the action happened");
        return;
    }
    l->asked = true;
    const char *title = live_title(l, l->item->with);
    const struct step *st = l->item->fan->step;
    const struct val *words = st->kind == STEP_COMMAND && st->title ? command_words(l->item->with) : NULL; /* without a title, the question already has the command */
    struct buf b = BUF_INIT;
    if (words)
        val_show(words, &b, 200);
    ask_fact(l, arena_printf(x->scratch, "%s%s%s: this step had begun, but its outcome is unknown (%s). Did it happen?", title, words ? ", the command " : "",
                             words ? b.data : "", why ? why : "the state does not show the outcome"));
    buf_done(&b);
}

/* ---- the beginning ---- */

static void skip(struct exec *x, const char *path) {
    const char *why = arena_printf(x->scratch, "skipped: %s", x->spec->resume->because);
    if (!run_item(x->run, path)) {
        if (run_fan(x->run, path)->status == FAN_WAITING)
            leave_out(x, run_fan(x->run, path), "skip", why);
        return;
    }
    struct live *l = live_of(x, run_item(x->run, path));
    if (l->item->fan->status == FAN_OVER || l->item->status == ITEM_OVER)
        return; /* an earlier --skip has ended the step, or the same path was given twice */
    if (l->item->status == ITEM_ACTING)
        broke_off(l);
    end_item(l, OUT_SKIPPED, NULL, why, "skip");
}

/* choices: the result of resume_choices. */
static void resumed(struct exec *x, const struct val *choices) {
    struct val *d = event_data(x);
    val_map_set(x->scratch, d, "about", x->spec->about);
    val_map_set_all(x->scratch, d, choices);
    struct val *attested = val_list_add_all(x->scratch, val_list_new(x->scratch), x->run->attested);
    val_list_add_all(x->scratch, attested, val_get(x->spec->run, "attested"));
    if (val_len(attested))
        val_map_set(x->scratch, d, "attested", attested);
    discard_add_names(x, d);
    const struct val *uses = record_uses(x->scratch, x->run->rb);
    const bool is_edited = !x->run->uses || !is_recorded_as(uses, x->run->uses); /* unlike val_equal, it compares the order */
    if (is_edited) {
        val_map_set(x->scratch, d, "steps", old_steps(x->scratch, x->run->rb, event_data(x)));
        val_map_set(x->scratch, d, "uses", uses);
    }
    record_event(x, EV_RESUMED, NULL, 0, d);
    if (is_edited)
        sources_record(x);
}

/* Some parts are probed only by a sub-runbook. This function puts the recorded values of these parts into the state. The run uses the recorded values until
 * the probes have answered. This function omits parts that contain a secret, because the journal has only *** instead of the secret. */
static void observed_then(struct exec *x) {
    for (struct map_iter i = map_iter(x->run->state); map_next(&i);)
        if (!model_has(x->spec->state, i.key) && !is_masked(i.value))
            model_set(x->spec->state, i.key, i.value);
}

static void catch_up(struct exec *x);

static void go_on(struct live *l) {
    struct exec *x = l->x;
    if (--x->catching_up)
        return;
    if (unmask_given(x, true)) {
        catch_up(x); /* catch_up is repeated at most once for each nesting level of runbooks */
        return;
    }
    recheck_preconditions(x, RECHECK_RESUME);
    guards_resume(x);
    run_look_at_all(x->run);
    for (struct map_iter i = map_iter(x->run->items); map_next(&i);) {
        struct item *it = i.value;
        if (it->status == ITEM_ACTING && !secrets_hold_back(live_of(x, it), take_up))
            take_up(live_of(x, it));
        else if (it->status == ITEM_ACTED && it->fan->step->kind != STEP_WAIT)
            slot_hold(live_of(x, it)); /* an action occupies a slot (slot.c) until it is settled */
    }
}

/* Repeats the probes for all parts that the unfinished runbooks read, and then continues the run. A rollback also needs the parts of the finished runbooks. */
static void catch_up(struct exec *x) {
    x->catching_up = 1;
    x->run->agenda.n = 0; /* steps must not begin before the probes have answered */
    for (struct map_iter i = map_iter(x->run->items); map_next(&i);) {
        struct item *it = i.value;
        const bool sees = it->status == ITEM_INSIDE ? !it->rescuing && !it->undoing
                                                    : x->run->undoing && it->status == ITEM_OVER && it->inputs;
        if (!sees || !it->rb)
            continue;
        struct map *parts = map_new(x->scratch);
        parts_all(it->rb, parts);
        x->catching_up++;
        observe(live_of(x, it), it, parts, go_on);
    }
    go_on(live_of(x, &x->run->root));
}

bool resume_start(struct exec *x) {
    struct resume named = *x->spec->resume;
    const struct resume *re = &named;
    const struct val *choices = fold(x) ? resume_choices(x->arena, x->run, &named, x->err) : NULL;
    if (!choices)
        return false;
    const bool begins_rollback = re->undo && !x->run->undoing;
    const struct outdated outdated = fault_judge_resume(x);
    x->recorded = (int64_t)re->n;
    resumed(x, choices);
    if (!resume_check_claims(x->run, re, x->err))
        return false;
    /* skip steps in the same batch as EV_RESUMED, so that the journal stores either all these events or none */
    for (const char *const *p = re->skip; p && *p; p++)
        skip(x, *p);
    unmask_begin(x);
    observed_then(x);
    observed_now(x);
    if (begins_rollback)
        change_forget_unsent_groups(x);
    fault_watch_resume(x, outdated);
    evidence_note_break(x, true);
    (void)unmask_given(x, false);
    x->catching_up = 1;
    x->run->agenda.n = 0; /* steps must not begin before the renewals have ended */
    temporary_renew(x, catch_up);
    return true;
}
