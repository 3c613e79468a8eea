#include "cmd/resume/resume.h"

#include "run/fault_watch.h"
#include "runbook/typed_paths.h"
#include "session/drilled.h"
#include "session/git/git.h"
#include "session/locks/lock.h"
#include "session/prepare/prepare.h"
#include "session/round.h"
#include "session/run_folder.h"
#include "session/saved/saved.h"
#include "session/secrets/secret.h"
#include "store/spool.h"
#include "ui/terminal/out.h"
#include "value/redacted.h"
#include "value/suggest.h"

#include <string.h>
#include <unistd.h>

/* Continues a run or rolls it back: reads its records, looks at the cluster, gets the approval, and calls `execute`. */

static bool was_rolled_back(const struct taken *t) {
    for (size_t i = 0; i < t->n; i++)
        if (t->events[i]->type == EV_RESUMED && val_get_bool(t->events[i]->data, "undo", false))
            return true;
    return false;
}

static bool has_ended_outdated(const struct taken *t) {
    return !t->undo && t->events[t->n - 1]->type == EV_RUN_ENDED && run_end_is_outdated(t->events[t->n - 1]->data);
}

/* A run that has stopped because the cluster works again only continues with the ID of this stop. */
static bool take_waiver(struct app *c, struct taken *t) {
    const char *waiver = run_waiver(c->arena, t->run);
    const struct words *approved = &c->opt.approve;
    t->waived = words_has(approved, APPROVAL_FAULT) ? "fault" : words_has(approved, waiver) ? t->run->waivable
                : words_has(approved, APPROVAL_PRECONDITIONS) ? "preconditions" : NULL;
    if (!has_ended_outdated(t) || (t->waived && !strcmp(t->waived, "fault")))
        return true;
    struct diag *d = err_add(c->err, mark_none(), "run-ended", "the run %s has ended, because %s", t->id,
                             val_get_str(t->events[t->n - 1]->data, "message", ""));
    diag_hint(c->err, d, "plan for the present state: %s. Only if its remaining steps are still needed, add --approve %s",
              suggest(c->arena, "repair", NULL, NULL), arena_shell_word(c->arena, waiver));
    return false;
}

static bool can_go_on(struct app *c, const struct taken *t) {
    const struct event *last = t->events[t->n - 1];
    if (has_ended_outdated(t))
        return true;
    const bool is_undone = last->type == EV_RUN_ENDED && outcome_of(val_get_str(last->data, "outcome", NULL)) == OUT_UNDONE;
    if (t->undo && is_undone && !c->opt.approve.n) { /* a late --approve gets the commands that it would have run */
        err_add(c->err, mark_none(), "run-ended", "the run %s was rolled back already", t->id);
        return false;
    }
    if (t->undo || last->type != EV_RUN_ENDED || c->opt.done.n || c->opt.skip.n)
        return true;
    const int64_t status = val_get_int(last->data, "exit", EXIT_JOURNAL);
    c->opt.retry |= c->opt.dry_run && status == EXIT_STEP && !run_end_can_go_on(last->data); /* its only way to continue */
    if (run_end_can_go_on(last->data) || (c->opt.retry && status != EXIT_DONE))
        return true;
    struct diag *d = err_add(c->err, mark_none(), "run-ended", "the run %s has ended with exit status %lld: %s", t->id, (long long)status,
                             val_get_str(last->data, "message", ""));
    const char *undo = suggest(c->arena, "undo", t->id, NULL);
    if (status == EXIT_DONE)
        diag_hint(c->err, d, is_undone ? "the run was rolled back, so it has no more steps to do"
                                 : "the run has no more steps to do. %s rolls it back, if its runbook has 'undo' steps", undo);
    else if (was_rolled_back(t))
        diag_hint(c->err, d, "remove the cause, then continue the rollback: %s. Or call resume with --skip STEP "
                             "--because WHY. If the rollback has reached its end, do the work of this step by hand", undo);
    else if (status == EXIT_POSTCONDITION && !val_get(last->data, "step"))
        diag_hint(c->err, d, "the run has no more steps to do, so make a new plan");
    else if (status == EXIT_MOVED)
        diag_hint(c->err, d, "make a new plan, or mark the stopped step with --done STEP or --skip STEP --because WHY");
    else
        diag_hint(c->err, d, "remove the cause, then repeat the failed step with --retry. Or mark this step with --done STEP or --skip STEP --because WHY, or make "
                             "a new plan");
    return false;
}

