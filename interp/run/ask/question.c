#include "run/engine_internal.h"

#include "plan/attest.h"
#include "plan/fixes.h"
#include "plan/losses.h"
#include "run/ask/internal.h"
#include "run/observe/change.h"
#include "run/resume/internal.h"
#include "steps/change.h"

#include <string.h>

struct asking {
    struct live *live;
    struct question q;
};

static void answer_handle(struct exec *x, struct pending_event *h) {
    if (h->live->item->status != ITEM_ASKED)
        return; /* an interrupt has ended the question */
    struct val *d = event_data(x);
    val_map_set(x->scratch, d, "yes", val_bool(x->scratch, h->yes));
    field_str(x, d, "how", h->text);
    field_str(x, d, "attest", val_get_str(h->value, "attest", NULL));
    field_str(x, d, "discard", val_get_str(h->value, "discard", NULL));
    if (!h->yes && h->live->item->asked_after)
        val_map_set(x->scratch, d, "no", val_bool(x->scratch, !strcmp(h->text, ANSWER_NO)));
    h->live->looked = false; /* the state may have changed before the answer came */
    if (!strncmp(h->text, "terminal", strlen("terminal")) && strcmp(h->text, ANSWER_WITH_PLAN) != 0)
        evidence_note_break(x, false);
    h->live->yes_to_any = h->yes && (!strcmp(h->text, ANSWER_YES) || !strcmp(h->text, ANSWER_REPAIR_APPROVED));
    record_event(x, EV_ANSWERED, h->live->item->path, 0, d);
}

static void answer(void *ud, bool yes, const char *how) {
    struct asking *q = ud;
    struct pending_event *h = pending_event_new(q->live->x, q->live, answer_handle);
    h->yes = yes;
    h->text = arena_strdup(h->arena, how);
    const char *member = q->q.attest ? q->q.attest : q->q.discard;
    if (member)
        h->value = val_map_with(h->arena, val_map_new(h->arena), q->q.attest ? "attest" : "discard", val_str(h->arena, member));
    add_pending(q->live->x, h);
}

static void ask_go(struct live *l, void *arg) {
    struct asking *q = arg;
    l->x->spec->asker->ask(l->x->spec->asker, &q->q, answer, q);
}

/* Returns the members that need the same kind of attestation as this member. One kind attests that nothing needs the member's old data. The other kind
 * attests that the member cannot come back. */
static const struct val *asked_alike(struct arena *a, const struct val *with, const struct val *missing, const char *member) {
    struct val *alike = val_map_new(a);
    for (size_t i = 0; i < val_len(missing); i++)
        if (attest_is_used(with, missing->map.pairs[i].key) == attest_is_used(with, member))
            val_map_set(a, alike, missing->map.pairs[i].key, missing->map.pairs[i].val);
    return alike;
}

/* d: the data of the event, to which this function adds the question. */
static void ask(struct live *l, struct val *d, const char *text, const struct val *with, const struct val *missing, const char *word, bool fact) {
    struct exec *x = l->x;
    const struct site *site = x->spec->ld->site;
    const char *attest = val_len(missing) ? missing->map.pairs[0].key : NULL;
    const bool allows_return = attest_allows_return(x->run->rb);
    const struct val *alike = attest ? asked_alike(x->scratch, with, missing, attest) : NULL;
    struct asking *q = arena_new_of(x->arena, struct asking);
    *q = (struct asking){.live = l, .q = {.path = l->item->path, .text = arena_strdup(x->arena, text),
                                          .attest = attest ? arena_strdup(x->arena, attest) : NULL,
                                          .missing = attest ? attest_names(x->arena, site, alike) : NULL,
                                          .disk = attest && attest_is_used(with, attest), .allows_return = allows_return,
                                          .is_untried = attest && attest_untried(site, attest),
                                          .word = word, .fact = fact,
                                          .action = fact, .repeats = fact && !left_behind(x, l->item->fan),
                                          .changed = l->item->approval && !is_recorded_as(with, l->item->approval)}};
    /* --approve answers only if an earlier question has shown this difference */
    const bool differs = val_get(d, "differs") != NULL;
    q->q.grade = differs ? GRADE_RISK : GRADE_APPROVAL;
    if (differs && !(l->item->question && is_recorded_as(val_str(x->scratch, text), val_str(x->scratch, l->item->question))))
        q->q.changed = true;
    l->has_changed_again = differs && q->q.changed && l->item->question;
    if (!attest && !fact && !differs)
        q->q.is_covered = approval_covers(l, with, val_get_str(d, "destroys", NULL), word != NULL);
    if (!attest && !fact)
        val_map_set(x->scratch, d, "with", with ? with : val_null());
    field_str(x, d, "question", text);
    field_str(x, d, "attest", attest);
    field_str(x, d, "missing", q->q.disk ? NULL : q->q.missing);
    if (attest)
        val_map_set(x->scratch, d, "members", attest_texts(x->scratch, site, alike));
    if (q->q.disk)
        val_map_set(x->scratch, d, "disk", val_bool(x->scratch, true));
    field_str(x, d, "word", word);
    record_event(x, EV_ASKED, l->item->path, 0, d);
    after_commit(l, ask_go, q);
}

