#include "plan/predict/predict.h"

#include "base/exits.h"
#include "plan/attest.h"
#include "plan/discard.h"
#include "plan/fixes.h"
#include "plan/record/record.h"
#include "plan/warnings.h"
#include "plan/wording/wording.h"
#include "runbook/reading.h"
#include "steps/change.h"
#include "steps/context.h"
#include "steps/limit.h"

#include <string.h>

/* Each kind of step has its own function, which adds the step's line and returns the predicted outcome. The parameter `at` is the index of this line. */

/* ---- the end of an attempt ---- */

static struct result predict_failure(struct prediction *w, size_t at, const char *why, enum known known) {
    w->lines[at].fails = true;
    w->lines[at].why = arena_printf(w->arena, "predicted to fail: %s", why);
    return (struct result){OUT_FAILED, known_worst(known, KNOWN_PREDICTED)};
}

/* A step such as `fail` usually has a condition, so its failure is only as certain as this condition. */
static struct result predict_refusal(struct prediction *w, const struct frame *f, size_t at, const char *why, enum known known) {
    if (!f->unsure && !f->is_reread)
        return predict_failure(w, at, why, known);
    struct plan_line *l = &w->lines[at];
    bool is_input = false; /* the line shows its inputs already */
    for (size_t i = 0; val_is(l->with, VAL_MAP) && i < val_len(l->with); i++)
        is_input |= val_equal(l->with->map.pairs[i].val, val_str(w->arena, why));
    l->fails = l->may_not_fail = true;
    l->why = is_input ? "fails if it runs" : arena_printf(w->arena, "fails if it runs: %s", why);
    return f->is_reread ? result_open : (struct result){OUT_FAILED, known_worst(known, KNOWN_PREDICTED)};
}

struct result predict_success(struct prediction *w, const struct frame *f, struct item *it, size_t at, enum known known) {
    const struct step *st = it->fan->step;
    if (predict_has_errors(w))
        return result_open;
    it->status = ITEM_ACTED; /* after_attempt chooses a retry only for items with this status */
    result_mark(w, it->path, known);
    const struct evaluated r = predict_quietly(w, f, eval_verify);
    if (r.status == CALL_OK && !r.ok && step_is_modelled(st) && known_expr(w, f, st->verify) != KNOWN_UNKNOWN &&
        !(w->ev.readings_assumed && reading_in_expr(st->in, st->verify)))
        return predict_failure(w, at, arena_printf(w->arena, "its 'verify' is false afterwards: %s", st->verify->text), known);
    it->outputs = eval_outputs(&w->ev, f->at, it->outputs).value;
    return (struct result){OUT_OK, known};
}

static bool is_part_unknown(const struct prediction *w, const char *name) {
    const struct val *part = NULL;
    return part_known(w, name) == KNOWN_UNKNOWN && model_has(w->ev.state, name) &&
           model_get(w->ev.state, name, w->arena, &part, err_new(w->arena)) && val_unknown_provider(part);
}

void predict_effects(struct prediction *w, struct plan_line *l, struct evaluated effects) {
    struct val *applied = val_map_new(w->arena);
    for (const struct step_effect *e = l->step->effects; e && e < l->step->effects + l->step->neffects; e++) {
        const char *part = arena_strndup(w->arena, e->path, strcspn(e->path, "."));
        if (!val_get(effects.value, e->path))
            l->why = arena_printf(w->arena, "the effect on state.%s cannot be predicted: %s", part, effects.detail);
        else if (!strchr(e->path, '.') || val_get(applied, part) || !is_part_unknown(w, part)) /* an unknown part has no keys */
            val_map_set(w->arena, applied, e->path, val_get(effects.value, e->path));
        l->unpredicted |= !val_get(effects.value, e->path);
        part_taint(w, part, val_get(effects.value, e->path) ? KNOWN_ASSUMED : KNOWN_UNKNOWN);
    }
    (void)effects_apply(w->ev.state, l->step, applied, w->ev.err);
}

/* ---- groups ---- */

