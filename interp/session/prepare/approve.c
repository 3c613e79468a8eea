#include "session/locks/lock.h"
#include "session/saved/replan.h"

#include "plan/losses.h"
#include "plan/wording/wording.h"
#include "session/round.h"
#include "steps/rules.h"
#include "ui/findings_screen.h"
#include "ui/plan/screen.h"
#include "ui/terminal/out.h"

#include <string.h>
#include <unistd.h>

/* Asks once before the first step. A question between two steps can stay unseen while the cluster is half repaired. */

static bool can_change(const struct plan_line *l) {
    bool found = l->wording && (step_may_change(l->step) || l->step->until || l->arrival);
    for (size_t i = 0; l->wording && !found && i < l->wording->ninside; i++)
        found = can_change(&l->wording->inside[i]);
    return found;
}

enum decision_kind operator_decides(const struct app *c, enum grade grade) {
    return decide(grade, isatty(STDIN_FILENO) && !c->drill, c->opt.yes);
}

/* A rehearsal changes nothing, so it only shows the questions of shipped steps. */
bool plan_needs_approval(const struct app *c, const struct plan *p) {
    if (operator_decides(c, GRADE_SAME) != DECISION_ASK)
        return false;
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++)
        if ((c->runner->real && can_change(l)) || line_is_early_decision(p, l) ||
            (line_is_approved_early(p, l) && (l->destroys || l->step->approve || val_get(l->change, "demotes"))))
            return true;
    return false;
}

const struct lock_waiting *question_put(struct app *c, struct asker *asker, const struct question *q) {
    if (isatty(STDIN_FILENO) && isatty(STDOUT_FILENO)) { /* otherwise the asker prints the text */
        struct buf b = BUF_INIT;
        findings_entry(&b, c->style, LOOK_WARN, "QUESTION", q->text, false);
        out_buf(prints_json(c) ? stderr : stdout, &b);
        fflush(stdout);
        buf_done(&b);
    }
    return lock_ask(c, asker, q);
}

/* Returns the permanent losses as one text, or NULL. */
static const char *describe_permanent(struct arena *a, const struct plan *p) {
    const char *text = NULL;
    struct map *seen = map_new(a);
    for (const struct plan_line *l = p->lines; l < p->lines + p->nlines; l++)
        if (line_is_approved_early(p, l) && line_is_permanent(l) && !map_get(seen, l->destroys)) {
            map_put(seen, l->destroys, seen);
            text = text ? arena_printf(a, "%s; %s", text, l->destroys) : l->destroys;
        }
    return text;
}

const struct lock_waiting *plan_approve(struct app *c, const struct plan *p, struct asker *asker, struct question q) {
    struct arena *a = c->arena;
    for (const struct plan_line *l = p->lines; l < p->lines + p->nlines; l++) {
        if (!line_is_early_decision(p, l))
            continue;
        const struct question decision = {.path = l->path, .text = phrase_source(a, &l->wording->request), .fact = true};
        const struct lock_waiting *w = question_put(c, asker, &decision);
        if (!w->yes)
            return w;
    }
    const char *permanent = describe_permanent(a, p);
    const struct val *silent = lock_expect_minority(c, p->rb);
    const bool lacks_lock = silent && !round_has_attested(c, silent);
    if (lacks_lock)
        q.text = arena_printf(a, "quorate cannot lock a majority of the machines, because it cannot reach %s. Make sure that no "
                                 "other operator repairs this cluster. %s", names_text(a, silent), q.text);
    if (permanent)
        q.text = arena_printf(a, "%s It permanently destroys %s.", q.text, permanent);
    q.word = permanent ? c->site->name : NULL;
    q.begins = true;
    static const struct lock_waiting given = {.yes = true, .how = "terminal"};
    const struct lock_waiting *w = q.is_covered && !lacks_lock ? &given : NULL;
    q.is_covered = false;
    if (!w)
        w = question_put(c, asker, &q);
    if (w->yes && !strcmp(w->how, "terminal")) {
        c->approved = p;
        c->approved_silent = silent;
    }
    return w;
}
