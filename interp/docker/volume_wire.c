#include "docker/volume_wire.h"

#include "base/map.h"
#include "value/json.h"

#include <stdio.h>
#include <string.h>

static const int64_t request_ms = 5000; /* timeout of a request that reads or creates the volume */

/* If the volume does not exist, GET /volumes/NAME can be slow or misleading:
 * - The engine asks every volume plugin whether it has a volume with this name. A plugin that hangs delays the answer. During
 *   this time, the volume cannot be created (Get and getVolume in moby's volume/service/store.go; daemon/volume/service/store.go
 *   from 29.0).
 * - From API 1.42 on, a manager then asks the swarm. If the swarm has no leader, the manager answers 500 instead of 404. The text
 *   is "… The swarm does not have a leader. …", or after up to 20 s "… DeadlineExceeded …" (getVolumeByName in moby's
 *   api/server/router/volume/volume_routes.go, 23.0 to 28; daemon/server/… from 29.0).
 *
 * The engine does not ask the plugins when it lists the local volumes. If the swarm reports an error, the list has a warning
 * (getVolumesList in volume_routes.go). So quorate uses the list to check whether the name is free, and which run holds the lock.
 * quorate sends GET /volumes/NAME in these cases:
 * - quorate expects the volume to exist.
 * - The list shows the volume without labels. Another run may be creating the volume (list in moby's volume/service/store.go).
 * - The request for the list takes too long. From API 1.42 on, a manager waits for the swarm before it sends the list. GET
 *   /volumes/NAME does not wait for the swarm if the volume is local.
 *
 * This file does not interpret error messages. The lock never counts as free after a refusal or a timeout. */

enum request { REQUEST_LIST, REQUEST_INSPECT, REQUEST_CREATE, REQUEST_REMOVE };

static const struct {
    const char *method, *path;
    int64_t timeout_ms;
} requests[] = {
    /* the filter is {"driver":["local"],"name":["quorate-lock"]} */
    [REQUEST_LIST] = {"GET", "/volumes?filters=%7B%22driver%22%3A%5B%22local%22%5D%2C%22name%22%3A%5B%22" LOCK_VOLUME "%22%5D%7D",
                      request_ms},
    [REQUEST_INSPECT] = {"GET", "/volumes/" LOCK_VOLUME, request_ms},
    [REQUEST_CREATE] = {"POST", "/volumes/create", request_ms},
    [REQUEST_REMOVE] = {"DELETE", "/volumes/" LOCK_VOLUME, lock_remove_ms},
};

struct volume_wire {
    struct lock_wire wire;
    struct arena *arena;
    struct loop *loop;
    void (*send)(void *ud, const struct engine_call *call);
    void *ud;
    struct map *hangs;       /* node → bool: its last request was REQUEST_INSPECT, and got no answer in time */
    struct exchange *unused; /* a watch sends requests for hours, so the wire uses their memory again */
};

/* One call of the lock. It takes one or two requests. */
struct exchange {
    struct volume_wire *wire;
    struct exchange *next;
    struct lock_call call;
    enum request request;
    int64_t asked;
    char first_error[400]; /* why the first request did not show whether the volume exists. Empty during that request */
};

/* ---- the volume as JSON ---- */

void volume_print(const struct lock_holder *h, struct buf *out) {
    struct arena *a = arena_new();
    struct val *m = val_map_new(a);
    val_map_set(a, m, "Name", val_str(a, LOCK_VOLUME));
    /* If the request names no driver, the engine first asks every volume plugin whether it has a volume with this name (create in
     * moby's volume/service/store.go, 20.10 to 28). Then a plugin that hangs delays the answer. */
    val_map_set(a, m, "Driver", val_str(a, "local"));
    val_map_set(a, m, "Labels", lock_labels(a, h));
    json_print(m, JSON_COMPACT, out);
    arena_free(a);
}

static struct lock_holder holder_of(struct arena *a, const struct val *volume) {
    return lock_holder_of(a, val_get(volume, "Labels"), "a volume " LOCK_VOLUME);
}

bool volume_read(struct arena *a, const char *json, size_t len, struct lock_holder *ret) {
    struct arena *scratch = arena_new();
    const struct val *v;
    const bool ok = json_parse(scratch, "volume", json, len, &v, err_new(scratch)) && val_get_str(v, "Name", NULL);
    if (ok)
        *ret = holder_of(a, v);
    arena_free(scratch);
    return ok;
}

/* Returns false if the answer is not a list of volumes. *ret_there: whether the list has the volume of the lock. */
static bool read_list(struct arena *a, const char *json, size_t len, bool *ret_there, struct lock_holder *ret) {
    struct arena *scratch = arena_new();
    const struct val *v, *all = NULL;
    *ret_there = false;
    if (json_parse(scratch, "volumes", json, len, &v, err_new(scratch)))
        all = val_get(v, "Volumes");
    const bool ok = all && (val_is_null(all) || val_is(all, VAL_LIST));
    /* the filter `name` also matches parts of names (VolumeList in the Docker Engine API) */
    for (size_t i = 0; ok && i < val_len(all); i++)
        if (!strcmp(val_get_str(val_at(all, i), "Name", ""), LOCK_VOLUME)) {
            *ret_there = true;
            *ret = holder_of(a, val_at(all, i));
        }
    arena_free(scratch);
    return ok;
}

/* ---- requests ---- */

