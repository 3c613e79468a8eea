#include "cmd/repair/repair.h"

#include "runbook/site/clusters.h"
#include "runbook/site/system.h"
#include "session/prepare/prepare.h"
#include "session/secrets/credentials.h"
#include "ui/plan/screen.h"
#include "ui/run/asker.h"
#include "ui/run/next.h"
#include "value/suggest.h"

#include <stdlib.h>
#include <string.h>

/* The decisions before a plan: a person's cheaper repair, one of several runbooks, and missing inputs. */

struct option {
    const struct val *way;
    const struct runbook *rb;
    const struct input *side; /* the input that chooses between two leaders, or NULL */
};

static bool load_option(struct repair *r, const struct val *way, struct option *ret) {
    *ret = (struct option){.way = way};
    if (!runbook_load_for(&r->app->loader, val_get_str(way, "runbook", ""), val_get_str(way, "cluster", NULL), &ret->rb,
                          r->app->err))
        return repair_stop(r, app_report(r->app), NULL);
    for (size_t i = 0; val_get_bool(r->seen, "is_choice", false) && !ret->side && i < ret->rb->ninputs; i++)
        if (!strcmp(ret->rb->inputs[i].type, "node"))
            ret->side = &ret->rb->inputs[i];
    return true;
}

/* is_picked: a person has picked the way, with its inputs, from the list. */
static bool is_missing(const struct repair *r, const struct option *o, const struct input *in, bool is_picked) {
    const struct site *site = r->app->site ? r->app->site : site_none(r->arena);
    const struct val *advised = val_get(val_get(o->way, "inputs"), in->name);
    if (val_get(r->inputs, in->name))
        return false;
    if (vet_has_placeholder(site, advised))
        return true;
    if (in == o->side)
        return !is_picked || val_is_null(advised) || val_len(val_get(r->seen, "ways")) == 1;
    if (input_is_secret(in))
        return !in->def && !in->from && !val_get(val_get(site->inputs, o->rb->name), in->name);
    return !is_picked && names_has(val_get(o->way, "conditions"), in->name);
}

static const char *input_word(struct arena *a, const struct option *o, const struct input *in) {
    const struct val *advised = val_get(val_get(o->way, "inputs"), in->name);
    if (input_is_secret(in) || val_is_null(advised))
        return arena_printf(a, "%s=%s", in->name, input_is_secret(in) ? "@FILE" : "NODE");
    return val_cstr(val_at(fix_inputs(a, val_map_with(a, NULL, "inputs", val_map_with(a, NULL, in->name, advised))), 0));
}

/* Returns the options without which only a person can take this way. */
static const struct val *list_missing(struct repair *r, const struct option *o) {
    struct val *words = val_list_new(r->arena);
    const struct val *risks = val_get(o->way, "accept"), *accepted = names_typed(r->arena, &r->app->opt.accept_risk);
    for (const struct input *in = o->rb->inputs; in < o->rb->inputs + o->rb->ninputs; in++)
        if (is_missing(r, o, in, false))
            repair_add_option(r, words, "--input", input_word(r->arena, o, in));
    const struct val *losers = val_get(o->way, "discard");
    for (size_t i = 0; i < val_len(losers); i++)
        if (!names_has(decisions_discarded(r, val_get_str(r->seen, "layer", "")), val_cstr(val_at(losers, i))))
            repair_add_option(r, words, "--discard", val_cstr(val_at(losers, i)));
    if (val_len(words))
        repair_add_cluster(r, words, val_get_str(r->seen, "layer", NULL));
    for (size_t i = 0; i < val_len(risks); i++)
        if (!names_has(accepted, val_cstr(val_at(risks, i))))
            repair_add_option(r, words, "--accept-risk", val_cstr(val_at(risks, i)));
    if (!val_get_bool(r->seen, "is_direct", false) && !repair_chooses(r, val_get_str(o->way, "runbook", "")))
        repair_add_option(r, words, "--approve", approval_to_show(r->arena, val_get_str(o->way, "runbook", "")));
    return words;
}

/* ---- inputs ---- */

static const struct val *ask_secret(struct repair *r, const struct input *in) {
    char *line = asker_secret(arena_printf(r->arena, "Type %s (it stays hidden), or press Enter to stop", in->name));
    const struct val *v = line && *line ? val_secret(r->arena, val_str(r->arena, line)) : NULL;
    if (line)
        explicit_bzero(line, strlen(line));
    free(line);
    return v;
}

