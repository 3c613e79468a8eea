/* The lock on the engines, with different faults. Most tests have three engines that answer at once. */
#include "lock_sim.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static void three(struct sim *s) {
    sim_begin(s, 7);
    set_engines(s, 3);
    s->quick = true;
}

static void run_for(struct sim *s, int64_t ms) {
    const int64_t until = loop_now(s->loop) + ms;
    while (loop_now(s->loop) < until && loop_once(s->loop)) {
    }
}

/* Adds an operator that never starts, and returns its quorum_lock for the test to use. held: the operator resumes a run that held
 * the lock on these nodes. */
static struct quorum_lock *add_idle(struct sim *s, const char *run, const char *const *held) {
    add_operator(s, run, held != NULL, 100 * 3600 * 1000);
    struct operator *op = &s->ops[s->nops - 1];
    static const char *const names[] = {"n1", "n2", "n3", "n4"};
    const char **nodes = arena_array(s->a, const char *, s->names + 1);
    memcpy(nodes, names, s->names * sizeof *nodes);
    nodes[s->names] = NULL;
    const struct quorum_lock_spec spec = {.loop = s->loop, .wire = op->wire, .nodes = nodes, .held = held,
                                          .who = {.run = run, .user = "u", .host = "h", .pid = 1}};
    return op->lock = quorum_lock_new(s->a, &spec);
}

static enum lock_verdict take_now(struct sim *s, struct quorum_lock *k) {
    bool done = false;
    quorum_lock_take(k, on_done, &done);
    wait_done(s, &done);
    if (quorum_lock_verdict(k) != LOCK_REFUSED)
        quorum_lock_watch(k);
    return quorum_lock_verdict(k);
}

static void cut_off(struct sim *s, size_t op, size_t engine, int64_t ms) {
    s->ops[op].cut[engine] = true;
    s->ops[op].cut_from = loop_now(s->loop);
    s->ops[op].cut_to = s->ops[op].cut_from + ms;
}

static void break_now(struct sim *s, struct quorum_lock *by, const char *run) {
    bool done = false;
    quorum_lock_look(by, on_done, &done);
    wait_done(s, &done);
    quorum_lock_break(by, run, on_done, &done);
    wait_done(s, &done);
}

static void an_operator_who_reaches_a_single_engine_still_notices_that_the_lock_was_removed(void **state) {
    (void)state;
    for (int resumes = 0; resumes < 2; resumes++) {
        struct sim s;
        three(&s);
        struct quorum_lock *first = add_idle(&s, "a", NULL);
        assert_int_equal(take_now(&s, first), LOCK_HELD);
        cut_off(&s, 0, 1, 3600 * 1000);
        cut_off(&s, 0, 2, 3600 * 1000);
        run_for(&s, 10000);
        assert_null(quorum_lock_lost(first)); /* quorate assumes that silent engines still have the lock */
        if (!resumes)
            break_now(&s, add_idle(&s, "", NULL), "a");
        struct quorum_lock *second = add_idle(&s, resumes ? "a" : "b", resumes ? nowhere : NULL);
        assert_int_equal(take_now(&s, second), LOCK_HELD);
        run_for(&s, 10000);
        assert_null(quorum_lock_lost(second));
        assert_non_null(quorum_lock_lost(first));
        sim_end(&s);
    }
}

static void a_carried_lock_returns_to_its_engines_once(void **state) {
    (void)state;
    struct sim s;
    three(&s);
    struct quorum_lock *k = add_idle(&s, "a", NULL);
    assert_int_equal(take_now(&s, k), LOCK_HELD);
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    for (size_t i = 0; i < n; i++)
        quorum_lock_carry(k, answers[i].node);
    for (int round = 0; round < 2; round++) {
        assert_null(quorum_lock_lost(k));
        for (size_t i = 0; i < n; i++) {
            assert_non_null(s.engines[i].holder.token);
            s.engines[i].holder.token = NULL;
        }
        run_for(&s, 20000);
    }
    assert_non_null(quorum_lock_lost(k));
    sim_end(&s);
}

static void a_resume_replaces_the_lock_without_a_free_moment(void **state) {
    (void)state;
    for (int stops = 0; stops < 2; stops++) {
        struct sim s;
        three(&s);
        leave_lock(&s, "a");
        s.engines[2].slow = 800;
        struct quorum_lock *k = add_idle(&s, "a", nowhere);
        bool done = false;
        quorum_lock_take(k, on_done, &done);
        if (stops) {
            run_for(&s, 1800); /* all engines have answered, and the first locks are already replaced */
            quorum_lock_stop(k);
        }
        wait_done(&s, &done);
        assert_int_equal(quorum_lock_verdict(k), stops ? LOCK_REFUSED : LOCK_HELD);
        for (size_t i = 0; i < s.n; i++) {
            assert_non_null(s.engines[i].holder.token);
            assert_string_equal(s.engines[i].holder.run, "a");
            assert_true(s.engines[i].free_for <= 120 + s.engines[i].slow);
        }
        sim_end(&s);
    }
}

