/* sqlite_db.h: opens and queries an SQLite database, even if its file is read-only. Only sqlite_db.c uses the SQLite library. Only one thread at a time
 * may use a database. */
#ifndef STORE_SQLITE_DB_H
#define STORE_SQLITE_DB_H

#include "base/arena.h"
#include "base/err.h"

struct sqlite3;
struct sqlite3_stmt;

struct db;

struct db_spec {
    const char *path;   /* ":memory:" for a database without a file */
    const char *url;    /* the URL of the journal, for messages */
    int version;        /* the user_version of the format. db_open rejects a database with a later version */
    const char *tables; /* SQL statements that create the tables */
    bool read_only;     /* db_open creates no tables and changes no settings of the database. *ret is NULL if the database is empty */
};

bool db_open(struct arena *a, const struct db_spec *spec, struct db **ret, struct err *err);
void db_close(struct db *db);
/* Adds the last error of SQLite to err, with a hint. Returns false. */
bool db_fail(struct db *db, struct err *err, const char *what);
/* Call this function after reading. ok: the statements have succeeded. Returns false with an error if a statement has failed. Also fails if quorate has opened
 * the database without locks, and another process has changed the database. */
bool db_check_read(struct db *db, bool ok, struct err *err);
/* Writes the last error of SQLite and the hint into `text`, as one line. */
void db_failure(struct db *db, const char *what, char *text, size_t size);
/* Whether the last statement failed because of a constraint, for example because the row exists already. */
bool db_was_double(struct db *db);

bool db_exec(struct db *db, const char *sql);
/* Returns the number that the statement selects, or -1 after an error. text is parameter ?1 of the statement, or NULL. */
int64_t db_number(struct db *db, const char *sql, const char *text);

/* Prepares a statement. text is parameter ?1 of the statement, or NULL. Returns NULL after an error. Free the statement with db_end or db_do. */
struct sqlite3_stmt *db_prepare(struct db *db, const char *sql, const char *text);
bool db_bind_text(struct sqlite3_stmt *st, int i, const char *text);
bool db_bind_int(struct sqlite3_stmt *st, int i, int64_t n);
enum db_step { DB_ROW, DB_DONE, DB_FAILED };
enum db_step db_step(struct sqlite3_stmt *st);
/* Reads a column as text. *ret is NULL if the column is NULL. Returns false if memory ran out. */
bool db_text(struct sqlite3_stmt *st, int i, struct arena *a, const char **ret, size_t *ret_len);
int64_t db_int(struct sqlite3_stmt *st, int i);
void db_reset(struct sqlite3_stmt *st); /* for another db_step, with the same or new parameters */
void db_end(struct sqlite3_stmt *st); /* st may be NULL */
/* Runs and frees a statement that returns no rows. */
bool db_do(struct sqlite3_stmt *st);

#endif
