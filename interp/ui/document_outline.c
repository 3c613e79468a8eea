#include "ui/document.h"

#include "plan/wording/document.h"
#include "plan/wording/glossary.h"
#include "ui/markdown.h"
#include "ui/plan/screen.h"

#include <string.h>

/* The first part of a document has one line for each step, and no expressions. */

struct outline {
    struct arena *arena;
    struct glossary glossary;
    struct map *helpers; /* the name of a helper → the number of the step that shows its steps */
    const char *prefix;  /* of the numbers */
    struct buf *out;
};

/* Continues the line. */
static void add_sentence(const struct outline *o, const char *text) {
    buf_addc(o->out, ' ');
    document_add_sentence(o->out, val_cstr(val_one_line(o->arena, val_str(o->arena, text))));
}

static const char *reword(const struct outline *o, const struct row_text *t, bool explains) {
    return glossary_reword(&o->glossary, row_text_join(o->arena, t), explains);
}

/* A document lacks the values of expressions, so a text without other words says nothing. */
static bool has_words(const char *text) {
    static const char signs[] = ".:,; \n";
    for (struct marked_span s; find_code_mark(text, &s) && text + strspn(text, signs) == s.begin;)
        text = s.end;
    return text[strspn(text, signs)];
}

/* ---- before the steps ---- */

static void print_losses(struct outline *o, const struct plan_tree *t) {
    struct val *manual = val_map_new(o->arena);
    const size_t before = o->out->len;
    buf_adds(o->out, "\n## Losses and manual work\n\n");
    const size_t after_heading = o->out->len;
    for (size_t i = 0; i < t->nrows; i++) {
        const struct plan_row *row = t->rows[i];
        const struct step *st = o->glossary.step = row->line ? row->line->step : NULL;
        if (row->no_return)
            buf_printf(o->out, "- Step %s has the point of no return.\n", row->number);
        for (const struct row_text *x = row->texts; x < row->texts + row->ntexts; x++)
            if (x->role == TEXT_LOSS) {
                buf_printf(o->out, "- Step %s:", row->number);
                add_sentence(o, reword(o, x, false));
                buf_addc(o->out, '\n');
            }
        if (st && (st->kind == STEP_ASK || st->approve))
            val_map_set(o->arena, manual, row->number, val_null());
    }
    if (val_len(manual))
        buf_printf(o->out, "- Step%s %s can need work or a decision of a person.\n", val_len(manual) > 1 ? "s" : "",
                   names_text(o->arena, manual));
    if (o->out->len == after_heading)
        o->out->data[o->out->len = before] = 0;
    o->glossary.step = NULL;
}

static void print_inputs(const struct outline *o, const struct runbook *rb) {
    struct arena *a = o->arena;
    buf_adds(o->out, rb->ninputs ? "\n## Inputs\n\n" : "");
    for (const struct input *in = rb->inputs; in && in < rb->inputs + rb->ninputs; in++) {
        const struct site *site = o->glossary.ld->site;
        const struct val *of_site = site && !input_is_secret(in) ? val_get(val_get(site->inputs, rb->name), in->name) : NULL;
        buf_printf(o->out, "- `<%s>`%s:", in->name, in->required ? " (required)" : "");
        add_sentence(o, in->description ? in->description : arena_printf(a, "of the type %s", in->type));
        if (of_site)
            add_sentence(o, arena_printf(a, "the site sets %s", document_constant(a, of_site)));
        else if (in->def && tmpl_is_const(in->def))
            add_sentence(o, arena_printf(a, "default: %s", document_constant(a, tmpl_source(in->def))));
        else if (in->def)
            add_sentence(o, arena_printf(a, "default: %s",
                                         glossary_reword(&o->glossary, document_prose(a, o->glossary.ld, in->def), true)));
        buf_addc(o->out, '\n');
    }
}

