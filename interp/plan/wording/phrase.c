#include "plan/wording/wording_priv.h"

#include <string.h>

void phrase_add(struct arena *a, struct phrase *p, struct piece piece) {
    if (!p->pieces) { /* most phrases are very short, and a plan can have many thousand lines */
        p->cap = 1;
        p->pieces = arena_array(a, struct piece, p->cap);
    }
    *arena_push(a, p->pieces, p->n, p->cap) = piece;
}

void phrase_add_text(struct arena *a, struct phrase *p, const char *text) {
    phrase_add(a, p, (struct piece){.kind = PIECE_TEXT, .text = text});
}

void phrase_add_value(struct arena *a, struct phrase *p, const char *name, const struct val *value) {
    const char *provider = val_unknown_provider(value);
    if (provider || !value || val_unobserved_why(value))
        phrase_add(a, p,
                   (struct piece){.kind = PIECE_UNKNOWN, .is_computed = true, .text = provider ? provider : "", .name = name});
    else
        phrase_add(a, p, (struct piece){.kind = PIECE_VALUE, .value = value, .name = name});
}

void phrase_append(struct arena *a, struct phrase *p, const struct phrase *more, bool is_shell) {
    for (size_t i = 0; more && i < more->n; i++) {
        phrase_add(a, p, more->pieces[i]);
        p->pieces[p->n - 1].is_shell |= is_shell;
    }
}

const char *phrase_source(struct arena *a, const struct phrase *p) {
    struct buf b = BUF_INIT;
    for (const struct piece *x = p->pieces; x && x < p->pieces + p->n; x++)
        if (x->kind != PIECE_VALUE)
            buf_printf(&b, x->kind == PIECE_SOURCE ? "<%s>" : "%s", x->text);
        else if (val_cstr(x->value))
            buf_adds(&b, val_cstr(x->value));
        else
            val_show(x->value, &b, 0);
    const char *text = arena_strdup(a, b.len ? b.data : "");
    buf_done(&b);
    return text;
}

const struct phrase *wording_input(const struct wording *w, const char *name) {
    for (size_t i = 0; i < w->ninputs; i++)
        if (!strcmp(w->inputs[i].name, name))
            return &w->inputs[i].phrase;
    return NULL;
}

void phrase_add_filled(struct arena *a, struct phrase *p, const char *text, const struct wording *w) {
    for (const char *open, *close; (open = strstr(text, "${")) && (close = strchr(open, '}')); text = close + 1) {
        phrase_add_text(a, p, arena_strndup(a, text, (size_t)(open - text)));
        const struct phrase *input = NULL;
        for (const char *name = open + 2; !input && name < close; name += strcspn(name, "|}") + 1)
            input = wording_input(w, arena_strndup(a, name, strcspn(name, "|}")));
        phrase_append(a, p, input, false);
    }
    phrase_add_text(a, p, text);
}

bool expr_is_reference(const struct expr *e) {
    size_t len = 0;
    for (size_t i = 0; e->nrefs == 1 && i < e->refs[0].n; i++)
        len += strlen(e->refs[0].names[i]) + (i > 0);
    return len == strlen(e->text);
}

/* Whether the provider is the output that a reference such as steps.ID.outputs.NAME names. */
static bool is_provider_of(struct arena *a, const char *provider, const struct expr_ref *r) {
    const char *tail = arena_printf(a, ".outputs.%s", r->names[3]), *id = r->names[1];
    size_t end = strlen(provider);
    if (end <= strlen(tail) || strcmp(provider + (end -= strlen(tail)), tail) != 0)
        return false;
    if (provider[end - 1] == ']')
        while (end && provider[end] != '[')
            end--;
    if (end < strlen(id))
        return false;
    const size_t start = end - strlen(id);
    return !strncmp(provider + start, id, strlen(id)) && (!start || provider[start - 1] == '.');
}

/* Each computation passes the provider of an unknown value on. So only the text of the expression can prove that the value is
 * an unchanged output. st: the step whose variables the expression sees, or NULL. */
void piece_name_output(struct arena *a, const struct step *st, const struct expr *e, struct piece *piece) {
    if (!e || !expr_is_reference(e))
        return;
    const struct expr_ref *r = e->refs;
    if (r->n == 2 && !strcmp(r->names[0], "vars")) {
        while (st && !tmpl_at(st->vars, r->names[1]))
            st = st->parent;
        if (st)
            piece_name_output(a, NULL, tmpl_expr(tmpl_at(st->vars, r->names[1])), piece);
    } else if (r->n > 3 && !strcmp(r->names[0], "steps") && !strcmp(r->names[2], "outputs") &&
               is_provider_of(a, piece->text, r)) {
        piece->is_computed = false;
        for (size_t i = 4; i < r->n; i++)
            piece->text = arena_printf(a, "%s.%s", piece->text, r->names[i]);
    }
}
