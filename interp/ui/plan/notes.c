#include "ui/plan/notes.h"

#include "base/exits.h"
#include "plan/explore/explore.h"
#include "plan/fixes.h"
#include "plan/problems.h"
#include "runbook/site/clusters.h"
#include "steps/rules.h"
#include "ui/plan/screen.h"

#include <ctype.h>
#include <string.h>

enum { most_mistakes = 5 };

static size_t add_mistakes(struct arena *a, const struct diag *d, struct plan_note *notes) {
    size_t n = 0;
    for (; d && n < most_mistakes; d = d->next) {
        const char *line = d->mark.line ? arena_printf(a, ":%u", d->mark.line) : "";
        notes[n++] = (struct plan_note){
            LOOK_WARN, arena_printf(a, "Warning: %s%s: %s.\n%c%s", d->mark.src->name, line, d->message,
                                    toupper((unsigned char)*d->hint), d->hint + 1)};
    }
    if (d)
        notes[n++] = (struct plan_note){LOOK_WARN, "There are more warnings. quorate check lists them."};
    return n;
}

/* The verdict has the first certain problem, and the row of a step shows its predicted failure. */
static size_t add_problems(struct arena *a, const struct plan *p, struct plan_note *notes) {
    size_t n = 0, certain = 0;
    for (const struct plan_problem *problem = plan_problems(a, p); problem && n < most_mistakes; problem = problem->next)
        if ((!problem->is_certain || certain++) && problem->kind != PROBLEM_FAILURE)
            notes[n++] = (struct plan_note){LOOK_WARN, arena_printf(a, "Warning: %s", problem->text)};
    return n;
}

/* Only a command before a later change runs again. */
static size_t add_repeated_commands(struct arena *a, const struct plan *p, struct plan_note *notes) {
    struct val *names = val_map_new(a), *pending = val_map_new(a);
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++) {
        if (l->will != WILL_RUN && l->will != WILL_MAYBE)
            continue;
        if (!l->is_shipped && l->step->kind == STEP_COMMAND && step_tests_again(l->step, l->with))
            val_map_set(a, pending, arena_printf(a, "'%s'", path_use(a, l->path)), val_null());
        if (step_may_change(l->step) && val_len(pending) > val_len(names))
            val_map_set_all(a, names, pending);
    }
    if (val_len(names))
        *notes = (struct plan_note){LOOK_PLAIN, arena_printf(a, "After a break, quorate can run %s again. To prevent this, add "
                                                                "repeatable: false.", names_text(a, names))};
    return val_len(names) > 0;
}

size_t plan_warnings(struct arena *a, const struct plan *p, const struct plan_tree *t, struct plan_note **ret) {
    const size_t most = val_len(t->skips) + val_len(p->warnings) + p->npost + p->nimages + 2 * most_mistakes + 4;
    struct plan_note *notes = *ret = arena_array(a, struct plan_note, most);
    bool is_reliable = true; /* the predicted end is not reliable if quorate decides only during the run whether a step runs */
    size_t n = 0;
    for (; n < val_len(t->skips); n++)
        notes[n] = (struct plan_note){LOOK_PLAIN, val_cstr(val_at(t->skips, n))};
    for (size_t i = 0; i < val_len(p->warnings); i++)
        notes[n++] = (struct plan_note){LOOK_WARN, arena_printf(a, "Warning: %s", p->warnings->map.pairs[i].key)};
    n += add_mistakes(a, p->mistakes, notes + n);
    n += add_problems(a, p, notes + n);
    n += add_repeated_commands(a, p, notes + n);
    if (p->lock_warning)
        notes[n++] = (struct plan_note){LOOK_WARN, p->lock_warning};
    if (p->unchecked)
        notes[n++] = (struct plan_note){LOOK_WARN, p->unchecked};
    for (size_t i = 0; i < t->nrows; i++)
        is_reliable &= !t->rows[i]->unsure;
    for (const struct plan_check *c = p->post; is_reliable && c && c < p->post + p->npost; c++)
        if (!c->held && !c->untold)
            notes[n++] = (struct plan_note){LOOK_WARN, arena_printf(a, "Expected at the end (exit %d): %s", EXIT_POSTCONDITION,
                                                                    message_with_fixes(a, c->message, c->fixes))};
    for (const struct plan_image *im = p->images; im && im < p->images + p->nimages; im++)
        if (im->there == IMAGE_MISSING && !im->needed) /* a needed image refuses the plan, and the refusal names the image */
            notes[n++] = (struct plan_note){
                LOOK_WARN, arena_printf(a, "%s does not have the image %s. Load it first. quorate does not pull images.",
                                        im->node, im->image)};
        else if (im->there == IMAGE_UNTOLD && !im->maybe)
            notes[n++] = (struct plan_note){
                LOOK_WARN, arena_printf(a, "quorate does not know whether %s has the image %s.", im->node, im->image)};
    return n;
}

