#include "cmd/doc/doc.h"

#include "ui/terminal/out.h"

#include <string.h>

/* Prints the declaration of a definition. */

enum { beside = 12 }; /* width of the titles, in columns */

/* Appends the type of an input or output, such as "list of string". */
static void add_type(struct buf *b, const struct val *e) {
    const struct val *of = val_get(e, "of") ? val_get(e, "of") : val_get(e, "items");
    buf_printf(b, ": %s", val_get_str(e, "type", "any"));
    if (of)
        buf_printf(b, " of %s", val_cstr(of) ? val_cstr(of) : val_get_str(of, "type", "any"));
}

static void add_sentence(struct buf *b, const char *title, const struct val *v, size_t most) {
    buf_printf(b, "%s%s", b->len ? ". " : "", title);
    if (!v)
        return;
    for (size_t i = 0; v->kind == VAL_LIST && i < val_len(v); i++) {
        buf_adds(b, i ? ", " : "");
        val_show(val_at(v, i), b, 0);
    }
    if (v->kind != VAL_LIST)
        val_show(v, b, most);
}

/* Prints the inputs or outputs of a definition, or the keys in the result of a probe. */
static void entries(struct arena *a, size_t indent, const struct val *map) {
    for (size_t i = 0; val_is(map, VAL_MAP) && i < map->map.n; i++) {
        const struct val *e = map->map.pairs[i].val, *below = val_get(e, "keys");
        struct buf type = BUF_INIT, text = BUF_INIT;
        add_type(&type, e);
        buf_adds(&text, val_get_str(e, "description", ""));
        if (val_get(e, "enum"))
            add_sentence(&text, "One of: ", val_get(e, "enum"), 0);
        if (val_get(e, "unit"))
            add_sentence(&text, "Unit: ", val_get(e, "unit"), 0);
        if (val_get(e, "default"))
            add_sentence(&text, "Default: ", def_value(a, e, val_get(e, "default")), 60);
        if (val_get_bool(e, "required", false))
            add_sentence(&text, "Required", NULL, 0);
        doc_entry(indent, map->map.pairs[i].key, type.data, text.data);
        buf_done(&type);
        buf_done(&text);
        for (const struct val *of = val_get(e, "of") ? val_get(e, "of") : val_get(e, "items"); !below && val_is(of, VAL_MAP); of = val_get(of, "of"))
            below = val_get(of, "keys");
        entries(a, indent + 2, below);
    }
}

static void section(struct arena *a, const char *title, const struct val *map) {
    if (!val_len(map))
        return;
    doc_heading(title);
    entries(a, 2, map);
}

static void value(const char *title, const struct val *v, const char *more) {
    struct buf b = BUF_INIT;
    if (val_is_null(v))
        return;
    add_sentence(&b, "", v, 0);
    buf_adds(&b, more);
    doc_beside(beside, title, b.data);
    buf_done(&b);
}

void doc_texts(const char *title, const struct val *texts) {
    if (val_len(texts) < 2) {
        const char *only = val_cstr(val_at(texts, 0) ? val_at(texts, 0) : texts);
        if (only)
            doc_beside(beside, title, only);
        return;
    }
    for (size_t i = 0; i < val_len(texts); i++) {
        struct buf left = BUF_INIT;
        buf_printf(&left, "%-*s-", beside, i ? "" : title);
        doc_beside(left.len + 2, left.data, val_cstr(val_at(texts, i)) ? val_cstr(val_at(texts, i)) : "");
        buf_done(&left);
    }
}

/* Prints the outcomes of an action other than success and failure. */
static void outcomes(const struct def *d) {
    const struct val *texts = val_get(d->decl, "outcome_texts");
    if (d->noutcomes)
        doc_heading("other outcomes, for tests and --fail");
    for (size_t i = 0; i < d->noutcomes; i++)
        doc_entry(2, d->outcomes[i].name, "", val_get_str(texts, d->outcomes[i].name, ""));
}

void doc_def(struct arena *a, const struct def *d) {
    static const struct {
        const char *word, *text;
    } unknown[] = {{"check", "quorate checks whether the action was done"},
                   {"again", "quorate repeats the action, which is harmless"},
                   {"ask", "quorate asks you whether the action was done"}};
    const struct val *v = d->decl;
    const char *otherwise = d->kind != DEF_ACTION ? "" : d->fn[FN_DONE] ? "check" : "ask", *if_unknown = val_get_str(v, "on_unknown", otherwise);
    out_printf(stdout, "%s %s: %s\n", def_kind_name(d->kind), d->name, val_get_str(v, "summary", ""));
    out_printf(stdout, "%-*s%s\n", beside, "from", d->src->name);
    value("changes", val_get(v, "changes"), "");
    value("severity", val_get(v, "severity"), "");
    value("reads", val_get(v, "needs"), "");
    value("destroys", val_get(v, "destroys"), val_get_bool(v, "no_return", false) ? ", permanently" : "");
    for (size_t i = 0; i < sizeof unknown / sizeof *unknown; i++)
        if (!strcmp(if_unknown, unknown[i].word))
            doc_beside(beside, "no answer", unknown[i].text);
    value("visible in", val_get(v, "settle"), " at most");
    value("until", val_get(v, "wait_for"), "");
    value("every", val_get(v, "every"), "");
    value("timeout", val_get(v, "timeout"), "");
    value("why", val_get(v, "why"), "");
    doc_texts("details", val_get(v, "description"));
    doc_texts("causes", val_get(v, "causes"));
    doc_texts("remedy", val_get(v, "remedy"));
    doc_texts("see", val_get(v, "see"));
    if (val_get_bool(v, "planned", false))
        doc_text("This action can only be planned and rehearsed.");
    section(a, "inputs", val_get(v, "inputs"));
    section(a, "outputs", val_get(v, "outputs"));
    section(a, "returns", val_get(val_get(v, "schema"), "keys"));
    if (d->kind == DEF_ACTION)
        outcomes(d);
}
