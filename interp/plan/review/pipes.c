#include "plan/review/review_priv.h"

#include "runbook/script.h"

#include <string.h>

/* The status of a pipe is that of its last command, also with `set -e` (POSIX, Shell Command Language, 2.9.2). This file reads
 * only as much of the shell's grammar as it needs to find the pipes, and to feed folders.c. */

enum { deepest = 50 };

struct reader {
    struct arena *arena;
    const char *text, *at;
    const char *document; /* the delimiter of a here-document that begins on the next line, or NULL */
    bool is_answer, has_pipefail;
    int depth;
    struct hiding_pipe found;
    size_t offset; /* of the pipe that was found */
    const char *unchecked_cd; /* or NULL */
};

/* The pipe that is being read, and its last command. */
struct pipeline {
    const char *hidden, *bar; /* the first program whose failure is lost, and the `|` after it */
    bool has_input, is_negated;
    const char *program;
    bool is_redirected, needs_input;
};

bool word_is_among(const char *word, const char *words) {
    const size_t len = strlen(word);
    for (const char *at = words; len && (at = strstr(at, word)); at++)
        if ((at == words || at[-1] == ' ') && (!at[len] || at[len] == ' '))
            return true;
    return false;
}

static bool is_filter(const char *program) {
    return word_is_among(program, "awk cat cut grep head jq od paste sed sort tail tr uniq wc");
}

static void read_list(struct reader *r, bool is_substitution);

static void skip_past(struct reader *r, char end) {
    const char *found = strchr(r->at, end);
    r->at = found ? found + 1 : r->at + strlen(r->at);
}

static void skip_brackets(struct reader *r, char open, char close) {
    int depth = 0;
    do
        depth += (*r->at == open) - (*r->at == close);
    while (*++r->at && depth);
}

static const char *read_word(struct reader *r) {
    const char *start = r->at;
    for (bool is_quoted = false; *r->at && (is_quoted || !strchr(" \t\n|&;()<>", *r->at));) {
        const char c = *r->at++;
        if (c == '\\' && *r->at) {
            r->at++;
        } else if (c == '"') {
            is_quoted = !is_quoted;
        } else if (c == '`' || (c == '\'' && !is_quoted)) {
            skip_past(r, c);
        } else if (c == '$' && *r->at == '{') {
            skip_brackets(r, '{', '}');
        } else if (c == '$' && *r->at == '(' && (r->at[1] == '(' || r->depth > deepest)) {
            skip_brackets(r, '(', ')');
        } else if (c == '$' && *r->at == '(') {
            r->at++;
            read_list(r, true);
        }
    }
    return arena_strndup(r->arena, start, (size_t)(r->at - start));
}

static void read_redirection(struct reader *r, struct pipeline *p) {
    const bool is_document = strspn(r->at, "<") == 2;
    p->is_redirected |= *r->at == '>' && r->at[1] != '&' && (r->at == r->text || r->at[-1] != '2');
    r->at += strspn(r->at, "<>");
    r->at += *r->at && strchr("&|-", *r->at);
    r->at += strspn(r->at, " \t");
    const char *word = read_word(r);
    word += strspn(word, "'\"\\");
    if (is_document)
        r->document = arena_strndup(r->arena, word, strcspn(word, "'\""));
}

static void skip_document(struct reader *r) {
    while (r->document && *r->at) {
        r->at += strspn(r->at, "\t");
        if (strcspn(r->at, "\n") == strlen(r->document) && !strncmp(r->at, r->document, strlen(r->document)))
            r->document = NULL;
        skip_past(r, '\n');
    }
}

static void add_word(struct reader *r, struct pipeline *p, const char *word) {
    if (p->program) {
        r->has_pipefail |= !strcmp(word, "pipefail");
        p->needs_input |= !strcmp(p->program, "jq") && word_is_among(word, "-e -er -re --exit-status");
    } else if (!strcmp(word, "!")) {
        p->is_negated = true;
    } else if (!word_is_among(word, "if then else elif while until do { time") && word[strcspn(word, "=\"'$/")] != '=') {
        p->program = word;
        p->needs_input = word_is_among(word, "grep egrep fgrep cmp diff read");
        r->found.is_last = false;
    }
}

/* A group such as { dump || touch failed; } usually exists to handle the failure. */
static void add_bar(struct pipeline *p, const char *bar) {
    const bool is_harmless = !p->program || word_is_among(p->program, "echo printf yes true : } done fi esac [[") ||
                             (p->has_input && is_filter(p->program));
    if (!p->hidden && !is_harmless) {
        p->hidden = p->program;
        p->bar = bar;
    }
    *p = (struct pipeline){.hidden = p->hidden, .bar = p->bar, .has_input = true, .is_negated = p->is_negated};
}

