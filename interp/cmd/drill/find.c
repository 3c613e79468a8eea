#include "cmd/drill/drill.h"

#include "run/step_name.h"
#include "runbook/site/system.h"
#include "session/checks/syntax.h"
#include "session/prepare/observe.h"
#include "value/file.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Finds the drill files for the command line, and the clusters on which each of them runs. */

static const char folder[] = "runbooks/", ending[] = ".drill.yaml";

bool drill_selects(const struct drill *d, const struct drill_case *k) {
    const char *wanted = d->app->opt.only_case;
    return !wanted || (d->has_whole_name ? !strcmp(k->name, wanted) : strstr(k->name, wanted) != NULL);
}

static size_t count_selected(const struct drill *d) {
    size_t n = 0;
    for (size_t t = 0; t < d->ntargets; t++)
        for (size_t i = 0; i < d->targets[t].file.ncases; i++)
            n += drill_selects(d, &d->targets[t].file.cases[i]);
    return n;
}

/* A name that fits no step would make `never` pass. */
static void check_step_names(struct app *c, const struct runbook *rb, const struct drill_case *k) {
    const struct val *expect = val_get(k->doc, "expect"), *answer = val_get(k->doc, "answer");
    const struct val *const lists[] = {val_get(expect, "order"), val_get(expect, "never")};
    const struct named_step *found;
    for (size_t l = 0; l < 2; l++)
        for (size_t i = 0; i < val_len(lists[l]); i++)
            step_name_resolve(c->arena, rb, val_cstr(val_at(lists[l], i)), false, val_at(lists[l], i)->mark, &found, c->err);
    for (size_t i = 0; i < val_len(answer); i++)
        step_name_resolve(c->arena, rb, answer->map.pairs[i].key, true, answer->map.pairs[i].mark, &found, c->err);
}

bool drill_load(struct app *c, const char *name, bool checks_syntax, struct drill_file *ret, const struct runbook **ret_rb) {
    const size_t errors = c->err->nerrors;
    *ret_rb = NULL;
    if (!drill_read(&c->loader, name, ret, c->err) ||
        !drill_check(&c->loader, ret, checks_syntax ? syntax_check_runbook : NULL, c->err) ||
        (ret->runbook && !runbook_load_to_read(&c->loader, ret->runbook, ret_rb, c->err)))
        return false;
    for (const struct drill_case *k = ret->cases; k < ret->cases + ret->ncases; k++)
        if (!val_get_bool(k->doc, "follow", false))
            check_step_names(c, *ret_rb, k);
    return c->err->nerrors == errors;
}

static void add_target(struct drill *d, struct target t, const char *cluster) {
    t.cluster = cluster;
    for (const struct target *other = d->targets; other && other < d->targets + d->ntargets; other++)
        if (!strcmp(other->file.src->name, t.file.src->name) && other->cluster == cluster)
            return;
    *arena_push(d->arena, d->targets, d->ntargets, d->captargets) = t;
}

/* is_named: the user has chosen this file, so it must fit the site. */
static void add_file(struct drill *d, const char *name, bool is_named) {
    struct app *c = d->app;
    struct target t = {0};
    const struct runbook *rb;
    if (!drill_load(c, name, false, &t.file, &rb))
        return;
    t.runbook = rb ? rb->name : NULL;
    const struct system *system = system_of_file(&c->loader, t.file.src);
    if (!system && !(rb && rb->chosen_cluster)) {
        add_target(d, t, c->opt.cluster);
        return;
    }
    const struct runbook *bound = NULL; /* the site has given the runbook to one cluster, for example under `repair` */
    if (!system)
        (void)runbook_load_for(&c->loader, t.file.runbook, NULL, &bound, err_new(c->arena));
    size_t fitting = 0, added = 0;
    for (size_t pass = 0; pass < 2; pass++)
        for (const struct site_cluster *k = c->site->clusters; k && k < c->site->clusters + c->site->nclusters; k++) {
            const struct system *wanted = system ? system : rb->cluster ? rb->cluster->system : NULL;
            const bool fits = !wanted || (k->system && !strcmp(k->system->name, wanted->name));
            fitting += !pass && fits;
            if (!pass || !fits || (bound && bound->cluster && bound->cluster != k) ||
                (c->opt.cluster && strcmp(c->opt.cluster, k->name) != 0))
                continue;
            add_target(d, t, fitting > 1 ? k->name : NULL);
            added++;
        }
    if (!added && is_named)
        err_add(c->err, mark_none(), "no-cluster", "the drill %s does not fit %s", t.file.name,
                c->opt.cluster ? "the cluster of --cluster" : "a cluster of the site");
}

