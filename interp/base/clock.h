/* clock.h: one interface for time and random numbers, so that rehearsals and tests are repeatable. */
#ifndef BASE_CLOCK_H
#define BASE_CLOCK_H

#include "base/arena.h"
#include "base/buf.h"

#include <stdint.h>

struct clock {
    int64_t (*mono_ms)(struct clock *c);  /* monotonic time in milliseconds, for timeouts and durations */
    int64_t (*wall_ms)(struct clock *c);  /* milliseconds since 1970-01-01T00:00:00Z */
    uint64_t (*random)(struct clock *c);
};

struct clock *clock_system(void);
int64_t clock_thread_ms(void); /* the processor time that this thread has used */

/* A clock that changes only when the caller sets it. The same seed gives the same random numbers. */
struct clock_virtual {
    struct clock base;
    int64_t mono, wall;
    uint64_t seed;
};
void clock_virtual_init(struct clock_virtual *c, int64_t wall_ms, uint64_t seed);

/* Parses a duration in the format of runbooks, such as "500ms", "30s", "1h30m" or "2d". Returns false if s is not a duration. */
bool duration_parse(const char *s, int64_t *ret_ms);
/* Also accepts what people type: "2 min", "1.5 hours", "1h 30m", "2 days". A number without a unit is not a duration. */
bool duration_parse_typed(const char *s, int64_t *ret_ms);
int64_t duration_or(const char *s, int64_t otherwise); /* returns `otherwise` if s is NULL or not a duration */
void duration_print(struct buf *b, int64_t ms); /* "1.5s" "2m" "1h5m" */
void time_print(struct buf *b, int64_t wall_ms); /* "2026-03-01T12:00:00Z" */
const char *time_text(struct arena *a, int64_t wall_ms); /* the same as a text */

#endif
