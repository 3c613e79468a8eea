#include "cmd/cmd.h"

#include "base/clock.h"
#include "session/drilled.h"
#include "store/spool.h"
#include "store/walk.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/json.h"
#include "value/suggest.h"

#include <stdlib.h>
#include <string.h>

/* Whether this record could name the wrong step as the cause of the failure. Only versions up to 0.1.0 wrote records with this mistake. These records
 * have no `step`. */
static bool may_blame_another(const struct event *e) {
    return e->type == EV_RUN_ENDED && val_get_int(e->data, "exit", EXIT_DONE) == EXIT_STEP && !val_get(e->data, "step");
}

void correct_ends(struct app *c, struct event **events, size_t n) {
    bool any = false;
    for (size_t i = 0; i < n; i++)
        any |= may_blame_another(events[i]);
    const struct runbook *rb = any ? runbook_then(c, events[0]) : NULL;
    struct run *r = rb ? run_new(c->arena, "", rb) : NULL;
    for (size_t i = 0; r && i < n && run_apply(r, events[i], err_new(c->arena)); i++) {
        const struct blame b = may_blame_another(events[i]) ? run_blame_corrected(r) : (struct blame){0};
        if (!b.path)
            continue;
        struct event *e = arena_new_of(c->arena, struct event);
        *e = *events[i];
        e->data = val_map_with(c->arena, e->data, "message", val_printf(c->arena, "'%s': %s", b.path, b.why));
        e->data = val_map_with(c->arena, e->data, "step", val_str(c->arena, b.path));
        events[i] = e;
    }
}

/* Returns the last record of a run. If this record could name the wrong step, returns a corrected copy. */
static const struct event *last_corrected(struct app *c, struct store *s, const char *id, const struct event *last) {
    struct event **events;
    size_t n;
    if (!may_blame_another(last) || !read_events(c, s, id, &events, &n) || !n)
        return last;
    correct_ends(c, events, n);
    return events[n - 1];
}

static bool has_site(const struct app *c) {
    return c->site && c->site->src;
}

/* Without a site file, the command has no site that could select runs. A run without a readable record may be of any site. */
bool run_is_listed(const struct app *c, const struct event *first) {
    return !first || !has_site(c) ||
           (!strcmp(val_get_str(first->data, "site", "local"), c->site->name) && !drill_is_foreign(c, first));
}

/* Returns "USER@HOST". */
static const char *starter_of(struct arena *a, const struct event *first) {
    const struct val *about = val_get(first->data, "about");
    return arena_printf(a, "%s@%s", val_get_str(about, "user", "?"), val_get_str(about, "host", "?"));
}

static void add_origin(struct arena *a, struct val *m, const struct event *first) {
    const struct val *about = val_get(first->data, "about");
    const char *const keys[] = {"site", "user", "host"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const char *text = val_get_str(i ? about : first->data, keys[i], NULL);
        if (text)
            val_map_set(a, m, keys[i], val_str(a, text));
    }
}

