/* host_output.h: passes the output of a command or a container to a script. */
#ifndef TASK_HOST_OUTPUT_H
#define TASK_HOST_OUTPUT_H

#include "task/host.h"

/* Sets the field `stream`, such as "stdout", of the table on top of the stack. If a part of the output is missing, logs the reason and sets an unobserved
 * value. A script or a step then fails if it uses the incomplete output. `source` names the program in messages. read_errno: see struct process_result. */
void output_set_field(lua_State *L, const struct op *op, const char *stream, const char *source, const struct buf *output, int read_errno);

#endif
