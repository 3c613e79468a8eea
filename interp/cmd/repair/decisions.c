#include "cmd/repair/repair.h"

#include "lua/library/family.h"
#include "plan/attest.h"
#include "runbook/site/clusters.h"
#include "session/prepare/prepare.h"

#include <string.h>

/* A member that has rejoined has new data. A decision about its old data must not cover a second failure. */

/* The label of a machine outside the site depends on what a look can read of it, but its address stays. */
static bool is_same_machine(const struct repair *r, const char *x, const char *y) {
    const char *of_x = map_get(r->addresses, x), *of_y = map_get(r->addresses, y);
    return attest_same_name(of_x ? of_x : x, of_y ? of_y : y);
}

struct address_search {
    struct repair *repair;
    const struct site *site;
};

static void note_address(void *ud, const struct member_names *m) {
    const struct address_search *search = ud;
    struct repair *r = search->repair;
    if (!m->alias || site_node(search->site, m->label) || map_get(r->addresses, m->label))
        return;
    map_put(r->addresses, arena_strdup(r->arena, m->label), arena_strdup(r->arena, m->alias));
    map_put(r->addresses, arena_strdup(r->arena, m->id), arena_strdup(r->arena, m->alias));
}

void decision_add(struct repair *r, struct decision d, const char *used_in) {
    d.member = arena_strdup(r->arena, d.member);
    d.left = map_new(r->arena);
    d.rejoined = map_new(r->arena);
    if (used_in)
        map_put(d.left, used_in, r);
    *arena_push(r->arena, r->decisions, r->ndecisions, r->capdecisions) = d;
}

const struct val *decisions_machine_layers(const struct repair *r, const char *member) {
    const struct site *site = r->app->site;
    struct val *layers = val_map_new(r->arena);
    for (size_t i = 0; site && i < site->nclusters; i++)
        if (site->clusters[i].is_solo && names_has(site->clusters[i].members, member))
            val_map_set(r->arena, layers, site->clusters[i].name, val_null());
    return layers;
}

bool decisions_discard_machine(struct repair *r, struct decision d) {
    const struct val *layers = decisions_machine_layers(r, d.member);
    for (size_t i = 0; i < val_len(layers); i++) {
        d.layer = layers->map.pairs[i].key;
        d.is_discard = d.needs_attestation = true;
        decision_add(r, d, NULL);
    }
    return val_len(layers) > 0;
}

bool decisions_have_attested(const struct repair *r, const char *member) {
    for (const struct decision *d = r->decisions; d < r->decisions + r->ndecisions; d++)
        if (!d->is_discard && !d->is_reminder && !map_count(d->rejoined) && is_same_machine(r, d->member, member))
            return true;
    return false;
}

bool decisions_resolve(struct repair *r, struct app *c, const struct diagnosis *d) {
    struct runbook all = {.parts = arena_array(c->arena, struct part, d->seen.n + 1)};
    for (const struct seen *s = d->seen.parts; s < d->seen.parts + d->seen.n; s++)
        if (s->val)
            all.parts[all.nparts++] = s->part;
    struct app typed = *c;
    typed.opt = r->app->opt;
    const struct val *labels = attest_labels(&typed, &all, d->seen.state);
    for (size_t i = 0; i < val_len(labels); i++) {
        const struct val_pair *p = &labels->map.pairs[i];
        const bool is_for_untried = p->val->integer > 1;
        const char *word = arena_printf(r->arena, "%s%s", p->key, is_for_untried ? attest_untried_mark : "");
        decision_add(r, (struct decision){.word = word, .member = p->key, .is_for_untried = is_for_untried}, NULL);
    }
    return labels && discard_given(&typed);
}

