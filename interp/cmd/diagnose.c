#include "cmd/diagnose.h"

#include "cmd/new/unlisted.h"
#include "run/fault_watch.h"
#include "session/prepare/prepare.h"
#include "session/secrets/secret.h"

#include "base/clock.h"
#include "plan/findings.h"
#include "ui/findings_screen.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "ui/terminal/progress.h"
#include "value/suggest.h"

#include <string.h>

/* ---- one line about a layer ---- */

static void add_number(struct buf *b, const struct val *quorum, const char *key, const char *text) {
    const struct val *v = val_get(quorum, key);
    if (val_is(v, VAL_INT))
        buf_printf(b, "%s%lld %s", b->len ? ", " : "", (long long)v->integer, text);
}

struct picture_line diagnosis_picture(struct app *c, const struct model *state, const struct seen *s) {
    struct picture_line line = picture_line_of(c, state, s->part.name);
    if (line.text)
        return line;
    const struct val *quorum = val_get(s->val, "quorum"), *held = val_get(quorum, "held");
    struct buf b = BUF_INIT;
    if (val_is(held, VAL_BOOL))
        buf_adds(&b, held->boolean ? "quorum held" : "quorum not held");
    add_number(&b, quorum, "voters", "voters");
    add_number(&b, quorum, "answering", "answer");
    add_number(&b, quorum, "needed", "needed");
    if (!b.len)
        buf_adds(&b, "observed");
    line.text = arena_strdup(c->arena, b.data);
    buf_done(&b);
    return line;
}

/* ---- recommended commands ---- */

const char *diagnosis_command(struct app *c, const struct diagnosis *d, const struct finding *f) {
    const bool can = !d->run.is_midway && f && f->is_accepted;
    return can && !finding_waits_for(f, d->first) ? fix_command(c->arena, f->repair) : NULL;
}

void diagnosis_vet_runbooks(struct app *c, struct vetter *v, struct diagnosis *d) {
    d->commands = arena_array(c->arena, const char *, d->nadvice + 1);
    for (size_t i = 0; i < d->nadvice; i++) {
        struct advice *a = &d->advice[i];
        if (a->kind != ADVICE_APPLIES)
            continue;
        const struct vetted r = vet_fix(v, advice_fix(c->arena, a), true);
        if (r.kind == VET_ACCEPTED && !d->run.is_midway)
            d->commands[i] = fix_command(c->arena, r.fix);
        if (r.kind == VET_REFUSED || r.kind == VET_UNTOLD) {
            a->kind = r.kind == VET_REFUSED ? ADVICE_NOT : ADVICE_UNTOLD;
            a->message = r.refusal.text;
            a->fixes = r.refusal.fixes;
        }
    }
    for (struct advice *a = d->advice; a < d->advice + d->nadvice; a++)
        if (a->kind == ADVICE_NOT) {
            const struct remedy r = vet_remedy(c->arena, v, (struct remedy){a->message, a->fixes});
            a->message = message_with_fixes(c->arena, r.text, r.fixes);
            a->fixes = r.fixes;
        }
}

/* ---- text ---- */

static void line(struct app *c, struct buf *b, enum look look, const char *word, const char *name, const char *text) {
    buf_adds(b, "  ");
    style_add(b, c->style, look, word, 8);
    buf_addc(b, ' ');
    style_add(b, c->style, LOOK_PLAIN, name, text ? 24 : 0);
    if (text) {
        buf_addc(b, ' ');
        style_add(b, c->style, LOOK_PLAIN, text, 0);
    }
    buf_addc(b, '\n');
}

static bool in_layer(const struct advice *a, const char *layer) {
    return a->layer && layer ? !strcmp(a->layer, layer) : a->layer == layer;
}

