#include "io/timers.h"

#include "base/arena.h"

#include <assert.h>
#include <stdlib.h>

/* The high bits of a timer's ID are a sequence number. The low bits are the timer's slot, so that stopping a timer is fast. */
enum { slot_bits = 24 };

static bool sooner(const struct timer *a, const struct timer *b) {
    return a->due != b->due ? a->due < b->due : a->id < b->id;
}

static size_t slot_of(uint64_t id) {
    return id & ((1u << slot_bits) - 1);
}

static void put(struct timers *all, size_t i, struct timer t) {
    all->heap[i] = t;
    all->place[slot_of(t.id)] = (uint32_t)i;
}

static void swap(struct timers *all, size_t i, size_t j) {
    const struct timer t = all->heap[i];
    put(all, i, all->heap[j]);
    put(all, j, t);
}

static void sift_up(struct timers *all, size_t i) {
    for (; i && sooner(&all->heap[i], &all->heap[(i - 1) / 2]); i = (i - 1) / 2)
        swap(all, i, (i - 1) / 2);
}

static void sift_down(struct timers *all, size_t i) {
    for (;;) {
        size_t least = i;
        for (size_t k = 2 * i + 1; k <= 2 * i + 2 && k < all->n; k++)
            if (sooner(&all->heap[k], &all->heap[least]))
                least = k;
        if (least == i)
            return;
        swap(all, i, least);
        i = least;
    }
}

static void heap_remove(struct timers *all, size_t i) {
    all->vacant[all->nvacant++] = (uint32_t)slot_of(all->heap[i].id);
    if (i == --all->n)
        return;
    put(all, i, all->heap[all->n]);
    sift_up(all, i);
    sift_down(all, i);
}

uint64_t timers_add(struct timers *all, int64_t due, loop_fn *fn, void *ud) {
    if (all->n == all->cap) {
        all->cap = all->cap ? 2 * all->cap : 64;
        assert(all->cap <= 1u << slot_bits);
        all->heap = mem_realloc(all->heap, all->cap * sizeof *all->heap);
        all->place = mem_realloc(all->place, all->cap * sizeof *all->place);
        all->vacant = mem_realloc(all->vacant, all->cap * sizeof *all->vacant);
    }
    const size_t slot = all->nvacant ? all->vacant[--all->nvacant] : all->n; /* without free slots, 0 to n - 1 are in use */
    const uint64_t id = ++all->started << slot_bits | slot;
    put(all, all->n, (struct timer){.due = due, .id = id, .fn = fn, .ud = ud});
    sift_up(all, all->n++);
    return id;
}

void timers_remove(struct timers *all, uint64_t id) {
    const size_t slot = slot_of(id);
    if (!id || slot >= all->n + all->nvacant)
        return;
    const size_t i = all->place[slot];
    if (i < all->n && all->heap[i].id == id)
        heap_remove(all, i);
}

bool timers_take(struct timers *all, int64_t now, uint64_t last, struct timer *ret) {
    if (!all->n || all->heap[0].due > now || all->heap[0].id >> slot_bits > last)
        return false;
    *ret = all->heap[0];
    heap_remove(all, 0);
    return true;
}

void timers_free(struct timers *all) {
    free(all->heap);
    free(all->place);
    free(all->vacant);
}