/* A script can notice an empty text from a substitution, but not the count 0. */
static void end_pipeline(struct reader *r, struct pipeline *p, bool is_substitution) {
    const bool is_lost = p->hidden && p->program && !r->has_pipefail && (!p->needs_input || p->is_negated);
    const bool counts = is_lost && !strcmp(p->program, "wc");
    const bool is_answer = is_lost && is_filter(p->program) && !p->is_redirected && !p->is_negated && !is_substitution;
    if (is_lost && !r->found.program && is_answer == r->is_answer && (!is_substitution || counts)) {
        r->found = (struct hiding_pipe){.program = p->hidden, .is_last = true};
        r->offset = (size_t)(p->bar - r->text);
        if (is_answer)
            r->found.output = counts ? "0\n" : "";
    }
    *p = (struct pipeline){0};
}

/* Whether `|| true` follows, with which the author accepts each failure. */
static bool is_ignored(struct arena *a, const char *at) {
    if (strncmp(at, "||", 2) != 0)
        return false;
    at += strspn(at, "| \t");
    return word_is_among(arena_strndup(a, at, strcspn(at, " \t\n;)")), "true :");
}

static void read_list(struct reader *r, bool is_substitution) {
    struct pipeline p = {0};
    struct folder_watch folder = {0};
    int brackets = 0;
    bool is_pattern = false; /* of `case`, where `|` separates alternatives */
    r->depth++;
    while (*r->at) {
        const char c = *r->at;
        if (c == ' ' || c == '\t' || (c == '\\' && r->at[1] == '\n')) {
            r->at += 1 + (c == '\\');
        } else if (c == '#') {
            r->at += strcspn(r->at, "\n");
        } else if (c == '<' || c == '>') {
            read_redirection(r, &p);
        } else if (!strchr("\n|&;()", c)) {
            const char *start = r->at, *word = read_word(r);
            if (!p.program && (!is_pattern || !strcmp(word, "esac")))
                folder_watch_word(&folder, word, start);
            if (!p.program && word_is_among(word, "case esac"))
                is_pattern = *word == 'c';
            else if (!p.program && !strcmp(word, "[[") && strstr(r->at, " ]]"))
                r->at = strstr(r->at, " ]]");
            if (!is_pattern)
                add_word(r, &p, word);
        } else if (is_pattern) {
            is_pattern = *r->at++ != ')';
        } else if (c == '|' && r->at[1] != '|') {
            if (r->document && p.program && !strcmp(p.program, "cat"))
                p.program = NULL;
            add_bar(&p, r->at);
            r->at += 1 + (r->at[1] == '&');
        } else {
            folder_watch_operator(&folder, r->at, p.program != NULL);
            if (is_ignored(r->arena, r->at) && !r->is_answer)
                p.hidden = NULL;
            if (p.program || !p.has_input) /* a pipe can continue on the next line */
                end_pipeline(r, &p, is_substitution);
            is_pattern = c == ';' && r->at[1] == ';';
            r->at += 1 + (c == '|' || !strncmp(r->at, "&&", 2));
            brackets += (c == '(') - (c == ')');
            if (c == '\n')
                skip_document(r);
            if (brackets < 0 && is_substitution)
                break;
        }
    }
    end_pipeline(r, &p, is_substitution);
    r->unchecked_cd = r->unchecked_cd ? r->unchecked_cd : folder.found;
    r->depth--;
}

/* Returns the script of a step, also in the form [sh, -c, SCRIPT]. Returns NULL if the shell has the option pipefail. */
static const char *find_script(const struct step *st) {
    const struct val *words = st->kind == STEP_COMMAND ? command_words(tmpl_source(st->argv)) : NULL;
    bool has_shell = false;
    for (size_t i = 0; val_cstr(val_at(words, i)); i++) {
        const char *word = val_cstr(val_at(words, i));
        if (!strcmp(word, "pipefail"))
            return NULL;
        if (has_shell && !st->script && word[0] == '-' && word[1] != '-' && strchr(word, 'c'))
            return val_cstr(val_at(words, i + 1));
        has_shell |= word_is_among(strrchr(word, '/') ? strrchr(word, '/') + 1 : word, "sh bash dash ksh");
    }
    return script_shell(st) ? st->script : NULL;
}

struct hiding_pipe pipe_find(struct arena *a, const struct step *st, bool is_answer) {
    const char *text = find_script(st);
    struct reader r = {.arena = a, .text = text, .at = text, .is_answer = is_answer};
    if (text && strchr(text, '|') && !strstr(text, "PIPESTATUS"))
        read_list(&r, false);
    if (r.found.program)
        r.found.mark = st->script ? script_mark(st, r.offset, 1) : st->uses_mark;
    return r.found;
}

struct mark script_find_unchecked_cd(struct arena *a, const struct step *st) {
    struct reader r = {.arena = a, .text = st->script, .at = st->script};
    if (script_shell(st) && strstr(st->script, "&&"))
        read_list(&r, false);
    return r.unchecked_cd ? script_mark(st, (size_t)(r.unchecked_cd - r.text), strlen("cd")) : mark_none();
}

void pipe_hint(struct err *err, struct diag *d, const struct step *st) {
    if (script_shell(st) && word_is_among(script_shell(st), "bash ksh"))
        diag_hint(err, d, "add the line: set -eo pipefail");
    else
        diag_hint(err, d, "write the output to a file first, or use a script with #!/bin/bash and set -eo pipefail");
}
