#include "cmd/replan.h"

#include "cmd/lock.h"
#include "cmd/picture.h"
#include "ui/out.h"
#include "value/json.h"

#include <unistd.h>

/* ---- what --yes does not approve ---- */

static bool needs_approval(const struct plan_line *l) {
    return (l->destroys || l->approve) && (l->will == WILL_RUN || l->will == WILL_MAYBE || l->will == WILL_ELSE);
}

/* Lines have the same key if they do the same with the same certainty. Another step can do the same action, so the key of an action has no path. */
static const char *line_key(struct arena *a, const struct plan_line *l, enum will will) {
    struct buf b = BUF_INIT;
    const bool known = l->step->def && l->with && !plan_has_unknown(l->with);
    buf_printf(&b, "%s %s ", will_name(will), known ? l->step->def->name : l->path);
    json_print(l->with ? l->with : val_null(), JSON_COMPACT, &b);
    const char *key = arena_strdup(a, b.data);
    buf_done(&b);
    return key;
}

/* Appends a line for each loss, approval and attestation that only the new plan has. */
static void list_new_risks(struct arena *a, const struct plan *then, const struct plan *now, struct buf *out) {
    struct map *approved = map_new(a);
    for (size_t i = 0; i < then->nlines; i++)
        if (needs_approval(&then->lines[i]))
            map_put(approved, line_key(a, &then->lines[i], then->lines[i].will), &then->lines[i]);
    for (size_t i = 0; i < now->nlines; i++) {
        const struct plan_line *l = &now->lines[i];
        if (!needs_approval(l) || map_get(approved, line_key(a, l, l->will)) || map_get(approved, line_key(a, l, WILL_RUN)))
            continue;
        lock_visible(out, arena_printf(a, "  %s: %s %s", l->title, l->destroys ? "destroys" : "needs", l->destroys ? l->destroys : "an approval"));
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

/* Shows the new plan and asks for approval. Returns 0 or the exit status. *ret_waited: a person has answered, so the cluster can have changed again. */
static int approve(struct app *c, const char *word, const struct prepared *then, const struct prepared *now, struct execution *e, bool *ret_waited) {
    struct buf b = BUF_INIT, risks = BUF_INIT;
    list_new_risks(c->arena, then->plan, now->plan, &risks);
    const struct question q = {.path = "plan.changed", .text = "Carry out the new plan?", .fact = risks.len > 0};
    *ret_waited = q.fact || !c->opt.yes;
    plan_show(c, now, NULL, style_for(stderr, c->opt.color), &b);
    if (q.fact)
        buf_printf(&b, "\nThese risks are new%s:\n%s", c->opt.yes ? ", so --yes does not approve the new plan" : "", risks.data);
    else
        buf_adds(&b, "\nThe new plan destroys nothing more and needs no new attestation.\n");
    if (*ret_waited && isatty(STDIN_FILENO) && isatty(STDOUT_FILENO)) /* the asker then expects that a screen has shown the text */
        buf_printf(&b, "%s\n", q.text);
    lock_say(&b);
    buf_done(&b);
    buf_done(&risks);
    const struct lock_waiting *w = lock_ask(c, e->asker, &q);
    if (c->interrupted)
        return interrupted_before(c);
    if (!w->yes) {
        out_printf(stderr, "quorate: refused, nothing was changed: the new plan was not approved (%s). To plan again: %s\n", w->how, typed_as(c, "plan", word, NULL));
        return EXIT_APPROVAL;
    }
    e->locked = val_map_with(c->arena, e->locked, "text", val_printf(c->arena, "%s; %s approved by %s", val_get_str(e->locked, "text", ""), q.path, w->how));
    return 0;
}

/* Returns 0 if the run can use the new plan, or else the exit status. */
static int check_new_plan(struct app *c, const char *word, const struct prepared *then, const struct prepared *now, struct execution *e, bool *ret_waited) {
    struct buf facts = BUF_INIT;
    buf_adds(&facts, "quorate: the cluster has changed during planning, so quorate has planned again\n");
    const bool differ = plans_differ(c, then, now, &facts);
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
        const int status = c->interrupted ? interrupted_before(c) : same ? 0 : check_new_plan(c, word, p, &now, e, &waited);
        if (status || same) {
            prepared_free(&now);
            return status;
        }
        prepared_free(p);
        *p = now;
    }
    return 0;
}
