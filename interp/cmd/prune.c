/* quorate runs --prune: deletes the old runs that no command needs. */
#include "cmd/cmd.h"

#include "base/clock.h"
#include "runbook/site/system.h"
#include "session/drilled.h"
#include "session/run_folder.h"
#include "store/spool.h"
#include "store/walk.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/json.h"

#include <string.h>
#include <unistd.h>

enum reason { KEEP_NONE, KEEP_YOUNG, KEEP_NEWEST, KEEP_UNFINISHED, KEEP_FACTS, KEEP_UNREADABLE, KEEP_IN_USE, NREASONS };

static const struct {
    const char *key, *text;
} reasons[NREASONS] = {
    [KEEP_YOUNG] = {"young", "not old enough"},
    [KEEP_NEWEST] = {"newest", "the newest run, success or drill of a runbook"},
    [KEEP_UNFINISHED] = {"unfinished", "unfinished or failed"},
    [KEEP_FACTS] = {"facts", "with promotions, attestations or fences"},
    [KEEP_UNREADABLE] = {"unreadable", "without readable records"},
    [KEEP_IN_USE] = {"in_use", "another process has used or deleted it meanwhile"},
};

/* The runs of one runbook for one cluster. */
struct series {
    const char *title;
    struct map *replacements;   /* the result of describe_job → int64_t *: the end of its newest successful run */
    int64_t run_at, success_at; /* the latest ends so far. An import or a resume can put a run out of their order */
    size_t deleted;
};

struct old_run {
    const char *id, *drill;
    int64_t records;
    struct series *series;
};

struct pruning {
    struct app *app;
    struct store *store;
    int64_t before; /* milliseconds since 1970 */
    struct map *series;
    struct map *kept_drills; /* the verdict of a drill needs all its runs */
    struct old_run *old;
    size_t nold, cap, kept[NREASONS];
    struct val *deleted;
};

/* The name or the path, as the operator typed it. The file of a name differs between checkouts and commits. */
static const char *find_asked(const struct val *first) {
    return val_get_str(first, "asked", val_get_str(first, "runbook", ""));
}

static bool is_routine(struct app *c, const struct val *first) {
    const char *word = arena_strdup(c->arena, find_asked(first)), *cluster = val_get_str(first, "cluster", NULL);
    if (path_stem_len(word)) {
        const char *folder = run_folder_find(c, first);
        word = path_join(c->arena, folder ? folder : val_get_str(first, "folder", "."), word);
    }
    const struct runbook *rb;
    return strcmp(word, "-") != 0 &&
           runbook_load_for(&c->loader, word, cluster ? arena_strdup(c->arena, cluster) : NULL, &rb, err_new(c->arena)) &&
           rb->routine;
}

static struct series *find_series(struct pruning *p, struct arena *scratch, const struct event *first) {
    struct arena *a = p->app->arena;
    const char *runbook = val_get_str(first->data, "runbook", "?"), *cluster = val_get_str(first->data, "cluster", "");
    const struct val *mark = drill_mark_of(first);
    const char *key = arena_printf(scratch, "%s\n%s\n%s\n%d\n%s\n%s\n%s", val_get_str(first->data, "site", "local"), runbook,
                                   cluster, val_get_bool(first->data, "real", true), val_get_str(mark, "part", ""),
                                   val_get_str(mark, "runbook", ""), val_get_str(val_get(first->data, "about"), "lock", ""));
    struct series *s = map_get(p->series, key);
    if (!s) {
        map_put(p->series, key, s = arena_new_of(a, struct series));
        s->title = arena_printf(a, "%s%s%s%s", runbook, *cluster ? ", cluster " : "", cluster, mark ? ", in drills" : "");
        s->replacements = map_new(a);
    }
    return s;
}

/* The backup of one database does not replace the failed one of another. Defaults do not count: they can have the time.
 * The place in the checkout stands for the folder, because CI has a new checkout for each run. */
static const char *describe_job(struct arena *a, const struct val *first) {
    const char *folder = val_get_str(val_get(first, "about"), "place", val_get_str(first, "folder", ""));
    struct buf b = BUF_INIT;
    buf_printf(&b, "%s\n%s\n", folder, find_asked(first));
    json_print(event_given_inputs(a, first), JSON_SORTED, &b);
    if (val_get(first, "limit"))
        json_print(val_get(first, "limit"), JSON_SORTED, &b);
    const char *job = arena_strndup(a, b.data, b.len);
    buf_done(&b);
    return job;
}

