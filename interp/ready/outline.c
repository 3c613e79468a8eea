#include "ready/ready.h"

#include "runbook/reading.h"
#include "runbook/system.h"
#include "session/credentials.h"
#include "session/syntax.h"
#include "session/vet.h"

#include <string.h>

static const struct explore_limits most_explored = {.max_states = 20000, .max_ms = 500};

struct outline {
    struct checker *checker;
    const struct outline_spec *spec;
    struct row *row;
    struct arena *arena; /* ends with the outline */
    struct loader loader;
    struct prepare_spec prepare;
    struct prepared prepared;
    struct spare_lines spares;
    struct err *err;
    bool is_open;      /* an input or a part of the state is unknown */
    bool hides_state;  /* all parts of the state are unknown */
};

/* ---- inputs ---- */

struct source_answer {
    const struct val *value;
    const char *why_missing;
    bool is_broken;
};

/* Many runbooks can have the same sources, and a command or a pipe should be read only once. */
static const struct source_answer *read_sources(struct checker *k, const struct input *in) {
    struct app *c = k->app;
    const char *key = arena_printf(k->arena, "%s %s", in->name, in->type);
    for (size_t i = 0; i < val_len(in->from); i++)
        key = arena_printf(k->arena, "%s\n%s", key, val_cstr(val_at(in->from, i)));
    struct source_answer *answer = map_get(k->sources, key);
    if (answer)
        return answer;
    map_put(k->sources, key, answer = arena_new_of(k->arena, struct source_answer));
    struct err *outer = c->err, *err = c->err = err_new(k->arena);
    struct val *tried = val_list_new(k->arena);
    answer->value = input_from_sources(c, in, tried);
    c->err = outer;
    answer->is_broken = err->nerrors > 0;
    answer->why_missing = answer->is_broken ? err->first->message : arena_printf(k->arena, "the input '%s' is missing", in->name);
    for (size_t i = 0; !answer->is_broken && i < val_len(tried); i++)
        answer->why_missing = arena_printf(k->arena, "%s%s %s", answer->why_missing, i ? ";" : ".", val_cstr(val_at(tried, i)));
    return answer;
}

/* Returns NULL if the input gets its default. is_needed: the advice has a placeholder for it. */
static const struct val *find_input(struct outline *o, const struct input *in, bool is_needed) {
    struct checker *k = o->checker;
    const struct source_answer *answer = in->from ? read_sources(k, in) : NULL;
    if (answer && answer->value)
        return answer->value;
    const bool is_required = !in->def && (in->required || (input_is_secret(in) && answer));
    if (answer && (answer->is_broken || (is_required && !names_has(in->from, "prompt"))))
        add_problem(k, o->row, "secret", "%s", answer->why_missing);
    else if (!is_required)
        return NULL;
    else if (!is_needed || !map_count(o->row->remarks)) /* otherwise the fault has said why its placeholder stays */
        add_unchecked(k, o->row, "input", "the input '%s', which the operator must give", in->name);
    o->is_open = true;
    o->row->lacks_facts |= is_needed;
    return val_unknown(o->arena, arena_printf(o->arena, "the input %s", in->name));
}

/* The site's inputs replace placeholders. Otherwise an optional input stays empty, so that the runbook says why it needs it. */
static void take_inputs(struct outline *o) {
    const struct site *site = o->checker->app->site;
    const struct runbook *rb = o->prepare.rb;
    const struct val *given = val_get(site->inputs, val_get_str(o->spec->fix, "runbook", ""));
    given = given ? given : val_get(site->inputs, rb->name);
    given = val_len(given) ? given : val_map_new(o->arena);
    for (const struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++) {
        const struct val *advised = val_get(val_get(o->spec->fix, "inputs"), in->name);
        const bool is_placeholder = advised && vet_has_placeholder(site, advised) &&
                                    !(val_cstr(advised) && this_machine.has_file(val_cstr(advised)));
        const struct val *v = !val_is_null(advised) && !is_placeholder ? advised : val_get(given, in->name);
        v = v ? v : find_input(o, in, is_placeholder);
        if (v)
            given = val_map_with(o->arena, given, in->name, v);
    }
    o->prepare.given = given;
}

/* ---- the state ---- */

static const struct val *unknown_part(struct outline *o, const struct part *p) {
    o->is_open = true;
    return val_unknown(o->arena, arena_printf(o->arena, "state.%s", p->name));
}

