#include "plan/explore/explore_priv.h"

#include <string.h>

/* ---- the path to a state, as lines of text ---- */

struct lines {
    struct arena *arena;
    const char **list;
    size_t n, cap;
    struct buf well; /* steps that have succeeded since the last line */
    size_t nwell;
};

static void line(struct lines *l, const char *text) {
    *arena_push(l->arena, l->list, l->n, l->cap) = text;
}

static void well_over(struct lines *l) {
    if (l->nwell)
        line(l, arena_printf(l->arena, "%s succeed%s", l->well.data, l->nwell == 1 ? "s" : ""));
    buf_clear(&l->well);
    l->nwell = 0;
}

static void note_line(struct lines *l, const struct note *n) {
    if (!n->event && !n->how) {
        buf_printf(&l->well, "%s%s", l->nwell++ ? ", " : "", n->step);
        return;
    }
    well_over(l);
    line(l, n->event ? n->step : arena_printf(l->arena, "%s %s", n->step, n->how));
}

/* Adds the lines for the path to the state `at`, and for the notes in `last`. Returns how often the cluster changes on the path to the state. */
static size_t path_lines(const struct search *s, uint32_t at, const struct note *last, size_t nlast, struct lines *l) {
    size_t depth = 0;
    for (uint32_t r = at; r; r = s->records[r].parent)
        depth++;
    uint32_t *way = arena_array(l->arena, uint32_t, depth + 1);
    size_t changes = 0;
    for (uint32_t r = at, i = (uint32_t)depth; i > 0; r = s->records[r].parent) {
        way[--i] = r;
        changes += s->records[r].at != s->records[s->records[r].parent].at;
    }
    for (size_t k = 0; k < s->records[0].nnotes; k++)
        note_line(l, &s->records[0].notes[k]);
    for (size_t i = 0; i < depth; i++)
        for (size_t k = 0; k < s->records[way[i]].nnotes; k++)
            note_line(l, &s->records[way[i]].notes[k]);
    well_over(l);
    for (size_t k = 0; k < nlast; k++)
        note_line(l, &last[k]);
    well_over(l);
    buf_done(&l->well);
    return changes;
}

const char *tell_path(const struct search *s, uint32_t at, const struct note *last, size_t nlast) {
    struct lines l = {.arena = s->arena, .well = BUF_INIT};
    struct buf b = BUF_INIT;
    (void)path_lines(s, at, last, nlast, &l);
    for (size_t i = 0; i < l.n; i++)
        buf_printf(&b, "%s%s", i ? ", then " : "", l.list[i]);
    const char *text = l.n ? arena_strdup(s->arena, b.data) : "";
    buf_done(&b);
    return text;
}

void tell_breach(struct search *s, const struct breach *b, uint32_t parent, const struct note *last, size_t nlast,
                 const struct cluster *from, const struct cluster *to, bool finally) {
    struct explored *out = s->out;
    for (size_t i = 0; i < out->nbreaches; i++)
        if (s->breaches[i].rule == b->rule && s->breaches[i].finally == finally)
            return; /* the search is breadth-first, so the recorded path is the shortest */
    struct lines l = {.arena = s->arena, .well = BUF_INIT};
    const size_t changes = path_lines(s, parent, last, nlast, &l);
    struct explore_breach *to_fill = arena_push(s->arena, s->breaches, out->nbreaches, s->cap_breaches);
    *to_fill = (struct explore_breach){.rule = b->rule, .message = arena_strdup(s->arena, b->message), .path = l.list, .npath = l.n,
                                       .length = changes + !finally,
                                       .step = nlast ? arena_strdup(s->arena, last[nlast - 1].step) : NULL,
                                       .before = arena_strdup(s->arena, cluster_picture(s->set, from)),
                                       .after = arena_strdup(s->arena, cluster_picture(s->set, to)), .finally = finally,
                                       .is_objection = !finally && from == to,
                                       .from = from->model, .to = to->model, .accepted = rule_is_accepted(s->spec->accepted, b->rule)};
}

const struct explore_breach *explored_objection(const struct explored *e) {
    for (size_t i = 0; e && i < e->nbreaches; i++)
        if (e->breaches[i].is_objection && !e->breaches[i].accepted)
            return &e->breaches[i];
    return NULL;
}

/* ---- failures, and the state after them ---- */

void tell_fails(struct search *s, const struct note *notes, size_t n) {
    struct explored *out = s->out;
    for (size_t i = 0; i < n && out->nfails < max_fails; i++) {
        const struct note *note = &notes[i];
        if (!note->outcome || note->end == OUT_OK)
            continue;
        const char *key = arena_printf(s->machine.scratch, "%s#%s#%s", note->step, note->outcome, note->how);
        if (map_get(s->failed, key))
            continue;
        map_put(s->failed, key, s);
        *arena_push(s->arena, out->fails, out->nfails, s->cap_fails) = (struct explore_fail){.step = arena_strdup(s->arena, note->step),
                                                          .how = arena_strdup(s->arena, note->how),
                                                          .outcome = note->outcome,
                                                          .picture = arena_strdup(s->arena, cluster_picture(s->set, note->after)),
                                                          .after = note->after->model};
    }
}
