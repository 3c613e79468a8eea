/* unlisted.h: notices the nodes of a swarm that the site file lacks. */
#ifndef CMD_NEW_UNLISTED_H
#define CMD_NEW_UNLISTED_H

#include "session/session.h"

/* Returns a text that names these nodes and the command that adds them, or NULL. Ignores nodes that are down. Returns NULL
 * without a site file, and for a simulated cluster. */
const char *unlisted_text(struct app *c, const struct model *state);
/* Prints this text to standard error. */
void unlisted_print(struct app *c, const struct model *state);

#endif
