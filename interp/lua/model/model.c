#include "lua/library/library_priv.h"
#include "lua/model/model.h"

#include "lua/library/library_priv.h"
#include "lua/lval.h"
#include "lua/model/model_priv.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* --- creating models --- */

struct job { /* the arguments and results of a protected function */
    struct model *to;
    const struct model *from, *before;
    const struct def *def;
    int ref; /* registry reference of the function */
    enum def_fn fn;
    const char *part, *path, *by, *ends;
    const char *refusal; /* the reason for "impossible", if the function returns a reason */
    const struct val *v, *const *args;
    size_t nargs;
    struct arena *a;
    struct err *err;
    const struct val *ret, *second;
    bool ok, in_place; /* in_place: the effect changes a draft, and `to` gets the changes only if the effect succeeds */
};

void model_push_on(lua_State *L, const struct model *m) {
    luaL_checkstack(L, 2, NULL);
    lua_rawgeti(L, LUA_REGISTRYINDEX, m->ref ? m->ref : m->from->ref);
}

void model_trusted(struct sandbox *b, lua_CFunction fn, void *ud) {
    if (!lua_checkstack(b->L, 8))
        mem_none();
    const int base = lua_gettop(b->L);
    b->trusted++;
    lua_pushcfunction(b->L, fn);
    lua_pushlightuserdata(b->L, ud);
    const int status = lua_pcall(b->L, 1, 0, 0);
    if (sandbox_without_memory(b->L, status))
        mem_none();
    if (status != LUA_OK)
        mem_die(lua_tostring(b->L, -1) ? lua_tostring(b->L, -1) : "internal error: a state cannot be read");
    b->trusted--;
    lua_settop(b->L, base);
}

static int do_new(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    if (j->from) {
        model_push_on(L, j->from);
        size_t used = j->to->sandbox->used;
        walk_clone(L, -1, false, false);
        if (j->to->sandbox->used > used)
            j->to->bytes = j->to->sandbox->used - used;
    } else
        lua_newtable(L);
    j->to->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    return 0;
}

static struct model *make(struct sandbox *sandbox, const struct model *from) {
    struct model *m = mem_alloc(sizeof *m);
    sandbox_tidy(sandbox);
    m->sandbox = sandbox;
    struct job j = {.to = m, .from = from};
    model_trusted(sandbox, do_new, &j);
    sandbox->models += m->bytes;
    return m;
}

struct model *model_new(struct sandbox *sandbox) {
    return make(sandbox, NULL);
}

struct model *model_clone(const struct model *m) {
    return make(m->sandbox, m);
}

void model_free(struct model *m) {
    if (!m)
        return;
    if (m->ref)
        luaL_unref(m->sandbox->L, LUA_REGISTRYINDEX, m->ref);
    m->sandbox->models -= m->bytes;
    free(m);
}

/* --- parts --- */

static int do_set(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    model_push_on(L, j->to);
    lua_pushstring(L, j->part);
    lval_push(L, j->v);
    parts_forget(L, 2);
    lua_rawset(L, -3);
    return 0;
}

void model_set(struct model *m, const char *part, const struct val *v) {
    struct job j = {.to = m, .part = part, .v = v};
    assert(m->ref);
    m->plain = m->fresh = false;
    model_trusted(m->sandbox, do_set, &j);
}

static int do_get(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    model_push_on(L, j->from);
    lua_pushstring(L, j->part);
    if (lua_rawget(L, -2) == LUA_TNIL)
        j->ok = true;
    else
        j->ok = !j->a || lval_to(L, -1, j->a, arena_printf(j->a, "state.%s", j->part), &j->ret, j->err);
    j->second = lua_isnil(L, -1) ? NULL : val_null(); /* for model_has, which only compares `second` with NULL */
    return 0;
}

bool model_has(const struct model *m, const char *part) {
    struct job j = {.from = m, .part = part};
    model_trusted(m->sandbox, do_get, &j);
    return j.second != NULL;
}

bool model_get(const struct model *m, const char *part, struct arena *a, const struct val **ret, struct err *err) {
    struct job j = {.from = m, .part = part, .a = a, .err = err};
    model_trusted(m->sandbox, do_get, &j);
    if (j.ok)
        *ret = j.ret;
    return j.ok;
}

static int do_all(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    model_push_on(L, j->from);
    j->ok = lval_to(L, -1, j->a, "state", &j->ret, j->err);
    return 0;
}

