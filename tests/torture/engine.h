/* engine.h: a minimal engine for tests with failing connections. The engine runs in a separate process and listens on a unix socket. It has
 * containers and one volume (the lock). A started container appends the first word of its command to a file, prints the word on standard output and
 * standard error, and ends with exit status 0. */
#ifndef TORTURE_ENGINE_H
#define TORTURE_ENGINE_H

#include <sys/types.h>

/* Returns the process ID, or -1. The caller must end the process with a signal. log_path: the file to which containers add their words. */
pid_t engine_start(const char *socket_path, const char *log_path);

#endif
