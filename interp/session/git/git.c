#include "session/git/ask.h"

#include "base/sha256.h"
#include "runbook/script.h"
#include "session/git/git.h"
#include "session/git/step_files.h"
#include "value/file.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

const char *git_init(struct arena *a, const char *dir) {
    const char *const find[] = {"git", "-C", dir, "rev-parse", "--git-dir", NULL}, *const init[] = {"git", "-C", dir, "init", "--quiet", NULL};
    if (git_ask(a, find))
        return NULL;
    const struct answer w = git_ask_with(a, init, NULL, 0);
    return w.text ? NULL : w.why;
}

/* ---- the files of a commit ---- */

/* Why a file does not count as a file of its commit. */
struct git_objection {
    const char *text; /* continues a sentence about the file. NULL: quorate does not object */
    bool git_failed;  /* quorate does not know whether the file has changed */
    bool is_unpinned; /* the file is in a submodule that has another commit than its pin */
};

static struct git_objection git_failure(struct arena *a, const char *said) {
    return (struct git_objection){arena_printf(a, "could not be compared with its commit, because git failed: %s", said),
                                  .git_failed = true};
}

/* Returns the checked-out commit, or NULL with the reason in *why. */
static const char *head_of(struct arena *a, const char *dir, struct git_objection *why) {
    const char *const argv[] = {"git", "-C", dir, "rev-parse", "--verify", "HEAD", NULL};
    const struct answer w = git_ask_with(a, argv, NULL, 0);
    if (w.text)
        return arena_strndup(a, w.text, strcspn(w.text, "\n"));
    const bool none = strstr(w.said, "not a git repository") || strstr(w.said, "Needed a single revision");
    *why = none ? (struct git_objection){.text = "is not in a git repository with a commit"} : git_failure(a, w.said);
    return NULL;
}

/* Like head_of, but a submodule of the site's repository must have the commit that the site pins. */
static const char *pinned_head_of(struct app *c, const char *dir, struct git_objection *why) {
    const char *head = head_of(c->arena, dir, why), *pin = head ? git_pin(c, dir, "HEAD") : NULL;
    if (!pin || !strcmp(pin, head))
        return head;
    *why = (struct git_objection){.is_unpinned = true};
    why->text = arena_printf(c->arena, "has the commit %.12s of its submodule, and the site pins %.12s", head, pin);
    return NULL;
}

static const struct source *with_path(struct arena *a, const struct source *src, const char *path) {
    struct source *copy = arena_new_of(a, struct source);
    *copy = *src;
    copy->path = path;
    return copy;
}

/* Parses an entry of ls-tree -r -z: "MODE TYPE ID\tNAME" (git-ls-tree(1)). Returns false for symbolic links, submodules and files that quorate does not
 * read. */
static bool wanted(const char *entry, const char **ret_id, const char **ret_name) {
    const char *tab = strchr(entry, '\t');
    if (strncmp(entry, "100", 3) || !tab || strstr(tab, "/.") || tab[1] == '.' || !files_sees(tab + 1))
        return false;
    const char *space = strchr(entry, ' ');
    space = space ? strchr(space + 1, ' ') : NULL;
    if (!space || space > tab)
        return false;
    *ret_id = space + 1;
    *ret_name = tab + 1;
    return true;
}

/* Parses one answer of cat-file --batch. An answer consists of "ID blob SIZE\n", the text, and "\n" (git-cat-file(1)). Advances *at to the next answer. Returns
 * NULL if the answer has another form. */
static const struct source *next_blob(struct arena *a, const struct answer *w, size_t *at, const char *commit, const char *name) {
    const char *head = w->text + *at, *size = *at < w->len ? strstr(head, " blob ") : NULL, *line = *at < w->len ? strchr(head, '\n') : NULL;
    if (!size || !line || size > line)
        return NULL;
    const size_t len = strtoull(size + strlen(" blob "), NULL, 10), from = (size_t)(line + 1 - w->text);
    if (len > w->len || from + len + 1 > w->len)
        return NULL;
    *at = from + len + 1;
    return source_decoded(a, arena_printf(a, "%.12s:%s", commit, name), w->text + from, len);
}

