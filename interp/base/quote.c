#include "base/quote.h"

#include "base/err.h"
#include "base/redact.h"

#include <string.h>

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
    const char *quoted = is_visible ? arena_shell_word(a, text) : arena_printf(a, "$'%s'", b.data);
    buf_done(&b);
    return quoted;
}
