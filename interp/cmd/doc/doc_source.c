#include "cmd/doc/doc.h"

#include "ui/terminal/out.h"

#include <string.h>

/* Prints the text of a file or a definition, or the helpers of a family. */

static bool begins(const char *line, const char *word) {
    return !strncmp(line, word, strlen(word));
}

/* Whether this line belongs to the definition above it. The lines of a definition are indented, or close a bracket or a function. */
static bool continues(const char *line) {
    return strchr(" \t})]", *line) || begins(line, "end");
}

/* Prints a text and makes its control characters visible, so that they cannot affect the terminal. */
void doc_file(const char *text, size_t len) {
    struct buf b = BUF_INIT;
    for (const char *end = text + len; text < end; text++) {
        const char *nl = memchr(text, '\n', (size_t)(end - text));
        const size_t n = (size_t)((nl ? nl : end) - text);
        buf_add_visible(&b, text, n);
        buf_adds(&b, nl ? "\n" : "");
        text += n;
    }
    out_buf(stdout, &b);
    buf_done(&b);
}

void doc_source(const struct def *d) {
    const struct source *src = d->src;
    uint32_t first = mark_at(src, (size_t)(d->part->text - src->text), 1).line, last = first;
    if (d->part == src) {
        doc_file(src->text, src->len);
        return;
    }
    for (uint32_t i = first + 1; i <= src->nlines; i++) {
        const char *line = source_line(src, i);
        if (*line != '\n' && !continues(line))
            break;
        last = *line == '\n' ? last : i;
    }
    while (first > 1 && begins(source_line(src, first - 1), "--"))
        first--;
    const char *from = source_line(src, first), *to = last < src->nlines ? source_line(src, last + 1) : src->text + src->len;
    doc_file(from, (size_t)(to - from));
}

/* ---- helpers ---- */

/* Appends the comment above a line, without dashes. A line such as "-- ---- texts ----" is a heading and does not belong to the comment. */
static void add_comment(struct buf *b, const struct source *src, uint32_t line) {
    uint32_t first = line;
    while (first > 1 && begins(source_line(src, first - 1), "-- ") && !begins(source_line(src, first - 1), "-- --"))
        first--;
    for (; first < line; first++) {
        const char *s = source_line(src, first) + strlen("-- ");
        buf_printf(b, "%s%.*s", b->len ? " " : "", (int)strcspn(s, "\n"), s);
    }
}

void doc_helpers(struct arena *a, const char *family, const struct source *src) {
    const char *table = "";
    for (uint32_t i = 1; i <= src->nlines; i++)
        if (begins(source_line(src, i), "return ")) {
            const char *name = source_line(src, i) + strlen("return ");
            table = arena_printf(a, "function %.*s.", (int)strcspn(name, " \n"), name);
        }
    if (strchr(family, '/'))
        doc_text(arena_printf(a, "Helpers for actions and probes. Lua files call them as library(\"%s\").NAME.", family));
    else
        doc_text(arena_printf(a, "Helpers for actions and probes. The Lua files of the family %s call them as lib.NAME, and other Lua files as library(\"%s\").NAME.", family, family));
    doc_heading("helpers");
    for (uint32_t i = 1; i <= src->nlines && *table; i++) {
        const char *line = source_line(src, i), *name = line + strlen(table);
        if (!begins(line, table))
            continue;
        struct buf text = BUF_INIT;
        add_comment(&text, src, i);
        const size_t n = strcspn(name, "("), args = strcspn(name + n, ")") + 1;
        doc_entry(2, arena_strndup(a, name, n), arena_strndup(a, name + n, args), text.len ? text.data : "");
        buf_done(&text);
    }
}
