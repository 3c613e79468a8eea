#define _GNU_SOURCE 1 /* accept4 */

/* A proxy between quorate and etcd drops requests and answers. A repeated request must take effect only once. */
#include "etcd_kit.h"
#include "skip_time.h"
#include "store/store.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

/* ---- a proxy that drops selected requests and answers ---- */

enum loss { PASS, LOSE_REQUEST, LOSE_ANSWER };

struct proxy {
    pthread_t thread;
    int listener, port, upstream;
    atomic_uint pattern; /* two bits (an `enum loss`) for each of the next transactions */
    atomic_int changes;  /* transactions that have reached etcd */
    atomic_bool slow;    /* a long answer takes longer than the timeout of the first request */
    atomic_int paused;   /* number of long answers so far, if `slow` is set */
};

/* Sends an answer to the client. If `slow` is set, the first long answer stops in the middle until the client times out. Later long answers take 3 s more. The
 * socket buffers are smaller than half of the answer, so the client has read a part of it before the timeout. Returns false if the client has closed the
 * connection. */
static bool pass_on(struct proxy *p, int client, const char *data, size_t len, size_t *sent) {
    enum { piece = 16 << 10, middle = 1 << 20 };
    for (size_t n; len; data += n, len -= n) {
        n = len < piece ? len : piece;
        if (send(client, data, n, MSG_NOSIGNAL) != (ssize_t)n)
            return false;
        *sent += n;
        if (!atomic_load(&p->slow) || *sent < middle || *sent - n >= middle)
            continue;
        if (!atomic_fetch_add(&p->paused, 1))
            return read(client, &(char){0}, 1) > 0;
        skip_seconds(3);
    }
    return true;
}

static void transfer(struct proxy *p, int client) {
    char *text = calloc(1, 4 << 20);
    size_t n = 0, want = 0;
    for (ssize_t got; (!want || n < want) && (got = read(client, text + n, (4 << 20) - 1 - n)) > 0;) {
        n += (size_t)got;
        const char *end = strstr(text, "\r\n\r\n"), *len = strstr(text, "Content-Length: ");
        if (end && len)
            want = (size_t)(end + 4 - text) + strtoul(len + 16, NULL, 10);
    }
    const bool txn = strstr(text, "/v3/kv/txn") != NULL;
    const enum loss loss = txn ? (enum loss)(atomic_load(&p->pattern) & 3) : PASS;
    if (txn)
        atomic_store(&p->pattern, atomic_load(&p->pattern) >> 2);
    char *version = strstr(text, "HTTP/1.1");
    if (want && loss != LOSE_REQUEST && version) {
        memcpy(version, "HTTP/1.0", 8); /* so that etcd closes the connection after the answer (RFC 9112, section 9.3) */
        struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK), .sin_port = htons((uint16_t)p->upstream)};
        const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (connect(fd, (struct sockaddr *)&at, sizeof at) == 0 && send(fd, text, n, MSG_NOSIGNAL) == (ssize_t)n) {
            atomic_fetch_add(&p->changes, txn);
            size_t sent = 0;
            for (ssize_t got; (got = read(fd, text, 4 << 20)) > 0;)
                if (loss == PASS && !pass_on(p, client, text, (size_t)got, &sent))
                    break;
        }
        close(fd);
    }
    close(client);
    free(text);
}

static void *serve(void *ud) {
    struct proxy *p = ud;
    for (int fd; (fd = accept4(p->listener, NULL, NULL, SOCK_CLOEXEC)) >= 0;) {
        setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){16 << 10}, sizeof(int));
        transfer(p, fd);
    }
    return NULL;
}

static void proxy_start(struct proxy *p, const char *member) {
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t len = sizeof at;
    p->upstream = (int)strtol(strrchr(member, ':') + 1, NULL, 10);
    p->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_int_equal(bind(p->listener, (struct sockaddr *)&at, sizeof at), 0);
    assert_int_equal(listen(p->listener, 16), 0);
    assert_int_equal(getsockname(p->listener, (struct sockaddr *)&at, &len), 0);
    p->port = ntohs(at.sin_port);
    assert_int_equal(pthread_create(&p->thread, NULL, serve, p), 0);
}

/* ---- the tests ---- */

struct lab {
    struct arena *a;
    struct err *err;
    struct loop *loop;
    struct store *store;
};

static struct etcd_kit *kit;
static struct proxy proxy;

