#define _GNU_SOURCE /* qsort_r */
#include "plan/findings.h"

#include "base/clock.h"
#include "plan/memo.h"
#include "runbook/site/health.h"
#include "runbook/site/system.h"
#include "value/suggest.h"

#include <stdlib.h>
#include <string.h>

struct look {
    struct arena *arena;
    struct loader *ld;
    const struct model *state;
    const struct advice *all;
    size_t nall;
    struct memo *memo;
    struct err *err;
    struct findings *to;
    struct val *unchecked;
    struct finding *list;
    size_t n, cap;
};

/* ---- definitions ---- */

/* Returns the layer of a definition. The layer is the highest part of the state that the definition reads. If a finding reads the part of its own family, such
 * as state.db for db.no_quorum, that part is the layer.
 * *ret_there: true if quorate has observed all parts that the definition reads. */
static const char *layer_of(const struct look *k, const struct def *d, bool *ret_there) {
    const struct val *needs = val_get(d->decl, "needs");
    const char *layer = NULL;
    *ret_there = val_len(needs) > 0;
    for (size_t i = 0; i < val_len(needs); i++) {
        const char *part = val_cstr(val_at(needs, i));
        *ret_there &= part && model_is_observed(k->state, part);
        if (part && (!layer || layer_cmp(k->ld->lib, part, layer) > 0))
            layer = part;
    }
    return d->kind == DEF_FINDING && names_has(needs, d->family) ? d->family : layer;
}

/* The results of the function of a finding or a capability. */
struct answer {
    bool is_there; /* see layer_of. Otherwise the function was not called */
    const char *layer;
    const char *failure; /* why the call has failed, or NULL */
    const struct val *first, *second;
};

static const struct answer *call(const struct look *k, const struct def *d, struct arena *a) {
    struct answer *r = arena_new_of(a, struct answer);
    r->layer = layer_of(k, d, &r->is_there);
    if (!r->is_there)
        return r;
    struct call_signal sig = {0};
    struct err *faults = err_new(a);
    const enum def_fn fn = d->kind == DEF_FINDING ? FN_WHEN : FN_HOLDS;
    const enum call_result result = model_call(k->state, d, fn, NULL, 0, a, &r->first, &r->second, &sig, faults);
    if (result == CALL_ERROR && faults->first)
        r->failure = faults->first->message;
    else if (result != CALL_OK)
        r->failure = sig.text ? arena_strdup(a, sig.text) : "the reason is unknown";
    return r;
}

/* A site's definition can read parts that it does not declare, so the memo does not keep its answer. */
static const struct answer *ask(const struct look *k, const struct def *d) {
    struct memo *m = k->memo;
    if (!m || d->own)
        return call(k, d, k->arena);
    m->answers = m->answers ? m->answers : map_new(m->arena);
    const struct answer **kept = map_get(m->answers, d->name);
    if (!kept)
        map_put(m->answers, d->name, kept = arena_new_of(m->arena, const struct answer *));
    const struct val *needs = val_get(d->decl, "needs");
    bool has_changed = false;
    for (size_t i = 0; i < val_len(needs); i++)
        has_changed |= val_cstr(val_at(needs, i)) && val_get(m->changed, val_cstr(val_at(needs, i)));
    if (has_changed) {
        *kept = NULL;
        return call(k, d, k->arena);
    }
    return *kept = *kept ? *kept : call(k, d, m->arena);
}

/* Loads all definitions of a kind. Adds a warning for each definition with errors. */
static size_t defs_of(struct look *k, enum def_kind kind, const struct def *const **ret) {
    size_t n = 0;
    struct err *faults = err_new(k->arena);
    (void)library_of_kind(k->ld->lib, kind, ret, &n, faults);
    for (const struct diag *d = faults->first; d; d = d->next)
        if (d->severity == SEV_ERROR)
            err_warn(k->err, d->mark, "broken-definition", "a %s was not checked: %s", def_kind_name(kind), d->message);
    return n;
}

/* ---- capabilities ---- */

