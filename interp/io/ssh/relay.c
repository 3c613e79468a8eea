#define _GNU_SOURCE 1 /* accept4 */

#include "io/ssh/relay.h"

#include "io/unix_socket.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

struct link {
    struct ssh_relay *relay;
    struct link *next;
    struct ssh_request *request;
    int fd; /* -1 after ssh has received the connection */
};

struct ssh_relay {
    struct ssh_host *host;
    const char *command;
    int fd;
    struct loop_fd *watch;
    struct link *links;
};

static void link_free(struct link *k) {
    struct link **at = &k->relay->links;
    while (*at != k)
        at = &(*at)->next;
    *at = k->next;
    if (k->fd >= 0)
        close(k->fd);
    free(k);
}

static bool open_streams(void *ud, int fds[3]) {
    struct link *k = ud;
    fds[0] = k->fd;
    fds[1] = fcntl(k->fd, F_DUPFD_CLOEXEC, 3);
    fds[2] = fds[1] >= 0 ? open("/dev/null", O_WRONLY | O_CLOEXEC) : -1;
    if (fds[2] >= 0) {
        k->fd = -1;
        return true;
    }
    if (fds[1] >= 0)
        close(fds[1]);
    link_free(k);
    return false;
}

static void on_end(void *ud, const struct ssh_result *result) {
    (void)result; /* the client sees a closed connection */
    link_free(ud);
}

static void on_connection(void *ud, unsigned events) {
    (void)events;
    struct ssh_relay *r = ud;
    const int fd = accept4(r->fd, NULL, NULL, SOCK_CLOEXEC);
    if (fd < 0)
        return;
    struct link *k = mem_alloc(sizeof *k);
    *k = (struct link){.relay = r, .next = r->links, .fd = fd};
    r->links = k;
    k->request =
        ssh_start(r->host, &(struct ssh_spec){.command = r->command, .open_streams = open_streams, .done = on_end, .ud = k});
}

struct ssh_relay *ssh_relay_new(struct loop *l, struct ssh_host *h, const char *socket_path, const char *command) {
    const int fd = unix_socket_listen(socket_path);
    if (fd < 0)
        return NULL;
    struct ssh_relay *r = mem_alloc(sizeof *r);
    *r = (struct ssh_relay){.host = h, .command = command, .fd = fd};
    r->watch = loop_fd_watch(l, fd, LOOP_READ, on_connection, r);
    return r;
}

void ssh_relay_free(struct ssh_relay *r) {
    while (r->links) {
        ssh_drop(r->links->request);
        link_free(r->links);
    }
    loop_fd_stop(r->watch);
    close(r->fd);
    free(r);
}
