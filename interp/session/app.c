#include "session/session.h"

#include "docker/engine_choice.h"
#include "runbook/site/health.h"
#include "runbook/site/system.h"
#include "session/drilled.h"
#include "session/embedded.h"
#include "session/git/git.h"
#include "session/git/step_files.h"
#include "session/hook_output.h"
#include "session/local_nodes.h"
#include "session/locks/lock.h"
#include "session/prepare/prepare.h"
#include "session/round.h"
#include "session/secrets/credentials.h"
#include "session/secrets/secret.h"
#include "session/secrets/sudo.h"
#include "store/store.h"
#include "ui/terminal/out.h"
#include "value/file.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const size_t max_world = 16 << 20; /* maximum size of a world file, in bytes */

int app_report(struct app *c) {
    struct buf b = BUF_INIT;
    err_sort(c->err);
    err_render(c->err, &b);
    fflush(stdout);
    out_buf(stderr, &b);
    buf_done(&b);
    static const struct {
        const char *code;
        int status;
    } special[] = {{"usage", EXIT_USAGE},        {"journal", EXIT_JOURNAL},  {"plan-stale", EXIT_MOVED}, {"plan-used", EXIT_REFUSED},
                 {"git-required", EXIT_REFUSED}, {"run-held", EXIT_LOCKED}, {"spool", EXIT_JOURNAL},    {"spool-conflict", EXIT_JOURNAL},
                 {"no-library", EXIT_JOURNAL}};
    for (const struct diag *d = c->err->first; d; d = d->next)
        for (size_t i = 0; i < sizeof special / sizeof *special; i++)
            if (d->severity == SEV_ERROR && !strcmp(d->code, special[i].code))
                return special[i].status;
    return c->err->nerrors ? EXIT_INVALID : EXIT_DONE;
}

bool prints_json(const struct app *c) {
    return c->opt.output && !strcmp(c->opt.output, "json");
}

bool words_has(const struct words *all, const char *word) {
    for (size_t i = 0; i < all->n; i++)
        if (!strcmp(all->items[i], word))
            return true;
    return false;
}

/* ---- runbooks and library ---- */

static bool open_site(struct app *c) {
    const char *path = c->opt.site;
    if (!path && getenv("QUORATE_SITE") && *getenv("QUORATE_SITE"))
        path = getenv("QUORATE_SITE");
    if (!path && access(path_yaml(c->arena, "site"), F_OK) == 0)
        path = path_yaml(c->arena, "site");
    if (c->drill && !c->site && !site_parse(c->arena, c->drill->site, &c->site, c->err))
        return false;
    if (path && !c->site && !site_open(c->arena, path, &c->site, c->err))
        return false;
    c->site_text = c->site ? c->site->src : NULL;
    /* Child processes must not inherit secrets from the environment. With --rev, git runs before the families are known. */
    for (size_t i = 0; c->site && val_is(c->site->doc, VAL_MAP) && i < val_len(c->site->doc); i++) {
        const struct val_pair *p = &c->site->doc->map.pairs[i];
        const bool can_have_secrets = !strcmp(p->key, "store") || !field_named(site_fields, p->key);
        for (size_t k = 0; can_have_secrets && val_is(p->val, VAL_MAP) && k < val_len(p->val); k++)
            for (const char **from = settings_sources(c->arena, p->val->map.pairs[k].val, err_new(c->arena)); *from; from++)
                secret_hide(c, *from);
    }
    sudo_hide_sources(c);
    return true;
}

/* Adds the files of a folder to c->files, once under each prefix. */
static bool add_folder(struct app *c, const char *dir, const char *const *prefixes, struct mark at) {
    if (c->opt.rev)
        return git_add_dir(c, dir, prefixes, at);
    bool ok = true;
    for (; ok && *prefixes; prefixes++)
        ok = files_add_dir(c->files, dir, *prefixes, at, c->err);
    return ok;
}

/* Adds the folders in the site's `library`. A folder can contain runbooks (NAME.yaml) and definitions (FAMILY/NAME.lua, or NAME.lua for a hook). So this
 * function adds each file under both prefixes. */
static bool add_site_folders(struct app *c) {
    static const char *const prefixes[] = {"runbooks/", "stdlib/", NULL};
    bool ok = true;
    files_own(c->files, true);
    for (size_t i = 0; c->site && c->site->library && c->site->library[i]; i++)
        ok &= add_folder(c, c->site->library[i], prefixes, c->site->library_marks[i]);
    files_own(c->files, false);
    return ok;
}

