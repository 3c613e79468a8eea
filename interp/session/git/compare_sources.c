#include "session/git/compare_sources.h"

#include "runbook/script.h"
#include "session/git/git.h"
#include "session/git/step_files.h"

static const struct val *text_of(struct arena *a, const struct source *src) {
    return val_strn(a, src->text, src->len);
}

static struct val *list_scripts(struct app *c, const struct plan *p) {
    struct val *texts = val_map_new(c->arena);
    for (struct map_iter i = map_iter(step_scripts_of(c->arena, p->rb, c->site)); map_next(&i);)
        val_map_set(c->arena, texts, arena_printf(c->arena, "the script of %s", i.key),
                    text_of(c->arena, ((const struct script_file *)i.value)->src));
    return texts;
}

/* used: the names of files that one of the plans has loaded, as keys. */
static void add_library(struct app *c, const struct val *used, struct val *texts) {
    for (size_t i = 0; i < val_len(used); i++) {
        const char *name = used->map.pairs[i].key;
        const bool is_own = files_has(c->files, name) && !files_is_embedded(c->files, name);
        const struct source *src = is_own ? files_read(c->files, name, err_new(c->arena)) : NULL;
        if (src)
            val_map_set(c->arena, texts, arena_printf(c->arena, "the library file %s", name), text_of(c->arena, src));
    }
}

static void add_file(struct arena *a, struct val *texts, const char *path, const char *id) {
    val_map_set(a, texts, arena_printf(a, "the file %s", path),
                id ? val_printf(a, "has the content %.12s", id) : val_str(a, "does not exist"));
}

static void add_files(struct app *then, const struct plan *old, const struct plan *now, struct val *before, struct val *after) {
    const struct map *earlier = step_files_of(then->arena, old);
    for (struct map_iter i = map_iter(step_files_of(then->arena, now)); map_next(&i);) {
        struct git_versions v;
        if (!map_get(earlier, i.key) || !git_find_versions(then, i.key, &v))
            continue;
        add_file(then->arena, before, i.key, v.then);
        add_file(then->arena, after, i.key, v.now);
    }
}

void compare_sources(struct app *then, struct app *now, struct compared_plan *old, struct compared_plan *new) {
    struct arena *a = now->arena;
    struct val *before = list_scripts(then, old->plan), *after = list_scripts(now, new->plan), *used = val_map_new(a);
    const struct val *loaded[] = {library_files(now->lib, a), library_files(then->lib, a)};
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; i < val_len(loaded[k]); i++)
            val_map_set(a, used, loaded[k]->map.pairs[i].key, val_null());
    add_library(then, used, before);
    add_library(now, used, after);
    add_files(then, old->plan, new->plan, before, after);
    old->texts = before;
    new->texts = after;
    old->site = then->site_text;
    new->site = now->site_text;
}
