/* Tests how quorate evaluates the engines' answers about the lock. Several operators begin at the same time, on engines that answer late or not at all.
 * QUORATE_SEED sets the first seed, QUORATE_TRIALS the number of trials. */
#include "fake_engine.h"
#include "lock_sim.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

/* ---- the verdict ---- */

/* Makes an answer for each character of spec. A letter names the run that holds the lock. '.' is free, '-' is no answer, and '=' is an alias of an engine. */
static size_t answers_of(const char *spec, const char *us, struct lock_answer *ret) {
    static const char *const runs[] = {"a", "b", "c", "d"};
    size_t n = 0;
    for (const char *s = spec; *s; s++, n++) {
        ret[n] = (struct lock_answer){.node = "n", .seen = *s == '.' ? LOCK_FREE : *s == '=' ? LOCK_SAME : LOCK_SILENT, .why = "silent"};
        if (*s < 'a')
            continue;
        ret[n].holder = (struct lock_holder){.run = runs[*s - 'a'], .user = "u", .host = "h", .token = "t", .fence = 5};
        ret[n].seen = *us == *s ? LOCK_OURS : LOCK_OTHERS;
    }
    return n;
}

static enum lock_verdict judged(const char *spec, const char *us) {
    struct lock_answer answers[16];
    return lock_judge(answers, answers_of(spec, us, answers), us);
}

static void a_majority_counts_all_engines_of_the_site(void **state) {
    (void)state;
    assert_int_equal(lock_majority(1), 1);
    assert_int_equal(lock_majority(2), 2);
    assert_int_equal(lock_majority(5), 3);
    assert_int_equal(judged("a", "a"), LOCK_HELD);
    assert_int_equal(judged("aaa--", "a"), LOCK_HELD);
    assert_int_equal(judged("aa---", "a"), LOCK_MINORITY);
    assert_int_equal(judged("aa--", "a"), LOCK_MINORITY);
    assert_int_equal(judged("---", "a"), LOCK_MINORITY);
}

static void an_engine_with_two_names_is_counted_once(void **state) {
    (void)state;
    assert_int_equal(judged("a=", "a"), LOCK_HELD);
    assert_int_equal(judged("a=-", "a"), LOCK_MINORITY);
    assert_int_equal(judged("aa=-", "a"), LOCK_HELD);
    assert_int_equal(judged("ab=", "b"), LOCK_REFUSED);
}

static void of_two_runs_that_begin_together_the_majority_or_the_lower_id_continues(void **state) {
    (void)state;
    assert_int_equal(judged("aaabb", "a"), LOCK_WAIT);
    assert_int_equal(judged("aaabb", "b"), LOCK_REFUSED);
    assert_int_equal(judged("abbbb", "a"), LOCK_REFUSED);
    assert_int_equal(judged("abbbb", "b"), LOCK_WAIT);
    assert_int_equal(judged("aabb-", "a"), LOCK_WAIT);
    assert_int_equal(judged("aabb-", "b"), LOCK_REFUSED);
    assert_int_equal(judged("abc", "c"), LOCK_REFUSED);
    assert_int_equal(judged("abc", "b"), LOCK_REFUSED);
    assert_int_equal(judged("abc", "a"), LOCK_WAIT);
    assert_int_equal(judged("b----", "a"), LOCK_WAIT);
}

static bool lost(const char *had, const char *now, bool minority) {
    struct lock_answer before[16], answers[16];
    bool had_it[16];
    const size_t n = answers_of(had, "a", before);
    answers_of(now, "a", answers);
    for (size_t i = 0; i < n; i++)
        had_it[i] = before[i].seen == LOCK_OURS;
    return lock_lost(answers, had_it, n, minority);
}

static void a_lock_is_lost_when_no_majority_is_left(void **state) {
    (void)state;
    assert_false(lost("aaaaa", "aaa..", false));
    assert_true(lost("aaaaa", "aa...", false));
    assert_true(lost("aaaaa", "aabbb", false));
    assert_true(lost("a", ".", false));
    assert_false(lost("aa---", "aa---", true));
    assert_true(lost("aa---", "a.---", true));
    assert_true(lost("aa---", "aa--b", true)); /* a silent engine answers again and has the lock of another run */
    assert_false(lost("aaa==", "aa.==", false));
    assert_true(lost("aa=", "a.=", false));
    assert_false(lost("aa---", "aa--.", true));
}

