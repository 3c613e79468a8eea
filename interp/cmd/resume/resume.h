/* resume.h: what the files of `resume` and `undo` share. enter.c finds the run and its folder, and resume.c continues it. */
#ifndef CMD_RESUME_RESUME_H
#define CMD_RESUME_RESUME_H

#include "cmd/cmd.h"
#include "plan/rollback.h"
#include "run/exec.h"
#include "session/prepare/prepare.h"

/* Values of --approve that releases up to 0.6.0 have printed. */
#define APPROVAL_FAULT "resume.fault"
#define APPROVAL_PRECONDITIONS "resume.preconditions"

enum { REPORTS_ERROR = -1 }; /* instead of an exit status: c->err has an error */

struct taken {
    const char *id;
    struct event **events;
    size_t n;
    const struct val *first; /* the data of the event run.started */
    const char *folder;      /* where the run continues; NULL: this machine lacks the folder of the run */
    const struct runbook *rb;
    const struct run *run;   /* as the records describe it */
    const struct map *kept;  /* the texts in the journal, for loader.kept; or NULL */
    const char *misfit;      /* why the run uses these texts, and not the present files; or NULL */
    const struct runbook *unused; /* with a misfit: the runbook of the present files, or NULL */
    struct prepared p;
    bool has_looked;         /* p is set */
    bool undo;               /* roll back the run */
    const char *how;         /* how the rollback was approved */
    struct val *undo_choices, *approvals; /* for EV_RESUMED; or NULL */
    const struct val *approved;           /* likewise */
    const char *waived;                   /* likewise */
};

/* ---- resume.c ---- */

/* Returns the exit status, or 0 with an error in c->err. */
int resume_run(struct app *c, struct store *s, const char *id, bool undo);
struct resume resume_options(struct app *c, const struct taken *t);

/* ---- load.c ---- */

/* Sets rb, run, kept and misfit. */
bool resume_load(struct app *c, struct taken *t);
/* Returns the runbook with the texts in the journal, or NULL. */
const struct runbook *resume_own_runbook(struct app *c, const struct taken *t);
/* Whether the step has begun a runbook, which keeps its inputs. */
bool fan_has_bound_inputs(const struct fan *f);
/* A setting of the site keeps the value that a finished step or such a runbook has used.
 * A rollback keeps all settings and groups of its run. */
void resume_keep_site_values(struct app *c, const struct taken *t);

/* ---- warnings.c ---- */

void resume_add_warnings(struct app *c, struct store *s, const struct taken *t, const struct plan *p, const struct val *scope);

/* ---- typed.c. Each returns false with an error if an option contradicts the run ---- */

bool resume_check_options(struct app *c, const struct taken *t);
/* given: the result of inputs_given. */
bool resume_check_inputs(struct app *c, const struct taken *t, const struct val *given);
bool resume_check_answers(struct app *c, const struct taken *t, const struct val *scope);

/* ---- confirm.c ---- */

/* Whether this value of --approve names no step, but a question of `resume` or `undo`. */
bool resume_is_question(const char *word);
/* Shows the plan of the rest and how it differs from the approved plan, and asks. Returns the exit status. */
int resume_agreed(struct app *c, struct taken *t, const struct execution *e);
/* The same for the differences of a rollback whose plan was shown. The caller asks about the rollback itself. */
int resume_confirm_rollback(struct app *c, struct taken *t, const struct rollback *r, struct asker *asker);

/* ---- ../undo.c ---- */

/* Shows the plan of a rollback, and asks for approval. Sets t->how if the rollback is approved. Otherwise the result is the exit
 * status, and the function has printed the reason, or has added it to c->err. t->p must be the result of prepare_bind. */
int undo_agreed(struct app *c, struct store *s, struct taken *t, struct asker *asker);

#endif
