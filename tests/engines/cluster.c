#define _GNU_SOURCE /* memmem */
#include "cluster.h"

#include "base/base64.h"
#include "base/clock.h"
#include "value/file.h"
#include "value/json.h"
#include "value/schema.h"
#include "value/yaml.h"
#include "value/yaml_print.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { max_file = 4 << 20, max_steps = 32 };

struct cluster {
    struct arena *arena;
    const struct val *now;                          /* the content of the file, with the changes of `then` that have been applied */
    const struct val *recorded[100];                /* answers of real engines, by their major version */
    const char *dir;
    bool happened[max_steps];                       /* for each entry of `then`: its request has arrived */
    bool merged[max_steps];                         /* for each entry of `then`: its changes are in `now` */
    int64_t due[max_steps];
};

/* ---- the file ---- */

static const char *const kinds[] = {"manager", "worker", "leaderless", "locked", "inactive", "stopped", "silent", "unlisted", NULL};
static const char *const roles[] = {"manager", "worker", "none", NULL};
static const char *const folders[] = {"empty", "kept", NULL};
static const char *const records[] = {"leader", "manager", "worker", "lost-manager", "lost-worker", "none", NULL};

static const struct field answer_fields[] = {
    {.key = "status", .kind = F_INT},
    {.key = "body", .kind = F_ANY | F_LATER},
    {.key = "message", .kind = F_STRING},
    {.key = "text", .kind = F_STRING},
    {.key = "after", .kind = F_DURATION},
    {.key = "never", .kind = F_BOOL},
    {0},
};

static const struct field node_fields[] = {
    {.key = "is", .kind = F_STRING, .oneof = kinds},
    {.key = "role", .kind = F_STRING, .oneof = roles},
    {.key = "seen", .kind = F_STRING, .oneof = records},
    {.key = "record", .kind = F_MAP | F_LATER},
    {.key = "engine", .kind = F_INT},
    {.key = "id", .kind = F_STRING},
    {.key = "address", .kind = F_STRING},
    {.key = "endpoint", .kind = F_STRING},
    {.key = "host", .kind = F_STRING},
    {.key = "swarm", .kind = F_STRING},
    {.key = "api", .kind = F_STRING},
    {.key = "min_api", .kind = F_STRING},
    {.key = "folder", .kind = F_STRING, .oneof = folders},
    {.key = "volumes", .kind = F_MAP | F_LATER},
    {.key = "answers", .kind = F_MAP | F_LATER},
    {0},
};

static const struct field step_fields[] = {
    {.key = "after", .kind = F_STRING, .required = true},
    {.key = "answer", .kind = F_MAP, .of = answer_fields},
    {.key = "in", .kind = F_DURATION},
    {.key = "nodes", .kind = F_MAP | F_LATER},
    {.key = "answers", .kind = F_MAP | F_LATER},
    {0},
};

static const struct field cluster_fields[] = {
    {.key = "engine", .kind = F_INT},
    {.key = "answers", .kind = F_MAP | F_LATER},
    {.key = "site", .kind = F_MAP | F_LATER},
    {.key = "nodes", .kind = F_MAP | F_LATER, .required = true},
    {.key = "then", .kind = F_LIST, .of = step_fields},
    {0},
};

static bool check_answers(const struct val *answers, struct err *err) {
    bool ok = true;
    for (size_t i = 0; i < val_len(answers); i++)
        ok &= schema_check(answers->map.pairs[i].val, answer_fields, NULL, answers->map.pairs[i].key, err);
    return ok;
}

static bool check_nodes(const struct val *nodes, struct err *err) {
    bool ok = true;
    for (size_t i = 0; i < val_len(nodes); i++)
        ok &= schema_check(nodes->map.pairs[i].val, node_fields, NULL, nodes->map.pairs[i].key, err) &&
              check_answers(val_get(nodes->map.pairs[i].val, "answers"), err);
    return ok;
}

static bool check_file(const struct val *file, struct err *err) {
    bool ok = schema_check(file, cluster_fields, NULL, "the file", err) && check_answers(val_get(file, "answers"), err) && check_nodes(val_get(file, "nodes"), err);
    const struct val *then = val_get(file, "then");
    assert(val_len(then) <= max_steps);
    for (size_t i = 0; ok && i < val_len(then); i++)
        ok = check_answers(val_get(val_at(then, i), "answers"), err) && check_nodes(val_get(val_at(then, i), "nodes"), err);
    return ok;
}

