/* etcd_lease.h: a lease in etcd. A separate thread renews the lease until the process ends or frees the lease, even if the loop is busy. */
#ifndef STORE_ETCD_LEASE_H
#define STORE_ETCD_LEASE_H

#include "store/etcd_net.h"

struct etcd_lease;

/* Creates a lease and starts the thread that renews it. Copies the spec. */
enum etcd_end etcd_lease_new(struct etcd_net *n, struct arena *a, const struct etcd_spec *spec, int64_t ttl_ms, struct etcd_lease **ret, const char **ret_why);
int64_t etcd_lease_id(const struct etcd_lease *l);
/* Whether etcd has reported that the lease no longer exists. */
bool etcd_lease_lost(struct etcd_lease *l);
/* Stops the thread and revokes the lease through the connection n. etcd then deletes the keys of the lease (LeaseRevoke in etcd's api/etcdserverpb/rpc.proto).
 * If n is NULL, the lease expires later. */
void etcd_lease_free(struct etcd_lease *l, struct etcd_net *n);

#endif
