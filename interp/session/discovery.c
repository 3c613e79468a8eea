#include "session/discovery.h"

#include "runbook/site/system.h"

#include <string.h>

enum { timeout_ms = 30 * 1000, most_at_once = 16, most_output = 16 << 20 };

struct survey {
    struct arena *arena;
    struct val *unread;
    size_t pending;
};

struct visit {
    struct survey *survey;
    const char *node, *output;
};

const char *discovery_system(struct app *c) {
    const struct val *all = system_names(&c->loader);
    for (size_t i = 0; i < val_len(all); i++)
        if (library_has(c->lib, arena_printf(c->arena, "%s.propose_clusters", val_cstr(val_at(all, i)))))
            return val_cstr(val_at(all, i));
    return "";
}

const struct val *discovery_call(struct app *c, const char *name, const struct val *const *args, size_t n) {
    const struct def *d = library_get(c->lib, name, DEF_FUNC, mark_none(), c->err);
    struct model *none = model_new(c->sandbox);
    struct call_signal sig = {0};
    const struct val *result = NULL;
    const bool ok = d && model_call(none, d, FN_CALL, args, n, c->arena, &result, NULL, &sig, c->err) == CALL_OK;
    model_free(none);
    return ok ? result : NULL;
}

static const struct val *call(struct app *c, const char *function, const struct val *const *args, size_t n) {
    return discovery_call(c, arena_printf(c->arena, "%s.%s", discovery_system(c), function), args, n);
}

static void on_end(void *ud, const struct shell_result *r) {
    struct visit *v = ud;
    struct arena *a = v->survey->arena;
    const struct process_result *p = &r->process;
    const char *why = p->error ? p->error : p->err.len ? p->err.data : "its command has not succeeded";
    v->survey->pending--;
    if (!p->error && !r->is_broken && !p->exit_status)
        v->output = arena_strdup(a, p->out.len ? p->out.data : "");
    else
        val_map_set_text(a, v->survey->unread, v->node, arena_strndup(a, why, strcspn(why, "\n")));
}

static void start_visit(struct app *c, const struct discovery_place *place, const char *script, struct visit *v) {
    static const char enter[] =
        "[ -z \"$1\" ] || [ \"$(uname -n)\" = \"$1\" ] || { echo 'its shell is on another machine' >&2; exit 1; }\n"
        "[ -z \"$2\" ] || { unset DOCKER_CONTEXT; export DOCKER_HOST=\"unix://$2\"; }\n";
    const char *const argv[] = {"sh", "-c", arena_printf(c->arena, "%s%s", enter, script), "sh", place->host ? place->host : "",
                                place->socket ? place->socket : "", NULL};
    const struct process_spec process = {.argv = argv, .timeout_ms = timeout_ms, .max_output = most_output, .ud = v};
    v->survey->pending++;
    shell_start(c->task_world.shells,
                &(struct shell_spec){.node = place->shell, .become = place->become, .process = process, .done = on_end});
}

static const struct val *describe_clusters(struct app *c) {
    struct val *all = val_list_new(c->arena);
    for (const struct site_cluster *s = c->site->clusters; s && s < c->site->clusters + c->site->nclusters; s++) {
        if (!s->system || strcmp(s->system->name, discovery_system(c)) != 0)
            continue;
        struct val *one = val_map_new(c->arena);
        val_map_set_text(c->arena, one, "name", s->name);
        val_map_set(c->arena, one, "members", s->members);
        val_map_set(c->arena, one, "with", s->alias.with);
        val_list_add(c->arena, all, one);
    }
    return all;
}

const struct val *discovery_run(struct app *c, const struct discovery_place *places, size_t n) {
    struct arena *a = c->arena;
    const char *script = val_cstr(call(c, "discovery_script", NULL, 0));
    struct survey survey = {.arena = a, .unread = val_map_new(a)};
    struct visit *visits = arena_array(a, struct visit, n + 1);
    if (!script)
        return NULL;
    for (size_t i = 0; i < n; i++) {
        visits[i] = (struct visit){.survey = &survey, .node = places[i].node};
        start_visit(c, &places[i], script, &visits[i]);
        while (survey.pending >= (i + 1 < n ? most_at_once : 1) && loop_once(c->loop)) {
        }
    }
    struct val *machines = val_list_new(a);
    for (const struct visit *v = visits; v < visits + n; v++)
        if (v->output)
            val_list_add(a, machines, val_map_with(a, val_map_with(a, NULL, "node", val_str(a, v->node)), "stdout",
                                                   val_str(a, v->output)));
    const struct val *result = call(c, "propose_clusters", (const struct val *[]){machines, describe_clusters(c)}, 2);
    return result ? val_map_with(a, result, "unread", survey.unread) : NULL;
}

const struct val *discovery_run_in_site(struct app *c, const struct val *nodes) {
    struct discovery_place *places = arena_array(c->arena, struct discovery_place, val_len(nodes) + 1);
    for (size_t i = 0; i < val_len(nodes); i++) {
        const char *node = val_cstr(val_at(nodes, i));
        places[i] = (struct discovery_place){.node = node, .shell = node, .become = "root"};
    }
    return discovery_run(c, places, val_len(nodes));
}

const struct val *discovery_describe_setup(struct app *c, const struct val *needs, const struct val *logins, bool has_engines) {
    return call(c, "describe_setup", (const struct val *[]){needs, logins, val_bool(c->arena, has_engines)}, 3);
}
