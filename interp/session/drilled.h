/* drilled.h: how the runs of a drill differ from other runs, and what the journal says about earlier drills. */
#ifndef SESSION_DRILLED_H
#define SESSION_DRILLED_H

#include "session/session.h"

/* A drill breaks a machine with ssh only if this file has the name of the site. */
#define MARK_FILE "/etc/quorate/disposable"

/* What a drill gives to the command that it starts. All pointers except `mark` and `site` can be NULL. */
struct drill_role {
    /* {id, trial, case, runbook, part}, for `about` in the first record. `trial` names one repetition of one case. The part of a
     * drilled runbook is "run" */
    const struct val *mark;
    const struct source *site;          /* the text of the site file when the drill began. The marks were checked for this text */
    const struct made_runbook *made;
    const struct val *inputs;           /* the runbook gets those that it has */
    const struct val *attest, *discard; /* lists of the machines for which the answer is yes */
    struct screen *screen;              /* a second screen */
    const char *repeated;               /* see struct resume */
    bool ignores_rules;                 /* like --accept-risk for each rule */
    bool must_check;                    /* refuse a plan that skips each step */
};

/* Returns the `mark` from the first record of a run, or NULL. */
const struct val *drill_mark_of(const struct event *first);
/* Whether a drill has started this run, and the site of c is not disposable. A copied site file can have the same name. */
bool drill_is_foreign(const struct app *c, const struct event *first);
/* Returns runbook → time in ms since 1970, for each runbook whose newest drill in the journal has passed with its present
 * text. Drills run on another site, so the name of the site does not matter. */
const struct val *drilled_times(struct app *c);

#endif
