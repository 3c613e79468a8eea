#include "ui/check_print.h"

#include "ui/junit.h"
#include "value/json.h"

#include <string.h>
#include <unistd.h>

/* Converts the byte column of a mark to a character column, counted from 1. `columnKind` in the SARIF log declares this unit. */
static uint32_t column(const struct mark *m, uint32_t byte) {
    const char *line = source_line(m->src, m->line);
    uint32_t n = 1;
    for (uint32_t i = 0; line && i + 1 < byte; i++)
        n += ((unsigned char)line[i] & 0xc0) != 0x80;
    return n;
}

/* Returns the file of the message, or NULL if the file is not on the disk. For example, the file can be embedded or come from a commit. */
static const char *file_of(const struct diag *d) {
    return d->mark.src && !access(d->mark.src->name, F_OK) ? d->mark.src->name : NULL;
}

/* Returns the message, its hint and its notes, one on each line. */
static const char *whole(struct arena *a, const struct diag *d) {
    struct buf b = BUF_INIT;
    if (d->mark.src && !file_of(d)) {
        buf_add_visible(&b, d->mark.src->name, strlen(d->mark.src->name));
        buf_printf(&b, ":%u:%u: ", d->mark.line, d->mark.col);
    }
    buf_add_visible(&b, d->message, strlen(d->message));
    for (size_t i = 0; i < d->nnotes + 1; i++) {
        const char *more = i ? d->notes[i - 1] : d->hint;
        if (!more)
            continue;
        buf_addc(&b, '\n');
        buf_add_visible(&b, more, strlen(more));
    }
    const char *text = arena_strndup(a, b.data, b.len);
    buf_done(&b);
    return text;
}

static const char *level(const struct diag *d) {
    return d->severity == SEV_ERROR ? "error" : "warning";
}

static bool is_valid(const struct checked *c) {
    return c->rb || c->ncases || c->is_valid;
}

static void text(const struct check_report *r, struct arena *a, struct buf *out) {
    (void)a;
    for (size_t i = 0; i < r->n; i++) {
        const struct runbook *rb = r->checked[i].rb;
        const size_t n = rb ? rb->nall : r->checked[i].ncases;
        if (!is_valid(&r->checked[i]))
            continue;
        buf_add_visible(out, r->checked[i].name, strlen(r->checked[i].name));
        if (r->checked[i].is_valid)
            buf_adds(out, ": ok\n");
        else
            buf_printf(out, ": ok, %zu %s%s\n", n, rb ? "step" : "case", n == 1 ? "" : "s");
    }
}

/* ---- JSON lines ---- */

static void json_line(const struct val *v, struct buf *out) {
    json_print(v, JSON_COMPACT, out);
    buf_addc(out, '\n');
}

static struct val *record(struct arena *a, const char *type) {
    struct val *m = val_map_new(a);
    val_map_set_text(a, m, "type", type);
    val_map_set_text(a, m, "format", "1.0");
    return m;
}

static void json(const struct check_report *r, struct arena *a, struct buf *out) {
    for (const struct diag *d = r->err->first; d; d = d->next) {
        struct val *m = record(a, "diagnostic"), *notes = val_list_new(a);
        val_map_set_text(a, m, "severity", level(d));
        val_map_set_text(a, m, "code", d->code);
        val_map_set_text(a, m, "message", d->message);
        val_map_set_text(a, m, "hint", d->hint);
        if (d->mark.src)
            val_map_set_text(a, m, "file", d->mark.src->name);
        if (d->mark.src && d->mark.line) {
            val_map_set(a, m, "line", val_int(a, d->mark.line));
            val_map_set(a, m, "column", val_int(a, column(&d->mark, d->mark.col)));
            val_map_set(a, m, "end_column", val_int(a, column(&d->mark, d->mark.col + d->mark.len)));
        }
        for (size_t i = 0; i < d->nnotes; i++)
            val_list_add(a, notes, val_str(a, d->notes[i]));
        if (d->nnotes)
            val_map_set(a, m, "notes", notes);
        json_line(m, out);
    }
    for (size_t i = 0; i < r->n; i++) {
        struct val *m = record(a, r->checked[i].is_site ? "site" : r->checked[i].is_system ? "system" : "runbook");
        val_map_set_text(a, m, "name", r->checked[i].name);
        val_map_set(a, m, "valid", val_bool(a, is_valid(&r->checked[i])));
        if (r->checked[i].rb)
            val_map_set(a, m, "steps", val_int(a, (int64_t)r->checked[i].rb->nall));
        json_line(m, out);
    }
}

/* ---- GitHub Actions: ::error file=…,line=…::message ---- */

/* special: the characters to escape, besides line ends. */
static void escaped(struct buf *out, const char *s, const char *special) {
    for (; *s; s++) {
        if (*s == '\n' || *s == '\r' || strchr(special, *s))
            buf_printf(out, "%%%02X", (unsigned char)*s);
        else
            buf_addc(out, *s);
    }
}

static void property(struct arena *a, struct buf *out, const char *name, const char *s) {
    struct buf b = BUF_INIT;
    buf_add_visible(&b, s, strlen(s));
    buf_printf(out, "%s=", name);
    escaped(out, arena_strndup(a, b.data, b.len), "%:,");
    buf_done(&b);
}

static void github(const struct check_report *r, struct arena *a, struct buf *out) {
    for (const struct diag *d = r->err->first; d; d = d->next) {
        buf_printf(out, "::%s ", level(d));
        if (file_of(d)) {
            property(a, out, "file", file_of(d));
            if (d->mark.line)
                buf_printf(out, ",line=%u,col=%u,endColumn=%u", d->mark.line, column(&d->mark, d->mark.col), column(&d->mark, d->mark.col + d->mark.len));
            buf_addc(out, ',');
        }
        property(a, out, "title", d->code);
        buf_adds(out, "::");
        escaped(out, whole(a, d), "%");
        buf_addc(out, '\n');
    }
}

