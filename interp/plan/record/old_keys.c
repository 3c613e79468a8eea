/* Before format 1.8, a record named each step "RUNBOOK:GROUP/ID", and had one entry for all uses of a name. This file writes the
 * JSON fields that have these names, and converts old records. No other file may look into such a key. */
#include "plan/record/record.h"

#include <string.h>

static const char *const head_keys[] = {"inputs", "vars", "state", "requires", "preconditions", NULL};

const char *old_step_key(struct arena *a, const struct step *st) {
    return st->parent ? arena_printf(a, "%s/%s", old_step_key(a, st->parent), st->id)
                      : arena_printf(a, "%s:%s", st->in->name, st->id);
}

static const struct val *digest_gate(struct arena *a, const struct step *st) {
    return val_len(step_gate_keys(a, st)) ? record_digest(a, step_gate_keys(a, st)) : NULL;
}

static const struct val *digest_key(struct arena *a, const struct runbook *rb, const char *key) {
    return val_get(rb->doc, key) ? record_digest(a, val_get(rb->doc, key)) : val_str(a, "");
}

const struct val *old_steps(struct arena *a, const struct runbook *rb, struct val *all) {
    if (val_get(all, arena_printf(a, "%s %s", rb->name, *head_keys)))
        return all;
    for (const char *const *key = head_keys; *key; key++)
        val_map_set(a, all, arena_printf(a, "%s %s", rb->name, *key), digest_key(a, rb, *key));
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        const char *key = old_step_key(a, st);
        val_map_set(a, all, key, step_digest(a, st, ASPECT_TEXT));
        val_map_set_text(a, all, arena_printf(a, "%s opens", key), val_cstr(step_digest(a, st, ASPECT_OPENING)));
        val_map_set_text(a, all, arena_printf(a, "%s gate", key), val_cstr(digest_gate(a, st)));
        if (st->sub)
            old_steps(a, st->sub, all);
    }
    return all;
}

struct conversion {
    struct arena *arena;
    struct record old;
    const struct val *present; /* record_uses */
    struct val *uses, *feeds;
};

/* Begins with the present entry, and replaces each digest that the old record contradicts. Before format 1.7, the text included
 * the wording, and a record had neither feeds nor gates. */
static struct val *convert_step(const struct conversion *c, const struct step *st, const char *key, const char *use) {
    struct arena *a = c->arena;
    struct val *entry = val_map_set_all(a, val_map_new(a), val_get(c->present, use));
    val_map_set(a, entry, "bare step", val_null()); /* the present digest would hide each edit */
    const struct val *text = val_get(c->old.uses, key), *opening = val_get(c->old.uses, arena_printf(a, "%s opens", key));
    const bool is_edited = !val_equal(text, val_get(entry, "text")) && !val_equal(text, step_text_digest(a, st, true));
    const bool has_gate = val_equal(val_get(c->old.uses, arena_printf(a, "%s gate", key)), digest_gate(a, st));
    if (is_edited)
        val_map_set(a, entry, "text", text);
    if (is_edited && !val_equal(opening, val_get(entry, "opens")))
        val_map_set(a, entry, "opens", opening ? opening : text);
    if (is_edited ? !has_gate || step_is_check(st) || !c->old.feeds : !has_gate && c->old.feeds)
        val_map_set(a, entry, "gate", text);
    const struct val *feeds = val_get(c->old.feeds, key);
    const struct val *control = val_get(feeds, "control");
    if (feeds)
        val_map_set(a, c->feeds, use, control ? val_map_with(a, feeds, "checks", control) : feeds);
    return entry;
}

static void convert_runbook(const struct conversion *c, const struct runbook *rb, const char *owner, struct val *entry) {
    struct arena *a = c->arena;
    struct val *head = val_map_set_all(a, val_map_new(a), val_get(entry, "head"));
    for (const char *const *key = head_keys; *key; key++) {
        const struct val *old = val_get(c->old.uses, arena_printf(a, "%s %s", rb->name, *key));
        if (old && !val_equal(old, digest_key(a, rb, *key)))
            val_map_set(a, head, *key, old);
    }
    val_map_set(a, entry, "head", head);
    val_map_set(a, entry, "bare preconditions", val_null());
    struct map *steps = map_new(a);
    for (size_t i = 0; i < rb->nall; i++)
        map_put(steps, old_step_key(a, rb->all[i]), rb->all[i]);
    const size_t len = strlen(rb->name);
    for (const struct val_pair *p = c->old.uses->map.pairs; p < c->old.uses->map.pairs + val_len(c->old.uses); p++) {
        if (strncmp(p->key, rb->name, len) != 0 || p->key[len] != ':' || strpbrk(p->key + len + 1, " :"))
            continue;
        const struct step *st = map_get(steps, p->key);
        char *use = arena_printf(a, "%s%s%s", owner, *owner ? "." : "", p->key + len + 1);
        for (char *slash; (slash = strchr(use, '/'));)
            *slash = '.';
        struct val *own = st ? convert_step(c, st, p->key, use) : val_map_new(a);
        val_map_set(a, c->uses, use, own);
        if (st && st->sub)
            convert_runbook(c, st->sub, use, own);
    }
}

struct record record_of_event(struct arena *a, const struct val *data, const struct runbook *rb) {
    const struct record old = {.uses = val_get(data, "steps"), .feeds = val_get(data, "feeds")};
    if (val_is(val_get(data, "uses"), VAL_MAP) || !val_is(old.uses, VAL_MAP) || !val_len(old.uses))
        return (struct record){.uses = val_is(val_get(data, "uses"), VAL_MAP) ? val_get(data, "uses") : NULL, .feeds = old.feeds};
    const struct conversion c = {a, old, record_uses(a, rb), val_map_new(a), val_map_new(a)};
    struct val *main = val_map_set_all(a, val_map_new(a), val_get(c.present, ""));
    val_map_set(a, c.uses, "", main);
    convert_runbook(&c, rb, "", main);
    return (struct record){.uses = c.uses, .feeds = old.feeds ? c.feeds : NULL};
}
