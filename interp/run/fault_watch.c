#include "run/fault_watch.h"

#include "base/exits.h"
#include "run/engine_internal.h"
#include "run/observe/internal.h"
#include "run/resume/rest.h"
#include "steps/guard.h"
#include "steps/rules.h"

#include <string.h>

/* What the steps of a run can have done to its fault. */
struct influence {
    bool is_possible;   /* a step can have changed the fault */
    bool is_declared;   /* a step says that it changes a part of the fault, in a way that can end the fault */
    bool sets_result;   /* such a step also declares its result, with a key such as `joins` or with `effect` */
    bool has_stop;      /* a step has stopped or fenced a member */
    bool is_undeclared; /* a step declares nothing */
    bool is_unsettled;  /* the last observation can be older than the effects of a step */
    bool has_failure, has_unrepeatable, has_no_return;
};

static bool changes_part(const struct val *fault, const struct step *st) {
    const struct val *parts = val_get(fault, "parts"), *changes = st->def ? val_get(st->def->decl, "changes") : NULL;
    for (size_t i = 0; i < val_len(changes); i++)
        if (val_get(parts, val_cstr(val_at(changes, i))))
            return true;
    return false;
}

static bool sets_result(struct arena *a, const struct val *fault, const struct item *it) {
    const struct step *st = it->fan->step;
    const struct val *parts = val_get(fault, "parts");
    for (size_t i = 0; st->kind != STEP_WAIT && i < st->neffects; i++)
        if (val_get(parts, arena_strndup(a, st->effects[i].path, strcspn(st->effects[i].path, "."))))
            return true;
    if (!it->change || !val_get(parts, st->change->cluster->name))
        return false;
    return val_get(it->change, "joins") || val_get(it->change, "demotes") ||
           (val_get(it->change, "promotes") && it->outcome != OUT_FAILED && it->status != ITEM_NEW);
}

static void add_influence(struct arena *a, const struct run *r, const struct val *fault, const struct item *it,
                          struct influence *to) {
    const struct step *st = it->fan->step;
    const bool is_manual = st->kind == STEP_ASK && !st->prompt, is_act = st->kind == STEP_ACTION || st->kind == STEP_COMMAND;
    const bool is_interrupted = it->cause && !strcmp(it->cause, "interrupted");
    const bool is_open = it->status != ITEM_OVER || it->outcome == OUT_UNKNOWN || is_interrupted;
    if (!it->attempt) {
        to->is_undeclared |= is_manual && it->question; /* the person has read the task */
        to->is_possible |= to->is_undeclared;
        return;
    }
    const bool declares = st->has_effect || st->change || (st->def && val_get(st->def->decl, "changes"));
    const bool is_undeclared = (is_act || is_manual) && !declares;
    to->sets_result |= sets_result(a, fault, it);
    to->is_declared |= to->sets_result || changes_part(fault, st);
    to->has_stop |= it->change != NULL;
    to->is_undeclared |= is_undeclared;
    to->is_possible |= to->is_declared || is_undeclared || it->change;
    /* Only the orderly end of a run looks at the state after a command that declares nothing. */
    to->is_unsettled |= (is_open && (is_act || st->kind == STEP_WAIT)) ||
                        (is_undeclared && (!r->ended || r->exit_status == EXIT_INTERRUPTED));
    to->has_failure |= is_act && it->outcome == OUT_FAILED && !is_open;
    /* A new plan sees the results of the finished actions that declare their changes. */
    const bool is_visible = st->kind == STEP_ACTION && !is_open && !is_undeclared;
    to->has_unrepeatable |= is_manual || (is_act && !step_repeats(st) && !st->until && !is_visible);
    to->has_no_return |= step_is_irreversible(st);
}

static struct influence find_influence(const struct run *r, const struct val *fault) {
    struct arena *a = arena_new();
    struct influence all = {0};
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        if (((const struct item *)i.value)->fan)
            add_influence(a, r, fault, i.value, &all);
    arena_free(a);
    return all;
}

const struct val *run_open_fault(const struct run *r) {
    return r->undoing || names_has(r->waived, "fault") ? NULL : val_get(val_get(r->started, "about"), "fault");
}

static const struct val *last_values(struct arena *a, const struct run *r, const struct val *fault) {
    const struct val *parts = val_get(fault, "parts");
    struct val *values = val_map_new(a);
    for (size_t i = 0; i < val_len(parts); i++)
        if (map_get(r->state, parts->map.pairs[i].key))
            val_map_set(a, values, parts->map.pairs[i].key, map_get(r->state, parts->map.pairs[i].key));
    return values;
}

static struct outdated because(const char *why) {
    return (struct outdated){.why = why};
}

static struct outdated with_doubt(struct arena *a, const char *why) {
    return (struct outdated){arena_printf(a, "%s. An earlier step of this run can be the reason", why), true};
}

/* Judges a difference after steps that declare nothing, or that only stop members. Such a step can start a member on purpose, so
 * this alone is no reason to stop. */
