/* cluster.h: the set of all cluster states that the exploration has found. Only the exploration uses this header.
 *
 * Each state is stored only once. Rules and events are pure functions, so each rule or event runs only once for a state or a change. The set stores the
 * results. */
#ifndef PLAN_EXPLORE_CLUSTER_H
#define PLAN_EXPLORE_CLUSTER_H

#include "base/table.h"
#include "lua/model/model.h"
#include "plan/explore/alike.h"

struct occurrence;

/* One state of the cluster. Equal states have the same address. */
struct cluster {
    struct model *model;
    struct key key;
    struct occurrences { /* the events that can happen in this state. Only valid if `looked` is true */
        struct occurrence *list;
        size_t n, cap;
    } events;
    const struct event_choice **spare; /* events that are not explored, because an equivalent event is explored (alike.h) */
    size_t nspare, named;     /* named: the result of alike_named when cluster_events last checked `spare` */
    bool looked;
    const char *picture; /* the state as one line of text. NULL: cluster_picture was not called yet */
};

struct occurrence { /* an event that can happen in a state */
    const struct def *event;
    const char *text; /* "a worker is lost: node5" */
    const struct cluster *to; /* the state after the event */
};

struct breach { /* a broken rule: a `never` rule for a change, or a `finally` rule for a state */
    const struct def *rule;
    const char *message;
};

struct cluster_set {
    struct arena *arena;
    struct arena *scratch; /* cleared after each call of a rule or an event */
    struct sandbox *sandbox;
    struct library *lib;
    /* clusters: the states, by content.
     * changes: the results of the rules, by state or by change. This map also records the events that use_others (cluster.c) has handled.
     * vals: the values that cluster_val has stored, by content. */
    struct table *clusters, *changes, *vals;
    struct table *parts; /* the hashes of the tables in all states */
    struct alike *alike; /* NULL: each event is explored with all its choices */
    /* Whether the search has reached a limit; or NULL. One state of a large cluster can have thousands of events. */
    bool (*is_over)(void *search);
    void *search;
    struct cluster **all;
    size_t n, cap;
    const struct def **rules, **events;
    size_t nrules, nevents;
    struct err *err; /* for errors in rules, events and effects */
    const char *unjudged; /* why a rule or an event could not be evaluated, as text. Only the first reason is kept. NULL: all could be evaluated */
};

/* Makes an empty set. The set uses a rule or an event of the library only if the state has all parts in its `needs`. */
bool cluster_set_new(struct sandbox *sandbox, struct library *lib, const struct model *state, struct err *err, struct cluster_set **ret);
/* Checks that no state has changed since it was stored, because rules, events and effects must not change a stored state. If all Lua files are shipped with
 * quorate, this function checks only the first states, because the library's tests cover these files. */
bool cluster_set_check(struct cluster_set *s);
void cluster_set_free(struct cluster_set *s); /* also frees all states in the set. s can be NULL */

/* Returns the stored state with this content. Takes ownership of the model. */
const struct cluster *cluster_intern(struct cluster_set *s, struct model *m);
/* Returns the stored value with this content, or NULL if v is NULL. All names in the value count as used (alike.h). */
const struct val *cluster_val(struct cluster_set *s, const struct val *v);
/* Returns a state that equals c, except that state.attested also contains these members. members: a map with the names as keys. */
const struct cluster *cluster_attested(struct cluster_set *s, const struct cluster *c, const struct val *members);
/* The `never` rules that a change breaks, sorted by name. by: the cause of the change, "step" or "event". */
const struct breach *cluster_judge(struct cluster_set *s, const struct cluster *from, const struct cluster *to, const char *by,
                                   size_t *ret_n);
/* The `finally` rules that do not hold in the state. */
const struct breach *cluster_finally(struct cluster_set *s, const struct cluster *c, size_t *ret_n);
/* The events that can happen in the state. A later call can return more events if more names were marked as used (alike.h). Earlier
 * results stay valid. */
const struct occurrence *cluster_events(struct cluster_set *s, const struct cluster *c, size_t *ret_n);
/* The state as one line of text, made by the library functions PART.picture. "": no function has returned a text. */
const char *cluster_picture(struct cluster_set *s, const struct cluster *c);

#endif
