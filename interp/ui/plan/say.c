#include "ui/plan/nodes.h"

#include "runbook/step/keys.h"
#include "steps/batches.h"
#include "steps/change.h"
#include "ui/plan/screen.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

struct phrase *say(struct arena *a, struct instance *in, enum text_role role, const char *text) {
    struct saying *s = arena_push(a, in->sayings, in->nsayings, in->cap);
    *s = (struct saying){.role = role};
    if (text)
        phrase_add_text(a, &s->phrase, text);
    return &s->phrase;
}

void each_hidden_step(const struct step *st, void (*see)(void *ud, const struct step *st), void *ud) {
    see(ud, st);
    for (size_t i = 0; st->sub && i < st->sub->nall; i++)
        each_hidden_step(st->sub->all[i], see, ud);
}

/* ---- which lines are shown ---- */

/* A brief wait that has an `effect` and may fail only lets the cluster settle. */
static bool is_brief_wait(const struct plan_line *l) {
    static const int64_t brief_ms = 2 * 60 * 1000;
    const struct step *st = l->step;
    return st->neffects && st->continue_on_failure && l->timeout_ms && l->timeout_ms <= brief_ms &&
           (!st->timeout || tmpl_is_const(st->timeout));
}

bool line_is_shown(const struct tree_builder *b, const struct plan_line *l) {
    const enum step_kind kind = l->step->kind;
    if (b->form == TREE_DOCUMENT)
        return !l->step->nchildren || step_has_gate(l->step) || group_has_keys(l->step);
    if (!l->wording || ((kind == STEP_GROUP || kind == STEP_FIRST_OF) && !step_has_gate(l->step)))
        return false;
    if (b->form == TREE_FULL || l->step->npre || (l->wording->nnotes && !line_is_spare(l)))
        return true;
    if (l->is_shipped && (line_is_spare(l) || (b->form == TREE_SHORT && l->unsure)) && step_is_fail(l->step))
        return false; /* a guard that only stops the run */
    return kind == STEP_WAIT ? !l->holds && !line_is_spare(l) && l->will != WILL_NOT && !is_brief_wait(l) : kind != STEP_PROBE;
}

bool line_is_spare(const struct plan_line *l) {
    return l->will == WILL_ELSE || ((l->will == WILL_SKIP || l->will == WILL_ALREADY) && l->wording);
}

bool line_is_unsure(const struct plan_line *l) {
    return l->will == WILL_NOT || (!line_is_spare(l) && (l->unsure || l->arrival));
}

/* ---- what the step does ---- */

static const char *words_of_id(struct arena *a, const char *id) {
    char *s = arena_strdup(a, id);
    for (char *c = s; *c; c++)
        if (*c == '_')
            *c = ' ';
    return s;
}

/* Adds to the last saying. A manual step keeps its lines, which can be commands. */
static void add_request(struct tree_builder *b, struct instance *in, const char *text) {
    const size_t at = in->nsayings - 1;
    const struct step *st = in->line->step;
    const struct phrase *request = &in->line->wording->request;
    if (b->form == TREE_DOCUMENT)
        text = st->prompt ? "ask the operator for a value" : "do this by hand";
    if (b->is_brief && in->line->is_shipped && st->manual) /* these steps only ask for a decision */
        text = st->title ? "Asks you" : "ask you";
    const bool is_block = say_lines(b, in, NULL, request);
    phrase_add_text(b->arena, &in->sayings[at].phrase, arena_printf(b->arena, "%s%s", text, st->manual ? ": " : ""));
    phrase_append(b->arena, &in->sayings[at].phrase, is_block ? NULL : request, false);
}

/* The titles of the shipped runbooks and of the library's waits describe their conditions. */
static bool has_own_condition(const struct plan_line *l) {
    return l->step->kind == STEP_WAIT && !l->is_shipped && !l->step->wait_def;
}

