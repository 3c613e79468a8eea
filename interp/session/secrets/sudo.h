/* sudo.h: the passwords for `become`. quorate reads each of them at most once. */
#ifndef SESSION_SECRETS_SUDO_H
#define SESSION_SECRETS_SUDO_H

#include "session/session.h"

/* Removes the variables that the site names as sources from the environment. Needs only the text of the site. */
void sudo_hide_sources(struct app *c);
/* Gives the passwords to the shells of the nodes. Reads none of them. */
void sudo_add_passwords(struct app *c);
/* Reads the passwords now if the runbook or the site has a `become`, because a later question would delay the running probes.
 * Otherwise quorate reads a password before its first sudo. rb can be NULL. Returns false if a source cannot be used. */
bool sudo_read_passwords(struct app *c, const struct runbook *rb);
/* Whether only a question to the user can give the password for this node. node: NULL for this machine. */
bool sudo_needs_prompt(struct app *c, const char *node);
/* Returns the text after "sudo on MACHINES" if their sudo has log_input. login: the ssh user, or NULL. */
const char *sudo_log_warning(struct arena *a, const char *login);

#endif
