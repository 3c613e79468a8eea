#include "lua/sandbox/sandbox_priv.h"

#include "base/clock.h"
#include "base/map.h"
#include "lua/sandbox/pool.h"

#include <assert.h>
#include <lualib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct sandbox_limits defaults = {.instructions = 10000000, .memory = (size_t)256 << 20, .ms = 30000};

/* --- limits --- */

/* The instruction counter does not count the work of C functions. So the allocator also charges for memory, at one instruction per charged_bytes bytes.
 * sandbox_charge charges for other work. The time limit stops scripts that repeatedly call slow functions. The sandbox checks the time limit only between
 * instructions. */
enum { charged_bytes = 64 };

static void *allocate(void *ud, void *p, size_t old, size_t size) {
    struct sandbox *b = ud;
    if (!p)
        old = 0; /* for a new block, `old` is the type of the object (https://www.lua.org/manual/5.4/manual.html#lua_Alloc) */
    if (size == 0) {
        b->used -= old;
        return p ? pool_realloc(b->pool, p, old, 0) : NULL;
    }
    /* Models (see model.h) do not count towards the limit of scripts. Between sandbox_many_states and sandbox_few_states, the limit applies only to the memory
     * that the running call adds. */
    if (size > old && !b->trusted && b->used + (size - old) > b->max + (b->untidy ? b->since : b->models)) {
        b->refused = size; /* Lua 5.4 collects garbage and tries again (https://www.lua.org/source/5.4/lmem.c.html) */
        return NULL;
    }
    void *q = pool_realloc(b->pool, p, old, size);
    if (!q)
        return NULL;
    b->used += size - old;
    if (size > old)
        b->work += size - old;
    if (size > old && !b->trusted)
        b->left -= (int64_t)((size - old) / charged_bytes);
    if (size == b->refused)
        b->refused = 0;
    return q;
}

static void end_call(struct sandbox *b, lua_State *L) {
    b->over = true;
    luaL_checkstack(L, 2, NULL);
    lua_pushliteral(L, "too many instructions");
    lua_error(L);
}

/* The time limit counts processor time, so that Ctrl-Z or a stalled machine cannot fail a step. Reading this time costs a system
 * call, so the count begins only after the first of `time_checks` periods. */
enum { time_checks = 30 };

static struct call_time begin_time(const struct sandbox *b) {
    return (struct call_time){.next_check = clock_system()->mono_ms(clock_system()) + b->longest_ms / time_checks};
}

static bool is_out_of_time(struct sandbox *b) {
    const int64_t now = clock_system()->mono_ms(clock_system()), period = b->longest_ms / time_checks;
    if (now < b->time.next_check)
        return false;
    const int64_t used = clock_thread_ms();
    if (!b->time.end)
        b->time.end = used + b->longest_ms - period;
    b->time.next_check = now + period;
    return used >= b->time.end;
}

static void on_count(lua_State *L, lua_Debug *ar) {
    (void)ar;
    struct sandbox *b = sandbox_of(L);
    b->left -= hook_step;
    b->work += (uint64_t)hook_step * charged_bytes;
    if (b->left <= 0 || is_out_of_time(b))
        end_call(b, L);
}

void sandbox_charge(lua_State *L, size_t instructions, size_t bytes) {
    struct sandbox *b = sandbox_of(L);
    if (b->trusted)
        return;
    b->left -= (int64_t)(instructions + bytes / charged_bytes);
    b->work += instructions * charged_bytes + bytes;
    if (b->left <= 0)
        end_call(b, L);
}

void sandbox_arm(struct sandbox *b, struct lua_State *co, int64_t instructions) {
    lua_sethook(co, on_count, LUA_MASKCOUNT, hook_step);
    b->left = instructions;
    b->time = begin_time(b);
    b->over = false;
    b->refused = 0;
}

const char *sandbox_limit_hit(struct sandbox *b) {
    return b->over ? "instruction-limit" : b->refused ? "memory-limit" : NULL;
}

/* --- creating and freeing a sandbox --- */

static int open_all(lua_State *L) {
    struct sandbox *b = lua_touserdata(L, 1);
    lua_newtable(L);
    b->globals = luaL_ref(L, LUA_REGISTRYINDEX);
    opaque_open(b, L);
    view_open(b, L);
    sandbox_open_libs(b, L);
    env_open(b, L);
    return 0;
}

/* Lua calls this function for an error outside of protected calls. Scripts only run in protected calls, so the usual reason is that memory ran out. */
static int on_panic(lua_State *L) {
    const char *why = lua_type(L, -1) == LUA_TSTRING ? lua_tostring(L, -1) : NULL;
    if (!why || !strcmp(why, "not enough memory"))
        mem_none();
    mem_die(why);
}