/* Returns the accepted risks whose rules still exist in the library. A run cannot break a rule that no longer exists. */
static const struct val *known_rules(struct app *c, const struct val *names) {
    struct val *known = val_list_new(c->arena);
    for (size_t i = 0; i < val_len(names); i++)
        if (library_get(c->lib, val_cstr(val_at(names, i)), DEF_RULE, mark_none(), err_new(c->arena)))
            val_list_add(c->arena, known, val_at(names, i));
    return known;
}

static bool read_run(struct app *c, struct store *s, struct taken *t) {
    size_t kept = 0;
    if (!c->opt.dry_run && (!s->ops->own(s, t->id, c->err) || !spool_reconcile(s, t->id, &kept, c->err)))
        return false;
    if (kept)
        out_printf(stderr, "quorate: this machine had kept %zu record%s of the run. %s now in the journal\n", kept, kept == 1 ? "" : "s",
                   kept == 1 ? "It is" : "They are");
    if (!read_events(c, s, t->id, &t->events, &t->n))
        return false;
    if (!t->n) {
        no_records(c, t->id);
        return false;
    }
    if (t->events[0]->type != EV_RUN_STARTED) {
        err_add(c->err, mark_none(), "journal-misfit", "quorate cannot continue the run %s, because its first record is not run.started", t->id);
        return false;
    }
    t->first = t->events[0]->data;
    for (size_t i = 0; i < t->n; i++)
        typed_paths_add(val_get(val_get(t->events[i]->data, "about"), "typed_paths"));
    for (size_t i = t->n; !c->opt.parallel && i-- > 0;)
        c->opt.parallel = val_get_str(val_get(t->events[i]->data, "about"), "parallel", NULL);
    t->folder = run_folder_find(c, t->first);
    limit_set(c, val_get(t->first, "limit"));
    c->loader.cluster = val_get_str(t->first, "cluster", NULL);
    words_from(c, &c->opt.accept_risk, known_rules(c, val_get(t->first, "risks")));
    return can_go_on(c, t);
}

static bool same_site(struct app *c, const struct taken *t) {
    const char *was = val_get_str(t->first, "site", NULL), *now = c->site->name;
    if (drill_is_foreign(c, t->events[0])) {
        struct diag *d = err_add(c->err, mark_none(), "other-site",
                                 "a drill has started the run %s, but this site has no key 'drills'", t->id);
        diag_hint(c->err, d, "use the site file of the drill: --site FILE");
        return false;
    }
    if (!was || (now && !strcmp(was, now)))
        return true;
    struct diag *d = err_add(c->err, mark_none(), "other-site", "the run %s belongs to the site '%s', but this site is '%s'", t->id, was, now ? now : "none");
    diag_hint(c->err, d, strcmp(was, "local") ? "use the site file of the run: --site FILE"
                                              : "'local' is the site of runs without a site file. Resume this run in a folder without site.yaml");
    return false;
}

/* A secret with `required: false` is not optional for a run that has begun with it. */
static bool report_missing_secret(struct app *c, const struct input *in) {
    struct diag *d = err_add(c->err, in->mark, "missing-input",
                             "the run began with the secret '%s', and the journal does not store secrets", in->name);
    diag_hint(c->err, d, "give it again with --input %s=@FILE", in->name);
    return false;
}

/* Whether a step with a secret in its inputs has succeeded. */
static bool has_used_secret(struct app *c, const struct taken *t) {
    struct map *begun = map_new(c->arena);
    for (size_t i = 0; i < t->n; i++) {
        const struct event *e = t->events[i];
        if (e->type == EV_STARTED && e->path && e->masked)
            map_put(begun, e->path, begun);
        else if (e->type == EV_ENDED && e->path && map_get(begun, e->path) &&
                 outcome_of(val_get_str(e->data, "outcome", NULL)) == OUT_OK)
            return true;
    }
    return false;
}

/* The journal has no hash of a secret either, because a reader could test guesses with it. A shipped runbook only logs in with
 * its secrets, but a site's runbook can set a new password. */
static void warn_of_secret(struct app *c, const struct taken *t, const struct input *in) {
    if (input_is_secret(in) && !files_has_embedded(c->files, t->rb->src) && has_used_secret(c, t))
        out_printf(stderr, "quorate: the secret '%s' was read again, and quorate cannot check that it is the same. "
                           "If an earlier step has stored it, a new value reaches only the remaining steps\n", in->name);
}

/* Finds the inputs again. Most values come from the journal. The journal does not store values that contain secrets. quorate reads these values in the same way
 * as for a new run. */
