#include "run/engine_internal.h"

#include <stdlib.h>

/* Limits how many actions run at the same time. The number of slots is `parallel` in exec_spec. Actions that declare the same `membership` run one after
 * the other, because two simultaneous changes could destroy the quorum of a cluster. */

struct holder {
    size_t n; /* number of running or unsettled actions that change the membership. The number can exceed 1 only in a resumed run */
};

static struct holder *holder_of(struct exec *x, const char *membership) {
    struct holder *h = map_get(x->members, membership);
    if (!h) {
        h = arena_new_of(x->arena, struct holder);
        map_put(x->members, membership, h);
    }
    return h;
}

bool slot_take(struct live *l) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    const char *membership = step_membership(st);
    struct holder *h = membership ? holder_of(x, membership) : NULL;
    if (l->acting)
        return true;
    if (x->acts >= x->spec->parallel || (h && h->n)) {
        if (!l->queued) {
            *mem_push(x->queue, x->nqueue, x->capqueue) = l;
            l->queued = true;
        }
        return false;
    }
    slot_hold(l);
    return true;
}

void slot_hold(struct live *l) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    if (l->acting)
        return;
    l->acting = true;
    l->membership = step_membership(st);
    if (l->membership)
        holder_of(x, l->membership)->n++;
    x->acts++;
}

void slot_free(struct live *l) {
    struct exec *x = l->x;
    if (!l->acting)
        return;
    l->acting = false;
    if (l->membership)
        holder_of(x, l->membership)->n--;
    l->membership = NULL;
    x->acts--;
    x->slots_freed = true;
}

void queue_retry(struct exec *x) {
    struct live **queue = x->queue;
    size_t n = x->nqueue;
    x->queue = NULL;
    x->nqueue = x->capqueue = 0;
    x->slots_freed = false;
    for (size_t i = 0; i < n; i++) {
        if (x->acts >= x->spec->parallel) { /* checking all items after each action would take quadratic time */
            *mem_push(x->queue, x->nqueue, x->capqueue) = queue[i];
            continue;
        }
        queue[i]->queued = queue[i]->looked = false;
        if (queue[i]->item->status == ITEM_NEW)
            begin(queue[i]); /* if the state is too old, `begin` probes again */
        else
            begin_attempt(queue[i]);
    }
    free(queue);
}
