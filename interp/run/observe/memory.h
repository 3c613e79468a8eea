/* memory.h: the facts about the members of clusters that outlast a run: unconfirmed promotions, attestations and fences.
 *
 * The cluster's family decides when a fact begins and ends (stdlib/clusters/lib/memory.lua). This module gives the facts of
 * earlier runs to the cluster's probe, and stores the changes in the journal and on the members (lock/memory_file.h). */
#ifndef RUN_OBSERVE_MEMORY_H
#define RUN_OBSERVE_MEMORY_H

#include "lock/memory_file.h"
#include "lock/quorum_lock.h"
#include "runbook/site/clusters.h"

struct memory;

struct memory_spec {
    struct loop *loop;
    struct shells *shells;
    const char *user;
    void (*read_journal)(void *ud); /* calls memory_add */
    void *ud;
};
struct memory *memory_new(struct arena *a, const struct memory_spec *spec);
/* Adds the facts from a record of the journal. */
void memory_add(struct memory *m, const char *cluster, const struct val *facts);
/* Call this when a run has its locks, because another run may have ended since the last look. The caller adds the facts of the
 * journal again. members: the lock on the members, or NULL. */
void memory_begin_run(struct memory *m, const char *run_id, struct quorum_lock *members);

/* Calls read_journal, unless the journal was read already. Call this before a look, and outside of the loop before a run. */
void memory_prepare(struct memory *m);
/* Reads the facts of earlier runs, also on the nodes in the list `reached`. During a run, only the first call for a cluster
 * reads. `done` can be called during this call. facts: member → kind → entry, without the ended entries. */
void memory_recall(struct memory *m, const struct site_cluster *c, const struct val *reached,
                   void (*done)(void *ud, const struct val *facts), void *ud);
/* Takes the changes from a new state of the cluster. Returns all facts of the cluster, or NULL if nothing has changed. */
const struct val *memory_update(struct memory *m, const struct site_cluster *c, const struct val *state);
/* Writes the facts to the locked members that lack them. Until then, quorum_lock_sure holds back each change. */
void memory_publish(struct memory *m);
bool memory_is_writing(const struct memory *m);
/* Returns why no member has the newest facts of a cluster, or NULL. */
const char *memory_failure(const struct memory *m);

#endif
