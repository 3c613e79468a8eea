/* `quorate new site` writes a site file from the answers of engines: /info of a manager without a leader, or /nodes of a manager with a leader. */
#include "lua_kit.h"

#include "cmd/new/new_site.h"
#include "runbook/site/site.h"

#include <stdio.h>
#include <unistd.h>

static struct machines *none(struct kit *k) {
    struct machines *all = arena_new_of(k->a, struct machines);
    all->arena = k->a;
    return all;
}

static struct endpoint engine(struct kit *k, const char *url) {
    struct endpoint e;
    const char *why;
    assert_true(endpoint_parse(k->a, url, &e, &why));
    return e;
}

static struct machine *find(const struct machines *all, const char *id) {
    for (size_t i = 0; i < all->n; i++)
        if (!strcmp(all->items[i]->id, id))
            return all->items[i];
    fail_msg("no machine %s", id);
    return NULL;
}

static const char lost[] = "{\"Name\":\"node1\",\"Swarm\":{\"NodeID\":\"a1\",\"NodeAddr\":\"10.0.0.1\",\"LocalNodeState\":\"active\",\"ControlAvailable\":true,"
                           "\"RemoteManagers\":[{\"NodeID\":\"b2\",\"Addr\":\"10.0.0.2:2377\"},{\"NodeID\":\"a1\",\"Addr\":\"10.0.0.1:2377\"},"
                           "{\"NodeID\":\"c3\",\"Addr\":\"[fd00::3]:2377\"}]}}";

static void a_manager_without_a_leader_names_the_other_managers(void **state) {
    struct kit *k = *state;
    struct machines *all = none(k);
    const struct endpoint from = engine(k, "tcp://10.0.0.1:2375");
    const struct machine *self = machines_add_info(all, kit_json(k, lost));
    assert_ptr_equal(self, all->items[0]);
    assert_int_equal(all->n, 3);
    for (size_t i = 0; i < all->n; i++)
        machine_find_ways(all, all->items[i], &from, false);
    machines_name(all);
    assert_string_equal(find(all, "a1")->name, "node1");
    assert_string_equal(find(all, "a1")->ways[0], "tcp://10.0.0.1:2375");
    assert_string_equal(find(all, "b2")->name, "10.0.0.2");
    assert_string_equal(find(all, "b2")->ways[0], "tcp://10.0.0.2:2375");
    assert_string_equal(find(all, "c3")->address, "fd00::3");
    assert_string_equal(find(all, "c3")->ways[0], "tcp://[fd00::3]:2375");
}

