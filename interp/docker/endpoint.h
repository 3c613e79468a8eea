/* endpoint.h: an endpoint is the URL of an engine. For an ssh:// URL, an ssh process forwards the engine's socket to this machine. */
#ifndef DOCKER_ENDPOINT_H
#define DOCKER_ENDPOINT_H

#include "base/arena.h"
#include "io/process.h"

enum endpoint_kind { ENDPOINT_UNIX, ENDPOINT_TCP, ENDPOINT_SSH };

struct endpoint {
    enum endpoint_kind kind;
    const char *url;
    const char *user;   /* for ssh; may be NULL */
    const char *host;   /* without brackets */
    const char *port;   /* digits; may be NULL for ssh */
    /* the engine's socket, on this machine (unix) or on the remote machine (ssh). For tcp: the prefix of all request paths, such as "/engine", or "" */
    const char *path;
    /* the next fields are only for ssh */
    struct process *ssh;
    const char *local;  /* the socket on this machine that ssh forwards to `path` */
    const char *control; /* socket through which other ssh commands can share this connection, or NULL */
    bool ended;         /* ssh has ended; `why` has the reason */
    char said[256];     /* the last line that ssh wrote to stderr, or "" */
    char why[320];
};

bool endpoint_parse(struct arena *a, const char *url, struct endpoint *ret, const char **why);
/* Starts `ssh -N -L`, unless ssh is running already. ssh creates the socket `local` after it has logged in. */
void endpoint_forward(struct endpoint *e, struct loop *l, struct arena *a, const char *local, const char *ssh_config);
/* Kills ssh, if it is running, and removes its sockets on this machine. */
void endpoint_close(struct endpoint *e);
/* Builds an ssh command line without the destination. *ret receives "ssh" and its options. The array has space for `room` more words and a NULL. Returns the
 * number of words. */
size_t endpoint_ssh_words(const struct endpoint *e, struct arena *a, const char *ssh_config, size_t room, const char ***ret);

#endif
