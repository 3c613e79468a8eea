#include "ready/report.h"

#include "ui/para.h"

#include <string.h>

enum { most_alike = 3, most_remarks = 4, widest_column = 24, remark_indent = 6 };

struct printer {
    const struct report *report;
    struct arena *arena;
    struct style style;
    bool is_verbose;
    size_t part_width, title_width, verdict_column;
    struct buf *out;
};

static const char *describe_runbook(struct arena *a, const struct row *row) {
    if (!val_len(row->promoted))
        return row->runbook ? row->runbook : "";
    return arena_printf(a, "%s promotes %s", row->runbook, few_names(a, row->promoted, "or"));
}

static size_t wider(size_t width, const char *text, size_t limit) {
    const size_t own = text ? style_columns(text, strlen(text)) : 0;
    return own > width && own <= limit ? own : width;
}

static const char *describe_subject(const struct printer *p, const struct row *row) {
    const char *runbook = describe_runbook(p->arena, row);
    if (!row->part)
        return row->runbook ? runbook : row->title;
    if (!*runbook)
        return arena_printf(p->arena, "%-*s  %s", (int)p->part_width, row->part, row->title);
    if (!row->title)
        return arena_printf(p->arena, "%-*s  %s", (int)p->part_width, row->part, runbook);
    return arena_printf(p->arena, "%-*s  %-*s  %s", (int)p->part_width, row->part, (int)p->title_width, row->title, runbook);
}

static void measure(struct printer *p) {
    const struct report *r = p->report;
    for (size_t i = 0; i < r->n; i++) {
        p->part_width = wider(p->part_width, r->rows[i]->part, widest_column);
        p->title_width = wider(p->title_width, r->rows[i]->part ? r->rows[i]->title : NULL, widest_column);
    }
    for (size_t i = 0; i < r->n; i++)
        p->verdict_column = wider(p->verdict_column, describe_subject(p, r->rows[i]), style_width(p->style));
}

/* A drill of the runbook may have had other faults than the fault of this row. */
static const char *describe_drill(const struct printer *p, const struct row *row) {
    const long long days = (p->report->ended_at - row->drilled_at) / (24 * 3600 * 1000);
    if (!row->drilled_at)
        return "";
    const char *when = days < 1 ? "today" : arena_printf(p->arena, "%lld day%s ago", days, days == 1 ? "" : "s");
    return arena_printf(p->arena, "; %sdrilled %s", row->title ? "its runbook was " : "", when);
}

static void print_remarks(const struct printer *p, const struct row *row, bool problems, struct buf *out) {
    const size_t most = problems || row_verdict(row) != VERDICT_NOT_READY ? most_remarks : 0;
    size_t n = 0;
    for (struct map_iter i = map_iter(row->remarks); map_next(&i);) {
        const struct remark *m = i.value;
        if (m->is_problem != problems || (++n > most && !p->is_verbose))
            continue;
        const char *step = m->step && p->is_verbose ? arena_printf(p->arena, " (step %s)", m->step) : "";
        para_line(out, p->style, remark_indent, remark_indent + 2, problems ? LOOK_PLAIN : LOOK_DIM,
                  arena_printf(p->arena, "%s%s%s", problems ? "" : "not checked: ", remark_text(p->arena, m), step));
    }
    if (n > most && !p->is_verbose)
        para_line(out, p->style, remark_indent, remark_indent, LOOK_DIM,
                  arena_printf(p->arena, "(-v shows %zu %s)", n - most, problems ? "more" : most ? "more not checked"
                               : "not checked"));
}

/* Returns the text from the verdict on. */
static const char *describe_result(const struct printer *p, const struct row *row) {
    static const struct {
        const char *word;
        enum look look;
    } verdicts[VERDICT_COUNT] = {{"ready", LOOK_GOOD}, {"NOT READY", LOOK_BAD}, {"not checked", LOOK_WARN},
                                 {"not covered", LOOK_WARN}};
    const enum verdict v = row_verdict(row);
    struct buf b = BUF_INIT;
    style_add(&b, p->style, verdicts[v].look, verdicts[v].word, 0);
    buf_printf(&b, "%s\n", describe_drill(p, row));
    if (v == VERDICT_NOT_COVERED && p->is_verbose)
        para_line(&b, p->style, remark_indent, remark_indent + 2, LOOK_DIM, row->why_uncovered);
    print_remarks(p, row, true, &b);
    for (struct map_iter i = map_iter(row->warnings); map_next(&i);)
        para_line(&b, p->style, remark_indent, remark_indent + 2, LOOK_WARN,
                  arena_printf(p->arena, "warning: %s", remark_text(p->arena, i.value)));
    print_remarks(p, row, false, &b);
    const char *text = arena_strdup(p->arena, b.data);
    buf_done(&b);
    return text;
}

static void print_row(const struct printer *p, const char *subject, const char *result) {
    buf_adds(p->out, "  ");
    style_add(p->out, p->style, LOOK_PLAIN, subject, p->verdict_column);
    buf_printf(p->out, "  %s", result);
}

/* Many runbooks with the same result share one line. */
void report_print_text(const struct report *r, struct style style, bool is_verbose, struct buf *out) {
    struct arena *a = r->arena;
    struct printer p = {.report = r, .arena = a, .style = style, .is_verbose = is_verbose, .out = out};
    const size_t problems = report_count(r, true), unchecked = report_count(r, false), warnings = report_count_warnings(r);
    const char *count = problems ? arena_printf(a, "%zu problem%s", problems, problems == 1 ? "" : "s") : "no problem found";
    style_add(out, style, problems ? LOOK_BAD : LOOK_GOOD, arena_printf(a, "%s: %s", r->site, count), 0);
    if (warnings)
        style_add(out, style, LOOK_WARN, arena_printf(a, "; %zu warning%s", warnings, warnings == 1 ? "" : "s"), 0);
    buf_adds(out, unchecked ? arena_printf(a, "; %zu thing%s not checked\n", unchecked, unchecked == 1 ? "" : "s") : "\n");
    measure(&p);
    struct map *alike = map_new(a);
    const char **results = arena_array(a, const char *, r->n + 1);
    for (size_t i = 0; i < r->n; i++) {
        results[i] = describe_result(&p, r->rows[i]);
        if (!map_get(alike, results[i]))
            map_put(alike, results[i], val_list_new(a));
        if (!r->rows[i]->part && r->rows[i]->runbook)
            val_list_add(a, map_get(alike, results[i]), val_str(a, r->rows[i]->runbook));
    }
    for (size_t i = 0; i < r->n; i++) {
        const struct row *row = r->rows[i];
        const struct val *names = map_get(alike, results[i]);
        if (is_verbose || row->part || !row->runbook || val_len(names) <= most_alike)
            print_row(&p, describe_subject(&p, row), results[i]);
        else if (!strcmp(val_cstr(val_at(names, 0)), row->runbook))
            print_row(&p, arena_printf(a, "%s and %zu more", row->runbook, val_len(names) - 1), results[i]);
    }
}
