/* mux.h: sends one request to the control socket of an ssh process (PROTOCOL.mux in OpenSSH, version 4).
 *
 * quorate does not start `ssh -S` for this. That program costs more than the command itself, opens a connection of its own after
 * a refusal, and reports a lost connection in the same way as the exit status 255. */
#ifndef IO_SSH_MUX_H
#define IO_SSH_MUX_H

#include "io/loop.h"

enum mux_event {
    MUX_OPENED,  /* the server has accepted the session. One more event follows */
    MUX_DONE,    /* the command has ended with `status` and ssh has written its output, or ssh has begun to forward */
    MUX_REFUSED, /* `text` has the reason */
    MUX_LOST,    /* ssh has closed the socket without a result */
};

struct mux;
/* After each event except MUX_OPENED, the request no longer exists. */
typedef void mux_fn(void *ud, enum mux_event event, int status, const char *text);

/* The next three functions return NULL with errno if the request cannot be sent. fds are stdin, stdout and stderr. ssh receives
 * copies. */
struct mux *mux_session(struct loop *l, const char *control, const char *command, const int fds[3], mux_fn *fn, void *ud);
struct mux *mux_forward(struct loop *l, const char *control, const char *local, const char *remote, mux_fn *fn, void *ud);
/* Asks for the proxy mode of channel.h. After MUX_OPENED, mux_take_socket frees the request and returns its socket. */
struct mux *mux_proxy(struct loop *l, const char *control, mux_fn *fn, void *ud);
int mux_take_socket(struct mux *m);
/* Frees the request without an event. ssh closes the session. */
void mux_drop(struct mux *m);

#endif
