/* task_kit.h: gives the tests of task/ a temporary folder and a test engine, and makes tasks from Lua source text. */
#ifndef TESTS_TASK_KIT_H
#define TESTS_TASK_KIT_H

#include "lua_kit.h"
#include "peer.h"
#include "skip_time.h"
#include "task/task.h"

#include <stdio.h>
#include <unistd.h>

enum { ample_ms = 600 * 1000 }; /* a timeout for tests that are not about time. No task takes that long, even on a busy machine */

struct lab {
    struct kit *k;
    char dir[64], socket[96], runtime[96], file[96];
    struct peer *peer;
    struct clock_virtual virtual;
    struct task_world world;
    /* results of the last task */
    bool over, timed_out, cancelled;
    enum task_outcome outcome;
    const char *value, *message; /* both texts are in the kit's arena */
    char log[1024];
};

static inline int setup_with(void **state, bool is_virtual) {
    struct lab *lab = calloc(1, sizeof *lab);
    void *kit;
    kit_setup(&kit);
    lab->k = kit;
    struct arena *a = lab->k->a;
    strcpy(lab->dir, "/tmp/quorate-task-XXXXXX");
    assert_non_null(mkdtemp(lab->dir));
    snprintf(lab->socket, sizeof lab->socket, "%s/docker.sock", lab->dir);
    snprintf(lab->runtime, sizeof lab->runtime, "%s/run", lab->dir);
    snprintf(lab->file, sizeof lab->file, "%s/file", lab->dir);
    lab->peer = peer_start(lab->socket);
    clock_virtual_init(&lab->virtual, 1000, 1);
    struct task_world *w = &lab->world;
    w->loop = loop_new(is_virtual ? &lab->virtual.base : clock_system());
    w->http = http_new(w->loop);
    w->shells = shells_new(w->loop, lab->runtime);
    w->engines = engines_new(w->loop, w->http, w->shells);
    w->sandbox = lab->k->sandbox;
    const char *way[] = {arena_printf(a, "unix://%s", lab->socket), NULL}, *far[] = {"tcp://127.0.0.1:1", NULL};
    engines_add(w->engines, &(struct engine_spec){.name = "node1", .endpoints = way});
    engines_add(w->engines, &(struct engine_spec){.name = "node2", .endpoints = far});
    w->nodes = kit_json(lab->k, "{\"node1\":{\"address\":\"10.0.0.1\"},\"node2\":{\"address\":\"10.0.0.2\"}}");
    w->run = kit_json(lab->k, "{\"id\":\"r1\"}");
    *state = lab;
    return 0;
}

static inline int real(void **state) {
    return setup_with(state, false);
}

static inline int rehearsed(void **state) {
    return setup_with(state, true);
}

static inline int teardown(void **state) {
    struct lab *lab = *state;
    engines_free(lab->world.engines);
    shells_free(lab->world.shells);
    http_free(lab->world.http);
    loop_free(lab->world.loop);
    peer_stop(lab->peer);
    unlink(lab->file);
    rmdir(lab->dir);
    void *kit = lab->k;
    kit_teardown(&kit);
    free(lab);
    return 0;
}

static inline void on_log(void *ud, const char *line) {
    struct lab *lab = ud;
    const size_t n = strlen(lab->log);
    snprintf(lab->log + n, sizeof lab->log - n, "%s|", line);
}

static inline void on_done(void *ud, const struct task_result *r) {
    struct lab *lab = ud;
    assert_false(lab->over);
    lab->over = true;
    lab->outcome = r->outcome;
    lab->timed_out = r->timed_out;
    lab->cancelled = r->cancelled;
    lab->value = r->outcome == TASK_OK ? kit_text(lab->k, r->value) : NULL;
    lab->message = r->message ? arena_strdup(lab->k->a, r->message) : NULL;
}

static inline struct task *begin(struct lab *lab, enum task_rights rights, const char *body, const struct val *with, int64_t timeout_ms) {
    struct kit *k = lab->k;
    const char *probe = rights == TASK_READ ? "schema = {}," : "";
    kit_file(k, "stdlib/t/x.lua", arena_printf(k->a, "return %s { summary = 's', %s run = function(ctx, with)\n%s\nend }",
                                               rights == TASK_READ ? "probe" : "action", probe, body));
    kit_library(k);
    const struct def *d = library_get(k->lib, "t.x", rights == TASK_READ ? DEF_PROBE : DEF_ACTION, mark_none(), k->err);
    if (!d)
        fail_msg("%s", kit_errors(k));
    lab->over = false;
    const struct task_spec spec = {.world = &lab->world, .def = d, .with = with, .rights = rights, .timeout_ms = timeout_ms, .log = on_log,
                                   .done = on_done, .ud = lab};
    return task_start(&spec);
}

static inline void finish(struct lab *lab) {
    while (!lab->over)
        assert_true(loop_once(lab->world.loop));
}

static inline void act(struct lab *lab, const char *body) {
    begin(lab, TASK_CHANGE, body, NULL, loop_is_virtual(lab->world.loop) ? 0 : ample_ms);
    finish(lab);
}

static inline void wait_for_requests(struct lab *lab, int n) {
    while (peer_requests(lab->peer) < n)
        turn_briefly(lab->world.loop);
}

/* Runs an action. After the engine has read `requests` requests, the function skips 60 s. The task or one of its calls then times out. */
static inline void act_until_timeout(struct lab *lab, const char *body, int64_t timeout_ms, int requests) {
    begin(lab, TASK_CHANGE, body, NULL, timeout_ms);
    wait_for_requests(lab, requests);
    assert_false(lab->over);
    skip_seconds(60);
    finish(lab);
}

static inline void probe(struct lab *lab, const char *body) {
    begin(lab, TASK_READ, body, NULL, ample_ms);
    finish(lab);
}

static inline void assert_value(const struct lab *lab, const char *json) {
    if (lab->outcome != TASK_OK)
        fail_msg("the task failed: %s", lab->message);
    assert_string_equal(lab->value, json);
}

#define REAL(name) cmocka_unit_test_setup_teardown(name, real, teardown)
#define REHEARSED(name) cmocka_unit_test_setup_teardown(name, rehearsed, teardown)

#endif
