#include "io/ssh/folder.h"

#include "io/spawn.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* The path of a socket has at most 107 bytes (unix(7)). ssh first creates its socket under a name that is 17 bytes longer
 * (muxserver_listen in OpenSSH's mux.c). The rest is for a random suffix and the name of the socket. */
enum { max_path = 70 };

/* `read` returns when quorate has ended, because only quorate has the other end of the pipe. */
static const char cleaner_script[] =
    "read -r line; for f in \"$1\"/group.*; do [ -e \"$f\" ] && kill -KILL \"-${f##*.}\"; done; exec rm -rf -- \"$1\"";

static void start_cleaner(struct ssh_folder *f) {
    const char *const argv[] = {"/bin/sh", "-c", cleaner_script, "quorate-cleaner", f->path, NULL};
    struct spawned child;
    char why[100];
    if (!spawn_survivor(&(struct process_spec){.argv = argv, .holds_input = true}, &child, why, sizeof why))
        return; /* ssh also works without the cleaner */
    close(child.out);
    close(child.err);
    f->cleaner = child.pid;
    f->to_cleaner = child.in;
}

/* Uses only a folder that this process has created, because another user may own an existing folder. */
static bool make_folder(struct ssh_folder *f) {
    /* ssh expands these characters (ssh_config(5), TOKENS) */
    const bool fits = strlen(f->path) <= max_path && !strpbrk(f->path, "%$");
    if (fits && !mkdir(f->path, 0700))
        return true;
    char *other = arena_printf(f->arena, "%s-XXXXXX", fits && errno == EEXIST ? f->path : "/tmp/quorate");
    if (!mkdtemp(other))
        return false;
    f->path = other;
    return true;
}

const char *ssh_folder_socket(struct ssh_folder *f) {
    if (!f->is_made) {
        if (!make_folder(f))
            return NULL;
        f->is_made = true;
        start_cleaner(f);
    }
    return arena_printf(f->arena, "%s/%zu.sock", f->path, f->sockets++);
}

void ssh_folder_set_group(const struct ssh_folder *f, pid_t group, bool is_running) {
    char path[max_path + 40];
    if (group <= 1)
        return;
    snprintf(path, sizeof path, "%s/group.%ld", f->path, (long)group);
    const int fd = is_running ? open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600) : -1;
    if (fd >= 0)
        close(fd);
    if (!is_running)
        unlink(path);
}

void ssh_folder_remove(struct ssh_folder *f) {
    if (!f->is_made)
        return;
    DIR *d = opendir(f->path);
    for (const struct dirent *e; d && (e = readdir(d));)
        unlinkat(dirfd(d), e->d_name, 0);
    if (d)
        closedir(d);
    rmdir(f->path);
    if (!f->cleaner)
        return;
    kill(f->cleaner, SIGKILL);
    while (waitpid(f->cleaner, NULL, 0) < 0 && errno == EINTR) {
    }
    close(f->to_cleaner);
}
