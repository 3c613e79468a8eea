#include "io/shell/job.h"

#include "io/shell/script.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

static const int64_t kill_ms = 3000; /* for the end of the group after KILL */

static void end_command(struct shell_job *j);

/* ---- the end of a job ---- */

static void stop_work(struct shell_job *j) {
    folder_wait_stop(&j->wait);
    session_drop(&j->session);
    session_drop(&j->stopper);
    loop_timer_stop(j->shells->loop, j->timer);
    loop_timer_stop(j->shells->loop, j->deadline);
    j->phase = PHASE_OVER;
}

void shell_drop(struct shell_job *j) {
    stop_work(j);
    if (j->process)
        process_drop(j->process);
    if (j->file >= 0)
        close(j->file);
    capture_free(&j->streams[0].output);
    capture_free(&j->streams[1].output);
    *(j->prev ? &j->prev->next : &j->shells->jobs) = j->next;
    if (j->next)
        j->next->prev = j->prev;
    arena_free(j->arena);
}

void job_report(void *ud) {
    struct shell_job *j = ud;
    if (j->spec.done)
        j->spec.done(j->spec.process.ud, &j->result);
    shell_drop(j);
}

void job_fail(struct shell_job *j, enum shell_stage stage, const char *text) {
    stop_work(j);
    j->result.stage = stage;
    j->result.cause = stage != SHELL_CONNECT ? SSH_OK : j->failure.cause ? j->failure.cause : SSH_OTHER;
    j->result.process.error = arena_strdup(j->arena, text);
    after(j, 0, job_report);
}

static const char *unknown_of(const struct shell_job *j) {
    const char *machine = machine_of(j);
    if (j->spec.process.in_path && has_status(j))
        return arena_printf(j->arena, "the connection to %s broke while the command read its input", machine);
    if (j->has_rebooted)
        return arena_printf(j->arena, "%s has restarted before the command had ended", machine);
    if (state_is(j, "stopped") && j->is_stopping && !j->is_group_gone)
        return "an earlier process of quorate has tried to end it";
    if (state_is(j, "stopped"))
        return "an earlier process of quorate has ended it";
    if (state_is(j, "killed"))
        return arena_printf(j->arena, "a signal on %s has ended it (logind does this after a broken connection if "
                                      "logind.conf has KillUserProcesses=yes)", machine);
    if (state_is(j, "unseen"))
        return arena_printf(j->arena, "it has no exit status, and it began in another PID namespace of %s", machine);
    if (state_is(j, "lost"))
        return arena_printf(j->arena, "its receipt in %s on %s is lost", j->receipt.folder, machine);
    if (state_is(j, "foreign"))
        return arena_printf(j->arena, "its receipt in %s on %s belongs to another user", j->receipt.folder, machine);
    if (j->state)
        return "its processes are gone, and have left no exit status";
    if (j->connect_until && j->failure.cause)
        return arena_printf(j->arena, "quorate cannot connect to %s (%s)", machine, j->failure.text);
    return j->way->host ? arena_printf(j->arena, "the ssh connection to %s broke after the start", machine)
                        : "the shell that started it has ended";
}

static int status_of(const struct shell_job *j) {
    return (int)strtol(j->state, NULL, 10);
}

/* A shutdown ends commands with signals, so such a status is not their own. */
static bool has_own_status(const struct shell_job *j) {
    const bool is_signal = has_status(j) && status_of(j) > 128;
    return has_status(j) && !(j->has_rebooted && is_signal) && !(j->was_followed && j->spec.process.in_path) &&
           (j->receipt.folder || !j->is_stopping);
}

static bool may_still_run(const struct shell_job *j) {
    if (j->is_stopping)
        return !j->is_group_gone;
    const bool is_hidden = state_is(j, "foreign") || state_is(j, "unseen");
    return j->receipt.folder && (!j->state || is_hidden || (state_is(j, "lost") && !j->has_rebooted));
}

