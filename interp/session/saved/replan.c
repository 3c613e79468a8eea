#include "session/saved/replan.h"

#include "base/redact.h"
#include "plan/discard.h"
#include "session/locks/lock.h"
#include "session/picture.h"
#include "session/prepare/prepare.h"
#include "session/round.h"
#include "session/saved/saved.h"
#include "ui/plan/screen_rows.h"
#include "ui/terminal/out.h"

#include <string.h>
#include <unistd.h>

/* ---- new risks, which --yes does not approve ---- */

/* Returns the risk of a step as text, or NULL. Ignores nested steps. */
static const char *step_risk(struct arena *a, const struct step *st) {
    const char *destroys = st->def ? val_get_str(st->def->decl, "destroys", NULL) : NULL;
    if (destroys)
        return arena_printf(a, "destroys %s", destroys);
    if (st->destroys && tmpl_is_const(st->destroys))
        return arena_printf(a, "destroys %s", val_cstr(tmpl_source(st->destroys)));
    if (st->destroys)
        return "destroys data that only the run can name";
    if (st->kind == STEP_COMMAND)
        return "runs a command that could destroy data";
    return st->approve ? "needs an approval" : NULL;
}

/* Returns the first risk of a step or of its nested steps, or NULL. */
static const char *nested_risk(struct arena *a, const struct step *st) {
    const char *risk = step_risk(a, st);
    for (size_t i = 0; !risk && i < st->nchildren; i++)
        risk = nested_risk(a, st->children[i]);
    for (size_t i = 0; !risk && i < st->nrescue; i++)
        risk = nested_risk(a, st->rescue[i]);
    for (size_t i = 0; !risk && st->sub && i < st->sub->nall; i++)
        if (!st->sub->all[i]->parent)
            risk = nested_risk(a, st->sub->all[i]);
    return risk;
}

/* The plan has no details about steps that run only after a failure, or about runbooks that are planned later. So this function assumes that all their nested
 * steps run. */
static const char *line_risk(struct arena *a, const struct plan_line *l) {
    if (l->will == WILL_ELSE || l->arrival)
        return nested_risk(a, l->step);
    if (l->will != WILL_RUN && l->will != WILL_MAYBE)
        return NULL;
    return l->step->destroys && l->destroys ? arena_printf(a, "destroys %s", l->destroys) : step_risk(a, l->step);
}

/* Appends a line for each loss, command, approval and attestation that only the new plan has. */
static void list_new_risks(struct arena *a, const struct plan *then, const struct plan *now, struct differences all,
                           struct buf *out) {
    struct map *changed = map_new(a);
    for (size_t i = 0; i < all.n; i++)
        if (all.items[i].kind != DIFFERS_GONE)
            map_put(changed, all.items[i].path, changed);
    for (const struct plan_line *l = now->lines; l && l < now->lines + now->nlines; l++) {
        const bool is_masked = strcmp(redact_str(a, l->path), l->path) != 0; /* so the differences cannot name it */
        const char *risk = map_get(changed, l->path) || is_masked ? line_risk(a, l) : NULL;
        if (!risk)
            continue;
        lock_visible(out, l->will == WILL_ELSE ? arena_printf(a, "  %s (%s): %s", l->path, l->why, risk) : arena_printf(a, "  %s: %s", l->title, risk));
        buf_addc(out, '\n');
    }
    const struct val *given_up[] = {now->discards, now->discarded};
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; i < val_len(given_up[k]); i++)
            if (!val_get(then->discarded, given_up[k]->map.pairs[i].key)) {
                lock_visible(out, arena_printf(a, "  the plan gives up the data of %s", discards_text(a, given_up[k], i)));
                buf_addc(out, '\n');
            }
    const struct val *before = plan_attests_all(a, then), *members = plan_attests_all(a, now);
    for (size_t i = 0; i < val_len(members); i++)
        if (!val_get(before, members->map.pairs[i].key)) {
            lock_visible(out, arena_printf(a, "  %s needs an attestation", members->map.pairs[i].key));
            buf_addc(out, '\n');
        }
}

/* ---- the question ---- */

/* Shows the new plan and asks for approval. Returns 0 or the exit status. *ret_waited: quorate has waited for the user, so the cluster may have changed
 * again. */
