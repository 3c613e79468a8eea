/* Connections to engines. quorate tries the endpoints of a node in order. All waiting calls share one search, and an error names each endpoint. Some tests
 * need an sshd. */
#include "base/arena.h"
#include "docker/engines.h"
#include "io/process.h"
#include "skip_time.h"
#include "sshd.h"
#include "wire.h"

#include <dirent.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

struct call {
    bool over;
    struct http_result r; /* the texts of the result are copied to the fields below */
    char *body, *message;
};

struct bench {
    struct loop *loop;
    struct http *http;
    struct shells *shells;
    struct engines *engines;
    struct wire *tcp, *unix_socket, *mute;
    char dir[64], runtime[80], socket[80];
    char to_tcp[64], to_socket[100], to_mute[64], to_nobody[64];
    struct sshd sshd;
    char to_ssh[140];
};

static int setup(void **state) {
    struct bench *b = calloc(1, sizeof *b);
    strcpy(b->dir, "/tmp/quorate-engines-XXXXXX");
    assert_non_null(mkdtemp(b->dir));
    snprintf(b->runtime, sizeof b->runtime, "%s/run", b->dir);
    snprintf(b->socket, sizeof b->socket, "%s/docker.sock", b->dir);
    b->tcp = wire_start(&(struct wire_spec){.api_version = "1.38"});
    b->unix_socket = wire_start(&(struct wire_spec){.path = b->socket, .api_version = "1.70"});
    b->mute = wire_start(&(struct wire_spec){.mute = true});
    snprintf(b->to_tcp, sizeof b->to_tcp, "tcp://127.0.0.1:%d", wire_port(b->tcp));
    snprintf(b->to_mute, sizeof b->to_mute, "tcp://127.0.0.1:%d", wire_port(b->mute));
    snprintf(b->to_nobody, sizeof b->to_nobody, "tcp://127.0.0.1:%d", wire_dead_port());
    snprintf(b->to_socket, sizeof b->to_socket, "unix://%s", b->socket);
    b->loop = loop_new(clock_system());
    b->http = http_new(b->loop);
    b->shells = shells_new(b->loop, b->runtime);
    b->engines = engines_new(b->loop, b->http, b->shells);
    *state = b;
    return 0;
}

static void remove_dir(const char *dir) {
    char cmd[128];
    snprintf(cmd, sizeof cmd, "rm -rf %s", dir);
    assert_int_equal(system(cmd), 0);
}

static int teardown(void **state) {
    struct bench *b = *state;
    if (b->engines)
        engines_free(b->engines);
    if (b->shells)
        shells_free(b->shells);
    assert_int_not_equal(access(b->runtime, F_OK), 0); /* the folder was removed */
    sshd_stop(&b->sshd);
    http_free(b->http);
    assert_false(loop_once(b->loop));
    loop_free(b->loop);
    wire_stop(b->tcp);
    wire_stop(b->unix_socket);
    wire_stop(b->mute);
    remove_dir(b->dir);
    free(b);
    return 0;
}

static void add(struct bench *b, const char *name, const char *first, const char *second) {
    const char *endpoints[] = {first, second, NULL};
    engines_add(b->engines, &(struct engine_spec){.name = name, .endpoints = endpoints, .ssh_config = *b->sshd.config ? b->sshd.config : NULL});
}

static void on_done(void *ud, const struct http_result *r) {
    struct call *c = ud;
    assert_false(c->over);
    c->over = true;
    c->r = *r;
    c->body = mem_strdup(r->body ? r->body : "");
    c->message = mem_strdup(r->message);
}

static void forget(struct call *c) {
    free(c->body);
    free(c->message);
    *c = (struct call){0};
}

static struct engine_request *start(struct bench *b, struct call *c, const char *node, const char *path, int64_t ms) {
    forget(c);
    struct engine_request *r = engines_call(
        b->engines, &(struct engine_call){.node = node, .method = "GET", .path = path, .timeout_ms = ms, .done = on_done, .ud = c});
    assert_false(c->over); /* the callback must run only after the call has returned */
    return r;
}

static void wait_for(struct bench *b, const struct call *c) {
    while (!c->over)
        assert_true(loop_once(b->loop));
}

