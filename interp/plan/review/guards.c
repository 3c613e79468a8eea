#include "plan/review/review_priv.h"

#include "lua/sandbox/print.h"
#include "lua/term.h"
#include "runbook/reading.h"
#include "runbook/site/clusters.h"
#include "runbook/vars.h"
#include "steps/rules.h"

#include <string.h>

/* Evaluates each condition with the answer of a command that has failed and printed nothing. */

/* A command or a request after whose failure expressions still read the answer. */
struct answer {
    const char *name;              /* "state.users", "steps.list" or "outputs" */
    const struct step *step;
    const struct reading *reading; /* or NULL */
    struct hiding_pipe pipe;
    bool may_fail, has_status_read;
};

struct guards {
    const struct review *r;
    const struct runbook *rb;
    struct map *answers; /* name → struct answer *, for the readings and the steps */
};

/* ---- the answers that an expression reads ---- */

struct search {
    const struct guards *g;
    const struct step *st;
    struct answer *own;    /* `outputs` in `until`, or NULL */
    struct map *found;     /* name → struct answer * */
    struct map *variables; /* the variables and inputs that were searched */
    struct val *words;     /* the names and strings in the expressions, as keys */
};

static void search_expression(void *ud, const struct expr *e);

/* Returns the template of a variable, or the default of an input; or NULL. */
static const struct tmpl *find_definition(const struct search *s, const char *root, const char *name) {
    const struct runbook *rb = s->g->rb;
    for (size_t i = 0; !strcmp(root, "inputs") && i < rb->ninputs; i++)
        if (!strcmp(rb->inputs[i].name, name))
            return rb->inputs[i].def;
    const struct step *owner = s->st;
    while (owner && !tmpl_at(owner->vars, name))
        owner = owner->parent;
    return strcmp(root, "vars") ? NULL : tmpl_at(owner ? owner->vars : rb->vars, name);
}

static void search_definition(struct search *s, const struct expr_ref *r) {
    const struct tmpl *t = find_definition(s, r->names[0], r->names[1]);
    const char *name = arena_printf(s->g->r->arena, "%s.%s", r->names[0], r->names[1]);
    if (!t || map_get(s->variables, name))
        return;
    map_put(s->variables, name, s);
    tmpl_each(t, search_expression, s);
}

/* The fields of a parsed answer do not count, as in value.status. */
static void add_words(struct arena *a, const struct expr *e, struct val *words) {
    size_t n;
    const struct tok *t = scan_all(a, e->text, strlen(e->text), &n);
    bool is_in_value = false;
    for (size_t i = 0; i < n; i++) {
        const size_t quote = t[i].kind == TOK_STRING;
        if (!quote && t[i].kind != TOK_NAME)
            continue;
        const bool is_field = i && (tok_is(e->text, &t[i - 1], ".") || tok_is(e->text, &t[i - 1], "["));
        is_in_value &= is_field;
        if (!is_in_value && (!quote || is_field || (i && tok_is(e->text, &t[i - 1], ","))))
            val_map_set(a, words, arena_strndup(a, e->text + t[i].at + quote, t[i].len - 2 * quote), val_null());
        is_in_value |= tok_is(e->text, &t[i], "value");
    }
}

static void search_expression(void *ud, const struct expr *e) {
    struct search *s = ud;
    struct arena *a = s->g->r->arena;
    add_words(a, e, s->words);
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        struct answer *answer = r->n > 1 ? map_get(s->g->answers, arena_printf(a, "%s.%s", r->names[0], r->names[1])) : NULL;
        if (!strcmp(r->names[0], "outputs"))
            answer = s->own;
        if (answer)
            map_put(s->found, answer->name, answer);
        if (r->n > 1)
            search_definition(s, r);
    }
}

static struct search search(const struct guards *g, const struct step *st, struct answer *own, const struct expr *e) {
    struct arena *a = g->r->arena;
    struct search s = {.g = g, .st = st, .own = own, .found = map_new(a), .variables = map_new(a), .words = val_map_new(a)};
    search_expression(&s, e);
    return s;
}

static bool names_status(const struct val *words) {
    return val_pair(words, "ok") || val_pair(words, "status") || val_pair(words, "failed");
}

/* ---- the terms of a condition ---- */

/* Whether a term can have the wanted value after the failure. */
enum verdict { NEVER, BY_OTHER_FACTS, BY_FAILURE };

struct trial {
    const struct guards *g;
    const struct step *st;
    struct answer *own;
    const struct answer *failed; /* NULL: the trial only notes whose status the terms read */
    struct scope scope;
    const struct val *result; /* steps.ID of `failed` */
};

