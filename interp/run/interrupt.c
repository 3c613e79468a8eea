#include "run/interrupt.h"

#include "run/observe/change.h"
#include "steps/guard.h"

/* Must not read run->stopping, which is set only in the turn after the interrupt. */
bool interrupt_stops(const struct live *l) {
    return l->x->interrupts > (fan_is_cleanup(l->item->fan) ? 1 : 0);
}

void interrupt_stop_actions(struct exec *x) {
    struct runner *r = x->spec->runner;
    for (struct map_iter it = map_iter(x->lives); r->ops->stop && map_next(&it);) {
        const struct live *l = it.value;
        if (l->in_act && interrupt_stops(l))
            r->ops->stop(r, l->item->path);
    }
}

void interrupt_record_unbegun(struct live *l) {
    static const char message[] = "interrupted before its first change. The step counts as not begun";
    struct exec *x = l->x;
    struct val *d = event_data(x);
    field_str(x, d, "outcome", outcome_name(OUT_FAILED));
    field_str(x, d, "message", message);
    record_event(x, EV_ACTED, l->item->path, l->item->attempt, d);
    field_str(x, d, "cause", "interrupted");
    val_map_set(x->scratch, d, "again", val_bool(x->scratch, true));
    change_record_unsent(l);
    slot_free(l);
    record_event(x, EV_ENDED, l->item->path, l->item->attempt, d);
}
