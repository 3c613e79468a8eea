#include "run/runner.h"

#include "io/shell/sudo_verdict.h"
#include "run/observe/memory.h"
#include "runbook/reading.h"
#include "runbook/site/cluster_state.h"

#include <string.h>

/* Observes a cluster of the site: asks each member, evaluates the site's expressions for each answer, and lets the cluster's
 * probe compute the state. */

/* A machine that does not react delays each look by seconds, while the cluster has no leader. So its last answer stays valid for
 * this time, except for a promotion, for a step that names this member, and with probe_call.asks_all. A promotion relies on
 * ssh_host_watch instead, which notices the return of a machine as fast as a new login. The watch cannot replace this time,
 * because it knows only ssh: each look at a member with `http` would wait 5 s for the connection. */
static const int64_t unreached_ms = 30 * 1000;
/* After a longer pause between the answers of two looks, a leader can have come and gone. The first look waits 5 s for a machine
 * without power. */
static const int64_t max_pause_ms = 7000;
/* Without a leader, a reading of `state` that hangs must not delay the repair for long. A machine under load needs this time. */
static const int64_t outage_reading_ms = 15000;

/* See site_cluster.is_brief. */
static const int64_t brief_ms = 2000;

struct unreached {
    const struct val *answer; /* NULL: the machine has reacted since */
    int64_t at;               /* monotonic ms */
};

struct asking {
    struct arena *arena;
    struct runner *runner;
    struct probe_call call;
    struct val *answers, *calls; /* calls: those that are sent now */
    int64_t answered_ms;         /* monotonic: the last answer of a machine that has reacted */
    const struct val *observed;  /* the cluster, while its `state` is read */
    struct val *state_answers;   /* see cluster_state_judge */
};

static const struct val *evaluate(struct arena *a, const struct site_cluster *c, const struct cluster_fact *fact,
    const struct scope *scope) {
    struct call_signal sig = {0};
    struct err *errors = err_new(a);
    const struct val *v = NULL;
    const bool is_check = c->is_health_entry && !strcmp(fact->name, "check");
    enum call_result result = expr_eval(c->ld->sandbox, fact->expr, scope, a, &v, &sig, errors);
    bool holds = val_is(v, VAL_STRING) || val_is(v, VAL_INT) || val_is(v, VAL_DOUBLE); /* such as the result of stdout:match() */
    if (is_check && result == CALL_OK && !holds && !val_is_null(v))
        result = expr_test(c->ld->sandbox, fact->expr, scope, a, &holds, &sig, errors);
    if (result == CALL_OK)
        return val_map_with(a, val_map_new(a), "value", is_check ? val_bool(a, holds) : v);
    return val_map_with(a, val_map_new(a), "error", val_str(a, errors->first ? errors->first->message : sig.text));
}

static bool is_cut_short(const struct site_cluster *c) {
    return c->is_brief && c->asking->parts[0].reading->timeout_ms > brief_ms;
}

/* So a system can move a field from its script to `parse`, and the keys of a site still find it. */
static const struct val *add_parsed_fields(struct arena *a, const struct val *answer, const struct val *parsed) {
    for (size_t i = 0; val_is(answer, VAL_MAP) && val_is(parsed, VAL_MAP) && i < val_len(parsed); i++)
        if (!val_pair(answer, parsed->map.pairs[i].key))
            answer = val_map_with(a, answer, parsed->map.pairs[i].key, parsed->map.pairs[i].val);
    return answer;
}

const struct val *member_answer(
    struct arena *a, const struct site_cluster *c, const struct val *calls, const struct val *call, const struct val *result) {
    static const char *const passed[] = {"ok", "status", "failure", "cause", "error", "unreachable"};
    const bool is_request = c->asking->parts[0].reading->step.def != NULL;
    const struct val *outputs = val_get(result, "outputs");
    struct val *answer = val_map_new(a), *facts = val_map_new(a);
    for (size_t i = 0; i < sizeof passed / sizeof *passed; i++)
        if (val_get(outputs, passed[i]))
            val_map_set(a, answer, passed[i], val_get(outputs, passed[i]));
    if (val_get(result, "message"))
        val_map_set(a, answer, "message", val_get(result, "message"));
    if (!outputs && !is_request) /* the command has timed out, or its connection has broken */
        val_map_set(a, answer, "failure", val_str(a, "timeout"));
    if (val_get(result, "is_late")) /* a shorter limit than the entry's own proves nothing */
        val_map_set(a, answer, is_cut_short(c) ? "is_cut_short" : "is_late", val_bool(a, true));
    if (is_request)
        val_map_set(a, answer, "is_request", val_bool(a, true));
    else if (command_node(val_get(call, "with")))
        val_map_set(a, answer, "on", val_str(a, command_node(val_get(call, "with"))));
    if (!val_get_bool(result, "is_observation", false) || val_get(outputs, "failure"))
        return answer;
    const char *text = val_get_str(outputs, is_request ? "body" : "stdout", NULL);
    if (text && !text[strspn(text, " \t\r\n")])
        val_map_set(a, answer, "is_empty", val_bool(a, true));
    val_map_set_text(a, answer, "sudo_failure", sudo_find_failure(a, val_get_str(outputs, "stderr", "")));
    struct scope scope = {.lib = c->ld->lib, .inputs = val_get(calls, "inputs"), .site = c->site_val,
                          .item = val_get(call, "item"), .index = val_get_int(call, "index", 0),
                          .names = val_get(outputs, "value") ? outputs : val_map_with(a, outputs, "value", val_null())};
    for (size_t i = 0; i < c->nfacts; i++) {
        const struct val *fact = evaluate(a, c, &c->facts[i], &scope);
        val_map_set(a, facts, c->facts[i].name, fact);
        if (c->is_health_entry && val_get(fact, "value")) /* as in a reading, `check` gets the result of `parse` */
            scope.names = val_map_with(a, scope.names, "value", val_get(fact, "value"));
        else if (!strcmp(c->facts[i].name, "parse"))
            scope.names = val_map_with(a, scope.names, "value",
                                       add_parsed_fields(a, val_get(scope.names, "value"), val_get(fact, "value")));
    }
    val_map_set(a, answer, "facts", facts);
    return answer;
}

