#include "ready/ready.h"

#include "runbook/site/clusters.h"
#include "session/secrets/sudo.h"
#include "value/suggest.h"

#include <string.h>

struct findings faults_diagnose(struct checker *k, struct arena *a, const struct val *imagined, struct err *err) {
    struct app *c = k->app;
    struct model *state = NULL;
    for (size_t i = 0; i < val_len(imagined); i++) {
        struct model *before = state;
        state = model_with(before ? before : k->seen.state, imagined->map.pairs[i].key, imagined->map.pairs[i].val);
        model_free(before);
    }
    const struct advise_spec spec = {.state = state ? state : k->seen.state, .site = c->site_val, .run = c->run_val,
                                     .parts = k->seen.decls, .nparts = k->seen.n, .memo = &k->memo};
    k->memo.changed = imagined;
    size_t n;
    const struct advice *all = advise_on(a, k->advisor, &spec, &n);
    const struct findings found = findings_look(a, &c->loader, spec.state, all, n, &k->memo, err);
    model_free(state);
    return found;
}

bool ready_is_layer(struct arena *a, const struct seen *s) {
    return s->part.cluster || !strcmp(s->part.probe->name, arena_printf(a, "%s.cluster", s->part.name));
}

/* problem: a text, or {text, fix, risk}. */
static void add_fault_problem(struct checker *k, struct row *row, const struct val *problem) {
    const struct val *fix = val_get(problem, "fix");
    const char *risk = val_get_str(problem, "risk", NULL);
    const bool is_accepted = risk && ready_accepts_risk(k, row->part, risk);
    const struct remark m = {.is_problem = !is_accepted, .is_warning = is_accepted, .risk = risk, .code = risk ? "risk" : "fault",
                             .before = val_get_str(problem, "text", val_cstr(problem)), .cluster = row->part,
                             .advice = "Run", .line = fix && fix_is_valid(fix) ? fix_command(k->arena, fix) : NULL};
    if (m.before)
        row_add_remark(&k->report, row, m, NULL);
}

/* fault: an entry of the result of FAMILY.imagine_faults. */
static void check_fault(const struct layer *l, const struct val *fault) {
    struct checker *k = l->checker;
    const char *id = val_get_str(fault, "id", "fault");
    const struct val *states = val_get(fault, "states"), *problems = val_get(fault, "problems");
    const struct val *unchecked = val_get(fault, "unchecked"), *warnings = val_get(fault, "warnings");
    struct row *row = report_add_row(&k->report,
                                     (struct row){.part = l->name, .id = id, .title = val_get_str(fault, "title", id)});
    progress_say(&k->progress, arena_printf(k->arena, "Planning for %s: %s", l->name, row->title));
    for (size_t i = 0; val_at(problems, i); i++)
        add_fault_problem(k, row, val_at(problems, i));
    for (size_t i = 0; val_cstr(val_at(warnings, i)); i++)
        row_add_remark(&k->report, row,
                       (struct remark){.is_warning = true, .code = "fault", .before = val_cstr(val_at(warnings, i))}, NULL);
    for (size_t i = 0; val_cstr(val_at(unchecked, i)); i++)
        add_unchecked(k, row, "fault", "%s", val_cstr(val_at(unchecked, i)));
    row->lacks_facts = val_len(unchecked) || !val_at(states, 0);
    for (size_t i = 0; val_is(val_at(states, i), VAL_MAP); i++)
        way_check(l, row, fault, i);
    if (!ready_is_selected(k, row->runbook))
        k->report.n--;
}

/* ---- the faults of one layer ---- */

/* Returns the state of the layer after each way of the event, for the first few ways. */
static const struct val *apply_event(const struct layer *l, const struct def *event) {
    enum { most_ways = 9 };
    struct checker *k = l->checker;
    struct arena *a = k->arena;
    struct call_signal sig = {0};
    struct val *states = val_list_new(a);
    const struct val *ways = NULL;
    if (model_call(k->seen.state, event, FN_WHEN, NULL, 0, a, &ways, NULL, &sig, err_new(a)) != CALL_OK)
        return states;
    const size_t n = val_is(ways, VAL_BOOL) ? ways->boolean : val_is(ways, VAL_LIST) ? val_len(ways) : 0;
    for (size_t i = 0; i < n && i < most_ways; i++) {
        struct model *state = model_clone(k->seen.state);
        const struct val *all;
        if (model_apply(state, event, NULL, val_at(ways, i) ? val_at(ways, i) : ways, a, NULL, NULL, err_new(a)) &&
            model_all(state, a, &all, err_new(a)))
            val_list_add(a, states, all);
        model_free(state);
    }
    return states;
}

/* For a family without imagine_faults, each event that can happen now is a fault. */
static const struct val *list_events(const struct layer *l) {
    struct arena *a = l->checker->arena;
    struct val *faults = val_list_new(a);
    const struct def *const *events;
    size_t n = 0;
    (void)library_of_kind(l->checker->app->lib, DEF_EVENT, &events, &n, err_new(a));
    for (size_t i = 0; i < n; i++) {
        const struct val *states = strcmp(events[i]->family, l->name) ? NULL : apply_event(l, events[i]);
        if (!val_len(states))
            continue;
        struct val *fault = val_map_new(a);
        val_map_set(a, fault, "id", val_str(a, events[i]->name));
        val_map_set(a, fault, "title", val_str(a, val_get_str(events[i]->decl, "summary", events[i]->name)));
        val_map_set(a, fault, "states", states);
        val_list_add(a, faults, fault);
    }
    return faults;
}

