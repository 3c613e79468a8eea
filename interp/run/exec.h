/* exec.h: the executor, which carries out a new run or continues an earlier run.
 *
 * The executor works in turns. Callbacks only add pending events (`pending_event`) to an inbox. A turn creates events for the entries of the inbox, and for
 * the steps that can begin now. The turn applies the events to the run, and appends them to the journal as one batch. When the journal has stored the
 * batch, the screens show the events, and the actions and probes of the turn begin. This order ensures that each action is recorded before it begins. While
 * a batch is being stored, no other turn begins. */
#ifndef RUN_EXEC_H
#define RUN_EXEC_H

#include "lock/quorum_lock.h"
#include "plan/explore/explore.h"
#include "plan/fixes.h"
#include "run/events/run.h"
#include "run/runner.h"
#include "run/ask/decision.h"
#include "store/store.h"

/* A question to the operator. */
struct question {
    const char *path;
    const char *text;
    const char *attest;   /* the member that must be attested; NULL: the question is not about an attestation */
    const char *discard;  /* the member whose data the operator must give up, or NULL */
    const char *undiscarded; /* with `discard`: all members that the step still needs, as the value of --discard. Or NULL */
    const char *word;     /* for an approval: the word that the operator must type, which is the name of the site. NULL: "yes" */
    bool begins;          /* a yes approves the whole plan, before the first step */
    bool is_covered;      /* the operator has answered it with the approval of the plan */
    bool is_optional;     /* for an attestation: without it, the run begins, and asks again */
    bool changed;         /* for an approval: the values of the action have changed since the last request for approval */
    enum grade grade;     /* for an approval */
    bool disk;            /* for an attestation: the question is whether old data on the disk of this member is still needed */
    bool allows_return;   /* for an attestation: see attest_allows_return */
    bool is_untried;      /* for an attestation: see attest_untried */
    const char *missing;  /* all members that one answer can attest or discard, as a value of the option. Or NULL */
    bool fact;            /* the question asks for a fact, not for an approval. --yes never answers this kind of question */
    bool manual;          /* for a fact: the question is whether a person has done the work of a manual step */
    bool is_decision;     /* with `manual`: the step needs no work, only the person's consent */
    bool prompt;          /* the question asks for a value. With a yes, `how` is the line that the operator has typed */
    const char *choices;  /* for a value: the sentence that asks for it, or NULL */
    bool secret;          /* for a value: the terminal must not show what the operator types */
    bool action;          /* for a fact: the question is whether the action of a step has happened */
    bool repeats;         /* for an action: quorate begins the action again if the answer is no. Always false in a rollback */
};
/* how: the source of a yes ("--yes", "--approve", "terminal"), or the reason for a no ("denied on the terminal", ANSWER_NOBODY). If `yes` is false for a
 * question with `fact`, ANSWER_NO means that the operator typed no. Any other text means that there was no clear answer. */
#define ANSWER_NO "no"
#define ANSWER_YES "--yes" /* approves all values */
#define ANSWER_REPAIR_APPROVED "repair --approve" /* the same */
#define ANSWER_WITH_PLAN "terminal, with the plan"
#define ANSWER_NOBODY "no terminal to ask on"
typedef void answer_fn(void *ud, bool yes, const char *how);

struct screen {
    void (*event)(struct screen *s, const struct event *e, const struct run *r);
    void (*done)(struct screen *s, const struct run *r); /* called after the last event; may be NULL */
    void (*storing)(struct screen *s, const struct event *e, const struct run *r); /* before the journal has e; may be NULL */
};

struct asker {
    void (*ask)(struct asker *a, const struct question *q, answer_fn *done, void *ud);
};

