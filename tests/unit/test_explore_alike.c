/* If several choices of an event are equivalent, exploration tries only the first choice, the last choice, and the choices that the plan names. For shipped
 * runbooks, the verdict must be the same as with all choices. */
#include "explore_kit.h"

#include "session/prepare/prepare.h"
#include "session/session.h"

#include <stdio.h>

/* ---- a small library ---- */

/* The event declares that all six choices are equivalent. This claim is wrong on purpose: the rule forbids one of the choices. So a broken rule shows that
 * exploration has tried this choice. */
static const char lose[] = "return event { summary = 'one is lost', needs = { 'demo' },\n"
                           "  when = function(state) if state.demo.word ~= '' then return false end\n"
                           "    local ways, alike = list{}, list{}\n"
                           "    for i = 1, 6 do ways[i], alike[i] = 'one' .. i, list{ 'one', 'id' .. i } end return ways, alike end,\n"
                           "  effect = function(state, choice) state.demo.word = choice end }";
static const char note[] = "return action { summary = 'Note', inputs = { who = { type = 'string', required = true } }, changes = { 'demo' },\n"
                           "  effect = function(state) state.demo.y = 2 end, run = function() end }";

static bool is_safe(struct kit *k, const char *minded, const char *steps) {
    k->n = 0;
    sandbox_free(k->sandbox);
    k->sandbox = sandbox_new(NULL);
    kit_file(k, "stdlib/demo/lose.lua", lose);
    kit_file(k, "stdlib/demo/note.lua", note);
    kit_file(k, "stdlib/demo/mind.lua", arena_printf(k->a, "return rule { needs = { 'demo' }, never = function(state, before)\n"
                                                           "  if state.demo.word == '%s' and before.demo.word == '' then return 'lost' end end }", minded));
    struct explored *e = kit_explore(k, (struct explored_case){.body = arena_printf(k->a, "steps:\n%s", steps)});
    if (!e)
        fail_msg("%s", kit_errors(k));
    const bool safe = e->safe;
    explored_free(e);
    return safe;
}

static void the_first_and_the_last_of_equivalent_choices_are_explored(void **state) {
    static const char steps[] = "  - { id: a, uses: demo.add, with: { to: y, by: 2 } }\n";
    assert_false(is_safe(*state, "one1", steps));
    assert_true(is_safe(*state, "one3", steps));
    assert_false(is_safe(*state, "one6", steps));
}

static void choices_that_the_plan_names_are_explored(void **state) {
    assert_false(is_safe(*state, "one3", "  - { id: a, title: about one3, uses: demo.add, with: { to: y, by: 2 } }\n"));
    assert_false(is_safe(*state, "one3", "  - { id: a, title: about id3, uses: demo.add, with: { to: y, by: 2 } }\n"));
    /* the expression does not contain the name, but the value of the expression does */
    assert_false(is_safe(*state, "one3", "  - { id: a, uses: demo.note, with: { who: \"${{ 'one' .. 1 + 2 }}\" } }\n"));
    assert_true(is_safe(*state, "one4", "  - { id: a, uses: demo.note, with: { who: \"${{ 'one' .. 1 + 2 }}\" } }\n"));
}

/* ---- shipped runbooks ---- */

struct trial {
    const char *runbook;
    bool lost;          /* two of three managers are lost */
    const char *inputs; /* JSON */
    int events;
};