static bool is_unreached(const struct val *answer) {
    const char *cause = val_get_str(answer, "cause", "");
    return val_get_bool(answer, "unreachable", false) || !strcmp(cause, "unreachable") || !strcmp(cause, "silent");
}

static void remember(const struct asking *q, const char *member, const struct val *answer) {
    const struct site_cluster *c = q->call.cluster;
    struct unreached *u = map_get(c->unreached, member);
    if (!u)
        map_put(c->unreached, member, u = arena_new_of(c->ld->arena, struct unreached));
    *u = (struct unreached){is_unreached(answer) ? val_copy(c->ld->arena, answer) : NULL, loop_now(q->runner->loop)};
}

static const struct val *recall(const struct asking *q, const char *member) {
    const struct val *change = q->call.change;
    const struct unreached *u = map_get(q->call.cluster->unreached, member);
    if (!u || q->call.asks_all || val_get(change, "promotes") || loop_now(q->runner->loop) - u->at > unreached_ms)
        return NULL;
    for (const char *const *key = member_change_keys; *key; key++)
        if (!strcmp(val_get_str(change, *key, ""), member))
            return NULL;
    return u->answer;
}

static void note_leader(const struct asking *q, const struct val *state) {
    const struct site_cluster *c = q->call.cluster;
    struct leaderless *seen = c->leaderless;
    const int64_t pause_ms = q->answered_ms - seen->last_ms;
    const int64_t at = pause_ms < 0 ? seen->last_ms : q->answered_ms; /* the looks of parallel steps end in any order */
    const bool continues = seen->is_seen && pause_ms <= max_pause_ms && pause_ms < c->confirm_ms;
    const struct val *has_none = state ? cluster_call(c, "is_leaderless", state, NULL, q->arena, err_new(q->arena)) : NULL;
    *seen = (struct leaderless){.is_seen = val_is(has_none, VAL_BOOL) && has_none->boolean,
                                .since_ms = continues ? seen->since_ms : at, .last_ms = at};
}

static void finish(struct asking *q, bool ok, const struct val *value, const char *message) {
    const struct cluster_state *s = q->call.cluster->state;
    q->call.done(q->call.ud, ok, ok && s ? cluster_state_add(q->arena, value, s->known) : value, message);
    arena_free(q->arena);
}

/* ---- the key `state` ---- */

struct state_call {
    struct asking *asking;
    const char *name;
};

static void judge_state(void *ud) {
    struct asking *q = ud;
    const struct site_cluster *c = q->call.cluster;
    c->state->known = val_copy(c->ld->arena, cluster_state_judge(q->arena, c, q->observed, q->state_answers));
    finish(q, true, q->observed, NULL);
}

static void state_answered(void *ud, bool ok, const struct val *value, const char *message) {
    (void)ok, (void)message; /* a reading with items reports its failures in the items */
    const struct state_call *call = ud;
    struct asking *q = call->asking;
    val_map_set(q->arena, q->state_answers, call->name, val_copy(q->arena, value));
    if (val_len(q->state_answers) == q->call.cluster->state->nreadings)
        loop_timer(q->runner->loop, 0, judge_state, q);
}

