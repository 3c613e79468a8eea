#include "store/sqlite.h"

#include "store/run_lock.h"
#include "store/queue.h"
#include "store/sqlite_db.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The tables of format 1. Up to release 0.4.0, `records` was WITHOUT ROWID. All statements work with both forms. But in
 * that form, each search reads the long records on its way completely (seen on SQLite 3.40). */
static const char format[] = "CREATE TABLE IF NOT EXISTS runs (id TEXT PRIMARY KEY, created INTEGER NOT NULL);" /* milliseconds since 1970 */
                             "CREATE TABLE IF NOT EXISTS records (run TEXT NOT NULL REFERENCES runs (id), seq INTEGER NOT NULL, json TEXT NOT NULL,"
                             " PRIMARY KEY (run, seq));";

struct sqlite {
    struct store store;
    struct db *db;
    pthread_mutex_t lock; /* lock this mutex to use db. Otherwise, statements of one thread could become part of the other thread's transaction */
    struct queue queue;
    struct run_locks *holds;  /* NULL for a journal in memory, which no other process can use */
};

/* ---- appending: on another thread, one transaction for all waiting batches ---- */

static bool write_batch(struct sqlite *s, const struct batch *b) {
    int64_t seq = db_number(s->db, "SELECT coalesce(max(seq), 0) + 1 FROM records WHERE run = ?1", b->run_id);
    bool ok = seq > 0;
    for (size_t i = 0; ok && i < b->n; i++) {
        struct sqlite3_stmt *st = db_prepare(s->db, "INSERT INTO records (run, seq, json) VALUES (?1, ?2, ?3)", b->run_id);
        if (!st)
            return false;
        db_bind_int(st, 2, seq++);
        if (!db_bind_text(st, 3, b->texts[i])) {
            db_end(st);
            return false;
        }
        ok = db_do(st);
    }
    return ok;
}

static void commit(void *ud, const struct batch *first) {
    struct sqlite *s = ud;
    pthread_mutex_lock(&s->lock);
    bool ok = db_exec(s->db, "BEGIN IMMEDIATE");
    for (const struct batch *b = first; b && ok; b = b->next)
        ok = write_batch(s, b);
    if (!ok || !db_exec(s->db, "COMMIT")) {
        char message[512];
        db_failure(s->db, "cannot write the journal", message, sizeof message);
        queue_break(&s->queue, message);
        db_exec(s->db, "ROLLBACK");
    }
    pthread_mutex_unlock(&s->lock);
}

static void sqlite_append(struct store *store, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud) {
    queue_add(&((struct sqlite *)store)->queue, run_id, json, n, done, ud);
}

/* ---- creating runs ---- */

static bool create(struct sqlite *s, const char *run_id, struct err *err) {
    struct sqlite3_stmt *st = db_prepare(s->db, "INSERT INTO runs (id, created) VALUES (?1, ?2)", run_id);
    if (!st)
        return db_fail(s->db, err, "cannot write the journal");
    struct clock *clock = s->store.loop ? loop_clock(s->store.loop) : clock_system();
    db_bind_int(st, 2, clock->wall_ms(clock));
    if (db_do(st))
        return true;
    if (!db_was_double(s->db))
        return db_fail(s->db, err, "cannot write the journal");
    err_add(err, mark_none(), "run-exists", "the journal %s has a run '%s' already", s->store.url, run_id);
    return false;
}

static bool sqlite_create(struct store *store, const char *run_id, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    const bool ok = create(s, run_id, err);
    pthread_mutex_unlock(&s->lock);
    return ok;
}

/* ---- used plans ---- */

/* Creates the table of used plans if it does not exist. Journals of older versions do not have this table, but have the same format number. */
static bool have_plans(struct sqlite *s) {
    return db_exec(s->db, "CREATE TABLE IF NOT EXISTS plans (id TEXT PRIMARY KEY, run TEXT NOT NULL REFERENCES runs (id))");
}

