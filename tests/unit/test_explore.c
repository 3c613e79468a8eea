/* Exploration tries the possible runs of a plan, up to its limits. For each broken rule, it reports the shortest sequence of changes. */
#include "explore_kit.h"

#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

static const char *verdict(struct kit *k, const char *steps) {
    struct explored *e = kit_explore(k, (struct explored_case){.body = arena_printf(k->a, "steps:\n%s", steps)});
    const char *s = kit_verdict(k, e);
    explored_free(e);
    return s;
}

static void a_plan_that_breaks_no_rule_is_safe(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: x } }\n"
                                   "  - { id: b, uses: demo.add, with: { to: x } }\n"), "safe");
}

static void a_rule_that_only_an_unexpected_outcome_breaks_is_found_with_its_steps(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: x, by: 2 } }\n"
                                   "  - { id: b, uses: demo.risk, with: { to: x } }\n"),
                        "demo.cap x is over 3 | a succeeds; b does it twice");
}

static void the_shortest_way_to_a_broken_rule_is_reported(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: x } }\n"
                                   "  - { id: b, uses: demo.add, with: { to: y, by: 2 } }\n"
                                   "  - { id: c, uses: demo.add, with: { to: x, by: 3 } }\n"
                                   "  - { id: d, uses: demo.add, with: { to: x, by: 3 } }\n"),
                        "demo.cap x is over 3 | a, b succeed; c succeeds");
}

static void a_rule_for_the_end_is_checked_only_for_the_undisturbed_run(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: y } }\n"), "finally demo.even y is odd | a succeeds");
}

static void a_state_before_the_end_may_break_a_rule_for_the_end(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: y } }\n"
                                   "  - { id: b, uses: demo.add, with: { to: y } }\n"), "safe");
}

static void a_rule_that_was_already_broken_does_not_make_a_plan_unsafe(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: x } }\n",
                                                               .demo = "{\"x\":7,\"y\":1,\"z\":0,\"word\":\"\"}"});
    assert_string_equal(kit_verdict(k, e), "safe");
    explored_free(e);
}

static void an_action_with_an_unknown_outcome_is_checked_before_a_retry(void **state) {
    struct kit *k = *state;
    /* A retry would add 3 a second time. There is no retry, because `done` reports that the action has happened. */
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: x, by: 3 }, retry: { attempts: 3, delay: 1s } }\n"), "safe");
}

static void items_that_never_begin_do_not_end_their_step_a_second_time(void **state) {
    struct kit *k = *state;
    /* One item fails while another item waits for its second attempt. The third item then never begins. */
    assert_string_equal(verdict(k, "  - { id: a, needs: [], try_each: [x, y], uses: demo.add, with: { to: \"${{ item }}\", by: 2 } }\n"
                                   "  - { id: b, needs: [], for_each: [p, q, r], parallel: 3, retry: { attempts: 2, delay: 30s },\n"
                                   "      command: [check, \"${{ item }}\"] }\n"
                                   "  - { id: c, command: [check, all] }\n"), "safe");
}

static void a_retry_starts_from_the_state_that_a_half_finished_step_has_left(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.risk, with: { to: x }, retry: { attempts: 2, delay: 1s } }\n"
                                   "  - { id: b, if: state.demo.word == 'half', uses: demo.add, with: { to: x, by: 4 } }\n"),
                        "demo.cap x is over 3 | a fails half way; a succeeds; b succeeds");
}

static void no_step_follows_a_failed_step(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.risk, with: { to: x } }\n"
                                   "  - { id: b, if: state.demo.word == 'half', uses: demo.add, with: { to: x, by: 4 } }\n"), "safe");
}

static void an_impossible_effect_is_a_failure(void **state) {
    struct kit *k = *state;
    static const char once[] = "  - { id: a, uses: demo.once }\n  - { id: b, uses: demo.add, with: { to: x, by: 3 } }\n";
    assert_string_equal(verdict(k, once), "demo.cap x is over 3 | a succeeds; b succeeds");
    assert_string_equal(verdict(k, arena_printf(k->a, "  - { id: z, uses: demo.add, with: { to: x, by: 2 } }\n%s", once)), "safe");
}

static void steps_after_a_failure_with_on_failure_continue_are_explored(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.risk, with: { to: x }, on_failure: continue }\n"
                                   "  - { id: b, if: state.demo.word == 'half', uses: demo.add, with: { to: x, by: 4 } }\n"),
                        "demo.cap x is over 3 | a fails half way; b succeeds");
}

