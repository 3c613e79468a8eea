/* The `run` functions of probes and actions: their results, timeouts and unknown outcomes. */
#include "task_kit.h"

/* ---- results ---- */

static void the_returned_value_of_run_is_the_result(void **state) {
    act(*state, "return { b = list{}, a = 1 + 1, c = { x = 'y' } }");
    assert_value(*state, "{\"a\":2,\"b\":[],\"c\":{\"x\":\"y\"}}");
}

static void a_run_function_without_a_result_succeeds(void **state) {
    act(*state, "local x = 1");
    assert_value(*state, "null");
}

static void inputs_and_inventory_are_available(void **state) {
    struct lab *lab = *state;
    begin(lab, TASK_CHANGE, "return { with.node, ctx.nodes.node2.address, ctx.run.id }", kit_json(lab->k, "{\"node\":\"n\"}"), 0);
    finish(lab);
    assert_value(lab, "[\"n\",\"10.0.0.2\",\"r1\"]");
}

static void an_error_of_the_script_has_its_place(void **state) {
    struct lab *lab = *state;
    act(lab, "local t = nil\nreturn t.x");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_has(lab->message, "stdlib/t/x.lua:3: ");
    assert_has(lab->message, "local 't'");
}

static void an_error_in_a_function_shows_its_caller(void **state) {
    struct lab *lab = *state;
    act(lab, "local function f() error('deep') end\nlocal function g() f() return 1 end\nreturn g()");
    assert_has(lab->message, "stdlib/t/x.lua:2: deep");
    assert_has(lab->message, "called at stdlib/t/x.lua:3");
}

static void a_result_that_is_not_data_is_reported(void **state) {
    struct lab *lab = *state;
    act(lab, "return { f = function() end }");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_has(lab->message, "f is a function");
}

static void ctx_fail_ends_the_task_with_the_given_message(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.fail('node1: no, because') ctx.log('never') return 1");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_string_equal(lab->message, "node1: no, because");
    assert_string_equal(lab->log, "");
}

static void ctx_fail_can_set_an_unknown_outcome(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.fail('who knows', { unknown = true })");
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
}

static void an_endless_loop_is_stopped(void **state) {
    struct lab *lab = *state;
    act(lab, "while true do end");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_has(lab->message, "stdlib/t/x.lua:2: ");
    assert_has(lab->message, "instruction-limit");
    act(lab, "return 1");
    assert_value(lab, "1");
}

static void a_script_that_needs_too_much_memory_is_stopped(void **state) {
    struct lab *lab = *state;
    act(lab, "local s = 'x'\nwhile true do s = s .. s end");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_has(lab->message, "memory");
}

static void a_misspelt_function_gets_a_hint(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.slep(1)");
    assert_has(lab->message, "ctx has no 'slep'; did you mean 'sleep'?");
}

static void log_lines_are_reported_without_secrets(void **state) {
    struct lab *lab = *state;
    struct val *with = val_map_new(lab->k->a);
    val_map_set(lab->k->a, with, "password", val_secret(lab->k->a, val_str(lab->k->a, "hunter2")));
    begin(lab, TASK_CHANGE, "ctx.log('one') ctx.log('it is ' .. with.password) ctx.progress('two') return 1", with, 0);
    finish(lab);
    assert_string_equal(lab->log, "one|***|two|");
}

/* ---- time ---- */

static void sleeping_takes_no_time_in_a_rehearsal(void **state) {
    struct lab *lab = *state;
    act(lab, "local a = ctx.now() ctx.sleep(3600) return { a, ctx.now() - a }");
    assert_value(lab, "[1000,3600000]");
}

static void functions_of_ctx_all_sleep_at_the_same_time(void **state) {
    struct lab *lab = *state;
    act(lab, "local a = ctx.now()\n"
             "local r = ctx.all{ x = function() ctx.sleep(10) return 'X' end, y = function() ctx.sleep(20) return 'Y' end, z = function() end }\n"
             "return { r, ctx.now() - a }");
    assert_value(lab, "[{\"x\":\"X\",\"y\":\"Y\"},20000]");
}