/* Finds the run that used a plan. Returns false if the database cannot be read. */
static bool taker(struct sqlite *s, const char *plan_id, struct arena *a, const char **ret) {
    *ret = NULL;
    const int64_t tables = db_number(s->db, "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name = 'plans'", NULL);
    if (tables < 1)
        return tables == 0;
    struct sqlite3_stmt *st = db_prepare(s->db, "SELECT run FROM plans WHERE id = ?1", plan_id);
    const enum db_step rc = st ? db_step(st) : DB_FAILED;
    size_t len;
    const bool ok = rc == DB_DONE || (rc == DB_ROW && db_text(st, 0, a, ret, &len));
    db_end(st);
    return ok;
}

static bool take_plan(struct sqlite *s, const char *run_id, const char *plan_id) {
    struct sqlite3_stmt *st = db_prepare(s->db, "INSERT INTO plans (id, run) VALUES (?1, ?2)", plan_id);
    if (st && db_bind_text(st, 2, run_id))
        return db_do(st);
    db_end(st);
    return false;
}

/* The caller must have started a transaction that blocks other writers. */
static bool create_and_take(struct sqlite *s, const char *run_id, const char *plan_id, struct err *err) {
    const char *other;
    if (!have_plans(s) || !taker(s, plan_id, err->arena, &other))
        return db_fail(s->db, err, "cannot write the journal");
    if (!other)
        return create(s, run_id, err) && (take_plan(s, run_id, plan_id) || db_fail(s->db, err, "cannot write the journal"));
    struct diag *d = err_add(err, mark_none(), "plan-used", "the plan %s was used by the run %s", plan_id, other);
    diag_hint(err, d, "a plan can be used for one run only. Make a new plan with quorate plan");
    return false;
}

static bool sqlite_create_from(struct store *store, const char *run_id, const char *plan_id, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    bool ok = db_exec(s->db, "BEGIN IMMEDIATE") || db_fail(s->db, err, "cannot write the journal");
    if (ok) {
        ok = create_and_take(s, run_id, plan_id, err) && (db_exec(s->db, "COMMIT") || db_fail(s->db, err, "cannot write the journal"));
        if (!ok)
            db_exec(s->db, "ROLLBACK");
    }
    pthread_mutex_unlock(&s->lock);
    return ok;
}

static bool sqlite_plan_taken(struct store *store, const char *plan_id, struct arena *a, const char **ret, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    const bool ok = db_check_read(s->db, taker(s, plan_id, a, ret), err);
    pthread_mutex_unlock(&s->lock);
    return ok;
}

/* ---- reading ---- */

static bool read_records(struct sqlite *s, const char *run_id, struct arena *a, struct store_record **ret, size_t *ret_n) {
    const int64_t n = db_number(s->db, "SELECT count(*) FROM records WHERE run = ?1", run_id);
    struct sqlite3_stmt *st = n < 0 ? NULL : db_prepare(s->db, "SELECT seq, json FROM records WHERE run = ?1 ORDER BY seq", run_id);
    struct store_record *records = arena_array(a, struct store_record, (n > 0 ? n : 0) + 1);
    int64_t k = 0;
    enum db_step rc = DB_ROW;
    while (st && k < n && (rc = db_step(st)) == DB_ROW) {
        struct store_record *r = &records[k];
        r->seq = db_int(st, 0);
        if (!db_text(st, 1, a, &r->json, &r->len) || !r->json)
            break;
        k++;
    }
    *ret = records;
    *ret_n = (size_t)k;
    const bool ok = st && k == n && (rc == DB_ROW || rc == DB_DONE);
    db_end(st);
    return ok;
}

static bool sqlite_read(struct store *store, const char *run_id, struct arena *a, struct store_record **ret, size_t *ret_n, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    const bool ok = db_check_read(s->db, read_records(s, run_id, a, ret, ret_n), err);
    pthread_mutex_unlock(&s->lock);
    return ok;
}

