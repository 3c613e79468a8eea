#include "io/process.h"

#include "base/arena.h"
#include "base/redact.h"
#include "io/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static const size_t default_output = 1 << 20;
static const int64_t default_grace_ms = 5000;
static const int64_t linger_ms = 500; /* after a child has ended, quorate waits at most this long for other processes to close the child's streams */
enum { line_max = 16384 }; /* the callback `line` receives a longer line in pieces */

struct stream {
    struct process *process;
    int fd; /* -1: closed */
    struct loop_fd *watch;
    struct buf text, line;
    int read_errno;
    bool is_err;
};

/* quorate calls waitpid only after it has sent the last signal to the process group. quorate assumes that another group can get the same ID after waitpid. */
struct process {
    struct loop *loop;
    struct loop_guest guest;
    struct process_spec spec; /* process_start clears argv, env, cwd, input and the paths after it has started the child */
    pid_t pid;
    struct loop_child child;
    struct stream out, err;
    int in, source; /* source: the file that is copied to `in` after `input`, or -1 */
    struct loop_fd *in_watch;
    char *input;
    size_t input_len, written;
    uint64_t timeout, kill_timer, linger;
    bool exited, timed_out, cancelled;
    int status, in_errno;
    char error[256]; /* the reason why the process could not be started */
};

/* ---- ending ---- */

static void maybe_done(struct process *p);

static void close_stream(struct stream *s) {
    if (s->fd < 0)
        return;
    loop_fd_stop(s->watch);
    close(s->fd);
    s->fd = -1;
    if (s->line.len && s->process->spec.line)
        s->process->spec.line(s->process->spec.ud, s->is_err, s->line.data, s->line.len);
    buf_clear(&s->line);
}

static void close_input(struct process *p) {
    if (p->in < 0)
        return;
    loop_fd_stop(p->in_watch);
    close(p->in);
    p->in = -1;
    if (p->source >= 0)
        close(p->source);
}

static void process_free(struct process *p) {
    loop_leave(p->loop, &p->guest);
    loop_timer_stop(p->loop, p->timeout);
    loop_timer_stop(p->loop, p->kill_timer);
    loop_timer_stop(p->loop, p->linger);
    if (p->pid && !p->exited)
        loop_child_stop(p->loop, &p->child);
    buf_done(&p->out.text);
    buf_done(&p->err.text);
    buf_done(&p->out.line);
    buf_done(&p->err.line);
    if (p->input)
        explicit_bzero(p->input, p->input_len);
    free(p->input);
    free(p);
}

static void reap(struct process *p) {
    while (waitpid(p->pid, &p->status, 0) < 0 && errno == EINTR) {
    }
}

static void finish(struct process *p) {
    close_stream(&p->out);
    close_stream(&p->err);
    close_input(p);
    if (p->timed_out || p->cancelled)
        kill(-p->pid, SIGKILL); /* end the remaining processes of the group */
    if (p->pid)
        reap(p);
    const struct process_result r = {.exit_status = WIFEXITED(p->status) ? WEXITSTATUS(p->status) : -1,
                                     .signal = WIFSIGNALED(p->status) ? WTERMSIG(p->status) : 0, .timed_out = p->timed_out,
                                     .cancelled = p->cancelled, .out = p->out.text, .err = p->err.text, .out_errno = p->out.read_errno,
                                     .err_errno = p->err.read_errno, .in_errno = p->in_errno};
    if (p->spec.done)
        p->spec.done(p->spec.ud, &r);
    process_free(p);
}

void process_drop(struct process *p) {
    p->spec.line = NULL;
    close_stream(&p->out);
    close_stream(&p->err);
    close_input(p);
    if (p->pid) {
        kill(-p->pid, SIGKILL);
        if (!kill(p->pid, 0)) /* quorate may be unable to end sudo, and would wait forever */
            reap(p);
    }
    process_free(p);
}

static void on_gone(void *ud) {
    process_drop(ud);
}

static void read_rest(struct stream *s);

/* Processes that the child started can keep the streams open forever. So quorate closes the streams a short time after the child has ended. */
static void on_linger(void *ud) {
    struct process *p = ud;
    p->linger = 0;
    read_rest(&p->out);
    read_rest(&p->err);
    finish(p);
}

/* After the child has ended, waits at most linger_ms until its streams are closed. If quorate has sent TERM, the other processes of the group can use the
 * streams until quorate sends KILL. */