static void say_sentence(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const struct step *st = in->line->step;
    const struct wording *w = in->line->wording;
    struct phrase *p = say(a, in, TEXT_SENTENCE, NULL);
    if (st->change && !st->title) {
        phrase_append(a, p, &w->change, false);
        if (in->fold && b->is_brief)
            return;
        phrase_add_text(a, p, ": ");
    }
    if (st->title)
        phrase_append(a, p, &w->title, false);
    else if (st->is_declared_undo && b->form == TREE_DOCUMENT) /* only a run has its inputs */
        phrase_add_text(a, p, val_get_str(st->def->decl, "summary", st->def->name));
    else if (st->def)
        phrase_add_filled(a, p, val_get_str(st->def->decl, "describe", val_get_str(st->def->decl, "summary", st->def->name)), w);
    else if (st->kind == STEP_ASK)
        add_request(b, in, st->prompt ? "ask you for a value" : "ask you to do this, and to confirm it");
    else if (st->nchildren)
        phrase_add_text(a, p, "run these steps");
    else if (st->sub)
        phrase_add_text(a, p, st->sub->title ? st->sub->title : arena_printf(a, "run the runbook %s", st->sub->name));
    else if (has_own_condition(in->line))
        phrase_add_text(a, p, arena_printf(a, "wait until %s", as_code(b, st->wait->text)));
    else
        phrase_add_text(a, p, st->kind == STEP_WAIT ? arena_printf(a, "wait for '%s'", words_of_id(a, st->id)) : "run");
}

/* Without a preview, the plan can still show the new content of a file, if the runbook has it. */
static void say_content(struct tree_builder *b, struct instance *in) {
    const struct phrase *diff = wording_input(in->line->wording, "diff");
    const char *text = val_get_str(in->line->with, "content", "");
    const bool is_allowed = !diff || (val_is(diff->pieces->value, VAL_BOOL) && diff->pieces->value->boolean);
    if (!is_allowed || strstr(text, "PRIVATE KEY"))
        return;
    say_text_input(b, in, "content");
    say_text_input(b, in, "json");
}

/* Returns the names of the inputs that the description of an action lacks. */
static const struct val *list_details(struct arena *a, const struct plan_line *l) {
    const struct val *decl = l->step->def->decl;
    if (l->is_shipped || val_get(decl, "details") || val_get(decl, "describe"))
        return val_get(decl, "details");
    struct val *names = val_list_new(a);
    for (size_t i = 0; i < l->wording->ninputs; i++)
        val_list_add(a, names, val_str(a, l->wording->inputs[i].name));
    return names;
}

/* Only in a shipped runbook can a title replace the description of an action, unless the action is as general as a command. */
static void say_action(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const struct step *st = in->line->step;
    const struct wording *w = in->line->wording;
    const struct val *details = list_details(a, in->line);
    struct phrase *p = &in->sayings[0].phrase;
    const char *describe = val_get_str(st->def->decl, "describe", st->def->name);
    const bool is_title = in->line->title && !strcasecmp(in->line->title, text_with(a, describe, in->line->with));
    if (st->title && !is_title && (details || !in->line->is_shipped))
        phrase_add_filled(a, p = say(a, in, TEXT_DETAIL, b->form == TREE_DOCUMENT ? "action: " : NULL), describe, w);
    if (st->takes_context)
        add_place(a, p, w);
    if (b->form == TREE_FULL || b->form == TREE_DOCUMENT) /* these forms list all inputs, and have no previews */
        return;
    p = NULL;
    for (size_t i = 0; i < val_len(details); i++) {
        const char *name = val_cstr(val_at(details, i));
        const struct phrase *value = name ? wording_input(w, name) : NULL;
        if (!value)
            continue;
        const char *label = arena_printf(a, "%s%s: ", p ? "; " : "", name);
        phrase_add_text(a, p = p ? p : say(a, in, TEXT_DETAIL, NULL), label);
        phrase_append(a, p, value, true);
    }
    if (in->line->preview && !in->line->is_preview_noted)
        say_block(b, in, "preview", val_str(a, in->line->preview));
    else if (!in->line->preview && st->def->fn[FN_PREVIEW])
        say_content(b, in);
}

