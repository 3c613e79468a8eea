#include "cmd/new/unlisted.h"

#include "ui/terminal/out.h"

#include <string.h>

enum { max_names = 5 };

const char *unlisted_text(struct app *c, const struct model *state) {
    const struct val *swarm = NULL;
    if (c->world || !c->site->src || !model_has(state, "swarm") ||
        !model_get(state, "swarm", c->arena, &swarm, err_new(c->arena)))
        return NULL;
    const struct val *nodes = val_get(swarm, "nodes");
    struct buf names = BUF_INIT;
    size_t n = 0;
    for (size_t i = 0; val_is(nodes, VAL_MAP) && i < val_len(nodes); i++) {
        const struct val_pair *p = &nodes->map.pairs[i];
        const bool is_up = !strcmp(val_get_str(p->val, "state", ""), "ready") && !val_get_bool(p->val, "ghost", false);
        if (!is_up || val_get(p->val, "name") || n++ >= max_names)
            continue;
        const char *host = val_get_str(p->val, "host", p->key);
        buf_adds(&names, n > 1 ? ", " : "");
        buf_add_visible(&names, host, strlen(host));
    }
    if (n > max_names)
        buf_printf(&names, " and %zu more", n - max_names);
    const char *text = n ? arena_printf(c->arena, "the site lacks %s. To add %s: quorate new site --update %s", names.data,
                                        n == 1 ? "this node" : "these nodes", arena_shell_word(c->arena, c->site->src->name))
                         : NULL;
    buf_done(&names);
    return text;
}

void unlisted_print(struct app *c, const struct model *state) {
    const char *text = unlisted_text(c, state);
    fflush(stdout);
    if (text)
        out_printf(stderr, "quorate: %s\n", text);
}
