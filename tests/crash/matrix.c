/* The crash matrix. It uses the runbooks' test cases that have no `fail` and no `happen`, and kills each run when it appends to
 * its journal, in several ways (enum way). The real `resume` or `undo` then continues on the same simulated cluster. A resumed
 * run must end like the undisturbed run: with the same exit status, the same state of the cluster, and the same number of
 * successful actions. If the runbook has undo steps, each run is also rolled back after its end, and killed during this rollback.
 *
 * A kill is a fork. The child abandons the run and plays the operator, and the parent continues undisturbed.
 * Each way is tried once for each type of record of each step of a runbook. With QUORATE_FEW=1, it is tried once for each type,
 * and with FULL=1 at each append of each case. */
#define _GNU_SOURCE /* memfd_create */
#include "crash.h"

#include "base/clock.h"
#include "base/redact.h"
#include "run/observe/compare.h"
#include "value/file.h"
#include "value/json.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { max_results = 1 << 30, no_status = -1 };
static const char *const way_names[] = {"before the record was stored", "after the record was stored", "twice", "and then undone"};

struct matrix {
    uint64_t seed;     /* chooses the append of the second kill */
    struct map *tried; /* the keys of the points of this runbook */
    size_t points, cases, faults;
    int results; /* a file with a line of JSON for each process of the case. The undisturbed run is the last */
};

/* One process of a case. */
struct life {
    struct scene scene;
    struct matrix *matrix;
    bool has_undo, is_undoing;
    const char *kill;   /* describes the kill; NULL: this is the undisturbed run */
    enum way way;
    size_t second_kill; /* the number of the append, or 0 */
    struct val *keys;   /* of the points that the undisturbed run has tried */
};

/* ---- the processes of a case ---- */

static void write_result(const struct life *l, struct val *result) {
    struct buf b = BUF_INIT;
    json_print(result, JSON_COMPACT | JSON_SHOW_SECRETS, &b);
    buf_addc(&b, '\n');
    if (!file_write_all(l->matrix->results, b.data, b.len))
        abort();
    buf_done(&b);
}

/* Rolls the run back if it can be, and ends the process. status: of the run, or no_status if it was not resumed. */
[[noreturn]] static void finish(struct life *l, int status) {
    struct arena *a = l->scene.trial->arena;
    struct val *result = val_map_new(a), *done = val_map_new(a);
    if (status != no_status)
        val_map_set(a, result, "run", val_int(a, status));
    l->is_undoing = true;
    if (l->has_undo)
        val_map_set(a, result, "rollback", val_int(a, operator_undo(&l->scene)));
    for (struct map_iter it = map_iter(l->scene.witness->done); map_next(&it);)
        val_map_set(a, done, it.key, val_int(a, *(int *)it.value));
    val_map_set(a, result, "state", witness_state(l->scene.trial, a, l->scene.witness));
    val_map_set(a, result, "done", done);
    val_map_set(a, result, "is_back", val_bool(a, l->kill && l->way == BACK));
    val_map_set(a, result, "keys", l->kill ? val_null() : l->keys);
    val_map_set_text(a, result, "kill", l->kill);
    val_map_set_text(a, result, "complaint", l->scene.complaint);
    val_map_set_text(a, result, "screens", read_screens(a));
    write_result(l, result);
    _exit(0);
}

[[noreturn]] static void die(struct life *l) {
    redact_wipe(); /* a new process knows no secret */
    finish(l, l->is_undoing || l->way == BACK ? no_status : operator_resume(&l->scene));
}

/* Returns true in the child. The parent returns after the end of the child. */
static bool fork_and_wait(const struct life *l, const char *kill) {
    struct arena *a = l->scene.trial->arena;
    int status = 0;
    fflush(NULL);
    const pid_t pid = fork();
    if (!pid) {
        alarm(kill ? 300 : 0);
        hide_screens();
        return true;
    }
    if (pid < 0 || waitpid(pid, &status, 0) < 0)
        abort();
    if (status) {
        struct val *result = val_map_new(a);
        val_map_set_text(a, result, "kill", kill);
        val_map_set_text(a, result, "complaint", arena_printf(a, "the process has ended with the wait status %d", status));
        write_result(l, result);
    }
    return false;
}

/* Returns "wipe.disk" for "wipe[node1].disk[sda]". */
static const char *step_of(struct arena *a, const char *path) {
    char *name = arena_strdup(a, path), *out = name;
    for (const char *s = path; *s; s++) {
        if (*s == '[' && strchr(s, ']'))
            s = strchr(s, ']');
        else
            *out++ = *s;
    }
    *out = 0;
    return name;
}

