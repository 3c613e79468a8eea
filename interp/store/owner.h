/* owner.h: describes the process that holds a run or the lock of a site. The store keeps this data, so that other processes can read it. */
#ifndef STORE_OWNER_H
#define STORE_OWNER_H

#include "base/arena.h"
#include "base/buf.h"

#include <stdint.h>

struct store_owner {
    const char *run;   /* the run that the process works on. "": unknown */
    const char *host, *user;
    int64_t pid;
    int64_t since;     /* milliseconds since 1970 */
    const char *machine; /* hash of the machine's ID, or "" if the machine has no ID */
    const char *boot;  /* the machine's boot ID when the process started */
    const char *space; /* PID namespace of the process. In another PID namespace, pid can belong to another process */
    int64_t started;   /* start time of the process, in clock ticks since the boot. If the start time differs, a new process has reused pid */
    const char *token; /* changes each time the process acquires a run or the lock of a site. May be "" */
};

/* Returns the name of the user who started quorate, or NULL if the name is unknown. Prefers SUDO_USER to USER. */
const char *user_name(void);
/* Returns the owner data of this process. */
const struct store_owner *owner_self(struct arena *a, int64_t since, const char *token);
/* Works like owner_self, but also sets the run that this process works on. */
const struct store_owner *owner_of_run(struct arena *a, const char *run_id, int64_t since, const char *token);
void owner_print(const struct store_owner *o, struct buf *json);
bool owner_parse(struct arena *a, const char *json, size_t len, struct store_owner *ret);
/* The run that holds the lock of a site. If `owner` is NULL, no run holds the lock. */
struct site_taker {
    const struct store_owner *owner;
    bool broke_off; /* the run has not ended, but no process works on it now */
};
/* Whether another run keeps the lock although no process works on it. An unreadable entry names no run that could be resumed or
 * unlocked, so it does not keep the lock. */
bool site_stays_locked(const struct site_taker *by, const char *run_id);

/* Whether the process still runs. quorate can only check this for processes of this machine. */
enum owner_life { OWNER_ELSEWHERE /* the process belongs to another machine, or quorate cannot check it */, OWNER_GONE, OWNER_ALIVE };
enum owner_life owner_life(const struct store_owner *o);
/* Returns a text such as "ann@host1, process 123, since 2026-03-01T12:00:00Z". */
const char *owner_text(struct arena *a, const struct store_owner *o);

#endif
