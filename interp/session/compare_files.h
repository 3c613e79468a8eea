/* compare_files.h: the files on this machine that the steps of two plans read, such as the `src` of a copy. */
#ifndef SESSION_COMPARE_FILES_H
#define SESSION_COMPARE_FILES_H

#include "session/session.h"
#include "ui/plan_difference.h"

/* Adds lines to d for each file that both plans read, and whose content is not the same as in the commit of `then`. */
void compare_files(struct app *then, const struct plan *old, const struct plan *now, struct plan_difference *d);

#endif
