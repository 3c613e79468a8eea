/* etcd_txn.h: builds and sends etcd transactions, and reads their results. A transaction has conditions. If all conditions are true, etcd carries out the
 * operations in `success`. Otherwise, etcd carries out the reads in `failure` (TxnRequest in etcd's api/etcdserverpb/rpc.proto). */
#ifndef STORE_ETCD_TXN_H
#define STORE_ETCD_TXN_H

#include "store/etcd_net.h"

/* Limits of a transaction, below the defaults of etcd for --max-txn-ops (128) and --max-request-bytes (1.5 MiB). See
 * https://etcd.io/docs/v3.5/op-guide/configuration/. */
enum { txn_max_ops = 120, txn_max_bytes = 1 << 20 };

struct etcd_txn {
    struct buf compare, success, failure;
    size_t ops, bytes; /* number of operations in `success`, and total length of the keys and values that these operations write */
};

/* A key and its value. If the key does not exist, `key` is NULL. */
struct etcd_kv {
    const char *key, *value;
    size_t len;
    int64_t mod, created, lease; /* mod and created are revisions. lease is the ID of a lease, or 0 */
};

struct etcd_result {
    bool held;               /* whether all conditions were true */
    int64_t revision;        /* revision of the store after the transaction */
    const struct val *responses;
};

void txn_init(struct etcd_txn *t);
void txn_done(struct etcd_txn *t);
void txn_if_mod(struct etcd_txn *t, const char *key, int64_t mod); /* condition: the key was last changed in revision `mod`. 0: the key does not exist */
void txn_put(struct etcd_txn *t, const char *key, const char *value, size_t len, int64_t lease);
void txn_delete(struct etcd_txn *t, const char *key);
void txn_delete_below(struct etcd_txn *t, struct arena *a, const char *key); /* all keys that begin with KEY/ */
void txn_get(struct etcd_txn *t, const char *key);
void txn_else_get(struct etcd_txn *t, const char *key);
enum etcd_end txn_run(struct etcd_net *n, struct arena *a, const struct etcd_txn *t, struct etcd_result *ret, const char **ret_why);
/* Returns the key that operation i of the executed branch has read. */
struct etcd_kv txn_found(struct arena *a, const struct etcd_result *r, size_t i);

/* Selects all keys in the range from `from` (inclusive) to `to` (exclusive). If `to` is NULL, selects only the key `from`. The result has at most `limit` keys
 * (0: no limit), sorted by key. With keys_only, the values are empty. */
struct etcd_range {
    const char *from, *to;
    int64_t limit;
    bool keys_only;
};
/* Reads the keys of a range. *ret_more: the range has more keys than the result. */
enum etcd_end etcd_get(struct etcd_net *n, struct arena *a, const struct etcd_range *range, struct etcd_kv **ret, size_t *ret_n, bool *ret_more,
                       const char **ret_why);
/* Returns the first key after all keys with this prefix. */
const char *etcd_behind(struct arena *a, const char *prefix);

#endif
