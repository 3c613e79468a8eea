#include "cmd/cmd.h"
#include "session/prepare/observe.h"

#include "base/clock.h"
#include "run/runner.h"
#include "session/prepare/prepare.h"
#include "session/secrets/secret.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/json.h"
#include "value/redacted.h"
#include "value/yaml_print.h"

#include <string.h>

/* Returns the value without its secrets, because users send world files to other people. */
static const struct val *without_secrets(struct arena *a, const struct val *v) {
    if (v->kind == VAL_LIST) {
        struct val *list = val_list_new(a);
        for (size_t i = 0; i < v->list.n; i++)
            if (!v->list.items[i]->secret)
                val_list_add(a, list, without_secrets(a, v->list.items[i]));
        return list;
    }
    if (v->kind == VAL_MAP) {
        struct val *map = val_map_new(a);
        for (size_t i = 0; i < v->map.n; i++)
            if (!v->map.pairs[i].val->secret)
                val_map_set(a, map, v->map.pairs[i].key, without_secrets(a, v->map.pairs[i].val));
        return map;
    }
    return v;
}

/* Returns the nodes with only their addresses, groups and labels. In a site with engines, marks the nodes without one. */
static const struct val *nodes(struct app *c) {
    const bool has_engines = c->world || site_has_engines(c->site);
    struct val *out = val_map_new(c->arena);
    for (size_t i = 0; i < c->site->nnodes; i++) {
        const struct site_node *n = &c->site->nodes[i];
        struct val *one = val_map_new(c->arena);
        if (n->address)
            val_map_set(c->arena, one, "address", val_str(c->arena, n->address));
        if (has_engines && (c->world ? n->has_no_engine : c->site->src && !n->engines[0]))
            val_map_set(c->arena, one, "engine", val_bool(c->arena, false));
        if (val_len(n->groups))
            val_map_set(c->arena, one, "groups", n->groups);
        if (val_len(n->labels))
            val_map_set(c->arena, one, "labels", without_secrets(c->arena, n->labels));
        val_map_set(c->arena, out, n->name, one);
    }
    return out;
}

static const struct val *state(struct app *c, const struct observed *o) {
    struct arena *a = c->arena;
    struct val *out = val_map_new(a);
    for (size_t i = 0; i < o->n; i++) {
        const struct seen *s = &o->parts[i];
        if (s->val && !s->val->secret)
            val_map_set(a, out, s->part.name, without_secrets(a, s->val));
        else if (s->how == SEEN_UNOBSERVED) /* omit SEEN_UNASKED, because a missing input is not a fact about the cluster */
            val_map_set(a, out, s->part.name, val_unobserved(a, s->why));
    }
    const struct val *more = c->world ? val_get(c->world, "state") : NULL; /* with --world, also copy the parts that no runbook reads */
    for (size_t i = 0; i < val_len(more); i++)
        if (!val_get(out, more->map.pairs[i].key))
            val_map_set(a, out, more->map.pairs[i].key, more->map.pairs[i].val);
    return out;
}

/* The answers of the members, in the form of a test's `mock`. */
struct answers {
    struct arena *arena;
    struct val *mock;
};

static void keep_answer(void *ud, const char *cluster, const char *member, const struct val *outputs) {
    static const char *const keys[] = {"status", "stdout", "stderr", "body"};
    const struct answers *all = ud;
    struct val *answer = val_map_new(all->arena);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const struct val *v = val_get(outputs, keys[i]);
        if (val_unobserved_why(v) || (val_cstr(v) && !val_is_utf8(v))) /* the file cannot have this answer exactly */
            return;
        if (v && (!val_cstr(v) || v->string.len))
            val_map_set(all->arena, answer, keys[i], val_copy(all->arena, v));
    }
    val_map_set(all->arena, all->mock, arena_printf(all->arena, "state.%s[%s]", cluster, member), answer);
}

/* Returns the answers in the order of the members, and marks the members that could not be reached. */
static const struct val *member_mocks(struct app *c, const struct val *answers, const struct val *parts) {
    struct arena *a = c->arena;
    struct val *mock = val_map_new(a);
    for (size_t i = 0; i < c->site->nclusters; i++) {
        const struct val *members = val_get(val_get(parts, c->site->clusters[i].name), "members");
        for (size_t k = 0; k < val_len(members); k++) {
            const struct val_pair *p = &members->map.pairs[k];
            const char *name = arena_printf(a, "state.%s[%s]", c->site->clusters[i].name, p->key);
            if (val_get_bool(p->val, "unreachable", false))
                val_map_set(a, mock, name, val_map_with(a, NULL, "unreachable", val_bool(a, true)));
            else if (val_get(answers, name))
                val_map_set(a, mock, name, val_get(answers, name));
        }
    }
    return mock;
}

static const struct val *now(struct arena *a) {
    struct buf b = BUF_INIT;
    time_print(&b, clock_system()->wall_ms(clock_system()));
    const struct val *v = val_str(a, b.data);
    buf_done(&b);
    return v;
}

static void print_world(struct app *c, const struct val *world, struct buf *b) {
    yaml_print(redacted(c->arena, world), b);
    if (b->len && b->data[b->len - 1] != '\n')
        buf_addc(b, '\n');
}

