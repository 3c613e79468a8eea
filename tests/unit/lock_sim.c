#include "lock_sim.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

uint64_t below(struct sim *s, uint64_t n) {
    return s->clock.base.random(&s->clock.base) % n;
}

struct message {
    struct operator *op;
    size_t engine, name;
    char method;      /* G, P or D for GET, POST and DELETE of the volume; L for the list of volumes */
    struct lock_holder holder;
    void (*done)(void *ud, const struct http_result *r);
    void *ud;
    uint64_t timeout;
    bool over;
    long status;
    struct buf body;
    struct message *next; /* in the list of all messages */
};

static bool is_cut(const struct operator *op, size_t name) {
    const int64_t now = loop_now(op->sim->loop);
    return op->cut[name] && now >= op->cut_from && now < op->cut_to;
}

static void finish_message(struct message *m, enum http_failure failure, bool sent) {
    if (m->over)
        return;
    m->over = true;
    loop_timer_stop(m->op->sim->loop, m->timeout);
    if (m->op->dead)
        return;
    const struct http_result r = {.failure = failure, .message = failure ? "no answer" : "", .status = failure ? 0 : m->status, .body = m->body.data,
                                  .len = m->body.len, .sent = sent};
    m->done(m->ud, &r);
}

static void on_timeout(void *ud) {
    finish_message(ud, HTTP_TIMEOUT, true);
}

static void on_refusal(void *ud) {
    finish_message(ud, HTTP_CONNECT, false);
}

static void on_answered(void *ud) {
    struct message *m = ud;
    if (!is_cut(m->op, m->name))
        finish_message(m, HTTP_OK, true);
}

static int64_t delay(struct sim *s) {
    const uint64_t kind = below(s, 20);
    return (int64_t)(kind < 14 || s->quick ? below(s, 60) : kind < 19 ? below(s, 2000) : below(s, s->late ? 20000 : 4000));
}

/* Whether the engine does not answer because it waits for a volume plugin. A request for a missing volume starts this wait. */
static bool plugin_keeps(struct sim *s, struct sim_engine *e, char method) {
    if (e->plugin_hangs && method != 'P' && method != 'L' && !e->holder.token)
        e->busy_until = loop_now(s->loop) + 60000;
    return method != 'L' && loop_now(s->loop) < e->busy_until;
}

static void on_arrival(void *ud) {
    struct message *m = ud;
    struct sim *s = m->op->sim;
    struct sim_engine *e = &s->engines[m->engine];
    if (is_cut(m->op, m->name))
        return;
    if (!s->late && m->over) /* the sender has closed the connection before the request arrived */
        return;
    if (plugin_keeps(s, e, m->method) || e->hangs == m->method)
        return;
    m->status = 200;
    e->removals += m->method == 'D';
    if (e->refuses) {
        m->status = e->refuses;
    } else if (m->method == 'L') {
        buf_adds(&m->body, "{\"Volumes\":[{\"Name\":\"my-quorate-lock\"}");
        if (e->holder.token) {
            buf_addc(&m->body, ',');
            volume_print(&e->holder, &m->body);
        }
        buf_adds(&m->body, "],\"Warnings\":null}");
    } else if (m->method == 'P') {
        m->status = 201;
        if (!e->holder.token) {
            e->holder = m->holder;
            e->by = m->op->id;
            if (e->freed && loop_now(s->loop) - e->freed > e->free_for)
                e->free_for = loop_now(s->loop) - e->freed;
        }
    } else if (m->method == 'D' && e->holder.token) {
        e->removals_by_others += e->by != m->op->id;
        e->holder.token = NULL;
        e->freed = loop_now(s->loop);
        m->status = 204;
    } else if (!e->holder.token) {
        m->status = e->no_leader ? 500 : 404;
    }
    if (m->status < 204 && m->method != 'L')
        volume_print(&e->holder, &m->body);
    loop_timer(s->loop, delay(s) + e->slow, on_answered, m);
}

static void sim_call(void *ud, const struct engine_call *call) {
    struct operator *op = ud;
    struct sim *s = op->sim;
    if (op->dead)
        return;
    struct message *m = arena_new_of(s->a, struct message);
    *m = (struct message){.next = s->messages, .op = op, .name = (size_t)(call->node[1] - '1'), .method = *call->method, .done = call->done, .ud = call->ud, .body = BUF_INIT};
    m->engine = s->engine_of[m->name];
    if (!strncmp(call->path, "/volumes?", 9))
        m->method = 'L';
    else
        assert_string_equal(call->path, m->method == 'P' ? "/volumes/create" : "/volumes/quorate-lock");
    s->messages = m;
    if (call->body)
        assert_true(volume_read(s->a, call->body, strlen(call->body), &m->holder));
    m->timeout = loop_timer(s->loop, call->timeout_ms, on_timeout, m);
    if (is_cut(op, m->name) && below(s, 2))
        loop_timer(s->loop, 1, on_refusal, m);
    else
        loop_timer(s->loop, delay(s), on_arrival, m);
}

static size_t really_held(const struct sim *s, const struct operator *op) {
    size_t k = 0;
    for (size_t i = 0; i < s->n; i++)
        k += s->engines[i].holder.token && s->engines[i].by == op->id;
    return k;
}

/* ---- operators ---- */

