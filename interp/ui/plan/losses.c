#include "ui/plan/nodes.h"

#include "plan/losses.h"
#include "steps/rules.h"

static void say_named_losses(struct tree_builder *b, struct instance *in, const struct val *losses, const char *verb) {
    struct arena *a = b->arena;
    const struct plan_line *l = in->line;
    struct phrase *lost = NULL;
    for (size_t i = 0; i < val_len(losses); i++) {
        if (val_get(val_at(l->losses, i), "is_kept") || plan_find_restorer(a, b->plan, &b->restorers, l, val_at(l->losses, i)))
            continue;
        if (lost)
            phrase_add_text(a, lost, " and ");
        else
            lost = say(a, in, TEXT_LOSS, verb);
        phrase_add_filled(a, lost, val_get_str(val_at(losses, i), "text", ""), l->wording);
    }
    for (size_t i = 0; i < val_len(losses); i++) {
        const struct plan_line *restorer = plan_find_restorer(a, b->plan, &b->restorers, l, val_at(l->losses, i));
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
    const char *text = step_declared_loss(st);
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

/* As a value, the name of the joining member lets the items of a loop share one row. */
static void add_change_loss(const struct tree_builder *b, const struct plan_line *l, struct phrase *p) {
    const struct val *member = b->has_folds && l->is_shipped ? val_get(l->change, "joins") : NULL;
    const char *name = find_name(l->change_loss, val_cstr(member));
    if (name) {
        phrase_add_text(b->arena, p, arena_strndup(b->arena, l->change_loss, (size_t)(name - l->change_loss)));
        phrase_add_value(b->arena, p, "member", member);
    }
    phrase_add_text(b->arena, p, name ? name + member->string.len : l->change_loss);
}

void say_losses(struct tree_builder *b, struct instance *in) {
    const struct plan_line *l = in->line;
    const struct val *decl = l->step->kind == STEP_ACTION ? l->step->def->decl : NULL;
    const char *verb = line_is_unsure(l) || line_is_spare(l) ? "Can destroy " : "Destroys ";
    const char *text = val_get_str(decl, "destroys", NULL);
    if (l->step->sub && !l->step->change && !in->fold)
        say_hidden_losses(b->arena, in);
    else if (val_len(val_get(decl, "losses")) && b->form != TREE_DOCUMENT)
        say_named_losses(b, in, val_get(decl, "losses"), verb);
    else if (text)
        phrase_add_text(b->arena, say(b->arena, in, TEXT_LOSS, verb), text);
    if (l->change_loss && l->is_lossless && b->is_brief && l->is_shipped)
        say(b->arena, in, TEXT_NOTE, "No commit is lost");
    else if (l->change_loss && l->is_lossless)
        phrase_add_text(b->arena, say(b->arena, in, TEXT_NOTE, verb), l->change_loss);
    else if (l->change_loss) /* this loss depends on the state, which a document lacks */
        add_change_loss(b, l, say(b->arena, in, TEXT_LOSS, b->form == TREE_DOCUMENT ? "Can destroy " : verb));
    if (l->step->destroys)
        phrase_append(b->arena, say(b->arena, in, TEXT_LOSS, verb), &l->wording->destroys, false);
}
