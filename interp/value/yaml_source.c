#include "value/yaml_source.h"

#include "base/utf8.h"

#include <string.h>

/* ---- positions. quorate assumes that libyaml counts columns in characters. struct mark counts bytes ---- */

static bool continues(const struct yaml_source *r, size_t off) {
    return off < r->src->len && ((unsigned char)r->src->text[off] & 0xc0) == 0x80;
}

static size_t offset_of(struct yaml_source *r, yaml_mark_t m) {
    if (m.line >= r->nlines)
        return r->src->len;
    if (r->near.line != m.line || m.column == 0) {
        r->near.line = m.line;
        r->near.column = 0;
        r->near.off = r->lines[m.line] + (m.line ? 0 : r->bom);
    }
    for (; r->near.column > m.column; r->near.column--)
        do
            r->near.off--;
        while (continues(r, r->near.off));
    for (; r->near.column < m.column && r->near.off < r->src->len && r->src->text[r->near.off] != '\n'; r->near.column++)
        do
            r->near.off++;
        while (continues(r, r->near.off));
    return r->near.off;
}

struct mark yaml_source_mark(struct yaml_source *r, yaml_mark_t start, yaml_mark_t end) {
    if (start.line >= r->nlines)
        return mark_at(r->src, r->src->len, 1);
    const size_t from = offset_of(r, start), to = offset_of(r, end);
    struct mark m = {.src = r->src, .line = (uint32_t)start.line + 1, .col = (uint32_t)(from - r->lines[start.line] + 1),
                     .len = 1};
    size_t stop = r->lines[start.line + 1] - 1; /* the end of the line */
    if (stop > from && r->src->text[stop - 1] == '\r')
        stop--;
    if (stop > to)
        stop = to;
    if (stop > from)
        m.len = (uint32_t)(stop - from);
    return m;
}

/* ---- before parsing: invalid characters ---- */

enum { byte_order_mark = 0xfeff };

static bool separates(uint32_t c) {
    return c == 0x85 || c == 0x2028 || c == 0x2029 || c == byte_order_mark;
}

static bool bad_utf8(struct yaml_source *r, size_t i) {
    const unsigned char c = (unsigned char)r->src->text[i], next = (unsigned char)r->src->text[i + 1];
    struct diag *d = err_add(r->err, mark_at(r->src, i, 1), "invalid-utf8", "this byte (\\x%02x) is not valid UTF-8", c);
    if (!i && ((c == 0xff && next == 0xfe) || (c == 0xfe && next == 0xff)))
        diag_hint(r->err, d, "the file looks like damaged UTF-16. Save it again as UTF-8");
    else
        diag_hint(r->err, d, "save the file as UTF-8");
    return false;
}

static bool bytes_fine(struct yaml_source *r) {
    const char *text = r->src->text;
    const size_t len = r->src->len;
    uint32_t c;
    if (utf8_decode(text, len, &c) == 3 && c == byte_order_mark)
        r->bom = r->near.off = 3;
    for (size_t i = r->bom, n; i < len; i += n) {
        c = (unsigned char)text[i];
        n = c < 0x80 ? 1 : utf8_decode(text + i, len - i, &c);
        if (!n)
            return bad_utf8(r, i);
        if (c >= 0x20 && c < 0x7f)
            continue;
        const bool lone_cr = c == '\r' && text[i + 1] != '\n';
        if (separates(c)) {
            err_add(r->err, mark_at(r->src, i, n), "yaml-syntax",
                    "there is an invisible line separator or byte order mark here. Remove it");
            return false;
        }
        if ((c < 0xa0 && c != '\t' && c != '\n' && c != '\r') || lone_cr) {
            struct diag *d = err_add(r->err, mark_at(r->src, i, n), "yaml-syntax",
                                     "the control character \\x%02x is not allowed here", (unsigned)c);
            if (lone_cr)
                diag_hint(r->err, d, "end each line with \\n or \\r\\n");
            else if (!c)
                diag_hint(r->err, d, "is this a text file?");
            return false;
        }
    }
    return true;
}

static void find_lines(struct yaml_source *r, struct arena *a) {
    size_t n = 1;
    for (size_t i = 0; i < r->src->len; i++)
        n += r->src->text[i] == '\n';
    size_t *lines = arena_array(a, size_t, n + 1);
    for (size_t i = 0, k = 1; i < r->src->len; i++)
        if (r->src->text[i] == '\n')
            lines[k++] = i + 1;
    lines[n] = r->src->len + 1;
    r->lines = lines;
    r->nlines = n;
}

