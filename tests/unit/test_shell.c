/* Commands over ssh and through sudo, with a real sshd. */
#include "io/shell/shell.h"
#include "sshd.h"
#include "wire.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

struct bench {
    struct arena *a;
    struct loop *loop;
    struct shells *shells;
    struct sshd sshd;
    char dir[64];
    const char *path; /* PATH before the test */
};

struct call {
    struct bench *bench;
    bool over;
    int lines;
    struct shell_result r;
    const char *out, *err, *error;
};

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

static int setup(void **state) {
    struct bench *b = calloc(1, sizeof *b);
    snprintf(b->dir, sizeof b->dir, "/tmp/quorate-shell-XXXXXX");
    assert_non_null(mkdtemp(b->dir));
    b->a = arena_new();
    b->path = arena_strdup(b->a, getenv("PATH"));
    b->loop = loop_new(clock_system());
    b->shells = shells_new(b->loop, arena_printf(b->a, "%s/run", b->dir));
    *state = b;
    return 0;
}

/* Runs a script on this machine, in the folder of the test. */
static bool holds(struct bench *b, const char *script) {
    return system(arena_printf(b->a, "cd %s && %s", b->dir, script)) == 0;
}

static int teardown(void **state) {
    struct bench *b = *state;
    setenv("PATH", b->path, 1);
    shells_free(b->shells);
    sshd_stop(&b->sshd);
    assert_false(loop_once(b->loop));
    loop_free(b->loop);
    assert_true(holds(b, "[ ! -e run ] && rm -r \"$PWD\""));
    arena_free(b->a);
    free(b);
    return 0;
}

static void add(struct bench *b, const char *node, const char *option) {
    shells_add(b->shells, node, ssh_host(shells_ssh(b->shells), WORDS("-F", b->sshd.config, option, "host"), false));
}

static struct bench *with_sshd(void **state, const char *options) {
    struct bench *b = *state;
    sshd_start(&b->sshd, b->loop, b->dir, options);
    add(b, "n", "-4");
    return b;
}

static void on_done(void *ud, const struct shell_result *r) {
    struct call *c = ud;
    assert_false(c->over);
    c->over = true;
    c->r = *r;
    c->out = arena_strdup(c->bench->a, r->process.out.data);
    c->err = arena_strdup(c->bench->a, r->process.err.data);
    c->error = arena_strdup(c->bench->a, r->process.error ? r->process.error : "");
}

static void on_line(void *ud, bool is_err, const char *line, size_t len) {
    (void)is_err, (void)line, (void)len;
    ((struct call *)ud)->lines++;
}

static struct shell_job *start(struct bench *b, struct call *c, struct shell_spec spec) {
    *c = (struct call){.bench = b};
    spec.done = on_done;
    spec.process.line = on_line;
    spec.process.ud = c;
    struct shell_job *j = shell_start(b->shells, &spec);
    assert_false(c->over);
    return j;
}

static void wait_for(struct bench *b, const struct call *c) {
    while (!c->over)
        assert_true(loop_once(b->loop));
}

static struct call run(struct bench *b, struct shell_spec spec) {
    struct call c;
    start(b, &c, spec);
    wait_for(b, &c);
    return c;
}

static struct call script(struct bench *b, const char *node, const char *text) {
    return run(b, (struct shell_spec){.node = node, .process.argv = WORDS("sh", "-c", text)});
}

static void assert_output(struct call c, const char *out) {
    assert_string_equal(c.error, "");
    assert_string_equal(c.err, "");
    assert_string_equal(c.out, out);
    assert_int_equal(c.r.process.exit_status, 0);
}

static void assert_not_started(struct call c, enum shell_stage stage, enum ssh_cause cause, const char *text) {
    if (!strstr(c.error, text))
        fail_msg("'%s' does not contain '%s'", c.error, text);
    assert_int_equal(c.r.stage, stage);
    assert_int_equal(c.r.cause, cause);
    assert_false(c.r.is_broken);
    assert_int_equal(c.lines, 0);
}

static void commands_share_one_login_and_keep_their_words_and_statuses(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_output(run(b, (struct shell_spec){.node = "n", .process.argv = WORDS("printf", "[%s]", "a  b;$HOME", "it's\n\\", "")}),
                  "[a  b;$HOME][it's\n\\][]");
    struct call c = script(b, "n", "echo out; echo err >&2; exit 255");
    assert_true(c.r.process.exit_status == 255 && !c.r.is_broken && c.lines == 2);
    assert_string_equal(c.err, "err\n");
    c = script(b, "n", "kill -9 $$");
    assert_true(c.r.process.exit_status == 137 && !c.r.is_broken);
    assert_not_started(run(b, (struct shell_spec){.node = "n", .process.argv = WORDS("no-such-program")}), SHELL_START, SSH_OK,
        "no such command");
    assert_not_started(run(b, (struct shell_spec){.node = "n", .process = {.argv = WORDS("true"), .cwd = "/no/such"}}),
        SHELL_START, SSH_OK, "/no/such");
    assert_int_equal(b->sshd.logins, 1);
}

