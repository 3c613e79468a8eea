#include "plan/record/record.h"

#include "base/sha256.h"
#include "plan/attest.h"
#include "plan/discard.h"
#include "runbook/site/clusters.h"
#include "value/json.h"
#include "value/redacted.h"

#include <string.h>

enum { longest_text = 1000 }; /* in bytes. Otherwise the journal would have a script once for each item of its loop */

const struct val *record_value(struct arena *a, const struct val *v) {
    if (v->secret)
        return val_str(a, "***");
    if (v->kind == VAL_STRING) {
        char hex[33];
        v = redacted(a, v);
        if (v->string.len <= longest_text)
            return v;
        val_digest(v, hex);
        return val_printf(a, "a text with the digest %s", hex);
    }
    return val_convert_each(a, v, record_value);
}

bool entry_will(const struct val *entry, enum will will) {
    return !strcmp(val_get_str(entry, "will", ""), will_name(will));
}

bool entry_may_run(const struct val *entry) {
    return entry && !entry_will(entry, WILL_SKIP) && !entry_will(entry, WILL_ALREADY) && !entry_will(entry, WILL_NOT);
}

/* Before format 1.7, the journal had "maybe" for each line that was not sure. */
bool entry_is_sure(const struct val *entry) {
    const char *known = val_get_str(entry, "known", val_get(entry, "will") && !entry_will(entry, WILL_MAYBE) ? "" : NULL);
    return known && strcmp(known, known_name(KNOWN_ASSUMED)) != 0 && strcmp(known, known_name(KNOWN_UNKNOWN)) != 0;
}

/* A member that still writes has no position here, so the approval covers its writes until its fence. */
static const struct val *find_stock(struct arena *a, const struct plan *p, const struct plan_line *l, const struct val *losers) {
    const struct site_cluster *cluster = l->step->change->cluster;
    const struct val *part = val_get(p->before, cluster->name);
    const struct val *members = part ? val_get(cluster_call(cluster, "situation", part, NULL, a, err_new(a)), "members") : NULL;
    struct val *stock = val_map_new(a);
    for (size_t i = 0; i < val_len(losers); i++)
        if (val_get(members, val_cstr(val_at(losers, i))))
            val_map_set(a, stock, val_cstr(val_at(losers, i)), val_get(members, val_cstr(val_at(losers, i))));
    return stock;
}

static void add_for_file(struct arena *a, const struct plan_line *l, struct val *m) {
    const struct val *own = val_get(l->shown, l->path);
    val_map_set_text(a, m, "title", l->title);
    val_map_set_text(a, m, "approve", l->approve);
    if (l->spare_inputs || l->undo_values)
        val_map_set(a, m, "spare", l->spare_inputs ? l->spare_inputs : l->undo_values);
    const struct val *values = val_map_set_all(a, pinned_texts(a, l), val_get(own, "values"));
    if (val_len(values))
        val_map_set(a, m, "values", values);
    static const char *const keys[] = {"asks", "losers"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (val_get(own, keys[i]))
            val_map_set(a, m, keys[i], val_get(own, keys[i]));
}

/* The folder of the runbook is another one in each checkout, and the feeds have the digest of its file. */
static const struct val *without_folder(struct arena *a, const struct plan_line *l) {
    const bool has_folder = l->step->takes_context && val_get(l->with, "folder");
    return has_folder ? val_map_with(a, l->with, "folder", val_unknown(a, "?")) : l->with;
}

static const struct val *make_entry(struct arena *a, const struct plan *p, const struct plan_line *l, bool is_whole) {
    const struct val *losers = val_get(val_get(l->shown, l->path), "losers");
    struct val *m = val_map_new(a);
    val_map_set_text(a, m, "path", is_whole ? l->path : NULL);
    val_map_set_text(a, m, "will", will_name(l->will));
    val_map_set_text(a, m, "known", known_name(l->known));
    val_map_set_text(a, m, "step", old_step_key(a, l->step));
    val_map_set_text(a, m, "why", is_whole || l->known <= KNOWN_PREDICTED ? l->why : NULL);
    /* The lines inside a helper have the inputs that matter. So a group can become a helper in a later release. */
    if (l->with && !(l->step->sub && l->step->sub->helper && !l->arrival))
        val_map_set(a, m, "with", is_whole ? l->with : record_value(a, without_folder(a, l)));
    if (l->change)
        val_map_set(a, m, "change", l->change);
    if (val_len(losers))
        val_map_set(a, m, "stock", find_stock(a, p, l, losers));
    if (l->arrival)
        val_map_set(a, m, "arrival", val_bool(a, true));
    if (l->will == WILL_EACH)
        val_map_set(a, m, "count", val_int(a, (int64_t)l->items));
    val_map_set_text(a, m, "destroys", l->destroys);
    val_map_set_text(a, m, "digest", is_whole ? l->digest : NULL);
    if (is_whole && val_len(l->discards))
        val_map_set_text(a, m, "discards", discards_word(a, l->discards));
    if (is_whole && val_len(l->attests))
        val_map_set(a, m, "attests", attest_reasons(a, l->attests));
    if (is_whole)
        add_for_file(a, l, m);
    return m;
}

const struct val *record_entry(struct arena *a, const struct plan *p, const struct plan_line *l) {
    return val_map_overlay(a, val_get(l->shown, l->path), make_entry(a, p, l, false));
}

const struct val *record_lines(struct arena *a, const struct plan *p, bool is_whole) {
    struct val *lines = val_map_new(a);
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++)
        if (!l->late)
            val_map_set(a, lines, l->path, make_entry(a, p, l, is_whole));
    return lines;
}

