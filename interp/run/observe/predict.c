#include "run/engine_internal.h"

#include "run/observe/compare.h"
#include "run/observe/internal.h"

#include <string.h>

/* Compares the predicted and the observed change of one attempt. quorate computes the prediction on a copy of the state, just before the action begins.
 * The journal does not contain the prediction. */

struct prediction {
    struct map *parts;            /* the parts that the action changes: name → const struct part * */
    const struct val *before;     /* all observed parts when the action began: name → value */
    struct changes changes;
    const struct val *outputs;    /* the outputs that the effect predicts, or NULL */
    bool named;                   /* compare_symbols has put the real names into the changes */
};

static const struct val *observed(const struct exec *x, struct arena *a) {
    struct val *m = val_map_new(a);
    for (struct map_iter it = map_iter(x->run->state); map_next(&it);)
        val_map_set(a, m, it.key, it.value);
    return m;
}

static bool apply(struct live *l, struct model *m, const struct val *with, const struct val *effects, const struct val **ret_outputs,
                  struct err *err) {
    const struct step *st = l->item->fan->step;
    const char *refusal = NULL;
    bool ok = true;
    if (st->def && st->def->fn[FN_EFFECT])
        ok = model_effect(m, st->def, with, l->x->arena, ret_outputs, &refusal, err) && !refusal;
    return ok && effects_apply(m, st, effects, err);
}

/* from: the state when the action begins. before: the observed parts of that state. */
static void predict_from(struct live *l, const struct val *with, const struct val *effects, const struct model *from,
                         const struct val *before) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    const struct runbook *rb = home_of(l->item)->rb;
    struct map *parts = map_new(x->arena);
    l->prediction = NULL;
    parts_of_changes(rb, st->def, parts);
    parts_of_effects(rb, st, parts);
    if (!map_count(parts) || !((st->def && st->def->fn[FN_EFFECT]) || val_len(effects)))
        return;
    struct prediction *p = arena_new_of(x->arena, struct prediction);
    *p = (struct prediction){.parts = parts, .before = before};
    struct err *errs = err_new(x->scratch);
    struct model *m = model_clone(from);
    /* If an effect reads an unobserved value, the attempt gets no prediction. */
    bool ok = apply(l, m, with, effects, &p->outputs, errs);
    for (struct map_iter it = map_iter(parts); ok && map_next(&it);) {
        const struct part *part = it.value;
        const struct val *was = NULL, *after = NULL;
        ok = model_get(from, part->name, x->scratch, &was, errs) && model_get(m, part->name, x->scratch, &after, errs);
        if (ok && was && after)
            compare_changes(x->arena, part->name, val_get(part->probe->decl, "schema"), was, after, &p->changes);
    }
    model_free(m);
    if (!ok || !p->changes.n)
        return;
    for (size_t i = 0; i < p->changes.n; i++) {
        struct change *c = &p->changes.list[i];
        c->predicted = c->predicted ? val_copy(x->arena, c->predicted) : NULL;
    }
    l->prediction = p;
}

void predict(struct live *l, const struct val *with, const struct val *effects) {
    predict_from(l, with, effects, l->x->spec->state, observed(l->x, l->x->arena));
}

void predict_members(struct live *l) {
    const struct step *st = l->item->fan->step;
    l->members = arena_new_of(l->x->arena, struct prediction);
    *l->members = (struct prediction){.parts = map_new(l->x->arena), .before = observed(l->x, l->x->arena)};
    parts_of_changes(st->in, st->change->model, l->members->parts);
}

void predict_then(struct live *l) {
    struct exec *x = l->x;
    const struct resume *re = x->spec->resume;
    size_t begun = re->n;
    while (begun && !(re->events[begun - 1]->type == EV_STARTED && re->events[begun - 1]->path &&
                      !strcmp(re->events[begun - 1]->path, l->item->path)))
        begun--;
    if (!begun || !l->item->fan->step->def)
        return;
    struct val *before = val_map_new(x->arena);
    struct model *m = model_new(x->spec->ld->sandbox);
    for (size_t i = 0; i < begun; i++) {
        const char *part = re->events[i]->type == EV_OBSERVED ? val_get_str(re->events[i]->data, "part", NULL) : NULL;
        if (part && val_get(re->events[i]->data, "value"))
            val_map_set(x->arena, before, part, val_get(re->events[i]->data, "value"));
    }
    for (size_t i = 0; i < val_len(before); i++)
        model_set(m, before->map.pairs[i].key, before->map.pairs[i].val);
    predict_from(l, l->item->with, NULL, m, before);
    model_free(m);
}

