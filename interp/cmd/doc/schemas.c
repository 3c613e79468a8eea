#include "cmd/doc/schemas.h"

#include "cmd/cmd.h"
#include "runbook/drill.h"
#include "runbook/site/cluster_state.h"
#include "runbook/site/health.h"
#include "runbook/site/settings.h"
#include "session/embedded.h"
#include "tester/test.h"
#include "ui/terminal/out.h"
#include "value/json.h"

#include <string.h>

const char *const schema_names[] = {"runbook", "test", "drill", "site", "system", NULL};

/* Returns a copy without the keys in `omitted`, which can be NULL. added: a further field, or NULL. */
static struct field *copy_fields(struct arena *a, const struct field *fields, const char *const *omitted,
                                 const struct field *added) {
    struct field *copy = NULL;
    size_t n = 0, cap = 0;
    for (; fields->key; fields++) {
        const char *const *key = omitted;
        while (key && *key && strcmp(*key, fields->key) != 0)
            key++;
        if (!key || !*key)
            *arena_push(a, copy, n, cap) = *fields;
    }
    if (added)
        *arena_push(a, copy, n, cap) = *added;
    *arena_push(a, copy, n, cap) = (struct field){0};
    return copy;
}

/* Describes each value of a map whose keys the user chooses. */
static void describe_entries(struct field *fields, const char *key, const struct field *entry) {
    for (; fields->key; fields++)
        if (!strcmp(fields->key, key)) {
            fields->kind |= F_NAMED;
            fields->of = entry;
        }
}

/* The site and the system can each have a key of a cluster, so an editor must require none. */
static const struct field *list_cluster_keys(struct arena *a, const char *const *omitted) {
    static const struct field mock = {"mock", F_MAP, false, "the default answer in a rehearsal", cluster_mock_fields, NULL};
    struct field *fields = copy_fields(a, cluster_fields, omitted, NULL);
    for (struct field *f = fields; f->key; f++)
        f->required = false;
    describe_entries(fields, "inputs", input_fields);
    describe_entries(fields, "state", copy_fields(a, reading_fields, NULL, &mock));
    return fields;
}

static const struct val *describe_site(struct arena *a, struct library *lib) {
    struct sandbox *sandbox = lib ? NULL : sandbox_new(NULL);
    if (!lib) {
        struct files *files = files_new(a);
        files_add_embedded(files, embedded_files);
        lib = library_new(a, sandbox, files);
    }
    struct field *fields = copy_fields(a, settings_fields(a, lib, site_fields), NULL, NULL);
    describe_entries(fields, "nodes", node_fields);
    describe_entries(fields, "clusters", list_cluster_keys(a, NULL));
    describe_entries(fields, "health", health_fields);
    const struct val *schema = schema_json(a, fields);
    if (sandbox)
        sandbox_free(sandbox);
    return schema;
}

const struct val *schema_named(struct arena *a, struct library *lib, const char *name) {
    static const char *const of_site[] = {"system", "with", "needs", NULL};
    if (!strcmp(name, "runbook"))
        return schema_json(a, runbook_fields);
    if (!strcmp(name, "test"))
        return schema_json(a, test_fields);
    if (!strcmp(name, "drill"))
        return schema_json(a, drill_fields);
    if (!strcmp(name, "system"))
        return schema_json(a, list_cluster_keys(a, of_site));
    return !strcmp(name, "site") ? describe_site(a, lib) : NULL;
}

int cmd_schema(struct app *c) {
    const char *name = c->argc ? c->argv[0] : "runbook";
    if (!strcmp(name, "site"))
        (void)app_language(c); /* the schema helps to correct the errors of a site */
    const struct val *schema = schema_named(c->arena, c->lib, name);
    if (!schema) {
        out_printf(stderr, "quorate: unknown schema '%s'. Accepted: runbook, test, drill, site, system\n", name);
        return EXIT_USAGE;
    }
    out_json(stdout, schema, JSON_INDENT);
    return EXIT_DONE;
}
