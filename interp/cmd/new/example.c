#include "cmd/new/example.h"

#include "cmd/new/new_site.h"
#include "cmd/new/repository.h"
#include "session/embedded.h"

#include <string.h>

/* Returns {name → title}. The title is the first line of the example's page. */
static const struct val *list_examples(struct arena *a) {
    struct val *all = val_map_new(a);
    for (const struct embedded_file *f = embedded_files; f->name; f++) {
        if (strncmp(f->name, FILES_EXAMPLES, strlen(FILES_EXAMPLES)) != 0)
            continue;
        const char *name = f->name + strlen(FILES_EXAMPLES), *slash = strchr(name, '/');
        const char *title = (const char *)f->data + strspn((const char *)f->data, "# ");
        if (slash && !strcmp(slash, "/README.md"))
            val_map_set(a, all, arena_strndup(a, name, (size_t)(slash - name)), val_strn(a, title, strcspn(title, "\n")));
    }
    return all;
}

const char *example_choices(struct arena *a) {
    const struct val *all = list_examples(a);
    const char *text = "";
    for (size_t i = 0; i < val_len(all); i++)
        text = arena_printf(a, "%s%s%s", text, i ? "|" : "", all->map.pairs[i].key);
    return text;
}

static bool check_name(struct app *c) {
    const struct val *all = list_examples(c->arena);
    if (val_get(all, c->opt.example))
        return true;
    struct diag *d = err_add(c->err, mark_none(), "usage", "unknown example '%s'. These examples exist:", c->opt.example);
    for (size_t i = 0; i < val_len(all); i++)
        diag_note(c->err, d, "%-16s %s", all->map.pairs[i].key, val_cstr(all->map.pairs[i].val));
    return false;
}

static bool check_options(struct app *c) {
    const char *other = c->opt.from ? "--from" : c->opt.inventory ? "--inventory" : c->opt.update ? "--update"
                        : c->opt.site ? "--site" : NULL;
    if (!other && c->argc > 1 && new_site_is_folder(c->argv[1]))
        return true;
    struct diag *d = other ? err_add(c->err, mark_none(), "usage", "--example does not work with %s", other)
                           : err_add(c->err, mark_none(), "usage", "an example has several files, so --example needs a folder");
    diag_hint(c->err, d, "use quorate new site DIR --example %s", c->opt.example);
    return false;
}

int new_site_from_example(struct app *c) {
    if (!check_name(c) || !check_options(c) || !repository_check_folder(c, c->argv[1]))
        return app_report(c);
    const struct val *written = repository_write(c, c->argv[1], "", new_site_name(c->arena, c->argv[1], NULL), false);
    if (written)
        repository_finish(c, c->argv[1], written);
    return app_report(c);
}
