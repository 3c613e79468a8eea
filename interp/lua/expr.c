#include "lua/expr.h"

#include "lua/lval.h"
#include "lua/model/model_priv.h"
#include "lua/sandbox/sandbox_priv.h"
#include "lua/scan.h"

#include <ctype.h>
#include <string.h>

/* --- parsing --- */

static const char lead[] = "return ";

/* Passes the text to the compiler byte by byte. After a syntax error, the number of passed bytes shows the column of the error. quorate needs this method,
 * because the messages of Lua 5.4 contain only the line. */
struct feed {
    const char *text;
    size_t len, pos;
    bool led;
};

static const char *feed(lua_State *L, void *ud, size_t *size) {
    (void)L;
    struct feed *f = ud;
    if (!f->led) {
        f->led = true;
        *size = sizeof lead - 1;
        return lead;
    }
    *size = f->pos < f->len;
    return *size ? f->text + f->pos++ : NULL;
}

struct parse {
    struct expr *e;
    const struct tok *toks;
    struct err *err;
    bool ok;
};

/* Removes the position from a message such as "expression:1: unexpected symbol near '%'". */
static const char *bare(const char *message) {
    const char *p = strchr(message, ':');
    if (p && isdigit((unsigned char)p[1])) {
        p++;
        while (isdigit((unsigned char)*p))
            p++;
        if (p[0] == ':' && p[1] == ' ')
            return p + 2;
    }
    return message;
}

static void syntax_error(struct parse *p, const char *message, size_t read) {
    const struct expr *e = p->e;
    const struct tok *t = p->toks, *at = t;
    bool at_end = strstr(message, "near <eof>") != NULL;
    /* quorate assumes that the compiler has read one byte after the unexpected token, except at the end of the text */
    for (; t->kind != TOK_END; t++)
        if (at_end || t->at + (read < strlen(e->text) ? 1 : 0) < read)
            at = t;
    size_t off = at_end ? at->at + at->len : at->at;
    if (at_end && off && off >= strlen(e->text))
        off = at->at;
    struct diag *d = err_add(p->err, scan_mark(e->mark, e->text, off, at->len ? at->len : 1), "expr-syntax", "%s", bare(message));
    if (at_end)
        diag_hint(p->err, d, "the expression ends too early");
}

static int check_syntax(lua_State *L) {
    struct parse *p = lua_touserdata(L, 1);
    struct feed f = {.text = p->e->text, .len = strlen(p->e->text)};
    p->ok = lua_load(L, feed, &f, "=expression", "t") == LUA_OK;
    if (!p->ok)
        syntax_error(p, lua_tostring(L, -1), f.pos);
    return 0;
}

static bool is_path(const char *text, const struct tok *t) {
    int depth = 0;
    if (t->kind != TOK_NAME)
        return false;
    for (t++; t->kind != TOK_END; t++) {
        const bool opens = tok_is(text, t, "[");
        if (!depth && !opens && t->kind != TOK_NAME && !tok_is(text, t, "."))
            return false;
        depth += opens - tok_is(text, t, "]");
    }
    return true;
}

bool expr_parse(struct sandbox *sandbox, struct arena *a, const char *text, struct mark at, struct expr **ret, struct err *err) {
    size_t n, bad = err->nerrors;
    struct expr *e = arena_new_of(a, struct expr);
    e->text = arena_strdup(a, text);
    e->mark = at;
    struct tok *toks = scan_all(a, text, strlen(text), &n);
    if (!n) {
        diag_hint(err, err_add(err, at, "expr-syntax", "an expression is missing"), "write an expression such as state.db.quorum.held");
        return false;
    }
    if (scan_hints(e, toks, err))
        return false;
    struct parse p = {.e = e, .toks = toks, .err = err};
    if (sandbox_run(sandbox, sandbox->L, check_syntax, &p, a, NULL, err) != CALL_OK || !p.ok)
        return false;
    /* Lua accepts `return 1;`, but `1;` is not an expression */
    if (tok_is(text, &toks[n - 1], ";"))
        err_add(err, scan_mark(at, text, toks[n - 1].at, 1), "expr-syntax", "write one expression, without ';'");
    scan_refs(a, e, toks);
    e->is_path = is_path(text, toks);
    if (err->nerrors > bad)
        return false;
    *ret = e;
    return true;
}

/* --- evaluating --- */

struct eval {
    struct sandbox *sandbox;
    struct expr *e;
    struct arena *a;
    struct err *err;
    const struct val *ret;
    const char *part;          /* the value becomes this part of a new state, see expr_state. NULL: no new state */
    struct model *model;
    bool reads_secrets;        /* see expr_read_secrets */
    bool edits;                /* `model` is the state of the scope, and gets the value. See expr_edit */
};

/* An expression can name a capability or a finding without (), as in `db.quorum and …`. with_calls adds the
 * (). Otherwise, the condition would test a function value, which always counts as true. */
