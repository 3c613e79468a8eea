/* memory_file.h: small files beside the lock's link on a node, with facts that outlast a run (see README.md).
 *
 * A file is a JSON map SUBJECT → KIND → entry. An entry has `run`, `at` and other fields, and can have `ended: true`. A node that
 * was unreachable keeps an old file, so readers merge all copies, and ended entries stay.
 *
 * `at` is a time on the clock of the writer, and identifies the entry. `after` lists the `at` of the entries that it replaces,
 * separated by spaces. Entries of release 0.4.0 lack this field. */
#ifndef LOCK_MEMORY_FILE_H
#define LOCK_MEMORY_FILE_H

#include "io/shell/shell.h"
#include "value/val.h"

/* Returns the entries of both maps. Of two entries for one subject and kind, the one that replaces the other wins. If neither
 * writer has seen the other entry, a fact wins over an ended one, whatever the clocks say. `known` must be a result of this
 * function, or NULL. `more` can be any value, and its invalid entries are ignored. */
const struct val *memory_merge(struct arena *a, const struct val *known, const struct val *more);
/* Returns the entry as the successor of `old`, which can be NULL. */
const struct val *memory_after(struct arena *a, const struct val *entry, const struct val *old);
const struct val *memory_without(struct arena *a, const struct val *entry, const char *field);
/* Returns the map with this entry. */
const struct val *memory_with(struct arena *a, const struct val *known, const char *subject, const char *kind,
                              const struct val *entry);

struct memory_answer {
    const struct val *content; /* after a read: the merged copies, or NULL */
    const struct val *shared;  /* the same without the copies in folders that only this user sees */
    const char *why;           /* the reason of a failure, or NULL */
};

struct memory_request {
    const char *node, *name;   /* name: the name of the file. `node` must stay valid */
    const struct val *content; /* what to write. NULL: read the file */
    void (*done)(void *ud, const char *node, const struct memory_answer *answer); /* valid only during the call */
    void *ud;
};
/* The loop calls `done` once, but never during this call. The request stays in the arena. */
void memory_file_send(struct arena *a, struct shells *shells, const struct memory_request *request);

#endif
