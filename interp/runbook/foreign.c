#include "runbook/foreign.h"

#include "runbook/step/keys.h"
#include "value/yaml.h"
#include "value/yaml_print.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

enum { max_lines = 6 /* of a replacement */ };

struct rewriting {
    const struct foreign_names *names;
    struct arena *arena;
    const char *key;         /* of the other tool */
    const struct val *value;
    bool is_top;             /* the key is at the top of the file */
    struct val *lines;       /* the keys that replace the key */
    const char *note;        /* or NULL */
};

static void put(struct rewriting *w, const char *key, const struct val *v) {
    val_map_set(w->arena, w->lines, key, v);
}

const struct val *foreign_table(const struct loader *ld, const char *name) {
    const struct source *src = files_read(ld->files, "interp/runbook/foreign.yaml", err_new(ld->arena));
    const struct val *all;
    return src && yaml_parse(ld->arena, src, NULL, &all, err_new(ld->arena)) ? val_get(all, name) : NULL;
}

/* ---- the placeholders of foreign.yaml. Each returns NULL if the value does not fit ---- */

/* Ansible accepts a list of conditions, all of which must be true. */
static const struct val *as_condition(const struct rewriting *w, const struct val *v) {
    const size_t n = val_is(v, VAL_LIST) ? val_len(v) : 1;
    const char *all = "";
    for (size_t i = 0; i < n; i++) {
        const char *text = val_cstr(val_as_text(w->arena, val_is(v, VAL_LIST) ? val_at(v, i) : v));
        if (!text)
            return NULL;
        all = arena_printf(
            w->arena, n > 1 && strstr(text, " or ") ? "%s%s(%s)" : "%s%s%s", all, i ? " and " : "", foreign_expr(w->names, text));
    }
    return val_str(w->arena, all);
}

static const struct val *as_words(struct arena *a, const char *text) {
    struct val *words = val_list_new(a);
    if (!text || strpbrk(text, "|&;<>()`\\\"'*?$\n"))
        return NULL;
    for (size_t len; *(text += strspn(text, " ")); text += len)
        val_list_add(a, words, val_strn(a, text, len = strcspn(text, " ")));
    return words;
}

/* Ansible reads YAML 1.1, in which `no` is false. */
static bool is_off(const struct val *v) {
    const char *text = val_cstr(v) ? val_cstr(v) : "";
    return (val_is(v, VAL_BOOL) && !v->boolean) || !strcasecmp(text, "no") || !strcasecmp(text, "off");
}

/* form: the text between < and >. */
static const struct val *fill_one(const struct rewriting *w, const char *form) {
    struct arena *a = w->arena;
    const char *key = strchr(form, ' ');
    const struct val *v = key && val_is(w->value, VAL_MAP) ? val_get(w->value, key + 1) : w->value;
    const bool is_time = !strncmp(form, "seconds", 7) || !strcmp(form, "minutes");
    if (val_is_null(v) || (key && v == w->value && !strncmp(form, "value", 5)))
        v = NULL;
    else if (!strncmp(form, "condition", 9))
        v = as_condition(w, v);
    else if (!strcmp(form, "boolean"))
        v = val_bool(a, !is_off(v));
    else if (is_time)
        v = val_is(v, VAL_INT) ? val_printf(a, "%lld%c", (long long)v->integer, *form) : val_cstr(v) ? v : NULL;
    else
        v = strcmp(form, "words") ? foreign_value(w->names, v) : as_words(a, val_cstr(foreign_value(w->names, v)));
    if (v || !strcmp(form, "words"))
        return v ? v : as_words(a, "PROGRAM ARGUMENT");
    char *name = arena_strdup(a, is_time ? "duration" : key ? key + 1 : form);
    for (char *c = name; *c; c++)
        *c = (char)toupper((unsigned char)*c);
    return val_str(a, name);
}

static const struct val *fill_text(const void *ud, const char *whole) {
    const struct rewriting *w = ud;
    struct arena *a = w->arena;
    const char *text = whole, *done = "";
    for (const char *open, *close; (open = strchr(text, '<')) && (close = strchr(open, '>')); text = close + 1) {
        const struct val *v = fill_one(w, arena_strndup(a, open + 1, (size_t)(close - open - 1)));
        if (open == whole && !close[1])
            return v;
        const char *part = val_cstr(val_as_text(a, v));
        done = arena_printf(a, "%s%.*s%s", done, (int)(open - text), text, part ? part : "…");
    }
    return val_printf(a, "%s%s", done, text);
}

static const struct val *fill(const struct rewriting *w, const struct val *t) {
    return val_replace_texts(w->arena, t, fill_text, w);
}

