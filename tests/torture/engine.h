/* engine.h: a minimal engine on a unix socket, in a process of its own, for tests with failing connections. The engine has one volume (the lock) and
 * containers. A started container adds the first word of its command to a file, prints the word on both streams, and ends with status 0. */
#ifndef TORTURE_ENGINE_H
#define TORTURE_ENGINE_H

#include <sys/types.h>

/* Returns the process ID, or -1. The caller must end the process with a signal. log_path: the file to which containers add their words. */
pid_t engine_start(const char *socket_path, const char *log_path);

#endif
