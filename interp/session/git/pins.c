#include "session/git/ask.h"

#include "value/file.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char gitlink[] = "160000 commit "; /* "MODE TYPE ID\tNAME", see git-ls-tree(1) */

/* Returns the absolute path of the work tree that contains the folder, or NULL. Looks for .git itself, so that a site without
 * submodules needs no further process. */
static const char *git_top(struct arena *a, const char *dir) {
    char *real = realpath(dir, NULL), *top = real ? arena_strdup(a, real) : NULL;
    free(real);
    while (top && access(arena_printf(a, "%s/.git", top), F_OK) != 0) {
        char *slash = strrchr(top, '/');
        if (!slash)
            return NULL;
        *slash = 0;
    }
    return top;
}

/* Whether the folder is a link inside one work tree. Then the commit must say where it leads. */
static bool is_inner_link(struct arena *a, const char *dir) {
    struct stat st;
    if (lstat(dir, &st) != 0 || !S_ISLNK(st.st_mode))
        return false;
    const char *from = git_top(a, path_dir(a, dir)), *to = git_top(a, dir);
    return from && to && !strcmp(from, to);
}

/* Whether the commit has this link with the target that it has on the disk. */
static bool has_link(struct arena *a, const char *link, const char *commit) {
    char target[4096] = "";
    const char *name = strrchr(link, '/') ? strrchr(link, '/') + 1 : link;
    const char *const cat[] = {"git", "-C", path_dir(a, link), "cat-file", "blob", arena_printf(a, "%s:./%s", commit, name),
                               NULL};
    const char *then = git_ask_with(a, cat, NULL, 0).text;
    return then && readlink(link, target, sizeof target - 1) > 0 && !strcmp(then, target);
}

/* Git cannot follow a link into a submodule. So the link on the disk counts if the commit has it too. */
static bool leads_into_submodule(struct arena *a, const char *link, const char *dir) {
    const char *from = git_top(a, link), *top = git_top(a, dir);
    if (!top || strncmp(top, from, strlen(from)) != 0 || top[strlen(from)] != '/')
        return false;
    const char *const list[] = {"git", "-C", from, "ls-tree", "HEAD", "--", top + strlen(from) + 1, NULL};
    const char *entry = git_ask_with(a, list, NULL, 0).text;
    return entry && !strncmp(entry, gitlink, strlen(gitlink)) && has_link(a, link, "HEAD");
}

/* Returns the start of the first name in the path that is an inner link, and does not lead into a submodule; or NULL.
 * commit: must have each link that does; or NULL. */
static const char *find_link(struct arena *a, const char *path, const char *end, const char *dir, const char *commit) {
    for (const char *name = path; name < end; name = strchr(name, '/') + 1) {
        const char *link = arena_strndup(a, path, (size_t)(strchr(name, '/') - path));
        if (is_inner_link(a, link) && !(leads_into_submodule(a, link, dir) && (!commit || has_link(a, link, commit))))
            return name;
    }
    return NULL;
}

struct git_place git_place_of(struct arena *a, const char *path) {
    const char *rest = path + strlen(path), *dir;
    do {
        rest -= rest > path;
        while (rest > path && rest[-1] != '/')
            rest--;
        dir = rest > path ? arena_strndup(a, path, (size_t)(rest - path)) : ".";
    } while (rest > path && access(dir, F_OK) != 0);
    const char *link = find_link(a, path, rest, dir, NULL);
    return !link ? (struct git_place){dir, rest}
                 : (struct git_place){link > path ? arena_strndup(a, path, (size_t)(link - path)) : ".", link};
}

const char *git_find_object(struct arena *a, struct git_place at, const char *commit, const char *type) {
    const char *const find[] = {"git", "-C", at.dir, "cat-file", "--batch-check", "--follow-symlinks", NULL};
    const char *request = arena_printf(a, "%s:./%s\n", commit, at.rest);
    const char *found = git_ask_with(a, find, request, strlen(request)).text;
    const size_t len = found ? strcspn(found, " \n") : 0; /* "ID TYPE SIZE", see git-cat-file(1) */
    return found && found[len] == ' ' && !strncmp(found + len + 1, type, strlen(type)) ? arena_strndup(a, found, len) : NULL;
}

const char *git_path_in_site(struct app *c, const char *dir) {
    const char *site = c->site_text ? git_top(c->arena, path_dir(c->arena, source_path(c->site_text))) : NULL;
    const char *top = site ? git_top(c->arena, dir) : NULL;
    if (!top || strncmp(top, site, strlen(site)) != 0)
        return NULL;
    top += strlen(site);
    return *top == '/' ? top + 1 : *top ? NULL : top;
}

const char *git_pin(struct app *c, const char *dir, const char *site_commit) {
    struct arena *a = c->arena;
    const char *inside = git_path_in_site(c, dir);
    if (!inside || !*inside)
        return NULL;
    const char *top = git_top(a, dir), *super = git_top(a, path_dir(a, top));
    const char *commit = *git_path_in_site(c, super) ? git_pin(c, super, site_commit) : site_commit;
    const char *const list[] = {"git", "-C", super, "ls-tree", commit, "--", top + strlen(super) + 1, NULL};
    const char *entry = commit ? git_ask_with(a, list, NULL, 0).text : NULL;
    if (!entry || strncmp(entry, gitlink, strlen(gitlink)) != 0)
        return NULL;
    entry += strlen(gitlink);
    return arena_strndup(a, entry, strcspn(entry, "\t"));
}

const char *git_rev_for(struct app *c, const char *dir) {
    const char *resolved = git_path_in_site(c, c->commit_dir), *inside = git_path_in_site(c, dir);
    if (!resolved || *resolved || !inside || !*inside)
        return c->commit;
    const char *pin = git_pin(c, dir, c->commit), *path = arena_printf(c->arena, "%s/", dir);
    if (find_link(c->arena, path, path + strlen(path), dir, c->commit))
        return NULL;
    return pin || git_pin(c, dir, "HEAD") ? pin : c->commit;
}
