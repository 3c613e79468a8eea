#include "ui/html/pages.h"

#include "base/exits.h"
#include "plan/fixes.h"
#include "plan/losses.h"
#include "ui/html/html.h"
#include "ui/run/screens.h"
#include "value/suggest.h"

#include <string.h>

enum { no_status = -1, max_notes = 3, long_value = 600, short_value = 80 /* bytes */ };

struct report {
    struct arena *arena;
    const struct history *h;
    struct val *page;
    enum html_detail detail;
    int status;                         /* no_status: the journal does not have the end of the run */
    bool is_real, is_complete;
    const struct history_entry *blamed; /* the attempt that caused the outcome of the run, or NULL */
    const struct history_entry *open;   /* the first attempt whose outcome is still unknown, or NULL */
};

static bool is_open(const struct history_entry *e) {
    return e->step && e->step->last == e && !e->step->is_group && history_outcome(e) == OUT_UNKNOWN;
}

/* ---- the result ---- */

/* Returns the titles of the parts that ended in this quorum state, followed by "has" or "have". Returns NULL if no part matches. was_bad: include only parts
 * that began without a quorum or with a split brain. */
static const char *parts_with(const struct report *r, enum quorum_state state, bool was_bad) {
    struct val *titles = val_map_new(r->arena);
    for (struct map_iter it = map_iter(r->h->parts); map_next(&it);) {
        const struct history_part *part = it.value;
        if (drawing_quorum(part->last.drawing) == state && (!was_bad || drawing_quorum(part->first.drawing) >= QUORUM_LOST))
            html_set(r->arena, titles, part->title, "");
    }
    return val_len(titles) ? arena_printf(r->arena, "%s %s", names_text(r->arena, titles), val_len(titles) == 1 ? "has" : "have") : NULL;
}

static const char *headline(const struct report *r, const char *otherwise) {
    const char *split = parts_with(r, QUORUM_SPLIT, false), *lost = parts_with(r, QUORUM_LOST, false), *back = parts_with(r, QUORUM_HELD, true);
    if (r->status == no_status)
        return otherwise;
    if (split)
        return arena_printf(r->arena, "%s a split brain", split);
    if (r->open)
        return arena_printf(r->arena, "The outcome of step %zu is unknown", r->open->number);
    if (r->is_complete && lost)
        return arena_printf(r->arena, "The run is complete, but %s no quorum", lost);
    if (r->is_complete && back)
        return arena_printf(r->arena, "%s a quorum again%s", back, r->status ? ", but work remains" : "");
    if (r->is_complete && !r->status)
        return arena_printf(r->arena, "The run of %s is complete", val_get_str(r->h->started->data, "runbook", "?"));
    return r->blamed ? arena_printf(r->arena, "%s at step %zu", otherwise, r->blamed->number) : otherwise;
}

static void add_summary(const struct report *r, const struct history_part *part) {
    struct arena *a = r->arena;
    const char *first = drawing_summary(a, part->first.drawing), *last = drawing_summary(a, part->last.drawing);
    const char *before = first ? arena_printf(a, "At first, %s had %s. ", part->title, first) : "";
    const char *when = r->is_complete ? "At the end" : "In the last record", *after = "";
    if (last && part->first.drawing != part->last.drawing)
        after = arena_printf(a, "%s, %s had %s.", when, first ? "it" : part->title, last);
    else if (first && !last)
        after = arena_printf(a, "%s, the quorum of %s was not known.", when, part->title);
    if (*before || *after)
        html_add(a, r->page, "summary", NULL, arena_printf(a, "%s%s", before, after));
}

/* Returns the final message of the run. Returns a general text instead if an expanded step or the list "Still to do" already shows this message. */
static const char *result_message(const struct report *r) {
    const char *message = val_get_str(r->h->last->data, "message", "");
    if (r->blamed && r->status == EXIT_UNKNOWN)
        return "quorate does not know whether this step was done";
    const bool has_all_steps = r->status == EXIT_POSTCONDITION && !val_get(r->h->last->data, "step");
    return has_all_steps && r->h->has_failed_postcondition ? exits_text(r->status) : message;
}