/* drawing: see ui/html/README.md. */
static bool works_in(const struct repair *r, const struct val *drawing, const char *member) {
    const struct val *groups = val_get(drawing, "groups");
    const struct val *const lists[] = {val_get(drawing, "members"), val_get(drawing, "workers")};
    for (size_t i = 0; i < val_len(groups); i++)
        if (works_in(r, val_at(groups, i), member))
            return true;
    for (size_t k = 0; k < sizeof lists / sizeof(void *); k++)
        for (size_t i = 0; i < val_len(lists[k]); i++) {
            const struct val_pair *p = val_is(lists[k], VAL_MAP) ? &lists[k]->map.pairs[i] : NULL;
            const struct val *m = p ? p->val : val_at(lists[k], i);
            const char *state = val_get_str(m, "state", "");
            const bool works = !strcmp(state, "up") || !strcmp(state, "leader");
            if (works && is_same_machine(r, val_get_str(m, "name", p ? p->key : ""), member))
                return true;
        }
    return false;
}

static void note_members(struct repair *r, const struct val *parts) {
    for (size_t i = 0; i < r->ndecisions; i++)
        for (size_t k = 0; k < val_len(parts); k++) {
            struct decision *d = &r->decisions[i];
            const struct val *part = val_at(parts, k), *drawing = val_get(part, "drawing");
            const char *layer = val_get_str(part, "layer", "");
            if (d->layer && strcmp(d->layer, layer) != 0)
                continue;
            /* Without a drawing, quorate cannot see a rejoin. The decision then ends with its first use. */
            if (drawing && (!works_in(r, drawing, d->member) || val_get_bool(drawing, "split", false)))
                map_put(d->left, layer, r);
            else if (map_get(d->left, layer))
                map_put(d->rejoined, layer, r);
        }
}

const struct val *decisions_missing(const struct repair *r, const char *layer) {
    struct val *names = val_list_new(r->arena);
    for (size_t i = 0; i < r->ndecisions; i++) {
        const struct decision *d = &r->decisions[i];
        if (d->word && !d->is_discard && map_get(d->left, layer) && !map_get(d->rejoined, layer))
            val_list_add(r->arena, names, val_str(r->arena, d->member));
    }
    return names;
}

const struct val *decisions_discarded(const struct repair *r, const char *layer) {
    struct val *names = val_list_new(r->arena);
    for (const struct decision *d = r->decisions; d < r->decisions + r->ndecisions; d++)
        if (d->is_discard && (!d->layer || !strcmp(d->layer, layer)) && !map_get(d->rejoined, layer))
            val_list_add(r->arena, names, val_str(r->arena, d->member));
    return names;
}

void decisions_update(struct repair *r, struct app *c, struct diagnosis *d) {
    struct address_search search = {r, c->site};
    for (const struct seen *s = d->seen.parts; s < d->seen.parts + d->seen.n; s++)
        attest_each_member(family_get(c->lib, s->part.probe->family, NULL), s->val, note_address, &search);
    if (r->ndecisions)
        note_members(r, val_get(follow_describe(c, d, true), "parts"));
    const char *layer = d->first && d->first->fault ? d->first->layer : NULL;
    d->attested = layer ? decisions_missing(r, layer) : NULL;
    d->discarded = layer && !d->first->is_accepted ? decisions_discarded(r, layer) : NULL;
    if (val_len(d->attested) || val_len(d->discarded))
        diagnosis_judge(c, d, true);
}

static bool answers(const struct repair *r, const struct decision *d, const char *layer, const struct question *q) {
    const char *member = d->is_discard ? q->discard : q->attest;
    if (d->is_reminder || !member || !is_same_machine(r, member, d->member) || (d->layer && strcmp(d->layer, layer) != 0))
        return false;
    const bool is_other_question = q->disk || (d->allows_return && !q->allows_return) || map_count(d->rejoined);
    if (d->is_typed && is_other_question) /* the person is here, and can answer it */
        return false;
    return !map_get(d->rejoined, layer) && (!q->is_untried || d->is_for_untried);
}

const struct decision *decision_use(struct repair *r, const char *layer, const struct question *q, const struct val *attested) {
    for (size_t i = 0; i < r->ndecisions; i++)
        if (answers(r, &r->decisions[i], layer, q) && (!r->decisions[i].needs_attestation || val_get(attested, q->discard))) {
            map_put(r->decisions[i].left, layer, r);
            r->decisions[i].is_spent = false;
            r->decisions[i].used_in = val_len(r->runs) + 1;
            return &r->decisions[i];
        }
    return NULL;
}
