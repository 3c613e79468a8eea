#include "lock/memory_file.h"

#include "lock/shell_wire.h"
#include "value/json.h"

#include <stdlib.h>
#include <string.h>

/* ---- the content ---- */

static const int64_t latest_ms = (int64_t)1 << 52; /* leaves room for later entries */
enum { longest_text = 128, most_after = 16 };

static bool is_entry(const struct val *v) {
    const int64_t at = val_get_int(v, "at", 0);
    bool is_valid = val_is(v, VAL_MAP) && at > 0 && at < latest_ms && val_get_str(v, "run", NULL);
    for (size_t i = 0; is_valid && i < val_len(v); i++) {
        const struct val_pair *p = &v->map.pairs[i];
        if (!strcmp(p->key, "ended"))
            is_valid = val_is(p->val, VAL_BOOL);
        else if (strcmp(p->key, "at") != 0)
            is_valid = val_cstr(p->val) != NULL;
    }
    return is_valid && strlen(val_get_str(v, "run", "")) <= longest_text;
}

static int64_t time_of(const struct val *entry) {
    return val_get_int(entry, "at", 0);
}

static bool has_ended(const struct val *entry) {
    return val_get_bool(entry, "ended", false);
}

/* The greatest values of `at`, in descending order. */
struct history {
    int64_t at[most_after];
    size_t n;
};

static void history_add(struct history *h, int64_t at) {
    size_t i = 0;
    while (i < h->n && h->at[i] > at)
        i++;
    if (at <= 0 || i == most_after || (i < h->n && h->at[i] == at))
        return;
    h->n += h->n < most_after;
    memmove(&h->at[i + 1], &h->at[i], (h->n - 1 - i) * sizeof *h->at);
    h->at[i] = at;
}

static void history_read(struct history *h, const struct val *entry) {
    char *end;
    for (const char *s = val_get_str(entry, "after", "");; s = end) {
        const int64_t at = strtoll(s, &end, 10);
        if (end == s)
            return;
        history_add(h, at);
    }
}

/* A successor always gets a greater `at`. So a full list also stands for the smaller values that it has dropped. */
static bool is_after(const struct val *entry, const struct val *other) {
    struct history h = {0};
    history_read(&h, entry);
    for (size_t i = 0; i < h.n; i++)
        if (h.at[i] == time_of(other))
            return true;
    return h.n == most_after && time_of(other) < h.at[h.n - 1];
}

const struct val *memory_after(struct arena *a, const struct val *entry, const struct val *old) {
    struct history h = {0};
    const char *text = "";
    history_read(&h, entry);
    history_read(&h, old);
    if (time_of(old) != time_of(entry))
        history_add(&h, time_of(old));
    for (size_t i = 0; i < h.n; i++)
        text = arena_printf(a, "%s%s%lld", text, i ? " " : "", (long long)h.at[i]);
    return val_map_with(a, entry, "after", val_str(a, text));
}

static bool replaces(const struct val *entry, const struct val *old) {
    const bool is_later = is_after(entry, old), is_earlier = is_after(old, entry);
    if (is_later != is_earlier)
        return is_later;
    const bool is_same_run = !strcmp(val_get_str(entry, "run", ""), val_get_str(old, "run", ""));
    const bool are_unrelated = !is_later && !(is_same_run && time_of(entry) == time_of(old));
    if (are_unrelated && has_ended(entry) != has_ended(old) && val_get(has_ended(entry) ? old : entry, "after"))
        return has_ended(old);
    if (!is_later && time_of(entry) != time_of(old))
        return time_of(entry) > time_of(old);
    return has_ended(entry) && !has_ended(old);
}

static const char *start_of(const struct val *entry) {
    return val_get_str(entry, "started", "");
}

/* A restart ends a promotion. Of two unrelated promotions, only the clocks could say which start of the member is the later. */
static bool disagree_on_start(const struct val *x, const struct val *y) {
    return !has_ended(x) && !has_ended(y) && val_get(x, "after") && val_get(y, "after") && !is_after(x, y) && !is_after(y, x) &&
           strcmp(start_of(x), start_of(y)) != 0;
}

