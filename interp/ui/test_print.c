#include "ui/test_print.h"

#include "ui/junit.h"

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

static struct junit_case make_junit_case(struct arena *a, const struct test_result *t) {
    struct junit_case c = {.classname = t->runbook, .name = t->name, .file = t->file, .line = t->line, .took_ms = t->took_ms};
    struct val *lines = val_list_new(a);
    if (t->nfaults) {
        for (size_t i = 0; i < t->nfaults; i++)
            val_list_add(a, lines, val_str(a, t->faults[i]));
        c.failure = (struct junit_element){.message = t->faults[0], .lines = lines};
    } else if (t->skipped) {
        c.skipped.message = t->skipped;
    } else if (t->remark) {
        val_list_add(a, lines, val_str(a, t->remark));
        c.system_out.lines = lines;
    }
    return c;
}

static const struct coverage *coverage_of(const struct test_report *r, const char *runbook) {
    for (size_t i = 0; i < r->ncoverages; i++)
        if (!strcmp(r->coverages[i]->rb->name, runbook))
            return r->coverages[i];
    return NULL;
}

static const struct val *list_properties(struct arena *a, const struct coverage *c) {
    if (!c)
        return NULL;
    struct val *properties = val_map_new(a);
    val_map_set(a, properties, "branches", val_int(a, (int64_t)coverage_total(c)));
    val_map_set(a, properties, "branches-visited", val_int(a, (int64_t)coverage_visited(c)));
    return properties;
}

/* Each file is a suite. */
static void print_junit(const struct test_report *r, struct style style, struct buf *out) {
    (void)style;
    struct arena *a = arena_new();
    struct junit_case *cases = arena_array(a, struct junit_case, r->nresults + 1);
    struct junit_suite *suites = arena_array(a, struct junit_suite, r->nresults + 1);
    size_t nsuites = 0;
    for (size_t i = 0; i < r->nresults; i++) {
        const struct test_result *t = &r->results[i];
        cases[i] = make_junit_case(a, t);
        if (!nsuites || strcmp(suites[nsuites - 1].name, t->file) != 0)
            suites[nsuites++] = (struct junit_suite){.name = t->file, .cases = &cases[i],
                                                     .properties = list_properties(a, coverage_of(r, t->runbook))};
        suites[nsuites - 1].ncases++;
    }
    junit_print(suites, nsuites, out);
    arena_free(a);
}

const struct test_format test_formats[] = {{"text", print_text}, {"tap", print_tap}, {"junit", print_junit}, {0}};