static const struct val *ask_input(struct repair *r, const struct option *o, const struct input *in) {
    struct arena *a = r->arena;
    const struct val *form = val_get(val_get(o->way, "inputs"), in->name), *converted;
    repair_print(r, "\n");
    repair_say(r, LOOK_WARN, "INPUT", arena_printf(a, "%s needs '%s' (%s). %s", o->rb->name, in->name, in->type,
                                                   in->description ? in->description : ""));
    if (val_len(form))
        repair_say(r, LOOK_PLAIN, "", arena_printf(a, "Its form is: %s", input_word(a, o, in) + strlen(in->name) + 1));
    const char *backups = r->app->site ? val_get_str(r->app->site->backups, "folder", NULL) : NULL;
    if (backups && !strcmp(in->type, "path"))
        repair_say(r, LOOK_PLAIN, "", arena_printf(a, "The backups of this site are in %s", backups));
    if (input_is_secret(in))
        return ask_secret(r, in);
    for (const char *line; (line = repair_ask_line(r, arena_printf(a, "Type the value of '%s'", in->name)));) {
        struct err *errors = err_new(a);
        const bool has_nodes = r->app->site && !r->app->opt.world;
        if (!has_nodes || input_convert(a, in, r->app->site, val_str(a, line), mark_none(), &converted, errors))
            return val_str(a, line);
        repair_say(r, LOOK_BAD, "error", errors->first->message);
    }
    return NULL;
}

static bool stop_undecided(struct repair *r, const char *why) {
    repair_suggest(r, "To continue:", NULL);
    return repair_stop(r, EXIT_APPROVAL, why);
}

static bool take_option(struct repair *r, const struct option *o, struct task_of_round *ret) {
    struct val *inputs = val_map_new(r->arena), *shown = val_map_new(r->arena);
    for (const struct input *in = o->rb->inputs; in < o->rb->inputs + o->rb->ninputs; in++) {
        const struct val *v = val_get(r->inputs, in->name);
        v = v ? v : val_get(val_get(o->way, "inputs"), in->name);
        if (is_missing(r, o, in, true) && !(v = ask_input(r, o, in)))
            return stop_undecided(r, arena_printf(r->arena, "%s needs the input '%s'.", o->rb->name, in->name));
        if (val_is_null(v))
            continue;
        val_map_set(r->arena, inputs, in->name, v);
        if (!input_is_secret(in))
            val_map_set(r->arena, shown, in->name, v);
    }
    *ret = (struct task_of_round){.runbook = val_get_str(o->way, "runbook", ""), .cluster = val_get_str(o->way, "cluster", NULL),
                                  .layer = val_get_str(r->seen, "layer", ""), .way = o->way, .inputs = inputs, .shown = shown};
    return true;
}

/* ---- the ways ---- */

/* The advice of another layer does not know the attestations of this repair. */
static const char *warning_of_excluded(const struct repair *r) {
    struct val *names = val_map_new(r->arena);
    bool allows_return = true;
    for (size_t i = 0; i < r->ndecisions; i++)
        if (r->decisions[i].is_reminder && !map_count(r->decisions[i].rejoined)) {
            val_map_set(r->arena, names, r->decisions[i].member, val_null());
            allows_return &= r->decisions[i].allows_return;
        }
    if (!val_len(names))
        return NULL;
    if (allows_return)
        return arena_printf(r->arena, "An earlier round relies on your attestation that no client reaches %s until the rejoin.",
                            names_text(r->arena, names));
    return arena_printf(r->arena, "Do not start %s with the old data. An earlier round relies on your attestation.",
                        names_text(r->arena, names));
}

/* Returns the repair that a person can try before the runbook, or NULL. */
static const char *describe_cheaper(const struct repair *r) {
    const char *advice = val_get_str(r->seen, "advice", NULL), *warning = warning_of_excluded(r);
    if (!advice || val_get_bool(r->seen, "is_direct", false))
        return NULL;
    return warning ? arena_printf(r->arena, "%s Apart from this: %s", warning, with_period(r->arena, advice))
                   : with_period(r->arena, advice);
}

/* Without a terminal, the cheaper repair is the next step at the end, where a long plan cannot hide it. */
static void show_advice(const struct repair *r) {
    const char *advice = repair_has_person() ? describe_cheaper(r) : NULL, *refusal = val_get_str(r->seen, "refusal", NULL);
    if (advice || refusal)
        repair_print(r, "\n");
    if (advice)
        repair_say(r, LOOK_BOLD, "NEXT", advice);
    if (refusal)
        repair_say(r, LOOK_BOLD, "NOTE", refusal);
}

static const char *title_of(const struct option *o) {
    return o->rb->title ? o->rb->title : "Use the runbook";
}

