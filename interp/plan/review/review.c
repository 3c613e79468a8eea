#include "plan/review/review_priv.h"

#include "runbook/load.h"
#include "runbook/script.h"
#include "steps/rules.h"

#include <ctype.h>
#include <string.h>

/* ---- rescue and undo steps on the wrong machine ---- */

/* Returns the value of a key such as `on` that applies to the step, as it is written, or NULL. */
static const struct val *find_context(const struct step *st, const char *key) {
    for (const struct step *s = st; s; s = s->parent)
        if (tmpl_at(s->context, key) && (s == st || step_passes_context(s, st)))
            return tmpl_source(tmpl_at(s->context, key));
    return NULL;
}

static const struct val *find_node(const struct step *st) {
    return find_context(st, "on");
}

struct places {
    const struct val *node; /* the first `on` that names a node */
    bool has_local;
};

static void add_places(const struct step *st, struct places *places) {
    const struct val *node = st->takes_context ? find_node(st) : NULL;
    if (val_cstr(node) && strcmp(val_cstr(node), "localhost") != 0)
        places->node = places->node ? places->node : node;
    else
        places->has_local |= st->takes_context;
    const struct step *group = st->sub ? st->sub->root : st;
    for (size_t i = 0; i < group->nchildren; i++)
        add_places(group->children[i], places);
}

static void review_place(const struct review *r, const struct step *st) {
    if (!st->takes_context || st->is_declared_undo || find_node(st))
        return;
    const struct step *inner = st;
    while (inner && !step_repair_key(inner))
        inner = inner->parent;
    struct places places = {0};
    if (inner)
        add_places(inner->parent, &places);
    if (!places.node || places.has_local)
        return;
    struct diag *d = err_advise(r->err, st->mark, "local-repair", "this %s step runs on this machine, but '%s' runs on a node",
                                step_repair_key(inner), inner->parent->id);
    const bool can_copy = inner->parent->takes_context;
    diag_hint(r->err, d, "add on: %s, or on: localhost if this is intended", can_copy ? val_cstr(places.node) : "NODE");
    if (can_copy)
        diag_note(r->err, d, "a command does not pass 'on', 'become', 'env' and 'cwd' to its %s steps", step_repair_key(inner));
}

/* ---- rescue and undo steps without the folder, the user or the variables of their command ---- */

static bool reads_variable(const struct step *st, const char *name) {
    for (const char *at = st->script; at && (at = strchr(at, '$'));) {
        at += 1 + (at[1] == '{');
        if (!strncmp(at, name, strlen(name)) && !isalnum((unsigned char)at[strlen(name)]) && at[strlen(name)] != '_')
            return true;
    }
    return false;
}

/* Whether a step from st up to `owner`, without `owner`, sets the key. variable: only this name of `env` counts; or NULL. */
static bool sets_context(const struct step *st, const struct step *owner, const char *key, const char *variable) {
    for (; st != owner; st = st->parent) {
        const struct tmpl *t = tmpl_at(st->context, key);
        if (t && (!variable || tmpl_expr(t) || tmpl_at(t, variable)))
            return true;
    }
    return false;
}

/* A variable that the owner's script reads is only its parameter. Any other variable is for programs, such as PGHOST. */
static const char *find_missing_variable(const struct step *st, const struct step *owner, const struct val *env, bool is_undo) {
    const bool needs_all = is_undo && !sets_context(st, owner, "env", NULL);
    if (!val_is(env, VAL_MAP))
        return needs_all ? "…" : NULL;
    for (size_t i = 0; i < val_len(env); i++) {
        const char *name = env->map.pairs[i].key;
        if (reads_variable(st, name) ? !sets_context(st, owner, "env", name) : needs_all && !reads_variable(owner, name))
            return name;
    }
    return NULL;
}