static void check_capabilities(struct look *k) {
    const struct def *const *defs;
    const size_t n = defs_of(k, DEF_CAPABILITY, &defs);
    k->to->conditions = arena_array(k->arena, struct condition, n + 1);
    for (size_t i = 0; i < n; i++) {
        const struct answer *r = ask(k, defs[i]);
        if (!r->is_there)
            continue;
        struct condition c = {.def = defs[i], .layer = r->layer, .unchecked = r->failure != NULL};
        c.holds = !r->failure && val_is(r->first, VAL_BOOL) && r->first->boolean;
        c.unneeded = !r->failure && (!r->first || val_is_null(r->first));
        if (!c.holds)
            c.why = r->failure ? r->failure : val_cstr(r->second) ? val_cstr(r->second) : "the capability does not hold";
        k->to->conditions[k->to->nconditions++] = c;
    }
}

/* ---- findings ---- */

static const struct val *list_repairs(struct arena *a, const struct val *fixes) {
    struct val *repairs = val_list_new(a);
    for (size_t i = 0; i < val_len(fixes); i++) {
        const struct val *fix = val_at(fixes, i), *inputs = val_get(fix, "inputs");
        const struct val *repair = val_map_with(a, NULL, "runbook", val_get(fix, "runbook"));
        val_list_add(a, repairs, val_len(inputs) ? val_map_with(a, repair, "inputs", inputs) : repair);
    }
    return repairs;
}

static void add(struct look *k, const struct def *d, struct finding f) {
    f.def = d;
    f.is_application = is_health_entry(k->ld->site, f.layer);
    f.repairs = list_repairs(k->arena, val_len(f.fixes) ? f.fixes : f.advice.fixes);
    *arena_push(k->arena, k->list, k->n, k->cap) = f;
}

/* Adds each of the fix's `offered_inputs` that its runbook declares, and gives its `member` to the first input of the type node.
 * Returns NULL if the runbook cannot take the member, unless the fix says that it `is_default`. */
static const struct val *take_offered_inputs(const struct look *k, const struct val *fix) {
    const struct val *offered = val_get(fix, "offered_inputs"), *inputs = val_get(fix, "inputs");
    const struct runbook *rb = NULL;
    const struct val *member = val_get(fix, "member");
    if (!val_is(offered, VAL_MAP) && !member)
        return fix;
    if (!runbook_load_for(k->ld, val_get_str(fix, "runbook", ""), val_get_str(fix, "cluster", NULL), &rb, err_new(k->arena)))
        rb = NULL;
    for (size_t i = 0; rb && i < rb->ninputs; i++) {
        const struct val *v = val_get(offered, rb->inputs[i].name);
        if (member && !strcmp(rb->inputs[i].type, "node")) {
            v = member;
            member = NULL;
        }
        inputs = v ? val_map_with(k->arena, inputs, rb->inputs[i].name, v) : inputs;
    }
    if (rb && member && !val_get_bool(fix, "is_default", false))
        return NULL;
    struct val *taken = val_map_new(k->arena);
    for (size_t i = 0; i < val_len(fix); i++)
        if (fix->map.pairs[i].val != offered && strcmp(fix->map.pairs[i].key, "member") != 0 &&
            strcmp(fix->map.pairs[i].key, "is_default") != 0)
            val_map_set(k->arena, taken, fix->map.pairs[i].key, fix->map.pairs[i].val);
    return inputs ? val_map_with(k->arena, taken, "inputs", inputs) : taken;
}

/* fix: a map, a list of maps or NULL. Returns false if a fix is malformed. */
static bool take_fixes(const struct look *k, const struct val *fix, const struct def *d, const struct val **ret) {
    struct val *fixes = val_list_new(k->arena);
    for (size_t i = 0; i < (val_is(fix, VAL_LIST) ? val_len(fix) : fix != NULL); i++) {
        const struct val *one = val_is(fix, VAL_LIST) ? val_at(fix, i) : fix;
        if (!fix_is_valid(one))
            return false;
        one = take_offered_inputs(k, fix_for_cluster(k->arena, k->ld, one, d->family));
        if (!one)
            continue;
        const char *name = val_get_str(one, "runbook", "");
        if (files_has(k->ld->files, arena_printf(k->arena, "runbooks/%s.yaml", name)))
            val_list_add(k->arena, fixes, one);
        else
            err_warn(k->err, mark_none(), "unknown-runbook", "the finding %s suggests the runbook '%s', which does not exist",
                     d->name, name);
    }
    *ret = fixes;
    return true;
}

