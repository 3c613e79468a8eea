/* Without a site file, quorate uses the engine that the docker client would use. The expected URLs were seen with the docker client 28.2.2. */
#include "docker/engine_choice.h"

#include "docker/endpoint.h"
#include "value/file.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

/* SHA-256 of "prod". The folder of the context "prod" has this name. */
#define PROD "6754af9632a2745e85c293e5aac0863370d9bd3330b9938c00cadfd215227d77"

struct kit {
    struct arena *a;
    struct err *err;
    char dir[64];
};

static int setup(void **state) {
    static const char *const names[] = {"DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"};
    struct kit *k = calloc(1, sizeof *k);
    k->a = arena_new();
    k->err = err_new(k->a);
    snprintf(k->dir, sizeof k->dir, "/tmp/quorate-choice-XXXXXX");
    assert_non_null(mkdtemp(k->dir));
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        unsetenv(names[i]);
    setenv("DOCKER_CONFIG", k->dir, 1);
    *state = k;
    return 0;
}

static int teardown(void **state) {
    struct kit *k = *state;
    assert_int_equal(system(arena_printf(k->a, "rm -rf %s", k->dir)), 0);
    arena_free(k->a);
    free(k);
    return 0;
}

static const char *put(struct kit *k, const char *name, const char *text) {
    const char *path = path_join(k->a, k->dir, name);
    assert_int_equal(system(arena_printf(k->a, "mkdir -p %s", path_dir(k->a, path))), 0);
    assert_true(file_write(path, 0600, text, strlen(text), k->err));
    return path;
}

static struct engine_spec chosen(struct kit *k, const char *url, const char *source) {
    struct engine_spec s;
    if (!engine_choose(k->a, &s, k->err))
        fail_msg("%s", k->err->last->message);
    assert_string_equal(s.endpoints[0], url);
    assert_null(s.endpoints[1]);
    assert_string_equal(s.source, source);
    return s;
}

static void refused(struct kit *k, const char *message) {
    struct engine_spec s;
    assert_false(engine_choose(k->a, &s, k->err));
    assert_string_equal(k->err->last->message, message);
}

static void each_form_of_docker_host_leads_to_an_engine(void **state) {
    struct kit *k = *state;
    static const char *const cases[][2] = {
        {"unix://", "unix:///var/run/docker.sock"},
        {"unix:///run/d.sock", "unix:///run/d.sock"},
        {"unix:///run/my engine/d.sock", "unix:///run/my engine/d.sock"},
        {"unix://run/d.sock", "unix:///usr/run/d.sock"},
        {" tcp://node1:1 ", "tcp://node1:1"},
        {"tcp://", "tcp://localhost:2375"},
        {"tcp://node1", "tcp://node1:2375"},
        {"tcp://node1:", "tcp://node1:2375"},
        {"tcp://:7777/path", "tcp://localhost:7777/path"},
        {"node1", "tcp://node1:2375"},
        {"node1:2376", "tcp://node1:2376"},
        {":2376", "tcp://localhost:2376"},
        {"tcp://[fd00::1]", "tcp://[fd00::1]:2375"},
        {"[fd00::1]:2376", "tcp://[fd00::1]:2376"},
        {"ssh://ops@node1:2222/run/d.sock", "ssh://ops@node1:2222/run/d.sock"},
    };
    assert_int_equal(chdir("/usr"), 0);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        setenv("DOCKER_HOST", cases[i][0], 1);
        chosen(k, cases[i][1], "from DOCKER_HOST");
    }
}

static void the_user_for_ssh_can_have_a_domain(void **state) {
    struct kit *k = *state;
    static const char *const cases[][2] = {{"ssh://ann@corp@node1", "ann@corp"}, {"ssh://ann%40corp@node1", "ann@corp"}, {"ssh://CORP%5cann@node1", "CORP\\ann"},
                                           {"ssh://a%0a%4@node1", "a%0a%4"}};
    struct endpoint e;
    const char *why;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_true(endpoint_parse(k->a, cases[i][0], &e, &why));
        assert_string_equal(e.user, cases[i][1]);
        assert_string_equal(e.host, "node1");
    }
    assert_false(endpoint_parse(k->a, "ssh://%2dv@node1", &e, &why));
}

