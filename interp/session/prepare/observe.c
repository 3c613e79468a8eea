#define _GNU_SOURCE /* qsort_r */
#include "session/prepare/observe.h"

#include "runbook/reading.h"
#include "runbook/site/clusters.h"
#include "session/health.h"
#include "session/prepare/prepare.h"

#include <stdlib.h>
#include <string.h>

const char *seen_name(enum seen_how how) {
    static const char *const names[] = {"probed", "unobserved", "unasked", "absent"};
    return names[how];
}

struct choice {
    struct part part;
    const struct runbook *rb;
    int rank;
    bool is_read_by_site; /* a runbook of the site reads the part */
};

/* Returns the priority of a probe for a part. FAMILY.cluster has the highest priority, because all runbooks of the layer can use its result. A probe without
 * inputs from the runbook has the second highest priority. */
static int rank(const struct part *p) {
    const size_t n = strlen(p->name);
    const bool own = !strncmp(p->probe->name, p->name, n) && !strcmp(p->probe->name + n, ".cluster");
    return p->cluster ? 4 : 2 * own + !p->with;
}

static int by_layer(const void *a, const void *b, void *lib) {
    const struct choice *x = a, *y = b;
    return layer_cmp(lib, x->part.name, y->part.name);
}

static void add(struct app *c, struct choice *list, size_t *n, const struct part *p, const struct runbook *rb) {
    const struct choice one = {.part = *p, .rb = rb, .rank = rank(p)};
    size_t at = 0;
    while (at < *n && strcmp(list[at].part.name, p->name))
        at++;
    const bool is_read_by_site = list[at].is_read_by_site || (rb && !files_has_embedded(c->files, rb->src));
    if (at == *n || one.rank > list[at].rank)
        list[at] = one;
    list[at].is_read_by_site = is_read_by_site;
    *n += at == *n;
}

static bool asked_with_nothing(const struct def *probe) {
    const struct val *inputs = val_get(probe->decl, "inputs");
    for (size_t i = 0; i < val_len(inputs); i++)
        if (val_get_bool(inputs->map.pairs[i].val, "required", false))
            return false;
    return true;
}

bool family_part(struct app *c, const char *name, struct part *ret) {
    const char *dot = strchr(name, '.');
    if (!dot || strcmp(dot, ".cluster"))
        return false;
    const struct def *d = library_get(c->lib, name, DEF_PROBE, mark_none(), err_new(c->arena));
    *ret = (struct part){.name = arena_strndup(c->arena, name, (size_t)(dot - name)), .mark = mark_none(), .probe = d};
    if (d && d->own && family_get(c->lib, d->family, NULL) && val_get(c->site->hooks, d->file)) {
        /* no runbook asks for permissions, so the grant of the site is enough */
        struct val *hook = val_map_new(c->arena), *hooks = val_list_new(c->arena);
        val_map_set(c->arena, hook, "file", val_str(c->arena, d->file));
        val_map_set(c->arena, hook, "allow", val_get(c->site->hooks, d->file));
        val_list_add(c->arena, hooks, hook);
        ret->hooks = hooks;
    }
    return d && asked_with_nothing(d);
}

static size_t choose(struct app *c, const struct advisor *ad, struct choice **ret) {
    const struct runbook *const *books;
    const char *const *names;
    const size_t nbooks = advise_runbooks(ad, &books), nnames = library_names(c->lib, NULL, &names);
    size_t max = nnames + c->site->nclusters + c->site->nhealth, n = 0;
    for (size_t i = 0; i < nbooks; i++)
        max += books[i]->nparts;
    struct choice *list = arena_array(c->arena, struct choice, max + 1);
    for (size_t i = 0; i < nbooks; i++)
        for (size_t k = 0; k < books[i]->nparts; k++)
            add(c, list, &n, &books[i]->parts[k], books[i]);
    struct part p;
    for (size_t i = 0; i < nnames; i++)
        if (family_part(c, names[i], &p))
            add(c, list, &n, &p, NULL);
    for (const struct site_cluster *s = c->site->clusters; s && s < c->site->clusters + c->site->nclusters; s++)
        add(c, list, &n, &(struct part){.name = s->name, .probe = s->probe, .cluster = s}, NULL);
    for (size_t i = 0; i < c->site->nhealth; i++) {
        p = health_part(&c->site->health[i]);
        add(c, list, &n, &p, NULL);
    }
    qsort_r(list, n, sizeof *list, by_layer, c->lib);
    *ret = list;
    return n;
}