/* Calls the action's function `done` to check whether the action has happened. If the action has no `done`, or after an error, *ret does not change.
 * rest: a part of the predicted change is not visible yet. */
static void ask_done(struct live *l, bool rest, enum seen *ret) {
    const struct item *it = l->item;
    const struct def *def = it->fan->step->def;
    struct evaluated answer;
    if (!def || !def->fn[FN_DONE])
        return;
    const enum outcome done = eval_done(&l->x->ev, def, it->with, it->before, &answer);
    if (done != OUT_UNKNOWN)
        *ret = done == OUT_OK ? SEEN_SOME : SEEN_NONE;
    else if (answer.ok && rest)
        *ret = SEEN_PENDING;
}

enum seen predict_seen(struct live *l, const char **ret_text) {
    struct exec *x = l->x;
    struct prediction *p = l->prediction;
    struct compared c;
    if (!p->named)
        compare_symbols(x->arena, &p->changes, p->before, p->outputs, l->outputs);
    p->named = true;
    compare_observed(x->scratch, &p->changes, p->before, observed(x, x->scratch), &c);
    if (!c.n)
        return SEEN_ALL;
    *ret_text = compare_text(x->scratch, &c);
    enum seen seen = c.same + c.other ? SEEN_SOME : SEEN_NONE;
    ask_done(l, c.other < c.n, &seen);
    return seen;
}

/* ---- rules ---- */

/* Whether the rule must be checked. quorate checks a rule if the rule declares no `needs`, or reads a part that the action changes. But each part in `needs`
 * must have been probed both before and after the action. */
static bool concerns(const struct def *rule, const struct prediction *p, const struct model *was, const struct model *is) {
    const struct val *needs = val_get(rule->decl, "needs");
    bool touched = !val_len(needs);
    for (size_t i = 0; i < val_len(needs); i++) {
        const char *part = val_cstr(val_at(needs, i));
        if (!part)
            continue;
        if (!model_has(was, part) || !model_has(is, part))
            return false;
        touched |= map_get(p->parts, part) != NULL;
    }
    return touched && rule->fn[FN_NEVER];
}

const char *predict_broken_rule(struct live *l, const struct prediction *p) {
    struct exec *x = l->x;
    struct err *errs = err_new(x->scratch);
    const struct def *const *rules;
    size_t n;
    if (!library_of_kind(x->spec->ld->lib, DEF_RULE, &rules, &n, errs)) {
        live_note(l, arena_printf(x->scratch, "quorate cannot check all rules: %s", eval_error_text(x->scratch, errs)));
        errs = err_new(x->scratch);
    }
    struct model *was = model_new(x->spec->ld->sandbox), *is = model_clone(x->spec->state);
    for (size_t i = 0; i < val_len(p->before); i++)
        model_set(was, p->before->map.pairs[i].key, p->before->map.pairs[i].val);
    model_set(was, "attested", names_as_set(x->scratch, x->attested));
    model_set(is, "attested", names_as_set(x->scratch, x->attested));
    const char *ret = NULL;
    for (size_t i = 0; i < n && !ret; i++) {
        const char *message = NULL;
        if (!concerns(rules[i], p, was, is))
            continue;
        if (!model_rule(is, was, rules[i], FN_NEVER, "step", x->scratch, &message, errs)) {
            live_note(l, arena_printf(x->scratch, "quorate cannot check the rule %s: %s", rules[i]->name, eval_error_text(x->scratch, errs)));
            errs = err_new(x->scratch);
        } else if (message && rule_is_accepted(x->spec->accepted, rules[i])) {
            live_note(l, arena_printf(x->scratch, "the step broke the rule %s, whose risk you accepted: %s", rules[i]->name, message));
        } else if (message) {
            ret = arena_printf(x->scratch, "%s: %s", rules[i]->name, message);
        }
    }
    model_free(was);
    model_free(is);
    return ret;
}
