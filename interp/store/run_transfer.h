/* run_transfer.h: copies a run from one journal to another through a file of JSON Lines. The file has these lines:
 *
 *   {"type":"export","format":"1.0","run":"ID","records":N}
 *   … N records as they are in the journal …
 *   {"type":"end","sha256":"…"}           the SHA-256 of all bytes before this line
 *
 * The same run ID and records always produce exactly the same file. A file of a later version 1.x can have more fields in its first line. transfer_parse
 * rejects files of other major versions. */
#ifndef STORE_RUN_TRANSFER_H
#define STORE_RUN_TRANSFER_H

#include "base/buf.h"
#include "store/store.h"

#define MOVE_FORMAT "1.0"

struct moved {
    const char *run_id;
    const char **records; /* one line for each record */
    size_t n;
    char digest[65];      /* SHA-256 of the records with their newlines. A copy of the run in another journal has the same digest */
};

void transfer_print(const char *run_id, const char *const *records, size_t n, struct buf *out);
/* Reads an exported run. Verifies the checksum, and checks that each record is a JSON map. Does not check the fields of the records. */
bool transfer_parse(struct arena *a, const struct source *src, struct moved *ret, struct err *err);
void transfer_digest(const char *const *records, size_t n, char ret_hex[65]);

#endif
