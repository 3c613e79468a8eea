/* round.h: one run of a repair. round.c plans and runs it, and answers.c answers its questions. */
#ifndef CMD_REPAIR_ROUND_H
#define CMD_REPAIR_ROUND_H

#include "cmd/repair/repair.h"

struct round {
    struct round_role role;
    struct screen screen;
    struct repair *repair;
    const struct task_of_round *task;
    struct app app;
    struct val *harmless; /* path → whether its last question names no loss */
    const char *run;      /* the ID, after the first record */
    bool is_complete;     /* no step has failed */
    bool is_signalled;
    bool has_plan_approval; /* --approve names the plan, and not only its runbook */
    const struct val *named; /* the fixes that the end of the run has named, or NULL */
    const char *message;     /* of this end */
    const char *waiver;      /* for --approve, after this end */
    const struct plan *shown; /* while the person decides about the machines of this plan; otherwise NULL */
    bool has_begun;           /* the last of these answers has also approved the plan */
    bool has_unmodelled;  /* a step of the plan has no effect in a rehearsal */
};

static inline struct round *round_of(const struct app *c) {
    return (struct round *)c->round;
}

/* Returns an asker that answers with the decisions of the repair, and asks the person for the others. */
struct asker *round_asker(struct app *c, struct asker *person);
/* Whether the loss of this member's machine concerns the layer of the round, and others of its kind. */
bool round_is_one_of_several(const struct round *o, const char *member);

#endif
