#include "plan/record/record.h"

#include "plan/saved.h"
#include "runbook/command.h"
#include "steps/rules.h"
#include "value/redacted.h"

#include <string.h>

/* ---- two values ---- */

static bool has_unknown_item(const struct val *list) {
    bool found = false;
    for (size_t i = 0; !found && i < val_len(list); i++)
        found = val_unknown_provider(val_at(list, i)) != NULL;
    return found;
}

bool record_covers(struct arena *a, const struct val *then, const struct val *now) {
    if (val_unknown_provider(then) || (val_is_null(then) && val_is_null(now)))
        return true;
    if (!then || !now || val_equal(then, now))
        return then && now;
    if (then->secret || now->secret || then->kind != now->kind || (then->kind != VAL_LIST && then->kind != VAL_MAP))
        return val_equal(record_value(a, then), record_value(a, now));
    if (val_len(then) != val_len(now)) /* an unknown word of a command can become several words. `values` covers the others */
        return then->kind == VAL_LIST && has_unknown_item(then);
    for (size_t i = 0; i < val_len(then); i++)
        if (then->kind == VAL_LIST ? !record_covers(a, val_at(then, i), val_at(now, i))
                                   : !record_covers(a, then->map.pairs[i].val, val_get(now, then->map.pairs[i].key)))
            return false;
    return true;
}

/* ---- two entries ---- */

static struct difference differs(enum difference_kind kind, const char *name, const struct val *then, const struct val *now) {
    return (struct difference){.kind = kind, .name = name, .then = then, .now = now};
}

/* Compares the names that both maps have. */
static struct difference compare_common(struct arena *a, enum difference_kind kind, const struct val *then,
                                        const struct val *now) {
    for (size_t i = 0; val_is(then, VAL_MAP) && i < val_len(then); i++) {
        const struct val_pair *p = &then->map.pairs[i];
        if (val_get(now, p->key) && !record_covers(a, p->val, val_get(now, p->key)))
            return differs(kind, p->key, p->val, val_get(now, p->key));
    }
    return (struct difference){0};
}

/* Ignores a new input, because a newer library can add inputs with defaults. A new node, user or folder still counts. */
static struct difference compare_inputs(struct arena *a, const struct val *then, const struct val *now) {
    static const char *const places[] = {"on", "become", "cwd"};
    const bool are_maps = val_is(then, VAL_MAP) && val_is(now, VAL_MAP) && !val_unknown_provider(then);
    if (!are_maps)
        return !then || !now || record_covers(a, then, now) ? (struct difference){0} : differs(DIFFERS_VALUE, NULL, then, now);
    for (size_t i = 0; i < val_len(then) + sizeof places / sizeof *places; i++) {
        const char *name = i < val_len(then) ? then->map.pairs[i].key : places[i - val_len(then)];
        if (!record_covers(a, val_get(then, name), val_get(now, name)))
            return differs(DIFFERS_VALUE, name, val_get(then, name), val_get(now, name));
    }
    return (struct difference){0};
}

static struct difference compare_spares(struct arena *a, const struct val *then, const struct val *now) {
    for (size_t i = 0; then && now && i < val_len(then) + val_len(now); i++) {
        const char *path = (i < val_len(then) ? &then->map.pairs[i] : &now->map.pairs[i - val_len(then)])->key;
        const struct val *old = val_get(then, path), *new = val_get(now, path);
        const struct difference d = old && new ? compare_inputs(a, old, new) : differs(DIFFERS_VALUE, NULL, old, new);
        if (d.kind)
            return differs(d.kind, arena_printf(a, "%s%s'%s'", d.name ? d.name : "", d.name ? " in " : "", path), d.then, d.now);
    }
    return (struct difference){0};
}

static struct difference compare_losses(struct arena *a, const struct val *then, const struct val *now) {
    const struct val *losers = val_get(now, "losers");
    for (size_t i = 0; val_get(then, "losers") && i < val_len(losers); i++)
        if (!names_has(val_get(then, "losers"), val_cstr(val_at(losers, i))))
            return differs(DIFFERS_LOSERS, val_cstr(val_at(losers, i)), NULL, NULL);
    if (val_get(now, "destroys") && val_get(then, "known") && entry_may_run(then) && !val_get(then, "destroys") &&
        !entry_will(then, WILL_ELSE))
        return differs(DIFFERS_LOSERS, NULL, NULL, val_get(now, "destroys"));
    return compare_common(a, DIFFERS_LOSERS, val_get(then, "stock"), val_get(now, "stock"));
}

