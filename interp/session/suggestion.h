/* suggestion.h: adds the user's options to the command that a failed precondition suggests. The runbook itself does not know these options. */
#ifndef SESSION_SUGGESTION_H
#define SESSION_SUGGESTION_H

#include "session/session.h"

struct cut_command {
    const char *reason;    /* the first sentence of the message */
    const char *condition; /* the other sentences up to the command, such as "Choose an odd number:" */
    const char *command;
};

/* Returns false unless the message has the form "REASON. CONDITION: quorate run|plan RUNBOOK [--input NAME=VALUE]…". The command gets the user's site, library
 * and world file. If RUNBOOK is `rb`, the command also gets the user's attestations and other inputs. verb: plan, run or rehearse. */
bool suggestion_parse(struct app *c, const struct runbook *rb, const char *message, const char *verb, struct cut_command *ret);

#endif