static void print_advice(struct app *c, const struct diagnosis *d, const char *layer, struct buf *b) {
    static const struct {
        const char *word;
        enum look look;
    } kinds[] = {[ADVICE_APPLIES] = {"applies", LOOK_BOLD}, [ADVICE_NOT] = {"not", LOOK_DIM},      [ADVICE_UNTOLD] = {"unknown", LOOK_WARN},
                 [ADVICE_ANYTIME] = {"any time", LOOK_DIM}, [ADVICE_BROKEN] = {"broken", LOOK_BAD}};
    for (size_t k = 0; k < 2 * d->nadvice; k++) { /* two passes: first the runbooks that apply, then all others */
        const struct advice *a = &d->advice[k < d->nadvice ? k : k - d->nadvice];
        if (!in_layer(a, layer) || (a->kind == ADVICE_APPLIES) != (k < d->nadvice))
            continue;
        const char *text = a->message ? a->message : a->title;
        if (a->kind == ADVICE_UNTOLD)
            text = arena_printf(c->arena, "cannot be checked: %s", a->message);
        line(c, b, kinds[a->kind].look, kinds[a->kind].word, a->name, text);
        if (d->commands[a - d->advice])
            line(c, b, LOOK_PLAIN, "", d->commands[a - d->advice], NULL);
    }
}

/* Whether the layer already has a line for this code, as a capability or as an earlier finding. */
static bool is_listed(const struct diagnosis *d, const struct finding *f) {
    bool has = false;
    for (size_t i = 0; i < d->found.nconditions; i++)
        has |= !strcmp(d->found.conditions[i].def->name, f->code);
    for (const struct finding *earlier = d->found.list; earlier < f; earlier++)
        has |= !strcmp(earlier->code, f->code);
    return has;
}

static void print_layer(struct app *c, const struct diagnosis *d, const struct seen *s, struct buf *b) {
    static const char *const how[] = {[SEEN_UNOBSERVED] = "could not be probed", [SEEN_UNASKED] = "not probed", [SEEN_ABSENT] = "not part of this "};
    bool advice = false;
    for (size_t i = 0; i < d->nadvice; i++)
        advice |= in_layer(&d->advice[i], s->part.name);
    if (s->how == SEEN_UNASKED && !advice)
        return; /* only a runbook of another layer uses this part, and inputs for its probe are missing */
    buf_addc(b, '\n');
    style_add(b, c->style, LOOK_BOLD, layer_name(c->lib, s->part.name), 0);
    const char *text = s->val ? label_picture(c->arena, NULL, diagnosis_picture(c, d->seen.state, s)) : s->why;
    if (s->how == SEEN_PROBED)
        style_add(b, c->style, LOOK_PLAIN, arena_printf(c->arena, "  %s", text), 0);
    else
        style_add(b, c->style, s->how == SEEN_UNOBSERVED ? LOOK_BAD : LOOK_DIM,
                  arena_printf(c->arena, "  %s%s: %s", how[s->how], s->how != SEEN_ABSENT ? "" : c->world ? "simulated cluster" : "site", text), 0);
    buf_addc(b, '\n');
    for (size_t i = 0; i < d->found.nconditions; i++) {
        const struct condition *f = &d->found.conditions[i];
        if (!strcmp(f->layer, s->part.name))
            line(c, b, f->holds ? LOOK_GOOD : f->unneeded ? LOOK_DIM : LOOK_BAD, f->holds ? "holds" : f->unneeded ? "absent" : f->unchecked ? "unknown" : "WRONG", f->def->name,
                 f->holds ? val_get_str(f->def->decl, "summary", NULL) : f->why);
    }
    for (const struct finding *f = d->found.list; f && f < d->found.list + d->found.n; f++)
        if (!strcmp(f->layer, s->part.name) && !is_listed(d, f))
            line(c, b, f->fault ? LOOK_BAD : LOOK_WARN, "found", f->code,
                 arena_printf(c->arena, "see %s", suggest(c->arena, "doc", f->code, NULL)));
    if (s->how != SEEN_ABSENT)
        print_advice(c, d, s->part.name, b);
}

static bool is_examined(const struct diagnosis *d, const char *layer) {
    return !names_has(d->assumed, layer) && (!d->cluster || !strcmp(layer, d->cluster));
}

