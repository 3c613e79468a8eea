#include "runbook/script.h"

#include "base/buf.h"
#include "base/map.h"
#include "base/sha256.h"
#include "lua/scan.h"
#include "runbook/load.h"
#include "runbook/reading.h"
#include "runbook/site/cluster_state.h"
#include "value/file.h"

#include <string.h>
#include <sys/stat.h>

static const size_t max_script = 256 << 10; /* bytes. The journal has the text once for each attempt */

/* ---- the interpreter ---- */

static const char *base_name(const char *path) {
    return strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
}

/* Returns the number of words at the beginning that only look for the program in PATH. quorate does that itself, so it can
 * name a missing interpreter. */
static size_t count_env_words(const struct val *words) {
    if (val_len(words) < 2 || strcmp(base_name(val_cstr(val_at(words, 0))), "env") != 0)
        return 0;
    const size_t n = strcmp(val_cstr(val_at(words, 1)), "-S") != 0 ? 1 : 2;
    const char *program = val_cstr(val_at(words, n));
    return program && *program != '-' && !strchr(program, '=') ? n : 0;
}

static const struct val *interpreter_of(struct arena *a, const char *text) {
    const char *line = strncmp(text, "#!", 2) != 0 ? "sh -e" : arena_strndup(a, text + 2, strcspn(text + 2, "\n"));
    struct val *words = val_list_new(a), *kept = val_list_new(a);
    for (; *(line += strspn(line, " \t")); line += strcspn(line, " \t"))
        val_list_add(a, words, val_strn(a, line, strcspn(line, " \t")));
    for (size_t i = count_env_words(words); i < val_len(words); i++)
        val_list_add(a, kept, val_at(words, i));
    return kept;
}

static const char *shell_of(const struct script_file *file) {
    static const char *const shells[] = {"sh", "dash", "bash", "ksh"};
    const char *program = base_name(val_cstr(val_at(file->interpreter, 0)));
    for (size_t i = 0; i < sizeof shells / sizeof *shells; i++)
        if (!strcmp(shells[i], program))
            return shells[i];
    return NULL;
}

const char *script_shell(const struct step *st) {
    if (st->script_file)
        return shell_of(st->script_file);
    return st->script ? "sh" : NULL;
}

struct mark script_mark(const struct step *st, size_t offset, size_t len) {
    if (!st->script_file)
        return scan_mark(st->uses_mark, st->script, offset, len);
    const struct mark whole = mark_at(st->script_file->src, offset, len);
    const struct script_line *origin = &st->script_file->lines[whole.line - 1];
    return (struct mark){.src = origin->src, .line = origin->number, .col = whole.col, .len = (uint32_t)len};
}

/* ---- reading the file ---- */

static bool check_name(struct loading *ld, const struct val *name) {
    const char *s = val_cstr(name);
    if (strstr(s, "${{"))
        diag_hint(ld->err, err_add(ld->err, name->mark, "bad-script", "the name of a script cannot contain ${{ }}"),
                  "write one step for each script, and choose between them with 'if'");
    else if (!*s || strchr(s, '\n'))
        diag_hint(ld->err, err_add(ld->err, name->mark, "bad-script", "'script' must be the name of a file"),
                  "to write the script into the runbook, use 'shell'");
    else if (*s == '/')
        diag_hint(ld->err, err_add(ld->err, name->mark, "bad-script", "the path of a script must begin at the folder of %s",
                                   ld->rb->src->name),
                  "to run a program that is on the node already, write command: [%s]", s);
    else
        return true;
    return false;
}

/* A script comes from a commit if its runbook or its site file does. */
static const struct source *read_beside(struct loading *ld, const char *path, struct err *err) {
    const struct loader *l = ld->ld;
    const struct source *src = NULL;
    struct stat st;
    if (files_has_embedded(l->files, ld->rb->src))
        return files_read(l->files, path, err);
    if (l->kept && map_get(l->kept, path))
        return map_get(l->kept, path);
    if (l->read_file && ld->rb->src->path)
        return l->read_file(l->ud, path, err);
    if (!stat(path, &st) && !S_ISREG(st.st_mode)) /* a named pipe would block */
        err_add(err, mark_none(), "file", "'%s' is not a regular file", path);
    else
        (void)file_read(ld->arena, strcmp(path, "-") != 0 ? path : "./-", NULL, max_script, &src, err);
    return src;
}

