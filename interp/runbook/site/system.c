#include "runbook/site/system.h"

#include "runbook/load.h"
#include "value/file.h"
#include "value/yaml.h"

#include <stdlib.h>
#include <string.h>

static const char library_folder[] = "runbooks/", file_name[] = "/system.yaml";
static const size_t max_system = 4 << 20; /* bytes */

/* ---- finding systems ---- */

/* A file with a syntax error counts, so that the user sees this error. Other files with this name can be data of a runbook. */
static bool describes_system(struct loader *ld, const struct source *src) {
    if (!src || files_has_embedded(ld->files, src))
        return src != NULL;
    struct arena *a = arena_new();
    const struct val *doc;
    const bool is_system = yaml_parse(a, src, NULL, &doc, err_new(a))
                               ? !val_get(doc, "steps") && (val_get(doc, "leads") || val_get(doc, "follows"))
                               : strstr(src->text, "\nleads:") != NULL;
    arena_free(a);
    return is_system;
}

static const struct system *system_new(struct loader *ld, const char *name, const struct source *src) {
    struct system *s = describes_system(ld, src) ? arena_new_of(ld->arena, struct system) : NULL;
    if (s)
        *s = (struct system){.name = arena_strdup(ld->arena, name), .src = src};
    return s;
}

const struct system *system_named(struct loader *ld, const char *name) {
    const char *file = arena_printf(ld->arena, "%s%s%s", library_folder, name, file_name);
    return files_has(ld->files, file) ? system_new(ld, name, files_read(ld->files, file, err_new(ld->arena))) : NULL;
}

static const char *name_of_file(struct arena *a, const char *file) {
    const size_t n = strlen(file), around = strlen(library_folder) + strlen(file_name);
    const bool fits = n > around && !strcmp(file + n - strlen(file_name), file_name);
    return fits ? arena_strndup(a, file + strlen(library_folder), n - around) : NULL;
}

bool system_is_file(struct loader *ld, const char *file) {
    const char *name = name_of_file(ld->arena, file);
    return name && system_named(ld, name);
}

const struct val *system_names(struct loader *ld) {
    const char *const *files;
    struct val *names = val_list_new(ld->arena);
    for (size_t i = 0, n = files_list(ld->files, library_folder, file_name, &files); i < n; i++)
        if (system_is_file(ld, files[i]))
            val_list_add(ld->arena, names, val_str(ld->arena, name_of_file(ld->arena, files[i])));
    return names;
}

static const char *full_path(struct arena *a, const char *folder) {
    char *real = realpath(folder, NULL);
    const char *path = arena_strdup(a, real ? real : folder);
    free(real);
    return path;
}

const struct system *system_near_file(struct loader *ld, const struct source *src) {
    const char *folder = path_dir(ld->arena, source_path(src));
    const struct system *found = NULL;
    folder = !strcmp(folder, ".") ? full_path(ld->arena, folder) : folder;
    for (const char *end = folder; end && !found; end = strchr(end, '/') ? strchr(end, '/') + 1 : NULL)
        found = system_named(ld, end);
    return found;
}

const struct system *system_of_file(struct loader *ld, const struct source *src) {
    struct arena *a = ld->arena;
    const struct system *near = system_near_file(ld, src);
    const char *folder = path_dir(a, source_path(src));
    if (files_has_embedded(ld->files, src))
        return near;
    if (near && !files_has_embedded(ld->files, near->src) && !strcmp(path_dir(a, source_path(near->src)), folder))
        return near;
    const struct source *beside = NULL;
    if (src->path || !file_read(a, path_yaml(a, path_join(a, folder, "system")), NULL, max_system, &beside, err_new(a)))
        return NULL; /* src->path: the file comes from a commit */
    const char *full = full_path(a, folder);
    return system_new(ld, near ? near->name : strrchr(full, '/') ? strrchr(full, '/') + 1 : full, beside);
}

const struct system *system_of_runbook(struct loader *ld, const char *name) {
    const char *file = arena_printf(ld->arena, "%s%s.yaml", library_folder, name);
    if (runbook_is_path(name))
        return strcmp(name, "-") != 0 ? system_of_file(ld, source_over(ld->arena, name, "", 0)) : NULL;
    const struct source *src = files_has(ld->files, file) ? files_read(ld->files, file, err_new(ld->arena)) : NULL;
    return src ? system_of_file(ld, src) : NULL;
}

/* ---- the keys of a cluster ---- */

static bool is_secret(const struct val *decl) {
    return !strcmp(val_get_str(decl, "type", ""), "secret") || !strcmp(val_get_str(decl, "items", ""), "secret");
}

/* A secret that the site names is required, so that a missing source is an error and not an empty password. */
static const struct val *set_input(struct arena *a, const struct val *decl, const struct val_pair *p, struct err *err) {
    static const char *const replaced[] = {"default", "from", "required", NULL};
    const bool is_source = val_len(p->val) == 1 && val_get(p->val, "from");
    if (is_secret(decl) && !is_source) {
        err_add(err, mark_none(), "secret-literal", "the setting '%s' is a secret, so its value must not be in %s:%u", p->key,
                p->mark.src->name, p->mark.line);
        diag_hint(err, err->last, "name its source, as in %s: { from: \"env:NAME\" }", p->key);
        return decl;
    }
    struct val *own = val_map_without(a, decl, replaced);
    val_map_set_marked(a, own, is_source ? "from" : "default", p->mark, is_source ? val_get(p->val, "from") : p->val);
    if (is_source && !is_secret(decl))
        val_map_set_marked(a, own, "required", p->mark, val_bool(a, true));
    return own;
}