static enum verdict judge_simple(const struct trial *x, struct term t, bool wanted) {
    const struct review *r = x->g->r;
    const char *text = term_text(r->arena, t);
    struct err *quiet = err_new(r->arena);
    struct expr *e;
    if (!expr_parse(r->ld->sandbox, r->arena, text, mark_none(), &e, quiet))
        return NEVER;
    e->alias = x->g->rb->cluster ? &x->g->rb->cluster->alias : NULL;
    const struct search s = search(x->g, x->st, x->own, e);
    for (struct map_iter i = map_iter(s.found); !x->failed && map_next(&i);)
        ((struct answer *)i.value)->has_status_read |= names_status(s.words);
    if (!x->failed || !map_get(s.found, x->failed->name))
        return BY_OTHER_FACTS;
    struct call_signal sig = {0};
    const struct val *v = NULL;
    const enum call_result status = expr_eval(r->ld->sandbox, e, &x->scope, r->arena, &v, &sig, quiet);
    if (status != CALL_OK)
        return status == CALL_UNKNOWN ? BY_OTHER_FACTS : NEVER;
    const bool holds = !val_is_null(v) && !(val_is(v, VAL_BOOL) && !v->boolean);
    return holds == wanted ? BY_FAILURE : NEVER;
}

/* `check` does not know the other facts, so it evaluates the terms of `and` and `or` separately. */
static enum verdict judge(const struct trial *x, struct term t, bool wanted, int depth) {
    const struct term rest = {t.text, t.first + 1, t.end};
    const bool is_choice = term_find(t, "or") < t.end;
    if (t.first == t.end || depth > term_deepest)
        return NEVER;
    if (term_is_bracketed(t))
        return judge(x, (struct term){t.text, t.first + 1, t.end - 1}, wanted, depth + 1);
    if (tok_is(t.text, t.first, "not") && term_is_bracketed(rest))
        return judge(x, rest, !wanted, depth + 1);
    if (!is_choice && term_find(t, "and") == t.end)
        return judge_simple(x, t, wanted);
    enum verdict best = NEVER;
    bool is_blocked = false;
    for (const struct tok *end; t.first < t.end; t.first = end + 1) {
        end = term_find(t, is_choice ? "or" : "and");
        const enum verdict v = judge(x, (struct term){t.text, t.first, end}, wanted, depth + 1);
        best = v > best ? v : best;
        is_blocked |= v == NEVER && is_choice != wanted;
    }
    return is_blocked ? NEVER : best;
}

static enum verdict judge_expression(const struct trial *x, const struct expr *e, bool wanted) {
    return judge(x, term_of(x->g->r->arena, e->text), wanted, 0);
}

/* ---- the failed answer ---- */

static const struct val *make_outputs(const struct review *r, const struct answer *answer, struct scope scope) {
    struct arena *a = r->arena;
    struct val *v = val_map_new(a);
    const char *printed = answer->pipe.output;
    const bool is_request = answer->step->def != NULL;
    val_map_set(a, v, "ok", val_bool(a, printed != NULL));
    val_map_set(a, v, "status", val_int(a, !printed && !is_request));
    val_map_set(a, v, is_request ? "body" : "stdout", val_str(a, printed ? printed : ""));
    val_map_set(a, v, "stderr", val_str(a, "error"));
    val_map_set(a, v, "value", printed && *printed ? val_int(a, 0) : val_null());
    if (!answer->reading || !answer->reading->parse)
        return v;
    struct call_signal sig = {0};
    const struct val *value = NULL;
    scope.names = vars_add_name(a, v, val_get(scope.names, "vars"));
    print_fn *print = print_replace(r->ld->sandbox, NULL); /* the author would mistake this invented output for a real one */
    (void)expr_eval(r->ld->sandbox, answer->reading->parse, &scope, a, &value, &sig, err_new(a));
    print_replace(r->ld->sandbox, print);
    return val_map_with(a, v, "value", val_is_null(value) ? val_unobserved(a, "parse") : value);
}

/* Stores the outputs under each text in `names`, and under each key of its maps. */
static void add_items(struct arena *a, struct val *items, const struct val *names, const struct val *outputs) {
    if (names && val_cstr(val_as_text(a, names)))
        val_map_set(a, items, val_cstr(val_as_text(a, names)), outputs);
    for (size_t i = 0; i < val_len(names); i++) {
        if (names->kind == VAL_MAP)
            val_map_set(a, items, names->map.pairs[i].key, outputs);
        add_items(a, items, names->kind == VAL_MAP ? names->map.pairs[i].val : val_at(names, i), outputs);
    }
}

