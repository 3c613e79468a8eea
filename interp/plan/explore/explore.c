#include "plan/explore/explore_priv.h"

#include "plan/explore/sample.h"

#include <stdlib.h>
#include <string.h>

/* These limits do not depend on the speed of the machine, so the result is the same on all machines. */
static const size_t default_states = 200000, default_bytes = (size_t)512 << 20, transitions_per_state = 20;
static const int64_t default_ms = 10000;
/* The factor that converts work (sandbox_work) to time. The factor was measured with two plans on one core of an AMD EPYC. One plan was for a cluster of 100
 * workers, and the other plan had 14 commands that can run in any order. */
static const uint64_t bytes_per_ms = 600000;
/* Copying the tree of steps is this many times faster than the same amount of work in Lua. The factor was measured with a chain of 1,500 commands, and with 9
 * commands that can run in any order. */
static const uint64_t copy_speedup = 3;

/* ---- states ---- */

static struct key node_key(const struct machine *m) {
    struct key k = key_of("node");
    key_add_ptr(&k, m->at);
    key_add(&k, (uint64_t)m->events);
    progress_key(&k, m->root);
    return k;
}

static uint32_t record_add(struct search *s, uint32_t parent, const struct machine *m) {
    struct record *r = mem_push(s->records, s->n, s->cap);
    *r = (struct record){.parent = parent, .nnotes = (uint32_t)m->nnotes, .at = m->at};
    if (m->nnotes) {
        struct note *notes = arena_array(s->set->arena, struct note, m->nnotes);
        memcpy(notes, m->notes, m->nnotes * sizeof *notes);
        r->notes = notes;
    }
    return (uint32_t)s->n - 1;
}

static void level_add(struct level *l, const struct machine *m, uint32_t record) {
    *mem_push(l->nodes, l->n, l->cap) = (struct node){.root = progress_copy(l->arena, m->root), .at = m->at, .record = record, .events = m->events};
}

static void level_free(struct level *l) {
    arena_free(l->arena);
    free(l->nodes);
    *l = (struct level){0};
}

/* ---- one state ---- */

/* Records the rules that the transition has broken. Returns whether the operator has accepted the risk of all these rules. If the risk of a broken rule is not
 * accepted, the search does not continue from the new state. */
static bool judge(struct search *s, const struct cluster *from, uint32_t parent) {
    const struct machine *m = &s->machine;
    size_t n;
    const struct breach *b = cluster_judge(s->set, from, m->at, m->nnotes && m->notes[m->nnotes - 1].event ? "event" : "step", &n);
    bool go_on = true;
    for (size_t i = 0; i < n; i++) {
        tell_breach(s, &b[i], parent, m->notes, m->nnotes, from, m->at, false);
        go_on &= rule_is_accepted(s->spec->accepted, b[i].rule);
    }
    return go_on;
}

/* Records the failures and the broken rules of a transition. Adds the new state to the search, unless the search has reached this state before. */
static void arrived(struct search *s, const struct node *from) {
    struct machine *m = &s->machine;
    if (m->tells) {
        tell_fails(s, m->missed, m->nmissed);
        tell_fails(s, m->notes, m->nnotes);
    }
    for (const struct refusal *r = m->refusals; m->nrefusals && r < m->refusals + m->nrefusals; r++)
        tell_breach(s, &r->breach, from->record, &r->note, 1, r->note.after, r->note.after, false);
    if (m->nowhere || (!m->calm && !judge(s, from->at, from->record)))
        return;
    void **slot = table_slot(s->seen, node_key(m));
    if (*slot)
        return;
    *slot = s;
    level_add(m->at == from->at ? &s->same : &s->next, m, record_add(s, from->record, m));
}

/* Handles a state in which no step can start or end. After a run without failures and events, each `finally` rule that held at the start must
 * still hold. */
static void ended(struct search *s, const struct node *at) {
    s->out->ends++;
    if (!s->machine.calm)
        return;
    size_t n, nbefore;
    const struct breach *b = cluster_finally(s->set, at->at, &n);
    const struct cluster *start = s->records[0].at;
    const struct breach *before = cluster_finally(s->set, start, &nbefore);
    for (size_t i = 0; i < n; i++) {
        bool was = false;
        for (size_t k = 0; k < nbefore; k++)
            was |= before[k].rule == b[i].rule;
        if (!was)
            tell_breach(s, &b[i], at->record, NULL, 0, start, at->at, true);
    }
}

static uint64_t work_done(const struct search *s) {
    return s->copied / copy_speedup + sandbox_work(s->spec->ld->sandbox) - s->work;
}

static size_t bytes_kept(const struct search *s) {
    const size_t used = sandbox_used(s->spec->ld->sandbox);
    return (used > s->used ? used - s->used : 0) + arena_used(s->set->arena) + arena_used(s->now.arena) + arena_used(s->same.arena) +
           arena_used(s->next.arena) + s->cap * sizeof *s->records;
}

/* Returns the divisor for the time limit and the memory limit. The first search, without failures and events (calm), gets only a quarter
 * of each limit. */
static size_t share(const struct search *s) {
    return s->machine.calm ? 4 : 1;
}

