/* Runs trials with random runbooks, faults and kills, and compares each trial with a model (see model.h). The seed increases by 1 with each trial. SEED=N
 * QUORATE_TRIALS=1 repeats a trial. TRACE=1 also prints the trials that pass. */
#include "model.h"

#include "base/clock.h"
#include "base/map.h"
#include "session/session.h"
#include "store/spool.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

struct trials {
    struct shared *sh;
    struct app c;
    struct made made;
    const char *spool; /* file with the records that the store has rejected */
    long lives, deaths, acts, records;
    long ended[256];
};

/* The parts that a smaller variant of a trial omits. */
struct less {
    uint64_t steps; /* bit i: omit step i */
    bool no_faults, no_store, no_interrupts, no_refusals, no_claims;
    int deaths; /* maximum number of kills */
};

static struct embedded_file file_of(struct arena *a, const char *name, struct buf *text) {
    const unsigned char *bytes = (const unsigned char *)arena_strndup(a, text->data, text->len);
    const struct embedded_file f = {arena_printf(a, "runbooks/x/%s.yaml", name), bytes, bytes + text->len};
    buf_done(text);
    return f;
}

void made_load(struct app *c, struct arena *a, const struct made *m) {
    struct embedded_file *table = arena_array(a, struct embedded_file, (size_t)m->nsteps + 2);
    struct buf b = BUF_INIT;
    make_text(m, &b);
    *table = file_of(a, "t", &b);
    for (int i = 0, n = 1; i < m->nsteps; i++)
        if (m->steps[i].own_runbook && made_has(m, i)) {
            make_own_text(m, i, &b);
            table[n++] = file_of(a, arena_printf(a, "s%d", i), &b);
        }
    files_add_embedded(c->files, table);
}

/* Runs one life. Called in a child process. */
[[noreturn]] static void live(struct trials *t, const struct made *m) {
    struct app *c = &t->c;
    struct arena *a = arena_new();
    struct err *err = err_new(a);
    alarm(PATIENCE_S);
    made_load(c, a, m);
    const int status = world_live(a, &c->loader, t->sh, m, err);
    struct buf told = BUF_INIT;
    if (status == 9 && getenv("TRACE"))
        err_render(err, &told), fputs(told.data, stderr);
    if (status == 9 && !t->sh->store_failed && !*t->sh->fault)
        for (const struct diag *d = err->first; d; d = d->next)
            fault_found(t->sh, "error: %s", d->message);
    _exit(*t->sh->fault ? EXIT_FAULT : status);
}

static void luck(struct shared *sh, const struct less *less) {
    uint64_t r = mix(sh->seed ^ (uint64_t)sh->life << 48 ^ 0x6465617468u);
    static const int reach[] = {8, 40, 40, 150, 400};
    const int far = reach[below(&r, 5)], dies = 1 + below(&r, far), stops = 1 + below(&r, far);
    const bool may = sh->life < 12;
    sh->die_at = sh->deaths < less->deaths && below(&r, 4) ? dies : 0;
    sh->interrupt_at = !less->no_interrupts && may && below(&r, 10) == 0 ? stops : 0;
    sh->fail_at = !less->no_store && may && below(&r, 7) == 0 ? 1 + below(&r, 30) : 0;
    sh->fail_stored = below(&r, 2);
}

/* Whether the next life rolls the run back. A life can roll back a finished or an unfinished run, and can repeat a failed rollback. */
static bool rolls_back(const struct trials *t, const struct made *m, int status, int *tries) {
    const struct shared *sh = t->sh;
    const bool over = status == 0 || status == 1 || status == 6 || status == 11;
    uint64_t r = mix(sh->seed ^ (uint64_t)sh->life << 40 ^ 0x756e646fu);
    bool undoes = false;
    for (int i = 0; i < m->nsteps; i++)
        undoes |= m->steps[i].role == UNDO && made_has(m, i);
    if (!undoes || !sh->nrecords || (sh->back && status == 0))
        return false;
    return over ? (*tries)++ < 4 : sh->back ? below(&r, 2) : below(&r, 8) == 0;
}

