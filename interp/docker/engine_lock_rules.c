#include "docker/engine_lock_rules.h"

#include "base/clock.h"
#include "value/json.h"

#include <stdlib.h>
#include <string.h>

enum { max_label = 128 }; /* quorate truncates longer labels to this number of bytes */

size_t lock_majority(size_t engines) {
    return engines / 2 + 1;
}

bool lock_same(const struct lock_holder *a, const struct lock_holder *b) {
    return !strcmp(a->run, b->run) && !strcmp(a->token, b->token);
}

static size_t count_of(const struct lock_answer *answers, size_t n, const struct lock_holder *h) {
    size_t k = 0;
    for (size_t i = 0; i < n; i++)
        k += answers[i].seen == LOCK_OTHERS && lock_same(&answers[i].holder, h);
    return k;
}

static size_t count(const struct lock_answer *answers, size_t n, enum lock_seen seen) {
    size_t k = 0;
    for (size_t i = 0; i < n; i++)
        k += answers[i].seen == seen;
    return k;
}

size_t lock_engines(const struct lock_answer *answers, size_t n) {
    return n - count(answers, n, LOCK_SAME);
}

enum lock_verdict lock_judge(const struct lock_answer *answers, size_t n, const char *us) {
    const size_t ours = count(answers, n, LOCK_OURS), majority = lock_majority(lock_engines(answers, n));
    if (!count(answers, n, LOCK_OTHERS))
        return ours >= majority ? LOCK_HELD : LOCK_MINORITY;
    bool lower = false;
    for (size_t i = 0; i < n; i++) {
        if (answers[i].seen != LOCK_OTHERS)
            continue;
        if (count_of(answers, n, &answers[i].holder) >= majority)
            return LOCK_REFUSED;
        lower |= strcmp(answers[i].holder.run, us) <= 0; /* also true for a volume without quorate's labels (run ""), because no run would remove that volume */
    }
    return ours < majority && lower ? LOCK_REFUSED : LOCK_WAIT;
}

bool lock_lost(const struct lock_answer *answers, const bool *had, size_t n, bool minority) {
    for (size_t i = 0; i < n; i++) {
        const bool others = answers[i].seen == LOCK_OTHERS;
        if ((had[i] && others) || (minority && (others || (had[i] && answers[i].seen != LOCK_OURS))))
            return true;
    }
    return !minority && count(answers, n, LOCK_OURS) < lock_majority(lock_engines(answers, n));
}

int64_t lock_fence(const struct lock_answer *answers, size_t n, int64_t wall_ms) {
    int64_t fence = wall_ms;
    for (size_t i = 0; i < n; i++)
        if ((answers[i].seen == LOCK_OTHERS || answers[i].seen == LOCK_OURS) && answers[i].holder.fence >= fence && answers[i].holder.fence < INT64_MAX)
            fence = answers[i].holder.fence + 1;
    return fence;
}

/* ---- labels ---- */

static const char *number(struct arena *a, int64_t n) {
    return arena_printf(a, "%lld", (long long)n);
}

void lock_request(const struct lock_holder *h, struct buf *out) {
    struct arena *a = arena_new();
    struct val *labels = val_map_new(a), *m = val_map_new(a);
    const struct {
        const char *name, *text;
    } all[] = {{"quorate.run", h->run},          {"quorate.user", h->user},
               {"quorate.host", h->host},        {"quorate.pid", number(a, h->pid)},
               {"quorate.since", number(a, h->since)}, {"quorate.fence", number(a, h->fence)},
               {"quorate.token", h->token},      {"quorate.process", h->process ? h->process : ""},
               {"quorate.node", h->node ? h->node : ""}};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        val_map_set(a, labels, all[i].name, val_str(a, all[i].text));
    val_map_set(a, m, "Name", val_str(a, LOCK_VOLUME));
    /* If the request names no driver, the engine first asks every volume plugin whether it has a volume with this name (create in moby's
     * volume/service/store.go, 20.10 to 28). Then a plugin that hangs delays the answer. */
    val_map_set(a, m, "Driver", val_str(a, "local"));
    val_map_set(a, m, "Labels", labels);
    json_print(m, JSON_COMPACT, out);
    arena_free(a);
}

static const char *label(struct arena *a, const struct val *labels, const char *name) {
    const char *s = val_get_str(labels, name, "");
    return arena_strndup(a, s, strnlen(s, max_label));
}

static int64_t label_number(const struct val *labels, const char *name) {
    const char *s = val_get_str(labels, name, "");
    char *end;
    const long long n = strtoll(s, &end, 10);
    return *s && !*end && n > 0 ? n : 0;
}

static struct lock_holder holder_of(struct arena *a, const struct val *volume) {
    const struct val *labels = val_get(volume, "Labels");
    return (struct lock_holder){.run = label(a, labels, "quorate.run"),      .user = label(a, labels, "quorate.user"),
                                .host = label(a, labels, "quorate.host"),    .token = label(a, labels, "quorate.token"),
                                .process = label(a, labels, "quorate.process"), .node = label(a, labels, "quorate.node"),
                                .pid = label_number(labels, "quorate.pid"),  .since = label_number(labels, "quorate.since"),
                                .fence = label_number(labels, "quorate.fence")};
}

bool lock_read(struct arena *a, const char *json, size_t len, struct lock_holder *ret) {
    struct arena *scratch = arena_new();
    const struct val *v;
    const bool ok = json_parse(scratch, "volume", json, len, &v, err_new(scratch)) && val_get_str(v, "Name", NULL);
    if (ok)
        *ret = holder_of(a, v);
    arena_free(scratch);
    return ok;
}

bool lock_listed(struct arena *a, const char *json, size_t len, bool *ret_there, struct lock_holder *ret) {
    struct arena *scratch = arena_new();
    const struct val *v, *all = NULL;
    *ret_there = false;
    if (json_parse(scratch, "volumes", json, len, &v, err_new(scratch)))
        all = val_get(v, "Volumes");
    const bool ok = all && (val_is_null(all) || val_is(all, VAL_LIST));
    for (size_t i = 0; ok && i < val_len(all); i++) /* the filter `name` also matches parts of names (VolumeList in the Docker Engine API) */
        if (!strcmp(val_get_str(val_at(all, i), "Name", ""), LOCK_VOLUME)) {
            *ret_there = true;
            *ret = holder_of(a, val_at(all, i));
        }
    arena_free(scratch);
    return ok;
}

static void visible(struct buf *b, const char *s) {
    buf_add_visible(b, *s ? s : "?", *s ? strlen(s) : 1);
}

void lock_describe(const struct lock_holder *h, struct buf *out) {
    if (!*h->run) {
        buf_adds(out, "a volume " LOCK_VOLUME " without quorate's labels");
        return;
    }
    buf_adds(out, "run ");
    visible(out, h->run);
    buf_adds(out, " of ");
    visible(out, h->user);
    buf_adds(out, " on ");
    visible(out, h->host);
    buf_printf(out, " (process %lld)", (long long)h->pid);
    if (h->since) {
        buf_adds(out, ", since ");
        time_print(out, h->since);
    }
}
