/* compare_sources.h: collects what decides a run besides the steps of its plan, for the comparison with another commit. */
#ifndef SESSION_GIT_COMPARE_SOURCES_H
#define SESSION_GIT_COMPARE_SOURCES_H

#include "session/session.h"
#include "ui/plan/difference.h"

/* Sets `site` and `texts` in both sides. then: the invocation that reads the other commit. */
void compare_sources(struct app *then, struct app *now, struct compared_plan *old, struct compared_plan *new);

#endif
