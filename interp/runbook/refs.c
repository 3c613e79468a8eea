#include "runbook/load.h"

#include "runbook/foreign.h"
#include "runbook/probe_schema.h"
#include "runbook/reading.h"
#include "runbook/site/clusters.h"
#include "runbook/vars.h"

#include <string.h>

static const char *const roots[] = {"inputs", "state", "steps", "item", "index", "site", "run"};
enum { nroots = sizeof roots / sizeof *roots };

/* The global names that all expressions can use. The sandbox defines them. */
static const char *const globals[] = {"count",  "take",  "sorted",   "any",      "all",      "quorum", "odd_at_most", "keys",
                                      "values", "map",   "filter",   "find",     "contains", "copy",   "math",        "string",
                                      "table",  "utf8",  "tostring", "tonumber", "type",     "select", "ipairs",      "pairs",
                                      "next",   "error", "assert",   "json",     "base64",   "list",   "seen",
                                      "suggest", "concat", "to_map", "unique", "sum", "trim", "lines", "split",
                                      "csv", "yaml", "seconds", "size", "is_list"};
enum { nglobals = sizeof globals / sizeof *globals };

static bool is_one(const char *word, const char *const *names, size_t n) {
    for (size_t i = 0; i < n; i++)
        if (!strcmp(names[i], word))
            return true;
    return false;
}

bool refs_is_global(const char *name) {
    return is_one(name, globals, nglobals);
}

/* ---- each root ---- */

static void check_inputs(const struct place *p, const struct expr_ref *r) {
    const struct runbook *rb = p->ld->rb;
    if (r->n < 2)
        return;
    const char **names = arena_array(p->ld->arena, const char *, rb->ninputs + 1);
    for (size_t i = 0; i < rb->ninputs; i++) {
        names[i] = rb->inputs[i].name;
        if (!strcmp(names[i], r->names[1]))
            return;
    }
    struct diag *d = err_add(p->ld->err, r->marks[1], "unknown-input", "the runbook has no input '%s'", r->names[1]);
    diag_keys(p->ld->err, d, r->names[1], names, rb->ninputs);
}

static const char **part_names(const struct loading *ld) {
    const char **names = arena_array(ld->arena, const char *, ld->rb->nparts + 1);
    for (size_t i = 0; i < ld->rb->nparts; i++)
        names[i] = ld->rb->parts[i].name;
    return names;
}

/* A drill has no key `state`, so it gets each part that has its own probe. */
static const struct part *find_part(struct loading *ld, const char *name, struct mark at) {
    const bool is_drill = ld->ld->made && ld->ld->made->doc == ld->rb->doc;
    if (is_drill && library_has(ld->ld->lib, arena_printf(ld->arena, "%s.cluster", name))) {
        struct val *names = val_list_new(ld->arena);
        val_list_add(ld->arena, names, val_str(ld->arena, name));
        parts_add(ld, names, at);
    }
    return runbook_part(ld->rb, name) ? runbook_part(ld->rb, name) : cluster_part_add(ld, name, at);
}

static const struct part *part_known(struct loading *ld, const char *name, struct mark at) {
    const struct runbook *rb = ld->rb;
    const struct part *part = find_part(ld, name, at);
    if (part || ld->broken_parts)
        return part;
    struct diag *d = err_add(ld->err, at, "unknown-state", "the runbook does not probe state.%s", name);
    diag_accepted(ld->err, d, name, part_names(ld), rb->nparts);
    if (!d->hint)
        diag_hint(ld->err, d, "declare this part with `state: { %s: { probe: … } }`", name);
    return NULL;
}

/* Gives advice if a condition reads an optional key of a probe from the site's library. If the key is missing, the condition can be true by mistake, because
 * `not nil` is true. Gives no advice for shipped probes, because the shipped runbooks handle missing values. */
static void advise_required(struct loading *ld, const struct def *probe, const struct val *schema, const char *name, struct mark at) {
    static const char *const scalars[] = {"boolean", "string", "integer", "number"};
    if (!probe->own || val_get(schema, "required") || !is_one(val_get_str(schema, "type", "any"), scalars, 4))
        return;
    const char *key = arena_printf(ld->arena, "%p", (const void *)schema);
    if (map_get(ld->advised, key))
        return;
    map_put(ld->advised, key, ld);
    struct diag *d = err_advise(ld->err, at, "optional-key", "the probe %s can omit '%s', and this condition then reads nil", probe->name, name);
    diag_note(ld->err, d, "declare '%s' in %s with required = true. If the key can be missing, write required = false", name, probe->src->name);
}