static bool read_yaml(struct arena *a, const char *path, const struct val **ret, struct err *err) {
    const struct source *src;
    return file_read(a, path, NULL, max_file, &src, err) && yaml_parse(a, src, NULL, ret, err);
}

/* Returns `over` merged into `under`. Maps are merged recursively. Any other value of `over` replaces the value of `under`. */
static const struct val *merge(struct arena *a, const struct val *under, const struct val *over) {
    if (!over || !val_is(under, VAL_MAP) || !val_is(over, VAL_MAP))
        return over ? over : under;
    struct val *r = val_map_new(a);
    for (size_t i = 0; i < under->map.n; i++)
        val_map_set(a, r, under->map.pairs[i].key, under->map.pairs[i].val);
    for (size_t i = 0; i < over->map.n; i++)
        val_map_set(a, r, over->map.pairs[i].key, merge(a, val_get(under, over->map.pairs[i].key), over->map.pairs[i].val));
    return r;
}

/* ---- nodes ---- */

const struct val *cluster_nodes(const struct cluster *c) {
    return val_get(c->now, "nodes");
}

static const struct val *node_of(const struct cluster *c, const char *name) {
    return val_get(cluster_nodes(c), name);
}

static const struct val *recorded(const struct cluster *c, const struct val *node) {
    const int64_t version = val_get_int(node, "engine", val_get_int(c->now, "engine", 28));
    return version > 0 && version < 100 ? c->recorded[version] : NULL;
}

static const char *role_of(const struct val *node) {
    const char *is = val_get_str(node, "is", "manager");
    return val_get_str(node, "role", !strcmp(is, "worker") ? "worker" : !strcmp(is, "inactive") ? "none" : "manager");
}

static bool is_manager(const struct val *node) {
    return !strcmp(role_of(node), "manager");
}

static size_t place_of(const struct cluster *c, const char *name) {
    const struct val *nodes = cluster_nodes(c);
    size_t i = 0;
    while (i < val_len(nodes) && strcmp(nodes->map.pairs[i].key, name))
        i++;
    return i;
}

static const char *id_of(struct arena *a, const struct val *node, const char *name) {
    const int length = 25; /* maxRandomIDLength in swarmkit's identity/randomid.go */
    return val_get_str(node, "id", arena_printf(a, "%s%.*s", name, length - (int)strnlen(name, (size_t)length), "idididididididididididididid"));
}

static const char *address_of(struct arena *a, const struct cluster *c, const struct val *node, const char *name) {
    return val_get_str(node, "address", arena_printf(a, "10.0.0.%zu", place_of(c, name) + 1));
}

static const char *endpoint_of(struct arena *a, const struct cluster *c, const struct val *node, const char *name) {
    const char *address = address_of(a, c, node, name);
    return val_get_str(node, "endpoint", arena_printf(a, strchr(address, ':') ? "[%s]:2377" : "%s:2377", address));
}

const char *cluster_api(const struct cluster *c, const char *name) {
    const struct val *node = node_of(c, name);
    return val_get_str(node, "api", val_get_str(recorded(c, node), "api", ""));
}

static const char *swarm_of(const struct val *node) {
    return val_get_str(node, "swarm", "clusterclusterclustercluster");
}

/* Returns the kind of record that the leader has for this node (`seen` in cluster.h). The first working manager of a swarm is its leader. */
static const char *seen_as(const struct cluster *c, const struct val *node) {
    const char *is = val_get_str(node, "is", "manager"), *role = role_of(node), *seen = val_get_str(node, "seen", NULL);
    if (seen || !strcmp(role, "none"))
        return seen ? seen : "none";
    if (strcmp(is, "manager") && strcmp(is, "worker"))
        return is_manager(node) ? "lost-manager" : "lost-worker";
    if (!is_manager(node))
        return "worker";
    const struct val *nodes = cluster_nodes(c);
    for (size_t i = 0; nodes->map.pairs[i].val != node; i++)
        if (!strcmp(swarm_of(nodes->map.pairs[i].val), swarm_of(node)) && !strcmp(seen_as(c, nodes->map.pairs[i].val), "leader"))
            return "manager";
    return "leader";
}

/* ---- answers ---- */

