#include "task/host.h"

#include "lua/sandbox/print.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Maximum number of Lua instructions between two waits. While a script runs, the event loop does nothing else. */
static const int64_t max_instructions = 50 * 1000 * 1000;
enum { max_callers = 3, max_depth = 16, max_coroutines = 20000 };

static const char fail_tag; /* the address of this variable is the error value of co_pass_on. co->message has the text */

/* ---- operations that a coroutine waits for ---- */

void op_free(struct op *op) {
    struct arena *a = op->arena;
    op->co->op = NULL;
    if (op->kind->free)
        op->kind->free(op);
    for (size_t i = 0; i < max_op_fds && op->fds[i]; i++)
        close(op->fds[i] - 1);
    arena_free(a);
}

void *op_new(lua_State *L, const struct op_kind *kind, size_t size) {
    struct co *co = co_of(L);
    if (co->op) { /* a function has raised an error after op_new, so its operation never started */
        assert(!co->op->waiting);
        op_free(co->op);
    }
    struct arena *a = arena_new();
    struct op *op = arena_alloc(a, size);
    op->kind = kind;
    op->co = co;
    op->arena = a;
    co->op = op;
    return op;
}

/* Ends the coroutine with an error. quorate calls this function if an operation would change something after the run has lost the lock. If an earlier change
 * may have happened, the outcome is unknown. */
static int op_refuse(lua_State *L, const struct op *op, const char *lost) {
    const struct task *t = op->co->task;
    return co_fail(L, arena_printf(t->arena, "%s was not started, because %s", op->label ? op->label : "a change", lost), t->touched != NULL);
}

static int op_continue(lua_State *L, int status, lua_KContext k) {
    (void)status;
    struct op *op = (struct op *)k;
    luaL_checkstack(L, 10, NULL);
    if (op->lost)
        return op_refuse(L, op, op->lost);
    const int n = op->kind->push(L, op);
    op_free(op);
    return n;
}

int op_wait(lua_State *L, struct op *op) {
    const struct quorum_lock *lock = op->co->task->spec.world->lock;
    if (op->changing && lock && quorum_lock_lost(lock))
        return op_refuse(L, op, quorum_lock_lost(lock));
    if (!lua_isyieldable(L))
        return luaL_error(L, "a function of ctx cannot wait here: do not call it in a callback of a library function such as table.sort");
    return lua_yieldk(L, 0, (lua_KContext)op, op_continue);
}

static void co_ended(struct co *co);

void op_finished(struct op *op) {
    struct co *co = op->co;
    struct task *t = co->task;
    assert(op->waiting);
    op->waiting = false;
    if (op->changing && op->touched && !t->touched)
        t->touched = arena_strdup(t->arena, op->label);
    if (t->stop_asked) /* the change that task_stop has waited for may have been rejected, or may not have been sent */
        task_stop(t);
    if (t->ending)
        co_ended(co);
    else
        co_resume(co);
}

static void op_go(void *ud) {
    struct op *op = ud;
    const struct task *t = op->co->task;
    op->held = false;
    op->lost = quorum_lock_lost(t->spec.world->lock);
    if (t->ending || op->lost)
        op_finished(op);
    else
        op->kind->start(op);
}

static void op_start(struct op *op) {
    struct quorum_lock *lock = op->co->task->spec.world->lock;
    op->waiting = true;
    op->held = op->changing && lock && !quorum_lock_sure(lock, op_go, op);
    if (!op->held)
        op->kind->start(op);
}

/* ---- coroutines ---- */

struct co *co_of(lua_State *L) {
    lua_rawgetp(L, LUA_REGISTRYINDEX, L);
    struct co *co = lua_touserdata(L, -1);
    lua_pop(L, 1);
    if (!co)
        luaL_error(L, "use ctx only while the function that received it is running");
    return co;
}

struct co *co_new(lua_State *L, struct task *t, struct op *group, int nargs) {
    const int depth = group ? group->co->depth + 1 : 0;
    if (depth > max_depth)
        luaL_error(L, "ctx.all: calls can be nested at most %d levels deep", (int)max_depth);
    if (t->ncoroutines >= max_coroutines)
        luaL_error(L, "ctx.all: a task can run at most %d functions at the same time", (int)max_coroutines);
    struct co *co = mem_alloc(sizeof *co);
    t->ncoroutines++;
    *co = (struct co){.task = t, .depth = depth, .ref = LUA_NOREF, .group = group, .next = t->all};
    if (t->all)
        t->all->prev = co;
    t->all = co;
    co->L = lua_newthread(L);
    co->ref = luaL_ref(L, LUA_REGISTRYINDEX);
    lua_pushlightuserdata(L, co);
    lua_rawsetp(L, LUA_REGISTRYINDEX, co->L);
    luaL_checkstack(co->L, nargs + 1, NULL);
    lua_xmove(L, co->L, nargs + 1);
    return co;
}

void co_free(struct co *co) {
    struct task *t = co->task;
    lua_State *L = sandbox_lua(t->spec.world->sandbox);
    if (co->op)
        op_free(co->op);
    t->ncoroutines--;
    *(co->prev ? &co->prev->next : &t->all) = co->next;
    if (co->next)
        co->next->prev = co->prev;
    if (co->L) {
        lua_pushnil(L);
        lua_rawsetp(L, LUA_REGISTRYINDEX, co->L);
        luaL_unref(L, LUA_REGISTRYINDEX, co->ref);
    }
    free(co);
}

