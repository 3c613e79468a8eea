#include "ui/terminal/out.h"

#include "base/redact.h"
#include "ui/terminal/block.h"
#include "ui/terminal/style.h"
#include "value/json.h"
#include "value/redacted.h"

#include <ctype.h>
#include <string.h>

void out_record(FILE *to, const char *json, size_t len) {
    fwrite(json, 1, len, to);
}

/* Returns the length of the escape sequence at s if it is one of style_codes, or else 0. */
static size_t our_escape(const char *s, size_t len) {
    for (const char *const *code = style_codes; *code; code++) {
        const size_t n = strlen(*code);
        if (n && n <= len && !memcmp(s, *code, n))
            return n;
    }
    return 0;
}

/* The state of the current line of standard output and of standard error. */
static struct log_line {
    bool is_guarded, has_text;
} log_lines[2] = {{.is_guarded = false}, {.is_guarded = true}};

void out_guard_stdout(void) {
    log_lines[0].is_guarded = true;
}

/* Puts a backslash before each text that a CI runner would carry out as a command. GitHub's runner reads ::NAME after any white
 * space at the beginning of a line (src/Runner.Common/ActionCommand.cs in https://github.com/actions/runner). Each non-ASCII
 * character could be white space. buf_add_visible has already broken the commands that can stand anywhere in a line. s must end
 * with a NUL. */
static void write_guarded(FILE *to, struct log_line *line, const char *s, size_t len) {
    size_t start = 0;
    for (size_t i = 0; i < len; i++) {
        if (!line->has_text && s[i] == ':' && s[i + 1] == ':' && !isdigit((unsigned char)s[i + 2])) { /* ::1 is an address */
            out_record(to, s + start, i - start);
            out_record(to, "\\", 1);
            start = i;
        }
        line->has_text = s[i] != '\n' && (line->has_text || (s[i] != ' ' && (unsigned char)s[i] < 0x80));
    }
    out_record(to, s + start, len - start);
}

/* Makes all control characters visible, except quorate's own color codes. If `lines` is set, also keeps line ends. Callers already escape text from other
 * programs, so this function is a second safeguard. */
static void add(FILE *to, const char *text, size_t len, bool lines) {
    block_hide();
    struct buf masked = BUF_INIT, b = BUF_INIT;
    redact_text(text, len, &masked);
    for (size_t i = 0, start = 0; i <= masked.len; i++) {
        const char *s = masked.data + i;
        const size_t ours = i < masked.len && *s == '\x1b' ? our_escape(s, masked.len - i) : 0;
        if (i < masked.len && (*s != '\n' || !lines) && !ours)
            continue;
        buf_add_visible(&b, masked.data + start, i - start);
        if (i < masked.len)
            buf_add(&b, s, ours ? ours : 1);
        i += ours ? ours - 1 : 0;
        start = i + 1;
    }
    struct log_line *line = to == stdout ? &log_lines[0] : to == stderr ? &log_lines[1] : NULL;
    if (line && line->is_guarded)
        write_guarded(to, line, b.data, b.len);
    else
        out_record(to, b.data, b.len);
    buf_done(&masked);
    buf_done(&b);
}

void out_add(FILE *to, const char *text, size_t len) {
    add(to, text, len, true);
}

void out_adds(FILE *to, const char *text) {
    out_add(to, text, strlen(text));
}

void out_buf(FILE *to, const struct buf *b) {
    out_add(to, b->data, b->len);
}

void out_printf(FILE *to, const char *fmt, ...) {
    struct buf b = BUF_INIT;
    va_list ap;
    va_start(ap, fmt);
    buf_vprintf(&b, fmt, ap);
    va_end(ap);
    size_t before = strspn(fmt, "\n"), after = 0; /* line ends at the beginning and the end of fmt */
    for (size_t n = strlen(fmt); after < n - before && fmt[n - after - 1] == '\n';)
        after++;
    out_add(to, b.data, before);
    add(to, b.data + before, b.len - before - after, false);
    out_add(to, b.data + b.len - after, after);
    buf_done(&b);
}

void out_json(FILE *to, const struct val *v, unsigned flags) {
    struct arena *a = arena_new();
    struct buf b = BUF_INIT;
    json_print(redacted(a, v), flags, &b);
    buf_addc(&b, '\n');
    out_record(to, b.data, b.len);
    buf_done(&b);
    arena_free(a);
}
