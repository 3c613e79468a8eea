/* sandbox_priv.h: private declarations of the sandbox. This header is only for lua/ and for unit tests.
 *
 * When an error is raised, Lua leaves C functions with longjmp (https://www.lua.org/manual/5.4/manual.html#4.4). So a C function that Lua calls must allocate
 * its memory from an arena of the caller, or in a userdata with __gc (struct scratch). Other heap memory would leak. */
#ifndef LUA_SANDBOX_SANDBOX_PRIV_H
#define LUA_SANDBOX_SANDBOX_PRIV_H

#include "base/table.h"
#include "lua/expr.h"
#include "lua/library/library.h"
#include "lua/model/model.h"
#include "lua/sandbox/sandbox.h"

#include <lauxlib.h>
#include <lua.h>

enum { max_frames = 6, hook_step = 200 };

/* The call stack of a Lua error. The message handler stores the call stack, and the code that catches the error reads the stored frames once. */
struct fault {
    struct fault_frame {
        char where[LUA_IDSIZE]; /* as in messages: "stdlib/db/leave.lua" */
        char name[64];          /* "" if the function has no name */
        int line;
    } frames[max_frames];
    int n;
};

struct call_time {
    int64_t next_check; /* in ms, on the monotonic clock */
    int64_t end;        /* the value of clock_thread_ms at which the call must stop, or 0 before the first check */
};

struct sandbox {
    lua_State *L;
    struct arena *arena;  /* lives as long as the sandbox */
    struct pool *pool;    /* memory for the objects of the Lua state */
    struct map *sources;  /* chunk name → struct source */
    size_t used, max;     /* bytes in use, and the memory limit of scripts */
    size_t models;        /* bytes of all models, which do not count towards the memory limit of scripts */
    int trusted;          /* > 0: quorate builds its own structures, so no limit applies */
    size_t refused;       /* size of the allocation that exceeded the memory limit. 0: none, or the retry after a garbage collection succeeded */
    size_t since;         /* bytes in use at the start of the outermost call */
    uint64_t work;        /* see sandbox_work */
    int64_t budget, left; /* budget: maximum number of instructions of a call. left: remaining instructions of the current call */
    int64_t longest_ms;   /* maximum processor time of a call */
    struct call_time time;
    bool over;            /* the running call has reached the limit of instructions or time */
    int depth;            /* number of nested protected calls */
    uint64_t rng;         /* state of math.random */
    bool foreign;         /* a file from outside the binary was loaded, so instructions are always counted */
    int untidy;           /* > 0: only sandbox_tidy collects garbage */
    size_t tidy_at;       /* sandbox_tidy collects garbage when this many bytes are in use */
    struct fault fault;

    int globals, lists, views, intern, families, expr_env, scope_names; /* registry references */
    int lasting;      /* registry reference: address of a value → the value in Lua (scope.lasting). 0: no table yet */
    int drafts, kept; /* registry references: metatable of drafts, results of `once` */
    int viewed;       /* registry reference: results of `once` for views, until their tables change. 0: no table yet */
    bool has_unknown; /* an unknown value was created, so a state can contain one */
    bool reads_secrets; /* the running expression gets secret outputs as plain values, see expr_read_secrets */
    bool wants_spelling;  /* the running expression only reads a value, so views set `spelling` */
    const char *spelling; /* of the value that a view has returned last, or NULL */
    void (*mask)(void *ud, struct arena *a, const struct val *result);
    void *mask_ud;
    void (*print)(void *ud, const char *line, bool is_pure); /* see print.h */
    void *print_ud;
    bool hides_prints;
    bool copies_late; /* `copy` returns a draft for a view, see expr_edit */
    const void *mt_list, *mt_view, *mt_opaque, *mt_secret, *mt_def, *mt_draft;

    struct library *lib;
    const struct scope *scope;   /* the scope of the running expression, or NULL */
    const struct expr *expr;     /* the running expression, or NULL */
    struct arena *scope_arena;   /* for values that the expression reads */
    const struct model *model;   /* the state that capabilities and findings read if they are called without a state, or NULL */
    char now[32];                /* see sandbox_now */
};

/* Turns the counting of instructions on or off. Counting is off only between sandbox_many_states and sandbox_few_states, and only if all loaded files
 * are part of the binary. quorate assumes that the functions in these files always end, so they need no limit. Counting is slow, because Lua 5.4 then calls
 * luaG_traceexec (https://www.lua.org/source/5.4/ldebug.c.html) for each instruction. */