static void a_rescue_is_explored(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: y, by: 2 }, rescue: [ { id: r, uses: demo.add, with: { to: x, by: 4 } } ] }\n"),
                        "demo.cap x is over 3 | a fails; a.r succeeds");
}

static void alternatives_are_explored_in_order_and_only_after_a_failure(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - id: f\n    first_of:\n"
                                   "      - { id: one, uses: demo.add, with: { to: y, by: 2 } }\n"
                                   "      - { id: two, uses: demo.add, with: { to: x, by: 4 } }\n"),
                        "demo.cap x is over 3 | f.one fails; f.two succeeds");
}

static void no_alternative_follows_an_unknown_outcome(void **state) {
    struct kit *k = *state;
    /* quorate cannot determine whether demo.risk has happened. So `two` begins only if `one` has certainly failed, and x is still 0. */
    assert_string_equal(verdict(k, "  - id: f\n    first_of:\n"
                                   "      - { id: one, uses: demo.risk, with: { to: x } }\n"
                                   "      - { id: two, uses: demo.add, with: { to: x, by: 3 } }\n"), "safe");
}

static void each_item_of_try_each_is_explored_until_one_succeeds(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: t, try_each: [1, 2, 4], uses: demo.add, with: { to: x, by: \"${{ item }}\" } }\n"),
                        "demo.cap x is over 3 | t[1] fails; t[2] fails; t[4] succeeds");
}

static void independent_steps_are_explored_in_every_order(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, needs: [], uses: demo.add, with: { to: x, by: 2 } }\n"
                                   "  - { id: b, needs: [], if: true, uses: demo.add, with: { to: y, by: 2 } }\n"
                                   "  - { id: c, needs: [b], if: state.demo.x == 2, uses: demo.add, with: { to: x, by: 2 } }\n"),
                        "demo.cap x is over 3 | a, b succeed; c succeeds");
}

static void an_input_is_evaluated_when_its_step_begins(void **state) {
    struct kit *k = *state;
    /* If b and c begin at the same time, each adds 1, and x becomes 3. If c begins after the end of b, c adds 2, and x becomes 4. */
    const char *two = "  - { id: a, uses: demo.add, with: { to: x } }\n"
                      "  - { id: b, needs: [a], uses: demo.add, with: { to: x, by: \"${{ state.demo.x }}\" } }\n"
                      "  - { id: c, needs: [a], uses: demo.add, with: { to: x, by: \"${{ state.demo.x }}\" } }\n";
    assert_string_equal(verdict(k, two), "demo.cap x is over 3 | a, b succeed; c succeeds");
}

static void two_changes_of_the_same_membership_never_overlap(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, needs: [], uses: demo.risk, with: { to: y } }\n"
                                                                       "  - { id: b, needs: [], uses: demo.risk, with: { to: z } }\n"});
    struct explored *f;
    assert_non_null(e);
    const size_t held = e->states;
    explored_free(e);
    k->n = 0;
    k->err = err_new(k->a);
    f = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, needs: [], command: [x], effect: { demo.y: 1 } }\n"
                                                      "  - { id: b, needs: [], command: [x], effect: { demo.z: 1 } }\n"});
    assert_non_null(f);
    assert_true(held > 0 && f->states > 0);
    explored_free(f);
}

static void a_condition_with_an_unknown_value_is_explored_as_true_and_as_false(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, command: [x] }\n"
                                   "  - { id: b, if: steps.a.outputs.stdout == 'yes', uses: demo.add, with: { to: x, by: 4 } }\n"),
                        "demo.cap x is over 3 | a succeeds; b runs because its 'if' is true; b succeeds");
}

static void a_list_with_unknown_items_is_explored_with_up_to_two_items(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, command: [x] }\n"
                                                                       "  - { id: b, for_each: \"${{ steps.a.outputs.value }}\", uses: demo.add, with: { to: x, by: 2 } }\n"});
    assert_string_equal(kit_verdict(k, e), "demo.cap x is over 3 | a succeeds; b has two items; b[#1] succeeds; b[#2] succeeds");
    assert_true(e->bounded);
    explored_free(e);
}

static void a_wait_can_succeed_or_time_out(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: w, wait_for: state.demo.z == 1, timeout: 1s, effect: { demo.z: 1 }, on_failure: continue }\n"
                                   "  - { id: a, if: steps.w.failed, uses: demo.add, with: { to: x, by: 4 } }\n"),
                        "demo.cap x is over 3 | w times out; a succeeds\n"
                        "demo.bad_end the word is bad, by event | w succeeds; the word is spoilt");
}

