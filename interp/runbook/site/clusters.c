#include "runbook/site/clusters.h"

#include "base/clock.h"
#include "runbook/bind.h"
#include "runbook/load.h"
#include "runbook/reading.h"
#include "runbook/site/cluster_state.h"
#include "runbook/site/system.h"

#include <stdlib.h>
#include <string.h>

/* longer than the time after which ssh gives up on a machine (io/ssh/login.c) */
static const int64_t default_timeout_ms = 15 * 1000;
static const int64_t default_confirm_ms = 10 * 1000;

static const char *const kinds[] = {"primary", "majority", NULL};

static const struct field fault_fields[] = {
    {"if", F_EXPR, true, "a condition on the answer of a member, like `leads`", NULL, NULL},
    {"message", F_STRING, true, "the problem, in one line", NULL, NULL},
    {"repair", F_STRING | F_LIST, false, "the runbook that diagnose suggests. If it has the input `node`, it gets the member",
     NULL, NULL},
    {"causes", F_STRING, false, "in a system: the usual causes, for quorate doc", NULL, NULL},
    {"remedy", F_STRING, false, "what a person can do. diagnose shows it if the entry has no runbook", NULL, NULL},
    {0},
};

const struct field cluster_fields[] = {
    {"system", F_STRING, false, "a folder of runbooks whose system.yaml has the other keys. A key here replaces the system's key",
     NULL, NULL},
    {"with", F_MAP, false, "values for the system's `inputs`. For a secret, write NAME: { from: SOURCE }", NULL, NULL},
    {"kind", F_STRING, true, "primary: any member can lead. majority: a leader needs a majority of the members", NULL, kinds},
    {"members", F_LIST | F_TEMPLATE, true, "the nodes of the cluster. The other keys read each of them as `item`", NULL, NULL},
    {"needs", F_LIST, false, "the clusters or families that this cluster depends on. quorate repairs them first", NULL, NULL},
    {"command", F_LIST | F_TEMPLATE, false, "a program that prints the role of a member. It must not change anything", NULL, NULL},
    {"shell", F_STRING, false, "a script for sh -e instead of the program", NULL, NULL},
    {"script", F_STRING, false, "a script in a file beside this file instead of the program", NULL, NULL},
    {"http", F_MAP, false, "a request instead of the program", NULL, NULL},
    {"on", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"become", F_BOOL | F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"env", F_MAP | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"cwd", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"stdin", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"inputs", F_MAP, false, "inputs with `from` or `default`, as in a runbook, for example a password", NULL, NULL},
    {"timeout", F_DURATION, false, "the time limit for one member (default 15s)", NULL, NULL},
    {"parallel", F_INT, false, "how many members are asked at the same time (default 16)", NULL, NULL},
    {"leads", F_EXPR, true, "whether the member leads. Reads stdout, stderr, body, status or value. A match is enough", NULL,
     NULL},
    {"follows", F_EXPR, true, "whether the member follows a leader, and is connected to it now. With the kind primary, the "
                              "word never says that one member runs, and that the others are spare", NULL, NULL},
    {"down", F_EXPR, false, "whether the answer proves that the member does not run", NULL, NULL},
    {"position", F_EXPR, false, "how much data the member has: a number, a list such as {term, index}, or a map from "
                                "texts to independent counters. For the GTID domain 1, write p[\"1\"], because p[1] makes a list",
     NULL, NULL},
    {"history", F_EXPR, false, "the history that `position` counts in. With it, position 0 means no data", NULL, NULL},
    {"forks", F_EXPR, false, "a map from earlier histories to the position at which this history left them", NULL, NULL},
    {"at_least", F_EXPR, false, "whether the member can have more data than `position` says, as after a crash", NULL, NULL},
    {"started", F_EXPR, false, "a text or number that changes at each start of the member. It proves a restart", NULL, NULL},
    {"eligible", F_EXPR, false, "false for a member that must not be `best`, such as a delayed replica", NULL, NULL},
    {"voters", F_EXPR, false, "with kind majority: the number of voters that the member knows. Default: all members", NULL, NULL},
    {"parse", F_EXPR, false, "computes `value` of the member, for your own conditions. The other keys read the answer in JSON,"
                             " and the fields that `parse` adds to it", NULL, NULL},
    {"confirm", F_DURATION, false, "how long the loss of the leader must last before a promotion, and how long a member must "
                                   "work after a restart that nothing proves (default 10s)", NULL, NULL},
    {"repair", F_STRING | F_LIST, false, "the runbook that diagnose suggests without a leader. Of a list, the first that applies",
     NULL, NULL},
    {"rejoin", F_STRING | F_LIST, false, "likewise for a member that is down or alone. The runbook gets the input `node`", NULL,
     NULL},
    {"resolve", F_STRING | F_LIST, false, "likewise for two leaders", NULL, NULL},
    {"faults", F_LIST, false, "further problems that diagnose finds in the answers", fault_fields, NULL},
    {"state", F_MAP, false, "readings of slow facts, which runbooks read as cluster.state.NAME[MEMBER]. quorate asks each member "
                            "that has answered, once for each command. `mock` is the default answer in a rehearsal", NULL, NULL},
    {"risks", F_LIST, false, "what a site can correct before a fault. check --live, plans and diagnose show them", risk_fields,
     NULL},
    {0},
};