/* Adds one entry from the result of `when`. Returns false if the entry is malformed. */
static bool add_entry(struct look *k, const struct def *d, const char *layer, const struct val *v) {
    const char *severity = val_get_str(v, "severity", val_get_str(d->decl, "severity", "fault"));
    struct finding f = {.code = d->name, .layer = layer, .fault = strcmp(severity, "warning") != 0, .what = val_get_str(v, "what", NULL),
                        .evidence = val_get(v, "evidence"), .advice.text = val_get_str(v, "advice", NULL)};
    f.is_cause = val_get_bool(d->decl, "is_cause", false);
    f.is_choice = val_get_bool(d->decl, "is_choice", false);
    f.only_before_loss = val_get_bool(v, "only_before_loss", false);
    f.explains = f.fault && val_len(val_get(v, "explains")) ? val_get(v, "explains") : NULL;
    f.is_cause |= f.explains != NULL;
    f.keeps_working = !val_get_bool(v, "is_outage", true);
    f.is_lasting = val_get_bool(v, "is_lasting", false);
    f.awaits = val_get_str(val_get(v, "wait"), "text", NULL);
    f.patience_ms = duration_or(val_get_str(val_get(v, "wait"), "timeout", NULL), 0);
    const struct val *advice = val_get(v, "advice");
    if (val_is(advice, VAL_MAP)) {
        f.advice.text = val_get_str(advice, "text", "");
        if (val_len(val_get(advice, "fix")) && !take_fixes(k, val_get(advice, "fix"), d, &f.advice.fixes))
            return false;
    }
    if (!f.what || (f.evidence && !val_is(f.evidence, VAL_LIST)) || !take_fixes(k, val_get(v, "fix"), d, &f.fixes) ||
        !take_fixes(k, val_get(v, "alternatives"), d, &f.alternatives))
        return false;
    const struct val *first_try = val_get(v, "first_try");
    if (first_try) {
        struct finding *own = arena_new_of(k->arena, struct finding);
        *own = (struct finding){.evidence = val_get(first_try, "evidence"),
                                .advice.text = val_get_str(first_try, "advice", NULL),
                                .only_before_loss = val_get_bool(first_try, "only_before_loss", false)};
        if (!take_fixes(k, val_get(first_try, "fix"), d, &own->fixes) ||
            !take_fixes(k, val_get(first_try, "alternatives"), d, &own->alternatives))
            return false;
        f.first_try = own;
    }
    f.has_own_advice = f.advice.text != NULL;
    add(k, d, f);
    return true;
}

static void look_for(struct look *k, const struct def *d) {
    const struct answer *r = ask(k, d);
    const struct val *found = r->first, *unchecked = r->second;
    if (!r->is_there)
        return;
    if (r->failure) {
        val_map_set(k->arena, k->to->failed, d->name, val_null());
        val_list_add(k->arena, k->unchecked,
                     val_printf(k->arena, "%s: %s", val_get_str(d->decl, "summary", d->name), r->failure));
        return;
    }
    for (size_t i = 0; i < val_len(unchecked) && val_is(unchecked, VAL_LIST); i++)
        val_list_add(k->arena, k->unchecked, val_at(unchecked, i));
    bool fits = !found || val_is_null(found) || (val_is(found, VAL_BOOL) && !found->boolean) || val_is(found, VAL_LIST) || (val_is(found, VAL_MAP) && !val_len(found));
    for (size_t i = 0; fits && val_is(found, VAL_LIST) && i < val_len(found); i++)
        fits = add_entry(k, d, r->layer, val_at(found, i));
    if (!fits)
        err_warn(k->err, mark_whole(d->src), "wrong-type", "%s was not checked completely: 'when' must return a list of maps with `what`. See quorate doc finding", d->name);
}

/* ---- failed capabilities that no finding explains ---- */

static bool is_quorum(const struct condition *c) {
    const char *dot = strrchr(c->def->name, '.');
    return dot && !strcmp(dot, ".quorum");
}

/* Whether another capability of the same layer describes the fault better. A lost quorum has priority, because a lost quorum causes other faults. */
static bool is_repeated(const struct findings *to, size_t i) {
    const struct condition *c = &to->conditions[i];
    for (size_t n = 0; n < to->nconditions; n++) {
        const struct condition *o = &to->conditions[n];
        if (n != i && !o->holds && !o->unchecked && !strcmp(o->layer, c->layer) && (is_quorum(o) || (n < i && !is_quorum(c))))
            return true;
    }
    return false;
}

