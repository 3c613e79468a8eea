#include "runbook/site/cluster_state.h"

#include "runbook/load.h"
#include "runbook/reading.h"
#include "runbook/site/system.h"

#include <string.h>

const struct field risk_fields[] = {
    {"id", F_STRING, true, "the name for --accept-risk", NULL, NULL},
    {"if", F_EXPR, true, "a condition on `cluster` for the member `item`. nil, false, \"\" and an empty table do not hold. "
                         "{ unchecked = WHY } means that it cannot be decided", NULL, NULL},
    {"message", F_STRING, true, "what can go wrong, and why. ${{ value }} is the result of `if`", NULL, NULL},
    {"remedy", F_STRING, false, "what a person can do. The lines after the first one are lines to copy", NULL, NULL},
    {"before", F_LIST, false, "only plans that do this to the member show the risk: promotes, joins, stops, demotes or fences. "
                              "With [], no plan shows it", NULL, NULL},
    {"optional", F_BOOL, false, "true: only check --live shows the risk, as a warning that keeps its status 0", NULL, NULL},
    {0},
};

const struct field cluster_mock_fields[] = {
    {"stdout", F_STRING, false, "the output", NULL, NULL},
    {"stderr", F_STRING, false, "the error output", NULL, NULL},
    {"body", F_ANY, false, "the answer to a request", NULL, NULL},
    {"status", F_INT, false, "the status", NULL, NULL},
    {"value", F_ANY, false, "the output as JSON", NULL, NULL},
    {0},
};

/* ---- loading ---- */

static void load_reading(struct loading *ld, struct site_cluster *c, const struct val_pair *p) {
    struct arena *a = ld->arena;
    struct cluster_reading *r = &c->state->readings[c->state->nreadings];
    struct val *keys = val_map_new(a);
    name_check(ld, p->mark, p->key, "the name of a reading");
    if (!reading_is_meant(p->val)) {
        err_add(ld->err, p->mark, "no-form", "cluster.state.%s needs 'command', 'shell', 'script' or 'http'", p->key);
        return;
    }
    keys->mark = p->val->mark;
    val_map_set(a, keys, "for_each", val_str(a, "${{ sorted(keys(cluster.members)) }}"));
    for (const struct val_pair *key = p->val->map.pairs; key < p->val->map.pairs + val_len(p->val); key++)
        if (strcmp(key->key, "mock") != 0)
            val_map_set_marked(a, keys, key->key, key->mark, key->val);
    *r = (struct cluster_reading){.name = p->key, .mock = val_get(p->val, "mock")};
    if (r->mock)
        (void)schema_check(r->mock, cluster_mock_fields, NULL, "a mock", ld->err);
    const struct val_pair named = {.key = arena_printf(a, "%s.state.%s", c->name, p->key), .mark = p->mark, .val = keys};
    if (!reading_load(ld, &named, &r->part))
        return;
    part_add(ld, r->part);
    c->state->nreadings++;
}

static void check_before(struct loading *ld, const struct val *before) {
    for (size_t i = 0; i < val_len(before); i++) {
        const char *word = val_cstr(val_at(before, i)) ? val_cstr(val_at(before, i)) : "";
        size_t n = 0;
        bool is_known = false;
        for (; member_change_keys[n]; n++)
            is_known |= !strcmp(member_change_keys[n], word);
        if (!is_known)
            diag_accepted(ld->err, err_add(ld->err, val_at(before, i)->mark, "unknown-word", "'before' cannot have '%s'", word),
                          word, member_change_keys, n);
    }
}

