#include "io/shell.h"

#include "base/map.h"
#include "io/shell_script.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const int64_t default_grace_ms = 5000, kill_ms = 2000;
enum { max_line = 128 * 1024 - 1 }; /* the remote shell receives the command as one argument (MAX_ARG_STRLEN in execve(2)) */

struct way {
    struct ssh_host *host;
    bool is_used, is_reached; /* a command has needed a login; a login has succeeded */
};

struct shells {
    struct loop *loop;
    struct arena *arena;
    struct ssh *ssh;
    struct map *ways;
    struct shell_job *jobs;
};

struct shell_job {
    struct shells *shells;
    struct shell_job *next, *prev;
    struct arena *arena;
    struct shell_spec spec;
    struct way *way;  /* to spec.node, or NULL */
    const char *line; /* the command for ssh */
    struct process *process;
    struct ssh_request *request;
    bool has_script;    /* the command is started by shell_script_argv */
    bool has_own_login; /* `process` is an ssh process */
    bool is_ready;      /* the script has received permission to start the command */
    bool has_output;    /* the command has written to stderr */
    bool is_signal;     /* the job only sends a signal to another job */
    struct shell_job *target; /* with is_signal: this other job, as long as it exists */
    bool is_signalled;  /* a signal has reached the machine, which explains a missing exit status */
    bool is_broken, timed_out, cancelled;
    long groups[2];
    enum shell_stage stage;
    struct ssh_failure failure; /* with a stage: the reason */
    uint64_t timer;
};

struct shells *shells_new(struct loop *l, const char *folder) {
    struct arena *a = arena_new();
    struct shells *s = arena_new_of(a, struct shells);
    *s = (struct shells){.loop = l, .arena = a, .ssh = ssh_new(l, folder), .ways = map_new(a)};
    return s;
}

void shells_free(struct shells *s) {
    while (s->jobs)
        shell_drop(s->jobs);
    ssh_free(s->ssh);
    arena_free(s->arena);
}

struct ssh *shells_ssh(const struct shells *s) {
    return s->ssh;
}

void shells_add(struct shells *s, const char *node, struct ssh_host *host) {
    if (map_get(s->ways, node))
        return;
    struct way *w = arena_new_of(s->arena, struct way);
    w->host = host;
    map_put(s->ways, node, w);
}

enum shell_kind shells_kind(const struct shells *s, const char *node) {
    const struct way *w = map_get(s->ways, node);
    return !w ? SHELL_NONE : w->host ? SHELL_SSH : SHELL_LOCAL;
}

const struct ssh_failure *shells_failure(const struct shells *s, const char *node) {
    const struct way *w = map_get(s->ways, node);
    return w && w->host ? ssh_host_failure(w->host) : NULL;
}

enum shell_contact shells_contact(const struct shells *s, const char *node) {
    const struct way *w = map_get(s->ways, node);
    return !w || !w->is_used ? SHELL_UNTRIED : w->is_reached ? SHELL_REACHED : SHELL_UNREACHED;
}

const char *shell_stage_name(enum shell_stage stage) {
    static const char *const names[] = {NULL, "connect", "become", "start"};
    return names[stage];
}

/* ---- the end of a job ---- */

static void stop_work(struct shell_job *j) {
    if (j->request)
        ssh_drop(j->request);
    if (j->process)
        process_drop(j->process);
    j->request = NULL;
    j->process = NULL;
    loop_timer_stop(j->shells->loop, j->timer);
}

void shell_drop(struct shell_job *j) {
    stop_work(j);
    for (struct shell_job *k = j->timed_out || j->cancelled ? j->shells->jobs : NULL; k; k = k->next)
        if (k->target == j)
            k->target = NULL;
    *(j->prev ? &j->prev->next : &j->shells->jobs) = j->next;
    if (j->next)
        j->next->prev = j->prev;
    arena_free(j->arena);
}

static void finish(struct shell_job *j, const struct process_result *p) {
    struct shell_result r = {.process = *p, .stage = j->stage, .is_broken = j->is_broken && !j->stage};
    stop_work(j);
    if (j->way && j->stage != SHELL_CONNECT && j->way->is_used)
        j->way->is_reached = true;
    if (j->stage) {
        r.process = (struct process_result){.error = j->failure.text, .exit_status = -1, .out = BUF_INIT, .err = BUF_INIT};
        r.cause = j->stage == SHELL_CONNECT ? j->failure.cause : SSH_OK;
    }
    r.process.timed_out |= j->timed_out;
    r.process.cancelled |= j->cancelled;
    if (r.is_broken)
        r.process.exit_status = 255; /* as ssh reports it */
    if (j->spec.done)
        j->spec.done(j->spec.process.ud, &r);
    shell_drop(j);
}

