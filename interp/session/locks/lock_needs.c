#include "session/locks/lock_needs.h"

#include "lua/library/rights.h"
#include "runbook/site/clusters.h"
#include "runbook/site/system.h"

/* quorate cannot know what a file of --library uses. */
static bool uses_engines(struct app *c, const struct def *def) {
    const struct def *family = family_get(c->lib, def->family, NULL);
    return family ? val_get_bool(family->decl, "engines", false)
                  : !files_is_embedded(c->files, arena_printf(c->arena, "stdlib/%s", def->file));
}

bool runbook_uses_engines(struct app *c, const struct runbook *rb) {
    for (const struct part *p = rb->parts; p < rb->parts + rb->nparts; p++)
        if (!p->reading && uses_engines(c, p->probe))
            return true;
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if ((st->def && uses_engines(c, st->def)) || (st->sub && runbook_uses_engines(c, st->sub)))
            return true;
    }
    return false;
}

/* Without a site file, the only lock is on the engine that the docker client would use. A runbook that cannot change this engine
 * needs no lock, so it also works on a machine without Docker. */
static bool needs_lock(struct app *c, const struct step *st) {
    if (c->site->src || st->kind != STEP_ACTION)
        return c->site->src && (st->kind == STEP_ACTION || st->kind == STEP_COMMAND);
    return uses_engines(c, st->def);
}

bool runbook_needs_lock(struct app *c, const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if (needs_lock(c, st) || (st->sub && runbook_needs_lock(c, st->sub)))
            return true;
    }
    return false;
}

/* Only a permission lets a file of the site change an engine. */
static bool changes_engine(struct app *c, const struct step *st) {
    if (st->kind != STEP_ACTION)
        return false;
    return st->def->own ? right_in(hooks_asked_for(st->in, st->def->file), "docker.write") : uses_engines(c, st->def);
}

static bool has_lockable_member(struct app *c, const struct site_cluster *cluster) {
    for (size_t i = 0; i < val_len(cluster->members); i++)
        if (shells_kind(c->task_world.shells, val_cstr(val_at(cluster->members, i))) != SHELL_NONE)
            return true;
    return false;
}

bool runbook_reaches_beyond_lock(struct app *c, const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if (changes_engine(c, st) || (st->change && !has_lockable_member(c, st->change->cluster)))
            return true;
        if (!st->sub)
            continue;
        const bool is_own_helper = rb->lock && st->sub->helper && system_of_runbook(&c->loader, rb->name);
        const bool is_of_system = !st->sub->lock && !is_own_helper && system_of_runbook(&c->loader, st->sub->name);
        if ((is_of_system && runbook_needs_lock(c, st->sub)) || runbook_reaches_beyond_lock(c, st->sub))
            return true;
    }
    return false;
}

bool runbook_works_apart(struct app *c, const struct runbook *rb) {
    return rb->lock && !val_len(runbook_cluster_hosts(c->arena, rb)) && !runbook_reaches_beyond_lock(c, rb);
}

/* Adds the silent nodes of one lock to `to`, if the other nodes are too few for a majority. */
static void add_if_minority(struct arena *a, const struct val *silent, size_t nodes, struct val *to) {
    for (size_t i = 0; nodes - val_len(silent) < lock_majority(nodes) && i < val_len(silent); i++)
        val_map_set(a, to, val_cstr(val_at(silent, i)), val_null());
}

const struct val *lock_expect_minority(struct app *c, const struct runbook *rb) {
    struct arena *a = c->arena;
    if (!c->runner->real)
        return NULL;
    const struct val *hosts = runbook_cluster_hosts(a, rb);
    struct val *all = val_map_new(a), *members = val_list_new(a), *engines = val_list_new(a);
    size_t nmembers = 0, nengines = 0;
    for (size_t i = 0; i < val_len(hosts); i++) {
        nmembers += shells_kind(c->task_world.shells, val_cstr(val_at(hosts, i))) != SHELL_NONE;
        if (shells_contact(c->task_world.shells, val_cstr(val_at(hosts, i))) == SHELL_UNREACHED ||
            shells_lack_route(c->task_world.shells, val_cstr(val_at(hosts, i))))
            val_list_add(a, members, val_at(hosts, i));
    }
    const bool needs_site = rb->lock ? runbook_reaches_beyond_lock(c, rb) : nmembers || runbook_needs_lock(c, rb);
    for (const char *const *node = lock_inventory(c); needs_site && c->engines && *node; node++, nengines++)
        if (engines_unreached(c->engines, *node))
            val_list_add(a, engines, val_str(a, *node));
    add_if_minority(a, members, nmembers, all);
    add_if_minority(a, engines, nengines, all);
    return val_len(all) ? all : NULL;
}
