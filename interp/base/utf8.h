/* utf8.h: reads UTF-8, one character at a time. */
#ifndef BASE_UTF8_H
#define BASE_UTF8_H

#include "base/buf.h"

#include <stddef.h>
#include <stdint.h>

/* Returns the length in bytes of the character at s (len > 0) and stores its code point. Returns 0 if the bytes are not valid UTF-8. Overlong forms, surrogates
 * and incomplete characters are not valid. */
size_t utf8_decode(const char *s, size_t len, uint32_t *ret);

/* Stores the character c as UTF-8, without a NUL byte at the end, and returns its length in bytes. */
size_t utf8_encode(uint32_t c, char ret[4]);

/* If the text is UTF-16, appends it as UTF-8 to out and returns true. quorate treats a text as UTF-16 if it begins with a byte order mark, or with two ASCII
 * characters in UTF-16. YAML requires only one ASCII character (https://yaml.org/spec/1.2.2/#52-character-encodings). quorate requires two, because other files
 * can also begin with one ASCII character and a zero byte. Returns false and appends nothing if the text has another encoding or is damaged. */
bool utf8_from_utf16(const char *s, size_t len, struct buf *out);

/* Some characters look like a space or a quote, but YAML and Lua do not treat them as spaces or quotes. If c is one of these characters, returns its name, such
 * as "a non-breaking space (U+00A0)". Returns NULL for other characters. *ret_use is the character to use instead. Users can paste these characters by
 * accident, for example from a web page. */
const char *utf8_lookalike(uint32_t c, const char **ret_use);
bool utf8_is_quote(uint32_t c); /* whether c is a typographic quote */

/* Whether the character c at s must be escaped in text that does not come from quorate. quorate escapes characters that move the cursor, end a line,
 * change the writing direction or are invisible. It does not escape U+FE0F, because emoji contain this character (Unicode Technical Standard #51). quorate also
 * escapes "##[", because the runner of GitHub Actions reads these characters as a command anywhere in a line (TryParse in
 * https://github.com/actions/runner/blob/main/src/Runner.Common/ActionCommand.cs). */
bool utf8_hidden(const char *s, size_t len, uint32_t c);
/* Returns the length of the beginning of s that is ASCII and needs no escape, neither on a screen nor in JSON. */
size_t utf8_plain_len(const char *s, size_t len);

#endif