static void assert_private_input(struct bench *b, const char *node, const char *become) {
    static const char text[] = "cat /proc/[0-9]*/cmdline 2>/dev/null | grep -ac 'h1dd[e]n'; printf '%s|' \"$A\" \"$PWD\"; cat";
    const struct process_spec p = {.argv = WORDS("sh", "-c", text), .env = WORDS("A=h1dden\n'$(id)\\\n"), .cwd = "/usr",
                                   .input = "h1dden\nin", .input_len = 9};
    assert_output(
        run(b, (struct shell_spec){.node = node, .become = become, .process = p}), "0\nh1dden\n'$(id)\\\n|/usr|h1dden\nin");
}

static void the_environment_and_the_input_are_in_no_argument_list(void **state) {
    assert_private_input(with_sshd(state, ""), "n", NULL);
}

static void files_are_streamed_in_both_directions(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_true(holds(b, "head -c 5000001 /dev/urandom >in"));
    const struct process_spec p = {.argv = WORDS("cat"), .env = WORDS("A=1"), .in_path = arena_printf(b->a, "%s/in", b->dir),
                                   .out_path = arena_printf(b->a, "%s/out", b->dir)};
    assert_output(run(b, (struct shell_spec){.node = "n", .process = p}), "");
    assert_true(holds(b, "cmp in out"));
    assert_not_started(run(b, (struct shell_spec){.node = "n", .process = {.argv = WORDS("cat"), .in_path = "/no/such"}}),
        SHELL_START, SSH_OK, "/no/such");
}

/* Starts a script whose child prints a line and sleeps, cancels it, and checks that the child has ended. */
static void assert_cancel_ends_it(struct bench *b, const char *node, const char *become, const char *prefix) {
    struct call c;
    const struct process_spec p = {
        .argv = WORDS("sh", "-c", arena_printf(b->a, "%s sleep 60 & echo $!; wait", prefix)), .grace_ms = 300};
    struct shell_job *j = start(b, &c, (struct shell_spec){.node = node, .become = become, .process = p});
    while (!c.lines && !c.over)
        assert_true(loop_once(b->loop));
    assert_false(c.over);
    shell_cancel(j);
    wait_for(b, &c);
    assert_true(c.r.process.cancelled && !c.r.process.error && !c.r.is_broken);
    assert_false(holds(b, arena_printf(b->a, "grep -qs sleep /proc/%ld/cmdline", strtol(c.out, NULL, 10))));
}

static void cancelling_ends_the_command_on_the_node(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_cancel_ends_it(b, "n", NULL, "");
    assert_cancel_ends_it(b, "n", NULL, "trap '' TERM;");
}

static void become_runs_the_command_through_sudo(void **state) {
    if (!holds(*state, "sudo -n -u nobody true 2>/dev/null")) {
        print_message("skipped, because sudo -n does not work for this user\n");
        skip();
    }
    struct bench *b = with_sshd(state, "");
    for (int remote = 0; remote < 2; remote++) {
        const char *node = remote ? "n" : NULL;
        assert_output(
            run(b, (struct shell_spec){.node = node, .become = "nobody", .process.argv = WORDS("id", "-un")}), "nobody\n");
        assert_private_input(b, node, "nobody");
        assert_cancel_ends_it(b, node, "nobody", "");
        assert_not_started(run(b, (struct shell_spec){.node = node, .become = "no-such-user", .process.argv = WORDS("true")}),
            SHELL_BECOME, SSH_OK, "sudo -n -u no-such-user failed: ");
    }
}

static void a_failed_login_has_a_cause_and_starts_nothing(void **state) {
    struct bench *b = with_sshd(state, "");
    const int dead = wire_dead_port();
    const char *jump = arena_printf(b->a, "-oProxyCommand=ssh -F %s", b->sshd.config);
    const struct {
        const char *option, *text;
        enum ssh_cause cause;
    } cases[] = {
        {arena_printf(b->a, "-p%d", dead), "Connection refused", SSH_REFUSED},
        {"-oUserKnownHostsFile=/dev/null", "Host key verification failed", SSH_HOST_KEY},
        {"-oPubkeyAuthentication=no", "Permission denied", SSH_LOGIN},
        {arena_printf(b->a, "%s -W 127.0.0.1:%d host", jump, dead), "Connection refused", SSH_REFUSED},
        {arena_printf(b->a, "%s -p %d -W %%h:%%p host", jump, dead), "the jump host failed", SSH_OTHER},
        {"-oNoSuchOption=1", "Bad configuration option", SSH_OTHER},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        add(b, cases[i].option, cases[i].option);
        assert_not_started(script(b, cases[i].option, "touch ran"), SHELL_CONNECT, cases[i].cause, cases[i].text);
        assert_int_equal(shells_failure(b->shells, cases[i].option)->cause, cases[i].cause);
    }
    assert_false(holds(b, "[ -e ran ]"));
    assert_int_equal(ssh_failure_of("ssh: connect to host a port 22: No route to host\r\n").cause, SSH_UNREACHABLE);
    assert_int_equal(ssh_failure_of("ssh: Could not resolve hostname a: Name or service not known\r\n").cause, SSH_RESOLVE);
#define NO_BANNER "Connection timed out during banner exchange\r\nConnection to "
    assert_int_equal(ssh_failure_of(NO_BANNER "UNKNOWN port 65535 timed out\r\n").cause, SSH_SILENT);
    assert_int_equal(ssh_failure_of(NO_BANNER "10.0.0.1 port 22 timed out\r\n").cause, SSH_OTHER);
}

