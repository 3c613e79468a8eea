/* Parses arbitrary bytes as a runbook, like `check`. The result must be a runbook or errors. */
#include "desk.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct desk d = desk_open();
    const struct runbook *rb = NULL;
    desk_runbook(&d, "x/t", desk_source(&d, "x/t.yaml", data, size));
    desk_told(&d, runbook_load(&d.loader, "x/t", mark_none(), &rb, d.err));
    desk_close(&d);
    return 0;
}