static int approve(struct app *c, const char *word, const struct prepared *then, const struct prepared *now, struct execution *e, bool *ret_waited) {
    struct buf b = BUF_INIT, risks = BUF_INIT;
    list_new_risks(c->arena, then->plan, now->plan, plans_compare(c, then, now, NULL), &risks);
    const struct question q = {.path = "plan.changed", .text = "Carry out the new plan?", .changed = risks.len > 0,
                               .grade = risks.len ? GRADE_RISK : GRADE_APPROVAL};
    *ret_waited = operator_decides(c, q.grade) != DECISION_CONTINUE;
    plan_show(c, now, NULL, false, style_for(stderr, c->opt.color), &b);
    if (risks.len)
        buf_printf(&b, "\nThese risks are new%s:\n%s", c->opt.yes ? ", so --yes does not approve the new plan" : "", risks.data);
    else
        buf_adds(&b, "\nThe new plan destroys no more than the old plan, and needs no new attestation.\n");
    const bool is_whole = plan_needs_approval(c, now->plan);
    if (*ret_waited && !is_whole && isatty(STDIN_FILENO) && isatty(STDOUT_FILENO)) /* the asker does not print the question */
        buf_printf(&b, "%s\n", q.text);
    lock_say(&b);
    buf_done(&b);
    buf_done(&risks);
    const struct lock_waiting *w = is_whole ? plan_approve(c, now->plan, e->asker, q) : lock_ask(c, e->asker, &q);
    if (c->interrupted)
        return interrupted_before(c);
    if (!w->yes) {
        out_printf(stderr, "quorate: the new plan was not approved (%s), so nothing was changed. To plan again: %s\n", w->how, typed_as(c, "plan", word, NULL));
        return EXIT_APPROVAL;
    }
    if (e->locked)
        e->locked = val_map_with(c->arena, e->locked, "text", val_printf(c->arena, "%s. %s was approved by %s",
                                                                         val_get_str(e->locked, "text", ""), q.path,
                                                                     w->how));
    return 0;
}

/* ---- values that change by themselves ---- */

/* Whether the plan says of each different step, or of a step around it, that the run reads its values again. */
static bool are_read_again(struct arena *a, const struct plan *p, struct differences all) {
    struct map *marked = map_new(a);
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++)
        if (l->reread)
            map_put(marked, l->path, marked);
    for (size_t i = 0; i < all.n; i++) {
        const char *path = all.items[i].path;
        bool is_marked = map_get(marked, path);
        for (const char *end = path; !is_marked && (end = strpbrk(end + 1, ".["));)
            is_marked = map_get(marked, arena_strndup(a, path, (size_t)(end - path)));
        if (!is_marked)
            return false;
    }
    return all.n > 0;
}

static bool has_loss(const struct step *st) {
    bool found = st->destroys || (st->def && val_get(st->def->decl, "destroys"));
    for (size_t i = 0; !found && i < st->nchildren; i++)
        found = has_loss(st->children[i]);
    for (size_t i = 0; !found && st->sub && i < st->sub->nall; i++)
        found = has_loss(st->sub->all[i]);
    return found;
}

static bool is_skipped(const struct plan_line *l) {
    return l->will == WILL_SKIP || l->will == WILL_ALREADY;
}

/* Only a step with a loss compares its values again. Another step can pass a changed value on to a later loss or question, in
 * its outputs or in a file. A loss that was skipped has no values to compare. */
static bool can_reach_loss_unseen(struct arena *a, const struct plan *then, const struct plan *now, struct differences all) {
    struct map *skipped = map_new(a), *changed = map_new(a);
    bool is_passed_on = false;
    for (size_t i = 0; i < all.n; i++)
        map_put(changed, all.items[i].path, changed);
    for (const struct plan_line *l = then->lines; l && l < then->lines + then->nlines; l++)
        if (is_skipped(l))
            map_put(skipped, l->path, skipped);
    for (const struct plan_line *l = now->lines; l && l < now->lines + now->nlines; l++) {
        const bool loses = has_loss(l->step);
        is_passed_on |= !loses && map_get(changed, l->path);
        if (!is_skipped(l) && ((loses && map_get(skipped, l->path)) || (is_passed_on && (loses || l->step->approve))))
            return true;
    }
    return false;
}