static void note_failed_reading(struct outline *o, const struct part *p, const struct val *v) {
    for (size_t i = 0; !val_unobserved_why(v) && val_is(v, VAL_MAP) && i < val_len(v); i++) {
        const struct val_pair *item = &v->map.pairs[i];
        if (val_unobserved_why(item->val) && needs_check_login(o->checker, o->row, item->key, NULL))
            note_failed_reading(o, p, item->val);
    }
    if (val_unobserved_why(v))
        add_problem(o->checker, o->row, "reading", "quorate cannot read state.%s: %s", p->name, val_unobserved_why(v));
}

static const struct val *observe_part(struct outline *o, const struct bind_want *want) {
    struct app *c = o->checker->app;
    const struct val *v = runner_recall(c->runner, want->part, want->with);
    const char *why;
    if (!v && plan_has_unknown(want->part->reading ? val_get(want->with, "calls") : want->with))
        return unknown_part(o, want->part);
    if (!v) {
        (void)runner_probe_wait(c->runner, c->arena, want->part, want->with ? val_copy(c->arena, want->with) : NULL, &v, &why);
        v = c->runner->answers->value;
    }
    if (want->part->reading)
        note_failed_reading(o, want->part, v);
    return v;
}

static bool bind_all(struct outline *o) {
    const struct prepare_spec *s = &o->prepare;
    const struct runbook *rb = s->rb;
    model_free(o->prepared.state);
    struct model *state = model_new(s->ld->sandbox);
    o->prepared = (struct prepared){.rb = rb, .state = state};
    for (const struct part *p = rb->parts; p < rb->parts + rb->nparts; p++)
        if (o->hides_state)
            model_set(state, p->name, unknown_part(o, p));
        else if (!p->reading && val_get(o->spec->imagined, p->name))
            model_set(state, p->name, val_get(o->spec->imagined, p->name));
    const struct bind_spec spec = {.ld = s->ld, .rb = rb, .given = s->given, .state = state, .site = s->site, .run = s->run,
                                   .lenient = true};
    const struct bind_want *wants;
    size_t n;
    for (int round = 0; round < 2; round++) { /* the second round is for probes that need an unknown input */
        struct bind *b = o->prepared.bind = bind_new(o->arena, &spec);
        enum bind_status status;
        while ((status = bind_step(b, &wants, &n, o->err)) == BIND_WANTS && n)
            for (size_t i = 0; i < n; i++)
                bind_observed(b, wants[i].part, observe_part(o, &wants[i]));
        if (status == BIND_DONE)
            return true;
        for (const struct part *p = rb->parts; p < rb->parts + rb->nparts; p++)
            if (!model_has(state, p->name))
                model_set(state, p->name, unknown_part(o, p));
    }
    return false;
}

/* ---- the plan ---- */

static bool make_plan(struct outline *o) {
    const struct prepare_spec *s = &o->prepare;
    o->err = err_new(o->arena);
    o->spares = (struct spare_lines){.is_state_final = o->spec->imagined != NULL};
    if (!bind_all(o))
        return false;
    const struct plan_spec spec = {.ld = s->ld, .bind = o->prepared.bind, .rb = s->rb, .state = o->prepared.state,
                                   .site = s->site, .run = s->run, .spares = &o->spares};
    o->err = o->is_open ? err_new(o->arena) : o->err;
    return plan_make(o->arena, &spec, &o->prepared.plan, o->err);
}

/* The operator would attest and discard what the plan asks for, and the steps can depend on that. */
static bool give_answers(struct outline *o) {
    const struct plan *p = o->prepared.plan;
    const struct val *asked[] = {plan_attests_all(o->arena, p), p->discards};
    static const char *const keys[] = {"attested", "discarded"};
    for (size_t k = 0; k < 2; k++) {
        struct val *names = val_list_new(o->arena);
        for (size_t i = 0; i < val_len(asked[k]); i++)
            val_list_add(o->arena, names, val_str(o->arena, asked[k]->map.pairs[i].key));
        o->prepare.run = val_map_with(o->arena, o->prepare.run, keys[k], names);
    }
    return val_len(asked[0]) || val_len(asked[1]);
}