static const char *with_calls(struct eval *v) {
    const struct expr *e = v->e;
    struct library *lib = v->sandbox->lib;
    size_t n, from = 0;
    const char *out = "";
    struct tok *t = scan_all(v->a, e->text, strlen(e->text), &n);
    for (size_t i = 0; lib && i + 2 < n; i++) {
        if (t[i].kind != TOK_NAME || !tok_is(e->text, &t[i + 1], ".") || t[i + 2].kind != TOK_NAME)
            continue;
        if (i && (tok_is(e->text, &t[i - 1], ".") || tok_is(e->text, &t[i - 1], ":")))
            continue;
        const struct tok *next = &t[i + 3];
        size_t end = t[i + 2].at + t[i + 2].len;
        if (next->kind == TOK_STRING || (next->kind != TOK_END && strchr(".:({[", e->text[next->at]) && !tok_is(e->text, next, "..")))
            continue;
        const char *name = arena_printf(v->a, "%.*s.%.*s", (int)t[i].len, e->text + t[i].at, (int)t[i + 2].len, e->text + t[i + 2].at);
        if (!library_has(lib, name))
            continue;
        const struct def *d = library_load(lib, v->sandbox->L, name, e->mark, err_new(v->a));
        if (!d || (d->kind != DEF_CAPABILITY && d->kind != DEF_FINDING))
            continue;
        out = arena_printf(v->a, "%s%.*s()", out, (int)(end - from), e->text + from);
        from = end;
    }
    return arena_printf(v->a, "%s%s", out, e->text + from);
}

/* Returns the expression as a chunk whose argument is the guard of its comparisons (lua/sandbox/duration.c). */
static const char *with_guards(struct arena *a, const char *text) {
    size_t n, from = 0;
    const char *out = "local _GUARD = ... return ";
    const struct tok *t = scan_all(a, text, strlen(text), &n);
    for (size_t i = 1; i < n; i++) {
        if (i + 2 < n && tok_is(text, &t[i], "<") && tok_is(text, &t[i + 1], "const") && tok_is(text, &t[i + 2], ">")) {
            i += 2;
        } else if (t[i].kind == TOK_OP && strchr("<>", text[t[i].at]) && (t[i].len == 1 || text[t[i].at + 1] == '=')) {
            out = arena_printf(a, "%s%.*s |_GUARD", out, (int)(t[i].at - from), text + from);
            from = t[i].at;
        }
    }
    return arena_printf(a, "%s%s", out, text + from);
}

static int evaluate(lua_State *L) {
    struct eval *v = lua_touserdata(L, 1);
    struct sandbox *b = v->sandbox;
    if (!v->e->ref) {
        const char *text = with_guards(v->a, with_calls(v));
        if (luaL_loadbufferx(L, text, strlen(text), "=expression", "t") != LUA_OK)
            return lua_error(L);
        env_push_expression(L, v->e->mark);
        lua_setupvalue(L, -2, 1);
        v->e->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    }
    lua_newtable(L);
    lua_rawseti(L, LUA_REGISTRYINDEX, b->scope_names);
    lua_rawgeti(L, LUA_REGISTRYINDEX, v->e->ref);
    duration_push_guard(L);
    b->spelling = NULL;
    lua_call(L, 1, 1);
    const char *spelling = b->wants_spelling && lua_isstring(L, -1) ? b->spelling : NULL;
    opaque_raise(L, -1);
    if (v->edits) {
        v->edits = model_replace(L, v->model, v->part);
        return 0;
    }
    if (v->part) {
        v->model = model_take(L, b->scope->state, v->part);
        return 0;
    }
    if (lval_to(L, -1, v->a, "the result", &v->ret, v->err) && spelling)
        v->ret = val_spelled(v->a, v->ret, spelling);
    return 0;
}

/* An error inside a Lua file keeps its position and gets a note with the expression. Other errors get the position of the expression. */
static void place(struct err *err, struct diag *since, const struct expr *e) {
    for (struct diag *d = since ? since->next : err->first; d; d = d->next) {
        if (!d->mark.src)
            d->mark = e->mark;
        else if (e->mark.src)
            diag_note(err, d, "while evaluating '%s' at %s:%u", e->text, e->mark.src->name, e->mark.line);
    }
}