/* In plan.shown, null stands for any value. */
static const struct val *open_gaps(struct arena *a, const struct val *v) {
    return val_is_null(v) ? val_unknown(a, "?") : val_convert_each(a, v, open_gaps);
}

struct val *record_merge(struct arena *a, const struct val *lines, const struct val *shown) {
    struct val *all = val_map_set_all(a, val_map_new(a), lines);
    for (size_t i = 0; val_is(shown, VAL_MAP) && i < val_len(shown); i++) {
        const struct val_pair *p = &shown->map.pairs[i];
        struct val *entry = val_map_set_all(a, val_map_new(a), p->val);
        if (val_get(entry, "with"))
            val_map_set(a, entry, "with", open_gaps(a, val_get(entry, "with")));
        val_map_set(a, all, p->key, val_map_set_all(a, entry, val_get(lines, p->key)));
    }
    return all;
}

struct record record_make(struct arena *a, const struct record_spec *spec, const struct plan *p) {
    return (struct record){record_merge(a, record_lines(a, p, false), p->shown), record_uses(a, p->rb),
                           record_feeds(a, spec, p)};
}

/* ---- the ID ---- */

/* A secret stays out, because a reader of the journal could test guesses with the digest. */
static void add_to_digest(struct arena *a, struct sha256 *sum, const struct val *v, const char *run_id) {
    struct buf b = BUF_INIT;
    json_print(v ? redacted(a, v) : val_null(), JSON_COMPACT | JSON_SORTED, &b);
    const char *rest = b.data;
    for (const char *id; run_id && (id = strstr(rest, run_id)); rest = id + strlen(run_id))
        sha256_add(sum, rest, (size_t)(id - rest));
    sha256_add(sum, rest, strlen(rest) + 1);
    buf_done(&b);
}

const char *record_approval(struct arena *a, const char *runbook, struct record r, const struct val *facts, const char *run_id) {
    static const char *const keys[] = {"path", "will", "with", "change", "digest", "losers", "stock", "discards"};
    struct sha256 sum;
    char hex[65];
    sha256_init(&sum);
    add_to_digest(a, &sum, facts, run_id);
    add_to_digest(a, &sum, r.feeds, run_id);
    for (size_t i = 0; i < val_len(r.uses); i++) /* JSON_SORTED would hide their order */
        add_to_digest(a, &sum, val_map_with(a, val_map_new(a), r.uses->map.pairs[i].key, r.uses->map.pairs[i].val), NULL);
    for (size_t i = 0; i < val_len(r.lines); i++) {
        const struct val *entry = r.lines->map.pairs[i].val, *attests = val_get(entry, "attests");
        if (!val_get(entry, "with") && !val_get(entry, "change"))
            continue;
        for (size_t k = 0; k < sizeof keys / sizeof *keys; k++)
            add_to_digest(a, &sum, val_get(entry, keys[k]), run_id);
        add_to_digest(a, &sum, val_get(entry, "destroys") ? val_get(entry, "values") : NULL, run_id);
        for (size_t k = 0; k < val_len(attests); k++)
            add_to_digest(a, &sum, val_str(a, attests->map.pairs[k].key), NULL);
    }
    sha256_end(&sum, hex);
    return arena_printf(a, "%s@%.8s", runbook, hex);
}
