/* Resumed runs. The tests read the runs' events, in virtual time. */
#include "bench.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define HEAD "runbook: t\nversion: 1.0.0\ntitle: t\nstate: { demo: { probe: demo.cluster } }\n"
#define WORLD "demo: { n: 1, list: [a, b, c] }\n"

#define RUN(...)                                                                                                                       \
    struct bench b = {.world = WORLD, __VA_ARGS__};                                                                                    \
    bench_run(&b)

static void assert_status(const struct bench *b, int status) {
    if (b->status != status)
        print_error("%s\n", b->text);
    assert_int_equal(b->status, status);
}

static void assert_count(const struct bench *b, const char *prefix, int n) {
    if (count_lines(b->text, prefix) != n)
        print_error("about '%s' in:\n%s\n", prefix, b->text);
    assert_int_equal(count_lines(b->text, prefix), n);
}

static void successful_items_are_not_repeated_after_an_unknown_item_was_resolved(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, for_each: \"${{ state.demo.list }}\", max_failures: 1, uses: demo.touch }\n"
                        "  - { id: b, uses: demo.touch }\n"
                        "  - { id: c, if: state.demo.n == 2, uses: demo.touch }\n",
        .script = "a[b] 1 unknown\n", .resumes = 1);
    assert_status(&b, 0);
    assert_count(&b, "step.started a[b]", 2);
    assert_count(&b, "step.started b", 1);
    assert_count(&b, "step.skipped c", 1);
    bench_free(&b);
}

static void steps_that_an_unknown_outcome_has_blocked_run_after_the_resume(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, uses: demo.touch }\n"
                        "  - { id: b, uses: demo.touch }\n",
        .script = "a 1 unknown\n", .resumes = 1, .happened = "yes");
    assert_status(&b, 0);
    assert_count(&b, "step.started a", 1);
    assert_count(&b, "step.skipped b blocked", 1);
    assert_count(&b, "step.ended b ok", 1);
    bench_free(&b);
}

static void repeated_items_respect_the_limit_of_parallel_actions(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, for_each: \"${{ state.demo.list }}\", max_failures: 2, uses: demo.touch }\n",
        .script = "a[a] 1 unknown\na[b] 1 unknown\n", .resumes = 1);
    assert_status(&b, 0);
    assert_int_equal(b.most_acts, 1);
    /* 3 items end in the first process. After the resume, the 2 unknown outcomes become failures, and these 2 items are repeated. */
    assert_count(&b, "step.ended a[", 3 + 2 + 2);
    bench_free(&b);
}

static void an_alternative_that_is_resolved_later_does_not_replace_the_successful_one(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - id: s\n"
                        "    first_of:\n"
                        "      - id: x\n"
                        "        steps:\n"
                        "          - { id: a, for_each: \"${{ state.demo.list }}\", max_failures: 1, uses: demo.touch }\n"
                        "          - { id: b, uses: demo.touch }\n"
                        "      - { id: y, uses: demo.touch }\n",
        .script = "s.x.a[b] 1 unknown\ns.x.b 1 failed\n", .resumes = 1);
    assert_status(&b, 0);
    assert_count(&b, "step.started s.x.a[b]", 2);
    assert_count(&b, "step.started s.y", 1);
    assert_count(&b, "step.ended s ok", 2);
    bench_free(&b);
}

static void an_item_that_is_resolved_later_does_not_replace_the_successful_one(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - id: s\n"
                        "    try_each: \"${{ state.demo.list }}\"\n"
                        "    steps:\n"
                        "      - { id: a, for_each: [1, 2], max_failures: 1, uses: demo.touch }\n"
                        "      - { id: b, uses: demo.touch }\n",
        .script = "s[a].a[1] 1 unknown\ns[a].b 1 failed\n", .resumes = 1);
    assert_status(&b, 0);
    assert_count(&b, "step.started s[a].a[1]", 2);
    assert_count(&b, "step.started s[b].b", 1);
    assert_count(&b, "step.started s[c]", 0);
    bench_free(&b);
}

static void a_resume_does_not_repeat_steps_that_a_rescue_has_replaced(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - id: s\n"
                        "    steps:\n"
                        "      - { id: a, for_each: [1, 2], max_failures: 1, uses: demo.touch }\n"
                        "      - { id: b, uses: demo.touch }\n"
                        "    rescue:\n"
                        "      - { id: c, uses: demo.touch }\n",
        .script = "s.a[1] 1 unknown\ns.b 1 failed\n", .resumes = 0);
    assert_status(&b, 7);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = b.runbook, .script = b.script, .resumes = 1};
    bench_run(&b);
    assert_status(&b, 0);
    assert_count(&b, "step.started s.a[1]", 1);
    assert_count(&b, "step.started s.c", 1);
    bench_free(&b);
}

