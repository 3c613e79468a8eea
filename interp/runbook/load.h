/* load.h: functions shared by the files that read a runbook. A heading names the file of each function. */
#ifndef RUNBOOK_LOAD_H
#define RUNBOOK_LOAD_H

#include "base/map.h"
#include "runbook/fields.h"

struct step_key;

/* A runbook that is being read. */
struct loading {
    struct loader *ld;
    struct arena *arena;
    struct runbook *rb;
    struct err *err;
    const struct loading *outer;   /* the runbook that uses this runbook, or NULL */
    const char *name;              /* the name or path that was requested */
    struct map *loaded;            /* name → runbook. Shared with `outer`. For a runbook with errors, the entry is a pointer to this map */
    struct map *ids;               /* "PARENT:ID" → step. For a step that could not be read, the entry is a pointer to this map */
    uint32_t *seen, stamp;         /* seen[i] == stamp: the current search has visited the step with the index i */
    const struct step **stack;     /* for the current search, with room for all steps */
    const char *wanted;            /* the cluster that the user or the using runbook wants, or NULL */
    bool is_cluster_named;         /* `wanted` was named for this runbook, and not inherited */
    bool has_chosen;               /* rb->cluster is final. If it is NULL, quorate has reported why */
    bool is_in_system;             /* the file is in the folder of a system */
    const struct site_cluster *asked; /* the cluster whose own keys are being read, or NULL */
    bool too_many;                 /* quorate has reported that the runbook has too many steps */
    bool in_undo;                  /* quorate is reading undo steps */
    const struct val *declared_undo; /* quorate is reading this result of step_declared_undo; or NULL */
    bool in_guard;                 /* quorate is reading setup or always steps */
    bool head;                     /* read only the sections that runbook_load_head needs */
    struct map *advised;           /* the hooks and optional keys that quorate has already checked. This map prevents duplicate advice */
    bool broken_parts;             /* a part under `state` or a capability in `requires` has errors, so quorate does not report references to unknown parts */
};

/* Checks a name that expressions read after a dot. The name must consist of letters, digits and _, must not begin with a digit, and must not be a
 * keyword of Lua. what: a description for the message, such as "the name of an input". */
void name_check(struct loading *ld, struct mark at, const char *name, const char *what);
/* check.c: checks the `id` of a check or a risk. v can be NULL. */
void check_id_spelling(struct loading *ld, const struct val *v);

/* ---- input.c ---- */
/* Like input_convert, but does not convert the value, so the value must have the right type already. */
bool input_fits(struct arena *a, const struct input *in, const struct site *site, const struct val *v, struct err *err);
/* Like input_convert, but for the values that an action or a probe receives. Also converts numbers to strings, because ${{ … }} can return a number. */
bool input_adapt(struct arena *a, const struct input *in, const struct site *site, const struct val *v, struct mark at, const struct val **ret, struct err *err);
/* Converts "10GiB" to bytes. Returns false if s is not a size. */
bool input_bytes(const char *s, int64_t *ret);

/* ---- input_decl.c ---- */
bool input_load(struct loading *ld, const struct val_pair *p, struct input *ret);
/* Creates a struct input from an input that an action or a probe of the library declares. */
struct input input_declared(const char *name, const struct val *decl);

/* ---- step.c ---- */
/* Reads a list of steps. parent: the step that contains the list. NULL: top-level steps. role: "", "rescue-" or "undo-". If a step has no ID, the role becomes
 * a part of its generated ID. *ret has only those steps that could be read. */
void steps_load(struct loading *ld, const struct val *list, struct step *parent, const char *role, struct step ***ret, size_t *ret_n);
/* Reads `setup`, `steps` and `always` of a group or a runbook into `group`. parent: as in steps_load. */
void group_load(struct loading *ld, const struct val *v, struct step *parent, struct step *group);

/* The step with this ID directly below parent, or NULL. *ret_broken: the step exists, but could not be read. ret_broken can be NULL. */
struct step *step_find(const struct loading *ld, const struct step *parent, const char *id, bool *ret_broken);

/* Reads a Lua expression. Returns NULL if v is NULL, or after an error. */
struct expr *expression_load(struct loading *ld, const struct val *v);

/* ---- runbook/step/check.c ---- */
/* Finds the key that says what the step does, such as `uses`. is_whole: the caller has removed no invalid keys from the step.
 * Only then does the function report a missing key. */