/* Returns the message of a postcondition that is certainly false after a runbook step, or NULL. */
static const char *false_postcondition(struct prediction *w, struct frame inner, const struct item *it) {
    inner.at = origin_of_runbook(it);
    const struct scope sc = eval_scope(&w->ev, inner.at);
    struct plan_check *post;
    size_t n;
    if (!it->rb->npost || !step_is_modelled(it->fan->step) || !plan_checks(w->arena, w->ev.ld, it->rb, true, &sc, KNOWN_PREDICTED, &post, &n, w->ev.err))
        return NULL;
    for (size_t i = 0; i < n; i++)
        if (!post[i].held && !post[i].untold && known_expr(w, &inner, it->rb->post[i].expr) != KNOWN_UNKNOWN)
            return message_with_fixes(w->arena, post[i].message, post[i].fixes);
    return NULL;
}

static void add_question(struct prediction *w, const struct frame *f, struct plan_line *l) {
    const struct evaluated question = eval_text(&w->ev, f->at, "approve", l->step->approve);
    l->approve = question.ok ? val_cstr(question.value) : question.why;
    const struct val *asks = item_asks(&w->ev, f->at.item);
    if (asks)
        line_note(w->arena, l, "asks", asks);
}

/* Predicts an attempt of a group, a first_of or a runbook step. bind: the inputs that the steps inside read. */
static struct result predict_group(struct prediction *w, const struct frame *f, struct item *it, const struct bind *bind, const struct val *with) {
    const size_t at = w->nlines;
    struct frame inner = *f;
    inner.bind = bind;
    if (it->rb)
        inner.given_known = it->rb->helper ? known_tmpl(w, f, it->fan->step->with) : KNOWN_PROVED;
    add_question(w, f, line_add(w, f, WILL_RUN, f->known, with));
    item_enter(&w->agenda, it);
    const enum outcome end = predict_inside(w, inner, it);
    const char *broken = end == OUT_OK && it->rb ? false_postcondition(w, inner, it) : NULL;
    w->lines[at].is_partial = broken != NULL;
    if (broken)
        return predict_failure(w, at, arena_printf(w->arena, "a postcondition of its runbook is false afterwards (exit %d): %s",
                                                   EXIT_POSTCONDITION, broken), f->known);
    return end == OUT_OK ? predict_success(w, f, it, at, f->known) : (struct result){end, f->known};
}

/* ---- runbooks ---- */

/* Returns the first precondition that does not hold. If no precondition is false, returns the first precondition that cannot be checked yet, or NULL. */
static const struct plan_check *find_refusal(struct prediction *w, const struct item *it) {
    const struct scope sc = eval_scope(&w->ev, origin_of_runbook(it));
    struct plan_check *pre, *found = NULL;
    size_t n = 0;
    (void)plan_checks(w->arena, w->ev.ld, it->rb, false, &sc, KNOWN_PREDICTED, &pre, &n, w->ev.err);
    for (size_t i = 0; i < n; i++)
        if (!pre[i].held && (!found || (found->untold && !pre[i].untold)))
            found = &pre[i];
    if (w->warnings && (!found || found->untold))
        warnings_collect(w->arena, w->ev.ld, it->rb, &sc, w->warnings);
    return found;
}

/* Computes the inputs of a runbook as far as they are known. If an input needs a part that was not observed yet, this part becomes an unknown value in the
 * state. Returns NULL after an error. */
static struct bind *bind_known(struct prediction *w, const struct step *st, const struct val *with) {
    struct bind *b = eval_bind(w->arena, &w->ev, st, with, true);
    bind_forget_readings(b);
    const struct bind_want *wants;
    size_t n;
    enum bind_status s;
    while ((s = bind_step(b, &wants, &n, err_new(w->arena))) == BIND_WANTS && n)
        for (size_t i = 0; i < n; i++)
            bind_observed(b, wants[i].part, val_unknown(w->arena, arena_printf(w->arena, "state.%s", wants[i].part->name)));
    return s == BIND_DONE ? b : NULL;
}

/* Adds preview lines for a runbook that can only be planned during the run. Also predicts the state after this runbook. Returns the message of the
 * precondition that does not hold in the predicted state, or NULL. After an error, planning continues without the preview. */