static bool inputs_again(struct app *c, const struct taken *t, const struct val **ret) {
    const struct val *now = NULL, *then = val_get(t->first, "inputs");
    if (!inputs_given(c, t->rb, &now) || !resume_check_inputs(c, t, now))
        return false;
    struct val *given = val_map_new(c->arena);
    for (size_t i = 0; i < t->rb->ninputs; i++) {
        const char *name = t->rb->inputs[i].name;
        const struct val *was = val_get(then, name);
        const bool known = was && !input_is_secret(&t->rb->inputs[i]) && !(t->events[0]->masked && is_masked(was));
        const struct val *v = val_get(known ? then : now, name);
        if (v && !val_is_null(v))
            warn_of_secret(c, t, &t->rb->inputs[i]);
        if (known || (v && !val_is_null(v)))
            val_map_set(c->arena, given, name, v);
        else if (input_is_secret(&t->rb->inputs[i]) && t->rb->inputs[i].def && !val_is_null(was))
            return report_missing_secret(c, &t->rb->inputs[i]);
    }
    *ret = given;
    return true;
}

/* Returns the runbook's variables from the journal, without those that had a secret. */
static const struct val *recorded_vars(struct app *c, const struct taken *t) {
    const struct val *all = val_get(t->first, "vars");
    struct val *known = val_map_new(c->arena);
    for (size_t i = 0; val_is(all, VAL_MAP) && i < val_len(all); i++)
        if (!t->events[0]->masked || !is_masked(all->map.pairs[i].val))
            val_map_set(c->arena, known, all->map.pairs[i].key, all->map.pairs[i].val);
    return known;
}

static size_t ids_of(const struct runbook *rb, const char **names, size_t n, size_t max) {
    for (size_t i = 0; i < rb->nall; i++) {
        if (n < max)
            names[n++] = rb->all[i]->id;
        if (rb->all[i]->sub)
            n = ids_of(rb->all[i]->sub, names, n, max);
    }
    return n;
}

/* Returns the ID of the step at the end of a path: "join" for replace[node2].join, "each" for each[10.0.0.1]. */
static const char *last_id(struct arena *a, const char *path) {
    const size_t len = strlen(path);
    const char *item = len && path[len - 1] == ']' ? strrchr(path, '[') : NULL;
    const char *id = arena_strndup(a, path, item ? (size_t)(item - path) : len), *dot = strrchr(id, '.');
    return dot ? dot + 1 : id;
}

/* Checks that each name in --approve is a step, or a question about the lock or the resume. Without this check, quorate would ignore a misspelt name. Checks only the ID of
 * each step, because quorate does not know the items of the steps yet. */
static bool approved_known(struct app *c, const struct runbook *rb) {
    enum { max = 1000 };
    const char *names[max];
    const size_t n = ids_of(rb, names, 0, max), errors = c->err->nerrors;
    for (size_t i = 0; i < c->opt.approve.n; i++) {
        const char *word = c->opt.approve.items[i], *id = last_id(c->arena, word);
        bool known = n == max || lock_is_question(word) || resume_is_question(word);
        for (size_t k = 0; k < n; k++)
            known |= !strcmp(names[k], id);
        if (!known)
            diag_accepted(c->err, err_add(c->err, mark_none(), "usage", "--approve %s: the runbook %s does not have this step", word, rb->name), id, names, n);
    }
    return c->err->nerrors == errors;
}

static const char *const *ended_by_null(struct arena *a, const struct words *w) {
    const char **list = arena_array(a, const char *, w->n + 1);
    if (w->n)
        memcpy(list, w->items, w->n * sizeof *list);
    list[w->n] = NULL;
    return list;
}

/* The approval of a repair covers only its fault, and no approval covers the data of a cluster that works again. */
static bool watch_fault(struct app *c, const struct taken *t, struct execution *e) {
    struct run r = *t->run;
    const bool is_waived = t->waived && !strcmp(t->waived, "fault");
    struct val *waived = val_list_new(c->arena);
    val_list_add(c->arena, waived, val_str(c->arena, "fault"));
    r.waived = is_waived ? waived : r.waived;
    e->watch = NULL;
    if (t->undo || r.undoing)
        return true;
    if (!fault_observe(c, t->rb, run_open_fault(&r), t->p.plan->before, e))
        return false;
    const struct outdated known = c->round ? c->round->outdated : (struct outdated){0};
    if (known.why && !e->watch) {
        e->watch = arena_new_of(c->arena, struct fault_watch);
        e->watch->parts = map_new(c->arena);
    }
    if (!e->watch)
        return true;
    e->watch->is_ignored = words_has(&c->opt.approve, APPROVAL_FAULT);
    if (!e->watch->is_ignored)
        e->watch->outdated = known.why ? known : run_outdated(c->arena, &c->loader, &r, e->watch->values, false);
    return true;
}

