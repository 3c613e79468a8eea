/* cause.h: finds the cause of a failed login in the error output of ssh. */
#ifndef IO_SSH_CAUSE_H
#define IO_SSH_CAUSE_H

#include <stddef.h>

enum ssh_cause {
    SSH_OK,
    SSH_RESOLVE,     /* the host name does not resolve */
    SSH_UNREACHABLE, /* there is no route to the machine, or it does not answer */
    SSH_REFUSED,     /* the port refuses the connection */
    SSH_HOST_KEY,    /* the host key is unknown or has changed */
    SSH_LOGIN,       /* a server answers, but does not let the user in */
    SSH_OTHER,       /* nothing is known about the machine, for example because a jump host has failed */
    SSH_SILENT,      /* nothing answers through a jump host or a proxy. The machine may be off, or the jump host */
};

struct ssh_failure {
    enum ssh_cause cause;
    bool is_recognized; /* false: the output has no known message */
    /* the server has dropped the connection at once, as it does with too many logins (MaxStartups in sshd_config(5)) */
    bool may_pass;
    char text[320];     /* one line for people */
};

/* `output` is the complete error output of ssh. If it is empty, so is the text of the result. */
struct ssh_failure ssh_failure_of(const char *output);
/* Whether a line of ssh with LogLevel DEBUG1 shows that the machine has accepted the connection. */
bool ssh_shows_contact(const char *line, size_t len);
const char *ssh_cause_name(enum ssh_cause c); /* "unreachable", "host_key", … */

#endif
