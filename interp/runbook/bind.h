/* bind.h: computes the inputs of a runbook, and determines which probes must run for the runbook.
 *
 * Defaults of inputs can read the state, and `with` of a probe can read inputs. So computing all inputs can take several rounds. In each round,
 * bind_step returns the probes that can run now. The caller runs these probes, or reads their results from a world file, and passes the results to
 * bind_observed. */
#ifndef RUNBOOK_BIND_H
#define RUNBOOK_BIND_H

#include "runbook/runbook.h"

struct bind;

enum bind_status { BIND_WANTS, BIND_DONE, BIND_FAILED };

struct bind_want {
    const struct part *part;
    const struct val *with; /* can be NULL */
};

struct bind_spec {
    struct loader *ld;
    const struct runbook *rb;
    const struct val *given;  /* input name → value, or NULL. Text is converted to the type of the input (input_convert) */
    struct model *state;      /* bind_observed adds parts to this state. If the state already has a part, this part is not probed again */
    const struct val *site, *run; /* the values of `site` and `run` in expressions */
    bool inner;               /* a step uses the runbook, so the inputs come from `with` of this step */
    bool resumed;             /* `given` has the inputs of a run that has begun. An input that is null in `given` stays null, even if it has a default */
    const struct val *vars;   /* with `resumed`: the variables that have their values already; or NULL */
    bool lenient;             /* an input that cannot be computed becomes an unknown value. err has the reason, but bind_step continues */
};

struct bind *bind_new(struct arena *a, const struct bind_spec *spec);
/* Makes bind_step ask for all readings, even if the state has them. The state can have the readings of a use of the runbook with
 * other inputs. */
void bind_forget_readings(struct bind *b);
/* The same for one part of the runbook. */
void bind_forget(struct bind *b, const struct part *part);
/* Computes all inputs that can be computed now. If bind_step returns BIND_WANTS, *ret has the probes to run next. bind_step returns each probe only once.
 * If *ret_n is 0, the caller must first pass the results of earlier probes to bind_observed. Errors: missing-input, unknown-input, unobserved, and the errors
 * of expressions, input_convert and def_values. The error `unobserved` means that a default or the `with` of a probe reads an unavailable fact. Either quorate
 * could not observe the fact, or the fact is only known during the run. */
enum bind_status bind_step(struct bind *b, const struct bind_want **ret, size_t *ret_n, struct err *err);
/* Adds the result of a probe to the state. */
void bind_observed(struct bind *b, const struct part *part, const struct val *value);
/* All inputs as a map. Only complete after BIND_DONE. */
const struct val *bind_inputs(const struct bind *b);
/* The same for the variables, see vars_find_failure. NULL: the runbook has none. */
const struct val *bind_vars(const struct bind *b);
/* The scope of the preconditions. */
struct scope bind_scope(const struct bind *b);
/* Whether the value of the variable was computed from the state. */
bool bind_var_from_state(const struct bind *b, const char *name);
/* Whether the value of the input was computed from the state. */
bool bind_from_state(const struct bind *b, const char *input);
/* The origin of an input's value, as screens show it: "given", "default" or "unknown". */
const char *bind_origin(const struct bind *b, const char *input);

#endif