/* ---- the forms of foreign.yaml ---- */

/* A script cannot contain ${{ … }}, so each value becomes a variable of the environment. */
static void script(struct rewriting *w) {
    const char *text = val_cstr(foreign_value(w->names, w->value));
    struct val *env = val_map_new(w->arena);
    struct buf b = BUF_INIT;
    text = text ? text : "SCRIPT";
    char quote = 0; /* the quote of the shell that is open */
    for (const char *open, *close; (open = strstr(text, "${{")) && (close = strstr(open, "}}")); text = close + 2) {
        const char *name = arena_printf(w->arena, "VALUE%zu", val_len(env) + 1);
        val_map_set(w->arena, env, name, val_strn(w->arena, open, (size_t)(close + 2 - open)));
        for (const char *c = text; c < open; c++)
            if ((*c == '"' || *c == '\'') && (!quote || quote == *c))
                quote = quote ? 0 : *c;
        buf_printf(&b, quote == '"' ? "%.*s${%s}" : quote ? "%.*s'\"$%s\"'" : "%.*s\"$%s\"", (int)(open - text), text, name);
    }
    put(w, "shell", val_printf(w->arena, "%s%s", b.data, text));
    if (val_len(env))
        put(w, "env", env);
    buf_done(&b);
}

static void hosts(struct rewriting *w) {
    const char *name = val_cstr(w->value);
    const struct site *site = w->names->ld->ld->site;
    const bool is_group = name && foreign_name_len(name) == strlen(name);
    if (name && !strcmp(name, "localhost")) {
        w->note = "remove this key. A step without 'on' runs on this machine";
        return;
    }
    if (name && site && site_node(site, name)) {
        put(w, "on", w->value);
    } else {
        put(w, "for_each",
            !name                  ? foreign_value(w->names, w->value)
            : !strcmp(name, "all") ? val_str(w->arena, "${{ keys(site.nodes) }}")
                                   : val_printf(w->arena, is_group ? "${{ site.groups.%s }}" : "${{ site.groups['%s'] }}", name));
        put(w, "on", val_str(w->arena, "${{ item }}"));
    }
    w->note = w->is_top ? "these keys belong in a step. A step with its own 'steps' passes 'on' to them" : NULL;
}

static void tolerated(struct rewriting *w) {
    put(w, "on_failure", val_str(w->arena, is_off(w->value) ? "stop" : "continue"));
}

static void retries(struct rewriting *w) {
    struct val *retry = val_map_new(w->arena);
    const bool is_number = val_is(w->value, VAL_INT) && w->value->integer >= 0 && w->value->integer <= 1000000;
    val_map_set(w->arena, retry, "attempts", is_number ? val_int(w->arena, w->value->integer + 1) : val_str(w->arena, "NUMBER"));
    put(w, "retry", retry);
    w->note = "'attempts' includes the first attempt. A step with 'until' needs 'every' and 'timeout' instead";
}

static void step_key(struct rewriting *w) {
    w->note = arena_printf(w->arena, "'%s' belongs in a step. A step with its own 'steps' passes it to them", w->key);
}

static const struct {
    const char *name;
    void (*rewrite)(struct rewriting *w);
} forms[] = {{"script", script}, {"hosts", hosts}, {"tolerated", tolerated}, {"retries", retries}, {"step_key", step_key}};

/* ---- errors ---- */

/* yaml_print adds more quotes than people write, for example around the key `on`. */
static void add_line(struct arena *a, const struct val_pair *p, struct buf *b) {
    const char *text = val_cstr(p->val);
    const size_t n = text ? strlen(text) : 0;
    const bool is_plain = n && strchr(text, ' ') && (foreign_name_len(text) || *text == '$') && !strchr(": ", text[n - 1]) &&
                          !strpbrk(text, "#\n\t\r") && !strstr(text, ": ");
    if (val_is_null(p->val)) {
        buf_printf(b, "%s:\n", p->key);
    } else if (is_plain) {
        buf_printf(b, "%s: %s\n", p->key, text);
    } else if (text) {
        buf_printf(b, "%s: ", p->key);
        yaml_print(p->val, b);
    } else {
        yaml_print(val_map_with(a, val_map_new(a), p->key, p->val), b);
    }
}

/* Shows one line in the hint. Shows several lines as notes. */
static void show_lines(struct err *err, struct diag *d, const struct val *lines) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(lines); i++)
        add_line(err->arena, &lines->map.pairs[i], &b);
    const size_t first = strcspn(b.data, "\n");
    if (first + 1 >= b.len) {
        diag_hint(err, d, "write %.*s", (int)first, b.data);
    } else {
        diag_hint(err, d, "write these lines instead:");
        const char *line = b.data;
        for (int n = 0; *line && n <= max_lines; n++, line += strcspn(line, "\n") + 1)
            diag_note(err, d, "  %.*s", (int)(n < max_lines ? strcspn(line, "\n") : strlen("…")), n < max_lines ? line : "…");
    }
    buf_done(&b);
}

