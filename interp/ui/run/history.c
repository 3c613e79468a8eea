#include "ui/run/history.h"

#include "base/clock.h"
#include "plan/attest.h"
#include "run/exec.h"
#include "ui/html/html.h"
#include "ui/plan/screen.h"
#include "ui/run/health.h"

#include <string.h>

static const char disk_words[] = "nothing needs the old data of ";

struct reader {
    struct history *h;
    struct canvas *canvas;
    struct arena *arena;
    struct history_entry **tail;
    const struct val *about; /* the process that wrote the current event */
    struct val *disks;       /* keys: machines for which the operator attested that nothing needs their old data */
    struct val *named;       /* keys: all attested machines */
    struct val *returned;    /* keys: attested machines that were available after their attestation */
    struct val *automatic;   /* a single entry for all approvals by --yes in this process, or NULL */
    struct val *approved;    /* keys: paths of the steps that were approved by --yes but have not begun yet */
};

static const char *part_of_time(struct arena *a, int64_t at, size_t from, size_t len) {
    const char *text = time_text(a, at);
    return strlen(text) >= from + len ? arena_strndup(a, text + from, len) : "?";
}

const char *history_clock(struct arena *a, int64_t at) {
    return part_of_time(a, at, 11, 8);
}

const char *history_day(struct arena *a, int64_t at) {
    return part_of_time(a, at, 0, 10);
}

int64_t history_elapsed(const struct event *from, const struct event *to) {
    return from->at >= 0 && to->at > from->at ? to->at - from->at : 0;
}

enum outcome history_outcome(const struct history_entry *e) {
    return e->ended ? outcome_of(val_get_str(e->ended->data, "outcome", NULL)) : OUT_UNKNOWN;
}

bool history_is_stopped(const struct history_entry *e) {
    return e->ended && val_get_bool(e->ended->data, "again", false) && val_get(e->ended->data, "cause");
}

static struct history_entry *add_entry(struct reader *r, const struct event *e) {
    struct history_entry *entry = arena_new_of(r->arena, struct history_entry);
    entry->event = e;
    *r->tail = entry;
    r->tail = &entry->next;
    return entry;
}

/* ---- decisions ---- */

static struct val *add_decision(struct reader *r, const struct event *e, const char *label, const char *text, const char *how) {
    struct arena *a = r->arena;
    struct val *d = html_add(a, r->h->decisions, "decisions", label, html_sentence(a, text));
    html_set(a, d, "time", history_clock(a, e->at));
    html_set(a, d, "user", val_get_str(r->about, "user", NULL));
    html_set(a, d, "how", how);
    return d;
}

static void add_attested(struct reader *r, const char *name) {
    html_set(r->arena, r->named, name, "");
    if (!val_get(r->disks, name))
        r->h->attested = val_map_with(r->arena, r->h->attested, name, val_null());
}

