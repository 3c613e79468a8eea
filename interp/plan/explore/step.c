#include "plan/explore/step.h"

#include "runbook/site/clusters.h"

#include <assert.h>
#include <string.h>

/* ---- choices ---- */

unsigned machine_choose(struct machine *m, unsigned n) {
    assert(n > 0);
    if (n == 1)
        return 0;
    if (m->pos == max_choices) {
        m->limit = "64 unknown conditions at once";
        return 0;
    }
    if (m->pos == m->nchoices) {
        m->choice[m->nchoices] = 0;
        m->of[m->nchoices++] = n;
    }
    assert(m->of[m->pos] == n); /* a repeated transition must call machine_choose in the same order */
    return m->choice[m->pos++];
}

bool machine_next(struct machine *m) {
    m->pos = 0;
    while (m->nchoices) {
        if (++m->choice[m->nchoices - 1] < m->of[m->nchoices - 1])
            return true;
        m->nchoices--;
    }
    return false;
}

enum outcome machine_end(const struct item *it, enum outcome end) {
    const struct step *st = it->fan->step;
    const struct fan *f = it->fan;
    const bool more = after_attempt(it, OUT_FAILED, NULL) != AFTER_OVER || (st->try_each && it->index < f->count) ||
                      (item_has_alternatives(f->owner) && f + 1 < f->list + f->nlist);
    return end == OUT_FAILED && (st->continue_on_failure || more) ? OUT_OK : end;
}

void machine_note(struct machine *m, const char *step, const char *how, const char *outcome, enum outcome end) {
    if (m->nnotes == max_notes)
        m->nnotes--; /* the new note replaces the last note, because later notes are more important */
    m->notes[m->nnotes++] = (struct note){.step = step, .how = how, .outcome = outcome, .end = end, .after = m->at};
}

void machine_miss(struct machine *m, const struct item *it, const char *how, const char *outcome, enum outcome end, const struct cluster *after) {
    if (!m->tells)
        return;
    *arena_push(m->scratch, m->missed, m->nmissed, m->capmissed) = (struct note){.step = it->path, .how = how, .outcome = outcome, .end = machine_end(it, end), .after = after};
}

/* ---- names ---- */

const char *machine_path(struct machine *m, const char *owner, const struct step *st, const struct val *list, size_t index) {
    struct key k = key_of("path");
    key_add_ptr(&k, owner);
    key_add_ptr(&k, st);
    key_add_ptr(&k, list);
    void **slot = table_slot(m->names, k);
    if (!*slot)
        *slot = st ? (void *)(uintptr_t)path_step(m->arena, owner, st) : path_items(m->arena, owner, list);
    return st ? *slot : ((const char **)*slot)[index];
}

bool machine_reads(const struct machine *m, const struct step *st) {
    return map_get(m->read, st->id) || map_get(m->read, "");
}

/* ---- transitions ---- */

enum { max_moves = 256 };

/* The items that can start or end now. */
struct moves {
    struct item *items[max_moves];
    size_t n;
    bool more;     /* there are more than max_moves items */
    size_t active; /* the number of items that are running or ready to start, including items that must wait for another item */
};

static void find_items(const struct item *owner, struct moves *mv) {
    for (const struct fan *f = owner->fans; f < owner->fans + owner->nfans; f++)
        for (struct item *it = f->items; f->status == FAN_OPEN && it < f->items + f->nitems; it++) {
            if (it->status == ITEM_OVER)
                continue;
            if (it->status == ITEM_INSIDE)
                find_items(it, mv);
            else if (mv->n < max_moves)
                mv->items[mv->n++] = it;
            else
                mv->more = true;
        }
}

/* Whether the item cannot start yet, because a running action changes the same membership. */
static bool held_by_other(const struct moves *mv, const struct item *it) {
    const char *mine = step_membership(it->fan->step);
    for (size_t i = 0; mine && i < mv->n; i++)
        if (mv->items[i] != it && mv->items[i]->status == ITEM_ACTING) {
            const char *other = step_membership(mv->items[i]->fan->step);
            if (other && !strcmp(mine, other))
                return true;
        }
    return false;
}

/* Finds the items that can start or end now. In the search without failures (calm), a wait_for ends only when no other item can start or end. */
static void find_moves(struct machine *m, struct moves *mv) {
    find_items(m->root, mv);
    mv->active = mv->n;
    if (mv->more)
        m->limit = "256 steps at once";
    size_t n = 0, waits = 0;
    struct item *all[max_moves];
    for (size_t i = 0; i < mv->n; i++) {
        struct item *it = mv->items[i];
        if (item_is_ready(it) && held_by_other(mv, it))
            continue;
        waits += it->fan->step->kind == STEP_WAIT;
        all[n++] = it;
    }
    mv->n = 0;
    for (size_t i = 0; i < n; i++)
        if (!m->calm || waits == n || all[i]->fan->step->kind != STEP_WAIT)
            mv->items[mv->n++] = all[i];
}