static void call(struct bench *b, struct call *c, const char *node, const char *path, int64_t ms) {
    start(b, c, node, path, ms);
    wait_for(b, c);
}

static void assert_ok(const struct call *c, const char *body) {
    assert_string_equal(c->message, "");
    assert_int_equal(c->r.failure, HTTP_OK);
    assert_int_equal(c->r.status, 200);
    assert_string_equal(c->body, body);
}

/* ---- the search for an endpoint ---- */

static void the_first_endpoint_that_answers_is_used(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    add(b, "n", b->to_nobody, b->to_socket);
    for (int i = 0; i < 3; i++) {
        call(b, &c, "n", "/hello", 0);
        assert_ok(&c, "hello");
    }
    assert_int_equal(wire_looks(b->unix_socket), 1);
    assert_null(engines_unreached(b->engines, "n"));
    forget(&c);
}

static void ask_newest(struct bench *b, struct call *c, const char *node) {
    forget(c);
    engines_call(b->engines, &(struct engine_call){.node = node, .method = "GET", .path = "/request", .newest_api = true, .done = on_done, .ud = c});
    wait_for(b, c);
}

static void the_newest_common_api_version_is_used(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    add(b, "old", b->to_tcp, NULL);
    add(b, "new", b->to_socket, NULL);
    call(b, &c, "old", "/request", 0);
    assert_non_null(strstr(c.body, "GET /v1.38/request HTTP/1.1"));
    call(b, &c, "new", "/request", 0);
    assert_non_null(strstr(c.body, "GET /v1.51/request HTTP/1.1"));
    ask_newest(b, &c, "old");
    assert_non_null(strstr(c.body, "GET /v1.38/request HTTP/1.1"));
    ask_newest(b, &c, "new");
    assert_non_null(strstr(c.body, "GET /v1.70/request HTTP/1.1"));
    forget(&c);
}

/* From API 1.42 on, a manager also asks the swarm for volumes.
 * That request takes up to 20 s if the swarm has no leader (see docker/volume_wire.c). */
static void volumes_are_requested_with_an_api_version_before_1_42_if_the_engine_supports_one(void **state) {
    static const char *const cases[][3] = {{"1.24", "1.51", "/v1.41/volumes/x"}, {"1.44", "1.51", "/v1.51/volumes/x"}, {"1.12", "1.39", "/v1.39/volumes/x"}};
    struct bench *b = *state;
    struct call c = {0};
    for (size_t i = 0; i < 3; i++) {
        struct wire *w = wire_start(&(struct wire_spec){.min_api_version = cases[i][0], .api_version = cases[i][1]});
        char to[64], name[8];
        snprintf(to, sizeof to, "tcp://127.0.0.1:%d", wire_port(w));
        snprintf(name, sizeof name, "n%zu", i);
        add(b, name, to, NULL);
        call(b, &c, name, "/volumes/x", 0);
        assert_string_equal(c.body, cases[i][2]);
        wire_stop(w);
    }
    forget(&c);
}

static void without_a_common_api_version_both_ranges_are_reported(void **state) {
    static const char *const cases[][3] = {
        {"1.60", "1.72", "the engine supports API versions 1.60 to 1.72, but this quorate supports 1.24 to 1.51 (use a newer quorate)"},
        {"", "1.22", "the engine supports API versions up to 1.22, but this quorate supports 1.24 to 1.51 (a swarm needs Docker Engine 1.12 or later)"}};
    struct bench *b = *state;
    struct call c = {0};
    for (size_t i = 0; i < 2; i++) {
        struct wire *w = wire_start(&(struct wire_spec){.min_api_version = cases[i][0], .api_version = cases[i][1]});
        char to[64], want[400];
        snprintf(to, sizeof to, "tcp://127.0.0.1:%d", wire_port(w));
        add(b, cases[i][1], to, NULL);
        call(b, &c, cases[i][1], "/hello", 0);
        snprintf(want, sizeof want, "%s: %s", to, cases[i][2]);
        assert_string_equal(c.message, want);
        assert_false(c.r.sent);
        wire_stop(w);
    }
    forget(&c);
}