static void refuse(struct outline *o, const char *code, const char *why) {
    if (o->spec->may_be_refused)
        o->row->why_uncovered = arena_printf(o->checker->arena, "quorate would refuse %s: %s", o->prepare.rb->name, why);
    else
        add_problem(o->checker, o->row, code, "%s", why);
}

/* Says where the site can store the input that the fix of a check asks for. */
static const char *add_hint(const struct outline *o, const struct plan_check *check) {
    const struct val *fix = val_at(check->fixes, 0), *inputs = val_get(fix, "inputs");
    for (size_t i = 0; i < val_len(inputs); i++) {
        const struct val_pair *in = &inputs->map.pairs[i];
        const bool is_unset = val_is_null(val_get(bind_inputs(o->prepared.bind), in->key));
        if (is_unset && val_cstr(in->val) && vet_has_placeholder(o->checker->app->site, in->val))
            return arena_printf(o->arena, "%s Add this to the site: inputs: { %s: { %s: %s } }",
                                with_period(o->arena, check->message),
                                val_get_str(fix, "runbook", ""), in->key, val_cstr(in->val));
    }
    return check->message;
}

/* Whether the expression reads a reading that runs on a node, or with is_local one that runs on this machine. */
static bool reads_reading(const struct runbook *rb, const struct expr *e, bool is_local) {
    for (const struct part *p = rb->parts; e && p < rb->parts + rb->nparts; p++)
        if (p->reading && !val_get(p->reading->step.doc, "on") == is_local && expr_reads_part(e, p->name))
            return true;
    return false;
}

/* The states of one fault give nearly the same message for each member, so only -v shows all of them. */
static bool is_first_refusal(struct outline *o, size_t precondition) {
    struct checker *k = o->checker;
    const char *key = arena_printf(o->arena, "%p %zu", (void *)o->row->remarks, precondition);
    const bool is_first = !map_get(k->refusals, key);
    map_put(k->refusals, key, k);
    return is_first || k->app->opt.verbose;
}

/* A reading shows the healthy machines, so its precondition can hold after the fault. Returns whether all preconditions hold. */
static bool judge_preconditions(struct outline *o) {
    const struct runbook *rb = o->prepare.rb;
    const struct scope sc = bind_scope(o->prepared.bind);
    struct plan_check *checks;
    size_t n = 0;
    bool all_hold = true, is_refused = false;
    if (!plan_checks(o->arena, o->prepare.ld, rb, false, &sc, KNOWN_PROBED, &checks, &n, err_new(o->arena)))
        return false;
    for (size_t i = 0; i < n; i++) {
        const struct plan_check *c = &checks[i];
        all_hold &= c->held;
        if (c->held || c->is_open)
            continue;
        const struct expr *e = i >= rb->nrequires ? rb->pre[i - rb->nrequires].expr : NULL;
        const bool reads_nodes = reads_reading(rb, e, false), reads_here = reads_reading(rb, e, true);
        if (!reads_nodes && reads_here && o->spec->imagined && o->spec->may_be_refused && !is_refused) {
            add_problem(o->checker, o->row, "precondition", "%s", c->message); /* such as the age of a backup */
        } else if (reads_nodes || reads_here) {
            add_unchecked(o->checker, o->row, "precondition", "a precondition that is false now: %s", c->message);
        } else if (o->spec->imagined && !is_refused) { /* later preconditions can rely on the earlier ones */
            if (is_first_refusal(o, i))
                refuse(o, "precondition", add_hint(o, c));
            is_refused = true;
        }
    }
    return all_hold;
}

static void judge_rules(struct outline *o) {
    struct prepared *p = &o->prepared;
    struct err *err = err_new(o->arena);
    sandbox_many_states(o->loader.sandbox);
    const bool is_explored = prepare_explore(o->arena, &o->prepare, p, &p->explored, err);
    sandbox_few_states(o->loader.sandbox);
    const char *why = is_explored ? plan_refusal(o->arena, &(struct plan){.explored = p->explored})
        : diag_text(o->arena, err->first);
    if (why)
        refuse(o, "rule", why);
    else if (p->explored && p->explored->limit)
        add_unchecked(o->checker, o->row, "rule", "the rules, because the exploration has reached its limit: %s",
                      p->explored->limit);
    if (is_explored)
        explored_free(p->explored);
}

