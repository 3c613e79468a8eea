#include "runbook/load.h"

#include "runbook/script.h"
#include "runbook/site/node.h"

#include <ctype.h>
#include <string.h>

/* Reads `command`, `shell`, `script`, `stdin`, and the keys that a group passes down. Steps and readings both have these keys. */

static struct tmpl *parse(struct loading *ld, const struct val *v) {
    struct tmpl *t = NULL;
    (void)tmpl_parse(ld->ld->sandbox, ld->arena, v, &t, ld->err);
    return t;
}

/* Checks that the node is in the site, unless an expression computes its name. */
static void check_node(struct loading *ld, const struct val *v) {
    const struct site *site = ld->ld->site;
    const char *name = val_cstr(v);
    if (!site || !site->src || !name || strstr(name, "${{") || site_node(site, name) || !strcmp(name, "localhost"))
        return;
    const char **names = arena_array(ld->arena, const char *, site->nnodes + 1);
    for (size_t i = 0; i < site->nnodes; i++)
        names[i] = site->nodes[i].name;
    struct diag *d = err_add(ld->err, v->mark, "unknown-node", "the command runs on the node '%s', which is not in the site", name);
    diag_accepted(ld->err, d, name, names, site->nnodes);
}

static void check_env(struct loading *ld, const struct val *env) {
    for (size_t i = 0; i < val_len(env); i++) {
        const struct val_pair *p = &env->map.pairs[i];
        if (!command_is_env_name(p->key))
            diag_hint(ld->err,
                err_add(ld->err, p->mark, "bad-name", "'%s' cannot be the name of an environment variable", p->key),
                "use letters, digits and _, and begin with a letter");
        else if (val_is(p->val, VAL_MAP) || val_is(p->val, VAL_LIST) || val_is_null(p->val))
            err_add(ld->err, p->val->mark, "wrong-type", "the variable %s must be a string, not %s", p->key,
                val_kind_name(p->val->kind));
    }
}

struct tmpl *context_load(struct loading *ld, const struct val *v) {
    static const char *const keys[] = {"on", "become", "env", "cwd"};
    struct val *context = val_map_new(ld->arena);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const struct val_pair *p = val_pair(v, keys[i]);
        if (p)
            val_map_set_marked(ld->arena, context, p->key, p->mark, p->val);
    }
    check_node(ld, val_get(v, "on"));
    check_env(ld, val_get(v, "env"));
    become_check_word(val_get(v, "become"), ld->err);
    return val_len(context) ? parse(ld, context) : NULL;
}

/* A command passes nothing to its rescue and undo steps. This also holds if the command has a wrapper, which then has its
 * context. */
bool step_passes_context(const struct step *outer, const struct step *st) {
    const struct step *owner = outer->wrapped ? outer->wrapped : outer;
    if (owner->kind == STEP_GROUP || owner->kind == STEP_FIRST_OF)
        return true;
    for (const struct step *s = st->parent; s; s = s->parent)
        if (s == owner)
            return false;
    return true;
}

static void add_programs(struct arena *a, struct val *all, const struct val *names) {
    for (size_t i = 0; i < val_len(names); i++) {
        size_t k = 0;
        while (k < val_len(all) && !val_equal(val_at(all, k), val_at(names, i)))
            k++;
        if (k == val_len(all))
            val_list_add(a, all, val_at(names, i));
    }
}

static const struct val *programs_of(struct loading *ld, const struct step *st) {
    const struct val *written = val_get(st->doc, "programs"), *own = written ? val_keep_words(ld->arena, written) : NULL;
    for (size_t i = 0; i < val_len(own); i++) {
        const char *name = val_cstr(val_at(own, i));
        if (!name || !*name || *name == '-' || strpbrk(name, " \t\r\n") || strstr(name, "${{"))
            err_add(ld->err, val_at(own, i)->mark, "bad-name",
                    "an item of 'programs' must be the name or the path of a program, without arguments and ${{ }}");
    }
    const struct step *group = st->parent;
    while (group && !(group->programs && step_passes_context(group, st)))
        group = group->parent;
    if (!val_len(own))
        return group ? group->programs : NULL;
    struct val *all = val_list_new(ld->arena);
    add_programs(ld->arena, all, group ? group->programs : NULL);
    add_programs(ld->arena, all, own);
    return all;
}

void programs_load(struct loading *ld) {
    for (size_t i = 0; i < ld->rb->nall; i++)
        ld->rb->all[i]->programs = programs_of(ld, ld->rb->all[i]);
}

/* ---- scripts ---- */

/* Returns a name such as VERSION for the expression inputs.version. The name must not be a variable that the script needs, such
 * as PATH. */
static const char *variable_for(struct arena *a, const char *expr, size_t position) {
    const char *last = strrchr(expr, '.') ? strrchr(expr, '.') + 1 : expr;
    char *name = arena_strdup(a, command_is_env_name(last) ? last : arena_printf(a, "value%zu", position));
    for (char *c = name; *c; c++)
        *c = (char)toupper((unsigned char)*c);
    return !strcmp(name, "PATH") || !strcmp(name, "HOME") || !strcmp(name, "USER") ? arena_printf(a, "THE_%s", name) : name;
}

