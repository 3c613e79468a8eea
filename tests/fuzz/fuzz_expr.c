/* Parses and evaluates arbitrary bytes as an expression and as a template. A printed result must not show a secret. */
#define _GNU_SOURCE
#include "desk.h"

#include "value/json.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char secret[] = "Kq7vRw2ZtX9m";

static const struct val *seen(struct arena *a) {
    struct val *m = val_map_new(a), *l = val_list_new(a);
    for (int i = 1; i <= 3; i++)
        val_list_add(a, l, val_map_with(a, val_map_new(a), "name", val_printf(a, "node%d", i)));
    val_map_set(a, m, "n", val_int(a, 3));
    val_map_set(a, m, "yes", val_bool(a, true));
    val_map_set(a, m, "text", val_str(a, "some text\n"));
    val_map_set(a, m, "list", l);
    val_map_set(a, m, "unknown", val_unknown(a, "steps.join.outputs.id"));
    val_map_set(a, m, "unobserved", val_unobserved(a, "node2: connection refused"));
    val_map_set(a, m, "password", val_secret(a, val_str(a, secret)));
    return m;
}

/* `in` can contain NUL bytes, so strstr() does not work here. */
static bool holds(const char *in, size_t len, const char *what) {
    return memmem(in, len, what, strlen(what)) != NULL;
}

static void printed(const struct val *v, bool given_away) {
    struct buf b = BUF_INIT;
    json_print(v, JSON_COMPACT, &b);
    desk_must(given_away || !holds(b.data ? b.data : "", b.len, secret), "printed values contain no secret");
    buf_done(&b);
}

static void expression(struct desk *d, const char *text, const struct scope *s, bool given_away) {
    struct expr *e;
    const bool ok = expr_parse(d->loader.sandbox, d->arena, text, mark_none(), &e, d->err);
    desk_told(d, ok);
    if (!ok)
        return;
    struct call_signal sig = {0};
    const struct val *v = NULL;
    const enum call_result r = expr_eval(d->loader.sandbox, e, s, d->arena, &v, &sig, d->err);
    desk_must((r == CALL_OK) == (v != NULL), "a successful evaluation has a value");
    if (v)
        printed(v, given_away);
}

static void template(struct desk *d, const char *text, const struct scope *s, bool given_away) {
    struct tmpl *t;
    struct val *m = val_map_new(d->arena);
    val_map_set(d->arena, m, "a", val_str(d->arena, text));
    const bool ok = tmpl_parse(d->loader.sandbox, d->arena, m, &t, d->err);
    desk_told(d, ok);
    if (!ok)
        return;
    struct call_signal sig = {0};
    const struct val *v = NULL;
    if (tmpl_eval(d->loader.sandbox, t, s, true, d->arena, &v, &sig, d->err) == CALL_OK)
        printed(v, given_away);
}

static void with(const uint8_t *data, size_t size, void (*way)(struct desk *d, const char *text, const struct scope *s, bool given_away)) {
    struct desk d = desk_open();
    const char *text = desk_source(&d, "text", data, size)->text;
    const struct val *all = seen(d.arena);
    const struct scope s = {.lib = d.loader.lib, .inputs = all, .site = all, .run = all, .item = val_get(all, "text"), .index = 1};
    /* libFuzzer can copy the secret from a comparison into the input (https://llvm.org/docs/LibFuzzer.html#tracing-cmp-instructions) */
    way(&d, text, &s, holds(text, size, secret));
    desk_close(&d);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    with(data, size, expression);
    with(data, size, template);
    return 0;
}
