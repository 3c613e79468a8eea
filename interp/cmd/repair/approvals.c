#include "cmd/repair/repair.h"

#include "session/git/step_files.h"

#include <string.h>

/* The values of --approve. RUNBOOK approves each plan of the runbook. RUNBOOK@ID approves one plan for one fault, and quorate
 * prints only this form. With any other ID, the option chooses the runbook, and approves nothing. */

static const char show[] = "@show";

static bool names_plan_of(const char *word, const char *runbook) {
    return !strncmp(word, runbook, strlen(runbook)) && word[strlen(runbook)] == '@';
}

bool repair_approves(const struct repair *r, const char *runbook) {
    return words_has(&r->app->opt.approve_runbooks, runbook);
}

bool repair_approves_plan(const struct repair *r, const char *approval) {
    return approval && words_has(&r->app->opt.approve_runbooks, approval) && !map_get(r->spent, approval);
}

bool repair_has_unused_approval(const struct repair *r, const char *runbook) {
    const struct words *all = &r->app->opt.approve_runbooks;
    for (size_t i = 0; i < all->n; i++)
        if (names_plan_of(all->items[i], runbook) && strcmp(all->items[i] + strlen(runbook), show) != 0 &&
            !map_get(r->spent, all->items[i]))
            return true;
    return false;
}

bool repair_chooses(const struct repair *r, const char *runbook) {
    return approvals_choose(&r->app->opt.approve_runbooks, r->spent, runbook);
}

const char *approval_to_show(struct arena *a, const char *runbook) {
    return arena_printf(a, "%s%s", runbook, show);
}

static const char *runbook_of(struct arena *a, const char *word) {
    const char *at = strrchr(word, '@');
    return at ? arena_strndup(a, word, (size_t)(at - word)) : word;
}

void approvals_check(struct app *c) {
    const char *const *names;
    const size_t n = runbook_names(&c->loader, &names);
    for (size_t i = 0; i < c->opt.approve_runbooks.n; i++) {
        const char *word = c->opt.approve_runbooks.items[i], *runbook = runbook_of(c->arena, word);
        if (!files_has(c->files, arena_printf(c->arena, "runbooks/%s.yaml", runbook)))
            diag_accepted(c->err, err_add(c->err, mark_none(), "usage", "--approve %s: unknown runbook", word), runbook,
                          names, n);
    }
}

/* An approval that no round has taken was for an earlier fault. After the newly approved plan, such as a restore, the same plan
 * can destroy other data. So the old approval only keeps choosing its runbook. */
const struct val *approvals_left(struct repair *r, const struct val *added, bool keeps_spent) {
    const struct words *all = &r->app->opt.approve_runbooks;
    struct val *left = val_list_new(r->arena);
    const bool adds_approval = names_has(added, "--approve");
    for (size_t i = 0; i < all->n; i++) {
        const char *word = all->items[i], *runbook = runbook_of(r->arena, word);
        bool is_replaced = false;
        for (size_t k = 0; k < val_len(added); k++)
            is_replaced |= names_plan_of(word, runbook) && names_plan_of(val_cstr(val_at(added, k)), runbook);
        if (map_get(r->spent, word) || val_get_bool(r->finished, word, false) ? !keeps_spent : is_replaced)
            continue;
        if (adds_approval && names_plan_of(word, runbook) && !map_get(r->taken, word))
            word = approval_to_show(r->arena, runbook);
        if (!names_has(left, word))
            val_list_add(r->arena, left, val_str(r->arena, word));
    }
    return left;
}

/* ---- the ID of a plan ---- */

const char *approval_of_plan(struct repair *r, struct app *c, const struct task_of_round *task, const struct plan *p) {
    struct arena *a = c->arena;
    const struct val *fault = val_get(r->seen, "watch");
    const struct val *facts[] = {val_str(a, c->site->name), val_str(a, task->layer ? task->layer : ""), val_get(fault, "repairs"),
                                 val_get(fault, "members"), p->inputs};
    struct val *all = val_list_new(a);
    for (size_t i = 0; i < sizeof facts / sizeof *facts; i++)
        val_list_add(a, all, facts[i] ? facts[i] : val_null());
    struct record record = plan_record(c, p, NULL);
    record.lines = record_lines(a, p, true);
    return arena_strdup(r->arena, record_approval(a, task->runbook, record, all, val_get_str(c->run_val, "id", NULL)));
}
