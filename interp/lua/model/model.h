/* model.h: a state of the cluster, stored as Lua tables in the sandbox.
 *
 * Expressions read a model as `state`, and effects change models. C code copies and hashes the tables directly, so that exploring many states needs
 * no conversion. The parts of a model are its top-level keys, such as state.db and state.cache. */
#ifndef LUA_MODEL_MODEL_H
#define LUA_MODEL_MODEL_H

#include "lua/library/library.h"
#include "lua/sandbox/sandbox.h"

struct model;
struct table;

struct model *model_new(struct sandbox *sandbox);
struct model *model_clone(const struct model *m); /* copies all parts */
/* Returns a model to which an effect can be applied. Only the tables that the effect changes are copied. The branch shares all other tables with m. The caller
 * must free all branches of m before it frees m. Do not call model_set for a branch. The third argument of an effect, `before`, is m itself, so a faulty effect
 * could change m. To detect a change, the caller must hash m again after the last effect. */
struct model *model_branch(const struct model *m);
/* Returns a copy of m with another value for one part. Both models share the other parts, so neither model may be changed after this call. */
struct model *model_with(const struct model *m, const char *part, const struct val *v);
void model_free(struct model *m);

void model_set(struct model *m, const char *part, const struct val *v);
bool model_has(const struct model *m, const char *part);
bool model_is_observed(const struct model *m, const char *part); /* whether m has the part, and its probe has returned a value */
/* Stores the part in *ret, or NULL if the part does not exist. Fails only if lval_to rejects a value that a script has stored in this part. */
bool model_get(const struct model *m, const char *part, struct arena *a, const struct val **ret, struct err *err);
/* Stores all parts in *ret, as one map. */
bool model_all(const struct model *m, struct arena *a, const struct val **ret, struct err *err);
/* Stores a 128-bit hash of the content. Equal states in one sandbox have equal hashes. Pure functions normally get a read-only view of a model. Between
 * model_hash and the next change of the model, they get the raw tables, which are faster to read. They still get a view if the model has unknown values,
 * unobserved values or secrets. A function without a view could change the tables, so the caller must hash the model again after the last call. If the hash
 * differs, a function has changed the model, and the caller must discard the results. */
void model_hash(const struct model *m, uint64_t ret[2]);
/* Like model_hash, but uses the hashes that `known` has for tables of the model. known may be NULL. */
void model_hash_known(const struct model *m, const struct table *known, uint64_t ret[2]);
/* Lets `known` cache the hashes of the model's tables, and lets `once` cache results for the model's parts. The caller must have hashed the model already. The
 * model must stay allocated and unchanged until the caller frees `known`. After this call, the model is a "kept" model. */
void model_keep(struct model *m, struct table *known, struct arena *a);

/* Applies the effect of an action or event to m. Clone m first if the old state is still needed.
 *   - outcome: NULL or "ok" applies `effect`. Any other name applies the outcome with this name. "failed" changes nothing if the action does not declare this
 *     outcome
 *   - with: the inputs of the action, or the way in which the event happens
 *   - *ret_outputs: the predicted outputs, or NULL. ret_outputs may be NULL
 *   - *ret_ends: "ok" or "unknown" if the function returns this text, "impossible" if the function returns false, otherwise NULL. "impossible" means
 *     that the step cannot have this outcome in the given state, and the caller must discard m. ret_ends may be NULL
 * A function that computes with an unknown or unobserved value causes an error with the code unpredictable. */
bool model_apply(struct model *m, const struct def *d, const char *outcome, const struct val *with, struct arena *a,
                 const struct val **ret_outputs, const char **ret_ends, struct err *err);
/* Applies the effect of an action to m. If the effect reports that the action would fail in this state, *ret_refusal is the reason. Otherwise
 * *ret_refusal is NULL. After a refusal or an error, m is unchanged. The time does not depend on the size of the state. */
bool model_effect(struct model *m, const struct def *d, const struct val *with, struct arena *a, const struct val **ret_outputs, const char **ret_refusal,
                  struct err *err);
/* Calls a pure function of a definition as fn(state, args…), or a func as fn(args…). Stores the two results in *ret and *ret_second. A missing result
 * is NULL. */
enum call_result model_call(const struct model *m, const struct def *d, enum def_fn fn, const struct val *const *args, size_t nargs,
                            struct arena *a, const struct val **ret, const struct val **ret_second, struct call_signal *sig, struct err *err);
/* Calls a func of the library with one part of the state. *ret is NULL if the func returns nothing, or if the part does not exist. */
enum call_result model_call_on_part(const struct model *m, const struct def *d, const char *part, struct arena *a, const struct val **ret, struct err *err);
/* Calls a function of a rule. `before` is the state before the change, and may be NULL. `by` is the cause of the change ("step" or "event"), or NULL
 * for FN_FINALLY. *ret_message is NULL if the rule holds. If the rule reads a fact that is not known, *ret_message is also NULL, and err gets the
 * warning rule-unjudged. */
bool model_rule(const struct model *m, const struct model *before, const struct def *rule, enum def_fn fn, const char *by, struct arena *a,
                const char **ret_message, struct err *err);
/* Sets the value at a path such as "db.nodes.x.role", for the `effect:` map of a command. All maps on the path must exist. */
bool model_set_path(struct model *m, const char *path, const struct val *v, struct mark at, struct err *err);

#endif
