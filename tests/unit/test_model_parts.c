/* Branches of states. A branch copies a table of the state only when an effect changes the table. Results for unchanged parts are reused. */
#include "lua_kit.h"

#include "base/table.h"

static struct model *two_parts(struct kit *k) {
    struct model *m = model_new(k->sandbox);
    model_set(m, "swarm", kit_json(k, "{\"n\":1,\"l\":[1,2]}"));
    model_set(m, "dtr", kit_json(k, "{\"n\":2}"));
    return m;
}

static const struct def *get(struct kit *k, const char *name, enum def_kind kind) {
    const struct def *d = library_get(k->lib, name, kind, mark_none(), k->err);
    if (!d)
        fail_msg("%s", kit_errors(k));
    return d;
}

static const char *all_parts(struct kit *k, const struct model *m) {
    static const char *const names[] = {"swarm", "dtr", "more", "attested"};
    const char *s = "";
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const struct val *v = NULL;
        if (model_has(m, names[i])) {
            assert_true(model_get(m, names[i], k->a, &v, k->err));
            s = arena_printf(k->a, "%s%s=%s ", s, names[i], kit_text(k, v));
        }
    }
    return s;
}

/* Effects, and the state that each effect must produce. */
static const struct {
    const char *body, *then;
} effects[] = {
    {"", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} "},
    {"state.swarm.n = 5", "swarm={\"l\":[1,2],\"n\":5} dtr={\"n\":2} "},
    {"state.swarm.l[3] = state.dtr.n", "swarm={\"l\":[1,2,2],\"n\":1} dtr={\"n\":2} "},
    {"state.dtr = nil", "swarm={\"l\":[1,2],\"n\":1} "},
    {"local x = state.dtr; x.n = 3; state.dtr = nil", "swarm={\"l\":[1,2],\"n\":1} "},
    {"local x = state.dtr; state.dtr = nil; state.more = { state.dtr == nil, size(state) }", "swarm={\"l\":[1,2],\"n\":1} more=[true,1] "},
    {"state.more = { x = state.nothing == nil }", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} more={\"x\":true} "},
    {"state.dtr = { n = 9 }", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":9} "},
    {"for name, part in pairs(state) do part.n = name end", "swarm={\"l\":[1,2],\"n\":\"swarm\"} dtr={\"n\":\"dtr\"} "},
    {"state.more = { size(state), count(state), next(state), #keys(state) }", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} more=[2,2,\"dtr\",2] "},
    {"state.more = copy(state)", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} more={\"dtr\":{\"n\":2},\"swarm\":{\"l\":[1,2],\"n\":1}} "},
    {"state.dtr.n = { seen(state, 'swarm').n, seen(state, 'more') == nil }", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":[1,true]} "},
    {"state.more = { json.encode(state) }", "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} more=[\"{\\\"dtr\\\":{\\\"n\\\":2},\\\"swarm\\\":{\\\"l\\\":[1,2],\\\"n\\\":1}}\"] "},
    {"state.swarm.n = 7; state.dtr.n = before.swarm.n + before.dtr.n", "swarm={\"l\":[1,2],\"n\":7} dtr={\"n\":3} "},
};

static void a_branch_gives_the_same_result_as_a_clone(void **state) {
    struct kit *k = *state;
    for (size_t i = 0; i < sizeof effects / sizeof *effects; i++)
        kit_file(k, arena_printf(k->a, "stdlib/swarm/e%zu.lua", i),
                 arena_printf(k->a, "return event { when = function() return true end, effect = function(state, with, before) %s end }", effects[i].body));
    kit_library(k);
    struct model *from = two_parts(k);
    uint64_t was[2], is[2], other[2];
    struct table *known = table_new();
    model_hash(from, was);
    model_keep(from, known, k->a);
    for (size_t i = 0; i < sizeof effects / sizeof *effects; i++) {
        const struct def *d = get(k, arena_printf(k->a, "swarm.e%zu", i), DEF_EVENT);
        struct model *clone = model_clone(from), *branch = model_branch(from);
        if (!model_apply(clone, d, NULL, NULL, k->a, NULL, NULL, k->err) || !model_apply(branch, d, NULL, NULL, k->a, NULL, NULL, k->err))
            fail_msg("%s: %s", effects[i].body, kit_errors(k));
        assert_string_equal(all_parts(k, clone), effects[i].then);
        assert_string_equal(all_parts(k, branch), effects[i].then);
        model_hash(clone, is);
        model_hash_known(branch, known, other);
        assert_memory_equal(is, other, sizeof is);
        model_hash(branch, other);
        assert_memory_equal(is, other, sizeof is);
        model_hash(from, other);
        assert_memory_equal(was, other, sizeof was);
        model_free(branch);
        model_free(clone);
    }
    table_free(known);
    model_free(from);
}

