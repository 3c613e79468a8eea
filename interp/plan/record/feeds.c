/* Finds what each use depends on, without the state. So a difference in the feeds always comes from an edit.
 *
 * The feeds of a use have up to four parts. `values` reach only the inputs of the step, so their change does not matter if the
 * inputs are known and the same. `checks` reach its conditions, and `control` its other keys. `head` reaches the preconditions
 * and postconditions of its runbook. Each part maps a name for people to one of these:
 *   a value of the site, which is no map
 *   {digest}   for a file, a text of the runbook, or a value of the site that no plan shows, such as the password of a reading
 *   {result}   the use of a step whose result is read
 *   {given}    the use of a step that gives the item or the inputs */
#include "plan/record/record.h"

#include "lua/alias.h"
#include "runbook/bind.h"
#include "runbook/load.h"
#include "runbook/reading.h"
#include "runbook/script.h"
#include "runbook/site/clusters.h"
#include "steps/rules.h"
#include "value/redacted.h"

#include <string.h>

static const struct val *as_digest(struct arena *a, const struct val *v) {
    return val_map_with(a, NULL, "digest", record_digest(a, v ? record_value(a, v) : NULL));
}

bool feed_is_shown(const struct val *feed) {
    return !val_is(feed, VAL_MAP);
}

/* Before format 1.8, a feed had the value in place of its digest. */
bool feed_covers(struct arena *a, const struct val *then, const struct val *now) {
    if (feed_is_shown(then) && feed_is_shown(now))
        return record_covers(a, then, now);
    return val_equal(val_get(then, "digest") ? then : as_digest(a, then), feed_is_shown(now) ? as_digest(a, now) : now);
}

struct search {
    struct arena *arena;
    const struct record_spec *spec;
    const struct plan *plan;
    struct val *all;
    const char *owner;   /* the use of the runbook that has the step */
    const struct step *step;
    struct val *found;   /* a part of the feeds of this step */
    bool shows;          /* the plan shows the expression, or a rollback or a cleanup needs its values */
    struct map *planned; /* has the uses that the plan shows */
    struct map *shown;   /* has the names of the values of the site that such an expression reads */
    struct val *digests; /* of the maps of the site, by name */
    struct map *ids;     /* "RUNBOOK PARENT ID" → const struct step * */
    const char *const *lua; /* the names of all Lua files */
    size_t nlua;
};

/* Returns false if the step has this feed already. */
static bool add_feed(struct search *s, const char *name, const struct val *feed) {
    if (val_get(s->found, name))
        return false;
    val_map_set(s->arena, s->found, name, feed ? feed : val_null());
    return true;
}

static bool add(struct search *s, const char *name, const struct val *text) {
    return !val_get(s->found, name) && add_feed(s, name, as_digest(s->arena, text));
}

static void add_use(struct search *s, const char *kind, const char *use) {
    (void)add_feed(s, arena_printf(s->arena, "%s %s", kind, use), val_map_with(s->arena, NULL, kind, val_str(s->arena, use)));
}

/* Follows the names of a reference from names[from] on, as far as they select a key. */
static void add_value(struct search *s, const char *name, const struct val *v, const struct expr_ref *r, size_t from) {
    for (; from < r->n && (val_is(v, VAL_MAP) || !v) && !(r->call && from + 1 == r->n) && !strchr(r->names[from], '.'); from++) {
        v = val_get(v, r->names[from]);
        name = arena_printf(s->arena, "%s.%s", name, r->names[from]);
    }
    if (s->spec->shows_all || !(val_is(v, VAL_MAP) || val_is(val_at(v, 0), VAL_MAP))) {
        if (s->shows)
            map_put(s->shown, name, s);
        (void)add_feed(s, name, v);
        return;
    }
    if (!val_get(s->digests, name))
        val_map_set(s->arena, s->digests, name, record_digest(s->arena, redacted(s->arena, v)));
    (void)add(s, arena_printf(s->arena, "the value of %s", name), val_get(s->digests, name));
}

/* A file can load another one while it runs, so each file of the site counts that it names, by its name or by its folder. */
static void add_lua(struct search *s, const struct source *src) {
    struct arena *a = s->arena;
    struct files *files = s->spec->ld->files;
    if (!src || files_has_embedded(files, src))
        return;
    const char *base = strrchr(src->name, '/') ? strrchr(src->name, '/') + 1 : src->name;
    size_t own = 0;
    while (own < s->nlua && !(strstr(s->lua[own], base) && files_read(files, s->lua[own], err_new(a)) == src))
        own++;
    const char *name = own < s->nlua ? s->lua[own] + strlen("stdlib/") : base;
    if (!add(s, arena_printf(a, "the file %s", name), record_digest(a, val_strn(a, src->text, src->len))))
        return;
    for (size_t i = 0; i < s->nlua; i++) {
        const char *other = s->lua[i] + strlen("stdlib/");
        if (files_is_own(files, s->lua[i]) && strstr(src->text, arena_strndup(a, other, strcspn(other, "/."))))
            add_lua(s, files_read(files, s->lua[i], err_new(a)));
    }
}

