#include "lua/library/undefined.h"

#include "lua/library/library_priv.h"
#include "lua/scan.h"

#include <stdlib.h>
#include <string.h>

struct search {
    struct library *lib;
    struct arena *arena;
    const char *file, *text; /* text: without a byte order mark */
    const struct source *src;
    const char *const *ctx_names;
    size_t nctx_names;
    struct map *reported;
    struct err *err;
};

static void report(struct search *s, size_t at, const char *name, const char *const *known, size_t n) {
    const char *near = nearest_name(name, known, n);
    if (map_get(s->reported, name))
        return;
    map_put(s->reported, name, s);
    const struct mark mark = mark_at(s->src, (size_t)(s->text - s->src->text) + at, strlen(name));
    struct diag *d = err_advise(s->err, mark, "unknown-name", "unknown name '%s'", name);
    if (near)
        diag_hint(s->err, d, "did you mean '%s'?", near);
    else if (!strchr(name, '.'))
        diag_hint(s->err, d, "declare your own names with 'local'. quorate doc expressions lists the functions for hooks");
}

/* scan_refs only estimates the scopes, so the compiler decides: a global name becomes an upvalue of the chunk. */
static bool is_global(struct search *s, lua_State *L, const char *name) {
    const char *chunk = arena_printf(s->arena, "local %s return function(...) %s\nend", name, s->text), *upvalue = NULL;
    if (luaL_loadbufferx(L, chunk, strlen(chunk), "=", "t") == LUA_OK) {
        lua_call(L, 0, 1);
        for (int i = 1; (upvalue = lua_getupvalue(L, -1, i)) && strcmp(upvalue, name) != 0; i++)
            lua_pop(L, 1);
    }
    lua_settop(L, 1);
    return upvalue != NULL;
}

/* Adds the keys of the table on top of the stack to `names`. */
static void add_keys(struct search *s, lua_State *L, const char *prefix, struct val *names) {
    for (lua_pushnil(L); lua_next(L, -2); lua_pop(L, 1))
        if (lua_type(L, -2) == LUA_TSTRING)
            val_list_add(s->arena, names, val_printf(s->arena, "%s%s", prefix, lua_tostring(L, -2)));
}

/* Returns the accepted names for the root of a reference, or with `root` for its members. An empty list accepts each name. */
static const struct val *list_known(struct search *s, lua_State *L, const char *root) {
    struct val *names = val_list_new(s->arena);
    const char *const *members;
    lua_rawgeti(L, LUA_REGISTRYINDEX, sandbox_of(L)->globals);
    if (!root) {
        add_keys(s, L, "", names);
        for (int kind = DEF_ACTION; kind <= DEF_FUNC; kind++)
            val_list_add(s->arena, names, val_str(s->arena, def_kind_name((enum def_kind)kind)));
        for (const char *const *name = (const char *const[]){"library", "lib", "self", "_ENV", NULL}; *name; name++)
            val_list_add(s->arena, names, val_str(s->arena, *name));
        for (struct map_iter it = map_iter(s->lib->families); map_next(&it);)
            val_list_add(s->arena, names, val_str(s->arena, it.key));
    } else if (library_family(s->lib, root)) {
        for (size_t i = 0, n = library_names(s->lib, root, &members); i < n; i++)
            val_list_add(s->arena, names, val_str(s->arena, members[i]));
    } else if (lua_getfield(L, -1, root) == LUA_TTABLE && luaL_getmetafield(L, -1, "__index") == LUA_TTABLE) {
        add_keys(s, L, arena_printf(s->arena, "%s.", root), names);
    }
    lua_settop(L, 1);
    return names;
}

/* In the rules of a system, its name stands for each of its clusters. */
static bool is_cluster_function(const struct search *s, const struct expr_ref *r) {
    return r->n > 1 && files_has(s->lib->files, arena_printf(s->arena, "runbooks/%s/system.yaml", r->names[0])) &&
           library_has(s->lib, arena_printf(s->arena, "clusters.%s", r->names[1]));
}