/* Returns the names of the members that still need an attestation. */
static const struct val *list_unattested(struct arena *a, const struct val *entry, const struct val *attested) {
    const struct val *all = val_get(entry, "attests");
    struct val *names = val_list_new(a);
    for (size_t i = 0; i < val_len(all); i++)
        if (!names_has(attested, all->map.pairs[i].key))
            val_list_add(a, names, val_str(a, all->map.pairs[i].key));
    return names;
}

/* Only the entries of whole plans have a `path`, and these facts. */
static struct difference compare_decisions(struct arena *a, const struct val *then, const struct val *now,
                                           const struct val *attested) {
    const struct val *pairs[][2] = {{val_get(then, "digest"), val_get(now, "digest")},
                                    {val_get(then, "discards"), val_get(now, "discards")},
                                    {list_unattested(a, then, attested), list_unattested(a, now, attested)}};
    static const char *const names[] = {"the SHA-256 of its file", "the list of discards", "the list of attestations"};
    for (size_t i = 0; val_get(then, "path") && val_get(now, "path") && i < sizeof names / sizeof *names; i++)
        if (!record_covers(a, pairs[i][0], pairs[i][1]))
            return differs(DIFFERS_VALUE, names[i], pairs[i][0], pairs[i][1]);
    return (struct difference){0};
}

/* A text that has become empty names no further loss. */
static struct difference compare_questions(struct arena *a, const struct val *then, const struct val *now) {
    struct val *spoken = val_map_new(a);
    for (size_t i = 0; i < val_len(now); i++)
        if (!val_is_null(now->map.pairs[i].val) && !val_equal(now->map.pairs[i].val, val_str(a, "")))
            val_map_set(a, spoken, now->map.pairs[i].key, now->map.pairs[i].val);
    return compare_common(a, DIFFERS_QUESTION, then, spoken);
}

static struct difference compare_contents(struct arena *a, const struct val *then, const struct val *now,
                                          const struct val *attested) {
    struct difference d = compare_inputs(a, val_get(then, "with"), val_get(now, "with"));
    d = d.kind ? d : compare_common(a, DIFFERS_VALUE, val_get(then, "values"), val_get(now, "values"));
    d = d.kind ? d : compare_common(a, DIFFERS_VALUE, val_get(then, "change"), val_get(now, "change"));
    d = d.kind ? d : compare_spares(a, val_get(then, "spare"), val_get(now, "spare"));
    d = d.kind ? d : compare_decisions(a, then, now, attested);
    d = d.kind ? d : compare_losses(a, then, now);
    return d.kind ? d : compare_questions(a, val_get(then, "asks"), val_get(now, "asks"));
}

struct difference entry_compare(struct arena *a, const char *path, const struct val *then, const struct val *now,
                                const struct val *attested) {
    struct difference d = {0};
    const bool is_spare = entry_will(now, WILL_ELSE), are_plans = val_get(then, "path") && val_get(now, "path");
    if (entry_may_run(then) != entry_may_run(now))
        d = differs(entry_may_run(now) ? DIFFERS_NEW : DIFFERS_GONE, NULL, then, now);
    else if (are_plans && entry_will(then, WILL_ELSE) != is_spare)
        d = differs(is_spare ? DIFFERS_GONE : DIFFERS_NEW, NULL, then, now);
    else if (then && now)
        d = compare_contents(a, then, now, attested);
    d.path = path;
    d.is_loss = d.kind && d.kind != DIFFERS_GONE && d.kind != DIFFERS_QUESTION && val_get(now, "destroys");
    return d;
}

/* ---- machines ---- */

/* Adds the machines of an entry as keys. "" stands for a machine that the plan does not know. */
static void add_machines(struct arena *a, const struct val *entry, struct val *to) {
    const struct val *change = val_get(entry, "change");
    const struct val *with = val_get(entry, "with");
    if (!val_is_null(with))
        val_map_set(a, to, val_unknown_provider(with) ? "" : command_node(with) ? command_node(with) : "localhost", val_null());
    for (size_t i = 0; i < val_len(change); i++)
        val_map_set(a, to, val_cstr(change->map.pairs[i].val) ? val_cstr(change->map.pairs[i].val) : "", val_null());
}

