#include "store/etcd_priv.h"

#include "base/redact.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const int64_t default_patience_ms = 20 * 1000, asker_patience_ms = 6 * 1000, default_lease_ms = 30 * 1000, first_ms = 2 * 1000, request_ms = 8 * 1000;
static const size_t max_members = 16;

/* ---- shared functions ---- */

struct etcd_run *etcd_run_of(struct etcd *s, const char *run_id) {
    struct etcd_run *r = map_get(s->runs, run_id);
    if (!r) {
        r = arena_new_of(s->arena, struct etcd_run);
        map_put(s->runs, arena_strdup(s->arena, run_id), r);
    }
    return r;
}

const char *etcd_key(struct etcd *s, struct arena *a, const char *kind, const char *run_id) {
    return arena_printf(a, "%s/%s/%s", s->prefix, kind, run_id);
}

const char *etcd_record_key(struct etcd *s, struct arena *a, const char *run_id, int64_t seq) {
    return arena_printf(a, "%s/record/%s/%012" PRId64, s->prefix, run_id, seq);
}

const char *etcd_token(struct etcd *s, struct arena *a) {
    return arena_printf(a, "%016" PRIx64 "-%" PRIu64, s->session, ++s->tokens);
}

bool etcd_head_parse(const struct etcd_kv *kv, int64_t *ret_seq, const char **ret_token) {
    char *end;
    if (!kv->key || !kv->len)
        return false;
    *ret_seq = strtoll(kv->value, &end, 10);
    *ret_token = *end == ' ' ? end + 1 : end;
    return *end == ' ' && *ret_seq >= 0;
}

const char *etcd_advice(const struct etcd *s, struct arena *a, const char *why) {
    if (strstr(why, "permission denied"))
        return arena_printf(a, "the user needs a role with readwrite on the keys that begin with %s/", s->prefix);
    if (strstr(why, "authentication failed"))
        return "in the site file, check `username` and `password` of the store";
    if (strstr(why, "database space exceeded"))
        return "compact and defragment etcd, then run: etcdctl alarm disarm";
    return NULL;
}

bool etcd_fail(struct etcd *s, struct err *err, const char *what, enum etcd_end end, const char *why) {
    struct diag *d = err_add(err, mark_none(), "journal", "%s %s: %s%s", what, s->store.url, end == ETCD_NOBODY ? "no member has answered successfully: " : "", why);
    const char *advice = etcd_advice(s, err->arena, why);
    if (end == ETCD_NOBODY)
        diag_hint(err, d, "more than half of the etcd members must run, and this machine must reach one of them. To check: etcdctl endpoint status");
    else if (advice)
        diag_hint(err, d, "%s", advice);
    return false;
}

/* Call this function only on the thread of the loop. */
static void tell(struct etcd *s, const char *note) {
    if (note && s->note)
        s->note(s->note_ud, note);
}

static void unlock_and_tell(struct etcd *s, struct arena *a) {
    const char *note = etcd_net_note(s->net, a);
    pthread_mutex_unlock(&s->lock);
    tell(s, note);
}

/* ---- appending: on another thread, in order ---- */

static int64_t short_patience(const struct etcd_spec *spec) {
    return spec->patience_ms < asker_patience_ms ? spec->patience_ms : asker_patience_ms;
}

/* Writes one batch. After a failure, quorate does not send any more batches. */
static void commit(void *ud, const struct batch *b) {
    struct etcd *s = ud;
    pthread_mutex_lock(&s->lock);
    struct arena *a = arena_new();
    const char *why = "";
    etcd_net_patience(s->net, s->spec.patience_ms); /* appends run in the background, so they can have a longer retry period than interactive requests */
    if (!etcd_commit(s, a, b, &why))
        queue_break(&s->queue, why);
    etcd_net_patience(s->net, short_patience(&s->spec));
    arena_free(a);
    pthread_mutex_unlock(&s->lock);
}

static void committed(void *ud) {
    struct etcd *s = ud;
    struct arena *a = arena_new();
    pthread_mutex_lock(&s->lock);
    unlock_and_tell(s, a);
    arena_free(a);
}

static void append(struct store *store, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud) {
    queue_add(&((struct etcd *)store)->queue, run_id, json, n, done, ud);
}

/* ---- deleting ---- */

static enum etcd_end delete_keys(struct etcd *s, struct arena *a, const char *run_id, int64_t records, bool *ret_is_deleted,
                                 const char **ret_why) {
    const char *head = etcd_key(s, a, "head", run_id), *token;
    struct etcd_kv *kv;
    size_t n;
    int64_t seq;
    bool more;
    *ret_is_deleted = false;
    enum etcd_end end = etcd_get(s->net, a, &(struct etcd_range){.from = head}, &kv, &n, &more, ret_why);
    if (end != ETCD_OK || !n || !etcd_head_parse(kv, &seq, &token) || seq != records)
        return end;
    struct etcd_txn t;
    struct etcd_result res = {0};
    txn_init(&t);
    txn_if_mod(&t, head, kv->mod);
    txn_if_mod(&t, etcd_key(s, a, "owner", run_id), etcd_run_of(s, run_id)->hold);
    txn_delete(&t, head);
    txn_delete(&t, etcd_key(s, a, "runs", run_id));
    txn_delete_below(&t, a, etcd_key(s, a, "record", run_id));
    txn_delete_below(&t, a, etcd_key(s, a, "piece", run_id));
    txn_else_get(&t, head); /* the answer to an earlier attempt can be lost */
    end = txn_run(s->net, a, &t, &res, ret_why);
    txn_done(&t);
    *ret_is_deleted = end == ETCD_OK && (res.held || !txn_found(a, &res, 0).key);
    return end;
}

