#include "session/locks/lock.h"

#include "session/advice/unfinished.h"
#include "store/store.h"
#include "ui/terminal/out.h"
#include "value/files.h"

#include <stdlib.h>
#include <string.h>

/* Each of these locks is an entry in the journal. The journal also shows whether a process still works on
 * the run of this entry. After a crash or an unknown outcome, the entry stays until the run is resumed or unlocked. */

struct lock_holder site_lock_holder(const struct store_owner *o) {
    return (struct lock_holder){.run = o->run, .user = o->user, .host = o->host, .pid = o->pid, .since = o->since};
}

/* name NULL: the site's own lock. */
static void add_lock(struct app *c, const char *name, struct buf *b) {
    buf_adds(b, name ? "lock '" : "lock of site ");
    if (name) {
        lock_visible(b, name);
        buf_adds(b, "' of site ");
    }
    lock_visible(b, c->site->name);
}

static void add_broken_off(const struct store_owner *by, struct buf *b) {
    const struct lock_holder h = site_lock_holder(by);
    buf_adds(b, "  ");
    lock_describe(&h, b);
    /* for a process on another machine, quorate only knows that the process has not renewed its lease in etcd */
    buf_adds(b, owner_life(by) == OWNER_GONE ? "\nIts process has ended, but" : "\nIts process has ended or cannot reach the journal, and");
    buf_adds(b, " a step could be half done or still running.\n");
    lock_suggest(b, "To continue that run", "resume", by->run);
    lock_suggest(b, "To abandon that run", "unlock", by->run);
}

static int refused(struct app *c, const struct store *s, const char *name, const struct site_taker *by) {
    const struct lock_holder h = site_lock_holder(by->owner);
    struct buf b = BUF_INIT;
    buf_adds(&b, "quorate: the command is refused, because another run holds the ");
    add_lock(c, name, &b);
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

static int without_lock(struct app *c, const char *name, bool resume, struct lock_waiting *w, struct execution *e) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "Another run could change the cluster at the same time. The ");
    add_lock(c, name, &b);
    buf_printf(&b, " is in its journal, but no other process sees the journal %s.\nContinue without a lock?", e->store->url);
    const bool yes = lock_approved(c, "lock.none", &b, resume, e->asker, w);
    buf_done(&b);
    if (!yes)
        return c->interrupted ? EXIT_INTERRUPTED : EXIT_APPROVAL;
    e->locked = locked(c, "none", arena_printf(c->arena, "the run has no lock. lock.none was approved by %s", w->how), w->how);
    return 0;
}

static void collect_names(struct arena *a, const struct runbook *rb, struct val *names) {
    if (rb->lock && !names_has(names, rb->lock))
        val_list_add(a, names, val_str(a, rb->lock));
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub)
            collect_names(a, rb->all[i]->sub, names);
}

static int compare_names(const void *x, const void *y) {
    return strcmp(val_cstr(*(const struct val *const *)x), val_cstr(*(const struct val *const *)y));
}

/* All runs take their locks in the same order, so one of two simultaneous runs gets all of them. */
struct val *lock_names(struct arena *a, const struct runbook *rb) {
    struct val *names = val_list_new(a);
    collect_names(a, rb, names);
    if (val_len(names))
        qsort(names->list.items, val_len(names), sizeof *names->list.items, compare_names);
    return names;
}

/* Returns "'keys'", or "'dns', 'keys'". */
static const char *quote_names(struct arena *a, const struct val *names) {
    const char *text = "";
    for (size_t i = 0; i < val_len(names); i++)
        text = arena_printf(a, "%s%s'%s'", text, i ? ", " : "", val_cstr(val_at(names, i)));
    return text;
}

/* A shipped routine with its own lock removes what an earlier run has left.
 * So a killed run must not block each later run from cron. */
void lock_abandon_killed_routine(struct app *c, const struct runbook *rb, struct execution *e) {
    struct journal_lock lock = {.name = rb->lock};
    const char *id = store_lock_id(c->arena, c->site->name, rb->lock);
    if (!rb->routine || !e->store->excludes || !rb->lock || !files_has_embedded(c->files, rb->src) ||
        !e->store->ops->site_taker(e->store, id, c->arena, &lock.by, err_new(c->arena)) ||
        !lock.by.owner || !lock.by.broke_off || owner_life(lock.by.owner) != OWNER_GONE)
        return;
    out_printf(stderr, "quorate: the process of the run %s has died, so this run replaces it\n", lock.by.owner->run);
    if (!journal_locks_remove(c, &(struct journal_locks){.list = &lock, .n = 1}, lock.by.owner->run, NULL) && !c->err->nerrors)
        unfinished_abandon(c, lock.by.owner->run);
}

static int take(struct app *c, const char *name, struct execution *e) {
    struct store *s = e->store;
    struct site_taker last;
    const char *id = store_lock_id(c->arena, c->site->name, name);
    if (!s->ops->take_site(s, id, e->run_id, &last, c->err))
        return last.owner ? refused(c, s, name, &last) : EXIT_JOURNAL;
    e->journal_locks = e->journal_locks ? e->journal_locks : val_list_new(c->arena);
    val_list_add(c->arena, e->journal_locks, val_str(c->arena, id));
    /* if this run was interrupted before, it keeps its locks until it has ended */
    e->broke_off |= last.owner && !strcmp(last.owner->run, e->run_id);
    return 0;
}

