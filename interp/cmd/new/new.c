#include "cmd/cmd.h"

#include "cmd/new/example.h"
#include "cmd/new/inventory.h"
#include "cmd/new/new_site.h"
#include "cmd/new/repository.h"
#include "runbook/drill.h"
#include "session/embedded.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/yaml_print.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Creates a runbook, its tests and its drill from the examples interp/cmd/new/new*.yaml, which the binary contains. */

/* Returns FILE without ".yaml", or NULL with an error if FILE is not a valid name. */
static const char *stem_of(struct app *c, const char *file) {
    static const char yaml[] = ".yaml", tests[] = ".test";
    const size_t len = strlen(file), n = sizeof yaml - 1, t = sizeof tests - 1;
    if (len > n && !strcmp(file + len - n, yaml) && file[len - n - 1] != '/' && !drill_stem_len(file) &&
        !(len > n + t && !strncmp(file + len - n - t, tests, t)))
        return arena_strndup(c->arena, file, len - n);
    struct diag *d = err_add(c->err, mark_none(), "usage", "'%s' is not a valid name for a runbook file. "
                             "The name must end in .yaml, but not in %s", file,
                             drill_stem_len(file) ? ".drill.yaml" : ".test.yaml");
    diag_hint(c->err, d, "for example: runbooks/restart-web.yaml");
    return NULL;
}

/* Returns the name of the runbook. The name is the part of `stem` after the last folder `runbooks`. Without this folder, the name is the last component of
 * `stem`. Returns NULL with an error if this name is not valid. */
static const char *name_of(struct app *c, const char *stem) {
    static const char folder[] = "runbooks/", letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_/";
    const char *last = strrchr(stem, '/'), *name = last ? last + 1 : stem;
    for (const char *in = stem; (in = strstr(in, folder)); in += sizeof folder - 1)
        if (in == stem || in[-1] == '/')
            name = in + sizeof folder - 1;
    if (*name && *name != '/' && !strstr(name, "//") && !name[strspn(name, letters)])
        return name;
    err_add(c->err, mark_none(), "usage", "'%s' cannot be the name of a runbook. Use letters, digits, '-' and '_', with '/' between folders", name);
    return NULL;
}

/* Writes an embedded file to path. In the line `runbook: NAME`, replaces NAME with the name of the runbook.
 * A runbook also gets a line that names its schema for editors. */
static bool write_from(struct app *c, const char *embedded, const char *name, const char *path) {
    static const char hole[] = "runbook: NAME\n";
    const struct embedded_file *f = embedded_files;
    while (strcmp(f->name, embedded) != 0)
        f++;
    const char *text = (const char *)f->data, *at = strstr(text, hole);
    struct buf b = BUF_INIT;
    if (at) {
        const char *schema = repository_find_schema(c->arena, path);
        if (schema)
            buf_printf(&b, "# yaml-language-server: $schema=%s\n", schema);
        else
            buf_adds(&b, "# yaml-language-server: $schema=runbook.schema.json\n"
                         "# `quorate schema > runbook.schema.json` lets editors complete the keys.\n");
        struct val *line = val_map_new(c->arena);
        val_map_set(c->arena, line, "runbook", val_str(c->arena, name));
        buf_add(&b, text, (size_t)(at - text));
        yaml_print(line, &b);
        text = at + sizeof hole - 1;
    }
    buf_adds(&b, text);
    const bool ok = file_write_there(path, 0644, b.data, b.len, c->err);
    buf_done(&b);
    return ok;
}

int cmd_new(struct app *c) {
    if (!strcmp(c->argv[0], "site"))
        return c->opt.example ? new_site_from_example(c) : c->opt.inventory ? new_site_from_inventory(c) : new_site(c);
    const char *option = c->opt.from ? "--from" : c->opt.update ? "--update" : c->opt.site ? "--site"
                         : c->opt.inventory ? "--inventory" : c->opt.example ? "--example" : NULL;
    if (option || c->argc > 1) {
        struct diag *d = option ? err_add(c->err, mark_none(), "usage", "%s only works with 'new site'", option)
                                : err_add(c->err, mark_none(), "usage", "'new' creates only one runbook at a time");
        diag_hint(c->err, d, "use quorate new site %s, or quorate new FILE.yaml",
                  c->opt.example ? "DIR --example NAME" : "--from ENGINE");
        return app_report(c);
    }
    const char *file = c->argv[0], *stem = stem_of(c, file), *name = stem ? name_of(c, stem) : NULL;
    static const char *const endings[] = {".yaml", ".test.yaml", ".drill.yaml"};
    enum { nfiles = sizeof endings / sizeof *endings };
    const char *paths[nfiles] = {0};
    struct stat st;
    for (size_t i = 0; name && i < nfiles; i++)
        if (!lstat(paths[i] = arena_printf(c->arena, "%s%s", stem, endings[i]), &st))
            err_add(c->err, mark_none(), "file", "'%s' exists already. Choose another name", paths[i]);
    for (size_t i = 0; name && !c->err->nerrors && i < nfiles; i++)
        if (!write_from(c, arena_printf(c->arena, "interp/cmd/new/new%s", endings[i]), name, paths[i]))
            for (size_t k = 0; k < i; k++)
                unlink(paths[k]);
    if (c->err->nerrors)
        return app_report(c);
    const char *word = arena_shell_word(c->arena, file);
    out_printf(stdout, "quorate created the examples %s, %s and %s. Change them, then run:\n", paths[0], paths[1], paths[2]);
    out_printf(stdout, "  quorate check %s\n", word);
    out_printf(stdout, "  quorate test %s\n", word);
    out_printf(stdout, "  quorate plan %s\n", word);
    out_printf(stdout, "On a disposable site (see quorate doc drill):\n");
    out_printf(stdout, "  quorate drill %s --site staging.yaml\n", word);
    return EXIT_DONE;
}
