#include "session/locks/lock.h"

#include "ui/run/asker.h"
#include "ui/terminal/out.h"

#include <string.h>
#include <unistd.h>

static void answered(void *ud, bool yes, const char *how) {
    struct lock_waiting *w = ud;
    w->over = true;
    w->yes = yes;
    w->how = how;
}

int unlock_confirm(struct app *c, const struct lock_holder *h, struct lock_waiting *w) {
    struct buf b = BUF_INIT;
    if (lock_process(h) == OWNER_ALIVE) {
        buf_printf(&b, "quorate: process %lld on this machine still works on that run, so nothing was changed. End the process first\n",
                   (long long)h->pid);
        lock_say(&b);
        buf_done(&b);
        return EXIT_LOCKED;
    }
    buf_adds(&b, "Remove the lock of ");
    lock_describe(h, &b);
    buf_adds(&b, "? Do this only if that run will certainly never continue. Two runs at the same time can destroy the cluster.");
    const struct question q = {.path = "unlock", .text = arena_strdup(c->arena, b.data)};
    buf_done(&b);
    if (!c->opt.yes && (isatty(STDOUT_FILENO) || !isatty(STDIN_FILENO))) /* in all other cases, the asker shows the text */
        out_printf(stderr, "%s\n", q.text);
    struct asker *asker = asker_of(c);
    w->over = false;
    asker->ask(asker, &q, answered, w);
    lock_wait(c, w);
    if (w->yes)
        return 0;
    out_printf(stderr, "quorate: nothing was changed, because you did not confirm the removal (%s)%s\n", w->how,
               !strcmp(w->how, ANSWER_NOBODY) ? ". To confirm it, add --yes" : "");
    return EXIT_APPROVAL;
}
