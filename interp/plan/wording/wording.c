#include "plan/wording/wording_priv.h"

#include "runbook/site/clusters.h"
#include "runbook/vars.h"
#include "steps/limit.h"

#include <stdlib.h>
#include <string.h>

/* ---- from templates to phrases ---- */

static const char *const context_keys[ncontext] = {"on", "become", "cwd", "env"};

static bool reads_root(const struct expr *e, const char *root) {
    for (size_t i = 0; i < e->nrefs; i++)
        if (!strcmp(e->refs[i].names[0], root))
            return true;
    return false;
}

/* Whether the reference has the same value whenever the step runs. for_all_items: also for the items without lines. */
static bool is_fixed_name(const struct writer *w, const struct expr_ref *r, bool for_all_items) {
    const char *root = r->names[0];
    if (!strcmp(root, "item") || !strcmp(root, "index"))
        return !val_get(w->unsettled, "item") || !(for_all_items || ref_ends_with_outcome(r));
    if (strcmp(root, "inputs") != 0 && strcmp(root, "vars") != 0)
        return !strcmp(root, "site");
    if (!val_len(w->unsettled) || r->n == 1)
        return !val_len(w->unsettled);
    const char *name = arena_printf(w->arena, "%s.%s", root, r->names[1]);
    return for_all_items ? !val_get(w->unsettled, name) : !val_get_bool(w->unsettled, name, false);
}

/* Whether the value can be different after a failure. A reference to the library counts, because a capability reads the state. */
static bool depends_on_run(const struct writer *w, const struct expr *e) {
    for (size_t i = 0; i < e->nrefs; i++) {
        const char *root = e->refs[i].names[0];
        const bool is_fixed = is_fixed_name(w, &e->refs[i], false) || (w->has_state && !strcmp(root, "state"));
        if (!is_fixed && (!e->refs[i].call || !strcmp(root, "state") || !strcmp(root, "steps") || !strcmp(root, "vars")))
            return true;
    }
    return false;
}

struct dependence {
    const struct writer *writer;
    bool is_found;
};

static void note_dependence(void *ud, const struct expr *e) {
    struct dependence *d = ud;
    d->is_found |= depends_on_run(d->writer, e);
}

/* Returns the last name of the outermost call, or else of a field of the item, or else of the first reference. */
static const char *name_value(const struct expr *e) {
    const struct expr_ref *named = e && e->nrefs ? &e->refs[0] : NULL;
    for (size_t i = 0; named && !named->call && i < e->nrefs; i++)
        if (e->refs[i].n > 1 && !strcmp(e->refs[i].names[0], "item"))
            named = &e->refs[i];
    return named && !named->dynamic ? named->names[named->n - 1] : NULL;
}

static void add_part(const struct writer *w, struct phrase *p, struct tmpl_value part) {
    if (!part.expr) {
        phrase_add_text(w->arena, p, val_cstr(part.value));
        return;
    }
    const bool is_doubtful = w->is_unexpected && depends_on_run(w, part.expr) && !val_unknown_provider(part.value);
    phrase_add_value(w->arena, p, name_value(part.expr), is_doubtful ? NULL : part.value);
    struct piece *added = &p->pieces[p->n - 1];
    if (added->kind != PIECE_UNKNOWN)
        return;
    piece_name_output(w->arena, w->step, part.expr, added);
    if (expr_is_reference(part.expr) && val_unknown_provider(w->scope.item) && reads_root(part.expr, "item"))
        added->kind = PIECE_ITEM;
}

static bool joins_to(const struct phrase *p, const struct val *actual) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < p->n; i++)
        if (p->pieces[i].kind == PIECE_VALUE)
            val_show(p->pieces[i].value, &b, 0);
        else
            buf_adds(&b, p->pieces[i].kind == PIECE_TEXT ? p->pieces[i].text : "");
    const bool is_same = val_cstr(actual) && !actual->secret && !strcmp(b.data, val_cstr(actual));
    buf_done(&b);
    return is_same;
}

/* quorate does not convert `stdin`, so only its secret pieces need a mask. The text around them can say what a command does. */
static bool is_partly_secret_stdin(const struct phrase *p, const char *name) {
    for (size_t i = 0; name && !strcmp(name, "stdin") && i < p->n; i++)
        if (p->pieces[i].kind == PIECE_VALUE && p->pieces[i].value->secret)
            return true;
    return false;
}