static void warn_context(const struct review *r, const struct step *st, const struct step *inner, const char *key,
                         const struct val *value, const char *neutral) {
    struct buf text = BUF_INIT;
    val_show(value, &text, 0);
    diag_hint(r->err, err_advise(r->err, st->mark, "lost-context",
                                 "this %s step does not get the '%s' of '%s'", step_repair_key(inner),
                                 key, inner->parent->id),
              "add %s: %s%s", key, text.data,
              neutral ? arena_printf(r->arena, ", or %s: %s if this is intended", key, neutral) : "");
    buf_done(&text);
}

static void review_context(const struct review *r, const struct step *st) {
    const struct step *inner = st;
    while (inner && !step_repair_key(inner))
        inner = inner->parent;
    if (!inner || !st->takes_context || st->is_declared_undo || !inner->parent->takes_context)
        return;
    const struct step *owner = inner->parent;
    const struct tmpl *context = step_whole(owner)->context;
    const struct val *keys = context ? tmpl_source(context) : NULL, *node = find_node(st);
    if (node && !(find_node(owner) && val_equal(node, find_node(owner)))) /* another machine has other folders and users */
        return;
    const struct val *user = val_get(keys, "become"), *env = st->kind == STEP_COMMAND ? val_get(keys, "env") : NULL;
    if (val_get(keys, "cwd") && !sets_context(st, owner, "cwd", NULL))
        warn_context(r, st, inner, "cwd", val_get(keys, "cwd"), ".");
    if (user && !sets_context(st, owner, "become", NULL) && (val_get_bool(keys, "become", true) || find_context(st, "become")))
        warn_context(r, st, inner, "become", user, val_get_bool(keys, "become", true) ? "false" : NULL);
    const char *variable = env ? find_missing_variable(st, owner, env, !strcmp(step_repair_key(inner), "undo")) : NULL;
    if (variable) /* the value can be a password */
        warn_context(r, st, inner, "env", val_is(env, VAL_MAP) ? val_printf(r->arena, "{ %s: … }", variable) : env,
                     reads_variable(st, variable) ? NULL : "{}");
}

/* ---- a copy of a fetched file ---- */

static bool uses_action(const struct step *st, const char *name) {
    return st->def && !strcmp(st->def->name, name);
}

/* Returns a sample of the path in this input, if it is relative. Otherwise returns NULL. */
static const char *find_relative_path(const struct review *r, const struct step *st, const char *input) {
    const struct tmpl *t = tmpl_at(st->with, input);
    struct scope scope = sample_scope(r, st->in);
    sample_enter(r, &scope, st->in, st);
    const char *path = val_cstr(sample_value(r, &scope, t));
    if (!path && t)
        path = val_cstr(tmpl_source(t));
    if (!path || strchr("/~$", *path))
        return NULL;
    return strncmp(path, "./", 2) ? path : path + 2;
}

/* fetched: a relative `dest`, or an expression for the output `path` → its step. */
static void note_fetch(const struct review *r, const struct step *st, struct map *fetched) {
    const char *dest = find_relative_path(r, st, "dest"), *src = val_get_str(tmpl_source(st->with), "src", "");
    if (!dest)
        return;
    if (!*dest || !strcmp(dest, "."))
        dest = strrchr(src, '/') ? strrchr(src, '/') + 1 : src;
    const size_t len = strlen(dest);
    map_put(fetched, arena_strndup(r->arena, dest, len - (len && dest[len - 1] == '/')), (void *)(uintptr_t)st);
    map_put(fetched, arena_printf(r->arena, "steps.%s.outputs.path", st->id), (void *)(uintptr_t)st);
}

static void review_copy(const struct review *r, const struct step *st, const struct map *fetched) {
    const struct tmpl *src = tmpl_at(st->with, "src");
    if (!src || !map_count(fetched) || !val_get(st->doc, "copy") || val_get(val_get(st->doc, "copy"), "folder"))
        return;
    const struct step *fetch = tmpl_expr(src) ? map_get(fetched, tmpl_expr(src)->text) : NULL;
    for (const char *path = find_relative_path(r, st, "src"); path && !fetch;) {
        const char *slash = strrchr(path, '/');
        fetch = map_get(fetched, path);
        path = slash ? arena_strndup(r->arena, path, (size_t)(slash - path)) : NULL;
    }
    if (fetch)
        diag_hint(r->err, err_advise(r->err, tmpl_source(src)->mark, "fetched-elsewhere",
                                     "'copy' looks beside the runbook, but '%s' fetches this file to the working directory",
                                     fetch->id),
                  "add folder: ./ beside 'src', or use an absolute path in both steps");
}