static void list_wrong(struct app *c, struct diagnosis *d) {
    struct val *list = val_list_new(c->arena);
    for (size_t i = 0; i < d->seen.n; i++) {
        const struct seen *s = &d->seen.parts[i];
        d->anything |= s->how == SEEN_PROBED || s->how == SEEN_UNOBSERVED;
        if (!is_examined(d, s->part.name))
            continue;
        if (s->how == SEEN_UNOBSERVED)
            val_list_add(c->arena, list, val_printf(c->arena, "state.%s", s->part.name));
        for (size_t k = 0; k < d->found.nconditions; k++)
            if (!d->found.conditions[k].holds && !d->found.conditions[k].unneeded && !strcmp(d->found.conditions[k].layer, s->part.name))
                val_list_add(c->arena, list, val_str(c->arena, d->found.conditions[k].def->name));
        for (size_t k = 0; k < d->found.n; k++)
            if (d->found.list[k].fault && !strcmp(d->found.list[k].layer, s->part.name) && !names_has(list, d->found.list[k].code))
                val_list_add(c->arena, list, val_str(c->arena, d->found.list[k].code));
    }
    if (!d->anything) /* monitoring must not see exit status 0 if quorate has probed nothing */
        val_list_add(c->arena, list, val_str(c->arena, "state"));
    d->wrong = list;
}

/* Whether the product of this layer is not installed in the cluster. */
static bool is_unneeded(const struct diagnosis *d, const char *layer) {
    for (size_t k = 0; k < d->found.nconditions; k++)
        if (d->found.conditions[k].unneeded && !strcmp(d->found.conditions[k].layer, layer))
            return true;
    return false;
}

/* Healthy means that the layer does its work now, so a warning about the future does not count. */
static bool is_healthy(const struct diagnosis *d, const char *layer) {
    for (const struct finding *f = d->found.list; f < d->found.list + d->found.n; f++)
        if (!strcmp(f->layer, layer) && (f->fault || val_get_bool(f->def->decl, "is_symptom", false)))
            return false;
    for (size_t k = 0; k < d->found.nconditions; k++) {
        const struct def *def = d->found.conditions[k].def;
        if (!strcmp(def->family, layer) && !strcmp(def->name + strlen(layer), ".healthy"))
            return d->found.conditions[k].holds;
    }
    return false;
}

bool diagnosis_has_part(const struct diagnosis *d, const struct seen *s) {
    return s->how == SEEN_PROBED && !is_unneeded(d, s->part.name);
}

const char *diagnosis_untested(struct app *c, const struct diagnosis *d) {
    struct val *names = val_map_new(c->arena);
    for (const struct seen *s = d->seen.parts; s < d->seen.parts + d->seen.n; s++)
        if (diagnosis_has_part(d, s) && is_examined(d, s->part.name) && layer_exists(c->lib, s->part.name) &&
            !(s->part.cluster && s->part.cluster->is_solo)) /* this is an application */
            val_map_set(c->arena, names, layer_name(c->lib, s->part.name), val_null());
    if (c->world || c->site->nhealth || val_len(d->wrong) || !val_len(names))
        return NULL;
    return arena_printf(c->arena, "quorate has examined %s, but has not tested your applications. To test them, add 'health' "
                                  "to the site.", names_text(c->arena, names));
}

static bool has_waiting_fault(const struct diagnosis *d) {
    for (const struct finding *f = d->found.list; f < d->found.list + d->found.n; f++)
        if (f->fault && finding_waits_for(f, d->first))
            return true;
    return false;
}