static void no_step_changes_the_membership_while_an_earlier_change_is_unknown(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, uses: demo.shift }\n"
                        "  - { id: w, needs: [], uses: demo.touch }\n"
                        "  - { id: b, uses: demo.move }\n",
        .script = "a 1 unknown\nw 1 unknown\n", .resumes = 1);
    assert_status(&b, 0);
    assert_true(before(b.text, "step.ended w#2 ok", "step.started a#2")); /* quorate checks for 20 s whether `a` has happened */
    assert_true(before(b.text, "step.ended a#2 ok", "step.started b"));
    bench_free(&b);
}

static void a_reported_success_is_checked_even_if_the_run_was_interrupted_before_the_check(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, uses: demo.set, with: { key: x, value: 1 } }\n",
        .script = "a 1 lie-and-stop\n", .resumes = 1);
    assert_status(&b, 1);
    assert_count(&b, "step.acted a ok", 1);
    assert_count(&b, "step.ended a failed", 1);
    bench_free(&b);
}

static void a_denied_approval_is_asked_again_after_a_resume(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, for_each: \"${{ state.demo.list }}\", parallel: 3, uses: demo.touch, approve: really }\n",
        .deny = "yes", .resumes = 2);
    assert_status(&b, 5);
    assert_count(&b, "approval.asked a[a]", 3);
    assert_count(&b, "approval.asked a[c]", 3);
    bench_free(&b);
}

/* a and b begin at the same time. The run is interrupted when b begins, and a fails a second later. */
#define INTERRUPTED "steps:\n  - { id: b, needs: [], uses: demo.touch }\n"

static void a_failure_after_an_interrupt_is_retried_by_the_resume(void **state) {
    (void)state;
    RUN(.runbook = HEAD INTERRUPTED "  - { id: a, needs: [], uses: demo.touch, retry: { attempts: 2, delay: 10s } }\n",
        .script = "b 1 interrupt\na 1 failed\n", .resumes = 1);
    assert_status(&b, 0);
    assert_count(&b, "step.started a", 2);
    bench_free(&b);
}

static void a_failure_after_an_interrupt_is_rescued_by_the_resume(void **state) {
    (void)state;
    RUN(.runbook = HEAD INTERRUPTED "  - { id: a, needs: [], uses: demo.touch, rescue: [ { id: r, uses: demo.touch } ] }\n",
        .script = "b 1 interrupt\na 1 failed\n", .resumes = 1);
    assert_status(&b, 0);
    assert_true(before(b.text, "run.ended", "step.started a.r"));
    bench_free(&b);
    b = (struct bench){.world = WORLD, .script = "b 1 interrupt\ng.a 1 failed\n", .resumes = 1,
                       .runbook = HEAD INTERRUPTED "  - { id: g, needs: [], steps: [ { id: a, uses: demo.touch } ], rescue: [ { id: r, uses: demo.touch } ] }\n"};
    bench_run(&b);
    assert_status(&b, 0);
    assert_true(before(b.text, "run.ended", "step.started g.r"));
    bench_free(&b);
}

static void a_wait_that_was_interrupted_needs_no_rescue(void **state) {
    (void)state;
    RUN(.runbook = HEAD INTERRUPTED "  - { id: g, needs: [], steps: [ { id: w, wait_for: state.demo.n == 2, effect: { demo.n: 2 } } ], rescue: [ { id: r, uses: demo.touch } ] }\n",
        .script = "b 1 interrupt\n", .resumes = 1);
    assert_status(&b, 0);
    assert_count(&b, "step.started g.r", 0);
    bench_free(&b);
}

static void an_action_that_did_not_happen_does_not_count_as_an_attempt(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.touch, retry: { attempts: 2, delay: 10s } }\n",
        .script = "a 1 unknown\na 2 failed\n", .resumes = 1);
    assert_status(&b, 0);
    assert_count(&b, "step.started a", 3);
    bench_free(&b);
}

static void after_a_skipped_item_or_alternative_the_next_one_is_tried(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, try_each: \"${{ state.demo.list }}\", uses: demo.touch }\n"
                        "  - { id: b, uses: demo.touch, with: { name: \"${{ steps.a.item }}\" } }\n",
        .script = "a[a] 1 unknown\n", .resumes = 1, .skip = (const char *const[]){"a[a]", NULL});
    assert_status(&b, 0);
    assert_count(&b, "step.ended a[b] ok", 1);
    assert_count(&b, "step.started a[c]", 0);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .script = "a.x 1 unknown\n", .resumes = 1, .skip = (const char *const[]){"a.x", NULL},
                       .runbook = HEAD "steps:\n  - { id: a, first_of: [ { id: x, uses: demo.touch }, { id: y, uses: demo.touch } ] }\n"};
    bench_run(&b);
    assert_status(&b, 0);
    assert_count(&b, "step.ended a.y ok", 1);
    bench_free(&b);
}