static bool read_runs(struct sqlite *s, struct arena *a, struct store_run **ret, size_t *ret_n) {
    /* One statement has the count and the rows of the same instant. */
    struct sqlite3_stmt *st = db_prepare(s->db, "SELECT id, (SELECT count(*) FROM runs) FROM runs WHERE id IS NOT NULL "
                                                "ORDER BY created DESC, rowid DESC", NULL);
    enum db_step rc = st ? db_step(st) : DB_FAILED;
    const size_t n = rc == DB_ROW ? (size_t)db_int(st, 1) : 0;
    size_t len;
    *ret = arena_array(a, struct store_run, n + 1);
    for (*ret_n = 0; rc == DB_ROW && *ret_n < n && db_text(st, 0, a, &(*ret)[*ret_n].id, &len); rc = db_step(st))
        ++*ret_n;
    db_end(st);
    return rc == DB_DONE;
}

static bool sqlite_runs(struct store *store, struct arena *a, struct store_run **ret, size_t *ret_n, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    const bool ok = db_check_read(s->db, read_runs(s, a, ret, ret_n), err);
    pthread_mutex_unlock(&s->lock);
    return ok;
}

static bool read_ends(struct sqlite *s, struct store_run *runs, size_t n, enum run_ends ends, struct arena *a) {
    struct sqlite3_stmt *st =
        db_prepare(s->db, "SELECT CASE WHEN ?2 THEN (SELECT json FROM records WHERE run = ?1 ORDER BY seq LIMIT 1) END, "
                          "(SELECT json FROM records WHERE run = ?1 ORDER BY seq DESC LIMIT 1), "
                          "(SELECT count(*) FROM records WHERE run = ?1)", NULL);
    bool ok = st && db_bind_int(st, 2, ends == ENDS_BOTH);
    for (struct store_run *r = runs; ok && r < runs + n; r++) {
        size_t len;
        db_reset(st);
        ok = db_bind_text(st, 1, r->id) && db_step(st) == DB_ROW && db_text(st, 0, a, &r->summary, &len) &&
             db_text(st, 1, a, &r->last, &len);
        r->records = ok ? db_int(st, 2) : 0;
    }
    db_end(st);
    return ok;
}

static bool sqlite_ends(struct store *store, struct store_run *runs, size_t n, enum run_ends ends, struct arena *a,
                        struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    const bool ok = db_check_read(s->db, read_ends(s, runs, n, ends, a), err);
    pthread_mutex_unlock(&s->lock);
    return ok;
}

/* ---- deleting ---- */

static bool delete_rows(struct sqlite *s, const char *run_id, int64_t records, bool *ret_is_deleted) {
    static const char *const statements[] = {"DELETE FROM records WHERE run = ?1", "DELETE FROM runs WHERE id = ?1"};
    const int64_t now = db_number(s->db, "SELECT count(*) FROM records WHERE run = ?1", run_id);
    *ret_is_deleted = now == records;
    for (size_t i = 0; *ret_is_deleted && i < sizeof statements / sizeof *statements; i++) {
        struct sqlite3_stmt *st = db_prepare(s->db, statements[i], run_id);
        if (!st || !db_do(st))
            return false;
    }
    return now >= 0;
}

/* A row of `plans` outlives its run. Debian's SQLite would overwrite each free page, which a full disk has no room for. */
static bool sqlite_remove(struct store *store, const char *run_id, int64_t records, bool *ret_is_deleted, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    pthread_mutex_lock(&s->lock);
    const int64_t began = clock_system()->mono_ms(clock_system());
    const bool ok = db_exec(s->db, "PRAGMA foreign_keys = OFF; PRAGMA secure_delete = OFF; BEGIN IMMEDIATE") &&
                    delete_rows(s, run_id, records, ret_is_deleted) && db_exec(s->db, "COMMIT");
    if (!ok) {
        db_fail(s->db, err, "cannot delete a run in the journal");
        db_exec(s->db, "ROLLBACK");
    }
    db_exec(s->db, "PRAGMA foreign_keys = ON");
    pthread_mutex_unlock(&s->lock);
    /* Other writers only poll for the lock (https://sqlite.org/c3ref/busy_timeout.html), so they get a third of the time. */
    (void)poll(NULL, 0, (int)(clock_system()->mono_ms(clock_system()) - began) / 2);
    return ok;
}

