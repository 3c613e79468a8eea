#include "ui/document.h"

#include "plan/wording/document.h"
#include "plan/wording/glossary.h"
#include "runbook/reading.h"
#include "runbook/script.h"
#include "runbook/site/clusters.h"
#include "runbook/vars.h"
#include "ui/markdown.h"
#include "ui/plan/screen.h"

#include <string.h>

struct printer {
    struct arena *arena;
    const struct loader *ld;
    struct buf *out;
    const struct runbook *runbook; /* whose sections are printed now */
    struct map *runbooks;   /* has the names of the runbooks that are printed already */
    struct map *clusters;   /* the same for the clusters, whose reading is printed once */
    struct map *scripts;    /* name and digest → const struct step *, a step with this script */
    struct map *headings;   /* the text of a script or an included file → the heading under which it is printed */
    struct map *definitions; /* name → const struct def * */
    struct val *settings;    /* the settings of the site that expressions read: name → value */
    struct val *fields;      /* a field of the state → its description */
};

/* ---- texts ---- */

static const char *code(const struct printer *p, const char *text) {
    struct buf span = BUF_INIT;
    text = val_cstr(val_one_line(p->arena, val_str(p->arena, text)));
    markdown_add_span(&span, text, strlen(text));
    text = arena_strdup(p->arena, span.data);
    buf_done(&span);
    return text;
}

const char *document_constant(struct arena *a, const struct val *v) {
    struct buf text = BUF_INIT;
    val_show(v, &text, 0);
    const char *span = mark_as_code(a, text.len ? val_cstr(val_one_line(a, val_str(a, text.data))) : "''");
    buf_done(&text);
    return span;
}

static const char *constant_code(const struct printer *p, const struct val *v) {
    struct marked_span s = {0};
    (void)find_code_mark(document_constant(p->arena, v), &s);
    return code(p, arena_strndup(p->arena, s.code, s.len));
}

static const char *value_code(const struct printer *p, const struct tmpl *t) {
    const struct phrase value = document_phrase(p->arena, p->ld, t);
    const char *text = phrase_source(p->arena, &value);
    return code(p, *text ? text : "''");
}

const char *document_prose(struct arena *a, const struct loader *ld, const struct tmpl *t) {
    const struct phrase whole = document_phrase(a, ld, t);
    const char *text = "";
    for (struct piece *x = whole.pieces; x < whole.pieces + whole.n; x++) {
        const char *source = phrase_source(a, &(struct phrase){.pieces = x, .n = 1});
        text = arena_printf(a, "%s%s", text, x->kind == PIECE_SOURCE ? mark_as_code(a, source) : source);
    }
    return text;
}

/* Continues the line with a sentence. text can be NULL. */
static void add_sentence(const struct printer *p, const char *text) {
    text = text ? val_cstr(val_one_line(p->arena, val_str(p->arena, text))) : "";
    buf_adds(p->out, *text ? " " : "");
    document_add_sentence(p->out, text);
}

static void add_lines(const struct printer *p, const char *text) {
    buf_addc(p->out, '\n');
    for (size_t len; *text; text += len + (text[len] == '\n')) {
        len = strcspn(text, "\n");
        markdown_add_text(p->out, text, len);
        buf_addc(p->out, '\n');
    }
}

static void begin_section(const struct printer *p, const char *title, const char *introduction) {
    buf_printf(p->out, "\n### %s\n", title);
    if (introduction)
        buf_printf(p->out, "\n%s\n", introduction);
}

/* ---- what the runbook uses ---- */

static void note_definition(const struct printer *p, const struct def *d) {
    if (d)
        map_put(p->definitions, d->name, (void *)(uintptr_t)d);
}

/* Notes the fields in a reference to the state, if the schema of their probe describes them. */
static void note_field(const struct printer *p, const struct expr_ref *r) {
    const struct part *part = r->n > 2 && !strcmp(r->names[0], "state") ? runbook_part(p->runbook, r->names[1]) : NULL;
    const struct val *schema = part ? val_get(part->probe->decl, "schema") : NULL;
    const char *name = part ? arena_printf(p->arena, "state.%s", part->name) : NULL;
    for (size_t i = 2; i < r->n && (schema = val_get(val_get(schema, "keys"), r->names[i])); i++) {
        name = arena_printf(p->arena, "%s.%s", name, r->names[i]);
        val_map_set_text(p->arena, p->fields, name, val_get_str(schema, "description", NULL));
    }
}

