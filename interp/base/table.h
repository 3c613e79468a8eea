/* table.h: a hash table for looking up data by its content.
 *
 * A key is a 128-bit hash of the content. Different contents almost certainly have different keys, so the table does not compare contents. */
#ifndef BASE_TABLE_H
#define BASE_TABLE_H

#include <stddef.h>
#include <stdint.h>

struct key {
    uint64_t h[2];
};

struct key key_of(const char *tag);                  /* use a different tag for each kind of content. Only the first 8 bytes of a tag count */
void key_add(struct key *k, uint64_t word);
void key_add_ptr(struct key *k, const void *p);
void key_add_key(struct key *k, struct key other);

struct table;

struct table *table_new(void);
void table_free(struct table *t); /* does not free the data that the pointers refer to */
/* Returns the pointer for a key, or NULL. */
void *table_get(const struct table *t, struct key k);
/* Returns the slot with the pointer for a key. If the key is new, the slot contains NULL. The caller must then store a pointer in the slot before the next call
 * for this table. */
void **table_slot(struct table *t, struct key k);

#endif
