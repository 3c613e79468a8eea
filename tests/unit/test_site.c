/* Reading a site file: the inventory, paths relative to the file, and errors. */
#include "session/embedded.h"
#include "plan_kit.h"

#include <stdio.h>
#include <unistd.h>

static bool starts_well(const char *url, const char **why) {
    *why = "no such scheme";
    return !strncmp(url, "unix:", 5) || !strncmp(url, "tcp:", 4) || !strncmp(url, "ssh:", 4);
}

static struct library *shipped_library(struct kit *k) {
    if (!k->lib) {
        struct files *files = files_new(k->a);
        files_add_embedded(files, embedded_files);
        k->lib = library_new(k->a, k->sandbox, files);
    }
    return k->lib;
}

/* Loads a text as DIR/site.yaml. Returns NULL if it has errors. */
static const struct site *load(struct kit *k, const char *text, const char **ret_dir) {
    char dir[] = "/tmp/quorate-test-XXXXXX";
    assert_non_null(mkdtemp(dir));
    const char *path = arena_printf(k->a, "%s/site.yaml", dir);
    FILE *f = fopen(path, "w");
    assert_non_null(f);
    fputs(text, f);
    fclose(f);
    struct site *s = NULL;
    const bool ok = site_open(k->a, path, &s, k->err) && site_read(k->a, s, shipped_library(k), starts_well, k->err);
    assert_int_equal(ok, !k->err->nerrors);
    if (ret_dir)
        *ret_dir = arena_strdup(k->a, dir);
    unlink(path);
    rmdir(dir);
    return ok ? s : NULL;
}

static void all_keys_are_read_and_paths_are_relative_to_the_file(void **state) {
    struct kit *k = *state;
    const char *dir;
    const struct site *s = load(k,
                                "site: production\n"
                                "nodes:\n"
                                "  n1: { engine: 'unix:///var/run/docker.sock', address: 10.0.0.1, labels: { dtr: 'yes' } }\n"
                                "  n2: { engine: ['ssh://root@n2', 'tcp://n2:2376'], tls: { ca: ca.pem, cert: /c.pem, key: k.pem, verify: false }, ssh: { config: cfg } }\n"
                                "  n3: {}\n"
                                "ucp: { url: 'https://ucp', username: admin, password: { from: [env:P, prompt] }, ca: ucp.pem }\n"
                                "store: sqlite:journal.db\n"
                                "library: [runbooks/, /abs]\n"
                                "inputs: { x/t: { n: 3 } }\n"
                                "hooks: { h.lua: [docker.read, 'http:example', 'exec:curl', 'file.read:/etc'] }\n",
                                &dir);
    if (!s)
        fail_msg("%s", kit_errors(k));
    assert_string_equal(s->name, "production");
    assert_int_equal(s->nnodes, 3);
    assert_string_equal(s->nodes[0].engines[0], "unix:///var/run/docker.sock");
    assert_null(s->nodes[0].engines[1]);
    assert_string_equal(s->nodes[0].address, "10.0.0.1");
    assert_string_equal(kit_text(k, s->nodes[0].labels), "{\"dtr\":\"yes\"}");
    const struct site_node *n2 = site_node(s, "n2");
    assert_string_equal(n2->engines[1], "tcp://n2:2376");
    assert_string_equal(n2->tls.ca, arena_printf(k->a, "%s/ca.pem", dir));
    assert_string_equal(n2->tls.cert, "/c.pem");
    assert_string_equal(n2->ssh_config, arena_printf(k->a, "%s/cfg", dir));
    assert_true(n2->tls.insecure && !s->nodes[0].tls.insecure);
    assert_true(!s->nodes[2].engines[0] && !s->nodes[2].address && !val_len(s->nodes[2].labels));
    assert_string_equal(s->store, arena_printf(k->a, "sqlite:%s/journal.db", dir));
    assert_string_equal(s->library[0], arena_printf(k->a, "%s/runbooks/", dir));
    assert_string_equal(s->library[1], "/abs");
    assert_null(s->library[2]);
    assert_int_equal(val_get_int(val_get(s->inputs, "x/t"), "n", 0), 3);
    assert_null(site_node(s, "n4"));
}

