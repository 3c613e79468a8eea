#include "run/resume/sources.h"

#include "base/sha256.h"
#include "run/engine_internal.h"
#include "runbook/script.h"

#include <string.h>

/* Returns SHA-256 → text. *ret_last: the data of the last EV_SOURCES; unchanged without one. */
static const struct val *read_contents(struct arena *a, const struct event *const *events, size_t n,
                                       const struct val **ret_last) {
    struct val *all = val_map_new(a);
    for (size_t i = 0; i < n; i++) {
        const struct val *contents = events[i]->type == EV_SOURCES ? val_get(events[i]->data, "contents") : NULL;
        *ret_last = contents ? events[i]->data : *ret_last;
        val_map_set_all(a, all, contents);
    }
    return all;
}

struct collection {
    struct exec *x;
    const struct val *recorded;
    struct val *runbooks, *files, *shipped, *contents;
};

static void add_file(struct collection *c, const struct source *src) {
    struct arena *a = c->x->scratch;
    char hex[65];
    sha256_hex(src->text, src->len, hex);
    val_map_set_text(a, files_has_embedded(c->x->spec->ld->files, src) ? c->shipped : c->files, source_path(src), hex);
    if (!val_get(c->recorded, hex))
        val_map_set(a, c->contents, arena_strdup(a, hex), val_strn(a, src->text, src->len));
}

static void add_script(void *ud, const struct step *st) {
    if (!st->script_file)
        return;
    for (struct map_iter i = map_iter(st->script_file->files); map_next(&i);)
        add_file(ud, i.value);
}

/* name: as the loader looks it up. Two files can have the same name of a runbook. */
static void add_runbook(struct collection *c, const struct runbook *rb, const char *name) {
    if (val_get(c->runbooks, name))
        return;
    val_map_set_text(c->x->scratch, c->runbooks, name, source_path(rb->src));
    add_file(c, rb->src);
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub)
            add_runbook(c, rb->all[i]->sub, val_get_str(rb->all[i]->doc, "uses", "") + strlen("runbook:"));
}

void sources_record(struct exec *x) {
    const struct resume *re = x->spec->resume;
    const struct val *last = NULL;
    if (!x->spec->runner->shells)
        return;
    struct collection c = {x, read_contents(x->scratch, re ? re->events : NULL, re ? re->n : 0, &last),
                           event_data(x), event_data(x), event_data(x), event_data(x)};
    add_runbook(&c, x->run->rb, x->run->rb->name);
    runbook_each_command(x->run->rb, add_script, &c);
    struct val *d = event_data(x);
    val_map_set(x->scratch, d, "runbooks", c.runbooks);
    val_map_set(x->scratch, d, "files", c.files);
    val_map_set(x->scratch, d, "shipped", c.shipped);
    val_map_set(x->scratch, d, "contents", c.contents);
    record_event(x, EV_SOURCES, NULL, 0, d);
}

const struct map *sources_restore(struct arena *a, struct files *files, const struct event *const *events, size_t n) {
    const struct val *last = NULL, *contents = read_contents(a, events, n, &last);
    const struct val *shipped = val_get(last, "shipped"), *own = val_get(last, "files"), *runbooks = val_get(last, "runbooks");
    if (!val_is(shipped, VAL_MAP) || !val_is(own, VAL_MAP) || !val_is(runbooks, VAL_MAP))
        return NULL;
    struct embedded_file *table = arena_array(a, struct embedded_file, val_len(shipped) + 1), *next = table;
    struct map *kept = map_new(a);
    for (size_t i = 0; i < val_len(shipped) + val_len(own); i++) {
        const struct val_pair *p = i < val_len(shipped) ? &shipped->map.pairs[i] : &own->map.pairs[i - val_len(shipped)];
        const struct val *text = val_cstr(p->val) ? val_get(contents, val_cstr(p->val)) : NULL;
        char hex[65] = "";
        if (val_cstr(text))
            sha256_hex(text->string.s, text->string.len, hex);
        if (!*hex || strcmp(hex, val_cstr(p->val)) != 0) /* the journal has masked a secret in it */
            continue;
        const unsigned char *data = (const unsigned char *)text->string.s;
        if (i < val_len(shipped))
            *next++ = (struct embedded_file){p->key, data, data + text->string.len};
        map_put(kept, p->key, source_over(a, p->key, text->string.s, text->string.len));
    }
    for (const struct val_pair *p = runbooks->map.pairs; p && p < runbooks->map.pairs + val_len(runbooks); p++)
        if (val_cstr(p->val) && map_get(kept, val_cstr(p->val)))
            map_put(kept, p->key, map_get(kept, val_cstr(p->val)));
    files_prefer_embedded(files, table, "");
    return kept;
}
