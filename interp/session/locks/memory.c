#include "session/locks/lock.h"

#include "run/observe/memory.h"
#include "store/walk.h"

#include <string.h>

/* Finds the facts of earlier runs in the journal (run/observe/memory.h). The last record of a run has all facts that the run has changed.
 * So quorate reads the other records only if the run has no end. */

static void add_unended(struct memory *m, struct store *s, const char *id, struct arena *a) {
    struct store_record *records;
    size_t n;
    if (!s->ops->read(s, id, a, &records, &n, err_new(a)))
        return;
    for (size_t i = 0; i < n; i++) {
        const struct event *e = strstr(records[i].json, "\"memory\"") ? event_of(a, records[i].json) : NULL;
        if (e && e->type == EV_OBSERVED && val_get(e->data, "memory"))
            memory_add(m, val_get_str(e->data, "part", ""), val_get(e->data, "memory"));
    }
}

static bool add_run(struct app *c, struct run_walk *w) {
    struct store_run run = *w->run;
    const struct event *last = event_of(w->arena, run.last);
    const bool has_ended = last && last->type == EV_RUN_ENDED;
    const struct val *clusters = has_ended ? val_get(last->data, "memory") : NULL;
    if (has_ended && !val_is(clusters, VAL_MAP))
        return true;
    if (!w->store->ops->ends(w->store, &run, 1, ENDS_BOTH, w->arena, w->err))
        return false;
    if (!run_is_of_site(c, event_of(w->arena, run.summary)))
        return true;
    for (size_t i = 0; i < val_len(clusters); i++)
        memory_add(c->runner->memory, clusters->map.pairs[i].key, clusters->map.pairs[i].val);
    if (!has_ended)
        add_unended(c->runner->memory, w->store, run.id, w->arena);
    return true;
}

static bool add_runs(struct app *c, struct store *s, struct err *err) {
    struct run_walk w = {.store = s, .ends = ENDS_LAST, .err = err};
    bool ok = true;
    while (ok && run_walk_next(&w))
        ok = add_run(c, &w);
    return run_walk_end(&w) && ok;
}

/* A plan and a diagnosis must also work while the journal is down. A run reads the journal again. */
static void read_journal(void *ud) {
    struct app *c = ud;
    const char *why = NULL;
    struct err *errors = err_new(c->arena);
    struct store *s = journal_if_readable(c, &why);
    if (s && !add_runs(c, s, errors))
        why = errors->first->message;
    if (s)
        s->ops->close(s);
    if (why)
        err_warn(c->err, mark_none(), "journal", "quorate could not read earlier promotions, attestations and fences: %s", why);
}

void memory_open(struct app *c) {
    const struct memory_spec spec = {.loop = c->loop, .shells = c->task_world.shells, .user = user_name(),
                                     .read_journal = read_journal, .ud = c};
    c->runner->memory = c->site->nclusters ? memory_new(c->arena, &spec) : NULL;
}

bool memory_begin(struct app *c, const struct execution *e, struct quorum_lock *members) {
    if (!c->runner->memory)
        return true;
    memory_begin_run(c->runner->memory, e->run_id, c->drill ? NULL : members); /* a drill leaves no facts on the members */
    return add_runs(c, e->store, c->err);
}

void memory_end(struct app *c) {
    const struct memory *m = c->runner->memory;
    while (m && memory_is_writing(m) && loop_once(c->loop))
        ;
    const char *failure = m ? memory_failure(m) : NULL;
    if (!failure)
        return;
    struct buf b = BUF_INIT;
    buf_adds(&b, "quorate: no member could store the promotions, attestations and fences of this run (");
    lock_visible(&b, failure);
    buf_adds(&b, "). Only commands with this journal know them\n");
    lock_say(&b);
    buf_done(&b);
}
