#include "task/host_output.h"

void output_set_field(lua_State *L, const struct op *op, const char *stream, const char *source, const struct buf *output) {
    const struct task_spec *spec = &op->co->task->spec;
    if (output->over) {
        const char *why = arena_printf(op->arena, "the %s of %s is incomplete: quorate keeps at most %zu MiB of it. Write it to a file", stream, source, output->max >> 20);
        if (spec->log)
            spec->log(spec->ud, why);
        lval_push(L, val_unobserved(op->arena, why));
    } else {
        lua_pushlstring(L, output->data, output->len);
    }
    lua_setfield(L, -2, stream);
}