static void an_invalid_docker_host_is_refused_with_the_accepted_forms(void **state) {
    struct kit *k = *state;
    static const char *const cases[][2] = {
        {"fd://", "quorate cannot use 'fd://' from DOCKER_HOST: only the engine itself (dockerd) can use fd://"},
        {"npipe:////./pipe/docker_engine", "quorate cannot use 'npipe:////./pipe/docker_engine' from DOCKER_HOST: npipe:// only exists on Windows"},
        {"/run/d.sock", "quorate cannot use '/run/d.sock' from DOCKER_HOST: the path of a socket must have the form unix://PATH"},
        {"http://node1", "quorate cannot use 'http://node1' from DOCKER_HOST: it must begin with unix://, tcp:// or ssh://"},
        {"node1:x", "quorate cannot use 'node1:x' from DOCKER_HOST: its port is not a number from 1 to 65535"},
        {"fd00::1", "quorate cannot use 'fd00::1' from DOCKER_HOST: it has too many ':'. An IPv6 address must be in brackets"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        setenv("DOCKER_HOST", cases[i][0], 1);
        refused(k, cases[i][1]);
        assert_string_equal(k->err->last->notes[0], "accepted: unix://[PATH], tcp://HOST[:PORT], HOST[:PORT], ssh://[USER@]HOST[:PORT][/PATH]");
    }
}

static void the_settings_have_the_same_order_as_in_docker(void **state) {
    struct kit *k = *state;
    chosen(k, "unix:///var/run/docker.sock", "docker's default");
    put(k, "config.json", "{\"currentContext\":\"prod\"}");
    put(k, "contexts/meta/" PROD "/meta.json", "{\"Name\":\"prod\",\"Endpoints\":{\"docker\":{\"Host\":\"ssh://ops@node1\",\"SkipTLSVerify\":false}}}");
    chosen(k, "ssh://ops@node1", "from the docker context 'prod'");
    setenv("DOCKER_CONTEXT", "default", 1);
    chosen(k, "unix:///var/run/docker.sock", "docker's default");
    setenv("DOCKER_CONTEXT", "other", 1);
    refused(k, arena_printf(k->a, "the docker context 'other', which DOCKER_CONTEXT selects, does not exist in %s", k->dir));
    setenv("DOCKER_HOST", "node2", 1);
    chosen(k, "tcp://node2:2375", "from DOCKER_HOST");
    setenv("DOCKER_HOST", "", 1);
    setenv("DOCKER_CONTEXT", "", 1);
    chosen(k, "ssh://ops@node1", "from the docker context 'prod'");
}

static void a_context_has_its_own_settings_for_tls(void **state) {
    struct kit *k = *state;
    setenv("DOCKER_CONTEXT", "prod", 1);
    setenv("DOCKER_TLS_VERIFY", "1", 1);
    put(k, "contexts/meta/" PROD "/meta.json", "{\"Endpoints\":{\"docker\":{\"Host\":\"tcp://node1:2376\",\"SkipTLSVerify\":true}}}");
    struct engine_spec s = chosen(k, "tcp://node1:2376", "from the docker context 'prod'");
    assert_true(s.tls.insecure);
    assert_null(s.tls.ca);
    const char *ca = put(k, "contexts/tls/" PROD "/docker/ca.pem", "x"), *cert = put(k, "contexts/tls/" PROD "/docker/cert.pem", "x");
    s = chosen(k, "tcp://node1:2376", "from the docker context 'prod'");
    assert_string_equal(s.tls.ca, ca);
    assert_string_equal(s.tls.cert, cert);
    assert_null(s.tls.key);
}

static void a_context_without_an_engine_is_refused(void **state) {
    struct kit *k = *state;
    const char *config = put(k, "config.json", "{\"currentContext\":\"prod\"}");
    put(k, "contexts/meta/" PROD "/meta.json", "{\"Endpoints\":{\"kubernetes\":{}}}");
    refused(k, arena_printf(k->a, "the docker context 'prod', which %s selects, has no Docker engine", config));
    put(k, "contexts/meta/" PROD "/meta.json", "{\"Endpoints\":{\"docker\":{\"Host\":\"npipe:////./pipe/x\"}}}");
    refused(k, "quorate cannot use 'npipe:////./pipe/x' from the docker context 'prod': npipe:// only exists on Windows");
}

static void a_damaged_config_is_ignored_with_a_warning(void **state) {
    struct kit *k = *state;
    put(k, "config.json", "");
    chosen(k, "unix:///var/run/docker.sock", "docker's default");
    assert_int_equal(k->err->nwarnings, 0);
    put(k, "config.json", "{currentContext");
    chosen(k, "unix:///var/run/docker.sock", "docker's default");
    assert_int_equal(k->err->nwarnings, 1);
    assert_int_equal(k->err->nerrors, 0);
}

static void the_environment_selects_tls(void **state) {
    struct kit *k = *state;
    setenv("DOCKER_HOST", "tcp://node1", 1);
    struct engine_spec s = chosen(k, "tcp://node1:2375", "from DOCKER_HOST");
    assert_true(!s.tls.ca && !s.tls.cert && !s.tls.insecure);
    setenv("DOCKER_TLS", "1", 1);
    s = chosen(k, "tcp://node1:2375", "from DOCKER_HOST");
    assert_true(!s.tls.ca && s.tls.insecure);
    setenv("DOCKER_TLS_VERIFY", "1", 1);
    const char *key = put(k, "key.pem", "x");
    s = chosen(k, "tcp://node1:2375", "from DOCKER_HOST");
    assert_string_equal(s.tls.ca, path_join(k->a, k->dir, "ca.pem"));
    assert_string_equal(s.tls.key, key);
    assert_true(!s.tls.cert && !s.tls.insecure);
    setenv("DOCKER_CERT_PATH", "/no/such", 1);
    unsetenv("DOCKER_HOST");
    s = chosen(k, "tcp://localhost:2376", "docker's default");
    assert_string_equal(s.tls.ca, "/no/such/ca.pem");
    assert_null(s.tls.key);
}

#define test(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void) {
    const struct CMUnitTest tests[] = {
        test(each_form_of_docker_host_leads_to_an_engine),
        test(the_user_for_ssh_can_have_a_domain),
        test(an_invalid_docker_host_is_refused_with_the_accepted_forms),
        test(the_settings_have_the_same_order_as_in_docker),
        test(a_context_has_its_own_settings_for_tls),
        test(a_context_without_an_engine_is_refused),
        test(a_damaged_config_is_ignored_with_a_warning),
        test(the_environment_selects_tls),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
