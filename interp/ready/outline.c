#include "ready/outline.h"

#include "plan/problems.h"
#include "runbook/reading.h"
#include "runbook/site/system.h"
#include "session/advice/vet.h"
#include "session/checks/syntax.h"
#include "session/git/git.h"
#include "session/prepare/prepare.h"
#include "session/secrets/credentials.h"
#include "steps/rules.h"

#include <string.h>

static const struct explore_limits most_explored = {.max_states = 20000, .max_ms = 500};
/* After an outage, each member can need the same runbook, and each absent member can return during each of these runs. So a row
 * explores such events for its later runs only until it has seen this many states. Failures of the steps are always explored. */
static const size_t later_states_with_events = 1000;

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

/* Returns the reading as it would be without the lost machines. */
static const struct val *cut_off_lost(struct outline *o, const struct bind_want *want, const struct val *v) {
    const struct val *calls = val_get(want->with, "calls");
    for (size_t i = 0; i < val_len(calls); i++) {
        const char *node = command_node(val_get(val_at(calls, i), "with")), *key = val_get_str(val_at(calls, i), "key", "");
        if (!node || !names_has(o->spec->lost, node))
            continue;
        const struct val *none = val_unobserved(o->arena, arena_printf(o->arena, "the machine %s is lost", node));
        val_map_set(o->arena, o->cut_off, node, none);
        v = want->part->reading->step.for_each && !val_unobserved_why(v) ? val_map_with(o->arena, v, key, none) : none;
    }
    return v;
}

/* The row of the present state reports these parts. */
static bool is_diagnosed(const struct checker *k, const struct part *part) {
    for (const struct seen *s = k->seen.parts; s < k->seen.parts + k->seen.n; s++)
        if (!strcmp(s->part.name, part->name) && s->how == SEEN_UNOBSERVED && ready_is_layer(k->arena, s))
            return true;
    return false;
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
    if (!want->part->reading) {
        if (val_unobserved_why(v) && !is_diagnosed(o->checker, want->part))
            val_map_set(o->arena, o->readings, want->part->name, v);
        return v;
    }
    val_map_set(o->arena, o->readings, want->part->name, v);
    return cut_off_lost(o, want, v);
}