static const struct val *set_inputs(struct arena *a, const char *system, const struct val *inputs, const struct val *with,
                                    struct err *err) {
    static const char *const none[] = {NULL};
    struct val *all = val_is(inputs, VAL_MAP) ? val_map_without(a, inputs, none) : val_map_new(a);
    const char **names = arena_array(a, const char *, val_len(all) + 1);
    for (size_t i = 0; i < val_len(all); i++)
        names[i] = all->map.pairs[i].key;
    for (const struct val_pair *p = with->map.pairs; p && p < with->map.pairs + val_len(with); p++) {
        const struct val *decl = val_get(all, p->key);
        if (!decl)
            diag_keys(err, err_add(err, p->mark, "unknown-input", "the system %s has no setting '%s'", system, p->key), p->key,
                      names, val_len(all));
        else if (val_is(decl, VAL_MAP) && !val_is_null(p->val))
            val_map_set_marked(a, all, p->key, p->mark, set_input(a, decl, p, err));
    }
    return all;
}

/* Like each path in a site, a literal setting of the type `path` is relative to the site file. */
static const struct val *place_paths(struct arena *a, const struct val *inputs, const char *dir) {
    for (size_t i = 0; i < val_len(inputs); i++) {
        const struct val_pair *p = &inputs->map.pairs[i];
        const char *path = val_get_str(p->val, "default", "");
        if (!strcmp(val_get_str(p->val, "type", ""), "path") && *path && !strstr(path, "${{"))
            inputs = val_map_with(a, inputs, p->key, val_map_with(a, p->val, "default", val_str(a, path_join(a, dir, path))));
    }
    return inputs;
}

const struct val *system_merge(struct loader *ld, const struct system *system, const struct val *written, struct err *err) {
    static const char *const of_site[] = {"system", "with", "needs", NULL};
    static const char *const forms[] = {"command", "shell", "script", "http", NULL};
    struct arena *a = ld->arena;
    const size_t errors = err->nerrors;
    const struct val *doc, *with = val_get(written, "with");
    if (!yaml_parse(a, system->src, NULL, &doc, err))
        return NULL;
    for (const char *const *key = of_site; *key; key++)
        if (val_pair(doc, *key))
            err_add(err, val_pair(doc, *key)->mark, "misplaced-key", "'%s' is a key of the site, not of a system", *key);
    struct val *all = val_map_without(a, doc, reading_is_meant(written) ? forms : of_site);
    for (const struct val_pair *p = written->map.pairs; p < written->map.pairs + val_len(written); p++)
        val_map_set_marked(a, all, p->key, p->mark, p->val);
    if (val_is(with, VAL_MAP))
        val_map_set(a, all, "inputs", set_inputs(a, system->name, val_get(all, "inputs"), with, err));
    if (val_is(val_get(all, "inputs"), VAL_MAP))
        val_map_set(a, all, "inputs", place_paths(a, val_get(all, "inputs"), ld->site->dir));
    all->mark = written->mark;
    return err->nerrors == errors ? all : NULL;
}

/* ---- a system without a site ---- */

const char *system_alias(struct arena *a, const char *system) {
    char *name = arena_strdup(a, strrchr(system, '/') ? strrchr(system, '/') + 1 : system);
    for (char *s = name; (s = strpbrk(s, "-. "));)
        *s = '_';
    return name;
}

struct loader *system_trial_loader(const struct loader *ld, const struct system *system, struct err *err) {
    static const char text[] = "site: test\n"
                               "nodes: { node1: { address: 192.0.2.1 }, node2: { address: 192.0.2.2 }, "
                               "node3: { address: 192.0.2.3 } }\n"
                               "clusters: { %s: { members: \"${{ site.groups.%s or sorted(keys(site.nodes)) }}\" } }\n";
    struct arena *a = ld->arena;
    const char *name = system_alias(a, system->name), *yaml = arena_printf(a, text, name, name);
    struct loader *own = arena_new_of(a, struct loader);
    struct site *site;
    if (!site_parse(a, source_over(a, "the site of tests", yaml, strlen(yaml)), &site, err) ||
        !site_read(a, site, NULL, NULL, err))
        return NULL;
    site->has_any_node = true;
    site->values = ld->site ? ld->site->values : NULL;
    site->trial_system = system;
    *own = *ld;
    own->site = site;
    own->cluster = NULL;
    own->cache = NULL;
    struct val *seen = val_map_new(a);
    val_map_set(a, seen, "name", val_str(a, site->name));
    val_map_set(a, seen, "nodes", site_nodes_val(site, a));
    val_map_set(a, seen, "groups", val_map_new(a));
    val_map_set(a, seen, "settings", site->values ? site->values : val_map_new(a));
    const size_t errors = err->nerrors;
    clusters_declare(own->lib, site, err);
    return err->nerrors == errors && clusters_load(own, site, seen, err) ? own : NULL;
}
