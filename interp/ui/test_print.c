#include "ui/test_print.h"

#include "ui/xml.h"

#include <inttypes.h>
#include <string.h>

enum { some = 20 }; /* without -v, at most this many unvisited branches are listed */

/* Appends "FILE:LINE" of a test case. */
static void place(const struct test_result *t, struct buf *out) {
    buf_add_visible(out, t->file, strlen(t->file));
    buf_printf(out, ":%u", t->line);
}

/* ---- text ---- */

static void coverage_text(const struct coverage *c, const struct test_report *r, struct style style, struct buf *out) {
    const size_t total = coverage_total(c), visited = coverage_visited(c);
    buf_printf(out, "%s: %zu of %zu branches visited (%d %%)", c->rb->name, visited, total, coverage_percent(c));
    if (total < c->n)
        buf_printf(out, ", %zu listed as unreachable", c->n - total);
    if (coverage_percent(c) < r->min_coverage)
        buf_printf(out, ", %d %% are required", r->min_coverage);
    buf_addc(out, '\n');
    size_t told = 0, left = 0;
    for (size_t i = 0; i < c->n; i++) {
        const struct branch *b = &c->branches[i];
        if (b->visited || b->unreachable)
            continue;
        if (!r->verbose && told == some) {
            left++;
            continue;
        }
        told++;
        buf_adds(out, "  not visited   ");
        style_add(out, style, LOOK_WARN, b->name, 0);
        buf_addc(out, '\n');
    }
    if (left)
        buf_printf(out, "  … and %zu more. -v lists all branches\n", left);
    for (size_t i = 0; r->verbose && i < c->n; i++)
        if (c->branches[i].unreachable) {
            buf_adds(out, "  unreachable   ");
            style_add(out, style, LOOK_DIM, c->branches[i].name, 0);
            buf_adds(out, ": ");
            buf_add_visible(out, c->branches[i].unreachable, strlen(c->branches[i].unreachable));
            buf_addc(out, '\n');
        }
}

static void print_text(const struct test_report *r, struct style style, struct buf *out) {
    for (size_t i = 0; i < r->nresults; i++) {
        const struct test_result *t = &r->results[i];
        style_add(out, style, t->nfaults ? LOOK_BAD : LOOK_GOOD, t->nfaults ? "FAILED" : "ok", 8);
        buf_printf(out, "%s: ", t->runbook);
        buf_add_visible(out, t->name, strlen(t->name));
        if (t->nfaults) {
            buf_adds(out, "  (");
            place(t, out);
            buf_addc(out, ')');
        }
        buf_addc(out, '\n');
        for (size_t k = 0; k < t->nfaults; k++) {
            buf_adds(out, "          ");
            buf_add_visible(out, t->faults[k], strlen(t->faults[k]));
            buf_addc(out, '\n');
        }
    }
    buf_printf(out, "%s%zu case%s, %zu passed, %zu failed\n", r->nresults ? "\n" : "", r->nresults, r->nresults == 1 ? "" : "s", r->nresults - r->nfailed,
               r->nfailed);
    for (size_t i = 0; i < r->ncoverages; i++)
        coverage_text(r->coverages[i], r, style, out);
}

/* ---- TAP ---- */

/* Appends s as part of a TAP description. Line ends become visible, and '#' is escaped, because this character begins a directive
 * (https://testanything.org/tap-version-13-specification.html). */
static void tap_words(const char *s, struct buf *out) {
    struct buf b = BUF_INIT;
    buf_add_visible(&b, s, strlen(s));
    for (size_t i = 0; i < b.len; i++) {
        if (b.data[i] == '#')
            buf_addc(out, '\\');
        buf_addc(out, b.data[i]);
    }
    buf_done(&b);
}