static void unlock_keeps_a_lock_that_was_replaced_after_the_question(void **state) {
    (void)state;
    struct sim s;
    bool done = false;
    three(&s);
    leave_lock(&s, "a");
    struct quorum_lock *unlocks = add_idle(&s, "", NULL);
    quorum_lock_look(unlocks, on_done, &done);
    wait_done(&s, &done);
    struct quorum_lock *resumes = add_idle(&s, "a", nowhere);
    assert_int_equal(take_now(&s, resumes), LOCK_HELD);
    quorum_lock_break(unlocks, "a", on_done, &done); /* the operator confirms `unlock` at this late point */
    wait_done(&s, &done);
    run_for(&s, 10000);
    assert_null(quorum_lock_lost(resumes));
    for (size_t i = 0; i < s.n; i++)
        assert_non_null(s.engines[i].holder.token);
    sim_end(&s);
}

static void slow_engines_can_be_taken_over_released_and_unlocked(void **state) {
    (void)state;
    struct sim s;
    bool done = false;
    three(&s);
    leave_lock(&s, "a");
    s.engines[2].slow = 1500;
    struct quorum_lock *k = add_idle(&s, "a", nowhere);
    assert_int_equal(take_now(&s, k), LOCK_HELD);
    quorum_lock_release(k, on_done, &done);
    wait_done(&s, &done);
    for (size_t i = 0; i < s.n; i++)
        assert_null(s.engines[i].holder.token);
    leave_lock(&s, "b");
    break_now(&s, add_idle(&s, "", NULL), "b");
    for (size_t i = 0; i < s.n; i++)
        assert_null(s.engines[i].holder.token);
    sim_end(&s);
}

static void an_engine_that_was_silent_during_the_resume_loses_its_old_lock_or_is_reported(void **state) {
    (void)state;
    static const char *const held[] = {"n1", "n3", NULL};
    for (int comes_back = 0; comes_back < 2; comes_back++) {
        struct sim s;
        bool done = false;
        three(&s);
        leave_lock(&s, "a");
        struct quorum_lock *k = add_idle(&s, "a", held);
        cut_off(&s, 0, 2, comes_back ? 20000 : 3600 * 1000);
        assert_int_equal(take_now(&s, k), LOCK_HELD);
        run_for(&s, 30000);
        quorum_lock_release(k, on_done, &done);
        wait_done(&s, &done);
        assert_int_equal(quorum_lock_left(k, 2), !comes_back);
        assert_int_equal(s.engines[2].holder.token != NULL, !comes_back);
        assert_false(quorum_lock_left(k, 0));
        sim_end(&s);
    }
}

static void old_locks_of_the_same_run_do_no_harm_when_their_engines_return(void **state) {
    (void)state;
    static const char *const held[] = {"n1", "n2", "n3", NULL};
    struct sim s;
    bool done = false;
    three(&s);
    leave_lock(&s, "a");
    struct quorum_lock *k = add_idle(&s, "a", held);
    cut_off(&s, 0, 1, 20000);
    cut_off(&s, 0, 2, 20000);
    assert_int_equal(take_now(&s, k), LOCK_MINORITY);
    run_for(&s, 40000);
    assert_null(quorum_lock_lost(k));
    quorum_lock_release(k, on_done, &done);
    wait_done(&s, &done);
    for (size_t i = 0; i < s.n; i++)
        assert_null(s.engines[i].holder.token);
    sim_end(&s);
}

static void after_a_long_sleep_the_engines_are_asked_before_a_change(void **state) {
    (void)state;
    for (int broken = 0; broken < 2; broken++) {
        struct sim s;
        bool sure = false;
        three(&s);
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        assert_int_equal(take_now(&s, k), LOCK_HELD);
        run_for(&s, 20000);
        assert_true(quorum_lock_sure(k, on_done, &sure));
        s.clock.wall += 3600 * 1000; /* the machine was asleep, and only the wall clock has advanced */
        if (broken)
            for (size_t i = 0; i < s.n; i++)
                s.engines[i].holder.token = NULL;
        assert_null(quorum_lock_lost(k));
        assert_false(quorum_lock_sure(k, on_done, &sure));
        assert_false(sure);
        wait_done(&s, &sure);
        assert_int_equal(quorum_lock_lost(k) != NULL, broken);
        sim_end(&s);
    }
}

