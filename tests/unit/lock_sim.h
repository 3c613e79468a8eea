/* lock_sim.h: simulates in virtual time how several operators acquire the lock. The engines answer late or not at all. */
#ifndef UNIT_LOCK_SIM_H
#define UNIT_LOCK_SIM_H

#include "docker/volume_wire.h"
#include "lock/quorum_lock.h"

enum { max_engines = 7, max_operators = 4, request_timeout = 5000 };

struct sim;
struct message;

struct sim_engine {
    struct lock_holder holder; /* token NULL: there is no volume */
    int by;                    /* ID of the operator that has created the volume */
    int removals, removals_by_others;
    long refuses;              /* HTTP status with which the engine rejects all requests; 0: the engine rejects no request */
    int64_t slow;              /* additional ms for each answer */
    /* answers 500 for a missing volume, as a manager without a leader does from API 1.42 on (see docker/volume_wire.c) */
    bool no_leader;
    bool plugin_hangs;         /* a request for a missing volume gets no answer, and for a minute the engine answers only requests for the list of volumes */
    int64_t busy_until;        /* time when the minute of `plugin_hangs` ends */
    char hangs;                /* the requests that get no answer: G for the volume by its name, L for the list of volumes; 0: none */
    int64_t freed;             /* time when the volume was last removed */
    int64_t free_for;          /* the longest time without a volume, in ms */
};

struct operator {
    struct lock_wire *wire;
    struct sim *sim;
    int id;
    struct quorum_lock *lock;
    int64_t starts;
    int acts;             /* number of changes that this operator will still make */
    bool left[max_engines]; /* by node ("n1" is 0): the lock has reported that the engine still has the volume */
    bool crashes, dead, over, holds, approved, approves;
    bool cut[max_engines]; /* by node ("n1" is 0): the operator cannot reach the node from cut_from to cut_to */
    int64_t cut_from, cut_to;
};

struct sim {
    struct arena *a;
    struct clock_virtual clock;
    struct loop *loop;
    size_t n;
    struct sim_engine engines[max_engines];
    size_t names;                  /* number of nodes in the inventory; more than n if several names lead to the same engine */
    size_t engine_of[max_engines]; /* by node ("n1" is 0): the index of its engine in `engines` */
    struct operator ops[max_operators];
    size_t nops;
    bool quick; /* engines answer at once */
    bool takeover; /* the operators resume the same run, so only one of them may act at a time */
    bool late;  /* requests can arrive after their timeout */
    unsigned long long seed;
    int acted, held, minorities, refused, lost;
    struct message *messages;
};

extern const char *const nowhere[]; /* an empty list of nodes, for a resumed run whose journal records no lock on any node */

/* Starts a simulation. The same seed always gives the same simulation. */
void sim_begin(struct sim *s, unsigned long long seed);
/* Runs until every operator has finished. */
void sim_run(struct sim *s);
void sim_end(struct sim *s);
uint64_t below(struct sim *s, uint64_t n); /* a random number from 0 to n-1 */
void set_engines(struct sim *s, size_t n);
void add_name(struct sim *s, size_t engine); /* gives the engine an additional node name, which is the next unused name in n1, n2, … */
/* Adds an operator that acquires the lock at the time `starts`, makes changes for a while and releases the lock. */
void add_operator(struct sim *s, const char *run, bool resume, int64_t starts);
/* Puts the lock of a run on all engines, as if the run's process had died. */
void leave_lock(struct sim *s, const char *run);

/* on_done is a quorum_lock_fn that sets a bool. wait_done waits until the bool is set, and then clears it. */
void on_done(void *ud);
void wait_done(struct sim *s, bool *done);

#endif