/* A proxy such as https://github.com/Tecnativa/docker-socket-proxy can refuse GET /version or GET /_ping. An engine can answer one of these
 * requests late (see docker/engine_connection.h). */
static void one_answer_to_version_or_ping_is_enough(void **state) {
    static const struct {
        struct wire_spec spec;
        int (*unanswered)(const struct wire *w); /* counts the requests that get no answer */
        int seconds;                             /* seconds until quorate continues without the missing answer */
        const char *request;
    } cases[] = {
        {{.api_version = "1.45", .ping_status = 403}, NULL, 0, "GET /v1.45/request "},
        {{.api_version = "1.45", .ping_hangs = true}, NULL, 0, "GET /v1.45/request "},
        {{.api_version = "1.60", .version_status = 403}, NULL, 0, "GET /v1.51/request "},
        {{.api_version = "1.60", .version_closes = true}, NULL, 0, "GET /v1.51/request "},
        {{.api_version = "1.60", .version_hangs = true}, wire_looks, 2, "GET /v1.51/request "},
        {{.api_version = NULL}, NULL, 0, "GET /request "}, /* if the API version is unknown, the path of the request has no version */
    };
    struct bench *b = *state;
    struct call c = {0};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct wire *w = wire_start(&cases[i].spec);
        char to[64], name[8];
        snprintf(to, sizeof to, "tcp://127.0.0.1:%d", wire_port(w));
        snprintf(name, sizeof name, "n%zu", i);
        add(b, name, to, NULL);
        start(b, &c, name, "/request", 60000);
        while (cases[i].unanswered && !cases[i].unanswered(w))
            turn_briefly(b->loop);
        skip_seconds(cases[i].seconds);
        wait_for(b, &c);
        assert_int_equal(c.r.failure, HTTP_OK);
        assert_non_null(strstr(c.body, cases[i].request));
        wire_stop(w);
    }
    forget(&c);
}

static void a_body_is_sent_as_json(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    add(b, "n", b->to_tcp, NULL);
    engines_call(b->engines, &(struct engine_call){.node = "n", .method = "POST", .path = "/request", .body = "{}", .done = on_done, .ud = &c});
    wait_for(b, &c);
    assert_non_null(strstr(c.body, "POST /v1.38/request"));
    assert_non_null(strstr(c.body, "Content-Type: application/json\r\n"));
    assert_non_null(strstr(c.body, "\r\n\r\n{}"));
    forget(&c);
}

static void without_a_working_endpoint_each_endpoint_is_reported_with_its_reason(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    char want[400];
    add(b, "n", b->to_nobody, "unix:///no/such/socket");
    call(b, &c, "n", "/hello", 0);
    snprintf(want, sizeof want, "%s: connection refused; unix:///no/such/socket: there is no such socket", b->to_nobody);
    assert_string_equal(c.message, want);
    assert_int_equal(c.r.failure, HTTP_CONNECT);
    assert_false(c.r.sent);
    assert_true(c.r.is_port_closed);
    assert_string_equal(engines_unreached(b->engines, "n"), want);
    call(b, &c, "n", "/hello", 0); /* a second call must give the same error */
    assert_string_equal(c.message, want);
    forget(&c);
}

static void an_engine_that_refuses_version_and_ping_is_not_usable(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    struct wire *w = wire_start(&(struct wire_spec){.version_status = 503, .ping_status = 503});
    char to[64], want[400];
    snprintf(to, sizeof to, "tcp://127.0.0.1:%d", wire_port(w));
    add(b, "n", to, NULL);
    call(b, &c, "n", "/hello", 0);
    snprintf(want, sizeof want, "%s: GET /_ping answered 503: OK", to);
    assert_string_equal(c.message, want);
    assert_int_equal(c.r.failure, HTTP_BROKEN);
    assert_false(c.r.sent);
    wire_stop(w);
    forget(&c);
}

