#include "cmd/cmd.h"
#include "session/lock.h"
#include "session/unfinished.h"

#include "ui/out.h"

#include <string.h>

static bool has(const struct lock_answer *ans, const char *run) {
    return ans->seen == LOCK_OTHERS && !strcmp(ans->holder.run, run);
}

static size_t count(const struct lock_answer *answers, size_t n, const char *run) {
    size_t k = 0;
    for (size_t i = 0; i < n; i++)
        k += run ? has(&answers[i], run) : answers[i].seen == LOCK_OTHERS;
    return k;
}

static void tell(struct app *c, const struct lock_answer *answers, size_t n) {
    struct buf b = BUF_INIT;
    size_t free_ones = 0;
    lock_show_holders(c, answers, n, &b);
    for (size_t i = 0; i < n; i++)
        if (answers[i].seen == LOCK_FREE) {
            if (!free_ones)
                buf_adds(&b, "  free: ");
            lock_add_name(&b, answers[i].node, !free_ones++);
        }
    if (free_ones)
        buf_addc(&b, '\n');
    lock_show_silent(answers, n, &b);
    out_printf(stdout, "The lock of site ");
    struct buf head = BUF_INIT;
    lock_visible(&head, c->site->name);
    buf_adds(&head, count(answers, n, NULL) ? ", as the engines report it:\n"
                    : free_ones              ? " is free on the engines that answer:\n"
                                             : " is unknown, because no engine answers:\n");
    out_buf(stdout, &head);
    out_buf(stdout, &b);
    buf_done(&head);
    buf_done(&b);
}

static int none_of(const struct lock_answer *answers, size_t n, const char *run) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "quorate: no engine that answers has a lock of the run ");
    lock_visible(&b, run);
    buf_adds(&b, ". Nothing was changed\n");
    lock_show_way(answers, n, &b);
    lock_say(&b);
    buf_done(&b);
    return EXIT_INVALID;
}

/* Asks for approval to remove the lock of this run. Returns 0 for yes, or else the exit status. */
static int ask(struct app *c, const struct lock_answer *answers, size_t n, const char *run, struct lock_waiting *w) {
    const struct lock_holder *h = NULL; /* a resumed run can have several holders. Prefer a holder whose process still runs */
    for (size_t i = 0; i < n && (!h || lock_process(h) != OWNER_ALIVE); i++)
        if (has(&answers[i], run))
            h = &answers[i].holder;
    return unlock_confirm(c, h, w);
}

static int report(const struct lock_answer *answers, const bool *had, size_t n) {
    struct buf b = BUF_INIT;
    int status = EXIT_DONE;
    for (size_t i = 0; i < n; i++) {
        if (answers[i].seen == LOCK_SAME || (!had[i] && answers[i].seen != LOCK_SILENT))
            continue;
        const bool gone = had[i] && answers[i].seen != LOCK_SILENT;
        lock_visible(&b, answers[i].node);
        if (gone && answers[i].seen == LOCK_FREE) {
            buf_adds(&b, ": removed\n");
        } else if (gone) {
            buf_adds(&b, ": a new lock was taken in the meantime: ");
            lock_describe(&answers[i].holder, &b);
            buf_addc(&b, '\n');
        } else {
            buf_adds(&b, had[i] ? ": NOT removed: " : ": this engine could still have the lock, because quorate could not ask it: ");
            lock_visible(&b, answers[i].why);
            buf_addc(&b, '\n');
        }
        if (had[i] && answers[i].seen == LOCK_SILENT)
            status = EXIT_STEP;
    }
    out_buf(stdout, &b);
    buf_done(&b);
    return status;
}

static int unlock(struct app *c, const char *run) {
    size_t n;
    struct engine_lock *k = lock_new(c, lock_inventory(c), "", NULL);
    struct lock_waiting *w = arena_new_of(c->arena, struct lock_waiting);
    *w = (struct lock_waiting){.lock = k};
    engine_lock_look(k, lock_over, w);
    lock_wait(c, w);
    const struct lock_answer *answers = engine_lock_answers(k, &n);
    tell(c, answers, n);
    if (!run) {
        struct buf b = BUF_INIT;
        lock_show_way(answers, n, &b);
        lock_say(&b);
        buf_done(&b);
        return count(answers, n, NULL) ? EXIT_LOCKED : EXIT_DONE;
    }
    if (!*run || !count(answers, n, run))
        return none_of(answers, n, run);
    const int status = ask(c, answers, n, run, w);
    if (status)
        return status;
    bool *had = arena_array(c->arena, bool, n + 1);
    for (size_t i = 0; i < n; i++)
        had[i] = has(&answers[i], run);
    engine_lock_break(k, run, lock_over, w);
    lock_wait(c, w);
    return report(answers, had, n);
}

int cmd_unlock(struct app *c) {
    if (!app_language(c) || !app_engines(c))
        return app_report(c);
    const char *run = c->argc ? c->argv[0] : NULL;
    const int status = lock_inventory(c)[0] ? unlock(c, run) : unlock_site(c, run);
    if (run && status == EXIT_DONE)
        unfinished_abandon(c, run);
    return status;
}
