#include "runbook/parts.h"

#include <string.h>

static void part_add(const struct runbook *rb, const char *name, struct map *set) {
    const struct part *p = name ? runbook_part(rb, name) : NULL;
    if (p)
        map_put(set, p->name, (void *)(uintptr_t)p);
}

void parts_of_expr(struct loader *ld, const struct runbook *rb, const struct expr *e, struct map *set) {
    for (size_t i = 0; e && i < e->nrefs; i++) {
        const struct expr_ref *r = &e->refs[i];
        if (!strcmp(r->names[0], "state")) {
            if (r->n < 2)
                parts_all(rb, set);
            else
                part_add(rb, r->names[1], set);
            continue;
        }
        const struct val *needs = capability_needs(ld, r);
        for (size_t k = 0; k < val_len(needs); k++)
            part_add(rb, val_cstr(val_at(needs, k)), set);
    }
}

void parts_of_changes(const struct runbook *rb, const struct def *d, struct map *set) {
    const struct val *changes = d ? val_get(d->decl, "changes") : NULL;
    for (size_t i = 0; i < val_len(changes); i++)
        part_add(rb, val_cstr(val_at(changes, i)), set);
}

void parts_of_effects(const struct runbook *rb, const struct step *st, struct map *set) {
    for (size_t i = 0; i < st->neffects; i++) {
        char name[64];
        size_t n = strcspn(st->effects[i].path, ".");
        if (n >= sizeof name)
            continue;
        memcpy(name, st->effects[i].path, n);
        name[n] = 0;
        part_add(rb, name, set);
    }
}

void parts_all(const struct runbook *rb, struct map *set) {
    for (size_t i = 0; i < rb->nparts; i++)
        map_put(set, rb->parts[i].name, &rb->parts[i]);
}
