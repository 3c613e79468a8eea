/* err.h: error messages with positions.
 *
 * A function that can fail has the form `bool f(…, T **ret, struct err *err)`. If f returns false, f has added at least one error to err, and
 * callers normally ignore *ret. Functions continue after an error where they can, so that users see several errors at once. Only cmd/ and ui/ print
 * errors. */
#ifndef BASE_ERR_H
#define BASE_ERR_H

#include "base/arena.h"
#include "base/buf.h"

#include <stdint.h>

/* A text that positions refer to, such as the content of a file, an argument of the command line, or the response of a server. */
struct source {
    const char *name; /* the name in messages, such as "site.yaml", "--input" or "standard input" */
    const char *text; /* ends with a NUL */
    size_t len;
    const uint32_t *lines; /* the offset of each line's first byte */
    size_t nlines;
    const char *path; /* for a file of a git commit: its path in the work tree. Otherwise NULL */
};

static inline const char *source_path(const struct source *src) {
    return src->path ? src->path : src->name;
}

/* A position is a part of one line, or a whole source. */
struct mark {
    const struct source *src; /* NULL: no position */
    uint32_t line, col; /* line counts from 1, and line 0 is the whole source. col counts bytes from 1 */
    uint32_t len; /* the number of bytes to underline, at least 1 */
};

/* Advice is a warning for the authors of runbooks and hooks. Only `quorate check` prints advice, because operators cannot act on it. */
enum severity { SEV_ERROR, SEV_WARNING, SEV_ADVICE };

struct diag {
    struct mark mark;
    enum severity severity;
    const char *code;    /* such as "unknown-action". A code never changes, because scripts search for it */
    const char *message; /* has no full stop at the end. Names are in single quotes */
    const char *hint;    /* NULL, or a text after the caret, such as "did you mean 'db.remove'?" */
    const char **notes;  /* lines below the message, such as "while …" and "accepted: …" */
    size_t nnotes;
    struct diag *next;
};

struct err {
    struct arena *arena; /* the messages are allocated from this arena */
    struct diag *first, *last;
    size_t nerrors, nwarnings; /* nwarnings includes advice */
    bool advice; /* false: ignore advice */
    size_t max; /* err keeps the first `max` errors and the first `max` warnings (default 100), and only counts further messages */
};

struct err *err_new(struct arena *a);
/* Adds an error and returns it, so that the caller can add a hint and notes. */
struct diag *err_add(struct err *e, struct mark at, const char *code, const char *fmt, ...) __attribute__((format(printf, 4, 5)));
/* err_add adds a note about a marked character that only looks like a space or a quote. Use this function if the message itself
 * describes that character. */
struct diag *err_add_lookalike(struct err *e, struct mark at, const char *code, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
struct diag *err_warn(struct err *e, struct mark at, const char *code, const char *fmt, ...) __attribute__((format(printf, 4, 5)));
struct diag *err_advise(struct err *e, struct mark at, const char *code, const char *fmt, ...) __attribute__((format(printf, 4, 5)));
/* For a mistake that earlier releases have accepted. It is an error if e takes advice, and otherwise only a warning. */
struct diag *err_mistake(struct err *e, struct mark at, const char *code, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
void diag_hint(struct err *e, struct diag *d, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
void diag_note(struct err *e, struct diag *d, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* If a name is similar to word, sets the hint "did you mean 'x'?". Also adds the note "accepted: a, b, c", which lists at most 12 names. */
void diag_accepted(struct err *e, struct diag *d, const char *word, const char *const *names, size_t n);
/* Like diag_accepted, but the note has all names. */
void diag_keys(struct err *e, struct diag *d, const char *word, const char *const *names, size_t n);
/* Adds a note to each message that was added after `since`. If `since` is NULL, all messages get the note. The note describes what the caller was doing, and
 * begins with "while". */
void err_while(struct err *e, const struct diag *since, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Sorts the messages by source name, line and column. Messages with the same position keep their order. */
void err_sort(struct err *e);
/* Prints "file:line:col: error: message [code]", the line of the source, the caret with the hint, and the notes. Control characters in the line
 * and in messages become visible, so that no text can move the cursor. */
void diag_render(const struct diag *d, struct buf *out);
void err_render(const struct err *e, struct buf *out);

/* Appends s with *** in place of secrets. Control characters, invisible characters and invalid UTF-8 become visible (\x1b, \u202e), and each tab
 * becomes a space. Use this function for text that does not come from quorate. */
void buf_add_visible(struct buf *b, const char *s, size_t len);
/* Like buf_add_visible, but for a text with several lines. Appends at most 100 lines. Each line after the first begins with `indent` spaces and
 * ": ". quorate's own lines never begin with ": ", so readers can recognize the lines that do not come from quorate. */
void buf_add_lines(struct buf *b, const char *s, size_t len, size_t indent);

struct mark mark_none(void);
struct mark mark_whole(const struct source *src);
/* Returns the position of len bytes at offset off. If the line has fewer bytes, the position ends at the end of the line. */
struct mark mark_at(const struct source *src, size_t off, size_t len);
/* Copies name and text. */
struct source *source_new(struct arena *a, const char *name, const char *text, size_t len);
/* Does not copy name and text, which must live as long as the source. len must be below 4 GiB. */
struct source *source_over(struct arena *a, const char *name, const char *text, size_t len);
/* Returns a pointer to the start of a line, or NULL if the source has fewer lines. The first line has the number 1. */
const char *source_line(const struct source *src, uint32_t line);

#endif
