#include "cmd/cmd.h"
#include "session/advice/unfinished.h"
#include "session/locks/lock.h"

#include "store/store.h"
#include "ui/terminal/out.h"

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

static size_t count_markers(const struct quorum_lock *k, const char *run) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    return count(answers, n, run);
}

static void tell(struct app *c, const struct quorum_lock *k) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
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
    buf_printf(&head, count(answers, n, NULL) ? ", as the %ss report it:\n"
                      : free_ones            ? " is free on the %ss that answer:\n"
                                             : " is unknown, because no %s answers:\n", quorum_lock_wire(k)->noun);
    out_buf(stdout, &head);
    out_buf(stdout, &b);
    buf_done(&head);
    buf_done(&b);
}

static int report(const struct lock_answer *answers, const bool *had, size_t n, const char *noun) {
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
            if (had[i])
                buf_adds(&b, ": NOT removed: ");
            else
                buf_printf(&b, ": this %s could still have the lock, because quorate could not ask it: ", noun);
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

static int remove_markers(struct app *c, struct quorum_lock *k, const char *run) {
    size_t n;
    struct lock_waiting w = {.lock = k};
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    bool *had = arena_array(c->arena, bool, n + 1);
    for (size_t i = 0; i < n; i++)
        had[i] = has(&answers[i], run);
    struct lock_holder holder = {0};
    for (size_t i = 0; i < n; i++)
        holder = had[i] && answers[i].holder.fence >= holder.fence ? answers[i].holder : holder;
    quorum_lock_break(k, run, lock_over, &w);
    lock_wait(c, &w);
    bool has_missed = false;
    for (size_t i = 0; i < n; i++)
        has_missed |= answers[i].seen == LOCK_SILENT;
    if (has_missed || !c->drill) /* a link in another user's private folder stays, too */
        leftovers_announce(c, k, &holder);
    if (holder.run)
        leftovers_note_unlock(c, &holder);
    return report(answers, had, n, quorum_lock_wire(k)->noun);
}

/* The places where the runs of a site keep their locks. */
struct places {
    struct quorum_lock *locks[2]; /* on the engines, and on the members of clusters */
    size_t nlocks;
    bool has_journal;
    struct journal_locks journal;
};

static struct places show_places(struct app *c) {
    struct quorum_lock *engines = lock_on_engines(c, "", NULL), *members = lock_on_members(c, NULL, "", NULL);
    struct places p = {0};
    p.has_journal = journal_locks_show(c, !engines, &p.journal);
    if (engines)
        p.locks[p.nlocks++] = engines;
    if (members)
        p.locks[p.nlocks++] = members;
    for (size_t i = 0; i < p.nlocks; i++) {
        struct lock_waiting w = {.lock = p.locks[i]};
        quorum_lock_look(w.lock, lock_over, &w);
        lock_wait(c, &w);
        tell(c, w.lock);
    }
    return p;
}

/* Returns NULL if the run has no lock in the journal. */
static const struct site_taker *find_in_journal(const struct places *p, const char *run) {
    for (size_t i = 0; i < p->journal.n; i++)
        if (!strcmp(p->journal.list[i].by.owner->run, run))
            return &p->journal.list[i].by;
    return NULL;
}

static bool has_other_holder(const struct places *p, const struct quorum_lock *k) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    for (size_t i = 0; i < n; i++)
        if (answers[i].seen == LOCK_OTHERS && !find_in_journal(p, answers[i].holder.run))
            return true;
    return false;
}

/* Prints the next commands for the first lock on nodes that has a holder, unless the journal's lock has named them. */
static void show_way(struct app *c, const struct places *p) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < p->nlocks && !b.len; i++) {
        if (!has_other_holder(p, p->locks[i]))
            continue;
        struct store *s = journal_if_readable(c, NULL);
        leftovers_read(c, p->locks[i]);
        lock_show_way(c, s, p->locks[i], &b);
        if (s)
            s->ops->close(s);
    }
    lock_say(&b);
    buf_done(&b);
}

