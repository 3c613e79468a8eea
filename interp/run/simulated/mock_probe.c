#include "run/simulated/mock_probe.h"

#include "base/redact.h"
#include "task/mock.h"
#include "value/json.h"

#include <string.h>

struct probe_mocks {
    struct arena *arena;
    struct task_world world;
    struct clock *clock;
    probe_watch_fn *watch;
    void *watch_ud;
    struct val *unanswered; /* a map whose keys are messages */
    struct val *failures;   /* likewise */
    struct val *used;       /* a map whose keys are the addresses of the entries that have answered */
    struct val *completed;  /* likewise for the maps of calls with which a probe has succeeded */
    const char *name;       /* of the running probe */
    const struct val *calls;
};

struct probe_mocks *probe_mocks_new(
    struct arena *a, struct task_world world, struct clock *clock, probe_watch_fn *watch, void *ud) {
    struct probe_mocks *m = arena_new_of(a, struct probe_mocks);
    *m = (struct probe_mocks){.arena = a, .world = world, .clock = clock, .watch = watch, .watch_ud = ud,
                              .unanswered = val_map_new(a), .failures = val_map_new(a), .used = val_map_new(a),
                              .completed = val_map_new(a)};
    return m;
}

void probe_mocks_free(struct probe_mocks *m) {
    if (m && m->world.loop)
        loop_free(m->world.loop);
}

bool probe_mock_check(const char *name, const struct val *calls, bool may_have_after, struct err *err) {
    static const struct field fields[] = {
        {"stdout", F_STRING | F_NUMBER | F_INT | F_BOOL, false, "the output of a command", NULL, NULL},
        {"stderr", F_STRING, false, "its error output", NULL, NULL},
        {"status", F_INT, false, "the exit status, or the HTTP status", NULL, NULL},
        {"body", F_ANY, false, "the body of an answer", NULL, NULL},
        {"value", F_ANY, false, "the output as JSON, or the result of a function such as ctx.text", NULL, NULL},
        {"error", F_STRING, false, "why a program cannot start, a connection is refused, or a file cannot be read", NULL, NULL},
        {"unreachable", F_BOOL, false, "true: the machine does not react", NULL, NULL},
        {0}};
    const size_t errors = err->nerrors;
    const struct val *wrong = val_is(calls, VAL_MAP) ? NULL : calls;
    for (size_t i = 0; !wrong && i < val_len(calls); i++) {
        const struct val_pair *p = &calls->map.pairs[i];
        if (val_is(p->val, VAL_MAP))
            (void)schema_check(p->val, fields, NULL, arena_printf(err->arena, "the answer to '%s'", p->key), err);
        else if (!may_have_after || strcmp(p->key, "after") != 0 || !val_cstr(p->val))
            wrong = p->val;
    }
    if (wrong)
        diag_hint(err, err_add(err, wrong->mark, "wrong-type", "%s is a probe, so its mock needs an answer for each call", name),
                  "write { docker ps: { stdout: TEXT } }. To give the result of a probe under 'state' instead, use 'set'");
    return err->nerrors == errors;
}

/* ---- answering ---- */

static const char *address_of(struct arena *a, const void *p) {
    return arena_printf(a, "%p", p);
}

/* An entry for the node has priority. Otherwise the longest text has. */
static const struct val_pair *find_entry(const struct val *calls, const char *node, const char *call) {
    const struct val_pair *best = NULL;
    bool is_best_own = false;
    for (size_t i = 0; i < val_len(calls); i++) {
        const struct val_pair *p = &calls->map.pairs[i];
        const bool is_own = node && !strncmp(p->key, node, strlen(node)) && p->key[strlen(node)] == ':';
        const char *text = is_own ? p->key + strlen(node) + 1 : p->key;
        if (!val_is(p->val, VAL_MAP) || !strstr(call, text + strspn(text, " ")))
            continue;
        if (!best || is_own > is_best_own || (is_own == is_best_own && strlen(p->key) > strlen(best->key))) {
            best = p;
            is_best_own = is_own;
        }
    }
    return best;
}

static const struct val *output_of(struct arena *a, const struct val *given) {
    const struct val *text = val_get(given, val_get(given, "stdout") ? "stdout" : "body"), *value = val_get(given, "value");
    if (text && val_cstr(val_as_text(a, text)))
        return val_as_text(a, text);
    struct buf b = BUF_INIT;
    if (text || value)
        json_print(text ? text : value, JSON_COMPACT, &b);
    text = val_str(a, b.len ? b.data : "");
    buf_done(&b);
    return text;
}