/* VACUUM is one transaction (https://sqlite.org/lang_vacuum.html), and can outlast the timeout of another writer. So a prune takes
 * this lock and then looks for runs, and a run takes its own lock and then waits for this one. */
static const char shrinking[] = "shrinking";

static void await_shrinking(struct sqlite *s, struct arena *a) {
    enum { pause_ms = 200, longest_ms = 120 * 1000 };
    for (int ms = 0; s->holds && ms < longest_ms && run_lock_by(s->holds, shrinking, a); ms += pause_ms)
        if (poll(NULL, 0, pause_ms)) /* a signal */
            return;
}

static const char *vacuum(struct sqlite *s, struct arena *a) {
    static const char in_use[] = "the file keeps its size, because a run uses the journal. The next prune shrinks it";
    const struct store_owner *by;
    const struct val *held;
    struct err *err = err_new(a);
    if (!run_lock_take(s->holds, shrinking, &by, err) || !run_locks_list(s->holds, "", a, &held, err))
        return err->first ? err->first->message : NULL; /* otherwise another prune does it */
    for (size_t i = 0; i < val_len(held); i++)
        if (strcmp(val_cstr(val_at(held, i)), shrinking) != 0 && run_lock_by(s->holds, val_cstr(val_at(held, i)), a))
            return in_use;
    if (db_exec(s->db, "VACUUM; PRAGMA wal_checkpoint(TRUNCATE)"))
        return NULL;
    db_fail(s->db, err, "new runs reuse the free space, but quorate cannot shrink the journal");
    return err->first->message;
}

static const char *sqlite_shrink(struct store *store, struct arena *a) {
    struct sqlite *s = (struct sqlite *)store;
    const char *obstacle = NULL;
    pthread_mutex_lock(&s->lock);
    if (s->holds && db_number(s->db, "PRAGMA freelist_count", NULL)) {
        obstacle = vacuum(s, a);
        run_lock_drop(s->holds, shrinking);
    }
    pthread_mutex_unlock(&s->lock);
    return obstacle;
}

/* ---- holding runs and sites ---- */

static bool sqlite_own(struct store *store, const char *run_id, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    const struct store_owner *by;
    if (!s->holds || run_lock_take(s->holds, run_id, &by, err)) {
        await_shrinking(s, err->arena);
        return true;
    }
    if (by)
        store_held(store, run_id, by, err);
    return false;
}

static void sqlite_disown(struct store *store, const char *run_id) {
    struct sqlite *s = (struct sqlite *)store;
    if (s->holds)
        run_lock_drop(s->holds, run_id);
}

static bool sqlite_owner(struct store *store, const char *run_id, struct arena *a, const struct store_owner **ret, struct err *err) {
    struct sqlite *s = (struct sqlite *)store;
    (void)err;
    *ret = s->holds ? run_lock_by(s->holds, run_id, a) : NULL;
    return true;
}

static bool sqlite_take_site(struct store *store, const char *site_id, const char *run_id, struct site_taker *ret_by, struct err *err) {
    return run_lock_take_site(((struct sqlite *)store)->holds, site_id, run_id, ret_by, err);
}

static bool sqlite_give_site(struct store *store, const char *site_id, bool broke_off, struct err *err) {
    (void)err;
    (broke_off ? run_lock_leave : run_lock_drop)(((struct sqlite *)store)->holds, site_id);
    return true;
}

static bool sqlite_site_taker(struct store *store, const char *site_id, struct arena *a, struct site_taker *ret, struct err *err) {
    return run_lock_site_by(((struct sqlite *)store)->holds, site_id, a, ret, err);
}

