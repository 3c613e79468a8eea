/* script.h: the texts that quorate gives to the shells of a machine.
 *
 * The login shell only gets a fixed line, which starts sh. That sh prints SHELL_READY on both streams, and then reads a request
 * from stdin. quorate sends the request only after this mark, so a command has certainly not started if the mark is missing. Only
 * a command with a receipt can go out earlier.
 * A request is a script, the values, and one call. So no login shell parses a value, and no argument list has a secret. */
#ifndef IO_SHELL_SCRIPT_H
#define IO_SHELL_SCRIPT_H

#include "base/arena.h"
#include "io/process.h"
#include "io/shell/receipt.h"

#define SHELL_READY "quorate-is-ready"
#define SHELL_PROMPT "quorate-%-password" /* sudo asks for the password with this text */
#define SHELL_INPUT "/dev/stdin"
#define SHELL_SUDO "quorate-starts-sudo" /* a line on stdout. A session that ends without it has not failed because of sudo */
/* The hexadecimal digits of an encoded answer. Texts and the usual escape sequences of terminals have none of these bytes. */
#define SHELL_DIGITS "\020\021\022\023\024\025\026\027\030\031\032\001\002\003\004\005"

/* Returns the command that reads a request. */
const char **shell_script_argv(struct arena *a);
/* The same through sudo. is_first: sudo has not yet worked for this user on this machine. The command then prints the line
 * "INODE SHELL_INPUT" before and after sudo. */
const char **shell_script_sudo(struct arena *a, const char *user, bool has_password, bool is_first);
/* Returns argv as one line for the user's shell on another machine (ssh(1)). */
const char *shell_line(struct arena *a, const char *const *argv);
/* Returns an addition to that line, which never runs. It shows the command to the logs and filters of a forced command. */
const char *shell_line_label(struct arena *a, const char *const *argv);

/* The next functions return requests. In each, r->id marks the answers. A request has no NUL byte. */

struct shell_command {
    const struct process_spec *process; /* argv, env, cwd, input and max_output. in_path: the caller sends more input */
    const char *script; /* see shell_spec */
    bool is_changing;
    const char *stored; /* paths of outputs that the journal has stored, separated by spaces; or NULL */
};

/* Returns the reason why sh cannot start this command, or NULL. */
const char *shell_script_refusal(const struct process_spec *p);
const char *shell_script_start(struct arena *a, const struct receipt *r, const struct shell_command *c);
/* call: a function of calls.sh with its arguments, which need no quotes. group: the process group of a command without a
 * receipt. */
const char *shell_script_call(struct arena *a, const struct receipt *r, long group, const char *call);
/* Returns the same request, but both streams of its answer have each byte as two SHELL_DIGITS. Other bytes mean nothing. */
const char *shell_script_encode(struct arena *a, const char *request);

/* A shared shell reads its commands from stdin. It keeps each request as a function, so a repeated look costs one short line. */

extern const char shell_script_share[]; /* turns the shell that has printed SHELL_READY into a shared one */
extern const char shell_script_wake[];  /* lets a shared shell print SHELL_READY again */
/* Returns the part of a request that does not depend on its ID. */
const char *shell_script_body(const char *request);
/* Runs the function with this number, and then says `idle` on both streams. body: defines the function first; or NULL. */
const char *shell_script_run_shared(struct arena *a, const char *id, size_t number, const char *body);

#endif
