/* run.h: the state of a run, which is computed from the events of the run.
 *
 * Only run_apply changes the state, in live runs, in resumed runs, in reports and in tests. There are two exceptions. The executor sets `begun`
 * and clears the agenda. unmask.c puts secrets back into values from the journal. The state has no handles, timers or callbacks. The executor (exec.h)
 * keeps this runtime data in a `struct live` for each item, and finds the structure by the path of the item.
 *
 * The progress of the steps is a tree of fans and items (steps/tree.h).
 *
 * The next list shows the usual transitions. After an interrupt and in a rollback, an item can also go to OVER from other statuses.
 *
 *   fan:  WAITING -(EV_OPENED)-> OPEN -(its last item ends)-> OVER
 *         WAITING -(EV_SKIPPED)-> OVER
 *   item: NEW -(EV_ASKED)-> ASKED -(EV_ANSWERED)-> NEW
 *         NEW -(EV_STARTED)-> ACTING -(EV_ACTED)-> ACTED -(EV_ENDED)-> OVER
 *         ACTED -(EV_ENDED retry)-> RETRYING -(EV_STARTED)-> ACTING
 *         NEW -(EV_ENDED skipped, refused or failed)-> OVER
 *   Groups, first_of and runbooks:
 *         NEW -(EV_STARTED)-> INSIDE -(EV_ENDED)-> OVER
 *         NEW -(EV_BOUND)-> NEW: the inputs of a runbook are computed before it starts
 *   A step with `rescue` that failed:
 *         -(EV_ENDED rescue)-> INSIDE, now with the fans of the rescue steps, -(EV_ENDED)-> OVER
 *   A step with `undo`, in a run that is rolled back (undo.c):
 *         OVER -(EV_UNDO)-> INSIDE, now with the fans of the undo steps, -(EV_ENDED)-> OVER
 *   A run that is resumed (reset_steps.c):
 *         OVER -(EV_RESUMED)-> ACTED: the outcome is unknown, or the item failed and is named with --done or --skip
 *         OVER -(EV_RESUMED)-> NEW: the item was interrupted or not approved, or a failed or refused item is retried
 *         OVER -(EV_RESUMED)-> NEW, without its fans: an item is retried whose rescue has ended with `fail`
 *         OVER -(EV_RESUMED)-> INSIDE: a group in which an item is reset
 *         ACTED -(EV_ASKED)-> ASKED -(EV_ANSWERED)-> ACTED: quorate asks whether the action has happened
 *         ACTED -(EV_ENDED again)-> NEW: the action has not happened, or can be repeated */
#ifndef RUN_EVENTS_RUN_H
#define RUN_EVENTS_RUN_H

#include "plan/plan.h"
#include "plan/record/record.h"
#include "run/events/event.h"
#include "steps/tree.h"

/* Variables that the journal has with masked secrets. */
struct masked_vars {
    struct item *item;
    const struct val *recorded;
    struct map *state; /* run.state at that time */
};

struct run {
    struct arena *arena;
    const char *id;
    const struct runbook *rb;
    struct item root;
    struct map *fans, *items; /* by path */
    struct map *state;        /* part → const struct val *, as last observed */
    struct map *first_state;  /* the same, as first observed */
    struct map *masked_step_vars, *masked_runbook_vars; /* path of the item → struct masked_vars * */
    const struct val *started; /* data of EV_RUN_STARTED */
    const struct val *uses;    /* the texts with which the steps have begun: the last `uses` of an event (record.h), or NULL */
    struct record approved;    /* of the first plan, with all that was approved or planned later */
    const char *waivable;      /* see EV_STOPPING; or NULL */
    const struct val *waived;  /* a list of such names, or NULL */
    bool stopping, ended;
    const char *stop_why;
    enum outcome outcome;
    int exit_status;
    const char *message;
    const char *blamed;       /* `step` of the last EV_RUN_ENDED, or NULL */
    const struct val *checks; /* `checks` of the last EV_RUN_ENDED, or NULL */
    struct map *step_checks;  /* path → `checks` of the step's last EV_ENDED */
    size_t acting;            /* number of items in ITEM_ACTING */
    size_t unknown;           /* number of items that ended with an unknown outcome */
    const char *cause;        /* why the run stops: "prediction", "lock", "precondition" or "fault". Otherwise NULL */
    bool may_be_own;          /* with the cause "fault": see EV_STOPPING */
    const struct val *attested; /* members attested so far: a list of names */
    const struct val *memory;   /* cluster → its facts (memory.h), if this run has changed them; or NULL */
    const struct val *discarded; /* members whose data the operator has given up so far: a list of names, or NULL */
    struct val *warnings;     /* the messages of the notes of the kind "warning", as keys; or NULL */
    struct val *named;        /* the names in the plan, as keys (contract.h). NULL for runs of release 0.2.0 or earlier */
    const char *unattested;   /* `missing` of the last question, until its yes; or NULL */
    const char *undiscarded;  /* the members that the last question needs in --discard, or NULL */
    struct item *unasked;     /* the item of the last answer, if its approval was refused for lack of a terminal; or NULL */
    struct map *trails;       /* path → struct trail * (receipts.h) */
    struct map *receipt_places; /* each node and user with a folder of receipts → the data of an EV_RECEIPT */
    bool are_folders_removed; /* the end of the run has removed these folders */
    size_t events;
    bool undoing;             /* a rollback has begun, so only undo steps begin */
    struct item *undo_now;    /* the item whose undo steps are running, or NULL */
    struct item *undo_bad;    /* the item whose undo steps failed, or NULL. After this failure, quorate undoes no other item */
    struct map *begun_work;   /* path → enum half_done *, for the items with `undo` in which a change has begun */
    struct val *unsent_attempts; /* path → the number of its attempts that have ended before their first change */
    struct val *undo_choices; /* path → {run, how}: whether the undo steps of a half-done item run */
    struct map *abandoned;    /* path → an item that cannot be undone any more, because a retry has replaced its setup */
    struct map *ended_in_rollback; /* the paths of the steps that have ended during a rollback, as keys */
    struct agenda agenda;
    struct item **guards;     /* the items that have always steps (steps/guard.h), in the order in which they began */
    size_t nguards, capguards;
};

