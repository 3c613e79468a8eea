/* After a step, a run waits for the predicted change and compares the prediction with the observed change. The tests run in virtual time. */
#include "bench.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define HEAD "runbook: t\nversion: 1.0.0\ntitle: t\nstate: { demo: { probe: demo.cluster } }\n"
#define WORLD "demo: { n: 1, voters: 0 }\n"
#define LIST(...) ((const char *const[]){__VA_ARGS__, NULL})
#define GROW "steps:\n  - { id: a, uses: demo.grow }\n  - { id: b, uses: demo.touch }\n"

#define RUN(...)                                                                                                                       \
    struct bench b = {__VA_ARGS__};                                                                                                    \
    b.world = b.world ? b.world : WORLD;                                                                                               \
    bench_run(&b)
#define LINE(line) assert_text(&b, has_line(b.text, line), line)
#define NO_LINE(line) assert_text(&b, !has_line(b.text, line), line)
#define SAID(words) assert_text(&b, strstr(b.said, words) != NULL, words)
#define NOT_SAID(words) assert_text(&b, !strstr(b.said, words), words)

static void assert_text(const struct bench *b, bool ok, const char *what) {
    if (!ok)
        print_error("about '%s' in:\n%s\n%s\n", what, b->text, b->said);
    assert_true(ok);
}

static void assert_status(const struct bench *b, int status) {
    assert_text(b, b->status == status, "the exit status");
}

static void a_step_with_the_predicted_change_ends_at_once(void **state) {
    (void)state;
    RUN(.runbook = HEAD GROW);
    assert_status(&b, 0);
    NO_LINE("note a");
    assert_in_range(b.took, 2000, 2400); /* two actions of 1 s */
    bench_free(&b);
}

static void each_item_checks_the_if_again_although_the_state_is_recent(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, if: state.demo.n == 1, for_each: [2, 3], uses: demo.set, with: { key: n, value: '${{ item }}' } }\n", .live = true);
    assert_status(&b, 0);
    LINE("step.ended a[2] ok");
    LINE("step.ended a[3] skipped");
    bench_free(&b);
}

static void a_step_fails_after_its_settling_time_if_no_change_appears(void **state) {
    (void)state;
    RUN(.runbook = HEAD GROW, .fail = LIST("a:silent"));
    assert_status(&b, 1);
    LINE("step.acted a ok");
    LINE("step.ended a failed");
    SAID("the predicted change is not visible after 1m (state.demo.ids: predicted [rehearsed-id, z], observed nothing; "
         "state.demo.members: predicted to appear, observed nothing; state.demo.voters: predicted 1, observed 0)\n");
    NO_LINE("step.started b");
    assert_in_range(b.took, 61000, 61200); /* the action, the settling time of 60 s, and two probes */
    SAID("its result is not confirmed yet. quorate keeps checking for up to 49s\n");
    bench_free(&b);
}

/* If the step counted as failed, quorate could repeat the step while the change of the first attempt is still pending. */
static void a_step_has_an_unknown_outcome_while_its_change_is_pending(void **state) {
    (void)state;
    static const char *const outcomes[] = {"a:silent", "a:half"};
    for (size_t i = 0; i < 2; i++) {
        RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.shift, retry: { attempts: 2 } }\n", .fail = LIST(outcomes[i]));
        assert_status(&b, 7);
        LINE("step.ended a unknown");
        SAID("the predicted change is not complete after 20s (state.demo.shifted: predicted true, observed nothing");
        assert_in_range(b.took, 21000, 21200);
        bench_free(&b);
    }
}

static void an_action_can_have_its_own_settling_time(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.set, with: { key: x, value: 1 } }\n", .script = "a 1 late\n");
    assert_status(&b, 0);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = HEAD "steps:\n  - { id: a, uses: demo.wreck }\n", .script = "a 1 late\n"};
    bench_run(&b);
    assert_status(&b, 1);
    SAID("the predicted change is not visible after 1s (state.demo.wrecked: predicted all, observed nothing)");
    bench_free(&b);
}

static void a_late_change_ends_the_wait(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.set, with: { key: x, value: 1 } }\n", .script = "a 1 late\n");
    assert_status(&b, 0);
    LINE("step.ended a ok");
    NO_LINE("note a");
    assert_in_range(b.took, 6000, 7200); /* the change becomes visible after 6 s, and the run probes each second */
    bench_free(&b);
}

static void a_safe_difference_is_reported_and_the_run_continues(void **state) {
    (void)state;
    RUN(.runbook = HEAD GROW, .fail = LIST("a:ghost"));
    assert_status(&b, 0);
    LINE("note a");
    SAID("the result differs from the prediction, but the run can continue (state.demo.ids: predicted [rehearsed-id, z], observed nothing; "
         "state.demo.voters: predicted 1, observed 2)\n");
    LINE("step.ended b ok");
    assert_in_range(b.took, 12000, 12500); /* after a part of the change is visible, the run waits 10 s for the rest */
    bench_free(&b);
}

static void a_different_change_that_done_accepts_is_only_reported(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.form }\n", .fail = LIST("a:anyway"));
    assert_status(&b, 0);
    SAID("the result differs from the prediction, but the run can continue (state.demo.formed: predicted true, observed so)\n");
    bench_free(&b);
}

