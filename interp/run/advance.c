#include "run/secret/secret.h"

#include "run/observe/internal.h"

#include <string.h>

/* ---- a step and its items ---- */

void leave_out(struct exec *x, const struct fan *f, const char *cause, const char *why) {
    struct val *d = event_data(x);
    field_str(x, d, "why", why);
    field_str(x, d, "cause", cause);
    if (!strcmp(cause, "needs") || !strcmp(cause, "error"))
        val_map_set(x->scratch, d, "blocked", val_bool(x->scratch, true));
    record_event(x, EV_SKIPPED, f->path, 0, d);
}

/* Opens or skips a step that no longer waits for other steps. Skips the step in these cases: a needed step blocks it (see fan_blocks),
 * `if` is false, the list is empty, or `if` or the list cannot be evaluated. */
static void open_or_skip(struct exec *x, struct fan *f) {
    struct arena *a = x->scratch;
    if (f->failed_need) {
        const bool unknown = f->failed_need->outcome == OUT_UNKNOWN;
        leave_out(x, f, "needs", arena_printf(a, unknown ? "it needs '%s', whose outcome is unknown" : "it needs '%s', which did not succeed", f->failed_need->step->id));
        return;
    }
    struct evaluated r = eval_if(&x->ev, origin_of_fan(f));
    const char *cause = r.ok ? "empty" : "if";
    if (r.ok)
        r = eval_items(&x->ev, origin_of_fan(f));
    if (!r.ok) {
        leave_out(x, f, r.status != CALL_OK ? "error" : cause, r.why);
        return;
    }
    struct val *d = event_data(x);
    if (r.value)
        val_map_set(a, d, "items", r.value);
    record_event(x, EV_OPENED, f->path, 0, d);
}

static void fan_fill(struct exec *x, struct fan *f) {
    for (size_t i = 0; x->spec->resume && i < f->begun && f->status == FAN_OPEN; i++)
        if (f->items[i].status == ITEM_NEW)
            begin(live_of(x, &f->items[i])); /* in a resumed run, earlier items can be in ITEM_NEW again */
    while (fan_may_begin(f) && !closed(x, f)) {
        struct item *it = &f->items[f->begun++];
        begin(live_of(x, it));
    }
}

void fan_advance(struct exec *x, struct fan *f) {
    if (f->status == FAN_OPEN)
        fan_fill(x, f);
    else if (fan_is_due(f) && !closed(x, f) && !secrets_hold_back_fan(x, f) && (f->failed_need || !readings_refresh_fan(x, f)))
        open_or_skip(x, f);
}

static void await_retry(struct live *l) {
    live_timer(l, retry_delay(l->item->fan->step, l->item->retries - 1), begin_attempt);
}

static void item_advance(struct exec *x, struct item *it) {
    if (!it->fan)
        return; /* exec.c checks the root item at the end of each turn */
    struct live *l = live_of(x, it);
    switch (it->status) {
    case ITEM_NEW:
        begin(l);
        break;
    case ITEM_ACTED:
        if (!secrets_hold_back(l, after_act))
            after_act(l);
        break;
    case ITEM_INSIDE:
        if (it->inside_over && !l->probes && !l->next && !secrets_hold_back(l, group_over))
            group_over(l);
        break;
    case ITEM_RETRYING:
        if (left_behind(x, it->fan))
            end_item(l, OUT_FAILED, NULL, it->message, NULL);
        else if (!secrets_hold_back(l, await_retry))
            await_retry(l);
        break;
    case ITEM_ASKED:
    case ITEM_ACTING:
    case ITEM_OVER:
        break;
    }
}

void advance(struct exec *x) {
    struct run *r = x->run;
    do {
        for (size_t i = 0; i < r->agenda.n; i++) { /* the list can grow during the loop */
            const struct touched t = r->agenda.touched[i];
            if (t.fan)
                fan_advance(x, t.fan);
            else
                item_advance(x, t.item);
        }
        r->agenda.n = 0;
        if (x->slots_freed)
            queue_retry(x);
    } while (r->agenda.n || secrets_advance(x) || guards_advance(x));
}