static bool has_link(struct git_place at) {
    return strchr(at.rest, '/') != NULL;
}

static const struct map *files_at(struct arena *a, const char *dir, const char *commit, const char **why);

/* Adds the files of an entry of ls-tree, if the entry is a submodule that has a work tree. */
static bool add_submodule(struct arena *a, const char *dir, const char *entry, struct map *sources, const char **why) {
    static const char link[] = "160000 commit ";
    const char *tab = strchr(entry, '\t'), *inner = tab ? path_join(a, dir, tab + 1) : NULL;
    if (strncmp(entry, link, strlen(link)) != 0 || !tab || tab[1] == '.' || strstr(tab, "/.") ||
        access(path_join(a, inner, ".git"), F_OK) != 0)
        return true;
    const char *pin = arena_strndup(a, entry + strlen(link), (size_t)(tab - entry) - strlen(link));
    const struct map *files = files_at(a, inner, pin, why);
    if (!files)
        return false;
    for (struct map_iter it = map_iter(files); map_next(&it);)
        map_put(sources, arena_printf(a, "%s/%s", tab + 1, it.key), it.value);
    return true;
}

/* Returns the files that quorate can read from a folder of a commit (name → const struct source *). On failure, returns NULL with the reason in
 * *why. */
static const struct map *files_at(struct arena *a, const char *dir, const char *commit, const char **why) {
    const struct git_place place = git_place_of(a, arena_printf(a, "%s/.", dir));
    const char *linked = has_link(place) ? git_find_object(a, place, commit, "tree") : NULL;
    if (has_link(place) && !linked) /* the link on the disk is not part of the commit */
        return map_new(a);
    const char *const list[] = {"git", "-C", dir, "ls-tree", "-r", "-z", commit, "--", ".", NULL};
    const char *const list_linked[] = {"git", "-C", dir, "ls-tree", "-r", "-z", "--full-tree", linked, NULL};
    const char *const cat[] = {"git", "-C", dir, "cat-file", "--batch", NULL};
    const struct answer tree = git_ask_with(a, linked ? list_linked : list, NULL, 0);
    *why = tree.why;
    if (!tree.text)
        return NULL;
    struct buf ids = BUF_INIT;
    struct map *names = map_new(a), *sources = map_new(a);
    const char *id, *name;
    for (size_t i = 0; i < tree.len; i += strlen(tree.text + i) + 1)
        if (wanted(tree.text + i, &id, &name)) {
            buf_add(&ids, id, strcspn(id, "\t"));
            buf_addc(&ids, '\n');
            map_put(names, name, &names);
        } else if (!add_submodule(a, dir, tree.text + i, sources, why)) {
            buf_done(&ids);
            return NULL;
        }
    const struct answer w = git_ask_with(a, cat, ids.data, ids.len);
    buf_done(&ids);
    *why = w.why;
    size_t at = 0;
    for (struct map_iter it = map_iter(names); w.text && map_next(&it);) {
        const struct source *src = next_blob(a, &w, &at, commit, it.key);
        if (!src) {
            *why = "git's answer has an unknown format";
            return NULL;
        }
        map_put(sources, it.key, (void *)(uintptr_t)with_path(a, src, path_join(a, dir, it.key)));
    }
    return w.text ? sources : NULL;
}

/* ---- the current files ---- */

struct folder {
    const char *dir;
    const char *commit; /* the commit of --rev or the checked-out commit, or NULL */
    struct git_objection why; /* why commit is NULL */
};

/* Returns the folders of the library. In the last entry, dir is NULL. */
static const struct folder *folders_of(struct app *c) {
    const char *const *site = c->site ? c->site->library : NULL, *env = getenv("QUORATE_LIBRARY");
    size_t n = 0;
    while (site && site[n])
        n++;
    struct folder *all = arena_array(c->arena, struct folder, n + c->opt.library.n + 2);
    for (size_t i = 0; i < n; i++)
        all[i].dir = site[i];
    for (size_t i = 0; i < c->opt.library.n; i++)
        all[n++].dir = c->opt.library.items[i];
    if (env && *env && !c->opt.library.n)
        all[n++].dir = env;
    for (size_t i = 0; i < n; i++)
        all[i].commit = c->commit ? git_rev_for(c, all[i].dir) : pinned_head_of(c, all[i].dir, &all[i].why);
    return all;
}

