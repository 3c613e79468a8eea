/* runbook.h: reads and checks runbooks. A runbook is the second of the five main types (val → runbook → plan → event → run). A loaded runbook never changes. */
#ifndef RUNBOOK_RUNBOOK_H
#define RUNBOOK_RUNBOOK_H

#include "lua/expr.h"
#include "lua/library/library.h"
#include "runbook/command.h"
#include "runbook/site/site.h"

enum step_kind { STEP_ACTION, STEP_PROBE, STEP_RUNBOOK, STEP_COMMAND, STEP_GROUP, STEP_FIRST_OF, STEP_WAIT, STEP_ASK /* manual or prompt */ };
/* The list of its group or runbook in which a step is written: `steps` or another list of its own, `setup`, or `always`. */
enum step_role { ROLE_WORK, ROLE_SETUP, ROLE_ALWAYS };

struct input;
struct member_change;
struct reading;
struct runbook;
struct script_file;

enum { least_every_ms = 100 };

struct step_retry {
    int attempts;      /* the number of attempts, including the first. 1: no retry */
    int64_t delay_ms;  /* the time before the second attempt */
    double backoff;    /* multiplies the delay after each further attempt; at least 1 */
    int64_t max_delay_ms; /* 0: no limit */
};

struct batch_size {
    int number;
    bool is_percent; /* of all items */
};

struct step_effect {
    const char *path; /* below `state`: "db" or "db.nodes.x" */
    struct mark mark;
    struct tmpl *value;
};

struct step_output {
    const char *name;
    struct tmpl *value;
};

struct step {
    const char *id; /* unique below the parent. If the step has no `id`, quorate generates the ID from the parent and the position: "step-3", "group-2" */
    struct mark mark;        /* the position of the step's first key */
    const struct val *doc;   /* the step as a map, without the keys that had errors */
    struct mark uses_mark;   /* the position of the value of `uses` or `command` */
    enum step_kind kind;
    enum step_role role;
    const struct runbook *in; /* the runbook in which the step is written */
    struct step *parent;     /* the step that contains this step, also for rescue and undo steps. NULL for top-level steps */
    size_t index;            /* the index of this step in in->all */

    const struct def *def;   /* the definition of the action or probe, or NULL */
    const struct runbook *sub; /* the runbook that the step uses, or NULL */
    struct tmpl *with;       /* the inputs of an action, a probe or a runbook, as a map; or NULL */
    struct tmpl *argv;       /* the words of a command, as a list of strings. With `stdin`: {command: LIST, stdin: TEXT} */
    const char *script;      /* the text of `shell` or of the file of `script`, or NULL */
    const struct script_file *script_file; /* for `script`, otherwise NULL */
    const struct val *programs; /* the names in `programs` of the step and of the groups around it, or NULL */
    struct tmpl *context;    /* the step's own {on, become, env, cwd}, or NULL. See steps/context.h */
    bool takes_context;      /* the step is a command, a script, a copy or a fetch */
    /* the action of the parent declares this undo step, which gets the inputs and outputs of the parent */
    bool is_declared_undo;
    struct tmpl *manual;     /* the text of `manual`, or the description of `prompt`; or NULL */
    const struct input *prompt; /* or NULL */
    struct expr *until;      /* or NULL */
    struct expr *wait;       /* the condition of wait_for, or NULL */
    const struct def *wait_def; /* the wait of the library that the step uses, or NULL. The step has the keys of this wait */
    struct tmpl *wait_inputs;   /* its `with`, or NULL. Only for checks, because the other keys contain these expressions */
    struct tmpl *every;      /* a duration: how often wait_for or until checks its condition; or NULL */
    struct step **children;  /* the steps of a group or the alternatives of first_of, in the order of the list */
    size_t nchildren;
    size_t nsetup, nalways;  /* `children` begins with the setup steps and ends with the always steps */
    /* Only a group can run setup and always steps. So quorate puts other steps with these keys into a group with the same ID.
     * `wrapped` is the step inside this group, or NULL. */
    const struct step *wrapped;

    struct tmpl *vars;       /* see vars.h; or NULL */
    struct tmpl *title;      /* or NULL */
    struct tmpl *note;       /* a list of sentences, or of expressions that return sentences; or NULL */
    struct tmpl *message;    /* for wait_for: advice while the step waits. Otherwise: why `unless` skips the step. Can be NULL */
    struct tmpl *approve;    /* or NULL */
    struct tmpl *destroys;   /* or NULL. An action can also declare what it destroys */
    bool repeatable;
    bool secret;             /* the outputs of the step are secrets, so they must not reach a screen or a disk */
    const struct member_change *change; /* the keys such as `promotes` (clusters.h), or NULL */
    struct check *unplanned; /* only has fixes, see run/contract.h; or NULL */
    struct expr *cond;       /* the condition in `if`, or NULL */
    struct expr *unless, *verify;
    struct check *pre;       /* `preconditions`, including those with `severity: warning` */
    size_t npre;
    struct tmpl *for_each;   /* the list of for_each or try_each, or NULL */
    bool try_each;           /* the list in `for_each` comes from the key try_each */
    struct tmpl *timeout;    /* a duration. NULL: the `timeout` of the action or probe, no limit for a command, 5 minutes for a wait */
    int parallel;            /* how many items run at the same time; default 1, or with `batches` the largest possible batch */
    struct batch_size *batches;
    size_t nbatches;
    int max_failures;        /* how many items may fail; default 0 */
    struct step_retry retry;
    bool continue_on_failure;
    struct step **rescue, **undo;
    size_t nrescue, nundo;
    struct step_effect *effects;
    size_t neffects;
    bool has_effect; /* also true for an empty `effect`, which promises that the state stays as it is */
    struct step_output *outputs;
    size_t noutputs;