static void maybe_done(struct process *p) {
    if (!p->exited)
        return;
    if (p->out.fd < 0 && p->err.fd < 0)
        finish(p);
    else if (!p->kill_timer && !p->linger)
        p->linger = loop_timer(p->loop, linger_ms, on_linger, p);
}

static void on_child_exit(void *ud) {
    struct process *p = ud;
    p->exited = true;
    loop_timer_stop(p->loop, p->timeout);
    p->timeout = 0;
    close_input(p);
    maybe_done(p);
}

/* ---- streams ---- */

/* Keeps only the last `keep` bytes of the line, for the next piece. These bytes may be the beginning of a secret. redact_text cannot find a secret that is
 * split between two pieces. */
static void line_keep(struct buf *line, size_t keep) {
    struct buf rest = BUF_INIT;
    buf_add(&rest, line->data + line->len - keep, keep);
    buf_clear(line);
    buf_add(line, rest.data, rest.len);
    buf_done(&rest);
}

static void take_lines(struct stream *s, const char *data, size_t len) {
    struct process *p = s->process;
    if (!p->spec.line)
        return;
    while (len) {
        const char *nl = memchr(data, '\n', len);
        size_t n = nl ? (size_t)(nl - data) : len;
        buf_add(&s->line, data, n);
        if (nl || s->line.len >= line_max) {
            const size_t keep = nl ? 0 : redact_tail(s->line.data, s->line.len);
            if (nl || s->line.len > keep)
                p->spec.line(p->spec.ud, s->is_err, s->line.data, s->line.len - keep);
            line_keep(&s->line, keep);
        }
        n += nl ? 1 : 0;
        data += n;
        len -= n;
    }
}

static void say_lost(struct stream *s, int error) {
    char text[128];
    const int n = snprintf(text, sizeof text, "\nquorate: the output after this point is lost: %s\n", strerror(error));
    take_lines(s, text + !s->line.len, (size_t)n - !s->line.len);
}

/* Reads once. Returns false if no data is available now, or if the stream has ended. */
static bool read_some(struct stream *s, bool *ret_ended) {
    char block[16384];
    const ssize_t n = read(s->fd, block, sizeof block);
    *ret_ended = n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR);
    if (n < 0 && *ret_ended) { /* mark the output as incomplete */
        s->text.over = true;
        s->read_errno = errno;
        say_lost(s, errno);
    }
    if (n <= 0)
        return false;
    redact_keep(&s->text, block, (size_t)n);
    take_lines(s, block, (size_t)n);
    return true;
}

/* Reads the output that the child wrote before it ended. Does not wait for processes that still write. */
static void read_rest(struct stream *s) {
    bool ended = s->fd < 0;
    for (int i = 0; i < 64 && !ended && read_some(s, &ended); i++) {
    }
}

static void on_readable(void *ud, unsigned events) {
    (void)events;
    struct stream *s = ud;
    bool ended;
    read_some(s, &ended);
    if (ended) {
        close_stream(s);
        maybe_done(s->process);
    }
}

/* Replaces the written input by the next part of the source. Returns false at the end of the input. */
static bool refill_input(struct process *p) {
    enum { chunk = 64 << 10 };
    if (p->source < 0)
        return false;
    explicit_bzero(p->input, p->input_len);
    p->input = mem_realloc(p->input, chunk);
    const ssize_t n = read(p->source, p->input, chunk);
    p->in_errno = n < 0 ? errno : 0;
    p->input_len = n > 0 ? (size_t)n : 0;
    p->written = 0;
    return n > 0;
}

static void on_writable(void *ud, unsigned events) {
    (void)events;
    struct process *p = ud;
    const ssize_t n = write(p->in, p->input + p->written, p->input_len - p->written);
    if (n > 0)
        p->written += (size_t)n;
    if ((p->written == p->input_len && !refill_input(p)) || (n < 0 && errno != EAGAIN && errno != EINTR))
        close_input(p);
}

static void stream_start(struct process *p, struct stream *s, int fd, bool is_err, size_t max) {
    *s = (struct stream){.process = p, .fd = fd, .is_err = is_err};
    buf_init(&s->text, max);
    buf_init(&s->line, 0);
    fcntl(fd, F_SETFL, O_NONBLOCK);
    s->watch = loop_fd_watch(p->loop, fd, LOOP_READ, on_readable, s);
}

