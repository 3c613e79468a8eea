#define _GNU_SOURCE /* qsort_r */
#include "plan/advise.h"

#include "plan/memo.h"
#include "runbook/reading.h"
#include "runbook/site/system.h"
#include "value/suggest.h"

#include <stdlib.h>
#include <string.h>

struct entry {
    const char *name, *layer;
    const char *cluster;      /* as for --cluster, or NULL */
    bool is_ambiguous;        /* the runbook fits several clusters, so it needs `cluster` */
    const struct runbook *rb; /* NULL: the runbook has errors */
    const char *fault;        /* the first error, if rb is NULL */
    bool head; /* runbook_load_head has loaded rb, so rb is incomplete */
};

struct advisor {
    struct loader *ld;
    struct advise_scope scope;
    struct entry *entries; /* sorted by layer, then by name */
    size_t n;
    const struct runbook **good;
    size_t ngood;
};

const char *advice_kind_name(enum advice_kind k) {
    static const char *const names[] = {"applies", "not", "untold", "anytime", "broken"};
    return names[k];
}

const struct val *advice_fix(struct arena *a, const struct advice *advice) {
    const struct val *fix = fix_for(a, advice->name);
    return advice->rb && advice->rb->chosen_cluster ? val_map_with(a, fix, "cluster", val_str(a, advice->rb->chosen_cluster))
        : fix;
}

/* ---- layers ---- */

static const char *layer_of(struct library *lib, const struct runbook *rb) {
    const char *layer = NULL;
    const size_t family = strcspn(rb->name, "/");
    if (rb->cluster)
        return rb->cluster->name;
    for (size_t i = 0; i < rb->nparts; i++)
        if (strlen(rb->parts[i].name) == family && !strncmp(rb->parts[i].name, rb->name, family))
            return rb->parts[i].name;
        else if (!layer || layer_cmp(lib, rb->parts[i].name, layer) > 0)
            layer = rb->parts[i].name;
    return layer;
}

static int by_layer(const void *a, const void *b, void *lib) {
    const struct entry *x = a, *y = b;
    const int c = layer_cmp(lib, x->layer, y->layer);
    return c ? c : strcmp(x->name, y->name);
}

/* ---- loading ---- */

static const char *first_fault(struct arena *a, const struct err *err) {
    for (const struct diag *d = err->first; d; d = d->next) {
        if (d->severity != SEV_ERROR)
            continue;
        if (!d->mark.src)
            return arena_strdup(a, d->message);
        if (!d->mark.line)
            return arena_printf(a, "%s: %s", d->mark.src->name, d->message);
        return arena_printf(a, "%s:%u:%u: %s", d->mark.src->name, d->mark.line, d->mark.col, d->message);
    }
    return "the runbook cannot be read";
}

static void entry_load(struct loader *ld, struct entry *e, bool head) {
    struct err *faults = err_new(ld->arena);
    e->head = head;
    const char *outer = ld->cluster;
    ld->cluster = e->cluster;
    const bool ok = (head ? runbook_load_head : runbook_load)(ld, e->name, mark_none(), &e->rb, faults);
    ld->cluster = outer;
    e->is_ambiguous = cluster_is_ambiguous(faults);
    if (ok) {
        e->layer = layer_of(ld->lib, e->rb);
        return;
    }
    err_sort(faults);
    e->rb = NULL;
    e->fault = first_fault(ld->arena, faults);
}

bool advisor_covers(const struct advisor *ad, const char *cluster) {
    return !ad->scope.clusters || map_get(ad->scope.clusters, cluster);
}

static void add_entries(struct advisor *ad, const char *name, bool head) {
    const struct site *site = ad->ld->site;
    const struct system *system = system_of_runbook(ad->ld, name);
    struct entry e = {.name = name};
    if (system && !site_uses_system(site, system->name))
        return;
    const char *file = arena_printf(ad->ld->arena, "runbooks/%s.yaml", name);
    if (!system && ad->scope.has_only_systems && files_is_embedded(ad->ld->files, file))
        return;
    entry_load(ad->ld, &e, head);
    const size_t before = ad->n;
    bool is_helper = e.rb && e.rb->helper;
    for (size_t i = 0; e.is_ambiguous && i < site->nclusters; i++) {
        struct entry own = {.name = name, .cluster = site->clusters[i].name};
        if (!advisor_covers(ad, own.cluster))
            continue;
        entry_load(ad->ld, &own, head);
        is_helper |= own.rb && own.rb->helper;
        if (own.rb && !is_helper)
            ad->entries[ad->n++] = own;
    }
    if (ad->n == before && !is_helper)
        ad->entries[ad->n++] = e;
}

