/* lock.h: functions with which the commands acquire, release, show and remove the lock of a site. */
#ifndef SESSION_LOCKS_LOCK_H
#define SESSION_LOCKS_LOCK_H

#include "session/session.h"
#include "store/owner.h"

/* ---- waiting on the loop ---- */

struct lock_waiting {
    struct app *c; /* a signal sets c->interrupted. NULL if no signal handler uses this struct */
    struct quorum_lock *lock;
    bool over;
    bool asking; /* quorate waits for the answer to a question, so a signal must end the wait */
    bool yes;
    const char *how;
};
void lock_over(void *ud); /* a quorum_lock_fn that sets `over`. ud: a struct lock_waiting */
void lock_wait(struct app *c, struct lock_waiting *w); /* runs the loop until `over` is set, then clears `over` */

/* ---- lock.c ---- */

/* Returns the names of the nodes that have an engine, ended by NULL. Without a site file, the only node is the engine that the docker client would
 * use. */
const char *const *lock_inventory(struct app *c);
/* Whether a probe or an action of the runbook, or of a runbook that it uses, can send requests to engines. */
bool runbook_uses_engines(struct app *c, const struct runbook *rb);
/* Whether the runbook has a named lock, and changes neither members nor engines. Its runs cannot disturb a repair. */
bool runbook_works_apart(struct app *c, const struct runbook *rb);
/* These two return a lock that the caller must acquire, or NULL if no node can have it. `held` is as in quorum_lock_spec. */
struct quorum_lock *lock_on_engines(struct app *c, const char *run_id, const char *const *held);
/* The lock is on the members with a shell of the clusters for which rb has a cluster key. rb NULL: of all clusters. */
struct quorum_lock *lock_on_members(struct app *c, const struct runbook *rb, const char *run_id, const char *const *held);
/* Returns the answer of a node on which a run has its lock, or NULL. Asks only some nodes that have answered a probe, and waits
 * only briefly. Ignores leftovers. The journal s can be NULL. */
const struct lock_answer *lock_glance(struct app *c, struct store *s);
/* Returns the unreachable nodes as keys, if the probes have shown that a lock of this runbook will lack its majority. Otherwise
 * returns NULL. Sends no request. */
const struct val *lock_expect_minority(struct app *c, const struct runbook *rb);
/* Asks a question before the run, and waits for the answer or an interrupt. */
const struct lock_waiting *lock_ask(struct app *c, struct asker *asker, const struct question *q);
/* Asks a question about the lock. If the answer is no, prints the option that approves the question, and returns false. */
bool lock_approved(struct app *c, const char *name, const struct buf *text, bool resume, struct asker *asker, struct lock_waiting *w);

/* ---- leftover.c: the markers that an ended run has left on unreachable nodes ---- */

/* Reads from the members that have answered k which locks were released. */
void leftovers_read(struct app *c, const struct quorum_lock *k);
/* Call this after a removal that has missed some nodes. Notes on the other members that the holder's markers are leftovers. */
void leftovers_announce(struct app *c, const struct quorum_lock *k, const struct lock_holder *h);
/* Notes on this machine that the operator has unlocked this holder. */
void leftovers_note_unlock(struct app *c, const struct lock_holder *h);
/* Decides with the result of leftovers_read, and with the runs that this account has unlocked. Sends no request. */
bool leftover_is_known(void *app, const struct lock_holder *h);
/* Also asks the journal s, which can be NULL. */
bool lock_is_leftover(struct app *c, struct store *s, const struct lock_holder *h);
/* Returns true if only leftovers have caused the refusal. quorate has then tried to remove them. */
bool leftovers_remove(struct app *c, struct store *s, const struct quorum_lock *refused);

/* ---- memory.c ---- */

/* Call this when the run has its locks. members: the lock on the members, or NULL. false: c->err has an error of the journal. */
bool memory_begin(struct app *c, const struct execution *e, struct quorum_lock *members);
/* Call this before the locks are released. Waits until the members have stored the facts of the run. */
void memory_end(struct app *c);

/* ---- site_lock.c: the locks in the journal. These are the named locks, and the lock of a site without engines ---- */

/* Returns the path of an SQLite journal without symbolic links, or NULL for another journal. */
const char *journal_file(struct app *c);
/* Returns the sorted names of the locks of a runbook, and of the runbooks that it uses. */
struct val *lock_names(struct arena *a, const struct runbook *rb);
/* Acquires the named locks, and with takes_site the site's lock. Returns the same values as lock_begin. */
int lock_journal(struct app *c, const struct val *names, bool takes_site, bool resume, struct lock_waiting *w,
                 struct execution *e);
