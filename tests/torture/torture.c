/* Tests quorate while system calls and allocations fail. Each scenario runs once without faults, to count its calls. After that, the scenario runs again for
 * each chosen call (a "point"), and fault.c makes this call fail. The test chooses the first calls of each class, and an evenly spread sample of the later
 * calls. FULL=1 chooses all calls. If several allocations have the same call stack, the test can choose only the first one. The program must exit before the
 * timeout, and no signal may kill it. kit.sh checks everything else.
 *
 *   torture QUORATE FAULT.so KIT.sh     SEED=N repeats a sample, T=word selects scenarios, POINT=N selects one call, KEEP=1 keeps the files */
#define _GNU_SOURCE
#include "engine.h"
#include "fault.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* deadline_s is the timeout for the tested program, and after_s is the timeout for a function of kit.sh. The functions of kit.sh run the program several times,
 * and can wait for a lock each time. */
enum { deadline_s = 20, after_s = 90, most_jobs = 24 };

/* The sample for each kind of fault. first: number of calls from the beginning. more: number of later calls. jobs: number of points that are tested at the same
 * time. */
static const struct sample {
    uint64_t first, more;
    unsigned jobs;
} alone = {50, 30, 2},
  with_engine = {16, 16, most_jobs}; /* more jobs, because these points spend most of their time waiting for the lock of a dead process */

enum { ALLOC = 1 << FAULT_ALLOC, JOURNAL = 1 << FAULT_JOURNAL, SOCKET = 1 << FAULT_SOCKET, LIMIT = 1 << FAULT_LIMIT };

static const struct scenario {
    const char *name, *setup, *command, *judge;
    unsigned classes; /* which calls fail */
    bool engine;      /* the scenario needs an engine */
} scenarios[] = {
    {"check", "language", "quorate check swarm/recover-quorum", "language", ALLOC | LIMIT, false},
    {"plan", "language", "quorate plan swarm/recover-quorum --world $ROOT/runbooks/swarm/worlds/lost-quorum.yaml --attest node2,node3 --out plan.json", "plan",
     ALLOC | JOURNAL | LIMIT, false},
    {"rehearse-swarm", "language", "quorate rehearse swarm/recover-quorum --world $ROOT/runbooks/swarm/worlds/lost-quorum.yaml --yes --attest node2,node3",
     "language", ALLOC | LIMIT, false},
    {"rehearse-dtr", "language", "quorate rehearse dtr/repair-replicas --world $ROOT/runbooks/dtr/worlds/registry-one-down.yaml --yes", "language", ALLOC | LIMIT, false},
    {"run", "run", "quorate run words --yes", "run", ALLOC | JOURNAL | SOCKET | LIMIT, false},
    {"resume", "resume", "quorate resume last --yes", "run", ALLOC | JOURNAL | SOCKET | LIMIT, false},
    {"engine", "engine", "quorate run boxes --yes", "run", ALLOC | JOURNAL | SOCKET | LIMIT, true},
    {"export", "moved", "quorate export last", "export", ALLOC | JOURNAL | LIMIT, false},
    {"import", "moved", "quorate import run.jsonl --store sqlite:other.db", "import", ALLOC | JOURNAL | LIMIT, false},
};
enum { nscenarios = sizeof scenarios / sizeof *scenarios };

/* The ways in which the calls of each class fail. */
static const struct kind {
    enum fault_class class;
    const char *text;
    int error; /* errno. 0: the call transfers less data than requested, or fails with its usual error */
    bool sticky;
} kinds[] = {
    {FAULT_ALLOC, "one allocation fails", ENOMEM, false},
    {FAULT_ALLOC, "an allocation and all later ones fail", ENOMEM, true},
    {FAULT_JOURNAL, "a bad sector", EIO, false},
    {FAULT_JOURNAL, "the disk becomes full", ENOSPC, true},
    {FAULT_JOURNAL, "a short write", 0, false},
    {FAULT_SOCKET, "a connection is reset", ECONNRESET, false},
    {FAULT_SOCKET, "all connections are lost", EIO, true},
    {FAULT_SOCKET, "a call transfers a single byte", 0, false},
    {FAULT_SOCKET, "a signal interrupts the call", EINTR, false},
    {FAULT_LIMIT, "no thread, process or descriptor is left for one call", 0, false},
    {FAULT_LIMIT, "no threads, processes or descriptors are left", 0, true},
};
enum { nkinds = sizeof kinds / sizeof *kinds };

static const char *const class_names[] = {"allocations", "disk", "peers", "limits"};