static void read_state(struct asking *q, const struct val *observed) {
    const struct site_cluster *c = q->call.cluster;
    q->observed = val_copy(q->arena, observed);
    q->state_answers = val_map_new(q->arena);
    if (!c->state->nreadings)
        loop_timer(q->runner->loop, 0, judge_state, q);
    for (const struct cluster_reading *r = c->state->readings; r < c->state->readings + c->state->nreadings; r++) {
        struct state_call *call = arena_new_of(q->arena, struct state_call);
        struct reading *reading = arena_new_of(q->arena, struct reading);
        *call = (struct state_call){q, r->name};
        *reading = *r->part.reading;
        if (!val_len(val_get(observed, "leading")) && reading->timeout_ms > outage_reading_ms)
            reading->timeout_ms = outage_reading_ms;
        const struct probe_call read = {.def = r->part.probe, .part = r->part.name, .reading = reading, .done = state_answered,
                                        .with = cluster_state_calls(q->arena, c, r, q->observed), .ud = call};
        if (val_unobserved_why(read.with))
            state_answered(call, false, read.with, NULL);
        else
            runner_read(q->runner, c->ld->sandbox, &read);
    }
}

/* ---- a look ---- */

static void pass_on(void *ud, bool ok, const struct val *value, const char *message) {
    struct asking *q = ud;
    if (!q->call.cluster->is_health_entry)
        note_leader(q, ok ? value : NULL);
    if (ok && q->call.cluster->state && !q->call.cluster->state->known)
        read_state(q, value);
    else
        finish(q, ok, value, message);
}

static void recalled(void *ud, const struct val *facts) {
    struct asking *q = ud;
    const struct site_cluster *c = q->call.cluster;
    const struct val *with = val_map_with(q->arena, c->description, "answers", q->answers);
    const struct probe_call call = {.def = c->probe, .part = c->name, .done = pass_on, .ud = q,
                                    .with = val_len(facts) ? val_map_with(q->arena, with, "memory", facts) : with};
    q->runner->ops->probe(q->runner, &call);
}

static void answered(void *ud, bool ok, const struct val *results, const char *message) {
    (void)ok, (void)message; /* a reading with items reports its failures in the items */
    struct asking *q = ud;
    for (size_t i = 0; i < val_len(q->calls); i++) {
        const char *member = val_get_str(val_at(q->calls, i), "key", "");
        const struct site_cluster *c = q->call.cluster;
        const struct val *result = val_copy(q->arena, val_get(results, member));
        const struct val *answer = member_answer(q->arena, c, c->calls, val_at(q->calls, i), result);
        if (q->runner->member_answered && val_get(answer, "facts") && !c->is_health_entry)
            q->runner->member_answered(q->runner->member_answered_ud, c->name, member, val_get(result, "outputs"));
        val_map_set(q->arena, q->answers, member, answer);
        remember(q, member, answer);
        if (!is_unreached(answer) && val_get_int(result, "ended_ms", 0) > q->answered_ms)
            q->answered_ms = val_get_int(result, "ended_ms", 0);
    }
    struct val *reached = val_list_new(q->arena);
    for (size_t i = 0; i < val_len(q->answers); i++) {
        const struct val_pair *p = &q->answers->map.pairs[i];
        const bool lacks_login = val_get(p->val, "cause") && !strcmp(val_get_str(p->val, "on", ""), p->key);
        if (!is_unreached(p->val) && !lacks_login)
            val_list_add(q->arena, reached, val_str(q->arena, p->key));
    }
    if (q->runner->memory && !q->call.cluster->is_health_entry)
        memory_recall(q->runner->memory, q->call.cluster, reached, recalled, q);
    else
        recalled(q, NULL);
}

static void refuse(void *ud) {
    const struct asking *q = ud;
    pass_on(ud, false, NULL, q->call.cluster->why_not_asked);
}

void runner_ask_members(struct runner *r, const struct probe_call *call) {
    const struct site_cluster *c = call->cluster;
    struct arena *a = arena_new();
    struct asking *q = arena_new_of(a, struct asking);
    *q = (struct asking){.arena = a, .runner = r, .call = *call, .answers = val_map_new(a), .calls = val_list_new(a)};
    q->answered_ms = loop_now(r->loop);
    q->call.reading = c->asking->parts[0].reading;
    if (is_cut_short(c)) {
        struct reading *brief = arena_new_of(a, struct reading);
        *brief = *q->call.reading;
        brief->timeout_ms = brief_ms;
        q->call.reading = brief;
    }
    if (!c->calls) {
        loop_timer(r->loop, 0, refuse, q);
        return;
    }
    if (r->memory)
        memory_prepare(r->memory);
    const struct val *all = val_get(c->calls, "calls");
    for (size_t i = 0; i < val_len(all); i++) {
        const char *member = val_get_str(val_at(all, i), "key", "");
        const struct val *known = recall(q, member);
        if (known)
            val_map_set(a, q->answers, member, known);
        else
            val_list_add(a, q->calls, val_at(all, i));
    }
    const struct probe_call read = {.def = c->asking->parts[0].probe, .part = c->name, .reading = q->call.reading,
                                    .with = val_map_with(a, c->calls, "calls", q->calls), .keeps_failures = true,
                                    .is_look = !call->asks_all, .done = answered, .ud = q};
    runner_read(r, c->ld->sandbox, &read);
}
