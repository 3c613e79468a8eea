#include "session/advice/vet.h"

#include "plan/attest.h"
#include "plan/fixes.h"
#include "plan/losses.h"
#include "plan/problems.h"
#include "runbook/reading.h"
#include "runbook/site/system.h"
#include "session/prepare/prepare.h"
#include "session/secrets/credentials.h"
#include "value/suggest.h"

#include <ctype.h>
#include <string.h>

/* The cost of a plan grows with the number of values in the state. tests/bench/README.md has the resulting costs. */
enum { most_plans = 12, most_further_plans = 48, values_for_further_plans = 50000 };
static const struct explore_limits most_explored = {.max_states = 20000, .max_ms = 500};

struct vetter {
    struct app *app;
    struct vet_spec spec;
    struct loader loader;
    struct here here;
    struct map *results; /* command → struct vetted */
    struct map *states;  /* the names of some parts and their probes → struct model */
    size_t plans_left;
};

/* One attempt to plan a command. */
struct attempt {
    struct vetter *vetter;
    struct arena *arena; /* ends with the attempt */
    struct prepare_spec spec;
    bool has_placeholder, lacks_secret;
    bool uses_site, has_used_site; /* the values of the site replace placeholders */
    bool is_open; /* an input or a part of the state is unknown */
    const struct val *attests, *discards; /* as in the last plan */
};

/* ---- placeholders ---- */

