#include "io/unix_socket.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static int open_socket(const char *path, bool listens) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const struct sockaddr *to = (const struct sockaddr *)&address;
    snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0 || (listens ? !bind(fd, to, sizeof address) && !listen(fd, SOMAXCONN) : !connect(fd, to, sizeof address)))
        return fd;
    const int error = errno;
    close(fd);
    errno = error;
    return -1;
}

int unix_socket_connect(const char *path) {
    return open_socket(path, false);
}

int unix_socket_listen(const char *path) {
    return open_socket(path, true);
}
