#include "cmd/cmd.h"

#include "base/clock.h"
#include "store/store.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/suggest.h"

#include <string.h>
#include <time.h>

static struct run *fold_begin(struct app *c, const struct event *first, const char *id) {
    const struct runbook *rb = runbook_then(c, first);
    if (rb)
        return run_new(c->arena, id, rb);
    out_printf(stderr, "quorate: the runbook %s has changed or cannot be loaded, so the events are shown as they were recorded\n",
               val_get_str(first->data, "runbook", ""));
    return NULL;
}

static void show_open(struct app *c, struct store *s, const char *id, const struct map *open) {
    const struct store_owner *by = NULL;
    if (!s->ops->owner(s, id, c->arena, &by, err_new(c->arena)))
        out_adds(stdout, "\nThis run has not ended: it is still running, or its process died.\n");
    else if (by)
        out_printf(stdout, "\nThis run has not ended: it is in use by %s.\n", owner_text(c->arena, by));
    else
        out_printf(stdout, "\nThis run ended abnormally: its process died%s. To continue it: %s\n",
                   s->shared ? " or cannot reach the journal" : "", suggest(c->arena, "resume", id, NULL));
    for (struct map_iter it = map_iter(open); map_next(&it);)
        if (*(bool *)it.value)
            out_printf(stdout, "  the step %s started, but did not end%s\n", it.key, by ? "" : ", so its outcome is unknown");
}

static void show_next(const struct run *r) {
    struct buf b = BUF_INIT;
    if (val_get_bool(r->started, "real", true))
        next_print(r, &b);
    if (b.len)
        out_adds(stdout, "\n");
    out_buf(stdout, &b);
    buf_done(&b);
}

struct viewer {
    struct app *app;
    struct store *store;
    const char *id;
    size_t printed;           /* the number of records */
    const struct event *last; /* NULL if the record is missing or unreadable */
    struct run *run;          /* NULL: the records do not fit the present runbook */
    struct map *open;         /* path → whether the step has begun and not ended */
};

static void print_event(struct viewer *v, const struct event *e) {
    struct app *c = v->app;
    if (!v->printed)
        v->run = fold_begin(c, e, v->id);
    if (v->run && !run_apply(v->run, e, err_new(c->arena)))
        v->run = NULL;
    if (e->path && (e->type == EV_STARTED || e->type == EV_ENDED)) {
        bool *is_open = arena_new_of(c->arena, bool);
        *is_open = e->type == EV_STARTED;
        map_put(v->open, e->path, is_open);
    }
    struct buf b = BUF_INIT;
    event_line(e, v->run, c->style, c->opt.verbose, &b);
    out_buf(stdout, &b);
    buf_done(&b);
}

/* corrected: replaces the record, or NULL. */
static void print_json(const struct store_record *record, const struct event *corrected) {
    struct buf b = BUF_INIT;
    if (corrected)
        event_print(corrected, &b);
    else
        buf_add(&b, record->json, record->len);
    out_record(stdout, b.data, b.len);
    out_adds(stdout, "\n");
    buf_done(&b);
}

/* Prints the records that are new. With -o json, a record need not be readable. */
static bool print_records(struct viewer *v, const struct store_record *all, size_t total) {
    struct app *c = v->app;
    if (total <= v->printed)
        return true;
    const struct store_record *records = all + v->printed;
    const size_t n = total - v->printed;
    struct event **events = arena_array(c->arena, struct event *, n), **corrected = arena_array(c->arena, struct event *, n);
    struct err *errors = prints_json(c) ? err_new(c->arena) : c->err;
    bool is_parsed = true;
    for (size_t i = 0; is_parsed && i < n; i++) /* an event refers to its text, which must outlive the caller's arena */
        is_parsed = event_parse(c->arena, arena_strndup(c->arena, records[i].json, records[i].len), records[i].len, &events[i],
                                errors);
    if (!is_parsed && !prints_json(c))
        return false;
    memcpy(corrected, events, n * sizeof *events);
    if (is_parsed && !v->printed)
        correct_ends(c, corrected, n);
    for (size_t i = 0; i < n; i++, v->printed++)
        if (prints_json(c))
            print_json(&records[i], corrected[i] != events[i] ? corrected[i] : NULL);
        else
            print_event(v, corrected[i]);
    v->last = is_parsed ? corrected[n - 1] : NULL;
    return true;
}

/* Asks for the owner before the records, so that the last records of a process that ends meanwhile are not missed. A large
 * journal is read less often. */
static bool follow(struct viewer *v) {
    enum { shortest_pause_ms = 250, longest_pause_ms = 10 * 1000, pause_per_ms = 10 };
    struct store *s = v->store;
    struct clock *clock = clock_system();
    for (bool is_running = true; is_running && !fflush(stdout) && !ferror(stdout);) {
        struct arena *a = arena_new();
        const int64_t began = clock->wall_ms(clock);
        const struct store_owner *by = NULL;
        struct store_record *records;
        size_t n;
        const bool ok = s->ops->owner(s, v->id, a, &by, v->app->err) && s->ops->read(s, v->id, a, &records, &n, v->app->err) &&
                        print_records(v, records, n);
        is_running = by != NULL;
        arena_free(a);
        if (!ok)
            return false;
        int64_t ms = (clock->wall_ms(clock) - began) * pause_per_ms;
        ms = ms < shortest_pause_ms ? shortest_pause_ms : ms;
        ms = ms > longest_pause_ms ? longest_pause_ms : ms;
        if (is_running && !fflush(stdout))
            nanosleep(&(struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000}, NULL);
    }
    return true;
}

static bool show_run(struct app *c, struct store *s, const char *word) {
    struct viewer v = {.app = c, .store = s, .open = map_new(c->arena)};
    struct store_record *records;
    size_t n;
    if (!find_run(c, s, word, &v.id) || !read_records(c, s, v.id, false, &records, &n))
        return false;
    if (prints_json(c))
        json_version(stdout);
    if (!print_records(&v, records, n) || (c->opt.follow && !follow(&v)))
        return false;
    if (prints_json(c))
        return true;
    if (!v.last)
        no_records(c, v.id);
    else if (v.last->type != EV_RUN_ENDED)
        show_open(c, s, v.id, v.open);
    else if (v.run)
        show_next(v.run);
    return v.last != NULL;
}

int cmd_show(struct app *c) {
    struct store *s = NULL;
    if (!app_language(c) || !journal_open(c, JOURNAL_READ, &s))
        return app_report(c);
    if (!s)
        return EXIT_INVALID;
    const bool ok = show_run(c, s, c->argv[0]);
    s->ops->close(s);
    const int status = app_report(c);
    if (ok)
        return EXIT_DONE;
    return status ? status : EXIT_INVALID;
}