static bool bind_all(struct outline *o) {
    const struct prepare_spec *s = &o->prepare;
    const struct runbook *rb = s->rb;
    model_free(o->prepared.state);
    struct model *state = model_new(s->ld->sandbox);
    o->prepared = (struct prepared){.rb = rb, .state = state};
    o->readings = val_map_new(o->arena);
    o->cut_off = val_map_new(o->arena);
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

void outline_refuse(struct outline *o, struct remark why) {
    struct checker *k = o->checker;
    o->is_refused = why.is_problem = true;
    if (o->spec->may_be_refused)
        o->row->why_uncovered = arena_printf(k->arena, "quorate would refuse %s: %s", o->prepare.rb->name, why.before);
    else
        row_add_remark(&k->report, o->row, why, NULL);
}

static void refuse(struct outline *o, const char *code, const char *why) {
    outline_refuse(o, (struct remark){.code = code, .before = why});
}

static bool has_lasting_check(const struct runbook *rb) {
    for (size_t i = 0; i < rb->npre + rb->nwarnings; i++)
        if (i < rb->npre ? rb->pre[i].is_lasting : rb->warnings[i - rb->npre].is_lasting)
            return true;
    return false;
}

/* A plan has no readings of inner runbooks. They get the state that the plan predicts at their step, which decides whom they ask.
 * is_first: no earlier step changes this state, so the runbook is judged as if it ran alone. */
static void judge_inner_runbook(const struct outline *outer, const struct plan_line *l, bool is_first) {
    struct outline_spec spec = *outer->spec;
    struct outline o = *outer;
    spec.imagined = l->state ? l->state : outer->prepared.plan->after;
    spec.may_be_refused = false;
    o.spec = &spec;
    o.is_inner = true;
    o.is_first = is_first;
    o.prepared = (struct prepared){0};
    o.prepare.rb = l->step->sub;
    o.prepare.given = l->with;
    o.err = err_new(o.arena);
    (void)bind_all(&o);
    (void)conditions_judge(&o);
    model_free(o.prepared.state);
}

/* A repair can fail while its cluster is healthy, and that says nothing about the time after a fault. */
static bool depends_on_fault(const struct outline *o, const struct plan_line *l) {
    bool has_probe = false;
    for (size_t i = 0; i < o->prepare.rb->nparts; i++)
        has_probe |= !o->prepare.rb->parts[i].reading;
    return has_probe && !o->spec->imagined && !o->prepare.rb->routine && (l->known != KNOWN_PROVED || !step_is_fail(l->step));
}

/* A reading or a probe that has failed has its own remark. */
static void judge_failures(struct outline *o) {
    for (const struct plan_problem *p = plan_problems(o->arena, o->prepared.plan); p && !o->is_refused; p = p->next) {
        if (p->kind != PROBLEM_FAILURE)
            continue;
        const struct plan_line *l = p->line;
        const char *text = arena_printf(o->arena, "the step %s of %s would fail: %s", l->step->id, o->prepare.rb->name,
                                        l->unmet ? l->unmet->message : l->why);
        if (o->spec->imagined || (p->is_certain && !depends_on_fault(o, l))) {
            refuse(o, "plan", text);
            continue;
        }
        add_unchecked(o->checker, o->row, "plan", "a failure in the present state: %s", text);
        o->row->lacks_facts = true;
    }
}

/* No state cures a mistake, so it also counts in a step that would not run now. */
static void report_mistakes(struct outline *o) {
    const struct plan spares = {.lines = o->spares.lines, .nlines = o->spares.n}, *plans[] = {o->prepared.plan, &spares};
    for (size_t i = 0; i < sizeof plans / sizeof *plans; i++)
        for (const struct plan_problem *p = plan_problems(o->arena, plans[i]); p; p = p->next)
            if (p->kind == PROBLEM_MISTAKE)
                add_problem(o->checker, o->row, "runbook", "%s", p->text);
}

static void judge_lines(struct outline *o, bool applies) {
    const struct plan *p = o->prepared.plan;
    bool has_refusal = false; /* a run ends there, so a later refusal can be only its consequence */
    bool has_change = false;
    for (size_t i = 0; i < p->nlines + o->spares.n; i++) {
        const struct plan_line *l = i < p->nlines ? &p->lines[i] : &o->spares.lines[i - p->nlines];
        if (l->will != WILL_RUN && l->will != WILL_MAYBE)
            continue;
        const bool is_first = l->state && !l->refused && !has_change && applies && !l->step->sub->helper;
        if (l->step->sub && (is_first || has_lasting_check(l->step->sub)))
            judge_inner_runbook(o, l, is_first);
        has_change |= l->change || l->arrival || l->step->def;
        if (i >= p->nlines || o->is_refused || !applies)
            continue;
        const char *node = l->with && (l->step->kind == STEP_COMMAND || l->step->takes_context) ? command_node(l->with) : NULL;
        const char *name = o->prepare.rb->name;
        if (l->refused && o->spec->imagined && !l->unsure && (i == 0 || p->modelled == p->acts)) {
            refuse(o, "precondition", l->refused);
        } else if (l->refused) {
            if (!has_refusal)
                add_unchecked(o->checker, o->row, "precondition", "a precondition of %s that is false in the plan: %s",
                              l->step->sub->name, l->refused);
            o->row->lacks_facts = has_refusal = true;
        } else if (node && names_has(o->spec->lost, node) && plan_is_needed(p, l)) {
            refuse(o, "plan", arena_printf(o->arena, "the step %s of %s would run on a lost machine. Give it an 'if', or "
                                           "'on_failure: continue'", l->step->id, name));
        }
    }
}

/* A repair is refused while the cluster is healthy, and that says nothing about the time after a fault. */
static void note_present_refusal(struct outline *o, const char *why) {
    struct checker *k = o->checker;
    if (o->prepare.rb->routine) {
        o->row->why_uncovered = arena_printf(k->arena, "quorate would refuse it: %s", why);
        return;
    }
    add_unchecked(k, o->row, "rule", "the rules, because quorate would refuse this runbook now: %s", why);
    o->row->lacks_facts = true;
}

static void judge_rules(struct outline *o) {
    struct prepared *p = &o->prepared;
    struct err *err = err_new(o->arena);
    if (o->spec->is_later && o->row->later_states >= later_states_with_events)
        o->prepare.limits.events = -1;
    sandbox_many_states(o->loader.sandbox);
    const bool is_explored = prepare_explore(o->arena, &o->prepare, p, &p->explored, err);
    sandbox_few_states(o->loader.sandbox);
    const char *why = is_explored ? plan_refusal(o->arena, &(struct plan){.explored = p->explored})
        : diag_text(o->arena, err->first);
    if (why && !o->spec->imagined)
        note_present_refusal(o, why);
    else if (why)
        refuse(o, "rule", why);
    else if (p->explored && p->explored->limit && o->spec->imagined)
        add_unchecked(o->checker, o->row, "rule", "the rules, because the exploration has reached its limit: %s",
                      p->explored->limit);
    if (is_explored && p->explored && o->spec->is_later)
        o->row->later_states += p->explored->states;
    if (is_explored)
        explored_free(p->explored);
}

static void note_promotions(struct outline *o) {
    const struct plan *p = o->prepared.plan;
    for (size_t i = 0; i < p->nlines; i++) {
        const char *member = val_get_str(p->lines[i].change, "promotes", NULL);
        if (member && !p->lines[i].step->change->cluster->is_solo && !val_get(o->row->promoted, member))
            val_map_set(o->checker->arena, o->row->promoted, member, val_null());
    }
}

/* Expressions can fail in a state for which the runbook is not written. Many steps still show their needs without the state. */
static void plan_and_collect(struct outline *o) {
    bool is_planned = make_plan(o);
    if (is_planned && o->spec->imagined && give_answers(o))
        is_planned = make_plan(o);
    const char *error = o->err->first ? diag_text(o->arena, o->err->first) : "the reason is unknown";
    if (!is_planned && o->spec->may_be_refused && ready_has_checked(o->checker, o->row->runbook, o->row->part) &&
        outline_fit(o->checker, o->spec) != FIT_REFUSED) {
        refuse(o, "plan", error); /* the runbook is meant for another fault, whose row has its needs */
        return;
    }
    const bool applies = conditions_judge(o) == FIT_APPLIES;
    if (is_planned && applies && !o->is_open)
        judge_rules(o);
    if (is_planned && !o->is_refused)
        judge_lines(o, applies);
    if (is_planned && applies)
        judge_failures(o);
    if (!is_planned && applies && !o->is_open && (o->spec->imagined || !o->prepare.rb->nparts))
        refuse(o, "plan", error);
    if (o->is_refused && o->spec->may_be_refused)
        return;
    o->row->has_plan |= !o->spec->is_later;
    if (is_planned && o->spec->imagined && !o->spec->is_later)
        note_promotions(o);
    if (is_planned && (o->spec->imagined || (applies && !o->row->lacks_facts && !o->row->why_uncovered)))
        risks_check_plan(o->checker, o->row, o->prepared.plan, o->arena);
    o->hides_state = !is_planned;
    if (!is_planned && row_verdict(o->row) != VERDICT_NOT_READY) {
        if (applies)
            add_unchecked(o->checker, o->row, "plan", "the plan, which fails in this state: %s", error);
        else if (!map_count(o->row->remarks))
            add_unchecked(o->checker, o->row, "plan", "the plan, because the runbook does not apply in this state");
        o->row->lacks_facts = true;
    }
    if (!is_planned && !make_plan(o))
        return;
    report_mistakes(o);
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

const struct val *outline_check(struct checker *k, const struct outline_spec *spec, struct arena *a) {
    struct outline o;
    const struct val *after = NULL;
    if (begin_outline(&o, k, spec, spec->row)) {
        check_files(&o);
        plan_and_collect(&o);
        if (spec->imagined && !o.is_refused && !o.hides_state)
            after = val_copy(a, o.prepared.plan->after);
    }
    end_outline(&o);
    return after;
}

enum fit outline_fit(struct checker *k, const struct outline_spec *spec) {
    struct outline o;
    struct row scratch = {.remarks = map_new(k->arena), .warnings = map_new(k->arena)};
    const enum fit fit = begin_outline(&o, k, spec, &scratch) && bind_all(&o) ? conditions_judge(&o) : FIT_REFUSED;
    end_outline(&o);
    return fit;
}

bool outline_is_refused_now(struct checker *k, const struct val *fix) {
    struct outline o;
    struct row scratch = {.remarks = map_new(k->arena), .warnings = map_new(k->arena)};
    const struct outline_spec spec = {.fix = fix};
    const bool is_refused = begin_outline(&o, k, &spec, &scratch) && bind_all(&o) && conditions_judge(&o) != FIT_APPLIES;
    end_outline(&o);
    return is_refused && !o.is_open && row_verdict(&scratch) != VERDICT_NOT_READY;
}

const struct val *outline_choose(struct checker *k, const struct outline_spec *spec, struct arena *a) {
    struct outline o;
    struct row scratch = {.remarks = map_new(k->arena), .warnings = map_new(k->arena)};
    const struct val *fix = spec->fix;
    if (begin_outline(&o, k, spec, &scratch) && bind_all(&o) && conditions_judge(&o) == FIT_REFUSED &&
        val_len(val_get(o.way_out, "inputs")) && !strcmp(val_get_str(o.way_out, "runbook", ""), o.prepare.rb->name))
        fix = val_map_with(a, fix, "inputs", val_copy(a, val_get(o.way_out, "inputs")));
    end_outline(&o);
    return fix;
}
