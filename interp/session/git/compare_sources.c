#include "session/git/compare_sources.h"

#include "runbook/script.h"
#include "session/git/git.h"
#include "session/git/step_files.h"
#include "value/redacted.h"
#include "value/yaml_print.h"

static const struct val *text_of(struct arena *a, const struct source *src) {
    return val_strn(a, src->text, src->len);
}

struct val *compare_scripts(struct app *c, const struct runbook *rb, const struct site *site) {
    struct val *texts = val_map_new(c->arena);
    for (struct map_iter i = map_iter(step_scripts_of(c->arena, rb, site)); map_next(&i);)
        val_map_set(c->arena, texts, arena_printf(c->arena, "the script of %s", i.key),
                    text_of(c->arena, ((const struct script_file *)i.value)->src));
    return texts;
}

void compare_add_library(struct app *c, const struct val *used, struct val *texts) {
    for (size_t i = 0; i < val_len(used); i++) {
        const char *name = used->map.pairs[i].key;
        const bool is_own = files_has(c->files, name) && !files_is_embedded(c->files, name);
        const struct source *src = is_own ? files_read(c->files, name, err_new(c->arena)) : NULL;
        if (src)
            val_map_set(c->arena, texts, arena_printf(c->arena, "the file %s", source_path(src)), text_of(c->arena, src));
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

static void add_site_value(struct arena *a, const char *heading, const struct val *v, struct val *texts) {
    struct buf b = BUF_INIT;
    if (!val_is_null(v)) {
        yaml_print(redacted(a, v), &b);
        val_map_set_text(a, texts, heading, b.data);
    }
    buf_done(&b);
}

static void add_site_values(struct app *c, const struct plan *p, struct val *texts) {
    struct arena *a = c->arena;
    const struct record_spec spec = {.ld = &c->loader, .site = site_seen(a, c->site, site_nodes_val(c->site, a)),
                                     .shows_all = true};
    const struct val *values = record_site_values(a, record_feeds(a, &spec, p), NULL);
    for (size_t i = 0; i < val_len(values); i++)
        add_site_value(a, values->map.pairs[i].key, values->map.pairs[i].val, texts);
}

static struct val *list_texts(struct app *c, const struct plan *p, bool with_site, const struct val *used) {
    struct val *texts = p ? compare_scripts(c, p->rb, with_site ? c->site : NULL) : val_map_new(c->arena);
    if (used)
        compare_add_library(c, used, texts);
    if (p && !with_site && c->site) {
        add_site_value(c->arena, "the site's inputs", val_get(c->site->inputs, p->rb->name), texts);
        add_site_values(c, p, texts);
    }
    return texts;
}

void compare_texts(struct app *then, struct app *now, bool with_site, struct compared_plan *old, struct compared_plan *new) {
    struct arena *a = now->arena;
    struct val *used = old->plan && new->plan ? val_map_new(a) : NULL;
    for (size_t k = 0; used && k < 2; k++) {
        const struct val *loaded = library_files(k ? then->lib : now->lib, a);
        for (size_t i = 0; i < val_len(loaded); i++)
            val_map_set(a, used, loaded->map.pairs[i].key, val_null());
    }
    struct val *before = list_texts(then, old->plan, with_site, used), *after = list_texts(now, new->plan, with_site, used);
    if (used)
        add_files(then, old->plan, new->plan, before, after);
    old->texts = before;
    new->texts = after;
    old->site = with_site ? then->site_text : NULL;
    new->site = with_site ? now->site_text : NULL;
}
