#include "session/session.h"

#include "plan/attest.h"
#include "runbook/site/clusters.h"
#include "session/prepare/prepare.h"

#include <string.h>

/* Matches each name of --attest with a machine, and checks whether the attestation is valid. */

/* A word that the user can type for a machine. `label` is the name of the machine in plans and attestations. */
struct name {
    const char *label, *word;
};

struct names {
    struct arena *arena;
    struct name *items;
    size_t n, cap;
};

static void add_name(struct names *all, const char *label, const char *word) {
    if (!word || !*word)
        return;
    if (all->n == all->cap) {
        struct name *items = arena_array(all->arena, struct name, all->cap = 2 * all->cap + 16);
        if (all->n)
            memcpy(items, all->items, all->n * sizeof *items);
        all->items = items;
    }
    all->items[all->n++] = (struct name){label, word};
}

/* "10.0.0.1:2377" → "10.0.0.1", "[fd00::1]:2377" → "fd00::1". Returns an address unchanged if it has neither a port nor brackets. */
static const char *without_port(struct arena *a, const char *addr) {
    const char *colon = addr ? strrchr(addr, ':') : NULL;
    if (addr && *addr == '[')
        return arena_strndup(a, addr + 1, strcspn(addr + 1, "]"));
    return colon && strchr(addr, ':') == colon ? arena_strndup(a, addr, (size_t)(colon - addr)) : addr;
}

static void add_member(void *ud, const struct member_names *m) {
    struct names *all = ud;
    add_name(all, m->label, m->label);
    add_name(all, m->label, m->host);
    add_name(all, m->label, m->id);
    add_name(all, m->label, without_port(all->arena, m->address));
}

/* Collects the names of all machines in the site and in the state. state: NULL if nothing was observed yet. */
static bool known_names(struct app *c, const struct runbook *rb, const struct model *state, struct names *ret) {
    *ret = (struct names){.arena = c->arena};
    for (size_t i = 0; i < c->site->nnodes; i++) {
        add_name(ret, c->site->nodes[i].name, c->site->nodes[i].name);
        add_name(ret, c->site->nodes[i].name, c->site->nodes[i].address);
    }
    for (size_t i = 0; state && i < rb->nparts; i++) {
        const struct val *part = NULL;
        if (!model_get(state, rb->parts[i].name, c->arena, &part, c->err))
            return false;
        const struct def *probe = rb->parts[i].probe;
        attest_each_member(family_get(c->lib, probe ? probe->family : NULL, NULL), part, add_member, ret);
    }
    return true;
}

/* Returns the label of the machine that matches a word, or NULL. *ret_other: the label of another machine that also matches the word, or NULL. */
static const char *label_of(const struct names *all, const char *word, const char **ret_other) {
    const char *found = NULL;
    *ret_other = NULL;
    for (size_t i = 0; i < all->n; i++)
        if (!strcmp(all->items[i].label, word))
            return all->items[i].label;
    for (size_t i = 0; i < all->n; i++) {
        if (!attest_same_name(all->items[i].word, word))
            continue;
        if (found && strcmp(found, all->items[i].label) != 0)
            *ret_other = all->items[i].label;
        else
            found = all->items[i].label;
    }
    return found;
}

const struct val *names_typed(struct arena *a, const struct words *values) {
    static const char separators[] = ", \t\n";
    struct val *list = val_list_new(a);
    for (size_t i = 0; i < values->n; i++)
        for (const char *s = values->items[i]; *(s += strspn(s, separators)); s += strcspn(s, separators))
            val_list_add(a, list, val_strn(a, s, strcspn(s, separators)));
    return list;
}

/* Returns the names of --attest. A name with attest_untried_mark counts as two names. */
static const struct val *typed(struct app *c) {
    const struct val *words = names_typed(c->arena, &c->opt.attest);
    struct val *list = val_list_new(c->arena);
    for (size_t i = 0; i < val_len(words); i++) {
        const char *word = val_cstr(val_at(words, i)), *name = attest_unmarked(c->arena, word);
        for (int copies = name == word ? 1 : 2; copies; copies--)
            val_list_add(c->arena, list, val_str(c->arena, name));
    }
    return list;
}

static size_t times(const struct val *list, const char *name) {
    size_t n = 0;
    for (size_t i = 0; i < val_len(list); i++)
        n += !strcmp(val_cstr(val_at(list, i)), name);
    return n;
}

/* Returns the machines whose attestation is valid. If quorate never tried to reach a machine, the user must name the machine twice. An attestation from the
 * saved plan is always valid. */
static const struct val *counted(struct app *c, const struct names *all) {
    const struct val *words = typed(c);
    struct val *labels = val_list_new(c->arena), *list = val_list_new(c->arena);
    for (size_t i = 0; i < val_len(words); i++) {
        const char *word = val_cstr(val_at(words, i)), *other, *label = label_of(all, word, &other);
        val_list_add(c->arena, labels, label && !other ? val_str(c->arena, label) : val_at(words, i));
    }
    for (size_t i = 0; i < val_len(labels); i++) {
        const char *label = val_cstr(val_at(labels, i));
        const bool saved = c->saved && names_has(c->saved->attested, label);
        if (!names_has(list, label) && (saved || !attest_untried(c->site, label) || times(labels, label) > 1))
            val_list_add(c->arena, list, val_at(labels, i));
    }
    return list;
}

const struct val *attest_given(struct app *c) {
    struct names all;
    (void)known_names(c, NULL, NULL, &all); /* known_names can only fail if it gets a state */
    return counted(c, &all);
}

/* Finds out whether the probes have tried to reach a node, through its engine, ssh or HTTP, and why they failed. In a site with
 * engines, an answer does not count: the machine runs, and the user should add its engine instead of attesting it. */
