#include "store/etcd_net.h"

#include "io/http/http.h"
#include "value/json.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { max_members = 16, round_pause_ms = 200, connect_ms = 2000, max_code = 16, max_logins = 3 };
static const size_t max_answer = 24 << 20; /* bytes */

struct member {
    const char *name; /* HOST:PORT */
    char why[200];    /* the reason why the last request failed, or "" after a success */
    bool silent;      /* the last request got no complete answer */
    bool slow;        /* the last request failed because of a timeout */
    bool distrusted;  /* the last request failed because of a TLS error */
    bool told;        /* quorate has reported this member as skipped, and the member has not answered since then */
};

struct etcd_net {
    struct arena *arena;
    struct loop *loop;
    struct http *http;
    struct etcd_spec spec;
    struct member members[max_members];
    size_t n, current;
    char *token; /* the authentication token from etcd. NULL: not logged in */
    struct buf notes;
    int64_t ms; /* timeout of the next request */
    atomic_bool stop;
};

struct etcd_net *etcd_net_new(const struct etcd_spec *spec) {
    struct etcd_net *n = mem_alloc(sizeof *n);
    struct arena *a = arena_new();
    n->arena = a;
    n->loop = loop_new(clock_system());
    n->http = http_new(n->loop);
#define COPY(field) .field = spec->field ? arena_strdup(a, spec->field) : NULL
    n->spec = (struct etcd_spec){.tls = tls_copy(a, &spec->tls), COPY(username), COPY(password), .first_ms = spec->first_ms,
                                .request_ms = spec->request_ms, .patience_ms = spec->patience_ms};
#undef COPY
    for (; spec->members[n->n] && n->n < max_members; n->n++)
        n->members[n->n].name = arena_strdup(a, spec->members[n->n]);
    assert(n->n);
    buf_init(&n->notes, 64 << 10);
    return n;
}

void etcd_net_free(struct etcd_net *n) {
    http_free(n->http);
    loop_free(n->loop);
    buf_done(&n->notes);
    free(n->token);
    arena_free(n->arena);
    free(n);
}

void etcd_net_stop(struct etcd_net *n) {
    atomic_store(&n->stop, true);
}

void etcd_net_patience(struct etcd_net *n, int64_t ms) {
    n->spec.patience_ms = ms;
}

const char *etcd_net_note(struct etcd_net *n, struct arena *a) {
    if (!n->notes.len)
        return NULL;
    const char *s = arena_strdup(a, n->notes.data);
    buf_clear(&n->notes);
    return s;
}

/* ---- one request to one member ---- */

struct answer {
    bool over;
    enum http_failure failure;
    long status;
    bool cut; /* the timeout expired while the answer was arriving */
    struct buf body;
    char message[200];
};

static void answered(void *ud, const struct http_result *r) {
    struct answer *an = ud;
    an->over = true;
    an->failure = r->failure;
    an->status = r->status;
    an->cut = r->failure == HTTP_TIMEOUT && r->len;
    if (r->failure == HTTP_OK)
        buf_add(&an->body, r->body, r->len);
    snprintf(an->message, sizeof an->message, "%s", r->message);
}

static void post(struct etcd_net *n, const struct member *m, const char *path, const char *body, size_t len, int64_t ms, struct answer *an) {
    struct arena *a = arena_new();
    const bool tls = n->spec.tls.is_on;
    const char *headers[] = {"Content-Type: application/json", n->token ? arena_printf(a, "Authorization: %s", n->token) : NULL, NULL};
    const struct http_spec spec = {.method = "POST", .url = arena_printf(a, "%s://%s/v3/%s", tls ? "https" : "http", m->name, path), .headers = headers, .body = body,
                                   .len = len, .tls = n->spec.tls, .timeout_ms = ms,
                                   .connect_ms = connect_ms, .max_body = max_answer, .done = answered, .ud = an};
    *an = (struct answer){.body = BUF_INIT};
    http_start(n->http, &spec);
    while (!an->over && loop_once(n->loop)) {
    }
    arena_free(a);
}

enum verdict { GOOD, NEXT, FINAL, TOO_LARGE, SIGN_IN };

/* Decides what to do after an answer that reports an error. The indexes of `codes` are the gRPC status codes DEADLINE_EXCEEDED, UNAVAILABLE and UNAUTHENTICATED
 * (https://grpc.io/docs/guides/status-codes). */