static void set_failure(struct shell_job *j, enum shell_stage stage, const char *text) {
    j->stage = stage;
    j->failure.cause = SSH_OTHER;
    snprintf(j->failure.text, sizeof j->failure.text, "%s", text);
}

static void finish_without_output(void *ud) {
    finish(ud, &(struct process_result){.exit_status = -1, .out = BUF_INIT, .err = BUF_INIT});
}

static void fail_soon(struct shell_job *j, enum shell_stage stage, const char *text) {
    stop_work(j);
    set_failure(j, stage, text);
    j->timer = loop_timer(j->shells->loop, 0, finish_without_output, j);
}

static const char *last_line(struct arena *a, const struct buf *b) {
    size_t end = b->len;
    while (end && strchr(" \r\n", b->data[end - 1]))
        end--;
    size_t start = end;
    while (start && b->data[start - 1] != '\n')
        start--;
    return arena_strndup(a, b->data + start, end - start);
}

/* The script has ended before it was ready. */
static void explain_early_end(struct shell_job *j, const struct process_result *r) {
    const char *said = last_line(j->arena, r->err.len ? &r->err : &r->out);
    if (j->has_own_login && r->exit_status == 255) {
        const struct ssh_failure f = ssh_failure_of(r->err.data);
        j->stage = SHELL_CONNECT;
        j->failure = *f.text ? f : j->failure;
    } else if (j->is_broken) {
        set_failure(j, SHELL_CONNECT, "ssh: the connection was closed after the login");
    } else if (j->spec.become) {
        set_failure(j, SHELL_BECOME, arena_printf(j->arena, "sudo -n -u %s failed%s%s", j->spec.become, *said ? ": " : "", said));
    } else {
        set_failure(j, SHELL_START,
                    arena_printf(j->arena, "the user's shell ended with status %d%s%s", r->exit_status, *said ? ": " : "", said));
    }
}

static void on_process_end(void *ud, const struct process_result *r) {
    struct shell_job *j = ud;
    j->process = NULL;
    if (r->error)
        set_failure(j, SHELL_START, r->error);
    else if (j->has_script && !j->is_ready)
        explain_early_end(j, r);
    else if (j->has_own_login && !j->is_signalled && (r->exit_status == 255 || r->signal)) /* ssh(1), EXIT STATUS */
        j->is_broken = true;
    finish(j, r);
}

static void on_line(void *ud, bool is_err, const char *line, size_t len) {
    struct shell_job *j = ud;
    if (is_err && j->has_script && !j->is_ready) { /* earlier lines come from the login shell or from sudo */
        j->is_ready = sscanf(line, SHELL_READY "%9ld %9ld", &j->groups[0], &j->groups[1]) == 2;
        if (j->is_ready && j->target)
            j->target->is_signalled = true;
        if (j->is_ready)
            process_release_input(j->process);
    } else if (is_err && j->has_script && !j->has_output && !strncmp(line, SHELL_FAILED, strlen(SHELL_FAILED))) {
        set_failure(j, SHELL_START, line + strlen(SHELL_FAILED));
    } else {
        j->has_output |= is_err;
        if (j->spec.process.line && !j->stage)
            j->spec.process.line(j->spec.process.ud, is_err, line, len);
    }
}

/* ---- ending a command ---- */

static void send_signal(struct shell_job *j, const char *name) {
    struct buf script = BUF_INIT;
    for (int i = 0; i < 2; i++)
        if (j->groups[i] > 1) /* `kill -1` would reach all processes */
            buf_printf(&script, "kill -%s -%ld; ", name, j->groups[i]);
    const char *const argv[] = {"sh", "-c", script.data, NULL};
    const struct shell_spec spec = {
        .host = j->spec.host, .become = j->spec.become, .process = {.argv = argv, .timeout_ms = 30 * 1000}};
    struct shell_job *sender = shell_start(j->shells, &spec);
    sender->is_signal = true;
    sender->target = j;
    buf_done(&script);
}

static void give_up(void *ud) {
    struct shell_job *j = ud;
    j->is_broken = true;
    finish_without_output(j);
}

static void on_grace_end(void *ud) {
    struct shell_job *j = ud;
    send_signal(j, "KILL");
    j->timer = loop_timer(j->shells->loop, kill_ms, give_up, j);
}

static void end_command(struct shell_job *j) {
    loop_timer_stop(j->shells->loop, j->timer);
    if (!j->is_ready || j->is_signal) {
        fail_soon(j, j->spec.host && !j->process ? SHELL_CONNECT : SHELL_START,
                  j->cancelled   ? "it was cancelled"
                  : j->spec.host ? "ssh was not ready before the timeout"
                                 : "sudo was not ready before the timeout");
        return;
    }
    send_signal(j, "TERM");
    j->timer =
        loop_timer(j->shells->loop, j->spec.process.grace_ms ? j->spec.process.grace_ms : default_grace_ms, on_grace_end, j);
}

