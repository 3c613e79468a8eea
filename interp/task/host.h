/* host.h: shared declarations of task/, for coroutines, their operations, and the functions of ctx.
 *
 * Lua raises errors with longjmp (Lua 5.4 Reference Manual, 4.4), so a C function may never reach its cleanup code. For this reason, C functions allocate
 * memory in the arena of their operation. quorate frees this arena after the operation, or at the latest together with the coroutine. */
#ifndef TASK_HOST_H
#define TASK_HOST_H

#include "task/task.h"

#include "lua/lval.h"

#include <lauxlib.h>
#include <lua.h>

struct co;
struct op;

/* ---- coroutine.c: coroutines, each with at most one operation ---- */

struct op_kind {
    void (*start)(struct op *op);             /* starts the operation after the coroutine has yielded. The event loop later calls op_finished */
    void (*cancel)(struct op *op);            /* cancels the operation. The event loop soon calls op_finished. NULL: the operation cannot be cancelled */
    int (*push)(lua_State *L, struct op *op); /* pushes the results for the coroutine. Can raise an error */
    void (*free)(struct op *op);              /* frees memory outside of the arena. `free` may be NULL */
};

enum { max_op_fds = 4 };

struct op {
    const struct op_kind *kind;
    struct co *co;
    struct arena *arena;
    const char *label;  /* for messages, such as "node1 POST /volumes/create". NULL: messages do not mention the operation */
    bool changing;      /* the operation changes something */
    bool touched;       /* the change may have happened. Set this field before calling op_finished */
    bool waiting;
    bool held;          /* the operation must wait until quorate has checked the lock */
    const char *lost;   /* the reason why the lock was lost. NULL unless the loss prevented the start of this operation */
    int fds[max_op_fds]; /* file descriptors, each stored as fd + 1. rights_file.c opens them, and op_free closes them */
    const char *real[max_op_fds], *asked[max_op_fds]; /* for each descriptor: the result of right_path, and the path from the script */
};

struct co {
    struct task *task;
    lua_State *L;
    int ref;            /* registry reference of the thread */
    struct op *op;      /* the current operation, or NULL */
    struct op *group;   /* the ctx.all that started this coroutine. NULL for the main coroutine of the task */
    struct co *next, *prev;
    int depth;          /* nesting depth of ctx.all. Each level needs space on the C stack */
    bool ended, failed;
    const struct val *outputs; /* of ctx.fail, or NULL */
    bool told;          /* co_fail has set `message` and `unknown` */
    bool unknown;
    const char *message;
};

/* Returns the coroutine of L. Raises an error if L has no coroutine. This error occurs, for example, if a Lua function stores its ctx and other code uses the
 * ctx after the function has ended. */
struct co *co_of(lua_State *L);
/* Creates a coroutine. The stack of L must end with a function and its nargs arguments. Pops the function and the arguments. Can raise an error. */
struct co *co_new(lua_State *L, struct task *t, struct op *group, int nargs);
void co_free(struct co *co);
void co_resume(struct co *co);
/* Ends the coroutine with this message, by raising an error. `unknown` is true if a change may have happened. */
int co_fail(lua_State *L, const char *message, bool unknown);
int co_pass_on(lua_State *L); /* like co_fail, for an error whose message is already in co->message */
/* Raises an error if the task is not allowed to change anything. */
void co_may_change(lua_State *L, const char *name);

/* Allocates a structure of `size` bytes for an operation. The structure must begin with a struct op. */
void *op_new(lua_State *L, const struct op_kind *kind, size_t size);
int op_wait(lua_State *L, struct op *op); /* must be the last statement of a function: return op_wait(L, op) */
void op_finished(struct op *op);
void op_free(struct op *op);

/* ---- task.c ---- */

struct task {
    struct task_spec spec;
    struct arena *arena;
    struct co *root;
    struct co *all;
    int ncoroutines;
    int ctx;                  /* registry reference of the task's ctx */
    uint64_t start, deadline; /* timers */
    bool ending;              /* no coroutine is allowed to continue */
    bool timed_out, cancelled;
    bool stop_asked, stopped; /* task_stop was called; task_stop has ended the task */
    const char *touched;      /* label of the first change that may have happened */
    const char *waited;       /* label of an operation that was running when the task was cancelled or timed out, or NULL */
    int64_t started;
    const char **temporary;   /* the files that the end of the task removes */
    size_t ntemporary, captemporary;
};

