/* test_print.h: prints the results of runbook tests as text, TAP or JUnit XML. */
#ifndef UI_TEST_PRINT_H
#define UI_TEST_PRINT_H

#include "run/simulated/coverage.h"
#include "ui/terminal/style.h"

struct test_result {
    const char *file, *runbook, *name;
    unsigned line;             /* the line of the case in its file */
    const char *const *faults; /* one line for each difference from the expectation. Without differences, the case has passed */
    size_t nfaults;
    int64_t took_ms;           /* in virtual time */
    const char *skipped;       /* why a drill has skipped the case, or NULL */
    const char *remark;        /* the figures of a drill, or NULL */
    const char *transcript;    /* only with --update */
};

struct test_report {
    const struct test_result *results; /* in the order of their files */
    size_t nresults, nfailed;
    struct coverage *const *coverages;
    size_t ncoverages;
    int min_coverage;          /* in percent; 0: no minimum */
    bool verbose;              /* list all branches that were not visited, not only the first 20 */
};

struct test_format {
    const char *name; /* for -o */
    void (*print)(const struct test_report *r, struct style style, struct buf *out);
};
extern const struct test_format test_formats[]; /* ends with {0}; the first format is the default */

#endif
