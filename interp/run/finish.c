#include "run/engine_internal.h"

#include "base/exits.h"
#include "plan/fixes.h"
#include "run/contract.h"
#include "run/observe/internal.h"
#include "run/observe/postconditions.h"
#include "run/resume/edits.h"

#include <string.h>

struct verdict {
    enum outcome outcome;
    int status;
    const char *message;
    const char *step; /* path of the step that caused this verdict, or NULL */
    const struct val *checks; /* the checks that caused this verdict, or NULL */
};

struct remedy remedy_vetted(struct exec *x, struct remedy r) {
    return x->spec->vet && val_len(r.fixes) ? x->spec->vet(x->spec->vet_ud, r) : r;
}

/* The message of the run ends with the message of its first check, so it also gets the reasons for refused fixes. */
static void vet_checks(struct exec *x, struct verdict *v) {
    struct arena *a = x->scratch;
    struct val *checks = val_list_new(a);
    for (size_t i = 0; i < val_len(v->checks); i++) {
        const struct val *old = val_at(v->checks, i);
        const char *message = val_get_str(old, "message", "");
        const struct remedy r = remedy_vetted(x, (struct remedy){message, val_get(old, "fix")});
        struct val *check = val_map_new(a);
        for (const struct val_pair *p = old->map.pairs; p < old->map.pairs + val_len(old); p++)
            if (strcmp(p->key, "fix") != 0)
                val_map_set(a, check, p->key, strcmp(p->key, "message") ? p->val : val_str(a, r.text));
        if (val_len(r.fixes))
            val_map_set(a, check, "fix", r.fixes);
        val_list_add(a, checks, check);
        if (!i)
            v->message = arena_printf(a, "%s%s", v->message, r.text + strlen(message));
    }
    v->checks = checks;
}

static void record_end(struct exec *x, struct verdict v) {
    vet_checks(x, &v);
    if (v.status == EXIT_DONE || v.status == EXIT_POSTCONDITION || v.status == EXIT_STEP)
        contract_report(x);
    locked_ending(x);
    struct val *d = event_data(x);
    field_str(x, d, "outcome", outcome_name(v.outcome));
    val_map_set(x->scratch, d, "exit", val_int(x->scratch, v.status));
    field_str(x, d, "message", v.message);
    field_str(x, d, "step", v.step);
    const bool is_outdated = run_is_outdated(x->run) && v.status == EXIT_MOVED;
    field_str(x, d, "cause", run_lacks_precondition(x->run) || is_outdated ? x->run->cause : NULL);
    if (val_len(v.checks))
        val_map_set(x->scratch, d, "checks", v.checks);
    const struct val *texts = x->spec->runner->real ? edits_failed_texts(x->scratch, x->run, x->spec->ld->files) : NULL;
    if (val_len(texts))
        val_map_set(x->scratch, d, "failed_steps", texts);
    if (x->run->memory)
        val_map_set(x->scratch, d, "memory", x->run->memory);
    record_event(x, EV_RUN_ENDED, NULL, 0, d);
}

static void run_end(struct exec *x, struct verdict v) {
    if (!refresh_before_end(x)) {
        record_end(x, v);
        return;
    }
    struct verdict *kept = arena_new_of(x->arena, struct verdict);
    *kept = v;
    kept->message = arena_strdup(x->arena, v.message);
    kept->checks = v.checks ? val_copy(x->arena, v.checks) : NULL;
    x->verdict = kept;
}

void finish_looked(struct exec *x) {
    if (!x->run->ended)
        record_end(x, *x->verdict);
}

static struct verdict due_to(struct exec *x, enum outcome outcome, int status, struct blame b) {
    const char *message = b.path ? arena_printf(x->scratch, "'%s': %s", b.path, b.why) : "a step did not succeed";
    return (struct verdict){outcome, status, message, b.path, b.path ? map_get(x->run->step_checks, b.path) : NULL};
}

static bool is_unknown(const struct item *it) {
    return it->fan && !it->nfans && it->status == ITEM_OVER && it->outcome == OUT_UNKNOWN;
}

/* Returns an item with an unknown outcome, or NULL. Prefers an item that this process has worked on. */
static const struct item *first_unknown(const struct exec *x) {
    for (struct map_iter it = map_iter(x->lives); map_next(&it);) {
        const struct live *l = it.value;
        if (is_unknown(l->item))
            return l->item;
    }
    for (struct map_iter it = map_iter(x->run->items); map_next(&it);)
        if (is_unknown(it.value))
            return it.value;
    return NULL;
}

/* Returns the last step that broke a rule. */
static struct blame rule_breaker(const struct run *r) {
    const struct item *last = NULL;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (it->cause && !strcmp(it->cause, "prediction") && (!last || it->ended_at >= last->ended_at))
            last = it;
    }
    return last ? item_blame(last) : (struct blame){0};
}

