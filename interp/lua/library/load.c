#include "lua/library/library_priv.h"

#include "lua/lval.h"
#include "lua/scan.h"

#include <string.h>

/* Loads definitions from files. quorate loads a definition when its name is first used, even in the middle of an expression. So L can be any
 * Lua thread of the sandbox. */

struct load {
    struct library *lib;
    struct entry *e;
    const struct source *src; /* the text of the definition. In a module, src is only a part of the file. quorate searches src for the positions of keys */
    struct err *err;
    struct def *def;
    bool ok;
};

/* Reads a Lua file. If the file is not part of the binary, calls sandbox_foreign, so that the sandbox counts instructions. */
static const struct source *read_file(struct library *lib, const char *file, struct err *err) {
    const struct source *src = files_read((struct files *)lib->files, file, err);
    if (!src)
        return NULL;
    if (!files_is_embedded(lib->files, file))
        sandbox_foreign(lib->sandbox);
    map_put(lib->loaded, file, sandbox_source(lib->sandbox, src));
    return src;
}

/* Pushes the compiled file with its environment. Raises a Lua error if the syntax is wrong. */
static void compile(lua_State *L, const struct library *lib, const struct source *src, const char *family, bool own) {
    lua_pushfstring(L, "@%s", src->name);
    if (compiled_load(L, src, lua_tostring(L, -1), files_has_embedded(lib->files, src)) != LUA_OK)
        lua_error(L);
    env_push(L, family, own ? READER_SITE : READER_SHIPPED);
    lua_setupvalue(L, -2, 1);
    lua_remove(L, -2);
}

/* --- the table of one definition, on top of the stack --- */

static struct mark key_mark(struct load *ld, const char *key) {
    return scan_key_mark(ld->src, &key, 1);
}

static void take_outcomes(struct load *ld, lua_State *L) {
    struct def *d = ld->def;
    int t = lua_gettop(L);
    if (!lua_istable(L, t)) {
        err_add(ld->err, key_mark(ld, "outcomes"), "wrong-type", "'outcomes' must be a map from names to functions, but is a %s", luaL_typename(L, t));
        ld->ok = false;
        return;
    }
    order_keys(L, t);
    int keys = lua_gettop(L);
    size_t n = lua_rawlen(L, keys);
    d->outcomes = arena_array(ld->lib->arena, struct def_outcome, n);
    for (size_t i = 1; i <= n; i++) {
        lua_rawgeti(L, keys, (lua_Integer)i);
        lua_pushvalue(L, -1);
        lua_rawget(L, t);
        const char *name = lua_type(L, -2) == LUA_TSTRING ? lua_tostring(L, -2) : "[]";
        const char *path[] = {"outcomes", name};
        if (!lua_isfunction(L, -1) || lua_type(L, -2) != LUA_TSTRING || !strcmp(name, "ok")) {
            err_add(ld->err, scan_key_mark(ld->src, path, 2), "wrong-type",
                    !strcmp(name, "ok") ? "'outcomes' cannot contain '%s', because `effect` describes this outcome" : "the outcome '%s' must be a function", name);
            ld->ok = false;
            lua_pop(L, 2);
            continue;
        }
        d->outcomes[d->noutcomes].name = arena_strdup(ld->lib->arena, name);
        d->outcomes[d->noutcomes++].ref = luaL_ref(L, LUA_REGISTRYINDEX);
        lua_pop(L, 1);
    }
    lua_pop(L, 1);
}

static int known_fn(const char *key) {
    for (int fn = 0; fn < FN_COUNT; fn++)
        if (!strcmp(def_fn_key((enum def_fn)fn), key))
            return fn;
    return -1;
}

/* Reads one key of a definition. The value of the key is on top of the stack. `data` gets only keys that are not functions. `checked` gets all keys,
 * with a string in place of each function, so that decl_check can check the keys. */