/* A message says what is wrong. If a function writes the message, the condition or the ID must stand for it. */
static const char *describe_failure(const struct outline *o, const struct check *c) {
    struct arena *a = o->arena;
    const char *message = c->message ? document_prose(a, o->glossary.ld, c->message) : NULL;
    if (message && has_words(message))
        return glossary_reword(&o->glossary, message, false);
    const char *condition = glossary_condition(&o->glossary, c->capability ? c->capability->name : c->expr->text, false);
    const char *name = c->id ? arena_printf(a, "The check %s", mark_as_code(a, c->id)) : "A check";
    if (condition)
        return arena_printf(a, "%s fails. It tests that %s", name, condition);
    return arena_printf(a, "%s fails (see the appendix)", name);
}

static void print_checks(const struct outline *o, const char *introduction, const struct check *checks, size_t n) {
    buf_adds(o->out, n ? arena_printf(o->arena, "\n%s\n\n", introduction) : "");
    for (const struct check *c = checks; c && c < checks + n; c++) {
        const char *text = val_cstr(val_one_line(o->arena, val_str(o->arena, describe_failure(o, c))));
        buf_adds(o->out, "- "); /* a message keeps its case, because it can begin with the name of a program */
        markdown_add_text(o->out, text, strlen(text));
        buf_adds(o->out, *text && strchr(".?!", text[strlen(text) - 1]) ? "\n" : ".\n");
    }
}

/* ---- steps ---- */

/* Returns what the row does. A step without a title has only its command to say this. */
static const char *describe_work(const struct outline *o, const struct plan_row *row, const struct step *st) {
    struct arena *a = o->arena;
    const char *text = reword(o, row->texts, row->is_loop);
    for (const struct row_text *t = row->texts; st && !st->title && t < row->texts + row->ntexts; t++)
        if (t->role == TEXT_PLACE && st->script && !st->script_file)
            text = arena_printf(a, "%s %s (see the appendix)", text, reword(o, t, false));
        else if (t->role == TEXT_PLACE)
            text = arena_printf(a, "%s %s", text, reword(o, t, false));
        else if (t->role == TEXT_COMMAND)
            text = arena_printf(a, "%s: %s", text, mark_as_code(a, row_text_join(a, t)));
    return text;
}

static void print_rows(struct outline *o, const struct plan_row *first, size_t indent, bool marks_no_return);

/* A helper has no document of its own, and can do most of the work. */
static void print_helper(const struct outline *o, const struct plan_row *row, size_t indent, bool marks_no_return) {
    struct arena *a = o->arena;
    const struct runbook *rb = row->line->step->sub;
    const struct plan_row *undo;
    struct outline inner = *o;
    inner.glossary = glossary_begin(a, o->glossary.ld, rb);
    inner.glossary.names = o->glossary.names;
    inner.glossary.user = &o->glossary;
    inner.prefix = arena_printf(a, "%s ", strrchr(rb->name, '/') ? strrchr(rb->name, '/') + 1 : rb->name);
    map_put(o->helpers, rb->name, arena_printf(a, "%s%s", o->prefix, row->number));
    print_rows(&inner, plan_tree_of_document(a, document_make(a, o->glossary.ld, rb), &undo)->first, indent, marks_no_return);
}

