#include "cmd/repair/round.h"

#include "plan/attest.h"
#include "plan/discard.h"
#include "plan/losses.h"
#include "session/locks/lock.h"
#include "session/picture.h"
#include "session/prepare/prepare.h"
#include "session/saved/replan.h"
#include "session/saved/saved.h"
#include "ui/plan/details.h"
#include "ui/run/next.h"
#include "ui/terminal/out.h"
#include "value/json.h"
#include "value/suggest.h"

#include <stddef.h>
#include <string.h>

static bool is_attested(const struct app *c, const char *member) {
    return decisions_have_attested(round_of(c)->repair, member);
}

static int status_of_answer(struct app *c, const struct lock_waiting *w) {
    if (c->interrupted)
        return interrupted_before(c);
    return w->yes ? 0 : EXIT_APPROVAL;
}

/* ---- before the run ---- */

static struct question attestation_of(struct app *c, const struct plan *p, const char *member) {
    return (struct question){.path = "plan", .attest = member, .disk = val_get(p->disks, member) != NULL,
                             .allows_return = attest_allows_return(p->rb),
                             .is_untried = attest_untried(c->site, member)};
}

/* Returns the machines that are not attested yet, as keys. A precondition can need those of the advice. */
static const struct val *list_unattested(struct app *c, const struct plan *p) {
    const struct val *advised = val_get(round_of(c)->task->way, "attest"), *all = plan_attests_all(c->arena, p);
    for (size_t i = 0; i < val_len(advised); i++) {
        const char *member = attest_unmarked(c->arena, val_cstr(val_at(advised, i)));
        if (!val_get(all, member) && !names_has(val_get(c->run_val, "attested"), member))
            all = val_map_with(c->arena, all, member, val_null());
    }
    return all;
}

static bool add_word(struct app *c, struct words *option, const char *word) {
    struct val *list = val_list_new(c->arena);
    if (names_has(names_typed(c->arena, option), word))
        return false;
    val_list_add(c->arena, list, val_str(c->arena, word));
    words_from(c, option, list);
    return true;
}

/* Gives the plan those decisions of the repair that it needs. Each of them can lead to steps that need more. */
static bool apply_decisions(struct app *c, struct prepared *p) {
    const struct round *o = round_of(c);
    for (;;) {
        const struct val *members = list_unattested(c, p->plan), *missing = decisions_missing(o->repair, o->task->layer);
        for (size_t i = 0; i < val_len(missing); i++) /* the runbook can read run.attested, for example to start no such member */
            members = val_map_with(c->arena, members, val_cstr(val_at(missing, i)), val_null());
        bool has_more = false;
        for (size_t i = 0; i < val_len(members); i++) {
            const struct question q = attestation_of(c, p->plan, members->map.pairs[i].key);
            const char *word = arena_printf(c->arena, "%s%s", q.attest, q.is_untried ? attest_untried_mark : "");
            has_more |= decision_use(o->repair, o->task->layer, &q, NULL) && add_word(c, &c->opt.attest, word);
        }
        for (size_t i = 0; i < val_len(p->plan->discards); i++) {
            const struct question q = {.discard = p->plan->discards->map.pairs[i].key};
            has_more |= decision_use(o->repair, o->task->layer, &q, p->plan->attested) && add_word(c, &c->opt.discard, q.discard);
        }
        struct prepared now;
        if (!has_more)
            return true;
        if (!discard_given(c) || !attest_observed(c, p->rb, p->state) ||
            !prepare_with_state(c, p, p->plan->before, &now))
            return false;
        prepared_free(p);
        *p = now;
    }
}

static int ask_advised_attestations(struct app *c, struct prepared *p) {
    const struct val *all = list_unattested(c, p->plan);
    struct val *members = val_map_new(c->arena);
    struct asker *asker = asker_of(c);
    for (size_t i = 0; i < val_len(all); i++)
        if (val_is_null(all->map.pairs[i].val))
            val_map_set(c->arena, members, all->map.pairs[i].key, val_null());
    for (size_t i = 0; i < val_len(members); i++) {
        struct question q = attestation_of(c, p->plan, members->map.pairs[i].key);
        q.text = arena_printf(c->arena, "This repair treats %s as lost.", names_text(c->arena, members));
        q.missing = attest_names(c->arena, c->site, members);
        const int status = status_of_answer(c, (i ? lock_ask : question_put)(c, asker, &q));
        if (status)
            return status;
    }
    return apply_decisions(c, p) ? 0 : EXIT_INVALID;
}