bool model_all(const struct model *m, struct arena *a, const struct val **ret, struct err *err) {
    struct job j = {.from = m, .a = a, .err = err};
    model_trusted(m->sandbox, do_all, &j);
    *ret = j.ret;
    return j.ok;
}

/* --- calls --- */

static enum call_result call(struct sandbox *b, const struct model *m, lua_CFunction fn, struct job *j, struct arena *a, struct call_signal *sig,
                             struct err *err) {
    const struct model *outer = b->model;
    size_t before = err->nerrors;
    const struct diag *since = err->last;
    b->model = m;
    sandbox_count(b, false);
    const bool has_alias = j->def && j->def->alias;
    if (has_alias)
        b->lib->running_rule = j->def;
    enum call_result r = sandbox_run(b, b->L, fn, j, a, sig, err);
    if (has_alias)
        b->lib->running_rule = NULL;
    sandbox_count(b, true);
    b->model = outer;
    if (err->nerrors > before && since != err->last)
        err_while(err, since, "while calling the %s%s of %s", j->part ? "" : "function ", j->part ? j->part : def_fn_key(j->fn), j->def->name);
    return err->nerrors > before ? CALL_ERROR : r;
}

/* Whether the function on top of the stack has a third parameter. */
static bool takes_before(lua_State *L) {
    lua_Debug ar;
    lua_pushvalue(L, -1);
    lua_getinfo(L, ">u", &ar);
    return ar.nparams > 2 || ar.isvararg;
}

/* Calls the function on top of the stack. The function gets the state that it can change, `with`, and the state before the change. */
static void apply(lua_State *L, struct job *j) {
    const bool branch = !j->to->ref, before = takes_before(L);
    int n = 2;
    model_push_on(L, j->to);
    if (branch || j->in_place) {
        draft_push(L, lua_gettop(L));
        lua_replace(L, -2);
    }
    const int state = lua_gettop(L);
    if (j->v)
        lval_push(L, j->v);
    else
        lua_newtable(L);
    if (before) {
        n++;
        model_push_on(L, j->to);
        if (!branch && (!j->in_place || sandbox_of(L)->foreign)) { /* a site's effect could change `before` */
            walk_clone(L, -1, false, false);
            lua_remove(L, -2);
        }
    }
    lua_pushvalue(L, state);
    lua_insert(L, state - 1); /* keep the state on the stack after the call */
    lua_call(L, n, 2);
    if (lua_type(L, -1) == LUA_TSTRING)
        j->refusal = arena_strdup(j->a, lua_tostring(L, -1));
    lua_pop(L, 1);
}

static int do_apply(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    lua_rawgeti(L, LUA_REGISTRYINDEX, j->ref);
    apply(L, j);
    const int state = lua_gettop(L) - 1;
    if (lua_isboolean(L, -1) && !lua_toboolean(L, -1))
        j->ends = "impossible";
    else if (lua_type(L, -1) == LUA_TSTRING && (!strcmp(lua_tostring(L, -1), "ok") || !strcmp(lua_tostring(L, -1), "unknown")))
        j->ends = !strcmp(lua_tostring(L, -1), "ok") ? "ok" : "unknown";
    else if (!lua_isnil(L, -1)) {
        j->ok = lval_to(L, -1, j->a, "the returned value", &j->ret, j->err);
        if (j->ok && !val_is(j->ret, VAL_MAP)) {
            err_add(j->err, mark_whole(j->def->src), "wrong-type", "the function must return a map of predicted outputs, \"ok\", \"unknown\", false or nothing, not %s",
                    val_kind_name(j->ret->kind));
            j->ok = false;
        }
    }
    if (j->ends && !strcmp(j->ends, "impossible"))
        return 0; /* the caller discards the changes */
    lua_settop(L, state);
    if (j->in_place) {
        if (j->ok)
            model_commit(L, j->to);
        return 0;
    }
    j->to->hash = walk_check(L, j->to->from ? j->to->from->known : (struct walk_known){0});
    j->to->fresh = true;
    if (!j->to->ref)
        j->to->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    return 0;
}