static void add_definition(struct search *s, const struct expr_ref *r) {
    static const enum def_kind kinds[] = {DEF_FUNC, DEF_CAPABILITY, DEF_FINDING};
    const char *name = arena_printf(s->arena, "%s.%s", r->names[0], r->names[1]);
    const struct def *d = NULL;
    for (size_t i = 0; !d && i < sizeof kinds / sizeof *kinds && library_has(s->spec->ld->lib, name); i++)
        d = library_get(s->spec->ld->lib, name, kinds[i], r->mark, err_new(s->arena));
    add_lua(s, d ? d->src : NULL);
}

static void see_expr(void *ud, const struct expr *e);

static void see(struct search *s, const struct tmpl *t) {
    if (t)
        tmpl_each(t, see_expr, s);
}

static void add_work(struct search *s, const struct step *st, const struct val *with) {
    add_lua(s, st->def ? st->def->src : st->wait_def ? st->wait_def->src : NULL);
    const struct val *files = s->spec->files ? s->spec->files(s->spec->ud, st, with) : NULL;
    for (size_t i = 0; i < val_len(files); i++)
        (void)add(s, files->map.pairs[i].key, files->map.pairs[i].val);
}

static void add_cluster(struct search *s, const char *name, const char *key, const struct expr_ref *r) {
    const struct val *entry = val_get(val_get(s->spec->ld->site->doc, "clusters"), name);
    const struct val *v = strcmp(key, "members") ? val_get(entry, key) : site_cluster(s->spec->ld->site, name)->members;
    add_value(s, arena_printf(s->arena, "clusters.%s.%s", name, key), v, r, strcmp(r->names[0], "state") ? 2 : r->n);
}

/* The entry of a cluster or of `health` says how quorate reads it. */
static void add_site_entry(struct search *s, const struct site_cluster *cluster) {
    const char *section = cluster->is_health_entry ? "health" : "clusters";
    const struct val *entry = val_get(val_get(s->spec->ld->site->doc, section), cluster->name);
    (void)add(s, arena_printf(s->arena, "the entry %s.%s", section, cluster->name),
              val_map_with(s->arena, val_map_with(s->arena, entry, "members", val_null()), "title", val_null()));
}

static void add_part(struct search *s, const struct part *p, const struct expr_ref *r) {
    if (p->cluster)
        add_site_entry(s, p->cluster);
    if (p->cluster && !p->cluster->is_health_entry) {
        add_cluster(s, p->name, "members", r);
        return;
    }
    const struct val *text = record_digest(s->arena, val_get(val_get(s->step->in->doc, "state"), p->name));
    const struct step *st = p->reading ? &p->reading->step : NULL;
    if (!add(s, arena_printf(s->arena, "the source of state.%s", p->name),
             st && st->script_file ? val_printf(s->arena, "%s %s", val_cstr(text), st->script_file->digest) : text))
        return;
    const bool shows = s->shows;
    s->shows = false;
    part_each(p, see_expr, s);
    s->shows = shows;
    add_lua(s, st ? NULL : p->probe->src);
    if (st && step_inputs(st))
        add_work(s, st, NULL);
}

/* The variables and inputs of the main runbook keep the values in the journal, unless they have a secret. */
static void add_variable(struct search *s, const char *name) {
    const struct runbook *rb = s->step->in;
    const char *label = arena_printf(s->arena, "the source of vars.%s", name);
    for (const struct step *st = s->step; st; st = st->parent)
        if (st->vars && tmpl_at(st->vars, name) &&
            add(s, arena_printf(s->arena, "%s in '%s'", label, st->id), tmpl_source(tmpl_at(st->vars, name))))
            see(s, tmpl_at(st->vars, name));
    const struct val *value = *s->owner || !s->plan->bind ? NULL : val_get(bind_vars(s->plan->bind), name);
    const bool is_recorded = !*s->owner && (!value || redacted(s->arena, value) == value);
    if (!is_recorded && rb->vars && tmpl_at(rb->vars, name) && add(s, label, tmpl_source(tmpl_at(rb->vars, name))))
        see(s, tmpl_at(rb->vars, name));
}