static const char *engine_words(struct arena *a, const struct http_result *r) {
    if (r->failure != HTTP_OK)
        return arena_strdup(a, r->message && *r->message ? r->message : http_failure_name(r->failure));
    struct arena *scratch = arena_new();
    const struct val *v;
    const bool is_json = json_parse(scratch, "answer", r->body ? r->body : "", r->len, &v, err_new(scratch));
    const char *words = is_json ? val_get_str(v, "message", "") : "";
    const char *s = arena_printf(a, "status %ld%s%.200s", r->status, *words ? ": " : "", words);
    arena_free(scratch);
    return s;
}

/* Returns false if the answer does not show whether the volume exists. */
static bool read_answer(struct arena *a, const struct exchange *x, const struct http_result *r, bool *ret_there,
                        struct lock_holder *ret) {
    const bool ok = r->failure == HTTP_OK, has_body = ok && (r->status == 200 || r->status == 201) && r->body;
    if (x->request == REQUEST_LIST) /* after a removal, a volume in the list means that the removal failed */
        return has_body && read_list(a, r->body, r->len, ret_there, ret) &&
               (!*ret_there || (*ret->run && x->call.request != LOCK_REMOVE));
    *ret_there = has_body;
    if (has_body)
        return volume_read(a, r->body, r->len, ret);
    return ok && x->request != REQUEST_CREATE && (r->status == 404 || (r->status == 204 && x->request == REQUEST_REMOVE));
}

static bool may_second_request_help(const struct exchange *x, const struct http_result *r) {
    const bool is_slow_list = x->request == REQUEST_LIST && r->failure == HTTP_TIMEOUT && r->sent;
    return !*x->first_error && (r->failure == HTTP_OK || is_slow_list) && x->request != REQUEST_CREATE;
}

static bool *hangs(struct volume_wire *w, const char *node) {
    bool *flag = map_get(w->hangs, node);
    if (!flag) {
        flag = arena_new_of(w->arena, bool);
        *flag = false;
        map_put(w->hangs, node, flag);
    }
    return flag;
}

static void send_request(struct exchange *x, enum request request, const char *body);

static void on_answer(void *ud, const struct http_result *r) {
    struct exchange *x = ud;
    struct volume_wire *w = x->wire;
    struct arena *a = arena_new();
    struct lock_holder holder;
    bool is_there = false;
    struct lock_reply reply = {.asked = x->asked, .is_unreached = r->failure != HTTP_OK, .may_have_acted = r->sent};
    *hangs(w, x->call.node) = x->request == REQUEST_INSPECT && r->failure == HTTP_TIMEOUT;
    if (read_answer(a, x, r, &is_there, &holder))
        reply.holder = is_there ? &holder : NULL;
    else if (*x->first_error && r->failure == HTTP_OK && r->status == 200)
        reply.why = arena_strdup(a, x->first_error);
    else
        reply.why = engine_words(a, r);
    if (reply.why && may_second_request_help(x, r)) {
        snprintf(x->first_error, sizeof x->first_error, "%s", reply.why);
        send_request(x, x->request == REQUEST_LIST ? REQUEST_INSPECT : REQUEST_LIST, NULL);
    } else {
        const struct lock_call call = x->call;
        x->next = w->unused;
        w->unused = x;
        call.done(call.ud, &reply);
    }
    arena_free(a);
}

static void send_request(struct exchange *x, enum request request, const char *body) {
    x->request = request;
    x->asked = loop_now(x->wire->loop);
    const struct engine_call call = {.node = x->call.node, .method = requests[request].method, .path = requests[request].path,
                                     .body = body, .timeout_ms = requests[request].timeout_ms, .done = on_answer, .ud = x};
    x->wire->send(x->wire->ud, &call);
}

static void send_call(struct lock_wire *wire, const struct lock_call *call) {
    struct volume_wire *w = (struct volume_wire *)wire;
    struct exchange *x = w->unused ? w->unused : arena_new_of(w->arena, struct exchange);
    w->unused = w->unused ? x->next : NULL;
    *x = (struct exchange){.wire = w, .call = *call};
    if (call->request == LOCK_CREATE) {
        struct buf body = BUF_INIT;
        volume_print(call->holder, &body);
        send_request(x, REQUEST_CREATE, body.data);
        buf_done(&body);
    } else if (call->request == LOCK_REMOVE) {
        send_request(x, REQUEST_REMOVE, NULL);
    } else {
        send_request(x, call->expects_marker && !*hangs(w, call->node) ? REQUEST_INSPECT : REQUEST_LIST, NULL);
    }
}

struct lock_wire *volume_wire_through(struct arena *a, struct loop *l, void (*send)(void *ud, const struct engine_call *call),
                                      void *ud) {
    struct volume_wire *w = arena_new_of(a, struct volume_wire);
    *w = (struct volume_wire){.arena = a, .loop = l, .send = send, .ud = ud, .hangs = map_new(a)};
    w->wire = (struct lock_wire){.call = send_call, .noun = "engine"};
    w->wire.removal = "quorate does not know who created this volume. If nothing needs it, remove it on these nodes: "
                      "docker volume rm " LOCK_VOLUME;
    return &w->wire;
}

static void send_to_engine(void *engines, const struct engine_call *call) {
    engines_call(engines, call);
}

struct lock_wire *volume_wire_new(struct arena *a, struct loop *l, struct engines *e) {
    return volume_wire_through(a, l, send_to_engine, e);
}
