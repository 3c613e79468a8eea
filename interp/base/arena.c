#include "base/arena.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

/* Chunks never move. If a large allocation does not fit into the current chunk (`head`), the allocation gets its own chunk. */
struct chunk {
    struct chunk *next;
    size_t used, size;
    alignas(max_align_t) char data[];
};

struct arena {
    struct chunk *head;
    size_t total;
    bool wipe;
};

enum { chunk_size = 8192, first_size = 1024 };

enum { failed_status = 9 }; /* EXIT_JOURNAL of exits.h */

static void say(const char *s) {
    (void)!write(STDERR_FILENO, s, strlen(s));
}

/* Does not call abort(), because a core file could contain secrets. Also, scripts that start quorate need the exit status. */
void mem_die(const char *why) {
    say("quorate: ");
    say(why);
    say("\n");
    _exit(failed_status);
}

static thread_local struct mem_leave on_none;

struct mem_leave mem_on_none(struct mem_leave leave) {
    const struct mem_leave before = on_none;
    on_none = leave;
    return before;
}

void mem_none(void) {
    if (on_none.fn)
        on_none.fn(on_none.ud);
    struct rlimit memory;
    char limit[80] = "", text[300];
    if (!getrlimit(RLIMIT_AS, &memory) && memory.rlim_cur != RLIM_INFINITY)
        snprintf(limit, sizeof limit, "      = `ulimit -v` limits quorate to %ju MiB\n", (uintmax_t)(memory.rlim_cur >> 20));
    snprintf(text, sizeof text, "out of memory\n%s      = the journal shows what each run has done. "
                                "To continue a run: quorate runs, then quorate resume RUN", limit);
    mem_die(text);
}

void *mem_alloc(size_t size) {
    void *p = calloc(1, size ? size : 1);
    if (!p)
        mem_none();
    return p;
}

void *mem_realloc(void *p, size_t size) {
    void *q = realloc(p, size ? size : 1);
    if (!q)
        mem_none();
    return q;
}

void *mem_grow(void *list, size_t n, size_t *cap, size_t size) {
    if (n < *cap)
        return list;
    list = mem_realloc(list, (n * 2 + 16) * size);
    *cap = n * 2 + 16;
    return list;
}

char *mem_strdup(const char *s) {
    const size_t n = strlen(s) + 1;
    return memcpy(mem_alloc(n), s, n);
}

struct arena *arena_new(void) {
    return mem_alloc(sizeof(struct arena));
}

void arena_wipe(struct arena *a) {
    a->wipe = true;
}

static void chunk_free(const struct arena *a, struct chunk *c) {
    if (a->wipe)
        explicit_bzero(c->data, c->used);
    free(c);
}

void arena_free(struct arena *a) {
    if (!a)
        return;
    for (struct chunk *c = a->head; c;) {
        struct chunk *next = c->next;
        chunk_free(a, c);
        c = next;
    }
    free(a);
}

void arena_clear(struct arena *a) {
    struct chunk *last = a->head;
    if (!last)
        return;
    while (last->next) {
        struct chunk *next = last->next;
        chunk_free(a, last);
        last = next;
    }
    if (last->used > chunk_size) { /* a chunk that was made for one large allocation */
        chunk_free(a, last);
        last = NULL;
    } else {
        memset(last->data, 0, last->used);
        last->used = 0;
    }
    *a = (struct arena){.head = last, .wipe = a->wipe};
}

static struct chunk *chunk_new(size_t size) {
    struct chunk *c = mem_alloc(sizeof *c + size);
    c->size = size;
    return c;
}

void *arena_alloc(struct arena *a, size_t size) {
    const size_t align = alignof(max_align_t);
    if (size > SIZE_MAX / 2)
        mem_none();
    size = (size + align - 1) & ~(align - 1);
    a->total += size;
    struct chunk *c = a->head;
    if (!c || c->size - c->used < size) {
        if (size > chunk_size / 4) { /* insert the new chunk after the head, so that later allocations still use the head's free space */
            struct chunk *own = chunk_new(size);
            own->used = size;
            if (c) {
                own->next = c->next;
                c->next = own;
            } else {
                a->head = own;
            }
            return own->data;
        }
        struct chunk *fresh = chunk_new(c ? chunk_size : first_size > size ? first_size : size);
        fresh->next = c;
        a->head = c = fresh;
    }
    void *p = c->data + c->used;
    c->used += size;
    return p;
}

char *arena_strndup(struct arena *a, const char *s, size_t len) {
    char *p = arena_alloc(a, len + 1);
    if (len)
        memcpy(p, s, len);
    return p;
}

char *arena_strdup(struct arena *a, const char *s) {
    return arena_strndup(a, s, strlen(s));
}

char *arena_vprintf(struct arena *a, const char *fmt, va_list ap) {
    va_list again;
    va_copy(again, ap);
    const int n = vsnprintf(NULL, 0, fmt, again);
    va_end(again);
    char *p = arena_alloc(a, (size_t)(n < 0 ? 0 : n) + 1);
    if (n > 0)
        vsnprintf(p, (size_t)n + 1, fmt, ap);
    return p;
}

char *arena_printf(struct arena *a, const char *fmt, ...) {
    va_list ap;
    va_start(ap, fmt);
    char *p = arena_vprintf(a, fmt, ap);
    va_end(ap);
    return p;
}

size_t arena_used(const struct arena *a) {
    return a->total;
}

void *arena_grow(struct arena *a, const void *list, size_t n, size_t *cap, size_t size) {
    if (n < *cap)
        return (void *)list;
    void *more = arena_alloc(a, (n * 2 + 4) * size);
    *cap = n * 2 + 4;
    return n ? memcpy(more, list, n * size) : more;
}