static bool answer(void *ud, struct arena *a, const char *node, const char *call, struct mock_answer *ret) {
    struct probe_mocks *m = ud;
    const struct val_pair *entry = find_entry(m->calls, node, call);
    m->watch(m->watch_ud, m->name, node, call);
    if (!entry) {
        const char *message = arena_printf(a, "the mock of %s has no answer for \"%s%s%s\"", m->name, node ? node : "",
                                           node ? ": " : "", call);
        val_map_set_marked(m->arena, m->unanswered, arena_strdup(m->arena, redact_str(a, message)), m->calls->mark, val_null());
        return false;
    }
    val_map_set(m->arena, m->used, address_of(m->arena, entry), val_null());
    const struct val *text = output_of(a, entry->val);
    *ret = (struct mock_answer){.text = text->string.s, .len = text->string.len, .given = entry->val};
    return true;
}

/* ---- running ---- */

/* A test must not depend on the site, so each permission of the runbook counts as granted. */
static const struct val *grant_all(struct arena *a, const struct val *asked) {
    struct val *granted = val_map_new(a);
    for (size_t i = 0; i < val_len(asked); i++)
        if (val_get(val_at(asked, i), "allow"))
            val_map_set(a, granted, val_get_str(val_at(asked, i), "file", ""), val_get(val_at(asked, i), "allow"));
    return granted;
}

static const struct val *with_shells(struct arena *a, const struct val *nodes) {
    struct val *all = val_map_new(a);
    for (size_t i = 0; i < val_len(nodes); i++)
        val_map_set(a, all, nodes->map.pairs[i].key, val_map_with(a, nodes->map.pairs[i].val, "shell", val_str(a, "ssh")));
    return all;
}

const struct val *probe_mocks_run(struct probe_mocks *m, struct arena *a, const char *name, const struct part *part,
                                  const struct val *with, const struct val *calls) {
    /* The probe has its own loop, so that it ends before the caller continues. */
    if (!m->world.loop)
        m->world.loop = loop_new(m->clock);
    const struct task_mock mock = {.answer = answer, .ud = m};
    struct task_world world = m->world;
    world.mock = &mock;
    world.hooks = grant_all(a, part->hooks);
    world.nodes = with_shells(a, val_get(world.site, "nodes"));
    m->name = name;
    m->calls = calls;
    const struct val *value = NULL;
    const char *message;
    if (!runner_probe_wait(runner_live(a, &world, false), a, part, with, &value, &message)) {
        val_map_set(m->arena, m->failures, arena_printf(m->arena, "the probe of %s has failed: %s", name, message), val_null());
        return val_unobserved(a, message);
    }
    val_map_set(m->arena, m->completed, address_of(m->arena, calls), val_null());
    return value ? value : val_null();
}

void probe_mocks_judge(const struct probe_mocks *m, const struct val *written, bool has_failed, struct err *err) {
    struct arena *a = err->arena;
    for (size_t i = 0; has_failed && !val_len(m->unanswered) && i < val_len(m->failures); i++)
        err_add(err, mark_none(), "unobserved", "%s", m->failures->map.pairs[i].key);
    for (size_t i = 0; i < val_len(m->unanswered); i++)
        err_add(err, m->unanswered->map.pairs[i].mark, "no-mock", "%s", m->unanswered->map.pairs[i].key);
    for (size_t i = 0; !val_len(m->unanswered) && i < val_len(written); i++) {
        const struct val_pair *mock = &written->map.pairs[i];
        const bool is_list = val_is(mock->val, VAL_LIST);
        for (size_t k = 0; k < (is_list ? val_len(mock->val) : 1); k++) {
            const struct val *calls = is_list ? val_at(mock->val, k) : mock->val;
            for (size_t n = 0; val_get(m->completed, address_of(a, calls)) && n < val_len(calls); n++) {
                const struct val_pair *p = &calls->map.pairs[n];
                if (val_is(p->val, VAL_MAP) && !val_get(m->used, address_of(a, p)))
                    err_add(err, p->mark, "unused-mock", "no call of %s has got the answer to '%s'", mock->key, p->key);
            }
        }
    }
}
