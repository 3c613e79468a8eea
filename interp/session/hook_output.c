#include "session/hook_output.h"

#include "base/map.h"
#include "base/redact.h"
#include "lua/sandbox/print.h"
#include "ui/terminal/out.h"

#include <string.h>

enum { most_pure_lines = 1000, max_line = 4096 /* bytes */ };

struct output {
    struct arena *arena;
    const char *heading;
    struct map *seen; /* the lines of pure functions, which an exploration calls thousands of times */
};

static void show(void *ud, const char *line, bool is_pure) {
    struct output *o = ud;
    if (is_pure && map_count(o->seen) == most_pure_lines)
        return;
    struct arena *a = arena_new();
    const char *whole = redact_str(a, line); /* first, because masking cannot find a truncated secret */
    line = arena_printf(a, "%.*s%s", max_line, whole, strlen(whole) > max_line ? "..." : "");
    if (!is_pure || !map_get(o->seen, line)) {
        fflush(stdout);
        if (o->heading)
            out_printf(stderr, "%s\n", o->heading);
        out_printf(stderr, "%s\n", line);
        o->heading = NULL;
        if (is_pure)
            map_put(o->seen, arena_strdup(o->arena, line), o);
        if (is_pure && map_count(o->seen) == most_pure_lines)
            out_printf(stderr, "quorate shows only the first %d different lines of pure functions\n", most_pure_lines);
    }
    arena_free(a);
}

void hook_output_show(struct arena *a, struct sandbox *sandbox, const char *heading) {
    struct output *o = arena_new_of(a, struct output);
    *o = (struct output){.arena = a, .heading = heading, .seen = map_new(a)};
    print_connect(sandbox, show, o);
}
