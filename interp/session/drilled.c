#include "session/drilled.h"

#include "store/walk.h"

#include <string.h>

const struct val *drill_mark_of(const struct event *first) {
    return first ? val_get(val_get(first->data, "about"), "drill") : NULL;
}

bool drill_is_foreign(const struct app *c, const struct event *first) {
    return drill_mark_of(first) && !val_get(c->site->doc, "drills");
}

struct verdict {
    const char *drill; /* the ID of the newest drill of the runbook */
    const struct event *first; /* of its newest run */
    int64_t at;        /* 0: a case of this drill has not passed */
};

/* `verify` is the last run of a case, and begins only if all expectations hold. So the newest runs come first here. */
static void judge_runs(struct arena *a, struct run_walk *w, struct map *verdicts) {
    struct val *passed = val_map_new(a); /* trial → time */
    while (run_walk_next(w)) {
        const char *text = w->run->summary;
        const struct event *first = text && strstr(text, "\"drill\"") ? event_of(w->arena, text) : NULL;
        const struct val *mark = drill_mark_of(first);
        const char *part = val_get_str(mark, "part", ""), *trial = val_get_str(mark, "trial", "");
        const struct event *last = strcmp(part, "verify") != 0 ? NULL : event_of(w->arena, w->run->last);
        if (last && last->type == EV_RUN_ENDED && val_get_int(last->data, "exit", -1) == EXIT_DONE)
            val_map_set(a, passed, arena_strdup(a, trial), val_int(a, last->at));
        /* a refused plan leaves no run, so `break` stands for its runbook */
        const char *runbook = !strcmp(part, "run") ? val_get_str(first->data, "runbook", NULL)
                                                   : val_get_str(strcmp(part, "break") != 0 ? NULL : mark, "runbook", NULL);
        const int64_t at = val_get_int(passed, trial, 0);
        if (!runbook || (at && strcmp(part, "run") != 0))
            continue;
        struct verdict *v = map_get(verdicts, runbook);
        if (!v) {
            map_put(verdicts, runbook, v = arena_new_of(a, struct verdict));
            *v = (struct verdict){.drill = arena_strdup(a, val_get_str(mark, "id", "")), .first = event_of(a, text), .at = at};
        }
        if (!at && !strcmp(v->drill, val_get_str(mark, "id", "")))
            v->at = 0;
    }
}

const struct val *drilled_times(struct app *c) {
    struct val *times = val_map_new(c->arena);
    struct store *s = journal_if_readable(c, NULL);
    struct arena *a = arena_new();
    struct map *verdicts = map_new(a);
    struct run_walk w = {.store = s, .ends = ENDS_BOTH, .err = err_new(a)};
    if (s)
        judge_runs(a, &w, verdicts);
    const bool is_read = run_walk_end(&w);
    c->loader.takes_any_cluster = true;
    for (struct map_iter it = map_iter(verdicts); is_read && map_next(&it);) {
        const struct verdict *v = it.value;
        if (v->at && runbook_then(c, v->first))
            val_map_set(c->arena, times, arena_strdup(c->arena, it.key), val_int(c->arena, v->at));
    }
    c->loader.takes_any_cluster = false;
    if (s)
        s->ops->close(s);
    arena_free(a);
    return times;
}
