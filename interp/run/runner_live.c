#include "run/runner.h"

#include "base/clock.h"
#include "base/map.h"
#include "base/redact.h"
#include "io/process.h"
#include "runbook/probe_schema.h"
#include "value/json.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

static const size_t max_message = 400; /* maximum bytes of a command's last output line in a message */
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
    struct probe *p = mem_alloc(sizeof *p);
    p->call = *call;
    const int64_t timeout = call->timeout_ms ? call->timeout_ms : duration_or(val_get_str(call->def->decl, "timeout", NULL), probe_timeout_ms);
    const struct task_spec spec = {.world = lr->world, .def = call->def, .with = call->with, .rights = TASK_READ, .hooks = call->hooks,
                                   .timeout_ms = timeout, .done = probe_done, .ud = p};
    task_start(&spec);
}

/* ---- actions and commands ---- */

struct act {
    struct live_runner *runner;
    struct act_call call;
    struct task *task;
    struct process *process;
    bool over_ssh;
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
    act->call.done(act->call.ud, outcome, outcome == OUT_OK ? r->value : NULL, r->message);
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

static const char *last_words(struct arena *a, const struct buf *said) {
    struct buf masked = BUF_INIT, *b = &masked;
    redact_text(said->data, said->len, &masked); /* mask secrets first, because masking cannot find a truncated secret */
    size_t end = b->len;
    while (end && (b->data[end - 1] == '\n' || b->data[end - 1] == ' '))
        end--;
    size_t start = end > max_message ? end - max_message : 0;
    for (size_t i = end; i > start; i--)
        if (b->data[i - 1] == '\n') {
            start = i;
            break;
        }
    const char *words = arena_strndup(a, b->data + start, end - start);
    buf_done(&masked);
    return words;
}

/* If quorate did not keep the whole output of a command, adds a line to the log and returns an unobserved value. A step that reads this output then fails,
 * so no step uses truncated output. Otherwise returns NULL. */
static const struct val *cut_output(struct act *act, struct arena *a, const char *program, const char *what, const struct buf *b, int read_errno) {
    if (!b->over)
        return NULL;
    const char *cause = read_errno ? arena_printf(a, "quorate could not read all of it (%s)", strerror(read_errno))
                                   : "quorate keeps at most 1 MiB of it. Write it to a file, or make the command print less";
    const char *why = arena_printf(a, "the %s of %s is incomplete: %s", what, program, cause);
    act->call.log(act->call.ud, why);
    return val_unobserved(a, why);
}

static void command_done(void *ud, const struct process_result *r) {
    struct act *act = ud;
    struct arena *a = arena_new();
    const char *node = command_node(act->call.with);
    const char *program = val_cstr(val_at(command_words(act->call.with), 0));
    program = node ? arena_printf(a, "%s on %s", program, node) : program;
    struct val *out = val_map_new(a);
    const struct val *cut = cut_output(act, a, program, "output", &r->out, r->out_errno);
    val_map_set(a, out, "stdout", cut ? cut : val_strn(a, r->out.data, r->out.len));
    if (cut)
        val_map_set(a, out, "value", cut);
    cut = cut_output(act, a, program, "error output", &r->err, r->err_errno);
    val_map_set(a, out, "stderr", cut ? cut : val_strn(a, r->err.data, r->err.len));
    val_map_set(a, out, "status", val_int(a, r->exit_status));
    const struct val *value = NULL;
    if (r->out.len && !r->out.over && json_parse(a, "stdout", r->out.data, r->out.len, &value, err_new(a)))
        val_map_set(a, out, "value", value);
    enum outcome outcome = OUT_OK;
    const char *message = NULL;
    if (r->error) {
        outcome = OUT_FAILED;
        message = arena_printf(a, "%s could not be started: %s", program, r->error);
    } else if (r->timed_out || r->cancelled) {
        outcome = OUT_UNKNOWN;
        message = arena_printf(a, r->timed_out ? "%s timed out, so quorate ended it" : "%s was cancelled", program);
    } else if (act->over_ssh && r->exit_status == 255) {
        outcome = OUT_UNKNOWN; /* ssh exits with 255 if the connection failed, or if the command itself exited with 255 (ssh(1), EXIT STATUS) */
        message =
            arena_printf(a, "ssh to %s ended with status 255, so the outcome of %s is unknown: %s", node, program, last_words(a, &r->err));
    } else if (r->signal || r->exit_status) {
        outcome = OUT_FAILED;
        const char *words = last_words(a, r->err.len ? &r->err : &r->out);
        message = r->signal ? arena_printf(a, "%s was ended by signal %d", program, r->signal)
                            : arena_printf(a, "%s ended with status %d%s%s", program, r->exit_status, *words ? ": " : "", words);
    }
    act->call.done(act->call.ud, outcome, outcome == OUT_UNKNOWN ? NULL : out, message);
    arena_free(a);
    act_over(act);
}

static void refuse(void *ud) {
    struct act *act = ud;
    const char *lost = act->runner->world->lock ? engine_lock_lost(act->runner->world->lock) : NULL;
    const char *why = lost             ? lost
                      : act->cancelled ? "the action was cancelled before it began"
                                       : "an argument of the command is not text, or contains a NUL byte";
    act->call.done(act->call.ud, act->call.stopped ? OUT_SKIPPED : OUT_FAILED, NULL, why);
    act_over(act);
}

static void refuse_node(void *ud) {
    struct act *act = ud;
    struct arena *a = arena_new();
    const char *why = arena_printf(a, "the command was not started, because the site has no ssh:// or unix:// endpoint for the node '%s'",
                                   command_node(act->call.with));
    act->call.done(act->call.ud, OUT_FAILED, NULL, why);
    arena_free(a);
    act_over(act);
}

static void refuse_secret(void *ud) {
    struct act *act = ud;
    act->call.done(act->call.ud, OUT_FAILED, NULL, command_tells(act->call.with));
    act_over(act);
}

static void start_command(struct act *act) {
    const struct val *words = command_words(act->call.with);
    const char *node = command_node(act->call.with);
    const size_t n = val_len(words);
    struct engines *engines = act->runner->world->engines;
    struct arena *a = arena_new();
    const char **argv = arena_array(a, const char *, n + 1);
    const bool tells = command_tells(act->call.with) != NULL;
    bool ok = n > 0;
    for (size_t i = 0; i < n; i++) {
        const struct val *v = val_at(words, i);
        struct buf b = BUF_INIT;
        if (v->kind == VAL_STRING) {
            argv[i] = v->string.s;
            ok &= strlen(v->string.s) == v->string.len;
        } else {
            val_show(v, &b, 0);
            argv[i] = arena_strdup(a, b.data);
            ok &= v->kind == VAL_INT || v->kind == VAL_DOUBLE || v->kind == VAL_BOOL;
        }
        buf_done(&b);
    }
    struct loop *loop = act->runner->runner.loop;
    const enum engine_shell shell = node ? engines_shell(engines, node) : SHELL_LOCAL;
    act->over_ssh = shell == SHELL_SSH;
    if (ok && !tells && shell == SHELL_NONE) {
        loop_timer(loop, 0, refuse_node, act);
    } else if (ok && !tells) {
        const struct process_spec spec = {.argv = act->over_ssh ? engines_argv(engines, node, argv, a) : argv,
                                          .timeout_ms = act->call.timeout_ms, .line = command_line, .done = command_done, .ud = act};
        act->process = process_start(loop, &spec);
    } else {
        loop_timer(loop, 0, tells ? refuse_secret : refuse, act);
    }
    arena_free(a);
}

/* Called after the lock was checked again, see engine_lock_sure. */
static void go(void *ud) {
    struct act *act = ud;
    if (act->cancelled || act->call.stopped || engine_lock_lost(act->runner->world->lock))
        refuse(act);
    else
        start_command(act);
}

static void live_act(struct runner *r, const struct act_call *call) {
    struct live_runner *lr = (struct live_runner *)r;
    assert(r->real);
    struct act *act = mem_alloc(sizeof *act);
    *act = (struct act){.runner = lr, .call = *call};
    map_put(lr->acts, call->path, act);
    if (call->stopped || (lr->world->lock && engine_lock_lost(lr->world->lock))) {
        loop_timer(r->loop, 0, refuse, act);
        return;
    }
    if (!call->def) {
        if (!lr->world->lock || engine_lock_sure(lr->world->lock, go, act))
            start_command(act);
        return;
    }
    const enum def_fn fn = call->follow ? FN_FOLLOW : call->put_back ? FN_PUT_BACK : FN_RUN;
    const struct task_spec spec = {.world = lr->world, .def = call->def, .fn = fn, .with = call->with,
                                   .rights = TASK_CHANGE, .hooks = val_get(call->step->in->doc, "hooks"), .step = call->path,
                                   .attempt = call->attempt, .timeout_ms = call->timeout_ms, .log = act_log, .done = task_done, .ud = act};
    act->task = task_start(&spec);
}

static void live_cancel(struct runner *r, const char *path) {
    struct live_runner *lr = (struct live_runner *)r;
    void *p = map_get(lr->acts, path);
    struct act *act = p != lr ? p : NULL;
    if (act && act->task)
        task_cancel(act->task);
    else if (act && act->process)
        process_cancel(act->process);
    else if (act)
        act->cancelled = true;
}

static void live_stop(struct runner *r, const char *path) {
    struct live_runner *lr = (struct live_runner *)r;
    void *p = map_get(lr->acts, path);
    struct act *act = p != lr ? p : NULL;
    if (!act || act->process || act->call.follow || act->call.put_back)
        return;
    if (act->task)
        task_stop(act->task);
    else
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
    return &lr->runner;
}
