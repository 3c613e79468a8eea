/* engine_internal.h: the interface between the files of the executor (see exec.h). Only files in run/ include this header.
 *
 * The executor keeps the runtime data of an item in a `struct live`. The journal does not contain this data. */
#ifndef RUN_ENGINE_INTERNAL_H
#define RUN_ENGINE_INTERNAL_H

#include "run/events/fold.h"
#include "run/exec.h"
#include "run/fault_watch.h"
#include "runbook/parts.h"
#include "steps/keys.h"

struct live;
struct exec;
typedef void live_fn(struct live *l);

/* A pending event, such as the answer of a probe. Pending events wait in the inbox until the next turn calls `handle`. All values of the event are in `arena`. */
struct pending_event {
    struct pending_event *next;
    struct arena *arena;
    void (*handle)(struct exec *x, struct pending_event *h);
    struct live *live;            /* the item that the event belongs to; NULL: the whole run */
    const struct part *part;      /* for a probe */
    uint64_t order;               /* for a probe: the number of its request */
    int64_t began;                /* for a probe: when it was sent; monotonic ms */
    bool yes;                     /* for a question: the answer was yes. For a probe: the probe succeeded */
    enum outcome outcome;         /* for an action */
    const struct item *home;      /* for a probe: see `observe` */
    bool partial;                 /* for a reading: only some items were read */
    const struct val *value;      /* the outputs of an action, the observed value, or the member that the operator was asked to attest */
    const char *text;
    void *ud;                     /* the object that waits for the event */
};

/* A function that the executor calls after the journal has stored the events of a turn, for example to begin an action. */
struct command {
    void (*go)(struct live *l, void *arg);
    struct live *live;
    void *arg;
    bool is_awaited; /* see after_any_commit */
};

struct live {
    struct exec *x;
    struct item *item;
    /* the step inside `item` that waits for readings before it opens. NULL: the data belongs to `item` itself */
    struct fan *opening;
    struct gate *gate;       /* the checks of the members that are in progress (change.h), or NULL */
    const struct val *change; /* the members for which this process has made these checks, or NULL */
    const struct item *checked_group; /* the groups up to this one have passed these checks for the next attempt; or NULL */
    int64_t checked_ms;      /* when checked_group was set; monotonic ms */
    bool setting_up;         /* for a guard: steps that have begun earlier wait for the end of its setup */
    struct act_call *call;   /* for a step with `until`: the call that is repeated */
    struct receipt_keeper *keeper; /* of the present attempt, or NULL */
    bool acting;             /* the item occupies a slot (slot.c), from the beginning of an attempt until the attempt is settled */
    bool in_act;             /* the runner is carrying out the action. false for probe steps, because a run can end without their result */
    bool queued;             /* the item waits for a slot */
    bool looked;             /* the observed state is recent enough to begin the action, see refresh_state */
    size_t suspensions;      /* those of the process before this look */
    uint64_t result_order;   /* the number of the first request in the last look at the attempt's result, or 0 */
    struct map *answers;     /* part → struct own_answer * (observe.c), or NULL */
    struct pending_event *tried; /* for `until`: the result of the try, while quorate observes the state */
    const char *membership;  /* the `membership` of the action while the item occupies a slot (slot.c), or NULL */
    size_t probes;           /* number of probes that have not answered yet */
    live_fn *next;           /* called after all probes have answered, or when the timer expires */
    uint64_t timer;
    int64_t deadline;        /* end of a wait, of settling, or of the wait for postconditions; monotonic ms */
    int64_t every_ms;        /* for a wait: the time between two checks */
    bool timed_out;          /* for a wait: its timeout has expired, and end_item has not recorded this yet */
    bool announced;          /* for a wait: quorate has added the note that announces the wait */
    bool awaits_secret;      /* the item waits for a lost secret output, see secrets_hold_back */
    bool asked;              /* the operator was asked whether the action has happened */
    const struct val *shown; /* the values of the action in the last request for approval. The approval is valid only for these values */
    const char *difference;  /* the result of loss_difference in this request, or NULL */
    bool has_changed_again; /* since an earlier question about a difference */
    bool accepts_new_text;  /* the question has said that only `shown` counts, because the text of the loss keeps changing */
    bool yes_to_any;         /* the approval is valid for all values, because it came from --yes */
    enum outcome outcome;    /* outcome of the attempt, which can change until the attempt is settled */
    const struct val *outputs;
    const char *message;
    const struct val *checks;      /* for a runbook step: its checks that do not hold, until end_item records them; or NULL */
    struct prediction *members;    /* see predict_members; or NULL */
    struct prediction *prediction; /* the predicted changes of the attempt, or NULL */
    int64_t settle_ms;       /* maximum time until the change is visible */
    int64_t look_ms;         /* for settling: when the last probes began; monotonic ms */
    int64_t no_ms;           /* since when the action's `done` has returned only false, in monotonic ms. -1: the last result was not false */
    int64_t visible_ms;      /* since when the members have their predicted roles, in monotonic ms; or -1 */
    int64_t tell_ms;         /* when to add a note that quorate is still probing; monotonic ms */
    bool is_renewed;         /* quorate has called `follow` of the finished action (temporary.h) */
    bool is_put_back;        /* quorate has called the action's function `put_back` */
    live_fn *after_fault_look; /* see fault_holds_back, like the next two */
    bool has_seen_fault;     /* the parts of the fault were observed in this turn */
    const struct val *values_at_question; /* these parts before the operator was asked, or NULL */
    live_fn *judge;          /* for a runbook: checks its postconditions, see postconditions.h */
    struct bind *bind;       /* for a runbook step: its inputs while they are being computed, otherwise NULL */
    struct bind *bound;      /* for a runbook step: its inputs after they were computed, otherwise NULL */
};