/* Returns the list of faults. Sets *ret_why if quorate cannot imagine any. */
static const struct val *imagine_faults(const struct layer *l, const char **ret_why) {
    struct app *c = l->checker->app;
    struct arena *a = c->arena;
    const char *name = arena_printf(a, "%s.imagine_faults", l->name);
    const struct val *faults = NULL, *why = NULL, *args[2] = {NULL, val_str(a, time_text(a, l->checker->report.began_at))};
    if (!library_has(c->lib, name)) {
        faults = list_events(l);
        *ret_why = val_len(faults) ? NULL : "its family has no event that can happen now";
        return faults;
    }
    struct err *err = err_new(a);
    struct call_signal sig = {0};
    const struct def *d = library_get(c->lib, name, DEF_FUNC, mark_none(), err);
    if (d && !d->own && site_cluster(c->site, l->name))
        args[0] = val_map_with(a, NULL, l->name, l->value);
    if (d && (args[0] || model_all(l->checker->seen.state, a, &args[0], err)) &&
        model_call(l->checker->seen.state, d, FN_CALL, args, 2, a, &faults, &why, &sig, err) == CALL_OK)
        *ret_why = val_cstr(why);
    else
        *ret_why = err->first ? diag_text(a, err->first) : sig.text;
    return faults;
}

/* Whether this finding only says that quorate lacks a password which the operator would type. */
static bool waits_for_password(const struct layer *l, const struct seen *s, const struct finding *f) {
    const struct val *unknown = val_get(s->val, "unknown"), *members = val_get(s->val, "members");
    const char *kind = strrchr(f->code, '.');
    if (!s->part.cluster || !kind || (strcmp(kind, ".no_leader") != 0 && strcmp(kind, ".member_unknown") != 0))
        return false;
    for (size_t i = 0; i < val_len(unknown); i++) {
        const char *member = val_cstr(val_at(unknown, i));
        const char *cause = val_get_str(val_get(members, member), "cause", "");
        if (strcmp(cause, "become") != 0 || !sudo_needs_prompt(l->checker->app, member))
            return false;
    }
    return val_len(unknown) && !val_len(val_get(s->val, "down"));
}

/* The text of an entry of `faults` names no member. */
static const char *describe_fault(struct arena *a, const struct finding *f) {
    const char *members = val_cstr(val_at(f->evidence, 0));
    const bool lacks_members = members && !strcmp(f->code, arena_printf(a, "%s.member_fault", f->layer));
    return lacks_members ? arena_printf(a, "%s (%s)", f->what, members) : f->what;
}

/* first: the index of the layer's first imagined fault. Many people read only the first line of the report. */
static void add_headline(const struct layer *l, size_t first) {
    struct report *r = &l->checker->report;
    const char *managed = arena_printf(r->arena, "%s.managed_elsewhere", l->name), *text = NULL;
    bool is_covered = first == r->n || l->checker->app->argc;
    for (size_t i = first; i < r->n; i++)
        is_covered |= row_verdict(r->rows[i]) != VERDICT_NOT_COVERED || r->rows[i]->has_plan;
    if (!is_covered)
        text = arena_printf(r->arena, "quorate can repair no fault of %s", l->name);
    for (const struct finding *f = l->present.list; f < l->present.list + l->present.n; f++)
        text = strcmp(f->code, managed) ? text : f->what;
    if (text)
        val_map_set(r->arena, r->headlines, text, val_null());
}

static void check_layer(const struct layer *l, const struct seen *s) {
    struct checker *k = l->checker;
    const char *why = NULL, *next = suggest(k->arena, "diagnose", NULL, NULL);
    const bool is_entry = s->part.cluster && s->part.cluster->is_health_entry;
    const struct val *faults = s->val && !is_entry ? imagine_faults(l, &why) : NULL;
    struct row *now = report_add_row(&k->report, (struct row){.part = l->name, .id = "now", .title = "now"});
    if (!s->val)
        add_problem(k, now, "state", "quorate cannot read the state: %s", s->why);
    for (const struct finding *f = l->present.list; f < l->present.list + l->present.n; f++) {
        if (!f->fault || strcmp(f->layer, l->name) != 0)
            continue;
        if (waits_for_password(l, s, f))
            add_unchecked(k, now, "sudo", "the state of %s, because the operator must type the password for sudo", l->name);
        else
            row_add_remark(&k->report, now,
                           (struct remark){true, "state", describe_fault(k->arena, f), .advice = "Run", .line = next}, NULL);
    }
    if (why)
        add_unchecked(k, now, "fault", "the faults of %s, because %s", l->name, why);
    now->lacks_facts = why || !s->val;
    if (!map_count(now->remarks) && !is_entry)
        k->report.n--;
    const size_t first = k->report.n;
    for (size_t i = 0; val_at(faults, i); i++)
        check_fault(l, val_at(faults, i));
    add_headline(l, first);
    backups_check(k, s);
}

void faults_check(struct checker *k) {
    const struct findings present = faults_diagnose(k, k->arena, NULL, k->app->err);
    /* A restart of the collector after each exploration would scan the library and the state of all clusters each time. */
    sandbox_many_states(k->app->sandbox);
    for (const struct seen *s = k->seen.parts; s < k->seen.parts + k->seen.n; s++) {
        const bool is_wanted = !k->app->opt.cluster || !strcmp(k->app->opt.cluster, s->part.name);
        if (ready_is_layer(k->arena, s) && is_wanted && (s->how == SEEN_PROBED || s->how == SEEN_UNOBSERVED))
            check_layer(&(struct layer){.checker = k, .name = s->part.name, .value = s->val, .present = present}, s);
    }
    sandbox_few_states(k->app->sandbox);
}
