#include "ui/terminal/para.h"

#include "base/redact.h"

#include <string.h>

static const char blanks[] = " \t\r\n";

/* Limits an indent to a third of the width, because narrow terminals have no room for more. */
static size_t indent_for(struct style s, size_t indent) {
    const size_t most = style_width(s) / 3;
    return indent < most ? indent : most;
}

size_t para_fit_indent(struct style s, size_t indent, size_t word_width) {
    const size_t width = style_width(s);
    return word_width < width && indent > width - word_width ? width - word_width : indent;
}

void para_begin(struct para *p, struct buf *out, struct style s, size_t indent, size_t hang) {
    *p = (struct para){.out = out, .style = s, .hang = indent_for(s, hang), .column = indent_for(s, indent), .word = BUF_INIT, .at_start = true};
    buf_addrep(out, ' ', p->column);
}

static void put_word(struct para *p) {
    if (!p->word_width)
        return;
    const bool gap = p->gap && !p->at_start;
    if (gap && !p->is_unwrapped && p->column + 1 + p->word_width > style_width(p->style)) {
        buf_addc(p->out, '\n');
        p->column = para_fit_indent(p->style, p->hang, p->word_width);
        buf_addrep(p->out, ' ', p->column);
    } else if (gap) {
        buf_addc(p->out, ' ');
        p->column++;
    }
    buf_add(p->out, p->word.data, p->word.len);
    p->column += p->word_width;
    p->gap = p->at_start = false;
    buf_clear(&p->word);
    p->word_width = 0;
}

static void add_to_word(struct para *p, enum look look, const char *text, size_t len) {
    struct buf part = BUF_INIT;
    buf_add(&part, text, len);
    p->word_width += style_add(&p->word, p->style, look, part.data, 0);
    buf_done(&part);
}

/* The caller must already have masked the secrets in `text`. This function can wrap a secret over two lines, and masking would then not find the secret. */
static void add_text(struct para *p, enum look look, const char *text) {
    while (*text) {
        const size_t space = strspn(text, blanks), len = strcspn(text + space, blanks);
        if (space) {
            put_word(p);
            p->gap = true;
        }
        if (len)
            add_to_word(p, look, text + space, len);
        text += space + len;
    }
}

void para_add(struct para *p, enum look look, const char *text) {
    struct arena *a = arena_new();
    add_text(p, look, redact_str(a, text));
    arena_free(a);
}

void para_add_lines(struct para *p, enum look look, const char *text) {
    struct arena *a = arena_new();
    for (const char *s = redact_str(a, text); *s;) {
        const size_t len = strcspn(s, "\n");
        add_text(p, look, arena_strndup(a, s, len));
        s += len + strspn(s + len, blanks);
        if (!*s)
            break;
        put_word(p);
        buf_addc(p->out, '\n');
        buf_addrep(p->out, ' ', p->hang);
        p->column = p->hang;
        p->at_start = true;
    }
    arena_free(a);
}

void para_keep(struct para *p, enum look look, const char *text) {
    struct arena *a = arena_new();
    const char *masked = redact_str(a, text);
    add_to_word(p, look, masked, strlen(masked));
    arena_free(a);
}

void para_column(struct para *p, size_t column) {
    put_word(p);
    p->gap = true;
    if (p->column >= column)
        return;
    buf_addrep(p->out, ' ', column - p->column);
    p->column = column;
    p->at_start = true;
}

void para_end(struct para *p) {
    put_word(p);
    buf_addc(p->out, '\n');
    buf_done(&p->word);
}

void para_line(struct buf *out, struct style s, size_t indent, size_t hang, enum look look, const char *text) {
    struct para p;
    para_begin(&p, out, s, indent, hang);
    para_add(&p, look, text);
    para_end(&p);
}