static void new_endpoints_have_the_form_of_the_given_endpoint(void **state) {
    struct kit *k = *state;
    static const struct {
        const char *from, *first, *second;
    } cases[] = {
        {"ssh://ops@gate:2222/run/docker.sock", "ssh://ops@10.0.0.2:2222/run/docker.sock", "ssh://ops@node2:2222/run/docker.sock"},
        {"ssh://node1", "ssh://10.0.0.2", "ssh://node2"},
        {"tcp://node1:2376", "tcp://10.0.0.2:2376", "tcp://node2:2376"},
        {"unix:///var/run/docker.sock", "ssh://10.0.0.2", "tcp://10.0.0.2:2375"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct machines *all = none(k);
        const struct endpoint from = engine(k, cases[i].from);
        machines_add_info(all, kit_json(k, lost));
        machines_add_nodes(all, kit_json(k, "[{\"ID\":\"b2\",\"Description\":{\"Hostname\":\"node2\"},\"Spec\":{\"Role\":\"manager\"},\"Status\":{\"Addr\":\"10.0.0.2\"}}]"));
        struct machine *m = find(all, "b2");
        machine_find_ways(all, m, &from, false);
        assert_string_equal(m->ways[0], cases[i].first);
        assert_string_equal(m->ways[1], cases[i].second);
    }
}

/* quorate cannot reach another machine at a loopback, unspecified or link-local address. */
static void addresses_that_other_machines_cannot_use_are_left_out(void **state) {
    struct kit *k = *state;
    static const char *const addresses[] = {"127.0.0.1", "127.0.1.1:2377", "0.0.0.0", "0.0.0.0:2377", "::1", "[::]:2377", "169.254.1.1", "fe80::1", "localhost", "", "a b", "10.0.0.2\\u001b[5m", "-oProxyCommand=x", "fe80::1%eth0"};
    for (size_t i = 0; i < sizeof addresses / sizeof *addresses; i++) {
        struct machines *all = none(k);
        const struct endpoint from = engine(k, "tcp://10.0.0.1:2375");
        machines_add_info(all, kit_json(k, lost));
        machines_add_nodes(all, kit_json(k, arena_printf(k->a, "[{\"ID\":\"w1\",\"Spec\":{\"Role\":\"worker\"},\"Status\":{\"Addr\":\"%s\"}}]", addresses[i])));
        struct machine *m = find(all, "w1");
        machine_find_ways(all, m, &from, false);
        assert_null(m->address);
        assert_int_equal(m->nways, 0);
    }
}

/* A machine that has joined again has an old record. Only a matching address proves that the record belongs to this machine. A host name can resolve to the
 * wrong machine. */
static void only_old_records_of_the_same_machine_are_left_out(void **state) {
    struct kit *k = *state;
    struct machines *all = none(k);
    machines_add_info(all, kit_json(k, lost));
    all->items[0]->way = "tcp://10.0.0.1:2375";
    machines_add_nodes(all, kit_json(k, "[{\"ID\":\"a0\",\"Spec\":{\"Role\":\"manager\"},\"Status\":{\"Addr\":\"10.0.0.1\"}}]"));
    find(all, "a0")->other = "a1";
    find(all, "b2")->other = "a1";
    machines_leave_out_old(all);
    assert_int_equal(all->n, 3);
    for (size_t i = 0; i < all->n; i++)
        assert_string_not_equal(all->items[i]->id, "a0");
}

static const char same_hosts[] = "[{\"ID\":\"a1\",\"Description\":{\"Hostname\":\"vm\"},\"Spec\":{\"Role\":\"manager\"},\"Status\":{\"Addr\":\"10.0.0.1\"}},"
                                 "{\"ID\":\"b2\",\"Description\":{\"Hostname\":\"VM\"},\"Spec\":{\"Role\":\"manager\",\"Labels\":{\"zone\":\"a: b #1\"}},\"Status\":{\"Addr\":\"10.0.0.2\"}},"
                                 "{\"ID\":\"c3\",\"Description\":{\"Hostname\":\"vm\"},\"Spec\":{\"Role\":\"manager\"},\"Status\":{\"Addr\":\"fd00::3\"}},"
                                 "{\"ID\":\"d4\",\"Description\":{\"Hostname\":\"odd, name\"},\"Spec\":{\"Role\":\"worker\"},\"Status\":{\"Addr\":\"10.0.0.4\"}},"
                                 "{\"ID\":\"e5\",\"Description\":{\"Hostname\":\"other\"},\"Spec\":{\"Role\":\"worker\"},\"Status\":{\"Addr\":\"0.0.0.0\"}}]";

static struct machines *named(struct kit *k) {
    struct machines *all = none(k);
    const struct endpoint from = engine(k, "tcp://10.0.0.1:2375");
    machines_add_info(all, kit_json(k, lost));
    machines_add_nodes(all, kit_json(k, same_hosts));
    for (size_t i = 0; i < all->n; i++) {
        struct machine *m = all->items[i];
        machine_find_ways(all, m, &from, false);
        for (size_t w = 0; w < m->nways; w++)
            m->whys[w] = arena_printf(k->a, "%s: refused\nnodes: { evil: {} }", m->ways[w]);
    }
    all->items[0]->way = all->items[0]->ways[0];
    machines_name(all);
    return all;
}

static void machines_with_the_same_host_name_get_different_names(void **state) {
    struct machines *all = named(*state);
    assert_string_equal(find(all, "a1")->name, "vm-10.0.0.1");
    assert_string_equal(find(all, "b2")->name, "VM-10.0.0.2");
    assert_string_equal(find(all, "c3")->name, "vm-c3");
    assert_string_equal(find(all, "d4")->name, "10.0.0.4");
    assert_string_equal(find(all, "e5")->name, "other");
}

static bool any_url(const char *url, const char **why) {
    (void)url;
    (void)why;
    return true;
}

static void the_new_file_is_always_a_valid_site(void **state) {
    struct kit *k = *state;
    const struct machines *all = named(k);
    const struct tls tls = {true, "/c/ca.pem", "/c/cert.pem", "/c/key.pem", .insecure = true};
    struct buf b = BUF_INIT;
    char path[] = "/tmp/quorate-test-XXXXXX";
    machines_print(all, "yes", "it said: \"no\n leader\"", &tls, &b);
    const int fd = mkstemp(path);
    assert_int_equal(write(fd, b.data, b.len), b.len);
    close(fd);
    struct site *s;
    const bool ok = site_load(k->a, path, any_url, &s, k->err);
    unlink(path);
    if (!ok)
        fail_msg("%s\n%s", k->err->first->message, b.data);
    assert_string_equal(s->name, "yes");
    assert_int_equal(s->nnodes, all->n);
    const struct site_node *n = site_node(s, "VM-10.0.0.2");
    assert_string_equal(n->address, "10.0.0.2");
    assert_string_equal(n->engines[0], "tcp://10.0.0.2:2375");
    assert_string_equal(n->tls.ca, "/c/ca.pem");
    assert_string_equal(val_get_str(n->labels, "zone", ""), "a: b #1");
    assert_non_null(strstr(b.data, "  # no answer: tcp://10.0.0.2:2375: refused"));
    assert_null(strstr(b.data, "# no answer: tcp://10.0.0.1:2375"));
    buf_done(&b);
}

static const char ingress[] = "{\"Peers\":[{\"Name\":\"p1\",\"IP\":\"10.0.0.1\"},{\"Name\":\"p4\",\"IP\":\"10.0.0.4\"},"
                              "{\"Name\":\"p5\",\"IP\":\"10.9.0.2\"},{\"Name\":\"p6\",\"IP\":\"unknown address\"}]}";

static void peers_of_a_network_are_new_machines_unless_they_are_known(void **state) {
    struct kit *k = *state;
    struct machines *all = none(k);
    machines_add_info(all, kit_json(k, lost));
    assert_false(machines_add_peers(all, kit_json(k, "{\"Peers\":null}")));
    assert_true(machines_add_peers(all, kit_json(k, ingress)));
    assert_int_equal(all->n, 5);
    machine_identify(all, find(all, "p4"), "d4");
    machine_identify(all, find(all, "p5"), "b2"); /* a second address of a manager */
    machines_leave_out_old(all);
    assert_int_equal(all->n, 4);
    assert_string_equal(find(all, "d4")->address, "10.0.0.4");
    assert_string_equal(find(all, "b2")->address, "10.0.0.2");
}

static void a_site_has_a_machine_by_its_address_or_its_own_host_name(void **state) {
    struct kit *k = *state;
    struct machines *all = none(k);
    struct site_node nodes[] = {{.name = "ubuntu"}, {.name = "x", .address = "10.0.0.2"}, {.name = "node3"}};
    const struct site site = {.src = source_new(k->a, "site.yaml", "", 0), .nodes = nodes, .nnodes = 3};
    machines_add_nodes(all, kit_json(k, "[{\"ID\":\"a\",\"Description\":{\"Hostname\":\"ubuntu\"}},"
                                        "{\"ID\":\"b\",\"Status\":{\"Addr\":\"10.0.0.2\"}},"
                                        "{\"ID\":\"c\",\"Description\":{\"Hostname\":\"node3\"}},"
                                        "{\"ID\":\"d\",\"Description\":{\"Hostname\":\"ubuntu\"},\"Status\":{\"Addr\":\"10.0.0.4\"}}]"));
    find(all, "a")->node = &nodes[0];
    machines_match_site(all, &site);
    machines_name(all);
    assert_ptr_equal(find(all, "b")->node, &nodes[1]);
    assert_ptr_equal(find(all, "c")->node, &nodes[2]);
    assert_null(find(all, "d")->node);
    assert_string_equal(find(all, "d")->name, "ubuntu-10.0.0.4");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_manager_without_a_leader_names_the_other_managers, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(new_endpoints_have_the_form_of_the_given_endpoint, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(addresses_that_other_machines_cannot_use_are_left_out, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(only_old_records_of_the_same_machine_are_left_out, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(machines_with_the_same_host_name_get_different_names, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(the_new_file_is_always_a_valid_site, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(peers_of_a_network_are_new_machines_unless_they_are_known, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(a_site_has_a_machine_by_its_address_or_its_own_host_name, kit_setup, kit_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
