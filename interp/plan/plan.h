/* plan.h: predicts the steps and the result of a run, for given inputs and a given state of the cluster. The plan is the third of the five main types (val →
 * runbook → plan → event → run). A plan never changes after it was made.
 *
 * To make a plan, quorate goes through the steps in the same way as a run, and applies the effect of each step to a model of the state. Each line of
 * the plan has a mark (enum known), which shows how reliable the prediction of the line is. The mark of a line is the weakest mark of all facts on which the
 * prediction depends. */
#ifndef PLAN_PLAN_H
#define PLAN_PLAN_H

#include "runbook/bind.h"

struct explored;
struct reread;
struct wording;

/* How reliable a prediction is, from the strongest mark to the weakest. */
enum known {
    KNOWN_PROVED,    /* follows from the runbook, the site and the given inputs alone */
    KNOWN_PROBED,    /* depends on facts that were observed just before planning */
    KNOWN_PREDICTED, /* depends on the effects of earlier steps */
    KNOWN_ASSUMED,   /* depends on an assumption, for example that a wait succeeds, or that a command has its declared `effect` */
    KNOWN_UNKNOWN,   /* only known during the run */
};
const char *known_name(enum known k);

/* The prediction whether a step runs, and the reason if the step does not run. */
enum will {
    WILL_RUN,
    WILL_SKIP,     /* the step is skipped, because its `if` is false or its list is empty */
    WILL_ALREADY,  /* the step is skipped, because its `unless` is true */
    WILL_MAYBE,    /* whether the step runs depends on facts that are only known during the run */
    WILL_NOT,      /* the step does not run. A needed step is predicted to fail or not to run, or earlier items are predicted to fail */
    WILL_WAIT,     /* a wait_for that is predicted to succeed, or that depends on an unknown fact */
    WILL_TIME_OUT, /* a wait_for whose condition is false, and does not become true in this plan */
    WILL_EACH,     /* a step with for_each or try_each. The lines of its items follow */
    WILL_ELSE,     /* a rescue step, a later alternative or a later item of try_each. It runs only if another step or item fails */
};
const char *will_name(enum will w);