/* Returns the value of a template that is not a string with ${{ … }}, or NULL if the value is only known during the run. */
const struct val *writer_evaluate(const struct writer *w, const struct tmpl *t) {
    const struct val *value = NULL;
    struct dependence doubt = {.writer = w};
    if (w->is_document)
        return tmpl_is_const(t) ? tmpl_source(t) : NULL;
    if (w->is_unexpected)
        tmpl_each(t, note_dependence, &doubt);
    return !doubt.is_found && tmpl_eval(w->sandbox, t, &w->scope, true, w->arena, &value, NULL, err_new(w->arena)) == CALL_OK
               ? value
               : NULL;
}

/* actual: the value that the step gets, or NULL. It has priority over the template, because quorate converts the inputs of a
 * step. t can be NULL. */
static struct phrase split(const struct writer *w, const struct tmpl *t, const struct val *actual, const char *name) {
    if (w->is_document && t && !tmpl_is_const(t))
        return writer_split_source(w, t);
    struct phrase p = {0};
    struct tmpl_value *parts = NULL;
    const bool is_known = actual && !val_unknown_provider(actual);
    const size_t n = t && !tmpl_is_const(t) && !(is_known && tmpl_expr(t))
                         ? tmpl_split(w->sandbox, t, &w->scope, w->arena, &parts)
                         : 0;
    p.cap = n;
    p.pieces = n ? arena_array(w->arena, struct piece, n) : NULL;
    for (size_t i = 0; i < n; i++)
        add_part(w, &p, parts[i]);
    if (n && (!is_known || joins_to(&p, actual) || is_partly_secret_stdin(&p, name)))
        return p;
    p.n = 0;
    phrase_add_value(w->arena, &p, name || !t ? name : name_value(tmpl_expr(t)), actual || !t ? actual : writer_evaluate(w, t));
    return p;
}

struct phrase writer_split_text(const struct writer *w, const struct tmpl *t) {
    struct phrase p = {0};
    if (t && tmpl_is_const(t) && val_cstr(tmpl_source(t)))
        phrase_add_text(w->arena, &p, val_cstr(tmpl_source(t)));
    else if (t)
        p = split(w, t, NULL, NULL);
    return p;
}

static bool is_same_place(struct mark a, struct mark b) {
    return a.src == b.src && a.line == b.line && a.col == b.col;
}

/* Returns the template from which a word of a command comes, or NULL. A list becomes any number of words, which have the
 * position of its template. */
static const struct tmpl *template_of_word(const struct tmpl *t, const struct val *word, size_t index) {
    if (tmpl_item(t, index) && is_same_place(tmpl_source(tmpl_item(t, index))->mark, word->mark))
        return tmpl_item(t, index);
    for (size_t i = 0; tmpl_item(t, i); i++)
        if (is_same_place(tmpl_source(tmpl_item(t, i))->mark, word->mark))
            return tmpl_item(t, i);
    return NULL;
}

/* Like split, for a word whose value the line does not have. The word can be a list. */
static struct phrase split_words(const struct writer *w, const struct tmpl *t) {
    const struct val *list = t && tmpl_expr(t) ? writer_evaluate(w, t) : NULL;
    struct phrase p = {0};
    if (!val_is(list, VAL_LIST) || list->secret)
        return split(w, t, NULL, NULL);
    for (size_t i = 0; i < val_len(list); i++) {
        const struct phrase word = split(w, t, val_at(list, i), NULL);
        if (i)
            phrase_add_text(w->arena, &p, " ");
        phrase_append(w->arena, &p, &word, true);
    }
    return p;
}

static struct phrase split_command(const struct writer *w, const struct tmpl *t, const struct val *words) {
    struct phrase p = {0};
    if (!words && t && !val_is(tmpl_source(t), VAL_LIST))
        words = writer_evaluate(w, t);
    const struct val *list = val_is(words, VAL_LIST) ? words : t ? tmpl_source(t) : NULL;
    if (!val_is(list, VAL_LIST))
        return split(w, t, words, NULL);
    struct phrase *parts = mem_alloc(val_len(list) * sizeof *parts);
    for (size_t i = 0; i < val_len(list); i++) {
        const struct val *word = val_at(words, i);
        parts[i] = word ? split(w, template_of_word(t, word, i), word, NULL) : split_words(w, tmpl_item(t, i));
        p.cap += parts[i].n + (i > 0); /* an array that grows would leave its old copy in the arena */
    }
    p.pieces = p.cap ? arena_array(w->arena, struct piece, p.cap) : NULL;
    for (size_t i = 0; i < val_len(list); i++) {
        if (i)
            phrase_add_text(w->arena, &p, " ");
        phrase_append(w->arena, &p, &parts[i], true);
    }
    free(parts);
    return p;
}