/* Later commands read these facts from each run (session/locks/memory.c). */
static bool has_facts(struct run_walk *w, const struct event *last) {
    struct store_record *records;
    size_t n;
    if (last->type == EV_RUN_ENDED)
        return val_len(val_get(last->data, "memory")) > 0;
    if (!w->store->ops->read(w->store, w->run->id, w->arena, &records, &n, err_new(w->arena)))
        return true;
    for (size_t i = 0; i < n; i++) {
        const struct event *e = event_of(w->arena, records[i].json);
        if (!e || val_get(e->data, "memory"))
            return true;
    }
    return false;
}

/* The newer runs of the series must have been judged. */
static enum reason judge(const struct pruning *p, struct run_walk *w, struct series *s, const struct event *first,
                         const struct event *last) {
    const bool is_success = last->type == EV_RUN_ENDED && val_get_int(last->data, "exit", EXIT_JOURNAL) == EXIT_DONE &&
                            outcome_of(val_get_str(last->data, "outcome", NULL)) == OUT_OK;
    const bool is_newest = last->at > (is_success ? s->success_at : s->run_at);
    if (last->at > s->run_at)
        s->run_at = last->at;
    if (is_success && is_newest)
        s->success_at = last->at;
    const char *job = describe_job(w->arena, first->data);
    int64_t *replaced_at = map_get(s->replacements, job);
    if (is_success && !replaced_at) {
        map_put(s->replacements, job, replaced_at = arena_new_of(p->app->arena, int64_t));
        *replaced_at = last->at;
    }
    if (last->at > p->before)
        return KEEP_YOUNG;
    if (is_newest)
        return KEEP_NEWEST;
    const bool is_repeated = replaced_at && *replaced_at > last->at;
    if (!(run_is_finished(last) || (is_repeated && is_routine(p->app, first->data))) ||
        !access(spool_path(w->arena, w->run->id), F_OK))
        return KEEP_UNFINISHED;
    return has_facts(w, last) ? KEEP_FACTS : KEEP_NONE;
}

static bool find_old(struct pruning *p) {
    struct arena *a = p->app->arena;
    struct run_walk w = {.store = p->store, .ends = ENDS_BOTH, .err = p->app->err};
    while (run_walk_next(&w)) {
        const struct event *first = event_of(w.arena, w.run->summary), *last = event_of(w.arena, w.run->last);
        if (!run_is_listed(p->app, first))
            continue;
        struct series *s = first && last ? find_series(p, w.arena, first) : NULL;
        const enum reason why = s ? judge(p, &w, s, first, last) : KEEP_UNREADABLE;
        const char *drill = val_get_str(drill_mark_of(first), "id", "");
        if (*drill && (why == KEEP_YOUNG || why == KEEP_NEWEST))
            map_put(p->kept_drills, drill, p);
        if (why == KEEP_NONE)
            *arena_push(a, p->old, p->nold, p->cap) =
                (struct old_run){arena_strdup(a, w.run->id), arena_strdup(a, drill), w.run->records, s};
        else
            p->kept[why]++;
    }
    return run_walk_end(&w);
}

/* A colleague can have begun to resume or undo the run since it was judged. */
static bool delete_unused(struct pruning *p, const struct old_run *r, bool *ret_is_deleted) {
    struct store *s = p->store;
    struct err *err = err_new(p->app->arena);
    *ret_is_deleted = p->app->opt.dry_run;
    if (p->app->opt.dry_run)
        return true;
    if (!s->ops->own(s, r->id, err)) {
        const bool is_in_use = !strcmp(err->first->code, "run-held");
        if (!is_in_use)
            err_add(p->app->err, mark_none(), "journal", "%s", err->first->message);
        return is_in_use;
    }
    const bool ok = s->ops->remove(s, r->id, r->records, ret_is_deleted, p->app->err);
    s->ops->disown(s, r->id);
    return ok;
}