struct plan_line {
    const char *path;         /* the path of the step instance, such as "return[node2].leave" */
    const struct step *step;
    unsigned depth;           /* 0 for top-level steps */
    enum will will;
    enum known known;
    const char *title;
    const char *why;          /* an explanation for the operator, or NULL */
    const struct val *with;   /* the inputs of the step, with val_unknown for values that are only known during the run; or NULL */
    const struct val *spare_inputs; /* WILL_ELSE: path → inputs, for the step and the steps inside it, as far as they are known */
    const struct val *undo_values; /* see pinned_undo_values */
    const char *destroys;     /* the data that the step destroys, as text; or NULL */
    const char *change_loss;  /* the part of `destroys` that comes from a key such as `promotes`; or NULL */
    const struct val *losses; /* see step_losses */
    const char *approve;      /* the question that the run asks before this step, or NULL */
    const struct val *attests; /* members that still need an attestation before this step: {member: why}; or NULL */
    const struct val *discards; /* members whose data this step gives up: {member: evidence}; or NULL */
    const struct val *change; /* the members that the step changes (steps/change.h), or NULL */
    bool is_in_change;        /* the line, or a line around it, has `change`, which describes the effect of this step */
    const char *preview;      /* what the step would change, in several lines (session/checks/preflight.c); or NULL */
    bool is_preview_noted;    /* the notes in `wording` have the text of `preview` */
    const char *digest;       /* the SHA-256 of the file that the step reads, or NULL */
    size_t items;             /* WILL_EACH: the number of items */
    bool no_return;           /* the step destroys data that cannot be restored */
    bool is_lossless;         /* see change_is_lossless */
    bool arrival;             /* quorate can plan the step's runbook only when the run reaches the step */
    bool late;                /* the line is a preview of a step inside a line with `arrival`. Comparisons with runs and saved plans ignore it */
    const struct val *state;  /* only with `arrival` and plan_spec.spares: the predicted state before the step; or NULL */
    const char *refused;      /* only with `arrival`: the precondition that does not hold in the predicted state, or NULL */
    bool unsure;              /* WILL_MAYBE because of a condition or a list, and not only because the line is `late` */
    bool unpredicted;         /* the step has an `effect`, but its result is only known during the run */
    /* the texts of the line in pieces (wording.h). NULL: the step is skipped, or the lines of its items follow */
    const struct wording *wording;
    const struct reread *reread; /* or NULL */
    const struct expr *condition, *exception; /* `if` and `unless`, if the run decides them; or NULL */
    const struct val *omitted; /* the nodes that --limit has removed from the step's list, or NULL */
    const struct val *shown;  /* the entries of the step, or of the steps inside a spare step (record.h); or NULL */
    const struct val *unsettled; /* for a step that is not expected to run: the result of doubt_names */
    const struct val *derived;   /* the same for each step with a condition */
    bool has_spares;          /* the step is skipped, but plan_spec.spares has its lines */
    bool is_lacking;          /* `why` names something that a machine lacks now */
    bool may_run;             /* the step is skipped in the plan, but the run reads the reason again (see `reread`) */
    bool may_follow_failure;  /* the step is skipped in the plan, but can run if an earlier step has another result */
    bool is_shipped;          /* the runbook of the step comes with quorate */
    bool holds;               /* the condition of the wait_for is true already */
    bool fails;               /* the step is predicted to fail. `why` has the reason */
    bool is_partial;          /* with `fails`: its runbook does its work, and only misses a postcondition */
    bool may_not_fail;        /* with `fails` or `mistake`: the run can avoid the reason */
    const char *mistake;      /* see step_mistake; or NULL */
    const char *unread;       /* its `if`, `unless` or list reads a fact that could not be observed: the reason; or NULL */
    const struct plan_check *unmet; /* a precondition of the step that does not hold, and that no earlier step cures; or NULL */
    bool assumes_precondition; /* a precondition of the step does not hold in the plan, but an earlier step can cure this */
    int64_t timeout_ms;       /* the timeout of a wait_for whose condition is not true yet. 0: the timeout is only known during the run */
};

struct plan_check { /* the result of a precondition, a postcondition or a capability in `requires` */
    const char *id;             /* the `id`, or the name of the capability; or NULL */
    const struct val *fixes;    /* if the check is false: a list of fixes (value/suggest.h). Otherwise NULL */
    const char *message, *text; /* message: only for a check that does not hold. text: the expression, or the capability */
    struct mark mark;
    bool held;
    const char *untold; /* the missing fact that the check needs. `held` is then false. NULL: no fact is missing */
    bool is_open;       /* the missing fact is an unknown value, not an unobserved one */
    bool is_lasting;
    enum known known;
};

/* Whether a node has an image. */
enum image_there {
    IMAGE_THERE,
    IMAGE_MISSING,
    IMAGE_LOADED, /* the image is missing now, but an earlier line loads it */
    IMAGE_UNTOLD /* unknown, because state.docker (probe docker.images) lacks the images of this node, or because the image has a digest */
};
/* An image from which a step starts a container. quorate does not pull images during a recovery, because the registry may be down too. */
struct plan_image {
    const char *node, *image;
    const char *path;         /* the path of a line that needs the image. Lines that certainly run are preferred */
    bool maybe;               /* it is not certain that a step needs the image */
    bool needed;              /* a step that certainly runs needs the image, and a failure of this step ends the run */
    enum image_there there;
};

