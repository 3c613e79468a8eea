#define _GNU_SOURCE /* strcasestr */
/* play FILE RECORDINGS DIR: simulates the Docker engines that FILE describes (see cluster.h) on sockets in DIR. `play` ends when the reader of its standard
 * output closes the pipe.
 *
 * `play` writes DIR/site.yaml and prints "ready". It appends each request to DIR/requests ("m1 GET /info"). If a request changes something other than volumes,
 * `play` also appends the request and its body to DIR/changes.
 *
 * A program with skip_waits.so does not wait. Instead, it sends the duration of the wait in ms to DIR/clock. `play` first answers all requests that are due.
 * After that, the clock jumps to the end of the wait, or to an earlier event of the engines. So the order of events does not depend on how busy the machine
 * is. Without skip_waits.so, a program waits in real time. Only one program at a time can use the clock. */
#include "cluster.h"

#include "base/clock.h"
#include "value/file.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { max_places = 256, backlog = 64 };

/* An open socket: a listening socket, or a connection to an engine or to the clock. */
struct place {
    int fd;
    const char *node; /* NULL: the clock */
    bool listens;
    struct buf in;
    bool owes;        /* `answer` must be sent at `due` */
    int64_t due;
    struct answer answer;
    int64_t wants_ms; /* for the clock: the wait that the program has requested; -1: the program has only asked for the time; 0: no request */
};

struct play {
    struct arena *arena;
    struct cluster *cluster;
    const char *dir;
    FILE *requests, *changes;
    int64_t skipped_ms;
    bool answered;    /* an engine has sent an answer since the last answer of the clock */
    struct place places[max_places];
    size_t n;
};

static int64_t now_ms(const struct play *p) {
    return clock_system()->wall_ms(clock_system()) + p->skipped_ms;
}

static void add_place(struct play *p, int fd, const char *node, bool listens) {
    if (p->n == max_places)
        mem_die("play: too many connections");
    p->places[p->n++] = (struct place){.fd = fd, .node = node, .listens = listens, .in = BUF_INIT};
}

static void close_place(struct play *p, size_t i) {
    close(p->places[i].fd);
    buf_done(&p->places[i].in);
    if (p->places[i].owes)
        buf_done(&p->places[i].answer.body);
    p->places[i] = p->places[--p->n];
}

/* Without `listens`, the socket refuses connections. Without `accepts`, clients can connect but get no answer. */
static void open_socket(struct play *p, const char *name, const char *node, bool listens, bool accepts) {
    struct sockaddr_un addr = {.sun_family = AF_UNIX};
    snprintf(addr.sun_path, sizeof addr.sun_path, "%s/%s", p->dir, name);
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || bind(fd, (struct sockaddr *)&addr, sizeof addr) || (listens && listen(fd, backlog)))
        mem_die(arena_printf(p->arena, "play: %s: %s", addr.sun_path, strerror(errno)));
    if (listens && accepts)
        add_place(p, fd, node, true);
}

static void open_sockets(struct play *p) {
    const struct val *nodes = cluster_nodes(p->cluster);
    for (size_t i = 0; i < nodes->map.n; i++) {
        const char *name = nodes->map.pairs[i].key, *is = val_get_str(nodes->map.pairs[i].val, "is", "");
        if (strcmp(is, "unlisted"))
            open_socket(p, arena_printf(p->arena, "%s.sock", name), name, strcmp(is, "stopped") != 0, strcmp(is, "silent") != 0);
    }
    open_socket(p, "clock", NULL, true, true);
}

static void send_all(int fd, const char *s, size_t len) {
    while (len) {
        const ssize_t n = send(fd, s, len, MSG_NOSIGNAL);
        if (n <= 0)
            return; /* the client has closed the connection */
        s += n;
        len -= (size_t)n;
    }
}

/* ---- engines ---- */

static void send_answer(struct play *p, struct place *c) {
    struct buf out = BUF_INIT;
    buf_printf(&out, "HTTP/1.1 %d X\r\nApi-Version: %s\r\nOstype: linux\r\nContent-Type: %s\r\n", c->answer.status, cluster_api(p->cluster, c->node),
        c->answer.is_json ? "application/json" : "text/plain");
    if (c->answer.status != 204)
        buf_printf(&out, "Content-Length: %zu\r\n", c->answer.body.len);
    buf_adds(&out, "\r\n");
    buf_add(&out, c->answer.body.data, c->answer.body.len);
    send_all(c->fd, out.data, out.len);
    buf_done(&out);
    buf_done(&c->answer.body);
    c->owes = false;
    p->answered = true;
}

static void note_request(const struct play *p, const char *node, const char *method, const char *path, const char *body) {
    const char *plain = strncmp(path, "/v1.", 4) ? path : strchr(path + 1, '/');
    const bool reads = !strcmp(method, "GET") || !strcmp(method, "HEAD");
    fprintf(p->requests, "%s %s %s\n", node, method, plain);
    if (!reads && strncmp(plain, "/volumes", 8))
        fprintf(p->changes, "%s %s %s%s%s\n", node, method, plain, *body ? " " : "", body);
    fflush(p->requests);
    fflush(p->changes);
}

/* The length of the first request in the buffer, or 0 if it is incomplete. */
static size_t request_length(const struct buf *in) {
    const char *end = strstr(in->data, "\r\n\r\n"), *length = strcasestr(in->data, "\r\nContent-Length:");
    const size_t head = end ? (size_t)(end - in->data) + 4 : 0, body = end && length && length < end ? strtoul(length + 17, NULL, 10) : 0;
    return end && in->len >= head + body ? head + body : 0;
}

static void drop_front(struct buf *b, size_t n) {
    memmove(b->data, b->data + n, b->len - n + 1);
    b->len -= n;
}

