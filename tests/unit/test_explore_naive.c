/* Compares exploration with naive.c on random plans. Exploration and naive.c must find the same broken rules, after the same number of changes.
 * QUORATE_SEED chooses the first plan, QUORATE_PLANS sets the number of plans. */
#include "naive_kit.h"

#include <stdio.h>

static const char *const rule_names[NAIVE_RULES] = {[RULE_CAP] = "demo.cap", [RULE_BAD_END] = "demo.bad_end", [RULE_EVEN] = "demo.even"};

static const char *told(struct arena *a, const int length[NAIVE_RULES]) {
    const char *s = "";
    for (int i = 0; i < NAIVE_RULES; i++)
        if (length[i])
            s = arena_printf(a, "%s %s %d", s, rule_names[i], length[i]);
    return *s ? s : " safe";
}

static void compare(struct kit *k, const struct naive_plan *p, const struct naive_result *want, uint64_t seed, int *broken) {
    const char *body = naive_text(k->a, p);
    const char *demo = naive_demo(k->a, p);
    naive_library(k);
    struct explored *e = kit_explore(k, (struct explored_case){.body = body, .demo = demo, .limits = {.events = p->events ? p->events : -1}});
    if (!e)
        fail_msg("QUORATE_SEED=%llu QUORATE_PLANS=1: %s\n%s", (unsigned long long)seed, kit_errors(k), body);
    int got[NAIVE_RULES] = {0};
    for (size_t i = 0; i < e->nbreaches; i++)
        for (int r = 0; r < NAIVE_RULES; r++)
            if (!strcmp(e->breaches[i].rule->name, rule_names[r]))
                got[r] = e->breaches[i].finally ? 1 : (int)e->breaches[i].length;
    if (e->limit || memcmp(got, want->length, sizeof got)) { /* print the plan here, because the plan may be too long for a failure message */
        fprintf(stderr, "%sstate.demo: %s, events: %d\nexplored:%s%s\nnaive:   %s\n%s\n", body, demo, p->events, told(k->a, got),
                e->limit ? ", up to a limit" : "", told(k->a, want->length), kit_verdict(k, e));
        fail_msg("exploration and naive.c differ: QUORATE_SEED=%llu QUORATE_PLANS=1", (unsigned long long)seed);
    }
    for (int r = 0; r < NAIVE_RULES; r++)
        broken[r] += got[r] > 0;
    broken[NAIVE_RULES] += e->safe;
    explored_free(e);
}

/* Each plan has its own seed, so QUORATE_SEED=N QUORATE_PLANS=1 repeats the plan. */
static void random_plans_have_the_same_broken_rules_in_a_simple_recursion(void **state) {
    (void)state;
    const uint64_t first = naive_setting("QUORATE_SEED", 1);
    const uint64_t wanted = naive_setting("QUORATE_PLANS", getenv("QUORATE_FEW") ? 50 : 500);
    const size_t most = 200000;
    uint64_t done = 0, rejected = 0, seed = first;
    int broken[NAIVE_RULES + 1] = {0};
    size_t leaves = 0;
    for (; done < wanted; seed++) {
        struct naive_plan p;
        struct naive_result want;
        naive_make(&p, seed, (int)(seed % 3));
        if (!naive_enumerate(&p, most, &want)) {
            rejected++;
            continue;
        }
        leaves += want.leaves;
        void *k;
        kit_setup(&k);
        compare(k, &p, &want, seed, broken);
        kit_teardown(&k);
        done++;
    }
    print_message("seeds %llu to %llu: %llu plans with equal results, %llu too large; %d safe; broken: cap %d, bad_end %d, even %d; %zu leaves\n",
                  (unsigned long long)first, (unsigned long long)seed - 1, (unsigned long long)done, (unsigned long long)rejected, broken[NAIVE_RULES], broken[RULE_CAP],
                  broken[RULE_BAD_END], broken[RULE_EVEN], leaves);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(random_plans_have_the_same_broken_rules_in_a_simple_recursion)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
