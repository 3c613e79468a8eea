#include "cmd/doc/doc.h"

#include "session/embedded.h"
#include "ui/terminal/out.h"
#include "ui/terminal/style.h"

#include <string.h>

enum { width = 80, beside = 24 /* columns */ };

/* Appends a text in lines of at most 80 columns. The first line continues at column `at`, and further lines begin at column `indent`. */
static void add_wrapped(struct buf *b, const char *raw, size_t at, size_t indent) {
    struct buf visible = BUF_INIT;
    buf_add_visible(&visible, raw, strlen(raw));
    const char *text = visible.data;
    while (*text) {
        const size_t len = strcspn(text, " "), n = style_columns(text, len);
        if (at > indent && at + 1 + n > width) {
            buf_addc(b, '\n');
            buf_addrep(b, ' ', indent);
            at = indent;
        } else if (at > indent) {
            buf_addc(b, ' ');
            at++;
        }
        buf_add(b, text, len);
        at += n;
        text += len + strspn(text + len, " ");
    }
    buf_addc(b, '\n');
    buf_done(&visible);
}

static void print(struct buf *b) {
    out_buf(stdout, b);
    buf_done(b);
}

void doc_heading(const char *text) {
    out_printf(stdout, "\n%s\n", text);
}

void doc_text(const char *text) {
    struct buf b = BUF_INIT;
    add_wrapped(&b, text, 0, 0);
    print(&b);
}

void doc_beside(size_t column, const char *left, const char *text) {
    struct buf b = BUF_INIT;
    size_t at = style_columns(left, strlen(left));
    buf_adds(&b, left);
    if (*text && at + 2 > column) {
        buf_addc(&b, '\n');
        at = 0;
    }
    if (*text)
        buf_addrep(&b, ' ', column - at);
    add_wrapped(&b, text, column, column);
    print(&b);
}

void doc_entry(size_t indent, const char *name, const char *args, const char *text) {
    struct buf left = BUF_INIT;
    buf_addrep(&left, ' ', indent);
    buf_printf(&left, "%s%s", name, args);
    doc_beside(indent + beside, left.data, text);
    buf_done(&left);
}

/* ---- keys of files ---- */

static const struct {
    unsigned bit;
    const char *word;
} kinds[] = {{F_STRING, "TEXT"}, {F_INT, "INTEGER"}, {F_NUMBER, "NUMBER"}, {F_BOOL, "true|false"}, {F_DURATION, "DURATION"},
             {F_EXPR, "EXPRESSION"}, {F_LIST, "LIST"}, {F_MAP, "MAP"}, {F_ANY, "VALUE"}};

static void add_kind(struct buf *b, const struct field *f) {
    const char *between = ": ";
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if (f->kind & kinds[i].bit) {
            buf_printf(b, "%s%s", between, kinds[i].word);
            between = "|";
        }
}

static void add_words(struct buf *b, const char *const *words) {
    for (size_t i = 0; words && words[i]; i++)
        buf_printf(b, "%s%s", i ? ", " : ". Accepted: ", words[i]);
}

void doc_field(size_t indent, const struct field *f) {
    struct buf kind = BUF_INIT, text = BUF_INIT;
    add_kind(&kind, f);
    buf_adds(&text, f->text);
    if (text.len && text.data[text.len - 1] == '.')
        text.data[--text.len] = '\0';
    add_words(&text, f->oneof);
    buf_adds(&text, f->required ? ". Required." : "");
    doc_entry(indent, f->key, kind.data, text.data);
    buf_done(&kind);
    buf_done(&text);
    if (f->of && f->of != step_fields)
        doc_fields(indent + 2, f->of);
}

void doc_fields(size_t indent, const struct field *fields) {
    for (const struct field *f = fields; f->key; f++)
        doc_field(indent, f);
}

void doc_example(const char *heading, const char *file) {
    const struct embedded_file *e = embedded_files;
    while (strcmp(e->name, file) != 0)
        e++;
    doc_heading(heading);
    out_adds(stdout, "\n");
    out_adds(stdout, (const char *)e->data);
}
