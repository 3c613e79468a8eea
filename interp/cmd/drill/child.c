#define _GNU_SOURCE /* pipe2 */
#include "cmd/drill/drill.h"

#include "base/clock.h"
#include "base/redact.h"
#include "io/shell/sudo_verdict.h"
#include "session/picture.h"
#include "ui/run/screens.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/json.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* A child sends lines of JSON through a pipe. The first character of a line names its kind. */
enum { LINE_EVENT = 'E', LINE_POINT = 'P', LINE_RESULT = 'R' };
enum { kept_text = 8192 /* bytes */, tick_ms = 100 };

static const int ending_signals[] = {SIGINT, SIGTERM, SIGHUP};
static volatile sig_atomic_t interrupts;
static int accepted_interrupts, to_drill = -1;

int64_t drill_now(void) {
    return clock_system()->mono_ms(clock_system());
}

static void count_signal(int signo) {
    if (signo != SIGHUP || !interrupts) /* a closing terminal can send two */
        interrupts = interrupts + 1;
}

static void handle_signals(void (*handler)(int)) {
    for (size_t i = 0; i < sizeof ending_signals / sizeof *ending_signals; i++) {
        struct sigaction old;
        if (!sigaction(ending_signals[i], NULL, &old) && (ending_signals[i] != SIGHUP || old.sa_handler != SIG_IGN))
            sigaction(ending_signals[i], &(struct sigaction){.sa_handler = handler}, NULL);
    }
}

void drill_catch_signals(void) {
    signal(SIGPIPE, SIG_IGN); /* a closed output must not end the drill in the middle of a case */
    handle_signals(count_signal);
}

bool drill_is_interrupted(void) {
    return interrupts > accepted_interrupts;
}

void drill_accept_interrupt(void) {
    accepted_interrupts = interrupts;
}

/* ---- in the child ---- */

static void send_line(char kind, const struct event *e, const struct val *v) {
    struct buf b = BUF_INIT;
    buf_addc(&b, kind);
    if (e)
        event_print(e, &b);
    else
        json_print(v, JSON_COMPACT, &b);
    buf_addc(&b, '\n');
    (void)file_write_all(to_drill, b.data, b.len); /* if the drill has ended, a signal follows */
    buf_done(&b);
}

void child_send_result(const struct val *v) {
    send_line(LINE_RESULT, NULL, v);
}

struct link {
    struct screen screen;
    struct crashes *crashes;
};

static void pass_point(struct screen *s, const struct event *e, const struct run *r, bool is_stored) {
    struct crashes *crashes = ((struct link *)s)->crashes;
    struct arena *a = arena_new();
    const struct val *point = crashes ? crashes_point(a, e, r, is_stored) : NULL;
    if (point)
        send_line(LINE_POINT, NULL, point);
    if (point && crashes_note(crashes, point)) {
        fflush(NULL);
        raise(SIGKILL);
    }
    arena_free(a);
}

static void on_storing(struct screen *s, const struct event *e, const struct run *r) {
    pass_point(s, e, r, false);
}

static void on_stored(struct screen *s, const struct event *e, const struct run *r) {
    if (e->type != EV_OBSERVED)
        send_line(LINE_EVENT, e, NULL);
    pass_point(s, e, r, true);
}

