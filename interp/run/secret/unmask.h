/* unmask.h: puts secrets back into the recorded values of a resumed run. Only files in run/ include this header. */
#ifndef RUN_SECRET_UNMASK_H
#define RUN_SECRET_UNMASK_H

#include "run/engine_internal.h"

/* ---- unmask.c: secrets in recorded values ---- */

/* Call this after the events were applied. Puts the secrets back into the inputs of the run. All other masked secrets become unobserved values. */
void unmask_begin(struct exec *x);
/* Returns a recorded value with its secrets, if the new value `now` fits it. Otherwise the secrets are unobserved.
 * now can be NULL. */
const struct val *unmask_value(struct exec *x, const struct val *was, const struct val *now);
/* Replaces only the unobserved values in `was`, and only by secrets. Its other values can come from a state that has changed. */
const struct val *unmask_fill(struct arena *a, const struct val *was, const struct val *now);
/* Puts secrets back into the lists of for_each and try_each, and into the inputs of runbook steps. all_observed: all parts of the state were probed, so
 * secrets can also be put back into the `with` of steps. Returns whether inputs have changed. After a change, the caller must repeat all probes that use
 * these inputs. */
bool unmask_given(struct exec *x, bool all_observed);
/* These functions put the secrets back into one recorded value, if possible. unmask_inputs returns whether it has changed. */
void unmask_list(struct exec *x, struct fan *f);
bool unmask_inputs(struct exec *x, struct item *it);
void unmask_with(struct exec *x, struct item *it);
void unmask_output(struct exec *x, struct item *it, const struct step_output *output);
/* Whether v or a value in it is unobserved, for example because it was a secret. */
bool has_unobserved(const struct val *v);

#endif
