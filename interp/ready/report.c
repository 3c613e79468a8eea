#include "ready/report.h"

#include <string.h>

enum { most_names = 4 };

struct row *report_add_row(struct report *r, struct row row) {
    struct row *kept = arena_new_of(r->arena, struct row);
    *kept = row;
    kept->promoted = val_map_new(r->arena);
    kept->later = val_map_new(r->arena);
    kept->remarks = map_new(r->arena);
    kept->warnings = map_new(r->arena);
    return *arena_push(r->arena, r->rows, r->n, r->cap) = kept;
}

static const char *without_period(struct arena *a, const char *text) {
    size_t n = strlen(text);
    while (n && strchr(".:\n", text[n - 1]))
        n--;
    return arena_strndup(a, text, n);
}

static void add_remedy(struct arena *a, struct remark *kept, const struct remark *m, const char *node) {
    struct remedy_line *r = map_get(kept->remedies, m->line);
    if (!r) {
        map_put(kept->remedies, m->line, r = arena_new_of(a, struct remedy_line));
        *r = (struct remedy_line){.advice = without_period(a, m->advice), .nodes = val_map_new(a)};
    }
    if (node && m->is_advice_for_node)
        val_map_set(a, r->nodes, node, val_null());
}

const char *remedy_text(struct arena *a, const struct remedy_line *r) {
    return val_len(r->nodes) ? arena_printf(a, "On %s, %s", few_names(a, r->nodes, "and"), r->advice) : r->advice;
}

static void add_remark(struct arena *a, struct map *all, struct remark remark, const char *node, const char *part) {
    struct buf key = BUF_INIT;
    const char *before = node ? arena_strdup(a, remark.before) : without_period(a, remark.before);
    const char *after = without_period(a, remark.after ? remark.after : "");
    buf_printf(&key, "%d %s\n%s\n%s", remark.is_problem, before, after, remark.risk && !remark.is_problem ? remark.risk : "");
    if (remark.risk && remark.cluster)
        buf_printf(&key, "\n%s", remark.cluster);
    if (remark.is_warning && !remark.risk && part) /* a warning is printed once, so another cluster would look safe */
        buf_printf(&key, "\n%s", part);
    if (remark.risk && node && remark.line) /* the text must show which member needs which line */
        buf_printf(&key, "\n%s\n%s", remark.advice, remark.line);
    struct remark *kept = map_get(all, key.data);
    if (!kept) {
        map_put(all, key.data, kept = arena_new_of(a, struct remark));
        *kept = (struct remark){.is_problem = remark.is_problem, .code = remark.code, .nodes = val_map_new(a),
                                .lists_steps = remark.lists_steps, .is_warning = remark.is_warning, .remedies = map_new(a),
                                .risk = remark.risk ? arena_strdup(a, remark.risk) : NULL,
                                .cluster = remark.cluster ? arena_strdup(a, remark.cluster) : NULL,
                                .before = before, .after = after, .step = remark.step ? arena_strdup(a, remark.step) : NULL};
    }
    if (!remark.risk) /* one runbook only warns of this cause, but it blocks another one */
        kept->risk = NULL;
    if (node && !val_get(kept->nodes, node))
        val_map_set(a, kept->nodes, node, val_null());
    if (remark.line)
        add_remedy(a, kept, &remark, node);
    buf_done(&key);
}

void row_add_remark(struct report *r, struct row *row, struct remark remark, const char *node) {
    add_remark(r->arena, remark.is_warning ? row->warnings : row->remarks, remark, node, row->part);
    if (remark.is_problem)
        add_remark(r->arena, r->causes, remark, node, row->part);
}

bool report_has_refusal(const struct report *r, const char *sentence) {
    const char *text = without_period(r->arena, sentence);
    for (struct map_iter i = map_iter(r->causes); map_next(&i);) {
        const struct remark *m = i.value;
        if (!strcmp(m->code, "precondition") && !strcmp(m->before, text))
            return true;
    }
    return false;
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

bool is_cluster_risk(const struct remark *m) {
    return !strcmp(m->code, "risk") && val_len(m->nodes);
}

const char *remark_text(struct arena *a, const struct remark *m) {
    const char *noun = !m->lists_steps ? "" : val_len(m->nodes) == 1 ? "the step " : "the steps ";
    return arena_printf(a, "%s%s%s%s", m->before, noun, few_names(a, m->nodes, "and"), m->after);
}

enum verdict row_verdict(const struct row *row) {
    for (struct map_iter i = map_iter(row->remarks); map_next(&i);)
        if (((const struct remark *)i.value)->is_problem)
            return VERDICT_NOT_READY;
    if (row->why_uncovered && !(row->has_plan && row->lacks_facts))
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
    struct map *texts = map_new(r->arena);
    for (size_t k = 0; k < r->n; k++)
        for (struct map_iter i = map_iter(r->rows[k]->warnings); map_next(&i);)
            map_put(texts, i.key, texts);
    return map_count(texts);
}