/* Checks a path below `state`. names[0] is the part. If the probe of the part has a schema, the schema must have the other names.
 * marks has a position for each name. With one_mark, `marks` has a single position for all names.
 * condition: the path is read in a condition. */
static void check_path(struct loading *ld, const char *const *names, size_t n, const struct mark *marks, bool one_mark, bool condition) {
    const struct part *part = part_known(ld, names[0], marks[0]);
    const struct val *schema = part && part->probe ? val_get(part->probe->decl, "schema") : NULL;
    for (size_t i = 1; schema && i < n; i++) {
        const struct val *keys = val_get(schema, "keys"), *below = probe_schema_below(schema, names[i]);
        if (!strcmp(val_get_str(schema, "type", "any"), "any"))
            return;
        if (!below) {
            const char **accepted = arena_array(ld->arena, const char *, val_len(keys) + 1);
            for (size_t k = 0; k < val_len(keys); k++)
                accepted[k] = keys->map.pairs[k].key;
            struct diag *d = err_add(ld->err, marks[one_mark ? 0 : i], "unknown-state", "%s has no key '%s' in the schema of %s",
                                     i == 1 ? arena_printf(ld->arena, "state.%s", part->name) : names[i - 1], names[i], part->probe->name);
            diag_keys(ld->err, d, names[i], accepted, val_len(keys));
            return;
        }
        schema = below;
        if (condition && i == n - 1)
            advise_required(ld, part->probe, schema, names[i], marks[i]);
    }
}

static void check_state(const struct place *p, const struct expr_ref *r) {
    if (r->n > 1)
        check_path(p->ld, r->names + 1, r->n - 1, r->marks + 1, false, p->condition);
}

/* Checks that r->names[i] is one of n accepted names. */
static void check_word(const struct place *p, const struct expr_ref *r, size_t i, const char *const *names, size_t n) {
    if (r->n <= i || is_one(r->names[i], names, n))
        return;
    struct diag *d = err_add(p->ld->err, r->marks[i], "unknown-field", "'%s' has no field '%s'", r->names[i - 1], r->names[i]);
    diag_accepted(p->ld->err, d, r->names[i], names, n);
}

static void check_setting(const struct place *p, const struct expr_ref *r) {
    const struct val *settings = p->ld->ld->site ? p->ld->ld->site->values : NULL;
    const char **names = arena_array(p->ld->arena, const char *, val_len(settings) + 1);
    for (size_t i = 0; i < val_len(settings); i++)
        names[i] = settings->map.pairs[i].key;
    if (settings)
        check_word(p, r, 2, names, val_len(settings));
    else
        err_add(p->ld->err, r->marks[1], "unknown-field", "this runbook needs a site file with 'settings'");
}

/* Checks references to `site` and `run`. Only tasks can read the secrets and the TLS settings of a family. */
static void check_words(const struct place *p, const struct expr_ref *r) {
    static const char *const of_site[] = {"name", "nodes", "groups"}, *const of_run[] = {"id", "attested", "discarded", "rehearsal"};
    size_t n = sizeof of_site / sizeof *of_site;
    if (strcmp(r->names[0], "site")) {
        check_word(p, r, 1, of_run, sizeof of_run / sizeof *of_run);
        return;
    }
    if (r->n < 2 || is_one(r->names[1], of_site, n))
        return;
    if (!strcmp(r->names[1], "settings")) {
        check_setting(p, r);
        return;
    }
    const struct def *const *families;
    const size_t nfamilies = family_all(p->ld->ld->lib, &families, NULL);
    const char **names = arena_array(p->ld->arena, const char *, n + nfamilies);
    memcpy(names, of_site, sizeof of_site);
    for (size_t i = 0; i < nfamilies; i++) {
        if (!family_has_settings(families[i]))
            continue;
        names[n++] = families[i]->family;
        if (strcmp(r->names[1], families[i]->family) != 0)
            continue;
        const char *const *keys;
        const size_t nkeys = settings_visible_names(p->ld->arena, families[i], &keys);
        check_word(p, r, 2, keys, nkeys);
    }
    check_word(p, r, 1, names, n);
}

