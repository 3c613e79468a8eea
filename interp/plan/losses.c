#include "plan/losses.h"

#include "base/sha256.h"
#include "steps/rules.h"
#include "value/json.h"
#include "value/redacted.h"

#include <string.h>

/* Returns NULL if the entry has no ID, or if the ID contains an input that has no value or is only known during the run. */
static const char *fill_id(struct arena *a, const struct val *entry, const struct val *with) {
    const char *id = val_get_str(entry, "id", NULL);
    for (const char *open = id, *close; open && (open = strstr(open, "${")) && (close = strchr(open, '}')); open = close) {
        const struct val *value = val_get(with, arena_strndup(a, open + 2, (size_t)(close - open - 2)));
        if (val_is_null(value) || value->secret || plan_has_unknown(value))
            return NULL;
    }
    return id ? text_with(a, id, with) : NULL;
}

/* Whether the value is known, and has data that could be lost. */
static bool has_data(const struct val *v) {
    return !val_is_null(v) && !plan_has_unknown(v) && (val_len(v) || (!val_is(v, VAL_MAP) && !val_is(v, VAL_LIST)));
}

/* Returns the ID of a thing that has exactly this value. */
static const char *id_with_value(struct arena *a, const char *id, const struct val *v) {
    struct buf b = BUF_INIT;
    char hex[65];
    json_print(v, JSON_COMPACT | JSON_SORTED, &b);
    sha256_hex(b.data, b.len, hex);
    buf_done(&b);
    return arena_printf(a, "%s #%.16s", id, hex);
}

static const struct val *declared(const struct step *st, const char *key) {
    return st && st->kind == STEP_ACTION ? val_get(st->def->decl, key) : NULL;
}

const struct val *step_restores(struct arena *a, const struct step *st, const struct val *with) {
    const struct val *entries = declared(st, "restores");
    struct val *ids = NULL;
    for (size_t i = 0; i < val_len(entries); i++) {
        const char *id = fill_id(a, val_at(entries, i), with), *input = val_get_str(val_at(entries, i), "from", NULL);
        if (!id || (input && !tmpl_at(st->with, input)))
            continue;
        ids = ids ? ids : val_list_new(a);
        val_list_add(a, ids, val_str(a, id));
        if (input && has_data(val_get(with, input)))
            val_list_add(a, ids, val_str(a, id_with_value(a, id, val_get(with, input))));
    }
    return ids;
}

/* Returns a field of the result of the action's `before`, or NULL. */
static const struct val *lost_value(struct arena *a, const struct def *action, const struct model *state, const struct val *with,
                                    const char *field) {
    const struct val *before = NULL;
    struct call_signal sig = {0};
    if (!field || !action->fn[FN_BEFORE])
        return NULL;
    return model_call(state, action, FN_BEFORE, &with, 1, a, &before, NULL, &sig, err_new(a)) == CALL_OK ? val_get(before, field)
                                                                                                         : NULL;
}

const struct val *step_losses(struct arena *a, const struct step *st, const struct model *state, const struct val *with) {
    const struct val *entries = declared(st, "losses");
    bool has_id = false;
    for (size_t i = 0; i < val_len(entries); i++)
        has_id |= fill_id(a, val_at(entries, i), with) != NULL;
    struct val *losses = has_id ? val_list_new(a) : NULL;
    for (size_t i = 0; losses && i < val_len(entries); i++) {
        const char *id = fill_id(a, val_at(entries, i), with);
        const struct val *value = id ? lost_value(a, st->def, state, with, val_get_str(val_at(entries, i), "from", NULL)) : NULL;
        struct val *loss = val_map_new(a);
        val_map_set(a, loss, "text", val_str(a, text_with(a, val_get_str(val_at(entries, i), "text", ""), with)));
        if (val_is(value, VAL_BOOL) && !value->boolean)
            val_map_set(a, loss, "is_kept", val_bool(a, true));
        if (id)
            val_map_set(a, loss, "id", val_str(a, has_data(value) ? id_with_value(a, id, value) : id));
        val_list_add(a, losses, loss);
    }
    return losses;
}