/* Parses and handles the next request of a connection, unless the answer to the previous request is not sent yet. */
static void serve(struct play *p, struct place *c) {
    const size_t n = c->owes ? 0 : request_length(&c->in);
    char method[16] = "", path[4096] = "";
    if (!n || sscanf(c->in.data, "%15s %4095s", method, path) != 2)
        return;
    const size_t head = (size_t)(strstr(c->in.data, "\r\n\r\n") - c->in.data) + 4;
    const char *body = arena_strndup(p->arena, c->in.data + head, n - head);
    note_request(p, c->node, method, path, body);
    cluster_answer(p->cluster, c->node, method, path, body, now_ms(p), &c->answer);
    if (!strcmp(method, "HEAD"))
        buf_clear(&c->answer.body);
    drop_front(&c->in, n);
    c->owes = true;
    c->due = now_ms(p) + c->answer.after_ms;
}

/* ---- time ---- */

/* Returns the time at which the next answer or change is due, or -1. */
static int64_t next_event(const struct play *p) {
    int64_t r = cluster_next(p->cluster);
    for (size_t i = 0; i < p->n; i++)
        if (p->places[i].owes && !p->places[i].answer.never && (r < 0 || p->places[i].due < r))
            r = p->places[i].due;
    return r;
}

static void do_what_is_due(struct play *p) {
    const int64_t now = now_ms(p);
    for (size_t i = 0; i < p->n; i++)
        if (p->places[i].owes && !p->places[i].answer.never && p->places[i].due <= now)
            send_answer(p, &p->places[i]);
    cluster_advance(p->cluster, now);
}

static void serve_clock(struct place *c) {
    char *end = memchr(c->in.data, '\n', c->in.len);
    if (!end)
        return;
    c->wants_ms = strtol(c->in.data, NULL, 10);
    drop_front(&c->in, (size_t)(end - c->in.data) + 1);
    if (!c->wants_ms)
        c->wants_ms = -1;
}

/* Advances the clock if a program waits. The loop calls this function when no more requests arrive. */
static void jump(struct play *p) {
    for (size_t i = 0; i < p->n; i++) {
        struct place *c = &p->places[i];
        if (!c->wants_ms)
            continue;
        const int64_t next = next_event(p), until = next < 0 ? INT64_MAX : next - now_ms(p);
        if (c->wants_ms > 0 && !p->answered) /* after an answer, do not jump: the program must read the answer first, or its request could time out */
            p->skipped_ms += until < c->wants_ms ? (until > 0 ? until : 0) : c->wants_ms;
        do_what_is_due(p);
        char line[32];
        send_all(c->fd, line, (size_t)snprintf(line, sizeof line, "%lld\n", (long long)p->skipped_ms));
        c->wants_ms = 0;
        p->answered = false;
        return;
    }
}

/* ---- the loop ---- */

static void hear(struct play *p, size_t i) {
    struct place *c = &p->places[i];
    if (c->listens) {
        const int fd = accept(c->fd, NULL, NULL);
        if (fd >= 0)
            add_place(p, fd, c->node, false);
        return;
    }
    char part[65536];
    const ssize_t n = read(c->fd, part, sizeof part);
    if (n <= 0) {
        close_place(p, i);
        return;
    }
    buf_add(&c->in, part, (size_t)n);
    if (!c->node)
        serve_clock(c);
}

static int patience(const struct play *p) {
    for (size_t i = 0; i < p->n; i++)
        if (p->places[i].wants_ms)
            return 0;
    const int64_t next = next_event(p), left = next - now_ms(p);
    return next < 0 ? -1 : left > 0 ? (int)left : 0;
}

static void run(struct play *p) {
    for (;;) {
        struct pollfd polled[max_places + 1];
        const size_t n = p->n;
        for (size_t i = 0; i < n; i++)
            polled[i] = (struct pollfd){.fd = p->places[i].fd, .events = POLLIN};
        polled[n] = (struct pollfd){.fd = STDOUT_FILENO};
        const int ready = poll(polled, n + 1, patience(p));
        if (polled[n].revents)
            return;
        for (size_t i = n; i-- > 0;) /* in reverse order, because close_place() fills the gap with the last socket of the list */
            if (polled[i].revents)
                hear(p, i);
        for (size_t i = 0; i < p->n; i++)
            if (p->places[i].node && !p->places[i].listens)
                serve(p, &p->places[i]);
        do_what_is_due(p);
        if (!ready)
            jump(p);
    }
}

static FILE *open_log(const struct play *p, const char *name) {
    FILE *f = fopen(arena_printf(p->arena, "%s/%s", p->dir, name), "we");
    if (!f)
        mem_die(arena_printf(p->arena, "play: %s/%s: %s", p->dir, name, strerror(errno)));
    return f;
}

int main(int argc, char **argv) {
    struct play p = {.arena = arena_new()};
    struct err *err = err_new(p.arena);
    struct buf text = BUF_INIT;
    if (argc != 4) {
        fputs("usage: play FILE RECORDINGS DIR\n", stderr);
        return 2;
    }
    p.dir = argv[3];
    if (cluster_load(p.arena, argv[1], argv[2], p.dir, &p.cluster, err)) {
        cluster_site(p.cluster, &text);
        file_write(arena_printf(p.arena, "%s/site.yaml", p.dir), 0600, text.data, text.len, err);
    }
    if (err->nerrors) {
        err_render(err, &text);
        fputs(text.data, stderr);
        return 3;
    }
    p.requests = open_log(&p, "requests");
    p.changes = open_log(&p, "changes");
    open_sockets(&p);
    puts("ready");
    fflush(stdout);
    run(&p);
    return 0;
}