static void check_ref(struct search *s, lua_State *L, const struct expr_ref *r, const struct val *roots) {
    const bool has_root = names_has(roots, r->names[0]);
    if (has_root && r->n < 2)
        return;
    const char *name = has_root ? arena_printf(s->arena, "%s.%s", r->names[0], r->names[1]) : r->names[0];
    const struct val *known = has_root ? list_known(s, L, r->names[0]) : roots;
    if (!val_len(known) || names_has(known, name) || library_has(s->lib, name) || map_get(s->reported, name) ||
        is_cluster_function(s, r) || !is_global(s, L, r->names[0]))
        return;
    const char **names = arena_array(s->arena, const char *, val_len(known));
    for (size_t i = 0; i < val_len(known); i++)
        names[i] = val_cstr(val_at(known, i));
    report(s, r->at, name, names, val_len(known));
}

static void check_ctx(struct search *s, const struct tok *t) {
    if (!tok_is(s->text, t, "ctx") || !tok_is(s->text, t + 1, ".") || t[2].kind != TOK_NAME)
        return;
    const char *name = arena_printf(s->arena, "ctx.%.*s", (int)t[2].len, s->text + t[2].at);
    for (size_t i = 0; i < s->nctx_names; i++)
        if (!strcmp(s->ctx_names[i], name))
            return;
    if (!library_has(s->lib, name))
        report(s, t->at, name, s->ctx_names, s->nctx_names);
}

/* The folders of a site can also have Lua for other programs, such as scripts for Redis. */
static bool is_for_quorate(const struct search *s, const struct expr *e) {
    const char *path = files_path(s->file) + strlen("stdlib");
    for (size_t i = 0; i < e->nrefs; i++)
        for (int kind = DEF_ACTION; kind <= DEF_FUNC; kind++)
            if (e->refs[i].call && e->refs[i].n == 1 && !strcmp(e->refs[i].names[0], def_kind_name((enum def_kind)kind)))
                return true;
    return strstr(path, "/lib.lua") || strstr(path, "/lib/");
}

static int check_file(lua_State *L) {
    struct search *s = lua_touserdata(L, 1);
    struct expr e = {.text = s->text};
    size_t n;
    const struct tok *toks = scan_all(s->arena, s->text, strlen(s->text), &n);
    scan_refs(s->arena, &e, toks);
    if (!is_for_quorate(s, &e))
        return 0;
    if (luaL_loadbufferx(L, s->text, strlen(s->text), "=", "t") != LUA_OK) {
        char *reason;
        const int line = (int)strtol(lua_tostring(L, -1) + 1, &reason, 10); /* the message is ":LINE: REASON" */
        err_advise(s->err, sandbox_line_mark(s->src, line), "lua-syntax", "%s", reason + strspn(reason, ": "));
        return 0;
    }
    const struct val *roots = list_known(s, L, NULL);
    for (size_t i = 0; i < e.nrefs; i++)
        check_ref(s, L, &e.refs[i], roots);
    for (size_t i = 0; i + 2 < n; i++)
        check_ctx(s, &toks[i]);
    return 0;
}

static bool has_error(const struct err *err, const struct source *src) {
    for (const struct diag *d = err->first; d; d = d->next)
        if (d->severity == SEV_ERROR && d->mark.src && !strcmp(d->mark.src->name, src->name))
            return true;
    return false;
}

void undefined_names_check(struct library *lib, const char *const *ctx_names, size_t n, struct err *err) {
    const char *const *files;
    library_list(lib);
    for (size_t i = 0, nfiles = files_list(lib->files, "stdlib/", ".lua", &files); i < nfiles; i++) {
        if (!files_is_own(lib->files, files[i]))
            continue;
        struct arena *a = arena_new();
        const struct source *src = files_read((struct files *)lib->files, files[i], err_new(a));
        if (src && !has_error(err, src)) {
            struct search s = {.lib = lib, .arena = a, .file = files[i], .src = src, .ctx_names = ctx_names, .nctx_names = n,
                               .text = src->text + (strncmp(src->text, "\xef\xbb\xbf", 3) ? 0 : 3),
                               .reported = map_new(a), .err = err};
            (void)sandbox_run(lib->sandbox, lib->sandbox->L, check_file, &s, a, NULL, err_new(a));
        }
        arena_free(a);
    }
}