static struct outdated judge_before_loss(struct arena *a, struct influence own, struct fault_verdict v) {
    const bool has_revival = v.has_start || v.has_writes;
    if (has_revival && !own.is_undeclared)
        return because(v.text);
    const bool has_ended = v.change == FAULT_ENDED && (has_revival || !own.has_stop);
    return has_ended || v.has_writes ? with_doubt(a, v.text) : because(NULL);
}

/* ---- a break: the last look before it, against the first look after it ---- */

/* Whether the effects of the item can have appeared after the last look. */
static bool is_unsettled(const struct item *it) {
    const bool has_begun = it->attempt || (it->fan->step->kind == STEP_ASK && it->question);
    return has_begun && (it->status != ITEM_OVER || outcome_is_bad(it->outcome));
}

static bool declares_part(struct arena *a, const struct step *st, const char *part) {
    bool found = st->def && def_changes(st->def, part);
    for (size_t i = 0; !found && i < st->neffects; i++)
        found = !strcmp(arena_strndup(a, st->effects[i].path, strcspn(st->effects[i].path, ".")), part);
    return found;
}

struct explanation {
    struct val *members; /* member → whether a step starts it. false: it only stops the member */
    bool covers_part;    /* a step declares an effect on the whole part */
    bool has_doubt;      /* a step declares nothing */
};

/* A failed step explains only the state that it has declared. So it needs the word of its `done`, or names its members. */
static struct explanation explain(struct arena *a, struct loader *ld, const struct run *r, const struct val *now,
                                  const char *part) {
    const struct evaluator ev = {.arena = a, .ld = ld, .state = model_new(ld->sandbox)};
    struct explanation e = {.members = val_map_new(a)};
    for (size_t i = 0; i < val_len(now); i++)
        model_set(ev.state, now->map.pairs[i].key, now->map.pairs[i].val);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        const struct step *st = it->fan->step;
        struct evaluated ignored;
        if (!is_unsettled(it)) {
            e.has_doubt |= it->attempt && !r->ended && step_may_change(st) && !step_is_modelled(st);
            continue;
        }
        const bool has_failed = it->outcome == OUT_FAILED && !it->cause;
        e.has_doubt |= !has_failed && step_may_change(st) && !step_is_modelled(st);
        e.covers_part |= declares_part(a, st, part) &&
                         (!has_failed || (st->def && st->def->fn[FN_DONE] &&
                                          eval_done(&ev, st->def, it->with, it->before, &ignored) == OUT_OK));
        for (const char *const *key = member_change_keys; it->change && !strcmp(st->change->cluster->name, part) && *key; key++)
            if (val_get_str(it->change, *key, NULL))
                val_map_set(a, e.members, val_get_str(it->change, *key, NULL),
                            val_bool(a, strcmp(*key, "stops") != 0 && strcmp(*key, "fences") != 0));
    }
    model_free(ev.state);
    return e;
}

/* then, now: part → value. */
static struct outdated find_revival(struct arena *a, struct loader *ld, const struct run *r, const struct val *then,
                                    const struct val *now) {
    struct outdated found = {0};
    for (const struct val_pair *p = now->map.pairs; !found.why && p && p < now->map.pairs + val_len(now); p++) {
        if (!val_get(then, p->key) || val_equal(val_get(then, p->key), p->val))
            continue;
        const struct explanation own = explain(a, ld, r, now, p->key);
        const char *why = own.covers_part ? NULL : fault_revival(a, ld, p->key, then, now, own.members);
        found = why && own.has_doubt ? with_doubt(a, why) : because(why);
    }
    return found;
}

static struct outdated revival_since_stop(struct arena *a, struct loader *ld, const struct run *r, const struct val *values) {
    struct val *then = val_map_new(a);
    for (struct map_iter i = map_iter(r->state); map_next(&i);)
        val_map_set(a, then, i.key, i.value);
    return r->undoing || !runbook_can_lose(r->rb) ? because(NULL) : find_revival(a, ld, r, then, values);
}

/* ---- a stopped run ---- */

/* Before its point of no return, a round can also be replaced by a new plan. */
static struct outdated judge_round(struct arena *a, struct loader *ld, const struct run *r, const struct val *values,
                                   bool replans_failure) {
    const struct val *fault = run_open_fault(r);
    const struct influence own = fault ? find_influence(r, fault) : (struct influence){0};
    if (!fault || own.has_no_return)
        return because(NULL);
    const struct val *last = last_values(a, r, fault), *then = own.is_possible ? fault_in(a, ld, fault, last) : fault;
    if (!then && fault_compare(a, ld, fault, last).change == FAULT_ENDED)
        return because(NULL); /* the run has seen the end, and fault_holds_back judges it */
    const struct val *explained = explain(a, ld, r, values, val_get_str(fault, "layer", "")).members;
    const struct fault_verdict v = fault_compare(a, ld, fault_expect_stops(a, then ? then : fault, explained), values);
    if (v.change == FAULT_ENDED && own.is_possible && own.is_unsettled && (!runbook_can_lose(r->rb) || own.sets_result))
        return because(NULL);
    if (v.change == FAULT_ENDED && own.is_possible && own.is_unsettled)
        return own.is_declared ? with_doubt(a, v.text) : judge_before_loss(a, own, v);
    if (v.change == FAULT_ENDED || (v.change == FAULT_CHANGED && !(own.is_possible && own.has_unrepeatable)))
        return because(v.text);
    if (replans_failure && own.has_failure && !own.has_unrepeatable)
        return because("a step has failed, and a new plan can try it again");
    return because(NULL);
}

