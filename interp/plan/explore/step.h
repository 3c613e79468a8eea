/* step.h: one transition between two states of the exploration. Only the exploration uses this header.
 *
 * A transition is ordinary code that calls machine_choose wherever the run can continue in several ways. The search repeats the transition from the
 * same state until it has tried each sequence of choices.
 *
 * In these files, an act is an action, a probe or a command. An act is quiet if it changes neither the cluster nor a value that an expression reads.
 * The outcome of a quiet act only decides whether later steps start. */
#ifndef PLAN_EXPLORE_STEP_H
#define PLAN_EXPLORE_STEP_H

#include "plan/explore/cluster.h"
#include "plan/explore/explore.h"
#include "steps/keys.h"

enum { max_choices = 64, max_notes = 16 };

struct note { /* describes one thing that happened in a transition: the end of a step, a choice or an event */
    /* step: the path of a step, or the text of an event.
     * how: a description of the outcome, such as "times out". NULL: the step succeeds, or the note is about an event. */
    const char *step, *how;
    const char *outcome;    /* the outcome of a step that did not succeed, such as "failed"; or NULL */
    enum outcome end;       /* the outcome from machine_end. For a failed step, OUT_OK means that the run continues */
    bool event;
    const struct cluster *after; /* the state of the cluster afterwards */
};

struct refusal { /* a rule objects to a step in an undisturbed run */
    struct breach breach;
    struct note note;
};

struct machine {
    const struct explore_spec *spec;
    const struct val *inputs, *vars; /* of the runbook, without the names that the sample lacks (sample.h) */
    struct arena *arena;     /* for the whole exploration */
    struct arena *scratch;   /* for one transition */
    struct cluster_set *set;
    struct table *memo;      /* stored results, for example of expressions and effects, and the possible outcomes of acts */
    struct table *names;     /* the paths that machine_path has made */
    struct map *read;        /* IDs of steps that an expression reads. "": an expression can read all steps */
    struct map *left_out;    /* see explored.left_out */
    struct err *err;
    bool calm;               /* follow only paths without failures and events */
    bool bounded;            /* see explored.bounded */
    const struct occurrence *occurrences; /* events that can happen in the current state */
    size_t noccurrences;
    const char *limit;       /* the limit that a transition has reached. Some paths were then not tried. NULL: no limit was reached */
    /* the data of the current transition */
    struct item *root;
    const struct cluster *at;
    int events;
    struct note notes[max_notes];
    size_t nnotes;
    struct note *missed;     /* the possible failures that machine_miss has recorded */
    size_t nmissed, capmissed;
    struct refusal *refusals;
    size_t nrefusals, caprefusals;
    bool tells;              /* machine_miss records failures */
    bool nowhere;            /* the transition leads to no new state, because the search omits all outcomes of the item */
    struct agenda agenda;
    struct item **quiet;    /* quiet acts that can start */
    size_t nquiet, capquiet;
    size_t busy;             /* the number of other acts and waits that are running or ready to start */
    bool alone;              /* no other act or wait is running or ready to start */
    /* choice: the numbers that machine_choose returns, in order.
     * of: for each choice, the number of possibilities. */
    unsigned choice[max_choices], of[max_choices];
    size_t nchoices, pos;    /* pos: the index of the next choice */
};

void machine_init(struct machine *m, const struct explore_spec *spec, struct cluster_set *set, struct arena *a, struct err *err);
void machine_done(struct machine *m);
/* Sets `root` to the first state, in which no step has started. */
void machine_start(struct machine *m);
/* Finds the events that can happen in a state. Call this once for each state, before the first transition from this state. */
void machine_look(struct machine *m, const struct cluster *at, int events);
/* Makes one transition, which changes m->root, m->at and m->events from one state to the next. Returns false if nothing more can happen. */
bool machine_step(struct machine *m);
/* Records a possible failure of an act or a wait. The result of the exploration lists this failure, even if the search does not continue after the failure. */
void machine_miss(struct machine *m, const struct item *it, const char *how, const char *outcome, enum outcome end, const struct cluster *after);
/* Returns the current choice, a number from 0 to n-1. n must be at least 1. */
unsigned machine_choose(struct machine *m, unsigned n);
/* Prepares the next sequence of choices. Returns false if all sequences were tried. */
bool machine_next(struct machine *m);

