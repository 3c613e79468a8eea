/* The lock's links on this machine, with the real script and folders of the test. tests/lab/hosts/members-lock.bats uses ssh. */
#include "lock/quorum_lock.h"
#include "lock/shell_wire.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

struct bench {
    struct arena *a;
    struct loop *loop;
    struct shells *shells;
    char dir[64];
    int pending;
};

struct asked {
    struct bench *bench;
    const char *result; /* the holder's run, "free", or "? " and the reason */
    bool may_have_acted;
};

static int setup(void **state) {
    struct bench *b = calloc(1, sizeof *b);
    snprintf(b->dir, sizeof b->dir, "/tmp/quorate-links-XXXXXX");
    assert_non_null(mkdtemp(b->dir));
    b->a = arena_new();
    b->loop = loop_new(clock_system());
    b->shells = shells_new(b->loop, arena_printf(b->a, "%s/run", b->dir));
    shells_add(b->shells, "n1", NULL);
    shells_add(b->shells, "n2", NULL);
    *state = b;
    return 0;
}

static bool holds(struct bench *b, const char *script) {
    return system(arena_printf(b->a, "cd %s && %s", b->dir, script)) == 0;
}

static int teardown(void **state) {
    struct bench *b = *state;
    shells_free(b->shells);
    loop_free(b->loop);
    assert_true(holds(b, "rm -r \"$PWD\""));
    arena_free(b->a);
    free(b);
    return 0;
}

static struct lock_wire *wire_in(struct bench *b, const char *first, const char *second) {
    const char **folders = arena_array(b->a, const char *, 4);
    folders[0] = arena_printf(b->a, "%s/%s", b->dir, first);
    folders[1] = arena_printf(b->a, "%s/%s", b->dir, second);
    folders[2] = arena_printf(b->a, "%s/spare", b->dir);
    folders[3] = arena_printf(b->a, "%s/lasting", b->dir);
    return shell_wire_new(b->a, b->loop, b->shells, folders);
}

static void on_reply(void *ud, const struct lock_reply *r) {
    struct asked *q = ud;
    q->result = arena_printf(q->bench->a, "%s%s", r->why ? "? " : "", r->why ? r->why : r->holder ? r->holder->run : "free");
    q->may_have_acted = r->may_have_acted;
    q->bench->pending--;
}

static struct asked *begin(struct bench *b, struct lock_wire *w, enum lock_request request, const char *run) {
    struct asked *q = arena_new_of(b->a, struct asked);
    *q = (struct asked){.bench = b};
    const struct lock_holder who = {.run = run, .token = arena_printf(b->a, "of-%s", run),
                                    .user = "o'n \"$(id)\"\n*", .host = "h"};
    b->pending++;
    w->call(w, &(struct lock_call){.node = "n1", .request = request, .holder = &who, .done = on_reply, .ud = q});
    return q;
}

static void wait_for_all(struct bench *b) {
    while (b->pending)
        assert_true(loop_once(b->loop));
}

static const char *ask(struct bench *b, struct lock_wire *w, enum lock_request request, const char *run) {
    const struct asked *q = begin(b, w, request, run);
    wait_for_all(b);
    return q->result;
}

static void only_the_named_holder_is_removed(void **state) {
    struct bench *b = *state;
    struct lock_wire *w = wire_in(b, "disk", "memory");
    assert_string_equal(ask(b, w, LOCK_READ, ""), "free");
    assert_true(holds(b, "[ ! -e disk ]"));
    assert_string_equal(ask(b, w, LOCK_CREATE, "r1"), "r1");
    assert_true(holds(b, "[ $(stat -c %a disk) = 777 ] && [ -L disk/holder ] && [ -L memory/holder ]"));
    assert_true(holds(b, "[ ! -e spare ] && [ ! -e lasting ]"));
    assert_string_equal(ask(b, w, LOCK_CREATE, "r2"), "r1");
    assert_string_equal(ask(b, w, LOCK_REMOVE, "r"), "r1");
    assert_string_equal(ask(b, w, LOCK_REMOVE, "r1"), "free");
    assert_string_equal(ask(b, w, LOCK_CREATE, "r2"), "r2");
}

static void the_second_folder_replaces_a_failing_one(void **state) {
    struct bench *b = *state;
    struct lock_wire *w = wire_in(b, "var/disk", "memory");
    assert_string_equal(ask(b, w, LOCK_CREATE, "r1"), "r1");
    assert_true(holds(b, "[ -L memory/holder ] && mkdir var"));
    assert_string_equal(ask(b, w, LOCK_CREATE, "r2"), "r1");
    assert_string_equal(ask(b, w, LOCK_REMOVE, "r1"), "free");
    assert_true(holds(b, "ln -s var linked"));
    const struct asked *q = begin(b, wire_in(b, "no/disk", "linked"), LOCK_CREATE, "r3");
    wait_for_all(b);
    assert_non_null(strstr(q->result, "No such file"));
    assert_false(q->may_have_acted);
    assert_true(holds(b, "[ ! -L var/holder ]"));
}