/* The child has its own process group, so that it gets each Ctrl-C once, from the drill. */
[[noreturn]] static void be_child(const struct drill *d, struct child_spec spec, pid_t parent, int text_fd, int data_fd) {
    const int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    setpgid(0, 0);
    handle_signals(SIG_DFL);
    if (prctl(PR_SET_PDEATHSIG, SIGTERM) || getppid() != parent || dup2(nothing, STDIN_FILENO) < 0 ||
        dup2(text_fd, STDOUT_FILENO) < 0 || dup2(text_fd, STDERR_FILENO) < 0)
        _exit(EXIT_JOURNAL);
    to_drill = data_fd;
    struct link link = {.screen = {.event = on_stored, .storing = on_storing}, .crashes = spec.crashes};
    struct arena *a = arena_new();
    char *argv[] = {spec.word ? arena_strdup(a, spec.word) : NULL, NULL};
    spec.role.screen = &link.screen;
    spec.role.site = d->app->site->src;
    spec.opt.site = d->app->opt.site;
    spec.opt.library = d->app->opt.library;
    spec.opt.store = d->app->opt.store;
    spec.opt.yes = true;
    struct app c = {.arena = a, .err = err_new(a), .opt = spec.opt, .argc = spec.word != NULL, .argv = argv, .drill = &spec.role,
                    .env_secrets = d->app->env_secrets, .never_asks = true};
    typed_remember(&c);
    const int status = spec.run(&c);
    app_close(&c);
    redact_wipe();
    fflush(NULL);
    _exit(status);
}

/* ---- the line of progress ---- */

void drill_erase_activity(struct drill *d) {
    static const char erase[] = "\r\x1b[K";
    if (d->has_line)
        out_record(stderr, erase, strlen(erase));
    d->has_line = false;
}

static void show_line(struct drill *d, const char *step) {
    struct buf b = BUF_INIT;
    buf_printf(&b, "  %s%s%s", d->activity, step ? ": " : "", step ? step : "");
    size_t len = b.len;
    while (style_columns(b.data, len) > style_width(style_for(stderr, "never")) - 5 || (b.data[len] & 0xc0) == 0x80)
        len--;
    drill_erase_activity(d);
    out_printf(stderr, "%.*s ...", (int)len, b.data);
    d->has_line = true;
    buf_done(&b);
}

static bool has_live_line(const struct drill *d) {
    return screen_is_live(stderr) && !d->app->opt.verbose;
}

void drill_show_activity(struct drill *d, const char *text) {
    d->activity = arena_strdup(d->arena, text);
    if (has_live_line(d))
        show_line(d, NULL);
    else
        out_printf(stderr, "  %s\n", text);
}

/* ---- in the drill ---- */

struct child *child_start(struct drill *d, struct arena *a, const struct child_spec *spec) {
    struct child *k = arena_new_of(a, struct child);
    int text[2] = {-1, -1}, data[2] = {-1, -1};
    size_t slot = 0;
    while (d->children[slot])
        slot++;
    const pid_t parent = getpid();
    sudo_verdicts_share();
    fflush(NULL);
    const pid_t pid = pipe2(text, O_CLOEXEC) || pipe2(data, O_CLOEXEC) ? -1 : fork();
    if (!pid)
        be_child(d, *spec, parent, text[1], data[1]);
    *k = (struct child){.spec = *spec, .arena = a, .pid = pid, .text_fd = text[0], .data_fd = data[0], .text = BUF_INIT,
                        .data = BUF_INIT, .has_ended = pid < 0, .status = EXIT_JOURNAL};
    if (pid < 0)
        k->output = arena_printf(a, "quorate cannot start a process: %s", strerror(errno));
    const int unused[] = {text[1], data[1], pid < 0 ? text[0] : -1, pid < 0 ? data[0] : -1};
    for (size_t i = 0; i < sizeof unused / sizeof *unused; i++)
        if (unused[i] >= 0)
            close(unused[i]);
    if (pid > 0) {
        fcntl(k->text_fd, F_SETFL, O_NONBLOCK);
        d->children[slot] = k;
    }
    return k;
}

static void take_event(struct drill *d, struct child *k, const struct event *e) {
    if (e->type == EV_RUN_ENDED)
        k->ended_ms = drill_now();
    *arena_push(k->arena, k->events, k->nevents, k->capevents) = e;
    if (e->type == EV_STARTED && !k->spec.is_beside && has_live_line(d))
        show_line(d, val_get_str(e->data, "title", e->path));
}