struct sandbox *sandbox_new(const struct sandbox_limits *limits) {
    if (!limits)
        limits = &defaults;
    struct sandbox *b = mem_alloc(sizeof *b);
    b->arena = arena_new();
    b->pool = pool_new();
    b->sources = map_new(b->arena);
    b->max = limits->memory ? limits->memory : defaults.memory;
    b->budget = limits->instructions ? limits->instructions : defaults.instructions;
    b->longest_ms = limits->ms ? limits->ms : defaults.ms;
    b->trusted = 1;
    b->L = lua_newstate(allocate, b);
    if (!b->L)
        mem_none();
    lua_atpanic(b->L, on_panic);
    memcpy(lua_getextraspace(b->L), &b, sizeof(struct sandbox *));
    struct arena *a = arena_new();
    struct err *err = err_new(a);
    struct call_signal sig = {0};
    if (sandbox_run(b, b->L, open_all, b, a, &sig, err) != CALL_OK)
        mem_none();
    arena_free(a);
    b->trusted = 0;
    lua_sethook(b->L, on_count, LUA_MASKCOUNT, hook_step);
    return b;
}

void sandbox_free(struct sandbox *b) {
    if (!b)
        return;
    lua_close(b->L);
    pool_free(b->pool);
    arena_free(b->arena);
    free(b);
}

struct lua_State *sandbox_lua(struct sandbox *b) {
    return b->L;
}

struct sandbox *sandbox_of(struct lua_State *L) {
    struct sandbox *b;
    memcpy(&b, lua_getextraspace(L), sizeof(struct sandbox *));
    return b;
}

bool sandbox_has_mt(lua_State *L, int idx, const void *mt) {
    if (!lua_getmetatable(L, idx))
        return false;
    bool same = lua_topointer(L, -1) == mt;
    lua_pop(L, 1);
    return same;
}

int sandbox_new_metatable(lua_State *L, const char *name, const luaL_Reg *methods, const void **ret) {
    luaL_newmetatable(L, name);
    if (methods)
        luaL_setfuncs(L, methods, 0);
    *ret = lua_topointer(L, -1);
    return 1;
}

/* --- counting and garbage collection while many states are kept --- */

void sandbox_count(struct sandbox *b, bool on) {
    if (on)
        lua_sethook(b->L, on_count, LUA_MASKCOUNT, hook_step);
    else if (b->untidy && !b->foreign)
        lua_sethook(b->L, NULL, 0, 0);
}

void sandbox_foreign(struct sandbox *b) {
    b->foreign = true;
    sandbox_count(b, true); /* also counts the instructions of the function that is running now */
}

void sandbox_now(struct sandbox *b, const char *now) {
    snprintf(b->now, sizeof b->now, "%s", now);
}

bool sandbox_is_foreign(const struct sandbox *b) {
    return b->foreign;
}

/* During an exploration, the memory in use grows by at least this many bytes before quorate collects garbage. A larger value makes the exploration slower,
 * because quorate must then touch more new memory pages. */
static const size_t least_garbage = (size_t)12 << 20;

static void next_tidy(struct sandbox *b) {
    b->tidy_at = b->used + (b->used > least_garbage ? b->used : least_garbage);
}

void sandbox_many_states(struct sandbox *b) {
    if (b->untidy++) { /* a collection inside an exploration would count against its time limit */
        if (b->used + least_garbage / 2 >= b->tidy_at)
            sandbox_collect(b);
        return;
    }
    lua_gc(b->L, LUA_GCSTOP);
    next_tidy(b);
}

void sandbox_few_states(struct sandbox *b) {
    if (b->lasting)
        luaL_unref(b->L, LUA_REGISTRYINDEX, b->lasting);
    b->lasting = 0;
    if (!--b->untidy)
        lua_gc(b->L, LUA_GCRESTART);
}

void sandbox_collect(struct sandbox *b) {
    b->work += b->used; /* the collector visits all objects */
    lua_gc(b->L, LUA_GCCOLLECT);
    next_tidy(b);
}

void sandbox_tidy(struct sandbox *b) {
    if (b->untidy && b->used >= b->tidy_at)
        sandbox_collect(b);
}

const char *sandbox_describe_memory_limit(const struct sandbox *b, struct arena *a) {
    return arena_printf(a, "quorate stopped the script, because scripts can use at most %zu MiB of memory", b->max >> 20);
}

size_t sandbox_used(const struct sandbox *b) {
    return b->used;
}

uint64_t sandbox_work(const struct sandbox *b) {
    return b->work;
}

/* --- scratch memory of one C function --- */

void scratch_done(struct scratch *s) {
    arena_free(s->arena);
    buf_done(&s->buf);
    s->arena = NULL;
    s->err = NULL;
}