static int one_life(struct trials *t, const struct made *m, const struct less *less) {
    struct shared *sh = t->sh;
    sh->points = sh->appends = 0;
    sh->told_records = 0;
    sh->refused = 0;
    sh->store_failed = sh->interrupted = false;
    luck(sh, less);
    t->lives++;
    fflush(stdout);
    const pid_t pid = fork();
    if (pid < 0)
        mem_die("cannot start a process");
    if (!pid)
        live(t, m);
    int w; /* the wait status. Before the run has begun, SIGINT kills the process */
    while (waitpid(pid, &w, 0) < 0)
        ;
    if (WIFSIGNALED(w) && WTERMSIG(w) == SIGINT)
        return EXIT_DIED;
    if (WIFSIGNALED(w))
        fault_found(sh, WTERMSIG(w) == SIGALRM ? "the process does not end" : "the process was ended by signal %d", WTERMSIG(w));
    const int status = WIFEXITED(w) ? WEXITSTATUS(w) : EXIT_FAULT;
    if (status == EXIT_ENDLESS)
        fault_found(sh, "the run does not end: %ld points, %zu records, %d actions, %lld s", sh->points, sh->nrecords, sh->nacts, (long long)(sh->now / 1000));
    return status;
}

static bool can_retry(struct shared *sh, const struct made *m) {
    struct arena *a = arena_new();
    struct judge *j = judge_new(a, sh, m);
    judge_read(j, true);
    const bool can = judge_can_retry(j);
    arena_free(a);
    return can;
}

/* Runs one life after the other, until the run has ended and `resume` has nothing more to do. */
static void trial(struct trials *t, struct made *m, uint64_t seed, const struct less *less) {
    struct shared *sh = t->sh;
    memset(sh, 0, offsetof(struct shared, text));
    memset(&sh->appends, 0, sizeof *sh - offsetof(struct shared, appends));
    make_runbook(m, seed, less->steps);
    uint64_t r = mix(seed ^ 0x6661756c74u);
    static const int percents[] = {0, 0, 10, 25, 50, 80};
    sh->seed = seed;
    sh->fault_percent = percents[below(&r, 6)];
    sh->real = below(&r, 2);
    sh->refusals_left = below(&r, 3) ? 0 : 2;
    sh->lies = below(&r, 3) == 0;
    if (less->no_faults)
        sh->fault_percent = 0;
    if (less->no_refusals)
        sh->refusals_left = 0;
    int tries = 0;
    world_reset(sh, m);
    unlink(t->spool);
    for (sh->life = 1;; sh->life++) {
        const int status = one_life(t, m, less);
        if (*sh->fault || status == EXIT_FAULT)
            break;
        t->ended[status & 255]++;
        if (status == EXIT_DIED) {
            sh->back |= sh->undo; /* the killed process may have started the rollback */
            sh->undo = rolls_back(t, m, status, &tries);
            world_died(sh, m);
            continue;
        }
        struct arena *a = arena_new();
        /* If the store has rejected records, the model checks them in a later life, after they are stored. */
        if (!(status == 9 && sh->store_failed && sh->real)) {
            judge_end(judge_new(a, sh, m), status);
        } else if (!sh->owes) {
            sh->owes = sh->life;
            sh->owes_from = sh->life_began;
        }
        arena_free(a);
        schedule_add(sh, "  life %d: ends with %d\n", sh->life, status);
        sh->back |= sh->undo;
        sh->undo = rolls_back(t, m, status, &tries);
        uint64_t r2 = mix(sh->seed ^ (uint64_t)sh->life << 40 ^ 0x636c61696du);
        sh->claims = status != 0 && !less->no_claims && below(&r2, status == 1 ? 2 : 4) == 0 && sh->life < 12;
        sh->retry = !sh->claims && !sh->undo && !sh->back && !less->no_claims && (status == 1 || status == 6) && sh->life < 12 && below(&r2, 2) && can_retry(sh, m);
        if (*sh->fault || (!sh->undo && !sh->claims && !sh->retry && (status == 0 || status == 1 || status == 6 || status == 11)))
            break;
        if (!sh->undo && !sh->claims && !sh->retry && status != 5 && status != 7 && status != 9 && status != 130) {
            fault_found(sh, "unexpected exit status %d", status);
            break;
        }
        if (sh->life == MAX_LIVES) {
            fault_found(sh, "the run was resumed %d times and does not end", sh->life);
            break;
        }
        world_died(sh, m);
    }
    t->deaths += sh->deaths;
    t->acts += sh->nacts;
    t->records += (long)sh->nrecords;
}