static void a_fencing_number_is_higher_than_all_others_and_not_below_the_clock(void **state) {
    (void)state;
    struct lock_answer answers[16];
    const size_t n = answers_of("ab.-", "a", answers);
    assert_int_equal(lock_fence(answers, n, 1000), 1000);
    answers[1].holder.fence = 5000;
    assert_int_equal(lock_fence(answers, n, 1000), 5001);
    answers[1].holder.fence = INT64_MAX; /* this number is invalid, because the next number would overflow */
    assert_int_equal(lock_fence(answers, n, 1000), 1000);
}

static void labels_are_read_back_and_unsafe_characters_are_escaped(void **state) {
    (void)state;
    struct arena *a = arena_new();
    struct buf b = BUF_INIT, text = BUF_INIT;
    const struct lock_holder h = {.run = "r1", .user = "eve\033[2J\n", .host = "h", .token = "t", .pid = 7, .since = 1767225600000, .fence = 9};
    struct lock_holder back;
    volume_print(&h, &b);
    assert_true(volume_read(a, b.data, b.len, &back));
    assert_string_equal(back.run, "r1");
    assert_string_equal(back.token, "t");
    assert_int_equal(back.pid, 7);
    assert_int_equal(back.fence, 9);
    lock_describe(&back, &text);
    assert_null(strpbrk(text.data, "\033\n"));
    assert_non_null(strstr(text.data, "since 2026-01-01T00:00:00Z"));
    static const char *const odd[] = {"{\"Name\":\"quorate-lock\",\"Labels\":null}", "{\"Name\":\"quorate-lock\",\"Labels\":[1]}",
                                      "{\"Name\":\"quorate-lock\",\"Labels\":{\"quorate.run\":7,\"quorate.pid\":\"x\"}}"};
    for (size_t i = 0; i < sizeof odd / sizeof *odd; i++) {
        assert_true(volume_read(a, odd[i], strlen(odd[i]), &back));
        assert_string_equal(back.run, "");
        assert_int_equal(back.pid, 0);
    }
    assert_false(volume_read(a, "{}", 2, &back));
    assert_false(volume_read(a, "[", 1, &back));
    buf_done(&b);
    buf_done(&text);
    arena_free(a);
}

/* ---- engines that answer late or not at all, in virtual time ---- */

static unsigned long long number(const char *name, unsigned long long fallback) {
    const char *s = getenv(name);
    return s && *s ? strtoull(s, NULL, 10) : fallback;
}

static void cuts(struct sim *s) {
    for (size_t i = 0; i < s->nops; i++) {
        struct operator *op = &s->ops[i];
        op->approves = below(s, 2);
        op->crashes = below(s, 5) == 0;
        if (below(s, 2))
            continue;
        op->cut_from = (int64_t)below(s, 300);
        op->cut_to = op->cut_from + (int64_t)below(s, 20000);
        for (size_t k = 0; k < s->names; k++)
            op->cut[k] = below(s, 3) == 0;
    }
}

static bool is_told_left(const struct sim *s, const struct operator *op, size_t engine) {
    for (size_t i = 0; i < s->names; i++)
        if (s->engine_of[i] == engine && op->left[i])
            return true;
    return false;
}

/* Each operator that has not crashed must know which engines still have its volume. This check is valid only if no request arrives after its timeout. */
static void all_left_is_known(struct sim *s) {
    const int64_t until = loop_now(s->loop) + 60000;
    while (loop_now(s->loop) < until && loop_once(s->loop)) {
    }
    for (size_t i = 0; i < s->n; i++) {
        const int by = s->engines[i].by;
        if (s->engines[i].holder.token && !s->ops[by].dead && !is_told_left(s, &s->ops[by], i))
            fail_msg("seed %llu: operator %d does not know that its volume is left on engine %zu", s->seed, by, i);
    }
}

