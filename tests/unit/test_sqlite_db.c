/* In a read-only folder, quorate reads the database without locks. Another user can still write to the database, and quorate must detect the change. */
#define _GNU_SOURCE 1 /* setresuid */

#include "store/sqlite_db.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

static void a_reader_without_locks_notices_a_writer(void **state) {
    (void)state;
    enum { unprivileged_user = 65534 };
    char dir[] = "/tmp/quorate-db-XXXXXX";
    const uid_t user = getuid();
    if (!user) /* drop privileges, because root can write to every folder (capabilities(7)) */
        assert_int_equal(setresuid(unprivileged_user, unprivileged_user, -1), 0);
    assert_non_null(mkdtemp(dir));
    struct arena *a = arena_new();
    struct err *err = err_new(a);
    const struct db_spec writing = {.path = arena_printf(a, "%s/j.db", dir), .url = "j.db", .version = 1, .tables = "CREATE TABLE t (x);"};
    struct db_spec reading = writing;
    struct db *writer, *reader;
    reading.read_only = true;
    assert_int_equal(mknod(writing.path, S_IFREG | 0600, 0), 0);
    assert_true(db_open(a, &writing, &writer, err));
    db_close(writer);

    assert_int_equal(chmod(dir, 0500), 0);
    assert_true(db_open(a, &reading, &reader, err));
    assert_true(db_check_read(reader, db_number(reader, "SELECT count(*) FROM t", NULL) == 0, err));

    assert_int_equal(chmod(dir, 0700), 0);
    assert_true(db_open(a, &writing, &writer, err));
    assert_true(db_exec(writer, "INSERT INTO t VALUES (zeroblob(10000))"));
    db_close(writer);
    assert_false(db_check_read(reader, true, err));
    assert_string_equal(err->last->message, "the journal j.db was changed while quorate read it");

    db_close(reader);
    assert_int_equal(unlink(writing.path), 0);
    assert_int_equal(rmdir(dir), 0);
    arena_free(a);
    assert_int_equal(setresuid(user, user, -1), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_reader_without_locks_notices_a_writer)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