/* Appends NAME=VALUE for each variable. t can be NULL if `actual` has the evaluated variables. */
static void add_variables(const struct writer *w, struct phrase *p, const struct tmpl *t, const struct val *actual) {
    const struct val *names = actual ? actual : tmpl_source(t);
    if (!val_is(names, VAL_MAP) || val_unknown_provider(names)) {
        const struct phrase whole = split(w, w->is_document ? t : NULL, actual, "env");
        if (w->is_document && p->n)
            phrase_add_text(w->arena, p, " ");
        phrase_append(w->arena, p, &whole, false);
        return;
    }
    for (size_t i = 0; i < val_len(names); i++) {
        const char *name = names->map.pairs[i].key;
        const struct phrase value = split(w, tmpl_at(t, name), val_get(actual, name), name);
        const char *text = arena_printf(w->arena, "%s%s=", p->n ? " " : "", name);
        phrase_add(w->arena, p, (struct piece){.kind = PIECE_TEXT, .text = text, .name = name});
        phrase_append(w->arena, p, &value, true);
    }
}

/* Adds the `on`, `become`, `cwd` and `env` of a step to w->context. is_in_scope: the scope has the step's item. */
void writer_add_context(struct writer *w, const struct step *st, bool is_in_scope) {
    for (size_t i = 0; i < ncontext; i++) {
        const struct tmpl *t = tmpl_at(st->context, context_keys[i]);
        const bool is_env = !strcmp(context_keys[i], "env");
        struct phrase p = {0};
        if (!t)
            continue;
        if (is_env)
            phrase_append(w->arena, &p, &w->context[i], false);
        if (!is_in_scope && !tmpl_is_const(t))
            phrase_add_value(w->arena, &p, context_keys[i], NULL);
        else if (is_env)
            add_variables(w, &p, t, NULL);
        else if (!val_is(tmpl_source(t), VAL_BOOL))
            p = split(w, t, NULL, context_keys[i]);
        else if (tmpl_source(t)->boolean)
            phrase_add_value(w->arena, &p, context_keys[i], val_str(w->arena, "root"));
        w->context[i] = p;
    }
}

/* Adds the contexts of the groups around a step, from the outside to the inside. */
static void add_outer_contexts(struct writer *w, const struct step *st, bool is_in_scope) {
    if (!st)
        return;
    add_outer_contexts(w, st->parent, is_in_scope && !st->for_each);
    if (st->kind == STEP_GROUP || st->kind == STEP_FIRST_OF)
        writer_add_context(w, st, is_in_scope);
}

static void add_input(const struct writer *w, struct wording *out, const char *name, const struct tmpl *t,
                      const struct val *actual) {
    if (actual ? val_is_null(actual) : !t)
        return;
    *arena_push(w->arena, out->inputs, out->ninputs, out->cap) = (struct named_phrase){name, split(w, t, actual, name)};
}

/* with: the evaluated inputs, or NULL. */
static void add_inputs(const struct writer *w, struct wording *out, const struct step *st, const struct val *with) {
    const struct tmpl *t = st->kind == STEP_COMMAND ? st->argv : st->with;
    const struct val *keys = with ? with
                             : t  ? tmpl_source(t)
                                  : NULL,
                     *declared = st->def && !with ? val_get(st->def->decl, "inputs") : NULL;
    if (st->kind == STEP_COMMAND)
        out->command = split_command(w, tmpl_at(t, "command") ? tmpl_at(t, "command") : t, command_words(with));
    for (size_t i = 0; val_is(keys, VAL_MAP) && !val_unknown_provider(keys) && i < val_len(keys); i++) {
        const char *name = keys->map.pairs[i].key;
        const struct tmpl *own = tmpl_at(t, name) ? tmpl_at(t, name) : tmpl_at(st->context, name);
        if (st->kind == STEP_COMMAND && !strcmp(name, "env")) {
            struct named_phrase *env = arena_push(w->arena, out->inputs, out->ninputs, out->cap);
            *env = (struct named_phrase){.name = name};
            add_variables(w, &env->phrase, own, val_get(with, name));
        } else if (st->kind != STEP_COMMAND || strcmp(name, "command") != 0) {
            add_input(w, out, name, own, val_get(with, name));
        }
    }
    for (size_t i = 0; !with && st->takes_context && i < ncontext; i++)
        if (w->context[i].n)
            *arena_push(w->arena, out->inputs, out->ninputs, out->cap) = (struct named_phrase){context_keys[i], w->context[i]};
    for (size_t i = 0; i < val_len(declared); i++)
        if (!val_get(keys, declared->map.pairs[i].key))
            add_input(w, out, declared->map.pairs[i].key, NULL, val_get(declared->map.pairs[i].val, "default"));
}