static void show_plan(struct app *c, const struct prepared *p) {
    const struct repair *r = round_of(c)->repair;
    struct buf b = BUF_INIT;
    plan_show(c, p, NULL, c->opt.verbose, repair_style(r), &b);
    buf_addc(&b, '\n');
    repair_print(r, b.data);
    buf_done(&b);
    if (prints_json(c))
        out_json(stdout, plan_val(c->arena, p->plan, c->site), JSON_COMPACT);
}

static bool is_approved(const struct app *c, const struct plan *p) {
    const enum grade grade = plan_has_loss(p) || round_of(c)->task->has_cheaper ? GRADE_RISK : GRADE_APPROVAL;
    return c->opt.yes || decide(grade, false, round_of(c)->repair->app->opt.yes) == DECISION_CONTINUE;
}

/* If the plan only gives up one lost machine, one command does the same for all its clusters. members: as list_unattested. */
static void suggest_whole_machine(struct app *c, const struct plan *p, const struct val *members) {
    const struct round *o = round_of(c);
    struct repair *r = o->repair;
    const char *lost = val_len(p->discards) == 1 ? p->discards->map.pairs[0].key : NULL;
    if (!lost || p->refused || !round_is_one_of_several(o, lost) || !(val_get(members, lost) || decisions_have_attested(r, lost)))
        return;
    struct val *words = val_list_new(r->arena);
    if (!repair_approves(r, o->task->runbook))
        repair_add_option(r, words, "--approve", o->task->runbook);
    if (val_len(members))
        repair_add_option(r, words, "--attest", attest_names(c->arena, c->site, members));
    repair_add_option(r, words, "--discard", arena_strdup(r->arena, lost));
    repair_suggest(r, arena_printf(r->arena, "If you agree with such a plan for each of %s that needs it, and %s can never start "
                                             "again with the old data, and you give up this data:",
                                   names_text(c->arena, decisions_machine_layers(r, lost)),
                                   val_len(members) ? names_text(c->arena, members) : lost), words);
}

/* Without a terminal, names all missing decisions in one command. Returns whether one is missing. */
static bool suggest_decisions(struct app *c, const struct plan *p) {
    const struct round *o = round_of(c);
    struct repair *r = o->repair;
    struct val *words = val_list_new(r->arena);
    const struct val *members = list_unattested(c, p);
    const char *advice = "If you agree with this plan";
    if (!is_approved(c, p) && p->refused) {
        repair_add_option(r, words, "--approve", approval_to_show(r->arena, o->task->runbook));
        advice = "If you want to see the plan";
    } else if (!is_approved(c, p)) {
        repair_add_option(r, words, "--approve", o->role.approval);
    }
    if (val_len(members)) {
        repair_add_option(r, words, "--attest", attest_names(c->arena, c->site, members));
        const char *names = names_text(c->arena, members);
        /* Without --cluster, the option also answers for the other systems on these machines. */
        if (attest_allows_return(p->rb) && (r->app->opt.cluster || attest_site_allows_return(c->site, members)))
            advice = arena_printf(r->arena, "%s, and %s", advice, attest_promise(c->arena, names, true));
        else
            advice = arena_printf(r->arena, "%s, and %s can never start again with the old data", advice, names);
    }
    if (val_len(p->discards)) {
        repair_add_option(r, words, "--discard", discards_word(c->arena, p->discards));
        repair_add_cluster(r, words, o->task->layer);
        advice = arena_printf(r->arena, "%s, and give up the data of %s", advice, names_text(c->arena, p->discards));
    }
    if (!val_len(words))
        return false;
    suggest_whole_machine(c, p, members);
    repair_suggest(r, arena_printf(r->arena, "%s:", advice), words);
    const char *why = "needs your decision, and quorate has no terminal to ask on";
    if (r->app->opt.yes && !is_approved(c, p) && plan_has_loss(p))
        why = "has a loss or a point of no return, so --yes does not approve it";
    (void)repair_stop(r, EXIT_APPROVAL, arena_printf(r->arena, "The plan of %s %s.", o->task->runbook, why));
    return true;
}

