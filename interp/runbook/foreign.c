#include "runbook/foreign.h"

#include "runbook/step/keys.h"
#include "value/yaml_print.h"

#include <string.h>

/* The keys are those of https://docs.ansible.com/ansible/latest/reference_appendices/playbooks_keywords.html and of
 * https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-syntax */

enum { max_lines = 6 /* of a replacement */ };

struct rewriting {
    const struct foreign_names *names;
    struct arena *arena;
    const char *ours;        /* the key of quorate */
    const struct val *value; /* the value of the other tool's key */
    bool is_top;             /* the key is at the top of the file */
    struct val *lines;       /* the keys that replace the key */
    const char *note;        /* or NULL */
};

static void put(struct rewriting *w, const char *key, const struct val *v) {
    val_map_set(w->arena, w->lines, key, v);
}

/* ---- the forms of values ---- */

static void same_value(struct rewriting *w) {
    put(w, w->ours, foreign_value(w->names, w->value));
}

static void key_only(struct rewriting *w) {
    put(w, w->ours, val_null());
}

/* Ansible accepts a list of conditions, all of which must be true. */
static void condition(struct rewriting *w) {
    const size_t n = val_is(w->value, VAL_LIST) ? val_len(w->value) : 1;
    const char *all = "";
    for (size_t i = 0; i < n; i++) {
        const char *text = val_cstr(val_as_text(w->arena, val_is(w->value, VAL_LIST) ? val_at(w->value, i) : w->value));
        if (!text)
            return;
        all = arena_printf(
            w->arena, n > 1 && strstr(text, " or ") ? "%s%s(%s)" : "%s%s%s", all, i ? " and " : "", foreign_expr(w->names, text));
    }
    put(w, w->ours, val_str(w->arena, all));
    w->note = "conditions are Lua expressions. See quorate doc expressions";
}

/* A script cannot contain ${{ … }}, so each value becomes a variable of the environment. */
static void script(struct rewriting *w) {
    const char *text = val_cstr(foreign_value(w->names, w->value));
    struct val *env = val_map_new(w->arena);
    struct buf b = BUF_INIT;
    if (!text)
        return;
    char quote = 0; /* the quote of the shell that is open */
    for (const char *open, *close; (open = strstr(text, "${{")) && (close = strstr(open, "}}")); text = close + 2) {
        const char *name = arena_printf(w->arena, "VALUE%zu", val_len(env) + 1);
        val_map_set(w->arena, env, name, val_strn(w->arena, open, (size_t)(close + 2 - open)));
        for (const char *c = text; c < open; c++)
            if ((*c == '"' || *c == '\'') && (!quote || quote == *c))
                quote = quote ? 0 : *c;
        buf_printf(&b, quote == '"' ? "%.*s${%s}" : quote ? "%.*s'\"$%s\"'" : "%.*s\"$%s\"", (int)(open - text), text, name);
    }
    put(w, w->ours, val_printf(w->arena, "%s%s", b.data, text));
    if (val_len(env))
        put(w, "env", env);
    buf_done(&b);
}

static void result_name(struct rewriting *w) {
    same_value(w);
    if (val_cstr(w->value))
        w->note = arena_printf(w->arena, "later steps then read steps.%s.outputs.stdout and steps.%s.outputs.status",
            val_cstr(w->value), val_cstr(w->value));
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
    const bool is_off =
        (val_is(w->value, VAL_BOOL) && !w->value->boolean) || (val_cstr(w->value) && !strcmp(val_cstr(w->value), "no"));
    put(w, w->ours, val_str(w->arena, is_off ? "stop" : "continue"));
}

static void retries(struct rewriting *w) {
    struct val *retry = val_map_new(w->arena);
    if (!val_is(w->value, VAL_INT) || w->value->integer < 0 || w->value->integer > 1000000)
        return;
    val_map_set(w->arena, retry, "attempts", val_int(w->arena, w->value->integer + 1));
    put(w, w->ours, retry);
    w->note = "'attempts' includes the first attempt. A step with 'until' needs 'every' and 'timeout' instead";
}

static void minutes(struct rewriting *w) {
    if (val_is(w->value, VAL_INT))
        put(w, w->ours, val_printf(w->arena, "%lldm", (long long)w->value->integer));
}

static void step_key(struct rewriting *w) {
    w->note = arena_printf(w->arena, "'%s' belongs in a step. A step with its own 'steps' passes it to them", w->ours);
}

static const struct foreign_key {
    const char *theirs, *ours;
    void (*rewrite)(struct rewriting *w);
} foreign_keys[] = {
    {"run", "shell", script},           {"when", "if", condition},
    {"loop", "for_each", same_value},   {"with_items", "for_each", same_value},
    {"register", "id", result_name},    {"name", "title", same_value},
    {"hosts", "on", hosts},             {"delegate_to", "on", same_value},
    {"tasks", "steps", key_only},       {"block", "steps", key_only},
    {"jobs", "steps", key_only},
    {"environment", "env", same_value}, {"working-directory", "cwd", same_value},
    {"serial", "batches", same_value},  {"become_user", "become", same_value},
    {"no_log", "secret", same_value},
    {"retries", "retry", retries},      {"ignore_errors", "on_failure", tolerated},
    {"timeout-minutes", "timeout", minutes}, {"continue-on-error", "on_failure", tolerated},
    /* these keys are unknown only at the top of a runbook */
    {"on", "on", step_key},             {"become", "become", step_key},
    {"env", "env", step_key},           {"cwd", "cwd", step_key},
};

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

struct walk {
    struct foreign_names names;
    const struct val *doc;
    const struct diag *since;
    bool has_errors;
};

static void explain_key(struct walk *k, const struct val_pair *p, bool is_top) {
    struct loading *ld = k->names.ld;
    const struct foreign_key *f = foreign_keys, *end = foreign_keys + sizeof foreign_keys / sizeof *foreign_keys;
    while (f < end && strcmp(f->theirs, p->key) != 0)
        f++;
    struct diag *d = f < end && k->has_errors ? find_error(ld->err, k->since, "unknown-key", p->mark) : NULL;
    if (!d)
        return;
    struct rewriting w = {.names = &k->names, .arena = ld->arena, .ours = f->ours, .value = p->val, .is_top = is_top,
                          .lines = val_map_new(ld->arena)};
    f->rewrite(&w);
    if (!val_len(w.lines) && !w.note) {
        diag_hint(ld->err, d, "use '%s'", f->ours);
        return;
    }
    d->nnotes = 0; /* the list of all keys would hide the answer */
    d->hint = NULL;
    if (val_len(w.lines))
        show_lines(ld->err, d, w.lines);
    if (w.note)
        diag_note(ld->err, d, "%s", w.note);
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
    struct rewriting w = {.names = &k->names, .arena = ld->arena, .ours = "shell", .value = v, .lines = val_map_new(ld->arena)};
    if (is_script) {
        script(&w);
        show_lines(ld->err, d, w.lines);
    } else {
        diag_hint(ld->err, d, "write %s", val_cstr(foreign_value(&k->names, val_strn(ld->arena, open, len))));
    }
    diag_note(ld->err, d, "to pass the braces to a program, write ${{ '{' }}{ in place of {{");
}

/* ---- the keys of the runbook and of its steps ---- */

static bool is_one_of(const char *key, const char *const *keys) {
    while (*keys && strcmp(*keys, key) != 0)
        keys++;
    return *keys;
}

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
        if ((!is_top && is_one_of(p->key, templates)) || !strcmp(p->key, "vars"))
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
