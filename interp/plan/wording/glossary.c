#include "plan/wording/glossary.h"

#include "lua/term.h"
#include "runbook/vars.h"

#include <ctype.h>
#include <string.h>

/* Noncharacters, which Unicode reserves for the internal use of programs. */
static const char opening[] = "\uFDD0", closing[] = "\uFDD1";

const char *mark_as_code(struct arena *a, const char *text) {
    return arena_printf(a, "%s%s%s", opening, text, closing);
}

bool find_code_mark(const char *text, struct marked_span *ret) {
    const char *begin = strstr(text, opening), *end = begin ? strstr(begin, closing) : NULL;
    if (end)
        *ret = (struct marked_span){.begin = begin, .end = end + strlen(closing), .code = begin + strlen(opening),
                                    .len = (size_t)(end - begin) - strlen(opening)};
    return end != NULL;
}

/* Describes the usual forms of expressions. The functions return NULL for any other form, which only the appendix then shows. */

static bool is(struct term t, const struct tok *k, const char *word) {
    return k < t.end && tok_is(t.text, k, word);
}

static struct term slice(struct term t, const struct tok *first, const struct tok *end) {
    return (struct term){t.text, first, end};
}

/* Returns the end of a beginning such as inputs.node. */
static const struct tok *skip_names(struct term t) {
    const struct tok *k = t.first + (t.first < t.end && t.first->kind == TOK_NAME);
    while (k > t.first && is(t, k, ".") && k + 1 < t.end)
        k += 2;
    return k;
}

/* If the term is one call, returns the name of the function and stores its arguments. */
static const char *find_call(struct arena *a, struct term t, struct term *ret_arguments) {
    const struct tok *open = skip_names(t);
    if (open == t.first || !is(t, open, "(") || term_find(slice(t, open, t.end), ")") != t.end - 1)
        return NULL;
    *ret_arguments = slice(t, open + 1, t.end - 1);
    return term_text(a, slice(t, t.first, open));
}

/* A summary has the form "NAME(ARGUMENTS) → RESULT", and its later clauses are about rare cases. */
static const char *summarize(const struct glossary *g, const char *name) {
    static const enum def_kind kinds[] = {DEF_FUNC, DEF_CAPABILITY, DEF_FINDING};
    static const char *const details[] = {". ", "; ", ", or nil", ", or false", ", or \"", ", or an empty",
                                          ", as a ", ", in words"};
    static const char arrow[] = " → ";
    const struct def *d = NULL;
    for (size_t i = 0; !d && i < sizeof kinds / sizeof *kinds && library_has(g->ld->lib, name); i++)
        d = library_get(g->ld->lib, name, kinds[i], mark_none(), err_new(g->arena));
    const char *summary = d ? val_get_str(d->decl, "summary", "") : "";
    char *text = arena_strdup(g->arena, strstr(summary, arrow) ? strstr(summary, arrow) + strlen(arrow) : summary);
    for (size_t i = 0; i < sizeof details / sizeof *details; i++)
        if (strstr(text, details[i]))
            *strstr(text, details[i]) = 0;
    if (!*text)
        return NULL;
    if (text[strlen(text) - 1] == '.')
        text[strlen(text) - 1] = 0;
    const size_t word = 1 + strspn(text + !!*text, "abcdefghijklmnopqrstuvwxyz");
    if (*text && text[word] == ' ')
        *text = (char)tolower((unsigned char)*text);
    return d->kind == DEF_FUNC || !strncmp(text, "whether ", 8) ? text : arena_printf(g->arena, "whether %s", text);
}

/* Returns the summary of the function that computes a variable. */
static const char *explain_variable(const struct glossary *g, const char *name) {
    const struct tmpl *value = NULL;
    for (const struct step *st = g->step; st && !value; st = st->parent)
        value = st->vars ? tmpl_at(st->vars, name) : NULL;
    value = value || !g->rb->vars ? value : tmpl_at(g->rb->vars, name);
    struct term arguments;
    const struct expr *e = value ? tmpl_expr(value) : NULL;
    const char *function = e ? find_call(g->arena, term_of(g->arena, e->text), &arguments) : NULL;
    return function ? summarize(g, function) : NULL;
}