/* ---- how it does it ---- */

/* Returns NAME if the template is one expression, and inputs.NAME is the only input that this expression reads. Otherwise returns
 * NULL. */
static const char *input_of(const struct tmpl *t) {
    const struct expr *e = t ? tmpl_expr(t) : NULL;
    const char *name = NULL;
    for (size_t i = 0; e && i < e->nrefs; i++) {
        if (strcmp(e->refs[i].names[0], "inputs") != 0)
            continue;
        if (name || e->refs[i].n != 2)
            return NULL;
        name = e->refs[i].names[1];
    }
    return name;
}

/* Returns the input of the main runbook that sets the timeout of this wait, as "grace=2m", or NULL. If the wait is in a
 * sub-runbook, traces the input through the `with` of each step that uses the sub-runbook. */
static const char *wait_option(struct arena *a, const struct plan *p, const struct plan_line *l) {
    const char *name = input_of(l->step->timeout);
    const struct runbook *in = l->step->in;
    for (const struct plan_line *user = l; name && in != p->rb && user > p->lines;)
        if ((--user)->step->sub == in && user->depth < l->depth) {
            name = input_of(tmpl_at(user->step->with, name));
            in = user->step->in;
        }
    const char *value = name && in == p->rb ? val_cstr(val_get(p->inputs, name)) : NULL;
    return value ? arena_printf(a, "%s=%s", name, value) : NULL;
}

static void say_timeout(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const char *option = wait_option(a, b->plan, in->line);
    struct phrase *p = say(a, in, TEXT_REMARK, "(up to ");
    phrase_add_value(a, p, "timeout", val_str(a, duration_text(a, in->line->timeout_ms)));
    phrase_add_text(a, p, option ? arena_printf(a, ": --input %s)", option) : ")");
}

static const char *describe_batches(struct arena *a, const struct node *loop, const struct instance *in) {
    const size_t count = loop->is_open ? 0 : in->line->items;
    bool *runs = arena_array(a, bool, count + 1);
    for (size_t i = 0; count && i < in->nturns; i++)
        runs[in->turns[i].index] = in->turns[i].is_active;
    return batches_text(a, loop->step, count, runs);
}

static bool has_canary(const struct node *loop, const struct instance *in) {
    const size_t canaries = batches_canaries(loop->step, loop->is_open ? 1 : in->line->items);
    for (size_t i = 0; i < in->nturns; i++)
        if (in->turns[i].is_active && in->turns[i].index < canaries)
            return true;
    return loop->is_open && canaries;
}

const char *describe_pace(struct arena *a, const struct node *loop, const struct instance *in) {
    const struct step *st = loop->step;
    if (st->try_each)
        return ", until one succeeds";
    const char *pace = st->parallel > 1 ? arena_printf(a, ", up to %d at a time", st->parallel) : ", one at a time";
    if (st->nbatches)
        pace = arena_printf(a, ", %s", describe_batches(a, loop, in));
    const char *exception = has_canary(loop, in) ? ", but not in the first batch" : "";
    const bool is_unlimited = loop->is_open ? !val_get(st->doc, "max_failures") /* the number of members, for `fences` */
                                            : (size_t)st->max_failures > in->line->items && !*exception;
    if (st->max_failures && is_unlimited)
        return arena_printf(a, "%s (each may fail)", pace);
    return st->max_failures ? arena_printf(a, "%s (%d may fail%s)", pace, st->max_failures, exception) : pace;
}

static void say_verify(struct tree_builder *b, struct instance *in, const struct step *st) {
    if (st->verify)
        say(b->arena, in, TEXT_REMARK, arena_printf(b->arena, "(then checks that %s)", as_code(b, st->verify->text)));
}

static void say_on_failure(struct arena *a, struct instance *in, const struct step *st) {
    if (st->continue_on_failure && st->kind != STEP_WAIT)
        say(a, in, TEXT_REMARK, "(the run continues after a failure)");
}

