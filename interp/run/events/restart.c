#include "run/events/fold.h"

/* A rescue that ends with `fail` has done its work, so a repetition of the `fail` could never succeed. --retry begins the rescued
 * step again instead. EV_RESUMED names these steps, because a retry of release 0.5.0 or earlier has repeated only the `fail`. */

bool item_is_inside(const struct item *it, const struct item *group) {
    while (it->fan && it->fan->owner != group)
        it = it->fan->owner;
    return it->fan != NULL;
}

/* Returns the nearest item whose rescue steps contain the item, or NULL. */
static const struct item *find_rescued(const struct item *it) {
    for (it = it->fan->owner; it->fan && !it->undoing; it = it->fan->owner)
        if (it->rescuing)
            return it;
    return NULL;
}

const struct val *run_restarts(struct arena *a, const struct run *r, const struct val *claimed) {
    struct val *has_only_fails = val_map_new(a), *paths = val_list_new(a);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value, *rescued = item_can_retry(it) ? find_rescued(it) : NULL;
        if (!rescued || (r->undoing && !run_in_undo(rescued->fan)))
            continue;
        const bool is_fail = step_is_fail(it->fan->step) && !names_has(claimed, it->path);
        val_map_set(a, has_only_fails, rescued->path, val_bool(a, is_fail && val_get_bool(has_only_fails, rescued->path, true)));
    }
    for (size_t i = 0; i < val_len(has_only_fails); i++)
        if (has_only_fails->map.pairs[i].val->boolean)
            val_list_add(a, paths, val_str(a, has_only_fails->map.pairs[i].key));
    return paths;
}

/* New guards will take the paths of these guards, so a rollback could no longer run the setup for the steps inside them. */
static void drop_guards(struct run *r, const struct item *group) {
    size_t kept = 0;
    for (size_t k = 0; k < r->nguards; k++) {
        if (!item_is_inside(r->guards[k], group)) {
            r->guards[kept++] = r->guards[k];
            continue;
        }
        for (struct map_iter i = map_iter(r->items); map_next(&i);)
            if (item_is_inside(i.value, r->guards[k]))
                map_put(r->abandoned, i.key, i.value);
    }
    r->nguards = kept;
}

void fold_restarts(struct run *r, const struct val *restarted) {
    for (size_t i = 0; i < val_len(restarted); i++) {
        struct item *it = run_item(r, val_cstr(val_at(restarted, i)));
        if (!it || !it->rescuing || it->undoing || it->status != ITEM_OVER || it->outcome != OUT_FAILED)
            continue;
        drop_guards(r, it);
        it->fans = NULL;
        it->nfans = it->fans_over = 0;
        it->rescuing = it->inside_failed = it->inside_over = false;
        it->failure = NULL;
        it->outputs = NULL;
    }
}
