#include "store/sqlite_db.h"

#include "value/file.h"

#include <ctype.h>
#include <signal.h>
#include <sqlite3.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { busy_ms = 5000, wal_tries = 100 };

struct db {
    struct db_spec spec;
    sqlite3 *sqlite;
    bool is_unlocked;   /* quorate has opened the database without locks */
    struct stat opened; /* status of the file before quorate opened it without locks */
};

/* ---- errors ---- */

/* Returns a hint for the last error of SQLite, or NULL. */
static const char *advice(const struct db *db) {
    switch (sqlite3_errcode(db->sqlite) & 0xff) {
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
        return "the file is not a journal, or it is damaged. Move it away, or choose another journal with --store";
    case SQLITE_FULL:
    case SQLITE_IOERR:
        return "the disk may be full. Free some space, then check the status of the runs: quorate runs";
    case SQLITE_READONLY:
    case SQLITE_CANTOPEN:
    case SQLITE_PERM:
        return "this process cannot open or change the journal. Choose another journal with --store";
    case SQLITE_BUSY:
        return "another process uses this journal. Wait until that process has ended, or choose another journal with --store";
    default:
        return NULL;
    }
}

bool db_fail(struct db *db, struct err *err, const char *what) {
    struct diag *d = err_add(err, mark_none(), "journal", "%s %s: %s", what, db->spec.url, sqlite3_errmsg(db->sqlite));
    const char *hint = advice(db);
    if (hint)
        diag_hint(err, d, "%s", hint);
    return false;
}

void db_failure(struct db *db, const char *what, char *text, size_t size) {
    const char *hint = advice(db);
    if (hint)
        snprintf(text, size, "%s %s: %s. %c%s", what, db->spec.url, sqlite3_errmsg(db->sqlite), toupper((unsigned char)*hint), hint + 1);
    else
        snprintf(text, size, "%s %s: %s", what, db->spec.url, sqlite3_errmsg(db->sqlite));
}

bool db_was_double(struct db *db) {
    return (sqlite3_errcode(db->sqlite) & 0xff) == SQLITE_CONSTRAINT;
}

/* ---- statements ---- */

/* Callers must check the result. If memory runs out, the parameter stays unbound, and SQLite would carry out the statement with NULL instead of the text
 * (https://sqlite.org/c3ref/bind_blob.html). */
bool db_bind_text(sqlite3_stmt *st, int i, const char *text) {
    return sqlite3_bind_text(st, i, text, -1, SQLITE_TRANSIENT) == SQLITE_OK;
}

bool db_bind_int(sqlite3_stmt *st, int i, int64_t n) {
    return sqlite3_bind_int64(st, i, n) == SQLITE_OK;
}

sqlite3_stmt *db_prepare(struct db *db, const char *sql, const char *text) {
    sqlite3_stmt *st = NULL;
    if (sqlite3_prepare_v2(db->sqlite, sql, -1, &st, NULL) == SQLITE_OK && (!text || db_bind_text(st, 1, text)))
        return st;
    sqlite3_finalize(st);
    return NULL;
}

enum db_step db_step(sqlite3_stmt *st) {
    const int rc = sqlite3_step(st);
    return rc == SQLITE_ROW ? DB_ROW : rc == SQLITE_DONE ? DB_DONE : DB_FAILED;
}

bool db_text(sqlite3_stmt *st, int i, struct arena *a, const char **ret, size_t *ret_len) {
    const char *text = (const char *)sqlite3_column_text(st, i);
    *ret_len = text ? (size_t)sqlite3_column_bytes(st, i) : 0;
    *ret = text ? arena_strndup(a, text, *ret_len) : NULL;
    return text || sqlite3_column_type(st, i) == SQLITE_NULL;
}

int64_t db_int(sqlite3_stmt *st, int i) {
    return sqlite3_column_int64(st, i);
}

void db_reset(sqlite3_stmt *st) {
    sqlite3_reset(st);
}

void db_end(sqlite3_stmt *st) {
    sqlite3_finalize(st);
}

bool db_do(sqlite3_stmt *st) {
    const bool ok = sqlite3_step(st) == SQLITE_DONE;
    sqlite3_finalize(st);
    return ok;
}

bool db_exec(struct db *db, const char *sql) {
    return sqlite3_exec(db->sqlite, sql, NULL, NULL, NULL) == SQLITE_OK;
}

