#define _GNU_SOURCE /* strcasestr */
#include "cmd/doc/doc.h"

#include "plan/wording/document.h"
#include "runbook/script.h"
#include "runbook/site/system.h"
#include "ui/terminal/out.h"

#include <string.h>

/* ---- one runbook ---- */

static const char *source_of(struct app *c, const struct tmpl *t) {
    const struct phrase p = document_phrase(c->arena, &c->loader, t);
    return phrase_source(c->arena, &p);
}

static const char *command_of(struct app *c, const struct step *st) {
    const struct tmpl *words = tmpl_at(st->argv, "command") ? tmpl_at(st->argv, "command") : st->argv;
    if (st->script)
        return st->script_file ? arena_printf(c->arena, "script %s", st->script_file->name) : st->script;
    const char *text = tmpl_item(words, 0) ? "" : source_of(c, words);
    for (size_t i = 0; tmpl_item(words, i); i++)
        text = arena_printf(c->arena, "%s%s%s", text, i ? " " : "", source_of(c, tmpl_item(words, i)));
    return text;
}

static const char *describe(struct app *c, const struct step *st) {
    const struct def *def = st->def ? st->def : st->wait_def;
    if (def || st->sub)
        return def ? def->name : st->sub->name;
    if (st->title)
        return source_of(c, st->title);
    switch (st->kind) {
    case STEP_COMMAND:
        return command_of(c, st);
    case STEP_ASK:
        return st->manual ? arena_printf(c->arena, "needs a person: %s", source_of(c, st->manual)) : "needs a person";
    case STEP_WAIT:
        return arena_printf(c->arena, "wait until %s", st->wait->text);
    default:
        return st->kind == STEP_FIRST_OF ? "tries these steps until one succeeds" : "group";
    }
}

static const char *summarize(struct app *c, const struct step *st) {
    enum { most_bytes = 72 };
    struct buf b = BUF_INIT;
    val_show(val_one_line(c->arena, val_str(c->arena, describe(c, st))), &b, most_bytes);
    const char *text = arena_strdup(c->arena, b.len ? b.data : "");
    buf_done(&b);
    return text;
}

static void doc_steps(struct app *c, struct step *const *steps, size_t n, const char *why, int depth) {
    static const char *const roles[] = {[ROLE_SETUP] = "setup: ", [ROLE_ALWAYS] = "always: "};
    for (size_t i = 0; i < n; i++) {
        const struct step *st = steps[i];
        out_printf(stdout, "  %*s%-*s %s%s\n", depth, "", 24 - depth, st->id, st->role ? roles[st->role] : why, summarize(c, st));
        if (st->sub && st->sub->helper)
            doc_steps(c, st->sub->root->children, st->sub->root->nchildren, "", depth + 2);
        doc_steps(c, st->children, st->nchildren, "", depth + 2);
        doc_steps(c, st->rescue, st->nrescue, "if it fails: ", depth + 2);
        doc_steps(c, st->undo, st->nundo, "to undo it: ", depth + 2);
    }
}

void doc_runbook(struct app *c, const struct runbook *rb, const char *word) {
    struct arena *a = c->arena;
    out_printf(stdout, "runbook %s%s%s%s%s\n", rb->name, rb->version ? " " : "", rb->version ? rb->version : "",
               rb->title ? ": " : "", rb->title ? rb->title : "");
    if (rb->description) {
        out_adds(stdout, "\n");
        doc_file(rb->description, strlen(rb->description));
        out_adds(stdout, *rb->description && rb->description[strlen(rb->description) - 1] != '\n' ? "\n" : "");
    }
    const char *section = val_get_str(rb->source, "section", NULL);
    if (rb->source)
        out_printf(stdout, "\nimplements: %s%s%s\n", val_get_str(rb->source, "document", "?"), section ? ", " : "",
                   section ? section : "");
    if (val_get_str(rb->source, "url", NULL))
        out_printf(stdout, "  %s\n", val_get_str(rb->source, "url", ""));
    if (rb->lock)
        out_printf(stdout, "\nlock: %s\n", rb->lock);
    if (rb->ninputs)
        doc_heading("inputs");
    for (size_t i = 0; i < rb->ninputs; i++) {
        const struct input *in = &rb->inputs[i];
        struct buf b = BUF_INIT;
        buf_adds(&b, in->description ? in->description : "");
        if (in->def) {
            buf_adds(&b, b.len ? ". Default: " : "Default: ");
            if (tmpl_is_const(in->def))
                val_show(tmpl_source(in->def), &b, 80);
            else
                buf_adds(&b, "computed for each plan");
        }
        buf_adds(&b, !in->required ? "" : b.len ? ". Required" : "Required");
        doc_entry(2, in->name, arena_printf(a, ": %s", in->type), b.data);
        buf_done(&b);
    }
    doc_heading("steps");
    doc_steps(c, rb->root->children, rb->root->nchildren, "", 0);
    out_printf(stdout, "\nquorate plan %s shows what this runbook would do now.\n", arena_shell_word(a, word));
    out_printf(stdout, "quorate doc %s -o markdown prints the whole procedure.\n", arena_shell_word(a, word));
}

/* ---- lists ---- */

static bool has_words(struct arena *a, const char *name, const struct runbook *rb, const char *words) {
    const char *text = arena_printf(a, "%s\n%s\n%s", name, rb && rb->title ? rb->title : "",
                                    rb && rb->description ? rb->description : "");
    for (size_t len; *(words += strspn(words, " ")); words += len)
        if (!strcasestr(text, arena_strndup(a, words, len = strcspn(words, " "))))
            return false;
    return true;
}

struct selection {
    const char *family, *words; /* both can be NULL */
    size_t listed;
};

static void list_some(struct app *c, struct selection *s, bool is_shipped, const char *heading) {
    const char *const *names;
    const size_t n = runbook_names(&c->loader, &names), before = s->listed;
    for (size_t i = 0; i < n; i++) {
        const struct runbook *rb;
        if (!doc_is_of(names[i], s->family) ||
            files_is_embedded(c->files, arena_printf(c->arena, "runbooks/%s.yaml", names[i])) != is_shipped)
            continue;
        if (!runbook_load_to_read(&c->loader, names[i], &rb, err_new(c->arena)))
            rb = NULL;
        if ((rb && rb->helper) || (s->words && !has_words(c->arena, names[i], rb, s->words)))
            continue;
        if (s->listed++ == before) {
            out_adds(stdout, before ? "\n" : "");
            out_printf(stdout, "%s\n", heading);
        }
        const char *title = rb ? rb->title : "(invalid: see quorate check)";
        out_printf(stdout, "  %-26s %s\n", names[i], title ? title : "");
    }
}

static size_t list(struct app *c, struct selection s) {
    const char *with = s.words ? arena_printf(c->arena, " with '%s'", s.words) : "";
    list_some(c, &s, false, arena_printf(c->arena, "your runbooks%s", with));
    list_some(c, &s, true, arena_printf(c->arena, "%srunbooks%s", s.listed ? "shipped " : "", with));
    return s.listed;
}

size_t doc_list_runbooks(struct app *c, const char *family) {
    return list(c, (struct selection){.family = family});
}

size_t doc_search(struct app *c, const char *text) {
    return text[strspn(text, " ")] ? list(c, (struct selection){.words = text}) : 0;
}