/* Reads run.started or run.resumed. */
static void read_process(struct reader *r, const struct event *e) {
    struct arena *a = r->arena;
    const struct val *d = e->data, *attested = val_get(d, "attested"), *accepted = val_get(d, "accepted");
    struct val *off = val_map_new(a), *disks = val_map_new(a);
    r->about = val_get(d, "about");
    r->h->allows_return |= val_get_bool(d, "allows_return", false);
    r->automatic = NULL;
    r->h->remaining = val_list_new(a);
    for (size_t i = 0; i < val_len(attested); i++) {
        const char *name = val_cstr(val_at(attested, i));
        if (!name || val_get(r->named, name))
            continue;
        html_set(a, val_get(r->disks, name) ? disks : off, name, "");
        add_attested(r, name);
    }
    if (val_len(off))
        add_decision(r, e, "Attested", attest_promise(a, names_text(a, off), r->h->allows_return), "--attest");
    if (val_len(disks))
        add_decision(r, e, "Attested", arena_printf(a, "%s%s", disk_words, names_text(a, disks)), "--attest");
    for (size_t i = 0; val_is(accepted, VAL_MAP) && i < val_len(accepted); i++) {
        const char *rule = accepted->map.pairs[i].key;
        add_decision(r, e, "Accepted a risk", val_get_str(accepted, rule, rule), arena_printf(a, "--accept-risk %s", rule));
    }
    if (val_get_bool(d, "undo", false))
        add_decision(r, e, "Approved", "the rollback of the run", val_get_str(d, "how", NULL));
    const struct val *choices = val_get(d, "undo_choices"), *approvals = val_get(d, "approvals");
    for (size_t i = 0; val_is(choices, VAL_MAP) && i < val_len(choices); i++) {
        const struct val_pair *p = &choices->map.pairs[i];
        if (val_len(p->val))
            add_decision(r, e, val_get_bool(p->val, "run", false) ? "Approved" : "Skipped",
                         arena_printf(a, "the undo steps of %s after its failure", p->key), val_get_str(p->val, "how", NULL));
    }
    for (size_t i = 0; val_is(approvals, VAL_MAP) && i < val_len(approvals); i++)
        add_decision(r, e, "Answered yes", approvals->map.pairs[i].key, val_cstr(approvals->map.pairs[i].val));
    if (val_get_bool(d, "retry", false))
        add_decision(r, e, "Repeated", "the failed steps", "--retry");
    for (size_t i = 0; val_at(val_get(d, "claimed"), i); i++)
        add_decision(r, e, "Set the outcome of a step", val_cstr(val_at(val_get(d, "claimed"), i)), "--done or --skip");
}

static void read_question(struct history_step *step, const struct val *d) {
    step->question = d;
    if (!val_get(d, "subject"))
        return;
    step->title = step->title ? step->title : val_get_str(d, "subject", NULL);
    step->destroys = val_get_str(d, "destroys", NULL);
    step->losses = val_get(d, "losses");
    step->is_permanent = val_get_bool(d, "permanent", false);
}

static void read_answer(struct reader *r, const struct history_step *step, const struct event *e) {
    const char *question = val_get_str(step->question, "subject", val_get_str(step->question, "question", e->path));
    if (val_get(e->data, "discard") && val_get_bool(e->data, "yes", false))
        return; /* the start of the step has the decision, with its evidence */
    const char *how = val_get_str(e->data, "how", ""), *member = val_get_str(e->data, "attest", NULL);
    if (!val_get_bool(e->data, "yes", false)) {
        add_decision(r, e, !strcmp(how, "no") ? "Answered no" : "Not confirmed", question, !strcmp(how, "no") ? NULL : how);
    } else if (val_get(e->data, "value")) {
        struct buf b = BUF_INIT;
        val_show(val_get(e->data, "value"), &b, 300);
        add_decision(r, e, "Answered", arena_printf(r->arena, "%s: %s", question, b.data), how);
        buf_done(&b);
    } else if (member) {
        if (val_get_bool(step->question, "disk", false))
            html_set(r->arena, r->disks, member, "");
        add_attested(r, member);
        add_decision(r, e, "Attested", val_get(r->disks, member) ? arena_printf(r->arena, "%s%s", disk_words, member)
                                                                 : attest_promise(r->arena, member, r->h->allows_return), how);
    } else if (strcmp(how, ANSWER_YES) != 0 && strcmp(how, ANSWER_REPAIR_APPROVED) != 0) {
        add_decision(r, e, "Answered yes", question, how);
    } else if (step->is_permanent) {
        add_decision(r, e, "Approved in advance", question, how);
    } else {
        r->automatic = r->automatic ? r->automatic : add_decision(r, e, "Approved in advance", NULL, how);
        html_set_flag(r->arena, r->approved, e->path, true);
    }
}

static void read_discards(struct reader *r, const struct event *e) {
    const struct val *members = val_get(e->data, "discards");
    for (size_t i = 0; val_is(members, VAL_MAP) && i < val_len(members); i++) {
        const char *name = members->map.pairs[i].key;
        add_decision(r, e, "Discarded", arena_printf(r->arena, "the data of %s: %s", name, val_get_str(members, name, "")), NULL);
    }
}

/* ---- steps ---- */

