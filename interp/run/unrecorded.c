#include "run/engine_internal.h"

#include "run/events/record.h"
#include "run/observe/change.h"
#include "store/spool.h"
#include "value/suggest.h"

#include <string.h>

const char **printed(struct arena *a, const struct event *const *events, size_t n) {
    const char **texts = arena_array(a, const char *, n + 1);
    for (size_t i = 0; i < n; i++) {
        struct buf b = BUF_INIT;
        event_print(events[i], &b);
        texts[i] = arena_strndup(a, b.data, b.len);
        buf_done(&b);
    }
    return texts;
}

static const char not_begun[] = "the journal failed before the action began";

/* Each call writes small blocks, and stops after the first incomplete block. Stopping early saves time if the disk is full and an action prints many lines. */
void keep_unrecorded(struct exec *x, const struct event *const *events, size_t n) {
    enum { few = 64 };
    size_t at = 0, kept = few;
    if (n) {
        x->unkept = mem_realloc(x->unkept, (x->nunkept + n) * sizeof *x->unkept);
        memcpy(x->unkept + x->nunkept, events, n * sizeof *events);
        x->nunkept += n;
    }
    while (x->spec->runner->real && kept == few && at < x->nunkept) {
        struct arena *a = arena_new();
        const size_t some = x->nunkept - at < few ? x->nunkept - at : few;
        kept = spool_write(x->run->id, x->recorded, printed(a, x->unkept + at, some), some, err_new(a));
        at += kept;
        x->recorded += (int64_t)kept;
        arena_free(a);
    }
    if (at && !x->spooled)
        diag_note(x->err, x->err->last, "later records are kept in %s. To add them to the journal: %s",
                  spool_path(x->arena, x->run->id), suggest(x->arena, "resume", x->run->id, NULL));
    x->spooled |= at > 0;
    x->nunkept -= at;
    if (at)
        memmove(x->unkept, x->unkept + at, x->nunkept * sizeof *x->unkept);
}

void tell_unkept(struct exec *x) {
    for (size_t i = 0; i < x->nunkept; i++) {
        const struct event *e = x->unkept[i];
        if (e->type == EV_ACTED && strcmp(val_get_str(e->data, "message", ""), not_begun) != 0)
            diag_note(x->err, x->err->last, "not recorded: the outcome of '%s' is %s", e->path, val_get_str(e->data, "outcome", "?"));
    }
}

void never_begun(struct exec *x, const struct event *const *events, size_t n) {
    for (size_t i = 0; i < n; i++) {
        const struct item *it = events[i]->type == EV_STARTED ? run_item(x->run, events[i]->path) : NULL;
        if (!it || it->status != ITEM_ACTING || it->fan->step->kind == STEP_WAIT)
            continue;
        struct val *acted = event_data(x), *ended = event_data(x);
        field_str(x, acted, "outcome", outcome_name(OUT_UNKNOWN));
        field_str(x, acted, "message", not_begun);
        record_event(x, EV_ACTED, it->path, it->attempt, acted);
        field_str(x, ended, "outcome", outcome_name(OUT_UNKNOWN));
        field_str(x, ended, "message", not_begun);
        val_map_set(x->scratch, ended, "again", val_bool(x->scratch, true));
        change_record_unsent(live_of(x, run_item(x->run, it->path)));
        record_event(x, EV_ENDED, it->path, it->attempt, ended);
    }
}
