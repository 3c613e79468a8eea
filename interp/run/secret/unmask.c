#include "run/secret/secret.h"

#include "run/secret/unmask.h"
#include "run/vars.h"
#include "value/redacted.h"

/* The journal has *** instead of each secret, so a resumed run evaluates the values of its steps again. quorate uses a new value only if its masked text
 * equals the recorded text. Without this check, one node could get the secret of another node. If a value consists only of a secret, this check cannot
 * detect that the secret has changed. If a secret cannot be restored, its value becomes unobserved, so no action ever gets *** as a value. */

static const char gone[] = "the value contained a secret, and the journal does not store secrets";

bool has_unobserved(const struct val *v) {
    bool found = val_unobserved_why(v) != NULL;
    for (size_t i = 0; !found && i < val_len(v); i++)
        found = has_unobserved(v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i]);
    return found;
}

static const struct val *without(struct arena *a, const struct val *was) {
    if (!is_masked(was))
        return was;
    if (was->kind == VAL_STRING || has_masked_key(was))
        return val_unobserved(a, gone);
    return val_convert_each(a, was, without);
}

const struct val *unmask_value(struct exec *x, const struct val *was, const struct val *now) {
    if (!is_masked(was))
        return was;
    return val_copy(x->arena, now && is_recorded_as(now, was) ? now : without(x->scratch, was));
}

/* ---- evaluate the recorded values again, or return NULL ---- */

static const struct val *with_now(struct exec *x, struct item *it) {
    return eval_inputs(&x->ev, origin_of_item(it)).value;
}

static const struct val *inputs_now(struct exec *x, struct item *it) {
    const struct bind_want *wants;
    size_t n;
    struct bind *b = eval_bind(x->scratch, &x->ev, it->fan->step, with_now(x, it), false);
    return bind_step(b, &wants, &n, err_new(x->scratch)) == BIND_DONE ? bind_inputs(b) : NULL;
}

/* ---- replace the recorded values ---- */

static void unmask_root(struct exec *x) {
    struct item *root = &x->run->root;
    const bool masked = x->spec->resume->events[0]->masked;
    const struct val *now = x->spec->plan->inputs; /* includes inputs that were added to the runbook since the run began */
    for (size_t i = 0; i < val_len(root->inputs); i++) {
        const struct val_pair *p = &root->inputs->map.pairs[i];
        now = val_map_with(x->arena, now, p->key, masked ? unmask_value(x, p->val, val_get(now, p->key)) : p->val);
    }
    root->inputs = now;
    const struct val *recorded = root->runbook_vars;
    root->runbook_vars = bind_vars(x->spec->plan->bind); /* like the inputs, these include new ones */
    for (size_t i = 0; root->runbook_vars && i < val_len(recorded); i++)
        root->runbook_vars = val_map_with(x->arena, root->runbook_vars, recorded->map.pairs[i].key, recorded->map.pairs[i].val);
    vars_forget_secrets(x, origin_of_runbook(root));
    (void)vars_restore(x, origin_of_runbook(root));
}

static void unmask_items(struct exec *x, struct fan *f, const struct val *now) {
    const struct val *items = unmask_value(x, f->list_recorded, now);
    for (size_t i = 0; i < f->nitems; i++)
        f->items[i].item = val_at(items, i);
}

void unmask_begin(struct exec *x) {
    unmask_root(x);
    for (struct map_iter i = map_iter(x->run->fans); map_next(&i);) {
        struct fan *f = i.value;
        if (f->step->for_each && f->masked)
            unmask_items(x, f, NULL);
        for (size_t k = 0; k < f->nitems; k++) {
            struct item *it = &f->items[k];
            vars_forget_secrets(x, origin_of_item(it));
            if (!it->masked)
                continue;
            if (it->rb)
                vars_forget_secrets(x, origin_of_runbook(it));
            it->inputs = unmask_value(x, it->inputs, NULL);
            it->with = unmask_value(x, it->with, NULL);
            it->before = unmask_value(x, it->before, NULL);
            it->outputs = unmask_value(x, it->outputs, NULL);
        }
    }
    secrets_find_lost(x);
}

void unmask_list(struct exec *x, struct fan *f) {
    unmask_items(x, f, eval_items(&x->ev, origin_of_fan(f)).value);
}

void unmask_with(struct exec *x, struct item *it) {
    it->with = unmask_value(x, it->with_recorded, with_now(x, it));
}

const struct val *unmask_fill(struct arena *a, const struct val *was, const struct val *now) {
    if (!now || !has_unobserved(was))
        return was;
    if (val_unobserved_why(was))
        return val_has_secret(now) ? val_copy(a, now) : was;
    struct val *out = was->kind == VAL_MAP ? val_map_new(a) : val_list_new(a);
    for (size_t i = 0; i < val_len(was); i++) {
        const struct val_pair *p = was->kind == VAL_MAP ? &was->map.pairs[i] : NULL;
        if (p)
            val_map_set(a, out, p->key, unmask_fill(a, p->val, val_get(now, p->key)));
        else
            val_list_add(a, out, unmask_fill(a, val_at(was, i), val_at(now, i)));
    }
    return out;
}

void unmask_output(struct exec *x, struct item *it, const struct step_output *output) {
    const struct val *now = eval_template(&x->ev, origin_of_item(it), NULL, output->value).value;
    const struct val *filled = unmask_fill(x->arena, val_get(it->outputs, output->name), now);
    it->outputs = val_map_with(x->arena, it->outputs, output->name, filled);
}

bool unmask_inputs(struct exec *x, struct item *it) {
    const struct val *was = it->inputs;
    it->inputs = unmask_value(x, it->inputs_recorded, inputs_now(x, it));
    return !val_equal(was, it->inputs);
}

bool unmask_given(struct exec *x, bool all_observed) {
    bool more = false;
    for (struct map_iter i = map_iter(x->run->fans); map_next(&i);) { /* outer fans come first, because they were created first */
        struct fan *f = i.value;
        if (f->step->for_each && f->masked && is_masked(f->list_recorded))
            unmask_list(x, f);
        for (size_t k = 0; k < f->nitems; k++) {
            struct item *it = &f->items[k];
            (void)vars_restore(x, origin_of_item(it));
            if (it->masked && is_masked(it->inputs_recorded) && it->inputs)
                more |= unmask_inputs(x, it);
            if (it->rb)
                more |= vars_restore(x, origin_of_runbook(it));
            if (it->masked && is_masked(it->with_recorded) && all_observed)
                unmask_with(x, it);
        }
    }
    return more;
}
