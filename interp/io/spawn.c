#define _GNU_SOURCE /* pipe2, execvpe, environ */
#include "io/spawn.h"

#include "base/arena.h"
#include "value/file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* The ends of the pipes. -1: not open. */
struct pipes {
    int in[2], out[2], err[2], report[2];
    int source;
    bool survives; /* the child may outlive quorate */
};

enum stage { STAGE_STREAMS, STAGE_INPUT, STAGE_OUTPUT, STAGE_FOLDER, STAGE_EXEC };
struct report {
    enum stage stage;
    int error;
};

/* Returns the signals whose disposition can differ from the default. The set has the signals that quorate handles or ignores. The first call also adds the
 * signals that the parent process ignores or that a sanitizer handles. Resetting all signals would need more than 60 system calls for each child. */
static const sigset_t *changed_signals(void) {
    static const int own[] = {SIGABRT, SIGBUS, SIGCHLD, SIGHUP, SIGINT, SIGPIPE, SIGTERM};
    static sigset_t changed;
    static bool known;
    if (known)
        return &changed;
    sigemptyset(&changed);
    for (size_t i = 0; i < sizeof own / sizeof *own; i++)
        sigaddset(&changed, own[i]);
    for (int s = 1; s < NSIG; s++) {
        struct sigaction now;
        if (!sigaction(s, NULL, &now) && now.sa_handler != SIG_DFL)
            sigaddset(&changed, s);
    }
    known = true;
    return &changed;
}

/* Runs in the child between vfork and exec. The child shares the memory of quorate (vfork(2)). So the child must not change this memory, and must not run a
 * signal handler. */