static enum verdict refused(struct arena *a, const struct val *v, long status, const char *text, const char **ret_why) {
    static const struct {
        const char *part; /* part of the error message */
        enum verdict verdict;
    } words[] = {
        {"invalid auth token", SIGN_IN},    {"revision in header is old", SIGN_IN}, {"user name is empty", SIGN_IN},
        {"revision of auth store is old", SIGN_IN}, /* each change of a user or role makes all JSON Web Tokens invalid (seen on etcd 3.4.23 and 3.5.30) */
        {"request is too large", TOO_LARGE}, {"larger than max", TOO_LARGE},         {"too many operations", TOO_LARGE},
        {"no leader", NEXT},                {"request timed out", NEXT},            {"leader changed", NEXT},
        {"server stopped", NEXT},           {"not ready", NEXT},                    {"unhealthy cluster", NEXT},
        {"context deadline exceeded", NEXT}, {"context canceled", NEXT},
    };
    static const enum verdict codes[max_code + 1] = {[4] = NEXT, [14] = NEXT, [16] = SIGN_IN};
    const char *why = val_get_str(v, "message", val_get_str(v, "error", NULL));
    if (!why) {
        *ret_why = status == 404 ? "the server has no JSON gateway under /v3. Use etcd 3.4 or later, without --enable-grpc-gateway=false"
                   : status >= 400 && *text ? arena_printf(a, "the server answered with status %ld: %s", status, text)
                                 : "the answer is not from etcd";
        return FINAL;
    }
    *ret_why = why;
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strstr(why, words[i].part))
            return words[i].verdict;
    const int64_t code = val_get_int(v, "code", val_get_int(v, "grpc_code", 0));
    return code >= 0 && code <= max_code && codes[code] ? codes[code] : FINAL;
}

static enum verdict one(struct etcd_net *n, struct arena *a, struct member *m, const char *path, const char *body, size_t len, const struct val **ret,
                        const char **ret_why) {
    struct answer an;
    const struct val *v = NULL;
    enum verdict verdict = NEXT;
    post(n, m, path, body, len, n->ms, &an);
    m->silent = an.failure != HTTP_OK;
    m->slow = an.failure == HTTP_TIMEOUT;
    m->distrusted = an.failure == HTTP_TLS;
    if (an.cut) /* the member works, but the connection is slow. So use the longer timeout from now on */
        n->spec.first_ms = n->spec.request_ms;
    *ret_why = "";
    if (an.failure == HTTP_TOO_LARGE)
        verdict = TOO_LARGE;
    else if (an.failure == HTTP_UNAVAILABLE)
        verdict = FINAL;
    if (an.failure != HTTP_OK) {
        *ret_why = arena_strdup(a, an.message);
    } else if (!json_parse(a, m->name, an.body.data, an.body.len, &v, err_new(a))) {
        v = NULL;
        /* quorate assumes that other data can follow the error in an answer. So parse only the first JSON object */
        const char *end = memchr(an.body.data, '}', an.body.len);
        if (end && !json_parse(a, m->name, an.body.data, (size_t)(end + 1 - an.body.data), &v, err_new(a)))
            v = NULL;
    }
    /* some errors of etcd are plain text, for example for a client certificate with a CommonName (seen on etcd 3.4.23) */
    const char *text = *an.body.data == '<'
                           ? ""
                           : arena_printf(a, "%.*s", (int)strcspn(arena_printf(a, "%.300s", an.body.data), "\r\n"), an.body.data);
    buf_done(&an.body);
    /* if a stream such as lease/keepalive fails, the gateway answers {"error": {"code" or "grpc_code", "message", …}}, sometimes with status 200
     * (handleForwardResponseStreamError in grpc-gateway's runtime/handler.go) */
    const struct val *failed = val_is(val_get(v, "error"), VAL_MAP) ? val_get(v, "error") : NULL;
    if (an.failure == HTTP_OK && an.status == 200 && v && !failed) {
        *m = (struct member){.name = m->name};
        *ret = v;
        return GOOD;
    }
    if (an.failure == HTTP_OK)
        verdict = refused(a, failed ? failed : v, an.status, text, ret_why);
    snprintf(m->why, sizeof m->why, "%s", *ret_why);
    return verdict;
}

/* ---- finding a member that answers ---- */

static void sleep_over(void *ud) {
    *(bool *)ud = true;
}

static void pause_for(struct etcd_net *n, int64_t ms) {
    bool over = false;
    loop_timer(n->loop, ms, sleep_over, &over);
    while (!over && loop_once(n->loop)) {
    }
}