struct asked { /* the newest answer for a part */
    uint64_t order;          /* number of the request */
    int64_t at;              /* when the answer came, because a lost machine delays a second look as much; monotonic ms */
    int64_t began;           /* when the request was sent; monotonic ms */
    uint64_t turn;           /* the turn that has taken the answer */
    const struct part *part;
    const struct item *home; /* the item whose inputs the request used */
};

struct exec {
    struct arena *arena;     /* lives as long as the run */
    struct arena *scratch;   /* lives until the end of the turn */
    const struct exec_spec *spec;
    struct err *err;
    struct run *run;
    struct pending_event *inbox, **inbox_end; /* after exec_run has ended, inbox_end is NULL, and no events are added */
    const struct event **batch;
    size_t nbatch, capbatch;
    struct command *commands;
    size_t ncommands, capcommands;
    const struct val *attested; /* a list of each name that an attested member has had, or NULL. See attested_follow */
    struct map *labels;      /* the ID of a member → its labels */
    size_t observations;
    struct map *lives;       /* path → struct live * */
    struct map *machines;    /* see entry_other_machine */
    struct map *restorers;   /* see plan_find_restorer */
    struct map *asked;       /* part → struct asked *. A part without an entry was last probed for the plan */
    struct map *members;     /* membership → struct holder * */
    struct map *unwritable;  /* the machines without receipts that a note has named */
    struct live **queue;     /* items that wait for a slot, in order */
    size_t nqueue, capqueue;
    int acts;                /* number of slots in use */
    bool slots_freed;        /* a slot has become free since the queue was last checked */
    uint64_t turn;           /* number of the present turn. Slow work inside a turn raises it, too */
    uint64_t order;          /* number of the last probe request */
    uint64_t changed;        /* probes with a lower number were requested before the last attempt had its result */
    size_t last_looks;       /* number of probes that refresh_before_end waits for */
    const struct verdict *verdict; /* the end that waits for these probes, or NULL */
    const struct val *unmet; /* the false preconditions that have stopped the run, or NULL */
    struct evaluator ev;     /* uses the scratch arena */
    struct map *lost;        /* for a resumed run: path → struct lost_outputs * (secret.h). NULL: no secret outputs were lost */
    struct restoring *restoring; /* see run/secret/restore.c; or NULL */
    void (*after_renewals)(struct exec *x); /* set while a finished action renews its change (temporary.h) */
    size_t catching_up;      /* for a resumed run: number of runbooks that still wait for their probes */
    int64_t recorded;        /* number of records of the run, in the journal or in the spool (store/spool.h) */
    const struct event **unkept; /* after the journal has failed: events that quorate could not write to the spool, in order */
    size_t nunkept;
    bool committing;         /* the journal is storing a batch */
    bool broken;             /* the journal has failed */
    bool has_break;          /* this process resumes the run, or has waited for a person */
    size_t suspensions;      /* the last result of loop_suspensions */
    struct evidence *evidence; /* what must be checked again before the next change (evidence.c), or NULL */
    struct outdated outgrown; /* why a resumed run must not repeat its interrupted loss */
    bool finishing, spooled;
    bool has_unseen_warning; /* the run has a warning that the approved plan lacks */
    int interrupts;          /* number of interrupts: SIGINT, SIGTERM and SIGHUP. A SIGHUP counts only if it is the first interrupt */
};

/* ---- exec.c ---- */

