/* Questions on a terminal: to attest a machine, the operator types the machine's name. If quorate never tried to reach the machine, the operator
 * must answer twice. --yes does not attest any machine. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "runbook/site/site.h"
#include "ui/run/asker.h"

#include <pty.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

struct person {
    int terminal;
    const char *const *answers; /* ended by NULL */
    struct loop_fd *watch;
    char text[4096];
    size_t len, read; /* read: the test has answered all questions before this offset in the text */
    bool over, yes;
    char how[64];
};

static void answered(void *ud, bool yes, const char *how) {
    struct person *p = ud;
    p->over = true;
    p->yes = yes;
    snprintf(p->how, sizeof p->how, "%s", how);
    loop_fd_stop(p->watch);
}

static void on_text(void *ud, unsigned events) {
    (void)events;
    struct person *p = ud;
    const ssize_t n = read(p->terminal, p->text + p->len, sizeof p->text - 1 - p->len);
    p->len += n > 0 ? (size_t)n : 0;
    if (!strstr(p->text + p->read, "to stop: ") || !*p->answers)
        return;
    p->read = p->len;
    assert_int_equal(write(p->terminal, *p->answers, strlen(*p->answers)), strlen(*p->answers));
    p->answers++;
}

/* Asks the question on a new terminal, and types these answers. */
static struct person put(const struct question *q, const char *const *answers) {
    struct person p = {.answers = answers};
    struct arena *a = arena_new();
    struct loop *l = loop_new(clock_system());
    int other, in = dup(STDIN_FILENO), err = dup(STDERR_FILENO);
    assert_int_equal(openpty(&p.terminal, &other, NULL, NULL, NULL), 0);
    dup2(other, STDIN_FILENO);
    dup2(other, STDERR_FILENO);
    p.watch = loop_fd_watch(l, p.terminal, LOOP_READ, on_text, &p);
    struct asker *asker = asker_new(a, l, true, NULL, 0);
    asker->ask(asker, q, answered, &p);
    while (!p.over && loop_once(l)) {
    }
    dup2(in, STDIN_FILENO);
    dup2(err, STDERR_FILENO);
    close(in);
    close(err);
    close(other);
    close(p.terminal);
    loop_free(l);
    arena_free(a);
    return p;
}

static struct person ask(const char *missing, const char *const *answers) {
    return put(&(struct question){.path = "force", .text = "Is it certain?", .attest = "node3", .missing = missing}, answers);
}

static void only_a_question_about_an_action_says_what_happens_to_the_step(void **state) {
    (void)state;
    static const char *const answers[] = {"no\n", NULL};
    struct person p = put(&(struct question){.path = "lock.holder", .text = "Has this process ended?", .fact = true}, answers);
    assert_string_equal(p.how, ANSWER_NO);
    assert_non_null(strstr(p.text, "lock.holder: type yes to continue, or press Enter to stop: "));
    p = put(&(struct question){.path = "a", .text = "Did it happen?", .fact = true, .action = true}, answers);
    assert_non_null(strstr(p.text, "no if the step did nothing, or press Enter to stop: "));
    p = put(&(struct question){.path = "a", .text = "Did it happen?", .fact = true, .action = true, .repeats = true}, answers);
    assert_non_null(strstr(p.text, "no if the step did nothing (it runs again), or press Enter to stop: "));
}

static void an_answer_has_only_machines_of_its_question(void **state) {
    (void)state;
    struct person p = ask("node2,node3", (const char *const[]){"node2, NODE3\n", NULL});
    assert_true(p.yes);
    assert_string_equal(p.how, "terminal");
    assert_non_null(strstr(p.text, "If so, type node2, node3, or press Enter to stop: "));
    assert_false(ask("node2,node3", (const char *const[]){"node2\n", NULL}).yes);
    assert_false(ask("node3", (const char *const[]){"yes\n", "\n", NULL}).yes); /* a wrong answer repeats the question */
    assert_false(ask("node2,node3", (const char *const[]){"node2, but not node3\n", "\n", NULL}).yes);
    p = put(&(struct question){.path = "a", .text = "Lose?", .discard = "db2"}, (const char *const[]){"keep db2\n", "\n", NULL});
    assert_false(p.yes);
}

static void a_machine_that_was_never_tried_needs_one_answer_with_or_without_its_mark(void **state) {
    (void)state;
    const struct person p = ask("node3:untried", (const char *const[]){"node3\n", NULL});
    assert_true(p.yes);
    assert_non_null(strstr(p.text, "never tried to reach it.\r\nIf so, type node3, or"));
    assert_true(ask("node3:untried", (const char *const[]){"node3:untried\n", NULL}).yes);
    assert_false(ask("node3:untried", (const char *const[]){"no\n", NULL}).yes);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_question_about_an_action_says_what_happens_to_the_step),
        cmocka_unit_test(an_answer_has_only_machines_of_its_question),
        cmocka_unit_test(a_machine_that_was_never_tried_needs_one_answer_with_or_without_its_mark),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