static void add_result(const struct report *r) {
    enum { any = -2 };
    static const struct {
        int outcome, status;
        const char *word, *look, *headline;
    } results[] = {{any, no_status, "NO RESULT", "warn", "The run is still in progress, or its process died"},
                   {OUT_UNKNOWN, any, "UNKNOWN", "warn", "The outcome of a step is unknown"},
                   {OUT_UNDONE, any, "ROLLED BACK", "warn", "The run was rolled back"},
                   {OUT_REFUSED, EXIT_APPROVAL, "PAUSED", "warn", "The run waits for a person"},
                   {OUT_REFUSED, any, "REFUSED", "bad", "The run stopped"},
                   {any, EXIT_DONE, "DONE", "good", "The run is complete"},
                   {any, EXIT_POSTCONDITION, "INCOMPLETE", "warn", "All steps have ended, but work remains"},
                   {any, EXIT_INTERRUPTED, "STOPPED", "warn", "The run was interrupted"},
                   {any, any, "FAILED", "bad", "The run failed"}};
    struct arena *a = r->arena;
    const struct event *first = r->h->started, *last = r->h->last;
    const struct val *d = first->data, *about = val_get(d, "about");
    const int outcome = (int)outcome_of(val_get_str(last->data, "outcome", NULL));
    size_t i = 0;
    while ((results[i].outcome != any && results[i].outcome != outcome) || (results[i].status != any && results[i].status != r->status))
        i++;
    const bool is_broken = parts_with(r, QUORUM_SPLIT, false) || (r->is_complete && parts_with(r, QUORUM_LOST, false));
    html_set(a, r->page, "word", results[i].word);
    html_set(a, r->page, "look", is_broken ? "bad" : results[i].look);
    html_set(a, r->page, "headline", headline(r, results[i].headline));
    html_set(a, r->page, "site", val_get_str(d, "site", "local"));
    html_set(a, r->page, "runbook", val_get_str(d, "runbook", "?"));
    html_set(a, r->page, "simulated", r->is_real ? NULL : "Rehearsal in a simulated cluster");
    for (struct map_iter it = map_iter(r->h->parts); map_next(&it);)
        add_summary(r, it.value);
    for (size_t k = 0; k < val_len(r->h->health); k++)
        html_add(a, r->page, "summary", "Health", val_cstr(val_at(r->h->health, k)));
    if (r->blamed)
        html_add(a, r->page, "summary", arena_printf(a, "Step %zu", r->blamed->number), html_sentence(a, r->blamed->step->title));
    if (r->status != no_status)
        html_add(a, r->page, "summary", arena_printf(a, "Exit status %d", r->status), html_sentence(a, result_message(r)));
    html_add(a, r->page, "facts", "Began", arena_printf(a, "%s %s UTC", history_day(a, first->at), history_clock(a, first->at)));
    html_add(a, r->page, "facts", r->status == no_status ? "Last record after" : "Took", duration_text(a, history_elapsed(first, last)));
    html_add(a, r->page, "facts", "Account", val_get_str(about, "user", "not recorded"));
    if (val_get_str(about, "because", NULL))
        html_add(a, r->page, "facts", "Reason", val_get_str(about, "because", NULL));
    if (r->is_real)
        html_add(a, r->page, "facts", "Machine", val_get_str(about, "host", "not recorded"));
    html_add(a, r->page, "facts", "Run", val_get_str(d, "run", "?"));
    html_set(a, r->page, "inputs", html_value_text(a, val_get(d, "inputs"), r->detail == DETAIL_ALL ? 0 : long_value));
}

/* ---- losses, warnings and remaining work ---- */

static const struct val *find_restored(const struct report *r) {
    struct val *restored = val_map_new(r->arena);
    for (struct map_iter it = map_iter(r->h->steps); map_next(&it);) {
        const struct history_step *s = it.value;
        if (s->has_succeeded && history_outcome(s->last) == OUT_OK && !s->is_rescued)
            losses_mark_restored(r->arena, restored, val_get(s->last->event->data, "restores"), (int64_t)s->last->number);
    }
    return restored;
}