/* ---- a reload that a rollback repeats too early ---- */

static bool is_same_command(const struct step *a, const struct step *b) {
    const char *key = val_get(a->doc, "shell") ? "shell" : "command";
    return val_get(a->doc, key) && val_get(b->doc, key) && val_equal(val_get(a->doc, key), val_get(b->doc, key));
}

static void review_reload(const struct review *r, const struct step *st) {
    const struct step *group = st->parent ? st->parent : st->in->root;
    if (st->nundo != 1 || !is_same_command(st, st->undo[0]) || !step_is_among(st, group->children, group->nchildren))
        return;
    const struct step *copy = NULL;
    for (struct step *const *other = group->children; *other != st; other++) {
        if ((*other)->nundo && is_same_command(st, (*other)->undo[0]))
            return;
        copy = !copy && uses_action(*other, "host.copy") ? *other : copy;
    }
    if (copy)
        diag_hint(r->err, err_advise(r->err, st->undo[0]->mark, "undo-order",
                                     "a rollback repeats this command before it puts back the file of '%s'", copy->id),
                  "move this 'undo' to a step before '%s', because a rollback goes backwards", copy->id);
}

/* ---- a script that continues in the wrong folder ---- */

/* Returns false if the review has been here before. Several steps can have the same script. */
static bool visit_place(const struct review *r, struct mark at) {
    const char *place = arena_printf(r->arena, "%s:%u:%u", at.src->name, at.line, at.col);
    const bool is_new = !map_get(r->visited, place);
    map_put(r->visited, place, r->visited);
    return is_new;
}

static void review_cd(void *review, const struct step *st) {
    const struct review *r = review;
    if (!st->uses_mark.src || files_has_embedded(r->ld->files, st->uses_mark.src))
        return;
    const struct mark at = script_find_unchecked_cd(r->arena, st);
    if (at.src && visit_place(r, at))
        diag_hint(r->err, err_advise(r->err, at, "unchecked-cd", "if this cd fails, the script continues in the old folder"),
                  "write cd DIR || exit on its own line. A failure before && does not stop a script");
}

/* ---- pipes before a destructive step ---- */

bool step_is_destructive(const struct step *st) {
    return st->destroys || step_declared_loss(st);
}

static void review_pipe(const struct review *r, const struct step *st, const struct step *later) {
    if (st->kind != STEP_COMMAND || st->verify || st->until || (!later && !st->destroys) ||
        files_has_embedded(r->ld->files, st->in->src))
        return;
    const struct hiding_pipe pipe = pipe_find(r->arena, st, false);
    if (!pipe.program || (!later && pipe.is_last))
        return;
    if (visit_place(r, pipe.mark))
        pipe_hint(r->err, err_advise(r->err, pipe.mark, "hidden-failure",
                                     "this pipe hides a failure of %s, and '%s' then destroys data",
                                     pipe.program, (later ? later : st)->id),
                  st);
}

/* later: the first destructive step after st, or NULL. Returns the same for the place before st. */
static const struct step *review_pipes(const struct review *r, const struct step *st, const struct step *later) {
    const struct step *group = st->sub ? st->sub->root : st, *in_undo = NULL, *in_rescue = later;
    for (size_t i = st->nundo; i--;)
        in_undo = review_pipes(r, st->undo[i], in_undo);
    for (size_t i = st->nrescue; i--;)
        in_rescue = review_pipes(r, st->rescue[i], in_rescue);
    review_pipe(r, st, later);
    for (size_t i = group->nchildren; i--;)
        later = review_pipes(r, group->children[i], later);
    if (step_is_destructive(st))
        return st;
    return later ? later : in_rescue;
}