/* If only such readings explain the differences, *now gets the values that the operator has seen. So a step with a loss
 * compares its values with these. Returns false after an error. */
static bool keep_shown_readings(struct app *c, const struct prepared *then, struct prepared *now) {
    struct arena *a = c->arena;
    const bool has_same_values = val_equal(then->plan->inputs, now->plan->inputs) && /* the run never reads these again */
                                 val_equal(bind_vars(then->bind), bind_vars(now->bind));
    if (c->saved || now->plan->refused || !has_same_values)
        return true;
    const struct differences all = plans_compare(c, then, now, NULL);
    if (can_reach_loss_unseen(a, then->plan, now->plan, all) || !are_read_again(a, then->plan, all))
        return true;
    const struct val *state = now->plan->before;
    for (const struct part *part = then->rb->parts; part < then->rb->parts + then->rb->nparts; part++)
        if (part->reading && val_get(then->plan->before, part->name))
            state = val_map_with(a, state, part->name, val_get(then->plan->before, part->name));
    struct prepared shown;
    if (!prepare_with_state(c, then, state, &shown))
        return false;
    if (shown.plan->refused || plans_compare(c, then, &shown, NULL).n) {
        prepared_free(&shown);
        return true;
    }
    val_map_set_all(a, shown.plan->warnings, now->plan->warnings);
    prepared_free(now);
    *now = shown;
    return true;
}

/* ---- the new plan ---- */

static const char *render_steps(struct app *c, const struct plan *p) {
    struct buf b = BUF_INIT;
    plan_rows_print(c->arena, plan_tree_make(c->arena, p, c->opt.verbose ? TREE_VERBOSE : TREE_BRIEF), true,
                    style_for(stderr, c->opt.color), &b);
    const char *text = arena_strndup(c->arena, b.len ? b.data : "", b.len);
    buf_done(&b);
    return text;
}

/* Whether only such values differ as the screen does not show, and as no loss gets. A second question would equal the first. */
static bool is_same_for_person(struct app *c, const struct plan *then, const struct plan *now, struct differences all) {
    struct buf risks = BUF_INIT;
    list_new_risks(c->arena, then, now, all, &risks);
    bool is_same = !risks.len && !now->refused && !can_reach_loss_unseen(c->arena, then, now, all);
    buf_done(&risks);
    for (size_t i = 0; i < all.n; i++)
        is_same &= all.items[i].kind == DIFFERS_VALUE;
    return is_same && !strcmp(render_steps(c, then), render_steps(c, now));
}

/* Returns 0 if the run can use the new plan, or else the exit status. */
static int check_new_plan(struct app *c, const char *word, const struct prepared *then, const struct prepared *now,
                          struct execution *e, bool *ret_waited) {
    struct buf facts = BUF_INIT;
    buf_adds(&facts, "quorate: the cluster has changed during planning, so quorate has planned again\n");
    const struct differences all = plans_compare(c, then, now, &facts);
    const bool differ = all.n && (c->saved || !is_same_for_person(c, then->plan, now->plan, all));
    if (differ && !c->saved)
        lock_say(&facts);
    buf_done(&facts);
    if (differ && c->saved)
        return saved_moved_since(c, then, now);
    if (!attest_observed(c, now->rb, now->state))
        return EXIT_INVALID;
    const int status = check_runnable(c, now->plan, word);
    return status || !differ ? status : approve(c, word, then, now, e, ret_waited);
}

int replan(struct app *c, const char *word, struct prepared *p, struct execution *e) {
    for (bool waited = true; waited;) {
        struct prepared now;
        bool same;
        waited = false;
        if (!prepare_again(c, p, &same, &now))
            return c->interrupted ? interrupted_before(c) : EXIT_INVALID;
        int status = c->interrupted ? interrupted_before(c) : round_confirm_fault(c, &now, e);
        if (!status && !same && !keep_shown_readings(c, p, &now))
            status = EXIT_INVALID;
        if (!status && !same)
            status = check_new_plan(c, word, p, &now, e, &waited);
        if (status || same) {
            prepared_free(&now);
            return status;
        }
        prepared_free(p);
        *p = now;
    }
    return 0;
}