/* ---- reading the site ---- */

bool cluster_declare(struct library *lib, const char *name) {
    return strcmp(name, "attested") != 0 && library_add_copy(lib, CLUSTER_FAMILY, name);
}

void clusters_declare(struct library *lib, const struct site *site, struct err *err) {
    const struct val *all = val_get(site->doc, "clusters");
    for (size_t i = 0; val_is(all, VAL_MAP) && i < val_len(all); i++) {
        const struct val_pair *p = &all->map.pairs[i];
        if (!cluster_declare(lib, p->key))
            diag_hint(err, err_add(err, p->mark, "bad-name", "quorate uses the name '%s' itself, so a cluster cannot have it",
                                   p->key),
                      "choose another name, such as my_%s", p->key);
    }
}

static const struct val *only_keys(struct arena *a, const struct val *v, const char *const *keys) {
    struct val *some = val_map_new(a);
    for (; *keys; keys++)
        if (val_get(v, *keys))
            val_map_set_marked(a, some, *keys, val_pair(v, *keys)->mark, val_get(v, *keys));
    return val_marked(a, some, v->mark);
}

static void read_members(struct loading *ld, struct site_cluster *c, const struct val *written, const struct val *site_val) {
    const struct scope scope = {.lib = ld->ld->lib, .site = site_val};
    const struct site *site = ld->ld->site;
    struct call_signal sig = {0};
    struct tmpl *t;
    const struct val *list = NULL;
    if (!tmpl_parse(ld->ld->sandbox, ld->arena, written, &t, ld->err) ||
        tmpl_eval(ld->ld->sandbox, t, &scope, false, ld->arena, &list, &sig, ld->err) == CALL_ERROR)
        return;
    if (!val_is(list, VAL_LIST) || !val_len(list)) {
        diag_hint(ld->err, err_add(ld->err, written->mark, "no-members", "the cluster %s has no list of members", c->name),
                  "write a list of nodes, or ${{ site.groups.NAME }} with a group that nodes have under 'groups'");
        return;
    }
    struct val *names = val_list_new(ld->arena), *seen = val_map_new(ld->arena);
    for (size_t i = 0; i < val_len(list); i++) {
        const char *name = val_cstr(val_as_text(ld->arena, val_at(list, i)));
        if (!name || !site_node(site, name))
            err_add(ld->err, written->mark, "unknown-node", "the member '%s' of %s is not a node of the site",
                    name ? name : val_kind_name(val_at(list, i)->kind), c->name);
        else if (val_get(seen, name))
            err_add(ld->err, written->mark, "bad-item", "the cluster %s has the member '%s' twice", c->name, name);
        else
            val_list_add(ld->arena, names, val_str(ld->arena, name));
        val_map_set(ld->arena, seen, name ? name : "", val_null());
    }
    c->members = c->alias.members = c->own_members = val_marked(ld->arena, names, written->mark);
    c->members_tmpl = t;
}