/* ---- inputs of a used runbook ---- */

/* Whether a run can succeed without a successful attempt of the step. */
static bool is_optional(const struct step *st) {
    for (; st; st = st->parent)
        if (st->cond || st->unless || st->for_each || st->continue_on_failure || step_repair_key(st) ||
            (st->parent && st->parent->kind == STEP_FIRST_OF))
            return true;
    return false;
}

static void note_read(void *ud, const struct expr *e) {
    struct map *read = ud;
    for (size_t i = 0; e && i < e->nrefs; i++)
        if (e->refs[i].n > 1 && !strcmp(e->refs[i].names[0], "inputs"))
            map_put(read, e->refs[i].names[1], read);
}

/* Returns the input of the step's own runbook that the template passes on, if this input can lack a value and no precondition
 * reads it. */
static const struct input *find_optional_source(struct arena *a, const struct step *st, const struct tmpl *t) {
    const struct expr *e = t ? tmpl_expr(t) : NULL;
    struct map *checked = map_new(a);
    for (size_t i = 0; i < st->in->npre; i++)
        note_read(checked, st->in->pre[i].expr);
    preconditions_each(st, note_read, checked);
    for (const struct input *in = st->in->inputs; e && in < st->in->inputs + st->in->ninputs; in++) {
        const bool is_optional_input = in->def ? val_is_null(tmpl_source(in->def)) : !in->required && !input_is_secret(in);
        if (is_optional_input && !in->from && !map_get(checked, in->name) &&
            !strcmp(e->text, arena_printf(a, "inputs.%s", in->name)))
            return in;
    }
    return NULL;
}

/* is_certain: each run reaches the step. */
static void review_input(const struct review *r, const struct step *st, const struct input *in, bool is_certain) {
    const struct tmpl *given = tmpl_at(st->with, in->name);
    const bool is_needed = !in->def && (in->required || !strcmp(in->type, "secret"));
    const bool is_missing = !given || val_is_null(tmpl_source(given));
    const struct val *in_site = r->ld->site ? val_get(val_get(r->ld->site->inputs, st->sub->name), in->name) : NULL;
    const struct input *source = is_needed && is_certain ? find_optional_source(r->err->arena, st, given) : NULL;
    if (source)
        diag_hint(r->err, err_advise(r->err, tmpl_source(given)->mark, "missing-input",
                                     "the runbook %s needs the input '%s', but inputs.%s can lack a value", st->sub->name,
                                     in->name, source->name),
                  "give '%s' a default, or required: true", source->name);
    if (!is_missing || (!is_needed && (given || (!in->from && !in_site))))
        return;
    struct diag *d = (is_needed && is_certain ? err_add : err_advise)(
        r->err, st->uses_mark, "missing-input",
        is_needed ? "the runbook %s needs the input '%s'" : "the runbook %s will miss its input '%s'", st->sub->name,
        in->name);
    diag_hint(r->err, d, "declare the input in this runbook too, and add with: { %s: \"${{ inputs.%s }}\" }", in->name, in->name);
    if (in->from || in_site)
        diag_note(r->err, d, "quorate reads %s only for the runbook that you start", in->from ? "'from'" : "the site's 'inputs'");
}

/* A resume repeats `setup` only after `always` has run. */
static void review_setup(const struct review *r, const struct step *st) {
    if (r->is_for_plan || st->role != ROLE_SETUP || !st->parent || st->parent->nalways || !uses_action(st, "host.fail"))
        return;
    struct diag *d = err_advise(r->err, st->mark, "guard-not-repeated",
                                "resume will not repeat this check, because its group has no 'always'");
    diag_hint(r->err, d, "add always: [{ command: [\"true\"] }] to the group");
}