/* Each item fails that the condition can name. */
static const struct val *make_reading(const struct trial *x, const struct scope *scope, const struct val *words) {
    const struct review *r = x->g->r;
    const struct val *outputs = make_outputs(r, x->failed, *scope);
    if (!x->failed->step->for_each)
        return outputs;
    struct val *items = val_map_new(r->arena);
    const struct val *names[] = {sample_value(r, scope, x->failed->step->for_each), scope->item, scope->inputs,
                                 scope->names, words};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        add_items(r->arena, items, names[i], outputs);
    return items;
}

static const struct val *make_result(struct arena *a, const struct val *outputs) {
    struct val *v = val_map_new(a), *items = val_list_new(a);
    val_map_set(a, v, "ok", val_get(outputs, "ok"));
    val_map_set(a, v, "failed", val_bool(a, !val_get_bool(outputs, "ok", false)));
    val_map_set(a, v, "skipped", val_bool(a, false));
    val_map_set(a, v, "outputs", outputs);
    val_list_add(a, items, v);
    return val_map_with(a, v, "items", items);
}

static const struct val *read_step(void *ud, struct arena *a, const char *id) {
    const struct trial *x = ud;
    return x->result && !strcmp(id, x->failed->step->id) ? x->result : val_unknown(a, id);
}

/* Whether e is one of the checks, and another one notices the failure. All checks of a list read the same answer. */
static bool is_covered(const struct trial *x, const struct expr *e, const struct check *checks, size_t n) {
    bool is_listed = false;
    for (size_t i = 0; i < n; i++)
        is_listed |= checks[i].expr == e;
    for (size_t i = 0; is_listed && i < n; i++)
        if (!checks[i].is_warning && judge_expression(x, checks[i].expr, true) == NEVER)
            return true;
    return false;
}

static bool passes_by_failure(struct trial x, const struct expr *e, bool wanted, const struct val *words) {
    const struct review *r = x.g->r;
    const struct runbook *rb = x.g->rb;
    struct model *state = model_new(r->ld->sandbox);
    for (size_t i = 0; i < rb->nparts; i++)
        model_set(state, rb->parts[i].name, val_unknown(r->arena, rb->parts[i].name));
    x.scope = sample_scope(r, rb);
    x.scope.state = state;
    x.scope.step = read_step;
    x.scope.ud = &x;
    struct scope before = x.scope;
    sample_enter(r, &before, rb, x.st);
    if (x.failed->reading)
        model_set(state, x.failed->step->id, make_reading(&x, &before, words));
    else if (x.failed == x.own)
        x.scope.names = val_map_with(r->arena, val_map_new(r->arena), "outputs", make_outputs(r, x.failed, before));
    else
        x.result = make_result(r->arena, make_outputs(r, x.failed, before));
    for (const struct input *in = rb->inputs; in && in < rb->inputs + rb->ninputs; in++) {
        const struct val *value = in->def && !tmpl_is_const(in->def) ? sample_value(r, &x.scope, in->def) : NULL;
        x.scope.inputs = value ? val_map_with(r->arena, x.scope.inputs, in->name, value) : x.scope.inputs;
    }
    sample_enter(r, &x.scope, rb, x.st);
    const bool passes = judge_expression(&x, e, wanted) == BY_FAILURE && !is_covered(&x, e, rb->pre, rb->npre) &&
                        !is_covered(&x, e, rb->post, rb->npost) && !(x.st && is_covered(&x, e, x.st->pre, x.st->npre));
    model_free(state);
    return passes;
}

/* ---- conditions ---- */

static struct answer make_answer(struct arena *a, const char *name, const struct step *st, bool may_fail) {
    const struct hiding_pipe pipe = pipe_find(a, st, true);
    return (struct answer){.name = name, .step = st, .may_fail = may_fail, .pipe = pipe.is_last ? pipe : (struct hiding_pipe){0}};
}

static void warn(const struct trial *x, const char *key, const struct expr *e, bool wanted) {
    struct err *err = x->g->r->err;
    const struct answer *failed = x->failed;
    const bool is_own = failed == x->own, is_request = failed->step->def != NULL;
    const char *kind = is_request ? "the request" : "the command", *result = wanted ? "true" : "false";
    const char *subject = is_own ? kind : arena_printf(err->arena, "%s of %s", kind, failed->name);
    if (failed->pipe.program) {
        pipe_hint(err, err_advise(err, e->mark, "guard-passes",
                                  "this '%s' is also %s if %s fails, because the pipe in %s hides that",
                                  key, result, failed->pipe.program, subject),
                  failed->step);
        return;
    }
    struct diag *d = err_advise(err, e->mark, "guard-passes",
                                "this '%s' is also %s if %s fails with an empty answer", key, result,
                                subject);
    const char *item = failed->reading ? "[ITEM]" : ".items[INDEX]";
    if (is_own)
        diag_hint(err, d, "write: %s and (…)", is_request ? "outputs.ok" : "outputs.status == 0");
    else
        diag_hint(err, d, "write: %s%s%s.ok %s (…). If a failure is a valid answer, compare its status", wanted ? "" : "not ",
                  failed->name, failed->step->for_each ? item : "", wanted ? "and" : "or");
}

