#include "cmd/repair/repair.h"

#include "base/clock.h"
#include "runbook/site/health.h"
#include "session/picture.h"
#include "session/secrets/secret.h"
#include "ui/run/next.h"
#include "value/suggest.h"

#include <string.h>

void repair_open(struct repair *r, struct round_role *role, struct app *ret) {
    struct arena *a = arena_new();
    struct options opt = r->app->opt;
    opt.inputs = opt.attest = opt.discard = (struct words){0};
    opt.inputs_file = opt.cluster = NULL;
    role->arena = r->arena;
    role->leaderless = r->leaderless;
    *ret = (struct app){.arena = a, .err = err_new(a), .opt = opt, .style = r->app->style, .round = role, .world = r->world,
                        .env_secrets = r->app->env_secrets, .kept_secrets = r->app->kept_secrets};
}

void repair_close(struct app *c) {
    app_close(c);
    arena_free(c->arena);
}

bool repair_stop(struct repair *r, int status, const char *why) {
    r->status = status;
    r->why = why;
    return false;
}

const struct val *repair_assume(struct repair *r, const char *layer, const struct val *part) {
    struct arena *a = r->arena;
    const struct site_cluster *s = site_layer(r->app->site, layer);
    const struct val *repaired = s ? cluster_call(s, "repaired", cluster_refresh(s, part, NULL, a), NULL, a, err_new(a)) : NULL;
    val_list_add(a, r->assumed, val_str(a, layer));
    return repaired ? repaired : part;
}

/* ---- a look ---- */

enum { few_clusters = 4, queue_ms = 30 * 1000 /* the longest time for which a new outage can stay unseen between rounds */ };

const char *repair_render(struct repair *r, struct app *c, const struct diagnosis *d, enum diagnosis_form form) {
    struct buf b = BUF_INIT;
    c->style = repair_style(r);
    buf_adds(&b, r->seen ? "\n" : "");
    diagnosis_show(c, d, form, &b);
    const char *text = arena_strdup(r->arena, b.data);
    buf_done(&b);
    return text;
}

static void describe_wait(struct arena *a, const struct finding *f, struct val *seen) {
    struct val *wait = val_map_new(a);
    val_map_set_text(a, wait, "what", f->what);
    val_map_set_text(a, wait, "text", f->awaits);
    val_map_set(a, wait, "ms", val_int(a, f->patience_ms));
    val_map_set(a, seen, "wait", wait);
}

/* Adds the facts about the first fault. */
static void describe_fault(struct app *c, const struct diagnosis *d, const struct val *values, struct val *seen) {
    struct arena *a = c->arena;
    const struct finding *first = d->first;
    struct val *causes = val_map_new(a), *probes = val_map_new(a);
    bool has_other = false;
    for (const struct finding *f = d->found.list; f < d->found.list + d->found.n; f++) {
        if (f->fault && !f->is_lasting && (f == first || (map_get(first->needs, f->layer) && !val_get(causes, f->layer))))
            val_map_set_text(a, causes, f->layer, f->what);
        has_other |= f->fault && val_len(f->fixes) && (strcmp(f->layer, first->layer) || !val_equal(f->repairs, first->repairs));
    }
    for (const struct seen *s = d->seen.parts; s < d->seen.parts + d->seen.n; s++)
        val_map_set_text(a, probes, s->part.name, s->part.probe->name);
    const struct val *watch = finding_has_command(first) ? fault_describe(a, &c->loader, first, values, probes) : NULL;
    if (watch)
        val_map_set(a, seen, "watch", watch);
    describe_wait(a, first, seen);
    val_map_set(a, seen, "causes", causes);
    val_map_set(a, seen, "repairs", first->repairs);
    val_map_set(a, seen, "is_outage", val_bool(a, first->is_outage || d->has_outage));
    val_map_set(a, seen, "explains", val_bool(a, first->explains && !first->is_outage));
    val_map_set(a, seen, "has_other", val_bool(a, has_other));
    val_map_set(a, seen, "is_first_try", val_bool(a, first->is_first_try));
    val_map_set(a, seen, "is_harmless", val_bool(a, first->is_accepted && !first->has_loss));
}