/* Whether the site has the system of a shipped drill, or else the family of each part that its runbook reads. */
static bool is_for_site(struct app *c, const char *name) {
    const struct system *system = system_named(&c->loader, arena_strndup(c->arena, name, strcspn(name, "/")));
    const struct runbook *rb;
    if (system)
        return site_uses_system(c->site, system->name);
    if (c->opt.cluster || !runbook_load_head(&c->loader, name, mark_none(), &rb, err_new(c->arena)))
        return false;
    for (size_t i = 0; i < rb->nparts; i++)
        if (!rb->parts[i].reading && family_absence(c, rb->parts[i].probe->family))
            return false;
    return true;
}

/* Adds the drills of the library whose names begin with the prefix. Returns their number. */
static size_t add_library(struct drill *d, const char *prefix) {
    struct app *c = d->app;
    const char *const *files;
    const size_t n = files_list(c->files, arena_printf(c->arena, "%s%s", folder, prefix), ending, &files);
    for (size_t i = 0; i < n; i++) {
        const char *name = arena_strndup(c->arena, files[i] + strlen(folder), drill_stem_len(files[i]) - strlen(folder));
        if (*prefix || files_is_own(c->files, files[i]) || is_for_site(c, name))
            add_file(d, name, *prefix != 0);
    }
    return n;
}

static size_t add_folder(struct drill *d, const char *path) {
    struct files *files = files_new(d->arena);
    const char *const *names;
    const size_t n = files_add_dir(files, path, "", mark_none(), d->app->err) ? files_list(files, "", ending, &names) : 0;
    for (size_t i = 0; i < n; i++)
        add_file(d, files_on_disk(files, names[i]), true);
    return n;
}

static void add_word(struct drill *d, const char *word) {
    struct app *c = d->app;
    struct stat st;
    const size_t stem = path_stem_len(word);
    const char *beside = stem ? path_yaml(c->arena, arena_printf(c->arena, "%.*s.drill", (int)stem, word)) : NULL;
    if (drill_stem_len(word) || files_has(c->files, arena_printf(c->arena, "%s%s%s", folder, word, ending)))
        add_file(d, word, true);
    else if (beside && !access(beside, F_OK))
        add_file(d, beside, true);
    else if (!(!stat(word, &st) && S_ISDIR(st.st_mode) && add_folder(d, word)) &&
             !add_library(d, arena_printf(c->arena, "%s/", word)))
        diag_hint(c->err, err_add(c->err, mark_none(), "no-drills", "'%s' is not a drill file, and has no drills", word),
                  "the drill of NAME.yaml is NAME%s. See quorate doc drill", ending);
}

bool drill_find(struct drill *d) {
    static const char *const keys[] = {"reset", "power_off", "power_on"};
    struct app *c = d->app;
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const char *name = drill_site_runbook(c->arena, c->site, keys[i]);
        const struct runbook *rb;
        if (name && !runbook_load(&c->loader, name, val_get(val_get(c->site->doc, "drills"), keys[i])->mark, &rb, c->err))
            return false;
    }
    c->site_val = site_seen(c->arena, c->site, site_nodes_val(c->site, c->arena)); /* for family_absence */
    for (int i = 0; i < c->argc; i++)
        add_word(d, c->argv[i]);
    if (!c->argc)
        (void)add_library(d, "");
    d->has_whole_name = true;
    if (!count_selected(d))
        d->has_whole_name = false;
    d->nselected = count_selected(d);
    if (!c->err->nerrors && !d->ntargets)
        diag_hint(c->err, err_add(c->err, mark_none(), "no-drills", "the site's library and its systems have no drills"),
                  "name a file, or see quorate doc drill");
    else if (!c->err->nerrors && !d->nselected)
        err_add(c->err, mark_none(), "no-drills", "no case has '%s' in its name", c->opt.only_case);
    return !c->err->nerrors;
}
