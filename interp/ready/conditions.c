#include "ready/outline.h"

#include "runbook/reading.h"
#include "runbook/site/clusters.h"
#include "session/advice/vet.h"
#include "value/suggest.h"

#include <string.h>

/* The clusters are imagined, but the readings show the healthy machines. So a condition on a reading says nothing about the time
 * after the fault, unless it is lasting. */

struct judged {
    const struct check *check;
    struct plan_check result;
    bool reads_nodes, reads_here;
    bool follows_failure;  /* an earlier precondition does not hold, and this one can rely on it */
    const char *lost_node; /* the result is missing, and the condition reads this lost machine */
};

/* ---- readings ---- */

/* A variable or an input can come from any reading, so the reason of a missing fact identifies the failed one. */
static bool lacks_fact_of(const struct judged *j, const struct val *v) {
    if (val_unobserved_why(v))
        return j->result.untold && !strcmp(j->result.untold, val_unobserved_why(v));
    for (size_t i = 0; val_is(v, VAL_MAP) && i < val_len(v); i++)
        if (lacks_fact_of(j, v->map.pairs[i].val))
            return true;
    return false;
}

static bool is_tested_now(const struct judged *j) {
    return j->check->is_lasting && !j->result.held && !j->result.is_open && !j->lost_node &&
           !(j->result.untold && j->follows_failure);
}

static bool is_judged(const struct outline *o, const struct judged *j) {
    return j->check->is_lasting || !o->is_inner || o->is_first;
}

/* One cause appears once. A failed login explains a missing fact, and a condition that reports this fact replaces the reading. */
static void note_failed_reading(struct outline *o, const char *part, const char *node, const struct val *v, struct judged *all) {
    const char *why = val_unobserved_why(v);
    for (size_t i = 0; !why && val_is(v, VAL_MAP) && i < val_len(v); i++)
        if (val_unobserved_why(v->map.pairs[i].val))
            note_failed_reading(o, part, v->map.pairs[i].key, v->map.pairs[i].val, all);
    if (!why)
        return;
    const bool has_login = needs_check_login(o->checker, o->row, node, NULL);
    bool is_reported = !has_login;
    for (struct judged *j = all; j->check; j++)
        if (lacks_fact_of(j, v)) {
            is_reported |= is_tested_now(j) && !o->is_refused;
            j->result.held |= !has_login;
        }
    if (!is_reported)
        add_problem(o->checker, o->row, "reading", "quorate cannot read state.%s: %s", part, why);
}

/* ---- remarks ---- */

/* Says where the site can store the input that the fix of a check asks for. */
static struct remark describe_failure(const struct outline *o, const struct judged *j) {
    const struct val *fix = val_at(j->result.fixes, 0), *inputs = val_get(fix, "inputs");
    struct remark m = {.is_problem = true, .code = "precondition", .before = j->result.message};
    for (size_t i = 0; i < val_len(inputs) && !m.line; i++) {
        const struct val_pair *in = &inputs->map.pairs[i];
        const bool is_unset = val_is_null(val_get(bind_inputs(o->prepared.bind), in->key));
        if (is_unset && val_cstr(in->val) && vet_has_placeholder(o->checker->app->site, in->val)) {
            m.advice = "Add this to the site";
            m.line = arena_printf(o->arena, "inputs: { %s: { %s: %s } }", val_get_str(fix, "runbook", ""), in->key,
                                  val_cstr(in->val));
        }
    }
    /* the repair itself must not run in the healthy cluster */
    if (fix && !m.line && j->check->is_lasting && strcmp(val_get_str(fix, "runbook", ""), o->prepare.rb->name) != 0) {
        m.advice = val_get_str(fix, "advice", "Run");
        m.line = fix_command(o->arena, fix);
    }
    if (j->lost_node)
        m.before = arena_printf(o->arena, "%s:%u: this precondition reads a lost machine, so %s would be refused. Leave the "
                                "members that are down out of the reading", o->prepare.rb->src->name, j->check->mark.line,
                                o->prepare.rb->name);
    return m;
}

/* The states of one fault give nearly the same message for each member, so only -v shows all of them. */
static bool is_first_time(struct outline *o, const struct judged *j) {
    struct checker *k = o->checker;
    const char *key = arena_printf(o->arena, "%p %s %s", (void *)o->row->remarks, o->prepare.rb->name, j->result.text);
    const bool is_first = !map_get(k->refusals, key);
    map_put(k->refusals, key, k);
    return is_first || k->app->opt.verbose;
}

/* Without `id`, the name depends only on the condition, so that it survives other changes of the runbook. */
static const char *risk_id(struct arena *a, const struct check *c) {
    char digest[33];
    val_digest(val_str(a, c->expr->text), digest);
    return c->id ? c->id : arena_printf(a, "warning-%.6s", digest);
}