/* Whether the run was stopped, or the outcome of a step is unknown. If the function returns true, *ret is the verdict. */
static bool cut_short(struct exec *x, struct verdict *ret) {
    const struct run *r = x->run;
    const struct item *unknown = r->unknown ? first_unknown(x) : NULL;
    const char *cause = r->stopping && r->cause ? r->cause : "";
    struct verdict v = unknown ? due_to(x, OUT_UNKNOWN, EXIT_UNKNOWN, item_blame(unknown)) : (struct verdict){.outcome = OUT_FAILED, .status = EXIT_LOCKED};
    const char *open = unknown ? arena_printf(x->scratch, ". The outcome of %zu step%s is unknown. %s", r->unknown, r->unknown == 1 ? "" : "s", v.message) : "";
    if (!strcmp(cause, "prediction")) {
        v = due_to(x, OUT_FAILED, EXIT_MOVED, rule_breaker(r));
        v.message = arena_printf(x->scratch, "%s%s", v.message, open);
    } else if (!strcmp(cause, "lock")) {
        v.message = arena_printf(x->scratch, "%s%s", r->stop_why, open);
    } else if (run_lacks_precondition(r)) {
        v = (struct verdict){OUT_REFUSED, EXIT_REFUSED, arena_printf(x->scratch, "%s%s", r->stop_why, open), NULL, x->unmet};
    } else if (run_is_outdated(r)) { /* with an unknown outcome, a command may still run, so the run keeps its lock */
        v = unknown ? v : (struct verdict){.outcome = OUT_REFUSED, .status = EXIT_MOVED, .message = r->stop_why};
    } else if (r->stopping) {
        v.status = EXIT_INTERRUPTED;
        v.message = arena_printf(x->scratch, "interrupted%s", open);
    }
    *ret = v;
    return r->stopping || unknown;
}

/* Returns the verdict for a run or rollback that failed. refused: the refused item that caused the failure, or NULL. The cause of the refusal determines
 * the exit status. */
static struct verdict failed(struct exec *x, const struct item *refused) {
    static const struct {
        const char *cause;
        int status;
    } causes[] = {{"rule", EXIT_REFUSED}, {"approval", EXIT_APPROVAL}, {"precondition", EXIT_REFUSED}, {"moved", EXIT_MOVED}};
    for (size_t i = 0; refused && refused->cause && i < sizeof causes / sizeof *causes; i++)
        if (!strcmp(causes[i].cause, refused->cause))
            return due_to(x, OUT_REFUSED, causes[i].status, item_blame(refused));
    const struct blame blame = run_blame(x->run);
    const struct item *blamed = blame.path ? run_item(x->run, blame.path) : NULL;
    const bool needs_person = blamed && blamed->cause && !strcmp(blamed->cause, "approval"); /* in the rescue of a failed step */
    return needs_person ? due_to(x, OUT_REFUSED, EXIT_APPROVAL, blame) : due_to(x, OUT_FAILED, EXIT_STEP, blame);
}

/* Returns a sentence about the half-done steps that the rollback has skipped, or "". */
static const char *describe_half_done(struct exec *x) {
    enum { most_paths = 3 };
    const char *paths = "";
    size_t n = 0;
    for (struct map_iter i = map_iter(x->run->begun_work); map_next(&i);)
        if (run_half_done(x->run, run_item(x->run, i.key)) && n++ < most_paths)
            paths = arena_printf(x->scratch, "%s%s'%s'", paths, *paths ? ", " : "", i.key);
    const char *more = n > most_paths ? arena_printf(x->scratch, " and %zu more", n - most_paths) : "";
    return n ? arena_printf(x->scratch, ". Not undone: %s%s, which did not succeed, but may have made a change", paths, more)
             : "";
}

