/* ask.h: runs git, and finds the commit that applies to a folder. Only the files of this folder use this header. */
#ifndef SESSION_GIT_ASK_H
#define SESSION_GIT_ASK_H

#include "session/session.h"

struct answer {
    struct arena *arena;
    const char *text; /* NULL: git failed */
    size_t len;
    const char *why;  /* the first line of git's error */
    const char *said; /* the complete error message of git */
    bool over;
};

/* Runs git and waits until git has ended. input can be NULL. */
struct answer git_ask_with(struct arena *a, const char *const *argv, const char *input, size_t len);
/* Returns git's answer, or NULL. */
const char *git_ask(struct arena *a, const char *const *argv);
/* Returns the first word of git's answer, or NULL. */
const char *git_ask_word(struct arena *a, const char *const *argv);

/* A path from a folder that exists. The work tree can lack the folders of a file of a commit. A link to another
 * folder of the same work tree belongs to `rest`. */
struct git_place {
    const char *dir, *rest;
};
struct git_place git_place_of(struct arena *a, const char *path);
/* Returns the ID of a "blob" or a "tree" in a commit, or NULL. Follows the links that stay inside the commit, because the blob of
 * a link is only the name of its target. */
const char *git_find_object(struct arena *a, struct git_place at, const char *commit, const char *type);
/* Returns the path of the folder's work tree inside that of the site file: "" for the same work tree, NULL for one outside. */
const char *git_path_in_site(struct app *c, const char *dir);
/* If the folder is in a submodule of the site's repository, returns the commit that `site_commit` pins, or else NULL. */
const char *git_pin(struct app *c, const char *dir, const char *site_commit);
/* Returns the commit of --rev for a folder, or NULL if that commit lacks the folder's submodule. */
const char *git_rev_for(struct app *c, const char *dir);

#endif
