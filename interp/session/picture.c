#include "session/picture.h"

#include "plan/fixes.h"
#include "plan/rollback.h"
#include "session/prepare/prepare.h"
#include "ui/plan/tree.h"
#include "ui/run/screens.h"
#include "value/suggest.h"

static const char *call_on_part(struct app *c, const struct model *state, const char *part, const char *function) {
    const char *name = arena_printf(c->arena, "%s.%s", part, function);
    struct err *quiet = err_new(c->arena); /* an error in the library's function must not end the command */
    const struct def *d = library_has(c->lib, name) ? library_get(c->lib, name, DEF_FUNC, mark_none(), quiet) : NULL;
    const struct val *v = NULL;
    if (!d || model_call_on_part(state, d, part, c->arena, &v, quiet) != CALL_OK)
        return NULL;
    return val_cstr(v);
}

struct picture_line picture_line_of(struct app *c, const struct model *state, const char *part) {
    const char *text = call_on_part(c, state, part, "picture");
    return (struct picture_line){text ? call_on_part(c, state, part, "heading") : NULL, text};
}

/* Describes a part with the value v. If v is NULL, the value is unknown, and the picture gets no line. */
static struct picture_line picture_of_value(void *ud, const char *part, const struct val *v) {
    struct app *c = ud;
    if (!v)
        return (struct picture_line){0};
    struct model *state = model_new(c->sandbox);
    model_set(state, part, v);
    const struct picture_line line = picture_line_of(c, state, part);
    model_free(state);
    return line;
}

/* Returns why the plan is refused, or NULL. If a precondition could not be evaluated, names the missing fact instead of the expression. */
static const char *refusal_text(struct app *c, const struct plan *p) {
    for (size_t i = 0; p->refused && i < p->npre; i++)
        if (!p->pre[i].held)
            return p->pre[i].untold ? arena_printf(c->arena, "a precondition could not be checked: %s", p->pre[i].untold) : p->pre[i].message;
    return plan_refusal(c->arena, p);
}

/* Whether quorate has checked the plan against this rule. quorate checks a rule only if the plan has all parts that the rule reads. */
static bool is_checked(const struct plan *p, const struct def *rule) {
    const struct val *needs = val_get(rule->decl, "needs");
    for (size_t i = 0; i < val_len(needs); i++)
        if (!val_get(p->before, val_cstr(val_at(needs, i))))
            return false;
    return true;
}

static const char *harms_text(struct app *c, const struct plan *p) {
    const struct def *const *rules;
    size_t n = 0;
    const char *text = NULL, *last = NULL;
    struct map *named = map_new(c->arena);
    (void)library_of_kind(c->lib, DEF_RULE, &rules, &n, err_new(c->arena)); /* the exploration has already reported rules with errors */
    for (size_t i = 0; i < n; i++) {
        const char *harm = is_checked(p, rules[i]) ? val_get_str(rules[i]->decl, "harm", NULL) : NULL;
        if (!harm || map_get(named, harm)) /* each cluster of a site has its own copy of a rule */
            continue;
        map_put(named, harm, named);
        text = text && last ? arena_printf(c->arena, "%s, %s", text, last) : last;
        last = harm;
    }
    return text ? arena_printf(c->arena, "%s or %s", text, last) : last;
}

/* Adds the command that accepts the risks of a refused plan, if all its rules name a condition for this. */
static void offer_risks(struct app *c, const struct plan *p, struct plan_words *w) {
    struct val *fix = val_map_new(c->arena), *rules = val_list_new(c->arena);
    const char *conditions = NULL;
    for (size_t i = 0; p->explored && i < p->explored->nbreaches; i++) {
        const struct explore_breach *b = &p->explored->breaches[i];
        const char *condition = val_get_str(b->rule->decl, "acceptable", NULL);
        if (b->accepted)
            continue;
        if (!condition)
            return;
        conditions = conditions ? arena_printf(c->arena, "%s, and %s", conditions, condition) : condition;
        val_list_add(c->arena, rules, val_str(c->arena, b->rule->name));
    }
    if (!conditions || plan_missing(c->arena, p))
        return;
    val_map_set(c->arena, fix, "runbook", val_str(c->arena, p->rb->name));
    val_map_set(c->arena, fix, "accept", rules);
    struct next_step *steps = arena_array(c->arena, struct next_step, 2);
    steps[0] = (struct next_step){.command = w->command};
    steps[1] = (struct next_step){arena_printf(c->arena, "Only if %s:", conditions), typed_fix(c, p->rb, fix, "plan")};
    w->fixes = steps;
    w->nfixes = 2;
}

