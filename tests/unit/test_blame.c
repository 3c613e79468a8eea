/* The last message of a failed run must name the step that made the run fail. */
#include "bench.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define HEAD "runbook: t\nversion: 1.0.0\ntitle: t\nstate: { demo: { probe: demo.cluster } }\nsteps:\n"
#define TOUCH(id) "{ id: " id ", uses: demo.touch }"
#define LIST(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Runs the steps with these injected failures. The last message must begin with the name `step`. */
static void assert_blames(const char *steps, const char *const *fail, const char *step) {
    struct bench b = {.world = "demo: { n: 1 }\n", .runbook = steps, .fail = fail};
    bench_run(&b);
    assert_int_equal(b.status, 1);
    const char *last = b.said;
    for (const char *end = strchr(last, '\n'); end && end[1]; end = strchr(last, '\n'))
        last = end + 1;
    if (*last != '\'' || strncmp(last + 1, step, strlen(step)) != 0 || last[1 + strlen(step)] != '\'')
        fail_msg("'%s' is not named in: %s", step, last);
    bench_free(&b);
}

static void a_tolerated_failure_is_not_named(void **state) {
    (void)state;
    assert_blames(HEAD "  - { id: a, uses: demo.touch, on_failure: continue }\n  - " TOUCH("b") "\n", LIST("a", "b"), "b");
    assert_blames(HEAD "  - { id: a, for_each: [x, y], max_failures: 1, uses: demo.touch }\n  - " TOUCH("b") "\n", LIST("a[x]", "b"), "b");
}

static void a_failure_that_another_step_has_replaced_is_not_named(void **state) {
    (void)state;
    assert_blames(HEAD "  - { id: a, first_of: [ " TOUCH("c") ", " TOUCH("d") " ] }\n  - " TOUCH("b") "\n", LIST("c", "b"), "b");
    assert_blames(HEAD "  - { id: a, try_each: [x, y], uses: demo.touch }\n  - " TOUCH("b") "\n", LIST("a[x]", "b"), "b");
    assert_blames(HEAD "  - { id: a, steps: [ " TOUCH("c") " ], rescue: [ " TOUCH("d") " ] }\n  - " TOUCH("b") "\n", LIST("c", "b"), "b");
}

static void the_last_of_several_failed_alternatives_is_named(void **state) {
    (void)state;
    assert_blames(HEAD "  - { id: a, first_of: [ " TOUCH("c") ", " TOUCH("d") " ] }\n", LIST("c", "d"), "a.d");
    assert_blames(HEAD "  - { id: a, try_each: [x, y], uses: demo.touch }\n", LIST("a"), "a[y]");
    assert_blames(HEAD "  - { id: a, steps: [ " TOUCH("c") " ], rescue: [ " TOUCH("d") " ] }\n", LIST("c", "d"), "a.d");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_tolerated_failure_is_not_named),
        cmocka_unit_test(a_failure_that_another_step_has_replaced_is_not_named),
        cmocka_unit_test(the_last_of_several_failed_alternatives_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
