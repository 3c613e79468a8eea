/* Programs, files and endpoints that a plan needs. quorate must refuse the plan if a step can never run because a program, file or endpoint is missing. */
#include "plan_kit.h"

static bool has_program(const char *name) {
    return strcmp(name, "none") != 0 && strcmp(name, "./none") != 0;
}

static bool has_file(const char *path) {
    return !strcmp(path, "there.tar");
}

static const struct here here = {.has_program = has_program, .has_file = has_file};
static const char site[] = "{\"nodes\":{\"n1\":{\"shell\":\"ssh\"},\"n2\":{}}}";
static const char load[] = "return action { summary = 'Load', changes = list{}, effect = function() end, run = function() end,\n"
                           "  inputs = { file = { type = 'path', exists = true, required = true } } }";

static const struct plan *make(struct kit *k, const char *steps) {
    k->n = 0;
    kit_file(k, "stdlib/demo/load.lua", load);
    kit_file(k, "runbooks/x/t.yaml", kit_runbook(k, arena_printf(k->a, "steps:\n%s", steps)));
    struct loader *ld = kit_loader(k);
    const struct runbook *rb = NULL;
    if (!runbook_load(ld, "x/t", mark_none(), &rb, k->err))
        fail_msg("%s", kit_errors(k));
    ld->here = &here;
    struct model *m = model_new(k->sandbox);
    const struct val *run = kit_json(k, "{\"attested\":[]}");
    const struct bind_spec spec = {.ld = ld, .rb = rb, .state = m, .run = run};
    struct bind *b = bind_new(k->a, &spec);
    const struct bind_want *wants;
    size_t n;
    assert_int_equal(bind_step(b, &wants, &n, k->err), BIND_DONE);
    const struct plan_spec ps = {.ld = ld, .bind = b, .rb = rb, .state = m, .site = kit_json(k, site), .run = run};
    const struct plan *p = NULL;
    const bool ok = plan_make(k->a, &ps, &p, k->err);
    model_free(m);
    return ok ? p : NULL;
}

/* Why the plan is refused, or "". */
static const char *missing(struct kit *k, const char *steps) {
    const struct plan *p = make(k, steps);
    if (!p)
        fail_msg("%s", kit_errors(k));
    const char *why = plan_missing(k->a, p);
    return why ? why : "";
}

static void a_command_on_a_node_needs_ssh_or_this_machine(void **state) {
    struct kit *k = *state;
    assert_string_equal(missing(k, "  - { id: a, on: n1, command: [none] }\n"), ""); /* quorate cannot check the programs of another machine */
    assert_has(missing(k, "  - { id: a, on: n2, command: [x] }\n"), "'a': quorate cannot run commands on n2, because the site has no ssh:// URL for this node");
}

static void missing_programs_and_files_are_reported(void **state) {
    struct kit *k = *state;
    assert_string_equal(missing(k, "  - { id: a, command: [x] }\n"), "");
    assert_has(missing(k, "  - { id: a, command: [none] }\n"), "'a': the command needs the program none");
    assert_string_equal(missing(k, "  - { id: a, uses: demo.load, with: { file: there.tar } }\n"), "");
    assert_has(missing(k, "  - { id: a, uses: demo.load, with: { file: no.tar } }\n"), "'a': the action reads the file no.tar");
}

static void steps_that_may_be_skipped_or_create_the_file_do_not_refuse_the_plan(void **state) {
    struct kit *k = *state;
    assert_string_equal(missing(k, "  - { id: a, command: [none], on_failure: continue }\n"), "");
    assert_string_equal(missing(k, "  - { id: a, steps: [ { id: b, command: [none] } ], rescue: [ { id: c, command: [x] } ] }\n"), "");
    assert_string_equal(missing(k, "  - { id: a, first_of: [ { id: b, command: [none] }, { id: c, command: [x] } ] }\n"), "");
    assert_string_equal(missing(k, "  - { id: a, command: [x] }\n  - { id: b, command: [./none] }\n"), "");
    const struct plan *p = make(k, "  - { id: a, command: [none], on_failure: continue }\n");
    assert_has(p->lines[0].why, "the step will fail unless this changes first");
}

static void a_nil_argument_of_a_command_is_an_error_with_its_place(void **state) {
    struct kit *k = *state;
    assert_null(make(k, "  - { id: a, command: [x, \"${{ run.attested[1] }}\"] }\n"));
    assert_has(kit_errors(k), "the step 'a' cannot run: word 2 of its command must be text, but has no value");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(a_command_on_a_node_needs_ssh_or_this_machine),
        KIT_TEST(missing_programs_and_files_are_reported),
        KIT_TEST(steps_that_may_be_skipped_or_create_the_file_do_not_refuse_the_plan),
        KIT_TEST(a_nil_argument_of_a_command_is_an_error_with_its_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