void sandbox_count(struct sandbox *b, bool on);
void sandbox_foreign(struct sandbox *b); /* call this before running a file that is not part of the binary */
/* Charges the running call for the steps of a C function, and for the bytes that the C function reads. Raises a Lua error when the limit is reached.
 * Call sandbox_charge before the work, or often during the work. */
void sandbox_charge(lua_State *L, size_t instructions, size_t bytes);
/* Collects garbage if Lua's own collector is off and memory has grown enough. See sandbox_many_states. */
void sandbox_tidy(struct sandbox *b);

/* sandbox.c: protected calls, with the limits of a pure call. sandbox_pcall calls the function that is on the stack below its nargs arguments. On success,
 * nret results are on the stack. sandbox_run calls a C function with ud as its only argument. */
enum call_result sandbox_pcall(struct sandbox *b, lua_State *L, int nargs, int nret, struct arena *a, struct call_signal *sig, struct err *err);
enum call_result sandbox_run(struct sandbox *b, lua_State *L, lua_CFunction fn, void *ud, struct arena *a, struct call_signal *sig, struct err *err);
bool sandbox_has_mt(lua_State *L, int idx, const void *mt);
int sandbox_new_metatable(lua_State *L, const char *name, const luaL_Reg *methods, const void **ret);
struct source *sandbox_source(struct sandbox *b, const struct source *src); /* keeps a copy for error messages, and returns it */
/* Whether the error on top of the stack means that the machine has no memory left. `status` is the result of the lua_pcall that caught the error.
 * See try.c. */
bool sandbox_without_memory(lua_State *L, int status);
/* Returns the position of a line. The position does not include the indentation. */
struct mark sandbox_line_mark(const struct source *src, int line);

/* An arena and a buffer for one C function. If an error ends the function, Lua's collector frees the arena and the buffer. */
struct scratch {
    struct arena *arena;
    struct buf buf;
    struct err *err;
};
struct scratch *scratch_push(lua_State *L);
void scratch_done(struct scratch *s);

/* lib.c, string.c, pattern.c, order.c, data.c, text.c: the functions for
 * scripts. */
void sandbox_open_libs(struct sandbox *b, lua_State *L);
void sandbox_open_strings(lua_State *L, int globals);
void sandbox_open_patterns(lua_State *L);
void sandbox_open_order(lua_State *L, int globals);
void sandbox_open_data(lua_State *L, int globals);
void sandbox_open_text(lua_State *L, int globals);
extern const char sandbox_prelude[];
/* Pushes an array of the keys of the raw table at idx, in sorted order. Numbers come before strings. */
void order_keys(lua_State *L, int idx);
/* The Lua function sort_by(items, keys) for `sorted`: returns a list of the items in the order of their keys. Items with equal keys keep their order. */
int order_sort_by(lua_State *L);

/* duration.c: `seconds`, and the errors for durations that are ordered as texts. */
void sandbox_open_durations(lua_State *L, int globals);
void duration_check_arguments(lua_State *L);     /* of math.max and math.min */
void duration_check_sort(lua_State *L, int idx); /* idx: the list of the values that are compared */
void duration_push_guard(lua_State *L);          /* pushes GUARD for `A | GUARD < B` */

/* originals.c: what Lua cannot store about the entries of a raw table. The indices of tables and keys must not be negative,
 * except for originals_has, originals_is_list, originals_store and lval_length. */
bool originals_has(lua_State *L, int idx);
bool originals_is_list(lua_State *L, int idx);   /* whether the table has originals, and is marked as a list */
void originals_mark_list(lua_State *L, int idx); /* the table must have originals */
lua_Integer lval_length(lua_State *L, int idx);  /* like lua_rawlen, but counts null */
/* Like lua_rawset. The value on top of the stack is the result of lval_push for v. */
void originals_store(lua_State *L, int idx, const struct val *v);
void originals_copy(lua_State *L, int from, int to);
/* Returns the spelling of an entry for val_spelled, or NULL. The text lives as long as the entry. */
const char *originals_spelling(lua_State *L, int idx, int key);
/* Like lua_next, for the keys that are null. Pushes no value. */
bool originals_next_null(lua_State *L, int idx);
/* The Lua functions has_originals(t) and append(list, t, key, t[key]) for the helpers. `append` needs a t with originals. */
int originals_check(lua_State *L);
int originals_append(lua_State *L);

/* opaque.c: unknown values, unobserved values and secrets. */
void opaque_open(struct sandbox *b, lua_State *L);
void opaque_push(lua_State *L, bool unobserved, const char *text);
const char *opaque_text(lua_State *L, int idx, bool *ret_unobserved); /* NULL if the value is neither unknown nor unobserved */
void opaque_raise(lua_State *L, int idx);                             /* raises the signal of an unknown or unobserved value. Does nothing for other values */
void secret_push(lua_State *L, const struct val *v);
const struct val *secret_val(lua_State *L, int idx, struct arena *a); /* NULL if the value is not a secret */

