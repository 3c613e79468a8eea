#include "ui/run/asker.h"

#include "base/err.h"
#include "plan/attest.h"
#include "steps/guard.h"
#include "ui/run/dialog.h"
#include "ui/terminal/out.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <termios.h>
#include <unistd.h>

struct asking;

struct ui_asker {
    struct asker asker;
    struct arena *arena;
    struct loop *loop;
    bool yes;
    const char *const *approved;
    size_t napproved;
    bool is_drill;
    const struct val *attest, *discard; /* see asker_set_drill */
    struct asking *first; /* queue of questions for the terminal. Only the first question can be open */
    uint64_t pause;       /* the timer between an answer and the next question, or 0 */
    const char *answered; /* the path of the last answered question, or NULL */
    /* offered: the machines in the last question about attestations. named: the names that the user typed. Both are NULL before the first question about
     * attestations */
    const char *offered, *named;
};

struct asking {
    struct asking *next;
    struct ui_asker *ui;
    struct question q;
    struct loop_fd *watch; /* waits for a line from the terminal; NULL: the question is not open */
    bool second;           /* the user has confirmed q.text, so q.again is the next question */
    unsigned mistakes;     /* the number of wrong answers */
    answer_fn *done;
    void *ud;
};

static void at_once_no(void *ud) {
    struct asking *k = ud;
    const char *who = k->q.missing ? k->q.missing : k->q.attest;
    const size_t len = who ? strlen(who) : 0, one = k->q.attest ? strlen(k->q.attest) : 0;
    const bool several = len != one && !(k->q.again && len == 2 * one + 1);
    k->done(k->ud, false,
            k->q.discard ? arena_printf(k->ui->arena, ANSWER_NOBODY ". Add --discard %s only if you accept the loss of this data",
                                        k->q.undiscarded ? k->q.undiscarded : k->q.discard)
            : !who        ? ANSWER_NOBODY
            : k->q.disk ? arena_printf(k->ui->arena, ANSWER_NOBODY ". Add --attest %s only if nothing needs the old data of %s", who, k->q.attest)
            : k->q.allows_return ? arena_printf(k->ui->arena, ANSWER_NOBODY ". Only if %s, add --attest %s",
                                                attest_promise(k->ui->arena, who, true), who)
                        : arena_printf(k->ui->arena, ANSWER_NOBODY ". Only if %s can never start again with %s old state, add --attest %s", who,
                                       several ? "their" : "its", who));
    free(k);
}

static void at_once_yes(void *ud) {
    struct asking *k = ud;
    k->done(k->ud, true, ANSWER_YES);
    free(k);
}

static void at_once_approved(void *ud) {
    struct asking *k = ud;
    k->done(k->ud, true, "--approve");
    free(k);
}

static void at_once_covered(void *ud) {
    struct asking *k = ud;
    k->done(k->ud, true, ANSWER_WITH_PLAN);
    free(k);
}

static void at_once_drilled(void *ud) {
    struct asking *k = ud;
    k->done(k->ud, true, ANSWER_DRILL);
    free(k);
}

/* Whether --approve names the path of this step. quorate ignores --approve if the step's values have changed, because the user has not seen the new
 * values. */
static bool is_approved(const struct ui_asker *ui, const struct question *q) {
    for (size_t i = 0; i < ui->napproved && !q->changed; i++)
        if (!strcmp(ui->approved[i], q->path))
            return true;
    return false;
}

static void put_question(struct asking *k);

/* ---- secret answers ---- */

static struct termios echoing;
static bool is_echo_off;

static void restore_echo(void) {
    if (is_echo_off)
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &echoing); /* discards a half-typed secret, which the shell would show */
    is_echo_off = false;
}