static void note_settings(const struct printer *p, const struct expr_ref *r) {
    const struct val *all = p->ld->site ? p->ld->site->values : NULL;
    if (r->n < 2 || strcmp(r->names[0], "site") != 0 || strcmp(r->names[1], "settings") != 0)
        return;
    for (size_t i = 0; val_is(all, VAL_MAP) && i < val_len(all); i++)
        if (r->n == 2 || !strcmp(r->names[2], all->map.pairs[i].key))
            val_map_set(p->arena, p->settings, all->map.pairs[i].key, all->map.pairs[i].val);
}

static void note_functions(void *printer, const struct expr *e) {
    static const enum def_kind kinds[] = {DEF_FUNC, DEF_CAPABILITY};
    const struct printer *p = printer;
    for (const struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        const char *name = r->n > 1 ? arena_printf(p->arena, "%s.%s", r->names[0], r->names[1]) : r->names[0];
        note_field(p, r);
        note_settings(p, r);
        for (size_t i = 0; i < sizeof kinds / sizeof *kinds && library_has(p->ld->lib, name); i++)
            note_definition(p, library_get(p->ld->lib, name, kinds[i], mark_none(), err_new(p->arena)));
    }
}

static void note_step(struct printer *p, const struct step *st) {
    step_each_expr(st, note_functions, p);
    note_definition(p, st->wait_def);
    note_definition(p, st->def);
    const char *key = st->script_file ? arena_printf(p->arena, "%s %s", st->script_file->name, st->script_file->digest) : NULL;
    if (key && !map_get(p->scripts, key))
        map_put(p->scripts, key, (void *)(uintptr_t)st);
}

/* ---- the sections of a runbook ---- */

static void print_purpose(const struct printer *p, const struct runbook *rb) {
    const char *document = val_get_str(rb->source, "document", NULL), *section = val_get_str(rb->source, "section", NULL),
               *url = val_get_str(rb->source, "url", NULL);
    if (rb->description)
        add_lines(p, rb->description);
    buf_printf(p->out, "\n- Runbook: %s%s%s\n", code(p, rb->name), rb->version ? ", version " : "",
               rb->version ? code(p, rb->version) : "");
    if (document || section) {
        buf_adds(p->out, "- Source:");
        add_sentence(p, document);
        add_sentence(p, section);
        buf_addc(p->out, '\n');
    }
    if (url) { /* https://spec.commonmark.org/0.31.2/#autolinks */
        const char *span = code(p, url);
        const bool is_link = (!strncmp(url, "https://", 8) || !strncmp(url, "http://", 7)) && !strpbrk(url, " <>\t\r\n") &&
                             strlen(span) == strlen(url) + 2;
        buf_printf(p->out, is_link ? "- Address: <%s>\n" : "- Address: %s\n", is_link ? url : span);
    }
    if (rb->lock)
        buf_printf(p->out, "- Lock: %s. Only one run with this lock may work at a time.\n", code(p, rb->lock));
}

static void print_input(struct printer *p, const struct input *in) {
    struct arena *a = p->arena;
    static const char *const limits[] = {"enum", "pattern", "min", "max", "from"};
    static const char *const labels[] = {"One of", "Pattern:", "At least", "At most", "From"};
    buf_printf(p->out, "- %s (%s%s%s%s).", code(p, arena_printf(a, "inputs.%s", in->name)), in->type, in->items ? " of " : "",
               in->items ? in->items : "", in->required ? ", required" : "");
    add_sentence(p, in->description);
    if (in->def) {
        tmpl_each(in->def, note_functions, p);
        buf_printf(p->out, " Default: %s.", value_code(p, in->def));
    }
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++) {
        const struct val *limit = val_get(val_get(val_get(p->runbook->doc, "inputs"), in->name), limits[i]);
        if (limit)
            buf_printf(p->out, " %s %s.", labels[i], constant_code(p, val_len(limit) == 1 ? val_at(limit, 0) : limit));
    }
    const struct val *of_site = p->ld->site ? val_get(val_get(p->ld->site->inputs, p->runbook->name), in->name) : NULL;
    if (of_site && !input_is_secret(in))
        buf_printf(p->out, " The site sets %s.", constant_code(p, of_site));
    buf_addc(p->out, '\n');
}

