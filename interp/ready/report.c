#include "ready/report.h"

#include <string.h>

enum { most_names = 4 };

struct row *report_add_row(struct report *r, struct row row) {
    struct row *kept = arena_new_of(r->arena, struct row);
    *kept = row;
    kept->promoted = val_map_new(r->arena);
    kept->remarks = map_new(r->arena);
    kept->warnings = map_new(r->arena);
    return *arena_push(r->arena, r->rows, r->n, r->cap) = kept;
}

static const char *without_period(struct arena *a, const char *text) {
    size_t n = strlen(text);
    while (n && strchr(".\n", text[n - 1]))
        n--;
    return arena_strndup(a, text, n);
}

void row_add_remark(struct report *r, struct row *row, struct remark remark, const char *node) {
    struct arena *a = r->arena;
    struct buf key = BUF_INIT;
    buf_printf(&key, "%d %s\n%s", remark.is_problem, remark.before, remark.after ? remark.after : "");
    struct map *all = remark.is_warning ? row->warnings : row->remarks;
    struct remark *kept = map_get(all, key.data);
    if (!kept) {
        map_put(all, key.data, kept = arena_new_of(a, struct remark));
        *kept = (struct remark){.is_problem = remark.is_problem, .code = remark.code, .nodes = val_map_new(a),
                                .lists_steps = remark.lists_steps, .is_warning = remark.is_warning,
                                .before = node ? arena_strdup(a, remark.before) : without_period(a, remark.before),
                                .after = without_period(a, remark.after ? remark.after : ""),
                                .step = remark.step ? arena_strdup(a, remark.step) : NULL};
    }
    if (node && !val_get(kept->nodes, node))
        val_map_set(a, kept->nodes, node, val_null());
    buf_done(&key);
}

const char *few_names(struct arena *a, const struct val *names, const char *conjunction) {
    const size_t n = val_len(names), shown = n > most_names ? most_names - 1 : n;
    const char *text = "";
    for (size_t i = 0; i < shown; i++) {
        const char *gap = i + 1 < n ? ", " : arena_printf(a, " %s ", conjunction);
        text = arena_printf(a, "%s%s%s", text, i ? gap : "", names->map.pairs[i].key);
    }
    return shown < n ? arena_printf(a, "%s %s %zu more", text, conjunction, n - shown) : text;
}

const char *remark_text(struct arena *a, const struct remark *m) {
    const char *noun = !m->lists_steps ? "" : val_len(m->nodes) == 1 ? "the step " : "the steps ";
    return arena_printf(a, "%s%s%s%s", m->before, noun, few_names(a, m->nodes, "and"), m->after);
}

enum verdict row_verdict(const struct row *row) {
    for (struct map_iter i = map_iter(row->remarks); map_next(&i);)
        if (((const struct remark *)i.value)->is_problem)
            return VERDICT_NOT_READY;
    if (row->why_uncovered)
        return VERDICT_NOT_COVERED;
    return row->lacks_facts ? VERDICT_NOT_CHECKED : VERDICT_READY;
}

const char *verdict_name(enum verdict v) {
    static const char *const names[VERDICT_COUNT] = {"ready", "not_ready", "not_checked", "not_covered"};
    return names[v];
}

size_t report_count(const struct report *r, bool problems) {
    struct map *texts = map_new(r->arena);
    for (size_t k = 0; k < r->n; k++)
        for (struct map_iter i = map_iter(r->rows[k]->remarks); map_next(&i);)
            if (((const struct remark *)i.value)->is_problem == problems)
                map_put(texts, problems ? i.key : remark_text(r->arena, i.value), texts);
    return map_count(texts);
}

size_t report_count_warnings(const struct report *r) {
    size_t n = 0;
    for (size_t i = 0; i < r->n; i++)
        n += map_count(r->rows[i]->warnings);
    return n;
}
