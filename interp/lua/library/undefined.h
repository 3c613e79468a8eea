/* undefined.h: finds the undefined names in the Lua files of a site, without running them. */
#ifndef LUA_LIBRARY_UNDEFINED_H
#define LUA_LIBRARY_UNDEFINED_H

#include "lua/library/library.h"

/* Adds only advice, because a hook works as long as it does not reach the name. ctx_names: the n members of `ctx`. */
void undefined_names_check(struct library *lib, const char *const *ctx_names, size_t n, struct err *err);

#endif
