/* Creates a new run in the journal, and records its plan and its first state. */
#include "run/engine_internal.h"

#include "plan/attest.h"
#include "run/ask/internal.h"
#include "run/contract.h"
#include "run/events/record.h"
#include "run/resume/sources.h"
#include "runbook/site/system.h"

bool run_start(struct exec *x) {
    const struct exec_spec *s = x->spec;
    const struct runbook *rb = s->plan->rb;
    if (s->plan_id ? !s->store->ops->create_from(s->store, s->run_id, s->plan_id, x->err)
                   : !s->store->ops->create(s->store, s->run_id, x->err))
        return false;
    struct val *d = event_data(x);
    char library[65];
    library_digest(s->ld->lib, library);
    field_str(x, d, "run", s->run_id);
    field_str(x, d, "runbook", rb->name);
    field_str(x, d, "version", rb->version);
    field_str(x, d, "file", rb->src->name);
    field_str(x, d, "digest", rb->digest);
    field_str(x, d, "library", library);
    field_str(x, d, "site", s->ld->site ? s->ld->site->name : NULL);
    field_str(x, d, "cluster", runbook_recorded_cluster(rb));
    field_str(x, d, "asked", s->asked);
    field_str(x, d, "folder", s->folder);
    val_map_set(x->scratch, d, "planned", record_lines(x->scratch, s->plan, false));
    if (val_len(s->plan->shown))
        val_map_set(x->scratch, d, "shown", s->plan->shown);
    if (s->plan->limit)
        val_map_set(x->scratch, d, "limit", s->plan->limit);
    val_map_set(x->scratch, d, "named", contract_names(x->scratch, s->plan));
    val_map_set(x->scratch, d, "steps", old_steps(x->scratch, rb, event_data(x)));
    val_map_set(x->scratch, d, "uses", record_uses(x->scratch, rb));
    if (s->feeds)
        val_map_set(x->scratch, d, "feeds", s->feeds);
    val_map_set(x->scratch, d, "inputs", s->plan->inputs);
    if (rb->vars)
        val_map_set(x->scratch, d, "vars", bind_vars(s->plan->bind));
    const struct val *attested = val_get(s->run, "attested");
    if (attested)
        val_map_set(x->scratch, d, "attested", attested);
    if (attest_allows_return(rb))
        val_map_set(x->scratch, d, "allows_return", val_bool(x->scratch, true));
    discard_add_names(x, d);
    const struct val *accepted = accepted_record(x->scratch, s->plan);
    if (accepted)
        val_map_set(x->scratch, d, "accepted", accepted);
    if (s->accepted && *s->accepted)
        val_map_set(x->scratch, d, "risks", risks_record(x->scratch, s->accepted));
    if (s->plan_id) {
        struct val *plan = event_data(x);
        field_str(x, plan, "id", s->plan_id);
        field_str(x, plan, "digest", s->plan_digest);
        val_map_set(x->scratch, d, "plan", plan);
    }
    val_map_set(x->scratch, d, "about", s->about);
    val_map_set(x->scratch, d, "real", val_bool(x->scratch, s->runner->real));
    record_event(x, EV_RUN_STARTED, NULL, 0, d);
    sources_record(x);
    note_attested(x);
    note_warnings(x, s->plan->warnings);
    for (size_t i = 0; i < val_len(accepted); i++) {
        const struct val_pair *p = &accepted->map.pairs[i];
        struct val *note = note_data(x, "risk", arena_printf(x->scratch, "accepted risk, %s: %s", p->key, val_cstr(p->val)));
        field_str(x, note, "rule", p->key);
        record_event(x, EV_NOTE, NULL, 0, note);
    }
    for (size_t i = 0; i < rb->nparts; i++) {
        const struct val *v = val_get(s->plan->before, rb->parts[i].name);
        if (v)
            record_part(x, rb->parts[i].name, v);
    }
    for (size_t i = 0; i < val_len(s->other_values); i++) {
        const struct val_pair *p = &s->other_values->map.pairs[i];
        if (map_get(s->other_parts, p->key) && !runbook_part(rb, p->key))
            record_part(x, p->key, p->val);
    }
    return true;
}
