/* Commands and actions of a real run: their outcomes. */
#include "lua_kit.h"
#include "run/runner.h"
#include "skip_time.h"

struct lab {
    struct kit *k;
    struct task_world world;
    struct runner *runner;
    bool cancels; /* cancel the command after it has printed a line */
    int skips;    /* seconds to skip after the command has printed a line */
    bool over;
    enum outcome outcome;
    bool has_outputs;
    const char *message;
};

static int setup(void **state) {
    struct lab *lab = calloc(1, sizeof *lab);
    void *kit;
    kit_setup(&kit);
    lab->k = kit;
    lab->world.loop = loop_new(clock_system());
    lab->world.sandbox = lab->k->sandbox;
    lab->world.shells = shells_new(lab->world.loop, "/nonexistent"); /* only ssh needs the folder */
    lab->runner = runner_live(lab->k->a, &lab->world, true);
    *state = lab;
    return 0;
}

static int teardown(void **state) {
    struct lab *lab = *state;
    shells_free(lab->world.shells);
    loop_free(lab->world.loop);
    void *kit = lab->k;
    kit_teardown(&kit);
    free(lab);
    return 0;
}

static void on_log(void *ud, const char *line) {
    struct lab *lab = ud;
    assert_string_equal(line, "begun");
    if (lab->cancels)
        lab->runner->ops->cancel(lab->runner, "a");
    skip_seconds(lab->skips);
}

static void on_done(void *ud, enum outcome outcome, const struct val *outputs, const char *message) {
    struct lab *lab = ud;
    assert_false(lab->over);
    lab->over = true;
    lab->outcome = outcome;
    lab->has_outputs = outputs != NULL;
    lab->message = message ? arena_strdup(lab->k->a, message) : "";
}

static void run(struct lab *lab, const struct def *action, const struct val *with) {
    const struct runbook rb = {.name = "t", .doc = val_map_new(lab->k->a)};
    const struct step step = {.id = "a", .in = &rb};
    const struct act_call call = {.step = &step, .def = action, .path = "a", .attempt = 1, .with = with, .timeout_ms = 600 * 1000, .log = on_log, .done = on_done, .ud = lab};
    lab->over = false;
    lab->runner->ops->act(lab->runner, &call);
    while (!lab->over)
        assert_true(loop_once(lab->world.loop));
}

static void run_command(struct lab *lab, const char *program, const char *script) {
    run(lab, NULL, kit_json(lab->k, arena_printf(lab->k->a, "[\"%s\",\"-c\",\"%s\"]", program, script)));
}

static void a_command_that_ends_by_itself_has_done_its_work_or_failed(void **state) {
    struct lab *lab = *state;
    static const struct {
        const char *program, *script;
        enum outcome outcome;
        const char *says;
    } cases[] = {
        {"sh", "echo begun", OUT_OK, ""},
        {"sh", "echo begun; exit 3", OUT_FAILED, "sh ended with status 3: begun"},
        {"sh", "exit 255", OUT_FAILED, "sh ended with status 255"},
        {"sh", "kill -9 $$", OUT_FAILED, "sh was ended by signal 9"},
        {"/no/such/program", "", OUT_FAILED, "/no/such/program could not be started: No such file or directory"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        run_command(lab, cases[i].program, cases[i].script);
        assert_string_equal(lab->message, cases[i].says);
        assert_int_equal(lab->outcome, cases[i].outcome);
        assert_true(lab->has_outputs);
    }
}

/* The command may have done its work before it was stopped. If the command counted as failed, `retry` would repeat the work. `rescue` would wrongly assume that
 * no work was done. */
static void a_command_that_was_stopped_has_an_unknown_outcome(void **state) {
    struct lab *lab = *state;
    static const char *const scripts[] = {"echo begun; exec sleep 1000", "trap 'exit 0' TERM; echo begun; while :; do :; done",
                                          "trap 'exit 3' TERM; echo begun; while :; do :; done"};
    for (size_t i = 0; i < 2 * sizeof scripts / sizeof *scripts; i++) {
        lab->cancels = i % 2;
        lab->skips = lab->cancels ? 0 : 600;
        run_command(lab, "sh", scripts[i / 2]);
        assert_string_equal(lab->message, lab->cancels ? "sh was cancelled" : "sh timed out, so quorate ended it");
        assert_int_equal(lab->outcome, OUT_UNKNOWN);
        assert_false(lab->has_outputs);
    }
}

static void the_function_of_an_action_decides_its_outcome(void **state) {
    struct lab *lab = *state;
    struct kit *k = lab->k;
    static const struct {
        const char *body;
        enum outcome outcome;
        const char *says;
    } cases[] = {
        {"return { id = 1 }", OUT_OK, ""},
        {"ctx.fail('refused')", OUT_FAILED, "refused"},
        {"ctx.fail('no answer came', { unknown = true })", OUT_UNKNOWN, "no answer came"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        k->n = 0;
        kit_file(k, "stdlib/t/x.lua", arena_printf(k->a, "return action { summary = 's', outputs = { id = { type = 'integer' } }, run = function(ctx) %s end }", cases[i].body));
        kit_library(k);
        const struct def *d = library_get(k->lib, "t.x", DEF_ACTION, mark_none(), k->err);
        if (!d)
            fail_msg("%s", kit_errors(k));
        run(lab, d, val_map_new(k->a));
        assert_has(lab->message, cases[i].says);
        assert_int_equal(lab->outcome, cases[i].outcome);
        assert_int_equal(lab->has_outputs, cases[i].outcome == OUT_OK);
    }
}

static void on_probed(void *ud, bool ok, const struct val *value, const char *message) {
    (void)value;
    on_done(ud, ok ? OUT_OK : OUT_FAILED, NULL, message);
}

static void a_probe_ends_at_its_timeout(void **state) {
    struct lab *lab = *state;
    struct kit *k = lab->k;
    kit_file(k, "stdlib/t/slow.lua", "return probe { summary = 's', schema = { type = 'any' }, timeout = '20ms', run = function(ctx) ctx.sleep(1000) end }");
    kit_library(k);
    const struct def *d = library_get(k->lib, "t.slow", DEF_PROBE, mark_none(), k->err);
    if (!d)
        fail_msg("%s", kit_errors(k));
    for (int i = 0; i < 2; i++) {
        const struct probe_call call = {.def = d, .with = val_map_new(k->a), .timeout_ms = i ? 30 : 0, .done = on_probed, .ud = lab};
        lab->over = false;
        lab->runner->ops->probe(lab->runner, &call);
        while (!lab->over)
            assert_true(loop_once(lab->world.loop));
        assert_int_equal(lab->outcome, OUT_FAILED);
        assert_has(lab->message, i ? "the script did not finish within 30ms" : "the script did not finish within 20ms");
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_command_that_ends_by_itself_has_done_its_work_or_failed, setup, teardown),
        cmocka_unit_test_setup_teardown(a_command_that_was_stopped_has_an_unknown_outcome, setup, teardown),
        cmocka_unit_test_setup_teardown(the_function_of_an_action_decides_its_outcome, setup, teardown),
        cmocka_unit_test_setup_teardown(a_probe_ends_at_its_timeout, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
