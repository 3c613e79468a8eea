#include "session/locks/lock.h"

#include "lock/memory_file.h"
#include "session/advice/unfinished.h"
#include "value/file.h"

#include <string.h>
#include <unistd.h>

/* A node that is unreachable at the end of a run keeps the run's marker. This leftover blocks no later run, if quorate knows that
 * the run has given up its lock. The journal shows this. For operators with another journal, the other members have the file
 * `released`, with the entries RUN → TOKEN. */

enum { most_released = 32 };

/* ---- the file on the members ---- */

struct exchange {
    struct app *app;
    size_t pending;
};

static void on_answer(void *ud, const char *node, const struct memory_answer *answer) {
    (void)node; /* without the file, the leftover blocks until `unlock` */
    struct exchange *x = ud;
    x->app->released = memory_merge(x->app->arena, x->app->released, answer->content);
    x->pending--;
}

/* content NULL: reads the file into c->released. */
static void exchange_file(struct app *c, const struct quorum_lock *k, const struct val *content) {
    struct exchange *x = arena_new_of(c->arena, struct exchange);
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    x->app = c;
    for (size_t i = 0; quorum_lock_wire(k)->has_files && i < n; i++) {
        if (answers[i].seen == LOCK_SILENT || answers[i].seen == LOCK_SAME || (content && quorum_lock_left(k, i)))
            continue;
        const struct memory_request request = {.node = answers[i].node, .name = "released", .content = content,
                                               .done = on_answer, .ud = x};
        x->pending++;
        memory_file_send(c->arena, c->task_world.shells, &request);
    }
    while (x->pending && loop_once(c->loop))
        ;
}

void leftovers_read(struct app *c, const struct quorum_lock *k) {
    exchange_file(c, k, NULL);
}

/* The ID of a run begins with its time. */
static const struct val *newest_runs(struct arena *a, const struct val *all) {
    struct val *kept = val_map_new(a);
    for (size_t i = 0; i < val_len(all); i++) {
        size_t newer = 0;
        for (size_t k = 0; k < val_len(all); k++)
            newer += strcmp(all->map.pairs[k].key, all->map.pairs[i].key) > 0;
        if (newer < most_released)
            val_map_set(a, kept, all->map.pairs[i].key, all->map.pairs[i].val);
    }
    return kept;
}

void leftovers_announce(struct app *c, const struct quorum_lock *k, const struct lock_holder *h) {
    struct arena *a = c->arena;
    struct val *entry = val_map_new(a);
    if (!h->token || !*h->token)
        return;
    val_map_set(a, entry, "run", val_str(a, h->run));
    val_map_set(a, entry, "at", val_int(a, c->clock->wall_ms(c->clock)));
    leftovers_read(c, k);
    exchange_file(c, k, memory_with(a, newest_runs(a, c->released), h->run, h->token, entry));
}

/* ---- the verdict ---- */

/* Each attempt to lock has its own fencing number. */
static const char *unlocked_path(struct arena *a, const struct lock_holder *h) {
    return arena_printf(a, "%s/unlocked/%s.%lld", store_state_dir(a), h->run, (long long)h->fence);
}

void leftovers_note_unlock(struct app *c, const struct lock_holder *h) {
    const char *path = unlocked_path(c->arena, h);
    if (store_is_run_id(h->run) && !store_make_folders(c->arena, path)) /* without the file, a leftover needs another `unlock` */
        (void)file_write_there(path, 0600, "", 0, err_new(c->arena));
}

/* `since` is comparable with the time of an `unlock` only if the holder has run on this machine. */
bool leftover_is_known(void *app, const struct lock_holder *h) {
    struct app *c = app;
    if (!store_is_run_id(h->run))
        return false;
    if (val_get(val_get(c->released, h->run), h->token))
        return true;
    const enum owner_life life = lock_process(h);
    if (!h->since || life == OWNER_ALIVE)
        return false;
    return !access(unlocked_path(c->arena, h), F_OK) ||
           (life == OWNER_GONE && unfinished_is_abandoned(c, h->run, h->since));
}

static bool has_fence(struct arena *a, const struct store_record *records, size_t n, int64_t fence) {
    for (const struct store_record *r = records; r < records + n; r++) {
        struct event *e;
        if (strstr(r->json, "\"fence\"") && event_parse(a, r->json, r->len, &e, err_new(a)) && e->type == EV_LOCK &&
            val_get_int(e->data, "fence", -1) == fence)
            return true;
    }
    return false;
}

/* A run with an unknown outcome has an end, but keeps its lock. A marker with a fencing number that the journal lacks belongs to
 * a resume with another copy of the journal. */
static bool has_released(struct arena *a, struct store *s, const struct lock_holder *h) {
    struct store_record *records;
    const struct store_owner *owner = NULL;
    struct event *lock, *end;
    size_t n = 0;
    if (!s || !store_is_run_id(h->run) || !s->ops->owner(s, h->run, a, &owner, err_new(a)) || owner ||
        !s->ops->read(s, h->run, a, &records, &n, err_new(a)) || n < 2)
        return false;
    return event_parse(a, records[n - 2].json, records[n - 2].len, &lock, err_new(a)) && lock->type == EV_LOCK &&
           !strcmp(val_get_str(lock->data, "what", ""), "released") &&
           event_parse(a, records[n - 1].json, records[n - 1].len, &end, err_new(a)) && end->type == EV_RUN_ENDED &&
           has_fence(a, records, n, h->fence);
}

bool lock_is_leftover(struct app *c, struct store *s, const struct lock_holder *h) {
    return leftover_is_known(c, h) || has_released(c->arena, s, h);
}

/* ---- the removal ---- */

static bool is_other_run(const struct quorum_lock *k, const struct lock_answer *answer) {
    return answer->seen == LOCK_OTHERS && strcmp(answer->holder.run, quorum_lock_holder(k)->run) != 0;
}

static bool has_only_leftovers(struct app *c, struct store *s, const struct quorum_lock *k) {
    size_t n, found = 0;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    for (size_t i = 0; i < n; i++) {
        if (is_other_run(k, &answers[i]) && !lock_is_leftover(c, s, &answers[i].holder))
            return false;
        found += is_other_run(k, &answers[i]);
    }
    return found > 0;
}

bool leftovers_remove(struct app *c, struct store *s, const struct quorum_lock *refused) {
    leftovers_read(c, refused);
    if (!has_only_leftovers(c, s, refused))
        return false;
    struct lock_waiting w = {.lock = quorum_lock_renew(refused)};
    quorum_lock_look(w.lock, lock_over, &w);
    lock_wait(c, &w);
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(w.lock, &n);
    const size_t removals = has_only_leftovers(c, s, w.lock) ? n : 0;
    for (size_t i = 0; i < removals; i++) {
        if (!is_other_run(w.lock, &answers[i]))
            continue;
        struct buf b = BUF_INIT;
        buf_printf(&b, "quorate: the run %s has ended, so quorate removes the rest of its lock\n", answers[i].holder.run);
        lock_say(&b);
        buf_done(&b);
        quorum_lock_break(w.lock, answers[i].holder.run, lock_over, &w);
        lock_wait(c, &w);
    }
    return true;
}