static void show_changed_plan(struct app *c, const struct prepared *p) {
    round_of(c)->shown = p->plan;
    round_of(c)->has_begun = false;
    show_plan(c, p);
}

static int ask_person(struct app *c, struct prepared *p) {
    struct round *o = round_of(c);
    o->shown = p->plan;
    const int status = attest_ask(c, o->task->runbook, p, asker_of(c), show_changed_plan);
    o->shown = NULL;
    if (status || is_approved(c, p->plan))
        return status;
    o->role.how = "terminal";
    const struct question q = {.path = o->task->runbook, .text = "Carry out this plan?", .is_covered = o->has_begun};
    return status_of_answer(c, plan_approve(c, p->plan, asker_of(c), q));
}

/* The printed command adds attestations and discards, which change the plan. So its approval names the plan without them, unless
 * that plan is refused. */
static int take_approval(struct app *c, struct prepared *p) {
    struct round *o = round_of(c);
    o->role.approval = p->plan->refused ? NULL : approval_of_plan(o->repair, c, o->task, p->plan);
    if (!apply_decisions(c, p))
        return EXIT_INVALID;
    if (p->plan->refused)
        return 0;
    if (!o->role.approval)
        o->role.approval = approval_of_plan(o->repair, c, o->task, p->plan);
    o->has_plan_approval = !c->opt.yes && repair_approves_plan(o->repair, o->role.approval);
    if (o->has_plan_approval) {
        c->opt.yes = true;
        o->role.how = "--approve";
        map_put(o->repair->taken, o->role.approval, o->repair);
    } else if (!c->opt.yes && repair_has_unused_approval(o->repair, o->task->runbook)) {
        repair_say(o->repair, LOOK_WARN, "CHANGED", "Your --approve names another plan or another fault. Read this plan.");
    }
    return 0;
}

static int agree(struct app *c, struct prepared *p) {
    struct round *o = round_of(c);
    int status = take_approval(c, p);
    if (!status && repair_has_person())
        status = ask_advised_attestations(c, p);
    if (status)
        return status;
    const bool is_refused = plan_refusal(c->arena, p->plan) != NULL;
    const bool lacks_advised = p->plan->refused && val_len(list_unattested(c, p->plan));
    if (!is_refused)
        show_plan(c, p);
    if (!repair_has_person() && (!is_refused || lacks_advised) && suggest_decisions(c, p->plan))
        return EXIT_APPROVAL;
    status = check_runnable(c, p->plan, o->task->runbook);
    o->has_unmodelled = p->plan->modelled < p->plan->acts;
    return status ? status : ask_person(c, p);
}

/* ---- the run ---- */

/* The clients of a majority find its leader themselves. An instance on several machines can serve them on any of these. */
static void note_promotion(struct repair *r, const char *layer, const struct val *cluster) {
    const char *promoted = val_get_str(cluster, "promoted", NULL);
    const bool has_choice = !strcmp(val_get_str(cluster, "kind", ""), "primary") && val_len(val_get(cluster, "members")) > 1;
    const bool is_spread = val_get_bool(cluster, "is_solo", false) && val_len(val_get(cluster, "following"));
    if (promoted && has_choice && !is_spread)
        val_map_set_text(r->arena, r->promoted, arena_strdup(r->arena, layer), arena_strdup(r->arena, promoted));
}

