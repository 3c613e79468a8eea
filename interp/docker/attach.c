#include "docker/attach.h"

#include "base/redact.h"
#include "docker/container_output.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum { chunk = 64 << 10, reads_a_turn = 64, max_head = 64 << 10 };
static const size_t default_out = 1 << 20, default_err = 256 << 10;
static const int64_t engine_ms = 60 * 1000; /* timeout for connecting, and for starting the container */
static const int64_t quiet_ms = 3 * 1000;   /* after the container has ended, quorate treats its output as complete if nothing arrives for this long */
static const int64_t wait_ms = 24 * 3600 * 1000; /* timeout of the request that waits until the container ends. After a timeout, quorate repeats the request */

enum stage { CONNECTING, REQUEST, HEAD, REFUSAL, STARTING, STREAMING, OVER };

struct attach {
    struct loop *loop;
    struct engines *engines;
    enum stage stage;
    char *node, *container;
    bool start, has_input, half_closed;
    int in_fd;
    char input[chunk];            /* the next bytes to send */
    size_t in_len, in_at;
    char *text;                   /* text for standard input, or NULL */
    size_t text_len, text_at;
    struct buf head;              /* holds the attach request, and later the response header. After a refusal, it holds the response body */
    size_t head_sent;
    long status;
    size_t refusal_len;           /* Content-Length of a refusal. 0: the engine has not sent this header */
    bool started;
    struct container_output said;
    struct engine_request *call;  /* the running request, which connects, starts the container, or waits until the container ends */
    struct http_request *connection;
    struct loop_fd *watch;
    uint64_t deadline, soon, quiet; /* timers. `deadline` fires after timeout_ms, `quiet` after quiet_ms. `soon` runs the next deferred call */
    enum http_failure failure;
    char message[512];
    void (*done)(void *ud, const struct attach_result *r);
    void *ud;
};

/* ---- ending ---- */

static void close_all(struct attach *a) {
    loop_fd_stop(a->watch);
    a->watch = NULL;
    if (a->connection)
        http_drop(a->connection);
    a->connection = NULL;
    if (a->in_fd >= 0)
        close(a->in_fd);
    a->in_fd = -1;
}

static void attach_free(struct attach *a) {
    loop_timer_stop(a->loop, a->deadline);
    loop_timer_stop(a->loop, a->soon);
    loop_timer_stop(a->loop, a->quiet);
    if (a->text)
        explicit_bzero(a->text, a->text_len);
    explicit_bzero(a->input, sizeof a->input);
    free(a->text);
    buf_done(&a->head);
    output_free(&a->said);
    free(a->node);
    free(a->container);
    free(a);
}

static void note(struct attach *a, enum http_failure failure, const char *message) {
    if (a->failure != HTTP_OK || *a->message)
        return; /* keep the first error, because it explains the later errors */
    a->failure = failure;
    snprintf(a->message, sizeof a->message, "%s", message);
}

static void on_over(void *ud) {
    struct attach *a = ud;
    a->soon = 0;
    struct buf *out = &a->said.out.kept;
    if (out->over) /* the output was truncated. Remove an incomplete secret at its end, because redact_text finds only complete secrets */
        out->len -= redact_tail(out->data, out->len);
    struct attach_result r = {.failure = a->failure, .message = a->message, .status = a->status, .body = a->stage == OVER && a->head.data ? a->head.data : "",
                              .body_len = a->head.len, .started = a->started, .out = out, .err = &a->said.err.kept, .bytes = a->said.bytes};
    sha256_end(&a->said.sha, r.sha256);
    a->done(a->ud, &r);
    attach_free(a);
}

/* Closes the connection and the files. The loop calls `done` afterwards. */
static void over(struct attach *a, enum http_failure failure, const char *message) {
    if (a->stage == OVER)
        return;
    if (failure != HTTP_OK || *message)
        note(a, failure, message);
    output_end(&a->said);
    a->stage = OVER;
    close_all(a);
    if (!output_sync(&a->said))
        note(a, HTTP_BROKEN, a->said.why);
    loop_timer_stop(a->loop, a->soon);
    a->soon = 0;
    if (a->call)
        engines_cancel(a->call); /* the callback of this request will start on_over */
    else
        a->soon = loop_timer(a->loop, 0, on_over, a);
}

/* ---- standard input ---- */

