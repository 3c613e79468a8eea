/* quorum_lock.h: acquires, watches and releases a lock that consists of a marker on each node (see rules.h).
 *
 * To acquire the lock, quorate first asks each node which run has the marker. If another run has a marker, quorate stops before
 * it changes anything. Otherwise, quorate creates the marker on each node that answered, and lock_judge decides. If several runs
 * start together, at most one run succeeds.
 *
 * quorate never takes a marker from a run that may continue. A run removes its own markers, and those of runs that have released
 * their lock. `quorate unlock` removes only the markers of the run that the operator names. Before quorate removes a marker, it
 * reads the labels to check that the marker still belongs to the same run. */
#ifndef LOCK_QUORUM_LOCK_H
#define LOCK_QUORUM_LOCK_H

#include "io/loop.h"
#include "lock/wire.h"

struct quorum_lock_spec {
    struct loop *loop;
    struct lock_wire *wire;
    const char *const *nodes;  /* all nodes that can have a marker, ended by NULL. Not copied */
    struct lock_holder who;    /* describes this run. quorum_lock_take sets since, fence and token, and the node of each marker */
    /* For a resumed run: the nodes that are known to have had the run's earlier lock, ended by NULL. quorum_lock_take then
     * replaces the earlier lock. For a new run: NULL. Not copied. */
    const char *const *held;
    /* Whether a marker belongs to a run that is known to have ended. A node that returns with such a marker during a watch does
     * not end the lock. Can be NULL. */
    bool (*is_leftover)(void *ud, const struct lock_holder *h);
    void *ud;
    int64_t least_fence; /* see quorum_lock_set_fence. 0: the wall clock */
};

struct quorum_lock;
struct quorum_lock *quorum_lock_new(struct arena *a, const struct quorum_lock_spec *spec);
/* Returns a new lock with the same spec, for another attempt. */
struct quorum_lock *quorum_lock_renew(const struct quorum_lock *k);

/* The next attempts take this fencing number, unless a marker has the same or a greater one. */
void quorum_lock_set_fence(struct quorum_lock *k, int64_t least);

typedef void quorum_lock_fn(void *ud);

/* Tries to acquire the lock, and then calls `done`. The verdict is one of
 *   LOCK_HELD: this run holds the lock.
 *   LOCK_MINORITY: quorate keeps the markers. Ask the operator whether a minority is enough, or call quorum_lock_release.
 *   LOCK_REFUSED: quorate has removed the markers of this run, except where quorum_lock_left returns true. Exception: if a
 *   resumed run is already replacing its earlier lock, quorum_lock_stop leaves all markers in place. */
void quorum_lock_take(struct quorum_lock *k, quorum_lock_fn *done, void *ud);
enum lock_verdict quorum_lock_verdict(const struct quorum_lock *k);
/* Stops quorum_lock_take as soon as possible, with the verdict LOCK_REFUSED. */
void quorum_lock_stop(struct quorum_lock *k);

/* Returns the last answer of each node, in the order of `nodes`. After LOCK_REFUSED, returns the answers that led to this
 * verdict. */
const struct lock_answer *quorum_lock_answers(const struct quorum_lock *k, size_t *ret_n);
/* Call this after a removal of markers. Returns true if the removal on node i may have failed. */
bool quorum_lock_left(const struct quorum_lock *k, size_t i);
/* Returns the labels of this run's markers. `node` is not set, because this label differs for each marker. The labels are
 * complete before quorate creates the first marker. */
const struct lock_holder *quorum_lock_holder(const struct quorum_lock *k);
const struct lock_wire *quorum_lock_wire(const struct quorum_lock *k);

/* Starts to check every 3 s whether the nodes still have the marker of this run. If only a minority of the nodes has the marker,
 * quorate also creates the marker on other nodes as soon as they answer. */
void quorum_lock_watch(struct quorum_lock *k);
/* The run itself gives this node another disk, which lacks the marker. So the watch creates the marker there once more, instead
 * of counting it as lost. A marker of another run still ends the lock. */
void quorum_lock_carry(struct quorum_lock *k, const char *node);
/* For a run with two locks, which are both watched. From now on, the functions tell, lost, sure and keep of k also apply to
 * `partner`. The callback of quorum_lock_tell is called once for each lost lock. */
void quorum_lock_pair(struct quorum_lock *k, struct quorum_lock *partner);
struct quorum_lock *quorum_lock_partner(const struct quorum_lock *k); /* or NULL */
/* Sets a callback that the loop calls once, when the run has certainly lost the lock. If the lock is already lost, the loop calls
 * the callback in its next iteration. NULL: no callback. */
void quorum_lock_tell(struct quorum_lock *k, void (*told)(void *ud, const char *why), void *ud);
/* Returns true if a resumed run has begun to replace its earlier lock and has not set a callback with quorum_lock_tell yet. In
 * this case, the run has changed nothing since it was resumed, and its lock should stay in place. */
bool quorum_lock_untouched(const struct quorum_lock *k);
/* Returns NULL while the run is allowed to change the cluster. After the run has lost the lock, returns a text that explains
 * why. */
const char *quorum_lock_lost(const struct quorum_lock *k);
/* Call this before each change. Returns true if quorate does not watch the lock, or has checked it within 10 s and since the
 * last suspension of this process or its machine. Otherwise an operator may have removed the lock in the meantime. In
 * this case, the function returns false and checks the nodes again. After the check, the loop calls `go` once. In `go`, call
 * quorum_lock_lost. */
bool quorum_lock_sure(struct quorum_lock *k, quorum_lock_fn *go, void *ud);
/* While `holds` is true, quorum_lock_sure returns false, and its `go` waits. */
void quorum_lock_hold(struct quorum_lock *k, bool holds);
/* Stops watching and leaves the lock in place. */
void quorum_lock_keep(struct quorum_lock *k);
bool quorum_lock_kept(const struct quorum_lock *k);
/* Stops watching and removes the markers of this run. Afterwards, quorum_lock_left returns true for each node on which the
 * removal may have failed. */
void quorum_lock_release(struct quorum_lock *k, quorum_lock_fn *done, void *ud);

/* Asks each node which run holds the lock. Changes nothing. */
void quorum_lock_look(struct quorum_lock *k, quorum_lock_fn *done, void *ud);
/* Call this after quorum_lock_look. Removes the markers that quorum_lock_look has found for `run`. If the run has acquired the
 * lock again since then, its new markers stay. Afterwards, LOCK_FREE in quorum_lock_answers means that the marker is gone. */
void quorum_lock_break(struct quorum_lock *k, const char *run, quorum_lock_fn *done, void *ud);

#endif
