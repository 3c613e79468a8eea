/* progress.h: shows one line such as "Planning ..." on the terminal during a long operation, and erases the line afterwards if the terminal supports
 * erasing. */
#ifndef UI_TERMINAL_PROGRESS_H
#define UI_TERMINAL_PROGRESS_H

#include "io/loop.h"

struct progress {
    struct loop *loop;
    uint64_t timer;
    const char *text;
    bool shown;
};

/* Shows the text in the next iteration of the loop, because quorate may have to ask for a password first. If the loop has a virtual clock, shows the text at
 * once. Shows nothing if standard error is not a terminal. text must stay valid until progress_end. */
void progress_begin(struct progress *p, struct loop *l, const char *text);
/* Shows "Reading NAME: ENDED of TOTAL" in place of the text, until all have ended. Does nothing if the terminal cannot erase. */
void progress_count(void *progress, const char *name, size_t ended, size_t total);
/* Replaces the text at once. Does nothing if the terminal cannot erase. */
void progress_say(struct progress *p, const char *text);
void progress_end(struct progress *p);

#endif