/* Random reads, assignments, removals and moves of tables. Each new branch starts from the previous state. */
static void random_effects_give_the_same_result_on_a_branch_and_on_a_clone(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/any.lua",
             "return event { when = function() return true end, effect = function(state, seed)\n"
             "  local function below(n) seed = (seed * 1103515245 + 12345) % 2147483648; return seed // 65536 % n end\n"
             "  local function key() return 'k' .. below(4) end\n"
             "  local function pick()\n"
             "    local t = state.swarm\n"
             "    for _ = 1, below(4) do local v = t[key()]; if type(v) == 'table' and not is_list(v) then t = v end end\n"
             "    return t\n"
             "  end\n"
             "  local log = ''\n"
             "  for _ = 1, 8 do\n"
             "    local t, name, op = pick(), key(), below(10)\n"
             "    local v = t[name]\n"
             "    if op == 0 then t[name] = nil\n"
             "    elseif op == 1 then t[name] = below(2)\n"
             "    elseif op == 2 then t[name] = { k0 = {}, k1 = { k2 = false } }\n"
             "    elseif op == 3 then t[name] = nil; pick()[key()] = v\n"
             "    elseif op == 4 then t[name] = copy(pick()[key()] or 'none')\n"
             "    elseif op == 5 then for n, x in pairs(t) do log = log .. n .. type(x); if x == 0 then t[name] = nil end end\n"
             "    elseif op == 6 then log = log .. size(t) .. table.concat(keys(t)) .. type((seen(t, name)))\n"
             "    elseif op == 7 then log = log .. tostring((next(t)))\n"
             "    elseif type(v) == 'table' and is_list(v) then v[1].n = below(3)\n"
             "    elseif type(v) == 'table' and size(v) == 0 then v[#v + 1] = {}; table.insert(v, #v) end\n"
             "  end\n"
             "  state.dtr.n = log\n"
             "end }");
    kit_library(k);
    enum { rounds = 400 };
    const struct def *d = get(k, "swarm.any", DEF_EVENT);
    struct model *all[rounds + 1] = {two_parts(k)};
    struct table *known = table_new();
    uint64_t x[2], y[2];
    model_hash(all[0], x);
    for (int i = 0; i < rounds; i++) {
        const char *before = all_parts(k, all[i]);
        model_keep(all[i], known, k->a);
        struct model *clone = model_clone(all[i]), *branch = all[i + 1] = model_branch(all[i]);
        if (!model_apply(clone, d, NULL, val_int(k->a, i), k->a, NULL, NULL, k->err) || !model_apply(branch, d, NULL, val_int(k->a, i), k->a, NULL, NULL, k->err))
            fail_msg("seed %d: %s", i, kit_errors(k));
        assert_string_equal(all_parts(k, branch), all_parts(k, clone));
        assert_string_equal(all_parts(k, all[i]), before);
        model_hash(clone, x);
        model_hash_known(branch, known, y);
        assert_memory_equal(x, y, sizeof x);
        model_free(clone);
    }
    table_free(known);
    for (int i = 0; i <= rounds; i++)
        model_free(all[i]);
}

static void a_branch_can_have_many_parts(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/all.lua", "return event { when = function() return true end, effect = function(state)\n"
                                        "  for i = 1, 18 do local p = state['p' .. i]; p.n = p.n + 1; if i % 3 == 0 then state['p' .. i] = nil end end end }");
    kit_library(k);
    struct model *from = model_new(k->sandbox);
    for (int i = 1; i <= 20; i++)
        model_set(from, arena_printf(k->a, "p%d", i), kit_json(k, arena_printf(k->a, "{\"n\":%d}", i)));
    struct model *clone = model_clone(from), *branch = model_branch(from);
    const struct def *d = get(k, "swarm.all", DEF_EVENT);
    uint64_t x[2], y[2];
    assert_true(model_apply(clone, d, NULL, NULL, k->a, NULL, NULL, k->err) && model_apply(branch, d, NULL, NULL, k->a, NULL, NULL, k->err));
    model_hash(clone, x);
    model_hash(branch, y);
    assert_memory_equal(x, y, sizeof x);
    assert_true(model_has(branch, "p1") && !model_has(branch, "p3") && !model_has(branch, "p18") && model_has(branch, "p20"));
    model_free(branch);
    model_free(clone);
    model_free(from);
}

