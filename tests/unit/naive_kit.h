/* naive_kit.h: loads the random plans of naive_make.h as runbooks, with the library of explore_kit.h. */
#ifndef TESTS_NAIVE_KIT_H
#define TESTS_NAIVE_KIT_H

#include "explore_kit.h"
#include "naive_make.h"

static const char world_join[] =
    "return action { summary = 'Join', inputs = { to = { type = 'string', required = true }, by = { type = 'integer', default = 1 } },\n"
    "  changes = { 'demo' }, membership = 'm', before = function(state, with) return { was = state.demo[with.to] } end,\n"
    "  done = function(state, with, before) return state.demo[with.to] == before.was + with.by end,\n"
    "  effect = function(state, with) state.demo[with.to] = state.demo[with.to] + with.by end, run = function() end }";
static const char world_drift[] = "return event { summary = 'a number drifts', needs = { 'demo' },\n"
                                  "  when = function(state) return state.demo.z > 1 and { 'x', 'y' } end,\n"
                                  "  effect = function(state, choice) state.demo[choice] = state.demo[choice] + 1 end }";

/* state.demo at the start of the plan, as JSON. */
static inline const char *naive_demo(struct arena *a, const struct naive_plan *p) {
    return arena_printf(a, "{\"x\":%d,\"y\":%d,\"z\":%d,\"word\":\"\"}", p->start.n[NAIVE_X], p->start.n[NAIVE_Y], p->start.n[NAIVE_Z]);
}

static inline void naive_library(struct kit *k) {
    kit_file(k, "stdlib/demo/join.lua", world_join);
    kit_file(k, "stdlib/demo/drift.lua", world_drift);
}

static inline const struct runbook *naive_load(struct kit *k, const struct naive_plan *p, struct loader **ret) {
    naive_library(k);
    return kit_demo(k, naive_text(k->a, p), ret);
}

/* Returns the number in this environment variable, or `otherwise` if the variable is unset or empty. */
static inline uint64_t naive_setting(const char *name, uint64_t otherwise) {
    const char *s = getenv(name);
    return s && *s ? strtoull(s, NULL, 10) : otherwise;
}

#endif
