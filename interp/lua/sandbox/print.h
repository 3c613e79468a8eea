/* print.h: the Lua function `print`, which helps to debug hooks. */
#ifndef LUA_SANDBOX_PRINT_H
#define LUA_SANDBOX_PRINT_H

#include "lua/sandbox/sandbox.h"

/* line: begins with the position of the call, and can contain known secrets. is_pure: false for a probe or an action. */
typedef void print_fn(void *ud, const char *line, bool is_pure);
/* With NULL, which is the default, `print` does nothing. */
void print_connect(struct sandbox *b, print_fn *fn, void *ud);
/* Returns the previous function. With NULL, print does nothing. */
print_fn *print_replace(struct sandbox *b, print_fn *fn);
/* While is_secret is true, `print` shows *** instead of its arguments. */
void print_hide(struct sandbox *b, bool is_secret);
int print_arguments(struct lua_State *L);

#endif