static void a_failed_effect_on_a_branch_does_not_change_other_states(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/bad.lua", "return event { when = function() return true end, effect = function(state) lib.set(state); state.swarm.n = 8; error('no') end }");
    kit_file(k, "stdlib/swarm/not.lua", "return event { when = function() return true end, effect = function(state) state.swarm.n = 8; return false end }");
    kit_file(k, "stdlib/swarm/use.lua", "return event { when = function() return true end, effect = function(state) state.dtr.n = size(lib.look()) end }");
    kit_file(k, "stdlib/swarm/lib.lua", "local t = {}; return { set = function(s) t.s = s end, look = function() return t.s end }");
    kit_library(k);
    struct model *from = two_parts(k), *a = model_branch(from), *b = model_branch(from), *c = model_branch(from);
    const char *ends = NULL;
    assert_false(model_apply(a, get(k, "swarm.bad", DEF_EVENT), NULL, NULL, k->a, NULL, NULL, k->err));
    assert_has(kit_errors(k), "no");
    assert_true(model_apply(b, get(k, "swarm.not", DEF_EVENT), NULL, NULL, k->a, NULL, &ends, k->err));
    assert_string_equal(ends, "impossible");
    assert_string_equal(all_parts(k, from), "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} ");
    assert_true(model_apply(c, get(k, "swarm.use", DEF_EVENT), NULL, NULL, k->a, NULL, NULL, k->err));
    assert_string_equal(all_parts(k, c), "swarm={\"l\":[1,2],\"n\":1} dtr={\"n\":2} ");
    model_free(a);
    model_free(b);
    model_free(c);
    model_free(from);
}

static void results_that_were_computed_from_a_part_are_kept_with_the_part(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/same.lua", "local function f(t) return { t.n } end\n"
                                         "local function say(t) return once(t, f) == once(t, f) and 'same' or 'anew' end\n"
                                         "return rule { never = function(state, before) return say(state.swarm) .. once(state.swarm, f)[1] end }");
    kit_file(k, "stdlib/swarm/act.lua", "local function f(t) return { t.n } end\n"
                                        "return event { when = function() return true end, effect = function(state, with, before)\n"
                                        "  local one = once(state.swarm, f)[1]; state.swarm.n = 5\n"
                                        "  state.dtr.n = { one, once(state.swarm, f)[1], once(before.swarm, f)[1] } end }");
    kit_library(k);
    struct model *m = two_parts(k), *b = model_branch(m);
    struct table *known = table_new();
    uint64_t h[2];
    const char *message;
    const struct def *same = get(k, "swarm.same", DEF_RULE);
    model_hash(m, h);
    assert_true(model_rule(m, m, same, FN_NEVER, "step", k->a, &message, k->err));
    assert_string_equal(message, "anew1");
    model_keep(m, known, k->a);
    assert_true(model_rule(m, m, same, FN_NEVER, "step", k->a, &message, k->err));
    assert_string_equal(message, "same1");
    assert_true(model_apply(b, get(k, "swarm.act", DEF_EVENT), NULL, NULL, k->a, NULL, NULL, k->err));
    assert_string_equal(all_parts(k, b), "swarm={\"l\":[1,2],\"n\":5} dtr={\"n\":[1,5,1]} ");
    model_free(b);
    model_free(m);
    table_free(known);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(a_branch_gives_the_same_result_as_a_clone),
        KIT_TEST(a_branch_can_have_many_parts),
        KIT_TEST(random_effects_give_the_same_result_on_a_branch_and_on_a_clone),
        KIT_TEST(a_failed_effect_on_a_branch_does_not_change_other_states),
        KIT_TEST(results_that_were_computed_from_a_part_are_kept_with_the_part),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
