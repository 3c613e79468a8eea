#include "runbook/load.h"

#include "lua/substitute.h"

#include <string.h>

/* Rewrites a step that uses a wait of the library as a step with `wait_for`. */

static const struct def *find_wait(struct loading *ld, const struct val *uses) {
    const char *name = val_cstr(uses);
    return name && library_has(ld->ld->lib, name) && library_get(ld->ld->lib, name, DEF_WAIT, uses->mark, err_new(ld->arena))
               ? library_get(ld->ld->lib, name, DEF_WAIT, uses->mark, ld->err) /* again, for the warnings */
               : NULL;
}

/* Returns a template whose result is the default if the given expression is nil, as for the input of an action. */
static const struct val *with_default(struct arena *a, const struct val *given, const struct val *fallback) {
    const bool is_true = val_is(fallback, VAL_BOOL) && fallback->boolean;
    const char *text = is_true ? "${{ with.given == nil or with.given }}" : "${{ with.given or with.fallback }}";
    const struct val *values = val_map_with(a, val_map_with(a, val_map_new(a), "given", given), "fallback", fallback);
    return substitute_template(&(struct substitution){.arena = a, .values = values, .mark = given->mark}, val_str(a, text));
}

/* Returns the given value or the default of each declared input. */
static const struct val *input_values(struct arena *a, const struct def *wait, const struct val *with) {
    const struct val *declared = val_get(wait->decl, "inputs");
    struct val *values = val_map_new(a);
    for (size_t i = 0; i < val_len(declared); i++) {
        const struct val_pair *p = &declared->map.pairs[i];
        const struct val *given = val_get(with, p->key), *fallback = val_get(p->val, "default");
        fallback = fallback ? def_value(a, p->val, fallback) : val_null();
        if (!val_is_null(fallback) && val_cstr(given) && strstr(val_cstr(given), "${{"))
            given = with_default(a, given, fallback);
        val_map_set(a, values, p->key, val_is_null(given) ? fallback : given);
    }
    return values;
}

const struct val *step_expand_wait(struct loading *ld, const struct val *v, struct step *st) {
    static const char *const keys[] = {"title", "wait_for", "effect", "every", "timeout", "message"};
    const struct val *uses = val_get(v, "uses"), *with = val_get(v, "with");
    const struct def *wait = st->kind == STEP_ACTION ? find_wait(ld, uses) : NULL;
    if (!wait)
        return v;
    st->kind = STEP_WAIT;
    st->wait_def = wait;
    st->uses_mark = uses->mark;
    parts_add(ld, val_get(wait->decl, "needs"), uses->mark);
    const size_t errors = ld->err->nerrors;
    with_check(ld, with, uses->mark, wait, false);
    if (with)
        (void)tmpl_parse(ld->ld->sandbox, ld->arena, with, &st->wait_inputs, ld->err);
    struct val *out = val_map_new(ld->arena);
    for (const struct val_pair *p = v->map.pairs; p < v->map.pairs + v->map.n; p++)
        if (strcmp(p->key, "uses") != 0 && strcmp(p->key, "with") != 0)
            val_map_set_marked(ld->arena, out, p->key, p->mark, p->val);
    struct substitution s = {.arena = ld->arena, .values = input_values(ld->arena, wait, with), .mark = uses->mark};
    for (size_t i = 0; i < sizeof keys / sizeof *keys && ld->err->nerrors == errors; i++) {
        const struct val *declared = val_get(v, keys[i]) ? NULL : val_get(wait->decl, keys[i]);
        const struct val *own = !declared                      ? NULL
                                : !strcmp(keys[i], "wait_for") ? substitute_expression(&s, declared)
                                                               : substitute_template(&s, declared);
        if (s.wrong_name) {
            struct diag *d = err_add(ld->err, uses->mark, "unknown-name", "'%s' of the wait %s cannot read %s", keys[i],
                                     wait->name, s.wrong_name);
            diag_hint(ld->err, d, "declare an input in %s, and read it as with.NAME", wait->src->name);
        } else if (own) {
            val_map_set_marked(ld->arena, out, keys[i], uses->mark, own);
        }
    }
    if (!val_get(out, "wait_for")) /* after an error. step_check_keys needs the key to recognize a wait */
        val_map_set(ld->arena, out, "wait_for", val_null());
    return out;
}

void step_blame_wait(struct loading *ld, const struct step *st, const struct diag *since) {
    for (struct diag *d = since ? since->next : ld->err->first; d && st->wait_def; d = d->next)
        if (d->mark.src == st->uses_mark.src && d->mark.line == st->uses_mark.line && d->mark.col == st->uses_mark.col)
            diag_note(ld->err, d, "the wait is defined in %s", st->wait_def->src->name);
}