struct plan_words plan_words_of(struct app *c, const struct plan *p, const char *command) {
    struct plan_words w = {.refusal = refusal_text(c, p), .command = command, .harms = harms_text(c, p), .difference = c->difference};
    w.is_shipped = files_has_embedded(c->files, p->rb->src);
    const struct plan_check *failed = p->refused ? first_failed_check(p->pre, p->npre) : NULL;
    struct next_step *fixes = arena_array(c->arena, struct next_step, failed ? val_len(failed->fixes) + 1 : 1);
    for (; failed && w.nfixes < val_len(failed->fixes); w.nfixes++) {
        const struct val *fix = val_at(failed->fixes, w.nfixes);
        fixes[w.nfixes] = (struct next_step){fix_advice(c->arena, fix), typed_fix(c, p->rb, fix, "plan")};
    }
    w.fixes = fixes;
    if (!failed && command)
        offer_risks(c, p, &w);
    return w;
}

static void add_pictures(struct app *c, const struct plan *p, struct plan_words *w) {
    struct picture *pictures = arena_array(c->arena, struct picture, p->rb->nparts + 1);
    w->pictures = pictures;
    for (size_t i = 0; i < p->rb->nparts; i++) {
        const char *part = p->rb->parts[i].name;
        const struct picture_line before = picture_of_value(c, part, val_get(p->before, part)),
                                  after = picture_of_value(c, part, val_get(p->after, part));
        if (before.text || after.text)
            pictures[w->npictures++] = (struct picture){part, before, after};
    }
}

void rollback_show(struct app *c, const struct rollback *r, const char *command, struct style style, struct buf *out) {
    struct plan_words w = {.rollback = r, .command = command, .is_verbose = c->opt.verbose};
    add_pictures(c, r->plan, &w);
    plan_screen(r->plan, c->site, &w, style, out);
}

void rest_show(struct app *c, const struct plan *p, struct plan_words w, struct style style, struct buf *out) {
    w.is_verbose = c->opt.verbose;
    w.is_shipped = files_has_embedded(c->files, p->rb->src);
    add_pictures(c, p, &w);
    plan_screen(p, c->site, &w, style, out);
}

void plan_show(struct app *c, const struct prepared *p, const char *command, bool is_verbose, struct style style,
               struct buf *out) {
    struct plan_words w = plan_words_of(c, p->plan, command);
    add_pictures(c, p->plan, &w);
    w.is_verbose = is_verbose;
    if (is_verbose && w.refusal && !p->plan->refused && !explored_objection(p->plan->explored)) { /* `command` is plan -v */
        w.command = w.nfixes ? command : NULL;
        w.fixes += w.nfixes > 0;
        w.nfixes -= w.nfixes > 0;
    }
    plan_screen(p->plan, c->site, &w, style, out);
}

static bool has_shipped_steps(const struct plan *p) {
    for (size_t i = 0; i < p->nlines; i++)
        if (p->lines[i].is_shipped)
            return true;
    return false;
}

struct screen *screen_for(struct app *c, const struct execution *e) {
    if (prints_html(c))
        return html_screen_new(c);
    if (prints_json(c))
        return screen_json(c->arena, stdout);
    /* the plan of a resumed run has only the lines from the journal, so the screen cannot number the steps */
    const bool needs_times = !c->round || !c->world; /* in a log */
    const bool is_log = c->opt.verbose || (!screen_is_live(stdout) && needs_times);
    const bool has_tree = !e->resume && (!is_log || (!c->opt.verbose && has_shipped_steps(e->plan)));
    const struct plan_tree *tree = has_tree ? plan_tree_make(c->arena, e->plan, TREE_BRIEF) : NULL;
    const struct live_spec spec = {.out = stdout, .style = c->style, .loop = c->loop, .lib = c->lib,
                                   .plan = e->resume ? NULL : e->plan, .tree = tree, .approved = c->approved,
                                   .files = c->files, .state = e->plan->before,
                                   .picture = picture_of_value, .ud = c, .yes = c->opt.yes, .is_round = c->round != NULL};
    if (is_log)
        return screen_with_summary(c->arena, screen_plain(c->arena, &spec, c->opt.verbose), &spec);
    return screen_live(c->arena, &spec);
}