/* Returns v with each placeholder such as $ID replaced by its value in `words`. */
static const struct val *fill(struct arena *a, const struct val *v, const struct val *words) {
    if (v->kind == VAL_STRING && v->string.s[0] == '$') {
        const struct val *r = val_get(words, v->string.s);
        return r ? r : v;
    }
    if (v->kind == VAL_LIST) {
        struct val *r = val_list_new(a);
        for (size_t i = 0; i < v->list.n; i++)
            val_list_add(a, r, fill(a, v->list.items[i], words));
        return r;
    }
    if (v->kind != VAL_MAP)
        return v;
    struct val *r = val_map_new(a);
    for (size_t i = 0; i < v->map.n; i++)
        val_map_set(a, r, v->map.pairs[i].key, fill(a, v->map.pairs[i].val, words));
    return r;
}

static struct val *own_words(struct arena *a, const struct cluster *c, const struct val *node, const char *name) {
    struct val *w = val_map_new(a);
    val_map_set(a, w, "$ID", val_str(a, id_of(a, node, name)));
    val_map_set(a, w, "$NAME", val_str(a, val_get_str(node, "host", name)));
    val_map_set(a, w, "$ADDRESS", val_str(a, address_of(a, c, node, name)));
    val_map_set(a, w, "$ENDPOINT", val_str(a, endpoint_of(a, c, node, name)));
    return w;
}

static const struct val *words_for(struct arena *a, const struct cluster *c, const char *self, int64_t now_ms) {
    const struct val *nodes = cluster_nodes(c);
    struct val *w = own_words(a, c, node_of(c, self), self), *managers = val_list_new(a), *list = val_list_new(a);
    for (size_t i = 0; i < nodes->map.n; i++) {
        const struct val *n = nodes->map.pairs[i].val;
        const char *name = nodes->map.pairs[i].key, *seen = seen_as(c, n);
        const struct val *own = own_words(a, c, n, name), *record = val_get(val_get(recorded(c, n), "records"), seen);
        val_map_set(a, w, arena_printf(a, "$ID_%s", name), val_get(own, "$ID"));
        if (strcmp(swarm_of(n), swarm_of(node_of(c, self))))
            continue;
        if (record)
            val_list_add(a, list, fill(a, merge(a, record, val_get(n, "record")), own));
        if (is_manager(n) && strcmp(seen, "none")) {
            struct val *peer = val_map_new(a);
            val_map_set(a, peer, "NodeID", val_get(own, "$ID"));
            val_map_set(a, peer, "Addr", val_get(own, "$ENDPOINT"));
            val_list_add(a, managers, peer);
        }
    }
    struct buf now = BUF_INIT;
    time_print(&now, now_ms);
    val_map_set(a, w, "$NOW", val_printf(a, "%.*s.%03dZ", (int)now.len - 1, now.data, (int)(now_ms % 1000)));
    buf_done(&now);
    val_map_set(a, w, "$ROOT", val_printf(a, "%s/%s", c->dir, self));
    val_map_set(a, w, "$CLUSTER", val_str(a, swarm_of(node_of(c, self))));
    val_map_set(a, w, "$MANAGERS", managers);
    val_map_set(a, w, "$NODES", list);
    val_map_set(a, w, "$MANAGER_COUNT", val_int(a, (int64_t)val_len(managers)));
    val_map_set(a, w, "$NODE_COUNT", val_int(a, (int64_t)val_len(list)));
    return w;
}

static const struct val *message(struct arena *a, const char *text) {
    return val_map_with(a, NULL, "message", val_str(a, text));
}

static const struct val *answer_of(struct arena *a, int status, const struct val *body) {
    return val_map_with(a, val_map_with(a, NULL, "status", val_int(a, status)), "body", body);
}

