#include "ui/run/screens.h"

#include "base/clock.h"
#include "base/exits.h"
#include "ui/run/dialog.h"
#include "ui/terminal/out.h"

#include <string.h>
#include <time.h>

enum { word_width = 9, path_width = 26, continued = 20 /* columns */ };

/* ---- one line ---- */

bool event_is_pause(const struct event *e) {
    if (outcome_of(val_get_str(e->data, "outcome", NULL)) != OUT_REFUSED)
        return false;
    return val_get_int(e->data, "exit", EXIT_REFUSED) == EXIT_APPROVAL || !strcmp(val_get_str(e->data, "cause", ""), "approval");
}

const struct event *event_as_shown(struct arena *a, const struct event *e, const struct run *r) {
    if (!r || e->type != EV_ENDED || strcmp(val_get_str(e->data, "outcome", ""), "failed") != 0 || val_get(e->data, "rescue"))
        return e;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (it->nfans || !it->cause || strcmp(it->cause, "approval") != 0 || !item_is_inside(it, run_item(r, e->path)) ||
            !fan_blocks(it->fan) || (r->undoing && !run_in_undo(it->fan)))
            continue;
        const struct val *d = val_map_with(a, e->data, "message", val_printf(a, "'%s' waits for a person", it->path));
        d = val_map_with(a, val_map_with(a, d, "outcome", val_str(a, outcome_name(OUT_REFUSED))), "cause", val_str(a, it->cause));
        return event_new(a, e->type, e->at, e->path, e->attempt, d);
    }
    return e;
}

static bool is_incomplete_run(const struct event *e) {
    return e->type == EV_RUN_ENDED && val_get_int(e->data, "exit", 0) == EXIT_POSTCONDITION;
}

const char *event_outcome_word(const struct event *e) {
    if (is_incomplete_run(e))
        return "incomplete";
    return event_is_pause(e) ? "paused" : outcome_name(outcome_of(val_get_str(e->data, "outcome", NULL)));
}

static const char *resumed_how(struct arena *a, const struct val *d) {
    const struct val *claimed = val_get(d, "claimed");
    if (!val_len(claimed))
        return val_get_bool(d, "retry", false) ? "quorate repeats the failed steps" : NULL;
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(claimed); i++)
        buf_printf(&b, "%s%s", i ? ", " : "named with --done or --skip: ", val_cstr(val_at(claimed, i)));
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

