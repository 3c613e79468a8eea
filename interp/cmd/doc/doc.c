#include "cmd/doc/doc.h"

#include "runbook/drill.h"
#include "runbook/site/settings.h"
#include "runbook/site/system.h"
#include "session/embedded.h"
#include "ui/document.h"
#include "ui/terminal/out.h"
#include "value/file.h"

#include <ctype.h>
#include <string.h>

static const struct def *any_def(struct app *c, const char *name) {
    static const enum def_kind kinds[] = {DEF_ACTION, DEF_PROBE, DEF_WAIT,  DEF_CAPABILITY, DEF_FINDING,
                                          DEF_FUNC,   DEF_RULE,  DEF_EVENT, DEF_FAMILY};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        const struct def *d = library_get(c->lib, name, kinds[i], mark_none(), err_new(c->arena));
        if (d)
            return d;
    }
    return NULL;
}

/* ---- topics ---- */

static void doc_family(void) {
    doc_kind("family");
}

static void doc_findings(struct app *c), doc_worlds(struct app *c), list_recipes(struct app *c);

static const struct topic {
    const char *name, *text;
    void (*print)(void);
    void (*print_library)(struct app *c); /* instead of `print`, for a topic that depends on the library */
} topics[] = {
    {"cookbook", "complete examples for the usual tasks of a runbook", NULL, list_recipes},
    {"runbook", "the keys of a runbook", doc_runbook_keys, NULL},
    {"step", "the keys of a step", doc_step_keys, NULL},
    {"input", "the keys and types of an input", doc_inputs, NULL},
    {"expressions", "what expressions can read and call", doc_expressions, NULL},
    {"test", "the keys of a runbook's tests", doc_test_keys, NULL},
    {"drill", "the keys of a runbook's drills, and what a site needs for them", doc_drill_keys, NULL},
    {"site", "the keys of a site file", NULL, doc_site_keys},
    {"cluster", "how a site describes a cluster, and what quorate then refuses", doc_cluster_keys, NULL},
    {"findings", "the faults that diagnose finds, with causes and remedies", NULL, doc_findings},
    {"exit", "what to do after each exit status", doc_exit, NULL},
    {"family", "how a family describes its system", doc_family, NULL},
    {"schema", "what a probe can return", doc_schema, NULL},
    {"ctx", "how probes and actions reach the cluster", doc_ctx, NULL},
    {"permissions", "the permissions of a site's own Lua files", doc_permissions, NULL},
    {"world", "the keys of a world file", doc_world_keys, NULL},
    {"worlds", "simulated clusters, for plan and rehearse --world", NULL, doc_worlds},
};
enum { ntopics = sizeof topics / sizeof *topics };

