/* mock_readings.h: the answers that a test gives to readings, probes and members of clusters, as state.NAME and
 * state.NAME[ITEM]. One answer of a probe is a map with the answers to its calls (mock_probe.h).
 *
 * A reading is repeated an unpredictable number of times, so a list of answers does not advance with each repetition. An answer
 * with `after` begins when that step has succeeded. Any other answer begins when a wait_for or a verify has rejected the
 * answer before it. Each new answer is written to the model, so `effect` and `happen` can change it. */
#ifndef RUN_SIMULATED_MOCK_READINGS_H
#define RUN_SIMULATED_MOCK_READINGS_H

#include "runbook/runbook.h"

struct probe_call;
struct probe_mocks;
struct reading_mocks;

/* written: the entries of `mock`. Entries for steps are ignored. Returns NULL after an error. */
struct reading_mocks *reading_mocks_new(struct arena *a, struct sandbox *sandbox, const struct runbook *rb,
    const struct site *site, const struct val *written, struct probe_mocks *probes, struct err *err);
/* Gives the members their first answers. A member without an answer keeps its state in the model. */
void reading_mocks_begin(struct reading_mocks *m, struct model *model);
bool reading_mocks_has(const struct reading_mocks *m, const char *name);
/* Gives their first answer to the items that the call reads for the first time. */
void reading_mocks_read(struct reading_mocks *m, struct model *model, const struct probe_call *call);
void reading_mocks_step_succeeded(struct reading_mocks *m, struct model *model, const char *path);
/* Call this each time the step at this path waits for a condition that is false. */
void reading_mocks_wait_continues(struct reading_mocks *m, struct model *model, const char *path, const struct expr *condition);
/* Adds an error for each of these entries whose reading was read without the entry's item. */
bool reading_mocks_judge(const struct reading_mocks *m, const struct val *written, struct err *err);

#endif