/* asks_members: the list of the reading is left out, because without a site it has only examples. */
static void print_reading(struct printer *p, const struct part *part, bool asks_members) {
    const struct document_lines lines = document_reading(p->arena, p->ld, part);
    const struct plan_row *rows = plan_tree_of_reading(p->arena, p->runbook, &lines)->first;
    const struct expr *parse = part->reading->parse;
    const char *value = parse ? code(p, parse->text) : "the output, or its JSON";
    if (asks_members)
        buf_printf(p->out, " Ask each member `<item>` as follows. Its `value` is %s.\n", value);
    else
        buf_printf(p->out, " %s, `ok` is true after a success, and `value` is %s.\n",
                   part->reading->step.for_each ? "In the result of each item" : "In this result", value);
    note_step(p, &part->reading->step);
    document_print_rows(p->arena, asks_members && rows->is_loop ? rows->inside : rows, 2, false, p->out);
}

static void print_part(struct printer *p, const struct part *part) {
    const struct runbook *asking = part->cluster ? part->cluster->asking : NULL;
    buf_printf(p->out, "\n- %s:", code(p, arena_printf(p->arena, "state.%s", part->name)));
    part_each(part, note_functions, p);
    if (part->reading) {
        print_reading(p, part, false);
        return;
    }
    add_sentence(p, val_get_str(part->probe->decl, "summary", part->probe->name));
    if (part->with && !asking)
        buf_printf(p->out, " With %s.", value_code(p, part->with));
    note_definition(p, part->probe->own ? part->probe : NULL);
    if (asking && asking->nparts && asking->parts->reading && !map_get(p->clusters, part->name)) {
        map_put(p->clusters, part->name, p);
        print_reading(p, asking->parts, true);
    } else {
        buf_addc(p->out, '\n');
    }
}

static void print_values(struct printer *p, const struct runbook *rb) {
    if (rb->ninputs)
        buf_adds(p->out, "\n### Inputs\n\n");
    for (size_t i = 0; i < rb->ninputs; i++)
        print_input(p, &rb->inputs[i]);
    if (rb->nparts)
        begin_section(p, "State", "Read these values first, and again before each step that uses them.");
    for (size_t i = 0; i < rb->nparts; i++)
        print_part(p, &rb->parts[i]);
    if (vars_count(rb->vars)) {
        begin_section(p, "Variables", "Compute these values once, before the first step.\n");
        tmpl_each(rb->vars, note_functions, p);
    }
    for (size_t i = 0; i < vars_count(rb->vars); i++) {
        const char *name = vars_entry(rb->vars, i)->key;
        buf_printf(p->out, "- %s: %s\n", code(p, arena_printf(p->arena, "vars.%s", name)),
                   value_code(p, tmpl_at(rb->vars, name)));
    }
}

/* otherwise: the words before the message of a false check. */
static void print_checks(struct printer *p, const struct check *checks, size_t n, const char *otherwise) {
    for (const struct check *c = checks; c && c < checks + n; c++) {
        buf_printf(p->out, "\n- %s%s%s\n", c->id ? code(p, c->id) : "", c->id ? ": " : "",
                   code(p, c->capability ? c->capability->name : c->expr->text));
        note_definition(p, c->capability);
        if (c->expr)
            note_functions(p, c->expr);
        const char *message = c->message ? document_prose(p->arena, p->ld, c->message) : NULL;
        if (c->capability)
            message = val_get_str(c->capability->decl, "summary", NULL);
        if (!message && !c->is_warning)
            continue;
        buf_printf(p->out, "\n  %s", c->capability ? "It means:" : otherwise);
        add_sentence(p, message);
        buf_addc(p->out, '\n');
    }
}