/* Whether a word of the text has only capital letters, as in FILE or app:VERSION. */
static bool has_capital_word(const char *s) {
    while (*s) {
        const size_t capitals = strspn(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_");
        size_t n = 0;
        while (isalnum((unsigned char)s[n]) || (s[n] && strchr("_-.", s[n])))
            n++;
        if (n && n == capitals)
            return true;
        s += n ? n : 1;
    }
    return false;
}

bool vet_has_placeholder(const struct site *site, const struct val *v) {
    for (size_t i = 0; i < val_len(v); i++)
        if (vet_has_placeholder(site, v->kind == VAL_LIST ? val_at(v, i) : v->map.pairs[i].val))
            return true;
    return val_cstr(v) && has_capital_word(val_cstr(v)) && !site_node(site, val_cstr(v));
}

static bool has_file_or_placeholder(const char *path) {
    return has_capital_word(path) || this_machine.has_file(path);
}

/* Returns the fix with a placeholder for each required input that has no value. */
static const struct val *add_placeholders(struct arena *a, const struct runbook *rb, const struct val *given,
                                          const struct val *fix) {
    for (const struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++) {
        const struct val *inputs = val_get(fix, "inputs");
        if (!in->required || in->from || input_is_secret(in) || !val_is_null(val_get(given, in->name)) ||
            !val_is_null(val_get(inputs, in->name)))
            continue;
        char *word = arena_strdup(a, in->name);
        for (char *s = word; *s; s++)
            *s = isalpha((unsigned char)*s) ? (char)toupper((unsigned char)*s) : '_';
        inputs = val_map_with(a, val_len(inputs) ? inputs : val_map_new(a), in->name, val_str(a, word));
        fix = val_map_with(a, fix, "inputs", inputs);
    }
    return fix;
}

/* ---- inputs and state ---- */

/* In the shipped runbooks of one system, an optional file such as a key has one meaning. A required one does not: it can be read
 * or written. Returns the only value that the site gives to any of these runbooks, or NULL. */
static const struct val *find_shared_file(const struct app *c, const struct runbook *rb, const struct input *in) {
    const struct val *all = c->site->inputs, *found = NULL;
    if (in->required || strcmp(in->type, "path") != 0 || !files_has_embedded(c->files, rb->src))
        return NULL;
    for (size_t i = 0; i < val_len(all); i++) {
        const struct val *v = val_get(all->map.pairs[i].val, in->name);
        if (val_is_null(v) || strncmp(all->map.pairs[i].key, rb->name, strcspn(rb->name, "/") + 1) != 0)
            continue;
        if (found && !val_equal(found, v))
            return NULL;
        found = v;
    }
    return found;
}

/* Returns the fix with the user's inputs, and without the placeholders for which the run would find a value. */
static const struct val *complete_inputs(struct attempt *t, const struct val *fix) {
    struct app *c = t->vetter->app;
    const struct runbook *rb = t->spec.rb;
    const struct val *inputs = val_len(val_get(fix, "inputs")) ? val_get(fix, "inputs") : NULL, *before = inputs;
    for (const struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++) {
        const struct val *typed = val_get(t->vetter->spec.inputs, in->name), *own = val_get(t->spec.given, in->name);
        if (typed && input_is_secret(in)) {
            t->spec.given = val_map_with(t->arena, t->spec.given, in->name, typed);
        } else if (typed) {
            inputs = val_map_with(c->arena, inputs, in->name, typed);
        } else if (t->uses_site && vet_has_placeholder(c->site, val_get(inputs, in->name))) {
            own = own ? own : input_at_hand(c, in);
            const struct val *v = val_is_null(own) || val_unknown_provider(own) ? find_shared_file(c, rb, in) : val_null();
            if (!v)
                continue;
            inputs = val_map_with(c->arena, inputs, in->name, v);
            t->has_used_site = true;
        }
    }
    return inputs == before ? fix : val_map_with(c->arena, fix, "inputs", inputs);
}

/* Whether the fix `chosen` has a typed value, for which `fix` offers another one. */
static bool is_other_choice(const struct val *typed, const struct val *fix, const struct val *chosen) {
    for (size_t i = 0; val_equal(val_get(fix, "runbook"), val_get(chosen, "runbook")) && i < val_len(typed); i++) {
        const struct val_pair *p = &typed->map.pairs[i];
        const struct val *own = val_get(val_get(fix, "inputs"), p->key), *other = val_get(val_get(chosen, "inputs"), p->key);
        if (own && other && !val_equal(own, p->val) && val_equal(other, p->val))
            return true;
    }
    return false;
}

const struct val *vet_select_typed(struct arena *a, const struct vetter *v, const struct val *fixes) {
    struct val *kept = val_list_new(a);
    for (size_t i = 0; i < val_len(fixes); i++) {
        bool is_dropped = false;
        for (size_t k = 0; k < val_len(fixes); k++)
            is_dropped |= is_other_choice(v->spec.inputs, val_at(fixes, i), val_at(fixes, k));
        if (!is_dropped)
            val_list_add(a, kept, val_at(fixes, i));
    }
    return kept;
}

/* An input with a placeholder becomes unknown. A path keeps its placeholder, because the plan does not open the file. */
static void take_inputs(struct attempt *t, const struct val *inputs) {
    struct app *c = t->vetter->app;
    const struct runbook *rb = t->spec.rb;
    const struct val *given = t->spec.given;
    for (size_t i = 0; i < val_len(inputs); i++)
        if (!val_is_null(inputs->map.pairs[i].val))
            given = val_map_with(t->arena, given, inputs->map.pairs[i].key, inputs->map.pairs[i].val);
    for (const struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++) {
        const struct val *v = val_get(given, in->name);
        const bool is_placeholder = vet_has_placeholder(c->site, val_get(inputs, in->name));
        t->has_placeholder |= is_placeholder;
        if (is_placeholder && strcmp(in->type, "path") != 0)
            v = val_unknown(t->arena, arena_printf(t->arena, "the input %s", in->name));
        else if (!v)
            v = input_at_hand(c, in);
        if (val_unknown_provider(v))
            *(input_is_secret(in) ? &t->lacks_secret : &t->is_open) = true;
        if (v)
            given = val_map_with(t->arena, given, in->name, v);
    }
    t->spec.given = given;
}

/* After a refusal, quorate has read the secrets and checked the commits only for the refused runbook. */
static bool may_probe(const struct attempt *t, const struct part *part) {
    const struct vetter *v = t->vetter;
    if (!v->spec.may_probe)
        return false;
    return !v->spec.refused || v->app->world || v->spec.refused->rb == t->spec.rb ||
           (!part->reading && !part->cluster && !part->probe->own && !credentials_needed_by(v->app, part->probe));
}

static const struct val *answer_for(struct attempt *t, const struct bind_want *want) {
    struct app *c = t->vetter->app;
    const struct val *v = runner_recall(c->runner, want->part, want->with);
    const char *why;
    if (!v && may_probe(t, want->part) && !(t->has_placeholder && vet_has_placeholder(c->site, want->with))) {
        (void)runner_probe_wait(c->runner, c->arena, want->part, want->with ? val_copy(c->arena, want->with) : NULL, &v, &why);
        v = runner_recall(c->runner, want->part, want->with);
    }
    t->is_open |= !v;
    return v ? v : val_unknown(t->arena, arena_printf(t->arena, "state.%s", want->part->name));
}

static const struct val *recall_plain(const struct vetter *v, const struct part *p) {
    return part_has_inputs(p) ? NULL : runner_recall(v->app->runner, p, NULL);
}

/* Returns the known parts of the runbook that no input changes. Runbooks share this model, because a large state is expensive to
 * convert. *ret_is_whole: the runbook needs no other part. */
static struct model *shared_state(struct vetter *v, const struct runbook *rb, bool *ret_is_whole) {
    const char *key = "";
    *ret_is_whole = true;
    for (const struct part *p = rb->parts; p < rb->parts + rb->nparts; p++)
        if (recall_plain(v, p))
            key = arena_printf(v->app->arena, "%s %s=%s", key, p->name, p->probe->name);
        else
            *ret_is_whole = false;
    struct model *state = map_get(v->states, key);
    if (state)
        return state;
    state = model_new(v->app->sandbox);
    for (const struct part *p = rb->parts; p < rb->parts + rb->nparts; p++)
        if (recall_plain(v, p))
            model_set(state, p->name, recall_plain(v, p));
    map_put(v->states, key, state);
    return state;
}

static struct bind *bind_inputs_of(struct attempt *t, struct model *state, struct err *err) {
    const struct prepare_spec *s = &t->spec;
    const struct bind_spec spec = {.ld = s->ld, .rb = s->rb, .given = s->given, .state = state, .site = s->site, .run = s->run,
                                   .lenient = true};
    struct bind *b = bind_new(t->arena, &spec);
    const struct bind_want *wants;
    size_t n;
    enum bind_status status;
    while ((status = bind_step(b, &wants, &n, err)) == BIND_WANTS && n)
        for (size_t i = 0; i < n; i++)
            bind_observed(b, wants[i].part, answer_for(t, &wants[i]));
    if (status == BIND_DONE || !(t->is_open || t->lacks_secret))
        return status == BIND_DONE ? b : NULL;
    for (const struct part *p = s->rb->parts; p < s->rb->parts + s->rb->nparts; p++) /* a probe needs an unknown input */
        if (!model_has(state, p->name))
            model_set(state, p->name, val_unknown(t->arena, arena_printf(t->arena, "state.%s", p->name)));
    t->is_open = true;
    b = bind_new(t->arena, &spec);
    return bind_step(b, &wants, &n, err) == BIND_DONE ? b : NULL;
}

/* ---- the verdict ---- */

/* An unknown value can cause any error. */
static struct vetted after_error(const struct attempt *t, const struct err *err) {
    const struct diag *d = err->first;
    while (d && d->severity != SEV_ERROR)
        d = d->next;
    if (!d || ((t->is_open || t->lacks_secret) && strcmp(d->code, "unknown-input") != 0))
        return (struct vetted){.kind = VET_ACCEPTED};
    return (struct vetted){.kind = strcmp(d->code, "unobserved") ? VET_REFUSED : VET_UNTOLD, .refusal = {d->message, NULL}};
}

/* One false check refuses the command, even if earlier checks lack a fact. */
static struct vetted check_preconditions(struct attempt *t, const struct prepared *p) {
    const struct prepare_spec *s = &t->spec;
    const struct scope sc = bind_scope(p->bind);
    struct err *err = err_new(t->arena);
    struct vetted result = {.kind = VET_ACCEPTED};
    struct plan_check *checks;
    size_t n;
    if (!plan_checks(t->arena, s->ld, s->rb, false, &sc, KNOWN_PROBED, &checks, &n, err))
        return after_error(t, err);
    for (const struct plan_check *c = checks; c < checks + n; c++) {
        if (!c->held && !c->untold)
            return (struct vetted){.kind = VET_REFUSED, .refusal = {c->message, c->fixes}};
        if (c->is_open && (t->is_open || t->lacks_secret))
            t->is_open = true;
        else if (c->untold && result.kind == VET_ACCEPTED)
            result = (struct vetted){.kind = VET_UNTOLD, .refusal = {c->untold, NULL}};
    }
    return result;
}

/* With unknown values, the exploration also tries paths that no run would take, and leaves out some effects. */
static bool is_conclusive(const struct prepared *p) {
    for (size_t i = 0; i < p->plan->nlines; i++)
        if (p->plan->lines[i].unsure || p->plan->lines[i].unpredicted || p->plan->lines[i].fails)
            return false;
    return p->explored && !p->explored->nleft_out && !p->explored->bounded;
}

static struct vetted plan_and_explore(struct attempt *t, struct prepared *p) {
    const struct prepare_spec *s = &t->spec;
    const struct plan_spec plan = {.ld = s->ld, .bind = p->bind, .rb = s->rb, .state = p->state, .site = s->site, .run = s->run,
                                   .accepted = s->accepted, .assumes_open_checks = t->is_open};
    struct err *err = err_new(t->arena);
    t->vetter->plans_left--;
    if (!plan_make(t->arena, &plan, &p->plan, err))
        return after_error(t, err);
    sandbox_many_states(s->ld->sandbox);
    const bool is_explored = prepare_explore(t->arena, s, p, &p->explored, err);
    sandbox_few_states(s->ld->sandbox);
    if (!is_explored)
        return after_error(t, err);
    const char *why = plan_refusal(t->arena, plan_with(t->arena, p->plan, p->explored));
    const struct plan_problem *failure = plan_failure(t->arena, p->plan);
    /* The vetter may lack a probe. And a partial repair is better than none. */
    why = !why && failure && failure->kind == PROBLEM_FAILURE && !failure->line->is_partial ? failure->text : why;
    why = t->is_open && !is_conclusive(p) ? NULL : why;
    explored_free(p->explored);
    t->attests = p->plan->attests;
    t->discards = p->plan->discards;
    return (struct vetted){.kind = why ? VET_REFUSED : VET_ACCEPTED, .refusal = {why, NULL},
                           .is_lossless = !plan_has_loss(p->plan), .after = t->vetter->spec.predicts ? p->plan->after : NULL};
}

static struct vetted judge(struct attempt *t, bool plans) {
    bool is_whole;
    sandbox_forget_unknown(t->spec.ld->sandbox); /* the shared states have only answers of probes */
    struct model *shared = shared_state(t->vetter, t->spec.rb, &is_whole);
    struct prepared p = {.rb = t->spec.rb, .state = is_whole ? shared : model_clone(shared)};
    struct err *err = err_new(t->arena);
    p.bind = bind_inputs_of(t, p.state, err);
    struct vetted result = p.bind ? check_preconditions(t, &p) : after_error(t, err);
    if (result.kind != VET_REFUSED && err->nerrors && after_error(t, err).kind != VET_ACCEPTED)
        result = after_error(t, err);
    if (result.kind == VET_ACCEPTED && p.bind && plans && t->vetter->plans_left)
        result = plan_and_explore(t, &p);
    else if (result.kind == VET_ACCEPTED && p.bind)
        result.kind = VET_DEFERRED;
    if (!is_whole)
        model_free(p.state);
    return result;
}

static struct val *joined(struct arena *a, const struct val *list, const struct val *more) {
    struct val *all = val_list_add_all(a, val_list_new(a), list);
    for (size_t i = 0; i < val_len(more); i++) {
        const struct val *name = more->kind == VAL_MAP ? val_str(a, more->map.pairs[i].key) : val_at(more, i);
        if (!names_has(list, val_cstr(name)))
            val_list_add(a, all, name);
    }
    return all;
}

/* key: attested or discarded. */
static void add_to_run(struct attempt *t, const char *key, const struct val *members) {
    t->spec.run = val_map_with(t->arena, t->spec.run, key, joined(t->arena, val_get(t->spec.run, key), members));
}

/* is_own: the command repeats the user's options. */
static void take_options(struct attempt *t, const struct val *fix, bool is_own) {
    struct app *c = t->vetter->app;
    const struct val *risks = val_get(fix, "accept");
    const char **accepted = arena_array(t->arena, const char *, c->opt.accept_risk.n + val_len(risks) + 1);
    size_t n = 0;
    for (; is_own && n < c->opt.accept_risk.n; n++)
        accepted[n] = c->opt.accept_risk.items[n];
    for (size_t i = 0; i < val_len(risks); i++)
        accepted[n++] = val_cstr(val_at(risks, i));
    t->spec.accepted = accepted;
    const struct val *none = val_list_new(t->arena);
    t->spec.run = c->run_val;
    if (!is_own)
        t->spec.run = val_map_with(t->arena, val_map_with(t->arena, c->run_val, "attested", none), "discarded", none);
    if (!is_own && val_get(c->run_val, "limit")) /* the suggested command has no --limit */
        t->spec.run = val_map_with(t->arena, t->spec.run, "limit", none);
    add_to_run(t, "attested", val_get(fix, "attest"));
    add_to_run(t, "attested", t->vetter->spec.attested);
    add_to_run(t, "discarded", val_get(fix, "discard"));
    t->spec.limits = most_explored;
    if (is_own && c->opt.events)
        t->spec.limits.events = *c->opt.events == '0' ? -1 : *c->opt.events - '0';
}

static const char *part_not_in_site(struct arena *a, const struct model *diagnosed, const struct runbook *rb) {
    for (const struct part *p = rb->parts; diagnosed && p < rb->parts + rb->nparts; p++)
        if (!part_has_inputs(p) && !model_has(diagnosed, p->name))
            return arena_printf(a, "state.%s was not observed", p->name);
    return NULL;
}

static struct vetted attempt_fix(struct attempt *t, const struct val *fix, bool plans) {
    struct vetter *v = t->vetter;
    struct app *c = v->app;
    const char *name = val_get_str(fix, "runbook", "");
    const bool is_own = v->spec.refused && !c->saved && !strcmp(name, v->spec.refused->rb->name);
    struct err *err = err_new(t->arena);
    t->spec = (struct prepare_spec){.ld = &v->loader, .site = c->site_val, .rb = is_own ? v->spec.refused->rb : NULL};
    if (!is_own && !runbook_load_for(&c->loader, name, val_get_str(fix, "cluster", NULL), &t->spec.rb, err))
        return after_error(t, err);
    const char *lacking = part_not_in_site(t->arena, v->spec.diagnosed, t->spec.rb);
    if (lacking)
        return (struct vetted){.kind = VET_UNTOLD, .refusal = {lacking, NULL}};
    const struct val *given = is_own ? v->spec.refused->given : val_get(c->site->inputs, name);
    t->spec.given = val_len(given) ? given : val_map_new(t->arena);
    t->uses_site &= !is_own; /* these values have just been refused */
    fix = add_placeholders(c->arena, t->spec.rb, given, complete_inputs(t, fix));
    take_inputs(t, val_get(fix, "inputs"));
    take_options(t, fix, is_own);
    struct vetted result = judge(t, plans);
    if (result.kind == VET_ACCEPTED && (val_len(t->attests) || val_len(t->discards))) { /* the steps can depend on the answers */
        add_to_run(t, "attested", t->attests);
        add_to_run(t, "discarded", t->discards);
        const struct vetted attested = judge(t, true);
        result = attested.kind == VET_DEFERRED ? result : attested;
    }
    result.fix = fix;
    return result;
}

struct vetted vet_fix(struct vetter *v, const struct val *fix, bool plans) {
    struct arena *a = v->app->arena;
    const char *command = fix_command(a, fix);
    struct vetted *known = map_get(v->results, command);
    if (!known || (known->kind == VET_DEFERRED && plans && v->plans_left)) {
        struct attempt t = {.vetter = v, .arena = arena_new(), .uses_site = true};
        known = arena_new_of(a, struct vetted);
        *known = attempt_fix(&t, fix, plans);
        if (t.has_used_site && (known->kind == VET_REFUSED || known->kind == VET_UNTOLD)) { /* another value may work */
            t = (struct attempt){.vetter = v, .arena = t.arena};
            *known = attempt_fix(&t, fix, plans);
        }
        if (known->kind == VET_REFUSED && val_len(v->spec.discarded)) {
            t = (struct attempt){.vetter = v, .arena = t.arena, .uses_site = true};
            const struct val *all = joined(a, val_get(fix, "discard"), v->spec.discarded);
            const struct vetted discarding = attempt_fix(&t, val_map_with(a, fix, "discard", all), plans);
            *known = discarding.kind == VET_ACCEPTED ? discarding : *known;
        }
        known->refusal.text = known->refusal.text ? arena_strdup(a, known->refusal.text) : NULL;
        known->refusal.fixes = known->refusal.fixes ? val_copy(a, known->refusal.fixes) : NULL;
        known->after = known->after ? val_copy(a, known->after) : NULL;
        map_put(v->results, command, known);
        arena_free(t.arena);
    }
    struct vetted result = *known;
    const struct val *inputs = val_get(known->fix, "inputs");
    result.fix = inputs ? val_map_with(a, fix, "inputs", inputs) : fix;
    if (val_get(known->fix, "discard"))
        result.fix = val_map_with(a, result.fix, "discard", val_get(known->fix, "discard"));
    result.fix = attest_spell_fix(a, v->app->site, result.fix);
    return result;
}

struct vetter *vetter_new(struct app *c, struct vet_spec spec) {
    struct vetter *v = arena_new_of(c->arena, struct vetter);
    *v = (struct vetter){.app = c, .spec = spec, .loader = c->loader, .results = map_new(c->arena), .states = map_new(c->arena),
                         .here = {this_machine.has_program, has_file_or_placeholder}, .plans_left = most_plans};
    v->loader.here = c->loader.here ? &v->here : NULL;
    return v;
}

static size_t count_values(const struct val *v) {
    size_t n = 1;
    for (size_t i = 0; i < val_len(v); i++)
        n += count_values(v->kind == VAL_LIST ? val_at(v, i) : v->map.pairs[i].val);
    return n;
}

void vetter_renew(struct vetter *v) {
    v->plans_left = most_plans;
}

void vetter_economize(struct vetter *v) {
    size_t values = 1;
    for (const struct probe_answer *p = v->app->runner->answers; p; p = p->earlier)
        values += count_values(p->value);
    const size_t plans = values_for_further_plans / values;
    v->plans_left = plans < most_further_plans ? plans : most_further_plans;
}

void vetter_free(struct vetter *v) {
    if (!v)
        return;
    for (struct map_iter it = map_iter(v->states); map_next(&it);)
        model_free(it.value);
}
