/* machines.h: records to which machine each node leads, so that `resume` and `undo` notice another machine. It opens no
 * connection. ssh itself refuses another machine behind the same name, because the host key differs. */
#ifndef SESSION_CHECKS_MACHINES_H
#define SESSION_CHECKS_MACHINES_H

#include "session/session.h"

/* Returns node → {ssh, jump, engine, address}. Each value is a list of destinations, without users and keys. `names` has the hosts
 * as they are written, and `unresolved` is true if `ssh -G` has failed. Call this after app_world. */
const struct val *machines_find(struct app *c);
/* Returns `newer` with the entries of `old` that it lacks. For example, one operator needs no jump host. Both can be NULL. */
const struct val *machines_update(struct arena *a, const struct val *old, const struct val *newer);
/* Appends a line for each node that leads to another machine. Returns whether there is such a node. */
bool machines_compare(const struct val *then, const struct val *now, struct buf *out);

#endif
