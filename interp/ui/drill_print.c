#include "ui/drill_print.h"

#include "base/clock.h"
#include "ui/html/figure.h"
#include "ui/html/html.h"
#include "ui/test_print.h"

#include <string.h>

enum { word_width = 9 };

size_t drill_count_failed(const struct drill_report *r) {
    size_t n = 0;
    for (size_t i = 0; i < r->n; i++)
        n += r->results[i].fault != NULL;
    return n;
}

size_t drill_count_passed(const struct drill_report *r) {
    size_t n = 0;
    for (size_t i = 0; i < r->n; i++)
        n += !r->results[i].fault && !r->results[i].skipped;
    return n;
}

/* ---- sentences ---- */

static const char *plural(size_t n, const char *ending) {
    return n == 1 ? "" : ending;
}

static const char *name_of(struct arena *a, const struct drill_result *r) {
    const char *name = r->cluster ? arena_printf(a, "%s (cluster %s)", r->name, r->cluster) : r->name;
    return r->crashes ? arena_printf(a, "%s, with crashes", name) : name;
}

static const char *figures_of(struct arena *a, const struct drill_result *r) {
    size_t repeated = 0;
    for (size_t i = 0; i < val_len(r->crashes); i++)
        repeated += val_get_bool(val_at(r->crashes, i), "repeated", false);
    if (r->crashes) {
        const char *kills = arena_printf(a, "%zu crash%s", val_len(r->crashes), plural(val_len(r->crashes), "es"));
        return repeated ? arena_printf(a, "%s, %zu repeated step%s", kills, repeated, plural(repeated, "s")) : kills;
    }
    if (r->recovery_ms < 0)
        return NULL;
    return arena_printf(a, "%s %.1f s", r->has_works ? "works after" : "the run took", (double)r->recovery_ms / 1000);
}

/* Returns the figures of a case, or NULL. */
static const char *remark_of(struct arena *a, const struct drill_result *r) {
    const char *figures = figures_of(a, r);
    if (!figures || !r->manual_steps)
        return figures;
    return arena_printf(a, "%s; without %zu manual step%s", figures, r->manual_steps, plural(r->manual_steps, "s"));
}

static const char *last_crash_of(struct arena *a, const struct drill_result *r) {
    const struct val *last = val_at(r->crashes, val_len(r->crashes) - 1);
    const char *step = val_get_str(last, "step", NULL), *record = val_get_str(last, "record", "");
    if (!last)
        return NULL;
    if (val_get_bool(last, "repeated", false))
        return arena_printf(a, "After the last crash, the step %s ran a second time, because it is `repeatable`.", step);
    return arena_printf(a, "The last crash was at the record %s%s%s.", record, step ? " of the step " : "", step ? step : "");
}

static const char *totals_of(struct arena *a, const struct drill_report *r) {
    const size_t passed = drill_count_passed(r), failed = drill_count_failed(r), skipped = r->n - passed - failed;
    const char *text = arena_printf(a, "%zu case%s, %zu passed, %zu failed", r->n, plural(r->n, "s"), passed, failed);
    return skipped ? arena_printf(a, "%s, %zu skipped", text, skipped) : text;
}

static const char *word_of(const struct drill_result *r) {
    return r->fault ? "FAILED" : r->skipped ? "skipped" : "ok";
}

/* Returns the lines below the name of a failed case. */
static const struct val *fault_lines(struct arena *a, const struct drill_result *r) {
    struct val *lines = val_list_new(a);
    const char *const texts[] = {r->fault, r->output};
    for (size_t i = 0; i < 2; i++)
        for (const char *s = texts[i]; s && *s; s += strcspn(s, "\n"), s += *s == '\n')
            val_list_add(a, lines, val_printf(a, "%s%.*s", s == r->fault ? "" : ": ", (int)strcspn(s, "\n"), s));
    if (r->fault && last_crash_of(a, r))
        val_list_add(a, lines, val_str(a, last_crash_of(a, r)));
    if (r->fault)
        val_list_add(a, lines, val_printf(a, "To repeat this case: %s", r->repeat));
    return lines;
}

