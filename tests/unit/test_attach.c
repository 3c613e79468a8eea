/* Tests the two output streams of a container. The streams can be interleaved, split into pieces of any size, truncated, refused or larger than memory. */
#include "base/sha256.h"
#include "docker/attach.h"
#include "skip_time.h"

#include <linux/sockios.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

/* ---- a mock engine that serves the streams of containers. The container's name selects the engine's behaviour ---- */

struct server {
    pthread_t thread;
    int fd, started;
    size_t flood;    /* bytes of output */
    atomic_int refs; /* number of references: one for the test, and one for each open connection */
    atomic_bool ignores; /* the engine has received a request that gets no answer */
    atomic_bool upgraded, waited; /* the engine has answered a request to attach, or to wait for the end of a container */
};

static void leave(struct server *s) {
    if (atomic_fetch_sub(&s->refs, 1) == 1)
        free(s);
}

static void say(int fd, const void *data, size_t len) {
    for (const char *p = data; len;) {
        const ssize_t n = send(fd, p, len, MSG_NOSIGNAL);
        if (n <= 0)
            return;
        p += n;
        len -= (size_t)n;
    }
}

static void says(int fd, const char *text) {
    say(fd, text, strlen(text));
}

static void frame(int fd, int which, const void *data, size_t len) {
    const unsigned char head[8] = {(unsigned char)which, 0, 0, 0, (unsigned char)(len >> 24), (unsigned char)(len >> 16), (unsigned char)(len >> 8), (unsigned char)len};
    say(fd, head, sizeof head);
    say(fd, data, len);
}

static void echo(int fd) {
    char data[30000];
    size_t total = 0;
    for (ssize_t n; (n = recv(fd, data, sizeof data, 0)) > 0; total += (size_t)n)
        frame(fd, 1, data, (size_t)n);
    const int len = snprintf(data, sizeof data, "end of input after %zu bytes\n", total);
    frame(fd, 2, data, (size_t)len);
}

static void in_pieces(int fd) {
    static const char all[] = "\1\0\0\0\0\0\0\3abc\2\0\0\0\0\0\0\6no\nend\1\0\0\0\0\0\0\0\1\0\0\0\0\0\0\2d\n";
    for (size_t i = 0; i < sizeof all - 1; i++)
        say(fd, all + i, 1);
}

/* Sends a text byte by byte, and waits after each byte until the client has read it. */
static void drip(int fd, const char *text) {
    for (; *text; text++) {
        int unread = 1;
        say(fd, text, 1);
        for (long i = 0; unread && i < 10000000 && !ioctl(fd, SIOCOUTQ, &unread); i++)
            sched_yield();
    }
}

static void flood(int fd, size_t bytes) {
    static const char block[64 << 10];
    for (size_t i = 0; i < bytes; i += sizeof block)
        frame(fd, 1, block, sizeof block);
}

static void wait_for_end(int fd) {
    char c;
    while (recv(fd, &c, 1, 0) > 0) {
    }
}

static bool named(const char *request, const char *name) {
    char path[80];
    snprintf(path, sizeof path, "/containers/%s/attach?", name);
    return strstr(request, path) != NULL;
}