static void the_key_ssh_becomes_arguments_of_ssh(void **state) {
    static const char *const cases[][2] = {
        {"deploy@app1", "-l deploy app1"},
        {"'ann@corp@app1:2222'", "-l ann@corp -p 2222 app1"},
        {"'ssh://[::1]:22'", "-p 22 ::1"},
        {"'app1 -4Cp2222 -J bastion -o \"User x\"'", "-4 -C -p 2222 -J bastion -o User x app1"},
        {"{ host: db1, user: u, port: 2, key: /k, config: /c }", "-F /c -i /k -p 2 -l u db1"},
        {"{ config: /c }", ""},
        {"'-t app1'", "!quorate cannot use the option -t"},
        {"'app1 uptime'", "!a second word 'uptime'"},
        {"'app1 -p'", "!the option -p has no value"},
        {"'u@-oProxyCommand=x'", "!begins with '-'"},
        {"''", "!it has no host"},
        {"{ user: u }", "!it has no 'host'"},
        {"{ host: h, port: 70000 }", "!from 1 to 65535"},
    };
    struct kit *k = *state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct site *s = load(k, arena_printf(k->a, "site: s\nnodes: { n: { ssh: %s } }\n", cases[i][0]), NULL);
        if (*cases[i][1] == '!') {
            assert_null(s);
            assert_non_null(strstr(kit_errors(k), cases[i][1] + 1));
            continue;
        }
        const char *line = "";
        for (const char **word = s->nodes[0].ssh; word && *word; word++)
            line = arena_printf(k->a, "%s%s%s", line, *line ? " " : "", *word);
        assert_string_equal(line, cases[i][1]);
    }
}

static void each_setting_of_tls_turns_tls_on(void **state) {
    const struct site *s = load(*state, "site: s\nnodes: { a: { tls: {} }, b: { tls: { verify: true } }, c: {} }\n"
                                        "store: { url: 'etcd://e:2379', verify: true }\n", NULL);
    assert_true(s->nodes[0].tls.is_on && s->nodes[1].tls.is_on && !s->nodes[2].tls.is_on && s->store_access->tls.is_on);
}

static void a_group_is_the_sorted_list_of_its_nodes(void **state) {
    struct kit *k = *state;
    const struct site *s = load(k, "site: s\nnodes: { b: { groups: [app, db, app] }, c: {}, a: { groups: app } }\n", NULL);
    assert_string_equal(kit_text(k, site_groups_val(k->a, site_nodes_val(s, k->a))), "{\"app\":[\"a\",\"b\"],\"db\":[\"b\"]}");
}

static void certificates_are_verified_unless_the_site_disables_this(void **state) {
    static const struct {
        const char *verify;
        bool insecure;
    } cases[] = {{"", false}, {", verify: true", false}, {", verify: false", true}};
    struct kit *k = *state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *v = cases[i].verify;
        const struct site *s = load(k, arena_printf(k->a, "site: s\nnodes: { n1: { engine: 'tcp://n1:2376', tls: { ca: c%s } } }\n"
                                                    "ucp: { url: 'https://ucp', ca: c%s }\ndtr: { url: 'https://dtr', ca: c%s }\n", v, v, v), NULL);
        if (!s)
            fail_msg("%s", kit_errors(k));
        assert_int_equal(s->nodes[0].tls.insecure, cases[i].insecure);
        assert_int_equal(val_get_bool(s->settings[0].tls, "insecure", !cases[i].insecure), cases[i].insecure);
        assert_int_equal(val_get_bool(s->settings[1].tls, "insecure", !cases[i].insecure), cases[i].insecure);
    }
}

static void scripts_see_no_endpoints_and_no_secrets(void **state) {
    struct kit *k = *state;
    const struct site *s = load(k, "site: s\nnodes: { n1: { engine: 'tcp://user:pw@n1:1', address: a, tls: { key: k, cert: c } } }\n", NULL);
    assert_non_null(s);
    assert_string_equal(kit_text(k, site_nodes_val(s, k->a)), "{\"n1\":{\"address\":\"a\",\"engine\":true,\"hosts\":[\"n1\"],\"labels\":{},\"name\":\"n1\"}}");
}

static void the_url_of_a_store_is_not_changed(void **state) {
    struct kit *k = *state;
    static const char *const urls[] = {"sqlite:/var/j.db", "sqlite::memory:", "etcd://h:1"};
    for (size_t i = 0; i < sizeof urls / sizeof *urls; i++) {
        const struct site *s = load(k, arena_printf(k->a, "site: s\nnodes: { n1: {} }\nstore: '%s'\n", urls[i]), NULL);
        assert_non_null(s);
        assert_string_equal(s->store, urls[i]);
        assert_int_equal(s->store_mark.line, 3);
    }
}

