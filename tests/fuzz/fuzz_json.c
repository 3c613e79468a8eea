/* Parses arbitrary bytes as JSON, prints the value, and parses the printed text. Printing the second value must give the same text. Also converts the value to
 * Lua and back. */
#include "desk.h"

#include "value/json.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void through_lua(struct desk *d, const struct val *v) {
    static const char text[] = "json.encode(json.decode(json.encode(inputs)))";
    struct expr *e;
    struct call_signal sig = {0};
    const struct val *ret = NULL;
    const struct scope s = {.lib = d->loader.lib, .inputs = v};
    desk_must(expr_parse(d->loader.sandbox, d->arena, text, mark_none(), &e, d->err), "the expression is valid");
    expr_eval(d->loader.sandbox, e, &s, d->arena, &ret, &sig, d->err);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct desk d = desk_open();
    const struct source *src = desk_source(&d, "answer", data, size);
    const struct val *v, *again;
    const bool ok = json_parse(d.arena, src->name, src->text, src->len, &v, d.err);
    desk_told(&d, ok);
    if (ok) {
        struct buf first = BUF_INIT, second = BUF_INIT;
        json_print(v, JSON_COMPACT, &first);
        desk_must(json_parse(d.arena, "again", first.data, first.len, &again, d.err), "printed JSON can be read");
        json_print(again, JSON_COMPACT, &second);
        desk_must(first.len == second.len && !memcmp(first.data, second.data, first.len), "printing the value again gives the same text");
        buf_done(&first);
        buf_done(&second);
        if (v->kind == VAL_MAP)
            through_lua(&d, v);
    }
    desk_close(&d);
    return 0;
}
