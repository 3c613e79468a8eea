/* repair.h: `quorate repair`, which diagnoses, plans the advice, asks and runs, until no fault is left.
 *
 * Each look and each round has its own struct app, so it reads the site and reaches the machines like a new command. All are in
 * one process: after kill -9, nothing continues. The repair stores nothing, because a new look finds the remaining work. */
#ifndef CMD_REPAIR_REPAIR_H
#define CMD_REPAIR_REPAIR_H

#include "cmd/repair/follow.h"
#include "session/round.h"

/* An attestation or a discard. */
struct decision {
    const char *word;     /* its value of the option in printed commands, or NULL */
    const char *member;   /* its name in plans */
    const char *layer;    /* NULL: all layers */
    bool is_discard;
    bool needs_attestation; /* a discard for a whole machine. It only counts in a run that has attested this machine */
    bool is_typed;        /* on the terminal, in an earlier round */
    bool is_reminder;     /* a run has treated the machine as lost. This entry answers no question */
    size_t used_in;       /* the number of the last round that has used it, or 0 */
    bool is_spent;        /* a discard whose round has succeeded */
    bool is_for_untried;  /* see attest_untried */
    bool allows_return;   /* the typed answer or the run had this question, see attest_allows_return */
    struct map *left;     /* keys: the layers in which the member has not worked, or whose runs have used the decision */
    struct map *rejoined; /* keys: those of them in which it has worked since */
};

/* A fault whose round has not succeeded, while the repair continues. */
struct setback {
    const struct val *entry; /* see `setbacks` in struct diagnosis */
    bool is_postponed;       /* only a decision is missing. The fault gets its round again after the others */
    int status;              /* the end of the repair if the fault remains, like the next two */
    const char *why;
    struct val *next;
};

struct repair {
    struct follower follower;
    struct app *app; /* has the options and the library, but reaches no machine */
    struct arena *arena;
    struct map *leaderless; /* see round_role */
    const struct val *inputs; /* of --input and --inputs */
    struct decision *decisions;
    size_t ndecisions, capdecisions;
    struct map *addresses;   /* the label or ID of a machine outside the site → its address, from all looks */
    bool has_named_site;     /* the person has approved a permanent loss with the name of the site */
    const struct val *world; /* the simulated cluster after the last round, or NULL */
    struct val *assumed;     /* the layers whose repair a rehearsal cannot show */
    bool is_unmodelled;      /* the last round of a rehearsal has a step without an effect */
    struct map *offered;     /* keys: the unfinished runs about which the repair has decided */
    struct map *refused;     /* keys: the faults whose plan was refused */
    struct map *taken;       /* keys: the values of --approve that name the plan of a round */
    struct map *spent;       /* keys: the values of --approve whose plan has succeeded */
    struct val *finished;    /* runbook → whether its last round has succeeded */
    struct setback *setbacks;
    size_t nsetbacks, capsetbacks;
    bool has_returned;       /* the postponed faults have got their rounds again */
    size_t outdated_rounds;  /* the number of rounds in a row whose fault has changed under them */
    /* The last look: follow_describe, and `run`, which is unfinished. `causes`: layer → fault, for the first fault and for the
     * layers that it needs. `is_harmless`: the plan of `fix` has no loss. `watch`: the first fault as in plan/fault.h. `repairs`:
     * those of its finding. `has_other`: another fault has a runbook. `wait`: {text, ms}, if only time may be missing.
     * `is_first_try`: as in struct finding. `explains`: it does so, and is no outage itself.
     * `values`: see round_role.seen_parts. `untested`: see diagnosis_untested.
     * `has_symptom`: a finding has `is_symptom` */
    const struct val *seen;
    const char *brief, *full; /* its screens */
    /* The clusters whose turn comes next after the last look at the whole site, and its monotonic time. See look_at_next */
    struct val *queue;
    size_t queue_at;
    int64_t queued_ms;
    const char *repaired;     /* the layer of a round that has succeeded since the last look, or NULL */
    struct val *ended;        /* layer → the end of its last run, in monotonic ms */
    struct val *awaited;      /* the `text` of a wait → its end, in monotonic ms */
    const char *settling;     /* the layer whose wait the screen has named, or NULL */
    /* the results */
    struct val *runs;       /* a list of {runbook, cluster, inputs, run, exit} */
    struct val *incomplete; /* layer → whether its last run has missed a postcondition */
    struct val *goals;      /* layer → {runbook, cluster, checks}: these postconditions */
    struct val *promoted;   /* cluster → the member that a round has made its primary */
    int status;
    bool has_done_all;      /* runs have ended, no outage is left, and no runbook repairs the remaining fault */
    bool has_next;          /* the last screen has named the next step */
    const char *why;        /* why the repair has stopped, or NULL */
    struct val *next;       /* a list of {advice, command} */
    struct val *left_out;   /* the same, for the commands that only fit in special cases */
};