static void finish(void *ud) {
    struct shell_job *j = ud;
    struct process_result *r = &j->result.process;
    if (r->error) {
        job_fail(j, SHELL_START, r->error);
        return;
    }
    stop_work(j);
    if (has_own_status(j)) {
        r->exit_status = status_of(j);
        r->timed_out = r->cancelled = false;
    } else if (j->is_group_gone && is_ending(j)) {
        r->exit_status = 128 + SIGTERM;
    } else {
        j->result.is_broken = true;
        j->result.why_broken = unknown_of(j);
        r->exit_status = 255; /* as ssh reports it */
        if (j->spec.keeper && may_still_run(j))
            j->spec.keeper->may_run = true;
    }
    for (struct stream *s = j->streams; s < j->streams + 2; s++) {
        if (!s->is_complete && !s->output.text.over && has_own_status(j))
            capture_lose(&s->output, ENODATA);
        capture_flush(&s->output);
    }
    r->out = j->streams[0].output.text;
    r->err = j->streams[1].output.text;
    r->out_errno = j->streams[0].output.lost_errno;
    r->err_errno = j->streams[1].output.lost_errno;
    after(j, 0, job_report);
}

void job_conclude(void *ud) {
    struct shell_job *j = ud;
    session_drop(&j->session);
    if (state_is(j, "stopped") && !j->is_stopping)
        end_command(j); /* an earlier process may have sent only TERM */
    else if (!j->is_stopping || j->is_group_gone || has_own_status(j))
        finish(j);
}

/* ---- ending a command ---- */

static void on_stopper_word(void *ud, bool is_err, const char *word, const char *rest) {
    (void)is_err, (void)word;
    struct shell_job *j = ud;
    j->is_group_gone = !strcmp(rest, "stopped");
    j->is_stopping = j->is_group_gone;
    if (j->is_group_gone) {
        after(j, j->session ? linger_ms : 0, finish);
    } else { /* the command has ended before the signal, but its session may hang */
        j->state = arena_strdup(j->arena, rest);
        after(j, 0, job_follow);
    }
}

static void on_stopper_end(void *ud, const struct session_end *end) {
    (void)end;
    ((struct shell_job *)ud)->stopper = NULL;
}

void job_send_signal(struct shell_job *j, const char *signal, int64_t wait_ms) {
    if (!j->receipt.folder && !j->has_begun)
        return; /* the process group is not known yet */
    session_stop_sharing(j->session); /* the signal could reach the next command */
    struct arena *a = arena_new();
    const char *call = arena_printf(a, "q_stop %s %d", signal, (int)(wait_ms / 100));
    const struct session_spec spec = {.way = j->way, .become = j->spec.become, .id = j->receipt.id,
                                      .request = shell_script_call(a, &j->receipt, j->group, call),
                                      .label = j->spec.process.argv, .on_word = on_stopper_word, .on_end = on_stopper_end,
                                      .ud = j};
    session_drop(&j->stopper);
    j->stopper = session_start(j->shells, &spec);
    arena_free(a);
}

static void on_grace_end(void *ud) {
    struct shell_job *j = ud;
    if (j->is_stopping && !j->is_group_gone)
        job_send_signal(j, "KILL", kill_ms);
    j->deadline = loop_timer(j->shells->loop, kill_ms, finish, j);
}

static bool may_have_started(const struct shell_job *j) {
    return j->process || (j->phase == PHASE_STARTING && j->session ? session_has_sent(j->session) : j->phase >= PHASE_STARTING);
}

static void end_command(struct shell_job *j) {
    loop_timer_stop(j->shells->loop, j->deadline);
    if (may_have_started(j)) {
        j->is_stopping = !has_status(j);
        if (j->is_stopping)
            job_send_signal(j, "TERM", j->spec.process.grace_ms);
        j->deadline = loop_timer(j->shells->loop, j->spec.process.grace_ms, on_grace_end, j);
    } else if (j->phase != PHASE_RECORDING) { /* otherwise shell_permit ends the job */
        const bool is_connecting = j->way->host && !(j->session && session_is_logged_in(j->session));
        const char *late = j->way->host ? "ssh was not ready before the timeout" : "its shell was not ready before the timeout";
        late = j->connect_until ? j->failure.text : late;
        job_fail(j, is_connecting ? SHELL_CONNECT : SHELL_START, j->result.process.cancelled ? "it was cancelled" : late);
    }
}

void job_time_out(void *ud) {
    struct shell_job *j = ud;
    j->result.process.timed_out = true;
    end_command(j);
}

void shell_cancel(struct shell_job *j) {
    if (j->process) {
        process_cancel(j->process);
    } else if (!is_ending(j) && j->phase != PHASE_OVER) {
        j->result.process.cancelled = true;
        end_command(j);
    }
}

bool shell_cancel_unstarted(struct shell_job *j) {
    if (may_have_started(j) || is_ending(j))
        return false;
    shell_cancel(j);
    return true;
}
