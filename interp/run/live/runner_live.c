#include "run/runner.h"

#include "base/clock.h"
#include "base/map.h"
#include "run/live/command_live.h"
#include "runbook/script.h"
#include "runbook/probe_schema.h"
#include "runbook/typed_paths.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

static const int64_t probe_timeout_ms = 120 * 1000; /* for a probe that declares no `timeout` */

struct live_runner {
    struct runner runner;
    const struct task_world *world;
    struct map *acts; /* path → struct act *. For a finished action, the value is the address of the runner */
};

/* ---- probes ---- */

struct probe {
    struct probe_call call;
};

static void probe_done(void *ud, const struct task_result *r) {
    struct probe *p = ud;
    struct arena *a = arena_new();
    const char *message = r->message;
    bool ok = r->outcome == TASK_OK;
    const struct val *schema = val_get(p->call.def->decl, "schema");
    if (ok && schema && !probe_schema_fits(a, schema, r->value, &message)) {
        message = arena_printf(a, "the result of the probe %s does not match its schema: %s", p->call.def->name, message);
        ok = false;
    }
    p->call.done(p->call.ud, ok, r->value, message);
    arena_free(a);
    free(p);
}

static void live_probe(struct runner *r, const struct probe_call *call) {
    struct live_runner *lr = (struct live_runner *)r;
    if (call->cluster) {
        runner_ask_members(r, call);
        return;
    }
    if (call->reading) {
        runner_read(r, lr->world->sandbox, call);
        return;
    }
    struct probe *p = mem_alloc(sizeof *p);
    p->call = *call;
    const int64_t timeout = call->timeout_ms ? call->timeout_ms : duration_or(val_get_str(call->def->decl, "timeout", NULL), probe_timeout_ms);
    const struct task_spec spec = {.world = lr->world, .def = call->def, .with = call->with, .rights = TASK_READ, .hooks = call->hooks,
                                   .secret = call->step && call->step->secret, .timeout_ms = timeout,
                                   .done = probe_done, .ud = p};
    task_start(&spec);
}

/* ---- actions and commands ---- */

struct act {
    struct live_runner *runner;
    struct act_call call;
    struct task *task;
    struct shell_job *job;
    const char *refusal; /* why the command must not start */
    bool cancelled; /* the action was cancelled before its task or process was started */
};

static void act_over(struct act *act) {
    map_put(act->runner->acts, act->call.path, act->runner);
    free(act);
}

static void act_log(void *ud, const char *line) {
    struct act *act = ud;
    act->call.log(act->call.ud, line);
}

static void task_done(void *ud, const struct task_result *r) {
    struct act *act = ud;
    const enum outcome outcome = r->stopped                  ? OUT_SKIPPED
                                 : r->outcome == TASK_OK     ? OUT_OK
                                 : r->outcome == TASK_FAILED ? OUT_FAILED
                                                             : OUT_UNKNOWN;
    act->call.done(act->call.ud, outcome, outcome == OUT_OK || outcome == OUT_FAILED ? r->value : NULL, r->message);
    act_over(act);
}

static void command_line(void *ud, bool is_err, const char *line, size_t len) {
    (void)is_err;
    struct act *act = ud;
    char *s = mem_alloc(len + 1);
    memcpy(s, line, len);
    act->call.log(act->call.ud, s);
    free(s);
}

static void command_done(void *ud, const struct shell_result *r) {
    struct act *act = ud;
    if (r->is_unstarted || (r->stage && act->call.stopped))
        act->call.done(act->call.ud, OUT_SKIPPED, NULL, r->process.error);
    else
        command_report(&act->call, r);
    act_over(act);
}

static void refuse(void *ud) {
    struct act *act = ud;
    const char *lost = act->runner->world->lock ? quorum_lock_lost(act->runner->world->lock) : NULL;
    const char *why = lost ? lost : act->cancelled ? "the action was cancelled before it began" : act->refusal;
    act->call.done(act->call.ud, act->call.stopped ? OUT_SKIPPED : OUT_FAILED, NULL, why);
    act_over(act);
}