void ask_discard(struct live *l, const char *member, const char *missing, const char *text) {
    struct exec *x = l->x;
    struct asking *q = arena_new_of(x->arena, struct asking);
    *q = (struct asking){.live = l, .q = {.path = l->item->path, .text = arena_strdup(x->arena, text),
                                          .discard = arena_strdup(x->arena, member),
                                          .undiscarded = arena_strdup(x->arena, missing)}};
    struct val *d = event_data(x);
    field_str(x, d, "question", text);
    field_str(x, d, "discard", member);
    field_str(x, d, "undiscarded", missing);
    record_event(x, EV_ASKED, l->item->path, 0, d);
    after_commit(l, ask_go, q);
}

void ask_fact(struct live *l, const char *text) {
    ask(l, event_data(l->x), text, NULL, NULL, NULL, true);
}

/* Whether the operator has approved these values. The values may have changed since the question was asked. This function does not compare the text of the
 * question, because the text can contain a changing time, such as the age of a backup. */
static bool is_approved(const struct live *l, const struct val *with, const char *difference) {
    if (difference && !l->accepts_new_text && (!l->difference || strcmp(difference, l->difference) != 0 || l->yes_to_any))
        return false;
    return l->item->approved && (l->yes_to_any || (l->shown && val_equal(with ? with : val_null(), l->shown)));
}

/* Returns `destroys`, or the losses in detail if the plan has a later step that restores some of them. */
static const char *describe_losses(struct live *l, const struct val *losses, const char *destroys) {
    struct exec *x = l->x;
    const struct plan *p = x->spec->plan;
    const struct plan_line *line = NULL;
    const char *lost = NULL, *restored = NULL;
    for (size_t i = 0; losses && !line && i < p->nlines; i++)
        line = strcmp(p->lines[i].path, l->item->path) ? NULL : &p->lines[i];
    for (size_t i = 0; line && i < val_len(losses); i++) {
        if (val_get(val_at(losses, i), "is_kept"))
            continue;
        const char **to = plan_find_restorer(x->arena, p, &x->restorers, line, val_at(losses, i)) ? &restored : &lost;
        const char *text = val_get_str(val_at(losses, i), "text", "");
        *to = *to ? arena_printf(x->scratch, "%s and %s", *to, text) : text;
    }
    return restored
               ? arena_printf(x->scratch, "%s; a later step restores %s", lost ? lost : restored, lost ? restored : "this data")
               : losses_remaining(x->scratch, losses, destroys, NULL, 0);
}

bool request_attestation(struct live *l, const struct def *action, const struct val *with, const char *title) {
    struct exec *x = l->x;
    const struct val *missing = NULL;
    struct err *errs = err_new(x->scratch);
    if (!plan_attests(x->scratch, action, x->spec->state, with, x->attested, &missing, errs)) {
        end_item(l, OUT_FAILED, NULL, eval_error_text(x->scratch, errs), NULL);
        return true;
    }
    if (!val_len(missing))
        return false;
    const char *member = missing->map.pairs[0].key;
    const char *what = attest_text(x->scratch, x->spec->ld->site, member, missing->map.pairs[0].val);
    const char *promise = attest_is_used(with, member) ? arena_printf(x->scratch, "nothing needs the old data of %s", member)
                                                       : attest_promise(x->scratch, member, attest_allows_return(x->run->rb));
    const char *text = arena_printf(x->scratch, "%s. This step needs an attestation. %s. Is it certain that %s?",
                                    with_caution(l, title), what, promise);
    ask(l, event_data(x), text, with, missing, NULL, false);
    return true;
}

/* Ends a text with a space, or with a line end if it has several lines, because its last line can be a command. */
static const char *with_gap(struct arena *a, const char *text) {
    size_t len = strlen(text);
    while (len && text[len - 1] == '\n')
        len--;
    return arena_printf(a, "%.*s%c", (int)len, text, memchr(text, '\n', len) ? '\n' : ' ');
}

static bool is_lossless(struct live *l) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    const struct evaluated change = st->change ? eval_change(&x->ev, origin_of_item(l->item)) : (struct evaluated){0};
    return change.ok && change_is_lossless(x->scratch, x->spec->state, st, change.value);
}

