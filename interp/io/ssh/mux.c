#define _GNU_SOURCE 1 /* environ */

#include "io/ssh/mux.h"

#include "base/arena.h"
#include "io/ssh/wire.h"
#include "io/unix_socket.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define MSG_HELLO 0x00000001U
#define C_NEW_SESSION 0x10000002U
#define C_OPEN_FWD 0x10000006U
#define C_PROXY 0x1000000fU
#define S_OK 0x80000001U
#define S_PERMISSION_DENIED 0x80000002U
#define S_FAILURE 0x80000003U
#define S_EXIT_MESSAGE 0x80000004U
#define S_SESSION_OPENED 0x80000006U
#define S_PROXY 0x8000000fU
#define NO_ESCAPE 0xffffffffU
#define PORT_OF_SOCKET 0xfffffffeU
enum { version = 4, request_id = 1, forward_local = 1, max_environment = 32 << 10 };

struct mux {
    int fd;
    struct loop_fd *watch;
    mux_fn *fn;
    void *ud;
    int status; /* -1 until the command has ended */
    size_t len;
    unsigned char received[1024];
};

static uint32_t number_at(const struct mux *m, size_t offset) {
    return wire_read_number(&(struct wire_reader){(const char *)m->received + offset, 4}, 4);
}

int mux_take_socket(struct mux *m) {
    const int fd = m->fd;
    loop_fd_stop(m->watch);
    free(m);
    return fd;
}

void mux_drop(struct mux *m) {
    close(mux_take_socket(m));
}

static void finish(struct mux *m, enum mux_event event, const char *text) {
    mux_fn *fn = m->fn;
    void *ud = m->ud;
    const int status = m->status;
    mux_drop(m);
    fn(ud, event, status, text);
}

/* Handles a packet: its length, its type, an ID, and then a status or a text. A callback may free m. */
static void take_packet(struct mux *m) {
    const size_t len = m->len;
    const uint32_t type = number_at(m, 4);
    char text[200];
    m->len = 0;
    if (type == S_SESSION_OPENED || type == S_PROXY) {
        m->fn(m->ud, MUX_OPENED, -1, "");
    } else if (type == S_EXIT_MESSAGE && len >= 16) { /* output can follow, until ssh closes the socket */
        m->status = (int)(number_at(m, 12) & 0xff);
    } else if (type == S_OK) {
        finish(m, MUX_DONE, "");
    } else if (type == S_FAILURE || type == S_PERMISSION_DENIED) {
        snprintf(text, sizeof text, "%.*s", len > 16 ? (int)len - 16 : 0, (const char *)m->received + 16);
        finish(m, MUX_REFUSED, text);
    }
}

static void on_readable(void *ud, unsigned events) {
    (void)events;
    struct mux *m = ud;
    for (;;) {
        const size_t wanted = m->len < 8 ? 8 : 4 + (size_t)number_at(m, 0);
        if (m->len >= wanted) {
            take_packet(m);
            return;
        }
        const ssize_t n = wanted <= sizeof m->received ? read(m->fd, m->received + m->len, wanted - m->len) : 0;
        if (n < 0 && (errno == EAGAIN || errno == EINTR))
            return;
        if (n <= 0) {
            finish(m, m->status >= 0 ? MUX_DONE : MUX_LOST, "");
            return;
        }
        m->len += (size_t)n;
    }
}

static bool send_fd(int socket_fd, int fd) {
    union {
        struct cmsghdr header;
        char space[CMSG_SPACE(sizeof fd)];
    } control;
    memset(&control, 0, sizeof control);
    char byte = 0;
    struct iovec data = {.iov_base = &byte, .iov_len = 1};
    const struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    control.header.cmsg_len = CMSG_LEN(sizeof fd);
    control.header.cmsg_level = SOL_SOCKET;
    control.header.cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(&control.header), &fd, sizeof fd);
    return sendmsg(socket_fd, &message, MSG_NOSIGNAL) == 1;
}

/* Sends everything at once. This cannot block, because the buffer of a new socket is larger than the longest command. Frees
 * `request`. */
static struct mux *send_request(struct loop *l, const char *control, struct buf *request, const int *fds, mux_fn *fn, void *ud) {
    struct buf b = BUF_INIT;
    wire_add_number(&b, 8);
    wire_add_number(&b, MSG_HELLO);
    wire_add_number(&b, version);
    wire_add_number(&b, (uint32_t)request->len);
    buf_add(&b, request->data, request->len);
    const int fd = unix_socket_connect(control);
    bool ok = fd >= 0;
    if (ok) {
        errno = EMSGSIZE; /* a partial send does not set errno */
        ok = send(fd, b.data, b.len, MSG_NOSIGNAL) == (ssize_t)b.len;
    }
    for (int i = 0; ok && fds && i < 3; i++)
        ok = send_fd(fd, fds[i]);
    const int error = errno;
    buf_done(&b);
    buf_done(request);
    if (!ok) {
        if (fd >= 0)
            close(fd);
        errno = error;
        return NULL;
    }
    struct mux *m = mem_alloc(sizeof *m);
    *m = (struct mux){.fd = fd, .fn = fn, .ud = ud, .status = -1};
    m->watch = loop_fd_watch(l, fd, LOOP_READ, on_readable, m);
    return m;
}

struct mux *mux_session(struct loop *l, const char *control, const char *command, const int fds[3], mux_fn *fn, void *ud) {
    struct buf b = BUF_INIT;
    wire_add_number(&b, C_NEW_SESSION);
    wire_add_number(&b, request_id);
    wire_add_text(&b, "");  /* reserved */
    wire_add_number(&b, 0); /* no terminal */
    wire_add_number(&b, 0); /* no X11 */
    wire_add_number(&b, 1); /* ssh forwards the agent only if its configuration has ForwardAgent (mux_session_confirm in mux.c) */
    wire_add_number(&b, 0); /* no subsystem */
    wire_add_number(&b, NO_ESCAPE);
    wire_add_text(&b, ""); /* the type of the terminal */
    wire_add_text(&b, command);
    const size_t end = b.len + max_environment;
    for (char **v = environ; *v; v++) /* ssh passes on only the variables in its SendEnv (env_permitted in mux.c) */
        if (strlen(*v) < 1000 && b.len < end)
            wire_add_text(&b, *v);
    return send_request(l, control, &b, fds, fn, ud);
}

struct mux *mux_forward(struct loop *l, const char *control, const char *local, const char *remote, mux_fn *fn, void *ud) {
    struct buf b = BUF_INIT;
    wire_add_number(&b, C_OPEN_FWD);
    wire_add_number(&b, request_id);
    wire_add_number(&b, forward_local);
    wire_add_text(&b, local);
    wire_add_number(&b, PORT_OF_SOCKET);
    wire_add_text(&b, remote);
    wire_add_number(&b, PORT_OF_SOCKET);
    return send_request(l, control, &b, NULL, fn, ud);
}

struct mux *mux_proxy(struct loop *l, const char *control, mux_fn *fn, void *ud) {
    struct buf b = BUF_INIT;
    wire_add_number(&b, C_PROXY);
    wire_add_number(&b, request_id);
    return send_request(l, control, &b, NULL, fn, ud);
}
