/* mock_probe.h: runs the real code of a probe in a test. The test has an answer for each command, request and file. */
#ifndef RUN_SIMULATED_MOCK_PROBE_H
#define RUN_SIMULATED_MOCK_PROBE_H

#include "run/runner.h"

struct probe_mocks;

/* name: as in probe_mocks_run. node can be NULL. */
typedef void probe_watch_fn(void *ud, const char *name, const char *node, const char *call);

/* world: needs `sandbox`, `lib`, `site` and `run`. `watch` gets each call of a probe. */
struct probe_mocks *probe_mocks_new(
    struct arena *a, struct task_world world, struct clock *clock, probe_watch_fn *watch, void *ud);
void probe_mocks_free(struct probe_mocks *m); /* m can be NULL */
/* Checks a map from calls to answers. The caller checks the key `after`, if it may occur. */
bool probe_mock_check(const char *name, const struct val *calls, bool may_have_after, struct err *err);
/* Returns the result of the probe, or an unobserved value. name: state.NAME, or the path of a step. */
const struct val *probe_mocks_run(struct probe_mocks *m, struct arena *a, const char *name, const struct part *part,
                                  const struct val *with, const struct val *calls);
/* Adds an error for each call that had no answer, and for the answers in `written` that fitted no call.
 * has_failed: the case has failed, so the failures of probes become errors, too. */
void probe_mocks_judge(const struct probe_mocks *m, const struct val *written, bool has_failed, struct err *err);

#endif
