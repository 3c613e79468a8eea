#define _GNU_SOURCE 1 /* memfd_create, pipe2 */

#include "session/quiet.h"

#include "ui/terminal/out.h"
#include "value/file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { succeeded = 's', failed = 'f' };

struct quiet {
    struct arena *arena;
    int held[3], real[3]; /* for STDOUT_FILENO and STDERR_FILENO. Two streams with one target share their file */
    int verdict;          /* the pipe to the printer */
    pid_t printer;
    struct buf warnings;
};

struct warning_screen {
    struct screen screen;
    struct quiet *quiet;
    const char *subject;
};

static void copy_file(int from, int to) {
    char block[65536];
    off_t at = 0;
    for (ssize_t n; (n = pread(from, block, sizeof block, at)) > 0 && file_write_all(to, block, (size_t)n);)
        at += n;
}

[[noreturn]] static void print_after_end(const struct quiet *q, int verdicts) {
    static const char killed[] = "quorate: the process has ended without a result. To see its runs: quorate runs\n";
    static const int signals[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
    char verdict = 0;
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++)
        signal(signals[i], SIG_IGN);
    while (read(verdicts, &verdict, 1) < 0 && errno == EINTR) {
    }
    if (verdict == succeeded)
        _exit(0);
    copy_file(q->held[STDOUT_FILENO], STDOUT_FILENO);
    if (q->held[STDERR_FILENO] != q->held[STDOUT_FILENO])
        copy_file(q->held[STDERR_FILENO], STDERR_FILENO);
    if (verdict != failed)
        (void)file_write_all(STDERR_FILENO, killed, strlen(killed));
    _exit(0);
}

static bool have_one_target(void) {
    struct stat out, err;
    return !fstat(STDOUT_FILENO, &out) && !fstat(STDERR_FILENO, &err) && out.st_dev == err.st_dev && out.st_ino == err.st_ino;
}

/* A hidden question would wait for ever. */
static void leave_terminal(void) {
    const int nothing = isatty(STDIN_FILENO) ? open("/dev/null", O_RDONLY | O_CLOEXEC) : -1;
    if (nothing < 0)
        return;
    (void)dup2(nothing, STDIN_FILENO);
    close(nothing);
}

struct quiet *quiet_begin(struct arena *a) {
    struct quiet *q = arena_new_of(a, struct quiet);
    int ends[2];
    *q = (struct quiet){.arena = a, .warnings = BUF_INIT};
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++) {
        q->held[fd] = fd == STDERR_FILENO && have_one_target() ? q->held[STDOUT_FILENO] : memfd_create("output", MFD_CLOEXEC);
        q->real[fd] = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        if (q->held[fd] < 0 || q->real[fd] < 0)
            return NULL;
    }
    if (pipe2(ends, O_CLOEXEC) || (q->printer = fork()) < 0)
        return NULL;
    close(ends[q->printer ? 0 : 1]);
    if (!q->printer)
        print_after_end(q, ends[0]);
    q->verdict = ends[1];
    leave_terminal();
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++)
        (void)dup2(q->held[fd], fd);
    setvbuf(stdout, NULL, _IOLBF, 0); /* a kill must lose no line */
    return q;
}

static void keep_warning(struct screen *s, const struct event *e, const struct run *r) {
    const struct warning_screen *own = (struct warning_screen *)s;
    (void)r;
    if (e->type != EV_NOTE || strcmp(val_get_str(e->data, "kind", ""), "warning") != 0)
        return;
    const char *text = val_get_str(e->data, "text", "");
    buf_printf(&own->quiet->warnings, "%s: ", own->subject);
    buf_add_lines(&own->quiet->warnings, text, strlen(text), 2);
    buf_addc(&own->quiet->warnings, '\n');
}

struct screen *quiet_screen(struct quiet *q, const char *runbook, const char *cluster) {
    struct warning_screen *s = arena_new_of(q->arena, struct warning_screen);
    const char *subject = cluster ? arena_printf(q->arena, "%s for %s", runbook, cluster) : arena_strdup(q->arena, runbook);
    *s = (struct warning_screen){.screen = {.event = keep_warning}, .quiet = q, .subject = subject};
    return &s->screen;
}

void quiet_warn(struct quiet *q, const char *text) {
    out_printf(stderr, "quorate: warning: %s\n", text);
    if (q)
        buf_printf(&q->warnings, "quorate: warning: %s\n", text);
}

void quiet_end(struct quiet *q, bool has_succeeded) {
    if (!q)
        return;
    const char verdict = has_succeeded ? succeeded : failed;
    fflush(stdout);
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++)
        (void)dup2(q->real[fd], fd);
    signal(SIGPIPE, SIG_IGN); /* the printer can have been killed */
    (void)file_write_all(q->verdict, &verdict, 1);
    while (waitpid(q->printer, NULL, 0) < 0 && errno == EINTR) {
    }
    if (has_succeeded)
        out_buf(stderr, &q->warnings);
    buf_done(&q->warnings);
}
