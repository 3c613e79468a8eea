#include "cmd/drill/drill.h"

#include "base/clock.h"
#include "plan/plan.h"

#include <string.h>

/* A point is a record of the journal. A run crashes after it has stored that something begins, and before it stores that
 * something has ended. These are the moments at which the journal and the machines differ.
 *
 * The leader of a cluster can be another machine in each repetition. So the name of a point has the number of an item among the
 * items of its step, and not its name. A resumed run reaches some records again, but each point counts once. */

struct crashes {
    struct arena *arena;
    struct map *reached; /* record, runbook and path → name of the point */
    struct map *counts;  /* record, runbook and step → size_t */
    struct val *points;  /* name → whether the step is repeatable */
    struct map *chosen;  /* the names at which the run crashes */
};

struct crashes *crashes_new(struct arena *a) {
    struct crashes *c = arena_new_of(a, struct crashes);
    *c = (struct crashes){.arena = a, .reached = map_new(a), .counts = map_new(a), .points = val_map_new(a),
                          .chosen = map_new(a)};
    return c;
}

const struct val *crashes_point(struct arena *a, const struct event *e, const struct run *r, bool is_stored) {
    const bool begins = (e->type == EV_STARTED && val_get(e->data, "with")) || e->type == EV_RECEIPT || e->type == EV_LOG;
    const bool has_succeeded = e->type == EV_ACTED && outcome_of(val_get_str(e->data, "outcome", NULL)) == OUT_OK;
    if (is_stored ? !begins : !has_succeeded && e->type != EV_RUN_ENDED)
        return NULL;
    const struct item *it = e->path ? run_item(r, e->path) : NULL;
    struct val *point = val_map_new(a);
    val_map_set(a, point, "runbook", val_str(a, r->rb->name));
    val_map_set(a, point, "record", val_str(a, event_infos[e->type].name));
    if (e->path)
        val_map_set(a, point, "step", val_str(a, e->path));
    val_map_set(a, point, "repeated", val_bool(a, has_succeeded && it && it->fan && it->fan->step->repeatable));
    return point;
}

const struct val *crashes_note(struct crashes *c, const struct val *point) {
    struct arena *a = c->arena;
    const char *kind = arena_printf(a, "%s %s", val_get_str(point, "record", ""), val_get_str(point, "runbook", ""));
    const char *path = val_get_str(point, "step", ""), *instance = arena_printf(a, "%s %s", kind, path);
    if (map_get(c->reached, instance))
        return NULL;
    const char *step = arena_printf(a, "%s %s", kind, path_use(a, path));
    size_t *count = map_get(c->counts, step);
    if (!count)
        map_put(c->counts, step, count = arena_new_of(a, size_t));
    char *name = arena_printf(a, "%s %zu", step, ++*count);
    map_put(c->reached, instance, name);
    val_map_set(a, c->points, name, val_bool(a, *count == 1 && val_get_bool(point, "repeated", false)));
    return map_get(c->chosen, name) ? point : NULL;
}

struct crashes *crashes_choose(struct arena *a, const struct crashes *collected, size_t n, uint64_t seed) {
    struct crashes *c = crashes_new(a);
    struct clock_virtual random;
    const char **names = arena_array(a, const char *, val_len(collected->points) + 1);
    size_t left = 0;
    clock_virtual_init(&random, 0, seed);
    for (size_t i = 0; i < val_len(collected->points); i++) {
        const struct val_pair *p = &collected->points->map.pairs[i];
        if (p->val->boolean)
            map_put(c->chosen, p->key, c);
        else
            names[left++] = p->key;
    }
    for (; n && left; n--) {
        const size_t i = (size_t)(random.base.random(&random.base) % left);
        map_put(c->chosen, names[i], c);
        names[i] = names[--left];
    }
    return map_count(c->chosen) ? c : NULL;
}