static const char *preview_runbook(struct prediction *w, struct frame f, struct item *it, const struct val *with) {
    const struct prediction kept = *w;
    w->ev.state = model_clone(kept.ev.state);
    w->ev.err = w->ev.invalid = err_new(w->arena);
    w->errors = 0;
    f.maybe = f.late = true;
    f.bind = bind_known(w, it->fan->step, with);
    it->inputs = f.bind ? bind_inputs(f.bind) : NULL;
    it->runbook_vars = f.bind ? bind_vars(f.bind) : NULL;
    const struct plan_check *check = f.bind ? find_refusal(w, it) : NULL;
    const char *refused = check && !check->untold ? message_with_fixes(w->arena, check->message, check->fixes) : NULL;
    const struct val *after = NULL; /* `after` can have parts that only this runbook observes. These parts are not copied to `kept` */
    item_enter(&w->agenda, it);
    if (!f.bind || refused || predict_inside(w, f, it) == OUT_NONE || !model_all(w->ev.state, w->arena, &after, w->ev.err))
        w->nlines = kept.nlines;
    for (size_t i = 0; i < val_len(after); i++)
        if (model_has(kept.ev.state, after->map.pairs[i].key))
            model_set(kept.ev.state, after->map.pairs[i].key, after->map.pairs[i].val);
    model_free(w->ev.state);
    w->ev = kept.ev;
    predict_assume_readings(w, it);
    w->errors = kept.errors;
    return refused;
}

/* Adds the line of a runbook that can only be planned when the run reaches the step. why: the reason. */
static struct result predict_late(struct prediction *w, const struct frame *f, struct item *it, const struct val *with, const char *why) {
    const size_t at = w->nlines;
    line_add(w, f, WILL_MAYBE, KNOWN_UNKNOWN, with)->arrival = true;
    if (w->spares)
        (void)model_all(w->ev.state, w->arena, &w->lines[at].state, err_new(w->arena));
    const char *refused = preview_runbook(w, *f, it, with);
    w->lines[at].refused = refused;
    if (w->nlines == at + 1) { /* there is no preview, but the steps can run */
        const struct scope scope = eval_scope(&w->ev, f->at);
        w->lines[at].unsettled = doubt_names(w, f->at);
        w->lines[at].wording = wording_with_runbook(w->arena, w->ev.ld, &w->lines[at], &scope);
        doubt_note_spare(w, &w->lines[at]);
    }
    w->lines[at].why = arena_printf(w->arena, "planned when the run reaches this step, because %s%s",
                                    refused ? "a precondition does not hold in the predicted state: " : "", refused ? refused : why);
    for (size_t i = 0; i < it->rb->nparts; i++)
        part_taint(w, it->rb->parts[i].name, KNOWN_UNKNOWN);
    return result_open;
}

static struct result predict_sub(struct prediction *w, const struct frame *f, struct item *it, const struct val *with) {
    doubt_note_runbook(w, it);
    if (!it->rb->helper && plan_has_unknown(with))
        return predict_late(w, f, it, with, "the inputs are not known yet");
    struct bind *b = eval_bind(w->arena, &w->ev, it->fan->step, with, false);
    bind_forget_readings(b);
    const struct bind_want *wants;
    size_t n;
    const enum bind_status s = bind_step(b, &wants, &n, w->ev.err);
    if (s == BIND_FAILED)
        return result_open;
    if (s == BIND_WANTS)
        return predict_late(w, f, it, with,
                            n ? arena_printf(w->arena, "state.%s was not observed yet", wants[0].part->name) : "the state was not observed yet");
    it->inputs = bind_inputs(b);
    it->runbook_vars = bind_vars(b);
    const struct plan_check *refusal = find_refusal(w, it);
    if (!refusal && !plan_check_vars(it, w->ev.err))
        return result_open;
    return refusal ? predict_late(w, f, it, with, message_with_fixes(w->arena, refusal->message, refusal->fixes))
                   : predict_group(w, f, it, b, with);
}

/* ---- actions, probes and commands ---- */

/* A missing fact is no error, because the run calls `discards` again before the action. */
static bool line_discards(struct prediction *w, const struct def *action, struct plan_line *l) {
    if (!action->fn[FN_DISCARDS])
        return true;
    struct err *errors = err_new(w->arena);
    const struct val *discarded = val_get(w->ev.run, "discarded");
    if (discards_find(w->arena, action, w->ev.state, l->with, discarded, &l->discards, errors))
        return true;
    return !strcmp(errors->first->code, "unobserved") ||
           discards_find(w->arena, action, w->ev.state, l->with, discarded, &l->discards, w->ev.err);
}

