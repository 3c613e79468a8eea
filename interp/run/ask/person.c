#include "run/secret/secret.h"

#include "base/clock.h"
#include "base/redact.h"
#include "run/ask/internal.h"
#include "run/resume/internal.h"
#include "run/step_name.h"
#include "runbook/typed_paths.h"
#include "value/file.h"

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

/* The flag keeps a secret answer out of the errors about it. */
static const struct val *as_typed(struct arena *a, const struct step *st, const struct val *given) {
    return st->secret ? val_secret_output(a, given) : given;
}

const struct val *person_convert(struct live *l, const struct val *given) {
    struct exec *x = l->x;
    struct err *errors = err_new(x->scratch);
    const struct val *v = NULL;
    const struct step *st = l->item->fan->step;
    given = x->spec->runner->real && !st->secret ? anchor_typed_paths(x->scratch, st->in, st->prompt, given) : given;
    if (input_convert(x->scratch, st->prompt, x->spec->ld->site, as_typed(x->scratch, st, given), mark_none(), &v, errors))
        return st->secret ? secret_mask_value(x, x->scratch, v) : v;
    const struct diag *d = errors->first;
    live_note(l, d->nnotes ? arena_printf(x->scratch, "%s (%s)", d->message, d->notes[0]) : d->message);
    return NULL;
}

static void add_limit(struct buf *b, const struct input *in, const char *word, double limit) {
    const bool is_number = !strcmp(in->type, "integer") || !strcmp(in->type, "number");
    buf_printf(b, ", %s ", word);
    if (!strcmp(in->type, "duration"))
        duration_print(b, (int64_t)limit);
    else if (!strcmp(in->type, "bytes"))
        buf_printf(b, "%.15g bytes", limit);
    else
        buf_printf(b, is_number ? "%.15g" : "%.15g long", limit);
}

/* Returns the answers that a prompt accepts, or NULL for any text. Masking would give away which choice is the secret. */
static const char *describe_accepted(struct arena *a, const struct step *st) {
    const struct input *in = st->prompt;
    struct buf b = BUF_INIT;
    if (!in || st->secret)
        return NULL;
    if (val_len(in->oneof)) {
        for (size_t i = 0; i < val_len(in->oneof); i++) {
            const struct val *choice = val_at(in->oneof, i);
            buf_adds(&b, i ? ", " : "choices: ");
            if (val_cstr(choice) && !strchr(val_cstr(choice), ','))
                buf_adds(&b, val_cstr(choice));
            else
                val_show(choice, &b, 200);
        }
    } else if (!strcmp(in->type, "boolean")) {
        buf_adds(&b, "choices: true, false");
    } else if (strcmp(in->type, "string") != 0 || in->has_min || in->has_max || in->pattern) {
        buf_printf(&b, "type: %s", in->type);
        if (in->has_min)
            add_limit(&b, in, "at least", in->min);
        if (in->has_max)
            add_limit(&b, in, "at most", in->max);
        if (in->pattern)
            buf_printf(&b, ", pattern %s", in->pattern);
    }
    const char *text = b.len ? arena_strdup(a, b.data) : NULL;
    buf_done(&b);
    return text;
}

static void ask_go(struct live *l, void *arg);

static void answer_handle(struct exec *x, struct pending_event *h) {
    struct live *l = h->live;
    if (l->item->status != ITEM_ASKED)
        return;
    evidence_note_break(x, false);
    if (!h->yes || !l->item->fan->step->prompt) {
        record_answer(l, h->yes, h->text, NULL);
        return;
    }
    const struct val *value = person_convert(l, val_str(x->scratch, h->text));
    if (value)
        record_answer(l, true, "terminal", value);
    else
        after_commit(l, ask_go, NULL);
}

static void answered(void *ud, bool yes, const char *how) {
    struct live *l = ud;
    struct pending_event *h = pending_event_new(l->x, l, answer_handle);
    arena_wipe(h->arena);
    h->yes = yes;
    h->text = arena_strdup(h->arena, how);
    add_pending(l->x, h);
}

/* The manual steps of the shipped runbooks only ask for consent. A step of a site can also be work. */
static bool is_decision(const struct step *st) {
    return !st->prompt && st->in->is_shipped;
}

static void ask_go(struct live *l, void *arg) {
    (void)arg;
    const bool is_prompt = l->item->fan->step->prompt != NULL;
    const char *text = l->item->question, *accepted = describe_accepted(l->x->arena, l->item->fan->step);
    if (accepted)
        text = arena_printf(l->x->arena, "%s%s%s", text, *text && text[strlen(text) - 1] == '\n' ? "" : "\n", accepted);
    const struct question q = {.path = l->item->path, .text = text, .fact = true, .manual = !is_prompt,
                               .is_decision = is_decision(l->item->fan->step),
                               .prompt = is_prompt, .secret = l->item->fan->step->secret};
    l->x->spec->asker->ask(l->x->spec->asker, &q, answered, l);
}

