/* inventory.h: converts the output of `ansible-inventory --list` to the nodes of a site.
 *
 * The format is that of inventory scripts: https://docs.ansible.com/ansible/latest/dev_guide/developing_inventory.html. quorate
 * takes over only the groups and the variables for connections. Other variables can be secrets, so it never copies them. */
#ifndef CMD_NEW_INVENTORY_H
#define CMD_NEW_INVENTORY_H

#include "value/val.h"

/* Returns the value of `nodes` for a site file, or NULL with an error in err. Adds a warning for each kind of setting that the
 * site cannot express. A relative path of a key gets the prefix `folder`. file: the path of the inventory. */
const struct val *inventory_nodes(struct arena *a, const struct val *inventory, const char *folder, const char *file,
                                  struct err *err);

struct app;
/* Carries out `quorate new site --inventory FILE`, and returns the exit status. */
int new_site_from_inventory(struct app *c);

#endif
