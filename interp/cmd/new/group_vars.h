/* group_vars.h: reads the folder group_vars of an Ansible inventory, like find_vars_files in lib/ansible/parsing/dataloader.py of
 * Ansible 2.14. */
#ifndef CMD_NEW_GROUP_VARS_H
#define CMD_NEW_GROUP_VARS_H

#include "value/val.h"

/* Returns the folder group_vars beside the file or in the working folder, or NULL. */
const char *group_vars_find(struct arena *a, const char *file);
/* Returns the variables that the folder has for the group, or NULL if quorate cannot read one of its files. The result can have
 * secrets. */
const struct val *group_vars_read(struct arena *a, const char *folder, const char *group);

#endif
