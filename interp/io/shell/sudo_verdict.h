/* sudo_verdict.h: the passwords that sudo has accepted or refused during this call of quorate.
 *
 * A few failures lock an account (pam_faillock(8)), and a directory server adds up the failures of all machines. `repair` and
 * `drill` run many commands, each with its own shells. So the table is global, and child processes share it. It has only
 * digests of the passwords. */
#ifndef IO_SHELL_SUDO_VERDICT_H
#define IO_SHELL_SUDO_VERDICT_H

#include "base/arena.h"

/* Call this before a fork. */
void sudo_verdicts_share(void);
void sudo_note_acceptance(const char *password);
/* Whether sudo has accepted the password on any machine. */
bool sudo_has_accepted(const char *password);
/* Forbids the password on this machine, or with NULL on all machines. Copies `why`. */
void sudo_note_refusal(const char *password, const char *machine, const char *why);
/* Returns why quorate must not send the password to this machine, or NULL. */
const char *sudo_find_refusal(const char *password, const char *machine);

/* These return the line of `text` which shows that sudo has not run a command, or NULL. The first only finds an English
 * refusal by the rules, which sudo shows after the authentication. */
const char *sudo_find_denial(struct arena *a, const char *text);
const char *sudo_find_failure(struct arena *a, const char *text);
/* Whether this line of sudo is a known failure that can only happen after a successful authentication. */
bool sudo_follows_authentication(const char *line);

#endif