static bool over_memory(const struct search *s) {
    const size_t most = s->spec->limits.max_bytes / share(s);
    if (bytes_kept(s) <= most)
        return false;
    sandbox_collect(s->spec->ld->sandbox);
    return bytes_kept(s) > most / 4 * 3; /* stop above 3/4 of the limit. Otherwise each new state would cause a garbage collection */
}

static bool over_limit(struct search *s) {
    const struct explore_limits *l = &s->spec->limits;
    if (s->out->limit)
        return true;
    if (s->n >= l->max_states)
        s->out->limit = arena_printf(s->arena, "%zu states", l->max_states);
    else if (work_done(s) / bytes_per_ms >= (uint64_t)l->max_ms / share(s))
        s->out->limit = arena_printf(s->arena, "%g s", (double)l->max_ms / 1000);
    else if (over_memory(s))
        s->out->limit = arena_printf(s->arena, "%zu MiB of memory", l->max_bytes >> 20);
    else if (s->transitions > (l->max_states + 50) * transitions_per_state)
        s->out->limit = arena_printf(s->arena, "%zu transitions", s->transitions);
    return s->out->limit != NULL;
}

static bool is_over(void *search) {
    return over_limit(search);
}

static void note_error(struct search *s, const struct node *from) {
    if (s->err->nerrors && !s->error_path)
        s->error_path = tell_path(s, from->record, s->machine.notes, s->machine.nnotes);
}

static void expand(struct search *s, const struct node *from) {
    struct machine *m = &s->machine;
    bool moved = false;
    m->nchoices = m->pos = m->nnotes = 0;
    m->tells = s->spec->fails && s->out->nfails < max_fails;
    machine_look(m, from->at, from->events);
    note_error(s, from);
    do {
        m->root = progress_copy(m->scratch, from->root);
        m->at = from->at;
        m->events = from->events;
        m->nnotes = 0;
        if (machine_step(m) && !s->err->nerrors) {
            moved |= !(m->nnotes && m->notes[m->nnotes - 1].event);
            arrived(s, from);
        }
        note_error(s, from);
        s->copied += arena_used(m->scratch);
        s->transitions++;
        arena_clear(m->scratch);
    } while (!s->err->nerrors && !over_limit(s) && machine_next(m));
    if (!moved)
        ended(s, from);
}

/* ---- the search ---- */

static void first_state(struct search *s) {
    struct machine *m = &s->machine;
    m->at = s->start;
    m->events = 0;
    m->nnotes = 0;
    machine_start(m);
    *table_slot(s->seen, node_key(m)) = s;
    level_add(&s->now, m, record_add(s, 0, m));
    arena_clear(m->scratch);
}

static void search_free(struct search *s) {
    level_free(&s->now);
    level_free(&s->same);
    level_free(&s->next);
    arena_free(s->machine.scratch);
    s->machine.scratch = NULL;
    table_free(s->seen);
    s->seen = NULL;
}

static void search(struct search *s, bool calm) {
    s->machine.calm = calm;
    s->seen = table_new();
    s->n = 0;
    s->transitions = 0;
    s->out->ends = 0;
    s->machine.scratch = arena_new();
    s->now.arena = arena_new();
    s->same.arena = arena_new();
    s->next.arena = arena_new();
    first_state(s);
    while (s->now.n && !s->err->nerrors && !s->out->limit) {
        for (size_t i = 0; i < s->now.n && !s->err->nerrors && !over_limit(s); i++)
            expand(s, &s->now.nodes[i]);
        struct level *nearest = s->same.n ? &s->same : &s->next;
        const struct level empty = {.arena = arena_new()};
        level_free(&s->now);
        s->now = *nearest;
        *nearest = empty;
    }
    search_free(s);
}

/* Puts `finally` rules last, because a broken `finally` rule is often only a consequence of another broken rule. */
static const struct explore_breach *by_weight(struct arena *a, const struct explore_breach *all, size_t n) {
    struct explore_breach *sorted = arena_array(a, struct explore_breach, n + 1);
    size_t k = 0;
    for (int finally = 0; finally < 2; finally++)
        for (size_t i = 0; i < n; i++)
            if (all[i].finally == (finally == 1))
                sorted[k++] = all[i];
    return sorted;
}

static void result(struct search *s) {
    struct explored *out = s->out;
    out->states = s->n;
    out->breaches = by_weight(s->arena, s->breaches, out->nbreaches);
    out->clusters = s->set->n;
    out->nrules = s->set->nrules;
    out->bounded = s->machine.bounded;
    if (!out->limit)
        out->limit = s->machine.limit;
    if (!out->limit && s->set->unjudged)
        out->limit = arena_printf(s->arena, "the known facts (%s)", s->set->unjudged);
    out->safe = true;
    for (size_t i = 0; i < out->nbreaches; i++)
        out->safe &= out->breaches[i].accepted;
    const char **names = arena_array(s->arena, const char *, map_count(s->machine.left_out) + 1);
    for (struct map_iter it = map_iter(s->machine.left_out); map_next(&it);)
        names[out->nleft_out++] = arena_strdup(s->arena, it.key);
    out->left_out = names;
}