static void events_of_the_cluster_can_break_a_rule(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.add, with: { to: z } }\n"),
                        "demo.bad_end the word is bad, by event | a succeeds; the word is spoilt");
}

static void without_events_only_the_steps_can_break_a_rule(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: z } }\n", .limits = {.events = -1}});
    assert_string_equal(kit_verdict(k, e), "safe");
    explored_free(e);
}

static void members_with_an_attestation_never_return(void **state) {
    struct kit *k = *state;
    assert_string_equal(verdict(k, "  - { id: a, uses: demo.attest }\n"), "safe");
}

static void after_an_accepted_risk_the_exploration_continues(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: x, by: 4 } }\n"
                                                                       "  - { id: b, uses: demo.add, with: { to: z } }\n", .accept = "demo.cap"});
    assert_string_equal(kit_verdict(k, e), "accepted demo.cap x is over 3 | a succeeds\n"
                                           "demo.bad_end the word is bad, by event | a, b succeed; the word is spoilt");
    explored_free(e);
}

static void an_event_can_happen_before_the_result_of_a_group_is_checked(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - id: g\n    verify: state.demo.word ~= 'bad'\n"
                                                                       "    steps: [ { id: a, uses: demo.add, with: { to: z } } ]\n"
                                                                       "    rescue: [ { id: r, if: state.demo.word == 'bad', uses: demo.add, with: { to: x, by: 4 } } ]\n",
                                                               .accept = "demo.bad_end"});
    assert_string_equal(kit_verdict(k, e), "accepted demo.bad_end the word is bad, by event | g.a succeeds; the word is spoilt\n"
                                           "demo.cap x is over 3 | g.a succeeds; the word is spoilt; g ends, but its 'verify' does not hold; g.r succeeds");
    explored_free(e);
}

static void a_rule_that_reads_an_unobserved_fact_makes_the_result_incomplete(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: y, by: 2 } }\n",
                                                               .demo = "{\"x\":0,\"y\":0,\"z\":0,\"word\":{\"$unobserved\":\"n2: no answer\"}}"});
    assert_non_null(e);
    assert_string_equal(e->limit, "the known facts (quorate cannot check the rule demo.bad_end: n2: no answer)");
    explored_free(e);
}

static void an_event_that_reads_an_unobserved_fact_makes_the_result_incomplete(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: y, by: 2 } }\n",
                                                               .demo = "{\"x\":0,\"y\":0,\"z\":{\"$unobserved\":\"n2: no answer\"},\"word\":\"\"}"});
    assert_non_null(e);
    assert_string_equal(e->limit, "the known facts (quorate cannot check whether the event demo.spoil can happen: n2: no answer)");
    explored_free(e);
}

static void a_limit_that_was_reached_is_reported(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: y, by: 2 } }\n"
                                                                       "  - { id: b, uses: demo.add, with: { to: y, by: 2 } }\n", .limits = {.max_states = 2}});
    assert_non_null(e);
    assert_string_equal(e->limit, "2 states");
    explored_free(e);
}

/* Each of 20 steps can fail or succeed. The number of possible runs is too large for a complete exploration. Only one possible run is undisturbed. */
static const char *many_ways(struct kit *k, const char *first) {
    const char *s = arena_printf(k->a, "steps:\n%s", first);
    for (int i = 0; i < 20; i++)
        s = arena_printf(k->a, "%s  - { id: s%d, uses: demo.add, with: { to: y, by: %d }, on_failure: continue }\n", s, i, 2 << i);
    return s;
}

static void exploration_ends_at_its_time_limit_in_any_state(void **state) {
    struct kit *k = *state;
    size_t states = 0;
    for (int i = 0; i < 2; i++) {
        sandbox_free(k->sandbox);
        k->sandbox = sandbox_new(NULL);
        k->n = 0;
        struct explored *e = kit_explore(k, (struct explored_case){.body = many_ways(k, ""), .limits = {.max_ms = 20}});
        assert_non_null(e);
        assert_string_equal(e->limit, "0.02 s");
        assert_true(e->states > 1);
        assert_true(!i || e->states == states);
        states = e->states;
        explored_free(e);
    }
}