static const struct val *repairs_of(const struct look *k, const char *layer) {
    struct val *fixes = val_list_new(k->arena);
    for (size_t i = 0; i < k->nall; i++)
        if (k->all[i].kind == ADVICE_APPLIES && k->all[i].layer && !strcmp(k->all[i].layer, layer))
            val_list_add(k->arena, fixes, advice_fix(k->arena, &k->all[i]));
    return fixes;
}

/* Returns the reason why a capability does not hold. The text includes the name of the layer. */
static const char *named(const struct look *k, const struct condition *c) {
    const bool has_name = val_get_bool(c->def->decl, "names_layer", false);
    return has_name ? c->why : arena_printf(k->arena, "%s: %s", layer_name(k->ld->lib, c->layer), c->why);
}

static void add_conditions(struct look *k) {
    struct findings *to = k->to;
    const size_t before = k->n;
    for (size_t i = 0; i < to->nconditions; i++) {
        const struct condition *c = &to->conditions[i];
        bool explained = false;
        for (size_t n = 0; n < before; n++)
            explained |= k->list[n].fault && !strcmp(k->list[n].layer, c->layer);
        if (c->holds || c->unneeded || explained)
            continue;
        if (c->unchecked)
            val_list_add(k->arena, k->unchecked, val_printf(k->arena, "%s: %s", val_get_str(c->def->decl, "summary", c->def->name), c->why));
        else if (!is_repeated(to, i))
            add(k, c->def, (struct finding){.code = c->def->name, .layer = c->layer, .fault = true, .what = named(k, c),
                                            .fixes = repairs_of(k, c->layer)});
    }
}

/* ---- the result ---- */

/* Whether the layer of this fault has stopped its work. Only this function decides it. */
static bool is_outage(const struct look *k, const struct finding *f) {
    if (site_cluster(k->ld->site, f->layer)) {
        struct err *quiet = err_new(k->arena);
        const char *name = arena_printf(k->arena, "%s.has_outage", f->layer);
        const struct def *d = library_get(k->ld->lib, name, DEF_FUNC, mark_none(), quiet);
        const struct val *v = NULL;
        const bool is_known = d && model_call_on_part(k->state, d, f->layer, k->arena, &v, quiet) == CALL_OK;
        return !is_known || !val_is(v, VAL_BOOL) || v->boolean;
    }
    bool has_quorum = false;
    for (const struct condition *c = k->to->conditions; c < k->to->conditions + k->to->nconditions; c++)
        has_quorum |= is_quorum(c) && c->holds && !strcmp(c->layer, f->layer);
    const bool is_system = layer_exists(k->ld->lib, f->layer); /* an old backup is not an outage */
    return !f->keeps_working && val_get_bool(f->def->decl, "is_outage", is_system && !has_quorum);
}

/* Gives a layer the place just before another one, unless it comes earlier. */
static void move_before(struct look *k, const char *layer, const char *other, bool is_urgent) {
    for (struct finding *f = k->list; f < k->list + k->n; f++) {
        const bool is_later = is_urgent != f->is_urgent ? is_urgent : layer_cmp(k->ld->lib, f->place, other) > 0;
        if (is_later && !strcmp(f->layer, layer)) {
            f->place = other;
            f->is_urgent = is_urgent;
        }
    }
}

static void describe_layers(struct look *k) {
    struct map *outages = map_new(k->arena), *faulty = map_new(k->arena), *needs = map_new(k->arena);
    for (size_t i = 0; i < k->n; i++) {
        const struct finding *f = &k->list[i];
        if (f->fault && !map_get(outages, f->layer) && is_outage(k, f))
            map_put(outages, f->layer, k);
        if (f->fault)
            map_put(faulty, f->layer, k);
        if (!map_get(needs, f->layer)) {
            map_put(needs, f->layer, map_new(k->arena));
            layer_add_needs(k->ld->lib, f->layer, map_get(needs, f->layer));
        }
    }
    for (size_t i = 0; i < k->n; i++) {
        struct finding *f = &k->list[i];
        f->is_outage = map_get(outages, f->layer) != NULL;
        f->is_urgent = f->is_outage;
        f->place = f->layer;
        f->needs = map_get(needs, f->layer);
    }
    for (const struct finding *f = k->list; f < k->list + k->n; f++)
        for (size_t i = 0; i < val_len(f->explains); i++) {
            const char *other = val_cstr(val_at(f->explains, i));
            if (other && map_get(faulty, other))
                move_before(k, f->layer, other, map_get(outages, other) != NULL);
        }
}

