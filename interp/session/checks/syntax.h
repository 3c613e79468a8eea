/* syntax.h: checks scripts without running them, with the interpreters of this machine and with ShellCheck. */
#ifndef SESSION_CHECKS_SYNTAX_H
#define SESSION_CHECKS_SYNTAX_H

#include "runbook/runbook.h"

/* Checks each `shell` and `script` of the runbook and of the runbooks that it uses. */
void syntax_check_runbook(const struct runbook *rb, struct err *err);
/* The same for the clusters of the site, which can be NULL. */
void syntax_check_site(const struct site *site, struct err *err);
/* Finds undefined names in the Lua files of the site. Call it after the runbooks were loaded. */
void syntax_check_hooks(struct library *lib, struct err *err);

#endif
