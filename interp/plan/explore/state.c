#include "plan/explore/step.h"

#include "steps/batches.h"
#include "steps/guard.h"

#include <string.h>

/* Copies and compares the progress of the steps. The comparison includes the result of a finished step or item only if an expression reads this result. So two
 * sequences of steps with the same results lead to the same state. Equal values (cluster_val) and equal paths are stored once, and are compared by
 * address. */

static void copy_inside(struct arena *a, struct item *it);

/* Gives an open fan its own copies of the unfinished items. */
static void copy_items(struct arena *a, struct fan *to, const struct fan *from) {
    to->items = arena_array(a, struct item, batches_width(from->step, from->count));
    if (from->results)
        to->results = memcpy(arena_array(a, const struct val *, from->count), from->results, from->count * sizeof *from->results);
    for (size_t i = 0; i < from->nitems; i++)
        if (from->items[i].status != ITEM_OVER) {
            struct item *it = &to->items[to->nitems++];
            *it = from->items[i];
            it->fan = to;
            copy_inside(a, it);
        }
}

static void copy_inside(struct arena *a, struct item *it) {
    const struct fan *from = it->fans;
    it->fans = arena_array(a, struct fan, it->nfans);
    for (size_t i = 0; i < it->nfans; i++) {
        struct fan *f = &it->fans[i];
        *f = from[i];
        f->owner = it;
        f->list = it->fans;
        f->failed_need = f->failed_need ? &it->fans[f->failed_need - from] : NULL;
        f->winner = f->items = NULL;
        f->results = NULL;
        f->nitems = 0;
        if (f->status == FAN_OPEN)
            copy_items(a, f, &from[i]);
    }
}

struct item *progress_copy(struct arena *a, const struct item *root) {
    struct item *copy = arena_new_of(a, struct item);
    *copy = *root;
    copy_inside(a, copy);
    return copy;
}

void item_values_key(struct key *k, const struct item *it) {
    key_add(k, (uint64_t)it->index << 1 | it->rescuing);
    key_add_ptr(k, it->item);
    key_add_ptr(k, it->with);
    key_add_ptr(k, it->change);
    key_add_ptr(k, it->outputs);
    key_add_ptr(k, it->inputs);
    if (it->vars || it->runbook_vars) {
        key_add_ptr(k, it->vars);
        key_add_ptr(k, it->runbook_vars);
    }
}

static void items_key(struct key *k, const struct fan *f) {
    key_add_ptr(k, f->list_recorded);
    key_add(k, (uint64_t)f->begun << 1 | (f->already && item_has_alternatives(f->owner)));
    for (size_t i = 0; f->over && i < step_outcomes; i++)
        key_add(k, f->ended[i]);
    for (size_t i = 0; f->results && i < f->begun; i++)
        key_add_ptr(k, f->results[i]);
    struct key sum = {{0}}; /* a sum, because the order of the items in the array does not matter */
    for (const struct item *it = f->items; it < f->items + f->nitems; it++)
        if (it->status != ITEM_OVER) {
            struct key one = key_of("item");
            key_add(&one, (uint64_t)it->retries << 8 | (uint64_t)it->status << 1 | it->effected);
            key_add_ptr(&one, it->begun);
            item_values_key(&one, it);
            progress_key(&one, it);
            sum.h[0] += one.h[0];
            sum.h[1] += one.h[1];
        }
    key_add_key(k, sum);
}

void progress_key(struct key *k, const struct item *it) {
    key_add(k, (uint64_t)inside_outcome(it) << 1 | it->inside_over);
    if (it->nalways) {
        key_add_ptr(k, it->cleanup_outcome); /* a constant text, or NULL before the always steps */
        key_add(k, guard_has_failed(it, ROLE_SETUP));
    }
    for (size_t i = 0; i < it->nfans; i++) {
        const struct fan *f = &it->fans[i];
        /* f->outcome is not part of the key. The key already has its consequences: f->result, inside_outcome, and failed_need of other fans */
        key_add(k, (uint64_t)f->status << 1 | (f->status == FAN_WAITING && f->failed_need));
        if (f->result)
            key_add_ptr(k, f->result);
        if (f->status == FAN_OPEN)
            items_key(k, f);
    }
}
