#include "ui/terminal/style.h"

#include "base/err.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

enum { default_width = 80, least_width = 20 };

/* If the output is not a terminal, the environment variable COLUMNS sets the width. */
static size_t width_of(FILE *out) {
    struct winsize size = {0};
    const char *columns = getenv("COLUMNS");
    if (isatty(fileno(out)))
        return ioctl(fileno(out), TIOCGWINSZ, &size) ? 0 : size.ws_col;
    return columns && strspn(columns, "0123456789") == strlen(columns) && strlen(columns) < 5 ? strtoul(columns, NULL, 10) : 0;
}

size_t style_width(struct style s) {
    return !s.width ? default_width : s.width < least_width ? least_width : s.width;
}

struct style style_for(FILE *out, const char *mode) {
    const char *none = getenv("NO_COLOR"), *term = getenv("TERM");
    const bool wanted = isatty(fileno(out)) && !(none && *none) && term && strcmp(term, "dumb");
    return (struct style){.color = mode && !strcmp(mode, "always") ? true : mode && !strcmp(mode, "never") ? false : wanted, .width = width_of(out)};
}

size_t style_columns(const char *s, size_t len) {
    size_t n = 0;
    for (size_t i = 0; i < len; i++)
        n += ((unsigned char)s[i] & 0xc0) != 0x80;
    return n;
}

const char *const style_codes[] = {"", "\x1b[32m", "\x1b[31m", "\x1b[33m", "\x1b[2m", "\x1b[1m", "\x1b[0m", NULL};
enum { look_end = LOOK_BOLD + 1 };

static void add(struct buf *b, struct style s, enum look look, const char *text) {
    const bool on = s.color && look != LOOK_PLAIN;
    if (on)
        buf_adds(b, style_codes[look]);
    buf_adds(b, text);
    if (on)
        buf_adds(b, style_codes[look_end]);
}

void style_add_lines(struct buf *b, struct style s, enum look look, const char *text, size_t indent) {
    struct buf seen = BUF_INIT;
    buf_add_lines(&seen, text, strlen(text), indent);
    add(b, s, look, seen.data);
    buf_done(&seen);
}

size_t style_add(struct buf *b, struct style s, enum look look, const char *text, size_t width) {
    struct buf seen = BUF_INIT;
    buf_add_visible(&seen, text, strlen(text));
    add(b, s, look, seen.data);
    const size_t n = style_columns(seen.data, seen.len);
    if (n < width)
        buf_addrep(b, ' ', width - n);
    buf_done(&seen);
    return n;
}