static struct verdict of_undo(struct exec *x) {
    const struct run *r = x->run;
    size_t undone = 0;
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        undone += ((const struct item *)i.value)->undone == OUT_OK;
    const char *done = arena_printf(x->scratch, "%zu step%s undone", undone, undone == 1 ? " was" : "s were");
    const struct item *guard = guards_failed(r);
    if (guard && !r->undo_bad) {
        const struct fan *f = guard->fans;
        while (f->step->role == ROLE_WORK || f->status != FAN_OVER || !fan_blocks(f))
            f++;
        const struct item *asked = f->nitems && f->items->cause && !strcmp(f->items->cause, "approval") ? f->items : NULL;
        if (asked)
            return due_to(x, OUT_REFUSED, EXIT_APPROVAL, item_blame(asked));
        return (struct verdict){.outcome = OUT_FAILED, .status = EXIT_STEP, .step = f->path,
                                .message = arena_printf(x->scratch, "%s. The rollback stopped, because '%s' did not succeed",
                                                        done, f->path)};
    }
    const struct item *unchosen = r->undo_bad ? NULL : run_undo_unchosen(r);
    if (unchosen)
        return due_to(x, OUT_REFUSED, EXIT_APPROVAL,
                      (struct blame){unchosen->path, "the step did not succeed, and may be half done. The rollback waits until "
                                                     "you choose whether its undo steps run"});
    const struct blame allowed = r->undo_bad ? (struct blame){0} : run_rollback_failure(r);
    const struct item *waiting = allowed.path ? run_item(r, allowed.path) : NULL;
    if (waiting && waiting->fan->step->role == ROLE_ALWAYS && waiting->cause && !strcmp(waiting->cause, "approval"))
        return due_to(x, OUT_REFUSED, EXIT_APPROVAL, allowed);
    if (allowed.path) {
        struct verdict v = due_to(x, OUT_FAILED, EXIT_STEP, allowed);
        v.message = arena_printf(x->scratch, "the rollback has reached its end, but a step has failed. Check its work by hand. %s",
                                 v.message);
        return v;
    }
    if (!r->undo_bad)
        return (struct verdict){.outcome = OUT_UNDONE, .status = EXIT_DONE,
                                .message = arena_printf(x->scratch, "rolled back: %s%s", done, describe_half_done(x))};
    struct verdict v = failed(x, item_find_refusal(r->undo_bad));
    v.message = arena_printf(x->scratch, "%s. '%s' %s, and the steps before it were not undone. %s", done, r->undo_bad->path,
                             v.status == EXIT_APPROVAL ? "is not undone yet" : "could not be undone", v.message);
    return v;
}

/* Whether the item is a first_of that counts as skipped only because the operator skipped its last alternative. */
static bool is_skipped_inside(const struct item *it) {
    return item_has_alternatives(it) && it->nfans && fan_is_skipped_by_hand(&it->fans[it->nfans - 1]);
}

/* Returns a sentence about the failed items that max_failures has allowed, or "". */
static const char *describe_allowed_failures(struct exec *x) {
    enum { most_paths = 3 };
    const char *paths = "";
    size_t n = 0;
    for (struct map_iter i = map_iter(x->run->items); map_next(&i);) {
        const struct item *it = i.value;
        const bool is_allowed = it->fan && it->fan->step->max_failures && !it->fan->step->continue_on_failure;
        if (is_allowed && it->fan->outcome == OUT_OK && outcome_is_bad(it->outcome) && n++ < most_paths)
            paths = arena_printf(x->scratch, "%s%s'%s'", paths, *paths ? ", " : "", it->path);
    }
    const char *more = n > most_paths ? arena_printf(x->scratch, " and %zu more", n - most_paths) : "";
    return n ? arena_printf(x->scratch, ". max_failures allowed the failure of %s%s", paths, more) : "";
}

/* Returns the last message of a complete run, with the allowed failures and the number of steps that the operator has skipped. */
static const char *complete(struct exec *x, const char *more) {
    size_t skipped = 0;
    for (struct map_iter i = map_iter(x->run->items); map_next(&i);) {
        const struct item *it = i.value;
        skipped += it->outcome == OUT_SKIPPED && it->cause && !strcmp(it->cause, "skip") && !is_skipped_inside(it);
    }
    for (struct map_iter i = map_iter(x->run->fans); map_next(&i);) {
        const struct fan *f = i.value;
        skipped += f->outcome == OUT_SKIPPED && f->cause && !strcmp(f->cause, "skip");
    }
    const char *without = skipped ? arena_printf(x->scratch, ". You skipped %zu step%s", skipped, skipped == 1 ? "" : "s") : "";
    return arena_printf(x->scratch, "the run is complete%s%s%s", more, describe_allowed_failures(x), without);
}

/* Returns the verdict about the steps. `judge` checks the postconditions later. */
static struct verdict of_steps(struct exec *x) {
    const struct run *r = x->run;
    return r->root.inside_failed ? failed(x, item_find_refusal(&r->root))
                                 : (struct verdict){.outcome = OUT_OK, .status = EXIT_DONE, .message = complete(x, "")};
}

/* Returns the steps that have not run because of this failure, or NULL. Omits a step whose `if` is false anyway. */
static const char *steps_left_out(struct exec *x, const struct item *failed) {
    struct buf b = BUF_INIT;
    for (const struct item *it = failed; it->fan; it = it->fan->owner) {
        if (it->fan->over < it->fan->count)
            buf_printf(&b, "%sthe other items of '%s'", b.len ? ", " : "", it->fan->path);
        for (const struct fan *f = it->fan->list; f < it->fan->list + it->fan->nlist; f++) {
            const struct evaluated cond = f->blocked ? eval_if(&x->ev, origin_of_fan(f)) : (struct evaluated){.status = CALL_OK};
            if (cond.ok || cond.status != CALL_OK)
                buf_printf(&b, "%s'%s'", b.len ? ", " : "", f->path);
        }
    }
    const char *text = b.len ? arena_strdup(x->scratch, b.data) : NULL;
    buf_done(&b);
    return text;
}