const struct val *memory_without(struct arena *a, const struct val *entry, const char *field) {
    struct val *rest = val_map_new(a);
    for (size_t i = 0; i < val_len(entry); i++)
        if (strcmp(entry->map.pairs[i].key, field) != 0)
            val_map_set(a, rest, entry->map.pairs[i].key, entry->map.pairs[i].val);
    return val_len(rest) == val_len(entry) ? entry : rest;
}

/* The winner lists a loser that has ended, because an old copy can still have it as a fact. */
static const struct val *merge_entries(struct arena *a, const struct val *entry, const struct val *old) {
    if (!old)
        return val_copy(a, entry);
    const bool is_replaced = replaces(entry, old);
    const struct val *winner = is_replaced ? val_copy(a, entry) : old, *loser = is_replaced ? old : entry;
    if (disagree_on_start(winner, loser))
        return memory_without(a, winner, "started");
    const bool has_history = val_get(winner, "after") || val_get(loser, "after");
    if (!has_history || !has_ended(loser) || is_after(winner, loser) || val_equal(winner, loser))
        return winner;
    return memory_after(a, winner, loser);
}

const struct val *memory_with(struct arena *a, const struct val *known, const char *subject, const char *kind,
                              const struct val *entry) {
    const struct val *kinds = val_get(known, subject);
    kinds = val_map_with(a, kinds ? kinds : val_map_new(a), arena_strdup(a, kind), entry);
    return val_map_with(a, known ? known : val_map_new(a), arena_strdup(a, subject), kinds);
}

const struct val *memory_merge(struct arena *a, const struct val *known, const struct val *more) {
    for (size_t i = 0; val_is(more, VAL_MAP) && i < val_len(more); i++) {
        const struct val_pair *subject = &more->map.pairs[i];
        for (size_t k = 0; val_is(subject->val, VAL_MAP) && k < val_len(subject->val); k++) {
            const struct val_pair *kind = &subject->val->map.pairs[k];
            const struct val *old = val_get(val_get(known, subject->key), kind->key);
            const struct val *merged = is_entry(kind->val) ? merge_entries(a, kind->val, old) : old;
            if (merged != old)
                known = memory_with(a, known, subject->key, kind->key, merged);
        }
    }
    return known ? known : val_map_new(a);
}

/* ---- the node ---- */

/* Merges the copies in the lines that begin with this text. The user's login files can print other lines. */
static const struct val *merge_lines(struct arena *a, const struct val *known, const char *text, const char *beginning) {
    for (const char *s = text; (s = strstr(s, beginning));) {
        const struct val *copy = NULL;
        s += strlen(beginning);
        if (json_parse(a, "memory", s, strcspn(s, "\n"), &copy, err_new(a)))
            known = memory_merge(a, known, copy);
    }
    return known;
}

static void on_end(void *ud, const struct shell_result *r) {
    const struct memory_request *q = ud;
    const struct process_result *p = &r->process;
    struct arena *a = arena_new();
    const bool is_ok = !p->error && !p->timed_out && !r->is_broken && !p->exit_status;
    const char *text = is_ok && p->out.len ? p->out.data : "";
    struct memory_answer answer = {.why = is_ok ? NULL : shell_wire_failure(a, r)};
    answer.shared = merge_lines(a, NULL, text, "\nquorate-memory shared: ");
    answer.content = merge_lines(a, answer.shared, text, "\nquorate-memory private: ");
    q->done(q->ud, q->node, &answer);
    arena_free(a);
}

void memory_file_send(struct arena *a, struct shells *shells, const struct memory_request *request) {
    struct memory_request *q = arena_new_of(a, struct memory_request);
    struct buf content = BUF_INIT;
    *q = *request;
    if (q->content)
        json_print(q->content, JSON_COMPACT, &content);
    const char *const *argv = shell_wire_command(a, q->content ? "store" : "load", q->name);
    const char *const env[] = {"LC_ALL=C", NULL};
    const struct process_spec process = {.argv = argv, .env = env, .input = content.len ? content.data : NULL,
                                         .input_len = content.len, .timeout_ms = shell_wire_timeout(shells, q->node),
                                         .grace_ms = 500, .ud = q};
    shell_start(shells, &(struct shell_spec){.node = q->node, .is_tidy = true, .process = process, .done = on_end});
    buf_done(&content);
}
