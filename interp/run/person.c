#include "run/engine_internal.h"

#include "run/step_name.h"

#include <string.h>

/* Steps that need a person: `manual` and `prompt`. */

static void record_answer(struct live *l, bool yes, const char *how, const struct val *value) {
    struct exec *x = l->x;
    struct val *d = event_data(x);
    val_map_set(x->scratch, d, "yes", val_bool(x->scratch, yes));
    field_str(x, d, "how", how);
    if (value)
        val_map_set(x->scratch, d, "value", value);
    record_event(x, EV_ANSWERED, l->item->path, 0, d);
}

/* Returns the value of a prompt, or NULL after a note with the reason. */
static const struct val *converted(struct live *l, const struct val *given) {
    struct exec *x = l->x;
    struct err *errors = err_new(x->scratch);
    const struct val *v = NULL;
    if (input_convert(x->scratch, l->item->fan->step->prompt, x->spec->ld->site, given, mark_none(), &v, errors))
        return v;
    const struct diag *d = errors->first;
    live_note(l, d->nnotes ? arena_printf(x->scratch, "%s (%s)", d->message, d->notes[0]) : d->message);
    return NULL;
}

static void ask_go(struct live *l, void *arg);

static void answer_handle(struct exec *x, struct pending_event *h) {
    struct live *l = h->live;
    if (l->item->status != ITEM_ASKED)
        return;
    if (!h->yes || !l->item->fan->step->prompt) {
        record_answer(l, h->yes, h->text, NULL);
        return;
    }
    const struct val *value = converted(l, val_str(x->scratch, h->text));
    if (value)
        record_answer(l, true, "terminal", value);
    else
        after_commit(l, ask_go, NULL);
}

static void answered(void *ud, bool yes, const char *how) {
    struct live *l = ud;
    struct pending_event *h = pending_event_new(l->x, l, answer_handle);
    h->yes = yes;
    h->text = arena_strdup(h->arena, how);
    add_pending(l->x, h);
}

static void ask_go(struct live *l, void *arg) {
    (void)arg;
    const bool is_prompt = l->item->fan->step->prompt != NULL;
    const struct question q = {
        .path = l->item->path, .text = l->item->question, .fact = true, .manual = !is_prompt, .prompt = is_prompt};
    l->x->spec->asker->ask(l->x->spec->asker, &q, answered, l);
}

/* An answer for the exact path wins over an answer for all items. */
static const struct val *given_answer(const struct live *l) {
    const struct val *answers = l->x->spec->answers, *found = val_get(answers, l->item->path);
    for (size_t i = 0; !found && i < val_len(answers); i++)
        if (step_name_fits(answers->map.pairs[i].key, l->item->path))
            found = answers->map.pairs[i].val;
    return found;
}

bool person_ask(struct live *l) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    if (l->item->approved)
        return false;
    const struct evaluated task = eval_text(&x->ev, origin_of_item(l->item), st->prompt ? "prompt" : "manual", st->manual);
    if (!live_require(l, task))
        return true;
    struct val *d = event_data(x);
    field_str(x, d, "question", with_caution(l, val_cstr(task.value)));
    record_event(x, EV_ASKED, l->item->path, 0, d);
    const struct val *given = st->prompt ? given_answer(l) : NULL, *value = given ? converted(l, given) : NULL;
    if (value)
        record_answer(l, true, "--answer", value);
    else if (!st->prompt && (l->item->claimed || !x->spec->runner->real))
        record_answer(l, true, l->item->claimed ? "--done" : "assumed in a rehearsal", NULL);
    else
        after_commit(l, ask_go, NULL);
    return true;
}

const char *person_refusal(struct live *l) {
    struct arena *a = l->x->scratch;
    const struct item *it = l->item;
    if (it->fan->step->prompt)
        return arena_printf(
            a, "the step needs a value (%s). Resume the run with --answer %s=VALUE", it->message, arena_shell_word(a, it->path));
    return arena_printf(a, "a person must do this step (%s). When it is done, resume the run with --done %s", it->message,
        arena_shell_word(a, it->path));
}

const struct val *person_outputs(struct arena *a, const struct item *it) {
    struct val *outputs = val_map_new(a);
    if (it->answer)
        val_map_set(a, outputs, "value", it->answer);
    return outputs;
}

bool exec_answers_check(struct arena *a, const struct runbook *rb, const struct site *site, const struct val *answers, struct err *err) {
    const size_t errors = err->nerrors;
    for (size_t i = 0; i < val_len(answers); i++) {
        const struct val_pair *p = &answers->map.pairs[i];
        const struct named_step *named;
        const struct val *ignored;
        const size_t n = step_name_resolve(a, rb, p->key, true, p->mark, &named, err);
        size_t prompts = 0;
        for (size_t k = 0; k < n; k++)
            if (named[k].step->prompt && ++prompts)
                (void)input_convert(a, named[k].step->prompt, site, p->val, p->val->mark, &ignored, err);
        if (n && !prompts)
            err_add(err, p->mark, "usage", "the step '%s' needs no answer, because it has no 'prompt'", p->key);
    }
    return err->nerrors == errors;
}