static const char *placeholder(struct arena *a, const char *name) {
    return mark_as_code(a, arena_printf(a, "<%s>", name));
}

/* Of several runbooks with the same name for a value, the first one explains it. */
static void note_name(const struct glossary *g, const char *name, const char *meaning) {
    if (!val_get(g->names, name))
        val_map_set_text(g->arena, g->names, name, meaning);
}

static const char *describe_path(const struct glossary *g, struct term t, bool explains) {
    struct arena *a = g->arena;
    const char *path = term_text(a, t), *summary = summarize(g, path);
    const bool is_variable = is(t, t.first, "vars") && t.end - t.first > 2;
    if (summary || t.end - t.first < 3 || !(is_variable || is(t, t.first, "inputs") || is(t, t.first, "state")))
        return summary ? summary : placeholder(a, path);
    const char *name = term_text(a, slice(t, t.first + 2, t.first + 3));
    const struct tmpl *with = g->user && is(t, t.first, "inputs") ? g->user->step->with : NULL;
    const struct expr *given = with && tmpl_at(with, name) ? tmpl_expr(tmpl_at(with, name)) : NULL;
    for (const struct step *st = g->step; given && st; st = st->parent)
        given = st->for_each && !strncmp(given->text, "item", 4) ? NULL : given; /* the loop has another item */
    if (given && skip_names(term_of(a, given->text))->kind == TOK_END) { /* a helper gets the names of its user */
        const char *fields = t.text + t.first[2].at + t.first[2].len;
        const int len = (int)(t.text + t.end[-1].at + t.end[-1].len - fields);
        return describe_path(g->user, term_of(a, arena_printf(a, "%s%.*s", given->text, len, fields)), explains);
    }
    const struct part *part = is(t, t.first, "state") ? runbook_part(g->rb, name) : NULL;
    if (part && part->cluster && t.end - t.first > 4)
        return placeholder(a, term_text(a, slice(t, t.first + 4, t.end)));
    const char *prefix = is_variable && val_get(val_get(g->rb->doc, "inputs"), name) ? "vars." : "";
    summary = is_variable ? explain_variable(g, name) : NULL;
    if (summary && explains && t.end - t.first == 3)
        return summary;
    note_name(g, arena_printf(a, "%s%s", prefix, name), summary);
    return placeholder(a, arena_printf(a, "%s%s", prefix, term_text(a, slice(t, t.first + 2, t.end))));
}

/* For a field of an item or of a result, such as db.facts(cluster, item).port. */
static const char *describe_field(const struct glossary *g, struct term t) {
    const struct tok *names = skip_names(t), *k = names;
    while (is(t, k, "[") || is(t, k, "(") || is(t, k, "."))
        k = is(t, k, ".") ? k + 2 : term_find(slice(t, k, t.end), is(t, k, "[") ? "]" : ")") + 1;
    if (names == t.first || k != t.end || !is(t, k - 2, "."))
        return NULL;
    const char *field = term_text(g->arena, slice(t, k - 1, k)), *owner = term_text(g->arena, slice(t, names - 1, names));
    const char *summary = summarize(g, term_text(g->arena, slice(t, t.first, names)));
    note_name(g, owner, summary);
    if (!summary && is(t, names, "[") && names[1].kind != TOK_NAME) /* the field alone would not tell two items apart */
        return placeholder(g->arena, term_text(g->arena, slice(t, names - 1, k)));
    return placeholder(g->arena, summary ? arena_printf(g->arena, "%s.%s", owner, field) : field);
}

static bool is_nothing(struct arena *a, struct term t) {
    static const char *const nothings[] = {"\"\"", "''", "{}", "list{}", "nil", "false", "0"};
    for (size_t i = 0; i < sizeof nothings / sizeof *nothings; i++)
        if (!strcmp(term_text(a, t), nothings[i]))
            return true;
    return false;
}