/* ---- SARIF 2.1.0 ---- */

/* Returns the path as a relative URI. All characters except letters, digits and "-._~/" are written as %XX. */
static const char *uri(struct arena *a, const char *path) {
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~/";
    struct buf b = BUF_INIT;
    for (; *path; path++)
        buf_printf(&b, strchr(plain, *path) ? "%c" : "%%%02X", (unsigned char)*path);
    const char *s = arena_strndup(a, b.data, b.len);
    buf_done(&b);
    return s;
}

static struct val *map_in(struct arena *a, struct val *m, const char *key) {
    struct val *in = val_map_new(a);
    val_map_set(a, m, key, in);
    return in;
}

static struct val *list_in(struct arena *a, struct val *m, const char *key) {
    struct val *in = val_list_new(a);
    val_map_set(a, m, key, in);
    return in;
}

/* Returns the runbook on the command line that caused this message, or the first runbook if no runbook caused it. */
static const char *asked_for(const struct check_report *r, const struct diag *d) {
    for (size_t i = 0; i < r->n; i++)
        for (size_t k = 0; k < r->checked[i].ndiags; k++)
            if (r->checked[i].diags[k] == d)
                return r->checked[i].name;
    return r->n ? r->checked[0].name : ".";
}

/* In SARIF, [text](URI) in a message is a link, unless backslashes escape the brackets (SARIF 2.1.0, section 3.11.6). */
static const char *without_links(struct arena *a, const char *s) {
    struct buf b = BUF_INIT;
    for (; *s; s++)
        buf_printf(&b, strchr("\\[]", *s) ? "\\%c" : "%c", *s);
    const char *text = arena_strndup(a, b.data, b.len);
    buf_done(&b);
    return text;
}

/* Adds a file to each result, even if the message has no file. GitHub rejects the whole log if a result has no location
 * (https://github.com/github/codeql-action/issues/1738). */
static const struct val *sarif_result(const struct check_report *r, struct arena *a, const struct diag *d) {
    struct val *m = val_map_new(a), *at = val_map_new(a);
    val_map_set_text(a, m, "ruleId", d->code);
    val_map_set_text(a, m, "level", level(d));
    val_map_set_text(a, map_in(a, m, "message"), "text", without_links(a, whole(a, d)));
    const char *file = file_of(d);
    struct val *place = map_in(a, at, "physicalLocation");
    val_map_set_text(a, map_in(a, place, "artifactLocation"), "uri", uri(a, file ? file : asked_for(r, d)));
    struct val *region = map_in(a, place, "region");
    const bool exact = file && d->mark.line;
    val_map_set(a, region, "startLine", val_int(a, exact ? d->mark.line : 1));
    if (exact) {
        val_map_set(a, region, "startColumn", val_int(a, column(&d->mark, d->mark.col)));
        val_map_set(a, region, "endColumn", val_int(a, column(&d->mark, d->mark.col + d->mark.len)));
    }
    val_list_add(a, list_in(a, m, "locations"), at);
    return m;
}

static void sarif(const struct check_report *r, struct arena *a, struct buf *out) {
    struct val *log = val_map_new(a), *run = val_map_new(a);
    val_map_set_text(a, log, "$schema", "https://json.schemastore.org/sarif-2.1.0.json");
    val_map_set_text(a, log, "version", "2.1.0");
    val_list_add(a, list_in(a, log, "runs"), run);
    struct val *driver = map_in(a, map_in(a, run, "tool"), "driver");
    val_map_set_text(a, driver, "name", "quorate");
    val_map_set_text(a, driver, "version", r->version);
    val_map_set_text(a, run, "columnKind", "unicodeCodePoints");
    struct val *results = list_in(a, run, "results");
    for (const struct diag *d = r->err->first; d; d = d->next)
        val_list_add(a, results, sarif_result(r, a, d));
    json_line(log, out);
}

/* ---- JUnit: one test case for each runbook on the command line ---- */

/* Has the messages as quorate prints them on standard error, with the lines of the file that have the errors. */
static struct junit_element make_failure(struct arena *a, const struct checked *c) {
    if (!c->ndiags)
        return (struct junit_element){.message = "earlier runbooks have already reached the limit of errors"};
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < c->ndiags; i++)
        diag_render(c->diags[i], &b);
    struct val *lines = val_list_new(a);
    const char *line = b.data;
    for (const char *end; (end = strchr(line, '\n')); line = end + 1)
        val_list_add(a, lines, val_strn(a, line, (size_t)(end - line)));
    val_list_add(a, lines, val_str(a, line));
    buf_done(&b);
    return (struct junit_element){.message = c->diags[0]->message, .lines = lines};
}

static void junit(const struct check_report *r, struct arena *a, struct buf *out) {
    struct junit_case *cases = arena_array(a, struct junit_case, r->n + 1);
    for (size_t i = 0; i < r->n; i++) {
        cases[i] = (struct junit_case){.classname = "check", .name = r->checked[i].name};
        if (!is_valid(&r->checked[i]))
            cases[i].failure = make_failure(a, &r->checked[i]);
    }
    junit_print(&(struct junit_suite){.name = "quorate check", .cases = cases, .ncases = r->n}, 1, out);
}

const struct check_format check_formats[] = {{"text", text}, {"json", json}, {"github", github}, {"sarif", sarif}, {"junit", junit}, {0}};