/* A loss that was only accepted is certain after the complete run, or after a later change with its own loss. */
static bool is_destroyed(const struct history *h, const struct history_step *step) {
    if (!step->consent)
        return step->has_succeeded;
    for (struct map_iter it = map_iter(h->steps); map_next(&it);) {
        const struct history_step *s = it.value;
        if (s->is_change && s->destroys && s->has_succeeded && s->acted_number > step->acted_number)
            return true;
    }
    return h->last->type == EV_RUN_ENDED && outcome_of(val_get_str(h->last->data, "outcome", NULL)) == OUT_OK;
}

/* A step that began and did not succeed may still have destroyed the data. */
static void add_losses(const struct report *r) {
    struct arena *a = r->arena;
    struct map *losses = map_new(a);
    const struct val *restored = find_restored(r);
    bool has_acted = false, is_certain = false;
    for (struct map_iter it = map_iter(r->h->steps); map_next(&it);) {
        const struct history_step *s = it.value;
        if (!s->destroys || !s->acted_number)
            continue;
        const bool is_gone = is_destroyed(r->h, s);
        has_acted = true;
        is_certain |= is_gone;
        const char *all = later_loss_text(s->consent, s->destroys);
        const char *text = losses_remaining(a, s->losses, all, restored, (int64_t)s->acted_number);
        if (!text)
            continue;
        const char *label = is_gone ? "Destroyed" : "Possibly destroyed";
        const char *key = arena_printf(a, "%s %s", label, text);
        if (!map_get(losses, key))
            map_put(losses, key, html_add(a, r->page, "losses", label, html_sentence(a, text)));
        html_add_link(a, map_get(losses, key), s->acted_number);
    }
    if (has_acted && val_len(r->h->attested) && r->h->allows_return)
        html_add(a, r->page, "warnings", NULL,
                 arena_printf(a, "Keep clients from %s until the rejoin. An old leader can start as a second leader.",
                              names_text(a, r->h->attested)));
    else if (has_acted && val_len(r->h->attested))
        html_add(a, r->page, "warnings", NULL,
                 arena_printf(a, is_certain ? "Never start %s with the old data again. The old cluster could continue beside the new one."
                                            : "Do not start %s with the old data. The run may have changed the members already.", names_text(a, r->h->attested)));
}

static void add_task(const struct report *r, const char *text, const char *command) {
    html_set(r->arena, html_add(r->arena, r->page, "tasks", NULL, text), "command", command);
}

/* Returns the number of fixes. */
static size_t add_fixes(const struct report *r) {
    const struct val *checks = r->status == no_status ? NULL : val_get(r->h->last->data, "checks");
    const struct val *fixes = fixes_of_checks(r->arena, r->h->started->data, checks);
    for (size_t i = 0; i < val_len(fixes); i++) {
        const char *advice = fix_advice(r->arena, val_at(fixes, i));
        add_task(r, advice ? advice : "Plan the remaining work:", fix_command(r->arena, val_at(fixes, i)));
    }
    return val_len(fixes);
}

static void add_next_command(const struct report *r) {
    struct arena *a = r->arena;
    const char *id = r->is_real ? val_get_str(r->h->started->data, "run", "RUN") : "RUN",
               *resume = suggest(a, "resume", id, NULL);
    const char *diagnose = suggest(a, "diagnose", NULL, NULL);
    if (r->status != no_status && parts_with(r, QUORUM_SPLIT, false))
        add_task(r, "First find out how to end the split brain:", diagnose);
    if (add_fixes(r) && r->status == EXIT_POSTCONDITION)
        return;
    if (r->status == no_status)
        add_task(r, "Check whether the process still runs. If it has died, continue the run:", resume);
    else if (run_end_can_go_on(r->h->last->data))
        add_task(r, r->open ? "Make sure that the step is not still running. Then let quorate check its outcome and continue:" : "Continue the run:", resume);
    else if (r->status == EXIT_POSTCONDITION && val_get(r->h->last->data, "step"))
        add_task(r, "Remove the cause. Then continue the run:", suggest(a, "resume", id, "--retry"));
    else if (r->status == EXIT_MOVED || r->status == EXIT_POSTCONDITION)
        add_task(r, "Check the cluster before you make a new plan:", diagnose);
    else if (r->status)
        add_task(r, "Remove the cause. This command shows whether you can repeat the step or roll back the run:", suggest(a, "show", id, NULL));
}