/* ---- lines ---- */

static struct phrase split_change(const struct writer *w, const struct tmpl *with, bool is_remark) {
    const struct tmpl *stops = tmpl_at(with, "stops"), *joins = tmpl_at(with, "joins");
    const bool is_restart = stops && joins && val_equal(tmpl_source(stops), tmpl_source(joins));
    struct phrase p = {0};
    for (const char *const *key = member_change_keys; *key; key++) {
        const struct tmpl *t = tmpl_at(with, *key);
        if (!t || (is_restart && t == joins))
            continue;
        const struct phrase member = split(w, t, NULL, "member");
        const char *verb = is_restart && t == stops ? "restarts" : *key;
        phrase_add_text(w->arena, &p,
                        arena_printf(w->arena, "%s%.*s ", p.n ? " and " : "", (int)strlen(verb) - !is_remark, verb));
        phrase_append(w->arena, &p, &member, false);
    }
    return p;
}

/* Whether the value is the same after any failure. A function of the library can read the state without naming it. */
static bool is_fixed(const struct writer *w, const struct expr *e) {
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++)
        if (!is_fixed_name(w, r, true) && !(r->call && r->n == 1))
            return false;
    return true;
}

static void note_unfixed(void *ud, const struct expr *e) {
    struct dependence *d = ud;
    d->is_found |= !is_fixed(d->writer, e);
}

static void unsettle_var(struct writer *w, const char *name, const struct tmpl *t) {
    struct dependence on_run = {.writer = w}, on_more = {.writer = w};
    tmpl_each(t, note_dependence, &on_run);
    tmpl_each(t, note_unfixed, &on_more);
    if (on_run.is_found || on_more.is_found)
        w->unsettled = val_map_with(w->arena, w->unsettled ? w->unsettled : val_map_new(w->arena),
                                    arena_printf(w->arena, "vars.%s", name), val_bool(w->arena, on_run.is_found));
}

/* Adds the variables of a step or a runbook that the prediction has not entered to the scope. */
void writer_add_vars(struct writer *w, const struct tmpl *vars) {
    struct arena *a = w->arena;
    for (size_t i = 0; i < vars_count(vars); i++) {
        const char *name = vars_entry(vars, i)->key;
        const struct val *value = writer_evaluate(w, tmpl_at(vars, name)), *visible = val_get(w->scope.names, "vars");
        value = value ? value : val_unknown(a, arena_printf(a, "vars.%s", name));
        unsettle_var(w, name, tmpl_at(vars, name));
        w->scope.names = vars_add_name(a, w->scope.names, val_map_with(a, visible ? visible : val_map_new(a), name, value));
    }
}

/* Returns false if the condition of a spare step certainly does not have the wanted value. Stores the condition in *ret_open if
 * only the run knows its value. */
static bool may_pass(const struct writer *w, const struct expr *e, bool wanted, const struct expr **ret_open) {
    struct call_signal sig = {0};
    bool value = wanted;
    if (e && (w->is_document || !is_fixed(w, e) ||
              expr_test(w->sandbox, e, &w->scope, w->arena, &value, &sig, err_new(w->arena)) != CALL_OK))
        *ret_open = e;
    return *ret_open || value == wanted;
}

/* Returns false if the list of a spare step is certainly empty. A list that is empty now can have items after a failure. */
static bool may_have_items(const struct writer *w, const struct tmpl *t, struct phrase *list) {
    struct dependence unfixed = {.writer = w};
    if (list->n != 1 || list->pieces->kind != PIECE_VALUE || val_len(list->pieces->value))
        return true;
    tmpl_each(t, note_unfixed, &unfixed);
    const char *name = list->pieces->name;
    list->n = 0;
    phrase_add_value(w->arena, list, name, NULL);
    return unfixed.is_found;
}

