/* session.h: one invocation of the program, and the functions that lead from its options to a prepared run. */
#ifndef SESSION_SESSION_H
#define SESSION_SESSION_H

#include "base/exits.h"
#include "docker/engines.h"
#include "plan/explore/explore.h"
#include "plan/saved.h"
#include "run/exec.h"
#include "ui/terminal/style.h"

#include <stdio.h>

#define QUORATE_VERSION "0.10.0"
#define QUORATE_PURPOSE "a runbook interpreter for the recovery and upkeep of clusters"

struct words { /* the values of an option that users can give several times */
    const char **items;
    size_t n;
};

struct options {
    const char *site, *store, *world, *output, *color, *inputs_file, *parallel, *seed, *events, *max_states, *max_seconds, *out, *min_coverage, *rev, *compare, *because, *from, *save_world;
    const char *inventory, *example, *cluster, *crashes, *only_case, *prune;
    struct words inputs, attest, discard, limit, library, fail, event, accept_risk, approve, approve_runbooks, done, skip, answer;
    bool yes, verbose, help, detailed, retry, source, update, ignore_run, dry_run, live, follow, all_clusters, quiet;
};

/* One bit for each group of options. command_infos uses these bits to list the options that a command accepts. */
enum {
    OPT_SITE = 1,
    OPT_LIBRARY = 2,
    OPT_STORE = 4,
    OPT_INPUT = 8,
    OPT_WORLD = 16,
    OPT_OUTPUT = 32,
    OPT_YES = 64,
    OPT_ATTEST = 128,
    OPT_PARALLEL = 256,
    OPT_VERBOSE = 512,
    OPT_SEED = 1024,
    OPT_INJECT = 2048,
    OPT_EXPLORE = 4096,
    OPT_SAVE = 8192,
    OPT_COVERAGE = 16384,
    OPT_REV = 32768,
    OPT_RESUME = 65536,
    OPT_FROM = 131072,
    OPT_SOURCE = 262144,
    OPT_UNFINISHED = 524288,
    OPT_DRY_RUN = 1048576,
    OPT_DISCARD = 1 << 21,
    OPT_CLUSTER = 1 << 29,
    OPT_LIMIT = 1 << 28,
    OPT_DRILL = 1 << 22,
    OPT_SAVE_WORLD = 1 << 23,
    OPT_ANSWER = 1 << 24,
    OPT_LIVE = 1 << 25,
    OPT_REPAIR = 1 << 26,
    OPT_BECAUSE = 1 << 27,
    OPT_UNDO = 1 << 30,
};
#define OPT_FOLLOW (1U << 31) /* too large for an enum */
#define OPT_PRUNE (UINT64_C(1) << 32)
#define OPT_ALL_CLUSTERS (UINT64_C(1) << 33)
#define OPT_QUIET (UINT64_C(1) << 34)

/* The secrets whose source cannot be read twice, such as a prompt, for a command that has several apps (secret.c). */
struct kept_secrets {
    struct arena *arena; /* outlives these apps */
    struct map *values;
};