void diagnosis_show(struct app *c, const struct diagnosis *d, enum diagnosis_form form, struct buf *b) {
    struct layer_line *layers = arena_array(c->arena, struct layer_line, d->seen.n + 1);
    /* A look with a focus does not count the faults of the other clusters. */
    const char *subject = d->focus ? arena_printf(c->arena, "a part of %s", c->site->name) : c->site->name;
    struct findings_words w = {.site = subject, .probed = d->anything, .layers = layers, .first = d->first,
                               .command = diagnosis_command(c, d, d->first), .lib = c->lib, .in_doubt = val_len(d->wrong) > 0,
                               .is_repair = form == DIAGNOSIS_FULL, .is_verbose = c->opt.verbose};
    if (form == DIAGNOSIS_WITH_REPAIR && has_waiting_fault(d))
        w.repair = suggest(c->arena, "repair", NULL, c->opt.ignore_run ? "--ignore-run" : NULL);
    for (size_t i = 0; i < d->seen.n; i++) {
        const struct seen *s = &d->seen.parts[i];
        const bool has_line = diagnosis_has_part(d, s) &&
                              (val_get(s->val, "quorum") || picture_line_of(c, d->seen.state, s->part.name).text);
        if (s->how == SEEN_UNOBSERVED || has_line)
            layers[w.nlayers++] = (struct layer_line){.title = layer_name(c->lib, s->part.name), .why = s->why,
                                                      .picture = s->val ? diagnosis_picture(c, d->seen.state, s)
                                                                        : (struct picture_line){0},
                                                      .healthy = is_healthy(d, s->part.name)};
    }
    if (d->run.id) {
        w.run.text = d->run.text;
        w.run.command = d->run.command;
        w.run.ignore = d->run.is_midway ? suggest(c->arena, "diagnose", NULL, "--ignore-run") : NULL;
    }
    struct val *other_runs = val_map_new(c->arena);
    for (size_t i = 0; i < d->run.nothers; i++)
        val_map_set_text(c->arena, other_runs, d->run.others[i].text, d->run.others[i].command);
    w.other_runs = other_runs;
    struct buf at = BUF_INIT;
    time_print(&at, clock_system()->wall_ms(clock_system()));
    w.at = c->world ? val_get_str(c->world, "at", NULL) : at.data;
    (form == DIAGNOSIS_BRIEF ? findings_brief : findings_screen)(&d->found, &w, c->style, b);
    buf_done(&at);
}

/* Prints all capabilities and runbooks of each layer. */
static void print_details(struct app *c, const struct diagnosis *d, struct buf *b) {
    for (size_t i = 0; i < d->seen.n; i++)
        print_layer(c, d, &d->seen.parts[i], b);
    const size_t before = b->len;
    buf_adds(b, "\nOther runbooks\n");
    const size_t heading = b->len;
    print_advice(c, d, NULL, b);
    if (b->len == heading)
        b->data[b->len = before] = 0;
}

/* ---- the diagnosis ---- */

/* Omits the runbooks of the systems that observe_all has omitted. */
static void omit_foreign_advice(struct app *c, struct diagnosis *d) {
    struct advice *kept = arena_array(c->arena, struct advice, d->nadvice + 1);
    size_t n = 0;
    for (size_t i = 0; i < d->nadvice; i++) {
        bool is_known = !d->advice[i].layer;
        for (size_t k = 0; k < d->seen.n; k++)
            is_known |= in_layer(&d->advice[i], d->seen.parts[k].part.name);
        if (is_known)
            kept[n++] = d->advice[i];
    }
    d->advice = kept;
    d->nadvice = n;
}

static void omit_unexamined(struct app *c, struct diagnosis *d) {
    struct map *needs = map_new(c->arena);
    size_t n = 0;
    if (d->cluster)
        layer_add_needs(c->lib, d->cluster, needs);
    for (const struct finding *f = d->found.list; f < d->found.list + d->found.n; f++)
        if (is_examined(d, f->layer) || (f->is_outage && map_get(needs, f->layer)))
            d->found.list[n++] = *f;
    d->found.n = n;
}

/* A fix with its own advice can have a condition, so a person must choose it. Before the loss of any other fix, the
 * advice of the finding is still the cheaper repair. */
static void take_setback(struct arena *a, const struct val *setback, struct finding *f) {
    const struct val *all = val_get(setback, "fix");
    struct val *fixes = val_list_new(a), *choices = val_list_new(a);
    for (size_t i = 0; i < val_len(all); i++)
        val_list_add(a, fix_advice(a, val_at(all, i)) ? choices : fixes, val_at(all, i));
    f->fixes = fixes;
    if (val_len(fixes) && !val_len(choices)) {
        f->advice = (struct remedy){f->has_own_advice ? f->advice.text : NULL, choices};
        f->only_before_loss = true;
    } else {
        f->advice = (struct remedy){val_get_str(setback, "advice", ""), choices};
    }
    f->is_choice = false;
    f->first_try = NULL;
    f->alternatives = NULL;
}

static void take_setbacks(struct arena *a, struct diagnosis *d) {
    for (struct finding *f = d->found.list; f < d->found.list + d->found.n; f++)
        for (size_t i = 0; f->fault && i < val_len(d->setbacks); i++) {
            const struct val *setback = val_at(d->setbacks, i);
            if (!strcmp(f->layer, val_get_str(setback, "layer", "")) && val_equal(f->repairs, val_get(setback, "repairs")))
                take_setback(a, setback, f);
        }
}

