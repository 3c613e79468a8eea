/* asker.h: answers the questions of a run, from the options of the command line or from the terminal. */
#ifndef UI_RUN_ASKER_H
#define UI_RUN_ASKER_H

#include "run/exec.h"

/* Returns an asker. With `yes` (--yes), the asker approves each step at once. It also approves the steps in `approved` (--approve), unless their values have
 * changed. The asker asks all other questions on the terminal. If standard input is not a terminal, the answer is no. --yes and --approve answer neither
 * attestations nor questions with `fact`. `approved` must outlive the asker. */
struct asker *asker_new(struct arena *a, struct loop *l, bool yes, const char *const *approved, size_t n);
/* Makes the asker attest and discard the machines in these lists, and leave out each manual step. The lists can be NULL. */
#define ANSWER_DRILL "the drill"
void asker_set_drill(struct asker *a, const struct val *attest, const struct val *discard);
/* Reads a secret from the terminal without echo. Returns NULL if standard input is not a terminal or has ended, or if the user has pressed the
 * interrupt key. The caller must overwrite the secret and free it. */
char *asker_secret(const char *prompt);

#endif