/* Returns a record of the append that was not tried in this way, or NULL. */
static const char *take_point(struct life *l, enum way way, const char *const *json, size_t n) {
    struct arena *a = l->scene.trial->arena;
    const char *found = NULL;
    for (size_t i = 0; i < n; i++) {
        const struct val *record = json_of_output(a, json[i], strlen(json[i]));
        const char *type = val_get_str(record, "type", "?"), *path = val_get_str(record, "path", "");
        const char *key = arena_printf(a, "%d %d %s %s", way, l->is_undoing, type, getenv("QUORATE_FEW") ? "" : step_of(a, path));
        if (map_get(l->matrix->tried, key) && !getenv("FULL"))
            continue;
        map_put(l->matrix->tried, key, l);
        val_list_add(a, l->keys, val_str(a, key));
        found = arena_printf(a, "%s %s", type, path);
    }
    return found;
}

static void on_append(void *ud, const char *const *json, size_t n, bool is_stored) {
    struct life *l = ud;
    const size_t append = l->scene.journal->appends;
    if (is_stored && append == l->second_kill) {
        l->second_kill = 0;
        die(l);
    }
    for (enum way way = BEFORE; way < ways && !l->kill && l->scene.journal->n; way++) {
        const bool fits = is_stored == (way != BEFORE) && (way != BACK || (l->has_undo && !l->is_undoing));
        const char *record = fits ? take_point(l, way, json, n) : NULL;
        const char *kill = record ? arena_printf(l->scene.trial->arena, "killed at append %zu (%s), %s", append, record,
                                                 way_names[way]) : NULL;
        if (!kill || !fork_and_wait(l, kill))
            continue;
        l->kill = kill;
        l->way = way;
        l->second_kill = way == TWICE ? append + 1 + (l->matrix->seed + append * 2654435761U) % 65521 % 6 : 0;
        die(l);
    }
}

/* ---- the verdict ---- */

/* A rollback does not take back a promotion or a join. So its result depends on how far the run has come. */
static bool has_lasting_change(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++)
        if ((rb->all[i]->change && !rb->all[i]->nundo) || (rb->all[i]->sub && has_lasting_change(rb->all[i]->sub)))
            return true;
    return false;
}

static bool can_be_undone(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->nundo || (rb->all[i]->sub && can_be_undone(rb->all[i]->sub)))
            return true;
    return false;
}

static const char *compare_counts(struct arena *a, const struct val *result, const struct val *calm) {
    const struct val *lists[] = {val_get(result, "done"), val_get(calm, "done")};
    for (size_t i = 0; i < val_len(lists[0]) + val_len(lists[1]); i++) {
        const char *path = i < val_len(lists[0]) ? lists[0]->map.pairs[i].key : lists[1]->map.pairs[i - val_len(lists[0])].key;
        const long long now = val_get_int(lists[0], path, 0), wanted = val_get_int(lists[1], path, 0);
        /* after BACK, the later steps of the run never begin */
        if (val_get_bool(result, "is_back", false) ? now > 1 : now != wanted)
            return arena_printf(a, "'%s' has succeeded %lld times instead of %lld times", path, now, wanted);
    }
    return NULL;
}

/* Returns the first difference from the undisturbed run, or NULL. `quorate test` checks the `expect` of the case. */
static const char *judge(const struct trial *x, const struct val *result, const struct val *calm) {
    struct arena *a = x->arena;
    if (val_get(result, "complaint"))
        return val_get_str(result, "complaint", "?");
    for (const char *const *part = (const char *const[]){"run", "rollback", NULL}; *part; part++) {
        const long long wanted = val_get_int(calm, *part, no_status), status = val_get_int(result, *part, wanted);
        if (status != wanted)
            return arena_printf(a, "the exit status of the %s is %lld instead of %lld", *part, status, wanted);
    }
    const bool may_differ = val_get_bool(result, "is_back", false) && has_lasting_change(x->f->rb);
    if (may_differ || val_equal(val_get(result, "state"), val_get(calm, "state")))
        return compare_counts(a, result, calm);
    struct changes diff = {0};
    const char *where = "state";
    compare_changes(a, "state", NULL, val_get(calm, "state"), val_get(result, "state"), &diff);
    for (size_t i = 0; diff.n && i < diff.list->nkeys; i++)
        where = arena_printf(a, "%s.%s", where, diff.list->keys[i]);
    return arena_printf(a, "the cluster differs from the one of the undisturbed run in %zu values, such as %s", diff.n, where);
}

static const struct val *read_results(struct arena *a, int file) {
    const struct source *src;
    struct val *results = val_list_new(a);
    if (!file_read(a, arena_printf(a, "/proc/self/fd/%d", file), NULL, max_results, &src, err_new(a)))
        abort();
    for (const char *line = src->text; *line; line += strcspn(line, "\n") + 1) {
        const struct val *result = json_of_output(a, line, strcspn(line, "\n"));
        if (!result)
            abort();
        val_list_add(a, results, result);
    }
    return results;
}

