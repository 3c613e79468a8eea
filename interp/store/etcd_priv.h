/* etcd_priv.h: declarations that the files of the etcd store share. */
#ifndef STORE_ETCD_PRIV_H
#define STORE_ETCD_PRIV_H

#include "base/map.h"
#include "store/etcd.h"
#include "store/etcd_lease.h"
#include "store/etcd_txn.h"
#include "store/queue.h"

#include <pthread.h>

/* The state of a run that this process writes to. */
struct etcd_run {
    int64_t seq, mod; /* the head's SEQ and revision, as this process last wrote or read them. mod 0: unknown */
    int64_t hold;     /* revision of the key owner/RUN, written by this process. 0: this process does not hold the run */
};

/* A lock of a site that this process holds. */
struct etcd_lock {
    struct etcd_lock *next;
    const char *key, *run;
    int64_t mod; /* the revision of the key */
};

struct etcd {
    struct store store;
    struct arena *arena;
    struct etcd_spec spec;
    const char *prefix;      /* "quorate", or the prefix in the URL */
    int64_t lease_ms;
    pthread_mutex_t lock;    /* lock this mutex to use the fields below, because another thread appends the records */
    struct etcd_net *net;
    struct etcd_lease *lease; /* the lease of the keys owner/RUN. NULL until this process holds a run */
    struct map *runs;        /* run ID → struct etcd_run */
    struct etcd_lock *locks;
    uint64_t session, tokens; /* a random number and a counter, which together make each token unique */
    struct queue queue;      /* the records to append */
    /* only the thread of the loop uses the next fields */
    void (*note)(void *ud, const char *text);
    void *note_ud;
};

struct etcd_run *etcd_run_of(struct etcd *s, const char *run_id);
const char *etcd_key(struct etcd *s, struct arena *a, const char *kind, const char *run_id);
const char *etcd_record_key(struct etcd *s, struct arena *a, const char *run_id, int64_t seq);
/* Returns a text that no other transaction uses. */
const char *etcd_token(struct etcd *s, struct arena *a);
/* Reads "SEQ TOKEN". Returns false if the head does not exist or has another form. */
bool etcd_head_parse(const struct etcd_kv *kv, int64_t *ret_seq, const char **ret_token);
/* Returns a hint for the etcd error message `why`, or NULL. */
const char *etcd_advice(const struct etcd *s, struct arena *a, const char *why);
bool etcd_fail(struct etcd *s, struct err *err, const char *what, enum etcd_end end, const char *why);

/* ---- etcd_append.c ---- */

/* Writes one batch. On failure, returns false with the complete message in *ret_why. */
bool etcd_commit(struct etcd *s, struct arena *a, const struct batch *b, const char **ret_why);

/* ---- etcd_own.c ---- */

/* Makes this process the holder of the run. The caller must hold the mutex. If another process holds the run, returns ETCD_REFUSED and sets *ret_by. */
enum etcd_end etcd_hold(struct etcd *s, struct arena *a, const char *run_id, const struct store_owner **ret_by, const char **ret_why);
bool etcd_own(struct store *store, const char *run_id, struct err *err);
void etcd_disown(struct store *store, const char *run_id);
bool etcd_owner(struct store *store, const char *run_id, struct arena *a, const struct store_owner **ret, struct err *err);

/* ---- etcd_site.c ---- */

bool etcd_take_site(struct store *store, const char *site_id, const char *run_id, struct site_taker *ret_by, struct err *err);
bool etcd_give_site(struct store *store, const char *site_id, bool broke_off, struct err *err);
bool etcd_site_taker(struct store *store, const char *site_id, struct arena *a, struct site_taker *ret, struct err *err);
bool etcd_site_locks(struct store *store, const char *prefix, struct arena *a, const struct val **ret, struct err *err);

/* ---- etcd_read.c ---- */

bool etcd_read(struct store *store, const char *run_id, struct arena *a, struct store_record **ret, size_t *ret_n, struct err *err);
bool etcd_runs(struct store *store, struct arena *a, struct store_run **ret, size_t *ret_n, struct err *err);
bool etcd_ends(struct store *store, struct store_run *runs, size_t n, enum run_ends ends, struct arena *a, struct err *err);

#endif
