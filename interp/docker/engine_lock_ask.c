#include "docker/engine_lock_priv.h"

#include "value/json.h"

#include <assert.h>
#include <string.h>

static const int64_t request_ms = 5000;  /* timeout of a request that reads or creates the volume */
static const int64_t fresh_ms = 1000;    /* maximum age of the label check when quorate removes the volume. For slow engines, see max_looks */
static const int64_t remove_ms = 3000;   /* timeout of the request that removes the volume */
/* after this many slow answers, quorate ignores fresh_ms. Otherwise, quorate could never remove the volume from an engine that is always slow */
enum { max_looks = 3 };

/* ---- one request ----
 *
 * If the volume does not exist, GET /volumes/NAME can be slow or misleading:
 * - The engine asks every volume plugin whether it has a volume with this name. A plugin that hangs delays the answer. During this time, the volume
 *   cannot be created (Get and getVolume in moby's volume/service/store.go; daemon/volume/service/store.go from 29.0).
 * - From API 1.42 on, a manager then asks the swarm. If the swarm has no leader, the manager answers 500 instead of 404. The text is "… The swarm does not have
 *   a leader. …", or after up to 20 s "… DeadlineExceeded …" (getVolumeByName in moby's api/server/router/volume/volume_routes.go, 23.0 to 28; daemon/server/…
 *   from 29.0).
 *
 * The engine does not ask the plugins when it lists the local volumes. If the swarm reports an error, the list has a warning (getVolumesList in
 * volume_routes.go). So quorate uses the list to check whether the name is free, and which run holds the lock. quorate sends GET /volumes/NAME in these cases:
 * - quorate expects the volume to exist.
 * - The list shows the volume without labels. Another run may be creating the volume (list in moby's volume/service/store.go).
 * - The request for the list takes too long. From API 1.42 on, a manager waits for the swarm before it sends the list. GET /volumes/NAME does not wait for the
 *   swarm if the volume is local.
 *
 * This file does not interpret error messages. The lock never counts as free after a refusal or a timeout. */

static const struct {
    const char *method, *path;
    int64_t timeout_ms;
} requests[] = {
    /* the filter is {"driver":["local"],"name":["quorate-lock"]} */
    [REQUEST_LIST] = {"GET", "/volumes?filters=%7B%22driver%22%3A%5B%22local%22%5D%2C%22name%22%3A%5B%22" LOCK_VOLUME "%22%5D%7D", request_ms},
    [REQUEST_INSPECT] = {"GET", "/volumes/" LOCK_VOLUME, request_ms},
    [REQUEST_CREATE] = {"POST", "/volumes/create", request_ms},
    [REQUEST_REMOVE] = {"DELETE", "/volumes/" LOCK_VOLUME, remove_ms},
};

static void on_answer(void *ud, const struct http_result *r);

static void send_request(struct site_engine *e, enum request request) {
    struct engine_lock *k = e->k;
    struct buf b = BUF_INIT;
    struct engine_call call = {.node = k->spec.nodes[e->via], .method = requests[request].method, .path = requests[request].path,
                               .timeout_ms = requests[request].timeout_ms, .done = on_answer, .ud = e};
    e->request = request;
    e->busy = true;
    e->asked = loop_now(k->spec.loop);
    if (request == REQUEST_CREATE) {
        struct lock_holder who = k->who;
        who.node = k->spec.nodes[e->at];
        lock_request(&who, &b);
        call.body = b.data;
    }
    k->spec.wire->call(k->spec.wire, &call);
    buf_done(&b);
}

static enum request first_request(const struct site_engine *e) {
    const enum lock_seen seen = e->k->answers[e->at].seen;
    if (e->op == OP_CREATE || e->op == OP_EXTEND)
        return REQUEST_CREATE;
    if (e->op == OP_REMOVE)
        return REQUEST_REMOVE;
    return (seen == LOCK_OURS || seen == LOCK_OTHERS) && !e->hangs ? REQUEST_INSPECT : REQUEST_LIST;
}

void engine_lock_ask(struct site_engine *e, enum op op) {
    assert(!e->busy);
    e->op = op;
    e->second = false;
    e->removed |= op == OP_REMOVE;
    send_request(e, first_request(e));
}

/* Chooses the next request if quorate still does not know whether the volume exists. Returns false if no other request can help. */
static bool second_request(const struct site_engine *e, const struct http_result *r, enum request *ret) {
    const bool slow_list = e->request == REQUEST_LIST && r->failure == HTTP_TIMEOUT && r->sent;
    if (e->second || (r->failure != HTTP_OK && !slow_list) || e->request == REQUEST_CREATE)
        return false;
    *ret = e->request == REQUEST_LIST ? REQUEST_INSPECT : REQUEST_LIST;
    return true;
}