static void print_tap(const struct test_report *r, struct style style, struct buf *out) {
    (void)style;
    buf_printf(out, "TAP version 13\n1..%zu\n", r->nresults);
    for (size_t i = 0; i < r->nresults; i++) {
        const struct test_result *t = &r->results[i];
        buf_printf(out, "%sok %zu - %s: ", t->nfaults ? "not " : "", i + 1, t->runbook);
        tap_words(t->name, out);
        if (t->skipped || t->remark) {
            buf_adds(out, t->skipped ? " # SKIP " : "\n# ");
            tap_words(t->skipped ? t->skipped : t->remark, out);
        }
        buf_addc(out, '\n');
        if (t->nfaults) {
            buf_adds(out, "  ---\n  at: ");
            place(t, out);
            buf_adds(out, "\n  message: |\n");
        }
        for (size_t k = 0; k < t->nfaults; k++) {
            buf_adds(out, "    ");
            buf_add_visible(out, t->faults[k], strlen(t->faults[k]));
            buf_addc(out, '\n');
        }
        if (t->nfaults)
            buf_adds(out, "  ...\n");
    }
    for (size_t i = 0; i < r->ncoverages; i++) {
        const struct coverage *c = r->coverages[i];
        buf_printf(out, "# %s: %zu of %zu branches visited (%d %%)\n", c->rb->name, coverage_visited(c), coverage_total(c), coverage_percent(c));
        for (size_t k = 0; k < c->n; k++)
            if (!c->branches[k].visited && !c->branches[k].unreachable) {
                buf_adds(out, "# not visited: ");
                buf_add_visible(out, c->branches[k].name, strlen(c->branches[k].name));
                buf_addc(out, '\n');
            }
    }
}

/* ---- JUnit ---- */

static void seconds(int64_t ms, struct buf *out) {
    buf_printf(out, " time=\"%" PRId64 ".%03" PRId64 "\"", ms / 1000, ms % 1000);
}

static void junit_case(const struct test_result *t, struct buf *out) {
    buf_adds(out, "    <testcase classname=\"");
    xml_add(out, t->runbook);
    buf_adds(out, "\" name=\"");
    xml_add(out, t->name);
    buf_adds(out, "\" file=\"");
    xml_add(out, t->file);
    buf_printf(out, "\" line=\"%u\"", t->line);
    seconds(t->took_ms, out);
    if (!t->nfaults && (t->skipped || t->remark)) {
        buf_adds(out, t->skipped ? ">\n      <skipped message=\"" : ">\n      <system-out>");
        xml_add(out, t->skipped ? t->skipped : t->remark);
        buf_printf(out, "%s\n    </testcase>\n", t->skipped ? "\"/>" : "</system-out>");
        return;
    }
    if (!t->nfaults) {
        buf_adds(out, "/>\n");
        return;
    }
    buf_adds(out, ">\n      <failure message=\"");
    xml_add(out, t->faults[0]);
    buf_adds(out, "\">");
    for (size_t i = 0; i < t->nfaults; i++) {
        buf_adds(out, i ? "\n" : "");
        xml_add(out, t->faults[i]);
    }
    buf_adds(out, "</failure>\n    </testcase>\n");
}

static const struct coverage *coverage_of(const struct test_report *r, const char *runbook) {
    for (size_t i = 0; i < r->ncoverages; i++)
        if (!strcmp(r->coverages[i]->rb->name, runbook))
            return r->coverages[i];
    return NULL;
}

static void print_junit(const struct test_report *r, struct style style, struct buf *out) {
    (void)style;
    buf_printf(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites tests=\"%zu\" failures=\"%zu\">\n", r->nresults, r->nfailed);
    for (size_t i = 0, end; i < r->nresults; i = end) {
        size_t failed = 0;
        for (end = i; end < r->nresults && !strcmp(r->results[end].file, r->results[i].file); end++)
            failed += r->results[end].nfaults > 0;
        buf_adds(out, "  <testsuite name=\"");
        xml_add(out, r->results[i].file);
        buf_printf(out, "\" tests=\"%zu\" failures=\"%zu\">\n", end - i, failed);
        const struct coverage *c = coverage_of(r, r->results[i].runbook);
        if (c)
            buf_printf(out, "    <properties><property name=\"branches\" value=\"%zu\"/><property name=\"branches-visited\" value=\"%zu\"/></properties>\n",
                       coverage_total(c), coverage_visited(c));
        for (size_t k = i; k < end; k++)
            junit_case(&r->results[k], out);
        buf_adds(out, "  </testsuite>\n");
    }
    buf_adds(out, "</testsuites>\n");
}

const struct test_format test_formats[] = {{"text", print_text}, {"tap", print_tap}, {"junit", print_junit}, {0}};