static int by_layer(const void *a, const void *b, void *lib) {
    const struct finding *x = a, *y = b;
    if (x->is_urgent != y->is_urgent)
        return y->is_urgent - x->is_urgent;
    const int place = layer_cmp(lib, x->place, y->place), own = !strcmp(x->place, x->layer) - !strcmp(y->place, y->layer);
    if (place || own)
        return place ? place : own;
    const int layer = layer_cmp(lib, x->layer, y->layer), file = strcmp(x->def->file, y->def->file);
    if (layer || x->fault != y->fault)
        return layer ? layer : y->fault - x->fault;
    return file ? file : (x->def->at > y->def->at) - (x->def->at < y->def->at);
}

struct findings findings_look(struct arena *a, struct loader *ld, const struct model *state, const struct advice *all,
                              size_t nall, struct memo *memo, struct err *err) {
    struct findings to = {.failed = val_map_new(a)};
    struct look k = {.arena = a, .ld = ld, .state = state, .all = all, .nall = nall, .memo = memo, .err = err, .to = &to,
                     .unchecked = val_list_new(a)};
    const struct def *const *defs;
    const size_t n = defs_of(&k, DEF_FINDING, &defs);
    check_capabilities(&k);
    for (size_t i = 0; i < n; i++)
        look_for(&k, defs[i]);
    add_conditions(&k);
    describe_layers(&k);
    if (k.n)
        qsort_r(k.list, k.n, sizeof *k.list, by_layer, ld->lib);
    to.list = k.list ? k.list : arena_new_of(a, struct finding);
    to.n = k.n;
    to.unchecked = k.unchecked;
    return to;
}

struct findings findings_in(struct arena *a, struct loader *ld, const struct val *parts, const struct val *values) {
    struct model *state = model_new(ld->sandbox);
    for (size_t i = 0; i < val_len(parts); i++)
        if (val_get(values, parts->map.pairs[i].key))
            model_set(state, parts->map.pairs[i].key, val_get(values, parts->map.pairs[i].key));
    const struct findings found = findings_look(a, ld, state, NULL, 0, NULL, err_new(a));
    model_free(state);
    return found;
}

const struct finding *findings_outage(const struct findings *all) {
    for (const struct finding *f = all->list; f < all->list + all->n; f++)
        if (f->fault && f->is_outage && !f->is_application)
            return f;
    return NULL;
}

struct remedy finding_advice(const struct finding *f) {
    return f->advice.text ? f->advice : f->refusal;
}

bool finding_has_command(const struct finding *f) {
    return f->is_accepted || val_len(f->advice.fixes) || val_len(f->refusal.fixes);
}

const struct finding *findings_blocker(const struct findings *all, const struct finding *f) {
    for (const struct finding *below = all->list; map_count(f->needs) && below < f && below->is_urgent; below++)
        if (below->is_outage && map_get(f->needs, below->layer))
            return below;
    return NULL;
}

/* In an outage, the command of a later fault is a detour. */
static int priority_of(const struct finding *f) {
    if (f->is_accepted)
        return 3 + f->is_cause;
    if (f->is_cause && (f->has_own_advice || finding_has_command(f)))
        return 2;
    return !f->is_outage && finding_has_command(f);
}

const struct finding *findings_first_in(const struct findings *all, const char *layer) {
    const struct finding *first = NULL;
    for (const struct finding *f = all->list; f < all->list + all->n; f++)
        if (f->fault && !strcmp(f->layer, layer) && (!first || priority_of(f) > priority_of(first)))
            first = f;
    return first;
}

const struct finding *findings_first(const struct findings *all) {
    const struct finding *fault = NULL, *warning = NULL;
    for (const struct finding *f = all->list; f < all->list + all->n; f++) {
        if (!f->fault && f->is_accepted && (!warning || f->is_cause > warning->is_cause))
            warning = f;
        if (!f->fault || (f > all->list && !strcmp(f[-1].layer, f->layer)))
            continue;
        const struct finding *first = findings_first_in(all, f->layer);
        if (finding_has_command(first) && !findings_blocker(all, first))
            return first;
        if (!fault || (fault->is_application && !first->is_application && !findings_blocker(all, first)))
            fault = first;
    }
    return fault ? fault : warning;
}

bool finding_waits_for(const struct finding *f, const struct finding *first) {
    if (!first || !first->fault || !strcmp(f->layer, first->layer))
        return false;
    return !f->fault || (f > first && finding_has_command(first));
}