static void say_remarks(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const struct plan_line *l = in->line;
    const struct step *st = l->step;
    const bool is_brief = line_is_brief(b, l) || (b->is_brief && in->fold && l->is_shipped);
    const bool lacks_settings = b->form == TREE_SHORT || b->form == TREE_DOCUMENT; /* see say_settings */
    if ((has_own_condition(l) && st->title && lacks_settings) || (st->wait_def && b->form == TREE_DOCUMENT))
        say(a, in, TEXT_REMARK, arena_printf(a, "(until %s)", as_code(b, st->wait->text)));
    if (st->kind == STEP_WAIT && l->timeout_ms)
        say_timeout(b, in);
    else if (l->holds && l->wording->nnotes && b->form != TREE_FULL) /* the wait has a row only because of its note */
        say(a, in, TEXT_REMARK, "(no delay expected)");
    if (st->until && !is_brief) {
        const char *limit = !st->timeout                 ? duration_text(a, step_default_timeout(st))
                            : tmpl_is_const(st->timeout) ? val_cstr(tmpl_source(st->timeout))
                                                         : NULL;
        say(a, in, TEXT_REMARK,
            arena_printf(a, "(repeats until %s%s%s)", as_code(b, st->until->text), limit ? ", for up to " : "",
                         limit ? limit : ""));
    }
    if (st->change && st->title && !(is_brief && title_tells_change(l))) {
        struct phrase *p = say(a, in, TEXT_REMARK, "(");
        phrase_append(a, p, &l->wording->change, false);
        phrase_add_text(a, p, ")");
    }
    if (st->retry.attempts > 1 && !is_brief)
        say(a, in, TEXT_REMARK, arena_printf(a, "(up to %d attempts)", st->retry.attempts));
    for (size_t i = 0; lacks_settings && i < st->npre; i++)
        if (!(l->is_shipped && st->pre[i].is_warning))
            say(a, in, TEXT_REMARK, arena_printf(a, "(first %s %s)", st->pre[i].is_warning ? "warns unless" : "checks that",
                                                 as_code(b, val_cstr(val_one_line(a, val_str(a, st->pre[i].expr->text))))));
    if (lacks_settings && !l->is_shipped)
        say_verify(b, in, st);
    if (!is_brief)
        say_on_failure(a, in, st);
    if (l->will == WILL_NOT)
        say(a, in, TEXT_DOUBT, "(not expected to run)");
    else if (line_is_unsure(l) && !l->refused && (!in->has_condition || l->arrival))
        say(a, in, TEXT_DOUBT, "(decided during the run)");
}

static void note_attests(void *ud, const struct step *st) {
    *(bool *)ud |= (st->kind == STEP_ACTION && st->def->fn[FN_ATTESTS]) || (st->change && st->change->model->fn[FN_ATTESTS]);
}

static bool has_blocked_steps(const struct plan *p) {
    for (size_t i = 0; i < p->nlines; i++)
        if (p->lines[i].will == WILL_NOT)
            return true;
    return false;
}

static void say_warnings(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    const bool is_compared = b->form == TREE_FULL; /* quorate does not ask the machines for the plan of another commit */
    const struct plan_line *l = in->line;
    bool may_attest = false;
    if ((l->step->sub && !l->change && !in->fold) || l->will == WILL_NOT || line_is_spare(l) || b->form == TREE_DOCUMENT)
        each_hidden_step(l->step, note_attests, &may_attest);
    if (may_attest)
        say(a, in, TEXT_WARNING, "Can need an attestation");
    if (l->late && val_len(l->attests))
        phrase_add_value(a, say(a, in, TEXT_WARNING, "Needs an attestation for "), "machines",
                         val_str(a, names_text(a, l->attests)));
    if (l->refused)
        phrase_add_value(a, say(a, in, TEXT_LOSS, "quorate would refuse this step now: "), "reason", val_str(a, l->refused));
    if (l->unmet)
        phrase_add_value(a, say(a, in, TEXT_WARNING, "A precondition would stop the run here: "), "reason",
                         val_str(a, l->unmet->message));
    if (l->fails && !(l->is_lacking && is_compared))
        phrase_add_value(a, say(a, in, TEXT_WARNING, NULL), "failure",
                         val_printf(a, "%c%s", toupper((unsigned char)*l->why), l->why + 1));
    if (l->will == WILL_TIME_OUT && !l->step->continue_on_failure && has_blocked_steps(b->plan)) {
        say(a, in, TEXT_WARNING, "The plan assumes a timeout, because no step makes this condition true. "
                                 "If the wait succeeds, the next steps run");
        if (!l->is_shipped && !l->step->neffects)
            say(a, in, TEXT_DETAIL, "to plan for its success, add 'effect:' to this wait");
    }
    if (l->step->kind == STEP_ASK && l->step->title) {
        say(a, in, TEXT_WARNING, NULL);
        add_request(b, in, l->step->prompt ? "Asks you for a value" : "You do this, and confirm it");
    }
    if (l->step->approve)
        phrase_append(a, say(a, in, TEXT_WARNING, line_is_brief(b, l) ? "You decide: " : "Asks you first: "),
                      &l->wording->question, false);
}

