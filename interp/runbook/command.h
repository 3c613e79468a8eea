/* command.h: the evaluated inputs of a command.
 *
 * These inputs are the list of words, or a map {command, script, on, become, env, cwd, stdin} in which only `command` is
 * required. `become` is the name of a user. `shell` is the command [sh, -e, -c, TEXT]. For the key `script`, the command is the
 * interpreter and the name of the file, and `script` is the text of the file. */
#ifndef RUNBOOK_COMMAND_H
#define RUNBOOK_COMMAND_H

#include "lua/library/library.h"

struct step;

/* Takes the value of st->argv. Replaces each word that is a list by its items, and adds the text of the step's `script`. */
const struct val *command_complete(struct arena *a, const struct step *st, const struct val *argv);
/* The words of a command. */
const struct val *command_words(const struct val *with);
/* The node on which the command runs. "": the node is only known during the run. NULL: the command runs on the operator's machine. */
const char *command_node(const struct val *with);
/* The reason why the command cannot start, or NULL. Does not check values that are only known during the run. *ret_at: the invalid value. */
const char *command_unfit(struct arena *a, const struct val *with, const struct val **ret_at);
/* Returns an error message if a word of the command contains a secret, otherwise NULL. quorate does not start a command that contains a secret. */
const char *command_tells(const struct val *with);
/* Whether the text can be the name of an environment variable in sh. */
bool command_is_env_name(const char *name);

/* Combines two maps {on, become, env, cwd}. The keys and variables of `inner` win. inner can be NULL. */
const struct val *context_merge(struct arena *a, const struct val *outer, const struct val *inner);
/* Returns the inputs of a command or an action with a context, which can be NULL. def: the action, which gets only the keys that
 * it declares; NULL for a command. site: the value of `site` in expressions, for the `become` of the node. */
const struct val *context_add(struct arena *a, const struct def *def, const struct val *with, const struct val *context,
                              const struct val *site);

#endif
