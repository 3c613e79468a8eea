/* runner.h: the interface between the executor (exec.h) and a cluster. runner_live.c uses a real cluster, and runner_world.c uses the model of a world file. */
#ifndef RUN_RUNNER_H
#define RUN_RUNNER_H

#include "run/events/event.h"
#include "run/simulated/inject.h"
#include "runbook/site/clusters.h"
#include "steps/change.h"
#include "task/task.h"

struct mocks;
struct reading_mocks;
struct runner;

struct probe_call {
    const struct def *def;
    const char *part;        /* the part of the state; NULL for a probe step */
    const struct step *step; /* for a probe step, otherwise NULL */
    const char *path;        /* likewise */
    const struct reading *reading; /* if the part is a reading. `with` is then the result of reading_calls */
    const struct site_cluster *cluster; /* if the part is a cluster of the site */
    const struct val *change; /* for a cluster: the members that the step changes (steps/change.h), or NULL */
    bool asks_all;           /* for a cluster: also ask the members that could not be reached a moment ago */
    bool is_look;            /* for a reading: see shell_spec */
    bool keeps_failures;     /* for a reading: the value of each item is {is_observation, outputs, message, ended_ms} */
    const struct val *hooks; /* the hook permissions that the runbook requests, or NULL */
    const struct val *with;
    int64_t timeout_ms;      /* 0: the default of the probe */
    /* `value` is valid only during the call. If the probe has failed, `ok` is false and `message` has the reason */
    void (*done)(void *ud, bool ok, const struct val *value, const char *message);
    void *ud;
};

struct act_call {
    const struct step *step;
    const struct def *def;      /* NULL for a command */
    const char *path;
    int attempt;
    int64_t since;              /* see unfinished_since in struct item */
    int poll;                   /* for a step with `until`: the number of the try in this attempt, from 1 */
    bool reading;               /* the call changes nothing, so it may run during planning */
    bool is_look;               /* with `reading`: see shell_spec */
    bool is_tidy;               /* see shell_spec. A shipped script needs no mark */
    bool preview;               /* with `reading`: the runner calls the action's function `preview` */
    const struct val *with;     /* for a command: see command_words */
    const struct val *effect;   /* the step's evaluated `effect`, as a map from path to value. Can be NULL */
    const struct val *change;   /* the members that the step changes (steps/change.h), or NULL */
    /* an earlier process began the action, and the action may still be running. The runner waits for the end of the action, and does not repeat it */
    bool follow;
    struct receipt_keeper *keeper; /* for an attempt of a real run, otherwise NULL */
    const struct receipt *attach;  /* with `keeper`, and without `def`: the runner only follows this earlier command */
    struct task_memory memory;
    bool put_back;              /* the runner calls the action's function `put_back`. Only for a real runner */
    bool stopped;               /* an interrupt came before this call. A runner with `stop` does not begin the action */
    int64_t timeout_ms;         /* 0: none */
    void (*log)(void *ud, const char *line);
    /* OUT_SKIPPED: the action was stopped or has not started, and has changed nothing */
    void (*done)(void *ud, enum outcome outcome, const struct val *outputs, const char *message);
    void *ud;
};

/* The `log` of a call whose lines do not belong in the journal. */
void act_ignore_line(void *ud, const char *line);

struct runner_ops {
    void (*probe)(struct runner *r, const struct probe_call *call);
    void (*act)(struct runner *r, const struct act_call *call);
    /* Called just before an action, a command, a probe step or a wait begins. May be NULL. */
    void (*begun)(struct runner *r, const char *path, const struct step *st, int attempt);
    /* Called if the condition of a wait_for is not true at the first check. A rehearsal then applies the step's effects. NULL for a real cluster. */
    void (*waited)(struct runner *r, const char *path, const struct step *st, const struct val *effect);
    /* Whether a test has given the outputs or the outcome of this step. If not, a rehearsal assumes that `until` holds. NULL
     * for a real cluster. */
    bool (*knows_outputs)(struct runner *r, const char *path);
    bool (*knows_reading)(struct runner *r, const char *name); /* whether a test has a mock of it. NULL for a real cluster */
    /* Called each time the condition of a wait_for or a verify is not true. Returns whether to assume that a wait for readings
     * succeeds. NULL for a real cluster. */
    bool (*wait_continues)(struct runner *r, const char *path, const struct expr *condition);
    /* Applies a stage to the simulated cluster, like change_apply. NULL for a real cluster. */
    const char *(*change)(struct runner *r, const struct step *st, const struct val *change, enum change_stage stage);
    void (*cancel)(struct runner *r, const char *path); /* cancels the action of the item with this path. The runner still calls `done` */
    /* Ends the action of the item with this path, unless the action has sent a change. May be NULL. */
    void (*stop)(struct runner *r, const char *path);
    void (*close)(struct runner *r);
};

