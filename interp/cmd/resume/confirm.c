#define _GNU_SOURCE /* strverscmp */
#include "cmd/resume/resume.h"

#include "session/checks/machines.h"
#include "session/locks/lock.h"
#include "session/run_folder.h"
#include "ui/terminal/out.h"

#include <string.h>
#include <unistd.h>

/* Asks a question that --yes does not answer. Returns the exit status. */
static int confirm(struct app *c, struct asker *asker, const char *name, const char *text) {
    const struct question q = {.path = name, .text = text, .differs = true};
    if (c->opt.dry_run)
        return EXIT_DONE;
    if (isatty(STDIN_FILENO) && isatty(STDOUT_FILENO)) /* the asker expects that a screen has printed the question */
        out_printf(stderr, "%s\n", text);
    const struct lock_waiting *w = lock_ask(c, asker, &q);
    if (w->yes)
        return EXIT_DONE;
    if (c->interrupted)
        return interrupted_before(c);
    out_printf(stderr, "quorate: nothing was changed. To continue anyway, answer yes on a terminal, or add --approve %s\n", name);
    return EXIT_APPROVAL;
}

static int confirm_machines(struct app *c, const struct taken *t, struct asker *asker) {
    const struct val *then = NULL;
    for (size_t i = 0; i < t->n; i++)
        if (t->events[i]->type == EV_RUN_STARTED || t->events[i]->type == EV_RESUMED)
            then = machines_update(c->arena, then, val_get(val_get(t->events[i]->data, "about"), "machines"));
    struct buf b = BUF_INIT;
    buf_printf(&b, "quorate: a node now leads to another machine than in the run %s:\n", t->id);
    const bool differs = val_len(then) && machines_compare(then, machines_find(c), &b);
    if (differs)
        out_buf(stderr, &b);
    buf_done(&b);
    return differs ? confirm(c, asker, APPROVAL_MACHINES, "Run the remaining steps on the new machines?") : EXIT_DONE;
}

static int confirm_folder(struct app *c, const struct taken *t, struct asker *asker) {
    if (t->folder || !run_folder_matters(c, t->rb))
        return EXIT_DONE;
    struct buf b = BUF_INIT;
    const char *folder = val_get_str(t->first, "folder", "?");
    buf_add_visible(&b, folder, strlen(folder));
    out_printf(stderr, "quorate: the run %s began in the folder %s, which this machine does not have. "
                       "Relative paths can lead to other files\n", t->id, b.len ? b.data : "");
    buf_done(&b);
    /* Earlier releases did not record the place in the checkout, so a colleague's scripts rely on the present folder. */
    if (strverscmp(val_get_str(val_get(t->first, "about"), "version", ""), "0.5.0") < 0)
        return EXIT_DONE;
    return confirm(c, asker, APPROVAL_FOLDER, "Run the remaining steps in the present folder?");
}

int resume_confirm(struct app *c, const struct taken *t, struct asker *asker) {
    const int status = confirm_machines(c, t, asker);
    return status ? status : confirm_folder(c, t, asker);
}