/* Finds the members that need an attestation before this action. If several actions need an attestation for the same member, keeps the reason of the first
 * action. The reasons of later actions describe only a predicted state. */
static bool line_attests(struct prediction *w, const struct def *action, struct plan_line *l) {
    const struct val *all = NULL, *named = val_get(w->ev.run, "attested");
    struct err *errs = err_new(w->arena);
    if (!plan_attests(w->arena, action, w->ev.state, l->with, NULL, &all, errs)) {
        l->why = errs->first->message; /* the plan does not need the missing fact, because the run calls plan_attests again before the action */
        return !strcmp(errs->first->code, "unobserved") || plan_attests(w->arena, action, w->ev.state, l->with, NULL, &all, w->ev.err);
    }
    struct val *missing = val_map_new(w->arena);
    for (size_t i = 0; i < val_len(all); i++) {
        const struct val_pair *p = &all->map.pairs[i];
        const bool is_named = names_has(named, p->key);
        struct val *to = is_named ? w->attested : l->late && !val_get(w->attests, p->key) ? w->attests_later : w->attests;
        if (!is_named)
            val_map_set(w->arena, missing, p->key, p->val);
        if (attest_is_used(l->with, p->key) && !val_get(w->attested, p->key) && !val_get(w->attests, p->key) && !val_get(w->attests_later, p->key))
            val_map_set(w->arena, w->disks, p->key, p->val);
        if (!val_get(to, p->key))
            val_map_set(w->arena, to, p->key, p->val);
    }
    l->attests = val_len(missing) ? missing : NULL;
    return true;
}

/* Applies the effect of an action to the state. Returns the reason if the effect reports that the action is impossible, otherwise NULL. *ret_outputs: the
 * outputs that the effect predicts, or NULL. */
static const char *predict_action(struct prediction *w, struct plan_line *l, const struct val **ret_outputs) {
    const struct def *d = l->step->def;
    const char *refusal = NULL;
    bool modelled = false;
    if (d->fn[FN_EFFECT]) {
        struct err *errs = err_new(w->arena);
        modelled = model_effect(w->ev.state, d, l->with, w->arena, ret_outputs, &refusal, errs) && !refusal;
        if (refusal)
            return refusal;
        if (!modelled && plan_is_unpredictable(errs, l->with))
            l->why = arena_printf(w->arena, "the effect cannot be predicted: %s", errs->first->message);
        else if (!modelled)
            (void)model_apply(w->ev.state, d, NULL, l->with, w->arena, NULL, NULL, w->ev.err); /* runs the effect again, to report its errors */
    }
    const struct val *changes = val_get(d->decl, "changes");
    for (size_t i = 0; i < val_len(changes); i++)
        part_taint(w, val_cstr(val_at(changes, i)), modelled ? KNOWN_PREDICTED : KNOWN_UNKNOWN);
    return NULL;
}

void predict_assume_readings(struct prediction *w, const struct item *it) {
    for (; it; it = it->fan ? it->fan->owner : NULL)
        for (size_t i = 0; it->rb && i < it->rb->nparts; i++)
            if (it->rb->parts[i].reading) {
                part_taint(w, it->rb->parts[i].name, KNOWN_ASSUMED);
                w->ev.readings_assumed = true;
            }
}

static enum known known_inputs(const struct prediction *w, const struct frame *f, const struct item *it) {
    enum known known = known_tmpl(w, f, it->fan->step->destroys ? step_inputs(it->fan->step) : it->fan->step->with);
    for (const struct item *c = context_first(it); c && (it->fan->step->def || it->fan->step->destroys);
         c = context_next(it, c)) {
        struct frame outer = *f;
        outer.at = origin_of_item(c);
        known = known_worst(known, known_tmpl(w, &outer, c->fan->step->context));
    }
    return known;
}

/* The unknown outputs of a command need 1.5 kB, which is too much for long loops if no expression reads them. */
static bool needs_outputs(const struct step *st) {
    const struct map *read = st->in->read_steps;
    const char *id = st->parent && st->parent->wrapped == st ? st->parent->id : st->id;
    return st->kind != STEP_COMMAND || st->noutputs || map_get(read, id) || map_get(read, st->id) || map_get(read, "");
}