static void watch_run(struct screen *s, const struct event *e, const struct run *run) {
    struct round *o = (struct round *)(void *)((char *)s - offsetof(struct round, screen));
    struct repair *r = o->repair;
    if (!o->run)
        o->run = arena_strdup(r->arena, run->id);
    if (e->type == EV_ASKED && e->path)
        val_map_set(r->arena, o->harmless, arena_strdup(r->arena, e->path), val_bool(r->arena, !val_get(e->data, "destroys")));
    if (e->type != EV_RUN_ENDED)
        return;
    if (o->task->cluster)
        note_promotion(r, o->task->cluster, map_get(run->state, o->task->cluster));
    o->is_complete = !val_get(e->data, "step");
    goal_miss(r, o->task, o->is_complete ? run->checks : NULL);
    o->is_signalled |= run->stopping && !run_is_outdated(run);
    o->message = arena_strdup(r->arena, val_get_str(e->data, "message", ""));
    o->waiver = arena_shell_word(r->arena, run_waiver(r->arena, run));
    o->named = setback_fixes(r, o->task, fixes_of_checks(o->app.arena, run->started, run->checks));
    if (run_end_is_outdated(e->data))
        o->role.outdated = (struct outdated){o->message, run->may_be_own};
    for (size_t i = 0; i < val_len(run->attested); i++) {
        const struct decision reminder = {
            .member = val_cstr(val_at(run->attested, i)), .is_reminder = true, .allows_return = attest_allows_return(run->rb)};
        decision_add(r, reminder, o->task->layer);
    }
}

/* A run succeeds if Ctrl-C comes in its last step or after it, but no further run may begin. */
static bool was_interrupted(struct round *o) {
    return (o->app.loop && loop_was_told_to_end(o->app.loop)) || o->is_signalled || o->app.interrupted;
}

static void keep_world(struct round *o) {
    struct repair *r = o->repair;
    const struct val *world = capture_world(&o->app);
    r->world = world ? val_detach(r->arena, world) : r->world;
    r->is_unmodelled = o->has_unmodelled;
}

static struct val *describe_task(struct arena *a, const struct task_of_round *task) {
    struct val *m = val_map_new(a);
    val_map_set_text(a, m, "runbook", task->runbook);
    val_map_set_text(a, m, "cluster", task->cluster);
    if (val_len(task->shown))
        val_map_set(a, m, "inputs", task->shown);
    return m;
}

static bool stop_after(const struct round *o, int status) {
    struct repair *r = o->repair;
    struct val *words = val_list_new(r->arena);
    const char *runbook = o->task->runbook;
    if (r->why)
        return false;
    if (status == EXIT_APPROVAL && !o->run && !repair_has_person() && !o->app.opt.yes && (o->role.approval || o->task->run))
        repair_add_option(r, words, "--approve", o->role.approval ? o->role.approval : runbook);
    if (status == EXIT_APPROVAL && !o->run && o->task->run && repair_has_person())
        next_add(r->arena, r->left_out, "Only if this run will never continue:", suggest(r->arena, "unlock", o->task->run, NULL));
    if (val_len(words))
        repair_suggest(r, "If you approve this:", words);
    else if (status == EXIT_INTERRUPTED || (status == EXIT_APPROVAL && repair_has_person()))
        repair_suggest(r, "To continue:", NULL);
    else
        repair_suggest(r, "Follow the advice above. Then continue the repair:", NULL);
    if (status == EXIT_INTERRUPTED)
        return repair_stop(r, status, "The repair was interrupted.");
    const char *what = o->run || o->task->run ? "has not reached its end" : "has not begun";
    if (status == EXIT_STEP)
        what = "has failed";
    return repair_stop(r, status, arena_printf(r->arena, "The run of %s %s.", runbook, what));
}

/* A fault that changes during each plan needs a person. */
enum { most_outdated_rounds = 5 };

static enum round_end end_outdated(const struct round *o) {
    struct repair *r = o->repair;
    repair_print(r, "\n");
    repair_say(r, LOOK_WARN, "CHANGED", arena_printf(r->arena, "%s %s, because %s.", o->task->runbook,
                                                     o->run ? "has stopped early" : "has not begun", o->role.outdated.why));
    if (o->run && o->role.outdated.may_be_own && !r->world)
        next_add(r->arena, r->left_out,
                 arena_printf(r->arena, "%s has stopped before a loss. Only if its own steps have ended the fault, and its "
                                        "remaining steps are still needed:", o->task->runbook),
                 arena_printf(r->arena, "%s --approve %s", suggest(r->arena, "resume", o->run, NULL), o->waiver));
    r->next = val_list_new(r->arena);
    if (++r->outdated_rounds < most_outdated_rounds)
        return ROUND_OUTDATED;
    repair_suggest(r, "When the cluster is stable:", NULL);
    (void)repair_stop(r, EXIT_MOVED, "The fault changes again and again. Find out who or what changes the cluster.");
    return ROUND_STOPPED;
}

