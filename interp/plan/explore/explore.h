/* explore.h: searches all paths that a run of a plan can take, and checks the rules on each path (explicit-state model checking).
 *
 * A state of the exploration consists of the progress of all steps, the state of the cluster, and the number of events so far. From each state, the search
 * tries every outcome of every step that can start or end. The search tries every order of steps that `needs` allows. The search also tries every event that
 * can happen. The limit `events` is the maximum number of events on one path. The search leaves out events that differ only in a name (alike.h). Some failures
 * only prevent other steps from starting. The search leaves out these failures if another path reaches the same state of the cluster. The search continues from
 * each state only once. It tries paths with fewer changes of the cluster first, so it finds the shortest path to a broken rule.
 *
 * The search evaluates expressions at the same points as a run. It evaluates `if` and `for_each` when it reaches the step, and `with` when the step starts. If
 * a condition is only known during the run, the search tries both results. For an unknown list, the search tries 0, 1 and 2 items (`bounded`).
 *
 * When an action starts, the search assumes that the operator has given all attestations for this action. The search adds the attested members to
 * state.attested. The library's events read state.attested. */
#ifndef PLAN_EXPLORE_EXPLORE_H
#define PLAN_EXPLORE_EXPLORE_H

#include "plan/plan.h"

struct explore_limits {
    int events;        /* the maximum number of events on one path. 0: the default, 1. -1: no events */
    size_t max_states; /* default 200,000 */
    int64_t max_ms;    /* default 10,000. The time is computed from the work done, not measured, so the result is the same on all machines */
    size_t max_bytes;  /* the limit for all memory that the exploration keeps; default 512 MiB */
};

/* A broken rule. Either a `never` rule forbids a change, or a `finally` rule does not hold in the last state of a path. */
struct explore_breach {
    const struct def *rule;
    const char *message;       /* the message of the rule */
    const char *const *path;   /* the shortest path as lines of text. For a `never` rule, the last line is the forbidden change */
    size_t npath;
    size_t length;             /* how often the cluster changes on this path, including a forbidden change */
    const char *step;          /* the path of the step, or the text of the event, that caused the forbidden change. NULL for `finally` rules */
    const char *before, *after; /* one-line texts of the cluster's state before and after the change, or before and after the run for a `finally` rule */
    const struct model *from, *to; /* the states that `before` and `after` describe. Valid until explored_free, and only if explored.own is set */
    bool finally;              /* a `finally` rule that does not hold after a run without failures and events */
    bool is_objection;         /* the rule refuses `step` in an undisturbed run (steps/change.h), so the state does not change */
    bool accepted;             /* the operator has accepted the risk of this rule, so quorate does not refuse the plan for this rule */
};

/* Returns the first objection whose risk is not accepted, or NULL. e can be NULL. */
const struct explore_breach *explored_objection(const struct explored *e);

/* One possible failure of a step, and the state of the cluster after this failure. */
struct explore_fail {
    /* step: the path of the step.
     * how: a description of the failure, such as "fails" or "times out". */
    const char *step, *how;
    /* "failed", "lost" (no answer after a success), "lost-before" (no answer, and nothing was changed), "timeout" (of a wait), "refused" (of a runbook),
     * or an outcome that the action declares */
    const char *outcome;
    const char *picture;      /* the state of the cluster as text (cluster_picture) */
    const struct model *after; /* valid until explored_free */
    const char *const *runbooks; /* the names of the runbooks that apply in this state. Set by explore_advise */
    size_t nrunbooks;
};

extern const char explore_no_memory[]; /* the value of explored.limit if the machine has run out of memory */

struct explored {
    /* states: the number of states that the search has reached.
     * clusters: the number of different cluster states that the exploration has computed. */
    size_t states, clusters;
    size_t nrules;           /* the number of rules that apply to the state */
    size_t ends;             /* the number of states in which no step can start or end */
    int events;              /* the maximum number of events on one path */
    bool safe;               /* no rule was broken, except accepted rules. If `limit` is set, the check was incomplete */
    bool bounded;            /* the search has tried an unknown list with only 0, 1 and 2 items */
    const char *limit;       /* the limit that the search has reached, such as "200000 states" or "the known facts (REASON)"; or NULL */
    const struct explore_breach *breaches; /* one entry for each broken `never` or `finally` rule, with the shortest path */
    size_t nbreaches;
    struct explore_fail *fails;
    size_t nfails;
    const char *const *left_out; /* paths of steps that can only be planned during the run, or whose effect cannot be predicted */
    size_t nleft_out;
    struct cluster_set *own; /* owns the states in fails[].after. Freed by explored_free */
};

struct explore_spec {
    struct loader *ld;
    const struct runbook *rb;
    const struct bind *bind;      /* after BIND_DONE */
    const struct plan *plan;      /* lets the search leave out things that the plan treats alike (sample.h); or NULL */
    const struct model *state;    /* the observed state, which is not changed */
    const struct val *site, *run; /* the values of `site` and `run` in expressions. run.attested: the members that are attested already */
    struct explore_limits limits; /* a limit that is 0 gets its default */
    const char *const *accepted;  /* the rules that the operator allows the plan to break: a list of names that ends with NULL; or NULL */
    bool fails;                   /* list the possible failures in explored.fails. The exploration then takes more time */
    bool each;                    /* for tests: try all events, even if they differ only in a name (alike.h) */
};

/* Returns false only if an expression, an effect, a rule or an event raised an error. Broken rules and reached limits are results, not errors.
 * If the machine runs out of memory, `limit` is explore_no_memory, and `fails` is empty. */
bool explore(struct arena *a, const struct explore_spec *spec, struct explored **ret, struct err *err);
/* Finds the runbooks that apply in the state after each failure. If the machine runs out of memory, removes all `fails` and sets `limit`. */
void explore_advise(struct arena *a, struct explored *e, struct loader *ld, const struct val *site, const struct val *run);
/* Frees the states in fails[].after. e can be NULL. */
void explored_free(struct explored *e);

#endif