static void add_tasks(const struct report *r) {
    struct arena *a = r->arena;
    for (const struct history_entry *e = r->open; e; e = e->next)
        if (is_open(e))
            html_add_link(a, html_add(a, r->page, "warnings", "Do not repeat this step by hand", html_sentence(a, e->step->title)), e->number);
    for (size_t i = 0; i < val_len(r->h->remaining); i++)
        add_task(r, html_sentence(a, val_cstr(val_at(r->h->remaining, i))), NULL);
    add_next_command(r);
    for (struct map_iter it = map_iter(r->h->parts); map_next(&it);) {
        const struct history_part *part = it.value;
        const struct val *last = part->last.drawing;
        const char *problems = drawing_problems(a, last);
        const struct val *fix = val_get(last, "backup");
        const char *backup = fix_is_valid(fix) ? fix_command(a, fix) : val_cstr(fix);
        const enum quorum_state quorum = drawing_quorum(last);
        if (quorum == QUORUM_SPLIT)
            html_add(a, r->page, "warnings", NULL, arena_printf(a, "Do not write to %s until only one group is left. The groups can store different data.", part->title));
        if (!r->is_complete)
            continue;
        if (quorum == QUORUM_LOST && !r->status)
            add_task(r, arena_printf(a, "Find out how to repair %s:", part->title), suggest(a, "diagnose", NULL, NULL));
        if (problems)
            html_add(a, r->page, "tasks", part->title, arena_printf(a, "check %s.", problems));
        if (backup && quorum == QUORUM_HELD && drawing_quorum(part->first.drawing) != QUORUM_HELD)
            add_task(r, arena_printf(a, "Make a new backup of %s:", part->title), backup);
    }
}

/* ---- before and after ---- */

static void add_part(const struct report *r, struct canvas *c, const struct history_part *part) {
    struct arena *a = r->arena;
    struct val *pair = html_add(a, r->page, "parts", part->title, NULL);
    const struct history_state *first = &part->first, *last = &part->last;
    const char *doubt = r->open ? arena_printf(a, "The outcome of step %zu is unknown, so the drawing may be out of date.", r->open->number) : NULL;
    html_append(a, pair, "figures", figure_make(c, &(struct figure_spec){.caption = part->is_late ? "First recorded state" : "Before", .remark = history_clock(a, first->at),
                                                                         .drawing = first->drawing, .attested = first->attested}));
    struct val *after = first->drawing == last->drawing
                            ? figure_missing(a, "After", "The journal records no change.")
                            : figure_make(c, &(struct figure_spec){.caption = r->is_complete ? "After" : "Last recorded state", .remark = history_clock(a, last->at),
                                                                   .drawing = last->drawing, .earlier = first->drawing, .attested = last->attested,
                                                                   .is_uncertain = r->open || r->status == no_status});
    html_set(a, after, "doubt", doubt);
    html_append(a, pair, "figures", after);
}

/* ---- steps ---- */

static void add_detail(struct arena *a, struct val *row, const char *label, const struct val *v, size_t max) {
    const char *text = html_value_text(a, v, max);
    if (text)
        html_add(a, row, "details", label, text);
}

/* As in the Markdown report, only -v shows the output of a command. */
static const struct val *without_printed(struct arena *a, const struct val *outputs) {
    struct val *rest = val_map_new(a);
    for (size_t i = 0; val_is(outputs, VAL_MAP) && i < val_len(outputs); i++) {
        const struct val_pair *p = &outputs->map.pairs[i];
        if (strcmp(p->key, "stdout") != 0 && strcmp(p->key, "stderr") != 0)
            val_map_set(a, rest, p->key, p->val);
    }
    return rest;
}