struct torture {
    const char *quorate, *object, *kit, *root, *work;
    uint64_t seed;
    bool full;
    uint64_t only; /* number of the only call that fails; 0: all chosen calls */
};

/* ---- processes ---- */

/* Prepares a child process. The environment variable SOCKET is set to the path of the engine's socket. */
static void enter(const struct torture *t, const char *folder, const char *out, const char *err) {
    const int in = open("/dev/null", O_RDONLY);
    setpgid(0, 0);
    if (chdir(folder) || dup2(in, 0) < 0 || dup2(open(out, O_WRONLY | O_CREAT | O_TRUNC, 0600), 1) < 0 ||
        dup2(open(err, O_WRONLY | O_CREAT | O_APPEND, 0600), 2) < 0)
        _exit(99);
    setenv("HOME", folder, 1);
    setenv("XDG_STATE_HOME", folder, 1);
    setenv("ROOT", t->root, 1);
    char *path, *peer;
    if (asprintf(&path, "%s/bin:%s", t->work, getenv("PATH")) < 0 || asprintf(&peer, "%s.sock", folder) < 0)
        _exit(99);
    setenv("PATH", path, 1);
    setenv("SOCKET", peer, 1);
}

/* Returns the wait status, or -1 if the process was killed after the timeout. */
static int await(pid_t pid, int seconds) {
    const int fd = (int)syscall(SYS_pidfd_open, pid, 0);
    struct pollfd p = {.fd = fd, .events = POLLIN};
    int status;
    const bool late = poll(&p, 1, seconds * 1000) <= 0;
    if (late)
        kill(-pid, SIGKILL);
    waitpid(pid, &status, 0);
    close(fd);
    return late ? -1 : status;
}

/* Runs the function PREFIX_NAME of kit.sh in the folder. The output goes to the file `out` in the folder. */
static int kit(const struct torture *t, const char *folder, const char *prefix, const char *name, const char *argument, const char *out) {
    char function[64];
    snprintf(function, sizeof function, "%s_%s", prefix, name);
    const pid_t pid = fork();
    if (!pid) {
        enter(t, folder, out, out);
        execlp("bash", "bash", t->kit, function, argument, NULL);
        _exit(99);
    }
    return await(pid, after_s);
}

static int under_fire(const struct torture *t, const struct scenario *s, const char *folder, const char *state) {
    char command[512];
    snprintf(command, sizeof command, "%sexec %s", s->engine ? "sed -i \"s|@SOCKET|$SOCKET|\" site.yaml; " : "", s->command);
    const pid_t pid = fork();
    if (!pid) {
        enter(t, folder, "out", "err");
        setenv("FAULT_STATE", state, 1);
        char *objects; /* LD_PRELOAD must list a sanitizer's runtime first */
        if (asprintf(&objects, "%s:%s", getenv("RUNTIME") ? getenv("RUNTIME") : "", t->object) < 0)
            _exit(99);
        setenv("LD_PRELOAD", objects, 1);
        execl("/bin/sh", "sh", "-c", command, NULL);
        _exit(99);
    }
    return await(pid, deadline_s);
}

static void copy_folder(const char *from, const char *to) {
    const pid_t pid = fork();
    if (!pid) {
        execlp("sh", "sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", from, to, NULL);
        _exit(99);
    }
    if (await(pid, after_s)) {
        fprintf(stderr, "torture: %s cannot be copied to %s\n", from, to);
        exit(9);
    }
}

/* ---- one point ---- */

struct place {
    char folder[512], state_path[540], socket_path[540], log_path[540];
    struct fault_state *state; /* shared with the program */
    pid_t engine;
};

/* Starts a new engine for each point, because an engine keeps its containers. */
static void place_engine(struct place *p, const struct scenario *s) {
    if (p->engine > 0) {
        kill(p->engine, SIGKILL);
        waitpid(p->engine, NULL, 0);
    }
    p->engine = s && s->engine ? engine_start(p->socket_path, p->log_path) : 0;
    if (p->engine < 0) {
        perror(p->socket_path);
        exit(9);
    }
}

static void place_init(struct place *p, const struct torture *t, const char *name) {
    snprintf(p->folder, sizeof p->folder, "%s/%s", t->work, name);
    p->engine = 0;
    snprintf(p->state_path, sizeof p->state_path, "%s.state", p->folder);
    snprintf(p->socket_path, sizeof p->socket_path, "%s.sock", p->folder);
    snprintf(p->log_path, sizeof p->log_path, "%s/log", p->folder);
    const int fd = open(p->state_path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0 || ftruncate(fd, sizeof *p->state) || (p->state = mmap(NULL, sizeof *p->state, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0)) == MAP_FAILED) {
        perror("torture");
        exit(9);
    }
    close(fd);
}

