#include "ui/html_pages.h"

#include "base/exits.h"
#include "plan/attest.h"
#include "plan/explore.h"
#include "ui/html.h"
#include "ui/plan_steps.h"

#include <string.h>

struct plan_page {
    struct arena *arena;
    struct canvas *canvas;
    const struct plan *plan;
    struct val *page;
    struct plan_step *steps;
    size_t nsteps;
    struct val *attested; /* keys: machines that cannot come back with their old state */
};

static const struct val *describe(const struct plan_page *p, const char *part, const struct val *value) {
    return value ? p->canvas->describe(p->canvas->ud, part, value) : NULL;
}

static void add_figure(const struct plan_page *p, struct val *pair, struct figure_spec spec) {
    html_append(p->arena, pair, "figures", figure_make(p->canvas, &spec));
}

static void add_part(const struct plan_page *p, const char *part) {
    struct arena *a = p->arena;
    const struct val *now = describe(p, part, val_get(p->plan->before, part));
    if (!now)
        return;
    const struct val *after = p->plan->refused ? NULL : describe(p, part, val_get(p->plan->after, part));
    for (size_t i = 0; i < p->nsteps; i++)
        after = plan_step_may_change(&p->steps[i], part) ? NULL : after;
    struct val *pair = html_add(a, p->page, "parts", val_get_str(now, "title", part), NULL);
    add_figure(p, pair, (struct figure_spec){.caption = "Now", .drawing = now, .attested = p->attested});
    if (after)
        add_figure(p, pair, (struct figure_spec){.caption = "Afterwards", .remark = "predicted, if all steps go as planned", .drawing = after, .earlier = now,
                                                 .attested = p->attested, .is_uncertain = true});
    else
        html_append(a, pair, "figures", figure_missing(a, "Afterwards", p->plan->refused ? "The plan is refused, so it has no prediction." : "This state is decided during the run."));
}

static const struct val *describe_model(const struct plan_page *p, const char *part, const struct model *state) {
    const struct val *value = NULL;
    return state && model_get(state, part, p->arena, &value, err_new(p->arena)) ? describe(p, part, value) : NULL;
}

/* Draws the parts that the rule reads. */
static void add_breach(const struct plan_page *p, const struct explore_breach *b) {
    struct arena *a = p->arena;
    struct val *breach = html_add(a, p->page, "breaches", b->rule->name, html_sentence(a, b->message));
    const struct val *needs = val_get(b->rule->decl, "needs");
    html_set_flag(a, breach, "is_accepted", b->accepted);
    html_set(a, breach, "why", html_sentence(a, val_get_str(b->rule->decl, "why", NULL)));
    for (size_t i = 0; i < b->npath; i++)
        html_add(a, breach, "path", NULL, b->path[i]);
    for (size_t i = 0; p->plan->explored->own && i < val_len(p->plan->before); i++) {
        const char *part = p->plan->before->map.pairs[i].key;
        if (val_len(needs) && !names_has(needs, part))
            continue;
        const struct val *from = describe_model(p, part, b->from), *to = describe_model(p, part, b->to);
        if (!from || !to)
            continue;
        struct val *pair = html_add(a, breach, "parts", val_get_str(from, "title", part), NULL);
        add_figure(p, pair, (struct figure_spec){.caption = b->finally ? "At the start" : "Before the last change", .remark = b->finally ? NULL : "possible",
                                                 .drawing = from, .is_uncertain = !b->finally});
        add_figure(p, pair, (struct figure_spec){.caption = b->finally ? "At the end" : "After the last change", .remark = "possible", .drawing = to,
                                                 .earlier = from, .is_uncertain = true});
    }
}

static void add_row(const struct plan_page *p, const struct plan_step *s) {
    struct arena *a = p->arena;
    const struct plan_line *l = s->line;
    const struct {
        bool applies;
        const char *look, *text;
    } tags[] = {{s->destroys != NULL, "bad", "destructive"},       {s->spare, "warn", "only if another step fails"},
                {s->unsure, "warn", "decided during the run"},     {s->late, "warn", "not checked yet"},
                {s->attests, "warn", "can need an attestation"},   {l->fails, "warn", "expected to fail"},
                {l->refused != NULL, "bad", "would be refused now"}};
    const char *details[][2] = {{"Step", l->path}, {"Basis", known_name(l->known)}, {"Note", l->why}, {"Refusal", l->refused}, {"Destroys", s->destroys},
                                {"Timeout", s->option ? arena_printf(a, "--input %s", s->option) : NULL}};
    struct val *row = html_add(a, p->page, "rows", NULL, s->text);
    html_set(a, row, "look", "info");
    if (s->number)
        html_set_number(a, row, "number", (int64_t)s->number);
    if (s->no_return)
        html_set(a, row, "no_return", *s->no_return && p->plan->rb->nparts > 1 ? arena_printf(a, "No way back for %s from here", s->no_return) : "No way back from here");
    if (l->timeout_ms)
        html_set(a, row, "took", arena_printf(a, "up to %s", duration_text(a, l->timeout_ms)));
    for (size_t i = 0; i < sizeof tags / sizeof *tags; i++)
        if (tags[i].applies)
            html_set(a, html_add(a, row, "tags", NULL, tags[i].text), "look", tags[i].look);
    for (size_t i = 0; i < sizeof details / sizeof *details; i++)
        if (details[i][1])
            html_add(a, row, "details", details[i][0], details[i][1]);
    if (!s->destroys)
        return;
    struct val *loss = html_add(a, p->page, "losses", s->unsure || s->spare ? "Can destroy" : "Destroys", html_sentence(a, s->destroys));
    if (s->number)
        html_add_link(a, loss, s->number);
}