static void serve(struct server *s, int fd) {
    static const char upgraded[] = "HTTP/1.1 101 UPGRADED\r\nContent-Type: application/vnd.docker.raw-stream\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
    char request[4096];
    size_t len = 0;
    request[0] = 0;
    while (!strstr(request, "\r\n\r\n")) {
        const ssize_t n = recv(fd, request + len, sizeof request - 1 - len, 0);
        if (n <= 0)
            return;
        len += (size_t)n;
        request[len] = 0;
    }
    if (strstr(request, "/version")) {
        says(fd, "HTTP/1.1 200 OK\r\nContent-Length: 21\r\nConnection: close\r\n\r\n{\"ApiVersion\":\"1.41\"}");
    } else if (strstr(request, "/start")) {
        s->started++;
        says(fd, strstr(request, "/bad/") ? "HTTP/1.1 400 Bad Request\r\nContent-Length: 27\r\nConnection: close\r\n\r\n{\"message\":\"no such file\"}\n"
                                          : "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
    } else if (strstr(request, "/over/wait")) {
        says(fd, "HTTP/1.1 200 OK\r\nContent-Length: 16\r\nConnection: close\r\n\r\n{\"StatusCode\":0}");
        atomic_store(&s->waited, true);
    } else if (strstr(request, "/wait")) {
        wait_for_end(fd);
    } else if (named(request, "gone")) {
        says(fd, "HTTP/1.1 404 Not Found\r\nContent-Type: application/json\r\n\r\n{\"message\":\"No such container: gone\"}\n");
        wait_for_end(fd);
    } else if (named(request, "drip")) {
        drip(fd, upgraded);
        in_pieces(fd);
    } else if (named(request, "mute")) {
        atomic_store(&s->ignores, true);
        wait_for_end(fd);
    } else if (!named(request, "shut")) {
        says(fd, upgraded);
        atomic_store(&s->upgraded, true);
        if (named(request, "echo"))
            echo(fd);
        else if (named(request, "pieces"))
            in_pieces(fd);
        else if (named(request, "cut"))
            say(fd, "\1\0\0\0\0\0\0\11half", 12);
        else if (named(request, "cut-header"))
            say(fd, "\1\0\0\0\0\0\0\4half\1\0\0", 15);
        else if (named(request, "over"))
            wait_for_end(fd);
        else if (named(request, "terminal"))
            says(fd, "hello from a terminal\n");
        else if (named(request, "flood"))
            flood(fd, s->flood);
        else {
            frame(fd, 1, "begun\n", 6);
            wait_for_end(fd);
        }
    }
}

struct guest {
    struct server *server;
    int fd;
};

static void *serve_one(void *ud) {
    struct guest g = *(struct guest *)ud;
    free(ud);
    serve(g.server, g.fd);
    close(g.fd);
    leave(g.server);
    return NULL;
}

static void *accept_all(void *ud) {
    struct server *s = ud;
    for (int fd; (fd = accept(s->fd, NULL, NULL)) >= 0;) {
        struct guest *g = malloc(sizeof *g);
        pthread_t t;
        *g = (struct guest){s, fd};
        atomic_fetch_add(&s->refs, 1);
        pthread_create(&t, NULL, serve_one, g);
        pthread_detach(t);
    }
    return NULL;
}

/* ---- the bench ---- */

struct bench {
    struct server *server;
    struct loop *loop;
    struct http *http;
    struct engines *engines;
    char dir[64], in[90], out[90];
    /* results */
    bool over;
    enum http_failure failure;
    long status;
    char message[600], body[200], kept[200], err[200], lines[400], sha[65];
    uint64_t bytes;
    bool started;
};

static int setup(void **state) {
    struct bench *b = calloc(1, sizeof *b);
    b->server = calloc(1, sizeof *b->server);
    atomic_init(&b->server->refs, 1);
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    char url[120];
    strcpy(b->dir, "/tmp/quorate-attach-XXXXXX");
    assert_non_null(mkdtemp(b->dir));
    snprintf(at.sun_path, sizeof at.sun_path, "%s/s", b->dir);
    snprintf(b->in, sizeof b->in, "%s/in", b->dir);
    snprintf(b->out, sizeof b->out, "%s/out", b->dir);
    b->server->fd = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_int_equal(bind(b->server->fd, (struct sockaddr *)&at, sizeof at), 0);
    assert_int_equal(listen(b->server->fd, 16), 0);
    pthread_create(&b->server->thread, NULL, accept_all, b->server);
    b->loop = loop_new(clock_system());
    b->http = http_new(b->loop);
    b->engines = engines_new(b->loop, b->http, NULL);
    snprintf(url, sizeof url, "unix://%s", at.sun_path);
    engines_add(b->engines, &(struct engine_spec){.name = "node1", .endpoints = (const char *[]){url, NULL}});
    *state = b;
    return 0;
}

static int teardown(void **state) {
    struct bench *b = *state;
    char cmd[100];
    shutdown(b->server->fd, SHUT_RDWR);
    close(b->server->fd);
    pthread_join(b->server->thread, NULL);
    leave(b->server);
    engines_free(b->engines);
    http_free(b->http);
    assert_false(loop_once(b->loop));
    loop_free(b->loop);
    snprintf(cmd, sizeof cmd, "rm -rf %s", b->dir);
    assert_int_equal(system(cmd), 0);
    free(b);
    return 0;
}

static void on_line(void *ud, bool is_err, const char *line, size_t len) {
    struct bench *b = ud;
    const size_t at = strlen(b->lines);
    snprintf(b->lines + at, sizeof b->lines - at, "%s:%.*s|", is_err ? "err" : "out", (int)len, line);
}

static void on_done(void *ud, const struct attach_result *r) {
    struct bench *b = ud;
    b->over = true;
    b->failure = r->failure;
    b->status = r->status;
    b->started = r->started;
    b->bytes = r->bytes;
    snprintf(b->message, sizeof b->message, "%s", r->message);
    snprintf(b->body, sizeof b->body, "%.*s", (int)r->body_len, r->body);
    snprintf(b->kept, sizeof b->kept, "%.*s", (int)r->out->len, r->out->data);
    snprintf(b->err, sizeof b->err, "%.*s", (int)r->err->len, r->err->data);
    memcpy(b->sha, r->sha256, sizeof b->sha);
}

static void start(struct bench *b, struct attach_spec spec) {
    b->over = false;
    spec.node = "node1";
    spec.line = on_line;
    spec.done = on_done;
    spec.ud = b;
    if (!spec.timeout_ms)
        spec.timeout_ms = 60000;
    attach_start(b->loop, b->engines, &spec);
}

static void wait_for(const struct bench *b) {
    while (!b->over)
        assert_true(loop_once(b->loop));
}

static void attach(struct bench *b, struct attach_spec spec) {
    start(b, spec);
    wait_for(b);
}

static long peak_kib(void) {
    struct rusage u;
    getrusage(RUSAGE_SELF, &u);
    return u.ru_maxrss;
}

/* ---- tests ---- */

static void streams_are_separated_at_any_size_of_the_pieces(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "pieces"});
    assert_int_equal(b->failure, HTTP_OK);
    assert_int_equal(b->status, 101);
    assert_string_equal(b->kept, "abcd\n");
    assert_string_equal(b->err, "no\nend");
    assert_string_equal(b->lines, "err:no|out:abcd|err:end|");
    assert_int_equal(b->bytes, 5);
}

