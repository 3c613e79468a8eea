#include "session/locks/lock.h"

#include "base/clock.h"
#include "ui/terminal/out.h"
#include "value/suggest.h"

#include <stdio.h>
#include <string.h>

/* ---- waiting on the loop ---- */

void lock_over(void *ud) {
    ((struct lock_waiting *)ud)->over = true;
}

void lock_wait(struct app *c, struct lock_waiting *w) {
    while (!w->over && loop_once(c->loop))
        ;
    w->over = false;
}

/* ---- texts for people ---- */

void lock_visible(struct buf *b, const char *s) {
    buf_add_visible(b, s, strlen(s));
}

void lock_suggest(struct buf *b, const char *advice, const char *verb, const char *run) {
    struct arena *a = arena_new();
    buf_printf(b, "%s: ", advice);
    lock_visible(b, suggest(a, verb, run, NULL));
    buf_addc(b, '\n');
    arena_free(a);
}

void lock_say(const struct buf *b) {
    fflush(stdout);
    out_buf(stderr, b);
}

void lock_add_name(struct buf *b, const char *name, bool first) {
    buf_adds(b, first ? "" : ", ");
    lock_visible(b, name);
}

static void age(struct app *c, const struct lock_holder *h, struct buf *b) {
    const int64_t ms = c->clock->wall_ms(c->clock) - h->since;
    if (!h->since || ms < 0)
        return;
    buf_adds(b, ", for ");
    duration_print(b, ms / 1000 * 1000);
}

const char *lock_own_host(struct arena *a) {
    return owner_self(a, 0, "")->host;
}

/* Returns "BOOT SPACE STARTED MACHINE". The words are the boot ID, the PID namespace, the start time of the process, and the ID of the machine. With this text,
 * another quorate process on the same machine can check whether this process still runs. The ID of the machine is necessary, because several machines can have
 * the same host name. */
const char *lock_own_process(struct arena *a) {
    const struct store_owner *self = owner_self(a, 0, "");
    return *self->boot && *self->space ? arena_printf(a, "%s %s %lld %s", self->boot, self->space, (long long)self->started, self->machine)
                                       : "";
}

enum owner_life lock_process(const struct lock_holder *h) {
    char boot[64] = "", space[64] = "", machine[64] = "";
    long long started = -1;
    if (h->process)
        sscanf(h->process, "%63s %63s %lld %63s", boot, space, &started, machine);
    const struct store_owner o = {.host = h->host, .pid = h->pid, .boot = boot, .space = space, .started = started, .machine = machine};
    return owner_life(&o);
}

void lock_show_holder(struct app *c, const struct lock_holder *h, struct buf *b) {
    buf_adds(b, "  ");
    lock_describe(h, b);
    age(c, h, b);
}

void lock_show_holders(struct app *c, const struct lock_answer *answers, size_t n, struct buf *b) {
    for (size_t i = 0; i < n; i++) {
        bool told = answers[i].seen != LOCK_OTHERS, first = true;
        for (size_t j = 0; j < i && !told; j++)
            told = answers[j].seen == LOCK_OTHERS && lock_same(&answers[i].holder, &answers[j].holder);
        if (told)
            continue;
        lock_show_holder(c, &answers[i].holder, b);
        buf_adds(b, "; on ");
        for (size_t j = i; j < n; j++)
            if (answers[j].seen == LOCK_OTHERS && lock_same(&answers[i].holder, &answers[j].holder)) {
                lock_add_name(b, answers[j].node, first);
                first = false;
            }
        buf_addc(b, '\n');
        if (lock_process(&answers[i].holder) == OWNER_GONE)
            buf_printf(b, "    its process %lld no longer runs on this machine\n", (long long)answers[i].holder.pid);
    }
}

void lock_add_same(const struct lock_answer *answers, size_t n, struct buf *b) {
    bool first = true;
    for (size_t i = 0; i < n; i++)
        if (answers[i].seen == LOCK_SAME) {
            buf_adds(b, first ? " (" : ", ");
            lock_visible(b, answers[i].node);
            buf_adds(b, " is another name of ");
            lock_visible(b, answers[i].same_as);
            first = false;
        }
    buf_adds(b, first ? "" : ")");
}

void lock_show_silent(const struct lock_answer *answers, size_t n, struct buf *b) {
    for (size_t i = 0; i < n; i++) {
        if (answers[i].seen != LOCK_SILENT)
            continue;
        buf_adds(b, "  quorate could not ask ");
        lock_visible(b, answers[i].node);
        buf_adds(b, ": ");
        lock_visible(b, answers[i].why);
        buf_addc(b, '\n');
    }
}

static bool has_run(struct app *c, struct store *s, const char *id) {
    struct store_record *records;
    size_t n = 0;
    return s && store_is_run_id(id) && s->ops->read(s, id, c->arena, &records, &n, err_new(c->arena)) && n;
}

static void add_foreign(const struct lock_holder *h, enum owner_life life, struct buf *b) {
    buf_adds(b, "This run is not in your journal. Ask ");
    lock_visible(b, *h->user ? h->user : "its user");
    buf_adds(b, life == OWNER_ALIVE ? " what it does" : life == OWNER_GONE ? " to resume it with its journal" : " whether it still runs");
    buf_adds(b, life == OWNER_ELSEWHERE ? ". If not, this user can resume it\n" : "\n");
}

void lock_show_way(struct app *c, struct store *s, const struct quorum_lock *k, struct buf *b) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    const struct lock_holder *h = NULL;
    for (size_t i = 0; i < n; i++)
        if (answers[i].seen == LOCK_OTHERS && (!h || lock_is_leftover(c, s, h)))
            h = &answers[i].holder;
    if (!h)
        return;
    if (!*h->run) {
        buf_printf(b, "%s\n", quorum_lock_wire(k)->removal);
        return;
    }
    if (lock_is_leftover(c, s, h)) {
        lock_suggest(b, "This run has ended, so the next run removes its lock. To remove it now", "unlock", h->run);
        return;
    }
    const enum owner_life life = lock_process(h);
    const bool is_known = has_run(c, s, h->run);
    if (life == OWNER_ALIVE)
        buf_adds(b, "Its process still runs. Wait for its end\n");
    if (is_known)
        lock_suggest(b, "To see what this run does", "show", h->run);
    else
        add_foreign(h, life, b);
    if (life == OWNER_ALIVE)
        return;
    if (is_known)
        lock_suggest(b, life == OWNER_GONE ? "To continue the run" : "To continue the run, if its process has died", "resume",
                     h->run);
    lock_suggest(b, "To remove the lock, only if this run will never continue", "unlock", h->run);
}