static void happen(struct machine *m, const struct occurrence *o) {
    m->at = o->to;
    m->events++;
    machine_note(m, o->text, NULL, NULL, OUT_OK);
    m->notes[m->nnotes - 1].event = true;
}

/* Starts or ends one item. First, machine_settle checks the `if` of each step that can start now. So if only one step can start, no event can happen between
 * the check of `if` and the start of the step. A real run probes again before an action if the last probe is old (run/observe/refresh_state.c). */
static void go_on(struct machine *m) {
    struct moves mv = {.n = 0};
    machine_settle(m);
    find_moves(m, &mv);
    if (!mv.n)
        return;
    struct item *it = mv.items[machine_choose(m, (unsigned)mv.n)];
    m->alone = mv.active == 1;
    if (item_is_ready(it)) {
        item_begin(m, it);
        if (it->status == ITEM_ACTING && m->alone)
            item_finish(m, it);
    } else {
        item_finish(m, it);
    }
    machine_end_groups(m);
}

void machine_look(struct machine *m, const struct cluster *at, int events) {
    m->noccurrences = 0;
    if (!m->calm && events < m->spec->limits.events)
        m->occurrences = cluster_events(m->set, at, &m->noccurrences);
}

bool machine_step(struct machine *m) {
    const unsigned can_go_on = !m->root->inside_over;
    m->nowhere = false;
    m->nmissed = m->capmissed = m->nrefusals = m->caprefusals = 0;
    if (!can_go_on && !m->noccurrences)
        return false;
    const unsigned k = machine_choose(m, can_go_on + (unsigned)m->noccurrences);
    if (k >= can_go_on)
        happen(m, &m->occurrences[k - can_go_on]);
    else
        go_on(m);
    return true;
}

void machine_start(struct machine *m) {
    m->root = arena_new_of(m->scratch, struct item);
    *m->root = (struct item){.path = "", .rb = m->spec->rb, .inputs = m->inputs, .runbook_vars = m->vars};
    item_enter(&(struct agenda){.arena = m->scratch}, m->root);
}

/* ---- setup: finds the steps whose results are read by expressions ---- */

static void read_see(void *ud, const struct expr *e) {
    struct map *read = ud;
    for (size_t i = 0; e && i < e->nrefs; i++)
        if (!strcmp(e->refs[i].names[0], "steps")) {
            if (e->refs[i].n > 1)
                map_put(read, e->refs[i].names[1], read);
            else
                map_put(read, "", read); /* an expression with steps[…] can read all steps */
        }
}

static void read_step(struct map *read, const struct step *st) {
    const struct tmpl *tmpls[] = {st->vars,    st->with,    st->argv, st->for_each,
                                  st->timeout, st->every, st->context, st->change ? st->change->with : NULL};
    for (size_t i = 0; i < sizeof tmpls / sizeof *tmpls; i++)
        tmpl_each(tmpls[i], read_see, read);
    for (size_t i = 0; i < st->neffects; i++)
        tmpl_each(st->effects[i].value, read_see, read);
    for (size_t i = 0; i < st->noutputs; i++)
        tmpl_each(st->outputs[i].value, read_see, read);
    read_see(read, st->cond);
    read_see(read, st->unless);
    preconditions_each(st, read_see, read);
    read_see(read, st->verify);
    read_see(read, st->wait);
}

static void read_runbook(struct map *read, struct map *done, const struct runbook *rb) {
    if (map_get(done, rb->digest))
        return;
    map_put(done, rb->digest, done);
    for (size_t i = 0; i < rb->nall; i++) {
        read_step(read, rb->all[i]);
        if (rb->all[i]->sub)
            read_runbook(read, done, rb->all[i]->sub);
    }
    for (size_t i = 0; i < rb->npost; i++)
        read_see(read, rb->post[i].expr);
}

void machine_init(struct machine *m, const struct explore_spec *spec, struct cluster_set *set, struct arena *a, struct err *err) {
    *m = (struct machine){.spec = spec, .arena = a, .set = set, .memo = table_new(), .names = table_new(), .read = map_new(a),
                          .inputs = bind_inputs(spec->bind),
                          .left_out = map_new(a), .err = err};
    read_runbook(m->read, map_new(a), spec->rb);
}

void machine_done(struct machine *m) {
    table_free(m->memo);
    table_free(m->names);
}
