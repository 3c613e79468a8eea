#include "lua/alias.h"

#include <stdio.h>
#include <string.h>

bool ref_reads_alias(struct library *lib, const struct expr_ref *r) {
    if (strcmp(r->names[0], CLUSTER_ALIAS) != 0)
        return false;
    char name[256];
    snprintf(name, sizeof name, CLUSTER_ALIAS ".%s", r->n > 1 ? r->names[1] : "");
    return !library_has(lib, name);
}

bool ref_reads_setting(const struct expr_ref *r, const char *name) {
    return r->n > 1 && !strcmp(r->names[0], CLUSTER_ALIAS) && !strcmp(r->names[1], "with") &&
           (!name || (r->n > 2 && !strcmp(r->names[2], name)));
}

static void begin_at_state(struct arena *a, struct expr_ref *r, const char *part) {
    const char **names = arena_array(a, const char *, r->n + 1);
    struct mark *marks = arena_array(a, struct mark, r->n + 1);
    memcpy(names + 1, r->names, r->n * sizeof *names);
    memcpy(marks + 1, r->marks, r->n * sizeof *marks);
    names[0] = "state";
    names[1] = part;
    marks[0] = marks[1];
    r->names = names;
    r->marks = marks;
    r->n++;
}

void expr_bind_cluster(struct arena *a, struct library *lib, struct expr *e, const struct cluster_alias *c, bool with_family) {
    const char *text = "";
    size_t from = 0;
    if (e->alias)
        return;
    for (struct expr_ref *r = e->refs; r && r < e->refs + e->nrefs; r++) {
        const size_t len = strlen(r->names[0]);
        const bool is_family = with_family && !strcmp(r->names[0], CLUSTER_FAMILY);
        const bool is_state = ref_reads_alias(lib, r) && !ref_reads_setting(r, NULL) && (r->n < 2 || strcmp(r->names[1], "name"));
        if (!is_family && !is_state)
            continue;
        text = arena_printf(a, "%s%.*s%s%s", text, (int)(r->at - from), e->text + from, is_state ? "state." : "", c->name);
        from = r->at + len;
        if (is_state)
            begin_at_state(a, r, c->name);
        else
            r->names[0] = c->name;
    }
    e->text = from ? arena_printf(a, "%s%s", text, e->text + from) : e->text;
    e->alias = c;
}

const char *alias_expand_path(struct arena *a, const struct cluster_alias *c, const char *path) {
    const size_t len = strcspn(path, ".");
    return len == strlen(CLUSTER_ALIAS) && !strncmp(path, CLUSTER_ALIAS, len) ? arena_printf(a, "%s%s", c->name, path + len)
        : path;
}

const struct val *alias_value(struct arena *a, const struct cluster_alias *c) {
    struct val *v = val_map_new(a), *members = val_map_new(a);
    for (size_t i = 0; i < val_len(c->members); i++)
        val_map_set(a, members, val_cstr(val_at(c->members, i)), val_map_new(a));
    val_map_set(a, v, "name", val_str(a, c->name));
    val_map_set(a, v, "with", c->with ? c->with : val_map_new(a));
    val_map_set(a, v, "members", members);
    return v;
}