/* A runbook that is ready for its plan, or an unfinished run. */
struct task_of_round {
    const char *runbook, *cluster, *layer; /* cluster can be NULL */
    const struct val *way;                 /* NULL for an unfinished run */
    const struct val *inputs, *shown;      /* shown: without the secrets, or NULL */
    const char *run;                       /* the ID of the unfinished run */
    bool retries;
    bool is_agreed;                        /* the options or an answer cover the rest of the unfinished run */
    bool is_foreign;                       /* `repair` has not begun the unfinished run */
    const char *approval;                  /* `approval` in its first record, or NULL */
    struct outdated outdated;              /* with a reason, the unfinished run only ends */
    bool has_cheaper;                      /* no person has rejected the cheaper repair, so --yes is not enough */
};

/* ---- repair.c ---- */

/* Prepares an app with the options of the repair, except for its decisions. */
void repair_open(struct repair *r, struct round_role *role, struct app *ret);
void repair_close(struct app *c);
const char *repair_render(struct repair *r, struct app *c, const struct diagnosis *d, enum diagnosis_form form);
/* From now on, the looks ignore the faults of this layer. Returns its part of the state as if it were repaired, for the
 * preconditions of the layers above. Returns `part` itself for a family. */
const struct val *repair_assume(struct repair *r, const char *layer, const struct val *part);
/* Stores the status and the reason. Returns false. */
bool repair_stop(struct repair *r, int status, const char *why);

/* ---- options.c ---- */

/* Reads --input, --attest and --discard, and checks --approve. Returns false with an error. */
bool repair_read_options(struct repair *r);
/* Ends each --input that was the required file of this round of a family. The layers of a family have no --cluster, and the
 * backup of one is not that of the next. In a cluster, ends the node that has chosen this round, which the next one must not
 * get. */
void repair_spend_inputs(struct repair *r, const struct task_of_round *task);
/* Adds a command to r->next: the user's command line, without the decisions that have ended, and with these words. */
void repair_suggest(struct repair *r, const char *advice, const struct val *words);
/* Suggests the same repair, for the time after the work that the advice names. */
void repair_suggest_after_work(struct repair *r, const char *advice);
void repair_add_option(struct repair *r, struct val *words, const char *option, const char *value);
/* Adds --cluster if an input or a discard for this layer can fit other clusters. */
void repair_add_cluster(struct repair *r, struct val *words, const char *layer);

/* ---- approvals.c ---- */

/* Adds an error for each --approve that names no runbook. */
void approvals_check(struct app *c);
/* Whether --approve names the runbook without a plan, which approves each of its plans. */
bool repair_approves(const struct repair *r, const char *runbook);
/* Whether --approve names the runbook in any form. This chooses the runbook, and quorate shows its plan. */
bool repair_chooses(const struct repair *r, const char *runbook);
/* Whether --approve has this result of approval_of_plan, which can be NULL. */
bool repair_approves_plan(const struct repair *r, const char *approval);
/* Whether --approve names a plan of this runbook that has not run. */
bool repair_has_unused_approval(const struct repair *r, const char *runbook);
/* Return a value for --approve. The first approves this plan for this fault. The second only chooses the runbook. */
const char *approval_of_plan(struct repair *r, struct app *c, const struct task_of_round *task, const struct plan *p);
const char *approval_to_show(struct arena *a, const char *runbook);
/* Returns the values of --approve that the next command still needs. added: its new options. */
const struct val *approvals_left(struct repair *r, const struct val *added, bool keeps_spent);

/* ---- goals.c ---- */

/* checks: the false postconditions of the run that has just ended, or NULL. */
void goal_miss(struct repair *r, const struct task_of_round *task, const struct val *checks);
/* values: the parts of the state in the newest look. */
void goals_update(struct repair *r, struct app *c, const struct val *values);

/* ---- setbacks.c ---- */