/* With --rev, checks that quorate reads at least one folder from the commit. Also checks that the command line names no runbook file of the work tree. */
static bool rev_is_used(struct app *c) {
    if (!c->opt.rev)
        return true;
    if (!c->commit) {
        struct diag *d = err_add(c->err, mark_none(), "usage", "--rev reads runbooks from the commit '%s', but no folder with runbooks is set", c->opt.rev);
        diag_hint(c->err, d, "set the folder with `library` in the site, or with --library");
        return false;
    }
    for (int i = 0; i < c->argc; i++) {
        const char *dot = strrchr(c->argv[i], '.');
        if (!dot || (strcmp(dot, ".yaml") && strcmp(dot, ".yml")))
            continue;
        struct diag *d = err_add(c->err, mark_none(), "usage", "'%s' is a file of the work tree, but --rev reads runbooks from a commit", c->argv[i]);
        diag_hint(c->err, d, "use the name of the runbook in the library, without .yaml");
        return false;
    }
    return true;
}

static bool check_cluster_option(struct app *c) {
    if (!c->opt.cluster || site_cluster(c->site, c->opt.cluster))
        return true;
    const size_t n = c->site ? c->site->nclusters : 0;
    const char **names = arena_array(c->arena, const char *, n + 1);
    for (size_t i = 0; i < n; i++)
        names[i] = c->site->clusters[i].name;
    struct diag *d = err_add(c->err, mark_none(), c->saved ? "plan-stale" : "usage", "the site has no cluster '%s'",
                             c->opt.cluster);
    diag_accepted(c->err, d, c->opt.cluster, names, n);
    return false;
}

/* A run reads only the secrets of its own clusters, and its commands must not inherit those of the others. */
static bool load_clusters(struct app *c) {
    const struct val *site_val = site_seen(c->arena, c->site, site_nodes_val(c->site, c->arena));
    if (!clusters_load(&c->loader, c->site, site_val, c->err) || !health_load(&c->loader, c->site, site_val, c->err))
        return false;
    for (size_t i = 0; i < c->site->nhealth; i++)
        inputs_hide_sources(c, c->site->health[i].asking);
    for (size_t i = 0; i < c->site->nclusters; i++)
        if (c->site->clusters[i].system)
            inputs_hide_sources(c, c->site->clusters[i].asking);
    return true;
}

/* ok: whether quorate could read all folders. */
static bool open_library(struct app *c, bool ok) {
    c->sandbox = sandbox_new(NULL);
    if (c->opt.verbose)
        hook_output_show(c->arena, c->sandbox, NULL);
    c->lib = library_new(c->arena, c->sandbox, c->files);
    c->loader = (struct loader){.arena = c->arena, .sandbox = c->sandbox, .files = c->files, .lib = c->lib, .site = c->site,
                                .read_file = c->commit ? git_read_file : NULL, .ud = c, .cluster = c->opt.cluster,
                                .made = c->drill ? c->drill->made : NULL};
    if (!c->site)
        return ok && check_cluster_option(c);
    const size_t errors = c->err->nerrors;
    const bool has_layers = val_get(c->site->doc, "clusters") || val_get(c->site->doc, "health");
    clusters_declare(c->lib, c->site, c->err);
    health_declare(c->lib, c->site, c->err);
    return c->err->nerrors == errors && site_read(c->arena, c->site, c->lib, engines_check_url, c->err) && ok &&
           (!has_layers || load_clusters(c)) && check_cluster_option(c);
}

static bool world_load(struct app *c) {
    if (!world_resolve_name(c))
        return false;
    const char *name = c->opt.world;
    const struct source *src = NULL;
    const char *embedded = world_library_file(c);
    if (embedded) {
        src = files_read(c->files, embedded, c->err);
        if (!src)
            return false;
    } else if (!file_read(c->arena, name, NULL, max_world, &src, c->err)) {
        if (access(name, F_OK) != 0)
            diag_hint(c->err, c->err->last, "to list the world files of the library: quorate doc worlds");
        return false;
    }
    return world_parse(c->arena, src, &c->world, c->err);
}

