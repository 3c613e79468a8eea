#include "runbook/bind.h"

#include "lua/size.h"
#include "runbook/reading.h"
#include "runbook/vars.h"

#include <assert.h>
#include <string.h>

/* An input is UNBOUND at first, and then BOUND or FAILED. An input that depends on a FAILED input also becomes FAILED, without another error. */
enum bound { UNBOUND, BOUND, FAILED };

struct bound_input {
    const struct input *input;
    enum bound how;
    const struct val *value;
    const char *origin;
    bool from_state;
};

struct bound_part {
    const struct part *part;
    bool observed, wanted;
};

struct bound_var {
    const char *name;
    bool is_bound, from_state;
};

struct bind {
    struct arena *arena;
    struct bind_spec spec;
    struct bound_input *inputs;
    struct bound_part *parts;
    struct bind_want *wants;
    struct val *values; /* name → value of all inputs that are BOUND */
    struct bound_var *vars;
    struct val *var_values; /* the same for the variables; NULL if the runbook has none */
    struct size var_size;
    bool started, failed;
    bool last; /* no other input can be computed. So a default that reads all of `inputs` no longer waits for UNBOUND inputs */
};

struct bind *bind_new(struct arena *a, const struct bind_spec *spec) {
    struct bind *b = arena_new_of(a, struct bind);
    b->arena = a;
    b->spec = *spec;
    b->inputs = arena_array(a, struct bound_input, spec->rb->ninputs + 1);
    b->parts = arena_array(a, struct bound_part, spec->rb->nparts + 1);
    b->wants = arena_array(a, struct bind_want, spec->rb->nparts + 1);
    b->values = val_map_new(a);
    b->vars = arena_array(a, struct bound_var, vars_count(spec->rb->vars) + 1);
    b->var_values = spec->rb->vars ? val_map_new(a) : NULL;
    for (size_t i = 0; i < vars_count(spec->rb->vars); i++)
        b->vars[i].name = vars_entry(spec->rb->vars, i)->key;
    for (size_t i = 0; i < spec->rb->ninputs; i++)
        b->inputs[i].input = &spec->rb->inputs[i];
    for (size_t i = 0; i < spec->rb->nparts; i++) {
        b->parts[i].part = &spec->rb->parts[i];
        b->parts[i].observed = model_has(spec->state, spec->rb->parts[i].name);
    }
    return b;
}

void bind_forget_readings(struct bind *b) {
    for (size_t i = 0; i < b->spec.rb->nparts; i++)
        b->parts[i].observed &= !b->parts[i].part->reading;
}

void bind_forget(struct bind *b, const struct part *part) {
    b->parts[part - b->spec.rb->parts].observed = false;
}

static struct bound_input *input_named(const struct bind *b, const char *name) {
    for (size_t i = 0; i < b->spec.rb->ninputs; i++)
        if (!strcmp(b->inputs[i].input->name, name))
            return &b->inputs[i];
    return NULL;
}

static struct bound_part *part_named(const struct bind *b, const char *name) {
    for (size_t i = 0; i < b->spec.rb->nparts; i++)
        if (!strcmp(b->parts[i].part->name, name))
            return &b->parts[i];
    return NULL;
}

/* Whether a template can be evaluated now. */
struct waits {
    const struct bind *b;
    const struct bound_input *self; /* the input whose default is evaluated, or NULL */
    const struct bound_var *var;    /* the variable that is evaluated, or NULL */
    bool waiting;  /* the template reads an input or a part of the state that is not known yet */
    bool hopeless; /* the template reads an input that has FAILED */
    bool reads_state;
};