static void each_error_has_its_place(void **state) {
    static const struct {
        const char *text, *says;
    } cases[] = {
        {"nodes: { n1: {} }\n", "the site needs the key 'site'"},
        {"site: s\n", "the site needs the key 'nodes'"},
        {"site: s\nnodes: {}\n", "[no-nodes]"},
        {"site: s\nnodes: [n1]\n", "[wrong-type]"},
        {"site: s\nnodes: { 'a b': {} }\n", "site.yaml:2:10: error: 'a b' cannot be the name of a node"},
        {"site: s\nnodes: { 'a[1]': {} }\n", "[bad-name]"},
        {"site: s\nnodes: { n1: { engin: x } }\n", "did you mean 'engine'?"},
        {"site: s\nnodes: { n1: { engine: 'http://x' } }\n", "is not the URL of an engine: no such scheme [bad-url]"},
        {"site: s\nnodes: { n1: { engine: ['tcp://a:1', 5] } }\n", "the URL of an engine must be a string"},
        {"site: s\nnodes: { n1: { tls: { cert: c } } }\n", "but needs both"},
        {"site: s\nnodes: { n1: { tls: { verify: no } } }\n", "write true or false"},
        {"site: s\nnodes: { n1: {} }\nlibrary: [5]\n", "a folder in 'library' must be a string"},
        {"site: s\nnodes: { n1: {} }\ninputs: { a: 5 }\n", "the inputs of the runbook 'a' must be a map"},
        {"site: s\nnodes: { n1: {} }\nhooks: { a.lua: docker.read }\n", "the permissions of the hook 'a.lua' must be a list"},
        {"site: s\nnodes: { n1: {} }\nhooks: { a.lua: [docker.wirte] }\n", "did you mean 'docker.write'?"},
        {"site: s\nnodes: { n1: {} }\nhooks: { a.lua: ['exec:'] }\n", "[unknown-right]"},
        {"site: s\nnodes: { n1: {} }\nhooks: { a.lua: [http] }\n", "[unknown-right]"},
        {"site: s\nnodes: { n1: {} }\nhooks: { a.lua: [5] }\n", "[unknown-right]"},
        {"site: s\nnodes: { n1: {} }\nucp: { username: a }\n", "'ucp' of the site needs the key 'url'"},
        {"site: s\nnodes: { n1: {} }\nucp: { url: u, password: hunter2 }\n", "'password' of 'ucp' of the site must be a map"},
        {"site: s\nnode: { n1: {} }\n", "did you mean 'nodes'?"},
        {"", "empty"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        void *one = NULL;
        kit_setup(&one);
        struct kit *k = one;
        if (load(k, cases[i].text, NULL))
            fail_msg("there is no error for: %s", cases[i].text);
        assert_has(kit_errors(k), cases[i].says);
        kit_teardown(&one);
    }
    (void)state;
}

static void several_errors_are_reported_at_the_same_time(void **state) {
    struct kit *k = *state;
    assert_null(load(k, "site: s\nnodes: { n1: { engine: 'x://1' }, n2: { adress: a }, n3: { engine: 'y://1' } }\nhooks: { a: [b] }\n", NULL));
    assert_int_equal(k->err->nerrors, 4);
}

static void a_missing_file_is_reported_by_its_name(void **state) {
    struct kit *k = *state;
    struct site *s = NULL;
    assert_false(site_load(k->a, "/nowhere/site.yaml", NULL, &s, k->err));
    assert_has(kit_errors(k), "/nowhere/site.yaml");
}

static void without_a_site_file_there_is_one_node(void **state) {
    struct kit *k = *state;
    const struct site *s = site_none(k->a);
    assert_string_equal(s->name, "local");
    assert_true(s->nnodes == 1 && site_node(s, "local") && !s->nodes[0].engines[0] && !s->library[0] && !s->src);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        KIT_TEST(all_keys_are_read_and_paths_are_relative_to_the_file),
        KIT_TEST(the_key_ssh_becomes_arguments_of_ssh),
        KIT_TEST(each_setting_of_tls_turns_tls_on),
        KIT_TEST(a_group_is_the_sorted_list_of_its_nodes),
        KIT_TEST(certificates_are_verified_unless_the_site_disables_this),
        KIT_TEST(scripts_see_no_endpoints_and_no_secrets),
        KIT_TEST(the_url_of_a_store_is_not_changed),
        KIT_TEST(each_error_has_its_place),
        KIT_TEST(several_errors_are_reported_at_the_same_time),
        KIT_TEST(a_missing_file_is_reported_by_its_name),
        KIT_TEST(without_a_site_file_there_is_one_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