static void add_details(const struct report *r, const struct history_entry *e, struct val *row) {
    struct arena *a = r->arena;
    const enum html_detail detail = r->detail > DETAIL_LONG && (e == r->blamed || is_open(e)) ? DETAIL_LONG : r->detail;
    const size_t max = detail == DETAIL_ALL ? 0 : detail == DETAIL_LONG ? long_value : short_value, nnotes = val_len(e->notes);
    const struct val *end = e->ended ? e->ended->data : NULL;
    html_add(a, row, "details", "Step", e->event->path);
    add_detail(a, row, "Note", val_get(e->event->data, "note"), detail == DETAIL_ALL ? 0 : long_value);
    add_detail(a, row, "Reason", val_get(end, "message"), max);
    for (size_t i = detail == DETAIL_ALL || nnotes < max_notes ? 0 : nnotes - max_notes; i < nnotes; i++)
        add_detail(a, row, "Note", val_at(e->notes, i), max);
    if (detail == DETAIL_NONE)
        return;
    add_detail(a, row, "Inputs", val_get(e->event->data, "with"), max);
    add_detail(a, row, "Outputs", detail == DETAIL_ALL ? val_get(end, "outputs") : without_printed(a, val_get(end, "outputs")), max);
    struct buf lines = BUF_INIT;
    for (size_t i = 0; detail == DETAIL_ALL && i < val_len(e->lines); i++)
        buf_printf(&lines, "%s%s", i ? "\n" : "", val_cstr(val_at(e->lines, i)));
    add_detail(a, row, "Printed", val_str(a, lines.data), 0);
    buf_done(&lines);
}

static void add_tag(struct arena *a, struct val *row, const char *look, const char *text) {
    html_set(a, html_add(a, row, "tags", NULL, text), "look", look);
}

static void add_outcome(const struct report *r, const struct history_entry *e, struct val *row) {
    const enum outcome outcome = history_outcome(e);
    if (history_is_stopped(e)) {
        html_set(r->arena, row, "look", "warn");
        add_tag(r->arena, row, "warn", "stopped without a change");
        return;
    }
    if (e->ended && event_is_pause(e->ended)) {
        html_set(r->arena, row, "look", "warn");
        add_tag(r->arena, row, "warn", event_outcome_word(e->ended));
        return;
    }
    const bool is_timeout = outcome == OUT_FAILED && val_get_bool(e->ended->data, "timed_out", false);
    const bool is_bad = outcome == OUT_REFUSED || (outcome == OUT_FAILED && (!is_timeout || e == r->blamed));
    const char *look = outcome == OUT_OK ? "good" : is_bad ? "bad" : "warn";
    html_set(r->arena, row, "look", look);
    if (outcome != OUT_OK)
        add_tag(r->arena, row, look, !e->ended ? "no end recorded" : is_timeout ? "timed out" : outcome == OUT_UNKNOWN ? "outcome unknown" : outcome_name(outcome));
    else if (e->event == e->ended && e->step->acted_number)
        add_tag(r->arena, row, look, e->step->is_rescued ? "rescued" : "confirmed later");
}

static void add_attempt(const struct report *r, const struct history_entry *e, int64_t longest_ms, struct val *row) {
    struct arena *a = r->arena;
    html_set(a, row, "text", arena_printf(a, "%s%s", e->event->type == EV_UNDO ? "Undo: " : "", val_get_str(e->event->data, "title", e->step->title)));
    html_set_number(a, row, "number", (int64_t)e->number);
    html_set(a, row, "indent", !e->depth ? NULL : e->depth == 1 ? "in1" : "in2");
    html_set_flag(a, row, "is_unfolded", e == r->blamed || is_open(e));
    if (e->event->type == EV_STARTED && e->step->destroys)
        add_tag(a, row, "bad", "destructive");
    if (e->event->type == EV_STARTED && e->event->attempt > 1)
        add_tag(a, row, "warn", arena_printf(a, "attempt %d", e->event->attempt));
    const bool is_action = val_get(e->event->data, "with") || e->step->destroys;
    if ((is_action && val_len(e->notes)) || val_get(e->event->data, "note"))
        add_tag(a, row, "plain", "note");
    html_set_flag(a, row, "is_minor",
                  !is_action && !val_get(e->event->data, "note") && !e->step->is_group && history_outcome(e) == OUT_OK);
    add_outcome(r, e, row);
    add_details(r, e, row);
    if (!e->ended || e->ended == e->event)
        return;
    const int64_t ms = history_elapsed(e->event, e->ended);
    html_set(a, row, "took", ms < 500 ? "<1 s" : duration_text(a, ms));
    if (ms >= 500 && ms >= longest_ms / 20 && !e->step->is_group)
        html_set_number(a, row, "percent", 1 + (int64_t)(99.0 * (double)ms / (double)longest_ms));
}

