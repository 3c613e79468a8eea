#include "cmd/cmd.h"

#include "run/resume/undo_plan.h"
#include "session/locks/lock.h"
#include "session/picture.h"
#include "session/prepare/prepare.h"
#include "ui/plan/rollback.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/json.h"
#include "value/suggest.h"

#include <string.h>
#include <unistd.h>

/* Shows the plan of a rollback, and asks for approval. */

/* ---- points of no return ---- */

/* Returns "wipe.disk" for "wipe[node1].disk[sda]". */
static const char *without_items(struct arena *a, const char *path) {
    char *name = arena_strdup(a, path), *out = name;
    for (const char *s = path; *s; s++) {
        if (*s == '[' && strchr(s, ']'))
            s = strchr(s, ']');
        else
            *out++ = *s;
    }
    *out = 0;
    return name;
}

static bool is_named(const struct app *c, const char *path) {
    const struct words *names = &c->opt.approve;
    for (size_t i = 0; i < names->n; i++)
        if (!strcmp(names->items[i], path) || !strcmp(names->items[i], without_items(c->arena, path)))
            return true;
    return false;
}

static bool are_losses_named(const struct app *c, const struct rollback *r) {
    for (size_t i = 0; i < r->nlosses; i++)
        if (r->losses[i].is_crossed && !is_named(c, r->losses[i].path))
            return false;
    return true;
}

/* Returns --approve STEP for each crossed loss, as a list of words. */
static struct val *list_approvals(struct arena *a, const struct rollback *r) {
    struct val *words = val_list_new(a);
    for (size_t i = 0; i < r->nlosses; i++) {
        const char *name = without_items(a, r->losses[i].path);
        if (!r->losses[i].is_crossed || names_has(words, name))
            continue;
        val_list_add(a, words, val_str(a, "--approve"));
        val_list_add(a, words, val_str(a, name));
    }
    return words;
}

static const char *join_words(struct arena *a, const struct val *words) {
    return suggestion_with(a, "", words) + 1;
}

/* ---- the plan and the question ---- */

static void print_plan(struct app *c, const struct rollback *r, FILE *to, const char *command) {
    struct buf b = BUF_INIT;
    rollback_show(c, r, command, to == stdout ? c->style : style_for(stderr, c->opt.color), &b);
    buf_adds(&b, command ? "" : "\n");
    out_buf(to, &b);
    fflush(to);
    buf_done(&b);
}

static void print_dry_run(struct app *c, const struct rollback *r) {
    if (!prints_json(c)) {
        print_plan(c, r, stdout, typed_as(c, "undo", r->run_id, NULL));
        return;
    }
    json_version(stdout);
    out_json(stdout, rollback_val(c->arena, r, c->site), JSON_COMPACT);
}

static int explain_refusal(struct app *c, const struct rollback *r, const char *how) {
    if (c->interrupted) {
        out_printf(stderr, "\nquorate: the command was interrupted. Nothing was changed\n");
        return EXIT_INTERRUPTED;
    }
    out_printf(stderr, "quorate: the rollback was not approved (%s), so nothing was changed", how ? how : "no answer");
    if (isatty(STDIN_FILENO))
        out_adds(stderr, "\n");
    else if (r->crosses)
        out_printf(stderr, ". --yes does not cross a point of no return. Only if the undo steps are still safe, add %s\n",
                   join_words(c->arena, list_approvals(c->arena, r)));
    else
        out_adds(stderr, ". To approve it, add --yes\n");
    return EXIT_APPROVAL;
}

static int ask(struct app *c, const struct rollback *r, struct asker *asker, const char **ret_how) {
    /* `changed` keeps --approve from answering, if a step has the ID "undo" */
    const struct question q = {.path = "undo", .differs = r->crosses, .changed = true, .word = r->crosses ? c->site->name : NULL,
                               .text = r->crosses ? "Roll back the run past its point of no return?" : "Roll back the run?"};
    if (isatty(STDOUT_FILENO) || !isatty(STDIN_FILENO)) /* in all other cases, the asker shows the question */
        out_printf(stderr, "%s\n", q.text);
    const struct lock_waiting *w = lock_ask(c, asker, &q);
    *ret_how = w->yes ? w->how : NULL;
    return w->yes ? EXIT_DONE : explain_refusal(c, r, w->how);
}

static int explain_empty(struct app *c, const struct rollback *r, struct event *const *events, size_t n) {
    bool has_begun = false;
    for (size_t i = 0; i < n; i++)
        has_begun |= events[i]->type == EV_RESUMED && val_get_bool(events[i]->data, "undo", false);
    if (r->blocker)
        out_printf(stderr, "quorate: nothing was changed, because quorate cannot repeat the step that has stopped the rollback. "
                           "To skip it: %s --skip STEP --because WHY\n", suggest(c->arena, "resume", r->run_id, NULL));
    else if (has_begun)
        out_printf(stderr, "quorate: nothing was changed, because the rollback of the run %s has no more steps\n", r->run_id);
    else
        out_printf(stderr, "quorate: nothing was changed, because the run %s has completed no step that has 'undo'\n", r->run_id);
    return EXIT_REFUSED;
}

/* The undo steps have the values of their own run, so they would also take back the work of a later one. */
static void warn_of_later_run(struct app *c, struct store *s, const struct rollback *r, const struct event *first) {
    struct store_run *runs;
    size_t n = 0;
    if (!s->ops->runs(s, c->arena, &runs, &n, err_new(c->arena))) {
        val_map_set(c->arena, r->plan->warnings,
                    "Not checked: whether this runbook has run again later. The journal cannot list its runs", val_null());
        return;
    }
    for (size_t i = 0; i < n && strcmp(runs[i].id, r->run_id) != 0; i++) {
        const struct event *start = event_of(c->arena, runs[i].summary), *last = event_of(c->arena, runs[i].last);
        if (!start || !last || start->at <= first->at || !run_is_of_site(c, start) ||
            !val_equal(val_get(start->data, "runbook"), val_get(first->data, "runbook")) ||
            outcome_of(val_get_str(last->data, "outcome", NULL)) == OUT_UNDONE)
            continue;
        val_map_set(c->arena, r->plan->warnings,
                    arena_printf(c->arena, "This runbook has run again later, as %s. The rollback can overwrite that work",
                                 runs[i].id), val_null());
        return;
    }
}

int undo_agreed(struct app *c, struct store *s, const char *id, const struct prepared *p, struct event *const *events, size_t n,
                struct asker *asker, const char **ret_how) {
    const struct plan_spec spec = {.ld = &c->loader, .bind = p->bind, .rb = p->rb, .state = p->state, .site = c->site_val,
                                   .run = c->run_val};
    const struct rollback *r = undo_plan(c->arena, id, &spec, p->plan, events, n, c->err);
    *ret_how = NULL;
    if (!r)
        return EXIT_INVALID;
    if (!r->nsections)
        return explain_empty(c, r, events, n);
    warn_of_later_run(c, s, r, events[0]);
    if (c->opt.dry_run) {
        print_dry_run(c, r);
        return EXIT_DONE;
    }
    print_plan(c, r, isatty(STDOUT_FILENO) && !prints_json(c) ? stdout : stderr, NULL);
    if (!r->crosses || !are_losses_named(c, r))
        return ask(c, r, asker, ret_how);
    *ret_how = join_words(c->arena, list_approvals(c->arena, r));
    return EXIT_DONE;
}