/* ---- an engine with two names in the inventory ---- */

/* Creates two engines. The first engine has the names n1 and n3. Random delays decide which of these names receives a request first. */
static void twice(struct sim *s, unsigned long long seed) {
    sim_begin(s, seed);
    s->quick = true;
    set_engines(s, 2);
    add_name(s, 0);
}

static size_t engines_of(const struct quorum_lock *k) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    return lock_node_count(answers, n);
}

static void release_now(struct sim *s, struct quorum_lock *k) {
    bool done = false;
    quorum_lock_release(k, on_done, &done);
    wait_done(s, &done);
}

static void an_engine_with_two_names_has_one_vote(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 40; seed++) {
        struct sim s;
        twice(&s, seed);
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        const bool reaches_both = seed % 2;
        if (!reaches_both)
            cut_off(&s, 0, 1, 3600 * 1000);
        assert_int_equal(take_now(&s, k), reaches_both ? LOCK_HELD : LOCK_MINORITY);
        assert_int_equal(engines_of(k), 2);
        run_for(&s, 10000);
        assert_null(quorum_lock_lost(k));
        release_now(&s, k);
        assert_int_equal(s.engines[0].removals, 1);
        assert_null(s.engines[0].holder.token);
        assert_false(quorum_lock_left(k, 0) || quorum_lock_left(k, 2));
        sim_end(&s);
    }
}

static void one_answering_name_of_an_engine_is_enough(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 40; seed++) {
        struct sim s;
        twice(&s, seed);
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        assert_int_equal(take_now(&s, k), LOCK_HELD);
        cut_off(&s, 0, seed % 2 ? 0 : 2, 3600 * 1000);
        run_for(&s, 30000);
        assert_null(quorum_lock_lost(k));
        if (seed % 4 < 2) {
            release_now(&s, k);
            assert_null(s.engines[0].holder.token);
            assert_int_equal(s.engines[0].removals, 1);
        } else {
            s.engines[0].holder.token = NULL;
            run_for(&s, 30000);
            assert_non_null(quorum_lock_lost(k));
        }
        sim_end(&s);
    }
}

static void an_engine_with_two_names_is_taken_over_and_unlocked_once(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 40; seed++) {
        struct sim s;
        const bool labelled = seed % 2; /* earlier versions do not store the name of the node in the lock */
        twice(&s, seed);
        leave_lock(&s, "a");
        s.engines[0].holder.node = labelled ? "n3" : "";
        s.engines[1].holder.node = labelled ? "n2" : "";
        struct quorum_lock *k = add_idle(&s, "a", nowhere);
        assert_int_equal(take_now(&s, k), LOCK_HELD);
        run_for(&s, 10000);
        assert_null(quorum_lock_lost(k));
        if (labelled)
            assert_int_equal(s.engines[0].removals, 1);
        s.engines[0].removals = 0;
        break_now(&s, add_idle(&s, "", NULL), "a");
        assert_int_equal(s.engines[0].removals, 1);
        assert_null(s.engines[0].holder.token);
        run_for(&s, 10000);
        assert_non_null(quorum_lock_lost(k));
        sim_end(&s);
    }
}

static void a_second_name_is_recognized_when_it_answers_again(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 40; seed++) {
        struct sim s;
        twice(&s, seed);
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        cut_off(&s, 0, 2, 20000);
        s.engines[1].refuses = 503;
        assert_int_equal(take_now(&s, k), LOCK_MINORITY);
        assert_int_equal(engines_of(k), 3);
        run_for(&s, 40000);
        assert_int_equal(engines_of(k), 2);
        s.engines[1].refuses = 0;
        run_for(&s, 10000);
        assert_non_null(s.engines[1].holder.token);
        assert_null(quorum_lock_lost(k));
        release_now(&s, k);
        for (size_t i = 0; i < s.n; i++)
            assert_null(s.engines[i].holder.token);
        sim_end(&s);
    }
}

/* n1 and n4 are the same engine. The request that created the lock went to n1, which does not answer any more. */
static void an_engine_is_watched_through_the_name_that_answers(void **state) {
    (void)state;
    for (unsigned long long seed = 1; seed <= 40; seed++) {
        struct sim s;
        sim_begin(&s, seed);
        s.quick = true;
        set_engines(&s, 3);
        add_name(&s, 0);
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        for (size_t name = 0; name < 4; name++)
            if (name != 1)
                cut_off(&s, 0, name, 3600 * 1000);
        assert_int_equal(take_now(&s, k), LOCK_MINORITY);
        s.engines[0].holder = *quorum_lock_holder(k);
        s.engines[0].holder.node = "n1";
        s.ops[0].cut[3] = false;
        run_for(&s, 30000);
        assert_null(quorum_lock_lost(k));
        assert_int_equal(engines_of(k), 3);
        s.engines[0].holder.token = NULL;
        run_for(&s, 30000);
        assert_non_null(quorum_lock_lost(k));
        sim_end(&s);
    }
}