static void operators_that_begin_together_never_have_a_majority_at_the_same_time(void **state) {
    (void)state;
    const unsigned long long first = number("QUORATE_SEED", 1), trials = number("QUORATE_TRIALS", getenv("QUORATE_FEW") ? 200 : 2000);
    int acted = 0, held = 0, minorities = 0, refused = 0, lost_ones = 0, none = 0;
    for (unsigned long long seed = first; seed < first + trials; seed++) {
        struct sim s;
        sim_begin(&s, seed);
        s.late = below(&s, 2);
        while (s.names < max_engines && below(&s, 4) == 0)
            add_name(&s, below(&s, s.n));
        for (size_t i = 0; i < s.n; i++) {
            s.engines[i].no_leader = below(&s, 3) == 0;
            s.engines[i].plugin_hangs = below(&s, 9) == 0;
        }
        const size_t nops = 2 + below(&s, max_operators - 1);
        static const char *const runs[] = {"c", "a", "d", "b"};
        for (size_t i = 0; i < nops; i++)
            add_operator(&s, runs[i], false, (int64_t)below(&s, below(&s, 4) ? 30 : 5000));
        cuts(&s);
        sim_run(&s);
        for (size_t i = 0; i < s.n; i++)
            if (s.engines[i].removals_by_others)
                fail_msg("seed %llu: the volume of another operator was removed", seed);
        if (!s.late)
            all_left_is_known(&s);
        acted += s.acted;
        held += s.held;
        minorities += s.minorities;
        refused += s.refused;
        lost_ones += s.lost;
        none += !s.held && !s.minorities;
        sim_end(&s);
    }
    print_message("seeds %llu to %llu: %d held, %d minorities, %d refused, %d acts, %d lost, %d trials without a winner\n", first, first + trials - 1, held,
                  minorities, refused, acted, lost_ones, none);
    if (trials >= 200) { /* with this many trials, each kind of result must occur */
        assert_true(held && minorities && refused && acted && lost_ones);
        assert_true((unsigned long long)none < trials / 4);
    }
}

static void without_network_cuts_one_of_two_runs_continues(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 300; seed++) {
        struct sim s;
        sim_begin(&s, seed);
        s.quick = true;
        add_operator(&s, "b", false, 0);
        add_operator(&s, "a", false, (int64_t)below(&s, 40));
        sim_run(&s);
        if (!s.held || s.minorities)
            fail_msg("seed %llu: %d held, %d minorities", seed, s.held, s.minorities);
        for (size_t i = 0; i < s.n; i++)
            assert_null(s.engines[i].holder.token); /* all locks were released */
        sim_end(&s);
    }
}

/* ---- after a crash ---- */

static void told_lost(void *ud, const char *why) {
    assert_non_null(strstr(why, "gone from"));
    ++*(int *)ud;
}

static void the_lock_of_a_dead_run_refuses_all_runs_except_its_own_resume(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 50; seed++) {
        struct sim s;
        sim_begin(&s, seed);
        s.quick = true;
        leave_lock(&s, "a");
        add_operator(&s, "b", false, 0);
        add_operator(&s, "a", false, 0); /* this operator has the ID of the old run, but does not resume the run */
        sim_run(&s);
        assert_int_equal(s.refused, 2);
        for (size_t i = 0; i < s.n; i++)
            assert_string_equal(s.engines[i].holder.token, "old");
        size_t n;
        const struct lock_answer *answers = quorum_lock_answers(s.ops[0].lock, &n);
        assert_int_equal(answers[0].seen, LOCK_OTHERS);
        assert_string_equal(answers[0].holder.run, "a");
        add_operator(&s, "a", true, 0);
        s.ops[2].acts = 3;
        sim_run(&s);
        assert_int_equal(s.held, 1);
        assert_true(quorum_lock_holder(s.ops[2].lock)->fence > 9000000000000000);
        assert_true(quorum_lock_untouched(s.ops[2].lock)); /* quorum_lock_tell() was not called for this lock */
        quorum_lock_tell(s.ops[2].lock, told_lost, NULL);
        assert_false(quorum_lock_untouched(s.ops[2].lock));
        sim_end(&s);
    }
}

static void two_resumes_of_one_run_never_act_at_the_same_time(void **state) {
    (void)state;
    const unsigned long long first = number("QUORATE_SEED", 1), trials = number("QUORATE_TRIALS", getenv("QUORATE_FEW") ? 50 : 500);
    int held = 0;
    for (unsigned long long seed = first; seed < first + trials; seed++) {
        struct sim s;
        sim_begin(&s, seed);
        s.quick = s.takeover = true;
        leave_lock(&s, "a");
        add_operator(&s, "a", true, 0);
        add_operator(&s, "a", true, (int64_t)below(&s, below(&s, 2) ? 50 : 9000));
        sim_run(&s);
        held += s.held;
        sim_end(&s);
    }
    print_message("seeds %llu to %llu: %d of %d resumes held the lock\n", first, first + trials - 1, held, (int)(2 * trials));
    assert_true(held > 0);
}

