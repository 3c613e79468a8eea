#include "ui/run/next.h"

#include "base/exits.h"
#include "plan/attest.h"
#include "plan/fixes.h"
#include "run/resume/rest.h"
#include "run/resume/undo_plan.h"
#include "value/file.h"
#include "value/redacted.h"
#include "value/suggest.h"

#include <string.h>

/* Whether quorate has asked the operator for the outcome of a step, and the outcome is still unknown. */
static bool needs_answer(const struct run *r) {
    for (struct map_iter it = map_iter(r->items); map_next(&it);) {
        const struct item *item = it.value;
        if (item->asked_after && item->outcome == OUT_UNKNOWN)
            return true;
    }
    return false;
}

void next_add(struct arena *a, struct val *commands, const char *advice, const char *command) {
    struct val *next = val_map_new(a);
    val_map_set(a, next, "advice", val_str(a, advice));
    val_map_set(a, next, "command", val_str(a, command));
    val_list_add(a, commands, next);
}

/* Returns the title or the command of a step as the runbook has it, or NULL. with: its inputs if it has begun, or NULL. */
static const char *written_title(struct arena *a, const struct step *st, const struct val *with) {
    const struct val *words = val_get(st->doc, "command");
    const bool has_run = words && with;
    if ((st->title && (!has_run || tmpl_is_const(st->title))) || st->manual)
        return val_cstr(tmpl_source(st->title ? st->title : st->manual));
    words = has_run ? redacted(a, command_words(with)) : words;
    struct buf b = BUF_INIT;
    for (size_t i = 0; val_is(words, VAL_LIST) && i < val_len(words); i++) {
        const struct val *word = val_at(words, i);
        buf_adds(&b, i ? " " : "");
        if (val_cstr(word))
            buf_adds(&b, val_cstr(word));
        else
            val_show(word, &b, 100);
    }
    const char *text = b.len ? arena_strdup(a, b.data) : NULL;
    buf_done(&b);
    static const char *const keys[] = {"command", "shell", "script", "uses"};
    for (size_t i = 0; !text && i < sizeof keys / sizeof *keys; i++)
        text = val_get_str(st->doc, keys[i], NULL);
    return text;
}

/* A step without an `id` has a path that says nothing, such as always-1. */
static const char *describe_step(struct arena *a, const struct run *r, const char *path) {
    const struct fan *f = map_get(r->fans, path);
    const struct item *it = run_item(r, path);
    const char *text = f ? written_title(a, f->step, it ? it->with : NULL) : NULL;
    if (!text)
        return path;
    const size_t len = strcspn(text, "\n");
    return arena_printf(a, "%s (%.*s%s)", path, (int)len, text, text[len] && text[len + 1] ? " ..." : "");
}

/* Returns the beginning of an advice, which names always steps. See run_cleanup_left. */
static const char *cleanup_text(struct arena *a, const struct run *r, bool has_ended) {
    const struct val *paths = run_cleanup_left(a, r, has_ended);
    const bool has_failed = has_ended && r->exit_status != EXIT_APPROVAL;
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(paths); i++)
        buf_printf(&b, "%s%s%s", i ? ", " : has_failed ? "this cleanup did not succeed: " : "this cleanup is still due: ",
                   describe_step(a, r, val_cstr(val_at(paths, i))), i + 1 == val_len(paths) ? "; " : "");
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

static const char *approve_command(struct arena *a, const struct run *r) {
    struct val *more = val_list_new(a);
    val_list_add(a, more, val_str(a, "--approve"));
    val_list_add(a, more, val_str(a, r->unasked->path));
    /* A later change of a member can have the same loss, as in a restore. A pause there would come while the cluster is down. */
    const struct val *lines = r->approved.lines, *own = val_get(lines, r->unasked->path);
    const struct val *loss = val_get(own, "change") ? NULL : val_get(own, "destroys");
    for (const struct val_pair *p = loss ? lines->map.pairs : NULL; p && p < lines->map.pairs + val_len(lines); p++) {
        const struct item *it = run_item(r, p->key);
        const bool is_ahead = !it || (it != r->unasked && !it->attempt);
        if (is_ahead && entry_may_run(p->val) && val_get(p->val, "change") && val_equal(val_get(p->val, "destroys"), loss)) {
            val_list_add(a, more, val_str(a, "--approve"));
            val_list_add(a, more, val_str(a, p->key));
        }
    }
    return suggestion_text(a, (struct suggestion){.verb = "resume", .argument = r->id, .more = more});
}