/* Volumes are stored in the node's entry, so that the file can define volumes. A removed volume is null. */
static const struct val *volume_answer(struct arena *a, struct cluster *c, const char *node, const char *method, const char *path, const char *body) {
    const struct val *volumes = val_get(node_of(c, node), "volumes"), *v = NULL;
    if (!strcmp(path, "/volumes")) {
        struct val *list = val_list_new(a);
        for (size_t i = 0; i < val_len(volumes); i++)
            if (!val_is_null(volumes->map.pairs[i].val))
                val_list_add(a, list, volumes->map.pairs[i].val);
        return answer_of(a, 200, val_map_with(a, NULL, "Volumes", list));
    }
    const char *name = path + strlen("/volumes/");
    const bool creates = !strcmp(method, "POST");
    if (creates && (!json_parse(a, "a volume", body, strlen(body), &v, err_new(a)) || !(name = val_get_str(v, "Name", NULL))))
        return answer_of(a, 400, message(a, "not a volume"));
    const struct val *old = val_get(volumes, name);
    if (!creates && val_is_null(old))
        return answer_of(a, 404, message(a, arena_printf(a, "get %s: no such volume", name)));
    if (!strcmp(method, "GET") || (creates && !val_is_null(old)))
        return answer_of(a, creates ? 201 : 200, old);
    const struct val *changed = val_map_with(a, NULL, name, creates ? v : val_null());
    c->now = merge(c->arena, c->now, val_copy(c->arena, val_map_with(a, NULL, "nodes", val_map_with(a, NULL, node, val_map_with(a, NULL, "volumes", changed)))));
    return answer_of(a, creates ? 201 : 204, v);
}

/* Whether an entry of `then` waits for this request. The path in `after` can end in a placeholder such as $ID_m2. */
static bool waits_for(struct arena *a, const struct val *step, const char *request, const struct val *words) {
    const char *after = val_get_str(step, "after", ""), *word = strchr(after, '$');
    return !strcmp(request, word ? arena_printf(a, "%.*s%s", (int)(word - after), after, val_get_str(words, word, "")) : after);
}

/* Finds the entry of `then` that waits for this request, marks the entry as used, and returns its answer. Returns NULL if there is no matching entry. */
static const struct val *step_answer(struct arena *a, struct cluster *c, const char *request, const struct val *words, int64_t now_ms) {
    const struct val *then = val_get(c->now, "then");
    for (size_t i = 0; i < val_len(then); i++) {
        const struct val *step = val_at(then, i), *answer = val_get(step, "answer");
        if (c->happened[i] || !waits_for(a, step, request, words))
            continue;
        c->happened[i] = true;
        c->due[i] = now_ms + duration_or(val_get_str(answer, "after", NULL), 0) + duration_or(val_get_str(step, "in", NULL), 0);
        return answer ? answer : val_map_new(a);
    }
    return NULL;
}

static const struct val *node_answer(struct arena *a, const struct val *known, const struct val *words, const char *id) {
    const struct val *nodes = val_get(words, "$NODES");
    if (val_get_int(known, "status", 200) != 200)
        return known;
    for (size_t i = 0; i < val_len(nodes); i++)
        if (!strcmp(val_get_str(val_at(nodes, i), "ID", ""), id))
            return answer_of(a, 200, val_at(nodes, i));
    return answer_of(a, 404, message(a, arena_printf(a, "node %s not found", id)));
}

/* Returns the node's answer to a GET or HEAD request. For a few paths without a recording, this function computes the answer. */
static const struct val *reading_answer(struct arena *a, const struct cluster *c, const char *node, const char *path, const struct val *words) {
    const struct val *n = node_of(c, node), *r = val_get(val_get(recorded(c, n), val_get_str(n, "is", "manager")), arena_printf(a, "GET %s", path));
    if (r)
        return r;
    if (!strncmp(path, "/nodes/", 7))
        return node_answer(a, reading_answer(a, c, node, "/nodes", words), words, path + 7);
    if (!strcmp(path, "/containers/json") || !strcmp(path, "/images/json"))
        return answer_of(a, 200, val_list_new(a));
    if (!strcmp(path, "/_ping"))
        return val_map_with(a, NULL, "text", val_str(a, "OK"));
    if (!strcmp(path, "/version"))
        return answer_of(a, 200, val_map_with(a, NULL, "ApiVersion", val_str(a, cluster_api(c, node))));
    return answer_of(a, 404, message(a, "page not found"));
}

static void write_answer(struct arena *a, const struct val *v, const struct val *words, struct answer *ret) {
    const struct val *body = val_get(v, "body"), *text = val_get(v, "text"), *words_of = val_get(v, "message");
    *ret = (struct answer){
        .status = (int)val_get_int(v, "status", words_of ? 500 : 200),
        .never = val_get_bool(v, "never", false),
        .after_ms = duration_or(val_get_str(v, "after", NULL), 0),
        .is_json = !text,
        .body = BUF_INIT,
    };
    if (text)
        buf_adds(&ret->body, val_cstr(text));
    else if (words_of)
        json_print(message(a, val_cstr(words_of)), JSON_SHOW_SECRETS, &ret->body);
    else if (body && ret->status != 204)
        json_print(fill(a, body, words), JSON_SHOW_SECRETS, &ret->body);
}

