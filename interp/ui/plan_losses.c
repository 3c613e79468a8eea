#include "ui/plan_nodes.h"

#include <string.h>

/* An action names what it destroys in `losses`, and what it brings back in `restores`. Both map the ID of a thing to a text, and
 * both can contain the inputs of the action. So the plan finds the later step that restores a loss. */

/* The lines that restore one thing, in the order of the plan. */
struct restorers {
    const struct plan_line **lines;
    size_t n, cap;
};

static bool is_expected(const struct plan_line *l) {
    return l->with && !l->fails && !l->unsure && (l->will == WILL_RUN || (l->late && l->will == WILL_MAYBE));
}

/* Returns NULL if the ID contains an input that has no value, or whose value is only known during the run. */
static const char *fill_id(struct arena *a, const char *id, const struct plan_line *l) {
    for (const char *open = id, *close; (open = strstr(open, "${")) && (close = strchr(open, '}')); open = close) {
        const struct val *value = val_get(l->with, arena_strndup(a, open + 2, (size_t)(close - open - 2)));
        if (val_is_null(value) || plan_has_unknown(value))
            return NULL;
    }
    return text_with(a, id, l->with);
}

static void add_restorer(struct tree_builder *b, const struct plan_line *l, const struct val *entry) {
    const char *id = fill_id(b->arena, val_get_str(entry, "id", ""), l), *input = val_get_str(entry, "from", NULL);
    if (!id || (input && !tmpl_at(l->step->with, input)))
        return;
    struct restorers *r = map_get(b->restorers, id);
    if (!r)
        map_put(b->restorers, id, r = arena_new_of(b->arena, struct restorers));
    *arena_push(b->arena, r->lines, r->n, r->cap) = l;
}

static void index_restorers(struct tree_builder *b) {
    b->restorers = map_new(b->arena);
    for (const struct plan_line *l = b->plan->lines; l < b->plan->lines + b->plan->nlines; l++) {
        const struct val *restores = l->step->kind == STEP_ACTION && is_expected(l) ? val_get(l->step->def->decl, "restores")
                                                                                    : NULL;
        for (size_t i = 0; i < val_len(restores); i++)
            add_restorer(b, l, val_at(restores, i));
    }
}

/* Returns the first later line that restores the loss, or NULL. */
static const struct plan_line *find_restorer(struct tree_builder *b, const struct plan_line *l, const struct val *loss) {
    const char *id = is_expected(l) && val_get(loss, "id") ? fill_id(b->arena, val_get_str(loss, "id", ""), l) : NULL;
    if (id && !b->restorers)
        index_restorers(b);
    const struct restorers *r = id ? map_get(b->restorers, id) : NULL;
    for (size_t i = 0; r && i < r->n; i++)
        if (r->lines[i] > l && (l->late || !r->lines[i]->late))
            return r->lines[i];
    return NULL;
}

static void say_named_losses(struct tree_builder *b, struct instance *in, const struct val *losses, const char *verb) {
    struct arena *a = b->arena;
    const struct plan_line *l = in->line;
    struct phrase *lost = NULL;
    for (size_t i = 0; i < val_len(losses); i++) {
        if (find_restorer(b, l, val_at(losses, i)))
            continue;
        if (lost)
            phrase_add_text(a, lost, " and ");
        else
            lost = say(a, in, TEXT_LOSS, verb);
        phrase_add_filled(a, lost, val_get_str(val_at(losses, i), "text", ""), l->wording);
    }
    for (size_t i = 0; i < val_len(losses); i++) {
        const struct plan_line *restorer = find_restorer(b, l, val_at(losses, i));
        if (!restorer)
            continue;
        struct phrase *p = say(a, in, TEXT_NOTE, "Step ");
        phrase_add(a, p, (struct piece){.kind = PIECE_STEP, .text = restorer->path, .name = "step"});
        phrase_add_text(a, p, " restores ");
        phrase_add_filled(a, p, val_get_str(val_at(losses, i), "text", ""), l->wording);
    }
}

struct collected {
    struct arena *arena;
    struct val *texts; /* a map, so that each text occurs once */
};

static void collect_loss(void *ud, const struct step *st) {
    const struct collected *c = ud;
    const char *text = st->kind == STEP_ACTION ? val_get_str(st->def->decl, "destroys", NULL) : NULL;
    if (text)
        val_map_set(c->arena, c->texts, text, val_null());
    if (st->destroys)
        val_map_set(c->arena, c->texts,
                    tmpl_is_const(st->destroys) ? val_cstr(tmpl_source(st->destroys)) : "data that only the run can name",
                    val_null());
}

/* The inputs of the actions inside a runbook without lines are not known, so this function uses the general texts. */
static void say_hidden_losses(struct arena *a, struct instance *in) {
    struct collected c = {a, val_map_new(a)};
    each_hidden_step(in->line->step, collect_loss, &c);
    struct phrase *p = val_len(c.texts) ? say(a, in, TEXT_LOSS, "Can destroy ") : NULL;
    for (size_t i = 0; i < val_len(c.texts); i++)
        phrase_add_text(a, p, arena_printf(a, "%s%s", i ? "; " : "", c.texts->map.pairs[i].key));
}

void say_losses(struct tree_builder *b, struct instance *in) {
    const struct plan_line *l = in->line;
    const struct val *decl = l->step->kind == STEP_ACTION ? l->step->def->decl : NULL;
    const char *verb = line_is_unsure(l) || line_is_spare(l) ? "Can destroy " : "Destroys ";
    const char *text = val_get_str(decl, "destroys", NULL);
    if (l->step->sub)
        say_hidden_losses(b->arena, in);
    else if (val_len(val_get(decl, "losses")))
        say_named_losses(b, in, val_get(decl, "losses"), verb);
    else if (text)
        phrase_add_text(b->arena, say(b->arena, in, TEXT_LOSS, verb), text);
    if (l->step->destroys)
        phrase_append(b->arena, say(b->arena, in, TEXT_LOSS, verb), &l->wording->destroys, false);
}