typedef bool row_test(const struct plan_row *row);

static bool is_late(const struct plan_row *row) {
    return row->late;
}

static bool is_unpredicted(const struct plan_row *row) {
    return row->unpredicted && !row->late;
}

/* Whether the author can make the effect known. */
static bool lacks_effect(const struct plan_row *row) {
    return is_unpredicted(row) && !row->line->is_shipped && !row->line->is_in_change && !step_is_modelled(row->line->step);
}

static bool has_late_effect(const struct plan_row *row) {
    return is_unpredicted(row) && !lacks_effect(row);
}

static bool is_expected_and_unpredicted(const struct plan_row *row) {
    return is_unpredicted(row) && !row->spare;
}

static bool is_only_heading(const struct plan_row *row) {
    return !row->line || row->is_fold || (row->inside && row->inside->is_joined);
}

/* Returns "step 3 ('wipe')" or "the steps 9-12 and 14", or NULL if no step passes the test. A few steps are named with their own
 * IDs. */
static const char *name_steps(struct arena *a, const struct plan_tree *t, row_test *test, bool with_ids) {
    enum { most_ids = 3 };
    struct val *names = val_map_new(a);
    size_t count = 0;
    bool has_range = false;
    for (size_t i = 0; i < t->nrows; i++)
        count += t->rows[i]->line && test(t->rows[i]);
    with_ids &= count <= most_ids;
    for (size_t i = 0; i < t->nrows; i++) {
        const struct plan_row *first = t->rows[i], *last = first;
        if (!first->line || !test(first))
            continue;
        for (; !with_ids && i + 1 < t->nrows && (is_only_heading(t->rows[i + 1]) || test(t->rows[i + 1])); i++)
            last = t->rows[i + 1]->line && test(t->rows[i + 1]) ? t->rows[i + 1] : last;
        first = row_or_heading(first);
        last = row_or_heading(last);
        has_range |= first != last;
        const char *id = with_ids ? row_own_id(first) : NULL;
        val_map_set(a, names, id ? arena_printf(a, "%s ('%s')", first->number, id) : first == last ? first->number
                                 : arena_printf(a, "%s-%s", first->number, last->number), val_null());
    }
    return count ? arena_printf(a, "%s %s", has_range || val_len(names) > 1 ? "the steps" : "step", names_text(a, names)) : NULL;
}

const char *plan_unpredicted_steps(struct arena *a, const struct plan_tree *t) {
    return name_steps(a, t, is_expected_and_unpredicted, false);
}

struct plan_note plan_assurance(struct arena *a, const struct plan *p, const struct plan_tree *t, const char *harms) {
    const struct explored *e = p->explored;
    const char *unknown = name_steps(a, t, is_unpredicted, true), *late = name_steps(a, t, is_late, false);
    struct buf b = BUF_INIT;
    if (p->rb->cluster && p->rb->cluster->is_solo)
        harms = NULL;
    if (e && e->limit)
        buf_printf(&b, " quorate did not explore everything that can go wrong. It reached the limit of %s.", e->limit);
    else if (e && e->safe && !unknown && (late || e->nleft_out))
        buf_printf(&b, " quorate explored %zu state%s, and found no %sbroken rule so far.", e->states, e->states == 1 ? "" : "s",
                   e->nbreaches ? "other " : "");
    else if (e && e->safe && !unknown)
        buf_printf(&b, " quorate explored %zu state%s: %s%s.", e->states, e->states == 1 ? "" : "s",
                   e->nbreaches ? "no other rule is broken"
                   : harms      ? "none leads to "
                                : "no rule is broken",
                   e->nbreaches || !harms ? "" : harms);
    const bool has_rules = e && e->nrules; /* without a rule, a known effect would prove nothing */
    const char *lacking = has_rules ? name_steps(a, t, lacks_effect, true) : NULL;
    const char *others = has_rules ? name_steps(a, t, has_late_effect, true) : NULL;
    if (lacking)
        buf_printf(&b, " quorate does not know the effect of %s, so it cannot check that the plan is safe. Declare it with "
                       "'effect', or with 'effect: {}' for no change.", lacking);
    if (others)
        buf_printf(&b, " The effect of %s is known only during the run.", others);
    if (late)
        buf_printf(&b, " quorate can check %s only during the run, after the earlier steps.", late);
    const struct plan_note note = {lacking || (e && e->limit) ? LOOK_WARN : LOOK_PLAIN,
                                   b.len ? arena_strdup(a, b.data + 1) : NULL};
    buf_done(&b);
    return note;
}
