/* shell_script.h: the small script that starts a command over ssh or through sudo.
 *
 * The script first reports that it is ready, and then reads one line from stdin. quorate sends this line only after the report.
 * So a command has certainly not started if the report is missing. The line sets the environment and the working directory, which
 * keeps secrets out of the arguments of all processes. The rest of stdin belongs to the command. */
#ifndef IO_SHELL_SCRIPT_H
#define IO_SHELL_SCRIPT_H

#include "base/arena.h"
#include "base/buf.h"

/* Lines on stderr. After SHELL_READY come the two process groups that may contain the command. After SHELL_FAILED comes a
 * reason. */
#define SHELL_READY "quorate-is-ready "
#define SHELL_FAILED "quorate-cannot-start "

/* Returns a command that runs argv as the user `become`, or without sudo if become is NULL. */
const char *const *shell_script_argv(struct arena *a, const char *const *argv, const char *become);
/* Appends the first line of stdin. env and cwd are as in struct process_spec. Returns false if sh cannot set a variable of this
 * name. */
bool shell_script_input(struct buf *out, const char *const *env, const char *cwd);
/* Returns argv as one line for the user's shell on another machine (ssh(1)). */
const char *shell_line(struct arena *a, const char *const *argv);

#endif
