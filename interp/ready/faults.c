#include "ready/ready.h"

#include "plan/findings.h"
#include "value/suggest.h"

#include <string.h>

struct layer {
    struct checker *checker;
    const char *name;
    struct findings present;
};

static struct findings diagnose(struct checker *k, const struct model *state, struct err *err) {
    struct app *c = k->app;
    const struct advise_spec spec = {.state = state, .site = c->site_val, .run = c->run_val, .parts = k->seen.decls,
                                     .nparts = k->seen.n};
    size_t n;
    const struct advice *all = advise_on(k->arena, k->advisor, &spec, &n);
    return findings_look(k->arena, &c->loader, state, all, n, err);
}

/* ---- the advice for one imagined state ---- */

static bool is_new_fault(const struct layer *l, const struct finding *f) {
    for (const struct finding *old = l->present.list; old < l->present.list + l->present.n; old++)
        if (!strcmp(old->code, f->code) && !strcmp(old->what, f->what))
            return false;
    return f->fault && !strcmp(f->layer, l->name);
}

static const struct val *fixes_of(const struct finding *f) {
    return val_len(f->fixes) ? f->fixes : f->advice.fixes;
}

/* Returns the finding that diagnose would repair first, or NULL. */
static const struct finding *find_new_fault(const struct layer *l, const struct val *imagined) {
    struct checker *k = l->checker;
    struct model *state = model_clone(k->seen.state);
    for (size_t i = 0; i < val_len(imagined); i++)
        model_set(state, imagined->map.pairs[i].key, imagined->map.pairs[i].val);
    const struct findings found = diagnose(k, state, err_new(k->arena));
    model_free(state);
    const struct finding *first = NULL;
    for (const struct finding *f = found.list; f < found.list + found.n; f++) {
        const bool is_better = !first || (val_len(fixes_of(f)) && (!val_len(fixes_of(first)) || f->is_cause > first->is_cause));
        if (is_new_fault(l, f) && is_better)
            first = f;
    }
    return first;
}

/* Like diagnose, chooses the first fix that applies, or else the last one. */
static void check_state(const struct layer *l, struct row *row, const struct val *fault, const struct val *imagined) {
    struct checker *k = l->checker;
    struct outline_spec spec = {.row = row, .fix = val_get(fault, "fix"), .imagined = imagined,
                                .may_be_refused = val_get_bool(fault, "may_be_refused", false)};
    const struct finding *f = spec.fix ? NULL : find_new_fault(l, imagined);
    for (size_t i = 0, n = f ? val_len(fixes_of(f)) : 0; i < n; i++) {
        spec.fix = val_at(fixes_of(f), i);
        if (i + 1 < n && outline_applies(k, &spec))
            break;
    }
    if (!spec.fix) {
        row->why_uncovered = f && f->advice.text ? f->advice.text : "diagnose would suggest no runbook";
        return;
    }
    if (!row->runbook)
        row->runbook = val_get_str(spec.fix, "runbook", NULL);
    if (ready_is_selected(k, row->runbook))
        outline_check(k, &spec);
}

/* fault: an entry of the result of FAMILY.imagine_faults. */
static void check_fault(const struct layer *l, const struct val *fault) {
    struct checker *k = l->checker;
    const char *id = val_get_str(fault, "id", "fault");
    const struct val *states = val_get(fault, "states"), *problems = val_get(fault, "problems");
    const struct val *unchecked = val_get(fault, "unchecked");
    struct row *row = report_add_row(&k->report,
                                     (struct row){.part = l->name, .id = id, .title = val_get_str(fault, "title", id)});
    progress_say(&k->progress, arena_printf(k->arena, "Planning for %s: %s", l->name, row->title));
    for (size_t i = 0; val_cstr(val_at(problems, i)); i++)
        add_problem(k, row, "fault", "%s", val_cstr(val_at(problems, i)));
    for (size_t i = 0; val_cstr(val_at(unchecked, i)); i++)
        add_unchecked(k, row, "fault", "%s", val_cstr(val_at(unchecked, i)));
    row->lacks_facts = val_len(unchecked) || !val_at(states, 0);
    for (size_t i = 0; val_is(val_at(states, i), VAL_MAP); i++)
        check_state(l, row, fault, val_at(states, i));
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
    if (d && model_all(l->checker->seen.state, a, &args[0], err) &&
        model_call(l->checker->seen.state, d, FN_CALL, args, 2, a, &faults, &why, &sig, err) == CALL_OK)
        *ret_why = val_cstr(why);
    else
        *ret_why = err->first ? diag_text(a, err->first) : sig.text;
    return faults;
}

static void check_layer(const struct layer *l, const struct seen *s) {
    struct checker *k = l->checker;
    const char *why = NULL, *next = suggest(k->arena, "diagnose", NULL, NULL);
    const struct val *faults = s->val ? imagine_faults(l, &why) : NULL;
    struct row *now = report_add_row(&k->report, (struct row){.part = l->name, .id = "now", .title = "now"});
    if (!s->val)
        add_problem(k, now, "state", "quorate cannot read the state: %s", s->why);
    for (const struct finding *f = l->present.list; f < l->present.list + l->present.n; f++)
        if (f->fault && !strcmp(f->layer, l->name))
            add_problem(k, now, "state", "%s. Run: %s", f->what, next);
    if (why)
        add_unchecked(k, now, "fault", "the faults of %s, because %s", l->name, why);
    now->lacks_facts = why || !s->val;
    if (!map_count(now->remarks))
        k->report.n--;
    for (size_t i = 0; val_at(faults, i); i++)
        check_fault(l, val_at(faults, i));
}

void faults_check(struct checker *k) {
    const struct findings present = diagnose(k, k->seen.state, k->app->err);
    for (const struct seen *s = k->seen.parts; s < k->seen.parts + k->seen.n; s++) {
        const bool is_layer = !strcmp(s->part.probe->name, arena_printf(k->arena, "%s.cluster", s->part.name)) || s->part.cluster;
        const bool is_wanted = !k->app->opt.cluster || !strcmp(k->app->opt.cluster, s->part.name);
        if (is_layer && is_wanted && (s->how == SEEN_PROBED || s->how == SEEN_UNOBSERVED))
            check_layer(&(struct layer){.checker = k, .name = s->part.name, .present = present}, s);
    }
}
