/* volume_wire.h: stores the lock's marker as a volume on each engine. The engines may be all that still works in a cluster.
 *
 * If the volume exists already, a request to create it returns the existing volume with its labels, as one atomic operation
 * (Create in moby's volume/service/store.go). */
#ifndef DOCKER_VOLUME_WIRE_H
#define DOCKER_VOLUME_WIRE_H

#include "docker/engines.h"
#include "lock/wire.h"

#define LOCK_VOLUME "quorate-lock"

struct lock_wire *volume_wire_new(struct arena *a, struct loop *l, struct engines *e);
/* Like volume_wire_new, but sends the requests through `send`, for example to simulated engines. */
struct lock_wire *volume_wire_through(struct arena *a, struct loop *l, void (*send)(void *ud, const struct engine_call *call),
                                      void *ud);

/* Appends the JSON body for creating the volume: {"Name": …, "Driver": …, "Labels": …}. */
void volume_print(const struct lock_holder *h, struct buf *out);
/* Reads the holder from an engine's answer. Returns false if the answer is not a volume. */
bool volume_read(struct arena *a, const char *json, size_t len, struct lock_holder *ret);

#endif
