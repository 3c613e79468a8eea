#include "cmd/new/group_vars.h"

#include "value/file.h"
#include "value/yaml.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { deepest = 10 }; /* a link can lead back to its own folder */

static const char *const endings[] = {"", ".yml", ".yaml", ".json", NULL};

static bool is_folder(const char *path) {
    struct stat st;
    return !stat(path, &st) && S_ISDIR(st.st_mode);
}

const char *group_vars_find(struct arena *a, const char *file) {
    const char *beside = path_join(a, path_dir(a, file), "group_vars");
    if (is_folder(beside))
        return beside;
    return is_folder("group_vars") ? "group_vars" : NULL;
}

static bool add_file(struct arena *a, const char *path, struct val *vars) {
    struct err *errors = err_new(a);
    struct yaml_limits limits = yaml_default_limits;
    const struct source *src;
    const struct val *doc;
    struct stat st;
    limits.is_data = true;
    if (stat(path, &st) || !S_ISREG(st.st_mode) || !file_read(a, path, NULL, limits.max_bytes, &src, errors))
        return false;
    char *text = arena_strdup(a, src->text);
    for (char *tag = text; (tag = strstr(tag, " !")); tag++) /* Ansible's own tags, which both mark a text */
        if (!strncmp(tag, " !vault", strlen(" !vault")) || !strncmp(tag, " !unsafe", strlen(" !unsafe")))
            memset(tag, ' ', 1 + strcspn(tag + 1, " \t\r\n"));
    if (!yaml_parse(a, source_over(a, path, text, strlen(text)), &limits, &doc, errors))
        return !strcmp(errors->first->code, "empty-file");
    if (val_is(doc, VAL_MAP)) /* an encrypted file is one text */
        val_map_set_all(a, vars, doc);
    return val_is(doc, VAL_MAP);
}

static int has_variables(const struct dirent *entry) {
    const char *name = entry->d_name, *dot = strrchr(name, '.'), *const *ending = endings;
    while (*ending && strcmp(*ending, dot ? dot : "") != 0)
        ending++;
    return *ending && *name != '.' && name[strlen(name) - 1] != '~';
}

static bool add_path(struct arena *a, const char *path, int depth, struct val *vars) {
    if (!is_folder(path))
        return add_file(a, path, vars);
    struct dirent **entries;
    const int n = depth < deepest ? scandir(path, &entries, has_variables, alphasort) : -1;
    bool ok = n >= 0;
    for (int i = 0; i < n; i++) {
        ok = ok && add_path(a, path_join(a, path, entries[i]->d_name), depth + 1, vars);
        free(entries[i]);
    }
    if (n >= 0)
        free(entries);
    return ok;
}

const struct val *group_vars_read(struct arena *a, const char *folder, const char *group) {
    struct val *vars = val_map_new(a);
    struct stat st;
    if (strchr(group, '/') || *group == '.')
        return NULL;
    for (const char *const *ending = endings; *ending; ending++) {
        const char *path = arena_printf(a, "%s/%s%s", folder, group, *ending);
        if (!stat(path, &st))
            return add_path(a, path, 0, vars) ? vars : NULL;
    }
    return vars;
}