    struct step **needs;     /* steps of the same list that must end before this step starts */
    size_t nneeds;
    struct step **users;     /* steps of the same list that need this step */
    size_t nusers;
};

struct input {
    const char *name;
    struct mark mark;
    const char *type;        /* "node", "integer", …: one of value_type_names */
    const char *items;       /* the type of the items of a list, or NULL */
    const char *keys;        /* the type of the keys of a map, or NULL */
    struct tmpl *def;        /* the default, or NULL */
    bool required;
    const struct val *oneof; /* `enum`: the accepted values, or NULL */
    const char *pattern;     /* a POSIX extended regular expression for the whole value, or NULL */
    bool has_min, has_max;
    double min, max;         /* the limits of a number, or of the length of a string or a list. Durations are in ms, sizes in bytes */
    const char *description;
    const struct val *from;  /* a list of sources such as "env:NAME" (input_sources), or NULL */
};

/* Whether `message` is the reason for a skip by `unless`. */
static inline bool step_explains_skip(const struct step *st) {
    return st->unless && st->message && st->kind != STEP_WAIT;
}

/* Whether quorate checks something or asks before the steps inside st begin. The plan then has a row for st itself. */
static inline bool step_has_gate(const struct step *st) {
    return st->change || st->approve || st->npre;
}

/* Whether `outer`, a step around st, passes keys such as `on` down to st. */
bool step_passes_context(const struct step *outer, const struct step *st);
/* Whether the step sends an HTTP request with the action host.http. */
bool step_is_request(const struct step *st);
/* Whether this output of the step's command, action or prompt is a secret. The status of a command or a request is not. */
bool step_output_is_secret(const struct step *st, const char *name);

struct part {                /* a part of the state, and its probe */
    const char *name;
    struct mark mark;
    const struct def *probe; /* for a reading: a definition without functions */
    const struct reading *reading; /* or NULL */
    const struct site_cluster *cluster; /* or NULL */
    struct tmpl *with;       /* or NULL */
    const struct val *hooks; /* `hooks` of the runbook, with the permissions for probes from the site's library; or NULL */
};

struct fix {                 /* an entry of a check's `fix` */
    struct expr *cond;       /* `if`, or NULL */
    struct tmpl *value;      /* the other keys, or an expression that returns fixes */
};

struct check {               /* a precondition, a postcondition, or a capability in `requires` */
    const char *id;          /* or NULL */
    struct fix *fixes;
    size_t nfixes;
    struct expr *expr;
    struct tmpl *message;
    struct mark mark;
    const struct runbook *in;
    const struct def *capability; /* not NULL: an entry of `requires`, without `expr` and `message` */
    bool is_lasting, is_warning;
};

struct runbook {
    const char *name, *version, *title, *description;
    const struct source *src;
    char digest[65];          /* SHA-256 of the text */
    const struct val *doc;    /* the whole file as a value */
    const struct val *source; /* the document that the runbook implements: {document, section, url}; or NULL */
    const char *lock;         /* the name of the journal's lock that a run takes instead of the site's lock, or NULL */
    bool is_shipped;
    bool routine;             /* for backups and similar work: `diagnose` does not suggest the runbook as a repair */
    bool helper;              /* a part of other runbooks: it is not listed, and its branches count for these runbooks */
    struct input *inputs;
    size_t ninputs;
    struct tmpl *vars;        /* see vars.h; or NULL */
    /* first the entries of `state:`, then the other parts that `requires` or the actions use. The probe of each other part is NAME.cluster */
    struct part *parts;
    size_t nparts;
    struct check *requires, *pre, *post;
    size_t nrequires, npre, npost;
    struct check *warnings;   /* the preconditions with `severity: warning`. `pre` lacks them */
    size_t nwarnings;
    struct step *root;        /* a group with the ID "" that has the top-level steps */
    struct step **all;        /* all steps of this file, depth first: a step, its children, its rescue steps, its undo steps */
    size_t nall;
    const struct site_cluster *cluster; /* the meaning of `cluster` in expressions, or NULL */
    const char *chosen_cluster; /* the value that --cluster needs, because several clusters fit; or NULL */
    struct map *read_steps;   /* the IDs of the steps that an expression reads. "": an expression can read all steps.
                                 "ID.stdout": it reads the output of this command */
};

