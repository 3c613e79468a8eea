#include "session/session.h"

#include "value/file.h"

#include <string.h>
#include <unistd.h>

/* Finds the world file that --world means. People leave out the folder or the ending of a name. */

static const char folder[] = "runbooks/";

/* Whether `end` consists of the last components of the path. */
static bool ends_path(const char *path, const char *end) {
    const size_t n = strlen(path), k = strlen(end);
    return n > k && path[n - k - 1] == '/' && !strcmp(path + n - k, end);
}

/* Whether the world belongs to the same system as the runbook of the command: db/worlds/healthy.yaml and db/failover. */
static bool fits_runbook(const struct app *c, const char *world) {
    const char *runbook = c->argc ? c->argv[0] : "";
    runbook += strncmp(runbook, folder, strlen(folder)) ? 0 : strlen(folder);
    return !strncmp(runbook, world, strcspn(world, "/") + 1);
}

bool world_resolve_name(struct app *c) {
    struct arena *a = c->arena;
    const char *name = c->opt.world, *stem = path_stem_len(name) ? arena_strndup(a, name, path_stem_len(name)) : name;
    if (!strcmp(name, "-") || !access(name, F_OK))
        return true;
    if (stem == name && !access(path_yaml(a, stem), F_OK)) {
        c->opt.world = path_yaml(a, stem);
        return true;
    }
    const char *const *files, *end = arena_printf(a, "%s.yaml", stem);
    const size_t nfiles = files_list(c->files, folder, ".yaml", &files);
    const char **found = arena_array(a, const char *, nfiles + 1), *fitting = NULL;
    size_t n = 0;
    for (size_t i = 0; i < nfiles; i++)
        if (strstr(files[i], "/worlds/") && (ends_path(files[i], end) || !strcmp(files[i], end))) {
            found[n] = files[i] + strlen(folder);
            fitting = fits_runbook(c, found[n]) ? found[n] : fitting;
            n++;
        }
    if (n > 1 && !fitting) {
        struct diag *d = err_add(c->err, mark_none(), "usage", "several world files have the name '%s'", name);
        for (size_t i = 0; i < n; i++)
            diag_note(c->err, d, "--world %s", found[i]);
        return false;
    }
    c->opt.world = fitting ? fitting : n ? found[0] : name;
    return true;
}

const char *world_library_file(struct app *c) {
    const char *name = c->opt.world;
    const char *file = strncmp(name, folder, strlen(folder)) ? arena_printf(c->arena, "%s%s", folder, name) : name;
    return strcmp(name, "-") && access(name, F_OK) != 0 && files_has(c->files, file) ? file : NULL;
}