/* The result of a call of runner_probe_wait. */
struct probe_answer {
    const struct probe_answer *earlier;
    struct part part;
    const struct val *with, *value; /* value: unobserved if the probe has failed */
};

struct runner {
    const struct runner_ops *ops;
    struct loop *loop;
    bool real; /* the runner is allowed to change a real cluster */
    struct shells *shells; /* NULL unless the runner can start changing commands */
    const bool *stopped; /* runner_probe_wait stops when *stopped is true; or NULL */
    /* Called after each item of a reading, or NULL */
    void (*items_read)(void *ud, const char *name, size_t ended, size_t total);
    void *items_read_ud;
    /* Called with the outputs of each member of a cluster that has answered, or NULL */
    void (*member_answered)(void *ud, const char *cluster, const char *member, const struct val *outputs);
    void *member_answered_ud;
    /* Called before a command or an action begins, or NULL. Returns why the step must not use its file, or NULL. Can replace the
     * inputs. */
    const char *(*check_files)(void *ud, const struct step *st, const struct val **with);
    void *check_files_ud;
    const struct probe_answer *answers; /* the newest first */
    struct memory *memory;              /* NULL in a rehearsal, and for a site without clusters */
};

struct runner *runner_live(struct arena *a, const struct task_world *world, bool may_change);
/* Observes a reading with the function `act` of a live runner. */
void runner_read(struct runner *r, struct sandbox *sandbox, const struct probe_call *call);
/* Returns the value of one call of a reading that has ended in this way. Evaluates `parse`. */
const struct val *reading_value(struct arena *a, struct sandbox *sandbox, const struct probe_call *probe, const struct val *call,
    enum outcome outcome, const struct val *outputs, const char *message);
/* Evaluates the keys of a cluster for one member, and returns the answer for the cluster's probe. calls: has the cluster's
 * `inputs`. call: the member's entry of reading_calls. result: see probe_call.keeps_failures. */
const struct val *member_answer(
    struct arena *a, const struct site_cluster *c, const struct val *calls, const struct val *call, const struct val *result);
/* Observes call->cluster with a live runner. */
void runner_ask_members(struct runner *r, const struct probe_call *call);
/* Returns a runner that changes only a model of the cluster. At first, the model has the values in `state`, which come from a world file. */
struct runner *runner_world(struct arena *a, struct loop *loop, struct sandbox *sandbox, const struct val *state);
/* Sets the outcomes and events of a rehearsal. inject_check must have accepted the injections. attested: a list of names. The runner adds these names to
 * state.attested when the first action that needs an attestation starts. The library's events read state.attested, so that attested members never come back. */
void runner_world_inject(struct runner *r, struct injections *injections, const struct val *attested);
/* Sets the outputs of steps, and gives the members of clusters their first answers. An injected outcome has priority over a
 * mock. */
void runner_world_mock(struct runner *r, struct mocks *mocks, struct reading_mocks *readings);
/* Calls fn each time a reading is read. */
void runner_world_watch(struct runner *r, void (*fn)(void *ud, const struct probe_call *call), void *ud);
/* Reports the success of a step to the mocks of the readings. */
void runner_world_succeeded(struct runner *r, const char *path);
/* Sets a value in the model. path: a path below `state`, such as "db.cluster.autolock". If v is null, the function removes the value. */
bool runner_world_set(struct runner *r, const char *path, const struct val *v, struct mark at, struct err *err);
const struct model *runner_world_model(const struct runner *r);
/* Calls a probe and runs the loop until the probe has answered. Use this only before a run begins. The value is copied to the arena `a`. */
bool runner_probe_wait(struct runner *r, struct arena *a, const struct part *part, const struct val *with, const struct val **ret,
                       const char **ret_message);
void runner_remember(struct runner *r, struct arena *a, const struct part *part, const struct val *with, const struct val *value);
/* Returns the newest answer for this part and these inputs, or NULL. Ignores `with` unless part_has_inputs is true. */
const struct val *runner_recall(const struct runner *r, const struct part *part, const struct val *with);

#endif