void clusters_use_nodes(const struct site *site, const struct val *site_val, struct arena *a) {
    for (size_t i = 0; site && i < site->nclusters; i++) {
        struct site_cluster *c = &site->clusters[i];
        const struct scope scope = {.lib = c->ld->lib, .site = site_val};
        struct call_signal sig = {0};
        const struct val *list = NULL;
        bool ok = site_val && tmpl_eval(c->ld->sandbox, c->members_tmpl, &scope, false, a, &list, &sig, err_new(a)) == CALL_OK &&
                  val_is(list, VAL_LIST) && val_len(list);
        for (size_t k = 0; ok && k < val_len(list); k++)
            ok = val_cstr(val_at(list, k)) != NULL;
        c->members = c->alias.members = ok ? list : c->own_members;
    }
}

void cluster_add_fact(struct loading *ld, struct site_cluster *c, const char *name, const struct val *written) {
    struct expr *e = expression_load(ld, written);
    if (!e)
        return;
    refs_check_answer(ld, ld->rb->parts[0].reading, e, name);
    c->facts[c->nfacts++] = (struct cluster_fact){.name = name, .expr = e};
}

static bool is_solo(const struct val *v) {
    return !strcmp(val_get_str(v, "follows", ""), "never") && !strcmp(val_get_str(v, "kind", ""), "primary");
}

static void read_facts(struct loading *ld, struct site_cluster *c, const struct val *v) {
    static const char *const keys[] =
        {"parse", "leads", "follows", "down", "position", "history", "forks", "at_least", "started", "eligible", "voters"};
    const struct val *faults = val_get(v, "faults");
    c->facts = arena_array(ld->arena, struct cluster_fact, sizeof keys / sizeof *keys + val_len(faults));
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (strcmp(keys[i], "follows") != 0 || !is_solo(v))
            cluster_add_fact(ld, c, keys[i], val_get(v, keys[i]));
    for (size_t i = 0; i < val_len(faults); i++)
        cluster_add_fact(ld, c, arena_printf(ld->arena, "fault %zu", i + 1), val_get(val_at(faults, i), "if"));
}

/* Reports the keys that would have no effect. */
static void check_evidence_keys(struct loading *ld, const struct val *v) {
    static const char *const needs[][2] = {{"history", "position"}, {"at_least", "position"}, {"forks", "history"}};
    for (size_t i = 0; i < sizeof needs / sizeof *needs; i++)
        if (val_get(v, needs[i][0]) && !val_get(v, needs[i][1]))
            err_add(ld->err, val_pair(v, needs[i][0])->mark, "misplaced-key", "'%s' needs '%s'", needs[i][0], needs[i][1]);
    if (val_get(v, "voters") && strcmp(val_get_str(v, "kind", ""), "majority") != 0)
        err_add(ld->err, val_pair(v, "voters")->mark, "misplaced-key", "'voters' needs 'kind: majority'");
}