static void take_key(struct load *ld, lua_State *L, const char *key, struct val *data, struct val *checked) {
    struct arena *a = ld->lib->arena;
    struct def *d = ld->def;
    const struct val *v = NULL;
    int fn = known_fn(key);
    if (!strcmp(key, "outcomes") && d->kind == DEF_ACTION) {
        take_outcomes(ld, L);
        val_map_set(a, checked, key, val_map_new(a));
        return;
    }
    if (fn >= 0 && def_fn_allowed(d->kind, (enum def_fn)fn)) {
        val_map_set(a, checked, key, val_str(a, "function"));
        if (lua_isfunction(L, -1)) {
            lua_pushvalue(L, -1);
            d->fn[fn] = luaL_ref(L, LUA_REGISTRYINDEX);
            return;
        }
        err_add(ld->err, key_mark(ld, key), "wrong-type", "'%s' must be a function, but is a %s", key, view_type(L, -1));
        ld->ok = false;
        return;
    }
    if (lua_isfunction(L, -1)) { /* if the key belongs to another kind or is misspelt, decl_check reports the key */
        if (field_named(def_fields(d->kind), key)) {
            err_add(ld->err, key_mark(ld, key), "wrong-type", "'%s' must be data, but is a function", key);
            ld->ok = false;
        }
        val_map_set(a, checked, key, val_str(a, "function"));
        return;
    }
    struct err *quiet = err_new(a);
    if (!lval_to(L, lua_gettop(L), a, key, &v, quiet)) {
        err_add(ld->err, key_mark(ld, key), "wrong-type", "%s", quiet->first->message);
        ld->ok = false;
        v = val_str(a, "");
        val_map_set(a, checked, key, v);
        return;
    }
    val_map_set(a, data, key, v);
    val_map_set(a, checked, key, v);
}

static void take(struct load *ld, lua_State *L) {
    struct arena *a = ld->lib->arena;
    struct def *d = ld->def;
    struct val *data = val_map_new(a), *checked = val_map_new(a);
    int t = lua_gettop(L);
    order_keys(L, t);
    int keys = lua_gettop(L);
    size_t n = lua_rawlen(L, keys);
    for (size_t i = 1; i <= n; i++) {
        lua_rawgeti(L, keys, (lua_Integer)i);
        lua_pushvalue(L, -1);
        lua_rawget(L, t);
        if (lua_type(L, -2) == LUA_TSTRING)
            take_key(ld, L, lua_tostring(L, -2), data, checked);
        else if (d->kind == DEF_FUNC && lua_isinteger(L, -2) && lua_tointeger(L, -2) == 1 && lua_isfunction(L, -1))
            take_key(ld, L, "call", data, checked);
        else {
            err_add(ld->err, mark_whole(ld->src), "unknown-key", "the keys of %s %s must be names, but one key is a %s",
                    def_kind_article(d->kind), def_kind_name(d->kind), view_type(L, -2));
            ld->ok = false;
        }
        lua_settop(L, keys);
    }
    d->decl = data;
    ld->ok = decl_check(a, d->kind, checked, ld->src, ld->err) && ld->ok;
    if (d->kind == DEF_RULE && !d->fn[FN_NEVER] && !d->fn[FN_FINALLY] && !d->fn[FN_REFUSES]) {
        err_add(ld->err, mark_whole(ld->src), "missing-key", "a rule needs 'never' or 'finally'");
        ld->ok = false;
    }
    if (d->kind == DEF_ACTION && !d->fn[FN_RUN] && !val_get(checked, "run") && !val_get_bool(data, "planned", false)) {
        err_add(ld->err, mark_whole(ld->src), "missing-key", "an action needs 'run'. If the action is not implemented yet, set 'planned = true'");
        ld->ok = false;
    }
    if (val_get_bool(data, "no_return", false) && !val_get(data, "destroys")) {
        err_add(ld->err, mark_whole(ld->src), "missing-key", "an action with 'no_return' needs 'destroys', which describes the data that cannot be restored");
        ld->ok = false;
    }
}