static void unlock_removes_only_locks_with_the_given_id(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 20; seed++) {
        struct sim s;
        bool done = false;
        sim_begin(&s, seed);
        s.quick = true;
        leave_lock(&s, "a");
        s.engines[0].holder.run = "other";
        add_operator(&s, "x", false, 3600 * 1000);
        quorum_lock_look(s.ops[0].lock, on_done, &done);
        wait_done(&s, &done);
        quorum_lock_break(s.ops[0].lock, "a", on_done, &done);
        wait_done(&s, &done);
        assert_non_null(s.engines[0].holder.token);
        for (size_t i = 1; i < s.n; i++)
            assert_null(s.engines[i].holder.token);
        sim_end(&s);
    }
}

static void a_removed_lock_is_noticed_and_reported_once(void **state) {
    (void)state;
    struct sim s;
    int told = 0;
    bool done = false;
    sim_begin(&s, 7);
    add_operator(&s, "a", false, 3600 * 1000);
    struct quorum_lock *k = s.ops[0].lock;
    quorum_lock_take(k, on_done, &done);
    wait_done(&s, &done);
    assert_int_equal(quorum_lock_verdict(k), LOCK_HELD);
    quorum_lock_tell(k, told_lost, &told);
    quorum_lock_watch(k);
    const int64_t from = loop_now(s.loop);
    while (loop_now(s.loop) < from + 20000)
        assert_true(loop_once(s.loop));
    assert_null(quorum_lock_lost(k));
    for (size_t i = 0; i < s.n; i++)
        s.engines[i].holder.token = NULL;
    while (loop_now(s.loop) < from + 60000)
        assert_true(loop_once(s.loop));
    assert_non_null(quorum_lock_lost(k));
    assert_int_equal(told, 1);
    quorum_lock_release(k, on_done, &done);
    wait_done(&s, &done);
    sim_end(&s);
}

/* ---- over HTTP ---- */

enum { over_http = 3 };
static const char *const nodes[over_http + 1] = {"n1", "n2", "n3", NULL};

static struct quorum_lock *http_locker(struct arena *a, struct loop *l, struct engines *e, const char *run) {
    const struct quorum_lock_spec spec = {.loop = l, .wire = volume_wire_new(a, l, e), .nodes = nodes,
                                          .who = {.run = run, .user = "u", .host = "h", .pid = 1}};
    return quorum_lock_new(a, &spec);
}

static void http_wait(struct loop *l, bool *done) {
    while (!*done)
        assert_true(loop_once(l));
    *done = false;
}

static void over_http_one_of_two_runs_gets_the_lock_and_releases_it(void **state) {
    (void)state;
    char dir[] = "/tmp/quorate-lock-XXXXXX", path[over_http][64], url[over_http][80];
    struct fake_engine *fakes[over_http];
    struct arena *a = arena_new();
    struct loop *l = loop_new(clock_system());
    struct http *h = http_new(l);
    assert_non_null(mkdtemp(dir));
    struct engines *e = engines_new(l, h, NULL);
    for (int i = 0; i < over_http; i++) {
        snprintf(path[i], sizeof path[i], "%s/%d.sock", dir, i);
        snprintf(url[i], sizeof url[i], "unix://%s/%d.sock", dir, i);
        fakes[i] = fake_engine_start(path[i]);
        const char *endpoints[] = {url[i], NULL};
        engines_add(e, &(struct engine_spec){.name = nodes[i], .endpoints = endpoints});
    }
    for (int trial = 0; trial < 8; trial++) {
        bool first = false, second = false;
        struct quorum_lock *one = http_locker(a, l, e, "a"), *two = http_locker(a, l, e, "b");
        quorum_lock_take(one, on_done, &first);
        quorum_lock_take(two, on_done, &second);
        http_wait(l, &first);
        http_wait(l, &second);
        assert_int_equal((quorum_lock_verdict(one) == LOCK_HELD) + (quorum_lock_verdict(two) == LOCK_HELD), 1);
        struct quorum_lock *winner = quorum_lock_verdict(one) == LOCK_HELD ? one : two;
        size_t n;
        assert_int_equal(quorum_lock_answers(winner, &n)[0].seen, LOCK_OURS);
        quorum_lock_release(winner, on_done, &first);
        http_wait(l, &first);
        struct quorum_lock *look = http_locker(a, l, e, "c");
        quorum_lock_look(look, on_done, &first);
        http_wait(l, &first);
        for (size_t i = 0; i < over_http; i++)
            assert_int_equal(quorum_lock_answers(look, &n)[i].seen, LOCK_FREE);
    }
    fake_engine_stop(fakes[2]); /* with one dead engine, a majority answers. With two, only a minority answers */
    for (int k = 0; k < 2; k++) {
        bool done = false;
        struct quorum_lock *one = http_locker(a, l, e, "a");
        quorum_lock_take(one, on_done, &done);
        http_wait(l, &done);
        assert_int_equal(quorum_lock_verdict(one), k ? LOCK_MINORITY : LOCK_HELD);
        quorum_lock_release(one, on_done, &done);
        http_wait(l, &done);
        if (!k)
            fake_engine_stop(fakes[1]);
    }
    engines_free(e);
    http_free(h);
    loop_free(l);
    fake_engine_stop(fakes[0]);
    rmdir(dir);
    arena_free(a);
}