static void unknown_nodes_and_nodes_without_an_endpoint_are_reported(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    add(b, "n", NULL, NULL);
    call(b, &c, "n", "/hello", 0);
    assert_string_equal(c.message, "the site has no URL for its engine");
    call(b, &c, "nobody", "/hello", 0);
    assert_string_equal(c.message, "the site does not have this node");
    assert_int_equal(c.r.failure, HTTP_CONNECT);
    assert_true(engines_has(b->engines, "n"));
    assert_false(engines_has(b->engines, "nobody"));
    engines_cancel(start(b, &c, "nobody", "/hello", 0));
    wait_for(b, &c);
    assert_int_equal(c.r.failure, HTTP_CANCELLED);
    forget(&c);
}

static void an_engine_that_does_not_answer_uses_up_the_time_limit_of_the_call(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    char want[400];
    add(b, "n", b->to_nobody, b->to_mute);
    const int64_t from = loop_now(b->loop);
    start(b, &c, "n", "/hello", 4000); /* less than the 5 s that quorate waits for the answer of each endpoint */
    while (!wire_connections(b->mute))
        turn_briefly(b->loop);
    assert_false(c.over);
    skip_seconds(4);
    wait_for(b, &c);
    assert_true(loop_now(b->loop) - from >= 4000);
    assert_int_equal(c.r.failure, HTTP_TIMEOUT);
    assert_false(c.r.sent);
    snprintf(want, sizeof want, "quorate could not reach the engine in time: %s: connection refused; %s: no answer yet", b->to_nobody, b->to_mute);
    assert_string_equal(c.message, want);
    assert_false(c.r.is_port_closed);
    forget(&c);
}

static void many_calls_share_one_search(void **state) {
    struct bench *b = *state;
    struct call each[20] = {0};
    add(b, "n", b->to_nobody, b->to_tcp);
    add(b, "dead", b->to_mute, NULL);
    for (int i = 0; i < 20; i++)
        start(b, &each[i], i % 2 ? "n" : "dead", "/hello", i % 2 ? 0 : 4000);
    for (int i = 1; i < 20; i += 2)
        wait_for(b, &each[i]);
    while (!wire_connections(b->mute))
        turn_briefly(b->loop);
    skip_seconds(4);
    for (int i = 0; i < 20; i++) {
        wait_for(b, &each[i]);
        assert_int_equal(each[i].r.failure, i % 2 ? HTTP_OK : HTTP_TIMEOUT);
        forget(&each[i]);
    }
    assert_int_equal(wire_looks(b->tcp), 1);
    assert_in_range(wire_connections(b->mute), 1, 2); /* the search sends one or two requests */
}

struct again {
    struct bench *b;
    struct call first, second, other;
    struct engine_request *cancel;
};

static void call_again(void *ud, const struct http_result *r) {
    struct again *a = ud;
    engines_cancel(a->cancel);
    start(a->b, &a->second, "n", "/hello", 0);
    on_done(&a->first, r); /* the result must stay valid until the callback returns */
}

static void a_callback_can_start_a_call_and_cancel_other_failed_calls(void **state) {
    struct bench *b = *state;
    struct again a = {.b = b};
    add(b, "n", b->to_nobody, NULL);
    a.cancel = start(b, &a.other, "n", "/hello", 0);
    engines_call(b->engines, &(struct engine_call){.node = "n", .method = "GET", .path = "/x", .done = call_again, .ud = &a});
    wait_for(b, &a.first);
    wait_for(b, &a.second);
    wait_for(b, &a.other);
    assert_string_equal(a.first.message, a.second.message);
    assert_int_equal(a.other.r.failure, HTTP_CANCELLED);
    forget(&a.first);
    forget(&a.second);
    forget(&a.other);
}

/* ---- lost connections ---- */

static void a_lost_endpoint_is_replaced_during_the_call(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    char path[100], to[110];
    snprintf(path, sizeof path, "%s/first.sock", b->dir);
    snprintf(to, sizeof to, "unix://%s", path);
    struct wire *w = wire_start(&(struct wire_spec){.path = path});
    add(b, "n", to, b->to_socket);
    call(b, &c, "n", "/hello", 0);
    assert_ok(&c, "hello");
    assert_int_equal(wire_requests(b->unix_socket), 0);
    wire_stop(w);
    call(b, &c, "n", "/hello", 0);
    assert_ok(&c, "hello");
    assert_int_equal(wire_requests(b->unix_socket), 1);
    w = wire_start(&(struct wire_spec){.path = path}); /* while the second endpoint works, quorate does not try the first endpoint again */
    call(b, &c, "n", "/hello", 0);
    assert_int_equal(wire_requests(b->unix_socket), 2);
    wire_stop(w);
    forget(&c);
}

