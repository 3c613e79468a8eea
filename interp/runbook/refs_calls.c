#include "runbook/load.h"

#include "lua/scan.h"

#include <string.h>

/* Finds calls that fail with each input. Values never contain functions, so only the library, the sandbox and the expression
 * itself have any. */

struct calls {
    struct loading *ld;
    const struct expr *e;
    const struct tok *tokens;
};

static bool is(const struct calls *c, const struct tok *t, const char *word) {
    return tok_is(c->e->text, t, word);
}

static const char *text_between(const struct calls *c, const struct tok *first, const struct tok *last) {
    return arena_strndup(c->ld->arena, c->e->text + first->at, last->at + last->len - first->at);
}

/* Asks the sandbox. chain: names of the sandbox, such as json.decode. */
static bool is_function(const struct calls *c, const char *chain) {
    struct arena *a = c->ld->arena;
    struct call_signal signal = {0};
    struct expr *test;
    bool result = false;
    return expr_parse(c->ld->ld->sandbox, a, arena_printf(a, "type(%s) == 'function'", chain), mark_none(), &test, err_new(a)) &&
           expr_test(c->ld->ld->sandbox, test, &(struct scope){0}, a, &result, &signal, err_new(a)) == CALL_OK && result;
}

static struct diag *report(const struct calls *c, const struct tok *first, const struct tok *last, const char *problem) {
    const char *name = text_between(c, first, last);
    return err_mistake(c->ld->err, scan_mark(c->e->mark, c->e->text, first->at, strlen(name)), "not-a-function", "'%s' %s", name,
                       problem);
}

static void suggest_function(const struct calls *c, struct diag *d, const struct tok *name) {
    const char *word = text_between(c, name, name), *method = arena_printf(c->ld->arena, "string.%s", word);
    if (is_function(c, method))
        diag_hint(c->ld->err, d, "write TEXT:%s(…)", word);
    else if (refs_is_global(word) && is_function(c, word))
        diag_hint(c->ld->err, d, "write %s(VALUE, …)", word);
    else
        diag_hint(c->ld->err, d, "quorate doc expressions lists the functions");
}

/* Returns the last token of a chain such as a.b[c].d. */
static const struct tok *find_chain_end(const struct calls *c, const struct tok *t) {
    for (int depth = 0; t[1].kind != TOK_END && (depth || is(c, t, ".") || is(c, t + 1, ".") || is(c, t + 1, "[")); t++)
        depth += is(c, t + 1, "[") - is(c, t + 1, "]");
    return t;
}

static void check_chain(const struct calls *c, const struct place *p, const struct tok *first, const struct expr_ref *r) {
    const struct tok *last = find_chain_end(c, first);
    if (!is(c, last + 1, "(") && !is(c, last + 1, "{") && last[1].kind != TOK_STRING)
        return;
    const enum ref_kind kind = refs_classify(p, r);
    if (kind == REF_UNKNOWN || (kind != REF_VALUE && !r->call) || (kind == REF_LIBRARY && r->n == 2) ||
        (kind == REF_SANDBOX && is_function(c, text_between(c, first, last))))
        return;
    struct diag *d = report(c, first, last, kind == REF_VALUE ? "is a value, not a function" : "is not a function");
    if (last->kind == TOK_NAME && last != first)
        suggest_function(c, d, last);
}

static bool calls_own_function(const struct calls *c, const struct expr_ref *r) {
    struct library *lib = c->ld->ld->lib;
    if (r->n != 2 || !library_is_family(lib, r->names[0]))
        return false;
    const char *name = arena_printf(c->ld->arena, "%s.%s", r->names[0], r->names[1]);
    const struct def *d = library_get(lib, name, DEF_FUNC, mark_none(), err_new(c->ld->arena));
    return d && d->own;
}

/* Whether the expression, or a function of the site, can give a table its own function with this name. */
static bool defines_method(const struct calls *c, const char *name) {
    for (const struct tok *t = c->tokens; t->kind != TOK_END; t++)
        if (((is(c, t, name) || is(c, t, "]")) && is(c, t + 1, "=")) || (is(c, t, "function") && t[1].kind == TOK_NAME) ||
            (is(c, t, ".") && is(c, t + 1, name) && is(c, t + 2, ",")))
            return true;
    for (const struct expr_ref *r = c->e->refs; r && r < c->e->refs + c->e->nrefs; r++)
        if (calls_own_function(c, r))
            return true;
    return false;
}

static void check_method(const struct calls *c, const struct tok *colon) {
    const char *name = text_between(c, colon + 1, colon + 1), *owner = text_between(c, colon - 1, colon - 1);
    const bool is_field = colon - 1 > c->tokens && is(c, colon - 2, ".");
    if (!is_field && colon[-1].kind == TOK_NAME && library_is_family(c->ld->ld->lib, owner))
        return;
    if (!defines_method(c, name) && !is_function(c, arena_printf(c->ld->arena, "string.%s", name)))
        suggest_function(c, report(c, colon + 1, colon + 1, "is not a method of a text, and other values have no methods"),
                         colon + 1);
}

void refs_check_calls(const struct place *p, const struct expr *e) {
    struct loading *ld = p->ld;
    if (!strpbrk(e->text, "({\"'") || (!ld->err->advice && files_has_embedded(ld->ld->files, ld->rb->src)))
        return;
    struct expr fresh = {.text = e->text, .mark = e->mark}; /* the alias `cluster` has moved the references of e */
    const struct calls c = {.ld = ld, .e = &fresh, .tokens = scan_all(ld->arena, e->text, strlen(e->text), NULL)};
    scan_refs(ld->arena, &fresh, c.tokens);
    size_t next = 0;
    for (const struct tok *t = c.tokens; t->kind != TOK_END; t++)
        if (next < fresh.nrefs && fresh.refs[next].at == t->at)
            check_chain(&c, p, t, &fresh.refs[next++]);
        else if (t > c.tokens && is(&c, t, ":") && t[1].kind == TOK_NAME)
            check_method(&c, t);
}