static void take_line(struct drill *d, struct child *k, const char *line, size_t len) {
    struct err *ignored = err_new(k->arena);
    struct event *e;
    const struct val *v;
    if (*line == LINE_EVENT && event_parse(k->arena, line + 1, len - 1, &e, ignored))
        take_event(d, k, e);
    if (*line == LINE_EVENT || !json_parse(k->arena, "the answer of a process", line + 1, len - 1, &v, ignored))
        return;
    if (*line == LINE_RESULT)
        k->result = v;
    else if (crashes_note(k->spec.crashes, v))
        k->crash = v;
}

static void drop_beginning(struct buf *b, size_t len) {
    memmove(b->data, b->data + len, b->len - len + 1);
    b->len -= len;
}

/* Returns false if there is nothing to read now. */
static bool read_text(struct drill *d, struct child *k) {
    char piece[16384];
    const ssize_t n = read(k->text_fd, piece, sizeof piece);
    if (n <= 0)
        return false;
    if (d->app->opt.verbose && !k->spec.is_beside)
        out_record(stderr, piece, (size_t)n); /* the child has masked its secrets */
    buf_add(&k->text, piece, (size_t)n);
    if (k->text.len > 2 * kept_text)
        drop_beginning(&k->text, k->text.len - kept_text);
    return true;
}

static void reap(struct drill *d, size_t slot) {
    struct child *k = d->children[slot];
    int status = 0;
    while (waitpid(k->pid, &status, 0) < 0 && errno == EINTR) {
    }
    while (read_text(d, k)) {
    }
    close(k->text_fd);
    close(k->data_fd);
    k->has_ended = true;
    k->status = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    k->output = arena_strdup(k->arena, k->text.data);
    buf_done(&k->text);
    buf_done(&k->data);
    d->children[slot] = NULL;
}

static void read_data(struct drill *d, size_t slot) {
    struct child *k = d->children[slot];
    char piece[65536];
    const ssize_t n = read(k->data_fd, piece, sizeof piece);
    if (n <= 0) {
        if (!n || errno != EINTR)
            reap(d, slot);
        return;
    }
    size_t start = 0, from = k->data.len;
    buf_add(&k->data, piece, (size_t)n);
    for (const char *end; (end = memchr(k->data.data + from, '\n', k->data.len - from)); from = start) {
        take_line(d, k, k->data.data + start, (size_t)(end - k->data.data) - start);
        start = (size_t)(end - k->data.data) + 1;
    }
    drop_beginning(&k->data, start);
}

static void forward_interrupts(struct drill *d) {
    if (d->forwarded == interrupts)
        return;
    drill_erase_activity(d);
    if (!d->forwarded++)
        out_adds(stderr, "\nquorate: the drill stops. A step that has begun a change continues. Interrupt again to cancel it\n");
    for (size_t i = 0; i < most_children; i++)
        if (d->children[i] && !d->children[i]->spec.is_guard)
            kill(d->children[i]->pid, SIGINT);
}

void children_wait(struct drill *d, int ms) {
    struct pollfd fds[2 * most_children];
    forward_interrupts(d);
    for (size_t i = 0; i < most_children; i++) {
        fds[2 * i] = (struct pollfd){.fd = d->children[i] ? d->children[i]->text_fd : -1, .events = POLLIN};
        fds[2 * i + 1] = (struct pollfd){.fd = d->children[i] ? d->children[i]->data_fd : -1, .events = POLLIN};
    }
    if (poll(fds, 2 * most_children, ms) <= 0)
        return;
    for (size_t i = 0; i < most_children; i++) {
        if (fds[2 * i].revents)
            (void)read_text(d, d->children[i]);
        if (fds[2 * i + 1].revents)
            read_data(d, i);
    }
}

struct child *child_run(struct drill *d, struct arena *a, const struct child_spec *spec) {
    struct child *k = child_start(d, a, spec);
    while (!k->has_ended)
        children_wait(d, tick_ms);
    return k;
}

/* The second signal cancels a command that hangs. */
void child_end(struct drill *d, struct child *k) {
    for (int64_t next = 0; !k->has_ended; children_wait(d, tick_ms))
        if (drill_now() >= next) {
            kill(k->pid, SIGTERM);
            next = drill_now() + 10 * tick_ms;
        }
}