static struct advisor *load(struct loader *ld, struct advise_scope scope, bool head) {
    struct advisor *ad = arena_new_of(ld->arena, struct advisor);
    const char *const *names;
    ad->ld = ld;
    ad->scope = scope;
    const size_t n = runbook_names(ld, &names);
    const size_t most = n * (ld->site && ld->site->nclusters ? ld->site->nclusters : 1);
    ad->entries = arena_array(ld->arena, struct entry, most + 1);
    ad->good = arena_array(ld->arena, const struct runbook *, most + 1);
    for (size_t i = 0; i < n; i++)
        add_entries(ad, names[i], head);
    qsort_r(ad->entries, ad->n, sizeof *ad->entries, by_layer, ld->lib);
    for (size_t i = 0; i < ad->n; i++)
        if (ad->entries[i].rb && !runbook_has_readings(ad->entries[i].rb, false)) /* a reading runs only for its own runbook */
            ad->good[ad->ngood++] = ad->entries[i].rb;
    return ad;
}

struct advisor *advise_load(struct loader *ld) {
    return load(ld, (struct advise_scope){0}, false);
}

struct advisor *advise_load_within(struct loader *ld, struct advise_scope scope) {
    return load(ld, scope, false);
}

struct advisor *advise_load_heads(struct loader *ld) {
    return load(ld, (struct advise_scope){0}, true);
}

size_t advise_runbooks(const struct advisor *ad, const struct runbook *const **ret) {
    *ret = ad->good;
    return ad->ngood;
}

/* ---- whether a runbook applies in a state ---- */

static const char *part_missing(struct arena *a, const struct runbook *rb, const struct advise_spec *spec) {
    for (size_t i = 0; i < rb->nparts; i++) {
        const struct part *p = &rb->parts[i];
        if (p->reading && !model_has(spec->state, p->name))
            return "only its plan runs its readings";
        if (!model_has(spec->state, p->name))
            return arena_printf(a, "state.%s was not observed", p->name);
        for (size_t k = 0; !p->reading && spec->parts && k < spec->nparts; k++) {
            const struct part *was = &spec->parts[k];
            if (!strcmp(was->name, p->name) && was->probe != p->probe)
                return arena_printf(a, "the runbook needs state.%s from the probe %s, but the probe %s was used", p->name, p->probe->name,
                                    was->probe->name);
        }
    }
    return NULL;
}

/* Computes the inputs without running a probe. Returns NULL after an error. */
static struct bind *bind_offline(struct arena *a, const struct advisor *ad, const struct runbook *rb,
                                 const struct advise_spec *spec, struct err *err) {
    const struct site *site = ad->ld->site;
    const struct val *given = site ? val_get(site->inputs, rb->name) : NULL;
    const struct bind_spec bs = {.ld = ad->ld, .rb = rb, .given = given,
                                 .state = (struct model *)(uintptr_t)spec->state, /* the state does not change, because bind_observed is not called */
                                 .site = spec->site, .run = spec->run, .lenient = true};
    struct bind *b = bind_new(a, &bs);
    const struct bind_want *wants;
    size_t n;
    return bind_step(b, &wants, &n, err) == BIND_DONE ? b : NULL;
}

static void judge(struct arena *a, const struct advisor *ad, const struct runbook *rb, const struct advise_spec *spec,
                  struct advice *ret) {
    ret->kind = ADVICE_UNTOLD;
    ret->message = part_missing(a, rb, spec);
    if (ret->message)
        return;
    struct err *faults = err_new(a);
    const struct bind *b = bind_offline(a, ad, rb, spec, faults);
    struct plan_check *checks = NULL;
    size_t n = 0;
    if (b) {
        faults = err_new(a); /* an error in an input only matters if a precondition reads this input */
        const struct scope sc = bind_scope(b);
        if (!plan_checks(a, ad->ld, rb, false, &sc, KNOWN_PROBED, &checks, &n, faults))
            b = NULL;
    }
    if (!b) {
        ret->message = first_fault(a, faults);
        return;
    }
    ret->kind = ADVICE_APPLIES;
    for (size_t i = 0; i < n; i++) {
        if (!checks[i].held && !checks[i].untold) { /* one false check excludes the runbook, even if other checks lack a fact */
            ret->kind = ADVICE_NOT;
            ret->message = checks[i].message;
            ret->fixes = checks[i].fixes;
            return;
        }
        if (checks[i].untold && ret->kind == ADVICE_APPLIES) {
            ret->kind = ADVICE_UNTOLD;
            ret->message = checks[i].untold;
        }
    }
}

