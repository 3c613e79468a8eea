#include "session/run_folder.h"

#include "run/step_name.h"
#include "runbook/typed_paths.h"
#include "ui/terminal/out.h"
#include "value/file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Returns NULL if the path does not exist. */
static const char *resolve(struct arena *a, const char *path) {
    char *real = realpath(path, NULL);
    const char *copy = real ? arena_strdup(a, real) : NULL;
    free(real);
    return copy;
}

static const char *find_checkout(struct app *c) {
    const char *own = c->site_text ? resolve(c->arena, c->site->dir) : NULL;
    for (const char *dir = own; dir && strlen(dir) > 1; dir = path_dir(c->arena, dir))
        if (!access(path_join(c->arena, dir, ".git"), F_OK))
            return dir;
    return own;
}

const char *run_folder_place(struct app *c) {
    const char *checkout = find_checkout(c), *here = resolve(c->arena, ".");
    const size_t len = checkout ? strlen(checkout) : 0;
    if (!checkout || !here || strncmp(here, checkout, len) != 0)
        return NULL;
    if (!here[len])
        return ".";
    return here[len] == '/' ? here + len + 1 : NULL;
}

static bool is_usable(const char *folder, int rights) {
    struct stat s;
    return folder && !stat(folder, &s) && S_ISDIR(s.st_mode) && !access(folder, rights);
}

const char *run_folder_in_checkout(struct app *c, const struct val *started) {
    const char *place = val_get_str(val_get(started, "about"), "place", NULL), *checkout = place ? find_checkout(c) : NULL;
    return checkout ? resolve(c->arena, path_join(c->arena, checkout, place)) : NULL;
}

/* On the same machine, the run's own folder has the files of its earlier steps. */
const char *run_folder_find(struct app *c, const struct val *started) {
    const struct val *about = val_get(started, "about");
    const char *own = val_get_str(started, "folder", "."), *same_place = run_folder_in_checkout(c, started);
    char host[256] = "?";
    gethostname(host, sizeof host - 1);
    const int rights = val_get_int(about, "uid", -1) == getuid() ? X_OK : R_OK | W_OK | X_OK;
    if (!strcmp(host, val_get_str(about, "host", "")) && is_usable(own, rights))
        return resolve(c->arena, own);
    if (is_usable(same_place, X_OK))
        return same_place;
    return is_usable(own, X_OK) ? resolve(c->arena, own) : NULL;
}

/* ---- the paths on the command line ---- */

static const char *anchor(struct arena *a, const char *here, const char *path) {
    return path && *path && strcmp(path, "-") != 0 ? path_join(a, here, path) : path;
}

/* Returns a copy, because `repair` uses the same options again. has_names: each word is NAME=VALUE or NAME=@FILE. */
static struct words anchor_words(struct arena *a, const char *here, struct words w, bool has_names) {
    const char **items = arena_array(a, const char *, w.n + 1);
    for (size_t i = 0; i < w.n; i++) {
        const char *word = w.items[i], *equals = step_name_find(word, '=');
        if (!has_names)
            items[i] = anchor(a, here, word);
        else if (*equals && equals[1] == '@' && !access(equals + 2, F_OK)) /* other answers can begin with @, too */
            items[i] = arena_printf(a, "%.*s=@%s", (int)(equals - word), word, anchor(a, here, equals + 2));
        else
            items[i] = word;
    }
    return (struct words){items, w.n};
}

static void anchor_options(struct app *c, const char *here) {
    static const char scheme[] = "sqlite:";
    struct arena *a = c->arena;
    struct options *o = &c->opt;
    const char *library = getenv("QUORATE_LIBRARY");
    if (library && *library && !o->library.n)
        o->library = (struct words){&library, 1};
    o->library = anchor_words(a, here, o->library, false);
    o->inputs = anchor_words(a, here, o->inputs, true);
    o->answer = anchor_words(a, here, o->answer, true);
    o->inputs_file = anchor(a, here, o->inputs_file);
    if (o->store && !strncmp(o->store, scheme, strlen(scheme)) && o->store[strlen(scheme)] != ':')
        o->store = arena_printf(a, "%s%s", scheme, anchor(a, here, o->store + strlen(scheme)));
}

bool run_folder_enter(struct app *c, const char *folder) {
    const char *here = typed_folder();
    if (!strcmp(here, folder))
        return true;
    if (*here) { /* the site and the library have relative paths, so quorate loads them again */
        anchor_options(c, here);
        c->site = NULL;
        if (c->site_text) { /* the file can be a pipe */
            struct source *text = arena_new_of(c->arena, struct source);
            *text = *c->site_text;
            text->name = anchor(c->arena, here, text->name);
            if (!site_parse(c->arena, text, &c->site, c->err))
                return false;
        }
        sandbox_free(c->sandbox);
        c->sandbox = NULL;
        if (!app_language(c))
            return false;
    }
    if (chdir(folder) || setenv("PWD", folder, 1)) {
        err_add(c->err, mark_none(), "no-folder", "quorate cannot enter %s, the folder of the run: %s", folder, strerror(errno));
        return false;
    }
    struct buf b = BUF_INIT;
    buf_add_visible(&b, folder, strlen(folder));
    out_printf(stderr, "quorate: the steps run in %s, the folder of the run\n", b.data);
    buf_done(&b);
    return true;
}

bool run_folder_matters(const struct app *c, const struct runbook *rb) {
    for (size_t i = 0; !files_has_embedded(c->files, rb->src) && i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if (st->kind == STEP_COMMAND || st->takes_context || (st->sub && run_folder_matters(c, st->sub)))
            return true;
    }
    return false;
}