static void a_request_that_may_have_reached_the_engine_is_not_repeated(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    add(b, "n", b->to_tcp, b->to_socket);
    engines_call(b->engines, &(struct engine_call){.node = "n", .method = "POST", .path = "/close", .done = on_done, .ud = &c});
    wait_for(b, &c);
    assert_int_equal(c.r.failure, HTTP_BROKEN);
    assert_true(c.r.sent);
    assert_int_equal(wire_requests(b->tcp) + wire_requests(b->unix_socket), 1);
    call(b, &c, "n", "/hello", 0);
    assert_ok(&c, "hello");
    assert_int_equal(wire_looks(b->tcp), 2); /* quorate asks for the version again after a failure */
    forget(&c);
}

static void a_cancelled_call_reports_this_in_any_state(void **state) {
    struct bench *b = *state;
    struct call finding = {0}, asking = {0};
    add(b, "mute", b->to_mute, NULL);
    add(b, "n", b->to_tcp, NULL);
    struct engine_request *f = start(b, &finding, "mute", "/hello", 0), *a = start(b, &asking, "n", "/silent", 0);
    while (!wire_requests(b->tcp))
        turn_briefly(b->loop);
    engines_cancel(f);
    engines_cancel(f);
    engines_cancel(a);
    engines_cancel(a);
    wait_for(b, &finding);
    wait_for(b, &asking);
    assert_int_equal(finding.r.failure, HTTP_CANCELLED);
    assert_false(finding.r.sent);
    assert_int_equal(asking.r.failure, HTTP_CANCELLED);
    assert_true(asking.r.sent);
    forget(&finding);
    forget(&asking);
}

static void freeing_the_engines_drops_active_calls_without_a_callback(void **state) {
    struct bench *b = *state;
    struct call finding = {0}, asking = {0}, nowhere = {0};
    add(b, "mute", b->to_mute, NULL);
    add(b, "n", b->to_tcp, NULL);
    start(b, &finding, "mute", "/hello", 0);
    start(b, &asking, "n", "/silent", 0);
    while (!wire_requests(b->tcp))
        turn_briefly(b->loop);
    start(b, &nowhere, "nobody", "/hello", 0);
    engines_free(b->engines);
    b->engines = NULL;
    assert_false(loop_once(b->loop));
    assert_false(finding.over || asking.over || nowhere.over);
}

/* ---- URLs and the environment ---- */

static void urls_are_checked_without_a_request(void **state) {
    (void)state;
    static const char *const good[] = {"unix:///var/run/docker.sock", "tcp://node1:2376",      "tcp://10.0.0.1:2375/",  "tcp://[fd00::1]:2376",
                                       "ssh://node1",                 "ssh://root@node1:2222", "ssh://a@[::1]:22/run/d.sock"};
    static const struct {
        const char *url, *why;
    } bad[] = {
        {"", "it must begin with unix://, tcp:// or ssh://"},
        {"node1:2376", "it must begin with unix://, tcp:// or ssh://"},
        {"http://node1:2376", "it must begin with unix://, tcp:// or ssh://"},
        {"unix://docker.sock", "the path of a socket must begin with /"},
        {"tcp://node1", "it has no port (usually 2376 with TLS, or 2375 without TLS)"},
        {"tcp://:2376", "its host is empty or begins with '-'"},
        {"tcp://node1:0", "its port is not a number from 1 to 65535"},
        {"tcp://node1:65536", "its port is not a number from 1 to 65535"},
        {"tcp://node1:2376x", "its port is not a number from 1 to 65535"},
        {"tcp://fd00::1:2376", "it has too many ':'. An IPv6 address must be in brackets"},
        {"tcp://[fd00::1:2376", "an IPv6 address must have the form [ADDRESS] or [ADDRESS]:PORT"},
        {"ssh://", "its host is empty or begins with '-'"},
        {"ssh://-oProxyCommand=x", "its host is empty or begins with '-'"},
        {"ssh://@node1", "its user is empty or begins with '-'"},
        {"ssh://-l@node1", "its user is empty or begins with '-'"},
        {"ssh://me:secret@node1", "ssh cannot use a password in a URL. Use a key"},
        {"ssh://node1/a:b", "the path of its socket must not contain ':'"},
        {"ssh://node 1", "it contains a space or a control character"},
        {"tcp://node1:2376\n", "it contains a space or a control character"},
    };
    const char *why = NULL;
    for (size_t i = 0; i < sizeof good / sizeof *good; i++)
        assert_true(engines_check_url(good[i], &why));
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_false(engines_check_url(bad[i].url, &why));
        assert_string_equal(why, bad[i].why);
    }
}