/* Returns NULL for a spare step that can never run. */
struct wording *writer_make_line(struct writer *w, const struct plan_line *l, bool is_item) {
    const struct step *st = l->step;
    const bool is_spare = w->is_unexpected && l->will != WILL_NOT;
    struct wording *out = arena_new_of(w->arena, struct wording);
    if (is_spare && !(is_item && st->for_each) && !may_pass(w, st->cond, true, &out->condition))
        return NULL;
    if (st->for_each && w->is_document) {
        out->list = split(w, st->for_each, NULL, NULL);
        w->loops++;
    } else if (st->for_each && !(is_item && !val_unknown_provider(w->scope.item))) {
        const struct val *omitted;
        out->list = split(w, st->for_each, NULL, NULL);
        if (out->list.n == 1 && out->list.pieces->kind == PIECE_VALUE)
            out->list.pieces->value = limit_filter(w->arena, w->scope.site, w->scope.run, out->list.pieces->value, &omitted);
        if (w->is_unexpected && !may_have_items(w, st->for_each, &out->list))
            return NULL;
        w->scope.item = val_unknown(w->arena, arena_printf(w->arena, "%s.item", l->path));
        w->scope.index = 0; /* the index of an outer loop would be wrong here */
    }
    if (w->is_inside)
        writer_add_vars(w, st->vars);
    w->step = st;
    if (is_spare && !may_pass(w, st->unless, false, &out->exception))
        return NULL;
    out->item = w->scope.item;
    out->runbook_inputs = w->scope.inputs;
    out->vars = val_get(w->scope.names, "vars");
    out->title = writer_split_text(w, st->title);
    writer_add_notes(w, out, st->note);
    out->question = writer_split_text(w, st->approve);
    out->request = writer_split_text(w, st->manual);
    out->destroys = writer_split_text(w, st->destroys);
    if (st->change)
        out->change = split_change(w, st->change->with, st->title != NULL);
    struct writer own = *w; /* a command passes nothing to its rescue steps */
    if (w->is_unexpected)
        writer_add_context(st->takes_context ? &own : w, st, true);
    add_inputs(&own, out, st, w->is_unexpected ? val_get(w->spare_inputs, l->path) : l->with);
    return out;
}

bool condition_reads_outcome(const struct expr *e) {
    for (const struct expr_ref *r = e ? e->refs : NULL; r && r < e->refs + e->nrefs; r++)
        if (!strcmp(r->names[0], "outcome") ||
            (r->n == 3 && !strcmp(r->names[0], "steps") && (!strcmp(r->names[2], "failed") || !strcmp(r->names[2], "ok"))))
            return true;
    return false;
}

bool ref_ends_with_outcome(const struct expr_ref *r) {
    const char *last = r->names[r->n - 1];
    return !strcmp(last, "ok") || !strcmp(last, "failed") || !strcmp(last, "skipped");
}

bool line_is_unexpected(const struct plan_line *l) {
    return l->will == WILL_ELSE || l->will == WILL_NOT || l->will == WILL_SKIP || l->will == WILL_ALREADY;
}

static struct writer begin_line(struct arena *a, const struct loader *ld, const struct plan_line *l, const struct scope *scope) {
    return (struct writer){.arena = a, .sandbox = ld->sandbox, .ld = ld, .scope = *scope, .has_state = l->spare_inputs != NULL,
                           .spare_inputs = l->spare_inputs, .unsettled = l->unsettled, .is_unexpected = line_is_unexpected(l)};
}

const struct wording *wording_with_runbook(struct arena *a, const struct loader *ld, const struct plan_line *l,
                                           const struct scope *scope) {
    struct writer w = begin_line(a, ld, l, scope);
    struct wording *out = arena_new_of(a, struct wording);
    struct plan_line owner = *l;
    size_t cap = 0;
    *out = *l->wording;
    owner.will = WILL_MAYBE;
    w.is_unexpected = owner.late = true;
    writer_add_runbook(w, out, &cap, owner);
    return out;
}

const struct wording *wording_make(struct arena *a, const struct loader *ld, const struct plan_line *l, const struct scope *scope,
                                   bool is_item) {
    struct writer w = begin_line(a, ld, l, scope);
    const bool is_skipped = l->will == WILL_SKIP || l->will == WILL_ALREADY;
    size_t cap = 0;
    if (!l->may_run && is_skipped && !l->may_follow_failure)
        return NULL;
    if (w.is_unexpected) {
        add_outer_contexts(&w, l->step->parent, !is_item || !l->step->for_each);
        for (size_t i = 0; i < vars_count(l->step->vars); i++) /* the scope has the values that they would get now */
            unsettle_var(&w, vars_entry(l->step->vars, i)->key, tmpl_at(l->step->vars, vars_entry(l->step->vars, i)->key));
    }
    struct wording *out = writer_make_line(&w, l, is_item);
    /* a later item of try_each has the same steps as the first item */
    if (out && w.is_unexpected && !(is_item && l->will == WILL_ELSE))
        writer_add_inside(w, out, &cap, *l);
    return out;
}
