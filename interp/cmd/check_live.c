#include "cmd/cmd.h"

#include "ready/ready.h"
#include "ui/terminal/out.h"

#include <string.h>

static bool has_format(const struct app *c, const char *name) {
    return c->opt.output && !strcmp(c->opt.output, name);
}

bool check_options_fit(struct app *c) {
    const char *live_only = c->opt.store ? "--store" : c->opt.verbose ? "--verbose" : NULL;
    if (c->opt.accept_risk.n)
        live_only = "--accept-risk";
    if (c->opt.live && (has_format(c, "github") || has_format(c, "sarif")))
        err_add(c->err, mark_none(), "usage", "--live has no output '%s'. Accepted: text, json, junit, prometheus",
                c->opt.output);
    else if (!c->opt.live && (live_only || has_format(c, "prometheus")))
        err_add(c->err, mark_none(), "usage", "%s only works with --live", live_only ? live_only : "the output 'prometheus'");
    return !c->err->nerrors;
}

/* A misspelt name is an error of the command line, and no result for monitoring. */
static bool check_names(struct app *c) {
    const struct runbook *rb;
    for (int i = 0; i < c->argc; i++)
        if (!files_has(c->files, arena_printf(c->arena, "runbooks/%s.yaml", c->argv[i])) && !this_machine.has_file(c->argv[i]))
            (void)runbook_load(&c->loader, c->argv[i], mark_none(), &rb, c->err);
    return !c->err->nerrors;
}

int cmd_check_live(struct app *c) {
    c->never_asks = true;
    if (!app_language(c) || !check_names(c) || !app_world(c, false) || !app_require_http(c)) {
        const int status = app_report(c);
        return status ? status : EXIT_INVALID;
    }
    const struct report *r = ready_check(c);
    struct buf b = BUF_INIT;
    if (has_format(c, "json"))
        report_print_json(r, stdout);
    else if (has_format(c, "junit"))
        report_print_junit(r, &b);
    else if (has_format(c, "prometheus"))
        report_print_prometheus(r, &b);
    else
        report_print_text(r, c->style, c->opt.verbose, &b);
    out_buf(stdout, &b);
    buf_done(&b);
    app_report(c); /* warnings */
    return report_count(r, true) ? EXIT_STEP : EXIT_DONE;
}