static void refuse_expressions(struct loading *ld, const struct val *script) {
    struct arena *a = ld->arena;
    struct buf text = BUF_INIT, env = BUF_INIT;
    struct val *names = val_map_new(a); /* variable → expression */
    const char *rest = val_cstr(script);
    bool is_quoted = false;
    for (const char *open, *close; (open = strstr(rest, "${{")) && (close = strstr(open, "}}")); rest = close + 2) {
        const char *expr = val_cstr(val_one_line(a, val_strn(a, open + 3, (size_t)(close - open - 3))));
        char *trimmed = arena_strdup(a, expr + strspn(expr, " "));
        for (size_t n = strlen(trimmed); n && trimmed[n - 1] == ' '; n--)
            trimmed[n - 1] = 0;
        const char *name = variable_for(a, trimmed, val_len(names) + 1);
        if (strcmp(val_get_str(names, name, trimmed), trimmed))
            name = arena_printf(a, "%s%zu", name, val_len(names) + 1);
        if (!val_get(names, name))
            buf_printf(
                &env, strchr(trimmed, '"') ? "%s%s: '${{ %s }}'" : "%s%s: \"${{ %s }}\"", env.len ? ", " : "", name, trimmed);
        val_map_set(a, names, name, val_str(a, trimmed));
        for (; rest < open; rest++) {
            is_quoted ^= *rest == '"';
            buf_addc(&text, *rest);
        }
        buf_printf(&text, is_quoted ? "${%s}" : "\"$%s\"", name);
    }
    buf_adds(&text, rest);
    struct diag *d = err_add(ld->err, script->mark, "template-in-script",
        "a script cannot contain ${{ }}, because the shell would run the value as code");
    if (env.len && !strchr(text.data, '\n'))
        diag_hint(ld->err, d, "add env: { %s } to the step, and write shell: %s", env.data, text.data);
    else if (env.len)
        diag_hint(ld->err, d, "add env: { %s } to the step, and write \"$%s\" in the script", env.data, names->map.pairs[0].key);
    buf_done(&text);
    buf_done(&env);
}

static const struct val *script_words(struct loading *ld, const struct val *script) {
    static const char *const shell[] = {"sh", "-e", "-c"};
    struct val *words = val_list_new(ld->arena);
    for (size_t i = 0; i < sizeof shell / sizeof *shell; i++)
        val_list_add(ld->arena, words, val_marked(ld->arena, val_str(ld->arena, shell[i]), script->mark));
    if (strstr(val_cstr(script), "${{"))
        refuse_expressions(ld, script);
    else
        val_list_add(ld->arena, words, script);
    if (!val_cstr(script)[strspn(val_cstr(script), " \t\r\n")])
        err_add(ld->err, script->mark, "empty-command", "the script is empty");
    return val_marked(ld->arena, words, script->mark);
}

static const struct val *file_words(struct loading *ld, const struct val *name, struct step *st) {
    struct val *words = val_list_new(ld->arena);
    const struct script_file *file = st->script_file = script_load(ld, name);
    if (!file)
        return val_marked(ld->arena, words, name->mark);
    st->script = file->src->text;
    for (size_t i = 0; i < val_len(file->interpreter); i++)
        val_list_add(ld->arena, words, val_marked(ld->arena, val_at(file->interpreter, i), name->mark));
    val_list_add(ld->arena, words, name);
    if (script_shell(st) && strstr(st->script, "${{"))
        diag_hint(ld->err, err_warn(ld->err, name->mark, "template-in-script", "quorate does not replace the ${{ }} in %s",
                                    file->src->name),
                  "pass the value in 'env', and write \"$NAME\" in the script");
    return val_marked(ld->arena, words, name->mark);
}

/* ---- commands ---- */

static const struct val *checked_words(struct loading *ld, const struct val *command) {
    const struct val *argv = val_keep_words(ld->arena, command);
    if (val_is(argv, VAL_LIST) && !val_len(argv))
        err_add(ld->err, argv->mark, "empty-command", "the command is empty, but needs at least a program");
    for (size_t i = 0; i < val_len(argv); i++) {
        const struct val *word = val_at(argv, i);
        if (val_is(word, VAL_MAP) || val_is(word, VAL_LIST) || val_is_null(word))
            err_add(ld->err, word->mark, "wrong-type", "a word of a command must be a string, not %s", val_kind_name(word->kind));
    }
    return argv;
}

void command_load(struct loading *ld, const struct val *v, struct step *st) {
    const struct val *script = val_get(v, "shell") ? val_as_text(ld->arena, val_get(v, "shell")) : NULL;
    const struct val_pair *input = val_pair(v, "stdin");
    const struct val *argv;
    st->script = val_cstr(script);
    if (script)
        argv = script_words(ld, script);
    else if (val_get(v, "script"))
        argv = file_words(ld, val_as_text(ld->arena, val_get(v, "script")), st);
    else
        argv = checked_words(ld, val_get(v, "command"));
    st->uses_mark = argv->mark;
    struct val *both = val_map_new(ld->arena);
    val_map_set_marked(ld->arena, both, "command", argv->mark, argv);
    if (input)
        val_map_set_marked(ld->arena, both, "stdin", input->mark, input->val);
    st->argv = parse(ld, input ? both : argv);
}