static int load_definition(lua_State *L) {
    struct load *ld = lua_touserdata(L, 1);
    const struct entry *e = ld->e;
    const struct sandbox *b = sandbox_of(L);
    if (e->module) {
        lua_rawgeti(L, LUA_REGISTRYINDEX, e->module->ref);
        lua_getfield(L, -1, e->member);
    } else {
        compile(L, ld->lib, ld->src, e->family, e->own);
        lua_pushstring(L, e->family);
        lua_call(L, 1, 1);
    }
    if (lua_type(L, -1) != LUA_TUSERDATA || !sandbox_has_mt(L, -1, b->mt_def)) {
        err_add(ld->err, mark_whole(ld->src), "no-definition",
                e->module ? "the file must return a table with this definition"
                          : "the file must return action {…}, probe {…}, wait {…}, rule {…}, event {…}, capability {…}, "
                            "finding {…} or func {…}");
        return 0;
    }
    ld->def->kind = (enum def_kind) * (int *)lua_touserdata(L, -1);
    lua_getiuservalue(L, -1, 1);
    ld->ok = true;
    take(ld, L);
    if (e->kind >= 0 && e->kind != (int)ld->def->kind) {
        const enum def_kind wanted = (enum def_kind)e->kind;
        err_add(ld->err, mark_whole(ld->src), "wrong-kind",
                e->module ? "this line defines %s %s, but the file returns %s %s" : "a file in this folder must define %s %s, but this file returns %s %s",
                def_kind_article(wanted), def_kind_name(wanted), def_kind_article(ld->def->kind), def_kind_name(ld->def->kind));
        ld->ok = false;
    }
    return 0;
}

/* Adds copies of the messages in `why` to err, with warnings as advice. If a definition has errors or warnings, quorate calls this function wherever the
 * definition is used. */
void tell_again(const struct err *why, struct err *err) {
    for (const struct diag *d = why ? why->first : NULL; d; d = d->next) {
        struct diag *copy = d->severity == SEV_ERROR ? err_add(err, d->mark, d->code, "%s", d->message) : err_advise(err, d->mark, d->code, "%s", d->message);
        if (d->hint)
            diag_hint(err, copy, "%s", d->hint);
        for (size_t i = 0; i < d->nnotes; i++)
            diag_note(err, copy, "%s", d->notes[i]);
    }
}

/* --- modules --- */

struct load_module {
    struct library *lib;
    struct module *m;
    const char *family;
};

static int run_module(lua_State *L) {
    struct load_module *ld = lua_touserdata(L, 1);
    compile(L, ld->lib, ld->m->src, ld->family, files_is_own(ld->lib->files, ld->m->file));
    lua_pushstring(L, ld->family);
    lua_call(L, 1, 1);
    if (!lua_istable(L, -1))
        luaL_error(L, "%s must return a table of definitions, but returned a %s", ld->m->file, view_type(L, -1));
    ld->m->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    return 0;
}

/* Runs the file of a module, if it has not run yet. */
static bool module_load(struct library *lib, lua_State *L, const struct entry *e, struct err *err) {
    struct module *m = e->module;
    if (m->state == LOAD_RUNNING) {
        err_add(err, mark_none(), "circular-definition", "%s cannot use '%s' while quorate is still loading this file", m->file, e->name);
        return false;
    }
    if (m->state == LOAD_NEW) {
        struct load_module ld = {.lib = lib, .m = m, .family = e->family};
        m->why = err_new(lib->arena);
        m->state = LOAD_RUNNING;
        m->src = read_file(lib, m->file, m->why);
        struct call_signal sig = {0};
        const enum call_result r = m->src ? sandbox_run(lib->sandbox, L, run_module, &ld, lib->arena, &sig, m->why) : CALL_ERROR;
        if (r == CALL_UNKNOWN || r == CALL_UNOBSERVED)
            err_add(m->why, mark_whole(m->src), "lua-error", "the file reads a value that is not known: %s", sig.text);
        m->state = r == CALL_OK ? LOAD_READY : LOAD_BROKEN;
    }
    if (m->state == LOAD_BROKEN)
        tell_again(m->why, err);
    return m->state == LOAD_READY;
}

/* Converts positions in the text of one definition to positions in the whole file. */
static void move_marks(const struct err *err, const struct source *part, const struct source *whole, size_t at) {
    const struct mark first = mark_at(whole, at, strcspn(whole->text + at, "\n"));
    for (struct diag *d = err->first; d; d = d->next) {
        if (d->mark.src != part)
            continue;
        if (d->mark.line) {
            d->mark.src = whole;
            d->mark.line += first.line - 1;
        } else {
            d->mark = first;
        }
    }
}

/* --- one definition --- */