static struct diag *find_error(struct err *err, const struct diag *since, const char *code, struct mark at) {
    for (struct diag *d = since ? since->next : err->first; d; d = d->next)
        if (d->mark.src == at.src && d->mark.line == at.line && d->mark.col == at.col && !strcmp(d->code, code))
            return d;
    return NULL;
}

static void explain(struct rewriting *w, struct diag *d, const struct val *entry) {
    struct err *err = w->names->ld->err;
    const struct val *lines = val_get(entry, "write") ? fill(w, val_get(entry, "write")) : w->lines;
    w->note = val_get(entry, "note") ? val_cstr(fill(w, val_get(entry, "note"))) : NULL;
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++)
        if (!strcmp(forms[i].name, val_get_str(entry, "form", "")))
            forms[i].rewrite(w);
    d->nnotes = 0; /* a list of all names would hide the answer */
    d->hint = NULL;
    if (val_cstr(lines))
        diag_hint(err, d, "write %s", val_cstr(lines));
    else if (val_len(lines))
        show_lines(err, d, lines);
    if (w->note)
        diag_note(err, d, "%s", w->note);
    if (val_get(entry, "recipe"))
        diag_note(err, d, "example: quorate doc cookbook/%s", val_get_str(entry, "recipe", ""));
}

static const struct val *find_entry(struct loading *ld, const char *table, const char *word) {
    const struct val *entries = map_get(ld->advised, table);
    if (!entries && (entries = foreign_table(ld->ld, table)))
        map_put(ld->advised, table, (void *)(uintptr_t)entries);
    return val_get(entries, word);
}

bool foreign_explain_name(struct loading *ld, struct diag *d, const char *table, const char *name, const char *value) {
    const struct val *entry = find_entry(ld, table, name);
    struct rewriting w = {.names = &(struct foreign_names){.ld = ld}, .arena = ld->arena, .key = name,
                          .value = val_str(ld->arena, value)};
    if (entry)
        explain(&w, d, entry);
    return entry != NULL;
}

struct walk {
    struct foreign_names names;
    const struct val *doc;
    const struct diag *since;
    bool has_errors;
};

static void explain_key(struct walk *k, const struct val_pair *p, bool is_top) {
    struct loading *ld = k->names.ld;
    const bool is_github = !strcmp(p->key, "uses") && val_cstr(p->val) && strchr(val_cstr(p->val), '@');
    if (!k->has_errors || (!strcmp(p->key, "uses") && !is_github && !is_top))
        return;
    struct diag *unknown = find_error(ld->err, k->since, "unknown-key", p->mark);
    struct diag *d = unknown ? unknown : find_error(ld->err, k->since, is_github ? "unknown-action" : "wrong-type", p->val->mark);
    if (!d)
        return;
    const char *key = strncmp(p->key, "ansible.", 8) ? p->key : strrchr(p->key, '.') + 1;
    const struct val *entry = find_entry(ld, unknown ? "keys" : "values", key);
    struct rewriting w = {.names = &k->names, .arena = ld->arena, .key = key, .value = p->val, .is_top = is_top,
                          .lines = val_map_new(ld->arena)};
    if (entry) {
        explain(&w, d, entry);
    } else if (unknown && !is_top) {
        d->nnotes = 0; /* a step has too many keys for a list */
        if (field_named(step_fields, key))
            diag_hint(ld->err, d, "use '%s'", key);
        if (!d->hint)
            diag_note(ld->err, d, "quorate doc step lists the keys, and quorate doc cookbook has examples");
    }
    if (!strcmp(p->key, "on") && val_get(k->doc, "jobs"))
        diag_note(ld->err, d, "a runbook has no triggers, so remove those of the workflow");
}

/* A runbook of an earlier release always has a version, and can pass {{ NAME }} to another program on purpose. So an unknown name
 * is only a warning there. */
