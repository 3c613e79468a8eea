#include "session/compare_files.h"

#include "plan/wording.h"

#include <string.h>

/* Returns the input as text, or NULL if the step does not have it, or if only the run knows it. */
static const char *known_input(struct arena *a, const struct wording *w, const char *name) {
    const struct phrase *p = wording_input(w, name);
    const char *text = p ? "" : NULL;
    for (size_t i = 0; text && i < p->n; i++) {
        const struct piece *piece = &p->pieces[i];
        const char *more = piece->kind == PIECE_TEXT ? piece->text
                           : piece->kind == PIECE_VALUE && !piece->value->secret ? val_cstr(val_as_text(a, piece->value))
                                                                                 : NULL;
        text = more ? arena_printf(a, "%s%s", text, more) : NULL;
    }
    return text;
}

/* An action with a preview reads the file `src`, which begins in `folder` if it is relative. */
static void add_files(struct arena *a, struct val *files, const struct plan_line *lines, size_t n) {
    for (size_t i = 0; i < n; i++) {
        const struct wording *w = lines[i].wording;
        const struct step *st = lines[i].step;
        const char *src = w && st->kind == STEP_ACTION && st->def->fn[FN_PREVIEW] ? known_input(a, w, "src") : NULL;
        const char *folder = src && *src != '/' ? known_input(a, w, "folder") : NULL;
        if (src && *src)
            val_map_set(a, files, folder ? arena_printf(a, "%s%s", folder, src) : src, val_null());
        if (w)
            add_files(a, files, w->inside, w->ninside);
    }
}

static void add_line(struct arena *a, struct plan_difference *d, char sign, const char *path, const char *id) {
    const char *text = id ? arena_printf(a, "the file %s has the content %.12s", path, id)
                          : arena_printf(a, "the file %s does not exist", path);
    *arena_push(a, d->lines, d->nlines, d->cap) = (struct changed_line){sign, text};
}

void compare_files(struct app *then, const struct plan *old, const struct plan *now, struct plan_difference *d) {
    struct arena *a = then->arena;
    struct val *before = val_map_new(a), *after = val_map_new(a);
    add_files(a, before, old->lines, old->nlines);
    add_files(a, after, now->lines, now->nlines);
    for (size_t i = 0; i < val_len(after); i++) {
        const char *path = after->map.pairs[i].key;
        struct git_versions v;
        if (!val_get(before, path) || !git_find_versions(then, path, &v) || (!v.then && !v.now))
            continue;
        if (v.then && v.now && !strcmp(v.then, v.now))
            continue;
        add_line(a, d, '-', path, v.then);
        add_line(a, d, '+', path, v.now);
    }
}