/* Returns those of the fixes that a run has named which can be the next round. */
const struct val *setback_fixes(struct repair *r, const struct task_of_round *task, const struct val *named);
/* Call this after the round for r->seen has stopped the repair. fixes: the result of setback_fixes, or NULL. Returns true if the
 * repair can continue with these fixes, or with another fault. */
bool setback_add(struct repair *r, const struct val *fixes, const char *message, bool has_run);
/* Returns the list for struct diagnosis. */
const struct val *setback_entries(struct repair *r);
/* Call this when no other fault has a command. Returns true if a postponed fault gets its round now. */
bool setbacks_return(struct repair *r);
/* Returns the first round whose fault the repair has left, or NULL. */
const struct setback *setback_left(const struct repair *r);

/* ---- decisions.c ---- */

/* used_in: a layer, or NULL. */
void decision_add(struct repair *r, struct decision d, const char *used_in);
/* Returns the clusters without followers that have this member. With its attestation, one discard covers all of them, because
 * no other member can have the data of the lost machine, or more. */
const struct val *decisions_machine_layers(const struct repair *r, const char *member);
/* Adds the discard for each of these clusters. Returns false if there is none. */
bool decisions_discard_machine(struct repair *r, struct decision d);
bool decisions_have_attested(const struct repair *r, const char *member);
/* Finds the members that --attest names. Returns false with an error in c->err. */
bool decisions_resolve(struct repair *r, struct app *c, const struct diagnosis *d);
/* Ends the decisions whose members have rejoined, and vets the advice again with the other attestations. */
void decisions_update(struct repair *r, struct app *c, struct diagnosis *d);
/* Returns the attested machines that do not work in this layer, and have not rejoined it. */
const struct val *decisions_missing(const struct repair *r, const char *layer);
/* Returns the members of --discard that have not rejoined this layer. */
const struct val *decisions_discarded(const struct repair *r, const char *layer);
/* Returns the decision that answers this question in a round of this layer, or NULL. attested: as in its plan, or NULL. */
const struct decision *decision_use(struct repair *r, const char *layer, const struct question *q, const struct val *attested);

/* ---- choose.c ---- */

/* Chooses a way of r->seen, and completes its inputs. Returns false to stop. Without ret->way, the person wants another look. */
bool repair_choose(struct repair *r, struct task_of_round *ret);
/* Returns whether the person wants another look at a fault that has no command. */
bool repair_offer_look(struct repair *r);

/* ---- stopped_run.c ---- */

/* Returns `run` for r->seen. values: the observed parts. */
const struct val *stopped_run_describe(struct app *c, const struct diagnosis *d, const struct val *values);
/* Decides about an unfinished run. Returns false to stop. Without ret->run, the repair leaves the run alone. */
bool repair_offer_resume(struct repair *r, const struct val *run, struct task_of_round *ret);

/* ---- round.c ---- */

enum round_end {
    ROUND_STOPPED,  /* the repair cannot continue */
    ROUND_OVER,
    ROUND_OUTDATED, /* the fault has ended or changed before the point of no return */
    ROUND_PASSED,   /* see setback_add */
};
/* Plans, asks and runs, or resumes. */
enum round_end repair_run_round(struct repair *r, const struct task_of_round *task);

/* ---- settling.c ---- */

void repair_note_end(struct repair *r, const char *layer);
/* Pauses and returns true if the fault can still end by itself. counts_own: also after a run in its own layer. */
bool repair_let_settle(struct repair *r, bool counts_own);
/* Pauses and returns true while the event that the first fault waits for can still come. */
bool repair_await(struct repair *r);

/* ---- forecast.c ---- */

/* --dry-run. Returns the exit status. */
int repair_forecast(struct repair *r);

/* ---- screen.c ---- */

bool repair_has_person(void);
/* The texts for people go to standard output, and to standard error with -o json or if a question would not be seen. */
struct style repair_style(const struct repair *r);
void repair_print(const struct repair *r, const char *text);
void repair_say(const struct repair *r, enum look look, const char *label, const char *text);
void repair_say_command(const struct repair *r, const char *label, const char *command);
/* Returns the next line of the terminal, or NULL if it is empty. */
const char *repair_ask_line(const struct repair *r, const char *prompt);
/* Returns the number of the chosen text, from 1. 0: stop. */
size_t repair_ask_number(const struct repair *r, const struct val *texts);
/* Returns a text such as "postgresql/rejoin for orders with node=db1". */
const char *repair_name_way(struct arena *a, const struct val *way);
void repair_print_end(const struct repair *r);

#endif