/* explains: a variable becomes the summary of its function, instead of its name. */
static const char *describe_value(const struct glossary *g, struct term t, bool explains, int depth) {
    static const char *const conversions[] = {"table.concat", "trim", "tostring", "tonumber", "seconds",
                                              "sorted", "keys", "values"};
    struct arena *a = g->arena;
    struct term arguments;
    const struct term fallback = slice(t, term_find(t, "or") + 1, t.end);
    t.end = fallback.first - 1;
    if (t.first == t.end || term_find(t, "and") < t.end || depth > term_deepest)
        return NULL;
    if (fallback.first < fallback.end && !is_nothing(a, fallback)) {
        const char *own = describe_value(g, t, explains, depth + 1), *other = describe_value(g, fallback, explains, depth + 1);
        return own && other ? arena_printf(a, "%s (or else %s)", own, other) : NULL;
    }
    if (t.first + 1 == t.end && t.first->kind != TOK_NAME)
        return term_text(a, t);
    if (skip_names(t) == t.end)
        return describe_path(g, t, explains);
    const char *function = find_call(a, t, &arguments);
    if (!function)
        return describe_field(g, t);
    const struct term first = slice(t, arguments.first, term_find(arguments, ","));
    for (size_t i = 0; i < sizeof conversions / sizeof *conversions; i++)
        if (!strcmp(function, conversions[i]))
            return describe_value(g, first, explains, depth + 1);
    const char *whole = !strcmp(function, "filter") ? describe_value(g, first, explains, depth + 1) : NULL;
    if (whole)
        return arena_printf(a, "a selection of %s", whole);
    const bool is_count = !strcmp(function, "count") && first.end == arguments.end;
    const char *list = is_count ? describe_value(g, first, explains, depth + 1) : NULL;
    const char *summary = list ? NULL : summarize(g, function);
    return list ? arena_printf(a, "the number of %s", list) : summary && !explains ? placeholder(a, summary) : summary;
}

/* A default or a conversion can decide a comparison, so only a plain operand gets words. */
static const char *describe_operand(const struct glossary *g, struct term t) {
    const bool is_plain = skip_names(t) == t.end || t.first + 1 == t.end || is(t, t.first, "count") || is(t, t.first, "seconds");
    return is_plain ? describe_value(g, t, is(t, t.first, "count"), 0) : NULL;
}

static const char *describe_comparison(const struct glossary *g, struct term t) {
    static const char *const words[][2] = {{"==", "is"},         {"~=", "is not"},       {"<", "is below"},
                                           {">", "is above"},    {"<=", "is at most"},   {">=", "is at least"}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        const struct tok *sign = term_find(t, words[i][0]);
        if (sign == t.end || is(t, t.first, "not"))
            continue;
        struct term list;
        if (is(t, t.first, "count") && find_call(g->arena, slice(t, t.first, sign), &list) && is(t, sign + 1, "0") &&
            sign + 2 == t.end && term_find(list, ",") == list.end && (is(t, sign, "==") || is(t, sign, ">"))) {
            const char *items = describe_value(g, list, true, 0);
            return items ? arena_printf(g->arena, "the list of %s is %s", items, i ? "not empty" : "empty") : NULL;
        }
        const char *right = is(t, sign + 1, "nil") ? "missing" : describe_operand(g, slice(t, sign + 1, t.end));
        const char *left = right ? describe_operand(g, slice(t, t.first, sign)) : NULL;
        return left ? arena_printf(g->arena, "%s %s %s", left, words[i][1], strcmp(right, "\"\"") ? right : "empty") : NULL;
    }
    return NULL;
}

static const char *negate(struct arena *a, const char *statement) {
    const char *verb = strstr(statement, " is ");
    static const char *const complications[] = {",", " and ", " or ", " not ", "no ", "every ", "each ", "a ", " that ", " wh"};
    for (size_t i = 0; verb && i < sizeof complications / sizeof *complications; i++)
        verb = strstr(statement, complications[i]) ? NULL : verb;
    return verb ? arena_printf(a, "%.*s is not%s", (int)(verb - statement), statement, verb + strlen(" is"))
                : arena_printf(a, "it is not true that %s", statement);
}