/* An answer for the exact path wins over an answer for all items. */
const struct val *person_given_answer(const struct live *l) {
    const struct val *answers = l->x->spec->answers, *found = val_get(answers, l->item->path);
    for (size_t i = 0; !found && i < val_len(answers); i++)
        if (step_name_means(l->x->run->rb, answers->map.pairs[i].key, l->item->path))
            found = answers->map.pairs[i].val;
    return found;
}

bool person_ask(struct live *l) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    if (l->item->approved && (!st->secret || l->item->answer->secret)) /* an answer from the journal is only *** */
        return false;
    const struct evaluated task = eval_text(&x->ev, origin_of_item(l->item), st->prompt ? "prompt" : "manual", st->manual);
    if (!live_require(l, task))
        return true;
    struct val *d = event_data(x);
    field_str(x, d, "question", with_caution(l, val_cstr(task.value)));
    field_str(x, d, "accepts", describe_accepted(x->scratch, st));
    record_event(x, EV_ASKED, l->item->path, 0, d);
    const struct val *given = st->prompt ? person_given_answer(l) : NULL, *value = given ? person_convert(l, given) : NULL;
    if (value)
        record_answer(l, true, "--answer", value);
    else if (approval_covers(l, NULL, NULL, false))
        record_answer(l, true, ANSWER_WITH_PLAN, NULL);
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
        return arena_printf(a, "the step needs a value (%s). Resume the run with --answer %s=%s", it->message,
                            arena_shell_word(a, it->path), it->fan->step->secret ? "@FILE" : "VALUE");
    const char *why = strcmp(it->message, ANSWER_NO) ? it->message : "you answered no", *path = arena_shell_word(a, it->path);
    if (is_decision(it->fan->step))
        return arena_printf(a, "a person must confirm this (%s). To confirm it, resume the run with --done %s", why, path);
    return arena_printf(a, "a person must do this step (%s). When it is done or agreed, resume the run with --done %s", why, path);
}

const struct val *person_outputs(struct arena *a, const struct item *it) {
    struct val *outputs = val_map_new(a);
    if (it->answer)
        val_map_set(a, outputs, "value", it->answer);
    return outputs;
}

const struct val *exec_answers_read(struct arena *a, const struct runbook *rb, const struct val *answers, struct err *err) {
    const struct val *all = answers;
    for (size_t i = 0; i < val_len(answers); i++) {
        const struct val_pair *p = &answers->map.pairs[i];
        const struct named_step *named;
        const struct source *file;
        const bool is_known = step_name_resolve(a, rb, p->key, true, p->mark, &named, err_new(a));
        if (*val_cstr(p->val) != '@' || !is_known || !named->step->secret)
            continue;
        arena_wipe(a);
        if (!file_read(a, val_cstr(p->val) + 1, NULL, REDACT_MAX, &file, err))
            return NULL;
        size_t len = file->len;
        while (len && (file->text[len - 1] == '\n' || file->text[len - 1] == '\r'))
            len--;
        if (!len) {
            err_add(err, mark_none(), "usage", "--answer %s=%s: the file is empty", p->key, val_cstr(p->val));
            return NULL;
        }
        all = val_map_with(a, all, p->key, val_strn(a, file->text, named->step->prompt ? len : file->len));
    }
    return all;
}

bool exec_answers_check(struct arena *a, const struct runbook *rb, const struct site *site, const struct val *answers,
                        bool is_resumed, struct err *err) {
    const size_t errors = err->nerrors;
    for (size_t i = 0; i < val_len(answers); i++) {
        const struct val_pair *p = &answers->map.pairs[i];
        const struct named_step *named;
        const struct val *ignored;
        const size_t n = step_name_resolve(a, rb, p->key, true, p->mark, &named, err);
        size_t prompts = 0;
        for (size_t k = 0; k < n; k++) {
            const struct step *st = named[k].step;
            prompts += st->prompt || (st->secret && is_resumed);
            if (st->prompt)
                (void)input_convert(a, st->prompt, site, as_typed(a, st, p->val), p->val->mark, &ignored, err);
        }
        if (n && !prompts)
            err_add(err, p->mark, "usage", "the step '%s' needs no answer, because it has no 'prompt'", p->key);
    }
    return err->nerrors == errors;
}