/* ---- output ---- */

static void tell(const struct shared *sh, const struct made *m, bool trace) {
    struct buf b = BUF_INIT;
    make_text(m, &b);
    printf("# the runbook:\n");
    for (char *line = strtok(b.data, "\n"); line; line = strtok(NULL, "\n"))
        printf("#   %s\n", line);
    buf_done(&b);
    printf("# %d actions at a time; %s; %d of 100 actions have a fault\n# what happened:\n", m->parallel, sh->real ? "live" : "rehearsed", sh->fault_percent);
    char *schedule = mem_strdup(sh->schedule);
    for (char *line = strtok(schedule, "\n"); line; line = strtok(NULL, "\n"))
        printf("# %s\n", line);
    free(schedule);
    static const char *const faults[] = {"succeeds", "late effect", "fails", "fails after its effect", "no answer, effect", "no answer, no effect",
                                         "no answer, late effect", "reports a success without an effect", "slow", "slow, no effect"};
    static const char *const tolds[] = {"nothing", "ok", "failed", "unknown"};
    for (int i = 0; i < sh->nacts; i++) {
        const struct act *act = &sh->acts[i];
        printf("#   life %d, after record %zu: %s attempt %d: %s; reported: %s; the effect %s\n", act->life, act->record, act->path, act->attempt,
               faults[act->fault], tolds[act->told], act->landed ? "has appeared" : act->lands >= 0 ? "will appear" : "never appears");
    }
    for (size_t i = 0; trace && i < sh->nrecords; i++)
        printf("#   %zu %.400s\n", i + 1, record_of(sh, i));
}

/* Shrinks a failed trial. Removes one part at a time, and keeps the smaller trial if it still fails. */
static void shrink(struct trials *t, struct made *m, uint64_t seed, struct less *less) {
    const int n = m->nsteps;
    for (int i = 0; i < n + 5 + 4; i++) {
        struct less other = *less;
        bool *const flags[] = {&other.no_interrupts, &other.no_store, &other.no_refusals, &other.no_faults, &other.no_claims};
        if (i < n)
            other.steps |= 1ull << i;
        else if (i < n + 5)
            *flags[i - n] = true;
        else if (other.deaths > 0)
            other.deaths--;
        trial(t, m, seed, &other);
        if (*t->sh->fault && !strstr(t->sh->fault, "error: "))
            *less = other;
    }
    trial(t, m, seed, less);
}

static bool one(struct trials *t, uint64_t seed, bool trace) {
    struct made *m = &t->made;
    struct less less = {.deaths = 4};
    trial(t, m, seed, &less);
    if (!*t->sh->fault) {
        if (trace)
            tell(t->sh, m, true);
        return true;
    }
    printf("# trial with seed %llu: %s\n", (unsigned long long)seed, t->sh->fault);
    shrink(t, m, seed, &less);
    printf("# SEED=%llu QUORATE_TRIALS=1 repeats it. Made smaller: %s\n", (unsigned long long)seed, t->sh->fault);
    tell(t->sh, m, true);
    return false;
}

static bool language(struct app *c, const char *library) {
    c->opt.library.items = arena_array(c->arena, const char *, 1);
    c->opt.library.items[0] = library;
    c->opt.library.n = 1;
    if (!app_language(c))
        return false;
    c->site = site_none(c->arena);
    c->loader.site = c->site;
    return true;
}