static void start_command(struct act *act) {
    struct arena *a = arena_new();
    const bool is_of_site = act->call.step->in && !act->call.step->in->is_shipped;
    struct shell_spec spec = {
        .is_of_site = is_of_site && !act->call.reading,
        .process = {.timeout_ms = act->call.timeout_ms, .line = command_line, .ud = act}, .done = command_done,
        .keeper = act->call.keeper, .attach = act->call.attach, .is_look = act->call.is_look,
        .is_tidy = act->call.is_tidy || (act->call.step->script_file && act->call.step->script_file->is_shipped)};
    if (spec.attach)
        spec.process.cwd = val_get_str(act->call.with, "cwd", NULL);
    else
        act->refusal = command_prepare(a, act->call.with, &spec);
    if (!act->refusal && is_of_site && !spec.attach)
        act->refusal = typed_path_objection(act->call.with);
    if (act->refusal)
        loop_timer(act->runner->runner.loop, 0, refuse, act);
    else
        act->job = shell_start(act->runner->world->shells, &spec);
    arena_free(a);
}

/* Called after the lock was checked again, see quorum_lock_sure. */
static void go(void *ud) {
    struct act *act = ud;
    if (act->cancelled || act->call.stopped || quorum_lock_lost(act->runner->world->lock))
        refuse(act);
    else
        start_command(act);
}

static void live_act(struct runner *r, const struct act_call *call) {
    struct live_runner *lr = (struct live_runner *)r;
    assert(r->real || call->reading);
    struct act *act = mem_alloc(sizeof *act);
    *act = (struct act){.runner = lr, .call = *call};
    map_put(lr->acts, call->path, act);
    if ((call->reading || call->attach) && !call->def) {
        start_command(act);
        return;
    }
    if (r->check_files && !call->put_back)
        act->refusal = r->check_files(r->check_files_ud, call->step, &act->call.with);
    if (act->refusal || call->stopped || (lr->world->lock && quorum_lock_lost(lr->world->lock))) {
        loop_timer(r->loop, 0, refuse, act);
        return;
    }
    if (!call->def) {
        if (!lr->world->lock || quorum_lock_sure(lr->world->lock, go, act))
            start_command(act);
        return;
    }
    const enum def_fn fn = call->follow ? FN_FOLLOW : call->put_back ? FN_PUT_BACK : call->preview ? FN_PREVIEW : FN_RUN;
    const struct task_spec spec = {.world = lr->world, .def = call->def, .fn = fn, .with = act->call.with,
                                   .rights = call->preview ? TASK_READ : TASK_CHANGE,
                                   .hooks = val_get(call->step->in->doc, "hooks"), .step = call->path,
                                   .since = call->since, .secret = call->step->secret, .keeper = call->keeper,
                                   .memory = call->memory,
                                   .attempt = call->attempt, .timeout_ms = call->timeout_ms, .log = act_log, .done = task_done, .ud = act};
    act->task = task_start(&spec);
}

static void live_cancel(struct runner *r, const char *path) {
    struct live_runner *lr = (struct live_runner *)r;
    void *p = map_get(lr->acts, path);
    struct act *act = p != lr ? p : NULL;
    if (act && act->task)
        task_cancel(act->task);
    else if (act && act->job)
        shell_cancel(act->job);
    else if (act)
        act->cancelled = true;
}

static void live_stop(struct runner *r, const char *path) {
    struct live_runner *lr = (struct live_runner *)r;
    void *p = map_get(lr->acts, path);
    struct act *act = p != lr ? p : NULL;
    if (!act || act->call.follow || act->call.put_back)
        return;
    if (act->task)
        task_stop(act->task);
    else if (!act->job || shell_cancel_unstarted(act->job))
        act->call.stopped = true;
}

static void live_close(struct runner *r) {
    (void)r;
}

static const struct runner_ops ops = {.probe = live_probe, .act = live_act, .cancel = live_cancel, .stop = live_stop,
                                      .close = live_close};

struct runner *runner_live(struct arena *a, const struct task_world *world, bool may_change) {
    struct live_runner *lr = arena_new_of(a, struct live_runner);
    *lr = (struct live_runner){.runner = {.ops = &ops, .loop = world->loop, .real = may_change}, .world = world, .acts = map_new(a)};
    lr->runner.shells = may_change ? world->shells : NULL;
    return &lr->runner;
}