static bool remove_run(struct store *store, const char *run_id, int64_t records, bool *ret_is_deleted, struct err *err) {
    struct etcd *s = (struct etcd *)store;
    struct arena *a = arena_new();
    const char *why = "";
    pthread_mutex_lock(&s->lock);
    const enum etcd_end end = delete_keys(s, a, run_id, records, ret_is_deleted, &why);
    const bool ok = end == ETCD_OK || etcd_fail(s, err, "cannot delete a run in the journal", end, why);
    unlock_and_tell(s, a);
    arena_free(a);
    return ok;
}

/* A compaction drops the history of all keys, also those of other programs (https://etcd.io/docs/v3.5/op-guide/maintenance/). */
static const char *shrink(struct store *store, struct arena *a) {
    (void)store, (void)a;
    return "etcd reuses the space after its next compaction. Its files shrink only with etcdctl defrag";
}

/* ---- creating ---- */

/* Creates the keys runs/RUN and head/RUN in one transaction. If the run has a saved plan, also creates the key plans/PLAN. */
static bool make(struct etcd *s, struct arena *a, const char *run_id, const char *plan_id, struct err *err) {
    struct clock *clock = clock_system();
    const char *run = etcd_key(s, a, "runs", run_id), *head = etcd_key(s, a, "head", run_id), *token = etcd_token(s, a), *why;
    const char *plan = plan_id ? etcd_key(s, a, "plans", plan_id) : NULL;
    const char *made = arena_printf(a, "%" PRId64 " %s", clock->wall_ms(clock), token), *start = arena_printf(a, "0 %s", token);
    struct etcd_txn t;
    struct etcd_result res = {0};
    txn_init(&t);
    txn_if_mod(&t, run, 0);
    txn_if_mod(&t, head, 0);
    txn_put(&t, run, made, strlen(made), 0);
    txn_put(&t, head, start, strlen(start), 0);
    txn_else_get(&t, head);
    if (plan) {
        txn_if_mod(&t, plan, 0);
        txn_put(&t, plan, run_id, strlen(run_id), 0);
        txn_else_get(&t, plan);
    }
    const enum etcd_end end = txn_run(s->net, a, &t, &res, &why);
    txn_done(&t);
    if (end != ETCD_OK)
        return etcd_fail(s, err, "cannot write the journal", end, why);
    const struct etcd_kv is = res.held ? (struct etcd_kv){.mod = res.revision} : txn_found(a, &res, 0);
    int64_t seq;
    const char *by = "";
    if (res.held || (etcd_head_parse(&is, &seq, &by) && !strcmp(by, token))) {
        struct etcd_run *r = etcd_run_of(s, run_id);
        r->mod = is.mod;
        r->seq = 0;
        return true;
    }
    const struct etcd_kv taker = plan ? txn_found(a, &res, 1) : (struct etcd_kv){0};
    if (taker.key) {
        struct diag *d = err_add(err, mark_none(), "plan-used", "the plan %s was used by the run %s", plan_id, taker.value);
        diag_hint(err, d, "a plan can be used for one run only. Make a new plan with quorate plan");
    } else {
        err_add(err, mark_none(), "run-exists", "the journal %s has a run '%s' already", s->store.url, run_id);
    }
    return false;
}

static bool create_from(struct store *store, const char *run_id, const char *plan_id, struct err *err) {
    struct etcd *s = (struct etcd *)store;
    struct arena *a = arena_new();
    pthread_mutex_lock(&s->lock);
    const bool ok = make(s, a, run_id, plan_id, err);
    unlock_and_tell(s, a);
    arena_free(a);
    return ok;
}

static bool create(struct store *store, const char *run_id, struct err *err) {
    return create_from(store, run_id, NULL, err);
}

static bool plan_taken(struct store *store, const char *plan_id, struct arena *a, const char **ret, struct err *err) {
    struct etcd *s = (struct etcd *)store;
    struct etcd_kv *kv = NULL;
    size_t n = 0;
    bool more;
    const char *why;
    pthread_mutex_lock(&s->lock);
    const enum etcd_end end = etcd_get(s->net, a, &(struct etcd_range){.from = etcd_key(s, a, "plans", plan_id)}, &kv, &n, &more, &why);
    unlock_and_tell(s, a);
    if (end != ETCD_OK)
        return etcd_fail(s, err, "cannot read the journal", end, why);
    *ret = n ? kv->value : NULL;
    return true;
}