static void the_head_of_an_answer_is_read_at_any_size_of_the_pieces(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "drip"});
    assert_int_equal(b->failure, HTTP_OK);
    assert_int_equal(b->status, 101);
    assert_string_equal(b->kept, "abcd\n");
}

static void the_container_gets_the_input_and_its_end(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "echo", .input = "a few\nwords", .input_len = 11});
    assert_string_equal(b->kept, "a few\nwords");
    assert_string_equal(b->err, "end of input after 11 bytes\n");
    b->over = false;
    attach(b, (struct attach_spec){.container = "echo", .input = "a few\nwords", .input_len = 11, .max_out = 7});
    assert_string_equal(b->kept, "a few\nw");
}

static void files_are_sent_and_received_without_loss(void **state) {
    struct bench *b = *state;
    const size_t size = getenv("QUORATE_FEW") ? 2 << 20 : 40 << 20;
    char *data = malloc(size), hex[65];
    for (size_t i = 0; i < size; i++)
        data[i] = (char)(i * 2654435761u >> 13);
    FILE *f = fopen(b->in, "w");
    assert_int_equal(fwrite(data, 1, size, f), size);
    fclose(f);
    sha256_hex(data, size, hex);
    free(data);
    attach(b, (struct attach_spec){.container = "echo", .input_file = b->in, .output_file = b->out});
    assert_int_equal(b->failure, HTTP_OK);
    assert_int_equal(b->bytes, size);
    assert_string_equal(b->sha, hex);
    assert_string_equal(b->lines + strlen(b->lines) - 7, " bytes|");
    struct stat st;
    assert_int_equal(stat(b->out, &st), 0);
    assert_int_equal(st.st_size, size);
    assert_int_equal(st.st_mode & 0777, 0600);
}

