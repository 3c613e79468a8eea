/* Names of steps in tests and rehearsals: which step instances a name matches, and which names are invalid. */
#include "plan_kit.h"

#include "run/step_name.h"

static void a_step_without_an_item_means_all_items(void **state) {
    (void)state;
    assert_true(step_name_fits("replace.join", "replace[n1].join"));
    assert_true(step_name_fits("replace[n1].join", "replace[n1].join"));
    assert_false(step_name_fits("replace[n2].join", "replace[n1].join"));
    assert_false(step_name_fits("replace.join", "replace[n1].join.wait"));
    assert_true(step_name_fits("update[a.b]", "update[a.b]"));
    assert_false(step_name_fits("update[a]", "update[a.b]"));
}

static void a_single_id_means_this_step_at_any_depth(void **state) {
    (void)state;
    assert_true(step_name_fits("join", "join"));
    assert_true(step_name_fits("join", "replace[n1].join[x]"));
    assert_true(step_name_fits("join[x]", "replace[n1].join[x]"));
    assert_false(step_name_fits("join", "join.wait"));
    assert_false(step_name_fits("join", "rejoin"));
}

#define STEPS "steps:\n" \
              "  - { id: look, command: [x] }\n" \
              "  - { id: each, for_each: [a, b], steps: [ { id: act, command: [x] } ], rescue: [ { id: mend, command: [x] } ] }\n"

static size_t resolve(struct kit *k, const struct runbook *rb, const char *name) {
    const struct named_step *named;
    return step_name_resolve(k->a, rb, name, false, mark_none(), &named, k->err);
}

static void only_steps_of_the_runbook_are_accepted(void **state) {
    struct kit *k = *state;
    const struct runbook *rb = kit_load(k, STEPS);
    assert_non_null(rb);
    static const char *const good[] = {"look", "each", "each[c]", "act", "each.act", "each[a].act", "each.mend"};
    for (size_t i = 0; i < sizeof good / sizeof *good; i++)
        assert_int_equal(resolve(k, rb, good[i]), 1);
    assert_int_equal(k->err->nerrors, 0);
    assert_int_equal(resolve(k, rb, "each.atc"), 0);
    assert_has(kit_errors(k), "the runbook x/t has no step 'each.atc'");
    assert_int_equal(resolve(k, rb, "look[a]"), 0);
    assert_has(kit_errors(k), "'look[a]' names an item of a step that has no for_each: 'look'");
    assert_int_equal(resolve(k, rb, ""), 0);
}

/* A name with a malformed bracket matches no step instance. If quorate accepted the name, a test that expects "this step never begins" would always pass. */
static void a_name_with_an_invalid_bracket_is_refused(void **state) {
    struct kit *k = *state;
    const struct runbook *rb = kit_load(k, STEPS);
    static const char *const bad[] = {"each[a", "each[", "each[]", "each[a]x", "each[].act", "each[a.act"};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_int_equal(resolve(k, rb, bad[i]), 0);
        assert_int_equal(k->err->nerrors, i + 1);
    }
    assert_has(kit_errors(k), "'each[a' cannot be the name of a step");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_step_without_an_item_means_all_items),
        cmocka_unit_test(a_single_id_means_this_step_at_any_depth),
        KIT_TEST(only_steps_of_the_runbook_are_accepted),
        KIT_TEST(a_name_with_an_invalid_bracket_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
