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
    /* The last question about machines, and the answer. One answer serves the questions about all machines that it has offered */
    const char *offered, *named;
    bool were_discards;
};

struct asking {
    struct asking *next;
    struct ui_asker *ui;
    struct question q;
    struct loop_fd *watch; /* waits for a line from the terminal; NULL: the question is not open */
    unsigned mistakes;     /* the number of wrong answers */
    answer_fn *done;
    void *ud;
};

static void at_once_no(void *ud) {
    struct asking *k = ud;
    const char *who = k->q.missing ? k->q.missing : k->q.attest;
    const bool several = who && strchr(who, ',');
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

/* ---- machines: the user types their names, because a user could type "yes" without reading the question ---- */

static const char *machine_of(const struct question *q) {
    return q->attest ? q->attest : q->discard;
}

static const char *offer_of(const struct question *q) {
    return q->missing ? q->missing : machine_of(q);
}

/* line: an answer, or the value of an option. */
static const struct val *split_names(struct arena *a, const char *line) {
    static const char separators[] = ", \t\r\n";
    struct val *names = val_list_new(a);
    for (const char *s = line ? line : ""; *(s += strspn(s, separators)); s += strcspn(s, separators))
        val_list_add(a, names, val_str(a, attest_unmarked(a, arena_strndup(a, s, strcspn(s, separators)))));
    return names;
}

static bool is_named(struct arena *a, const char *line, const char *machine) {
    const struct val *names = split_names(a, line);
    for (size_t i = 0; i < val_len(names); i++)
        if (attest_same_name(val_cstr(val_at(names, i)), machine))
            return true;
    return false;
}

static const char not_named[] = "denied on the terminal: the answer did not contain the name of the machine";

static void at_once_named(void *ud) {
    struct asking *k = ud;
    const bool yes = is_named(k->ui->arena, k->ui->named, machine_of(&k->q));
    k->done(k->ud, yes, yes ? "terminal" : not_named);
    free(k);
}

/* Whether the last question has offered this machine, too. */
static bool was_answered(const struct asking *k) {
    const struct ui_asker *ui = k->ui;
    return k->q.missing && ui->were_discards == !k->q.attest && is_named(ui->arena, ui->offered, machine_of(&k->q));
}

static void put_first(void *ud) {
    struct ui_asker *ui = ud;
    ui->pause = 0;
    while (ui->first && was_answered(ui->first)) {
        struct asking *k = ui->first;
        ui->first = k->next;
        loop_timer(ui->loop, 0, at_once_named, k);
    }
    if (ui->first)
        put_question(ui->first);
    else
        dialog_on_withdraw(NULL, NULL);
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

/* The prompt shows the answer that names all machines. */
static void add_machine_prompt(struct arena *a, const struct question *q, struct buf *b) {
    const struct val *names = split_names(a, offer_of(q));
    const bool are_several = val_len(names) > 1;
    const char *all = val_cstr(val_at(names, 0));
    for (size_t i = 1; i < val_len(names); i++)
        all = arena_printf(a, "%s, %s", all, val_cstr(val_at(names, i)));
    if (q->discard)
        buf_printf(b, "Do you give up the data that only %s %s?", all, are_several ? "have" : "has");
    else if (q->disk)
        buf_printf(b, "Is it certain that nothing needs the old data of %s?", all);
    else if (q->allows_return)
        buf_printf(b, "Is it certain that %s?", attest_promise(a, all, true));
    else
        buf_printf(b, "Is it certain that %s can never start again with %s?", all,
                   are_several ? "their old disks" : "its old disk");
    if (q->attest && strstr(offer_of(q), attest_untried_mark))
        buf_printf(b, "\nquorate has never tried to reach %s.", are_several ? "one or more of them" : "it");
    buf_printf(b, "\nIf so, type %s%s, or press Enter to %s: ", all, q->begins ? " to begin" : "",
               q->is_optional ? "decide during the run" : "stop");
}

enum verdict {
    VERDICT_STOP,
    VERDICT_MISTAKE,
    VERDICT_YES,
    VERDICT_OTHERS, /* the line names only other machines of the question */
};

/* An answer can leave out machines. It has no other word, because "node2, but not node3" names both. */
static enum verdict judge(struct arena *a, const struct question *q, const char *line) {
    if (!*line)
        return VERDICT_STOP;
    if (q->prompt)
        return VERDICT_YES;
    if (!machine_of(q) && !strcmp(line, q->word ? q->word : "yes"))
        return VERDICT_YES;
    if (!strcasecmp(line, "no") || !strcasecmp(line, "n"))
        return VERDICT_STOP;
    if (!machine_of(q))
        return VERDICT_MISTAKE;
    const struct val *names = split_names(a, line);
    for (size_t i = 0; i < val_len(names); i++)
        if (!is_named(a, offer_of(q), val_cstr(val_at(names, i))))
            return VERDICT_MISTAKE;
    return is_named(a, line, machine_of(q)) ? VERDICT_YES : VERDICT_OTHERS;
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
    const enum verdict verdict = judge(ui->arena, &k->q, line);
    if (verdict == VERDICT_MISTAKE && k->mistakes++ < most_mistakes) {
        out_adds(stderr, "This is not one of the answers.\n");
        put_question(k);
        return;
    }
    const bool yes = verdict == VERDICT_YES, no = k->q.fact && !strcmp(line, "no");
    if (machine_of(&k->q)) {
        ui->offered = offer_of(&k->q);
        ui->named = yes || verdict == VERDICT_OTHERS ? arena_strdup(ui->arena, line) : NULL;
        ui->were_discards = !k->q.attest;
    }
    ui->first = k->next;
    ui->answered = k->q.path ? arena_strdup(ui->arena, k->q.path) : NULL;
    const bool is_stop = !yes && !(no && k->q.action) && verdict != VERDICT_OTHERS;
    k->done(k->ud, yes,
            yes           ? k->q.prompt ? line : "terminal"
            : no          ? ANSWER_NO
            : n <= 0      ? "the terminal was closed"
            : k->q.prompt ? "the answer was empty"
            : k->q.word   ? "denied on the terminal: the answer was not the name of the site"
            : k->q.fact   ? "the answer was neither yes nor no"
            : machine_of(&k->q) ? not_named
                          : "denied on the terminal");
    explicit_bzero(line, sizeof line);
    free(k);
    put_next(ui, is_stop);
}

/* If standard output is a terminal, the text of the first question comes from the screen or from the caller. */
static void put_question(struct asking *k) {
    struct buf b = BUF_INIT, lines = BUF_INIT;
    if (k->q.text && !k->mistakes && !isatty(STDOUT_FILENO)) {
        dialog_add_text(&lines, k->q.text, 2);
        buf_addc(&lines, '\n');
    }
    if (machine_of(&k->q)) {
        add_machine_prompt(k->ui->arena, &k->q, &b);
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