static void print_rows(struct outline *o, const struct plan_row *first, size_t indent, bool marks_no_return) {
    struct arena *a = o->arena;
    for (const struct plan_row *row = first; row; row = row->next) {
        const struct plan_row *own = row;
        while (!own->line && own->inside) /* a heading has the variables of the steps below it */
            own = own->inside;
        const struct step *st = row->line ? row->line->step : NULL;
        const struct row_text *end = row->texts + row->ntexts;
        o->glossary.step = own->line ? own->line->step : NULL;
        const char *text = describe_work(o, row, st);
        for (const struct row_text *t = row->texts; t < end; t++)
            if (t->role == TEXT_DOUBT)
                text = arena_printf(a, "%s %s", text, reword(o, t, false));
        const char *earlier = st && st->sub ? map_get(o->helpers, st->sub->name) : NULL;
        const bool opens_helper = st && st->sub && st->sub->helper && !earlier, is_final = row->no_return && marks_no_return;
        const bool leaves_mark = opens_helper && !st->change && !st->destroys; /* to the steps of the helper */
        if (is_final && !leaves_mark)
            buf_printf(o->out, "%*s- **No way back from here.**\n", (int)indent, "");
        buf_printf(o->out, "%*s- **", (int)indent, "");
        markdown_add_text(o->out, o->prefix, strlen(o->prefix));
        buf_printf(o->out, "%s**", row->number);
        add_sentence(o, row->inside && !st ? arena_printf(a, "%s:", text) : text);
        for (const struct row_text *t = row->texts; t < end; t++) {
            if (t->role < TEXT_CAUTION || t->role > TEXT_WARNING || !has_words(row_text_join(a, t)) ||
                (t->role == TEXT_CAUTION ? !st || !st->note : t->role == TEXT_LOSS && leaves_mark))
                continue;
            buf_adds(o->out, t->role == TEXT_LOSS ? " **Loss:**" : t->role == TEXT_CAUTION ? " **Note:**" : "");
            add_sentence(o, reword(o, t, false));
        }
        const char *request = st && st->manual ? document_prose(a, o->glossary.ld, st->manual) : "";
        if (strchr(request, '\n') && strchr(request, '\n')[1]) /* the row has it as a block */
            add_sentence(o, glossary_reword(&o->glossary, request, false));
        if (st && st->continue_on_failure)
            add_sentence(o, st->kind == STEP_WAIT ? "a timeout does not stop the run" : "a failure does not stop the run");
        if (st && st->sub && !opens_helper)
            add_sentence(o, earlier ? arena_printf(a, "its steps are those of step %s", earlier)
                                    : arena_printf(a, "see the runbook %s", mark_as_code(a, st->sub->name)));
        buf_addc(o->out, '\n');
        if (opens_helper)
            print_helper(o, row, indent + 2, is_final && leaves_mark);
        print_rows(o, row->inside, indent + 2, false);
    }
}

void document_print_outline(struct arena *a, const struct loader *ld, const struct runbook *rb, struct buf *out) {
    struct outline o = {.arena = a, .glossary = glossary_begin(a, ld, rb), .helpers = map_new(a), .prefix = "", .out = out};
    const struct plan_row *undo;
    const struct plan_tree *steps = plan_tree_of_document(a, document_make(a, ld, rb), &undo);
    print_losses(&o, steps);
    buf_adds(out, "\n## Steps\n\nA failure stops the run, unless the step says otherwise. The appendix has the commands and the "
                  "exact order, with the same numbers.\n\n");
    print_rows(&o, steps->first, 0, true);
    buf_printf(out, "\n## Rollback\n\n%s\n",
               undo ? "Undo only the steps that have succeeded, in this order. All other changes stay.\n"
                    : "This runbook has no steps for a rollback.");
    print_rows(&o, undo, 0, false);
    o.glossary.step = NULL;
    print_inputs(&o, rb);
    buf_adds(out, rb->nrequires + rb->npre + rb->nwarnings + rb->npost ? "\n## Checks\n" : "");
    print_checks(&o, "The site cannot use this runbook in these cases:", rb->requires, rb->nrequires);
    print_checks(&o, "The run does not begin in these cases:", rb->pre, rb->npre);
    print_checks(&o, "The plan warns in these cases:", rb->warnings, rb->nwarnings);
    print_checks(&o, "After the last step, the run fails in these cases:", rb->post, rb->npost);
    buf_adds(out, val_len(o.glossary.names) ? "\n## Computed values\n\n" : "");
    for (size_t i = 0; i < val_len(o.glossary.names); i++) {
        buf_printf(out, "- `<%s>`:", o.glossary.names->map.pairs[i].key);
        add_sentence(&o, val_cstr(o.glossary.names->map.pairs[i].val));
        buf_addc(out, '\n');
    }
}
