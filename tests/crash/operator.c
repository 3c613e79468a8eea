/* The operator after a kill. The commands are those of cmd/resume. Only the questions take another way: the linker gives each
 * call of asker_of to this file (--wrap in ld(1)). */
#define _GNU_SOURCE /* posix_openpt, memfd_create */
#include "crash.h"

#include "cmd/resume/resume.h"
#include "session/saved/saved.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { screen_tail = 1500 }; /* bytes */

struct operator {
    struct asker asker;
    struct scene *scene;
};

struct answer {
    answer_fn *done;
    void *ud;
    bool yes;
    const char *how;
};

static void answer_due(void *ud) {
    const struct answer *a = ud;
    a->done(a->ud, a->yes, a->how);
}

/* A person would inspect the cluster to learn whether an interrupted action has happened. This operator reads the count. */
static void ask(struct asker *k, const struct question *q, answer_fn *done, void *ud) {
    struct scene *s = ((struct operator *)k)->scene;
    struct arena *a = s->trial->arena;
    if (q->path && strchr(q->path, '@') && !strchr(q->path, '[')) /* the ID of a plan */
        s->complaint = "no file has changed, but the plan needs a new approval";
    if (!q->fact) {
        s->approver->ask(s->approver, q, done, ud);
        return;
    }
    struct answer *answer = arena_new_of(a, struct answer);
    const bool has_happened = *witness_count(s->witness, q->path) > 0;
    *answer = (struct answer){done, ud, has_happened, has_happened ? "the world" : ANSWER_NO};
    if (q->choices) /* the undo steps of a half-done step need not fit its state */
        *answer = (struct answer){done, ud, true, "skip"};
    loop_timer(s->trial->loop, 0, answer_due, answer);
}

static struct operator operator = {.asker = {.ask = ask}};

struct asker *operator_asker(struct scene *s) {
    operator.scene = s;
    return &operator.asker;
}

/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp): the linker chooses this name */
struct asker *__wrap_asker_of(struct app *c);
struct asker *__wrap_asker_of(struct app *c) {
    (void)c;
    return &operator.asker;
}
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */

void hide_screens(void) {
    const int file = memfd_create("screens", 0);
    if (file < 0 || dup2(file, STDOUT_FILENO) < 0 || dup2(file, STDERR_FILENO) < 0)
        abort();
}

const char *read_screens(struct arena *a) {
    fflush(NULL);
    char *text = arena_array(a, char, screen_tail + 1);
    const off_t end = lseek(STDOUT_FILENO, 0, SEEK_END);
    const ssize_t len = pread(STDOUT_FILENO, text, screen_tail, end > screen_tail ? end - screen_tail : 0);
    for (ssize_t i = 0; i < len; i++) /* the cut can split a character */
        text[i] = (char)(text[i] & 0x80 ? '?' : text[i]);
    text[len > 0 ? len : 0] = 0;
    return text;
}

/* The timers of the killed run stay in its loop, so its actions never report an outcome. */
static void replace_loop(struct scene *s) {
    struct loop *loop = loop_new(&s->trial->clock.base);
    s->trial->loop = s->journal->store.loop = s->witness->runner.loop = s->witness->inner->loop = loop;
}

/* The site has the inputs of the case, because the journal has no secrets. */
static struct app make_app(const struct scene *s) {
    static char run_id[] = "test", *argv[] = {run_id, NULL};
    struct trial *x = s->trial;
    struct arena *a = x->arena;
    const struct app *tester = x->t->c;
    struct site *site = arena_new_of(a, struct site);
    *site = *x->ld.site;
    site->inputs = x->inputs ? val_map_with(a, val_map_new(a), x->f->rb->name, x->inputs) : NULL;
    struct app c = {.arena = a, .err = err_new(a), .opt = {.yes = true}, .argc = 1, .argv = argv, .site = site,
                    .files = tester->files, .sandbox = tester->sandbox, .lib = x->ld.lib, .loader = x->ld, .never_asks = true,
                    .clock = &x->clock.base, .loop = x->loop, .runner = &s->witness->runner, .world = x->world,
                    .site_val = x->site, .run_val = x->run};
    struct val *answers = val_list_new(a);
    for (const struct val_pair *p = x->answers->map.pairs; p && p < x->answers->map.pairs + val_len(x->answers); p++)
        val_list_add(a, answers, val_printf(a, "%s=%s", p->key, val_cstr(p->val) ? val_cstr(p->val) : "?"));
    words_from(&c, &c.opt.answer, answers);
    words_from(&c, &c.opt.accept_risk, test_value(x->f, x->kase, "accept"));
    return c;
}

static int type_command(struct scene *s, bool undo) {
    replace_loop(s);
    struct app c = make_app(s);
    const int status = resume_run(&c, &s->journal->store, c.argv[0], undo);
    const bool had_ended = c.err->first && !strcmp(c.err->first->code, "run-ended");
    const int reported = app_report(&c);
    if (had_ended)
        return memory_journal_status(s->journal);
    return status ? status : reported;
}

int operator_resume(struct scene *s) {
    return type_command(s, false);
}

/* Only a terminal gets the question about a half-done step. */
static void open_terminal(void) {
    const int master = posix_openpt(O_RDWR | O_NOCTTY);
    if (master < 0 || unlockpt(master) || dup2(open(ptsname(master), O_RDWR | O_NOCTTY), STDIN_FILENO) < 0)
        abort();
}

/* The operator skips the undo steps of a half-done step. `undo` has the same status for all its refusals. */
static bool has_nothing_to_undo(const char *screens) {
    return strstr(screens, "has completed no step that has 'undo'") || strstr(screens, "has undo steps to run, and it did not");
}

int operator_undo(struct scene *s) {
    open_terminal();
    for (;;) {
        const size_t before = s->journal->n;
        const int status = type_command(s, true);
        const bool has_begun = s->journal->n > before;
        if (status == EXIT_REFUSED && has_nothing_to_undo(read_screens(s->trial->arena)))
            return EXIT_DONE;
        if (status != EXIT_APPROVAL || !has_begun) /* a rollback pauses when it learns that a step has failed */
            return status;
    }
}
