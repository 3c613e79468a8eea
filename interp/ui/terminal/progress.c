#include "ui/terminal/progress.h"

#include "ui/run/screens.h"
#include "ui/terminal/out.h"

#include <string.h>
#include <unistd.h>

static const char erase[] = "\r\x1b[K";

static void show(void *ud) {
    struct progress *p = ud;
    p->timer = 0;
    p->shown = true;
    out_printf(stderr, "%s ...", p->text);
    if (!screen_is_live(stderr))
        out_adds(stderr, "\n");
    fflush(stderr);
}

void progress_begin(struct progress *p, struct loop *l, const char *text) {
    *p = (struct progress){.loop = l, .text = text};
    if (!isatty(STDERR_FILENO))
        return;
    if (loop_is_virtual(l))
        show(p);
    else
        p->timer = loop_timer(l, 0, show, p);
}

void progress_count(void *progress, const char *name, size_t ended, size_t total) {
    struct progress *p = progress;
    if (total < 2 || !screen_is_live(stderr))
        return;
    if (p->timer)
        loop_timer_stop(p->loop, p->timer);
    p->timer = 0;
    p->shown = true;
    out_record(stderr, erase, strlen(erase));
    if (ended < total)
        out_printf(stderr, "Reading %s: %zu of %zu ...", name, ended, total);
    else
        out_printf(stderr, "%s ...", p->text);
    fflush(stderr);
}

void progress_say(struct progress *p, const char *text) {
    p->text = text;
    progress_count(p, NULL, 2, 2);
}

void progress_end(struct progress *p) {
    if (p->timer)
        loop_timer_stop(p->loop, p->timer);
    if (p->shown && screen_is_live(stderr)) {
        out_record(stderr, erase, strlen(erase));
        fflush(stderr);
    }
    *p = (struct progress){0};
}