/* Returns an error answer if the engine does not support the API version in the path. Otherwise returns NULL. */
static const struct val *version_answer(struct arena *a, const struct cluster *c, const char *node, const char *path) {
    const struct val *n = node_of(c, node);
    const char *least = val_get_str(n, "min_api", val_get_str(recorded(c, n), "min_api", "1.12")), *most = cluster_api(c, node);
    const long minor = strncmp(path, "/v1.", 4) ? -1 : strtol(path + 4, NULL, 10);
    if (minor > strtol(most + 2, NULL, 10))
        return answer_of(a, 400, message(a, arena_printf(a, "client version 1.%ld is too new. Maximum supported API version is %s", minor, most)));
    if (minor < 0 || minor >= strtol(least + 2, NULL, 10))
        return NULL;
    return answer_of(a, 400, message(a, arena_printf(a, "client version 1.%ld is too old. Minimum supported API version is %s, please upgrade your client to a "
                                                        "newer version", minor, least)));
}

/* Merges the file's answers into the engine's own answer. The file's answers come from three places: the top level, this node, and the entry of `then` that
 * waits for this request. If the file's answer has a status of 400 or above, the volumes stay unchanged. */
static const struct val *find_answer(struct arena *a, struct cluster *c, const char *node, const char *method, const char *path, const char *body, int64_t now_ms,
    const struct val *words) {
    const char *plain = strncmp(path, "/v1.", 4) ? path : strchr(path + 1, '/');
    plain = plain ? arena_strndup(a, plain, strcspn(plain, "?")) : "/";
    const char *request = arena_printf(a, "%s %s", method, plain);
    const struct val *given = merge(a, val_get(val_get(c->now, "answers"), request), val_get(val_get(node_of(c, node), "answers"), request)), *own = NULL;
    given = merge(a, given, step_answer(a, c, arena_printf(a, "%s %s", node, request), words, now_ms));
    if (val_get_int(given, "status", 200) >= 400)
        return given;
    if (!strncmp(plain, "/volumes", 8))
        own = volume_answer(a, c, node, method, plain, body);
    else if (!strcmp(method, "GET") || !strcmp(method, "HEAD"))
        own = reading_answer(a, c, node, plain, words);
    return own || given ? merge(a, own, given) : answer_of(a, 500, message(a, "the file has no answer for this request"));
}

void cluster_answer(struct cluster *c, const char *node, const char *method, const char *path, const char *body, int64_t now_ms, struct answer *ret) {
    struct arena *a = arena_new();
    const struct val *words = words_for(a, c, node, now_ms), *r = version_answer(a, c, node, path);
    write_answer(a, r ? r : find_answer(a, c, node, method, path, body, now_ms, words), words, ret);
    arena_free(a);
}

/* ---- time ---- */

int64_t cluster_next(const struct cluster *c) {
    int64_t r = -1;
    for (size_t i = 0; i < max_steps; i++)
        if (c->happened[i] && !c->merged[i] && (r < 0 || c->due[i] < r))
            r = c->due[i];
    return r;
}

void cluster_advance(struct cluster *c, int64_t now_ms) {
    struct arena *a = c->arena;
    for (int64_t due = cluster_next(c); due >= 0 && due <= now_ms; due = cluster_next(c)) {
        size_t i = 0;
        while (!c->happened[i] || c->merged[i] || c->due[i] != due)
            i++;
        const struct val *step = val_at(val_get(c->now, "then"), i);
        c->merged[i] = true;
        struct val *change = val_map_new(a);
        for (const char *const *key = (const char *const[]){"nodes", "answers", NULL}; *key; key++)
            if (val_get(step, *key))
                val_map_set(a, change, *key, val_get(step, *key));
        c->now = merge(a, c->now, change);
    }
}

/* ---- loading ---- */