static void fill_queue(struct repair *r, const struct app *c, const struct diagnosis *d) {
    r->queue = val_list_new(r->arena);
    r->queue_at = 0;
    r->queued_ms = clock_system()->mono_ms(clock_system());
    if (c->world || c->site->nclusters <= few_clusters || !d->first || !d->first->fault)
        return;
    for (const struct finding *f = d->first + 1; f < d->found.list + d->found.n && f->is_urgent == d->first->is_urgent; f++)
        if (f->fault && strcmp(f->layer, f[-1].layer) != 0 && site_cluster(c->site, f->layer))
            val_list_add(r->arena, r->queue, val_str(r->arena, arena_strdup(r->arena, f->layer)));
}

/* Whether a look with a focus has found what the look at the whole site has left. */
static bool confirms_queue(const struct repair *r, const struct diagnosis *d) {
    const struct finding *f = d->first;
    return f && f->fault && !strcmp(f->layer, d->focus) && finding_has_command(f) && !d->run.id &&
           d->has_outage == val_get_bool(r->seen, "is_outage", false);
}

static void keep_look(struct repair *r, struct app *c, struct diagnosis *d) {
    decisions_update(r, c, d);
    diagnosis_complete(c, d);
    if (!d->focus) {
        fill_queue(r, c, d);
    } else if (!confirms_queue(r, d)) {
        r->queue = NULL;
        return;
    }
    struct val *seen = follow_describe(c, d, false);
    if (!d->anything)
        val_map_set_text(c->arena, seen, "fault", "nothing was probed");
    const struct val *values = diagnosis_values(c->arena, d);
    goals_update(r, c, values);
    if (c->site->nhealth)
        val_map_set(c->arena, seen, "values", values);
    val_map_set_text(c->arena, seen, "untested", diagnosis_untested(c, d));
    if (d->first && d->first->fault)
        describe_fault(c, d, values, seen);
    if (d->focus && r->queue_at < val_len(r->queue))
        val_map_set(c->arena, seen, "has_other", val_bool(c->arena, true));
    for (size_t i = 0; !c->world && !val_get(seen, "fault") && !val_get(seen, "wait") && i < d->found.n; i++)
        if (d->found.list[i].awaits) /* the site does not work until this warning has ended */
            describe_wait(c->arena, &d->found.list[i], seen);
    for (size_t i = 0; i < d->found.n; i++)
        if (val_get_bool(d->found.list[i].def->decl, "is_symptom", false))
            val_map_set(c->arena, seen, "has_symptom", val_bool(c->arena, true));
    if (d->run.id)
        val_map_set(c->arena, seen, "run", stopped_run_describe(c, d, values));
    if (prints_json(c))
        diagnosis_print_json(c, d);
    r->brief = repair_render(r, c, d, DIAGNOSIS_BRIEF);
    const bool is_told = c->world && val_len(r->runs) && !d->found.n && !val_len(d->wrong); /* by the summary of the run */
    r->full = is_told ? "" : repair_render(r, c, d, DIAGNOSIS_FULL);
    r->seen = val_detach(r->arena, seen);
    r->has_next = false;
}

/* focus: see struct diagnosis. */
static bool look_at(struct repair *r, const char *focus) {
    struct round_role role = {0};
    struct diagnosis d = {.inputs = r->inputs, .cluster = r->app->opt.cluster, .focus = focus, .repaired = r->repaired,
                          .assumed = r->assumed, .setbacks = setback_entries(r), .runs = r->runs, .spent = r->spent};
    struct app c;
    const bool is_first = !r->seen;
    repair_open(r, &role, &c);
    const bool is_made = diagnosis_make(&c, &d), ok = is_made && (!is_first || decisions_resolve(r, &c, &d));
    if (ok)
        keep_look(r, &c, &d);
    if (is_made)
        diagnosis_free(&d);
    const int status = is_first || !ok ? app_report(&c) : 0; /* each look has the same warnings */
    repair_close(&c);
    return ok || repair_stop(r, status ? status : EXIT_INVALID, NULL);
}

static bool look_once(struct repair *r) {
    return look_at(r, NULL);
}

/* A look at all clusters for each round would take the square of the time. So in a large site, a look after a successful round
 * asks only the next cluster with a fault. Anything unexpected leads to a look at all, and so does the end of the queue. */
static bool look_at_next(struct repair *r) {
    const bool is_recent = clock_system()->mono_ms(clock_system()) - r->queued_ms < queue_ms;
    const bool has_next = r->repaired && is_recent && r->queue_at < val_len(r->queue);
    const bool ok = !has_next || look_at(r, val_cstr(val_at(r->queue, r->queue_at++)));
    r->repaired = NULL;
    return ok && ((has_next && r->queue) || look_once(r));
}