/* wanted: the value with which the run goes on as if all were well. */
static void try_condition(const struct guards *g, const struct step *st, const char *key, const struct expr *e, bool wanted) {
    struct trial x = {.g = g, .st = st};
    struct answer own;
    if (st && e == st->until) {
        own = make_answer(g->r->arena, "outputs", st, true);
        x.own = &own;
        (void)judge_expression(&x, e, wanted);
    }
    const struct search s = search(g, st, x.own, e);
    for (struct map_iter i = map_iter(s.found); map_next(&i);) {
        x.failed = i.value;
        const bool has_succeeded = st && x.failed->step == st && e == st->verify;
        const bool is_unchecked = x.failed->may_fail && !x.failed->has_status_read && !has_succeeded;
        if ((is_unchecked || x.failed->pipe.program) && passes_by_failure(x, e, wanted, s.words))
            warn(&x, key, e, wanted);
    }
}

static void note_status(const struct guards *g, const struct step *st, const char *key, const struct expr *e, bool wanted) {
    (void)key;
    if (map_count(search(g, st, NULL, e).found))
        (void)judge_expression(&(struct trial){.g = g, .st = st}, e, wanted);
}

static bool contains_destruction(const struct step *st) {
    const struct step *group = st->sub ? st->sub->root : st;
    bool found = step_is_destructive(st);
    for (size_t i = 0; !found && i < group->nchildren; i++)
        found = contains_destruction(group->children[i]);
    return found;
}

static bool stops_run(const struct step *st) {
    return st->kind == STEP_GROUP && st->nchildren > st->nalways ? stops_run(st->children[st->nchildren - st->nalways - 1])
                                                                 : step_is_fail(st);
}

typedef void condition_fn(const struct guards *g, const struct step *st, const char *key, const struct expr *e, bool wanted);

static void each_condition(const struct guards *g, condition_fn *fn) {
    const struct runbook *rb = g->rb;
    for (size_t i = 0; i < rb->npre + rb->npost; i++)
        fn(g, NULL, "check", i < rb->npre ? rb->pre[i].expr : rb->post[i - rb->npre].expr, true);
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if (st->cond)
            fn(g, st, "if", st->cond, !stops_run(st));
        if (st->unless) /* a harmless step may run once too often, but must not count as done */
            fn(g, st, "unless", st->unless, !contains_destruction(st));
        for (size_t k = 0; k < st->npre; k++)
            fn(g, st, "check", st->pre[k].expr, true);
        if (st->wait)
            fn(g, st, "wait_for", st->wait, true);
        if (st->until)
            fn(g, st, "until", st->until, true);
        if (st->verify)
            fn(g, st, "verify", st->verify, true);
        if (st->for_each && tmpl_expr(st->for_each) && fn == note_status)
            fn(g, st, "for_each", tmpl_expr(st->for_each), true);
    }
}

static struct answer *add_answer(const struct guards *g, const char *root, const struct step *st, bool may_fail) {
    struct arena *a = g->r->arena;
    struct answer *answer = arena_new_of(a, struct answer);
    *answer = make_answer(a, arena_printf(a, "%s.%s", root, st->id), st, may_fail);
    if (may_fail || answer->pipe.program)
        map_put(g->answers, answer->name, answer);
    return answer;
}

void review_guards(const struct review *r, const struct runbook *rb) {
    const struct guards g = {.r = r, .rb = rb, .answers = map_new(r->arena)};
    for (const struct part *p = rb->parts; p && p < rb->parts + rb->nparts; p++) {
        if (!p->reading)
            continue;
        struct answer *answer = add_answer(&g, "state", &p->reading->step, true);
        const struct expr *parse = p->reading->parse;
        answer->reading = p->reading;
        for (size_t i = 0; parse && i < parse->nrefs; i++)
            answer->has_status_read |= !strcmp(parse->refs[i].names[0], "ok") || !strcmp(parse->refs[i].names[0], "status");
    }
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i], *outer = step_whole(st);
        if ((st->kind == STEP_COMMAND || step_is_request(st)) && map_get(rb->read_steps, st->id))
            add_answer(&g, "steps", st, outer->continue_on_failure || outer->max_failures);
    }
    if (map_count(g.answers))
        each_condition(&g, note_status);
    each_condition(&g, try_condition);
}