/* ---- opening and closing ---- */

static void close_store(struct store *store) {
    struct etcd *s = (struct etcd *)store;
    queue_close(&s->queue);
    if (s->lease)
        etcd_lease_free(s->lease, s->queue.broken ? NULL : s->net);
    etcd_net_free(s->net);
    pthread_mutex_destroy(&s->lock);
    arena_free(s->arena);
}

static const struct store_ops ops = {.create = create, .create_from = create_from, .plan_taken = plan_taken, .append = append, .read = etcd_read,
                                     .ends = etcd_ends, .remove = remove_run, .shrink = shrink,
                                     .runs = etcd_runs, .own = etcd_own, .disown = etcd_disown, .owner = etcd_owner,
                                     .take_site = etcd_take_site, .give_site = etcd_give_site, .site_taker = etcd_site_taker,
                                     .site_locks = etcd_site_locks, .close = close_store};

static bool bad_url(const struct store_spec *spec, struct err *err, const char *why) {
    redact_url(spec->url);
    struct diag *d = err_add(err, spec->at, "bad-url", "quorate cannot use the journal '%s': %s", spec->url, why);
    diag_hint(err, d, "the form of the URL is etcd://host:2379,host:2379/prefix. The prefix is optional");
    return false;
}

/* Whether the text is HOST:PORT. A host with colons must be in brackets. */
static bool is_member(const char *s) {
    const char *colon = strrchr(s, ':');
    if (!colon || colon == s || s[strspn(s, "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-_:[]%")])
        return false;
    const long port = strlen(colon + 1) <= 5 && !colon[1 + strspn(colon + 1, "0123456789")] ? strtol(colon + 1, NULL, 10) : 0;
    return port >= 1 && port <= 65535 && (*s == '[' ? colon[-1] == ']' : memchr(s, ':', (size_t)(colon - s)) == NULL);
}

static bool is_loopback(const char *member) {
    return !strncmp(member, "127.", 4) || !strncmp(member, "localhost:", 10) || !strncmp(member, "[::1]:", 6);
}

static bool read_url(struct arena *a, const struct store_spec *spec, const char *rest, struct etcd_spec *ret, const char **ret_prefix, struct err *err) {
    const size_t n = strcspn(rest, "/");
    const char **members = arena_array(a, const char *, max_members + 1);
    size_t k = 0;
    for (const char *s = rest; s < rest + n + 1;) {
        const size_t len = strcspn(s, ",/");
        const char *m = arena_strndup(a, s, len);
        if (k == max_members)
            return bad_url(spec, err, "the URL has more than 16 members");
        if (!is_member(m))
            return bad_url(spec, err, arena_printf(a, "'%s' is not of the form HOST:PORT", m));
        if (spec->password && !spec->tls.is_on && !is_loopback(m))
            return bad_url(spec, err, "the password would be sent unencrypted. To use TLS, set `ca` for the store");
        members[k++] = m;
        s += len + 1;
    }
    const char *prefix = rest[n] ? rest + n + 1 : "";
    size_t end = strlen(prefix);
    while (end && prefix[end - 1] == '/')
        end--;
    *ret_prefix = end ? arena_strndup(a, prefix, end) : "quorate";
#define COPY(field) .field = spec->field ? arena_strdup(a, spec->field) : NULL
    *ret = (struct etcd_spec){.members = members, .tls = tls_copy(a, &spec->tls), COPY(username), COPY(password),
                              .first_ms = first_ms, .request_ms = request_ms, .patience_ms = spec->patience_ms ? spec->patience_ms : default_patience_ms};
#undef COPY
    if (!spec->tls.cert != !spec->tls.key)
        return bad_url(spec, err, "the store has only one of `cert` and `key`, but needs both");
    if (!spec->username && spec->password)
        return bad_url(spec, err, "the store has a `password`, but no `username`");
    return true;
}

bool etcd_open(struct arena *a, const struct store_spec *spec, const char *rest, struct store **ret, struct err *err) {
    struct etcd_spec net;
    const char *prefix;
    if (!read_url(a, spec, rest, &net, &prefix, err))
        return false;
    struct etcd *s = arena_new_of(a, struct etcd);
    struct clock *clock = clock_system();
    *s = (struct etcd){.store = {.ops = &ops, .url = spec->url, .loop = spec->loop, .excludes = true, .shared = true}, .arena = arena_new(), .spec = net, .prefix = prefix,
                       .lease_ms = spec->lease_ms ? spec->lease_ms : default_lease_ms, .note = spec->note, .note_ud = spec->note_ud,
                       .queue = {.loop = spec->loop, .write = commit, .written = committed, .ud = s}};
    s->net = etcd_net_new(&net);
    etcd_net_patience(s->net, short_patience(&net));
    s->runs = map_new(s->arena);
    s->session = clock->random(clock);
    pthread_mutex_init(&s->lock, NULL);
    *ret = &s->store;
    return true;
}
