/* naive_state.h: the state of a run in naive.c, and the changes that need no action, wait or event. Only naive.c uses this header. */
#ifndef TESTS_NAIVE_STATE_H
#define TESTS_NAIVE_STATE_H

#include "naive.h"

/* A fan is a step with all its items. A step that has neither for_each nor try_each has a single item. */
struct list {
    int owner;    /* index of the item that contains the list, or -1 */
    int first, n; /* index of the first fan, and number of fans */
    bool first_of;
};

struct instances {
    const struct naive_plan *of;
    struct fan_of {
        const struct naive_step *step;
        int list, place, first, n; /* first: index of the first of its n items */
    } fans[NAIVE_FANS];
    struct item_of {
        int fan, value;
        int inside, rescue; /* indexes of the lists inside the item, or -1 */
    } items[NAIVE_ITEMS];
    struct list lists[NAIVE_ITEMS];
    int nfans, nitems, nlists;
    bool too_many;
    struct naive_result *ret;
    size_t most;
    bool calm; /* only the undisturbed run: no event happens, and each action ends as planned */
    const struct naive_path *path; /* try only runs that begin with these changes; or NULL */
    int by;       /* the ID of the step that is changing the state. -1: an event */
    bool found;   /* a run has made all changes of `path` */
    size_t tried;
};

enum fan_status { FAN_WAITS, FAN_OPEN, FAN_OVER };
enum item_status { ITEM_NEW, ITEM_READY, ITEM_ACTING, ITEM_WAITING, ITEM_INSIDE, ITEM_RESCUING, ITEM_OPEN /* the result of `verify` is not known */,
                   ITEM_SETTLING /* only for `path`: the action has taken effect, but the item has not ended */, ITEM_OVER };

struct now {
    struct naive_world w;
    int events, length;
    int at; /* how many changes of `path` the run has made */
    struct {
        unsigned char status, end;
        bool blocked;
    } fan[NAIVE_FANS];
    struct {
        unsigned char status, end;
        bool dropped; /* skipped because its `if` had become false before it began */
        bool effected; /* the effect of the wait has happened, but did not make the wait's condition true */
        int attempt, by, was;
    } item[NAIVE_ITEMS];
};

/* Makes all instances of the steps in a list. The instances are known before the plan runs, because all lists of items are constant. Returns the index of the
 * list, or -1. */
int naive_lists(struct instances *p, const struct naive_list *l, int owner, int value, bool first_of);
int naive_value_of(const struct instances *p, const struct now *s, int item, struct naive_value v);
/* Evaluates an expression that is not TEST_UNKNOWN. The expression can refer to the steps of `list`. */
bool naive_holds(const struct instances *p, const struct now *s, int list, struct naive_expr e);
void naive_fan_ends(struct now *s, int fan, enum end end, bool blocked);
/* Ends an attempt after `verify` was checked. The item can still be retried or rescued. */
void naive_item_verified(const struct instances *p, struct now *s, int item, enum end end);
/* Call this when an item's action, wait or inner list has ended. */
void naive_item_done(const struct instances *p, struct now *s, int item, enum end end);
void naive_item_ends(const struct instances *p, struct now *s, int item, enum end end);
/* Whether another action or wait can begin or end now. */
bool naive_has_others(const struct instances *p, const struct now *s, int item);
/* Makes one change that needs no action, wait or event. Returns false if no change is left. Sets *ret_ask to a fan whose `if` cannot be evaluated before the
 * run. */
bool naive_follow(const struct instances *p, struct now *s, int *ret_ask);

#endif
