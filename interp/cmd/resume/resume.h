/* resume.h: what the files of `resume` and `undo` share. enter.c finds the run and its folder, and resume.c continues it. */
#ifndef CMD_RESUME_RESUME_H
#define CMD_RESUME_RESUME_H

#include "cmd/cmd.h"
#include "session/prepare/prepare.h"

#define APPROVAL_MACHINES "resume.machines"
#define APPROVAL_FOLDER "resume.folder"

struct taken {
    const char *id;
    struct event **events;
    size_t n;
    const struct val *first; /* the data of the event run.started */
    const char *folder;      /* where the run continues; NULL: this machine lacks the folder of the run */
    const struct runbook *rb;
    struct prepared p;
    bool undo;               /* roll back the run */
    const char *how;         /* how the rollback was approved */
};

/* Returns the exit status, or 0 with an error in c->err. */
int resume_run(struct app *c, struct store *s, const char *id, bool undo);
/* Asks if the machines or the folder are not those of the run. Returns the exit status. */
int resume_confirm(struct app *c, const struct taken *t, struct asker *asker);

#endif