/* ---- ending the group: TERM, then KILL ---- */

static void on_kill(void *ud) {
    struct process *p = ud;
    p->kill_timer = 0;
    kill(-p->pid, SIGKILL);
    maybe_done(p);
}

static void end_group(struct process *p) {
    if (p->kill_timer)
        return;
    kill(-p->pid, SIGTERM);
    kill(-p->pid, SIGCONT);
    p->kill_timer = loop_timer(p->loop, p->spec.grace_ms, on_kill, p);
}

static void on_timeout(void *ud) {
    struct process *p = ud;
    p->timeout = 0;
    p->timed_out = true;
    end_group(p);
}

void process_cancel(struct process *p) {
    if (p->exited || !p->pid)
        return; /* the process has ended already, or was never started */
    p->cancelled = true;
    end_group(p);
}

int process_pid(const struct process *p) {
    return p->pid;
}

/* ---- starting ---- */

static void never_started(void *ud) {
    struct process *p = ud;
    const struct process_result r = {.error = p->error, .exit_status = -1, .out = p->out.text, .err = p->err.text};
    if (p->spec.done)
        p->spec.done(p->spec.ud, &r);
    process_free(p);
}

static struct process *process_new(struct loop *l, const struct process_spec *spec) {
    struct process *p = mem_alloc(sizeof *p);
    *p = (struct process){.loop = l, .spec = *spec, .in = -1, .source = -1};
    if (!p->spec.max_output)
        p->spec.max_output = default_output;
    if (!p->spec.grace_ms)
        p->spec.grace_ms = default_grace_ms;
    buf_init(&p->out.text, 0);
    buf_init(&p->err.text, 0);
    buf_init(&p->out.line, 0);
    buf_init(&p->err.line, 0);
    p->out.fd = p->err.fd = -1;
    p->guest = (struct loop_guest){.gone = on_gone, .ud = p};
    loop_join(l, &p->guest);
    return p;
}

static void start_streams(struct process *p, const struct spawned *c) {
    if (c->out >= 0)
        stream_start(p, &p->out, c->out, false, p->spec.max_output);
    stream_start(p, &p->err, c->err, true, p->spec.max_output);
    if (c->in >= 0) {
        p->input = mem_alloc(p->spec.input_len + 1);
        if (p->spec.input_len)
            memcpy(p->input, p->spec.input, p->spec.input_len);
        p->input_len = p->spec.input_len;
        p->in = c->in;
        p->source = c->source;
        fcntl(p->in, F_SETFL, O_NONBLOCK);
        if (!p->spec.holds_input)
            process_release_input(p);
    }
    p->spec.argv = p->spec.env = NULL;
    p->spec.cwd = p->spec.input = p->spec.in_path = p->spec.out_path = NULL;
}

void process_release_input(struct process *p) {
    buf_clear(&p->err.text);
    if (p->in >= 0 && !p->in_watch)
        p->in_watch = loop_fd_watch(p->loop, p->in, LOOP_WRITE, on_writable, p);
}

struct process *process_start(struct loop *l, const struct process_spec *spec) {
    struct process *p = process_new(l, spec);
    struct spawned c;
    if (!spawn_start(spec, &c, p->error, sizeof p->error)) {
        p->timeout = loop_timer(l, 0, never_started, p);
        return p;
    }
    p->pid = c.pid;
    p->child = (struct loop_child){.pid = p->pid, .fn = on_child_exit, .ud = p};
    loop_child_watch(l, &p->child);
    start_streams(p, &c);
    if (p->spec.timeout_ms > 0)
        p->timeout = loop_timer(l, p->spec.timeout_ms, on_timeout, p);
    return p;
}

struct process *process_open_streams(struct loop *l, const struct process_spec *spec, int ret_fds[3]) {
    struct process *p = process_new(l, spec);
    struct spawned c;
    ret_fds[0] = -1;
    if (spawn_streams(spec, &c, ret_fds, p->error, sizeof p->error))
        start_streams(p, &c);
    else
        p->timeout = loop_timer(l, 0, never_started, p);
    return p;
}

void process_set_ended(struct process *p, int exit_status) {
    p->status = W_EXITCODE(exit_status & 0xff, 0);
    on_child_exit(p);
}