static void exploration_ends_at_its_memory_limit(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = many_ways(k, ""), .limits = {.max_bytes = (size_t)2 << 20}});
    assert_non_null(e);
    assert_string_equal(e->limit, "2 MiB of memory");
    explored_free(e);
}

static void a_broken_rule_makes_a_plan_unsafe_although_a_limit_was_reached(void **state) {
    struct kit *k = *state;
    const char *body = many_ways(k, "  - { id: a, uses: demo.add, with: { to: x, by: 4 }, on_failure: continue }\n");
    struct explored *e = kit_explore(k, (struct explored_case){.body = body, .limits = {.max_ms = 20}});
    assert_non_null(e);
    assert_non_null(e->limit);
    assert_false(e->safe);
    assert_string_equal(e->breaches[0].rule->name, "demo.cap");
    explored_free(e);
}

/* Limits the address space of this process, so that only the exploration runs out of memory. */
static void exploration_ends_without_an_error_if_the_machine_has_no_memory_left(void **state) {
    struct kit *k = *state;
    struct rlimit old, small;
    unsigned long pages = 0;
    if (getenv("QUORATE_FEW"))
        skip(); /* valgrind and sanitizers need more address space */
    FILE *f = fopen("/proc/self/statm", "r");
    assert_non_null(f);
    assert_int_equal(fscanf(f, "%lu", &pages), 1);
    fclose(f);
    assert_int_equal(getrlimit(RLIMIT_AS, &old), 0);
    small = old;
    small.rlim_cur = (rlim_t)pages * (rlim_t)sysconf(_SC_PAGESIZE) + (32 << 20);
    const char *body = many_ways(k, "  - { id: a, uses: demo.add, with: { to: x, by: 4 }, on_failure: continue }\n");
    assert_int_equal(setrlimit(RLIMIT_AS, &small), 0);
    struct explored *e = kit_explore(k, (struct explored_case){.body = body, .limits = {.max_ms = 1000000, .max_bytes = SIZE_MAX / 2}});
    assert_int_equal(setrlimit(RLIMIT_AS, &old), 0);
    assert_non_null(e);
    assert_ptr_equal(e->limit, explore_no_memory);
    assert_false(e->safe);
    assert_int_equal(e->nfails, 0);
    explored_free(e);
    k->n = 0;
    e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: y, by: 2 } }\n"});
    assert_string_equal(kit_verdict(k, e), "safe");
    assert_null(e->limit);
    explored_free(e);
}

static void each_possible_failure_of_an_action_has_a_summary_of_the_cluster(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.risk, with: { to: y } }\n"});
    assert_non_null(e);
    assert_int_equal(e->nfails, 4);
    assert_string_equal(e->fails[0].how, "fails");
    assert_string_equal(e->fails[0].picture, "x=0 y=0 ");
    assert_string_equal(e->fails[1].how, "fails half way");
    assert_string_equal(e->fails[1].picture, "x=0 y=0 half");
    assert_string_equal(e->fails[2].how, "gives no answer although it succeeded");
    assert_string_equal(e->fails[2].picture, "x=0 y=1 ");
    assert_string_equal(e->fails[3].how, "gives no answer and changes nothing");
    explored_free(e);
}

static void an_error_in_an_effect_is_reported_without_a_verdict(void **state) {
    struct kit *k = *state;
    struct explored *e = kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: nothing } }\n"});
    assert_null(e);
    assert_has(kit_errors(k), "while quorate explored what can happen");
}

static void a_function_that_changes_a_read_only_state_is_reported(void **state) {
    struct kit *k = *state;
    static const char *const bad[] = {
        "return rule { needs = { 'demo' }, never = function(state, before) before.demo.z = 7 end }",
        "return rule { needs = { 'demo' }, never = function(state) state.demo.word = 'seen' end }",
        "return event { summary = 'E', needs = { 'demo' }, when = function(state) return true end, effect = function(state, _, before) before.demo.z = 7 end }",
        "return event { summary = 'E', needs = { 'demo' }, when = function(state) state.demo.z = 7 end, effect = function() end }",
    };
    const size_t n = k->n;
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        k->n = n;
        sandbox_free(k->sandbox);
        k->sandbox = sandbox_new(NULL);
        kit_file(k, "stdlib/demo/bad.lua", bad[i]);
        assert_null(kit_explore(k, (struct explored_case){.body = "steps:\n  - { id: a, uses: demo.add, with: { to: x } }\n"}));
        assert_has(kit_errors(k), "has changed a read-only state");
    }
}