static const char *waive_command(struct arena *a, const struct run *r, const char *id) {
    return arena_printf(a, "%s --approve %s", suggest(a, "resume", id, NULL), arena_shell_word(a, run_waiver(a, r)));
}

/* Leaves out the secrets and each consent, because the plan asks for them again. */
static void add_new_plan(struct arena *a, const struct run *r, struct val *all) {
    const char *word = val_get_str(r->started, "asked", "-"), *folder = val_get_str(r->started, "folder", NULL);
    if (!strcmp(word, "-")) /* the runbook came from standard input */
        return;
    struct val *fix = val_map_new(a), *inputs = val_map_new(a);
    for (const struct input *in = r->rb->inputs; in < r->rb->inputs + r->rb->ninputs; in++) {
        const struct val *v = val_get(val_get(r->started, "inputs"), in->name);
        if (!v || input_is_secret(in))
            continue;
        const bool needs_file = is_masked(redacted(a, v)) || (val_cstr(v) && *val_cstr(v) == '@');
        val_map_set(a, inputs, in->name, needs_file ? val_str(a, "@FILE") : v);
    }
    val_map_set(a, fix, "runbook", val_str(a, folder && path_stem_len(word) ? path_join(a, folder, word) : word));
    val_map_set(a, fix, "inputs", inputs);
    static const char *const options[] = {"cluster", "limit"};
    for (size_t i = 0; i < sizeof options / sizeof *options; i++)
        if (val_get(r->started, options[i]))
            val_map_set(a, fix, options[i], val_get(r->started, options[i]));
    next_add(a, all, "if you cannot remove the cause, to plan a new run:", fix_command(a, fix));
}