bool cluster_read_asking(struct loading *ld, const struct site_cluster *c, const struct val_pair *p) {
    static const char *const keys[] =
        {"command", "shell", "script", "http", "on", "become", "env", "cwd", "stdin", "timeout", "parallel", NULL};
    struct arena *a = ld->arena;
    const struct val *inputs = val_get(p->val, "inputs");
    const struct val *v = val_map_with(a, only_keys(a, p->val, keys), "for_each", c->members);
    if (!reading_is_meant(v)) {
        err_add(ld->err, p->mark, "no-form",
                "the cluster %s needs 'command', 'shell', 'script' or 'http' to ask a member for its role", c->name);
        return false;
    }
    const struct val *http = val_get(v, "http");
    int64_t timeout_ms = duration_or(val_get_str(v, "timeout", NULL), default_timeout_ms);
    if (http && !val_get(http, "timeout")) { /* the request ends first, because only its own error shows how far it came */
        http = val_map_with(a, http, "timeout", val_printf(a, "%lldms", (long long)timeout_ms));
        timeout_ms += 1000;
    }
    v = http ? val_map_with(a, v, "http", val_map_with(a, http, "any_failure", val_bool(a, true))) : v;
    v = val_map_with(a, v, "timeout", val_printf(a, "%lldms", (long long)timeout_ms));
    ld->rb->inputs = arena_array(a, struct input, val_len(inputs) + 1);
    for (size_t i = 0; i < val_len(inputs); i++)
        (void)input_load(ld, &inputs->map.pairs[i], &ld->rb->inputs[ld->rb->ninputs++]);
    ld->rb->parts = arena_new_of(a, struct part);
    if (!reading_load(ld, &(struct val_pair){.key = p->key, .mark = p->mark, .val = v}, ld->rb->parts))
        return false;
    ld->rb->nparts = 1;
    refs_check(ld);
    return true;
}

bool cluster_bind_settings(struct site_cluster *c, const struct val *given, struct arena *a, struct err *err) {
    struct runbook settings = *c->asking;
    const size_t errors = err->nerrors;
    settings.nparts = 0;
    settings.inputs = memcpy(arena_array(a, struct input, settings.ninputs + 1), settings.inputs,
                             settings.ninputs * sizeof *settings.inputs);
    for (struct input *in = settings.inputs; in < settings.inputs + settings.ninputs; in++) {
        const bool is_assumed = !in->def && (in->from || !c->system || c->ld->site->trial_system);
        if (!is_assumed || val_get(given, in->name))
            continue;
        if (input_is_secret(in))
            given = val_map_with(a, given, in->name, val_secret(a, val_str(a, "***")));
        *in = (struct input){.name = in->name, .mark = in->mark, .type = "any"};
    }
    const struct bind_spec spec = {.ld = c->ld, .rb = &settings, .given = given, .state = model_new(c->ld->sandbox),
                                   .site = c->site_val};
    struct bind *b = bind_new(a, &spec);
    const struct bind_want *wants;
    size_t n;
    (void)bind_step(b, &wants, &n, err);
    model_free(spec.state);
    struct val *with = val_map_new(a);
    for (size_t i = 0; i < val_len(bind_inputs(b)); i++) { /* without nil, so that the whole map can be an `env` */
        const struct val_pair *p = &bind_inputs(b)->map.pairs[i];
        if (!val_is_null(p->val))
            val_map_set(a, with, p->key, p->val);
    }
    c->alias.with = with;
    return err->nerrors == errors;
}

static void check_required_settings(struct loading *ld, const struct site_cluster *c, struct mark at) {
    for (const struct input *in = ld->rb->inputs; in < ld->rb->inputs + ld->rb->ninputs; in++)
        if (!in->def && !in->from && (in->required || input_is_secret(in)))
            diag_hint(ld->err, err_add(ld->err, at, "missing-input", "the cluster %s needs the setting '%s'", c->name, in->name),
                      "add with: { %s: %s }", in->name, input_is_secret(in) ? "{ from: \"env:NAME\" }" : "VALUE");
}

