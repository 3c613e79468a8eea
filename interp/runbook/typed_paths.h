/* typed_paths.h: a path that the operator types begins in the folder where it was typed. */
#ifndef RUNBOOK_TYPED_PATHS_H
#define RUNBOOK_TYPED_PATHS_H

#include "runbook/runbook.h"

/* Returns the working directory at the first call, so call this before a chdir. */
const char *typed_folder(void);
/* Makes a typed path absolute, so that all steps and readings use the same file. It stays relative if it may be meant for a node
 * (rb uses nodes, and the file is not here), or if the input accepts only this form. */
const struct val *anchor_typed_paths(struct arena *a, const struct runbook *rb, const struct input *in, const struct val *v);
/* Returns the paths that were made absolute, for the journal. more: those of an earlier process of the run; or NULL. */
const struct val *typed_paths_add(const struct val *more);
/* Returns why a command of the site must not get a path that was made absolute, or NULL. with: its inputs. */
const char *typed_path_objection(const struct val *with);

#endif