/* Returns the nearest parent step of this path, or NULL. Skips parents without an entry. */
static struct history_step *find_parent(struct reader *r, const char *path) {
    char *prefix = arena_strdup(r->arena, path);
    for (char *dot; (dot = strrchr(prefix, '.'));) {
        *dot = 0;
        struct history_step *parent = map_get(r->h->steps, prefix);
        if (parent && parent->last)
            return parent;
    }
    return NULL;
}

static void add_attempt(struct reader *r, struct history_step *step, const struct event *e) {
    struct history_entry *entry = add_entry(r, e);
    struct history_step *parent = find_parent(r, e->path);
    *entry = (struct history_entry){.event = e, .step = step, .number = ++r->h->nattempts, .depth = parent ? parent->last->depth + 1 : 0,
                                    .notes = val_list_new(r->arena), .lines = val_list_new(r->arena)};
    if (parent)
        parent->is_group = true;
    step->title = val_get_str(e->data, "title", step->title ? step->title : e->path);
    step->last = entry;
    step->skipped = NULL;
    if (e->type == EV_STARTED) {
        step->earlier_number = step->acted_number;
        step->acted_number = entry->number;
        step->is_rescued = step->is_group = false;
        step->is_change = val_get(e->data, "change") != NULL;
    }
    if (r->automatic && val_get_bool(r->approved, e->path, false)) {
        html_add_link(r->arena, r->automatic, entry->number);
        html_set_flag(r->arena, r->approved, e->path, false);
    }
}

static void read_end(struct reader *r, struct history_step *step, const struct event *e) {
    const enum outcome outcome = outcome_of(val_get_str(e->data, "outcome", NULL));
    if (outcome == OUT_SKIPPED && !step->last) {
        step->skipped = val_get_str(e->data, "message", "");
        step->is_blocked = false;
        return;
    }
    if (!step->last || step->last->ended)
        add_attempt(r, step, e);
    step->last->ended = e;
    if (val_get(val_get(e->data, "outputs"), "later_loss"))
        step->consent = val_get(e->data, "outputs");
    if (history_is_stopped(step->last))
        step->acted_number = step->earlier_number;
    step->has_succeeded |= outcome == OUT_OK && !step->is_rescued && step->last->event->type != EV_UNDO;
    step->is_rescued |= val_get_bool(e->data, "rescue", false);
}

static void read_step_event(struct reader *r, const struct event *e) {
    struct history_step *step = map_get(r->h->steps, e->path);
    if (!step) {
        step = arena_new_of(r->arena, struct history_step);
        map_put(r->h->steps, e->path, step);
    }
    if (e->type == EV_STARTED || e->type == EV_UNDO) {
        read_discards(r, e);
        add_attempt(r, step, e);
    } else if (e->type == EV_ENDED) {
        read_end(r, step, e);
    } else if (e->type == EV_SKIPPED || e->type == EV_OPENED) {
        step->skipped = val_get_str(e->data, "why", NULL);
        step->is_blocked = val_get_bool(e->data, "blocked", false);
    } else if (e->type == EV_ASKED) {
        read_question(step, e->data);
    } else if (e->type == EV_ANSWERED) {
        read_answer(r, step, e);
    } else if (e->type == EV_LOG && step->last) {
        val_list_add(r->arena, step->last->lines, val_str(r->arena, val_get_str(e->data, "line", "")));
    } else if (e->type == EV_NOTE && step->last) {
        val_list_add(r->arena, step->last->notes, val_str(r->arena, val_get_str(e->data, "text", "")));
    } else if (e->type == EV_NOTE) {
        add_entry(r, e);
    }
}

/* ---- the run ---- */

/* An attestation applies only to the old member. After a machine has answered again, the drawings no longer mark it as lost. */
static const struct val *still_attested(struct reader *r, const struct val *drawing) {
    struct val *names = val_map_new(r->arena);
    for (size_t i = 0; i < val_len(r->h->attested); i++) {
        const char *name = r->h->attested->map.pairs[i].key;
        if (drawing_has_available(drawing, name))
            html_set(r->arena, r->returned, name, "");
        if (!val_get(r->returned, name))
            html_set(r->arena, names, name, "");
    }
    return names;
}

