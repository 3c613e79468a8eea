/* round.h: how a look or a run inside `quorate repair` differs from the ordinary command. */
#ifndef SESSION_ROUND_H
#define SESSION_ROUND_H

#include "session/prepare/prepare.h"
#include "session/session.h"

/* A look has only the first two members. */
struct round_role {
    struct arena *arena;      /* lives as long as the repair */
    struct map *secrets;      /* those whose source cannot be read twice, such as a prompt (secret.c) */
    const struct val *inputs; /* the runbook gets those that it has */
    const char *how;          /* how the plan was approved, for `about` in the first record */
    struct screen *screen;    /* a second screen */
    /* Shows the plan, and gets its decisions. Can replace *p. Returns 0 or the exit status. */
    int (*agree)(struct app *c, struct prepared *p);
    /* Returns an asker that passes to `person` each question that the options of the repair do not answer. */
    struct asker *(*wrap_asker)(struct app *c, struct asker *person);
};

#endif