/* n1 and n3 are the same engine: the address of n3 is a symbolic link to the socket of n1. */
static void over_http_an_engine_with_two_addresses_has_one_vote(void **state) {
    (void)state;
    char dir[] = "/tmp/quorate-lock-XXXXXX";
    struct arena *a = arena_new();
    struct loop *l = loop_new(clock_system());
    struct http *h = http_new(l);
    assert_non_null(mkdtemp(dir));
    struct engines *e = engines_new(l, h, NULL);
    const char *paths[over_http];
    for (int i = 0; i < over_http; i++) {
        paths[i] = arena_printf(a, "%s/%d.sock", dir, i);
        const char *endpoints[] = {arena_printf(a, "unix://%s", paths[i]), NULL};
        engines_add(e, &(struct engine_spec){.name = nodes[i], .endpoints = endpoints});
    }
    struct fake_engine *first = fake_engine_start(paths[0]), *second = fake_engine_start(paths[1]);
    assert_int_equal(symlink(paths[0], paths[2]), 0);
    for (int alone = 0; alone < 2; alone++) {
        bool done = false;
        size_t n;
        struct quorum_lock *k = http_locker(a, l, e, "a");
        quorum_lock_take(k, on_done, &done);
        http_wait(l, &done);
        assert_int_equal(quorum_lock_verdict(k), alone ? LOCK_MINORITY : LOCK_HELD);
        const struct lock_answer *answers = quorum_lock_answers(k, &n);
        assert_int_equal(lock_node_count(answers, n), 2);
        quorum_lock_release(k, on_done, &done);
        http_wait(l, &done);
        quorum_lock_look(k, on_done, &done);
        http_wait(l, &done);
        assert_int_not_equal(answers[0].seen, LOCK_OURS);
        assert_int_not_equal(answers[2].seen, LOCK_OURS);
        if (!alone)
            fake_engine_stop(second);
    }
    engines_free(e);
    http_free(h);
    loop_free(l);
    fake_engine_stop(first);
    unlink(paths[2]);
    rmdir(dir);
    arena_free(a);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_majority_counts_all_engines_of_the_site),
        cmocka_unit_test(an_engine_with_two_names_is_counted_once),
        cmocka_unit_test(of_two_runs_that_begin_together_the_majority_or_the_lower_id_continues),
        cmocka_unit_test(a_lock_is_lost_when_no_majority_is_left),
        cmocka_unit_test(a_fencing_number_is_higher_than_all_others_and_not_below_the_clock),
        cmocka_unit_test(labels_are_read_back_and_unsafe_characters_are_escaped),
        cmocka_unit_test(operators_that_begin_together_never_have_a_majority_at_the_same_time),
        cmocka_unit_test(without_network_cuts_one_of_two_runs_continues),
        cmocka_unit_test(the_lock_of_a_dead_run_refuses_all_runs_except_its_own_resume),
        cmocka_unit_test(two_resumes_of_one_run_never_act_at_the_same_time),
        cmocka_unit_test(unlock_removes_only_locks_with_the_given_id),
        cmocka_unit_test(a_removed_lock_is_noticed_and_reported_once),
        cmocka_unit_test(over_http_one_of_two_runs_gets_the_lock_and_releases_it),
        cmocka_unit_test(over_http_an_engine_with_two_addresses_has_one_vote),
    };
    return cmocka_run_group_tests_name("lock", tests, NULL, NULL);
}