static int begin(void **state) {
    (void)state;
    if (etcd_kit_why_not())
        return 0;
    kit = etcd_kit_start(1);
    proxy_start(&proxy, etcd_kit_member(kit, 0));
    return 0;
}

static int end(void **state) {
    (void)state;
    if (!kit)
        return 0;
    shutdown(proxy.listener, SHUT_RDWR);
    pthread_join(proxy.thread, NULL);
    close(proxy.listener);
    etcd_kit_stop(kit);
    return 0;
}

static int setup(void **state) {
    struct lab *lab = calloc(1, sizeof *lab);
    lab->a = arena_new();
    lab->err = err_new(lab->a);
    lab->loop = loop_new(clock_system());
    *state = lab;
    return 0;
}

static int teardown(void **state) {
    struct lab *lab = *state;
    atomic_store(&proxy.pattern, 0);
    atomic_store(&proxy.slow, false);
    if (lab->store)
        lab->store->ops->close(lab->store);
    loop_free(lab->loop);
    arena_free(lab->a);
    free(lab);
    return 0;
}

static void ok(struct lab *lab, bool well) {
    if (well)
        return;
    struct buf b = BUF_INIT;
    err_render(lab->err, &b);
    fail_msg("%s", b.data);
}

static struct store *open_store(struct lab *lab) {
    if (!kit)
        skip();
    const char *url = arena_printf(lab->a, "etcd://127.0.0.1:%d", proxy.port);
    ok(lab, store_open(lab->a, lab->loop, url, mark_none(), &lab->store, lab->err));
    return lab->store;
}

/* Sets what happens to the next transactions. The lowest bits are for the first transaction. */
static void lose(unsigned pattern) {
    atomic_store(&proxy.pattern, pattern);
}

static const char *content(struct lab *lab, const char *run) {
    struct store_record *records;
    size_t n;
    struct buf b = BUF_INIT;
    ok(lab, lab->store->ops->read(lab->store, run, lab->a, &records, &n, lab->err));
    for (size_t i = 0; i < n; i++)
        buf_printf(&b, "%s%s", i ? " " : "", records[i].len > 40 ? "(long)" : records[i].json);
    const char *text = arena_strdup(lab->a, b.data);
    buf_done(&b);
    return text;
}

static void append(struct lab *lab, const char *run, int n) {
    const char *text = arena_printf(lab->a, "{\"n\":%d}", n);
    ok(lab, store_append_wait(lab->store, run, &text, 1, lab->err));
}

static void an_append_with_a_lost_answer_takes_effect_once(void **state) {
    struct lab *lab = *state;
    struct store *s = open_store(lab);
    ok(lab, s->ops->own(s, "answer", lab->err));
    ok(lab, s->ops->create(s, "answer", lab->err));
    const int before = atomic_load(&proxy.changes);
    lose(LOSE_ANSWER);
    append(lab, "answer", 1);
    assert_int_equal(atomic_load(&proxy.changes), before + 2); /* quorate sent the last append twice. The second answer confirmed the first request */
    lose(LOSE_ANSWER | LOSE_ANSWER << 2 | LOSE_ANSWER << 4);
    append(lab, "answer", 2);
    append(lab, "answer", 3);
    assert_string_equal(content(lab, "answer"), "{\"n\":1} {\"n\":2} {\"n\":3}");
}

static void a_lost_request_is_repeated(void **state) {
    struct lab *lab = *state;
    struct store *s = open_store(lab);
    ok(lab, s->ops->create(s, "request", lab->err));
    lose(LOSE_REQUEST | LOSE_REQUEST << 2);
    append(lab, "request", 1);
    lose(LOSE_REQUEST | LOSE_ANSWER << 2 | LOSE_REQUEST << 4);
    append(lab, "request", 2);
    assert_string_equal(content(lab, "request"), "{\"n\":1} {\"n\":2}");
}

