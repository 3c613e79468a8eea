#include "run/receipts.h"

const struct trail *trail_of(const struct run *r, const struct item *it) {
    static const struct trail none;
    const struct trail *t = map_get(r->trails, it->path);
    return t ? t : &none;
}

static struct trail *own_trail(struct run *r, const char *path) {
    struct trail *t = map_get(r->trails, path);
    if (!t)
        map_put(r->trails, path, t = arena_new_of(r->arena, struct trail));
    return t;
}

static void add_receipt(struct run *r, const struct item *it, const struct val *receipt) {
    struct trail *t = own_trail(r, it->path);
    if (it->fan && it->fan->step->kind == STEP_COMMAND)
        t->n = 0; /* the earlier tries have ended, or have not started */
    *arena_push(r->arena, t->receipts, t->n, t->cap) = receipt;
    const char *place = arena_printf(r->arena, "%s\n%s", val_get_str(receipt, "node", ""), val_get_str(receipt, "user", ""));
    if (val_get(receipt, "folder"))
        map_put(r->receipt_places, place, (void *)(uintptr_t)receipt);
}

bool run_needs_receipts(const struct run *r) {
    for (struct map_iter i = map_iter(r->trails); map_next(&i);)
        if (((const struct trail *)i.value)->may_run)
            return true;
    return r->acting > 0;
}

/* An item whose command may be running acts again, so that the run attaches to the command. */
static void resume_running(struct run *r) {
    for (struct map_iter i = map_iter(r->trails); map_next(&i);) {
        struct item *it = run_item(r, i.key);
        const struct trail *t = i.value;
        if (t->may_run && it->orphan && it->status == ITEM_ACTED && it->outcome == OUT_UNKNOWN && !it->claimed) {
            it->status = ITEM_ACTING;
            r->acting++;
        }
    }
    if (r->are_folders_removed)
        r->receipt_places = map_new(r->arena);
    r->are_folders_removed = false;
}

static bool is_settled(const struct event *ended) {
    return outcome_of(val_get_str(ended->data, "outcome", NULL)) != OUT_UNKNOWN && !val_get_bool(ended->data, "again", false);
}

void fold_receipts(struct run *r, const struct event *e) {
    const struct item *it = e->path ? run_item(r, e->path) : NULL;
    struct trail *t = it ? map_get(r->trails, e->path) : NULL;
    if (e->type == EV_RESUMED) {
        resume_running(r);
    } else if (e->type == EV_RUN_ENDED) {
        r->are_folders_removed = !run_needs_receipts(r);
    } else if (e->type == EV_RECEIPT && it) {
        add_receipt(r, it, e->data);
    } else if (e->type == EV_REMEMBERED && it) {
        own_trail(r, e->path)->remembered = val_get(e->data, "value");
    } else if (e->type == EV_STARTED && (t || val_get(e->data, "receipt"))) {
        t = own_trail(r, e->path);
        *t = (struct trail){.is_promised = val_get_bool(e->data, "receipt", false), .remembered = t->remembered};
    } else if (e->type == EV_ACTED && t) {
        t->may_run = val_get_bool(e->data, "running", false);
    } else if (e->type == EV_ENDED && t && is_settled(e)) {
        t->remembered = NULL;
        t->may_run = false;
    }
}