static void stop_echo(void) {
    static bool restores_at_exit; /* an interrupt ends the run while the question is open */
    if (is_echo_off || tcgetattr(STDIN_FILENO, &echoing))
        return;
    restores_at_exit = restores_at_exit || !atexit(restore_echo);
    struct termios quiet = echoing;
    quiet.c_lflag = (quiet.c_lflag & (tcflag_t)~ECHO) | ECHONL;
    is_echo_off = !tcsetattr(STDIN_FILENO, TCSANOW, &quiet);
}

/* ---- attestations: the user types the names of the machines, because a user could type "yes" without reading the question ---- */

struct words {
    const char *rest; /* or NULL */
    char word[512];
};

static bool take_word(struct words *w) {
    static const char separators[] = ", \t\r\n";
    const char *s = w->rest ? w->rest + strspn(w->rest, separators) : "";
    w->rest = s + strcspn(s, separators);
    snprintf(w->word, sizeof w->word, "%.*s", (int)(w->rest - s), s);
    return *s;
}

static size_t times_named(const char *names, const char *name) {
    size_t n = 0;
    for (struct words w = {.rest = names}; take_word(&w);)
        n += attest_same_name(w.word, name);
    return n;
}

static void at_once_named(void *ud) {
    struct asking *k = ud;
    const size_t times = times_named(k->ui->named, k->q.attest);
    k->done(k->ud, times > 0, times > 1 ? "terminal, asked twice" : times ? "terminal" : "denied on the terminal: the answer did not contain the name of the machine");
    free(k);
}

/* Whether an earlier question about several machines has already covered this machine. If quorate never tried to reach a machine, the user must type its name
 * twice. */
static bool was_answered(const struct asking *k) {
    const struct ui_asker *ui = k->ui;
    if (!k->q.attest || !times_named(ui->offered, k->q.attest))
        return false;
    return !k->q.again || times_named(ui->named, k->q.attest) != 1;
}

static void put_first(void *ud) {
    struct ui_asker *ui = ud;
    ui->pause = 0;
    while (ui->first && was_answered(ui->first)) {
        struct asking *k = ui->first;
        ui->first = k->next;
        loop_timer(ui->loop, 0, at_once_named, k);
    }
    struct asking *k = ui->first;
    if (!k) {
        dialog_on_withdraw(NULL, NULL);
        return;
    }
    /* if the user has named the machine once, quorate asks only the second question */
    k->second = k->q.again && times_named(ui->offered, k->q.attest);
    put_question(k);
}

static void at_once_unasked(void *ud) {
    struct asking *k = ud;
    k->done(k->ud, false, "not asked, because you stopped at an earlier question");
    free(k);
}

/* After a stop, asks no waiting question. Otherwise the run first gets time to print or to reject the answer. */
static void put_next(struct ui_asker *ui, bool is_stop) {
    enum { pause_ms = 300 };
    while (is_stop && ui->first) {
        struct asking *k = ui->first;
        ui->first = k->next;
        loop_timer(ui->loop, 0, at_once_unasked, k);
    }
    if (ui->first)
        ui->pause = loop_timer(ui->loop, pause_ms, put_first, ui);
    else
        dialog_on_withdraw(NULL, NULL);
}

/* Whether a stopped run can still need the answer: for a cleanup, or for a secret output that a cleanup may read. */
static bool outlasts_stop(const struct run *r, const struct question *q) {
    const struct item *it = run_item(r, q->path);
    if (!it || it->status != ITEM_ASKED)
        return !it || r->nguards;
    return !it->asked_after && fan_is_cleanup(it->fan);
}

static void withdraw(void *ud, const struct run *r) {
    struct ui_asker *ui = ud;
    for (struct asking **at = &ui->first, *k; (k = *at);) {
        if (r && outlasts_stop(r, &k->q)) {
            at = &k->next;
            continue;
        }
        if (k->watch) {
            loop_fd_stop(k->watch);
            restore_echo();
            dialog_close(false);
        }
        *at = k->next;
        free(k);
    }
    if (ui->pause)
        loop_timer_stop(ui->loop, ui->pause);
    ui->pause = 0;
    if (!ui->first || !ui->first->watch)
        put_next(ui, false);
}

