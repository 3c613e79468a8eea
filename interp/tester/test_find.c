#include "tester/test.h"

#include "runbook/site/system.h"
#include "session/embedded.h"
#include "session/own_runbooks.h"
#include "value/file.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static const char suffix[] = ".test.yaml";
static const size_t max_test = 16 << 20; /* maximum size of a test file, in bytes */

bool test_is_file(const char *name) {
    const size_t len = path_stem_len(name);
    return len && (!strcmp(name + len, suffix) || !strcmp(name + len, ".test.yml"));
}

/* Returns the path of the test file for a runbook file, even if the test file does not exist. Returns NULL if the word is not the path of a YAML file. */
static const char *tests_beside(struct arena *a, const char *word) {
    const size_t len = path_stem_len(word);
    return len ? path_yaml(a, arena_printf(a, "%.*s.test", (int)len, word)) : NULL;
}

static struct test_file *file_add(struct tester *t) {
    struct test_file *files = arena_array(t->c->arena, struct test_file, t->nfiles + 1);
    if (t->nfiles)
        memcpy(files, t->files, t->nfiles * sizeof *files);
    t->files = files;
    return &t->files[t->nfiles];
}

bool test_add_file(struct tester *t, const char *path) {
    struct arena *a = t->c->arena;
    const struct source *src;
    struct test_file *f = file_add(t);
    *f = (struct test_file){.name = path, .dir = path_dir(a, path)};
    if (!file_read(a, path, NULL, max_test, &src, t->c->err) || !test_load(t, src, f))
        return false;
    t->nfiles++;
    return true;
}

static bool add_embedded(struct tester *t, const struct files *files, const char *name) {
    struct test_file *f = file_add(t);
    const struct source *src = files_read((struct files *)(uintptr_t)files, name, t->c->err);
    if (!src)
        return false;
    *f = (struct test_file){.name = src->name, .dir = path_dir(t->c->arena, name), .embedded = true};
    if (!test_load(t, src, f))
        return false;
    t->nfiles++;
    return true;
}

/* Adds all test files of a folder and its subfolders, sorted by name. */
static bool add_folder(struct tester *t, const char *dir, struct mark at, size_t *ret_found) {
    struct files *files = files_new(t->c->arena);
    if (!files_add_dir(files, dir, "", at, t->c->err))
        return false;
    const char *const *names;
    const size_t n = files_list(files, "", suffix, &names);
    bool ok = true;
    for (size_t i = 0; i < n; i++)
        ok &= test_add_file(t, files_on_disk(files, names[i]));
    *ret_found += n;
    return ok;
}

static bool add_from_library(struct tester *t, const char *name) {
    const char *path = files_on_disk(t->c->files, name);
    return path ? test_add_file(t, path) : add_embedded(t, t->c->files, name);
}

/* Adds the tests of a system. Returns false after an error. */
static bool add_system(struct tester *t, const struct system *system, size_t *ret_found) {
    struct app *c = t->c;
    const char *const *names;
    const size_t n = files_list(c->files, arena_printf(c->arena, "runbooks/%s/", system->name), suffix, &names);
    bool ok = true;
    for (size_t i = 0; i < n; i++)
        ok &= add_from_library(t, names[i]);
    *ret_found += n;
    return ok;
}

/* Adds the tests of each system that the site uses. */
static bool add_used_systems(struct tester *t, size_t *ret_found) {
    const struct val *names = system_names(&t->c->loader);
    bool ok = true;
    for (size_t i = 0; i < val_len(names); i++)
        if (site_uses_system(t->c->site, val_cstr(val_at(names, i))))
            ok &= add_system(t, system_named(&t->c->loader, val_cstr(val_at(names, i))), ret_found);
    return ok;
}

static bool add_word(struct tester *t, const char *word) {
    struct app *c = t->c;
    struct stat st;
    size_t found = 0;
    const char *named = arena_printf(c->arena, "runbooks/%s%s", word, suffix);
    if (stat(word, &st) == 0 && S_ISDIR(st.st_mode)) {
        if (!add_folder(t, word, mark_none(), &found))
            return false;
        if (!found)
            err_add(c->err, mark_none(), "no-tests", "there are no *%s files in %s", suffix, word);
        return found > 0;
    }
    if (test_is_file(word))
        return test_add_file(t, word);
    const char *beside = tests_beside(c->arena, word);
    if (beside && !stat(beside, &st))
        return test_add_file(t, beside);
    if (files_has(c->files, named))
        return add_from_library(t, named);
    const struct system *system = system_named(&c->loader, strncmp(word, "runbooks/", 9) ? word : word + 9);
    if (system && !add_system(t, system, &found))
        return false;
    if (found)
        return true;
    struct diag *d = err_add(c->err, mark_none(), "no-tests", "'%s' is not a folder, a test file (*%s), or a runbook with tests", word, suffix);
    diag_note(c->err, d, "tests of this runbook must be in %s", beside ? beside : arena_printf(c->arena, "the library: %s", named));
    return false;
}

static bool add_all_embedded(struct tester *t) {
    struct files *files = files_new(t->c->arena);
    files_add_embedded(files, embedded_files);
    const char *const *names;
    const size_t n = files_list(files, "runbooks/", suffix, &names);
    bool ok = true;
    for (size_t i = 0; i < n; i++)
        ok &= add_embedded(t, files, names[i]);
    return ok;
}

/* Adds the tests of the site, of --library or QUORATE_LIBRARY. Only a site without tests runs those of its systems. Without
 * a site and a library, uses the embedded tests. */
static bool add_default(struct tester *t) {
    struct app *c = t->c;
    const char *env = getenv("QUORATE_LIBRARY");
    const struct val *beside = files_beside_site(c, ".test");
    size_t found = val_len(beside), folders = 0;
    bool ok = true;
    own_name_unlisted_folder(c);
    for (size_t i = 0; i < val_len(beside); i++)
        ok &= test_add_file(t, val_cstr(val_at(beside, i)));
    for (size_t i = 0; c->site && c->site->library && c->site->library[i]; i++, folders++)
        ok &= add_folder(t, c->site->library[i], c->site->library_marks[i], &found);
    t->lacks_own_tests = c->site && !found && !c->opt.library.n;
    if (t->lacks_own_tests && (!add_used_systems(t, &found) || found))
        return ok && !c->err->nerrors;
    for (size_t i = 0; !folders && i < c->opt.library.n; i++)
        ok &= add_folder(t, c->opt.library.items[i], mark_none(), &found);
    if (!folders && !c->opt.library.n && env && *env)
        ok &= add_folder(t, env, mark_none(), &found);
    else if (!folders && !c->opt.library.n)
        return c->site ? ok : add_all_embedded(t);
    t->lacks_own_tests = false;
    if (ok && !found) {
        struct diag *d = err_add(c->err, mark_none(), "no-tests", "the folders of the library have no *%s files", suffix);
        diag_note(c->err, d, "choose a folder, a file or a runbook: quorate test RUNBOOK");
    }
    return ok && found;
}

struct tester tester_new(struct app *c) {
    return (struct tester){.c = c, .runbooks = map_new(c->arena), .coverages = map_new(c->arena), .worlds = map_new(c->arena),
                           .explored = map_new(c->arena)};
}

bool test_find(struct tester *t) {
    bool ok = true;
    for (int i = 0; i < t->c->argc; i++)
        ok &= add_word(t, t->c->argv[i]);
    return t->c->argc ? ok : add_default(t);
}
