/* Definitions from Lua files: their names, kinds, declarations and errors. */
#include "lua_kit.h"

#include <unistd.h>

static const char leave[] = "return action {\n"
                            "  summary = \"Leave the swarm\",\n"
                            "  inputs = { node = { type = \"node\", required = true } },\n"
                            "  outputs = { id = { type = \"string\" } },\n"
                            "  changes = { \"swarm\" },\n"
                            "  effect = function(state, with) state.swarm.gone = with.node end,\n"
                            "  outcomes = { stuck = function(state, with) end },\n"
                            "  done = function(state, with, before) return false end,\n"
                            "  run = function(ctx, with) end,\n"
                            "}\n";

static void a_definition_has_the_fields_of_its_file(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/leave.lua", leave);
    kit_library(k);
    const struct def *d = library_get(k->lib, "swarm.leave", DEF_ACTION, mark_none(), k->err);
    assert_non_null(d);
    assert_string_equal(d->name, "swarm.leave");
    assert_string_equal(d->family, "swarm");
    assert_true(d->fn[FN_RUN] && d->fn[FN_EFFECT] && d->fn[FN_DONE] && !d->fn[FN_BEFORE]);
    assert_int_equal(d->noutcomes, 1);
    assert_string_equal(d->outcomes[0].name, "stuck");
    assert_true(def_changes(d, "swarm") && !def_changes(d, "dtr"));
    assert_string_equal(kit_text(k, d->decl),
                        "{\"changes\":[\"swarm\"],\"inputs\":{\"node\":{\"required\":true,\"type\":\"node\"}},"
                        "\"outputs\":{\"id\":{\"type\":\"string\"}},\"summary\":\"Leave the swarm\"}");
    assert_ptr_equal(d, library_get(k->lib, "swarm.leave", DEF_ACTION, mark_none(), k->err));
}

static void names_come_from_the_paths_of_files(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/leave.lua", leave);
    kit_file(k, "stdlib/swarm/lib.lua", "return {}");
    kit_file(k, "stdlib/dtr/ids.lua", "return func(function() return 1 end)");
    kit_file(k, "stdlib/mine.lua", "return func(function() return 2 end)");
    kit_library(k);
    const char *const *names;
    assert_int_equal(library_names(k->lib, NULL, &names), 3);
    assert_string_equal(names[0], "dtr.ids");
    assert_string_equal(names[1], "hooks.mine");
    assert_string_equal(names[2], "swarm.leave");
    assert_int_equal(library_names(k->lib, "swarm", &names), 1);
    assert_int_equal(library_names(k->lib, "ucp", &names), 0);
    assert_true(library_is_family(k->lib, "dtr") && !library_is_family(k->lib, "lib"));
    assert_true(library_has(k->lib, "hooks.mine") && !library_has(k->lib, "swarm.lib"));
    assert_string_equal(kit_eval(k, NULL, "hooks.mine() + dtr.ids()"), "3");
}

static void an_unknown_name_is_reported_with_the_nearest_name(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/leave.lua", leave);
    kit_library(k);
    assert_null(library_get(k->lib, "swarm.laeve", DEF_ACTION, mark_none(), k->err));
    const char *text = kit_errors(k);
    assert_has(text, "unknown-action");
    assert_has(text, "did you mean 'swarm.leave'");
    assert_null(library_get(k->lib, "swarm.leave", DEF_PROBE, mark_none(), k->err));
    assert_has(kit_errors(k), "'swarm.leave' is an action, but quorate expects a probe here");
}