bool request_approval(struct live *l, const struct val *with, const char *title) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    if (st->kind == STEP_ACTION && (request_attestation(l, st->def, with, title) || request_discard(l, st->def, with, title)))
        return true;
    const char *destroys = eval_destroys(&x->ev, origin_of_item(l->item));
    const char *difference = loss_difference(x, l->item, with, destroys != NULL);
    if ((!st->approve && !destroys && !difference && !change_begins_switchover(l)) || is_approved(l, with, difference))
        return false;
    const struct evaluated question = eval_text(&x->ev, origin_of_item(l->item), "approve", st->approve);
    if (!live_require(l, question))
        return true;
    const char *site = x->spec->ld->site ? x->spec->ld->site->name : "local";
    const bool no_return = destroys && step_no_return(st) && !is_lossless(l);
    const char *text = st->approve ? val_cstr(question.value) : title;
    if (no_return && st->approve && st->title) /* only the title can have the age of the data, see item_asks */
        text = arena_printf(x->scratch, "%s %s", with_period(x->scratch, title), text);
    text = with_caution(l, text);
    struct val *d = event_data(x);
    field_str(x, d, "subject", text);
    field_str(x, d, "destroys", destroys);
    /* the list would lack the text of the step's own `destroys` */
    const struct val *losses = destroys && !st->destroys ? step_losses(x->scratch, st, x->spec->state, with) : NULL;
    if (losses)
        val_map_set(x->scratch, d, "losses", losses);
    destroys = describe_losses(l, losses, destroys);
    if (no_return)
        val_map_set(x->scratch, d, "permanent", val_bool(x->scratch, true));
    text = with_gap(x->scratch, text);
    text = destroys ? arena_printf(x->scratch, "%s(site %s; %sdestroys %s)", text, site,
                                   no_return ? "permanently " : "", destroys)
                    : arena_printf(x->scratch, "%s(site %s)", text, site);
    if (difference)
        text = arena_printf(x->scratch, "%s. This differs from the plan, so --yes does not approve it: %s", text, difference);
    l->accepts_new_text = difference && l->difference && l->item->approved && !l->yes_to_any && st->kind == STEP_COMMAND &&
                          !st->change && val_equal(with, l->shown);
    if (l->accepts_new_text)
        text = arena_printf(x->scratch, "%s This keeps changing, so another yes counts as long as the command stays the same.",
                            with_period(x->scratch, text));
    for (size_t i = 0; i < val_len(x->run->warnings); i++)
        text = arena_printf(x->scratch, "%s Warning: %s", with_period(x->scratch, text), x->run->warnings->map.pairs[i].key);
    field_str(x, d, "differs", difference);
    l->difference = difference ? arena_strdup(x->arena, difference) : NULL;
    l->shown = with ? val_copy(x->arena, with) : val_null();
    ask(l, d, text, with, NULL, no_return ? site : NULL, false);
    return true;
}

void note_warnings(struct exec *x, const struct val *warnings) {
    for (size_t i = 0; i < val_len(warnings); i++) {
        const struct val_pair *w = &warnings->map.pairs[i];
        const char *message = val_get_str(w->val, "message", "");
        if (val_get(x->run->warnings, message))
            continue;
        approval_note_warning(x, w->val);
        struct val *note = note_data(x, "warning", arena_printf(x->scratch, "warning: %s", w->key));
        field_str(x, note, "id", val_get_str(w->val, "id", NULL));
        field_str(x, note, "check", val_get_str(w->val, "check", NULL));
        field_str(x, note, "message", message);
        record_event(x, EV_NOTE, NULL, 0, note);
    }
}

void note_attested(struct exec *x) {
    const struct val *members = x->spec->plan->attested;
    for (size_t i = 0; i < val_len(members); i++) {
        const char *what = attest_text(x->scratch, x->spec->ld->site, members->map.pairs[i].key, members->map.pairs[i].val);
        const bool disk = val_get(x->spec->plan->disks, members->map.pairs[i].key);
        const char *promise = attest_allows_return(x->run->rb) ? "this member is off, and gets no clients until it has rejoined"
                                                               : "this member cannot come back with its old state";
        const char *text = arena_printf(x->scratch, "attested that %s: %s",
                                        disk ? "nothing needs the old data of this machine" : promise, what);
        struct val *note = note_data(x, "attested", text);
        field_str(x, note, "member", members->map.pairs[i].key);
        if (disk)
            val_map_set(x->scratch, note, "disk", val_bool(x->scratch, true));
        record_event(x, EV_NOTE, NULL, 0, note);
    }
}