/* Reads the next piece of standard input. Returns false at the end or after an error. */
static bool input_next(struct attach *a) {
    a->in_at = a->in_len = 0;
    if (a->text) {
        a->in_len = a->text_len - a->text_at < sizeof a->input ? a->text_len - a->text_at : sizeof a->input;
        memcpy(a->input, a->text + a->text_at, a->in_len);
        a->text_at += a->in_len;
        return a->in_len > 0;
    }
    const ssize_t n = a->in_fd < 0 ? 0 : read(a->in_fd, a->input, sizeof a->input);
    if (n < 0) {
        char why[200];
        snprintf(why, sizeof why, "the input for the container cannot be read: %s", strerror(errno));
        over(a, HTTP_BROKEN, why);
        return false;
    }
    a->in_len = (size_t)n;
    return n > 0;
}

static void half_close(struct attach *a) {
    a->half_closed = true;
    if (a->has_input)
        shutdown(http_fd(a->connection), SHUT_WR);
}

/* Sends a limited part of standard input, so that quorate can read output before it sends more. */
static void input_send(struct attach *a) {
    for (int i = 0; i < reads_a_turn && !a->half_closed && a->stage == STREAMING; i++) {
        if (a->in_at == a->in_len && !input_next(a)) {
            if (a->stage == STREAMING)
                half_close(a);
            break;
        }
        const long n = http_send(a->connection, a->input + a->in_at, a->in_len - a->in_at);
        if (n == HTTP_AGAIN)
            return;
        if (n < 0) { /* the container may have ended before it read all of its input. Continue to read its output */
            a->half_closed = true;
            return;
        }
        a->in_at += (size_t)n;
    }
}

/* ---- stages ---- */

static void pump(struct attach *a);
static void ended_by_peer(struct attach *a);
static void on_ended(void *ud, const struct http_result *r);

static void wants(struct attach *a) {
    const bool writes = a->stage == REQUEST || (a->stage == STREAMING && !a->half_closed);
    if (a->watch && a->stage != OVER)
        loop_fd_change(a->watch, (a->stage == STARTING ? 0 : LOOP_READ) | (writes ? LOOP_WRITE : 0));
}

static void on_quiet(void *ud) {
    struct attach *a = ud;
    a->quiet = 0;
    ended_by_peer(a);
}

static void expect_quiet(struct attach *a) {
    loop_timer_stop(a->loop, a->quiet);
    a->quiet = loop_timer(a->loop, quiet_ms, on_quiet, a);
}

static bool take(struct attach *a, const char *data, size_t len) {
    if (a->quiet)
        expect_quiet(a);
    if (output_add(&a->said, data, len))
        return true;
    over(a, HTTP_BROKEN, a->said.why);
    return false;
}

static void stream_begins(struct attach *a) {
    a->stage = STREAMING;
    a->half_closed = !a->has_input;
    struct buf rest = a->head; /* the first output can arrive together with the response header */
    a->head = (struct buf)BUF_INIT;
    if (rest.len)
        take(a, rest.data, rest.len);
    buf_done(&rest);
}

static void on_started(void *ud, const struct http_result *r) {
    struct attach *a = ud;
    a->call = NULL;
    if (a->stage == OVER) {
        a->started |= r->sent;
        a->soon = loop_timer(a->loop, 0, on_over, a);
        return;
    }
    const bool ok = r->failure == HTTP_OK && ((r->status >= 200 && r->status < 300) || r->status == 304);
    a->started = r->sent && !(r->failure == HTTP_OK && r->status >= 400 && r->status < 500);
    if (!ok) {
        a->status = r->status;
        buf_clear(&a->head);
        buf_add(&a->head, r->body ? r->body : "", r->len);
        over(a, r->failure, r->failure == HTTP_OK ? "" : r->message);
        return;
    }
    stream_begins(a);
    pump(a);
}

/* Sends a request to start the container ("start") or to wait until it ends ("wait"). */
static void tell(struct attach *a, const char *what, int64_t timeout_ms, void (*done)(void *ud, const struct http_result *r)) {
    char path[300];
    snprintf(path, sizeof path, "/containers/%s/%s", a->container, what);
    a->call = engines_call(a->engines, &(struct engine_call){.node = a->node, .method = "POST", .path = path, .timeout_ms = timeout_ms, .done = done, .ud = a});
}

