#include "desk.h"

#include "session/embedded.h"

#include <stdio.h>
#include <stdlib.h>

enum { uses = 200 };

/* Global, because libFuzzer passes nothing to a target except its input. */
static struct {
    struct arena *arena;
    struct sandbox *sandbox;
    struct files *files;
    struct library *lib;
    int used;
} kept;

static void renew(void) {
    if (kept.arena) {
        sandbox_free(kept.sandbox);
        arena_free(kept.arena);
    }
    kept.arena = arena_new();
    kept.sandbox = sandbox_new(NULL);
    kept.files = files_new(kept.arena);
    const char *more = getenv("QUORATE_LIBRARY");
    if (more && *more)
        files_add_dir(kept.files, more, "", mark_none(), err_new(kept.arena));
    files_add_embedded(kept.files, embedded_files);
    kept.lib = library_new(kept.arena, kept.sandbox, kept.files);
    kept.used = 0;
}

struct desk desk_open(void) {
    if (!kept.arena || kept.used++ == uses)
        renew();
    struct desk d = {.arena = arena_new()};
    d.err = err_new(d.arena);
    d.loader = (struct loader){.arena = d.arena, .sandbox = kept.sandbox, .files = kept.files, .lib = kept.lib, .site = site_none(d.arena)};
    return d;
}

void desk_close(struct desk *d) {
    arena_free(d->arena);
}

const struct source *desk_source(const struct desk *d, const char *name, const uint8_t *data, size_t size) {
    return source_new(d->arena, name, arena_strndup(d->arena, size ? (const char *)data : "", size), size);
}

void desk_runbook(struct desk *d, const char *name, const struct source *text) {
    struct map *texts = map_new(d->arena);
    map_put(texts, arena_printf(d->arena, "runbooks/%s.yaml", name), (void *)text);
    d->loader.files = files_new(d->arena);
    files_add_sources(d->loader.files, texts);
    files_add_embedded(d->loader.files, embedded_files);
}

void desk_told(const struct desk *d, bool accepted) {
    struct buf b = BUF_INIT;
    err_sort(d->err);
    err_render(d->err, &b);
    desk_must(accepted ? !d->err->nerrors : d->err->nerrors > 0 && b.len > 0, "a refused input has an error, and an accepted input has none");
    buf_done(&b);
}

void desk_must(bool holds, const char *what) {
    if (holds)
        return;
    fprintf(stderr, "this is not true: %s\n", what);
    abort();
}