void task_root_ended(struct task *t); /* frees t. Call it only from the event loop */

/* ---- host_args.c: reading arguments. All functions can raise an error ---- */

struct text {
    const char *s;
    size_t len;
    bool secret;
};

/* Returns a string or a secret, copied to the arena `a`. */
struct text arg_text(lua_State *L, int idx, struct arena *a, const char *what);
/* Returns a Lua value as data, copied to the arena `a`. Raises an error for unknown and unobserved values. */
const struct val *arg_val(lua_State *L, int idx, struct arena *a, const char *what);
/* Whether a value is flagged as secret, or contains the text of a known secret. Use this function for values that other users of a machine can see. v may
 * be NULL. */
bool arg_tells(const struct val *v);
/* Returns the body of a request, or the input of a program. Returns a string unchanged, and converts all other values to JSON. Does not mask secrets.
 * If the value is nil, s is NULL. */
struct text arg_body(lua_State *L, int idx, struct arena *a, const char *what);
/* Raises an error if the value is not a table, or has keys that are not in `names`. Accepts nil. */
void arg_options(lua_State *L, int idx, const char *what, const char *const *names, size_t n);
/* Returns the option `timeout` in milliseconds. In scripts, the timeout is a number of seconds above 0. */
int64_t arg_timeout(lua_State *L, int idx, const char *what, int64_t fallback_ms);
/* Returns the argument, which must be the name of a node of the site. */
const char *arg_node(lua_State *L, int idx, struct arena *a, const char *what);
/* Pushes "; did you mean 'x'?" or "". */
const char *push_near(lua_State *L, const char *word, const char *const *names, size_t n);

/* ---- host_answer.c: answers of engines and of other HTTP servers ---- */

struct answer {
    struct http_result r; /* the texts in r are copies */
};

/* Copies the result to op's arena, and sets op->touched if the request may have changed something. */
void answer_take(struct answer *ans, struct op *op, const struct http_result *r);
int answer_push(lua_State *L, const struct answer *ans, struct op *op);

/* ---- the functions of ctx ---- */

/* The first argument of the method `name` must be an engine. Returns the node of this engine. Can raise an error. */
const char *engine_node(lua_State *L, const char *name);

int host_docker(lua_State *L);
int host_carry_lock(lua_State *L);
int host_engine_get(lua_State *L);
int host_engine_post(lua_State *L);
int host_engine_delete(lua_State *L);
int host_engine_attach(lua_State *L);
int host_http(lua_State *L);
int host_exec(lua_State *L);
int host_read(lua_State *L);
int host_list(lua_State *L);
int host_disk(lua_State *L);
int host_size(lua_State *L);
int host_files(lua_State *L);
int host_stat(lua_State *L);
int host_text(lua_State *L);
int host_sha256(lua_State *L);
int host_archive(lua_State *L);
int host_write(lua_State *L);
int host_rename(lua_State *L);
int host_remove(lua_State *L);
int host_temporary(lua_State *L);
int host_mkdir(lua_State *L);
int host_decrypt_pkcs8(lua_State *L);
int host_open_secretbox(lua_State *L);
int host_crc32c(lua_State *L);
int host_sleep(lua_State *L);
int host_remember(lua_State *L);
int host_now(lua_State *L);
int host_log(lua_State *L);
int host_secret(lua_State *L);
int host_progress(lua_State *L);
int host_all(lua_State *L);
int host_fail(lua_State *L);

/* coroutine.c calls this function when a coroutine of a ctx.all has ended. */
void all_one_ended(struct op *group);

/* ---- ctx.c ---- */

/* Pushes the ctx of a task. Can raise an error. */
void ctx_push(lua_State *L, struct task *t);
/* Raises an error if the value at the stack index `ctx` is not the ctx of the running task. */
void require_own_ctx(lua_State *L, const char *name, int ctx);
/* Pushes a table with the methods of an engine. */
void ctx_push_methods(lua_State *L);

#endif
