/* map.h: a hash map from strings to pointers that keeps the insertion order. The map and its copies of the keys are allocated from an arena. */
#ifndef BASE_MAP_H
#define BASE_MAP_H

#include "base/arena.h"

struct map;

struct map *map_new(struct arena *a);
/* Returns the value of key, or NULL. */
void *map_get(const struct map *m, const char *key);
/* Adds or replaces an entry. value must not be NULL. */
void map_put(struct map *m, const char *key, void *value);
size_t map_count(const struct map *m);

/* Iteration in insertion order: for (struct map_iter it = map_iter(m); map_next(&it);) … it.key, it.value */
struct map_iter {
    const char *key;
    void *value;
    const void *next;
};
struct map_iter map_iter(const struct map *m);
bool map_next(struct map_iter *it);

/* Returns the name that is most similar to a misspelt word, or NULL if no name is similar enough. The edit distance may be at most a third of the word's
 * length, but a distance of 1 is always accepted. If two names are equally similar, returns the first name. */
const char *nearest_name(const char *word, const char *const *names, size_t n);

#endif