static void load_risk(struct loading *ld, struct cluster_state *s, const struct val *v) {
    struct cluster_risk *r = &s->risks[s->nrisks++];
    const struct val *id = val_get(v, "id");
    *r = (struct cluster_risk){.id = val_cstr(id), .before = val_get(v, "before"), .cond = expression_load(ld, val_get(v, "if"))};
    r->is_optional = val_get_bool(v, "optional", false);
    check_id_spelling(ld, id);
    for (const struct cluster_risk *other = s->risks; other < r; other++)
        if (!strcmp(other->id, r->id))
            err_add(ld->err, id->mark, "duplicate-id", "another risk has the ID '%s'", r->id);
    check_before(ld, r->before);
    (void)tmpl_parse(ld->ld->sandbox, ld->arena, val_get(v, "message"), &r->message, ld->err);
    if (val_get(v, "remedy"))
        (void)tmpl_parse(ld->ld->sandbox, ld->arena, val_get(v, "remedy"), &r->remedy, ld->err);
    refs_check_risk(ld, r->cond, r->message, r->remedy);
}

void cluster_state_load(struct site_cluster *c, const struct val *written, struct err *err) {
    struct arena *a = c->ld->arena;
    const struct val *readings = val_get(c->asking->doc, "state"), *risks = val_get(c->asking->doc, "risks");
    if (!val_len(readings) && !val_len(risks))
        return;
    struct runbook *rb = arena_new_of(a, struct runbook);
    struct loading ld = {.ld = c->ld, .arena = a, .rb = rb, .err = err, .name = c->name, .ids = map_new(a), .advised = map_new(a),
                         .has_chosen = true, .is_in_system = true};
    *rb = (struct runbook){.name = c->asking->name, .doc = c->asking->doc, .inputs = c->asking->inputs, .cluster = c,
                           .src = c->system && !val_get(written, "state") ? c->system->src : c->ld->site->src,
                           .ninputs = c->asking->ninputs};
    c->state = arena_new_of(a, struct cluster_state);
    *c->state = (struct cluster_state){.rb = rb, .readings = arena_array(a, struct cluster_reading, val_len(readings) + 1),
                                       .risks = arena_array(a, struct cluster_risk, val_len(risks) + 1)};
    for (size_t i = 0; i < val_len(readings); i++)
        load_reading(&ld, c, &readings->map.pairs[i]);
    refs_check(&ld);
    for (size_t i = 0; i < val_len(risks); i++)
        load_risk(&ld, c->state, val_at(risks, i));
    for (const struct part *p = rb->parts; p && p < rb->parts + rb->nparts; p++)
        if (p->cluster && p->cluster != c)
            err_add(err, p->mark, "unknown-state", "'state' and 'risks' of %s can read only their own cluster", c->name);
}

void cluster_state_use_site(const struct site *site, const struct val *site_val) {
    for (size_t i = 0; site && i < site->nclusters; i++)
        if (site->clusters[i].state)
            site->clusters[i].state->site = site_val;
}

const char *cluster_reading_old_name(struct arena *a, const struct site_cluster *c, const struct cluster_reading *r) {
    return arena_printf(a, "%s_%s", c->system ? system_alias(a, c->system->name) : c->name, r->name);
}

/* ---- readings ---- */

/* Returns NULL if the member has answered. A further command would only wait for the others. */
static const char *explain_unasked(struct arena *a, const struct val_pair *member) {
    if (val_get_bool(member->val, "unreachable", false))
        return arena_printf(a, "quorate cannot reach %s", member->key);
    const bool is_unknown = !strcmp(val_get_str(member->val, "role", ""), "unknown");
    return is_unknown ? arena_printf(a, "the role of %s is unknown", member->key) : NULL;
}

/* The caller must free the model in the result. */
static struct scope open_scope(const struct site_cluster *c, const struct val *cluster, struct model **ret_state) {
    *ret_state = model_new(c->ld->sandbox);
    model_set(*ret_state, c->name, cluster);
    return (struct scope){.lib = c->ld->lib, .state = *ret_state, .inputs = c->alias.with,
                          .site = c->state->site ? c->state->site : c->site_val};
}

