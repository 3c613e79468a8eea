/* next_steps.h: what a new site needs before its first backup. A setup comes from describe_setup of a family, and has these keys:
 *
 * - private_files: {name → text}, and private_folders: a list of names. They lie beside the site file, and stay out of git.
 * - steps: each is a text, or {text, runs}. A run is {runbook, options}.
 * - jobs: runs for cron, with their `time`. */
#ifndef CMD_NEW_NEXT_STEPS_H
#define CMD_NEW_NEXT_STEPS_H

#include "session/session.h"

/* Creates the missing private files and folders, and prints the steps of all setups in this list. */
void next_steps_finish(struct app *c, const struct val *setups, const char *site_file);

#endif