/* view.c */
void view_open(struct sandbox *b, lua_State *L);
/* If the value at idx is a view, pushes its table and returns true. */
bool view_raw(lua_State *L, int idx);
/* Prepares the value on top of the stack for an expression: a table becomes a view, and an unknown or unobserved value raises its signal. */
void view_read(lua_State *L);
/* Returns "unknown", "unobserved", "secret", or the name of the Lua type. A view has the type "table". */
const char *view_type(lua_State *L, int idx);

/* model.c: pushes the raw table of a model. L can be any Lua thread of the sandbox. */
void model_push_on(lua_State *L, const struct model *m);

/* lval.c */
void lval_mark_list(lua_State *L, int idx);
bool lval_is_list(lua_State *L, int idx); /* whether a raw table has the metatable of lists, or a length above 0 */

/* lua/model/walk.c: operations on whole tables. All functions of this file can raise Lua errors. */
/* Pushes a copy of a table. If `reading` is true, an unknown value in the table raises its signal. If `late` is true, the copies of maps are drafts, so the
 * original must never change. */
void walk_clone(lua_State *L, int idx, bool reading, bool late);
/* Sets an entry of the table at idx. The key and the value are on top of the stack. The key stays on the stack, for lua_next. */
void walk_set_entry(lua_State *L, int idx);
struct walk_hash {
    uint64_t h[2];
    size_t opaque;  /* the number of unknown values, unobserved values and secrets in the value */
    size_t entries; /* the number of entries of a table */
};
struct walk_known { /* the hashes of tables that never change */
    struct table *hashes; /* address of the table → struct walk_hash; or NULL */
    struct arena *arena;  /* NULL: no hashes are added */
};
/* Returns the hash that `known` has for a table, or NULL. */
const struct walk_hash *walk_find(lua_State *L, int idx, struct walk_known known);
/* Returns the hash of a value. The value must not contain drafts. */
struct walk_hash walk_hash(lua_State *L, int idx, struct walk_known known);
/* Raises an error if the state on top of the stack contains anything except data. Replaces all drafts, including the state itself, by ordinary tables.
 * Unchanged tables are shared with the originals. Returns the hash. Only hashes of originals are added to `known`. */
struct walk_hash walk_check(lua_State *L, struct walk_known known);

/* lua/model/draft.c: a draft behaves like a deep copy of a map, but stores only the changes (copy-on-write). So an effect needs time only for the values
 * that it reads or changes. Indices must not be negative, except for is_draft, draft_expand and draft_is_same. */
void draft_open(struct sandbox *b, lua_State *L);
void draft_push(lua_State *L, int idx); /* pushes a draft of a map that never changes */
bool is_draft(lua_State *L, int idx);
/* Converts a draft to an ordinary table. The entries of this table can still be drafts. Does nothing for other values. C code must call draft_expand before
 * reading a raw table. */
void draft_expand(lua_State *L, int idx);
/* If the value is a draft that still has the keys of its original, pushes the original and returns true. */
bool draft_push_keys(lua_State *L, int idx);
/* Pushes the original and the table of changes. If the draft has no table of changes, pushes nil in its place and returns false. */
bool draft_unpack(lua_State *L, int idx);
/* Like lua_next, for a table of changes. The value of a removed entry is nil. */
bool draft_next_change(lua_State *L, int idx);
/* Whether the values at a and b are identical. 1 and 1.0 differ, because they have different texts. */
bool draft_is_same(lua_State *L, int a, int b);

/* lua/model/parts.c: `once`. */
void parts_open(struct sandbox *b, lua_State *L, int globals);
bool parts_is_kept(lua_State *L, int idx); /* whether the table is a part of a kept model, and has no unknown or unobserved values and no secrets */
void parts_forget(lua_State *L, int idx);  /* call this before the table at idx, or a table inside it, changes */
void parts_forget_all(lua_State *L);       /* call this after any table of a model may have changed */

/* lua/library/env.c: the environments of Lua code. env_push_expression pushes the environment of the expression at this position. In shipped runbooks,
 * expressions call shipped functions. */
void env_open(struct sandbox *b, lua_State *L);
void env_push_expression(lua_State *L, struct mark at);

/* lua/library/load.c */
const struct def *library_load(struct library *lib, lua_State *L, const char *name, struct mark at, struct err *err);

#endif
