/* ssh_priv.h: shared declarations of ssh.c, which assigns requests to logins, and login.c, which runs the ssh processes. */
#ifndef IO_SSH_SSH_PRIV_H
#define IO_SSH_SSH_PRIV_H

#include "base/map.h"
#include "io/ssh/channel.h"
#include "io/ssh/folder.h"
#include "io/ssh/ssh.h"

struct ssh {
    struct loop *loop;
    struct arena *arena;
    struct ssh_folder folder;
    struct map *hosts;
    size_t nlogins;
    bool keeps_logins; /* see ssh_keep_logins */
};

struct ssh_login {
    struct ssh_host *host;
    struct ssh_login *next;
    struct process *process;
    const char *control;  /* the control socket */
    struct mux *handshake; /* the request for `proxy` */
    struct proxy *proxy;  /* runs the commands. NULL: ssh has no proxy mode, or its settings are not known */
    struct map *forwards; /* remote socket → local socket; or NULL. quorate never closes a login with forwards */
    bool is_ready;
    bool is_verbose;      /* a proxy has ended the last attempt without a reason */
    bool is_watch;        /* see ssh_host_watch. It ends as soon as the machine reacts */
    int attempt;
    size_t sessions, opened; /* the requests that were sent to this login, and those of them that the server has accepted */
    size_t quiet;            /* those of `opened` that are not SSH_BUSY */
    int64_t started, last_used, paused_until;
    uint64_t timer;
};

struct ssh_host {
    struct ssh *ssh;
    const char **words;
    bool is_strict;
    bool are_settings_read, has_own_interval; /* the user's configuration has a ServerAliveInterval */
    const char *known_options;                /* the output of `ssh -G`, or NULL */
    struct channel_settings settings;         /* env is NULL if ssh has not shown its settings */
    struct ssh_login *logins;
    struct ssh_request *first, *last; /* all requests, from the oldest to the newest */
    uint64_t timer;
    bool was_slow;      /* the last failed login */
    const char *key;    /* in ssh.hosts */
    size_t most_opened; /* the largest number of sessions that the server has accepted on one login */
    bool has_refused;   /* the server has refused a session, so most_opened is its limit */
    bool is_crowded;    /* an additional login has failed, so the requests wait for the existing logins */
    struct ssh_failure failure; /* of the last login */
    int64_t failed_at, watched_until, freeing_until; /* monotonic ms */
};

/* ---- login.c ---- */

void ssh_login_start(struct ssh_host *h);
void ssh_login_close(struct ssh_login *g); /* the login must have no requests */

/* ---- ssh.c ---- */

/* Sends the waiting requests of the host after `ms`. */
void ssh_schedule(struct ssh_host *h, int64_t ms);
/* Closes a login that has ended or failed. failure is NULL if the login was ready. */
void ssh_login_ended(struct ssh_login *g, const struct ssh_failure *failure);

#endif