/* The oldest first, so that a kill leaves the journal as a greater AGE would. */
static bool delete_old(struct pruning *p) {
    for (size_t i = p->nold; i--;) {
        const struct old_run *r = &p->old[i];
        bool is_deleted = false;
        if (map_get(p->kept_drills, r->drill)) {
            p->kept[KEEP_NEWEST]++;
            continue;
        }
        if (!delete_unused(p, r, &is_deleted))
            return false;
        p->kept[KEEP_IN_USE] += !is_deleted;
        r->series->deleted += is_deleted;
        if (is_deleted)
            val_list_add(p->app->arena, p->deleted, val_str(p->app->arena, r->id));
    }
    return true;
}

static void print_json(const struct pruning *p) {
    struct arena *a = p->app->arena;
    struct val *m = val_map_new(a), *kept = val_map_new(a);
    for (int i = KEEP_NONE + 1; i < NREASONS; i++)
        val_map_set(a, kept, reasons[i].key, val_int(a, (int64_t)p->kept[i]));
    val_map_set_text(a, m, "type", "prune");
    val_map_set(a, m, "dry_run", val_bool(a, p->app->opt.dry_run));
    val_map_set(a, m, "deleted", p->deleted);
    val_map_set(a, m, "kept", kept);
    json_version(stdout);
    out_json(stdout, m, JSON_COMPACT);
}

static void add_count(struct buf *b, const char *verb, size_t n, const char *text) {
    if (!n)
        return;
    buf_printf(b, "%s %zu run%s: ", verb, n, n == 1 ? "" : "s");
    buf_add_visible(b, text, strlen(text));
    buf_addc(b, '\n');
}

static void print_text(const struct pruning *p) {
    const bool is_dry = p->app->opt.dry_run;
    struct buf b = BUF_INIT;
    if (!val_len(p->deleted))
        buf_adds(&b, is_dry ? "would delete no run\n" : "deleted no run\n");
    for (struct map_iter it = map_iter(p->series); map_next(&it);) {
        const struct series *s = it.value;
        add_count(&b, is_dry ? "would delete" : "deleted", s->deleted, s->title);
    }
    for (int i = KEEP_NONE + 1; i < NREASONS; i++)
        add_count(&b, is_dry ? "would keep" : "kept", p->kept[i], reasons[i].text);
    out_buf(stdout, &b);
    buf_done(&b);
}

/* A misspelt --store must not create a journal. */
static bool open_existing(struct app *c, struct store **ret) {
    if (!app_language(c) || !journal_open(c, JOURNAL_READ, ret))
        return false;
    if (!*ret || c->opt.dry_run)
        return *ret != NULL;
    (*ret)->ops->close(*ret);
    c->loop = loop_new(clock_system());
    return journal_open(c, JOURNAL_WRITE, ret);
}

int runs_prune(struct app *c) {
    struct arena *a = c->arena;
    struct pruning p = {.app = c, .series = map_new(a), .kept_drills = map_new(a), .deleted = val_list_new(a)};
    int64_t age;
    if (!c->opt.prune || !duration_parse_typed(c->opt.prune, &age)) {
        err_add(c->err, mark_none(), "usage", "%s an age with a unit, such as 90d or 12h",
                c->opt.prune ? "--prune needs" : "--dry-run needs --prune and");
        return app_report(c);
    }
    const size_t digits = strspn(c->opt.prune, "0123456789. ");
    if (!strcmp(c->opt.prune + digits, "m")) { /* restic's --keep-within reads 6m as six months */
        err_add(c->err, mark_none(), "usage", "'%s' can mean minutes or months. Write days (90d) or minutes (30min)",
                c->opt.prune);
        return app_report(c);
    }
    if (!open_existing(c, &p.store))
        return app_report(c);
    p.before = clock_system()->wall_ms(clock_system()) - age;
    const bool ok = find_old(&p) && delete_old(&p);
    if (ok || val_len(p.deleted))
        (prints_json(c) ? print_json : print_text)(&p);
    fflush(stdout);
    const char *advice = ok && !c->opt.dry_run ? p.store->ops->shrink(p.store, a) : NULL;
    if (advice)
        out_printf(stderr, "quorate: %s\n", advice);
    p.store->ops->close(p.store);
    const int status = app_report(c);
    return ok ? status : EXIT_JOURNAL;
}