/* Options for continuing an earlier run. */
struct resume {
    const struct event *const *events; /* all records of the run */
    size_t n;
    /* Lists of step paths, each terminated by NULL. done: steps that the operator did by hand. A step counts as done only if the state shows its result. skip:
     * steps to leave out. */
    const char *const *done, *const *skip;
    bool retry;               /* retry the failed steps */
    bool undo;                /* roll the run back */
    const char *waived;       /* for EV_RESUMED, like `approved`; or NULL */
    const struct val *approved;
    const char *how;          /* for undo: how the operator approved the rollback, "--yes" or "terminal" */
    const struct val *undo_choices, *approvals; /* for EV_RESUMED (event.c); or NULL */
    const char *repeated;     /* for a drill: the path of a step whose command has ended. It counts as having no receipt */
    const char *because;      /* for skip: why the steps are skipped, and who decided this */
};

struct exec_spec {
    bool has_terminal;       /* a person can answer a question that is only worth asking there */
    bool leaves_signals;     /* the caller handles SIGINT, SIGTERM and SIGHUP, because the run has nothing to stop safely */
    struct loader *ld;
    struct loop *loop;
    struct store *store;
    struct runner *runner;
    struct asker *asker;
    struct screen **screens; /* ended by NULL */
    const char *run_id;
    const struct plan *plan;      /* must not be refused */
    const struct plan *approved;  /* the plan that the operator has approved on the terminal, or NULL */
    const struct val *feeds;      /* for the record of a new run, or NULL */
    struct model *state;          /* the observed state. The executor updates it with the answers of probes */
    const struct val *site, *run; /* the values that expressions read as `site` and `run`. `run` includes the attested members */
    const struct val *about;      /* host, user, version, … for EV_RUN_STARTED and EV_RESUMED */
    int parallel;                 /* maximum number of actions at a time in the whole run */
    struct explore_limits limits; /* for runbooks that are planned during the run */
    const char *const *accepted;  /* rules whose risk was accepted, ended by NULL; or NULL */
    /* the run must hold the lock, and quorum_lock_watch must have been called. NULL: the run has no lock on engines */
    struct quorum_lock *lock;
    bool *broke_off;              /* can be NULL. exec_run sets it to true if an outcome is unknown or may be missing from the journal */
    const struct val *locked;     /* data for EV_LOCK, or NULL: how quorate acquired the lock, or why the run has no lock */
    /* the values for prompts: name of a step (step_name.h) → value; or NULL. See exec_answers_check */
    const struct val *answers;
    /* Returns the fixes that quorate would accept in `state`, for the end of the run. NULL: the records get all fixes */
    struct remedy (*vet)(void *ud, struct remedy r);
    void *vet_ud;
    const struct resume *resume;  /* NULL: a new run */
    /* name → const struct part *: further parts that the run records at its start and at its end; or NULL. other_values: their
     * values at the start, or NULL */
    const struct map *other_parts;
    const struct val *other_values;
    const struct fault_watch *watch; /* NULL unless the run must stop when its fault has ended (fault_watch.h) */
    const char *asked, *folder;   /* asked: the runbook as the command line names it. folder: the working directory. A later `quorate resume` reads both values
                                     from the journal */
    const char *plan_id, *plan_digest; /* ID and SHA-256 of a saved plan, or NULL. The store accepts a saved plan only once */
};

/* Carries out the run and returns the exit status (base/exits.h). The status is 9 if the run could not begin, if the journal failed, or after an internal
 * error. In these cases, err has the reason. After the first SIGINT, SIGTERM or SIGHUP, no more steps begin, and all waits end. A second SIGINT or SIGTERM
 * cancels the running actions. */
int exec_run(struct arena *a, const struct exec_spec *spec, struct err *err);

/* Returns the answers with the content of the file in place of each @FILE for a step with `secret`, or NULL after an error. */
const struct val *exec_answers_read(struct arena *a, const struct runbook *rb, const struct val *answers, struct err *err);
/* Checks that each answer names a step with `prompt`, and that this step accepts the value. In a resumed run, an answer can also
 * be the output of a step with `secret`. */
bool exec_answers_check(struct arena *a, const struct runbook *rb, const struct site *site, const struct val *answers,
                        bool is_resumed, struct err *err);

/* Returns a run ID that no other run of this machine has: "20260301-120000-3f9a". The alphabetical order of run IDs is the order of their times. */
const char *exec_run_id(struct arena *a, struct clock *c);

#endif
