#include "run/engine_internal.h"

#include "run/observe/memory.h"

static void publish(struct live *l, void *arg) {
    (void)arg;
    memory_publish(l->x->spec->runner->memory);
}

void record_part(struct exec *x, const char *part, const struct val *value) {
    struct memory *memory = x->spec->runner->memory;
    const struct site_cluster *cluster = memory ? site_cluster(x->spec->ld->site, part) : NULL;
    const struct val *facts = cluster ? memory_update(memory, cluster, value) : NULL;
    struct val *d = event_data(x);
    field_str(x, d, "part", part);
    val_map_set(x->scratch, d, "value", value);
    if (facts)
        val_map_set(x->scratch, d, "memory", facts);
    record_event(x, EV_OBSERVED, NULL, 0, d);
    if (cluster) /* also for a member that has missed a change */
        after_commit(live_of(x, &x->run->root), publish, NULL);
}