static void check_family(const struct place *p, const struct expr_ref *r) {
    struct loading *ld = p->ld;
    struct library *lib = ld->ld->lib;
    if (r->n < 2)
        return;
    const char *name = arena_printf(ld->arena, "%s.%s", r->names[0], r->names[1]);
    const struct def *cap = library_condition(lib, name, r->marks[1]);
    if (!cap) {
        (void)library_get(lib, name, DEF_FUNC, r->mark, ld->err);
        return;
    }
    const struct val *needs = val_get(cap->decl, "needs");
    for (size_t i = 0; i < val_len(needs); i++)
        if (!find_part(ld, val_cstr(val_at(needs, i)), r->mark) && !ld->broken_parts)
            err_add(ld->err, r->mark, "unknown-state", "%s reads state.%s, which the runbook does not probe", name,
                    val_cstr(val_at(needs, i)));
}

enum ref_kind refs_classify(const struct place *p, const struct expr_ref *r) {
    const struct loading *ld = p->ld;
    for (const char *const *name = p->names; name && *name; name++)
        if (!strcmp(*name, r->names[0]))
            return REF_VALUE;
    for (const struct step *s = p->st; s && !strcmp(r->names[0], "outcome"); s = s->parent)
        if (s->role == ROLE_ALWAYS)
            return REF_VALUE;
    if (is_one(r->names[0], roots, nroots) || ref_reads_alias(ld->ld->lib, r))
        return REF_VALUE;
    if (refs_is_global(r->names[0]) &&
        (!library_hides_global(ld->ld->lib, r->names[0]) || files_has_embedded(ld->ld->files, ld->rb->src)))
        return REF_SANDBOX;
    if (library_is_family(ld->ld->lib, r->names[0]))
        return REF_LIBRARY;
    return r->n > 1 && ref_reads_var(r, NULL) && refs_resolve_var(p, r->names[1], &(struct place){0}) ? REF_VALUE : REF_UNKNOWN;
}

static void check_other(const struct place *p, const struct expr_ref *r) {
    struct loading *ld = p->ld;
    const enum ref_kind kind = refs_classify(p, r);
    if (kind == REF_LIBRARY)
        check_family(p, r);
    if (kind != REF_UNKNOWN)
        return;
    const char **names = arena_array(ld->arena, const char *, nroots + nglobals);
    memcpy(names, roots, sizeof roots);
    memcpy(names + nroots, globals, sizeof globals);
    struct diag *d = err_add(ld->err, r->marks[0], "unknown-name", "unknown name '%s'", r->names[0]);
    const char *near = nearest_name(r->names[0], names, nroots + nglobals);
    if (!strcmp(r->names[0], "outcome") || !strcmp(r->names[0], "outputs"))
        diag_hint(ld->err, d,
            "only steps under 'always' can read outcome, and only 'until' can read outputs. Elsewhere, read "
            "steps.ID");
    else if (refs_resolve_var(p, r->names[0], &(struct place){0}))
        diag_hint(ld->err, d, "to read the variable, write vars.%s", r->names[0]);
    else if (foreign_explain_name(ld, d, "names", r->names[0], r->n > 1 ? r->names[1] : "NAME"))
        return;
    else if (near)
        diag_hint(ld->err, d, "did you mean '%s'?", near);
    else if (p->st && refs_resolve(p, r->names[0], NULL))
        diag_hint(ld->err, d, "to read the step, write steps.%s", r->names[0]);
    else
        diag_note(ld->err, d, "accepted: inputs, vars, state, steps, item, index, site, run, and the functions of the library");
}

/* Without this warning, a file or a request would get *** as its password. */
static void check_encoded_secret(struct loading *ld, const struct expr *e) {
    if (!strstr(e->text, "json.encode") || strstr(e->text, "secrets"))
        return;
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++)
        for (const struct input *in = ld->rb->inputs; in < ld->rb->inputs + ld->rb->ninputs; in++)
            if (r->n > 1 && !strcmp(r->names[0], "inputs") && !strcmp(r->names[1], in->name) && input_is_secret(in))
                diag_hint(ld->err, err_warn(ld->err, r->mark, "masked-secret", "json.encode replaces each secret by ***"),
                    "to keep the secret, write json.encode(VALUE, { secrets = true })");
}