static void print_runbook(struct printer *p, const struct runbook *rb, bool is_main) {
    const struct plan_row *undo;
    const struct plan_tree *steps = plan_tree_of_document(p->arena, document_make(p->arena, p->ld, rb), &undo);
    p->runbook = rb;
    for (size_t i = 0; i < rb->nall; i++)
        note_step(p, rb->all[i]);
    if (!is_main)
        print_purpose(p, rb);
    print_values(p, rb);
    if (rb->nrequires + rb->npre + rb->nwarnings)
        begin_section(p, "Checks before the first step", "Each of these conditions must be true, unless it is only a warning.");
    print_checks(p, rb->requires, rb->nrequires, "");
    print_checks(p, rb->pre, rb->npre, "If not, stop.");
    print_checks(p, rb->warnings, rb->nwarnings, "If not, this is only a warning.");
    begin_section(p, "Steps", !is_main ? NULL :
        "Stop when a step fails, unless the step says otherwise. Replace each `<expression>` by its value. Expressions are Lua, "
        "in which `~=` means \"not equal\". A command without \"on\" runs on your own machine, and \"as\" means sudo. A script "
        "stops at its first error (`sh -e`).");
    document_print_rows(p->arena, steps->first, 0, true, p->out);
    if (rb->npost)
        begin_section(p, "Checks after the last step", "The procedure has succeeded only if each of these conditions is true.");
    print_checks(p, rb->post, rb->npost, "If not:");
    if (undo)
        begin_section(p, "Rollback", "Undo only the steps that have succeeded, in this order. All other changes stay.");
    document_print_rows(p->arena, undo, 0, true, p->out);
}

static void print_heading(const struct printer *p, const char *marks, const char *text) {
    text = val_cstr(val_one_line(p->arena, val_str(p->arena, text)));
    buf_printf(p->out, "%s%s ", p->out->len ? "\n" : "", marks);
    markdown_add_text(p->out, text, strlen(text));
    buf_addc(p->out, '\n');
}

static void print_used_runbooks(struct printer *p, const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct runbook *sub = rb->all[i]->sub;
        if (!sub || map_get(p->runbooks, sub->name))
            continue;
        map_put(p->runbooks, sub->name, p);
        print_heading(p, "##", arena_printf(p->arena, "Appendix: the runbook %s%s%s", mark_as_code(p->arena, sub->name),
                                            sub->title ? ". " : "", sub->title ? sub->title : ""));
        print_runbook(p, sub, false);
        print_used_runbooks(p, sub);
    }
}

/* ---- appendices ---- */

static void print_settings(const struct printer *p) {
    if (val_len(p->settings))
        print_heading(p, "##", arena_printf(p->arena, "Appendix: settings of the site %s", p->ld->site->name));
    for (size_t i = 0; i < val_len(p->settings); i++) {
        const struct val_pair *s = &p->settings->map.pairs[i];
        buf_printf(p->out, "%s- %s: %s\n", i ? "" : "\n", code(p, arena_printf(p->arena, "site.settings.%s", s->key)),
                   constant_code(p, s->val));
    }
}

/* Prints the text of the file, or says where it is. */
static void print_file(const struct printer *p, const struct source *src, const char *heading, const char *language) {
    const char *earlier = map_get(p->headings, src->text);
    if (earlier) {
        add_lines(p, arena_printf(p->arena, "This is the same text as %s.", earlier));
        return;
    }
    map_put(p->headings, src->text, arena_strdup(p->arena, heading));
    buf_addc(p->out, '\n');
    markdown_add_block(p->out, 0, language, src->text, src->len);
}

struct numbered_include {
    const struct script_include *include;
    size_t number;
};

/* Scripts in two folders can include different files under one name, so each script lists the numbers of its own.
 * included: name and text → struct numbered_include * */