static struct result predict_act(struct prediction *w, const struct frame *f, struct item *it) {
    const struct step *st = it->fan->step;
    const size_t at = w->nlines;
    const struct val *outputs = NULL;
    enum known known = known_worst(f->known, known_inputs(w, f, it));
    struct plan_line *l = line_add(w, f, WILL_RUN, known, it->with);
    add_question(w, f, l);
    const struct evaluated effects = eval_effects(&w->ev, f->at);
    it->outputs = NULL;
    l->destroys = eval_destroys(&w->ev, f->at);
    line_note_loss(&w->ev, it, l);
    l->no_return = step_is_irreversible(st);
    if (st->kind == STEP_ACTION) {
        const char *refusal = line_attests(w, st->def, l) && line_discards(w, st->def, l) ? predict_action(w, l, &outputs) : NULL;
        if (refusal)
            return predict_refusal(w, f, at, refusal, known);
    } else if (known < KNOWN_ASSUMED) { /* the plan assumes that the program succeeds, or that the probe answers */
        known = KNOWN_ASSUMED;
        /* the run refuses a destructive step whose values differ from a reliable line */
        if (st->kind == STEP_COMMAND && !st->destroys)
            l->known = KNOWN_ASSUMED;
        if (st->kind == STEP_COMMAND && !st->has_effect && !l->is_in_change)
            l->why = "assumed to change nothing in the state, because it has no 'effect'";
    }
    it->outputs = needs_outputs(st) ? outputs_predicted(w->arena, it, outputs) : NULL;
    predict_effects(w, l, effects);
    if (!st->has_effect && st->kind != STEP_PROBE && !st->prompt)
        predict_assume_readings(w, it);
    w->has_unknown_change |= !l->is_in_change && !step_is_modelled(st);
    return predict_success(w, f, it, at, known);
}

/* Computes the inputs of a step, and reports the errors that would prevent the step from starting. Invalid inputs are not an error if the step may be
 * skipped, because its `if` can be false for these inputs. */
static const struct val *predict_inputs(struct prediction *w, const struct frame *f, const struct item *it) {
    const struct step *st = it->fan->step;
    struct evaluator ev = w->ev;
    ev.invalid = f->maybe ? NULL : ev.err;
    const struct evaluated r = (st->wait_def ? eval_wait_inputs : eval_inputs)(&ev, f->at);
    const char *secret = st->kind == STEP_COMMAND && r.value ? command_tells(r.value) : NULL;
    if (r.status == CALL_UNKNOWN || r.status == CALL_UNOBSERVED)
        err_add(ev.err, st->mark, "unobserved", "the step '%s' needs a fact that could not be observed: %s", it->path, r.detail);
    if (secret)
        err_add(ev.err, st->mark, "secret-in-argv", "the step '%s' cannot run: %s", it->path, secret);
    return r.value;
}

static struct result predict_work(struct prediction *w, const struct frame *f, struct item *it) {
    const struct step *st = it->fan->step;
    const struct evaluated timeout = f->maybe ? predict_quietly(w, f, eval_timeout) : eval_timeout(&w->ev, f->at); /* an invalid timeout is not an error if the step may be skipped */
    if (st->every && !f->maybe)
        (void)eval_every(&w->ev, f->at);
    const struct val *with = it->retries ? it->with : predict_inputs(w, f, it); /* all attempts use the inputs of the first attempt */
    if (predict_has_errors(w))
        return result_open;
    if (!*w->outside_limit)
        *w->outside_limit = limit_objection(&w->ev, it, with);
    if (st->kind == STEP_WAIT)
        return predict_wait(w, f, it, timeout.value->integer);
    if (st->kind == STEP_RUNBOOK)
        return predict_sub(w, f, it, with);
    it->with = with;
    return step_is_act(st) ? predict_act(w, f, it) : predict_group(w, f, it, f->bind, NULL);
}

static const char *find_objection(struct prediction *w, const struct step *st, const struct val *change) {
    struct change_objection *all;
    change = change_with_discards(w->arena, change, w->ev.run);
    for (size_t i = 0, n = change_objections(w->arena, w->ev.ld->lib, w->ev.state, st, change, &all); i < n; i++)
        if (!rule_is_accepted(w->accepted, all[i].rule))
            return all[i].message;
    return NULL;
}