static void a_timeout_during_the_login_starts_nothing(void **state) {
    struct bench *b = with_sshd(state, "");
    struct wire *mute = wire_start(&(struct wire_spec){.mute = true});
    add(b, "mute", arena_printf(b->a, "-p%d", wire_port(mute)));
    assert_not_started(run(b, (struct shell_spec){.node = "mute", .process = {.argv = WORDS("true"), .timeout_ms = 100}}),
        SHELL_CONNECT, SSH_OTHER, "before the timeout");
    wire_stop(mute);
}

static void a_connection_that_breaks_later_is_reported_and_replaced(void **state) {
    struct bench *b = with_sshd(state, "");
    const struct call c = script(b, "n", "kill -9 $(cut -d' ' -f4 /proc/$PPID/stat)"); /* ends the sshd of this connection */
    assert_true(c.r.is_broken && !c.r.process.error);
    assert_output(script(b, "n", "echo again"), "again\n");
    assert_int_equal(b->sshd.logins, 2);
}

static void a_silent_connection_is_replaced_after_a_timeout(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_output(script(b, "n", "cut -d' ' -f4 /proc/$PPID/stat >$HOME/connection"), "");
    assert_true(holds(b, "kill -STOP $(cat connection)"));
    const struct call late = run(b, (struct shell_spec){.node = "n", .process = {.argv = WORDS("true"), .timeout_ms = 1100}});
    const struct call next = run(b, (struct shell_spec){.node = "n", .process = {.argv = WORDS("true"), .timeout_ms = 10000}});
    assert_true(holds(b, "kill -9 $(cat connection)"));
    assert_not_started(late, SHELL_START, SSH_OK, "before the timeout");
    assert_output(next, "");
}

static void a_look_does_not_wait_again_for_a_silent_machine(void **state) {
    struct bench *b = with_sshd(state, "");
    const char *proxy = arena_printf(b->a, "-oProxyCommand=sh -c 'cd %s; if [ -e off ]; then echo >>tries; exec sleep 9; fi; "
                                           "exec ssh -F %s -W %%h:%%p host'", b->dir, b->sshd.config);
    struct ssh_host *hosts[2];
    for (int i = 0; i < 2; i++) {
        const char *const *words = WORDS("-F", b->sshd.config, proxy, "-oConnectTimeout=2", i ? "-a" : "-x", "host");
        shells_add(b->shells, i ? "two" : "one", hosts[i] = ssh_host(shells_ssh(b->shells), words, false));
    }
    struct shell_spec look = {.node = "one", .is_look = true, .process.argv = WORDS("echo", "seen")};
    assert_true(holds(b, "touch off"));
    assert_not_started(run(b, look), SHELL_CONNECT, SSH_SILENT, "no answer");
    assert_true(holds(b, "rm off"));
    assert_not_started(run(b, look), SHELL_CONNECT, SSH_SILENT, "no answer");
    while (ssh_host_watch(hosts[0]))
        assert_true(loop_once(b->loop));
    assert_non_null(shells_failure(b->shells, look.node)); /* the watch has ended before its login is complete */
    assert_output(run(b, look), "seen\n");

    look.node = "two";
    assert_true(holds(b, "rm tries; touch off"));
    assert_not_started(run(b, look), SHELL_CONNECT, SSH_SILENT, "no answer");
    while (!holds(b, "[ $(wc -l <tries) = 2 ]"))
        assert_true(loop_once(b->loop));
    assert_true(holds(b, "rm off"));
    assert_output(script(b, look.node, "echo a step"), "a step\n"); /* it does not fail with the attempt of the watch */
}

static void settings_for_interactive_use_do_no_harm(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_true(holds(b, arena_printf(b->a,
                             "printf '%%s\\n' 'LocalForward 127.0.0.1:%d 127.0.0.1:%d' 'ExitOnForwardFailure "
                             "yes' 'RequestTTY force' "
                             "'RemoteCommand false' 'ControlMaster auto' 'ControlPersist 1h' \"ControlPath "
                             "$PWD/own\" >>config",
                             b->sshd.port, b->sshd.port)));
    assert_output(script(b, "n", "[ ! -t 1 ] && echo plain"), "plain\n");
    assert_false(holds(b, "[ -e own ]"));
}