/* Returns the comment at the beginning of a YAML file, as one line. */
static const char *first_comment(struct arena *a, const struct source *src) {
    struct buf b = BUF_INIT;
    for (const char *s = src ? src->text : ""; *s == '#'; s += s[strcspn(s, "\n")] != 0) {
        const size_t n = strcspn(++s, "\n");
        buf_add(&b, s + (!b.len && *s == ' '), n - (!b.len && *s == ' '));
        s += n;
    }
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

static void doc_worlds(struct app *c) {
    static const char folder[] = "runbooks/";
    const char *const *names;
    const size_t n = files_list(c->files, folder, ".yaml", &names);
    doc_text("Each file describes a cluster. With --world FILE, plan and rehearse use this cluster instead of the real one. "
             "quorate doc world explains the format.");
    out_adds(stdout, "\n");
    for (size_t i = 0; i < n; i++)
        if (strstr(names[i], "/worlds/"))
            doc_beside(4, names[i] + strlen(folder), first_comment(c->arena, files_read(c->files, names[i], c->err)));
}

/* The comments of the page are commands for its test. */
static void print_without_comments(const char *text, const char *end) {
    bool follows_comment = false;
    for (size_t len; text < end; text += len) {
        len = strcspn(text, "\n");
        len += text[len] == '\n';
        follows_comment = !strncmp(text, "<!--", 4) || (follows_comment && *text == '\n');
        if (!follows_comment)
            doc_file(text, len);
    }
}

/* Prints the section of the cookbook with this name, or without a name lists all. The program contains the page, because the
 * hints of `check` name its sections. */
static bool print_recipe(struct app *c, const char *name) {
    const struct source *page = files_read(c->files, "runbooks/COOKBOOK.md", c->err);
    for (const char *at = page ? strstr(page->text, "\n## ") : NULL, *end; at; at = end) {
        char *own = arena_printf(c->arena, "cookbook/%.*s", (int)strcspn(at + 4, "\n"), at + 4);
        end = strstr(at + 1, "\n## ");
        for (char *s = own; *s; s++)
            *s = *s == ' ' ? '-' : (char)tolower((unsigned char)*s);
        if (!name) {
            out_printf(stdout, "  quorate doc %s\n", own);
        } else if (!strcmp(name, own)) {
            print_without_comments(at + 1, end ? end : at + strlen(at));
            return true;
        }
    }
    return false;
}

static void list_recipes(struct app *c) {
    out_adds(stdout, "These commands print the sections of the cookbook:\n");
    (void)print_recipe(c, NULL);
}

static bool print_topic(struct app *c, const char *name) {
    if (!strncmp(name, "cookbook/", strlen("cookbook/")))
        return print_recipe(c, name);
    for (size_t i = 0; i < ntopics; i++)
        if (!strcmp(topics[i].name, name)) {
            if (topics[i].print)
                topics[i].print();
            else
                topics[i].print_library(c);
            return true;
        }
    for (int k = DEF_ACTION; k <= DEF_FUNC; k++)
        if (!strcmp(def_kind_name((enum def_kind)k), name)) {
            doc_kind(name);
            return true;
        }
    return false;
}

/* The scripts of completion.c skip this text up to its first empty line. */
static void list_topics(void) {
    out_adds(stdout, "To write your first runbook: quorate doc cookbook/a-site-and-a-first-runbook\n"
                     "reference: quorate doc TOPIC\n");
    for (size_t i = 0; i < ntopics; i++)
        out_printf(stdout, "  %-26s %s\n", topics[i].name, topics[i].text);
    out_printf(stdout, "  %-26s %s\n", "action, probe, wait ...", "the keys of these Lua files");
    out_adds(stdout, "\n");
}

/* ---- lists ---- */

bool doc_is_of(const char *name, const char *family) {
    const size_t n = family ? strlen(family) : 0;
    return !family || (!strncmp(name, family, n) && (name[n] == '/' || name[n] == '.'));
}

/* Prints a name and a summary. The summary of a function can begin with its name and arguments, as in "best_survivor(cluster) → …". This function prints the name
 * only once. */
static void list_entry(struct arena *a, const char *name, const char *summary) {
    static const char arrow[] = " → ";
    const char *member = strchr(name, '.') ? strchr(name, '.') + 1 : name, *result = strstr(summary, arrow);
    const size_t n = strlen(member);
    if (result && !strncmp(summary, member, n) && summary[n] == '(')
        doc_beside(29, arena_printf(a, "  %s%.*s", name, (int)(result - summary - (ptrdiff_t)n), summary + n), result + strlen(arrow));
    else
        doc_beside(29, arena_printf(a, "  %s", name), summary);
}

/* Lists the definitions of one kind. kind -1: lists the definitions that cannot be loaded. family: also lists functions that are not `public`. first:
 * prints no empty line before the title. */
static size_t list_kind(struct arena *a, const char *const *names, const struct def *const *defs, size_t n, int kind, const char *title, bool family, bool first) {
    size_t listed = 0;
    for (size_t i = 0; i < n; i++) {
        if (defs[i] ? (int)defs[i]->kind != kind : kind >= 0)
            continue;
        if (kind == DEF_FUNC && !family && !val_get_bool(defs[i]->decl, "public", false))
            continue;
        /* steps use the actions and the probe of a cluster only through their keys */
        if ((kind == DEF_ACTION || kind == DEF_PROBE) && !family &&
            !strncmp(defs[i]->file, CLUSTER_FAMILY "/", sizeof CLUSTER_FAMILY))
            continue;
        if (!listed++) {
            out_adds(stdout, first ? "" : "\n");
            /* in the scripts of completion.c, the first line that begins with "library" ends the list of runbooks */
            out_printf(stdout, "library: %s\n", title);
        }
        list_entry(a, names[i], defs[i] ? val_get_str(defs[i]->decl, "summary", "") : "");
    }
    return listed;
}

/* Lists all runbooks and definitions of a family. family NULL: lists all families, but omits findings, rules, events, and functions that are not `public`.
 * Returns the number of entries. */
static size_t list(struct app *c, const char *family) {
    static const struct {
        int kind;
        bool always;
        const char *title;
    } kinds[] = {{DEF_ACTION, true, "actions"}, {DEF_PROBE, true, "probes"}, {DEF_WAIT, true, "waits"},
                 {DEF_CAPABILITY, true, "capabilities, for `requires`"},
                 {DEF_FINDING, false, "findings of `quorate diagnose`"}, {DEF_FUNC, true, "functions"},
                 {DEF_RULE, false, "rules that every plan must keep"}, {DEF_EVENT, false, "events that can happen during a run"}, {-1, true, "invalid"}};
    const char *const *all;
    const size_t nall = library_names(c->lib, NULL, &all);
    const char **names = arena_array(c->arena, const char *, nall + 1);
    const struct def **defs = arena_array(c->arena, const struct def *, nall + 1);
    size_t n = 0, listed = doc_list_runbooks(c, family);
    for (size_t i = 0; i < nall; i++)
        if (doc_is_of(all[i], family)) {
            names[n] = all[i];
            defs[n++] = any_def(c, all[i]);
        }
    for (size_t k = 0; k < sizeof kinds / sizeof *kinds; k++)
        if (family || kinds[k].always)
            listed += list_kind(c->arena, names, defs, n, kinds[k].kind, kinds[k].title, family != NULL, !listed);
    return listed;
}

static void doc_findings(struct app *c) {
    const char *const *names;
    const size_t n = library_names(c->lib, NULL, &names);
    const struct val *systems = system_names(&c->loader);
    doc_text("quorate diagnose looks for these findings, and names them with -v. quorate doc NAME explains the causes of a "
             "finding, and what to do.");
    out_adds(stdout, "\n");
    for (size_t i = 0; i < n; i++) {
        const struct def *d = library_get(c->lib, names[i], DEF_FINDING, mark_none(), err_new(c->arena));
        if (d && !strcmp(d->name, names[i]))
            list_entry(c->arena, d->name, val_get_str(d->decl, "summary", ""));
    }
    doc_heading("further faults of systems");
    for (size_t i = 0; i < val_len(systems); i++)
        doc_entry(2, "quorate doc ", val_cstr(val_at(systems, i)), "");
}

/* Reports an unknown name, with the most similar runbook, definition or topic. */
static void unknown(struct app *c, const char *name) {
    const char *const *runbooks, *const *names;
    const size_t nrunbooks = runbook_names(&c->loader, &runbooks), n = library_names(c->lib, NULL, &names);
    const char **all = arena_array(c->arena, const char *, nrunbooks + n + ntopics);
    for (size_t i = 0; i < ntopics; i++)
        all[i] = topics[i].name;
    memcpy(all + ntopics, runbooks, nrunbooks * sizeof *all);
    memcpy(all + ntopics + nrunbooks, names, n * sizeof *all);
    const char *near = nearest_name(name, all, ntopics + nrunbooks + n);
    struct diag *d = err_add(c->err, mark_none(), "unknown-name", "unknown runbook, library entry or topic '%s'", name);
    if (near)
        diag_hint(c->err, d, "did you mean '%s'?", near);
    if (doc_search(c, name) && !fflush(stdout))
        diag_note(c->err, d, "the runbooks above have this text in their name, title or description");
    if (!strncmp(name, "cookbook", strlen("cookbook")))
        diag_hint(c->err, d, "to list the recipes: quorate doc cookbook");
    diag_note(c->err, d, "to list all names of a family: quorate doc FAMILY");
}

/* For FAMILY.lib, returns FAMILY. This is the name that the Lua function `library` accepts. Returns FAMILY/NAME unchanged. */
static const char *helpers_name(struct app *c, const char *name) {
    const size_t n = strcspn(name, ".");
    return !strcmp(name + n, ".lib") ? arena_strndup(c->arena, name, n) : strchr(name, '/') ? name : "";
}

static const struct source *helpers_of(struct app *c, const char *name) {
    const char *file = library_helpers_file(c->lib, helpers_name(c, name));
    return file ? files_read(c->files, file, c->err) : NULL;
}

static void print_def(struct app *c, const struct def *d, const char *name) {
    if (c->opt.source) {
        doc_source(d);
        return;
    }
    if (strcmp(d->name, name) != 0)
        out_printf(stdout, "'%s' is an old name that still works. The new name is %s.\n\n", name, d->name);
    doc_def(c->arena, d);
}

/* Omits the functions that each cluster has. */
static void list_system_functions(struct app *c, const char *system) {
    const char *const *names;
    bool has_heading = false;
    for (size_t i = 0, n = library_names(c->lib, system, &names); i < n; i++) {
        const struct def *d = any_def(c, names[i]);
        if (!d || d->kind != DEF_FUNC || !doc_is_of(d->file, system))
            continue;
        if (!has_heading)
            doc_heading("functions that the runbooks call");
        has_heading = true;
        list_entry(c->arena, names[i], val_get_str(d->decl, "summary", ""));
    }
}

/* Returns false unless the library has this system. */
static bool print_system(struct app *c, const char *name) {
    const struct system *system = system_named(&c->loader, name);
    const struct loader *trial = system && !c->opt.source ? system_trial_loader(&c->loader, system, c->err) : NULL;
    if (system && c->opt.source)
        doc_file(system->src->text, system->src->len);
    if (!trial)
        return system != NULL;
    const struct runbook *asking = trial->site->clusters[0].asking;
    doc_text(first_comment(c->arena, system->src));
    out_adds(stdout, "\nin the site\n  clusters:\n");
    out_printf(stdout, "    NAME: { system: %s, members: [NODE, ...], with: { SETTING: VALUE } }\n", name);
    out_adds(stdout, asking->ninputs ? "\nsettings\n" : "");
    for (const struct input *in = asking->inputs; in < asking->inputs + asking->ninputs; in++)
        doc_beside(29, arena_printf(c->arena, "  %s (%s)", in->name, in->type), in->description ? in->description : "");
    out_adds(stdout, "\n");
    (void)doc_list_runbooks(c, name);
    doc_cluster_findings(c->arena, &trial->site->clusters[0]);
    list_system_functions(c, name);
    return true;
}

static bool print_family(struct app *c, const char *name) {
    if (print_system(c, name))
        return true;
    if (!list(c, name))
        return false;
    if (helpers_of(c, arena_printf(c->arena, "%s.lib", name)))
        out_printf(stdout, "\nquorate doc %s.lib lists the helpers for actions and probes of this family.\n", name);
    const char *const *modules;
    for (size_t i = 0, n = library_helpers_names(c->lib, name, &modules); i < n; i++)
        out_printf(stdout, "quorate doc %s lists more helpers.\n", modules[i]);
    return true;
}

static void print_document(struct app *c, const char *name) {
    const struct runbook *rb;
    struct buf b = BUF_INIT;
    if (!name || c->opt.source)
        err_add(c->err, mark_none(), "usage", "-o markdown needs a runbook, and does not work with --source");
    else if (runbook_load_to_read(&c->loader, name, &rb, c->err))
        document_print(c->arena, &c->loader, rb, &b);
    out_buf(stdout, &b);
    buf_done(&b);
}

int cmd_doc(struct app *c) {
    if (!app_language(c))
        return app_report(c);
    const char *name = c->argc ? c->argv[0] : NULL;
    const struct def *d = name && library_has(c->lib, name) ? any_def(c, name) : NULL;
    const struct runbook *rb = NULL;
    const bool is_runbook = name && files_has(c->files, arena_printf(c->arena, "runbooks/%s.yaml", name));
    const struct source *helpers = name && !is_runbook ? helpers_of(c, name) : NULL;
    const bool is_document = c->opt.output && !strcmp(c->opt.output, "markdown");
    if (is_document) {
        print_document(c, name);
    } else if (!name) {
        list_topics();
        list(c, NULL);
        out_adds(stdout, "\nquorate doc NAME describes an entry of these lists, and quorate doc NAME --source prints its text.\n"
                         "quorate doc FAMILY lists all entries of a family, including functions.\n");
    } else if (d) {
        print_def(c, d, name);
    } else if (helpers && c->opt.source) {
        doc_file(helpers->text, helpers->len);
    } else if (helpers) {
        doc_helpers(c->arena, helpers_name(c, name), helpers);
    } else if (library_has(c->lib, name)) {
        (void)library_get(c->lib, name, DEF_ACTION, mark_none(), c->err);
    } else if (is_runbook || path_stem_len(name)) {
        if (!runbook_load_to_read(&c->loader, name, &rb, c->err))
            return app_report(c);
        if (c->opt.source)
            doc_file(rb->src->text, rb->src->len);
        else
            doc_runbook(c, rb, name);
    } else if (!((int)print_family(c, name) | (int)print_topic(c, name))) { /* `|` calls both functions, because a site's family can have the name of a topic */
        unknown(c, name);
    }
    return app_report(c);
}
