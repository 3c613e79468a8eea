#include "base/clock.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

static int64_t now(clockid_t id) {
    struct timespec t;
    clock_gettime(id, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static int64_t system_mono(struct clock *c) {
    (void)c;
    return now(CLOCK_MONOTONIC);
}

static int64_t system_wall(struct clock *c) {
    (void)c;
    return now(CLOCK_REALTIME);
}

static uint64_t system_random(struct clock *c) {
    (void)c;
    uint64_t r = 0;
    if (getrandom(&r, sizeof r, 0) != (ssize_t)sizeof r)
        r = (uint64_t)now(CLOCK_REALTIME) * 2654435761u ^ (uint64_t)now(CLOCK_MONOTONIC);
    return r;
}

struct clock *clock_system(void) {
    static struct clock c = {system_mono, system_wall, system_random}; /* threads can share this clock, because it has no state */
    return &c;
}

int64_t clock_thread_ms(void) {
    return now(CLOCK_THREAD_CPUTIME_ID);
}

static int64_t virtual_mono(struct clock *c) {
    return ((struct clock_virtual *)c)->mono;
}

static int64_t virtual_wall(struct clock *c) {
    return ((struct clock_virtual *)c)->wall;
}

/* The generator is SplitMix64. */
static uint64_t virtual_random(struct clock *c) {
    uint64_t z = ((struct clock_virtual *)c)->seed += 0x9e3779b97f4a7c15u;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
    return z ^ (z >> 31);
}

void clock_virtual_init(struct clock_virtual *c, int64_t wall_ms, uint64_t seed) {
    *c = (struct clock_virtual){.base = {virtual_mono, virtual_wall, virtual_random}, .wall = wall_ms, .seed = seed};
}

/* ---- texts ---- */

static const struct unit {
    const char *name;
    int64_t ms;
} units[] = {{"d", 24 * 3600 * 1000}, {"h", 3600 * 1000}, {"m", 60 * 1000}, {"s", 1000}, {"ms", 1}};
enum { nunits = sizeof units / sizeof *units };

bool duration_parse(const char *s, int64_t *ret_ms) {
    int64_t sum = 0;
    int last = -1; /* larger units must come first, so 1h30m is valid and 30m1h is not */
    if (!*s)
        return false;
    while (*s) {
        if (*s < '0' || *s > '9')
            return false;
        int64_t n = 0;
        for (; *s >= '0' && *s <= '9'; s++) {
            n = n * 10 + (*s - '0');
            if (n > INT64_C(1000000000000))
                return false;
        }
        int unit = nunits - 1;
        while (unit >= 0 && strncmp(s, units[unit].name, strlen(units[unit].name)) != 0)
            unit--;
        if (unit <= last || n > INT64_C(1000000000000000) / units[unit].ms)
            return false;
        s += strlen(units[unit].name);
        last = unit;
        sum += n * units[unit].ms;
        if (sum > INT64_C(1000000000000000))
            return false;
    }
    *ret_ms = sum;
    return true;
}

/* Returns the milliseconds of the unit in the first n bytes of s, or 0. "M" is not accepted, because it often means months. */
static int64_t typed_unit(const char *s, size_t n) {
    static const struct {
        const char *words;
        int64_t ms;
    } typed[] = {{" ms msec millisecond milliseconds ", 1},
                 {" s sec secs second seconds ", 1000},
                 {" m min mins minute minutes ", 60 * 1000},
                 {" h hr hrs hour hours ", 3600 * 1000},
                 {" d day days ", 24 * 3600 * 1000}};
    char word[16];
    if (!n || n > sizeof word - 3 || (n == 1 && *s == 'M'))
        return 0;
    snprintf(word, sizeof word, " %.*s ", (int)n, s);
    for (char *p = word; *p; p++)
        *p = (char)tolower((unsigned char)*p);
    for (size_t i = 0; i < sizeof typed / sizeof *typed; i++)
        if (strstr(typed[i].words, word))
            return typed[i].ms;
    return 0;
}

bool duration_parse_typed(const char *s, int64_t *ret_ms) {
    static const char digits[] = "0123456789";
    int64_t sum = 0, last = INT64_MAX;
    for (s += strspn(s, " "); *s; s += strspn(s, " ")) {
        const size_t whole = strspn(s, digits), decimals = s[whole] == '.' ? strspn(s + whole + 1, digits) : 0;
        if (!whole || whole > 7 || decimals > 2) /* three decimals could be a group of thousands */
            return false;
        int64_t n = 0, scale = 1;
        for (size_t i = 0; i < whole + (decimals ? decimals + 1 : 0); i++, s++) {
            n = i == whole ? n : n * 10 + (*s - '0');
            scale *= i > whole ? 10 : 1;
        }
        s += strspn(s, " ");
        const size_t len = strcspn(s, " 0123456789");
        const int64_t unit = typed_unit(s, len);
        if (!unit || unit >= last || n * unit % scale)
            return false;
        sum += n * unit / scale;
        last = unit;
        s += len;
    }
    *ret_ms = sum;
    return last != INT64_MAX;
}

int64_t duration_or(const char *s, int64_t otherwise) {
    int64_t ms = otherwise;
    if (s)
        (void)duration_parse(s, &ms);
    return ms;
}

void duration_print(struct buf *b, int64_t ms) {
    if (ms < 0)
        ms = 0;
    if (ms < 1000) {
        buf_printf(b, "%dms", (int)ms);
        return;
    }
    if (ms < 60 * 1000) { /* show tenths of a second unless they are 0 */
        const int tenths = (int)(ms / 100);
        if (tenths % 10)
            buf_printf(b, "%d.%ds", tenths / 10, tenths % 10);
        else
            buf_printf(b, "%ds", tenths / 10);
        return;
    }
    for (int i = 1; i < 4; i++) { /* hours, minutes and seconds */
        const int64_t n = ms / units[i].ms;
        if (n)
            buf_printf(b, "%lld%s", (long long)n, units[i].name);
        ms %= units[i].ms;
    }
}

void time_print(struct buf *b, int64_t wall_ms) {
    const time_t t = (time_t)(wall_ms / 1000);
    struct tm tm;
    char s[32];
    if (!gmtime_r(&t, &tm) || !strftime(s, sizeof s, "%Y-%m-%dT%H:%M:%SZ", &tm))
        snprintf(s, sizeof s, "%lldms", (long long)wall_ms);
    buf_adds(b, s);
}

const char *time_text(struct arena *a, int64_t wall_ms) {
    struct buf b = BUF_INIT;
    time_print(&b, wall_ms);
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}