static const struct val *look(struct follower *f) {
    struct repair *r = (struct repair *)f;
    while (look_at_next(r)) {
        const struct val *run = val_get(r->seen, "run");
        const char *id = val_get_str(run, "run", NULL);
        struct task_of_round task = {0};
        const bool is_new_run = id && !map_get(r->offered, id);
        if (!is_new_run && !val_get(r->seen, "fault") && repair_await(r))
            continue;
        if (!is_new_run)
            return r->seen;
        map_put(r->offered, id, r);
        if (!repair_offer_resume(r, run, &task))
            return NULL;
        if (!task.run)
            return r->seen;
        if (repair_run_round(r, &task) == ROUND_STOPPED)
            return NULL;
    }
    return NULL;
}

/* ---- a round ---- */

/* A fault can end between a look and its plan, for example after the repair of the layer below. */
static bool has_fault_ended(struct repair *r) {
    const struct val *fault = val_get(r->seen, "fault");
    if (map_get(r->refused, val_cstr(fault)) || !look_once(r) || val_equal(fault, val_get(r->seen, "fault")))
        return false;
    map_put(r->refused, val_cstr(fault), r);
    r->next = val_list_new(r->arena);
    (void)repair_stop(r, EXIT_DONE, NULL);
    return true;
}

static const struct val *act(struct follower *f, const struct val *seen) {
    struct repair *r = (struct repair *)f;
    struct task_of_round task = {0};
    const size_t runs = val_len(r->runs);
    if (repair_await(r) || (!val_get_bool(seen, "is_harmless", false) && repair_let_settle(r, false)))
        return val_null();
    repair_print(r, r->brief);
    if (!repair_choose(r, &task))
        return NULL;
    if (!task.way)
        return val_null();
    const enum round_end end = repair_run_round(r, &task);
    if (val_len(r->runs) > runs && !val_get_int(val_at(r->runs, runs), "exit", EXIT_STEP))
        r->repaired = task.layer;
    if (end != ROUND_STOPPED)
        return end == ROUND_OVER ? task.way : val_null();
    return r->status == EXIT_REFUSED && val_len(r->runs) == runs && has_fault_ended(r) ? val_null() : NULL;
}

static void stop_repeated(struct repair *r) {
    const bool has_missed_goal = val_get_bool(r->incomplete, val_get_str(r->seen, "layer", ""), false);
    (void)repair_stop(r, has_missed_goal ? EXIT_POSTCONDITION : EXIT_STEP,
                      "The fault remains after its runbook has run. quorate does not repeat this runbook.");
    if (!r->world)
        next_add(r->arena, r->next, "To see what the last run has done:", suggest(r->arena, "show", "last", "-v"));
    next_add(r->arena, r->next, "To plan it again, after you have found the cause:", r->follower.repeated);
}

static bool wait_for_change(struct follower *f, const struct val *seen, int64_t waited_ms) {
    struct repair *r = (struct repair *)f;
    const char *layer = val_get_str(seen, "layer", "");
    (void)waited_ms;
    if (r->world && f->repeated && r->is_unmodelled) {
        repair_say(r, LOOK_WARN, "ASSUMED", arena_printf(r->arena, "This run has repaired %s. A rehearsal cannot show this, "
                                                                   "because its commands declare no effect.", layer));
        const struct val *state = val_get(r->world, "state");
        state = val_map_with(r->arena, state, layer, repair_assume(r, layer, val_get(state, layer)));
        r->world = val_map_with(r->arena, r->world, "state", state);
        r->is_unmodelled = false;
        return true;
    }
    if (setbacks_return(r) || repair_await(r) || repair_let_settle(r, true))
        return true;
    const bool is_brief = f->repeated || setback_left(r); /* the end of the repair then names the next step */
    repair_print(r, is_brief ? r->brief : r->full);
    r->has_next = !is_brief && val_get(seen, "layer");
    if (!f->repeated)
        return !r->nsetbacks && repair_offer_look(r);
    stop_repeated(r);
    return setback_add(r, NULL, NULL, true);
}

/* ---- the end ---- */

static bool is_incomplete(const struct repair *r) {
    for (size_t i = 0; i < val_len(r->incomplete); i++)
        if (r->incomplete->map.pairs[i].val->boolean)
            return true;
    return false;
}

