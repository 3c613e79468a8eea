#include "session/lock.h"

#include "store/store.h"
#include "ui/out.h"

#include <string.h>

/* On a site without engines, the lock is an entry in the journal. The journal also shows whether a process still works on
 * the run of this entry. After a crash or an unknown outcome, the entry stays until the run is resumed or unlocked. */

static struct lock_holder holder_of(const struct store_owner *o) {
    return (struct lock_holder){.run = o->run, .user = o->user, .host = o->host, .pid = o->pid, .since = o->since};
}

static void add_site(struct app *c, struct buf *b) {
    buf_adds(b, "site ");
    lock_visible(b, c->site->name);
}

static void add_broken_off(const struct store_owner *by, struct buf *b) {
    const struct lock_holder h = holder_of(by);
    buf_adds(b, "  ");
    lock_describe(&h, b);
    /* for a process on another machine, quorate only knows that the process has not renewed its lease in etcd */
    buf_adds(b, owner_life(by) == OWNER_GONE ? "\nIts process has ended, but" : "\nIts process has ended or cannot reach the journal, and");
    buf_adds(b, " a step could be half done or still running.\n");
    lock_suggest(b, "To continue that run", "resume", by->run);
    lock_suggest(b, "To abandon that run", "unlock", by->run);
}

static int refused(struct app *c, const struct store *s, const struct site_taker *by) {
    const struct lock_holder h = holder_of(by->owner);
    struct buf b = BUF_INIT;
    buf_adds(&b, "quorate: the command is refused, because another run holds the lock of ");
    add_site(c, &b);
    buf_adds(&b, ". Nothing was changed\n");
    if (by->broke_off) {
        add_broken_off(by->owner, &b);
    } else {
        lock_show_holder(c, &h, &b);
        buf_printf(&b, ". The lock is in the journal %s\n", s->url);
        lock_suggest(&b, "Wait until this run has ended. To see what it does", "show", h.run);
    }
    lock_say(&b);
    buf_done(&b);
    return EXIT_LOCKED;
}

static const struct val *locked(struct app *c, const char *what, const char *text, const char *how) {
    struct val *m = val_map_new(c->arena);
    val_map_set(c->arena, m, "what", val_str(c->arena, what));
    if (how)
        val_map_set(c->arena, m, "how", val_str(c->arena, how));
    val_map_set(c->arena, m, "text", val_str(c->arena, text));
    return m;
}

static int without_lock(struct app *c, bool resume, struct lock_waiting *w, struct execution *e) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "Another run could change the cluster at the same time. The lock of ");
    add_site(c, &b);
    buf_printf(&b, " is in its journal, but no other process sees the journal %s.\nContinue without a lock?", e->store->url);
    const bool yes = lock_approved(c, "lock.none", &b, resume, e->asker, w);
    buf_done(&b);
    if (!yes)
        return c->interrupted ? EXIT_INTERRUPTED : EXIT_APPROVAL;
    e->locked = locked(c, "none", arena_printf(c->arena, "the run has no lock. lock.none was approved by %s", w->how), w->how);
    return 0;
}

int lock_site(struct app *c, bool resume, struct lock_waiting *w, struct execution *e) {
    struct store *s = e->store;
    struct site_taker last;
    const char *site = store_site_id(c->arena, c->site->name);
    if (!s->excludes)
        return without_lock(c, resume, w, e);
    if (!s->ops->take_site(s, site, e->run_id, &last, c->err))
        return last.owner ? refused(c, s, &last) : EXIT_JOURNAL;
    const bool own = last.owner && !strcmp(last.owner->run, e->run_id);
    e->site = site;
    e->broke_off = own; /* if this run was interrupted before, it keeps the lock until it has ended */
    e->locked = locked(c, "held", arena_printf(c->arena, "held in the journal %s. Runs with another journal do not see this lock", s->url), NULL);
    return 0;
}

/* ---- unlock ---- */

static void show(struct app *c, const struct store *s, const struct site_taker *by) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "The lock of ");
    add_site(c, &b);
    buf_printf(&b, " is %s in the journal %s", by->owner ? "held" : "free", s ? s->url : app_store(c, &(struct mark){0}));
    if (!s)
        buf_printf(&b, ", which does not exist or is empty%s%s", journal_others(c) ? "\n" : "", journal_others(c) ? journal_others(c) : "");
    buf_adds(&b, !by->owner ? "\n" : by->broke_off ? ". The last run ended abnormally:\n" : ":\n");
    if (by->owner && by->broke_off) {
        add_broken_off(by->owner, &b);
    } else if (by->owner) {
        const struct lock_holder h = holder_of(by->owner);
        lock_show_holder(c, &h, &b);
        buf_addc(&b, '\n');
    }
    out_buf(stdout, &b);
    buf_done(&b);
}

/* Removes the lock after a confirmation. After an error, also returns EXIT_DONE, so the caller must check c->err. */
static int free_site(struct app *c, struct store *s, const char *site, const struct site_taker *by, const char *run_id) {
    if (!by->owner || strcmp(by->owner->run, run_id) != 0) {
        struct buf b = BUF_INIT;
        buf_adds(&b, "quorate: nothing was changed, because the lock is not held by the run ");
        lock_visible(&b, run_id);
        buf_addc(&b, '\n');
        lock_say(&b);
        buf_done(&b);
        return EXIT_INVALID;
    }
    if (!by->broke_off) {
        out_printf(stderr, "quorate: process %lld still works on that run, so nothing was changed. End the process first\n", (long long)by->owner->pid);
        return EXIT_LOCKED;
    }
    const struct lock_holder h = holder_of(by->owner);
    struct lock_waiting *w = arena_new_of(c->arena, struct lock_waiting);
    const int status = unlock_confirm(c, &h, w);
    struct site_taker now;
    if (status)
        return status;
    /* acquire the run first, so that no other process can resume the run at the same time */
    if (!s->ops->own(s, run_id, c->err))
        return EXIT_DONE;
    if (!s->ops->take_site(s, site, run_id, &now, c->err))
        return now.owner ? refused(c, s, &now) : EXIT_DONE;
    if (!s->ops->give_site(s, site, false, c->err))
        return EXIT_DONE;
    out_printf(stdout, "removed\n");
    return EXIT_DONE;
}

int unlock_site(struct app *c, const char *run_id) {
    const char *site = store_site_id(c->arena, c->site->name);
    struct site_taker by = {0};
    struct store *s;
    if (!journal_open(c, JOURNAL_LOOK, &s) || (s && !s->ops->site_taker(s, site, c->arena, &by, c->err)))
        return app_report(c);
    show(c, s, &by);
    if (s)
        s->ops->close(s);
    if (!run_id)
        return by.owner ? EXIT_LOCKED : EXIT_DONE;
    if (s && !journal_open(c, JOURNAL_WRITE, &s))
        return app_report(c);
    const int status = free_site(c, s, site, &by, run_id);
    if (s)
        s->ops->close(s);
    const int told = app_report(c);
    return status ? status : told;
}