static void on_released(void *ud) {
    struct operator *op = ud;
    op->over = true;
    for (size_t i = 0; i < op->sim->names; i++)
        op->left[i] = quorum_lock_left(op->lock, i);
}

static void release(struct operator *op) {
    op->holds = false;
    quorum_lock_release(op->lock, on_released, op);
}

static void act(void *ud) {
    struct operator *op = ud;
    struct sim *s = op->sim;
    if (op->dead)
        return;
    if (op->crashes && below(s, 4) == 0) {
        op->dead = op->over = true;
        op->holds = false;
        return;
    }
    if (quorum_lock_lost(op->lock)) {
        s->lost++;
        release(op);
        return;
    }
    for (size_t i = 0; s->takeover && i < s->nops; i++)
        if (&s->ops[i] != op && s->ops[i].holds && !quorum_lock_lost(s->ops[i].lock))
            fail_msg("seed %llu: operator %d acts, but operator %d may act, too", s->seed, op->id, s->ops[i].id);
    /* An operator may make a change only if it really holds the lock on a majority of the engines, or if lock.minority was approved. */
    if (!op->approved && !s->takeover && really_held(s, op) < lock_majority(s->n))
        fail_msg("seed %llu: operator %d acts with %zu of %zu engines", s->seed, op->id, really_held(s, op), s->n);
    s->acted++;
    if (op->acts-- > 0)
        loop_timer(s->loop, (int64_t)below(s, 900), act, op);
    else
        release(op);
}

static void on_verdict(void *ud) {
    struct operator *op = ud;
    struct sim *s = op->sim;
    switch (quorum_lock_verdict(op->lock)) {
    case LOCK_HELD:
        s->held++;
        for (size_t i = 0; i < s->nops; i++)
            if (s->ops[i].holds && !s->ops[i].approved && !s->takeover && !quorum_lock_lost(s->ops[i].lock))
                fail_msg("seed %llu: operators %d and %d both hold the lock", s->seed, op->id, s->ops[i].id);
        break;
    case LOCK_MINORITY:
        s->minorities++;
        op->approved = op->approves;
        if (!op->approved) {
            release(op);
            return;
        }
        break;
    default:
        s->refused++;
        on_released(op);
        return;
    }
    op->holds = true;
    quorum_lock_watch(op->lock);
    loop_timer(s->loop, op->approved ? (int64_t)below(s, 3000) : 0, act, op);
}

static void begin(void *ud) {
    struct operator *op = ud;
    quorum_lock_take(op->lock, on_verdict, op);
}

const char *const nowhere[] = {NULL};
static const char *const node_names[max_engines + 1] = {"n1", "n2", "n3", "n4", "n5", "n6", "n7", NULL};

void add_operator(struct sim *s, const char *run, bool resume, int64_t starts) {
    struct operator *op = &s->ops[s->nops];
    *op = (struct operator){.sim = s, .id = (int)s->nops, .starts = starts, .acts = (int)below(s, 12)};
    op->wire = volume_wire_through(s->a, s->loop, sim_call, op);
    const char **nodes = arena_array(s->a, const char *, s->names + 1);
    memcpy(nodes, node_names, s->names * sizeof *nodes);
    nodes[s->names] = NULL;
    const struct quorum_lock_spec spec = {.loop = s->loop, .wire = op->wire, .nodes = nodes, .held = resume ? nowhere : NULL,
                                     .who = {.run = run, .user = "u", .host = "h", .pid = 1}};
    op->lock = quorum_lock_new(s->a, &spec);
    s->nops++;
    loop_timer(s->loop, starts, begin, op);
}

void sim_begin(struct sim *s, unsigned long long seed) {
    *s = (struct sim){.a = arena_new(), .seed = seed};
    clock_virtual_init(&s->clock, 1767225600000, seed);
    s->loop = loop_new(&s->clock.base);
    set_engines(s, 1 + below(s, max_engines));
}

void set_engines(struct sim *s, size_t n) {
    s->n = s->names = n;
    for (size_t i = 0; i < n; i++)
        s->engine_of[i] = i;
}

void add_name(struct sim *s, size_t engine) {
    assert_true(s->names < max_engines);
    s->engine_of[s->names++] = engine;
}

void sim_run(struct sim *s) {
    for (;;) {
        bool over = true;
        for (size_t i = 0; i < s->nops; i++)
            over &= s->ops[i].over;
        if (over)
            break;
        if (loop_now(s->loop) > 3600 * 1000 || !loop_once(s->loop))
            fail_msg("seed %llu: an operator has waited too long for an answer", s->seed);
    }
}

void sim_end(struct sim *s) {
    loop_free(s->loop);
    for (struct message *m = s->messages; m; m = m->next)
        buf_done(&m->body);
    arena_free(s->a);
}
void leave_lock(struct sim *s, const char *run) {
    for (size_t i = 0; i < s->n; i++) {
        s->engines[i].holder = (struct lock_holder){.run = run, .user = "u", .host = "h", .token = "old", .pid = 1, .fence = 9000000000000000};
        s->engines[i].by = 99;
    }
}

void on_done(void *ud) {
    *(bool *)ud = true;
}

void wait_done(struct sim *s, bool *done) {
    while (!*done)
        assert_true(loop_once(s->loop));
    *done = false;
}
