/* wire.h: the numbers and texts in the messages of ssh (RFC 4251, section 5), and the bytes that wait for a socket. */
#ifndef IO_SSH_WIRE_H
#define IO_SSH_WIRE_H

#include "base/buf.h"

#include <stdint.h>

void wire_add_number(struct buf *b, uint32_t n);
void wire_add_text(struct buf *b, const char *s);

/* A message that is too short gives zeros and empty texts. */
struct wire_reader {
    const char *at;
    size_t len;
};

struct wire_reader wire_read_bytes(struct wire_reader *r, size_t len);
uint32_t wire_read_number(struct wire_reader *r, size_t size);
struct wire_reader wire_read_text(struct wire_reader *r);
bool wire_is_text(struct wire_reader r, const char *text);

struct wire_queue {
    struct buf buf;
    size_t done; /* the bytes at the beginning of buf that are used */
};

size_t wire_queue_len(const struct wire_queue *q);
void wire_queue_consume(struct wire_queue *q, size_t len);

#endif
