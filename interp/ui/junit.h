/* junit.h: prints results as JUnit XML. */
#ifndef UI_JUNIT_H
#define UI_JUNIT_H

#include "base/buf.h"
#include "value/val.h"

/* An element of a test case. It is left out if it has no message and no lines. */
struct junit_element {
    const char *message;     /* or NULL */
    const struct val *lines; /* a list of strings, or NULL */
};

struct junit_case {
    const char *classname, *name;
    const char *file; /* or NULL. Only a case with a file has a line and a time */
    unsigned line;
    int64_t took_ms;
    struct junit_element failure, skipped, system_out, system_err;
};

struct junit_suite {
    const char *name;
    const struct val *properties; /* a map of integers, or NULL */
    const struct junit_case *cases;
    size_t ncases;
    bool counts_skipped; /* print the number of skipped cases */
};

void junit_print(const struct junit_suite *suites, size_t nsuites, struct buf *out);

#endif