static void read_state(struct reader *r, const struct event *e) {
    struct arena *a = r->arena;
    const char *name = val_get_str(e->data, "part", "");
    const struct val *drawing = r->canvas->describe(r->canvas->ud, name, val_get(e->data, "value"));
    struct history_part *part = map_get(r->h->parts, name);
    if (!drawing && !part)
        return;
    if (!part) {
        part = arena_new_of(a, struct history_part);
        part->is_late = r->h->nattempts > 0;
        map_put(r->h->parts, name, part);
    }
    drawing = drawing ? drawing : drawing_missing(a, val_get(e->data, "value"), "the recorded value has no members or no quorum");
    const struct history_state now = {drawing, still_attested(r, drawing), e->at};
    part->title = val_get_str(drawing, "title", part->title ? part->title : name);
    if (!part->first.drawing) {
        part->first = now;
    } else if (strcmp(drawing_signature(a, drawing), drawing_signature(a, part->last.drawing)) != 0) {
        add_entry(r, e)->figure = figure_make(r->canvas, &(struct figure_spec){.caption = part->title, .remark = history_clock(a, e->at), .drawing = drawing,
                                                                               .earlier = part->last.drawing, .attested = now.attested, .is_small = true});
    }
    part->last = now;
}

static void read_note(struct reader *r, const struct event *e) {
    const char *kind = val_get_str(e->data, "kind", "");
    if (!strcmp(kind, "postcondition")) {
        val_list_add(r->arena, r->h->remaining, val_str(r->arena, val_get_str(e->data, "message", "")));
        r->h->has_failed_postcondition = true;
    } else if (strcmp(kind, "attested") != 0 && strcmp(kind, "risk") != 0) { /* these notes repeat decisions */
        add_entry(r, e);
    }
}

static void read_lock(struct reader *r, const struct event *e) {
    const char *text = val_get_str(e->data, "text", "");
    if (!strcmp(val_get_str(e->data, "what", ""), "kept"))
        val_list_add(r->arena, r->h->remaining, val_str(r->arena, text));
    if (val_get(e->data, "how"))
        add_decision(r, e, "Approved", text, val_get_str(e->data, "how", NULL));
    add_entry(r, e);
}

/* After run.started, a note records the kind of each attestation. */
static void find_disks(struct reader *r, struct event *const *events, size_t n) {
    for (size_t i = 1; i < n && events[i]->type == EV_NOTE; i++)
        if (val_get_bool(events[i]->data, "disk", false))
            html_set(r->arena, r->disks, val_get_str(events[i]->data, "member", ""), "");
}

const struct history *history_read(struct canvas *c, struct event *const *events, size_t n) {
    struct arena *a = c->arena;
    struct history *h = arena_new_of(a, struct history);
    *h = (struct history){.steps = map_new(a), .parts = map_new(a), .attested = val_map_new(a), .decisions = val_map_new(a), .remaining = val_list_new(a),
                          .started = events[0], .last = events[n - 1]};
    struct reader r = {.h = h, .canvas = c, .arena = a, .tail = &h->entries, .disks = val_map_new(a), .named = val_map_new(a),
                       .returned = val_map_new(a), .approved = val_map_new(a)};
    find_disks(&r, events, n);
    for (size_t i = 0; i < n; i++) {
        const struct event *e = events[i];
        if (e->type == EV_RUN_STARTED || e->type == EV_RESUMED)
            read_process(&r, e);
        if (e->path)
            read_step_event(&r, e);
        else if (e->type == EV_OBSERVED)
            read_state(&r, e);
        else if (e->type == EV_NOTE)
            read_note(&r, e);
        else if (e->type == EV_LOCK)
            read_lock(&r, e);
        else if (e->type == EV_RESUMED || e->type == EV_STOPPING || e->type == EV_RUN_ENDED)
            add_entry(&r, e);
    }
    h->health = health_sentences(r.arena, events, n);
    return h;
}