struct plan {
    const struct runbook *rb;
    const struct val *inputs;
    const struct bind *bind;
    const struct val *before, *after;  /* the observed and the predicted state: part → value */
    const struct val *readings;        /* see reading_words */
    struct plan_check *pre, *post;     /* `pre` begins with the capabilities in `requires` */
    size_t npre, npost;
    struct val *warnings;              /* see warnings_collect. It includes those of inner runbooks */
    bool refused;                      /* a capability or a precondition does not hold, so the plan has no lines */
    struct plan_line *lines;
    size_t nlines;
    struct plan_image *images;         /* the images that the steps need, sorted by node, then by image */
    size_t nimages;
    const char *means_missing;         /* what plan_means has missed, or a step outside --limit; or NULL */
    const char *check_mistake;         /* see condition_mistake, for the preconditions and postconditions; or NULL */
    const struct val *limit;           /* the nodes of --limit, or NULL */
    const struct val *shown;           /* the `shown` of all lines, and the flags around them */
    const char *unchecked;             /* a sentence about the nodes whose programs quorate could not check, or NULL */
    const char *lock_warning;          /* a sentence about runs that the named locks cannot keep out, or NULL */
    const struct diag *mistakes;       /* the list of plan_review, or NULL */
    const struct val *attests;         /* members that need an attestation before the run: {member: why} */
    const struct val *attests_later;   /* members that may need an attestation later, for lines with `late`: {member: why} */
    /* disks: the members whose machines the plan uses, for example for a join: {member: why}. These members come from `attests`, `attests_later` and
     * `attested`. For these members, the operator attests that nothing needs the old data on their disks. For each other member, the operator attests that
     * the member cannot come back with its old state. */
    const struct val *disks;
    const struct val *attested;        /* members that need an attestation, and are in run.attested already: {member: why} */
    /* Members whose data the plan gives up: {member: evidence}. run.discarded has those in `discarded`, and lacks the others. */
    const struct val *discards, *discarded;
    size_t changes;                    /* the number of actions and commands that run, or may run */
    const struct plan_line *exit;      /* the last action or command before the first point of no return, or NULL. The run can safely stop after this line */
    bool no_return;                    /* the plan has a point of no return */
    /* modelled: the number of actions and commands that have a predicted effect.
     * acts: the same number as `changes`. */
    size_t modelled, acts;
    const struct explored *explored;   /* NULL: the plan was refused before the exploration, or the exploration was not requested */
};

/* Receives the lines of the steps that a run may need, although the plan has no inputs for them: rescue steps, alternatives, undo
 * steps, and steps of the site that only the present state skips. */
struct spare_lines {
    bool is_state_final; /* the run will find the state of the plan, apart from the readings */
    struct plan_line *lines;
    size_t n, cap;
};

struct plan_spec {
    struct loader *ld;
    const struct bind *bind;     /* after BIND_DONE */
    const struct runbook *rb;
    const struct model *state;   /* the observed state, which is not changed */
    const struct val *site, *run; /* the values of `site` and `run` in expressions. run.attested: a list of names */
    const char *const *accepted; /* see rule_is_accepted */
    const char *path;            /* the path of the step that uses this runbook. NULL: no step uses it */
    struct spare_lines *spares;  /* not NULL: also, no precondition refuses the plan */
    bool assumes_open_checks;    /* a precondition that reads an unknown value does not refuse the plan */
};

/* Returns false only after an error, for example in an expression, in an effect or in the inputs of a step. If a precondition does not hold, the plan is
 * `refused`. A precondition also fails if it reads an unobserved fact. The message of the precondition then explains why the fact is missing. */
bool plan_make(struct arena *a, const struct plan_spec *spec, const struct plan **ret, struct err *err);

/* If `post` is true, evaluates the postconditions. Otherwise evaluates `requires` and the preconditions, without warnings. */
bool plan_checks(struct arena *a, struct loader *ld, const struct runbook *rb, bool post, const struct scope *scope, enum known known,
                 struct plan_check **ret, size_t *ret_n, struct err *err);