static void waits_see(void *ud, const struct expr *e) {
    struct waits *w = ud;
    for (size_t i = 0; i < e->nrefs; i++) {
        const struct expr_ref *r = &e->refs[i];
        if (!strcmp(r->names[0], "state")) {
            w->reads_state = true;
            const struct bound_part *p = r->n > 1 ? part_named(w->b, r->names[1]) : NULL;
            if (p && !p->observed)
                w->waiting = true;
            for (size_t k = 0; r->n < 2 && k < w->b->spec.rb->nparts; k++) /* r->n < 2: the template reads the whole state */
                w->waiting |= !w->b->parts[k].observed;
        } else if (!strcmp(r->names[0], "inputs") && r->n > 1) {
            const struct bound_input *in = input_named(w->b, r->names[1]);
            if (!in)
                continue;
            w->waiting |= in->how == UNBOUND;
            w->hopeless |= in->how == FAILED;
            w->reads_state |= in->from_state;
        } else if (!strcmp(r->names[0], "inputs")) { /* the template can read all inputs, as in inputs[…] */
            for (size_t k = 0; k < w->b->spec.rb->ninputs; k++) {
                const struct bound_input *in = &w->b->inputs[k];
                w->waiting |= in != w->self && in->how == UNBOUND && !w->b->last;
                w->hopeless |= in->how == FAILED;
                w->reads_state |= in->from_state;
            }
        }
        for (const struct bound_var *v = w->b->vars; v->name && v != w->var; v++)
            if (ref_reads_var(r, v->name)) {
                w->waiting |= !v->is_bound;
                w->reads_state |= v->from_state;
            }
        const struct val *needs = capability_needs(w->b->spec.ld, r);
        for (size_t k = 0; k < val_len(needs); k++) {
            const struct bound_part *p = part_named(w->b, val_cstr(val_at(needs, k)));
            w->reads_state = true;
            w->waiting |= p && !p->observed;
        }
    }
}

static struct waits waits_of(const struct bind *b, const struct tmpl *t, const struct bound_input *self) {
    struct waits w = {.b = b, .self = self};
    tmpl_each(t, waits_see, &w);
    return w;
}

struct scope bind_scope(const struct bind *b) {
    return (struct scope){.lib = b->spec.ld->lib, .state = b->spec.state, .inputs = b->values, .site = b->spec.site,
                          .run = b->spec.run, .names = vars_add_name(b->arena, NULL, b->var_values)};
}

static void bound(struct bind *b, struct bound_input *in, const struct val *value, const char *origin) {
    in->how = BOUND;
    in->value = value;
    in->origin = origin;
    val_map_set(b->arena, b->values, in->input->name, value);
}

/* Marks an input as FAILED, or gives it an unknown value if the binding is lenient. why: the reason, which is stored in the unknown value. */
static void input_fail(struct bind *b, struct bound_input *in, const char *why) {
    if (b->spec.lenient) {
        bound(b, in, val_unknown(b->arena, why), "unknown");
        return;
    }
    in->how = FAILED;
    b->failed = true;
}

static void bind_given(struct bind *b, struct err *err) {
    const struct bind_spec *s = &b->spec;
    const char **names = arena_array(b->arena, const char *, s->rb->ninputs + 1);
    for (size_t i = 0; i < s->rb->ninputs; i++)
        names[i] = b->inputs[i].input->name;
    for (size_t i = 0; i < val_len(s->given); i++) {
        const struct val_pair *p = &s->given->map.pairs[i];
        struct bound_input *in = input_named(b, p->key);
        if (!in) {
            struct mark at = p->mark.src ? p->mark : mark_none();
            struct diag *d = err_add(err, at, "unknown-input", "unknown input '%s' of %s", p->key, s->rb->name);
            diag_keys(err, d, p->key, names, s->rb->ninputs);
            b->failed = true;
            continue;
        }
        /* null usually counts as not given. So a step can forward an optional input of its runbook, even if this input has no value */
        if (val_is_null(p->val)) {
            if (s->resumed && in->input->def)
                bound(b, in, val_null(), "default");
            continue;
        }
        const struct val *v = p->val;
        /* Like the steps of a group, the steps of a helper are planned and explored even if some of their values are open. */
        if ((s->rb->helper && s->inner && input_is_open(v)) || (s->lenient && !s->inner && val_unknown_provider(v)) ||
            input_convert(b->arena, in->input, s->ld->site, v, v->mark, &v, err))
            bound(b, in, v, "given");
        else
            input_fail(b, in, err->last->message);
    }
}

/* Adds a hint that explains how to give the input a value. untold: true if the default of the input reads a fact that was not observed. */
static void hint_input(const struct bind *b, struct diag *d, const char *name, bool untold, struct err *err) {
    const struct site *site = b->spec.ld->site;
    if (untold && site && site->is_world)
        diag_hint(err, d, "use a world file that has this fact (see quorate doc worlds)%s",
                  b->spec.inner ? "" : arena_printf(b->arena, ", or give --input %s=…", name));
    else if (b->spec.inner)
        diag_hint(err, d, "in the step that uses %s, add `with: { %s: … }`", b->spec.rb->name, name);
    else
        diag_hint(err, d, "set the input with --input %s=…", name);
}

