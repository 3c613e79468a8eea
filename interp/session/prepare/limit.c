#include "session/prepare/prepare.h"
#include "session/session.h"

static void report_unknown(struct app *c, const char *name) {
    const struct val *known[] = {val_get(c->site_val, "nodes"), val_get(c->site_val, "groups")};
    const char **names = arena_array(c->arena, const char *, val_len(known[0]) + val_len(known[1]) + 1);
    size_t n = 0;
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; i < val_len(known[k]); i++)
            names[n++] = known[k]->map.pairs[i].key;
    diag_accepted(c->err, err_add(c->err, mark_none(), "unknown-node", "--limit %s: the site has no such node or group", name),
                  name, names, n);
}

bool limit_given(struct app *c) {
    const struct val *words = names_typed(c->arena, &c->opt.limit), *groups = val_get(c->site_val, "groups");
    const size_t errors = c->err->nerrors;
    struct val *nodes = val_list_new(c->arena);
    if (!c->opt.limit.n)
        return true;
    for (size_t i = 0; i < val_len(words); i++)
        if (!site_node(c->site, val_cstr(val_at(words, i))) && !val_get(groups, val_cstr(val_at(words, i))))
            report_unknown(c, val_cstr(val_at(words, i)));
    for (size_t k = 0; k < c->site->nnodes; k++) {
        const char *node = c->site->nodes[k].name;
        bool is_named = names_has(words, node);
        for (size_t i = 0; i < val_len(words); i++) {
            const char *word = val_cstr(val_at(words, i)); /* a node hides a group with the same name */
            is_named |= !site_node(c->site, word) && names_has(val_get(groups, word), node);
        }
        if (is_named)
            val_list_add(c->arena, nodes, val_str(c->arena, node));
    }
    if (!val_len(nodes) && c->err->nerrors == errors) /* an empty variable in a script must not select all nodes */
        err_add(c->err, mark_none(), "usage", "--limit names no node. It needs nodes or groups, such as --limit app1,db");
    limit_set(c, nodes);
    return c->err->nerrors == errors;
}

void limit_set(struct app *c, const struct val *nodes) {
    if (val_len(nodes))
        c->run_val = c->task_world.run = val_map_with(c->arena, c->run_val, "limit", nodes);
}