int lock_journal(struct app *c, const struct val *names, bool takes_site, bool resume, struct lock_waiting *w,
                 struct execution *e) {
    struct arena *a = c->arena;
    if (!e->store->excludes)
        return without_lock(c, takes_site ? NULL : val_cstr(val_at(names, 0)), resume, w, e);
    int status = takes_site ? take(c, NULL, e) : 0;
    for (size_t i = 0; !status && i < val_len(names); i++)
        status = take(c, val_cstr(val_at(names, i)), e);
    if (status)
        return status;
    const char *text = arena_printf(a, "held in the journal %s. Runs with another journal do not see this lock", e->store->url);
    if (val_len(names))
        text = arena_printf(a, "%s%s %s", takes_site ? "the site's lock and " : "", quote_names(a, names), text);
    e->locked = locked(c, "held", text, NULL);
    if (val_len(names))
        e->locked = val_map_with(a, e->locked, "names", names);
    return 0;
}

const char *journal_file(struct app *c) {
    static const char scheme[] = "sqlite:";
    const char *url = app_store(c, &(struct mark){0});
    if (strncmp(url, scheme, strlen(scheme)) != 0)
        return NULL;
    char *real = realpath(url + strlen(scheme), NULL);
    const char *path = real ? arena_strdup(c->arena, real) : url + strlen(scheme);
    free(real);
    return path;
}

const char *lock_privacy_warning(struct app *c, const struct runbook *rb) {
    const struct val *names = c->world ? NULL : lock_names(c->arena, rb);
    const char *path = val_len(names) ? journal_file(c) : NULL;
    if (!path || store_is_in_team_folder(c->arena, path))
        return NULL;
    return arena_printf(c->arena, "The journal %s is private, so the lock %s does not keep out runs of other accounts or "
                                  "machines. To share a journal, see 'store' in quorate doc site.",
                        path, quote_names(c->arena, names));
}

/* ---- unlock ---- */

static void show(struct app *c, const struct store *s, const struct journal_lock *lock) {
    const struct site_taker *by = &lock->by;
    struct buf b = BUF_INIT;
    buf_adds(&b, "The ");
    add_lock(c, lock->name, &b);
    buf_printf(&b, " is %s in the journal %s", by->owner ? "held" : "free", s ? s->url : app_store(c, &(struct mark){0}));
    if (!s)
        buf_printf(&b, ", which does not exist or is empty%s%s", journal_others(c) ? "\n" : "", journal_others(c) ? journal_others(c) : "");
    buf_adds(&b, !by->owner ? "\n" : by->broke_off ? ". The last run ended abnormally:\n" : ":\n");
    if (by->owner && by->broke_off) {
        add_broken_off(by->owner, &b);
    } else if (by->owner) {
        const struct lock_holder h = site_lock_holder(by->owner);
        lock_show_holder(c, &h, &b);
        buf_addc(&b, '\n');
    }
    out_buf(stdout, &b);
    buf_done(&b);
}

/* s can be NULL. */
static bool add_holder(struct app *c, struct store *s, const char *name, struct journal_locks *locks, struct err *err) {
    struct journal_lock lock = {.name = name};
    if (s && !s->ops->site_taker(s, store_lock_id(c->arena, c->site->name, name), c->arena, &lock.by, err))
        return false;
    if (lock.by.owner || !name)
        show(c, s, &lock);
    if (lock.by.owner)
        *arena_push(c->arena, locks->list, locks->n, locks->cap) = lock;
    return true;
}

/* On a site with engines, `unlock` must also work while the journal is down. */
bool journal_locks_show(struct app *c, bool with_site, struct journal_locks *ret) {
    const char *prefix = store_lock_id(c->arena, c->site->name, ""), *why = NULL;
    struct err *errors = with_site ? c->err : err_new(c->arena);
    struct store *s = with_site ? NULL : journal_if_readable(c, &why);
    const struct val *ids = NULL;
    *ret = (struct journal_locks){0};
    bool ok = !with_site || (journal_open(c, JOURNAL_LOOK, &s) && add_holder(c, s, NULL, ret, errors));
    ok = ok && (!s || s->ops->site_locks(s, prefix, c->arena, &ids, errors));
    for (size_t i = 0; ok && i < val_len(ids); i++)
        ok = add_holder(c, s, val_cstr(val_at(ids, i)) + strlen(prefix), ret, errors);
    if (s)
        s->ops->close(s);
    if (!with_site && (why || !ok))
        out_printf(stderr, "quorate: the named locks are unknown: %s\n", why ? why : errors->first->message);
    return ok || !with_site;
}

int journal_locks_remove(struct app *c, const struct journal_locks *locks, const char *run_id, const char *success) {
    int status = EXIT_DONE;
    struct store *s;
    if (!journal_open(c, JOURNAL_WRITE, &s))
        return status;
    bool ok = s->ops->own(s, run_id, c->err); /* so that no other process can resume the run at the same time */
    for (const struct journal_lock *l = locks->list; ok && l < locks->list + locks->n; l++) {
        if (strcmp(l->by.owner->run, run_id) != 0)
            continue;
        const char *id = store_lock_id(c->arena, c->site->name, l->name);
        struct site_taker now = {0};
        ok = s->ops->take_site(s, id, run_id, &now, c->err);
        if (!ok && now.owner)
            status = refused(c, s, l->name, &now);
        ok = ok && s->ops->give_site(s, id, false, c->err);
    }
    if (ok && success)
        out_printf(stdout, "%s\n", success);
    s->ops->close(s);
    return status;
}
