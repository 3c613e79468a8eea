#include "cmd/new/new_clusters.h"

#include "cmd/new/next_steps.h"
#include "cmd/new/repository.h"
#include "session/discovery.h"
#include "session/embedded.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/yaml_edit.h"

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

const char *new_site_base_name(const char *path) {
    return strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
}

bool new_site_is_folder(const char *target) {
    const char *dot = strrchr(target, '.');
    return strcmp(target, "-") && (!dot || (strcmp(dot, ".yaml") && strcmp(dot, ".yml")));
}

static struct new_clusters find_clusters(struct search *s) {
    const struct new_clusters clusters = new_clusters_find(s);
    if (clusters.setup && search_is_outside_swarm(s))
        search_leave_engine(s);
    return clusters;
}

/* Returns the setup of the swarm, or NULL. */
static const struct val *describe_swarm(const struct search *s) {
    size_t managers = 0;
    for (size_t i = 0; i < s->all.n; i++)
        managers += s->all.items[i]->manager;
    const struct val *number = val_int(s->c->arena, (int64_t)managers);
    return search_is_outside_swarm(s) ? NULL : discovery_call(s->c, "swarm.describe_setup", &number, 1);
}

/* The manual tells people to add `backups`, and a key that stands twice is an error. A merged one gives way to theirs. */
static void print_swarm(struct arena *a, const struct val *setup, struct buf *out) {
    const struct val *backups = val_get(setup, "backups");
    if (!backups)
        return;
    new_site_add_comment(out, "", val_get_str(setup, "comment", ""));
    buf_addc(out, '\n');
    new_site_add_comment(out, "", "Where quorate finds the backups of the swarm, unless you add your own key `backups`.");
    buf_adds(out, "<<:\n");
    yaml_print_entries(val_map_with(a, NULL, "backups", backups), "  ", "\n", out);
}

static void print_next(struct app *c, const char *target, const struct val *written, const struct val *setups) {
    const char *file = written ? path_join(c->arena, target, "site.yaml") : target;
    if (written && !val_len(setups)) {
        repository_finish(c, target, written);
    } else if (val_len(setups)) {
        if (written)
            repository_announce(c, target, written);
        else
            out_printf(stdout, "quorate created %s.\n", file);
        next_steps_finish(c, setups, file);
    } else {
        out_printf(stdout, "quorate created %s. If an engine does not answer, correct its URL in this file. Then run:\n", file);
        out_printf(stdout, "  quorate diagnose --site %s\n", arena_shell_word(c->arena, file));
        repository_print_cron(c, file);
    }
}

/* The backups have the name of their site, and people repeat the same command on each machine, with one repository. */
static const char *choose_name(struct arena *a, const char *target, const struct machine *first) {
    const char *name = new_site_name(a, target, NULL);
    if (!first->is_plain)
        return name ? name : arena_printf(a, "swarm-of-%s", first->name);
    return name && strcmp(name, first->name) != 0 ? arena_printf(a, "%s-%s", name, first->name) : first->name;
}

static int write_site(struct search *s, const char *target) {
    struct app *c = s->c;
    const struct new_clusters clusters = find_clusters(s);
    const struct val *swarm = describe_swarm(s);
    struct val *setups = val_list_new(c->arena);
    if (swarm)
        val_list_add(c->arena, setups, swarm);
    if (clusters.setup)
        val_list_add(c->arena, setups, clusters.setup);
    const struct machine *first = s->all.items[0];
    const bool piped = !strcmp(target, "-"), is_folder = new_site_is_folder(target);
    const char *missing = search_gap_text(s), *file = is_folder ? path_join(c->arena, target, "site.yaml") : target;
    struct buf text = BUF_INIT, table = BUF_INIT;
    machines_print(&s->all, choose_name(c->arena, target, first), missing, &s->tls, &text);
    print_swarm(c->arena, swarm, &text);
    new_clusters_print(c, &clusters, &text);
    buf_adds(&text, is_folder ? "" : site_health_example);
    search_print_gap(s, &table);
    if (!first->is_plain)
        search_print_table(&s->all, &table);
    new_clusters_describe(c, &clusters, &table);
    struct site *site;
    const struct val *written = is_folder ? repository_write(c, target, text.data, NULL, !first->is_plain) : NULL;
    bool ok = true;
    if (piped)
        out_buf(stdout, &text);
    else
        ok = (is_folder ? written != NULL : file_write_there(file, 0644, text.data, text.len, c->err)) &&
             site_load(c->arena, file, engines_check_url, &site, c->err);
    if (ok)
        out_buf(piped ? stderr : stdout, &table);
    if (ok && !piped)
        print_next(c, target, written, setups);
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
    const struct val *written = repository_write(c, dir, head, new_site_name(c->arena, dir, NULL), false);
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
    c->files = files_new(c->arena);
    files_add_embedded(c->files, embedded_files);
    if (!app_library(c) || !search_choose(&s) || !search_first(&s))
        return app_report(c);
    search_others(&s);
    return write_site(&s, target);
}
