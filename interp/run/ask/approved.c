#include "run/engine_internal.h"

#include "plan/losses.h"
#include "plan/wording/wording.h"
#include "run/ask/internal.h"
#include "steps/change.h"

#include <string.h>

/* Decides whether the approval before the first step covers a question. If in doubt, the run asks. */

/* The path of an item can differ from the plan, for example if quorate has learned the name of a machine since. */
static bool has_same_target(const struct plan_line *line, const struct item *it, const struct val *with) {
    const struct val *targets = line->step->kind == STEP_ACTION ? val_get(line->step->def->decl, "targets") : NULL;
    bool has_other = false;
    for (size_t i = 0; i < val_len(targets); i++) {
        const char *name = val_cstr(val_at(targets, i));
        const struct val *planned = val_get(line->with, name);
        if (val_is_null(planned) || plan_has_unknown(planned))
            continue;
        if (val_equal(planned, val_get(with, name)))
            return true;
        has_other = true;
    }
    return !has_other && !strcmp(line->path, it->path);
}

/* The text of a loss counts commits, and a fence can make a position exact. So this function compares the members. */
static bool has_planned_losers(struct exec *x, const struct plan_line *line, const struct val *change) {
    const struct val *planned = val_get(val_get(line->shown, line->path), "losers");
    const struct val *now = change_losers(x->scratch, x->spec->state, line->step, change);
    for (size_t i = 0; i < val_len(now); i++)
        if (!names_has(planned, val_cstr(val_at(now, i))) && !names_has(x->run->discarded, val_cstr(val_at(now, i))))
            return false;
    return now && !line->step->destroys;
}

/* The notes of a permanent step say what it loses. */
static bool has_planned_notes(struct live *l, const struct plan_line *line) {
    const char *now = live_caution(l), *planned = wording_note(l->x->scratch, line->wording);
    return !now || (planned && strstr(planned, now));
}

/* A question can name a loss that no other key has. An age grows during each run, so it belongs in the title of the step. */
static bool has_planned_question(struct live *l, const struct plan_line *line) {
    const struct evaluated text = eval_text(&l->x->ev, origin_of_item(l->item), "approve", line->step->approve);
    const char *now = text.ok ? val_cstr(text.value) : NULL;
    return now && !strcmp(now, phrase_source(l->x->scratch, &line->wording->question));
}

static bool covers(struct live *l, const struct plan_line *line, const struct val *with, const char *destroys,
                   bool is_permanent) {
    struct exec *x = l->x;
    if (!has_same_target(line, l->item, with) || (is_permanent && !(line_is_permanent(line) && has_planned_notes(l, line))))
        return false;
    if (line->step->approve && !has_planned_question(l, line))
        return false;
    const struct evaluated change = line->step->change ? eval_change(&x->ev, origin_of_item(l->item)) : (struct evaluated){0};
    if (line->step->change && !(change.ok && val_equal(change.value, line->change)))
        return false;
    if (!destroys || (line->destroys && !strcmp(destroys, line->destroys)))
        return true;
    return line->destroys && line->step->change && has_planned_losers(x, line, change.value);
}

bool approval_covers(struct live *l, const struct val *with, const char *destroys, bool is_permanent) {
    const struct plan *p = l->x->has_unseen_warning ? NULL : l->x->spec->approved;
    for (size_t i = 0; p && i < p->nlines; i++)
        if (p->lines[i].step == l->item->fan->step && line_is_approved_early(&p->lines[i]) &&
            covers(l, &p->lines[i], with, destroys, is_permanent))
            return true;
    return false;
}

bool approval_covers_decision(struct live *l, const char *text) {
    const struct plan *p = l->x->has_unseen_warning ? NULL : l->x->spec->approved;
    for (size_t i = 0; p && i < p->nlines; i++)
        if (line_is_early_decision(&p->lines[i]) && !strcmp(p->lines[i].path, l->item->path))
            return !strcmp(text, phrase_source(l->x->scratch, &p->lines[i].wording->request));
    return false;
}

void approval_note_warning(struct exec *x, const struct val *warning) {
    const struct val *seen = x->spec->approved ? x->spec->approved->warnings : NULL;
    bool is_seen = false;
    for (size_t i = 0; i < val_len(seen); i++) /* a message can name an age or the free space */
        is_seen |= !strcmp(val_get_str(seen->map.pairs[i].val, "check", ""), val_get_str(warning, "check", ""));
    x->has_unseen_warning |= !is_seen;
}