const struct step_key *step_find_form(struct loading *ld, const struct val *v, struct mark at, bool is_whole);
/* Reports the keys in v that do not fit the step. */
void step_check_keys(struct loading *ld, const struct val *v, const struct step *st);
/* host.reboot is the only action without a short form that takes `on` and `become` from the step. */
bool step_is_reboot(const struct step *st);

/* ---- runbook/step/change.c ---- */
/* Returns the first of the keys such as `promotes` that the step has, or NULL. */
const struct val_pair *step_change_key(const struct val *v);
void step_change_load(struct loading *ld, const struct val *v, struct step *st);
/* Adds a cluster of the site to the parts of the runbook. Returns NULL if the site has no cluster with this name. */
const struct part *cluster_part_add(struct loading *ld, const char *name, struct mark at);
/* Returns the name of a capability or an action. clusters.NAME means that of the site's only cluster. Returns NULL after an error. */
const char *cluster_library_name(struct loading *ld, const struct val *name);

/* ---- system.c ---- */
/* Returns the system of the library that has the name of the file's folder, or NULL. The file can be outside this system. */
const struct system *system_near_file(struct loader *ld, const struct source *src);

/* ---- cluster_choice.c ---- */
/* Chooses the cluster of a runbook in the folder of a system. Returns false after an error. */
bool cluster_begin(struct loading *ld, struct mark at);
/* Returns the cluster of the runbook, and chooses it if necessary. Returns NULL after an error. */
const struct site_cluster *loading_cluster(struct loading *ld, struct mark at);
/* A runbook without its own choice gets the cluster of a runbook that it uses. */
void cluster_inherit(struct loading *ld, const struct runbook *used);

/* ---- refs_cluster.c ---- */
/* Binds `cluster` in the expression, and checks the references to its settings. Returns false if no cluster fits. */
bool refs_bind_cluster(struct loading *ld, const struct expr *e);
/* Returns the secret setting that the reference reads, or NULL. */
const struct input *refs_secret_setting(const struct loading *ld, const struct expr_ref *r);

/* ---- runbook/step/forms.c ---- */
/* Returns a step with a short form such as `http` as a step with `uses` and `with`. Returns other steps unchanged. */
const struct val *step_expand(struct loading *ld, const struct val *v);
/* See step.wrapped. step_wrap returns the group. */
bool step_needs_wrapper(const struct val *v);
const struct val *step_wrap(struct loading *ld, const struct val *v);
/* Returns a list with the undo step that the step's action declares, or NULL. */
const struct val *step_declared_undo(struct loading *ld, const struct step *st);

/* ---- runbook/step/wait.c ---- */
/* If the step uses a wait of the library, makes it a STEP_WAIT and returns it with the keys of the wait. Otherwise returns v. */
const struct val *step_expand_wait(struct loading *ld, const struct val *v, struct step *st);
/* Names the file of the step's wait in each later error that can come from the text of this wait. */
void step_blame_wait(struct loading *ld, const struct step *st, const struct diag *since);

/* ---- runbook/step/command.c ---- */
/* Reads `command`, `shell` or `script`, and `stdin`. */
void command_load(struct loading *ld, const struct val *v, struct step *st);
/* Reads `on`, `become`, `env` and `cwd`. Returns NULL if the map has none of them. */
struct tmpl *context_load(struct loading *ld, const struct val *v);
/* Sets `programs` of all steps. */
void programs_load(struct loading *ld);

/* ---- script.c ---- */
/* Reads the file that `script` names. Returns NULL after an error. */
const struct script_file *script_load(struct loading *ld, const struct val *name);

/* ---- reading.c ---- */
/* Whether an entry of `state` is a reading. */
bool reading_is_meant(const struct val *v);
bool reading_load(struct loading *ld, const struct val_pair *p, struct part *ret);
/* Checks that the readings of the runbook and of the runbooks that it uses can share one state. */
void readings_check(struct loading *ld);

/* ---- runbook/step/uses.c ---- */
/* Finds the action, probe or runbook in `uses`, and checks its inputs in `with`. */
void step_uses_load(struct loading *ld, const struct val *v, struct step *st);
/* Reports a runbook that has too many steps together with the runbooks that it uses. */
void uses_check_expansion(const struct loading *ld);
/* Checks the inputs in `with` for an action or a probe. Values with ${{ … }} are not checked, because they are not known yet. at: the position
 * for errors about missing inputs. state: `with` belongs to a probe under `state`. */
void with_check(struct loading *ld, const struct val *with, struct mark at, const struct def *def, bool state);

