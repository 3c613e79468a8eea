/* history.h: collects the steps, states and decisions of a run from its events. Does not need the runbook, which may have changed after the run. */
#ifndef UI_RUN_HISTORY_H
#define UI_RUN_HISTORY_H

#include "run/events/event.h"
#include "ui/html/figure.h"

/* A step instance, with the facts that all its attempts share. */
struct history_step {
    const char *title;
    const struct val *question; /* the data of the last approval.asked */
    const char *destroys;       /* or NULL */
    const struct val *losses;   /* `destroys` in detail, or NULL */
    const struct val *consent;  /* the outputs of a step that has only accepted a loss, or NULL. See later_loss_text */
    const char *skipped;        /* why the step did not run, or NULL */
    struct history_entry *last; /* or NULL */
    size_t acted_number;        /* the number of the last attempt that may have changed something. 0: there is none */
    size_t earlier_number;      /* acted_number before the last attempt */
    bool is_permanent, is_blocked, is_group, is_rescued;
    bool is_change;             /* the step changes a member of a cluster */
    bool has_succeeded; /* the action itself has succeeded, not its rescue steps or undo steps */
};

/* One recorded state of a part. */
struct history_state {
    const struct val *drawing, *attested;
    int64_t at;
};

struct history_part {
    struct history_state first, last;
    const char *title;
    bool is_late; /* the first state was recorded after a step had begun */
};

/* An attempt of a step, a membership change, or an event of the whole run. */
struct history_entry {
    struct history_entry *next;
    const struct event *event; /* the first event of the entry */
    struct history_step *step; /* NULL: the entry is not an attempt */
    const struct event *ended; /* or NULL */
    struct val *notes, *lines; /* lists of texts */
    size_t number, depth;
    const struct val *figure; /* the drawing of a membership change, or NULL */
};

struct history {
    struct history_entry *entries;
    size_t nattempts;
    struct map *steps;          /* path → struct history_step */
    struct map *parts;          /* name → struct history_part, only for parts with a drawing */
    const struct val *attested; /* a map whose keys are the machines that cannot come back with their old state */
    struct val *decisions;      /* {decisions: […]} for html/report.html */
    struct val *remaining;      /* texts about failed postconditions and a kept lock, since the last resume */
    const struct val *health;   /* see health_sentences */
    bool allows_return;         /* see attest_allows_return */
    bool has_failed_postcondition;
    const struct event *started, *last;
};

/* n must be at least 1. */
const struct history *history_read(struct canvas *c, struct event *const *events, size_t n);
/* The outcome of an attempt. OUT_UNKNOWN if the journal has not recorded the end of the attempt. */
enum outcome history_outcome(const struct history_entry *e);
/* Whether an interrupt has stopped the attempt before its first change. */
bool history_is_stopped(const struct history_entry *e);
/* The time between two events in ms. 0 if the clock was set back. */
int64_t history_elapsed(const struct event *from, const struct event *to);
/* "06:01:27" and "2026-12-17", in UTC. */
const char *history_clock(struct arena *a, int64_t at);
const char *history_day(struct arena *a, int64_t at);

#endif
