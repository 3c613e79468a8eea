/* arena.h: an allocator that frees all its allocations at once.
 *
 * Freeing an arena frees all memory that was allocated from it. Allocation never returns NULL. If memory runs out, mem_none ends the process with exit status
 * 9, and `quorate resume` can continue the run from the journal. An arena has no size limit. Code that reads scripts or network responses must limit the size
 * of this input. */
#ifndef BASE_ARENA_H
#define BASE_ARENA_H

#include <stdarg.h>
#include <stddef.h>

struct arena;

struct arena *arena_new(void);
void arena_free(struct arena *a); /* does nothing if a is NULL */
/* Makes arena_free and arena_clear overwrite the memory before they free it. Used for arenas with secrets. */
void arena_wipe(struct arena *a);
/* Frees all allocations, but keeps at most one chunk for later allocations. arena_clear is cheaper than arena_free and arena_new. */
void arena_clear(struct arena *a);

/* Returns zeroed memory that is aligned for any type. */
void *arena_alloc(struct arena *a, size_t size);
char *arena_strdup(struct arena *a, const char *s);
char *arena_strndup(struct arena *a, const char *s, size_t len); /* copies len bytes, including NUL bytes, and adds a NUL */
char *arena_printf(struct arena *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Returns s as one word of a command that users paste into a POSIX shell. The word has one line and only visible characters, and
 * the shell makes exactly s of it. Defined in quote.c. */
const char *arena_shell_word(struct arena *a, const char *s);
char *arena_vprintf(struct arena *a, const char *fmt, va_list ap) __attribute__((format(printf, 2, 0)));
size_t arena_used(const struct arena *a); /* bytes allocated since arena_new or arena_clear */

#define arena_new_of(a, type) ((type *)arena_alloc((a), sizeof(type)))
#define arena_array(a, type, n) ((type *)arena_alloc((a), sizeof(type) * (size_t)(n)))

/* Returns an array with the n elements of `list` and room for one more. *cap is the capacity of the array, in elements. */
void *arena_grow(struct arena *a, const void *list, size_t n, size_t *cap, size_t size);
/* Appends an element to a growing array, and returns its address. The addresses of the other elements can change. The macro evaluates its arguments several
 * times. */
#define arena_push(a, list, n, cap) ((list) = arena_grow((a), (list), (n), &(cap), sizeof *(list)), &(list)[(n)++])

/* Heap memory for data that must live longer than an arena, or that often grows. If memory runs out, mem_alloc, mem_realloc and mem_strdup call
 * mem_none. */
void *mem_alloc(size_t size); /* zeroed */
void *mem_realloc(void *p, size_t size);
char *mem_strdup(const char *s);
/* Like arena_grow and arena_push, for an array on the heap. */
void *mem_grow(void *list, size_t n, size_t *cap, size_t size);
#define mem_push(list, n, cap) ((list) = mem_grow((list), (n), &(cap), sizeof *(list)), &(list)[(n)++])
/* Prints the reason on standard error and ends the process with exit status 9. Use this function only if no caller can continue after the error. */
[[noreturn]] void mem_die(const char *why);
/* Ends the process because memory ran out, unless mem_on_none has set a handler. quorate also calls mem_none when a library reports that memory ran out. */
[[noreturn]] void mem_none(void);
/* mem_on_none lets optional work fail when memory runs out, without ending the process. If memory then runs out on this thread, mem_none calls
 * fn(ud). fn must abort the work with longjmp and must not return. With fn == NULL, mem_none ends the process. mem_on_none returns the previous setting. */
struct mem_leave {
    void (*fn)(void *ud);
    void *ud;
};
struct mem_leave mem_on_none(struct mem_leave leave);

#endif