/* Creates an event, applies it to the run, and adds it to the batch. data is copied, so it can be in the scratch arena. */
void record_event(struct exec *x, enum event_type type, const char *path, int attempt, const struct val *data);
struct val *event_data(struct exec *x); /* a new map in the scratch arena */
void field_str(struct exec *x, struct val *m, const char *key, const char *s); /* does nothing if s is NULL */
/* Returns the data of a note about the whole run. */
struct val *note_data(struct exec *x, const char *kind, const char *text);
void live_note(struct live *l, const char *text); /* adds an EV_NOTE for the item */
/* Calls `go` after the journal has stored the events of this turn. */
void after_commit(struct live *l, void (*go)(struct live *l, void *arg), void *arg);
/* Like after_commit, but also calls `go` if the journal fails, because a running action waits for it. */
void after_any_commit(struct live *l, void (*go)(struct live *l, void *arg), void *arg);
struct pending_event *pending_event_new(struct exec *x, struct live *l, void (*handle)(struct exec *, struct pending_event *));
/* Adds h to the inbox, or frees h if exec_run has ended. */
void add_pending(struct exec *x, struct pending_event *h);
/* Returns the runtime data of an item, and creates it if necessary. */
struct live *live_of(struct exec *x, struct item *it);
/* After `ms` milliseconds, the next turn calls `next`. */
void live_timer(struct live *l, int64_t ms, live_fn *next);
/* Ends the attempt. Also ends the item, unless a retry or the rescue steps follow. cause: the `cause` of EV_ENDED (see event.c), or NULL. */
void end_item(struct live *l, enum outcome outcome, const struct val *outputs, const char *message, const char *cause);
int64_t now_ms(const struct exec *x);
/* Whether a rollback has begun and the step is not an undo step. In that case, no more items or retries of the step begin. */
bool left_behind(const struct exec *x, const struct fan *f);
/* Whether no items of the step begin now, because is_stopped or left_behind is true, or because the step waits for a setup. */
bool closed(const struct exec *x, const struct fan *f);
/* Whether actions are running or not settled yet, or probes have not answered yet. */
bool run_is_busy(const struct exec *x);
/* Like run_stop, with the fields of EV_STOPPING. waivable can be NULL. */
void run_stop_for(struct exec *x, const char *cause, const char *why, const char *waivable, bool may_be_own);
/* Stops the run. No more steps begin, and all waits end. Running actions continue. */
void run_stop(struct exec *x, const char *why);

/* ---- start.c ---- */

/* Returns false with an error in x->err if the journal refuses the run. */
bool run_start(struct exec *x);

/* ---- scope.c: the expressions of an item, and the parts of the state that they read ---- */

struct evaluated live_eval(struct live *l, eval_fn *key);
/* If the result is not ok, the attempt fails for this reason. Returns r.ok. */
bool live_require(struct live *l, struct evaluated r);
const char *live_title(struct live *l, const struct val *with);
/* Returns the text of the step's `note`, or NULL. */
const char *live_caution(struct live *l);
/* Returns the text, followed by the step's `note`. */
const char *with_caution(struct live *l, const char *text);
/* Evaluates the postconditions (if `post` is true) or the preconditions of a runbook step. The first failed check determines the status: CALL_OK if the
 * check is false, and CALL_UNOBSERVED if the check reads a missing fact. */
struct evaluated live_check_runbook(struct live *l, bool post);
/* Evaluates the `preconditions` of the item's step on the present state, and returns the first that does not hold. If all hold,
 * records the warnings, and the result has `held`. */
struct plan_check live_check_preconditions(struct live *l, bool only_lasting);
/* Returns the nearest runbook step around the item, or else the root item. */
const struct item *home_of(const struct item *it);

/* ---- guards.c: `setup` and `always` ---- */

/* Whether the run is stopping for this step. Always steps continue until the second interrupt or the loss of the lock. f == NULL
 * stands for an always step. */
bool is_stopped(const struct exec *x, const struct fan *f);
/* Whether the steps inside the item wait for the operator's answer, so that its always steps do not run now. A run with an
 * unknown outcome does not only pause. */
bool guard_pauses(const struct run *r, const struct item *it);
/* Call this in a resumed run, before the steps continue. */
void guards_resume(struct exec *x);
/* Begins the setup and always steps that are due. Returns true if the caller must call `advance`, and then this function
 * again. */
bool guards_advance(struct exec *x);
/* Whether always steps are running, so that the run must not end. */
bool guards_are_busy(const struct exec *x);
/* In a rollback, runs the setup of the guards around `next`, and the always steps of all other guards. next: the item to undo, or
 * NULL. Returns true until these steps have ended. */
bool guards_roll_back(struct exec *x, const struct item *next);
/* Returns a guard whose setup or always steps did not succeed in the rollback, or NULL. */
const struct item *guards_failed(const struct run *r);

/* ---- until.c ---- */