static void end_healthy(struct repair *r) {
    const char *cluster = r->app->opt.cluster;
    repair_print(r, r->full);
    r->why = val_len(r->runs) ? "No fault is left." : "There is nothing to repair.";
    if (!val_len(r->runs) && val_get(r->seen, "has_symptom"))
        r->why = "quorate finds no fault. If your clients fail, a warning above can be the reason.";
    if (cluster) {
        r->why = arena_printf(r->arena, "%s has no fault. This repair has left out the rest of the site.", cluster);
        next_add(r->arena, r->next, "To repair the whole site:", suggest(r->arena, "repair", NULL, NULL));
    }
    val_list_add_all(r->arena, r->next, r->left_out);
    if (val_get(r->seen, "wait")) {
        (void)repair_stop(r, EXIT_STEP, arena_printf(r->arena, "quorate finds no fault, but the wait for %s has expired.",
                                                     val_get_str(val_get(r->seen, "wait"), "text", "")));
        repair_suggest(r, "To wait again:", NULL);
    }
    if (is_incomplete(r))
        (void)repair_stop(r, EXIT_POSTCONDITION, "quorate finds no fault, but a run has not reached its goal. Its last lines "
                                                 "above name the remaining work.");
    if (r->world)
        r->why = arena_printf(r->arena, "%s This was a rehearsal, and no machine was changed.", r->why);
}

static void end_with_fault(struct repair *r) {
    struct arena *a = r->arena;
    const char *cluster = r->app->opt.cluster, *layer = val_get_str(r->seen, "layer", cluster);
    const struct setback *left = setback_left(r);
    if (r->follower.repeated)
        return;
    if (left) {
        r->next = left->next;
        (void)repair_stop(r, left->status, left->why);
        return;
    }
    r->status = EXIT_STEP;
    if (cluster && strcmp(cluster, layer) != 0) {
        r->why = arena_printf(a, "%s needs %s, which has an outage.", cluster, layer_name(r->app->lib, layer));
        next_add(a, r->next, "To repair the whole site:", suggest(a, "repair", NULL, NULL));
    } else {
        const int64_t last = val_len(r->runs) ? val_get_int(val_at(r->runs, val_len(r->runs) - 1), "exit", 0) : EXIT_STEP;
        r->has_done_all = (last == EXIT_DONE || last == EXIT_POSTCONDITION) && !val_get_bool(r->seen, "is_outage", true);
        const bool is_shown = r->has_next && !prints_json(r->app);
        r->why = arena_printf(a, "%sNo runbook can repair this now%s",
                              r->has_done_all ? "quorate has done all that it can. " : "",
                              is_shown ? "." : arena_printf(a, ": %s", val_get_str(r->seen, "fault", "")));
        repair_suggest_after_work(r, "After your own repair:");
    }
}

int cmd_repair(struct app *c) {
    struct arena *a = c->arena;
    struct repair r = {.follower = {.look = look, .act = act, .wait = wait_for_change}, .app = c, .arena = a,
                       .assumed = val_list_new(a), .offered = map_new(a), .refused = map_new(a), .runs = val_list_new(a),
                       .incomplete = val_map_new(a), .ended = val_map_new(a), .promoted = val_map_new(a),
                       .next = val_list_new(a), .left_out = val_list_new(a), .taken = map_new(a), .spent = map_new(a),
                       .awaited = val_map_new(a), .finished = val_map_new(a), .leaderless = map_new(a),
                       .addresses = map_new(a), .goals = val_map_new(a)};
    secrets_keep(c);
    if (!app_language(c))
        return app_report(c);
    r.world = c->world; /* standard input cannot be read again */
    c->loader.cluster = NULL;
    if (!repair_read_options(&r))
        return app_report(c);
    if (c->opt.dry_run)
        return repair_forecast(&r);
    const enum follow_end end = follow_advice(a, &r.follower);
    if (end == FOLLOW_HEALTHY)
        end_healthy(&r);
    else if (end == FOLLOW_DEAD_END)
        end_with_fault(&r);
    repair_print_end(&r);
    if (end == FOLLOW_HEALTHY && val_get(r.seen, "untested"))
        repair_say(&r, LOOK_DIM, "untested", val_get_str(r.seen, "untested", ""));
    return r.status;
}