static void ctx_all_without_functions_returns_an_empty_table(void **state) {
    act(*state, "return ctx.all{}");
    assert_value(*state, "{}");
}

static void ctx_all_can_be_nested_and_repeated(void **state) {
    act(*state, "local n = 0\n"
                "for i = 1, 300 do\n"
                "  local r = ctx.all{ function() return ctx.all{ a = function() return i end }.a end, function() return 1 end }\n"
                "  n = n + r[1] + r[2]\n"
                "end\n"
                "return n");
    assert_value(*state, "45450");
}

static void one_failure_makes_ctx_all_fail_after_all_functions_have_ended(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.all{ a = function() ctx.fail('a is bad') end, b = function() ctx.sleep(5) ctx.log('b ended') end }\nctx.log('never')");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_string_equal(lab->message, "a is bad");
    assert_string_equal(lab->log, "b ended|");
}

static void one_unknown_outcome_makes_the_outcome_of_ctx_all_unknown(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.all{ a = function() ctx.fail('a') end, b = function() ctx.fail('b', { unknown = true }) end }");
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
}

/* A function with an unknown outcome may have made its change. So quorate must not retry or rescue the action as if it had failed. */
static void an_unknown_outcome_is_kept_if_later_functions_of_ctx_all_succeed_or_fail(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.all{ a = function() ctx.fail('a', { unknown = true }) end, b = function() end }");
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
    act(lab, "ctx.all{ a = function() ctx.fail('a', { unknown = true }) end, b = function() ctx.fail('b') end }");
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
}

static void an_error_in_a_function_of_ctx_all_keeps_its_place(void **state) {
    struct lab *lab = *state;
    act(lab, "ctx.all{\n a = function() local t = nil return t.x end }");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_has(lab->message, "stdlib/t/x.lua:3: ");
}

static void a_timeout_ends_a_sleep(void **state) {
    struct lab *lab = *state;
    begin(lab, TASK_CHANGE, "ctx.sleep(1000)", NULL, 5000);
    finish(lab);
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_true(lab->timed_out);
    assert_has(lab->message, "the script did not finish within 5s");
    assert_int_equal(lab->virtual.wall, 1000 + 5000);
}

static void a_timeout_ends_all_active_functions(void **state) {
    struct lab *lab = *state;
    begin(lab, TASK_CHANGE, "ctx.all{ a = function() ctx.sleep(1000) end, b = function() ctx.all{ c = function() ctx.sleep(2000) end } end }", NULL, 5000);
    finish(lab);
    assert_true(lab->timed_out);
    assert_int_equal(lab->virtual.wall, 1000 + 5000);
}

static void a_task_can_be_cancelled_before_it_begins(void **state) {
    struct lab *lab = *state;
    task_cancel(begin(lab, TASK_CHANGE, "ctx.log('never')", NULL, 0));
    assert_false(lab->over);
    finish(lab);
    assert_true(lab->cancelled);
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_string_equal(lab->log, "");
}

static void waiting_inside_a_sort_is_an_error(void **state) {
    struct lab *lab = *state;
    act(lab, "table.sort({ 2, 1 }, function(a, b) ctx.sleep(1) return a < b end)");
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_has(lab->message, "a function of ctx cannot wait here");
}

/* ---- unknown outcomes ---- */

static void a_timeout_during_a_reading_request_is_a_failure(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "ctx.docker('node1'):get('/silent', { timeout = 600 })", 60000, 1);
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_true(lab->timed_out);
    assert_has(lab->message, "while waiting for: node1 GET /silent");
}