/* Returns the entry of the site with the keys of its system, or NULL after an error. */
static const struct val *add_system(struct loading *ld, struct site_cluster *c, const struct val *written) {
    const struct val *name = val_get(written, "system");
    c->system = val_cstr(name) ? system_named(ld->ld, val_cstr(name)) : ld->ld->site->trial_system;
    if (!name && val_pair(written, "with"))
        err_add(ld->err, val_pair(written, "with")->mark, "misplaced-key", "'with' needs 'system'");
    if (c->system)
        library_add_system(ld->ld->lib, c->name, c->system->name, system_alias(ld->arena, c->system->name));
    if (c->system && !val_get(written, "script"))
        ld->rb->src = c->system->src;
    if (c->system || !val_cstr(name))
        return c->system ? system_merge(ld->ld, c->system, written, ld->err) : written;
    const struct val *all = system_names(ld->ld);
    const char **names = arena_array(ld->arena, const char *, val_len(all) + 1);
    for (size_t i = 0; i < val_len(all); i++)
        names[i] = val_cstr(val_at(all, i));
    struct diag *d = err_add(ld->err, name->mark, "unknown-system", "unknown system '%s'", val_cstr(name));
    diag_accepted(ld->err, d, val_cstr(name), names, val_len(all));
    diag_note(ld->err, d, "your own system is a folder in 'library' whose system.yaml has keys such as 'leads' and 'follows'");
    return NULL;
}

static void read_cluster(struct loader *l, const struct val_pair *entry, const struct val *site_val, struct site_cluster *c,
                         struct err *err) {
    static const char *const described[] = {"kind", "faults", NULL}, *const runbooks[] = {"repair", "rejoin", "resolve", NULL};
    struct arena *a = l->arena;
    struct val_pair merged = *entry, *p = &merged;
    struct runbook *rb = arena_new_of(a, struct runbook);
    struct loading ld = {.ld = l, .arena = a, .rb = rb, .err = err, .name = p->key, .ids = map_new(a), .advised = map_new(a),
                         .asked = c};
    const size_t errors = err->nerrors;
    *rb = (struct runbook){.name = arena_printf(a, "the cluster %s", p->key), .src = l->site->src, .doc = p->val};
    *c = (struct site_cluster){.name = p->key, .ld = l, .asking = rb, .site_val = site_val, .unreached = map_new(a),
                               .leaderless = arena_new_of(a, struct leaderless)};
    name_check(&ld, p->mark, p->key, "the name of a cluster");
    c->alias.name = c->name;
    rb->doc = p->val = add_system(&ld, c, p->val);
    if (!p->val || !schema_check(p->val, cluster_fields, NULL, rb->name, err))
        return;
    read_members(&ld, c, val_get(p->val, "members"), site_val);
    if (err->nerrors != errors || !cluster_read_asking(&ld, c, p))
        return;
    check_evidence_keys(&ld, p->val);
    read_facts(&ld, c, p->val);
    if (c->system && !l->site->trial_system)
        check_required_settings(&ld, c, p->mark);
    if (err->nerrors == errors)
        (void)cluster_bind_settings(c, NULL, a, c->system ? err : err_new(a));
    c->confirm_ms = duration_or(val_get_str(p->val, "confirm", NULL), default_confirm_ms);
    c->description = val_map_with(a, only_keys(a, p->val, described), "runbooks", only_keys(a, p->val, runbooks));
    if (val_get(p->val, "history"))
        c->description = val_map_with(a, c->description, "has_history", val_bool(a, true));
    if (val_get(p->val, "at_least"))
        c->description = val_map_with(a, c->description, "has_bounds", val_bool(a, true));
    c->is_solo = is_solo(p->val);
    if (c->is_solo)
        c->description = val_map_with(a, c->description, "is_solo", val_bool(a, true));
    c->probe = library_get(l->lib, arena_printf(a, "%s.members", p->key), DEF_PROBE, p->mark, err);
}

bool clusters_load(struct loader *ld, struct site *site, const struct val *site_val, struct err *err) {
    const struct val *all = val_get(site->doc, "clusters");
    const size_t errors = err->nerrors;
    struct site_cluster *clusters = arena_array(ld->arena, struct site_cluster, val_len(all) + 1);
    for (size_t i = 0; i < val_len(all); i++)
        read_cluster(ld, &all->map.pairs[i], site_val, &clusters[i], err);
    if (err->nerrors == errors && !site->trial_system)
        clusters_order(ld, all, err);
    site->clusters = clusters; /* only now, so that no cluster can read the state of another cluster */
    site->nclusters = err->nerrors == errors ? val_len(all) : 0;
    for (size_t i = 0; i < site->nclusters; i++)
        cluster_state_load(&clusters[i], all->map.pairs[i].val, err);
    site->nclusters = err->nerrors == errors ? site->nclusters : 0;
    return err->nerrors == errors;
}