extern const struct field runbook_fields[], step_fields[], input_fields[], state_fields[], reading_fields[], prompt_fields[], check_fields[], retry_fields[], hook_fields[];
extern const struct field precondition_fields[];

/* Functions that check the operator's machine before a run. */
struct here {
    bool (*has_program)(const char *name); /* whether the program exists. name: a path, or a name that is looked up in PATH */
    bool (*has_file)(const char *path);    /* whether the file can be read */
};

/* A runbook that quorate has made from a part of another file. */
struct made_runbook {
    const char *name;
    const struct source *src;
    const struct val *doc;
};

/* The files and data that are needed to load and check a runbook. The loader does not own them. */
struct loader {
    struct arena *arena;
    struct sandbox *sandbox;
    struct files *files;     /* "runbooks/NAME.yaml" */
    struct library *lib;
    const struct site *site; /* NULL: node names and permissions of hooks are not checked */
    const struct here *here; /* NULL: programs and files are not checked, for example because the plan is for a world file */
    const char *cluster;     /* the cluster for which runbooks are loaded, as with --cluster; or NULL */
    bool takes_any_cluster;  /* if several clusters fit, a runbook gets the first */
    const struct made_runbook *made; /* has priority over files with its name; or NULL */
    const struct map *kept;  /* runbook name or script path → const struct source *, with priority; or NULL */
    struct map *cache;       /* the loaded runbooks, by name; or NULL. A runbook in the cache is not checked again, even if `site` has changed */
    /* reads a script, or a runbook that is named by its path. Adds an error and returns NULL if it cannot. If read_file is NULL,
     * the loader reads the disk */
    const struct source *(*read_file)(void *ud, const char *path, struct err *err);
    void *ud;
};

/* Loads a runbook and all runbooks that it uses, and checks everything that can be checked without a cluster. A name that ends in .yaml or .yml is the path of
 * a file. The name "-" is standard input. quorate looks up all other names, such as "db/failover", in `files`. `files` covers the folder of --library, the
 * site's library, and the shipped runbooks. A runbook that uses itself is an error. */
bool runbook_load(struct loader *ld, const char *name, struct mark at, const struct runbook **ret, struct err *err);
/* Loads only those sections of a runbook that decide whether the runbook applies: inputs, state, `requires` and preconditions. This function is much faster
 * than runbook_load, and these sections are enough to exclude most runbooks. If the cache has the whole runbook, returns the cached runbook. Otherwise the
 * result lacks the steps, the postconditions, and the parts of the state that only steps need. */
bool runbook_load_head(struct loader *ld, const char *name, struct mark at, const struct runbook **ret, struct err *err);
/* All runbook names, sorted. */
size_t runbook_names(struct loader *ld, const char *const **ret);
/* Returns the first action that quorate can only plan and rehearse, or NULL. Also searches the runbooks that this runbook uses. */
const struct def *runbook_planned_only(const struct runbook *rb);
/* Returns the permissions that the runbook asks for a hook, or NULL. */
const struct val *hooks_asked_for(const struct runbook *rb, const char *file);
/* Checks the names under `hooks:` of the site. Adds advice (err_advise) for each name that has no file. */
void hooks_check_site(struct loader *ld, struct err *err);
/* Checks a value against an input: type, enum, pattern, min, max, items. Also converts text, as on the command line: "3" to an
 * integer, "a,b" to a list. The position of an error is `at`, or the invalid item of a list. For secrets, the position is the declaration of the input. */
bool input_convert(struct arena *a, const struct input *in, const struct site *site, const struct val *given, struct mark at,
                   const struct val **ret, struct err *err);
/* Computes the inputs of an action or a probe. Checks and converts the given values according to their declaration, and adds the declared defaults. Does not
 * change values that are only known during the run or could not be observed. Reports missing values at the position `at`. Always sets *ret. After an error,
 * *ret contains the invalid values unchanged. */
bool def_values(struct arena *a, const struct def *d, const struct site *site, const struct val *given, struct mark at, const struct val **ret, struct err *err);
/* The forms of sources from which quorate can read a value: env:NAME, file:PATH, command:WORDS and prompt. Ended by NULL. */
extern const char *const input_sources[];
/* Whether the word has one of the forms in input_sources. */
bool input_source_fits(const char *word);
/* Whether a value, or a value inside it, is only known during the run, or could not be observed. */
bool input_is_open(const struct val *v);
/* Whether the input is a secret or a list of secrets. */
bool input_is_secret(const struct input *in);
const struct part *runbook_part(const struct runbook *rb, const char *name);
/* Calls fn for each expression that quorate evaluates to observe the part. */
void part_each(const struct part *part, void (*fn)(void *ud, const struct expr *e), void *ud);
/* Calls fn for each expression in the step's preconditions, also in their messages and fixes. */
void preconditions_each(const struct step *st, void (*fn)(void *ud, const struct expr *e), void *ud);
/* If the reference reads a capability such as db.quorum, returns the names of the parts of the state that the capability needs. Otherwise
 * returns NULL. */
const struct val *capability_needs(struct loader *ld, const struct expr_ref *r);

#endif