bool yaml_source_open(struct yaml_source *r, struct arena *a, const struct source *src, struct err *err) {
    *r = (struct yaml_source){.src = src, .err = err};
    if (!bytes_fine(r))
        return false;
    find_lines(r, a);
    return true;
}

/* ---- syntax errors, with hints for the usual mistakes ---- */

/* Finds a character that looks like a space or a quote at the start of a line or of a value. The parser treats this character as
 * ordinary text, so the syntax error often appears in a later line. Searches from the line in which the unfinished construct
 * began (context_mark), or from the line before the error. */
static bool find_lookalike(struct yaml_source *r, const yaml_parser_t *p) {
    const size_t last = p->problem_mark.line < r->nlines ? p->problem_mark.line : r->nlines - 1;
    const size_t first = p->context && p->context_mark.line < last ? p->context_mark.line : last ? last - 1 : 0;
    char before = '\n'; /* the last character that is not a space */
    for (size_t i = r->lines[first], n; i < r->src->len && i < r->lines[last + 1]; i += n) {
        uint32_t c = 0;
        const char *use, *name;
        n = utf8_decode(r->src->text + i, r->src->len - i, &c);
        name = utf8_lookalike(c, &use);
        if (name && strchr("\n:-[{,", before)) {
            struct diag *d = err_add_lookalike(r->err, mark_at(r->src, i, n), "yaml-syntax",
                                               "there is %s here, which YAML reads as a letter", name);
            diag_hint(r->err, d, "use %s instead", use);
            return true;
        }
        if (c != ' ' && c != '\t' && c != '\r')
            before = r->src->text[i];
    }
    return false;
}

void yaml_source_explain(struct yaml_source *r, const yaml_parser_t *p) {
    if (p->error == YAML_MEMORY_ERROR) /* not an error in the text */
        mem_none();
    const char *problem = p->problem ? p->problem : "the text is not valid YAML";
    if (p->error == YAML_READER_ERROR) {
        err_add(r->err, mark_at(r->src, r->bom + p->problem_offset, 1), "yaml-syntax", "%s", problem);
        return;
    }
    if (p->context && !strcmp(p->context, "while scanning a quoted scalar") && strstr(problem, "end of stream")) {
        struct diag *d = err_add(r->err, yaml_source_mark(r, p->context_mark, p->context_mark), "yaml-syntax",
                                 "the quoted text that begins here has no closing quote");
        diag_hint(r->err, d, "add the closing quote");
        return;
    }
    if (find_lookalike(r, p))
        return;
    const size_t off = offset_of(r, p->problem_mark);
    const struct mark at = yaml_source_mark(r, p->problem_mark, p->problem_mark);
    if (off < r->src->len && r->src->text[off] == '\t' &&
        (strstr(problem, "tab character") || strstr(problem, "cannot start any token"))) {
        struct diag *d = err_add(r->err, at, "tab-indentation", "the indentation contains a tab");
        diag_hint(r->err, d, "indent with spaces");
        return;
    }
    if (!strncmp(r->src->text + off, "```", 3)) {
        diag_hint(r->err, err_add(r->err, at, "yaml-syntax", "this line is Markdown, not YAML"),
                  "remove the lines that begin with ```");
        return;
    }
    static const struct {
        const char *part, *hint;
    } hints[] = {
        {"mapping values are not allowed", "in YAML, a colon and a space begin a value. Put the text in quotes"},
        {"could not find expected ':'", "is a colon or a quote missing?"},
        {"did not find expected key", "is the indentation right, and is every quote closed?"},
        {"did not find expected '-' indicator", "is the indentation right?"},
        {"cannot start any token", "put the text in quotes"},
        {"unexpected end of stream", "is a bracket still open?"},
        {"expected alphabetic or numeric character", "a * or & begins an alias or an anchor. Put the text in quotes"},
        {"invalid Unicode character escape", "an escape from \\ud800 to \\udfff is only half of a character. Write both halves"},
        {"found undefined tag", "put the text in quotes"},
        {"did not find expected ',' or", "is a comma or a closing bracket missing?"},
    };
    struct diag *d = err_add(r->err, at, "yaml-syntax", "%s", problem);
    for (size_t i = 0; i < sizeof hints / sizeof *hints; i++)
        if (strstr(problem, hints[i].part))
            diag_hint(r->err, d, "%s", hints[i].hint);
    if (p->context && p->context_mark.line != p->problem_mark.line)
        diag_note(r->err, d, "%s, which began in line %zu", p->context, p->context_mark.line + 1);
}
