#include "ui/plan/nodes.h"

#include "runbook/site/clusters.h"
#include "steps/rules.h"

#include <string.h>

/* ---- the steps that one row stands for ---- */

bool line_needs_attention(const struct plan_line *l, bool has_lines) {
    const struct step *st = l->step;
    if (!l->is_shipped || step_has_gate(st) || st->kind == STEP_ASK || st->destroys || step_declared_loss(st))
        return true;
    if (l->will == WILL_TIME_OUT && !st->continue_on_failure)
        return true;
    return l->fails || l->refused || l->arrival || val_len(l->attests) || (st->sub && !has_lines && runbook_can_lose(st->sub));
}

struct survey {
    const struct tree_builder *b;
    struct fold *fold;
    size_t rows;
    bool has_command, needs_attention;
};

static void add_node_name(struct arena *a, const struct plan_line *l, struct val *names) {
    const struct phrase *on = l->step->takes_context ? wording_input(l->wording, "on") : NULL;
    if (on && on->n == 1 && on->pieces->kind == PIECE_VALUE && val_cstr(on->pieces->value))
        val_map_set(a, names, val_cstr(on->pieces->value), val_null());
}

/* lifts_notes: each of these lines runs once, so its notes are also true for the whole fold. */
static void survey_lines(struct survey *s, struct span lines, bool lifts_notes) {
    struct arena *a = s->b->arena;
    while (lines.at < lines.end) {
        const struct plan_line *l = lines.at;
        const struct span inside = span_take_line(&lines);
        const bool has_lines = inside.at < inside.end;
        const bool is_certain = lifts_notes && !l->step->for_each && !line_is_spare(l) && !line_is_unsure(l);
        if (l->wording) {
            s->needs_attention |= line_needs_attention(l, has_lines);
            s->has_command |= l->step->kind == STEP_COMMAND;
            s->rows += !(l->step->sub && has_lines) && line_is_shown(s->b, l);
            add_node_name(a, l, s->fold->nodes);
        }
        if (l->wording && l->wording->nnotes && is_certain)
            *arena_push(a, s->fold->noted, s->fold->nnoted, s->fold->cap) = l;
        survey_lines(s, inside, is_certain);
    }
}

const struct fold *fold_make(const struct tree_builder *b, const struct plan_line *l, struct span inside, bool is_in_fold) {
    const struct step *st = l->step;
    const bool is_helper = st->sub && st->sub->helper, has_gate = step_has_gate(st);
    const bool is_named_group = l->is_shipped && st->nchildren && (st->title || has_gate);
    if (!b->has_folds || !l->wording || l->arrival || inside.at == inside.end || !inside.at->is_shipped ||
        !(is_helper || is_named_group) || (!has_gate && (is_in_fold || st->destroys)))
        return NULL;
    struct survey s = {.b = b, .fold = arena_new_of(b->arena, struct fold)};
    s.fold->nodes = val_map_new(b->arena);
    survey_lines(&s, inside, is_helper || st->in->helper);
    if (!is_helper && !s.has_command) /* each action has a sentence for people */
        return NULL;
    return has_gate || (s.rows > 1 && !s.needs_attention) ? s.fold : NULL;
}

bool fold_hides(const struct fold *f, const struct plan_line *l, bool has_lines) {
    bool has_own_notes = l->wording->nnotes > 0;
    for (size_t i = 0; f && i < f->nnoted; i++)
        has_own_notes &= f->noted[i] != l;
    return f && !has_own_notes && !line_needs_attention(l, has_lines);
}

/* ---- the texts of a brief row ---- */

bool line_is_brief(const struct tree_builder *b, const struct plan_line *l) {
    return b->is_brief && l->is_shipped && l->step->title;
}

const char *find_name(const char *text, const char *name) {
    for (const char *s = text; text && name && *name && (s = strstr(s, name)); s++)
        if ((s == text || s[-1] == ' ') && strchr(" ,'", s[strlen(name)]))
            return s;
    return NULL;
}