const char *family_absence(struct app *c, const char *name) {
    const struct def *family = family_get(c->lib, name, NULL);
    if (!family)
        return NULL;
    if (!family->fn[FN_APPLIES]) {
        if (!family_has_settings(family) || val_get(c->site_val, name))
            return NULL;
        return arena_printf(c->arena, c->site->src ? "the site has no '%s:'" : "'%s:' needs a site file", name);
    }
    struct model *state = model_new(c->sandbox);
    struct err *faults = err_new(c->arena);
    struct call_signal sig = {0};
    const struct val *applies = NULL, *why = NULL;
    const enum call_result r = model_call(state, family, FN_APPLIES, &c->site_val, 1, c->arena, &applies, &why, &sig, faults);
    model_free(state);
    if (r != CALL_OK) { /* an error is no proof that the site lacks the system */
        err_warn(c->err, mark_whole(family->src), "broken-definition", "'applies' failed, so quorate probes %s: %s", name,
                 faults->first ? faults->first->message : sig.text);
        return NULL;
    }
    if (!val_is_null(applies) && !(val_is(applies, VAL_BOOL) && !applies->boolean))
        return NULL;
    return val_cstr(why) ? val_cstr(why) : "the family does not apply to this site";
}

/* If a part is missing in the world file or the site, returns the reason. Otherwise returns NULL. is_needed: a plan
 * could read the part, so probe it unless its probe needs settings. */
static const char *absent(struct app *c, const struct choice *choice, bool is_needed) {
    if (c->world)
        return val_get(val_get(c->world, "state"), choice->part.name) ? NULL : "the world file does not have this part";
    const struct def *family = family_get(c->lib, choice->part.probe->family, NULL);
    if (is_needed && family && !family_has_settings(family))
        return NULL;
    return family_absence(c, choice->part.probe->family);
}

static const struct def *system_of(struct app *c, const struct seen *s) {
    return family_lowest(c->lib, family_get(c->lib, s->part.probe->family, NULL));
}

/* Whether the site has other systems, but no layer of this part's system. The user then needs no word about this system. */
static bool is_foreign(struct app *c, const struct seen *all, size_t n, const struct seen *s) {
    const struct def *system = system_of(c, s);
    bool has_other = false;
    for (size_t i = 0; system && i < n; i++) {
        if (all[i].how != SEEN_ABSENT && system_of(c, &all[i]) == system)
            return false;
        has_other |= all[i].how != SEEN_ABSENT;
    }
    return has_other;
}

static void answer(struct app *c, struct model *state, struct seen *s, const struct val *with) {
    if (!with && !s->part.cluster) /* use the defaults of the probe's inputs */
        (void)def_values(c->arena, s->part.probe, c->site, NULL, mark_none(), &with, err_new(c->arena));
    if (runner_probe_wait(c->runner, c->arena, &s->part, with, &s->val, &s->why)) {
        s->how = SEEN_PROBED;
        s->why = NULL;
        model_set(state, s->part.name, s->val);
        return;
    }
    s->how = SEEN_UNOBSERVED;
    s->val = NULL;
    model_set(state, s->part.name, val_unobserved(c->arena, arena_printf(c->arena, "%s: %s", s->part.probe->name, s->why)));
}

/* Runs a probe with inputs. Computes the inputs in the same way as a run of the runbook. */
static void ask_with(struct app *c, struct observed *o, struct seen *s, const struct runbook *rb) {
    struct err *faults = err_new(c->arena), *outer = c->err;
    const struct val *given = NULL;
    c->err = faults; /* an error in the inputs does not fail the command. The error becomes the reason why this part has no value */
    (void)inputs_given(c, rb, &given);
    c->err = outer;
    struct model *scratch = model_clone(o->state); /* the inputs can depend on other parts. The results of their probes go into this copy of the state */
    const struct bind_spec spec = {.ld = &c->loader, .rb = rb, .given = given, .state = scratch, .site = c->site_val, .run = c->run_val, .lenient = true};
    struct bind *b = bind_new(c->arena, &spec);
    const struct bind_want *wants;
    size_t n;
    struct seen other = {};
    s->how = SEEN_UNASKED;
    while (s->how == SEEN_UNASKED && bind_step(b, &wants, &n, faults) == BIND_WANTS && n)
        for (size_t i = 0; i < n; i++) {
            other = (struct seen){.part = *wants[i].part};
            struct seen *to = strcmp(other.part.name, s->part.name) ? &other : s;
            answer(c, to == s ? o->state : scratch, to, wants[i].with);
            bind_observed(b, wants[i].part, to->val ? to->val : val_unobserved(c->arena, to->why));
        }
    if (s->how == SEEN_UNASKED) {
        s->why = faults->first ? faults->first->message : "the inputs of the probe are not known";
        model_set(o->state, s->part.name, val_unobserved(c->arena, s->why));
    }
    model_free(scratch);
}

/* Returns whether a layer has lost its quorum, or could have lost it. The result is false if no member of the lowest layer answers, because the repair then
 * needs a backup. */
