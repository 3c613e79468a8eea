#include "ui/terminal/block.h"

#include "ui/terminal/out.h"

/* The lines that are on the terminal now. rows is 0 if the terminal shows no block. */
static struct {
    FILE *terminal;
    size_t rows;
} shown;

void block_hide(void) {
    char up[32];
    if (!shown.rows)
        return;
    const int n = snprintf(up, sizeof up, "\r\x1b[%zuA\x1b[J", shown.rows);
    shown.rows = 0;
    out_record(shown.terminal, up, (size_t)n);
    fflush(shown.terminal);
}

void block_show(FILE *terminal, const struct buf *text, size_t rows) {
    out_buf(terminal, text);
    fflush(terminal);
    shown.terminal = terminal;
    shown.rows = rows;
}