static void after_the_last_item_or_alternative_was_skipped_the_run_continues(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n"
                        "  - { id: a, try_each: [x, y], uses: demo.touch }\n"
                        "  - { id: b, if: steps.a.skipped, first_of: [ { id: x, uses: demo.touch }, { id: y, uses: demo.touch } ] }\n"
                        "  - { id: c, if: steps.b.skipped, uses: demo.touch }\n",
        .script = "a[x] 1 failed\na[y] 1 unknown\nb.x 1 failed\nb.y 1 failed\n", .resumes = 1, .skip = (const char *const[]){"a[y]", NULL});
    assert_status(&b, 1);
    assert_count(&b, "step.ended b failed", 1);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .script = "b.x 1 failed\nb.y 1 failed\n", .resumes = 1, .skip = (const char *const[]){"b.y", NULL},
                       .runbook = HEAD "steps:\n  - { id: b, first_of: [ { id: x, uses: demo.touch }, { id: y, uses: demo.touch } ] }\n"
                                       "  - { id: c, if: steps.b.skipped, uses: demo.touch }\n"};
    bench_run(&b);
    assert_status(&b, 0);
    assert_count(&b, "step.ended c ok", 1);
    bench_free(&b);
}

static void a_failed_step_with_done_stays_failed_without_evidence_of_its_effect(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.touch }\n", .script = "a 1 failed\n", .resumes = 1, .done = (const char *const[]){"a", NULL});
    assert_status(&b, 1);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = HEAD "steps:\n  - { id: a, uses: demo.set, with: { key: x, value: 1 } }\n", .script = "a 1 failed\n", .resumes = 1,
                       .done = (const char *const[]){"a", NULL}};
    bench_run(&b);
    assert_status(&b, 1);
    assert_count(&b, "step.ended a failed", 2);
    bench_free(&b);
}

static void a_failed_wait_with_done_succeeds_only_if_its_condition_is_true(void **state) {
    (void)state;
    const char *const wait = HEAD "steps:\n  - { id: w, wait_for: state.demo.n == 2, timeout: 1s }\n";
    RUN(.runbook = wait, .resumes = 1, .done = (const char *const[]){"w", NULL});
    assert_status(&b, 1);
    assert_count(&b, "step.ended w failed", 2);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = wait, .resumes = 1, .skip = (const char *const[]){"w", NULL}};
    bench_run(&b);
    assert_status(&b, 0);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .script = "a 1 late\n", .resumes = 1, .done = (const char *const[]){"w", NULL},
                       .runbook = HEAD "steps:\n  - { id: a, uses: demo.set, with: { key: n, value: 2 } }\n  - { id: w, needs: [], wait_for: state.demo.n == 2, timeout: 1s }\n"};
    bench_run(&b);
    assert_status(&b, 0);
    assert_true(before(b.text, "step.ended w failed", "step.ended a ok"));
    assert_true(has_line(b.text, "step.ended w ok"));
    bench_free(&b);
}

static void a_repeated_wait_reports_only_its_own_waiting_time(void **state) {
    (void)state;
    RUN(.script = "a 1 late\n", .resumes = 1, .retry = true,
        .runbook = HEAD "steps:\n  - { id: a, uses: demo.set, with: { key: n, value: 2 } }\n  - { id: w, needs: [], wait_for: state.demo.n == 3, timeout: 1s }\n");
    assert_status(&b, 1);
    assert_true(before(b.text, "step.ended w failed", "step.ended a ok")); /* step a takes longer than step w */
    assert_count(&b, "step.started w", 2);
    /* each process reports the timeout twice: for the wait and for the step */
    assert_int_equal(count_lines(b.said, "waited 1s, but this did not become true"), 2 * 2);
    bench_free(&b);
}

static void a_failed_step_gets_all_its_attempts_again_after_a_resume_with_retry(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.touch, retry: { attempts: 2, delay: 10s } }\n",
        .script = "a 1 failed\na 2 failed\na 3 failed\n", .resumes = 1, .retry = true);
    assert_status(&b, 0);
    assert_count(&b, "run.ended", 2);
    assert_count(&b, "step.started a", 4);
    bench_free(&b);
}

static void a_step_whose_rescue_succeeds_after_a_retry_is_reported_as_rescued(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.touch, rescue: [ { id: r, uses: demo.touch } ] }\n", .script = "a 1 failed\na.r 1 failed\n", .resumes = 1, .retry = true);
    assert_status(&b, 0);
    assert_count(&b, "step.started a.r", 2);
    assert_int_equal(count_lines(b.said, "rescued: "), 1);
    assert_null(strstr(strstr(b.said, "rescued: "), "its rescue did not"));
    bench_free(&b);
}

