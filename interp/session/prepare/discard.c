#include "session/locks/lock.h"
#include "session/picture.h"
#include "session/saved/replan.h"

#include "plan/discard.h"
#include "session/prepare/prepare.h"
#include "session/saved/saved.h"

#include <string.h>

bool discard_given(struct app *c) {
    const struct val *words = names_typed(c->arena, &c->opt.discard);
    const char **nodes = arena_array(c->arena, const char *, c->site->nnodes + 1);
    struct val *names = val_list_new(c->arena);
    bool ok = true;
    for (size_t i = 0; i < c->site->nnodes; i++)
        nodes[i] = c->site->nodes[i].name;
    for (size_t i = 0; i < val_len(words); i++) {
        const char *name = val_cstr(val_at(words, i));
        if (!site_node(c->site, name)) {
            struct diag *d = err_add(c->err, mark_none(), "unknown-node", "--discard %s: the site has no such node", name);
            diag_accepted(c->err, d, name, nodes, c->site->nnodes);
            ok = false;
        } else if (!names_has(names, name)) {
            val_list_add(c->arena, names, val_at(words, i));
        }
    }
    c->run_val = c->task_world.run = val_map_with(c->arena, c->run_val, "discarded", names);
    return ok;
}

int discard_ask(struct app *c, const char *word, const struct plan *p, struct asker *asker) {
    struct val *names = val_list_new(c->arena);
    for (size_t i = 0; i < val_len(p->discards); i++) {
        struct question *q = arena_new_of(c->arena, struct question);
        *q = (struct question){.path = "plan", .text = discards_text(c->arena, p->discards, i),
                               .discard = p->discards->map.pairs[i].key, .missing = discards_word(c->arena, p->discards)};
        const struct lock_waiting *w = lock_ask(c, asker, q);
        if (c->interrupted)
            return interrupted_before(c);
        if (!w->yes) {
            struct buf b = BUF_INIT;
            lock_visible(&b, arena_printf(c->arena, "quorate: you did not discard the data of %s (%s), so nothing was changed.",
                                          q->discard, w->how));
            buf_printf(&b, "\nKeep a copy of this data. Then plan again: %s\n", typed_as(c, "plan", word, NULL));
            lock_say(&b);
            buf_done(&b);
            return EXIT_APPROVAL;
        }
        val_list_add(c->arena, names, val_str(c->arena, q->discard));
    }
    words_from(c, &c->opt.discard, names);
    return discard_given(c) ? 0 : EXIT_INVALID;
}