static void add_input(struct search *s, const char *name) {
    const struct runbook *rb = s->step->in;
    for (const struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++) {
        if ((name && strcmp(name, in->name) != 0) || (!*s->owner && !input_is_secret(in)))
            continue;
        const struct val *of_site = s->spec->ld->site ? val_get(val_get(s->spec->ld->site->inputs, rb->name), in->name) : NULL;
        if (*s->owner)
            add_use(s, "given", s->owner);
        if (input_is_secret(in))
            (void)add(s, arena_printf(s->arena, "the source of the secret %s", in->name),
                      of_site && !*s->owner ? of_site : in->from);
        if (add(s, arena_printf(s->arena, "the default of %s", in->name), in->def ? tmpl_source(in->def) : NULL))
            see(s, in->def);
    }
}

static const char *place_of(struct arena *a, const struct runbook *rb, const struct step *parent, const char *id) {
    return arena_printf(a, "%p %p %s", (const void *)rb, (const void *)parent, id);
}

static void add_step(struct search *s, const char *kind, const struct step *st) {
    if (st && st != s->step)
        add_use(s, kind, step_use(s->arena, s->owner, st));
}

static void add_result(struct search *s, const char *id) {
    const struct step *found = map_get(s->ids, place_of(s->arena, s->step->in, s->step, id));
    for (const struct step *st = s->step; st && !found; st = st->parent)
        found = map_get(s->ids, place_of(s->arena, st->in, st->parent, id));
    add_step(s, "result", found);
}

static void see_ref(struct search *s, const struct expr *e, const struct expr_ref *r) {
    const struct runbook *rb = s->step->in;
    const char *first = r->names[0], *second = r->n > 1 ? r->names[1] : NULL;
    if (!strcmp(first, "site")) {
        add_value(s, first, s->spec->site, r, 1);
    } else if (ref_reads_setting(r, NULL) && e->alias && site_cluster(s->spec->ld->site, e->alias->name)) {
        add_cluster(s, e->alias->name, "with", r);
    } else if (!strcmp(first, "state")) {
        for (const struct part *p = rb->parts; p && p < rb->parts + rb->nparts; p++)
            if (!second || !strcmp(second, p->name))
                add_part(s, p, r);
    } else if (!strcmp(first, "vars") && second) {
        add_variable(s, second);
    } else if (!strcmp(first, "inputs")) {
        add_input(s, second);
    } else if (!strcmp(first, "steps") && second) {
        add_result(s, second);
    } else if (!strcmp(first, "item")) {
        for (const struct step *st = s->step; st; st = st->parent)
            add_step(s, "given", st->for_each ? st : NULL);
    } else if (second) {
        add_definition(s, r);
    }
}

static void see_expr(void *ud, const struct expr *e) {
    for (size_t i = 0; e && i < e->nrefs; i++)
        see_ref(ud, e, &e->refs[i]);
}

static void see_values(struct search *s, const struct step *st) {
    const struct tmpl *own[] = {step_inputs(st), st->context, st->for_each, st->destroys, st->change ? st->change->with : NULL};
    for (size_t i = 0; i < sizeof own / sizeof *own; i++)
        see(s, own[i]);
    for (const struct step *outer = st->parent; outer && st->takes_context; outer = outer->parent)
        if (outer->context && step_passes_context(outer, st)) {
            (void)add(s, arena_printf(s->arena, "the context of '%s'", outer->id), tmpl_source(outer->context));
            see(s, outer->context);
        }
}

static void see_checks(struct search *s, const struct step *st) {
    const struct expr *conditions[] = {st->cond, st->unless, st->until, st->wait, st->verify};
    for (size_t i = 0; i < sizeof conditions / sizeof *conditions; i++)
        see_expr(s, conditions[i]);
    for (size_t i = 0; i < st->npre; i++)
        see_expr(s, st->pre[i].expr);
    if (st->change)
        add_site_entry(s, st->change->cluster);
}

static void see_control(struct search *s, const struct step *st) {
    for (size_t i = 0; i < st->noutputs; i++)
        see(s, st->outputs[i].value);
    s->shows |= st->manual && map_get(s->planned, step_use(s->arena, s->owner, st));
    see(s, st->manual);
    see(s, st->timeout);
    add_work(s, st, NULL);
}

static void see_head(struct search *s, const struct runbook *rb) {
    for (size_t i = 0; i < rb->npre; i++)
        see_expr(s, rb->pre[i].expr);
    for (size_t i = 0; *s->owner && i < rb->npost; i++)
        see_expr(s, rb->post[i].expr);
    for (size_t i = 0; i < rb->nrequires; i++)
        add_lua(s, rb->requires[i].capability->src);
}