/* A warning with `is_choice` counts as a fault if the operator has chosen its runbook, and no real fault is left. */
static void take_chosen_warning(const struct app *c, struct diagnosis *d) {
    for (struct finding *f = d->found.list; f < d->found.list + d->found.n; f++)
        if (d->spent && d->first && !d->first->fault && f->is_choice && f->is_accepted &&
            approvals_choose(&c->opt.approve_runbooks, d->spent, val_get_str(f->repair, "runbook", ""))) {
            f->fault = true;
            d->first = f;
        }
}

void diagnosis_judge(struct app *c, struct diagnosis *d, bool may_probe) {
    const struct advise_spec spec = {.state = d->seen.state, .site = c->site_val, .run = c->run_val, .parts = d->seen.decls,
                                     .nparts = d->seen.n, .memo = d->memo};
    d->advice = advise_on(c->arena, d->advisor, &spec, &d->nadvice);
    omit_foreign_advice(c, d);
    d->found = findings_look(c->arena, &c->loader, d->seen.state, d->advice, d->nadvice, d->memo, c->err);
    omit_unexamined(c, d);
    take_setbacks(c->arena, d);
    vetter_free(d->vetter);
    d->vetter = vetter_new(c, (struct vet_spec){.diagnosed = d->seen.state, .may_probe = may_probe, .predicts = d->predicts,
                                                .inputs = d->inputs, .attested = d->attested, .discarded = d->discarded});
    (d->needs_only_first ? vet_first_finding : vet_findings)(c->arena, d->vetter, &d->found);
    vet_first_tries(d->vetter, &d->found, &c->opt.approve_runbooks, d->spent, d->runs);
    d->first = findings_first(&d->found);
    take_chosen_warning(c, d);
    for (struct finding *f = d->found.list; f < d->found.list + d->found.n; f++)
        if (f == d->first && !(c->round && finding_has_command(f))) /* otherwise no screen shows them */
            vet_alternatives(c->arena, d->vetter, f);
        else
            f->alternatives = NULL;
    list_wrong(c, d);
}

/* The shipped runbooks without a system need an engine. Loading them would be most of a diagnosis. */
static struct advise_scope scope_of(struct app *c, const struct diagnosis *d) {
    struct map *clusters = d->focus ? map_new(c->arena) : NULL;
    if (clusters) {
        map_put(clusters, d->focus, clusters);
        map_put(clusters, d->repaired, clusters);
        layer_add_needs(c->lib, d->focus, clusters);
        layer_add_needs(c->lib, d->repaired, clusters);
    }
    const bool has_only_systems = !c->world && c->site->nclusters && !site_has_engines(c->site);
    return (struct advise_scope){.has_only_systems = has_only_systems, .clusters = clusters};
}

bool diagnosis_make(struct app *c, struct diagnosis *d) {
    if (!app_language(c) || !app_world(c, false) || !credentials_for(c, NULL))
        return false;
    c->loader.cache = map_new(c->arena); /* vetting loads the runbooks again */
    d->advisor = advise_load_within(&c->loader, scope_of(c, d));
    if (!c->opt.site && c->site->src && !c->round) /* monitoring can pass the commands to a shell without $QUORATE_SITE */
        c->opt.site = c->site->src->name;
    struct progress progress;
    if (c->round)
        progress_begin(&progress, c->loop, "Looking for faults");
    d->seen = observe_all(c, d->advisor, false);
    attest_note_attempts(c);
    diagnosis_judge(c, d, true);
    if (c->round)
        progress_end(&progress);
    return true;
}

static bool repairs_with(const struct finding *f, const struct unfinished *u) {
    const char *cluster = val_get_str(u->first, "cluster", f->layer);
    for (size_t i = 0; !strcmp(cluster, f->layer) && i < val_len(f->repairs); i++)
        if (!strcmp(val_get_str(val_at(f->repairs, i), "runbook", ""), u->runbook))
            return true;
    return false;
}

