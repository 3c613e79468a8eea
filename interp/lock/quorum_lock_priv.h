/* quorum_lock_priv.h: declarations that quorum_lock.c and quorum_lock_ask.c share. quorum_lock_ask.c sends the requests, and
 * quorum_lock.c decides. */
#ifndef LOCK_QUORUM_LOCK_PRIV_H
#define LOCK_QUORUM_LOCK_PRIV_H

#include "lock/quorum_lock.h"

/* The operations on the marker of one node. OP_LOOK: find out which run has the marker. OP_WATCH: like OP_LOOK, but the last
 * answer stays valid if the node does not answer. OP_CREATE: create the marker. OP_EXTEND: create the marker while quorate
 * watches the lock. OP_REMOVE: remove the marker. */
enum op { OP_LOOK, OP_CREATE, OP_CLEAR /* check the marker, then remove it if may_remove allows this */,
          OP_REMOVE, OP_WATCH, OP_EXTEND };

struct lock_node {
    struct quorum_lock *k;
    size_t at;          /* index of this node in `nodes` and `answers` */
    /* index of the node name that quorate uses for requests. This is `at`, or another name of the same node */
    size_t via;
    /* the same node under another node name, or NULL. If this field is set, quorate sends requests only to `same` */
    struct lock_node *same;
    enum op op;
    int looks;          /* how often the node answered too slowly for a safe removal of the marker */
    bool busy;          /* a request is running */
    bool round;         /* this request belongs to a round (see quorum_lock_round_begin) */
    bool ours;          /* the node's last answer showed the marker of this run */
    bool maybe;         /* the request to create the marker was sent, but its result is unknown */
    /* the request to remove the marker was sent. Never send it twice: the second request could remove the lock of another run */
    bool removed;
    bool clear;         /* remove the marker after the running request has ended */
    bool is_carried;    /* see quorum_lock_carry */
    bool before;        /* the node had an earlier lock of this run */
    bool again;         /* the running request is too old, so quorate repeats it after the node has answered */
    /* quorate also removes the marker of this holder. The holder is an earlier lock of this run, or the lock that `unlock`
     * removes. Unused if theirs.run is NULL */
    struct lock_holder theirs;
};

struct waiting_act {
    struct waiting_act *next;
    quorum_lock_fn *go;
    void *ud;
};

struct quorum_lock {
    struct arena *arena;
    struct quorum_lock_spec spec;
    struct lock_holder who;
    struct quorum_lock *partner;
    size_t n;
    struct lock_node *nodes;
    struct lock_answer *answers, *refused_for; /* refused_for: the answers that led to LOCK_REFUSED, or NULL */
    bool *had;           /* for each node: whether it has had the marker of this run. See lock_lost */
    size_t pending;      /* number of nodes that the round waits for */
    void (*next)(struct quorum_lock *k);
    quorum_lock_fn *done;
    void *ud;
    enum lock_verdict verdict;
    int tries;           /* number of LOCK_WAIT verdicts */
    /* stopped: quorum_lock_stop was called. took_over: settle_ms must pass before the next decision. minority: the run continues
     * with LOCK_MINORITY, and has not reached a majority yet. kept: quorum_lock_keep was called. resumed: the run has begun to
     * replace its earlier lock. used: see quorum_lock_untouched */
    bool stopped, took_over, watching, minority, kept, resumed, used;
    /* a resumed run is replacing its earlier lock. On each node, the run removes the old marker and immediately creates a new
     * marker */
    bool replaces;
    /* quorate is releasing the lock. It also removes earlier markers of this run from nodes that have become reachable again */
    bool gives_back;
    /* when quorate last began to check the lock on the nodes: time on the monotonic clock, and on the wall clock */
    int64_t looked_mono, looked_wall;
    size_t suspensions;             /* loop_suspensions before the last change */
    struct waiting_act *waiting;    /* changes that wait until quorate has checked the nodes again */
    struct waiting_act *held_back;  /* changes that wait for the end of quorum_lock_hold */
    bool holds;
    uint64_t timer;
    const char *lost;
    void (*told)(void *ud, const char *why);
    void *told_ud;
};

/* ---- quorum_lock_ask.c ---- */

/* Starts an operation on a node that is not busy. The operation sends any further requests automatically. */
void quorum_lock_ask(struct lock_node *e, enum op op);
/* A round is an operation on several nodes. The round calls `next` when the operation has ended on each node, with or without an
 * answer. First call quorum_lock_round_begin. Then call quorum_lock_round_ask or quorum_lock_round_clear for each node. Finally,
 * call quorum_lock_round_one_over once. */
void quorum_lock_round_begin(struct quorum_lock *k, void (*next)(struct quorum_lock *k));
void quorum_lock_round_ask(struct lock_node *e, enum op op);
void quorum_lock_round_clear(struct lock_node *e); /* can also be called while the node is busy */
void quorum_lock_round_one_over(struct quorum_lock *k);

/* ---- quorum_lock.c ---- */

/* Called at the end of an operation outside of a round, with or without an answer. */
void quorum_lock_watched(struct lock_node *e);

#endif
