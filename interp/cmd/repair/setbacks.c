#include "cmd/repair/repair.h"

#include "runbook/site/health.h"

#include <string.h>

/* A round that does not succeed ends the repair, with two exceptions. Its run can name a better runbook. And a member that cannot
 * be repaired must not keep the other members of a cluster down. The same holds for an application. */

static bool is_local(const struct repair *r) {
    const struct val *repair = val_at(val_get(r->seen, "repairs"), 0);
    const struct site_cluster *layer = site_layer(r->app->site, val_get_str(r->seen, "layer", NULL));
    return layer && (layer->is_health_entry || val_get(val_get(repair, "inputs"), "node"));
}

/* The repair of a cause must not keep that of the outage from running, if it fails or if --approve names only other runbooks. */
static bool is_only_cheaper(const struct repair *r, bool has_failed) {
    const char *runbook = val_get_str(val_at(val_get(r->seen, "repairs"), 0), "runbook", "");
    const bool has_other_choice = r->app->opt.approve_runbooks.n && !repair_chooses(r, runbook);
    return val_get_bool(r->seen, "explains", false) && (has_failed || has_other_choice);
}

const struct val *setback_fixes(struct repair *r, const struct task_of_round *task, const struct val *named) {
    struct val *fixes = val_list_new(r->arena);
    for (size_t i = 0; i < val_len(named); i++) {
        const struct val *fix = val_at(named, i);
        if (!val_get_bool(fix, "later", false) && strcmp(val_get_str(fix, "runbook", ""), task->runbook) != 0)
            val_list_add(r->arena, fixes, val_detach(r->arena, fix));
    }
    return fixes;
}

bool setback_add(struct repair *r, const struct val *fixes, const char *message, bool has_run) {
    struct arena *a = r->arena;
    const struct options *opt = &r->app->opt;
    const bool has_failed = r->status == EXIT_STEP || r->status == EXIT_REFUSED || r->status == EXIT_POSTCONDITION;
    const bool can_approve_other = (opt->yes || opt->approve_runbooks.n) && !repair_has_person() && !r->has_returned;
    const bool is_postponed = r->status == EXIT_APPROVAL && !has_run && can_approve_other;
    const bool lets_others_pass = (is_local(r) || is_only_cheaper(r, has_failed)) && val_get_bool(r->seen, "has_other", false);
    if (!(has_failed && val_len(fixes)) && !((has_failed || is_postponed) && lets_others_pass))
        return false;
    struct val *entry = val_map_new(a);
    val_map_set(a, entry, "layer", val_get(r->seen, "layer"));
    val_map_set(a, entry, "repairs", val_get(r->seen, "repairs"));
    val_map_set(a, entry, "fix", fixes ? fixes : val_null());
    val_map_set_text(a, entry, "advice", message ? with_period(a, message) : r->why);
    *arena_push(a, r->setbacks, r->nsetbacks, r->capsetbacks) = (struct setback){entry, is_postponed, r->status, r->why, r->next};
    if (!val_len(fixes)) {
        repair_print(r, "\n");
        repair_say(r, LOOK_WARN, "LEFT", arena_printf(a, "%s %s quorate repairs the other faults first.",
                                                      with_period(a, val_get_str(r->seen, "fault", "")), r->why));
    }
    r->next = val_list_new(a);
    (void)repair_stop(r, EXIT_DONE, NULL);
    return true;
}

const struct val *setback_entries(struct repair *r) {
    struct val *entries = val_list_new(r->arena);
    for (size_t i = 0; i < r->nsetbacks; i++)
        val_list_add(r->arena, entries, r->setbacks[i].entry);
    return entries;
}

bool setbacks_return(struct repair *r) {
    const size_t before = r->nsetbacks;
    r->nsetbacks = 0;
    for (size_t i = 0; i < before; i++)
        if (!r->setbacks[i].is_postponed)
            r->setbacks[r->nsetbacks++] = r->setbacks[i];
    r->has_returned |= r->nsetbacks < before;
    return r->nsetbacks < before;
}

const struct setback *setback_left(const struct repair *r) {
    for (size_t i = 0; i < r->nsetbacks; i++)
        if (!val_len(val_get(r->setbacks[i].entry, "fix")))
            return &r->setbacks[i];
    return NULL;
}