static void print_run(struct app *c, const struct run_walk *w, const struct event *first, bool json) {
    struct arena *a = w->arena;
    struct store *s = w->store;
    const struct store_run *r = w->run;
    struct err *quiet = err_new(a);
    const struct event *last = event_of(a, r->last);
    const bool ok = first && last;
    const bool ended = ok && last->type == EV_RUN_ENDED;
    const char *outcome = !r->records ? "no records" : !ok ? "unreadable" : ended ? val_get_str(last->data, "outcome", "?") : "no end";
    const struct store_owner *by = NULL;
    const bool is_running = ok && !ended && s->ops->owner(s, r->id, a, &by, quiet) && by && owner_life(by) != OWNER_GONE;
    if (json) {
        struct val *m = val_map_new(a);
        val_map_set(a, m, "type", val_str(a, "run"));
        val_map_set(a, m, "run", val_str(a, r->id));
        val_map_set(a, m, "outcome", val_str(a, outcome));
        val_map_set(a, m, "records", val_int(a, r->records));
        if (ok) {
            val_map_set(a, m, "runbook", val_str(a, val_get_str(first->data, "runbook", "?")));
            val_map_set(a, m, "started", val_int(a, first->at));
            add_origin(a, m, first);
        }
        if (is_running)
            val_map_set(a, m, "running", val_bool(a, true));
        if (ended)
            val_map_set(a, m, "exit", val_int(a, val_get_int(last->data, "exit", EXIT_JOURNAL)));
        out_json(stdout, m, JSON_COMPACT);
        return;
    }
    if (ended)
        last = last_corrected(c, s, r->id, last);
    struct buf b = BUF_INIT;
    style_add(&b, c->style, LOOK_BOLD, r->id, 22);
    style_add(&b, c->style, LOOK_PLAIN, ok ? time_text(a, first->at) : "", 22);
    if (is_running)
        style_add(&b, c->style, LOOK_WARN, "running", 11);
    else if (ended && (event_is_pause(last) || val_get_int(last->data, "exit", 0) == EXIT_POSTCONDITION))
        style_add(&b, c->style, LOOK_WARN, event_outcome_word(last), 11);
    else
        style_add(&b, c->style, ended && !val_get_int(last->data, "exit", EXIT_JOURNAL) ? LOOK_GOOD : LOOK_BAD, outcome, 11);
    style_add(&b, c->style, LOOK_PLAIN, ok ? val_get_str(first->data, "runbook", "?") : "", 28);
    const char *site = ok && !has_site(c) ? val_get_str(first->data, "site", "local") : "local";
    const char *where = strcmp(site, "local") ? arena_printf(a, " for %s", site) : "";
    style_add(&b, c->style, LOOK_PLAIN, ok ? arena_printf(a, "by %s%s  ", starter_of(a, first), where) : "", 0);
    style_add(&b, c->style, LOOK_DIM, ended ? val_get_str(last->data, "message", "") : "", 0);
    out_printf(stdout, "%s\n", b.data);
    buf_done(&b);
}

int cmd_runs(struct app *c) {
    struct store *s = NULL;
    if (c->opt.prune || c->opt.dry_run)
        return runs_prune(c);
    if (!app_language(c) || !journal_open(c, JOURNAL_READ, &s))
        return app_report(c);
    if (!s)
        return EXIT_DONE;
    const bool json = prints_json(c);
    c->loader.cache = map_new(c->arena); /* many runs use the same runbooks */
    struct run_walk w = {.store = s, .ends = ENDS_BOTH, .err = c->err};
    bool has_run = run_walk_next(&w);
    if (json && !c->err->nerrors)
        json_version(stdout);
    size_t n = 0, others = 0;
    for (; has_run; has_run = run_walk_next(&w), n++) {
        const struct event *first = event_of(w.arena, w.run->summary);
        if (run_is_listed(c, first))
            print_run(c, &w, first, json);
        else
            others++;
    }
    if (!run_walk_end(&w)) {
        app_report(c);
        s->ops->close(s);
        return EXIT_JOURNAL;
    }
    if (n && others == n)
        out_printf(stderr, "quorate: the journal %s has only runs of other sites than %s\n", s->url, c->site->name);
    if (!n)
        out_printf(stderr, "quorate: the journal %s has no runs yet\n", s->url);
    if (!n && journal_others(c))
        out_printf(stderr, "quorate: %s\n", journal_others(c));
    s->ops->close(s);
    return EXIT_DONE;
}

/* ---- reading a run ---- */

/* *ret_id is NULL if the site has no run. */
static bool find_newest(struct app *c, struct store *s, const char **ret_id) {
    struct run_walk w = {.store = s, .ends = ENDS_BOTH, .err = c->err};
    for (*ret_id = NULL; !*ret_id && run_walk_next(&w);)
        if (run_is_listed(c, event_of(w.arena, w.run->summary)))
            *ret_id = arena_strdup(c->arena, w.run->id);
    return run_walk_end(&w);
}