static void a_url_can_have_a_path_for_all_requests(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    char url[80];
    snprintf(url, sizeof url, "%s/status/200/", b->to_tcp);
    add(b, "n", url, NULL);
    call(b, &c, "n", "/status/500", 0);
    assert_int_equal(c.r.status, 200);
    forget(&c);
}

static void an_error_names_the_setting_that_selects_the_engine(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    const char *const urls[] = {"unix:///no/such/socket", NULL};
    engines_add(b->engines, &(struct engine_spec){.name = "n", .endpoints = urls, .source = "from DOCKER_HOST"});
    call(b, &c, "n", "/hello", 0);
    assert_string_equal(c.message, "unix:///no/such/socket, from DOCKER_HOST: there is no such socket");
    forget(&c);
}

static void commands_run_where_a_shell_is_available(void **state) {
    struct bench *b = *state;
    add(b, "tcp", b->to_tcp, NULL);
    add(b, "unix", b->to_tcp, b->to_socket);
    add(b, "ssh", b->to_tcp, "ssh://me@host:2222");
    assert_int_equal(shells_kind(b->shells, "tcp"), SHELL_NONE);
    assert_int_equal(shells_kind(b->shells, "nobody"), SHELL_NONE);
    assert_int_equal(shells_kind(b->shells, "unix"), SHELL_LOCAL);
    assert_int_equal(shells_kind(b->shells, "ssh"), SHELL_SSH);
}

static void an_answer_that_rejects_quorate_proves_that_the_machine_runs(void **state) {
    static const struct {
        struct wire_spec wire;
        bool is_refused;
    } cases[] = {{{.version_status = 403, .ping_status = 403}, true},
                 {{.version_status = 503, .ping_status = 503}, false},
                 {{.api_version = "1.12"}, true},
                 {{.greeting = "SSH-2.0-OpenSSH_9.2\r\n"}, true}};
    struct bench *b = *state;
    struct call c = {0};
    char url[64];
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct wire *w = wire_start(&cases[i].wire);
        snprintf(url, sizeof url, "tcp://127.0.0.1:%d", wire_port(w));
        add(b, url, url, b->to_nobody);
        call(b, &c, url, "/hello", 0);
        assert_int_not_equal(c.r.failure, HTTP_OK);
        assert_int_equal(c.r.refused, cases[i].is_refused);
        wire_stop(w);
    }
    struct wire *plain = wire_start(&(struct wire_spec){.greeting = "HTTP/1.1 400 Bad Request\r\n\r\n"});
    snprintf(url, sizeof url, "tcp://127.0.0.1:%d", wire_port(plain));
    engines_add(b->engines, &(struct engine_spec){.name = "tls", .endpoints = (const char *[]){url, NULL}, .tls.is_on = true});
    call(b, &c, "tls", "/hello", 0);
    assert_true(c.r.failure == HTTP_TLS && c.r.refused);
    wire_stop(plain);
    forget(&c);
}

/* ---- ssh ---- */

static void start_sshd(struct bench *b, const char *options) {
    sshd_start(&b->sshd, b->loop, b->dir, options);
    snprintf(b->to_ssh, sizeof b->to_ssh, "ssh://127.0.0.1:%d%s", b->sshd.port, b->socket);
}