static void a_large_output_needs_little_memory(void **state) {
    struct bench *b = *state;
    b->server->flood = (size_t)(getenv("QUORATE_FEW") ? 8 : 400) << 20;
    const long before = peak_kib();
    attach(b, (struct attach_spec){.container = "flood", .output_file = "/dev/null"});
    assert_int_equal(b->bytes, b->server->flood);
    assert_true(peak_kib() - before < 64 << 10);
}

static void a_container_is_started_after_quorate_has_attached_to_it(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "echo", .start = true, .input = "x", .input_len = 1});
    assert_int_equal(b->server->started, 1);
    assert_true(b->started);
    assert_string_equal(b->kept, "x");
}

static void a_container_that_does_not_start_is_reported_with_the_reason(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "bad", .start = true});
    assert_int_equal(b->failure, HTTP_OK);
    assert_int_equal(b->status, 400);
    assert_string_equal(b->body, "{\"message\":\"no such file\"}\n");
    assert_false(b->started);
}

/* After the engine has reported the end of the container, the client waits until no output has arrived for 3 s. This function skips these 3 s. If the client
 * reads the engine's answer only after the skip, the client waits for 3 s of real time. */
static void skip_quiet_time(struct bench *b, atomic_bool *answered) {
    while (!atomic_load(answered))
        turn_briefly(b->loop);
    for (int i = 0; i < 10; i++)
        turn_briefly(b->loop);
    skip_seconds(3);
}

/* The container has ended before the client attaches, and the engine keeps its streams open. */
static void quorate_does_not_wait_for_a_container_that_has_already_ended(void **state) {
    struct bench *b = *state;
    start(b, (struct attach_spec){.container = "over"});
    skip_quiet_time(b, &b->server->upgraded);
    skip_quiet_time(b, &b->server->waited);
    wait_for(b);
    assert_int_equal(b->failure, HTTP_OK);
    assert_int_equal(b->status, 101);
    assert_false(b->started);
}

static void a_refusal_is_reported_although_the_connection_stays_open(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "gone"});
    assert_int_equal(b->status, 404);
    assert_string_equal(b->body, "{\"message\":\"No such container: gone\"}\n");
}

static void an_interrupted_stream_is_a_failure(void **state) {
    struct bench *b = *state;
    static const char *const containers[] = {"cut", "cut-header"};
    for (size_t i = 0; i < sizeof containers / sizeof *containers; i++) {
        attach(b, (struct attach_spec){.container = containers[i]});
        assert_int_equal(b->failure, HTTP_BROKEN);
        assert_string_equal(b->message, "the last part of the container's output did not arrive");
        assert_string_equal(b->kept, "half");
    }
}

static void a_connection_that_closes_without_an_answer_is_a_failure(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "shut"});
    assert_int_equal(b->failure, HTTP_BROKEN);
    assert_string_equal(b->message, "the connection was closed without an answer");
}

static void the_output_of_a_terminal_is_refused(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "terminal"});
    assert_int_equal(b->failure, HTTP_BROKEN);
    assert_non_null(strstr(b->message, "only the output of containers without a terminal"));
}

static void engines_and_containers_have_a_time_limit(void **state) {
    struct bench *b = *state;
    start(b, (struct attach_spec){.container = "mute", .timeout_ms = 30000});
    while (!atomic_load(&b->server->ignores))
        turn_briefly(b->loop);
    skip_seconds(30);
    wait_for(b);
    assert_int_equal(b->failure, HTTP_TIMEOUT);
    assert_string_equal(b->message, "the engine did not answer in time");
    b->over = false;
    start(b, (struct attach_spec){.container = "endless", .timeout_ms = 30000});
    while (!*b->lines)
        assert_true(loop_once(b->loop));
    skip_seconds(30);
    wait_for(b);
    assert_int_equal(b->failure, HTTP_TIMEOUT);
    assert_string_equal(b->message, "the container's output did not end in time");
}