/* ---- check.c ---- */
/* Reads a list of preconditions or postconditions. ret and ret_n must point into ld->rb. */
void checks_load(struct loading *ld, const struct val *list, struct check **ret, size_t *ret_n);
void preconditions_load(struct loading *ld, const struct val *list);
/* Reads the fixes under a step's key `unplanned`. Returns NULL if v is NULL. */
struct check *unplanned_load(struct loading *ld, const struct val *v);

/* ---- hooks.c ---- */
/* Checks the permissions that the runbook requests for its hooks, and whether the site grants them. */
void hooks_check(struct loading *ld);
/* Adds advice if a hook needs a permission that the runbook does not request. */
void hooks_check_use(struct loading *ld);

/* ---- cycles.c ---- */

void check_binding_cycles(struct loading *ld);

/* ---- graph.c ---- */
/* Sets `needs` and `users` of all steps, and reports cycles. */
void graph_load(struct loading *ld);

/* ---- refs.c ---- */
/* Checks all references in all expressions of the runbook. */
void refs_check(struct loading *ld);
/* Checks an expression that reads the answer of a reading, such as `parse`. e can be NULL. */
void refs_check_answer(struct loading *ld, const struct reading *r, const struct expr *e, const char *key);
/* Checks the keys of an entry of a cluster's `risks`. Each can be NULL. */
void refs_check_risk(struct loading *ld, const struct expr *cond, const struct tmpl *message, const struct tmpl *remedy);

/* The place of an expression in the runbook. The place determines which steps and items the expression can read. */
struct place {
    struct loading *ld;
    const struct step *st;  /* the step that contains the expression. NULL: the expression is outside of the steps */
    bool self;              /* the expression can read the result of `st`, because it belongs to `verify` or `outputs` */
    bool own_item;          /* the expression can read `item`, `index` and `vars` of `st` */
    const char *var;        /* the expression computes this variable of `st` or of the runbook; or NULL */
    const char *const *names; /* further names that the expression can read, such as `outputs`, ended by NULL; or NULL */
    bool condition;         /* the expression is a condition, so its result can be wrong if it reads a missing value */
};

enum ref_kind { REF_VALUE, REF_SANDBOX, REF_LIBRARY, REF_UNKNOWN };
/* Returns what the first name of the reference stands for. */
enum ref_kind refs_classify(const struct place *p, const struct expr_ref *r);
/* Whether the sandbox defines this name for all expressions. */
bool refs_is_global(const char *name);

/* ---- refs_calls.c ---- */
void refs_check_calls(const struct place *p, const struct expr *e);

/* ---- refs_steps.c ---- */
bool step_is_among(const struct step *st, struct step *const *list, size_t n);
/* Checks a reference to steps.ID. */
void refs_check_steps(const struct place *p, const struct expr_ref *r);
/* Checks a reference to `item` or `index`. */
void refs_check_item(const struct place *p, const struct expr_ref *r);
/* Finds the step to which steps.ID refers at this place. Searches the steps with the same parent as p->st first, then all steps at each outer level.
 * For `verify` and `outputs` of a group, first looks inside the group. *ret_broken: as in step_find. */
const struct step *refs_resolve(const struct place *p, const char *id, bool *ret_broken);

/* ---- vars.c ---- */
/* Reads the value of `vars`. Returns NULL unless it defines a variable. */
struct tmpl *vars_load(struct loading *ld, const struct val *v);
/* Checks a reference to `vars` in e. Returns false if it means a family or a cluster of the site with this name. */
bool refs_check_vars(const struct place *p, const struct expr *e, const struct expr_ref *r);
/* Returns the template of the variable to which vars.NAME refers, or NULL. *ret: the place of this template. */
const struct tmpl *refs_resolve_var(const struct place *from, const char *name, struct place *ret);

/* ---- refs_secrets.c ---- */
/* Rejects secrets that would become arguments of a process. */
void refs_check_argv(struct loading *ld, const struct step *st);

/* ---- runbook.c ---- */
/* Whether the name of a runbook is the path of a file, or "-". */
bool runbook_is_path(const char *name);
void part_add(struct loading *ld, struct part part);
/* Adds the parts of the state with these names to the runbook, unless the runbook declares them itself. The probe of a part is NAME.cluster. */
void parts_add(struct loading *ld, const struct val *names, struct mark at);
/* Loads a runbook that a step of `outer` uses. cluster: the step's `cluster`, or NULL. */
bool runbook_load_in(const struct loading *outer, const char *name, const char *cluster, struct mark at,
                     const struct runbook **ret);

#endif
