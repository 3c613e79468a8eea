/* rights.h: checks the permissions of hooks, which are Lua files of the site. A hook has a permission only if the runbook asks for the permission and the site
 * grants the permission. lua/library/rights.h lists the permissions. Shipped Lua files need no permissions.
 *
 * Each function of ctx that accesses engines, files, programs or hosts first calls a function of this file. Afterwards, the function of ctx must use
 * the checked value, and not the value from the script. */
#ifndef TASK_RIGHTS_H
#define TASK_RIGHTS_H

#include "task/host.h"

/* These functions raise an error if the permission is missing. name is the function of ctx, for the message. */
void right_need(lua_State *L, const char *name, const char *word);
/* Checks the hosts in the URL and in connect_to. Sets spec->may_connect, which checks each address before a connection. Replaces a path in spec->tls by
 * the result of right_path. */
void right_need_http(lua_State *L, const char *name, struct http_spec *spec);
/* Raises an error in a hook. No permission allows a proxy. */
void right_need_proxy(lua_State *L, const char *name);
/* Checks a program, the variables that are added to its environment, and the user `become` (or NULL). reads: the command changes
 * nothing. */
void right_need_exec(lua_State *L, const char *name, const struct process_spec *spec, const char *become, bool reads);

/* Checks that a file on this machine is in an allowed folder. Returns the path that must be opened instead of `path`. The returned path is valid as
 * long as op exists. This path always leads to the same file (for RIGHT_WRITE: the same folder), even if links or names change. For shipped Lua files, the
 * returned path is `path` itself. Returns NULL and sets *why if the file cannot be opened, or if RIGHT_READ does not allow this kind of file. Raises an error
 * if `path` leads out of the allowed folder. */
enum right_use {
    RIGHT_READ,   /* a regular file with only one hard link. right_path also accepts a folder */
    RIGHT_LOOK,   /* a file or folder of any kind, for ctx.stat, ctx.size, ctx.files, ctx.list and ctx.disk */
    RIGHT_WRITE,  /* a name in an existing folder, for creating, replacing or removing a file */
};
const char *right_path(lua_State *L, const char *name, struct op *op, const char *path, enum right_use use, const char **why);
/* Returns the message `why`, with each path from right_path replaced by the path that the script gave. */
const char *right_shown(const struct op *op, const char *why);
/* Like right_path, but raises an error instead of returning NULL. */
const char *right_file(lua_State *L, const char *name, struct op *op, const char *path, enum right_use use);
/* Checks a path on a remote machine (over ssh). Returns a command for the remote machine. The command runs argv with the path as the
 * last argument. For a hook, the command first checks whether the path is in an allowed folder. */
const char *const *right_remote(lua_State *L, const char *name, struct op *op, const char *path, const char *const *argv);

/* Returns the permissions for the hook of a task: ret[0] from the runbook, ret[1] from the site. A missing list is NULL. */
void right_lists(const struct task *t, const struct val *ret[2]);

/* Returns ctx.site for the task. ctx.site has the secrets of a family only if family_shows_secrets allows it. */
const struct val *right_site(const struct task *t);

#endif
