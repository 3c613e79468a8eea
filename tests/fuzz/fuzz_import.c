/* Parses arbitrary bytes as an exported run (like `import`) and prints its records (like `show`). If the first byte is odd, the input contains only the
 * records. The target then adds the first line, and the last line with the correct checksum. */
#include "desk.h"

#include "store/run_transfer.h"
#include "ui/run/screens.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Returns an export in which each line of `text` is a record. */
static const struct source *whole(const struct desk *d, const struct source *text) {
    size_t n = 0;
    char *lines = arena_strndup(d->arena, text->text, text->len);
    const char **records = arena_array(d->arena, const char *, text->len + 1);
    for (char *next = lines; next && *next;) {
        char *line = strsep(&next, "\n");
        if (*line)
            records[n++] = line;
    }
    struct buf b = BUF_INIT;
    transfer_print("run-1", records, n, &b);
    const struct source *src = desk_source(d, "file", (const uint8_t *)b.data, b.len);
    buf_done(&b);
    return src;
}

static void fold(struct desk *d, const struct moved *m) {
    const struct style style = {0};
    struct run *run = NULL;
    bool fits = true;
    for (size_t i = 0; i < m->n; i++) {
        struct event *e;
        if (!event_parse(d->arena, m->records[i], strlen(m->records[i]), &e, d->err)) {
            desk_told(d, false);
            return;
        }
        if (!i) {
            const struct runbook *rb;
            if (runbook_load(&d->loader, val_get_str(e->data, "runbook", ""), mark_none(), &rb, err_new(d->arena)))
                run = run_new(d->arena, m->run_id, rb);
        }
        fits = fits && run && run_apply(run, e, err_new(d->arena));
        struct buf b = BUF_INIT;
        event_line(e, fits ? run : NULL, style, true, &b);
        buf_done(&b);
    }
    if (fits && run)
        run_look_at_all(run);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (!size)
        return 0;
    struct desk d = desk_open();
    const struct source *src = desk_source(&d, "file", data + 1, size - 1);
    struct moved m;
    const bool right = *data & 1;
    const bool ok = transfer_parse(d.arena, right ? whole(&d, src) : src, &m, d.err);
    desk_told(&d, ok);
    if (ok)
        fold(&d, &m);
    desk_close(&d);
    return 0;
}