bool app_language(struct app *c) {
    static const char *const no_prefix[] = {"", NULL};
    if (!open_site(c))
        return false;
    c->files = files_new(c->arena);
    bool ok = true;
    for (size_t i = 0; i < c->opt.library.n; i++)
        ok &= add_folder(c, c->opt.library.items[i], no_prefix, mark_none());
    const char *env = getenv("QUORATE_LIBRARY");
    if (env && *env && !c->opt.library.n)
        ok &= add_folder(c, env, no_prefix, mark_none());
    ok = add_site_folders(c) && ok;
    ok = ok && rev_is_used(c);
    files_add_embedded(c->files, embedded_files);
    if (ok && c->opt.world)
        ok = (c->world || world_load(c)) && world_adopt_clusters(c);
    return open_library(c, ok);
}

bool app_library(struct app *c) {
    c->site_text = c->site ? c->site->src : NULL;
    return open_library(c, true);
}

/* ---- the cluster ---- */

static const struct val *nodes_with_shells(struct app *c) {
    const struct val *nodes = site_nodes_val(c->site, c->arena);
    struct val *out = val_map_new(c->arena);
    for (size_t i = 0; i < val_len(nodes); i++) {
        const struct val_pair *p = &nodes->map.pairs[i];
        static const char *const shells[] = {[SHELL_NONE] = NULL, [SHELL_LOCAL] = "local", [SHELL_SSH] = "ssh"};
        const char *shell = c->engines ? shells[shells_kind(c->task_world.shells, p->key)] : NULL;
        val_map_set(c->arena, out, p->key, shell ? val_map_with(c->arena, p->val, "shell", val_str(c->arena, shell)) : p->val);
    }
    return out;
}

static const struct val *describe_site(struct app *c) {
    struct val *all = val_map_new(c->arena);
    for (const struct site_cluster *s = c->site->clusters; s && s < c->site->clusters + c->site->nclusters; s++) {
        struct val *one = val_map_new(c->arena), *with = val_map_new(c->arena);
        for (size_t i = 0; s->system && i < val_len(s->alias.with); i++)
            if (!s->alias.with->map.pairs[i].val->secret)
                val_map_set(c->arena, with, s->alias.with->map.pairs[i].key, s->alias.with->map.pairs[i].val);
        if (s->system)
            val_map_set_text(c->arena, one, "system", s->system->name);
        val_map_set(c->arena, one, "with", with);
        val_map_set(c->arena, all, s->name, one);
    }
    const struct val *site = val_map_with(c->arena, c->site_val, "clusters", all);
    if (!c->site->src)
        site = val_map_with(c->arena, site, "lacks_file", val_bool(c->arena, true));
    return c->site->backups ? val_map_with(c->arena, site, "backups", c->site->backups) : site;
}

static const char *runtime_dir(struct app *c) {
    const char *base = getenv("XDG_RUNTIME_DIR");
    return arena_printf(c->arena, "%s/quorate-%ld", base && *base ? base : "/tmp", (long)getpid());
}

/* Chooses the engine that the docker client would use. Keeps an engine that the command has already chosen. Does nothing if there is a site file. */
static bool choose_engine(struct app *c) {
    if (c->site->src)
        return true;
    const bool ok = c->choice.endpoints || engine_choose(c->arena, &c->choice, c->err);
    c->choice.name = c->site->nodes[0].name;
    return ok;
}

/* Commands prefer this machine to the key `ssh`, and this key to the URLs of the engine. */
static void add_node(struct app *c, const struct site_node *n) {
    struct shells *shells = c->task_world.shells;
    const char *objection = n->is_local ? local_node_objection(c->arena, n) : NULL;
    if (n->is_local && !objection)
        shells_add(shells, n->name, NULL);
    else if (n->ssh)
        shells_add(shells, n->name, ssh_host(shells_ssh(shells), n->ssh, false));
    const char **urls = objection ? local_node_remote_engines(c->arena, n) : n->engines;
    engines_add(c->engines, &(struct engine_spec){.name = n->name, .endpoints = urls, .tls = n->tls, .ssh_config = n->ssh_config,
                                                  .least_ms = c->site->timeout_ms});
    if (objection && shells_kind(shells, n->name) == SHELL_NONE)
        shells_add_without_route(shells, n->name, arena_printf(c->arena, "it has `local` and no `ssh`, but %s", objection));
}

