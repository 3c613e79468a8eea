#include "run/events/record.h"

#include "plan/explore/explore.h"

#include <string.h>

/* ---- lines of the plan ---- */

/* Whether a value and all values in it are known and not secret. */
static bool can_be_recorded(const struct val *v) {
    if (v->secret || plan_has_unknown(v))
        return false;
    for (size_t i = 0; v->kind == VAL_MAP && i < v->map.n; i++)
        if (!can_be_recorded(v->map.pairs[i].val))
            return false;
    for (size_t i = 0; v->kind == VAL_LIST && i < val_len(v); i++)
        if (!can_be_recorded(val_at(v, i)))
            return false;
    return true;
}

static const struct val *with_record(struct arena *a, const struct val *with) {
    if (with->kind != VAL_MAP)
        return can_be_recorded(with) ? with : NULL;
    struct val *m = val_map_new(a);
    for (size_t i = 0; i < with->map.n; i++)
        if (can_be_recorded(with->map.pairs[i].val))
            val_map_set(a, m, with->map.pairs[i].key, with->map.pairs[i].val);
    return m;
}

const struct val *planned_record(struct arena *a, const struct plan *p) {
    struct val *all = val_map_new(a);
    for (size_t i = 0; i < p->nlines; i++) {
        const struct plan_line *line = &p->lines[i];
        if (line->late)
            continue;
        struct val *m = val_map_new(a);
        if (line->known > KNOWN_PREDICTED && !line->arrival) { /* the values of this line are uncertain, so record only its path */
            val_map_set(a, m, "will", val_str(a, will_name(WILL_MAYBE)));
            val_map_set(a, all, line->path, m);
            continue;
        }
        const struct val *with = line->with && !line->arrival ? with_record(a, line->with) : NULL;
        val_map_set(a, m, "will", val_str(a, will_name(line->will)));
        if (line->why)
            val_map_set(a, m, "why", val_str(a, line->why));
        if (with)
            val_map_set(a, m, "with", with);
        if (line->arrival)
            val_map_set(a, m, "arrival", val_bool(a, true));
        val_map_set(a, all, line->path, m);
    }
    return all;
}

static enum will will_of(const char *name) {
    for (int w = WILL_RUN; w <= WILL_ELSE; w++)
        if (!strcmp(will_name((enum will)w), name))
            return (enum will)w;
    return WILL_MAYBE;
}

struct plan_line *planned_lines(struct arena *a, const struct val *record, size_t *ret_n) {
    const size_t n = val_is(record, VAL_MAP) ? val_len(record) : 0;
    struct plan_line *lines = arena_array(a, struct plan_line, n + 1);
    for (size_t i = 0; i < n; i++) {
        const struct val_pair *p = &record->map.pairs[i];
        const bool arrival = val_get_bool(p->val, "arrival", false);
        lines[i] = (struct plan_line){.path = p->key, .will = will_of(val_get_str(p->val, "will", "")),
                                      .known = arrival ? KNOWN_UNKNOWN : KNOWN_PREDICTED, .why = val_get_str(p->val, "why", NULL),
                                      .with = val_get(p->val, "with"), .arrival = arrival};
    }
    *ret_n = n;
    return lines;
}

/* ---- risks ---- */

const struct val *accepted_record(struct arena *a, const struct plan *p) {
    struct val *m = val_map_new(a);
    for (size_t i = 0; p->explored && i < p->explored->nbreaches; i++)
        if (p->explored->breaches[i].accepted)
            val_map_set(a, m, p->explored->breaches[i].rule->name, val_str(a, p->explored->breaches[i].message));
    return val_len(m) ? m : NULL;
}

const struct val *risks_record(struct arena *a, const char *const *rules) {
    struct val *list = val_list_new(a);
    for (; *rules; rules++)
        val_list_add(a, list, val_str(a, *rules));
    return list;
}
