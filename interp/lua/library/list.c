#include "lua/library/library_priv.h"

#include "lua/scan.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Finds all definitions by the names of files, and by the first line of each definition in a module. */

static const char root[] = "stdlib/", old_names[] = "stdlib/old_names.lua";

/* Each start of quorate calls this for each line of the library. strspn is slower, because it builds a table in each call. */
static size_t name_length(const char *text) {
    size_t n = 0;
    while (isalnum((unsigned char)text[n]) || text[n] == '_')
        n++;
    return n;
}

static int by_name(const void *a, const void *b) {
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static struct family *family_of(struct library *lib, const char *name) {
    struct family *f = map_get(lib->families, name);
    if (!f) {
        f = arena_new_of(lib->arena, struct family);
        f->name = name;
        map_put(lib->families, name, f);
    }
    return f;
}

/* Adds a definition. If several definitions have the same name, quorate uses the definition from the first layer. The layers are --library, the site and
 * the binary, in this order. A definition of the site also refers to the shipped definition with the same name, because shipped files use the shipped
 * definition. */
static void add(struct library *lib, struct entry *e) {
    struct entry *top = map_get(lib->entries, e->name), *own = top && top->own ? top : NULL, *shipped = own ? own->shipped : top;
    e->own = files_is_own(lib->files, e->file);
    if (e->own)
        own = own ? own : e;
    else if (!shipped || (files_is_embedded(lib->files, shipped->file) && !files_is_embedded(lib->files, e->file)))
        shipped = e;
    if (own && shipped && !files_is_embedded(lib->files, shipped->file))
        own = NULL;
    if (own)
        own->shipped = shipped;
    map_put(lib->entries, e->name, own ? own : shipped);
}

static struct entry *entry_new(struct library *lib, const char *family, const char *member, const char *file, int kind) {
    struct entry *e = arena_new_of(lib->arena, struct entry);
    *e = (struct entry){.name = arena_printf(lib->arena, "%s.%s", family, member), .family = family, .member = member, .file = file, .kind = kind};
    return e;
}

static const struct source *read_quietly(struct library *lib, const char *file) {
    return files_read((struct files *)(uintptr_t)lib->files, file, err_new(lib->arena));
}

/* Parses a line such as `functions.best_survivor = func {`. Returns the length of the name and stores name and kind. Returns 0 for other lines. */
static size_t begins_definition(const char *line, const char **name, int *kind) {
    size_t n = name_length(line);
    if (!n || line[n] != '.')
        return 0;
    const char *p = line + n + 1;
    *name = p;
    n = name_length(p);
    p += n + strspn(p + n, " ");
    if (!n || *p++ != '=')
        return 0;
    p += strspn(p, " ");
    const size_t word = name_length(p);
    for (*kind = DEF_ACTION; *kind <= DEF_FUNC; ++*kind) {
        const char *s = def_kind_name((enum def_kind)*kind);
        if (*kind == DEF_WAIT && !strspn(p + word + strspn(p + word, " "), "{(")) /* `m.wait = wait` exports a local function */
            continue;
        if (*kind != DEF_FAMILY && strlen(s) == word && !memcmp(s, p, word)) /* a family has its own file */
            return n;
    }
    return 0;
}

/* Whether the last `return` at the beginning of a line has a form such as `return action {` or `return m.leave`. A module, in contrast, returns a plain
 * variable. */
static bool returns_one_definition(const struct source *src) {
    for (uint32_t i = src->nlines; i > 0; i--) {
        const char *p = source_line(src, i);
        if (!p || strncmp(p, "return ", strlen("return ")) != 0)
            continue;
        p += strlen("return ");
        const size_t n = name_length(p);
        return n && strspn(p + n + strspn(p + n, " "), "{([.");
    }
    return false;
}

/* Adds the definitions of a module. Returns false if the file is a single definition instead of a module. */
static bool list_module(struct library *lib, const char *family, const char *file) {
    const struct source *src = read_quietly(lib, file);
    if (!src || returns_one_definition(src))
        return false;
    struct module *m = NULL;
    struct entry *last = NULL;
    for (uint32_t i = 1; i <= src->nlines; i++) {
        const char *line = source_line(src, i), *name;
        int kind;
        const size_t n = line ? begins_definition(line, &name, &kind) : 0;
        if (!n)
            continue;
        if (!m) {
            m = arena_new_of(lib->arena, struct module);
            m->file = file;
        }
        struct entry *e = entry_new(lib, family, arena_strndup(lib->arena, name, n), file, kind);
        e->module = m;
        e->at = (size_t)(line - src->text);
        e->len = src->len - e->at;
        if (last)
            last->len = e->at - last->at;
        last = e;
        add(lib, e);
    }
    return m != NULL;
}

static struct helpers *helpers_named(struct library *lib, const char *name) {
    struct helpers *h = map_get(lib->helpers, name);
    if (!h)
        map_put(lib->helpers, name, h = arena_array(lib->arena, struct helpers, READERS));
    return h;
}

static void add_helpers(struct library *lib, const char *name, const char *family, const char *file) {
    const enum reader owner = files_is_own(lib->files, file) ? READER_SITE : READER_SHIPPED;
    helpers_named(lib, name)[owner] = (struct helpers){.family = family, .file = file};
}

static bool is_folder(const char *name, size_t len, const char *wanted) {
    return strlen(wanted) == len && !memcmp(wanted, name, len);
}

/* Returns the kind of all definitions in a folder of a family, or -1. */
static int kind_of_folder(const char *name, size_t len) {
    static const char *const folders[] = {[DEF_ACTION] = "actions", [DEF_PROBE] = "probes", [DEF_WAIT] = "waits"};
    for (int kind = 0; kind < (int)(sizeof folders / sizeof *folders); kind++)
        if (folders[kind] && is_folder(name, len, folders[kind]))
            return kind;
    return -1;
}

/* copy: the name of the family that gets the definitions, or NULL for the family of the file. */
static void list_file(struct library *lib, const char *file, const char *copy) {
    struct arena *a = lib->arena;
    const bool own = files_is_own(lib->files, file);
    const char *rest = files_path(file) + strlen(root), *slash = strchr(rest, '/'), *base = strrchr(file, '/') + 1;
    const bool is_script = files_is_script(file); /* the name of a script keeps its suffix */
    const size_t len = strlen(base) - (is_script ? 0 : strlen(".lua"));
    const size_t folder = slash && slash + 1 < base ? (size_t)(base - slash - 2) : 0;
    /* In a site, folders with these names can have Lua for other programs, such as functions for Redis. */
    const bool has_shipped_path = !own || files_hidden(lib->files, file);
    const bool has_modules = folder && has_shipped_path &&
                             (is_folder(slash + 1, folder, "functions") || is_folder(slash + 1, folder, "findings"));
    int kind = -1;
    if (folder && !has_modules) {
        if (is_folder(slash + 1, folder, "lib")) {
            const char *family = arena_strndup(a, rest, (size_t)(slash - rest));
            if (own || strcmp(base, "init.lua") != 0)
                add_helpers(lib, arena_printf(a, "%s/%.*s", family, (int)len, base), family, file);
            else if (!helpers_named(lib, family)[READER_SHIPPED].file) /* a lib.lua from --library has priority */
                add_helpers(lib, family, family, file);
        }
        kind = kind_of_folder(slash + 1, folder);
        if (kind < 0)
            return;
    }
    if (!len || is_script || slash == rest || (!own && !strcmp(files_path(file), old_names)))
        return;
    struct family *f = family_of(lib, copy ? copy : slash ? arena_strndup(a, rest, (size_t)(slash - rest)) : "hooks");
    f->shipped |= !own;
    const char *member = arena_strndup(a, base, len);
    if (!folder && !strcmp(member, "lib")) {
        add_helpers(lib, f->name, f->name, file);
        return;
    }
    if (slash && kind < 0 && list_module(lib, f->name, file))
        return;
    add(lib, entry_new(lib, f->name, member, file, kind));
}

/* Adds the old names of shipped definitions and helpers. The file old_names.lua has pairs such as ["db.old"] = "db.new". */
static void list_old_names(struct library *lib) {
    const char *hidden = files_hidden(lib->files, old_names), *file = hidden ? hidden : old_names;
    const struct source *src = files_is_own(lib->files, file) ? NULL : read_quietly(lib, file);
    size_t n = 0;
    const struct tok *t = src ? scan_all(lib->arena, src->text, src->len, &n) : NULL;
    const char *old = NULL;
    for (size_t i = 0; i < n; i++) {
        if (t[i].kind != TOK_STRING)
            continue;
        const char *name = arena_strndup(lib->arena, src->text + t[i].at + 1, t[i].len - 2);
        if (!old) {
            old = name;
            continue;
        }
        const struct helpers *moved = map_get(lib->helpers, name);
        if (moved && !helpers_named(lib, old)[READER_SHIPPED].file)
            helpers_named(lib, old)[READER_SHIPPED] = moved[READER_SHIPPED];
        struct entry *now = map_get(lib->entries, name), *there = map_get(lib->entries, old);
        now = now && now->own ? now->shipped : now;
        if (now && !there)
            map_put(lib->entries, old, now);
        else if (now && there->own && !there->shipped)
            there->shipped = now;
        old = NULL;
    }
}

static size_t files_of_family(struct library *lib, const char *family, const char *const **ret) {
    return files_list(lib->files, arena_printf(lib->arena, "%s%s/", root, family), ".lua", ret);
}

static void list_copy(struct library *lib, const char *template, const char *name) {
    const char *const *files;
    for (size_t i = 0, n = files_of_family(lib, template, &files); i < n; i++) {
        const char *hidden = files_hidden(lib->files, files[i]), *file = files_is_own(lib->files, files[i]) ? hidden : files[i];
        if (file)
            list_file(lib, file, name);
    }
}

static void sort_names(struct library *lib) {
    lib->nnames = 0;
    lib->lists = NULL;
    for (struct map_iter it = map_iter(lib->families); map_next(&it);) {
        struct family *f = it.value;
        f->names = NULL;
        f->n = f->cap = 0;
    }
    lib->names = arena_array(lib->arena, const char *, map_count(lib->entries) + 1);
    for (struct map_iter it = map_iter(lib->entries); map_next(&it);)
        lib->names[lib->nnames++] = it.key;
    if (lib->nnames)
        qsort(lib->names, lib->nnames, sizeof *lib->names, by_name);
    for (size_t i = 0; i < lib->nnames; i++) {
        const struct entry *e = map_get(lib->entries, lib->names[i]);
        struct family *f = map_get(lib->families, e->family);
        *arena_push(lib->arena, f->names, f->n, f->cap) = lib->names[i];
    }
}

bool library_add_copy(struct library *lib, const char *template, const char *name) {
    const char *const *files;
    /* The functions of a system share their family with a cluster that has the system's name. */
    const char *system = arena_printf(lib->arena, "runbooks/%s/system.yaml", name);
    const bool is_shipped_system = files_is_own(lib->files, system) ? files_hidden(lib->files, system) != NULL
                                                                    : files_has(lib->files, system);
    for (size_t i = 0, n = is_shipped_system ? 0 : files_of_family(lib, name, &files); i < n; i++)
        if (!files_is_own(lib->files, files[i]) || files_hidden(lib->files, files[i]))
            return false;
    if (lib->listed && !map_get(lib->copies, name)) {
        list_copy(lib, template, name);
        sort_names(lib);
    }
    map_put(lib->copies, name, arena_strdup(lib->arena, template));
    return true;
}

void library_list(struct library *lib) {
    if (lib->listed)
        return;
    lib->listed = true;
    lib->helpers = map_new(lib->arena);
    const char *const *files;
    const size_t n = files_list(lib->files, root, "", &files);
    for (size_t i = 0; i < n; i++) {
        const char *suffix = strrchr(files[i], '.');
        if (!suffix || (strcmp(suffix, ".lua") && !files_is_script(files[i])))
            continue;
        const char *hidden = files_hidden(lib->files, files[i]);
        list_file(lib, files[i], NULL);
        if (hidden)
            list_file(lib, hidden, NULL);
    }
    for (struct map_iter it = map_iter(lib->copies); map_next(&it);)
        list_copy(lib, it.value, it.key);
    sort_names(lib);
    list_old_names(lib);
}

struct entry *library_entry(const struct library *lib, const char *name, enum reader reader) {
    library_list((struct library *)(uintptr_t)lib);
    struct entry *e = map_get(lib->entries, name);
    if (!e || !e->own || reader != READER_SHIPPED)
        return e;
    const struct family *f = map_get(lib->families, e->family);
    return e->shipped || f->shipped ? e->shipped : e;
}

struct family *library_family(const struct library *lib, const char *name) {
    library_list((struct library *)(uintptr_t)lib);
    return map_get(lib->families, name);
}

/* Files of the site get the site's helpers, if they exist. In a family that quorate ships, shipped files never get the site's
 * helpers. The reason is that shipped files pass a ctx with all permissions to the helpers. */
struct helpers *library_helpers_for(const struct library *lib, const char *name, enum reader reader) {
    library_list((struct library *)(uintptr_t)lib);
    struct helpers *h = map_get(lib->helpers, name);
    if (!h)
        return NULL;
    struct helpers *own = &h[READER_SITE], *shipped = &h[READER_SHIPPED];
    const struct family *f = own->file ? map_get(lib->families, own->family) : NULL;
    if (own->file && (reader == READER_SITE || !(shipped->file || (f && f->shipped))))
        return own;
    return shipped->file ? shipped : NULL;
}

const char *library_helpers_file(const struct library *lib, const char *name) {
    const struct helpers *h = library_helpers_for(lib, name, READER_SITE);
    return h && !files_is_script(h->file) ? h->file : NULL;
}

size_t library_helpers_names(const struct library *lib, const char *family, const char *const **ret) {
    library_list((struct library *)(uintptr_t)lib);
    const char **names = arena_array(lib->arena, const char *, map_count(lib->helpers) + 1);
    size_t n = 0;
    for (struct map_iter it = map_iter(lib->helpers); map_next(&it);)
        if (!strncmp(it.key, family, strlen(family)) && it.key[strlen(family)] == '/' && library_helpers_file(lib, it.key))
            names[n++] = it.key;
    qsort(names, n, sizeof *names, by_name);
    *ret = names;
    return n;
}

bool library_has(const struct library *lib, const char *name) {
    return library_entry(lib, name, READER_SITE) != NULL;
}

bool library_is_family(const struct library *lib, const char *name) {
    const struct family *f = library_family(lib, name);
    return f && f->n;
}

size_t library_names(const struct library *lib, const char *family, const char *const **ret) {
    library_list((struct library *)(uintptr_t)lib);
    const struct family *f = family ? library_family(lib, family) : NULL;
    if (family && !f) {
        *ret = NULL;
        return 0;
    }
    *ret = f ? f->names : lib->names;
    return f ? f->n : lib->nnames;
}