static void load(struct library *lib, lua_State *L, struct load *ld) {
    struct arena *a = lib->arena;
    struct entry *e = ld->e;
    if (e->module && !module_load(lib, L, e, ld->err))
        return;
    const struct source *file = e->module ? e->module->src : read_file(lib, e->file, ld->err);
    if (!file) {
        if (!ld->err->nerrors)
            err_add(ld->err, mark_none(), "no-file", "%s: the file does not exist", e->file);
        return;
    }
    ld->src = e->module ? source_over(a, file->name, file->text + e->at, e->len) : file;
    ld->def = arena_new_of(a, struct def);
    *ld->def = (struct def){.name = e->name, .family = e->family, .src = file, .part = ld->src, .at = e->module ? e->at : 0,
                             .file = files_path(e->file) + strlen("stdlib/"), .own = e->own};
    struct call_signal sig = {0};
    const enum call_result r = sandbox_run(lib->sandbox, L, load_definition, ld, a, &sig, ld->err);
    if (r == CALL_UNKNOWN || r == CALL_UNOBSERVED)
        err_add(ld->err, mark_whole(ld->src), "lua-error", "the file reads a value that is not known: %s", sig.text);
    ld->ok = ld->ok && r == CALL_OK;
    if (e->module)
        move_marks(ld->err, ld->src, file, e->at);
}

const struct def *entry_load(struct library *lib, lua_State *L, struct entry *e, struct err *err) {
    if (e->state == LOAD_READY)
        return e->def;
    if (e->state == LOAD_RUNNING) {
        err_add(err, mark_none(), "circular-definition", "'%s' cannot be loaded, because it depends on itself", e->name);
        return NULL;
    }
    if (e->state == LOAD_NEW) {
        struct load ld = {.lib = lib, .e = e, .err = err_new(lib->arena)};
        ld.err->advice = true;
        e->state = LOAD_RUNNING;
        load(lib, L, &ld);
        e->state = ld.ok ? LOAD_READY : LOAD_BROKEN;
        e->def = ld.ok ? ld.def : NULL;
        e->why = ld.err;
    }
    if (!e->def)
        tell_again(e->why, err);
    return e->def;
}

const struct def *library_load(struct library *lib, lua_State *L, const char *name, struct mark at, struct err *err) {
    struct entry *e = library_entry(lib, name, reader_at(lib, at));
    return e ? entry_load(lib, L, e, err) : NULL;
}

const struct def *entry_find(struct library *lib, lua_State *L, struct entry *e) {
    struct scratch *x = scratch_push(L);
    const struct def *d = entry_load(lib, L, e, x->err);
    if (!d) {
        const struct diag *f = x->err->first;
        if (f && f->mark.src)
            luaL_error(L, "%s cannot be loaded: %s:%d: %s", e->name, f->mark.src->name, (int)f->mark.line, f->message);
        luaL_error(L, "%s cannot be loaded: %s", e->name, f ? f->message : "");
    }
    scratch_done(x);
    lua_pop(L, 1);
    return d;
}

bool library_push_lib(struct library *lib, lua_State *L, const char *name, enum reader reader) {
    struct helpers *h = library_helpers_for(lib, name, reader);
    if (!h)
        return false;
    if (!h->ref) {
        if (h->loading) /* after an error during loading, `loading` stays set */
            luaL_error(L, "%s cannot be loaded, because an earlier attempt failed or the file depends on itself", files_path(h->file));
        struct scratch *x = scratch_push(L);
        const struct source *src = read_file(lib, h->file, x->err);
        if (!src)
            luaL_error(L, "%s: %s", files_path(h->file), x->err->first ? x->err->first->message : "the file could not be read");
        scratch_done(x);
        lua_pop(L, 1);
        if (files_is_script(h->file)) {
            lua_pushlstring(L, src->text, src->len);
            return true;
        }
        h->loading = true;
        compile(L, lib, src, h->family, files_is_own(lib->files, h->file));
        lua_call(L, 0, 1);
        if (!lua_istable(L, -1))
            luaL_error(L, "%s must return a table, but returned a %s", files_path(h->file), view_type(L, -1));
        h->loading = false;
        h->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    }
    lua_rawgeti(L, LUA_REGISTRYINDEX, h->ref);
    lval_push_view(L, -1);
    lua_replace(L, -2);
    return true;
}
