#include "cmd/new/search.h"

#include "cmd/new/repository.h"
#include "ui/terminal/out.h"
#include "value/file.h"

#include <string.h>
#include <sys/stat.h>

const char *new_site_name(struct arena *a, const char *target, const char *otherwise) {
    const char *base = target;
    for (const char *p = target; *p; p++)
        if (*p == '/' && p[1] && p[1] != '/')
            base = p + 1;
    const char *name = arena_strndup(a, base, strcspn(base, "./"));
    return *name && strcmp(name, "-") && strcmp(name, "site") ? name : otherwise;
}

bool new_site_is_folder(const char *target) {
    const char *dot = strrchr(target, '.');
    return strcmp(target, "-") && (!dot || (strcmp(dot, ".yaml") && strcmp(dot, ".yml")));
}

static int write_site(struct search *s, const char *target) {
    struct app *c = s->c;
    const bool piped = !strcmp(target, "-"), is_folder = new_site_is_folder(target);
    const char *missing = search_gap_text(s), *file = is_folder ? path_join(c->arena, target, "site.yaml") : target;
    struct buf text = BUF_INIT, table = BUF_INIT;
    const char *name = new_site_name(c->arena, target, arena_printf(c->arena, "swarm-of-%s", s->all.items[0]->name));
    machines_print(&s->all, name, missing, &s->tls, &text);
    buf_adds(&text, is_folder ? "" : site_health_example);
    search_print_gap(s, &table);
    search_print_table(&s->all, &table);
    struct site *site;
    const struct val *written = is_folder ? repository_write(c, target, text.data, NULL) : NULL;
    bool ok = true;
    if (piped)
        out_buf(stdout, &text);
    else
        ok = (is_folder ? written != NULL : file_write_there(file, 0644, text.data, text.len, c->err)) &&
             site_load(c->arena, file, engines_check_url, &site, c->err);
    if (ok) {
        FILE *to = piped ? stderr : stdout;
        out_buf(to, &table);
        if (is_folder) {
            repository_finish(c, target, written);
        } else if (!piped) {
            out_printf(to, "quorate created %s. If an engine does not answer, correct its URL in this file. Then run:\n", file);
            out_printf(to, "  quorate diagnose --site %s\n", arena_shell_word(c->arena, file));
            repository_print_cron(c, file);
        }
    }
    buf_done(&text);
    buf_done(&table);
    return app_report(c);
}

/* Creates a repository without asking an engine. No machine has a name below example.org (RFC 2606). */
static int write_example(struct app *c, const char *dir) {
    static const char head[] = "# Replace the nodes. `quorate doc site` lists all keys.\n"
                               "site: example\n"
                               "nodes:\n"
                               "  app1: { ssh: deploy@app1.example.org }\n"
                               "  app2: { ssh: deploy@app2.example.org }\n";
    const struct val *written = repository_write(c, dir, head, new_site_name(c->arena, dir, NULL));
    if (written)
        repository_finish(c, dir, written);
    return app_report(c);
}

bool new_site_check_target(struct app *c, const char *target) {
    struct stat st;
    if (new_site_is_folder(target))
        return repository_check_folder(c, target);
    if (strcmp(target, "-") && !lstat(target, &st)) {
        struct diag *d = err_add(c->err, mark_none(), "file", "'%s' exists already", target);
        if (!c->opt.inventory)
            diag_note(
                c->err, d, "to add missing machines to it: quorate new site --update %s", arena_shell_word(c->arena, target));
        diag_hint(c->err, d, "choose another file: quorate new site FILE.yaml");
    }
    return !c->err->nerrors;
}

int new_site(struct app *c) {
    if (c->opt.update)
        return site_update(c);
    if (c->opt.site) {
        struct diag *d = err_add(c->err, mark_none(), "usage", "--site only works with --update");
        diag_hint(c->err, d, "to create this file: quorate new site %s", arena_shell_word(c->arena, c->opt.site));
        return app_report(c);
    }
    const char *target = c->argc > 1 ? c->argv[1] : path_yaml(c->arena, "site");
    struct search s = {.c = c, .all = {.arena = c->arena}};
    if (!new_site_check_target(c, target))
        return app_report(c);
    if (new_site_is_folder(target) && !c->opt.from)
        return write_example(c, target);
    if (!search_choose(&s) || !search_first(&s))
        return app_report(c);
    search_others(&s);
    return write_site(&s, target);
}