static int refuse_other_run(struct app *c, const struct places *p, const char *run) {
    struct buf b = BUF_INIT;
    if (!strcmp(run, "last")) {
        out_printf(stderr, "quorate: unlock needs the ID of the run, because the last run can be a colleague's. "
                           "Nothing was changed\n");
        show_way(c, p);
        return EXIT_INVALID;
    }
    if (!p->nlocks)
        buf_adds(&b, "quorate: nothing was changed, because the lock is not held by the run ");
    else
        buf_printf(&b, "quorate: no %s that answers has a lock of the run ",
                   p->nlocks == 1 ? quorum_lock_wire(p->locks[0])->noun : "node");
    lock_visible(&b, run);
    buf_adds(&b, p->nlocks ? ". Nothing was changed\n" : "\n");
    lock_say(&b);
    buf_done(&b);
    show_way(c, p);
    return EXIT_INVALID;
}

/* A resumed run can have several holders. Prefers a holder whose process still runs. Returns NULL if no node has the run's
 * lock. */
static const struct lock_holder *find_holder(const struct places *p, const char *run) {
    const struct lock_holder *h = NULL;
    for (size_t k = 0, n; *run && k < p->nlocks; k++) {
        const struct lock_answer *answers = quorum_lock_answers(p->locks[k], &n);
        for (size_t i = 0; i < n && (!h || lock_process(h) != OWNER_ALIVE); i++)
            if (has(&answers[i], run))
                h = &answers[i].holder;
    }
    return h;
}

/* A run that has paused or failed holds no lock, but plans and diagnose still name it, and a repair can wait for it. */
static bool release_stopped_run(struct app *c, const char *run) {
    const char *state = unfinished_state(c, run);
    if (!state || !strcmp(state, "running"))
        return false;
    out_printf(stderr, "quorate: no %s the run %s any more. Its changes stay, and quorate has found no lock of it\n",
               strcmp(state, "stopped") ? "plan warns of" : "repair waits for", run);
    return true;
}

static int unlock(struct app *c, const struct places *p, const char *run) {
    const struct lock_holder *on_node = find_holder(p, run);
    const struct site_taker *in_journal = find_in_journal(p, run);
    if (!on_node && !in_journal)
        return release_stopped_run(c, run) ? EXIT_DONE : refuse_other_run(c, p, run);
    if (in_journal && !in_journal->broke_off) {
        out_printf(stderr, "quorate: process %lld still works on that run, so nothing was changed. End the process first\n",
                   (long long)in_journal->owner->pid);
        return EXIT_LOCKED;
    }
    const struct lock_holder h = on_node ? *on_node : site_lock_holder(in_journal->owner);
    int status = unlock_confirm(c, &h, arena_new_of(c->arena, struct lock_waiting));
    if (!status && in_journal) {
        const size_t errors = c->err->nerrors;
        status = journal_locks_remove(c, &p->journal, run, p->nlocks ? "journal: removed" : "removed");
        if (c->err->nerrors > errors) /* another process may have resumed the run */
            return status;
    }
    if (status)
        return status;
    for (size_t i = 0; i < p->nlocks; i++) {
        const int removal = remove_markers(c, p->locks[i], run);
        status = status ? status : removal;
    }
    return status;
}

static int show_status(struct app *c, const struct places *p) {
    size_t markers = 0;
    for (size_t i = 0; i < p->nlocks; i++)
        markers += count_markers(p->locks[i], NULL);
    show_way(c, p);
    return markers || p->journal.n ? EXIT_LOCKED : EXIT_DONE;
}

int cmd_unlock(struct app *c) {
    if (!app_language(c) || !app_engines(c))
        return app_report(c);
    const char *run = c->argc ? c->argv[0] : NULL;
    const struct places p = show_places(c);
    if (!p.has_journal && !p.nlocks)
        return app_report(c);
    const int own = run ? unlock(c, &p, run) : show_status(c, &p);
    const int reported = c->err->nerrors ? app_report(c) : EXIT_DONE;
    if (run && !own && !reported)
        unfinished_abandon(c, run);
    return own ? own : reported;
}