static void the_users_interval_replaces_the_default(void **state) {
    struct bench *b = with_sshd(state, "");
    const char *count = arena_printf(b->a, "cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | "
                                           "grep -o '%s [-4 ]*-oConnectTimeout=5 -oServerAliveInterval=5 "
                                           "-oServerAliveCountMa[x]=3' | wc -l", b->sshd.config);
    assert_true(holds(b, "printf '%s\\n' 'BatchMode yes' 'ServerAliveCountMax 1000' >>config"));
    assert_output(script(b, "n", count), "1\n");
    assert_true(holds(b, "echo 'ServerAliveInterval 30' >>config"));
    shells_add(b->shells, "own", ssh_host(shells_ssh(b->shells), WORDS("-F", b->sshd.config, "-4", "-4", "host"), false));
    assert_output(script(b, "own", count), "1\n");
}

/* Each command waits until all have begun. */
static void parallel_commands_can_exceed_the_sessions_of_one_login(void **state) {
    struct bench *b = with_sshd(state, "MaxSessions 3");
    struct call each[7];
    const char *const *argv = WORDS("sh", "-c", "echo >>$HOME/begun; while [ $(wc -l <$HOME/begun) -lt 7 ]; do sleep 0.2; done");
    for (int i = 0; i < 7; i++)
        start(b, &each[i], (struct shell_spec){.node = "n", .process = {.argv = argv, .timeout_ms = 60000}});
    for (int i = 0; i < 7; i++) {
        wait_for(b, &each[i]);
        assert_output(each[i], "");
    }
    assert_int_equal(b->sshd.logins, 3);
}

/* The second command needs no round trip for its channel, but its shell starts late enough to read the changed file. */
static void the_next_channel_is_opened_ahead_and_starts_nothing(void **state) {
    struct bench *b = with_sshd(state, "LogLevel DEBUG1\nForceCommand . $HOME/start-up; eval \"$SSH_ORIGINAL_COMMAND\"");
    assert_true(holds(b, "echo 'echo >>$HOME/shells' >start-up"));
    assert_output(script(b, "n", "echo export A=new >>$HOME/start-up"), "");
    assert_output(script(b, "n", "echo $A; wc -l <$HOME/shells"), "new\n2\n");
    assert_int_equal(b->sshd.channels, 3);
    assert_int_equal(b->sshd.sessions, 2);
}

static void permit_later(void *job) {
    shell_permit(job, NULL);
}

static void record_receipt(void *ud, const struct receipt *r, struct shell_job *job) {
    (void)r;
    loop_timer(((struct bench *)ud)->loop, 0, permit_later, job);
}

static bool has_not_reached(void *ud, const char *node) {
    (void)ud, (void)node;
    return false;
}

/* Runs a changing command on a new node, directly after another one. If its request arrives before the mark, the login shell
 * runs `start_up`. A busy machine can pause for so long that quorate waits for the mark, so this is tried several times. */
static struct call run_early(struct bench *b, const char *node, const char *start_up) {
    struct receipt_keeper keeper = {.run = arena_printf(b->a, "%x", getpid()), .record = record_receipt,
                                    .has_reached = has_not_reached, .ud = b};
    struct shell_spec spec = {.node = node, .keeper = &keeper, .process = {.cwd = b->dir, .timeout_ms = 60000}};
    struct call c = {0};
    int pending = 0;
    add(b, node, "-4");
    assert_true(holds(b, arena_printf(b->a, "rm -f early; echo '%s' >next", start_up)));
    for (int i = 0; i < 10 && !holds(b, "[ -e early ]"); i++) {
        spec.process.argv = WORDS("sh", "-c", ": >count; touch armed");
        assert_output(run(b, spec), "");
        spec.process.argv = WORDS("sh", "-c", "echo ran >>count; echo output");
        c = run(b, spec);
    }
    assert_true(holds(b, "[ -e early ]"));
    receipts_remove(b->shells, keeper.run, &(struct receipt){.node = node}, &pending);
    while (pending)
        assert_true(loop_once(b->loop));
    return c;
}

static void a_request_with_a_receipt_needs_no_mark_and_runs_once(void **state) {
    struct bench *b = with_sshd(state, "ForceCommand . $HOME/start-up; eval \"$SSH_ORIGINAL_COMMAND\"");
    static const char *const start_ups[] = {":", "cat >/dev/null", "read -r line", "exec sh", "exec >/dev/null 2>&1"};
    assert_true(holds(b, "echo 'cd; if rm armed 2>/dev/null && bash -c \"read -t 0 || { sleep 1; read -t 0; }\"; "
                         "then touch early; . ./next; fi' >start-up"));
    for (size_t i = 0; i < sizeof start_ups / sizeof *start_ups; i++) {
        assert_output(run_early(b, start_ups[i], start_ups[i]), "output\n");
        assert_true(holds(b, "[ \"$(cat count)\" = ran ]"));
    }
    assert_not_started(run_early(b, "closed", "echo closed; exit 3"), SHELL_START, SSH_OK, "status 3: closed");
    assert_true(holds(b, "[ ! -s count ]"));
}

