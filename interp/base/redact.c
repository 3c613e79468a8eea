#define _GNU_SOURCE /* mlock2 */
#include "base/redact.h"

#include "base/redact_scan.h"
#include "base/utf8.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum { max_secrets = 4096, line_min = 8, window = 16 }; /* every escape is shorter than `window` bytes */
enum { limited_min = 8, limited_secrets = 1024, limited_bytes = 32 << 10 };

struct secret {
    uint32_t at, len;
    bool is_line; /* this entry is one line of a longer secret. quorate does not mask the hexadecimal, base64 and quoted forms of a line */
};

static struct {
    char *bytes; /* REDACT_ALL bytes */
    size_t used;
    struct secret *list;
    size_t n;
    struct redact_trie trie;
    size_t trie_size; /* the size of the trie's nodes in bytes, or 0 if the trie must be built first */
    size_t longest;   /* the length of the longest form in bytes */
    size_t shortest;  /* the length in bytes of the shortest secret, not counting entries with is_line */
    bool spaces;      /* whether a secret contains a space, which HTML forms write as + (https://url.spec.whatwg.org/#urlencoded-serializing) */
    size_t nlimited, limited_used; /* the secrets and bytes that count towards the limits of hooks */
} all;

/* ---- memory that is neither swapped out nor dumped ---- */

static void *locked_new(size_t size) {
    void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (p == MAP_FAILED)
        mem_none();
    (void)mlock2(p, size, MLOCK_ONFAULT); /* fails if size exceeds RLIMIT_MEMLOCK, see mlock(2). The memory then stays unlocked */
    (void)madvise(p, size, MADV_DONTDUMP);
    return p;
}

static void locked_free(void *p, size_t size) {
    if (!p)
        return;
    explicit_bzero(p, size);
    munmap(p, size);
}

/* ---- the forms of a secret ---- */

static void add(const char *form, size_t len, unsigned edges) {
    redact_trie_add(&all.trie, form, len, edges);
    if (len > all.longest)
        all.longest = len;
}

static void add_hex(const char *s, size_t len, char *room) {
    static const char *const digits[] = {"0123456789abcdef", "0123456789ABCDEF"};
    for (int k = 0; k < 2; k++) {
        for (size_t i = 0; i < len; i++) {
            room[2 * i] = digits[k][(unsigned char)s[i] >> 4];
            room[2 * i + 1] = digits[k][(unsigned char)s[i] & 15];
        }
        add(room, 2 * len, 0);
    }
}

/* Adds the base64 form, but only the characters that do not depend on the bytes around the secret. `before` is the number of bytes that precede the
 * secret in the secret's first group of three bytes. */