/* Whether the step declares that it leaves the readings of this check as they are. */
static bool keeps_check(const struct step *st, const struct check *c) {
    for (const struct step_effect *e = st->effects; e && e < st->effects + st->neffects; e++)
        for (const struct expr_ref *ref = c->expr->refs; ref < c->expr->refs + c->expr->nrefs; ref++)
            if (ref->n > 1 && !strncmp(e->path, ref->names[1], strlen(ref->names[1])))
                return false;
    return !st->sub && !st->change && (!step_may_change(st) || st->has_effect);
}

static bool reads_only_readings(const struct runbook *rb, const struct expr *e) {
    bool has_reading = false;
    for (const struct expr_ref *ref = e->refs; ref && ref < e->refs + e->nrefs; ref++) {
        const struct part *part = ref->n > 1 && !strcmp(ref->names[0], "state") ? runbook_part(rb, ref->names[1]) : NULL;
        if (!strcmp(ref->names[0], "state") && !(part && part->reading))
            return false;
        has_reading |= part != NULL;
    }
    return has_reading;
}

/* Without an `effect` on each earlier change, the run itself could end the precondition, and `lasting` would stop it wrongly. */
static void review_lasting(const struct review *r, const struct runbook *rb, const struct check *c) {
    bool has_changed = false;
    if (r->is_for_plan || c->is_lasting || !reads_only_readings(rb, c->expr))
        return;
    for (struct step *const *st = rb->all; st < rb->all + rb->nall; st++) {
        if (has_changed && (*st)->destroys) {
            struct diag *d = err_advise(r->err, c->mark, "not-lasting", "after a break, '%s' would destroy data although this "
                                                                        "precondition no longer holds", (*st)->id);
            diag_hint(r->err, d, "add lasting: true");
        }
        if ((*st)->destroys || !keeps_check(*st, c))
            return;
        has_changed |= step_may_change(*st);
    }
}

/* ---- runbooks ---- */

static void review_runbook(const struct review *r, const struct runbook *rb, bool is_certain) {
    if (map_get(r->visited, rb->src->name) || files_has_embedded(r->ld->files, rb->src))
        return;
    map_put(r->visited, rb->src->name, r->visited);
    struct map *fetched = map_new(r->arena);
    review_guards(r, rb);
    review_sleep_before_loss(r, rb);
    for (size_t i = 0; i < rb->npre; i++)
        review_lasting(r, rb, &rb->pre[i]);
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        review_place(r, st);
        review_context(r, st);
        review_reload(r, st);
        review_secret(r, st);
        review_setup(r, st);
        if (uses_action(st, "host.fetch"))
            note_fetch(r, st, fetched);
        review_copy(r, st, fetched);
        for (size_t k = 0; st->sub && !r->is_for_plan && k < st->sub->ninputs; k++)
            review_input(r, st, &st->sub->inputs[k], is_certain && !is_optional(st));
        if (st->sub)
            review_runbook(r, st->sub, is_certain && !is_optional(st));
    }
}

static struct review begin_review(struct loader *ld, const struct val *site, struct err *err) {
    return (struct review){.arena = err->arena, .ld = ld, .site = site, .err = err, .visited = map_new(err->arena)};
}

void runbook_review(struct loader *ld, const struct runbook *rb, const struct val *site, struct err *err) {
    struct review r = begin_review(ld, site, err);
    review_runbook(&r, rb, true);
    review_sleep_with_lock(&r, rb);
    (void)review_pipes(&r, rb->root, NULL);
    runbook_each_command(rb, review_cd, &r);
}

void site_review(struct loader *ld, const struct runbook *const *runbooks, size_t n, struct err *err) {
    struct review r = begin_review(ld, NULL, err);
    site_each_command(ld->site, review_cd, &r);
    review_site(&r, runbooks, n);
}

const struct diag *plan_review(struct arena *a, struct loader *ld, const struct runbook *rb, const struct val *site) {
    struct review r = begin_review(ld, site, err_new(a));
    r.err->advice = r.is_for_plan = true;
    review_runbook(&r, rb, true);
    (void)review_pipes(&r, rb->root, NULL);
    runbook_each_command(rb, review_cd, &r);
    review_site(&r, &rb, 1);
    err_sort(r.err);
    return r.err->first;
}