static void an_invalid_declaration_is_reported_with_its_line(void **state) {
    struct kit *k = *state;
    static const struct {
        const char *text, *says;
    } cases[] = {
        {"return action {\n  sumary = \"x\",\n  run = function() end,\n}", "stdlib/f/x.lua:2:3: error: unknown key 'sumary' in an action"},
        {"return action {\n  sumary = \"x\",\n  run = function() end,\n}", "did you mean 'summary'"},
        {"return probe {\n  run = function() end,\n}", "schema"},
        {"return probe {\n  schema = { type = \"map\" },\n  run = function() end,\n  effect = function() end,\n}", "stdlib/f/x.lua:4:3"},
        {"return action {\n  run = function() end,\n  efect = function() end,\n}", "did you mean 'effect'"},
        {"return action {\n  run = 1,\n}", "stdlib/f/x.lua:2:3: error: 'run' must be a function"},
        {"return action {\n  run = function() end,\n  changes = \"swarm\",\n}", "stdlib/f/x.lua:3:3"},
        {"return action {\n  run = function() end,\n  inputs = {\n    a = { typ = \"node\" },\n  },\n}", "stdlib/f/x.lua:4:11"},
        {"return action {\n  run = function() end,\n  inputs = { a = { type = \"nod\" } },\n}", "stdlib/f/x.lua:3"},
        {"return action {\n  run = function() end,\n  on_unknown = \"never\",\n}", "check"},
        {"return action {\n  run = function() end,\n  summary = function() end,\n}", "'summary' must be data"},
        {"return action {\n  run = function() end,\n  outcomes = { half = 1 },\n}", "stdlib/f/x.lua:3:16"},
        {"return rule { why = \"x\" }", "never"},
        {"return 1", "must return action"},
        {"return action", "must return action"},
        {"local x = \n", "stdlib/f/x.lua:2:1: error: unexpected symbol near <eof>"},
        {"return action { run = function() end } +", "stdlib/f/x.lua:1"},
        {"\n\nerror(\"broken\")", "stdlib/f/x.lua:3:1: error: broken"},
        {"x = 1", "a script cannot set the global variable 'x'"},
        {"return fnc(function() end)", "did you mean 'func'"},
        {"while true do end", "instruction-limit"},
        {"return func { f.x }", "depends on itself"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        k->n = 0;
        kit_file(k, "stdlib/f/x.lua", cases[i].text);
        kit_library(k);
        assert_null(library_get(k->lib, "f.x", DEF_ACTION, mark_none(), k->err));
        assert_has(kit_errors(k), cases[i].says);
        assert_null(library_get(k->lib, "f.x", DEF_ACTION, mark_none(), k->err)); /* each use reports the error again */
        assert_has(kit_errors(k), cases[i].says);
    }
}

static void functions_can_be_declared_in_three_ways(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/f/a.lua", "return func(function(x) return x + 1 end)");
    kit_file(k, "stdlib/f/b.lua", "return func { summary = \"two\", function(x) return f.a(x) + 1 end }");
    kit_file(k, "stdlib/f/c.lua", "return func { call = function(x) return lib.add(f.b(x), 1) end }");
    kit_file(k, "stdlib/f/lib.lua", "local lib = {}\nfunction lib.add(a, b) return a + b end\nreturn lib");
    kit_library(k);
    assert_string_equal(kit_eval(k, NULL, "f.c(1)"), "4");
    assert_string_equal(kit_eval(k, NULL, "f.d(1)"), "error");
    assert_has(kit_errors(k), "unknown name 'f.d'");
    assert_string_equal(kit_eval(k, NULL, "(function() f.a = nil end)()"), "error");
}

static void lib_is_read_only(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/f/a.lua", "return func(function(x) lib.n = 1 end)");
    kit_file(k, "stdlib/f/lib.lua", "return { n = 0 }");
    kit_library(k);
    assert_string_equal(kit_eval(k, NULL, "f.a()"), "error");
    assert_has(kit_errors(k), "read-only");
}

static void an_error_in_lua_shows_the_calls_that_led_to_it(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/f/a.lua", "return func(function(x)\n  return lib.half(x)\nend)");
    kit_file(k, "stdlib/f/lib.lua", "local lib = {}\nfunction lib.half(x)\n  return x.y.z\nend\nreturn lib");
    kit_library(k);
    const struct source *src = source_new(k->a, "r.yaml", "check: f.a({})", 14);
    struct expr *e;
    const struct val *v;
    struct call_signal sig;
    assert_true(expr_parse(k->sandbox, k->a, "f.a({})", mark_at(src, 7, 7), &e, k->err));
    assert_int_equal(expr_eval(k->sandbox, e, NULL, k->a, &v, &sig, k->err), CALL_ERROR);
    const char *text = kit_errors(k);
    assert_has(text, "stdlib/f/lib.lua:3:3: error: attempt to index a nil value (field 'y')");
    assert_has(text, "while evaluating 'f.a({})' at r.yaml:1");
}

static void a_capability_reads_the_state(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/quorum.lua", "return capability { needs = { \"swarm\" }, holds = function(state) return state.swarm.held, \"no\" end }");
    kit_library(k);
    struct model *m = model_new(k->sandbox);
    model_set(m, "swarm", kit_json(k, "{\"held\":false,\"other\":{\"swarm\":{\"held\":true}}}"));
    struct scope s = {.lib = k->lib, .state = m};
    assert_string_equal(kit_eval(k, &s, "swarm.quorum()"), "false");
    assert_string_equal(kit_eval(k, &s, "swarm.quorum"), "false");
    assert_string_equal(kit_eval(k, &s, "not swarm.quorum and swarm.quorum == false"), "true");
    assert_string_equal(kit_eval(k, &s, "swarm.quorum(state.swarm.other)"), "true");
    assert_string_equal(kit_eval(k, NULL, "swarm.quorum()"), "error");
    model_free(m);
}

/* If an expression names a capability, quorate must call the capability. Otherwise the value would be the capability itself, which always counts as true. */
static void a_capability_is_called_even_without_parentheses(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/quorum.lua", "return capability { needs = { \"swarm\" }, holds = function(state) return state.swarm.held end }");
    kit_library(k);
    static const char *const cases[][3] = { /* expression, value with a quorum, value without a quorum */
        {"swarm.quorum", "true", "false"},
        {"not swarm.quorum", "false", "true"},
        {"(swarm.quorum)", "true", "false"},
        {"not (inputs.force or swarm.quorum)", "false", "true"},
        {"(inputs.force or swarm.quorum ) and true", "true", "false"},
        {"{ swarm.quorum }", "[true]", "[false]"},
        {"{ swarm.quorum, 1 }", "[true,1]", "[false,1]"},
        {"{ a = swarm.quorum; b = 1 }", "{\"a\":true,\"b\":1}", "{\"a\":false,\"b\":1}"},
        {"({ [true] = 1, [false] = 2 })[swarm.quorum]", "1", "2"},
        {"tostring(swarm.quorum)", "\"true\"", "\"false\""},
        {"tostring(swarm.quorum) .. \"!\"", "\"true!\"", "\"false!\""},
        {"swarm.quorum and 1 or 2", "1", "2"},
        {"swarm.quorum or inputs.force", "true", "false"},
        {"swarm.quorum == true", "true", "false"},
        {"swarm.quorum==true", "true", "false"},
        {"swarm.quorum ~= true", "false", "true"},
        {"true == swarm.quorum", "true", "false"},
        {"swarm.quorum -- is it held?", "true", "false"},
        {"inputs.swarm.quorum", "7", "7"}, /* an input with the same name as the capability */
        {"(function() if swarm.quorum then return 1 end return 2 end)()", "1", "2"},
        {"(function() return swarm.quorum end)()", "true", "false"},
    };
    for (int held = 1; held >= 0; held--) {
        struct model *m = model_new(k->sandbox);
        model_set(m, "swarm", kit_json(k, held ? "{\"held\":true}" : "{\"held\":false}"));
        struct scope s = {.lib = k->lib, .state = m, .inputs = kit_json(k, "{\"force\":false,\"swarm\":{\"quorum\":7}}")};
        for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
            const char *got = kit_eval(k, &s, cases[i][0]), *expected = cases[i][held ? 1 : 2];
            if (strcmp(got, expected) != 0)
                fail_msg("%s: expected %s, got %s\n%s", cases[i][0], expected, got, kit_errors(k));
        }
        model_free(m);
    }
}

static void the_digest_covers_all_loaded_files(void **state) {
    struct kit *k = *state;
    char a[65], b[65], c[65];
    kit_file(k, "stdlib/swarm/leave.lua", leave);
    kit_library(k);
    library_digest(k->lib, a);
    assert_non_null(library_get(k->lib, "swarm.leave", DEF_ACTION, mark_none(), k->err));
    library_digest(k->lib, b);
    assert_int_equal(strlen(b), 64);
    assert_string_not_equal(a, b);
    kit_library(k);
    assert_non_null(library_get(k->lib, "swarm.leave", DEF_ACTION, mark_none(), k->err));
    library_digest(k->lib, c);
    assert_string_equal(b, c);
}

static void every_kind_documents_its_keys(void **state) {
    (void)state;
    for (int kind = DEF_ACTION; kind <= DEF_FUNC; kind++)
        for (const struct field *f = def_fields((enum def_kind)kind); f->key; f++)
            assert_true(f->text && *f->text && f->text[strlen(f->text) - 1] != ' ');
}

static void the_lib_of_another_family_can_be_loaded_by_its_name(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/docker/lib.lua", "local lib = { n = 20 } function lib.more(x) return x + lib.n end return lib");
    kit_file(k, "stdlib/ucp/lib.lua", "local docker = library \"docker\" return { two = function() return docker.more(1) end }");
    kit_file(k, "stdlib/ucp/one.lua", "local docker = library \"docker\" return func(function() return docker.more(1) + lib.two() end)");
    kit_file(k, "stdlib/ucp/write.lua", "local docker = library \"docker\" return func(function() docker.n = 3 end)");
    kit_library(k);
    assert_string_equal(kit_eval(k, NULL, "ucp.one()"), "42");
    assert_string_equal(kit_eval(k, NULL, "ucp.write()"), "error");
    assert_has(kit_errors(k), "this table is read-only");
    assert_string_equal(kit_eval(k, NULL, "ucp.one()"), "42");
}

static void a_family_without_a_lib_is_reported(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/dtr/ids.lua", "return func(function() return 1 end)");
    kit_file(k, "stdlib/a/none.lua", "local x = library \"dtr\" return func(function() return 1 end)");
    kit_file(k, "stdlib/a/away.lua", "local x = library \"dokcer\" return func(function() return 1 end)");
    kit_library(k);
    assert_string_equal(kit_eval(k, NULL, "a.none()"), "error");
    assert_has(kit_errors(k), "the family 'dtr' has no lib.lua");
    assert_string_equal(kit_eval(k, NULL, "a.away()"), "error");
    assert_has(kit_errors(k), "there is no family 'dokcer'");
}

static void libs_that_load_each_other_are_an_error(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/a/lib.lua", "local b = library \"b\" return {}");
    kit_file(k, "stdlib/b/lib.lua", "local a = library \"a\" return {}");
    kit_file(k, "stdlib/a/x.lua", "local b = library \"b\" return func(function() return 1 end)");
    kit_library(k);
    assert_string_equal(kit_eval(k, NULL, "a.x()"), "error");
    assert_has(kit_errors(k), "cannot be loaded, because an earlier attempt failed or the file depends on itself");
}

static void names_can_come_from_folders_and_from_tables_in_a_file(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/actions/leave.lua", leave);
    kit_file(k, "stdlib/swarm/other/x.lua", leave);
    kit_file(k, "stdlib/swarm/functions.lua",
             "local functions = {}\nlocal function half(n) return n // 2 end\n\n-- Comment\nfunctions.one = func(function() return half(2) end)\n\n"
             "functions.two = func {\n  public = true,\n  call = function() return swarm.one() + 1 end,\n}\n\nreturn functions\n");
    kit_file(k, "stdlib/swarm/any_name.lua", "local rules = {}\nrules.never = rule { never = function() end }\nreturn rules");
    kit_file(k, "stdlib/shop/functions.lua", "local m = {}\nm.seven = func(function() return 7 end)\nreturn m.seven");
    kit_library(k);
    const char *const *names;
    assert_int_equal(library_names(k->lib, NULL, &names), 5);
    assert_string_equal(names[0], "shop.functions"); /* sites can have a file with a single definition */
    assert_string_equal(names[1], "swarm.leave");
    assert_string_equal(names[2], "swarm.never");
    assert_string_equal(kit_eval(k, NULL, "swarm.two() + shop.functions()"), "9");
    const struct def *const *rules, *d = library_get(k->lib, "swarm.two", DEF_FUNC, mark_none(), k->err);
    size_t n;
    assert_true(d && val_get_bool(d->decl, "public", false));
    assert_string_equal(d->file, "swarm/functions.lua");
    assert_true(library_of_kind(k->lib, DEF_RULE, &rules, &n, k->err));
    assert_int_equal(n, 1);
    assert_string_equal(rules[0]->name, "swarm.never");
}

static void an_error_in_a_table_of_definitions_is_reported_with_its_line(void **state) {
    struct kit *k = *state;
    static const struct {
        const char *text, *says;
    } cases[] = {
        {"local m = {}\nm.a = func {\n  summary = \"a\", call = function() end }\nm.x = func {\n  sumary = \"x\", call = function() end,\n}\nreturn m", "stdlib/f/functions.lua:5:3: error: unknown key 'sumary' in a func"},
        {"local m = {}\nm.x = func {}\nreturn m", "stdlib/f/functions.lua:2:1: error"},
        {"local m = {}\nm.x = func(function() end)\nreturn {}", "stdlib/f/functions.lua:2:1: error: the file must return a table with this definition"},
        {"local m = {}\nm.x = func(function() end)", "stdlib/f/functions.lua must return a table of definitions"},
        {"local m = {}\nm.x = func(function() end)\nm.y = func(function() end)\nlocal y = f.y()\nreturn m", "cannot use 'f.y' while quorate is still loading this file"},
        {"local func = action\nlocal m = {}\nm.x = func { planned = true }\nreturn m", "stdlib/f/functions.lua:3:1: error: this line defines a func, but the file returns an action"},
        {"local m = {}\nm.x = func(function() end)\nreturn m m", "stdlib/f/functions.lua:3"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        k->n = 0;
        kit_file(k, "stdlib/f/functions.lua", cases[i].text);
        kit_library(k);
        for (int again = 0; again < 2; again++) {
            assert_null(library_get(k->lib, "f.x", DEF_FUNC, mark_none(), k->err));
            assert_has(kit_errors(k), cases[i].says);
        }
    }
    k->n = 0;
    kit_file(k, "stdlib/f/probes/x.lua", leave);
    kit_library(k);
    assert_null(library_get(k->lib, "f.x", DEF_ACTION, mark_none(), k->err));
    assert_has(kit_errors(k), "a file in this folder must define a probe, but this file returns an action");
}

static void an_old_name_means_the_same_definition(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/functions.lua", "local functions = {}\nfunctions.workers_ready = func(function() return 1 end)\nreturn functions");
    kit_file(k, "stdlib/old_names.lua", "return {\n  [\"swarm.found\"] = \"swarm.workers_ready\", -- \"quoted\"\n  [\"swarm.gone\"] = \"swarm.nowhere\",\n}\n");
    kit_library(k);
    const char *const *names;
    assert_int_equal(library_names(k->lib, "swarm", &names), 1);
    assert_true(library_has(k->lib, "swarm.found") && !library_has(k->lib, "swarm.gone"));
    assert_string_equal(library_get(k->lib, "swarm.found", DEF_FUNC, mark_none(), k->err)->name, "swarm.workers_ready");
    assert_string_equal(kit_eval(k, NULL, "swarm.found()"), "1");
}

/* Creates a library in which files of a site hide files of the program. */
static void site_library(struct kit *k, const char *const *files) {
    struct map *own = map_new(k->a);
    for (; *files; files += 2)
        map_put(own, files[0], source_new(k->a, files[0], files[1], strlen(files[1])));
    k->files = files_new(k->a);
    files_own(k->files, true);
    files_add_sources(k->files, own);
    files_own(k->files, false);
    files_add_embedded(k->files, k->table);
    k->lib = library_new(k->a, k->sandbox, k->files);
}

static void shipped_files_use_shipped_definitions(void **state) {
    struct kit *k = *state;
    kit_file(k, "runbooks/r.yaml", "uses: swarm.leave");
    kit_file(k, "stdlib/swarm/actions/leave.lua", leave);
    kit_file(k, "stdlib/swarm/functions.lua",
             "local functions = {}\nfunctions.ready = func(function() return \"ours\" end)\nfunctions.ask = func(function() return swarm.ready() end)\n"
             "functions.call_mine = func(function() return swarm.mine() end)\nreturn functions");
    kit_file(k, "stdlib/swarm/rules.lua", "local rules = {}\nrules.split = rule { never = function() end }\nreturn rules");
    kit_file(k, "stdlib/old_names.lua", "return { [\"swarm.found\"] = \"swarm.ready\" }");
    site_library(k, (const char *const[]){"stdlib/swarm/leave.lua", "return action { summary = \"mine\", run = function() end }",
                                          "stdlib/swarm/ready.lua", "return func(function() return \"site\" end)",
                                          "stdlib/swarm/split.lua", "return action { run = function() end }",
                                          "stdlib/swarm/mine.lua", "return func(function() return swarm.ready() .. \" \" .. swarm.found() .. \" \" .. swarm.ask() end)", NULL});
    /* quorate resolves the name of an action depending on whether the runbook is shipped or belongs to the site. */
    const struct source *shipped = files_read(k->files, "runbooks/r.yaml", k->err), *other = source_new(k->a, "runbooks/r.yaml", "uses: swarm.leave", 17);
    const struct def *d = library_get(k->lib, "swarm.leave", DEF_ACTION, mark_at(shipped, 6, 11), k->err);
    assert_true(d && !d->own);
    assert_int_equal(k->err->nwarnings, 0);
    d = library_get(k->lib, "swarm.leave", DEF_ACTION, mark_at(other, 6, 11), k->err);
    assert_true(d && d->own);
    assert_ptr_equal(d, library_get(k->lib, "swarm.leave", DEF_ACTION, mark_none(), k->err));
    assert_int_equal(k->err->nwarnings, 1);
    assert_has(kit_errors(k), "runbooks/r.yaml:1:7: warning: swarm/leave.lua replaces quorate's definition of swarm.leave");
    /* quorate resolves the name of a function depending on whether the calling file is shipped. An old name always means the shipped definition. */
    assert_string_equal(kit_eval(k, NULL, "swarm.mine()"), "\"site ours ours\"");
    assert_string_equal(kit_eval(k, NULL, "swarm.call_mine()"), "error");
    assert_has(kit_errors(k), "'swarm.mine' is defined in the site's library, but quorate's own files cannot use that library");
    /* In an expression, quorate resolves the name depending on whether the runbook is shipped. */
    const struct mark places[] = {mark_none(), mark_at(shipped, 6, 11), mark_at(other, 6, 11)};
    for (size_t i = 0; i < 3; i++) {
        struct expr *e;
        const struct val *v = NULL;
        struct call_signal sig = {0};
        assert_true(expr_parse(k->sandbox, k->a, "swarm.ready()", places[i], &e, k->err));
        assert_int_equal(expr_eval(k->sandbox, e, NULL, k->a, &v, &sig, k->err), CALL_OK);
        assert_string_equal(val_cstr(v), i == 1 ? "ours" : "site");
    }
    /* An action with the name of a shipped rule does not remove that rule. */
    const struct def *const *rules;
    size_t n;
    assert_true(library_of_kind(k->lib, DEF_RULE, &rules, &n, k->err));
    assert_int_equal(n, 1);
}

/* Every new version adds files, and a site can have files with the same names already. */
static void a_site_does_not_hide_shipped_files(void **state) {
    struct kit *k = *state;
    kit_file(k, "stdlib/swarm/functions.lua", "local functions = {}\nfunctions.ready = func(function() return lib.who end)\nfunctions.ask = func(function() return swarm.ready() end)\nreturn functions");
    kit_file(k, "stdlib/swarm/rules.lua", "local rules = {}\nrules.split = rule { never = function() end }\nreturn rules");
    kit_file(k, "stdlib/swarm/lib.lua", "return { who = \"ours\" }");
    kit_file(k, "stdlib/swarm/other.lua", "return func(function() return library(\"swarm\").who end)");
    kit_file(k, "stdlib/old_names.lua", "return { [\"swarm.found\"] = \"swarm.ready\" }");
    site_library(k, (const char *const[]){"stdlib/swarm/functions.lua", "local m = {}\nm.ready = func(function() return 2 end)\nreturn m",
                                          "stdlib/swarm/rules.lua", "return func(function() return lib.who .. \" \" .. library(\"swarm\").who end)",
                                          "stdlib/swarm/lib.lua", "return { who = \"site\" }",
                                          "stdlib/old_names.lua", "return func(function() return swarm.found() end)", NULL});
    assert_string_equal(kit_eval(k, NULL, "swarm.ready()"), "2");
    assert_string_equal(kit_eval(k, NULL, "swarm.ask() .. \" \" .. swarm.other()"), "\"ours ours\"");
    assert_string_equal(kit_eval(k, NULL, "swarm.rules()"), "\"site site\"");
    assert_string_equal(kit_eval(k, NULL, "hooks.old_names()"), "\"ours\"");
    const struct def *const *rules;
    size_t n;
    assert_true(library_of_kind(k->lib, DEF_RULE, &rules, &n, k->err));
    assert_int_equal(n, 1);
    assert_string_equal(rules[0]->name, "swarm.split");
}

/* Needs the source folder as the working directory. */
static void the_shipped_library_loads(void **state) {
    struct kit *k = *state;
    if (access("stdlib", R_OK) != 0)
        skip();
    k->files = files_new(k->a);
    assert_true(files_add_dir(k->files, "stdlib", "stdlib/", mark_none(), k->err));
    k->lib = library_new(k->a, k->sandbox, k->files);
    const char *const *names;
    size_t n = library_names(k->lib, NULL, &names);
    assert_true(n > 0);
    for (size_t i = 0; i < n; i++) {
        bool found = false;
        for (int kind = DEF_ACTION; kind <= DEF_FUNC && !found; kind++)
            found = library_get(k->lib, names[i], (enum def_kind)kind, mark_none(), err_new(k->a)) != NULL;
        if (!found) {
            library_get(k->lib, names[i], DEF_ACTION, mark_none(), k->err);
            print_error("%s", kit_errors(k));
        }
        assert_true(found);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(a_definition_has_the_fields_of_its_file), KIT_TEST(names_come_from_the_paths_of_files), KIT_TEST(an_unknown_name_is_reported_with_the_nearest_name),
        KIT_TEST(an_invalid_declaration_is_reported_with_its_line), KIT_TEST(functions_can_be_declared_in_three_ways), KIT_TEST(lib_is_read_only),
        KIT_TEST(an_error_in_lua_shows_the_calls_that_led_to_it), KIT_TEST(a_capability_reads_the_state),
        KIT_TEST(a_capability_is_called_even_without_parentheses), KIT_TEST(the_digest_covers_all_loaded_files),
        KIT_TEST(every_kind_documents_its_keys), KIT_TEST(the_lib_of_another_family_can_be_loaded_by_its_name),
        KIT_TEST(a_family_without_a_lib_is_reported), KIT_TEST(libs_that_load_each_other_are_an_error),
        KIT_TEST(names_can_come_from_folders_and_from_tables_in_a_file), KIT_TEST(an_error_in_a_table_of_definitions_is_reported_with_its_line),
        KIT_TEST(an_old_name_means_the_same_definition),
        KIT_TEST(shipped_files_use_shipped_definitions), KIT_TEST(a_site_does_not_hide_shipped_files),
        KIT_TEST(the_shipped_library_loads),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