/* ---- engines that do not answer 404 for a missing volume ---- */

static void a_missing_lock_is_found_although_plugins_or_the_swarm_block_requests(void **state) {
    (void)state;
    for (int hangs = 0; hangs < 2; hangs++) {
        struct sim s;
        three(&s);
        for (size_t i = 0; i < s.n; i++) {
            s.engines[i].no_leader = !hangs;
            s.engines[i].plugin_hangs = hangs;
        }
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        assert_int_equal(take_now(&s, k), LOCK_HELD);
        release_now(&s, k);
        for (size_t i = 0; i < s.n; i++) {
            assert_null(s.engines[i].holder.token);
            assert_false(quorum_lock_left(k, i));
        }
        struct quorum_lock *next = add_idle(&s, "b", NULL);
        assert_int_equal(take_now(&s, next), LOCK_HELD);
        for (size_t i = 0; i < s.n; i++)
            s.engines[i].holder.token = NULL; /* as if an operator had removed the volumes */
        run_for(&s, 30000);
        assert_non_null(quorum_lock_lost(next));
        sim_end(&s);
    }
}

/* From API 1.42 on, a manager without a leader can need 20 s for the list of volumes. A volume plugin can delay the request for a single volume. See
 * docker/volume_wire.c. */
static void one_of_the_two_requests_for_volumes_is_enough(void **state) {
    (void)state;
    for (const char *hangs = "GL"; *hangs; hangs++) {
        struct sim s;
        three(&s);
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        assert_int_equal(take_now(&s, k), LOCK_HELD);
        for (size_t i = 0; i < s.n; i++)
            s.engines[i].hangs = *hangs;
        assert_int_equal(take_now(&s, add_idle(&s, "b", NULL)), LOCK_REFUSED);
        run_for(&s, 30000);
        assert_null(quorum_lock_lost(k));
        leave_lock(&s, "c");
        run_for(&s, 30000);
        assert_non_null(quorum_lock_lost(k));
        sim_end(&s);
    }
}

static void an_engine_that_refuses_requests_does_not_count_as_free(void **state) {
    (void)state;
    static const long statuses[] = {401, 403, 500, 503};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
        struct sim s;
        size_t n;
        three(&s);
        s.engines[0].refuses = s.engines[1].refuses = statuses[i];
        struct quorum_lock *k = add_idle(&s, "a", NULL);
        assert_int_equal(take_now(&s, k), LOCK_MINORITY);
        const struct lock_answer *answers = quorum_lock_answers(k, &n);
        assert_int_equal(answers[0].seen, LOCK_SILENT);
        assert_non_null(strstr(answers[0].why, arena_printf(s.a, "%ld", statuses[i])));
        sim_end(&s);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_operator_who_reaches_a_single_engine_still_notices_that_the_lock_was_removed),
        cmocka_unit_test(a_carried_lock_returns_to_its_engines_once),
        cmocka_unit_test(a_resume_replaces_the_lock_without_a_free_moment),
        cmocka_unit_test(unlock_keeps_a_lock_that_was_replaced_after_the_question),
        cmocka_unit_test(slow_engines_can_be_taken_over_released_and_unlocked),
        cmocka_unit_test(an_engine_that_was_silent_during_the_resume_loses_its_old_lock_or_is_reported),
        cmocka_unit_test(old_locks_of_the_same_run_do_no_harm_when_their_engines_return),
        cmocka_unit_test(after_a_long_sleep_the_engines_are_asked_before_a_change),
        cmocka_unit_test(an_engine_with_two_names_has_one_vote),
        cmocka_unit_test(one_answering_name_of_an_engine_is_enough),
        cmocka_unit_test(an_engine_with_two_names_is_taken_over_and_unlocked_once),
        cmocka_unit_test(a_second_name_is_recognized_when_it_answers_again),
        cmocka_unit_test(an_engine_is_watched_through_the_name_that_answers),
        cmocka_unit_test(a_missing_lock_is_found_although_plugins_or_the_swarm_block_requests),
        cmocka_unit_test(one_of_the_two_requests_for_volumes_is_enough),
        cmocka_unit_test(an_engine_that_refuses_requests_does_not_count_as_free),
    };
    return cmocka_run_group_tests_name("lock_alone", tests, NULL, NULL);
}