static void on_timeout(void *ud) {
    struct shell_job *j = ud;
    j->timed_out = true;
    end_command(j);
}

void shell_cancel(struct shell_job *j) {
    if (j->cancelled || j->timed_out || j->stage)
        return;
    if (!j->has_script) {
        if (j->process)
            process_cancel(j->process);
        return;
    }
    j->cancelled = true;
    end_command(j);
}

/* ---- starting ---- */

static struct process_spec process_of(struct shell_job *j, const char *const *argv) {
    struct process_spec p = j->spec.process;
    p.argv = argv;
    p.line = j->has_script || p.line ? on_line : NULL;
    p.done = on_process_end;
    p.ud = j;
    return p;
}

static bool open_streams(void *ud, int fds[3]) {
    struct shell_job *j = ud;
    const struct process_spec spec = process_of(j, NULL);
    j->process = process_open_streams(j->shells->loop, &spec, fds);
    if (fds[0] < 0)
        j->request = NULL;
    return fds[0] >= 0;
}

static void on_ssh_end(void *ud, const struct ssh_result *r) {
    struct shell_job *j = ud;
    j->request = NULL;
    if (!r->failure) {
        j->is_broken = r->exit_status < 0 && !j->is_signalled;
        process_set_ended(j->process, r->exit_status < 0 ? 128 + SIGTERM : r->exit_status);
        return;
    }
    j->failure = *r->failure;
    if (r->failure->is_recognized || j->process) {
        j->stage = SHELL_CONNECT;
        finish_without_output(j);
        return;
    }
    /* The program `ssh` may be a wrapper that cannot share a connection. */
    const struct process_spec spec = process_of(j, ssh_host_argv(j->spec.host, j->line, j->arena));
    j->has_own_login = true;
    j->process = process_start(j->shells->loop, &spec);
}

static const char *copy_text(struct arena *a, const char *s) {
    return s ? arena_strdup(a, s) : NULL;
}

/* Moves the environment and the working directory into the input. */
static bool prepare_input(struct shell_job *j) {
    struct process_spec *p = &j->spec.process;
    struct buf first = BUF_INIT;
    const bool ok = shell_script_input(&first, p->env, p->cwd);
    char *input = arena_alloc(j->arena, first.len + p->input_len + 1);
    memcpy(input, first.data, first.len);
    if (p->input_len)
        memcpy(input + first.len, p->input, p->input_len);
    *p = (struct process_spec){.input = input, .input_len = first.len + p->input_len, .holds_input = true,
                               .in_path = copy_text(j->arena, p->in_path), .out_path = copy_text(j->arena, p->out_path),
                               .max_output = p->max_output, .grace_ms = p->grace_ms, .line = p->line, .ud = p->ud};
    if (first.len)
        explicit_bzero(first.data, first.len);
    buf_done(&first);
    return ok;
}

static void start_script(struct shell_job *j) {
    const char *const *argv = shell_script_argv(j->arena, j->spec.process.argv, j->spec.become);
    if (j->spec.process.timeout_ms > 0)
        j->timer = loop_timer(j->shells->loop, j->spec.process.timeout_ms, on_timeout, j);
    j->line = shell_line(j->arena, argv);
    if (!prepare_input(j)) {
        fail_soon(j, SHELL_START, "the name of a variable in its environment must consist of letters, digits and '_'");
    } else if (!j->spec.host) {
        const struct process_spec spec = process_of(j, argv);
        j->process = process_start(j->shells->loop, &spec);
    } else if (strlen(j->line) > max_line) {
        fail_soon(j, SHELL_START, "its arguments are longer than 128 KiB. Pass long texts in stdin");
    } else {
        if (j->way)
            j->way->is_used = true;
        j->request = ssh_start(j->spec.host,
                               &(struct ssh_spec){.command = j->line, .open_streams = open_streams, .done = on_ssh_end, .ud = j});
    }
}

struct shell_job *shell_start(struct shells *s, const struct shell_spec *spec) {
    struct arena *a = arena_new();
    struct shell_job *j = arena_new_of(a, struct shell_job);
    struct way *w = spec->node ? map_get(s->ways, spec->node) : NULL;
    *j = (struct shell_job){.shells = s, .next = s->jobs, .arena = a, .spec = *spec, .way = w};
    if (s->jobs)
        s->jobs->prev = j;
    s->jobs = j;
    j->spec.host = w ? w->host : spec->host;
    j->spec.become = copy_text(a, spec->become);
    j->has_script = j->spec.host || spec->become;
    if (spec->node && !w) {
        fail_soon(j, SHELL_START, "the site has no way to run commands on this node. Add the key 'ssh' to the node");
    } else if (j->has_script) {
        arena_wipe(a);
        start_script(j);
    } else {
        const struct process_spec plain = process_of(j, spec->process.argv);
        j->process = process_start(s->loop, &plain);
    }
    return j;
}
