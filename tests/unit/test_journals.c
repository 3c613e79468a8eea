/* Reads journals of released formats and versions. Every record must be accepted, and every run must give the same facts as in the released version. The test
 * uses the runbooks of the release with the current library. */
#include "lua_kit.h"

#include "run/events/run.h"
#include "runbook/load.h"
#include "runbook/site/clusters.h"
#include "runbook/site/site.h"
#include "session/session.h"
#include "store/run_transfer.h"
#include "store/store.h"
#include "value/file.h"

#include <dirent.h>
#include <stdio.h>
#include <unistd.h>

/* exports: a folder of exported runs. journals: SQLite files; killed.db has its records in a WAL. facts: one line for each run. UPDATE=1 writes missing facts,
 * so set UPDATE only when this test is built from the commit of the release. */
static const struct corpus {
    const char *folder, *exports, *journals[3], *facts;
    int min_runs;
} corpora[] = {
    {.folder = "tests/journals/1.0", .exports = "tests/journals/1.0", .min_runs = 15},
    {.folder = "tests/released/0.1.0", .exports = "tests/released/0.1.0/exports", .journals = {"journal.db", "killed.db"}, .facts = "expected/facts.jsonl", .min_runs = 25},
    {.folder = "tests/released/0.2.0", .exports = "tests/released/0.2.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 25},
    {.folder = "tests/released/0.3.0", .exports = "tests/released/0.3.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
    {.folder = "tests/released/0.4.0", .exports = "tests/released/0.4.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
    {.folder = "tests/released/0.5.0", .exports = "tests/released/0.5.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
    {.folder = "tests/released/0.6.0", .exports = "tests/released/0.6.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
    {.folder = "tests/released/0.7.0", .exports = "tests/released/0.7.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
    {.folder = "tests/released/0.8.0", .exports = "tests/released/0.8.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
    {.folder = "tests/released/0.9.0", .exports = "tests/released/0.9.0/exports", .journals = {"journal.db", "killed.db"},
     .facts = "expected/facts.jsonl", .min_runs = 27},
};
enum { max_file = 8 << 20, statuses = 132 /* 0: the run has no end, else 1 + exit status */ };

/* Files in the folder override files of the current library that have the same name. */
static struct loader *loader_of(struct kit *k, const char *folder) {
    const char *hooks = arena_printf(k->a, "%s/hooks", folder);
    k->files = files_new(k->a);
    assert_true(files_add_dir(k->files, folder, "", mark_none(), k->err));
    assert_true(access(hooks, F_OK) || files_add_dir(k->files, hooks, "stdlib/", mark_none(), k->err));
    assert_true(files_add_dir(k->files, "stdlib", "stdlib/", mark_none(), k->err));
    assert_true(files_add_dir(k->files, "runbooks", "runbooks/", mark_none(), k->err)); /* a `fix` names other runbooks */
    k->lib = library_new(k->a, k->sandbox, k->files);
    const char *site_file = arena_printf(k->a, "%s/site.yaml", folder); /* a step with `promotes` needs the site's cluster */
    struct site *site = site_none(k->a);
    if (!access(site_file, F_OK) && !site_load(k->a, site_file, NULL, &site, k->err))
        fail_msg("%s", kit_errors(k));
    const bool has_clusters = val_get(site->doc, "clusters");
    if (has_clusters)
        clusters_declare(k->lib, site, k->err);
    struct loader *ld = arena_new_of(k->a, struct loader);
    *ld = (struct loader){.arena = k->a, .sandbox = k->sandbox, .files = k->files, .lib = k->lib, .site = site};
    if (has_clusters && !clusters_load(ld, site, site_seen(k->a, site, site_nodes_val(site, k->a)), k->err))
        fail_msg("%s", kit_errors(k));
    return ld;
}

/* ---- facts of a run ---- */

static void add(struct kit *k, struct val *m, const char *key, const struct val *v) {
    if (v)
        val_map_set(k->a, m, key, v);
}

static void add_text(struct kit *k, struct val *m, const char *key, const char *s) {
    if (s && *s)
        val_map_set(k->a, m, key, val_str(k->a, s));
}

static void add_flag(struct kit *k, struct val *m, const char *key, bool yes) {
    if (yes)
        val_map_set(k->a, m, key, val_bool(k->a, true));
}

static const struct val *step_facts(struct kit *k, const struct run *r, const struct fan *f) {
    struct val *m = val_map_new(k->a);
    add_text(k, m, "outcome", outcome_name(f->outcome));
    add_text(k, m, "why", f->why);
    add_flag(k, m, "blocked", f->blocked);
    add_flag(k, m, "undecided", run_undecided(r, f));
    add(k, m, "items", f->list_recorded);
    return m;
}

static const struct val *instance_facts(struct kit *k, const struct run *r, const struct item *it) {
    struct val *m = val_map_new(k->a);
    add_text(k, m, "outcome", outcome_name(it->outcome));
    add_text(k, m, "undone", outcome_name(it->undone));
    add_text(k, m, "message", it->message);
    add_text(k, m, "acted", it->acted);
    add_text(k, m, "cause", it->cause);
    add_text(k, m, "question", it->question);
    add_flag(k, m, "approved", it->approved);
    add_flag(k, m, "denied", it->denied);
    add_flag(k, m, "masked", it->masked);
    add_flag(k, m, "claimable", run_can_claim(r, it));
    add(k, m, "attempt", val_int(k->a, it->attempt));
    add(k, m, "retries", val_int(k->a, it->retries));
    add(k, m, "started", val_int(k->a, it->started_at));
    add(k, m, "ended", val_int(k->a, it->ended_at));
    add(k, m, "approval", it->approval);
    add(k, m, "inputs", it->inputs);
    add(k, m, "with", it->with);
    add(k, m, "before", it->before);
    add(k, m, "outputs", it->outputs);
    return m;
}

static const struct val *run_facts(struct kit *k, const struct run *r) {
    struct val *m = val_map_new(k->a), *state = val_map_new(k->a), *steps = val_map_new(k->a), *instances = val_map_new(k->a);
    for (struct map_iter i = map_iter(r->state); map_next(&i);)
        val_map_set(k->a, state, i.key, i.value);
    for (struct map_iter i = map_iter(r->fans); map_next(&i);)
        val_map_set(k->a, steps, i.key, step_facts(k, r, i.value));
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        val_map_set(k->a, instances, i.key, instance_facts(k, r, i.value));
    add_text(k, m, "run", r->id);
    add_text(k, m, "outcome", outcome_name(r->outcome));
    add_text(k, m, "message", r->message);
    add_text(k, m, "stopped", r->stop_why);
    add_text(k, m, "cause", r->cause);
    add_flag(k, m, "ended", r->ended);
    add_flag(k, m, "undoing", r->undoing);
    add_flag(k, m, "retryable", run_can_retry(r));
    add(k, m, "exit", val_int(k->a, r->exit_status));
    add(k, m, "records", val_int(k->a, (int64_t)r->events));
    add(k, m, "unknown", val_int(k->a, (int64_t)r->unknown));
    add(k, m, "inputs", r->root.inputs);
    add(k, m, "attested", r->attested);
    add(k, m, "state", state);
    add(k, m, "steps", steps);
    add(k, m, "instances", instances);
    return m;
}

/* Later versions may add facts, but must not change or lose any. */
static void assert_facts(struct kit *k, const char *path, const struct val *then, const struct val *now) {
    if (then->kind == VAL_MAP && val_is(now, VAL_MAP)) {
        for (size_t i = 0; i < val_len(then); i++) {
            const struct val_pair *p = &then->map.pairs[i];
            assert_facts(k, arena_printf(k->a, "%s %s", path, p->key), p->val, val_get(now, p->key));
        }
    } else if (!now || !val_equal(then, now)) {
        fail_msg("%s expected %s, got %s", path, kit_text(k, then), now ? kit_text(k, now) : "nothing");
    }
}

/* ---- runs ---- */

struct reading {
    struct kit *k;
    struct loader *ld;
    const struct val *facts; /* expected facts, by run ID; or NULL */
    struct buf found;        /* one line for each run */
    int seen[statuses], n;
};

static void fold(struct reading *re, const char *from, const char *id, const char *const *records, size_t n) {
    struct kit *k = re->k;
    const struct runbook *rb = NULL;
    struct run *run = NULL;
    int status = 0;
    for (size_t i = 0; i < n; i++) {
        struct event *e;
        if (!event_parse(k->a, records[i], strlen(records[i]), &e, k->err))
            fail_msg("%s, run %s, record %zu: %s", from, id, i + 1, kit_errors(k));
        if (!run) {
            assert_int_equal(e->type, EV_RUN_STARTED);
            if (!runbook_load(re->ld, val_get_str(e->data, "runbook", "?"), mark_none(), &rb, k->err))
                fail_msg("%s, run %s: %s", from, id, kit_errors(k));
            assert_string_equal(rb->digest, val_get_str(e->data, "digest", "?"));
            run = run_new(k->a, id, rb);
        }
        if (!run_apply(run, e, k->err))
            fail_msg("%s, run %s, record %zu: %s", from, id, i + 1, kit_errors(k));
        status = e->type == EV_RUN_ENDED ? 1 + (int)val_get_int(e->data, "exit", 9) : 0;
    }
    assert_non_null(run);
    assert_int_equal(run->events, n);
    assert_int_equal(run->ended, status != 0);
    if (status)
        assert_int_equal(run->exit_status, status - 1);
    assert_true(status < statuses);
    re->seen[status]++;
    re->n++;
    const struct val *facts = run_facts(k, run);
    buf_printf(&re->found, "%s\n", kit_text(k, facts));
    if (re->facts)
        assert_facts(k, arena_printf(k->a, "%s: run %s:", from, id), val_get(re->facts, id) ? val_get(re->facts, id) : val_null(), facts);
}

static void fold_exports(struct reading *re, const char *folder) {
    struct kit *k = re->k;
    DIR *d = opendir(folder);
    assert_non_null(d);
    for (struct dirent *e; (e = readdir(d));) {
        const char *dot = strrchr(e->d_name, '.'), *path = arena_printf(k->a, "%s/%s", folder, e->d_name);
        const struct source *src;
        struct moved m;
        if (!dot || strcmp(dot, ".jsonl"))
            continue;
        if (!file_read(k->a, path, NULL, max_file, &src, k->err) || !transfer_parse(k->a, src, &m, k->err))
            fail_msg("%s: %s", path, kit_errors(k));
        fold(re, path, m.run_id, m.records, m.n);
    }
    closedir(d);
}

/* SQLite creates files beside the journal (https://www.sqlite.org/wal.html), so the test reads a copy. */
static void copy(const char *from, const char *to) {
    char block[4096];
    FILE *in = fopen(from, "rb"), *out = in ? fopen(to, "wb") : NULL;
    for (size_t n; in && (n = fread(block, 1, sizeof block, in)) > 0;)
        assert_int_equal(fwrite(block, 1, n, out), n);
    if (in) {
        fclose(in);
        assert_int_equal(fclose(out), 0);
    }
}

static void fold_journal(struct reading *re, const char *path) {
    struct kit *k = re->k;
    char folder[] = "/tmp/quorate-journals-XXXXXX";
    assert_non_null(mkdtemp(folder));
    const char *db = arena_printf(k->a, "%s/journal.db", folder), *wal = arena_printf(k->a, "%s-wal", db);
    copy(path, db);
    copy(arena_printf(k->a, "%s-wal", path), wal);
    struct store *s = NULL;
    struct store_run *runs;
    size_t n;
    if (!store_open_read(k->a, arena_printf(k->a, "sqlite:%s", db), mark_none(), &s, k->err) || !s || !s->ops->runs(s, k->a, &runs, &n, k->err))
        fail_msg("%s: %s", path, kit_errors(k));
    for (size_t i = 0; i < n; i++) {
        struct store_record *records;
        size_t nrecords;
        assert_true(s->ops->read(s, runs[i].id, k->a, &records, &nrecords, k->err));
        const char **texts = arena_array(k->a, const char *, nrecords + 1);
        for (size_t r = 0; r < nrecords; r++)
            texts[r] = records[r].json;
        fold(re, path, runs[i].id, texts, nrecords);
    }
    s->ops->close(s);
    unlink(db);
    unlink(wal);
    unlink(arena_printf(k->a, "%s-shm", db));
    assert_int_equal(rmdir(folder), 0);
}

static const struct val *read_facts(struct kit *k, const char *path) {
    struct val *all = val_map_new(k->a);
    const struct source *src;
    if (!file_read(k->a, path, NULL, max_file, &src, k->err))
        fail_msg("%s", kit_errors(k));
    for (const char *s = src->text, *end; (end = strchr(s, '\n')); s = end + 1) {
        const struct val *v = kit_json(k, arena_strndup(k->a, s, (size_t)(end - s)));
        val_map_set(k->a, all, val_get_str(v, "run", "?"), v);
    }
    return all;
}

static void runs_of_released_versions_give_the_same_facts(void **state) {
    struct kit *k = *state;
    for (size_t i = 0; i < sizeof corpora / sizeof *corpora; i++) {
        const struct corpus *c = &corpora[i];
        const char *path = c->facts ? arena_printf(k->a, "%s/%s", c->folder, c->facts) : NULL;
        const bool update = path && getenv("UPDATE") && access(path, F_OK) != 0;
        struct reading re = {.k = k, .ld = loader_of(k, c->folder), .facts = path && !update ? read_facts(k, path) : NULL, .found = BUF_INIT};
        fold_exports(&re, c->exports);
        for (const char *const *j = c->journals; *j; j++)
            fold_journal(&re, arena_printf(k->a, "%s/%s", c->folder, *j));
        if (update)
            assert_true(file_write(path, 0644, re.found.data, re.found.len, k->err));
        buf_done(&re.found);
        assert_true(re.n >= c->min_runs);
        assert_true(!re.facts || val_len(re.facts) == (size_t)re.n);
        /* the runs include an unfinished run, and runs with the exit statuses 0, 1 and 5 */
        assert_true(re.seen[0] && re.seen[1] && re.seen[2] && re.seen[6]);
    }
}

int main(void) {
    static const struct CMUnitTest tests[] = {
        KIT_TEST(runs_of_released_versions_give_the_same_facts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