static void child(const struct process_spec *spec, char **env, const struct pipes *ends, pid_t parent, const sigset_t *changed) {
    setpgid(0, 0);
    if (!ends->survives)
        prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (!ends->survives && getppid() != parent)
        _exit(127);
    for (int s = 1; s < NSIG; s++)
        if (sigismember(changed, s) == 1)
            signal(s, SIG_DFL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    struct report r = {.stage = STAGE_STREAMS};
    if (dup2(ends->in[0], 0) >= 0 && dup2(ends->out[1], 1) >= 0 && dup2(ends->err[1], 2) >= 0) {
        r.stage = STAGE_FOLDER;
        if (!spec->cwd || !chdir(spec->cwd)) {
            r.stage = STAGE_EXEC;
            execvpe(spec->argv[0], (char *const *)(uintptr_t)spec->argv, env);
        }
    }
    r.error = errno;
    const ssize_t n = write(ends->report[1], &r, sizeof r);
    (void)n;
    _exit(127);
}

/* Returns the same values as fork. vfork is faster, because it does not copy the page tables of quorate (vfork(2)). */
static pid_t start_child(const struct process_spec *spec, char **env, const struct pipes *ends) {
    const sigset_t *changed = changed_signals();
    const pid_t parent = getpid();
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const pid_t pid = vfork(); /* NOLINT(clang-analyzer-security.insecureAPI.vfork): posix_spawn cannot set PR_SET_PDEATHSIG */
    if (!pid)
        child(spec, env, ends, parent, changed); /* NOLINT(clang-analyzer-unix.Vfork): all signals are blocked, and `child` never returns */
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return pid;
}

static char **environment(struct arena *a, const char *const *more) {
    size_t n = 0, m = 0;
    while (environ[n])
        n++;
    while (more && more[m])
        m++;
    char **env = arena_array(a, char *, n + m + 1);
    size_t k = 0;
    for (size_t i = 0; i < n; i++) {
        const size_t len = strcspn(environ[i], "=") + 1;
        bool replaced = false;
        for (size_t j = 0; j < m; j++)
            replaced |= !strncmp(more[j], environ[i], len);
        if (!replaced)
            env[k++] = environ[i];
    }
    for (size_t j = 0; j < m; j++)
        env[k++] = (char *)(uintptr_t)more[j];
    return env;
}

static void close_end(int *fd) {
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static void close_pipes(struct pipes *ends) {
    int *const all[] = {&ends->in[0], &ends->in[1], &ends->out[0], &ends->out[1], &ends->err[0], &ends->err[1], &ends->report[0], &ends->report[1],
                        &ends->source};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        close_end(all[i]);
}

/* Moves a descriptor to a number above 2. If quorate was started with a closed standard stream, a pipe could get the number of this stream. dup2 in the
 * child would then close the pipe. */
static bool out_of_the_way(int *fd) {
    if (*fd > 2)
        return true;
    const int higher = fcntl(*fd, F_DUPFD_CLOEXEC, 3);
    close_end(fd);
    *fd = higher;
    return higher >= 0;
}

static bool open_pair(int pair[2]) {
    return !pipe2(pair, O_CLOEXEC) && out_of_the_way(&pair[0]) && out_of_the_way(&pair[1]);
}

/* Accepts only regular files, because devices and pipes could block. */
static bool is_file(int *fd) {
    struct stat st;
    if (*fd < 0 || fstat(*fd, &st))
        return false;
    if (!S_ISREG(st.st_mode)) {
        errno = S_ISDIR(st.st_mode) ? EISDIR : EINVAL;
        return false;
    }
    return out_of_the_way(fd);
}

/* Opens the pipes and files for the child. On failure, returns false, and *ret_stage is the part that failed. */
static bool open_streams(struct pipes *ends, const struct process_spec *spec, enum stage *ret_stage) {
    *ret_stage = STAGE_INPUT;
    if (spec->in_path) {
        int *file = spec->holds_input ? &ends->source : &ends->in[0];
        *file = open(spec->in_path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
        if (!is_file(file) || (spec->holds_input && !open_pair(ends->in)))
            return false;
    } else if (spec->holds_input || (spec->input && spec->input_len)) {
        if (!open_pair(ends->in))
            return false;
    } else {
        ends->in[0] = open("/dev/null", O_RDONLY | O_CLOEXEC);
        if (ends->in[0] < 0 || !out_of_the_way(&ends->in[0]))
            return false;
    }
    *ret_stage = STAGE_OUTPUT;
    if (spec->out_path)
        ends->out[1] = file_anew(spec->out_path);
    if (spec->out_path ? !is_file(&ends->out[1]) : !open_pair(ends->out))
        return false;
    *ret_stage = STAGE_STREAMS;
    return open_pair(ends->err) && open_pair(ends->report);
}

static void explain(const struct process_spec *spec, const struct report *r, char *why, size_t size) {
    if (r->stage == STAGE_INPUT && spec->in_path)
        snprintf(why, size, "its input %s cannot be opened: %s", spec->in_path, strerror(r->error));
    else if (r->stage == STAGE_OUTPUT && spec->out_path)
        snprintf(why, size, "its output %s cannot be opened: %s", spec->out_path, strerror(r->error));
    else if (r->stage == STAGE_FOLDER)
        snprintf(why, size, "its working directory %s cannot be used: %s", spec->cwd, strerror(r->error));
    else if (r->stage == STAGE_EXEC && r->error == ENOENT && !strchr(spec->argv[0], '/'))
        snprintf(why, size, PROCESS_NO_COMMAND);
    else
        snprintf(why, size, "%s", strerror(r->error));
}

/* Waits until exec has succeeded or failed. r->error is 0 if exec has succeeded. */
static void await_exec(int fd, struct report *r) {
    ssize_t n;
    while ((n = read(fd, r, sizeof *r)) < 0 && errno == EINTR) {
    }
    if (n != (ssize_t)sizeof *r)
        r->error = 0; /* exec has closed the pipe */
}

static bool spawn(const struct process_spec *spec, bool survives, struct spawned *ret, char *why, size_t size) {
    struct pipes ends = {{-1, -1}, {-1, -1}, {-1, -1}, {-1, -1}, -1, survives};
    struct report r = {.stage = STAGE_STREAMS};
    pid_t pid = -1;
    if (!open_streams(&ends, spec, &r.stage)) {
        r.error = errno;
    } else {
        struct arena *a = arena_new();
        char **env = environment(a, spec->env);
        pid = start_child(spec, env, &ends);
        r.error = pid < 0 ? errno : 0;
        arena_free(a);
    }
    close_end(&ends.in[0]);
    close_end(&ends.out[1]);
    close_end(&ends.err[1]);
    close_end(&ends.report[1]);
    if (!r.error)
        await_exec(ends.report[0], &r);
    close_end(&ends.report[0]);
    if (!r.error) {
        *ret = (struct spawned){.pid = pid, .in = ends.in[1], .out = ends.out[0], .err = ends.err[0], .source = ends.source};
        return true;
    }
    explain(spec, &r, why, size);
    close_pipes(&ends);
    while (pid > 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR) {
    }
    return false;
}

bool spawn_start(const struct process_spec *spec, struct spawned *ret, char *why, size_t size) {
    return spawn(spec, false, ret, why, size);
}

bool spawn_survivor(const struct process_spec *spec, struct spawned *ret, char *why, size_t size) {
    return spawn(spec, true, ret, why, size);
}

bool spawn_streams(const struct process_spec *spec, struct spawned *ret, int ret_child[3], char *why, size_t size) {
    struct pipes ends = {{-1, -1}, {-1, -1}, {-1, -1}, {-1, -1}, -1, false};
    struct report r;
    if (!open_streams(&ends, spec, &r.stage)) {
        r.error = errno;
        explain(spec, &r, why, size);
        close_pipes(&ends);
        return false;
    }
    close_end(&ends.report[0]);
    close_end(&ends.report[1]);
    *ret = (struct spawned){.in = ends.in[1], .out = ends.out[0], .err = ends.err[0], .source = ends.source};
    ret_child[0] = ends.in[0];
    ret_child[1] = ends.out[1];
    ret_child[2] = ends.err[1];
    return true;
}