struct val *next_commands(struct arena *a, const struct run *r) {
    const bool real = val_get_bool(r->started, "real", true);
    const char *id = real ? r->id : "last", *only = real ? "" : "in a real run, ";
    const char *where = arena_printf(a, "%s%s%s", cleanup_text(a, r, true), cleanup_text(a, r, false), only);
    struct val *all = val_list_new(a);
    if (!r->ended || r->outcome == OUT_OK || r->outcome == OUT_UNDONE)
        return all;
    if (run_is_outdated(r) && r->exit_status == EXIT_MOVED) { /* a rollback could stop a cluster that works again */
        next_add(a, all, arena_printf(a, "%sto repair the present state:", where), suggest(a, "repair", NULL, NULL));
        if (r->may_be_own || !val_get(val_get(r->started, "about"), "repair"))
            next_add(a, all, r->may_be_own ? "only if this run has ended the fault, and its remaining steps are still needed:"
                                           : "only if its remaining steps may destroy the present data:",
                     waive_command(a, r, id));
        return all;
    }
    const struct val *fixes = fixes_of_checks(a, r->started, r->checks);
    for (size_t i = 0; i < val_len(fixes); i++) {
        const char *advice = fix_advice(a, val_at(fixes, i));
        next_add(
            a, all, advice ? advice : "to do the remaining work:", fix_command_as(a, val_at(fixes, i), real ? "run" : "plan"));
    }
    const struct item *unchosen = r->undoing && r->exit_status == EXIT_APPROVAL ? run_undo_unchosen(r) : NULL;
    const struct val *restarts = run_restarts(a, r, NULL);
    if (unchosen) {
        const char *undo = suggest(a, "undo", id, NULL), *path = arena_shell_word(a, unchosen->path);
        next_add(a, all, arena_printf(a, "%sif its undo steps are safe now:", where),
                 arena_printf(a, "%s --approve %s", undo, path));
        next_add(a, all, "to leave its undo steps out:", arena_printf(a, "%s --skip %s", undo, path));
    } else if (run_lacks_precondition(r))
        next_add(a, all, arena_printf(a, "%sto continue the run, after you have removed the cause:", where),
            suggest(a, "resume", id, NULL));
    else if (run_can_go_on(r->exit_status))
        next_add(a, all,
            arena_printf(
                a, "%sto continue the %s%s:", where, r->undoing ? "rollback" : "run", needs_answer(r) ? ", on a terminal" : ""),
            suggest(a, "resume", id, NULL));
    else if (r->undoing && !rollback_can_continue(r))
        return all;
    else if (r->undoing)
        next_add(a, all, arena_printf(a, "%sto continue the rollback, after you have removed the cause:", where),
            suggest(a, "undo", id, NULL));
    else if (r->exit_status == EXIT_MOVED || run_is_reverted(r))
        next_add(a, all, arena_printf(a, "%sto check the cluster before you make a new plan:", where),
            suggest(a, "diagnose", NULL, NULL));
    else if (r->exit_status == EXIT_POSTCONDITION && !val_len(fixes) && r->blamed)
        next_add(a, all, arena_printf(a, "%sto continue the run, after you have removed the cause:", where),
            suggest(a, "resume", id, "--retry"));
    else if (r->exit_status == EXIT_POSTCONDITION && !val_len(fixes) && run_can_retry(r))
        next_add(a, all, arena_printf(a, "%sto find the remaining work:", where), suggest(a, "diagnose", NULL, NULL));
    else if (val_len(restarts))
        next_add(a, all, arena_printf(a, "%sto begin '%s' again, after you have removed the cause:", where,
                                      val_cstr(val_at(restarts, 0))), suggest(a, "resume", id, "--retry"));
    else if (r->exit_status != EXIT_POSTCONDITION && run_can_retry(r))
        next_add(a, all,
            arena_printf(a, "%sto repeat the %s step%s, after you have removed the cause:", where,
                r->outcome == OUT_REFUSED ? "refused" : "failed", run_rescue_failed(r) ? " of the rescue" : ""),
            suggest(a, "resume", id, "--retry"));
    const struct item *failed = r->exit_status == EXIT_STEP && r->blamed && !r->undoing ? run_item(r, r->blamed) : NULL;
    if (real && failed && failed->attempt > failed->retries + 1 && run_can_claim(r, failed)) /* --retry has not helped */
        next_add(a, all, "only if its work was done by hand:",
                 arena_printf(a, "%s --skip %s --because 'done by hand'", suggest(a, "resume", id, NULL),
                              arena_shell_word(a, failed->path)));
    if (real && run_lacks_precondition(r) && !r->undoing && run_is_repeatable(r))
        add_new_plan(a, r, all);
    if (run_lacks_precondition(r) && r->waivable)
        next_add(a, all, "only if this is intended:", waive_command(a, r, id));
    if (real && r->exit_status == EXIT_APPROVAL && r->unasked && r->unasked->outcome == OUT_REFUSED)
        next_add(a, all, "to approve the step and continue without a terminal:", approve_command(a, r));
    if (real && r->exit_status == EXIT_APPROVAL && r->unattested)
        next_add(a, all, attest_allows_return(r->rb) ? arena_printf(a, "only if %s:", attest_promise(a, r->unattested, true))
                                                     : "only if these machines can never start again with their old data:",
                 arena_printf(a, "%s --attest %s", suggest(a, "resume", id, NULL), arena_shell_word(a, r->unattested)));
    if (real && r->exit_status == EXIT_APPROVAL && r->undiscarded)
        next_add(a, all, "only if you accept the loss of this data:",
                 arena_printf(a, "%s --discard %s", suggest(a, "resume", id, NULL), arena_shell_word(a, r->undiscarded)));
    const bool is_cleanup_due = val_len(run_cleanup_left(a, r, false)) > 0;
    if (!r->undoing && (run_undo_next(r) || run_undo_unchosen(r)))
        next_add(a, all, arena_printf(a, "%sto roll back the run%s:", only, is_cleanup_due ? ", with its cleanup" : ""),
            suggest(a, "undo", id, NULL));
    else if (!r->undoing && is_cleanup_due && r->exit_status == EXIT_APPROVAL)
        next_add(a, all, arena_printf(a, "%sto end the run and do only its cleanup:", only), suggest(a, "undo", id, NULL));
    return all;
}

void next_print(const struct run *r, struct buf *out) {
    struct arena *a = arena_new();
    const struct val *all = next_commands(a, r);
    for (size_t i = 0; i < val_len(all); i++) {
        const char *line =
            arena_printf(a, "%s %s", val_get_str(val_at(all, i), "advice", ""), val_get_str(val_at(all, i), "command", ""));
        buf_add_visible(out, line, strlen(line));
        buf_addc(out, '\n');
    }
    arena_free(a);
}
