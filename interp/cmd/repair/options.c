#include "cmd/repair/repair.h"

#include "base/redact.h"
#include "plan/attest.h"
#include "runbook/site/clusters.h"
#include "runbook/site/system.h"
#include "session/picture.h"
#include "session/prepare/prepare.h"
#include "session/saved/saved.h"
#include "session/secrets/credentials.h"
#include "ui/run/next.h"
#include "value/suggest.h"

#include <string.h>

/* A wrong option must not stop the repair between two rounds. */

/* Returns the only cluster of the map, or NULL. */
static const char *require_one_cluster(struct app *c, const char *option, const char *word, const struct val *clusters) {
    if (c->opt.cluster || !val_len(clusters))
        return c->opt.cluster;
    if (val_len(clusters) > 1) {
        struct diag *d = err_add(c->err, mark_none(), "usage", "%s %s fits several clusters: %s", option, word,
                                 names_text(c->arena, clusters));
        diag_hint(c->err, d, "add --cluster NAME to repair one cluster with this option");
    }
    return clusters->map.pairs[0].key;
}

static bool is_attested_by_option(struct app *c, const char *member) {
    const struct val *names = names_typed(c->arena, &c->opt.attest);
    return names_has(names, member) || names_has(names, arena_printf(c->arena, "%s%s", member, attest_untried_mark));
}

static void read_discards(struct repair *r) {
    struct app *c = r->app;
    const struct val *names = names_typed(r->arena, &c->opt.discard);
    for (size_t i = 0; i < val_len(names); i++) {
        const char *name = val_cstr(val_at(names, i));
        struct val *clusters = val_map_new(r->arena);
        for (size_t k = 0; c->site && k < c->site->nclusters; k++)
            if (names_has(c->site->clusters[k].members, name))
                val_map_set(r->arena, clusters, c->site->clusters[k].name, val_null());
        struct decision d = {.word = name, .member = name, .is_discard = true};
        const bool covers_machine = !c->opt.cluster && val_len(clusters) > 1 && is_attested_by_option(c, name);
        if (covers_machine && decisions_discard_machine(r, d))
            continue;
        d.layer = require_one_cluster(c, "--discard", name, clusters);
        decision_add(r, d, NULL);
    }
}

/* ---- inputs ---- */

/* names: one runbook, a list, or NULL. */
static bool has_input(struct app *c, const struct val *names, const char *cluster, const char *input) {
    const struct runbook *rb;
    for (size_t i = 0; i < val_len(names); i++)
        if (has_input(c, val_at(names, i), cluster, input))
            return true;
    return val_cstr(names) && runbook_load_for(&c->loader, val_cstr(names), cluster, &rb, err_new(c->arena)) &&
           input_named(rb, input);
}

static const struct val *find_clusters_with_input(struct app *c, const char *input) {
    struct val *clusters = val_map_new(c->arena);
    for (size_t i = 0; c->site && i < c->site->nclusters; i++) {
        const struct site_cluster *s = &c->site->clusters[i];
        const struct val *runbooks = val_get(s->description, "runbooks"), *faults = val_get(s->description, "faults");
        bool fits = false;
        for (size_t k = 0; k < val_len(runbooks); k++)
            fits |= has_input(c, runbooks->map.pairs[k].val, s->name, input);
        for (size_t k = 0; k < val_len(faults); k++)
            fits |= has_input(c, val_get(val_at(faults, k), "repair"), s->name, input);
        if (fits)
            val_map_set(c->arena, clusters, s->name, val_null());
    }
    return clusters;
}

/* Returns a runbook that has only inputs: one for each name in the library. It is a secret if it is one in any runbook. */
static struct runbook collect_inputs(struct app *c) {
    const char *const *names;
    struct map *by_name = map_new(c->arena);
    c->loader.takes_any_cluster = true;
    for (size_t i = 0, n = runbook_names(&c->loader, &names); i < n; i++) {
        const struct runbook *rb;
        if (!runbook_load_head(&c->loader, names[i], mark_none(), &rb, err_new(c->arena)))
            continue;
        inputs_hide_sources(c, rb); /* the commands of one round must not inherit the secrets of a later round */
        for (struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++)
            if (!map_get(by_name, in->name) || input_is_secret(in))
                map_put(by_name, in->name, in);
    }
    c->loader.takes_any_cluster = false;
    struct runbook all = {.inputs = arena_array(c->arena, struct input, map_count(by_name) + 1)};
    for (struct map_iter it = map_iter(by_name); map_next(&it);)
        all.inputs[all.ninputs++] = *(struct input *)it.value;
    return all;
}

