#include "runbook/load.h"

#include "runbook/step/keys.h"

#include <string.h>

/* Checks which keys a step can have together. */

static void report_no_form(struct loading *ld, struct mark at) {
    struct buf names = BUF_INIT;
    for (const struct step_key *k = step_keys; k->field; k++)
        if (k->section == SECTION_FORM)
            buf_printf(&names, "%s%s", names.len ? ", " : "", k->field->key);
    diag_note(ld->err, err_add(ld->err, at, "no-form", "the step does nothing"), "a step needs one of: %s", names.data);
    buf_done(&names);
}

const struct step_key *step_find_form(struct loading *ld, const struct val *v, struct mark at, bool is_whole) {
    const struct step_key *found = NULL;
    for (const struct step_key *k = step_keys; k->field; k++) {
        const struct val_pair *p = k->section == SECTION_FORM ? val_pair(v, k->field->key) : NULL;
        if (p && found) {
            struct diag *d =
                err_add(ld->err, p->mark, "two-forms", "a step cannot have both '%s' and '%s'", found->field->key, p->key);
            diag_hint(ld->err, d, "split the step into two steps");
            return NULL;
        }
        found = p ? k : found;
    }
    if (!found && is_whole)
        report_no_form(ld, at);
    return found;
}

bool step_is_reboot(const struct step *st) {
    return st->def && !strcmp(st->def->name, "host.reboot");
}

static bool accepts_key(const struct step *st, const struct val *v, const struct step_key *k) {
    if (!k->only_with || ((k->flags & KEY_FOR_CHANGE) && step_change_key(v)) ||
        ((k->flags & KEY_FOR_REBOOT) && step_is_reboot(st)))
        return true;
    if (((k->flags & KEY_NOT_RUNBOOK) && st->kind == STEP_RUNBOOK) || ((k->flags & KEY_NOT_PROBE) && st->kind == STEP_PROBE) ||
        ((k->flags & KEY_NOT_WAIT) && st->wait_def))
        return false;
    const char *const *other = k->only_with;
    while (*other && !val_pair(v, *other))
        other++;
    return *other != NULL;
}

static bool accepts_effect(const struct step *st, const struct val *v) {
    for (const struct step_key *k = step_keys; k->field; k++)
        if ((k->flags & KEY_ALLOWS_EFFECT) && val_pair(v, k->field->key))
            return true;
    return step_is_reboot(st) || (st->def && (st->def->own || !strcmp(st->def->family, "hooks")));
}

static void refuse_both(struct loading *ld, const struct val *v, const char *first, const char *second, const char *reason) {
    if (val_get(v, first) && val_get(v, second))
        err_add(ld->err, val_pair(v, second)->mark, "misplaced-key", "a step cannot have both '%s' and '%s'%s", first, second,
                reason);
}

void step_check_keys(struct loading *ld, const struct val *v, const struct step *st) {
    for (const struct val_pair *p = v->map.pairs; p < v->map.pairs + v->map.n; p++) {
        const struct step_key *k = step_key_named(p->key);
        if (k && !accepts_key(st, v, k))
            err_add(ld->err, p->mark, "misplaced-key", "'%s' can only be used with %s", p->key, k->only_with_text);
    }
    if (val_get(v, "note") && (st->kind == STEP_GROUP || st->kind == STEP_FIRST_OF || st->kind == STEP_RUNBOOK))
        diag_hint(ld->err, err_add(ld->err, val_pair(v, "note")->mark, "misplaced-key",
                                   "a step with other steps inside cannot have 'note', because the plan shows only these steps"),
                  "move the note to the step that it describes");
    if (step_is_reboot(st) && val_len(val_get(v, "with")))
        err_add(ld->err, val_pair(v, "with")->mark, "misplaced-key",
                "write 'on' and 'become' as keys of the step, without 'with'");
    refuse_both(ld, v, "until", "retry", ", because 'until' repeats the step");
    if (val_get(v, "effect") && !accepts_effect(st, v))
        err_add(ld->err, val_pair(v, "effect")->mark, "misplaced-key",
                "'effect' can only be used with a command, a wait or a hook. Actions of the library declare their own effect");
    refuse_both(ld, v, "for_each", "try_each", "");
    refuse_both(ld, v, "vars", "unplanned", ". Move 'vars' to a group around the step");
}
