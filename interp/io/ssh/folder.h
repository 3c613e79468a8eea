/* folder.h: the private folder for the sockets of ssh. If quorate is killed, a small shell process removes the folder, and
 * ends the processes that ssh has started. */
#ifndef IO_SSH_FOLDER_H
#define IO_SSH_FOLDER_H

#include "base/arena.h"

#include <sys/types.h>

struct ssh_folder {
    struct arena *arena;
    const char *path; /* the wanted path. After the first socket: the real path */
    bool is_made;
    size_t sockets; /* the number of sockets so far, which is also the name of the next socket */
    pid_t cleaner;  /* or 0 */
    int to_cleaner;
};

/* Returns the path for a new socket, or NULL with errno. Creates the folder (0700) for the first socket. */
const char *ssh_folder_socket(struct ssh_folder *f);
/* Adds or removes a process group that must end if quorate is killed. */
void ssh_folder_set_group(const struct ssh_folder *f, pid_t group, bool is_running);
void ssh_folder_remove(struct ssh_folder *f);

#endif