/* One invocation of the program. app_language, app_world and app_engines initialize the fields that a command needs. app_close frees these fields. */
struct app {
    struct arena *arena;
    const struct val *given_names; /* runbook → the inputs that inputs_given has got from the user or from a repair */
    bool replaces_routine;         /* this rollback only cleans up for the next run (cmd/routine.h) */
    struct err *err;
    struct options opt;
    int argc;
    char **argv; /* the arguments after the command's name */
    struct style style; /* for standard output */
    /* runbooks and library */
    struct site *site;
    const struct source *site_text; /* the text of the site file, even if --world replaces the site; NULL without a site file */
    const char *commit; /* the commit that --rev selects, or NULL */
    const char *commit_dir; /* the folder in which git has resolved --rev to `commit` */
    struct extracted *extracted; /* the temporary copies of files of this commit (step_files.c), or NULL */
    bool has_uncommitted_file;   /* a step of the plan copies or runs a file that is not in its commit */
    struct files *files;
    struct sandbox *sandbox;
    struct library *lib;
    struct loader loader;
    const char *store_password; /* the password of the journal, if quorate has read one; or NULL */
    struct sudo_password *sudo_passwords; /* see sudo.h */
    struct map *env_secrets; /* secrets that were removed from the environment (name → value), or NULL */
    const struct kept_secrets *kept_secrets; /* or NULL */
    struct quiet *quiet;                     /* NULL without --quiet */
    /* the cluster */
    struct clock *clock;
    struct clock_virtual virtual_clock;
    struct loop *loop;
    struct http *http;
    struct engines *engines;
    struct engine_spec choice; /* without a site file: the engine that the docker client or --from selects. Empty with a site file */
    struct task_world task_world;
    struct runner *runner;
    const struct val *world; /* the content of the world file of --world, or NULL */
    const struct val *site_val, *run_val; /* the values of `site` and `run` in expressions */
    const struct val *released; /* the locks that runs have released, as far as the members know (leftover.c); or NULL */
    const struct drill_role *drill; /* NULL unless a drill has started this command (drilled.h) */
    struct round_role *round;       /* NULL unless `repair` has started this command (round.h) */
    const struct plan *approved;    /* the plan that the operator has approved on the terminal, or NULL */
    const struct val *approved_silent; /* the result of lock_expect_minority that this approval has named, or NULL */
    const struct val *earlier_runs; /* the warning about unfinished runs of the runbook, as in plan.warnings; or NULL */
    const char *inputs_owner;       /* the runbook or the cluster whose inputs quorate reads now, or NULL */
    bool never_asks;  /* the source `prompt` gives no value */
    bool interrupted; /* a signal has stopped the command before its run began */
    const struct plan_difference *difference; /* the result of plan --compare, or NULL */
    /* saved plans */
    const struct val *inputs_doc; /* for plan --out: the inputs in the format of a saved plan */
    const struct saved *saved;    /* the saved plan that the command line names, or NULL */
    const char *saved_digest;     /* SHA-256 of the plan's file */
};

enum command_group { GROUP_CLUSTER, GROUP_PREPARE, GROUP_JOURNAL, GROUP_REFERENCE, command_groups };
extern const char *const command_group_titles[command_groups];

struct command_info {
    const char *name, *args, *text;
    uint64_t options;
    int min_args, max_args; /* max_args -1: any number of arguments */
    int (*run)(struct app *c);
    enum command_group group;
};
extern const struct command_info command_infos[]; /* ends with {0} */

struct option_info {
    const char *name;
    char letter;
    const char *arg;
    uint64_t bit; /* 0: every command accepts this option */
    enum { KIND_TEXT, KIND_WORDS, KIND_FLAG } kind;
    size_t at; /* offset in struct options */
    const char *text;
};
extern const struct option_info option_infos[]; /* ends with {0} */
/* Returns the output formats of a command, ended by NULL. The first format is the default. */
const char *const *output_words(const struct command_info *cmd);
/* Returns the command with this name. For an unknown name, prints an error and returns NULL. */
const struct command_info *command_named(const char *name);
bool command_accepts(const struct command_info *cmd, const struct option_info *o);
/* Returns the length of the first sentence of cmd->text. */
size_t command_summary_len(const struct command_info *cmd);

/* ---- app.c ---- */

/* Loads the site, unless c->site is set, and prepares the library and the loader. On failure, returns false with an error in c->err. */
bool app_language(struct app *c);
/* Like app_language, with c->files and c->site as they are. The site must be parsed, but not read yet. */
bool app_library(struct app *c);
/* Prepares the loop, the engines and the runner for the real cluster. With --world, prepares a simulated cluster without engines. may_change: the
 * command can start actions, not only probes. */
bool app_world(struct app *c, bool may_change);
/* Prepares the loop and the engines of the real cluster, but no runner. On failure, returns false with an error in c->err. */
bool app_engines(struct app *c);
/* Returns false with an error in c->err if the site has engines and libcurl is missing. Without this check, all machines would seem to be down. */
bool app_require_http(struct app *c);
void app_close(struct app *c);
/* Prints the messages in c->err to standard error. Returns the exit status for the errors, or 0 without errors. */
int app_report(struct app *c);
bool prints_json(const struct app *c);
bool words_has(const struct words *all, const char *word);
/* Returns the URL of the journal. The URL comes from --store or from the site, or is the default. *ret_mark is the position of the URL in the site
 * file, for errors. */
const char *app_store(struct app *c, struct mark *ret_mark);