/* Returns each use that the lines expect → its machines. The key "" has those of all steps. */
static struct map *index_machines(struct arena *a, const struct val *lines) {
    struct map *index = map_new(a);
    for (size_t i = 0; i < val_len(lines); i++) {
        const struct val *entry = lines->map.pairs[i].val;
        const char *const keys[] = {val_get(entry, "step") ? path_use(a, lines->map.pairs[i].key) : NULL, ""};
        for (size_t k = 0; k < 2 && keys[0] && (val_get(entry, "with") || val_get(entry, "change")); k++) {
            if (!map_get(index, keys[k]))
                map_put(index, keys[k], val_map_new(a));
            add_machines(a, entry, map_get(index, keys[k]));
        }
    }
    return index;
}

static const char *find_other_machine(struct arena *a, const struct val *named, const struct val *now) {
    struct val *own = val_map_new(a);
    add_machines(a, now, own);
    for (size_t i = 0; named && !val_get(named, "") && i < val_len(own); i++)
        if (*own->map.pairs[i].key && !val_get(named, own->map.pairs[i].key))
            return own->map.pairs[i].key;
    return NULL;
}

const char *entry_other_machine(struct arena *a, const struct val *lines, struct map **index, const char *path,
                                const struct val *now) {
    *index = *index ? *index : index_machines(a, lines);
    return find_other_machine(a, map_get(*index, path_use(a, path)), now);
}

/* ---- two records ---- */

/* What the lines of one step say, over all its instances. */
struct step_lines {
    struct difference first; /* prefers a difference with another machine */
    bool is_open;            /* an instance has an unknown value */
};

struct comparer {
    struct arena *arena;
    const struct comparison_spec *spec;
    struct differences found;
    struct map *lines;    /* use → struct step_lines * */
    struct map *edited;   /* use → struct difference *: the edit of this step, or of what it depends on */
    struct map *touched;  /* the same, also for the steps around it, because their results come from the steps inside */
    struct map *passed;   /* use → an earlier use that is now missing or later */
    struct map *visited, *reported; /* have uses */
    struct map *losses;   /* has the uses with a loss in `then` */
    const char *gap;      /* the path of a step that an edit has switched off */
    const char *loosened; /* names an edited check that has guarded the later steps */
    size_t nordered;      /* `found` begins with the steps that were removed or have moved */
};

static void report(struct comparer *c, struct difference d) {
    *arena_push(c->arena, c->found.items, c->found.n, c->found.cap) = d;
}

static void compare_lines(struct comparer *c) {
    struct arena *a = c->arena;
    const struct val *then = c->spec->then.lines, *now = c->spec->now.lines;
    const struct map *machines = index_machines(a, then);
    const struct val_pair *latest = NULL;
    for (size_t i = 0; i < val_len(now); i++) {
        const struct val_pair *p = &now->map.pairs[i], *old = val_pair(then, p->key);
        const char *key = path_use(a, p->key);
        struct difference d = entry_compare(a, p->key, old ? old->val : NULL, p->val, c->spec->attested);
        if (!d.kind && old && val_get_bool(c->spec->scope, key, false) &&
            val_get_int(p->val, "count", 0) < val_get_int(old->val, "count", 0))
            d = (struct difference){.kind = DIFFERS_GONE, .path = arena_printf(a, "%s[…]", p->key)};
        if (!d.kind && !c->spec->rb && old && latest && old < latest)
            d = (struct difference){.kind = DIFFERS_ORDER, .path = latest->key, .name = p->key};
        latest = old && (!latest || old > latest) ? old : latest;
        if (d.kind && entry_may_run(p->val))
            d.machine = find_other_machine(a, map_get(machines, map_get(machines, key) ? key : ""), p->val);
        struct step_lines *s = map_get(c->lines, key);
        if (!s)
            map_put(c->lines, key, s = arena_new_of(a, struct step_lines));
        s->is_open |= plan_has_unknown(p->val) || strstr(p->key, "[?]") || entry_will(p->val, WILL_ELSE) || !old ||
                      plan_has_unknown(old->val) || !entry_may_run(p->val) || is_masked(p->val) ||
                      (val_get(p->val, "with") && !val_get(old->val, "with"));
        if (d.kind && (!s->first.kind || (d.machine && !s->first.machine)))
            s->first = d;
        if (d.kind && !c->spec->rb)
            report(c, d);
    }
    for (size_t i = 0; !c->spec->scope && !c->spec->rb && i < val_len(then); i++)
        if (!val_get(now, then->map.pairs[i].key) && entry_may_run(then->map.pairs[i].val))
            report(c, entry_compare(a, then->map.pairs[i].key, then->map.pairs[i].val, NULL, NULL));
}

