/* explore_priv.h: declarations shared by explore.c (the search) and tell.c (the results as text). */
#ifndef PLAN_EXPLORE_EXPLORE_PRIV_H
#define PLAN_EXPLORE_EXPLORE_PRIV_H

#include "plan/explore/step.h"

enum { max_fails = 400 }; /* the maximum number of failures in the result */

/* How a state was first reached. The search keeps the records of all states until the exploration ends. The search frees the state itself (struct node)
 * earlier, together with the state's level. */
struct record {
    uint32_t parent;         /* index in search.records. The first record is its own parent */
    uint32_t nnotes;
    const struct note *notes; /* descriptions of the changes between the parent and this state */
    const struct cluster *at;
};

struct level { /* states that are reached after the same number of changes of the cluster. All states of a level are freed together */
    struct arena *arena;
    struct node {
        struct item *root;
        const struct cluster *at;
        uint32_t record;
        int events;
    } *nodes;
    size_t n, cap;
};

struct search {
    const struct explore_spec *spec;
    struct arena *arena;     /* for the result */
    struct machine machine;
    struct cluster_set *set;
    const struct cluster *start;
    /* now: the states that the search is expanding.
     * same: new states that need no further change of the cluster. next: new states that need one more change. */
    struct level now, same, next;
    struct explore_breach *breaches; /* out->nbreaches entries, in the order in which they were found */
    struct table *seen;      /* the keys of all states that were reached */
    struct record *records;
    size_t n, cap;
    struct explored *out;
    size_t transitions;
    uint64_t copied;         /* the number of bytes that all transitions so far have allocated */
    uint64_t work;           /* the result of sandbox_work before the search */
    size_t used;             /* the result of sandbox_used before the search, in bytes */
    size_t cap_breaches, cap_fails;
    struct map *failed;      /* "STEP#OUTCOME#HOW" for each entry in `fails` */
    struct err *err;
    const char *error_path;  /* the steps and events that led to the first error, as text. NULL: no error yet */
};

/* Records a broken rule, unless it was recorded before. parent: the record of the state before the forbidden change. For a `finally` rule, `parent` is the
 * record of the last state. last: the notes of the transition that broke the rule. */
void tell_breach(struct search *s, const struct breach *b, uint32_t parent, const struct note *last, size_t nlast,
                 const struct cluster *from, const struct cluster *to, bool finally);
/* Records the steps that failed in a transition. */
void tell_fails(struct search *s, const struct note *notes, size_t n);

/* Describes the path to a state, and the transition after this state, in one line. at: the record of the state. last: the notes of the
 * transition. */
const char *tell_path(const struct search *s, uint32_t at, const struct note *last, size_t nlast);

#endif