static enum call_result run(struct eval *v, const struct scope *s, struct call_signal *sig) {
    struct sandbox *sandbox = v->sandbox;
    struct arena *a = v->a;
    struct err *err = v->err;
    const struct scope *outer = sandbox->scope;
    const struct expr *outer_expr = sandbox->expr;
    const struct model *model = sandbox->model;
    struct arena *arena = sandbox->scope_arena;
    const bool outer_reads = sandbox->reads_secrets, outer_wants = sandbox->wants_spelling;
    struct diag *since = err->last;
    size_t before = err->nerrors;
    sandbox->scope = s;
    sandbox->expr = v->e;
    sandbox->scope_arena = a;
    sandbox->model = s ? s->state : NULL;
    sandbox->reads_secrets = v->reads_secrets;
    sandbox->wants_spelling = v->e->is_path;
    enum call_result r = sandbox_run(sandbox, sandbox->L, evaluate, v, a, sig, err);
    sandbox->wants_spelling = outer_wants;
    sandbox->reads_secrets = outer_reads;
    sandbox->scope = outer;
    sandbox->expr = outer_expr;
    sandbox->scope_arena = arena;
    sandbox->model = model;
    if (err->nerrors > before) {
        place(err, since, v->e);
        return CALL_ERROR;
    }
    return r;
}

void expr_read_secrets(struct sandbox *sandbox, mask_fn *mask, void *ud) {
    sandbox->mask = mask;
    sandbox->mask_ud = ud;
}

static bool reaches_secret_output(const struct expr_ref *r, const struct scope *s, struct arena *a) {
    const char *root = r->names[0];
    const bool is_step = !strcmp(root, "steps") && r->n > 1 && s->step;
    const struct val *v = is_step                   ? s->step(s->ud, a, r->names[1])
                          : !strcmp(root, "item")   ? s->item
                          : !strcmp(root, "inputs") ? s->inputs
                                                    : val_get(s->names, root);
    for (size_t i = is_step ? 2 : 1; val_is(v, VAL_MAP) && i < r->n; i++)
        v = val_get(v, r->names[i]);
    return v && val_has_secret_output(v);
}

/* A list stays visible, because the journal needs the number of its items. */
static const struct val *hide_result(struct arena *a, const struct val *v) {
    if (v->kind == VAL_NULL || v->kind == VAL_BOOL || val_unobserved_why(v))
        return v;
    if (v->kind != VAL_LIST)
        return val_secret_output(a, v);
    struct val *list = val_list_new(a);
    for (size_t i = 0; i < val_len(v); i++)
        val_list_add(a, list, hide_result(a, val_at(v, i)));
    return list;
}

enum call_result expr_eval(struct sandbox *sandbox, const struct expr *e, const struct scope *s, struct arena *a, const struct val **ret,
                           struct call_signal *sig, struct err *err) {
    struct eval v = {.sandbox = sandbox, .e = (struct expr *)e, .a = a, .err = err}; /* the cast removes const, because the compiled function is stored in e */
    for (size_t i = 0; s && sandbox->mask && !v.reads_secrets && i < e->nrefs; i++)
        v.reads_secrets = reaches_secret_output(&e->refs[i], s, a);
    const enum call_result r = run(&v, s, sig);
    if (r != CALL_OK)
        return r;
    if (v.reads_secrets)
        sandbox->mask(sandbox->mask_ud, a, v.ret);
    *ret = v.reads_secrets ? hide_result(a, v.ret) : v.ret;
    return r;
}

struct model *expr_state(struct sandbox *sandbox, const struct expr *e, const struct scope *s, const char *part, struct arena *a, struct err *err) {
    struct eval v = {.sandbox = sandbox, .e = (struct expr *)e, .a = a, .err = err, .part = part};
    struct call_signal sig = {0};
    return run(&v, s, &sig) == CALL_OK ? v.model : NULL;
}

bool expr_edit(struct sandbox *sandbox, const struct expr *e, const struct scope *s, struct model *state, const char *part,
    struct arena *a) {
    if (sandbox->has_unknown) /* `copy` must raise the signal of an unknown value, but a draft does not look at all values */
        return false;
    struct eval v = {.sandbox = sandbox, .e = (struct expr *)e, .a = a, .err = err_new(a), .part = part, .model = state, .edits = true};
    struct call_signal sig = {0};
    sandbox->copies_late = true;
    const bool ok = run(&v, s, &sig) == CALL_OK && v.edits;
    sandbox->copies_late = false;
    return ok;
}

enum call_result expr_test(struct sandbox *sandbox, const struct expr *e, const struct scope *s, struct arena *a, bool *ret, struct call_signal *sig,
                           struct err *err) {
    const struct val *v = NULL;
    enum call_result r = expr_eval(sandbox, e, s, a, &v, sig, err);
    if (r != CALL_OK)
        return r;
    if (val_is(v, VAL_BOOL)) {
        *ret = v->boolean;
        return CALL_OK;
    }
    struct diag *d = err_add(err, e->mark, "not-boolean", "the expression must be true or false, not %s",
                             val_is_null(v) ? "nil" : val_kind_name(v->kind));
    if (val_is(v, VAL_INT) && v->integer == 0)
        diag_hint(err, d, "in Lua, 0 counts as true. Write a comparison such as … > 0");
    else if (val_is_null(v))
        diag_hint(err, d, "check the name, or test the value with … ~= nil");
    else
        diag_hint(err, d, "compare the value with another value");
    return CALL_ERROR;
}
