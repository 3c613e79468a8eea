#include "cmd/repair/round.h"

#include "plan/attest.h"
#include "plan/discard.h"

#include <string.h>

struct round_asker {
    struct asker asker, *person;
    struct round *round;
};

struct reply {
    struct round *round;
    struct question q;
    const char *how;
    bool covers_machine; /* the question is about the member's data in all of decisions_machine_layers */
    answer_fn *done;
    void *ud;
};

static void reply_yes(void *ud) {
    const struct reply *k = ud;
    k->done(k->ud, true, k->how);
}

/* The option --attest answers for each system of the machine, so it cannot stand for a weaker promise. */
static const char *option_word(const struct round *o, const struct question *q) {
    struct arena *a = o->repair->arena;
    const struct val *member = val_map_with(a, NULL, q->attest, val_null());
    const bool is_weaker = q->allows_return && !attest_site_allows_return(o->app.site, member);
    return is_weaker ? NULL : attest_names(a, o->app.site, member);
}

static void keep_decision(void *ud, bool yes, const char *how) {
    const struct reply *k = ud;
    struct round *o = k->round;
    struct repair *r = o->repair;
    const struct question *q = &k->q;
    if (yes && q->attest && !q->disk)
        decision_add(r, (struct decision){.word = option_word(o, q), .member = q->attest, .is_typed = true,
                                          .is_for_untried = q->is_untried, .allows_return = q->allows_return}, o->task->layer);
    if (yes && k->covers_machine)
        (void)decisions_discard_machine(r, (struct decision){.member = q->discard, .is_typed = true});
    else if (yes && q->discard)
        decision_add(r, (struct decision){.member = q->discard, .layer = o->task->layer, .is_discard = true, .is_typed = true},
                     o->task->layer);
    r->has_named_site |= yes && q->word && !strcmp(how, "terminal");
    o->has_begun = yes && q->begins && (q->attest || q->discard);
    k->done(k->ud, yes, yes && !strcmp(how, ANSWER_YES) ? ANSWER_REPAIR_APPROVED : how); /* the run has --approve as --yes */
}

/* Returns the source of a yes, or NULL. --approve needs no code here: the run has it as --yes. */
static const char *find_answer(struct round *o, const struct question *q) {
    const struct decision *d = decision_use(o->repair, o->task->layer, q, NULL);
    if (d && d->is_typed)
        return "terminal, for an earlier run of this repair";
    if (d)
        return d->is_discard ? "--discard" : "--attest";
    if (o->task->outdated.why && !strcmp(q->path, "lock.minority"))
        return "repair, which only ends the run";
    const bool is_approval = !q->attest && !q->discard && !q->fact;
    const bool is_harmless = val_get_bool(o->harmless, q->path, !strcmp(q->path, "plan.changed"));
    const bool has_yes = o->repair->app->opt.yes && !o->task->is_foreign;
    const enum grade grade = is_harmless ? q->grade : GRADE_RISK;
    return is_approval && decide(grade, false, has_yes) == DECISION_CONTINUE ? "repair --yes" : NULL;
}

bool round_is_one_of_several(const struct round *o, const char *member) {
    const struct val *layers = decisions_machine_layers(o->repair, member);
    return !o->repair->app->opt.cluster && val_len(layers) > 1 && val_get(layers, o->task->layer);
}

/* Whether the plan needs no decision after this question, which is about all its discards or all its attestations. */
static bool is_last_decision(const struct plan *p, const struct question *q) {
    if (!p || val_len(p->attests_later) || val_len(p->disks))
        return false;
    return q->discard || (q->attest && !val_len(p->discards));
}

static void ask(struct asker *asker, const struct question *q, answer_fn *done, void *ud) {
    const struct round_asker *own = (struct round_asker *)asker;
    struct app *c = &own->round->app;
    struct repair *r = own->round->repair;
    struct reply *k = arena_new_of(c->arena, struct reply);
    *k = (struct reply){.round = own->round, .q = *q, .how = find_answer(own->round, q), .done = done, .ud = ud};
    k->covers_machine = q->discard && decisions_have_attested(r, q->discard) && round_is_one_of_several(own->round, q->discard);
    if (k->covers_machine && !k->how)
        repair_say(r, LOOK_WARN, "ALL", arena_printf(c->arena, "Your answer counts for the data of %s on %s.",
                   names_text(c->arena, decisions_machine_layers(r, q->discard)), q->discard));
    if (r->has_named_site) { /* the person knows the site, so one answer is enough for each further plan */
        k->q.word = NULL;
        k->q.begins |= is_last_decision(own->round->shown, q);
    }
    if (own->round->has_plan_approval && !strcmp(q->path, "plan.changed")) {
        k->q.grade = GRADE_RISK;
        k->q.changed = true;
    }
    if (k->how)
        loop_timer(c->loop, 0, reply_yes, k);
    else
        own->person->ask(own->person, &k->q, keep_decision, k);
}

struct asker *round_asker(struct app *c, struct asker *person) {
    struct round_asker *own = arena_new_of(c->arena, struct round_asker);
    *own = (struct round_asker){.asker = {.ask = ask}, .person = person, .round = round_of(c)};
    return &own->asker;
}