/* ---- queries ---- */

struct site_cluster *site_cluster(const struct site *site, const char *name) {
    for (size_t i = 0; site && name && i < site->nclusters; i++)
        if (!strcmp(site->clusters[i].name, name))
            return &site->clusters[i];
    return NULL;
}

const struct val *cluster_call(const struct site_cluster *c, const char *function, const struct val *a, const struct val *b,
                               struct arena *arena, struct err *err) {
    const struct def *d = library_get(c->ld->lib, arena_printf(arena, "%s.%s", c->name, function), DEF_FUNC, mark_none(), err);
    struct model *none = model_new(c->ld->sandbox);
    struct call_signal sig = {0};
    const struct val *args[] = {a, b}, *result = NULL;
    const enum call_result r = d ? model_call(none, d, FN_CALL, args, b ? 2 : 1, arena, &result, NULL, &sig, err) : CALL_ERROR;
    model_free(none);
    if (r != CALL_OK && r != CALL_ERROR)
        err_add(err, mark_none(), "unobserved", "%s", sig.text);
    return r == CALL_OK && !val_is_null(result) ? result : NULL;
}

const struct val *cluster_refresh(const struct site_cluster *c, const struct val *observed, const struct val *earlier,
                                  struct arena *a) {
    struct err *errors = err_new(a);
    if (val_unobserved_why(observed))
        return observed;
    static const char *const from_site[] = {"has_history", "has_bounds", "is_solo"}; /* a world file can lack them */
    for (size_t i = 0; val_is(observed, VAL_MAP) && i < sizeof from_site / sizeof *from_site; i++)
        if (val_get(c->description, from_site[i]))
            observed = val_map_with(a, observed, from_site[i], val_bool(a, true));
    if (val_is(observed, VAL_MAP) && !val_get(observed, "runbooks"))
        observed = val_map_with(a, observed, "runbooks", val_get(c->description, "runbooks"));
    const struct val *v = cluster_call(c, "refresh", observed, earlier && !val_unobserved_why(earlier) ? earlier : NULL, a,
                                       errors);
    const char *why = errors->first ? errors->first->message : "nil";
    return v ? v : val_unobserved(a, arena_printf(a, "state.%s is not valid: %s", c->name, why));
}

static int by_name(const void *a, const void *b) {
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void add_members(struct map *names, const struct site_cluster *c) {
    for (size_t i = 0; i < val_len(c->members); i++)
        map_put(names, val_cstr(val_at(c->members, i)), names);
}

static const struct val *sorted_names(struct arena *a, const struct map *names) {
    const char **all = arena_array(a, const char *, map_count(names) + 1);
    struct val *list = val_list_new(a);
    size_t n = 0;
    for (struct map_iter it = map_iter(names); map_next(&it);)
        all[n++] = it.key;
    qsort(all, n, sizeof *all, by_name);
    for (size_t i = 0; i < n; i++)
        val_list_add(a, list, val_str(a, all[i]));
    return list;
}

const struct val *site_cluster_hosts(struct arena *a, const struct site *site) {
    struct map *names = map_new(a);
    for (size_t i = 0; i < site->nclusters; i++)
        add_members(names, &site->clusters[i]);
    return sorted_names(a, names);
}

static void add_hosts(struct map *names, const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct member_change *change = rb->all[i]->change;
        if (change)
            add_members(names, change->cluster);
        if (rb->all[i]->sub)
            add_hosts(names, rb->all[i]->sub);
    }
}

const struct val *runbook_cluster_hosts(struct arena *a, const struct runbook *rb) {
    struct map *names = map_new(a);
    add_hosts(names, rb);
    return sorted_names(a, names);
}