static const char *describe_test(const struct glossary *g, struct term t) {
    struct arena *a = g->arena;
    struct term arguments;
    const char *text = describe_comparison(g, t);
    const bool is_negated = !text && is(t, t.first, "not");
    t.first += is_negated;
    const char *function = find_call(a, t, &arguments);
    if (text || t.first == t.end || (!function && skip_names(t) != t.end))
        return text;
    if (function && !strcmp(function, "contains") && term_find(arguments, ",") < arguments.end) {
        const struct tok *comma = term_find(arguments, ",");
        const char *whole = describe_operand(g, slice(t, arguments.first, comma));
        const char *item = describe_operand(g, slice(t, comma + 1, arguments.end));
        return whole && item ? arena_printf(a, "%s is %sin %s", item, is_negated ? "not " : "", whole) : NULL;
    }
    text = function ? summarize(g, function) : describe_path(g, t, true);
    if (text && !strncmp(text, "whether ", 8))
        return is_negated ? negate(a, text + 8) : text + 8;
    if (!function && t.end - t.first == 5 && (is(t, t.first, "steps") || is(t, t.end - 1, "ok")))
        return arena_printf(a, "the %s %s is %s%s", is(t, t.first, "steps") ? "step" : "reading",
                            mark_as_code(a, term_text(a, slice(t, t.first + 2, t.first + 3))), is_negated ? "not " : "",
                            term_text(a, slice(t, t.end - 1, t.end)));
    return function ? NULL : arena_printf(a, "%s is %s", describe_path(g, t, false), is_negated ? "false" : "true");
}

const char *glossary_condition(const struct glossary *g, const char *expression, bool may_omit) {
    struct term t = term_of(g->arena, expression);
    const bool is_choice = term_find(t, "or") < t.end;
    const char *const joint = is_choice ? "or" : "and";
    const char *all = NULL;
    bool is_complete = true;
    if (is_choice && term_find(t, "and") < t.end)
        return NULL;
    for (const struct tok *end; t.first < t.end; t.first = end + 1) {
        const char *text = describe_test(g, slice(t, t.first, end = term_find(t, joint)));
        is_complete &= text != NULL;
        all = all && text ? arena_printf(g->arena, "%s, %s %s", all, joint, text) : all ? all : text;
    }
    if (is_complete || !all || !may_omit)
        return is_complete ? all : NULL;
    return arena_printf(g->arena, "%s, %s a further condition holds", all, joint);
}

const char *glossary_reword(const struct glossary *g, const char *text, bool explains) {
    struct arena *a = g->arena;
    const char *done = "";
    for (struct marked_span s; find_code_mark(text, &s); text = s.end) {
        const char *code = arena_strndup(a, s.code, s.len), *words = NULL;
        if (map_get(g->conditions, code)) {
            words = glossary_condition(g, code, true);
            words = words ? words : "a condition in the appendix holds";
        } else if (s.len > 2 && *code == '<' && code[s.len - 1] == '>' && !strstr(code, "><")) {
            words = describe_value(g, term_of(a, arena_strndup(a, code + 1, s.len - 2)), explains, 0);
            words = words ? words : placeholder(a, "computed, see the appendix");
        }
        done = arena_printf(a, "%s%.*s%s", done, (int)(s.begin - text), text, words ? words : mark_as_code(a, code));
    }
    return arena_printf(a, "%s%s", done, text);
}

struct glossary glossary_begin(struct arena *a, const struct loader *ld, const struct runbook *rb) {
    const struct glossary g = {.arena = a, .ld = ld, .rb = rb, .names = val_map_new(a), .conditions = map_new(a)};
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        const struct expr *const conditions[] = {st->cond, st->unless, st->wait, st->until, st->verify};
        for (size_t k = 0; k < sizeof conditions / sizeof *conditions; k++)
            if (conditions[k])
                map_put(g.conditions, val_cstr(val_one_line(a, val_str(a, conditions[k]->text))), g.conditions);
    }
    return g;
}