static void add_engines(struct app *c) {
    c->http = http_new(c->loop);
    struct shells *shells = c->task_world.shells = shells_new(c->loop, runtime_dir(c));
    c->engines = engines_new(c->loop, c->http, shells);
    if (!c->site->src) {
        engines_add(c->engines, &c->choice);
        return;
    }
    for (size_t i = 0; i < c->site->nnodes; i++)
        add_node(c, &c->site->nodes[i]);
    sudo_add_passwords(c);
}

/* Sets the time that findings use as the current time. Uses `at` of the world file if this key exists, or else the system clock. */
static void set_now(struct app *c) {
    struct buf b = BUF_INIT;
    time_print(&b, clock_system()->wall_ms(clock_system()));
    sandbox_now(c->sandbox, val_get_str(c->world, "at", b.data));
    buf_done(&b);
}

static void continue_watches(struct app *c) {
    for (struct site_cluster *s = c->site->clusters; s && s < c->site->clusters + c->site->nclusters; s++) {
        if (!map_get(c->round->leaderless, s->name))
            map_put(c->round->leaderless, s->name, arena_new_of(c->round->arena, struct leaderless));
        s->leaderless = map_get(c->round->leaderless, s->name);
    }
}

bool app_world(struct app *c, bool may_change) {
    if (c->opt.world)
        c->site = world_site(c->arena, c->world, c->site); /* replace the real site, so that a command with --world cannot send requests to the real engines */
    else if (!c->site)
        c->site = site_none(c->arena);
    if (!c->world && !choose_engine(c))
        return false;
    set_now(c);
    c->loader.site = c->site;
    c->loader.here = c->world ? NULL : &this_machine;
    c->clock = clock_system();
    if (c->world) {
        const char *seed = c->opt.seed ? c->opt.seed : "1";
        char *end;
        const unsigned long long n = strtoull(seed, &end, 10);
        if (!*seed || *end) {
            err_add(c->err, mark_none(), "usage", "--seed must be a number, not '%s'", seed);
            return false;
        }
        clock_virtual_init(&c->virtual_clock, 1767225600000 /* 2026-01-01 */, n);
        c->clock = &c->virtual_clock.base;
    }
    c->loop = loop_new(c->clock);
    if (!c->world)
        add_engines(c);
    c->site_val = site_seen(c->arena, c->site, nodes_with_shells(c));
    c->run_val = run_seen(c->arena, attest_given(c), c->world != NULL);
    if (!discard_given(c) || !limit_given(c))
        return false;
    if (c->world) {
        c->runner = runner_world(c->arena, c->loop, c->sandbox, val_get(c->world, "state"));
        return true;
    }
    if (c->round)
        continue_watches(c);
    c->task_world = (struct task_world){.loop = c->loop, .http = c->http, .shells = c->task_world.shells, .engines = c->engines, .sandbox = c->sandbox,
                                        .nodes = val_get(c->site_val, "nodes"), .run = c->run_val, .lib = c->lib,
                                        .site = describe_site(c),
                                        .arena = c->arena, .contacted = map_new(c->arena),
                                        .hooks = c->site->hooks, .site_dir = c->site->dir};
    credentials_add_tls(c);
    c->runner = runner_live(c->arena, &c->task_world, may_change);
    step_files_watch(c);
    memory_open(c);
    return true;
}

bool app_engines(struct app *c) {
    if (!c->site)
        c->site = site_none(c->arena);
    if (!choose_engine(c))
        return false;
    c->clock = clock_system();
    c->loop = loop_new(c->clock);
    add_engines(c);
    return app_require_http(c);
}

bool app_require_http(struct app *c) {
    if (c->world || !site_has_engines(c->site) || http_load_library(c->http))
        return true;
    diag_hint(c->err, err_add(c->err, mark_none(), "no-library", HTTP_LIBRARY_MISSING), "or use quorate's portable file, which needs no libraries");
    return false;
}

void app_close(struct app *c) {
    if (c->runner)
        c->runner->ops->close(c->runner);
    if (c->engines)
        engines_free(c->engines);
    if (c->task_world.shells)
        shells_free(c->task_world.shells);
    if (c->http)
        http_free(c->http);
    if (c->loop)
        loop_free(c->loop);
    step_files_close(c);
    sandbox_free(c->sandbox);
}

const char *app_store(struct app *c, struct mark *ret_mark) {
    *ret_mark = mark_none();
    if (c->opt.store)
        return c->opt.store;
    if (c->site && c->site->store) {
        *ret_mark = c->site->store_mark;
        return c->site->store;
    }
    return store_default_url(c->arena);
}