/* Appends each name once: "node2, node3" for "node2,node3,node3". */
static void add_once(struct buf *b, const char *names) {
    for (struct words w = {.rest = names}; take_word(&w);)
        if (!times_named(b->data, w.word))
            buf_printf(b, "%s%s", b->len ? ", " : "", w.word);
}

static void add_prompt(const struct asking *k, struct buf *b) {
    struct buf names = BUF_INIT;
    add_once(&names, k->second || !k->q.missing ? k->q.attest : k->q.missing);
    const char *otherwise = k->q.is_optional ? "or press Enter to decide during the run" : "or press Enter to stop";
    if (k->second)
        buf_printf(b, "Type %s again to continue, %s: ", names.data, otherwise);
    else if (k->q.disk)
        buf_printf(b, "Is it certain that nothing needs the old data of %s?\nIf so, type its name, %s: ", names.data, otherwise);
    else if (k->q.allows_return)
        buf_printf(b, "Is it certain that %s?\nIf so, type %s, %s: ", attest_promise(k->ui->arena, names.data, true),
                   strchr(names.data, ',') ? "their names" : "its name", otherwise);
    else if (strchr(names.data, ','))
        buf_printf(b, "Which of %s can never start again with their old disks?\nType their names, %s: ", names.data, otherwise);
    else
        buf_printf(b, "Is it certain that %s can never start again with its old disk?\nIf so, type its name, %s: ", names.data,
                   otherwise);
    buf_done(&names);
}

static bool is_yes(const struct asking *k, const char *line) {
    if (k->q.prompt)
        return *line;
    if (k->q.discard)
        return times_named(line, k->q.discard) > 0;
    return k->q.attest ? times_named(line, k->q.attest) > 0 : !strcmp(line, k->q.word ? k->q.word : "yes");
}

/* Whether each word of the line is among the names, or names a node of the site. */
static bool has_only_names(const char *line, const char *names, const struct site *site) {
    for (struct words w = {.rest = line}; take_word(&w);) {
        bool is_name = times_named(names, w.word) > 0;
        for (size_t i = 0; site && i < site->nnodes && !is_name; i++)
            is_name = attest_same_name(w.word, site->nodes[i].name);
        if (!is_name)
            return false;
    }
    return true;
}

/* Whether the line is neither an answer nor a wish to stop. An answer can leave out machines. It has no other word, because
 * "node2, but not node3" names both. */
static bool is_mistake(const struct asking *k, const char *line) {
    if (k->q.prompt || !*line || !strcasecmp(line, "no") || !strcasecmp(line, "n"))
        return false;
    const char *names = k->q.discard ? k->q.discard : k->q.missing ? k->q.missing : k->q.attest;
    if (names && !has_only_names(line, names, k->q.site))
        return true;
    return !is_yes(k, line) && !(k->q.missing && !k->second && has_only_names(line, names, NULL));
}

