/* step_log.h: records the lines that an attempt prints. Only files in run/ include this header.
 *
 * The journal keeps the first and the last lines, because a program that never stops printing must not fill the journal, and a
 * program that fails usually prints the reason last. */
#ifndef RUN_STEP_LOG_H
#define RUN_STEP_LOG_H

#include "run/engine_internal.h"

struct step_log {
    struct live *live;
    size_t lines;     /* the number of lines so far */
    struct buf *tail; /* a ring with the last lines, after the first lines were recorded. Otherwise NULL */
};

struct step_log *step_log_new(struct live *l);
/* The function `log` of an act_call. ud: a struct step_log. */
void step_log_add(void *ud, const char *line);
/* Records the last lines. Call it when the attempt has ended. */
void step_log_end(struct step_log *log);

#endif
