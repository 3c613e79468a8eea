/* hook_output.h: shows on standard error what hooks print. */
#ifndef SESSION_HOOK_OUTPUT_H
#define SESSION_HOOK_OUTPUT_H

#include "lua/sandbox/sandbox.h"

/* Replaces the earlier call. `a` must live until the next call. heading: a line above the first output, or NULL. */
void hook_output_show(struct arena *a, struct sandbox *sandbox, const char *heading);

#endif
