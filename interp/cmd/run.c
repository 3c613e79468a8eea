#include "cmd/picture.h"
#include "cmd/replan.h"
#include "cmd/suggestion.h"

#include "store/store.h"
#include "ui/asker.h"
#include "ui/out.h"
#include "ui/plan_screen.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *user_name(void) {
    const char *name = getenv("SUDO_USER") ? getenv("SUDO_USER") : getenv("USER");
    const struct passwd *pw = name ? NULL : getpwuid(getuid());
    return name ? name : pw ? pw->pw_name : NULL;
}

static const struct val *about(struct app *c, const struct runbook *rb) {
    struct val *m = val_map_new(c->arena);
    char host[256] = "?";
    gethostname(host, sizeof host - 1);
    const char *user = user_name();
    val_map_set(c->arena, m, "version", val_str(c->arena, QUORATE_VERSION));
    val_map_set(c->arena, m, "host", val_str(c->arena, c->world ? "rehearsal" : host));
    if (user)
        val_map_set(c->arena, m, "user", val_str(c->arena, user));
    val_map_set(c->arena, m, "uid", val_int(c->arena, getuid()));
    val_map_set(c->arena, m, "pid", val_int(c->arena, getpid()));
    val_map_set(c->arena, m, "yes", val_bool(c->arena, c->opt.yes));
    const struct val *git = git_of(c, rb);
    if (git)
        val_map_set(c->arena, m, "git", git);
    return m;
}

static bool parallel_of(struct app *c, int *ret) {
    *ret = 4;
    if (!c->opt.parallel)
        return true;
    char *end;
    const long n = strtol(c->opt.parallel, &end, 10);
    if (!*c->opt.parallel || *end || n < 1 || n > 1000) {
        err_add(c->err, mark_none(), "usage", "--parallel needs a number from 1 to 1000, not '%s'", c->opt.parallel);
        return false;
    }
    *ret = (int)n;
    return true;
}

int check_runnable(struct app *c, const struct plan *p, const char *word) {
    const char *why = plan_refusal(c->arena, p);
    const struct def *planned = c->runner->real ? runbook_planned_only(p->rb) : NULL;
    if (!why && planned)
        why = arena_printf(c->arena, "quorate can plan and rehearse %s, but cannot carry it out yet", planned->name);
    struct suggestion s;
    if (p->refused && suggestion_parse(c, p->rb, why, c->world ? "rehearse" : "run", &s))
        why = arena_printf(c->arena, "%s %s %s", s.reason, s.condition, s.command);
    if (why) {
        struct buf b = BUF_INIT;
        buf_adds(&b, "quorate: the run is refused, and nothing was changed.\n  ");
        buf_add_lines(&b, why, strlen(why), 2);
        buf_addc(&b, '\n');
        out_buf(stderr, &b);
        buf_done(&b);
        return EXIT_REFUSED;
    }
    if (val_len(p->attests) && !isatty(STDIN_FILENO)) {
        struct buf b = BUF_INIT;
        attest_refusal(p, c->site, next_command(c, p, word), style_for(stderr, c->opt.color), &b);
        out_buf(stderr, &b);
        buf_done(&b);
        return EXIT_APPROVAL;
    }
    return 0;
}

struct asker *asker_of(struct app *c) {
    return asker_new(c->arena, c->loop, c->opt.yes, c->opt.approve.items, c->opt.approve.n);
}

int interrupted_before(struct app *c) {
    c->err->first = c->err->last = NULL; /* do not report errors that the interrupt has caused */
    c->err->nerrors = c->err->nwarnings = 0;
    out_printf(stderr, "quorate: the command was interrupted. Nothing was changed\n");
    return EXIT_INTERRUPTED;
}

void run_identify(struct app *c, const char *id) {
    c->run_val = val_map_with(c->arena, c->run_val, "id", val_str(c->arena, id));
}