static bool same_text(const struct source *src, const char *text, size_t len) {
    return text && src->len == len && !memcmp(src->text, text, len);
}

/* id: of the file's content. NULL: takes the entry of the commit as it is, also that of a link. */
static struct answer read_blob(struct arena *a, struct git_place at, const char *commit, const char *id) {
    const char *name = id ? id : arena_printf(a, "%s:./%s", commit, at.rest);
    const char *const cat[] = {"git", "-C", at.dir, "cat-file", "blob", name, NULL};
    return git_ask_with(a, cat, NULL, 0);
}

/* Returns how a file differs from the commit. */
static struct git_objection difference(struct arena *a, const struct source *src, const char *commit) {
    const struct git_place at = git_place_of(a, src->name);
    const struct answer w = read_blob(a, at, commit, has_link(at) ? git_find_object(a, at, commit, "blob") : NULL);
    if (!w.text)
        return strstr(w.said, "exists on disk, but not in") ? (struct git_objection){.text = "is not a file of the commit"}
                                                            : git_failure(a, w.said);
    const struct source *then = source_decoded(a, src->name, w.text, w.len);
    struct stat st;
    if (same_text(src, then->text, then->len))
        return (struct git_objection){0};
    const bool is_link = lstat(src->name, &st) == 0 && S_ISLNK(st.st_mode);
    return (struct git_objection){.text = is_link ? "is not a file of the commit (links are not followed)"
                                                  : "differs from the commit"};
}

/* Returns the first file or folder of the library that differs from its commit or could not be compared. *why is the reason. Returns NULL if all files are the
 * same. Compares the texts, because `git status` can miss changes. `git status` omits ignored files (git-status(1)), and files that are marked as unchanged
 * (git-update-index(1)). quorate reads each file only once, so it runs exactly the text that it has compared. */
static const char *changed_file(struct app *c, const struct folder *f, struct git_objection *why) {
    *why = (struct git_objection){0};
    struct map *committed = map_new(c->arena);
    for (; f->dir; f++) {
        const char *said;
        const struct map *files = f->commit ? files_at(c->arena, f->dir, f->commit, &said) : NULL;
        if (!files) {
            *why = f->commit ? git_failure(c->arena, said) : f->why;
            return f->dir;
        }
        for (struct map_iter it = map_iter(files); map_next(&it);)
            map_put(committed, path_join(c->arena, f->dir, it.key), it.value);
    }
    const char *const *names;
    const size_t n = files_list(c->files, "", "", &names);
    for (size_t i = 0; i < n; i++) {
        if (files_is_embedded(c->files, names[i]))
            continue;
        const struct source *now = files_read(c->files, names[i], err_new(c->arena)), *then = now ? map_get(committed, now->name) : NULL;
        why->text = !now    ? "cannot be read"
                    : !then ? "is not a file of the commit (links are not followed)"
                            : "differs from the commit";
        if (!now || !then || !same_text(now, then->text, then->len))
            return now ? now->name : names[i];
    }
    why->text = "is a file of the commit, but not of the work tree";
    for (struct map_iter it = map_iter(committed); map_next(&it);) {
        struct stat st;
        if (stat(it.key, &st) || !S_ISREG(st.st_mode))
            return it.key;
    }
    return NULL;
}

/* Whether the runbook comes from a file on disk. Compares the content, too, because an embedded runbook can have the same name as a file. */
static bool is_file(struct app *c, const struct runbook *rb) {
    static const size_t max = 64 << 20;
    const struct source *src;
    char hex[65];
    struct stat st; /* a second read of a named pipe would wait forever */
    if (stat(rb->src->name, &st) || !S_ISREG(st.st_mode) || !file_read(c->arena, rb->src->name, NULL, max, &src, err_new(c->arena)))
        return false;
    sha256_hex(src->text, src->len, hex);
    return !strcmp(hex, rb->digest);
}

