/* tunnel.h: a socket on this machine that leads to an engine's socket over ssh.
 *
 * ssh forwards the socket. If the server forbids forwarding, each connection runs `docker system dial-stdio` instead, as the
 * docker client does (GetConnectionHelper in cli/connhelper/connhelper.go of docker/cli). */
#ifndef DOCKER_TUNNEL_H
#define DOCKER_TUNNEL_H

#include "io/shell/shell.h"
#include "io/ssh/relay.h"

/* What a failed connection shows about an engine. */
struct engine_signs {
    bool is_refused; /* the machine runs, and so may its engine */
    bool is_closed;  /* the engine's socket does not exist, or accepts no connection */
};

struct tunnel {
    struct loop *loop;
    struct shells *shells;
    struct arena *arena;
    struct ssh_host *host;
    const char *remote; /* the engine's socket */
    /* Ends tunnel_open or tunnel_repair. why is NULL if `local` can be tried */
    void (*done)(void *ud, const char *why, struct engine_signs signs);
    void *ud;
    /* the next fields are private */
    const char *local, *relay_path;
    struct ssh_request *request;
    struct shell_job *check;
    struct ssh_relay *relay;
};

/* Logs in if necessary, and sets t->local. */
void tunnel_open(struct tunnel *t);
/* Call this if t->local has closed a connection without an answer. Finds the cause on the machine, and changes to dial-stdio if
 * that works. */
void tunnel_repair(struct tunnel *t);
void tunnel_stop(struct tunnel *t); /* ends tunnel_open or tunnel_repair without calling `done` */
void tunnel_close(struct tunnel *t);

#endif