static void note_attempts(struct app *c, struct site_node *n) {
    const struct ssh_failure *login = shells_failure(c->task_world.shells, n->name);
    const char *why = engines_unreached(c->engines, n->name);
    const enum shell_contact contact = shells_contact(c->task_world.shells, n->name);
    bool has_answered = contact == SHELL_REACHED, has_failed = login || contact == SHELL_UNREACHED;
    if (!why && has_failed)
        why = login ? login->text : "ssh: no login before the timeout";
    const char *own[] = {n->name, n->address};
    for (size_t i = 0; i < 2 + val_len(n->hosts); i++) {
        const char *host = i < 2 ? own[i] : val_cstr(val_at(n->hosts, i - 2));
        for (struct map_iter it = map_iter(c->task_world.contacted); host && map_next(&it);) {
            if (!attest_same_name(without_port(c->arena, it.key), without_port(c->arena, host)))
                continue;
            has_failed |= *(const char *)it.value != 0;
            has_answered |= !*(const char *)it.value;
            why = why || n->engines[0] || !*(const char *)it.value ? why : it.value;
        }
    }
    n->is_tried = has_answered ? !site_has_engines(c->site) : has_failed && !shells_lack_route(c->task_world.shells, n->name);
    n->unreached = why ? arena_strdup(c->arena, why) : NULL;
}

void attest_note_attempts(struct app *c) {
    for (size_t i = 0; c->engines && i < c->site->nnodes; i++)
        note_attempts(c, &c->site->nodes[i]);
}

bool attest_observed(struct app *c, const struct runbook *rb, const struct model *state) {
    struct names all;
    if (!known_names(c, rb, state, &all))
        return false;
    attest_note_attempts(c);
    for (size_t i = 0; c->engines && i < c->site->nnodes; i++) /* a cluster's reading is an attempt, even if it runs elsewhere */
        for (size_t k = 0; k < rb->nparts; k++)
            c->site->nodes[i].is_tried |= rb->parts[k].cluster &&
                !shells_lack_route(c->task_world.shells, c->site->nodes[i].name) &&
                names_has(rb->parts[k].cluster->members, c->site->nodes[i].name);
    c->run_val = c->task_world.run = val_map_with(c->arena, c->run_val, "attested", counted(c, &all));
    return true;
}

static void add_keys(struct names *all, const struct val *members) {
    for (size_t i = 0; i < val_len(members); i++)
        add_name(all, members->map.pairs[i].key, members->map.pairs[i].key);
}

/* Reports a name that matches no machine (label is NULL), or two machines (label and other). */
static void refuse(struct app *c, const struct names *all, const char *word, const char *label, const char *other, bool warn) {
    struct val *labels = val_list_new(c->arena);
    const char **accepted = arena_array(c->arena, const char *, all->n + 1);
    size_t n = 0;
    for (size_t i = 0; i < all->n; i++)
        if (!names_has(labels, all->items[i].label)) {
            val_list_add(c->arena, labels, val_str(c->arena, all->items[i].label));
            accepted[n++] = all->items[i].label;
        }
    const char *why = other ? arena_printf(c->arena, "both %s and %s have this name or address", label, other) : "quorate knows no machine with this name or address";
    struct diag *d = (warn ? err_warn : err_add)(c->err, mark_none(), "attest-unknown", "--attest %s: %s", word, why);
    diag_accepted(c->err, d, word, accepted, n);
}

static void once(struct app *c, const char *label) {
    struct diag *d = err_warn(c->err, mark_none(), "attest-once", "--attest %s does not count yet. %s", label, attest_untried_text(c->arena, c->site, label));
    diag_hint(c->err, d, "%s, or confirm this with --attest %s%s", attest_untried_remedy(c->site), label, attest_untried_mark);
}

bool attest_known(struct app *c, const struct runbook *rb, const struct model *state, const struct plan *plan, const struct val *asked) {
    const struct val *words = typed(c);
    struct val *seen = val_list_new(c->arena);
    const size_t errors = c->err->nerrors;
    struct names all;
    if (!val_len(words))
        return true;
    if (!known_names(c, rb, state, &all))
        return false;
    add_keys(&all, plan ? plan->attests : NULL);
    add_keys(&all, plan ? plan->attested : NULL);
    add_keys(&all, asked);
    for (size_t i = 0; i < val_len(words); i++) {
        const char *word = val_cstr(val_at(words, i)), *other, *label = label_of(&all, word, &other);
        if ((!label || other) && !names_has(seen, word) && !(c->saved && names_has(c->saved->attested, word)))
            refuse(c, &all, word, label, other, plan && plan->refused);
        else if (label && !other && (!plan || plan->refused) && !names_has(val_get(c->run_val, "attested"), label))
            once(c, label); /* if the plan is not refused, the plan itself shows this warning */
        val_list_add(c->arena, seen, val_at(words, i));
    }
    return c->err->nerrors == errors;
}

const struct val *attest_labels(struct app *c, const struct runbook *rb, const struct model *state) {
    const struct val *words = typed(c);
    struct val *labels = val_map_new(c->arena);
    struct names all = {0};
    if (val_len(words) && !known_names(c, rb, state, &all))
        return NULL;
    for (size_t i = 0; i < val_len(words); i++) {
        const char *word = val_cstr(val_at(words, i)), *other, *label = label_of(&all, word, &other);
        if (!label && times(words, word) > 1) /* only a plan knows some members that quorate cannot try */
            label = word;
        if (!label || other) {
            refuse(c, &all, word, label, other, false);
            return NULL;
        }
        val_map_set(c->arena, labels, label, val_int(c->arena, val_get_int(labels, label, 0) + 1));
    }
    return labels;
}