/* An engine can have several node names. Selects the next name. Returns false after quorate has tried all names. */
static bool next_name(struct site_engine *e) {
    const struct engine_lock *k = e->k;
    do
        e->via = (e->via + 1) % k->n;
    while (e->via != e->at && k->engines[e->via].same != e);
    return e->via != e->at;
}

static const char *engine_words(struct arena *a, const struct http_result *r) {
    if (r->failure != HTTP_OK)
        return arena_strdup(a, r->message && *r->message ? r->message : http_failure_name(r->failure));
    struct arena *scratch = arena_new();
    const struct val *v;
    const char *words = json_parse(scratch, "answer", r->body ? r->body : "", r->len, &v, err_new(scratch)) ? val_get_str(v, "message", "") : "";
    const char *s = arena_printf(a, "status %ld%s%.200s", r->status, *words ? ": " : "", words);
    arena_free(scratch);
    return s;
}

static bool is_ours(const struct engine_lock *k, const struct lock_holder *h) {
    return k->who.token && !strcmp(h->token, k->who.token) && !strcmp(h->run, k->who.run);
}

/* Whether the volume is from an earlier attempt of this run to acquire the lock. */
static bool is_earlier(const struct site_engine *e, const struct lock_holder *h) {
    return e->before && !strcmp(h->run, e->k->who.run) && h->fence < e->k->who.fence;
}

/* Stores the holder of the volume as the engine's answer. Copies the strings only if the holder has changed. A watch can last for hours, and the arena never
 * frees the old copies. */
static void seen_holder(struct site_engine *e, const struct lock_holder *h) {
    struct engine_lock *k = e->k;
    struct lock_answer *ans = &k->answers[e->at];
    const struct lock_holder *old = &ans->holder;
    e->maybe = false; /* the volume exists, so a delayed request of this run can no longer create the volume */
    /* An engine that is reachable again may still have an earlier volume of this run. This volume does not belong to another run, but it does not count for
     * the current lock either. */
    ans->seen = is_ours(k, h) ? LOCK_OURS : k->watching && is_earlier(e, h) ? LOCK_SILENT : LOCK_OTHERS;
    e->ours = ans->seen == LOCK_OURS;
    if (old->run && lock_same(old, h) && !strcmp(old->node, h->node))
        return;
    ans->holder = *h;
    ans->holder.run = arena_strdup(k->arena, h->run);
    ans->holder.user = arena_strdup(k->arena, h->user);
    ans->holder.host = arena_strdup(k->arena, h->host);
    ans->holder.token = arena_strdup(k->arena, h->token);
    ans->holder.process = arena_strdup(k->arena, h->process);
    ans->holder.node = arena_strdup(k->arena, h->node);
}

/* Each volume has a label with the node name under which quorate created it. So if quorate finds the same volume under two node names, both names
 * belong to the same engine. Returns the other node, or NULL if no other node has this volume. */
static struct site_engine *same_engine(const struct site_engine *e, const struct lock_holder *h) {
    struct engine_lock *k = e->k;
    const bool ours = is_ours(k, h);
    for (size_t i = 0; *h->node && i < k->n; i++) {
        struct site_engine *other = &k->engines[i];
        const struct lock_answer *ans = &k->answers[i];
        const bool shows = ours ? !strcmp(k->spec.nodes[i], h->node) : ans->seen == LOCK_OTHERS && lock_same(&ans->holder, h) && !strcmp(ans->holder.node, h->node);
        if (shows)
            other = other->same ? other->same : other;
        if (shows && other != e)
            return other;
    }
    return NULL;
}

/* Treats `e` as another name of `other`. From now on, quorate asks and counts only `other`. */
static void join(struct site_engine *e, struct site_engine *other, const struct lock_holder *h) {
    struct engine_lock *k = e->k;
    for (size_t i = 0; i < k->n; i++)
        if (k->engines[i].same == e || &k->engines[i] == e) {
            k->engines[i].same = other;
            k->answers[i] = (struct lock_answer){.node = k->spec.nodes[i], .seen = LOCK_SAME, .same_as = k->spec.nodes[other->at]};
        }
    k->had[e->at] = e->ours = e->maybe = false;
    other->before |= e->before;
    if (other->busy || k->answers[other->at].seen != LOCK_SILENT)
        return;
    other->via = e->at; /* the engine does not answer under the name of `other`, but it answers under the name of `e` */
    seen_holder(other, h);
}