static enum verdict sign_in(struct etcd_net *n, struct arena *a, struct member *m, const char **ret_why) {
    struct buf body = BUF_INIT;
    struct val *who = val_map_new(a);
    val_map_set(a, who, "name", val_str(a, n->spec.username));
    val_map_set(a, who, "password", val_str(a, n->spec.password ? n->spec.password : ""));
    json_print(who, JSON_COMPACT, &body);
    free(n->token);
    n->token = NULL;
    const struct val *v;
    enum verdict verdict = one(n, a, m, "auth/authenticate", body.data, body.len, &v, ret_why);
    if (verdict == GOOD)
        n->token = mem_strdup(val_get_str(v, "token", ""));
    else if (verdict == FINAL && strstr(*ret_why, "authentication is not enabled"))
        verdict = GOOD; /* the cluster needs no login */
    memset(body.data, 0, body.len);
    buf_done(&body);
    return verdict;
}

/* Sends the request, and logs in first if the token is missing or if etcd has rejected it. While an administrator changes several users, etcd can also reject a
 * new token (see `refused`). So a rejected token is never a final error. */
static enum verdict ask_member(struct etcd_net *n, struct arena *a, struct member *m, const char *path, const char *body, size_t len, const struct val **ret,
                               const char **ret_why) {
    for (int i = 0; i < max_logins && !atomic_load(&n->stop); i++) {
        enum verdict verdict = n->spec.username && (i || !n->token) ? sign_in(n, a, m, ret_why) : GOOD;
        if (verdict == GOOD)
            verdict = one(n, a, m, path, body, len, ret, ret_why);
        if (verdict != SIGN_IN)
            return verdict;
        if (!n->spec.username) {
            *ret_why = "it needs a login: set `username` and `password` for the store";
            return FINAL;
        }
    }
    return NEXT;
}

/* Call this function after a member has answered. Reports the members that did not answer. If one member is unreachable, quorate does not report the slow
 * members. quorate assumes that the slow members were waiting for a leader election. */
static void note_silent(struct etcd_net *n) {
    bool gone = false;
    for (size_t i = 0; i < n->n; i++)
        gone |= n->members[i].silent && !n->members[i].slow;
    for (size_t i = 0; i < n->n; i++) {
        struct member *m = &n->members[i];
        if (!m->silent || m->told || (gone && m->slow))
            continue;
        m->told = true;
        buf_printf(&n->notes, "%sskipped the journal's etcd member %s (%s). quorate uses %s instead", n->notes.len ? "\n" : "", m->name, m->why,
                   n->members[n->current].name);
    }
}

/* Whether TLS failed with all members. In this case, a retry does not help. */
static bool all_distrusted(const struct etcd_net *n) {
    for (size_t i = 0; i < n->n; i++)
        if (!n->members[i].distrusted)
            return false;
    return true;
}

/* Whether the login has timed out on all members. A busy member needs several seconds to check a password (seen on etcd 3.5.16). */
static bool is_login_slow(const struct etcd_net *n) {
    for (size_t i = 0; i < n->n; i++)
        if (!n->members[i].slow)
            return false;
    return n->spec.username && !n->token;
}

static const char *all_why(const struct etcd_net *n, struct arena *a) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < n->n; i++)
        buf_printf(&b, "%s%s (%s)", i ? ", " : "", n->members[i].name, *n->members[i].why ? n->members[i].why : "not asked");
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

enum etcd_end etcd_ask(struct etcd_net *n, struct arena *a, const char *path, const char *body, size_t len, const struct val **ret, const char **ret_why) {
    const int64_t until = loop_now(n->loop) + n->spec.patience_ms;
    const char *why;
    for (size_t asked = 0;; asked++) {
        if (asked && asked % n->n == 0) {
            const bool needs_long_round = asked == n->n && is_login_slow(n);
            if ((loop_now(n->loop) >= until && !needs_long_round) || all_distrusted(n))
                break;
            pause_for(n, round_pause_ms);
        }
        if (atomic_load(&n->stop))
            break;
        n->ms = asked < n->n ? n->spec.first_ms : n->spec.request_ms;
        const enum verdict verdict = ask_member(n, a, &n->members[n->current], path, body, len, ret, &why);
        if (verdict == GOOD) {
            note_silent(n);
            return ETCD_OK;
        }
        if (verdict == FINAL || verdict == TOO_LARGE) {
            *ret_why = arena_printf(a, "%s: %s", n->members[n->current].name, why);
            return verdict == FINAL ? ETCD_REFUSED : ETCD_LARGE;
        }
        n->current = (n->current + 1) % n->n;
    }
    *ret_why = all_why(n, a);
    return ETCD_NOBODY;
}