/* Returns a sentence for the plan if other accounts cannot see the named locks of the runbook. Otherwise returns NULL. */
const char *lock_privacy_warning(struct app *c, const struct runbook *rb);
struct lock_holder site_lock_holder(const struct store_owner *o);

/* The locks in the journal that have a holder. */
struct journal_locks {
    struct journal_lock {
        const char *name; /* NULL: the site's lock */
        struct site_taker by;
    } *list;
    size_t n, cap;
};
/* Prints and returns the holders. with_site: the site's lock is in the journal. false: c->err has an error. */
bool journal_locks_show(struct app *c, bool with_site, struct journal_locks *ret);
/* Removes the locks of this run. Returns the exit status. After an error, also returns EXIT_DONE, so the caller must check
 * c->err. Prints `success`, unless it is NULL. */
int journal_locks_remove(struct app *c, const struct journal_locks *locks, const char *run_id, const char *success);
/* Call this before a new run takes its locks. */
void lock_abandon_killed_routine(struct app *c, const struct runbook *rb, struct execution *e);

/* ---- unlock_confirm.c ---- */

/* Asks for approval to remove the lock of this holder. Refuses without a question if the process of the holder still runs on this machine. Returns 0 if
 * the user approves. Otherwise prints the reason and returns the exit status. */
int unlock_confirm(struct app *c, const struct lock_holder *h, struct lock_waiting *w);

/* ---- lock_show.c: texts about the lock. If a text from an engine has control characters, these functions make them visible ---- */

void lock_say(const struct buf *b); /* prints to standard error */
void lock_visible(struct buf *b, const char *s);
/* Appends the line "ADVICE: quorate VERB RUN". */
void lock_suggest(struct buf *b, const char *advice, const char *verb, const char *run);
void lock_add_name(struct buf *b, const char *name, bool first);
const char *lock_own_host(struct arena *a);
const char *lock_own_process(struct arena *a); /* returns the ID of this process for the labels of the lock, or "" on failure */
void lock_show_holder(struct app *c, const struct lock_holder *h, struct buf *b); /* appends the holder and the age of its lock, without a line end */
/* Appends a line for each holder. The line lists the nodes that this holder has locked. */
void lock_show_holders(struct app *c, const struct lock_answer *answers, size_t n, struct buf *b);
void lock_add_same(const struct lock_answer *answers, size_t n, struct buf *b); /* appends " (node3 is another name of node1)" */
void lock_show_silent(const struct lock_answer *answers, size_t n, struct buf *b);
/* Appends what this user can do about the run of the first holder. If the holder's run is unknown, appends the command that
 * removes the marker of the lock. s: the user's journal, or NULL. */
void lock_show_way(struct app *c, struct store *s, const struct quorum_lock *k, struct buf *b);
/* Returns whether the holder's process still runs, has ended, or cannot be checked from this machine. */
enum owner_life lock_process(const struct lock_holder *h);

/* ---- memory.c ---- */

/* Gives the live runner the memory of the site's clusters (run/observe/memory.h). */
void memory_open(struct app *c);

/* ---- lock.c ---- */

/* The earlier records of a run that is being resumed. lock_begin needs these records to take over the lock of the run. */
struct lock_before {
    const struct event *const *events; /* all recorded events */
    size_t n;
    bool alone; /* the journal shows that no other process on any machine works on this run */
};
struct execution;
/* Acquires the lock on the engines. If the site has no engines, acquires the lock in the journal. If the runbook has a
 * cluster key, also acquires the lock on the members. Does nothing in a rehearsal, or if no step of the runbook needs the lock. If
 * another run could still change the cluster, asks the operator whether to continue. For example, this question appears when
 * quorate can lock only a minority of the engines. before: NULL for a new run. Returns 0 on success. On failure, returns the exit
 * status. Always call lock_end. The function has then printed the reason, or has added it to c->err. */
int lock_begin(struct app *c, const struct runbook *rb, const struct lock_before *before, struct execution *e);
/* Releases the lock, unless the run keeps it for a later resume. Prints the engines from which quorate could not remove the lock. */
void lock_end(struct app *c, struct execution *e);
/* Whether the word names a question about the lock. Returns true only for the questions that --approve can answer. */
bool lock_is_question(const char *word);

#endif
