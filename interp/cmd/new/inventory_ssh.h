/* inventory_ssh.h: converts the arguments for ssh in a variable of Ansible to options for the key `ssh` of a node. */
#ifndef CMD_NEW_INVENTORY_SSH_H
#define CMD_NEW_INVENTORY_SSH_H

#include "base/arena.h"

struct inventory_options {
    const char *kept;    /* each word has a space after it */
    const char *dropped; /* the options that a site cannot have, each after a space and without its value */
    bool has_user, has_port;
    bool is_invalid;     /* ssh would not accept the text. `kept` is then empty */
};

/* A relative path of -F or -i gets the prefix `folder`. */
struct inventory_options inventory_ssh_options(struct arena *a, const char *text, const char *folder);

#endif
