#include "plan/wording/reading_words.h"

#include "plan/plan.h"
#include "runbook/reading.h"

#include <string.h>

struct filler {
    struct arena *arena;
    struct sandbox *sandbox;
    const struct scope *scope;
};

static bool is_known(struct tmpl_value part) {
    for (size_t i = 0; part.expr && i < part.expr->nrefs; i++)
        if (!strcmp(part.expr->refs[i].names[0], "item") || !strcmp(part.expr->refs[i].names[0], "index"))
            return false;
    return !val_is_null(part.value) && !plan_has_unknown(part.value) && !val_unobserved_why(part.value);
}

/* Returns a text, or the list that a single expression gives. */
static const struct val *fill(const struct filler *f, const struct tmpl *t) {
    struct tmpl_value *parts;
    const size_t n = tmpl_is_const(t) ? 0 : tmpl_split(f->sandbox, t, f->scope, f->arena, &parts);
    if (!n)
        return tmpl_source(t);
    if (n == 1 && is_known(*parts) && val_is(parts->value, VAL_LIST) && !parts->value->secret)
        return parts->value;
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < n; i++)
        if (is_known(parts[i]))
            val_show(parts[i].value, &b, 0);
        else
            buf_printf(&b, strcmp(parts[i].expr->text, "item") ? "${{ %s }}" : "<%s>", parts[i].expr->text);
    const struct val *text = val_str(f->arena, b.len ? b.data : "");
    buf_done(&b);
    return text;
}

static const struct val *fill_command(const struct filler *f, const struct tmpl *t) {
    struct val *words = val_list_new(f->arena);
    if (!val_is(tmpl_source(t), VAL_LIST))
        return fill(f, t);
    for (size_t i = 0; tmpl_item(t, i); i++) {
        const struct val *word = fill(f, tmpl_item(t, i));
        for (size_t k = 0; k < (val_is(word, VAL_LIST) ? val_len(word) : 1); k++)
            val_list_add(f->arena, words, val_is(word, VAL_LIST) ? val_at(word, k) : word);
    }
    return words;
}

static const struct val *describe(const struct filler *f, const struct step *st) {
    static const char *const keys[] = {"url", "on", "become"};
    struct val *out = val_map_new(f->arena);
    const struct tmpl *command = tmpl_at(st->argv, "command");
    if (val_get(st->doc, "command"))
        val_map_set(f->arena, out, "command", fill_command(f, command ? command : st->argv));
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const struct tmpl *t = tmpl_at(i ? st->context : st->with, keys[i]);
        if (t)
            val_map_set(f->arena, out, keys[i], fill(f, t));
    }
    return out;
}

const struct val *reading_words(struct arena *a, struct sandbox *sandbox, const struct runbook *rb, const struct scope *scope) {
    const struct filler f = {a, sandbox, scope};
    struct val *all = val_map_new(a);
    for (const struct part *part = rb->parts; part && part < rb->parts + rb->nparts; part++)
        if (part->reading)
            val_map_set(a, all, part->name, describe(&f, &part->reading->step));
    return all;
}
