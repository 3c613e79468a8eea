/* event.h: an event is something that happened in a run. Journals store the events of each run, and quorate computes the state of a run from its events. */
#ifndef RUN_EVENTS_EVENT_H
#define RUN_EVENTS_EVENT_H

#include "steps/rules.h"

enum event_type {
    EV_RUN_STARTED,
    EV_OBSERVED,
    EV_OPENED,
    EV_SKIPPED,
    EV_ASKED,
    EV_ANSWERED,
    EV_BOUND,
    EV_STARTED,
    EV_ACTED,
    EV_ENDED,
    EV_LOG,
    EV_NOTE,
    EV_STOPPING,
    EV_RUN_ENDED,
    EV_LOCK,
    EV_RESUMED,
    EV_UNDO,
    EV_CLEANUP,
    EV_SETUP,
    EV_RECEIPT,
    EV_REMEMBERED,
    EV_VARS,
    EV_SOURCES,
    EV_COUNT
};

struct event {
    enum event_type type;
    int64_t at;             /* wall clock, ms since 1970 */
    const char *path;       /* of a step or a step instance; NULL if the event concerns the whole run */
    int attempt;            /* number of the attempt, from 1; 0 if the event does not belong to an attempt */
    bool masked;            /* the event was read from a journal, and each *** in its values is a masked secret */
    const struct val *data; /* map of the fields that the table in event.c lists for this type */
};

/* The format of a record. A minor version only adds fields. quorate rejects records of another major version. Version 1.1 added `masked`. Version 1.2 added
 * `texts`, which keeps the spelling of numbers such as 3.10 (val_texts). Version 1.3 added fields for the facts that only texts had before
 * (old_formats.h). Version 1.4 added `bytes`, which keeps strings that are not UTF-8 (val_bytes). */
#define EVENT_FORMAT "1.9"

struct event_field {
    const char *name, *text;
};
struct event_info {
    const char *name; /* "step.started" */
    const char *text;
    struct event_field fields[27]; /* the keys of event.data; ends with {0} */
};
extern const struct event_info event_infos[EV_COUNT];

/* The names of outcomes in records. */
const char *outcome_name(enum outcome o); /* "ok"; "" for OUT_NONE */
enum outcome outcome_of(const char *name);

struct event *event_new(struct arena *a, enum event_type type, int64_t at, const char *path, int attempt, const struct val *data);
/* Returns the event with *** instead of each known secret inside a text. Values that are flagged as secret can stay, because json_print and val_show mask
 * them. Call this before you truncate a text, because masking cannot find a truncated secret. */
const struct event *event_redacted(struct arena *a, const struct event *e);
/* Whether `now` and `was` have the same text in the format of the journal. was: a value that was read from the journal. If `now` is NULL, it counts as the
 * JSON value null. */
bool is_recorded_as(const struct val *now, const struct val *was);
/* Appends the event to `out` as one line of JSON, without a newline. Masks all known secrets. */
void event_print(const struct event *e, struct buf *out);
bool event_parse(struct arena *a, const char *json, size_t len, struct event **ret, struct err *err);
/* Returns the map of the inputs that the user gave. Saved plans and older records do not name them, so there all inputs count.
 * started: the data of run.started. */
const struct val *event_given_inputs(struct arena *a, const struct val *started);

#endif
