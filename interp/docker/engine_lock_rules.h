/* engine_lock_rules.h: the rules of the cluster lock. These functions read the answers of the engines and decide which run holds the lock. They send no requests.
 *
 * The lock is a volume named quorate-lock on the engines, because the engines may be the only part of the cluster that still works. The labels of the
 * volume name the holder. If the volume exists already, a request to create it returns the existing volume with its labels, as one atomic operation
 * (Create in moby's volume/service/store.go). So if the answer has the run's own labels, the run owns the volume on this engine.
 *
 * A run holds the lock if it has the volume on more than half of all engines in the site. Engines that do not answer count in the total. Two majorities always
 * share an engine, so two runs never hold the lock at the same time. With the approval of an operator, a run may also begin with the volume on fewer
 * engines (LOCK_MINORITY). The lock does not expire: an engine that cannot be reached keeps its volume. */
#ifndef DOCKER_ENGINE_LOCK_RULES_H
#define DOCKER_ENGINE_LOCK_RULES_H

#include "base/buf.h"
#include "value/val.h"

#define LOCK_VOLUME "quorate-lock"

/* The labels of the volume. Other programs can write these labels, so print them only with buf_add_visible. */
struct lock_holder {
    const char *run, *user, *host; /* run "": the volume has none of quorate's labels */
    const char *token;             /* a new random string for each attempt to acquire the lock. The token distinguishes two attempts of the same run */
    const char *node;              /* the node name under which quorate created this volume. NULL or "": unknown */
    /* machine and start time of the process. On the same machine, quorate can check whether the process is still running. NULL or "": unknown */
    const char *process;
    int64_t pid, since, fence;     /* pid: process ID. since: start of the lock, in milliseconds since 1970 on the holder's clock. fence: see lock_fence */
};

enum lock_seen {
    LOCK_SILENT, /* quorate does not know which run has the volume. During a watch, an earlier volume of this run also counts as LOCK_SILENT */
    LOCK_FREE,   /* the volume does not exist */
    LOCK_OURS,   /* the volume belongs to this run */
    LOCK_OTHERS, /* the volume belongs to another run, or to an earlier attempt of this run. Also used for a volume without quorate's labels */
    LOCK_SAME, /* this node name refers to an engine that quorate already counts under another name */
};

struct lock_answer {
    const char *node;
    enum lock_seen seen;
    struct lock_holder holder; /* for LOCK_OURS and LOCK_OTHERS */
    const char *same_as;       /* for LOCK_SAME: the other name */
    const char *why;           /* for LOCK_SILENT: the error of the engine or of the connection, or "not asked" */
};

enum lock_verdict {
    LOCK_HELD,     /* this run has the volume on a majority of the engines, and no engine has reported another holder */
    LOCK_MINORITY, /* no engine has reported another holder, but this run does not have the volume on a majority of the engines */
    LOCK_WAIT,     /* another run started at the same time and must remove its volumes. Keep the volumes of this run and check again */
    LOCK_REFUSED,  /* another run holds the lock or has priority. Remove the volumes of this run */
};

size_t lock_majority(size_t engines);
/* The number of engines in the site. An engine with several names counts once. */
size_t lock_engines(const struct lock_answer *answers, size_t n);
/* Whether a and b are the same attempt to acquire the lock. A run that has acquired the lock twice counts as two holders. */
bool lock_same(const struct lock_holder *a, const struct lock_holder *b);
/* Decides what to do after quorate has tried to create the volume on each engine that answers. us: the ID of this run. If two runs start at the same
 * time, the run with a majority has priority. If neither run has a majority, the run with the lower ID has priority. */
enum lock_verdict lock_judge(const struct lock_answer *answers, size_t n, const char *us);
/* Whether this run has certainly lost the lock. `answers` has the last answer of each engine, even if the engine no longer answers. `had` marks the engines
 * that had the volume of this run. The lock is lost in these cases:
 *   - One of these engines now has the volume of another run. So an operator has removed the volume of this run by hand, perhaps also
 *     from engines that no longer answer.
 *   - The run had a majority, and no longer has the volume on a majority of the engines.
 *   - The run had only a minority, with the approval of an operator. Now one of these engines has lost the volume, or an engine reports another holder. */
bool lock_lost(const struct lock_answer *answers, const bool *had, size_t n, bool minority);
/* Returns the fencing number for a new lock. This number is the larger of two values: the wall clock in milliseconds, and the greatest fencing number in
 * `answers` plus 1. If the clocks are synchronized, the new number is also greater than the numbers of all earlier locks. */
int64_t lock_fence(const struct lock_answer *answers, size_t n, int64_t wall_ms);

/* Appends the JSON body for creating the volume: {"Name": …, "Driver": …, "Labels": …}. */
void lock_request(const struct lock_holder *h, struct buf *out);
/* Reads the holder from an engine's answer. Returns false if the answer is not a volume. */
bool lock_read(struct arena *a, const char *json, size_t len, struct lock_holder *ret);
/* Reads an engine's list of volumes. Returns false if the answer is not a list of volumes. *ret_there: whether the volume of the lock is in the list. If the
 * list has this volume, *ret is its holder. */
bool lock_listed(struct arena *a, const char *json, size_t len, bool *ret_there, struct lock_holder *ret);
/* Appends "run X of USER on HOST (process N), since TIME", or a note that the volume has none of quorate's labels. The text is safe to print. */
void lock_describe(const struct lock_holder *h, struct buf *out);

#endif