/* Whether the site file is the same as in its commit. The site file and the runbook can be in different repositories. */
static bool site_is_clean(struct app *c) {
    struct git_objection why;
    const char *commit = c->site_text ? head_of(c->arena, path_dir(c->arena, c->site_text->name), &why) : NULL;
    return !commit || !difference(c->arena, c->site_text, commit).text;
}

/* Returns the first script from the disk that differs from its commit, or NULL. rb: NULL for the scripts of the site alone. */
static const struct source *changed_script(struct app *c, const struct runbook *rb, struct git_objection *why) {
    for (struct map_iter i = map_iter(step_scripts_of(c->arena, rb, c->site)); map_next(&i);)
        for (struct map_iter file = map_iter(((const struct script_file *)i.value)->files); map_next(&file);) {
            const struct source *src = file.value;
            if (files_is_embedded(c->files, src->name))
                continue;
            const char *commit = pinned_head_of(c, path_dir(c->arena, src->name), why);
            if (!commit || (*why = difference(c->arena, src, commit)).text)
                return src;
        }
    return NULL;
}

static void add_submodule_commit(struct app *c, const char *dir, struct val *commits) {
    const char *inside = git_path_in_site(c, dir);
    struct git_objection why;
    if (!inside || !*inside || val_get(commits, inside))
        return;
    const char *commit = c->commit ? git_rev_for(c, dir) : head_of(c->arena, dir, &why);
    if (commit)
        val_map_set(c->arena, commits, inside, val_str(c->arena, commit));
}

static void add_submodule_commits(struct app *c, const struct runbook *rb, struct val *commits) {
    if (!files_has_embedded(c->files, rb->src))
        add_submodule_commit(c, path_dir(c->arena, source_path(rb->src)), commits);
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub)
            add_submodule_commits(c, rb->all[i]->sub, commits);
}

/* Adds the commits of the submodules, and then also that of the site. */
static void add_other_commits(struct app *c, const struct runbook *rb, const struct folder *folders, struct val *m) {
    struct val *commits = val_map_new(c->arena);
    struct git_objection why;
    for (const struct folder *f = folders; f->dir; f++)
        add_submodule_commit(c, f->dir, commits);
    add_submodule_commits(c, rb, commits);
    if (!val_len(commits))
        return;
    const char *site = head_of(c->arena, path_dir(c->arena, c->site_text->name), &why);
    if (site && strcmp(site, val_get_str(m, "commit", "")) != 0)
        val_map_set(c->arena, m, "site", val_str(c->arena, site));
    val_map_set(c->arena, m, "submodules", commits);
}

const struct val *git_of(struct app *c, const struct runbook *rb) {
    const bool on_disk = !c->commit && is_file(c, rb);
    const struct source *src = on_disk ? rb->src : c->site_text;
    struct git_objection why;
    const char *commit = c->commit ? c->commit : src ? head_of(c->arena, path_dir(c->arena, src->name), &why) : NULL;
    if (!commit)
        return NULL;
    const struct folder *folders = folders_of(c);
    const bool clean = c->commit ? site_is_clean(c) && !changed_script(c, NULL, &why)
                                 : !difference(c->arena, src, commit).text && (!on_disk || site_is_clean(c)) &&
                                       !changed_file(c, folders, &why) && !changed_script(c, rb, &why) &&
                                       !c->has_uncommitted_file;
    struct val *m = val_map_new(c->arena);
    val_map_set(c->arena, m, "commit", val_str(c->arena, commit));
    val_map_set(c->arena, m, "clean", val_bool(c->arena, clean));
    if (c->commit)
        val_map_set(c->arena, m, "rev", val_str(c->arena, c->opt.rev));
    add_other_commits(c, rb, folders, m);
    return m;
}

/* ---- requirements of the site ---- */

static bool refuse(struct app *c, const char *path, bool clean, struct git_objection why) {
    struct diag *d = err_add(c->err, c->site->require_mark, "git-required",
                             "the command is refused, and nothing was changed. The site requires %s, but '%s' %s",
                             clean ? "a clean work tree (clean: true)" : "a signed commit (signed: true)", path, why.text);
    if (why.git_failed)
        diag_hint(c->err, d, "correct the problem that git names, then repeat the command");
    else if (why.is_unpinned)
        diag_hint(c->err, d, "run `git submodule update`, or commit the new pin in the site's repository");
    else /* --rev does not replace the site file */
        diag_hint(c->err, d, "commit the changes (for `signed: true`, sign the commit)%s",
                  c->site_text && !strcmp(path, c->site_text->name) ? "" : ", or run an earlier commit with --rev COMMIT");
    return false;
}

