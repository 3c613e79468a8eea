/* drill_print.h: prints the results of drills. */
#ifndef UI_DRILL_PRINT_H
#define UI_DRILL_PRINT_H

#include "ui/terminal/style.h"
#include "value/val.h"

enum drill_moment { MOMENT_BEFORE, MOMENT_BROKEN, MOMENT_END, MOMENT_COUNT };

/* One repetition of one case. */
struct drill_result {
    const char *file, *runbook, *name;
    const char *cluster; /* NULL unless the site has several clusters for this drill */
    unsigned line;
    const char *skipped; /* the reason, or NULL */
    const char *fault;   /* why the case has failed, or NULL */
    const char *output;  /* with `fault`: the output of the failed step or command, or NULL */
    const char *repeat;  /* with `fault`: the command that repeats the case */
    int64_t took_ms;
    int64_t recovery_ms;       /* -1: not measured */
    bool has_works;            /* false: recovery_ms is the duration of the run, which says nothing about an outage */
    size_t manual_steps;       /* the drill has left them out */
    const struct val *runs;    /* a list of {run, runbook, part} */
    const struct val *crashes; /* a list of {record, step, repeated}. NULL in an undisturbed repetition */
    const struct val *parts[MOMENT_COUNT]; /* lists of {title, drawing}, or NULL */
};

struct drill_report {
    const char *site;
    struct drill_result *results;
    size_t n, cap;
    const char *state; /* a sentence about the state of the site at the end, or NULL */
    const char *stop;  /* why the drill has stopped early, or NULL */
};

void drill_print_result(struct arena *a, const struct drill_result *r, struct style style, struct buf *out);
void drill_print_summary(struct arena *a, const struct drill_report *r, struct buf *out);
/* format: tap or junit. */
void drill_print_as_tests(struct arena *a, const struct drill_report *r, const char *format, struct buf *out);
/* Returns the records of -o json, without the version record. */
const struct val *drill_records(struct arena *a, const struct drill_report *r);
/* Returns the values for html/page.html. */
const struct val *drill_page(struct arena *a, const struct drill_report *r);
size_t drill_count_failed(const struct drill_report *r);
size_t drill_count_passed(const struct drill_report *r);

#endif
