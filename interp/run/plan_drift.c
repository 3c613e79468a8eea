#include "run/engine_internal.h"

static const char *shown(struct arena *a, const struct val *v) {
    struct buf b = BUF_INIT;
    if (v)
        val_show(v, &b, 80);
    const char *s = v ? arena_strdup(a, b.data) : "nothing";
    buf_done(&b);
    return s;
}

/* In a resumed run, the planned values come from the journal, where secrets are masked. So this function also masks the new values before the comparison. */
static bool is_as_planned(const struct exec *x, const struct val *then, const struct val *now) {
    return val_equal(then, now) || (x->spec->resume && now && is_recorded_as(now, then));
}

const char *plan_drift(struct exec *x, const struct item *it, const struct val *with) {
    const struct plan_line *line = map_get(x->lines, it->path);
    if (!line) {
        const struct plan_line *fan = map_get(x->lines, it->fan->path);
        if (!fan || fan->known > KNOWN_PREDICTED || fan->will == WILL_MAYBE || fan->will == WILL_NOT)
            return NULL; /* the plan has no reliable prediction for the items of this step */
        return arena_printf(x->scratch, "'%s' is not in the plan", it->path);
    }
    if (line->known > KNOWN_PREDICTED)
        return NULL;
    if (line->will == WILL_SKIP || line->will == WILL_ALREADY)
        return arena_printf(x->scratch, "the plan said that '%s' would not run (%s)", it->path,
                            line->why ? line->why : will_name(line->will));
    if (!line->with || line->with->kind != VAL_MAP)
        return line->with && with && !plan_has_unknown(line->with) && !is_as_planned(x, line->with, with)
                   ? arena_printf(x->scratch, "'%s' was planned as %s and is now %s", it->path, shown(x->scratch, line->with),
                                  shown(x->scratch, with))
                   : NULL;
    for (size_t i = 0; i < line->with->map.n; i++) {
        const struct val_pair *p = &line->with->map.pairs[i];
        const struct val *now = val_get(with, p->key);
        if (!plan_has_unknown(p->val) && !is_as_planned(x, p->val, now))
            return arena_printf(x->scratch, "the input %s of '%s' was planned as %s and is now %s", p->key, it->path, shown(x->scratch, p->val),
                                shown(x->scratch, now));
    }
    return NULL;
}