/* ---- world.c ---- */

/* Parses and checks the text of a world file. */
bool world_parse(struct arena *a, const struct source *src, const struct val **ret, struct err *err);
/* Checks the content of a world file, or a simulated cluster that a test file contains. named: the key `world` with the cluster's name is required. */
bool world_check(const struct val *world, bool named, struct err *err);
extern const struct field world_fields[];
/* Returns a site that has the nodes of a simulated cluster and no engines. The inputs, the library and the settings come from the real site, which can be NULL. */
struct site *world_site(struct arena *a, const struct val *world, const struct site *real);
/* These functions return the values of `site` and `run` for expressions. */
const struct val *site_seen(struct arena *a, const struct site *s, const struct val *nodes);
const struct val *run_seen(struct arena *a, const struct val *attested, bool rehearsal);

/* ---- world_clusters.c ---- */

/* If the site has none of the clusters of c->world, replaces c->site by a site with a cluster for each part of the state that has
 * the name of a system. Call it before the site is read. */
bool world_adopt_clusters(struct app *c);

/* ---- world_name.c ---- */

/* Adds a missing folder or ending to c->opt.world. Returns false with an error in c->err if the name fits several world files. */
bool world_resolve_name(struct app *c);
/* The name of c->opt.world among the files of the library, or NULL if it is another file. */
const char *world_library_file(struct app *c);

/* ---- journal.c ---- */

/* Opens the journal at the URL that app_store returns. In a rehearsal, opens a temporary journal in memory instead. On failure, returns false with an error in
 * c->err.
 * - JOURNAL_WRITE creates the journal if necessary. JOURNAL_WRITE needs c->loop.
 * - JOURNAL_LOOK only reads the journal. If the journal does not exist or is empty, *ret is NULL.
 * - JOURNAL_READ works like JOURNAL_LOOK, but also prints a message if *ret is NULL. */
enum journal_use { JOURNAL_LOOK, JOURNAL_READ, JOURNAL_WRITE };
bool journal_open(struct app *c, enum journal_use use, struct store **ret);
/* Like JOURNAL_LOOK, for commands that must also work while the journal is down. After an error, returns NULL and sets *ret_why,
 * unless ret_why is NULL. */
struct store *journal_if_readable(struct app *c, const char **ret_why);
/* Returns a hint about using the journal of another account. Returns NULL unless the command uses the default journal of this account. */
const char *journal_others(struct app *c);
/* Whether the run with this last record has no step left to resume. */
bool run_is_finished(const struct event *last);
/* Returns the runbook of a run, or NULL if the runbook has changed or cannot be loaded. With the runbook, the caller can replay the events and compute the
 * times and outcomes of the steps. */
const struct runbook *runbook_then(struct app *c, const struct event *first);

/* Returns NULL if json is NULL or is not a valid record. */
const struct event *event_of(struct arena *a, const char *json);
/* Whether the record is the first record of a real run of this site. first can be NULL. The run of a drill counts only for the
 * other runs of its case. */
bool run_is_of_site(const struct app *c, const struct event *first);

/* ---- execute.c ---- */


struct execution {
    struct store *store;
    const char *run_id;
    const struct plan *plan;
    struct model *state;
    const struct resume *resume; /* NULL: a new run */
    struct asker *asker;
    struct fault_watch *watch;   /* see fault_observe; or NULL */
    /* set by lock_begin */
    struct quorum_lock *lock;         /* the first lock on nodes (see quorum_lock_pair), or NULL */
    struct val *journal_locks;   /* the IDs of the locks that the run has taken in the journal, or NULL */
    bool broke_off;              /* an outcome is unknown or not recorded, so the lock's entry must stay in the journal to warn the next run */
    const struct val *locked;
};
/* Returns an asker with the options of the command line. */
struct asker *asker_of(struct app *c);
/* Prints a message and returns the exit status of a run that was interrupted before it started. */
int interrupted_before(struct app *c);
/* Sets run.id. Call this function before you compute the inputs, because their defaults can use run.id. */
void run_identify(struct app *c, const char *id);
/* Carries out the plan with the screens and options of the command line. Returns the exit status. */
int execute(struct app *c, struct execution *e);

/* ---- here.c ---- */

extern const struct here this_machine;

#endif
