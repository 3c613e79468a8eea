/* credentials.h: gives tasks the TLS settings and the secrets of the families. */
#ifndef SESSION_CREDENTIALS_H
#define SESSION_CREDENTIALS_H

#include "session/session.h"

/* Adds the TLS settings of the families to the value of `site` for tasks. */
void credentials_add_tls(struct app *c);

/* Reads only the inputs that have `from`. The command line gives no values. */
bool inputs_from_sources(struct app *c, const struct runbook *rb, const struct val **ret);

#endif