struct run *run_new(struct arena *a, const char *id, const struct runbook *rb);
/* Applies one event. The event and its data must live as long as the run. Returns false if the event is not valid in this state. For example, the event has
 * an unknown path, or ends a step that has already ended. An invalid event means that the journal was changed, or that the run used another version of the
 * runbook. */
bool run_apply(struct run *r, const struct event *e, struct err *err);
/* Call this in a resumed run after its events were applied. Adds to the agenda all fans and items that can continue, and sets `begun` of each fan. */
void run_look_at_all(struct run *r);
struct item *run_item(const struct run *r, const char *path);
struct fan *run_fan(const struct run *r, const char *path);
/* The step instance that made a run (or its rollback) fail, and the reason. A tolerated failure or a replaced step never counts as the cause. path is NULL
 * if no step caused the failure. */
struct blame {
    const char *path, *why;
};
struct blame run_blame(const struct run *r);
/* If only false postconditions of inner runbooks have made the run fail, returns the first of their steps. Otherwise NULL. */
const struct item *run_incomplete_step(const struct run *r);
/* Whether the item has failed only because a postcondition of its runbook, or of one inside it, is false. */
bool item_is_incomplete(const struct run *r, const struct item *it);
struct blame item_blame(const struct item *it);
/* Versions of quorate up to 0.1.0 could record the wrong step as the reason for a failure. Call this after the last record was applied. If this record names
 * the wrong step, returns the step that caused the failure. If the record is correct, the path in the result is NULL. */
struct blame run_blame_corrected(const struct run *r);
/* Whether `quorate resume` without --retry can continue a run that ended with this status. */
bool run_can_go_on(int exit_status);
/* The same for the data of an EV_RUN_ENDED. This also covers a run that a false precondition has stopped. */
bool run_end_can_go_on(const struct val *ended);
/* Whether a resume has stopped the run, because a precondition no longer holds. */
bool run_lacks_precondition(const struct run *r);
/* Whether the run has stopped because its fault has ended or changed (run/fault_watch.h). */
bool run_is_outdated(const struct run *r);
/* The same for the data of an EV_RUN_ENDED. */
bool run_end_is_outdated(const struct val *ended);
/* Returns the value of --approve that continues the run although it has stopped with `waivable`. */
const char *run_waiver(struct arena *a, const struct run *r);
/* Whether `resume --retry` repeats the item. */
bool item_can_retry(const struct item *it);
/* Whether `resume --retry` can repeat a step that made the run (or its rollback) fail. */
bool run_can_retry(const struct run *r);
/* Whether a step has said, with its output `is_run_reverted`, that it has taken back the work on which the failed step builds. */
bool run_is_reverted(const struct run *r);
/* Whether a rescue step that made the run fail can be repeated. */
bool run_rescue_failed(const struct run *r);
/* Whether --done or --skip is possible for a step instance when the run is resumed. */
bool run_can_claim(const struct run *r, const struct item *it);
/* Whether the run (or its rollback) failed because quorate could not evaluate the step's `if` or list. --skip is then possible for this step. */
bool run_undecided(const struct run *r, const struct fan *f);
/* Returns the paths of the steps that --retry begins again, because their rescue has ended with `fail`. claimed: the paths of
 * --done and --skip, or NULL. */
const struct val *run_restarts(struct arena *a, const struct run *r, const struct val *claimed);
/* Whether the item is, or was before a rescue, a part of `group`. */
bool item_is_inside(const struct item *it, const struct item *group);
/* An item with `undo` that has begun a change, and has not succeeded. */
enum half_done {
    HALF_NOTHING,
    HALF_COMMAND, /* a single command or action has failed, which has often changed nothing */
    HALF_PARTS    /* a script has failed, or a step inside has succeeded */
};
enum half_done run_half_done(const struct run *r, const struct item *it);
/* Returns an item with HALF_PARTS for which the operator has not chosen yet, or NULL. No undo step begins before this choice. */
const struct item *run_undo_unchosen(const struct run *r);
/* Returns the item to undo next, or NULL. Candidates are the successful items with `undo` steps, and the half-done items that the
 * operator has chosen. quorate first undoes the item that was completed last. */
struct item *run_undo_next(const struct run *r);
/* Returns the first step that has failed in the rollback, even if the runbook let the rollback continue. A failure does not count
 * after a repetition or an alternative has succeeded, or after the operator has skipped the step. */
struct blame run_rollback_failure(const struct run *r);
/* Whether a rollback lets the step run: it is an undo step, an always step, a setup step for undo steps, or is inside one of
 * them. */
bool run_in_undo(const struct fan *f);
/* With an empty `effect`, a step promises that the state stays as it is. The steps of an inner runbook have their own records.
 * The item can be NULL. */
bool item_keeps_state(const struct item *it);
/* Whether the item has begun, and can have changed something. A step with the output `later_loss` has only accepted a loss. */
bool item_may_have_changed(const struct item *it);
/* Returns the paths of the always steps that are still due. has_ended: of the always steps that have run and did not succeed. */
const struct val *run_cleanup_left(struct arena *a, const struct run *r, bool has_ended);

#endif