static int scratch_gc(lua_State *L) {
    scratch_done(lua_touserdata(L, 1));
    return 0;
}

struct scratch *scratch_push(lua_State *L) {
    struct scratch *s = lua_newuserdatauv(L, sizeof *s, 0);
    memset(s, 0, sizeof *s);
    buf_init(&s->buf, (size_t)64 << 20);
    if (luaL_newmetatable(L, "quorate.scratch")) {
        lua_pushcfunction(L, scratch_gc);
        lua_setfield(L, -2, "__gc");
    }
    lua_setmetatable(L, -2);
    s->arena = arena_new();
    s->err = err_new(s->arena);
    return s;
}

/* --- errors with positions --- */

struct source *sandbox_source(struct sandbox *b, const struct source *src) {
    struct source *copy = source_new(b->arena, src->name, src->text, src->len);
    map_put(b->sources, copy->name, copy);
    return copy;
}

struct mark sandbox_line_mark(const struct source *src, int line) {
    const char *p = src->text, *end = src->text + src->len;
    for (int i = 1; i < line && p; i++) {
        p = memchr(p, '\n', (size_t)(end - p));
        p = p ? p + 1 : NULL;
    }
    if (!p || line < 1)
        return mark_whole(src);
    while (p < end && (*p == ' ' || *p == '\t'))
        p++;
    const char *eol = memchr(p, '\n', (size_t)(end - p));
    size_t len = (size_t)((eol ? eol : end) - p);
    return mark_at(src, (size_t)(p - src->text), len ? len : 1);
}

/* The message handler of protected calls. The handler stores the call stack, because the stack has been unwound when lua_pcall returns (Lua 5.4 Reference
 * Manual, lua_pcall). The handler allocates nothing. */
static int on_error(lua_State *L) {
    struct sandbox *b = sandbox_of(L);
    struct fault *f = &b->fault;
    f->n = 0;
    lua_Debug ar;
    for (int level = 0; f->n < max_frames && lua_getstack(L, level, &ar); level++) {
        if (!lua_getinfo(L, "Sln", &ar) || ar.currentline < 0 || !strcmp(ar.source, "=quorate"))
            continue;
        struct fault_frame *fr = &f->frames[f->n++];
        memcpy(fr->where, ar.short_src, sizeof fr->where);
        snprintf(fr->name, sizeof fr->name, "%s", ar.name ? ar.name : "");
        fr->line = ar.currentline;
    }
    return 1;
}

static const struct source *fault_source(struct sandbox *b, const struct fault_frame *f) {
    const struct source *src = map_get(b->sources, f->where);
    if (src)
        return src;
    /* Lua 5.4 shortens long names at the front, as in "...ong/path/leave.lua" (luaO_chunkid in https://www.lua.org/source/5.4/lobject.c.html) */
    size_t len = strlen(f->where);
    if (len > 3 && !strncmp(f->where, "...", 3))
        for (struct map_iter it = map_iter(b->sources); map_next(&it);) {
            size_t n = strlen(it.key);
            if (n >= len - 3 && !strcmp(it.key + n - (len - 3), f->where + 3))
                return it.value;
        }
    return NULL;
}

/* If the message begins with a position ("file:line: "), returns this position and removes it from the message. Otherwise, returns the position of
 * the innermost frame. Stores the index of the frame with the position in *ret_frame, so that the caller can list the calling frames. Stores -1 if
 * there are no frames, such as after a syntax error. */
static struct mark fault_place(struct sandbox *b, const char **message, int *ret_frame) {
    const struct fault *f = &b->fault;
    struct fault_frame said = {.line = 0};
    *ret_frame = f->n ? 0 : -1;
    for (const char *p = *message; (p = strchr(p, ':')) && (size_t)(p - *message) < sizeof said.where; p++) {
        size_t digits = strspn(p + 1, "0123456789");
        if (!digits || digits > 9 || strncmp(p + 1 + digits, ": ", 2) != 0)
            continue;
        memcpy(said.where, *message, (size_t)(p - *message));
        said.line = (int)strtol(p + 1, NULL, 10);
        const struct source *src = fault_source(b, &said);
        if (!src && !(f->n && !strcmp(f->frames[0].where, said.where))) /* a position must name a file or the running expression */
            break;
        *message = p + 1 + digits + 2;
        for (int i = 0; i < f->n; i++)
            if (f->frames[i].line == said.line && !strcmp(f->frames[i].where, said.where)) {
                *ret_frame = i;
                break;
            }
        return src ? sandbox_line_mark(src, said.line) : mark_none();
    }
    const struct source *src = f->n ? fault_source(b, &f->frames[0]) : NULL;
    return src ? sandbox_line_mark(src, f->frames[0].line) : mark_none();
}