#define THREE HEAD "steps:\n  - { id: a, uses: demo.grow, on_failure: continue, retry: { attempts: 3 } }\n  - { id: b, uses: demo.touch }\n" \
                   "  - { id: c, needs: [], wait_for: state.demo.never == 1, timeout: 10m }\n"

static void a_broken_rule_stops_the_run(void **state) {
    (void)state;
    RUN(.runbook = THREE, .world = "demo: { n: 1, voters: 2, ids: [], members: { m1: { name: x, well: true }, m2: { name: y, well: true } } }\n",
        .fail = LIST("a:ghost"));
    assert_status(&b, 6);
    LINE("note a");
    LINE("run.stopping");
    SAID("the result differs from the prediction and breaks the rule demo.crowded: too many by a step (");
    LINE("step.ended a failed");
    LINE("step.ended c failed");
    NO_LINE("step.started b");
    NO_LINE("step.started a#2");
    LINE("run.ended failed");
    bench_free(&b);
}

static void an_interrupted_run_names_the_rule_that_a_step_broke(void **state) {
    (void)state;
    RUN(.runbook = THREE, .world = "demo: { n: 1, voters: 2, ids: [], members: { m1: { name: x, well: true }, m2: { name: y, well: true } } }\n",
        .fail = LIST("a:ghost"), .script = "a 1 interrupt\n");
    assert_status(&b, 6);
    SAID("\n'a': the step broke the rule demo.crowded: too many by a step\n");
    bench_free(&b);
}

static void a_rule_that_was_already_broken_does_not_stop_the_run(void **state) {
    (void)state;
    RUN(.runbook = HEAD GROW, .world = "demo: { n: 1, voters: 3, members: { p: { name: x }, q: { name: y }, r: { name: z } } }\n", .fail = LIST("a:ghost"));
    assert_status(&b, 0);
    SAID("but the run can continue");
    bench_free(&b);
}

static void a_predicted_change_is_not_checked_against_the_rules_again(void **state) {
    (void)state;
    RUN(.runbook = HEAD GROW, .world = "demo: { n: 1, voters: 2, members: { p: { name: x }, q: { name: y } } }\n");
    assert_status(&b, 0); /* the plan has already predicted the broken rule, and the operator has accepted the risk */
    bench_free(&b);
}

static void a_new_name_replaces_its_placeholder_and_evidence_is_not_compared(void **state) {
    (void)state;
    RUN(.runbook = HEAD GROW, .fail = LIST("a:chosen"));
    assert_status(&b, 0);
    NO_LINE("note a");
    NOT_SAID("prediction");
    bench_free(&b);
}

static void the_declared_effect_of_a_command_is_checked(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, command: [true], effect: { demo.x: 2 } }\n");
    assert_status(&b, 0);
    bench_free(&b);
    b = (struct bench){.world = WORLD, .runbook = HEAD "steps:\n  - { id: a, command: [true], effect: { demo.x: 2 } }\n", .script = "a 1 late\n"};
    bench_run(&b);
    assert_status(&b, 0);
    assert_in_range(b.took, 6000, 7200);
    bench_free(&b);
}

static void an_action_without_an_effect_is_not_compared(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.touch }\n", .script = "a 1 late\n");
    assert_status(&b, 0);
    assert_in_range(b.took, 0, 200);
    bench_free(&b);
}

static void an_action_whose_unknown_outcome_became_a_success_is_compared(void **state) {
    (void)state;
    RUN(.runbook = HEAD "steps:\n  - { id: a, uses: demo.set, with: { key: x, value: 1 } }\n", .script = "a 1 unknown-but-done\n");
    assert_status(&b, 0);
    LINE("step.ended a ok");
    NO_LINE("note a");
    bench_free(&b);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_step_with_the_predicted_change_ends_at_once),
        cmocka_unit_test(a_step_fails_after_its_settling_time_if_no_change_appears),
        cmocka_unit_test(a_step_has_an_unknown_outcome_while_its_change_is_pending),
        cmocka_unit_test(an_action_can_have_its_own_settling_time),
        cmocka_unit_test(a_late_change_ends_the_wait),
        cmocka_unit_test(a_safe_difference_is_reported_and_the_run_continues),
        cmocka_unit_test(a_different_change_that_done_accepts_is_only_reported),
        cmocka_unit_test(a_broken_rule_stops_the_run),
        cmocka_unit_test(an_interrupted_run_names_the_rule_that_a_step_broke),
        cmocka_unit_test(a_rule_that_was_already_broken_does_not_stop_the_run),
        cmocka_unit_test(a_predicted_change_is_not_checked_against_the_rules_again),
        cmocka_unit_test(a_new_name_replaces_its_placeholder_and_evidence_is_not_compared),
        cmocka_unit_test(each_item_checks_the_if_again_although_the_state_is_recent),
        cmocka_unit_test(the_declared_effect_of_a_command_is_checked),
        cmocka_unit_test(an_action_without_an_effect_is_not_compared),
        cmocka_unit_test(an_action_whose_unknown_outcome_became_a_success_is_compared),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