static struct advice advise_entry(struct arena *a, struct arena *scratch, const struct advisor *ad, const struct entry *e,
                                  const struct advise_spec *spec) {
    struct advice out = {.name = e->name, .layer = e->layer, .rb = e->rb, .kind = ADVICE_ANYTIME, .title = e->rb ? e->rb->title : NULL};
    if (!e->rb) {
        out.kind = ADVICE_BROKEN;
        out.message = e->fault;
    } else if (e->rb->nrequires + e->rb->npre) {
        judge(scratch, ad, e->rb, spec, &out);
        if (e->rb->routine && out.kind == ADVICE_APPLIES)
            out.kind = ADVICE_ANYTIME;
        out.message = out.message ? arena_strdup(a, out.message) : NULL;
        out.fixes = out.fixes ? val_copy(a, out.fixes) : NULL;
    }
    return out;
}

static struct advice recall_entry(struct arena *a, struct arena *scratch, const struct advisor *ad, size_t i,
                                  const struct advise_spec *spec) {
    struct memo *m = spec->memo;
    const struct entry *e = &ad->entries[i];
    m->advice = m->advice ? m->advice : arena_array(m->arena, struct advice *, ad->n);
    for (size_t k = 0; e->rb && k < e->rb->nparts; k++)
        if (val_get(m->changed, e->rb->parts[k].name)) {
            m->advice[i] = NULL;
            return advise_entry(a, scratch, ad, e, spec);
        }
    if (!m->advice[i]) {
        m->advice[i] = arena_new_of(m->arena, struct advice);
        *m->advice[i] = advise_entry(m->arena, scratch, ad, e, spec);
    }
    return *m->advice[i];
}

struct advice *advise_on(struct arena *a, const struct advisor *ad, const struct advise_spec *spec, size_t *ret_n) {
    struct advice *list = arena_array(a, struct advice, ad->n + 1);
    struct arena *scratch = arena_new();
    for (size_t i = 0; i < ad->n; i++)
        list[i] = spec->memo ? recall_entry(a, scratch, ad, i, spec) : advise_entry(a, scratch, ad, &ad->entries[i], spec);
    arena_free(scratch);
    *ret_n = ad->n;
    return list;
}

static bool reads_inputs(const struct expr *e) {
    for (size_t i = 0; i < e->nrefs; i++)
        if (!strcmp(e->refs[i].names[0], "inputs") || !strcmp(e->refs[i].names[0], "vars"))
            return true;
    return false;
}

/* Returns true only if `judge` would certainly not return ADVICE_APPLIES. This check is fast, because it skips the preconditions that read inputs. */
static bool surely_not(struct arena *a, const struct advisor *ad, const struct runbook *rb, const struct advise_spec *spec) {
    const struct scope sc = {.lib = ad->ld->lib, .state = spec->state, .site = spec->site, .run = spec->run};
    if (part_missing(a, rb, spec))
        return true;
    for (size_t i = 0; i < rb->npre; i++) {
        struct call_signal sig = {0};
        bool held = true;
        if (!reads_inputs(rb->pre[i].expr) && expr_test(ad->ld->sandbox, rb->pre[i].expr, &sc, a, &held, &sig, err_new(a)) == CALL_OK && !held)
            return true;
    }
    return false;
}

static bool applies(struct arena *a, const struct advisor *ad, const struct entry *e, const struct advise_spec *spec) {
    struct advice out = {.kind = ADVICE_ANYTIME};
    if (!e->rb || e->rb->routine || !(e->rb->nrequires + e->rb->npre) || surely_not(a, ad, e->rb, spec))
        return false;
    judge(a, ad, e->rb, spec, &out);
    return out.kind == ADVICE_APPLIES;
}

size_t advise_names(struct arena *a, struct advisor *ad, const struct advise_spec *spec, const char *const **ret) {
    const char **names = arena_array(a, const char *, ad->n + 1);
    struct arena *scratch = arena_new();
    size_t k = 0;
    for (size_t i = 0; i < ad->n; i++) {
        struct entry *e = &ad->entries[i];
        bool yes = applies(scratch, ad, e, spec);
        if (yes && e->head) { /* loads the whole runbook, because its steps may have errors, or may need more parts of the state */
            entry_load(ad->ld, e, false);
            yes = applies(scratch, ad, e, spec);
        }
        if (yes)
            names[k++] = e->name;
    }
    arena_free(scratch);
    *ret = names;
    return k;
}