static void tell(const struct trial *x, const struct val *result, const char *fault) {
    printf("# %s: '%s', %s: %s\n", x->f->rb->name, val_get_str(x->kase, "name", "?"),
           val_get_str(result, "kill", "undisturbed"), fault);
    fprintf(stderr, "--- %s\n%s\n", val_get_str(result, "kill", "undisturbed"), val_get_str(result, "screens", ""));
}

/* Returns the name or the path with which the test has loaded its runbook. */
static const char *find_word(const struct trial *x) {
    for (struct map_iter it = map_iter(x->t->runbooks); map_next(&it);)
        if (it.value == x->f->rb)
            return it.key;
    return NULL;
}

static int carry_out(struct trial *x, const struct exec_spec *spec, struct err *err) {
    struct matrix *mx = x->t->ud;
    struct arena *a = x->arena;
    struct life l = {.scene = {x, witness_new(x), memory_journal_new(a, x->loop), spec->asker}, .matrix = mx,
                     .has_undo = can_be_undone(x->f->rb), .keys = val_list_new(a)};
    mx->results = memfd_create("results", 0);
    if (fork_and_wait(&l, NULL)) {
        struct screen *no_screens[] = {NULL};
        struct exec_spec own = *spec;
        own.store = &l.scene.journal->store;
        own.runner = &l.scene.witness->runner;
        own.asker = operator_asker(&l.scene);
        own.screens = no_screens;
        own.asked = find_word(x);
        own.folder = getcwd(NULL, 0);
        l.scene.journal->on_append = on_append;
        l.scene.journal->ud = &l;
        finish(&l, exec_run(a, &own, err));
    }
    const struct val *results = read_results(a, mx->results), *calm = val_at(results, val_len(results) - 1);
    close(mx->results);
    for (size_t i = 0; i < val_len(results); i++) {
        const char *fault = judge(x, val_at(results, i), calm);
        if (fault)
            tell(x, val_at(results, i), fault);
        mx->faults += fault != NULL;
    }
    for (size_t i = 0; i < val_len(val_get(calm, "keys")); i++)
        map_put(mx->tried, val_cstr(val_at(val_get(calm, "keys"), i)), mx);
    mx->points += val_len(results) - 1;
    mx->cases += val_len(results) > 1;
    return (int)val_get_int(calm, "run", EXIT_JOURNAL);
}

/* ---- all cases ---- */

static void try_file(struct tester *t, const struct test_file *f) {
    struct matrix *mx = t->ud;
    const size_t points = mx->points, faults = mx->faults;
    mx->tried = map_new(t->c->arena);
    for (size_t k = 0; k < val_len(f->cases); k++) {
        const struct val *kase = val_at(f->cases, k);
        struct test_result ignored;
        if (!val_len(val_get(kase, "fail")) && !val_len(val_get(kase, "happen")))
            test_run(t, f, kase, &ignored);
    }
    printf("%s - %s: killed at %zu points\n", mx->faults == faults ? "ok" : "not ok", f->rb->name, mx->points - points);
}

int main(int argc, char **argv) {
    struct arena *a = arena_new();
    struct app c = {.arena = a, .err = err_new(a), .argc = argc - 1, .argv = argv + 1};
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (dup2(open("/dev/null", O_RDONLY), STDIN_FILENO) < 0) /* `resume` behaves differently on a terminal */
        return 1;
    const char *given = getenv("SEED");
    struct matrix mx = {.seed = given ? strtoull(given, NULL, 10) : (uint64_t)clock_system()->wall_ms(clock_system())};
    printf("# seed %llu; SEED=%llu repeats it\n", (unsigned long long)mx.seed, (unsigned long long)mx.seed);
    struct tester t = {.c = &c, .carry_out = carry_out, .ud = &mx};
    if (!app_language(&c))
        return app_report(&c);
    t.runbooks = map_new(a);
    t.coverages = map_new(a);
    t.worlds = map_new(a);
    t.explored = map_new(a);
    if (!test_find(&t))
        return app_report(&c);
    for (size_t i = 0; i < t.nfiles; i++)
        try_file(&t, &t.files[i]);
    for (struct map_iter it = map_iter(t.explored); map_next(&it);)
        explored_free(it.value);
    printf("1..%zu\n# %zu points in %zu cases, %zu faults\n", t.nfiles, mx.points, mx.cases, mx.faults);
    app_close(&c);
    arena_free(a);
    return mx.faults ? 1 : 0;
}
