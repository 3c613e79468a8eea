/* redact.h: all secrets of this process, and the function that removes them from a text.
 *
 * quorate recognizes a secret by its value. Code that gets a secret (an input, a credential, a token from a server) must register the secret once with
 * redact_add. Before quorate prints or records a text, redact_text masks these forms of each secret:
 *   - the value itself, also with quotes escaped as in shell commands and YAML, and with U+FFFD in place of invalid UTF-8
 *   - its base64 form in both alphabets and at all three offsets, also if the value was inside a JSON text before the encoding
 *   - its hexadecimal digits
 *   - each form above after one or two of these encodings: URL encoding, backslash escapes (JSON, C, the shell, quorate's own \x0a) and XML
 *     character references
 *   - its hexadecimal digits in groups, as in a hex dump
 * Logs arrive line by line. So if a secret has several lines, each line with at least 8 bytes is masked, too. The BEGIN and END lines of PEM files are
 * not masked.
 *
 * Cost: an Aho-Corasick automaton reads each byte of a text once. If the text contains escapes or hex dumps, the automaton also reads the decoded text. The
 * automaton makes one pass for each kind of escape, for each pair of nested kinds, and for each dump.
 *
 * The table of secrets is global. If there were several tables, one table could lack a secret, and quorate would print this secret. No lock protects the
 * table, so only the thread of the event loop may use it. quorate asks the kernel to keep the secrets out of swap space (mlock(2)) and out of core dumps
 * (madvise(2)). redact_wipe overwrites the memory that contains the secrets. */
#ifndef BASE_REDACT_H
#define BASE_REDACT_H

#include "base/arena.h"
#include "base/buf.h"

enum {
    REDACT_MIN = 4,         /* in bytes. Masking a shorter value would hide much of the log */
    REDACT_MAX = 32 << 10,  /* maximum size of one secret in bytes */
    REDACT_ALL = 128 << 10, /* maximum size of all secrets in bytes */
};

/* Registers a secret. A second call with the same value has no effect. If quorate cannot mask the secret, returns false and stores the reason in *ret_why. The
 * reason is a static string. The caller must not use a secret that cannot be masked. */
bool redact_add(const char *secret, size_t len, const char **ret_why);
/* Like redact_add, but for secrets from hooks. Rejects values with fewer than 8 bytes, because short values could be ordinary words. Limits the number and the
 * total size of secrets from hooks, so that hooks cannot mask the whole log. */
bool redact_add_limited(const char *secret, size_t len, const char **ret_why);
/* Registers the password in a URL as a secret. quorate rejects URLs with a password, but the error message quotes the URL. */
void redact_url(const char *url);
/* Whether any secret is registered. If no secret is registered, callers need not copy their text. */
bool redact_any(void);
/* Whether the text contains a secret. */
bool redact_found(const char *text, size_t len);
/* Appends the text with *** in place of each secret. Adjacent secrets become one ***. */
void redact_text(const char *text, size_t len, struct buf *out);
/* Returns a copy of the text with masked secrets, or `text` itself if it contains no secret. */
const char *redact_str(struct arena *a, const char *text);
/* This function is for callers that process a stream in pieces. A secret may begin at the end of text and continue in the next piece. Returns how many bytes at
 * the end of text may belong to this secret. The caller must put these bytes before the next piece, or drop them. Even with adjacent secrets, the result is at
 * most 6 * redact_longest() + 16. */
size_t redact_tail(const char *text, size_t len);
/* Appends the next piece of a stream until b has b->max bytes. When b is full, further calls append nothing. If the stream is too long for b, this function
 * never truncates the stream in the middle of a secret. */
void redact_keep(struct buf *b, const char *text, size_t len);
/* The length in bytes of the longest form of any secret, without escapes. */
size_t redact_longest(void);
/* Overwrites and removes all secrets. Used at the end of the process and in tests. */
void redact_wipe(void);

#endif