static void note_promotions(struct outline *o) {
    const struct plan *p = o->prepared.plan;
    for (size_t i = 0; i < p->nlines; i++) {
        const char *member = val_get_str(p->lines[i].change, "promotes", NULL);
        if (member && !o->row->why_uncovered && !val_get(o->row->promoted, member))
            val_map_set(o->checker->arena, o->row->promoted, member, val_null());
    }
}

/* Expressions can fail in a state for which the runbook is not written. Many steps still show their needs without the state. */
static void plan_and_collect(struct outline *o) {
    bool is_planned = make_plan(o);
    if (is_planned && o->spec->imagined && give_answers(o))
        is_planned = make_plan(o);
    const bool applies = o->prepared.bind && bind_inputs(o->prepared.bind) && judge_preconditions(o);
    const char *error = o->err->first ? diag_text(o->arena, o->err->first) : "the reason is unknown";
    if (is_planned && o->spec->imagined && applies && !o->is_open)
        judge_rules(o);
    if (is_planned && o->spec->imagined)
        note_promotions(o);
    if (!is_planned && applies && !o->is_open && (o->spec->imagined || !o->prepare.rb->nparts))
        refuse(o, "plan", error);
    if (o->row->why_uncovered)
        return;
    o->hides_state = !is_planned;
    if (!is_planned && row_verdict(o->row) != VERDICT_NOT_READY) {
        if (applies)
            add_unchecked(o->checker, o->row, "plan", "the plan, which fails in this state: %s", error);
        else
            add_unchecked(o->checker, o->row, "plan", "the plan, because the runbook does not apply in this state");
        o->row->lacks_facts = true;
    }
    if (is_planned || make_plan(o))
        o->row->lacks_facts |= !needs_collect(o->checker, o->row, o->prepared.plan, &o->spares, o->prepared.state);
}

/* ---- the runbook ---- */

/* The scripts of shipped runbooks are checked before a release. */
static void check_files(struct outline *o) {
    struct checker *k = o->checker;
    struct app *c = k->app;
    const struct runbook *rb = o->prepare.rb;
    struct err *err = map_get(k->scripts, rb->src->name);
    if (!err) {
        map_put(k->scripts, rb->src->name, err = err_new(k->arena));
        err->advice = true;
        if (!files_has_embedded(c->files, rb->src))
            syntax_check_runbook(rb, err);
    }
    add_errors(k, o->row, "script", err);
}

/* A run would refuse the runbook before its first reading. */
static bool is_committed(struct outline *o) {
    struct app *c = o->checker->app;
    struct err *outer = c->err, *err = c->err = err_new(c->arena);
    const bool ok = git_required(c, o->prepare.rb);
    c->err = outer;
    add_errors(o->checker, o->row, "git", err);
    return ok;
}

/* The caller must call end_outline. */
static bool begin_outline(struct outline *o, struct checker *k, const struct outline_spec *spec, struct row *row) {
    struct app *c = k->app;
    struct arena *a = arena_new();
    *o = (struct outline){.checker = k, .spec = spec, .row = row, .arena = a, .loader = c->loader, .err = err_new(a)};
    o->loader.here = NULL; /* needs.c looks at this machine */
    o->prepare = (struct prepare_spec){.ld = &o->loader, .site = c->site_val, .run = c->run_val, .limits = most_explored};
    const char *name = val_get_str(spec->fix, "runbook", ""), *cluster = val_get_str(spec->fix, "cluster", NULL);
    if (!runbook_load_for(&o->loader, name, cluster, &o->prepare.rb, o->err)) {
        add_errors(k, row, "runbook", o->err);
        return false;
    }
    if (!is_committed(o))
        return false;
    sandbox_forget_unknown(c->sandbox);
    take_inputs(o);
    return true;
}

static void end_outline(struct outline *o) {
    model_free(o->prepared.state);
    arena_free(o->arena);
}

void outline_check(struct checker *k, const struct outline_spec *spec) {
    struct outline o;
    if (begin_outline(&o, k, spec, spec->row)) {
        check_files(&o);
        plan_and_collect(&o);
    }
    end_outline(&o);
}

bool outline_applies(struct checker *k, const struct outline_spec *spec) {
    struct outline o;
    struct row scratch = {.remarks = map_new(k->arena)};
    const bool applies = begin_outline(&o, k, spec, &scratch) && bind_all(&o) && judge_preconditions(&o);
    end_outline(&o);
    return applies;
}