/* Computes an input from its default. If the default cannot be evaluated yet, returns false, and the input stays UNBOUND. */
static bool bind_default(struct bind *b, struct bound_input *in, struct err *err) {
    const struct input *def = in->input;
    if (!def->def) {
        if (def->required || !strcmp(def->type, "secret")) {
            struct diag *d = err_add(err, def->mark, "missing-input", "the input '%s' of %s is required, but was not given", def->name,
                                     b->spec.rb->name);
            hint_input(b, d, def->name, false, err);
            input_fail(b, in, arena_printf(b->arena, "input %s is required", def->name));
        } else {
            bound(b, in, val_null(), "default");
        }
        return true;
    }
    struct waits w = waits_of(b, def->def, in);
    if (w.hopeless) {
        input_fail(b, in, "");
        return true;
    }
    if (w.waiting)
        return false;
    struct scope sc = bind_scope(b);
    struct call_signal sig = {0};
    const struct val *v = NULL;
    const struct diag *before = err->last;
    const char *why = NULL;
    const enum call_result r = tmpl_eval(b->spec.ld->sandbox, def->def, &sc, false, b->arena, &v, &sig, err);
    switch (r) {
    case CALL_OK:
        in->from_state = w.reads_state;
        if (val_is_null(v)) { /* an input with a default is never required, because input_load rejects `required` together with `default` */
            bound(b, in, val_null(), "default");
            return true;
        }
        if (input_convert(b->arena, def, b->spec.ld->site, v, def->mark, &v, err)) {
            bound(b, in, v, "default");
            return true;
        }
        break;
    case CALL_UNKNOWN:
    case CALL_UNOBSERVED: {
        const char *const what = r == CALL_UNKNOWN ? "value that is only known during the run" : "fact that quorate could not observe";
        struct diag *d = err_add(err, def->mark, "unobserved", "the default of the input '%s' reads a %s: %s", def->name, what, sig.text ? sig.text : "?");
        hint_input(b, d, def->name, r == CALL_UNOBSERVED, err);
        why = sig.text;
        break;
    }
    case CALL_ERROR:
        break;
    }
    err_while(err, before, "while computing the default of the input '%s' of %s", def->name, b->spec.rb->name);
    input_fail(b, in, why ? why : err->last ? err->last->message : "?");
    return true;
}

static const struct val *compute_var(struct bind *b, const char *name, const struct tmpl *t) {
    const struct scope sc = bind_scope(b);
    struct err *errors = err_new(b->arena);
    struct call_signal sig = {0};
    const struct val *v = NULL;
    const bool ok = !size_excess(&b->var_size) &&
                    tmpl_eval(b->spec.ld->sandbox, t, &sc, true, b->arena, &v, &sig, errors) == CALL_OK;
    if (ok && size_add(&b->var_size, v))
        return v;
    if (size_excess(&b->var_size))
        err_add(errors, mark_none(), "too-large", "the variables of the runbook have more than %s", size_excess(&b->var_size));
    const char *why = errors->first ? errors->first->message
                                    : arena_printf(b->arena, "it reads a fact that could not be observed: %s", sig.text);
    return val_unobserved(b->arena, arena_printf(b->arena, "vars.%s cannot be computed: %s", name, why));
}

/* Returns false if the variable cannot be evaluated yet. */
static bool bind_var(struct bind *b, struct bound_var *var) {
    const struct tmpl *t = tmpl_at(b->spec.rb->vars, var->name);
    const struct val *recorded = val_get(b->spec.vars, var->name);
    struct waits w = {.b = b, .var = var};
    tmpl_each(t, waits_see, &w);
    if (!recorded && (w.waiting || w.hopeless))
        return false;
    val_map_set(b->arena, b->var_values, var->name, recorded ? recorded : compute_var(b, var->name, t));
    var->from_state = w.reads_state;
    return var->is_bound = true;
}