static const char *describe_option(struct arena *a, const struct option *o) {
    const char *advice = fix_advice(a, o->way);
    const struct val *risks = val_get(o->way, "accept");
    const char *text = arena_printf(a, "%s show the plan of %s", advice ? advice : arena_printf(a, "%s:", title_of(o)),
                                    repair_name_way(a, o->way));
    for (size_t i = 0; i < val_len(risks); i++)
        text = arena_printf(a, "%s, and accept the risk %s", text, val_cstr(val_at(risks, i)));
    return text;
}

static bool ask_way(struct repair *r, const struct option *options, size_t n, struct task_of_round *ret) {
    struct val *texts = val_list_new(r->arena);
    val_list_add(r->arena, texts, val_str(r->arena, "Look again, after your own repair"));
    for (size_t i = 0; i < n; i++)
        val_list_add(r->arena, texts, val_str(r->arena, describe_option(r->arena, &options[i])));
    const size_t number = repair_ask_number(r, texts);
    if (!number)
        return stop_undecided(r, "You have chosen no repair, so the fault remains.");
    return number == 1 || take_option(r, &options[number - 2], ret);
}

static bool suggest_ways(struct repair *r, const struct option *options, size_t n, struct task_of_round *ret) {
    struct arena *a = r->arena;
    const bool is_choice = val_get_bool(r->seen, "is_choice", false);
    const bool lacks_only_approval = n == 1 && !strcmp(val_cstr(val_at(list_missing(r, options), 0)), "--approve");
    const bool explains_ways = !lacks_only_approval && (is_choice || fix_advice(a, options->way));
    const char *cheaper = describe_cheaper(r);
    if (cheaper && !explains_ways && !is_choice)
        repair_suggest_after_work(r, arena_printf(a, "%s After your own repair:", cheaper));
    if (lacks_only_approval) { /* its plan shows all other decisions */
        const bool ok = take_option(r, options, ret);
        ret->has_cheaper = true;
        return ok;
    }
    for (const struct option *o = options; o < options + n; o++) {
        const char *advice = fix_advice(a, o->way);
        advice = advice ? advice : arena_printf(a, "%s:", title_of(o));
        if (o == options && cheaper && explains_ways)
            advice = arena_printf(a, "%s %s", cheaper, advice);
        repair_suggest(r, advice, list_missing(r, o));
    }
    if (val_len(r->next) < 3) /* the screen has room for two alternatives */
        next_add(a, r->next, "To read a plan first:", fix_command(a, options->way));
    if (val_get_bool(r->seen, "is_direct", false))
        return repair_stop(r, EXIT_APPROVAL, arena_printf(a, "%s needs more options. Replace each word in capitals below.",
                                                          options->rb->name));
    return repair_stop(r, EXIT_APPROVAL, is_choice ? "quorate never chooses between two leaders, and has no terminal to ask on."
                                                   : "This fault needs your decision, and quorate has no terminal to ask on.");
}

bool repair_choose(struct repair *r, struct task_of_round *ret) {
    const struct val *ways = val_get(r->seen, "ways");
    const size_t n = val_len(ways);
    const bool is_direct = val_get_bool(r->seen, "is_direct", false);
    struct option *options = arena_array(r->arena, struct option, n);
    const struct option *decided = NULL;
    for (size_t i = 0; i < n; i++) {
        if (!load_option(r, val_at(ways, i), &options[i]))
            return false;
        if (!decided && !val_len(list_missing(r, &options[i])))
            decided = &options[i];
    }
    if (decided || (is_direct && repair_has_person() && !val_len(val_get(options->way, "accept")))) {
        const bool ok = take_option(r, decided ? decided : options, ret);
        ret->has_cheaper = !is_direct;
        return ok;
    }
    if (!is_direct)
        show_advice(r);
    return repair_has_person() ? ask_way(r, options, n, ret) : suggest_ways(r, options, n, ret);
}

bool repair_offer_look(struct repair *r) {
    struct val *texts = val_list_new(r->arena);
    const char *warning = warning_of_excluded(r);
    if (warning && !site_cluster(r->app->site, val_get_str(r->seen, "layer", NULL))) /* a cluster remembers them itself */
        repair_say(r, LOOK_WARN, "BUT", warning);
    val_list_add(r->arena, texts, val_str(r->arena, "Look again, after your own repair"));
    const bool has_advice = val_get(r->seen, "advice") || val_get(r->seen, "refusal");
    return has_advice && repair_has_person() && !r->app->opt.world && !r->app->opt.yes && repair_ask_number(r, texts);
}
