/* job.h: shared declarations of shell.c, which starts and follows a command, and end.c, which ends it and decides on
 * its result. */
#ifndef IO_SHELL_JOB_H
#define IO_SHELL_JOB_H

#include "io/shell/shell_priv.h"

#include <string.h>

enum { linger_ms = 300 }; /* for the end of a session that has nothing more to say */

enum phase { PHASE_PREPARING, PHASE_RECORDING, PHASE_STARTING, PHASE_FOLLOWING, PHASE_OVER };

struct stream {
    struct capture output;
    size_t taken, at; /* the bytes that the job has, and the bytes that the present session has sent */
    bool is_complete;
};

struct shell_job {
    struct shells *shells;
    struct shell_job *next, *prev;
    struct arena *arena;
    struct shell_spec spec;
    struct way *way;
    struct process *process; /* a command on this machine that needs no shell */
    enum phase phase;
    struct folder_wait wait;
    struct receipt receipt;
    struct shell_session *session, *stopper;
    struct stream streams[2];
    int file;          /* for out_path, or -1 */
    long group;        /* 0: not known */
    const char *state; /* the exit status, or a word of node.sh. NULL: the command may be running */
    bool has_begun;    /* node.sh has read the request for the start */
    bool is_stale, has_rebooted, is_stopping, is_group_gone;
    bool was_cut;      /* a connection has broken since the start */
    bool was_followed; /* the session of the start has ended before the command */
    int false_starts;  /* starts that have failed although the connection worked */
    int cut_starts;    /* starts that a broken connection has prevented */
    int64_t timeout_ms;
    int64_t connect_until; /* 0: the connection is not broken */
    struct shell_result result;
    struct ssh_failure failure;
    uint64_t timer, deadline;
};

static inline void after(struct shell_job *j, int64_t ms, loop_fn *fn) {
    loop_timer_stop(j->shells->loop, j->timer);
    j->timer = loop_timer(j->shells->loop, ms, fn, j);
}

static inline const char *machine_of(const struct shell_job *j) {
    return j->spec.node ? j->spec.node : "this machine";
}

static inline bool is_ending(const struct shell_job *j) {
    return j->result.process.timed_out || j->result.process.cancelled;
}

static inline bool has_status(const struct shell_job *j) {
    return j->state && *j->state >= '0' && *j->state <= '9';
}

static inline bool state_is(const struct shell_job *j, const char *word) {
    return j->state && !strcmp(j->state, word);
}

/* ---- shell.c ---- */

void job_follow(void *job);

/* ---- end.c ---- */

void job_report(void *job); /* calls `done`, and frees the job */
void job_fail(struct shell_job *j, enum shell_stage stage, const char *text); /* the command has certainly not started */
/* The command's session has nothing more to say. After a signal, the job also waits for the end of the process group. */
void job_conclude(void *job);
void job_time_out(void *job);
void job_send_signal(struct shell_job *j, const char *signal, int64_t wait_ms);

#endif