static void report(struct sandbox *b, const char *code, const char *message, struct err *err) {
    struct fault *f = &b->fault;
    int at;
    struct mark mark = fault_place(b, &message, &at);
    const char *eol = strchr(message, '\n'), *hint = strstr(message, "; did you mean ");
    int len = hint && !eol ? (int)(hint - message) : eol ? (int)(eol - message) : (int)strlen(message);
    struct diag *d = err_add(err, mark, code, "%.*s", len, message);
    if (hint && !eol)
        diag_hint(err, d, "%s", hint + 2);
    while (eol && eol[1]) {
        message = eol + 1;
        eol = strchr(message, '\n');
        diag_note(err, d, "%.*s", eol ? (int)(eol - message) : (int)strlen(message), message);
    }
    for (int i = at + 1; i > 0 && i < f->n; i++) {
        const struct fault_frame *fr = &f->frames[i];
        const char *callee = f->frames[i - 1].name;
        if (fault_source(b, fr))
            diag_note(err, d, "%s%scalled at %s:%d", callee, *callee ? " " : "", fr->where, fr->line);
    }
    f->n = 0;
}

/* Returns the text of an error value. The value may be a table, as in error{message = "…"}. */
static const char *error_text(lua_State *L, int idx) {
    if (lua_type(L, idx) == LUA_TSTRING || lua_type(L, idx) == LUA_TNUMBER)
        return lua_tostring(L, idx);
    if (lua_istable(L, idx)) {
        lua_pushliteral(L, "message");
        lua_rawget(L, idx);
        if (lua_type(L, -1) != LUA_TSTRING) {
            lua_pop(L, 1);
            lua_rawgeti(L, idx, 1);
        }
        const char *s = lua_type(L, -1) == LUA_TSTRING ? lua_tostring(L, -1) : NULL;
        lua_pop(L, 1); /* the string stays valid, because the table still refers to the string */
        if (s)
            return s;
    }
    return "the script raised an error without a message";
}

static enum call_result failed(struct sandbox *b, lua_State *L, int rc, struct arena *a, struct call_signal *sig, struct err *err) {
    bool unobserved;
    if (!b->refused && sandbox_without_memory(L, rc))
        mem_none(); /* the machine has no memory left. The script has not reached its own limit */
    const char *text = rc == LUA_ERRRUN ? opaque_text(L, -1, &unobserved) : NULL;
    if (text && !b->over) {
        if (sig)
            sig->text = arena_strdup(a, text);
        return unobserved ? CALL_UNOBSERVED : CALL_UNKNOWN;
    }
    if (b->over)
        report(b, "instruction-limit",
               arena_printf(a, "quorate stopped the script, because one evaluation can take at most %lld instructions and 30s", (long long)b->budget), err);
    else if (rc == LUA_ERRMEM) {
        b->fault.n = 0;
        report(b, "memory-limit", sandbox_describe_memory_limit(b, a), err);
    } else
        report(b, "lua-error", error_text(L, lua_gettop(L)), err);
    return CALL_ERROR;
}

enum call_result sandbox_pcall(struct sandbox *b, lua_State *L, int nargs, int nret, struct arena *a, struct call_signal *sig, struct err *err) {
    int base = lua_gettop(L) - nargs;
    if (!lua_checkstack(L, 8))
        mem_none();
    lua_pushcfunction(L, on_error);
    lua_insert(L, base);
    const int64_t left = b->left;
    const struct call_time time = b->time;
    bool over = b->over, outermost = b->depth == 0;
    const int trusted = b->trusted;
    if (outermost) {
        b->left = b->budget;
        b->time = begin_time(b);
        b->over = false;
        b->refused = 0;
        b->since = b->used;
        b->rng = 0x9e3779b97f4a7c15u;
    }
    b->depth++;
    int rc = lua_pcall(L, nargs, nret, base);
    b->depth--;
    b->trusted = trusted;
    enum call_result r = CALL_OK;
    if (rc != LUA_OK) {
        r = failed(b, L, rc, a, sig, err);
        lua_pop(L, 1);
    }
    lua_remove(L, base);
    if (outermost) {
        b->left = left;
        b->time = time;
        b->over = over;
    }
    return r;
}

enum call_result sandbox_run(struct sandbox *b, lua_State *L, lua_CFunction fn, void *ud, struct arena *a, struct call_signal *sig, struct err *err) {
    if (!lua_checkstack(L, 8))
        mem_none();
    lua_pushcfunction(L, fn);
    lua_pushlightuserdata(L, ud);
    return sandbox_pcall(b, L, 1, 0, a, sig, err);
}