static const struct source *read_script(struct loading *ld, const struct val *name) {
    const char *path = path_join(ld->arena, path_dir(ld->arena, source_path(ld->rb->src)), val_cstr(name));
    struct err *failure = err_new(ld->arena);
    const struct source *src = read_beside(ld, path, failure);
    if (src)
        return src;
    struct diag *d = err_add(ld->err, name->mark, "no-script", "quorate cannot use the script %s: %s", val_cstr(name),
                             failure->first ? failure->first->message : "the file does not exist");
    if (strchr(val_cstr(name), ' '))
        diag_hint(ld->err, d, "'script' takes only the name of a file. Pass values in 'env', or use 'shell'");
    return NULL;
}

/* ---- included files ---- */

/* Returns what follows `prefix` in `path`, or NULL if the path has another beginning or nothing more. */
static const char *path_after(const char *path, const char *prefix) {
    return !strncmp(path, prefix, strlen(prefix)) && path[strlen(prefix)] ? path + strlen(prefix) : NULL;
}

/* Returns PATH if the line is `. PATH # include`, and PATH begins with ./ or quorate/. Otherwise returns NULL. */
static const char *included_path(struct arena *a, const char *line, size_t len) {
    static const char head[] = ". ", tail[] = " # include";
    const size_t nhead = sizeof head - 1, ntail = sizeof tail - 1;
    if (len <= nhead + ntail || memcmp(line, head, nhead) != 0 || memcmp(line + len - ntail, tail, ntail) != 0)
        return NULL;
    const char *path = arena_strndup(a, line + nhead, len - nhead - ntail);
    return path_after(path, "./") || path_after(path, "quorate/") ? path : NULL;
}

/* The node would look for the file in its own folder. An indented line can be in a branch, and a script gets each file once. */
static bool is_misplaced_include(struct arena *a, const char *line, size_t len) {
    for (; len && (*line == ' ' || *line == '\t'); len--)
        line++;
    while (len && (line[len - 1] == ' ' || line[len - 1] == '\t'))
        len--;
    return included_path(a, line, len) != NULL;
}

/* The tree of embedded files knows no `..`. */
static const char *path_beside(struct arena *a, const char *file, const char *name, bool is_embedded) {
    const char *dir = path_dir(a, file);
    for (; is_embedded && !strncmp(name, "../", 3); name += 3)
        dir = path_dir(a, dir);
    return path_join(a, dir, name);
}

struct expansion {
    struct loading *ld;
    struct script_file *file;
    struct buf text, lines;
};

static bool expand(struct expansion *x, const struct source *src);

/* A script gets each file once, so two files can include each other. */
static bool include(struct expansion *x, const char *path, struct mark at) {
    struct loading *ld = x->ld;
    struct err *failure = err_new(ld->arena);
    const bool is_embedded = files_has_embedded(ld->ld->files, ld->rb->src);
    const char *shipped = path_after(path, "quorate/"), *name = shipped ? path : path_after(path, "./");
    const struct source *src = shipped ? files_read(ld->ld->files, path_join(ld->arena, "runbooks/lib", shipped), failure)
                                       : read_beside(ld, path_beside(ld->arena, source_path(at.src), name, is_embedded), failure);
    if (!src || x->text.len + src->len > max_script) {
        err_add(ld->err, at, "no-script", "quorate cannot include %s: %s", name,
                src ? "the script would exceed 256 KiB" : failure->first ? failure->first->message : "the file does not exist");
        return false;
    }
    *arena_push(ld->arena, x->file->includes, x->file->nincludes, x->file->includes_cap) =
        (struct script_include){.name = path, .src = src, .by = at.src};
    if (map_get(x->file->files, src->name))
        return true;
    if (!expand(x, src))
        return false;
    if (src->len && src->text[src->len - 1] != '\n')
        buf_adds(&x->text, "\n");
    return true;
}

static bool expand(struct expansion *x, const struct source *src) {
    map_put(x->file->files, src->name, (void *)(uintptr_t)src);
    struct script_line origin = {.src = src, .number = 1};
    for (const char *at = src->text, *end = at + src->len; at < end; origin.number++) {
        const char *newline = memchr(at, '\n', (size_t)(end - at)), *next = newline ? newline + 1 : end;
        const size_t len = (size_t)((newline ? newline : end) - at);
        const char *name = included_path(x->ld->arena, at, len);
        const struct mark mark = {.src = src, .line = origin.number, .col = 1, .len = (uint32_t)len};
        if (!name && is_misplaced_include(x->ld->arena, at, len)) {
            err_add(x->ld->err, mark, "no-script",
                    "remove the spaces before and after this line, so that quorate includes the file");
            return false;
        }
        if (name && !include(x, name, mark))
            return false;
        if (!name) {
            buf_add(&x->text, at, (size_t)(next - at));
            buf_add(&x->lines, (const char *)&origin, sizeof origin);
        }
        at = next;
    }
    return true;
}