/* Call this before the first try of a step with `until`. */
void until_begin(struct live *l, struct act_call *call);
/* Handles the result of a try. Returns false if the caller must record h as the result of the attempt. This function can change
 * h. */
bool until_continues(struct live *l, struct pending_event *h);

/* ---- advance.c ---- */

/* Begins and ends all steps that can begin or end now, until the agenda is empty. */
void advance(struct exec *x);
/* Opens a step, or begins its items, if this is possible now. */
void fan_advance(struct exec *x, struct fan *f);
/* Skips a step. cause: see step.skipped in event.c. */
void leave_out(struct exec *x, const struct fan *f, const char *cause, const char *why);

/* ---- slot.c ---- */

/* Reserves a slot for the item's action. If the action changes a membership, also reserves the membership. If no slot is free or the membership is in
 * use, queues the item and returns false. */
bool slot_take(struct live *l);
/* Like slot_take, but always succeeds. Use this for actions that had begun before the run was resumed. */
void slot_hold(struct live *l);
void slot_free(struct live *l);
/* Tries to begin the queued items, in order, while a slot is free. Items that still get no slot are queued again. */
void queue_retry(struct exec *x);

/* ---- begin.c ---- */

/* Begins an item in ITEM_NEW, if it can begin now. */
void begin(struct live *l);
/* Whether the item must not begin any more, because its step has ended or too many items of the list have failed. */
bool too_late(const struct item *it);
/* Whether the item must wait, because the number of running items in its list has reached the limit `parallel`. Items have to wait only in a resumed
 * run, where earlier items can begin again. Items that wait for their next attempt do not block each other. */
bool no_room(const struct item *it);

/* ---- late_planning.c ---- */

/* Plans and explores a runbook step that could not be planned before the run. Returns false if the item has ended. The item is refused if a required
 * program, file or image is missing, or if its steps could break a rule. The item fails if the planning reports an error. */
bool plan_late(struct live *l);

/* ---- act.c ---- */

/* Passes a struct act_call to the runner. Call this only through after_commit. */
void act_go(struct live *l, void *call);
/* Waits for an action that an earlier quorate process began. The action may still be running. */
void follow_act(struct live *l);
/* Returns a call for the attempt that an earlier process began. Its result becomes the outcome of the attempt. */
struct act_call *resumed_call(struct live *l);
/* Records the start of an attempt. The action begins after the journal has stored this record. The item must have a slot. */
void attempt(struct live *l, const struct val *with);
/* Begins the next attempt of an item in ITEM_RETRYING, if it can begin now. */
void begin_attempt(struct live *l);

/* ---- wait.c ---- */

void wait_start(struct live *l); /* a wait_for in ITEM_ACTING */
void wait_stop(struct live *l, const char *why);

/* ---- unrecorded.c: events that the journal could not store ---- */

/* Returns the text of each event, as the journal stores it. */
const char **printed(struct arena *a, const struct event *const *events, size_t n);
/* Writes events that the journal could not store into the spool on this machine. Events that cannot be written to the spool stay in x->unkept. The
 * next call writes these events first, because a run with a gap in its records cannot be resumed. */
void keep_unrecorded(struct exec *x, const struct event *const *events, size_t n);
/* Reports the outcomes of actions that are neither in the journal nor in the spool. */
void tell_unkept(struct exec *x);
/* After a failed append, the journal can contain start records for actions that never began. This function records in the spool that these actions did
 * not begin, so that `quorate resume` does not ask the operator about them. */
void never_begun(struct exec *x, const struct event *const *events, size_t n);

/* ---- locked.c: how the run uses its lock on the engines ---- */

/* Records how quorate acquired the lock, or why the run has no lock. After this call, the run stops if the lock is lost. */
void locked_started(struct exec *x);
/* Call this before EV_RUN_ENDED. Records whether quorate releases or keeps the lock. quorate keeps the lock if the outcome of a step is unknown. */
void locked_ending(struct exec *x);
void locked_ended(struct exec *x);

/* ---- finish.c ---- */

/* Ends the run after all steps have ended, or after the run was stopped. If all steps succeeded, checks the postconditions first. */
void finish(struct exec *x);
/* Records the end that has waited for refresh_before_end, unless the run has ended. */
void finish_looked(struct exec *x);
/* Records a new value of a part. For a cluster, also stores the facts that outlast the run (memory.h). */
void record_part(struct exec *x, const char *part, const struct val *value);

/* Call this after each event was applied. Updates x->attested, and gives run.attested the present labels of its members. */
void attested_follow(struct exec *x, const struct event *e);
/* See exec_spec.vet. */
struct remedy remedy_vetted(struct exec *x, struct remedy r);

#endif