static void check_text(struct walk *k, const struct val *v, bool is_script) {
    struct loading *ld = k->names.ld;
    size_t len;
    const char *open = foreign_find(val_cstr(v), &len);
    if (!open)
        return;
    const char *start = open + 2 + strspn(open + 2, " "), *name = arena_strndup(ld->arena, start, foreign_name_len(start));
    const bool is_ours =
        !strcmp(name, "item") || !strcmp(name, "inputs") || !strcmp(name, "steps") || val_get(k->names.inputs, name) ||
        val_get(k->names.vars, name);
    struct diag *d = (is_ours || !val_get(k->doc, "version") ? err_add : err_warn)(ld->err, v->mark, "foreign-template",
        "quorate does not replace %.*s, because its expressions begin with $", (int)(len < 80 ? len : 80), open);
    struct rewriting w = {.names = &k->names, .arena = ld->arena, .value = v, .lines = val_map_new(ld->arena)};
    if (is_script) {
        script(&w);
        show_lines(ld->err, d, w.lines);
    } else {
        diag_hint(ld->err, d, "write %s", val_cstr(foreign_value(&k->names, val_strn(ld->arena, open, len))));
    }
    diag_note(ld->err, d, "to pass the braces to a program, write ${{ '{' }}{ in place of {{");
}

/* ---- the keys of the runbook and of its steps ---- */

static void check_texts(struct walk *k, const struct val *v, bool is_script) {
    if (val_cstr(v))
        check_text(k, v, is_script);
    for (size_t i = 0; i < val_len(v); i++)
        check_texts(k, val_is(v, VAL_LIST) ? val_at(v, i) : v->map.pairs[i].val, false);
}

static void collect_names(struct walk *k, const struct val *step) {
    const char *name = val_get_str(step, "register", NULL);
    if (name)
        val_map_set(k->names.ld->arena, k->names.registered, name, val_null());
    const struct val *vars = val_get(step, "vars");
    for (size_t i = 0; val_is(vars, VAL_MAP) && i < val_len(vars); i++)
        val_map_set(k->names.ld->arena, k->names.vars, vars->map.pairs[i].key, val_null());
    for (size_t i = 0; val_is(step, VAL_MAP) && i < val_len(step); i++) {
        const struct val_pair *p = &step->map.pairs[i];
        for (size_t n = 0; step_key_has_steps(p->key) && val_at(p->val, n); n++)
            collect_names(k, val_at(p->val, n));
    }
}

static void explain_step(struct walk *k, const struct val *step, bool is_top) {
    static const char *const templates[] = {
        "command", "shell", "with", "on", "for_each", "try_each", "title", "env", "cwd", "http", "fetch", NULL};
    for (size_t i = 0; val_is(step, VAL_MAP) && i < val_len(step); i++) {
        const struct val_pair *p = &step->map.pairs[i];
        explain_key(k, p, is_top);
        if ((!is_top && strings_has(templates, p->key)) || !strcmp(p->key, "vars"))
            check_texts(k, p->val, !strcmp(p->key, "shell"));
        for (size_t n = 0; step_key_has_steps(p->key) && val_at(p->val, n); n++)
            explain_step(k, val_at(p->val, n), false);
    }
    if (val_get(step, "copy")) { /* the content of a file can be a template for another program */
        check_texts(k, val_get(val_get(step, "copy"), "src"), false);
        check_texts(k, val_get(val_get(step, "copy"), "dest"), false);
    }
}

static void explain_list(struct walk *k) {
    struct err *err = k->names.ld->err;
    struct diag *d = find_error(err, k->since, "wrong-type", k->doc->mark);
    const struct val *play = val_at(k->doc, 0);
    if (!d)
        return;
    if (!val_get(play, "hosts") && !val_get(play, "tasks")) {
        diag_hint(err, d, "write the line steps: above this list");
        return;
    }
    struct arena *a = k->names.ld->arena;
    struct rewriting w = {.names = &k->names, .arena = a, .value = val_get(play, "hosts"), .lines = val_map_new(a)};
    if (w.value)
        hosts(&w);
    put(&w, "steps", val_null());
    diag_hint(err, d, "a play becomes a step. Begin the file with these lines, and put the tasks below them:");
    diag_note(err, d, "  steps:");
    for (size_t i = 0; i < val_len(w.lines); i++) {
        struct buf b = BUF_INIT;
        add_line(a, &w.lines->map.pairs[i], &b);
        diag_note(err, d, "    %s %.*s", i ? " " : "-", (int)strcspn(b.data, "\n"), b.data);
        buf_done(&b);
    }
}

void foreign_explain(struct loading *ld, const struct val *doc, const struct diag *since) {
    const struct val *inputs = val_get(doc, "inputs");
    struct walk k = {
        .names = {.ld = ld, .inputs = inputs, .registered = val_map_new(ld->arena), .vars = val_map_new(ld->arena)}, .doc = doc,
        .since = since, .has_errors = ld->err->last != since};
    if (val_is(doc, VAL_LIST)) {
        explain_list(&k);
    } else if (!ld->head) {
        collect_names(&k, doc);
        explain_step(&k, doc, true);
    }
}
