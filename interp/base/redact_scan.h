/* redact_scan.h: the Aho-Corasick automaton of redact.h, and the decoders for escapes and hex dumps. The automaton finds all patterns in one pass
 * over a text. */
#ifndef BASE_REDACT_SCAN_H
#define BASE_REDACT_SCAN_H

#include <stddef.h>
#include <stdint.h>

struct redact_node {
    uint32_t child, sibling; /* the first child and the next sibling in the trie; 0: none */
    uint32_t fail;           /* the failure link: the longest proper suffix of this node's text that is in the trie */
    uint32_t term;           /* the output link: the longest pattern that is a suffix of this node's text, or 0 */
    uint32_t depth;
    unsigned char byte, edges;
    bool ends;               /* this node's text is a pattern */
};

/* Values of redact_node.edges. The character before or after a base64 pattern can also contain bits of the secret. */
enum { REDACT_LEFT = 1, REDACT_RIGHT = 2 };

/* Node 0 is the root. The caller owns the memory. */
struct redact_trie {
    struct redact_node *nodes;
    size_t n, cap;
    uint32_t first[256];     /* children of the root, by byte */
};

struct redact_span {
    size_t from, to;
};
/* Positions in the original text. The spans of one scan are in ascending order and do not touch. */
struct redact_spans {
    struct redact_span *v;
    size_t n, cap;
};

/* A text, or the result of decoding its escapes or dumps. */
struct redact_view {
    const char *text;
    const size_t *pos; /* the original positions of all bytes and of the end of `text`. NULL: `text` is the original text */
    size_t len;
    bool gaps;         /* whether `text` omits bytes of the original text, such as the spaces of a hex dump */
};

/* Adds a pattern of at least one byte. The caller must ensure that cap - n >= len. */
void redact_trie_add(struct redact_trie *t, const char *pattern, size_t len, unsigned edges);
/* Must be called after the last redact_trie_add and before redact_scan. */
void redact_trie_link(struct redact_trie *t);
/* Adds the positions of all patterns to spans. Returns how many bytes at the end of the view could be the beginning of a pattern. */
size_t redact_scan(const struct redact_trie *t, const struct redact_view *view, struct redact_spans *spans);

/* Whether c is in one of the two base64 alphabets. Padding (=) does not count. */
bool redact_in_base64(char c);

enum redact_escape { REDACT_PERCENT, REDACT_PLUS, REDACT_BACKSLASH, REDACT_ENTITY, REDACT_ESCAPES };
/* Returns the first character of this kind of escape. */
char redact_escape_char(enum redact_escape e);
/* Decodes the escapes of one kind. Stores the decoded text in `text`, and the position of each byte in the original in `pos`. text needs room for
 * from->len bytes, and pos for from->len + 1 entries. Returns the length of the decoded text. */
size_t redact_decode(enum redact_escape e, const struct redact_view *from, char *text, size_t *pos);

/* A dump consists of groups of hex digits. The groups are separated by one or two spaces or colons, as in the output of xxd(1), od(1), hexdump(1) and
 * `openssl x509 -text`. */
struct redact_dump {
    size_t from, to, digits;
    bool open; /* the dump reaches the end of the text and may continue in the next piece */
};
/* Finds the next dump after d->to. A dump has at least two groups and at least `least` digits. If `open` is true, also finds a shorter dump at the end of the
 * text. Returns false if there is no further dump. */
bool redact_dump_next(const char *text, size_t len, size_t least, bool open, struct redact_dump *d);
/* Stores the digits of a dump in `digits`, and their positions in `pos`. digits needs room for d->digits bytes, and pos for d->digits + 1
 * entries. */
void redact_dump_read(const char *text, const struct redact_dump *d, char *digits, size_t *pos);

#endif
