/* spawn.h: starts a child process in its own process group. The kernel kills the child when the thread that started the child ends (PR_SET_PDEATHSIG in
 * prctl(2)). */
#ifndef IO_SPAWN_H
#define IO_SPAWN_H

#include "io/process.h"

#include <sys/types.h>

struct spawned {
    pid_t pid;
    int in; /* pipe to stdin, or -1 if stdin is /dev/null or a file */
    int out; /* pipe from stdout, or -1 if stdout is a file */
    int err; /* pipe from stderr */
    int source; /* with holds_input: the file in_path, or -1 */
};

/* Returns true if the program has started. On failure, returns false with the reason in `why`, and leaves no process. */
bool spawn_start(const struct process_spec *spec, struct spawned *ret, char *why, size_t size);
/* Like spawn_start, but the child keeps running if quorate is killed. */
bool spawn_survivor(const struct process_spec *spec, struct spawned *ret, char *why, size_t size);
/* Like spawn_start, but only opens the streams. ret_child receives the other ends: stdin, stdout and stderr. */
bool spawn_streams(const struct process_spec *spec, struct spawned *ret, int ret_child[3], char *why, size_t size);

#endif