/* Each operator has an own first folder, as with pam_namespace. */
static void one_shared_folder_is_enough(void **state) {
    struct bench *b = *state;
    struct lock_wire *ann = wire_in(b, "ann", "memory"), *bob = wire_in(b, "bob", "memory");
    assert_string_equal(ask(b, ann, LOCK_CREATE, "r1"), "r1");
    assert_string_equal(ask(b, bob, LOCK_CREATE, "r2"), "r1");
    assert_true(holds(b, "[ ! -L bob/holder ] && rm -r memory")); /* a reboot */
    assert_string_equal(ask(b, ann, LOCK_READ, ""), "r1");
    assert_string_equal(ask(b, bob, LOCK_READ, ""), "r1");
    assert_string_equal(ask(b, bob, LOCK_REMOVE, "r1"), "free");
    assert_string_equal(ask(b, ann, LOCK_READ, ""), "free");
    assert_true(holds(b, "[ ! -L ann/holder ] && mkdir lasting"));
    assert_string_equal(ask(b, ann, LOCK_CREATE, "r3"), "r3");
    assert_true(holds(b, "rm -r memory"));
    assert_string_equal(ask(b, bob, LOCK_CREATE, "r4"), "r3");
    assert_true(holds(b, "echo '{\"r3\":{\"of-r3\":{}}}' >lasting/released"));
    assert_string_equal(ask(b, ann, LOCK_READ, ""), "free");
}

static void the_single_link_of_the_last_release_excludes(void **state) {
    struct bench *b = *state;
    static const char *const folders[] = {"disk", "memory"};
    for (size_t i = 0; i < 2; i++) {
        struct lock_wire *w = wire_in(b, "disk", "memory");
        assert_true(holds(b, "mkdir -p disk memory"));
        assert_true(holds(b, arena_printf(b->a, "ln -s '{\"quorate.run\":\"old\",\"quorate.token\":\"of-old\"}' %s/holder",
                                          folders[i])));
        assert_string_equal(ask(b, w, LOCK_CREATE, "r1"), "old");
        assert_string_equal(ask(b, w, LOCK_REMOVE, "old"), "free");
    }
}

static void other_files_count_as_a_lock_without_labels(void **state) {
    struct bench *b = *state;
    static const char *const makers[] = {"touch disk/holder", "mkdir disk/holder", "ln -s /tmp disk/holder"};
    for (size_t i = 0; i < sizeof makers / sizeof *makers; i++) {
        assert_true(holds(b, "rm -rf disk && mkdir disk") && holds(b, makers[i]));
        assert_string_equal(ask(b, wire_in(b, "disk", "memory"), LOCK_CREATE, "r1"), "");
    }
}

/* Half of the runs prefer the other folder, as they do while a disk is filling up. */
static void at_most_one_of_many_runs_creates_the_link(void **state) {
    struct bench *b = *state;
    enum { runs = 6, rounds = 15 };
    struct lock_wire *wires[] = {wire_in(b, "disk", "memory"), wire_in(b, "memory", "disk")};
    int all = 0;
    for (int round = 0; round < rounds; round++) {
        struct asked *asked[runs];
        int winners = 0;
        for (int i = 0; i < runs; i++)
            asked[i] = begin(b, wires[i % 2], LOCK_CREATE, arena_printf(b->a, "r%d", i));
        wait_for_all(b);
        for (int i = 0; i < runs; i++)
            winners += !strcmp(asked[i]->result, arena_printf(b->a, "r%d", i));
        assert_in_range(winners, 0, 1);
        assert_true(holds(b, arena_printf(b->a, "[ $(find . -name holder -print -delete | wc -l) = %d ]", 2 * winners)));
        all += winners;
    }
    assert_true(all > 0);
}

static void on_done(void *ud) {
    ((struct bench *)ud)->pending--;
}

static void on_loss(void *ud, const char *why) {
    assert_non_null(strstr(why, "gone from n"));
    on_done(ud);
}

static struct quorum_lock *acquire(struct bench *b, const char *folder) {
    static const char *const nodes[] = {"n1", "n2", NULL};
    const struct quorum_lock_spec spec = {.loop = b->loop, .wire = wire_in(b, folder, "no/memory"), .nodes = nodes,
                                          .who = {.run = "r1", .user = "u", .host = "h"}};
    struct quorum_lock *k = quorum_lock_new(b->a, &spec);
    size_t n;
    b->pending++;
    quorum_lock_take(k, on_done, b);
    wait_for_all(b);
    assert_int_equal(quorum_lock_verdict(k), LOCK_HELD);
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    assert_int_equal(lock_node_count(answers, n), 1); /* both names lead to this machine */
    return k;
}

static void a_run_with_two_locks_needs_both(void **state) {
    struct bench *b = *state;
    struct quorum_lock *first = acquire(b, "first"), *second = acquire(b, "second");
    assert_true(holds(b, "rm second/holder"));
    quorum_lock_watch(first);
    quorum_lock_watch(second);
    quorum_lock_pair(first, second);
    assert_null(quorum_lock_lost(first));
    b->pending++;
    quorum_lock_tell(first, on_loss, b);
    wait_for_all(b);
    assert_non_null(quorum_lock_lost(first));
    quorum_lock_keep(first);
    assert_true(quorum_lock_kept(second));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(only_the_named_holder_is_removed, setup, teardown),
        cmocka_unit_test_setup_teardown(the_second_folder_replaces_a_failing_one, setup, teardown),
        cmocka_unit_test_setup_teardown(one_shared_folder_is_enough, setup, teardown),
        cmocka_unit_test_setup_teardown(the_single_link_of_the_last_release_excludes, setup, teardown),
        cmocka_unit_test_setup_teardown(other_files_count_as_a_lock_without_labels, setup, teardown),
        cmocka_unit_test_setup_teardown(at_most_one_of_many_runs_creates_the_link, setup, teardown),
        cmocka_unit_test_setup_teardown(a_run_with_two_locks_needs_both, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