int64_t db_number(struct db *db, const char *sql, const char *text) {
    sqlite3_stmt *st = db_prepare(db, sql, text);
    const int64_t n = st && sqlite3_step(st) == SQLITE_ROW ? sqlite3_column_int64(st, 0) : -1;
    sqlite3_finalize(st);
    return n;
}

/* ---- setting up ---- */

/* Switches the database to WAL. If another process opens the file at the same moment, the statement can fail immediately, in spite of the busy timeout
 * (https://sqlite.org/c3ref/busy_handler.html). So this function tries several times. */
static bool set_wal(struct db *db) {
    for (int i = 0; i < wal_tries; i++) {
        if (db_exec(db, "PRAGMA journal_mode = WAL"))
            return true;
        if ((sqlite3_errcode(db->sqlite) & 0xff) != SQLITE_BUSY)
            return false;
        sqlite3_sleep(busy_ms / wal_tries);
    }
    return false;
}

static bool make_tables(struct db *db) {
    struct buf sql = BUF_INIT;
    buf_printf(&sql, "BEGIN IMMEDIATE; %s PRAGMA user_version = %d; COMMIT", db->spec.tables, db->spec.version);
    const bool ok = db_exec(db, sql.data);
    buf_done(&sql);
    return ok;
}

static bool refuse(struct db *db, struct err *err, const char *what, const char *hint) {
    struct diag *d = err_add(err, mark_none(), "journal", "the journal %s %s", db->spec.url, what);
    diag_hint(err, d, "%s", hint);
    return false;
}

/* Checks the format of the database, and creates the tables if necessary. *ret_empty: whether the database had no tables. */
static bool set_up(struct db *db, bool *ret_empty, struct err *err) {
    sqlite3_busy_timeout(db->sqlite, busy_ms);
    /* Read the number of tables first. Another process may be creating the tables now, and its transaction changes both the number of tables and the version.
     * If quorate read the version first, the database could look like the database of another program. */
    const int64_t tables = db_number(db, "SELECT count(*) FROM sqlite_master", NULL);
    const int64_t version = tables < 0 ? -1 : db_number(db, "PRAGMA user_version", NULL);
    if (version < 0)
        return db_fail(db, err, db->spec.read_only ? "cannot read the journal" : "cannot open the journal");
    if (version > db->spec.version) {
        char what[80];
        snprintf(what, sizeof what, "has the format %lld, but this quorate supports formats up to %d", (long long)version, db->spec.version);
        return refuse(db, err, what, "use the quorate version that wrote the journal, or a newer one");
    }
    if (version == 0 && tables > 0)
        return refuse(db, err, "is a database of another program", "choose another file with --store");
    *ret_empty = version == 0;
    db_exec(db, "PRAGMA cache_size = -500"); /* KiB. Most pages are read once */
    if (db->spec.read_only)
        return true;
    if (!set_wal(db) || !db_exec(db, "PRAGMA synchronous = FULL; PRAGMA foreign_keys = ON") || (version < db->spec.version && !make_tables(db)))
        return db_fail(db, err, "cannot set up the journal");
    return true;
}

/* ---- the index of the WAL, which is a file mapped into memory ---- */

static void on_bus_error(int signo) {
    (void)signo;
    mem_die("quorate cannot read or write the index of the journal. The disk may be full or broken\n"
            "      = free some space, or repair the disk. To continue a run: quorate runs, then quorate resume RUN");
}

/* To extend the index file, SQLite writes only one byte of each page (unixShmMap in src/os_unix.c). If the blocks of the file system are smaller than a page,
 * the rest of the page is a hole. If the disk is full or broken, a process that writes into a hole gets SIGBUS (mmap(2)). So this function writes to each page
 * before a run starts, without changing the content. */
static void fill_index(struct db *db) {
    enum { region = 32768, page = 4096 };
    sqlite3_file *file = NULL;
    void volatile *p = NULL;
    if (sqlite3_file_control(db->sqlite, "main", SQLITE_FCNTL_FILE_POINTER, &file) != SQLITE_OK || !file || !file->pMethods || file->pMethods->iVersion < 2 ||
        file->pMethods->xShmMap(file, 0, region, 0, &p) != SQLITE_OK || !p)
        return;
    for (size_t i = 0; i < region; i += page)
        __atomic_fetch_or((unsigned char volatile *)p + i, 0, __ATOMIC_RELAXED);
}

