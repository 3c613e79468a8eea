/* Tests the text that describes a machine to the operator before an attestation. The text must be complete, and must not repeat a fact. */
#include "plan_kit.h"

#include "plan/attest.h"

static struct site *site(struct kit *k) {
    static const char *engines2[] = {"tcp://10.0.0.2:2376", NULL}, *engines6[] = {"tcp://[fd00::6]:2376", NULL}, *none[] = {NULL};
    struct site *s = site_none(k->a);
    s->src = source_new(k->a, "site.yaml", "", 0);
    s->nnodes = 3;
    s->nodes = arena_array(k->a, struct site_node, 3);
    s->nodes[0] = (struct site_node){.name = "node2", .address = "10.0.0.2", .engines = engines2, .unreached = "tcp://10.0.0.2:2376: connection refused"};
    s->nodes[1] = (struct site_node){.name = "node6", .address = "fd00::6", .engines = engines6};
    s->nodes[2] = (struct site_node){.name = "bare", .engines = none};
    return s;
}

static void the_text_adds_the_address_and_the_engine_unless_the_reason_has_them(void **state) {
    struct kit *k = *state;
    const struct site *s = site(k);
    static const struct {
        const char *member, *why, *text;
    } cases[] = {
        {"node2", "\"lost\"", "node2 (10.0.0.2): lost. quorate tried tcp://10.0.0.2:2376: connection refused"},
        {"node2", "{\"why\":\"lost\",\"address\":\"10.0.0.2\",\"has_error\":true}", "node2: lost"},
        {"node2", "{\"why\":\"lost\",\"has_error\":true}", "node2 (10.0.0.2): lost"},
        {"node2", "{\"why\":\"lost\",\"address\":\"10.0.0.20\",\"has_error\":true}", "node2 (10.0.0.2): lost"},
        {"node6", "{\"why\":\"lost\",\"address\":\"fd00:0::6\"}", "node6: lost"},
        {"node6", "\"a manager at [fd00::6]:2377\"", "node6 (fd00::6): a manager at [fd00::6]:2377"},
        {"other", "\"it may come back\"", "other: it may come back"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(attest_text(k->a, s, cases[i].member, kit_json(k, cases[i].why)), cases[i].text);
    const struct val *members = kit_json(k, "{\"a\":\"lost\",\"b\":{\"why\":\"gone\"}}");
    assert_true(val_equal(attest_reasons(k->a, members), kit_json(k, "{\"a\":\"lost\",\"b\":\"gone\"}")));
}

static void a_machine_that_was_never_tried_is_marked(void **state) {
    struct kit *k = *state;
    struct site *s = site(k);
    const struct val *members = kit_json(k, "{\"node2\":\"\",\"bare\":\"\",\"other\":\"\"}");
    assert_string_equal(attest_names(k->a, s, members), "node2,bare:untried,other:untried");
    s->is_world = true;
    assert_string_equal(attest_names(k->a, s, members), "node2,bare,other");
    assert_string_equal(attest_names(k->a, NULL, members), "node2,bare,other");
    assert_false(attest_untried(site_none(k->a), "local")); /* quorate reaches this machine through DOCKER_HOST */
    assert_true(attest_untried(site_none(k->a), "other"));
}

static void names_are_compared_in_all_their_spellings(void **state) {
    (void)state;
    assert_true(attest_same_name("Node2.Example", "node2.example"));
    assert_true(attest_same_name("fd00:0:0::2", "FD00::2"));
    assert_false(attest_same_name("fd00::2", "fd00::20"));
    assert_false(attest_same_name("node2", "node20"));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_text_adds_the_address_and_the_engine_unless_the_reason_has_them, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(a_machine_that_was_never_tried_is_marked, kit_setup, kit_teardown),
        cmocka_unit_test(names_are_compared_in_all_their_spellings),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