static void read_inputs(struct repair *r) {
    struct app *c = r->app;
    const struct runbook all = collect_inputs(c);
    const char **names = arena_array(c->arena, const char *, all.ninputs + 1), *why;
    for (size_t i = 0; i < all.ninputs; i++)
        names[i] = all.inputs[i].name;
    if (!inputs_typed(c, &all, &r->inputs))
        return;
    for (size_t i = 0; i < val_len(r->inputs); i++) {
        const struct val_pair *p = &r->inputs->map.pairs[i];
        const struct input *in = input_named(&all, p->key);
        const char *text = val_cstr(p->val), *near = nearest_name(p->key, names, all.ninputs);
        struct diag *d = in ? NULL : err_add(c->err, p->mark, "unknown-input", "no runbook has the input '%s'", p->key);
        if (d && near)
            diag_hint(c->err, d, "did you mean '%s'?", near);
        if (in && input_is_secret(in) && text && !redact_add(text, strlen(text), &why))
            err_add(c->err, p->mark, "secret-source", "quorate cannot use the secret '%s': %s", p->key, why);
        (void)require_one_cluster(c, "--input", p->key, find_clusters_with_input(c, p->key));
    }
}

bool repair_read_options(struct repair *r) {
    struct app *c = r->app;
    struct explore_limits limits;
    const char *const *accepted;
    if (c->opt.save_world && !c->opt.world)
        err_add(c->err, mark_none(), "usage", "--save-world needs --world");
    approvals_check(c);
    read_discards(r);
    read_inputs(r);
    return explore_options(c, &limits, &accepted) && !c->err->nerrors;
}

static bool is_spent(struct app *c, const struct task_of_round *task, const struct input *in) {
    if (site_cluster(c->site, task->layer))
        return !strcmp(in->type, "node") && val_get(val_get(task->way, "inputs"), in->name);
    return in->required && !strcmp(in->type, "path");
}

void repair_spend_inputs(struct repair *r, const struct task_of_round *task) {
    struct app *c = r->app;
    const struct runbook *rb;
    if (!runbook_load_for(&c->loader, task->runbook, task->cluster, &rb, err_new(c->arena)))
        return;
    struct val *rest = val_map_new(r->arena);
    for (size_t i = 0; i < val_len(r->inputs); i++) {
        const struct val_pair *p = &r->inputs->map.pairs[i];
        const struct input *in = input_named(rb, p->key);
        if (!in || !is_spent(c, task, in))
            val_map_set(r->arena, rest, p->key, p->val);
    }
    r->inputs = rest;
}

/* ---- the next command ---- */

void repair_add_option(struct repair *r, struct val *words, const char *option, const char *value) {
    val_list_add(r->arena, words, val_str(r->arena, option));
    if (value)
        val_list_add(r->arena, words, val_str(r->arena, value));
}

void repair_add_cluster(struct repair *r, struct val *words, const char *layer) {
    if (!r->app->opt.cluster && site_cluster(r->app->site, layer) && r->app->site->nclusters > 1)
        repair_add_option(r, words, "--cluster", layer);
}

void repair_suggest(struct repair *r, const char *advice, const struct val *words) {
    struct app typed = *r->app;
    struct val *attest = val_list_new(r->arena), *discard = val_list_new(r->arena), *inputs = val_list_new(r->arena);
    const bool is_forgotten = typed.opt.world && !typed.opt.save_world; /* the next rehearsal begins at the start */
    for (size_t i = 0; i < typed.opt.inputs.n; i++) {
        const char *word = typed.opt.inputs.items[i];
        if (is_forgotten || val_get(r->inputs, arena_strndup(r->arena, word, strcspn(word, "="))))
            val_list_add(r->arena, inputs, val_str(r->arena, word));
    }
    for (size_t i = 0; i < r->ndecisions; i++) {
        const struct decision *d = &r->decisions[i];
        struct val *option = d->is_discard ? discard : attest;
        if (d->word && ((!map_count(d->rejoined) && !d->is_spent) || is_forgotten) && !names_has(option, d->word))
            val_list_add(r->arena, option, val_str(r->arena, d->word));
    }
    if (typed.opt.save_world && val_len(r->runs))
        r->app->opt.world = typed.opt.save_world;
    typed.opt.attest = typed.opt.discard = typed.opt.inputs = typed.opt.approve_runbooks = (struct words){0};
    words_from(&typed, &typed.opt.approve_runbooks, approvals_left(r, words, is_forgotten));
    words_from(&typed, &typed.opt.inputs, inputs);
    words_from(&typed, &typed.opt.attest, attest);
    words_from(&typed, &typed.opt.discard, discard);
    const char *command = arena_printf(r->arena, "%s%s%s", typed_as(&typed, "repair", NULL, NULL), typed.opt.yes ? " --yes" : "",
                                       typed.opt.ignore_run ? " --ignore-run" : "");
    next_add(r->arena, r->next, advice, suggestion_with(r->arena, command, words));
}

/* The person can bring a lost machine back, and its attestation would then be false. */
void repair_suggest_after_work(struct repair *r, const char *advice) {
    const char *layer = val_get_str(r->seen, "layer", r->app->opt.cluster);
    struct decision *all = r->decisions;
    r->decisions = arena_array(r->arena, struct decision, r->ndecisions + 1);
    for (size_t i = 0; i < r->ndecisions; i++) {
        r->decisions[i] = all[i];
        if (layer && !all[i].is_discard && map_get(all[i].left, layer))
            r->decisions[i].word = NULL;
    }
    repair_suggest(r, advice, NULL);
    r->decisions = all;
}