static bool is_in_scope(const struct comparer *c, const char *use) {
    return !c->spec->scope || val_get(c->spec->scope, use);
}

static bool is_inside(const char *use, const char *outer) {
    return !strncmp(use, outer, strlen(outer)) && use[strlen(outer)] == '.';
}

/* Reports the steps that were removed or have moved. */
static void compare_order(struct comparer *c) {
    const struct val *then = c->spec->then.uses, *now = c->spec->now.uses;
    const struct val_pair *latest = NULL;
    const char *removed = NULL, *told = NULL;
    for (size_t i = 0; i < val_len(then); i++) {
        const struct val_pair *old = &then->map.pairs[i], *p = val_pair(now, old->key);
        const bool has_moved = p && latest && p < latest;
        if ((!p || (has_moved && is_in_scope(c, old->key))) && !(told && is_inside(old->key, told))) {
            told = old->key;
            report(c, (struct difference){.kind = p ? DIFFERS_ORDER : DIFFERS_GONE, .path = old->key,
                                          .name = p ? latest->key : NULL, .is_edit = true});
        }
        if (p && (removed || has_moved))
            map_put(c->passed, old->key, arena_strdup(c->arena, has_moved ? latest->key : removed));
        removed = p || removed ? removed : old->key;
        latest = p && !has_moved ? p : latest;
    }
}

static struct difference compare_feeds(struct comparer *c, const char *use, const char *part) {
    const struct val *now = val_get(val_get(c->spec->now.feeds, use), part);
    const struct val *then = val_get(val_get(c->spec->then.feeds, use), part);
    for (size_t i = 0; i < val_len(now); i++) {
        const struct val_pair *p = &now->map.pairs[i];
        const char *result = val_get_str(p->val, "result", NULL), *given = val_get_str(p->val, "given", NULL);
        const struct difference *source = result ? map_get(c->touched, result) : given ? map_get(c->edited, given) : NULL;
        if (source)
            return source->name ? *source
                                : differs(DIFFERS_SOURCE, arena_printf(c->arena, "the step '%s'", source->path), NULL, NULL);
        const struct val *old = result || given ? NULL : val_get(then, p->key);
        if (old && !feed_covers(c->arena, old, p->val)) {
            const bool is_shown = feed_is_shown(old) && feed_is_shown(p->val);
            return (struct difference){DIFFERS_SOURCE, NULL, p->key, is_shown ? old : NULL, is_shown ? p->val : NULL,
                                       .is_feed = true};
        }
    }
    return (struct difference){0};
}

/* A step and the steps around it, also those of other runbooks. */
struct place {
    const struct step *step;
    const char *use;
    const struct place *outer;
};

static void note_edit(struct comparer *c, const struct place *at, struct difference d) {
    struct difference *kept = memcpy(arena_new_of(c->arena, struct difference), &d, sizeof d);
    map_put(c->edited, at->use, kept);
    for (const struct place *p = at; p; p = p->outer)
        if (p == at || !map_get(c->touched, p->use))
            map_put(c->touched, p->use, kept);
}

/* Returns how an edit has changed the step. */
static struct difference compare_step(struct comparer *c, const struct place *at) {
    const struct step *st = at->step;
    const struct step_lines *lines = map_get(c->lines, at->use);
    const struct val *then = val_get(c->spec->then.uses, at->use);
    const bool has_gate = !then || use_has(c->arena, then, st, ASPECT_GATE);
    const struct difference checks = compare_feeds(c, at->use, "checks");
    struct difference d = {.kind = !then ? DIFFERS_NEW : DIFFERS_SOURCE};
    if (then && has_gate && use_has(c->arena, then, st, ASPECT_TEXT))
        d = checks.kind ? checks : compare_feeds(c, at->use, "control");
    const bool has_same_control = !d.kind;
    d = d.kind ? d : compare_feeds(c, at->use, "values");
    d.path = at->use;
    if (d.kind)
        note_edit(c, at, d);
    if (has_same_control && lines && !lines->is_open && !lines->first.kind && !st->sub)
        d.kind = DIFFERS_NOT;
    if (then && d.kind && (!has_gate || checks.kind || step_is_check(st)))
        c->loosened = arena_printf(c->arena, "the step '%s'", at->use);
    if (d.kind && lines) {
        d.machine = lines->first.machine;
        c->gap = lines->first.kind == DIFFERS_GONE && !c->gap ? lines->first.path : c->gap;
    }
    return d;
}