static void a_batch_in_several_transactions_is_stored_once_whatever_is_lost(void **state) {
    struct lab *lab = *state;
    struct store *s = open_store(lab);
    static const unsigned patterns[] = {LOSE_ANSWER, LOSE_ANSWER << 2, LOSE_REQUEST | LOSE_ANSWER << 4, LOSE_ANSWER | LOSE_ANSWER << 4 | LOSE_REQUEST << 8};
    char *fill = calloc(1, (700 << 10) + 1);
    memset(fill, 'x', 700 << 10);
    const char *texts[3] = {arena_printf(lab->a, "{\"a\":\"%s\"}", fill), arena_printf(lab->a, "{\"b\":\"%s\"}", fill), "{\"c\":1}"};
    free(fill);
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
        const char *run = arena_printf(lab->a, "several%zu", i);
        ok(lab, s->ops->create(s, run, lab->err));
        append(lab, run, 0);
        lose(patterns[i]);
        ok(lab, store_append_wait(s, run, texts, 3, lab->err));
        append(lab, run, 9);
        assert_string_equal(content(lab, run), "{\"n\":0} (long) (long) {\"c\":1} {\"n\":9}");
    }
}

static void creating_and_owning_a_run_take_effect_once(void **state) {
    struct lab *lab = *state;
    struct store *s = open_store(lab);
    const char *by;
    lose(LOSE_ANSWER);
    ok(lab, s->ops->create_from(s, "made", "plan", lab->err));
    ok(lab, s->ops->plan_taken(s, "plan", lab->a, &by, lab->err));
    assert_string_equal(by, "made");
    lose(LOSE_ANSWER);
    ok(lab, s->ops->own(s, "made", lab->err));
    append(lab, "made", 1);
    lose(LOSE_ANSWER);
    s->ops->disown(s, "made");
    ok(lab, s->ops->own(s, "made", lab->err));
    append(lab, "made", 2);
    assert_string_equal(content(lab, "made"), "{\"n\":1} {\"n\":2}");
}

static void a_long_run_can_be_read_over_a_slow_connection(void **state) {
    struct lab *lab = *state;
    struct store *s = open_store(lab);
    struct store_record *records;
    size_t n;
    const char *texts[64];
    char fill[20001] = "";
    memset(fill, 'x', sizeof fill - 1);
    for (size_t i = 0; i < 64; i++)
        texts[i] = arena_printf(lab->a, "{\"n\":%zu,\"x\":\"%s\"}", i, fill);
    ok(lab, s->ops->create(s, "slow", lab->err));
    ok(lab, store_append_wait(s, "slow", texts, 64, lab->err));
    s->ops->close(s);
    const char *url = arena_printf(lab->a, "etcd://127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d", proxy.port, proxy.port, proxy.port);
    ok(lab, store_open(lab->a, lab->loop, url, mark_none(), &lab->store, lab->err));
    atomic_store(&proxy.slow, true);
    s = lab->store;
    ok(lab, s->ops->read(s, "slow", lab->a, &records, &n, lab->err));
    assert_true(atomic_load(&proxy.paused) > 1);
    assert_int_equal(n, 64);
    for (size_t i = 0; i < n; i++)
        assert_string_equal(records[i].json, texts[i]);
}

static void random_losses_do_no_harm(void **state) {
    struct lab *lab = *state;
    struct store *s = open_store(lab);
    const char *given = getenv("QUORATE_SEED");
    const bool few = getenv("QUORATE_FEW");
    unsigned seed = given ? (unsigned)strtoul(given, NULL, 10) : few ? 1 : (unsigned)getpid(), r = seed;
    print_message("# QUORATE_SEED=%u\n", seed);
    struct buf want = BUF_INIT;
    ok(lab, s->ops->own(s, "random", lab->err));
    ok(lab, s->ops->create(s, "random", lab->err));
    const int rounds = few ? 8 : 24;
    for (int i = 0; i < rounds; i++) {
        unsigned pattern = 0;
        for (int k = 0; k < 3; k++) {
            r = r * 1103515245 + 12345;
            pattern = pattern << 2 | (r >> 16) % 3;
        }
        lose(pattern);
        append(lab, "random", i);
        buf_printf(&want, "%s{\"n\":%d}", i ? " " : "", i);
    }
    lose(0);
    assert_string_equal(content(lab, "random"), want.data);
    buf_done(&want);
}

#define T(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void) {
    static const struct CMUnitTest tests[] = {
        T(an_append_with_a_lost_answer_takes_effect_once),
        T(a_lost_request_is_repeated),
        T(a_batch_in_several_transactions_is_stored_once_whatever_is_lost),
        T(creating_and_owning_a_run_take_effect_once),
        T(a_long_run_can_be_read_over_a_slow_connection),
        T(random_losses_do_no_harm),
    };
    return cmocka_run_group_tests(tests, begin, end);
}