/* Adds the part to `wants` if the inputs of its probe can be computed now. Returns whether the part was added. */
static bool bind_part(struct bind *b, struct bound_part *p, size_t *n, struct err *err) {
    const struct val *with = NULL;
    const struct diag *before = err->last;
    if (p->part->with || p->part->reading) {
        struct waits w = {.b = b};
        part_each(p->part, waits_see, &w);
        if (w.waiting || w.hopeless)
            return false;
        struct scope sc = bind_scope(b);
        struct call_signal sig = {0};
        enum call_result r = p->part->reading ? reading_calls(b->spec.ld, p->part, &sc, NULL, b->arena, &with, &sig, err)
                                              : tmpl_eval(b->spec.ld->sandbox, p->part->with, &sc, false, b->arena, &with, &sig, err);
        if (r != CALL_OK) {
            if (r != CALL_ERROR)
                err_add(err, p->part->mark, "unobserved", "the inputs of the probe for state.%s read a %s: %s", p->part->name,
                        r == CALL_UNKNOWN ? "value that is only known during the run" : "fact that quorate could not observe", sig.text ? sig.text : "?");
            err_while(err, before, "while computing the inputs of the probe for state.%s", p->part->name);
            b->failed = p->wanted = true; /* `wanted` prevents a second report of the same error */
            return false;
        }
    }
    if (!part_is_read(p->part) && !def_values(b->arena, p->part->probe, b->spec.ld->site, with, p->part->mark, &with, err)) {
        err_while(err, before, "while checking the inputs of the probe for state.%s", p->part->name);
        b->failed = p->wanted = true;
        return false;
    }
    p->wanted = true;
    b->wants[(*n)++] = (struct bind_want){.part = p->part, .with = with};
    return true;
}

/* Whether the result of a requested probe is still missing. */
static bool is_probing(const struct bind *b) {
    for (size_t i = 0; i < b->spec.rb->nparts; i++)
        if (b->parts[i].wanted && !b->parts[i].observed)
            return true;
    return false;
}

enum bind_status bind_step(struct bind *b, const struct bind_want **ret, size_t *ret_n, struct err *err) {
    const struct runbook *rb = b->spec.rb;
    if (!b->started) {
        b->started = true;
        bind_given(b, err);
    }
    size_t n = 0;
    for (bool again = true; again;) {
        again = false;
        for (size_t i = 0; i < rb->ninputs; i++)
            if (b->inputs[i].how == UNBOUND)
                again |= bind_default(b, &b->inputs[i], err);
        for (struct bound_var *v = b->vars; v->name; v++)
            if (!v->is_bound)
                again |= bind_var(b, v);
        for (size_t i = 0; i < rb->nparts; i++)
            if (!b->parts[i].observed && !b->parts[i].wanted)
                again |= bind_part(b, &b->parts[i], &n, err);
        if (!again && !b->last && !is_probing(b))
            b->last = again = true;
    }
    *ret_n = n;
    if (b->failed)
        return BIND_FAILED; /* the runbook cannot run, so its probes are not needed */
    if (n) {
        *ret = b->wants;
        return BIND_WANTS;
    }
    for (size_t i = 0; i < rb->nparts; i++)
        if (!b->parts[i].observed)
            return BIND_WANTS; /* the caller still has to call bind_observed for probes from earlier rounds */
    for (size_t i = 0; i < rb->ninputs; i++)
        assert(b->inputs[i].how == BOUND); /* runbook_load has rejected all cycles */
    return BIND_DONE;
}

void bind_observed(struct bind *b, const struct part *part, const struct val *value) {
    struct bound_part *p = part_named(b, part->name);
    assert(p);
    p->observed = true;
    model_set(b->spec.state, part->name, value);
}

const struct val *bind_inputs(const struct bind *b) {
    return b->values;
}

const struct val *bind_vars(const struct bind *b) {
    return b->var_values;
}

bool bind_var_from_state(const struct bind *b, const char *name) {
    const size_t i = vars_index(b->spec.rb->vars, name);
    return i != SIZE_MAX && b->vars[i].from_state;
}

bool bind_from_state(const struct bind *b, const char *input) {
    const struct bound_input *in = input_named(b, input);
    return in && in->from_state;
}

const char *bind_origin(const struct bind *b, const char *input) {
    const struct bound_input *in = input_named(b, input);
    return in && in->origin ? in->origin : "default";
}