static void compare_steps(struct comparer *c, struct step *const *steps, size_t n, const struct place *owner,
                          const struct difference *outer);

/* The feeds find the steps that these keys reach. */
static bool is_traced(const char *key) {
    return !strcmp(key, "inputs") || !strcmp(key, "vars") || !strcmp(key, "state");
}

/* Compares the keys of a runbook that come before its steps, or else its postconditions. */
static void compare_head(struct comparer *c, const struct runbook *rb, const char *use, bool is_after) {
    const struct val *then = val_get(val_get(c->spec->then.uses, use), "head");
    const struct val *now = val_get(val_get(c->spec->now.uses, use), "head");
    for (size_t i = 0; val_is(then, VAL_MAP) && i < val_len(then) + val_len(now); i++) {
        const char *key = (i < val_len(then) ? &then->map.pairs[i] : &now->map.pairs[i - val_len(then)])->key;
        const char *bare_key = arena_printf(c->arena, "bare %s", key);
        const struct val *bare = val_get(val_get(c->spec->then.uses, use), bare_key);
        if ((i >= val_len(then) && val_get(then, key)) || is_after != !strcmp(key, "postconditions") ||
            val_equal(val_get(then, key), val_get(now, key)) ||
            (val_cstr(bare) && val_equal(bare, val_get(val_get(c->spec->now.uses, use), bare_key))))
            continue;
        report(c, (struct difference){.kind = DIFFERS_HEAD, .path = use, .name = key, .is_edit = true, .runbook = rb});
        if (!is_traced(key))
            c->loosened = arena_printf(c->arena, "the key '%s' of the runbook %s", key, rb->name);
    }
    const struct difference d = is_after ? (struct difference){0} : compare_feeds(c, use, "head");
    if (d.kind) {
        report(c, (struct difference){d.kind, *use ? use : rb->name, d.name, d.then, d.now, .is_edit = true, .is_feed = true});
        c->loosened = arena_printf(c->arena, "a check of the runbook %s", rb->name);
    }
}

static void compare_runbook(struct comparer *c, const struct runbook *rb, const struct place *at, bool is_open,
                            const struct difference *outer) {
    if (is_open)
        compare_head(c, rb, at->use, false);
    compare_steps(c, rb->root->children, rb->root->nchildren, at, outer);
    if (is_open)
        compare_head(c, rb, at->use, true);
}

static void compare_inside(struct comparer *c, const struct place *at, const struct difference *own,
                           const struct difference *outer, bool is_first) {
    const struct step *st = at->step;
    compare_steps(c, st->children, st->nchildren, at, own ? own : outer);
    if (st->sub)
        compare_runbook(c, st->sub, at, is_first && is_in_scope(c, at->use), own && !own->name ? own : outer);
}

/* outer: the edit of a step around these steps, if it decides whether or how they run. */
static void compare_steps(struct comparer *c, struct step *const *steps, size_t n, const struct place *owner,
                          const struct difference *outer) {
    struct arena *a = c->arena;
    for (size_t i = 0; i < n; i++) {
        const struct step *st = steps[i];
        const struct place at = {st, path_step(a, owner->use, st), owner};
        const char *gap = c->gap, *passed = map_get(c->passed, at.use);
        struct difference d = is_in_scope(c, at.use) ? compare_step(c, &at) : (struct difference){0};
        const struct difference *own = d.kind ? &d : NULL;
        const bool had_loss = map_get(c->losses, at.use) || val_get(val_get(c->spec->then.uses, at.use), "loses");
        const bool is_loss = step_can_lose(st) || had_loss, is_first = !map_get(c->visited, at.use);
        const char *source = outer ? arena_printf(a, "the step '%s'", outer->path) : gap || passed ? NULL : c->loosened;
        if (!own && is_in_scope(c, at.use) && step_can_lose(st) && (source || gap || passed))
            d = differs(source ? DIFFERS_SOURCE : DIFFERS_ORDER, source ? source : gap ? gap : passed, NULL, NULL);
        d = (struct difference){d.kind, at.use, d.name, d.then, d.now, st, true, is_loss, d.machine, NULL, d.is_feed};
        if (d.kind && !map_get(c->reported, at.use)) {
            map_put(c->reported, at.use, c);
            report(c, d);
        }
        map_put(c->visited, at.use, c);
        const bool was_loose = c->loosened;
        compare_inside(c, &at, own, outer, is_first);
        for (size_t k = 0; st->for_each && !c->loosened && k < c->nordered; k++)
            if (is_inside(c->found.items[k].path, at.use))
                c->loosened = arena_printf(a, "the step '%s'", c->found.items[k].path);
        if (st->for_each && !was_loose && c->loosened) /* a check at the end of an item guards the next item */
            compare_inside(c, &at, own, outer, false);
        compare_steps(c, st->rescue, st->nrescue, &at, own ? own : outer);
        compare_steps(c, st->undo, st->nundo, &at, NULL);
    }
}