/* The exploration refuses the plan after an objection. The prediction stops there, because the expressions of later steps can
 * fail in a state that no run reaches. */
static struct result predict_change(struct prediction *w, struct frame f, struct item *it) {
    const struct step *st = it->fan->step;
    struct evaluator ev = w->ev;
    ev.invalid = f.maybe ? NULL : ev.err;
    const struct evaluated change = eval_change(&ev, f.at);
    const char *cluster = st->change->cluster->name;
    const struct val *part = NULL;
    const bool can_check = change.ok && !(model_get(ev.state, cluster, w->arena, &part, ev.err) && val_unknown_provider(part));
    /* If an earlier step chooses the member to promote, one that the rules accept stands for all. */
    const struct val *candidates =
        can_check ? change_candidates(w->arena, ev.ld->lib, ev.state, st, change.value, ev.run, w->accepted) : NULL;
    const struct val *members = candidates ? val_at(candidates, 0) : change.value;
    const bool is_known = can_check && !plan_has_unknown(members);
    const size_t at = w->nlines;
    struct plan_line head = {.step = st, .with = members, .late = f.late};
    if (change.status == CALL_UNOBSERVED)
        err_add(ev.err, st->mark, "unobserved", "the step '%s' needs a fact that could not be observed: %s", it->path, change.detail);
    const char *objection = is_known && !f.maybe ? find_objection(w, st, members) : NULL;
    if (objection) {
        line_add(w, &f, WILL_NOT, KNOWN_PREDICTED, NULL)->why = arena_printf(w->arena, "a rule refuses it: %s", objection);
        predict_skipped_spares(w, f, &w->lines[at], NULL);
        return (struct result){OUT_REFUSED, KNOWN_PREDICTED};
    }
    const struct def *model = st->change->model;
    if (predict_has_errors(w) || (is_known && !(line_attests(w, model, &head) && line_discards(w, model, &head))))
        return result_open;
    const char *destroys = eval_destroys(&w->ev, f.at);
    const char *loss = change_loss(w->arena, w->ev.state, st, is_known ? members : NULL);
    const struct val *losers = is_known && !candidates ? change_losers(w->arena, w->ev.state, st, members) : NULL;
    const bool is_lossless = losers && change_is_lossless(w->arena, w->ev.state, st, members);
    const bool has_begun = is_known && !change_apply(w->arena, w->ev.state, st, members, CHANGE_BEGIN);
    f.is_in_change = true;
    struct result r = predict_work(w, &f, it);
    if (predict_has_errors(w))
        return result_open;
    struct plan_line *l = &w->lines[at];
    l->change = change.ok ? change.value : NULL;
    l->attests = head.attests ? head.attests : l->attests;
    l->discards = val_len(head.discards) ? head.discards : l->discards;
    l->destroys = destroys;
    l->change_loss = loss;
    l->is_lossless = is_lossless;
    if (losers && !f.late)
        line_note(w->arena, l, "losers", losers);
    l->no_return = step_is_irreversible(st) || val_len(l->discards);
    l->unpredicted |= !has_begun;
    part_taint(w, cluster, has_begun && !candidates ? KNOWN_ASSUMED : KNOWN_UNKNOWN);
    const char *refusal = has_begun && !outcome_is_bad(r.end) ? change_apply(w->arena, w->ev.state, st, members, CHANGE_WORK)
        : NULL;
    if (refusal)
        r = predict_failure(w, at, refusal, r.known);
    if (!has_begun)
        return r;
    const char *doubt = outcome_is_bad(r.end) ? NULL : change_fence_doubt(w->arena, it, members);
    l->why = doubt ? doubt : l->why;
    (void)change_apply(w->arena, w->ev.state, st, members,
                       outcome_is_bad(r.end) ? CHANGE_FAILED : doubt ? CHANGE_UNFENCED : CHANGE_OK);
    if (val_len(candidates) > 1)
        model_set(w->ev.state, cluster, val_unknown(w->arena, arena_printf(w->arena, "state.%s", cluster)));
    return r;
}

struct result predict_attempt(struct prediction *w, const struct frame *f, struct item *it) {
    return it->fan->step->change ? predict_change(w, *f, it) : predict_work(w, f, it);
}