static bool apply_outcome(struct model *m, const struct def *d, const char *outcome, const struct val *with, struct arena *a,
                          const struct val **ret_outputs, const char **ret_ends, const char **ret_refusal, struct err *err) {
    struct job j = {.to = m, .def = d, .v = with, .a = a, .err = err, .fn = FN_EFFECT, .ok = true, .in_place = ret_refusal && m->ref};
    if (ret_outputs)
        *ret_outputs = NULL;
    if (ret_ends)
        *ret_ends = NULL;
    m->plain = m->fresh = false;
    if (!outcome || !strcmp(outcome, "ok"))
        j.ref = d->fn[FN_EFFECT];
    else {
        size_t i = 0;
        while (i < d->noutcomes && strcmp(d->outcomes[i].name, outcome) != 0)
            i++;
        if (i == d->noutcomes && strcmp(outcome, "failed") != 0) {
            const char **names = arena_array(err->arena, const char *, d->noutcomes + 2);
            for (size_t k = 0; k < d->noutcomes; k++)
                names[k] = d->outcomes[k].name;
            names[d->noutcomes] = "failed";
            names[d->noutcomes + 1] = "ok";
            struct diag *x = err_add(err, mark_none(), "unknown-outcome", "%s has no outcome '%s'", d->name, outcome);
            diag_accepted(err, x, outcome, names, d->noutcomes + 2);
            return false;
        }
        if (i < d->noutcomes) {
            j.ref = d->outcomes[i].ref;
            j.part = arena_printf(a, "outcome %s", outcome);
        }
    }
    if (!j.ref)
        return true; /* without a function, nothing changes */
    struct call_signal sig = {0};
    const bool is_direct = m->ref && !j.in_place;
    const enum call_result result = call(m->sandbox, m, do_apply, &j, a, &sig, err);
    if (is_direct)
        parts_forget_all(m->sandbox->L);
    switch (result) {
    case CALL_OK:
        break;
    case CALL_UNKNOWN:
    case CALL_UNOBSERVED: {
        struct diag *x = err_add(err, mark_whole(d->src), "unpredictable", "the %s of %s computes with a value that is not known: %s",
                                 j.part ? j.part : "effect", d->name, sig.text);
        diag_note(err, x, "an effect can store and compare a value that is not known, but cannot compute with it");
        return false;
    }
    default:
        return false;
    }
    if (ret_outputs)
        *ret_outputs = j.ret;
    if (ret_ends)
        *ret_ends = j.ends;
    if (ret_refusal)
        *ret_refusal = j.refusal;
    return j.ok;
}

bool model_apply(struct model *m, const struct def *d, const char *outcome, const struct val *with, struct arena *a,
                 const struct val **ret_outputs, const char **ret_ends, struct err *err) {
    return apply_outcome(m, d, outcome, with, a, ret_outputs, ret_ends, NULL, err);
}

bool model_effect(struct model *m, const struct def *d, const struct val *with, struct arena *a, const struct val **ret_outputs, const char **ret_refusal,
                  struct err *err) {
    const char *ends = NULL, *why = NULL;
    const bool ok = apply_outcome(m, d, NULL, with, a, ret_outputs, &ends, &why, err);
    *ret_refusal = !ok || !ends || strcmp(ends, "impossible") != 0 ? NULL : why ? why : "the action is not possible in this state of the cluster";
    return ok;
}

/* Pushes an argument of a pure function, as a read-only view. */
static void push_arg(lua_State *L, const struct val *v) {
    lval_push(L, v);
    lval_push_view(L, -1);
    lua_replace(L, -2);
}

/* Replaces the state on top of the stack by a table with the same parts, and with the rule's cluster under its alias. */
static void add_alias(lua_State *L, const struct def *rule) {
    lua_newtable(L);
    for (lua_pushnil(L); lua_next(L, -3);) {
        lua_pushvalue(L, -2);
        lua_insert(L, -2);
        lua_rawset(L, -4);
    }
    lua_getfield(L, -1, rule->cluster);
    lua_setfield(L, -2, rule->alias);
    lua_replace(L, -2);
}

/* Pushes the state for a pure function. If m->plain is set, pushes the table itself. Otherwise, pushes a read-only view. A view allocates one object for each
 * table that the function reads. A plain state needs no view, because none of its values raises a signal. The caller hashes the state again to detect
 * changes. */
static void push_state(lua_State *L, const struct model *m, const struct def *d) {
    if (!m) {
        lua_pushnil(L);
        return;
    }
    model_push_on(L, m);
    if (d->alias)
        add_alias(L, d);
    if (m->plain)
        return;
    lval_push_view(L, -1);
    lua_replace(L, -2);
}

static bool take_result(lua_State *L, int idx, struct job *j, const struct val **ret) {
    return lua_isnil(L, idx) || lval_to(L, idx, j->a, "the returned value", ret, j->err);
}

