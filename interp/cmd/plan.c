#include "cmd/lock.h"
#include "cmd/picture.h"

#include "plan/attest.h"
#include "ui/out.h"
#include "ui/plan_print.h"
#include "ui/progress.h"
#include "ui/screens.h"
#include "value/json.h"

bool prepare_watched(struct app *c, const char *name, struct prepared *ret) {
    const char *const *nodes = lock_inventory(c);
    size_t n = 0;
    while (nodes[n])
        n++;
    struct progress progress;
    const char *text = c->world           ? "Planning"
                       : c->choice.source ? arena_printf(c->arena, "Probing %s (%s)", c->choice.endpoints[0], c->choice.source)
                                          : arena_printf(c->arena, "Probing %zu engine%s and planning", n, n == 1 ? "" : "s");
    progress_begin(&progress, c->loop, text);
    const bool ok = prepare(c, name, ret);
    progress_end(&progress);
    return ok;
}

const char *next_command(struct app *c, const struct plan *p, const char *word) {
    if (p->refused)
        return typed_as(c, "diagnose", NULL, NULL);
    if (plan_refusal(c->arena, p))
        return arena_printf(c->arena, "%s -v", typed_as(c, "plan", word, NULL));
    const char *command = c->world ? "rehearse" : "run", *attest = attest_names(c->arena, c->site, plan_attests_all(c->arena, p));
    const char *yes = c->world ? " --yes" : ""; /* a rehearsal changes nothing, so --yes is safe. With --yes, the rehearsal needs no terminal */
    if (!c->opt.out && !c->saved)
        return arena_printf(c->arena, "%s%s", typed_as(c, command, word, attest), yes);
    /* a saved plan stores most options, so the command does not repeat them */
    const char *world = c->world ? arena_printf(c->arena, " --world %s", arena_shell_word(c->arena, c->opt.world)) : "";
    return arena_printf(c->arena, "quorate %s %s%s%s%s%s", command, arena_shell_word(c->arena, c->opt.out ? c->opt.out : word), world, *attest ? " --attest " : "",
                        *attest ? arena_shell_word(c->arena, attest) : "", yes);
}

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
    if (c->opt.out && !save(c, &p, word, status == EXIT_REFUSED))
        status = app_report(c);
    prepared_free(&p);
    return status;
}