/* If a container has ended before quorate attaches to it, the engine does not close the connection, but waits for more output (containerAttach in moby's
 * daemon/attach.go, 28.5.2). So quorate sends a second request, which waits until the container has ended. */
static void wait_for_end(void *ud) {
    struct attach *a = ud;
    a->soon = 0;
    tell(a, "wait", wait_ms, on_ended);
}

static void on_ended(void *ud, const struct http_result *r) {
    struct attach *a = ud;
    a->call = NULL;
    if (a->stage == OVER)
        a->soon = loop_timer(a->loop, 0, on_over, a);
    else if (r->failure == HTTP_OK && (r->status == 200 || r->status == 404))
        expect_quiet(a);
    else
        a->soon = loop_timer(a->loop, quiet_ms, wait_for_end, a);
}

/* Called when the response header is complete. The status shows whether the engine accepted the request. */
static void head_taken(struct attach *a, size_t head_len) {
    if (sscanf(a->head.data, "HTTP/1.%*d %ld", &a->status) != 1) {
        over(a, HTTP_BROKEN, "the answer is not HTTP");
        return;
    }
    for (const char *line = strchr(a->head.data, '\n'); line; line = strchr(line + 1, '\n'))
        if (!strncasecmp(line + 1, "Content-Length:", 15))
            a->refusal_len = strtoull(line + 16, NULL, 10);
    memmove(a->head.data, a->head.data + head_len, a->head.len - head_len);
    a->head.len -= head_len;
    a->head.data[a->head.len] = 0;
    if (a->status != 101 && a->status != 200) {
        a->stage = REFUSAL; /* head_add reads the body */
    } else if (a->start) {
        a->stage = STARTING;
        tell(a, "start", engine_ms, on_started);
    } else {
        stream_begins(a);
        if (a->stage == STREAMING)
            wait_for_end(a);
    }
}

static bool head_add(struct attach *a, const char *data, size_t len) {
    buf_add(&a->head, data, len);
    if (a->head.over || a->head.len > max_head) {
        over(a, HTTP_BROKEN, "the engine's answer is too long");
        return false;
    }
    const char *end = a->stage == HEAD ? strstr(a->head.data, "\r\n\r\n") : NULL;
    if (end)
        head_taken(a, (size_t)(end + 4 - a->head.data));
    /* A connection can stay open after a refusal, so do not wait until the engine closes it. Without Content-Length, the first newline ends the body, because
     * the engine sends the error text as one line (postContainersAttach in moby's api/server/router/container/container_routes.go, 20.10 to 28) */
    if (a->stage == REFUSAL && (a->refusal_len ? a->head.len >= a->refusal_len : memchr(a->head.data, '\n', a->head.len) != NULL))
        over(a, HTTP_OK, "");
    return a->stage != OVER;
}

static void ended_by_peer(struct attach *a) {
    if (a->stage == STREAMING && output_is_cut(&a->said))
        over(a, HTTP_BROKEN, "the last part of the container's output did not arrive");
    else if (a->stage == STREAMING || a->stage == REFUSAL)
        over(a, HTTP_OK, "");
    else
        over(a, HTTP_BROKEN, "the connection was closed without an answer");
}

static void request_send(struct attach *a) {
    while (a->head_sent < a->head.len) {
        const long n = http_send(a->connection, a->head.data + a->head_sent, a->head.len - a->head_sent);
        if (n == HTTP_AGAIN)
            return;
        if (n < 0) {
            over(a, HTTP_BROKEN, "the connection was closed");
            return;
        }
        a->head_sent += (size_t)n;
    }
}

static void on_more(void *ud) {
    struct attach *a = ud;
    a->soon = 0;
    pump(a);
}

/* Reads until no data is left, because libcurl may have buffered data that poll() does not report (curl_easy_recv(3)). After `reads_a_turn` reads, other
 * callbacks run first. */