const char *later_loss_text(const struct val *outputs, const char *otherwise) {
    const char *text = val_get_str(outputs, "later_loss", "");
    if (!*text || !strcmp(text, REHEARSED_PREFIX "later_loss") || is_masked(val_get(outputs, "later_loss")))
        return otherwise;
    return text;
}

/* ---- in a plan ---- */

/* The lines that restore one thing, in the order of the plan. */
struct restorers {
    const struct plan_line **lines;
    size_t n, cap;
};

static bool is_expected(const struct plan_line *l) {
    return l->with && !l->fails && !l->unsure && (l->will == WILL_RUN || (l->late && l->will == WILL_MAYBE));
}

static struct map *index_restorers(struct arena *a, const struct plan *p) {
    struct map *index = map_new(a);
    for (const struct plan_line *l = p->lines; l < p->lines + p->nlines; l++) {
        const struct val *ids = is_expected(l) ? step_restores(a, l->step, l->with) : NULL;
        for (size_t i = 0; i < val_len(ids); i++) {
            struct restorers *r = map_get(index, val_cstr(val_at(ids, i)));
            if (!r)
                map_put(index, val_cstr(val_at(ids, i)), r = arena_new_of(a, struct restorers));
            *arena_push(a, r->lines, r->n, r->cap) = l;
        }
    }
    return index;
}

const struct plan_line *plan_find_restorer(struct arena *a, const struct plan *p, struct map **index, const struct plan_line *l,
                                           const struct val *loss) {
    const char *id = is_expected(l) ? val_get_str(loss, "id", NULL) : NULL;
    if (id && !*index)
        *index = index_restorers(a, p);
    const struct restorers *r = id ? map_get(*index, id) : NULL;
    for (size_t i = 0; r && i < r->n; i++)
        if (r->lines[i] > l && (l->late || !r->lines[i]->late))
            return r->lines[i];
    return NULL;
}

/* ---- after a run ---- */

void losses_mark_restored(struct arena *a, struct val *restored, const struct val *ids, int64_t position) {
    for (size_t i = 0; i < val_len(ids); i++) {
        const char *id = val_cstr(val_at(ids, i));
        if (id && val_get_int(restored, id, INT64_MIN) < position)
            val_map_set(a, restored, id, val_int(a, position));
    }
}

const char *losses_remaining(struct arena *a, const struct val *losses, const char *all, const struct val *restored,
                             int64_t position) {
    const char *text = NULL;
    bool has_restored = false;
    for (size_t i = 0; i < val_len(losses); i++) {
        const char *id = val_get_str(val_at(losses, i), "id", NULL), *own = val_get_str(val_at(losses, i), "text", "");
        if (val_get(val_at(losses, i), "is_kept") || (id && val_get_int(restored, id, INT64_MIN) > position))
            has_restored = true;
        else
            text = text ? arena_printf(a, "%s and %s", text, own) : own;
    }
    return has_restored ? text : all;
}

bool plan_has_loss(const struct plan *p) {
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++)
        if (l->destroys && (l->will == WILL_RUN || l->will == WILL_MAYBE || l->may_run))
            return true;
    return p->no_return || val_len(p->discards) || val_len(p->discarded);
}

bool line_is_permanent(const struct plan_line *l) {
    return l->destroys && step_no_return(l->step) && !l->is_lossless;
}

static bool is_first_change(const struct plan *p, const struct plan_line *l) {
    for (const struct plan_line *before = p->lines; before < l; before++)
        if (before->will != WILL_SKIP && before->will != WILL_ALREADY && (step_may_change(before->step) || before->late))
            return false;
    return true;
}

bool line_is_approved_early(const struct plan *p, const struct plan_line *l) {
    const struct step *st = l->step;
    const bool has_own_loss = st->destroys || (st->def && st->def->own);
    const bool has_own_question = st->approve || st->manual || (has_own_loss && !(l->destroys && is_first_change(p, l)));
    return (l->is_shipped || !has_own_question) && l->wording && (l->will == WILL_RUN || l->will == WILL_MAYBE);
}

bool line_is_early_decision(const struct plan *p, const struct plan_line *l) {
    const struct step *st = l->step;
    return line_is_approved_early(p, l) && l->will == WILL_RUN && st->kind == STEP_ASK && !st->prompt && st->has_effect &&
           !st->neffects;
}
