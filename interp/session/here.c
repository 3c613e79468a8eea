#include "session/session.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_program(const char *path) {
    struct stat st;
    return !stat(path, &st) && S_ISREG(st.st_mode) && !access(path, X_OK);
}

/* Whether a program exists. Searches PATH in the same way as execvp (manual page exec(3)). */
static bool has_program(const char *name) {
    const char *path = getenv("PATH");
    if (strchr(name, '/'))
        return is_program(name);
    bool found = false;
    for (path = path ? path : "/bin:/usr/bin"; !found; path++) {
        const size_t n = strcspn(path, ":");
        struct buf b = BUF_INIT;
        buf_add(&b, path, n);
        buf_printf(&b, "%s%s", n ? "/" : "./", name);
        found = is_program(b.data);
        buf_done(&b);
        path += n;
        if (!*path)
            break;
    }
    return found;
}

static bool has_file(const char *path) {
    return !access(path, R_OK);
}

const struct here this_machine = {.has_program = has_program, .has_file = has_file};