static void print_includes(const struct printer *p, const struct script_file *file, struct map *included) {
    struct map *listed = map_new(p->arena);
    for (const struct script_include *i = file->includes; i && i < file->includes + file->nincludes; i++) {
        const char *key = arena_printf(p->arena, "%s\n%s", i->name, i->src->text);
        struct numbered_include *n = map_get(included, key);
        if (!n) {
            n = arena_new_of(p->arena, struct numbered_include);
            *n = (struct numbered_include){i, map_count(included) + 1};
            map_put(included, key, n);
        }
        if (!map_get(listed, key))
            buf_printf(p->out, "%s%zu", map_count(listed) ? ", " : " Its included files: ", n->number);
        map_put(listed, key, n);
    }
    buf_adds(p->out, map_count(listed) ? ".\n" : "\n");
}

static void print_scripts(const struct printer *p) {
    struct arena *a = p->arena;
    struct map *included = map_new(a);
    if (map_count(p->scripts))
        print_heading(p, "##", "Appendix: scripts");
    for (struct map_iter i = map_iter(p->scripts); map_next(&i);) {
        const struct step *st = i.value;
        const struct script_file *file = st->script_file;
        const char *words = "";
        for (size_t k = 0; k < val_len(file->interpreter); k++)
            words = arena_printf(a, "%s%s%s", words, k ? " " : "", val_cstr(val_at(file->interpreter, k)));
        const char *owner = st->in->name ? arena_printf(a, ", first used by %s", st->in->name) : "";
        const char *heading = arena_printf(a, "%s%s", mark_as_code(a, file->name), owner);
        print_heading(p, "###", heading);
        buf_printf(p->out, "\nRun this text with %s.", code(p, words));
        print_includes(p, file, included);
        print_file(p, map_get(file->files, file->src->name), heading, script_shell(st) ? "sh" : "text");
    }
    if (map_count(included)) {
        print_heading(p, "##", "Appendix: included files");
        buf_adds(p->out,
                 "\nIn a script, replace each line `. FILE # include` by the text of this file. Insert each file once.\n");
    }
    for (struct map_iter i = map_iter(included); map_next(&i);) {
        const struct numbered_include *n = i.value;
        const struct script_include *include = n->include;
        const char *slash = strrchr(include->by->name, '/');
        const char *heading = arena_printf(a, "File %zu: %s, first included by %s", n->number, mark_as_code(a, include->name),
                                           mark_as_code(a, slash ? slash + 1 : include->by->name));
        print_heading(p, "###", heading);
        print_file(p, include->src, heading, "sh");
    }
}

/* A reader can review the site's own Lua files only here. */
static void print_definitions(const struct printer *p) {
    if (map_count(p->definitions) || val_len(p->fields))
        print_heading(p, "##", "Appendix: functions, actions and fields");
    for (size_t i = 0; i < val_len(p->fields); i++) {
        buf_printf(p->out, "\n- %s:", code(p, p->fields->map.pairs[i].key));
        add_sentence(p, val_cstr(p->fields->map.pairs[i].val));
        buf_addc(p->out, '\n');
    }
    for (struct map_iter i = map_iter(p->definitions); map_next(&i);) {
        const struct def *d = i.value;
        buf_printf(p->out, "\n- %s:", code(p, d->name));
        add_sentence(p, val_get_str(d->decl, "summary", NULL));
        add_sentence(p, d->kind == DEF_ACTION ? val_get_str(d->decl, "description", NULL) : NULL);
        buf_adds(p->out, d->own ? "\n\n" : "\n");
        if (d->own)
            markdown_add_block(p->out, 2, "lua", d->src->text, d->src->len);
    }
}

void document_print(struct arena *a, const struct loader *ld, const struct runbook *rb, struct buf *out) {
    struct printer p = {.arena = a, .ld = ld, .out = out, .runbooks = map_new(a), .scripts = map_new(a),
                        .definitions = map_new(a), .fields = val_map_new(a), .settings = val_map_new(a),
                        .clusters = map_new(a), .headings = map_new(a)};
    print_heading(&p, "#", rb->title ? rb->title : rb->name);
    print_purpose(&p, rb);
    document_print_outline(a, ld, rb, out);
    print_heading(&p, "##", "Appendix: expressions and commands");
    print_runbook(&p, rb, true);
    print_used_runbooks(&p, rb);
    print_settings(&p);
    print_scripts(&p);
    print_definitions(&p);
}
