/* credentials.h: gives tasks the TLS settings and the secrets of the families. */
#ifndef SESSION_CREDENTIALS_H
#define SESSION_CREDENTIALS_H

#include "session/session.h"

/* Adds the TLS settings of the families to the value of `site` for tasks. */
void credentials_add_tls(struct app *c);

#endif
