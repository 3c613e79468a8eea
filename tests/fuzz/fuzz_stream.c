/* Simulates an engine that sends arbitrary bytes as an answer or as the output of a container, in pieces of any size. An input has this form:
 *
 *   WAY PIECE DATA     WAY: flags of enum way; PIECE: number of bytes that the engine sends at a time (0: all; a value of 32 or more is multiplied by 16)
 *
 * The engine runs on the same event loop as the client, so the result does not depend on the speed of threads. */
#define _GNU_SOURCE
#include "desk.h"

#include "base/clock.h"
#include "docker/attach.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* ATTACHES:     attach to a container, instead of sending a plain request
 * ANSWERS_WELL: send a valid HTTP header before DATA
 * STARTS:       also start the container
 * SENDS_INPUT:  also send standard input to the container */
enum way { ATTACHES = 1, ANSWERS_WELL = 2, STARTS = 4, SENDS_INPUT = 8 };
enum { max_guests = 16, max_kept = 1000, max_line = 4096, patience_ms = 100000 /* longer than libFuzzer's timeout for one input */ };

struct guest {
    struct engine *engine;
    struct loop_fd *watch;
    int fd;
    char request[4096];
    size_t got;
    const char *reply;
    size_t left, piece; /* piece: number of bytes that are sent at a time; 0: all */
};

struct engine {
    struct loop *loop;
    struct loop_fd *watch;
    int fd;
    struct guest guests[max_guests];
    size_t nguests, piece;
    const char *reply; /* the answer to all requests except /version and /start */
    size_t len;
    bool over;
    unsigned way;
    uint64_t bytes;      /* expected length of standard output, up to the first invalid frame */
    bool broken;         /* DATA has an invalid or incomplete frame */
};

static char dir[64], at[96];

static void clear(void) {
    unlink(at);
    rmdir(dir);
}

static void guest_leaves(struct guest *g) {
    loop_fd_stop(g->watch);
    g->watch = NULL;
    if (g->fd >= 0)
        close(g->fd);
    g->fd = -1;
}

static void answer(struct guest *g, const char *reply, size_t len, size_t piece) {
    g->reply = reply;
    g->left = len;
    g->piece = piece;
    loop_fd_change(g->watch, LOOP_READ | LOOP_WRITE);
}

static void asked(struct guest *g) {
    static const char version[] = "HTTP/1.1 200 OK\r\nContent-Length: 21\r\n\r\n{\"ApiVersion\":\"1.41\"}", started[] = "HTTP/1.1 204 No Content\r\n\r\n";
    const struct engine *e = g->engine;
    if (strstr(g->request, "/version"))
        answer(g, version, sizeof version - 1, 0);
    else if (strstr(g->request, "/start"))
        answer(g, started, sizeof started - 1, 0);
    else
        answer(g, e->reply, e->len, e->piece);
}

static void guest_on(void *ud, unsigned events) {
    struct guest *g = ud;
    if (events & LOOP_READ) {
        char rest[4096];
        const bool whole = g->reply != NULL;
        char *to = whole ? rest : g->request + g->got;
        const ssize_t n = recv(g->fd, to, whole ? sizeof rest : sizeof g->request - 1 - g->got, 0);
        if (n <= 0 && !whole) {
            guest_leaves(g);
            return;
        }
        if (n <= 0)
            loop_fd_change(g->watch, LOOP_WRITE);
        else if (!whole && (g->got += (size_t)n, g->request[g->got] = 0, strstr(g->request, "\r\n\r\n")))
            asked(g);
    }
    if (!(events & LOOP_WRITE) || !g->reply)
        return;
    const size_t some = g->piece && g->piece < g->left ? g->piece : g->left;
    const ssize_t n = some ? send(g->fd, g->reply, some, MSG_NOSIGNAL) : 0;
    if (n > 0) {
        g->reply += n;
        g->left -= (size_t)n;
    }
    if (n < 0 || !g->left)
        guest_leaves(g);
}

static void comes(void *ud, unsigned events) {
    (void)events;
    struct engine *e = ud;
    const int fd = accept4(e->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0)
        return;
    desk_must(e->nguests < max_guests, "the number of connections to the engine is limited");
    struct guest *g = &e->guests[e->nguests++];
    *g = (struct guest){.engine = e, .fd = fd};
    g->watch = loop_fd_watch(e->loop, fd, LOOP_READ, guest_on, g);
}