/* Whether the state has every part that the rule needs. */
static bool is_judged(lua_State *L, const struct job *j) {
    const struct val *needs = val_get(j->def->decl, "needs");
    model_push_on(L, j->from);
    bool all = true;
    for (size_t i = 0; i < val_len(needs) && all; i++) {
        const char *part = val_cstr(val_at(needs, i));
        lua_pushstring(L, part ? part : "");
        all = lua_rawget(L, -2) != LUA_TNIL || !part;
        lua_pop(L, 1);
    }
    lua_pop(L, 1);
    return all;
}

static int do_call(lua_State *L) {
    struct job *j = lua_touserdata(L, 1);
    if (j->def->kind == DEF_RULE && !is_judged(L, j)) {
        j->ok = true;
        return 0;
    }
    luaL_checkstack(L, (int)j->nargs + 12, NULL);
    lua_rawgeti(L, LUA_REGISTRYINDEX, j->def->fn[j->fn]);
    int n = 0;
    if (j->fn != FN_CALL && j->fn != FN_APPLIES) {
        push_state(L, j->from, j->def);
        n++;
    }
    if (j->path) {
        model_push_on(L, j->from);
        lua_pushstring(L, j->path);
        if (lua_rawget(L, -2) == LUA_TNIL) {
            j->ok = true;
            return 0;
        }
        lval_push_view(L, -1);
        lua_replace(L, -3);
        lua_pop(L, 1);
        n++;
    }
    if (j->fn == FN_NEVER) {
        push_state(L, j->before, j->def);
        lua_pushstring(L, j->by);
        n += 2;
    }
    if (j->def->kind == DEF_FINDING) {
        lua_pushstring(L, sandbox_of(L)->now);
        n++;
    }
    for (size_t i = 0; i < j->nargs; i++, n++)
        push_arg(L, j->args[i]);
    lua_call(L, n, 2);
    j->ok = take_result(L, -2, j, &j->ret) && take_result(L, -1, j, &j->second);
    return 0;
}

enum call_result model_call(const struct model *m, const struct def *d, enum def_fn fn, const struct val *const *args, size_t nargs,
                            struct arena *a, const struct val **ret, const struct val **ret_second, struct call_signal *sig, struct err *err) {
    struct job j = {.from = m, .def = d, .fn = fn, .args = args, .nargs = nargs, .a = a, .err = err};
    assert(m);
    *ret = NULL;
    if (ret_second)
        *ret_second = NULL;
    if (!d->fn[fn])
        return CALL_OK;
    enum call_result r = call(m->sandbox, m, do_call, &j, a, sig, err);
    if (r == CALL_OK) {
        *ret = j.ret;
        if (ret_second)
            *ret_second = j.second;
    }
    return r;
}

enum call_result model_call_on_part(const struct model *m, const struct def *d, const char *part, struct arena *a, const struct val **ret, struct err *err) {
    struct job j = {.from = m, .def = d, .fn = FN_CALL, .path = part, .a = a, .err = err};
    struct call_signal sig = {0};
    const enum call_result r = d->fn[FN_CALL] ? call(m->sandbox, m, do_call, &j, a, &sig, err) : CALL_OK;
    *ret = j.ret;
    return r;
}

bool model_rule(const struct model *m, const struct model *before, const struct def *rule, enum def_fn fn, const char *by, struct arena *a,
                const char **ret_message, struct err *err) {
    struct job j = {.from = m, .before = before, .def = rule, .fn = fn, .by = by, .a = a, .err = err};
    *ret_message = NULL;
    if (!rule->fn[fn])
        return true;
    struct call_signal sig = {0};
    switch (call(m->sandbox, m, do_call, &j, a, &sig, err)) {
    case CALL_OK:
        break;
    case CALL_UNKNOWN:
        err_warn(err, mark_whole(rule->src), "rule-unjudged", "quorate cannot check the rule %s, because the rule reads the unknown value %s",
                 rule->name, sig.text);
        return true;
    case CALL_UNOBSERVED:
        err_warn(err, mark_whole(rule->src), "rule-unjudged", "quorate cannot check the rule %s: %s", rule->name, sig.text);
        return true;
    default:
        return false;
    }
    if (val_is(j.ret, VAL_STRING))
        *ret_message = val_cstr(j.ret);
    else if (!val_is_null(j.ret) && !(val_is(j.ret, VAL_BOOL) && !j.ret->boolean)) {
        err_add(err, mark_whole(rule->src), "wrong-type", "the rule %s must return a text about the problem, or nothing, but returned %s", rule->name,
                val_kind_name(j.ret->kind));
        return false;
    }
    return true;
}