static void ignore_note(void *ud, const char *text) {
    (void)ud, (void)text;
}

/* Runs two changing commands on the node "n", and returns the result of the second one. */
static struct call run_with_receipts(struct bench *b, const char *first, const char *second) {
    struct receipt_keeper keeper = {.run = arena_printf(b->a, "%x", getpid()), .record = record_receipt,
                                    .has_reached = has_not_reached, .note = ignore_note, .ud = b};
    struct shell_spec spec = {.node = "n", .keeper = &keeper,
                              .process = {.argv = WORDS("sh", "-c", first), .cwd = b->dir, .timeout_ms = 60000}};
    assert_output(run(b, spec), "");
    spec.process.argv = WORDS("sh", "-c", second);
    const struct call c = run(b, spec);
    int pending = 0;
    receipts_remove(b->shells, keeper.run, &(struct receipt){.node = "n"}, &pending);
    while (pending)
        assert_true(loop_once(b->loop));
    return c;
}

static void output_that_is_missing_after_the_exit_status_comes_from_the_receipt(void **state) {
    struct bench *b = with_sshd(state, "ForceCommand sh $HOME/session");
    assert_true(holds(b, "echo 'rm $HOME/armed 2>/dev/null || exec sh -c \"$SSH_ORIGINAL_COMMAND\"; "
                         "{ sh -c \"$SSH_ORIGINAL_COMMAND\" 2>&1 >&3 | sed -u 2q >&2; } 3>&1' >session"));
    const struct call c = run_with_receipts(b, "touch armed", "echo ran >>count; echo out; echo err >&2");
    assert_true(holds(b, "[ ! -e armed ] && [ \"$(cat count)\" = ran ]"));
    assert_string_equal(c.out, "out\n");
    assert_string_equal(c.err, "err\n");
    assert_int_equal(c.r.process.err_errno, 0);
}

/* Puts a wrapper that cannot share a connection before ssh in PATH. `script` runs ssh as $ssh, in the folder of the test. */
static void wrap_ssh(struct bench *b, const char *script) {
    assert_true(holds(b, arena_printf(b->a, "printf '%%s\\n' '#!/bin/sh' \"cd $PWD; ssh=$(command -v ssh)\" "
                                            "'case \"$*\" in *ControlMaster=yes*) exit 1 ;; esac' '%s' >ssh && chmod +x ssh",
                                            script)));
    setenv("PATH", arena_printf(b->a, "%s:%s", b->dir, b->path), 1);
}

static void the_texts_of_ssh_and_its_wrapper_are_no_output_of_the_command(void **state) {
    struct bench *b = with_sshd(state, "ForceCommand echo $PPID >$HOME/server; eval \"$SSH_ORIGINAL_COMMAND\"");
    wrap_ssh(b, "[ $1 != -G ] || exec $ssh \"$@\"; (while sleep 0.02; do echo noise; echo noise >&2; done) & "
                "$ssh \"$@\"; status=$?; kill $!; printf bye; printf bye >&2; exit $status");
    struct call c = run_with_receipts(b, ":", "printf 'own\\r\\n' >&2; printf a; sleep 0.1; kill -9 $(cat server); sleep 0.3; "
                                              "echo err >&2; printf b");
    assert_string_equal(c.err, "own\r\nerr\n");
    assert_string_equal(c.out, "ab");
    assert_int_equal(c.r.process.exit_status, 0);
    assert_output(script(b, "n", "printf a; sleep 0.1; printf '\\020\\036b'"), "a\020\036b");
    assert_true(holds(b, "head -c 1000001 /dev/urandom >in"));
    const struct process_spec p = {.argv = WORDS("cat"), .in_path = arena_printf(b->a, "%s/in", b->dir),
                                   .out_path = arena_printf(b->a, "%s/out", b->dir)};
    assert_output(run(b, (struct shell_spec){.node = "n", .process = p}), "");
    assert_true(holds(b, "cmp in out"));
    assert_cancel_ends_it(b, "n", NULL, "");
}

/* node.sh sets its own PATH, so functions hide the programs. */
static void a_node_that_cannot_encode_starts_nothing(void **state) {
    struct bench *b = with_sshd(state, "ForceCommand PATH=$HOME:$PATH; eval \"$SSH_ORIGINAL_COMMAND\"");
    wrap_ssh(b, "exec $ssh \"$@\"");
    assert_true(holds(b, "printf '%s\\n' '#!/bin/sh' 'text=$2; shift 2' "
                         "'exec /bin/sh -c \"$(cat $HOME/hidden) $text\" \"$@\"' >sh; chmod +x sh"));
    struct receipt_keeper keeper = {.run = "1", .record = record_receipt, .has_reached = has_not_reached,
                                    .note = ignore_note, .ud = b};
    for (const char *const *names = WORDS("basenc od", "dd", "tr"); *names; names++) {
        assert_true(holds(b, arena_printf(b->a, "printf '%%s() { return 127; }; ' %s >hidden", *names)));
        struct shell_spec spec = {.node = "n", .process = {.argv = WORDS("touch", "ran"), .cwd = b->dir}};
        assert_not_started(run(b, spec), SHELL_START, SSH_OK, "needs dd, od and tr");
        spec.keeper = &keeper;
        assert_not_started(run(b, spec), SHELL_START, SSH_OK, "needs dd, od and tr");
    }
    assert_false(holds(b, "[ -e ran ]"));
}

