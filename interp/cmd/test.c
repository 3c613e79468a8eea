#include "cmd/cmd.h"
#include "tester/test.h"

#include "base/sha256.h"
#include "plan/explore/explore.h"
#include "session/own_runbooks.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/suggest.h"
#include "value/yaml.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool min_coverage(const struct app *c, int *ret) {
    *ret = 0;
    if (!c->opt.min_coverage)
        return true;
    char *end;
    const long n = strtol(c->opt.min_coverage, &end, 10);
    if (!*c->opt.min_coverage || (*end && strcmp(end, "%")) || n < 0 || n > 100) {
        out_printf(stderr, "quorate: --min-coverage must be a percentage from 0 to 100, not '%s'\n", c->opt.min_coverage);
        return false;
    }
    *ret = (int)n;
    return true;
}

static size_t run_all(struct tester *t, struct test_result **ret) {
    size_t n = 0, done = 0;
    for (size_t i = 0; i < t->nfiles; i++)
        n += val_len(t->files[i].cases) + val_len(t->files[i].transcripts);
    *ret = arena_array(t->c->arena, struct test_result, n + 1);
    for (const struct test_file *f = t->files; f < t->files + t->nfiles; f++) {
        const struct test_result *first = *ret + done;
        for (size_t k = 0; k < val_len(f->cases); k++)
            test_run(t, f, val_at(f->cases, k), &(*ret)[done++]);
        done += transcript_leftovers(t, f, *ret + done);
        const char *message = t->c->opt.update ? transcript_update(t, f, first) : NULL;
        if (message)
            out_printf(stderr, "%s\n", message);
    }
    return done;
}

/* Reports branches that are listed as unreachable but were reached. */
static bool unreached(const struct tester *t, const struct coverage *c) {
    bool ok = true;
    for (size_t i = 0; i < c->n; i++)
        if (c->branches[i].visited && c->branches[i].unreachable) {
            err_add(t->c->err, mark_none(), "reached", "%s: '%s' is listed as unreachable, but a case has reached it", c->rb->name, c->branches[i].name);
            ok = false;
        }
    return ok;
}

/* Compares the contents, because a test can name its runbook by another path. */
static bool has_test(const struct tester *t, const struct source *src) {
    char digest[sizeof t->files->rb->digest];
    sha256_hex(src->text, src->len, digest);
    for (size_t i = 0; i < t->nfiles; i++)
        if (!strcmp(t->files[i].rb->digest, digest))
            return true;
    return false;
}

static void name_if_untested(const struct tester *t, const struct source *src) {
    const struct val *doc;
    if (!src || !yaml_parse(t->c->arena, src, NULL, &doc, err_new(t->c->arena)) || !val_get(doc, "steps"))
        return;
    if (!val_get_bool(doc, "helper", false) && !has_test(t, src)) /* the branches of a helper count for its users */
        out_printf(stderr, "quorate: %s has no test, so --min-coverage does not check it\n", src->name);
}

/* words: names of runbooks in the library, or paths. */
static void name_untested_of(const struct tester *t, const struct val *words) {
    struct arena *a = t->c->arena;
    for (size_t i = 0; i < val_len(words); i++) {
        const char *word = val_cstr(val_at(words, i));
        const struct source *src = NULL;
        if (!path_stem_len(word))
            src = files_read(t->c->files, arena_printf(a, "runbooks/%s.yaml", word), err_new(a));
        if (src || file_read(a, word, NULL, 16 << 20, &src, err_new(a)))
            name_if_untested(t, src);
    }
}

/* Searches the folders on the command line, or the site if the command has no arguments. */
static void name_untested(const struct tester *t) {
    struct app *c = t->c;
    struct val *words = c->argc ? val_list_new(c->arena) : own_runbooks(c, false);
    for (int i = 0; i < c->argc; i++) {
        struct stat st;
        struct files *files = files_new(c->arena);
        const bool is_folder = !stat(c->argv[i], &st) && S_ISDIR(st.st_mode);
        if (is_folder && files_add_dir(files, c->argv[i], "runbooks/", mark_none(), err_new(c->arena)))
            own_runbooks_in(c, files, false, false, words);
    }
    name_untested_of(t, words);
}

/* The command handles signals itself, because a simulated run would miss one that arrives after its last step. */
static void end_at_once(int signo) {
    static const char text[] = "quorate: interrupted\n";
    (void)signo;
    (void)!write(STDERR_FILENO, text, sizeof text - 1);
    _exit(EXIT_INTERRUPTED);
}

int cmd_test(struct app *c) {
    struct tester t = tester_new(c);
    struct test_report r = {.verbose = c->opt.verbose};
    const struct test_format *format = test_formats;
    while (c->opt.output && strcmp(format->name, c->opt.output) != 0)
        format++;
    suggest_set_options(NULL, NULL); /* a test must get the same messages on each machine */
    if (!min_coverage(c, &r.min_coverage))
        return EXIT_USAGE;
    if (!app_language(c))
        return app_report(c);
    if (!test_find(&t))
        return app_report(c);
    signal(SIGINT, end_at_once);
    signal(SIGTERM, end_at_once);
    if (signal(SIGHUP, SIG_IGN) != SIG_IGN) /* nohup */
        signal(SIGHUP, end_at_once);
    struct test_result *results;
    r.nresults = run_all(&t, &results);
    for (struct map_iter it = map_iter(t.explored); map_next(&it);)
        explored_free(it.value);
    r.results = results;
    bool enough = true;
    struct coverage **coverages = arena_array(c->arena, struct coverage *, map_count(t.coverages) + 1);
    for (struct map_iter it = map_iter(t.coverages); map_next(&it);) {
        coverages[r.ncoverages++] = it.value;
        enough &= coverage_percent(it.value) >= r.min_coverage;
        (void)unreached(&t, it.value);
    }
    r.coverages = coverages;
    for (size_t i = 0; i < r.nresults; i++)
        r.nfailed += r.results[i].nfaults > 0;
    struct buf b = BUF_INIT;
    format->print(&r, c->style, &b);
    out_buf(stdout, &b);
    buf_done(&b);
    const int status = app_report(c);
    if (t.lacks_own_tests)
        out_printf(stderr, "quorate: the site has no tests of its own%s. The tests of NAME.yaml belong in NAME.test.yaml, see "
                           "quorate doc test\n", t.nfiles ? ", so only those of its systems have run" : "");
    if (r.min_coverage)
        name_untested(&t);
    if (!enough)
        out_printf(stderr, "quorate: the cases reach less than %d %% of a runbook's branches\n", r.min_coverage);
    return status ? status : r.nfailed || !enough ? EXIT_STEP : EXIT_DONE;
}