/* Runs the trials of `model LIBRARY plans`, and prints the result. */
static int calm_all(struct trials *t, uint64_t first, long most, struct clock *clock, int64_t last) {
    long trials = 0, faults = 0;
    for (; (most ? trials < most : clock->mono_ms(clock) < last) && faults < 3; trials++)
        faults += !calm_passes(&t->c, t->sh, &t->made, first + (uint64_t)trials);
    printf("%sok 1 - an undisturbed rehearsal does what the plan shows\n1..1\n# %ld random runbooks, %ld faults\n", faults ? "not " : "", trials, faults);
    return faults ? 1 : 0;
}

static int guards_all(struct trials *t, uint64_t first, long most, struct clock *clock, int64_t last) {
    long trials = 0, faults = 0;
    for (; (most ? trials < most : clock->mono_ms(clock) < last) && faults < 3; trials++)
        faults += !guards_pass(&t->c, t->sh, first + (uint64_t)trials);
    printf("%sok 1 - work runs only between setup and cleanup, and each cleanup runs\n1..1\n", faults ? "not " : "");
    printf("# %ld random runbooks, %ld faults\n", trials, faults);
    return faults ? 1 : 0;
}

int main(int argc, char **argv) {
    const char *seconds = getenv("QUORATE_SECONDS"), *given = getenv("SEED"), *count = getenv("QUORATE_TRIALS");
    const bool plans = argc == 3 && !strcmp(argv[2], "plans"), guards = argc == 3 && !strcmp(argv[2], "guards");
    if (argc != 2 && !plans && !guards) {
        fprintf(stderr, "model LIBRARY [plans|guards]; QUORATE_SECONDS=N or QUORATE_TRIALS=N, SEED=N and XDG_STATE_HOME are taken from the environment\n");
        return 2;
    }
    struct clock *clock = clock_system();
    const uint64_t first = given && *given ? strtoull(given, NULL, 10) : (uint64_t)clock->wall_ms(clock) * 1000;
    const int64_t last = clock->mono_ms(clock) + 1000 * (int64_t)(seconds && *seconds ? strtol(seconds, NULL, 10) : 60);
    struct trials *t = mem_alloc(sizeof *t);
    struct arena *a = arena_new();
    t->c = (struct app){.arena = a, .err = err_new(a)};
    t->sh = mmap(NULL, sizeof *t->sh, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (t->sh == MAP_FAILED || !language(&t->c, argv[1]))
        return app_report(&t->c) | 1;
    t->spool = spool_path(a, "model");
    printf("# seed %llu; SEED=%llu repeats it\n", (unsigned long long)first, (unsigned long long)first);
    const long most = count && *count ? strtol(count, NULL, 10) : 0; /* 0: run trials until QUORATE_SECONDS have passed */
    if (plans || guards)
        return (plans ? calm_all : guards_all)(t, first, most, clock, last);
    long trials = 0, faults = 0;
    const int64_t began = clock->mono_ms(clock);
    do {
        faults += !one(t, first + (uint64_t)trials, getenv("TRACE") != NULL);
        trials++;
    } while ((most ? trials < most : clock->mono_ms(clock) < last) && faults < 3);
    const int64_t took = clock->mono_ms(clock) - began;
    printf("%sok 1 - random runbooks with faults and kills: no action twice, no failure reported as a success, no record lost\n1..1\n", faults ? "not " : "");
    printf("# %ld trials in %lld s (%lld a minute): %ld processes, %ld of them killed, %ld actions, %ld records; %ld trials differ from the model\n", trials,
           (long long)took / 1000, trials * 60000LL / (took > 0 ? took : 1), t->lives, t->deaths, t->acts, t->records, faults);
    printf("# exit statuses:");
    for (int i = 0; i < 200; i++)
        if (t->ended[i])
            printf(" %d: %ld", i, t->ended[i]);
    printf("\n");
    return faults ? 1 : 0;
}