static enum round_end end_round(const struct round *o, int status, bool is_interrupted) {
    struct repair *r = o->repair;
    const struct task_of_round *task = o->task;
    /* Another fault can be the reason for a false postcondition. */
    const bool is_incomplete = status == EXIT_POSTCONDITION && o->is_complete;
    const bool is_outdated = status == EXIT_MOVED && o->role.outdated.why;
    val_map_set(r->arena, r->incomplete, task->layer, val_bool(r->arena, is_incomplete));
    const bool is_over = !status || (is_incomplete && (!task->way || !val_len(o->named)));
    if (is_over && o->role.approval)
        map_put(r->spent, o->role.approval, r);
    val_map_set(r->arena, r->finished, task->runbook, val_bool(r->arena, is_over));
    for (struct decision *d = r->decisions; is_over && d < r->decisions + r->ndecisions; d++)
        d->is_spent |= d->is_discard && d->used_in && d->used_in == val_len(r->runs);
    if (!status || is_incomplete)
        repair_spend_inputs(r, task);
    if (is_interrupted && (!status || is_incomplete || is_outdated)) {
        (void)stop_after(o, EXIT_INTERRUPTED);
        return ROUND_STOPPED;
    }
    if (is_outdated)
        return end_outdated(o);
    r->outdated_rounds = 0;
    const bool has_tried = status == EXIT_STEP && o->run && task->way && val_get_bool(r->seen, "is_first_try", false);
    if (is_over || (has_tried && !is_interrupted))
        return ROUND_OVER;
    (void)stop_after(o, status);
    if (is_interrupted || !task->way || !setback_add(r, o->named, o->message, o->run != NULL))
        return ROUND_STOPPED;
    if (val_len(o->named))
        val_map_set(r->arena, r->incomplete, task->layer, val_bool(r->arena, true));
    return o->run ? ROUND_OVER : ROUND_PASSED;
}

enum round_end repair_run_round(struct repair *r, const struct task_of_round *task) {
    struct arena *a = r->arena;
    const bool is_approved = repair_approves(r, task->runbook) || repair_approves_plan(r, task->approval);
    struct round o = {.role = {.inputs = task->inputs, .how = is_approved ? "--approve" : ANSWER_YES, .screen = &o.screen,
                               .approval = task->approval, .fault = task->run ? NULL : val_get(r->seen, "watch"),
                               .seen_parts = val_get(r->seen, "values"), .outdated = task->outdated,
                               .has_yes = task->is_agreed, .agree = agree, .wrap_asker = round_asker, .is_attested = is_attested},
                      .screen = {.event = watch_run}, .repair = r, .task = task, .harmless = val_map_new(a)};
    struct app *c = &o.app;
    struct val *run = describe_task(a, task);
    char *argv[] = {arena_strdup(a, task->run ? task->run : task->runbook), NULL};
    val_map_set(a, r->finished, task->runbook, val_bool(a, false));
    if (task->approval)
        map_put(r->taken, task->approval, r);
    repair_print(r, "\n");
    repair_say(r, LOOK_BOLD, arena_printf(a, "ROUND %zu", val_len(r->runs) + 1), repair_name_way(a, run));
    repair_open(r, &o.role, c);
    c->argc = 1;
    c->argv = argv;
    c->opt.yes = is_approved;
    c->opt.retry = task->retries;
    c->opt.cluster = task->run ? NULL : task->cluster;
    c->opt.because = task->run ? NULL : c->opt.because;
    words_from(c, &c->opt.accept_risk, val_get(task->way, "accept"));
    words_from(c, &c->opt.discard, val_get(task->way, "discard"));
    const int status = task->run ? cmd_resume(c) : cmd_run(c);
    const bool is_interrupted = was_interrupted(&o);
    if (o.run && c->world)
        keep_world(&o);
    repair_close(c);
    if (o.run) {
        val_map_set_text(a, run, "run", o.run);
        val_map_set(a, run, "exit", val_int(a, status));
        val_list_add(a, r->runs, run);
        map_put(r->offered, o.run, r);
        repair_note_end(r, task->layer);
    }
    return end_round(&o, status, is_interrupted);
}