static void a_plan_with_too_many_parallel_choices_ends_at_a_limit(void **state) {
    struct kit *k = *state;
    struct buf b = BUF_INIT;
    buf_adds(&b, "steps:\n  - { id: c, needs: [], command: [x] }\n");
    for (int i = 0; i < 80; i++) /* 80 unknown conditions at the same time */
        buf_printf(&b, "  - { id: s%d, needs: [c], if: steps.c.outputs.stdout == '%d', wait_for: state.demo.x == 0 }\n", i, i);
    struct explored *e = kit_explore(k, (struct explored_case){.body = b.data, .limits = {.max_states = 20}});
    assert_non_null(e);
    assert_non_null(e->limit);
    explored_free(e);
    buf_clear(&b);
    k->n = 0;
    buf_adds(&b, "steps:\n");
    for (int i = 0; i < 260; i++)
        buf_printf(&b, "  - { id: s%d, needs: [], uses: demo.add, with: { to: y, by: 2 } }\n", i);
    e = kit_explore(k, (struct explored_case){.body = b.data, .limits = {.max_states = 3}});
    assert_non_null(e);
    assert_string_equal(e->limit, "3 states");
    explored_free(e);
    buf_done(&b);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(a_plan_that_breaks_no_rule_is_safe),
        KIT_TEST(a_rule_that_only_an_unexpected_outcome_breaks_is_found_with_its_steps),
        KIT_TEST(the_shortest_way_to_a_broken_rule_is_reported),
        KIT_TEST(a_rule_for_the_end_is_checked_only_for_the_undisturbed_run),
        KIT_TEST(a_state_before_the_end_may_break_a_rule_for_the_end),
        KIT_TEST(a_rule_that_was_already_broken_does_not_make_a_plan_unsafe),
        KIT_TEST(an_action_with_an_unknown_outcome_is_checked_before_a_retry),
        KIT_TEST(items_that_never_begin_do_not_end_their_step_a_second_time),
        KIT_TEST(a_retry_starts_from_the_state_that_a_half_finished_step_has_left),
        KIT_TEST(no_step_follows_a_failed_step),
        KIT_TEST(an_impossible_effect_is_a_failure),
        KIT_TEST(steps_after_a_failure_with_on_failure_continue_are_explored),
        KIT_TEST(a_rescue_is_explored),
        KIT_TEST(alternatives_are_explored_in_order_and_only_after_a_failure),
        KIT_TEST(no_alternative_follows_an_unknown_outcome),
        KIT_TEST(each_item_of_try_each_is_explored_until_one_succeeds),
        KIT_TEST(independent_steps_are_explored_in_every_order),
        KIT_TEST(an_input_is_evaluated_when_its_step_begins),
        KIT_TEST(two_changes_of_the_same_membership_never_overlap),
        KIT_TEST(a_condition_with_an_unknown_value_is_explored_as_true_and_as_false),
        KIT_TEST(a_list_with_unknown_items_is_explored_with_up_to_two_items),
        KIT_TEST(a_wait_can_succeed_or_time_out),
        KIT_TEST(events_of_the_cluster_can_break_a_rule),
        KIT_TEST(without_events_only_the_steps_can_break_a_rule),
        KIT_TEST(members_with_an_attestation_never_return),
        KIT_TEST(after_an_accepted_risk_the_exploration_continues),
        KIT_TEST(an_event_can_happen_before_the_result_of_a_group_is_checked),
        KIT_TEST(a_rule_that_reads_an_unobserved_fact_makes_the_result_incomplete),
        KIT_TEST(an_event_that_reads_an_unobserved_fact_makes_the_result_incomplete),
        KIT_TEST(a_limit_that_was_reached_is_reported),
        KIT_TEST(a_plan_with_too_many_parallel_choices_ends_at_a_limit),
        KIT_TEST(exploration_ends_at_its_time_limit_in_any_state),
        KIT_TEST(exploration_ends_at_its_memory_limit),
        KIT_TEST(a_broken_rule_makes_a_plan_unsafe_although_a_limit_was_reached),
        KIT_TEST(exploration_ends_without_an_error_if_the_machine_has_no_memory_left),
        KIT_TEST(each_possible_failure_of_an_action_has_a_summary_of_the_cluster),
        KIT_TEST(a_function_that_changes_a_read_only_state_is_reported),
        KIT_TEST(an_error_in_an_effect_is_reported_without_a_verdict),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
