/* What the plan of a resume or of a rollback cannot show in its steps. */
#include "cmd/resume/resume.h"

#include "plan/review/secrets.h"
#include "run/resume/rest.h"
#include "store/walk.h"

#include <string.h>

static void warn(struct app *c, const struct plan *p, const char *text) {
    val_map_set(c->arena, p->warnings, text, val_null());
}

/* The steps have the values of their own run, so they would also take back the work of a later one. */
static void warn_of_later_run(struct app *c, struct store *s, const struct taken *t, const struct plan *p) {
    struct run_walk w = {.store = s, .ends = ENDS_BOTH, .err = err_new(c->arena)};
    while (run_walk_next(&w) && strcmp(w.run->id, t->id) != 0) {
        const struct event *start = event_of(w.arena, w.run->summary), *last = event_of(w.arena, w.run->last);
        if (!start || !last || start->at <= t->events[0]->at || !run_is_of_site(c, start) ||
            !val_equal(val_get(start->data, "runbook"), val_get(t->first, "runbook")) ||
            outcome_of(val_get_str(last->data, "outcome", NULL)) == OUT_UNDONE)
            continue;
        warn(c, p, arena_printf(c->arena, "This runbook has run again later, as %s. %s can overwrite that work", w.run->id,
                                t->undo ? "The rollback" : "These steps"));
        break;
    }
    if (!run_walk_end(&w))
        warn(c, p, "Not checked: whether this runbook has run again later. The journal cannot list its runs");
}

/* The shipped runbooks only repeat the reading of a secret that they do not change. */
static void warn_of_repeated_secret(struct app *c, const struct fan *f, const struct plan *p, struct steps_left left) {
    if (!f->step->secret || !f->step->repeatable || !f->ended[OUT_OK] || files_has_embedded(c->files, f->step->in->src))
        return;
    const struct secret_users users = secret_users_find(c->arena, f->step);
    for (size_t k = 0; k < users.n; k++)
        for (const struct step_left *l = left.items; l && l < left.items + left.n; l++)
            if (l->step == users.steps[k]) {
                warn(c, p, arena_printf(c->arena, "The finished step '%s' runs again, because '%s' needs its secret outputs. If "
                                                  "the run has changed what it reads, it gives another value", f->path, l->use));
                return;
            }
}

void resume_add_warnings(struct app *c, struct store *s, const struct taken *t, const struct plan *p, const struct val *scope) {
    const struct steps_left left = scope_steps(c->arena, t->rb, scope);
    warn_of_later_run(c, s, t, p);
    for (struct map_iter i = map_iter(t->run->fans); map_next(&i);)
        warn_of_repeated_secret(c, i.value, p, left);
}