static void note_step_read(struct runbook *rb, struct arena *a, const struct expr_ref *r) {
    map_put(rb->read_steps, r->n > 1 ? r->names[1] : "", rb);
    if (r->n > 3 && !strcmp(r->names[2], "outputs") && (!strcmp(r->names[3], "stdout") || !strcmp(r->names[3], "value")))
        map_put(rb->read_steps, arena_printf(a, "%s.stdout", r->names[1]), rb);
}

static void see(void *ud, const struct expr *e) {
    const struct place *p = ud;
    static void (*const checks[])(const struct place *, const struct expr_ref *) = {
        check_inputs, check_state, refs_check_steps, refs_check_item, refs_check_item, check_words, check_words};
    if (!e || !refs_bind_cluster(p->ld, e))
        return;
    check_encoded_secret(p->ld, e);
    foreign_check_expr(p->ld, e, refs_is_global);
    refs_check_calls(p, e);
    for (size_t i = 0; i < e->nrefs; i++) {
        const struct expr_ref *r = &e->refs[i];
        size_t k = 0;
        if (ref_reads_alias(p->ld->ld->lib, r))
            continue;
        if (!strcmp(r->names[0], "steps"))
            note_step_read(p->ld->rb, p->ld->arena, r);
        while (k < nroots && strcmp(roots[k], r->names[0]))
            k++;
        if (k < nroots)
            checks[k](p, r);
        else if (!ref_reads_var(r, NULL) || !refs_check_vars(p, e, r))
            check_other(p, r);
    }
}

static void see_condition(struct place p, const struct expr *e) {
    p.condition = true;
    see(&p, e);
}

static void see_all(const struct place *p, const struct tmpl *t) {
    tmpl_each(t, see, (void *)(uintptr_t)p);
}

static void see_checks(struct place p, const struct check *checks, size_t n) {
    for (size_t i = 0; i < n; i++) {
        see_condition(p, checks[i].expr);
        see_all(&p, checks[i].message);
        for (size_t k = 0; k < checks[i].nfixes; k++) {
            see_condition(p, checks[i].fixes[k].cond);
            see_all(&p, checks[i].fixes[k].value);
        }
    }
}

static void see_vars(struct place p, const struct tmpl *vars) {
    for (size_t i = 0; i < vars_count(vars); i++) {
        p.var = vars_entry(vars, i)->key;
        see_all(&p, tmpl_at(vars, p.var));
    }
}

/* ---- every expression of the runbook ---- */

/* Rejects a wait_for whose condition can never change. */
static void check_wait(struct loading *ld, const struct step *st) {
    for (size_t i = 0; i < st->wait->nrefs; i++) {
        const struct expr_ref *r = &st->wait->refs[i];
        if (!strcmp(r->names[0], "state") || (r->call && library_is_family(ld->ld->lib, r->names[0])))
            return;
    }
    struct diag *d = err_add(ld->err, st->wait->mark, "endless-wait",
                             "this condition never changes while the step waits, because it does not read the state");
    diag_hint(ld->err, d, "use state.… in the condition");
}

static void check_effects(struct loading *ld, const struct step *st) {
    for (size_t i = 0; i < st->neffects; i++) {
        if (ld->rb->cluster && !runbook_part(ld->rb, CLUSTER_ALIAS))
            st->effects[i].path = alias_expand_path(ld->arena, &ld->rb->cluster->alias, st->effects[i].path);
        const char *p = st->effects[i].path;
        const char **names = arena_array(ld->arena, const char *, strlen(p) + 2);
        size_t n = 0;
        for (;; p++) {
            const size_t len = strcspn(p, ".");
            names[n++] = arena_strndup(ld->arena, p, len);
            p += len;
            if (!*p)
                break;
        }
        check_path(ld, names, n, &st->effects[i].mark, true, false);
    }
}

