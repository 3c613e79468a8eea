/* shell_wire.h: stores the lock's marker as symbolic links on each node, through the node's shell.
 *
 * The target of a link has the labels, so symlink(2) creates the marker and its labels in one atomic operation. Every user may
 * write to the folders of the links, so the lock needs no sudo. Only if a folder has got the sticky bit, the removal of another
 * user's link needs sudo. folders.sh describes the folders. */
#ifndef LOCK_SHELL_WIRE_H
#define LOCK_SHELL_WIRE_H

#include "io/shell/shell.h"
#include "lock/wire.h"

#define LOCK_LASTING_FOLDER "/var/lib/quorate-lock"
#define LOCK_LASTING_COMMAND "sudo install -d -m 777 " LOCK_LASTING_FOLDER

/* folders: four folders in the order of folders.sh, or NULL for the usual ones. Not copied. */
struct lock_wire *shell_wire_new(struct arena *a, struct loop *l, struct shells *shells, const char *const *folders);

/* For other commands in the folders of the lock. `request` and `name` are as in folders.sh. */
const char *const *shell_wire_command(struct arena *a, const char *request, const char *name);
int64_t shell_wire_timeout(const struct shells *shells, const char *node); /* in ms */
const char *shell_wire_failure(struct arena *a, const struct shell_result *r);

#endif
