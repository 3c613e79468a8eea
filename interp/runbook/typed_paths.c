#include "runbook/typed_paths.h"

#include "runbook/reading.h"
#include "value/file.h"

#include <string.h>
#include <unistd.h>

/* absolute path → {input, relative}. Like the secrets, it is global, because each place that starts a command needs it. */
static struct arena *typed_arena;
static struct val *typed_paths;

const struct val *typed_paths_add(const struct val *more) {
    typed_arena = typed_arena ? typed_arena : arena_new();
    typed_paths = typed_paths ? typed_paths : val_map_new(typed_arena);
    return val_map_set_all(typed_arena, typed_paths, val_is(more, VAL_MAP) ? val_copy(typed_arena, more) : NULL);
}

const char *typed_folder(void) {
    static char folder[4096];
    return *folder || getcwd(folder, sizeof folder) ? folder : "";
}

static bool uses_nodes(const struct runbook *rb) {
    bool any = false;
    for (struct step **st = rb->all; st < rb->all + rb->nall; st++)
        any |= tmpl_at((*st)->context, "on") || tmpl_at((*st)->with, "on") || ((*st)->sub && uses_nodes((*st)->sub));
    for (size_t i = 0; i < rb->nparts; i++)
        any |= rb->parts[i].reading && tmpl_at(rb->parts[i].reading->step.context, "on");
    return any;
}

const struct val *anchor_typed_paths(struct arena *a, const struct runbook *rb, const struct input *in, const struct val *v) {
    const bool is_list = in->items && !strcmp(in->type, "list");
    const struct val *typed;
    if (strcmp(is_list ? in->items : in->type, "path") != 0 || !input_convert(a, in, NULL, v, v->mark, &typed, err_new(a)))
        return v;
    struct val *all = val_list_new(a);
    for (size_t i = 0; i < (is_list ? val_len(typed) : 1); i++) {
        const struct val *one = is_list ? val_at(typed, i) : typed;
        const char *path = val_cstr(one) && *val_cstr(one) != '~' ? path_join(a, typed_folder(), val_cstr(one)) : NULL;
        val_list_add(a, all, path && (!access(path, F_OK) || !uses_nodes(rb)) ? val_str(a, path) : one);
    }
    const struct val *anchored;
    if (!input_convert(a, in, NULL, is_list ? all : val_at(all, 0), v->mark, &anchored, err_new(a)))
        return v;
    for (size_t i = 0; i < val_len(all); i++) {
        const struct val *relative = is_list ? val_at(typed, i) : typed, *entry = val_map_with(a, NULL, "relative", relative);
        if (!val_equal(relative, val_at(all, i)))
            typed_paths_add(val_map_with(a, NULL, val_cstr(val_at(all, i)),
                                         val_map_with(a, entry, "input", val_str(a, in->name ? in->name : "the answer"))));
    }
    return anchored;
}

/* Returns the file that the text would name with the relative path, or NULL if it has no second meaning. */
static const char *find_other_meaning(struct arena *a, const struct val_pair *t, const char *text, const char *cwd,
                                      const char *node) {
    const char *at = text ? strstr(text, t->key) : NULL;
    if (at && at > text && at[-1] == '/')
        return arena_printf(a, "%.*s%s", (int)(at - text), text, val_get_str(t->val, "relative", ""));
    if (!at || (!node && (!cwd || !strcmp(cwd, ".") || !strcmp(cwd, typed_folder()))))
        return NULL;
    const char *path = path_join(a, cwd ? cwd : "~", val_get_str(t->val, "relative", ""));
    return node ? arena_printf(a, "%s on %s", *path == '/' || !cwd ? path : path_join(a, "~", path), node)
                : path_join(a, typed_folder(), path);
}

static const char *find_in_value(struct arena *a, const struct val_pair *t, const struct val *v, const char *cwd,
                                 const char *node) {
    const char *other = find_other_meaning(a, t, val_cstr(v), cwd, node);
    for (size_t i = 0; !other && i < val_len(v); i++)
        other = find_in_value(a, t, v->kind == VAL_LIST ? val_at(v, i) : v->map.pairs[i].val, cwd, node);
    return other;
}

const char *typed_path_objection(const struct val *with) {
    struct arena *a = typed_arena;
    const char *node = command_node(with), *cwd = val_get_str(with, "cwd", NULL);
    for (size_t k = 0; with && k < val_len(typed_paths); k++) {
        const struct val_pair *t = &typed_paths->map.pairs[k];
        const char *other = find_other_meaning(a, t, cwd, NULL, node);
        const struct val *values[] = {command_words(with), val_get(with, "env"), val_get(with, "stdin")};
        for (size_t i = 0; !other && i < sizeof values / sizeof *values; i++)
            other = find_in_value(a, t, values[i], cwd, node);
        if (other)
            return arena_printf(a, "the relative path '%s' for %s can mean %s or %s. Type an absolute path, or give the input "
                                   "the type 'string'", val_get_str(t->val, "relative", ""),
                                val_get_str(t->val, "input", ""), t->key, other);
    }
    return NULL;
}
