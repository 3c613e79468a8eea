/* ssh.h: connections through the ssh program. All commands and forwarded sockets of a host share one login.
 *
 * The first request to a host starts `ssh -N -M`. quorate logs in again only in these cases:
 *   - The connection has ended.
 *   - Commands have waited for some time, because the server limits the sessions of a login (MaxSessions in sshd_config(5)).
 *   - quorate has closed the idle login, to limit the number of its processes in a large site. */
#ifndef IO_SSH_SSH_H
#define IO_SSH_SSH_H

#include "base/arena.h"
#include "io/loop.h"
#include "io/ssh/cause.h"

struct ssh;
struct ssh_host;
struct ssh_request;

/* `folder` is the path for a new private folder, see folder.h. */
struct ssh *ssh_new(struct loop *l, const char *folder);
void ssh_free(struct ssh *s); /* ends all processes and requests, without callbacks */
/* From now on, idle logins stay open, and commands wait for a free session. So each of up to 256 hosts sees one login. */
void ssh_keep_logins(struct ssh *s);
/* Returns the path for a new socket in the private folder, or NULL with errno. */
const char *ssh_new_socket(struct ssh *s);

/* Returns the same host for the same words, which are options, the destination and NULL. Does not connect. With is_strict, ssh
 * accepts only a known host key. Otherwise the user's configuration decides. */
struct ssh_host *ssh_host(struct ssh *s, const char *const *words, bool is_strict);
/* Returns the failure of the last login, or NULL. */
const struct ssh_failure *ssh_host_failure(const struct ssh_host *h);
/* A login to a machine without power fails only after seconds. For 30 s after this call, quorate repeats such a login without a
 * pause. Returns the last failure while these attempts prove that the machine is still unreachable, and otherwise NULL. */
const struct ssh_failure *ssh_host_watch(struct ssh_host *h);
/* Returns a command line that runs `command` with a login of its own. */
const char *const *ssh_host_argv(const struct ssh_host *h, const char *command, struct arena *a);

struct ssh_result {
    const struct ssh_failure *failure; /* the server has not received the request. Otherwise NULL */
    bool has_lost_login;               /* with `failure`: a connection has ended while the request waited for an answer */
    int exit_status;                   /* of a command. -1: the connection has ended before the command */
    const char *socket;                /* of ssh_forward: the socket on this machine. It works as long as the login */
};

struct ssh_spec {
    const char *command; /* a line for the user's shell. NULL: forward `socket` */
    const char *socket;  /* the path of a socket on the host */
    /* Called at most once, when a login is ready for the command. Returns stdin, stdout and stderr, which then belong to the
     * request. If the function returns false, the request ends without calling `done`. */
    bool (*open_streams)(void *ud, int ret_fds[3]);
    /* The whole stdin, or NULL. It must live as long as the request. If channel_send_input sends it, on_input_sent
     * is called. The request then ignores its stream stdin, is never sent again, and has no `failure`. */
    const char *early_input;
    void (*on_input_sent)(void *ud);
    void (*done)(void *ud, const struct ssh_result *r);
    void *ud;
};

/* Copies everything in spec, except early_input. The callbacks never run during this call. */
struct ssh_request *ssh_start(struct ssh_host *h, const struct ssh_spec *spec);
/* What an accepted command does, if it stays for further input. Only a busy one proves that its connection still works. An idle one
 * ends with the status -1 as soon as another request waits for a session. */
enum ssh_use { SSH_BUSY, SSH_IDLE, SSH_AWAITED };
void ssh_set_use(struct ssh_request *r, enum ssh_use use);
/* Ends the request without calling `done`. Closes the streams of a command, but does not end the command. */
void ssh_drop(struct ssh_request *r);

#endif
