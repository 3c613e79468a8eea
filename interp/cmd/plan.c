#include "cmd/cmd.h"
#include "docker/site/unlisted.h"
#include "session/picture.h"
#include "session/unfinished.h"

#include "ui/out.h"
#include "ui/plan_print.h"
#include "ui/screens.h"
#include "value/json.h"

static bool save(struct app *c, const struct prepared *p, const char *word, bool refused) {
    const char *id, *out = c->opt.out;
    fflush(stdout);
    if (refused) {
        out_printf(stderr, "quorate: %s was not written, because a refused plan cannot be carried out\n", out);
        return true;
    }
    if (!saved_write(c, p, &id))
        return false;
    out_printf(stderr, "quorate: the plan %s is saved. To carry it out: %s\n", id, next_command(c, p->plan, word));
    return true;
}

int cmd_plan(struct app *c) {
    struct prepared p;
    const char *word = c->argv[0]; /* copy argv[0], because saved_begin replaces the name of a saved plan with the name of its runbook */
    if (!saved_writable(c) || !saved_begin(c) || !app_world(c, false) || !prepare_watched(c, c->argv[0], &p)) {
        const int status = app_report(c);
        return status ? status : EXIT_INVALID;
    }
    app_report(c); /* warnings */
    c->err = err_new(c->arena);
    int status = saved_moved(c, &p);
    if (status) {
        prepared_free(&p);
        return status;
    }
    struct buf b = BUF_INIT;
    unlisted_print(c, p.state);
    if (prints_json(c)) {
        json_version(stdout);
        out_json(stdout, plan_val(c->arena, p.plan, c->site), JSON_COMPACT);
    } else if (prints_html(c)) {
        html_print_plan(c, p.plan, next_command(c, p.plan, word));
    } else if (c->opt.verbose) {
        plan_print_text(p.plan, c->site, c->style, &b);
    } else {
        plan_show(c, &p, next_command(c, p.plan, word), c->style, &b);
    }
    out_buf(stdout, &b);
    buf_done(&b);
    status = plan_refusal(c->arena, p.plan) ? EXIT_REFUSED : c->opt.detailed && p.plan->changes ? EXIT_CHANGES : EXIT_DONE;
    if (status == EXIT_REFUSED)
        unfinished_print(c, p.rb);
    if (c->opt.out && !save(c, &p, word, status == EXIT_REFUSED))
        status = app_report(c);
    prepared_free(&p);
    return status;
}