const struct val *capture_world(struct app *c) {
    struct val *world = val_map_new(c->arena), *parts = val_map_new(c->arena);
    const struct val *before = val_get(c->world, "state");
    for (size_t i = 0; i < val_len(before); i++) {
        const char *part = before->map.pairs[i].key;
        const struct val *v = NULL;
        if (!model_get(runner_world_model(c->runner), part, c->arena, &v, c->err))
            return NULL;
        val_map_set(c->arena, parts, part, without_secrets(c->arena, v));
    }
    for (size_t i = 0; i < val_len(c->world); i++) {
        const char *key = c->world->map.pairs[i].key;
        if (!strcmp(key, "mock")) /* the answers belong to the state before the rehearsal */
            continue;
        val_map_set(c->arena, world, key, strcmp(key, "state") ? without_secrets(c->arena, c->world->map.pairs[i].val) : parts);
    }
    return world;
}

bool capture_save(struct app *c, const char *path) {
    const struct val *world = capture_world(c);
    if (!world)
        return false;
    struct buf b = BUF_INIT;
    print_world(c, world, &b);
    const bool ok = file_write(path, 0644, b.data, b.len, c->err);
    buf_done(&b);
    return ok;
}

static bool has_probes(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nparts; i++)
        if (!rb->parts[i].reading)
            return true;
    for (size_t i = 0; i < rb->nall; i++)
        if (rb->all[i]->sub && has_probes(rb->all[i]->sub))
            return true;
    return false;
}

/* Adds the readings of the runbook to the parts of a world. */
static bool add_readings(struct app *c, const struct runbook *rb, const struct val **parts) {
    struct prepare_spec spec = {.ld = &c->loader, .runner = c->runner, .rb = rb, .site = c->site_val, .run = c->run_val};
    struct prepared p;
    if (!inputs_given(c, rb, &spec.given) || !prepare_bind(c->arena, &spec, &p, c->err))
        return false;
    for (const struct part *part = rb->parts; part < rb->parts + rb->nparts; part++) {
        const struct val *v = part->reading ? val_get(p.plan->before, part->name) : NULL;
        if (v)
            *parts = val_map_with(c->arena, *parts, part->name, without_secrets(c->arena, v));
        if (v && val_unobserved_why(v))
            err_warn(c->err, mark_none(), "unobserved", "the file marks state.%s as unobserved: %s", part->name, val_unobserved_why(v));
    }
    prepared_free(&p);
    return true;
}

int cmd_capture(struct app *c) {
    const struct runbook *rb = NULL;
    if (!app_language(c) || !app_world(c, false) || (c->argc && !runbook_load(&c->loader, c->argv[0], mark_none(), &rb, c->err)) ||
        !credentials_for(c, rb && !has_probes(rb) ? rb : NULL)) {
        const int status = app_report(c);
        return status ? status : EXIT_INVALID;
    }
    struct answers answers = {.arena = c->arena, .mock = val_map_new(c->arena)};
    c->runner->member_answered = keep_answer;
    c->runner->member_answered_ud = &answers;
    struct observed o =
        rb && !has_probes(rb) ? (struct observed){.state = model_new(c->sandbox)} : observe_all(c, advise_load(&c->loader), true);
    c->runner->member_answered = NULL;
    const struct val *parts = state(c, &o);
    if (rb && !add_readings(c, rb, &parts)) {
        model_free(o.state);
        return app_report(c);
    }
    struct val *world = val_map_new(c->arena);
    val_map_set(c->arena, world, "world", val_str(c->arena, c->site->name));
    if (c->world && val_get(c->world, "description"))
        val_map_set(c->arena, world, "description", val_get(c->world, "description"));
    if (!c->world)
        val_map_set(c->arena, world, "at", now(c->arena));
    else if (val_get(c->world, "at"))
        val_map_set(c->arena, world, "at", val_get(c->world, "at"));
    val_map_set(c->arena, world, "nodes", nodes(c));
    val_map_set(c->arena, world, "state", parts);
    const struct val *mock = c->world ? val_get(c->world, "mock") : member_mocks(c, answers.mock, parts);
    if (val_len(mock))
        val_map_set(c->arena, world, "mock", mock);
    for (size_t i = 0; i < o.n; i++) {
        const struct seen *s = &o.parts[i];
        if (s->how == SEEN_UNOBSERVED)
            err_warn(c->err, mark_none(), "unobserved", "quorate could not observe state.%s, so the file marks it as unobserved: %s", s->part.name, s->why);
    }
    if (!rb && !c->world && !val_len(parts))
        diag_hint(c->err, err_warn(c->err, mark_none(), "unobserved", "nothing was probed, so the file has no state"),
                  "to save the readings of a runbook: quorate capture RUNBOOK");
    if (prints_json(c)) {
        out_json(stdout, world, JSON_INDENT);
    } else {
        struct buf b = BUF_INIT;
        print_world(c, world, &b);
        out_record(stdout, b.data, b.len);
        buf_done(&b);
    }
    model_free(o.state);
    return app_report(c);
}