static bool is_undo_or_cleanup(const struct step *st) {
    for (; st; st = st->parent)
        if (st->role == ROLE_ALWAYS || (st->parent && step_is_among(st, st->parent->undo, st->parent->nundo)))
            return true;
    return false;
}

/* Makes a part of the feeds of a use the target of `add`. */
static void select_part(struct search *s, const struct step *st, const char *use, const char *part, bool shows) {
    if (!val_get(s->all, use))
        val_map_set(s->arena, s->all, use, val_map_new(s->arena));
    struct val *parts = (struct val *)(uintptr_t)val_get(s->all, use);
    if (!val_get(parts, part))
        val_map_set(s->arena, parts, part, val_map_new(s->arena));
    s->step = st;
    s->shows = (shows && map_get(s->planned, use)) || is_undo_or_cleanup(st);
    s->found = (struct val *)(uintptr_t)val_get(parts, part);
}

static void see_runbook(struct search *s, const struct runbook *rb, const char *owner) {
    for (size_t i = 0; i < rb->nall; i++)
        map_put(s->ids, place_of(s->arena, rb, rb->all[i]->parent, rb->all[i]->id), rb->all[i]);
    s->owner = owner;
    select_part(s, rb->root, owner, "head", false);
    see_head(s, rb);
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        const char *use = step_use(s->arena, s->owner = owner, st);
        select_part(s, st, use, "values", true);
        see_values(s, st);
        select_part(s, st, use, "checks", false);
        see_checks(s, st);
        select_part(s, st, use, "control", false);
        see_control(s, st);
        if (st->sub)
            see_runbook(s, st->sub, use);
    }
}

/* Returns the parts that are not empty, with a digest for each value that the journal must not have. */
static const struct val *finish_parts(const struct search *s, const struct val *parts) {
    struct val *kept = val_map_new(s->arena);
    for (const struct val_pair *part = parts->map.pairs; part < parts->map.pairs + val_len(parts); part++) {
        struct val *feeds = val_map_new(s->arena);
        for (size_t i = 0; i < val_len(part->val); i++) {
            const struct val_pair *p = &part->val->map.pairs[i];
            const bool is_private = feed_is_shown(p->val) && !s->spec->shows_all && !map_get(s->shown, p->key);
            val_map_set(s->arena, feeds, p->key, is_private ? as_digest(s->arena, p->val) : p->val);
        }
        if (val_len(feeds))
            val_map_set(s->arena, kept, part->key, feeds);
    }
    return kept;
}

const struct val *record_feeds(struct arena *a, const struct record_spec *spec, const struct plan *p) {
    struct search s = {.arena = a, .spec = spec, .plan = p, .all = val_map_new(a), .ids = map_new(a), .shown = map_new(a),
                       .planned = map_new(a), .digests = val_map_new(a)};
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++)
        if (l->will != WILL_SKIP && l->will != WILL_ALREADY)
            map_put(s.planned, path_use(a, l->path), &s);
    s.nlua = files_list(spec->ld->files, "stdlib/", ".lua", &s.lua);
    see_runbook(&s, p->rb, "");
    for (const struct plan_line *l = p->lines; l && spec->files && l < p->lines + p->nlines; l++)
        if (l->with && step_is_act(l->step)) {
            select_part(&s, l->step, path_use(a, l->path), "control", false);
            add_work(&s, l->step, l->with);
        }
    struct val *all = val_map_new(a);
    for (const struct val_pair *use = s.all->map.pairs; use < s.all->map.pairs + val_len(s.all); use++) {
        const struct val *parts = finish_parts(&s, use->val);
        if (val_len(parts))
            val_map_set(a, all, use->key, parts);
    }
    return all;
}

const struct val *record_site_values(struct arena *a, const struct val *feeds, struct map *conflicts) {
    struct val *values = val_map_new(a);
    for (size_t i = 0; val_is(feeds, VAL_MAP) && i < val_len(feeds); i++)
        for (size_t k = 0; val_is(feeds->map.pairs[i].val, VAL_MAP) && k < val_len(feeds->map.pairs[i].val); k++) {
            const struct val *part = feeds->map.pairs[i].val->map.pairs[k].val;
            for (size_t n = 0; val_is(part, VAL_MAP) && n < val_len(part); n++) {
                const struct val_pair *p = &part->map.pairs[n];
                if (conflicts && val_get(values, p->key) && !val_equal(val_get(values, p->key), p->val))
                    map_put(conflicts, p->key, conflicts);
                if (!strncmp(p->key, "site.", strlen("site.")))
                    val_map_set(a, values, p->key, p->val);
            }
        }
    return values;
}
