#include "session/checks/syntax.h"

#include "base/clock.h"
#include "io/process.h"
#include "lua/library/undefined.h"
#include "runbook/script.h"
#include "session/embedded.h"
#include "task/task.h"
#include "value/json.h"

#include <stdlib.h>
#include <string.h>

enum { patience_ms = 30 * 1000 };

static const char python_parser[] = "import sys\n"
                                    "try: compile(sys.stdin.buffer.read(), 'script', 'exec')\n"
                                    "except SyntaxError as e: sys.exit('line %s: %s' % (e.lineno, e.msg))";

/* Each command reads a script from stdin, and runs nothing of it. Perl is missing, because `perl -c` runs BEGIN blocks. */
static const struct parser {
    const char *name;
    const char *argv[7];
} parsers[] = {
    {"sh", {"sh", "-n"}},
    {"dash", {"dash", "-n"}},
    {"ksh", {"ksh", "-n"}},
    {"bash", {"bash", "-O", "extglob", "-n"}}, /* a script can set this option itself, but -n does not run `shopt` */
    {"python3", {"python3", "-I", "-S", "-c", python_parser}},
};

struct checker {
    struct arena *arena;
    struct err *err;
    struct loop *loop;
    struct map *files; /* the paths of the files that were checked */
};

struct verdict {
    struct arena *arena;
    bool is_over, has_answered; /* has_answered: the program was started, and has ended by itself */
    bool is_missing;
    int status;
    const char *out, *errors;
};

/* ---- asking a program ---- */

static void take_verdict(void *ud, const struct process_result *r) {
    struct verdict *v = ud;
    v->is_over = true;
    v->is_missing = r->error != NULL;
    v->has_answered = !r->error && !r->timed_out && !r->signal;
    v->status = r->exit_status;
    v->out = arena_strdup(v->arena, r->out.data ? r->out.data : "");
    v->errors = arena_strdup(v->arena, r->err.data ? r->err.data : "");
}

static struct verdict ask(struct checker *c, const char *const *argv, const char *script) {
    static const char *const env[] = {"LC_ALL=C.UTF-8", "LANGUAGE=", "BASH_ENV=", "ENV=", NULL};
    struct verdict v = {.arena = c->arena};
    c->loop = c->loop ? c->loop : loop_new(clock_system());
    process_start(c->loop, &(struct process_spec){.argv = argv, .env = env, .input = script, .input_len = strlen(script),
                                                  .timeout_ms = patience_ms, .done = take_verdict, .ud = &v});
    while (!v.is_over && loop_once(c->loop)) {
    }
    return v;
}

static const struct parser *find_parser(const char *program) {
    const char *name = strrchr(program, '/') ? strrchr(program, '/') + 1 : program;
    for (size_t i = 0; i < sizeof parsers / sizeof *parsers; i++)
        if (!strcmp(parsers[i].name, name))
            return &parsers[i];
    return NULL;
}

/* ---- positions ---- */

/* line counts from 1. A shell names the line after the last one for an unexpected end. */
static struct mark mark_of_line(const struct step *st, long line) {
    const char *at = st->script;
    uint32_t number = 1;
    for (const char *end; number < line && (end = strchr(at, '\n')) && end[1]; number++)
        at = end + 1;
    const size_t indent = strspn(at, " \t"), rest = strcspn(at + indent, "\n"), len = rest ? rest : 1;
    return script_mark(st, (size_t)(at - st->script) + indent, len);
}

struct complaint {
    long line;
    const char *text;
};

/* Reads the first line with an error, such as "sh: 3: Syntax error: TEXT" or "bash: line 3: syntax error: TEXT". */
static struct complaint read_complaint(struct arena *a, const char *errors) {
    const char *line = arena_strndup(a, errors, strcspn(errors, "\n")), *next = strchr(errors, '\n');
    if (strstr(line, "warning: ") && next && next[1])
        return read_complaint(a, next + 1);
    char *end;
    const long number = strtol(line + strcspn(line, "0123456789"), &end, 10);
    const char *text = *end == ':' ? end + 1 + strspn(end + 1, " ") : line;
    if (strstr(text, "yntax error") == text + 1)
        text += strlen("syntax error") + strspn(text + strlen("syntax error"), ": ");
    return (struct complaint){.line = *end == ':' ? number : 1, .text = text};
}

/* bash reports an error inside [[ ]] with the status 0, and stops a real script there (seen on bash 5.2.15). */
static bool is_accepted(const struct verdict *v) {
    return v->has_answered && !v->status && (strncmp(v->errors, "bash: ", 6) != 0 || strstr(v->errors, "warning: "));
}

/* ---- one script ---- */

