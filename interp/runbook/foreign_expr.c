#include "runbook/foreign.h"

#include "lua/scan.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Sources: https://docs.ansible.com/ansible/latest/playbook_guide/playbooks_conditionals.html and
 * https://pkg.go.dev/text/template */

size_t foreign_name_len(const char *text) {
    size_t n = 0;
    while (isalpha((unsigned char)text[n]) || text[n] == '_' || (n && isdigit((unsigned char)text[n])))
        n++;
    return n;
}

static bool is_word(const char *text, size_t len, const char *const *words) {
    for (; *words; words++)
        if (strlen(*words) == len && !memcmp(*words, text, len))
            return true;
    return false;
}

/* If the text begins with one of these forms, appends its translation and returns its length. Otherwise returns 0. */
static size_t add_form(const char *text, bool is_result, struct buf *out) {
    static const struct {
        const char *theirs, *ours;
        bool is_result; /* only after the name of a result */
    } forms[] = {{".rc", ".outputs.status", true}, {".stdout", ".outputs.stdout", true}, {".stderr", ".outputs.stderr", true},
                 {" is failed", ".failed", true},  {" is succeeded", ".ok", true},       {" is skipped", ".skipped", true},
                 {"!=", "~=", false},              {"&&", "and", false},                 {"||", "or", false},
                 {"is defined", "~= nil", false},  {"is not defined", "== nil", false},  {"True", "true", false},
                 {"False", "false", false},        {"inventory_hostname", "item", false}, {"groups", "site.groups", false}};
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const size_t n = strlen(forms[i].theirs);
        if (forms[i].is_result != is_result || strncmp(text, forms[i].theirs, n) != 0 ||
            (isalpha((unsigned char)text[n - 1]) && foreign_name_len(text + n)))
            continue;
        buf_adds(out, forms[i].ours);
        return n;
    }
    return 0;
}

/* Appends a name that does not follow a dot. Returns the number of bytes that were read. */
static size_t add_name(const struct foreign_names *names, const char *text, struct buf *out) {
    static const char *const ours[] = {
        "and", "or", "not", "in", "is", "nil", "true", "false", "item", "index", "inputs", "vars", "state", "steps",
        "site", "run", NULL};
    struct arena *a = names->ld->arena;
    const size_t n = foreign_name_len(text), dotted = text[n] == '.' ? n + 1 + foreign_name_len(text + n + 1) : n;
    const char *name = arena_strndup(a, text, n);
    if (val_get(names->registered, name)) {
        buf_printf(out, "steps.%s", name);
        return n + add_form(text + n, true, out);
    }
    const bool is_ours =
        is_word(text, n, ours) || text[dotted] == '(' || library_has(names->ld->ld->lib, arena_strndup(a, text, dotted));
    const char *root = val_get(names->vars, name) ? "vars." : "inputs.";
    buf_printf(out, "%s%s", is_ours ? "" : root, name);
    return n;
}

const char *foreign_expr(const struct foreign_names *names, const char *text) {
    if (strstr(text, "function"))
        return text; /* the text is Lua already, and can have its own variables */
    struct buf out = BUF_INIT;
    char before = 0; /* the last character that is not a space */
    for (size_t n; *text; text += n) {
        const bool is_member = before == '.' || before == ':' || before == '|' || isdigit((unsigned char)before);
        const char *quote = *text == '"' || *text == '\'' ? strchr(text + 1, *text) : NULL;
        n = quote || (is_member && foreign_name_len(text) && before != '|' && !isdigit((unsigned char)before))
                ? 0
                : add_form(text, false, &out);
        if (n) {
            before = 0;
            continue;
        }
        const size_t digits = *text == '[' ? strspn(text + 1, "0123456789") : 0;
        if (digits && digits < 9 && text[digits + 1] == ']' && out.len && !strchr(" (,", out.data[out.len - 1])) {
            buf_printf(&out, "[%ld]", strtol(text + 1, NULL, 10) + 1);
            n = digits + 2;
        } else if (foreign_name_len(text) && !is_member) {
            n = add_name(names, text, &out);
        } else {
            n = quote ? (size_t)(quote + 1 - text) : foreign_name_len(text) ? foreign_name_len(text) : 1;
            buf_add(&out, text, n);
        }
        if (text[n - 1] != ' ' || isdigit((unsigned char)before))
            before = text[n - 1];
    }
    text = arena_strdup(names->ld->arena, out.data);
    buf_done(&out);
    return scan_replace_in(names->ld->arena, text);
}

void foreign_check_expr(struct loading *ld, const struct expr *e, bool (*is_function)(const char *name)) {
    if (!strstr(e->text, "[0]") && !strchr(e->text, '|'))
        return;
    for (const struct tok *t = scan_all(ld->arena, e->text, strlen(e->text), NULL); t->kind != TOK_END; t++) {
        const bool is_value = t->kind == TOK_NAME || tok_is(e->text, t, ")") || tok_is(e->text, t, "]");
        if (is_value && tok_is(e->text, t + 1, "[") && tok_is(e->text, t + 2, "0") && tok_is(e->text, t + 3, "]")) {
            struct diag *d = err_warn(ld->err, scan_mark(e->mark, e->text, t[1].at, 3), "index-zero",
                                      "a list has no item 0, so this value is nil");
            diag_hint(ld->err, d, "write [1] for the first item");
        }
        for (const struct expr_ref *r = e->refs; tok_is(e->text, t, "|") && r && r < e->refs + e->nrefs; r++)
            if (r->n == 1 && !r->call && tok_is(e->text, t + 1, r->names[0]) && is_function(r->names[0])) {
                diag_hint(ld->err, err_warn(ld->err, r->mark, "foreign-filter", "Lua has no filters, so this expression fails"),
                          "write %s(VALUE)", r->names[0]);
                break;
            }
    }
}

const char *foreign_find(const char *text, size_t *ret_len) {
    static const char *const go_words[] = {"end", "else", "break", "continue", "nil", "true", "false", "println", NULL};
    for (const char *open = text, *close; (open = strstr(open, "{{")) && (close = strstr(open, "}}")); open = close) {
        const char *name = open + 2 + strspn(open + 2, " ");
        const size_t n = foreign_name_len(name);
        const char next = name[n + strspn(name + n, " ")];
        /* in Go, a name with an argument is a function, as in {{json .State}} */
        const bool is_variable =
            n && !is_word(name, n, go_words) && (next == '}' || next == '|' || name[n] == '.' || name[n] == '[');
        if (is_variable && (open == text || open[-1] != '$')) {
            *ret_len = (size_t)(close + 2 - open);
            return open;
        }
    }
    return NULL;
}

static const struct val *translate_text(const void *ud, const char *text) {
    const struct foreign_names *names = ud;
    struct arena *a = names->ld->arena;
    struct buf out = BUF_INIT;
    size_t len;
    for (const char *open; (open = foreign_find(text, &len)); text = open + len) {
        const char *inside = open + 2 + strspn(open + 2, " "), *end = open + len - 2;
        while (end[-1] == ' ')
            end--;
        buf_printf(&out, "%.*s${{ %s }}", (int)(open - text), text,
            foreign_expr(names, arena_strndup(a, inside, (size_t)(end - inside))));
    }
    const struct val *v = val_printf(a, "%s%s", out.data, text);
    buf_done(&out);
    return v;
}

const struct val *foreign_value(const struct foreign_names *names, const struct val *v) {
    return val_replace_texts(names->ld->arena, v, translate_text, names);
}