/* ---- events that differ only in a name ---- */

/* Whether this runbook and all runbooks that it uses are shipped and unchanged. Any other runbook can treat nodes differently because of their names, so
 * the search must try all events. */
static bool is_shipped(struct search *s, const struct runbook *rb) {
    struct files *files = s->spec->ld->files;
    const char *file = arena_printf(s->set->arena, "runbooks/%s.yaml", rb->name);
    const struct source *src = files_is_embedded(files, file) ? files_read(files, file, err_new(s->set->arena)) : NULL;
    bool all = src && !strcmp(src->text, rb->src->text);
    for (size_t i = 0; all && i < rb->nall; i++)
        all = !rb->all[i]->sub || is_shipped(s, rb->all[i]->sub);
    return all;
}

static void use_texts(struct search *s, const struct runbook *rb) {
    alike_use_text(s->set->alike, rb->src->text);
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub)
            use_texts(s, rb->all[i]->sub);
}

static void find_alike(struct search *s) {
    const struct explore_spec *spec = s->spec;
    if (spec->each || sandbox_is_foreign(spec->ld->sandbox) || !is_shipped(s, spec->rb))
        return;
    s->set->alike = alike_new(s->set->arena);
    use_texts(s, spec->rb);
    alike_use(s->set->alike, val_get(spec->run, "attested"));
}

static void search_all(void *ud) {
    struct search *s = ud;
    find_alike(s);
    const struct sample sample = sample_take(s->set->arena, s->spec, s->set->alike != NULL, s->err);
    s->machine.inputs = sample.inputs;
    s->machine.vars = sample.vars;
    if (s->set->alike) {
        alike_use(s->set->alike, sample.inputs);
        alike_use(s->set->alike, sample.vars);
    }
    s->start = cluster_intern(s->set, sample.state);
    s->start = cluster_attested(s->set, s->start, names_as_set(s->arena, val_get(s->spec->run, "attested")));
    search(s, true);
    const char *limit = s->out->limit;
    s->out->limit = NULL;
    s->machine.bounded = false;
    if (!s->err->nerrors)
        search(s, false);
    if (!s->out->limit)
        s->out->limit = limit;
    if (!s->err->nerrors)
        (void)cluster_set_check(s->set);
}

const char explore_no_memory[] = "the memory of this machine";

/* Ends a search that has run out of memory. Frees the states, because the rest of the program needs the memory. Keeps the list of broken rules. */
static void without_memory(struct search *s) {
    search_free(s);
    s->out->limit = explore_no_memory;
    s->out->nfails = 0;
}

/* Copies the errors in errs to err. Returns true if errs has no errors. path: the steps and events that led to the first error, as text. */
static bool told(const struct err *errs, const char *path, struct err *err) {
    for (const struct diag *d = errs->first; d; d = d->next)
        if (d->severity == SEV_ERROR) {
            struct diag *copy = err_add(err, d->mark, d->code, "%s", d->message);
            for (size_t i = 0; i < d->nnotes; i++)
                diag_note(err, copy, "%s", d->notes[i]);
            diag_note(err, copy, "while quorate explored what can happen%s%s", path && *path ? " after this: " : "", path ? path : "");
        }
    return !errs->nerrors;
}

bool explore(struct arena *a, const struct explore_spec *given, struct explored **ret, struct err *err) {
    struct explore_spec spec = *given;
    struct explore_limits *l = &spec.limits;
    struct sandbox *sandbox = spec.ld->sandbox;
    struct cluster_set *set;
    *l = (struct explore_limits){.events = l->events ? l->events < 0 ? 0 : l->events : 1,
                                 .max_states = l->max_states ? l->max_states : default_states,
                                 .max_ms = l->max_ms ? l->max_ms : default_ms,
                                 .max_bytes = l->max_bytes ? l->max_bytes : default_bytes};
    if (!cluster_set_new(sandbox, spec.ld->lib, spec.state, err, &set))
        return false;
    struct err *errs = err_new(err->arena);
    set->err = errs;
    struct search s = {.spec = &spec, .arena = a, .set = set, .out = arena_new_of(a, struct explored), .failed = map_new(a), .err = errs,
                       .work = sandbox_work(sandbox), .used = sandbox_used(sandbox)};
    s.out->events = l->events;
    set->is_over = is_over;
    set->search = &s;
    sandbox_many_states(sandbox);
    machine_init(&s.machine, &spec, set, set->arena, errs);
    const bool whole = sandbox_try(sandbox, search_all, &s);
    if (!whole)
        without_memory(&s);
    set->is_over = NULL;
    sandbox_few_states(sandbox);
    machine_done(&s.machine);
    free(s.records);
    const bool ok = told(errs, s.error_path, err);
    if (ok)
        result(&s);
    if (ok && whole) {
        s.out->own = set;
    } else {
        cluster_set_free(set);
        sandbox_collect(sandbox);
    }
    *ret = ok ? s.out : NULL;
    return ok;
}

void explored_free(struct explored *e) {
    if (e)
        cluster_set_free(e->own);
}