static void a_killed_ssh_is_no_failure_of_sudo(void **state) {
    struct bench *b = with_sshd(state, "ForceCommand PATH=$HOME:$PATH; eval \"$SSH_ORIGINAL_COMMAND\"");
    const struct shell_spec spec = {.node = "n", .become = "root", .process.argv = WORDS("true")};
    assert_true(holds(b, "printf '%s\\n' '#!/bin/sh' '[ $1 = -V ] || { kill -9 $(cat $HOME/client); cat; }' >sudo; "
                         "chmod +x sudo"));
    wrap_ssh(b, "echo $$ >client; exec $ssh \"$@\"");
    assert_not_started(run(b, spec), SHELL_CONNECT, SSH_OTHER, "the connection was closed");
    setenv("PATH", b->path, 1);
    wrap_ssh(b, "sh -c \"echo \\$\\$ >client; exec $ssh \\\"\\$@\\\"\" sh \"$@\"; exit $?");
    assert_not_started(run(b, spec), SHELL_CONNECT, SSH_OTHER, "the connection was closed");
    setenv("PATH", b->path, 1);
    wrap_ssh(b, "echo the token has expired >&2; exit 1");
    assert_not_started(run(b, spec), SHELL_START, SSH_OK, "status 1: the token has expired");
}

static void no_option_of_the_user_changes_what_ssh_runs(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_true(holds(b, "printf '%s\\n' 'ForkAfterAuthentication yes' 'StdinNull yes' 'SessionType none' 'RemoteCommand false' "
                         "'PermitLocalCommand yes' \"LocalCommand touch $PWD/local\" 'IgnoreUnknown Own' 'Own 1' >>config"));
    assert_output(script(b, "n", "echo shared"), "shared\n");
    assert_output(script(b, "n", "echo shared"), "shared\n");
    assert_int_equal(b->sshd.logins, 1);
    for (int i = 0; i < 2; i++) {
        setenv("PATH", b->path, 1);
        wrap_ssh(b, i ? "exec $ssh \"$@\"" : "[ $1 != -G ] && exec $ssh \"$@\"");
        add(b, i ? "with" : "without", i ? "-a" : "-x");
        assert_output(script(b, i ? "with" : "without", "echo own"), "own\n");
    }
    assert_false(holds(b, "[ -e local ]"));
}

static void a_spare_channel_does_not_take_the_only_session(void **state) {
    struct bench *b = with_sshd(state, "MaxSessions 1");
    for (int i = 0; i < 3; i++)
        assert_output(script(b, "n", "echo ran"), "ran\n");
    assert_int_equal(b->sshd.logins, 1);
}

static void the_servers_keepalive_gets_an_answer(void **state) {
    struct bench *b = with_sshd(state, "ClientAliveInterval 1\nClientAliveCountMax 1");
    assert_output(script(b, "n", "sleep 2.5; echo alive"), "alive\n");
}

/* Without `ssh -G`, quorate does not use the proxy mode. */
static void commands_get_the_variables_and_the_agent_of_the_configuration(void **state) {
    struct bench *b = with_sshd(state, "AcceptEnv T_*");
    static const char show[] = "echo \"$T_SENT|$T_SET|$T_OTHER\"; ssh-add -l | grep -c ED25519";
    assert_true(holds(b, "printf '%s\\n' 'SendEnv T_S?NT' 'SetEnv T_SET=\"a b\"' \"IdentityAgent $PWD/agent\" >>config"));
    assert_true(holds(b, "ssh-agent -a agent -s >agent.sh && . ./agent.sh >/dev/null && ssh-add -q me"));
    assert_true(holds(b, "mkdir bin && printf '#!/bin/sh\\n[ $1 != -G ] && exec /usr/bin/ssh \"$@\"' >bin/ssh"));
    assert_true(holds(b, "chmod +x bin/ssh"));
    const char *path = arena_strdup(b->a, getenv("PATH"));
    setenv("T_SENT", "sent=1", 1);
    setenv("T_OTHER", "other", 1);
    add(b, "agent", "-A");
    add(b, "old", "-A4");
    const struct call plain = script(b, "n", "echo ${SSH_AUTH_SOCK-none}"), with_agent = script(b, "agent", show);
    setenv("PATH", arena_printf(b->a, "%s/bin:%s", b->dir, path), 1);
    const struct call old = script(b, "old", show);
    setenv("PATH", path, 1);
    assert_true(holds(b, ". ./agent.sh >/dev/null && kill $SSH_AGENT_PID"));
    assert_output(plain, "none\n");
    assert_output(with_agent, "sent=1|a b|\n1\n");
    assert_output(old, "sent=1|a b|\n1\n");
}