static void pump(struct attach *a) {
    static const size_t size = chunk;
    char *data = mem_alloc(size);
    long n = HTTP_AGAIN;
    if (a->stage == STREAMING)
        input_send(a);
    for (int i = 0; i < reads_a_turn && a->stage != OVER && a->stage != STARTING; i++) {
        n = http_recv(a->connection, data, size);
        if (n == HTTP_AGAIN)
            break;
        if (n == HTTP_GONE) {
            over(a, HTTP_BROKEN, "the connection was lost");
        } else if (!n) {
            ended_by_peer(a);
        } else if (a->stage == STREAMING) {
            if (!take(a, data, (size_t)n))
                break;
        } else if (!head_add(a, data, (size_t)n)) {
            break;
        }
    }
    free(data);
    if (a->stage == OVER)
        return;
    if (n > 0 && !a->soon && a->stage != STARTING)
        a->soon = loop_timer(a->loop, 0, on_more, a);
    wants(a);
}

static void on_fd(void *ud, unsigned events) {
    struct attach *a = ud;
    (void)events;
    if (a->stage == REQUEST) {
        request_send(a);
        if (a->stage != OVER && a->head_sent == a->head.len) {
            buf_clear(&a->head); /* the buffer is reused for the response */
            a->stage = HEAD;
        }
        wants(a);
        return;
    }
    pump(a);
}

static void on_connected(void *ud, struct http_request *connection, const char *prefix) {
    struct attach *a = ud;
    a->call = NULL;
    if (a->stage == OVER) {
        http_drop(connection);
        a->soon = loop_timer(a->loop, 0, on_over, a);
        return;
    }
    a->connection = connection;
    a->stage = REQUEST;
    buf_printf(&a->head, "POST %s/containers/%s/attach?stream=1&stdout=1&stderr=1%s HTTP/1.1\r\nHost: engine\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
               "Content-Length: 0\r\n\r\n", prefix, a->container, a->has_input ? "&stdin=1" : "");
    const int fd = http_fd(connection);
    if (fd < 0)
        over(a, HTTP_BROKEN, "the connection was lost");
    else
        a->watch = loop_fd_watch(a->loop, fd, LOOP_WRITE, on_fd, a);
}

static void on_no_connection(void *ud, const struct http_result *r) {
    struct attach *a = ud;
    a->call = NULL;
    if (a->stage == OVER)
        a->soon = loop_timer(a->loop, 0, on_over, a);
    else
        over(a, r->failure, r->message && *r->message ? r->message : "no connection");
}

/* ---- starting ---- */

static void on_deadline(void *ud) {
    struct attach *a = ud;
    a->deadline = 0;
    over(a, HTTP_TIMEOUT, a->stage == STREAMING ? "the container's output did not end in time" : "the engine did not answer in time");
}

static bool open_files(struct attach *a, const struct attach_spec *spec) {
    char why[400];
    struct stat st;
    if (spec->input_file) {
        a->in_fd = open(spec->input_file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
        if (a->in_fd < 0 || fstat(a->in_fd, &st) || !S_ISREG(st.st_mode)) {
            snprintf(why, sizeof why, "%s cannot be read: %s", spec->input_file, a->in_fd < 0 ? strerror(errno) : "it is not a regular file");
            over(a, HTTP_BROKEN, why);
            return false;
        }
    }
    if (spec->output_file && !output_to_file(&a->said, spec->output_file)) {
        over(a, HTTP_BROKEN, a->said.why);
        return false;
    }
    return true;
}

struct attach *attach_start(struct loop *l, struct engines *e, const struct attach_spec *spec) {
    struct attach *a = mem_alloc(sizeof *a);
    *a = (struct attach){.loop = l, .engines = e, .node = mem_strdup(spec->node), .container = mem_strdup(spec->container), .start = spec->start,
                         .has_input = spec->input_file || spec->input, .in_fd = -1, .head = BUF_INIT,
                         .done = spec->done, .ud = spec->ud};
    output_init(&a->said, spec->max_out ? spec->max_out : default_out, spec->max_err ? spec->max_err : default_err, spec->line, spec->ud);
    if (!spec->input_file && spec->input) {
        a->text_len = spec->input_len;
        a->text = mem_alloc(spec->input_len + 1);
        memcpy(a->text, spec->input, spec->input_len);
    }
    if (!open_files(a, spec))
        return a;
    if (spec->timeout_ms > 0)
        a->deadline = loop_timer(l, spec->timeout_ms, on_deadline, a);
    const struct engine_call call = {.node = spec->node, .timeout_ms = engine_ms, .done = on_no_connection, .connected = on_connected, .ud = a};
    a->call = engines_call(e, &call);
    return a;
}

void attach_cancel(struct attach *a) {
    over(a, HTTP_CANCELLED, "cancelled");
}