static void a_timeout_during_a_change_leaves_the_outcome_unknown(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "ctx.docker('node1'):post('/silent', nil, { timeout = 600 })", 60000, 1);
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
    assert_true(lab->timed_out);
    assert_has(lab->message, "may have happened: node1 POST /silent");
}

static void a_timeout_after_a_refused_change_is_a_failure(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "ctx.docker('node1'):post('/status/400') ctx.docker('node1'):get('/silent', { timeout = 600 })", 60000, 2);
    assert_int_equal(lab->outcome, TASK_FAILED);
}

static void a_timeout_after_a_change_that_was_not_sent_is_a_failure(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "ctx.docker('node2'):post('/x') ctx.docker('node1'):get('/silent', { timeout = 600 })", 60000, 1);
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_true(lab->timed_out);
}

static void cancelling_a_change_leaves_the_outcome_unknown(void **state) {
    struct lab *lab = *state;
    struct task *t = begin(lab, TASK_CHANGE, "ctx.all{ a = function() ctx.docker('node1'):post('/silent') end, b = function() ctx.sleep(100) end }", NULL, 0);
    wait_for_requests(lab, 1);
    task_cancel(t);
    assert_false(lab->over);
    finish(lab);
    assert_true(lab->cancelled);
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
}

static void an_error_after_an_unanswered_change_leaves_the_outcome_unknown(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "ctx.docker('node1'):post('/silent', nil, { timeout = 60 })\nlocal t = nil\nreturn t.x", 0, 1);
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
    assert_has(lab->message, "stdlib/t/x.lua:4: ");
    assert_has(lab->message, "may have happened: node1 POST /silent");
}

/* An engine can answer 500 although it has made the change, for example after it has forced a new cluster (initClusterSpec in moby's
 * daemon/cluster/swarm.go). */
static void only_a_refusal_proves_that_nothing_has_changed(void **state) {
    static const struct {
        const char *call;
        enum task_outcome outcome;
    } cases[] = {
        {"post('/status/400')", TASK_FAILED},
        {"post('/status/409')", TASK_FAILED},
        {"delete('/status/404')", TASK_FAILED},
        {"post('/status/500')", TASK_UNKNOWN},
        {"post('/status/503')", TASK_UNKNOWN},
        {"delete('/status/500')", TASK_UNKNOWN},
        {"post('/status/200')", TASK_UNKNOWN},
        {"get('/status/500')", TASK_FAILED},
    };
    struct lab *lab = *state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        lab->k->n = 0;
        act(lab, arena_printf(lab->k->a, "local r = ctx.docker('node1'):%s\nerror('the answer was ' .. r.status)", cases[i].call));
        if (lab->outcome != cases[i].outcome)
            fail_msg("%s: outcome %d: %s", cases[i].call, lab->outcome, lab->message);
        assert_has(lab->message, "the answer was ");
    }
}

static void the_outcome_that_a_script_gives_is_kept(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "local r = ctx.docker('node1'):post('/silent', nil, { timeout = 60 }) ctx.fail('it was not: ' .. r.failure)", 0, 1);
    assert_int_equal(lab->outcome, TASK_FAILED);
    assert_string_equal(lab->message, "it was not: timeout");
}

static void the_answer_to_a_change_says_whether_it_may_have_happened(void **state) {
    static const struct {
        const char *call;
        enum task_outcome outcome;
    } cases[] = {{"node2'):post('/x')", TASK_FAILED}, {"node1'):post('/status/400')", TASK_FAILED}, {"node1'):post('/status/500')", TASK_UNKNOWN}, {"node1'):get('/status/500')", TASK_FAILED}};
    struct lab *lab = *state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        lab->k->n = 0;
        act(lab, arena_printf(lab->k->a, "local r = ctx.docker('%s ctx.fail(r.message, { unknown = r.unknown })", cases[i].call));
        if (lab->outcome != cases[i].outcome)
            fail_msg("%s: outcome %d: %s", cases[i].call, lab->outcome, lab->message);
    }
}

