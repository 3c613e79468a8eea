#include "ui/run/screens.h"

#include "ui/plan/tree.h"
#include "value/files.h"

#include <string.h>

/* Whether later steps read the output, so it is not meant for people. A step that names its copies can also print warnings. */
static bool prints_data(struct arena *a, const struct step *st) {
    for (size_t i = 0; i < st->noutputs; i++)
        if (!strcmp(st->outputs[i].name, "kept"))
            return false;
    return map_get(st->in->read_steps, arena_printf(a, "%s.stdout", st->id)) != NULL;
}

bool event_is_detail(struct arena *a, const struct live_spec *spec, const struct event *e, const struct run *r) {
    const struct item *it = e->path ? run_item(r, e->path) : NULL;
    const struct fan *fan = it ? it->fan : e->path ? run_fan(r, e->path) : NULL;
    if (!fan || !files_has_embedded(spec->files, fan->step->in->src) || (it && it->undoing))
        return false;
    const struct step *st = fan->step;
    const struct plan_row *row = spec->tree ? plan_tree_find(spec->tree, e->path) : NULL;
    const bool is_listed = row && (!row->is_hidden || row->is_joined);
    const bool is_group = st->nchildren || st->sub, only_reads = st->kind == STEP_WAIT || st->kind == STEP_PROBE;
    /* A step that the plan has not expected always gets its line. A resumed run has no plan. */
    const bool is_minor = row ? !is_listed && !row->spare : (is_group && !step_has_gate(st)) || (only_reads && spec->tree);
    const bool is_idle_skip = !is_listed || row->spare;
    const char *outcome = val_get_str(e->data, "outcome", "");
    switch (e->type) {
    case EV_OPENED:
        return true;
    case EV_SKIPPED:
        if (!strcmp(val_get_str(e->data, "cause", ""), "needs"))
            return true; /* the summary counts the steps that a failure or a pause has kept from running */
        return is_idle_skip && !(spec->tree && plan_tree_find_loop(spec->tree, e->path)) &&
               !val_get_bool(e->data, "blocked", false) && !fan->claimed;
    case EV_STARTED:
        return is_minor && e->attempt == 1 && !val_get(e->data, "note");
    case EV_ENDED:
        if (outcome_of(outcome) == OUT_SKIPPED)
            return is_idle_skip && !val_get(e->data, "cause") && (!step_explains_skip(st) || (row && !is_listed));
        return is_minor && outcome_of(outcome) == OUT_OK && e->attempt <= 1;
    case EV_CLEANUP:
        return !strcmp(outcome, "ok");
    case EV_LOG:
        return prints_data(a, st);
    default:
        return false;
    }
}