static void add_base64(const char *s, size_t len, char *room) {
    static const char *const alphabets[] = {"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
                                            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"};
    static const size_t shared[] = {0, 2, 3};
    for (int k = 0; k < 2; k++)
        for (size_t before = 0; before < 3; before++) {
            const size_t end = (before + len) * 8 / 6;
            size_t n = 0;
            for (size_t i = shared[before]; i < end; i++) {
                const size_t bit = i * 6 - before * 8, byte = bit / 8;
                const unsigned pair = (unsigned)(unsigned char)s[byte] << 8 | (byte + 1 < len ? (unsigned char)s[byte + 1] : 0);
                room[n++] = alphabets[k][pair >> (10 - bit % 8) & 63];
            }
            add(room, n, REDACT_RIGHT | (before ? REDACT_LEFT : 0));
        }
}

/* Adds a copy of the secret that has `with` in place of each `what`. This form occurs if a program escapes the quotes in the secret. */
static void add_replaced(const char *s, size_t len, char what, const char *with, char *room) {
    size_t n = 0;
    for (size_t i = 0; i < len; i++)
        if (s[i] == what) {
            for (const char *w = with; *w; w++)
                room[n++] = *w;
        } else {
            room[n++] = s[i];
        }
    add(room, n, 0);
}

/* Stores the secret in out with the escapes of a JSON string, and returns the length. Some clients encode JSON as base64, for example in the
 * header X-Registry-Auth (https://docs.docker.com/engine/api/v1.41/#section/Authentication). With `go`, <, > and & become \u003c, \u003e and \u0026, as
 * in Go's json.Marshal (https://pkg.go.dev/encoding/json#Marshal). */
static size_t in_json(const char *s, size_t len, bool go, char *out) {
    static const char special[] = "\"\\\n\r\t", letters[] = "\"\\nrt";
    size_t n = 0;
    for (size_t i = 0; i < len; i++) {
        const unsigned char c = (unsigned char)s[i];
        const char *p = memchr(special, c, sizeof special - 1);
        if (p) {
            out[n++] = '\\';
            out[n++] = letters[p - special];
        } else if (c < ' ' || (go && (c == '<' || c == '>' || c == '&'))) {
            n += (size_t)snprintf(out + n, sizeof "\\u0000", "\\u%04x", c);
        } else {
            out[n++] = (char)c;
        }
    }
    return n;
}

static void add_base64_of_json(const char *s, size_t len, char *room) {
    char *json = room + 9 * len; /* `room` begins with the base64 form. The JSON needs at most 6 * len bytes, and its base64 form 8 * len bytes */
    for (int go = 0; go < 2; go++) {
        const size_t n = in_json(s, len, go, json);
        if (n != len)
            add_base64(json, n, room);
    }
}

/* Adds the secret with U+FFFD in place of each byte that is not valid UTF-8. json_print and Go's json.Marshal
 * (https://pkg.go.dev/encoding/json#Marshal) replace invalid bytes in this way. */
static void add_valid(const char *s, size_t len, char *room) {
    size_t n = 0;
    for (size_t i = 0; i < len;) {
        uint32_t c;
        const size_t k = utf8_decode(s + i, len - i, &c);
        memcpy(room + n, k ? s + i : "\xef\xbf\xbd", k ? k : 3);
        n += k ? k : 3;
        i += k ? k : 1;
    }
    if (n != len)
        add(room, n, 0);
}

/* Returns the maximum number of trie nodes that the forms of one secret need. */
static size_t nodes_for(const struct secret *x) {
    size_t escaped = 0; /* the number of characters that JSON escapes. Each escape adds at most five characters */
    for (size_t i = 0; i < x->len; i++) {
        const unsigned char c = (unsigned char)all.bytes[x->at + i];
        escaped += c < ' ' || strchr("\"\\<>&", c);
    }
    return x->is_line ? x->len : 40 * (size_t)x->len + (escaped ? 16 * (x->len + 5 * escaped + 2) : 0);
}

static void build(void) {
    size_t nodes = 1;
    for (size_t i = 0; i < all.n; i++)
        nodes += nodes_for(&all.list[i]);
    all.trie_size = nodes * sizeof *all.trie.nodes;
    all.trie = (struct redact_trie){.nodes = locked_new(all.trie_size), .n = 1, .cap = nodes};
    const size_t room_size = 16 * REDACT_MAX;
    char *room = mem_alloc(room_size);
    all.shortest = REDACT_MAX;
    for (size_t i = 0; i < all.n; i++) {
        const char *s = all.bytes + all.list[i].at;
        const size_t len = all.list[i].len;
        add(s, len, 0);
        all.spaces |= memchr(s, ' ', len) != NULL;
        if (all.list[i].is_line)
            continue;
        if (len < all.shortest)
            all.shortest = len;
        add_hex(s, len, room);
        add_base64(s, len, room);
        add_base64_of_json(s, len, room);
        add_valid(s, len, room);
        if (memchr(s, '\'', len)) {
            static const char *const forms[] = {"'\\''", "'\"'\"'", "''"};
            for (size_t k = 0; k < sizeof forms / sizeof *forms; k++)
                add_replaced(s, len, '\'', forms[k], room);
        }
    }
    redact_trie_link(&all.trie);
    explicit_bzero(room, room_size);
    free(room);
}

/* ---- the registered secrets ---- */

static struct secret *find(const char *s, size_t len) {
    for (size_t i = 0; i < all.n; i++)
        if (all.list[i].len == len && !memcmp(all.bytes + all.list[i].at, s, len))
            return &all.list[i];
    return NULL;
}

/* Frees the trie after the list of secrets has changed. The next search builds a new trie. */
static void forget_trie(void) {
    locked_free(all.trie.nodes, all.trie_size);
    all.trie.nodes = NULL;
    all.trie_size = 0;
}

static bool keep(const char *s, size_t len, bool is_line) {
    struct secret *known = find(s, len);
    if (known && known->is_line && !is_line) { /* from now on, the encoded forms of this secret are masked, too */
        known->is_line = false;
        forget_trie();
    }
    if (known)
        return true;
    if (all.n == max_secrets || len > REDACT_ALL - all.used)
        return false;
    if (!all.bytes) {
        all.bytes = locked_new(REDACT_ALL);
        all.list = mem_alloc(max_secrets * sizeof *all.list);
    }
    memcpy(all.bytes + all.used, s, len);
    all.list[all.n++] = (struct secret){.at = (uint32_t)all.used, .len = (uint32_t)len, .is_line = is_line};
    all.used += len;
    forget_trie();
    return true;
}

static bool is_space(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static void trim(const char **s, size_t *len) {
    while (*len && is_space((*s)[*len - 1]))
        --*len;
    for (; *len && is_space(**s); ++*s)
        --*len;
}

static bool keep_lines(const char *s, size_t len) {
    bool ok = true;
    for (const char *end = s + len; ok && s < end;) {
        const char *nl = memchr(s, '\n', (size_t)(end - s)), *line = s;
        size_t n = (size_t)((nl ? nl : end) - s);
        s += n + (nl != NULL);
        trim(&line, &n);
        if (n >= line_min && (n < 5 || memcmp(line, "-----", 5))) /* the BEGIN and END lines of a PEM file (RFC 7468) are not secret */
            ok = keep(line, n, true);
    }
    return ok;
}

bool redact_add(const char *secret, size_t len, const char **ret_why) {
    trim(&secret, &len); /* programs can remove the spaces around a value */
    *ret_why = len < REDACT_MIN   ? "a secret must have at least 4 bytes, because hiding a shorter secret would hide much of the log"
               : len > REDACT_MAX ? "a secret can have at most 32 KiB"
                                  : NULL;
    if (!*ret_why && (!keep(secret, len, false) || (memchr(secret, '\n', len) && !keep_lines(secret, len))))
        *ret_why = "quorate can hide at most 4096 secrets, with 128 KiB in total. If a secret has several lines, each line counts, too";
    return !*ret_why;
}

bool redact_add_limited(const char *secret, size_t len, const char **ret_why) {
    const size_t n = all.n, used = all.used;
    trim(&secret, &len);
    *ret_why = len < limited_min ? "a hook's secret must have at least 8 bytes, because a shorter secret could be an ordinary word in the log"
               : all.nlimited >= limited_secrets || (memchr(secret, '\n', len) ? 2 : 1) * len > limited_bytes - all.limited_used
                   ? "hooks can hide at most 1024 secrets, with 32 KiB in total. If a secret has several lines, each line counts, too"
                   : NULL;
    if (*ret_why)
        return false; /* also reject a value that is registered already. Otherwise, hooks could find secrets by guessing */
    const bool ok = redact_add(secret, len, ret_why);
    /* A value counts towards the limit even if it is registered already. Otherwise, a hook could use the remaining limit to test a guessed secret. */
    all.nlimited += all.n > n ? all.n - n : 1;
    all.limited_used += all.used > used ? all.used - used : len;
    return ok;
}

void redact_url(const char *url) {
    const char *host = strstr(url, "://"), *at = host ? strrchr(host, '@') : NULL;
    const char *colon = at ? memchr(host + 3, ':', (size_t)(at - host - 3)) : NULL, *why;
    if (colon)
        (void)redact_add(colon + 1, (size_t)(at - colon - 1), &why);
}

bool redact_any(void) {
    return all.n > 0;
}

size_t redact_longest(void) {
    if (all.n && !all.trie_size)
        build();
    return all.longest;
}

void redact_wipe(void) {
    locked_free(all.bytes, REDACT_ALL);
    locked_free(all.trie.nodes, all.trie_size);
    free(all.list);
    memset(&all, 0, sizeof all);
}

/* ---- texts ---- */

/* The result of scanning a text and its decoded forms. */
struct reading {
    struct redact_spans spans;
    bool tails;  /* whether the caller needs `tail` */
    size_t tail; /* the text from this position on could be the beginning of a secret */
};

static size_t orig(const struct redact_view *w, size_t i) {
    return w->pos ? w->pos[i] : i;
}

/* The text may continue in the next piece, so escapes at its end may be incomplete. Returns the length of the text before these escapes. */
static size_t whole_escapes(const struct redact_view *w, enum redact_escape e) {
    for (size_t i = w->len > window ? w->len - window : 0; i < w->len; i++)
        if (w->text[i] == redact_escape_char(e) || (e == REDACT_PLUS && w->text[i] == '%'))
            return i;
    return w->len;
}

static void see(struct reading *r, const struct redact_view *w) {
    const size_t depth = redact_scan(&all.trie, w, &r->spans), at = orig(w, w->len - depth);
    if (at < r->tail)
        r->tail = at;
}

static void read_escapes(struct reading *r, const struct redact_view *w, int depth);

static void read_escaped(struct reading *r, const struct redact_view *w, enum redact_escape e, int depth) {
    if (!memchr(w->text, redact_escape_char(e), w->len))
        return;
    struct redact_view from = *w;
    if (r->tails)
        from.len = whole_escapes(w, e);
    char *text = mem_alloc(from.len + 1);
    size_t *pos = mem_alloc((from.len + 1) * sizeof *pos);
    const struct redact_view view = {.text = text, .pos = pos, .len = redact_decode(e, &from, text, pos)};
    see(r, &view);
    if (depth > 1)
        read_escapes(r, &view, depth - 1);
    explicit_bzero(text, from.len);
    free(text);
    free(pos);
}

/* Escapes can be nested, such as JSON in a URL. */
static void read_escapes(struct reading *r, const struct redact_view *w, int depth) {
    for (int e = 0; e < REDACT_ESCAPES; e++)
        if (e != REDACT_PLUS || all.spaces)
            read_escaped(r, w, (enum redact_escape)e, depth);
}

static void read_dumps(struct reading *r, const char *text, size_t len) {
    for (struct redact_dump d = {0}; redact_dump_next(text, len, 2 * all.shortest, r->tails, &d);) {
        char *digits = mem_alloc(d.digits);
        size_t *pos = mem_alloc((d.digits + 1) * sizeof *pos);
        const size_t tail = r->tail;
        redact_dump_read(text, &d, digits, pos);
        see(r, &(struct redact_view){.text = digits, .pos = pos, .len = d.digits, .gaps = true});
        if (!d.open)
            r->tail = tail;
        explicit_bzero(digits, d.digits);
        free(digits);
        free(pos);
    }
}

static void read_text(struct reading *r, const char *text, size_t len) {
    if (!all.trie_size)
        build();
    const struct redact_view view = {.text = text, .len = len};
    see(r, &view);
    read_escapes(r, &view, 2);
    read_dumps(r, text, len);
}

static int by_from(const void *a, const void *b) {
    const struct redact_span *x = a, *y = b;
    return x->from < y->from ? -1 : x->from > y->from;
}

bool redact_found(const char *text, size_t len) {
    struct reading r = {.tail = len};
    if (!all.n || len < REDACT_MIN)
        return false;
    read_text(&r, text, len);
    free(r.spans.v);
    return r.spans.n > 0;
}

void redact_text(const char *text, size_t len, struct buf *out) {
    struct reading r = {.tail = len};
    if (all.n && len >= REDACT_MIN)
        read_text(&r, text, len);
    if (r.spans.n)
        qsort(r.spans.v, r.spans.n, sizeof *r.spans.v, by_from);
    size_t at = 0;
    for (size_t i = 0; i < r.spans.n; i++) {
        const struct redact_span *s = &r.spans.v[i];
        if (i == 0 || s->from > at) { /* adjacent secrets become one *** */
            buf_add(out, text + at, s->from - at);
            buf_adds(out, "***");
        }
        if (s->to > at)
            at = s->to;
    }
    buf_add(out, text + at, len - at);
    free(r.spans.v);
}

const char *redact_str(struct arena *a, const char *text) {
    const size_t len = strlen(text);
    if (!redact_found(text, len))
        return text;
    struct buf b = BUF_INIT;
    redact_text(text, len, &b);
    const char *s = arena_strndup(a, b.data, b.len);
    buf_done(&b);
    return s;
}

size_t redact_tail(const char *text, size_t len) {
    struct reading r = {.tails = true, .tail = len};
    if (!all.n || !len)
        return 0;
    read_text(&r, text, len);
    size_t at = r.tail;
    if (at && redact_in_base64(text[at - 1]))
        at--; /* in base64, the last character before the tail can contain bits of a secret in the tail */
    const size_t most = 6 * all.longest + window, since = len > most ? len - most : 0; /* limits the tail, because adjacent secrets could fill the whole text */
    for (bool again = true; again;) {
        again = false;
        for (size_t i = 0; i < r.spans.n; i++) { /* if a secret overlaps the tail or reaches the end of the text, the tail must include the whole secret */
            const struct redact_span *s = &r.spans.v[i];
            if (s->from >= at || s->from < since || (s->to <= at && s->to < len))
                continue;
            at = s->from;
            again = true;
        }
    }
    free(r.spans.v);
    return len - at;
}

void redact_keep(struct buf *b, const char *text, size_t len) {
    const size_t room = b->max - b->len;
    if (b->over || len <= room) {
        buf_add(b, text, len);
        return;
    }
    buf_add(b, text, room);
    b->len -= redact_tail(b->data, b->len);
    if (b->cap)
        b->data[b->len] = 0;
    b->over = true;
}