const struct val *cluster_state_calls(struct arena *a, const struct site_cluster *c, const struct cluster_reading *r,
                                      const struct val *observed) {
    const struct val *members = val_get(observed, "members"), *calls;
    struct val *asked = val_map_new(a);
    for (size_t i = 0; i < val_len(members); i++)
        if (!explain_unasked(a, &members->map.pairs[i]))
            val_map_set(a, asked, members->map.pairs[i].key, val_null());
    struct model *state;
    const struct scope scope = open_scope(c, observed, &state);
    struct call_signal sig = {0};
    struct err *errors = err_new(a);
    if (reading_calls(c->ld, &r->part, &scope, asked, a, &calls, &sig, errors) != CALL_OK)
        calls = val_unobserved(a, errors->first ? errors->first->message : sig.text);
    model_free(state);
    return calls;
}

/* The journal stores the cluster after each change, so an answer in JSON is kept only as its value. */
static const struct val *complete_reading(struct arena *a, const struct val *members, const struct val *answers) {
    struct val *all = val_map_new(a);
    for (size_t i = 0; i < val_len(members); i++) {
        const char *member = members->map.pairs[i].key, *why = explain_unasked(a, &members->map.pairs[i]);
        const struct val *v = val_unobserved_why(answers) ? answers : val_get(answers, member);
        if (val_is(val_get(v, "value"), VAL_MAP) && val_get_str(v, "stdout", "")[0] == '{')
            v = val_map_with(a, v, "stdout", val_str(a, ""));
        if (why || v)
            val_map_set(a, all, member, why ? val_unobserved(a, why) : v);
    }
    return all;
}

/* ---- risks ---- */

static bool holds(const struct val *v) {
    if (val_is(v, VAL_BOOL))
        return v->boolean;
    if (val_is(v, VAL_MAP) || val_is(v, VAL_LIST))
        return val_len(v) > 0;
    return !val_is_null(v) && !(val_cstr(v) && !*val_cstr(v));
}

/* A command can answer with its status, as `systemctl is-enabled` does. So a failure hides only an output that is empty.
 * hides_doubtful: it also hides an output that comes with an error text, and can be incomplete. */
static const struct val *hide_failure(struct arena *a, const char *reading, const struct val *answer, bool hides_doubtful) {
    if (val_get_bool(answer, "ok", true))
        return answer;
    const char *output = val_get(answer, "body") ? "body" : "stdout", *said = val_get_str(answer, "stderr", "");
    const struct val *hidden = val_unobserved(
        a, arena_printf(a, "cluster.state.%s has ended with the status %lld%s%.*s", reading,
                        (long long)val_get_int(answer, "status", 0), *said ? ": " : "", (int)strcspn(said, "\n"), said));
    const bool is_doubtful = hides_doubtful && (*said || val_get(answer, "body")), is_empty = !*val_get_str(answer, output, "");
    if (is_doubtful || (is_empty && !val_get(answer, "value")))
        return val_map_with(a, val_map_with(a, answer, output, hidden), "value", hidden);
    return answer;
}

static const struct val *hide_failures(struct arena *a, const struct val *readings, bool hides_doubtful) {
    struct val *all = val_map_new(a);
    for (const struct val_pair *r = readings->map.pairs; r && r < readings->map.pairs + val_len(readings); r++) {
        struct val *answers = val_map_new(a);
        for (size_t i = 0; i < val_len(r->val); i++)
            val_map_set(a, answers, r->val->map.pairs[i].key, hide_failure(a, r->key, r->val->map.pairs[i].val, hides_doubtful));
        val_map_set(a, all, r->key, answers);
    }
    return all;
}