static void engine_open(struct engine *e) {
    if (!*dir) {
        snprintf(dir, sizeof dir, "%s/quorate-fuzz-XXXXXX", "/tmp");
        desk_must(mkdtemp(dir) != NULL, "the folder for the socket can be created");
        snprintf(at, sizeof at, "%s/s", dir);
        atexit(clear);
    }
    struct sockaddr_un sa = {.sun_family = AF_UNIX};
    snprintf(sa.sun_path, sizeof sa.sun_path, "%s", at);
    unlink(at);
    e->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    desk_must(!bind(e->fd, (struct sockaddr *)&sa, sizeof sa) && !listen(e->fd, max_guests), "the socket can be created");
    e->watch = loop_fd_watch(e->loop, e->fd, LOOP_READ, comes, e);
}

static void engine_close(struct engine *e) {
    for (size_t i = 0; i < e->nguests; i++)
        guest_leaves(&e->guests[i]);
    loop_fd_stop(e->watch);
    close(e->fd);
}

/* Computes the expected result from the frames, without the tested code. */
static void expect(struct engine *e, const uint8_t *p, size_t len) {
    while (len) {
        if (len < 8 || p[0] > 2 || p[1] || p[2] || p[3]) {
            e->broken = true; /* the frame's header is incomplete or invalid */
            return;
        }
        const size_t n = (size_t)p[4] << 24 | (size_t)p[5] << 16 | (size_t)p[6] << 8 | p[7], there = n < len - 8 ? n : len - 8;
        e->bytes += p[0] == 1 ? there : 0;
        e->broken = there < n;
        p += 8 + there;
        len -= 8 + there;
    }
}

static void on_line(void *ud, bool is_err, const char *line, size_t len) {
    (void)ud, (void)is_err, (void)line;
    desk_must(len && len <= max_line, "long lines are cut");
}

static void attached(void *ud, const struct attach_result *r) {
    struct engine *e = ud;
    desk_must(!e->over, "the end comes once");
    desk_must(r->failure != HTTP_TIMEOUT && r->failure != HTTP_CANCELLED, "a closed connection ends the request");
    desk_must(r->out->len <= max_kept && r->err->len <= max_kept, "the kept output respects its limit");
    if ((e->way & ANSWERS_WELL) && !(e->way & STARTS)) {
        desk_must(r->bytes == e->bytes, "all bytes of standard output are counted");
        desk_must((r->failure == HTTP_BROKEN) == e->broken, "an interrupted stream is reported");
    }
    e->over = true;
}

static void answered(void *ud, const struct http_result *r) {
    struct engine *e = ud;
    desk_must(!e->over, "the end comes once");
    desk_must(r->failure != HTTP_TIMEOUT && r->len <= max_kept, "the answer ends and respects its limit");
    e->over = true;
}

static const struct source *reply(const struct desk *d, struct engine *e, const uint8_t *data, size_t size) {
    static const char attach_head[] = "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n", chunked[] = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    struct buf b = BUF_INIT;
    if (e->way & ANSWERS_WELL)
        buf_adds(&b, e->way & ATTACHES ? attach_head : chunked);
    buf_add(&b, data, size);
    const struct source *src = desk_source(d, "reply", (const uint8_t *)b.data, b.len);
    buf_done(&b);
    expect(e, data, size);
    return src;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (size < 3)
        return 0;
    struct desk d = desk_open();
    struct engine e = {.loop = loop_new(clock_system()), .way = data[0], .piece = data[1] < 32 ? (size_t)data[1] : (size_t)data[1] * 16};
    const struct source *src = reply(&d, &e, data + 2, size - 2);
    e.reply = src->text;
    e.len = src->len;
    engine_open(&e);
    struct http *http = http_new(e.loop);
    struct engines *engines = engines_new(e.loop, http, NULL);
    const char *url = arena_printf(d.arena, "unix://%s", at);
    engines_add(engines, &(struct engine_spec){.name = "node1", .endpoints = (const char *[]){url, NULL}});
    if (e.way & ATTACHES) {
        struct attach_spec spec = {.node = "node1", .container = "c", .start = (e.way & STARTS) != 0, .max_out = max_kept, .max_err = max_kept, .timeout_ms = patience_ms,
                                   .line = on_line, .done = attached, .ud = &e};
        if (e.way & SENDS_INPUT) {
            spec.input = "some\ntext\n";
            spec.input_len = strlen(spec.input);
        }
        attach_start(e.loop, engines, &spec);
    } else {
        http_start(http, &(struct http_spec){.method = "GET", .url = "http://docker/x", .unix_socket = at, .max_body = max_kept, .timeout_ms = patience_ms, .done = answered, .ud = &e});
    }
    while (!e.over)
        desk_must(loop_once(e.loop), "the request ends");
    engine_close(&e);
    engines_free(engines);
    http_free(http);
    loop_free(e.loop);
    desk_close(&d);
    return 0;
}