static void a_command_can_end_before_its_input(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_true(holds(b, "truncate -s 100G in"));
    const struct process_spec p = {.argv = WORDS("sh", "-c", "head -c 3 | wc -c"),
                                   .in_path = arena_printf(b->a, "%s/in", b->dir)};
    assert_output(run(b, (struct shell_spec){.node = "n", .process = p}), "3\n");
}

static void a_server_without_sessions_is_a_plain_failure(void **state) {
    assert_not_started(script(with_sshd(state, "MaxSessions 0"), "n", "true"), SHELL_CONNECT, SSH_LOGIN, "refused");
}

static void nothing_is_left_after_kill_9(void **state) {
    struct bench *b = with_sshd(state, "");
    const char *proxy = arena_printf(b->a, "-oProxyCommand=sh -c 'touch %s/begun; while sleep 1; do :; done'", b->dir);
    const pid_t pid = fork();
    if (!pid) {
        struct call hanging;
        b->loop = loop_new(clock_system());
        b->shells = shells_new(b->loop, arena_printf(b->a, "%s/killed", b->dir));
        add(b, "n", "-4");
        add(b, "hanging", proxy);
        start(b, &hanging, (struct shell_spec){.node = "hanging", .process.argv = WORDS("true")});
        script(b, "n", "until [ -e $HOME/begun ]; do sleep 0.05; done; ls $HOME/killed >$HOME/seen");
        raise(SIGKILL);
    }
    assert_int_equal(waitpid(pid, NULL, 0), pid);
    assert_true(holds(b, "grep -q sock seen"));
    assert_true(holds(b, "for i in $(seq 200); do [ ! -e killed ] && ! grep -qas \"$PWD/\\(kille[d]\\|begu[n]\\)\" "
                         "/proc/[0-9]*/cmdline && exit; "
                         "sleep 0.05; done; false"));
}

static void new_connections_continue_the_watch_of_the_last_ones(void **state) {
    struct bench *b = with_sshd(state, "");
    const char *proxy = arena_printf(b->a, "-oProxyCommand=sh -c 'cd %s; [ ! -e off ] || exec sleep 9; "
                                           "exec ssh -F %s -W %%h:%%p host'", b->dir, b->sshd.config);
    const char *const *words = WORDS("-F", b->sshd.config, proxy, "-oConnectTimeout=2", "host");
    const struct shell_spec look = {.node = "one", .is_look = true, .process.argv = WORDS("echo", "seen")};
    assert_true(holds(b, "touch off"));
    shells_add(b->shells, "one", ssh_host(shells_ssh(b->shells), words, false));
    assert_not_started(run(b, look), SHELL_CONNECT, SSH_SILENT, "no answer");
    shells_free(b->shells);

    assert_true(holds(b, "rm off"));
    b->shells = shells_new(b->loop, arena_printf(b->a, "%s/run", b->dir));
    struct ssh_host *host = ssh_host(shells_ssh(b->shells), words, false);
    shells_add(b->shells, "one", host);
    assert_not_started(run(b, look), SHELL_CONNECT, SSH_SILENT, "no answer");
    /* These connections end before their own watch can succeed. They must not renew the evidence. */
    for (int seconds = 0; ssh_host_watch(host); seconds++) {
        assert_true(seconds < 10);
        shells_free(b->shells);
        sleep(1);
        b->shells = shells_new(b->loop, arena_printf(b->a, "%s/run", b->dir));
        shells_add(b->shells, "one", host = ssh_host(shells_ssh(b->shells), words, false));
    }
    assert_output(run(b, look), "seen\n");
}

/* ---- shared shells ---- */

/* The first word of the output is the process group. */
static struct shell_spec tidy(struct bench *b, const char *text) {
    const char *body = arena_printf(b->a, "cut -d ' ' -f 5 /proc/$$/stat; %s", text);
    return (struct shell_spec){.node = "n", .is_tidy = true, .script = body,
                               .process.argv = memcpy(arena_alloc(b->a, 3 * sizeof(char *)), WORDS("sh", SHELL_SCRIPT_PATH),
                                                      3 * sizeof(char *))};
}

static int group_of(struct call c) {
    assert_string_equal(c.error, "");
    return (int)strtol(c.out, NULL, 10);
}