/* ---- the full form ---- */

void say_settings(struct tree_builder *b, struct instance *in, const struct step *st) {
    struct arena *a = b->arena;
    for (const struct step_key *k = step_keys; b->form != TREE_SHORT && k->field; k++) {
        const char *key = k->field->key;
        if ((k->flags & KEY_IS_SETTING) && val_get(st->doc, key))
            phrase_add_value(a, say(a, in, TEXT_DETAIL, arena_printf(a, "%s: ", key)), key, val_get(st->doc, key));
    }
    if (b->form != TREE_SHORT && st->wait_def)
        phrase_add_value(a, say(a, in, TEXT_DETAIL, "wait_for: "), "wait_for", val_str(a, st->wait->text));
}

void say_group_settings(struct tree_builder *b, struct instance *in, const struct node *group) {
    if (b->form == TREE_FULL) {
        say_settings(b, in, group->step);
    } else if (!group->is_shipped) {
        say_verify(b, in, group->step);
        say_on_failure(b->arena, in, group->step);
    }
}

/* only_given: omits the inputs that the step leaves to their defaults. */
static void say_inputs(struct arena *a, struct instance *in, bool only_given) {
    const struct wording *w = in->line->wording;
    for (const struct named_phrase *p = w->inputs; p && p < w->inputs + w->ninputs; p++)
        if (!only_given || val_get(val_get(in->line->step->doc, "with"), p->name))
            phrase_append(a, say(a, in, TEXT_DETAIL, arena_printf(a, "with %s: ", p->name)), &p->phrase, true);
}

static void say_notes(struct arena *a, struct instance *in, const struct wording *w) {
    for (size_t i = 0; i < w->nnotes; i++)
        *say(a, in, TEXT_CAUTION, NULL) = w->notes[i];
}

void say_line(struct tree_builder *b, struct instance *in) {
    const struct step *st = in->line->step;
    const bool is_brief = line_is_brief(b, in->line) || (b->is_brief && in->fold);
    say_sentence(b, in);
    b->tree->hides_commands |= is_brief && (st->takes_context || in->fold);
    if (is_brief)
        say_nodes(b, in);
    else if (st->kind == STEP_COMMAND)
        say_command(b, in);
    else if (st->kind == STEP_ACTION)
        say_action(b, in);
    say_remarks(b, in);
    say_notes(b->arena, in, in->line->wording);
    for (size_t i = 0; is_brief && in->fold && i < in->fold->nnoted; i++)
        say_notes(b->arena, in, in->fold->noted[i]->wording);
    say_losses(b, in);
    say_warnings(b, in);
    if (b->form == TREE_DOCUMENT)
        say_keys(b, in);
    else
        say_settings(b, in, st);
    /* No row shows what a helper does with the inputs that a site has chosen. */
    if (b->form == TREE_FULL ? st->kind != STEP_COMMAND : is_brief && !in->line->is_shipped)
        say_inputs(b->arena, in, b->form != TREE_FULL);
}