/* Returns an entry of `risks` (stdlib/clusters/probes/members.lua), or NULL. */
static const struct val *evaluate_risk(struct arena *a, const struct site_cluster *c, const struct cluster_risk *r,
                                       struct scope scope) {
    struct call_signal sig = {0};
    struct err *errors = err_new(a);
    const struct val *v = NULL;
    const enum call_result result = expr_eval(c->ld->sandbox, r->cond, &scope, a, &v, &sig, errors);
    const char *why = result == CALL_OK ? NULL : errors->first && result == CALL_ERROR ? errors->first->message : sig.text;
    if (result != CALL_OK && !why)
        why = "its condition has failed";
    if (!why && !holds(v))
        return NULL;
    struct val *found = val_map_new(a);
    val_map_set_text(a, found, "id", r->id);
    val_map_set(a, found, "member", scope.item);
    if (r->before)
        val_map_set(a, found, "before", r->before);
    if (r->is_optional)
        val_map_set(a, found, "optional", val_bool(a, true));
    if (why) {
        val_map_set_text(a, found, "unchecked", why);
        val_map_set(a, found, "is_unobserved", val_bool(a, true));
    } else if (val_get_str(v, "unchecked", NULL)) {
        val_map_set(a, found, "unchecked", val_get(v, "unchecked"));
    } else {
        scope.names = val_map_with(a, NULL, "value", v);
        val_map_set_text(a, found, "message", tmpl_text(c->ld->sandbox, r->message, &scope, a));
        val_map_set_text(a, found, "remedy", r->remedy ? tmpl_text(c->ld->sandbox, r->remedy, &scope, a) : NULL);
    }
    return found;
}

/* An outage cuts the readings short, and a runbook goes on without them. Each plan must say this. */
static void add_missing_readings(struct arena *a, const struct val *readings, const char *member, struct val *risks) {
    for (size_t i = 0; i < val_len(readings); i++) {
        const char *why = val_unobserved_why(val_get(readings->map.pairs[i].val, member));
        if (!why)
            continue;
        struct val *found = val_map_new(a);
        val_map_set_text(a, found, "id", readings->map.pairs[i].key);
        val_map_set_text(a, found, "member", member);
        val_map_set_text(a, found, "unchecked", why);
        val_map_set(a, found, "is_reading", val_bool(a, true));
        val_list_add(a, risks, found);
    }
}

const struct val *cluster_state_judge(struct arena *a, const struct site_cluster *c, const struct val *observed,
                                      const struct val *answers) {
    const struct cluster_state *s = c->state;
    const struct val *members = val_get(observed, "members");
    struct val *readings = val_map_new(a), *risks = val_list_new(a);
    for (const struct cluster_reading *r = s->readings; r < s->readings + s->nreadings; r++)
        val_map_set(a, readings, r->name, complete_reading(a, members, val_get(answers, r->name)));
    struct model *sure_state, *doubtful_state;
    struct scope sure = open_scope(c, val_map_with(a, observed, "state", hide_failures(a, readings, true)), &sure_state);
    struct scope doubtful =
        open_scope(c, val_map_with(a, observed, "state", hide_failures(a, readings, false)), &doubtful_state);
    for (const struct cluster_risk *r = s->risks; r < s->risks + s->nrisks; r++)
        for (size_t i = 0; i < val_len(members); i++) {
            sure.item = doubtful.item = val_str(a, members->map.pairs[i].key);
            const struct val *found = explain_unasked(a, &members->map.pairs[i]) ? NULL : evaluate_risk(a, c, r, sure);
            /* an incomplete output can prove a risk, but not its absence */
            const struct val *proved = val_get(found, "is_unobserved") ? evaluate_risk(a, c, r, doubtful) : NULL;
            if (found)
                val_list_add(a, risks, val_get(proved, "message") ? proved : found);
        }
    model_free(sure_state);
    model_free(doubtful_state);
    for (size_t i = 0; !val_len(val_get(observed, "leading")) && i < val_len(members); i++)
        if (!explain_unasked(a, &members->map.pairs[i]))
            add_missing_readings(a, readings, members->map.pairs[i].key, risks);
    return val_map_with(a, val_map_with(a, NULL, "state", readings), "risks", risks);
}

const struct val *cluster_state_add(struct arena *a, const struct val *observed, const struct val *judged) {
    return val_map_with(a, val_map_with(a, observed, "state", val_get(judged, "state")), "risks", val_get(judged, "risks"));
}
