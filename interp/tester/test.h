/* test.h: declarations for test*.c, which run the tests of runbooks (*.test.yaml). */
#ifndef TESTER_TEST_H
#define TESTER_TEST_H

#include "run/simulated/coverage.h"
#include "session/prepare/prepare.h"
#include "session/session.h"
#include "ui/test_print.h"

struct trial;

/* A file with test cases. test_load has read the file and has checked it without running a case. */
struct test_file {
    const char *name;           /* for messages */
    const char *dir;            /* the folder of the file, on disk or in the tree of embedded files */
    bool embedded;
    const struct val *doc;
    const struct site *site;    /* has the settings and the clusters: the site, or the test site of a system. Can be NULL */
    const struct runbook *rb;
    struct coverage *coverage;  /* the coverage of the runbook, which all test files of the runbook share */
    const struct val *cases;
    unsigned cases_line;
    const struct val *transcripts; /* heading of a case → its lines in NAME.test.out. NULL: nothing is compared */
};

struct tester {
    struct app *c;
    struct map *runbooks;  /* name for runbook_load → struct runbook * */
    struct map *coverages; /* name for runbook_load → struct coverage * */
    struct map *systems;   /* system.yaml → struct loader *, see system_trial_loader. NULL until the first system */
    struct map *worlds;    /* file → const struct val * */
    struct map *explored;  /* key of a plan → struct explored *. Cases with the same plan share the result */
    struct test_file *files;
    size_t nfiles;
    bool lacks_own_tests; /* the command names no tests, and the site has none */
    /* In quorate's own tests, this function carries out a plan instead of exec_run. NULL in `quorate test`. */
    int (*carry_out)(struct trial *x, const struct exec_spec *spec, struct err *err);
    void *ud;
};

/* One test case, with its own simulated cluster, loop and clock. */
struct trial {
    struct tester *t;
    const struct test_file *f;
    const struct val *kase, *expect;
    struct arena *arena;
    struct loader ld;
    struct clock_virtual clock;
    struct loop *loop;
    struct runner *runner;
    struct injections *injections;
    struct reading_mocks *readings;
    struct probe_mocks *probes;
    const struct val *world, *site, *run, *answers, *inputs;
    struct prepared prepared;
    /* the result */
    bool refused;
    int status;
    const char *message;
    const struct val *checks; /* the checks that refused the plan or ended the run, as in the record run.ended; or NULL */
    const char **begun; /* paths of the started steps, in order */
    size_t nbegun, capbegun;
    struct val *started; /* path of a step that `expect.with` names → its inputs as texts (test_step_started) */
    struct event **events; /* the records of the run, if the case rolls it back */
    size_t nevents, capevents;
    struct buf transcript;
    struct val *shown;   /* the long texts and the readings that the transcript has already */
    /* the failed expectations, allocated in the program's arena */
    const char **faults;
    size_t nfaults;
};

/* ---- test_find.c ---- */

struct tester tester_new(struct app *c);
bool test_is_file(const char *name);
/* Reads a test file and checks it, without running a case. */
bool test_add_file(struct tester *t, const char *path);
/* Finds the test files for the arguments of the command line. */
bool test_find(struct tester *t);

/* ---- test_file.c ---- */

extern const struct field test_fields[]; /* the fields of a *.test.yaml file */

/* Parses the text of a test file, loads its runbook, and checks the file without running a case. */
bool test_load(struct tester *t, const struct source *src, struct test_file *f);
/* Returns the simulated cluster at the start of a case. written: the value of `world`, which is the name or the content of a world file. */
bool test_world(struct tester *t, const struct test_file *f, const struct val *written, const struct val **ret);
/* Returns the value of a key in the case. If the case does not have the key, returns the value that the file sets for all cases. */
const struct val *test_value(const struct test_file *f, const struct val *kase, const char *key);

/* ---- test_setup.c ---- */

bool trial_set_up(struct trial *x);
void trial_tear_down(struct trial *x);
const struct val *trial_entries(struct trial *x, const char *key);

/* ---- test_case.c ---- */

/* Runs one case and adds the branches that it reached to the coverage of the runbook. */
void test_run(struct tester *t, const struct test_file *f, const struct val *kase, struct test_result *ret);

/* ---- test_undo.c ---- */

void test_keep_event(struct trial *x, const struct event *e);
/* run: how the run was carried out. Adds a fault unless the rollback succeeds. */
void test_undo(struct trial *x, const struct exec_spec *run, struct err *err);

/* ---- transcript.c ---- */

/* Returns v with *** in place of each secret. The text beside a secret stays visible. v can be NULL. */
const struct val *test_masked(struct arena *a, const struct val *v);
/* These functions add lines to x->transcript. `it` is the item of the event, and ud is the trial. */
void transcript_event(struct trial *x, const struct event *e, const struct item *it);
void transcript_reading(void *ud, const struct probe_call *call);
void transcript_probe(void *ud, const char *name, const char *node, const char *call);
void transcript_line(struct trial *x, const char *path, const char *what, const char *text);
const char *transcript_heading(struct arena *a, const char *name);

/* ---- transcript_file.c ---- */

/* Reads NAME.test.out into f->transcripts, if the file exists and --update is not given. */
bool transcript_load(struct tester *t, struct test_file *f);
/* Compares the transcript of a case with the file. */
void transcript_judge(struct trial *x, const char *name, const char *text);
/* Stores a failed result for each case that only NAME.test.out has. Returns their number. */
size_t transcript_leftovers(struct tester *t, const struct test_file *f, struct test_result *ret);
/* Writes NAME.test.out from the results of the file's cases. Returns a message, or NULL if nothing has changed. */
const char *transcript_update(struct tester *t, const struct test_file *f, const struct test_result *results);

/* ---- test_judge.c ---- */

/* These functions add lines about failed expectations. test_fault adds one line, and test_faults_of adds a line for each error in err. */
void test_fault(struct trial *x, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void test_faults_of(struct trial *x, const struct err *err);
/* Keeps the inputs of a step that has started, if `expect.with` needs them. */
void test_step_started(struct trial *x, const struct event *e, const struct item *it);
/* Checks that the runbook has all steps that the expectations name. */
bool test_expects(struct trial *x, struct err *err);
/* Compares the expectation with the error that prevented a plan. */
void test_judge_error(struct trial *x, const struct err *err);
/* Compares the expectation with the result of the plan and the run. */
void test_judge(struct trial *x);

#endif
