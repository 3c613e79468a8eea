#include "ready/ready.h"

#include "runbook/site/clusters.h"
#include "store/walk.h"

#include <string.h>

/* Returns runbook → {passed, failed}: the seconds since its last success for this cluster, and since a later failure. */
static const struct val *read_run_ages(struct checker *k, const char *cluster, const char *runbook) {
    struct val *ages = val_map_new(k->arena);
    const char *why = NULL;
    const char *implied = k->app->site->nclusters == 1 ? cluster : ""; /* see runbook_recorded_cluster */
    struct run_walk w = {.store = journal_if_readable(k->app, &why), .ends = ENDS_BOTH, .err = err_new(k->arena)};
    while (w.store && !val_get(ages, "passed") && run_walk_next(&w)) {
        const char *text = w.run->summary;
        const struct event *first = text && strstr(text, runbook) ? event_of(w.arena, text) : NULL;
        if (!run_is_of_site(k->app, first) || strcmp(val_get_str(first->data, "cluster", implied), cluster) != 0 ||
            strcmp(val_get_str(first->data, "runbook", ""), runbook) != 0)
            continue;
        const struct event *last = event_of(w.arena, w.run->last);
        if (!last || last->type != EV_RUN_ENDED || val_get_int(last->data, "exit", 0) == EXIT_INTERRUPTED)
            continue;
        const char *way = strcmp(val_get_str(last->data, "outcome", ""), "ok") != 0 ? "failed" : "passed";
        if (!val_get(ages, way))
            val_map_set(k->arena, ages, way, val_int(k->arena, (k->report.began_at - last->at) / 1000));
    }
    if (w.store)
        w.store->ops->close(w.store);
    return run_walk_end(&w) && !why ? val_map_with(k->arena, NULL, runbook, ages) : NULL;
}

void backups_check(struct checker *k, const struct seen *s) {
    const struct site_cluster *c = s->part.cluster;
    if (!c || k->app->argc || !val_get(val_get(s->val, "state"), "backups"))
        return;
    const struct val *answer = val_get(val_get(val_get(s->val, "state"), "backups"), val_get_str(s->val, "leader", ""));
    const char *test = val_get_str(val_get(answer, "value"), "tested_by", NULL);
    const struct val *ages = test ? read_run_ages(k, c->name, test) : NULL;
    const struct val *review = cluster_call(c, "review_backups", s->val, ages, k->arena, k->app->err);
    if (!review)
        return;
    const struct val *warnings = val_get(review, "warnings");
    struct row *row = report_add_row(&k->report, (struct row){.part = c->name, .id = "backups", .title = "backups",
                                                              .note = val_get_str(review, "note", NULL)});
    for (size_t i = 0; i < val_len(warnings); i++)
        row_add_remark(&k->report, row,
                       (struct remark){.is_warning = true, .code = "backups", .before = val_cstr(val_at(warnings, i))}, NULL);
    if (val_get(review, "problem"))
        add_problem(k, row, "backups", "%s", val_get_str(review, "problem", ""));
    row->lacks_facts = val_get(review, "unchecked") != NULL;
    if (row->lacks_facts)
        add_unchecked(k, row, "backups", "%s", val_get_str(review, "unchecked", ""));
    row->why_uncovered = val_get_str(review, "headline", NULL);
    if (row->why_uncovered)
        val_map_set(k->arena, k->report.headlines, row->why_uncovered, val_null());
}
