/* unix_socket.h: stream sockets with a path, which do not block and are closed in child processes. */
#ifndef IO_UNIX_SOCKET_H
#define IO_UNIX_SOCKET_H

/* Both functions return a descriptor, or -1 with the reason in errno. */
int unix_socket_connect(const char *path);
int unix_socket_listen(const char *path);

#endif