struct outdated run_outdated(struct arena *a, struct loader *ld, const struct run *r, const struct val *values,
                             bool replans_failure) {
    const struct outdated round = judge_round(a, ld, r, values, replans_failure);
    return round.why || !run_has_loss_left(r) ? round : revival_since_stop(a, ld, r, values);
}

/* ---- in the executor ---- */

static bool stop_if(struct exec *x, struct outdated o) {
    if (o.why)
        run_stop_for(x, "fault", o.why, "fault", o.may_be_own);
    return o.why != NULL;
}

struct outdated fault_judge_resume(struct exec *x) {
    const struct fault_watch *w = x->spec->watch;
    if (w && !w->is_ignored)
        x->outgrown = revival_since_stop(x->arena, x->spec->ld, x->run, w->values);
    return w ? w->outdated : because(NULL);
}

void fault_watch_resume(struct exec *x, struct outdated outdated) {
    const struct fault_watch *w = x->spec->watch;
    for (size_t i = 0; w && i < val_len(w->values); i++) /* a later resume compares with these values */
        if (!runbook_part(x->run->rb, w->values->map.pairs[i].key))
            record_part(x, w->values->map.pairs[i].key, w->values->map.pairs[i].val);
    (void)stop_if(x, outdated);
}

static const struct val *watched_values(struct exec *x, struct arena *a) {
    struct val *values = val_map_new(a);
    for (struct map_iter i = map_iter(x->spec->watch->parts); map_next(&i);)
        if (map_get(x->run->state, i.key))
            val_map_set(a, values, i.key, map_get(x->run->state, i.key));
    return values;
}

/* No step of the run changes the cluster while a question is open, apart from a manual step. */
static struct outdated judge_question(struct live *l, const struct val *fault, const struct val *values) {
    struct exec *x = l->x;
    if (!l->item->approved)
        l->values_at_question = watched_values(x, x->arena);
    if (!l->item->approved || !l->values_at_question || !run_has_loss_left(x->run))
        return because(NULL);
    const struct val *then = fault ? fault_in(x->scratch, x->spec->ld, fault, l->values_at_question) : NULL;
    const struct fault_verdict v = then ? fault_compare(x->scratch, x->spec->ld, then, values) : (struct fault_verdict){0};
    return v.change >= FAULT_CHANGED ? because(v.text)
                                     : find_revival(x->scratch, x->spec->ld, x->run, l->values_at_question, values);
}

/* fault: NULL unless the step has a loss that this fault must justify. */
static struct outdated judge(struct live *l, const struct val *fault, struct influence own) {
    struct exec *x = l->x;
    const struct val *values = watched_values(x, x->scratch);
    const struct outdated during_question = judge_question(l, fault, values);
    if (during_question.why || !fault || own.is_declared)
        return during_question;
    const struct fault_verdict v = fault_compare(x->scratch, x->spec->ld, fault, values);
    if (own.is_possible || own.has_no_return)
        return judge_before_loss(x->scratch, own, v);
    const bool has_rules = l->item->fan->step->change != NULL; /* they wait for a member that cannot be read */
    return because(v.change == FAULT_UNOBSERVED && has_rules ? NULL : v.text);
}

static void looked(struct live *l) {
    l->has_seen_fault = true;
    l->after_fault_look(l);
    l->has_seen_fault = false;
}

bool fault_holds_back(struct live *l, live_fn *again) {
    struct exec *x = l->x;
    const struct fault_watch *w = x->spec->watch;
    const struct step *st = l->item->fan->step;
    if (!w || w->is_ignored || x->run->undoing || fan_is_cleanup(l->item->fan))
        return false;
    const bool has_loss = eval_destroys(&x->ev, origin_of_item(l->item)) != NULL;
    if (has_loss && l->item->attempt && stop_if(x, x->outgrown))
        return true;
    const struct val *fault = has_loss ? run_open_fault(x->run) : NULL;
    const struct influence own = fault ? find_influence(x->run, fault) : (struct influence){0};
    /* After a point of no return, the steps that declare nothing are expected to end the fault, unless the run had a break. */
    if (own.has_no_return && (own.is_declared || (own.is_undeclared && !x->has_break)))
        fault = NULL;
    const bool may_ask = x->spec->approved && (has_loss || st->approve || st->kind == STEP_ASK);
    if (!may_ask && (!fault || (own.is_declared && val_get_bool(x->spec->about, "yes", false))))
        return false;
    /* A step that changes members observes them itself, and comes back here after each look. */
    const bool looks_itself = st->change && map_get(w->parts, st->change->cluster->name);
    if (!looks_itself && !l->has_seen_fault && !l->gate && parts_are_stale(x, &x->run->root, w->parts)) {
        l->after_fault_look = again;
        observe(l, &x->run->root, w->parts, looked);
        return true;
    }
    return stop_if(x, judge(l, fault, own));
}
