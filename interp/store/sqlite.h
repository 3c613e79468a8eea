/* sqlite.h: a journal in an SQLite file. quorate uses WAL and synchronous=FULL, so that committed records survive kill -9 and a power failure
 * (https://sqlite.org/pragma.html#pragma_synchronous). */
#ifndef STORE_SQLITE_H
#define STORE_SQLITE_H

#include "store/store.h"

/* If loop is NULL, the store cannot append records. With read_only, creates no file. If the file then does not exist or is empty, returns true with *ret =
 * NULL. */
bool sqlite_open(struct arena *a, struct loop *loop, const char *path, const char *url, bool read_only, struct store **ret, struct err *err);

#endif