static void check_step(struct loading *ld, const struct step *st) {
    struct place outside = {.ld = ld, .st = st}, inside = {.ld = ld, .st = st, .own_item = true},
                 after = {.ld = ld, .st = st, .own_item = true, .self = true};
    see_condition(outside, st->cond);
    see_all(&outside, st->for_each);
    see_vars(inside, st->vars);
    see_all(&inside, st->note);
    const size_t errors = ld->err->nerrors;
    see_all(&inside, st->wait_inputs);
    if (ld->err->nerrors != errors)
        return; /* the keys of the wait would repeat these errors */
    const struct tmpl *const templates[] = {st->title, st->message, st->approve, st->with, st->argv, st->timeout, st->context, st->manual,
                                            st->destroys, st->every};
    for (size_t i = 0; i < sizeof templates / sizeof *templates; i++)
        see_all(&inside, templates[i]);
    see_checks(inside, st->unplanned, st->unplanned != NULL);
    see_checks(inside, st->pre, st->npre);
    see_all(&inside, st->change ? st->change->with : NULL);
    see_condition(inside, st->unless);
    see_condition(inside, st->wait);
    see_condition(after, st->verify);
    see_condition(
        (struct place){.ld = ld, .st = st, .own_item = true, .names = (const char *const[]){"outputs", NULL}}, st->until);
    for (size_t i = 0; i < st->noutputs; i++)
        see_all(&after, st->outputs[i].value);
    for (size_t i = 0; i < st->neffects; i++)
        see_all(&inside, st->effects[i].value);
    check_effects(ld, st);
    if (st->wait)
        check_wait(ld, st);
    refs_check_argv(ld, st);
}

void refs_check_answer(struct loading *ld, const struct reading *r, const struct expr *e, const char *key) {
    static const char *const of_command[] = {"stdout", "stderr", "status", "value", "ok", NULL};
    static const char *const of_request[] = {"body", "status", "value", "ok", NULL};
    see(&(struct place){.ld = ld, .own_item = r->step.for_each != NULL,
                        .names = r->step.kind == STEP_COMMAND ? of_command : of_request},
        e);
    for (size_t i = 0; e && i < e->nrefs; i++) {
        const struct expr_ref *ref = &e->refs[i];
        const char *root = ref->names[0];
        const bool is_condition = ref->n > 1 && /* a capability or a finding reads the state */
            library_condition(ld->ld->lib, arena_printf(ld->arena, "%s.%s", root, ref->names[1]), ref->marks[1]);
        if (!strcmp(root, "state") || !strcmp(root, "run") || is_condition)
            err_add(ld->err, ref->mark, "unknown-name",
                    "'%s' can read only the outputs of its reading, item, inputs, vars and site", key);
    }
}

void refs_check_risk(struct loading *ld, const struct expr *cond, const struct tmpl *message, const struct tmpl *remedy) {
    const struct place text = {.ld = ld, .own_item = true, .names = (const char *const[]){"value", NULL}};
    see(&(struct place){.ld = ld, .own_item = true}, cond);
    see_all(&text, message);
    see_all(&text, remedy);
}

static void check_reading(struct loading *ld, const struct reading *r) {
    struct place outside = {.ld = ld}, inside = {.ld = ld, .own_item = r->step.for_each != NULL};
    see_all(&outside, r->step.for_each);
    see_all(&inside, r->step.with);
    see_all(&inside, r->step.argv);
    see_all(&inside, r->step.context);
    refs_check_argv(ld, &r->step);
    refs_check_answer(ld, r, r->parse, "parse");
}

void refs_check(struct loading *ld) {
    const struct runbook *rb = ld->rb;
    struct place outside = {.ld = ld};
    ld->rb->read_steps = map_new(ld->arena);
    see_vars(outside, rb->vars);
    for (size_t i = 0; i < rb->ninputs; i++)
        see_all(&outside, rb->inputs[i].def);
    for (size_t i = 0; i < rb->nparts; i++)
        if (rb->parts[i].reading)
            check_reading(ld, rb->parts[i].reading);
        else
            see_all(&outside, rb->parts[i].with);
    see_checks(outside, rb->pre, rb->npre);
    see_checks(outside, rb->warnings, rb->nwarnings);
    see_checks(outside, rb->post, rb->npost);
    for (size_t i = 0; i < rb->nall; i++) {
        const struct diag *since = ld->err->last;
        check_step(ld, rb->all[i]);
        step_blame_wait(ld, rb->all[i], since);
    }
}
