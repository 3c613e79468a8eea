/* engine_lock.h: acquires, watches and releases the lock of a site. The lock is a volume on each engine (see lock.h).
 *
 * To acquire the lock, quorate first asks each engine which run has the volume. If another run has a volume, quorate stops before it changes anything.
 * Otherwise, quorate creates the volume on each engine that answered, and lock_judge decides. If several runs start together, at most one run succeeds.
 *
 * quorate never takes a volume from another run. A run removes only its own volumes. `quorate unlock` removes only the volumes of the run that the operator
 * names. Before quorate removes a volume, it reads the labels to check that the volume still belongs to the same run. */
#ifndef DOCKER_ENGINE_LOCK_H
#define DOCKER_ENGINE_LOCK_H

#include "docker/engines.h"
#include "docker/engine_lock_rules.h"

/* Sends requests to engines, or to simulated engines in tests. The loop calls `done` once for each request, but never during `call`. */
struct lock_wire {
    void (*call)(struct lock_wire *w, const struct engine_call *call);
};
struct lock_wire *lock_wire_engines(struct arena *a, struct engines *e);

struct engine_lock_spec {
    struct loop *loop;
    struct lock_wire *wire;
    const char *const *nodes;  /* all nodes of the site that have an engine, ended by NULL. Not copied */
    struct lock_holder who;    /* describes this run. engine_lock_take sets since, fence and token, and the node of each volume */
    /* For a resumed run: the nodes that are known to have had the run's earlier lock, ended by NULL. engine_lock_take then replaces the earlier lock. For a
     * new run: NULL. Not copied. */
    const char *const *held;
};

struct engine_lock;
struct engine_lock *engine_lock_new(struct arena *a, const struct engine_lock_spec *spec);

typedef void engine_lock_fn(void *ud);

/* Tries to acquire the lock, and then calls `done`. The verdict is one of
 *   LOCK_HELD: this run holds the lock.
 *   LOCK_MINORITY: quorate keeps the volumes. Ask the operator whether a minority is enough, or call engine_lock_release.
 *   LOCK_REFUSED: quorate has removed the volumes of this run, except where engine_lock_left returns true. Exception: if a resumed run is already replacing
 *   its earlier lock, engine_lock_stop leaves all volumes in place. */
void engine_lock_take(struct engine_lock *k, engine_lock_fn *done, void *ud);
enum lock_verdict engine_lock_verdict(const struct engine_lock *k);
/* Stops engine_lock_take as soon as possible, with the verdict LOCK_REFUSED. */
void engine_lock_stop(struct engine_lock *k);

/* Returns the last answer of each engine, in the order of `nodes`. After LOCK_REFUSED, returns the answers that led to this verdict. */
const struct lock_answer *engine_lock_answers(const struct engine_lock *k, size_t *ret_n);
/* Call this after a removal of volumes. Returns true if the removal on engine i may have failed. */
bool engine_lock_left(const struct engine_lock *k, size_t i);
/* Returns the labels of this run's volumes. `node` is not set, because this label differs for each volume. The labels are complete before quorate creates the
 * first volume. */
const struct lock_holder *engine_lock_holder(const struct engine_lock *k);

/* Starts to check every 3 s whether the engines still have the volume of this run. If only a minority of the engines has the volume, quorate also creates the
 * volume on other engines as soon as they answer. */
void engine_lock_watch(struct engine_lock *k);
/* Sets a callback that the loop calls once, when the run has certainly lost the lock. If the lock is already lost, the loop calls the callback in its next
 * iteration. NULL: no callback. */
void engine_lock_tell(struct engine_lock *k, void (*told)(void *ud, const char *why), void *ud);
/* Returns true if a resumed run has begun to replace its earlier lock and has not set a callback with engine_lock_tell yet. In this case, the run has changed
 * nothing since it was resumed, and its lock should stay in place. */
bool engine_lock_untouched(const struct engine_lock *k);
/* Returns NULL while the run is allowed to change the cluster. After the run has lost the lock, returns a text that explains why. */
const char *engine_lock_lost(const struct engine_lock *k);
/* Call this before each change. Returns true if the last check began at most 10 s ago, or if quorate does not watch the lock. Otherwise this process or its
 * machine may have been suspended, and an operator may have removed the lock in the meantime. In this case, the function returns false and checks the engines
 * again. After the check, the loop calls `go` once. In `go`, call engine_lock_lost. */
bool engine_lock_sure(struct engine_lock *k, engine_lock_fn *go, void *ud);
/* Stops watching and leaves the lock in place. */
void engine_lock_keep(struct engine_lock *k);
bool engine_lock_kept(const struct engine_lock *k);
/* Stops watching and removes the volumes of this run. Afterwards, engine_lock_left returns true for each engine on which the removal may have failed. */
void engine_lock_release(struct engine_lock *k, engine_lock_fn *done, void *ud);

/* Asks each engine which run holds the lock. Changes nothing. */
void engine_lock_look(struct engine_lock *k, engine_lock_fn *done, void *ud);
/* Call this after engine_lock_look. Removes the volumes that engine_lock_look has found for `run`. If the run has acquired the lock again since then, its new
 * volumes stay. Afterwards, LOCK_FREE in engine_lock_answers means that the volume is gone. */
void engine_lock_break(struct engine_lock *k, const char *run, engine_lock_fn *done, void *ud);

#endif