/* ---- text ---- */

static void add_line(const char *text, size_t indent, struct buf *out) {
    buf_addrep(out, ' ', indent);
    buf_add_visible(out, text, strlen(text));
    buf_addc(out, '\n');
}

void drill_print_result(struct arena *a, const struct drill_result *r, struct style style, struct buf *out) {
    const char *more = r->fault ? arena_printf(a, "%s:%u", r->file, r->line) : r->skipped ? r->skipped : remark_of(a, r);
    const char *title = arena_printf(a, "%s: %s", r->runbook, name_of(a, r));
    style_add(out, style, r->fault ? LOOK_BAD : r->skipped ? LOOK_WARN : LOOK_GOOD, word_of(r), word_width);
    add_line(more ? arena_printf(a, "%s  (%s)", title, more) : title, 0, out);
    const struct val *lines = fault_lines(a, r);
    for (size_t i = 0; i < val_len(lines); i++)
        add_line(val_cstr(val_at(lines, i)), word_width, out);
}

void drill_print_summary(struct arena *a, const struct drill_report *r, struct buf *out) {
    if (r->n)
        buf_printf(out, "\n%s\n", totals_of(a, r));
}

/* ---- TAP and JUnit ---- */

void drill_print_as_tests(struct arena *a, const struct drill_report *r, const char *format, struct buf *out) {
    struct test_result *tests = arena_array(a, struct test_result, r->n + 1);
    struct test_report report = {.results = tests, .nresults = r->n, .nfailed = drill_count_failed(r)};
    for (size_t i = 0; i < r->n; i++) {
        const struct drill_result *one = &r->results[i];
        const struct val *lines = fault_lines(a, one);
        const char **faults = arena_array(a, const char *, val_len(lines) + 1);
        for (size_t k = 0; k < val_len(lines); k++)
            faults[k] = val_cstr(val_at(lines, k));
        tests[i] = (struct test_result){.file = one->file, .runbook = one->runbook, .name = name_of(a, one), .line = one->line,
                                        .faults = faults, .nfaults = val_len(lines), .took_ms = one->took_ms,
                                        .skipped = one->skipped, .remark = remark_of(a, one)};
    }
    if (r->stop) { /* a reader of the report alone must not see a success */
        tests[report.nresults++] = (struct test_result){.file = r->site, .runbook = r->site, .name = "the drill is complete",
                                                        .faults = &r->stop, .nfaults = 1};
        report.nfailed++;
    }
    const struct test_format *f = test_formats;
    while (strcmp(f->name, format) != 0)
        f++;
    f->print(&report, (struct style){0}, out);
}

/* ---- JSON ---- */

const struct val *drill_records(struct arena *a, const struct drill_report *r) {
    struct val *records = val_list_new(a), *verdict = val_map_new(a);
    for (const struct drill_result *one = r->results; one && one < r->results + r->n; one++) {
        const char *const texts[][2] = {
            {"type", "case"}, {"runbook", one->runbook}, {"name", one->name}, {"cluster", one->cluster}, {"file", one->file},
            {"result", one->fault ? "failed" : one->skipped ? "skipped" : "passed"},
            {"why", one->fault ? one->fault : one->skipped},
            {"output", one->output}, {"command", one->repeat}};
        struct val *m = val_map_new(a);
        for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
            val_map_set_text(a, m, texts[i][0], texts[i][1]);
        val_map_set(a, m, "took_ms", val_int(a, one->took_ms));
        if (one->recovery_ms >= 0)
            val_map_set(a, m, "recovery_ms", val_int(a, one->recovery_ms));
        val_map_set(a, m, "manual_steps", val_int(a, (int64_t)one->manual_steps));
        val_map_set(a, m, "runs", one->runs);
        if (one->crashes)
            val_map_set(a, m, "crashes", one->crashes);
        val_list_add(a, records, m);
    }
    val_map_set_text(a, verdict, "type", "verdict");
    val_map_set_text(a, verdict, "site", r->site);
    val_map_set(a, verdict, "passed", val_int(a, (int64_t)drill_count_passed(r)));
    val_map_set(a, verdict, "failed", val_int(a, (int64_t)drill_count_failed(r)));
    val_map_set_text(a, verdict, "stopped", r->stop);
    val_map_set_text(a, verdict, "state", r->state);
    val_list_add(a, records, verdict);
    return records;
}