static void judge_warning(struct outline *o, const struct judged *j) {
    struct checker *k = o->checker;
    struct remark m = describe_failure(o, j);
    m.risk = risk_id(o->arena, j->check);
    m.code = "risk";
    m.cluster = o->prepare.rb->cluster ? o->prepare.rb->cluster->name : o->row->part;
    m.is_warning = ready_accepts_risk(k, m.cluster, m.risk);
    if (j->result.held || j->lost_node)
        return;
    m.is_problem = is_tested_now(j);
    if (m.is_problem) {
        m.is_problem = !m.is_warning;
        if (m.is_problem && report_has_refusal(&k->report, m.before)) /* to accept the risk would not end this refusal */
            m = describe_failure(o, j);
        row_add_remark(&k->report, o->row, m, NULL);
    } else if (!m.is_warning && is_judged(o, j) && is_first_time(o, j)) {
        add_unchecked(k, o->row, "risk", "the warning %s, which the plan may show: %s", m.risk, m.before);
    }
}

static enum fit judge_precondition(struct outline *o, const struct judged *j) {
    const struct plan_check *c = &j->result;
    /* no fault changes a reading of this machine, such as the age of a backup */
    const bool is_local = j->reads_here && !j->reads_nodes && o->spec->may_be_refused && !c->is_open;
    if (c->held || !is_judged(o, j))
        return FIT_APPLIES;
    if (is_tested_now(j) || (is_local && !o->is_refused)) {
        row_add_remark(&o->checker->report, o->row, describe_failure(o, j), NULL);
        return FIT_POSSIBLY;
    }
    o->row->lacks_facts = true;
    if (o->is_refused || (!j->check->is_lasting && (j->follows_failure || c->is_open)) || !is_first_time(o, j))
        return FIT_POSSIBLY;
    add_unchecked(o->checker, o->row, "precondition", "a precondition%s: %s", c->untold ? "" : " that is false now", c->message);
    return FIT_POSSIBLY;
}

/* ---- all conditions ---- */

/* Returns a list that ends with an empty entry. */
static struct judged *evaluate_all(struct outline *o) {
    const struct runbook *rb = o->prepare.rb;
    const struct scope sc = bind_scope(o->prepared.bind);
    const struct check *const lists[] = {rb->requires, rb->pre, rb->warnings};
    const size_t lengths[] = {rb->nrequires, rb->npre, rb->nwarnings};
    struct judged *all = arena_array(o->arena, struct judged, rb->nrequires + rb->npre + rb->nwarnings + 1), *j = all;
    bool has_failure = false;
    for (size_t kind = 0; bind_inputs(o->prepared.bind) && kind < sizeof lengths / sizeof *lengths; kind++)
        for (size_t i = 0; i < lengths[kind]; i++, j++) {
            const struct check *c = &lists[kind][i];
            *j = (struct judged){c, plan_check_leniently(o->arena, o->prepare.ld, c, &sc), .follows_failure = has_failure};
            has_failure |= !j->result.held && !j->result.is_open && !c->is_warning && !c->is_lasting;
            for (const struct part *p = rb->parts; c->expr && p < rb->parts + rb->nparts; p++)
                if (p->reading && expr_reads_part(c->expr, p->name))
                    *(val_get(p->reading->step.doc, "on") ? &j->reads_nodes : &j->reads_here) = true;
            for (size_t n = 0; n < val_len(o->cut_off); n++)
                if (lacks_fact_of(j, o->cut_off->map.pairs[n].val))
                    j->lost_node = o->cut_off->map.pairs[n].key;
        }
    return all;
}

static bool is_refusal(const struct outline *o, const struct judged *j) {
    if (j->result.held || j->result.is_open || j->check->is_warning || !o->spec->imagined)
        return false;
    return j->lost_node || !(o->is_inner || j->check->is_lasting || j->reads_nodes || j->reads_here);
}

enum fit conditions_judge(struct outline *o) {
    struct judged *all = evaluate_all(o), *refusal = all;
    enum fit fit = bind_inputs(o->prepared.bind) ? FIT_APPLIES : FIT_POSSIBLY;
    while (refusal->check && !is_refusal(o, refusal))
        refusal++;
    if (refusal->check && is_first_time(o, refusal))
        outline_refuse(o, describe_failure(o, refusal));
    o->is_refused = refusal->check != NULL;
    o->way_out = val_at(refusal->result.fixes, 0);
    for (size_t i = 0; i < val_len(o->readings); i++)
        note_failed_reading(o, o->readings->map.pairs[i].key, NULL, o->readings->map.pairs[i].val, all);
    for (const struct judged *j = all; j->check && !(o->is_refused && o->spec->may_be_refused); j++)
        if (j->check->is_warning)
            judge_warning(o, j);
        else if (judge_precondition(o, j) != FIT_APPLIES)
            fit = FIT_POSSIBLY;
    return o->is_refused ? FIT_REFUSED : fit;
}
