/* Tests whether a lock's process is alive. Operators remove the lock of a dead process. So quorate must be certain before it reports a process as dead. */
#include "session/locks/lock.h"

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

static const char *program; /* path of this program */

/* Starts a copy of this program. The copy prints its process identity, as a lock would store it, and waits. */
static pid_t start_copy(struct arena *a, const char *path, const char **ret_process) {
    char text[200] = "";
    int said[2];
    assert_int_equal(system(arena_printf(a, "cp '%s' %s", program, path)), 0);
    assert_int_equal(pipe(said), 0);
    const pid_t pid = fork();
    if (pid == 0) {
        dup2(said[1], 1);
        execl(path, path, "hold", (char *)NULL);
        _exit(127);
    }
    close(said[1]);
    assert_true(read(said[0], text, sizeof text - 1) > 0);
    close(said[0]);
    *ret_process = arena_strdup(a, text);
    return pid;
}

static void a_process_is_alive_even_if_it_runs_another_copy_of_the_program(void **state) {
    (void)state;
    struct arena *a = arena_new();
    char dir[] = "/tmp/quorate-lock-XXXXXX";
    assert_non_null(mkdtemp(dir));
    const char *path = arena_printf(a, "%s/another-name", dir), *process;
    const pid_t pid = start_copy(a, path, &process);
    struct lock_holder h = {.run = "r", .user = "u", .host = lock_own_host(a), .token = "t", .process = process, .pid = pid};
    assert_int_equal(lock_process(&h), OWNER_ALIVE);
    unlink(path); /* as if a newer version was installed */
    rmdir(dir);
    assert_int_equal(lock_process(&h), OWNER_ALIVE);
    h.pid = getpid(); /* as if another process had reused the process ID */
    assert_int_equal(lock_process(&h), strcmp(process, lock_own_process(a)) ? OWNER_GONE : OWNER_ALIVE);
    h.pid = pid;
    kill(pid, SIGKILL);
    siginfo_t ended;
    assert_int_equal(waitid(P_PID, (id_t)pid, &ended, WEXITED | WNOWAIT), 0); /* leaves a zombie */
    assert_int_equal(lock_process(&h), OWNER_GONE);
    waitpid(pid, NULL, 0);
    assert_int_equal(lock_process(&h), OWNER_GONE);
    arena_free(a);
}

static void the_processes_of_another_machine_with_the_same_name_are_unknown(void **state) {
    (void)state;
    struct arena *a = arena_new();
    char *process = arena_strdup(a, lock_own_process(a));
    process[0] ^= 1; /* a different boot ID */
    struct lock_holder h = {.run = "r", .user = "u", .host = lock_own_host(a), .token = "t", .process = process, .pid = 0x3ffffff0};
    if (strrchr(process, ' ')[1]) { /* the machine has an ID, so the lock is certainly from an earlier boot of this machine */
        assert_int_equal(lock_process(&h), OWNER_GONE);
        h.host = "another-name";
        assert_int_equal(lock_process(&h), OWNER_ELSEWHERE);
        h.host = lock_own_host(a);
        strrchr(process, ' ')[1] ^= 1;
    }
    assert_int_equal(lock_process(&h), OWNER_ELSEWHERE);
    h.process = "";
    assert_int_equal(lock_process(&h), OWNER_ELSEWHERE);
    arena_free(a);
}

/* Containers on one machine can have separate process IDs (pid_namespaces(7)). So even with the same boot ID, a process ID from another container does not
 * identify a process in this container. */
static void process_ids_of_another_namespace_are_unknown(void **state) {
    (void)state;
    struct arena *a = arena_new();
    enum { unused_pid = 0x3ffffff0 };
    struct store_owner o = *owner_self(a, 0, "");
    assert_int_equal(owner_life(&o), OWNER_ALIVE);
    o.pid = unused_pid;
    assert_int_equal(owner_life(&o), OWNER_GONE);
    static const char *const spaces[] = {"pid:[1]", "" /* the namespace could not be read */};
    for (size_t i = 0; i < sizeof spaces / sizeof *spaces; i++) {
        o.space = spaces[i];
        o.pid = unused_pid;
        assert_int_equal(owner_life(&o), OWNER_ELSEWHERE);
        o.pid = getpid();
        assert_int_equal(owner_life(&o), OWNER_ELSEWHERE);
        o.started++; /* another process has this ID in our namespace */
        assert_int_equal(owner_life(&o), OWNER_ELSEWHERE);
    }
    arena_free(a);
}

int main(int argc, char **argv) {
    program = argv[0];
    if (argc > 1) {
        printf("%s", lock_own_process(arena_new()));
        fflush(stdout);
        for (;;)
            pause();
    }
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_process_is_alive_even_if_it_runs_another_copy_of_the_program),
        cmocka_unit_test(the_processes_of_another_machine_with_the_same_name_are_unknown),
        cmocka_unit_test(process_ids_of_another_namespace_are_unknown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