/* ---- opening ---- */

static bool in_memory(const struct db *db) {
    return !strcmp(db->spec.path, ":memory:");
}

static bool is_unwritable(struct arena *a, const char *path) {
    struct statvfs fs;
    return access(path_dir(a, path), W_OK) || (!statvfs(path, &fs) && (fs.f_flag & ST_RDONLY));
}

/* Opens a journal in a read-only folder, where SQLite cannot create the index of the WAL. If there is a WAL, the locking mode EXCLUSIVE makes SQLite use an
 * index in memory (https://sqlite.org/wal.html). Without a WAL, the database file has all data. In both cases, SQLite takes no locks, although another user may
 * have write access. So db_check_read checks whether the database file has changed. */
static bool open_unwritable(struct db *db) {
    const char *path = db->spec.path;
    struct buf name = BUF_INIT;
    struct stat st;
    bool ok;
    db->is_unlocked = !stat(path, &db->opened);
    buf_printf(&name, "%s-wal", path);
    if (!stat(name.data, &st) && st.st_size > 0) {
        ok = sqlite3_open_v2(path, &db->sqlite, SQLITE_OPEN_READWRITE | SQLITE_OPEN_FULLMUTEX, "unix-none") == SQLITE_OK &&
             sqlite3_db_config(db->sqlite, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL) == SQLITE_OK && db_exec(db, "PRAGMA locking_mode = EXCLUSIVE");
    } else {
        buf_clear(&name);
        buf_adds(&name, "file:");
        for (const char *p = path; *p; p++)
            buf_printf(&name, isalnum((unsigned char)*p) || strchr("/._-", *p) ? "%c" : "%%%02X", (unsigned char)*p);
        buf_adds(&name, "?immutable=1");
        ok = sqlite3_open_v2(name.data, &db->sqlite, SQLITE_OPEN_READONLY | SQLITE_OPEN_FULLMUTEX | SQLITE_OPEN_URI, NULL) == SQLITE_OK;
    }
    buf_done(&name);
    return ok;
}

/* Opens the file for writing, even if the caller only reads. If no process has the WAL open, SQLite may have to create a new index
 * ("Read-Only Databases" in https://sqlite.org/wal.html). */
static bool open_plain(struct db *db, bool *ret_empty, struct err *err) {
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_FULLMUTEX | (in_memory(db) ? SQLITE_OPEN_CREATE : 0);
    if (sqlite3_open_v2(db->spec.path, &db->sqlite, flags, NULL) != SQLITE_OK)
        return db_fail(db, err, "cannot open the journal");
    if (!set_up(db, ret_empty, err))
        return false;
    if (!db->spec.read_only && !in_memory(db))
        fill_index(db);
    return true;
}

bool db_open(struct arena *a, const struct db_spec *spec, struct db **ret, struct err *err) {
    struct db *db = arena_new_of(a, struct db);
    *db = (struct db){.spec = *spec};
    const bool again = spec->read_only && is_unwritable(a, spec->path);
    bool empty = false;
    sigaction(SIGBUS, &(struct sigaction){.sa_handler = on_bus_error}, NULL);
    bool ok = open_plain(db, &empty, again ? err_new(err->arena) : err);
    if (!ok && again) {
        sqlite3_close(db->sqlite);
        ok = open_unwritable(db) ? set_up(db, &empty, err) : db_fail(db, err, "cannot open the journal");
    }
    const bool of_use = ok && !(spec->read_only && empty);
    if (!of_use)
        sqlite3_close(db->sqlite);
    *ret = of_use ? db : NULL;
    return ok;
}

bool db_check_read(struct db *db, bool ok, struct err *err) {
    struct stat now;
    if (db->is_unlocked && (stat(db->spec.path, &now) || now.st_size != db->opened.st_size || now.st_mtim.tv_sec != db->opened.st_mtim.tv_sec ||
                            now.st_mtim.tv_nsec != db->opened.st_mtim.tv_nsec))
        return refuse(db, err, "was changed while quorate read it", "repeat the command");
    return ok || db_fail(db, err, "cannot read the journal");
}

void db_close(struct db *db) {
    sqlite3_close(db->sqlite);
}
