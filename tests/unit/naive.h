/* naive.h: finds all possible runs of a small plan, by simple recursion. The tests compare these runs with the result of plan/explore/explore.c. This code has its own
 * version of the rules for steps, and never skips a state. The plans use the state and the library of explore_kit.h. Additional definitions: the action
 * demo.join is like demo.add, but changes the membership. The event demo.drift can add 1 to x or y when z is greater than 1. */
#ifndef TESTS_NAIVE_H
#define TESTS_NAIVE_H

#include <stddef.h>

enum { NAIVE_LIST = 4, NAIVE_STEPS = 24, NAIVE_FANS = 64, NAIVE_ITEMS = 96, NAIVE_RULES = 3 };

enum naive_var { NAIVE_X, NAIVE_Y, NAIVE_Z, NAIVE_NUMBERS };
enum naive_word { WORD_NONE, WORD_HALF, WORD_NEVER, WORD_BAD };
extern const char *const naive_vars[], *const naive_words[];

enum naive_test { TEST_NONE, TEST_EQ, TEST_GE, TEST_LT, TEST_WORD, TEST_UNKNOWN, TEST_FAILED, TEST_SKIPPED };
struct naive_expr {
    enum naive_test test;
    enum naive_var var;
    int k;       /* the number or word to compare with, or the index of a step in its list */
};

struct naive_value { /* the constant k, the current item, or the current value of var plus k */
    enum { VALUE_CONST, VALUE_ITEM, VALUE_VAR } kind;
    enum naive_var var;
    int k;
};

enum naive_kind { NAIVE_ADD, NAIVE_RISK, NAIVE_ONCE, NAIVE_COMMAND, NAIVE_WAIT, NAIVE_GROUP, NAIVE_FIRST };

struct naive_list {
    struct naive_step *steps[NAIVE_LIST];
    int n;
};

struct naive_step {
    int id;
    enum naive_kind kind;
    enum naive_var to;             /* NAIVE_ADD, NAIVE_RISK: the variable that the action changes */
    struct naive_value by;         /* NAIVE_ADD: the amount that the action adds to the variable */
    bool member;                   /* NAIVE_ADD: the action changes the membership (NAIVE_RISK always does) */
    bool effect;                   /* NAIVE_COMMAND, NAIVE_WAIT: the step has an effect */
    bool effect_word;              /* the effect changes the word, not effect_var */
    enum naive_var effect_var;
    enum naive_word word;
    struct naive_value effect_value;
    struct naive_expr cond, unless, verify, wait;
    struct naive_list inside, rescue;
    int items[3], nitems;          /* nitems: number of items in for_each or try_each; 0: the step has neither */
    int parallel, attempts, max_failures;
    bool try_each, go_on;
    bool own_needs;                /* the step has `needs` in the runbook */
    unsigned needs;                /* bit i: this step needs the step at index i of its list */
};

struct naive_world {
    int n[NAIVE_NUMBERS];
    enum naive_word word;
};

struct naive_plan {
    struct naive_step steps[NAIVE_STEPS];
    int nsteps;
    struct naive_list root;
    struct naive_world start;
    int events;                    /* maximum number of events in a run */
};

enum naive_rule { RULE_CAP, RULE_BAD_END, RULE_EVEN };
struct naive_result {
    int length[NAIVE_RULES];       /* fewest changes that break the rule, or 0 if the rule holds. RULE_EVEN is checked at the end, so its value is 0 or 1 */
    size_t leaves;
};

/* Returns false if there are more than `most` possible runs, or too many instances of steps. */
bool naive_enumerate(const struct naive_plan *p, size_t most, struct naive_result *ret);

enum end { END_NONE, END_OK, END_FAILED, END_UNKNOWN, END_SKIPPED };
struct naive_path { /* one run of a plan */
    struct naive_change {
        int step;                  /* the ID of the step that changed the state. -1: an event changed it */
        struct naive_world w;      /* the state after the change */
    } changes[NAIVE_ITEMS];
    int nchanges;
    enum end ends[NAIVE_LIST];     /* the outcomes of the top-level steps */
};

/* Sets *ret to whether a possible run has exactly the changes and step outcomes of `path`. Returns false if more than `most` runs must be tried. */
bool naive_contains(const struct naive_plan *p, const struct naive_path *path, size_t most, bool *ret);

#endif