bool find_run(struct app *c, struct store *s, const char *word, const char **ret_id) {
    struct store_run *runs;
    size_t n;
    const bool is_last = !strcmp(word, "last");
    if (is_last && !find_newest(c, s, ret_id))
        return false;
    if (is_last && *ret_id)
        return true;
    if (!s->ops->runs(s, c->arena, &runs, &n, c->err))
        return false;
    const char **names = arena_array(c->arena, const char *, n + 1);
    for (size_t i = 0; i < n; i++) {
        names[i] = *ret_id = runs[i].id;
        if (!is_last && !strcmp(runs[i].id, word))
            return true;
    }
    const bool names_site = c->opt.site || (getenv("QUORATE_SITE") && *getenv("QUORATE_SITE"));
    if (n && is_last && c->opt.store && !names_site) { /* the user has chosen the journal, for example for an imported run */
        *ret_id = runs[0].id;
        return true;
    }
    if (n && is_last) {
        struct diag *d = err_add(c->err, mark_none(), "unknown-run", "the journal %s has no run of the site %s", s->url,
                                 c->site->name);
        diag_hint(c->err, d, "for a run of another site, give its site file with --site FILE, or name the run's ID");
        return false;
    }
    struct diag *d = n ? err_add(c->err, mark_none(), "unknown-run", "the journal %s has no run '%s'", s->url, word)
                       : err_add(c->err, mark_none(), "unknown-run", "the journal %s has no runs yet", s->url);
    if (n)
        diag_accepted(c->err, d, word, names, n);
    if (!d->hint && journal_others(c))
        diag_note(c->err, d, "%s", journal_others(c));
    return false;
}

static bool parse_events(struct app *c, const struct store_record *records, size_t n, struct event **ret, struct err *err) {
    for (size_t i = 0; i < n; i++)
        if (!event_parse(c->arena, records[i].json, records[i].len, &ret[i], err))
            return false;
    return true;
}

static void tell_all(const struct err *err) {
    struct buf b = BUF_INIT;
    err_render(err, &b);
    out_buf(stderr, &b);
    buf_done(&b);
}

bool read_records(struct app *c, struct store *s, const char *id, bool whole, struct store_record **ret, size_t *ret_n) {
    const char *const *kept;
    size_t n;
    struct err *err = whole ? c->err : err_new(c->arena);
    if (!s->ops->read(s, id, c->arena, ret, ret_n, c->err))
        return false;
    if (!spool_missing(s, id, c->arena, *ret, *ret_n, &kept, &n, err)) {
        if (!whole)
            tell_all(err);
        return !whole;
    }
    if (!n)
        return true;
    struct store_record *all = arena_array(c->arena, struct store_record, *ret_n + n);
    if (*ret_n)
        memcpy(all, *ret, *ret_n * sizeof *all);
    for (size_t i = 0; i < n; i++)
        all[*ret_n + i] = (struct store_record){.seq = (int64_t)(*ret_n + i + 1), .json = kept[i], .len = strlen(kept[i])};
    *ret = all;
    *ret_n += n;
    out_printf(stderr, "quorate: the last %zu record%s not in the journal yet, but in %s. %s adds %s to the journal\n", n,
               n == 1 ? " is" : "s are",
               spool_path(c->arena, id), suggest(c->arena, "resume", id, NULL), n == 1 ? "it" : "them");
    return true;
}

bool read_events(struct app *c, struct store *s, const char *id, struct event ***ret, size_t *ret_n) {
    struct store_record *records;
    if (!read_records(c, s, id, false, &records, ret_n))
        return false;
    *ret = arena_array(c->arena, struct event *, *ret_n + 1);
    return parse_events(c, records, *ret_n, *ret, c->err);
}

void no_records(struct app *c, const char *id) {
    struct diag *d = err_add(c->err, mark_none(), "unknown-run", "the run %s has no records", id);
    diag_hint(c->err, d, "no step of this run has begun. To start a new run: quorate run RUNBOOK");
}