static bool is_emergency(const struct observed *o) {
    bool is_lowest = true;
    for (size_t i = 0; i < o->n; i++) {
        const struct val *v = o->parts[i].val, *quorum = val_get(v, "quorum"), *answering = val_get(quorum, "answering");
        if (quorum && val_get_bool(v, "installed", true) && !val_get_bool(quorum, "held", false))
            return !is_lowest || !val_is(answering, VAL_INT) || answering->integer > 0;
        is_lowest &= !quorum;
    }
    return false;
}

/* Adds the part backup_folder. Skips this part if a layer may have lost its quorum. In an emergency, the operator must not wait for large files or an
 * unreachable file server. */
static void observe_backups(struct app *c, struct observed *o) {
    struct part p = {.name = "backup_folder", .mark = mark_none()};
    if (model_has(o->state, p.name) || !(c->world ? val_get(val_get(c->world, "state"), p.name) : c->site->backups))
        return;
    if (is_emergency(o)) {
        o->skipped = "quorate checks the backups only while each layer has its quorum";
        return;
    }
    p.probe = library_get(c->lib, "docker.backup_folder", DEF_PROBE, mark_none(), c->err);
    if (!p.probe)
        return;
    o->decls[o->n] = o->parts[o->n].part = p;
    answer(c, o->state, &o->parts[o->n++], c->site->backups);
}

static bool is_entry(const struct seen *s) {
    return s->part.cluster && s->part.cluster->is_health_entry;
}

static void observe_health(struct app *c, struct observed *o) {
    struct val *others = val_map_new(c->arena);
    for (const struct seen *s = o->parts; s < o->parts + o->n; s++)
        if (s->how == SEEN_PROBED || s->how == SEEN_UNOBSERVED)
            val_map_set(c->arena, others, s->part.name, s->val ? s->val : val_null());
    const struct val *values = health_read(c, others);
    for (struct seen *s = o->parts; s < o->parts + o->n; s++) {
        const struct val *v = val_get(values, s->part.name);
        if (!is_entry(s) || s->how == SEEN_ABSENT)
            continue;
        v = v ? v : val_unobserved(c->arena, "interrupted");
        s->why = val_unobserved_why(v);
        s->how = s->why ? SEEN_UNOBSERVED : SEEN_PROBED;
        s->val = s->why ? NULL : v;
        model_set(o->state, s->part.name, v);
        runner_remember(c->runner, c->arena, &s->part, NULL, v);
    }
}

struct observed observe_all(struct app *c, const struct advisor *ad, bool for_plans) {
    struct choice *choices;
    const size_t n = choose(c, ad, &choices);
    const struct def *const *families;
    struct err *faults = err_new(c->arena);
    (void)family_all(c->lib, &families, faults);
    for (const struct diag *d = faults->first; d; d = d->next)
        if (d->severity == SEV_ERROR)
            err_warn(c->err, d->mark, "broken-definition", "quorate ignores the declaration of a family: %s", d->message);
    struct seen *all = arena_array(c->arena, struct seen, n + 1);
    bool is_described = false; /* the site says what it is, so no plan needs the probes of other systems */
    for (size_t i = 0; i < c->site->nnodes; i++)
        is_described |= c->site->nodes[i].ssh != NULL;
    for (size_t i = 0; for_plans && i < n && !is_described; i++)
        is_described = !absent(c, &choices[i], false);
    for (size_t i = 0; i < n; i++) {
        const char *why = absent(c, &choices[i], for_plans && (choices[i].is_read_by_site || !is_described));
        all[i] = (struct seen){.part = choices[i].part, .why = why, .how = why ? SEEN_ABSENT : SEEN_UNASKED};
    }
    struct observed o = {.state = model_new(c->sandbox), .parts = arena_array(c->arena, struct seen, n + 1),
                         .decls = arena_array(c->arena, struct part, n + 1)};
    for (size_t i = 0; i < n; i++) {
        const bool is_left_out = all[i].part.cluster && !is_entry(&all[i]) && !advisor_covers(ad, all[i].part.name);
        if (is_left_out || is_foreign(c, all, n, &all[i]))
            continue;
        choices[o.n] = choices[i];
        o.decls[o.n] = all[i].part;
        struct seen *s = &o.parts[o.n++];
        *s = all[i];
        if (s->how != SEEN_ABSENT && !s->part.with && !is_entry(s))
            answer(c, o.state, s, NULL);
    }
    for (size_t i = 0; i < o.n; i++)
        if (o.parts[i].how != SEEN_ABSENT && o.parts[i].part.with)
            ask_with(c, &o, &o.parts[i], choices[i].rb);
    observe_health(c, &o);
    observe_backups(c, &o);
    return o;
}
