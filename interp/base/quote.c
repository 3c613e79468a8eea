#include "base/quote.h"

#include "base/err.h"
#include "base/redact.h"
#include "base/utf8.h"

#include <string.h>

static const char *keep_text(struct arena *a, struct buf *b) {
    const char *text = arena_strdup(a, b->data);
    buf_done(b);
    return text;
}

static const char *put_in_quotes(struct arena *a, const char *s) {
    struct buf b = BUF_INIT;
    buf_addc(&b, '\'');
    for (; *s; s++)
        buf_adds(&b, *s == '\'' ? "'\\''" : (const char[]){*s, 0});
    buf_addc(&b, '\'');
    return keep_text(a, &b);
}

/* Returns the length of the character at s, or 0 if a screen would not show it as it is. A paragraph joins adjacent spaces. */
static size_t measure_visible(const char *s, const char *end) {
    uint32_t c;
    const size_t n = utf8_decode(s, (size_t)(end - s), &c);
    return n && c >= ' ' && !utf8_hidden(s, (size_t)(end - s), c) && strncmp(s, "  ", 2) != 0 ? n : 0;
}

/* dash 0.5.12 does not know $'…'. A command substitution drops the line breaks at its end, so these come from the default of
 * IFS: a space, a tab and a line break (POSIX, Shell Command Language, 2.5.3 and 2.6.3). */
static const char *put_in_printf(struct arena *a, const char *text) {
    struct buf b = BUF_INIT;
    const char *end = text + strlen(text);
    while (end > text && end[-1] == '\n')
        end--;
    buf_adds(&b, "\"$(printf '");
    for (const char *s = text; s < end;) {
        const bool is_special = strchr("'\\%!", *s) || (s == text && *s == '-'); /* `!` begins bash's history expansion */
        const size_t n = is_special ? 0 : measure_visible(s, end);
        if (n)
            buf_add(&b, s, n);
        else if (*s == '\n' || *s == '\t' || *s == '%')
            buf_adds(&b, *s == '\n' ? "\\n" : *s == '\t' ? "\\t" : "%%");
        else
            buf_printf(&b, "\\%03o", (unsigned char)*s);
        s += n ? n : 1;
    }
    buf_adds(&b, "')");
    for (; *end; end++)
        buf_adds(&b, "${IFS#??}");
    buf_addc(&b, '"');
    return keep_text(a, &b);
}

const char *arena_shell_word(struct arena *a, const char *s) {
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./:@%+,";
    if (*s && !s[strspn(s, plain)])
        return s;
    const char *at = s, *end = s + strlen(s);
    for (size_t n; at < end && (n = measure_visible(at, end));)
        at += n;
    return at == end ? put_in_quotes(a, s) : put_in_printf(a, redact_str(a, s)); /* escapes would hide a secret from the mask */
}

/* Between double quotes, no escape keeps bash from expanding `!` (bash(1), QUOTING). */
static const char *put_in_fewest_quotes(struct arena *a, const char *text) {
    if (!strchr(text, '\''))
        return put_in_quotes(a, text);
    struct buf singly = BUF_INIT, doubly = BUF_INIT;
    for (const char *s = text; *s; s++) {
        const bool begins = s == text || s[-1] == '\'', ends = !s[1] || s[1] == '\'';
        if (*s == '\'')
            buf_adds(&singly, "\\'");
        else
            buf_printf(&singly, "%s%c%s", begins ? "'" : "", *s, ends ? "'" : "");
        buf_printf(&doubly, "%s%s%c%s", s == text ? "\"" : "", strchr("$`\"\\", *s) ? "\\" : "", *s, s[1] ? "" : "\"");
    }
    const bool is_double = doubly.len < singly.len && !strchr(text, '!');
    buf_done(is_double ? &singly : &doubly);
    return keep_text(a, is_double ? &doubly : &singly);
}

/* The form $'…' makes control characters visible (POSIX.1-2024, "Dollar-Single-Quotes"). */
const char *quote_for_shell(struct arena *a, const char *text, bool is_first_word) {
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./:@%+,=";
    struct buf b = BUF_INIT;
    text = redact_str(a, text);
    if (*text && !text[strspn(text, plain)] &&
        !(is_first_word && strchr(text, '='))) /* the shell reads NAME=VALUE as an assignment */
        return text;
    buf_add_visible(&b, text, strlen(text));
    const bool is_visible = !strcmp(b.data, text);
    buf_clear(&b);
    for (const unsigned char *c = (const unsigned char *)text; !is_visible && *c; c++)
        if (*c == '\n' || *c == '\t')
            buf_adds(&b, *c == '\n' ? "\\n" : "\\t");
        else if (*c < ' ' || *c > '~')
            buf_printf(&b, "\\%03o", *c);
        else
            buf_printf(&b, "%s%c", *c == '\'' || *c == '\\' ? "\\" : "", *c);
    const char *quoted = is_visible ? put_in_fewest_quotes(a, text) : arena_printf(a, "$'%s'", b.data);
    buf_done(&b);
    return quoted;
}