struct resume resume_options(struct app *c, const struct taken *t) {
    const char *user = user_name();
    return (struct resume){.events = (const struct event *const *)t->events, .n = t->n, .retry = c->opt.retry, .undo = t->undo,
                           .done = ended_by_null(c->arena, &c->opt.done),
                           .skip = ended_by_null(c->arena, t->undo ? &(struct words){0} : &c->opt.skip),
                           .how = t->how, .undo_choices = t->undo_choices, .approvals = t->approvals, .waived = t->waived,
                           .approved = t->approved, .repeated = c->drill ? c->drill->repeated : NULL,
                           .because = c->opt.because ? arena_printf(c->arena, "%s (%s)", c->opt.because, user ? user : "?")
                                                     : NULL};
}

/* Checks the names of --attest. If the run has already asked about a member, accepts the name of this member. The member need not be in the site or in the
 * state. */
static bool attested_known(struct app *c, struct taken *t) {
    struct val *asked = val_map_new(c->arena);
    for (size_t i = 0; i < t->n; i++) {
        const struct val *d = t->events[i]->type == EV_ASKED ? t->events[i]->data : NULL, *attest = val_get(d, "attest");
        val_map_set_all(c->arena, asked, val_get(d, "members"));
        if (val_cstr(attest))
            val_map_set(c->arena, asked, val_cstr(attest), attest);
    }
    if (attest_observed(c, t->rb, t->p.state) && attest_known(c, t->rb, t->p.state, NULL, asked))
        return true;
    model_free(t->p.state);
    return false;
}

static int look(struct app *c, struct taken *t, struct execution *e) {
    struct prepare_spec spec = {.ld = &c->loader, .runner = c->runner, .rb = t->rb, .site = c->site_val, .run = c->run_val,
                                .resumed = true, .vars = recorded_vars(c, t), .shells = c->task_world.shells};
    spec.given = t->p.given; /* the second look must not ask for secrets again */
    if (t->has_looked)
        prepared_free(&t->p);
    t->has_looked = (spec.given || (credentials_for(c, t->rb) && inputs_again(c, t, &spec.given))) &&
                    prepare_bind(c->arena, &spec, &t->p, c->err) && attested_known(c, t);
    const bool has_seen = t->has_looked && watch_fault(c, t, e);
    return c->interrupted ? interrupted_before(c) : has_seen ? EXIT_DONE : REPORTS_ERROR;
}

static int lock_and_continue(struct app *c, struct taken *t, struct execution *e) {
    const struct lock_before before = {.events = (const struct event *const *)t->events, .n = t->n, .alone = e->store->shared};
    int status = lock_begin(c, t->rb, &before, e);
    if (!status && (e->locked || isatty(STDIN_FILENO)))
        status = look(c, t, e);
    if (!status) {
        const struct resume options = resume_options(c, t);
        e->plan = t->p.plan;
        e->state = t->p.state;
        e->resume = memcpy(arena_new_of(c->arena, struct resume), &options, sizeof options);
        status = execute(c, e);
    }
    lock_end(c, e);
    return status;
}

int resume_run(struct app *c, struct store *s, const char *id, bool undo) {
    struct taken t = {.id = id, .undo = undo, .approvals = val_map_new(c->arena)};
    if (!resume_check_options(c, &t) || !read_run(c, s, &t) || !same_site(c, &t) || !resume_load(c, &t) || !take_waiver(c, &t) ||
        !approved_known(c, t.rb) || !git_required(c, t.rb))
        return 0;
    struct execution e = {.store = s, .run_id = t.id, .asker = asker_of(c)};
    run_identify(c, t.id);
    resume_keep_site_values(c, &t);
    int status = look(c, &t, &e);
    if (!status)
        status = undo ? undo_agreed(c, s, &t, e.asker) : resume_agreed(c, &t, &e);
    if (!status && !c->opt.dry_run && (!undo || t.how))
        status = lock_and_continue(c, &t, &e);
    if (t.has_looked)
        prepared_free(&t.p);
    return status == REPORTS_ERROR ? 0 : status;
}
