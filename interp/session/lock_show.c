#include "session/lock.h"

#include "base/clock.h"
#include "ui/out.h"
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

void lock_show_way(const struct quorum_lock *k, struct buf *b) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    const char *run = NULL;
    for (size_t i = 0; i < n && !run; i++)
        if (answers[i].seen == LOCK_OTHERS)
            run = answers[i].holder.run;
    if (!run)
        return;
    if (!*run) {
        buf_printf(b, "%s\n", quorum_lock_wire(k)->removal);
        return;
    }
    lock_suggest(b, "To see what this run does, on the machine with its journal", "show", run);
    lock_suggest(b, "To continue the run there, if its process has died", "resume", run);
    lock_suggest(b, "To remove the lock, only if this run will never continue", "unlock", run);
}