/* Three managers and seven workers. Unless managers are lost, node8 and node9 run tasks with a local volume, and node7 has a label. */
static const char *world(struct arena *a, bool lost) {
    struct buf b = BUF_INIT;
    buf_printf(&b, "world: alike\nnodes:\n");
    for (int i = 1; i <= 10; i++)
        buf_printf(&b, "  node%d: { address: 10.0.0.%d }\n", i, i);
    buf_printf(&b, "state:\n  swarm:\n    cluster: { autolock: \"off\", id: c1 }\n    split: false\n"
                   "    quorum: { held: %s, voters: 3, needed: 2, answering: %d, why: seen }\n", lost ? "false" : "true", lost ? 1 : 3);
    buf_adds(&b, lost ? "    leaders: {}\n" : "    leader: id1\n    leaders: { id1: { name: node1, named_by: [node1, node2, node3] } }\n");
    static const char members[] = "{ id1: \"10.0.0.1:2377\", id2: \"10.0.0.2:2377\", id3: \"10.0.0.3:2377\" }";
    buf_adds(&b, "    engines:\n");
    for (int i = 1; i <= 10; i++)
        if (lost && (i == 2 || i == 3))
            buf_printf(&b, "      node%d: { answers: false, control: false, why: refused, address: 10.0.0.%d, members: {} }\n", i, i);
        else
            buf_printf(&b, "      node%d: { answers: true, local_state: active, control: %s, node_id: id%d, address: 10.0.0.%d, host: node%d, version: 20.10.24,"
                           " root_dir: /d, swarm_dir: present, key_locked: false, clock_offset_ms: %d, members: %s%s }\n",
                       i, i <= 3 ? "true" : "false", i, i, i, i, members, !lost && i <= 3 ? ", leader: id1" : "");
    buf_adds(&b, "    managers:\n");
    for (int i = 1; i <= 3; i++)
        buf_printf(&b, "      id%d: { name: node%d, host: node%d, addr: \"10.0.0.%d:2377\", answers: %s, in_raft: true, reachability: %s, members: [%s]%s }\n", i, i, i, i,
                   lost && i > 1 ? "false" : "true", lost ? "unknown" : "reachable", lost && i > 1 ? "" : "id1, id2, id3", lost ? "" : ", leader: id1");
    buf_adds(&b, lost ? "    nodes: {}\n    services: {}\n" : "    nodes:\n");
    for (int i = 1; i <= 10 && !lost; i++)
        buf_printf(&b, "      id%d: { name: node%d, host: node%d, role: %s, in_raft: %s, state: ready, availability: active, labels: {%s}, addr: 10.0.0.%d, ghost: false }\n",
                   i, i, i, i <= 3 ? "manager" : "worker", i <= 3 ? "true" : "false", i == 7 ? " disk: ssd " : "", i);
    if (!lost)
        buf_adds(&b, "    services:\n      db: { id: s1, mode: replicated, desired: 2, running: 2, local_volume: true, constrained: false, force_update: 0, spread: { id8: 1, id9: 1 } }\n");
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

/* The result of an exploration as text, without parts that depend on the number of states. */
static const char *told(struct arena *a, const struct explored *e) {
    const char *s = arena_printf(a, "%s%s\n", e->safe ? "safe" : "not safe", e->limit ? ", limited" : "");
    for (size_t i = 0; i < e->nbreaches; i++)
        s = arena_printf(a, "%s%s %d %zu\n", s, e->breaches[i].rule->name, e->breaches[i].finally, e->breaches[i].length);
    for (size_t i = 0; i < e->nfails; i++)
        s = arena_printf(a, "%s%s %s: %s\n", s, e->fails[i].step, e->fails[i].how, e->fails[i].picture);
    return s;
}

static const char *explored_as(struct arena *a, const struct trial *t, bool each, size_t *ret_states) {
    struct app c = {.arena = arena_new()};
    const char *text = world(c.arena, t->lost), *attest[] = {"node2,node3"};
    const struct embedded_file own[] = {{"runbooks/worlds/alike.yaml", (const unsigned char *)text, (const unsigned char *)text + strlen(text)}, {0}};
    const struct val *given = NULL;
    struct prepared p;
    c.err = err_new(c.arena);
    c.opt.attest = (struct words){.items = attest, .n = t->lost};
    bool ok = app_language(&c);
    const struct source *src = NULL;
    files_add_embedded(c.files, own);
    c.opt.world = own[0].name;
    ok = ok && (src = files_read(c.files, c.opt.world, c.err)) && world_parse(c.arena, src, &c.world, c.err);
    struct prepare_spec s = {.ld = &c.loader};
    ok = ok && app_world(&c, false) && runbook_load(&c.loader, t->runbook, mark_none(), &s.rb, c.err) &&
         json_parse(c.arena, "inputs", t->inputs, strlen(t->inputs), &given, c.err);
    s.runner = c.runner;
    s.site = c.site_val;
    s.run = c.run_val;
    s.given = given;
    if (!ok || !prepare_plan(c.arena, &s, &p, c.err) || p.plan->refused) {
        (void)app_report(&c);
        fail_msg("%s cannot be planned", t->runbook);
    }
    const struct explore_spec ways = {.ld = s.ld, .rb = s.rb, .bind = p.bind, .state = p.state, .site = s.site, .run = s.run, .fails = true,
                                      .limits = {.events = t->events}, .each = each};
    if (!explore(c.arena, &ways, &p.explored, c.err))
        fail_msg("%s cannot be explored", t->runbook);
    const char *result = arena_strdup(a, told(c.arena, p.explored));
    *ret_states = p.explored->states;
    prepared_free(&p);
    app_close(&c);
    arena_free(c.arena);
    return result;
}

static void shipped_plans_have_the_same_verdict_if_every_choice_is_explored(void **state) {
    struct kit *k = *state;
    static const struct trial trials[] = {
        {"swarm/recover-quorum", true, "{}", 1},
        {"swarm/recover-quorum", true, "{\"promote\":[\"node6\",\"node8\"]}", 1},
        {"swarm/recover-quorum", true, "{}", 2},
        {"swarm/rebalance", false, "{\"services\":[\"db\"]}", 1},
    };
    for (size_t i = 0; i < sizeof trials / sizeof *trials; i++) {
        size_t some, all;
        if (trials[i].events > 1 && getenv("QUORATE_FEW"))
            continue;
        const char *short_way = explored_as(k->a, &trials[i], false, &some);
        assert_string_equal(short_way, explored_as(k->a, &trials[i], true, &all));
        if (some >= all)
            fail_msg("%s: %zu states, and %zu with each worker", trials[i].runbook, some, all);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(the_first_and_the_last_of_equivalent_choices_are_explored),
        KIT_TEST(choices_that_the_plan_names_are_explored),
        KIT_TEST(shipped_plans_have_the_same_verdict_if_every_choice_is_explored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
