#include "ui/run/screens.h"

#include "ui/run/dialog.h"
#include "ui/terminal/out.h"

struct jsonl {
    struct screen screen;
    FILE *out;
    bool begun;
};

void json_version(FILE *out) {
    out_adds(out, "{\"type\":\"version\",\"format\":\"" EVENT_FORMAT "\"}\n");
}

static void json_event(struct screen *s, const struct event *e, const struct run *r) {
    struct jsonl *j = (struct jsonl *)s;
    if (!j->begun)
        json_version(j->out);
    j->begun = true;
    struct buf b = BUF_INIT;
    dialog_event(stderr, e, r, &b); /* a stop closes the open question */
    event_print(e, &b);
    buf_addc(&b, '\n');
    out_record(j->out, b.data, b.len);
    fflush(j->out);
    buf_done(&b);
}

static void json_done(struct screen *s, const struct run *r) {
    (void)s;
    (void)r;
    dialog_end();
}

struct screen *screen_json(struct arena *a, FILE *out) {
    struct jsonl *j = arena_new_of(a, struct jsonl);
    *j = (struct jsonl){.screen = {.event = json_event, .done = json_done}, .out = out};
    return &j->screen;
}