static void add_check(const struct plan_page *p, const char *text) {
    html_add(p->arena, p->page, "checks", NULL, html_sentence(p->arena, text));
}

static void add_checks(const struct plan_page *p, const char *harms) {
    struct arena *a = p->arena;
    const struct plan *plan = p->plan;
    const struct explored *e = plan->explored;
    bool is_unsure = false, is_late = false;
    for (size_t i = 0; i < p->nsteps; i++) {
        is_unsure |= p->steps[i].unsure;
        is_late |= p->steps[i].late;
    }
    if (e && e->limit)
        add_check(p, arena_printf(a, "quorate did not explore everything that can go wrong. It reached the limit of %s", e->limit));
    else if (e && !e->nbreaches)
        add_check(p, arena_printf(a, "quorate explored %zu state%s: %s%s", e->states, e->states == 1 ? "" : "s",
                                  harms ? "none leads to " : "no rule is broken", harms ? harms : ""));
    if (plan->modelled < plan->acts)
        add_check(p, "quorate cannot predict the changes of some steps");
    if (is_late)
        add_check(p, "Some steps depend on earlier steps, so quorate checks them only during the run");
    for (size_t i = 0; i < plan->npost && !is_unsure; i++)
        if (!plan->post[i].held && !plan->post[i].untold)
            add_check(p, arena_printf(a, "Expected at the end (exit %d): %s", EXIT_POSTCONDITION, plan->post[i].message));
    for (size_t i = 0; i < plan->nimages; i++) {
        const struct plan_image *im = &plan->images[i];
        if (im->there == IMAGE_MISSING)
            add_check(p, arena_printf(a, "%s does not have the image %s. Load it first. quorate does not pull images", im->node, im->image));
        else if (im->there == IMAGE_UNTOLD && !im->maybe)
            add_check(p, arena_printf(a, "quorate does not know whether %s has the image %s", im->node, im->image));
    }
}

static void add_attestations(const struct plan_page *p, const struct site *site) {
    struct arena *a = p->arena;
    const struct val *needed = plan_attests_all(a, p->plan), *given = p->plan->attested;
    for (size_t i = 0; i < val_len(needed); i++) {
        const struct val_pair *m = &needed->map.pairs[i];
        struct val *entry = html_add(a, p->page, val_get(p->plan->disks, m->key) ? "disks" : "machines", NULL, html_sentence(a, attest_text(a, site, m->key, m->val)));
        html_set(a, entry, "untried", attest_untried(site, m->key) ? attest_untried_text(a, site, m->key) : NULL);
    }
    for (size_t i = 0; i < val_len(given); i++) {
        const char *name = given->map.pairs[i].key;
        const bool is_disk = val_get(p->plan->disks, name);
        add_check(p, arena_printf(a, is_disk ? "You attested that nothing needs the old data of %s" : "You attested that %s cannot come back with its old state", name));
        if (!is_disk)
            html_set(a, p->attested, name, "");
    }
}

const struct val *html_plan(struct canvas *c, const struct plan *plan, const struct site *site, const struct plan_words *w, int64_t now) {
    struct arena *a = c->arena;
    struct plan_page p = {.arena = a, .canvas = c, .plan = plan, .page = val_map_new(a), .attested = val_map_new(a)};
    const struct explored *e = plan->explored;
    p.nsteps = plan_steps(a, plan, &p.steps);
    html_set_flag(a, p.page, "is_plan", true);
    html_set_flag(a, p.page, "is_refused", w->refusal != NULL);
    html_set(a, p.page, "word", w->refusal ? "REFUSED" : "PLAN");
    html_set(a, p.page, "look", w->refusal ? "bad" : "info");
    html_set(a, p.page, "headline", e && !e->safe ? "This plan is not safe" : w->refusal ? "This plan cannot be carried out" : plan->rb->title ? plan->rb->title : plan->rb->name);
    html_set(a, p.page, "site", site ? site->name : "local");
    html_set(a, p.page, "runbook", plan->rb->name);
    html_set(a, p.page, "simulated", site && site->is_world ? "Simulated cluster" : NULL);
    for (size_t i = 0; i < w->nfixes || !i; i++) {
        const struct next_step next = w->nfixes ? w->fixes[i] : (struct next_step){w->refusal ? NULL : "To carry out the plan:", w->command};
        html_set(a, html_add(a, p.page, "next", NULL, next.advice), "command", next.command);
    }
    html_set(a, p.page, "inputs", html_value_text(a, plan->inputs, 0));
    if (w->refusal)
        html_add(a, p.page, "summary", "Reason", html_sentence(a, w->refusal));
    html_add(a, p.page, "summary", NULL, "Nothing was changed.");
    if (site && !site->is_world)
        html_add(a, p.page, "facts", "Planned", arena_printf(a, "%s %s UTC", history_day(a, now), history_clock(a, now)));
    if (!plan->refused)
        add_checks(&p, w->harms);
    if (!w->refusal)
        add_attestations(&p, site);
    for (size_t i = 0; e && i < e->nbreaches; i++)
        add_breach(&p, &e->breaches[i]);
    for (size_t i = 0; i < plan->rb->nparts; i++)
        add_part(&p, plan->rb->parts[i].name);
    for (size_t i = 0; i < p.nsteps; i++)
        add_row(&p, &p.steps[i]);
    figure_add_legend(c, p.page);
    return p.page;
}
