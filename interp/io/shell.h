/* shell.h: runs a command on this machine or on a node, also as another user. Its environment is in no argument list. */
#ifndef IO_SHELL_H
#define IO_SHELL_H

#include "io/process.h"
#include "io/ssh.h"

struct shells;
struct shell_job;

/* How quorate can run commands and access files on a node. */
enum shell_kind { SHELL_NONE, SHELL_LOCAL, SHELL_SSH };

struct shells *shells_new(struct loop *l, const char *folder); /* `folder` is as in ssh_new */
void shells_free(struct shells *s);                            /* drops all jobs and ends all ssh processes */
struct ssh *shells_ssh(const struct shells *s);
/* Sets the way to a node, unless the node has one. host is NULL if the node is this machine. */
void shells_add(struct shells *s, const char *node, struct ssh_host *host);
enum shell_kind shells_kind(const struct shells *s, const char *node);
/* Returns the failure of the last login to the node, or NULL. */
const struct ssh_failure *shells_failure(const struct shells *s, const char *node);
/* Whether a command has logged in to the node. SHELL_UNREACHED also covers a login that was slower than the command's timeout. */
enum shell_contact { SHELL_UNTRIED, SHELL_UNREACHED, SHELL_REACHED };
enum shell_contact shells_contact(const struct shells *s, const char *node);

/* The stage that has prevented the start of a command. */
enum shell_stage { SHELL_STARTED, SHELL_CONNECT, SHELL_BECOME, SHELL_START };

struct shell_result {
    /* `error` is set exactly if the command has certainly not started. A remote signal N is the status 128 + N */
    struct process_result process;
    enum shell_stage stage;
    enum ssh_cause cause; /* with SHELL_CONNECT */
    bool is_broken;       /* the connection has ended after the start of the command, so the outcome is unknown */
};
const char *shell_stage_name(enum shell_stage stage); /* "connect", "become" or "start". NULL for SHELL_STARTED */

struct shell_spec {
    const char *node;            /* NULL: this machine, or `host` */
    struct ssh_host *host;       /* instead of `node` */
    const char *become;          /* run the command as this user, through `sudo -n`; or NULL */
    struct process_spec process; /* without `done`. The timeout includes the login. The files are on this machine */
    void (*done)(void *ud, const struct shell_result *r); /* called once with process.ud, but never during shell_start */
};

/* Copies everything in spec. */
struct shell_job *shell_start(struct shells *s, const struct shell_spec *spec);
/* Like the timeout, sends TERM to the process group on its machine, and KILL after grace_ms. `done` is still called. */
void shell_cancel(struct shell_job *j);
void shell_drop(struct shell_job *j); /* frees the job without calling `done`. A remote command may keep running */

#endif