static void on_command_end(void *ud, const struct shell_result *r) {
    buf_printf(ud, "%d %s", r->process.exit_status, r->process.out.data);
}

static void assert_script(struct bench *b, const char *script, const char *expected) {
    struct buf said = BUF_INIT;
    const char *const argv[] = {"sh", "-c", script, NULL};
    shell_start(b->shells, &(struct shell_spec){.node = "n", .process = {.argv = argv, .ud = &said}, .done = on_command_end});
    while (!said.len)
        assert_true(loop_once(b->loop));
    assert_string_equal(said.data, expected);
    buf_done(&said);
}

static void calls_and_short_commands_share_one_ssh_connection(void **state) {
    struct bench *b = *state;
    struct call each[10] = {0};
    struct stat st;
    start_sshd(b, "");
    add(b, "n", b->to_nobody, b->to_ssh);
    for (int i = 0; i < 10; i++)
        start(b, &each[i], "n", "/hello", 20000);
    for (int i = 0; i < 10; i++) {
        wait_for(b, &each[i]);
        assert_ok(&each[i], "hello");
        forget(&each[i]);
    }
    assert_int_equal(stat(b->runtime, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0700);
    assert_script(b, "echo over there", "0 over there\n");
    assert_int_equal(b->sshd.logins, 1);
}

static void an_ssh_connection_that_has_ended_is_replaced_during_the_call(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    start_sshd(b, "");
    add(b, "n", b->to_ssh, NULL);
    call(b, &c, "n", "/hello", 20000);
    assert_ok(&c, "hello");
    assert_script(b, "kill -9 $(cut -d' ' -f4 /proc/$PPID/stat)", "255 "); /* ends the sshd of this connection */
    for (int i = 0; i < 3 && (!i || c.r.failure != HTTP_OK); i++) /* a call can fail if quorate sends the request before it detects the lost connection */
        call(b, &c, "n", "/hello", 20000);
    assert_ok(&c, "hello");
    forget(&c);
}

static void an_ssh_error_is_reported_with_the_text_of_ssh(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    char want[400], cmd[300];
    start_sshd(b, "");
    snprintf(cmd, sizeof cmd, "echo '[127.0.0.1]:%d ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA' >%s/known", b->sshd.port, b->dir);
    assert_int_equal(system(cmd), 0);
    add(b, "n", b->to_ssh, NULL);
    call(b, &c, "n", "/hello", 20000);
    snprintf(want, sizeof want, "%s: ssh: Host key verification failed. The key differs from the key in known_hosts", b->to_ssh);
    assert_string_equal(c.message, want);
    assert_true(c.r.refused && !c.r.sent);
    snprintf(b->to_ssh, sizeof b->to_ssh, "ssh://127.0.0.1:%d", wire_dead_port());
    add(b, "dead", b->to_ssh, NULL);
    call(b, &c, "dead", "/hello", 20000);
    assert_non_null(strstr(c.message, ": ssh: connect to host 127.0.0.1 port "));
    assert_non_null(strstr(c.message, "Connection refused"));
    assert_false(c.r.refused || c.r.is_port_closed);
    forget(&c);
}

static void a_stopped_engine_behind_ssh_is_not_reported_as_an_ssh_error(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    start_sshd(b, "");
    snprintf(b->to_ssh, sizeof b->to_ssh, "ssh://127.0.0.1:%d/no/such.sock", b->sshd.port);
    add(b, "n", b->to_ssh, NULL);
    const int64_t from = loop_now(b->loop);
    call(b, &c, "n", "/hello", 20000);
    assert_non_null(strstr(c.message, ": the ssh connection works, but /no/such.sock does not answer there: "));
    assert_in_range(loop_now(b->loop) - from, 0, 10000);
    call(b, &c, "n", "/hello", 20000);
    assert_non_null(strstr(c.message, ": the ssh connection works, but"));
    assert_false(c.r.refused);
    assert_true(c.r.is_port_closed);
    assert_int_equal(b->sshd.logins, 1);
    forget(&c);
}

static void without_forwarding_the_docker_client_carries_the_calls(void **state) {
    struct bench *b = *state;
    struct call each[12] = {0};
    char cmd[300];
    if (system("PATH=/usr/local/bin:/usr/bin command -v docker >/dev/null")) {
        print_message("skipped, because the docker client is missing\n");
        skip();
    }
    start_sshd(b, "DisableForwarding yes");
    add(b, "n", b->to_ssh, NULL);
    for (int i = 0; i < 12; i++) /* more than the sessions of one login */
        start(b, &each[i], "n", "/hello", 60000);
    for (int i = 0; i < 12; i++) {
        wait_for(b, &each[i]);
        assert_ok(&each[i], "hello");
        forget(&each[i]);
    }
    snprintf(b->to_ssh, sizeof b->to_ssh, "ssh://127.0.0.1:%d%s/stale", b->sshd.port, b->dir);
    snprintf(cmd, sizeof cmd, "%s/stale", b->dir);
    const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    memcpy(address.sun_path, cmd, strlen(cmd));
    assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
    close(fd);
    add(b, "stopped", b->to_ssh, NULL);
    call(b, each, "stopped", "/hello", 60000);
    assert_non_null(strstr(each->message, "does not answer there: connection refused"));
    assert_false(each->r.refused);
    assert_true(each->r.is_port_closed);
    forget(each);
}

static void a_runtime_folder_of_another_user_is_not_used(void **state) {
    struct bench *b = *state;
    struct call c = {0};
    char file[100];
    start_sshd(b, "");
    assert_int_equal(mkdir(b->runtime, 0777), 0);
    add(b, "n", b->to_ssh, NULL);
    call(b, &c, "n", "/hello", 20000);
    assert_ok(&c, "hello");
    snprintf(file, sizeof file, "%s/0.sock", b->runtime);
    assert_int_not_equal(access(file, F_OK), 0);
    engines_free(b->engines);
    shells_free(b->shells);
    b->engines = NULL;
    b->shells = NULL;
    assert_int_equal(rmdir(b->runtime), 0);
    int left = 0;
    DIR *d = opendir(b->dir);
    for (struct dirent *e; (e = readdir(d));)
        left += !strncmp(e->d_name, "run-", 4);
    closedir(d);
    assert_int_equal(left, 0);
    forget(&c);
}

#define test(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void) {
    const struct CMUnitTest tests[] = {
        test(the_first_endpoint_that_answers_is_used),
        test(the_newest_common_api_version_is_used),
        test(without_a_common_api_version_both_ranges_are_reported),
        test(one_answer_to_version_or_ping_is_enough),
        test(volumes_are_requested_with_an_api_version_before_1_42_if_the_engine_supports_one),
        test(a_body_is_sent_as_json),
        test(without_a_working_endpoint_each_endpoint_is_reported_with_its_reason),
        test(an_engine_that_refuses_version_and_ping_is_not_usable),
        test(unknown_nodes_and_nodes_without_an_endpoint_are_reported),
        test(an_engine_that_does_not_answer_uses_up_the_time_limit_of_the_call),
        test(many_calls_share_one_search),
        test(a_callback_can_start_a_call_and_cancel_other_failed_calls),
        test(a_lost_endpoint_is_replaced_during_the_call),
        test(a_request_that_may_have_reached_the_engine_is_not_repeated),
        test(a_cancelled_call_reports_this_in_any_state),
        test(freeing_the_engines_drops_active_calls_without_a_callback),
        test(urls_are_checked_without_a_request),
        test(a_url_can_have_a_path_for_all_requests),
        test(an_error_names_the_setting_that_selects_the_engine),
        test(commands_run_where_a_shell_is_available),
        test(calls_and_short_commands_share_one_ssh_connection),
        test(an_ssh_connection_that_has_ended_is_replaced_during_the_call),
        test(an_ssh_error_is_reported_with_the_text_of_ssh),
        test(a_stopped_engine_behind_ssh_is_not_reported_as_an_ssh_error),
        test(without_forwarding_the_docker_client_carries_the_calls),
        test(an_answer_that_rejects_quorate_proves_that_the_machine_runs),
        test(a_runtime_folder_of_another_user_is_not_used),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