static bool is_signed(struct app *c, const char *path, const char *dir, const char *commit) {
    if (!c->site->require_signed)
        return true;
    /* git verify-commit accepts gpg keys with undefined trust, unless gpg.minTrustLevel is set (manual page git-config(1)) */
    const char *const least[] = {"git", "-C", dir, "config", "gpg.minTrustLevel", NULL}, *level = git_ask(c->arena, least);
    const char *trust = arena_printf(c->arena, "gpg.minTrustLevel=%.*s", level ? (int)strcspn(level, "\n") : 8, level ? level : "marginal");
    const char *const verify[] = {"git", "-C", dir, "-c", trust, "verify-commit", commit, NULL};
    const struct answer w = git_ask_with(c->arena, verify, NULL, 0);
    if (w.text)
        return true;
    const char *why = arena_printf(c->arena, "comes from the commit %.12s, which git verify-commit did not accept: %s", commit,
                                   *w.said ? w.said : "the commit has no signature");
    return refuse(c, path, false, (struct git_objection){.text = why});
}

static bool file_required(struct app *c, const struct source *src) {
    struct git_objection why = {0};
    const char *dir = path_dir(c->arena, src->name), *commit = pinned_head_of(c, dir, &why);
    if (commit)
        why = difference(c->arena, src, commit);
    return why.text ? refuse(c, src->name, c->site->require_clean, why) : is_signed(c, src->name, dir, commit);
}

/* `signed: true` also requires unchanged files, because a signature only covers the files in the commit. */
bool git_required(struct app *c, const struct runbook *rb) {
    if (!c->site || (!c->site->require_clean && !c->site->require_signed))
        return true;
    if ((!c->commit && is_file(c, rb) && !file_required(c, rb->src)) || (c->site_text && !file_required(c, c->site_text)))
        return false;
    const struct folder *f = folders_of(c);
    struct git_objection why;
    const char *changed = c->commit ? NULL : changed_file(c, f, &why);
    if (changed)
        return refuse(c, changed, c->site->require_clean, why);
    const struct source *script = changed_script(c, c->commit ? NULL : rb, &why);
    if (script)
        return refuse(c, script->name, c->site->require_clean, why);
    if (c->commit && !is_signed(c, c->commit_dir, c->commit_dir, c->commit)) /* it can pin the commits of the folders */
        return false;
    while (f->dir && is_signed(c, f->dir, f->dir, f->commit))
        f++;
    return !f->dir;
}

/* ---- reading from a commit ---- */

/* Whether the commit is the commit of --compare, for which compare.c sets `rev`. */
static bool is_compared(const struct app *c) {
    return c->opt.compare && c->opt.rev == c->opt.compare;
}

static struct diag *failed(struct app *c, struct mark at, const char *dir, const char *why) {
    return err_add(c->err, at, "git", "quorate cannot read the folder '%s' from the commit '%s': %s", dir, c->opt.rev, why && *why ? why : "git gave no reason");
}

static struct answer find_commit(struct app *c, const char *dir) {
    /* with --end-of-options, --rev cannot pass an option to git (gitcli(7)). With ^{commit}, git only accepts names that resolve to a commit
     * (gitrevisions(7)) */
    const char *const argv[] = {"git", "-C", dir, "rev-parse", "--verify", "--end-of-options", arena_printf(c->arena, "%s^{commit}", c->opt.rev), NULL};
    return git_ask_with(c->arena, argv, NULL, 0);
}