int execute(struct app *c, struct execution *e) {
    int parallel;
    struct explore_limits limits;
    const char *const *accepted;
    if (c->interrupted)
        return interrupted_before(c);
    if (!parallel_of(c, &parallel) || !explore_options(c, &limits, &accepted))
        return EXIT_USAGE;
    struct screen *screens[2] = {screen_for(c, e), NULL};
    c->task_world.run = c->run_val;
    char *folder = getcwd(NULL, 0);
    const struct exec_spec spec = {.ld = &c->loader, .loop = c->loop, .store = e->store, .runner = c->runner, .asker = e->asker, .screens = screens,
                                   .run_id = e->run_id, .plan = e->plan, .state = e->state, .site = c->site_val, .run = c->run_val, .about = about(c, e->plan->rb),
                                   .parallel = parallel, .limits = limits, .accepted = accepted,
                                   .lock = e->lock, .broke_off = e->site ? &e->broke_off : NULL, .locked = e->locked, .resume = e->resume,
                                   .asked = c->argv[0], .folder = folder ? arena_strdup(c->arena, folder) : NULL,
                                   .plan_id = c->saved ? c->saved->id : NULL, .plan_digest = c->saved_digest};
    free(folder);
    const int status = exec_run(c->arena, &spec, c->err);
    const char *code = status == EXIT_JOURNAL && c->err->first ? c->err->first->code : "";
    return !strcmp(code, "plan-used") ? EXIT_REFUSED /* another process has used the plan since saved_begin */ : !strcmp(code, "usage") ? EXIT_USAGE : status;
}

static int lock_and_execute(struct app *c, const char *word, struct prepared *p, struct execution *e) {
    int status = lock_begin(c, p->rb, NULL, e);
    if (!status && e->locked)
        status = replan(c, word, p, e);
    e->plan = p->plan;
    e->state = p->state;
    if (!status)
        status = execute(c, e);
    lock_end(c, e);
    return status;
}

static int execute_new(struct app *c, const char *word, struct prepared *p) {
    struct execution e = {.run_id = val_get_str(c->run_val, "id", NULL), .asker = asker_of(c)};
    if (!journal_open(c, JOURNAL_WRITE, &e.store))
        return EXIT_JOURNAL;
    const int status = e.store->ops->own(e.store, e.run_id, c->err) ? lock_and_execute(c, word, p, &e) : EXIT_JOURNAL;
    e.store->ops->close(e.store);
    return status;
}

/* Prints the plan before the first question. Does nothing unless standard input is a terminal. */
static void show_plan(struct app *c, const struct prepared *p) {
    const bool on_stdout = isatty(STDOUT_FILENO) && !prints_json(c);
    struct buf b = BUF_INIT;
    if (!isatty(STDIN_FILENO))
        return;
    plan_show(c, p, NULL, on_stdout ? c->style : style_for(stderr, c->opt.color), &b);
    buf_addc(&b, '\n');
    out_buf(on_stdout ? stdout : stderr, &b);
    fflush(stdout);
    buf_done(&b);
}

/* Parses --fail and --event and checks them against the runbook. In a rehearsal, the runner causes these failures and events. */
static bool inject(struct app *c, const struct prepared *p, struct injections **ret) {
    const struct words *words[] = {&c->opt.fail, &c->opt.event};
    static const char *const names[] = {"--fail", "--event"};
    struct injections *l = injections_new(c->arena);
    bool ok = true;
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; i < words[k]->n; i++) {
            const char *word = words[k]->items[i];
            const struct source *src = source_new(c->arena, names[k], word, strlen(word));
            ok &= inject_parse(l, k == 1, word, mark_at(src, 0, strlen(word)), c->err);
        }
    if (!inject_check(l, p->rb, c->lib, c->err) || !ok)
        return false;
    if (c->world)
        runner_world_inject(c->runner, l, val_get(c->run_val, "attested"));
    *ret = l;
    return true;
}

static int plan_and_execute(struct app *c) {
    struct prepared p;
    const char *word = c->argv[0]; /* copy argv[0], because saved_begin replaces the name of a saved plan with the name of its runbook */
    struct injections *injections;
    bool ok = saved_begin(c) && app_world(c, true);
    if (ok)
        run_identify(c, exec_run_id(c->arena, c->clock));
    if (!ok || !prepare_watched(c, c->argv[0], &p)) {
        const int status = app_report(c);
        return status ? status : EXIT_INVALID;
    }
    if (!inject(c, &p, &injections)) {
        prepared_free(&p);
        return app_report(c);
    }
    int status = saved_moved(c, &p);
    if (!status)
        status = check_runnable(c, p.plan, word);
    if (!status) {
        show_plan(c, &p);
        status = execute_new(c, word, &p);
        if (!inject_judge(injections, c->err) || (c->opt.save_world && !capture_save(c, c->opt.save_world)))
            status = EXIT_INVALID;
    }
    app_report(c);
    prepared_free(&p);
    return status;
}

int cmd_run(struct app *c) {
    return plan_and_execute(c);
}

int cmd_rehearse(struct app *c) {
    if (!c->opt.world) {
        out_printf(stderr, "quorate: 'rehearse' needs a simulated cluster: --world FILE\n");
        return EXIT_USAGE;
    }
    return plan_and_execute(c);
}