static void a_change_without_an_answer_may_have_happened(void **state) {
    struct lab *lab = *state;
    act_until_timeout(lab, "local r = ctx.docker('node1'):post('/silent', nil, { timeout = 60 }) ctx.fail(r.message, { unknown = r.unknown })", 0, 1);
    assert_int_equal(lab->outcome, TASK_UNKNOWN);
}

static void every_field_of_an_answer_has_a_help_text(void **state) {
    struct lab *lab = *state;
    act(lab, "for _, node in ipairs{ 'node1', 'node2' } do\nfor k in pairs(ctx.docker(node):get('/status/500')) do ctx.log(k) end\nend");
    for (char *name = strtok(lab->log, "|"); name; name = strtok(NULL, "|")) {
        size_t i = 0;
        while (task_answer_help(i) && strcmp(task_answer_help(i)->name, name) != 0)
            i++;
        if (!task_answer_help(i))
            fail_msg("the field '%s' of an answer is not documented", name);
    }
}

static void every_function_has_a_help_text(void **state) {
    (void)state;
    size_t n = 0;
    for (const struct task_help *h; (h = task_help(n)); n++)
        assert_true(*h->name && *h->text && h->args);
    assert_true(n > 10);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        REHEARSED(the_answer_to_a_change_says_whether_it_may_have_happened),
        REAL(a_change_without_an_answer_may_have_happened),
        REHEARSED(every_field_of_an_answer_has_a_help_text),
        REHEARSED(the_returned_value_of_run_is_the_result),
        REHEARSED(a_run_function_without_a_result_succeeds),
        REHEARSED(inputs_and_inventory_are_available),
        REHEARSED(an_error_of_the_script_has_its_place),
        REHEARSED(an_error_in_a_function_shows_its_caller),
        REHEARSED(a_result_that_is_not_data_is_reported),
        REHEARSED(ctx_fail_ends_the_task_with_the_given_message),
        REHEARSED(ctx_fail_can_set_an_unknown_outcome),
        REHEARSED(an_endless_loop_is_stopped),
        REHEARSED(a_script_that_needs_too_much_memory_is_stopped),
        REHEARSED(a_misspelt_function_gets_a_hint),
        REHEARSED(log_lines_are_reported_without_secrets),
        REHEARSED(sleeping_takes_no_time_in_a_rehearsal),
        REHEARSED(functions_of_ctx_all_sleep_at_the_same_time),
        REHEARSED(ctx_all_without_functions_returns_an_empty_table),
        REHEARSED(ctx_all_can_be_nested_and_repeated),
        REHEARSED(one_failure_makes_ctx_all_fail_after_all_functions_have_ended),
        REHEARSED(one_unknown_outcome_makes_the_outcome_of_ctx_all_unknown),
        REHEARSED(an_unknown_outcome_is_kept_if_later_functions_of_ctx_all_succeed_or_fail),
        REHEARSED(an_error_in_a_function_of_ctx_all_keeps_its_place),
        REHEARSED(a_timeout_ends_a_sleep),
        REHEARSED(a_timeout_ends_all_active_functions),
        REHEARSED(a_task_can_be_cancelled_before_it_begins),
        REHEARSED(waiting_inside_a_sort_is_an_error),
        REAL(a_timeout_during_a_reading_request_is_a_failure),
        REAL(a_timeout_during_a_change_leaves_the_outcome_unknown),
        REAL(a_timeout_after_a_refused_change_is_a_failure),
        REAL(a_timeout_after_a_change_that_was_not_sent_is_a_failure),
        REAL(cancelling_a_change_leaves_the_outcome_unknown),
        REAL(an_error_after_an_unanswered_change_leaves_the_outcome_unknown),
        REAL(only_a_refusal_proves_that_nothing_has_changed),
        REAL(the_outcome_that_a_script_gives_is_kept),
        cmocka_unit_test(every_function_has_a_help_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
