#include "io/ssh/wire.h"

#include <arpa/inet.h>
#include <string.h>

void wire_add_number(struct buf *b, uint32_t n) {
    const uint32_t wire = htonl(n);
    buf_add(b, &wire, sizeof wire);
}

void wire_add_text(struct buf *b, const char *s) {
    wire_add_number(b, (uint32_t)strlen(s));
    buf_adds(b, s);
}

struct wire_reader wire_read_bytes(struct wire_reader *r, size_t len) {
    const struct wire_reader part = {r->at, len < r->len ? len : r->len};
    r->at += part.len;
    r->len -= part.len;
    return part;
}

uint32_t wire_read_number(struct wire_reader *r, size_t size) {
    const struct wire_reader part = wire_read_bytes(r, size);
    uint32_t n = 0;
    for (size_t i = 0; i < part.len; i++)
        n = n << 8 | (unsigned char)part.at[i];
    return n;
}

struct wire_reader wire_read_text(struct wire_reader *r) {
    return wire_read_bytes(r, wire_read_number(r, 4));
}

bool wire_is_text(struct wire_reader r, const char *text) {
    return r.len == strlen(text) && !memcmp(r.at, text, r.len);
}

size_t wire_queue_len(const struct wire_queue *q) {
    return q->buf.len - q->done;
}

void wire_queue_consume(struct wire_queue *q, size_t len) {
    explicit_bzero(q->buf.data + q->done, len); /* a request can have secrets */
    q->done += len;
    if (!q->done || q->done < wire_queue_len(q))
        return;
    q->buf.len -= q->done;
    memcpy(q->buf.data, q->buf.data + q->done, q->buf.len);
    explicit_bzero(q->buf.data + q->done, q->buf.len);
    q->done = 0;
}