static char *text_of(const char *folder, const char *name) {
    static char text[1024];
    char path[600];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *f = fopen(path, "r");
    const size_t n = f ? fread(text, 1, sizeof text - 1, f) : 0;
    if (f)
        fclose(f);
    text[n] = 0;
    for (char *p = text; *p; p++) /* print the text as a single TAP comment */
        if (*p == '\n')
            *p = p[1] ? '|' : 0;
    return text;
}

/* Returns whether the point has passed. If not, prints a line with a single write(), because several processes print at the same time. */
static bool one_point(const struct torture *t, const struct scenario *s, const struct kind *k, uint64_t at, struct place *p, const char *before) {
    copy_folder(before, p->folder);
    place_engine(p, s);
    *p->state = (struct fault_state){.class = k->class, .sticky = k->sticky, .error = k->error, .at = at};
    const int status = under_fire(t, s, p->folder, p->state_path);
    char number[16], what[128] = "";
    if (status < 0)
        snprintf(what, sizeof what, "it does not end");
    else if (WIFSIGNALED(status))
        snprintf(what, sizeof what, "it died of signal %d", WTERMSIG(status));
    snprintf(number, sizeof number, "%d", WIFEXITED(status) ? WEXITSTATUS(status) : 99);
    if (!*what && kit(t, p->folder, "judge", s->judge, number, "judged") < 0)
        snprintf(what, sizeof what, "what comes after it does not end");
    const char *judged = text_of(p->folder, "judged");
    if (!*what && !*judged)
        return true;
    char *line;
    const int n = asprintf(&line, "# %s, %s, call %llu (%s): %s %s; ", s->name, k->text, (unsigned long long)at, p->state->call, what, judged);
    char *more;
    const int m = asprintf(&more, "%sexit %s; stderr: %.300s\n", n > 0 ? line : "", number, text_of(p->folder, "err"));
    if (m > 0 && write(STDOUT_FILENO, more, (size_t)m) < 0)
        exit(9);
    free(line);
    free(more);
    return false;
}

/* ---- all points ---- */

struct tally {
    uint64_t points[FAULT_CLASSES], faults;
};

static const struct sample *sample_of(const struct scenario *s) {
    return s->engine ? &with_engine : &alone;
}

/* Whether a call can be chosen. An allocation cannot be chosen if an earlier allocation had the same call stack. */
static bool is_place(const struct fault_state *undisturbed, enum fault_class class, uint64_t at) {
    return class != FAULT_ALLOC || at >= FAULT_PLACES || undisturbed->first[at];
}

/* Whether the test chooses the nth of the calls that is_place() accepts. The test always chooses the first calls. The seed selects an evenly spread sample of
 * the later calls. */
static bool chosen(const struct torture *t, const struct scenario *s, uint64_t nth, uint64_t places) {
    const struct sample *m = sample_of(s);
    if (t->full || nth <= m->first || places <= m->first + m->more)
        return true;
    const uint64_t stride = (places - m->first) / m->more;
    return (nth - m->first) % stride == t->seed % stride;
}

static void fire(const struct torture *t, const struct scenario *s, const struct place *first, unsigned job, struct tally *tally) {
    char name[64];
    struct place p;
    snprintf(name, sizeof name, "%s-%u", s->name, job);
    place_init(&p, t, name);
    uint64_t n = 0;
    for (size_t i = 0; i < nkinds; i++) {
        const enum fault_class class = kinds[i].class;
        const uint64_t calls = s->classes & 1U << class ? first->state->calls[class] : 0;
        uint64_t places = 0, nth = 0;
        for (uint64_t at = 1; at <= calls; at++)
            places += is_place(first->state, class, at);
        for (uint64_t at = 1; at <= calls; at++) {
            const bool here = is_place(first->state, class, at);
            nth += here;
            if (t->only ? at != t->only : !here || !chosen(t, s, nth, places))
                continue;
            if (n++ % sample_of(s)->jobs != job)
                continue;
            __atomic_add_fetch(&tally->points[class], 1, __ATOMIC_RELAXED);
            if (!one_point(t, s, &kinds[i], at, &p, first->folder))
                __atomic_add_fetch(&tally->faults, 1, __ATOMIC_RELAXED);
        }
    }
    place_engine(&p, NULL);
}

