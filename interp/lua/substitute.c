#include "lua/substitute.h"

#include "lua/scan.h"
#include "value/json.h"

#include <string.h>

/* A ${{ … }} in a string. All positions are offsets in bytes. */
struct hole {
    size_t open, close; /* before ${{ and after }} */
    const char *text;   /* the expression, without spaces around it */
};

static bool find_hole(struct arena *a, const char *s, size_t from, struct hole *ret) {
    const char *open = strstr(s + from, "${{");
    size_t start = open ? (size_t)(open - s) + 3 : 0;
    const size_t end = open ? scan_template_end(s, strlen(s), start) : 0;
    if (!end)
        return false;
    size_t stop = end;
    start += strspn(s + start, " \t\n");
    while (stop > start && strchr(" \t\n", s[stop - 1]))
        stop--;
    *ret = (struct hole){.open = (size_t)(open - s), .close = end + 2, .text = arena_strndup(a, s + start, stop - start)};
    return true;
}

static bool is_reference(const char *text) {
    return !text[strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.")];
}

/* ---- a value as a Lua expression ---- */

static void add_literal(struct buf *out, const char *s, size_t n) {
    buf_addc(out, '"');
    for (size_t i = 0; i < n; i++)
        if ((unsigned char)s[i] < ' ' || s[i] == '"' || s[i] == '\\')
            buf_printf(out, "\\%03d", s[i]);
        else
            buf_addc(out, s[i]);
    buf_addc(out, '"');
}

static void add_string(struct arena *a, struct buf *out, const char *s) {
    struct hole h;
    size_t from = 0;
    if (!find_hole(a, s, 0, &h)) {
        add_literal(out, s, strlen(s));
        return;
    }
    if (!h.open && !s[h.close]) {
        buf_printf(out, is_reference(h.text) ? "%s" : "(%s)", h.text);
        return;
    }
    buf_addc(out, '(');
    for (; find_hole(a, s, from, &h); from = h.close) {
        add_literal(out, s + from, h.open - from);
        buf_printf(out, " .. (%s) .. ", h.text);
    }
    add_literal(out, s + from, strlen(s + from));
    buf_addc(out, ')');
}

static void add_value(struct arena *a, struct buf *out, const struct val *v) {
    if (val_is_null(v)) {
        buf_adds(out, "nil");
    } else if (val_cstr(v)) {
        add_string(a, out, val_cstr(v));
    } else if (v->kind == VAL_LIST || v->kind == VAL_MAP) {
        buf_adds(out, v->kind == VAL_LIST ? "list{" : "{");
        for (size_t i = 0; i < val_len(v); i++) {
            buf_adds(out, i ? ", " : "");
            if (v->kind == VAL_MAP) {
                buf_addc(out, '[');
                add_literal(out, v->map.pairs[i].key, strlen(v->map.pairs[i].key));
                buf_adds(out, "] = ");
            }
            add_value(a, out, v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i]);
        }
        buf_addc(out, '}');
    } else {
        json_print(v, JSON_COMPACT, out);
    }
}

/* is_indexed: a field, an index or a method follows. Lua allows these only after a name or a parenthesis. */
static void add_operand(struct arena *a, struct buf *out, const struct val *v, bool is_indexed) {
    struct buf b = BUF_INIT;
    add_value(a, &b, v);
    const bool is_constant = !val_cstr(v) || *b.data == '"';
    buf_printf(out, *b.data == '-' || (is_indexed && is_constant) ? "(%s)" : "%s", b.data);
    buf_done(&b);
}

/* ---- replacing ---- */

static bool is_any(const char *text, const struct tok *t, const char *const *words) {
    while (*words && !tok_is(text, t, *words))
        words++;
    return *words != NULL;
}

static void add_expression(struct substitution *s, struct buf *out, const char *text) {
    static const char *const selectors[] = {".", ":", NULL}, *const indexes[] = {".", ":", "[", NULL},
                             *const outer[] = {"with", "inputs", "steps", "item", "index", "outcome", NULL};
    size_t n, from = 0;
    const struct tok *t = scan_all(s->arena, text, strlen(text), &n);
    for (size_t i = 0; i < n; i++) {
        if (t[i].kind != TOK_NAME || !is_any(text, &t[i], outer) || (i && is_any(text, &t[i - 1], selectors)))
            continue;
        const bool is_input = tok_is(text, &t[i], "with") && tok_is(text, &t[i + 1], ".") && t[i + 2].kind == TOK_NAME;
        const struct tok *last = &t[is_input ? i + 2 : i];
        const struct val *v = is_input ? val_get(s->values, arena_strndup(s->arena, text + last->at, last->len)) : NULL;
        if (!v) {
            s->wrong_name = arena_strndup(s->arena, text + t[i].at, last->at + last->len - t[i].at);
            continue;
        }
        buf_add(out, text + from, t[i].at - from);
        add_operand(s->arena, out, v, is_any(text, last + 1, indexes));
        from = last->at + last->len;
    }
    buf_adds(out, text + from);
}

static const struct val *finish(struct substitution *s, struct buf *b) {
    const struct val *v = val_marked(s->arena, val_strn(s->arena, b->data, b->len), s->mark);
    buf_done(b);
    return v;
}

const struct val *substitute_expression(struct substitution *s, const struct val *v) {
    struct buf b = BUF_INIT;
    if (!val_cstr(v))
        return val_marked(s->arena, v, s->mark);
    add_expression(s, &b, val_cstr(v));
    return finish(s, &b);
}

const struct val *substitute_template(struct substitution *s, const struct val *v) {
    if (val_is(v, VAL_MAP)) {
        struct val *m = val_map_new(s->arena);
        for (size_t i = 0; i < val_len(v); i++)
            val_map_set_marked(s->arena, m, v->map.pairs[i].key, s->mark, substitute_template(s, v->map.pairs[i].val));
        return val_marked(s->arena, m, s->mark);
    }
    if (val_is(v, VAL_LIST)) {
        struct val *list = val_list_new(s->arena);
        for (size_t i = 0; i < val_len(v); i++)
            val_list_add(s->arena, list, substitute_template(s, val_at(v, i)));
        return val_marked(s->arena, list, s->mark);
    }
    const char *text = val_cstr(v);
    if (!text)
        return val_marked(s->arena, v, s->mark);
    struct buf b = BUF_INIT;
    size_t from = 0;
    for (struct hole h; find_hole(s->arena, text, from, &h); from = h.close) {
        buf_add(&b, text + from, h.open - from);
        buf_adds(&b, "${{ ");
        add_expression(s, &b, h.text);
        buf_adds(&b, " }}");
    }
    buf_adds(&b, text + from);
    return finish(s, &b);
}
