#include "steps/rules.h"

#include <string.h>

#include "runbook/load.h"
#include "runbook/site/clusters.h"

bool outcome_is_bad(enum outcome o) {
    return o == OUT_FAILED || o == OUT_UNKNOWN || o == OUT_REFUSED;
}

bool step_is_act(const struct step *st) {
    return st->kind == STEP_ACTION || st->kind == STEP_PROBE || st->kind == STEP_COMMAND || st->kind == STEP_ASK;
}

const struct step *step_whole(const struct step *st) {
    return st->parent && st->parent->wrapped == st ? st->parent : st;
}

bool step_repeats(const struct step *st) {
    return st->repeatable || (st->def && !strcmp(val_get_str(st->def->decl, "on_unknown", ""), "again"));
}

bool step_is_fail(const struct step *st) {
    return st->def && !strcmp(st->def->name, "host.fail");
}

bool step_is_sleep(const struct step *st) {
    return st->def && !strcmp(st->def->name, "host.sleep");
}

bool step_may_change(const struct step *st) {
    const char *method = step_is_request(st) && st->with ? val_get_str(tmpl_source(st->with), "method", "GET") : "";
    return step_is_act(st) && st->kind != STEP_PROBE && !st->prompt && !st->until && !step_is_sleep(st) && !step_is_fail(st) &&
           strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0;
}

bool step_tests_again(const struct step *st, const struct val *with) {
    const struct step *whole = step_whole(st);
    const char *method = step_is_request(st) ? val_get_str(with, "method", "GET") : "GET";
    return st->until && !st->destroys && !st->nundo && !whole->nundo && !st->has_effect && !whole->change && !st->approve &&
           !whole->approve && val_get_bool(whole->doc, "repeatable", true) && (!strcmp(method, "GET") || !strcmp(method, "HEAD"));
}

const struct tmpl *step_inputs(const struct step *st) {
    return st->kind == STEP_COMMAND ? st->argv : st->with;
}

const char *step_membership(const struct step *st) {
    return st->def ? val_get_str(st->def->decl, "membership", NULL) : NULL;
}

/* Returns the step's action, or the model of its change, if that definition has the key. */
static const struct def *declaring(const struct step *st, const char *key) {
    if (st->change && val_get(st->change->model->decl, key))
        return st->change->model;
    return st->kind == STEP_ACTION && val_get(st->def->decl, key) ? st->def : NULL;
}

const struct def *step_no_return(const struct step *st) {
    const struct def *d = declaring(st, "no_return");
    return d && val_get_bool(d->decl, "no_return", false) ? d : NULL;
}

bool step_is_irreversible(const struct step *st) {
    return step_no_return(st) || (st->destroys && !st->nundo && !step_whole(st)->nundo);
}

bool step_can_lose(const struct step *st) {
    return st->destroys || step_declared_loss(st) || step_no_return(st);
}

bool runbook_can_lose(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if (step_can_lose(st) || (st->sub && runbook_can_lose(st->sub)))
            return true;
    }
    return false;
}

const char *step_declared_loss(const struct step *st) {
    const struct def *d = declaring(st, "destroys");
    return d ? val_get_str(d->decl, "destroys", NULL) : NULL;
}

int64_t retry_delay(const struct step *st, int retries) {
    const struct step_retry *retry = &st->retry;
    double delay = (double)retry->delay_ms;
    for (int i = 0; i < retries; i++)
        delay *= retry->backoff;
    return (int64_t)(retry->max_delay_ms && delay > (double)retry->max_delay_ms ? (double)retry->max_delay_ms : delay);
}

bool step_checks_again(const struct step *st) {
    return st->cond && (st->kind == STEP_ACTION || st->kind == STEP_COMMAND);
}

static bool list_is_modelled(struct step *const *steps, size_t n) {
    for (size_t i = 0; i < n; i++)
        if (!step_is_modelled(steps[i]) || !list_is_modelled(steps[i]->rescue, steps[i]->nrescue))
            return false;
    return true;
}

bool step_is_modelled(const struct step *st) {
    switch (st->kind) {
    case STEP_COMMAND:
        return st->has_effect;
    case STEP_ASK:
        return st->has_effect || st->prompt;
    case STEP_ACTION:
        return st->has_effect || st->def->fn[FN_EFFECT];
    case STEP_GROUP:
    case STEP_FIRST_OF:
        return list_is_modelled(st->children, st->nchildren);
    case STEP_RUNBOOK:
        return list_is_modelled(st->sub->root->children, st->sub->root->nchildren);
    case STEP_PROBE:
    case STEP_WAIT:
        break;
    }
    return true;
}

const char *step_repair_key(const struct step *st) {
    if (st->parent && step_is_among(st, st->parent->rescue, st->parent->nrescue))
        return "rescue";
    return st->parent && step_is_among(st, st->parent->undo, st->parent->nundo) ? "undo" : NULL;
}