/* Ends a run whose postconditions, or those of an inner runbook, do not hold. */
static void end_incomplete(struct exec *x, struct verdict v) {
    for (size_t i = val_len(v.checks); i-- > 0;) {
        const struct val *check = val_at(v.checks, i);
        const char *message = val_get_str(check, "message", ""), *text = val_get_str(check, "check", "");
        const bool is_unknown = val_get_bool(check, "unknown", false);
        const char *sentence = arena_printf(x->scratch, "a postcondition does not hold: %s", message);
        if (!x->run->rb->is_shipped) /* the expression helps only its author */
            sentence = arena_printf(x->scratch, "%s (%s)", sentence, text);
        struct val *d = note_data(x, "postcondition", is_unknown ? message : sentence);
        field_str(x, d, "id", val_get_str(check, "id", NULL));
        field_str(x, d, "message", message);
        field_str(x, d, "check", is_unknown ? NULL : text);
        record_event(x, EV_NOTE, NULL, 0, d);
    }
    v.outcome = OUT_FAILED;
    v.status = EXIT_POSTCONDITION;
    v.message = arena_printf(x->scratch, "%s%s", v.message ? v.message : "", val_get_str(val_at(v.checks, 0), "message", ""));
    run_end(x, v);
}

/* Appends the checks of `more`, unless `checks` has one with the same ID or message. */
static const struct val *join_checks(struct arena *a, const struct val *checks, const struct val *more) {
    struct val *all = val_list_add_all(a, val_list_new(a), checks);
    for (size_t i = 0; i < val_len(more); i++) {
        const struct val *check = val_at(more, i), *id = val_get(check, "id");
        bool is_new = true;
        for (size_t k = 0; k < val_len(checks); k++) {
            const struct val *old = val_at(checks, k);
            is_new &= !val_equal(val_get(old, "message"), val_get(check, "message")) &&
                      !(id && val_get(old, "id") && val_equal(id, val_get(old, "id")));
        }
        if (is_new)
            val_list_add(a, all, check);
    }
    return all;
}

static void judge(struct live *l) {
    struct exec *x = l->x;
    struct scope sc = eval_scope(&x->ev, origin_of_runbook(&x->run->root));
    const struct item *inner = x->run->root.inside_failed ? run_incomplete_step(x->run) : NULL;
    struct err *errs = err_new(x->scratch);
    struct plan_check *post = NULL;
    size_t n = 0;
    /* after a failed step, a postcondition can lack its outputs */
    if (!plan_checks(x->scratch, x->spec->ld, x->run->rb, true, &sc, KNOWN_PROBED, &post, &n, errs) && !inner) {
        run_end(x, (struct verdict){.outcome = OUT_FAILED, .status = EXIT_STEP, .message = eval_error_text(x->scratch, errs)});
        return;
    }
    const struct val *checks = failed_checks_val(x->scratch, post, n);
    if (inner)
        checks = join_checks(x->scratch, checks, map_get(x->run->step_checks, inner->path));
    if (val_len(checks))
        end_incomplete(x, (struct verdict){.checks = checks});
    else
        run_end(x, (struct verdict){OUT_OK, EXIT_DONE, complete(x, ", and all postconditions hold"), NULL, NULL});
}

/* Later steps may rely on the postconditions of an inner runbook, so they have not run. The postconditions of the outer runbook
 * then say nothing. */
static void finish_incomplete(struct exec *x, const struct item *inner) {
    const char *left_out = steps_left_out(x, inner);
    if (!left_out) {
        postconditions_look(live_of(x, &x->run->root), judge);
        return;
    }
    const char *path = inner->path, *message = arena_printf(x->scratch,
        "quorate has left out %s. When the postconditions of '%s' hold, resume --retry continues the run. ", left_out, path);
    end_incomplete(x, (struct verdict){.message = message, .step = path, .checks = map_get(x->run->step_checks, path)});
}

void finish(struct exec *x) {
    struct verdict v;
    if (!cut_short(x, &v))
        v = x->run->undoing ? of_undo(x) : of_steps(x);
    const struct item *inner = v.status == EXIT_STEP && !x->run->undoing ? run_incomplete_step(x->run) : NULL;
    if (inner)
        finish_incomplete(x, inner);
    else if (v.outcome != OUT_OK || !x->run->rb->npost)
        run_end(x, v);
    else
        postconditions_await(live_of(x, &x->run->root), judge);
}