static bool sqlite_site_locks(struct store *store, const char *prefix, struct arena *a, const struct val **ret, struct err *err) {
    return run_locks_list(((struct sqlite *)store)->holds, prefix, a, ret, err);
}

static void sqlite_close_store(struct store *store) {
    struct sqlite *s = (struct sqlite *)store;
    queue_close(&s->queue);
    db_close(s->db);
    if (s->holds)
        run_locks_drop_all(s->holds);
    pthread_mutex_destroy(&s->lock);
}

static const struct store_ops ops = {
    .create = sqlite_create, .create_from = sqlite_create_from, .plan_taken = sqlite_plan_taken, .append = sqlite_append, .read = sqlite_read,
    .runs = sqlite_runs, .own = sqlite_own, .disown = sqlite_disown, .owner = sqlite_owner,
    .take_site = sqlite_take_site, .give_site = sqlite_give_site, .site_taker = sqlite_site_taker,
    .ends = sqlite_ends, .remove = sqlite_remove, .shrink = sqlite_shrink,
    .site_locks = sqlite_site_locks, .close = sqlite_close_store};

/* ---- opening ---- */

/* Creates the file first, because SQLite would let other users read it (SQLITE_DEFAULT_FILE_PERMISSIONS in https://sqlite.org/compile.html). */
static bool make_file(const char *path) {
    const int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return false;
    close(fd);
    return true;
}

static const char team_hint[] = "to share a journal, put it in a folder with mode 2770 that belongs to a group of all operators. "
                                "Or choose another journal with --store";

/* SQLite gives a new WAL and its index the mode of the database (findCreateFileMode and unixOpenSharedMemory in src/os_unix.c).
 * Older ones can be left from a crash. */
static void share_files(struct arena *a, const char *path) {
    static const char *const endings[] = {"", "-wal", "-shm", "-held"};
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++)
        store_share(a, arena_printf(a, "%s%s", path, endings[i]));
}

bool sqlite_open(struct arena *a, struct loop *loop, const char *path, const char *url, bool read_only, struct store **ret, struct err *err) {
    const bool memory = !strcmp(path, ":memory:") || !strcmp(path, "file::memory:");
    if (read_only && (memory || access(path, F_OK))) {
        *ret = NULL;
        if (memory || errno == ENOENT)
            return true;
        const int error = errno; /* the journal may exist, but quorate cannot access it */
        struct diag *d = err_add(err, mark_none(), "journal", "cannot read the journal %s: %s", url, strerror(error));
        if (error == EACCES)
            diag_hint(err, d, "%s", team_hint);
        return false;
    }
    if (!memory && !read_only) {
        const int folders = store_make_folders(a, path);
        if (!make_file(path)) {
            const int error = errno == ENOENT && folders ? folders : errno;
            struct diag *d = err_add(err, mark_none(), "journal", "cannot open the journal %s: %s", url, strerror(error));
            diag_hint(err, d, "%s", error == EACCES ? team_hint
                                                    : "quorate cannot write this journal: choose another journal with --store");
            return false;
        }
    }
    /* a journal must have only one folder for lock files, even if quorate opens it through a symbolic link */
    char *real = memory ? NULL : realpath(path, NULL);
    if (real)
        path = arena_strdup(a, real);
    free(real);
    if (!memory)
        share_files(a, path);
    const struct db_spec spec = {.path = memory ? ":memory:" : path, .url = url, .version = 1, .tables = format, .read_only = read_only};
    struct db *db;
    *ret = NULL;
    if (!db_open(a, &spec, &db, err))
        return false;
    if (!db)
        return true;
    struct sqlite *s = arena_new_of(a, struct sqlite);
    *s = (struct sqlite){.store = {.ops = &ops, .url = url, .loop = loop, .excludes = !memory}, .db = db,
                         .holds = memory ? NULL : run_locks_new(a, arena_printf(a, "%s-held", path)),
                         .queue = {.loop = loop, .write = commit, .ud = s, .together = true}};
    pthread_mutex_init(&s->lock, NULL);
    *ret = &s->store;
    return true;
}