/* ---- only for the parts of a transition ---- */

/* Returns the outcome `end`, but replaces OUT_FAILED by OUT_OK if the run can continue after the failure. The run can continue if `on_failure` allows the
 * failure. It can also continue with a retry, a rescue, another item of try_each or an alternative. */
enum outcome machine_end(const struct item *it, enum outcome end);
void machine_note(struct machine *m, const char *step, const char *how, const char *outcome, enum outcome end);
const char *machine_path(struct machine *m, const char *owner, const struct step *st, const struct val *list, size_t index);
/* Whether an expression reads the result of the step. */
bool machine_reads(const struct machine *m, const struct step *st);

/* Whether the run may continue after a failure of this item or of a step inside it. The run continues if it tolerates the failure, or if a rescue or an
 * alternative follows. All other failures only block later steps. */
bool item_is_fragile(const struct item *it);
/* Whether the item is an act that can start, or that waits for a retry. */
bool item_is_ready(const struct item *it);

/* state.c */
/* Makes a deep copy of the tree, without the items that have ended. */
struct item *progress_copy(struct arena *a, const struct item *root);
/* Adds the data of the steps inside an item to the key. Leaves out data that cannot influence the later steps of the run. */
void progress_key(struct key *k, const struct item *it);
/* Adds to the key the values of the item that expressions can read. */
void item_values_key(struct key *k, const struct item *it);

/* eval.c: evaluates expressions, and stores the results. */
/* The evaluator for a state of the cluster. Its results are in the scratch arena. */
struct evaluator machine_evaluator(const struct machine *m, const struct cluster *at);
/* Evaluates a key of a step, or returns the stored result. e, t: the expression or the template of this key. One of e and t must be NULL. The value is stored
 * with cluster_val. The result has no `why`. */
struct evaluated machine_eval(struct machine *m, eval_fn *key, struct origin o, const struct expr *e, const struct tmpl *t);
/* Returns a hash of all data on which the value of this expression or template depends. */
struct key machine_eval_key(struct machine *m, struct origin o, const struct expr *e, const struct tmpl *t);

/* act.c: the possible outcomes of an act. */
struct act_end {
    const char *outcome, *how; /* how: a description of the outcome. NULL for the outcome "ok" */
    const struct cluster *to;  /* the state of the cluster after this outcome */
    enum outcome end;
    const struct val *outputs;
};
struct act_ends {
    struct act_end *ends;
    size_t n;
};
const struct act_ends *machine_act_ends(struct machine *m, struct item *it);
/* Returns the state after the `effect` of the step. Ignores effects that cannot be evaluated. */
const struct cluster *machine_effects(struct machine *m, const struct item *it, const struct cluster *c);

/* change.c: for a step with `change`. The first two functions return false if the attempt has ended. */
bool change_begin(struct machine *m, struct item *it);
/* Call this after the act, or the steps inside, have succeeded. */
bool change_work(struct machine *m, struct item *it);
void change_end(struct machine *m, struct item *it, enum outcome end);

/* item.c */
/* Adds the members that need an attestation before this action to state.attested. In a run, the operator attests them. */
void machine_attest(struct machine *m, const struct def *action, const struct val *with);
/* Starts a new item, or retries an act. */
void item_begin(struct machine *m, struct item *it);
/* Ends an item with the status ITEM_ACTING. Chooses one of its possible outcomes. */
void item_finish(struct machine *m, struct item *it);
/* Ends a quiet act successfully, and records its possible failures. Returns false if the inputs of the act are invalid or cannot be computed. */
bool item_pass(struct machine *m, struct item *it);
/* Ends an item after the steps inside it have ended. */
void item_inside_over(struct machine *m, struct item *it);
/* follow.c */
/* Starts steps and ends groups until only acts and waits remain. If only quiet acts remain, also ends these acts. */
void machine_settle(struct machine *m);
/* Ends each item whose inner steps have ended in this transition. An item stays open if one of its expressions reads the state after the inner steps. */
void machine_end_groups(struct machine *m);
/* Ends an attempt (item_end), and stores the results that expressions read. */
void machine_end_attempt(struct machine *m, struct item *it, enum outcome end);

#endif