bool git_resolve(struct app *c, const char *dir, struct mark at) {
    /* For a submodule, the name means a commit of the site, unless only the submodule has this name. */
    const char *site_dir = git_pin(c, dir, "HEAD") ? path_dir(c->arena, source_path(c->site_text)) : NULL;
    if (site_dir && find_commit(c, site_dir).text)
        dir = site_dir;
    const struct answer w = find_commit(c, dir);
    if (!w.text) {
        const bool unknown = !strcmp(w.why, "fatal: Needed a single revision");
        diag_hint(c->err, failed(c, at, dir, unknown ? "git cannot find this commit" : w.why), "%s accepts a commit, a tag or a branch of git",
                  is_compared(c) ? "--compare" : "--rev");
        return false;
    }
    const char *commit = arena_strndup(c->arena, w.text, strcspn(w.text, "\n"));
    if (c->commit && strcmp(c->commit, commit)) {
        const char *why = arena_printf(c->arena, "in this folder, the name means the commit %.12s. It means the commit %.12s in the folder '%s'", commit,
                                       c->commit,
                                       c->commit_dir);
        diag_hint(c->err, failed(c, at, dir, why), "use a tag or a branch that is the same commit in all folders");
        return false;
    }
    c->commit = commit;
    c->commit_dir = dir;
    return true;
}

bool git_add_dir(struct app *c, const char *dir, const char *const *prefixes, struct mark at) {
    if (!git_resolve(c, dir, at))
        return false;
    const char *why, *commit = git_rev_for(c, dir);
    const struct map *files = commit ? files_at(c->arena, dir, commit, &why) : map_new(c->arena);
    if (!files || (!map_count(files) && !is_compared(c))) { /* the compared commit can be older than the folder */
        struct diag *d = failed(c, at, dir, files ? "the folder has no runbooks and no library" : why);
        if (files && has_link(git_place_of(c->arena, arena_printf(c->arena, "%s/.", dir))))
            diag_hint(c->err, d, "its path has a link that does not lead to a folder of the commit. Name the folder itself");
        return false;
    }
    struct map *sources = map_new(c->arena);
    for (struct map_iter it = map_iter(files); map_next(&it);)
        for (const char *const *p = prefixes; *p; p++)
            map_put(sources, arena_printf(c->arena, "%s%s", *p, it.key), it.value);
    files_add_sources(c->files, sources);
    return true;
}

const struct source *git_read_file(void *app, const char *path, struct err *err) {
    struct app *c = app;
    const struct git_place at = git_place_of(c->arena, path);
    const char *commit = git_rev_for(c, at.dir), *id = commit ? git_find_object(c->arena, at, commit, "blob") : NULL;
    const struct answer w = id ? read_blob(c->arena, at, commit, id) : (struct answer){0};
    if (w.text)
        return with_path(c->arena, source_decoded(c->arena, path, w.text, w.len), path);
    err_add(err, mark_none(), "file", "the commit does not have the file '%s'", path);
    return NULL;
}

const struct val *git_list_folder(struct app *c, const char *dir) {
    const char *commit = git_rev_for(c, dir), *id, *name;
    const char *const list[] = {"git", "-C", dir, "ls-tree", "-z", commit, "--", ".", NULL};
    const struct answer tree = commit ? git_ask_with(c->arena, list, NULL, 0) : (struct answer){0};
    struct val *names = val_list_new(c->arena);
    for (size_t i = 0; tree.text && i < tree.len; i += strlen(tree.text + i) + 1)
        if (wanted(tree.text + i, &id, &name))
            val_list_add(c->arena, names, val_str(c->arena, name));
    return names;
}

bool git_find_versions(struct app *c, const char *path, struct git_versions *ret) {
    struct arena *a = c->arena;
    const struct git_place at = git_place_of(a, path);
    const char *pin = c->commit ? git_rev_for(c, at.dir) : git_pin(c, at.dir, "HEAD"), *commit = pin ? pin : "HEAD";
    const char *const has_commit[] = {"git", "-C", at.dir, "cat-file", "-e", commit, NULL},
                      *const is_ignored[] = {"git", "-C", at.dir, "check-ignore", "--quiet", "--", at.rest, NULL},
                      *const hash[] = {"git", "-C", at.dir, "hash-object", "--", at.rest, NULL};
    ret->then = pin || !c->commit ? git_find_object(a, at, commit, "blob") : NULL;
    if (!ret->then && (!git_ask(a, has_commit) || git_ask(a, is_ignored)))
        return false;
    ret->now = git_ask_word(a, hash);
    return true;
}
