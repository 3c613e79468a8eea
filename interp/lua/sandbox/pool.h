/* pool.h: memory for the many small objects of a Lua state.
 *
 * Small blocks need no header, because Lua passes the size of a block when it frees the block (https://www.lua.org/manual/5.4/manual.html#lua_Alloc).
 * Each size class has a list of free blocks. Larger blocks come from malloc. pool_free frees all small blocks at once. With AddressSanitizer, all memory comes
 * from malloc, so that the sanitizer sees every block. */
#ifndef LUA_SANDBOX_POOL_H
#define LUA_SANDBOX_POOL_H

#include <stddef.h>

struct pool;

struct pool *pool_new(void);
void pool_free(struct pool *p);
/* Like realloc, but with the old size (0 for a new block). Size 0 frees the block and returns NULL. Otherwise, NULL means that memory ran out, and
 * the old block is unchanged. */
void *pool_realloc(struct pool *p, void *block, size_t old, size_t size);

#endif