/* ---- HTML ---- */

static const struct val *part_titled(const struct val *parts, const char *title) {
    for (size_t i = 0; i < val_len(parts); i++)
        if (!strcmp(val_get_str(val_at(parts, i), "title", ""), title))
            return val_at(parts, i);
    return NULL;
}

static void add_figures(struct canvas *canvas, const struct drill_result *r, struct val *section) {
    static const char *const captions[] = {"Before the fault", "After the fault", "At the end"};
    struct arena *a = canvas->arena;
    for (size_t i = 0; i < val_len(r->parts[MOMENT_BEFORE]); i++) {
        const struct val *first = val_at(r->parts[MOMENT_BEFORE], i);
        const char *title = val_get_str(first, "title", "");
        struct val *part = val_get(first, "drawing") ? html_add(a, section, "parts", title, NULL) : NULL;
        for (enum drill_moment m = 0; part && m < MOMENT_COUNT; m++) {
            const struct val *drawing = val_get(part_titled(r->parts[m], title), "drawing");
            const struct figure_spec spec = {.caption = captions[m], .drawing = drawing};
            html_append(a, part, "figures", drawing ? figure_make(canvas, &spec)
                                                    : figure_missing(a, captions[m], "quorate has not observed this state."));
        }
    }
}

static void add_case(struct canvas *canvas, const struct drill_result *one, struct val *page) {
    struct arena *a = canvas->arena;
    struct val *section = html_add(a, page, "cases", word_of(one), arena_printf(a, "%s: %s", one->runbook, name_of(a, one)));
    const struct val *lines = fault_lines(a, one);
    html_set(a, section, "look", one->fault ? "bad" : one->skipped ? "warn" : "good");
    html_set(a, section, "remark", one->skipped ? one->skipped : remark_of(a, one));
    for (size_t i = 0; i < val_len(lines); i++)
        html_add(a, section, "lines", NULL, val_cstr(val_at(lines, i)));
    for (size_t i = 0; i < val_len(one->runs); i++)
        html_add(a, section, "runs", val_get_str(val_at(one->runs, i), "run", ""),
                 val_get_str(val_at(one->runs, i), "runbook", ""));
    add_figures(canvas, one, section);
}

const struct val *drill_page(struct arena *a, const struct drill_report *r) {
    struct canvas canvas = {.arena = a};
    struct val *page = val_map_new(a);
    const bool is_good = !r->stop && !drill_count_failed(r);
    html_set_flag(a, page, "is_drill", true);
    html_set(a, page, "site", r->site);
    html_set(a, page, "runbook", "drill");
    html_set(a, page, "look", is_good ? "good" : "bad");
    html_set(a, page, "word", is_good ? "PASSED" : r->stop ? "STOPPED" : "FAILED");
    html_set(a, page, "headline", totals_of(a, r));
    if (r->stop)
        html_add(a, page, "summary", NULL, html_sentence(a, r->stop));
    if (r->state)
        html_add(a, page, "summary", NULL, r->state);
    html_add(a, page, "facts", "Ended", time_text(a, clock_system()->wall_ms(clock_system())));
    for (size_t i = 0; i < r->n; i++) /* the failed cases come first, because each case fills a part of the screen */
        if (r->results[i].fault)
            add_case(&canvas, &r->results[i], page);
    for (size_t i = 0; i < r->n; i++)
        if (!r->results[i].fault)
            add_case(&canvas, &r->results[i], page);
    figure_add_legend(&canvas, page);
    return page;
}
