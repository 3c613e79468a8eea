/* relay.h: a socket on this machine. For each connection to it, a command runs on a host, with the connection as stdin and
 * stdout. */
#ifndef IO_SSH_RELAY_H
#define IO_SSH_RELAY_H

#include "io/ssh/ssh.h"

struct ssh_relay;

/* Returns NULL with errno if the socket cannot be created. `command` must live as long as the relay. */
struct ssh_relay *ssh_relay_new(struct loop *l, struct ssh_host *h, const char *socket_path, const char *command);
void ssh_relay_free(struct ssh_relay *r); /* closes all connections. Call it before ssh_free */

#endif