static void unusable_files_are_reported_before_any_request(void **state) {
    struct bench *b = *state;
    attach(b, (struct attach_spec){.container = "echo", .start = true, .input_file = b->dir});
    assert_int_equal(b->failure, HTTP_BROKEN);
    assert_non_null(strstr(b->message, "it is not a regular file"));
    b->over = false;
    attach(b, (struct attach_spec){.container = "echo", .start = true, .output_file = "/nowhere/out"});
    assert_string_equal(b->message, "/nowhere/out cannot be written: No such file or directory");
    assert_int_equal(b->server->started, 0);
}

static void test_a_full_disk_is_a_failure(void **state) {
    struct bench *b = *state;
    b->server->flood = 1 << 20;
    attach(b, (struct attach_spec){.container = "flood", .output_file = "/dev/full"});
    assert_int_equal(b->failure, HTTP_BROKEN);
    assert_string_equal(b->message, "/dev/full could not be written: No space left on device");
}

struct to_cancel {
    const struct bench *bench;
    struct attach *attach;
};

static void cancel(void *ud) {
    const struct to_cancel *c = ud;
    if (!c->bench->over) /* the connection can end in the same iteration of the loop in which this timer fires */
        attach_cancel(c->attach);
}

static void attaching_can_be_cancelled_at_any_time(void **state) {
    struct bench *b = *state;
    static const char *const names[] = {"mute", "endless", "echo"};
    for (int64_t ms = 0; ms < 3; ms++)
        for (size_t i = 0; i < 3; i++) {
            b->over = false;
            struct attach *a = attach_start(b->loop, b->engines, &(struct attach_spec){.node = "node1", .container = names[i], .input = i == 2 ? "" : NULL, .start = i == 2,
                                            .done = on_done, .ud = b});
            struct to_cancel c = {b, a};
            const uint64_t t = loop_timer(b->loop, ms, cancel, &c);
            while (!b->over)
                assert_true(loop_once(b->loop));
            loop_timer_stop(b->loop, t);
            assert_true(b->failure == HTTP_CANCELLED || (i == 2 && b->failure == HTTP_OK));
        }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(streams_are_separated_at_any_size_of_the_pieces, setup, teardown),
        cmocka_unit_test_setup_teardown(the_head_of_an_answer_is_read_at_any_size_of_the_pieces, setup, teardown),
        cmocka_unit_test_setup_teardown(the_container_gets_the_input_and_its_end, setup, teardown),
        cmocka_unit_test_setup_teardown(files_are_sent_and_received_without_loss, setup, teardown),
        cmocka_unit_test_setup_teardown(a_large_output_needs_little_memory, setup, teardown),
        cmocka_unit_test_setup_teardown(a_container_is_started_after_quorate_has_attached_to_it, setup, teardown),
        cmocka_unit_test_setup_teardown(a_container_that_does_not_start_is_reported_with_the_reason, setup, teardown),
        cmocka_unit_test_setup_teardown(quorate_does_not_wait_for_a_container_that_has_already_ended, setup, teardown),
        cmocka_unit_test_setup_teardown(a_refusal_is_reported_although_the_connection_stays_open, setup, teardown),
        cmocka_unit_test_setup_teardown(an_interrupted_stream_is_a_failure, setup, teardown),
        cmocka_unit_test_setup_teardown(a_connection_that_closes_without_an_answer_is_a_failure, setup, teardown),
        cmocka_unit_test_setup_teardown(the_output_of_a_terminal_is_refused, setup, teardown),
        cmocka_unit_test_setup_teardown(engines_and_containers_have_a_time_limit, setup, teardown),
        cmocka_unit_test_setup_teardown(unusable_files_are_reported_before_any_request, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_full_disk_is_a_failure, setup, teardown),
        cmocka_unit_test_setup_teardown(attaching_can_be_cancelled_at_any_time, setup, teardown),
    };
    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