struct differences record_compare(struct arena *a, const struct comparison_spec *spec) {
    struct comparer c = {a, spec, {0}, map_new(a), map_new(a), map_new(a), map_new(a), map_new(a), map_new(a), map_new(a),
                         NULL, NULL, 0};
    compare_lines(&c);
    if (!spec->rb || !spec->then.uses)
        return c.found;
    for (size_t i = 0; i < val_len(spec->then.lines); i++) { /* an edit that removes `destroys` does not remove the danger */
        const struct val_pair *p = &spec->then.lines->map.pairs[i];
        if (val_get(p->val, "destroys") || (!val_get(p->val, "step") && val_get(p->val, "values")))
            map_put(c.losses, path_use(a, p->key), &c);
    }
    if (spec->kept && !record_explains(a, spec->then.uses, spec->kept, spec->rb)) {
        report(&c, (struct difference){.kind = DIFFERS_FILE, .path = spec->rb->name, .is_edit = true});
        c.loosened = "the text of the runbook";
    }
    compare_order(&c);
    c.nordered = c.found.n;
    compare_runbook(&c, spec->rb, &(struct place){.use = ""}, true, NULL);
    for (struct map_iter i = map_iter(c.lines); map_next(&i);) {
        const struct difference *d = &((const struct step_lines *)i.value)->first;
        if (d->kind && !map_get(c.reported, i.key) && (d->is_loss || d->machine))
            report(&c, *d);
    }
    return c.found;
}

/* ---- in words ---- */

static const char *show(struct arena *a, const struct val *v) {
    return val_is_null(v) ? "nothing" : saved_value_text(a, v);
}

static const char *describe_source(struct arena *a, const struct difference *d) {
    if (!d->name)
        return arena_printf(a, "'%s' was edited", d->path);
    if (!d->then)
        return arena_printf(a, "'%s' depends on %s, which has changed", d->path, d->name);
    return arena_printf(a, "'%s' depends on %s, which was %s and is now %s", d->path, d->name, show(a, d->then), show(a, d->now));
}

const char *difference_text(struct arena *a, const struct difference *d) {
    switch (d->kind) {
    case DIFFERS_NEW:
        return arena_printf(a, d->is_edit ? "'%s' is new" : "the plan does not have '%s'", d->path);
    case DIFFERS_GONE:
        return arena_printf(a, d->is_edit ? "'%s' was removed" : "'%s' no longer runs", d->path);
    case DIFFERS_ORDER:
        return arena_printf(a, d->is_loss ? "'%s' no longer comes after '%s'" : "'%s' now comes before '%s'", d->path, d->name);
    case DIFFERS_SOURCE:
        return describe_source(a, d);
    case DIFFERS_HEAD:
        return arena_printf(a, "'%s' of the runbook %s was edited", d->name, d->runbook->name);
    case DIFFERS_FILE:
        return arena_printf(a, "%s, or a runbook that it uses, has an edit whose effect quorate does not know", d->path);
    case DIFFERS_LOSERS:
        if (!d->name)
            return arena_printf(a, "the plan does not name a loss in '%s'", d->path);
        return arena_printf(a, d->then ? "%s has other data than in the plan" : "the plan does not name a loss of the data of %s",
                            d->name);
    default:
        return arena_printf(a, "%s%s'%s' was %s in the plan, and is now %s", d->name ? d->name : "", d->name ? " of " : "",
                            d->path,
                            show(a, d->then), show(a, d->now));
    }
}