static const char *clip(struct arena *a, const struct val *v, size_t max) {
    struct buf b = BUF_INIT;
    val_show(v, &b, max);
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

/* Returns "NAME=VALUE, …" or NULL. */
static const char *describe_given(struct arena *a, const struct val *started) {
    const struct val *inputs = event_given_inputs(a, started);
    const char *text = NULL;
    for (size_t i = 0; i < val_len(inputs); i++) {
        const struct val_pair *in = &inputs->map.pairs[i];
        text = arena_printf(a, "%s%s%s=%s", text ? text : "", text ? ", " : "", in->key, clip(a, in->val, 200));
    }
    return text;
}

static struct event_words line_run_started(struct arena *a, const struct event *e) {
    const struct val *d = e->data;
    const char *plan = val_get_str(val_get(d, "plan"), "id", NULL);
    const bool real = val_get_bool(d, "real", true);
    const struct val *git = real ? val_get(val_get(d, "about"), "git") : NULL;
    const char *from = git ? arena_printf(a, ", git %.12s%s", val_get_str(git, "commit", "?"),
                                          val_get_bool(git, "clean", false) ? "" : " with uncommitted changes") : "";
    if (val_get(git, "site"))
        from = arena_printf(a, "%s, site at %.12s", from, val_get_str(git, "site", "?"));
    const struct val *submodules = val_get(git, "submodules");
    for (size_t i = 0; val_is(submodules, VAL_MAP) && i < val_len(submodules); i++) {
        const char *name = submodules->map.pairs[i].key;
        from = arena_printf(a, "%s, %s at %.12s", from, name, val_get_str(submodules, name, "?"));
    }
    if (val_get(d, "cluster"))
        from = arena_printf(a, "%s, cluster %s", from, val_get_str(d, "cluster", "?"));
    if (val_len(val_get(d, "limit")))
        from = arena_printf(a, "%s, limit %s", from, clip(a, val_get(d, "limit"), 200));
    const char *because = val_get_str(val_get(d, "about"), "because", NULL);
    from = because ? arena_printf(a, "%s, because: %s", from, because) : from;
    return (struct event_words){real ? "run" : "rehearse", LOOK_BOLD,
        arena_printf(a, "%s%s%s, site %s, run %s%s%s%s", val_get_str(d, "runbook", "?"), val_get(d, "version") ? " " : "",
            val_get_str(d, "version", ""), val_get_str(d, "site", "?"), val_get_str(d, "run", "?"), plan ? ", plan " : "",
            plan ? plan : "", from),
        describe_given(a, d)};
}

static const char *took(struct arena *a, const struct event *e, const struct run *r) {
    const struct item *it = r ? run_item(r, e->path) : NULL;
    if (!it || !it->started_at || it->undoing)
        return NULL;
    struct buf b = BUF_INIT;
    duration_print(&b, e->at > it->started_at ? e->at - it->started_at : 0);
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

/* Whether another alternative of a first_of follows the failure of this item. */
static bool has_alternative(const struct item *it) {
    for (; it && it->fan && !it->fan->step->continue_on_failure && !it->fan->step->nrescue; it = it->fan->owner) {
        const struct step *st = it->fan->step, *owner = st->parent;
        if (st->role != ROLE_WORK || it->fan->owner->undoing)
            return false;
        if (owner && owner->kind == STEP_FIRST_OF && !it->fan->owner->rescuing &&
            st != owner->children[owner->nchildren - owner->nalways - 1])
            return true;
    }
    return false;
}

/* Returns the text, followed by the article that begins the next sentence. */
static const char *before_subject(struct arena *a, const char *text) {
    return *text ? arena_printf(a, "%s The", with_period(a, text)) : "the";
}

static struct event_words line_ended(struct arena *a, const struct event *e, const struct run *r, bool verbose) {
    static const struct {
        const char *word;
        enum look look;
    } words[] = {[OUT_NONE] = {"ended", LOOK_PLAIN},    [OUT_OK] = {"ok", LOOK_GOOD},      [OUT_FAILED] = {"FAILED", LOOK_BAD},
                 [OUT_UNKNOWN] = {"UNKNOWN", LOOK_BAD}, [OUT_SKIPPED] = {"skip", LOOK_DIM}, [OUT_REFUSED] = {"REFUSED", LOOK_BAD},
                 [OUT_UNDONE] = {"undone", LOOK_WARN}};
    const enum outcome o = outcome_of(val_get_str(e->data, "outcome", NULL));
    const struct item *it = r ? run_item(r, e->path) : NULL;
    const bool goes_on = o == OUT_FAILED && it && it->fan && it->fan->step->continue_on_failure && !r->stopping;
    struct event_words l = {words[o].word, goes_on ? LOOK_WARN : words[o].look, val_get_str(e->data, "message", ""), took(a, e, r)};
    if (event_is_pause(e)) {
        l.word = event_outcome_word(e);
        l.look = LOOK_WARN;
    } else if (val_get_bool(e->data, "again", false)) {
        l.word = val_get(e->data, "cause") ? "stopped" : "again";
        l.look = LOOK_WARN;
    } else if (val_get_bool(e->data, "retry", false)) {
        struct buf b = BUF_INIT;
        duration_print(&b, val_get_int(e->data, "delay", 0));
        l.text = r && r->stopping ? arena_printf(a, "%s. Next attempt when you resume the run", l.text)
                                  : arena_printf(a, "%s. Next attempt in %s", l.text, b.data);
        l.look = LOOK_WARN;
        buf_done(&b);
    } else if (o == OUT_SKIPPED && !verbose && !val_get(e->data, "cause") && it && it->fan && it->fan->step->unless &&
               !step_explains_skip(it->fan->step)) {
        l.text = "not needed";
    } else if (goes_on && !verbose && val_get_bool(e->data, "timed_out", false)) {
        l.word = "waited";
        l.text = "timed out. The run continues";
    } else if (o == OUT_FAILED && r && !r->stopping && has_alternative(it)) {
        l.word = "tried";
        l.look = LOOK_WARN;
        l.text = arena_printf(a, "%s run continues with the next alternative", before_subject(a, l.text));
    } else if (goes_on) {
        l.word = "failed";
        l.text = arena_printf(a, "%s run continues", before_subject(a, l.text));
    } else if (it && item_is_incomplete(r, it)) {
        l.word = "unmet";
        l.look = LOOK_WARN;
    }
    return l;
}

struct event_words event_words(struct arena *a, const struct event *e, const struct run *r, bool verbose) {
    const struct val *d = e->data;
    switch (e->type) {
    case EV_RUN_STARTED:
        return line_run_started(a, e);
    case EV_OBSERVED:
        if (!verbose)
            break;
        return (struct event_words){"observed", LOOK_DIM, clip(a, val_get(d, "value"), 300), val_get_str(d, "part", "?")};
    case EV_OPENED:
        if (!val_len(val_get(d, "items")))
            break;
        return (struct event_words){"each", LOOK_DIM, arena_printf(a, "%zu item%s", val_len(val_get(d, "items")), val_len(val_get(d, "items")) == 1 ? "" : "s"), NULL};
    case EV_SKIPPED:
        return (struct event_words){"skip", val_get_bool(d, "blocked", false) ? LOOK_WARN : LOOK_DIM,
                                    !verbose && r && !strcmp(val_get_str(d, "cause", ""), "if") ? "not needed" : val_get_str(d, "why", ""), NULL};
    case EV_ASKED:
        return (struct event_words){"ask", LOOK_WARN, val_get_str(d, "question", ""), val_get_str(d, "accepts", NULL)};
    case EV_ANSWERED:
        if (val_get(d, "value"))
            return (struct event_words){"answer", LOOK_WARN, clip(a, val_get(d, "value"), 300), val_get_str(d, "how", NULL)};
        return (struct event_words){"answer", LOOK_WARN, val_get_bool(d, "yes", false) ? "yes" : val_get_bool(d, "no", true) ? "no" : "none", val_get_str(d, "how", NULL)};
    case EV_VARS:
    case EV_SOURCES:
        if (!verbose)
            break;
        return (struct event_words){"vars", LOOK_DIM, clip(a, val_get(d, "vars"), 300), NULL};
    case EV_BOUND:
        if (!verbose)
            break;
        return (struct event_words){"bound", LOOK_DIM, clip(a, val_get(d, "inputs"), 300), NULL};
    case EV_STARTED: {
        const char *title = val_get_str(d, "title", ""), *note = val_get_str(d, "note", NULL);
        return (struct event_words){"start", LOOK_PLAIN, note ? arena_printf(a, "%s. %s", title, note) : title,
                                    e->attempt > 1 ? arena_printf(a, "attempt %d", e->attempt) : NULL};
    }
    case EV_ACTED:
        break;
    case EV_ENDED:
        return line_ended(a, event_as_shown(a, e, r), r, verbose);
    case EV_LOG:
        return (struct event_words){"|", LOOK_DIM, val_get_str(d, "line", ""), NULL};
    case EV_NOTE:
        return (struct event_words){"note", LOOK_WARN, val_get_str(d, "text", ""), NULL};
    case EV_STOPPING:
        return (struct event_words){"stopping", LOOK_WARN, val_get_str(d, "why", ""), NULL};
    case EV_RUN_ENDED: {
        const enum outcome o = outcome_of(val_get_str(d, "outcome", NULL));
        const int status = (int)val_get_int(d, "exit", EXIT_JOURNAL);
        const enum look bad = event_is_pause(e) || is_incomplete_run(e) ? LOOK_WARN : LOOK_BAD;
        return (struct event_words){o == OUT_OK ? "done" : event_outcome_word(e), status ? bad : LOOK_GOOD,
                                    val_get_str(d, "message", ""), arena_printf(a, "exit %d", status)};
    }
    case EV_LOCK:
        return (struct event_words){"lock", !strcmp(val_get_str(d, "what", ""), "lost") ? LOOK_BAD : LOOK_DIM, val_get_str(d, "text", ""), NULL};
    case EV_RESUMED: {
        const struct val *about = val_get(d, "about");
        return (struct event_words){val_get_bool(d, "undo", false) ? "rollback" : "resumed", LOOK_BOLD,
                                    arena_printf(a, "by %s on %s", val_get_str(about, "user", "?"), val_get_str(about, "host", "?")),
                                    resumed_how(a, d)};
    }
    case EV_UNDO:
        return (struct event_words){"undo", LOOK_BOLD, "its undo steps begin", NULL}; /* the title can be the original command */
    case EV_CLEANUP:
        return (struct event_words){
            "always", LOOK_BOLD, arena_printf(a, "the cleanup begins (outcome: %s)", val_get_str(d, "outcome", "?")), NULL};
    case EV_SETUP:
        return (struct event_words){"setup", LOOK_BOLD, "entered again, because its cleanup has run", NULL};
    case EV_RECEIPT:
    case EV_REMEMBERED:
    case EV_COUNT:
        break;
    }
    return (struct event_words){0};
}

static void add_words(struct arena *a, int64_t at, const char *path, struct event_words l, bool is_question, struct style style,
                      struct buf *out) {
    struct buf t = BUF_INIT;
    time_print(&t, at);
    style_add(out, style, LOOK_DIM, t.len >= 19 ? arena_strndup(a, t.data + 11, 8) : t.data, 10);
    buf_done(&t);
    style_add(out, style, l.look, l.word, word_width);
    buf_addc(out, ' ');
    style_add(out, style, LOOK_BOLD, path ? path : "", path ? path_width : 0);
    buf_adds(out, path ? "  " : "");
    if (is_question && strchr(l.text, '\n')) { /* all lines begin in the same column */
        while (out->len && out->data[out->len - 1] == ' ')
            out->data[--out->len] = 0;
        buf_printf(out, "\n%*s", continued, "");
        l.text = l.more ? arena_printf(a, "%s%s%s", l.text, l.text[strlen(l.text) - 1] == '\n' ? "" : "\n", l.more) : l.text;
        l.more = NULL;
        dialog_add_text(out, l.text, continued);
    } else {
        style_add_lines(out, style, LOOK_PLAIN, l.text ? l.text : "", continued);
    }
    if (l.more) {
        buf_adds(out, l.text && *l.text ? "  (" : "(");
        style_add(out, style, LOOK_DIM, l.more, 0);
        buf_addc(out, ')');
    }
    buf_addc(out, '\n');
}

void event_line(const struct event *event, const struct run *r, struct style style, bool verbose, struct buf *out) {
    struct arena *a = arena_new();
    const struct event *e = event_redacted(a, event);
    const struct event_words l = event_words(a, e, r, verbose);
    if (l.word)
        add_words(a, e->at, e->path, l, e->type == EV_ASKED, style, out);
    arena_free(a);
}

/* ---- the screen ---- */

struct plain {
    struct screen screen;
    struct live_spec spec;
    bool verbose;
    const struct run *run;
    uint64_t timer; /* for still_waiting; 0: no step is waiting */
};

static const int64_t waiting_ms = 30 * 1000;

static bool waits(const struct item *it) {
    return it->status == ITEM_ACTING && it->fan && it->fan->step->kind == STEP_WAIT;
}

/* Prints a line every 30 s while a step waits, so that readers of a log see that the process is still running. */
static void still_waiting(void *ud) {
    struct plain *p = ud;
    struct clock *clock = loop_clock(p->spec.loop);
    struct arena *a = arena_new();
    p->timer = 0;
    for (struct map_iter i = map_iter(p->run->items); map_next(&i);) {
        const struct item *it = i.value;
        if (!waits(it))
            continue;
        if (!p->timer)
            p->timer = loop_timer(p->spec.loop, waiting_ms, still_waiting, p);
        const int64_t now = clock->wall_ms(clock);
        if (now - it->started_at < 1000) /* this wait has only just begun. The timer was started for an earlier wait */
            continue;
        struct buf b = BUF_INIT, since = BUF_INIT;
        duration_print(&since, (now - it->started_at) / 1000 * 1000);
        const struct event_words words = {"wait", LOOK_PLAIN, arena_printf(a, "still waiting after %s", since.data), NULL};
        add_words(a, now, it->path, words, false, p->spec.style, &b);
        dialog_event(p->spec.out, &(struct event){.type = EV_NOTE}, p->run, &b);
        buf_done(&b);
        buf_done(&since);
    }
    arena_free(a);
}

static void plain_event(struct screen *s, const struct event *e, const struct run *r) {
    struct plain *p = (struct plain *)s;
    struct buf b = BUF_INIT;
    struct arena *a = arena_new();
    if (p->verbose || !event_is_detail(a, &p->spec, e, r))
        event_line(e, r, p->spec.style, p->verbose, &b);
    arena_free(a);
    dialog_event(p->spec.out, e, r, &b);
    buf_done(&b);
    p->run = r;
    const struct item *it = e->type == EV_STARTED ? run_item(r, e->path) : NULL;
    if (it && waits(it) && !p->timer && !loop_is_virtual(p->spec.loop))
        p->timer = loop_timer(p->spec.loop, waiting_ms, still_waiting, p);
}

static void plain_done(struct screen *s, const struct run *r) {
    struct plain *p = (struct plain *)s;
    if (p->timer)
        loop_timer_stop(p->spec.loop, p->timer);
    struct buf b = BUF_INIT;
    dialog_end();
    next_print(r, &b);
    out_buf(stderr, &b);
    buf_done(&b);
}

struct screen *screen_plain(struct arena *a, const struct live_spec *spec, bool verbose) {
    struct plain *p = arena_new_of(a, struct plain);
    *p = (struct plain){.screen = {.event = plain_event, .done = plain_done}, .spec = *spec, .verbose = verbose};
    return &p->screen;
}