/* Evaluates one check. An error in its expression counts as a missing fact. */
struct plan_check plan_check_leniently(struct arena *a, struct loader *ld, const struct check *c, const struct scope *scope);
/* Replaces each "${NAME}" in the text of a definition by the value of this name. */
const char *text_with(struct arena *a, const char *text, const struct val *values);
/* The title of a plan line: the step's own title, or else a description of the step, or else its ID. */
const char *step_title(struct arena *a, struct loader *ld, const struct step *st, const struct scope *scope, const struct val *with);
/* Converts a list of names to a map {name: true}, which is the form of state.attested. */
const struct val *names_as_set(struct arena *a, const struct val *list);
/* Whether the operator has accepted the risk of this rule. accepted: a list of names that ends with NULL; or NULL. */
bool rule_is_accepted(const char *const *accepted, const struct def *rule);
/* *ret_missing: the members that need an attestation before this action and are not in `attested`: {member: why}; or NULL. If the action has no
 * `attests`, *ret_missing is not written. So the caller must set *ret_missing to NULL first. Returns false if `attests` raised an error, or reads a fact
 * that is not known (code unobserved). In a run, the action must not start if this function returns false. */
bool plan_attests(struct arena *a, const struct def *action, const struct model *state, const struct val *with, const struct val *attested,
                  const struct val **ret_missing, struct err *err);
/* All members in `attests` and `attests_later`: {member: why}. */
const struct val *plan_attests_all(struct arena *a, const struct plan *p);
/* Collects the images that the actions need, and looks for them in state.docker. Leaves out actions whose inputs are only known during the
 * run. */
void plan_images(struct arena *a, const struct model *state, struct plan *p);
/* Whether a step certainly runs, and its failure ends the run. A failure ends the run if no step tolerates it, and no rescue or alternative follows. */
bool plan_is_needed(const struct plan *p, const struct plan_line *l);
/* Whether the run can continue after a failure of the step. */
bool plan_tolerates(const struct plan *p, const struct plan_line *l);
/* Lists the missing images that would make the run fail. The text names the nodes that lack the images, and explains how to load the images.
 * NULL: no image is known to be missing. */
const char *plan_image_missing(struct arena *a, const struct plan *p);
/* Checks that this machine has the programs and files that the steps need. Also checks that quorate can run commands on the nodes of command steps. Adds a
 * problem to means_missing under three conditions: the step certainly runs, its failure ends the run, and no earlier step could create the missing program
 * or file. Otherwise only the `why` of the line reports the problem. If `here` is NULL, this function checks nothing. */
void plan_means(struct arena *a, const struct here *here, const struct val *site, struct plan *p);
/* Returns what plan_means would miss for this line, or NULL. */
const char *line_means(struct arena *a, const struct here *here, const struct val *site, const struct plan_line *l);
/* The programs that a command needs: its first word, and the names in `programs`. NULL: only the run knows the name. */
size_t line_program_count(const struct plan_line *l);
const char *line_program(const struct plan_line *l, size_t i);
/* Whether a step before line i could create this file on the operator's machine. */
bool plan_may_make(const struct plan *p, size_t i, const char *path);
/* Reports that line i lacks something: in means_missing if plan_is_needed is true, otherwise or with only_warns in the line. */
void plan_lacks(struct arena *a, struct plan *p, size_t i, const char *why, bool only_warns);
/* Combines means_missing and plan_image_missing in one text. NULL: both are NULL. */
const char *plan_missing(struct arena *a, const struct plan *p);
/* Whether a value, or a value inside it, is only known during the run. */
bool plan_has_unknown(const struct val *v);
/* Whether unknown values caused these errors of an effect. Either the effect has used an unknown value, or its inputs are only known during the run. Unknown
 * inputs can cause an ordinary Lua error. For example, an effect fails if it looks up an unknown input in a table and uses the missing entry. */
bool plan_is_unpredictable(const struct err *errs, const struct val *with);
/* The path of a step instance below its owner: "OWNER.ID". */
const char *path_step(struct arena *a, const char *owner, const struct step *st);
/* Returns the path without its items: "table.build" for table[notes].build. It names one use of a step in the main runbook. */
const char *path_use(struct arena *a, const char *path);
/* The paths of the items of a list: "PATH[KEY]". KEY is the value of the item, or its field `node`, `name`, `id` or `node_id`. The path is "PATH[#N]" if the
 * item has no usable KEY. A KEY is not usable if it is too long, contains a secret or a character such as [ or #, or belongs to an earlier item.
 * N counts from 1. */
const char **path_items(struct arena *a, const char *path, const struct val *list);

#endif
