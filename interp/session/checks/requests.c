#include "session/checks/requests.h"

/* a preview can compute the checksum of a large file */
static const int64_t command_timeout_ms = 30 * 1000, preview_timeout_ms = 10 * 60 * 1000;
enum { at_once = 16 };
static const struct step plain_command = {.id = "", .kind = STEP_COMMAND};

struct requests *requests_new(struct arena *a, struct runner *r) {
    struct requests *f = arena_new_of(a, struct requests);
    *f = (struct requests){.arena = a, .runner = r};
    return f;
}

static void request_done(void *ud, enum outcome outcome, const struct val *outputs, const char *message) {
    struct request *q = ud;
    q->outputs = outputs ? val_copy(q->all->arena, outputs) : NULL;
    q->failure = outcome == OUT_OK ? NULL : arena_strdup(q->all->arena, message ? message : "there was no answer");
    q->all->ended++;
    loop_wake(q->all->runner->loop);
}

static struct request *add_request(struct requests *f, struct act_call call) {
    struct request *q = arena_new_of(f->arena, struct request);
    *q = (struct request){.all = f, .call = call, .failure = "interrupted"};
    q->call.reading = true;
    q->call.log = act_ignore_line;
    q->call.done = request_done;
    q->call.ud = q;
    *arena_push(f->arena, f->requests, f->n, f->cap) = q;
    return q;
}

struct request *requests_add_command(struct requests *f, const char *key, const struct val *with) {
    return add_request(f, (struct act_call){.step = &plain_command, .path = key, .with = with, .is_tidy = true,
                                            .timeout_ms = command_timeout_ms});
}

struct request *requests_add_login(struct requests *f, const char *key, const char *node, const char *user) {
    struct arena *a = f->arena;
    struct val *with = val_map_new(a), *words = val_list_new(a);
    val_list_add(a, words, val_str(a, "true"));
    val_map_set(a, with, "command", words);
    if (user)
        val_map_set(a, with, "become", val_str(a, user));
    if (node)
        val_map_set(a, with, "on", val_str(a, node));
    return requests_add_command(f, key, with);
}

struct request *requests_add_preview(struct requests *f, const struct plan_line *l) {
    const struct def *def = l->step->kind == STEP_ACTION ? l->step->def : NULL;
    if (!def || !def->fn[FN_PREVIEW] || plan_has_unknown(l->with))
        return NULL;
    return add_request(f, (struct act_call){.step = l->step, .def = def, .path = l->path, .with = l->with, .preview = true,
                                            .timeout_ms = preview_timeout_ms});
}

void requests_run(struct requests *f) {
    const struct runner *r = f->runner;
    while (f->ended < f->n && !(r->stopped && *r->stopped)) {
        while (f->begun < f->n && f->begun - f->ended < at_once)
            r->ops->act(f->runner, &f->requests[f->begun++]->call);
        if (!loop_once(r->loop))
            return;
    }
}