/* Returns a copy of the certificate `model`, with the node ID replaced by `id`. Both IDs must have the same length. */
static const char *certificate_for(struct arena *a, const struct source *model, const char *id) {
    static const char begin[] = "-----BEGIN CERTIFICATE-----\n", end[] = "-----END CERTIFICATE-----\n", model_id[] = "iiiiiiiiiiiiiiiiiiiiiiiii";
    struct buf digits = BUF_INIT, out = BUF_INIT;
    size_t len;
    for (const char *p = model->text + strlen(begin); *p != '-'; p++)
        if (*p != '\n')
            buf_addc(&digits, *p);
    char *der = base64_decode(a, digits.data, digits.len, &len), *place = memmem(der, len, model_id, strlen(model_id));
    assert(place && strlen(id) == strlen(model_id));
    memcpy(place, id, strlen(id));
    buf_adds(&out, begin);
    base64_add(&out, der, len);
    buf_printf(&out, "\n%s", end);
    const char *text = arena_strndup(a, out.data, out.len);
    buf_done(&digits);
    buf_done(&out);
    return text;
}

static bool write_file(struct arena *a, const char *dir, const char *name, const char *text, struct err *err) {
    return file_write(arena_printf(a, "%s/%s", dir, name), 0600, text, strlen(text), err);
}

/* Creates the data folder of an engine. With the file engine-id, quorate can verify that the folder belongs to this engine. Unless the node has
 * `folder: empty`, the data folder also has the key and the certificate of a swarm member. */
static bool make_root(const struct cluster *c, const char *name, const struct val *node, const struct source *model, struct err *err) {
    struct arena *a = c->arena;
    const char *is = val_get_str(node, "is", "manager"), *dir = arena_printf(a, "%s/%s", c->dir, name);
    mkdir(dir, 0700);
    mkdir(arena_printf(a, "%s/swarm", dir), 0700);
    if (!write_file(a, dir, "engine-id", val_get_str(node, "host", name), err))
        return false;
    if (!strcmp(val_get_str(node, "folder", strcmp(is, "inactive") ? "kept" : "empty"), "empty"))
        return true;
    mkdir(arena_printf(a, "%s/swarm/certificates", dir), 0700);
    const char *key = !strcmp(is, "locked") ? "-----BEGIN ENCRYPTED PRIVATE KEY-----\n" : "-----BEGIN PRIVATE KEY-----\n";
    return write_file(a, dir, "swarm/certificates/swarm-node.key", key, err) &&
           write_file(a, dir, "swarm/certificates/swarm-node.crt", certificate_for(a, model, id_of(a, node, name)), err);
}

bool cluster_load(struct arena *a, const char *file, const char *recordings, const char *dir, struct cluster **ret, struct err *err) {
    struct cluster *c = arena_new_of(a, struct cluster);
    *c = (struct cluster){.arena = a, .dir = dir};
    if (!read_yaml(a, file, &c->now, err) || !check_file(c->now, err))
        return false;
    const struct val *nodes = cluster_nodes(c);
    const struct source *model;
    if (!file_read(a, arena_printf(a, "%s/node.crt", recordings), NULL, max_file, &model, err))
        return false;
    for (size_t i = 0; i < nodes->map.n; i++) {
        const int64_t version = val_get_int(nodes->map.pairs[i].val, "engine", val_get_int(c->now, "engine", 28));
        assert(version > 0 && version < 100);
        if (!c->recorded[version] && !read_yaml(a, arena_printf(a, "%s/%d.json", recordings, (int)version), &c->recorded[version], err))
            return false;
        if (!make_root(c, nodes->map.pairs[i].key, nodes->map.pairs[i].val, model, err))
            return false;
    }
    *ret = c;
    return true;
}

void cluster_site(const struct cluster *c, struct buf *out) {
    struct arena *a = c->arena;
    const struct val *nodes = cluster_nodes(c);
    struct val *site = val_map_new(a), *list = val_map_new(a);
    for (size_t i = 0; i < nodes->map.n; i++) {
        const char *name = nodes->map.pairs[i].key;
        struct val *n = val_map_new(a);
        if (!strcmp(val_get_str(nodes->map.pairs[i].val, "is", ""), "unlisted"))
            continue;
        val_map_set(a, n, "engine", val_printf(a, "unix://%s/%s.sock", c->dir, name));
        val_map_set(a, n, "address", val_str(a, address_of(a, c, nodes->map.pairs[i].val, name)));
        val_map_set(a, list, name, n);
    }
    val_map_set(a, site, "site", val_str(a, "played"));
    val_map_set(a, site, "store", val_str(a, "sqlite:journal.db"));
    val_map_set(a, site, "nodes", list);
    yaml_print(merge(a, site, val_get(c->now, "site")), out);
}
