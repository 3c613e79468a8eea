#include "run/engine_internal.h"

#include "lua/library/family.h"
#include "plan/attest.h"

#include <string.h>

/* An attestation belongs to a member, not to one of its names. The label of a member changes when a probe learns or loses its
 * host name. The journal has each observed state, so a resumed run finds the same labels. */

struct member_labels {
    struct val *all, *newest; /* lists */
    size_t observation;       /* the number of the last state that had the member */
};

static void add_once(struct arena *a, struct val *list, const char *name) {
    if (!names_has(list, name))
        val_list_add(a, list, val_str(a, name));
}

static void note_label(void *ud, const struct member_names *m) {
    struct exec *x = ud;
    struct member_labels *labels = map_get(x->labels, m->id);
    if (!labels) {
        labels = arena_new_of(x->arena, struct member_labels);
        labels->all = val_list_new(x->arena);
        add_once(x->arena, labels->all, m->id);
        map_put(x->labels, arena_strdup(x->arena, m->id), labels);
    }
    if (labels->observation != x->observations && !(val_len(labels->newest) == 1 && names_has(labels->newest, m->label)))
        labels->newest = val_list_new(x->arena);
    labels->observation = x->observations;
    add_once(x->arena, labels->all, m->label);
    if (m->alias)
        add_once(x->arena, labels->all, m->alias);
    add_once(x->arena, labels->newest, m->label);
}

static void add_all(struct arena *a, struct val *list, const struct val *names) {
    for (size_t i = 0; i < val_len(names); i++)
        add_once(a, list, val_cstr(val_at(names, i)));
}

static void update(struct exec *x) {
    struct arena *a = x->arena;
    const struct site *site = x->spec->ld->site;
    struct val *all = val_list_new(a), *newest = val_list_new(a);
    for (size_t i = 0; i < val_len(x->run->attested); i++) {
        const char *name = val_cstr(val_at(x->run->attested, i));
        bool is_member = false;
        if (!name)
            continue;
        add_once(a, all, name);
        for (struct map_iter it = map_iter(x->labels); map_next(&it);) {
            const struct member_labels *labels = it.value;
            if (!names_has(labels->all, name))
                continue;
            is_member = true;
            add_all(a, all, labels->all);
            add_all(a, newest, labels->newest);
        }
        if (!is_member || (site && site_node(site, name)))
            add_once(a, newest, name);
    }
    x->attested = all;
    x->ev.run = val_map_with(a, x->ev.run, "attested", newest);
}

void attested_follow(struct exec *x, const struct event *e) {
    x->labels = x->labels ? x->labels : map_new(x->arena);
    if (e->type == EV_OBSERVED) {
        const char *name = val_get_str(e->data, "part", "");
        const struct part *part = runbook_part(x->run->rb, name);
        x->observations++;
        attest_each_member(family_get(x->spec->ld->lib, part && part->probe ? part->probe->family : name, NULL),
                           val_get(e->data, "value"), note_label, x);
    } else if (e->type != EV_RUN_STARTED && e->type != EV_ANSWERED && e->type != EV_RESUMED) {
        return;
    }
    if (val_len(x->run->attested))
        update(x);
    if (e->type != EV_OBSERVED && x->run->discarded)
        x->ev.run = val_map_with(x->arena, x->ev.run, "discarded", x->run->discarded);
}
