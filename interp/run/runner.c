#include "run/runner.h"

struct waited {
    struct arena *arena;
    bool done, ok;
    const struct val *value;
    const char *message;
};

static void answered(void *ud, bool ok, const struct val *value, const char *message) {
    struct waited *w = ud;
    w->done = true;
    w->ok = ok;
    w->value = ok && value ? val_copy(w->arena, value) : NULL;
    w->message = arena_strdup(w->arena, message ? message : "");
}

static bool is_stopped(const struct runner *r) {
    return r->stopped && *r->stopped;
}

bool runner_probe_wait(struct runner *r, struct arena *a, const struct part *part, const struct val *with, const struct val **ret,
                       const char **ret_message) {
    struct waited *w = arena_new_of(a, struct waited); /* in the arena, because the answer can come after this function has returned */
    *w = (struct waited){.arena = a};
    const struct probe_call call = {.def = part->probe, .part = part->name, .reading = part->reading, .hooks = part->hooks, .with = with,
                                    .cluster = part->cluster, .done = answered, .ud = w};
    *ret_message = "interrupted";
    if (!is_stopped(r))
        r->ops->probe(r, &call);
    while (!w->done) {
        if (is_stopped(r))
            return false;
        if (!loop_once(r->loop)) {
            *ret_message = "internal error: the probe is waiting, but nothing is pending";
            return false;
        }
    }
    *ret = w->value;
    *ret_message = w->message;
    return w->ok;
}