/* Reads an engine's answer about the volume. Returns false if the answer does not show whether the volume exists. */
static bool take_answer(struct site_engine *e, const struct http_result *r) {
    struct lock_answer *ans = &e->k->answers[e->at];
    const bool ok = r->failure == HTTP_OK, is_body = ok && (r->status == 200 || r->status == 201) && r->body;
    struct arena *scratch = arena_new();
    struct lock_holder h;
    bool told = true, there = false;
    const bool listed = e->request == REQUEST_LIST && is_body && lock_listed(scratch, r->body, r->len, &there, &h);
    e->hangs = e->request == REQUEST_INSPECT && r->failure == HTTP_TIMEOUT;
    if (e->request == REQUEST_LIST ? listed && !there
                                   : ok && (r->status == 404 || (r->status == 204 && e->request == REQUEST_REMOVE)) && e->request != REQUEST_CREATE) {
        ans->seen = LOCK_FREE;
        e->ours = false;
        e->maybe &= e->op != OP_REMOVE;
    } else if (e->request == REQUEST_LIST ? there && *h.run && e->op != OP_REMOVE /* after OP_REMOVE, a volume in the list means that the removal failed */
                                          : is_body && lock_read(scratch, r->body, r->len, &h)) {
        struct site_engine *other = same_engine(e, &h);
        if (other)
            join(e, other, &h);
        else
            seen_holder(e, &h);
    } else {
        told = false;
    }
    if (e->request == REQUEST_CREATE && !told && r->sent)
        e->maybe = true;
    arena_free(scratch);
    return told;
}

/* Records that a request did not show whether the volume exists. During a watch, the last answer of the engine stays valid. */
static void silent(struct site_engine *e, const struct http_result *r) {
    struct lock_answer *ans = &e->k->answers[e->at];
    if (e->op == OP_WATCH || e->op == OP_EXTEND)
        return;
    ans->seen = LOCK_SILENT;
    if (r->failure != HTTP_OK || r->status != 200 || !e->second) /* if the second request returned 200, keep the error of the first request */
        ans->why = engine_words(e->k->arena, r);
}

/* ---- rounds: operations on several engines ---- */

void engine_lock_round_begin(struct engine_lock *k, void (*next)(struct engine_lock *k)) {
    k->next = next;
    k->pending = 1; /* keeps the round open until quorate has asked all engines. engine_lock_round_one_over subtracts this 1 */
}

void engine_lock_round_one_over(struct engine_lock *k) {
    if (--k->pending == 0)
        k->next(k);
}

void engine_lock_round_ask(struct site_engine *e, enum op op) {
    e->round = true;
    e->k->pending++;
    engine_lock_ask(e, op);
}

void engine_lock_round_clear(struct site_engine *e) {
    e->looks = 0;
    if (!e->busy) {
        engine_lock_round_ask(e, OP_CLEAR);
        return;
    }
    e->clear = true;
    e->k->pending++;
}

static bool may_remove(const struct site_engine *e) {
    const struct engine_lock *k = e->k;
    const struct lock_answer *ans = &k->answers[e->at];
    if (e->removed)
        return false;
    if (ans->seen != LOCK_OTHERS)
        return ans->seen == LOCK_OURS;
    return (k->gives_back && is_earlier(e, &ans->holder)) || (e->theirs.run && lock_same(&ans->holder, &e->theirs));
}

static void on_answer(void *ud, const struct http_result *r) {
    struct site_engine *e = ud;
    struct engine_lock *k = e->k;
    const bool round = e->round;
    enum request next = e->request;
    e->busy = false;
    const bool told = e->same || take_answer(e, r);
    if (!told) {
        silent(e, r);
        const bool second = second_request(e, r, &next);
        if (second || (r->failure != HTTP_OK && e->op != OP_REMOVE && next_name(e))) {
            e->second = second;
            send_request(e, next);
            return;
        }
    }
    e->round = false;
    if (e->op == OP_CLEAR && told && may_remove(e)) {
        const bool fresh = loop_now(k->spec.loop) - e->asked <= fresh_ms || ++e->looks == max_looks;
        e->round = true;
        engine_lock_ask(e, fresh ? OP_REMOVE : OP_CLEAR);
        return;
    }
    if (e->op == OP_REMOVE && told && k->replaces) { /* create the new volume immediately, so that no other run finds the lock free */
        e->removed = false;
        e->round = true;
        engine_lock_ask(e, OP_CREATE);
        return;
    }
    if (e->clear) {
        e->clear = false;
        e->round = true;
        engine_lock_ask(e, OP_CLEAR);
        return;
    }
    if (round)
        engine_lock_round_one_over(k);
    else
        engine_lock_watched(e);
}