/* Called when a line of input is available on the terminal. The loop keeps running while the user types, so an interrupt can end the question. */
static void on_line(void *ud, unsigned events) {
    (void)events;
    struct asking *k = ud;
    struct ui_asker *ui = k->ui;
    char line[4097]; /* a line of a terminal has at most 4096 bytes (termios(3)) */
    const ssize_t n = read(STDIN_FILENO, line, sizeof line - 1);
    if (n < 0 && (errno == EAGAIN || errno == EINTR))
        return;
    loop_fd_stop(k->watch);
    restore_echo();
    dialog_close(n > 0);
    line[n > 0 ? n : 0] = 0;
    line[strcspn(line, "\r\n")] = 0;
    enum { most_mistakes = 4 }; /* a program such as yes(1) never gives another answer */
    if (is_mistake(k, line) && k->mistakes++ < most_mistakes) {
        out_adds(stderr, "This is not one of the answers.\n");
        put_question(k);
        return;
    }
    if (is_mistake(k, line))
        *line = 0;
    const bool yes = n > 0 && is_yes(k, line), no = k->q.fact && n > 0 && !strcmp(line, "no");
    if (k->q.attest && !k->second) {
        ui->offered = k->q.missing ? k->q.missing : k->q.attest;
        ui->named = arena_strdup(ui->arena, line);
        k->second = k->q.again && times_named(line, k->q.attest) > 1;
    }
    if (yes && k->q.again && !k->second) {
        k->second = true;
        k->mistakes = 0;
        put_question(k);
        return;
    }
    ui->first = k->next;
    ui->answered = k->q.path ? arena_strdup(ui->arena, k->q.path) : NULL;
    /* the answer about one machine can name others, whose questions are waiting */
    const bool is_stop = !yes && !(no && k->q.action) && !(k->q.attest && *line);
    k->done(k->ud, yes,
            yes           ? k->q.prompt ? line : k->second ? "terminal, asked twice" : "terminal"
            : no          ? ANSWER_NO
            : n <= 0      ? "the terminal was closed"
            : k->q.prompt ? "the answer was empty"
            : k->q.word   ? "denied on the terminal: the answer was not the name of the site"
            : k->q.fact   ? "the answer was neither yes nor no"
            : k->q.attest || k->q.discard ? "denied on the terminal: the answer did not contain the name of the machine"
                          : "denied on the terminal");
    explicit_bzero(line, sizeof line);
    free(k);
    put_next(ui, is_stop);
}

/* If standard output is a terminal, the text of the first question comes from the screen or from the caller. */
static void put_question(struct asking *k) {
    const char *text = k->second ? k->q.again : k->q.text;
    struct buf b = BUF_INIT, lines = BUF_INIT;
    if (text && !k->mistakes && (k->second || !isatty(STDOUT_FILENO))) {
        dialog_add_text(&lines, text, 2);
        buf_addc(&lines, '\n');
    }
    if (k->q.attest) {
        add_prompt(k, &b);
    } else if (k->q.discard) {
        buf_printf(&b, "Do you give up the data that only %s has?\nIf so, type its name, or press Enter to stop: ", k->q.discard);
    } else if (k->q.word) {
        if (!k->q.begins)
            buf_printf(&b, "%s: this step cannot be undone.\n", k->q.path);
        buf_adds(&b, "Type the name of the site, ");
        buf_add_visible(&b, k->q.word, strlen(k->q.word));
        buf_printf(&b, ", to %s, or press Enter to stop: ", k->q.begins ? "begin" : "continue");
    } else if (k->q.begins) {
        buf_adds(&b, "Type yes to begin, or press Enter to stop: ");
    } else if (k->q.choices) {
        buf_printf(&b, "%s: %s: ", k->q.path, k->q.choices);
    } else if (k->q.prompt) {
        buf_printf(&b, "%s: type the value%s, or nothing to pause the run: ", k->q.path, k->q.secret ? " (it stays hidden)" : "");
    } else if (k->q.is_decision) {
        buf_printf(&b, "%s: type yes to confirm this, or press Enter to pause the run: ", k->q.path);
    } else if (k->q.manual) {
        buf_printf(&b, "%s: type yes when this is done or agreed, or press Enter to pause the run: ", k->q.path);
    } else if (k->q.action) {
        buf_printf(&b, "%s: make sure that this step is not still running. Type yes if the step is complete, "
                       "no if the step did nothing%s, or press Enter to stop: ",
                   k->q.path, k->q.repeats ? " (it runs again)" : "");
    } else {
        buf_printf(&b, "%s: type yes to continue, or press Enter to stop: ", k->q.path);
    }
    if (k->q.secret)
        stop_echo();
    tcflush(STDIN_FILENO, TCIFLUSH); /* discard input that was typed before the question */
    dialog_open(k->q.path, lines.len ? lines.data : NULL, b.data);
    buf_done(&b);
    buf_done(&lines);
    k->watch = loop_fd_watch(k->ui->loop, STDIN_FILENO, LOOP_READ, on_line, k);
}