/* Returns whether the interpreter has accepted the script, or could not be asked. */
static bool check_syntax(struct checker *c, const struct step *st, const struct parser *parser) {
    const struct verdict v = ask(c, parser->argv, st->script);
    if (!v.has_answered)
        err_advise(c->err, st->uses_mark, "script-unchecked", "the syntax of this script was not checked, because %s %s",
                   parser->name, v.is_missing ? "is missing on this machine" : "did not answer");
    if (!v.has_answered || is_accepted(&v))
        return true;
    const struct complaint complaint = read_complaint(c->arena, v.errors);
    const bool is_sh = !strcmp(parser->name, "sh");
    const struct verdict bash = is_sh ? ask(c, find_parser("bash")->argv, st->script) : (struct verdict){0};
    const bool fits_bash = is_accepted(&bash);
    /* sh is bash on many nodes, so an older runbook can depend on it */
    const bool may_work = !st->script_file && (fits_bash || !bash.has_answered);
    struct diag *d = (may_work ? err_advise : err_add)(c->err, mark_of_line(st, complaint.line), "script-syntax",
                                                       "syntax error for %s: %s", parser->name, complaint.text);
    if (fits_bash && st->script_file)
        diag_hint(c->err, d, "bash accepts the script, so begin it with #!/bin/bash");
    else if (fits_bash)
        diag_hint(c->err, d, "this works only where sh is bash. Use 'script' with a file that begins with #!/bin/bash");
    return false;
}

/* Some of ShellCheck's errors do not stop a script. So they are only warnings in `shell`, which older runbooks have. */
static void check_with_shellcheck(struct checker *c, const struct step *st) {
    const char *const argv[] = {"shellcheck", "--severity=error", "--format=json1", "--shell", script_shell(st), "-", NULL};
    const struct verdict v = ask(c, argv, st->script);
    const struct val *answer = NULL;
    if (v.is_missing)
        return;
    if (!v.has_answered || !json_parse(c->arena, "shellcheck", v.out, strlen(v.out), &answer, err_new(c->arena))) {
        err_advise(c->err, st->uses_mark, "script-unchecked", "ShellCheck gave no result for this script: %.*s",
                   (int)strcspn(v.errors, "\n"), v.errors);
        return;
    }
    const struct val *comments = val_get(answer, "comments");
    for (size_t i = 0; val_at(comments, i); i++) {
        const struct val *comment = val_at(comments, i);
        const long long code = val_get_int(comment, "code", 0);
        const char *text = val_get_str(comment, "message", "");
        const int len = (int)strlen(text) - (*text && text[strlen(text) - 1] == '.');
        struct diag *d = (st->script_file ? err_add : err_advise)(c->err, mark_of_line(st, (long)val_get_int(comment, "line", 1)),
                                                                  "shellcheck", "ShellCheck SC%lld: %.*s", code, len, text);
        diag_note(c->err, d, "if the line is right, put this line above it: # shellcheck disable=SC%lld", code);
    }
}

/* Also true for an unchanged file in a site's copy of a system. */
static bool is_embedded(const struct source *src) {
    for (const struct embedded_file *e = embedded_files; e->name; e++)
        if ((size_t)(e->end - e->data) == src->len && !memcmp(e->data, src->text, src->len))
            return true;
    return false;
}

/* ShellCheck needs seconds for a long script, and the project's own lint has checked the shipped ones. */
static bool is_shipped(const struct script_file *file) {
    for (struct map_iter it = map_iter(file->files); map_next(&it);)
        if (!is_embedded(it.value))
            return false;
    return true;
}

static void check_script(void *ud, const struct step *st) {
    struct checker *c = ud;
    const struct script_file *file = st->script_file;
    if (!st->script || (file && map_get(c->files, file->src->name)))
        return;
    if (file)
        map_put(c->files, file->src->name, c);
    const struct parser *parser = find_parser(file ? val_cstr(val_at(file->interpreter, 0)) : "sh");
    if (parser && check_syntax(c, st, parser) && script_shell(st) && !(file && is_shipped(file)))
        check_with_shellcheck(c, st);
}

static void check_scripts(const struct runbook *rb, const struct site *site, struct err *err) {
    struct arena *a = arena_new();
    struct checker c = {.arena = a, .err = err, .files = map_new(a)};
    if (rb)
        runbook_each_command(rb, check_script, &c);
    site_each_command(site, check_script, &c);
    if (c.loop)
        loop_free(c.loop);
    arena_free(a);
}

void syntax_check_runbook(const struct runbook *rb, struct err *err) {
    check_scripts(rb, NULL, err);
}

void syntax_check_site(const struct site *site, struct err *err) {
    check_scripts(NULL, site, err);
}

void syntax_check_hooks(struct library *lib, struct err *err) {
    size_t n = 0;
    while (task_help(n))
        n++;
    const char **names = arena_array(err->arena, const char *, n);
    for (size_t i = 0; i < n; i++)
        names[i] = task_help(i)->name;
    undefined_names_check(lib, names, n, err);
}
