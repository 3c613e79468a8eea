#include "cmd/drill/drill.h"

#include "base/clock.h"
#include "session/embedded.h"
#include "session/picture.h"
#include "ui/html/html.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/json.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static bool prints_text(const struct app *c) {
    return !c->opt.output || !strcmp(c->opt.output, "text");
}

static bool read_number(const char *text, uint64_t *ret) {
    errno = 0;
    *ret = strtoull(text, NULL, 10);
    return *text && !text[strspn(text, "0123456789")] && !errno;
}

static bool read_options(struct drill *d) {
    struct app *c = d->app;
    uint64_t n = 0;
    d->seed = clock_system()->random(clock_system()) % 1000000;
    if (!c->opt.site)
        diag_hint(c->err, err_add(c->err, mark_none(), "usage", "a drill breaks its site, so it uses no default site"),
                  "name a disposable site: quorate drill --site staging.yaml");
    if (c->opt.crashes && !strcmp(c->opt.crashes, "all"))
        n = SIZE_MAX;
    else if (c->opt.crashes && !read_number(c->opt.crashes, &n))
        err_add(c->err, mark_none(), "usage", "--crashes needs a number or 'all', not '%s'", c->opt.crashes);
    if (c->opt.seed && !read_number(c->opt.seed, &d->seed))
        err_add(c->err, mark_none(), "usage", "--seed must be a number, not '%s'", c->opt.seed);
    d->ncrashes = (size_t)n;
    return !c->err->nerrors;
}

/* With another format, the text goes to standard error as progress. */
static void print_text(struct drill *d, struct buf *b) {
    FILE *to = prints_text(d->app) ? stdout : stderr;
    drill_erase_activity(d);
    out_buf(to, b);
    fflush(to);
    buf_done(b);
}

void drill_add_result(struct drill *d, const struct drill_result *r) {
    struct buf b = BUF_INIT;
    *arena_push(d->arena, d->report.results, d->report.n, d->report.cap) = *r;
    drill_print_result(d->arena, r, prints_text(d->app) ? d->app->style : style_for(stderr, d->app->opt.color), &b);
    print_text(d, &b);
}

static void print_report(struct drill *d) {
    const struct drill_report *r = &d->report;
    struct buf b = BUF_INIT;
    drill_print_summary(d->arena, r, &b);
    print_text(d, &b);
    if (prints_json(d->app)) {
        const struct val *records = drill_records(d->arena, r);
        json_version(stdout);
        for (size_t i = 0; i < val_len(records); i++)
            out_json(stdout, val_at(records, i), JSON_COMPACT);
    } else if (prints_html(d->app)) {
        html_render(embedded_files, drill_page(d->arena, r), &b);
        out_record(stdout, b.data, b.len);
    } else if (!prints_text(d->app)) {
        drill_print_as_tests(d->arena, r, d->app->opt.output, &b);
        out_buf(stdout, &b);
    }
    buf_done(&b);
}

/* Returns the child that holds the site, or NULL with the exit status. */
static struct child *take_site(struct drill *d, int *ret_status) {
    const struct child_spec spec = {.run = guard_site, .role = {.mark = drill_mark(d, "guard")}};
    struct child *guard = child_start(d, d->arena, &spec);
    while (!guard->has_ended && !guard->result)
        children_wait(d, 100);
    guard->spec.is_guard = true;
    if (!guard->has_ended)
        return guard;
    if (!d->app->opt.verbose)
        out_record(stderr, guard->output, strlen(guard->output));
    out_printf(stderr, "quorate: %s. Nothing was changed\n",
               guard->status == EXIT_LOCKED    ? "another drill works on this site"
               : guard->status == EXIT_REFUSED ? "the drill is refused, because a machine may belong to production"
                                               : "the drill has not begun");
    *ret_status = drill_is_interrupted() ? EXIT_INTERRUPTED : guard->status > 0 ? guard->status : EXIT_JOURNAL;
    return NULL;
}

static int run_cases(struct drill *d) {
    struct drill_report *r = &d->report;
    for (const struct target *t = d->targets; t < d->targets + d->ntargets; t++)
        for (size_t i = 0; i < t->file.ncases && !r->stop && !drill_is_interrupted(); i++)
            if (drill_selects(d, &t->file.cases[i]))
                drill_case(d, t, &t->file.cases[i]);
    bool is_interrupted = drill_is_interrupted();
    if (is_interrupted)
        r->stop = arena_printf(d->arena, "the drill was interrupted at: %s", d->activity ? d->activity : "its start");
    else if (!r->stop && !drill_count_passed(r) && !drill_count_failed(r))
        r->stop = "all cases were skipped, so the drill proves nothing";
    drill_accept_interrupt();
    site_leave(d, !r->stop && !r->results[r->n - 1].fault);
    is_interrupted |= drill_is_interrupted();
    print_report(d);
    struct buf b = BUF_INIT;
    if (r->stop) {
        buf_adds(&b, "STOPPED  ");
        buf_add_lines(&b, r->stop, strlen(r->stop), 9);
        buf_addc(&b, '\n');
    }
    for (const char *s = r->state; s && *s; s += strcspn(s, "\n"), s += *s == '\n') {
        buf_add_visible(&b, s, strcspn(s, "\n"));
        buf_addc(&b, '\n');
    }
    print_text(d, &b);
    if (is_interrupted)
        return EXIT_INTERRUPTED;
    return r->stop && !d->has_begun ? EXIT_REFUSED : r->stop || drill_count_failed(r) ? EXIT_STEP : EXIT_DONE;
}

int cmd_drill(struct app *c) {
    struct drill d = {.app = c, .arena = c->arena};
    if (!read_options(&d) || !app_language(c))
        return app_report(c);
    if (!val_get(c->site->doc, "drills")) {
        struct diag *e = err_add(c->err, mark_whole(c->site->src), "not-disposable",
                                 "the site %s has no key 'drills', so quorate does not break it", c->site->name);
        diag_hint(c->err, e, "use a disposable copy of the site. See quorate doc drill");
        (void)app_report(c);
        return EXIT_REFUSED;
    }
    if (!drill_find(&d))
        return app_report(c);
    d.id = exec_run_id(c->arena, clock_system());
    d.report.site = c->site->name;
    drill_catch_signals();
    int status = 0;
    struct child *guard = take_site(&d, &status);
    if (!guard)
        return status;
    status = guard_confirm(&d);
    if (!status)
        status = run_cases(&d);
    child_end(&d, guard);
    return status;
}