static void ask(struct asker *a, const struct question *q, answer_fn *done, void *ud) {
    struct ui_asker *ui = (struct ui_asker *)a;
    struct asking *k = mem_alloc(sizeof *k);
    *k = (struct asking){.ui = ui, .q = *q, .done = done, .ud = ud};
    const bool approval = !q->attest && !q->discard && !q->fact;
    const bool has_yes = decide(q->grade, false, ui->yes) == DECISION_CONTINUE;
    if (approval && (has_yes || is_approved(ui, q))) {
        loop_timer(ui->loop, 0, is_approved(ui, q) ? at_once_approved : at_once_yes, k);
        return;
    }
    if (q->is_covered) {
        loop_timer(ui->loop, 0, at_once_covered, k);
        return;
    }
    const bool is_listed = (q->attest && names_has(ui->attest, q->attest)) || (q->discard && names_has(ui->discard, q->discard));
    if (ui->is_drill && (is_listed || q->manual)) {
        loop_timer(ui->loop, 0, at_once_drilled, k);
        return;
    }
    if (!isatty(STDIN_FILENO)) {
        loop_timer(ui->loop, 0, at_once_no, k);
        return;
    }
    if (was_answered(k)) {
        loop_timer(ui->loop, 0, at_once_named, k);
        return;
    }
    /* a step that asks again, for example after a wrong value, keeps its turn */
    const bool keeps_turn = ui->answered && q->path && !strcmp(ui->answered, q->path);
    struct asking **at = &ui->first;
    while (*at && ((*at)->watch || !keeps_turn))
        at = &(*at)->next;
    k->next = *at;
    *at = k;
    dialog_on_withdraw(withdraw, ui);
    if (ui->first == k && !ui->pause)
        put_first(ui);
}

struct asker *asker_new(struct arena *a, struct loop *l, bool yes, const char *const *approved, size_t n) {
    struct ui_asker *ui = arena_new_of(a, struct ui_asker);
    *ui = (struct ui_asker){.asker = {.ask = ask}, .arena = a, .loop = l, .yes = yes, .approved = approved, .napproved = n};
    return &ui->asker;
}

void asker_set_drill(struct asker *a, const struct val *attest, const struct val *discard) {
    struct ui_asker *ui = (struct ui_asker *)a;
    ui->is_drill = true;
    ui->attest = attest;
    ui->discard = discard;
}

/* Uses read(), because stdio would keep the secret in its buffer. During the input, the interrupt key ends the line and sends no signal. This function then
 * turns the echo on again and raises SIGINT itself. */
char *asker_secret(const char *prompt) {
    enum { max = 4096 };
    struct termios old, quiet;
    if (!isatty(STDIN_FILENO) || tcgetattr(STDIN_FILENO, &old))
        return NULL;
    const char interrupt = (char)old.c_cc[VINTR];
    quiet = old;
    quiet.c_lflag &= (tcflag_t) ~(ECHO | ISIG);
    quiet.c_cc[VEOL] = old.c_cc[VINTR];
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &quiet);
    fflush(stdout);
    out_printf(stderr, "%s: ", prompt);
    fflush(stderr);
    char *line = mem_alloc(max);
    ssize_t n;
    while ((n = read(STDIN_FILENO, line, max - 1)) < 0 && errno == EINTR) {
    }
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &old);
    out_adds(stderr, "\n");
    const bool stopped = n > 0 && line[n - 1] == interrupt;
    if (n <= 0 || stopped) {
        explicit_bzero(line, max);
        free(line);
        if (stopped)
            raise(SIGINT);
        return NULL;
    }
    line[strcspn(line, "\r\n")] = 0;
    return line;
}
