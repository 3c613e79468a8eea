/* command_live.h: carries out a command step on this machine or on a node, and turns its end into an outcome and outputs. */
#ifndef RUN_LIVE_COMMAND_LIVE_H
#define RUN_LIVE_COMMAND_LIVE_H

#include "io/shell/shell.h"
#include "run/runner.h"

/* Fills in the command, the node, the user, the environment, the working directory and the input from the `with` of a command
 * step. Returns NULL, or the reason why the command must not start. */
const char *command_prepare(struct arena *a, const struct val *with, struct shell_spec *ret);
/* Calls call->done. If the command has not started, the outputs have `failure` (see shell_stage_name) and perhaps `cause`
 * (ssh_cause_name). */
void command_report(const struct act_call *call, const struct shell_result *r);

#endif