static bool set_text(struct loading *ld, struct script_file *file, const struct source *src) {
    struct expansion x = {.ld = ld, .file = file, .text = BUF_INIT, .lines = BUF_INIT};
    file->files = map_new(ld->arena);
    const bool ok = expand(&x, src);
    file->src = source_over(ld->arena, src->name, arena_strndup(ld->arena, x.text.data, x.text.len), x.text.len);
    file->nlines = x.lines.len / sizeof *file->lines;
    file->lines = memcpy(arena_alloc(ld->arena, x.lines.len + 1), x.lines.data, x.lines.len);
    buf_done(&x.text);
    buf_done(&x.lines);
    return ok;
}

/* ---- loading ---- */

/* Returns the reason why no interpreter can run the file, or NULL. */
static const char *find_fault(const struct script_file *file) {
    const char *text = file->src->text;
    if (strlen(text) != file->src->len)
        return "contains a NUL byte, so it is not a text";
    if (!text[strspn(text, " \t\r\n")])
        return "is empty";
    if (!strncmp(text, "\xef\xbb\xbf", 3))
        return "begins with a byte order mark. Save it as plain UTF-8";
    if (!val_len(file->interpreter))
        return "names no interpreter after #!";
    /* A shell makes the CR a part of the last word, so that `rm -r "$DIR"` names another path. */
    if (text[strcspn(text, "\r\n")] == '\r' || (shell_of(file) && strstr(text, "\r\n")))
        return "has lines that end with CR, as on Windows. Save it with LF";
    for (size_t i = 0; i < val_len(file->interpreter); i++)
        if (strstr(val_cstr(val_at(file->interpreter, i)), "${{"))
            return "has ${{ }} in its first line";
    return NULL;
}

const struct script_file *script_load(struct loading *ld, const struct val *name) {
    const struct source *src = check_name(ld, name) ? read_script(ld, name) : NULL;
    if (!src)
        return NULL;
    struct script_file *file = arena_new_of(ld->arena, struct script_file);
    *file = (struct script_file){.name = val_cstr(name), .mark = name->mark,
                                 .is_shipped = files_has_embedded(ld->ld->files, src)};
    if (!set_text(ld, file, src))
        return NULL;
    src = file->src;
    file->interpreter = interpreter_of(ld->arena, src->text);
    sha256_hex(src->text, src->len, file->digest);
    const char *fault = find_fault(file);
    if (fault)
        err_add(ld->err, name->mark, "bad-script", "the script %s %s", src->name, fault);
    return fault ? NULL : file;
}

/* ---- all commands ---- */

static void visit_runbook(const struct runbook *rb, struct map *visited, command_visit_fn *fn, void *ud) {
    if (map_get(visited, rb->src->name))
        return;
    map_put(visited, rb->src->name, visited);
    for (const struct part *p = rb->parts; p && p < rb->parts + rb->nparts; p++)
        if (p->reading && p->reading->step.kind == STEP_COMMAND)
            fn(ud, &p->reading->step);
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->kind == STEP_COMMAND)
            fn(ud, rb->all[i]);
        else if (rb->all[i]->sub)
            visit_runbook(rb->all[i]->sub, visited, fn, ud);
}

void runbook_each_command(const struct runbook *rb, command_visit_fn *fn, void *ud) {
    struct arena *a = arena_new();
    visit_runbook(rb, map_new(a), fn, ud);
    arena_free(a);
}

void site_each_command(const struct site *site, command_visit_fn *fn, void *ud) {
    for (size_t i = 0; site && i < site->nhealth; i++)
        runbook_each_command(site->health[i].asking, fn, ud);
    for (size_t i = 0; site && i < site->nclusters; i++) {
        runbook_each_command(site->clusters[i].asking, fn, ud);
        if (site->clusters[i].state)
            runbook_each_command(site->clusters[i].state->rb, fn, ud);
    }
}