static bool names_node(const struct phrase *p, const char *node) {
    for (size_t i = 0; i < p->n; i++)
        if (p->pieces[i].kind == PIECE_VALUE && find_name(val_cstr(p->pieces[i].value), node))
            return true;
    return false;
}

void say_nodes(struct tree_builder *b, struct instance *in) {
    struct arena *a = b->arena;
    struct val *all = in->fold ? in->fold->nodes : val_map_new(a);
    if (!in->fold)
        add_node_name(a, in->line, all);
    const char **unnamed = arena_array(a, const char *, val_len(all) + 1);
    size_t n = 0;
    for (size_t i = 0; i < val_len(all); i++)
        if (!names_node(&in->sayings[0].phrase, all->map.pairs[i].key))
            unnamed[n++] = all->map.pairs[i].key;
    /* A join also reads from other members, which differ between the items of a loop, and would split its row. */
    if (!n || (in->fold && in->line->change && n < val_len(all)))
        return;
    struct phrase *p = say(a, in, TEXT_REMARK, n < val_len(all) ? "(also on " : "(on ");
    phrase_add_value(a, p, "nodes", labels_text(b, unnamed, n));
    phrase_add_text(a, p, ")");
}

bool title_tells_change(const struct plan_line *l) {
    const struct phrase *title = &l->wording->title;
    for (size_t i = 0; i < val_len(l->change); i++)
        if (val_cstr(l->change->map.pairs[i].val) && !names_node(title, val_cstr(l->change->map.pairs[i].val)))
            return false;
    if (!l->change || plan_has_unknown(l->change) || val_get(l->change, "demotes"))
        return false;
    return !val_get(l->change, "promotes") || l->step->change->cluster->is_solo ||
           (title->pieces->kind == PIECE_TEXT && !strcmp(title->pieces->text, "Promote "));
}

/* ---- rows ---- */

bool rows_hide(struct plan_row *first, bool is_in_fold) {
    bool are_hidden = true;
    for (struct plan_row *row = first, *previous = NULL; row; previous = row, row = row->next) {
        const bool is_empty = rows_hide(row->inside, is_in_fold || row->is_fold);
        row->is_hidden = is_empty && (row->line ? is_in_fold && row->is_minor : is_in_fold || row->is_fold);
        are_hidden &= row->is_hidden;
        if (previous && !row->is_hidden && !row->line && row->inside && row->inside->spare) /* "only if step 3.5 fails" */
            previous->is_hidden = false;
    }
    return are_hidden;
}

const struct plan_row *row_or_heading(const struct plan_row *row) {
    while (row && row->is_hidden)
        row = row->heading;
    return row;
}

bool row_has_visible_steps(const struct plan_row *row) {
    for (row = row->inside; row && row->is_hidden;)
        row = row->next;
    return row != NULL;
}

void loop_join_rows(struct arena *a, const struct node *loop) {
    struct plan_row *step = loop->only_row, *heading = step->heading;
    const struct row_text *doubts = heading->texts + 1, *end = heading->texts + heading->ntexts;
    struct val *pace = val_list_new(a);
    val_list_add(a, pace, val_str(a, "(one at a time)"));
    heading->texts = NULL;
    heading->ntexts = heading->cap = 0;
    for (size_t i = 0; i < step->ntexts; i++) {
        *arena_push(a, heading->texts, heading->ntexts, heading->cap) = step->texts[i];
        if (!i && loop->step->parallel <= 1 && val_get(step->line->change, "joins"))
            *arena_push(a, heading->texts, heading->ntexts, heading->cap) = (struct row_text){TEXT_REMARK, pace};
        for (; !i && doubts < end; doubts++)
            *arena_push(a, heading->texts, heading->ntexts, heading->cap) = *doubts;
    }
    heading->line = step->line;
    heading->has_verb = step->has_verb;
    heading->destroys = step->destroys;
    step->is_hidden = step->is_joined = true;
}
