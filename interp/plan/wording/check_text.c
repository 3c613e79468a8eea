#include "plan/wording/check_text.h"

#include "value/redacted.h"

#include <string.h>

enum { max_value = 300 }; /* bytes */

/* Returns a chain of names such as state.disk.value, without a function at its end. NULL: the reference is not a value. */
static const char *chain_of(struct arena *a, const struct expr_ref *r) {
    const char *chain = r->names[0];
    if (strcmp(chain, "state") && strcmp(chain, "inputs") && strcmp(chain, "vars") && strcmp(chain, "site"))
        return NULL;
    for (size_t i = 1; i < r->n - r->call; i++)
        chain = arena_printf(a, "%s.%s", chain, r->names[i]);
    return strchr(chain, '.') ? chain : NULL;
}

/* The raw outputs of a reading would hide the value that `parse` has computed. */
static const struct val *brief(struct arena *a, const struct val *v) {
    if (!val_is(v, VAL_MAP) || val_unobserved_why(v))
        return v;
    if (val_get(v, "ok") && val_get(v, "value"))
        return val_map_with(a, val_map_with(a, val_map_new(a), "ok", val_get(v, "ok")), "value", val_get(v, "value"));
    struct val *m = val_map_new(a);
    for (size_t i = 0; i < val_len(v); i++)
        val_map_set(a, m, v->map.pairs[i].key, brief(a, v->map.pairs[i].val));
    return m;
}

const char *check_describe(struct arena *a, struct loader *ld, const struct expr *e, const struct scope *scope, bool holds) {
    const char *condition = val_cstr(val_one_line(a, val_str(a, e->text)));
    if (holds)
        return condition;
    struct buf b = BUF_INIT;
    struct map *shown = map_new(a);
    buf_printf(&b, "this does not hold: %s", condition);
    for (const struct expr_ref *r = e->refs; r < e->refs + e->nrefs; r++) {
        const char *chain = chain_of(a, r);
        struct expr *read;
        const struct val *v;
        struct call_signal sig = {0};
        if (!chain || map_get(shown, chain) || !expr_parse(ld->sandbox, a, chain, mark_none(), &read, err_new(a)) ||
            expr_eval(ld->sandbox, read, scope, a, &v, &sig, err_new(a)) != CALL_OK)
            continue;
        buf_printf(&b, "%s%s is ", map_count(shown) ? ", " : " (", chain);
        val_show(redacted(a, val_one_line(a, brief(a, v))), &b, max_value);
        map_put(shown, chain, shown);
    }
    buf_adds(&b, map_count(shown) ? ")" : "");
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}