static void co_ended(struct co *co) {
    co->ended = true;
    if (co->group)
        all_one_ended(co->group);
    else
        task_root_ended(co->task);
}

int co_fail(lua_State *L, const char *message, bool unknown) {
    struct co *co = co_of(L);
    co->message = arena_strdup(co->task->arena, message);
    co->unknown = unknown;
    co->told = true;
    return co_pass_on(L);
}

int co_pass_on(lua_State *L) {
    lua_pushlightuserdata(L, (void *)(uintptr_t)&fail_tag);
    return lua_error(L);
}

void co_may_change(lua_State *L, const char *name) {
    if (co_of(L)->task->spec.rights == TASK_READ)
        luaL_error(L, "%s changes something, but a probe may only read", name);
}

/* ---- errors of Lua as text ---- */

struct description {
    struct arena *arena;
    const char *text;
};

/* Runs in a protected call, because creating the text allocates memory. */
static int describe(lua_State *L) {
    struct description *d = lua_touserdata(L, 1);
    if (lua_istable(L, 2) && lua_getfield(L, 2, "message") != LUA_TSTRING)
        lua_rawgeti(L, 2, 1);
    if (lua_istable(L, 2) && lua_type(L, -1) != LUA_TSTRING)
        lua_pushliteral(L, "the script raised an error without a message");
    d->text = arena_strdup(d->arena, lval_text(L, -1));
    return 0;
}

static bool is_script(lua_State *L, lua_Debug *ar) {
    return lua_getinfo(L, "Sl", ar) && ar->currentline > 0 && strcmp(ar->source, "=quorate") != 0;
}

/* Returns the length of a position at the beginning of a message, such as "stdlib/db/leave.lua:12: ", or 0. */
static size_t place_length(const char *s) {
    const char *line_end = s + strcspn(s, "\n");
    for (const char *p = s; (p = strchr(p, ':')) && p < line_end; p++) {
        const size_t digits = strspn(p + 1, "0123456789");
        if (digits && !strncmp(p + 1 + digits, ": ", 2))
            return (size_t)(p - s) + digits + 3;
    }
    return 0;
}

static void co_fault(struct co *co, int rc) {
    struct arena *a = co->task->arena;
    struct sandbox *sandbox = co->task->spec.world->sandbox;
    lua_State *L = co->L, *main = sandbox_lua(sandbox);
    co->failed = true;
    if (lua_touserdata(L, -1) == &fail_tag && lua_islightuserdata(L, -1))
        return;
    const char *limit = sandbox_limit_hit(sandbox);
    struct description d = {.arena = a, .text = "out of memory"};
    if (limit && !strcmp(limit, "instruction-limit")) {
        d.text = arena_printf(a, "quorate stopped the script. A script can use at most %lld Lua instructions and 30 s between two waits [instruction-limit]",
                              (long long)max_instructions);
    } else if (rc == LUA_ERRMEM) {
        d.text = limit ? arena_printf(a, "%s [memory-limit]", sandbox_describe_memory_limit(sandbox, a))
                       : "quorate stopped the script, because the machine has no memory left [out-of-memory]";
    } else {
        lua_pushcfunction(main, describe);
        lua_pushlightuserdata(main, &d);
        lua_xmove(L, main, 1);
        if (lua_pcall(main, 2, 0, 0) != LUA_OK)
            lua_pop(main, 1);
    }
    const char *text = d.text;
    size_t place = place_length(text);
    if (place && !strncmp(text, "quorate:", 8)) { /* a line number in quorate's own Lua helpers is not useful to the user */
        text += place;
        place = 0;
    }
    struct buf b = BUF_INIT;
    lua_Debug ar;
    int callers = 0;
    for (int level = 0; callers <= max_callers && lua_getstack(L, level, &ar); level++) {
        if (!is_script(L, &ar))
            continue;
        if (callers++)
            buf_printf(&b, "\ncalled at %s:%d", ar.short_src, ar.currentline);
        else if (place)
            buf_adds(&b, text);
        else
            buf_printf(&b, "%s:%d: %s", ar.short_src, ar.currentline, text);
    }
    co->message = arena_strdup(a, callers ? b.data : text);
    buf_done(&b);
}

void co_resume(struct co *co) {
    struct sandbox *sandbox = co->task->spec.world->sandbox;
    assert(!co->ended);
    if (co->task->ending) {
        co_ended(co);
        return;
    }
    int n = 0;
    sandbox_arm(sandbox, co->L, max_instructions);
    const int nargs = lua_status(co->L) == LUA_OK ? lua_gettop(co->L) - 1 : 0;
    print_hide(sandbox, co->task->spec.secret);
    const int rc = lua_resume(co->L, sandbox_lua(sandbox), nargs, &n);
    print_hide(sandbox, false);
    if (rc == LUA_YIELD) {
        assert(co->op && !n);
        if (!co->task->ending) { /* a callback that the script triggered may have cancelled the task */
            op_start(co->op);
            return;
        }
        co_ended(co);
        return;
    }
    if (rc == LUA_OK)
        lua_settop(co->L, 1);
    else
        co_fault(co, rc);
    co_ended(co);
}
