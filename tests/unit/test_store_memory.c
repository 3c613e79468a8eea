/* Each allocation of SQLite fails in turn. Confirmed records must be stored. A read must return all records or an error. quorate must be able to
 * open the journal afterwards. */
#include "store/store.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>
#include <sqlite3.h>

static sqlite3_mem_methods real;
static atomic_long left; /* number of allocations until one fails; 0: none fails */

/* Returns n, so that the test fails every n-th allocation. Writing a run takes about 1100 allocations (seen on SQLite 3.40.1). */
static long step(void) {
    return getenv("QUORATE_FEW") ? 7 : 1;
}

static bool fails(void) {
    return atomic_load(&left) > 0 && atomic_fetch_sub(&left, 1) == 1;
}

static void *failing_malloc(int n) {
    return fails() ? NULL : real.xMalloc(n);
}

static void *failing_realloc(void *p, int n) {
    return fails() ? NULL : real.xRealloc(p, n);
}

struct lab {
    char dir[40], path[64], url[80];
    struct loop *loop;
};

static int setup(void **state) {
    struct lab *lab = calloc(1, sizeof *lab);
    strcpy(lab->dir, "/tmp/quorate-memory-XXXXXX");
    assert_non_null(mkdtemp(lab->dir));
    snprintf(lab->path, sizeof lab->path, "%s/j.db", lab->dir);
    snprintf(lab->url, sizeof lab->url, "sqlite:%s", lab->path);
    lab->loop = loop_new(clock_system());
    *state = lab;
    return 0;
}

static void clear(const struct lab *lab) {
    static const char *const ends[] = {"", "-wal", "-shm", "-journal"};
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        char path[80];
        snprintf(path, sizeof path, "%s%s", lab->path, ends[i]);
        unlink(path);
    }
}

static int teardown(void **state) {
    struct lab *lab = *state;
    loop_free(lab->loop);
    clear(lab);
    char held[80];
    snprintf(held, sizeof held, "%s-held", lab->path);
    rmdir(held);
    assert_int_equal(rmdir(lab->dir), 0);
    free(lab);
    return 0;
}

static const char *const records[] = {"{\"n\":1}", "{\"n\":2}", "{\"n\":3}"};

/* Returns whether the records were confirmed. */
static bool write_run(struct lab *lab, struct arena *a, bool *ret_created) {
    struct store *s = NULL;
    struct err *err = err_new(a);
    *ret_created = false;
    if (!store_open(a, lab->loop, lab->url, mark_none(), &s, err)) {
        assert_non_null(err->first);
        return false;
    }
    *ret_created = s->ops->create_from(s, "run", "plan", err);
    const bool confirmed = *ret_created && store_append_wait(s, "run", records, 3, err);
    assert_true(confirmed || err->first);
    s->ops->close(s);
    return confirmed;
}

/* Reads everything from the journal. Each answer must be complete or an error. Returns the number of answers without an error. */
static int read_all(struct lab *lab, struct arena *a, bool created, bool confirmed) {
    struct store *s = NULL;
    struct err *err = err_new(a);
    struct store_record *r;
    struct store_run *runs;
    const char *taken;
    size_t n;
    if (!store_open_read(a, lab->url, mark_none(), &s, err) || !s)
        return 0;
    int answers = 0;
    if (s->ops->read(s, "run", a, &r, &n, err)) {
        assert_true(n == 3 || (!confirmed && !n));
        for (size_t i = 0; i < n; i++)
            assert_string_equal(r[i].json, records[i]);
        answers++;
    }
    if (s->ops->runs(s, a, &runs, &n, err) && s->ops->ends(s, runs, n, ENDS_BOTH, a, err)) {
        assert_true(n == 1 || (!created && !n));
        for (size_t i = 0; i < n; i++) {
            assert_string_equal(runs[i].id, "run");
            assert_true(!confirmed || (runs[i].records == 3 && !strcmp(runs[i].summary, records[0]) && !strcmp(runs[i].last, records[2])));
        }
        answers++;
    }
    if (s->ops->plan_taken(s, "plan", a, &taken, err)) {
        assert_true(taken ? !strcmp(taken, "run") : !created);
        answers++;
    }
    s->ops->close(s);
    return answers;
}

static void confirmed_records_are_stored_although_any_allocation_can_fail(void **state) {
    struct lab *lab = *state;
    int refused = 0;
    for (long at = 1;; at += step()) {
        struct arena *a = arena_new();
        bool created;
        clear(lab);
        atomic_store(&left, at);
        const bool confirmed = write_run(lab, a, &created);
        const bool over = atomic_load(&left) > 0;
        atomic_store(&left, 0);
        refused += !confirmed;
        if (confirmed)
            assert_int_equal(read_all(lab, a, created, confirmed), 3);
        else
            read_all(lab, a, created, confirmed);
        arena_free(a);
        if (over)
            break;
    }
    assert_true(refused > 10);
}

static void reading_is_complete_or_an_error_although_any_allocation_can_fail(void **state) {
    struct lab *lab = *state;
    struct arena *a = arena_new();
    bool created;
    assert_true(write_run(lab, a, &created));
    arena_free(a);
    int unanswered = 0;
    for (long at = 1;; at += step()) {
        a = arena_new();
        atomic_store(&left, at);
        unanswered += read_all(lab, a, true, true) < 3;
        const bool over = atomic_load(&left) > 0;
        atomic_store(&left, 0);
        arena_free(a);
        if (over)
            break;
    }
    assert_true(unanswered > 10);
}

int main(void) {
    sqlite3_config(SQLITE_CONFIG_GETMALLOC, &real);
    sqlite3_mem_methods failing = real;
    failing.xMalloc = failing_malloc;
    failing.xRealloc = failing_realloc;
    sqlite3_config(SQLITE_CONFIG_MALLOC, &failing);
    sqlite3_config(SQLITE_CONFIG_LOOKASIDE, 0, 0); /* so that each allocation calls `failing` */
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(confirmed_records_are_stored_although_any_allocation_can_fail, setup, teardown),
        cmocka_unit_test_setup_teardown(reading_is_complete_or_an_error_although_any_allocation_can_fail, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
