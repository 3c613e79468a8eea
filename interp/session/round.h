/* round.h: how a look or a run inside `quorate repair` differs from the ordinary command. */
#ifndef SESSION_ROUND_H
#define SESSION_ROUND_H

#include "run/fault_watch.h"
#include "session/prepare/prepare.h"
#include "session/session.h"

/* A look has only the first two members. */
struct round_role {
    struct arena *arena;      /* lives as long as the repair */
    struct map *leaderless;   /* cluster → struct leaderless, so that the diagnosis counts for the confirmation of the loss */
    const struct val *inputs; /* the runbook gets those that it has */
    const char *how;          /* how the plan was approved, for `about` in the first record */
    const char *approval;     /* the value of --approve that names this plan, likewise */
    const struct val *fault;  /* see plan/fault.h; or NULL */
    const struct val *seen_parts; /* in a site with `health`: the parts of the last look. Otherwise NULL */
    struct outdated outdated; /* why no run has begun. For a resume, repair can set it, so that the run only ends */
    bool has_yes;             /* for a resume: the repair has an answer, so only a difference needs a question */
    struct screen *screen;    /* a second screen */
    /* Shows the plan, and gets its decisions. Can replace *p. Returns 0 or the exit status. */
    int (*agree)(struct app *c, struct prepared *p);
    /* Returns an asker that passes to `person` each question that the options of the repair do not answer. */
    struct asker *(*wrap_asker)(struct app *c, struct asker *person);
    /* Whether the operator has attested this machine in any round, and it has not rejoined. */
    bool (*is_attested)(const struct app *c, const char *member);
};

/* Whether this is a round, and each key of the map is an attested machine. No second operator can lock these machines. */
bool round_has_attested(const struct app *c, const struct val *machines);

/* ---- round_fault.c ---- */

/* Sets e->watch for a fault. Without one, it watches the clusters of the runbook.
 * Observes the parts of the fault that `values` lacks. Leaves e->watch NULL if this
 * runbook cannot observe these parts as a diagnosis does. Returns false with an error in c->err. */
bool fault_observe(struct app *c, const struct runbook *rb, const struct val *fault, const struct val *values,
                   struct execution *e);
/* For a new run. Returns 0, or an exit status if the fault of its round is not the same any more. */
int round_confirm_fault(struct app *c, const struct prepared *p, struct execution *e);

#endif