static void interrupted_and_refused_steps_can_be_skipped(void **state) {
    (void)state;
    const char *const w[] = {"w", NULL}, *const a[] = {"a", NULL};
    RUN(.runbook = HEAD INTERRUPTED "  - { id: w, needs: [], wait_for: state.demo.n == 2 }\n", .script = "b 1 interrupt\n", .resumes = 1, .skip = w);
    assert_status(&b, 0);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .script = "b 1 interrupt\na 1 failed\n", .resumes = 1, .skip = a,
                       .runbook = HEAD INTERRUPTED "  - { id: a, needs: [], uses: demo.touch, retry: { attempts: 2, delay: 10s } }\n"};
    bench_run(&b);
    assert_status(&b, 0);
    assert_count(&b, "step.started a", 1);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = HEAD "steps:\n  - { id: a, uses: demo.touch, approve: really }\n", .deny = "yes", .resumes = 1, .skip = a};
    bench_run(&b);
    assert_status(&b, 0);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = b.runbook, .deny = "yes", .resumes = 1, .done = a}; /* --done rejects a step that has never begun */
    bench_run(&b);
    assert_status(&b, 9);
    assert_non_null(strstr(b.text, "--done a: "));
    bench_free(&b);
}

static void items_of_a_list_that_is_over_cannot_be_skipped(void **state) {
    (void)state;
    const char *const list = HEAD "steps:\n  - { id: a, for_each: \"${{ state.demo.list }}\", parallel: 2, uses: demo.touch }\n  - { id: b, uses: demo.touch }\n";
    RUN(.runbook = list, .script = "a[a] 1 failed\n", .resumes = 1, .skip = (const char *const[]){"a[c]", NULL}); /* item c will never begin */
    assert_status(&b, 9);
    assert_non_null(strstr(b.text, "--skip a[c]: "));
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = list, .script = "a[a] 1 failed\na[b] 1 unknown\n", .resumes = 1,
                       .skip = (const char *const[]){"a[b]", "a[c]", "a[b]", NULL}}; /* after a[b] is skipped, the list has ended */
    bench_run(&b);
    assert_status(&b, 1);
    assert_count(&b, "step.ended a[b] skipped", 1);
    assert_count(&b, "step.ended a[c]", 0);
    bench_free(&b);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(successful_items_are_not_repeated_after_an_unknown_item_was_resolved),
        cmocka_unit_test(steps_that_an_unknown_outcome_has_blocked_run_after_the_resume),
        cmocka_unit_test(repeated_items_respect_the_limit_of_parallel_actions),
        cmocka_unit_test(an_alternative_that_is_resolved_later_does_not_replace_the_successful_one),
        cmocka_unit_test(an_item_that_is_resolved_later_does_not_replace_the_successful_one),
        cmocka_unit_test(a_resume_does_not_repeat_steps_that_a_rescue_has_replaced),
        cmocka_unit_test(no_step_changes_the_membership_while_an_earlier_change_is_unknown),
        cmocka_unit_test(a_reported_success_is_checked_even_if_the_run_was_interrupted_before_the_check),
        cmocka_unit_test(a_denied_approval_is_asked_again_after_a_resume),
        cmocka_unit_test(a_failure_after_an_interrupt_is_retried_by_the_resume),
        cmocka_unit_test(a_failure_after_an_interrupt_is_rescued_by_the_resume),
        cmocka_unit_test(a_wait_that_was_interrupted_needs_no_rescue),
        cmocka_unit_test(an_action_that_did_not_happen_does_not_count_as_an_attempt),
        cmocka_unit_test(a_failed_step_with_done_stays_failed_without_evidence_of_its_effect),
        cmocka_unit_test(a_failed_wait_with_done_succeeds_only_if_its_condition_is_true),
        cmocka_unit_test(a_repeated_wait_reports_only_its_own_waiting_time),
        cmocka_unit_test(a_failed_step_gets_all_its_attempts_again_after_a_resume_with_retry),
        cmocka_unit_test(a_step_whose_rescue_succeeds_after_a_retry_is_reported_as_rescued),
        cmocka_unit_test(interrupted_and_refused_steps_can_be_skipped),
        cmocka_unit_test(items_of_a_list_that_is_over_cannot_be_skipped),
        cmocka_unit_test(after_a_skipped_item_or_alternative_the_next_one_is_tried),
        cmocka_unit_test(after_the_last_item_or_alternative_was_skipped_the_run_continues),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