/* Other work, such as a paused release, must not delay the repair of an outage. */
static void relate_run(struct diagnosis *d) {
    for (const struct finding *f = d->found.list; d->run.runbook && f < d->found.list + d->found.n; f++)
        d->run.is_cluster_work |= f->fault && repairs_with(f, &d->run);
    d->has_outage = findings_outage(&d->found) != NULL;
    d->run.is_midway &= d->run.is_cluster_work || !d->has_outage;
}

const struct val *diagnosis_values(struct arena *a, const struct diagnosis *d) {
    struct val *values = val_map_new(a);
    for (const struct seen *s = d->seen.parts; s < d->seen.parts + d->seen.n; s++)
        if (s->val || s->how == SEEN_UNOBSERVED)
            val_map_set(a, values, s->part.name, s->val ? s->val : val_unobserved(a, s->why));
    return values;
}

/* `resume --retry` would only end an outdated run. */
static void withdraw_retry(struct app *c, struct diagnosis *d) {
    struct unfinished *u = &d->run;
    const char *why = u->run && !strcmp(u->state, "failed")
                          ? run_outdated(c->arena, &c->loader, u->run, diagnosis_values(c->arena, d), false).why : NULL;
    if (!why)
        return;
    u->text = arena_printf(c->arena, "The run %s of %s has failed. Do not continue it, because %s. To see what it has done:",
                           u->id, u->runbook, why);
    u->command = suggest(c->arena, "show", u->id, NULL);
}

/* A cluster has its own backups. */
static bool has_family(struct app *c, const struct diagnosis *d) {
    for (const struct seen *s = d->seen.parts; s < d->seen.parts + d->seen.n; s++)
        if (!s->part.cluster && diagnosis_has_part(d, s) && layer_exists(c->lib, s->part.name))
            return true;
    return false;
}

void diagnosis_complete(struct app *c, struct diagnosis *d) {
    struct arena *a = c->arena;
    struct val *unchecked = d->found.unchecked;
    if (d->focus)
        val_list_add(a, unchecked, val_printf(a, "this look has left out the clusters that %s does not need", d->focus));
    if (d->seen.skipped)
        val_list_add(a, unchecked, val_str(a, d->seen.skipped));
    else if (!d->anything)
        val_list_add(a, unchecked, val_str(a, "no family of the library applies here, and -v shows why. "
                                              "To describe your own cluster, see: quorate doc cluster"));
    else if (c->site->src && !c->site->backups && !val_len(d->wrong) && !family_absence(c, "docker") && has_family(c, d))
        val_list_add(a, unchecked, val_str(a, "to check the backups, add 'backups: { folder: DIR }' to the site"));
    if (!c->opt.ignore_run)
        d->run = unfinished_find(c);
    relate_run(d);
    withdraw_retry(c, d);
    if (d->run.unread)
        val_list_add(a, unchecked, val_printf(a, "quorate could not look for unfinished runs: %s", d->run.unread));
    const char *unlisted = unlisted_text(c, d->seen.state);
    if (unlisted)
        val_list_add(a, unchecked, val_str(a, unlisted));
}

void diagnosis_free(struct diagnosis *d) {
    vetter_free(d->vetter);
    model_free(d->seen.state);
}

int cmd_diagnose(struct app *c) {
    struct diagnosis d = {0};
    if (!diagnosis_make(c, &d)) {
        const int status = app_report(c);
        return status ? status : EXIT_INVALID;
    }
    diagnosis_complete(c, &d);
    if (prints_json(c)) {
        diagnosis_print_json(c, &d);
    } else {
        struct buf b = BUF_INIT;
        diagnosis_show(c, &d, DIAGNOSIS_WITH_REPAIR, &b);
        if (diagnosis_untested(c, &d) && !d.first && !d.run.id) /* otherwise the next command is the last line */
            findings_entry(&b, c->style, LOOK_DIM, "untested", diagnosis_untested(c, &d), false);
        if (c->opt.verbose) {
            diagnosis_vet_runbooks(c, d.vetter, &d);
            print_details(c, &d, &b);
        }
        out_buf(stdout, &b);
        buf_done(&b);
    }
    diagnosis_free(&d);
    app_report(c); /* warnings */
    return val_len(d.wrong) ? EXIT_STEP : EXIT_DONE;
}
