#include "crash.h"

#include <string.h>

struct append {
    struct journal *journal;
    const char **json;
    size_t n;
    store_done *done;
    void *ud;
};

static void append_due(void *ud) {
    const struct append *k = ud;
    k->journal->on_append(k->journal->ud, k->json, k->n, true);
    k->done(k->ud, true, NULL);
}

static void append(struct store *s, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud) {
    (void)run_id;
    struct journal *j = (struct journal *)s;
    struct append *k = arena_new_of(j->arena, struct append);
    *k = (struct append){j, arena_array(j->arena, const char *, n + 1), n, done, ud};
    j->appends++;
    j->on_append(j->ud, json, n, false);
    for (size_t i = 0; i < n; i++) {
        k->json[i] = arena_strdup(j->arena, json[i]);
        const struct store_record record = {.seq = (int64_t)j->n + 1, .json = k->json[i], .len = strlen(json[i])};
        *arena_push(j->arena, j->records, j->n, j->capacity) = record;
    }
    loop_timer(s->loop, 0, append_due, k);
}

static bool accept_run(struct store *s, const char *run_id, struct err *err) {
    (void)s, (void)run_id, (void)err;
    return true;
}

static bool read_run(struct store *s, const char *run_id, struct arena *a, struct store_record **ret, size_t *ret_n,
                     struct err *err) {
    (void)run_id, (void)a, (void)err;
    *ret = ((struct journal *)s)->records;
    *ret_n = ((struct journal *)s)->n;
    return true;
}

static bool list_runs(struct store *s, struct arena *a, struct store_run **ret, size_t *ret_n, struct err *err) {
    (void)err;
    const struct journal *j = (struct journal *)s;
    *ret = arena_new_of(a, struct store_run);
    **ret = (struct store_run){"test", j->records[0].json, j->records[j->n - 1].json, (int64_t)j->n};
    *ret_n = 1;
    return true;
}

/* list_runs has set them. */
static bool keep_ends(struct store *s, struct store_run *runs, size_t n, enum run_ends ends, struct arena *a, struct err *err) {
    (void)s, (void)runs, (void)n, (void)ends, (void)a, (void)err;
    return true;
}

struct journal *memory_journal_new(struct arena *a, struct loop *loop) {
    static const struct store_ops ops = {.create = accept_run, .own = accept_run, .append = append, .read = read_run,
                                         .runs = list_runs, .ends = keep_ends};
    struct journal *j = arena_new_of(a, struct journal);
    *j = (struct journal){.store = {.ops = &ops, .url = "memory", .loop = loop}, .arena = a};
    return j;
}

int memory_journal_status(const struct journal *j) {
    const struct event *last = event_of(j->arena, j->records[j->n - 1].json);
    return last && last->type == EV_RUN_ENDED ? (int)val_get_int(last->data, "exit", -1) : -1;
}