static void tidy_commands_share_a_shell_but_no_state(void **state) {
    struct bench *b = with_sshd(state, "");
    struct shell_spec first = tidy(b, "cat; echo \"$A $PWD\" >&2; exit 3");
    first.process = (struct process_spec){.argv = first.process.argv, .env = WORDS("A=1"), .cwd = "/usr", .input = "in",
                                          .input_len = 2};
    const int group = group_of(run(b, first));
    for (int i = 0; i < 2; i++) {
        assert_output(run(b, tidy(b, "cat; printf %s \"${A-none}\"; [ \"$PWD\" != /usr ]")),
                      arena_printf(b->a, "%d\nnone", group));
        const struct call c = run(b, first);
        assert_string_equal(c.out, arena_printf(b->a, "%d\nin", group));
        assert_string_equal(c.err, "1 /usr\n");
        assert_int_equal(c.r.process.exit_status, 3);
    }
    struct shell_spec other = tidy(b, "");
    other.is_tidy = false;
    assert_int_not_equal(group_of(run(b, other)), group);
}

static void a_shared_shell_that_has_ended_is_replaced(void **state) {
    struct bench *b = with_sshd(state, "");
    const struct shell_spec count = tidy(b, arena_printf(b->a, "echo >>%s/runs", b->dir));
    const int group = group_of(run(b, count));
    assert_int_equal(kill(-group, SIGKILL), 0);
    assert_int_not_equal(group_of(run(b, count)), group);
    assert_true(holds(b, "[ $(wc -l <runs) = 2 ]"));
}

static void a_timeout_ends_a_command_with_its_shared_shell(void **state) {
    struct bench *b = with_sshd(state, "");
    const int group = group_of(run(b, tidy(b, "")));
    struct shell_spec slow = tidy(b, "sleep 600");
    slow.process.timeout_ms = 2000;
    const struct call c = run(b, slow);
    assert_true(c.r.process.timed_out && !c.r.is_broken);
    assert_int_not_equal(group_of(run(b, tidy(b, ""))), group);
}

static void an_idle_shell_does_not_hide_a_silent_connection(void **state) {
    struct bench *b = with_sshd(state, "");
    assert_output(script(b, "n", "cut -d' ' -f4 /proc/$PPID/stat >$HOME/connection"), "");
    struct shell_spec look = tidy(b, "");
    const int group = group_of(run(b, look));
    assert_true(holds(b, "kill -STOP $(cat connection)"));
    look.process.timeout_ms = 1100;
    const struct call late = run(b, look);
    look.process.timeout_ms = 10000;
    const struct call next = run(b, look);
    assert_true(holds(b, "kill -9 $(cat connection)"));
    assert_not_started(late, SHELL_CONNECT, SSH_OTHER, "before the timeout");
    assert_int_not_equal(group_of(next), group);
}

static void an_idle_shell_does_not_take_the_only_session(void **state) {
    struct bench *b = with_sshd(state, "MaxSessions 1");
    ssh_keep_logins(shells_ssh(b->shells));
    for (int i = 0; i < 2; i++) {
        assert_true(group_of(run(b, tidy(b, ""))) > 0);
        assert_output(script(b, "n", "echo 1"), "1\n");
    }
    assert_int_equal(b->sshd.logins, 1);
}

#define test(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void) {
    signal(SIGPIPE, SIG_IGN);
    const struct CMUnitTest tests[] = {
        test(commands_share_one_login_and_keep_their_words_and_statuses),
        test(the_environment_and_the_input_are_in_no_argument_list),
        test(files_are_streamed_in_both_directions),
        test(cancelling_ends_the_command_on_the_node),
        test(become_runs_the_command_through_sudo),
        test(a_failed_login_has_a_cause_and_starts_nothing),
        test(a_timeout_during_the_login_starts_nothing),
        test(a_connection_that_breaks_later_is_reported_and_replaced),
        test(a_silent_connection_is_replaced_after_a_timeout),
        test(a_look_does_not_wait_again_for_a_silent_machine),
        test(settings_for_interactive_use_do_no_harm),
        test(the_users_interval_replaces_the_default),
        test(parallel_commands_can_exceed_the_sessions_of_one_login),
        test(the_next_channel_is_opened_ahead_and_starts_nothing),
        test(a_request_with_a_receipt_needs_no_mark_and_runs_once),
        test(output_that_is_missing_after_the_exit_status_comes_from_the_receipt),
        test(the_texts_of_ssh_and_its_wrapper_are_no_output_of_the_command),
        test(a_node_that_cannot_encode_starts_nothing),
        test(a_killed_ssh_is_no_failure_of_sudo),
        test(no_option_of_the_user_changes_what_ssh_runs),
        test(a_spare_channel_does_not_take_the_only_session),
        test(the_servers_keepalive_gets_an_answer),
        test(commands_get_the_variables_and_the_agent_of_the_configuration),
        test(a_command_can_end_before_its_input),
        test(a_server_without_sessions_is_a_plain_failure),
        test(nothing_is_left_after_kill_9),
        test(new_connections_continue_the_watch_of_the_last_ones),
        test(tidy_commands_share_a_shell_but_no_state),
        test(a_shared_shell_that_has_ended_is_replaced),
        test(a_timeout_ends_a_command_with_its_shared_shell),
        test(an_idle_shell_does_not_hide_a_silent_connection),
        test(an_idle_shell_does_not_take_the_only_session),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
