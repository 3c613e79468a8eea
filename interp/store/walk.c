#include "store/walk.h"

bool run_walk_next(struct run_walk *w) {
    struct store *s = w->store;
    if (!w->list) {
        w->list = arena_new();
        w->page = arena_new();
        w->arena = arena_new();
        w->has_failed = !s->ops->runs(s, w->list, &w->all, &w->n, w->err);
    }
    if (w->has_failed || w->next == w->n)
        return false;
    const size_t page = w->ends == ENDS_BOTH ? 8 : 100, left = w->n - w->next; /* a first record has a whole plan */
    if (w->next % page == 0) {
        arena_clear(w->page);
        w->has_failed = !s->ops->ends(s, w->all + w->next, left < page ? left : page, w->ends, w->page, w->err);
    }
    arena_clear(w->arena);
    w->run = &w->all[w->next++];
    return !w->has_failed;
}

bool run_walk_end(struct run_walk *w) {
    arena_free(w->list);
    arena_free(w->page);
    arena_free(w->arena);
    return !w->has_failed;
}
