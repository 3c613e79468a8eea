#include "session/compare.h"

#include "base/clock.h"
#include "session/compare_files.h"
#include "value/file.h"
#include "value/yaml.h"

#include <stdlib.h>
#include <unistd.h>

static const struct source *read_runbook(void *ud, const char *path, struct err *err) {
    const struct source *src = git_read_file(ud, path);
    if (!src)
        err_add(err, mark_none(), "file", "it does not have the file '%s'", path);
    return src;
}

/* Returns the inputs that the site file of the commit sets for the runbook, or NULL. */
static const struct val *site_inputs_then(struct app *then, const struct runbook *rb) {
    const struct source *src = then->site_text ? git_read_file(then, then->site_text->name) : NULL;
    const struct val *site = NULL;
    if (!src) /* the site file can be outside the repository */
        return then->site ? val_get(then->site->inputs, rb->name) : NULL;
    return yaml_parse(then->arena, src, NULL, &site, err_new(then->arena)) ? val_get(val_get(site, "inputs"), rb->name) : NULL;
}

/* Omits the inputs that the runbook did not have yet. */
static const struct val *inputs_then(struct app *c, struct app *then, const struct runbook *rb, const struct prepared *now) {
    const struct val *site_now = val_get(c->site->inputs, now->rb->name), *site_then = site_inputs_then(then, rb);
    struct val *given = val_map_new(c->arena);
    for (size_t i = 0; i < rb->ninputs; i++) {
        const char *name = rb->inputs[i].name;
        const struct val *value = val_get(now->given, name);
        value = value && value != val_get(site_now, name) ? value : val_get(site_then, name);
        if (value)
            val_map_set(c->arena, given, name, value);
    }
    return given;
}

static bool plan_then(struct app *c, struct app *then, const char *name, const struct prepared *now, struct prepared *ret) {
    sandbox_now(then->sandbox, val_get_str(c->world, "at", time_text(c->arena, clock_system()->wall_ms(clock_system()))));
    clock_virtual_init(&then->virtual_clock, 0, 1);
    then->loop = loop_new(&then->virtual_clock.base);
    then->runner = runner_world(c->arena, then->loop, then->sandbox, c->world ? val_get(c->world, "state") : now->plan->before);
    then->loader.site = c->site;
    then->loader.here = c->loader.here;
    then->loader.read_file = read_runbook;
    then->loader.ud = then;
    struct prepare_spec spec = {
        .ld = &then->loader, .runner = then->runner, .site = c->site_val, .run = c->run_val, .observed = now->plan->before};
    if (!runbook_load(&then->loader, name, mark_none(), &spec.rb, then->err))
        return false;
    spec.given = inputs_then(c, then, spec.rb, now);
    return prepare_plan(c->arena, &spec, ret, then->err);
}

static const char *first_error(const struct err *err) {
    const struct diag *d = err->first;
    while (d && d->severity != SEV_ERROR)
        d = d->next;
    return d ? d->message : "?";
}

/* Reads the library of the commit. */
static bool open_commit(struct app *c, struct app *then, const char *name) {
    const char *env = getenv("QUORATE_LIBRARY");
    const bool is_file = path_stem_len(name) && !access(name, F_OK);
    then->opt.rev = c->opt.compare;
    if (is_file || c->opt.library.n || (env && *env) || (c->site->library && *c->site->library))
        return (!is_file || git_resolve(then, path_dir(c->arena, name), mark_none())) && app_language(then);
    struct diag *d = err_add(then->err, mark_none(), "usage",
                             "--compare reads runbooks from the commit '%s', but no folder with runbooks is set", c->opt.compare);
    diag_hint(then->err, d, "set the folder with `library` in the site, or with --library");
    return false;
}

bool compare_with_commit(struct app *c, const char *name, const struct prepared *now, const struct plan_difference **ret) {
    struct app then = {.arena = c->arena, .err = err_new(c->arena), .opt = c->opt, .env_secrets = c->env_secrets};
    const bool is_open = open_commit(c, &then, name);
    if (is_open) {
        struct plan_difference *d = arena_new_of(c->arena, struct plan_difference);
        struct prepared old;
        const bool has_plan = plan_then(c, &then, name, now, &old);
        *d = (struct plan_difference){
            .rev = c->opt.compare, .commit = then.commit, .problem = has_plan ? NULL : first_error(then.err)};
        plan_difference_find(c->arena, has_plan ? old.plan : NULL, now->plan, d);
        if (has_plan) {
            compare_files(&then, old.plan, now->plan, d);
            prepared_free(&old);
        }
        *ret = d;
    } else {
        c->err = then.err;
    }
    app_close(&then);
    return is_open;
}