static void add_rows(const struct report *r) {
    struct arena *a = r->arena;
    const char *day = history_day(a, r->h->started->at);
    int64_t longest_ms = 1;
    bool has_way_back = true;
    for (const struct history_entry *e = r->h->entries; e; e = e->next)
        if (e->ended && !e->step->is_group && history_elapsed(e->event, e->ended) > longest_ms)
            longest_ms = history_elapsed(e->event, e->ended);
    for (const struct history_entry *e = r->h->entries; e; e = e->next) {
        struct val *row = html_add(a, r->page, "rows", NULL, NULL);
        if (strcmp(day, history_day(a, e->event->at)) != 0) {
            day = history_day(a, e->event->at);
            html_set(a, row, "day", day);
        }
        html_set(a, row, "time", history_clock(a, e->event->at));
        if (e->figure) {
            val_map_set(a, row, "figure", e->figure);
        } else if (e->step) {
            const bool is_final = e->step->is_permanent && e->event->type == EV_STARTED;
            html_set(a, row, "no_return", has_way_back && is_final ? "No way back from here" : NULL);
            has_way_back &= !is_final;
            add_attempt(r, e, longest_ms, row);
        } else if (e->event == r->h->last && r->status != no_status) { /* the top of the page already shows the final message */
            html_set(a, row, "label", "end");
            html_set(a, row, "text", arena_printf(a, "exit status %d", r->status));
        } else {
            const struct event_words w = event_words(a, e->event, NULL, false);
            html_set(a, row, "label", w.word);
            html_set(a, row, "text", w.more ? arena_printf(a, "%s (%s)", w.text, w.more) : w.text);
        }
    }
}

static void add_skipped(const struct report *r, bool is_blocked, const char *label) {
    struct arena *a = r->arena;
    struct val *list = NULL;
    for (struct map_iter it = map_iter(r->h->steps); map_next(&it);) {
        const struct history_step *s = it.value;
        if (!s->skipped || s->is_blocked != is_blocked)
            continue;
        list = list ? list : html_add(a, r->page, "skipped", label, NULL);
        html_add(a, list, "details", it.key, html_value_text(a, val_str(a, s->skipped), r->detail > DETAIL_LONG ? short_value : 0));
        html_set_number(a, list, "count", (int64_t)val_len(val_get(list, "details")));
    }
}

const struct val *html_report(struct canvas *c, const struct history *h, const struct val *kept, enum html_detail detail) {
    struct arena *a = c->arena;
    const struct val *end = h->last->type == EV_RUN_ENDED ? h->last->data : NULL;
    const struct history_step *blamed = map_get(h->steps, val_get_str(end, "step", ""));
    struct report r = {.arena = a, .h = h, .page = val_map_new(a), .detail = detail, .status = (int)val_get_int(end, "exit", no_status),
                       .is_real = val_get_bool(h->started->data, "real", true), .blamed = blamed ? blamed->last : NULL, .open = h->entries};
    r.is_complete = outcome_of(val_get_str(end, "outcome", NULL)) == OUT_OK ||
                    (r.status == EXIT_POSTCONDITION && !val_get(end, "step"));
    while (r.open && !is_open(r.open))
        r.open = r.open->next;
    add_result(&r);
    add_tasks(&r);
    for (size_t i = 0; i < val_len(kept); i++)
        add_task(&r, html_sentence(a, arena_printf(a, "Kept %s", val_cstr(val_at(kept, i)))), NULL);
    add_losses(&r);
    for (struct map_iter it = map_iter(h->parts); map_next(&it);)
        add_part(&r, c, it.value);
    add_rows(&r);
    add_skipped(&r, true, "Steps that could not begin");
    add_skipped(&r, false, "Skipped steps");
    if (val_len(h->decisions))
        val_map_set(a, r.page, "decisions", val_get(h->decisions, "decisions"));
    html_set_flag(a, r.page, "is_shortened", detail != DETAIL_ALL);
    figure_add_legend(c, r.page);
    return r.page;
}