/* Creates the folder from which each point starts. A run without faults counts the calls, and its files go to the subfolder `undisturbed`. */
static bool prepare(const struct torture *t, const struct scenario *s, struct place *ret) {
    struct place plain;
    char name[64];
    snprintf(name, sizeof name, "%s-undisturbed", s->name);
    place_init(&plain, t, name);
    snprintf(name, sizeof name, "%s-before", s->name);
    place_init(ret, t, name);
    /* `resume` returns to the folder in which the run began. That folder must be gone, so that each point uses its own copy. */
    char setup[600];
    snprintf(setup, sizeof setup, "%s-setup", ret->folder);
    if (mkdir(setup, 0700) || kit(t, setup, "setup", s->setup, NULL, "setup") || rename(setup, ret->folder))
        return printf("not ok - %s: the setup has failed: %s\n", s->name, text_of(setup, "setup")), false;
    copy_folder(ret->folder, plain.folder);
    place_engine(&plain, s);
    const int status = under_fire(t, s, plain.folder, ret->state_path);
    place_engine(&plain, NULL);
    if (status)
        return printf("not ok - %s: without faults, the exit status is %d: %s\n", s->name, WEXITSTATUS(status), text_of(plain.folder, "err")), false;
    char kept[600];
    snprintf(kept, sizeof kept, "%s/undisturbed", ret->folder);
    copy_folder(plain.folder, kept);
    return true;
}

static bool scenario(const struct torture *t, const struct scenario *s, struct tally *tally) {
    struct place first;
    pid_t pids[most_jobs];
    const unsigned jobs = sample_of(s)->jobs;
    const struct tally was = *tally;
    if (!prepare(t, s, &first))
        return false;
    fflush(stdout);
    for (unsigned job = 0; job < jobs; job++) {
        pids[job] = fork();
        if (!pids[job]) {
            fire(t, s, &first, job, tally);
            _exit(0);
        }
    }
    bool ok = true;
    for (unsigned job = 0; job < jobs; job++) {
        int status;
        waitpid(pids[job], &status, 0);
        ok &= !status;
    }
    ok &= tally->faults == was.faults;
    printf("%s - %s:", ok ? "ok" : "not ok", s->name);
    for (int c = 0; c < FAULT_CLASSES; c++)
        if (s->classes & 1U << c)
            printf(" %s %llu points of %llu calls;", class_names[c], (unsigned long long)(tally->points[c] - was.points[c]),
                   (unsigned long long)first.state->calls[c]);
    printf(" %llu faults\n", (unsigned long long)(tally->faults - was.faults));
    return ok;
}

int main(int argc, char **argv) {
    const char *seed = getenv("SEED"), *full = getenv("FULL"), *only = getenv("POINT"), *picked = getenv("T");
    char work[] = "/tmp/quorate-torture-XXXXXX", quorate[PATH_MAX], object[PATH_MAX], kit[PATH_MAX], root[PATH_MAX];
    if (argc != 4 || !mkdtemp(work)) {
        fputs("usage: torture QUORATE FAULT.so KIT.sh\n", stderr);
        return 2;
    }
    struct torture t = {.quorate = realpath(argv[1], quorate), .object = realpath(argv[2], object), .kit = realpath(argv[3], kit), .root = realpath(".", root), .work = work,
                        .seed = seed ? strtoull(seed, NULL, 10) : (uint64_t)time(NULL), .full = full && *full, .only = only ? strtoull(only, NULL, 10) : 0};
    char bin[64], link[80];
    snprintf(bin, sizeof bin, "%s/bin", work);
    snprintf(link, sizeof link, "%s/quorate", bin);
    if (!t.quorate || !t.object || !t.kit || !t.root || mkdir(bin, 0700) || symlink(t.quorate, link)) {
        perror("torture");
        return 9;
    }
    struct tally *tally = mmap(NULL, sizeof *tally, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    printf("# seed %llu; SEED=%llu repeats it%s\n", (unsigned long long)t.seed, (unsigned long long)t.seed, t.full ? "; every call" : "");
    bool ok = true;
    int ran = 0;
    for (size_t i = 0; i < nscenarios; i++)
        if (!picked || !*picked || strstr(scenarios[i].name, picked)) {
            ok &= scenario(&t, &scenarios[i], tally);
            ran++;
        }
    printf("1..%d\n# points:", ran);
    for (int c = 0; c < FAULT_CLASSES; c++)
        printf(" %llu %s,", (unsigned long long)tally->points[c], class_names[c]);
    printf(" faults: %llu\n", (unsigned long long)tally->faults);
    if (ok && !getenv("KEEP")) {
        char *command;
        if (asprintf(&command, "rm -rf %s", work) < 0 || system(command))
            return 9;
        free(command);
    } else {
        printf("# the files are in %s\n", work);
    }
    return ok ? 0 : 1;
}
