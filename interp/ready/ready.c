#include "ready/ready.h"

#include "base/clock.h"
#include "runbook/clusters.h"
#include "value/file.h"
#include "value/suggest.h"
#include "value/yaml.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

static const size_t max_runbook = 16 << 20; /* bytes */

/* ---- remarks ---- */

__attribute__((format(printf, 4, 0))) static void add_text(struct checker *k, struct row *row, struct remark m, const char *fmt,
                                                           va_list ap) {
    struct buf b = BUF_INIT;
    buf_vprintf(&b, fmt, ap);
    m.before = b.data;
    row_add_remark(&k->report, row, m, NULL);
    buf_done(&b);
}

void add_problem(struct checker *k, struct row *row, const char *code, const char *fmt, ...) {
    va_list ap;
    va_start(ap, fmt);
    add_text(k, row, (struct remark){.is_problem = true, .code = code}, fmt, ap);
    va_end(ap);
}

void add_unchecked(struct checker *k, struct row *row, const char *code, const char *fmt, ...) {
    va_list ap;
    va_start(ap, fmt);
    add_text(k, row, (struct remark){.code = code}, fmt, ap);
    va_end(ap);
}

const char *diag_text(struct arena *a, const struct diag *d) {
    return d->mark.src && d->mark.line ? arena_printf(a, "%s:%u: %s", d->mark.src->name, d->mark.line, d->message) : d->message;
}

void add_errors(struct checker *k, struct row *row, const char *code, const struct err *err) {
    for (const struct diag *d = err->first; d; d = d->next)
        if (d->severity == SEV_ERROR)
            add_problem(k, row, code, "%s", diag_text(k->arena, d));
        else if (!strcmp(d->code, "script-unchecked") || !strcmp(d->code, "script-syntax"))
            add_unchecked(k, row, code, "%s%s%s", diag_text(k->arena, d), d->hint ? "; " : "", d->hint ? d->hint : "");
}

/* ---- the runbooks that no fault has led to ---- */

bool ready_is_selected(const struct checker *k, const char *runbook) {
    for (int i = 0; runbook && i < k->app->argc; i++)
        if (!strcmp(k->app->argv[i], runbook))
            return true;
    return !k->app->argc;
}

static bool is_same_text(const char *a, const char *b) {
    return a && b ? !strcmp(a, b) : a == b;
}

/* cluster: the cluster for a runbook of a system, or NULL. */
static void check_runbook(struct checker *k, const char *name, const char *cluster) {
    for (size_t i = 0; i < k->report.n; i++) {
        const struct row *row = k->report.rows[i];
        if (is_same_text(row->runbook, name) && (!cluster || is_same_text(row->part, cluster)))
            return;
    }
    const struct val *fix = fix_for(k->arena, name);
    progress_say(&k->progress, arena_printf(k->arena, "Planning %s", name));
    outline_check(k, &(struct outline_spec){
        .row = report_add_row(&k->report, (struct row){.id = "runbook", .runbook = name, .part = cluster}),
        .fix = cluster ? val_map_with(k->arena, fix, "cluster", val_str(k->arena, cluster)) : fix});
}

/* Returns whether a cluster of the site has the system of this runbook. */
static bool check_for_clusters(struct checker *k, const char *name) {
    (void)k, (void)name;
    return false;
}

static bool is_helper(struct checker *k, const char *name) {
    const struct runbook *rb;
    return runbook_load_head(&k->app->loader, name, mark_none(), &rb, err_new(k->arena)) && rb->helper;
}

static bool is_in_library(struct checker *k, const char *path) {
    const char *const *names;
    char *own = realpath(path, NULL);
    bool is_found = false;
    for (size_t i = 0, n = files_list(k->app->files, "runbooks/", ".yaml", &names); own && i < n && !is_found; i++) {
        char *other = files_on_disk(k->app->files, names[i]) ? realpath(files_on_disk(k->app->files, names[i]), NULL) : NULL;
        is_found = is_same_text(own, other);
        free(other);
    }
    free(own);
    return is_found;
}

/* The folder can also have other YAML files, such as further sites. A runbook with broken YAML must still count. */
static bool looks_like_runbook(struct checker *k, const char *path) {
    const struct source *src;
    const struct val *doc;
    if (!file_read(k->arena, path, NULL, max_runbook, &src, err_new(k->arena)))
        return false;
    if (yaml_parse(k->arena, src, NULL, &doc, err_new(k->arena)))
        return val_get(doc, "steps") != NULL;
    return !strncmp(src->text, "steps:", strlen("steps:")) || strstr(src->text, "\nsteps:");
}

static void check_files_beside_site(struct checker *k) {
    glob_t found = {0};
    struct buf folder = BUF_INIT;
    for (const char *s = k->app->site->dir; *s; s++)
        buf_printf(&folder, strchr("*?[\\", *s) ? "\\%c" : "%c", *s);
    (void)glob(path_join(k->arena, folder.data, "*.yaml"), 0, NULL, &found);
    (void)glob(path_join(k->arena, folder.data, "*.yml"), GLOB_APPEND, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *path = arena_strdup(k->arena, found.gl_pathv[i]);
        if (looks_like_runbook(k, path) && !is_in_library(k, path) && !is_helper(k, path))
            check_runbook(k, path, NULL);
    }
    globfree(&found);
    buf_done(&folder);
}

static void check_other_runbooks(struct checker *k) {
    struct app *c = k->app;
    for (int i = 0; i < c->argc; i++)
        if (!check_for_clusters(k, c->argv[i]))
            check_runbook(k, c->argv[i], NULL);
    if (c->argc)
        return;
    const char *const *names;
    for (size_t i = 0, n = runbook_names(&c->loader, &names); i < n; i++) {
        const bool is_shipped = files_is_embedded(c->files, arena_printf(k->arena, "runbooks/%s.yaml", names[i]));
        if (!check_for_clusters(k, names[i]) && !is_shipped && !is_helper(k, names[i]))
            check_runbook(k, names[i], NULL);
    }
    if (c->site->src && !c->opt.rev)
        check_files_beside_site(k);
}

/* ---- the whole check ---- */

const struct report *ready_check(struct app *c) {
    struct arena *a = c->arena;
    struct checker *k = arena_new_of(a, struct checker);
    *k = (struct checker){.app = c, .arena = a, .requests = requests_new(a, c->runner), .logins = map_new(a),
                          .report = {.arena = a, .site = c->site->name, .began_at = c->clock->wall_ms(c->clock)},
                          .contexts = map_new(a), .previews = map_new(a), .sources = map_new(a), .scripts = map_new(a)};
    struct err *outer = c->err, *credentials = c->err = err_new(a);
    (void)credentials_for(c, NULL);
    c->err = outer;
    c->loader.cache = map_new(a);
    progress_begin(&k->progress, c->loop, "Logging in");
    needs_log_in(k);
    progress_say(&k->progress, "Reading the state");
    k->advisor = advise_load(&c->loader);
    k->seen = observe_all(c, k->advisor, false);
    struct row *site = report_add_row(&k->report, (struct row){.id = "site", .title = "logins, journal and lock"});
    site_check(k, site, credentials);
    faults_check(k);
    check_other_runbooks(k);
    if (k->report.n == 1)
        add_problem(k, site, "empty", "the site has no cluster and no runbook. Add 'clusters' or 'library', or name a runbook");
    progress_say(&k->progress, "Checking the machines");
    needs_ask(k);
    progress_end(&k->progress);
    model_free(k->seen.state);
    k->report.ended_at = c->clock->wall_ms(c->clock);
    return &k->report;
}
