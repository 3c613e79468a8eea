/* table.h: a hash table that finds data by its content.
 *
 * A key is a 128-bit hash of the content. Different contents almost certainly have different keys, so the table does not compare contents. */
#ifndef BASE_TABLE_H
#define BASE_TABLE_H

#include <stddef.h>
#include <stdint.h>

struct key {
    uint64_t h[2];
};

struct key key_of(const char *tag);                  /* each kind of content has its own tag, so the keys differ. Only the first 8 bytes of a tag count */
void key_add(struct key *k, uint64_t word);
void key_add_ptr(struct key *k, const void *p);
void key_add_key(struct key *k, struct key other);

struct table;

struct table *table_new(void);
void table_free(struct table *t); /* does not free the data that the pointers refer to */
/* Returns the pointer for a key, or NULL. */
void *table_get(const struct table *t, struct key k);
/* Returns the place where the pointer for a key is stored. If the key is new, the place contains NULL. The caller must then store a pointer there before it
 * uses the table again. */
void **table_slot(struct table *t, struct key k);

#endif
